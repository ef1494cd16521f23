//! Verifying a release on disk: every file against its list, the lists against the release, the
//! release against the log, and whether members may still be used.
//!
//! `members.jsonl` and `openings.jsonl` are read as streams, so that memory holds a digest for each
//! member and not the lists.

mod attested;
mod beside;
pub(crate) mod cache;
mod documents;
mod evaluation;
mod facts;
mod files;
mod finding;
mod handling;
mod inode;
pub(crate) mod lines;
mod lists;
mod membership;
pub(crate) mod next_step;
mod openings;
mod pairs;
mod prove;
mod queue;
mod report;
mod scan;
#[doc(hidden)]
pub mod sharing;
mod status;
pub(crate) mod stored;
mod tally;
mod task_order;
mod tasks;
mod words;

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use attestry_proof::cose::statement::MAX_STATEMENT_BYTES;
use attestry_proof::hash::Hash;
use attestry_proof::log::checkpoint::SignedCheckpoint;
use attestry_proof::manifest::Role;
use attestry_proof::payload::release::Release;
use attestry_proof::release::MemberList;
use attestry_proof::size::{LeafIndex, TreeSize};
use uuid::Uuid;

use self::attested::Judge;
use self::cache::Memory;
pub use self::cache::{Cache, CacheError, CacheReport, CacheState};
#[doc(hidden)]
pub use self::evaluation::{EvaluationSet, Stated as StatedFacts, TaskRow, front_matter};
pub use self::facts::FactsReport;
pub use self::finding::{FileFault, ReleaseFault};
pub(crate) use self::handling::Handling;
#[doc(hidden)]
pub use self::handling::{GIT_ATTRIBUTES, GIT_ATTRIBUTES_TEXT, is_litter};
#[doc(hidden)]
pub use self::lines::{SalvagedStatement, read_range};
pub use self::lines::{Statements, read_whole};
pub use self::membership::ProvenFile;
pub use self::openings::OpeningsLines;
#[doc(hidden)]
pub use self::pairs::{Checked, PairIndex, Place, Source};
pub use self::pairs::{Pair, PairFile, Pairs, PairsError, PairsRead};
pub use self::prove::{ProofFiles, prove};
pub use self::report::{ReleaseFinding, ReleaseReport, StatusReport};
use self::scan::Scan;
pub use self::status::StatusError;
pub(crate) use self::status::omitted_statuses;
#[doc(hidden)]
pub use self::status::read_status;
#[doc(hidden)]
pub use self::stored::{place_in, stored_path};
use self::tally::Tally;
pub use self::tally::{FINDINGS_MAX, Progress};
#[doc(hidden)]
pub use self::task_order::TaskOrder;
pub use self::tasks::Task;
use self::words::Words;
use crate::follow::Follower;
use crate::settle::KnownKeys;
use crate::verdict::{Event, Finding, IssuerFact, StatementVerdict, Unwitnessed, Verdict};
use crate::verifier::Verifier;

/// Members, one a line.
pub const MEMBERS: &str = "members.jsonl";
/// File lists of the members that are there, one member a line.
pub const OPENINGS: &str = "openings.jsonl";
/// What contractors said about the members that are there, a CBOR sequence.
pub const ATTESTATIONS: &str = "attestations.cose";
/// Genesis, keys, the release itself, and published words.
pub const STATEMENTS: &str = "statements";
/// The checkpoint that proves them.
pub const CHECKPOINT: &str = "checkpoint";
/// Files: `submissions/<id>/request` and `submissions/<id>/deliverable`.
pub const SUBMISSIONS: &str = "submissions";
/// Pairs for evaluation, a line for each member that is there and may be used. It may be gone, and says nothing else than the
/// evidence.
pub const TASKS: &str = "tasks.jsonl";
/// Documents beside the evidence. They prove nothing, and nothing rests on them.
pub const DOCUMENTS: [&str; 4] = ["README.md", "SHA256SUMS", "croissant.json", "provenance.json"];
/// One more such document: the files of the tasks, for `croissant.json`.
#[doc(hidden)]
pub const FILE_LIST: &str = "files.jsonl";
/// A proof for some files. It comes with statements and checkpoint, in place of all other parts.
pub const MEMBERSHIP: &str = "membership.cbor";

