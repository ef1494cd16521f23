//! Opens a stopped service's data for `recover-admin`. Nothing is served, and no policy is adopted.

use std::sync::Arc;

use attestry_client::failure::Failure;
use attestry_log::guard::DirectoryLock;
use attestry_service::admin_recovery::{AdminRecovered, AdminRecovery};

use super::{Application, BUILT_IN, backends::Backends, restore, stores::Stores};
use crate::config::{Identity, Storage};

pub async fn recover_admin(
    storage: &Storage,
    mut backends: Backends,
    asked: AdminRecovery<'_>,
) -> Result<AdminRecovered, Failure> {
    let data = storage.data.display();
    if !backends.has_ledger(storage) {
        return Err(Failure::usage(format!(
            "{data} has no log; give the storage options of the service"
        )));
    }
    restore::refuse_unfinished(storage).map_err(Failure::usage)?;
    backends.check_locations(storage, true).map_err(Failure::usage)?;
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
    let recovered = match Application::service_on(
        &mut stores,
        storage,
        &backends,
        &identity,
        Arc::clone(&policies),
    )
    .await
    {
        Ok(service) => {
            let recovered = Box::pin(service.recover_admin(asked)).await;
            service.close().await;
            recovered.map_err(|error| {
                if error.is_transient() { Failure::service(error) } else { Failure::refused(error) }
            })
        }
        Err(error) => Err(Failure::usage(error)),
    };
    stores.close().await;
    recovered
}
