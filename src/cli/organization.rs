//! `attestry organization`: a company's other names, and its exclusion.

use std::{io::Read as _, path::PathBuf, process::ExitCode};

use attestry_api::legal::organizations::{
    NameQuestions, OrganizationChange, OrganizationEdit, OrganizationInfo, OrganizationsChanged,
};
use attestry_sdk::scan::setup::load_rules;
use attestry_service::{identity::roster::ROSTER_BYTES_MAX, legal::organizations::list};
use attestry_terminal::plain;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

#[derive(clap::Subcommand)]
pub enum Command {
    /// List the organizations that apply in your program.
    List(ListArguments),
    /// Record an organization, or further names of it.
    ///
    /// Searches, legal holds by search and exclusions then cover all of its names.
    Add(NamesArguments),
    /// Accept no more work for an organization, and list what exists.
    ///
    /// Its work gets no new clearance and enters no new release. Existing releases keep it until you place a legal hold or
    /// open a case. Contractors do not see the list of exclusions, but they can test any name against it.
    Exclude(NamesArguments),
    /// Lift an exclusion.
    Allow(NameArguments),
    /// Remove an organization with all of its names.
    Remove(NameArguments),
    /// Say that another name is that of a recorded organization. A record under that name is merged into it.
    Same(PairArguments),
    /// Say that a similar name is that of another organization, so that an exclusion does not cover it.
    Unrelated(PairArguments),
    /// Record the organizations in a spreadsheet or CSV file.
    Import(ImportArguments),
}

#[derive(clap::Args)]
pub struct ListArguments {
    #[command(flatten)]
    caller: Caller,
}

#[derive(clap::Args)]
pub struct NameArguments {
    /// The organization's name, in any spelling.
    name: String,
    #[command(flatten)]
    caller: Caller,
}

#[derive(clap::Args)]
pub struct PairArguments {
    #[command(flatten)]
    of: NameArguments,
    /// The other name.
    other: String,
}

#[derive(clap::Args)]
pub struct NamesArguments {
    #[command(flatten)]
    of: NameArguments,
    /// Another name for it; may be repeated.
    #[arg(long, value_name = "NAME")]
    alias: Vec<String>,
    /// A name that it had before; may be repeated.
    #[arg(long, value_name = "NAME")]
    former_name: Vec<String>,
    /// A company that it owns; may be repeated.
    #[arg(long, value_name = "NAME")]
    subsidiary: Vec<String>,
    /// Drop the aliases, former names and subsidiaries that are not given here.
    #[arg(long)]
    replace: bool,
}

#[derive(clap::Args)]
pub struct ImportArguments {
    /// A table with the column Organization, and optionally Aliases, Former names and Subsidiaries. Semicolons separate the
    /// names in a cell.
    file: PathBuf,
    /// Also exclude them. If the table has a column Exclude, only its rows with "yes" are excluded.
    #[arg(long)]
    exclude: bool,
    #[command(flatten)]
    caller: Caller,
}

type Request = (Caller, Vec<OrganizationChange>);

impl NameArguments {
    fn request(self, change: OrganizationChange) -> Request {
        (self.caller, vec![OrganizationChange { name: self.name, ..change }])
    }
}

impl NamesArguments {
    fn request(self, excluded: Option<bool>) -> Request {
        self.of.request(OrganizationChange {
            aliases: self.alias,
            former_names: self.former_name,
            subsidiaries: self.subsidiary,
            excluded,
            edit: if self.replace { OrganizationEdit::Replace } else { OrganizationEdit::Add },
            ..OrganizationChange::default()
        })
    }
}

impl ImportArguments {
    fn request(self) -> Result<Request, Failure> {
        let unusable =
            |reason: String| Failure::usage(format!("{}: {reason}", self.file.display()));
        let mut bytes = Vec::new();
        std::fs::File::open(&self.file)
            .and_then(|file| file.take(ROSTER_BYTES_MAX as u64 + 1).read_to_end(&mut bytes))
            .map_err(|error| unusable(error.to_string()))?;
        let changes = list::read(load_rules(None)?, &bytes, self.exclude).map_err(unusable)?;
        Ok((self.caller, changes))
    }
}

