//! What a service does before it serves.

use futures_util::future::BoxFuture;

use crate::{Service, ServiceError};

impl Service {
    /// Repairs what a crash or a restored copy left, and puts the service's policies in force.
    ///
    /// # Errors
    /// A journal that is not the log's, policies that cannot follow the last ones, or a failing store or vault.
    pub fn prepare(&self) -> BoxFuture<'_, Result<(), ServiceError>> {
        Box::pin(async {
            // Read now, so that no request waits for it.
            self.kernel.format().await?;
            self.kernel.read_restrictions().await?;
            self.kernel.mark_journal().await;
            let Some(nodes) = self.kernel.ledger.nodes() else {
                self.repair().await?;
                self.record_downloads().await?;
                self.register_policies().await?;
                self.publish_pending_statuses().await;
                return Ok(());
            };
            // Before following the others replaces them.
            let own = self.policies();
            let enter = async {
                // Repairs delete whatever has no record, and so would delete other nodes' uploads.
                if nodes.others().await? == 0 {
                    self.repair().await?;
                }
                self.record_downloads().await?;
                self.kernel.offer_policies(own).await?;
                Ok(nodes.enter().await?)
            };
            self.kernel.exclusive("startup", enter).await?;
            self.legal.purge(nodes).await?;
            self.publish_pending_statuses().await;
            Ok(())
        })
    }

    /// Publishes the recalls that a raise of the format version or a crash has left, before a consumer can ask for them.
    async fn publish_pending_statuses(&self) {
        loop {
            match Box::pin(self.clearance.check_statuses(None)).await {
                Ok(true) => {}
                Ok(false) => return,
                Err(error) => {
                    return crate::kernel::setback::note(
                        "suspensions and recalls could not be checked",
                        &error,
                    );
                }
            }
        }
    }

    async fn repair(&self) -> Result<(), ServiceError> {
        // What was erased stays erased.
        self.replay_journal().await?;
        self.destroy_unstated().await
    }
}
