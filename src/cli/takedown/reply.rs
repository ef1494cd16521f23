//! `attestry case edit`, `describe`, `reply` and `sent`.

use std::{
    fs::File,
    io::Read as _,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::legal::case_file::{
    CaseEdit, DispatchRequest, ItemEdit, MatterInfo, RecipientEdit,
};
use attestry_terminal::plain;

use uuid::Uuid;

use super::{case::ShowArguments, notice::sha256_of};
use crate::cli::{
    block_on,
    new_file::NewFile,
    output::{Failure, Output},
};

/// A larger file is no cover letter.
const LETTER_BYTES_MAX: u64 = 256 << 10;

#[derive(clap::Args)]
#[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
pub struct EditArguments {
    #[command(flatten)]
    which: ShowArguments,
    /// The key ID of the legal officer who is responsible for the case; '' for none.
    #[arg(long, value_name = "THUMBPRINT", allow_hyphen_values = true, group = "change")]
    owner: Option<String>,
    /// The claimant's address, for the cover letter. The service sends nothing to it.
    #[arg(long, value_name = "TEXT", group = "change")]
    address: Option<String>,
    /// The last day that the claimant allows for a reply, such as 2026-03-01; '' for none.
    #[arg(long, value_name = "DAY", group = "change")]
    deadline: Option<String>,
}

#[derive(clap::Args)]
#[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
pub struct DescribeArguments {
    #[command(flatten)]
    which: ShowArguments,
    /// Submission ID.
    submission: Uuid,
    /// What the submission is, in your own words. The claimant reads this.
    #[arg(long, value_name = "TEXT", group = "change")]
    description: Option<String>,
    /// The claimant's exhibit that it corresponds to, such as 'Exhibit B'. The claimant reads this.
    #[arg(long, value_name = "TEXT", group = "change")]
    exhibit: Option<String>,
    /// A private note, which the claimant does not get.
    #[arg(long, value_name = "TEXT", group = "change")]
    note: Option<String>,
}

#[derive(clap::Args)]
pub struct ReplyArguments {
    #[command(flatten)]
    which: ShowArguments,
    /// Write the service's draft of the cover letter to this new file, for you to edit.
    #[arg(long, value_name = "FILE")]
    draft: Option<PathBuf>,
    /// Save this plain-text file as the cover letter. An empty file removes the letter.
    #[arg(long, value_name = "FILE")]
    cover_letter: Option<PathBuf>,
    /// Do not tell the claimant who this recipient is, given by name or key ID; may be repeated.
    #[arg(long, value_name = "RECIPIENT", allow_hyphen_values = true)]
    withhold: Vec<String>,
    /// Name this recipient again; may be repeated.
    #[arg(long, value_name = "RECIPIENT", allow_hyphen_values = true)]
    disclose: Vec<String>,
    /// Write the PDF that the claimant would read to this new file.
    #[arg(long, value_name = "FILE")]
    preview: Option<PathBuf>,
}

#[derive(clap::Args)]
pub struct SentArguments {
    #[command(flatten)]
    which: ShowArguments,
    /// What you sent to the claimant.
    #[arg(value_parser = ["acknowledgment", "decision", "reply"])]
    what: String,
    /// How you sent it.
    #[arg(long, value_parser = ["letter", "e-mail", "telephone", "in-person", "other"])]
    means: String,
    /// Whom you sent it to. Default: the claimant's address.
    #[arg(long, value_name = "TEXT")]
    to: Option<String>,
    /// The day on which you sent it, such as 2026-03-01. Default: today.
    #[arg(long, value_name = "DAY")]
    on: Option<String>,
    /// The claimant's package, if you enclosed it. Its hash is recorded.
    #[arg(long, value_name = "FILE")]
    package: Option<PathBuf>,
}

fn unreadable(path: &Path) -> impl Fn(std::io::Error) -> Failure {
    move |error| Failure::usage(format!("{}: {error}", path.display()))
}

/// The text of a file as an editor saves it: UTF-8, or UTF-16 with a byte order mark.
fn letter_in(path: &Path) -> Result<String, Failure> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(LETTER_BYTES_MAX + 1).read_to_end(&mut bytes))
        .map_err(unreadable(path))?;
    let (text, _, is_malformed) = encoding_rs::UTF_8.decode(&bytes);
    if is_malformed
        || text.contains('\0')
        || text.starts_with("%PDF")
        || text.starts_with("{\\rtf")
        || bytes.len() as u64 > LETTER_BYTES_MAX
    {
        return Err(Failure::usage(format!(
            "{}: save the cover letter as plain text in UTF-8, with at most 10,000 characters",
            path.display()
        )));
    }
    Ok(text.into_owned())
}

