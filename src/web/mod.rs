//! Pages for people: made on the server, usable without scripts, in the reader's language
//! (docs/WEB.md).
//!
//! They ask the same rules and call the same use cases as the API beside them. What is only for
//! programs, and every change that takes a signature, is there.

mod act;
mod admin;
mod asset;
mod difference;
mod fault;
mod frame;
mod log;
mod notice;
mod office;
mod packed;
mod register;
mod releases;
mod review;
mod session;
mod sign;
mod start;
#[cfg(debug_assertions)]
mod styleguide;
mod submission;
mod submit;
mod tiles;
mod typed;
mod withdraw;
mod words;

use axum::{
    Router,
    extract::DefaultBodyLimit,
    middleware,
    routing::{get, post},
};

use crate::http::{self, AppState, limits::Limits, routes::notices::NOTICE_BYTES_MAX};

/// Largest form of an objection: what is sent, with every byte written as three.
const FORM_BYTES_MAX: usize = 4 * NOTICE_BYTES_MAX;

/// The pages and every route of the API, with these limits.
pub fn router(app: AppState, limits: Limits) -> Router {
    let faults = middleware::from_fn_with_state(app.clone(), fault::for_people);
    http::router_beside(app, limits, [pages(), submit::patient().merge(notice::attach::patient())])
        .layer(faults)
}

fn pages() -> Router<AppState> {
    let form = DefaultBodyLimit::max(FORM_BYTES_MAX);
    let pages = Router::new()
        .route("/", get(start::start))
        .route("/verify", get(start::verify))
        .route("/language", post(start::language))
        .route("/assets/{name}", get(asset::serve))
        .route("/log", get(log::log))
        .route("/log/{index}", get(log::entry))
        .route("/log/tiles/{level}/{index}", get(tiles::show))
        .route("/register", get(register::register))
        .route("/notices/new", get(notice::grounds))
        .route("/notices/new/{ground}", get(notice::blank).post(notice::filled).layer(form))
        .route(
            "/notices/{secret}",
            get(notice::case::follow).post(notice::case::answer).layer(form),
        )
        .route("/notices/{secret}/received", get(notice::case::received))
        .route("/enroll", get(session::enroll).post(session::invitation))
        .route("/replace", get(session::replace))
        .route("/sign-in", get(session::sign_in))
        .route("/sign-out", post(session::sign_out))
        .route("/cases", get(office::board))
        .route("/cases/new", get(office::enter::grounds))
        .route("/cases/new/{ground}", get(office::enter::blank).post(office::enter::open))
        .route("/cases/{id}", get(office::case))
        .route("/cases/{id}/recipients", post(office::copies::note))
        .route("/cases/{id}/approval", post(office::step::approve))
        .route("/cases/{id}/files/{sha256}", get(office::attached))
        .route("/cases/{id}/extension", post(office::longer::draft))
        .route("/cases/{id}/steps/{to}", get(office::step::form).post(office::step::draft))
        .route("/bans", get(office::bans::form).post(office::bans::lift))
        .route("/search", get(office::search::form).post(office::search::find))
        .route("/holds", get(office::holds::list))
        .route("/holds/new", get(office::holds::blank).post(office::holds::place))
        .route("/holds/{id}", get(office::holds::show).post(office::holds::answer))
        .route("/review", get(review::list))
        .route("/review/{id}", get(review::show).post(review::draft))
        .route("/review/{id}/both", get(review::file::both))
        .route("/review/{id}/changes", get(review::changes::show))
        .route("/review/{id}/files/{sha256}", get(review::file::show))
        .route("/review/{id}/files/{sha256}/picture", get(review::file::picture))
        .route("/review/{id}/files/{sha256}/pages/{page}", get(review::file::page))
        .route("/submissions", get(submission::list))
        .route("/submissions/new", get(submit::page))
        .route("/submissions/{id}", get(submission::show))
        .route("/submissions/{id}/amend", get(submit::again))
        .route(
            "/submissions/{id}/certificate",
            get(office::certificate::form).post(office::certificate::make),
        )
        .route(
            "/submissions/{id}/cases/{case}",
            get(office::counter::form).post(office::counter::draft),
        )
        .route("/submissions/{id}/statements", get(submission::statements))
        .route("/submissions/{id}/withdraw", get(withdraw::form).post(withdraw::draft))
        .merge(releases::routes())
        .merge(admin::routes());
    #[cfg(debug_assertions)]
    let pages = pages.route("/styleguide", get(styleguide::show));
    pages
}
