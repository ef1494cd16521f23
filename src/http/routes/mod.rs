//! Routes, one file for each resource.

pub mod agreements;
pub mod attached;
pub mod beforehand;
pub mod cases;
pub mod clearance;
pub mod cosignatures;
pub mod entries;
pub mod files;
pub(crate) mod flags;
pub mod holds;
pub mod key_changes;
pub mod keys;
pub mod links;
pub mod log;
pub mod messages;
pub mod notices;
pub mod oidc;
pub mod operations;
pub mod packs;
pub mod parties;
pub mod policies;
pub mod programs;
pub mod recipients;
pub mod register;
pub mod releases;
pub mod retention;
pub mod scrapi;
pub mod searches;
pub mod sessions;
pub mod statements;
pub mod submissions;
pub mod timestamps;
pub mod tlog;
pub mod uses;
pub mod webhooks;
pub mod withdrawals;

use axum::Router;
use utoipa_axum::router::OpenApiRouter;

use super::AppState;

/// Routes that the API description lists.
pub(super) fn api() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .merge(log::routes())
        .merge(timestamps::routes())
        .merge(cosignatures::routes())
        .merge(keys::routes())
        .merge(key_changes::routes())
        .merge(programs::routes())
        .merge(sessions::routes())
        .merge(oidc::routes())
        .merge(submissions::routes())
        .merge(clearance::routes())
        .merge(flags::routes())
        .merge(cases::routes())
        .merge(attached::routes())
        .merge(holds::routes())
        .merge(retention::routes())
        .merge(messages::routes())
        .merge(notices::routes())
        .merge(parties::routes())
        .merge(register::routes())
        .merge(searches::routes())
        .merge(files::routes())
        .merge(packs::routes())
        .merge(releases::routes())
        .merge(uses::routes())
        .merge(recipients::routes())
        .merge(webhooks::routes())
        .merge(withdrawals::routes())
        .merge(agreements::routes())
        .merge(links::routes())
        .merge(statements::routes())
        .merge(entries::routes())
        .merge(scrapi::routes())
        .merge(policies::routes())
        .merge(operations::routes())
}

/// Routes whose paths an API description cannot express.
pub(super) fn unlisted() -> Router<AppState> {
    tlog::routes()
}
