//! A log of released submissions, with manifests, indexed text, scans and reviews. Each run works on a copy of it.

use std::{
    fs,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use attestry_api::releases::ReleaseRequest;
use attestry_client::{Client, failure::Failure, pin::Pin, write};
use attestry_platform::{entropy::OsEntropy, keys::file};
use attestry_sdk::{
    signing::{SigningOptions, preview::catalogue},
    statements::{ReviewDecision, draft_review},
};
use attestry_terminal::block_on;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde::{Deserialize, Serialize};
use tempfile::TempDir;
use uuid::Uuid;

use super::{
    child::{ServiceOptions, ServiceProcess, run_command},
    declaration::Declaration,
    members::{Enroller, sign_and_register},
    relay::Relay,
    search::wait_for_index,
};

/// Requests in flight. A key may have 64 drafts.
const CONCURRENCY: usize = 32;
const SUBMISSIONS_PER_CONTRACTOR: u32 = 50;
/// Words of a deliverable: enough for a similarity sketch, and for a ban.
pub(super) const WORDS: usize = 400;
const POLL: Duration = Duration::from_millis(200);
/// Longest wait for the next submission to be cleared.
const CLEARANCE_TIMEOUT: Duration = Duration::from_secs(120);
const CONTENTS: &str = "contents.json";
const TRUST: &str = "trust.policy";
const ADMIN_KEY: &str = "admin.pem";

/// Where the submissions come from, and what serves them.
#[derive(clap::Args)]
pub struct CorpusOptions {
    /// Keep the submissions in this folder for later runs. Use another folder for each --service.
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    /// Pad each deliverable to this size, up to 64 MiB [default: about 3 kB of text].
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=64 << 20))]
    bytes: Option<u32>,
    #[command(flatten)]
    pub subject: ServiceOptions,
    /// Another build of attestry to run the lab's commands, for comparison. Default: this one.
    #[arg(long, value_name = "PROGRAM")]
    client: Option<PathBuf>,
    /// Reach the database through a relay on loopback that adds this to each round trip.
    #[arg(long, value_name = "MS", requires = "database")]
    database_delay: Option<u16>,
    /// Meanwhile, place a legal hold and withdraw a submission twice a second, and report the slowest.
    #[arg(long)]
    pub urgent: bool,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Contents {
    pub submissions: Vec<Uuid>,
    /// The version of the release that has them all.
    pub release: String,
}

/// A service on a copy of the log.
pub(super) struct Corpus {
    pub service: ServiceProcess,
    pub contents: Contents,
    pub trust: PathBuf,
    pub directory: TempDir,
    /// The build that runs the lab's commands, if not this one.
    pub client: Option<PathBuf>,
    _relay: Option<Relay>,
}

impl CorpusOptions {
    pub(super) fn open(&self, submissions: u32) -> Result<Corpus, Failure> {
        let directory = tempfile::tempdir().map_err(Failure::service)?;
        let folder = directory.path();
        let name =
            self.bytes.map_or(submissions.to_string(), |bytes| format!("{submissions}-of-{bytes}"));
        let source = self.keep.as_ref().map_or(folder.to_owned(), |it| it.join(name));
        if !source.join(CONTENTS).exists() {
            if source.join("data").exists() {
                return Err(Failure::usage(format!(
                    "{} was not filled to the end; delete it",
                    source.display()
                )));
            }
            fs::create_dir_all(&source).map_err(Failure::service)?;
            let service = self.subject.with_database(None).start(&source.join("data"))?;
            let contents =
                block_on(fill(&service, &source, submissions, self.bytes.unwrap_or_default()))?;
            service.stop()?;
            write(
                &source.join(CONTENTS),
                &serde_json::to_vec(&contents).map_err(Failure::service)?,
            )?;
        }
        if source != folder {
            copy(&source, folder).map_err(Failure::service)?;
        }
        let contents =
            serde_json::from_slice(&fs::read(folder.join(CONTENTS)).map_err(Failure::service)?)
                .map_err(Failure::service)?;
        let (mut database, mut relay) = (self.subject.database.clone(), None);
        if let Some(url) = &mut database {
            run_command(folder, &["migrate", "--data", "data", "--database", url])?;
            relay = self
                .database_delay
                .map(|ms| Relay::before(url, Duration::from_millis(ms.into())))
                .transpose()?;
        }
        let service = self.subject.with_database(database).start(&folder.join("data"))?;
        let (trust, client) = (folder.join(TRUST), self.client.clone());
        Ok(Corpus { service, contents, trust, directory, client, _relay: relay })
    }
}

impl Corpus {
    pub(super) async fn admin(&self) -> Result<(Enroller<'_>, Client), Failure> {
        let (url, key) = (
            self.service.url(),
            file::read(&self.directory.path().join(ADMIN_KEY)).map_err(Failure::usage)?,
        );
        Ok((
            Enroller { url, trust: &self.trust },
            Client::pinned(url, key, Pin::read(&self.trust)?).await?,
        ))
    }

