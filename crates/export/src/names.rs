//! English names for the wire values in custody notes. Audit packs record notes verbatim, so notes are
//! reworded only for display.

use attestry_proof::payload::{StatementKind as Kind, flags::Flag};

/// The name of a case state.
pub fn case(state: &str) -> &str {
    match state {
        "needs-info" => "information requested",
        "triaged" => "triage",
        "reviewing" => "under review",
        "partly-upheld" => "partly upheld",
        "remediating" => "erasing",
        "propagating" => "notifying recipients",
        "countered" => "counter-notice filed",
        same => same,
    }
}

/// A custody note with names in place of wire values. An ID that a policy defines is labeled as an ID.
/// A note of an unknown form is returned as it is.
pub fn note(kind: &str, recorded: &str) -> String {
    let named = Kind::parse(kind).and_then(|kind| reworded(kind, recorded));
    named.unwrap_or_else(|| recorded.to_owned())
}

fn reworded(kind: Kind, note: &str) -> Option<String> {
    let (head, rest) = note.split_once(": ").unwrap_or((note, ""));
    Some(match (kind, head) {
        (Kind::Manifest, "request") => format!("task request: {rest}"),
        (Kind::RedactionCheck | Kind::Scan, _) => note.replace("none-known", "none known"),
        (Kind::Withdrawal, _) => withdrawal(rest)?.to_owned(),
        (Kind::Review, "sent-back") => "sent back".to_owned(),
        (Kind::Review, "waived") | (Kind::Clearance, "not cleared") => {
            let reasons: Vec<String> = rest.split(", ").map(obstacle).collect();
            format!("{head}: {}", reasons.join("; "))
        }
        (Kind::Status, "uncleared") => "not cleared".to_owned(),
        (Kind::Access, "view" | "download" | "export") => format!("{head}ed: {rest}"),
        (Kind::CaseAnswer, "objection-withdrawn") => "notice withdrawn".to_owned(),
        (Kind::CaseAnswer, "action-filed") => "court action reported".to_owned(),
        (Kind::CaseAnswer, "file-sent") => "file uploaded".to_owned(),
        (Kind::CounterNotice, "objects to the case") => format!("filed (form ID: {rest})"),
        (Kind::CaseOpened, "opened by notice") => "on a notice".to_owned(),
        (Kind::CaseOpened, "opened by withdrawal") => "on a consent withdrawal".to_owned(),
        (Kind::CaseOpened, "opened by retention") => "the retention period expired".to_owned(),
        (Kind::CaseOpened, _) => {
            let entered = note.strip_prefix("opened by officer")?;
            let entered = entered.replace("means: in-person", "received in person");
            format!("recorded by legal officer{}", entered.replace("means: ", "received by "))
        }
        (Kind::CaseStep | Kind::CaseMoved, _) => {
            let (from, to) = head.split_once(" to ")?;
            format!("from “{}” to “{}” (reason code: {rest})", case(from), case(to))
        }
        (Kind::CaseExtension, _) => {
            format!("{rest} (deadline ID: {})", head.strip_prefix("more time for ")?)
        }
        _ => return None,
    })
}

fn withdrawal(reason: &str) -> Option<&'static str> {
    Some(match reason {
        "changed-mind" => "the contractor changed their mind",
        "third-party-claim" => "a third party claims rights to the work",
        "confidential-content" => "the work contains confidential information",
        "personal-data" => "the work contains personal data",
        "wrong-statement" => "an attestation is incorrect",
        "other" => "for another reason",
        _ => return None,
    })
}

/// A flag, or a requirement for clearance that is not met.
fn obstacle(word: &str) -> String {
    let name = match word {
        "request-manifest" => "no current task request manifest",
        "deliverable-manifest" => "no current deliverable manifest",
        "own-work" => "no current own-work attestation",
        "nda-check" => "no current NDA check",
        "redaction-check" => "no current redaction check",
        "task-authority" => "no current task authority attestation",
        "effort" => "no current effort attestation",
        "consent" => "no consent to this purpose",
        "withdrawn" => "consent was withdrawn",
        "refused-clause" => "a clause is answered no",
        "declared-risk" => "the declared residual risk is too high",
        "scan" => "not scanned yet",
        "risk" => "the residual risk that the scan found is too high",
        "review" => "not reviewed yet",
        "independent-review" => "not reviewed by another person",
        "acceptance" => "not accepted by a reviewer",
        "hold" => "on legal hold",
        "open-case" => "a takedown case is open",
        "clearance-policy" => "no rule permits this use",
        "evaluation" => "a rule could not be evaluated",
        "other" => "another requirement is not met",
        _ => match Flag::parse(word) {
            Some(flag) => flag.meaning(),
            None => return format!("requirement ID: {word}"),
        },
    };
    name.to_owned()
}

#[cfg(test)]
mod tests {
    use attestry_proof::payload::withdrawal::WithdrawalReason;

    use super::*;

    #[test]
    fn notes_show_names_and_label_ids() {
        for (kind, recorded, shown) in [
            ("manifest", "request: 1 file, 9 bytes", "task request: 1 file, 9 bytes"),
            ("redaction-check", "residual risk: none-known", "residual risk: none known"),
            ("review", "sent-back", "sent back"),
            ("review", "waived: covered-text", "waived: covered text was left in the files"),
            ("clearance", "not cleared: hold, x", "not cleared: on legal hold; requirement ID: x"),
            ("status", "uncleared", "not cleared"),
            ("access", "view: record (own-work: why)", "viewed: record (own-work: why)"),
            (
                "case-opened",
                "opened by officer KEY, means: in-person",
                "recorded by legal officer KEY, received in person",
            ),
            (
                "case-step",
                "upheld to remediating: erasure-approved",
                "from “upheld” to “erasing” (reason code: erasure-approved)",
            ),
            ("case-step", "unknown form", "unknown form"),
            ("unreadable", "sent-back", "sent-back"),
        ] {
            assert_eq!(note(kind, recorded), shown);
        }
        for reason in WithdrawalReason::ALL {
            assert!(withdrawal(reason.as_str()).is_some(), "{reason}");
        }
    }
}
