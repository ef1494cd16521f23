//! Opens a stopped service's data for a command of the operator. Nothing is served, and no policy is adopted.

use std::sync::Arc;

use attestry_client::failure::Failure;
use attestry_log::guard::DirectoryLock;
use attestry_service::{Service, ServiceError};

use super::{Application, BUILT_IN, backends::Backends, restore, stores::Stores};
use crate::config::{Identity, Storage};

/// The failure of a command whose use case has failed.
pub fn failure(error: ServiceError) -> Failure {
    if error.is_transient() { Failure::service(error) } else { Failure::refused(error) }
}

/// Runs `work` while no other process uses the data.
pub async fn with_service<T>(
    storage: &Storage,
    mut backends: Backends,
    work: impl AsyncFnOnce(&Service) -> Result<T, Failure>,
) -> Result<T, Failure> {
    let data = storage.data.display();
    if !backends.has_ledger(storage) {
        return Err(Failure::usage(format!(
            "{data} has no log; give the storage options of the service"
        )));
    }
    restore::refuse_unfinished(storage).map_err(Failure::usage)?;
    backends.check_locations(storage, true).map_err(Failure::usage)?;
    backends.replica.check(storage, backends.database().is_none())?;
    let _lock = DirectoryLock::acquire(&storage.data).map_err(|error| {
        Failure::usage(format!("{error}; stop the service, then run this again"))
    })?;
    let policies = BUILT_IN.clone().map_err(Failure::service)?;
    let identity = Identity {
        origin: None,
        entries: attestry_http::EntriesAccess::Members,
        policies: None,
        scan: false,
        office_program: None,
    };
    let mut stores =
        Stores::open(storage, backends.take_database()).await.map_err(Failure::service)?;
    let outcome = match Application::service_on(
        &mut stores,
        storage,
        &backends,
        &identity,
        Arc::clone(&policies),
    )
    .await
    {
        Ok(service) => {
            let outcome = Box::pin(work(&service)).await;
            service.close().await;
            outcome
        }
        Err(error) => Err(Failure::usage(crate::start_failure(error))),
    };
    stores.close().await;
    outcome
}
