//! The command: gather, judge, settle, report.

use std::collections::{HashMap, HashSet};
use std::fs::File;
use std::hash::{BuildHasher as _, RandomState};
use std::io::{self, Read as _};
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use attestry_proof::cose::key::{MAX_COSE_KEY_BYTES, MAX_KEY_SET_KEYS, parse_key_set};
use attestry_proof::cose::{ContentType, SignedStatement};
use attestry_proof::hash::Hash;
use attestry_proof::key::PublicKey;
use attestry_proof::log::trust::{MAX_POLICY_BYTES, TrustPolicy};
use attestry_proof::manifest::{MAX_OPENINGS_BYTES, Manifest};
use attestry_timestamp::{Certificate, PINS_BYTES_MAX};

use crate::arguments::{Arguments, InputError};
use crate::checkpoints::Judged;
use crate::checks::LogInput;
use crate::combined::GivenCombined;
use crate::completeness;
use crate::consistency::ConsistencyProofs;
use crate::evidence::Evidence;
use crate::follow::Follower;
use crate::history::Histories;
use crate::input::{Inputs, OpeningsFile, Unzipped};
use crate::packs::PackReport;
use crate::pair::{Pairing, pair};
use crate::pool;
use crate::receipts::consistency_receipt;
use crate::release::cache::{MAX_CACHE_BYTES, Memory};
use crate::release::next_step::INTERRUPTED_REASON;
use crate::release::sharing::Version;
use crate::release::{
    Handling, Options, Progress, ReleaseFolder, StatusError, omitted_statuses, read_status,
};
use crate::report::{
    CheckpointReport, FilesReport, KeysFrom, OpeningsReport, Report, StatementReport, Unmatched,
    UnmatchedKind, places,
};
use crate::successions;
use crate::verdict::{Event, StatementVerdict, Verdict};
use crate::verifier::Verifier;

/// Every statement is verified, and so is everything else that was given.
pub const EXIT_VERIFIED: u8 = 0;
/// Something is not verified.
pub const EXIT_NOT_VERIFIED: u8 = 1;
/// The input is unusable.
pub const EXIT_UNUSABLE: u8 = 2;

/// Beyond so many statements, what payloads say is not kept unless it is asked for.
const SUMMARIES_MAX: usize = 1000;

/// The exit code for an outcome.
#[must_use]
pub const fn exit_code(outcome: &Result<Report, InputError>) -> u8 {
    match outcome {
        Ok(report) => report.exit_code(),
        Err(_) => EXIT_UNUSABLE,
    }
}

/// Verifies all that the arguments name.
///
/// # Errors
/// See [`InputError`]: the input is unusable. What does not verify is in the report.
pub fn run(arguments: &Arguments) -> Result<Report, InputError> {
    run_showing(arguments, &Progress::default())
}

/// As [`run`]; `progress` tells other threads how far it is.
///
/// # Errors
/// See [`run`].
pub fn run_showing(arguments: &Arguments, progress: &Progress) -> Result<Report, InputError> {
    run_replaying(arguments, progress, &|_| {})
}

/// As [`run_showing`]; `replay` looks further into each pack that verified, the members of combined packs included.
///
/// # Errors
/// See [`run`].
pub fn run_replaying(
    arguments: &Arguments,
    progress: &Progress,
    replay: &(dyn Fn(&mut PackReport) + Sync),
) -> Result<Report, InputError> {
    run_between_writes(arguments, false, progress, replay)
}

/// As [`run_replaying`], but links and litter in a release are findings.
///
/// # Errors
/// See [`run`].
pub fn run_strictly(
    arguments: &Arguments,
    progress: &Progress,
    replay: &(dyn Fn(&mut PackReport) + Sync),
) -> Result<Report, InputError> {
    run_between_writes(arguments, true, progress, replay)
}

/// As [`run_showing`], for the process that holds the lock of the release's directory.
///
/// # Errors
/// See [`run`].
pub fn run_as_writer(arguments: &Arguments, progress: &Progress) -> Result<Report, InputError> {
    run_unzipped(arguments, &Handling::new(false), progress, &|_| {})
}

