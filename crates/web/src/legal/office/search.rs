//! Finding submissions by what is sealed. Whoever looks says nothing but what they look for: the purpose
//! follows from where they come from, and stands in the record of everything that is found.

use askama::Template;
use attestry_api::{
    legal::searches::{ContentSearchRequest, SearchRequest},
    problem::Problem,
};
use attestry_http::{App, AppState, auth::Caller, purpose::session_method, session::acts};
use attestry_policy::words::State as Standing;
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{access::AccessPurpose, fields::KeyId},
};
use attestry_service::{
    identity::{directory::Filter, enroll::OPERATIONS},
    intake::sketch::Sketch,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
    },
    legal::search::{ContentSearched, Found, LookedFor, Snippet, findable_states},
};
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{
        DefaultBodyLimit, FromRequest as _, Multipart, Query, Request, State,
        multipart::MultipartError,
    },
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;
use uuid::Uuid;

use super::{matter_id, step::names_concerned};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    titles::SubmissionNames,
    typed::{Typed, mend},
};

/// Members that an error suggests.
const SUGGESTED: usize = 10;
/// The form with an example: 32 MiB, and room for its other fields.
const EXAMPLE_FORM_BYTES_MAX: usize = 33 << 20;

#[derive(Template)]
#[template(path = "search.html")]
struct SearchPage<'a> {
    f: &'a Frame,
    typed: &'a Typed,
    case: Option<Uuid>,
    /// Whether the reader looks into every program, or names one.
    is_for_any: bool,
    states: Vec<Standing>,
    found: Option<Results>,
    /// Steps of the case that can name what was found.
    steps: Vec<&'static str>,
    /// What was chosen for such a step on earlier pages, or named by its number.
    ticked: Vec<Uuid>,
    names: SubmissionNames,
    trouble: Option<Problem>,
}

impl<'a> SearchPage<'a> {
    fn new(f: &'a Frame, typed: &'a Typed, case: Option<Uuid>) -> Self {
        let chosen = if typed.is("all", "yes") { "listed" } else { "concerned" };
        Self {
            f,
            typed,
            case,
            is_for_any: f.member().is_some_and(|it| it.caller.key.program == OPERATIONS),
            states: findable_states().collect(),
            found: None,
            steps: Vec::new(),
            ticked: typed.all(chosen).filter_map(|id| id.parse().ok()).collect(),
            names: SubmissionNames::default(),
            trouble: None,
        }
    }

    async fn load_names(&mut self, app: &AppState) -> Result<(), Problem> {
        let mut ids = self.ticked.clone();
        ids.extend(self.found.iter().flat_map(|found| &found.rows).map(|row| row.id));
        ids.extend(self.found.iter().flat_map(|found| &found.unreadable).map(|it| it.id));
        ids.sort_unstable();
        ids.dedup();
        self.names = SubmissionNames::load(app, self.f, &ids).await?;
        Ok(())
    }

    fn name(&self, id: &Uuid) -> String {
        self.names.of(*id)
    }

    /// What can be selected for a step or a hold, and whether it is.
    fn choices(&self) -> Vec<(Uuid, bool)> {
        let found = self.found.iter().flat_map(|found| &found.rows).map(|row| row.id);
        let found = found.filter(|id| !self.ticked.contains(id)).map(|id| (id, false));
        let all = self.ticked.iter().map(|id| (*id, true)).chain(found);
        all.filter(|_| self.case.is_some() || !self.is_for_any).collect()
    }

    /// Whether the example has too little text for more than exact copies to be found.
    fn is_exact_only(&self) -> bool {
        self.typed.filled("example_name").is_some() && self.typed.filled("example").is_none()
    }

    /// Where the search goes on.
    fn further(&self) -> Option<&str> {
        self.found.as_ref()?.next.as_deref()
    }
}

/// What a search came to.
struct Results {
    rows: Vec<Row>,
    /// The one program that was searched.
    program: Option<String>,
    unread: u64,
    /// The newest of the submissions that `unread` counts.
    unreadable: Vec<Unreadable>,
    unsearched: u64,
    next: Option<String>,
}

struct Row {
    id: Uuid,
    program: String,
    state: &'static str,
    snippet: Option<Snippet>,
}

struct Unreadable {
    id: Uuid,
    files: u32,
}

/// The case in which somebody looks for something.
#[derive(Deserialize)]
pub(crate) struct In {
    case: Option<Uuid>,
}

/// `GET /search`.
pub(crate) async fn form(
    State(app): App,
    f: Frame,
    Query(within): Query<In>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::HandleCases, Thing::Program(&key.program))?;
    Ok(f.show(&SearchPage::new(&f, &Typed::default(), within.case)))
}

