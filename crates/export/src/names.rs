//! English names for the wire values in custody notes. Audit packs record notes verbatim, so notes are
//! reworded only for display. The browser verifier applies the same two tables.

use attestry_proof::payload::flags::Flag;

/// Statement type, recorded form and displayed form; the first match applies. `{}` matches any text. `{0}` inserts the first
/// such text, and `{0:group}` its name in that group of [`TERMS`].
#[rustfmt::skip]
pub(crate) const NOTES: &[[&str; 3]] = &[
    ["manifest", "request: {}", "task request: {0}"],
    ["redaction-check", "residual risk: {}", "residual risk: {0:risk}"],
    ["redaction-check", "originals {}; residual risk: {}", "original files {0}; residual risk: {1:risk}"],
    ["scan", "{}; residual risk: {}", "findings: {0}; residual risk: {1:risk}"],
    ["withdrawal", "withdrawn: {}", "{0:withdrawal}"],
    ["review", "sent-back", "sent back"],
    ["review", "waived: {}", "waived: {0:obstacle}"],
    ["clearance", "not cleared: {}", "not cleared: {0:obstacle}"],
    ["status", "uncleared", "not cleared"],
    ["access", "export: record (pack for {}, {} files{})", "exported an audit pack for {0:reader}, {1} files{2}"],
    ["access", "{}: {}", "{0}ed: {1}"],
    // A hold on a contractor logs the same words.
    ["hold-match", "view: record (Matches the keywords of legal hold {})", "within the scope of legal hold {0}"],
    ["hold-match", "view: record ({})", "{0}"],
    ["hold", "held: the submissions named", "covers the listed submissions"],
    ["hold", "held: the program", "covers the whole program"],
    ["hold", "held: the release {}", "covers release {0}"],
    ["hold", "held: what the key {} owns", "covers all work of the contractor with key {0}"],
    ["hold", "held: what was found by: {}", "covers the results of a search: {0}"],
    ["hold-acknowledged", "acknowledged: {}", "the custodian agreed to preserve their copies"],
    ["case-answer", "objection-withdrawn", "notice withdrawn"],
    ["case-answer", "action-filed", "court action reported"],
    ["case-answer", "file-sent", "file uploaded"],
    ["counter-notice", "objects to the case: {}", "filed (form ID: {0})"],
    ["case-opened", "opened by notice", "on a notice"],
    ["case-opened", "opened by withdrawal", "on a consent withdrawal"],
    ["case-opened", "opened by retention", "the retention period expired"],
    ["case-opened", "opened by officer{}means: in-person{}", "recorded by legal officer{0}received in person{1}"],
    ["case-opened", "opened by officer{}means: {}", "recorded by legal officer{0}received by {1}"],
    ["case-opened", "opened by officer{}", "recorded by legal officer{0}"],
    ["case-step", "{} to {}: {}", "from “{0:case}” to “{1:case}” (reason: {2:reason})"],
    ["case-moved", "{} to {}: {}", "from “{0:case}” to “{1:case}” (reason: {2:reason})"],
    ["case-extension", "more time for {}: {}T{}Z", "{1} {2} UTC (deadline: {0:deadline})"],
    ["case-searched", "searched: {} found", "results: {0}"],
    ["erasure-ordered", "to be erased: everything", "the whole submission is to be erased"],
    [
        "erased",
        "{} keys, {} objects, {} payloads; in no backup from {}T{}Z",
        "encryption keys destroyed: {0}; stored objects deleted: {1}; statements erased: {2}; backups expire {3} {4} UTC",
    ],
];