/// Where a file of a member is in the directory, if it is stored under this path.
fn place_of(submission: Uuid, role: Role, path: &str) -> String {
    format!("{SUBMISSIONS}/{submission}/{}/{path}", role.as_str())
}

/// The member that a path in the directory belongs to.
fn member_at(path: &str) -> Option<Uuid> {
    let inner = path.strip_prefix(SUBMISSIONS)?.strip_prefix('/')?;
    Uuid::try_parse(inner.split('/').next()?).ok()
}

/// How a release is verified.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Options<'a> {
    /// Threads.
    pub(crate) jobs: NonZeroUsize,
    /// As of which size of the log members have to be usable.
    pub(crate) as_of: Option<u64>,
    /// What is known of the log up to a later size.
    pub(crate) followed: Option<&'a Follower>,
    /// How many of the members that are here to read, if not all.
    pub(crate) sample: Option<u64>,
    /// Whether what contractors signed is left alone.
    pub(crate) skip_attestations: bool,
    pub(crate) handling: &'a Handling,
    /// The statuses and withdrawals among all inputs, each with the name of its file.
    pub(crate) changes: &'a [(&'a str, &'a StatementVerdict)],
}

/// A directory with a release in it.
#[derive(Debug)]
pub(crate) struct ReleaseFolder {
    pub(crate) path: PathBuf,
}

/// Whether a folder has submissions by number, as releases have them; what somebody submitted themselves is
/// kept under other names.
fn has_work(folder: &Path) -> bool {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names = entries.map(|entry| entry.file_name());
    names.any(|name| name.to_str().is_some_and(|name| Uuid::try_parse(name).is_ok()))
}

impl ReleaseFolder {
    /// A directory that has any part of a release: if others were taken away, that is to be found.
    pub(crate) fn at(path: &Path) -> Option<Self> {
        let has = |name: &&str| path.join(name).exists();
        let is_one = [MEMBERS, OPENINGS, ATTESTATIONS, MEMBERSHIP].iter().any(has)
            || (path.join(STATEMENTS).exists() && has_work(&path.join(SUBMISSIONS)));
        is_one.then(|| Self { path: path.to_owned() })
    }

    /// What of it is evidence like any other.
    pub(crate) fn evidence(&self) -> Vec<PathBuf> {
        let parts = [STATEMENTS, CHECKPOINT].map(|name| self.path.join(name));
        // Whatever else goes by these names is a finding, and a named pipe would be waited for.
        parts.into_iter().filter(|path| path.is_dir() || path.is_file()).collect()
    }

    /// Whether a file reported under this name is one of its statements.
    pub(crate) fn has_statement(&self, name: &str) -> bool {
        Path::new(name).starts_with(self.path.join(STATEMENTS))
    }

