//! Inviting and enrolling members.

use std::{collections::BTreeSet, path::Path};

use attestry_api::identity::{
    approvals::ApprovalRequestInfo,
    invitations::InvitationCreated,
    keys::{EnrollAnswer, InviteRequest},
};
use attestry_client::{Client, failure::Failure, pin::Pin};
use attestry_platform::keys::{LocalSigner, Signer as _};
use reqwest::Method;

use crate::Error;

/// A key that was enrolled.
#[non_exhaustive]
pub struct Enrollment {
    /// A client that signs with the key.
    pub client: Client,
    /// The key's record and its log entry.
    pub answer: EnrollAnswer,
    /// Whether the pin next to the key was written now. Confirm a new pin's fingerprint with the operator.
    pub is_new_pin: bool,
}

/// Splits an invitation link into the service's URL and the code.
///
/// # Errors
/// Text that is not an invitation link.
pub fn parse_link(link: &str) -> Result<(&str, &str), Error> {
    const FORM: &str =
        "the link must look like https://log.example.com/enroll#CODE; quote it in a shell";
    link.split_once("/enroll#").ok_or_else(|| Failure::usage(FORM).into())
}

/// Accepts an invitation with `signer`, and pins the log next to its file `key`. Without `trust`, it pins the log that responds.
///
/// # Errors
/// An invalid invitation, or a service that is another log.
pub async fn enroll(
    server: &str,
    code: &str,
    signer: LocalSigner,
    key: &Path,
    trust: Option<&Path>,
) -> Result<Enrollment, Error> {
    let (pin, is_new_pin) = Pin::for_enrolment(server, key, trust).await?;
    let client = Client::pinned(server, signer, pin).await?;
    let answer = client.enroll(code).await?;
    if is_new_pin {
        client.pin()?.write_beside(key, server)?;
    }
    Ok(Enrollment { client, answer, is_new_pin })
}

/// Creates an invitation. Under dual control, it also signs the approval request as the inviter, and returns that.
///
/// # Errors
/// A refusal if the key may not invite.
pub async fn invite(
    client: &Client,
    request: &InviteRequest,
) -> Result<(InvitationCreated, Option<ApprovalRequestInfo>), Error> {
    let created: InvitationCreated =
        client.send_json(Method::POST, "/api/v1/invitations", request).await?;
    let waiting = request.person.iter().filter(|_| created.awaits_approval);
    let waiting: Vec<&str> = waiting.map(|person| person.email.as_str()).collect();
    let signed = sign_grants(client, &request.program, Some(&request.roles), &waiting).await?;
    Ok((created, signed.into_iter().next()))
}

/// Signs the approval requests that the caller's invitations to these addresses made, for these roles or for any.
#[doc(hidden)]
pub async fn sign_grants(
    client: &Client,
    program: &str,
    roles: Option<&[String]>,
    addresses: &[&str],
) -> Result<Vec<ApprovalRequestInfo>, Failure> {
    if addresses.is_empty() {
        return Ok(Vec::new());
    }
    let roles =
        roles.map(|roles| Vec::from_iter(BTreeSet::from_iter(roles.iter().cloned())).join(" "));
    let is_listed = |email: &str| addresses.iter().any(|it| it.trim().eq_ignore_ascii_case(email));
    sign_own(client, |request| {
        request.program == program
            && roles.as_ref().is_none_or(|roles| request.subject == *roles)
            && request.person.as_ref().is_some_and(|person| is_listed(&person.email))
    })
    .await
}

/// Signs the caller's own requests that `is_meant` picks. Someone who is not an officer of the program has none.
#[doc(hidden)]
pub async fn sign_own(
    client: &Client,
    is_meant: impl Fn(&ApprovalRequestInfo) -> bool,
) -> Result<Vec<ApprovalRequestInfo>, Failure> {
    let own = client.signer()?.public_key().thumbprint().to_string();
    let mut signed = Vec::new();
    for request in client.approval_requests().await? {
        if request.requested_by.as_ref().is_some_and(|by| by.key == own) && is_meant(&request) {
            signed.push(client.approve(&request).await?);
        }
    }
    Ok(signed)
}

/// The chosen program, or else the caller's own. `operations` collects no work, so its members get `main`.
#[doc(hidden)]
pub async fn program_or_own(client: &Client, chosen: Option<&str>) -> Result<String, Failure> {
    if let Some(program) = chosen {
        return Ok(program.to_owned());
    }
    Ok(match &client.programs().await?[..] {
        [own] if own.name != "operations" => own.name.clone(),
        _ => "main".to_owned(),
    })
}
