//! Holds, for the officers who place them and for whoever they name.

use attestry_proof::payload::hold::HoldScope;
use axum::{
    Json,
    extract::{Path, Query, State},
};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{
    cases::{Before, case_id},
    notices::time,
};
use crate::{
    http::{App, AppState, auth::Caller, problem::Problem},
    service::{
        custodians::CustodianTold,
        holds::{HoldTold, Holds},
    },
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(holds)).routes(routes!(hold))
}

/// A legal hold.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct HoldInfo {
    /// Its ID.
    pub id: Uuid,
    /// Key of the officer who placed it.
    pub officer: String,
    /// Position of the statement that placed it.
    pub placed_index: u64,
    /// Leaf hash of that statement. An acknowledgment must refer to it.
    pub placed_leaf: String,
    /// Position of the statement that released it.
    pub released_index: Option<u64>,
    /// A description of its scope.
    pub scope: Option<String>,
    /// The submissions it lists.
    pub submissions: Vec<Uuid>,
    /// The legal matter.
    pub matter: Option<String>,
    /// Its custodians. A custodian sees only their own entry.
    pub custodians: Vec<CustodianInfo>,
}

/// A custodian of a legal hold, and their notification status.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CustodianInfo {
    /// Their key.
    pub key: String,
    /// `no-address`, `no-letter`, `waiting`, `not-delivered`, `told`, `unanswered`, `acknowledged`.
    pub state: String,
    /// When a mail server accepted the first notification.
    pub told_at: Option<String>,
    /// How many reminders a mail server accepted.
    pub reminded: u32,
    /// When the next reminder is due.
    pub next_reminder: Option<String>,
    /// When the reminders ended without a response.
    pub unanswered_at: Option<String>,
    /// Position of the statement by which they acknowledged.
    pub acknowledged_index: Option<u64>,
    /// When they acknowledged.
    pub acknowledged_at: Option<String>,
}

/// Filter for the list of legal holds.
#[derive(Deserialize, IntoParams)]
struct Which {
    /// Only those that name the caller as a custodian.
    #[serde(default)]
    mine: bool,
}

impl From<&CustodianTold> for CustodianInfo {
    fn from(told: &CustodianTold) -> Self {
        Self {
            key: told.key.to_string(),
            state: told.reached.as_str().to_owned(),
            told_at: told.told_at.map(time),
            reminded: told.reminded,
            next_reminder: told.next_reminder.map(time),
            unanswered_at: told.unanswered_at.map(time),
            acknowledged_index: told.acknowledged.map(|(index, _)| index.0),
            acknowledged_at: told.acknowledged.map(|(_, at)| time(at)),
        }
    }
}

impl From<HoldTold> for HoldInfo {
    fn from(told: HoldTold) -> Self {
        let HoldTold { record, officer, placed, said, custodians } = told;
        let scope = said.as_ref().map(|said| &said.scope);
        Self {
            id: record.id,
            officer: officer.to_string(),
            placed_index: record.placed.0,
            placed_leaf: placed.to_hex(),
            released_index: record.released.map(|index| index.0),
            scope: scope.map(ToString::to_string),
            submissions: scope
                .map(HoldScope::submissions)
                .unwrap_or_default()
                .iter()
                .map(|id| id.0)
                .collect(),
            matter: said.as_ref().map(|said| said.matter.to_string()),
            custodians: custodians.iter().map(CustodianInfo::from).collect(),
        }
    }
}

/// List legal holds, newest first. Legal officers see those of their program; other members see
/// those that name them as custodians.
#[utoipa::path(
    get, path = "/api/v1/holds", operation_id = "list_holds", tag = "Takedown", params(Before, Which),
    responses(
        (status = 200, body = Vec<HoldInfo>, description = "At most 50, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The key is not enrolled"),
    ),
    security(("request-token" = []))
)]
async fn holds(
    State(app): App,
    Query(page): Query<Before>,
    Query(which): Query<Which>,
    caller: Caller,
) -> Result<Json<Vec<HoldInfo>>, Problem> {
    let which = if which.mine { Holds::NamingCaller } else { Holds::Visible };
    let holds = app.service.holds(&caller.key, which, page.index()).await?;
    Ok(Json(holds.into_iter().map(HoldInfo::from).collect()))
}

/// Get a legal hold (legal officers and its custodians). To acknowledge it, register a statement:
/// POST /api/v1/statements.
#[utoipa::path(
    get, path = "/api/v1/holds/{id}", operation_id = "show_hold", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Legal hold")),
    responses(
        (status = 200, body = HoldInfo, description = "The legal hold"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Legal hold not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn hold(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Json<HoldInfo>, Problem> {
    Ok(Json(app.service.hold(&caller.key, case_id(&id)?).await?.into()))
}
