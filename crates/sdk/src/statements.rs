//! Builds the statements of reviewers, officers and consumers from what the service reports.

use attestry_api::{
    intake::submissions::UNANSWERED_HEADER,
    legal::cases::{CaseDetails, CaseInfo, ListInfo},
    releases::agreements::AgreementInfo,
};
use attestry_client::{Client, failure::Failure};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    entropy::{OsEntropy, random_bytes},
};
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{
    hash::Hash,
    payload::{
        Attestation, Official, Payload,
        agreement::AgreementAccepted,
        case::{CaseApproval, CaseState, CaseStep, Concerned},
        consumer::ReleaseReceived,
        envelope::{Answer, ClauseAnswer, ClauseReference, Envelope},
        fields::{Digest, Salt, SubmissionId, Timestamp},
        key_event::MemberRole,
        review::{Review, ReviewVerdict, ReviewedFinding, SendBackReason},
        text::{Name, Passage},
        withdrawal::{Erasure, Scope, Withdrawal, WithdrawalReason},
    },
};
use attestry_verify::Report;
use uuid::Uuid;

use crate::{
    signing::{SigningOptions, tool},
    submit::newest_about,
};

/// Parses a payload field. The error names `option`.
pub fn parse_field<T: std::str::FromStr<Err: std::fmt::Display>>(
    option: &str,
    text: &str,
) -> Result<T, Failure> {
    text.parse().map_err(|error| Failure::usage(format!("{option} {text}: {error}")))
}

/// A reviewer's decision.
pub struct ReviewDecision {
    /// Reasons for sending the work back; empty to accept.
    pub reasons: Vec<SendBackReason>,
    /// Accepted findings.
    pub findings: Vec<ReviewedFinding>,
}

/// Drafts a review of the current attestations.
pub async fn draft_review(
    client: &Client,
    catalogue: &ClauseCatalogue,
    subject: Uuid,
    signing: &SigningOptions,
    verdict: ReviewDecision,
) -> Result<Payload, Failure> {
    let rests_on = newest_about(client, subject).await?.leaves();
    let accepted = verdict.reasons.is_empty();
    let envelope = signing.envelope(catalogue, "review", MemberRole::Reviewer)?;
    let body = Review {
        subject: SubmissionId(subject),
        verdict: if accepted { ReviewVerdict::Accepted } else { ReviewVerdict::SentBack },
        rests_on,
        redaction_countersigned: accepted,
        accepted_findings: verdict.findings,
        reasons: verdict.reasons,
    };
    let salt = Salt(random_bytes(&OsEntropy));
    Ok(Official::new(salt, envelope, body).map_err(Failure::usage)?.into())
}

/// Drafts a withdrawal, with the signer's details from an earlier attestation.
pub async fn draft_withdrawal(
    client: &Client,
    catalogue: &ClauseCatalogue,
    subject: Uuid,
    scope: Scope,
    (reason, erase): (WithdrawalReason, bool),
    note: Option<Passage>,
) -> Result<Payload, Failure> {
    let answer =
        client.get_signed_answer(&format!("/api/v1/submissions/{subject}/envelope")).await?;
    let unanswered = answer.headers().get(UNANSWERED_HEADER).and_then(|it| it.to_str().ok());
    let unanswered = unanswered.unwrap_or_default().to_owned();
    let earlier = answer.bytes().await.map_err(Failure::service)?;
    let earlier: Envelope = serde_json::from_slice(&earlier).map_err(Failure::service)?;
    let locale = earlier.clauses.locale.as_str();
    let text = catalogue.current("withdrawal", locale).ok_or_else(|| {
        Failure::service(format!("the service has no withdrawal clause text in {locale:?}"))
    })?;
    let name =
        |text: &str| Name::new(text).map_err(|error| Failure::service(format!("{text}: {error}")));
    let mut answers = Vec::new();
    for clause in text.clauses() {
        answers.push(ClauseAnswer { clause: name(clause)?, answer: Answer::Yes, text: None });
    }
    let stated_at = Timestamp::new(SystemClock.now())
        .ok_or_else(|| Failure::usage("the clock is outside the years 1 to 9999"))?;
    let envelope = Envelope {
        stated_at,
        clauses: ClauseReference {
            set: name(text.set())?,
            version: name(text.version())?,
            locale: name(text.locale())?,
            text_sha256: Digest(Hash(*text.sha256())),
        },
        answers,
        supersedes: None,
        tool: tool()?,
        ..earlier
    };
    let erasure = if erase { Erasure::Requested } else { Erasure::NotRequested };
    let body = Withdrawal { scope, reason, note, erasure };
    let salt = Salt(random_bytes(&OsEntropy));
    let payload = Payload::from(Attestation::new(salt, envelope, body).map_err(Failure::usage)?);
    payload.without_answers(&unanswered.split(' ').collect::<Vec<_>>()).map_err(Failure::usage)
}

