//! The search before signing: by the rules of the service, over all files of both sides. What it
//! finds is fixed or accepted with a reason before anything is signed.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    sync::OnceLock,
};

use attestry_api::policies::PolicyVersionInfo;
use attestry_client::Client;
use attestry_proof::{
    hash::Hash,
    payload::{
        envelope::Tool,
        fields::Digest,
        redaction_check::{AcceptedFinding, ChannelResult, HiddenChannel, RedactionCategory, Scan},
        text::{Line, Passage},
    },
};
use attestry_scrub::{DenyList, Plan, Report, RuleSet, Scanner, anonymize::Kept};
use attestry_service::{
    intake::scan::THRESHOLD,
    kernel::policies::load_scan_rules_trusting,
    registration::interview::{
        accepted::{NOT_READ, listed, rule_of},
        report::{category_of, denied},
    },
};
use serde::Deserialize;

use super::{Job, files::LocalFile};
use crate::{
    assets,
    cli::{
        answers,
        output::{Failure, Output},
        scrub::{
            self,
            files::Found,
            search::{Progress, announced_deny_list, with_pictures},
            show,
        },
    },
};

/// Where the report is kept below the output directory, and sent from.
const REPORT: &str = "scrub/report.json";
/// Where the page about what is in the way is.
const PAGE: &str = "scrub/report.html";
/// Most bytes of a file of accepted findings.
const ACCEPT_BYTES_MAX: usize = 64 << 20;
/// Characters of an id of a report.
const ID_CHARS: usize = 32;
/// Folder of the rules in a bundle.
const SCAN_FOLDER: &str = "scrub/";

/// How to search, besides the rules.
#[derive(Clone, Copy, Debug, Default)]
pub struct SearchOptions<'a> {
    /// A file of words that must not occur.
    pub deny_list: Option<&'a Path>,
    /// A file of findings that are left in place, as the page writes it.
    pub accept: Option<&'a Path>,
    /// Why everything that could not be read is left in place.
    pub unread: Option<&'a str>,
}

/// What the page writes.
#[derive(Debug, Deserialize)]
struct AcceptFile {
    acceptances: Vec<Acceptance>,
}

#[derive(Debug, Deserialize)]
struct Acceptance {
    id: Line,
    reason: Passage,
}

/// What a `redaction-check` says of a search.
#[derive(Clone, Debug)]
pub struct Searched {
    /// The search.
    pub scan: Scan,
    /// What is left in place.
    pub accepted: Vec<AcceptedFinding>,
    /// The report, as its digest is signed; empty if the files were searched by reading.
    report: Vec<u8>,
    /// SHA-256 of the files as they were searched, by name.
    files: BTreeSet<(String, Hash)>,
}

impl Searched {
    /// A search of these files, each by its name and SHA-256.
    #[must_use]
    pub fn new(
        scan: Scan,
        accepted: Vec<AcceptedFinding>,
        files: impl IntoIterator<Item = (String, Hash)>,
    ) -> Self {
        let files = files.into_iter().collect();
        Self { scan, accepted, report: Vec::new(), files }
    }

    /// The report as it is sent.
    #[must_use]
    pub fn report(&self) -> &[u8] {
        &self.report
    }

    /// Whether a file is just as it was searched.
    #[must_use]
    pub fn contains(&self, name: &str, sha256: Hash) -> bool {
        self.files.contains(&(name.to_owned(), sha256))
    }
}

/// Where the report of a search is.
#[must_use]
pub fn report_path(out: &Path) -> PathBuf {
    out.join(REPORT)
}

