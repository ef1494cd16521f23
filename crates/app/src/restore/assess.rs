//! Compares a restored ledger with the guard, and decides whether the log needs a successor.

use attestry_client::failure::Failure;
use attestry_log::{guard::Guard, journal::require_orders, lineage};
use attestry_platform::keys::LogSigners;
use attestry_proof::{
    format::{Feature, FormatVersion},
    key::{PublicKey, Thumbprint},
    log::note::{KeyKind, VerifierKey},
    payload::{
        fields::Digest,
        succession::{LastHead, MAX_SUCCESSIONS, Succession},
    },
    size::LeafIndex,
};
use attestry_service::recovery::Safeguards;
use attestry_store::{
    full::FullLedger,
    ledger::{Head, Ledger, StoreError},
};

use super::{Request, guard_failure};

/// Erasure orders read at a time.
const PAGE: u32 = 10_000;
/// The limit for a statement's audience.
const ORIGIN_BYTES_MAX: usize = 255;

const RETIRED_KEYS: &str = "nothing was restored: the log got new signing keys after this data was saved, and a thief \
    may have the old ones. Restore a newer backup. If there is none, replace the keys again: add --successor ORIGIN \
    --new-keys --yes";
const NEWER_KEYS: &str = "nothing was changed: the database is from before the log got the signing keys that are in \
    keys/. Recover it to a later time, or restore a backup with --from and --keys-from";

/// A ledger's state relative to the guard.
enum Standing {
    /// The guard has its head, or lacks only a batch that was never acknowledged.
    Level,
    /// The guard has entries that the ledger lacks.
    Behind(Head),
    /// The guard is lost, or is itself an old copy.
    Unknown,
}

pub(super) fn read_safeguards(guard: Option<&dyn Guard>) -> Result<Safeguards, Failure> {
    let read = guard.map(|guard| Safeguards::read(guard.journal())).transpose();
    let read = read.map_err(|error| {
        Failure::refused(format!(
            "{error}. If the file is damaged and you have no current copy, move it away and run this again"
        ))
    })?;
    Ok(read.unwrap_or_default())
}

/// The checkpoint keys that the log had after those of `signers`. If the journal cannot be read, [`plan`] says so.
pub(super) fn later_keys(guard: Option<&dyn Guard>, signers: &LogSigners) -> Vec<PublicKey> {
    read_safeguards(guard).unwrap_or_default().checkpoint_keys_after(signers.note.public_key())
}

/// The succession, not yet signed, that the log needs and the operator has confirmed; `None` if it needs none.
pub(super) async fn plan(
    request: &Request<'_>,
    (full, first): (&FullLedger, &str),
    guard: Option<&dyn Guard>,
    signers: &LogSigners,
) -> Result<Option<Succession>, Failure> {
    let ledger: &dyn Ledger = &**full;
    let head = ledger.head().await.map_err(Failure::service)?;
    let head = head.ok_or_else(|| Failure::refused("the ledger has no entries"))?;
    let version = full.formats().format_version().await.map_err(Failure::service)?;
    let lineage = lineage::read(ledger).await.map_err(Failure::refused)?;
    let (origin, safeguards) = (lineage.current(first), read_safeguards(guard)?);
    let genesis = ledger.entries(LeafIndex(0), 1).await.map_err(Failure::service)?;
    if genesis.first().is_some_and(|entry| safeguards.is_foreign(entry.leaf_hash)) {
        return Err(Failure::refused(
            "the guard belongs to another log than the restored data; check --from and --guard",
        ));
    }
    let keys = safeguards.key_status(ledger, &lineage, signers).await.map_err(Failure::refused)?;
    if keys.are_retired {
        let first_key = genesis.first().map(|entry| Thumbprint(entry.issuer));
        let last_key = lineage.new_keys().next_back().map(|it| it.service[1].thumbprint());
        if last_key.or(first_key) != Some(signers.service.public_key().thumbprint()) {
            return Err(Failure::refused(NEWER_KEYS));
        }
        if !request.wants_new_keys {
            return Err(Failure::refused(RETIRED_KEYS));
        }
    }
    // A log that has had new keys has had their format version, so its clients know that.
    if request.wants_new_keys && !keys.are_retired {
        version.require(Feature::NewKeys).map_err(|error| {
            Failure::refused(format!(
                "{error}. If you are restoring a backup, finish that without --new-keys first"
            ))
        })?;
    }
    let is_known =
        |name: &str| name == first || lineage.keys().iter().any(|key| key.name() == name);
    let mut abandoned = safeguards.successors();
    abandoned.retain(|name| !is_known(name));

    let remembered = guard.map(|guard| guard.read()).transpose().map_err(guard_failure)?.flatten();
    let standing = standing(ledger, head, remembered).await.map_err(Failure::service)?;
    let has_orders = has_orders(ledger, guard).await?;
    let last = match standing {
        Standing::Level if has_orders && !request.wants_new_keys => return Ok(None),
        Standing::Level => remembered,
        Standing::Behind(last) if last.size <= head.size && abandoned.is_empty() => {
            return Err(Failure::refused(format!(
                "at {} entries, the guard has another root than the restored data: they belong to \
                 different logs or histories. Check --from and --guard",
                last.size
            )));
        }
        Standing::Behind(last) => Some(last),
        Standing::Unknown => None,
    };
    let reaches_back = safeguards.reaches_back_to(ledger).await.map_err(Failure::service)?;
    let vkey = |name: &str| VerifierKey::new(name, KeyKind::Ed25519, signers.note.public_key());
    let mut succession = Succession {
        predecessor: vkey(origin).map_err(Failure::refused)?.to_string(),
        successor: String::new(),
        size: head.size.0,
        root: Digest(head.root),
        last_head: last.map(|last| LastHead {
            origin: abandoned.last().map_or(origin, String::as_str).to_owned(),
            size: last.size.0,
            root: Digest(last.root),
        }),
        abandoned,
        journal_complete: last.is_some()
            && has_orders
            && reaches_back
            && !keys.has_unverifiable_entries,
        signature: String::new(),
    };
    let Some(successor) = request.successor else { return Err(ask(&succession, version)) };
    if is_known(successor) || succession.replaced().any(|name| name == successor) {
        return Err(Failure::usage(format!(
            "this log has been named {successor} before; give --successor a new name"
        )));
    }
    let key = vkey(successor).ok().filter(|_| successor.len() <= ORIGIN_BYTES_MAX);
    let key = key.ok_or_else(|| {
        Failure::usage(format!(
            "{successor:?} is not a valid log name; use one such as log.example.com/attestry-2"
        ))
    })?;
    if lineage.successions().len() >= MAX_SUCCESSIONS {
        return Err(Failure::refused(format!("a log has at most {MAX_SUCCESSIONS} successors")));
    }
    succession.successor = key.to_string();
    if request.wants_new_keys && !request.is_confirmed {
        return Err(Failure::refused(format!(
            "nothing was changed. This ends {origin} permanently ({}) and continues as {successor} with new keys. \
             Every member and consumer must then confirm the new fingerprint. To do that, add --yes",
            succession.loss()
        )));
    }
    if request.is_confirmed { Ok(Some(succession)) } else { Err(ask(&succession, version)) }
}

