//! Takedown: notices by anybody, cases and holds by legal officers, objections by contractors, answers
//! by whoever a hold names.

mod attached;
pub mod case;
mod extend;
pub mod hold;
mod messages;
mod names;
pub mod notice;
pub mod own;
pub mod recipients;
pub mod search;

use attestry_api::identity::keys::KeyInfo;
use attestry_client::Client;
use attestry_platform::{
    entropy::{OsEntropy, random_bytes},
    keys::Signer as _,
};
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{
    cose::Subject,
    payload::{Official, OfficialBody, Payload, fields::Salt, key_event::MemberRole},
};
use serde_json::Value;
use uuid::Uuid;

use super::{
    office::Signing,
    output::{Failure, Output},
    register::say,
    submit,
};

/// Reads a text of a payload, or says which option it is unusable in.
pub(super) fn read<T: std::str::FromStr<Err: std::fmt::Display>>(
    option: &str,
    text: &str,
) -> Result<T, Failure> {
    text.parse().map_err(|error| Failure::usage(format!("{option} {text}: {error}")))
}

/// Shows, signs and registers what is said in an office: by a legal officer about a hold or case, by a
/// contractor against one, by a consumer about a release.
pub(super) async fn state<B: OfficialBody>(
    client: &Client,
    (about, body): (Uuid, B),
    signing: &Signing,
    output: &Output,
) -> Result<Value, Failure>
where
    Payload: From<Official<B>>,
{
    let capacity = match B::KIND.speaker().roles() {
        roles @ [_, _, ..] => role_among(client, roles).await?,
        _ => own_role::<B>(),
    };
    state_as(client, (about, body), (capacity, signing), output).await
}

/// The first of these roles that the caller's key has.
async fn role_among(client: &Client, roles: &[MemberRole]) -> Result<MemberRole, Failure> {
    let key = client.signer()?.public_key().thumbprint();
    let info: KeyInfo = client.get(&format!("/api/v1/keys/{key}")).await?;
    let own = roles.iter().find(|role| info.roles.iter().any(|it| it == role.as_str()));
    own.copied()
        .ok_or_else(|| Failure::refused("this key has no role that can sign this statement"))
}

/// The same for whoever speaks in another role.
async fn state_as<B: OfficialBody>(
    client: &Client,
    (about, body): (Uuid, B),
    (capacity, signing): (MemberRole, &Signing),
    output: &Output,
) -> Result<Value, Failure>
where
    Payload: From<Official<B>>,
{
    let catalogue = submit::catalogue(client).await?;
    let payload = draft_as(&catalogue, body, (capacity, signing))?;
    register(client, (about, &payload), (&catalogue, signing), output).await
}

/// Shows, signs and registers a payload that is filled in.
async fn register(
    client: &Client,
    (about, payload): (Uuid, &Payload),
    (catalogue, signing): (&ClauseCatalogue, &Signing),
    output: &Output,
) -> Result<Value, Failure> {
    let out = signing.out.as_deref();
    let subject = Subject::Submission(about);
    let said = say(client, subject, payload, catalogue, (out, signing.yes), output).await?;
    output.good(format_args!("{}: entry {}", payload.kind().as_str(), said.registered.index));
    Ok(said.tell(payload, out, output))
}

/// Fills in what is said in the role that says such a thing, under the clause text in force.
///
/// # Errors
/// A [`Failure`] if the service has no text for it.
pub(super) fn draft<B: OfficialBody>(
    catalogue: &ClauseCatalogue,
    body: B,
    signing: &Signing,
) -> Result<Payload, Failure>
where
    Payload: From<Official<B>>,
{
    draft_as(catalogue, body, (own_role::<B>(), signing))
}

/// The role in which statements of a kind are made.
fn own_role<B: OfficialBody>() -> MemberRole {
    B::KIND.speaker().roles().first().copied().unwrap_or(MemberRole::Legal)
}

fn draft_as<B: OfficialBody>(
    catalogue: &ClauseCatalogue,
    body: B,
    (capacity, signing): (MemberRole, &Signing),
) -> Result<Payload, Failure>
where
    Payload: From<Official<B>>,
{
    draft_under((catalogue, B::KIND.as_str()), body, (capacity, signing))
}

/// The same under another clause set than that of its kind.
fn draft_under<B: OfficialBody>(
    (catalogue, set): (&ClauseCatalogue, &str),
    body: B,
    (capacity, signing): (MemberRole, &Signing),
) -> Result<Payload, Failure>
where
    Payload: From<Official<B>>,
{
    let envelope = signing.envelope(catalogue, set, capacity)?;
    let salt = Salt(random_bytes(&OsEntropy));
    Ok(Official::new(salt, envelope, body).map_err(Failure::usage)?.into())
}
