//! Looks at every page and form, decides what changes in their content, and makes the changes.

use std::collections::{BTreeMap, BTreeSet};

use lopdf::{Dictionary, Object, ObjectId, Stream};

use super::copies::Copies;
use super::edits::Edits;
use super::fonts::{Face, Fonts};
use super::images::{self, Values};
use super::stand_in::{self, StandIn};
use super::{areas, drawings, placeholders, set_content, strings, text_layer};
use crate::anonymize::PlannedArea;
use crate::anonymize::pictures::{Setting, Sighting, Subject};
use crate::finding::Channel;
use crate::fix::picture::text;
use crate::fix::{Effect, Job};
use crate::picture::pixels;
use crate::read::pdf::annotation::path_of;
use crate::read::pdf::canvas::{Canvas, Picture};
use crate::read::pdf::content::{self, Shared};
use crate::read::pdf::cover::Standing;
use crate::read::pdf::document::{Pdf, dict_of, name_of};
use crate::read::pdf::geometry::{Area, Rect};
use crate::read::pdf::layers::Layers;
use crate::read::pdf::lex::{Lexer, Token};
use crate::read::pdf::page::{Looked, view_alone, view_redacted};
use crate::read::pdf::pages::standing_of;
use crate::read::pdf::pictures::raster_of;
use crate::read::pdf::placements::Placements;
use crate::report::Reason;

/// In points. The shapes of a pattern are judged as if they lay on a page of this size.
const PATTERN_PAGE: [f64; 4] = [-1_000.0, -1_000.0, 1_000.0, 1_000.0];

/// What is to be changed in the objects of a document.
#[derive(Default)]
pub(super) struct Changes {
    /// By page or form.
    edits: BTreeMap<ObjectId, Edits>,
    /// Operators that paint, on each page, what its annotations cover.
    boxes: BTreeMap<ObjectId, String>,
    /// The resources that forms without their own use.
    inherited: BTreeMap<ObjectId, Dictionary>,
    placements: Placements,
    values: Values,
    copies: Copies,
    /// Glyphs that go because they are not seen.
    unseen: BTreeMap<Standing, u64>,
    inline_images: u64,
    /// Images that a placeholder replaces.
    removed: BTreeSet<ObjectId>,
    /// For each page with a planned box, the links under it.
    boxed: BTreeMap<ObjectId, BTreeSet<usize>>,
}

impl Changes {
    /// A page that cannot be read wholly cannot be fixed.
    pub(super) fn find(
        job: &mut Job,
        path: &[String],
        pdf: &Pdf,
        planned: &[PlannedArea],
    ) -> Result<Self, Reason> {
        let (layers, fonts) = (Layers::of(&pdf.doc), content::Fonts::default());
        let shared = Shared { pdf, layers: &layers, fonts: &fonts };
        let (mut changes, mut shown) = (Self::default(), BTreeSet::new());
        let pages = Some(pdf.pages()).filter(|pages| !pages.is_empty()).ok_or(Reason::Broken)?;
        for (number, id) in (1..).zip(pages) {
            let page = pdf.page(id).ok_or(Reason::Broken)?;
            let on_page =
                |it: &PlannedArea| Some(page.display.to_fractions.inverse()?.bounds(&it.edges));
            let own = planned.iter().filter(|it| it.page == number).map(on_page);
            let own: Vec<Rect> = own.collect::<Option<_>>().ok_or(Reason::Broken)?;
            let mut looked = view_redacted(&shared, &page, &own, job.is_anonymizing());
            job.budget.count_page(looked.canvas.work());
            if !job.budget.has_room_for_pages() {
                return Err(Reason::TooLarge);
            }
            if !own.is_empty() {
                changes.boxed.insert(id, areas::links(&pdf.doc, &page, &own));
            }
            for shape in looked
                .canvas
                .shapes
                .iter()
                .filter(|it| own.iter().any(|area| areas::hides(area, it)))
            {
                changes.edits_of(id, &looked.canvas, shape.source).drop_shape(shape);
            }
            if let Some(reason) = looked.canvas.troubles.first() {
                return Err(*reason);
            }
            for at in changes.placements.note(number, &looked)? {
                changes.drop_inline(id, &looked.canvas, &looked.canvas.pictures[at]);
            }
            changes.drop_unseen(id, pdf, &looked, job.is_anonymizing());
            let mut boxes = boxes(&looked);
            if job.is_anonymizing() {
                boxes += &changes.pictures(
                    job,
                    id,
                    pdf,
                    &looked,
                    &format!("{}, page {number}", path.join(" › ")),
                );
                if job.album.is_some() {
                    continue;
                }
                changes.anonymize(job, id, pdf, &looked);
            }
            changes.copies.note(&pdf.doc, &page, &looked);
            if !boxes.is_empty() {
                changes.edits.entry(id).or_default();
                changes.boxes.insert(id, boxes);
            }
            shown.extend(looked.canvas.sources.iter().copied().flatten());
            changes.inherit(&mut looked.canvas);
        }
        // A web page's background image becomes a pattern, and is often a logo.
        for (id, object) in &pdf.doc.objects {
            let Object::Stream(stream) = object else { continue };
            if job.is_anonymizing() && stream.dict.has(b"PatternType") {
                let mut looked = view_alone(&shared, *id, stream);
                looked.shown = Rect::between(PATTERN_PAGE);
                changes.pictures(
                    job,
                    *id,
                    pdf,
                    &looked,
                    &format!("{}, a background", path.join(" › ")),
                );
                changes.inherit(&mut looked.canvas);
            }
        }
        // Patterns, masks, and the appearances of other states.
        let anonymizes = job.is_anonymizing() && job.album.is_none();
        for (id, object) in pdf.doc.objects.iter().filter(|_| anonymizes) {
            let Object::Stream(stream) = object else { continue };
            let is_form = name_of(&pdf.doc, &stream.dict, b"Subtype") == Some(b"Form");
            if (is_form || stream.dict.has(b"PatternType")) && !shown.contains(id) {
                let mut looked = view_alone(&shared, *id, stream);
                changes.anonymize(job, *id, pdf, &looked);
                shown.extend(looked.canvas.sources.iter().copied().flatten());
                changes.inherit(&mut looked.canvas);
            }
        }
        Ok(changes)
    }

