//! What a reviewer reads before deciding about a submission: the files of both sides by name, what its
//! contractor says about them, and what the service found in them.

use std::{collections::HashMap, ops::Deref};

use attestry_proof::{
    hash::Hash,
    manifest::Manifest,
    payload::{
        Payload,
        access::{AccessAct, AccessObject},
        scan::Scan,
    },
    size::LeafIndex,
};
use attestry_scrub::{Finding, Severity};
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use attestry_vault::VaultError;
use serde::Deserialize;
use uuid::Uuid;

use super::ClearanceService;
use crate::{
    ServiceError, boxed,
    intake::{manifests::ListsTurn, names::Names},
    kernel::{access::Stated, authorize::Action, statements::StatementsAbout},
};

/// Longest report that a page is made of; there are longer ones.
const REPORT_SHOWN_MAX: u64 = 16 << 20;

/// The lists of files of each side. Long ones are in memory for one reader at a time, until this is dropped.
#[derive(Debug, Default)]
pub struct Sides {
    lists: Vec<Manifest>,
    _turn: ListsTurn,
}

impl Deref for Sides {
    type Target = [Manifest];

    fn deref(&self) -> &[Manifest] {
        &self.lists
    }
}

/// A submission, for whoever reviews it.
#[derive(Debug)]
pub struct ForReview {
    /// Where it stands.
    pub record: SubmissionRecord,
    /// The files of each side, as they count now; those that are not there any more are left out.
    pub sides: Sides,
    /// Whether the contractor listed files anew since somebody reviewed them.
    pub is_listed_anew: bool,
    /// What its contractor said last, of each kind that clearance asks for, in the order of the log.
    pub attested: Vec<Attested>,
    /// What the service found in the files; `None` if it did not search them.
    pub scan: Option<ScanTold>,
}

/// A statement that a review rests on.
#[derive(Debug)]
pub struct Attested {
    /// Its position.
    pub index: LeafIndex,
    /// Its leaf hash.
    pub leaf: Hash,
    /// What it says.
    pub payload: Payload,
}

/// A search by the service.
#[derive(Debug)]
pub struct ScanTold {
    /// What it says of itself.
    pub said: Scan,
    /// Whether it is about what counts now.
    pub is_current: bool,
    /// What was found and what could not be read, the worst first; `None` if the report is gone,
    /// longer than a page shows, or others read theirs for too long.
    pub findings: Option<Vec<FoundInFile>>,
}

/// One finding of a report, or something that nobody could search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundInFile {
    /// Its identifier, which reviews and redaction checks name.
    pub id: String,
    /// How bad it is; `None` for what could not be read.
    pub severity: Option<Severity>,
    /// Names from the outermost file inwards.
    pub path: Vec<String>,
    /// Where within the file, in words.
    pub place: String,
    /// What was found, most of it masked.
    pub excerpt: String,
    /// Why it matters.
    pub why: String,
    /// Whether it has to go, or somebody has to say why it may stay, and neither was done.
    pub is_open: bool,
}

/// The rule that made each of a report's findings, by the finding's ID. Content that was not read has none.
#[doc(hidden)]
pub type FindingKinds = HashMap<String, String>;

type Findings = (Vec<FoundInFile>, FindingKinds);

/// What is needed of a report.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Report {
    findings: Vec<Finding>,
    not_read: Vec<NotRead>,
}

#[derive(Deserialize)]
struct NotRead {
    id: String,
    path: Vec<String>,
    part: Option<String>,
    reason: String,
}

