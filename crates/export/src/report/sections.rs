//! The report's appendix: timestamps, files, keys and hashes.

use attestry_proof::{
    custody::PayloadState,
    manifest::Role,
    pack::{self, KeyChange},
};

use super::facts::{Facts, bytes, missing, utc};
use crate::{
    Dossier, TimeStamp,
    names::term,
    pdf::{Cell, Column, Document, Table},
    timeline::{event_name, role_name},
    verifier::kind_name,
};

const fn column(name: &'static str, share: f32) -> Column {
    Column { name, share }
}

/// What the report is of.
pub fn record(document: &mut Document, dossier: &Dossier, facts: &Facts) {
    document.section("Appendix B: the record and its hashes");
    let index = &dossier.index;
    let count = |state| dossier.custody.events.iter().filter(|it| it.payload == state).count();
    let (withheld, erased) = (count(PayloadState::Withheld), count(PayloadState::Erased));
    let events = format!(
        "{} ({} readable, {withheld} withheld, {erased} erased)",
        dossier.custody.events.len(),
        count(PayloadState::Readable),
    );
    let omitted = match (index.reader.is_shown_all(), dossier.omits_versions()) {
        (true, false) => "nothing",
        (true, true) => "no statement",
        (false, _) => "restricted content",
    };
    let made_for = format!("{}: {omitted} was withheld", term("reader", index.reader.as_str()));
    let gaps = dossier.custody.gaps();
    let links = match gaps.as_slice() {
        [] => "Unbroken: each event references the previous one on its subject.".to_owned(),
        gaps => format!("Gaps before entries {gaps:?}."),
    };
    let first = dossier.custody.events.iter().find(|event| event.subject == facts.own);
    let first = first.filter(|_| !crate::people::is_lost(dossier));
    let custodian = first.map(|event| event.signed_by.key.clone()).unwrap_or_default();
    let row = |name: &str, value: Cell| [Cell::strong(name), value];
    let mut rows = vec![
        row("Submission", Cell::text(index.subject.to_string())),
        row("Attested by key", Cell::digest(custodian)),
        row("Log", Cell::text(index.origin.clone())),
        row("Checkpoint", Cell::text(format!("the first {} entries of the log", index.size))),
        row("Root hash", Cell::digest(index.root.to_string())),
        row("First statement", Cell::text(format!("in the first {} entries", index.first_size))),
        row(
            "Last entry logged",
            Cell::text(format!("{}, by the service's clock", utc(dossier.as_of))),
        ),
        row("Events", Cell::text(events)),
        row("Chain", Cell::text(links)),
        row("Exported for", Cell::text(made_for)),
    ];
    let successions = dossier.evidence.payloads.values().filter_map(|it| it.succession());
    rows.extend(successions.map(|it| row("Succession", Cell::text(it.to_string()))));
    let columns = [column("", 22.0), column("", 78.0)];
    document.table(Table { summary: "Summary of the record", columns, rows });
}

/// By when the events existed, in the word of others than the service.
pub fn existence(document: &mut Document, dossier: &Dossier) {
    document.section("Trusted timestamps");
    if dossier.timestamps.is_empty() {
        return document.paragraph(
            "No trusted timestamp covers these events at this checkpoint. Times in this report \
             are asserted by the service and the signers.",
        );
    }
    let rows = dossier.timestamps.iter().map(|TimeStamp { bound, .. }| {
        let last = bound.size.saturating_sub(1);
        let (by, authority) = (utc(bound.existed_by), bound.authority.clone());
        [Cell::text(format!("up to {last}")), Cell::strong(by), Cell::text(authority)]
    });
    let columns = [column("Entries", 16.0), column("Existed by", 30.0), column("Authority", 54.0)];
    let rows = rows.collect();
    document.table(Table { summary: "Trusted timestamps and their authorities", columns, rows });
    document.note(
        "The timestamp tokens (RFC 3161) are in the timestamps directory of the pack. Validate \
         them against certificates that you trust. All other times in this report are asserted by \
         the service and the signers.",
    );
}

