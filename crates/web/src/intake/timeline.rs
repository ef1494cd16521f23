//! A submission's chain of custody as a timeline.

use attestry_api::problem::Problem;
use attestry_export::{names, timeline::is_waiver};
use attestry_http::AppState;
use attestry_proof::{
    custody::PayloadState,
    key::Thumbprint,
    payload::{Speaker, StatementKind},
    size::LeafIndex,
};
use attestry_service::{ServiceError, audit::custody::CustodyEvent};
use attestry_store::ledger::KeyRecord;

use crate::{
    frame::Frame,
    words::{Language, Marked, Time},
};

/// Attestations that are logged this close together belong to one declaration.
const TOGETHER_S: u64 = 60;

/// The steps of a timeline, newest first. Each is one event, or the attestations that were signed together.
/// `told` is the event whose details are open.
pub(super) async fn steps(
    app: &AppState,
    f: &Frame,
    reader: &KeyRecord,
    events: &[CustodyEvent],
    told: Option<LeafIndex>,
) -> Result<Vec<Vec<Event>>, Problem> {
    let keys = events.iter().filter_map(actor_of).collect();
    let names = match app.service.identity.names_of(reader, keys).await {
        Err(ServiceError::Forbidden(_)) => Default::default(),
        names => names?,
    };
    let named = |event: &CustodyEvent| Event {
        name: actor_of(event).and_then(|key| names.get(&key).cloned()),
        ..event_of(f, event, told)
    };
    Ok(events
        .chunk_by(is_same_step)
        .rev()
        .map(|step| step.iter().rev().map(named).collect())
        .collect())
}

fn actor_of(event: &CustodyEvent) -> Option<Thumbprint> {
    let party =
        event.record.received_by.as_ref().filter(|_| event.kind == Some(StatementKind::Access));
    Thumbprint::from_base64url(&party.unwrap_or(&event.record.signed_by).key)
}

fn is_same_step(earlier: &CustodyEvent, later: &CustodyEvent) -> bool {
    use StatementKind::{Effort, Manifest, NdaCheck, OwnWork, RedactionCheck, TaskAuthority};
    let attests = |event: &CustodyEvent| {
        matches!(
            event.kind,
            Some(Manifest | OwnWork | NdaCheck | RedactionCheck | TaskAuthority | Effort)
        )
    };
    let time = |event: &CustodyEvent| event.record.logged_at.unix_seconds();
    attests(earlier) && attests(later) && time(earlier).abs_diff(time(later)) <= TOGETHER_S
}

/// Lines of statements that the page has already, or that tell people nothing.
const NOT_TOLD: [&str; 6] = ["Statement", "Submission", "Action", "Accessed at", "Salt", "Schema"];

