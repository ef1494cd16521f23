//! Finding submissions by what is sealed, for legal officers.

use attestry_proof::{hash::Hash, payload::fields::KeyId};
use axum::{
    Json,
    extract::{Query, State},
};
use chrono::{NaiveDate, NaiveTime};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{cases::ListInfo, statements::json_body};
use crate::{
    http::{App, AppState, auth::SignedBody, problem::Problem, purpose::PurposeQuery},
    service::search::{Found, LookedFor, Searched, findable_states},
};

/// Seconds from the first to the last of a day.
const DAY_S: i64 = 24 * 3_600 - 1;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(search))
}

/// Search criteria. A submission must match all of them.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SearchRequest {
    /// The case in which to record the search.
    pub case: Option<Uuid>,
    /// The program.
    pub program: Option<String>,
    /// Keywords that must all appear in attestation answers or file names.
    pub words: Option<String>,
    /// SHA-256 hash of one of its files, in hex.
    pub file: Option<String>,
    /// Thumbprint of a key: finds everything this person submitted or downloaded in a release.
    /// Cannot be combined with `words`, `file` or `case`.
    pub kept_by: Option<String>,
    /// A passage that appears in a file; at least 12 letters or digits.
    pub excerpt: Option<String>,
    /// Its status, such as `attested`.
    pub state: Option<String>,
    /// Earliest submission date (UTC), such as `2026-03-01`.
    pub from: Option<String>,
    /// Latest submission date.
    pub until: Option<String>,
    /// The `next` cursor of an earlier response.
    pub after: Option<String>,
}

/// A submission that was found.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct FoundInfo {
    /// Its ID.
    pub submission: Uuid,
    /// Its program.
    pub program: String,
    /// Its status.
    pub state: String,
    /// Position of its first statement.
    pub opened_index: u64,
}

/// One page of search results.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SearchAnswer {
    /// The matches, at most 20.
    pub found: Vec<FoundInfo>,
    /// How many submissions had their files read for the excerpt.
    pub read: u64,
    /// How many of those could not be read, and so may also match.
    pub unread: u64,
    /// The cursor for the next page, if there may be more.
    pub next: Option<String>,
    /// Log entries that are too recent to be in the search index.
    pub unsearched: u64,
    /// In a case: the list of matches, for a step to refer to.
    pub list: Option<ListInfo>,
}

impl From<Searched> for SearchAnswer {
    fn from(searched: Searched) -> Self {
        let found = |Found(record): Found| FoundInfo {
            submission: record.id,
            state: record.state().as_str().to_owned(),
            program: record.program,
            opened_index: record.opened.0,
        };
        Self {
            found: searched.found.into_iter().map(found).collect(),
            read: searched.read,
            unread: searched.unread,
            next: searched.next.map(|place| place.to_string()),
            unsearched: searched.unsearched,
            list: searched
                .list
                .map(|list| ListInfo { count: list.count, sha256: list.sha256.0.to_hex() }),
        }
    }
}

impl SearchRequest {
    /// Reads what was asked for, by a program or on a page.
    ///
    /// # Errors
    /// A [`Problem`] that says what cannot be read.
    pub(crate) fn looked_for(self) -> Result<LookedFor, Problem> {
        let digest = |hex: String| {
            Hash::from_hex(&hex.to_lowercase()).ok_or_else(|| {
                Problem::malformed("identify a file by its SHA-256 hash: 64 lowercase hex digits")
            })
        };
        let holder = |key: String| {
            let key = key.parse::<KeyId>().map(|key| key.0);
            key.map_err(|error| Problem::malformed(format!("kept_by: {error}")))
        };
        let state = |word: String| {
            findable_states().find(|state| state.as_str() == word).ok_or_else(|| {
                let words: Vec<&str> = findable_states().map(|state| state.as_str()).collect();
                Problem::malformed(format!("the state must be one of: {}", words.join(", ")))
            })
        };
        Ok(LookedFor {
            case: self.case,
            program: self.program,
            words: self.words,
            file: self.file.map(digest).transpose()?,
            kept_by: self.kept_by.map(holder).transpose()?,
            excerpt: self.excerpt,
            state: self.state.map(state).transpose()?,
            begun: (
                self.from.map(|day| first_second(&day)).transpose()?,
                self.until.map(|day| first_second(&day)).transpose()?.map(|first| first + DAY_S),
            ),
            after: self.after.as_deref().map(str::parse).transpose()?,
        })
    }
}

/// When a day begins, in Unix seconds.
fn first_second(day: &str) -> Result<i64, Problem> {
    let read = day.parse::<NaiveDate>().map_err(|_| {
        Problem::malformed(format!("{day:?} is not a date; use the format 2026-03-01"))
    })?;
    Ok(read.and_time(NaiveTime::MIN).and_utc().timestamp())
}

/// Search submissions by attestation keywords, file name, file hash, excerpt, recipient, status or
/// submission date. An access record is logged for each result.
#[utoipa::path(
    post, path = "/api/v1/searches", operation_id = "search_sealed", tag = "Takedown",
    params(PurposeQuery), request_body = SearchRequest,
    responses(
        (status = 200, body = SearchAnswer, description = "The search results"),
        (status = 400, body = Problem, description = "No search criteria, or no purpose"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "No such case or program"),
    ),
    security(("request-token" = []))
)]
async fn search(
    State(app): App,
    Query(purpose): Query<PurposeQuery>,
    body: SignedBody,
) -> Result<Json<SearchAnswer>, Problem> {
    let stated = purpose.stated_in(body.session.as_ref())?;
    let looked_for = json_body::<SearchRequest>(&body.bytes)?.looked_for()?;
    let searched = app.service.search_sealed(&body.key, &looked_for, &stated).await?;
    Ok(Json(searched.into()))
}
