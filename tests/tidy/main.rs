//! House rules that neither the compiler nor clippy knows. Each rule names file and line, and each
//! has a test that shows it can fail.

#![forbid(unsafe_code)]

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

mod dependencies;
mod domains;
mod licenses;
mod links;
mod schemas;
mod source;

use source::Source;

/// Crates whose every public item is documented.
const PURE_CRATES: [&str; 7] =
    ["lifecycle", "proof", "readers", "scrub", "seal", "policy", "timestamp"];

/// Top-level names that a document can mean a path by.
const ROOTS: [&str; 8] =
    ["src/", "crates/", "docs/", "tests/", "policies/", "migrations/", "benches/", ".ci/"];

/// Made by tools, so absent from a fresh checkout.
const GENERATED: [&str; 2] = ["tests/.tools", "target"];

#[derive(Debug, PartialEq, Eq)]
struct Violation {
    place: String,
    rule: &'static str,
    found: String,
}

fn violation(
    source: &Source,
    line: usize,
    rule: &'static str,
    found: impl Into<String>,
) -> Violation {
    Violation { place: format!("{}:{line}", source.path), rule, found: found.into() }
}

fn require_none(violations: &[Violation]) {
    let lines: Vec<String> =
        violations.iter().map(|v| format!("{}: {}: {}", v.place, v.rule, v.found)).collect();
    assert!(lines.is_empty(), "{} house rules broken:\n{}", lines.len(), lines.join("\n"));
}

fn tree() -> Vec<Source> {
    let sources = Source::all(Path::new(env!("CARGO_MANIFEST_DIR")));
    assert!(sources.iter().any(|s| s.path == "src/lib.rs"), "the walk found no sources");
    sources
}

fn rust(sources: &[Source]) -> impl Iterator<Item = &Source> {
    sources.iter().filter(|source| source.path.ends_with(".rs"))
}

/// Code that ships: neither integration tests, nor benches, nor modules that exist only in tests.
fn shipped(sources: &[Source]) -> impl Iterator<Item = &Source> {
    let tests_only = source::test_modules(sources);
    rust(sources).filter(move |source| {
        let path = source.path.as_str();
        let ships =
            path.starts_with("src/") || path.starts_with("crates/") && path.contains("/src/");
        let is_for_tests = path.starts_with("crates/testing/") || path.starts_with("crates/fuzz/");
        ships && !is_for_tests && !source::is_within(path, &tests_only)
    })
}

// --- where things may be ------------------------------------------------------------------------

/// Uses of `words` in shipped code, outside tests, in files that `allowed` does not accept.
fn uses(
    sources: &[Source],
    words: &[&str],
    rule: &'static str,
    allowed: fn(&str) -> bool,
) -> Vec<Violation> {
    let mut found = Vec::new();
    for source in shipped(sources).filter(|source| !allowed(&source.path)) {
        for (number, line) in source.code.lines().enumerate().map(|(at, line)| (at + 1, line)) {
            let word = words.iter().find(|word| source::has_word(line, word));
            if let Some(word) = word.filter(|_| !source.is_test_line(number)) {
                found.push(violation(source, number, rule, *word));
            }
        }
    }
    found
}

fn sql(sources: &[Source]) -> Vec<Violation> {
    let words = ["sqlx::query", "sqlx::raw_sql", "QueryBuilder", "AssertSqlSafe"];
    uses(sources, &words, "SQL is in crates/store only", |path| {
        path.starts_with("crates/store/src/")
    })
}

fn printing(sources: &[Source]) -> Vec<Violation> {
    let words = ["println!", "print!", "eprintln!", "eprint!"];
    uses(sources, &words, "only src/cli/ and main.rs print", |path| {
        path.starts_with("src/cli/") || path == "src/build.rs" || path.ends_with("/main.rs")
    })
}

