//! The manual's links and page names, and the pages that the program's messages and comments name.

use std::{collections::BTreeSet, sync::LazyLock};

use regex::Regex;

use super::{Source, Violation, link_target, require_none, tree, violation};

static MANUAL_PATH: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"docs/[\w/.-]+\.(md|toml|json|yml|py)(#[\w-]+)?").expect("a valid pattern")
});

fn pages(sources: &[Source]) -> impl Iterator<Item = &Source> {
    sources.iter().filter(|source| source.path.ends_with(".md"))
}

/// Whether a page has a heading with this anchor, as GitHub derives it.
fn has_anchor(sources: &[Source], path: &str, anchor: &str) -> bool {
    let lines = pages(sources).filter(|page| page.path == path).flat_map(|page| page.text.lines());
    lines.filter(|line| line.starts_with('#')).any(|heading| {
        let words = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        String::from_iter(words.chars().filter(|it| it.is_alphanumeric() || "-_".contains(*it)))
            == anchor
    })
}

/// Links to headings that do not exist. `dead_paths` checks the files.
fn dead_anchors(sources: &[Source]) -> Vec<Violation> {
    let mut found = Vec::new();
    for page in pages(sources) {
        let folder = page.path.rsplit_once('/').map_or("", |(folder, _)| folder);
        for (at, line) in page.text.lines().enumerate() {
            for link in line.split("](").skip(1).filter_map(|rest| rest.split(')').next()) {
                let Some((file, anchor)) = link.split_once('#') else { continue };
                let path = if file.is_empty() {
                    Some(page.path.clone())
                } else {
                    link_target(folder, link)
                };
                if path.is_some_and(|path| !has_anchor(sources, &path, anchor)) {
                    found.push(violation(page, at + 1, "links lead to headings that exist", link));
                }
            }
        }
    }
    found
}

/// Files of the manual that a message, a help text or a comment names, and that do not exist.
fn dead_references(sources: &[Source]) -> Vec<Violation> {
    let is_checked =
        |path: &str| !path.ends_with(".md") && !path.split('/').any(|it| it == "tests");
    let mut found = Vec::new();
    for source in sources.iter().filter(|source| is_checked(&source.path)) {
        let lines = source.text.lines().enumerate().filter(|(at, _)| !source.is_test_line(at + 1));
        for (at, line) in lines {
            for reference in MANUAL_PATH.find_iter(line).map(|it| it.as_str()) {
                let exists = match reference.split_once('#') {
                    Some((path, anchor)) => has_anchor(sources, path, anchor),
                    None => {
                        sources.iter().any(|it| it.path == reference)
                            || std::path::Path::new(env!("CARGO_MANIFEST_DIR"))
                                .join(reference)
                                .exists()
                    }
                };
                if !exists {
                    found.push(violation(
                        source,
                        at + 1,
                        "the program names pages that exist",
                        reference,
                    ));
                }
            }
        }
    }
    found
}

/// Pages whose name is in another style or used twice, or that the index does not list.
fn misplaced_pages(sources: &[Source]) -> Vec<Violation> {
    let index = pages(sources).find(|page| page.path == "docs/README.md").expect("an index");
    let (mut names, mut found) = (BTreeSet::new(), Vec::new());
    for page in pages(sources).filter(|page| !page.path.ends_with("/README.md")) {
        let Some(path) = page.path.strip_prefix("docs/") else { continue };
        let name = path.rsplit('/').next().unwrap_or(path).trim_end_matches(".md");
        let is_plain = name.chars().all(|it| matches!(it, 'a'..='z' | '0'..='9' | '-'));
        if !is_plain || !names.insert(name) {
            found.push(violation(
                page,
                1,
                "a page has its own name, in lower case with hyphens",
                name,
            ));
        }
        if !index.text.contains(&format!("]({path})")) {
            found.push(violation(page, 1, "docs/README.md lists every page", path));
        }
    }
    found
}

#[test]
fn links_lead_somewhere_and_every_page_can_be_found() {
    let sources = tree();
    require_none(&dead_anchors(&sources));
    require_none(&dead_references(&sources));
    require_none(&misplaced_pages(&sources));
}

#[test]
fn the_link_rules_can_fail() {
    let with = |path: &str, text: &str| {
        let index = "[a](a.md) [b](b/a.md) [c](C.md)";
        [("docs/README.md", index), ("docs/a.md", "## The `log`'s key"), (path, text)]
            .map(|(path, text)| Source::new(path, text))
    };
    let anchors = |text| dead_anchors(&with("README.md", text)).len();
    assert_eq!(
        anchors("# Top\n[a](docs/a.md#the-logs-key) [b](#top) [c](https://example.org/#x)"),
        0
    );
    assert_eq!(anchors("[a](docs/a.md#the-key) [b](#the-logs-key)"), 2);
    let references = |text| dead_references(&with("src/a.rs", text)).len();
    assert_eq!(references("\"see docs/a.md and docs/a.md#the-logs-key.\""), 0);
    assert_eq!(references("\"see docs/gone.md and docs/a.md#gone.\""), 2);
    let misplaced = |path| misplaced_pages(&with(path, "")).len();
    assert_eq!(["README.md", "docs/b/a.md", "docs/C.md", "docs/d.md"].map(misplaced), [0, 1, 1, 1]);
}
