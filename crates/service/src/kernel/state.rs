//! What the service itself states, signed by its own key, never on behalf of a person.

use attestry_log::Logged;
use attestry_platform::keys::Signer;
use attestry_proof::{
    cose::{
        content_type::ContentType,
        statement::{Algorithm, Header, Subject, UnsignedStatement},
    },
    format::Placement,
    hash::Hash,
    payload::Payload,
    record::Content,
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::{Candidate, Effect, Precondition, StoredPayload};
use uuid::Uuid;

use super::{Kernel, sealing::sealing_id};
use crate::ServiceError;

/// What an entry rests on, and what it changes.
pub(crate) type Changes = (Vec<Precondition>, Vec<Effect>);

impl Kernel {
    /// Logs an encrypted statement of the service, under the key of what it is about.
    pub(crate) async fn state_sealed(
        &self,
        subject: Subject,
        payload: &Payload,
        changes: Changes,
    ) -> Result<Logged, ServiceError> {
        let candidate =
            self.own_entry(self.now(), (ContentType::Sealed, subject), payload, changes).await?;
        let logged = self.append(candidate).await?;
        if let Some(event) = super::security::Event::of_access(payload) {
            self.report(event, Some(logged.index));
        }
        Ok(logged)
    }

    /// Signs a payload of the service, in the form that the log's format version allows.
    pub(crate) async fn own_entry(
        &self,
        issued_at: i64,
        (content_type, subject): (ContentType, Subject),
        payload: &Payload,
        changes: Changes,
    ) -> Result<Candidate, ServiceError> {
        let placement = self.format().await?.place(payload.clone())?;
        let (bytes, under) = match placement {
            Placement::Record(payload) => {
                let submission = match subject {
                    Subject::Submission(id) => Some(id),
                    Subject::Key(_) => None,
                };
                let content = Content::statement(&payload);
                return Box::pin(self.typed_record(submission, content, changes)).await;
            }
            Placement::Statement(payload) => (payload.to_bytes(), sealing_id(subject, &payload)),
        };
        if content_type.is_sealed() {
            return self.sealed_entry(subject, under, &bytes, changes).await;
        }
        self.signed(issued_at, (content_type, subject), bytes, changes).await
    }

    async fn signed(
        &self,
        issued_at: i64,
        about: (ContentType, Subject),
        bytes: Vec<u8>,
        changes: Changes,
    ) -> Result<Candidate, ServiceError> {
        let signer = &*self.log.signers().service;
        let (message, finish) =
            prepare(signer, self.log.origin(), issued_at, about, bytes, changes)?;
        Ok(finish(signer.sign_async(&message).await?))
    }

    /// Signs a payload now, and encrypts it with the key of `under`.
    pub(super) async fn sealed_entry(
        &self,
        subject: Subject,
        under: Uuid,
        bytes: &[u8],
        changes: Changes,
    ) -> Result<Candidate, ServiceError> {
        let about = (ContentType::Sealed, subject);
        let mut candidate = self.signed(self.now(), about, bytes.to_vec(), changes).await?;
        let key = self.vault.submission_key(under).await?;
        let body = self.vault.seal_payload(&key, under, &candidate.payload_digest, bytes)?;
        candidate.payload = StoredPayload::Sealed { under: Some(under), body };
        Ok(candidate)
    }

    /// The positions of the entries that name the log, below this size: genesis and each succession.
    pub(crate) fn introductions(&self, size: TreeSize) -> Vec<LeafIndex> {
        let successions = self.log.lineage().successions().iter().map(|it| it.size);
        std::iter::once(0).chain(successions.filter(|at| *at < size.0)).map(LeafIndex).collect()
    }
}

/// Signs a public payload as a statement of the service.
///
/// # Errors
/// [`ServiceError::Sign`], or [`ServiceError::Statement`] if the origin cannot be an audience.
pub fn state(
    signer: &dyn Signer,
    origin: &str,
    issued_at: i64,
    about: (ContentType, Subject),
    payload: &Payload,
    changes: (Vec<Precondition>, Vec<Effect>),
) -> Result<Candidate, ServiceError> {
    let (message, finish) = prepare(signer, origin, issued_at, about, payload.to_bytes(), changes)?;
    Ok(finish(signer.sign(&message)?))
}

type Prepared<F> = Result<(Vec<u8>, F), ServiceError>;

/// The message to sign, and what makes an entry of its signature.
fn prepare(
    signer: &dyn Signer,
    origin: &str,
    issued_at: i64,
    (content_type, subject): (ContentType, Subject),
    bytes: Vec<u8>,
    (preconditions, effects): Changes,
) -> Prepared<impl FnOnce([u8; 64]) -> Candidate + use<>> {
    let payload_digest = Hash::of(&bytes);
    let issuer = signer.public_key().thumbprint();
    let audience = origin.to_owned();
    let header =
        Header { algorithm: Algorithm::EdDsa, issuer, subject, audience, issued_at, content_type };
    let unsigned = UnsignedStatement::new(header, payload_digest)?;
    Ok((unsigned.to_be_signed(), move |signature| {
        let statement = unsigned.attach(signature);
        Candidate {
            entry: statement.entry_bytes(),
            leaf_hash: statement.leaf_hash(),
            issued_at,
            subject,
            issuer,
            content_type: content_type.as_str(),
            payload_digest,
            payload: StoredPayload::Public(bytes),
            preconditions,
            effects,
        }
    }))
}
