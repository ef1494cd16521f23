//! Covered words become redaction marks of about the same width, so that the text around them stays in place.

use std::collections::{BTreeMap, BTreeSet};

use super::{Links, Part};
use crate::finding::Channel;
use crate::fix::ooxml::edit::escaped;
use crate::fix::{Effect, Job};
use crate::read::ooxml::tree::Tree;
use crate::read::ooxml::unseen::flow::{MARK_WIDTH, measure};
use crate::read::ooxml::unseen::{Cause, MARK, has_words};

/// Marks between two spaces, which let a long redaction wrap.
const MARKS_MAX: usize = 8;

/// Width of the usual fonts of Office relative to Helvetica.
const USUAL_WIDTH: f64 = 0.92;

pub(super) fn redact(job: &mut Job, part: &mut Part<'_>, tree: &Tree<'_>, links: &mut Links) {
    let (unseen, mut counts, mut redacted) =
        (part.unseen, BTreeMap::<Cause, u64>::new(), BTreeSet::new());
    for node in unseen.texts().filter_map(|at| tree.node(at)) {
        let (text, mut copy) = (node.text(), String::new());
        for (stretch, cause) in unseen.split(node.at, &text) {
            match cause.filter(|cause| *cause != Cause::Paper && has_words(stretch)) {
                Some(cause) => {
                    *counts.entry(cause).or_default() += 1;
                    copy.push_str(&marks(stretch));
                }
                None => copy.push_str(stretch),
            }
        }
        if copy == text {
            continue;
        }
        let name = node.full_name();
        let space = if node.get("space").is_some() { " xml:space=\"preserve\"" } else { "" };
        part.edits.swap(node.at, format!("<{name}{space}>{}</{name}>", escaped(&copy)));
        part.drop_fallback(node, links);
        redacted.insert(node.at);
        // The target of a link often repeats its text.
        if let Some(link) = node.parent().and_then(|run| run.path(&["rPr", "hlinkClick"])) {
            part.drop(link, links);
        }
        if let Some(link) =
            node.ancestors().find(|it| matches!(it.name(), "hyperlink" | "fldSimple"))
        {
            part.edits.unwrap(link.at);
            links.release(part.name, link);
        }
    }
    if !redacted.is_empty() {
        drop_instructions(part, &redacted);
    }
    for (cause, count) in counts {
        job.removed(part.path, Some(part.name), Channel::CoveredText, count);
        let (code, message) = match cause {
            Cause::Estimate => (
                "covered-text-estimated",
                "Words under a shape were replaced with black blocks. The file does not say exactly where its words are, \
                 so words next to the shape may be gone too. Look at the copy, and check that no text is left under the shape.",
            ),
            _ => (
                "covered-text-removed",
                "Text that a highlight, fill, shape or image hid was replaced with black blocks.",
            ),
        };
        job.note(part.path, Effect::Changed, code, message);
    }
}

/// Drops the instructions of link fields whose text was redacted.
fn drop_instructions(part: &mut Part<'_>, redacted: &BTreeSet<usize>) {
    let mut fields: Vec<(Vec<usize>, String)> = Vec::new();
    for node in part.root.descendants() {
        match (node.name(), fields.last_mut()) {
            ("fldChar", _) if node.is("fldCharType", "begin") => {
                fields.push((Vec::new(), String::new()))
            }
            ("fldChar", _) if node.is("fldCharType", "end") => _ = fields.pop(),
            ("instrText", Some((elements, instruction))) => {
                elements.push(node.at);
                instruction.push_str(&node.text());
            }
            ("t", Some((elements, instruction)))
                if redacted.contains(&node.at)
                    && instruction.trim_start().starts_with("HYPERLINK") =>
            {
                elements.drain(..).for_each(|at| part.edits.drop(at));
            }
            _ => {}
        }
    }
}

/// Marks in place of a text, which do not tell how long its words were.
fn marks(text: &str) -> String {
    let words = text.trim();
    let start = text.len() - text.trim_start().len();
    let count = (measure("Helvetica", words) * USUAL_WIDTH / MARK_WIDTH).round().max(1.0) as usize;
    let mut marks = text[..start].to_owned();
    for at in 0..count {
        marks.extend((at > 0 && at.is_multiple_of(MARKS_MAX)).then_some(' '));
        marks.push(MARK);
    }
    marks + &text[start + words.len()..]
}
