//! The scanner's rules, deny list and OCR engine.

use std::{io::Read as _, path::Path, sync::OnceLock};

use attestry_api::policies::PolicyVersionInfo;
use attestry_assets as assets;
use attestry_client::{Client, failure::Failure};
use attestry_connectors::ocr;
use attestry_drafting::scan_rules::{SCAN_FOLDER, load_scan_rules_trusting};
use attestry_proof::hash::Hash;
use attestry_scrub::{DenyList, Kind, RuleSet, Scanner};

use crate::{Event, Progress, Warning};

/// Size limit of a deny list.
const DENY_LIST_BYTES_MAX: u64 = 1 << 20;

/// The rules of a folder, or those built in.
pub fn load_rules(folder: Option<&Path>) -> Result<RuleSet, Failure> {
    let Some(folder) = folder else {
        let built_in = assets::policies();
        return load_scan_rules_trusting(&built_in, &built_in).map_err(Failure::usage);
    };
    let unusable =
        |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", folder.display()));
    let mut files = assets::read_folder(folder).map_err(|error| unusable(&error))?;
    files.retain(|(path, _)| path.ends_with(".toml"));
    let named: Vec<(&str, &[u8])> =
        files.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice())).collect();
    RuleSet::load(&named).map_err(|error| unusable(&error))
}

/// Reads a plain-text deny list.
pub fn read_deny_list(path: &Path, progress: &Progress) -> Result<DenyList, Failure> {
    let unusable =
        |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", path.display()));
    let mut bytes = Vec::new();
    std::fs::File::open(path)
        .and_then(|file| file.take(DENY_LIST_BYTES_MAX + 1).read_to_end(&mut bytes))
        .map_err(|error| unusable(&error))?;
    if bytes.len() as u64 > DENY_LIST_BYTES_MAX {
        return Err(unusable(&format!(
            "it is too large; the limit is {DENY_LIST_BYTES_MAX} bytes"
        )));
    }
    if matches!(Kind::of(&bytes), Kind::Zip | Kind::Ole | Kind::Rtf | Kind::Pdf | Kind::Unknown) {
        return Err(unusable(&"it is not plain text; save the deny list as .txt or .csv"));
    }
    let list = DenyList::parse(&bytes).map_err(|error| unusable(&error))?;
    match list.terms().len() {
        0 => progress.warn(&Warning::EmptyDenyList(path.to_owned())),
        terms => progress.emit(Event::DenyListRead(terms)),
    }
    Ok(list)
}

/// Adds the OCR engine for images, if one is installed.
#[must_use]
pub fn with_pictures(scanner: Scanner) -> Scanner {
    match ocr::engine() {
        Some(engine) => scanner.with_ocr(attestry_scrub::ocr::cached(engine)),
        None => scanner,
    }
}

/// Fetches the service's scanner rules, reusing identical built-in files.
pub(crate) async fn fetch_rules(client: &Client) -> Result<RuleSet, Failure> {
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
