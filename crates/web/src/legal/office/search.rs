//! Finding submissions by what is sealed. Whoever looks says nothing but what they look for: the purpose
//! follows from where they come from, and stands in the record of everything that is found.

use askama::Template;
use attestry_api::{legal::searches::SearchRequest, problem::Problem};
use attestry_http::{App, AppState, auth::Caller, purpose::session_method, session::acts};
use attestry_policy::words::State as Standing;
use attestry_proof::{
    key::Thumbprint,
    payload::{access::AccessPurpose, fields::KeyId},
};
use attestry_service::{
    identity::{directory::Filter, enroll::OPERATIONS},
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
    },
    legal::search::{Found, LookedFor, Searched, findable_states},
};
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{Query, State},
    http::{HeaderMap, StatusCode},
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
        Self {
            f,
            typed,
            case,
            is_for_any: f.member().is_some_and(|it| it.caller.key.program == OPERATIONS),
            states: findable_states().collect(),
            found: None,
            steps: Vec::new(),
            ticked: typed.all("concerned").filter_map(|id| id.parse().ok()).collect(),
            names: SubmissionNames::default(),
            trouble: None,
        }
    }

    async fn load_names(&mut self, app: &AppState) -> Result<(), Problem> {
        let mut ids = self.ticked.clone();
        ids.extend(self.found.iter().flat_map(|found| &found.rows).map(|row| row.id));
        ids.sort_unstable();
        ids.dedup();
        self.names = SubmissionNames::load(app, self.f, &ids).await?;
        Ok(())
    }

    fn name(&self, id: &Uuid) -> String {
        self.names.of(*id)
    }

    /// What can be chosen for a step, and whether it is.
    fn choices(&self) -> Vec<(Uuid, bool)> {
        let found = self.found.iter().flat_map(|found| &found.rows).map(|row| row.id);
        let found = found.filter(|id| !self.ticked.contains(id)).map(|id| (id, false));
        let all = self.ticked.iter().map(|id| (*id, true)).chain(found);
        all.filter(|_| !self.steps.is_empty()).collect()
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
    unsearched: u64,
    next: Option<String>,
}

struct Row {
    id: Uuid,
    program: String,
    state: &'static str,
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
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let typed = Typed::new(pairs);
    let caller = acts(&app, &headers, typed.get("csrf_token")).await?;
    let Some(caller) = caller else { return Ok(to_sign_in(&f)) };
    let case = typed.filled("case").map(matter_id).transpose()?;
    let mut page = SearchPage::new(&f, &typed, case);
    if let Some(case) = case {
        let steps = app.service.next_steps(&caller.key, case).await?.into_iter();
        page.steps = steps.filter(names_concerned).map(|step| step.to.as_str()).collect();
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

async fn search(
    app: &AppState,
    caller: &Caller,
    typed: &Typed,
    case: Option<Uuid>,
) -> Result<Searched, Problem> {
    let purpose = if case.is_some() { AccessPurpose::Case } else { AccessPurpose::Legal };
    let session = session_method(caller.session.as_ref());
    let stated = Stated { purpose: Some(purpose), note: None, session };
    let kept_by = match typed.filled("who") {
        Some(who) => Some(whose(app, &caller.key, ("who", who)).await?),
        None => None,
    };
    let looked_for = LookedFor { kept_by, ..looked_for(typed, case)? };
    Ok(app.service.search_sealed(&caller.key, &looked_for, &stated).await?)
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

fn looked_for(typed: &Typed, case: Option<Uuid>) -> Result<LookedFor, Problem> {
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
    request.looked_for()
}

fn results(searched: Searched) -> Results {
    let row = |Found(record): Found| Row {
        id: record.id,
        state: crate::intake::submission::status(&record),
        program: record.program,
    };
    Results {
        rows: searched.found.into_iter().map(row).collect(),
        program: searched.program,
        unread: searched.unread,
        unsearched: searched.unsearched,
        next: searched.next.map(|place| place.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_from(pairs: &[(&str, &str)]) -> Result<LookedFor, Problem> {
        let pairs = pairs.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
        looked_for(&Typed::new(pairs.collect()), None)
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
