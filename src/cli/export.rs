//! `attestry export`: an audit pack, fetched, verified offline, and only then put where it belongs.

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::legal::{
    matters::CLAIMANT,
    packs::{CombinedPackRequest, PackSubject},
};
use attestry_proof::{
    cose::Subject,
    format::{Feature, FormatVersion},
    pack::Reader,
    size::TreeSize,
};
use attestry_sdk::statements::pack_path;
use attestry_terminal::{shell_word, show_progress};
use indicatif::{ProgressBar, ProgressStyle};
use uuid::Uuid;

use super::{
    block_on, originals,
    output::{Failure, Output},
    pin::{Caller, Pin},
};

/// What to export, and for whom.
#[derive(clap::Args)]
#[command(group = clap::ArgGroup::new("of").required(true))]
pub struct Arguments {
    /// Submission ID. Several give one combined pack.
    #[arg(group = "of", value_name = "SUBJECT")]
    subjects: Vec<Uuid>,
    /// Export this takedown case. For legal and for claimant, that is the response package, with the whole matter.
    #[arg(long, group = "of", value_name = "ID")]
    case: Option<Uuid>,
    /// Export the submissions under this legal hold.
    #[arg(long, group = "of", value_name = "ID")]
    hold: Option<Uuid>,
    /// Export a person's submissions and personal data, as for a GDPR access request. Give their
    /// e-mail address or key ID.
    #[arg(long, group = "of", value_name = "WHO", allow_hyphen_values = true)]
    person: Option<String>,
    /// Export the members of this release of your program.
    #[arg(long, group = "of", value_name = "VERSION")]
    release: Option<String>,
    #[command(flatten)]
    caller: Caller,
    /// File to write the audit pack to; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Include the submissions' files.
    #[arg(long)]
    natives: bool,
    /// Whom the pack is for: legal, auditor, contractor, reviewer, consumer or public; with --case, also claimant. What they may
    /// not see is withheld, and stays verifiable by its hash [default: contractor with --person,
    /// otherwise legal].
    #[arg(long, value_name = "READER", visible_alias = "for")]
    redact_for: Option<String>,
    /// With --case and --for claimant: the compact package, with only the public statuses of each submission. It is small enough
    /// to send, and needs its own verify.html or Attestry 0.1.4.
    #[arg(long, requires = "case", conflicts_with_all = ["natives", "format_version"])]
    compact: bool,
    /// Export as of this log size, as given in an earlier audit pack [default: the latest].
    #[arg(long, value_name = "SIZE")]
    at: Option<u64>,
    /// Format version of the tools that will verify the pack [default: the log's].
    #[arg(long, value_name = "VERSION")]
    format_version: Option<FormatVersion>,
    /// Purpose of the export: legal, audit or case. It is logged.
    #[arg(long, default_value = "legal")]
    purpose: String,
}

impl Arguments {
    fn reader(&self) -> &str {
        let default = if self.person.is_some() { Reader::Contractor } else { Reader::Legal };
        self.redact_for.as_deref().unwrap_or(default.as_str())
    }

