//! `attestry bench content`: full-text search latency and index size for many documents.

use std::{
    cell::Cell,
    fs,
    path::Path,
    process::ExitCode,
    sync::LazyLock,
    time::{Duration, Instant},
};

use attestry_api::legal::searches::{ContentSearchRequest, SearchRequest};
use attestry_client::{Client, failure::Failure};
use attestry_platform::entropy::{OsEntropy, random_bytes, random_uuid};
use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest, Role},
};
use attestry_service::intake::sketch::Sketch;
use attestry_terminal::{Output, block_on};
use coset::cbor::{Value, ser::into_writer};
use futures_util::{StreamExt as _, TryStreamExt as _, future::try_join, stream};
use serde::Serialize;

use super::{
    child::ServiceProcess,
    machine::Machine,
    members::Enroller,
    search::{SearchLatency, time},
    statements::Template,
};

/// Distinct words in the corpus.
const VOCABULARY: f64 = 50_000.0;
/// Words per document.
const WORDS: usize = 1_500;
/// Submissions in flight, and files per request.
const CONCURRENCY: usize = 8;
const FILES_PER_REQUEST: usize = 100;
const INDEX_POLL: Duration = Duration::from_millis(200);

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of documents, each of 1,500 invented words.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(1..))]
    documents: u32,
    /// Number of documents in one submission.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=200))]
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
    submit_seconds: f64,
    /// Until everything is indexed too.
    fill_seconds: f64,
    searches: Vec<SearchLatency>,
    machine: Machine,
}

/// A deterministic pseudorandom generator.
pub(super) struct Prng(pub u64);

impl Prng {
    /// The next number in `[0, 1)`.
    pub(super) fn unit(&mut self) -> f64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 11) as f64 / (1_u64 << 53) as f64
    }

    /// A text in which every other word is rare, so that no two resemble each other by chance.
    pub(super) fn distinctive_text(&mut self, words: usize) -> String {
        Vec::from_iter(
            (0..words / 2)
                .map(|_| format!("{} {}", self.word(), word((self.unit() * VOCABULARY) as u32))),
        )
        .join(" ")
    }

    /// The next random word.
    pub(super) fn word(&mut self) -> &'static str {
        static BY_RANK: LazyLock<Vec<String>> =
            LazyLock::new(|| (0..=VOCABULARY as u32).map(word).collect());
        &BY_RANK[VOCABULARY.powf(self.unit()) as usize]
    }
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or a search that finds nothing.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let data = directory.path().join("data");
    let service = ServiceProcess::start_with(&data, None, &["--no-scan"])?;
    let mut report = block_on(measure(arguments, &service, directory.path()))?;
    service.stop()?;
    report.index_bytes = fs::metadata(data.join("search.db")).map_err(Failure::service)?.len();
    output.heading(format_args!("{} documents", report.documents));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.row("submitted, seconds", report.submit_seconds, 0);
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
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");
    let contractor = enroller.member(&admin, "contractor", "cara").await?;
    let about = contractor.about().await?;
    let template = Template::under("manifest", &about.clause_sets, &about.origin)?;
    let (started, submitted) = (Instant::now(), Cell::new(None));
    let submitting = async {
        let groups = (0..documents).step_by(files as usize);
        let groups = groups.map(|first| first..documents.min(first.saturating_add(files)));
        let sent = stream::iter(groups).map(|group| submit(&contractor, &template, group));
        let sizes: Vec<u64> = sent.buffer_unordered(CONCURRENCY).try_collect().await?;
        submitted.set(Some(started.elapsed().as_secs_f64()));
        Ok::<u64, Failure>(sizes.iter().sum())
    };
    // A search indexes the backlog, without the background job's pauses.
    let indexing = async {
        let nowhere = request("nowhere".into());
        loop {
            let submit_seconds = submitted.get();
            if officer.search_content(&nowhere).await?.search.unsearched == 0 {
                match submit_seconds {
                    Some(seconds) => return Ok::<f64, Failure>(seconds),
                    None => tokio::time::sleep(INDEX_POLL).await,
                }
            }
        }
    };
    let (text_bytes, submit_seconds) = try_join(submitting, indexing).await?;
    let fill_seconds = started.elapsed().as_secs_f64();
    let found = async |words: String| -> Result<usize, Failure> {
        Ok(officer.search_content(&request(words)).await?.search.found.len())
    };
    let one_of = |query: usize| (query as u64 * 7_919 % u64::from(documents)) as u32;
    let rare = |query: usize| unique_word(one_of(query));
    let like = async |query: usize| -> Result<usize, Failure> {
        let text = format!("Another heading\n{}", document(one_of(query)));
        let file = Some(Hash::of(text.as_bytes()).to_hex());
        let search = SearchRequest { file, ..SearchRequest::default() };
        let request = ContentSearchRequest::new(search, Some(Sketch::of(&text).marks().to_vec()));
        Ok(officer.search_content(&request).await?.search.found.len())
    };
    let common = word(1);
    let searches = vec![
        time("a word in one document", queries, async |at| found(rare(at)).await).await?,
        time("a word in every document", queries, async |_| found(common.clone()).await).await?,
        time("both", queries, async |at| found(format!("{common} {}", rare(at))).await).await?,
        time("an example", queries, like).await?,
    ];
    let (index_bytes, machine) = (0, Machine::this());
    Ok(Report {
        documents,
        text_bytes,
        index_bytes,
        submit_seconds,
        fill_seconds,
        searches,
        machine,
    })
}

/// Uploads these documents and signs their manifest, which suffices for indexing; returns their size.
async fn submit(
    contractor: &Client,
    template: &Template,
    numbers: std::ops::Range<u32>,
) -> Result<u64, Failure> {
    let (mut records, mut files) = (Vec::new(), Vec::new());
    for number in numbers {
        let text = document(number).into_bytes();
        let (path, sha256) = (format!("{number}.txt"), Hash::of(&text));
        let (media_type, salt) = ("text/plain".to_owned(), random_bytes(&OsEntropy));
        records.push(FileRecord { path, size: text.len() as u64, media_type, sha256, salt });
        files.push((sha256, text));
    }
    let list = Manifest::new(Role::Deliverable, records).map_err(Failure::service)?;
    let openings = list.to_openings();
    let (id, openings_sha256) = (random_uuid(&OsEntropy), Hash::of(&openings));
    files.push((openings_sha256, openings));
    for some in files.chunks_mut(FILES_PER_REQUEST) {
        let mut body = Vec::new();
        for (sha256, content) in some {
            for item in [sha256.0.to_vec(), std::mem::take(content)] {
                into_writer(&Value::Bytes(item), &mut body).map_err(Failure::service)?;
            }
        }
        contractor.send_files(id, body).await?;
    }
    contractor.put_manifest(id, list.commitment(), openings_sha256).await?;
    contractor.register(template.listing(id, &list, contractor.signer()?)?.bytes.to_vec()).await?;
    Ok(list.total_size())
}

fn request(words: String) -> ContentSearchRequest {
    let search = SearchRequest { words: Some(words), ..SearchRequest::default() };
    ContentSearchRequest::new(search, None)
}

/// Zipf-distributed words, plus one that is unique to this document.
fn document(number: u32) -> String {
    let (mut text, mut prng) = (String::new(), Prng(u64::from(number)));
    for at in 1..=WORDS {
        text.push_str(prng.word());
        text.push(if at % 12 == 0 { '\n' } else { ' ' });
    }
    text + &unique_word(number)
}

fn unique_word(number: u32) -> String {
    word(number.saturating_add(VOCABULARY as u32))
}

/// A distinct word for each rank; rarer ones are longer.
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
