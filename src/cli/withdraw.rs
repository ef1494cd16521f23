//! `attestry withdraw`: take consent back, for everything or for some purposes.

use std::{path::PathBuf, process::ExitCode};

use attestry_api::intake::submissions::UNANSWERED_HEADER;
use attestry_client::Client;
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    entropy::{OsEntropy, random_bytes},
};
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Attestation, Payload,
        envelope::{Answer, ClauseAnswer, ClauseReference, Envelope},
        fields::{Digest, Salt, Timestamp},
        text::{Name, Passage},
        withdrawal::{Erasure, Purpose, Scope, Withdrawal, WithdrawalReason},
    },
};
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
    register::say,
    submit,
};

/// What to withdraw.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID.
    subject: Uuid,
    #[command(flatten)]
    caller: Caller,
    /// Withdraw consent for this purpose only: training, evaluation or redistribution; may be
    /// repeated. Default: all purposes.
    #[arg(long = "purpose", value_name = "PURPOSE")]
    purposes: Vec<String>,
    /// changed-mind, third-party-claim, confidential-content, personal-data, wrong-statement or
    /// other.
    #[arg(long, default_value = "changed-mind")]
    reason: String,
    /// Also request erasure of the files.
    #[arg(long)]
    erase: bool,
    /// Optional comment.
    #[arg(long)]
    note: Option<String>,
    /// Directory to save the statement in, with its payload, clause text and proofs. You can use
    /// the submission's directory.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Sign without prompting. The statement and its clause text are still printed; with --json and
    /// --out, the output gives their file paths instead.
    #[arg(long)]
    yes: bool,
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let purposes: Option<Vec<Purpose>> =
        arguments.purposes.iter().map(|word| Purpose::parse(word)).collect();
    let purposes = purposes.ok_or_else(|| {
        Failure::usage("the purpose must be one of: training, evaluation, redistribution")
    })?;
    let scope = if purposes.is_empty() { Scope::Everything } else { Scope::Purposes(purposes) };
    let reason = WithdrawalReason::parse(&arguments.reason).ok_or_else(|| {
        let words: Vec<&str> = WithdrawalReason::ALL.iter().map(|reason| reason.as_str()).collect();
        Failure::usage(format!("the reason must be one of: {}", words.join(", ")))
    })?;
    let note = arguments.note.as_deref().map(Passage::new).transpose();
    let note = note.map_err(|error| Failure::usage(format!("--note: {error}")))?;
    let out = arguments.out.as_deref();
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let catalogue = submit::catalogue(&client).await?;
        let details = (reason, arguments.erase);
        let payload = draft(&client, &catalogue, arguments.subject, scope, details, note).await?;
        let about = Subject::Submission(arguments.subject);
        let said = say(&client, about, &payload, &catalogue, (out, arguments.yes), output).await?;
        output.good(format_args!("withdrawn: entry {}", said.registered.index));
        Ok(said.tell(&payload, out, output))
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

/// Fills in a withdrawal: who the signer is comes from what was attested before.
pub(super) async fn draft(
    client: &Client,
    catalogue: &ClauseCatalogue,
    subject: Uuid,
    scope: Scope,
    (reason, erase): (WithdrawalReason, bool),
    note: Option<Passage>,
) -> Result<Payload, Failure> {
    let answer =
        client.get_signed_answer(&format!("/api/v1/submissions/{subject}/envelope")).await?;
    let unanswered = answer.headers().get(UNANSWERED_HEADER).and_then(|it| it.to_str().ok());
    let unanswered = unanswered.unwrap_or_default().to_owned();
    let earlier = answer.bytes().await.map_err(Failure::service)?;
    let earlier: Envelope = serde_json::from_slice(&earlier).map_err(Failure::service)?;
    let locale = earlier.clauses.locale.as_str();
    let text = catalogue.current("withdrawal", locale).ok_or_else(|| {
        Failure::service(format!("the service has no withdrawal clause text in {locale:?}"))
    })?;
    let name =
        |text: &str| Name::new(text).map_err(|error| Failure::service(format!("{text}: {error}")));
    let mut answers = Vec::new();
    for clause in text.clauses() {
        answers.push(ClauseAnswer { clause: name(clause)?, answer: Answer::Yes, text: None });
    }
    let stated_at = Timestamp::new(SystemClock.now())
        .ok_or_else(|| Failure::usage("the clock is outside the years 1 to 9999"))?;
    let envelope = Envelope {
        stated_at,
        clauses: ClauseReference {
            set: name(text.set())?,
            version: name(text.version())?,
            locale: name(text.locale())?,
            text_sha256: Digest(Hash(*text.sha256())),
        },
        answers,
        supersedes: None,
        tool: submit::tool()?,
        ..earlier
    };
    let erasure = if erase { Erasure::Requested } else { Erasure::NotRequested };
    let body = Withdrawal { scope, reason, note, erasure };
    let salt = Salt(random_bytes(&OsEntropy));
    let payload = Payload::from(Attestation::new(salt, envelope, body).map_err(Failure::usage)?);
    payload.without_answers(&unanswered.split(' ').collect::<Vec<_>>()).map_err(Failure::usage)
}
