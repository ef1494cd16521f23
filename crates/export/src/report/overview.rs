//! The first page: who attested what and when, how they were identified, who reviewed it and who received it.

use attestry_proof::{
    custody::{CustodyEvent, PayloadState},
    manifest::Role,
    payload::{Payload, StatementKind, fields::KeyId, nda_check::Party, review::ReviewVerdict},
};

use super::facts::{Facts, short, utc};
use crate::{
    Dossier,
    pdf::{Cell, Column, Document, Table},
    people::{Holder, People},
};

/// Most items in one row of the page.
const ITEMS_MAX: usize = 6;

/// The newest readable attestation of each kind and side, in the order of the log.
pub(super) fn attestations(dossier: &Dossier) -> Vec<(&CustodyEvent, &Payload)> {
    let topic = |payload: &Payload| match payload {
        Payload::Manifest(said) => (payload.kind(), Some(said.body().role)),
        _ => (payload.kind(), None),
    };
    let mut newest: Vec<(&CustodyEvent, &Payload)> = Vec::new();
    for (event, payload) in readable(dossier) {
        if payload.envelope().is_some() && payload.kind() != StatementKind::Withdrawal {
            newest.retain(|(_, earlier)| topic(earlier) != topic(payload));
            newest.push((event, payload));
        }
    }
    newest
}

fn readable(dossier: &Dossier) -> impl Iterator<Item = (&CustodyEvent, &Payload)> {
    let events = dossier.custody.events.iter();
    events.filter_map(|event| Some((event, dossier.evidence.payloads.get(&event.index)?)))
}

pub(super) fn overview(document: &mut Document, dossier: &Dossier, facts: &Facts, people: &People) {
    let attested = attestations(dossier);
    let first = dossier.custody.events.iter().find(|event| event.subject == facts.own);
    let signature = attested.last().map(|(event, _)| *event).or(first);
    let absent = match first.map(|event| event.payload) {
        Some(PayloadState::Erased) => "erased",
        Some(PayloadState::Withheld) => "withheld from this reader",
        _ => "none visible to this reader",
    };
    let who = |key: &str| match people.name(key) {
        Some(name) => name.to_owned(),
        None => format!("the holder of key {}", short(key)),
    };
    let when = |event: &CustodyEvent| format!("{} (entry {})", utc(event.logged_at), event.index);
    let mut rows: Vec<(&str, Vec<String>)> = Vec::new();
    if let Some(event) = signature {
        let key = &event.signed_by.key;
        rows.push(("Attested by", vec![format!("{}, on {}", who(key), when(event))]));
        rows.push(("Identified by", vec![identification(key, facts, people)]));
    }
    let payloads = || attested.iter().map(|(_, payload)| *payload);
    for (label, role) in [("Task request", Role::Request), ("Deliverable", Role::Deliverable)] {
        let sides = dossier.openings.iter().filter(|(side, _)| side.role() == role);
        let files = sides.flat_map(|(side, _)| side.files());
        let mut paths: Vec<String> = files.map(|file| file.path.clone()).collect();
        paths.sort_by_key(|path| path.split('/').any(|name| name.starts_with('.')));
        rows.push((label, paths));
    }
    rows.push(("Work done for", payloads().flat_map(parties).collect()));
    rows.push(("Consent", payloads().filter_map(consent).collect()));
    let mut flags: Vec<_> = payloads().flat_map(Payload::flags).collect();
    flags.sort_unstable();
    flags.dedup();
    let mut disclosed: Vec<String> = flags.iter().map(|flag| flag.meaning().to_owned()).collect();
    if disclosed.is_empty() && payloads().any(|it| it.kind() == StatementKind::NdaCheck) {
        disclosed.push("none".to_owned());
    }
    rows.push(("Adverse answers", disclosed));
    let mut acts: Vec<String> = Vec::new();
    for (event, payload) in readable(dossier) {
        let act = match payload {
            Payload::Review(_) if payload.waiver().is_some() => "Flags waived",
            Payload::Review(it) if it.body().verdict == ReviewVerdict::Accepted => "Accepted",
            Payload::Review(_) => "Sent back",
            Payload::Withdrawal(_) => "Consent withdrawn",
            _ => continue,
        };
        let line = format!("{act} by {}, on {}", who(&event.signed_by.key), when(event));
        match payload {
            Payload::Withdrawal(_) => rows.push(("Withdrawal", vec![line])),
            _ => acts.insert(0, line),
        }
    }
    rows.push(("Review", acts));
    rows.push(("Received by", recipients(people, &who)));
    let rows = rows.into_iter().map(|(label, items)| [Cell::strong(label), cell(&items, absent)]);
    let columns = [22.0, 78.0].map(|share| Column { name: "", share });
    let summary = "Who attested, reviewed and received the submission";
    document.table(Table { summary, columns, rows: rows.collect() });
}

fn cell(items: &[String], absent: &str) -> Cell {
    let shown = Cell::text(match items {
        [] => absent.to_owned(),
        _ => items[..items.len().min(ITEMS_MAX)].join("\n"),
    });
    match items.len().saturating_sub(ITEMS_MAX) {
        0 => shown,
        more => shown.and_faint(format!("and {more} more")),
    }
}

fn identification(key: &str, facts: &Facts, people: &People) -> String {
    let is_it = |known: &Option<KeyId>| known.is_some_and(|it| it.to_string() == key);
    let how = match facts.keys.changes.iter().find(|change| is_it(&change.key)) {
        Some(change) if change.replaces.is_some() => {
            format!(
                "The key replaced a lost one with an officer's approval (entry {}).",
                change.index
            )
        }
        Some(change) if change.ended.is_some() => {
            format!("The key succeeded the holder's earlier key (entry {}).", change.index)
        }
        Some(change) => format!(
            "The key was enrolled with a single-use invitation, from an administrator or from single sign-on (entry {}).",
            change.index
        ),
        None => "The enrollment of the key is not in this pack.".to_owned(),
    };
    match people.holders.get(key) {
        Some(Holder::Named { email, .. }) => format!("{how} The address on record is {email}."),
        _ => how,
    }
}

fn parties(payload: &Payload) -> Vec<String> {
    let Payload::NdaCheck(said) = payload else { return Vec::new() };
    let party = |party: &Party| match party {
        Party::Employer(name) => format!("{name} (employer)"),
        Party::Client(name) => format!("{name} (client)"),
        Party::SelfEmployed => "the contractor's own account".to_owned(),
    };
    said.body().done_for.iter().map(party).collect()
}

fn consent(payload: &Payload) -> Option<String> {
    let Payload::OwnWork(said) = payload else { return None };
    let granted: Vec<&str> = said.body().consent.granted().map(|it| it.as_str()).collect();
    Some(match granted.as_slice() {
        [] => "given for no purpose".to_owned(),
        purposes => format!("given for {}", purposes.join(", ")),
    })
}

fn recipients(people: &People, who: &dyn Fn(&str) -> String) -> Vec<String> {
    let Some(releases) = &people.releases else {
        return vec!["withheld from this reader".to_owned()];
    };
    if releases.is_empty() {
        return vec!["no one: it is in no release".to_owned()];
    }
    let mut lines = Vec::new();
    for release in releases {
        let name = format!("release {} for {}", release.version, release.purpose);
        if release.downloads.is_empty() {
            lines.push(format!("no one has downloaded {name}"));
        }
        for (key, at) in &release.downloads {
            lines.push(format!("{} downloaded {name}, which lists it, on {}", who(key), utc(at)));
        }
    }
    lines
}
