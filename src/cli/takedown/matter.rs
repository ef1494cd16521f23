//! `attestry case attach`, `matches`, `exposure` and `certificate`.

use std::{path::PathBuf, process::ExitCode};

use attestry_api::legal::matters::{DocumentInfo, DocumentMatches, DocumentRole, MatchDetails};
use attestry_client::Client;
use attestry_service::legal::cases::check_document;
use attestry_terminal::plain;
use chrono::DateTime;
use uuid::Uuid;

use super::{case::ShowArguments, search};
use crate::cli::{
    block_on,
    new_file::NewFile,
    output::{Failure, Output},
};

/// Files to attach.
#[derive(clap::Args)]
pub struct Documents {
    /// The claimant's letter, in any format. It is read for the names of organizations; may be repeated.
    #[arg(long, value_name = "FILE")]
    letter: Vec<PathBuf>,
    /// The claimant's own copy of the content, whose copies are searched for; may be repeated.
    #[arg(long, value_name = "FILE")]
    sample: Vec<PathBuf>,
    /// A document that the claimant's package leaves out; may be repeated.
    #[arg(long, value_name = "FILE")]
    internal: Vec<PathBuf>,
}

#[derive(clap::Args)]
pub struct AttachArguments {
    #[command(flatten)]
    which: ShowArguments,
    #[command(flatten)]
    documents: Documents,
}

