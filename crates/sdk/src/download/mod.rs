//! Downloading a release: the member list, then the files as a stream, then a verification of everything. An interrupted
//! download resumes where it stopped.

mod consistency;
#[doc(hidden)]
pub mod documents;
pub(crate) mod reinstated;
mod resume;
mod task_order;
mod unpack;

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, BufWriter, Write as _},
    path::{Path, PathBuf},
};

use attestry_api::releases::{ReleaseInfo, links::DOWNLOADS};
use attestry_client::{
    Client,
    failure::Failure,
    releases::{broke_off, path},
};
use attestry_export::card::Card;
use attestry_platform::keys::file::create_private_directory;
use attestry_proof::size::TreeSize;
use attestry_verify::{Arguments as Verification, release};
use bytes::{Buf as _, Bytes};
use reqwest::Response;
use serde::Serialize;
use tokio::runtime::Handle;
use uuid::Uuid;

use self::{
    consistency::write_consistency_proofs,
    resume::{PartialMember, resume_point},
    unpack::{PARTIAL_MEMBERS, Unpacker},
};
use crate::{
    Error, Meter, Progress, Stage,
    sync::follow::{empty_state, follow_log, has_recorded_recalls, save_state},
    verify::{is_intact, verify},
};

/// A release on disk, and the verifier's verdict on it.
#[derive(Debug, Serialize)]
#[non_exhaustive]
#[must_use = "check `verified` before using the files"]
pub struct Downloaded {
    /// Where it is.
    pub directory: PathBuf,
    /// Whether it verifies. It does not while it holds a member that was suspended or recalled since an earlier download.
    pub verified: bool,
    /// Whether such members are the only findings. `tasks.jsonl` then has the others, which may be used.
    pub intact: bool,
    /// The number of submissions on disk.
    pub submissions: u64,
    /// The number of their files.
    pub files: u64,
    /// The total size of those files.
    pub bytes: u64,
    /// Members that are missing here and have been cleared again. A new directory would get them.
    pub usable_again: BTreeSet<Uuid>,
    /// The verifier's report.
    pub report: attestry_verify::Report,
}

/// Downloads a release into `directory`, or the part that is missing there, and verifies it.
///
/// # Errors
/// A refusal, an interrupted transfer, or a directory that holds something else.
pub async fn download(
    client: &Client,
    program: &str,
    version: &str,
    directory: &Path,
    progress: &Progress,
) -> Result<Downloaded, Error> {
    let (response, begun) = progress
        .cancellable(async {
            let release = client.release(program, version).await?;
            client.witnessed(TreeSize(client.about().await?.size)).await?;
            fetch_member_list(client, &release, directory).await?;
            let (query, begun) =
                resume_point(directory).map_err(|error| unusable(directory, &error))?;
            let content = format!("{}/content{query}", path(&release.program, &release.version));
            Ok((client.get_signed_answer(&content).await?, begun))
        })
        .await?;
    let usable_again = receive(response, directory, begun, progress).await?;
    finish(client, directory, client.pin()?.path(), usable_again, progress).await
}

/// As [`download`], with a release link in place of a key, and with the trust policy `trust`.
///
/// # Errors
/// As [`download`], or a link that is malformed or has expired.
pub async fn download_link(
    link: &str,
    trust: &Path,
    directory: &Path,
    progress: &Progress,
) -> Result<Downloaded, Error> {
    let (base, secret) = link.trim().split_once(DOWNLOADS).ok_or_else(|| {
        Failure::usage("this is not a release link; create one with `attestry release link`")
    })?;
    let client = Client::new(base)?;
    let (response, begun) = progress
        .cancellable(async {
            prepare_directory(directory)?;
            // It tells the format version.
            client.about().await?;
            let (query, begun) =
                resume_point(directory).map_err(|error| unusable(directory, &error))?;
            Ok((client.get_answer(&format!("{DOWNLOADS}{secret}{query}")).await?, begun))
        })
        .await?;
    let usable_again = receive(response, directory, begun, progress).await?;
    finish(&client, directory, trust, usable_again, progress).await
}

/// Creates the directory. An existing one must be empty or hold a download.
pub(super) fn prepare_directory(directory: &Path) -> Result<(), Failure> {
    let is_begun =
        [release::MEMBERS, PARTIAL_MEMBERS].iter().any(|name| directory.join(name).exists());
    let mut entries = fs::read_dir(directory).into_iter().flatten().flatten();
    if !is_begun && entries.any(|entry| !release::is_litter(&entry.file_name())) {
        return Err(unusable(directory, &"not empty and not a release; nothing was overwritten"));
    }
    create_private_directory(directory).map_err(|error| unusable(directory, &error))
}

