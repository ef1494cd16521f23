//! One deletion request: what to delete and how, and the form that becomes the signed confirmation.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::{
    hash::Hash,
    payload::{
        consumer::{Leftover, PurgeConfirmed, Remains, Removed},
        fields::{Digest, SubmissionId, Timestamp},
    },
};
use attestry_service::legal::cases::deletions::DeletionRequest;
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};

use super::{
    removal::Row,
    used::{day_of, used_at},
};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    legal::office::official,
    registration::sign,
    typed::Typed,
};

/// Field, label and hint of each question.
const QUESTIONS: [(&str, &str, &str); 3] = [
    ("copies", "deletion-copies", "deletion-copies-hint"),
    ("backups", "deletion-backups", "deletion-backups-hint"),
    ("derived", "deletion-derived", "deletion-derived-hint"),
];
/// Value and label of each answer.
const ANSWERS: [(&str, &str); 3] =
    [("none", "deletion-none"), ("gone", "deletion-gone"), ("remains", "deletion-remains")];

/// A field, and the message that says how to correct it.
type Fault = (&'static str, &'static str);

#[derive(Template)]
#[template(path = "deletion.html")]
struct DeletionPage<'a> {
    f: &'a Frame,
    url: &'a str,
    row: Row,
    submissions: &'a [uuid::Uuid],
    /// Digest of the listed submissions.
    shown: Hash,
    /// Whether the copy may have content that must be preserved, so that it cannot be deleted whole.
    must_preserve: bool,
    today: String,
    typed: &'a Typed,
    fault: Option<Fault>,
}

impl DeletionPage<'_> {
    fn fault_at(&self, field: &str) -> String {
        let fault = self.fault.filter(|(name, _)| *name == field);
        fault.map(|(_, message)| self.f.say(message)).unwrap_or_default()
    }

    fn detail(&self, field: &str, part: &str) -> &str {
        self.typed.get(&format!("{field}-{part}"))
    }
}

/// `GET /removals/{case}/{version}`.
pub(super) async fn form(
    State(app): App,
    f: Frame,
    Path((case, version)): Path<(String, String)>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    match open_request(&app, key, &case, &version).await? {
        Some(request) => ask(&app, &f, key, &request, &Typed::default(), None).await,
        None => Ok(to_list()),
    }
}

/// `POST /removals/{case}/{version}`: the confirmation to sign.
pub(super) async fn draft(
    State(app): App,
    f: Frame,
    Path((case, version)): Path<(String, String)>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (key, typed) = (&member.caller.key, Typed::new(pairs));
    let Some(request) = open_request(&app, key, &case, &version).await? else {
        return Ok(to_list());
    };
    let release = &request.record.release;
    let created = app
        .service
        .releases
        .release(key, &release.program, &release.version)
        .await?
        .said
        .created_at;
    match read(&typed, &request, sign::now(&app)?) {
        Ok(body) if day_of(body.purged_at) < day_of(created) => {
            ask(&app, &f, key, &request, &typed, Some(("day", "deletion-too-early"))).await
        }
        Ok(body) => {
            let mut warnings =
                Vec::from_iter(body.remaining().next().map(|_| f.say("deletion-stays-open")));
            if body.derived == Leftover::None && was_used(&app, key, &request).await? {
                warnings.push(f.say("deletion-was-used"));
            }
            let warning = (!warnings.is_empty()).then(|| warnings.join(" "));
            let payload = official(&app, key, body).await?;
            sign::ask_with_warning(&app, &f, &[payload], ("/removals", f.path()), warning).await
        }
        Err(fault) => ask(&app, &f, key, &request, &typed, Some(fault)).await,
    }
}

/// Whether the recipient has recorded a use of a submission that is to be deleted.
async fn was_used(
    app: &AppState,
    key: &KeyRecord,
    request: &DeletionRequest,
) -> Result<bool, Problem> {
    let uses = app.service.releases.uses_of_release(key, &request.record.release).await?;
    Ok(uses.iter().filter(|it| it.by == request.record.recipient).any(|it| {
        let named = it.said.members.named();
        named.is_empty() || named.iter().any(|id| request.submissions.contains(&id.0))
    }))
}

