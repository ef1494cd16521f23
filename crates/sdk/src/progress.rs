//! Progress events and cancellation.

use std::{
    fmt,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use attestry_proof::payload::flags::Flag;
use tokio::sync::Notify;
use uuid::Uuid;

use crate::{Error, purge::Purged, selection::LeftOut, signing::Logged, sync::LostStatus};

/// Receives the events of workflows, and can cancel them. Clones share both. The default ignores all events.
#[derive(Clone, Default)]
pub struct Progress {
    listener: Option<Arc<Listener>>,
    pub(crate) is_cancelled: Arc<AtomicBool>,
    on_cancel: Arc<Notify>,
}

type Listener = dyn Fn(Event<'_>) + Send + Sync;

/// Something that a workflow did.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Event<'a> {
    /// A stage began.
    Started {
        /// Which stage.
        stage: Stage,
        /// The bytes that it will process, if that is known.
        bytes: Option<u64>,
    },
    /// The current stage processed this many more bytes.
    Advanced(u64),
    /// The verifier's counters, ten times a second.
    Verifying(&'a attestry_verify::release::Progress),
    /// The current stage ended, with or without success.
    Finished,
    /// The files were selected, and these were left out.
    Selected(&'a LeftOut),
    /// A deny list with this many terms was read.
    DenyListRead(usize),
    /// The scan of a submission found nothing that blocks it.
    Scanned(&'a attestry_scrub::Report),
    /// This submission was signed by an earlier call, and is resumed.
    Resumed(Uuid),
    /// Recalled submissions were deleted. Nothing is signed yet.
    Purged(&'a Purged),
    /// A statement was logged, and its receipt verified.
    Logged(&'a Logged),
    /// Something that the user should know.
    Warning(&'a Warning),
    /// Another process is updating the release's directory. This sentence says which, and comes every few seconds.
    Waiting(&'a str),
}

/// A step that can take long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Stage {
    /// Scanning files.
    Scanning,
    /// Making an anonymization plan.
    Planning,
    /// Writing anonymized copies.
    Copying,
    /// Hashing files.
    Hashing,
    /// Uploading files.
    Uploading,
    /// Downloading a release.
    Downloading,
    /// Verifying files on disk.
    Verifying,
}

/// A problem that does not stop the workflow.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Warning {
    /// This exclusion matches no file.
    UnusedExclusion(String),
    /// This deny list has no terms.
    EmptyDenyList(PathBuf),
    /// The name of the employer or client cannot be scanned for.
    PartyNotScanned {
        /// The name.
        party: String,
        /// Why not.
        reason: String,
    },
    /// These files, and perhaps more, name the employer or client that the answers declare.
    PartyNamed(Vec<String>),
    /// The service is of a release that does not record the end client.
    EndClientNotRecorded,
    /// An amendment names this organization, which the program excludes.
    Excluded(String),
    /// The name model skipped text in these languages.
    LanguagesSkipped(Vec<&'static str>),
    /// The name model failed, for this reason.
    NameModelFailed(String),
    /// The answers raise these flags, which block clearance.
    BlockingFlags(Vec<Flag>),
    /// This many purged files were links, so their content still exists.
    LinksRemoved(usize),
    /// The history of this git repository may contain purged files.
    InRepository(PathBuf),
    /// A run folder has this link, whose target was not purged.
    LinkNotFollowed(PathBuf),
    /// This file was taken as the prompt, among several.
    PromptGuessed(String),
    /// This file was taken as the rubric, by its name or its content.
    RubricGuessed(String),
    /// This file of the prompt or rubric gave no text.
    NoText(String),
    /// An agent gets this file, which seems to contain a rubric.
    RubricExposed(String),
    /// This run is of another release, which has recalls of its own.
    RunOfOtherRelease(PathBuf),
    /// The task has no prompt.
    NoPrompt,
    /// No derived data is declared, although these models were reported as trained on purged work.
    TrainedModels(Vec<String>),
    /// These lines of the rubric are not scored.
    RubricLinesUnread(Vec<String>),
    /// The rubric cannot be scored, because these lines leave its points in doubt.
    RubricUnclear(Vec<String>),
    /// An agent gets this file, which contains a file of the deliverable, or most of its text.
    DeliverableExposed(String),
    /// This many items that the anonymizer listed stay in the copies without a decision.
    Undecided(usize),
    /// The second reader gave a guess at the client of these copies.
    Recognized,
    /// These recorded runs used purged work, and were not among the purged folders.
    RunsNotPurged(Vec<String>),
    /// These judges and experts were named as recipients of purged work.
    SentToGraders(Vec<String>),
    /// These files and folders of runs still have purged work.
    CopiesInRuns(Vec<PathBuf>),
    /// These folders of Inspect AI may have purged work.
    InspectCaches(Vec<PathBuf>),
    /// Extra files, and files that may be edited or damaged, were moved out of a release to these paths.
    FilesSaved(Vec<PathBuf>),
    /// These files in or beside a release are copies of purged work, or were in its folders.
    StrayCopies(Vec<PathBuf>),
    /// Nothing lists this recalled member's files, so the user's own among them cannot be told apart.
    FileListLost(Uuid),
    /// The checksums are lost, and nothing else identifies the files of this many recalled members.
    HashesLost(usize),
    /// The rest of this release does not verify after a purge.
    ReleaseDamaged(PathBuf),
    /// A restore of the service lost these verified recalls and suspensions, which stay in force.
    StatusesLost(Vec<LostStatus>),
    /// The signed statement of a recall could not be saved, for this reason.
    EvidenceNotSaved(String),
    /// A purge removed the list of tasks, because it would permit what a lost status forbids.
    TasksRemoved,
    /// A usage record takes this exception to one of its clauses.
    UseException(String),
    /// A usage record says that its run left out this many members of the release.
    MembersNotUsed(u64),
    /// The service is too old to say whether the members in a usage record were recalled.
    RecallsNotChecked,
    /// A run was already recorded with this other time, which stays.
    RecordedTimeKept(String),
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UseException(text) => write!(f, "the record takes an exception, which the program's legal officers will see: {text}"),
            Self::MembersNotUsed(count) => write!(f, "{count} of the release's submissions were suspended or recalled at the time of use. The record says that the run left them out; if it did not, use --included-recalled"),
            Self::RecordedTimeKept(time) => write!(f, "the time was not changed: this run is already recorded as used at {time}. To sign another time, record it under another name"),
            Self::RecallsNotChecked => f.write_str("this service cannot say whether the run's submissions were recalled; if any was, use --included-recalled"),
            Self::StatusesLost(lost) => crate::sync::describe_lost(lost, f),
            Self::EvidenceNotSaved(reason) => write!(f, "the signed statement of a recall was not saved beside the state file, so the next run tries again: {reason}"),
            Self::TasksRemoved => f.write_str("tasks.jsonl and the other generated documents were removed, because they cannot show a status that the log has lost; export the release again once the operator has repeated it"),
            Self::UnusedExclusion(pattern) => {
                write!(f, "--exclude {pattern} matches none of the files")
            }
            Self::EmptyDenyList(path) => {
                write!(f, "the deny list {} has 0 terms, so it finds nothing", path.display())
            }
            Self::PartyNotScanned { party, reason } => {
                write!(f, "the files are not scanned for {party}: {reason}")
            }
            Self::Excluded(name) => write!(f, "this program does not accept work for {name:?}. You can sign this amendment, but it will not be cleared"),
            Self::EndClientNotRecorded => write!(f, "this service does not record end clients, so your answer about it was not stored"),
            Self::PartyNamed(files) => write!(
                f,
                "your employer or client is named in {}. The reviewer will see the flag named-party. Unless they agreed to be \
                 named, anonymize the files first: attestry scrub --anonymize --deny-list FILE",
                crate::selection::printable(&files.join(", "))
            ),
            Self::LanguagesSkipped(languages) => write!(
                f,
                "the name model reads only English, so names may be missed in text in {}",
                languages.join(", ")
            ),
            Self::NameModelFailed(reason) => write!(f, "names may be missed: {reason}"),
            Self::BlockingFlags(flags) => {
                writeln!(f, "your answers say that")?;
                for flag in flags {
                    writeln!(f, "  - {} ({flag})", flag.meaning())?;
                }
                f.write_str(
                    "This work will not be cleared unless you correct a mistaken answer or a \
                     legal officer waives the flag. If the answers are true, uploading may itself \
                     breach your obligations. Nothing has been uploaded yet.",
                )
            }
            Self::LinkNotFollowed(path) => write!(f, "{} is a link; its target was not purged", path.display()),
            Self::PromptGuessed(path) => write!(f, "{path} is taken as the prompt; if that is wrong, name the right file with --prompt"),
            Self::RubricGuessed(path) => {
                write!(f, "{path} is taken as the rubric, so an agent will not get it; if that is wrong, name it with --reference")
            }
            Self::NoText(path) => write!(f, "no text was read from {path}: it is an image, empty, damaged or too long"),
            Self::RubricExposed(path) => write!(f, "{path} seems to contain a rubric, and an agent will get it; move that part into a file for --rubric"),
            Self::RunOfOtherRelease(path) => write!(f, "{} is a run of another release; purge that release with --runs too", path.display()),
            Self::RubricLinesUnread(lines) => write!(f, "these lines of the rubric are not scored: {lines:?}; if one is a criterion, give it points, such as [+2] or [-5]"),
            Self::RubricUnclear(lines) => write!(f, "the rubric cannot be scored, because these lines leave the points unclear: {lines:?}; start each criterion with its points, such as [+2] or [-5]"),
            Self::Undecided(count) => write!(f, "listed items that stay in the copies without your decision: {count}; the reviewer sees them"),
            Self::Recognized => f.write_str("the second reader could still name your client from these copies"),
            Self::DeliverableExposed(path) => write!(f, "{path} contains a file of the deliverable, or most of its text, and an agent will get it; remove it from the request unless you were given it"),
            Self::RunsNotPurged(runs) => write!(f, "you recorded runs that used the recalled work, and that this command did not purge: {runs:?}; pass their folders with --runs"),
            Self::SentToGraders(names) => write!(f, "you named graders as recipients of the recalled work: {names:?}; have them delete their copies, or declare those as remaining"),
            Self::CopiesInRuns(paths) => write!(f, "recalled work is still in {paths:?}; pass run folders with --runs, and purge other releases by themselves"),
            Self::InspectCaches(paths) => write!(f, "Inspect's own folders may still have text of the recalled work: {paths:?}; delete them unless a legal hold applies"),
            Self::FilesSaved(paths) => write!(f, "files that are extra, or may be edited or damaged, were moved out of the release, and are kept as {}", some_paths(paths)),
            Self::StrayCopies(paths) => write!(f, "recalled work may still be in {}; delete each file that has any, and move the others elsewhere, but leave the files of suspended or held work as they are", some_paths(paths)),
            Self::FileListLost(id) => write!(f, "the list of files of {id} is lost, so everything in its request and deliverable folders is deleted as recalled work; look for copies yourself, because the search may miss them"),
            Self::HashesLost(count) => write!(f, "no list or checksum identifies the files of {count} of the recalled members; look for copies yourself, because the search cannot recognize them"),
            Self::ReleaseDamaged(path) => write!(f, "the rest of {} does not verify; `attestry verify` lists the findings, and exporting again repairs damage", path.display()),
            Self::NoPrompt => f.write_str("the task has no prompt; put the instructions into a text file, and name it with --prompt"),
            Self::LinksRemoved(count) => write!(
                f,
                "{count} removed files were links, so their content still exists elsewhere"
            ),
            Self::TrainedModels(models) => write!(
                f,
                "you declare that nothing was derived from these files, but reported training {} on the release that had them; \
                 if a model used them and remains, declare it as 'WHAT: WHY'; if it was deleted, say gone",
                models.join(", ")
            ),
            Self::InRepository(path) => write!(
                f,
                "the git history in {} may still contain the removed files",
                path.display()
            ),
        }
    }
}

/// The first few of a list of paths, for a message.
pub(crate) fn some_paths(paths: &[PathBuf]) -> String {
    const SHOWN: usize = 10;
    let shown =
        Vec::from_iter(paths.iter().take(SHOWN).map(|it| it.display().to_string())).join(", ");
    let shown = crate::selection::printable(&shown);
    match paths.len().saturating_sub(SHOWN) {
        0 => shown.to_string(),
        more => format!("{shown} and {more} more"),
    }
}

impl Progress {
    /// Passes each event to `listener`, on whichever thread does the work.
    pub fn new(listener: impl Fn(Event<'_>) + Send + Sync + 'static) -> Self {
        Self { listener: Some(Arc::new(listener)), ..Self::default() }
    }

    /// Stops every workflow that uses this value or a clone, now or later. Each returns [`Error::Cancelled`].
    /// A request that has already reached the service may still take effect.
    pub fn cancel(&self) {
        self.is_cancelled.store(true, Ordering::SeqCst);
        self.on_cancel.notify_waiters();
    }

    /// Runs `work` until it ends or is cancelled.
    ///
    /// # Errors
    /// Those of `work`, or [`Error::Cancelled`].
    pub async fn cancellable<T>(
        &self,
        work: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let cancelled = self.on_cancel.notified();
        self.check()?;
        tokio::select! {
            biased;
            () = cancelled => Err(Error::Cancelled),
            // Blocking steps see a cancellation as a failure of their own.
            result = work => result.map_err(|error| self.check().err().unwrap_or(error)),
        }
    }

    pub(crate) fn check(&self) -> Result<(), Error> {
        if self.is_cancelled.load(Ordering::SeqCst) { Err(Error::Cancelled) } else { Ok(()) }
    }

    pub(crate) fn emit(&self, event: Event<'_>) {
        if let Some(listener) = &self.listener {
            listener(event);
        }
    }

    pub(crate) fn warn(&self, warning: &Warning) {
        self.emit(Event::Warning(warning));
    }

    /// Starts a stage, which ends when the result is dropped.
    #[doc(hidden)]
    #[must_use]
    pub fn start(&self, stage: Stage, bytes: Option<u64>) -> Meter {
        self.emit(Event::Started { stage, bytes });
        Meter(self.clone())
    }
}

/// Counts the bytes of one stage.
pub struct Meter(Progress);

impl Meter {
    /// Reports more bytes, or fails if the workflow was cancelled.
    pub fn add(&self, bytes: u64) -> Result<(), Error> {
        self.0.emit(Event::Advanced(bytes));
        self.0.check()
    }
}

impl Drop for Meter {
    fn drop(&mut self) {
        self.0.emit(Event::Finished);
    }
}