/// An officer's input to a case step.
pub struct StepDecision<'a> {
    pub to: CaseState,
    pub reason: Name,
    /// Text that notified parties may read.
    pub statement: Option<Passage>,
    /// The new list of affected content; unchanged if empty.
    pub lines: Vec<String>,
    pub evidence: Vec<Digest>,
    pub ground: Option<&'a str>,
}

/// Drafts a step from the case's current state.
///
/// # Errors
/// A [`Failure`] if the service refuses the list, or does not show the case.
pub async fn next_step(
    client: &Client,
    case: Uuid,
    next: StepDecision<'_>,
) -> Result<CaseStep, Failure> {
    let StepDecision { to, reason, statement, lines, evidence, ground } = next;
    let shown = client.case(case).await?.case;
    if state_of(&shown)? == to {
        return Err(Failure::usage(format!(
            "the case already has the status {}, so nothing was changed; to correct its list, give it with the next step",
            to.as_str()
        )));
    }
    Ok(CaseStep {
        case: SubmissionId(case),
        after: digest(&shown.after)?,
        from: state_of(&shown)?,
        to,
        ground: parse_field("--ground", ground.unwrap_or(&shown.ground))?,
        reason,
        concerned: store_case_list(client, case, lines).await?,
        evidence,
        statement,
    })
}

/// Drafts the approval of a case's current decision.
///
/// # Errors
/// A [`Failure`] if no affected content has been identified.
pub fn case_approval(shown: &CaseDetails, note: Option<Passage>) -> Result<CaseApproval, Failure> {
    let list = shown.list.as_ref();
    let list = list.ok_or_else(|| {
        Failure::refused("no affected content has been identified for this case yet")
    })?;
    Ok(CaseApproval {
        case: SubmissionId(shown.case.id),
        approves: digest(&shown.case.after)?,
        concerned: concerned(list)?,
        note,
        officer_is_another_person: true,
    })
}

pub fn digest(hex: &str) -> Result<Digest, Failure> {
    let unusable = || Failure::service("the service's response about the case cannot be read");
    Hash::from_hex(hex).map(Digest).ok_or_else(unusable)
}

/// Drafts the acceptance of a data use agreement.
pub fn agreement_acceptance(agreement: &AgreementInfo) -> Result<AgreementAccepted, Failure> {
    Ok(AgreementAccepted {
        subject: SubmissionId(agreement.number),
        program: parse_field("the program", &agreement.program)?,
        version: agreement.version,
        text: Digest(Hash::of(agreement.text.as_bytes())),
    })
}

/// Drafts the receipt for a verified release.
pub fn release_receipt(report: &Report) -> Result<ReleaseReceived, Failure> {
    let [release] = &report.releases[..] else {
        let found = report.releases.len();
        return Err(Failure::usage(format!("found {found} releases; pass the folder of one")));
    };
    let (Some(id), Some(leaf)) = (&release.id, &release.leaf) else {
        return Err(Failure::usage("no release statement was found"));
    };
    if release.members_read == 0 {
        return Err(Failure::usage("none of its submissions remain"));
    }
    Ok(ReleaseReceived {
        release: parse_field("the release", id)?,
        stated: parse_field("the release", leaf)?,
        members: release.members_read,
        files: release.files,
        as_of: release.status.as_of,
        verifier: tool()?,
    })
}

/// The request path of an audit pack, without the purpose.
pub fn pack_path(subject: Uuid, natives: bool, reader: Option<&str>, at: Option<u64>) -> String {
    let mut path = format!("/api/v1/submissions/{subject}/pack?natives={natives}");
    if let Some(reader) = reader {
        path.push_str("&redact_for=");
        path.extend(reader.chars().filter(char::is_ascii_alphanumeric));
    }
    if let Some(size) = at {
        path.push_str(&format!("&at={size}"));
    }
    path
}

async fn store_case_list(
    client: &Client,
    case: Uuid,
    lines: Vec<String>,
) -> Result<Option<Concerned>, Failure> {
    if lines.is_empty() {
        return Ok(None);
    }
    concerned(&client.keep_case_list(case, lines).await?).map(Some)
}

fn concerned(list: &ListInfo) -> Result<Concerned, Failure> {
    Ok(Concerned { count: list.count, sha256: digest(&list.sha256)? })
}

fn state_of(case: &CaseInfo) -> Result<CaseState, Failure> {
    let unknown = || {
        Failure::service(format!(
            "the service returned the unknown state {:?}; upgrade this tool",
            case.state
        ))
    };
    CaseState::parse(&case.state).ok_or_else(unknown)
}