    /// Whether something hidden goes that other texts may repeat.
    pub(super) fn is_redacted(&self) -> bool {
        let mut images = self.placements.images.values();
        !self.unseen.is_empty()
            || !self.boxed.is_empty()
            || !self.removed.is_empty()
            || self.inline_images > 0
            || images.any(|it| !it.markup.is_empty() || !it.bars.is_empty())
    }

    fn inherit(&mut self, canvas: &mut Canvas) {
        self.inherited.extend(std::mem::take(&mut canvas.inherited));
    }

    fn edits_of(&mut self, page: ObjectId, canvas: &Canvas, source: u32) -> &mut Edits {
        let form = canvas.sources.get(source as usize).copied().flatten();
        self.edits.entry(form.unwrap_or(page)).or_default()
    }

    fn replace(&mut self, page: ObjectId, canvas: &Canvas, glyph: usize, with: Option<StandIn>) {
        if let Some(show) = canvas.shows.get(canvas.glyphs[glyph].show as usize) {
            self.edits_of(page, canvas, show.source).replace_glyph(
                show,
                glyph - show.glyphs.start,
                with,
            );
        }
    }

    fn drop_inline(&mut self, page: ObjectId, canvas: &Canvas, picture: &Picture) {
        self.edits_of(page, canvas, picture.source).drop_operator(&picture.range);
        self.inline_images += 1;
    }

    fn drop_unseen(&mut self, page: ObjectId, pdf: &Pdf, looked: &Looked, keeps_text_layer: bool) {
        let standings = &looked.sight.standings;
        let stays = |it: Standing| it == Standing::Seen || it == Standing::Ocr && keeps_text_layer;
        let unmatched =
            if keeps_text_layer { text_layer::unmatched(pdf, looked) } else { Vec::new() };
        for glyph in (0..standings.len()).filter(|at| !stays(standings[*at])).chain(unmatched) {
            self.replace(page, &looked.canvas, glyph, None);
            if !looked.canvas.text_of(&looked.canvas.glyphs[glyph]).trim().is_empty() {
                *self.unseen.entry(standings[glyph]).or_default() += 1;
            }
        }
    }

