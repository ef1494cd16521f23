//! Service accounts: their tokens, scopes and webhooks.

use attestry_connectors::webhook::Reach;
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        fields::{Digest, KeyId},
        governance::AdminEvent,
    },
};
use attestry_store::{full::FullLedger, ledger::KeyRecord, portal::AccountRecord};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use uuid::Uuid;

use super::PortalService;
use crate::{
    ServiceError, boxed,
    identity::{approvals::unchanged, enroll::program_name},
    kernel::{
        authorize::{Action, Thing},
        refusal::Refusal,
    },
    notifications::webhooks::webhook_url,
};

/// What every service account token starts with.
pub const TOKEN_PREFIX: &str = "attestry_sa_";
const NAME_BYTES_MAX: usize = 63;

/// What a service account may do, always with its own drafts only.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Create and change drafts, and upload their files.
    Create,
    /// List drafts and read their events.
    Read,
    /// Erase drafts that are not signed.
    Erase,
    /// Invite contractors.
    Invite,
}

impl Scope {
    const ALL: [Self; 4] = [Self::Create, Self::Read, Self::Erase, Self::Invite];

    const fn as_str(self) -> &'static str {
        match self {
            Self::Create => "create",
            Self::Read => "read",
            Self::Erase => "erase",
            Self::Invite => "invite",
        }
    }
}

/// An account with its secrets, which are shown once.
#[derive(Clone)]
pub struct Credentials {
    /// The account.
    pub account: AccountRecord,
    /// Its bearer token.
    pub token: String,
    /// The secret that signs webhook deliveries, if a webhook was registered.
    pub webhook_secret: Option<String>,
}

fn token_digest(token: &str) -> Hash {
    Hash::of_parts(&[b"attestry/service-account-token/v1", token.as_bytes()])
}

/// What an account's webhook is stored under, in place of a key.
pub(super) fn recipient(account: Uuid) -> Thumbprint {
    Thumbprint(Hash::of_parts(&[b"attestry/service-account/v1", account.as_bytes()]))
}

/// Revokes every account and removes its webhook.
pub(crate) async fn revoke_all_accounts(ledger: &FullLedger) -> Result<(), ServiceError> {
    let store = ledger.portal();
    store.revoke_accounts(None).await?;
    for program in ledger.people().programs("", u32::MAX).await? {
        for account in store.accounts_in(&program.name).await? {
            ledger.webhooks().drop_webhook(recipient(account.id)).await?;
        }
    }
    Ok(())
}

fn check_name(name: &str) -> Result<(), ServiceError> {
    let fits = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    if (1..=NAME_BYTES_MAX).contains(&name.len()) && name.bytes().all(fits) {
        return Ok(());
    }
    let reason = format!("use 1 to {NAME_BYTES_MAX} lower-case letters, digits and hyphens");
    Err(ServiceError::Malformed { what: "the service account's name", reason })
}

fn scopes_of(names: &[String]) -> Result<String, ServiceError> {
    let known = Scope::ALL.map(Scope::as_str);
    if names.is_empty() || names.iter().any(|name| !known.contains(&name.as_str())) {
        let reason = format!("choose one or more of: {}", known.join(", "));
        return Err(ServiceError::Malformed { what: "scope", reason });
    }
    let chosen = known.into_iter().filter(|scope| names.iter().any(|name| name == scope));
    Ok(chosen.collect::<Vec<_>>().join(" "))
}

