//! Room for what the service keeps, and how its last check ended, for whoever runs it or oversees a program.

use std::io;

use attestry_platform::disk::{LastCheck, Room};
use attestry_store::ledger::KeyRecord;

use super::AuditService;
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
};

/// One part of this many that is left is little.
const LITTLE: u64 = 10;

/// What whoever runs the service has to look after.
#[derive(Clone, Copy, Debug)]
pub struct StorageTold {
    /// Room on the disk.
    pub room: Room,
    /// Bytes of stored files.
    pub files: u64,
    /// How the last check ended; `None` if there was none.
    pub last_check: Option<LastCheck>,
}

impl StorageTold {
    /// Whether the disk is about to be full: nothing is accepted then.
    #[must_use]
    pub const fn is_nearly_full(&self) -> bool {
        self.room.free < self.room.size / LITTLE
    }
}

impl AuditService {
    /// Whether the data directory's disk is full, or lacks room for `wanted` bytes.
    #[boxed]
    pub async fn is_disk_full(&self, wanted: u64) -> bool {
        match self.disk.get() {
            Some(disk) => disk.is_full(wanted).await,
            None => false,
        }
    }

    /// When the last undamaged backup was taken, Unix seconds, for those who may invite to their own program.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn last_backup(&self, caller: &KeyRecord) -> Result<Option<i64>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::Invite, Thing::Program(&caller.program))?;
        self.backed_up_at().await
    }

    /// How much room there is; `None` if that cannot be found out, which is in the operator's log.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] for those who neither run the service nor oversee a program, or a failing
    /// store.
    #[boxed]
    pub async fn storage(&self, caller: &KeyRecord) -> Result<Option<StorageTold>, ServiceError> {
        // Whoever runs it may open programs; whoever oversees one may ask why something is allowed.
        if self.kernel.authorize(Some(caller), Action::CreateProgram, Thing::Log).is_err() {
            let own = Thing::Program(&caller.program);
            self.kernel.authorize(Some(caller), Action::ExplainDecision, own)?;
        }
        let Some(disk) = self.disk.get() else { return Ok(None) };
        let look = move || -> io::Result<_> { Ok((disk.room()?, disk.last_check()?)) };
        let looked = tokio::task::spawn_blocking(look).await;
        match looked.unwrap_or_else(|error| Err(error.into())) {
            Ok((room, last_check)) => {
                let files = self.kernel.vault.stored_bytes().await?;
                Ok(Some(StorageTold { room, files, last_check }))
            }
            Err(error) => {
                tracing::error!(%error, "free disk space cannot be determined");
                Ok(None)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tenth_that_is_left_is_enough() {
        for (free, is_nearly_full) in [(0, true), (99, true), (100, false), (1_000, false)] {
            let room = Room { databases: 5, free, size: 1_000 };
            let told = StorageTold { room, files: 7, last_check: None };
            assert_eq!(told.is_nearly_full(), is_nearly_full, "{free}");
        }
    }
}
