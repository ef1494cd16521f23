//! Searching the files of a submission for what must not leave, as the contractor's own search did,
//! and holding one against the other. Each search is a statement; its report is stored beside the
//! files.

use std::{collections::BTreeSet, io};

use attestry_log::LogError;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Payload, Record,
        envelope::{ManifestCommitment, Tool},
        fields::{Digest, Salt, SubmissionId, Timestamp},
        redaction_check::{self, RedactionCheck, ResidualRisk},
        scan::{FindingCounts, MAX_UNACCEPTED, ReportComparison, Scan},
        text::{Line, ValueError},
    },
};
use attestry_scrub::{
    Report, Severity,
    report::{Blocking, READER_FAILED},
};
use attestry_store::ledger::{Effect, Precondition, SubmissionRecord};
use attestry_vault::{UploadError, UploadState, VaultError};
use attestry_worker::Lane;
use bytes::Bytes;
use futures_util::stream;
use serde::Deserialize;
use uuid::Uuid;

use super::{IntakeService, reader::malformed, scan_files::Contents, unscanned::PAGE};
use crate::{
    ServiceError, boxed,
    kernel::{genesis::timestamp, statements::StatementsAbout},
};

pub use attestry_drafting::scan_rules::THRESHOLD;
/// A contractor's report larger than this is not read; one of as many findings as there may be is
/// smaller.
pub(crate) const REPORT_BYTES_MAX: u64 = 128 << 20;

/// What is searched, and what its contractor says of their own search.
struct Matter {
    sides: Vec<ManifestCommitment>,
    redaction: RedactionCheck,
    /// Leaf hash of that statement.
    leaf: Hash,
    /// Findings that it accepts by rule.
    grouped: BTreeSet<String>,
}

impl IntakeService {
    /// Searches every complete submission that was not searched since it was attested to; what the
    /// service does by itself every second.
    ///
    /// # Errors
    /// A failing store, vault or log, or rules that cannot be used.
    #[boxed]
    pub async fn scan_due(&self) -> Result<(), ServiceError> {
        for record in self.kernel.ledger.people().submissions_unscanned(PAGE).await? {
            self.scan(&record, false).await?;
        }
        Ok(())
    }

    /// Scans a submission and logs the result. A retry logs only a result that differs.
    pub(super) async fn scan(
        &self,
        record: &SubmissionRecord,
        is_retry: bool,
    ) -> Result<(), ServiceError> {
        let submission = record.id;
        let about = self.kernel.statements_about(submission).await?;
        // Without these there is nothing to search or to compare with; an erased one was said once.
        let matter =
            matter(&about).ok_or_else(|| malformed(&"the content to scan no longer exists"))?;
        let grouped = self.accepted_by_rule(submission, &matter.redaction).await?;
        let matter = Matter { grouped, ..matter };
        let (report, names_party) =
            self.search(submission, (&about, &matter.sides), record.scan.is_none()).await?;
        let report = as_signed(report, &matter.redaction);
        let bytes = report.to_canonical_json();
        let digest = Hash::of(&bytes);
        let is_logged =
            |(last, is_current): (&Scan, bool)| is_current && last.report_sha256.0 == digest;
        if is_retry && about.last_scan().is_some_and(is_logged) {
            return Ok(());
        }
        self.store_report(submission, digest, bytes).await?;
        let comparison = self.compare(submission, &matter.redaction, &report, digest).await?;
        let scanned_at = timestamp(self.kernel.clock.now())?;
        let mut body = statement(&matter, (submission, scanned_at), (&report, digest), comparison)
            .map_err(|error| malformed(&error))?;
        if names_party && body.residual_risk == ResidualRisk::NoneKnown {
            body.residual_risk = ResidualRisk::Low;
        }
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let unchanged = vec![
            Precondition::LastSaid { submission, at: record.said },
            Precondition::LastScan { submission, at: record.scan },
        ];
        let effects = vec![Effect::Scanned { submission }];
        let subject = Subject::Submission(submission);
        match self.kernel.state_sealed(subject, &payload, (unchanged, effects)).await {
            // Something was said meanwhile; if that asks for another search, it is found again.
            Err(ServiceError::Log(LogError::Stale(_))) => Ok(()),
            stated => stated.map(drop),
        }
    }

