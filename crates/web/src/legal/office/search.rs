//! Searching, on a page of its own or on that of a case, and acting on the selected results. The purpose follows
//! from where the officer searches, and is logged with everything that is found.

use askama::Template;
use attestry_api::{
    legal::{
        case_file::CaseEdit,
        searches::{ContentSearchRequest, SearchRequest},
    },
    problem::Problem,
};
use attestry_http::{App, AppState, auth::Caller, purpose::session_method, session::acts};
use attestry_proof::{
    key::Thumbprint,
    payload::{access::AccessPurpose, case::CaseState, fields::KeyId},
};
use attestry_service::{
    audit::export::PackScope,
    identity::directory::Filter,
    intake::sketch::Sketch,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
    },
    legal::search::{ContentSearched, LookedFor},
};
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{FromRequest as _, Query, Request, State},
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;
use uuid::Uuid;

use super::{
    example::{example_fields, receive},
    export, matter_id,
    results::{SearchPanel, selection},
    show_matter,
};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::{Typed, mend},
};

/// Members that an error suggests.
const SUGGESTED: usize = 10;

#[derive(Template)]
#[template(path = "search.html")]
struct SearchPage<'a> {
    f: &'a Frame,
    search: SearchPanel,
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
    if let Some(case) = within.case {
        return Ok(Redirect::to(&format!("/cases/{case}#search")).into_response());
    }
    show(&app, &f, key, SearchPanel::new(&f, Typed::default(), None)).await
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
        upload = Some(receive(request, "like", "search-like-large", &mut pairs).await);
    } else {
        match Form::<Vec<(String, String)>>::from_request(request, &()).await {
            Ok(Form(sent)) => pairs = sent,
            Err(rejection) => return Ok(rejection.into_response()),
        }
    }
    let typed = Typed::new(pairs.clone());
    let caller = acts(&app, &headers, typed.get("csrf_token")).await?;
    let Some(caller) = caller else { return Ok(to_sign_in(&f)) };
    let case = typed.filled("case").map(matter_id).transpose()?;
    match upload {
        None => {}
        Some(Ok((name, bytes))) => pairs.extend(example_fields(&app, name, bytes).await?),
        Some(Err(problem)) => {
            let mut panel = SearchPanel::new(&f, typed, case);
            panel.trouble = Some(problem);
            return show(&app, &f, &caller.key, panel).await;
        }
    }
    let mut panel = SearchPanel::new(&f, Typed::new(pairs), case);
    if let Some(case) = case {
        let edit = CaseEdit { items: super::reply::items_in(&panel.typed), ..CaseEdit::default() };
        if !edit.items.is_empty() {
            panel.trouble = app
                .service
                .legal
                .edit_case(&caller.key, case, &edit)
                .await
                .err()
                .map(Problem::from);
        }
    }
    if let Some(to) = panel.typed.filled("to").filter(|_| panel.trouble.is_none()) {
        if !panel.ticked.is_empty() || to == "hold-search" {
            return act(&app, &caller, &panel, to).await;
        }
        panel.lacks_selection = true;
    }
    if let Some(case) = case.filter(|_| panel.typed.is("leads", "yes")) {
        panel.take_leads(
            app.service.legal.follow_leads(&caller.key, case, &super::for_case(&f)).await?,
        );
        return show(&app, &f, &caller.key, panel).await;
    }
    // An ID needs no search.
    if let Some(id) = panel.typed.filled("words").and_then(|words| words.parse::<Uuid>().ok()) {
        if case.is_none() {
            return Ok(Redirect::to(&format!("/submissions/{id}")).into_response());
        }
        panel.ticked.retain(|known| *known != id);
        panel.ticked.push(id);
        return show(&app, &f, &caller.key, panel).await;
    }
    let searched = search(&app, &caller, &panel.typed, case).await;
    let names_one = panel.typed.filled("program").or(panel.typed.filled("who")).is_some();
    match searched {
        Ok(searched) => panel.take(searched),
        // Not found is a program that was never opened, or a key that no member has.
        Err(problem)
            if problem.status() == StatusCode::BAD_REQUEST
                || (problem.status() == StatusCode::NOT_FOUND && names_one) =>
        {
            panel.trouble = Some(problem);
        }
        Err(problem) => return Err(problem),
    }
    show(&app, &f, &caller.key, panel).await
}

/// A search in a case is shown on the page of that case.
async fn show(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    mut search: SearchPanel,
) -> Result<Response, Problem> {
    if let Some(case) = search.case {
        return Box::pin(show_matter(app, f, key, (case, None), search)).await;
    }
    search.load(app, f, key).await?;
    let status = search.trouble.as_ref().map_or(StatusCode::OK, Problem::status);
    Ok(f.show_as(status, Kept::No, &SearchPage { f, search }))
}

/// Exports the selection, or leads to the form of a hold or a step about it.
async fn act(
    app: &AppState,
    caller: &Caller,
    panel: &SearchPanel,
    to: &str,
) -> Result<Response, Problem> {
    let in_case = panel.case.map(|case| format!("&case={case}")).unwrap_or_default();
    let place = match (to, panel.case.zip(CaseState::parse(to))) {
        ("export", _) => {
            let scope = PackScope::Submissions(panel.ticked.clone());
            return export::send(app, caller, scope, &panel.typed).await;
        }
        ("hold", _) => {
            let named: Vec<String> = panel.ticked.iter().map(Uuid::to_string).collect();
            format!("/holds/new?submissions={}{in_case}", named.join("%0A"))
        }
        ("hold-search", _) => panel.hold_form(),
        (_, Some((case, to))) => format!("/cases/{case}/steps/{to}?{}", selection(&panel.ticked)),
        (_, None) => return Err(Problem::malformed("there is no such action on search results")),
    };
    Ok(Redirect::to(&place).into_response())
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
    Ok(app
        .service
        .legal
        .search_content_among(
            &caller.key,
            (&looked_for, typed.is("state", "held")),
            example.as_ref(),
            &stated,
        )
        .await?)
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
    let keys = Vec::from_iter(app.service.identity.keys_called(officer, who).await?);
    let detail = match keys[..] {
        [key] => return Ok(key),
        [] => {
            let similar = app.service.identity.find_people(officer, Filter::Matching(who)).await?;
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
            let holders =
                app.service.identity.holders(officer, keys.iter().copied().collect()).await?;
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
        state: text("state").filter(|state| state != "held"),
        from: text("from"),
        until: text("until"),
        after: text("after"),
    };
    let marks = typed.get("example").split_whitespace().filter_map(|mark| mark.parse().ok());
    let example = typed.filled("example_name").map(|_| marks.collect::<Vec<u64>>());
    ContentSearchRequest::new(request, example).looked_for()
}
