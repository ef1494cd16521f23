//! Invitations and keys.

use attestry_api::{
    identity::invitations::InvitationCreated,
    identity::keys::{
        EnrollAnswer, EnrollRequest, InvitationInfo, InviteAnswer, InviteRequest, KeyInfo,
        PersonRequest,
    },
    problem::Problem,
    registration::statements::Registered,
};
use attestry_proof::{
    key::{PublicKey, Thumbprint},
    size::LeafIndex,
};
use attestry_service::{
    ServiceError,
    identity::{enroll::Invited, members::PersonProfile},
};
use attestry_store::ledger::{KeyRecord, Role, Roles};
use axum::{
    Json,
    extract::{Path, Query, Request, State},
    http::StatusCode,
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{BODY_BYTES_MAX, Caller, Possession, SignedBody, read_body},
    open::{Enrolls, ReadsKeys},
    routes::{registration::statements::json_body, transparency::log::digest},
};

/// Keys in one answer.
const KEYS_MAX: u32 = 500;
/// Invitations in one answer.
const INVITATIONS_MAX: u32 = 500;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(invite, invitations))
        .routes(routes!(cancel_invitation))
        .routes(routes!(enroll, list))
        .routes(routes!(show))
}

/// Invite a member, by e-mail if the service has a mail server (administrators).
#[utoipa::path(
    post, path = "/api/v1/invitations", tag = "Keys", request_body = InviteRequest,
    responses(
        (status = 201, body = InvitationCreated, description = "The code, shown once"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator"),
    ),
    security(("request-token" = []))
)]
async fn invite(
    State(app): App,
    body: SignedBody,
) -> Result<(StatusCode, Json<InvitationCreated>), Problem> {
    let request = json_body(&body.bytes)?;
    Ok((StatusCode::CREATED, Json(create_invitation(&app, &body.key, request).await?)))
}

/// Makes an invitation, and e-mails it if possible.
///
/// # Errors
/// A problem with status 400 for an unknown role, or for what the service refuses.
pub async fn invited(
    app: &AppState,
    by: &KeyRecord,
    request: InviteRequest,
) -> Result<InviteAnswer, Problem> {
    let InvitationCreated { id, code, link, expires_at, .. } =
        create_invitation(app, by, request).await?;
    Ok(InviteAnswer { id, code, link, expires_at })
}

/// The same, with how it is delivered.
///
/// # Errors
/// As for [`invited`].
#[doc(hidden)]
pub async fn create_invitation(
    app: &AppState,
    by: &KeyRecord,
    request: InviteRequest,
) -> Result<InvitationCreated, Problem> {
    let roles = parse_roles(request.roles.iter().map(String::as_str))?;
    let mut invited = match request.person {
        None => app.service.identity.invite(by, roles, &request.program, None).await?,
        Some(PersonRequest { name, email }) => {
            let profile = PersonProfile { name, email };
            app.service.identity.invite_person(by, roles, &request.program, &profile).await?
        }
    };
    let emailed = app.service.notifications.deliver_invitation(&mut invited).await?;
    created(app, invited, emailed).await
}

pub(super) async fn created(
    app: &AppState,
    invited: Invited,
    emailed: bool,
) -> Result<InvitationCreated, Problem> {
    let awaits_approval = invited.code.is_empty()
        && app.service.notifications.awaits_approval(&invited.invitation).await?;
    let mut created = InvitationCreated::new(answer_of(app, invited), emailed && !awaits_approval);
    created.awaits_approval = awaits_approval;
    Ok(created)
}

fn answer_of(app: &AppState, invited: Invited) -> InviteAnswer {
    let link = if invited.code.is_empty() {
        String::new()
    } else {
        enrolment_link(&app.base_url, &invited.code)
    };
    let (id, expires_at) = (invited.invitation.code_digest.to_hex(), invited.invitation.expires_at);
    InviteAnswer { id, code: invited.code, link, expires_at }
}

/// Reads the names of roles.
///
/// # Errors
/// A problem with status 400.
#[doc(hidden)]
pub fn parse_roles<'a>(words: impl Iterator<Item = &'a str>) -> Result<Roles, Problem> {
    let roles: Option<Vec<Role>> = words.map(Role::parse).collect();
    roles.map(Roles::new).ok_or_else(|| {
        Problem::malformed(
            "each role must be one of: admin, contractor, reviewer, legal, consumer, auditor",
        )
    })
}

#[derive(Deserialize, IntoParams)]
struct After {
    /// Continue after the invitation with this ID.
    after: Option<String>,
}

