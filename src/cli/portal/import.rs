//! `attestry draft import`: a draft for each row of a spreadsheet. The service knows each by its external ID, so an
//! interrupted import needs no local state to resume.

use std::{
    fs::{self, File},
    io::{self, Read as _},
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::portal::{DraftFileInfo, DraftInfo, DraftRequest, TaskDraftRequest};
use attestry_client::Client;
use attestry_proof::hash::Hash;
use attestry_sdk::{
    scan::files::sha256_of,
    selection::{LeftOut, Selection, name_of, printable},
};
use attestry_service::{
    identity::roster::ROSTER_BYTES_MAX,
    kernel::policies::Policies,
    portal::{
        DRAFT_BYTES_MAX, DRAFT_FILES_MAX, Part, TOKEN_PREFIX,
        list::{self, Listed, Row},
    },
};
use futures_util::{StreamExt as _, stream};
use reqwest::{Body, StatusCode};
use serde::Serialize;
use uuid::Uuid;

use crate::cli::{
    block_on,
    output::{Failure, Output, REFUSED, SERVICE},
};

/// Rows in flight at once.
const CONNECTIONS: usize = 16;
/// Outcomes, and how the summary counts them.
const TOTALS: [(&str, &str); 6] = [
    ("created", "created"),
    ("updated", "updated"),
    ("completed", "completed after an interruption"),
    ("unchanged", "already imported"),
    ("duplicate", "repeated rows"),
    ("error", "rows with errors"),
];

/// The files that the submit page loads into its text fields.
const TEXT_FILES: [(Part, &str); 2] =
    [(Part::Prompt, "request.txt"), (Part::Rubric, "criteria.txt")];

/// Where the content of a draft's file is.
enum Source {
    File(PathBuf),
    Text(String),
}

/// What to import.
#[derive(clap::Args)]
pub struct Arguments {
    /// CSV or xlsx file with the columns External ID, Email and Deliverable, and optionally Request, Reference, Rubric,
    /// Title, Occupation and Return URL. Files and folders are relative to it; separate several with semicolons. A request or
    /// a rubric can also be text.
    file: PathBuf,
    /// Sheet to read, if several have a list.
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// URL of the service. Default: ATTESTRY_SERVER, or the saved login.
    #[arg(long, value_name = "URL")]
    server: String,
    /// File with the token from `attestry service-account create`.
    #[arg(long, value_name = "FILE")]
    token_file: PathBuf,
}

/// A row, and what happened to it.
#[derive(Default, Serialize)]
pub struct Line {
    row: u32,
    external_id: String,
    pub outcome: String,
    pub problem: Option<String>,
    warning: Option<&'static str>,
    draft: Option<Uuid>,
    status: Option<String>,
    signing_url: Option<String>,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let client = Client::for_service_account(&arguments.server, &token(&arguments.token_file)?)?;
    let (rows, ignored) = read(&arguments.file, arguments.sheet.as_deref())?;
    if !ignored.is_empty() {
        let names = printable(&ignored.join(", "));
        output.caution(format_args!(
            "these columns are ignored: {names}; --help lists the known ones"
        ));
    }
    let folder = arguments.file.parent().unwrap_or(Path::new(""));
    let mut lines = Vec::with_capacity(rows.len());
    let sent = block_on(send(&client, folder, rows, &mut lines, output));
    if lines.is_empty() {
        return sent.map(|()| ExitCode::SUCCESS);
    }
    report(&lines, &ignored, output);
    if let Err(failure) = sent {
        output.caution(format_args!("stopped early: {failure}; run the command again to finish"));
        return Ok(ExitCode::from(failure.code()));
    }
    let has_errors = lines.iter().any(|line| line.problem.is_some());
    Ok(if has_errors { ExitCode::from(REFUSED) } else { ExitCode::SUCCESS })
}

fn at_most(path: &Path, bytes_max: u64) -> Result<Vec<u8>, Failure> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(bytes_max).read_to_end(&mut bytes))
        .map_err(|error| unusable(path, error))?;
    Ok(bytes)
}

fn unusable(path: &Path, cause: impl std::fmt::Display) -> Failure {
    Failure::usage(format!("{}: {cause}", path.display()))
}

fn token(path: &Path) -> Result<String, Failure> {
    let bytes = at_most(path, 1024)?;
    let text = String::from_utf8_lossy(&bytes);
    let token = text.trim_start_matches('\u{feff}').trim();
    if token.starts_with(TOKEN_PREFIX) && token.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Ok(token.to_owned());
    }
    Err(unusable(path, format_args!("it must hold only a token that starts with {TOKEN_PREFIX}")))
}

