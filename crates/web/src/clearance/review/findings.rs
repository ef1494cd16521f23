//! The service's scan, as the review page shows it: one group for each kind of finding.

use std::collections::{BTreeSet, HashMap};

use attestry_proof::payload::{Payload, redaction_check::AcceptedFinding, scan::FindingCounts};
use attestry_scrub::Severity;
use attestry_service::{
    clearance::review::{Attested, FindingKinds, FoundInFile, ScanTold},
    registration::interview::accepted::{NOT_READ, group_of},
};

use super::LISTED;

/// Distinct reasons of the contractor that a group shows without being expanded.
const REASONS_SHOWN: usize = 3;

pub(super) struct Scanned {
    pub is_current: bool,
    pub found: FindingCounts,
    pub risk: &'static str,
    /// Whether the report can be shown.
    pub is_shown: bool,
    /// Those with findings that no one has accepted come first, then the most severe.
    pub groups: Vec<Group>,
    /// Findings on later pages.
    pub more: usize,
}

/// The findings of one rule.
pub(super) struct Group {
    /// What a review calls its open findings: the ID of the only one, or `all:RULE`.
    pub name: String,
    /// The ID of its first finding, which identifies its form field.
    pub first: String,
    pub title: String,
    pub severity: &'static str,
    pub count: usize,
    /// Findings that the contractor has not accepted, although they need a reason.
    pub open: usize,
    /// Why the contractor says that they may stay.
    pub reasons: Vec<String>,
    /// Those on this page.
    pub findings: Vec<Found>,
}

pub(super) struct Found {
    pub file: String,
    /// The path of the submitted file that holds it.
    pub outermost: String,
    pub place: String,
    pub excerpt: String,
    /// The contractor's reason, if the group has several.
    pub reason: Option<String>,
}

/// The contractor's reasons, by finding ID or `all:RULE`.
type Reasons<'a> = HashMap<&'a str, Vec<&'a str>>;

/// `from` is a multiple of [`LISTED`], which selects the page.
pub(super) fn scanned(
    scan: &ScanTold,
    kinds: &FindingKinds,
    attested: &[Attested],
    from: usize,
) -> Scanned {
    let mut reasons = Reasons::new();
    for accepted in accepted_findings(attested) {
        reasons.entry(accepted.finding.as_str()).or_default().push(accepted.reason.as_str());
    }
    let mut stand_ins = 0;
    let mut by_rule: Vec<(&str, Vec<&FoundInFile>)> = Vec::new();
    for finding in scan.findings.iter().flatten() {
        let rule = kinds.get(&finding.id).map_or(NOT_READ, String::as_str);
        if attestry_service::intake::removals::is_stand_in_rule(rule) && !finding.is_open {
            stand_ins += 1;
            continue;
        }
        match by_rule.iter_mut().find(|(known, _)| *known == rule) {
            Some((_, findings)) => findings.push(finding),
            None => by_rule.push((rule, vec![finding])),
        }
    }
    // A page lists so many findings in all, an equal share of each group, so that a large group hides no other.
    let share = share_of(&Vec::from_iter(by_rule.iter().map(|(_, findings)| findings.len())));
    let skipped = (from / LISTED).saturating_mul(share);
    let later = |count: usize| count.saturating_sub(skipped).saturating_sub(share);
    Scanned {
        is_current: scan.is_current,
        found: FindingCounts {
            low: scan.said.found.low.saturating_sub(stand_ins),
            ..scan.said.found
        },
        risk: scan.said.residual_risk.as_str(),
        is_shown: scan.findings.is_some(),
        more: by_rule.iter().map(|(_, findings)| later(findings.len())).sum(),
        groups: by_rule
            .iter()
            .filter(|(_, findings)| findings.len() > skipped)
            .map(|(rule, findings)| group(rule, findings, &reasons, (skipped, share)))
            .collect(),
    }
}

/// A place without the name of its XML part, which means nothing to a reviewer.
pub(super) fn readable(place: &str) -> String {
    let (part, rest) = place.split_once(", ").unwrap_or((place, ""));
    if ![".xml", ".rels", ".vml"].iter().any(|end| part.ends_with(end)) {
        return place.to_owned();
    }
    let names = [
        ("header", "header"),
        ("footer", "footer"),
        ("notes", "notes"),
        ("comment", "comments"),
        ("docProps", "properties"),
        ("chart", "chart"),
        ("slideMaster", "slide master"),
        ("slideLayout", "slide layout"),
        (".rels", "links"),
    ];
    let name = names.iter().find(|(word, _)| part.contains(word)).map(|(_, name)| *name);
    Vec::from_iter(name.into_iter().chain(Some(rest).filter(|it| !it.is_empty()))).join(", ")
}