fn ask(succession: &Succession, version: FormatVersion) -> Failure {
    let raise = version.require(Feature::Succession).err().map(|it| {
        let needed = it.feature.since();
        format!("\nThat also raises the format version from {version} to {needed}, so earlier tools must be updated")
    });
    let found = match &succession.last_head {
        Some(last) => format!("the guard has recorded {}", last.size),
        None => "the guard is lost or outdated (check --guard)".to_owned(),
    };
    let journal = match succession.journal_complete {
        true => {
            "Later withdrawals, legal holds, revocations and erasures will be applied again from the journal"
        }
        false => {
            "The journal is lost or incomplete, so all restored work will be suspended until a legal officer releases it"
        }
    };
    Failure::refused(format!(
        "nothing was restored: the data has {} entries, and {found}, so {}.\n{journal}.\nIf there \
         is no newer copy, end {} permanently and continue under a new name: add --successor ORIGIN --yes{}",
        succession.size,
        succession.loss(),
        succession.old_origin(),
        raise.unwrap_or_default()
    ))
}

async fn standing(
    ledger: &dyn Ledger,
    head: Head,
    remembered: Option<Head>,
) -> Result<Standing, StoreError> {
    let Some(last) = remembered else { return Ok(Standing::Unknown) };
    let batch = ledger.batch_of(LeafIndex(last.size.0.saturating_sub(1))).await?;
    if !batch.is_some_and(|batch| batch.size == last.size && batch.root == last.root) {
        return Ok(Standing::Behind(last));
    }
    let next = ledger.batches_after(last.size, 1).await?;
    let is_level = next.first().is_none_or(|batch| batch.size == head.size);
    Ok(if is_level { Standing::Level } else { Standing::Unknown })
}

/// Whether the journal has every erasure order that the ledger marks journaled.
async fn has_orders(ledger: &dyn Ledger, guard: Option<&dyn Guard>) -> Result<bool, Failure> {
    let Some(guard) = guard else { return Ok(false) };
    let records = guard.journal().records().map_err(|error| guard_failure(error.into()))?;
    let (mut orders, mut after) = (Vec::new(), -1);
    loop {
        let page = ledger.legal().journalled_after(after, PAGE).await.map_err(Failure::service)?;
        let Some((last, _)) = page.last() else { break };
        after = i64::try_from(last.0).unwrap_or(i64::MAX);
        orders.extend(page);
    }
    Ok(require_orders(guard.journal().path(), &records, &orders).is_ok())
}
