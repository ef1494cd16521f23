//! Each answer and each clause, as the contractor signed it.

use attestry_proof::{
    hash::Hash,
    payload::{
        envelope::{Answer, ClauseAnswer, Envelope},
        summary::Lines,
    },
};

use super::facts::utc;
use crate::{
    Dossier,
    pdf::{Cell, Column, Document, Table},
    people::{Asked, People, attestations},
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

/// The questions with their answers, then the clauses.
pub(super) fn answers(document: &mut Document, dossier: &Dossier, people: &People) {
    let attested = attestations(dossier);
    let (Some((first, _)), Some((last, _))) = (attested.first(), attested.last()) else { return };
    document.section("What the contractor attested");
    let (first, last) = (first.index, last.index);
    let mut note = format!(
        "These are the contractor's newest attestations, in entries {first} to {last}. Any earlier \
         ones are in the timeline."
    );
    if !people.questions.is_empty() {
        // Only the form gives a submission a title.
        note += match attested.iter().any(|(_, payload)| payload.title().is_some()) {
            true => {
                " The questions and options appear in the English wording of the submission form. \
                 The signature covers the answers and the exact text of the clauses."
            }
            false => {
                " *The contractor supplied the answers in a file and did not use the form.* They \
                 appear here under the form's matching questions; the signed statements may hold \
                 further details."
            }
        };
    }
    document.paragraph(&note);
    questions(document, &people.questions);
    let mut shown: Vec<&Envelope> = Vec::new();
    for envelope in attested.iter().filter_map(|(_, payload)| payload.envelope()) {
        if !shown.iter().any(|it| it.clauses == envelope.clauses && it.answers == envelope.answers)
        {
            clauses(document, dossier, envelope);
            shown.push(envelope);
        }
    }
}

fn questions(document: &mut Document, questions: &[Asked]) {
    if questions.is_empty() {
        return;
    }
    document.subsection("Questions and answers");
    let row = |asked: &Asked| {
        let question = asked.hint.iter().fold(Cell::text(&asked.question), Cell::and_faint);
        let answer = Cell::strong(asked.answer.join("\n"));
        match asked.unselected.as_slice() {
            [] => [question, answer],
            rest => [question, answer.and_faint(format!("Not selected: {}", rest.join("; ")))],
        }
    };
    let columns = ["Question", "Answer"].map(|name| Column { name, share: 50.0 });
    let rows = questions.iter().map(row).collect();
    document.table(Table { summary: "Questions and the contractor's answers", columns, rows });
}

/// Every field of the newest attestations, including those that the scan filled in.
pub(super) fn fields(document: &mut Document, dossier: &Dossier) {
    let attested = attestations(dossier);
    document.section("Appendix A: the attestations, field by field");
    if attested.is_empty() {
        return document.paragraph("No attestation is readable in this pack.");
    }
    document.note("The exact signed bytes are in the payloads directory of the pack.");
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
        document.table(Table { summary: "Fields and their values", columns, rows });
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
    document.subsection(&format!("{title} (version {})", named.version));
    let body = text.split_once(&format!("# {title}\n")).map_or("", |(_, body)| body);
    let preamble = prose(body.split("\n## ").next().unwrap_or_default());
    if !preamble.is_empty() {
        document.paragraph(&preamble);
    }
    let row = |said: &ClauseAnswer| {
        let clause = match wording(&text, said.clause.as_str()) {
            Some((heading, words)) => Cell::strong(heading).and_text(words),
            None => Cell::strong(said.clause.to_string()),
        };
        let answer = Cell::strong(match said.answer {
            Answer::Yes => "Agreed",
            Answer::No => "Not agreed",
            Answer::Exception => "Agreed, except:",
        });
        [clause, said.text.iter().fold(answer, |cell, text| cell.and_text(text.to_string()))]
    };
    let columns = [("Clause", 76.0), ("Answer", 24.0)].map(|(name, share)| Column { name, share });
    let rows = envelope.answers.iter().map(row).collect();
    document.table(Table { summary: "Clauses and the contractor's answers", columns, rows });
}

/// The heading and the words of one clause.
fn wording(text: &str, clause: &str) -> Option<(String, String)> {
    let (before, rest) = text.split_once(&format!(" {{#{clause}}}"))?;
    let heading = before.rsplit('\n').next()?.trim_start_matches(['#', ' ']);
    Some((heading.to_owned(), prose(rest.split("\n## ").next()?)))
}

/// Markdown on one line, without the marks for emphasis.
fn prose(markdown: &str) -> String {
    let word = |word: &str| {
        let is_emphasized = word.starts_with('_') || word.ends_with('_');
        if is_emphasized { word.replace('_', "") } else { word.replace("**", "") }
    };
    markdown.split_whitespace().map(word).collect::<Vec<_>>().join(" ")
}