/// Group, wire value and name. A value that is not listed is shown with spaces for its hyphens.
const TERMS: &[[&str; 3]] = &[
    ["case", "needs-info", "information requested"],
    ["case", "triaged", "triage"],
    ["case", "reviewing", "under review"],
    ["case", "partly-upheld", "partly upheld"],
    ["case", "remediating", "erasing"],
    ["case", "propagating", "notifying recipients"],
    ["case", "countered", "counter-notice filed"],
    ["ground", "dmca-notice", "copyright notice under the DMCA"],
    ["ground", "dsa-notice", "notice of illegal content under the Digital Services Act"],
    ["ground", "gdpr-erasure", "erasure request under the GDPR"],
    ["ground", "gdpr-access", "access request under the GDPR"],
    ["ground", "ccpa-deletion", "deletion request under California law"],
    ["ground", "trade-secret", "trade secret or breach of confidence"],
    ["ground", "withdrawal", "consent withdrawal by the contractor"],
    ["ground", "court-order", "court or government order"],
    ["ground", "retention", "retention period expired"],
    ["reader", "legal", "a legal officer"],
    ["reader", "auditor", "an auditor"],
    ["reader", "contractor", "the contractor"],
    ["reader", "reviewer", "a reviewer"],
    ["reader", "consumer", "a dataset consumer"],
    ["reader", "public", "the public"],
    ["reason", "content-locked", "content quarantined"],
    ["reason", "stays-locked", "content stays quarantined"],
    ["reason", "content-returned", "content restored"],
    ["reason", "counter-notice", "counter-notice"],
    ["reason", "counter-notice-right", "counter-notice upheld"],
    ["reason", "counter-notice-weighed", "counter-notice considered"],
    ["reason", "objection-withdrawn", "notice withdrawn"],
    ["reason", "parties-told", "parties notified"],
    ["reason", "retention-over", "retention period expired"],
    ["withdrawal", "changed-mind", "the contractor changed their mind"],
    ["withdrawal", "third-party-claim", "a third party claims rights to the work"],
    ["withdrawal", "confidential-content", "the work contains confidential information"],
    ["withdrawal", "personal-data", "the work contains personal data"],
    ["withdrawal", "wrong-statement", "an attestation is incorrect"],
    ["withdrawal", "other", "for another reason"],
    ["obstacle", "request-manifest", "no current task request manifest"],
    ["obstacle", "deliverable-manifest", "no current deliverable manifest"],
    ["obstacle", "own-work", "no current own-work attestation"],
    ["obstacle", "nda-check", "no current NDA check"],
    ["obstacle", "redaction-check", "no current redaction check"],
    ["obstacle", "task-authority", "no current task authority attestation"],
    ["obstacle", "effort", "no current effort attestation"],
    ["obstacle", "consent", "no consent to this purpose"],
    ["obstacle", "withdrawn", "consent was withdrawn"],
    ["obstacle", "refused-clause", "a clause is answered no"],
    ["obstacle", "declared-risk", "the declared residual risk is too high"],
    ["obstacle", "scan", "not scanned yet"],
    ["obstacle", "risk", "the residual risk that the scan found is too high"],
    ["obstacle", "review", "not reviewed yet"],
    ["obstacle", "independent-review", "not reviewed by another person"],
    ["obstacle", "acceptance", "not accepted by a reviewer"],
    ["obstacle", "hold", "on legal hold"],
    ["obstacle", "open-case", "a takedown case is open"],
    ["obstacle", "clearance-policy", "no rule permits this use"],
    ["obstacle", "evaluation", "a rule could not be evaluated"],
    ["obstacle", "other", "another requirement is not met"],
];

/// [`TERMS`] and the flags.
pub(crate) fn terms() -> impl Iterator<Item = [&'static str; 3]> {
    let flags = Flag::ALL.iter().map(|flag| ["obstacle", flag.as_str(), flag.meaning()]);
    TERMS.iter().copied().chain(flags)
}

fn listed(group: &str, value: &str) -> Option<&'static str> {
    terms().find(|term| term[0] == group && term[1] == value).map(|term| term[2])
}

/// The name of a case state.
pub fn case(state: &str) -> &str {
    listed("case", state).unwrap_or(state)
}