/// `POST /search`. It is logged with everything that is found, so it takes more than an address.
pub(crate) async fn find(
    State(app): App,
    f: Frame,
    headers: HeaderMap,
    request: Request,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let kind = headers.get(header::CONTENT_TYPE).and_then(|kind| kind.to_str().ok());
    let (mut pairs, mut upload) = (Vec::new(), None);
    if kind.is_some_and(|kind| kind.starts_with("multipart/form-data")) {
        let key = &member.caller.key;
        app.service.authorize(Some(key), Action::HandleCases, Thing::Program(&key.program))?;
        upload = Some(receive(request, &mut pairs).await);
    } else {
        match Form::<Vec<(String, String)>>::from_request(request, &()).await {
            Ok(Form(sent)) => pairs = sent,
            Err(rejection) => return Ok(rejection.into_response()),
        }
    }
    let typed = Typed::new(pairs.clone());
    let caller = acts(&app, &headers, typed.get("csrf_token")).await?;
    let Some(caller) = caller else { return Ok(to_sign_in(&f)) };
    let typed = match upload {
        None => typed,
        Some(Ok((name, bytes))) => {
            pairs.extend(example_fields(&app, name, bytes).await?);
            Typed::new(pairs)
        }
        Some(Err(problem)) => {
            let case = typed.filled("case").map(matter_id).transpose()?;
            let status = problem.status();
            let page = SearchPage { trouble: Some(problem), ..SearchPage::new(&f, &typed, case) };
            return Ok(f.show_as(status, Kept::No, &page));
        }
    };
    let case = typed.filled("case").map(matter_id).transpose()?;
    let mut page = SearchPage::new(&f, &typed, case);
    if typed.is("to", "hold") {
        let named: Vec<String> = page.ticked.iter().map(Uuid::to_string).collect();
        let hold = format!("/holds/new?submissions={}", named.join("%0A"));
        return Ok(Redirect::to(&hold).into_response());
    }
    if let Some(case) = case {
        let actions = app.service.case_actions(&caller.key, case).await?.into_iter();
        page.steps = actions.filter(names_concerned).map(|it| it.step.to.as_str()).collect();
        if let Some(to) = page.steps.iter().find(|to| typed.is("to", to)) {
            let named: Vec<String> =
                page.ticked.iter().map(|id| format!("concerned={id}")).collect();
            let step = format!("/cases/{case}/steps/{to}?{}", named.join("&"));
            return Ok(Redirect::to(&step).into_response());
        }
    }
    // Whoever has the number needs no search.
    if let Some(id) = typed.filled("words").and_then(|words| words.parse::<Uuid>().ok()) {
        if page.steps.is_empty() {
            return Ok(Redirect::to(&format!("/submissions/{id}")).into_response());
        }
        page.ticked.retain(|known| *known != id);
        page.ticked.push(id);
        page.load_names(&app).await?;
        return Ok(f.show(&page));
    }
    let can_mend = |problem: &Problem| match problem.status() {
        StatusCode::BAD_REQUEST => true,
        // A program that nobody opened, or a key that nobody has.
        StatusCode::NOT_FOUND => typed.filled("program").or(typed.filled("who")).is_some(),
        _ => false,
    };
    match search(&app, &caller, &typed, case).await {
        Ok(searched) => page.found = Some(results(searched)),
        Err(problem) if can_mend(&problem) => {
            page.trouble = Some(problem.clone());
            return Ok(f.show_as(problem.status(), Kept::No, &page));
        }
        Err(problem) => return Err(problem),
    }
    page.load_names(&app).await?;
    Ok(f.show(&page))
}

/// The name and content of an uploaded example. The other fields come before it in the form.
async fn receive(
    mut request: Request,
    pairs: &mut Vec<(String, String)>,
) -> Result<(String, Vec<u8>), Problem> {
    let broken = |error: MultipartError| match error.status() {
        StatusCode::PAYLOAD_TOO_LARGE => mend("like", "search-like-large"),
        _ => mend("like", "mend-file-cut"),
    };
    DefaultBodyLimit::max(EXAMPLE_FORM_BYTES_MAX).apply(&mut request);
    let form = Multipart::from_request(request, &()).await;
    let mut form = form.map_err(|_| mend("like", "mend-file-cut"))?;
    while let Some(field) = form.next_field().await.map_err(broken)? {
        let name = field.name().unwrap_or_default().to_owned();
        let file_name = field.file_name().unwrap_or_default().to_owned();
        if name != "like" {
            pairs.push((name, field.text().await.map_err(broken)?));
        } else if !file_name.is_empty() {
            return Ok((file_name, field.bytes().await.map_err(broken)?.into()));
        }
    }
    Err(mend("like", "mend-file"))
}

/// The fields that stand for an example, on further pages too: the file itself is not kept.
async fn example_fields(
    app: &AppState,
    name: String,
    bytes: Vec<u8>,
) -> Result<[(String, String); 3], Problem> {
    let file = Hash::of(&bytes).to_hex();
    let sketch = app.service.sketch_of(name.clone(), bytes).await?;
    let marks: Vec<String> = sketch.marks().iter().map(u64::to_string).collect();
    Ok([("example_name".into(), name), ("file".into(), file), ("example".into(), marks.join(" "))])
}

