//! Signing in through the identity provider: there and back.

use attestry_api::{
    identity::{
        oidc::{SignInAnswer, SignInInvitation},
        sessions::SessionAnswer,
    },
    problem::Problem,
};
use attestry_service::identity::{enroll::Invited, sign_in::SignedIn};
use attestry_store::{identity::sessions::SessionMethod, ledger::Role};
use axum::{
    Json,
    extract::{FromRequestParts as _, Query, Request, State},
    http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header, request::Parts},
    response::{Html, IntoResponse as _, Response},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::keys::enrolment_link;
use crate::{
    App, AppState,
    auth::Caller,
    oidc::{Oidc, OidcError, SIGN_IN_SECONDS_MAX, VouchedFor, Wish, log_refusal},
    open::SignsIn,
    session::{SESSION_COOKIE, SameSite, cookie, session_cookie, set_cookie},
    wants_page,
};

/// Binds a sign-in to the browser that began it.
const BROWSER_COOKIE: &str = "__Host-attestry-login";
/// Answers that hold secrets stay in nobody's cache.
const NO_STORE: (HeaderName, HeaderValue) =
    (header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
/// The page loads nothing, sends nothing, and is in nobody's frame.
const PAGE_POLICY: (HeaderName, HeaderValue) = (
    header::CONTENT_SECURITY_POLICY,
    HeaderValue::from_static(
        "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    ),
);

/// The page's own address holds the code.
const NO_REFERRER: (HeaderName, HeaderValue) =
    (header::REFERRER_POLICY, HeaderValue::from_static("no-referrer"));

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(login)).routes(routes!(callback))
}

fn provider(app: &AppState) -> Result<&Oidc, Problem> {
    app.oidc.as_deref().ok_or_else(|| {
        Problem::not_found("this service has no identity provider; sign in with your key")
    })
}

#[derive(Deserialize, IntoParams)]
struct Where {
    /// Program to sign in to. Required if your groups grant roles in several.
    program: Option<String>,
}

/// Redirect a browser to the identity provider to sign in. If the browser is already signed in with
/// a key, the identity is linked to that key's holder.
#[utoipa::path(
    get, path = "/api/v1/oidc/login", tag = "Sessions", params(Where),
    responses(
        (status = 303, description = "Redirect to the identity provider"),
        (status = 404, body = Problem, description = "This service has no identity provider"),
        (status = 503, body = Problem, description = "The identity provider is unavailable"),
    )
)]
async fn login(
    State(app): App,
    _: SignsIn,
    Query(destination): Query<Where>,
    request: Request,
) -> Result<Response, Problem> {
    let (parts, _) = request.into_parts();
    let oidc = provider(&app)?;
    let wish = Wish { program: destination.program, person: known(&app, &parts).await };
    let begun = oidc
        .begin(wish, app.service.now(), || app.service.random())
        .await
        .map_err(|error| refusal(&error))?;
    oidc.share(&app.service, &begun).await?;
    let location = HeaderValue::try_from(begun.url)
        .map_err(|_| refusal(&OidcError::Exchange("the provider's address is not a URL".into())))?;
    // Sent along when the provider sends the browser back, so not strict.
    let browser = set_cookie(BROWSER_COOKIE, &begun.browser, SameSite::Lax, SIGN_IN_SECONDS_MAX)?;
    let headers = [NO_STORE, (header::SET_COOKIE, browser), (header::LOCATION, location)];
    Ok((StatusCode::SEE_OTHER, headers).into_response())
}

/// Whom a session shows the caller to be, if it began with their key. A provider's word is not
/// enough to link another identity.
async fn known(app: &AppState, parts: &Parts) -> Option<Uuid> {
    cookie(&parts.headers, SESSION_COOKIE)?;
    let caller = Caller::of(app, parts).await.ok()?;
    caller.session.filter(|session| session.method == SessionMethod::Key)?;
    app.service.identity.holder_of(&caller.key).await.ok()?
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct Answer {
    /// Identifies the sign-in.
    state: String,
    /// The authorization code.
    code: Option<String>,
    /// The provider (RFC 9207).
    iss: Option<String>,
    /// The provider's error code.
    error: Option<String>,
    /// The provider's description of the error.
    error_description: Option<String>,
}

/// Complete a sign-in when the identity provider redirects the browser back.
#[utoipa::path(
    get, path = "/api/v1/oidc/callback", tag = "Sessions", params(Answer),
    responses(
        (status = 200, body = SignInAnswer, description = "Signed in, or invited; a page for browsers"),
        (status = 403, body = Problem, description = "The sign-in was rejected, or the user's groups grant no role"),
        (status = 404, body = Problem, description = "This service has no identity provider"),
        (status = 409, body = Problem, description = "Several programs, or another person's identity or address"),
        (status = 503, body = Problem, description = "The identity provider is unavailable"),
    )
)]
async fn callback(State(app): App, _: SignsIn, request: Request) -> Result<Response, Problem> {
    let (mut parts, _) = request.into_parts();
    let oidc = provider(&app)?;
    // Not an argument, so that a service without a provider says so first.
    let Query(answer) = Query::<Answer>::from_request_parts(&mut parts, &app)
        .await
        .map_err(|error| Problem::malformed(error.to_string()))?;
    let now = app.service.time();
    let returned = match cookie(&parts.headers, BROWSER_COOKIE) {
        Some(browser) => oidc.returned_to_any_node(&app.service, &answer.state, browser).await?,
        None => None,
    };
    let returned = returned.ok_or_else(|| {
        refused("this sign-in has expired or was started in another browser; start again")
    })?;
    if let Some(error) = &answer.error {
        let error = log_refusal(error, answer.error_description.as_deref());
        return Err(refused(format!(
            "the identity provider denied the sign-in ({error}); try again, or ask the operator, \
             whose log has the details"
        )));
    }
    let code = answer.code.ok_or_else(|| refused("the identity provider denied the sign-in"))?;
    let issuer = answer.iss.as_deref();
    let vouched = oidc.finish_with_unverified(returned, code, issuer, now).await;
    let (VouchedFor { identity, groups, wish }, unverified) =
        vouched.map_err(|error| refusal(&error))?;
    let granted = oidc.settings().granted(&groups);
    let program = wish.program.as_deref();
    let claimed = (&identity, unverified.as_deref());
    let signed_in =
        app.service.identity.sign_in_claiming(claimed, &granted, program, wish.person).await?;
    let signed_in = match signed_in {
        SignedIn::Invited(invited) if reads_first(&app, &parts.headers, &invited) => {
            SignedIn::Session(app.service.identity.sign_in_without_key(&invited.code).await?)
        }
        other => other,
    };
    respond(&app, &parts.headers, signed_in)
}

