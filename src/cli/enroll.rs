//! `attestry enroll`: accepts an invitation, with a new key or one that the user has.

use std::{
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::identity::keys::EnrollAnswer;
use attestry_client::Client;
use attestry_platform::keys::{
    LocalSigner, Signer as _,
    file::{self, create_private_directory},
};
use attestry_proof::hash::Hash;
use attestry_sdk::{
    login::{create_key, login_file},
    members::{Enrollment, enroll, parse_link},
    named_login::LoginName,
};

use super::{
    block_on,
    login::saving::{login_command, save_enrolled, suggest_login, unused_name},
    output::{Failure, Output},
    passphrase::Unlocking,
    pin::path_beside,
    trust::fingerprint,
};

/// Hexadecimal digits in the name of a key file that this command creates.
const KEY_NAME_DIGITS: usize = 16;

/// The invitation, and the key to enroll.
#[derive(clap::Args)]
pub struct Arguments {
    /// Invitation link, ADDRESS/enroll#CODE.
    link: Option<String>,
    /// Key to enroll, if you have one. Default: a new key, which is kept with your logins; without --as, ATTESTRY_KEY if it is set.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Protect the new key with a passphrase, which you are prompted for. --passphrase-file does so without a prompt.
    #[arg(long, conflicts_with = "key")]
    protect: bool,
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

pub fn run(
    arguments: Arguments,
    name: Option<&LoginName>,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let (server, code) = match (&arguments.link, &arguments.server, &arguments.code) {
        (Some(link), ..) => parse_link(link.trim_matches(surrounds_link))?,
        (None, Some(server), Some(code)) => (server.as_str(), code.as_str()),
        _ => return Err(Failure::usage("pass an invitation link, or --server and --code")),
    };
    let key = arguments.key.clone().map_or_else(|| key_file_for(code), Ok)?;
    name.map(|name| name.require_available(&key)).transpose()?;
    let trust = arguments.trust.as_deref();
    let Enrollment { client, answer, is_new_pin, .. } = if arguments.key.is_some() {
        let signer = arguments.unlocking.read(&key)?;
        block_on(async { Ok(enroll(server, code, signer, &key, trust).await?) })?
    } else {
        enroll_new_key(&arguments, server, code, &key, output)?
    };

    let (pin, record) = (client.pin()?, &answer.key);
    let fingerprint = pin.log_key().map(fingerprint).unwrap_or_default();
    output.good(format_args!("enrolled {} as {}", record.thumbprint, record.roles.join(", ")));
    output.line(format_args!("  program      {}", record.program));
    output.line(format_args!("  entry        {}", answer.registered.index));
    output.line(format_args!("  log          {}", pin.origin()));
    output.line(format_args!("  fingerprint  {fingerprint}"));
    if arguments.key.is_none() {
        output.line(format_args!("  key file     {}", key.display()));
        output
            .line("  Keep a backup of the key file. It signs in your name, and only for this log.");
    } else {
        output.line(format_args!(
            "  {} {}: from now on this key signs only for this log.",
            if is_new_pin { "wrote" } else { "kept" },
            path_beside(&key).display()
        ));
    }
    if is_new_pin && trust.is_none() {
        output.line("  Confirm the fingerprint with the operator through a separate channel.");
    }
    let mut name = name.cloned();
    let is_saved = save_enrolled(server, &key, name.as_ref(), output)?;
    if !is_saved && arguments.key.is_some() {
        suggest_login(server, &key, output);
    } else if !is_saved {
        // The user did not choose this key's path, and should not have to type it.
        let role = record.roles.first().map_or("member", String::as_str);
        name = unused_name(&format!("{}-{role}", record.program)).or_else(|| unused_name("login"));
        save_enrolled(server, &key, name.as_ref(), output)?;
    }
    let login = name.map(|name| name.to_string());
    let (origin, pin) = (pin.origin(), path_beside(&key));
    output.json(&Enrolled { answer, origin, fingerprint, pin, file: key, login });
    Ok(ExitCode::SUCCESS)
}

/// Whether a character is one that an e-mail or a sentence puts around a link.
fn surrounds_link(character: char) -> bool {
    character.is_whitespace() || ".,;<>()\"'".contains(character)
}

/// The file for an invitation's new key. Its name follows from the code, so that a second attempt finds the key of
/// the first, which the service may have enrolled without the answer arriving.
fn key_file_for(code: &str) -> Result<PathBuf, Failure> {
    let logins = login_file().ok_or_else(|| {
        Failure::usage(
            "there is no home directory to keep a key in; set XDG_STATE_HOME, or pass --key",
        )
    })?;
    let digest = Hash::of(format!("attestry key file\n{code}").as_bytes()).to_hex();
    Ok(logins.with_file_name("keys").join(format!("{}.pem", &digest[..KEY_NAME_DIGITS])))
}

/// Creates the key, and enrolls it. The key is on disk before the service learns of it.
fn enroll_new_key(
    arguments: &Arguments,
    server: &str,
    code: &str,
    key: &Path,
    output: &Output,
) -> Result<Enrollment, Failure> {
    // A mistyped address leaves no key behind.
    block_on(async { Client::new(server)?.about().await })?;
    let is_new = !key.exists();
    let signer = if is_new { create(arguments, key)? } else { arguments.unlocking.read(key)? };
    let wants_passphrase = arguments.protect || arguments.unlocking.has_file();
    if !is_new && wants_passphrase && file::read(key).is_ok() {
        output.caution(format_args!(
            "an earlier attempt created {} without a passphrase; add one with: attestry key protect",
            key.display()
        ));
    }
    let thumbprint = signer.public_key().thumbprint().to_string();
    block_on(async {
        let failure = match enroll(server, code, signer, key, arguments.trust.as_deref()).await {
            Ok(enrollment) => return Ok(enrollment),
            Err(error) => Failure::from(error),
        };
        if failure.code() == super::output::SERVICE {
            return Err(Failure::service(format!(
                "{failure}\nThe key {} may have been enrolled; run the same command again",
                key.display()
            )));
        }
        match Client::new(server)?.keys().await {
            Ok(keys) if keys.iter().any(|it| it.thumbprint == thumbprint) => {
                Err(Failure::refused(already_used(server, key)))
            }
            // The service refused this key and does not know it, so it can never have signed anything.
            Ok(_) if is_new => {
                let _harmless_if_left = fs::remove_file(key);
                Err(failure)
            }
            _ => Err(failure),
        }
    })
}

fn create(arguments: &Arguments, key: &Path) -> Result<LocalSigner, Failure> {
    let passphrase = arguments.unlocking.for_new_key(arguments.protect)?;
    let directory = key.parent().unwrap_or(key);
    create_private_directory(directory)
        .map_err(|error| Failure::usage(format!("{}: {error}", directory.display())))?;
    Ok(create_key(key, passphrase.as_ref())?)
}

fn already_used(server: &str, key: &Path) -> String {
    let has_key =
        |name: &LoginName| name.read().is_ok_and(|it| it.is_some_and(|it| it.has_key(key)));
    let next = match LoginName::all().into_iter().find(has_key) {
        Some(name) => format!("Its login is {name}: add --as {name} to any command"),
        None => format!("To save a login for it, run: {} --as NAME", login_command(server, key)),
    };
    format!(
        "this invitation was already used on this computer, to enroll {}.\n{next}",
        key.display()
    )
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
    /// The key file.
    file: PathBuf,
    /// The name that the login was saved under.
    login: Option<String>,
}
