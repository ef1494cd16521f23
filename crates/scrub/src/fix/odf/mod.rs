//! OpenDocument (OASIS 1.3): texts, sheets and presentations, as packages or as one flat XML file.
//! Parts that nobody sees go with what names them; the others lose what is hidden.

mod book;
mod content;
mod redact;
mod values;
mod vocabulary;

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Write as _};

use ::zip::write::SimpleFileOptions;
use ::zip::{CompressionMethod, ZipWriter};

use super::office::markup;
use super::office::rename::{self, Renamer};
use super::office::tally::{Loss, Tally};
use super::office::workbook::{Changes, Workbook};
use super::ooxml::edit::{Edits, Step, apply, steps};
use super::zip::{parts, plain};
use super::{Job, blackout};
use crate::finding::Channel;
use crate::kind::Kind;
use crate::read::odf::images::{self, Image};
use crate::read::odf::styles::Styles;
use crate::read::odf::{is_sealed, scene, styles_of};
use crate::read::xml::{Node, walk};
use crate::read::zip::Archive;
use crate::report::Reason;
use book::{Book, Sources};
use vocabulary::{OpenDocument, is_image};

const CONTENT: &str = "content.xml";
const PREVIEWS: &str = "ObjectReplacements/";
const MIMETYPE: &str = "mimetype";
const MANIFEST: &str = "META-INF/manifest.xml";

/// Parts of a document by name; what follows the name of a folder belongs to an object in it.
const KEPT: [&str; 5] = [MIMETYPE, CONTENT, "styles.xml", "meta.xml", "settings.xml"];

/// Folders that go, and what is in them.
const GONE: [(&str, Channel); 6] = [
    ("Thumbnails/", Channel::Thumbnail),
    ("Versions/", Channel::Version),
    ("VersionList.xml", Channel::Version),
    ("Basic/", Channel::Macro),
    ("Scripts/", Channel::Macro),
    ("Dialogs/", Channel::Macro),
];

type Parts = BTreeMap<String, Vec<u8>>;

pub(super) fn fix(
    job: &mut Job,
    path: &[String],
    archive: &mut Archive<'_>,
) -> Result<Vec<u8>, Reason> {
    let comments = u64::from(!archive.comment().is_empty());
    let parts: Parts = parts(job, archive)?.into_iter().collect();
    let text = |name: &str| parts.get(name).map(|bytes| text_of(bytes)).unwrap_or_default();
    if is_sealed(&text(MANIFEST)) {
        return Err(Reason::Encrypted);
    }
    if !parts.contains_key(CONTENT) {
        return Err(Reason::Broken);
    }
    job.removed(path, None, Channel::Comment, comments);
    let plan = Plan::new(&parts, job.is_anonymizing());
    let mut document = Document { job, path, plan, tally: Tally::default() };
    document.drop_previews(&parts);
    let inner = document.plan.kept.iter().filter(|name| name.ends_with("/content.xml"));
    let charts: Vec<String> =
        inner.map(|name| text(name)).filter(|it| it.contains("<office:chart")).collect();
    let main = document.clean(Some(CONTENT), &text(CONTENT), &text("styles.xml"), &charts, None)?;
    let mut cleaned = BTreeMap::new();
    for name in
        document.plan.kept.clone().iter().filter(|it| it.ends_with(".xml") && *it != CONTENT)
    {
        let outer = Some(&main.book.model);
        cleaned.insert(
            name.clone(),
            document.clean(Some(name), &text(name), &text(&styles_of(name)), &[], outer)?,
        );
    }
    cleaned.insert(CONTENT.to_owned(), main);
    document.plan.drop_unused_objects(&cleaned);
    cleaned.retain(|name, _| document.plan.keeps(name));
    let uses: Vec<Image> =
        cleaned.values_mut().flat_map(|part| std::mem::take(&mut part.images)).collect();
    let uses = images::by_part(&uses);
    let renamer =
        Renamer::new(document.job, &cleaned.values().map(|it| &it.book.model).collect::<Vec<_>>());

    let mut copy = ZipWriter::new(Cursor::new(Vec::new()));
    // Programs look at the first bytes, so this part comes first and as it is.
    let first = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    add(&mut copy, MIMETYPE, first, parts.get(MIMETYPE).map_or(&[], Vec::as_slice))?;
    for (name, bytes) in &parts {
        if let Some(part) = cleaned.remove(name) {
            add(&mut copy, name, plain(), document.finish(name, part, &renamer)?.as_bytes())?;
        } else if document.plan.kept.contains(name) {
            let erased = uses
                .get(name.as_str())
                .and_then(|uses| redact::pixels(bytes, uses, &mut document.tally));
            document.tally.end_part(document.job, path, Some(name));
            let bytes = erased.as_ref().unwrap_or(bytes);
            // What cannot be fixed stays as it is; a scan of the copy says so.
            let fixed = document.job.file(&inner_path(path, name), bytes);
            let name = if is_image(name) { rename::path(document.job, name) } else { name.clone() };
            add(&mut copy, &name, plain(), fixed.as_deref().unwrap_or(bytes))?;
        }
    }
    let Document { job, plan, mut tally, .. } = document;
    let manifest =
        markup::anonymize(job, &renamer, &mut OpenDocument, &plan.manifest(&text(MANIFEST))?)?;
    add(&mut copy, MANIFEST, plain(), manifest.as_bytes())?;
    for name in parts.keys().filter(|name| !plan.keeps(name)) {
        let known = GONE.iter().find(|(begin, _)| name.starts_with(begin));
        let is_object = plan.objects_gone.iter().any(|object| name.starts_with(object));
        let other = if is_object { Channel::Embedded } else { Channel::OtherPart };
        let channel = known.map_or(other, |(_, channel)| *channel);
        job.removed(path, Some(name), channel, 1);
        // Indexes of macros are there even without any.
        let is_index = name.contains("/script-l") || name.contains("/dialog-l");
        tally.lose(Loss::Macros, u64::from(channel == Channel::Macro && !is_index));
    }
    tally.tell(job, path);
    Ok(copy.finish().map_err(|_| Reason::Broken)?.into_inner())
}

