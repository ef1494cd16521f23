//! `attestry key`: make a key, protect it, or show the public half of one.

use std::{
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_client::write;
use attestry_platform::{
    entropy::OsEntropy,
    keys::{LocalSigner, Signer as _, file},
};
use attestry_proof::key::Thumbprint;
use attestry_sdk::{login::create_key, named_login::LoginName};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};

use super::{
    block_on, key_changes,
    output::{Failure, Output},
    passphrase::{self, Unlocking},
    pin::{Caller, path_beside},
};

/// What to do with a key.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Create a key and write it to a new file that only you can read.
    New {
        /// File to write; it must not exist.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
        /// Protect the file with a passphrase, which you are prompted for. It cannot be recovered.
        #[arg(long)]
        protect: bool,
        /// Protect the file with the passphrase on the first line of this file.
        #[arg(long, value_name = "FILE")]
        new_passphrase_file: Option<PathBuf>,
    },
    /// Show the key ID and public key.
    Show {
        /// Key file. Default: ATTESTRY_KEY, or that of your login.
        key: PathBuf,
        #[command(flatten)]
        unlocking: Unlocking,
    },
    /// Write a copy of a key with a new passphrase.
    Protect {
        /// Key file. Default: ATTESTRY_KEY, or that of your login.
        key: PathBuf,
        /// File to write; it must not exist.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
        #[command(flatten)]
        unlocking: Unlocking,
        /// File with the copy's passphrase on its first line. Default: prompt.
        #[arg(long, value_name = "FILE")]
        new_passphrase_file: Option<PathBuf>,
    },
    /// Rotate your key. The new key takes over its roles and submissions.
    Rotate(key_changes::RotateArguments),
    /// Approve the replacement of a lost key (administrators, legal officers). Two approvals are
    /// required, or one for a contractor who proved their e-mail address.
    Approve(key_changes::ApproveArguments),
    /// Replace your lost key after two officers have approved.
    Replace(key_changes::ReplaceArguments),
    /// Revoke your own key, or any key as an administrator. Its earlier signatures stay valid.
    ///
    /// Do not revoke the key of a contractor who merely leaves: they need it to withdraw their work.
    Revoke {
        /// ID (thumbprint) of the key to revoke.
        // One in 64 begins with a hyphen.
        #[arg(allow_hyphen_values = true)]
        thumbprint: String,
        #[command(flatten)]
        caller: Caller,
        /// compromised, lost, left-program, misuse or enrolled-in-error.
        #[arg(long)]
        reason: String,
        /// When the owner lost sole control of the key, such as 2026-01-31T09:30:00Z. Default: now.
        /// Informational only: the revocation takes effect at its position in the log.
        #[arg(long, value_name = "TIME")]
        effective_at: Option<chrono::DateTime<chrono::Utc>>,
    },
}

pub fn run(
    command: Command,
    login: Option<&LoginName>,
    output: &Output,
) -> Result<ExitCode, Failure> {
    match command {
        Command::New { out, protect, new_passphrase_file } => {
            let is_protected = protect || new_passphrase_file.is_some();
            make(&out, is_protected, new_passphrase_file.as_deref(), output)
        }
        Command::Show { key, unlocking } => Ok(show(&key, &unlocking.read(&key)?, output)),
        Command::Protect { key, out, unlocking, new_passphrase_file } => {
            let signer = unlocking.read(&key)?;
            protect((&key, &signer), &out, new_passphrase_file.as_deref(), output)
        }
        Command::Revoke { thumbprint, caller, reason, effective_at } => {
            revoke(&thumbprint, &caller, (&reason, effective_at), output)
        }
        Command::Rotate(arguments) => key_changes::rotate(&arguments, login, output),
        Command::Approve(arguments) => key_changes::approve(&arguments, output),
        Command::Replace(arguments) => key_changes::replace(&arguments, login, output),
    }
}

fn make(
    out: &Path,
    is_protected: bool,
    passphrase: Option<&Path>,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let passphrase = is_protected.then(|| passphrase::choose(passphrase)).transpose()?;
    let signer = create_key(out, passphrase.as_ref())?;
    output.good(format_args!(
        "wrote {}; keep a backup in a safe place, because there is no way to recover the key{}",
        out.display(),
        if is_protected { " or its passphrase" } else { "" }
    ));
    Ok(show(out, &signer, output))
}

/// The file that is there stays as it is, and what says which log it is for goes along.
fn protect(
    (key, signer): (&Path, &LocalSigner),
    out: &Path,
    passphrase: Option<&Path>,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let passphrase = passphrase::choose(passphrase)?;
    file::write(out, signer, Some(&passphrase), &OsEntropy).map_err(Failure::usage)?;
    if let Ok(pin) = fs::read(path_beside(key)) {
        write(&path_beside(out), &pin)?;
    }
    output.good(format_args!("wrote {}; its passphrase cannot be recovered", out.display()));
    output.line(format_args!(
        "  {} is unchanged; delete it once you have checked the new file",
        key.display()
    ));
    Ok(show(out, signer, output))
}

fn show(path: &Path, signer: &LocalSigner, output: &Output) -> ExitCode {
    let public = signer.public_key();
    let encoded = URL_SAFE_NO_PAD.encode(public.as_bytes());
    output.line(format_args!("key ID      {}", public.thumbprint()));
    output.line(format_args!("public key  {encoded}"));
    output.json(&serde_json::json!({
        "file": path,
        "thumbprint": public.thumbprint().to_string(),
        "issuer": public.thumbprint().uri(),
        "public_key": encoded,
    }));
    ExitCode::SUCCESS
}

fn revoke(
    thumbprint: &str,
    caller: &Caller,
    (reason, effective_at): (&str, Option<chrono::DateTime<chrono::Utc>>),
    output: &Output,
) -> Result<ExitCode, Failure> {
    let thumbprint = Thumbprint::from_base64url(thumbprint).ok_or_else(|| {
        Failure::usage("a key ID has 43 characters; print it with: attestry key show")
    })?;
    let registered =
        block_on(async { caller.connect().await?.revoke(thumbprint, reason, effective_at).await })?;
    output.good(format_args!("revoked {thumbprint} as of entry {}", registered.index));
    if reason == "misuse" {
        output.line(
            "  their submissions, if any, are suspended until a legal officer decides the case",
        );
    }
    output.line("  if this was a contractor's key, they can withdraw their work only with a replacement key, not with one from a new invitation");
    output.line("  if this was a reviewer's key, the work it accepted is listed under Review, Second review");
    output.line("  if you use single sign-on, its holder can enroll a new key until you remove them from their groups");
    output.json(&registered);
    Ok(ExitCode::SUCCESS)
}
