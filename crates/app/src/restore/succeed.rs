//! Logs the succession, applies the journals, and then moves the guard to the successor's head.

use std::sync::{Arc, Mutex, PoisonError};

use attestry_client::failure::Failure;
use attestry_log::{
    Open,
    guard::{Guard, GuardError},
    journal::Journal,
    lineage,
};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    entropy::{Entropy, OsEntropy, random_uuid},
    keys::LogSigners,
};
use attestry_service::{
    Service,
    recovery::{
        Recovered, end_open_requests, end_unlogged_access, succession_entry,
        succession_entry_with_new_keys,
    },
};
use attestry_store::{
    full::FullLedger,
    ledger::{Head, Ledger},
};

use super::{
    Replayed, Request, Restored,
    assess::{plan, read_safeguards},
    find_guard, guard_failure, new_keys,
    progress::Progress,
    stores::{Store, require_named},
};
use crate::{BUILT_IN, backends::Backends, open_vault, origin, stores::Stores};

/// Stands in for the guard, which must refuse the successor until the journals are applied.
struct Provisional {
    head: Mutex<Head>,
    guard: Arc<dyn Guard>,
}

impl Guard for Provisional {
    fn read(&self) -> Result<Option<Head>, GuardError> {
        Ok(Some(*self.head.lock().unwrap_or_else(PoisonError::into_inner)))
    }

    fn arm(&self) -> Result<(), GuardError> {
        Ok(())
    }

    fn is_armed(&self) -> bool {
        false
    }

    fn record(&self, head: Head) -> Result<(), GuardError> {
        *self.head.lock().unwrap_or_else(PoisonError::into_inner) = head;
        Ok(())
    }

    fn journal(&self) -> &dyn Journal {
        self.guard.journal()
    }
}

fn unfinished(error: impl std::fmt::Display) -> Failure {
    Failure::service(format!("the restore is unfinished: {error}. Correct that, and run it again"))
}

async fn head(ledger: &dyn Ledger) -> Result<Head, Failure> {
    ledger.head().await.map_err(unfinished)?.ok_or_else(|| unfinished("the ledger has no entries"))
}

