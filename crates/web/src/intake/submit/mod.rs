//! Handing in work in the browser: files are listed on the device, searched, asked about, and signed;
//! then they are sent. Nothing is kept here before that.
//!
//! The whole form is one page, of which the address shows a part. Its scripts are beside this file.

mod ask;
mod before;
mod draft;
mod refusal;
mod topics;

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
use attestry_proof::payload::{
    StatementKind, redaction_check::ChannelResult, review::SendBackReason,
};
use attestry_scrub::{Severity, report::Reason};
use attestry_service::{
    ServiceError,
    intake::{drafts::ABANDONED_AFTER_S, scan::THRESHOLD},
    kernel::authorize::{Action, Thing},
    registration::{
        envelopes,
        interview::{earlier, report::denies},
    },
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
use serde_json::json;
use uuid::Uuid;

use self::{
    ask::Asking,
    before::Before,
    draft::draft,
    topics::{Topic, topics},
};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    registration::sign::{self, Shown},
};

const SEVERITIES: [Severity; 4] =
    [Severity::Low, Severity::Medium, Severity::High, Severity::Critical];
const HARMLESS: [Reason; 2] = [Reason::Empty, Reason::Link];

#[derive(Template)]
#[template(path = "submit/page.html")]
struct SubmitPage<'a> {
    f: &'a Frame,
    /// The submission that is handed in again; `None` for new work.
    again: Option<Uuid>,
    /// Why a reviewer sent it back.
    reasons: &'a [SendBackReason],
    /// What was said before, for scripts.
    before: String,
    /// Both sides of a submission, with what belongs there.
    sides: [(&'static str, String); 2],
    topics: Vec<Topic>,
    limits: Limits,
    /// How severe a finding is that needs a reason to stay, in the words of a report.
    severities: String,
    /// Why something was not read that needs none.
    harmless: String,
    /// What says of a hidden place that nothing is in it.
    denials: String,
    thumbprint: String,
    receipt_key: String,
    /// None yet: the page puts them together.
    statements: Vec<Shown>,
    blank: Shown,
    next: &'a str,
}

/// For whoever signed in without a key, and could send nothing in the end.
#[derive(Template)]
#[template(path = "submit/key.html")]
struct KeyPage<'a> {
    f: &'a Frame,
}

/// The route whose body may take long and is whole in memory.
pub(crate) fn patient() -> Router<AppState> {
    Router::new().route("/submissions/new/statements", post(draft))
}

/// Whether somebody may hand in work.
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
    /// Seconds for which a browser keeps answers. What was sent is kept as long.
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
    Ok(show(&app, &f, &member.caller, None))
}

/// `GET /submissions/{id}/amend`: the same for work that was handed in before, with what was said then.
pub(crate) async fn again(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let said = app.service.said_before(&member.caller.key, id).await?;
    Ok(show(&app, &f, &member.caller, Some((id, &said))))
}

fn show(
    app: &AppState,
    f: &Frame,
    caller: &Caller,
    again: Option<(Uuid, &earlier::Before)>,
) -> Response {
    let session = caller.session.as_ref();
    if session.is_some_and(|session| session.method == SessionMethod::Oidc) {
        return f.show_as(StatusCode::FORBIDDEN, Kept::No, &KeyPage { f });
    }
    let policies = app.service.policies();
    let say = |id: &str| f.say(id);
    let asking = Asking { language: f.language(), say: &say };
    let text =
        |kind: StatementKind| envelopes::text(policies.clauses(), kind.as_str(), sign::LOCALE).ok();
    let topics = topics(&asking, text);
    let before = again
        .map(|(id, said)| Before::of(id, said, &topics, policies.clauses()))
        .unwrap_or_default();
    f.show_with_worker(&SubmitPage {
        f,
        again: again.map(|(id, _)| id),
        reasons: again.map_or(&[][..], |(_, said)| &said.reasons),
        before: json!(before).to_string(),
        sides: [
            ("request", f.say("submit-request-hint")),
            ("deliverable", f.say("submit-deliverable-hint")),
        ],
        topics,
        limits: Limits::KNOWN,
        severities: words(SEVERITIES.into_iter().filter(|severity| *severity >= THRESHOLD)),
        harmless: words(HARMLESS),
        denials: words(ChannelResult::ALL.iter().filter(|result| denies(**result))),
        thumbprint: caller.key.key.thumbprint().to_string(),
        receipt_key: sign::receipt_key(app),
        statements: Vec::new(),
        blank: Shown::blank(),
        next: "/submissions",
    })
}

