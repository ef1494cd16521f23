//! What the tests share: the rules of the repository, and archives made by hand.

#![allow(dead_code)]

use std::io::{Cursor, Write as _};
use std::sync::LazyLock;

use attestry_scrub::anonymize::{Action, EntityKind, Row};
use attestry_scrub::{Copied, Copier, Finding, Hidden, Plan, Report, RuleSet, Scanner};
use zip::write::SimpleFileOptions;

/// The files of rules in the repository, in the order of their paths.
pub fn rule_files() -> Vec<(String, Vec<u8>)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../policies/scrub");
    let mut files: Vec<_> = std::fs::read_dir(folder)
        .expect("the folder of rules")
        .map(|entry| entry.expect("an entry").path())
        .map(|path| {
            let name = path.file_name().expect("a name").to_string_lossy().into_owned();
            (name, std::fs::read(&path).expect("a readable file"))
        })
        .collect();
    files.sort();
    files
}

/// Compiling the rules costs more than most tests, so it is done once.
pub fn rules() -> RuleSet {
    static RULES: LazyLock<RuleSet> = LazyLock::new(load_rules);
    RULES.clone()
}

fn load_rules() -> RuleSet {
    let files = rule_files();
    let files: Vec<(&str, &[u8])> =
        files.iter().map(|(path, content)| (path.as_str(), content.as_slice())).collect();
    RuleSet::load(&files).unwrap_or_else(|e| panic!("{e}"))
}

pub fn scanner() -> Scanner {
    Scanner::new(rules())
}

/// A ZIP archive of the given entries.
pub fn zipped(entries: &[(&str, &[u8])]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in entries {
        writer.start_file(*name, SimpleFileOptions::default()).expect("an entry");
        writer.write_all(content).expect("its content");
    }
    writer.finish().expect("an archive").into_inner()
}

/// Findings of a rule.
pub fn of<'r>(report: &'r Report, rule: &str) -> Vec<&'r Finding> {
    report.findings.iter().filter(|finding| finding.rule == rule).collect()
}

/// Ids of the rules that found something, each once.
pub fn rules_of(report: &Report) -> Vec<&str> {
    let mut rules: Vec<&str> = report.findings.iter().map(|f| f.rule.as_str()).collect();
    rules.sort_unstable();
    rules.dedup();
    rules
}

/// A plan of rows such as `Anna Berg=Maren Holloway`; nothing after `=` means redact. The kind follows the value.
pub fn plan_of(rows: &[&str]) -> Plan {
    let mut plan = Plan::default();
    for row in rows {
        let (value, stand_in) = row.split_once('=').expect("value=stand-in");
        let is_date =
            value.len() == 10 && value.as_bytes()[4] == b'-' && value.as_bytes()[7] == b'-';
        let kind = match value.split(' ').count() {
            _ if value.contains('@') => EntityKind::Email,
            _ if is_date => EntityKind::BirthDate,
            _ if value.contains(char::is_numeric) => EntityKind::Identifier,
            2 => EntityKind::Person,
            _ => EntityKind::Organization,
        };
        let mut row = Row::new(kind, value);
        row.action = if stand_in.is_empty() { Action::Redact } else { Action::Replace };
        stand_in.clone_into(&mut row.stand_in);
        plan.rows.push(row);
    }
    plan
}

pub fn anonymized_with(scanner: &Scanner, name: &str, bytes: &[u8], rows: &[&str]) -> Copied {
    Copier::new(scanner).with_plan(&plan_of(rows)).expect("a sound plan").copy(name, bytes)
}

pub fn anonymized(name: &str, bytes: &[u8], rows: &[&str]) -> Copied {
    anonymized_with(&scanner(), name, bytes, rows)
}

pub fn cleaned(name: &str, bytes: &[u8], hidden: Hidden) -> Copied {
    Copier::new(&scanner()).with_hidden(hidden).copy(name, bytes)
}
