//! Holds, for the officers who place them and for whoever they name.

use attestry_api::{legal::holds::HoldInfo, problem::Problem};
use attestry_proof::payload::hold::HoldScope;
use attestry_service::legal::holds::{HoldTold, Holds, programs_of};
use attestry_store::ledger::Role;
use axum::{
    Json,
    extract::{Path, Query, State},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::cases::{Before, case_id};
use crate::{App, AppState, auth::Caller};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(holds)).routes(routes!(hold))
}

/// Filter for the list of legal holds.
#[derive(Deserialize, IntoParams)]
struct Which {
    /// Only those that name the caller as a custodian.
    #[serde(default)]
    mine: bool,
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
    let holds = app.service.legal.holds(&caller.key, which, page.index()).await?;
    let mut listed = Vec::with_capacity(holds.len());
    for hold in holds {
        listed.push(describe(&app, hold).await?);
    }
    Ok(Json(listed))
}

fn is_on_contractor(hold: &HoldTold) -> bool {
    hold.said.as_ref().is_some_and(|said| matches!(said.scope, HoldScope::Contractor(_)))
}

/// A hold with the later matches of its keywords.
async fn describe(app: &AppState, hold: HoldTold) -> Result<HoldInfo, Problem> {
    let later = if is_on_contractor(&hold) {
        Vec::new()
    } else {
        app.service.legal.later_matches(&hold).await?
    };
    let preserves_only = app.service.legal.preserves_only(&hold).await?;
    let spans_programs = is_on_contractor(&hold) && programs_of(&hold.record.program).is_none();
    let mut info = HoldInfo::from(hold);
    if let Some(scope) = info.scope.as_mut().filter(|_| spans_programs) {
        scope.push_str(", and their work in other programs");
    }
    if let Some(scope) = info.scope.as_mut().filter(|_| preserves_only) {
        scope.push_str(" (preservation only)");
    }
    info.submissions.extend(later);
    Ok(info)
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
    let hold = app.service.legal.hold(&caller.key, case_id(&id)?).await?;
    let mut covered = Vec::new();
    if is_on_contractor(&hold) {
        let is_officer =
            caller.key.program == hold.record.program && caller.key.roles.contains(Role::Legal);
        covered =
            app.service.legal.held_copies((!is_officer).then_some(&*caller.key), &hold).await?;
    }
    let mut info = describe(&app, hold).await?;
    info.submissions.extend(covered);
    Ok(Json(info))
}
