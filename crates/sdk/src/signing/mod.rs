//! Previewing, signing and logging statements.

#[doc(hidden)]
pub mod facts;
pub mod preview;
#[doc(hidden)]
pub mod receipts;

use std::path::PathBuf;

use attestry_api::{identity::keys::KeyInfo, registration::statements::Registered};
use attestry_client::{Client, failure::Failure};
use attestry_drafting::envelopes::{self, EnvelopeError, Office};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    entropy::{OsEntropy, random_bytes},
    keys::{LocalSigner, Signer as _},
};
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{
    cose::{
        ContentType, Header, SignedStatement, Subject, UnsignedStatement, statement::Algorithm,
    },
    hash::Hash,
    payload::{
        Official, OfficialBody, Payload, StatementKind,
        envelope::Tool,
        fields::{Salt, Timestamp},
        key_event::MemberRole,
        office::OfficialEnvelope,
        text::Passage,
    },
};
use serde::Serialize;
use tempfile::TempDir;

use self::{
    preview::{KeptText, Preview, catalogue, kept_texts},
    receipts::payload_path,
};

/// Receives the preview before signing. An error aborts.
pub type Approver = Box<dyn Fn(&Preview<'_>) -> Result<(), Failure> + Send + Sync>;

/// How a consumer, reviewer or officer signs. By default: in English, agreeing to every clause, without asking or saving.
#[derive(Default)]
#[non_exhaustive]
pub struct SigningOptions {
    /// The language of the clause texts.
    pub locale: Option<String>,
    /// Clauses to take exception to, each with the exception's text.
    pub exceptions: Vec<(String, Passage)>,
    /// A directory for the statement, its payload, clause texts and proofs.
    pub out: Option<PathBuf>,
    /// Called before each signature.
    pub approver: Option<Approver>,
}

/// A statement that is in the log, and whose receipt was verified.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Logged {
    /// The kind of statement.
    pub kind: &'static str,
    /// Its log index and receipt.
    pub registered: Registered,
    /// Its files, if [`SigningOptions::out`] was set.
    #[serde(flatten)]
    pub saved: Option<SavedStatement>,
}

/// Where a logged statement was saved.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct SavedStatement {
    /// The directory.
    #[serde(skip)]
    pub out: PathBuf,
    /// The statement with its receipt.
    pub file: PathBuf,
    /// The payload.
    pub payload_file: PathBuf,
    /// The clause texts.
    pub texts: Vec<KeptText>,
}

impl SigningOptions {
    /// Signs and logs a statement, in the first role that the key has and the statement allows.
    ///
    /// # Errors
    /// The approver's error, a refusal, or a receipt that does not verify.
    pub async fn sign<B: OfficialBody>(&self, client: &Client, body: B) -> Result<Logged, Failure>
    where
        Payload: From<Official<B>>,
    {
        self.sign_with_exceptions(client, body, self.exceptions.clone()).await
    }

    /// As [`Self::sign`], with these exceptions in place of [`Self::exceptions`].
    pub(crate) async fn sign_with_exceptions<B: OfficialBody>(
        &self,
        client: &Client,
        body: B,
        exceptions: Vec<(String, Passage)>,
    ) -> Result<Logged, Failure>
    where
        Payload: From<Official<B>>,
    {
        let role = signing_role(client, B::KIND).await?;
        let (subject, catalogue) = (body.subject(), catalogue(client).await?);
        let options = Self { locale: self.locale.clone(), exceptions, ..Self::default() };
        let payload = options.draft_under(&catalogue, B::KIND.as_str(), role, body)?;
        self.sign_payload(client, subject, &payload, &catalogue).await
    }

    /// As [`Self::sign`] for each body, but all wait for one checkpoint. After a failure, `logged` still gets those before it.
    pub(crate) async fn sign_all<B: OfficialBody>(
        &self,
        client: &Client,
        bodies: Vec<B>,
        mut logged: impl FnMut(Logged),
    ) -> Result<(), Failure>
    where
        Payload: From<Official<B>>,
    {
        if bodies.is_empty() {
            return Ok(());
        }
        let (role, catalogue) = (signing_role(client, B::KIND).await?, catalogue(client).await?);
        let mut pending = Vec::new();
        let sending = async {
            for body in bodies {
                let subject = body.subject();
                let payload = self.draft_under(&catalogue, B::KIND.as_str(), role, body)?;
                pending.push((self.send(client, subject, &payload, &catalogue).await?, payload));
            }
            Ok(())
        };
        let sent = sending.await;
        for (begun, payload) in pending {
            logged(self.prove(client, begun, &payload).await?);
        }
        sent
    }

    /// As [`Self::sign`], for a complete payload.
    #[doc(hidden)]
    pub async fn sign_payload(
        &self,
        client: &Client,
        subject: Subject,
        payload: &Payload,
        catalogue: &ClauseCatalogue,
    ) -> Result<Logged, Failure> {
        self.prove(client, self.send(client, subject, payload, catalogue).await?, payload).await
    }