/// Whether a user without a key gets a session instead of the invitation: staff do, in a browser, if the service has
/// pages. Contractors have nothing to read before they sign.
fn reads_first(app: &AppState, headers: &HeaderMap, invited: &Invited) -> bool {
    let has_pages = app.base_url.matches('/').count() == 2;
    let is_staff = invited.invitation.roles.as_slice().iter().any(|role| *role != Role::Contractor);
    has_pages && is_staff && wants_page(headers)
}

fn respond(app: &AppState, headers: &HeaderMap, outcome: SignedIn) -> Result<Response, Problem> {
    let browser = set_cookie(BROWSER_COOKIE, "", SameSite::Lax, 0)?;
    let (answer, session) = match &outcome {
        SignedIn::Session(opened) => {
            let signed_in = Some(SessionAnswer::new(&opened.record, &opened.secret));
            (SignInAnswer { signed_in, invitation: None }, Some(session_cookie(&opened.secret)?))
        }
        SignedIn::Invited(invited) => {
            let invitation = Some(invitation(&app.base_url, invited));
            (SignInAnswer { signed_in: None, invitation }, None)
        }
    };
    let body = match wants_page(headers) {
        true => ([PAGE_POLICY, NO_REFERRER], Html(page(&app.base_url, &answer))).into_response(),
        false => Json(answer).into_response(),
    };
    let mut response = ([NO_STORE, (header::SET_COOKIE, browser)], body).into_response();
    if let Some(session) = session {
        response.headers_mut().append(header::SET_COOKIE, session);
    }
    Ok(response)
}

fn invitation(base_url: &str, Invited { code, invitation }: &Invited) -> SignInInvitation {
    SignInInvitation {
        code: code.clone(),
        link: enrolment_link(base_url, code),
        roles: invitation.roles.as_slice().iter().map(|role| role.as_str().to_owned()).collect(),
        program: invitation.program.clone(),
        expires_at: invitation.expires_at,
    }
}

/// A few lines for whoever is at the browser.
fn page(base_url: &str, answer: &SignInAnswer) -> String {
    let base = escaped(base_url);
    let said = match &answer.invitation {
        None => format!("<h1>Signed in</h1><p><a href=\"{base}/submissions\">Continue</a></p>"),
        Some(invitation) => format!(
            "<h1>Last step: enroll your key</h1><p>You are eligible for the role {} in the \
             program {}. Use this link to enroll your signing key. It works once, expires in an \
             hour and will not be shown again.</p><p><a href=\"{link}\">Create a key in this \
             browser</a></p><p>Or use the command-line tool:</p><pre>attestry enroll '{link}'</pre>",
            escaped(&invitation.roles.join(", ")),
            escaped(&invitation.program),
            link = escaped(&invitation.link),
        ),
    };
    format!(
        "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><title>Attestry</title>\
         <meta name=\"viewport\" content=\"width=device-width\"></head><body><main>{said}</main></body></html>"
    )
}

fn escaped(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '&' => safe.push_str("&amp;"),
            '<' => safe.push_str("&lt;"),
            '>' => safe.push_str("&gt;"),
            '"' => safe.push_str("&quot;"),
            '\'' => safe.push_str("&#39;"),
            other => safe.push(other),
        }
    }
    safe
}

fn refused(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::FORBIDDEN, "sign-in-refused", "Sign-in rejected", detail)
}

/// What whoever signs in reads; the operator's log has the rest.
fn refusal(error: &OidcError) -> Problem {
    tracing::warn!(%error, "a sign-in through the identity provider failed");
    if error.is_outage() {
        let detail = "the identity provider is unavailable; try again, or sign in with your key";
        let title = "Identity provider unavailable";
        return Problem::new(
            StatusCode::SERVICE_UNAVAILABLE,
            "provider-unavailable",
            title,
            detail,
        );
    }
    refused(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_shows_what_it_is_given_as_text() {
        let invitation = SignInInvitation {
            code: "c".into(),
            link: "http://127.0.0.1/enroll#c".into(),
            roles: vec!["legal".into()],
            program: "<script>'\"&".into(),
            expires_at: 1,
        };
        let answer = SignInAnswer { signed_in: None, invitation: Some(invitation) };
        let page = page("http://127.0.0.1", &answer);
        assert!(page.contains("&lt;script&gt;&#39;&quot;&amp;"), "{page}");
        assert!(!page.contains("<script"), "{page}");
        assert!(page.contains("enroll#c"), "{page}");
    }
}