/// Scans the files of both sides, and requires that every blocking finding is accepted, or kept by `plan`.
pub fn search(
    submission: &Job<'_>,
    found: &[Vec<LocalFile>; 2],
    (rules, plan): (RuleSet, &Plan),
    party: Option<&str>,
    output: &Output,
) -> Result<Searched, Failure> {
    let mut scanner = with_pictures(Scanner::new(rules));
    let list = submission.search.deny_list.map(|path| announced_deny_list(path, output));
    let mut list = list.transpose()?;
    if let Some(party) = party {
        let wider = DenyList::new(list.iter().flat_map(|list| list.terms()).chain([party]));
        match wider {
            Ok(wider) => list = Some(wider),
            Err(error) => {
                output.caution(format_args!("the files are not scanned for {party}: {error}"))
            }
        }
    }
    if let Some(list) = list {
        scanner = scanner.with_deny_list(list);
    }
    let (whole, kept) = searched(&scanner, found, plan, output);
    let kept = kept.iter().map(|kept| (kept.id.as_str(), plan.rows[kept.row].reason.as_str()));
    // The words of the deny-list are nobody's business, so the service could not find them again.
    let report = whole.without_deny_list();
    let json = report.to_canonical_json();
    let accepted = accepted(submission, &whole, kept.collect())?;
    if let Some(answers) = submission.answers {
        contradictions(&whole, answers.hidden_channels())?;
    }
    show::minor(&whole, THRESHOLD, output);
    let line = |text: &str| Line::new(text).map_err(Failure::usage);
    let rules_sha256 = Hash::from_hex(&report.rules_digest);
    let scan = Scan::Tool {
        report_sha256: Digest(Hash::of(&json)),
        tool: Tool { name: line(report.tool)?, version: line(report.version)? },
        rules_sha256: Digest(
            rules_sha256.ok_or_else(|| Failure::usage("the scanner rules have no digest"))?,
        ),
    };
    let files = report
        .inputs
        .iter()
        .filter_map(|input| Some((input.name.clone(), Hash::from_hex(input.sha256.as_deref()?)?)));
    Ok(Searched { report: json, ..Searched::new(scan, accepted, files) })
}

fn searched(
    scanner: &Scanner,
    found: &[Vec<LocalFile>; 2],
    plan: &Plan,
    output: &Output,
) -> (Report, Vec<Kept>) {
    let mut files: Vec<Found> = Vec::new();
    for LocalFile { path, name, size } in found.iter().flatten() {
        // The same file on both sides is searched once.
        if !files.iter().any(|known| known.name == *name && known.path == *path) {
            files.push(Found { path: path.clone(), name: name.clone(), size: *size, link: None });
        }
    }
    let progress = Progress::new(output, "searching", files.iter().map(|file| file.size).sum());
    let report =
        scanner.scan_with_plan(files.iter().map(|file| file.open(&progress)).collect(), plan);
    progress.finish();
    report
}

/// What is left in place, each with its reason; an error shows what has none.
fn accepted(
    submission: &Job<'_>,
    report: &Report,
    kept: BTreeMap<&str, &str>,
) -> Result<Vec<AcceptedFinding>, Failure> {
    let mut reasons: BTreeMap<String, (Option<RedactionCategory>, Passage)> = BTreeMap::new();
    for said in submission.answers.iter().flat_map(|answers| answers.accepted_findings()) {
        reasons.insert(said.finding.to_string(), (Some(said.category), said.reason.clone()));
    }
    if let Some(path) = submission.search.accept {
        let unusable =
            |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", path.display()));
        let text = answers::read_text(path, ACCEPT_BYTES_MAX)?;
        let file: AcceptFile = serde_json::from_str(&text).map_err(|error| unusable(&error))?;
        reasons.extend(
            file.acceptances.into_iter().map(|said| (said.id.to_string(), (None, said.reason))),
        );
    }
    let mut blocking = report.blocking(THRESHOLD);
    let findings = report
        .findings
        .iter()
        .map(|it| (it.id.as_str(), (it.rule.as_str(), category_of(it.category, &it.rule))));
    let unread =
        report.not_read.iter().map(|it| (it.id.as_str(), (NOT_READ, RedactionCategory::Metadata)));
    let known: BTreeMap<&str, (&str, RedactionCategory)> = findings.chain(unread).collect();
    let by_rule = reasons.extract_if(.., |id, _| rule_of(id).is_some());
    let mut by_rule: BTreeMap<String, Passage> =
        by_rule.filter_map(|(id, (_, reason))| Some((rule_of(&id)?.to_owned(), reason))).collect();
    if let Some(reason) = submission.search.unread {
        by_rule.insert(NOT_READ.to_owned(), Passage::new(reason).map_err(Failure::usage)?);
    }
    for id in blocking.ids() {
        let planned =
            kept.get(id).map(|reason| Passage::new(reason)).transpose().map_err(Failure::usage)?;
        if let Some(reason) = planned.or_else(|| by_rule.get(known.get(id)?.0).cloned()) {
            reasons.entry(id.to_owned()).or_insert((None, reason));
        }
    }
    blocking.findings.retain(|finding| !reasons.contains_key(&finding.id));
    blocking.not_read.retain(|entry| !reasons.contains_key(&entry.id));
    let mut accepted = Vec::new();
    for (id, (category, reason)) in reasons {
        let (rule, derived) = known.get(id.as_str()).copied().unzip();
        // What has no id of a report is somebody's own word for what they left in place.
        let Some(category) = category.filter(|_| derived.is_some() || !is_id(&id)).or(derived)
        else {
            return Err(Failure::usage(format!(
                "{id} is accepted, but the scan has no such finding: its file has changed, or \
                 the ID is mistyped; scan again and remove it from the list"
            )));
        };
        let finding = Line::new(&id).map_err(Failure::usage)?;
        accepted.push((rule, AcceptedFinding { finding, category, reason }));
    }
    if !blocking.is_empty() {
        return Err(in_the_way(submission, report, &blocking));
    }
    listed(accepted).map_err(Failure::usage)
}