/// Words of closed sets, as reports write them.
fn words(set: impl IntoIterator<Item = impl Serialize>) -> String {
    let written = set.into_iter().filter_map(|word| serde_json::to_value(word).ok());
    let words: Vec<String> = written.filter_map(|it| it.as_str().map(str::to_owned)).collect();
    words.join(" ")
}

/// The clause texts that come with the program.
#[cfg(test)]
fn catalogue() -> attestry_policy::clauses::ClauseCatalogue {
    let files = crate::tests::policies();
    let files: Vec<_> = files.iter().map(|(path, bytes)| (path.as_str(), &bytes[..])).collect();
    attestry_policy::clauses::ClauseCatalogue::parse(&files).unwrap()
}

/// Every message that the questions are put together from.
#[cfg(test)]
pub(crate) fn messages() -> std::collections::BTreeSet<String> {
    use std::cell::RefCell;

    use crate::words::Language;

    let catalogue = catalogue();
    let said = RefCell::new(std::collections::BTreeSet::new());
    let say = |id: &str| {
        said.borrow_mut().insert(id.to_owned());
        String::new()
    };
    let asking = Asking { language: Language::English, say: &say };
    topics(&asking, |kind| catalogue.current(kind.as_str(), sign::LOCALE));
    said.into_inner()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde_json::Value;

    use super::*;
    use crate::words::Language;

    #[test]
    fn what_is_in_the_way_is_named_as_reports_do() {
        assert_eq!(words(SEVERITIES), "low medium high critical");
        assert_eq!(words(HARMLESS), "empty link");
        assert!(HARMLESS.iter().all(|reason| !reason.hides_something()));
    }

    #[test]
    fn earlier_answers_stand_in_their_fields_and_nobody_agrees_by_them() {
        let answers = include_str!("../../../../../docs/samples/answers.example.toml");
        let answers: Value = toml::from_str(answers).unwrap();
        let (catalogue, say) = (catalogue(), |_: &str| String::new());
        let asking = Asking { language: Language::English, say: &say };
        let topics = topics(&asking, |kind| catalogue.current(kind.as_str(), sign::LOCALE));
        let asked = topics.iter().flat_map(|topic| topic.asked.iter().chain(&topic.clauses));
        let fields: BTreeMap<_, _> = asked.flat_map(|asked| asked.filled(&answers)).collect();
        let field = |name: &str| fields.get(&format!("answers/{name}")).map(String::as_str);
        for (name, text) in [
            ("own-work/role", "Financial analyst"),
            ("own-work/ownership/owner", "signer"),
            ("nda-check/done_for/0", "self-employed"),
            ("nda-check/agreements/contractor", "reviewed"),
            ("nda-check/agreements/contractor/reviewed/dated", "2024-11-04"),
            ("redaction-check/removed/1/places", "3"),
            ("effort/minutes", "6.5"),
            ("effort/occupation/code", "13-2051.00"),
            ("clauses/effort/time-honest", "yes"),
            ("clauses/redaction-check/hidden-channels", "exception"),
        ] {
            assert_eq!(field(name), Some(text), "{name}");
        }
        let differs = field("clauses/redaction-check/hidden-channels/text").unwrap();
        assert!(differs.contains("no repository"), "{differs}");
        for decided in [
            "own-work/consent/training",
            "clauses/own-work/consent-training",
            "electronic-signature/ueta_intent",
        ] {
            assert_eq!(field(decided), None, "{decided}");
        }
    }
}