async fn search(
    app: &AppState,
    caller: &Caller,
    typed: &Typed,
    case: Option<Uuid>,
) -> Result<ContentSearched, Problem> {
    let purpose = if case.is_some() { AccessPurpose::Case } else { AccessPurpose::Legal };
    let session = session_method(caller.session.as_ref());
    let stated = Stated { purpose: Some(purpose), note: None, session };
    let kept_by = match typed.filled("who") {
        Some(who) => Some(whose(app, &caller.key, ("who", who)).await?),
        None => None,
    };
    let (looked_for, example) = looked_for(typed, case)?;
    let looked_for = LookedFor { kept_by, ..looked_for };
    Ok(app.service.search_content(&caller.key, &looked_for, example.as_ref(), &stated).await?)
}

/// Whom a field names: a person by name, address or external ID, or the holder of a key. It never guesses.
pub(super) async fn whose(
    app: &AppState,
    officer: &KeyRecord,
    (field, who): (&str, &str),
) -> Result<Thumbprint, Problem> {
    if let Ok(KeyId(key)) = who.trim().parse::<KeyId>() {
        return Ok(key);
    }
    let keys = Vec::from_iter(app.service.keys_called(officer, who).await?);
    let detail = match keys[..] {
        [key] => return Ok(key),
        [] => {
            let similar = app.service.find_people(officer, Filter::Matching(who)).await?;
            let members = similar.iter().filter(|it| !it.keys.is_empty()).take(SUGGESTED);
            let members: Vec<String> =
                members.map(|it| format!("{} ({})", it.details.name, it.details.email)).collect();
            if members.is_empty() {
                return Err(mend(field, "mend-nobody"));
            }
            let members = members.join(", ");
            format!(
                "no member is called exactly {who:?}; enter the address of one of these: {members}"
            )
        }
        _ => {
            let holders = app.service.holders(officer, keys.iter().copied().collect()).await?;
            let holders = holders.iter().map(|(key, person)| format!("{} ({key})", person.email));
            let holders = holders.collect::<Vec<_>>().join(", ");
            format!(
                "{who:?} matches several keys; enter one of these addresses or key IDs: {holders}"
            )
        }
    };
    Err(Problem::malformed(detail).in_field(field, None))
}

fn looked_for(typed: &Typed, case: Option<Uuid>) -> Result<(LookedFor, Option<Sketch>), Problem> {
    let text = |name: &str| typed.filled(name).map(str::to_owned);
    let request = SearchRequest {
        case,
        program: text("program"),
        words: text("words"),
        file: text("file"),
        kept_by: None,
        excerpt: text("excerpt"),
        state: text("state"),
        from: text("from"),
        until: text("until"),
        after: text("after"),
    };
    let marks = typed.get("example").split_whitespace().filter_map(|mark| mark.parse().ok());
    let example = typed.filled("example_name").map(|_| marks.collect::<Vec<u64>>());
    ContentSearchRequest::new(request, example).looked_for()
}

fn results(answer: ContentSearched) -> Results {
    let ContentSearched { searched, mut snippets, unread } = answer;
    let row = |Found(record): Found| Row {
        snippet: snippets.remove(&record.id),
        id: record.id,
        state: crate::intake::submission::status(&record),
        program: record.program,
    };
    Results {
        rows: searched.found.into_iter().map(row).collect(),
        program: searched.program,
        unread: searched.unread,
        unreadable: unread.into_iter().map(|(id, files)| Unreadable { id, files }).collect(),
        unsearched: searched.unsearched,
        next: searched.next.map(|place| place.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_from(pairs: &[(&str, &str)]) -> Result<LookedFor, Problem> {
        let pairs = pairs.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
        looked_for(&Typed::new(pairs.collect()), None).map(|(looked_for, _)| looked_for)
    }

    #[test]
    fn days_are_whole_and_digests_in_any_case() {
        let digest = "AB".repeat(32);
        let days = [("from", "2026-03-01"), ("until", "2026-03-01"), ("file", digest.as_str())];
        let found = read_from(&days).unwrap();
        let (from, until) = (found.begun.0.unwrap(), found.begun.1.unwrap());
        assert_eq!((from, until - from), (1_772_323_200, 86_399));
        assert_eq!(found.file.unwrap().to_hex(), digest.to_lowercase());
        assert!(found.words.is_none() && found.state.is_none());
        assert!(read_from(&[("from", "1 March")]).is_err());
        assert!(read_from(&[("file", "abc")]).is_err());
        assert!(read_from(&[("after", "?")]).is_err());
        assert_eq!(read_from(&[("state", "sent-back")]).unwrap().state, Some(Standing::SentBack));
        assert!(read_from(&[("state", "erased")]).is_err());
    }
}
