//! The timeline: every event on a line of time, drawn, with what it says beside it.

use std::collections::BTreeMap;

use attestry_proof::{
    custody::{CustodyEvent, PayloadState},
    payload::{Payload, StatementKind as Kind, access::AccessObject, kind::Speaker},
};

use super::facts::{Facts, sentence, short, utc, who};
use crate::{
    Dossier,
    names::term,
    pdf::{Color, Document, Drawing, Shape, Track, TrackRow},
    people::People,
    timeline::{event_name, event_note, is_hold_match, role_name},
};

/// Draws the timeline.
pub fn timeline(document: &mut Document, dossier: &Dossier, facts: &Facts, people: &People) {
    // Heading, legend and the first events belong together.
    document.keep_together(230.0);
    document.section("Timeline");
    let events = &dossier.custody.events;
    let which = match dossier.index.reader {
        attestry_proof::pack::Reader::Public => "The statements in this pack",
        _ => "Every statement about the submission and its legal holds and cases",
    };
    document.paragraph(&format!(
        "{which}, in log order. A line \
         connects each statement to the previous one on the same subject. Times show when the \
         service logged the statement, by its own clock. The order does not depend on any clock."
    ));
    let speakers = facts.speakers(dossier);
    let lanes = speakers.iter().map(|speaker| (looks(*speaker), title(*speaker))).collect();
    // The submission's own events are one chain, those of each hold or case another one.
    let mut chains: BTreeMap<&str, usize> = BTreeMap::new();
    let rows = events
        .iter()
        .map(|event| {
            let next = chains.len() + 1;
            let chain = match event.subject == facts.own {
                true => 0,
                false => *chains.entry(&event.subject).or_insert(next),
            };
            let speaker = facts.speaker(event);
            let lane = speakers.iter().position(|found| *found == speaker).unwrap_or_default();
            row(event, (dossier, facts, people), lane, chain)
        })
        .collect();
    document.track(Track { lanes, rows, columns: ["Logged", "Event", "Signed by"] });
}

fn row(
    event: &CustodyEvent,
    (dossier, facts, people): (&Dossier, &Facts, &People),
    lane: usize,
    chain: usize,
) -> TrackRow {
    let mut lines = details(event, dossier, people);
    if event.subject != facts.own {
        let matter = match event.event.as_str() {
            kind if kind.starts_with("hold") => "Legal hold",
            kind if kind.starts_with("case") => "Case",
            _ => "Legal hold or case",
        };
        let id: String = event.subject.trim_start_matches("urn:uuid:").chars().take(8).collect();
        lines.push(format!("{matter} {id}"));
    }
    let (key, speaker) = (&event.signed_by.key, facts.speaker(event));
    // A contractor's role field holds the capacity in which they signed.
    let stated = event.signed_by.role.as_deref().filter(|_| speaker != Speaker::Contractor);
    let role = stated.map_or(title(speaker), role_name);
    let (name, below) = match people.name(key) {
        _ if speaker == Speaker::Service => ("The service".to_owned(), "automatic".to_owned()),
        Some(name) => (name.to_owned(), role.to_owned()),
        None => (sentence(role), format!("key {}", short(key))),
    };
    let what = match event.payload {
        PayloadState::Readable => event_name(event),
        PayloadState::Withheld => "Withheld statement",
        PayloadState::Erased => "Erased statement",
    };
    TrackRow {
        lane,
        chain,
        drawing: match event.payload {
            PayloadState::Readable => Drawing::Full,
            PayloadState::Withheld => Drawing::Hollow,
            PayloadState::Erased => Drawing::Crossed,
        },
        when: utc(event.logged_at),
        place: format!("entry {}", event.index),
        what: what.to_owned(),
        lines,
        who: name,
        key: below,
    }
}

/// What an event says, line by line; empty if it cannot be read.
fn details(event: &CustodyEvent, dossier: &Dossier, people: &People) -> Vec<String> {
    let payload = dossier.evidence.payloads.get(&event.index);
    let mut note = event_note(event);
    if let (Some(Payload::Access(said)), Some(note)) = (payload, &mut note)
        && let AccessObject::File(sha256) = said.body().object
    {
        let mut files = dossier.openings.iter().flat_map(|(side, _)| side.files());
        let name = files.find(|file| file.sha256 == sha256.0).map(|file| file.path.as_str());
        *note = note.replacen(&said.body().object.to_string(), name.unwrap_or("a file"), 1);
    }
    let mut lines: Vec<String> = note.iter().map(|note| sentence(note)).collect();
    if is_hold_match(event) {
        return lines;
    }
    lines.extend(event.received_by.iter().map(|by| format!("By: {}", who(people, &by.key))));
    lines.extend(event.purpose.iter().map(|purpose| format!("Purpose: {purpose}")));
    lines.extend(event.authority.iter().filter_map(|it| match Kind::parse(&event.event)? {
        Kind::Hold => Some(format!("Matter: {it}")),
        Kind::CaseOpened => Some(format!("Ground: {}", term("ground", it))),
        Kind::Clearance | Kind::CaseStep | Kind::HoldAcknowledged => None,
        _ => Some(sentence(it)),
    }));
    match payload {
        Some(Payload::Review(said)) => {
            let reasons = said.body().reasons.iter().map(|reason| &reason.text);
            let kept = said.body().accepted_findings.iter().map(|finding| &finding.reason);
            lines.extend(reasons.chain(kept).map(|text| format!("Reason: {text}")));
        }
        Some(Payload::CaseStep(said)) => {
            lines.extend(said.body().statement.iter().map(|text| format!("Statement: {text}")));
        }
        _ => {}
    }
    lines
}

const fn title(speaker: Speaker) -> &'static str {
    match speaker {
        Speaker::Contractor => "contractor",
        Speaker::Reviewer => "reviewer",
        Speaker::Officer | Speaker::Legal | Speaker::Custodian => "legal officer",
        Speaker::Consumer => "dataset consumer",
        Speaker::Service => "service",
    }
}

/// Shape and colour of somebody's marks; neither says alone what the other one does.
const fn looks(speaker: Speaker) -> (Shape, Color) {
    match speaker {
        Speaker::Contractor => (Shape::Circle, Color(0x1f, 0x5f, 0xa8)),
        Speaker::Reviewer => (Shape::Square, Color(0x2e, 0x7d, 0x32)),
        Speaker::Officer | Speaker::Legal | Speaker::Custodian => {
            (Shape::Diamond, Color(0x9c, 0x42, 0x21))
        }
        Speaker::Consumer => (Shape::Square, Color(0x6a, 0x3d, 0x9a)),
        Speaker::Service => (Shape::Triangle, Color(0x5a, 0x5a, 0x66)),
    }
}