pub fn run(command: Command, output: &Output) -> Result<ExitCode, Failure> {
    let (caller, changes) = match command {
        Command::List(ListArguments { caller }) => return list(&caller, output),
        Command::Add(arguments) => arguments.request(None),
        Command::Exclude(arguments) => arguments.request(Some(true)),
        Command::Allow(arguments) => arguments
            .request(OrganizationChange { excluded: Some(false), ..OrganizationChange::default() }),
        Command::Remove(arguments) => arguments.request(OrganizationChange {
            edit: OrganizationEdit::Remove,
            ..OrganizationChange::default()
        }),
        Command::Same(PairArguments { of, other }) => {
            of.request(OrganizationChange { same: vec![other], ..OrganizationChange::default() })
        }
        Command::Unrelated(PairArguments { of, other }) => of.request(OrganizationChange {
            unrelated: vec![other],
            ..OrganizationChange::default()
        }),
        Command::Import(arguments) => arguments.request()?,
    };
    let changed = block_on(async { caller.connect().await?.change_organizations(changes).await })?;
    changed.saved.iter().for_each(|it| show(it, output));
    for name in &changed.removed {
        let is_merged = changed.saved.iter().any(|it| it.aliases.contains(name));
        output.good(format_args!(
            "{} is {}",
            plain(name),
            if is_merged { "merged into this record" } else { "removed" }
        ));
    }
    if changed.saved.iter().any(|it| it.blocked) {
        show_matches(&changed, output);
    }
    show_questions(&changed.open, output);
    output.json(&changed);
    Ok(ExitCode::SUCCESS)
}

fn list(caller: &Caller, output: &Output) -> Result<ExitCode, Failure> {
    let (all, open) = block_on(async {
        let client = caller.connect().await?;
        Ok((client.organizations().await?, client.name_questions().await?))
    })?;
    if all.organizations.is_empty() {
        output.line("no organization is on record");
    }
    all.organizations.iter().for_each(|it| show(it, output));
    show_questions(&open, output);
    output.json(&serde_json::json!({ "organizations": all.organizations, "open": open }));
    Ok(ExitCode::SUCCESS)
}

fn show(organization: &OrganizationInfo, output: &Output) {
    let OrganizationInfo {
        name,
        program,
        aliases,
        former_names,
        subsidiaries,
        unrelated,
        excluded,
        blocked,
    } = organization;
    let status = match (excluded, blocked) {
        (true, _) => "excluded",
        (false, true) => {
            "excluded through another record, such as its parent company's or one with the same name"
        }
        (false, false) => "not excluded",
    };
    output.line(plain(&format!("{name} (recorded in {program}): {status}")));
    for (label, names) in [
        ("aliases", aliases),
        ("former names", former_names),
        ("subsidiaries", subsidiaries),
        ("not the same as", unrelated),
    ] {
        if !names.is_empty() {
            output.line(plain(&format!("  {label}: {}", names.join("; "))));
        }
    }
}

fn show_questions(open: &NameQuestions, output: &Output) {
    for question in &open.questions {
        output.caution(plain(&format!(
            "is \"{}\" the same organization as \"{}\"?{}",
            question.name,
            question.organization,
            if question.is_excluded { " Its work is excluded meanwhile" } else { "" }
        )));
    }
    if !open.questions.is_empty() {
        output.line("Answer with: attestry organization same ORGANIZATION NAME, or attestry organization unrelated ORGANIZATION NAME");
    }
    if open.not_compared > 0 {
        output.caution(format_args!(
            "{} excluded organizations were not fully compared with the declared names; compare one with: attestry organization add NAME",
            open.not_compared
        ));
    }
}

fn show_matches(changed: &OrganizationsChanged, output: &Output) {
    output.line(format_args!(
        "submissions that were declared as work for them: {}",
        changed.matches_total
    ));
    for work in &changed.matches {
        let released = if work.released { ", released" } else { "" };
        output.line(plain(&format!(
            "  {}  {:<11}  in {}{released}",
            work.submission, work.status, work.program
        )));
    }
    if changed.matches_total > 0 {
        output.caution(
            "these get no new clearance and enter no new release, but existing releases keep them. To stop their use, place a \
             legal hold or open a case",
        );
    }

    output.line("To find misspelled names and mentions in files too, run: attestry search NAME");
    output.line(
        "Contractors do not see the list of exclusions, but they can test any name against it.",
    );
}
