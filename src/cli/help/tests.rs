//! The help of every command. `tests/cli/help.rs` checks that the program prints it.

use clap::{Command, CommandFactory as _, error::ErrorKind};

use super::GROUPS;
use crate::cli::Arguments;

/// The commands that have subcommands.
const SUBCOMMANDS: [(&str, &[&str]); 15] = [
    ("approval", &["list", "sign", "decline"]),
    ("service-account", &["create", "list", "revoke"]),
    ("draft", &["import", "list", "erase"]),
    ("model", &["install", "status", "remove"]),
    ("ban", &["lift"]),
    ("key", &["new", "show", "protect", "revoke", "rotate", "approve", "replace"]),
    (
        "program",
        &[
            "open",
            "list",
            "members",
            "forget",
            "retention",
            "approval",
            "originals",
            "decisions",
            "sign-in",
            "agreement",
            "work",
            "dual-control",
        ],
    ),
    ("policy", &["check", "explain", "replay"]),
    (
        "bench",
        &[
            "append",
            "submissions",
            "fill-queue",
            "matter",
            "intake",
            "soak",
            "monitor",
            "quotas",
            "combined-pack",
            "exports",
            "drafts",
            "pack",
            "search",
            "content",
            "similar",
            "takedown",
            "erase",
            "release",
            "replica",
            "summary",
            "verify",
        ],
    ),
    ("notice", &["send", "follow", "answer", "attach"]),
    (
        "case",
        &[
            "list",
            "show",
            "messages",
            "open",
            "edit",
            "describe",
            "reply",
            "sent",
            "attach",
            "matches",
            "exposure",
            "wait",
            "certificate",
            "step",
            "approve",
            "extend",
            "file",
            "escalate",
            "about",
            "object",
        ],
    ),
    ("hold", &["list", "show", "place", "acknowledge", "release"]),
    (
        "release",
        &["create", "list", "accept", "export", "link", "fetch", "received", "prove", "diff"],
    ),
    ("removals", &["list", "acknowledge"]),
    ("webhook", &["add", "list", "remove"]),
];

/// What `attestry WORDS --help` prints.
fn help(program: &mut Command, words: &[&str]) -> String {
    let arguments = [&["attestry"], words, &["--help"]].concat();
    let shown = program.try_get_matches_from_mut(arguments).unwrap_err();
    assert_eq!(shown.kind(), ErrorKind::DisplayHelp, "{words:?}: {shown}");
    shown.to_string()
}

/// The words of every visible command and subcommand.
fn commands() -> Vec<Vec<&'static str>> {
    let top = GROUPS.into_iter().flat_map(|(_, names)| names).map(|name| vec![*name]);
    let below = SUBCOMMANDS
        .into_iter()
        .flat_map(|(group, names)| names.iter().map(move |name| vec![group, *name]));
    top.chain(below).collect()
}

#[test]
fn every_command_is_in_exactly_one_group() {
    let program = Arguments::command();
    let visible = program.get_subcommands().filter(|command| !command.is_hide_set());
    let mut commands: Vec<&str> = visible.map(Command::get_name).collect();
    let mut grouped = GROUPS.map(|(_, names)| names).concat();
    commands.sort_unstable();
    grouped.sort_unstable();
    assert_eq!(grouped, commands);
}

#[test]
fn every_command_has_its_own_help() {
    let mut program = Arguments::command();
    for words in commands() {
        let help = help(&mut program, &words);
        assert!(help.contains(&format!("Usage: attestry {}", words.join(" "))), "{help}");
        assert!(help.contains("--json"), "{help}");
    }
}

#[test]
fn help_lists_exactly_the_subcommands() {
    let mut program = Arguments::command();
    for (group, names) in SUBCOMMANDS {
        let help = help(&mut program, &[group]);
        let list = help.split("Usage:").nth(1).unwrap().split("Options:").next().unwrap();
        let rows = list.lines().filter_map(|line| line.strip_prefix("  "));
        let mut listed: Vec<&str> = rows.filter_map(|row| row.split(' ').next()).collect();
        listed.retain(|name| !["", "help"].contains(name));
        let mut expected = names.to_vec();
        listed.sort_unstable();
        expected.sort_unstable();
        assert_eq!(listed, expected, "{help}");
    }
}

/// Paraphrases of terms that users know, each with the term to write instead.
const PARAPHRASES: [(&str, &str); 22] = [
    ("hand in", "submit"),
    ("handed in", "submitted"),
    ("along", "download, export"),
    ("take back", "withdraw, revoke"),
    ("taken back", "withdrawn, recalled"),
    ("whoever", "the role"),
    ("somebody", "the role"),
    ("anybody", "anyone"),
    ("nobody is", "no one is"),
    ("sealed", "encrypted"),
    ("locked", "quarantined"),
    ("letters", "e-mails"),
    ("objection", "takedown notice, counter-notice"),
    ("object to", "file a notice"),
    ("where it stands", "status"),
    ("good until", "expires"),
    ("for good", "permanently"),
    ("anew", "again"),
    ("signed state", "checkpoint"),
    ("small letters", "lower-case letters"),
    ("pictures", "images"),
    ("enrol", "enroll"),
];

/// The paraphrases that a text has as whole words, wherever its lines break.
fn paraphrases(text: &str) -> Vec<(&'static str, &'static str)> {
    let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    let words = format!(" {} ", words.collect::<Vec<_>>().join(" ").to_lowercase());
    PARAPHRASES.into_iter().filter(|(phrase, _)| words.contains(&format!(" {phrase} "))).collect()
}

#[test]
fn every_help_uses_standard_terms() {
    let mut program = Arguments::command();
    for words in commands().into_iter().chain([vec![]]) {
        let help = help(&mut program, &words);
        assert_eq!(paraphrases(&help), [], "attestry {}:\n{help}", words.join(" "));
    }
}

#[test]
fn a_paraphrase_is_noticed() {
    assert_eq!(paraphrases("What was Handed\n    in."), [("handed in", "submitted")]);
    assert_eq!(paraphrases("Enroll a key that is not blocked."), []);
}