/// The rows of a list, and its ignored columns.
pub fn read(path: &Path, sheet: Option<&str>) -> Result<(Vec<Row>, Vec<String>), Failure> {
    let bytes = at_most(path, ROSTER_BYTES_MAX as u64 + 1)?;
    let policies = Policies::load_trusted(crate::assets::policies()).map_err(Failure::usage)?;
    let rules = policies.reading_rules().map_err(Failure::usage)?;
    list::read_with_ignored(rules, &bytes, sheet).map_err(|cause| unusable(path, cause))
}

/// Imports rows whose paths start at `folder`. A failure that is not about one row stops it.
pub async fn send(
    client: &Client,
    folder: &Path,
    rows: Vec<Row>,
    lines: &mut Vec<Line>,
    output: &Output,
) -> Result<(), Failure> {
    let mut results = stream::iter(rows).map(|row| one(client, folder, row)).buffered(CONNECTIONS);
    while let Some(line) = results.next().await {
        let line = line?;
        let (row, id) = (line.row, printable(&line.external_id));
        if line.problem.is_none()
            && let (Some(url), Some(status)) = (&line.signing_url, &line.status)
        {
            let result = if status == "waiting" { url } else { status };
            output.line(format_args!("row {row} ({id}): {result}"));
        }
        if let Some(warning) = line.warning {
            output.caution(format_args!("row {row} ({id}): {warning}"));
        }
        lines.push(line);
    }
    Ok(())
}

async fn one(client: &Client, folder: &Path, row: Row) -> Result<Line, Failure> {
    let Row { number, listed, problem, is_repeated } = row;
    let line = Line { row: number, external_id: listed.external_id.clone(), ..Line::default() };
    if is_repeated {
        return Ok(Line { outcome: "duplicate".to_owned(), ..line });
    }
    let has_request = listed.paths.iter().any(|(part, _)| *part == Part::Prompt);
    let imported = match problem {
        Some(problem) => Err(Failure::usage(problem)),
        None => import(client, folder.to_owned(), listed).await,
    };
    let stops = [StatusCode::UNAUTHORIZED, StatusCode::FORBIDDEN, StatusCode::TOO_MANY_REQUESTS];
    match imported {
        Ok(draft) => Ok(Line {
            outcome: match draft.outcome.unwrap_or_default() {
                same if same == "unchanged" && !draft.missing.is_empty() => "completed".to_owned(),
                outcome => outcome,
            },
            warning: (!has_request)
                .then_some("it has no task request, so the contractor will have to add one"),
            draft: Some(draft.id),
            status: Some(draft.status),
            signing_url: Some(draft.signing_url),
            ..line
        }),
        Err(failure)
            if failure.code() == SERVICE
                || failure.status().is_some_and(|it| stops.contains(&it)) =>
        {
            Err(failure)
        }
        Err(failure) => {
            Ok(Line { outcome: "error".to_owned(), problem: Some(failure.to_string()), ..line })
        }
    }
}

/// Returns the draft as it was before its missing files were uploaded.
async fn import(client: &Client, folder: PathBuf, listed: Listed) -> Result<DraftInfo, Failure> {
    let described = tokio::task::spawn_blocking(move || describe(&folder, listed));
    let (request, sources) = described.await.map_err(Failure::service)??;
    let draft = client.put_task_draft(&request).await?;
    for sha256 in &draft.missing {
        let Some(at) = request.files.iter().position(|file| file.sha256 == *sha256) else {
            continue;
        };
        let body = match &sources[at] {
            Source::Text(text) => Body::from(text.clone()),
            Source::File(path) => {
                let file =
                    tokio::fs::File::open(path).await.map_err(|error| unusable(path, error))?;
                Body::wrap_stream(tokio_util::io::ReaderStream::with_capacity(file, 64 << 10))
            }
        };
        client.upload_draft_file(draft.id, sha256, body).await?;
    }
    Ok(draft)
}

