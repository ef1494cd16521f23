//! `attestry bench content`: searching the text of many documents, and what the index takes.

use std::{fs, path::Path, process::ExitCode, time::Instant};

use attestry_api::legal::searches::{ContentSearchRequest, SearchRequest};
use attestry_client::write;
use serde::Serialize;

use super::{
    child::ServiceProcess,
    machine::Machine,
    members::Join,
    pack::submit_work,
    search::{Searched, time},
};
use crate::cli::{
    block_on,
    output::{Failure, Output},
};

/// Distinct words that documents are made of.
const VOCABULARY: f64 = 50_000.0;
/// Words of a document.
const WORDS: usize = 1_500;

/// How much there is.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of documents, each of 1,500 invented words.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(1..))]
    documents: u32,
    /// Number of documents in one submission.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..))]
    files: u32,
    /// Number of sequential searches of each kind.
    #[arg(long, default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..))]
    queries: u32,
}

#[derive(Debug, Serialize)]
struct Report {
    documents: u32,
    text_bytes: u64,
    /// All of `search.db`, with the terms of statements.
    index_bytes: u64,
    fill_seconds: f64,
    searches: Vec<Searched>,
    machine: Machine,
}

/// The same sequence of numbers in every run.
pub(super) struct Draws(pub u64);

impl Draws {
    /// The next number, at least 0 and below 1.
    pub(super) fn unit(&mut self) -> f64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 11) as f64 / (1_u64 << 53) as f64
    }
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or a search that finds nothing.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let data = directory.path().join("data");
    let service = ServiceProcess::start(&data)?;
    let mut report = block_on(measure(arguments, &service, directory.path()))?;
    service.stop()?;
    report.index_bytes = fs::metadata(data.join("search.db")).map_err(Failure::service)?.len();
    output.heading(format_args!("{} documents", report.documents));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.row("submitted and indexed, seconds", report.fill_seconds, 0);
    output.row("text, bytes", report.text_bytes, 0);
    output.row("index, bytes", report.index_bytes, 0);
    for searched in &report.searches {
        output.row(&format!("{}, p50 ms", searched.by), searched.latency_ms_p50, 2);
        output.row(&format!("{}, p99 ms", searched.by), searched.latency_ms_p99, 2);
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(
    arguments: &Arguments,
    service: &ServiceProcess,
    directory: &Path,
) -> Result<Report, Failure> {
    let Arguments { documents, files, queries } = *arguments;
    let trust = directory.join("trust.policy");
    let (join, admin) = Join::first(service, &trust).await?;
    let officer = join.member(&admin, "legal", "lena").await?.for_purpose("legal");
    let contractor = join.member(&admin, "contractor", "cara").await?;
    let (started, mut draws, mut text_bytes) = (Instant::now(), Draws(1), 0);
    for first in (0..documents).step_by(files as usize) {
        let folder = directory.join(first.to_string());
        for number in first..documents.min(first.saturating_add(files)) {
            let text = document(number, &mut draws);
            text_bytes += text.len() as u64;
            write(&folder.join(format!("work/{number}.txt")), text.as_bytes())?;
        }
        submit_work(1, &contractor, &folder).await?;
        fs::remove_dir_all(&folder).map_err(Failure::service)?;
    }
    let nowhere = request("nowhere".into());
    while officer.search_content(&nowhere).await?.search.unsearched > 0 {}
    let fill_seconds = started.elapsed().as_secs_f64();
    let found = async |words: String| -> Result<usize, Failure> {
        Ok(officer.search_content(&request(words)).await?.search.found.len())
    };
    let rare = |query: usize| own_word((query as u64 * 7_919 % u64::from(documents)) as u32);
    let common = word(1);
    let searches = vec![
        time("a word in one document", queries, async |at| found(rare(at)).await).await?,
        time("a word in every document", queries, async |_| found(common.clone()).await).await?,
        time("both", queries, async |at| found(format!("{common} {}", rare(at))).await).await?,
    ];
    let machine = Machine::this();
    Ok(Report { documents, text_bytes, index_bytes: 0, fill_seconds, searches, machine })
}

fn request(words: String) -> ContentSearchRequest {
    let search = SearchRequest { words: Some(words), ..SearchRequest::default() };
    ContentSearchRequest::new(search, None)
}

/// Words as frequent as Zipf's law has it, and one that no other document has.
fn document(number: u32, draws: &mut Draws) -> String {
    let mut text = String::new();
    for at in 1..=WORDS {
        text.push_str(&word(VOCABULARY.powf(draws.unit()) as u32));
        text.push(if at % 12 == 0 { '\n' } else { ' ' });
    }
    text + &own_word(number)
}

fn own_word(number: u32) -> String {
    word(number.saturating_add(VOCABULARY as u32))
}

/// A word of its own for each rank; rarer ones are longer.
fn word(mut rank: u32) -> String {
    const SYLLABLES: [&str; 16] = [
        "ba", "de", "fi", "go", "hu", "ka", "le", "mi", "no", "pu", "ra", "se", "ti", "vo", "wu",
        "za",
    ];
    let mut word = String::from("o");
    while rank > 0 {
        word.push_str(SYLLABLES[rank as usize % SYLLABLES.len()]);
        rank /= SYLLABLES.len() as u32;
    }
    word
}