/// Waits for the writers of the directories, and verifies again if one may have caused the damage that it finds.
fn run_between_writes(
    arguments: &Arguments,
    is_strict: bool,
    progress: &Progress,
    replay: &(dyn Fn(&mut PackReport) + Sync),
) -> Result<Report, InputError> {
    for path in arguments.junit.iter().chain(&arguments.cache) {
        crate::key_guard::refuse_key_file(path)
            .map_err(|source| InputError::Write { path: path.clone(), source })?;
    }
    let directories: Vec<&PathBuf> = arguments.paths.iter().filter(|path| path.is_dir()).collect();
    loop {
        let settled = directories.iter().map(|path| {
            Ok((*path, Version::settled(path, progress).ok_or_else(|| cancelled(path))?))
        });
        let versions = settled.collect::<Result<Vec<_>, InputError>>()?;
        let mut outcome = run_unzipped(arguments, &Handling::new(is_strict), progress, replay);
        if outcome.as_ref().is_ok_and(|report| !report.is_damaged()) {
            return outcome;
        }
        if versions.iter().any(|(path, version)| Version::of(path) != *version) {
            progress.restart();
            continue;
        }
        for (path, _) in versions.iter().filter(|(_, version)| version.is_interrupted()) {
            match &mut outcome {
                Ok(report) => {
                    let name = path.display().to_string();
                    let own = report.releases.iter_mut().filter(|it| it.directory == name);
                    own.for_each(|release| release.attribute_to_interruption());
                }
                Err(InputError::NoStatement) => return Err(interrupted(path)),
                Err(_) => {}
            }
        }
        return outcome;
    }
}

pub(crate) fn cancelled(path: &Path) -> InputError {
    InputError::Read { path: path.to_owned(), source: io::ErrorKind::Interrupted.into() }
}

/// For a directory whose first export was interrupted before it had anything to verify.
pub(crate) fn interrupted(path: &Path) -> InputError {
    let source = io::Error::other(format!("{INTERRUPTED_REASON}; run it again"));
    InputError::Read { path: path.to_owned(), source }
}

/// Verifies with a temporary directory in the place of each zipped release.
fn run_unzipped(
    arguments: &Arguments,
    handling: &Handling,
    progress: &Progress,
    replay: &(dyn Fn(&mut PackReport) + Sync),
) -> Result<Report, InputError> {
    let (mut arguments, mut copies) = (arguments.clone(), Vec::new());
    for path in &mut arguments.paths {
        if let Some(copy) = Unzipped::of(path)? {
            *path = copy.directory(handling);
            copies.push(copy);
        }
    }
    let mut report = judge_all(&arguments, handling, progress, replay)?;
    report.ignored.extend(handling.ignored());
    copies.iter().for_each(|copy| copy.rename_in(&mut report));
    report.decide();
    Ok(report)
}

