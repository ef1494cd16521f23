//! Submitting work in the browser: describe it, anonymize it, answer the questions, and sign. The service stores nothing before
//! the signature.
//!
//! All steps are one page, whose URL fragment selects a step. Its scripts are beside this file; `page.js` is the first.

mod copies;
mod draft;
mod fields;
pub(crate) mod messages;
pub(crate) mod module;
pub(crate) mod portal;
mod refusal;

use std::collections::BTreeMap;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{
    App, AppState,
    auth::Caller,
    routes::intake::{
        beforehand::{SEARCHED_BYTES_MAX, SEARCHED_FILES_MAX},
        submissions::submission_id,
    },
};
use attestry_platform::entropy::{OsEntropy, random_uuid};
use attestry_proof::{
    payload::{Payload, review::SendBackReason},
    record::EndClient,
};
use attestry_scrub::{Severity, report::Reason};
use attestry_service::{
    ServiceError,
    intake::{drafts::ABANDONED_AFTER_S, scan::THRESHOLD},
    kernel::authorize::{Action, Thing},
    registration::interview::{earlier::Before, recall::replies_of, replies::Replies},
};
use attestry_store::{identity::sessions::SessionMethod, ledger::KeyRecord};
use attestry_vault::{
    PACK_BYTES_MAX, PACKED_FILE_BYTES_MAX, PACKED_FILES_MAX, PART_BYTES_MAX, PARTS_MAX,
};
use axum::{
    Router,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
    routing::post,
};
use serde::Serialize;
use serde_json::{Value, json};
use uuid::Uuid;

use self::{fields::Fields, portal::Handed};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    intake::submission::erased_among,
    registration::sign,
};

const SEVERITIES: [Severity; 4] =
    [Severity::Low, Severity::Medium, Severity::High, Severity::Critical];
const HARMLESS: [Reason; 2] = [Reason::Empty, Reason::Link];
/// Most files of an earlier version that the page loads again.
const EARLIER_FILES_MAX: usize = 200;

#[derive(Template)]
#[template(path = "submit/page.html")]
struct SubmitPage<'a> {
    f: &'a Frame,
    /// The submission that is amended; `None` for new work.
    again: Option<Uuid>,
    /// Whether a portal prepared the work.
    is_prepared: bool,
    /// Whether the page can anonymize on the device, and whether it may on the service.
    has_module: bool,
    /// The earlier version's erased files.
    erased: String,
    allows_originals: bool,
    /// The provider of the second reader.
    reader: Option<String>,
    /// Where the contractor goes after signing, if the portal said.
    return_url: Option<String>,
    /// Why a reviewer sent it back.
    comments: Vec<SendBackReason>,
    /// What scripts start from, as JSON.
    start: String,
    messages: String,
    fields: Fields,
    signer: String,
    limits: Limits,
    thumbprint: String,
    receipt_key: String,
}

/// For a contractor who signed in without a key, and so could upload nothing.
#[derive(Template)]
#[template(path = "submit/key.html")]
struct KeyPage<'a> {
    f: &'a Frame,
}

/// The version that an amendment starts from.
#[derive(Serialize)]
struct Earlier {
    submission: Uuid,
    replies: Replies,
    /// Why findings were kept, by their IDs.
    reasons: BTreeMap<String, String>,
    /// Empty if there are too many.
    files: Vec<Value>,
    /// The position of its last attestation; `None` while some are missing.
    version: Option<u64>,
    /// The paths of listed files that have been erased.
    #[serde(skip)]
    erased: Vec<String>,
    #[serde(skip)]
    comments: Vec<SendBackReason>,
}

impl Earlier {
    fn of(submission: Uuid, before: Before) -> Self {
        let mut replies = replies_of(&before.said);
        replies.0.retain(|id, _| !id.starts_with("consent-"));
        let accepted = before.said.iter().flat_map(|said| match said {
            Payload::RedactionCheck(check) => check.body().accepted_findings.as_slice(),
            _ => &[],
        });
        let reasons = accepted.map(|it| (it.finding.to_string(), it.reason.to_string())).collect();
        let files = before.sides.iter().flat_map(|side| {
            side.files().iter().map(move |file| {
                json!({
                    "role": side.role(), "path": file.path, "size": file.size,
                    "type": file.media_type, "sha256": file.sha256.to_hex(),
                })
            })
        });
        let mut files: Vec<Value> = files.take(EARLIER_FILES_MAX + 1).collect();
        if files.len() > EARLIER_FILES_MAX {
            files.clear();
        }
        Self {
            submission,
            replies,
            reasons,
            files,
            version: None,
            erased: Vec::new(),
            comments: before.reasons,
        }
    }
}

/// The routes whose bodies may take long and are whole in memory.
pub(crate) fn patient() -> Router<AppState> {
    Router::new()
        .route("/submissions/new/copies", post(copies::copies))
        .route("/submissions/new/view", post(copies::view))
        .route("/submissions/new/check", post(copies::check))
        .route("/submissions/new/read", post(copies::read))
        .route("/submissions/new/statements", post(draft::draft))
}

