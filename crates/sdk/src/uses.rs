//! Recording that a run used a release, so that lineage can be reported to a claimant.

pub use attestry_drafting::uses::named_members;
pub use attestry_proof::payload::consumer::{RunKind, UsedMembers};

use std::path::Path;

use attestry_api::releases::{
    ReleaseInfo,
    uses::{UseCheck, UseInfo, UseQuestion},
};
use attestry_client::{
    Client,
    failure::{Failure, REFUSED},
};
use attestry_drafting::uses::{Departures, RECALLS_CLAUSE, check_date};
use attestry_platform::keys::Signer as _;
use attestry_proof::{
    payload::{
        consumer::Use,
        fields::{Digest, SubmissionId, Timestamp},
        text::Passage,
    },
    size::LeafIndex,
};

use crate::{
    Error, Event, Progress, Warning,
    scan::files::sha256_of,
    signing::{Logged, SigningOptions, receipts::save_logged},
    statements::parse_field,
};

/// An evaluation or training run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Run<'a> {
    /// The consumer's name for it.
    pub name: &'a str,
    /// Evaluation or training.
    pub kind: RunKind,
    /// The model that was evaluated or trained.
    pub model: &'a str,
    /// A file of results. Only its SHA-256 is recorded.
    pub results: Option<&'a Path>,
    /// The submissions that it used.
    pub members: UsedMembers,
    /// When it used them; now if unset.
    pub used_at: Option<Timestamp>,
    /// Whether it included submissions that were already suspended, recalled or superseded.
    pub included_recalled: bool,
}

impl<'a> Run<'a> {
    /// A run that uses a whole release now.
    #[must_use]
    pub const fn new(name: &'a str, kind: RunKind, model: &'a str) -> Self {
        Self {
            name,
            kind,
            model,
            results: None,
            members: UsedMembers::All,
            used_at: None,
            included_recalled: false,
        }
    }
}

/// A usage record in the log.
#[derive(Debug)]
pub enum RecordedUse {
    /// This call signed it.
    New(Logged),
    /// The same key had already recorded the same use.
    Existing(UseInfo),
}

impl RecordedUse {
    /// Its log index.
    #[must_use]
    pub const fn index(&self) -> u64 {
        match self {
            Self::New(logged) => logged.registered.index,
            Self::Existing(used) => used.index,
        }
    }
}

/// The kind of run that a release is for.
///
/// # Errors
/// A refusal, or a release for redistribution, which does not say what a run did.
pub async fn kind_of_release(
    client: &Client,
    program: &str,
    version: &str,
) -> Result<RunKind, Error> {
    let purpose = client.release(program, version).await?.purpose;
    let unknown = || {
        Failure::usage(format!(
            "this release is for {purpose}, so give the kind of run: evaluation or training"
        ))
    };
    Ok(RunKind::parse(&purpose).ok_or_else(unknown)?)
}

