//! A domain of the service imports only from those before it in the architecture's table.

use super::{Source, Violation, require_none, source::line_of, tree, violation};

const ARCHITECTURE: &str = include_str!("../../docs/development/architecture.md");

fn domains() -> Vec<&'static str> {
    let (_, section) = ARCHITECTURE.split_once("### Domains").expect("the section");
    let table = section.split("\n### ").next().unwrap_or(section);
    table.lines().filter_map(|row| row.strip_prefix("| `")?.split('`').next()).collect()
}

/// The top-level modules that follow `crate::`: one, or each of a list in braces.
fn modules(path: &str) -> Vec<&str> {
    let first_word =
        |text| str::trim_start(text).split(|it: char| !it.is_alphanumeric() && it != '_').next();
    let Some(list) = path.strip_prefix('{') else { return Vec::from_iter(first_word(path)) };
    let (mut found, mut depth) = (Vec::from_iter(first_word(list)), 0);
    for (at, character) in list.char_indices() {
        match character {
            '{' => depth += 1,
            '}' if depth == 0 => break,
            '}' => depth -= 1,
            ',' if depth == 0 => found.extend(first_word(&list[at + 1..])),
            _ => {}
        }
    }
    found
}

fn upward_imports(sources: &[Source]) -> Vec<Violation> {
    let (domains, mut found) = (domains(), Vec::new());
    let rank = |name: &str| domains.iter().position(|it| *it == name);
    for source in super::shipped(sources) {
        let folder =
            source.path.strip_prefix("crates/service/src/").and_then(|it| it.split('/').next());
        let Some(own) = folder.and_then(rank) else { continue };
        for (at, prefix) in source.code.match_indices("crate::") {
            let line = line_of(&source.code, at);
            for module in modules(&source.code[at + prefix.len()..]) {
                if rank(module) > Some(own) && !source.is_test_line(line) {
                    found.push(violation(
                        source,
                        line,
                        "a domain uses only those before it",
                        module,
                    ));
                }
            }
        }
    }
    found
}

#[test]
fn domains_keep_their_order() {
    assert_eq!(domains().first(), Some(&"kernel"));
    require_none(&upward_imports(&tree()));
}

#[test]
fn the_domain_rule_can_fail() {
    let count = |text| upward_imports(&[Source::new("crates/service/src/intake/a.rs", text)]).len();
    assert_eq!(count("use crate::{Service, kernel::{a, legal}, identity::b};"), 0);
    assert_eq!(count("use crate::{kernel::{a, b},\n legal::c};"), 1);
    assert_eq!(count("const A: u32 = crate::portal::B;"), 1);
}