/// Fixes a document that is one XML file.
pub(super) fn fix_flat(job: &mut Job, path: &[String], bytes: &[u8]) -> Result<Vec<u8>, Reason> {
    let mut document = Document { job, path, plan: Plan::default(), tally: Tally::default() };
    let part = document.clean(None, &text_of(bytes), "", &[], None)?;
    let renamer = Renamer::new(document.job, &[&part.book.model]);
    let text = document.finish("document", part, &renamer)?;
    document.tally.tell(document.job, path);
    Ok(text.into_bytes())
}

/// One document that is being copied.
struct Document<'d> {
    job: &'d mut Job,
    path: &'d [String],
    plan: Plan,
    tally: Tally,
}

/// An XML part without what it hides.
struct Cleaned {
    text: String,
    book: Book,
    images: Vec<Image>,
}

impl Document<'_> {
    /// Removes the previews of tables, which are drawn again, and other images that cannot be rewritten and in which a
    /// planned value would remain.
    fn drop_previews(&mut self, parts: &Parts) {
        for (name, bytes) in parts.iter().filter(|it| it.0.starts_with(PREVIEWS) || is_image(it.0))
        {
            let is_of_table = name.starts_with("Pictures/TablePreview");
            let is_unsafe = !is_of_table
                && self.plan.keeps(name)
                && Kind::of(bytes) == Kind::Unknown
                && self.job.verified(&inner_path(self.path, name), bytes, false).is_err();
            self.tally.lose(Loss::Previews, u64::from(is_unsafe));
            if is_of_table || is_unsafe || !self.plan.keeps(name) {
                self.plan.kept.remove(name);
                self.plan.previews_gone.insert(name.clone());
            }
        }
    }

    fn clean(
        &mut self,
        name: Option<&str>,
        text: &str,
        named_styles: &str,
        charts: &[String],
        outer: Option<&Workbook>,
    ) -> Result<Cleaned, Reason> {
        let (styles, policy) = (Styles::new(&[named_styles, text]), self.job.hidden);
        let concealed = scene::concealed(text, &styles);
        let conceals = blackout::is_in_open_document(text, named_styles)?;
        let sources = Sources { styles: &styles, concealed: &concealed, charts, conceals, policy };
        let book = Book::of(text, &sources, &mut self.tally);
        let model = outer.filter(|_| book.model.sheets.is_empty()).unwrap_or(&book.model);
        let text = redact::redact(text, &concealed, &mut self.tally)?;
        let known = content::Known {
            plan: &self.plan,
            styles: &styles,
            concealed: &concealed,
            book: &book,
            model,
            policy,
        };
        let text = content::fix(&text, &known, &mut self.tally)?;
        self.tally.end_part(self.job, self.path, name);
        Ok(Cleaned { text, book, images: concealed.images })
    }

    /// Copies the files inside a part, and anonymizes it.
    fn finish(&mut self, name: &str, part: Cleaned, renamer: &Renamer) -> Result<String, Reason> {
        let text = redact::with_inline_files(part.text, |number, bytes| {
            let path = inner_path(self.path, &format!("{name}/binary {number}"));
            if Kind::of(bytes) != Kind::Unknown {
                return self
                    .job
                    .file(&path, bytes)
                    .ok()
                    .filter(|it| **it != *bytes)
                    .map(|it| it.into_owned());
            }
            // The preview of an object, which cannot be rewritten.
            let is_unsafe = self.job.verified(&path, bytes, false).is_err();
            self.tally.lose(Loss::Previews, u64::from(is_unsafe));
            is_unsafe.then(Vec::new)
        })?;
        if !self.job.is_anonymizing() {
            return Ok(text);
        }
        let mut changes = Changes::default();
        let text = values::replace(self.job, &text, &part.book.model, &mut changes)?;
        part.book.model.warn(&changes, renamer.renamed_sheets(), &mut self.tally);
        markup::anonymize(self.job, renamer, &mut OpenDocument, &text)
    }
}

