//! Office Open XML (ISO/IEC 29500): documents, workbooks and presentations. Parts that nobody sees go
//! with the relations that lead to them; the others lose what is hidden and keep all else as it is.

mod chart;
mod docx;
pub(in crate::fix) mod edit;
mod package;
mod pptx;
mod redact;
mod refer;
mod vocabulary;
mod xlsx;

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Write as _};

use ::zip::ZipWriter;

use super::Job;
use super::office::markup;
use super::office::rename::{self, Renamer};
use super::office::tally::Tally;
use super::zip::plain;
use crate::finding::Channel;
use crate::kind::Kind;
use crate::read::zip::Archive;
use crate::report::Reason;
use edit::{Edits, Step, apply, steps};
use package::{Cuts, Package, Plan, text_of};
use vocabulary::OfficeOpenXml;

/// What the parts of each kind of document need to know of the others.
enum Editor {
    Docx(Box<docx::Document>),
    Xlsx(Box<xlsx::Book>),
    Pptx(pptx::Deck),
}

impl Editor {
    fn new(
        job: &Job,
        kind: Kind,
        package: &mut Package,
        tally: &mut Tally,
    ) -> Result<Self, Reason> {
        Ok(match kind {
            Kind::Docx => Self::Docx(Box::new(docx::Document::of(package))),
            Kind::Xlsx => {
                let book = xlsx::Book::of(package, job, tally)?;
                book.erase(package, tally);
                Self::Xlsx(Box::new(book))
            }
            _ => Self::Pptx(pptx::Deck::of(package)?),
        })
    }

    fn cuts(&self) -> Cuts {
        match self {
            Self::Docx(_) => Cuts::default(),
            Self::Xlsx(book) => book.cuts.clone(),
            Self::Pptx(deck) => Cuts { parts: deck.doomed(), ..Cuts::default() },
        }
    }

    fn book(&self) -> Option<&xlsx::Book> {
        if let Self::Xlsx(book) = self { Some(&**book) } else { None }
    }
}

pub(super) fn fix(
    job: &mut Job,
    path: &[String],
    kind: Kind,
    archive: &mut Archive<'_>,
) -> Result<Vec<u8>, Reason> {
    let comments = u64::from(!archive.comment().is_empty());
    let mut package = Package::load(job, archive)?;
    let mut tally = Tally::default();
    redact::redact(job, path, kind, &mut package, &mut tally)?;
    let editor = Editor::new(job, kind, &mut package, &mut tally)?;
    tally.add(Channel::Comment, comments);
    tally.end_part(job, path, None);
    let (plan, mut objects) = decide(job, path, &package, editor.cuts());
    if package.main().is_none_or(|main| !plan.kept.contains(&main)) {
        return Err(Reason::Broken);
    }
    let renamer = Renamer::new(job, editor.book().map(|book| &book.model).as_slice());
    if job.album.is_some() {
        let templates = plan.kept.iter().filter(|name| is_template(name));
        let related = templates.flat_map(|name| package.related(name));
        job.template_parts = related.map(|(_, target)| target).collect();
    }
    let mut replaced = xlsx::Replaced::default();
    let mut copy = ZipWriter::new(Cursor::new(Vec::new()));
    for (mut name, text) in plan.entries(&package, path.last().map_or("", String::as_str))? {
        let content = package.bytes(&name);
        let content = if is_xml(&name) {
            let mut text = match text {
                Some(text) => text,
                None => clean(job, &editor, &plan, &name, &text_of(content), &mut tally)?,
            };
            tally.end_part(job, path, Some(&name));
            if job.is_anonymizing() {
                if let Some(book) = editor.book() {
                    text = book.replace_values(job, &renamer, &name, text, &mut replaced)?;
                }
                text = markup::anonymize(job, &renamer, &mut OfficeOpenXml::default(), &text)?;
            }
            text.into_bytes()
        } else {
            // What cannot be fixed stays as it is; a scan of the copy says so.
            let fixed = objects.remove(&name).unwrap_or_else(|| {
                let fixed = job.file(&inner(path, &name), content);
                fixed.map_or_else(|_| content.to_vec(), |fixed| fixed.into_owned())
            });
            name = rename::path(job, &name);
            fixed
        };
        copy.start_file(name, plain()).map_err(|_| Reason::Broken)?;
        copy.write_all(&content).map_err(|_| Reason::Broken)?;
    }
    plan.note(job, path, &package, &mut tally);
    if let Some(book) = editor.book() {
        book.model.warn(&replaced.changes, renamer.renamed_sheets(), &mut tally);
    }
    tally.tell(job, path);
    Ok(copy.finish().map_err(|_| Reason::Broken)?.into_inner())
}

/// Whether a part is repeated on many pages or slides, as a letterhead is.
fn is_template(name: &str) -> bool {
    ["word/header", "word/footer", "ppt/slideMasters/", "ppt/slideLayouts/"]
        .iter()
        .any(|it| name.starts_with(it))
}

fn inner(path: &[String], name: &str) -> Vec<String> {
    path.iter().cloned().chain([name.to_owned()]).collect()
}

/// What stays, with the copies of embedded objects. Cleaning removes all objects; anonymizing removes those in which a
/// planned value would remain.
fn decide(
    job: &mut Job,
    path: &[String],
    package: &Package,
    mut cuts: Cuts,
) -> (Plan, BTreeMap<String, Vec<u8>>) {
    let plan = Plan::new(package, &cuts, job.is_anonymizing());
    let mut objects = BTreeMap::new();
    for name in &plan.objects {
        match job.verified(&inner(path, name), package.bytes(name), false) {
            Ok(copy) => drop(objects.insert(name.clone(), copy.into_owned())),
            Err(_) => drop(cuts.parts.insert(name.clone(), Channel::Embedded)),
        }
    }
    let is_complete = objects.len() == plan.objects.len();
    (if is_complete { plan } else { Plan::new(package, &cuts, true) }, objects)
}

fn is_xml(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    [".xml", ".rels", ".vml"].iter().any(|ending| lower.ends_with(ending))
}

/// Name of the outermost element, which tells what a part is.
fn root_of(text: &str) -> Result<String, Reason> {
    let mut root = None;
    steps(text, |step| {
        if let Step::Open(element, 0) = step {
            root = Some(element.name().to_owned());
        }
    })?;
    root.ok_or(Reason::Broken)
}

/// One part of XML without what is hidden in it.
fn clean(
    job: &Job,
    editor: &Editor,
    plan: &Plan,
    name: &str,
    text: &str,
    tally: &mut Tally,
) -> Result<String, Reason> {
    let root = root_of(text)?;
    if matches!(root.as_str(), "coreProperties" | "Properties") {
        return package::properties(job, text, tally);
    }
    let mut edits = Edits::default();
    let none = BTreeSet::new();
    let gone = plan.gone(name).unwrap_or(&none);
    if !gone.is_empty() {
        refer::edit(text, gone, &mut edits)?;
    }
    match editor {
        Editor::Docx(document) => document.edit(&root, text, &mut edits, tally)?,
        Editor::Xlsx(book) => book.edit(name, &root, text, &mut edits, tally)?,
        Editor::Pptx(deck) => deck.edit(&root, text, gone, &mut edits, tally)?,
    }
    edits.drop_emptied(text)?;
    let (text, comments) = apply(text, &edits)?;
    tally.add(Channel::OtherPart, comments);
    Ok(text)
}