/// Whether a text has the form of an id.
fn is_id(text: &str) -> bool {
    text.len() == ID_CHARS && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

fn in_the_way(
    submission: &Job<'_>,
    report: &Report,
    blocking: &attestry_scrub::report::Blocking<'_>,
) -> Failure {
    let page = submission.out.join(PAGE);
    let shown = Output::new(false);
    if !submission.quiet {
        show::page(blocking, &shown);
        show::minor(report, THRESHOLD, &shown);
    }
    let written = scrub::write_page(report, &page);
    let open =
        (blocking.ids().count() - blocking.not_read.len()) as u64 + blocking.not_read_count();
    let page = match written {
        Ok(()) => format!("; review them in {}", page.display()),
        Err(_) => String::new(),
    };
    Failure::refused(format!(
        "{open} findings must be redacted or accepted with a reason before you sign{page}. To \
         redact: attestry scrub PATH --anonymize --out DIR. To accept: --accept FILE, or accepted_findings \
         in the answers. Nothing was signed or sent"
    ))
}

/// Nobody signs that nothing is in a hidden place in which the search found something.
fn contradictions(
    report: &Report,
    said: &BTreeMap<HiddenChannel, ChannelResult>,
) -> Result<(), Failure> {
    let mut found: BTreeMap<HiddenChannel, String> = BTreeMap::new();
    for finding in &report.findings {
        if let Some((place, result)) = denied(finding.location.channel, said) {
            found.entry(place).or_insert_with(|| {
                let (rule, location) = (&finding.rule, show::place(&finding.location));
                format!("{place} = \"{result}\", but {rule} in {location}")
            });
        }
    }
    if found.is_empty() {
        return Ok(());
    }
    let found: Vec<String> = found.into_values().collect();
    Err(Failure::usage(format!(
        "[redaction-check.hidden_channels] contradicts the scan: {}; remove the content, or \
         answer \"accepted\" if it can stay",
        found.join("; ")
    )))
}

/// The rules that the service searches by: those built in, where they are the same.
pub(super) async fn scan_rules(client: &Client) -> Result<RuleSet, Failure> {
    let versions: Vec<PolicyVersionInfo> = client.get("/api/v1/policies").await?;
    let files = versions.into_iter().next().map(|newest| newest.files).unwrap_or_default();
    // The demonstration and the benchmarks submit many times in one process.
    static LOADED: OnceLock<(Vec<String>, RuleSet)> = OnceLock::new();
    let hashes: Vec<String> = files.iter().map(|file| file.sha256.clone()).collect();
    if let Some((_, rules)) = LOADED.get().filter(|(loaded, _)| *loaded == hashes) {
        return Ok(rules.clone());
    }
    let built_in = assets::policies();
    let mut rules = Vec::new();
    for file in files.into_iter().filter(|file| file.path.starts_with(SCAN_FOLDER)) {
        let own = built_in
            .iter()
            .find(|(path, bytes)| *path == file.path && Hash::of(bytes).to_hex() == file.sha256);
        let bytes = match own {
            Some((_, bytes)) => bytes.clone(),
            None => {
                let path = format!("/api/v1/policies/files/{}", file.sha256);
                client.get_bytes(&path).await?
            }
        };
        if Hash::of(&bytes).to_hex() != file.sha256 {
            let path = file.path;
            return Err(Failure::service(format!(
                "the service's scanner rules {path} do not match their published hash; \
                     nothing was signed"
            )));
        }
        rules.push((file.path, bytes));
    }
    let rules = if rules.is_empty() { &built_in } else { &rules };
    let rules = load_scan_rules_trusting(rules, &built_in).map_err(|error| {
        Failure::service(format!("the service's scanner rules cannot be used: {error}"))
    })?;
    LOADED.get_or_init(|| (hashes, rules.clone()));
    Ok(rules)
}
