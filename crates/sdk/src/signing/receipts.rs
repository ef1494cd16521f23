//! Saves statements with their receipts, and verifies them offline before success is reported.

use std::path::{Path, PathBuf};

use attestry_api::{identity::keys::KeyInfo, registration::statements::Registered};
use attestry_client::{
    Client,
    failure::{Failure, REFUSED},
    pin::Pin,
    write,
};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    keys::Signer as _,
};
use attestry_proof::{
    cose::{Attachments, SignedStatement, Subject, key::encode_key_set},
    hash::Hash,
    payload::Payload,
    size::LeafIndex,
};
use attestry_verify::{Arguments, Report, Verdict};
use reqwest::StatusCode;

use super::sign;

/// Runs the offline verifier over files: every statement must be proven under the pin's policy.
///
/// # Errors
/// A [`Failure`] that names each statement that is not verified, and why.
pub fn require_verified(paths: Vec<PathBuf>, pin: &Pin) -> Result<(), Failure> {
    let arguments = Arguments::of(paths, pin.path().to_owned());
    let report = attestry_verify::run(&arguments).map_err(|error| {
        Failure::refused(format!("the service's response cannot be verified: {error}"))
    })?;
    if report.verified { Ok(()) } else { Err(refusal(&report, pin)) }
}

fn refusal(report: &Report, pin: &Pin) -> Failure {
    let failed: Vec<String> = report
        .statements
        .iter()
        .filter(|statement| statement.verdict != Verdict::Verified)
        .map(|statement| format!("{}: {}", statement.file, statement.reasons.join("; ")))
        .collect();
    let found = if failed.is_empty() { report.to_text(false) } else { failed.join("\n  ") };
    Failure::refused(format!(
        "the service's response does not verify under {}, so there is no proof that it is in the \
         log:\n  {found}\nContact the operator",
        pin.path().display()
    ))
}

fn statement_path(out: &Path, LeafIndex(index): LeafIndex, kind: &str) -> PathBuf {
    out.join("statements").join(format!("{index:08}-{kind}.cose"))
}

/// Saves what an offline verifier derives the keys from: genesis, the caller's enrollment and a key set. Returns the
/// paths of the statements and payloads.
pub async fn write_context(client: &Client, out: &Path) -> Result<Vec<PathBuf>, Failure> {
    Ok(save(client, &[], out).await?.context)
}

/// A logged statement of the caller: its position, its kind, and the statement if it was just sent.
pub(crate) type Own<'a> = (LeafIndex, &'a str, Option<&'a SignedStatement>);

/// The files that [`save`] wrote.
pub(crate) struct Saved {
    pub(crate) own: Vec<PathBuf>,
    pub(crate) context: Vec<PathBuf>,
}