#[test]
fn keys_are_destroyed_in_one_place() {
    let words = ["erase_submission", "erase_submissions", "erase_files", "destroy_unrecorded_keys"];
    let allowed =
        |path: &str| path.starts_with("crates/vault/src/") || path.ends_with("/destruction.rs");
    let found = |sources: &[Source]| uses(sources, &words, "use the Destroyer", allowed);
    require_none(&found(&tree()));
    assert_eq!(found(&[Source::new("src/service/a.rs", "vault.erase_files(id, &[])")]).len(), 1);
}

#[test]
fn sql_and_printing_stay_where_they_belong() {
    let sources = tree();
    require_none(&sql(&sources));
    require_none(&printing(&sources));
    let is_no_library =
        |path: &str| !["crates/sdk/", "crates/client/"].iter().any(|it| path.starts_with(it));
    require_none(&uses(
        &sources,
        &["stdin", "stdout", "stderr"],
        "libraries do not print or prompt",
        is_no_library,
    ));
}

#[test]
fn the_place_rules_can_fail() {
    let at = |path: &str, text: &str| [Source::new(path, text)];
    let query = "fn f() { sqlx::query(\"SELECT 1\"); }";
    assert_eq!(sql(&at("src/http/a.rs", query)).len(), 1);
    assert_eq!(sql(&at("crates/store/src/a.rs", query)), []);
    assert_eq!(sql(&at("src/http/a.rs", "// sqlx::query is elsewhere")), []);
    let print = "fn f() { println!(\"hello\"); }";
    assert_eq!(printing(&at("crates/proof/src/a.rs", print)).len(), 1);
    assert_eq!(printing(&at("src/cli/a.rs", print)), []);
    assert_eq!(printing(&at("tests/a.rs", print)), []);
    let in_tests = format!("fn g() {{}}\n#[cfg(test)]\nmod tests {{\n    {print}\n}}\n");
    assert_eq!(printing(&at("src/log/a.rs", &in_tests)), []);
}

/// `unwrap` and `expect` in shipped code without a comment on the same line or just above.
fn unproven_unwraps(sources: &[Source]) -> Vec<Violation> {
    const RULE: &str = "unwrap and expect need a comment that proves them";
    let mut found = Vec::new();
    for source in shipped(sources) {
        let original: Vec<&str> = source.text.lines().collect();
        for (at, line) in source.code.lines().enumerate() {
            let word = [".unwrap()", ".expect("].into_iter().find(|word| line.contains(word));
            let Some(word) = word.filter(|_| !source.is_test_line(at + 1)) else { continue };
            // The comment may stand above the statement rather than above its last line.
            let above = original[at.saturating_sub(4)..at].iter().rev();
            let explained = original[at].contains("//")
                || above
                    .take_while(|line| !line.trim_end().ends_with(['{', '}']))
                    .any(|line| line.trim_start().starts_with("//"));
            if !explained {
                found.push(violation(source, at + 1, RULE, word));
            }
        }
    }
    found
}

#[test]
fn every_unwrap_is_proven() {
    require_none(&unproven_unwraps(&tree()));
}

#[test]
fn the_unwrap_rule_can_fail() {
    let at = |text: &str| unproven_unwraps(&[Source::new("src/log/a.rs", text)]).len();
    assert_eq!(at("fn f() {\n    a.unwrap();\n}"), 1);
    assert_eq!(at("fn f() {\n    a.expect(\"b\");\n}"), 1);
    assert_eq!(at("// above the function\nfn f() {\n    a.unwrap();\n}"), 1);
    assert_eq!(at("fn f() {\n    // A was checked.\n    a.unwrap();\n}"), 0);
    assert_eq!(
        at("fn f() {\n    // A was checked.\n    let b = a\n        .c()\n        .unwrap();\n}"),
        0
    );
    assert_eq!(at("fn f() {\n    a.unwrap(); // checked\n}"), 0);
    assert_eq!(at("fn f() {\n    a.unwrap_or(1);\n    let b = \".unwrap()\";\n}"), 0);
    assert_eq!(at("#[cfg(test)]\nmod tests {\n    fn f() {\n        a.unwrap();\n    }\n}"), 0);
    let parts = [
        Source::new("src/log/mod.rs", "#[cfg(test)]\nmod examples;\n"),
        Source::new("src/log/examples.rs", "fn f() {\n    a.unwrap();\n}"),
        Source::new("src/log/examples/more.rs", "fn f() {\n    a.unwrap();\n}"),
    ];
    assert_eq!(unproven_unwraps(&parts), []);
}