    /// Returns the statement, and the directory that has its files unless [`Self::out`] is set.
    async fn send(
        &self,
        client: &Client,
        subject: Subject,
        payload: &Payload,
        catalogue: &ClauseCatalogue,
    ) -> Result<(receipts::Sent, TempDir), Failure> {
        // Without a directory, the proofs are still verified.
        let temporary = tempfile::tempdir().map_err(|error| {
            Failure::usage(format!("cannot create a temporary directory: {error}"))
        })?;
        let out = self.out.as_deref().unwrap_or(temporary.path());
        client.require_clock()?;
        client.format_version().admit(payload).map_err(Failure::refused)?;
        let preview =
            Preview::new(std::slice::from_ref(payload), catalogue)?.in_program_of(client).await;
        if let Some(approve) = &self.approver {
            approve(&preview)?;
        }
        preview.keep_texts(out)?;
        Ok((receipts::send(client, subject, payload, out).await?, temporary))
    }

    async fn prove(
        &self,
        client: &Client,
        (sent, temporary): (receipts::Sent, TempDir),
        payload: &Payload,
    ) -> Result<Logged, Failure> {
        let (registered, file) =
            sent.prove(client, self.out.as_deref().unwrap_or(temporary.path())).await?;
        let saved = self.out.clone().map(|out| SavedStatement {
            file,
            payload_file: payload_path(&out, payload),
            texts: kept_texts([payload], &out),
            out,
        });
        Ok(Logged { kind: payload.kind().as_str(), registered, saved })
    }

    /// Builds a payload under the clause set and the usual role of its kind.
    #[doc(hidden)]
    pub fn draft<B: OfficialBody>(
        &self,
        catalogue: &ClauseCatalogue,
        body: B,
    ) -> Result<Payload, Failure>
    where
        Payload: From<Official<B>>,
    {
        self.draft_under(catalogue, B::KIND.as_str(), usual_role(B::KIND), body)
    }

    /// Builds a payload under the current text of the clause set `set`.
    #[doc(hidden)]
    pub fn draft_under<B: OfficialBody>(
        &self,
        catalogue: &ClauseCatalogue,
        set: &str,
        capacity: MemberRole,
        body: B,
    ) -> Result<Payload, Failure>
    where
        Payload: From<Official<B>>,
    {
        let envelope = self.envelope(catalogue, set, capacity)?;
        let salt = Salt(random_bytes(&OsEntropy));
        Ok(Official::new(salt, envelope, body).map_err(Failure::usage)?.into())
    }

    /// The signer's role and answers under the current text of the clause set `set`.
    #[doc(hidden)]
    pub fn envelope(
        &self,
        catalogue: &ClauseCatalogue,
        set: &str,
        capacity: MemberRole,
    ) -> Result<OfficialEnvelope, Failure> {
        let locale = self.locale.as_deref().unwrap_or(envelopes::DEFAULT_LOCALE);
        let office =
            Office { catalogue, locale, capacity, exceptions: &self.exceptions, stated_at: now()? };
        office.envelope(set, tool()?).map_err(|error| match error {
            EnvelopeError::UnknownClause { .. } => Failure::usage(format!("--except {error}")),
            _ => Failure::service(format!("the service's clause texts cannot be signed: {error}")),
        })
    }
}

fn usual_role(kind: StatementKind) -> MemberRole {
    kind.speaker().roles().first().copied().unwrap_or(MemberRole::Legal)
}

async fn signing_role(client: &Client, kind: StatementKind) -> Result<MemberRole, Failure> {
    let roles @ [_, _, ..] = kind.speaker().roles() else { return Ok(usual_role(kind)) };
    let key = client.signer()?.public_key().thumbprint();
    let info: KeyInfo = client.get(&format!("/api/v1/keys/{key}")).await?;
    let own = roles.iter().find(|role| info.roles.iter().any(|it| it == role.as_str()));
    own.copied()
        .ok_or_else(|| Failure::refused("this key has no role that can sign this statement"))
}

pub(crate) fn now() -> Result<Timestamp, Failure> {
    Timestamp::new(SystemClock.now())
        .ok_or_else(|| Failure::usage("the clock is outside the years 1 to 9999"))
}

/// The tool name and version for payloads.
#[doc(hidden)]
pub fn tool() -> Result<Tool, Failure> {
    envelopes::tool("attestry").map_err(Failure::usage)
}

/// Signs one payload as a statement.
pub fn sign(
    signer: &LocalSigner,
    origin: &str,
    subject: Subject,
    issued_at: i64,
    payload: &Payload,
) -> Result<SignedStatement, Failure> {
    let header = Header {
        algorithm: Algorithm::EdDsa,
        issuer: signer.public_key().thumbprint(),
        subject,
        audience: origin.to_owned(),
        issued_at,
        content_type: ContentType::Sealed,
    };
    let unsigned =
        UnsignedStatement::new(header, Hash::of(&payload.to_bytes())).map_err(Failure::usage)?;
    let signature = signer.sign(&unsigned.to_be_signed()).map_err(Failure::usage)?;
    Ok(unsigned.attach(signature))
}