/// Continues the log under its own origin if nothing is lost, and otherwise under the successor's.
pub(super) async fn run(
    request: &Request<'_>,
    backends: &Backends,
    stores: &mut Stores,
    progress: &mut Progress,
) -> Result<Restored, Failure> {
    let (storage, ledger) = (request.storage, FullLedger::new(stores.ledger()));
    let signers = backends.signers(storage)?;
    let first = origin(&*ledger, None).await.map_err(Failure::refused)?;
    let before = lineage::read(&*ledger).await.map_err(Failure::refused)?;
    let (current, backup) = (before.current(&first), progress.backup.clone());
    let damage = progress.damage.clone();
    let guard = find_guard(storage, backends, &first)?;
    let replaced = guard.as_ref().map(|guard| guard.read()).transpose();
    let replaced = replaced.map_err(guard_failure)?.flatten();
    let ended_guard = replaced.map(|_| Store::Guard);
    let is_complete = progress.replica.as_ref().is_some_and(Replayed::is_complete);
    if backup.is_some() && !is_complete {
        end_open_requests(&ledger, SystemClock.now().timestamp()).await.map_err(unfinished)?;
    }
    if progress.successor.as_deref() == Some(current) {
        if request.successor.is_some_and(|asked| asked != current) {
            return Err(Failure::usage(format!(
                "the interrupted restore has begun {current}; finish it with --successor {current} --yes"
            )));
        }
        require_named(request, backends, ended_guard)?;
    } else {
        let Some(succession) = plan(request, (&ledger, &first), guard.as_deref(), &signers).await?
        else {
            if backup.is_some() && !is_complete {
                let now = SystemClock.now().timestamp();
                end_unlogged_access(&ledger, now).await.map_err(unfinished)?;
            }
            if !is_complete {
                read_safeguards(guard.as_deref())?
                    .keep_unlogged_restrictions(&ledger)
                    .await
                    .map_err(unfinished)?;
            }
            let (origin, entries) = (current.to_owned(), head(&*ledger).await?.size.0);
            return Ok(Restored {
                backup,
                origin,
                entries,
                succession: None,
                applied: None,
                damage,
            });
        };
        // A backup went into new stores, or into stores that were named before it was copied.
        let ledger_store = if request.address.is_some() { Store::Database } else { Store::Data };
        let in_place =
            [ledger_store, Store::Vault, Store::Kek].into_iter().filter(|_| backup.is_none());
        require_named(request, backends, in_place.chain(ended_guard))?;
        if signers.service.is_external() {
            backends.check_signers(&signers).await?;
        }
        progress.successor = Some(succession.new_origin().to_owned());
        let now = SystemClock.now();
        let entry = if request.wants_new_keys {
            succession_entry_with_new_keys(
                [&signers, &new_keys::prepare(storage)?],
                succession,
                now,
            )
        } else {
            new_keys::discard(storage)?;
            succession_entry(&signers, succession, now)
        };
        let entry = entry.map_err(Failure::usage)?;
        backends.adopt(storage).await.map_err(Failure::service)?;
        progress.write(storage)?;
        let (batch, entries) = (random_uuid(&OsEntropy), [entry]);
        ledger.append_batch(batch, now.timestamp_millis(), &entries).await.map_err(unfinished)?;
    }
    new_keys::install(storage).map_err(unfinished)?;
    let signers = backends.signers(storage).map_err(unfinished)?;
    if lineage::read(&*ledger)
        .await
        .map_err(unfinished)?
        .successions()
        .last()
        .is_some_and(|it| it.new_keys().is_some())
    {
        backends.adopt(storage).await.map_err(unfinished)?;
    }
    let guard = match guard {
        Some(guard) => guard,
        None => backends.guard(storage, &first).map_err(unfinished)?,
    };
    let applied = apply(request, backends, stores, (&first, signers), Arc::clone(&guard)).await?;

    let head = head(&*ledger).await?;
    if replaced.is_none() {
        guard.arm().map_err(unfinished)?;
    }
    if guard.read().map_err(unfinished)? != replaced
        || !guard.replace(replaced, head).map_err(unfinished)?
    {
        return Err(Failure::refused(format!(
            "another service has written to the guard meanwhile, so the log is not lost. Delete {}",
            storage.data.display()
        )));
    }
    let lineage = lineage::read(&*ledger).await.map_err(unfinished)?;
    Ok(Restored {
        backup,
        origin: lineage.current(&first).to_owned(),
        entries: head.size.0,
        succession: lineage.successions().last().cloned(),
        applied: Some(applied),
        damage,
    })
}

/// Runs a service that serves no one, for as long as it takes to apply the journals.
async fn apply(
    request: &Request<'_>,
    backends: &Backends,
    stores: &mut Stores,
    (first, signers): (&str, LogSigners),
    guard: Arc<dyn Guard>,
) -> Result<Recovered, Failure> {
    let (ledger, safeguards) = (stores.ledger(), read_safeguards(Some(&*guard))?);
    let entropy: Arc<dyn Entropy> = Arc::new(OsEntropy);
    let vault =
        open_vault(request.storage, backends, stores, &entropy).await.map_err(unfinished)?;
    let policies = BUILT_IN.clone().map_err(unfinished)?;
    let head = Mutex::new(head(&*ledger).await?);
    let open = Open {
        origin: first.to_owned(),
        ledger: Arc::clone(&ledger),
        guard: Arc::new(Provisional { head, guard }),
        signers,
        clock: Arc::new(SystemClock),
        entropy: Arc::clone(&entropy),
    };
    let log = open.run(Vec::new).await.map_err(unfinished)?;
    let service = Service::new(log, ledger, vault, policies, Arc::new(SystemClock), entropy, false);
    let applied = Box::pin(service.recover(&safeguards)).await;
    service.close().await;
    applied.map_err(unfinished)
}
