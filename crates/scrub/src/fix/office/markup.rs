//! Replaces planned values in an XML part. A vocabulary says where the format has free text; all else stays byte for
//! byte.

use std::ops::Range;

use super::rename::{Renamer, Syntax};
use crate::fix::Job;
use crate::fix::ooxml::edit::{Step, escaped, escaped_attribute, located_steps, rewrite, spliced};
use crate::read::xml::Element;
use crate::report::Reason;

/// What an element's own text is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// The runs inside it form one text; white space between them does not count.
    Paragraph,
    /// The same, and its own text is a run too.
    MixedParagraph,
    Run,
    /// A run that loses white space at its ends unless it has `xml:space`.
    TrimmedRun,
    /// It stands for these characters.
    Gap(&'static str),
    /// A piece of a field's instruction, and what ends one.
    Instruction,
    FieldMark,
    /// A phonetic guide, which would give away the text that it belongs to.
    Guide,
    Whole(Syntax),
    /// Text of an unknown element. A number there is a measurement or an ID.
    Unknown,
    Structure,
}

pub(in crate::fix) trait Vocabulary {
    /// Called once for each element, in order, before its attributes.
    fn role(&mut self, parent: (&str, Role), element: &Element<'_>) -> Role;

    /// What an attribute holds, by its name without prefix; `None` if it is structural.
    fn attribute(&self, parent: &str, element: &Element<'_>, name: &str) -> Option<Syntax>;
}

struct Run {
    range: Range<usize>,
    text: String,
    is_gap: bool,
    /// Where `xml:space` goes if it is needed.
    space: Option<usize>,
}

#[derive(Default)]
struct Paragraph {
    runs: Vec<Run>,
    instruction: Vec<Run>,
    guides: Vec<Range<usize>>,
}

struct Frame {
    name: String,
    role: Role,
    space: Option<usize>,
    /// Text that belongs to no paragraph.
    own: Vec<Run>,
}

struct Pass<'p> {
    job: &'p mut Job,
    renamer: &'p Renamer,
    frames: Vec<Frame>,
    paragraphs: Vec<Paragraph>,
    splices: Vec<(Range<usize>, String)>,
}

pub(in crate::fix) fn anonymize(
    job: &mut Job,
    renamer: &Renamer,
    vocabulary: &mut dyn Vocabulary,
    text: &str,
) -> Result<String, Reason> {
    let mut pass =
        Pass { job, renamer, frames: Vec::new(), paragraphs: Vec::new(), splices: Vec::new() };
    located_steps(text, |step, range| match step {
        Step::Open(element, _) => {
            let is_empty = text[range.clone()].ends_with("/>");
            pass.open(vocabulary, element, range, is_empty);
        }
        Step::Text(piece) => pass.text(&piece, range),
        Step::Close(_, span) => pass.close(span.start..span.end),
    })?;
    Ok(spliced(text, pass.splices))
}

impl Pass<'_> {
    fn open(
        &mut self,
        vocabulary: &mut dyn Vocabulary,
        element: &Element<'_>,
        tag: Range<usize>,
        is_empty: bool,
    ) {
        let (parent, parent_role) = self
            .frames
            .last()
            .map_or(("", Role::Structure), |frame| (frame.name.as_str(), frame.role));
        let role = vocabulary.role((parent, parent_role), element);
        let mut changes = Vec::new();
        for (name, raw) in element.raw_attributes().filter(|(name, _)| !name.starts_with("xmlns")) {
            let local = name.rsplit(':').next().unwrap_or(name);
            let Some(syntax) = vocabulary.attribute(parent, element, local) else { continue };
            let value = quick_xml::escape::unescape(&raw).unwrap_or_else(|_| raw.clone());
            if let Some(new) = self.renamer.rewrite(self.job, syntax, &value) {
                changes.push((name.to_owned(), Some(escaped_attribute(&new))));
            }
        }
        if !changes.is_empty() {
            let mut new = String::new();
            rewrite(&mut new, element, &changes, is_empty);
            self.splices.push((tag.clone(), new));
        }
        match role {
            Role::Paragraph | Role::MixedParagraph => self.paragraphs.push(Paragraph::default()),
            Role::FieldMark => {
                let runs = self.paragraphs.last_mut().map(|it| std::mem::take(&mut it.instruction));
                self.whole(Syntax::Field, &runs.unwrap_or_default());
            }
            _ => {}
        }
        let trims =
            matches!(role, Role::TrimmedRun | Role::Instruction) && element.get("space").is_none();
        let space = trims.then_some(tag.end - 1);
        self.frames.push(Frame { name: element.name().to_owned(), role, space, own: Vec::new() });
    }

    fn text(&mut self, text: &str, range: Range<usize>) {
        let Some(frame) = self.frames.last_mut() else { return };
        let runs = match (frame.role, self.paragraphs.last_mut()) {
            (Role::MixedParagraph | Role::Run | Role::TrimmedRun, Some(it)) => &mut it.runs,
            (Role::Instruction, Some(it)) => &mut it.instruction,
            (Role::Paragraph | Role::Structure, _) => return,
            _ => &mut frame.own,
        };
        match runs.last_mut().filter(|last| !last.is_gap && last.range.end == range.start) {
            Some(last) => {
                last.range.end = range.end;
                last.text.push_str(text);
            }
            None => {
                runs.push(Run { range, text: text.to_owned(), is_gap: false, space: frame.space })
            }
        }
    }

    fn close(&mut self, range: Range<usize>) {
        let Some(frame) = self.frames.pop() else { return };
        for run in frame.own.chunks(1) {
            match frame.role {
                Role::Whole(syntax) => self.whole(syntax, run),
                _ if run[0].text.contains(char::is_alphabetic) => self.whole(Syntax::Text, run),
                _ => {}
            }
        }
        match (frame.role, self.paragraphs.last_mut()) {
            (Role::Gap(text), Some(paragraph)) => {
                paragraph.runs.push(Run {
                    range,
                    text: text.to_owned(),
                    is_gap: true,
                    space: None,
                });
            }
            (Role::Guide, Some(paragraph)) => paragraph.guides.push(range),
            (Role::Paragraph | Role::MixedParagraph, _) => self.end_paragraph(),
            _ => {}
        }
    }

    fn end_paragraph(&mut self) {
        let Some(Paragraph { runs, instruction, guides }) = self.paragraphs.pop() else { return };
        self.whole(Syntax::Field, &instruction);
        let mut texts: Vec<String> = runs.iter().map(|run| run.text.clone()).collect();
        if !texts.is_empty() && self.job.replace_runs(&mut texts) {
            for (run, text) in runs.iter().zip(&texts) {
                self.put(run, text);
            }
            self.splices.extend(guides.into_iter().map(|range| (range, String::new())));
        }
    }

    /// Rewrites runs as one string, which goes into the first.
    fn whole(&mut self, syntax: Syntax, runs: &[Run]) {
        let text: String = runs.iter().map(|run| run.text.as_str()).collect();
        if text.is_empty() {
            return;
        }
        if let Some(new) = self.renamer.rewrite(self.job, syntax, &text) {
            for (at, run) in runs.iter().enumerate() {
                self.put(run, if at == 0 { &new } else { "" });
            }
        }
    }

    fn put(&mut self, run: &Run, text: &str) {
        if run.text == text || (run.is_gap && !text.is_empty()) {
            return;
        }
        if let Some(at) = run.space.filter(|_| text.trim() != text) {
            self.splices.push((at..at, " xml:space=\"preserve\"".to_owned()));
        }
        self.splices.push((run.range.clone(), escaped(text)));
    }
}
