//! `attestry enroll`: how a key comes into a log.

use std::{path::PathBuf, process::ExitCode};

use attestry_api::identity::keys::EnrollAnswer;
use attestry_sdk::members::{Enrollment, enroll, parse_link};

use super::{
    block_on,
    output::{Failure, Output},
    passphrase::Unlocking,
    pin::path_beside,
    trust::fingerprint,
};

/// Which key to enrol, and with what.
#[derive(clap::Args)]
pub struct Arguments {
    /// Invitation link, ADDRESS/enroll#CODE.
    link: Option<String>,
    /// Key to enroll. Default: ATTESTRY_KEY.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// URL of the service, if you use --code instead of a link.
    #[arg(long, value_name = "URL", requires = "code", conflicts_with = "link")]
    server: Option<String>,
    /// Invitation code.
    #[arg(long, requires = "server", allow_hyphen_values = true)]
    code: Option<String>,
    /// Trust policy of the log, if you have one. Default: pin the log that responds.
    #[arg(long, value_name = "FILE")]
    trust: Option<PathBuf>,
    #[command(flatten)]
    unlocking: Unlocking,
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let signer = arguments.unlocking.read(&arguments.key)?;
    let (server, code) = match (&arguments.link, arguments.server, arguments.code) {
        (Some(link), ..) => {
            let (server, code) = parse_link(link)?;
            (server.to_owned(), code.to_owned())
        }
        (None, Some(server), Some(code)) => (server, code),
        _ => return Err(Failure::usage("pass an invitation link, or --server and --code")),
    };
    let key = &arguments.key;
    let trust = arguments.trust.as_deref();
    let Enrollment { client, answer, is_new_pin: pinned, .. } =
        block_on(async { Ok(enroll(&server, &code, signer, key, trust).await?) })?;
    let pin = client.pin()?;
    let path = path_beside(key);
    let fingerprint = pin.log_key().map(fingerprint).unwrap_or_default();
    output.good(format_args!(
        "enrolled {} as {}",
        answer.key.thumbprint,
        answer.key.roles.join(", ")
    ));
    output.line(format_args!("  program      {}", answer.key.program));
    output.line(format_args!("  entry        {}", answer.registered.index));
    output.line(format_args!("  log          {}", pin.origin()));
    output.line(format_args!("  fingerprint  {fingerprint}"));
    output.line(format_args!(
        "  {} {}: from now on this key signs only for this log.",
        if pinned { "wrote" } else { "kept" },
        path.display()
    ));
    if pinned && arguments.trust.is_none() {
        output.line("  Confirm the fingerprint with the operator through a separate channel.");
    }
    super::login::save_first(&server, key, output);
    output.json(&Enrolled { answer, origin: pin.origin(), fingerprint, pin: path });
    Ok(ExitCode::SUCCESS)
}

/// What `enroll` prints in JSON.
#[derive(serde::Serialize)]
struct Enrolled<'a> {
    #[serde(flatten)]
    answer: EnrollAnswer,
    origin: &'a str,
    fingerprint: String,
    /// Trust policy that this key's requests and statements are held against.
    pin: PathBuf,
}
