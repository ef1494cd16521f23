//! Reloads policies while the service runs.

use std::sync::{Arc, Weak};

use attestry_proof::hash::Hash;
use attestry_service::{Service, ServiceError};

use super::{Listening, StartError, load_policies};
use crate::config::Identity;

/// Reloads the policy folder that the service was started with. It does not keep the service alive.
pub struct Reloader {
    service: Weak<Service>,
    identity: Identity,
}

/// The outcome of a reload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reloaded {
    /// The policies have not changed.
    Unchanged(Hash),
    /// A new version was logged and is in force.
    InForce(Hash),
}

/// Why a reload failed.
#[derive(Debug, thiserror::Error)]
pub enum ReloadError {
    /// There is no folder to read.
    #[error("the service uses the built-in policies; start it with --policies to change them")]
    BuiltIn,
    /// The folder cannot be read, or its policies are refused: the message says where.
    #[error(transparent)]
    Unusable(#[from] StartError),
    /// They cannot be put in force.
    #[error(transparent)]
    Service(#[from] ServiceError),
    /// Shutdown has begun.
    #[error("the service is shutting down")]
    Stopping,
}

impl Listening {
    /// A handle to reload this service's policies.
    #[must_use]
    pub fn reloader(&self) -> Reloader {
        let identity = self.application.identity.clone();
        Reloader { service: Arc::downgrade(self.service()), identity }
    }
}

impl Reloader {
    /// Reloads the folder and activates its policies as a new version in the log. On error, the
    /// current ones stay in force.
    ///
    /// # Errors
    /// See [`ReloadError`].
    pub async fn reload(&self) -> Result<Reloaded, ReloadError> {
        let outcome = self.read_and_adopt().await;
        let word = match &outcome {
            Ok(Reloaded::Unchanged(_)) => "unchanged",
            Ok(Reloaded::InForce(_)) => "in-force",
            Err(_) => "refused",
        };
        metrics::counter!("attestry_policy_reloads_total", "outcome" => word).increment(1);
        outcome
    }

    async fn read_and_adopt(&self) -> Result<Reloaded, ReloadError> {
        if self.identity.policies.is_none() {
            return Err(ReloadError::BuiltIn);
        }
        let identity = self.identity.clone();
        // Schema validation is slow, and must not block requests.
        let read = tokio::task::spawn_blocking(move || load_policies(&identity));
        let policies = read.await.map_err(|_| ReloadError::Stopping)??;
        let service = self.service.upgrade().ok_or(ReloadError::Stopping)?;
        let before = service.policies().digest();
        let digest = service.adopt_policies(policies).await?;
        Ok(if digest == before { Reloaded::Unchanged(digest) } else { Reloaded::InForce(digest) })
    }
}