/// The names of one wire value or of several, which commas separate.
pub(crate) fn term(group: &str, values: &str) -> String {
    let name = |value: &str| match listed(group, value) {
        Some(name) => name.to_owned(),
        None if group == "obstacle" => format!("requirement ID: {value}"),
        None => value.replace('-', " "),
    };
    values.split(", ").map(name).collect::<Vec<_>>().join("; ")
}

/// A custody note with names in place of wire values. A note of an unknown form is returned as it is.
pub fn note(kind: &str, recorded: &str) -> String {
    let mut forms = NOTES.iter().filter(|form| form[0] == kind);
    let named = forms.find_map(|[_, from, to]| filled(to, &captures(from, recorded)?));
    named.unwrap_or_else(|| recorded.to_owned())
}

/// The text for each `{}` of a form, each as short as possible.
fn captures<'a>(form: &str, text: &'a str) -> Option<Vec<&'a str>> {
    let literals: Vec<&str> = form.split("{}").collect();
    let [first, between @ .., last] = literals.as_slice() else {
        return (form == text).then(Vec::new);
    };
    let mut rest = text.strip_prefix(*first)?.strip_suffix(*last)?;
    let mut found = Vec::new();
    for literal in between {
        let (before, after) = rest.split_once(*literal)?;
        found.push(before);
        rest = after;
    }
    found.push(rest);
    Some(found)
}

fn filled(form: &str, texts: &[&str]) -> Option<String> {
    let mut parts = form.split('{');
    let mut shown = parts.next()?.to_owned();
    for part in parts {
        let (blank, literal) = part.split_once('}')?;
        let (number, group) = blank.split_once(':').unwrap_or((blank, ""));
        let text = *texts.get(number.parse::<usize>().ok()?)?;
        shown += &if group.is_empty() { text.to_owned() } else { term(group, text) };
        shown += literal;
    }
    Some(shown)
}

#[cfg(test)]
mod tests {
    use attestry_proof::{pack::Reader, payload::withdrawal::WithdrawalReason};

    use super::*;

    #[test]
    fn notes_show_names_for_wire_values() {
        for (kind, recorded, shown) in [
            ("manifest", "request: 1 file, 9 bytes", "task request: 1 file, 9 bytes"),
            ("redaction-check", "residual risk: none-known", "residual risk: none known"),
            (
                "redaction-check",
                "originals not uploaded; residual risk: none-known",
                "original files not uploaded; residual risk: none known",
            ),
            ("review", "sent-back", "sent back"),
            ("review", "waived: covered-text", "waived: covered text was left in the files"),
            ("clearance", "not cleared: hold, x", "not cleared: on legal hold; requirement ID: x"),
            ("status", "uncleared", "not cleared"),
            ("access", "view: record (own-work: {0})", "viewed: record (own-work: {0})"),
            (
                "access",
                "export: record (pack for legal, with files: A (B))",
                "exported an audit pack for a legal officer, with files: A (B)",
            ),
            (
                "case-opened",
                "opened by officer KEY, means: in-person",
                "recorded by legal officer KEY, received in person",
            ),
            (
                "case-step",
                "upheld to remediating: erasure-approved",
                "from “upheld” to “erasing” (reason: erasure approved)",
            ),
            ("case-step", "unknown form", "unknown form"),
            ("unreadable", "sent-back", "sent-back"),
        ] {
            assert_eq!(note(kind, recorded), shown);
        }
        for reason in WithdrawalReason::ALL {
            assert!(listed("withdrawal", reason.as_str()).is_some(), "{reason}");
        }
        for reader in Reader::ALL {
            assert!(listed("reader", reader.as_str()).is_some(), "{reader:?}");
        }
        for [_, from, to] in NOTES {
            assert!(filled(to, &captures(from, from).unwrap()).is_some(), "{to}");
        }
    }
}
