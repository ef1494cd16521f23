//! The demo's entry page, whose links sign a visitor in as any member. Only `attestry demo` serves it.

use std::{net::IpAddr, sync::Arc};

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{AppState, limits::Limits};
use axum::{
    Extension, Router,
    extract::{Path, Request},
    http::{HeaderMap, StatusCode, header, uri::Authority},
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
    routing::get,
};

use crate::frame::{Frame, Kept};

/// The roles that get a card, each with the message that suggests what to try.
const CARDS: [(&str, &str); 6] = [
    ("contractor", "demo-try-contractor"),
    ("reviewer", "demo-try-reviewer"),
    ("legal", "demo-try-legal"),
    ("admin", "demo-try-admin"),
    ("consumer", "demo-try-consumer"),
    ("auditor", "demo-try-auditor"),
];

tokio::task_local! {
    /// Set while the demo's router handles a request.
    static IN_DEMO: ();
}

/// What the entry page offers.
pub struct Demo {
    /// The first member of each role gets its card; the others are listed below.
    pub members: Vec<DemoMember>,
    /// Names and contents of the unredacted sample's files.
    pub sample: Vec<(&'static str, Vec<u8>)>,
    /// Path of a claimant's case page.
    pub case_path: Option<String>,
}

/// A fictitious member.
pub struct DemoMember {
    /// Full name.
    pub name: &'static str,
    /// Role, as the API names it.
    pub role: &'static str,
    /// Whether they handle the notices that arrive through the public form.
    pub handles_public_notices: bool,
    /// A sign-in link that contains their private key.
    pub link: String,
}

impl DemoMember {
    fn initials(&self) -> String {
        self.name.split(' ').filter_map(|word| word.chars().next()).take(2).collect()
    }
}

#[derive(Template)]
#[template(path = "demo.html")]
struct EntryPage<'a> {
    f: &'a Frame,
    demo: &'a Demo,
    cards: Vec<(&'a DemoMember, &'static str)>,
    others: Vec<&'a DemoMember>,
}

/// As [`crate::router`], with the entry page at `/demo`. The caller must listen on loopback only.
pub fn router(app: AppState, limits: Limits, demo: Demo) -> Router {
    let pages = Router::new()
        .route("/demo", get(entry))
        .route("/demo/sample/{name}", get(sample))
        .route_layer((Extension(Arc::new(demo)), middleware::from_fn(require_local)));
    let in_demo = |request: Request, next: Next| IN_DEMO.scope((), next.run(request));
    crate::router_with(app, limits, pages).layer(middleware::from_fn(in_demo))
}

/// Whether a page shows the banner that leads back to the entry page.
pub(crate) fn has_banner(path: &str) -> bool {
    IN_DEMO.try_with(|()| path != "/demo").unwrap_or(false)
}

async fn entry(Extension(demo): Extension<Arc<Demo>>, f: Frame) -> Response {
    let mut others: Vec<&DemoMember> = demo.members.iter().collect();
    let card = |(role, hint)| {
        let first = others.iter().position(|member| member.role == role)?;
        Some((others.remove(first), hint))
    };
    let cards = CARDS.into_iter().filter_map(card).collect();
    f.show_as(StatusCode::OK, Kept::No, &EntryPage { f: &f, demo: &demo, cards, others })
}

async fn sample(
    Extension(demo): Extension<Arc<Demo>>,
    Path(name): Path<String>,
) -> Result<Response, Problem> {
    let file = demo.sample.iter().find(|(known, _)| *known == name);
    let (name, bytes) =
        file.ok_or_else(|| Problem::not_found("no such sample file; /demo lists them"))?;
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream".to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{name}\"")),
    ];
    Ok((headers, bytes.clone()).into_response())
}

async fn require_local(request: Request, next: Next) -> Response {
    if is_local(request.headers()) {
        return next.run(request).await;
    }
    let detail = "the demo opens only on the computer that runs it, and not from another site; \
                  paste the address that `attestry demo --keep` printed into the address bar";
    Problem::new(StatusCode::FORBIDDEN, "forbidden", "Not allowed", detail).into_response()
}

/// Rules out DNS rebinding, proxies that identify themselves, and requests that another site started.
fn is_local(headers: &HeaderMap) -> bool {
    let host = headers.get("host").and_then(|host| Authority::try_from(host.as_bytes()).ok());
    let Some(host) = host else { return false };
    let name = host.host().trim_matches(['[', ']']);
    let is_loopback = name == "localhost" || name.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
    is_loopback
        && !["forwarded", "x-forwarded-for"].into_iter().any(|name| headers.contains_key(name))
        && headers.get("origin").is_none_or(|origin| *origin == format!("http://{host}"))
        && headers.get("sec-fetch-site").is_none_or(|site| site == "none" || site == "same-origin")
}