// --- crate roots --------------------------------------------------------------------------------

fn crate_roots(sources: &[Source]) -> Vec<Violation> {
    let mut found = Vec::new();
    for source in rust(sources) {
        let path = source.path.as_str();
        let is_root =
            path.ends_with("src/lib.rs") || path.ends_with("src/main.rs") || path.contains("/bin/");
        if is_root && !source.code.contains("#![forbid(unsafe_code)]") {
            found.push(violation(source, 1, "every crate forbids unsafe code", "no attribute"));
        }
        let pure = PURE_CRATES.iter().any(|name| path == format!("crates/{name}/src/lib.rs"));
        if pure && !source.code.contains("#![deny(missing_docs)]") {
            found.push(violation(source, 1, "pure crates document every item", "no attribute"));
        }
    }
    found
}

#[test]
fn crate_roots_have_their_attributes() {
    require_none(&crate_roots(&tree()));
}

#[test]
fn the_crate_root_rule_can_fail() {
    let at = |path: &str, text: &str| crate_roots(&[Source::new(path, text)]).len();
    assert_eq!(at("src/main.rs", "fn main() {}"), 1);
    assert_eq!(at("src/main.rs", "// #![forbid(unsafe_code)]\nfn main() {}"), 1);
    assert_eq!(at("src/main.rs", "#![forbid(unsafe_code)]\nfn main() {}"), 0);
    assert_eq!(at("crates/proof/src/lib.rs", "#![forbid(unsafe_code)]"), 1);
    assert_eq!(at("src/log/mod.rs", "fn f() {}"), 0);
}

// --- words and paths in text --------------------------------------------------------------------

/// Words that mean unfinished work, and paths outside the repository.
fn forbidden_words(sources: &[Source]) -> Vec<Violation> {
    // Split, so that this file does not break its own rule.
    let words =
        [["TO", "DO"], ["FIX", "ME"], ["XX", "X"], ["../sha", "red"]].map(|parts| parts.concat());
    let mut found = Vec::new();
    for source in sources {
        for (at, line) in source.text.lines().enumerate() {
            for word in words.iter().filter(|word| source::has_word(line, word)) {
                found.push(violation(
                    source,
                    at + 1,
                    "nothing unfinished, nothing from outside",
                    word,
                ));
            }
        }
    }
    found
}

/// Paths that documents mention in backquotes or link to, and that do not exist.
fn dead_paths(sources: &[Source], exists: &dyn Fn(&str) -> bool) -> Vec<Violation> {
    let mut found = Vec::new();
    for source in sources.iter().filter(|source| source.path.ends_with(".md")) {
        let folder = source.path.rsplit_once('/').map_or("", |(folder, _)| folder);
        for (at, line) in source.text.lines().enumerate() {
            let quoted = line.split('`').skip(1).step_by(2).filter_map(path_in_quotes);
            let links = line.split("](").skip(1).filter_map(|rest| link_target(folder, rest));
            for path in quoted.map(str::to_owned).chain(links).filter(|path| !exists(path)) {
                found.push(violation(source, at + 1, "documents name paths that exist", path));
            }
        }
    }
    found
}

fn path_in_quotes(text: &str) -> Option<&str> {
    let is_pattern = text.contains(['*', '<', '{', '$', ' ', '…', '|']) || text.contains("...");
    let is_path = ROOTS.iter().any(|root| text.starts_with(root));
    let is_generated = GENERATED.iter().any(|path| text.starts_with(path));
    (is_path && !is_pattern && !is_generated).then(|| text.split([':', '#']).next().unwrap_or(text))
}

