//! SVG: planned values in text, also across spans, and in attributes.

use quick_xml::Reader;
use quick_xml::escape::{escape, partial_escape};
use quick_xml::events::{BytesStart, Event};

use crate::fix::Job;
use crate::read::xml::{Element, resolved};
use crate::report::Reason;

/// Elements that do not interrupt a text.
const INLINE: [&str; 5] = ["tspan", "textPath", "a", "span", "b"];

/// Attributes whose numbers could be mistaken for a planned value.
const GEOMETRY: [&str; 12] = [
    "d",
    "points",
    "transform",
    "style",
    "viewBox",
    "x",
    "y",
    "dx",
    "dy",
    "width",
    "height",
    "offset",
];

/// The drawing with stand-ins; `None` if it has no planned value.
pub(super) fn anonymize(job: &mut Job, bytes: &[u8]) -> Result<Option<Vec<u8>>, Reason> {
    let source =
        std::str::from_utf8(bytes).map_err(|_| Reason::Broken)?.trim_start_matches('\u{feff}');
    let mut reader = Reader::from_str(source);
    let (mut out, mut text, mut has_changed) = (String::new(), Text::default(), false);
    loop {
        let start = reader.buffer_position() as usize;
        let event = reader.read_event().map_err(|_| Reason::Broken)?;
        let raw = source.get(start..reader.buffer_position() as usize).ok_or(Reason::Broken)?;
        let (markup, is_inline) = match event {
            Event::Eof => break,
            Event::Text(piece) => {
                text.run.push_str(&piece.into_inner());
                continue;
            }
            Event::CData(piece) => {
                text.run.push_str(&piece.into_inner());
                continue;
            }
            Event::GeneralRef(reference) => {
                text.run.push_str(&resolved(reference));
                continue;
            }
            Event::Start(tag) | Event::Empty(tag) => {
                let changed = attributes(job, &tag, raw.ends_with("/>"));
                has_changed |= changed.is_some();
                let is_inline = INLINE.contains(&tag.local_name().into_inner());
                (changed.unwrap_or_else(|| raw.to_owned()), is_inline)
            }
            Event::End(tag) => (raw.to_owned(), INLINE.contains(&tag.local_name().into_inner())),
            _ => (raw.to_owned(), false),
        };
        text.runs.push(std::mem::take(&mut text.run));
        text.markup.push(markup);
        if !is_inline {
            has_changed |= std::mem::take(&mut text).write(job, &mut out);
        }
    }
    has_changed |= text.write(job, &mut out);
    Ok(has_changed.then(|| out.into_bytes()))
}

/// Runs of one text, each with the markup that follows it.
#[derive(Default)]
struct Text {
    runs: Vec<String>,
    markup: Vec<String>,
    /// The run that is being read.
    run: String,
}

impl Text {
    /// Writes it with stand-ins; `false` if there are none.
    fn write(mut self, job: &mut Job, out: &mut String) -> bool {
        let mut has_changed = job.replace_runs(&mut self.runs);
        for (run, markup) in self.runs.iter().zip(&self.markup) {
            // A span may be a line of its own, with no space before the next.
            let replaced = job.replace(run);
            has_changed |= replaced != run.as_str();
            out.push_str(&partial_escape(&*replaced));
            out.push_str(markup);
        }
        has_changed
    }
}

/// A tag with stand-ins in its attributes; `None` if it needs none.
fn attributes(job: &mut Job, tag: &BytesStart<'_>, is_empty: bool) -> Option<String> {
    let element = Element::new(tag);
    let (mut out, mut has_changed) = (format!("<{}", element.full_name()), false);
    for ((name, raw), (local, value)) in element.raw_attributes().zip(element.everything()) {
        let is_text = local != "xmlns" && !GEOMETRY.contains(&local) && !value.starts_with("data:");
        let replaced = is_text.then(|| job.replace_name(&value)).filter(|it| *it != value);
        has_changed |= replaced.is_some();
        let value =
            replaced.map_or_else(|| raw.replace('"', "&quot;"), |it| escape(&*it).into_owned());
        out.extend([" ", name, "=\"", value.as_str(), "\""]);
    }
    out.push_str(if is_empty { "/>" } else { ">" });
    has_changed.then_some(out)
}
