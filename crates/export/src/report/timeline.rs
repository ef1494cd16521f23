//! The timeline: every event on a line of time, drawn, with what it says beside it.

use std::collections::BTreeMap;

use attestry_proof::{
    custody::{CustodyEvent, PayloadState},
    payload::kind::Speaker,
};

use super::facts::{Facts, missing, said, short, utc};
use crate::{
    Dossier,
    pdf::{Color, Document, Drawing, Shape, Track, TrackRow},
    people::People,
    timeline::{event_name, role_name},
};

/// Draws the timeline.
pub fn timeline(document: &mut Document, dossier: &Dossier, facts: &Facts, people: &People) {
    // Heading, legend and the first events belong together.
    document.keep_together(230.0);
    document.section("Timeline");
    let events = &dossier.custody.events;
    document.paragraph(
        "Every statement about the submission and its legal holds and cases, in log order. A line \
         connects each statement to the previous one on the same subject. Times show when the \
         service logged the statement, by its own clock. The order does not depend on any clock.",
    );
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
            row(event, (facts, people), lane, chain)
        })
        .collect();
    document.track(Track { lanes, rows, columns: ["Logged", "Event", "Signed by"] });
}

fn row(
    event: &CustodyEvent,
    (facts, people): (&Facts, &People),
    lane: usize,
    chain: usize,
) -> TrackRow {
    let mut lines = said(event);
    let recipient = event.received_by.as_ref().and_then(|by| people.name(&by.key));
    lines.extend(recipient.map(|name| format!("Shown to: {name}")));
    lines.extend(missing(event.payload).map(|missing| format!("payload {missing}")));
    if event.subject != facts.own {
        lines.push(format!("about {}", facts.about(event)));
    }
    let by = &event.signed_by;
    let role = by.role.as_deref().unwrap_or(title(facts.speaker(event)));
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
        what: event_name(event).to_owned(),
        lines,
        who: match people.name(&by.key) {
            Some(name) => format!("{name}, {}", role_name(role)),
            None => role_name(role).to_owned(),
        },
        key: format!("key {}", short(&by.key)),
    }
}

const fn title(speaker: Speaker) -> &'static str {
    match speaker {
        Speaker::Contractor => "contractor",
        Speaker::Reviewer => "reviewer",
        Speaker::Officer | Speaker::Legal | Speaker::Custodian => "legal officer",
        Speaker::Consumer => "consumer",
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
