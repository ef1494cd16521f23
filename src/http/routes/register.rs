//! What the public may know of objections: the forms on which to object, and what became of them by year.

use axum::{
    Json,
    extract::State,
    http::header,
    response::{IntoResponse as _, Response},
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    http::{App, AppState, open::FilesNotices, problem::Problem},
    service::cases::{FieldNeed, FormField, NoticeForm, YearOfCases},
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(forms)).routes(routes!(years)).routes(routes!(years_csv))
}

/// A ground for a public notice, and its form.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct NoticeFormInfo {
    /// Name of the ground, for the notice.
    pub ground: String,
    /// The title of the ground.
    pub title: String,
    /// The law behind it.
    pub source: String,
    /// The fields, in display order.
    pub fields: Vec<FormFieldInfo>,
}

/// A field of a form.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct FormFieldInfo {
    /// Its name, for the notice.
    pub name: String,
    /// Its label.
    pub title: String,
    /// The question, or the declaration to agree to.
    pub asks: String,
    /// What is accepted: `text`, `line`, `email`, `date`, `agreement` (the word `yes`), `choice`, `file`.
    pub kind: String,
    /// `required`, `one-of` (at least one of the fields marked this way) or `optional`.
    pub need: String,
    /// The options and their meanings.
    pub choices: Vec<(String, String)>,
}

/// Cases of one class that were received in one year.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct YearInfo {
    /// The year, UTC.
    pub year: i32,
    /// Class of the grounds.
    pub class: String,
    /// Cases received.
    pub received: u64,
    /// Cases upheld or partly upheld.
    pub upheld: u64,
    /// Cases rejected.
    pub rejected: u64,
    /// Cases not yet decided.
    pub undecided: u64,
    /// Cases with a counter-notice.
    pub countered: u64,
    /// Cases in which content was restored.
    pub restored: u64,
    /// Submissions, or sets of files of one, that were erased.
    pub erased: u64,
    /// Median time to the first decision, in seconds.
    pub decided_after_s_median: Option<i64>,
}

impl From<NoticeForm> for NoticeFormInfo {
    fn from(form: NoticeForm) -> Self {
        let field = |field: FormField| FormFieldInfo {
            name: field.name.to_owned(),
            title: field.title,
            asks: field.asks,
            kind: field.kind.to_owned(),
            need: match field.need {
                FieldNeed::Required => "required",
                FieldNeed::OneOf => "one-of",
                FieldNeed::Optional => "optional",
            }
            .to_owned(),
            choices: field.choices,
        };
        Self {
            ground: form.ground,
            title: form.title,
            source: form.source,
            fields: form.fields.into_iter().map(field).collect(),
        }
    }
}

impl From<&YearOfCases> for YearInfo {
    fn from(it: &YearOfCases) -> Self {
        Self {
            year: it.year,
            class: it.class.clone(),
            received: it.received,
            upheld: it.upheld,
            rejected: it.rejected,
            undecided: it.undecided,
            countered: it.countered,
            restored: it.restored,
            erased: it.erased,
            decided_after_s_median: it.decided_after_s_median,
        }
    }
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
    Ok(Json(app.service.years_of_cases().await?.iter().map(YearInfo::from).collect()))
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
    for it in app.service.years_of_cases().await?.iter() {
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