    /// Judges the release by the statements that came with it.
    pub(crate) fn judge<'v>(
        &self,
        verifier: &Verifier,
        verdicts: impl Iterator<Item = (&'v str, &'v StatementVerdict)>,
        options: Options<'_>,
        mut memory: Option<&mut Memory>,
        progress: &Progress,
    ) -> (ReleaseReport, Option<FactsReport>) {
        let tally = Tally::default();
        let own = self.own(verdicts);
        beside::look(&self.path, options.handling, &tally);
        let Some(stated) = the_release(&own, options.followed, &tally) else {
            return (ReleaseReport::unknown(&self.path, tally), None);
        };
        let release = stated.release;
        if let Some(memory) = &mut memory {
            memory.begin(stated.leaf);
        }
        let came_at = taken_along_at(&self.path);
        let words = self.words_among_inputs(came_at, &own, &stated, verifier, options);
        documents::check(&self.path, release.purpose, options.handling.is_strict, &tally);
        progress.begin(release.count);
        let keys = keys_known(verifier, &own, options.followed);
        let scan = Scan {
            folder: &self.path,
            words: &words,
            tally: &tally,
            handling: options.handling,
            progress,
            jobs: options.jobs,
            sample: options.sample,
            judge: (!options.skip_attestations).then_some(Judge {
                verifier,
                keys: &keys,
                purpose: release.purpose,
            }),
            memory: memory.as_deref(),
            verified: &[],
        };
        let listed = scan.run();
        require_all(release, &listed.members, &tally);
        let state = memory.map(|memory| memory.state);
        let facts = (!options.skip_attestations)
            .then(|| tally.bases.report(self.path.display().to_string()));
        (ReleaseReport::new(&self.path, &stated, &listed, (options, state), tally), facts)
    }

    /// Whether the log that was followed made the release, if there is one to ask about.
    pub(crate) fn require_followed<'v>(
        &self,
        verdicts: impl Iterator<Item = (&'v str, &'v StatementVerdict)>,
        followed: &Follower,
    ) -> Result<(), StatusError> {
        let (own, tally) = (self.own(verdicts), Tally::default());
        match the_release(&own, None, &tally) {
            Some(Stated { origin, index, leaf, .. }) if tally.is_clean() => {
                status::require_release(followed, (origin, index, leaf))
            }
            // It fails anyway, for a reason of its own.
            _ => Ok(()),
        }
    }

    /// What all inputs together say about the members since the release.
    fn words_among_inputs(
        &self,
        came_at: TreeSize,
        own: &[&StatementVerdict],
        stated: &Stated<'_>,
        verifier: &Verifier,
        options: Options<'_>,
    ) -> Words {
        let mut words = words_about(came_at, own, stated, (options.followed, options.as_of));
        let (lineage, until) =
            (verifier.lineage(), options.as_of.filter(|_| options.followed.is_none()));
        let others = options.changes.iter().filter(|(name, _)| !self.has_statement(name));
        let others = others.filter_map(|(_, verdict)| {
            let Finding::Proven(anchor) = &verdict.finding else { return None };
            let (origin, index) = (anchor.checkpoint.checkpoint().origin(), anchor.index);
            let is_relevant = lineage.current(origin) == lineage.current(stated.origin)
                && (stated.release.judged_at..until.unwrap_or(u64::MAX)).contains(&index.0);
            is_relevant.then_some((index, *verdict))
        });
        words.add_other_inputs(stated.release, others.collect(), came_at.min(stated.proven_at));
        words
    }

    /// Judgements on the statements that lie in the directory.
    fn own<'v>(
        &self,
        verdicts: impl Iterator<Item = (&'v str, &'v StatementVerdict)>,
    ) -> Vec<&'v StatementVerdict> {
        verdicts.filter(|(name, _)| self.has_statement(name)).map(|(_, verdict)| verdict).collect()
    }
}

/// What the statement of a release says, and where it is in the log.
struct Stated<'v> {
    release: &'v Release,
    /// The log that it was made in.
    origin: &'v str,
    index: LeafIndex,
    leaf: Hash,
    /// Size of the checkpoint that proves it.
    proven_at: TreeSize,
}

/// The one release that the statements make, by a key that had not ended as far as a log says that was followed.
fn the_release<'v>(
    own: &[&'v StatementVerdict],
    followed: Option<&Follower>,
    tally: &Tally,
) -> Option<Stated<'v>> {
    let mut releases = own.iter().filter_map(|verdict| match &verdict.event {
        Some(Event::Release(release)) => Some((*verdict, release.as_ref())),
        _ => None,
    });
    let Some((verdict, release)) = releases.next() else {
        tally.fault(ReleaseFault::NoRelease);
        return None;
    };
    let others = releases.count();
    if others > 0 {
        tally.fault(ReleaseFault::SeveralReleases { found: others + 1 });
        return None;
    }
    let found = match verdict.verdict() {
        // Nobody hides that by leaving the statement that says so out of the directory.
        Verdict::Verified if had_ended(verdict, followed) => Verdict::Failed,
        found => found,
    };
    let is_the_services =
        matches!(verdict.standing.issuer, IssuerFact::Service | IssuerFact::Vouched);
    if let Finding::Unwitnessed(Unwitnessed::Quorum { lacks, .. }) = &verdict.finding {
        tally.fault(ReleaseFault::QuorumNotMet { submission: None, lacks: lacks.clone() });
    } else if found != Verdict::Verified || !is_the_services {
        let found = if found == Verdict::Verified { Verdict::NotProven } else { found };
        tally.fault(ReleaseFault::ReleaseNotVerified { found });
    }
    let index = verdict.finding.position().map_or(LeafIndex(0), |position| position.index);
    // A statement whose payload was read has a leaf.
    let leaf = verdict.described.as_ref()?.leaf;
    let proven_at = verdict.finding.position().map_or(TreeSize(0), |position| position.size);
    let origin = &verdict.described.as_ref()?.header.audience;
    Some(Stated { release, origin, index, leaf, proven_at })
}

