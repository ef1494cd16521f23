//! What was written about a case, for the officers who handle it.

use axum::{
    Json,
    extract::{Path, State},
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{cases::case_id, notices::time};
use crate::{
    http::{App, AppState, auth::Caller, problem::Problem},
    store::outbox::MessageRecord,
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(of_case))
}

/// The delivery status of a message, without its recipient.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct MessageInfo {
    /// Its ID, from which its Message-ID is derived.
    pub id: Uuid,
    /// Why it was sent: an occasion in `letters.toml`.
    pub occasion: String,
    /// `mail` or `webhook`.
    pub channel: String,
    /// `due`, `sent` (accepted by a mail server or the recipient) or `failed`.
    pub state: String,
    /// When it was queued.
    pub queued_at: String,
    /// Number of delivery attempts.
    pub attempts: u32,
    /// Time of the next attempt, if it is due.
    pub next_try: Option<String>,
    /// The error of the last attempt.
    pub problem: Option<String>,
    /// When it was sent, or delivery was abandoned.
    pub settled_at: Option<String>,
}

impl From<MessageRecord> for MessageInfo {
    fn from(record: MessageRecord) -> Self {
        let next_try = record.settled_at.is_none().then(|| time(record.next_try));
        Self {
            id: record.id,
            occasion: record.occasion,
            channel: record.channel.as_str().to_owned(),
            state: record.state.as_str().to_owned(),
            queued_at: time(record.queued_at),
            attempts: record.attempts,
            next_try,
            problem: record.problem,
            settled_at: record.settled_at.map(time),
        }
    }
}

/// List the messages about a case, oldest first.
#[utoipa::path(
    get, path = "/api/v1/cases/{id}/messages", operation_id = "list_case_messages", tag = "Takedown",
    params(("id" = Uuid, Path, description = "The case")),
    responses(
        (status = 200, body = Vec<MessageInfo>, description = "The first 1,000"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn of_case(
    State(app): App,
    caller: Caller,
    Path(id): Path<String>,
) -> Result<Json<Vec<MessageInfo>>, Problem> {
    let messages = app.service.messages_about_case(&caller.key, case_id(&id)?).await?;
    Ok(Json(messages.into_iter().map(MessageInfo::from).collect()))
}
