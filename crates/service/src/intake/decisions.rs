//! What the contractor decided about the items that remain in each copy, and the second reader's passages in it.
//!
//! A note counts from the next redaction check on, so it changes only with an amendment, which needs a new review. Earlier
//! notes stay until their file is erased.

use std::collections::{BTreeSet, HashMap};

use attestry_api::intake::decisions::{
    DecisionsInfo, FileDecisions, FileDecisionsInfo, PassageInfo,
};
use attestry_proof::{
    hash::Hash,
    payload::{
        access::{AccessAct, AccessObject},
        envelope::ManifestCommitment,
        fields::Digest,
    },
    size::LeafIndex,
};
use attestry_scrub::{
    anonymize::Decisions,
    second_reader::{Concern, Unread, remaining_all},
};
use attestry_store::{clearance::notes::SealedNote, ledger::KeyRecord};
use attestry_task::paths::is_extracted;
use attestry_worker::Lane;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{IntakeService, second_reader::Receipt, sketch::TEXT_BYTES_MAX, texts::FILE_BYTES_MAX};
use crate::{
    ServiceError, boxed,
    kernel::{access::Stated, authorize::Action, refusal::Refusal, statements::StatementsAbout},
};

/// Most bytes of all notes of a submission, in all its versions.
const NOTES_BYTES_MAX: usize = 16 << 20;
/// Most files of a refusal that it names.
const NAMED_MAX: usize = 3;
/// Most files without a note that are searched for the passages of earlier versions.
const SEARCHED_MAX: usize = 50;

type Quote = (String, Concern);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Note {
    decisions: Decisions,
    reading: Option<Receipt>,
}

fn invalid(reason: impl ToString) -> ServiceError {
    ServiceError::Malformed { what: "the list of decisions", reason: reason.to_string() }
}

/// What the second reader has quoted from any file.
fn passages_of(notes: &HashMap<Hash, Note>) -> Vec<Quote> {
    let readings = notes.values().filter_map(|note| note.reading.as_ref());
    let mut all = Vec::from_iter(readings.flat_map(|it| it.passages.iter().cloned()));
    all.sort_by(|one, other| (&one.0, one.1.as_str()).cmp(&(&other.0, other.1.as_str())));
    all.dedup();
    all
}

/// Whether a file is one that the anonymizer makes no list for.
fn is_exempt(path: &str, sha256: Hash) -> bool {
    is_extracted(path) || history_of(path).is_some() || sha256 == Hash::of(b"")
}

/// The `.git` folder that a file is in.
fn history_of(path: &str) -> Option<&str> {
    let mut folders = path.match_indices('/').map(|(at, _)| &path[..at]).chain([path]);
    folders.find(|it| it.rsplit('/').next() == Some(".git"))
}

