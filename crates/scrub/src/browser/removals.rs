//! What anonymizing did, in the words of a `redaction-check`, and which findings it caused itself.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::anonymize::Group;
use crate::anonymize::{Action, EntityKind, Row};
use crate::second_reader::Concern;
use crate::{Copied, Finding, Plan, Severity};

/// Rules whose findings are stand-ins by their form.
const STAND_IN_RULES: [&str; 2] = ["personal.stand-in", "personal.email-reserved"];

/// How often one kind of value was removed in one way.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Removal {
    /// Such as `person-name`.
    pub category: &'static str,
    /// `synthetic` or `removed`.
    pub method: &'static str,
    /// At least 1.
    pub places: u64,
}

/// The removals of some copies that were made with `plan`.
#[must_use]
pub fn removals(copies: &[Copied], plan: &Plan) -> Vec<Removal> {
    let mut counts: BTreeMap<(&str, &str), u64> = BTreeMap::new();
    for (row, count) in copies.iter().flat_map(|copy| &copy.replaced) {
        let row = &plan.rows[*row];
        let method = if row.action == Action::Replace { "synthetic" } else { "removed" };
        *counts.entry((category(row), method)).or_default() += count;
    }
    let hidden = copies.iter().flat_map(|copy| &copy.removed).map(|it| it.count).sum();
    let counts = counts.into_iter().chain([(("metadata", "removed"), hidden)]);
    let removals = counts.map(|((category, method), places)| Removal { category, method, places });
    removals.filter(|it| it.places > 0).collect()
}

fn category(row: &Row) -> &'static str {
    let is = |concern: Concern| row.reason.contains(concern.meaning());
    match row.kind {
        _ if row.quoted_as() == Some(Group::Amount) => "financial",
        _ if is(Concern::TradeSecret) => "trade-secret",
        _ if is(Concern::PrivilegedAdvice) => "privileged",
        _ if is(Concern::NonpublicFinancial) => "mnpi",
        _ if row.quoted_as().is_some() || row.is_figure() => "identifier",
        EntityKind::Person => "person-name",
        EntityKind::Organization | EntityKind::Term | EntityKind::Domain => "organisation-name",
        EntityKind::Address | EntityKind::Email | EntityKind::Phone | EntityKind::Place => {
            "contact"
        }
        EntityKind::Secret => "credential",
        _ => "identifier",
    }
}

/// The plan, followed by rows that keep each stand-in and each of its words.
#[must_use]
pub fn with_stand_ins(plan: &Plan) -> Plan {
    let mut known = plan.clone();
    for row in plan.rows.iter().filter(|row| row.action == Action::Replace) {
        let words = crate::fold::words(&row.stand_in).into_iter().map(|word| &row.stand_in[word]);
        for value in row
            .stand_in
            .split(' ')
            .chain(words.filter(|_| row.kind.is_name()))
            .chain([row.stand_in.as_str()])
        {
            let mut kept = Row::new(row.kind, value);
            kept.action = Action::Keep;
            known.rows.push(kept);
        }
    }
    known
}

/// Whether the findings of a rule are stand-ins.
#[must_use]
pub fn is_stand_in_rule(rule: &str) -> bool {
    STAND_IN_RULES.contains(&rule)
}

/// Whether a finding is a stand-in by its form alone.
#[must_use]
pub fn is_stand_in(finding: &Finding) -> bool {
    finding.severity == Severity::Low && is_stand_in_rule(&finding.rule)
}