fn inner_path(path: &[String], name: &str) -> Vec<String> {
    path.iter().cloned().chain([name.to_owned()]).collect()
}

fn add(
    copy: &mut ZipWriter<Cursor<Vec<u8>>>,
    name: &str,
    options: SimpleFileOptions,
    content: &[u8],
) -> Result<(), Reason> {
    copy.start_file(name, options).map_err(|_| Reason::Broken)?;
    copy.write_all(content).map_err(|_| Reason::Broken)
}

fn text_of(bytes: &[u8]) -> String {
    crate::text::decode(bytes).0.trim_start_matches('\u{feff}').to_owned()
}

/// What stays of a package.
#[derive(Default)]
struct Plan {
    kept: BTreeSet<String>,
    /// Names of objects that go; the picture that stands for each stays.
    objects_gone: BTreeSet<String>,
    previews_gone: BTreeSet<String>,
}

impl Plan {
    fn new(parts: &Parts, keeps_documents: bool) -> Self {
        let objects: BTreeSet<&str> = parts
            .keys()
            .filter_map(|name| name.split_once('/'))
            .filter(|(_, inner)| *inner == "content.xml")
            .map(|(object, _)| object)
            .collect();
        // Charts and formulas are drawn from what they hold; other objects hold whole documents, which anonymizing
        // rewrites unless they have objects of their own.
        let is_drawn = |object: &str| {
            let content = parts.get(&format!("{object}/content.xml"));
            content.is_some_and(|bytes| {
                let text = text_of(bytes);
                text.contains("<office:chart")
                    || text.contains("<math")
                    || (keeps_documents && !text.contains("<draw:object"))
            })
        };
        let drawn: BTreeSet<&str> = objects.iter().copied().filter(|o| is_drawn(o)).collect();
        let replaced = parts.keys().filter_map(|name| name.strip_prefix(PREVIEWS));
        let objects_gone: BTreeSet<String> = objects
            .iter()
            .copied()
            .chain(replaced)
            .filter(|object| !drawn.contains(object))
            .map(str::to_owned)
            .collect();
        let is_kept = |name: &str| {
            let own = KEPT.contains(&name) && name != MIMETYPE;
            let drawn_part = name.split_once('/').is_some_and(|(object, inner)| {
                drawn.contains(object)
                    && ([CONTENT, "styles.xml"].contains(&inner) || is_image(inner))
            });
            let shown = name.strip_prefix(PREVIEWS);
            let is_shown = shown.is_some_and(|object| objects_gone.contains(object));
            let is_picture =
                name.split_once('/').is_some_and(|(folder, _)| !objects.contains(folder))
                    && !GONE.iter().any(|(begin, _)| name.starts_with(begin))
                    && is_image(name);
            own || drawn_part || is_shown || is_picture
        };
        let kept = parts.keys().filter(|name| is_kept(name)).cloned().collect();
        Self { kept, objects_gone, previews_gone: BTreeSet::new() }
    }

    /// Removes the objects that were only on removed sheets and slides.
    fn drop_unused_objects(&mut self, cleaned: &BTreeMap<String, Cleaned>) {
        let mut used = BTreeSet::new();
        for part in [CONTENT, "styles.xml"].iter().filter_map(|name| cleaned.get(*name)) {
            walk(&part.text, |node| {
                if let Node::Open(element) = node
                    && let Some(target) = element.get("href")
                {
                    used.insert(target.trim_start_matches("./").trim_end_matches('/').to_owned());
                }
            });
        }
        let is_unused = |object: &str| {
            cleaned.contains_key(&format!("{object}/{CONTENT}")) && !used.contains(object)
        };
        self.kept.retain(|name| !name.split_once('/').is_some_and(|(object, _)| is_unused(object)));
    }

    /// Whether a part is in the copy.
    fn keeps(&self, name: &str) -> bool {
        name == MIMETYPE || name == MANIFEST || self.kept.contains(name)
    }

    /// The list of parts without those that go.
    fn manifest(&self, text: &str) -> Result<String, Reason> {
        let mut edits = Edits::default();
        steps(text, |step| {
            let Step::Open(element, at) = step else { return };
            if element.name() != "file-entry" {
                return;
            }
            let name = element.get("full-path").unwrap_or_default();
            let is_folder = name.ends_with('/') && name != "/";
            let has_parts = || self.kept.iter().any(|kept| kept.starts_with(&name));
            let stays = name == "/" || self.kept.contains(&name) || (is_folder && has_parts());
            if !stays {
                edits.drop(at);
            }
        })?;
        Ok(apply(text, &edits)?.0)
    }
}