/// Saves statements with their proofs below `out`, together with what [`write_context`] saves.
pub(crate) async fn save(client: &Client, own: &[Own<'_>], out: &Path) -> Result<Saved, Failure> {
    let key = client.signer()?.public_key();
    let enrolled = match client.get::<KeyInfo>(&format!("/api/v1/keys/{}", key.thumbprint())).await
    {
        Err(failure) if failure.status() == Some(StatusCode::NOT_FOUND) => None,
        found => Some((found?.enrolled_index, "key-enrolled")),
    };
    let mut keys = vec![key];
    let mut saved = Saved { own: Vec::new(), context: Vec::new() };
    let lineage = client.pin().map(|pin| pin.policy().lineage().clone()).unwrap_or_default();
    // A pin also keeps the successions that a later restore lost.
    let kept = lineage.successions().iter().filter(|it| !lineage.is_lost(it.new_origin(), it.size));
    let context = [(0, "genesis"), (1, "policy")].into_iter().chain(enrolled);
    let context = context.chain(kept.map(|it| (it.size, "genesis")));
    let context = Vec::from_iter(context.map(|(index, kind)| (LeafIndex(index), kind, None)));
    let indices = Vec::from_iter(own.iter().chain(&context).map(|(index, ..)| *index));
    let fetched = client.transparent_statements(&indices).await?;
    for ((index, kind, sent), bytes) in own.iter().zip(&fetched) {
        let (received, _) = parse(bytes)?;
        if sent.is_some_and(|sent| sent.entry_bytes() != received.entry_bytes()) {
            return Err(Failure::service(format!(
                "the statement at entry {index} is not the one that was sent"
            )));
        }
        let file = statement_path(out, *index, kind);
        write(&file, bytes)?;
        saved.own.push(file);
    }
    for ((index, kind, _), bytes) in context.into_iter().zip(&fetched[own.len()..]) {
        let (statement, mut attached) = parse(bytes)?;
        let digest = statement.payload_digest();
        let payload = match attached.payload.take() {
            Some(payload) => payload,
            None => client.public_payload(digest).await?,
        };
        if let Ok(Payload::Genesis(genesis)) = Payload::read(&payload, false)
            && (index.0 == 0 || genesis.succeeds().is_some_and(|it| it.new_keys().is_some()))
        {
            keys.push(genesis.body().service_key.public_key.0);
            keys.push(genesis.body().receipt_key.public_key.0);
        }
        let file = statement_path(out, index, kind);
        write(&file, &attached.encode(&statement).map_err(Failure::service)?)?;
        let payload_file = out.join("payloads").join(format!("{digest}.json"));
        write(&payload_file, &payload)?;
        saved.context.extend([file, payload_file]);
    }
    write(&out.join("keys.cbor"), &encode_key_set(&keys))?;
    Ok(saved)
}

fn parse(bytes: &[u8]) -> Result<(SignedStatement, Attachments), Failure> {
    SignedStatement::parse(bytes).map_err(|error| {
        Failure::service(format!("the service returned a malformed statement: {error}"))
    })
}

/// Where a payload is kept.
pub fn payload_path(out: &Path, payload: &Payload) -> PathBuf {
    out.join("payloads").join(format!("{}.json", Hash::of(&payload.to_bytes())))
}

/// Signs and registers a payload, saves its proofs below `out`, and verifies them. Returns the registration and the
/// path of the transparent statement.
///
/// # Errors
/// A [`Failure`] if the service refuses, or its response does not verify.
pub async fn register(
    client: &Client,
    subject: Subject,
    payload: &Payload,
    out: &Path,
) -> Result<(Registered, PathBuf), Failure> {
    send(client, subject, payload, out).await?.prove(client, out).await
}

/// A statement that is logged, and whose proofs are not saved yet.
pub(super) struct Sent {
    registered: Registered,
    statement: SignedStatement,
    kind: &'static str,
    payload_file: PathBuf,
}

/// The first half of [`register`].
pub(super) async fn send(
    client: &Client,
    subject: Subject,
    payload: &Payload,
    out: &Path,
) -> Result<Sent, Failure> {
    let issued_at = SystemClock.now().timestamp();
    let statement = sign(client.signer()?, client.origin(), subject, issued_at, payload)?;
    let payload_file = payload_path(out, payload);
    write(&payload_file, &payload.to_bytes())?;
    let attachments = Attachments { payload: Some(payload.to_bytes()), ..Attachments::default() };
    let whole = attachments.encode(&statement).map_err(Failure::usage)?;
    let registered = client.register(whole).await.inspect_err(|failure| {
        // A refused payload is not in the log and would clutter the evidence. After other failures it may be logged,
        // and only this file opens the commitment.
        if failure.code() == REFUSED {
            let _left = std::fs::remove_file(&payload_file);
        }
    })?;
    Ok(Sent { registered, statement, kind: payload.kind().as_str(), payload_file })
}

impl Sent {
    /// The second half of [`register`], which waits for a checkpoint.
    pub(super) async fn prove(
        self,
        client: &Client,
        out: &Path,
    ) -> Result<(Registered, PathBuf), Failure> {
        let Self { registered, statement, kind, payload_file } = self;
        let index = LeafIndex(registered.index);
        let mut held = save(client, &[(index, kind, Some(&statement))], out).await?.context;
        let file = statement_path(out, index, kind);
        held.extend([file.clone(), payload_file]);
        require_verified(held, client.pin()?)?;
        Ok((registered, file))
    }
}

/// Saves a statement that was logged earlier, with its proofs. Its payload is not public, and is not fetched.
pub(crate) async fn save_logged(
    client: &Client,
    index: LeafIndex,
    kind: &str,
    out: &Path,
) -> Result<(), Failure> {
    save(client, &[(index, kind, None)], out).await.map(drop)
}
