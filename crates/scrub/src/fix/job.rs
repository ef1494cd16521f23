//! The state of one copy: its options, the replacements to make, and the record of what was done.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{Effect, Hidden, Note, Removed, mail, odf, outlook, pdf, picture, tar, text, zip};
use crate::anonymize::pictures::{Album, Sighting};
use crate::anonymize::{Edit, PlannedArea, Replacer};
use crate::finding::Channel;
use crate::kind::Kind;
use crate::limits::Budget;
use crate::ocr::Ocr;
use crate::report::Reason;
use crate::scan::Scanner;

/// One file that is being copied, with all that is inside it.
pub(crate) struct Job {
    pub(crate) budget: Budget,
    /// What to do with hidden cells that visible ones depend on.
    pub(crate) hidden: Hidden,
    pub(crate) ocr: Option<Arc<dyn Ocr>>,
    /// Set when the copy is anonymized, not only cleaned.
    pub(crate) replacer: Option<Arc<Replacer>>,
    /// Reads anonymized copies, to verify that no planned value remains.
    pub(crate) verifier: Option<Arc<Scanner>>,
    /// Extracts the text of a part that is converted.
    pub(crate) reader: Option<Arc<Scanner>>,
    /// Set when the copy is made only to find the pictures that it would have.
    pub(crate) album: Option<Arc<Album>>,
    /// Whether an image file is copied although no OCR engine has read it.
    pub(crate) allows_unread_images: bool,
    /// The parts that the document's headers, footers and slide masters show.
    pub(crate) template_parts: BTreeSet<String>,
    /// The names of the Outlook messages whose copies are `.eml` files.
    pub(crate) converted: BTreeSet<String>,
    pub(crate) removed: Vec<Removed>,
    pub(crate) notes: Vec<Note>,
    /// Occurrences replaced so far, by row of the plan.
    pub(crate) replaced: BTreeMap<usize, u64>,
    /// The texts that replaced them.
    pub(crate) inserted: BTreeSet<String>,
    /// Those that the PDF file which is being copied has too little room for.
    pub(crate) squeezed: BTreeSet<String>,
}

impl Job {
    pub(crate) fn new(budget: Budget) -> Self {
        Self {
            budget,
            hidden: Hidden::default(),
            ocr: None,
            replacer: None,
            verifier: None,
            reader: None,
            album: None,
            allows_unread_images: false,
            template_parts: BTreeSet::new(),
            converted: BTreeSet::new(),
            removed: Vec::new(),
            notes: Vec::new(),
            replaced: BTreeMap::new(),
            inserted: BTreeSet::new(),
            squeezed: BTreeSet::new(),
        }
    }