fn judge_all(
    arguments: &Arguments,
    handling: &Handling,
    progress: &Progress,
    replay: &(dyn Fn(&mut PackReport) + Sync),
) -> Result<Report, InputError> {
    // Before anything takes long.
    let mut memory = arguments.cache.as_deref().map(read_cache).transpose()?;
    let followed = read_followed(arguments)?;
    let Examined { verifier, statements, folders, combined, mut report } = examine(arguments)?;
    if memory.is_some() && folders.len() != 1 {
        return Err(InputError::CacheOfSeveral { found: folders.len() });
    }
    require_proof_with_files(&folders, &arguments.released)?;
    let jobs = arguments.jobs.unwrap_or_else(pool::all_cores);
    let named = || statements.iter().map(|(name, verdict)| (name.as_str(), verdict));
    for (folder, followed) in folders.iter().filter_map(|it| Some((it, followed.as_ref()?))) {
        require_followed(arguments, folder, named(), followed)?;
    }
    let in_combined = Mutex::new(Vec::new());
    let finish_packs = |report: &mut Report, verifier: &Verifier| {
        report.packs.iter_mut().filter(|pack| pack.verdict == Verdict::Verified).for_each(replay);
        let judge = |pack: &mut PackReport| completeness::judge(pack, followed.as_ref(), verifier);
        report.completeness = report.packs.iter_mut().filter_map(judge).collect();
    };
    for proof in &mut report.status_proofs {
        followed.iter().for_each(|log| proof.compare_with_log(log));
        report.packs.iter_mut().for_each(|pack| proof.check_pack(pack));
    }
    finish_packs(&mut report, &verifier);
    if !combined.is_empty() {
        let trust = Trust::read(arguments)?;
        let member = |inputs| {
            let (trust, one) = (trust.clone(), NonZeroUsize::MIN);
            let Examined { verifier, mut report, statements, .. } =
                examine_inputs(inputs, Vec::new(), trust, (false, one))?;
            finish_packs(&mut report, &verifier);
            report.decide();
            if !folders.is_empty() {
                let changes = statements.iter().map(|(_, it)| it).filter(|it| changes_status(it));
                in_combined.lock().unwrap_or_else(PoisonError::into_inner).extend(changes.cloned());
            }
            Ok((report, statements))
        };
        for pack in &combined {
            let (found, statuses) =
                pack.judge((&verifier, followed.as_ref()), &member, (jobs, progress));
            report.pack_statuses.extend(statuses);
            report.summary.withdrawals += found.withdrawals;
            report.combined_packs.push(found);
            report.lacks_submissions |= pack.lacks_submissions();
        }
    }
    let in_combined = in_combined.into_inner().unwrap_or_else(PoisonError::into_inner);
    let changes = named().filter(|(_, it)| changes_status(it));
    let changes = Vec::from_iter(changes.chain(in_combined.iter().map(|it| ("", it))));
    let options = Options {
        jobs,
        as_of: arguments.as_of,
        followed: followed.as_ref(),
        sample: arguments.sample,
        skip_attestations: arguments.no_attestations,
        handling,
        changes: &changes,
    };
    for folder in &folders {
        let (release, facts) = match arguments.released.as_slice() {
            [] => folder.judge(&verifier, named(), options, memory.as_mut(), progress),
            files => (folder.judge_files(files, &verifier, named(), options), None),
        };
        report.releases.push(release);
        report.release_facts.extend(facts);
    }
    if progress.is_cancelled() {
        return Err(cancelled(&arguments.paths.first().cloned().unwrap_or_default()));
    }
    report.log = followed.as_ref().zip(arguments.status.as_ref()).map(|(log, file)| LogInput {
        file: file.display().to_string(),
        is_export: log.is_export(),
        is_used: folders.len() + report.packs.len() + combined.len() + report.status_proofs.len()
            > 0,
        omitted: omitted_statuses(log, changes.iter().map(|(_, it)| *it)),
    });
    report.status_date = crate::age::StatusDate::of(&report, followed.as_ref(), &statements);
    let not_read = releases_not_read(&arguments.paths, &report.unindexed, &folders, named());
    report.unmatched.extend(not_read);
    report.decide();
    if let (Some(path), Some(memory)) = (&arguments.cache, memory) {
        write_cache(path, &memory.into_cache().to_bytes())?;
    }
    Ok(report)
}

fn changes_status(verdict: &StatementVerdict) -> bool {
    matches!(verdict.event, Some(Event::Status(..) | Event::Withdrawn(_)))
}

/// Whoever expects a release is not answered about a proof for some files, nor the other way round.
fn require_proof_with_files(
    folders: &[ReleaseFolder],
    files: &[PathBuf],
) -> Result<(), InputError> {
    match (folders.iter().find(|folder| folder.is_proof()), files) {
        (None, []) => Ok(()),
        (Some(proof), []) => Err(InputError::ProofWithoutFiles { path: proof.path.clone() }),
        (Some(_), _) if folders.len() == 1 => Ok(()),
        _ => Err(InputError::FilesWithoutProof),
    }
}

/// Everything that was given, judged, but for the lists and files of releases.
pub(crate) struct Examined {
    pub(crate) verifier: Verifier,
    /// Each statement by the name it is reported under.
    pub(crate) statements: Vec<(String, StatementVerdict)>,
    /// Directories with a release.
    pub(crate) folders: Vec<ReleaseFolder>,
    /// Combined packs, of which only their own statements were judged.
    pub(crate) combined: Vec<GivenCombined>,
    pub(crate) report: Report,
}

