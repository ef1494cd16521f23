//! `verify.html`: one file that checks packs in a browser, opened from disk, without a network.
//!
//! Kept in parts that a reader can follow and put together here: one classic script, since browsers
//! load no modules from disk, and one style sheet. The policy in its head lets these two run, by
//! their digests, and nothing be fetched.

mod tables;

use std::sync::LazyLock;

use attestry_proof::hash::Hash;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::Value;

const PAGE: &str = include_str!("verifier/page.html");
const STYLE: &str = include_str!("verifier/style.css");
/// What it says, by language. `verify.html` speaks the first alone.
const CATALOGUES: [(&str, &str); 2] =
    [("en", include_str!("verifier/words/en.ftl")), ("de", include_str!("verifier/words/de.ftl"))];
/// In the order in which they use each other.
const SCRIPT: [&str; 28] = [
    include_str!("verifier/words.js"),
    include_str!("verifier/bytes.js"),
    include_str!("verifier/zip.js"),
    include_str!("verifier/digest.js"),
    include_str!("verifier/tree.js"),
    include_str!("verifier/cbor.js"),
    include_str!("verifier/key.js"),
    include_str!("verifier/note.js"),
    include_str!("verifier/statement.js"),
    include_str!("verifier/payload.js"),
    include_str!("verifier/people.js"),
    include_str!("verifier/commitment.js"),
    include_str!("verifier/manifest.js"),
    include_str!("verifier/custody.js"),
    include_str!("verifier/loadfile.js"),
    include_str!("verifier/pack.js"),
    include_str!("verifier/draw.js"),
    include_str!("verifier/single.js"),
    include_str!("verifier/opening.js"),
    include_str!("verifier/notes.js"),
    include_str!("verifier/combined.js"),
    include_str!("verifier/attached.js"),
    include_str!("verifier/status.js"),
    include_str!("verifier/sha256.js"),
    include_str!("verifier/release-archive.js"),
    include_str!("verifier/release-tasks.js"),
    include_str!("verifier/release.js"),
    include_str!("verifier/page.js"),
];
/// How many parts at the end only the page uses.
const PAGE_PARTS: usize = 9;

static VERIFIER: LazyLock<Verifier> = LazyLock::new(Verifier::assemble);

struct Verifier {
    page: String,
    policy: String,
}

/// The page.
#[must_use]
pub fn page() -> &'static str {
    &VERIFIER.page
}

/// What the page may do, in the words of a `Content-Security-Policy`.
#[must_use]
pub fn content_policy() -> &'static str {
    &VERIFIER.policy
}

/// The same script as a module of its own, for pages whose policy has none inline.
#[must_use]
pub fn script() -> String {
    tables::names() + &speaking(&CATALOGUES, &SCRIPT)
}

/// The first part of [`script`] for one language: its messages, and the generated tables.
#[doc(hidden)]
#[must_use]
pub fn tables_in(language: &str) -> String {
    let catalogue = CATALOGUES.iter().find(|(code, _)| *code == language);
    tables::names() + &speaking(&[*catalogue.unwrap_or(&CATALOGUES[0])], &[])
}

/// The rest, which all languages share.
#[doc(hidden)]
#[must_use]
pub fn code() -> String {
    SCRIPT.join("\n")
}

/// What checks and draws, without the page around it.
#[must_use]
pub fn library() -> String {
    speaking(&CATALOGUES, &SCRIPT[..SCRIPT.len() - PAGE_PARTS])
}

/// The English display name of a statement type. An unknown type is returned as it is.
pub(crate) fn kind_name(kind: &str) -> &str {
    if kind == "unreadable" {
        return "Unreadable statement";
    }
    let prefix = format!("kind-{kind} = ");
    CATALOGUES[0].1.lines().find_map(|line| line.strip_prefix(prefix.as_str())).unwrap_or(kind)
}

/// Parts of the script behind the lines of these catalogues.
fn speaking(catalogues: &[(&str, &str)], parts: &[&str]) -> String {
    let lines = |text: &str| {
        text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect::<Value>()
    };
    let catalogues: Value = catalogues.iter().map(|(code, text)| (*code, lines(text))).collect();
    let tables = tables::public_types() + &tables::statement_types();
    format!("const CATALOGUES = {catalogues:#};\n\n{tables}\n{}", parts.join("\n"))
}