/// Whether the key behind a statement had ended before it.
fn had_ended(verdict: &StatementVerdict, followed: Option<&Follower>) -> bool {
    let issuer = verdict.described.as_ref().map(|it| it.header.issuer);
    let (Some(followed), Some(position)) = (followed, verdict.finding.position()) else {
        return false;
    };
    let mut ends = followed.key_ends().unwrap_or_default().iter();
    ends.any(|(key, at)| Some(key.0) == issuer && *at < position.index.0)
}

/// Size of the log when the release was last taken along: the service then said which members are not cleared with
/// the released files any more. That the checkpoint is the log's is judged with the other evidence.
#[must_use]
pub fn taken_along_at(directory: &Path) -> TreeSize {
    let note = lines::read_up_to(&directory.join(CHECKPOINT), MAX_STATEMENT_BYTES);
    let signed = note.ok().and_then(|note| SignedCheckpoint::parse(&note).ok());
    signed.map_or(TreeSize(0), |signed| signed.checkpoint().size())
}

/// What is known of members since the release was judged: all that a log says that was followed, or what lies
/// in the directory up to the size asked about. It was last taken along when the log had the size `came_at`.
fn words_about(
    came_at: TreeSize,
    own: &[&StatementVerdict],
    stated: &Stated<'_>,
    (followed, as_of): (Option<&Follower>, Option<u64>),
) -> Words {
    let Some(followed) = followed else { return words_since(own, stated.release, as_of) };
    let mut words = words_since(own, stated.release, None);
    // A download brings the statement anew too: a newer checkpoint alone is none.
    words.add_followed(stated.release, followed, came_at.min(stated.proven_at));
    words
}

/// What is known of contractors' keys. Where the log was followed, nobody hides the end of one by leaving its
/// statement out of the directory.
fn keys_known(
    verifier: &Verifier,
    own: &[&StatementVerdict],
    followed: Option<&Follower>,
) -> KnownKeys {
    let mut keys = verifier.known_keys(own.iter().copied());
    if let Some(followed) = followed {
        keys.end(followed.origin(), followed.key_ends().unwrap_or_default(), verifier.lineage());
    }
    keys
}

/// What was published about submissions since the release was judged, up to the size asked about.
fn words_since(own: &[&StatementVerdict], release: &Release, as_of: Option<u64>) -> Words {
    let mut words = Words::default();
    for verdict in own {
        let Some(Event::Status(said, recall)) = &verdict.event else { continue };
        let Some(position) = verdict.finding.position() else { continue };
        let index = position.index;
        let is_asked_about =
            index.0 >= release.judged_at && as_of.is_none_or(|size| index.0 < size);
        let is_the_services =
            matches!(verdict.standing.issuer, IssuerFact::Service | IssuerFact::Vouched);
        if is_asked_about && is_the_services && verdict.verdict() == Verdict::Verified {
            words.add(release, (said, recall.as_deref()), index);
        }
    }
    words
}

/// The members listed are those that were committed to.
fn require_all(release: &Release, members: &MemberList, tally: &Tally) {
    let (found, required) = (members.count(), release.count);
    if found != required {
        return tally.fault(ReleaseFault::Count { found, required });
    }
    match members.commitment() {
        Err(error) => tally.fault(error.into()),
        Ok(found) if found != release.commitment.0 => {
            tally.fault(ReleaseFault::Commitment { found, required: release.commitment.0 });
        }
        Ok(_) => {}
    }
}