/// Judges everything that the arguments name, but for the lists and files of releases.
///
/// # Errors
/// See [`run`].
pub(crate) fn examine(arguments: &Arguments) -> Result<Examined, InputError> {
    let jobs = arguments.jobs.unwrap_or_else(pool::all_cores);
    let trust = Trust::read(arguments)?;
    let (folders, paths) = releases_among(&arguments.paths);
    let mut inputs = Inputs::gather(&paths, jobs)?;
    if let Some(path) = &arguments.openings {
        inputs.openings.push(read_openings(path, arguments)?);
    }
    examine_inputs(inputs, folders, trust, (arguments.all, jobs))
}

/// What the user trusts.
#[derive(Clone)]
struct Trust {
    policy: TrustPolicy,
    vouched: Option<Vec<PublicKey>>,
    pins: Option<Vec<Certificate>>,
}

impl Trust {
    fn read(arguments: &Arguments) -> Result<Self, InputError> {
        Ok(Self {
            policy: read_policy(&arguments.trust)?,
            vouched: arguments.keys.as_deref().map(read_keys).transpose()?,
            pins: arguments.timestamp_trust.as_deref().map(read_pins).transpose()?,
        })
    }
}

fn examine_inputs(
    mut inputs: Inputs,
    folders: Vec<ReleaseFolder>,
    Trust { policy, vouched, pins }: Trust,
    (list_all, jobs): (bool, NonZeroUsize),
) -> Result<Examined, InputError> {
    if inputs.statements.is_empty() {
        return Err(InputError::NoStatement);
    }
    let claims = crate::status_proofs::take_claims(&mut inputs.statements);
    let totals = crate::totals::take_totals(&mut inputs.statements);
    let summaries = list_all || inputs.statements.len() <= SUMMARIES_MAX;
    let pairing = pair(&inputs, summaries, jobs);
    let mut verifier = Verifier::new(policy.following(&successions::among(&pairing.evidence)));
    verifier.add_keys(inputs.keys.iter().copied());
    let notes: Vec<_> = inputs
        .checkpoints
        .iter()
        .map(|item| (item.name.as_str(), verifier.checkpoints.judge(&item.bytes)))
        .filter(|(name, judged)| !is_earlier(name, judged, &folders))
        .collect();
    let keys_from = introduce(&mut verifier, &pairing.evidence, vouched);
    let mut verdicts = pool::map(jobs, &pairing.evidence, |evidence| verifier.verify(evidence));
    let receipts = pairing.receipts_left.iter().filter_map(|item| consistency_receipt(&item.bytes));
    let paths = inputs.consistency.iter().map(|(_, path)| path.clone()).collect();
    let consistency = ConsistencyProofs::new(paths, receipts.collect());
    consistency.vouch(&verifier);
    // Before the statements are settled: a receipt may show a second root for one size.
    let histories = Histories::of(&verifier, &consistency);
    let settled = verifier.settle_with(&mut verdicts, &consistency);

    let statements = inputs.statements.iter().zip(&verdicts);
    let lost = statements.clone().filter(|(_, it)| successions::is_lost(it, verifier.lineage()));
    // A submission directory has two copies of each statement.
    let mut leaves = HashSet::new();
    let lost = lost.filter(|(_, it)| leaves.insert(it.described.as_ref().map(|it| it.leaf)));
    let mut report = Report {
        lost_entries: lost.map(|(item, _)| item.name.clone()).collect(),
        keys_from,
        statements: statements.map(|(item, v)| StatementReport::new(&item.name, v)).collect(),
        checkpoints: checkpoint_reports(&verifier, &histories, &notes),
        forks: verifier.checkpoints.forks(),
        caveats: settled.caveats,
        forked_entries: places(settled.forked_entries),
        unlinked: histories.unlinked(),
        openings: inputs.openings.iter().map(|it| committed(it, &inputs, &verdicts)).collect(),
        packs: judge_packs(&inputs, (&verifier, pins.as_deref()), &verdicts),
        status_proofs: claims.into_iter().map(|it| it.judge(&verifier, &verdicts)).collect(),
        training_totals: totals.into_iter().map(|it| it.judge(&verifier)).collect(),
        files: compare_files(&inputs.openings, jobs)?,
        unmatched: unmatched(&inputs, &pairing, &verdicts),
        list_all,
        ..Report::new(verifier.policy())
    };
    (report.unindexed, report.ignored) = (inputs.unindexed, inputs.ignored);
    report.pdfs = inputs.pdfs;
    report.sum_up(settled.events);
    let names = inputs.statements.into_iter().map(|item| item.name);
    let (statements, combined) = (names.zip(verdicts).collect(), inputs.combined);
    Ok(Examined { verifier, statements, folders, combined, report })
}

