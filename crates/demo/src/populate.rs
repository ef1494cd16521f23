//! Adds what a visitor needs to the finished demo: work in every state, and something to do for each role.

use std::path::Path;

use attestry_api::legal::cases::OpenCaseRequest;
use attestry_client::{Client, failure::Failure, write};
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_proof::{
    cose::Subject,
    payload::{
        Payload,
        case::CaseState,
        fields::SubmissionId,
        hold::{Hold, HoldScope},
        review::{ReviewTopic, SendBackCode, SendBackReason},
        withdrawal::{Scope, WithdrawalReason},
    },
};
use attestry_sdk::{
    Progress,
    download::download,
    signing::{SigningOptions, preview::catalogue, receipts::register},
    statements::{draft_withdrawal, parse_field, release_receipt},
    submit::{Submission, deliver},
};
use uuid::Uuid;

use super::{
    RunningService,
    members::SECOND_COUNSEL,
    packs::COUNSEL,
    release::{self, CONSUMER, KEEPER, PROGRAM},
    review::{REVIEWER, submit_review},
    scan::wait_for_scan,
    steps::client,
    takedown::CaseHandler,
    work::{Extra, Outcome, Portfolio},
};

struct Scenario<'a> {
    running: &'a RunningService,
    out_dir: &'a Path,
    /// Holds files and receipts that are not part of the demo's evidence.
    scratch: &'a Path,
}

pub async fn populate(running: &RunningService, out_dir: &Path) -> Result<(), Failure> {
    let scratch = tempfile::tempdir().map_err(Failure::usage)?;
    let scenario = Scenario { running, out_dir, scratch: scratch.path() };
    let portfolio = Portfolio::read()?;
    let mut submitted = Vec::new();
    for extra in &portfolio.extras {
        submitted.push((extra, scenario.submit(&portfolio, extra).await?));
    }
    for &(extra, id) in &submitted {
        scenario.advance(extra, id).await?;
    }
    let having = |outcome| submitted.iter().filter(move |(extra, _)| extra.outcome == outcome);

    let (admin, consumer) = (scenario.client(KEEPER).await?, scenario.client(CONSUMER).await?);
    let release = admin.create_release(PROGRAM, &release::request("1.1")).await?;
    let folder = out_dir.with_file_name(CONSUMER).join("release-1.1");
    let copy =
        download(&consumer, PROGRAM, &release.version, &folder, &Progress::default()).await?;
    SigningOptions::default().sign(&consumer, release_receipt(&copy.report)?).await?;
    for &(_, id) in having(Outcome::Recalled) {
        scenario.erase(id).await?;
    }
    admin.create_release(PROGRAM, &release::request("1.2")).await?;
    for &(_, id) in having(Outcome::Unreleased) {
        scenario.review(id, Vec::new()).await?;
    }
    scenario.open_case("trade-secret", include_str!("demand-letter.txt")).await?;
    Ok(())
}