    pub(super) async fn files_of(
        &self,
        submission: Uuid,
        sides: &[ManifestCommitment],
    ) -> Result<BTreeSet<(String, Hash)>, ServiceError> {
        // A file that both sides have under the same name is one.
        let mut files: BTreeSet<(String, Hash)> = BTreeSet::new();
        for side in sides {
            let commitment = side.commitment.0;
            let record = self.kernel.ledger.manifest(submission, commitment).await?;
            let record =
                record.ok_or(ServiceError::ManifestNotStored { submission, commitment })?;
            let manifest = self.manifest_in_turn(submission, record.openings).await?;
            files.extend(manifest.files().iter().map(|file| (file.path.clone(), file.sha256)));
        }
        Ok(files)
    }

    /// Whether it can be scanned again, which needs every file of its current version.
    pub(super) async fn has_files_to_scan(&self, submission: Uuid) -> Result<bool, ServiceError> {
        let about = self.kernel.statements_about(submission).await?;
        let Some(matter) = matter(&about) else { return Ok(false) };
        let files = self.files_of(submission, &matter.sides).await?;
        let digests = Vec::from_iter(BTreeSet::from_iter(files.into_iter().map(|file| file.1)));
        Ok(self.kernel.vault.stored(submission, &digests).await?.len() == digests.len())
    }

    /// Searches all files of the sides, and flags those that name a declared party. Returns whether any does.
    async fn search(
        &self,
        submission: Uuid,
        (about, sides): (&StatementsAbout, &[ManifestCommitment]),
        is_new: bool,
    ) -> Result<(Report, bool), ServiceError> {
        let (listed, parties) =
            (self.files_of(submission, sides).await?, self.party_search(submission, about).await?);
        let reader = self.scan_reader(Lane::Background).await?.with_ocr(self.ocr_for(submission));
        let (names, files) = listed.iter().cloned().unzip();

        let contents =
            Contents::Stored { owner: submission, files, is_new, parties: parties.clone() };
        let report = self.scan_files(&reader, names, contents).await?;
        Ok((report, Box::pin(self.flag_named_parties(submission, listed, parties)).await?))
    }

    /// Stores a report like a file of the submission, so that whoever may read those may read it.
    pub(crate) async fn store_report(
        &self,
        submission: Uuid,
        digest: Hash,
        bytes: Vec<u8>,
    ) -> Result<(), ServiceError> {
        if !self.kernel.vault.stored(submission, &[digest]).await?.is_empty() {
            return Ok(());
        }
        let unstored = |error: UploadError| match error {
            UploadError::Vault(error) => ServiceError::from(error),
            other => malformed(&other),
        };
        let (size, bytes) = (bytes.len() as u64, Bytes::from(bytes));
        let mut state =
            self.kernel.vault.begin_upload(submission, digest, size).await.map_err(unstored)?;
        // A try that was cut short, or the same one beside this, brought some of these very bytes.
        while let UploadState::Open { offset, .. } = state
            && offset < size
        {
            let arrived = usize::try_from(offset).unwrap_or(bytes.len());
            let rest = stream::iter([Ok::<_, io::Error>(bytes.slice(arrived..))]);
            state = match self.kernel.vault.append(submission, digest, offset, rest).await {
                Err(UploadError::Offset { required, .. }) => {
                    UploadState::Open { size, offset: required }
                }
                // Somebody else completed it.
                Err(UploadError::NotOpen) => break,
                appended => appended.map_err(unstored)?,
            };
        }
        self.kernel.vault.complete_upload(submission, digest).await.map_err(unstored)
    }

    async fn compare(
        &self,
        submission: Uuid,
        redaction: &RedactionCheck,
        report: &Report,
        digest: Hash,
    ) -> Result<ReportComparison, ServiceError> {
        let redaction_check::Scan::Tool { report_sha256, tool, rules_sha256 } = &redaction.scan
        else {
            return Ok(ReportComparison::None);
        };
        if report_sha256.0 == digest {
            return Ok(ReportComparison::Same);
        }
        // The difference is no fault of the contractor's, and the unread file blocks clearance by itself.
        if report.findings.iter().any(|finding| finding.rule == READER_FAILED) {
            return Ok(ReportComparison::OtherMeans);
        }
        let theirs = Means {
            tool: tool.name.to_string(),
            version: tool.version.to_string(),
            rules_digest: rules_sha256.0.to_hex(),
            picture_reader: None,
        };
        let ours = Means::of(report);
        if theirs != (Means { picture_reader: None, ..ours.clone() }) {
            return Ok(ReportComparison::OtherMeans);
        }
        // Only their report says what read their pictures. Without it there is no excuse.
        let theirs = match self.kernel.vault.open_file(submission, report_sha256.0, None).await {
            Ok(file) if file.size <= REPORT_BYTES_MAX => {
                file.into_bytes().await.map_err(VaultError::from)?
            }
            Ok(_) | Err(VaultError::FileUnknown { .. }) => return Ok(ReportComparison::Differs),
            Err(error) => return Err(error.into()),
        };
        let theirs: Option<Means> = serde_json::from_slice(&theirs).ok();
        Ok(match theirs {
            Some(theirs) if theirs.picture_reader != ours.picture_reader => {
                ReportComparison::OtherMeans
            }
            _ => ReportComparison::Differs,
        })
    }
}