impl ClearanceService {
    /// The file lists that the caller signed, also while the files are quarantined.
    #[boxed]
    pub async fn signed_file_lists(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Sides, ServiceError> {
        let record = self.kernel.attestations_for(caller, submission).await?;
        if !self.kernel.is_theirs(caller, &record).await? {
            return Err(crate::kernel::read::no_submission(submission));
        }
        self.current_sides(submission, &self.kernel.statements_about(submission).await?).await
    }

    /// Everything that a review rests on. The access is logged first.
    ///
    /// # Errors
    /// Those of [`crate::Service::open_sealed`], [`ServiceError::Busy`], or a failing store or vault.
    #[boxed]
    pub async fn for_review(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<ForReview, ServiceError> {
        Ok(self.open_review(caller, submission, stated).await?.0)
    }

    /// As [`Self::for_review`], with what is needed to group the findings.
    #[boxed]
    pub async fn open_review(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<(ForReview, FindingKinds), ServiceError> {
        let opened = (AccessAct::View, AccessObject::Record);
        self.kernel.open_sealed(caller, Action::ReadContent, submission, opened, stated).await?;
        let about = self.kernel.statements_about(submission).await?;
        let attested = about.newest().into_iter().map(|(index, leaf, payload)| Attested {
            index,
            leaf,
            payload: payload.clone(),
        });
        let (scan, kinds) = self.scan_told(submission, &about).await?.unzip();
        let sides = self.current_sides(submission, &about).await?;
        // That took a while, in which it may have been locked.
        let (record, _) =
            self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        let is_listed_anew = about.reviewed_lists().is_some_and(|reviewed| {
            sides.iter().any(|side| !reviewed.contains(&side.commitment()))
        });
        let told = ForReview { sides, is_listed_anew, attested: attested.collect(), scan, record };
        Ok((told, kinds.unwrap_or_default()))
    }

    /// The lists of files that count now, but for those that are not there any more. The access is logged first.
    ///
    /// # Errors
    /// Those of [`crate::Service::open_sealed`], [`ServiceError::Busy`], or a failing store or vault.
    #[boxed]
    pub async fn listed_files(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<Sides, ServiceError> {
        let opened = (AccessAct::View, AccessObject::Record);
        self.kernel.open_sealed(caller, Action::ReadContent, submission, opened, stated).await?;
        let about = self.kernel.statements_about(submission).await?;
        let sides = self.current_sides(submission, &about).await?;
        // As above.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(sides)
    }

    /// The names that the model finds in the current files. The access is logged first.
    ///
    /// # Errors
    /// Those of [`Self::listed_files`].
    #[boxed]
    pub async fn names_for_review(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<Names, ServiceError> {
        let sides = self.listed_files(caller, submission, stated).await?;
        let mut files = std::collections::BTreeSet::new();
        for side in sides.iter() {
            files.extend(side.files().iter().map(|it| (it.size, it.path.clone(), it.sha256)));
        }
        // Others may wait for the lists.
        drop(sides);
        let names = self.intake.names_in_files(caller.key.thumbprint(), submission, files).await?;
        // It may have been quarantined meanwhile.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(names)
    }

    /// The lists of files that count now.
    pub(crate) async fn current_sides(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<Sides, ServiceError> {
        let lists = current_lists(about);
        let turn = self.turn_at(submission, &lists).await?;
        self.sides_of(submission, lists, &turn).await
    }

    /// The lists of files that somebody reviewed last; `None` if nobody did.
    pub(super) async fn reviewed_sides(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<Option<Sides>, ServiceError> {
        let Some(lists) = about.reviewed_lists() else { return Ok(None) };
        let turn = self.turn_at(submission, &lists).await?;
        self.sides_of(submission, lists, &turn).await.map(Some)
    }

    /// Both of these at once, on one turn: nobody waits for a second one while others wait for the first.
    pub(super) async fn current_and_reviewed_sides(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<(Sides, Option<Sides>), ServiceError> {
        let (current, reviewed) = (current_lists(about), about.reviewed_lists());
        let all: Vec<Hash> = current.iter().chain(reviewed.iter().flatten()).copied().collect();
        let turn = self.turn_at(submission, &all).await?;
        let current = self.sides_of(submission, current, &turn).await?;
        let reviewed = match reviewed {
            Some(lists) => Some(self.sides_of(submission, lists, &turn).await?),
            None => None,
        };
        Ok((current, reviewed))
    }

    async fn turn_at(&self, submission: Uuid, lists: &[Hash]) -> Result<ListsTurn, ServiceError> {
        self.intake.lists.at(self.intake.bytes_of_lists(submission, lists).await?).await
    }

    /// Lists of files by their commitments, but for those that are not there any more.
    async fn sides_of(
        &self,
        submission: Uuid,
        lists: Vec<Hash>,
        turn: &ListsTurn,
    ) -> Result<Sides, ServiceError> {
        let mut sides = Vec::new();
        for commitment in lists {
            if let Some(record) = self.kernel.ledger.manifest(submission, commitment).await? {
                sides.push(
                    self.intake.read_manifest(submission, record.openings, turn.clone()).await?,
                );
            }
        }
        sides.sort_by_key(|side| std::cmp::Reverse(side.role().as_str()));
        Ok(Sides { lists: sides, _turn: turn.clone() })
    }

    async fn scan_told(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<Option<(ScanTold, FindingKinds)>, ServiceError> {
        let Some((said, is_current)) = about.last_scan() else { return Ok(None) };
        let (findings, kinds) = self.findings_of(submission, said).await?.unzip();
        Ok(Some((ScanTold { said: said.clone(), is_current, findings }, kinds.unwrap_or_default())))
    }

    /// What the report of a search holds; `None` if it cannot be shown.
    async fn findings_of(
        &self,
        submission: Uuid,
        said: &Scan,
    ) -> Result<Option<Findings>, ServiceError> {
        let file = match self.kernel.vault.open_file(submission, said.report_sha256.0, None).await {
            Ok(file) if file.size <= REPORT_SHOWN_MAX => file,
            Ok(_) | Err(VaultError::FileUnknown { .. }) => return Ok(None),
            Err(error) => return Err(error.into()),
        };
        let Some(turn) = self.report_reads.acquire().await else { return Ok(None) };
        let bytes = file.into_bytes().await.map_err(VaultError::from)?;
        let said = said.clone();
        let read = tokio::task::spawn_blocking(move || {
            // Kept to the end, also if nobody waits for it any more.
            let _turn = turn;
            findings(&bytes, &said)
        });
        read.await.map_err(|error| unreadable(&error))?.map(Some)
    }
}

/// Commitments of the lists that count now.
pub(crate) fn current_lists(about: &StatementsAbout) -> Vec<Hash> {
    let lists = about.newest().into_iter().filter_map(|(_, _, payload)| match payload {
        Payload::Manifest(said) => Some(said.body().commitment.0),
        _ => None,
    });
    lists.collect()
}

fn unreadable(error: &dyn std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "scan report", reason: error.to_string() }
}

/// What a report holds: first what is open, then the worst.
fn findings(report: &[u8], said: &Scan) -> Result<Findings, ServiceError> {
    let Report { findings, not_read } =
        serde_json::from_slice(report).map_err(|error| unreadable(&error))?;
    let is_open = |id: &str| said.unaccepted.iter().any(|open| open.as_str() == id);
    let kinds = findings.iter().map(|it| (it.id.clone(), it.rule.clone())).collect();
    let found = findings.into_iter().map(|finding| FoundInFile {
        is_open: is_open(&finding.id),
        id: finding.id,
        severity: Some(finding.severity),
        place: finding.location.in_file(),
        path: finding.location.path,
        excerpt: finding.excerpt,
        why: finding.why,
    });
    let left = not_read.into_iter().map(|left| FoundInFile {
        is_open: is_open(&left.id),
        id: left.id,
        severity: None,
        path: left.path,
        place: left.part.unwrap_or_default(),
        excerpt: String::new(),
        why: attestry_scrub::meaning(&left.reason),
    });
    let mut all: Vec<FoundInFile> = found.chain(left).collect();
    all.sort_by_key(|it| std::cmp::Reverse((it.is_open, it.severity)));
    Ok((all, kinds))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scan(unaccepted: &str) -> Scan {
        let name = "tests/fuzz/corpus/payload/scan.json";
        let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(name);
        let Payload::Scan(said) = Payload::parse(&std::fs::read(path).unwrap(), true).unwrap()
        else {
            panic!("no scan")
        };
        Scan { unaccepted: vec![unaccepted.parse().unwrap()], ..said.body().clone() }
    }

    #[test]
    fn what_is_open_comes_first_and_then_the_worst() {
        let finding = |id: &str, severity: &str| {
            serde_json::json!({
                "id": id, "rule": "r", "category": "secret", "severity": severity, "count": 1,
                "location": { "path": ["a.zip", "b.txt"], "channel": "visible", "line": 3 },
                "excerpt": "a••z", "why": "It opens doors.", "what": "Remove it.",
            })
        };
        let report = serde_json::json!({
            "schema": "s",
            "findings": [finding("1", "low"), finding("2", "critical"), finding("3", "high")],
            "notRead": [{ "id": "4", "path": ["c"], "kind": "pdf", "reason": "encrypted" }],
        });
        let (found, _) = findings(report.to_string().as_bytes(), &scan("4")).unwrap();
        let ids: Vec<&str> = found.iter().map(|it| it.id.as_str()).collect();
        assert_eq!(ids, ["4", "2", "3", "1"]);
        assert!(found[0].is_open && !found[1].is_open);
        assert_eq!((found[0].severity, found[0].why.as_str()), (None, "it is password-protected."));
        assert_eq!((found[1].place.as_str(), found[1].path.len()), ("line 3", 2));
        assert!(findings(b"{}", &scan("4")).is_err());
    }
}