    fn anonymize(&mut self, job: &mut Job, page: ObjectId, pdf: &Pdf, looked: &Looked) {
        let (canvas, standings) = (&looked.canvas, &looked.sight.standings);
        let stays = |at: &usize| matches!(standings[*at], Standing::Seen | Standing::Ocr);
        let glyphs: Vec<usize> = (0..standings.len()).filter(stays).collect();
        for mut found in stand_in::find(job, canvas, &glyphs) {
            for glyph in &found.glyphs {
                self.replace(page, canvas, *glyph, found.stand_in.take());
            }
            if found.glyphs.iter().any(|at| standings[*at] == Standing::Ocr)
                && let Some(area) = text_layer::band(canvas, &found.glyphs, [-0.3, 0.95], 0.15)
            {
                self.paint_value(page, canvas, &area);
            }
        }
        // Content that is rewritten loses its alternative texts.
        if canvas.alternates.iter().any(|it| !job.find(it).is_empty()) {
            for source in &canvas.sources {
                self.edits.entry(source.unwrap_or(page)).or_default();
            }
        }
        let reads_images = job.ocr.is_some();
        for picture in canvas.pictures.iter().filter(|_| reads_images) {
            let stream = picture.inline.as_ref();
            let raster = stream.and_then(|it| raster_of(&pdf.doc, it, pdf.limits.entry_bytes_max));
            if raster
                .is_some_and(|it| !text::find(job, &pixels::on_paper(&it.image), false).is_empty())
            {
                self.drop_inline(page, canvas, picture);
            }
        }
    }

    /// Carries out the plan's decisions about a page's images and drawings. Returns the operators of placeholders.
    fn pictures(
        &mut self,
        job: &mut Job,
        page: ObjectId,
        pdf: &Pdf,
        looked: &Looked,
        place: &str,
    ) -> String {
        let (canvas, mut placeholders) = (&looked.canvas, String::new());
        for picture in &canvas.pictures {
            match picture.id {
                _ if !placeholders::is_removed(job, pdf, picture, looked.shown, place) => {}
                Some(id) => drop(self.removed.insert(id)),
                None => self.edits_of(page, canvas, picture.source).drop_operator(&picture.range),
            }
        }
        for drawing in drawings::find(looked) {
            let describe = |job: &Job| {
                let sighting =
                    Sighting::of(job, &drawing.render(canvas).into(), Setting::Drawing, place);
                let subject = if drawing.shapes.iter().any(|it| it.is_filled) {
                    Subject::Unsure
                } else {
                    Subject::Signature
                };
                Some(sighting.unwrap_or_else(|| Sighting::described(subject, place, "", None)))
            };
            let mut gone = drawing.shapes.clone();
            if job.replaces_picture(&drawing.id(), describe) {
                placeholders += &drawing.placeholder();
            } else {
                // Text that is drawn as outlines loses the letters of planned values.
                let is_planned =
                    job.replacer.as_ref().is_some_and(|it| it.picture(&drawing.id()).is_some());
                let bars = if is_planned {
                    text::find(job, &drawing.render(canvas), false)
                } else {
                    Vec::new()
                };
                let is_hit = |bounds: &Rect| {
                    bars.iter().any(|bar| {
                        drawing.on_page(bar).meet(bounds).area()
                            > 0.3 * drawing.on_page(bar).area().min(bounds.area())
                    })
                };
                gone.retain(|shape| is_hit(&shape.bounds));
            }
            for shape in gone {
                self.edits_of(page, canvas, shape.source).drop_shape(shape);
            }
        }
        placeholders
    }

    /// Marks the pixels behind a value of a text layer.
    fn paint_value(&mut self, page: ObjectId, canvas: &Canvas, area: &Area) {
        for picture in text_layer::pictures_at(canvas, *area.bounds()) {
            match picture.id.zip(picture.page_to_image()) {
                Some((id, to_image)) => {
                    self.values.entry(id).or_default().push(area.transformed(&to_image))
                }
                None => self.drop_inline(page, canvas, picture),
            }
        }
    }

    pub(super) fn apply(
        mut self,
        job: &mut Job,
        path: &[String],
        pdf: &mut Pdf,
    ) -> Result<(), Reason> {
        self.report(job, path);
        job.removed(path, None, Channel::CoveredText, self.copies.remove(&mut pdf.doc));
        strings::drop_stale_appearances(job, &mut pdf.doc, |id| self.edits.contains_key(&id));
        for (page, links) in &self.boxed {
            areas::remove_links(&mut pdf.doc, *page, links);
        }
        let mut faces = BTreeMap::new();
        for (id, edits) in &self.edits {
            self.rewrite(pdf, *id, edits, &mut faces).ok_or(Reason::Broken)?;
        }
        for id in &self.removed {
            placeholders::replace(pdf, *id);
            self.placements.images.remove(id);
        }
        images::clear(job, path, pdf, self.placements, self.values);
        Ok(())
    }