/// The files, side by side.
pub fn files(document: &mut Document, dossier: &Dossier) {
    document.section("Files");
    if dossier.openings.is_empty() {
        return document.paragraph(
            "This pack contains no manifest: none has been submitted, it was erased, or it is \
             withheld from this reader. Any manifest statements still commit to the files.",
        );
    }
    let rows = dossier.versions().map(|version| {
        let manifest = version.manifest;
        let files = Cell::text(manifest.count().to_string());
        let side = if manifest.role() == Role::Request { "Task request" } else { "Deliverable" };
        let which = match (version.number, version.superseded) {
            (1, None) => String::new(),
            (number, None) => format!("version {number}, current"),
            (number, Some(at)) => format!("version {number}, replaced at entry {at}"),
        };
        [
            Cell::strong(side).and_faint(which),
            files.and_faint(bytes(manifest.total_size())),
            Cell::digest(manifest.commitment().to_string()),
        ]
    });
    let columns = [column("Set", 16.0), column("Files", 20.0), column("Commitment", 64.0)];
    let rows = rows.collect();
    document.table(Table { summary: "The task request and the deliverable", columns, rows });
    let where_to = match (dossier.index.natives, dossier.index.erased_files.len()) {
        (true, 0) => "The native files are in the files/ directory of the pack.".to_owned(),
        (true, erased) => format!(
            "The native files are in the files/ directory of the pack, except those that were \
             erased ({erased})."
        ),
        (false, _) => "The native files are not in the pack.".to_owned(),
    };
    document.note(&format!(
        "{where_to} Each file and its SHA-256 hash are listed in openings/, loadfile.dat and \
         certificate.pdf."
    ));
}

/// What cannot be read, and why.
pub fn left_out(document: &mut Document, dossier: &Dossier) {
    document.section("Withheld or erased");
    let events = dossier.custody.events.iter();
    let rows: Vec<[Cell; 3]> = events
        .filter_map(|event| {
            let why = missing(event.payload)?;
            let digest = Cell::digest(event.payload_sha256.to_string());
            Some([Cell::text(event.index.to_string()), Cell::text(why), digest])
        })
        .collect();
    if rows.is_empty() {
        return document
            .paragraph("None: the payload of every event is in the pack and is readable.");
    }
    document.paragraph(
        "The existence, signers, times and order of these statements are proven like all others, \
         but their contents are not in the pack. A payload obtained elsewhere can be \
         authenticated by its hash.",
    );
    let columns = [column("Entry", 12.0), column("Payload", 26.0), column("SHA-256", 62.0)];
    document.table(Table { summary: "Payloads that are not in the pack", columns, rows });
}

/// The keys, and how they came and went.
pub fn keys(document: &mut Document, dossier: &Dossier, facts: &Facts) {
    document.section("Key history");
    document.paragraph(
        "A statement is valid if its key was active at its position in the log. The log does not \
         record who holds a key: names come from the service's records of invitations and \
         sign-ins. The service does not check identity documents.",
    );
    let rows = facts.keys.changes.iter().map(key_row).collect();
    let columns = [column("Entry", 10.0), column("Change", 24.0), column("Keys", 66.0)];
    document.table(Table { summary: "Key enrollments, rotations and revocations", columns, rows });
    let mut bundles: Vec<&str> =
        dossier.policies.keys().filter_map(|path| Some(path.split_once('/')?.0)).collect();
    bundles.dedup();
    if bundles.is_empty() {
        return;
    }
    document.subsection("Policies and clause texts in force");
    let rows = bundles.iter().map(|bundle| {
        let files = dossier.policies.keys().filter(|path| path.starts_with(*bundle)).count();
        [Cell::digest(*bundle), Cell::text(format!("{files} files"))]
    });
    let columns = [column("Bundle (SHA-256)", 80.0), column("In policies/", 20.0)];
    let rows = rows.collect();
    document.table(Table { summary: "Bundles of policy files in the pack", columns, rows });
}