fn link_target(folder: &str, rest: &str) -> Option<String> {
    let target = rest.split([')', '#', ' ']).next().filter(|target| !target.is_empty())?;
    if target.contains("://") || target.starts_with("mailto:") {
        return None;
    }
    let mut parts: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    for part in target.split('/') {
        match part {
            "" | "." => {}
            ".." => drop(parts.pop()),
            name => parts.push(name),
        }
    }
    Some(parts.join("/"))
}

#[test]
fn texts_hold_nothing_unfinished_and_no_dead_paths() {
    let (sources, root) = (tree(), Path::new(env!("CARGO_MANIFEST_DIR")));
    require_none(&forbidden_words(&sources));
    require_none(&dead_paths(&sources, &|path| root.join(path).exists()));
}

#[test]
fn the_text_rules_can_fail() {
    let unfinished = ["TO", "DO"].concat();
    let words = |text: &str| forbidden_words(&[Source::new("src/a.rs", text)]).len();
    assert_eq!(words(&format!("// {unfinished}: later")), 1);
    assert_eq!(words(&format!("see {}/design", ["../sha", "red"].concat())), 1);
    assert_eq!(words("// M\u{e9}todo, mastodon"), 0);
    assert_eq!(words(&format!("// {unfinished}S")), 0);
    let dead =
        |text: &str| dead_paths(&[Source::new("docs/A.md", text)], &|p| p == "docs/B.md").len();
    assert_eq!(dead("see `src/gone.rs` and `docs/B.md`"), 1);
    assert_eq!(dead("![a page](pictures/a.png)"), 1);
    assert_eq!(dead("see [b](B.md), [c](C.md#part) and [d](../docs/B.md)"), 1);
    assert_eq!(dead("`src/<room>/*.rs`, `https://example.org/docs/`, [x](https://example.org)"), 0);
}

/// Guides without a picture of their pages, and pictures that no guide shows or no journey takes.
fn stray_pictures(sources: &[Source], pictures: &[String]) -> Vec<Violation> {
    let within =
        |folder: &'static str| sources.iter().filter(move |source| source.path.starts_with(folder));
    let bare = within("docs/guides/").filter(|guide| !guide.text.contains("](pictures/"));
    let mut found: Vec<Violation> =
        bare.map(|guide| violation(guide, 1, "a guide shows its pages", "no picture")).collect();
    for name in pictures {
        let link = format!("](pictures/{name})");
        let page = format!("\"{}\"", name.trim_end_matches(".png"));
        let is_shown = within("docs/guides/").any(|guide| guide.text.contains(&link));
        let mut journeys = within("tests/cli/web/").filter(|it| !it.path.ends_with("/pictures.rs"));
        let is_taken = journeys.any(|journey| journey.text.contains(&page));
        if !(is_shown && is_taken) {
            let place = format!("docs/guides/pictures/{name}");
            let what = format!("shown: {is_shown}, taken: {is_taken}");
            found.push(Violation { place, rule: "guides show what journeys take", found: what });
        }
    }
    found
}

#[test]
fn guides_show_the_pictures_that_journeys_take() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/guides/pictures");
    let entries = std::fs::read_dir(folder).expect("a readable folder");
    let name = |entry: std::fs::DirEntry| entry.file_name().to_string_lossy().into_owned();
    let pictures: Vec<String> = entries.map(|it| name(it.expect("a readable entry"))).collect();
    assert!(!pictures.is_empty());
    require_none(&stray_pictures(&tree(), &pictures));
}

