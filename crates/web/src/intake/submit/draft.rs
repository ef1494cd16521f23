//! The statements that a form gives, and the summary of them that the contractor checks. Drafting stores nothing.

use std::collections::{BTreeMap, BTreeSet};

use attestry_api::problem::Problem;
use attestry_http::{
    App, AppState,
    auth::{Caller, read_body, require_digest},
};
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_proof::{
    hash::Hash,
    manifest::Manifest,
    payload::{
        Payload,
        envelope::{ManifestCommitment, Tool},
        fields::{SubmissionId, Timestamp},
        redaction_check::{Originals, RedactionCategory},
        text::Passage,
    },
};
use attestry_service::{
    ServiceError,
    intake::{common::is_common, removals::Removals},
    kernel::policies::Policies,
    registration::interview::{
        Context,
        declare::{ScanFacts, with_originals},
        earlier::Newest,
        questions::Interview,
        recall::replies_of,
        replies::{Checked, Replies},
        report::SearchReport,
    },
};
use axum::{
    Json,
    body::Body,
    extract::State,
    http::header,
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use serde_json::json;
use uuid::Uuid;

use super::{
    fields::step_of,
    may_submit,
    refusal::{Fault, refuse_answers, refuse_banned, refuse_form},
};
use crate::{frame::Frame, intake::wording::Wording, registration::sign};

/// Most bytes of a draft: lists of a hundred thousand files, and a report on them.
const DRAFT_BYTES_MAX: usize = 64 << 20;

/// What statements are made of.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Draft {
    submission: SubmissionId,
    /// The file lists of the task request and the deliverable, as they will be stored.
    openings: [String; 2],
    /// The scan report, as it will be stored.
    report: String,
    /// Why findings are kept, by their IDs.
    reasons: BTreeMap<String, Passage>,
    removals: Removals,
    replies: Replies,
    /// Whether the page uploaded an original file; absent if it does not know.
    originals: Option<Originals>,
}

/// `POST /submissions/new/statements`.
pub(super) async fn draft(
    State(app): App,
    f: Frame,
    caller: Caller,
    body: Body,
) -> Result<Response, Problem> {
    may_submit(&app, &caller.key)?;
    let bytes = read_body(body, DRAFT_BYTES_MAX).await?;
    require_digest(caller.body, &bytes)?;
    let draft = Json::<Draft>::from_bytes(&bytes);
    drop(bytes);
    let draft = match draft {
        Ok(Json(draft)) => draft,
        Err(error) => return Ok(refuse_form(&f, &error.body_text())),
    };
    let submission = draft.submission.0;
    let newest = app.service.registration.newest_about(&caller.key, submission).await?;
    let interview = app.service.registration.interview(&caller.key)?;
    let checked = match interview.check(&draft.replies) {
        Ok(checked) => checked,
        Err(faults) => return Ok(refuse_answers(&f, &interview, &faults)),
    };
    let lists = draft.openings.clone();
    let (now, tool, policies) = (sign::now(&app)?, sign::tool()?, app.service.policies());
    let made = tokio::task::spawn_blocking(move || {
        let payloads = draft.statements((&interview, &checked), &policies, (now, &tool), &newest);
        payloads.map(|payloads| (payloads, interview, policies))
    });
    let (payloads, interview, policies) = match made.await {
        Ok(Ok(made)) => made,
        Ok(Err(fault)) => return Ok(fault.refuse(&f)),
        Err(error) => return Err(Problem::invalid_payload(error)),
    };
    let format = app.service.format_version().await?;
    let payloads = Vec::from_iter(payloads.into_iter().map(|payload| format.fit(payload)));
    if let Some((path, sha256)) = first_banned(&app, submission, lists).await? {
        return Ok(refuse_banned(&f, &path, sha256));
    }
    let mut statements = sign::shown(&f, &payloads, &policies)?;
    let program = app.service.ledger().people().program(&caller.key.program).await;
    if let Some(program) = program.map_err(ServiceError::from)? {
        for (shown, payload) in statements.iter_mut().zip(&payloads) {
            shown.warnings = sign::warnings(&f, payload, &program.clearance_policy);
        }
    }
    let answer = json!({ "statements": statements, "rows": rows(&f, &interview, &payloads) });
    Ok(([(header::CACHE_CONTROL, "private, no-store")], Json(answer)).into_response())
}

