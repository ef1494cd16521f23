//! What depends on the address at which users reach the service.

use std::sync::Arc;

use attestry::{
    http::{self, AppState, EntriesAccess, limits::Limits},
    web,
};
use axum::Router;
use reqwest::Method;
use tokio::net::TcpListener;

use crate::api::{
    sessions::{Browser, answer_challenge},
    support::{Answer, Call, Server},
};

const CURRENT: &str = "/api/v1/sessions/current";

/// All routes of the server's service, as if users reached it at this address.
fn router(server: &Server, public_url: &str) -> Router {
    let state = AppState {
        service: Arc::clone(&server.service),
        entries: EntriesAccess::Members,
        base_url: public_url.into(),
        metrics: http::metrics::install().unwrap(),
        oidc: None,
        webhooks: Default::default(),
        notices: Arc::default(),
        links: Arc::default(),
    };
    web::router(state, Limits::default())
}

/// Serves what `routes` makes for a new address on loopback, and returns that address.
async fn serve(routes: impl FnOnce(&str) -> Router) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let routes = routes(&url);
    tokio::spawn(async move { axum::serve(listener, routes).await });
    url
}

/// The cookies that a browser keeps if it drops `Secure` ones.
fn plain_cookies(answer: &Answer) -> Vec<&str> {
    let cookies = answer.headers.get_all("set-cookie").iter().map(|it| it.to_str().unwrap());
    cookies.filter(|cookie| !cookie.contains("Secure")).collect()
}

#[tokio::test]
async fn a_browser_that_drops_secure_cookies_signs_in_on_plain_loopback_only() {
    let mut server = Server::start().await;
    let member = server.contractor().await;
    let answer = answer_challenge(&server, &member).await.status(201);
    let browser = Browser::of(&answer, &answer.json());
    let cookie = format!("attestry-loopback-attestry={}", browser.secret);
    let attributes = "Path=/; HttpOnly; SameSite=Strict; Max-Age";
    assert_eq!(plain_cookies(&answer), [format!("{cookie}; {attributes}=43200")]);
    server.get(CURRENT).header("cookie", &cookie).send().await.status(200);

    let own = server.url.clone();
    for public_url in ["https://127.0.0.1", "https://log.test", "http://log.test"] {
        let url = serve(|_| router(&server, public_url)).await;
        server.url = url;
        browser.get(&server, CURRENT).send().await.status(200);
        server.get(CURRENT).header("cookie", &cookie).send().await.status(401);
        let form = "application/x-www-form-urlencoded";
        let choice = server.post("/language").header("content-type", form);
        let chosen = choice.body("language=de&back=/").send().await.status(303);
        assert!(plain_cookies(&chosen).is_empty(), "{public_url}: {chosen:?}");
    }

    server.url = own;
    let sign_out = || Call::new(&server, Method::DELETE, CURRENT).header("cookie", &cookie);
    sign_out().send().await.status(403);
    let ended = sign_out().header("x-csrf-token", &browser.csrf).send().await.status(204);
    assert_eq!(plain_cookies(&ended), [format!("attestry-loopback-attestry=; {attributes}=0")]);
}

#[tokio::test]
async fn under_a_path_the_api_works_and_pages_say_why_they_are_off() {
    let mut server = Server::start().await;
    let member = server.contractor().await;
    let html = "text/html,application/xhtml+xml";
    server.get("/sign-in").header("accept", html).send().await.status(200);
    // Nesting strips the path, as a proxy does.
    let proxy =
        |url: &str| Router::new().nest_service("/work", router(&server, &format!("{url}/work")));
    let url = serve(proxy).await;
    server.url = format!("{url}/work");

    server.submission(&member).await;
    server.get("/api/v1/submissions").by(&member).send().await.status(200);
    for path in ["/checkpoint", "/verify.html"] {
        server.get(path).header("accept", html).send().await.status(200);
    }
    for path in ["/", "/sign-in", "/enroll", "/notices/new"] {
        let page = server.get(path).header("accept", html).send().await.status(404);
        let page = String::from_utf8(page.body).unwrap();
        assert!(page.contains("--public-url") && !page.contains("href"), "{page}");
        let problem = server.get(path).send().await.refused((404, "not-found", "Not found"));
        assert!(problem["detail"].as_str().unwrap().contains("--public-url"), "{problem}");
    }
}
