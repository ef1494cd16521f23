//! Sign-in links and key recovery: the use cases of accounts that send e-mail.

use std::collections::BTreeSet;

use attestry_proof::{key::PublicKey, size::LeafIndex};
use attestry_store::{
    identity::accounts::RecoveryRecord,
    ledger::{KeyRecord, Role},
};
use uuid::Uuid;

use super::{
    NotificationsService,
    members::{link, link_in},
};
use crate::{
    ServiceError, boxed,
    identity::{
        account_links::EMAIL_LINK_MINUTES, replace::RECOVERY_DAYS, wrapped_keys::NewWrappedKey,
    },
    kernel::{
        authorize::{Action, Thing},
        setback,
    },
};

/// Keys read at a time.
const PAGE: u32 = 1000;

impl NotificationsService {
    /// E-mails a link for each key of the person with this address. The result does not say whether there is one, or
    /// whether they have had too many links lately.
    #[boxed]
    pub async fn send_account_links(&self, email: &str) -> Result<(), ServiceError> {
        for key in self.identity.keys_of_address(email).await? {
            let (thumbprint, Some(person)) = (key.key.thumbprint(), key.person) else { continue };
            let Some(code) = self.identity.issue_link(thumbprint, person, true).await? else {
                continue;
            };
            let has_passphrase = self.identity.has_passphrase(thumbprint).await?;
            let title = self.identity.sender(&key.program, None).await?.program;
            let text = link_text(
                self.kernel.log.origin(),
                &title,
                &code,
                has_passphrase,
                key.revoked.is_some(),
            );
            self.send_to(person, "account-link", text).await?;
        }
        Ok(())
    }

    /// Records a request to replace a lost key, and tells the officers who can approve it.
    #[boxed]
    pub async fn request_recovery(
        &self,
        code: &str,
        key: PublicKey,
        wrapped: Option<&NewWrappedKey>,
    ) -> Result<RecoveryRecord, ServiceError> {
        let request = self.identity.record_recovery(code, key, wrapped).await?;
        let lost = self.kernel.key(request.lost).await?;
        let page =
            link_in(&lost.program, &format!("/program/members/{}/replacement", request.lost));
        // It does not name the member, because it is encrypted under the officer's key and could outlive an erasure.
        let subject = format!("Approval needed: a member of {} lost their key", lost.program);
        let body = format!(
            "A member of the program {} at {} has asked to replace a lost key. They cannot sign \
             in until the request is approved. It expires in {RECOVERY_DAYS} days.\n\n\
             Review the request:\n\n{page}\n",
            lost.program,
            self.kernel.log.origin()
        );
        for officer in self.officers_for(&lost).await? {
            self.send_to(officer, "recovery-requested", (subject.clone(), body.clone())).await?;
        }
        Ok(request)
    }

    /// The people who may approve a replacement of this key.
    async fn officers_for(&self, lost: &KeyRecord) -> Result<BTreeSet<Uuid>, ServiceError> {
        let (mut officers, mut from) = (BTreeSet::new(), LeafIndex(0));
        loop {
            let page = self.kernel.ledger.people().keys_in(&lost.program, from, PAGE).await?;
            let Some(last) = page.last() else { return Ok(officers) };
            from = LeafIndex(last.enrolled.0 + 1);
            for key in &page {
                let is_officer = key.roles.contains(Role::Admin) || key.roles.contains(Role::Legal);
                if is_officer
                    && self
                        .kernel
                        .authorize(Some(key), Action::ApproveKey, Thing::Key(lost))
                        .is_ok()
                {
                    officers.extend(key.person);
                }
            }
        }
    }

    /// Replaces the lost keys whose requests have enough approvals, and tells their holders.
    pub(crate) async fn complete_recoveries(&self) -> Result<(), ServiceError> {
        for request in self.kernel.ledger.accounts().approved_recoveries(self.kernel.now()).await? {
            match self.identity.complete_recovery(&request).await {
                Ok(true) => {
                    let text = recovered_text(self.kernel.log.origin());
                    self.send_to(request.person, "recovery-approved", text).await?;
                }
                Ok(false) => {}
                Err(error) => {
                    setback::note(
                        format_args!("the key {} could not be replaced", request.lost),
                        &error,
                    );
                }
            }
        }
        Ok(())
    }
}

/// Subject and body.
fn link_text(
    log: &str,
    program: &str,
    code: &str,
    has_passphrase: bool,
    is_revoked: bool,
) -> (String, String) {
    let sign_in = match has_passphrase {
        _ if is_revoked => "Your key was revoked, so you cannot sign in with it.".to_owned(),
        true => format!(
            "Sign in with your passphrase:\n\n{}",
            link(&format!("/sign-in?anew=yes#code={code}"))
        ),
        false => format!(
            "You have not set a passphrase. Sign in with your passkey or key file:\n\n{}",
            link("/sign-in")
        ),
    };
    let recover = link(&format!("/replace#{code}"));
    let body = format!(
        "You asked for a link to your account in the program {program} at {log}.\n\n{sign_in}\n\n\
         If you have lost every way to sign in, recover your account. An officer of the program \
         must approve:\n\n{recover}\n\n\
         This e-mail can be used once, within {EMAIL_LINK_MINUTES} minutes. Do not forward it. If \
         you did not ask for it, you can ignore it.\n"
    );
    (format!("Your sign-in link for {program}"), body)
}

fn recovered_text(log: &str) -> (String, String) {
    let body = format!(
        "Your new key at {log} was approved, and the lost one no longer works. Sign in with the \
         passkey, passphrase or key file that you set up:\n\n{}\n\n\
         If you did not ask for this, tell your program's administrator immediately.\n",
        link("/sign-in")
    );
    ("Your account was recovered".to_owned(), body)
}
