//! The API's description (OpenAPI 3.1) and a page to browse it.

mod complete;

use std::io::Read as _;

use axum::{
    Router,
    body::to_bytes,
    http::{StatusCode, header},
    middleware::map_response,
    response::{IntoResponse as _, Response},
};
use flate2::read::GzDecoder;
use utoipa::{
    OpenApi,
    openapi::{
        OpenApi as Document,
        security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityScheme},
    },
};
use utoipa_swagger_ui::{Config, SwaggerUi};

use super::{AppState, session::SESSION_COOKIE};

#[derive(OpenApi)]
#[openapi(
    info(
        title = "Attestry",
        description = "A compliance and provenance ledger: signed attestations about contributed work, in \
             a Merkle log.\n\nStatements are authenticated by their own signatures. All other \
             requests, except public reads, need a single-use token signed by the caller's key: \
             `Authorization: Bearer <JWT>`.\n\nIn addition to the routes listed here, the log \
             serves C2SP tlog-tiles under `/checkpoint` and `/tile/`, and resumable uploads \
             (draft-ietf-httpbis-resumable-upload) under \
             `/api/v1/submissions/{id}/files/{sha256}`.",
        license(name = "Apache-2.0")
    ),
    tags(
        (name = "SCRAPI", description = "Transparency service (IETF SCITT)"),
        (name = "Log", description = "Log metadata and consistency proofs"),
        (name = "Entries", description = "Entries and their proofs"),
        (name = "Statements", description = "Statement registration with JSON responses"),
        (name = "Submissions", description = "Submissions and their chain of custody"),
        (name = "Files", description = "Files of submissions"),
        (name = "Keys", description = "Invitations and keys"),
        (name = "Sessions", description = "Sign-in and sessions"),
        (name = "Policies", description = "Policies, clause texts and decision explanations"),
        (name = "Portal", description = "Service accounts, their drafts and events"),
        (name = "Operations", description = "Health and metrics")
    )
)]
struct Description;

/// The description without paths.
pub(super) fn document() -> Document {
    let mut document = Description::openapi();
    let token = HttpBuilder::new()
        .scheme(HttpAuthScheme::Bearer)
        .bearer_format("JWT")
        .description(Some(
            "EdDSA, typ attestry-auth+jwt; claims iss, sub, aud, iat, exp, jti, htm, htu and, with a body, body",
        ))
        .build();
    let components = document.components.get_or_insert_default();
    components.add_security_scheme("request-token", SecurityScheme::Http(token));
    let account = HttpBuilder::new()
        .scheme(HttpAuthScheme::Bearer)
        .description(Some("The token of a service account, attestry_sa_…"))
        .build();
    components.add_security_scheme("service-account", SecurityScheme::Http(account));
    let cookie = ApiKeyValue::with_description(
        SESSION_COOKIE,
        "Issued by POST /api/v1/sessions and accepted wherever a token of an enrolled key is. \
         State-changing methods also require X-CSRF-Token",
    );
    components.add_security_scheme("session", SecurityScheme::ApiKey(ApiKey::Cookie(cookie)));
    document
}

/// The description at `/openapi.json`, the page at `/docs`.
pub(super) fn browser(document: Document) -> Router<AppState> {
    // The page's own default sends every description to a validator on the network.
    let config = Config::default().validator_url("none");
    let document = complete::complete(serde_json::json!(document));
    let page =
        SwaggerUi::new("/docs").config(config).external_url_unchecked("/openapi.json", document);
    Router::from(page).route_layer(map_response(decompress))
}

/// Swagger UI's files are embedded with gzip, which saves 3 MB. It would send them that way to every client.
async fn decompress(response: Response) -> Response {
    let (mut head, body) = response.into_parts();
    if head.headers.remove(header::CONTENT_ENCODING).is_none() {
        return (head, body).into_response();
    }
    head.headers.remove(header::CONTENT_LENGTH);
    let mut plain = Vec::new();
    match to_bytes(body, usize::MAX).await {
        // A response to HEAD has no body.
        Ok(packed)
            if packed.is_empty() || GzDecoder::new(&packed[..]).read_to_end(&mut plain).is_ok() =>
        {
            Response::from_parts(head, plain.into())
        }
        _ => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}