/// The step, label and value of each row of the summary. They are read back from the payloads, so they show what is signed.
fn rows(
    f: &Frame,
    interview: &Interview,
    payloads: &[Payload],
) -> Vec<(&'static str, String, String)> {
    let answers = Wording::new(f.language(), interview).rows(&replies_of(payloads));
    let mut rows: Vec<_> =
        answers.into_iter().map(|row| (step_of(row.section), row.label, row.value)).collect();
    for payload in payloads {
        let Payload::RedactionCheck(check) = payload else { continue };
        let check = check.body();
        // Hidden content counts glyphs and markup, which would dwarf the values.
        let values = check.removed.iter().filter(|it| it.category != RedactionCategory::Metadata);
        let places: u64 = values.map(|it| u64::from(it.places)).sum();
        rows.push(("anonymize", f.say("submit-removed"), places.to_string()));
        if let Some(originals) = payload.originals() {
            let value = match originals {
                Originals::Uploaded => "summary-originals-uploaded",
                Originals::NotUploaded => "summary-originals-not-uploaded",
            };
            rows.push(("anonymize", f.say("summary-originals"), f.say(value)));
        }
        let reasons: BTreeSet<&str> =
            check.accepted_findings.iter().map(|it| it.reason.as_str()).collect();
        if !reasons.is_empty() {
            rows.push(("anonymize", f.say("submit-reasons"), Vec::from_iter(reasons).join("\n")));
        }
    }
    rows
}

/// Path and SHA-256 of a listed file that was erased in a takedown.
async fn first_banned(
    app: &AppState,
    submission: Uuid,
    lists: [String; 2],
) -> Result<Option<(String, Hash)>, Problem> {
    for list in lists {
        let parsed = tokio::task::spawn_blocking(move || Manifest::parse_openings(list.as_bytes()));
        // Statements were made of it, so it is well formed.
        let Ok(Ok(list)) = parsed.await else { continue };
        let files: Vec<_> =
            list.files().iter().map(|it| (it.sha256, is_common(&it.path))).collect();
        let banned = app.service.intake.banned_from(submission, &files).await?;
        if let Some(file) = list.files().iter().find(|file| banned.contains(&file.sha256)) {
            return Ok(Some((file.path.clone(), file.sha256)));
        }
    }
    Ok(None)
}

impl Draft {
    fn statements(
        self,
        (interview, checked): (&Interview, &Checked),
        policies: &Policies,
        (now, tool): (Timestamp, &Tool),
        newest: &Newest,
    ) -> Result<Vec<Payload>, Fault> {
        let [request, work] = &self.openings;
        let sides = [
            &Manifest::parse_openings(request.as_bytes())?,
            &Manifest::parse_openings(work.as_bytes())?,
        ];
        let report = SearchReport::parse(self.report.as_bytes())?;
        report.require_files(&sides)?;
        let context = Context {
            subject: self.submission.0,
            manifests: &sides.map(ManifestCommitment::of),
            catalogue: policies.clauses(),
            scan: &report.scan(),
            accepted: &report.accepted(&self.reasons)?,
            now,
            tool,
            earlier: &|kind, side| newest.of(kind, side),
        };
        let channels = report.channels(&Vec::from_iter(self.removals.cleaned));
        let facts = ScanFacts { removed: self.removals.removed, channels };
        let payloads = interview
            .statements((checked, &facts), &context, &sides, || random_bytes(&OsEntropy))?;
        Ok(with_originals(payloads, newest.next_originals(self.originals))?)
    }
}
