//! Legal holds, cases and erasures: who decided what, and why.

use attestry_proof::{
    custody::CustodyEvent,
    payload::{Payload, case::CaseState, erasure::ErasureScope, hold::Hold},
};

use super::{
    facts::{sentence, signed, utc, when, who},
    overview::pairs,
};
use crate::{
    Dossier,
    names::{case, term},
    pdf::{Cell, Document},
    people::{People, custodian_keys, readable},
    timeline::event_note,
};

/// The matter and date of each legal hold that has not been released.
pub(super) fn active_holds(dossier: &Dossier) -> Vec<String> {
    let mut holds: Vec<(&str, String)> = Vec::new();
    for (event, payload) in readable(dossier) {
        match payload {
            Payload::Hold(said) => {
                let line = format!("{}, placed on {}", said.body().matter, when(event));
                holds.push((event.subject.as_str(), line));
            }
            Payload::HoldRelease(_) => holds.retain(|(hold, _)| *hold != event.subject),
            _ => {}
        }
    }
    holds.into_iter().map(|(_, line)| line).collect()
}

/// The ground and last status of each case.
pub(super) fn case_states(dossier: &Dossier) -> Vec<String> {
    let mut lines = Vec::new();
    for (opened, payload) in readable(dossier) {
        let Payload::CaseOpened(said) = payload else { continue };
        let (mut state, mut last) = (CaseState::Received, opened);
        let mut ground = said.body().ground.as_str();
        for (event, payload) in readable(dossier).filter(|(it, _)| it.subject == opened.subject) {
            state = match payload {
                Payload::CaseStep(step) => {
                    ground = step.body().ground.as_str();
                    step.body().to
                }
                Payload::CaseMoved(moved) => moved.body().to,
                _ => continue,
            };
            last = event;
        }
        let (ground, state) = (sentence(&term("ground", ground)), case(state.as_str()));
        lines.push(format!("{ground}. Last status: {state}, on {}", when(last)));
    }
    lines
}

/// What was erased and when, and when its backups expire.
pub(super) fn erasures(dossier: &Dossier) -> Vec<String> {
    let line = |(event, payload): (&CustodyEvent, &Payload)| {
        let Payload::Erased(said) = payload else { return None };
        let order = readable(dossier).find(|(it, _)| it.leaf == said.body().order);
        let what = match order.map(|(_, order)| order) {
            Some(Payload::ErasureOrdered(order)) => match &order.body().scope {
                ErasureScope::Everything => "The whole submission was".to_owned(),
                ErasureScope::Files(files) if files.len() == 1 => "One file was".to_owned(),
                ErasureScope::Files(files) => format!("{} files were", files.len()),
            },
            _ => "Content was".to_owned(),
        };
        let expiry = utc(said.body().beyond_backups_from);
        Some(format!("{what} erased on {}. Backups expire on {expiry}.", when(event)))
    };
    readable(dossier).filter_map(line).collect()
}

/// One table for each legal hold and case that this reader may read.
pub(super) fn matters(document: &mut Document, dossier: &Dossier, people: &People) {
    let first = |(event, payload): (&CustodyEvent, &Payload)| {
        let heading = match payload {
            Payload::Hold(said) => format!("Legal hold {}", said.body().hold),
            Payload::CaseOpened(said) => format!("Case {}", said.body().case),
            _ => return None,
        };
        Some((heading, event.subject.clone()))
    };
    let matters: Vec<(String, String)> = readable(dossier).filter_map(first).collect();
    if !matters.is_empty() {
        document.section("Legal holds and cases");
    }
    for (heading, subject) in matters {
        document.subsection(&heading);
        let events = readable(dossier).filter(|(event, _)| event.subject == subject);
        let rows = events.flat_map(|(event, payload)| rows(event, payload, people));
        pairs(document, &heading, rows.map(|(label, text)| (label, Cell::text(text))));
    }
}

/// What a statement decides. Routine steps are only in the timeline.
fn rows(event: &CustodyEvent, payload: &Payload, people: &People) -> Vec<(&'static str, String)> {
    let (by, note) = (signed(people, event), event_note(event).unwrap_or_default());
    match payload {
        Payload::Hold(said) => vec![
            ("Matter", said.body().matter.to_string()),
            ("Authority", said.body().authority.to_string()),
            ("Scope", sentence(&note)),
            ("Placed by", by),
            ("Custodians", custodians(said.body(), people)),
        ],
        Payload::HoldAcknowledged(_) => vec![("Acknowledged by", by)],
        Payload::HoldRelease(said) => {
            vec![("Released by", by), ("Reason", said.body().reason.to_string())]
        }
        Payload::CaseOpened(said) => vec![
            ("Ground", sentence(&term("ground", said.body().ground.as_str()))),
            ("Opened", format!("{}: {note}", when(event))),
        ],
        Payload::CaseStep(said) => {
            let label = match said.body().to {
                CaseState::Quarantined => "Quarantined by",
                CaseState::Upheld => "Upheld by",
                CaseState::PartlyUpheld => "Partly upheld by",
                CaseState::Rejected => "Rejected by",
                CaseState::Restored => "Restored by",
                CaseState::Reopened => "Reopened by",
                CaseState::Closed => "Closed by",
                _ => return Vec::new(),
            };
            let reasons = said.body().statement.iter().map(|text| ("Reasons", text.to_string()));
            [(label, by)].into_iter().chain(reasons).collect()
        }
        Payload::CaseApproval(_) => vec![("Erasure approved by", by)],
        Payload::CaseMoved(said) if said.body().to == CaseState::Closed => {
            let why = term("reason", said.body().because.as_str());
            vec![("Closed", format!("{}: {why}", when(event)))]
        }
        _ => Vec::new(),
    }
}

/// Everyone whom a hold names, whether or not they have acknowledged it.
fn custodians(hold: &Hold, people: &People) -> String {
    let names: Vec<String> =
        custodian_keys(hold).map(|key| who(people, &key.to_string())).collect();
    if names.is_empty() { "None".to_owned() } else { names.join("\n") }
}
