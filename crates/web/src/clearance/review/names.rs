//! The names that the model found, as the review page lists them.

use std::collections::HashSet;

use attestry_service::intake::names::{Coverage, Names};
use serde::Deserialize;

use super::{LISTED, findings::readable};

/// Whether the reviewer asked for the model's names.
#[derive(Deserialize)]
pub(crate) struct NamesQuery {
    #[serde(default)]
    pub(super) names: bool,
}

pub(super) struct NameList {
    pub(super) is_partial: bool,
    /// The first occurrence of each name in each file.
    pub(super) found: Vec<FoundName>,
    /// Names that are not listed.
    pub(super) more: usize,
}

pub(super) struct FoundName {
    pub(super) file: String,
    /// The submitted file that it is in.
    pub(super) outermost: String,
    pub(super) place: String,
    pub(super) excerpt: String,
    pub(super) why: String,
}

impl From<Names> for NameList {
    fn from(Names { coverage, mut findings, .. }: Names) -> Self {
        let mut seen = HashSet::new();
        findings.retain(|finding| seen.insert(finding.id.clone()));
        let more = findings.len().saturating_sub(LISTED);
        let found = findings.into_iter().take(LISTED).map(|finding| FoundName {
            file: finding.location.path.join(" › "),
            outermost: finding.location.path.first().cloned().unwrap_or_default(),
            place: readable(&finding.location.in_file()),
            excerpt: finding.excerpt,
            why: finding.why,
        });
        Self { is_partial: coverage != Coverage::Complete, found: found.collect(), more }
    }
}
