//! `recover-admin`, on a stopped service's data.

use attestry_client::failure::Failure;
use attestry_service::admin_recovery::{AdminRecovered, AdminRecovery};

use super::{backends::Backends, maintenance};
use crate::config::Storage;

pub async fn recover_admin(
    storage: &Storage,
    backends: Backends,
    asked: AdminRecovery<'_>,
) -> Result<AdminRecovered, Failure> {
    maintenance::with_service(storage, backends, async |service| {
        service.recover_admin(asked).await.map_err(maintenance::failure)
    })
    .await
}
