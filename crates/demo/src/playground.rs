//! The running demo at a terminal: a login file for each role, and commands to paste.
//!
//! The logins are files in the demo's directory, which `--as PATH` selects. The user's own logins are not touched.

use std::{
    env, fs,
    path::{Path, PathBuf},
};

use attestry_client::{failure::Failure, pin::path_beside, write};
use attestry_sdk::named_login::LoginName;
use attestry_terminal::{Output, shell_word};

use super::{
    members::{AUDITOR, CONTRACTOR},
    packs::COUNSEL,
    release::{CONSUMER, KEEPER},
    review::REVIEWER,
    steps::key_path,
};

/// Each login's name, and its member.
const LOGINS: [(&str, &str); 6] = [
    ("contractor", CONTRACTOR),
    ("reviewer", REVIEWER),
    ("legal", COUNSEL),
    ("admin", KEEPER),
    ("consumer", CONSUMER),
    ("auditor", AUDITOR),
];
/// The first sample's deliverable, which release 1.0 has.
const MEMO: &str = "samples/01-board-memo/deliverable/Board memo - cold storage.docx";
const REQUEST: &str =
    "Please prepare the document that we discussed, and send it to me by Friday.\n";
/// A word that begins with `@` is a path in the demo's directory.
const COMMANDS: &str = "\
Or try it in a second terminal. Replace YOUR_FILE with a file of your own (the samples are already submitted), and SUBMISSION with the ID that the first command prints.
# The contractor attests to your file, with example answers, and submits it. The scan stops a file that has secrets.
submit --as @logins/contractor --request @try/request.txt --deliverable YOUR_FILE --answers @try/answers.toml --out my-submission
# The legal officer exports its audit pack.
export SUBMISSION --as @logins/legal --out pack.zip
# Anyone can verify that pack offline.
verify pack.zip --trust @demo/trust.policy
# The dataset consumer proves that a file is in a release.
check @try/memo.docx --as @logins/consumer --in @lab/release --proof proof
To take your own file into a release and out again:
# The reviewer accepts it.
review SUBMISSION --as @logins/reviewer --accept
# The administrator releases all cleared work.
release create demo --as @logins/admin --purpose evaluation --version 2.0
# The dataset consumer downloads the release, and finds your file in it.
release export demo 2.0 release --as @logins/consumer
check YOUR_FILE --as @logins/consumer --in release
# The contractor withdraws consent, and the consumer deletes the work.
withdraw SUBMISSION --as @logins/contractor
purge release --as @logins/consumer --copies gone --backups none --derived none
# The auditor reads the chain of custody.
custody SUBMISSION --as @logins/auditor --purpose audit";

/// Writes the logins for the service's current address, and the files that the commands name.
pub fn prepare(url: &str, data: &Path, out_dir: &Path) -> Result<(), Failure> {
    let trust = read(&out_dir.join("trust.policy"))?;
    for (name, member) in LOGINS {
        // A demo from an earlier version lacks some members.
        let key = key_path(out_dir, member);
        if key.exists() {
            write(&path_beside(&key), &trust)?;
            let file = data.join("logins").join(name);
            // A visitor may have rotated the key.
            let login = LoginName::File(file);
            let saved =
                login.read().ok().flatten().map(|it| it.key).filter(|it| is_rotated(it, &key));
            login.replace(url, &saved.unwrap_or(key))?;
        }
    }
    write_once(&data.join("try/memo.docx"), || read(&out_dir.join(MEMO)))?;
    write_once(&data.join("try/answers.toml"), || {
        let example = read(&out_dir.join("samples/answers.example.toml"))?;
        Ok(fitting_any_file(&String::from_utf8_lossy(&example)).into_bytes())
    })?;
    write_once(&data.join("try/request.txt"), || Ok(REQUEST.into()))
}

/// The example answers claim redactions, and that no comments, properties or links remain. A visitor's file may have any.
/// Only covered text stays ruled out, because accepting it would keep the work from being cleared.
fn fitting_any_file(answers: &str) -> String {
    let mut table = "";
    let mut lines = Vec::new();
    for line in answers.lines() {
        if line.starts_with('[') {
            table = line;
        }
        lines.push(match line.split_once(" = ") {
            Some((channel, _))
                if table == "[redaction-check.hidden_channels]" && channel != "covered-text" =>
            {
                format!("{channel} = \"accepted\"\n")
            }
            Some(("  { category", _)) if table == "[redaction-check]" => continue,
            _ => format!("{line}\n"),
        });
    }
    lines.concat()
}

/// Whether a login names another key than the demo's own, and not only the same one before the directory was moved.
fn is_rotated(saved: &Path, original: &Path) -> bool {
    saved.exists() && saved.file_name() != original.file_name()
}

/// Keeps a file that the visitor may have edited.
fn write_once(
    path: &Path,
    content: impl FnOnce() -> Result<Vec<u8>, Failure>,
) -> Result<(), Failure> {
    if path.exists() { Ok(()) } else { write(path, &content()?) }
}

fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    fs::read(path).map_err(|error| Failure::usage(format!("{}: {error}", path.display())))
}

/// Prints the commands. Each is one line, without the comments that some shells refuse at a prompt.
pub fn show(data: &Path, output: &Output) {
    let program = program_name();
    let place = |word: &str| match word.strip_prefix('@') {
        Some(path) => shell_word(data.join(path)),
        None => word.to_owned(),
    };
    for line in COMMANDS.lines() {
        if let Some(comment) = line.strip_prefix("# ") {
            output.line(format_args!("  {comment}"));
        } else if line.starts_with(char::is_uppercase) {
            output.heading(line);
        } else {
            let words = Vec::from_iter(line.split(' ').map(place));
            output.line(format_args!("    {program} {}", words.join(" ")));
        }
    }
}

/// How a shell in the current directory starts this program. After `cargo run`, it is not on the path.
pub fn program_name() -> String {
    let Ok(this) = env::current_exe().and_then(fs::canonicalize) else {
        return "attestry".to_owned();
    };
    let path = env::var_os("PATH").unwrap_or_default();
    let found =
        env::split_paths(&path).find_map(|folder| folder.join("attestry").canonicalize().ok());
    if found.as_ref() == Some(&this) {
        return "attestry".to_owned();
    }
    let below =
        env::current_dir().ok().and_then(|here| Some(this.strip_prefix(here).ok()?.to_owned()));
    shell_word(below.map_or(this, |below| PathBuf::from(".").join(below)))
}