/// Directories with a release, and all paths to evidence: theirs, and what else was given.
fn releases_among(paths: &[PathBuf]) -> (Vec<ReleaseFolder>, Vec<PathBuf>) {
    let (mut folders, mut evidence) = (Vec::new(), Vec::new());
    for path in paths {
        match ReleaseFolder::at(path) {
            Some(folder) => {
                evidence.extend(folder.evidence());
                folders.push(folder);
            }
            None => evidence.push(path.clone()),
        }
    }
    (folders, evidence)
}

/// Holds each pack against its index and its statements.
fn judge_packs(
    inputs: &Inputs,
    trust: (&Verifier, Option<&[Certificate]>),
    verdicts: &[StatementVerdict],
) -> Vec<PackReport> {
    let verdicts: HashMap<&str, &StatementVerdict> =
        inputs.statements.iter().map(|item| item.name.as_str()).zip(verdicts).collect();
    inputs.packs.iter().map(|pack| pack.judge(trust, &verdicts)).collect()
}

/// Learns the log's other keys: from genesis, or where none is given from the user.
fn introduce(
    verifier: &mut Verifier,
    evidence: &[Evidence<'_>],
    vouched: Option<Vec<PublicKey>>,
) -> KeysFrom {
    let origins: HashSet<String> =
        verifier.policy().log_keys().map(|key| key.name().to_owned()).collect();
    let candidates = evidence.iter().filter(|evidence| is_genesis(evidence.statement, &origins));
    let (mut seen, mut adopted) = (false, false);
    for candidate in candidates {
        seen = true;
        adopted |= verifier.adopt_genesis(candidate).is_ok();
    }
    let vouches = vouched.is_some();
    for key in vouched.unwrap_or_default() {
        if seen {
            verifier.add_keys([key]);
        } else {
            verifier.vouch_for_keys([key]);
        }
    }
    match (adopted, seen, vouches) {
        (true, ..) => KeysFrom::Genesis,
        (false, true, _) => KeysFrom::GenesisNotProven,
        (false, false, true) => KeysFrom::User,
        (false, false, false) => KeysFrom::Nowhere,
    }
}

/// Whether a statement says of itself, in its signed header, that it introduces one of these logs.
fn is_genesis(statement: &[u8], origins: &HashSet<String>) -> bool {
    if !successions::mentions_genesis(statement) {
        return false;
    }
    SignedStatement::parse(statement).is_ok_and(|(statement, _)| {
        let header = statement.header();
        header.content_type == ContentType::Genesis && origins.contains(&header.audience)
    })
}

fn compare_files(
    openings: &[OpeningsFile],
    jobs: NonZeroUsize,
) -> Result<Vec<FilesReport>, InputError> {
    let with_files = openings.iter().filter_map(|file| Some((file, file.files.as_deref()?)));
    with_files
        .map(|(file, directory)| {
            let comparison = crate::files::compare(&file.manifest, directory, jobs)?;
            Ok(FilesReport::new(directory, &file.name, comparison))
        })
        .collect()
}

/// Whether a statement that is in the log commits to the openings.
fn committed(
    file: &OpeningsFile,
    inputs: &Inputs,
    verdicts: &[StatementVerdict],
) -> OpeningsReport {
    let commits = |verdict: &&StatementVerdict| match &verdict.event {
        Some(Event::Manifest(manifest)) => {
            manifest.commitment.0 == file.manifest.commitment()
                && manifest.role == file.manifest.role()
                && manifest.count == file.manifest.count()
                && manifest.total_size == file.manifest.total_size()
        }
        _ => false,
    };
    let statements = inputs.statements.iter().zip(verdicts);
    let best = statements.filter(|(_, verdict)| commits(verdict)).min_by_key(|(_, v)| v.verdict());
    OpeningsReport::new(file, best.map(|(item, verdict)| (item.name.as_str(), verdict)))
}

/// Evidence that was given and belongs to nothing, or is none.
fn unmatched(
    inputs: &Inputs,
    pairing: &Pairing<'_>,
    verdicts: &[StatementVerdict],
) -> Vec<Unmatched> {
    let described = verdicts.iter().filter_map(|verdict| verdict.described.as_ref());
    let digests: HashSet<Hash> = described.map(|described| described.payload_digest).collect();
    let payloads = inputs.payload_files.iter().filter(|(_, digest)| !digests.contains(digest));
    let payloads = payloads.map(|(name, _)| (name.as_str(), UnmatchedKind::Payload));
    let proofs = pairing.proofs_left.iter().map(|name| (*name, UnmatchedKind::Proof));
    let receipts = pairing.receipts_left.iter();
    let receipts = receipts
        .filter(|item| consistency_receipt(&item.bytes).is_none())
        .map(|item| (item.name.as_str(), UnmatchedKind::Receipt));
    let malformed = inputs.malformed.iter().map(|name| (name.as_str(), UnmatchedKind::Malformed));
    let unpacked = inputs.unpacked.iter().map(|name| (name.as_str(), UnmatchedKind::Unpacked));
    let all = payloads.chain(proofs).chain(receipts).chain(malformed).chain(unpacked);
    all.map(|(name, kind)| Unmatched::new(name, kind)).collect()
}

/// Statements of releases somewhere in a directory or archive that was given: whoever verifies it would take the
/// files beside them for verified.
fn releases_not_read<'v>(
    paths: &[PathBuf],
    archives: &[String],
    folders: &[ReleaseFolder],
    verdicts: impl Iterator<Item = (&'v str, &'v StatementVerdict)>,
) -> Vec<Unmatched> {
    let directories = paths.iter().map(PathBuf::as_path).filter(|path| path.is_dir());
    let directories: Vec<&Path> = directories.chain(archives.iter().map(Path::new)).collect();
    let releases = verdicts.filter(|(name, verdict)| {
        matches!(verdict.event, Some(Event::Release(_)))
            && directories.iter().any(|directory| Path::new(name).starts_with(directory))
            && !folders.iter().any(|folder| folder.has_statement(name))
    });
    releases.map(|(name, _)| Unmatched::new(name, UnmatchedKind::Release)).collect()
}