impl IntakeService {
    /// Stores the decisions about files that the caller has uploaded.
    ///
    /// # Errors
    /// Those of [`Self::writable_submission`], a file that is not stored, a list past its limit, or a false receipt.
    #[boxed]
    pub async fn record_decisions(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        files: Vec<FileDecisions>,
    ) -> Result<(), ServiceError> {
        self.writable_submission(caller, Action::Upload, submission).await?;
        let (known, mut bytes) = self.notes_until(submission, LeafIndex(u64::MAX)).await?;
        let digest = |it: &FileDecisions| {
            Hash::from_hex(&it.sha256)
                .ok_or_else(|| invalid("a SHA-256 hash must be 64 hex digits"))
        };
        let digests = files.iter().map(digest).collect::<Result<Vec<_>, _>>()?;
        let stored = BTreeSet::from_iter(self.kernel.vault.stored(submission, &digests).await?);
        let record = self.kernel.ledger.submission(submission).await?;
        let quoted = match record.as_ref().and_then(|it| it.last_attested) {
            Some(position) => passages_of(&self.notes_until(submission, position).await?.0),
            None => Vec::new(),
        };
        let (mut notes, mut doubtful) =
            (HashMap::<Hash, Note>::new(), HashMap::<Hash, Vec<Quote>>::new());
        for (file, sha256) in files.into_iter().zip(digests) {
            let FileDecisions { undecided, undecided_others, kept, stand_ins, reading, .. } = file;
            let fits = |list: &Vec<String>| {
                list.len() <= Decisions::ITEMS_MAX
                    && list.iter().all(|it| it.len() <= Decisions::ITEM_BYTES_MAX)
            };
            if ![&undecided, &kept, &stand_ins].into_iter().all(fits)
                || u32::try_from(undecided_others).is_err()
            {
                let (items, bytes) = (Decisions::ITEMS_MAX, Decisions::ITEM_BYTES_MAX);
                return Err(invalid(format!(
                    "a list can have at most {items} texts of at most {bytes} bytes"
                )));
            }
            if !stored.contains(&sha256) {
                return Err(invalid(format!("the file {sha256} is not stored; upload it first")));
            }
            let Note { decisions: earlier, reading: mut so_far } =
                notes.get(&sha256).or(known.get(&sha256)).cloned().unwrap_or_default();
            // An amended file may still have what was quoted from an earlier version.
            let unchecked = doubtful.entry(sha256).or_insert_with(|| {
                if known.contains_key(&sha256) { Vec::new() } else { quoted.clone() }
            });
            if let Some(receipt) = reading {
                let mut new = self.open_receipt(submission, &receipt).await?;
                if new.file.take_if(|it| *it != Digest(sha256)).is_some() {
                    unchecked.append(&mut new.passages);
                    new.recognized = false;
                }
                so_far = combined(so_far, Some(new));
            }
            // An amendment replaces nothing in a file that is a copy already.
            let stand_ins = if stand_ins.is_empty() { earlier.stand_ins } else { stand_ins };
            let decisions = Decisions { undecided, undecided_others, kept, stand_ins };
            notes.insert(sha256, Note { decisions, reading: so_far });
        }
        for (sha256, passages) in self.still_in_files(submission, doubtful).await? {
            let note = notes.entry(sha256).or_default();
            note.reading =
                combined(note.reading.take(), Some(Receipt { passages, ..Receipt::default() }));
        }
        notes.retain(|sha256, note| known.get(sha256) != Some(note));
        if notes.is_empty() {
            return Ok(());
        }
        // Another node may have logged a statement that this one's head lacks.
        let said = record.map_or(0, |it| it.said.0 + 1);
        let (since, keys) = (
            said.max(self.kernel.log.head().size.0),
            self.kernel.vault.note_keys(submission).await?,
        );
        let seal = |(sha256, note): (&Hash, &Note)| {
            let (file, sealed) =
                keys.seal(*sha256, since, serde_json::json!(note).to_string().as_bytes())?;
            Some(SealedNote { file, since: LeafIndex(since), sealed })
        };
        let sealed = Vec::from_iter(notes.iter().filter_map(seal));
        bytes += sealed.iter().map(|it| it.sealed.len()).sum::<usize>();
        if bytes > NOTES_BYTES_MAX {
            let (found, limit) = (bytes as u64, NOTES_BYTES_MAX as u64);
            return Err(ServiceError::TooLarge {
                what: "the submission's list of decisions",
                found,
                limit,
            });
        }
        Ok(self.kernel.ledger.file_notes().add_notes(submission, &sealed).await?)
    }

    /// Of the passages that are given for each file, what it still has. Files without any are left out.
    async fn still_in_files(
        &self,
        submission: Uuid,
        mut passages: HashMap<Hash, Vec<Quote>>,
    ) -> Result<Vec<(Hash, Vec<Quote>)>, ServiceError> {
        passages.retain(|_, it| !it.is_empty());
        if passages.is_empty() {
            return Ok(Vec::new());
        }
        // The name decides how some files are read.
        let listed = self.listed_files(submission).await?.into_iter();
        let mut paths: HashMap<Hash, String> = listed.map(|it| (it.sha256, it.path)).collect();
        let (reader, mut found) = (self.text_reader(Lane::Request)?, Vec::new());
        for (sha256, quotes) in passages {
            let stored = self.kernel.vault.file_record(submission, sha256).await?;
            if stored.is_none_or(|it| it.size > FILE_BYTES_MAX) {
                continue;
            }
            let path = paths.remove(&sha256).unwrap_or_default();
            let files = self.stored(submission, [sha256]);
            let job = reader.job([&path], &files);
            let read = Box::pin(self.workers().received_text(&job, TEXT_BYTES_MAX));
            let Ok(text) = self.recorded((submission, sha256), read).await? else { continue };
            let search = move || {
                let located = remaining_all(
                    &Vec::from_iter(quotes.iter().map(|it| it.0.as_str())),
                    &text.body,
                );
                Vec::from_iter(
                    located
                        .into_iter()
                        .zip(quotes)
                        .filter_map(|(quote, (_, kind))| Some((quote?, kind))),
                )
            };
            let remaining = tokio::task::spawn_blocking(search).await.map_err(invalid)?;
            found.extend((!remaining.is_empty()).then_some((sha256, remaining)));
        }
        Ok(found)
    }