    /// Copies one file of any kind. Borrowed where nothing had to change.
    pub(crate) fn file<'b>(
        &mut self,
        path: &[String],
        bytes: &'b [u8],
    ) -> Result<Cow<'b, [u8]>, Reason> {
        let depth = u32::try_from(path.len()).unwrap_or(u32::MAX);
        if depth > self.budget.limits().depth_max {
            return Err(Reason::TooDeep);
        }
        match Kind::of(bytes) {
            Kind::Pdf if let Some(plain) = picture::replace_pdf_metafile(self, path, bytes) => {
                Ok(Cow::Owned(plain))
            }
            Kind::Pdf => pdf::fix(self, path, bytes).map(Cow::Owned),
            Kind::Zip => zip::fix(self, path, bytes).map(Cow::Owned),
            Kind::OpenDocument => odf::fix_flat(self, path, bytes).map(Cow::Owned),
            Kind::Tar => tar::fix(self, path, bytes).map(Cow::Owned),
            Kind::Gzip => tar::fix_gzip(self, path, bytes).map(Cow::Owned),
            kind @ (Kind::Png
            | Kind::Jpeg
            | Kind::Gif
            | Kind::Tiff
            | Kind::Webp
            | Kind::Heic
            | Kind::Bmp
            | Kind::Metafile
            | Kind::Svg) => picture::fix(self, path, kind, bytes),
            _ if !self.is_anonymizing() => Ok(Cow::Borrowed(bytes)),
            Kind::Eml if mail::is_memo(path, bytes) => {
                Ok(text::anonymize(self, path, Kind::Text, bytes))
            }
            Kind::Eml => mail::anonymize(self, path, bytes).map(Cow::Owned),
            Kind::Ole => {
                Ok(outlook::anonymize(self, path, bytes)?.map_or(Cow::Borrowed(bytes), Cow::Owned))
            }
            kind @ (Kind::Text | Kind::Json | Kind::Xml | Kind::Html | Kind::Notebook) => {
                Ok(text::anonymize(self, path, kind, bytes))
            }
            _ => Ok(Cow::Borrowed(bytes)),
        }
    }

    /// What was removed, for callers that cannot be told of a refusal otherwise than by an error.
    pub(super) fn into_removed(self) -> Result<Vec<Removed>, Reason> {
        let is_refused = self.notes.iter().any(|note| note.effect == Effect::Refused);
        if is_refused { Err(Reason::NoReader) } else { Ok(self.removed) }
    }

    /// Records what was removed; nothing if `count` is 0.
    pub(crate) fn removed(
        &mut self,
        path: &[String],
        part: Option<&str>,
        channel: Channel,
        count: u64,
    ) {
        if count > 0 {
            let part = part.map(str::to_owned);
            self.removed.push(Removed { path: path.to_vec(), part, channel, count });
        }
    }

    /// Tells the user, in a plain sentence, of a loss or of something kept on purpose.
    pub(crate) fn note(
        &mut self,
        path: &[String],
        effect: Effect,
        code: &'static str,
        message: impl Into<String>,
    ) {
        let note = Note { path: path.to_vec(), effect, code, message: message.into() };
        // The notes of one file are close together, and an archive may have very many files.
        if !self.notes.iter().rev().take(1000).any(|known| *known == note) {
            self.notes.push(note);
        }
    }

    pub(crate) const fn is_anonymizing(&self) -> bool {
        self.replacer.is_some()
    }

    /// The replacements for a text, in order and disjoint. They are not counted; see [`Self::count`].
    pub(crate) fn find(&self, text: &str) -> Vec<Edit> {
        self.replacer.as_ref().map(|replacer| replacer.find(text)).unwrap_or_default()
    }

    /// Whether one of these edits replaces a passage, which a formula would put together again.
    pub(crate) fn has_passage(&self, edits: &[Edit]) -> bool {
        self.replacer
            .as_ref()
            .is_some_and(|it| edits.iter().any(|edit| it.rows[edit.row].is_passage()))
    }

    /// Whether a text has a figure that the plan names as a term. A formula would calculate it again, whereas one that shows
    /// an account number reads another replaced cell.
    pub(crate) fn has_figure(&self, text: &str) -> bool {
        let is_figure = |edit: &Edit| {
            self.replacer
                .as_ref()
                .is_some_and(|it| it.rows[edit.row].is_figure() || it.rows[edit.row].is_passage())
        };
        self.find(text).iter().any(is_figure)
    }

    /// Counts replacements that were made.
    pub(crate) fn count(&mut self, edits: &[Edit]) {
        for edit in edits.iter().filter(|edit| !edit.is_continuation) {
            *self.replaced.entry(edit.row).or_default() += 1;
        }
        for Edit { with, row, .. } in edits.iter().filter(|edit| !edit.is_redaction) {
            let with = with.trim();
            // A stand-in may keep words of its value, such as a legal form.
            let is_new = |it: &Arc<Replacer>| {
                !it.rows[*row].value.to_lowercase().contains(&with.to_lowercase())
            };
            if with.len() > 2
                && self.inserted.len() < 2 * crate::anonymize::Decisions::ITEMS_MAX
                && !self.inserted.contains(with)
                && self.replacer.as_ref().is_some_and(is_new)
            {
                self.inserted.insert(with.to_owned());
            }
        }
    }

    /// A decoded text with its replacements made and counted.
    pub(crate) fn replace<'t>(&mut self, text: &'t str) -> Cow<'t, str> {
        let edits = self.find(text);
        self.count(&edits);
        Edit::apply(text, &edits)
    }

    /// Like [`Self::replace`], for the name of a file, sheet or range: a replacement has only letters, digits and
    /// `-_.@ `, and a space only where the original had one.
    pub(crate) fn replace_name<'t>(&mut self, name: &'t str) -> Cow<'t, str> {
        let mut edits = self.find(name);
        edits.iter_mut().for_each(|edit| edit.fit_name(name));
        self.count(&edits);
        Edit::apply(name, &edits)
    }

    /// The name of a font without a party's name. Readers then show the text in a substitute.
    pub(crate) fn replace_font<'t>(&mut self, name: &'t str) -> Cow<'t, str> {
        let mut edits = self.replacer.as_ref().map(|it| it.find_in_font(name)).unwrap_or_default();
        edits.iter_mut().for_each(|edit| edit.fit_name(name));
        self.count(&edits);
        Edit::apply(name, &edits)
    }

    /// Whether a picture is to be replaced by a placeholder, which is counted. While pictures are being planned, it is
    /// examined instead, and all are replaced, which is quickest.
    pub(crate) fn replaces_picture(
        &mut self,
        id: &str,
        describe: impl FnOnce(&Self) -> Option<Sighting>,
    ) -> bool {
        if let Some(album) = &self.album {
            album.add(id, || describe(self));
            return true;
        }
        let Some((row, false)) = self.replacer.as_ref().and_then(|it| it.picture(id)) else {
            return false;
        };
        *self.replaced.entry(row).or_default() += 1;
        true
    }

    /// The boxes that the plan draws on a PDF or image file. They are counted.
    pub(crate) fn areas_on(&mut self, file: &[u8]) -> Vec<PlannedArea> {
        let mut areas = Vec::new();
        for (row, value, area) in self.replacer.iter().flat_map(|it| it.areas_on(file)) {
            if let Some(album) = &self.album {
                album.add(value, || None);
            }
            *self.replaced.entry(row).or_default() += 1;
            areas.push(area.clone());
        }
        areas
    }

    /// A path with each of its names replaced. A known file extension stays.
    pub(crate) fn replace_path(&mut self, path: &str) -> String {
        let converted = self.converted.contains(path).then(|| outlook::name_of_copy(path));
        let path = converted.as_deref().unwrap_or(path);
        let replace = |name: &str| {
            let known = Kind::promised_by(name).and_then(|_| name.rfind('.'));
            let (stem, extension) = name.split_at(known.unwrap_or(name.len()));
            // The underscore makes the name an identifier, in which case means nothing.
            self.replace_name(&format!("_{stem}"))[1..].to_owned() + extension
        };
        path.split('/').map(replace).collect::<Vec<_>>().join("/")
    }

    /// Replaces in a text that is split into runs. A stand-in goes into the run where its value starts. Returns
    /// whether any run changed.
    pub(crate) fn replace_runs(&mut self, runs: &mut [String]) -> bool {
        let whole = runs.concat();
        let edits = self.find(&whole);
        if edits.is_empty() {
            return false;
        }
        self.count(&edits);
        let (mut start, mut next) = (0, 0);
        for run in runs {
            let (mut at, end) = (start, start + run.len());
            run.clear();
            while let Some(edit) = edits.get(next).filter(|edit| edit.range.start < end) {
                if edit.range.start >= start {
                    run.push_str(&whole[at..edit.range.start]);
                    run.push_str(&edit.with);
                }
                at = edit.range.end.min(end);
                if edit.range.end > end {
                    break;
                }
                next += 1;
            }
            run.push_str(&whole[at..end]);
            start = end;
        }
        true
    }
}
