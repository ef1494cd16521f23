//! What a program, a person or a release contains, for legal officers.

use attestry_api::{legal::holds::InventoryInfo, problem::Problem};
use attestry_service::legal::inventory::Within;
use axum::{
    Json,
    extract::{Path, Query, State},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{App, AppState, auth::Caller, routes::identity::keys::parse_thumbprint};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(inventory))
}

/// The part of the program. Default: all of it.
#[derive(Deserialize, IntoParams)]
struct Part {
    /// Any key ID of a person: their work under all of their keys.
    person: Option<String>,
    /// The name of a release.
    release: Option<String>,
}

/// Show what a legal hold or a case on this scope would cover now. The program `operations` stands
/// for all programs.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/inventory", operation_id = "show_inventory", tag = "Takedown",
    params(("name" = String, Path, description = "Program"), Part),
    responses(
        (status = 200, body = InventoryInfo, description = "The submissions and drafts in the scope"),
        (status = 400, body = Problem, description = "Both a person and a release were given"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer of the program"),
        (status = 404, body = Problem, description = "No such release"),
    ),
    security(("request-token" = []))
)]
async fn inventory(
    State(app): App,
    Path(name): Path<String>,
    Query(part): Query<Part>,
    caller: Caller,
) -> Result<Json<InventoryInfo>, Problem> {
    let within = match (&part.person, &part.release) {
        (None, None) => Within::Program,
        (Some(key), None) => Within::Person(parse_thumbprint(key)?),
        (None, Some(release)) => Within::Release(release),
        (Some(_), Some(_)) => {
            return Err(Problem::malformed("specify a person or a release, not both"));
        }
    };
    Ok(Json(app.service.legal.list_inventory(&caller.key, &name, within).await?.into()))
}
