//! Pages for people: made on the server, usable without scripts, in the reader's language
//! (docs/development/web-pages.md).
//!
//! They ask the same rules and call the same use cases as the API beside them. What is only for
//! programs, and every change that takes a signature, is there.

#![forbid(unsafe_code)]

mod act;
mod asset;
mod clearance;
#[doc(hidden)]
pub mod demo;
mod difference;
mod fault;
mod frame;
mod identity;
mod intake;
mod layout;
mod legal;
mod loopback;
mod navigation;
mod packed;
mod prefix;
mod registration;
mod releases;
mod start;
#[cfg(debug_assertions)]
mod styleguide;
mod titles;
mod transparency;
mod typed;
mod view;
mod words;

use std::sync::Arc;

use attestry_http::{
    self as http, AppState, limits::Limits, routes::legal::notices::NOTICE_BYTES_MAX,
};
use axum::{
    Router,
    extract::{DefaultBodyLimit, Request, State},
    middleware::{self, Next},
    response::Response,
    routing::{get, post},
};

#[doc(hidden)]
pub use self::intake::wording::{Row, Wording};

/// Largest form of an objection: what is sent, with every byte written as three.
const FORM_BYTES_MAX: usize = 4 * NOTICE_BYTES_MAX;

/// The pages and every route of the API, with these limits.
pub fn router(app: AppState, limits: Limits) -> Router {
    router_with(app, limits, Router::new())
}

fn router_with(app: AppState, limits: Limits, more_pages: Router<AppState>) -> Router {
    let pages = [
        pages().merge(more_pages),
        intake::submit::patient()
            .merge(legal::notice::attach::patient())
            .merge(identity::admin::patient())
            .route("/export", post(legal::office::export::download))
            .route("/export/progress", get(legal::office::export::progress))
            .route("/organizations/import", post(legal::office::organizations::import))
            .route("/cases/letter", post(legal::office::letter::open))
            .route("/cases/{id}/files", post(legal::office::letter::attach))
            .route("/cases/{id}/exposure", get(legal::office::exposure::show))
            .route("/cases/{id}/reply", get(legal::office::reply::form))
            .route("/cases/{id}/reply.pdf", get(legal::office::reply::preview))
            .route("/cases/{id}/edits", post(legal::office::reply::save)),
    ];
    if prefix::has_path(&app.base_url) {
        let refused = pages.map(|it| it.route_layer(middleware::from_fn(prefix::refuse_page)));
        return http::router_beside(app, limits, refused);
    }
    let state = (loopback::is_plain(&app.base_url), Arc::new(app.clone()));
    http::router_beside(app, limits, pages)
        .layer(middleware::from_fn_with_state(state, for_browsers))
}

/// Follows links into other programs, shows refusals as pages, and on plain loopback renames cookies.
async fn for_browsers(
    State((is_plain_loopback, app)): State<(bool, Arc<AppState>)>,
    mut request: Request,
    next: Next,
) -> Response {
    if is_plain_loopback {
        loopback::accept_cookies(request.headers_mut());
    }
    if let Some(switch) =
        identity::programs::switch_for(&app, request.uri(), request.headers()).await
    {
        return switch;
    }
    let mut response = match fault::is_for_people(&request) {
        true => Box::pin(fault::for_people(&app, request, next)).await,
        false => next.run(request).await,
    };
    if is_plain_loopback {
        loopback::set_cookies(response.headers_mut());
    }
    response
}

