//! The first page: who attested what and when, how they were identified, who reviewed it, who received it, and its status.

use attestry_proof::payload::flags::Flag;
use attestry_proof::{
    custody::{CustodyEvent, PayloadState},
    manifest::Role,
    payload::{Payload, StatementKind, nda_check::Party, review::ReviewVerdict},
};

use super::{
    facts::{sentence, signed, utc, when, who},
    identification::identification,
    matters,
};
use crate::{
    Dossier,
    pdf::{Cell, Column, Document, Table},
    people::{People, Released, attestations, readable, signature},
    timeline::event_note,
};

/// Most items in one row of the page.
const ITEMS_MAX: usize = 6;
const WITHHELD: &str = "Withheld from this reader";

/// One submission in a table of many.
pub(crate) struct Row {
    /// Empty if it has none, or if this reader may not see it.
    pub title: String,
    pub attested_by: String,
    pub attested_at: String,
    /// The last review, or why there is none.
    pub review: String,
    pub received_by: String,
    pub status: String,
    /// Which versions each release delivered; empty unless its files were amended.
    pub delivered: String,
}

/// The first page in one row.
pub(crate) fn row(dossier: &Dossier, people: &People) -> Row {
    let signature = signature(dossier);
    let mut keys: Vec<&String> = Vec::new();
    for (key, _) in people.releases.iter().flatten().flat_map(|release| &release.downloads) {
        if !keys.contains(&key) {
            keys.push(key);
        }
    }
    let received_by = match &people.releases {
        None => WITHHELD.to_owned(),
        Some(_) if keys.is_empty() => "No one".to_owned(),
        Some(_) => keys.iter().map(|key| who(people, key)).collect::<Vec<_>>().join("; "),
    };
    let releases = people.releases.iter().flatten();
    let delivered =
        releases.filter_map(|it| Some(format!("{}: {}", it.version, delivered(dossier, it)?)));
    Row {
        title: title(dossier).unwrap_or_default().to_owned(),
        attested_by: signature.map(|it| who(people, &it.signed_by.key)).unwrap_or_default(),
        attested_at: signature.map(|it| utc(it.logged_at)).unwrap_or_default(),
        review: reviews(dossier, people, false).swap_remove(0),
        received_by,
        status: status(dossier).0,
        delivered: delivered.collect::<Vec<_>>().join("; "),
    }
}

pub(super) fn title(dossier: &Dossier) -> Option<&str> {
    dossier.evidence.payloads.values().rev().find_map(Payload::title)
}

