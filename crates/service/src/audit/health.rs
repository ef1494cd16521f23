//! What an operator watches: dependencies, backups and pending erasures.

use std::time::Duration;

use futures_util::future::join_all;

use super::AuditService;
use crate::{ServiceError, boxed, installation::Replication, kernel::health::Dependency};

/// What a probe writes: more than fits into the free space of a database page.
const FILLER_BYTES: usize = 64 << 10;

impl AuditService {
    /// The dependencies that fail now. It takes a few seconds at most.
    #[boxed]
    pub async fn failing_dependencies(&self) -> Vec<Dependency> {
        let checks = Dependency::ALL.map(|dependency| async move {
            let probe = |with_write| self.probe(dependency, with_write);
            (!self.kernel.health.check(dependency, probe).await).then_some(dependency)
        });
        let mut failing = Vec::from_iter(join_all(checks).await.into_iter().flatten());
        // The replica's files are signed, so it cannot be written without the signing keys.
        if self.kernel.log.signers().service.is_external()
            && failing.contains(&Dependency::KeyService)
        {
            failing.retain(|it| *it != Dependency::Replica);
        }
        failing
    }

    /// Whether the signing keys are in a key service that fails now.
    #[boxed]
    pub async fn is_signer_down(&self) -> bool {
        if !self.kernel.log.signers().service.is_external() {
            return false;
        }
        self.kernel.health.suspect_all();
        let probe = |with_write| self.probe(Dependency::KeyService, with_write);
        !self.kernel.health.check(Dependency::KeyService, probe).await
    }

    async fn probe(&self, dependency: Dependency, with_write: bool) -> Result<(), String> {
        let kernel = &*self.kernel;
        // Random, because a database or a file system may compress it.
        let filler = || {
            let mut filler = vec![0; FILLER_BYTES];
            kernel.entropy.fill(&mut filler);
            filler
        };
        match dependency {
            Dependency::Disk if self.is_disk_full(0).await => Err("it is full".to_owned()),
            Dependency::Disk => Ok(()),
            Dependency::Database => {
                // The cause is known, and nothing may be written to that database.
                if let Some(divergence) = kernel.log.divergence() {
                    return Err(divergence.summary().to_owned());
                }
                kernel.log.verify_ledger().await.map_err(reason)?;
                let probed = if with_write {
                    kernel.ledger.probe_write(&filler()).await
                } else {
                    kernel.ledger.ping().await
                };
                probed.map_err(reason)
            }
            Dependency::Guard => kernel.log.probe_guard(with_write).await,
            Dependency::Vault => {
                kernel.vault.probe_objects(with_write.then(filler)).await.map_err(reason)
            }
            Dependency::KeyService => {
                kernel.log.probe_signers().await.map_err(reason)?;
                kernel.vault.probe_key_service(with_write).await.map_err(reason)
            }
            Dependency::Replica => {
                kernel.ledger.replica().map_or(Ok(()), |it| it.require_available().map_err(reason))
            }
            _ => Err("it has no health check".to_owned()),
        }
    }

    /// How the replica protects the data, and for how long it has been behind. It is `None` on a database server.
    #[boxed]
    pub async fn replication(&self) -> Result<Option<(Replication, Duration)>, ServiceError> {
        let ledger = &self.kernel.ledger;
        let Some(replica) = ledger.replica() else {
            let is_on_server = ledger.fence().is_some_and(|it| it.can_lose_claim());
            return Ok((!is_on_server).then_some((Replication::Missing, Duration::ZERO)));
        };
        let protection = replica.protection().await?;
        let state = match replica.require_available() {
            Ok(()) if protection.is_broken => Replication::Broken,
            Ok(()) => Replication::since(protection.backup.map(|it| it.at), self.kernel.now()),
            Err(_) => Replication::Failing,
        };
        Ok(Some((state, protection.lag)))
    }

    /// When the last undamaged backup was taken, Unix seconds.
    #[boxed]
    pub async fn backed_up_at(&self) -> Result<Option<i64>, ServiceError> {
        if let Some(nodes) = self.kernel.ledger.nodes() {
            return Ok(nodes.last_backup().await?);
        }
        let Some(disk) = self.disk.get() else { return Ok(None) };
        Ok(tokio::task::spawn_blocking(move || disk.last_backup()).await.ok().flatten())
    }

    /// How many erasure orders wait to be carried out, and the age of the oldest in seconds.
    #[boxed]
    pub async fn erasure_backlog(&self) -> Result<(u64, i64), ServiceError> {
        let (count, oldest) = self.kernel.ledger.legal().erasure_backlog().await?;
        let Some(oldest) = oldest else { return Ok((count, 0)) };
        let at_ms = self.kernel.ledger.committed_at(&[oldest]).await?.pop().flatten();
        Ok((count, at_ms.map_or(0, |at_ms| (self.kernel.now() - at_ms / 1000).max(0))))
    }
}

fn reason(error: impl std::fmt::Display) -> String {
    error.to_string()
}
