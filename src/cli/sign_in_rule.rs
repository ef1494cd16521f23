//! `attestry program sign-in`: how recently staff must have used single sign-on.

use std::process::ExitCode;

use attestry_api::identity::sign_in_rule::SignInRule;
use attestry_service::identity::enroll::OPERATIONS;

use super::{
    block_on,
    member_lookup::Members,
    output::{Failure, Output},
    pin::Caller,
};

/// A program, and its new requirement.
#[derive(clap::Args)]
pub struct Arguments {
    /// Program name.
    name: String,
    /// Let staff act only if they used single sign-on within so many hours.
    #[arg(long, value_name = "HOURS", conflicts_with = "optional")]
    within_hours: Option<u32>,
    /// Remove the requirement. Suspended keys stay suspended.
    #[arg(long)]
    optional: bool,
    #[command(flatten)]
    caller: Caller,
}

pub(super) fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { name, within_hours, optional, caller } = arguments;
    let new =
        (within_hours.is_some() || *optional).then_some(SignInRule { within_hours: *within_hours });
    let (status, members) = block_on(async {
        let client = caller.connect().await?;
        let status = client.sign_in_status(name, new).await?;
        let keys = Vec::from_iter(status.suspended.iter().chain(&status.overdue));
        let members = Members::find(&client, name, &keys).await;
        Ok((status, members))
    })?;
    match status.within_hours {
        None => output.line(format_args!("{name}: no recent sign-in is required")),
        Some(hours) if status.roles.is_empty() => output.line(format_args!(
            "{name}: a sign-in within {hours} h is NOT enforced, because single sign-on grants no staff role here"
        )),
        Some(hours) => {
            output.line(format_args!("{name}: a sign-in within {hours} h is required of: {}", status.roles.join(", ")));
            if !status.exempt_roles.is_empty() {
                output.line(format_args!("  not required, because no group grants the role: {}", status.exempt_roles.join(", ")));
            }
            if name != OPERATIONS {
                output.line(format_args!("  staff of the program {OPERATIONS} follow that program's own requirement"));
            }
        }
    }
    for (keys, state) in [(&status.suspended, "suspended"), (&status.overdue, "sign-in overdue")] {
        for key in keys {
            output.line(format_args!(
                "{key}  {state}  {}",
                members.name(key).unwrap_or("(name unknown)")
            ));
        }
    }
    output.json(&status);
    Ok(ExitCode::SUCCESS)
}