    /// The submissions of a combined pack.
    fn combined(&self) -> PackSubject {
        let named = self.case.map(PackSubject::Case).or(self.hold.map(PackSubject::Hold));
        named
            .or_else(|| self.person.clone().map(PackSubject::Person))
            .or_else(|| self.release.clone().map(PackSubject::Release))
            .unwrap_or_else(|| PackSubject::Submissions(self.subjects.clone()))
    }
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    if arguments.compact && arguments.reader() != CLAIMANT {
        return Err(Failure::usage(
            "only the claimant's package has a compact form; add --for claimant",
        ));
    }
    if arguments.reader() == CLAIMANT && arguments.case.is_none() {
        return Err(Failure::usage("the claimant's package is of a case; name it with --case"));
    }
    let out = &arguments.out;
    let pack = super::new_file::NewFile::at(out)?;
    let is_shown_all = Reader::parse(arguments.reader()).is_some_and(Reader::is_shown_all);
    let (bytes, submissions, omits_originals, format, policy) = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose(&arguments.purpose);
        if arguments.format_version.is_some() && client.reported_format_version().is_none() {
            return Err(Failure::refused("this service is too old to offer --format-version"));
        }
        let format =
            arguments.format_version.unwrap_or(client.format_version()).min(FormatVersion::LATEST);
        let at = match arguments.at {
            None => {
                client.witnessed(TreeSize(client.about().await?.size)).await?.map(|size| size.0)
            }
            asked => asked,
        };
        let (natives, reader) = (arguments.natives, arguments.reader());
        let bytes = if let [subject] = arguments.subjects[..] {
            let path = pack_path(subject, natives, Some(reader), at);
            client.pack(&format!("{path}&format_version={format}"), pack.as_file()).await?
        } else {
            let (of, reader) = (arguments.combined(), reader.to_owned());
            let request = CombinedPackRequest { of, reader, natives, at };
            let bar = bar(output);
            let show = |arrived, total| {
                bar.set_length(total);
                bar.set_position(arrived);
            };
            let bytes = client
                .combined_pack_with(
                    (arguments.at.is_none(), arguments.compact),
                    format,
                    &request,
                    pack.as_file(),
                    show,
                )
                .await;
            bar.finish_and_clear();
            bytes?
        };
        let submissions =
            require_asked(arguments, at, (pack.temporary_path(), client.pin()?), output)?;
        // Only a combined pack has a place for them.
        let omits_originals = match arguments.subjects[..] {
            [subject] if natives && is_shown_all => {
                let state = originals::state(&client, subject, &arguments.purpose).await?;
                state.is_some_and(|state| state.stored)
            }
            _ => false,
        };
        Ok((bytes, submissions, omits_originals, format, client.pin()?.path().to_owned()))
    })?;
    let has_matter = zip::ZipArchive::new(pack.as_file())
        .is_ok_and(|it| it.index_for_name("matter/response.pdf").is_some());
    let is_full = zip::ZipArchive::new(pack.as_file())
        .is_ok_and(|it| it.index_for_name(attestry_proof::pack::LOAD_FILE).is_some());
    if arguments.compact && is_full {
        return Err(Failure::refused(
            "this service is too old to offer --compact; export the package without it",
        ));
    }
    let unreadable = zip::ZipArchive::new(pack.as_file()).ok().and_then(|mut it| {
        std::io::read_to_string(it.by_name(attestry_export::combined::UNREADABLE).ok()?).ok()
    });
    let unreadable: Vec<Uuid> =
        unreadable.unwrap_or_default().lines().filter_map(|it| it.parse().ok()).collect();
    pack.keep()?;
    output.good(format_args!("{}: {bytes} bytes, verified offline", out.display()));
    let withheld = if is_shown_all {
        "no statement is withheld, so it shows legal holds and cases; --redact-for names another reader"
    } else {
        "what they may not see is withheld"
    };
    let noun = if submissions == 1 { "submission" } else { "submissions" };
    output.line(format_args!("  {submissions} {noun}, for {}: {withheld}", arguments.reader()));
    for id in &unreadable {
        output.caution(format_args!("the pack is incomplete: {id} cannot be read, and is left out; ask the operator to run attestry fsck"));
    }
    if has_matter {
        output
            .line("  start with matter/response.pdf, which also lists what the package leaves out");
    } else if arguments.case.is_some() {
        output.line("  it does not have the letter, the exposure or the certificate; those need --for claimant, or --for legal without --at");
    }
    if omits_originals {
        output.line(
            "  not in this pack: the original files of its portal draft, which are still stored; \
             export them with --hold ID --natives",
        );
    }
    let gets_versions = is_shown_all || arguments.reader() == Reader::Contractor.as_str();
    if gets_versions && !format.supports(Feature::EarlierVersions) {
        output.line(format_args!(
            "  in format version {format}, it has only the current version of each submission; for earlier versions and \
             for review platforms, add --format-version {}",
            Feature::EarlierVersions.since()
        ));
    }
    if arguments.compact {
        output.line("  the claimant can verify it with the verify.html inside it, or with Attestry 0.1.4 or later");
    } else if arguments.subjects.len() != 1 && !format.supports(Feature::CombinedPacks) {
        output.line(format_args!(
            "  the tools of format version {format} verify only the pack of a single submission, so this one needs later tools"
        ));
    }
    output.line(format_args!(
        "  verify it anywhere with: attestry verify {} --trust {}",
        shell_word(out),
        shell_word(policy)
    ));
    output.json(&serde_json::json!({ "pack": out, "bytes": bytes, "verified": true, "submissions": submissions, "reader": arguments.reader(), "omits_originals": omits_originals, "format_version": format, "unreadable": unreadable }));
    Ok(ExitCode::from(if unreadable.is_empty() { 0 } else { super::output::REFUSED }))
}

/// A progress bar, which is drawn only on a terminal.
fn bar(output: &Output) -> ProgressBar {
    let bar = if output.is_json() { ProgressBar::hidden() } else { ProgressBar::no_length() };
    let style = ProgressStyle::with_template("{wide_bar} {pos} of {len} submissions, {eta} left");
    bar.with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
}

/// Verifies the pack, replays its decisions and compares it with the request. Returns its number of submissions.
fn require_asked(
    arguments: &Arguments,
    at: Option<u64>,
    (pack, pin): (&Path, &Pin),
    output: &Output,
) -> Result<usize, Failure> {
    let verified = attestry_verify::Arguments::of(vec![pack.to_owned()], pin.path().to_owned());
    let report = attestry_sdk::verify::verify(&verified, false, &show_progress(output))?;
    let refused = |what: &str| {
        Failure::refused(format!("the service's response is {what}\n{}", report.to_text(false)))
    };
    let (is_asked, reader, size, count) = match (&report.packs[..], &report.combined_packs[..]) {
        ([found], []) => {
            let is_it = |id: &Uuid| found.subject == Subject::Submission(*id).uri();
            let is_asked = matches!(&arguments.subjects[..], [id] if is_it(id));
            (is_asked, found.reader.as_deref(), found.size, 1)
        }
        ([], [found]) => {
            let (asked, named) = (arguments.case.or(arguments.hold), found.subject);
            let is_other = asked.zip(named).is_some_and(|(asked, named)| asked != named.0);
            let is_asked = !is_other && arguments.subjects.len() != 1;
            (is_asked, found.reader.map(Reader::as_str), found.size, found.submissions)
        }
        _ => return Err(refused("not an audit pack")),
    };
    if !report.verified {
        return Err(refused("not verified"));
    }
    // The claimant gets the public record of each submission.
    let asked =
        if arguments.reader() == CLAIMANT { Reader::Public.as_str() } else { arguments.reader() };
    match is_asked && reader == Some(asked) && at.is_none_or(|at| at == size) {
        true => Ok(count),
        false => Err(refused("not the requested audit pack")),
    }
}