/// One event of the timeline.
pub(super) struct Event {
    pub index: u64,
    pub kind: String,
    /// Who acted, as a class of the style sheet.
    pub actor: &'static str,
    pub at: Time,
    /// What it came to, in the reader's language.
    pub outcome: Option<String>,
    /// The recorded note, in English, where there is no outcome.
    pub note: Option<Marked>,
    pub payload: &'static str,
    /// What it says, where that is for the reader.
    pub lines: Vec<(&'static str, String)>,
    /// Whether that is shown without asking: it is the review that sent the work back.
    pub is_told: bool,
    /// Whether somebody only looked: most events of a long record, which take one line.
    pub is_look: bool,
    /// Who acted, if the reader may know.
    pub name: Option<String>,
    /// Whether it is a routine record of the service, and not a step that someone took.
    pub is_minor: bool,
}

fn event_of(f: &Frame, full: &CustodyEvent, told: Option<LeafIndex>) -> Event {
    let event = &full.record;
    let kind = StatementKind::parse(&event.event);
    let actor = match kind.map(StatementKind::speaker) {
        None => "unreadable",
        Some(Speaker::Contractor) => "contractor",
        Some(Speaker::Reviewer) if is_waiver(event) => "legal",
        Some(Speaker::Reviewer) => "reviewer",
        Some(Speaker::Officer | Speaker::Legal | Speaker::Custodian) => "legal",
        Some(Speaker::Consumer) => "consumer",
        Some(Speaker::Service) => "service",
    };
    // The service records a later match of a hold by search as its own access.
    let is_match = event.received_by.as_ref().is_some_and(|by| by.key == event.signed_by.key);
    let note = event.note.as_deref().filter(|_| !is_match);
    let outcome = kind.zip(note).and_then(|(kind, note)| outcome(f.language(), kind, note));
    let outcome = match (outcome, kind, event.purpose.as_deref()) {
        // There is one decision for each purpose.
        (Some(outcome), Some(StatementKind::Clearance), Some(purpose)) => {
            Some(format!("{} – {outcome}", f.word("decided", purpose)))
        }
        (outcome, ..) => outcome,
    };
    Event {
        index: event.index,
        kind: match (kind, event.payload) {
            _ if is_waiver(event) => f.say("waiver-title"),
            _ if is_match => f.say("event-hold-matched"),
            (Some(kind), _) => f.word("kind", kind),
            (None, PayloadState::Withheld) => f.say("kind-sealed"),
            (None, PayloadState::Erased) => f.say("timeline-erased"),
            (None, _) => f.say("kind-unreadable"),
        },
        actor,
        at: f.time(event.logged_at.unix_seconds()),
        note: note
            .filter(|_| outcome.is_none())
            .map(|note| Marked::new(&names::note(&event.event, note))),
        outcome,
        payload: match event.payload {
            PayloadState::Readable => "readable",
            PayloadState::Withheld => "withheld",
            PayloadState::Erased => "erased",
        },
        lines: full
            .summary
            .iter()
            .flatten()
            .filter(|(label, _)| !NOT_TOLD.contains(label))
            .cloned()
            .collect(),
        is_look: kind == Some(StatementKind::Access) && full.summary.is_some(),
        name: None,
        is_minor: matches!(
            kind,
            None | Some(StatementKind::Access | StatementKind::Scan | StatementKind::Clearance)
        ),
        is_told: told == Some(full.index),
    }
}

/// Translates the note of an event. Audit packs record notes verbatim, so their form is fixed.
fn outcome(language: Language, kind: StatementKind, note: &str) -> Option<String> {
    use StatementKind as Kind;
    let (head, rest) = note.split_once(": ").unwrap_or((note, ""));
    let last = note.rsplit(": ").next()?;
    let reasons = || {
        let reason =
            |word: &str| language.find("uncleared", word).or_else(|| language.find("flag", word));
        Some(rest.split(", ").map(reason).collect::<Option<Vec<_>>>()?.join(" "))
    };
    match kind {
        Kind::Manifest => language.find("side", head),
        Kind::RedactionCheck | Kind::Scan => {
            let risk = language.say_with("event-risk", "risk", language.find("risk", last)?);
            let originals = match note.split_once("; ") {
                Some(("originals uploaded", _)) => "event-originals-uploaded",
                Some(("originals not uploaded", _)) => "event-originals-not-uploaded",
                _ => return Some(risk),
            };
            Some(format!("{}; {risk}", language.say(originals)))
        }
        Kind::Withdrawal => language.find("reason", last),
        Kind::Review if head == "waived" => reasons(),
        Kind::Review => language.find("verdict", note),
        Kind::Clearance if head == "not cleared" => {
            Some(format!("{} {}", language.say("flags-refused"), reasons()?))
        }
        Kind::Clearance | Kind::Status => language.find("work", note),
        Kind::Access => language.find("act", head),
        Kind::CaseStep | Kind::CaseMoved => language.find("case", head.split_once(" to ")?.1),
        Kind::CounterNotice => Some(language.say("event-countered")),
        Kind::ErasureOrdered => Some(match rest.strip_suffix(" files") {
            Some(count) => language.say_with("files", "count", count),
            None => language.say("event-erase-all"),
        }),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recorded_notes_are_translated_or_left_as_they_are() {
        use StatementKind as Kind;
        let english = |kind, note: &str| outcome(Language::English, kind, note);
        let refused = english(Kind::Clearance, "not cleared: risk, duplicate").unwrap();
        assert!(refused.starts_with("Not cleared: The scan found sensitive"), "{refused}");
        assert!(refused.ends_with("submitted the same deliverable."), "{refused}");
        assert_eq!(english(Kind::Status, "uncleared").unwrap(), "Not cleared");
        let check = english(Kind::RedactionCheck, "originals not uploaded; residual risk: low");
        assert!(check.unwrap().starts_with("original files not uploaded; residual risk: "));
        let step = "reviewing to partly-upheld: erasure-due";
        assert_eq!(english(Kind::CaseStep, step).unwrap(), "Partly upheld");
        assert_eq!(
            outcome(Language::German, Kind::Review, "sent-back").unwrap(),
            "Zurückgeschickt"
        );
        assert_eq!(english(Kind::Clearance, "not cleared: unknown-word"), None);
        assert_eq!(english(Kind::ErasureOrdered, "to be erased: 1 files").unwrap(), "1 file");
        let all = english(Kind::ErasureOrdered, "to be erased: everything");
        assert_eq!(all.unwrap(), "Entire submission");
    }

    #[test]
    fn documents_name_what_the_pages_name() {
        for state in attestry_policy::takedown::State::ALL {
            let name = Language::English.find("case", state.as_str()).unwrap();
            assert_eq!(names::case(state.as_str()), name.to_lowercase());
        }
        for missing in attestry_policy::clearance::Missing::ALL {
            let note = names::note("clearance", &format!("not cleared: {}", missing.as_str()));
            assert!(!note.contains("requirement ID"), "{note}");
        }
    }
}
