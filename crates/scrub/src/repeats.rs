//! One value, one decision: the findings of a value in one file or repository share an id.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use crate::finding::{Category, Channel, Finding};

/// Most places of one value that are all listed. Of more, the first of each channel counts the others.
const PLACES_MAX: usize = 10;

/// The value of each finding that is about one, by id. Values never leave the crate.
pub(crate) type Values = HashMap<String, String>;

/// Gives each finding the id of its value's first occurrence, so an acceptance of that id covers them all.
pub(crate) fn share_ids(mut findings: Vec<Finding>, values: &Values) -> Vec<Finding> {
    findings.sort_by(|a, b| (&a.location, &a.rule, &a.id).cmp(&(&b.location, &b.rule, &b.id)));
    let mut first: HashMap<(String, String), String> = HashMap::new();
    let mut places: HashMap<String, usize> = HashMap::new();
    for finding in &mut findings {
        let Some(value) = values.get(&finding.id) else { continue };
        let is_exact = finding.category == Category::Secret;
        let value = if is_exact { value.clone() } else { value.to_lowercase() };
        let id = first.entry((finding.rule.clone(), value)).or_insert_with(|| finding.id.clone());
        finding.id.clone_from(id);
        *places.entry(id.clone()).or_default() += 1;
    }
    let mut listed: Vec<Finding> = Vec::new();
    let mut counting: HashMap<(String, Channel), usize> = HashMap::new();
    for finding in findings {
        if places.get(&finding.id).is_none_or(|places| *places <= PLACES_MAX) {
            listed.push(finding);
            continue;
        }
        match counting.entry((finding.id.clone(), finding.location.channel)) {
            Entry::Occupied(at) => {
                let counter = &mut listed[*at.get()];
                counter.count = counter.count.saturating_add(finding.count);
            }
            Entry::Vacant(at) => {
                at.insert(listed.len());
                listed.push(finding);
            }
        }
    }
    listed
}

/// Whether a finding is about its value, rather than about its place.
pub(crate) fn is_about_value(finding: &Finding) -> bool {
    match finding.category {
        Category::Hidden => {
            ["white-text", "tiny-text", "invisible-text", "covered-text", "text", "off-page"]
                .contains(&finding.rule.trim_start_matches("hidden."))
        }
        Category::Metadata => finding.rule == crate::rules::Notice::GitIdentity.id(),
        Category::File => false,
        _ => true,
    }
}