#[derive(clap::Args)]
pub struct CertificateArguments {
    #[command(flatten)]
    which: ShowArguments,
    /// File to write the PDF to; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

pub(super) struct Document {
    role: DocumentRole,
    name: String,
    pub bytes: Vec<u8>,
}

impl Documents {
    /// Reads all of them, letters first, so that a wrong one is refused before anything is sent.
    pub(super) fn read(&self) -> Result<Vec<Document>, Failure> {
        let mut documents = Vec::new();
        for (role, paths) in
            DocumentRole::ALL.into_iter().zip([&self.letter, &self.sample, &self.internal])
        {
            for path in paths {
                let unusable =
                    |error: std::io::Error| Failure::usage(format!("{}: {error}", path.display()));
                let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
                check_document(&name, std::fs::metadata(path).map_err(unusable)?.len())
                    .map_err(Failure::usage)?;
                documents.push(Document {
                    role,
                    name,
                    bytes: std::fs::read(path).map_err(unusable)?,
                });
            }
        }
        Ok(documents)
    }
}

/// Attaches the documents, and shows what the case then matches. Returns the command's JSON result.
pub(super) async fn attach_and_match(
    client: &Client,
    case: Uuid,
    documents: Vec<Document>,
    output: &Output,
) -> Result<serde_json::Value, Failure> {
    let searches = documents.iter().any(|it| it.role != DocumentRole::Internal);
    let mut attached: Vec<DocumentInfo> = Vec::new();
    for Document { role, name, bytes } in documents {
        let document = client.attach_document(case, role, &name, bytes).await?;
        output.good(format_args!(
            "attached as {}: {} ({})",
            role.as_str(),
            plain(&document.name),
            document.sha256
        ));
        attached.push(document);
    }
    let matches = if searches { Some(client.case_matches(case).await?) } else { None };
    matches.iter().for_each(|found| show_matches(found, output));
    Ok(serde_json::json!({ "case": case, "attached": attached, "matches": matches }))
}

pub fn attach(arguments: &AttachArguments, output: &Output) -> Result<ExitCode, Failure> {
    let documents = arguments.documents.read()?;
    if documents.is_empty() {
        return Err(Failure::usage("name a file with --letter, --sample or --internal"));
    }
    let ShowArguments { case, caller } = &arguments.which;
    output.json(&block_on(async {
        attach_and_match(&caller.connect().await?, *case, documents, output).await
    })?);
    Ok(ExitCode::SUCCESS)
}

pub fn matches(arguments: &ShowArguments, output: &Output) -> Result<ExitCode, Failure> {
    let found =
        block_on(async { arguments.caller.connect().await?.case_matches(arguments.case).await })?;
    show_matches(&found, output);
    output.json(&found);
    Ok(ExitCode::SUCCESS)
}

fn details_of(details: &MatchDetails) -> Vec<String> {
    let more = if details.file_count > details.files.len() {
        format!(" ({} in all)", details.file_count)
    } else {
        String::new()
    };
    let mut lines = vec![format!("files: {}{more}", details.files.join(", "))];
    lines.extend(details.contractor.iter().map(|name| format!("contractor: {name}")));
    for (label, names) in
        [("employer or client", &details.employers), ("end client", &details.end_clients)]
    {
        lines.extend((!names.is_empty()).then(|| format!("{label}: {}", names.join("; "))));
    }
    lines.extend(details.comparison.iter().map(|it| match it.percent {
        _ if it.is_identical => format!("{} is identical to {}", it.file, it.sample),
        0 => "no text in common with a sample was found".to_owned(),
        percent => format!("{} has about {percent}% of the text of {}", it.file, it.sample),
    }));
    lines.extend(
        details.is_partly_compared.then(|| "some of its files could not be compared".to_owned()),
    );
    lines
}

fn show_matches(found: &DocumentMatches, output: &Output) {
    for name in &found.unreadable {
        output.caution(format_args!(
            "{} could not be read in full, so names or copies may be missed",
            plain(name)
        ));
    }
    for lead in &found.leads {
        let mut line = format!(
            "searched for {}{}: {} found",
            if lead.is_sample { "copies of " } else { "" },
            lead.name,
            lead.submissions.len()
        );
        line.extend(lead.spelled.iter().map(|spelled| format!("; the letter says \"{spelled}\"")));
        line.extend(lead.has_more.then_some("; `attestry search` finds more"));
        line.extend(
            lead.is_exact_only.then_some("; it has too little text to find more than exact copies"),
        );
        output.line(plain(&line));
    }
    let Some(results) = &found.results else {
        return output.line("the case has no name or sample to search for; use `attestry search`");
    };
    if results.other.total > 0 {
        output.line(format_args!(
            "portal drafts and attachments that also match: {}",
            results.other.total
        ));
    }
    let notes = |id: Uuid| {
        let reasons = found
            .leads
            .iter()
            .filter(|lead| lead.submissions.contains(&id))
            .map(|lead| format!("matches {}", lead.name));
        let details = found.details.get(&id).into_iter().flat_map(details_of);
        found.titles.get(&id).cloned().into_iter().chain(reasons).chain(details).collect()
    };
    search::show(results, &notes, output);
    search::show_names(&results.names, output);
    output.line("compare these names with the letter, and attach its exhibits with --sample; erased content is not searched");
}

pub fn exposure(arguments: &ShowArguments, output: &Output) -> Result<ExitCode, Failure> {
    let rows =
        block_on(async { arguments.caller.connect().await?.case_exposure(arguments.case).await })?;
    if rows.is_empty() {
        output.line("no access to the content that this case lists is on record");
    }
    let width = rows.iter().map(|row| row.who.chars().count()).max().unwrap_or_default();
    for row in &rows {
        let last = row
            .period
            .and_then(|(_, last)| DateTime::from_timestamp(last, 0))
            .map(|at| at.date_naive().to_string());
        let mut parts = vec![
            row.activity.words().1.to_owned(),
            row.basis.words().1.to_lowercase(),
            format!("submissions: {}", row.submissions.len()),
            row.details(),
        ];
        parts.extend(row.deletion.map(|it| format!("deletion: {}", it.words().1.to_lowercase())));
        parts.retain(|part| !part.is_empty());
        output.line(plain(&format!(
            "{:<10}  {:<width$}  {}",
            last.unwrap_or_default(),
            row.who,
            parts.join("; ")
        )));
    }
    output.line("this covers the programs that you may know of, and says nothing about any other");
    output.json(&serde_json::json!({ "exposure": rows }));
    Ok(ExitCode::SUCCESS)
}

pub fn certificate(arguments: &CertificateArguments, output: &Output) -> Result<ExitCode, Failure> {
    let file = NewFile::at(&arguments.out)?;
    let trust = block_on(async {
        let client = arguments.which.caller.connect().await?;
        file.write(&client.case_certificate(arguments.which.case).await?)?;
        Ok(client.pin()?.path().to_owned())
    })?;
    let report = attestry_verify::run(&attestry_verify::Arguments::of(
        vec![file.temporary_path().to_owned()],
        trust,
    ))
    .map_err(Failure::service)?;
    if !report.verified {
        return Err(Failure::refused(format!(
            "the certificate's proof is not verified\n{}",
            report.to_text(false)
        )));
    }
    file.keep()?;
    output.good(format_args!(
        "{}: its attached proof is verified; read and sign it before you send it",
        arguments.out.display()
    ));
    output.json(&serde_json::json!({ "certificate": arguments.out, "verified": true }));
    Ok(ExitCode::SUCCESS)
}