#[test]
fn the_picture_rule_can_fail() {
    let check = |guide: &str, journey: &str| {
        let sources = [("docs/guides/a.md", guide), ("tests/cli/web/a.rs", journey)]
            .map(|(path, text)| Source::new(path, text));
        stray_pictures(&sources, &["a.png".to_owned()]).len()
    };
    assert_eq!(check("![A](pictures/a.png)", "is_sound(\"a\")"), 0);
    assert_eq!(check("![A](pictures/a.png)", "is_sound(\"b\")"), 1);
    assert_eq!(check("![B](pictures/b.png)", "is_sound(\"a\")"), 1);
    assert_eq!(check("No picture.", "is_sound(\"a\")"), 2);
}

// --- migrations ---------------------------------------------------------------------------------

/// Numbers start at one without gaps or repetition. `tests/store/postgres.rs` compares the engines.
fn migrations(paths: &[String]) -> Vec<Violation> {
    let mut folders: BTreeMap<&str, BTreeSet<usize>> = BTreeMap::new();
    let mut found = Vec::new();
    let mut report = |place: &str, rule, what: String| {
        found.push(Violation { place: place.to_owned(), rule, found: what });
    };
    for path in paths {
        let Some((folder, name)) = path.rsplit_once('/') else { continue };
        let number = name.split_once('_').filter(|(digits, _)| digits.len() == 4);
        match number.and_then(|(digits, _)| digits.parse().ok()) {
            Some(number) if folders.entry(folder).or_default().insert(number) => {}
            Some(number) => report(path, "a migration number is used once", number.to_string()),
            None => report(path, "migrations are named NNNN_what.sql", name.to_owned()),
        }
    }
    for (folder, numbers) in &folders {
        if numbers.iter().copied().ne(1..=numbers.len()) {
            report(folder, "migration numbers have no gaps", format!("{numbers:?}"));
        }
    }
    found
}

#[test]
fn migrations_are_numbered_without_gaps() {
    let is_migration = |path: &String| path.starts_with("migrations/") && path.ends_with(".sql");
    let paths: Vec<String> = tree().into_iter().map(|s| s.path).filter(is_migration).collect();
    require_none(&migrations(&paths));
}

#[test]
fn the_migration_rule_can_fail() {
    let check = |names: &[&str]| {
        migrations(&names.iter().map(|n| format!("migrations/{n}")).collect::<Vec<_>>()).len()
    };
    assert_eq!(check(&["sqlite/a/0001_x.sql", "sqlite/a/0002_y.sql", "sqlite/b/0001_x.sql"]), 0);
    assert_eq!(check(&["sqlite/a/0001_x.sql", "sqlite/a/0003_y.sql"]), 1);
    assert_eq!(check(&["sqlite/a/0001_x.sql", "sqlite/a/0001_y.sql"]), 1);
    assert_eq!(check(&["sqlite/a/0001_x.sql", "sqlite/a/1_y.sql"]), 1);
}

#[test]
fn dependencies_are_free_and_from_where_we_say() {
    let (rules, packages) = dependencies::read();
    assert!(packages.len() > 100, "{}", packages.len());
    let faults = packages.iter().filter_map(|package| dependencies::fault(package, &rules));
    assert_eq!(faults.collect::<Vec<_>>(), Vec::<String>::new());
}

#[test]
fn the_dependency_rule_can_fail() {
    let (rules, _) = dependencies::read();
    let index = "registry+https://github.com/rust-lang/crates.io-index";
    let fault = |name: &str, source: &str, licence: &str| {
        let package = serde_json::json!({ "name": name, "source": source, "license": licence });
        dependencies::fault(&package, &rules)
    };
    assert_eq!(fault("serde", index, "GPL-3.0-only OR MIT/Apache-2.0"), None);
    assert!(fault("serde", index, "GPL-3.0-only").is_some());
    assert!(fault("serde", index, "MIT AND GPL-3.0-only").is_some());
    assert!(fault("serde", index, "").is_some());
    assert!(fault("openssl-sys", index, "MIT").is_some());
    assert!(fault("serde", "git+https://example.org/serde", "MIT").is_some());
    assert!(fault("serde", "registry+https://example.org/index", "MIT").is_some());
}
