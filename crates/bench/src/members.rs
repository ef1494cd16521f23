//! Members of a benchmark's log.

use std::path::Path;

use attestry_api::identity::keys::PersonRequest;
use attestry_client::{Client, failure::Failure, pin::Pin, write};
use attestry_platform::{
    entropy::{OsEntropy, random_bytes},
    keys::LocalSigner,
};
use attestry_proof::{
    cose::Subject,
    log::{note::VerifierKey, trust::TrustPolicy},
    payload::Payload,
};
use attestry_sdk::signing::{facts::for_registration, sign};
use uuid::Uuid;

use super::child::ServiceProcess;

/// Signs and registers a payload, without fetching the proofs that a member would keep.
///
/// # Errors
/// The service refuses.
pub async fn sign_and_register(
    client: &Client,
    subject: Uuid,
    payload: &Payload,
) -> Result<(), Failure> {
    let (signer, now) = (client.signer()?, chrono::Utc::now().timestamp());
    let statement = sign(signer, client.origin(), Subject::Submission(subject), now, payload)?;
    client
        .register(for_registration(signer, &[(statement, payload.clone())])?.concat())
        .await
        .map(drop)
}

/// Enrolls members.
pub struct Enroller<'a> {
    pub(super) url: &'a str,
    pub(super) trust: &'a Path,
}

impl<'a> Enroller<'a> {
    /// Writes the log's trust policy to `trust` and enrolls the first admin.
    ///
    /// # Errors
    /// The service refuses.
    pub async fn first(
        service: &'a ServiceProcess,
        trust: &'a Path,
    ) -> Result<(Self, Client), Failure> {
        let about = Client::new(service.url())?.about().await?;
        let key = VerifierKey::parse(&about.note_vkey).map_err(Failure::service)?;
        let policy = TrustPolicy::of_log(&key, None).map_err(Failure::service)?;
        write(trust, &policy.to_bytes())?;
        let enroller = Self { url: service.url(), trust };
        let admin = enroller.client().await?;
        admin.enroll(service.admin_code()?).await?;
        Ok((enroller, admin))
    }

    async fn client(&self) -> Result<Client, Failure> {
        let signer = LocalSigner::from_seed(&random_bytes(&OsEntropy)).map_err(Failure::service)?;
        Client::pinned(self.url, signer, Pin::read(self.trust)?).await
    }

    /// Enrolls a `role` member in `main`.
    ///
    /// # Errors
    /// The service refuses.
    pub async fn member(&self, admin: &Client, role: &str, name: &str) -> Result<Client, Failure> {
        let person = PersonRequest { name: name.to_owned(), email: format!("{name}@example.org") };
        let invited = admin.invite(&[role.to_owned()], "main", Some(person)).await?;
        let client = self.client().await?;
        client.enroll(&invited.code).await?;
        Ok(client)
    }
}