/// Whether a checkpoint is one under which a part of a release came before witnesses signed a later one. It is no
/// problem of its own: what rests on it alone is found to lack witnesses.
fn is_earlier(name: &str, judged: &Judged, folders: &[ReleaseFolder]) -> bool {
    matches!(judged, Judged::Unwitnessed { .. }) && folders.iter().any(|it| it.has_statement(name))
}

/// The trusted checkpoints, then those that nothing vouches for. Witnesses sign few of a log's checkpoints, so one
/// that lacks them is told with the one that they signed, if that is proven to continue it.
fn checkpoint_reports(
    verifier: &Verifier,
    histories: &Histories,
    notes: &[(&str, Arc<Judged>)],
) -> Vec<CheckpointReport> {
    let Histories { trusted, continued_by } = histories;
    let mut reports: Vec<_> =
        trusted.iter().map(|checkpoint| CheckpointReport::trusted(checkpoint)).collect();
    for (older, continued_by) in trusted.iter().zip(continued_by) {
        for newer in continued_by {
            if let Some(report) = reports.get_mut(*newer) {
                report.continues(older.checkpoint().size());
            }
        }
    }
    for (name, judged) in notes {
        let continued = verifier
            .checkpoints
            .vouching_for(judged)
            .and_then(|(size, newer)| Some((size, reports.get_mut(histories.place_of(&newer)?)?)));
        match continued {
            Some((size, newer)) => newer.continues(size),
            None => reports.extend(CheckpointReport::untrusted(name, judged)),
        }
    }
    reports
}

fn read_policy(path: &Path) -> Result<TrustPolicy, InputError> {
    let bytes = read_up_to(path, MAX_POLICY_BYTES)?;
    let policy = TrustPolicy::parse_saved(&bytes)
        .map_err(|source| InputError::Trust { path: path.to_owned(), source })?;
    if policy.logs().is_empty() {
        return Err(InputError::TrustsNothing { path: path.to_owned() });
    }
    Ok(policy)
}