    /// The note on each file that counts at a position, and the size of all notes.
    async fn notes_until(
        &self,
        submission: Uuid,
        position: LeafIndex,
    ) -> Result<(HashMap<Hash, Note>, usize), ServiceError> {
        let rows = self.kernel.ledger.file_notes().notes(submission).await?;
        if rows.is_empty() {
            return Ok(Default::default());
        }
        let (keys, mut notes) = (self.kernel.vault.note_keys(submission).await?, HashMap::new());
        let newest: HashMap<Hash, &SealedNote> =
            rows.iter().filter(|it| it.since <= position).map(|it| (it.file, it)).collect();
        for row in newest.values() {
            // A note that does not open counts as none, so an earlier one never takes its place.
            let Ok((sha256, bytes)) = keys.open(row.file, row.since.0, &row.sealed) else {
                continue;
            };
            notes.extend(serde_json::from_slice(&bytes).ok().map(|note| (sha256, note)));
        }
        Ok((notes, rows.iter().map(|it| it.sealed.len()).sum()))
    }

    async fn decisions_at(
        &self,
        submission: Uuid,
        (sides, erased): (&[ManifestCommitment], &BTreeSet<Hash>),
        position: LeafIndex,
    ) -> Result<DecisionsInfo, ServiceError> {
        let (notes, _) = self.notes_until(submission, position).await?;
        let mut listed = self.files_of(submission, sides).await?;
        listed.retain(|(_, sha256)| !erased.contains(sha256));
        // A repository's history has no list, and the second reader does not get it.
        let histories = BTreeSet::from_iter(
            listed.iter().filter_map(|it| history_of(&it.0)).map(str::to_owned),
        );
        let histories = histories.into_iter().map(|path| FileDecisionsInfo {
            path,
            undecided_count: (!notes.is_empty()).then_some(0),
            undecided: Vec::new(),
            kept: Vec::new(),
            read: "nothing".to_owned(),
            recognized: false,
            passages: Vec::new(),
        });
        listed.retain(|(path, sha256)| !is_exempt(path, *sha256));
        // A file that was edited by hand comes without a note, and may still have an earlier version's passages.
        let (quoted, unknown) =
            (passages_of(&notes), listed.iter().filter(|it| !notes.contains_key(&it.1)));
        let doubtful = unknown.take(SEARCHED_MAX).map(|it| (it.1, quoted.clone())).collect();
        let inherited: HashMap<Hash, Vec<Quote>> =
            self.still_in_files(submission, doubtful).await?.into_iter().collect();
        let info = |(path, sha256): (String, Hash)| {
            let note = notes.get(&sha256);
            let Note { mut decisions, reading } = note.cloned().unwrap_or_default();
            let reading = reading.or_else(|| {
                Some(Receipt { passages: inherited.get(&sha256)?.clone(), ..Receipt::default() })
            });
            // A passage that was never put to the contractor is undecided too.
            for (quote, _) in reading.iter().flat_map(|it| &it.passages).filter(|_| note.is_some())
            {
                if !decisions.covers(quote) {
                    decisions.undecided.insert(0, quote.clone());
                }
            }
            let read = match &reading {
                Some(Receipt { file: Some(_), unread: None, .. }) => "all",
                Some(Receipt { unread: Some(cause), passages, recognized: false, .. })
                    if passages.is_empty() && *cause != Unread::NoText =>
                {
                    "nothing"
                }
                Some(Receipt { file: Some(_), .. }) => "part",
                Some(_) => "earlier-copy",
                None => "nothing",
            };
            let recognized = reading.as_ref().is_some_and(|it| it.recognized);
            let passages = reading.into_iter().flat_map(|it| it.passages);
            FileDecisionsInfo {
                path,
                undecided_count: note.map(|_| decisions.undecided_count()),
                undecided: decisions.undecided,
                kept: decisions.kept,
                read: read.to_owned(),
                recognized,
                passages: passages
                    .map(|(quote, kind)| PassageInfo { quote, kind: kind.as_str().to_owned() })
                    .collect(),
            }
        };
        Ok(DecisionsInfo { files: listed.into_iter().map(info).chain(histories).collect() })
    }