/// The request for a row, and where each of its files is.
fn describe(folder: &Path, listed: Listed) -> Result<(TaskDraftRequest, Vec<Source>), Failure> {
    let (mut files, mut sources, mut total) = (Vec::new(), Vec::new(), 0);
    let (texts, cells): (Vec<_>, Vec<_>) = listed.paths.iter().partition(|(part, cell)| {
        TEXT_FILES.iter().any(|it| it.0 == *part) && is_text(folder, cell)
    });
    for (part, path) in TEXT_FILES {
        let text = Vec::from_iter(texts.iter().filter(|it| it.0 == part).map(|it| it.1.as_str()))
            .join("\n\n")
            .replace("\r\n", "\n");
        if !text.is_empty() {
            let (size, sha256) = (text.len() as u64, Hash::of(text.as_bytes()).to_hex());
            files.push(DraftFileInfo {
                part: part.as_str().to_owned(),
                path: path.to_owned(),
                size,
                sha256,
            });
            sources.push(Source::Text(text));
        }
    }
    for (part, cell) in cells {
        let named = paths_in(folder, cell);
        if let Some(absent) = named
            .iter()
            .find(|path| !path.exists())
            .filter(|_| TEXT_FILES.iter().any(|it| it.0 == *part))
        {
            return Err(unusable(
                absent,
                "there is no such file; if the cell is meant as text, write several words and end it with a period",
            ));
        }
        for entry in Selection::with_ignored().walk(&named, None, &mut LeftOut::default())? {
            let failed = |error: io::Error| unusable(&entry.path, error);
            if !entry.kind.is_file() {
                return Err(unusable(&entry.path, "it is a link or a special file; replace it"));
            }
            let size = fs::metadata(&entry.path).map_err(failed)?.len();
            total += size;
            if total > DRAFT_BYTES_MAX || files.len() == DRAFT_FILES_MAX {
                return Err(Failure::usage(format!(
                    "a draft can have at most {DRAFT_FILES_MAX} files and {} MiB; the contractor \
                     can submit larger work with: attestry submit",
                    DRAFT_BYTES_MAX >> 20
                )));
            }
            let (part, path) = (part.as_str().to_owned(), name_of(Path::new(""), &entry.relative));
            files.push(DraftFileInfo {
                part,
                path,
                size,
                sha256: sha256_of(&entry.path).map_err(failed)?.to_hex(),
            });
            sources.push(Source::File(entry.path));
        }
    }
    let Listed { external_id, contractor, title, occupation, return_url, .. } = listed;
    let mut request =
        TaskDraftRequest::from(DraftRequest { external_id, contractor, title, return_url, files });
    request.occupation = occupation;
    Ok((request, sources))
}

/// Whether a cell holds sentences. A mistyped path must not become a prompt.
fn is_text(folder: &Path, cell: &str) -> bool {
    let is_path = |piece: &str| {
        let words = piece
            .split_whitespace()
            .count()
            .max(piece.chars().filter(|it| *it >= '\u{2e80}').count() / 2);
        let end = piece.trim().trim_matches('"').rsplit_once('.').map_or("", |it| it.1);
        let has_extension =
            (2..=5).contains(&end.len()) && end.bytes().all(|it| it.is_ascii_alphanumeric());
        let is_sentence =
            piece.trim_end().ends_with(['.', '?', '!', ')', '。']) || piece.starts_with("[+");
        words < 2
            || !is_sentence
                && (words < 3 || words < 9 && (has_extension || piece.contains(['/', '\\'])))
    };
    !cell.split([';', '\n']).all(is_path)
        && !paths_in(folder, cell).iter().all(|path| path.exists())
}

/// A cell is one path if that exists, and otherwise a list. It may have been written on Windows.
fn paths_in(folder: &Path, cell: &str) -> Vec<PathBuf> {
    if folder.join(cell).exists() {
        return vec![folder.join(cell)];
    }
    let named = cell.split([';', '\n']).map(|path| path.trim().trim_matches('"'));
    named.filter(|path| !path.is_empty()).map(|path| folder.join(path.replace('\\', "/"))).collect()
}

/// Errors come last, where they are seen.
fn report(lines: &[Line], ignored_columns: &[String], output: &Output) {
    for line in lines {
        let Some(problem) = &line.problem else { continue };
        let (id, problem) = (printable(&line.external_id), printable(problem));
        output.line(format_args!("row {} ({id}): error: {problem}", line.row));
    }
    let mut totals = serde_json::Map::new();
    for (outcome, label) in TOTALS {
        let count = lines.iter().filter(|line| line.outcome == outcome).count();
        totals.insert(outcome.to_owned(), count.into());
        if count > 0 {
            output.line(format_args!("{count:>6}  {label}"));
        }
    }
    output.json(&Report { totals, ignored_columns, rows: lines });
}

#[derive(Serialize)]
struct Report<'a> {
    totals: serde_json::Map<String, serde_json::Value>,
    ignored_columns: &'a [String],
    rows: &'a [Line],
}