fn read_keys(path: &Path) -> Result<Vec<PublicKey>, InputError> {
    let bytes = read_up_to(path, MAX_KEY_SET_KEYS * MAX_COSE_KEY_BYTES)?;
    parse_key_set(&bytes).map_err(|source| InputError::Keys { path: path.to_owned(), source })
}

fn read_pins(path: &Path) -> Result<Vec<Certificate>, InputError> {
    let bytes = read_up_to(path, PINS_BYTES_MAX)?;
    Certificate::parse_pem(&String::from_utf8_lossy(&bytes))
        .map_err(|source| InputError::TimestampTrust { path: path.to_owned(), source })
}

fn read_openings(path: &Path, arguments: &Arguments) -> Result<OpeningsFile, InputError> {
    let bytes = read_large(path, MAX_OPENINGS_BYTES)?;
    let manifest = Manifest::parse_openings(&bytes)
        .map_err(|source| InputError::Openings { path: path.to_owned(), source })?;
    let name = path.display().to_string();
    Ok(OpeningsFile { name, manifest, files: arguments.files.clone() })
}

/// What is known of the log from following it, if that was given.
pub(crate) fn read_followed(arguments: &Arguments) -> Result<Option<Follower>, InputError> {
    let Some(path) = &arguments.status else { return Ok(None) };
    let policy = read_policy(&arguments.trust)?;
    let file = File::open(path);
    let file = file.map_err(|source| InputError::Read { path: path.clone(), source })?;
    let may_have_packs = arguments.paths.iter().any(|path| ReleaseFolder::at(path).is_none());
    let followed = read_status(file, &policy, arguments.as_of, may_have_packs);
    followed.map(Some).map_err(|source| unusable_status(arguments, source))
}

/// The log that was followed has to be the one that made the release.
pub(crate) fn require_followed<'v>(
    arguments: &Arguments,
    folder: &ReleaseFolder,
    statements: impl Iterator<Item = (&'v str, &'v StatementVerdict)>,
    followed: &Follower,
) -> Result<(), InputError> {
    let required = folder.require_followed(statements, followed);
    required.map_err(|source| unusable_status(arguments, source))
}

fn unusable_status(arguments: &Arguments, source: StatusError) -> InputError {
    let path = arguments.status.clone().unwrap_or_default();
    InputError::Status { path, source: Box::new(source) }
}

/// What was verified before; nothing yet if the file is not there.
fn read_cache(path: &Path) -> Result<Memory, InputError> {
    let bytes = match read_large(path, MAX_CACHE_BYTES) {
        Err(InputError::Read { source, .. }) if source.kind() == io::ErrorKind::NotFound => {
            Vec::new()
        }
        bytes => bytes?,
    };
    Memory::of(&bytes).map_err(|source| InputError::Cache { path: path.to_owned(), source })
}

/// Puts it in its place as a whole, so that a crash leaves the one before.
fn write_cache(path: &Path, bytes: &[u8]) -> Result<(), InputError> {
    let mut beside = path.as_os_str().to_owned();
    // Several processes may share one cache.
    beside.push(format!(".{:016x}.part", RandomState::new().hash_one(std::process::id())));
    let written = std::fs::write(&beside, bytes).and_then(|()| std::fs::rename(&beside, path));
    written.map_err(|source| InputError::Write { path: path.to_owned(), source })
}

/// As [`read_up_to`] for a large limit: a file that is known to be longer is not read.
fn read_large(path: &Path, limit: usize) -> Result<Vec<u8>, InputError> {
    if std::fs::metadata(path).is_ok_and(|found| found.len() > limit as u64) {
        return Err(InputError::TooLarge { path: path.to_owned(), limit: limit as u64 });
    }
    read_up_to(path, limit)
}

/// Reads a file and one byte more than it may have, for its parser to refuse.
fn read_up_to(path: &Path, limit: usize) -> Result<Vec<u8>, InputError> {
    let error = |source| InputError::Read { path: path.to_owned(), source };
    let mut bytes = Vec::new();
    let file = File::open(path).map_err(error)?;
    file.take(limit as u64 + 1).read_to_end(&mut bytes).map_err(error)?;
    Ok(bytes)
}
