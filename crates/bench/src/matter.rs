//! `attestry bench matter`: what a legal officer waits for while answering a letter.

use std::{path::PathBuf, process::ExitCode, time::Duration};

use attestry_api::legal::{
    matters::{DocumentRole, LetterRequest},
    searches::{ContentSearchRequest, SearchRequest},
};
use attestry_client::{Client, failure::Failure, pin::Pin};
use attestry_platform::{
    entropy::{OsEntropy, random_uuid},
    keys::file,
};
use attestry_proof::payload::case::CaseState;
use attestry_terminal::{Output, block_on};
use serde::Serialize;

use super::{
    child::{ServiceOptions, ServiceProcess},
    machine::Machine,
    members::Enroller,
    search::{SearchLatency, time, wait_for_index},
    takedown::Officers,
};

/// [`super::declaration::COMPANY`], as letters spell it.
const SPELLED: &str = "Halvorsen Freight Limited";
const MISSPELLED: &str = "Halverson Frieght";

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// The folder that `attestry bench fill-queue` made. A hundredth of its submissions are for one company.
    folder: PathBuf,
    /// Number of sequential searches of each kind. Each page is opened a tenth as often.
    #[arg(long, default_value_t = 300, value_parser = clap::value_parser!(u32).range(1..))]
    queries: u32,
    #[command(flatten)]
    subject: ServiceOptions,
}

#[derive(Debug, Serialize)]
struct Report {
    entries: u64,
    submissions_in_case: usize,
    requests: Vec<SearchLatency>,
    status_proof_bytes: usize,
    memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or a search that finds nothing.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let pin = Pin::read(&arguments.folder.join("trust.policy"))?;
    let service = arguments.subject.start_with(&arguments.folder.join("data"), &["--no-scan"])?;
    let report = block_on(measure(arguments, &service, pin))?;
    service.stop()?;
    output.heading(format_args!(
        "{} entries, {} submissions in the case",
        report.entries, report.submissions_in_case
    ));
    output.line(format_args!("  {}, client and service together", report.machine));
    for SearchLatency { by, latency_ms_p50, latency_ms_p99, .. } in &report.requests {
        output.line(format_args!(
            "  {by:<40} p50 {latency_ms_p50:>8.1} ms   p99 {latency_ms_p99:>8.1} ms"
        ));
    }
    output.row("status proof, bytes", report.status_proof_bytes, 0);
    if let Some(bytes) = report.memory_peak_bytes {
        output.row("service peak memory, MiB", bytes >> 20, 0);
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(
    arguments: &Arguments,
    service: &ServiceProcess,
    pin: Pin,
) -> Result<Report, Failure> {
    let Arguments { folder, queries, .. } = arguments;
    let key = file::read(&folder.join("admin.pem")).map_err(Failure::usage)?;
    let admin = Client::pinned(service.url(), key, pin).await?;
    let officers = Officers::join(
        &Enroller { url: service.url(), trust: &folder.join("trust.policy") },
        &admin,
        folder,
    )
    .await?;
    let officer = &officers.first;
    let by_words =
        |words: &str| SearchRequest { words: Some(words.to_owned()), ..SearchRequest::default() };
    wait_for_index(officer, Duration::MAX).await?;
    while officer.search(&by_words(MISSPELLED)).await?.unsearched > 0 {
        tokio::time::sleep(Duration::from_secs(1)).await;
    }

    service.wait_until_idle().await;

    let mut requests = Vec::new();
    for (label, words) in [
        ("company search, 20 results", SPELLED),
        ("misspelled company, with a suggestion", MISSPELLED),
    ] {
        let request = ContentSearchRequest::new(by_words(words), None);
        let search = async |_| {
            officer
                .search_content(&request)
                .await
                .map(|it| it.search.found.len() + it.names.suggestions.len())
        };
        requests.push(time(label, *queries, search).await?);
    }

    let request_id = random_uuid(&OsEntropy);
    let text = format!(
        "Dear Sirs, We act for {MISSPELLED} of Bergen, Norway. Our reference is {request_id}."
    );
    let letter = LetterRequest {
        ground: "trade-secret".into(),
        claimant: "Vane & Orr".into(),
        organization: None,
        letter: attestry_proof::hash::Hash::of(text.as_bytes()).to_hex(),
        means: None,
        arrived_on: None,
        request_id,
    };
    let case = officer.open_for_letter(&letter).await?;
    officer.attach_document(case, DocumentRole::Letter, "letter.txt", text.into()).await?;
    let matches = async |_| Ok(officer.case_matches(case).await?.titles.len());
    requests.push(time("matches of a letter, with previews", 1, matches).await?);
    let (mut request, mut submissions) = (by_words(SPELLED), Vec::new());
    loop {
        let page = officer.search(&request).await?;
        submissions.extend(page.found.iter().map(|it| it.submission));
        request.after = page.next;
        if request.after.is_none() {
            break;
        }
    }
    officers
        .step(
            case,
            (CaseState::Triaged, "content-identified"),
            submissions.iter().map(ToString::to_string).collect(),
        )
        .await?;
    officers.step(case, (CaseState::Quarantined, "content-locked"), Vec::new()).await?;
    let cookie = officer.session_cookie().await?;
    let browser = reqwest::Client::builder().no_proxy().build().map_err(Failure::service)?;
    let page = async |_| {
        let answer = browser
            .get(format!("{}/cases/{case}", service.url()))
            .header("cookie", &cookie)
            .send()
            .await;
        Ok(answer
            .map_err(Failure::service)?
            .text()
            .await
            .map_err(Failure::service)?
            .matches("id=\"affected\"")
            .count())
    };
    requests.push(time("page of the case, quarantined", queries.div_ceil(10), page).await?);
    officers.step(case, (CaseState::Reviewing, "review-begun"), Vec::new()).await?;
    officers.step(case, (CaseState::Upheld, "secret-shown"), Vec::new()).await?;
    requests.push(time("page of the case, upheld", queries.div_ceil(10), page).await?);
    requests.push(
        time("exposure table", 1, async |_| Ok(officer.case_exposure(case).await?.len())).await?,
    );

    // The first results have an access record for each search above, which an ordinary submission does not.
    let ordinary =
        submissions.last().ok_or_else(|| Failure::refused("the company has no submissions"))?;
    Ok(Report {
        entries: admin.about().await?.size,
        submissions_in_case: submissions.len(),
        requests,
        status_proof_bytes: officer.status_proof(*ordinary).await?.len(),
        memory_peak_bytes: service.memory_peak_bytes(),
        machine: Machine::this(),
    })
}
