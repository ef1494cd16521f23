//! What the public may know of objections: the forms on which to object, and what became of them by year.

use attestry_api::{
    legal::register::{NoticeFormInfo, YearInfo},
    problem::Problem,
};
use attestry_service::legal::cases::YearOfCases;
use axum::{
    Json,
    extract::State,
    http::header,
    response::{IntoResponse as _, Response},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{App, AppState, open::FilesNotices};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(forms)).routes(routes!(years)).routes(routes!(years_csv))
}

/// List the grounds for a notice and the fields that each form requires.
#[utoipa::path(
    get, path = "/api/v1/notices/forms", operation_id = "list_notice_forms", tag = "Takedown",
    responses((status = 200, body = Vec<NoticeFormInfo>, description = "In the order of the takedown policy"))
)]
async fn forms(State(app): App, _: FilesNotices) -> Result<Json<Vec<NoticeFormInfo>>, Problem> {
    Ok(Json(app.service.notice_forms()?.into_iter().map(NoticeFormInfo::from).collect()))
}

/// Get case outcomes by year of receipt and class.
#[utoipa::path(
    get, path = "/api/v1/register/years", operation_id = "count_public_cases", tag = "Takedown",
    responses((status = 200, body = Vec<YearInfo>, description = "Oldest first; at most a minute old"))
)]
async fn years(State(app): App, _: FilesNotices) -> Result<Json<Vec<YearInfo>>, Problem> {
    Ok(Json(app.service.legal.years_of_cases().await?.iter().map(YearInfo::from).collect()))
}

/// Get case outcomes as CSV.
#[utoipa::path(
    get, path = "/api/v1/register/years.csv", operation_id = "count_public_cases_csv", tag = "Takedown",
    responses((status = 200, body = String, content_type = "text/csv", description = "One row per year and class"))
)]
async fn years_csv(State(app): App, _: FilesNotices) -> Result<Response, Problem> {
    let mut table = String::from(
        "year,class,received,upheld,rejected,undecided,countered,restored,erased,decided_after_s_median\r\n",
    );
    for it in app.service.legal.years_of_cases().await?.iter() {
        // Classes are a closed list of words: nothing needs quotes.
        let YearOfCases { year, class, received, upheld, rejected, undecided, .. } = it;
        let YearOfCases { countered, restored, erased, .. } = it;
        let median = it.decided_after_s_median.map_or_else(String::new, |it| it.to_string());
        table.push_str(&format!(
            "{year},{class},{received},{upheld},{rejected},{undecided},{countered},{restored},{erased},{median}\r\n"
        ));
    }
    Ok(([(header::CONTENT_TYPE, "text/csv; charset=utf-8")], table).into_response())
}