pub(super) fn overview(document: &mut Document, dossier: &Dossier, people: &People) {
    let attested = attestations(dossier);
    let signature = signature(dossier);
    let absent = match signature.map(|event| event.payload) {
        Some(PayloadState::Erased) => "Erased",
        _ if dossier.index.reader.is_shown_all() => "Not attested",
        Some(PayloadState::Withheld) => WITHHELD,
        _ => "None visible to this reader",
    };
    let mut rows: Vec<(&str, Vec<String>)> = Vec::new();
    if crate::people::is_lost(dossier) {
        let loss = "A restore from a backup lost this submission after it was released. Its earlier attestations, files, \
                    reviews and cases are not in this pack.";
        rows.push(("Lost", vec![loss.to_owned()]));
    }
    if let Some(event) = signature {
        rows.push(("Attested by", vec![signed(people, event)]));
        rows.push(("Identified by", identification(dossier, people)));
    }
    let payloads = || attested.iter().map(|(_, payload)| *payload);
    for (label, role) in [("Task request", Role::Request), ("Deliverable", Role::Deliverable)] {
        let current = dossier.versions().filter(|it| it.superseded.is_none());
        let files =
            current.filter(|it| it.manifest.role() == role).flat_map(|it| it.manifest.files());
        let mut paths: Vec<String> = files.map(|file| file.path.clone()).collect();
        paths.sort_by_key(|path| path.split('/').any(|name| name.starts_with('.')));
        rows.push((label, paths));
    }
    if dossier.omits_versions() {
        rows.push(("Earlier versions", vec![crate::VERSIONS_OMITTED.to_owned()]));
    }
    rows.push(("Work done for", payloads().flat_map(parties).collect()));
    if !people.end_clients.is_empty() {
        let lines = people
            .end_clients
            .iter()
            .map(|(index, answer)| format!("{} (entry {index})", answer.describe()));
        rows.push(("End client, as recorded by the service", lines.collect()));
    }
    rows.push(("Consent", payloads().filter_map(consent).collect()));
    let mut flags: Vec<_> = payloads().flat_map(Payload::flags).collect();
    flags.sort_unstable();
    flags.dedup();
    let mut disclosed: Vec<String> = flags.iter().map(|flag| sentence(flag.meaning())).collect();
    if disclosed.is_empty() && payloads().any(|it| it.kind() == StatementKind::NdaCheck) {
        disclosed.push("None".to_owned());
    }
    rows.push(("Adverse answers", disclosed));
    let withdrawals = readable(dossier).filter(|(_, it)| it.kind() == StatementKind::Withdrawal);
    rows.extend(withdrawals.map(|(event, _)| {
        let purposes = event.purpose.as_deref().unwrap_or_default();
        let line = format!("Consent for {purposes} withdrawn by {}", signed(people, event));
        ("Withdrawal", vec![line])
    }));
    rows.push(("Review", reviews(dossier, people, true)));
    if !people.recorded_decisions.is_empty() {
        let lines = people.recorded_decisions.iter().rev().filter_map(recorded_decision);
        rows.push(("Decisions in records/, not in the timeline", lines.collect()));
    }
    if !people.second_readings.is_empty() {
        let lines = people.second_readings.iter().map(|(index, reading)| {
            format!("Text of anonymized copies given to {} (model {}), with the contractor's consent (entry {index})", reading.provider, reading.model)
        });
        rows.push(("Second reader, not in the timeline", lines.collect()));
    }
    if !people.approvals.is_empty() {
        let lines = people.approvals.iter().map(|(index, it)| {
            format!(
                "Approved by {} with {} recognized and {} unread files, for the redaction check in entry {} (entry {index})",
                who(people, &it.approved_by.to_string()), it.recognized_files, it.unread_files, it.redaction_check
            )
        });
        let limit =
            "An approval lapses with an amendment, and if its officer's key is revoked".to_owned();
        rows.push(("Approvals, not in the timeline", lines.chain([limit]).collect()));
    }
    if !people.appointments.is_empty() {
        let line = |(key, how): &(String, crate::people::Appointment)| {
            format!("{}: {}", sentence(&who(people, key)).trim_end_matches('.'), how.sentence())
        };
        rows.push(("Staff who signed", people.appointments.iter().map(line).collect()));
    }
    rows.push(("Received by", recipients(dossier, people)));
    if !people.graders.is_empty() {
        let lines = people.graders.iter().map(|(name, index)| format!("{name} (entry {index})"));
        rows.push(("Graders that recipients named", lines.collect()));
    }
    let rows = rows.into_iter().map(|(label, items)| (label, cell(&items, absent)));
    pairs(document, "Who attested, reviewed and received the submission", rows);
}

fn recorded_decision((index, payload): &(u64, Payload)) -> Option<String> {
    let Payload::Clearance(said) = payload else { return None };
    let flags = said.flags().into_iter().flat_map(|flags| flags.open());
    let reasons = flags.filter_map(|name| Some(Flag::parse(name.as_str())?.meaning()));
    let (decision, reasons) = (said.body(), Vec::from_iter(reasons).join("; "));
    let outcome = if decision.granted { "Cleared" } else { "Not cleared" };
    let because = if reasons.is_empty() { String::new() } else { format!(": {reasons}") };
    Some(format!(
        "{outcome} for {} on {} (entry {index}){because}",
        decision.purpose,
        utc(decision.decided_at)
    ))
}

/// The status, legal holds, cases and erasures at the pack's position.
pub(super) fn standing(document: &mut Document, dossier: &Dossier) {
    document.section(&format!("Status as of {}", utc(dossier.as_of)));
    let (status, event) = status(dossier);
    let since = event.map(|event| format!("since {}", when(event)));
    let none = match dossier.index.reader.is_shown_all() {
        true => "None",
        false => "None visible to this reader",
    };
    let mut rows = vec![
        ("Status", since.into_iter().fold(Cell::strong(status), Cell::and_faint)),
        ("Active legal holds", cell(&matters::active_holds(dossier), none)),
        ("Cases", cell(&matters::case_states(dossier), none)),
    ];
    let erasures = matters::erasures(dossier);
    rows.extend((!erasures.is_empty()).then(|| ("Erasure", cell(&erasures, none))));
    pairs(document, "Status, legal holds, cases and erasures", rows);
}