/// Writes the member list, or checks that the existing one matches this release.
async fn fetch_member_list(
    client: &Client,
    release: &ReleaseInfo,
    directory: &Path,
) -> Result<(), Failure> {
    let listed = directory.join(release::MEMBERS);
    let is_new = !listed.exists();
    prepare_directory(directory)?;
    // Write and rename, so the list is never partial.
    let arriving = directory.join(PARTIAL_MEMBERS);
    let file = File::create(&arriving).map_err(|error| unusable(&arriving, &error))?;
    let mut file = BufWriter::new(file);
    let written = client.release_members(release, |line| {
        file.write_all(line).map_err(|error| unusable(&arriving, &error))
    });
    written.await?;
    file.flush().map_err(|error| unusable(&arriving, &error))?;
    if !is_new
        && !has_same_content(&listed, &arriving).map_err(|error| unusable(&listed, &error))?
    {
        let _removed = fs::remove_file(&arriving);
        return Err(unusable(directory, &"contains a different release; choose another directory"));
    }
    fs::rename(&arriving, &listed).map_err(|error| unusable(&listed, &error))
}

pub(super) fn has_same_content(one: &Path, other: &Path) -> io::Result<bool> {
    if fs::metadata(one)?.len() != fs::metadata(other)?.len() {
        return Ok(false);
    }
    let (mut one, mut other) =
        (io::BufReader::new(File::open(one)?), io::BufReader::new(File::open(other)?));
    loop {
        use io::BufRead as _;
        let (left, right) = (one.fill_buf()?, other.fill_buf()?);
        let length = left.len().min(right.len());
        if length == 0 {
            return Ok(left.len() == right.len());
        }
        if left[..length] != right[..length] {
            return Ok(false);
        }
        one.consume(length);
        other.consume(length);
    }
}

pub(super) fn unusable(path: &Path, reason: &dyn std::fmt::Display) -> Failure {
    Failure::usage(format!("{}: {reason}", path.display()))
}

/// Unpacks the archive as it arrives. It waits for the unpacking thread even when cancelled, so that nothing is written
/// after it returns.
async fn receive(
    response: Response,
    directory: &Path,
    begun: Option<PartialMember>,
    progress: &Progress,
) -> Result<BTreeSet<Uuid>, Error> {
    let meter = progress.start(Stage::Downloading, None);
    let body = BlockingBody {
        response,
        chunk: Bytes::new(),
        runtime: Handle::current(),
        progress: progress.clone(),
        meter,
    };
    let into = directory.to_owned();
    let unpacked =
        tokio::task::spawn_blocking(move || Unpacker::new(&into, begun)?.unpack(body)).await;
    progress.check()?;
    Ok(unpacked.map_err(|error| broke_off(&error))?.map_err(|error| broke_off(&error))?)
}

/// Adds consistency proofs and the generated documents, and verifies the directory.
async fn finish(
    client: &Client,
    directory: &Path,
    trust: &Path,
    usable_again: BTreeSet<Uuid>,
    progress: &Progress,
) -> Result<Downloaded, Error> {
    progress.cancellable(async { Ok(write_consistency_proofs(client, directory).await?) }).await?;
    let Card { submissions, files, bytes, .. } =
        documents::write_for(client.format_version(), directory)
            .map_err(|error| unusable(directory, &error))?;
    let directory = directory.to_owned();
    let mut verification = Verification::of(vec![directory.clone()], trust.to_owned());
    let mut report = verify(&verification, false, progress)?;
    if !report.verified && is_intact(&report) && has_recorded_recalls(client) {
        // The statuses that came with the release cannot tell a recall from a suspension.
        let folder = tempfile::tempdir().map_err(Failure::usage)?;
        let (known, _) = progress
            .cancellable(async { Ok(follow_log(client, empty_state(client)?).await?) })
            .await?;
        save_state(verification.status.insert(folder.path().join("log.state")), &known)?;
        report = verify(&verification, false, progress)?;
    }
    Ok(Downloaded {
        directory,
        verified: report.verified,
        intact: is_intact(&report),
        submissions,
        files,
        bytes,
        usable_again,
        report,
    })
}

/// A blocking reader over a response body.
struct BlockingBody {
    response: Response,
    chunk: Bytes,
    runtime: Handle,
    progress: Progress,
    meter: Meter,
}

impl io::Read for BlockingBody {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.chunk.is_empty() {
            let chunk = async { Ok(self.response.chunk().await.map_err(Failure::service)?) };
            match self
                .runtime
                .block_on(self.progress.cancellable(chunk))
                .map_err(io::Error::other)?
            {
                None => return Ok(0),
                Some(chunk) => self.chunk = chunk,
            }
        }
        let length = self.chunk.len().min(buffer.len());
        self.chunk.copy_to_slice(&mut buffer[..length]);
        self.meter.add(length as u64).map_err(io::Error::other)?;
        Ok(length)
    }
}
