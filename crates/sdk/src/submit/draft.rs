//! Drafting and signing a submission, and loading one that was signed before.

use std::path::{Path, PathBuf};

use attestry_client::{failure::Failure, write};
use attestry_drafting::interview::{AnswersError, Context, declare::with_originals};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    entropy::{OsEntropy, random_uuid},
    keys::{LocalSigner, Signer as _},
};
use attestry_proof::{
    cose::{SignedStatement, Subject},
    hash::Hash,
    key::Thumbprint,
    manifest::{Manifest, Role},
    payload::{Payload, envelope::ManifestCommitment, redaction_check::Originals},
};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{
    files,
    findings::{CheckedScan, report_path},
    preparation::Preparation,
    upload::Source,
};
use crate::{
    Progress, Stage,
    signing::{now, sign, tool},
};

/// A submission before it is signed.
pub struct Draft {
    id: Uuid,
    sides: Vec<files::Side>,
    report: Vec<u8>,
    /// What will be signed, in order.
    pub payloads: Vec<Payload>,
}

/// A signed submission, on disk under the output directory.
#[derive(Debug)]
pub struct Prepared {
    /// Its ID.
    pub id: Uuid,
    /// Statements and their payloads, in order.
    pub statements: Vec<(SignedStatement, Payload)>,
    /// Files to send, the openings among them.
    pub sources: Vec<Source>,
    /// Commitment and SHA-256 of the openings of each side.
    pub manifests: Vec<(Hash, Hash)>,
}

/// The contents of `submission.json`: enough to resume.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Record {
    submission: Uuid,
    origin: String,
    issuer: String,
    /// Entries as signed, by file name below `signed/`, in order.
    signed: Vec<String>,
}

pub(super) const RECORD: &str = "submission.json";
const ROLES: [Role; 2] = [Role::Request, Role::Deliverable];

/// Hashes the files of both sides.
pub(super) fn hash_sides(
    sides: &[Vec<files::LocalFile>; 2],
    progress: &Progress,
) -> Result<Vec<files::Side>, Failure> {
    let meter =
        progress.start(Stage::Hashing, Some(sides.iter().flatten().map(|file| file.size).sum()));
    ROLES
        .into_iter()
        .zip(sides)
        .map(|(role, side)| files::hash(role, side, &OsEntropy, &meter))
        .collect()
}

impl Draft {
    /// Hashes the files, and builds the payloads with `statements`.
    pub(super) fn new(
        job: &Preparation<'_>,
        scan: &CheckedScan,
        statements: impl FnOnce(&Context<'_>, &[&Manifest]) -> Result<Vec<Payload>, AnswersError>,
    ) -> Result<Self, Failure> {
        let mut sides = hash_sides(&job.files, job.progress)?;
        super::unchanged::keep_lists(&mut sides, &job.earlier_lists);
        let manifests: Vec<&Manifest> = sides.iter().map(|side| &side.manifest).collect();
        let mut files = manifests.iter().flat_map(|manifest| manifest.files());
        if let Some(file) = files.find(|file| !scan.contains(&file.path, file.sha256)) {
            return Err(Failure::usage(format!(
                "{} changed after it was scanned; try again",
                file.path
            )));
        }
        let amends = job.amends.as_ref();
        let id = amends.map_or_else(|| random_uuid(&OsEntropy), |newest| newest.submission);
        let context = Context {
            subject: id,
            manifests: &Vec::from_iter(manifests.iter().copied().map(ManifestCommitment::of)),
            catalogue: &job.catalogue,
            scan: &scan.scan,
            accepted: &scan.accepted,
            now: now()?,
            tool: &tool()?,
            earlier: &|kind, side| amends.and_then(|newest| newest.of(kind, side)),
        };
        let claimed = job.copies.covers_all_files.then_some(Originals::NotUploaded);
        let originals = amends.map_or(claimed, |newest| newest.next_originals(claimed));
        let payloads = statements(&context, &manifests)
            .and_then(|it| with_originals(it, originals))
            .map_err(Failure::usage)?;
        let format = job.client.format_version();
        let payloads = Vec::from_iter(payloads.into_iter().map(|payload| format.fit(payload)));
        payloads.iter().try_for_each(Payload::require_known_codes).map_err(Failure::usage)?;
        Ok(Self { id, sides, report: scan.report().to_vec(), payloads })
    }

    /// Refuses files that were erased in a takedown.
    pub(super) async fn refuse_banned(
        &self,
        client: &attestry_client::Client,
    ) -> Result<(), Failure> {
        let files: Vec<_> = self.sides.iter().flat_map(|side| side.manifest.files()).collect();
        super::bans::refuse_banned(client, self.id, &files).await
    }

    /// Signs every payload and writes payloads, openings and entries below `out` before anything is
    /// sent.
    pub(super) fn sign(
        self,
        signer: &LocalSigner,
        origin: &str,
        out: &Path,
    ) -> Result<Prepared, Failure> {
        let issued_at = SystemClock.now().timestamp();
        let mut statements = Vec::with_capacity(self.payloads.len());
        let mut names = Vec::with_capacity(self.payloads.len());
        for (number, payload) in self.payloads.into_iter().enumerate() {
            let statement =
                sign(signer, origin, Subject::Submission(self.id), issued_at, &payload)?;
            let name = format!("{number:02}-{}.cose", payload.kind());
            let digest = statement.payload_digest();
            write(&out.join("payloads").join(format!("{digest}.json")), &payload.to_bytes())?;
            write(&out.join("signed").join(&name), &statement.entry_bytes())?;
            names.push(name);
            statements.push((statement, payload));
        }
        let mut sources = Vec::new();
        let mut manifests = Vec::new();
        for side in self.sides {
            let bytes = side.manifest.to_openings();
            let path = openings_path(out, side.manifest.role());
            write(&path, &bytes)?;
            manifests.push((side.manifest.commitment(), Hash::of(&bytes)));
            sources.extend(side.sources);
            sources.push((Hash::of(&bytes), path, bytes.len() as u64));
        }
        write(&report_path(out), &self.report)?;
        sources.push(report_source(out)?);
        let issuer = signer.public_key().thumbprint().to_string();
        // Written last, so that every file it lists exists.
        let record =
            Record { submission: self.id, origin: origin.to_owned(), issuer, signed: names };
        let record = serde_json::to_vec_pretty(&record).map_err(Failure::usage)?;
        write(&out.join(RECORD), &record)?;
        Ok(Prepared { id: self.id, statements, sources, manifests })
    }
}

/// The scan report, which is uploaded with the files.
fn report_source(out: &Path) -> Result<Source, Failure> {
    let path = report_path(out);
    let bytes = read(&path)?;
    Ok((Hash::of(&bytes), path, bytes.len() as u64))
}

pub(super) fn openings_path(out: &Path, role: Role) -> PathBuf {
    out.join("openings").join(format!("{}.json", role.as_str()))
}

impl Prepared {
    /// Paths of the manifest openings.
    pub(super) fn openings(&self, out: &Path) -> [PathBuf; 2] {
        ROLES.map(|role| openings_path(out, role))
    }