fn pages() -> Router<AppState> {
    let form = DefaultBodyLimit::max(FORM_BYTES_MAX);
    let pages = Router::new()
        .route("/", get(start::start))
        .route("/verify", get(start::verify))
        .route("/language", post(start::language))
        .route("/assets/{name}", get(asset::serve))
        .route("/log", get(transparency::log::log))
        .route("/log/{index}", get(transparency::log::entry))
        .route("/log/tiles/{level}/{index}", get(transparency::tiles::show))
        .route("/register", get(legal::register::register))
        .route("/notices/new", get(legal::notice::grounds))
        .route(
            "/notices/new/{ground}",
            get(legal::notice::blank).post(legal::notice::filled).layer(form),
        )
        .route(
            "/notices/{secret}",
            get(legal::notice::case::follow).post(legal::notice::case::answer).layer(form),
        )
        .route("/notices/{secret}/received", get(legal::notice::case::received))
        .route("/notices/{secret}/erasure.pdf", get(legal::erasure::for_claimant))
        .route("/cases/{id}/erasure.pdf", get(legal::erasure::for_officer))
        .route("/submissions/{id}/cases/{case}/erasure.pdf", get(legal::erasure::for_contractor))
        .route("/sign-in", get(identity::session::sign_in))
        .route("/sign-out", post(identity::session::sign_out))
        .route("/cases", get(legal::office::board))
        .route("/cases/new", get(legal::office::enter::grounds))
        .route(
            "/cases/new/{ground}",
            get(legal::office::enter::blank).post(legal::office::enter::open),
        )
        .route("/cases/{id}", get(legal::office::workspace::case))
        .route("/cases/{id}/recipients", post(legal::office::copies::note))
        .route("/cases/{id}/exclusion", post(legal::office::organizations::exclude_in_case))
        .route("/notices/{secret}/status/{id}", get(legal::erasure::status_for_claimant))
        .route("/cases/{id}/approval", post(legal::office::step::approve))
        .route("/cases/{id}/files/{sha256}", get(legal::office::attached))
        .route("/cases/{id}/extension", post(legal::office::longer::draft))
        .route(
            "/cases/{id}/steps/{to}",
            get(legal::office::step::form).post(legal::office::step::draft),
        )
        .route(
            "/organizations",
            get(legal::office::organizations::list).post(legal::office::organizations::change),
        )
        .route("/bans", get(legal::office::bans::form).post(legal::office::bans::lift))
        .route("/search", get(legal::office::search::form).post(legal::office::search::find))
        .route("/holds", get(legal::office::holds::list))
        .route("/holds/new", get(legal::office::holds::blank).post(legal::office::holds::place))
        .route("/holds/{id}", get(legal::office::holds::show).post(legal::office::holds::answer))
        .route("/review", get(clearance::review::queue::list))
        .route("/review/next", get(clearance::review::queue::next))
        .route("/review/{id}", get(clearance::review::show).post(clearance::review::draft))
        .route("/review/{id}/approval", post(clearance::review::approve))
        .route("/review/{id}/both", get(clearance::review::file::both))
        .route("/review/{id}/changes", get(clearance::review::changes::show))
        .route("/review/{id}/files/{sha256}", get(clearance::review::file::show))
        .route("/review/{id}/files/{sha256}/picture", get(clearance::review::file::picture))
        .route("/review/{id}/files/{sha256}/pages/{page}", get(clearance::review::file::page))
        .route("/review/{id}/files/{sha256}/view", get(clearance::review::view::show))
        .route("/submissions/new/rules", get(intake::submit::module::rules))
        .route("/submissions", get(intake::list::list))
        .route(
            "/submissions/withdraw",
            get(legal::withdraw::form_for_all).post(legal::withdraw::draft_for_all),
        )
        .route("/submissions/{id}/declaration.pdf", get(intake::copy::download))
        .route("/submissions/new", get(intake::submit::page))
        .route(
            "/drafts/{id}",
            get(intake::submit::portal::page).post(intake::submit::portal::decline),
        )
        .route("/submissions/{id}", get(intake::submission::show))
        .route("/submissions/{id}/amend", get(intake::submit::again))
        .route(
            "/submissions/{id}/certificate",
            get(legal::office::certificate::form).post(legal::office::certificate::make),
        )
        .route(
            "/submissions/{id}/cases/{case}",
            get(legal::office::counter::form).post(legal::office::counter::draft),
        )
        .route("/submissions/{id}/reread", post(intake::submission::reread))
        .route("/submissions/{id}/statements", get(intake::submission::statements))
        .route(
            "/submissions/{id}/withdraw",
            get(legal::withdraw::form).post(legal::withdraw::draft),
        )
        .merge(releases::routes())
        .route("/programs", get(identity::programs::show))
        .merge(identity::first_run::routes())
        .merge(identity::account::routes())
        .merge(identity::admin::routes());
    #[cfg(debug_assertions)]
    let pages = pages.route("/styleguide", get(styleguide::show));
    pages
}
