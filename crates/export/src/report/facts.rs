//! What the sections ask of a dossier more than once.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{
    cose::Subject,
    custody::{CustodyEvent, PayloadState},
    pack::KeyHistory,
    payload::{StatementKind, key_event::MemberRole, kind::Speaker},
};

use crate::{
    Dossier,
    people::{Holder, People},
};

/// Letters of a digest or key where it is not written out.
const SHORT: usize = 10;

/// What is known of a dossier.
pub struct Facts {
    /// The subject of the submission's own statements.
    pub own: String,
    /// How keys came and went.
    pub keys: KeyHistory,
    /// Who uses each key.
    speakers: BTreeMap<String, Speaker>,
}

/// How a payload is missing, in words.
pub const fn missing(state: PayloadState) -> Option<&'static str> {
    match state {
        PayloadState::Readable => None,
        PayloadState::Withheld => Some("withheld from this reader"),
        PayloadState::Erased => Some("erased: no longer readable"),
    }
}

/// A digest or key that is written out elsewhere.
pub fn short(digest: &str) -> String {
    let start: String = digest.chars().take(SHORT).collect();
    if start.len() == digest.len() { start } else { format!("{start}…") }
}

/// A time with a space in it, so that it breaks well.
pub fn utc(time: impl ToString) -> String {
    time.to_string().replace('T', " ").replace('Z', " UTC")
}

/// When an event was logged, and where.
pub fn when(event: &CustodyEvent) -> String {
    format!("{} (entry {})", utc(event.logged_at), event.index)
}

/// The name of a key's holder, or else the key.
pub fn who(people: &People, key: &str) -> String {
    let why = match people.holders.get(key) {
        Some(Holder::Named { name, .. }) => return name.clone(),
        Some(Holder::Erased) => " (name erased)",
        Some(Holder::Unidentified) => " (no name on record)",
        None => "",
    };
    format!("the holder of key {}{why}", short(key))
}

/// Who signed an event, and when.
pub fn signed(people: &People, event: &CustodyEvent) -> String {
    format!("{}, on {}", who(people, &event.signed_by.key), when(event))
}

/// A text that begins with a capital letter.
pub fn sentence(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

/// A number of bytes, in a unit that can be read.
pub fn bytes(count: u64) -> String {
    let units = [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")];
    match units.into_iter().find(|(unit, _)| count >= *unit) {
        Some((unit, name)) => {
            let tenths = u128::from(count) * 10 / u128::from(unit);
            format!("{}.{} {name}", tenths / 10, tenths % 10)
        }
        None => format!("{count} bytes"),
    }
}

impl Facts {
    /// Looks through a dossier.
    pub fn of(dossier: &Dossier) -> Self {
        let keys = dossier.evidence.key_history();
        let mut speakers = BTreeMap::new();
        for change in &keys.changes {
            if let Some(key) = &change.key {
                speakers.insert(key.to_string(), holder(&change.roles));
            }
        }
        Self { own: Subject::Submission(dossier.index.subject.0).uri(), keys, speakers }
    }

    /// Who speaks in an event: by its kind, else by what its key may do.
    pub fn speaker(&self, event: &CustodyEvent) -> Speaker {
        let mut kinds = StatementKind::ALL.iter().copied();
        let kind = kinds.find(|kind| kind.as_str() == event.event);
        let by_key = || self.speakers.get(&event.signed_by.key).copied();
        let speaker = kind.map(StatementKind::speaker).or_else(by_key);
        match speaker.unwrap_or(Speaker::Service) {
            Speaker::Officer => Speaker::Legal,
            Speaker::Reviewer if crate::timeline::is_waiver(event) => Speaker::Legal,
            // In whatever role they have.
            Speaker::Custodian => by_key().unwrap_or(Speaker::Legal),
            other => other,
        }
    }

    /// Who speaks at all, each once.
    pub fn speakers(&self, dossier: &Dossier) -> Vec<Speaker> {
        let all = [
            Speaker::Contractor,
            Speaker::Reviewer,
            Speaker::Legal,
            Speaker::Consumer,
            Speaker::Service,
        ];
        let found: BTreeSet<&str> =
            dossier.custody.events.iter().map(|event| self.speaker(event).as_str()).collect();
        all.into_iter().filter(|speaker| found.contains(speaker.as_str())).collect()
    }
}

fn holder(roles: &[MemberRole]) -> Speaker {
    let has = |role| roles.contains(&role);
    match roles {
        [] => Speaker::Service,
        _ if has(MemberRole::Contractor) => Speaker::Contractor,
        _ if has(MemberRole::Reviewer) => Speaker::Reviewer,
        _ if has(MemberRole::Legal) => Speaker::Legal,
        _ if has(MemberRole::Consumer) => Speaker::Consumer,
        _ => Speaker::Legal,
    }
}