/// The lines of `case show` about the case's file.
pub(super) fn lines(matter: &MatterInfo) -> Vec<String> {
    let mut lines = Vec::new();
    let facts = [
        ("claimant", &matter.claimant),
        ("owner", &matter.owner),
        ("claimant's deadline", &matter.deadline),
    ];
    lines.extend(
        facts
            .into_iter()
            .filter_map(|(label, value)| Some(format!("{label}: {}", value.as_ref()?))),
    );
    lines.extend(
        (!matter.address.is_empty()).then(|| format!("claimant's address: {}", matter.address)),
    );
    for item in &matter.items {
        let texts = [
            ("description", &item.description),
            ("exhibit", &item.exhibit),
            ("private note", &item.note),
        ];
        lines.extend(texts.into_iter().filter_map(|(label, text)| {
            Some(format!("{label} of {}: {}", item.submission, text.as_ref()?))
        }));
    }
    for sent in &matter.sent {
        let package = sent
            .package
            .as_ref()
            .map(|hash| format!(", with the package {hash}"))
            .unwrap_or_default();
        lines.push(format!(
            "{} sent on {} by {} to {}{package}",
            sent.what, sent.on, sent.means, sent.to
        ));
    }
    lines.extend(
        matter
            .is_unacknowledged
            .then(|| "no acknowledgment to the claimant is on record".to_owned()),
    );
    lines.extend(matter.awaiting_message.iter().map(|name| {
        format!("to meet \"{name}\", tell the claimant and record that with: attestry case sent")
    }));
    lines.extend(
        matter
            .certificate
            .iter()
            .map(|remedy| format!("it has a certificate of {remedy}: attestry case certificate")),
    );
    lines.extend(matter.may_be_outdated.then(|| {
        "the log was restored from a backup after the last step; check your own records".to_owned()
    }));
    lines.iter().map(|line| plain(&line.replace('\n', ", ")).to_string()).collect()
}

fn apply(
    ShowArguments { case, caller }: &ShowArguments,
    edit: &CaseEdit,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let matter = block_on(async { caller.connect().await?.edit_case(*case, edit).await })?;
    output.good(format_args!("saved: case {case}"));
    lines(&matter).iter().for_each(|line| output.line(format_args!("  {line}")));
    output.json(&matter);
    Ok(ExitCode::SUCCESS)
}

pub fn edit(
    EditArguments { which, owner, address, deadline }: EditArguments,
    output: &Output,
) -> Result<ExitCode, Failure> {
    apply(&which, &CaseEdit { owner, address, deadline, ..CaseEdit::default() }, output)
}

pub fn describe(arguments: DescribeArguments, output: &Output) -> Result<ExitCode, Failure> {
    let DescribeArguments { which, submission, description, exhibit, note } = arguments;
    let items = vec![ItemEdit { submission, description, exhibit, note }];
    let done = apply(&which, &CaseEdit { items, ..CaseEdit::default() }, output)?;
    output.caution(
        "these texts outlive an erasure, and the claimant reads each description and exhibit",
    );
    Ok(done)
}

pub fn sent(
    SentArguments { which, what, means, to, on, package }: SentArguments,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let package = package.as_deref().map(sha256_of).transpose()?;
    apply(
        &which,
        &CaseEdit {
            sent: Some(DispatchRequest { what, on, means, to, package }),
            ..CaseEdit::default()
        },
        output,
    )
}

pub fn reply(arguments: &ReplyArguments, output: &Output) -> Result<ExitCode, Failure> {
    let ReplyArguments { which: ShowArguments { case, caller }, withhold, disclose, .. } =
        arguments;
    if let Some(key) = withhold.iter().find(|key| disclose.contains(key)) {
        return Err(Failure::usage(format!("{key} is given with both --withhold and --disclose")));
    }
    let cover_letter = arguments.cover_letter.as_deref().map(letter_in).transpose()?;
    let draft = arguments.draft.as_deref().map(NewFile::at).transpose()?;
    let preview = arguments.preview.as_deref().map(NewFile::at).transpose()?;
    let choices =
        withhold.iter().map(|key| (key, true)).chain(disclose.iter().map(|key| (key, false)));
    let recipients =
        Vec::from_iter(choices.map(|(key, withheld)| RecipientEdit { key: key.clone(), withheld }));
    let reply = block_on(async {
        let client = caller.connect().await?;
        if cover_letter.is_some() || !recipients.is_empty() {
            client
                .edit_case(*case, &CaseEdit { cover_letter, recipients, ..CaseEdit::default() })
                .await?;
            output.good(format_args!("saved: case {case}"));
        }
        let reply = client.case_reply(*case).await?;
        if let Some(file) = draft {
            file.write(format!("{}\n", reply.draft).as_bytes())?;
            file.keep()?;
        }
        if let Some(file) = preview {
            file.write(&client.reply_preview(*case).await?)?;
            file.keep()?;
        }
        Ok(reply)
    })?;
    let quote = |heading: &str, text: &str| {
        output.heading(heading);
        text.lines().for_each(|line| output.line(format_args!("  {}", plain(line))));
    };
    if reply.cover_letter.is_empty() {
        quote("no cover letter is saved; this is the service's draft", &reply.draft);
    } else {
        quote("cover letter", &reply.cover_letter);
        if reply.cover_letter != reply.draft {
            quote("the service's draft for the present facts, to compare", &reply.draft);
        }
    }
    if reply.is_outdated {
        output.caution("the case has changed since the letter was saved; correct it, and save it again with --cover-letter");
    }
    for recipient in &reply.recipients {
        let choice = if recipient.withheld {
            "name withheld"
        } else {
            "named in the package of an upheld claim"
        };
        output.line(plain(&format!("recipient {} ({}): {choice}", recipient.name, recipient.key)));
    }
    arguments
        .draft
        .iter()
        .chain(&arguments.preview)
        .for_each(|path| output.good(format_args!("written: {}", path.display())));
    output.json(&reply);
    Ok(ExitCode::SUCCESS)
}