    /// What an earlier run signed under the same output directory, with its manifests; `None` if there was none. Its
    /// sources are only the files in that directory.
    pub(super) fn read(
        out: &Path,
        issuer: Thumbprint,
        origin: &str,
    ) -> Result<Option<(Self, Vec<Manifest>)>, Failure> {
        let path = out.join(RECORD);
        let bytes = match std::fs::read(&path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(Failure::usage(format!("{}: {error}", path.display()))),
        };
        let unusable = |reason: String| {
            Failure::usage(format!("{}: {reason}; use another --out", path.display()))
        };
        let record: Record =
            serde_json::from_slice(&bytes).map_err(|error| unusable(error.to_string()))?;
        if record.issuer != issuer.to_string() {
            let (out, id) = (out.display(), record.submission);
            return Err(Failure::usage(format!(
                "{out} contains submission {id}, which another key signed. If that was your earlier key, check with \
                 `attestry status {id}` whether it is in the log, and use --amend {id} to change it. Either way, use another --out"
            )));
        }
        if record.origin != origin {
            return Err(unusable(format!(
                "it was signed for the log {}, but this log is {origin}",
                record.origin
            )));
        }
        let mut statements = Vec::new();
        for name in &record.signed {
            let entry = read(&out.join("signed").join(name))?;
            let statement = SignedStatement::parse_entry(&entry)
                .map_err(|error| unusable(error.to_string()))?;
            let payload =
                read(&out.join("payloads").join(format!("{}.json", statement.payload_digest())))?;
            let payload =
                Payload::parse(&payload, true).map_err(|error| unusable(error.to_string()))?;
            statements.push((statement, payload));
        }
        let (mut sources, mut manifests, mut sides) = (Vec::new(), Vec::new(), Vec::new());
        for path in ROLES.map(|role| openings_path(out, role)) {
            let openings = read(&path)?;
            let manifest =
                Manifest::parse_openings(&openings).map_err(|error| unusable(error.to_string()))?;
            manifests.push((manifest.commitment(), Hash::of(&openings)));
            sources.push((Hash::of(&openings), path, openings.len() as u64));
            sides.push(manifest);
        }
        sources.push(report_source(out)?);
        Ok(Some((Self { id: record.submission, statements, sources, manifests }, sides)))
    }
}

fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    std::fs::read(path).map_err(|error| Failure::usage(format!("{}: {error}", path.display())))
}