impl Scenario<'_> {
    async fn client(&self, member: &str) -> Result<Client, Failure> {
        client(self.running, self.out_dir, member).await
    }

    async fn submit(&self, portfolio: &Portfolio, extra: &Extra) -> Result<Uuid, Failure> {
        let folder = self.scratch.join(&extra.file);
        let (request, deliverable) = (folder.join("request.txt"), folder.join(&extra.file));
        write(&request, extra.request.as_bytes())?;
        write(&deliverable, extra.content.as_bytes())?;
        let submission = Submission::new([request], [deliverable], folder.join("out"));
        let owner = self.client(&extra.work.contractor).await?;
        let mut signed = portfolio.sign(&owner, &extra.work, &submission).await?;
        if extra.outcome == Outcome::Incomplete {
            signed.statements.retain(|(_, payload)| !matches!(payload, Payload::NdaCheck(_)));
        }
        deliver(&owner, &signed, &Progress::default()).await?;
        Ok(signed.id)
    }

    /// Does what happens to a submission before the releases.
    async fn advance(&self, extra: &Extra, id: Uuid) -> Result<(), Failure> {
        let owner = self.client(&extra.work.contractor).await?;
        if extra.outcome != Outcome::Incomplete {
            wait_for_scan(&owner, id).await?;
        }
        match extra.outcome {
            Outcome::Incomplete | Outcome::Waiting | Outcome::Unreleased => Ok(()),
            Outcome::Accepted | Outcome::Recalled => self.review(id, Vec::new()).await,
            Outcome::SentBack => {
                let text = parse_field("reason", "The aisle map is missing. Please add it.")?;
                let (about, code) = (ReviewTopic::Files, SendBackCode::Missing);
                self.review(id, vec![SendBackReason { about, code, text }]).await
            }
            Outcome::Withdrawn => {
                let (texts, reason) =
                    (catalogue(&owner).await?, (WithdrawalReason::ChangedMind, false));
                let draft =
                    draft_withdrawal(&owner, &texts, id, Scope::Everything, reason, None).await?;
                register(&owner, Subject::Submission(id), &draft, self.scratch).await.map(drop)
            }
            Outcome::Held => {
                self.review(id, Vec::new()).await?;
                self.hold(id).await
            }
            Outcome::Quarantined => {
                let letter = "A door schedule in your collection describes my home and my disability. \
                              Please erase it.\n\nKarin Sundell";
                self.review(id, Vec::new()).await?;
                self.quarantine(id, letter).await.map(drop)
            }
        }
    }

    async fn review(&self, id: Uuid, reasons: Vec<SendBackReason>) -> Result<(), Failure> {
        let reviewer = self.client(REVIEWER).await?.for_purpose("review");
        submit_review(&reviewer, self.scratch, id, reasons).await
    }

    async fn hold(&self, id: Uuid) -> Result<(), Failure> {
        let hold = Hold {
            hold: SubmissionId(
                uuid::Builder::from_custom_bytes(random_bytes(&OsEntropy)).into_uuid(),
            ),
            program: parse_field("program", PROGRAM)?,
            scope: HoldScope::Submissions(vec![SubmissionId(id)]),
            matter: parse_field("matter", "Dunmarrow Homes v. Keel Groundworks")?,
            authority: parse_field(
                "authority",
                "Preservation letter from the plaintiff's counsel",
            )?,
            custodians: Vec::new(),
        };
        let counsel = self.client(COUNSEL).await?.for_purpose("legal");
        SigningOptions::default().sign(&counsel, hold).await.map(drop)
    }

    async fn open_case(&self, ground: &str, letter: &str) -> Result<CaseHandler<'_>, Failure> {
        let request = OpenCaseRequest {
            ground: ground.to_owned(),
            received: letter.to_owned(),
            means: Some("letter".to_owned()),
            arrived_on: None,
        };
        let case = self.client(COUNSEL).await?.open_case(&request).await?;
        let handler = CaseHandler { running: self.running, out_dir: self.out_dir, case };
        handler.wait_for_state(COUNSEL, CaseState::Acknowledged).await?;
        Ok(handler)
    }

    async fn quarantine(&self, id: Uuid, letter: &str) -> Result<CaseHandler<'_>, Failure> {
        let case = self.open_case("gdpr-erasure", letter).await?;
        case.step(COUNSEL, CaseState::Triaged, "content-identified", None, Some(id)).await?;
        case.step(COUNSEL, CaseState::Quarantined, "content-locked", None, None).await?;
        Ok(case)
    }

    /// Leaves the case waiting for the consumer's confirmation.
    async fn erase(&self, id: Uuid) -> Result<(), Failure> {
        let letter = "I am the night supervisor in a depot shift schedule that you hold. It mentions \
                      my surgery. Please erase it.\n\nEirik Solheim";
        let case = self.quarantine(id, letter).await?;
        let because = "The schedule discloses health data of an identifiable person.";
        case.step(COUNSEL, CaseState::Reviewing, "review-begun", None, None).await?;
        case.step(COUNSEL, CaseState::Upheld, "erasure-due", Some(because), None).await?;
        case.approve(SECOND_COUNSEL).await?;
        case.step(COUNSEL, CaseState::Remediating, "erasure-approved", None, None).await?;
        case.wait_for_state(COUNSEL, CaseState::Propagating).await
    }
}