/// What knows keys: bytes, digests, Ed25519.
#[must_use]
pub fn key_library() -> String {
    let bytes = include_str!("verifier/bytes.js");
    let digests = include_str!("verifier/digest.js");
    [bytes, digests, include_str!("verifier/key.js")].join("\n")
}

/// What knows statements, and follows their receipts.
#[must_use]
pub fn statement_library() -> String {
    let [tree, cbor] = [include_str!("verifier/tree.js"), include_str!("verifier/cbor.js")];
    [
        key_library().as_str(),
        tree,
        cbor,
        &tables::public_types(),
        include_str!("verifier/statement.js"),
    ]
    .join("\n")
}

/// What makes the commitment to a list of files.
#[must_use]
pub fn list_library() -> String {
    let [bytes, digests] = [include_str!("verifier/bytes.js"), include_str!("verifier/digest.js")];
    [bytes, digests, include_str!("verifier/commitment.js"), include_str!("verifier/sha256.js")]
        .join("\n")
}

impl Verifier {
    fn assemble() -> Self {
        let script = format!(
            "\n\"use strict\";\n(() => {{\n{}}})();\n",
            tables::names() + &speaking(&CATALOGUES[..1], &SCRIPT)
        );
        let source =
            |text: &str| format!("'sha256-{}'", STANDARD.encode(Hash::of(text.as_bytes()).0));
        let policy = format!(
            "default-src 'none'; script-src {}; style-src {}; img-src data:; base-uri 'none'; \
             form-action 'none'",
            source(&script),
            source(STYLE)
        );
        let page = PAGE
            .replace("{{policy}}", &policy)
            .replace("{{style}}", STYLE)
            .replace("{{script}}", &script);
        Self { page, policy }
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::payload::StatementKind;

    use super::*;

    #[test]
    fn every_statement_type_has_a_display_name() {
        for kind in StatementKind::ALL {
            assert_ne!(kind_name(kind.as_str()), kind.as_str());
        }
        assert_eq!(kind_name("nda-check"), "NDA check");
        assert_eq!(kind_name("unknown"), "unknown");
    }

    #[test]
    fn it_is_one_page_that_refers_to_nothing_else() {
        let page = page();
        assert_eq!((page.matches("<script").count(), page.matches("</script").count()), (1, 1));
        assert_eq!((page.matches("<style").count(), page.matches("</style").count()), (1, 1));
        // JSDoc types have double braces too; no placeholder may be left outside them.
        let mut code = page.lines().filter(|line| !line.trim_start().starts_with("* @"));
        assert!(!code.any(|line| line.contains("{{")) && !page.contains("<!--"));
        // The name of SVG is an address that nobody asks for.
        let elsewhere: Vec<&str> =
            page.lines().filter(|line| line.contains("http:") || line.contains("https:")).collect();
        assert_eq!(elsewhere, ["const SVG = \"http://www.w3.org/2000/svg\";"]);
        // What writes base64url is a function, and no address.
        let page = page.replace("ase64url(", "");
        for way in ["src=", "@import", "url(", "import(", "fetch(", "XMLHttpRequest", "WebSocket"] {
            assert!(!page.contains(way), "{way}");
        }
    }

    #[test]
    fn every_catalogue_has_what_the_script_says_and_nothing_else() {
        let ids = |text: &'static str| -> Vec<&str> {
            text.lines().filter_map(|line| line.split_once(" = ")).map(|(id, _)| id).collect()
        };
        let (script, known) = (SCRIPT.concat(), ids(CATALOGUES[0].1));
        for (code, text) in CATALOGUES {
            assert!(fluent_bundle::FluentResource::try_new(text.to_owned()).is_ok(), "{code}");
            assert_eq!(ids(text), known, "{code}");
        }
        for (at, call) in script.match_indices("say(\"") {
            let (id, _) = script[at + call.len()..].split_once('"').unwrap();
            assert!(known.contains(&id), "{id}");
        }
        for id in known {
            if let Some(kind) = id.strip_prefix("kind-") {
                assert!(StatementKind::parse(kind).is_some(), "{id}");
                continue;
            }
            let groups = ["lane-", "role-", "reader-", "scope-", "side-"];
            let value = groups.iter().find_map(|group| id.strip_prefix(group)).unwrap_or(id);
            assert!(script.contains(&format!("\"{value}\"")), "{id}");
        }
    }

    #[test]
    fn what_a_pack_says_is_never_markup() {
        for way in ["innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval("] {
            assert!(!page().contains(way), "{way}");
        }
    }
}