/// Leaves out the OCR engine's name if that gives the report that the contractor signed, as it does for files without images
/// that were scanned without an engine.
fn as_signed(mut report: Report, redaction: &RedactionCheck) -> Report {
    if let redaction_check::Scan::Tool { report_sha256, .. } = &redaction.scan
        && let Some(engine) = report.ocr.take()
        && Hash(report.digest()) != report_sha256.0
    {
        report.ocr = Some(engine);
    }
    report
}

/// What a report was made with.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Means {
    tool: String,
    version: String,
    rules_digest: String,
    #[serde(rename = "ocr")]
    picture_reader: Option<String>,
}

impl Means {
    fn of(report: &Report) -> Self {
        Self {
            tool: report.tool.to_owned(),
            version: report.version.to_owned(),
            rules_digest: report.rules_digest.clone(),
            picture_reader: report.ocr.clone(),
        }
    }
}

/// The newest statements that a search needs; `None` if one is not there any more.
fn matter(about: &StatementsAbout) -> Option<Matter> {
    let (redaction, leaf) = about.redaction_check()?;
    let sides = about.sides()?;
    Some(Matter { sides, redaction: redaction.clone(), leaf, grouped: BTreeSet::new() })
}

fn statement(
    matter: &Matter,
    (submission, scanned_at): (Uuid, Timestamp),
    (report, digest): (&Report, Hash),
    comparison: ReportComparison,
) -> Result<Scan, Box<dyn std::error::Error>> {
    let accepted: BTreeSet<&str> =
        matter.redaction.accepted_findings.iter().map(|said| said.finding.as_str()).collect();
    let blocking = report.blocking(THRESHOLD);
    let unaccepted: BTreeSet<&str> = blocking
        .ids()
        .filter(|id| !accepted.contains(id) && !matter.grouped.contains(*id))
        .collect();
    let counts =
        |severity| report.findings.iter().filter(|f| f.severity == severity).count() as u64;
    Ok(Scan {
        subject: SubmissionId(submission),
        manifests: matter.sides.clone(),
        tool: Tool { name: Line::new(report.tool)?, version: Line::new(report.version)? },
        picture_reader: report.ocr.as_deref().map(Line::new).transpose()?,
        rules_sha256: Digest(
            Hash::from_hex(&report.rules_digest)
                .ok_or("the digest of the scanner rules is invalid")?,
        ),
        report_sha256: Digest(digest),
        compared_with: Digest(matter.leaf),
        comparison,
        found: FindingCounts {
            critical: counts(Severity::Critical),
            high: counts(Severity::High),
            medium: counts(Severity::Medium),
            low: counts(Severity::Low),
        },
        not_read: report.counts.not_read,
        unaccepted_count: unaccepted.len() as u64,
        unaccepted: unaccepted
            .iter()
            .take(MAX_UNACCEPTED)
            .map(|id| Line::new(id))
            .collect::<Result<_, ValueError>>()?,
        residual_risk: residual_risk(report, &blocking, &unaccepted, comparison),
        scanned_at,
    })
}

/// What may still be in the files. What was left without a reason, or a report of something else,
/// is much; what was accepted is some or little, by what it is.
fn residual_risk(
    report: &Report,
    blocking: &Blocking<'_>,
    unaccepted: &BTreeSet<&str>,
    comparison: ReportComparison,
) -> ResidualRisk {
    if !unaccepted.is_empty() || comparison == ReportComparison::Differs {
        return ResidualRisk::High;
    }
    match report.worst() {
        Some(Severity::Critical) => ResidualRisk::Medium,
        Some(Severity::High | Severity::Medium) => ResidualRisk::Low,
        _ if !blocking.is_empty() => ResidualRisk::Low,
        _ => ResidualRisk::NoneKnown,
    }
}
