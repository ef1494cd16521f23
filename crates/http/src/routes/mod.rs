//! Routes, one file for each resource.

pub mod audit;
pub mod clearance;
pub mod identity;
pub mod intake;
pub mod legal;
pub mod notifications;
pub mod policies;
pub(crate) mod portal;
pub mod registration;
pub mod releases;
pub mod transparency;

use axum::Router;
use utoipa_axum::router::OpenApiRouter;

use super::AppState;

/// Routes that the API description lists.
pub(super) fn api() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .merge(transparency::log::routes())
        .merge(transparency::timestamps::routes())
        .merge(transparency::cosignatures::routes())
        .merge(identity::keys::routes())
        .merge(identity::approvals::routes())
        .merge(identity::invitations::routes())
        .merge(identity::key_changes::routes())
        .merge(identity::new_keys::routes())
        .merge(identity::setup::routes())
        .merge(identity::wrapped_keys::routes())
        .merge(identity::programs::routes())
        .merge(identity::sessions::routes())
        .merge(identity::oidc::routes())
        .merge(identity::sign_in_rule::routes())
        .merge(intake::submissions::routes())
        .merge(intake::decisions::routes())
        .merge(intake::recognition::routes())
        .merge(intake::task::routes())
        .merge(clearance::routes())
        .merge(clearance::flags::routes())
        .merge(legal::cases::routes())
        .merge(legal::attached::routes())
        .merge(legal::matters::routes())
        .merge(audit::status_proofs::routes())
        .merge(legal::holds::routes())
        .merge(legal::inventory::routes())
        .merge(legal::retention::routes())
        .merge(notifications::messages::routes())
        .merge(legal::notices::routes())
        .merge(legal::parties::routes())
        .merge(legal::register::routes())
        .merge(legal::searches::routes())
        .merge(legal::organizations::routes())
        .merge(intake::files::routes())
        .merge(audit::packs::routes())
        .merge(releases::routes())
        .merge(releases::uses::routes())
        .merge(legal::recipients::routes())
        .merge(notifications::webhooks::routes())
        .merge(releases::withdrawals::routes())
        .merge(releases::agreements::routes())
        .merge(releases::links::routes())
        .merge(registration::statements::routes())
        .merge(registration::attestations::routes())
        .merge(transparency::entries::routes())
        .merge(registration::scrapi::routes())
        .merge(policies::routes())
        .merge(portal::routes())
        .merge(audit::operations::routes())
}

/// Routes whose paths an API description cannot express.
pub(super) fn unlisted() -> Router<AppState> {
    transparency::tlog::routes()
}