/// Signs that a run used a release. Repeating the call records nothing new, even at the same time. A use for another purpose than the
/// release permits, or of submissions that were already recalled, is signed with an exception to that clause.
///
/// # Errors
/// An unusable name or results file, an impossible date, or a refusal.
pub async fn record_use(
    client: &Client,
    program: &str,
    version: &str,
    run: Run<'_>,
    signing: &SigningOptions,
    progress: &Progress,
) -> Result<RecordedUse, Error> {
    let hash = |file: &Path| {
        sha256_of(file).map_err(|error| Failure::usage(format!("{}: {error}", file.display())))
    };
    let results = run.results.map(hash).transpose()?.map(Digest);
    progress
        .cancellable(async {
            let release = client.release(program, version).await?;
            let body = Use {
                release: SubmissionId(release.id),
                stated: parse_field("the release", &release.leaf)?,
                run: parse_field("--run", run.name)?,
                kind: run.kind,
                model: parse_field("--model", run.model)?,
                used_at: run.used_at.map_or_else(crate::signing::now, Ok)?,
                results,
                members: run.members,
            };
            if let Some(used_at) = run.used_at {
                let created_at = parse_field("the release", &release.created_at)?;
                check_date(used_at, created_at, crate::signing::now()?)
                    .map_err(|error| Failure::usage(format!("the run cannot have been at {used_at}: {error}")))?;
            }
            if let Some(existing) = find_and_save(client, &body, signing).await? {
                let admits_recalled = run.included_recalled || signing.exceptions.iter().any(|(clause, _)| clause == RECALLS_CLAUSE);
                if admits_recalled && !check(client, &release, &body).await?.is_some_and(|it| it.recorded_with_recalled) {
                    return Err(Failure::refused(format!(
                        "entry {} already records this run, and does not say that it included recalled work. A record cannot be \
                         changed, so record the run again under another name",
                        existing.index
                    ))
                    .into());
                }
                if let (Some(asked), Ok(recorded)) = (run.used_at, existing.used_at.parse::<Timestamp>())
                    && asked != recorded
                {
                    progress.emit(Event::Warning(&Warning::RecordedTimeKept(recorded.to_string())));
                }
                return Ok(RecordedUse::Existing(existing));
            }
            let exceptions = exceptions(client, &release, &body, run.included_recalled, signing, progress).await?;
            let logged = match signing.sign_with_exceptions(client, body.clone(), exceptions).await
            {
                // Another process may have recorded the same use since the first look.
                Err(refusal) if refusal.code() == REFUSED && refusal.status().is_some() => {
                    let existing = find_and_save(client, &body, signing).await.ok().flatten();
                    return Ok(RecordedUse::Existing(existing.ok_or(refusal)?));
                }
                logged => logged?,
            };
            progress.emit(Event::Logged(&logged));
            Ok(RecordedUse::New(logged))
        })
        .await
}

async fn check(
    client: &Client,
    release: &ReleaseInfo,
    body: &Use,
) -> Result<Option<UseCheck>, Failure> {
    let question = UseQuestion {
        program: release.program.clone(),
        version: release.version.clone(),
        run: body.run.to_string(),
        used_at: body.used_at.to_string(),
        only: body.members.named().iter().map(|id| id.0).collect(),
    };
    client.check_use(&question).await
}

/// The signer's own exceptions, and one for each other clause that the record is known to contradict.
async fn exceptions(
    client: &Client,
    release: &ReleaseInfo,
    body: &Use,
    included_recalled: bool,
    signing: &SigningOptions,
    progress: &Progress,
) -> Result<Vec<(String, Passage)>, Failure> {
    let (check, mut exceptions) = (check(client, release, body).await?, signing.exceptions.clone());
    let restricted = check.as_ref().map_or(0, |it| it.restricted);
    let departures =
        Departures { purpose: &release.purpose, kind: body.kind, restricted, included_recalled };
    for (clause, text) in departures.exceptions() {
        if exceptions.iter().all(|(own, _)| own != clause) {
            exceptions.push((clause.to_owned(), parse_field("the exception", &text)?));
            progress.emit(Event::Warning(&Warning::UseException(text)));
        }
    }
    match check.map(|it| it.unavailable) {
        _ if exceptions.iter().any(|(clause, _)| clause == RECALLS_CLAUSE) => {}
        Some(0) => {}
        Some(count) => progress.emit(Event::Warning(&Warning::MembersNotUsed(count))),
        None => progress.emit(Event::Warning(&Warning::RecallsNotChecked)),
    }
    Ok(exceptions)
}

async fn find_and_save(
    client: &Client,
    body: &Use,
    signing: &SigningOptions,
) -> Result<Option<UseInfo>, Failure> {
    let existing = find_recorded(client, body).await?;
    if let (Some(existing), Some(out)) = (&existing, &signing.out) {
        // An interrupted call has left the payload there, but perhaps no receipt.
        save_logged(client, LeafIndex(existing.index), "use", out).await?;
    }
    Ok(existing)
}

/// This key's earlier record of the same use, if any.
async fn find_recorded(client: &Client, body: &Use) -> Result<Option<UseInfo>, Failure> {
    let own = client.signer()?.public_key().thumbprint().to_string();
    let named = body.members.named();
    let only = (!named.is_empty()).then(|| named.iter().map(|id| id.0).collect::<Vec<_>>());
    let results = body.results.map(|digest| digest.to_string());
    let same = |used: &UseInfo| {
        used.key == own
            && used.release.id == body.release.0
            && used.kind == body.kind.as_str()
            && used.model == body.model.as_str()
            && (&used.results, &used.only) == (&results, &only)
    };
    Ok(client.uses(body.run.as_str()).await?.into_iter().find(same))
}
