//! The scanner rules of a policy bundle.

use std::sync::{Mutex, PoisonError};

use attestry_proof::hash::Hash;
use attestry_scrub::{RuleError, RuleSet, Severity};

/// Severity from which a finding has to be removed, or accepted with a reason.
pub const THRESHOLD: Severity = Severity::High;

/// Folder of the scanner rules in a bundle.
pub const SCAN_FOLDER: &str = "scrub/";

/// A policy file: its path with `/` between names, and its bytes.
pub type PolicyFileBytes = (String, Vec<u8>);

/// Loads the scanner rules. Names are relative to their folder, so that a standalone copy has the same digest.
///
/// # Errors
/// [`RuleError`], with the file and rule of the first fault.
pub fn load_scan_rules(files: &[PolicyFileBytes]) -> Result<RuleSet, RuleError> {
    let named = scan_files(files);
    // Cached: most bundles differ in other files, and testing every example is slow.
    static LAST: Mutex<Option<(Hash, RuleSet)>> = Mutex::new(None);
    let parts = named.iter().flat_map(|(name, bytes)| [name.as_bytes(), bytes]);
    let digests: Vec<u8> = parts.flat_map(|part| Hash::of(part).0).collect();
    let digest = Hash::of(&digests);
    let mut last = LAST.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, rules)) = last.as_ref().filter(|(known, _)| *known == digest) {
        return Ok(rules.clone());
    }
    // Checking compiles every pattern, which takes more memory than the few that are ever used.
    RuleSet::load(&named)?;
    let rules = RuleSet::load_trusted(&named)?;
    *last = Some((digest, rules.clone()));
    Ok(rules)
}

/// As [`load_scan_rules`], but skips the slow checks if the rules are those of `built_in`, which the tests check.
///
/// # Errors
/// [`RuleError`], with the file and rule of the first fault.
pub fn load_scan_rules_trusting(
    files: &[PolicyFileBytes],
    built_in: &[PolicyFileBytes],
) -> Result<RuleSet, RuleError> {
    let named = scan_files(files);
    if named == scan_files(built_in) {
        RuleSet::load_trusted(&named)
    } else {
        load_scan_rules(files)
    }
}

/// The scanner's files of a bundle, sorted by their names within their folder.
pub fn scan_files(files: &[PolicyFileBytes]) -> Vec<(&str, &[u8])> {
    let inside = files.iter().filter_map(|(path, bytes)| {
        let name = path.strip_prefix(SCAN_FOLDER).filter(|name| name.ends_with(".toml"))?;
        Some((name, bytes.as_slice()))
    });
    let mut named: Vec<_> = inside.collect();
    named.sort_unstable_by_key(|(name, _)| *name);
    named
}