/// List open invitations, without their codes (administrators).
#[utoipa::path(
    get, path = "/api/v1/invitations", operation_id = "list_invitations", tag = "Keys", params(After),
    responses(
        (status = 200, body = Vec<InvitationInfo>, description = "At most 500, ordered by ID"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator"),
    ),
    security(("request-token" = []))
)]
async fn invitations(
    State(app): App,
    Query(page): Query<After>,
    caller: Caller,
) -> Result<Json<Vec<InvitationInfo>>, Problem> {
    let after = page.after.as_deref().map(digest).transpose()?;
    let open = app.service.identity.invitations(&caller.key, after, INVITATIONS_MAX).await?;
    Ok(Json(open.iter().map(InvitationInfo::from).collect()))
}

/// Revoke an unused invitation (administrators).
#[utoipa::path(
    delete, path = "/api/v1/invitations/{id}", tag = "Keys",
    params(("id" = String, Path, description = "Invitation ID, hex")),
    responses(
        (status = 204, description = "The invitation was revoked"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator"),
        (status = 404, body = Problem, description = "No such invitation, or it was already used"),
    ),
    security(("request-token" = []))
)]
async fn cancel_invitation(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<StatusCode, Problem> {
    app.service.identity.cancel_invitation(&caller.key, digest(&id)?).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Link that an invitation is sent as; the code is in the fragment, which no server's log records.
#[must_use]
pub fn enrolment_link(base_url: &str, code: &str) -> String {
    format!("{base_url}/enroll#{code}")
}

/// Enroll a key with an invitation. The token must be signed by that key.
#[utoipa::path(
    post, path = "/api/v1/keys", tag = "Keys", request_body = EnrollRequest,
    responses(
        (status = 201, body = EnrollAnswer, description = "Enrolled"),
        (status = 401, body = Problem, description = "No proof of possession of the key"),
        (status = 403, body = Problem, description = "Invitation unknown, used or expired"),
        (status = 409, body = Problem, description = "Key already enrolled"),
    ),
    security(("request-token" = []))
)]
async fn enroll(
    State(app): App,
    _: Enrolls,
    request: Request,
) -> Result<(StatusCode, Json<EnrollAnswer>), Problem> {
    let (parts, body) = request.into_parts();
    let bytes = read_body(body, BODY_BYTES_MAX).await?;
    let asked: EnrollRequest = json_body(&bytes)?;
    let key = URL_SAFE_NO_PAD.decode(&asked.public_key);
    let key =
        key.map_err(|_| Problem::malformed("public_key must be 32 bytes in unpadded base64url"))?;
    let key = PublicKey::from_bytes(&key).map_err(ServiceError::from)?;
    // Before the token: it is written down, and whoever has no invitation makes nobody write.
    app.service.identity.require_invitation(&asked.code).await?;
    let proven = Possession::verify(&app, &parts, key, bytes).await?;
    let (record, logged) = app.service.identity.enroll(&asked.code, proven.key).await?;
    app.service.renew_dual_control(&record).await;
    let answer = EnrollAnswer { key: KeyInfo::from(&record), registered: Registered::new(&logged) };
    Ok((StatusCode::CREATED, Json(answer)))
}

#[derive(Deserialize, IntoParams)]
struct Page {
    /// Continue with keys enrolled at this position or later.
    #[serde(default)]
    from: u64,
}

/// List keys in order of enrollment. Keys are public; their holders are not.
#[utoipa::path(
    get, path = "/api/v1/keys", operation_id = "list_keys", tag = "Keys", params(Page),
    responses(
        (status = 200, body = Vec<KeyInfo>, description = "At most 500"),
    )
)]
async fn list(
    State(app): App,
    _: ReadsKeys,
    Query(page): Query<Page>,
) -> Result<Json<Vec<KeyInfo>>, Problem> {
    let keys = app
        .service
        .ledger()
        .keys(LeafIndex(page.from), KEYS_MAX)
        .await
        .map_err(ServiceError::from)?;
    Ok(Json(keys.iter().map(KeyInfo::from).collect()))
}

/// Get a key.
#[utoipa::path(
    get, path = "/api/v1/keys/{thumbprint}", operation_id = "show_key", tag = "Keys",
    params(("thumbprint" = String, Path, description = "COSE key thumbprint, base64url")),
    responses(
        (status = 200, body = KeyInfo, description = "The key"),
        (status = 404, body = Problem, description = "No such key"),
    )
)]
async fn show(
    State(app): App,
    _: ReadsKeys,
    Path(thumbprint): Path<String>,
) -> Result<Json<KeyInfo>, Problem> {
    let thumbprint = parse_thumbprint(&thumbprint)?;
    let record = app.service.ledger().key(thumbprint).await.map_err(ServiceError::from)?;
    let record =
        record.ok_or_else(|| Problem::not_found(format!("no key {thumbprint} is enrolled")))?;
    Ok(Json(KeyInfo::from(&record)))
}

/// Reads the name of a key.
///
/// # Errors
/// A problem with status 400.
pub fn parse_thumbprint(text: &str) -> Result<Thumbprint, Problem> {
    Thumbprint::from_base64url(text).ok_or_else(|| {
        Problem::malformed("a key ID (thumbprint) must be 43 characters of unpadded base64url")
    })
}