fn key_row(change: &KeyChange) -> [Cell; 3] {
    let roles: Vec<String> =
        change.roles.iter().map(|role| role_name(&role.to_string()).to_owned()).collect();
    let mut facts: Vec<String> = Vec::new();
    facts.extend(change.program.as_ref().map(|program| format!("program {program}")));
    facts.extend(Some(roles.join(", ")).filter(|roles| !roles.is_empty()));
    facts.extend(Some(term("reason", &change.reason)).filter(|reason| !reason.is_empty()));
    let mut keys = Cell::default();
    let named = [("key", &change.key), ("retired", &change.ended), ("replaces", &change.replaces)];
    for (what, key) in named {
        if let Some(key) = key {
            keys = keys.and_digest(what, key.to_string());
        }
    }
    let event = Cell::strong(kind_name(&change.event).to_owned()).and_faint(facts.join("\n"));
    [Cell::text(change.index.to_string()), event, keys]
}

/// The digests that are shortened elsewhere, written out.
pub fn digests(document: &mut Document, dossier: &Dossier) {
    document.section("Event hashes");
    document.note(
        "Statement: the leaf hash in the log. Previous: the leaf hash of the previous event on \
         the same subject. All hashes are SHA-256; key IDs are thumbprints (RFC 9679).",
    );
    let rows = dossier.custody.events.iter().map(|event| {
        let mut cell = Cell::default().and_digest("statement", event.leaf.to_string());
        if let Some(previous) = event.previous {
            cell = cell.and_digest("previous", previous.to_string());
        }
        cell = cell.and_digest("payload", event.payload_sha256.to_string());
        if let Some(rules) = event.configuration {
            cell = cell.and_digest("policy", rules.to_string());
        }
        for content in event.before.iter().chain(&event.after) {
            cell = cell.and_digest(&content.what, content.sha256.to_string());
        }
        for by in event.disposal.iter().flat_map(|disposal| &disposal.authorised_by) {
            cell = cell.and_digest("authorized by", by.to_string());
        }
        cell = cell.and_digest("signed by", event.signed_by.key.clone());
        if let Some(received) = &event.received_by {
            cell = cell.and_digest("received by", received.key.clone());
        }
        let mut event_cell = Cell::strong(event_name(event).to_owned())
            .and_faint(event.event.clone())
            .and_faint(format!("by the signer's clock:\n{}", utc(event.signed_at)));
        if let Some(tool) = &event.tool {
            event_cell = event_cell.and_faint(tool.clone());
        }
        [Cell::text(event.index.to_string()), event_cell, cell]
    });
    let columns = [column("Entry", 9.0), column("Event", 23.0), column("Hashes and keys", 68.0)];
    let rows = rows.collect();
    document.table(Table { summary: "Hashes and keys of every event", columns, rows });
}

/// How to check the pack.
pub fn verify(document: &mut Document) {
    document.section("How to verify");
    document.steps(&[
        "Obtain the verifier and the trust file from a source other than this pack, and compare \
         their hashes with the published ones.",
        "On your own computer, online or offline, run: attestry verify pack.zip --trust FILE. \
         Alternatively, open verify.html in a browser and drop the pack onto it.",
        "The result *verified* means that every statement is signed by the key that it names, \
         that the key was active at that position, and that the statement is in the log whose \
         checkpoint your trust file accepts. It does not mean that a statement is true.",
        "Compare the root hash in the footer of this page with the checkpoint in the pack, and \
         with checkpoints held by third parties.",
        "To check that no statement was omitted, ask for an export of the log's entries, which \
         has no names or content, and add it to the command: --status FILE. The result then says \
         how far the pack is complete. Request a newer pack to see later events.",
    ]);
    document.note(&format!(
        "In this report, ‹ › encloses the Unicode code point of an invisible or text-direction \
         character, and □ replaces a character that the fonts lack. Hashes ending in … appear in \
         full under Event hashes. Times are UTC. {} and {} contain the same data in \
         machine-readable form.",
        pack::CUSTODY_JSON,
        pack::CUSTODY_CSV,
    ));
}