impl PortalService {
    /// Creates an account, or replaces the token and scopes of the one with this name. It keeps its drafts, and its webhook
    /// unless a new one is given.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::Malformed`], or a failing store or vault.
    #[boxed]
    pub async fn put_service_account(
        &self,
        admin: &KeyRecord,
        program: &str,
        name: &str,
        scopes: &[String],
        webhook: Option<(Reach, &str)>,
    ) -> Result<Credentials, ServiceError> {
        self.kernel.authorize(Some(admin), Action::Invite, Thing::Program(program))?;
        self.identity.program(program).await?;
        check_name(name)?;
        let url = webhook.map(|(reach, url)| webhook_url(reach, url)).transpose()?;
        let token = format!("{TOKEN_PREFIX}{}", URL_SAFE_NO_PAD.encode(self.kernel.random::<32>()));
        let new = AccountRecord {
            id: self.kernel.new_own_id(),
            program: program.to_owned(),
            name: name.to_owned(),
            scopes: scopes_of(scopes)?,
            token_digest: Some(token_digest(&token)),
            created_at: self.kernel.now(),
        };
        let (by, known) = (admin.key.thumbprint(), self.service_accounts(admin, program).await?);
        let log_token = async |account: Uuid| {
            let event = AdminEvent::ServiceToken {
                program: program_name(program)?,
                account: Digest(recipient(account).0),
                token: Digest(Hash::of(token_digest(&token).as_bytes())),
                by: KeyId(by),
            };
            self.kernel.log_event(event, vec![unchanged(admin)]).await
        };
        // Logged first, so that a refused request leaves the old token working.
        let expected = known.iter().find(|known| known.name == name).map_or(new.id, |it| it.id);
        log_token(expected).await?;
        self.kernel.ledger.portal().put_account(&new, by, self.kernel.log.head().size.0).await?;
        let account = self.account_named(admin, program, name).await?;
        if known.iter().any(|known| known.id == account.id && known.token_digest.is_none()) {
            // The webhook of a token that ended with its issuer's key.
            self.kernel.ledger.webhooks().drop_webhook(recipient(account.id)).await?;
        }
        // No one has the token yet. If the issuer's key has changed meanwhile, the log refuses this, and no one gets it.
        let issuer = self.kernel.ledger.key(by).await?;
        if account.id != expected || issuer.is_none_or(|it| it.version != admin.version) {
            log_token(account.id).await?;
        }
        let mut webhook_secret = None;
        if let Some(url) = url {
            let kept = self.notifications.keep_webhook((recipient(account.id), account.id), url);
            webhook_secret = Some(kept.await?.1);
        }
        tracing::info!(program, name, by = %admin.key.thumbprint(), "service account token issued");
        Ok(Credentials { account, token, webhook_secret })
    }

    /// The accounts of a program, by name.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn service_accounts(
        &self,
        admin: &KeyRecord,
        program: &str,
    ) -> Result<Vec<AccountRecord>, ServiceError> {
        self.kernel.authorize(Some(admin), Action::Invite, Thing::Program(program))?;
        Ok(self.kernel.ledger.portal().accounts_in(program).await?)
    }

    /// Revokes an account's token and open invitations, and removes its webhook. Its drafts stay.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn revoke_service_account(
        &self,
        admin: &KeyRecord,
        program: &str,
        name: &str,
    ) -> Result<(), ServiceError> {
        let account = self.account_named(admin, program, name).await?;
        self.kernel.ledger.portal().revoke_accounts(Some(account.id)).await?;
        self.cancel_invitations(&account).await?;
        self.kernel.ledger.webhooks().drop_webhook(recipient(account.id)).await?;
        let event = crate::kernel::security::Event::setting(
            program,
            "service-account-revoked",
            Digest(recipient(account.id).0).to_string(),
        );
        self.kernel.report(event, None);
        tracing::info!(program, name, by = %admin.key.thumbprint(), "service account revoked");
        Ok(())
    }

    async fn account_named(
        &self,
        admin: &KeyRecord,
        program: &str,
        name: &str,
    ) -> Result<AccountRecord, ServiceError> {
        let accounts = self.service_accounts(admin, program).await?;
        let found = accounts.into_iter().find(|account| account.name == name);
        found.ok_or_else(|| ServiceError::NotFound { what: "service account", id: name.to_owned() })
    }

    /// The account that has this token.
    ///
    /// # Errors
    /// [`ServiceError::Unauthenticated`] or a failing store.
    #[boxed]
    pub async fn service_account(&self, token: &str) -> Result<AccountRecord, ServiceError> {
        let found = self.kernel.ledger.portal().account_with(token_digest(token)).await?;
        let refusal = |state: &str| ServiceError::Unauthenticated {
            reason: format!(
                "the service account token {state}; ask an administrator for a new one"
            ),
        };
        let account = found.ok_or_else(|| refusal("is unknown or was revoked"))?;
        // The administrator who issued it has seen it.
        self.kernel.refresh_restrictions().await?;
        if self.kernel.restrictions.may_restrict(&account.program)
            && let Some(issuer) = self.kernel.ledger.portal().issuer_of(account.id).await?
            && self.kernel.restrictions.is_suspended(&*self.kernel.key(issuer).await?)
        {
            return Err(refusal("was issued by a key that is now suspended"));
        }
        Ok(account)
    }

    pub(super) fn require_scope(
        &self,
        account: &AccountRecord,
        scope: Scope,
    ) -> Result<(), ServiceError> {
        if account.scopes.split(' ').any(|name| name == scope.as_str()) {
            return Ok(());
        }
        Err(ServiceError::Forbidden(Box::new(Refusal {
            action: match scope {
                Scope::Read => Action::ReadSubmission,
                Scope::Invite => Action::Invite,
                _ => Action::Upload,
            },
            bundle: self.kernel.policies().digest(),
            rules: vec!["service-account-scope".to_owned()],
            says: format!("the service account needs the scope \"{}\"", scope.as_str()),
        })))
    }
}
