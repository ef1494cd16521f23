//! Finding members and invitees. A search is posted, because URLs are kept in histories and logs.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_service::identity::directory::{Filter, Person, Standing};
use axum::{
    Form,
    extract::{Query, State},
    response::Response,
};
use serde::Deserialize;

use crate::{frame::Frame, identity::session::to_sign_in};

/// People on one page.
const PAGE: usize = 50;
/// Characters of a query that count.
const QUERY_CHARS_MAX: usize = 254;
/// The lists that the dashboard links to: their names in URLs, their headings and their filters.
const LISTS: [(&str, &str, Filter<'static>); 3] = [
    ("expired", "stuck-expired", Filter::At(Standing::Expired)),
    ("undelivered", "stuck-undelivered", Filter::At(Standing::Undelivered)),
    ("no-submission", "stuck-no-submission", Filter::NoSubmission),
];

#[derive(Template)]
#[template(path = "people.html")]
struct PeoplePage<'a> {
    f: &'a Frame,
    title: &'static str,
    query: &'a str,
    show: &'a str,
    /// `None` before a search.
    total: Option<usize>,
    rows: Vec<Row>,
    previous: Option<usize>,
    next: Option<usize>,
}

struct Row {
    name: String,
    email: String,
    external_id: String,
    roles: Vec<&'static str>,
    /// Message ID and style of the status.
    status: (&'static str, &'static str),
    key: Option<String>,
    invitation: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Asked {
    query: String,
    show: String,
    from: usize,
}

/// `GET /program/people`.
pub(super) async fn list(
    State(app): App,
    f: Frame,
    Query(asked): Query<Asked>,
) -> Result<Response, Problem> {
    page(&app, &f, &Asked { query: String::new(), ..asked }).await
}

/// `POST /program/people`.
pub(super) async fn search(
    State(app): App,
    f: Frame,
    Form(asked): Form<Asked>,
) -> Result<Response, Problem> {
    page(&app, &f, &asked).await
}

async fn page(app: &AppState, f: &Frame, asked: &Asked) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    let query: String = asked.query.trim().chars().take(QUERY_CHARS_MAX).collect();
    let list = LISTS.into_iter().find(|(name, ..)| *name == asked.show);
    let (show, title, filter) = match list {
        Some(list) => list,
        None => ("", "people-search", Filter::Matching(&query)),
    };
    let people = app.service.identity.find_people(&member.caller.key, filter).await?;
    let (total, from) = (people.len(), asked.from);
    Ok(f.show(&PeoplePage {
        f,
        title,
        query: &query,
        show,
        total: Some(total).filter(|_| list.is_some() || !query.is_empty()),
        rows: people.into_iter().skip(from).take(PAGE).map(row).collect(),
        previous: (from > 0).then(|| from.saturating_sub(PAGE)),
        next: from.checked_add(PAGE).filter(|next| *next < total),
    }))
}

fn row(person: Person) -> Row {
    Row {
        name: person.details.name,
        email: person.details.email,
        external_id: person.details.external_id.unwrap_or_default(),
        roles: person.roles.as_slice().iter().map(|role| role.as_str()).collect(),
        status: match person.standing {
            Standing::Invited => ("funnel-invited", "invited"),
            Standing::Undelivered => ("people-undelivered", "rejected"),
            Standing::Expired => ("people-expired", "held"),
            Standing::Member => ("funnel-enrolled", "cleared"),
            Standing::Former => ("program-ended", "closed"),
        },
        key: person.keys.last().map(ToString::to_string),
        invitation: person.invitations.last().map(|id| id.to_hex()),
    }
}
