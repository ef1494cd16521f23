//! `attestry case extend`: more time for a case, where the law lets an officer take it.

use std::process::ExitCode;

use attestry_api::legal::cases::{CaseDetails, ClockInfo};
use attestry_proof::payload::{
    case::CaseExtension,
    fields::{SubmissionId, Timestamp},
    text::Passage,
};
use attestry_sdk::statements::digest;
use uuid::Uuid;

use super::{
    super::{
        block_on,
        office::Signing,
        output::{Failure, Output},
        pin::Caller,
    },
    read, state,
};

/// Which time of which case, and why.
#[derive(clap::Args)]
pub struct Arguments {
    /// Case ID.
    case: Uuid,
    /// Reason for the extension. The claimant can read it.
    #[arg(long, value_name = "TEXT")]
    because: String,
    /// Name of the deadline, from `attestry case show`. Default: the one that can be extended.
    #[arg(long, value_name = "NAME")]
    deadline: Option<String>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let reason: Passage = read("--because", &arguments.because)?;
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let shown = client.case(arguments.case).await?;
        let (clock, due) = extendable(&shown, arguments.deadline.as_deref())?;
        output.line(format_args!("  {}: due {due} instead of {}", clock.title, clock.due));
        let body = CaseExtension {
            case: SubmissionId(arguments.case),
            after: digest(&shown.case.after)?,
            deadline: read("--deadline", &clock.name)?,
            due,
            reason,
        };
        state(&client, body, &arguments.signing, output).await
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

/// The time that is meant, and until when it can be made to last.
fn extendable<'a>(
    shown: &'a CaseDetails,
    name: Option<&str>,
) -> Result<(&'a ClockInfo, Timestamp), Failure> {
    let mut clocks = shown.clocks.iter().filter(|clock| name.is_none_or(|name| clock.name == name));
    let found = clocks.find_map(|clock| Some((clock, clock.due_if_extended.as_deref()?)));
    let (clock, due) = found
        .ok_or_else(|| Failure::refused("this case has no such deadline that can be extended"))?;
    Ok((clock, read("the service's new deadline", due)?))
}
