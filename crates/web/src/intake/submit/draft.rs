//! The statements that come of a form: made here, read and signed in the browser. Making them changes
//! nothing and keeps nothing.

use std::collections::BTreeMap;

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
        text::Passage,
    },
};
use attestry_service::{
    intake::common::is_common,
    kernel::policies::Policies,
    registration::interview::{
        Answers, AnswersError, Context, earlier::Newest, report::SearchReport,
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
use uuid::Uuid;

use super::{
    may_submit,
    refusal::{Fault, refuse_banned, refuse_form},
};
use crate::{frame::Frame, registration::sign};

/// Most bytes of what statements are made of: lists of a hundred thousand files, and a report of them.
const DRAFT_BYTES_MAX: usize = 64 << 20;

/// What statements are made of.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Draft {
    submission: SubmissionId,
    /// The lists of what was asked for and of the work, as they will be stored.
    openings: [String; 2],
    /// The report of the search, as it will be stored.
    report: String,
    /// Why findings are left in place, by their ids.
    reasons: BTreeMap<String, Passage>,
    answers: Answers,
}

/// `POST /submissions/new/statements`: what is to be read and signed.
pub(crate) async fn draft(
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
    let newest = app.service.newest_about(&caller.key, submission).await?;
    let lists = draft.openings.clone();
    let (now, tool, policies) = (sign::now(&app)?, sign::tool()?, app.service.policies());
    let made = tokio::task::spawn_blocking(move || {
        let payloads = draft.statements(&policies, (now, &tool), &newest);
        payloads.map(|payloads| (payloads, policies))
    });
    let (payloads, policies) = match made.await {
        Ok(Ok(made)) => made,
        Ok(Err(fault)) => return Ok(fault.refuse(&f)),
        Err(error) => return Err(Problem::malformed(error.to_string())),
    };
    if let Some((path, sha256)) = first_banned(&app, submission, lists).await? {
        return Ok(refuse_banned(&f, &path, sha256));
    }
    let shown = sign::shown(&f, &payloads, &policies)?;
    Ok(([(header::CACHE_CONTROL, "private, no-store")], Json(shown)).into_response())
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
        let banned = app.service.banned_from(submission, &files).await?;
        if let Some(file) = list.files().iter().find(|file| banned.contains(&file.sha256)) {
            return Ok(Some((file.path.clone(), file.sha256)));
        }
    }
    Ok(None)
}

impl Draft {
    fn statements(
        &self,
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
        report.require_truth(self.answers.hidden_channels())?;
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
        let payloads = self.answers.statements(&context, &sides, || random_bytes(&OsEntropy))?;
        // What the log would refuse once others are in it is refused now.
        for payload in &payloads {
            let kind = payload.kind();
            Payload::parse(&payload.to_bytes(), true)
                .map_err(|error| AnswersError::Payload { kind, error })?;
        }
        Ok(payloads)
    }
}
