//! `attestry check`: whether loose files are in a release that was downloaded, and whether they may still be used.
//!
//! Files are looked up in the releases on this machine. The service is asked only for its public log and for what is
//! suspended in each release, so it learns nothing about the files. The answer tells nothing about content that the
//! caller did not receive.

use std::{
    collections::HashSet,
    fmt::Display,
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_client::Client;
use attestry_proof::{hash::Hash, litter::Litter, payload::recall::Disposition};
use attestry_sdk::{
    download::preserved,
    scan::files::sha256_of,
    sync::{
        follow::{follow_log, read_state, save_state},
        keep_evidence,
    },
};
use attestry_terminal::{shell_word, show_progress};
use attestry_verify::release::{MEMBERS, Pairs, Place, ReleaseFinding, prove};
use serde::Serialize;
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
    release::prove::write as write_proof,
};

/// Which files, and where to look.
#[derive(clap::Args)]
pub struct Arguments {
    /// Files, or folders of files, to look up by their content. Their names do not matter.
    #[arg(required = true, value_name = "PATH")]
    files: Vec<PathBuf>,
    /// A downloaded release, or a directory of releases. Can be repeated.
    #[arg(long = "in", value_name = "DIR", default_value = ".")]
    within: Vec<PathBuf>,
    /// New directory for proofs that others can verify offline, one for each release.
    #[arg(long, value_name = "DIR")]
    proof: Option<PathBuf>,
    /// State file from `attestry sync`, which is updated. Without it, the whole log is read.
    #[arg(long, value_name = "FILE")]
    state: Option<PathBuf>,
    #[command(flatten)]
    caller: Caller,
}

/// From best to worst. A file that is in several places has the worst of them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Status {
    Cleared,
    NotProven,
    Suspended,
    Recalled,
    NotFound,
}

impl Status {
    fn of(finding: &ReleaseFinding) -> Self {
        match finding.disposition() {
            Some(Disposition::Suspended) => Self::Suspended,
            Some(Disposition::Recalled) => Self::Recalled,
            None => Self::NotProven,
        }
    }

    const fn words(self) -> &'static str {
        match self {
            Self::Cleared => "cleared",
            Self::NotProven => "not proven to be cleared",
            Self::Suspended => "suspended",
            Self::Recalled => "recalled",
            Self::NotFound => {
                "not found: it was never in these releases, was edited, was purged, or was left out of your download because it is \
                 suspended or recalled"
            }
        }
    }
}

/// One place where a release has the content of a file.
#[derive(Serialize)]
struct Match {
    #[serde(skip)]
    sha256: Hash,
    status: Status,
    program: String,
    version: String,
    purpose: String,
    /// The log entry that commits to the release.
    entry: u64,
    submission: Uuid,
    path: PathBuf,
    proof: Option<PathBuf>,
    findings: Vec<ReleaseFinding>,
}