    pub(crate) async fn current_decisions(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<DecisionsInfo, ServiceError> {
        match about.sides().zip(about.redaction_position()) {
            Some((sides, position)) => {
                self.decisions_at(submission, (&sides, &about.erased_files), position).await
            }
            None => Ok(DecisionsInfo::default()),
        }
    }

    /// The decisions about the current version, for a caller whose access to its content is logged or needs no logging.
    ///
    /// # Errors
    /// Those of [`crate::Service::submission_for`].
    #[boxed]
    pub async fn decisions(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<DecisionsInfo, ServiceError> {
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        self.current_decisions(submission, &self.kernel.statements_about(submission).await?).await
    }

    /// As [`Self::decisions`], and logs the access. If nothing is known of any file, none is named and nothing is logged.
    ///
    /// # Errors
    /// Those of [`crate::Service::open_sealed`].
    #[boxed]
    pub async fn open_decisions(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<DecisionsInfo, ServiceError> {
        let info = self.decisions(caller, submission).await?;
        if info.files.iter().all(|it| it.undecided_count.is_none() && it.passages.is_empty()) {
            return Ok(DecisionsInfo::default());
        }
        let opened = (AccessAct::View, AccessObject::Record);
        self.kernel.open_sealed(caller, Action::ReadContent, submission, opened, stated).await?;
        Ok(info)
    }

    /// The stand-ins that were reported for a file of a signed version.
    pub(crate) async fn stand_ins(
        &self,
        submission: Uuid,
        sha256: Hash,
    ) -> Result<Vec<String>, ServiceError> {
        let attested =
            self.kernel.ledger.submission(submission).await?.and_then(|it| it.last_attested);
        let (mut notes, _) = self.notes_until(submission, attested.unwrap_or(LeafIndex(0))).await?;
        Ok(notes.remove(&sha256).unwrap_or_default().decisions.stand_ins)
    }

    /// Whether a program accepts only files without undecided items.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn requires_decisions(&self, program: &str) -> Result<bool, ServiceError> {
        Ok(self.kernel.ledger.file_notes().requires_decisions(program).await?)
    }

    /// Refuses a redaction check of files with undecided items, if the program requires decisions.
    pub(crate) async fn require_decided(
        &self,
        program: &str,
        submission: Uuid,
        sides: &[ManifestCommitment],
    ) -> Result<(), ServiceError> {
        if !self.requires_decisions(program).await? {
            return Ok(());
        }
        let advice = "anonymize the files on the submit page, or with `attestry scrub --anonymize --strict` and then `attestry submit` \
                      on the same computer, and replace, redact or keep each listed item and each quoted passage";
        self.refuse_undecided(
            &self.decisions_at(submission, (sides, &BTreeSet::new()), LeafIndex(u64::MAX)).await?,
            Action::Attest,
            advice,
        )
    }

    /// The same for accepting work, which may be older than the requirement.
    pub(crate) async fn require_decided_for_review(
        &self,
        program: &str,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<(), ServiceError> {
        if !self.requires_decisions(program).await? {
            return Ok(());
        }
        self.refuse_undecided(
            &self.current_decisions(submission, about).await?,
            Action::Review,
            "send the work back for an amendment",
        )
    }

    fn refuse_undecided(
        &self,
        info: &DecisionsInfo,
        action: Action,
        advice: &str,
    ) -> Result<(), ServiceError> {
        let open = Vec::from_iter(info.files.iter().filter(|it| it.undecided_count != Some(0)));
        if open.is_empty() {
            return Ok(());
        }
        let said = |file: &&FileDecisionsInfo| match file.undecided_count {
            Some(count) => {
                let example = file
                    .undecided
                    .first()
                    .map(|it| format!(", such as {it:?}"))
                    .unwrap_or_default();
                format!("{:?} has {count} undecided{example}", file.path)
            }
            None => format!("{:?} came without decisions", file.path),
        };
        // A refused review logs no access, so it names no file.
        let mut named = Vec::from_iter(
            open.iter().take(if action == Action::Review { 0 } else { NAMED_MAX }).map(said),
        );
        named.push(format!("files that are not fully decided: {}", open.len()));
        let says = format!(
            "this program requires a decision about every listed item ({}); {advice}",
            named.join("; ")
        );
        let (bundle, rules) =
            (self.kernel.policies().digest(), vec!["decisions-required".to_owned()]);
        Err(ServiceError::Forbidden(Box::new(Refusal { action, bundle, rules, says })))
    }
}

/// A later reading adds to an earlier one of the same file, so that asking again hides no passage and no guess.
fn combined(earlier: Option<Receipt>, new: Option<Receipt>) -> Option<Receipt> {
    let rank = |it: &Receipt| (it.file.is_some(), it.unread.is_none());
    let mut both = Vec::from_iter(new.into_iter().chain(earlier));
    both.sort_by_key(rank);
    let mut best = both.pop()?;
    best.recognized |= both.iter().any(|it| it.recognized);
    for passage in both.into_iter().flat_map(|it| it.passages) {
        if !best.passages.contains(&passage) {
            best.passages.push(passage);
        }
    }
    Some(best)
}