/// The most findings of each group that keep a page within [`LISTED`].
fn share_of(counts: &[usize]) -> usize {
    let fits = |share: &usize| counts.iter().map(|count| count.min(share)).sum::<usize>() <= LISTED;
    (1..=LISTED).rev().find(fits).unwrap_or(1)
}

fn accepted_findings(attested: &[Attested]) -> &[AcceptedFinding] {
    let accepted = attested.iter().find_map(|it| match &it.payload {
        Payload::RedactionCheck(said) => Some(said.body().accepted_findings.as_slice()),
        _ => None,
    });
    accepted.unwrap_or_default()
}

fn group(
    rule: &str,
    findings: &[&FoundInFile],
    reasons: &Reasons<'_>,
    (skipped, share): (usize, usize),
) -> Group {
    let whole = group_of(rule);
    let reasons_of = |name: &str| reasons.get(name).into_iter().flatten().copied();
    let single: BTreeSet<&str> = findings.iter().flat_map(|it| reasons_of(&it.id)).collect();
    let shown = reasons_of(&whole).chain(single.iter().copied().take(REASONS_SHOWN));
    let shown: Vec<String> = shown.map(str::to_owned).collect();
    let open: Vec<&str> =
        findings.iter().filter(|it| it.is_open).map(|it| it.id.as_str()).collect();
    let titles: BTreeSet<&str> = findings.iter().map(|it| it.why.as_str()).collect();
    let listed = findings.iter().skip(skipped).take(share).map(|it| Found {
        file: it.path.join(" › "),
        outermost: it.path.first().cloned().unwrap_or_default(),
        place: readable(&it.place),
        excerpt: it.excerpt.clone(),
        reason: reasons_of(&it.id).next().filter(|_| single.len() > 1).map(str::to_owned),
    });
    Group {
        name: match open[..] {
            [only] => only.to_owned(),
            _ => whole.clone(),
        },
        first: findings.first().map(|it| it.id.clone()).unwrap_or_default(),
        title: Vec::from_iter(titles).join(" "),
        severity: match findings.iter().filter_map(|it| it.severity).max() {
            Some(Severity::Critical) => "critical",
            Some(Severity::High) => "high",
            Some(Severity::Medium) => "medium",
            Some(Severity::Low) => "low",
            None => "not-read",
        },
        count: findings.len(),
        open: open.len(),
        reasons: shown,
        findings: listed.collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn finding(id: &str, is_open: bool) -> FoundInFile {
        FoundInFile {
            id: id.to_owned(),
            severity: Some(Severity::High),
            path: vec!["list.csv".to_owned()],
            place: String::new(),
            excerpt: String::new(),
            why: "E-mail address".to_owned(),
            is_open,
        }
    }

    #[test]
    fn a_group_shows_reasons_for_its_rule_and_for_single_findings() {
        let findings = [finding("a", false), finding("b", false)];
        let findings: Vec<&FoundInFile> = findings.iter().collect();
        let of = |reasons: Reasons<'_>| group("personal.email", &findings, &reasons, (0, 9));
        let whole =
            of([("all:personal.email", vec!["Public."]), ("all:other", vec!["No."])].into());
        assert_eq!((whole.reasons, whole.count), (vec!["Public.".to_owned()], 2));
        let single = of([("a", vec!["Mine."]), ("b", vec!["Fictitious."])].into());
        assert_eq!(single.reasons, ["Fictitious.", "Mine."]);
        assert_eq!(single.findings[0].reason.as_deref(), Some("Mine."));
    }

    #[test]
    fn a_review_names_one_open_finding_by_its_id_and_several_by_their_rule() {
        let (closed, open, other) = (finding("a", false), finding("b", true), finding("c", true));
        let name =
            |findings: &[&FoundInFile]| group("rule", findings, &Reasons::new(), (0, 9)).name;
        assert_eq!(name(&[&closed, &open]), "b");
        assert_eq!(name(&[&open, &other]), "all:rule");
    }

    #[test]
    fn places_name_no_xml_part() {
        let places = [
            "xl/worksheets/sheet1.xml, sheet Costs, cell B4",
            "word/header2.xml",
            "page 2, line 3",
        ];
        assert_eq!(places.map(readable), ["sheet Costs, cell B4", "header", "page 2, line 3"]);
    }

    #[test]
    fn a_large_group_leaves_room_for_small_ones() {
        assert_eq!(share_of(&[5_000, 3, 1]), LISTED - 4);
        assert_eq!(share_of(&[1; 2 * LISTED]), 1);
    }
}
