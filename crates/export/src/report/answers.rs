//! Each answer and each clause, as the contractor signed it.

use attestry_proof::{
    hash::Hash,
    payload::{
        envelope::{Answer, ClauseAnswer, Envelope},
        summary::Lines,
    },
};

use super::{facts::utc, overview::attestations};
use crate::{
    Dossier,
    pdf::{Cell, Column, Document, Table},
    verifier::kind_name,
};

/// Lines of a summary that hold hashes or repeat other parts of the report.
const TECHNICAL: [&str; 15] = [
    "Statement",
    "Submission",
    "Salt",
    "Schema",
    "Manifest",
    "Commitment",
    "Supersedes",
    "Clause",
    "Clauses shown",
    "Scan report SHA-256",
    "Scan rules SHA-256",
    "Files after redaction",
    "Hidden channel",
    "Stated at",
    "Side of the submission",
];

pub(super) fn answers(document: &mut Document, dossier: &Dossier) {
    let attested = attestations(dossier);
    if attested.is_empty() {
        return;
    }
    document.section("What the contractor attested");
    document.note(
        "The newest attestation of each kind. Earlier ones are in the timeline, and the signed text \
         of all of them is in the payloads directory.",
    );
    let summaries: Vec<Lines> = attested.iter().map(|(_, payload)| payload.summary()).collect();
    let mut common = summaries.first().cloned().unwrap_or_default();
    common.retain(|line| summaries.iter().all(|lines| lines.contains(line)));
    for ((event, payload), mut lines) in attested.iter().zip(summaries) {
        lines.retain(|line| !common.contains(line));
        let value =
            |label| lines.iter().filter(move |line| line.0 == label).map(|line| plain(&line.1));
        let side: String =
            value("Side of the submission").map(|side| format!(" of the {side}")).collect();
        let hidden = value("Hidden channel").collect::<Vec<_>>().join("; ");
        let (name, at) = (kind_name(payload.kind().as_str()), utc(event.logged_at));
        document.subsection(&format!("{name}{side} (entry {}, {at})", event.index));
        lines.extend((!hidden.is_empty()).then_some(("Hidden content", hidden)));
        table(document, lines);
    }
    document.subsection("In every attestation");
    table(document, common);
    let mut shown: Vec<&Envelope> = Vec::new();
    for envelope in attested.iter().filter_map(|(_, payload)| payload.envelope()) {
        if !shown.iter().any(|it| it.clauses == envelope.clauses && it.answers == envelope.answers)
        {
            clauses(document, dossier, envelope);
            shown.push(envelope);
        }
    }
}

fn table(document: &mut Document, lines: Lines) {
    let lines = lines.into_iter().filter(|(label, _)| !TECHNICAL.contains(label));
    let rows = lines.map(|(label, value)| {
        // A notice is named with its hash.
        let value = value
            .split_once(", SHA-256 ")
            .filter(|_| label.ends_with("shown"))
            .map_or(&*value, |it| it.0);
        [Cell::strong(label), Cell::text(plain(value))]
    });
    let rows: Vec<[Cell; 2]> = rows.collect();
    if !rows.is_empty() {
        let columns = [32.0, 68.0].map(|share| Column { name: "", share });
        document.table(Table { summary: "Questions and answers", columns, rows });
    }
}

/// A value that consists only of fixed words, with spaces for their hyphens. Anything that a person typed stays as it is.
fn plain(value: &str) -> String {
    let is_word = |part: &str| part.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'-');
    if value.split(": ").all(is_word) { value.replace('-', " ") } else { value.to_owned() }
}

/// The clauses of the text that an envelope names, each with its answer.
fn clauses(document: &mut Document, dossier: &Dossier, envelope: &Envelope) {
    let named = &envelope.clauses;
    let is_named = |(path, bytes): &(&String, &Vec<u8>)| {
        path.ends_with(".md") && Hash::of(bytes) == named.text_sha256.0
    };
    let text =
        dossier.policies.iter().find(is_named).map(|(_, bytes)| String::from_utf8_lossy(bytes));
    let text = text.unwrap_or_default();
    let title = text.lines().find_map(|line| line.strip_prefix("# ")).unwrap_or(named.set.as_str());
    document.subsection(&format!("Clauses: {title} (version {})", named.version));
    let row = |said: &ClauseAnswer| {
        let clause = match wording(&text, said.clause.as_str()) {
            Some((heading, words)) => Cell::strong(heading).and_faint(words),
            None => Cell::strong(said.clause.to_string()),
        };
        let answer = Cell::strong(match said.answer {
            Answer::Yes => "Agreed",
            Answer::No => "Refused",
            Answer::Exception => "Agreed, except",
        });
        [clause, said.text.iter().fold(answer, |cell, text| cell.and_faint(text.to_string()))]
    };
    let columns = [("Clause", 76.0), ("Answer", 24.0)].map(|(name, share)| Column { name, share });
    let rows = envelope.answers.iter().map(row).collect();
    document.table(Table { summary: "Clauses and the contractor's answers", columns, rows });
}

/// The heading and the words of one clause.
fn wording(text: &str, clause: &str) -> Option<(String, String)> {
    let (before, rest) = text.split_once(&format!(" {{#{clause}}}"))?;
    let heading = before.rsplit('\n').next()?.trim_start_matches(['#', ' ']);
    let words = rest.split("\n## ").next()?.split_whitespace().collect::<Vec<_>>().join(" ");
    Some((heading.to_owned(), words))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clause_is_found_with_its_heading_and_all_its_words() {
        let text = "# Title\n\n## 1. One {#one}\n\nFirst\nline.\n\nMore.\n\n## 2. Two {#one-two}\n\nLast.\n";
        assert_eq!(wording(text, "one"), Some(("1. One".into(), "First line. More.".into())));
        assert_eq!(wording(text, "one-two"), Some(("2. Two".into(), "Last.".into())));
        assert_eq!(wording(text, "three"), None);
    }

    #[test]
    fn only_fixed_words_lose_their_hyphens() {
        assert_eq!(plain("ip-assignment: not-reviewed"), "ip assignment: not reviewed");
        for typed in ["Coca-Cola", "US-CA", "2026-01-02", "a well-known firm"] {
            assert_eq!(plain(typed), typed);
        }
    }
}