    /// Enrolls a consumer, and returns the options with which a command runs as that member.
    pub(super) async fn enroll_lab(&self) -> Result<[String; 6], Failure> {
        let ((enroller, admin), key) = (self.admin().await?, self.directory.path().join("lab.pem"));
        let lab = enroller.member(&admin, "consumer", "lab").await?;
        file::write(&key, lab.signer()?, None, &OsEntropy).map_err(Failure::service)?;
        let (key, trust) = (key.to_string_lossy(), self.trust.to_string_lossy());
        Ok(["--server", self.service.url(), "--key", &key, "--trust", &trust].map(str::to_owned))
    }

    /// As [`Self::enroll_lab`], once the service has no background work left.
    pub(super) async fn settle_and_enroll_lab(&self) -> Result<[String; 6], Failure> {
        let (enroller, admin) = self.admin().await?;
        self.settle(&enroller.member(&admin, "legal", "lena").await?.for_purpose("legal")).await?;
        self.enroll_lab().await
    }

    /// Waits for background work, such as indexing after an upgrade.
    pub(super) async fn settle(&self, officer: &Client) -> Result<(), Failure> {
        wait_for_index(officer, Duration::MAX).await?;
        if self.contents.submissions.len() >= 100 {
            self.service.wait_until_idle().await;
        }
        Ok(())
    }
}

/// The copy is synced, so that its writing does not fall into the measurement.
fn copy(from: &Path, to: &Path) -> std::io::Result<()> {
    for entry in walkdir::WalkDir::new(from).min_depth(1) {
        let entry = entry?;
        let target = to.join(entry.path().strip_prefix(from).map_err(std::io::Error::other)?);
        if entry.file_type().is_dir() {
            fs::create_dir(&target)?;
            fs::set_permissions(&target, entry.metadata()?.permissions())?;
        } else {
            fs::copy(entry.path(), &target)?;
        }
    }
    std::process::Command::new("sync").arg("-f").arg(to).status().map(drop)
}

async fn fill(
    service: &ServiceProcess,
    folder: &Path,
    count: u32,
    bytes: u32,
) -> Result<Contents, Failure> {
    let trust = folder.join(TRUST);
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    file::write(&folder.join(ADMIN_KEY), admin.signer()?, None, &OsEntropy)
        .map_err(Failure::service)?;
    let reviewer = enroller.member(&admin, "reviewer", "rosa").await?.for_purpose("review");
    let release_admin = enroller.member(&admin, "admin", "eve").await?;
    let mut contractors = Vec::new();
    for number in 0..count.div_ceil(SUBMISSIONS_PER_CONTRACTOR) {
        contractors.push(enroller.member(&admin, "contractor", &format!("author{number}")).await?);
    }
    let (declaration, catalogue) = (
        Declaration::of(&admin).await?.with_words(WORDS).with_bytes(bytes as usize),
        catalogue(&reviewer).await?,
    );
    let submit = |(number, contractor)| declaration.submit(contractor, number);
    let submitted = stream::iter((0..count).zip(contractors.iter().cycle())).map(submit);
    let submissions: Vec<Uuid> =
        submitted.buffered(if bytes > 1 << 20 { 2 } else { CONCURRENCY }).try_collect().await?;
    service.wait_until_idle().await;
    let accept = async |(id, owner): (&Uuid, &Client)| {
        let (verdict, started) =
            (ReviewDecision { reasons: Vec::new(), findings: Vec::new() }, Instant::now());
        let review =
            draft_review(&reviewer, &catalogue, *id, &SigningOptions::default(), verdict).await?;
        sign_and_register(&reviewer, *id, &review).await?;
        while owner.submission(*id).await?.cleared_for.is_empty() {
            if started.elapsed() > CLEARANCE_TIMEOUT {
                return Err(Failure::service(format!("submission {id} was not cleared")));
            }
            tokio::time::sleep(POLL).await;
        }
        Ok(())
    };
    stream::iter(submissions.iter().zip(contractors.iter().cycle()))
        .map(accept)
        .buffer_unordered(CONCURRENCY)
        .try_collect::<()>()
        .await?;
    Ok(Contents { submissions, release: release_all(&release_admin, count).await? })
}

/// Releases `size` submissions and returns the version. A submission shows as cleared after its first purpose, but stays
/// out of releases until all of its purposes are decided.
async fn release_all(release_admin: &Client, size: u32) -> Result<String, Failure> {
    let (started, mut version, mut attempt) = (Instant::now(), size.to_string(), 0);
    loop {
        let purpose = "evaluation".to_owned();
        let request =
            ReleaseRequest { version, purpose, name: None, select: None, submissions: None };
        let created = release_admin.create_release("main", &request).await;
        if created.as_ref().is_ok_and(|it| it.count == u64::from(size))
            || started.elapsed() > CLEARANCE_TIMEOUT
        {
            return Ok(created?.version);
        }
        attempt += 1;
        version = format!("{size}.{attempt}");
        tokio::time::sleep(POLL).await;
    }
}