    fn rewrite(
        &self,
        pdf: &mut Pdf,
        id: ObjectId,
        edits: &Edits,
        faces: &mut BTreeMap<Face, ObjectId>,
    ) -> Option<()> {
        let (content, resources) = match pdf.doc.get_object(id).ok()? {
            Object::Stream(form) => (
                pdf.unpack(form),
                dict_of(&pdf.doc, &form.dict, b"Resources").or(self.inherited.get(&id)),
            ),
            _ => pdf.page(id).map(|page| (pdf.content(&page), page.resources))?,
        };
        if content.trouble.is_some() {
            return None;
        }
        let names =
            resources.and_then(|it| dict_of(&pdf.doc, it, b"Font")).cloned().unwrap_or_default();
        let (mut resources, known) = (resources.cloned().unwrap_or_default(), names.len());
        let mut fonts = Fonts { doc: &mut pdf.doc, faces, names };
        let content = edits.apply(&content.content, &mut fonts);
        let names = fonts.names;
        let dict = if pdf.doc.get_object(id).ok()?.as_stream().is_ok() {
            let form = pdf.doc.get_object_mut(id).ok()?.as_stream_mut().ok()?;
            set_content(form, content);
            &mut form.dict
        } else {
            let boxes = self.boxes.get(&id).map_or("", String::as_str);
            let mut stream = Stream::new(Dictionary::new(), Vec::new());
            set_content(&mut stream, enclosed(&content, boxes));
            let stream = pdf.doc.add_object(stream);
            let page = pdf.doc.get_dictionary_mut(id).ok()?;
            page.set("Contents", stream);
            page
        };
        if names.len() > known {
            resources.set("Font", names);
            dict.set("Resources", resources);
        }
        Some(())
    }

    fn report(&self, job: &mut Job, path: &[String]) {
        let mut counts: BTreeMap<Channel, u64> = BTreeMap::new();
        for (standing, count) in &self.unseen {
            *counts.entry(standing_of(*standing).0).or_default() += count;
            let (effect, code, what) = match standing {
                Standing::Ocr => (
                    Effect::Lost,
                    "text-layer-removed",
                    "Invisible text that made images searchable",
                ),
                Standing::Tiny => (Effect::Lost, "tiny-text-removed", "Text too small to read"),
                Standing::UnderText => {
                    (Effect::Lost, "overprinted-text-removed", "Text beneath other text")
                }
                Standing::LayerOff => {
                    (Effect::Lost, "layer-text-removed", "Text on layers that are switched off")
                }
                Standing::Covered | Standing::Redaction | Standing::UnderImage => {
                    (Effect::Changed, "covered-text-removed", "Text under boxes or images")
                }
                _ => (
                    Effect::Changed,
                    "unseen-text-removed",
                    "Text that is invisible or outside the page",
                ),
            };
            job.note(path, effect, code, format!("{what} was removed."));
        }
        for (channel, count) in counts {
            job.removed(path, None, channel, count);
        }
        job.removed(path, None, Channel::HiddenPixels, self.inline_images);
        if self.inline_images > 0 {
            let message =
                "Inline images that were covered or showed a planned value were removed whole.";
            job.note(path, Effect::Lost, "inline-images-removed", message);
        }
    }
}

/// Content followed by boxes, which must not inherit the graphics states that it leaves open.
fn enclosed(content: &[u8], boxes: &str) -> Vec<u8> {
    if boxes.is_empty() {
        return content.to_vec();
    }
    let mut lexer = Lexer::new(content);
    let open = std::iter::from_fn(|| lexer.next()).fold(0_usize, |open, (_, token)| match token {
        Token::Word(b"q") => open + 1,
        Token::Word(b"Q") => open.saturating_sub(1),
        _ => open,
    });
    [b"q\n".as_slice(), content, "\nQ".repeat(open + 1).as_bytes(), b"\n", boxes.as_bytes()]
        .concat()
}

/// Operators that paint what annotations cover, since those go themselves.
fn boxes(looked: &Looked) -> String {
    let mut out = String::new();
    for cover in looked.canvas.covers.iter().filter(|cover| cover.brush.is_markup()) {
        let within = cover.bounds().meet(&looked.shown);
        if within.is_empty() {
            continue;
        }
        let [red, green, blue] = cover.colour.unwrap_or([0.0; 3]);
        let within = path_of(&[within.corners().to_vec()]);
        let painted = match &cover.area {
            Area::Box(_) => format!("{within}f"),
            Area::Outline { outlines, is_even_odd, .. } => {
                format!(
                    "{within}W n {}{}",
                    path_of(outlines),
                    if *is_even_odd { "f*" } else { "f" }
                )
            }
        };
        out += &format!("q {red:.3} {green:.3} {blue:.3} rg {painted} Q\n");
    }
    out
}
