//! Portal hand-off: service accounts, their drafts, and the events about those.

mod accounts;
mod contractors;
mod drafts;
pub(crate) mod files;

use attestry_api::problem::Problem;
use attestry_service::{
    ServiceError,
    portal::{Actor, TOKEN_PREFIX},
};
use attestry_store::{identity::sessions::SessionRecord, portal::AccountRecord};
use axum::{
    extract::FromRequestParts,
    http::{header, request::Parts},
};
use utoipa_axum::router::OpenApiRouter;
use uuid::Uuid;

use crate::{AppState, auth::Caller};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    accounts::routes().merge(drafts::routes()).merge(contractors::routes())
}

fn draft_id(text: &str) -> Result<Uuid, Problem> {
    text.parse().map_err(|_| Problem::malformed("a draft ID must be a UUID"))
}

fn account_token(parts: &Parts) -> Option<&str> {
    let value = parts.headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    value.strip_prefix("Bearer ").filter(|token| token.starts_with(TOKEN_PREFIX))
}

async fn admitted(app: &AppState, parts: &Parts, token: &str) -> Result<AccountRecord, Problem> {
    let account = app.service.portal.service_account(token).await?;
    crate::quota::admit_account(app, parts, &account).await?;
    Ok(account)
}

/// The service account that calls.
struct Account(AccountRecord);

impl FromRequestParts<AppState> for Account {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, app: &AppState) -> Result<Self, Problem> {
        let token = account_token(parts).ok_or_else(|| ServiceError::Unauthenticated {
            reason: format!(
                "this route requires the token of a service account (Authorization: Bearer \
                 {TOKEN_PREFIX}…); an administrator creates one with: attestry service-account create"
            ),
        })?;
        Ok(Self(admitted(app, parts, token).await?))
    }
}

/// The service account or the member that calls, and the member's session.
struct Acting(Actor, Option<SessionRecord>);

impl FromRequestParts<AppState> for Acting {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, app: &AppState) -> Result<Self, Problem> {
        if let Some(token) = account_token(parts) {
            return Ok(Self(Actor::Account(admitted(app, parts, token).await?), None));
        }
        let caller = Caller::of(app, parts).await?;
        Ok(Self(Actor::Member(caller.key), caller.session))
    }
}