fn to_list() -> Response {
    Redirect::to("/removals?closed=true").into_response()
}

async fn open_request(
    app: &AppState,
    key: &KeyRecord,
    case: &str,
    version: &str,
) -> Result<Option<DeletionRequest>, Problem> {
    let requests = app.service.legal.deletion_requests(key).await?;
    Ok(requests.into_iter().find(|DeletionRequest { record, .. }| {
        record.confirmed.is_none()
            && record.case.to_string() == case
            && record.release.version == version
    }))
}

async fn ask(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    request: &DeletionRequest,
    typed: &Typed,
    fault: Option<Fault>,
) -> Result<Response, Problem> {
    let release = &request.record.release;
    let release = app.service.releases.release(key, &release.program, &release.version).await?;
    let suspended = app.service.releases.release_availability(&release).await?.suspended;
    let page = DeletionPage {
        f,
        url: &app.base_url,
        row: Row::named(app, f, request).await?,
        shown: digest(request),
        submissions: &request.submissions,
        must_preserve: request.is_custodian || suspended > 0,
        today: day_of(sign::now(app)?),
        typed,
        fault,
    };
    let status = if fault.is_some() { StatusCode::UNPROCESSABLE_ENTITY } else { StatusCode::OK };
    Ok(f.show_as(status, Kept::No, &page))
}

fn digest(request: &DeletionRequest) -> Hash {
    Hash::of(&Vec::from_iter(request.submissions.iter().flat_map(|id| *id.as_bytes())))
}

fn read(typed: &Typed, request: &DeletionRequest, now: Timestamp) -> Result<PurgeConfirmed, Fault> {
    if !typed.is("shown", &digest(request).to_hex()) {
        return Err(("listed", "deletion-changed"));
    }
    let DeletionRequest { record, submissions, .. } = request;
    Ok(PurgeConfirmed {
        release: SubmissionId(record.release.id),
        stated: Digest(record.release.leaf),
        case: Some(SubmissionId(record.case)),
        removed: Removed::Submissions(submissions.iter().copied().map(SubmissionId).collect()),
        copies: leftover(typed, "copies")?,
        backups: leftover(typed, "backups")?,
        derived: leftover(typed, "derived")?,
        purged_at: used_at(typed.get("day"), now).ok_or(("day", "use-day-unclear"))?,
    })
}

fn leftover(typed: &Typed, field: &'static str) -> Result<Leftover, Fault> {
    let detail = |part: &str| typed.filled(&format!("{field}-{part}"));
    let incomplete = (field, "deletion-describe");
    match typed.get(field) {
        "none" => Ok(Leftover::None),
        "gone" => Ok(Leftover::Gone),
        "remains" => Ok(Leftover::Remains(Remains {
            what: detail("what").and_then(|text| text.parse().ok()).ok_or(incomplete)?,
            why: detail("why").and_then(|text| text.parse().ok()).ok_or(incomplete)?,
            until: detail("until")
                .map(str::parse)
                .transpose()
                .map_err(|_| (field, "deletion-date"))?,
        })),
        _ => Err((field, "deletion-choose")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_answer_is_assumed() {
        let read = |pairs: &[(&str, &str)]| {
            let pairs = pairs.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
            leftover(&Typed::new(pairs.collect()), "copies").map_err(|(_, message)| message)
        };
        assert_eq!(read(&[("backups", "none")]), Err("deletion-choose"));
        let remains = [
            ("copies", "remains"),
            ("copies-what", "A tape"),
            ("copies-why", "Off site"),
            ("copies-until", "soon"),
        ];
        assert_eq!(read(&remains[..2]), Err("deletion-describe"));
        assert_eq!(read(&remains[..3]).unwrap().to_string(), "some remain: A tape. Why: Off site");
        assert_eq!(read(&remains), Err("deletion-date"));
    }
}