#[derive(Serialize)]
struct Answer<'a> {
    file: &'a Path,
    sha256: String,
    status: Status,
    matches: Vec<&'a Match>,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { files, within, proof, state, caller } = arguments;
    let files = files_in(files)?;
    let hash = |file: &PathBuf| sha256_of(file).map_err(|error| unusable(file, &error));
    let hashes = files.iter().map(hash).collect::<Result<Vec<Hash>, _>>()?;
    let releases = releases_in(within)?;
    let temporary = tempfile::tempdir().map_err(Failure::usage)?;
    let is_kept = state.is_some();
    let state = state.clone().unwrap_or_else(|| temporary.path().join("log.state"));
    if let Some(proof) = proof.as_ref().filter(|it| it.exists()) {
        return Err(unusable(proof, &"it already exists; give --proof a new directory"));
    }
    let wanted: HashSet<Hash> = hashes.iter().copied().collect();
    let (trust, size, matches) = block_on(async {
        let client = caller.connect().await?;
        let size = follow(&client, &state, is_kept, output).await?;
        let mut matches = Vec::new();
        if let Some(proof) = proof {
            fs::create_dir(proof).map_err(|error| unusable(proof, &error))?;
        }
        for directory in &releases {
            matches.extend(look_in(directory, &wanted, &client, &state, proof.as_deref()).await?);
        }
        Ok((client.pin()?.path().to_owned(), size, matches))
    })?;
    let answers: Vec<Answer<'_>> =
        files.iter().zip(&hashes).map(|(file, hash)| Answer::new(file, *hash, &matches)).collect();
    answers.iter().for_each(|answer| answer.show(&trust, output));
    output
        .line(format_args!("Releases searched: {}. Status as of log size {size}.", releases.len()));
    output.json(&serde_json::json!({ "size": size, "releases": releases, "files": answers }));
    let is_cleared = answers.iter().all(|answer| answer.status == Status::Cleared);
    Ok(if is_cleared { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// The files themselves, and those in the folders, without desktop litter.
fn files_in(paths: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let mut files = Vec::new();
    for path in paths {
        let (before, entries) =
            (files.len(), walkdir::WalkDir::new(path).follow_links(true).sort_by_file_name());
        for entry in entries.into_iter().filter_entry(|it| {
            it.depth() == 0 || it.file_name().to_str().and_then(Litter::of).is_none()
        }) {
            let entry = entry.map_err(|error| unusable(path, &error))?;
            if entry.file_type().is_file() || entry.depth() == 0 && !entry.file_type().is_dir() {
                files.push(entry.into_path());
            }
        }
        if files.len() == before {
            return Err(unusable(path, &"the folder has no files"));
        }
    }
    Ok(files)
}

/// The directories themselves if they are releases, else the releases directly in them.
fn releases_in(directories: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let is_release = |path: &PathBuf| path.join(MEMBERS).is_file();
    let mut releases = Vec::new();
    for directory in directories {
        let entries = fs::read_dir(directory).map_err(|error| unusable(directory, &error))?;
        let mut found: Vec<PathBuf> = match is_release(directory) {
            true => vec![directory.clone()],
            false => entries.flatten().map(|entry| entry.path()).filter(is_release).collect(),
        };
        if found.is_empty() {
            return Err(unusable(directory, &"no release found; name a downloaded one with --in"));
        }
        found.sort_unstable();
        releases.extend(found);
    }
    Ok(releases)
}

/// Updates the state file, and returns the size of the log. A temporary state file needs no evidence beside it.
async fn follow(
    client: &Client,
    state: &Path,
    is_kept: bool,
    output: &Output,
) -> Result<u64, Failure> {
    let before = read_state(state, client)?;
    let (known, _) = follow_log(client, before).await?;
    save_state(state, &known)?;
    if is_kept {
        keep_evidence(client, state, &known, &show_progress(output)).await;
    }
    Ok(known.size().0)
}

/// What the service has suspended in a release. A legal hold acts at once, but the log gets each status later. A caller
/// who may not read the release has only the log.
async fn suspended_now(
    client: &Client,
    program: &str,
    version: &str,
) -> Result<HashSet<Uuid>, Failure> {
    match client.suspended_members(program, version).await {
        Err(failure) if failure.status().is_some_and(|it| [401, 403].contains(&it.as_u16())) => {
            Ok(HashSet::new())
        }
        listed => Ok(HashSet::from_iter(listed?)),
    }
}

async fn look_in(
    directory: &Path,
    wanted: &HashSet<Hash>,
    client: &Client,
    state: &Path,
    proofs: Option<&Path>,
) -> Result<Vec<Match>, Failure> {
    let refused = |reason: &dyn Display| {
        Failure::refused(format!(
            "{}: {reason}; run `attestry verify` on it for details",
            directory.display()
        ))
    };
    let mut pairs = Pairs::open(directory, client.pin()?.path(), Some(state), None)
        .map_err(|error| refused(&error))?;
    let mut places = pairs.find(wanted).map_err(|fault| refused(&fault))?;
    let release = pairs.release();
    let suspended =
        suspended_now(client, release.program.as_str(), release.version.as_str()).await?;
    for finding in places.iter_mut().flat_map(|place| &mut place.findings) {
        preserved::correct(finding, &suspended);
    }
    let proof =
        proofs.filter(|_| !places.is_empty()).map(|it| it.join(release.release.to_string()));
    // A second copy of the same release needs no second proof.
    if let Some(out) = proof.as_ref().filter(|out| !out.exists()) {
        let paths = places.iter().map(|place| place.path.clone()).collect();
        let files = prove(directory, paths).map_err(|fault| refused(&fault))?;
        let written =
            fs::create_dir(out).and_then(|()| write_proof(&files, out, &directory.canonicalize()?));
        written.map_err(|error| unusable(out, &error))?;
    }
    let matches =
        places.into_iter().map(|Place { sha256, submission, path, findings, .. }| Match {
            sha256,
            status: (findings.iter().map(Status::of))
                .chain(suspended.contains(&submission).then_some(Status::Suspended))
                .max()
                .unwrap_or(Status::Cleared),
            program: release.program.to_string(),
            version: release.version.to_string(),
            purpose: release.purpose.to_string(),
            entry: pairs.index().0,
            submission,
            path: directory.join(path),
            proof: proof.clone(),
            findings,
        });
    Ok(matches.collect())
}

impl<'a> Answer<'a> {
    fn new(file: &'a Path, sha256: Hash, all: &'a [Match]) -> Self {
        let matches: Vec<&Match> = all.iter().filter(|it| it.sha256 == sha256).collect();
        let status = matches.iter().map(|it| it.status).max().unwrap_or(Status::NotFound);
        Self { file, sha256: sha256.to_hex(), status, matches }
    }

    fn show(&self, trust: &Path, output: &Output) {
        let (file, status) = (self.file.display(), self.status.words());
        match self.status {
            Status::Cleared => output.good(format_args!("{file}: {status}")),
            _ => output.line(format_args!("{} {file}: {status}", output.paint("✗", 31))),
        }
        for Match { status, program, version, purpose, entry, path, proof, findings, .. } in
            &self.matches
        {
            output.line(format_args!(
                "  in {program} {version}, released for {purpose} in log entry {entry}"
            ));
            output.line(format_args!(
                "    {} there; the release lists it as {}",
                status.words(),
                path.display()
            ));
            if *status == Status::Suspended && findings.is_empty() {
                output.line(format_args!("    {}", Disposition::Suspended.instruction()));
            }
            findings.iter().for_each(|finding| output.line(format_args!("    {}", finding.reason)));
            if let Some(proof) = proof {
                let [proof, trust, file] = [proof, trust, self.file].map(shell_word);
                let limit = if *status == Status::Cleared {
                    ""
                } else {
                    " that it was released, not of its status"
                };
                output.line(format_args!(
                    "    proof{limit}: attestry verify {proof} --trust {trust} --released {file}"
                ));
            }
        }
    }
}

fn unusable(path: &Path, reason: &dyn Display) -> Failure {
    Failure::usage(format!("{}: {reason}", path.display()))
}
