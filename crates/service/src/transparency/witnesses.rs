//! Cosignatures: one checkpoint in each interval is shown to witnesses, and theirs stand beside the log's own signature.
//!
//! Whoever trusts one of them knows that the log shows everybody the same past. Each witness is asked on its
//! own, so one that is silent or wrong holds up nobody. Nothing here can disturb the log.

use std::{
    cmp::Reverse,
    sync::{Arc, Mutex, PoisonError},
};

use attestry_connectors::witness::{Answer, Witness, WitnessError, settings::WITNESSES_MAX};
use attestry_log::{Published, Snapshot};
use attestry_proof::{
    log::proof_file::LogProof,
    size::{LeafIndex, TreeSize},
};
use attestry_store::transparency::cosignatures::{ConflictRecord, CosignatureRecord};

use super::{TransparencyService, timestamps::Attempts};
use crate::{ServiceError, boxed, kernel::setback};

/// Seconds after which a witness is asked to cosign an unchanged checkpoint again.
pub(super) const RENEW_AFTER_S: i64 = 300;

/// Intervals that an entry may wait for a cosignature before the witness is late.
const INTERVALS_MAX: i64 = 3;
/// Newest cosigned checkpoints among which one is chosen.
pub(super) const CHECKPOINTS_COMPARED: u32 = 10;

/// How it is with a witness.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WitnessTold {
    /// What the operator calls it.
    pub name: String,
    /// The largest checkpoint that it cosigned, and when, Unix seconds.
    pub last: Option<(TreeSize, i64)>,
    /// Whether entries wait for it for too long.
    pub is_late: bool,
    /// Since when it is known that it saw or signed something that is not in this log, Unix seconds.
    pub conflict_since: Option<i64>,
}

/// The checkpoint that all witnesses are shown for an interval, and since when, Unix seconds. A quorum has to sign
/// the same one: were each shown the newest in its own time, those of a busy log would never meet.
#[derive(Default)]
pub(crate) struct Round(Mutex<Option<(Arc<Published>, i64)>>);

impl Round {
    /// The next round begins with `newest`, once the interval is over and the log has grown.
    fn checkpoint(&self, newest: Arc<Published>, now: i64, every_s: i64) -> Arc<Published> {
        let mut round = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        round.take_if(|(shown, since)| {
            newest.head.size > shown.head.size && (now - *since).abs() >= every_s
        });
        Arc::clone(&round.get_or_insert((newest, now)).0)
    }
}

impl TransparencyService {
    /// Notes whom the operator names as witnesses, the first time that it is called; answers with them.
    pub(super) fn with_witnesses(&self, witnesses: Vec<Witness>) -> &[Arc<Witness>] {
        self.witnesses.get_or_init(|| witnesses.into_iter().map(Arc::new).collect())
    }