/// Whether this key may submit work.
pub(crate) fn may_submit(app: &AppState, key: &KeyRecord) -> Result<(), ServiceError> {
    let new = Thing::OwnSubmission(random_uuid(&OsEntropy));
    app.service.authorize(Some(key), Action::Upload, new)
}

/// What fits into one request.
struct Limits {
    search: usize,
    searched_files: usize,
    pack: usize,
    packed_file: usize,
    packed_files: usize,
    part: u64,
    parts: u32,
    /// Seconds for which a browser keeps a draft. Uploaded files are kept as long.
    kept: i64,
}

impl Limits {
    const KNOWN: Self = Self {
        search: SEARCHED_BYTES_MAX,
        searched_files: SEARCHED_FILES_MAX,
        pack: PACK_BYTES_MAX,
        packed_file: PACKED_FILE_BYTES_MAX,
        packed_files: PACKED_FILES_MAX,
        part: PART_BYTES_MAX,
        parts: PARTS_MAX,
        kept: ABANDONED_AFTER_S,
    };
}

/// `GET /submissions/new`.
pub(crate) async fn page(State(app): App, f: Frame) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    may_submit(&app, &member.caller.key)?;
    show(&app, &f, &member.caller, None, None).await
}

/// `GET /submissions/{id}/amend`: the same page, starting from the submission's latest version.
pub(crate) async fn again(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let record = app.service.registration.amendable(&member.caller.key, id).await?;
    let mut earlier =
        Earlier::of(id, app.service.registration.said_before(&member.caller.key, id).await?);
    earlier.version =
        record.last_attested.filter(|_| record.attested.missing().next().is_none()).map(|it| it.0);
    if let Some((_, answer)) =
        app.service.intake.end_clients_for(&member.caller.key, id).await?.pop()
    {
        let choice = match answer {
            EndClient::None => "none",
            EndClient::Named(_) => "named",
            EndClient::Undisclosed => "undisclosed",
        };
        earlier.replies.set("end-client", [choice]);
        earlier.replies.set("end-client-name", answer.name());
    }
    let text = |file: &Value, name: &str| file[name].as_str().unwrap_or_default().to_owned();
    let erased =
        erased_among(&app, id, earlier.files.iter().map(|file| text(file, "sha256")).collect())
            .await?;
    let gone = earlier.files.extract_if(.., |file| erased.contains(&text(file, "sha256")));
    earlier.erased = gone.map(|file| text(&file, "path")).collect();
    show(&app, &f, &member.caller, Some(earlier), None).await
}

async fn show(
    app: &AppState,
    f: &Frame,
    caller: &Caller,
    earlier: Option<Earlier>,
    handed: Option<Handed>,
) -> Result<Response, Problem> {
    let session = caller.session.as_ref();
    if session.is_some_and(|session| session.method == SessionMethod::Oidc) {
        return Ok(f.show_as(StatusCode::FORBIDDEN, Kept::No, &KeyPage { f }));
    }
    let remembered = app.service.registration.remembered(&caller.key).await?;
    let signer = app.service.signer_name(&caller.key).await?;
    let interview = app.service.registration.interview(&caller.key)?;
    let blocking: Vec<Severity> = SEVERITIES.into_iter().filter(|it| *it >= THRESHOLD).collect();
    let module = app.service.browser_module().map(|it| module::locations(app, &it));
    let allows_originals = app.service.identity.allows_originals(&caller.key.program).await?;
    let reader = app.service.second_reader_provider();
    let requires_decisions = app.service.intake.requires_decisions(&caller.key.program).await?;
    let has_exclusions =
        !app.service.intake.exclusion_digests(&caller.key).await?.digests.is_empty();
    let start = json!({
        "hasExclusions": has_exclusions,
        "reader": reader, "requiresDecisions": requires_decisions,
        "requiresApproval": app.service.clearance.requires_approval(&caller.key.program).await?,
        "earlier": earlier, "remembered": remembered, "blocking": blocking, "harmless": HARMLESS,
        "handed": handed, "module": module, "signer": signer, "allowsOriginals": allows_originals,
        "hasModel": app.service.has_name_model(), "hasOcr": app.service.has_picture_reader(),
    });
    let thumbprint = caller.key.key.thumbprint().to_string();
    Ok(f.show_with_worker(&SubmitPage {
        f,
        again: earlier.as_ref().map(|it| it.submission),
        is_prepared: handed.is_some(),
        has_module: module.is_some(),
        allows_originals,
        reader,
        return_url: handed.and_then(|it| it.return_url),
        erased: earlier.as_ref().map(|it| it.erased.join(", ")).unwrap_or_default(),
        comments: earlier.map(|it| it.comments).unwrap_or_default(),
        start: start.to_string(),
        messages: messages::for_scripts(f),
        fields: Fields::new(f.language(), &interview, &remembered),
        signer: signer.unwrap_or_else(|| f.with("submit-key-holder", "value", &thumbprint)),
        limits: Limits::KNOWN,
        thumbprint,
        receipt_key: sign::receipt_key(app),
    }))
}