/// A table of labels and values.
pub(super) fn pairs<'a>(
    document: &mut Document,
    summary: &str,
    rows: impl IntoIterator<Item = (&'a str, Cell)>,
) {
    let rows = rows.into_iter().map(|(label, value)| [Cell::strong(label), value]);
    let columns = [22.0, 78.0].map(|share| Column { name: "", share });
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

/// The last public status, and the event since which it has applied. A legal hold can publish the same one again.
fn status(dossier: &Dossier) -> (String, Option<&CustodyEvent>) {
    let events = dossier.custody.events.iter().rev();
    let mut statuses = events.filter(|it| it.event == StatementKind::Status.as_str());
    let Some(last) = statuses.next() else {
        return ("No status has been published yet".to_owned(), None);
    };
    let same =
        statuses.take_while(|it| it.purpose == last.purpose && event_note(it) == event_note(last));
    let event = same.last().unwrap_or(last);
    let purposes = event.purpose.as_ref().map(|it| format!(" for {it}")).unwrap_or_default();
    (sentence(&(event_note(event).unwrap_or_default() + &purposes)), Some(event))
}

/// Reviews and waivers, newest first, or why there is none. Never empty.
fn reviews(dossier: &Dossier, people: &People, with_waivers: bool) -> Vec<String> {
    let attested = attestations(dossier).last().map(|(event, _)| *event);
    let (mut lines, mut is_unreviewed) = (Vec::new(), false);
    for (event, payload) in readable(dossier) {
        let act = match payload {
            Payload::Review(_) if payload.waiver().is_some() && !with_waivers => continue,
            Payload::Review(_) if payload.waiver().is_some() => "Flags waived",
            Payload::Review(it) if it.body().verdict == ReviewVerdict::Accepted => "Accepted",
            Payload::Review(_) => "Sent back",
            _ => continue,
        };
        let is_outdated = attested.is_some_and(|attested| event.index < attested.index);
        let version = if is_outdated { "Earlier version: " } else { "" };
        lines.insert(0, format!("{version}{act} by {}", signed(people, event)));
        if payload.waiver().is_none() {
            is_unreviewed = is_outdated;
        }
    }
    if let Some(amended) = attested.filter(|_| is_unreviewed) {
        lines.insert(0, format!("Not reviewed since it was amended on {}", when(amended)));
    }
    if lines.is_empty() {
        let is_erased = dossier.custody.events.iter().any(|it| it.payload == PayloadState::Erased);
        let why = match crate::shows(dossier.index.reader, StatementKind::Review) {
            false => WITHHELD,
            true if is_erased => "No readable review",
            true => "Not reviewed",
        };
        lines.push(why.to_owned());
    }
    lines
}

fn parties(payload: &Payload) -> Vec<String> {
    let Payload::NdaCheck(said) = payload else { return Vec::new() };
    let party = |party: &Party| match party {
        Party::Employer(name) => format!("{name} (employer)"),
        Party::Client(name) => format!("{name} (client)"),
        Party::SelfEmployed => "No employer or client".to_owned(),
    };
    said.body().done_for.iter().map(party).collect()
}

fn consent(payload: &Payload) -> Option<String> {
    let Payload::OwnWork(said) = payload else { return None };
    let granted: Vec<&str> = said.body().consent.granted().map(|it| it.as_str()).collect();
    Some(match granted.as_slice() {
        [] => "Not given for any purpose".to_owned(),
        purposes => format!("Given for {}", purposes.join(", ")),
    })
}

/// The versions that a release delivered, if the submission has more than one of a side.
fn delivered(dossier: &Dossier, release: &Released) -> Option<String> {
    dossier.versions().find(|it| it.superseded.is_some())?;
    let name = |commitment| {
        let version = dossier.versions().find(|it| it.manifest.commitment() == commitment)?;
        let side =
            if version.manifest.role() == Role::Request { "task request" } else { "deliverable" };
        Some(format!("{side} version {}", version.number))
    };
    let [request, deliverable] = release.delivered?.map(name);
    Some(format!("{} and {}", request?, deliverable?))
}

fn recipients(dossier: &Dossier, people: &People) -> Vec<String> {
    let Some(releases) = &people.releases else { return vec![WITHHELD.to_owned()] };
    if releases.is_empty() {
        return vec!["No one: it is in no release".to_owned()];
    }
    let mut lines = Vec::new();
    for release in releases {
        let what = delivered(dossier, release).unwrap_or_else(|| "it".to_owned());
        let name =
            format!("release {} for {}, which lists {what}", release.version, release.purpose);
        if release.downloads.is_empty() {
            lines.push(format!("No one has downloaded {name}"));
        }
        for (key, at) in &release.downloads {
            lines.push(format!("{} downloaded {name}, on {}", who(people, key), utc(at)));
        }
    }
    lines
}
