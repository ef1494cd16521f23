//! Takedown: notices by anybody, cases and holds by legal officers, objections by contractors, answers
//! by whoever a hold names.

mod attached;
pub mod case;
mod extend;
pub mod hold;
mod matter;
mod messages;
mod names;
pub mod notice;
pub mod own;
mod progress;
pub mod recipients;
mod reply;
pub mod search;

use attestry_client::Client;
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{
    cose::Subject,
    payload::{Official, OfficialBody, Payload},
};
use attestry_sdk::{Event, signing::Logged};
use attestry_terminal::show_event;
use serde_json::Value;
use uuid::Uuid;

use super::{
    office::Signing,
    output::{Failure, Output},
};

pub(super) use attestry_sdk::statements::parse_field as read;

/// Shows, signs and logs a statement of an officer, contractor or consumer, and returns the command's JSON result.
pub(super) async fn state<B: OfficialBody>(
    client: &Client,
    body: B,
    signing: &Signing,
    output: &Output,
) -> Result<Value, Failure>
where
    Payload: From<Official<B>>,
{
    Ok(report_logged(&signing.options(output)?.sign(client, body).await?, output))
}

/// As [`state`], for a complete payload.
async fn register(
    client: &Client,
    (about, payload): (Uuid, &Payload),
    (catalogue, signing): (&ClauseCatalogue, &Signing),
    output: &Output,
) -> Result<Value, Failure> {
    let (options, subject) = (signing.options(output)?, Subject::Submission(about));
    Ok(report_logged(&options.sign_payload(client, subject, payload, catalogue).await?, output))
}

fn report_logged(logged: &Logged, output: &Output) -> Value {
    show_event(Event::Logged(logged), output);
    serde_json::json!(logged)
}