    /// How it is with each witness that is asked.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn witnesses(&self) -> Result<Vec<WitnessTold>, ServiceError> {
        let (now, checkpoint) = (self.kernel.now(), self.kernel.log.checkpoint());
        let mut told = Vec::new();
        for witness in self.witnesses.get().into_iter().flatten() {
            let last = self.last_by(witness).await?;
            let covered = last.as_ref().map_or(TreeSize(0), |last| last.size);
            let waiting_s =
                self.waiting_since(covered, &checkpoint).await?.map_or(0, |at| now - at);
            told.push(WitnessTold {
                name: witness.name().to_owned(),
                last: last.map(|last| (last.size, last.cosigned_at)),
                is_late: is_late(witness, waiting_s),
                conflict_since: self.conflict_with(witness).await?.map(|conflict| conflict.since),
            });
        }
        Ok(told)
    }

    /// Whether a witness saw or signed something that is not in this log, and did not sign a checkpoint since.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn is_contradicted(&self) -> Result<bool, ServiceError> {
        for witness in self.witnesses.get().into_iter().flatten() {
            if self.conflict_with(witness).await?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Shows the checkpoint of this round to a witness, unless it cosigned that recently or failed a moment ago.
    ///
    /// # Errors
    /// A failing store. A witness that fails is noted, and asked again later.
    #[boxed]
    pub async fn cosign_due(
        &self,
        witness: &Witness,
        attempts: &mut Attempts,
    ) -> Result<(), ServiceError> {
        let (now, checkpoint, name) =
            (self.kernel.now(), self.kernel.log.checkpoint(), witness.name());
        let last = self.last_by(witness).await?;
        let covered = last.as_ref().map_or(TreeSize(0), |last| last.size);
        let waiting_s = self.waiting_since(covered, &checkpoint).await?.map_or(0, |at| now - at);
        metrics::gauge!("attestry_witness_waiting_seconds", "witness" => name.to_owned())
            .set(waiting_s.max(0) as f64);
        let conflict = self.conflict_with(witness).await?;
        metrics::gauge!("attestry_witness_conflict", "witness" => name.to_owned())
            .set(f64::from(u8::from(conflict.is_some())));
        let every_s = every_s(witness);
        let checkpoint = self.witness_round.checkpoint(checkpoint, now, every_s);
        let age_s = last.map_or(0, |last| now - self.renewals.latest(last).stored_at);
        let is_stale = checkpoint.head.size == covered && age_s >= RENEW_AFTER_S.max(every_s);
        let is_due = checkpoint.head.size > covered || is_stale;
        if !is_due || now < attempts.not_before() {
            self.note_witness(name, !is_due);
            return Ok(());
        }
        let outcome = self.cosign(witness, &checkpoint, covered).await?;
        self.note_witness(name, outcome.is_ok());
        let word = if outcome.is_ok() { "stored" } else { "failed" };
        metrics::counter!("attestry_cosignatures_total", "witness" => name.to_owned(), "outcome" => word)
            .increment(1);
        match outcome {
            Ok(()) => *attempts = Attempts::default(),
            Err(problem) => {
                // Under a rate limit, the waits grow beyond the interval.
                attempts.fail(now, if problem.is_rate_limit() { i64::MAX } else { every_s });
                if problem.is_grave() || is_late(witness, waiting_s) {
                    tracing::error!(%problem, witness = name, waiting_s, "no cosignature");
                } else {
                    tracing::warn!(%problem, witness = name, "no cosignature; will retry");
                }
                // The first one stands until it is settled.
                if problem.is_conflict() && conflict.is_none() {
                    let (size, witness) = (checkpoint.head.size, witness.key().to_string());
                    let conflict = ConflictRecord { size, witness, since: now };
                    self.kernel.ledger.cosignatures().note_conflict(&conflict).await?;
                }
            }
        }
        Ok(())
    }

    /// All witnesses share one lease, because they share a round. Only if all fail can this node be at fault.
    fn note_witness(&self, name: &str, is_working: bool) {
        let mut failing = self.failing_witnesses.lock();
        if is_working {
            failing.remove(name);
            return;
        }
        failing.insert(name.to_owned());
        if failing.len() >= self.witnesses.get().map_or(0, Vec::len) {
            setback::fail_run();
        }
    }

    async fn last_by(&self, witness: &Witness) -> Result<Option<CosignatureRecord>, ServiceError> {
        Ok(self.kernel.ledger.cosignatures().last_by(&witness.key().to_string()).await?)
    }

    async fn conflict_with(
        &self,
        witness: &Witness,
    ) -> Result<Option<ConflictRecord>, ServiceError> {
        Ok(self.kernel.ledger.cosignatures().conflict_with(&witness.key().to_string()).await?)
    }

    /// Has one checkpoint cosigned, and keeps the signature. The proof begins where the witness last cosigned;
    /// one that remembers another size says so, and is given the proof from there.
    async fn cosign(
        &self,
        witness: &Witness,
        checkpoint: &Published,
        covered: TreeSize,
    ) -> Result<Result<(), WitnessError>, ServiceError> {
        let size = checkpoint.head.size;
        let mut old = covered;
        // Another of this witness's keys may be asked at the same time, which moves its size once more.
        for _ in 0..3 {
            let proof = self.kernel.log.consistency(old, size).await?;
            let asked = witness.ask((old, proof.as_slice()), &checkpoint.note, self.kernel.now());
            // A service that closes waits for nobody outside.
            let answer = tokio::select! {
                biased;
                () = self.kernel.closing.cancelled() => {
                    return Ok(Err(WitnessError::Silent { reason: "the service is shutting down".into() }));
                }
                answer = asked => answer,
            };
            match answer {
                Ok(Answer::Remembers(found)) if found > size => {
                    let published = self.kernel.log.checkpoint().head.size;
                    return Ok(Err(WitnessError::saw_more(found, published)));
                }
                // It was shown the proof from just there.
                Ok(Answer::Remembers(found)) if found == old && found > TreeSize(0) => {
                    return Ok(Err(WitnessError::OtherRoot { size: found }));
                }
                Ok(Answer::Remembers(found)) => old = found,
                Ok(Answer::Cosigned(cosigned)) => {
                    let record = CosignatureRecord {
                        size,
                        witness: witness.key().to_string(),
                        line: cosigned.line,
                        cosigned_at: cosigned.at,
                        stored_at: self.kernel.now(),
                    };
                    self.kernel.ledger.cosignatures().keep(&record).await?;
                    self.note_renewal(record).await?;
                    tracing::info!(%size, witness = witness.name(), "checkpoint cosigned");
                    return Ok(Ok(()));
                }
                Err(problem) => return Ok(Err(problem)),
            }
        }
        Ok(Err(WitnessError::Undecided { found: old }))
    }

    /// The newest checkpoint, with the cosignatures that there are for exactly its size. Without them if the
    /// store fails: it is the log's own word that everybody needs.
    #[boxed]
    pub async fn checkpoint(&self) -> Vec<u8> {
        let newest = self.kernel.log.checkpoint();
        match self.kernel.ledger.cosignatures().of_size(newest.head.size).await {
            Ok(cosignatures) => with_lines(&newest.note, &cosignatures),
            Err(error) => {
                tracing::warn!(%error, "the checkpoint is served without its cosignatures");
                newest.note.clone()
            }
        }
    }

    /// The checkpoint of a size with its cosignatures; `None` if it has none.
    ///
    /// # Errors
    /// A failing store or signer.
    #[boxed]
    pub async fn cosigned_checkpoint(
        &self,
        size: TreeSize,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        let cosignatures = self.kernel.ledger.cosignatures().of_size(size).await?;
        if cosignatures.is_empty() {
            return Ok(None);
        }
        // Equal texts have equal signatures of the log, so this is the note that the witnesses were shown.
        let snapshot = self.kernel.log.snapshot(size).await?;
        Ok(snapshot.map(|snapshot| with_lines(&snapshot.note, &cosignatures)))
    }

    /// A `.tlog-proof` (C2SP tlog-proof) for an entry, under a checkpoint that witnesses cosigned if one covers
    /// it, else under the newest.
    ///
    /// # Errors
    /// [`ServiceError::Log`] if no checkpoint covers it yet, or a failing store.
    #[boxed]
    pub async fn proof_file(&self, index: LeafIndex) -> Result<Vec<u8>, ServiceError> {
        let (size, note) = match self.cosigned_with(index).await? {
            Some(snapshot) => (snapshot.head.size, snapshot.note),
            None => {
                let newest = self.kernel.log.checkpoint();
                (newest.head.size, newest.note.clone())
            }
        };
        let path = self.kernel.log.inclusion(index, size).await?;
        Ok(LogProof::new(index, path, note).to_bytes())
    }

    /// The log as of a checkpoint that has this entry and that witnesses cosigned, with their lines. Of the last
    /// few it is the one that most of them signed, since each verifier has a quorum of its own, and of several
    /// the newest. `None` if there is none.
    pub(crate) async fn cosigned_with(
        &self,
        index: LeafIndex,
    ) -> Result<Option<Snapshot>, ServiceError> {
        let newest = TreeSize(u64::MAX);
        let found = self.kernel.ledger.cosignatures().before(newest, CHECKPOINTS_COMPARED).await?;
        let of_sizes = found.chunk_by(|one, next| one.size == next.size);
        let covering = of_sizes.filter_map(|of_size| Some((of_size.first()?.size, of_size)));
        let covering = covering.filter(|(size, _)| size.0 > index.0);
        // Of equal ones this is the first, and they begin with the newest.
        let chosen = covering.min_by_key(|(_, cosignatures)| Reverse(cosignatures.len()));
        let Some((size, cosignatures)) = chosen else { return Ok(None) };
        let Some(mut snapshot) = self.kernel.log.snapshot(size).await? else { return Ok(None) };
        snapshot.note = with_lines(&snapshot.note, cosignatures);
        Ok(Some(snapshot))
    }

    /// A position of the log with the cosignatures that its packs have: those that came before the first pack
    /// of it, which settles that.
    pub(crate) async fn cosigned_for_packs(
        &self,
        mut snapshot: Snapshot,
    ) -> Result<Snapshot, ServiceError> {
        snapshot.note = self.note_for_packs(snapshot.head.size, &snapshot.note).await?;
        Ok(snapshot)
    }

    /// The same for a checkpoint alone.
    pub(crate) async fn note_for_packs(
        &self,
        size: TreeSize,
        note: &[u8],
    ) -> Result<Vec<u8>, ServiceError> {
        Ok(with_lines(note, &self.kernel.ledger.cosignatures().in_packs(size).await?))
    }
}

fn every_s(witness: &Witness) -> i64 {
    i64::try_from(witness.every().as_secs()).unwrap_or(i64::MAX)
}

fn is_late(witness: &Witness, waiting_s: i64) -> bool {
    waiting_s > every_s(witness).saturating_mul(INTERVALS_MAX)
}

/// A signed note with more signature lines.
pub(super) fn with_lines(note: &[u8], cosignatures: &[CosignatureRecord]) -> Vec<u8> {
    let mut note = note.to_vec();
    // Whoever reads notes need not take more.
    for cosignature in cosignatures.iter().take(WITNESSES_MAX) {
        note.extend_from_slice(cosignature.line.as_bytes());
        note.push(b'\n');
    }
    note
}
