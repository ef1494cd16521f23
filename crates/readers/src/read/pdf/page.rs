//! The text of a page in lines, each with how it can be seen, and what is to be said about it.

use std::collections::BTreeMap;

use lopdf::{Dictionary, Object, ObjectId, Stream};

use super::canvas::{Brush, Canvas, Cover, Glyph};
use super::content::{Runner, Shared};
use super::cover::{Sight, Standing, look};
use super::document::{PageDict, get};
use super::geometry::{Area, Display, Rect};

/// A gap of this share of the size is a space.
const SPACE: f64 = 0.17;

/// A step up or down of this share of the size begins a line.
const LINE: f64 = 0.4;

/// Text of a page that stands together and is seen or hidden in the same way.
#[derive(Clone, Debug, PartialEq)]
pub struct Run {
    pub standing: Standing,
    pub text: String,
}

/// A page that was looked at.
pub struct Looked {
    pub canvas: Canvas,
    pub sight: Sight,
    pub shown: Rect,
    pub display: Display,
}

/// Runs the content of a page with its annotations, and looks at it.
pub fn view(shared: &Shared<'_>, page: &PageDict<'_>) -> Looked {
    view_redacted(shared, page, &[], false)
}

/// The same, as if these areas were marked for redaction, and optionally each annotation that may be a signature.
pub fn view_redacted(
    shared: &Shared<'_>,
    page: &PageDict<'_>,
    areas: &[Rect],
    boxes_signatures: bool,
) -> Looked {
    let content = shared.pdf.content(page);
    let mut runner = Runner::new(shared);
    runner.run(&content.content, page.resources);
    runner.annotate(&annotations(shared, page), boxes_signatures);
    let mut canvas = runner.finish();
    for area in areas {
        let (area, order, brush) = (Area::Box(*area), canvas.next_order(), Brush::Redaction);
        canvas.cover(Cover {
            area,
            clip: Rect::EVERYTHING,
            clip_path: None,
            order,
            brush,
            colour: None,
        });
    }
    canvas.troubles.extend(content.trouble);
    let mut sight = look(&canvas, page.shown);
    // Whatever else lies on a glyph, such as the scan above a text layer, the box decides.
    for (glyph, standing) in canvas.glyphs.iter().zip(&mut sight.standings) {
        if areas.iter().any(|area| area.holds(glyph.point(0.5, 0.3))) {
            *standing = Standing::Redaction;
        }
    }
    if sight.is_cut {
        canvas.troubles.insert(crate::report::Reason::TooLarge);
    }
    Looked { canvas, sight, shown: page.shown, display: page.display }
}

/// Runs a form or pattern that no page shows. All of its text counts as seen.
pub fn view_alone<'d>(shared: &'d Shared<'d>, id: ObjectId, stream: &'d Stream) -> Looked {
    let first = shared.pdf.doc.page_iter().next().and_then(|page| shared.pdf.page(page));
    let mut runner = Runner::new(shared);
    runner.form(Some(id), stream, first.and_then(|page| page.resources));
    let canvas = runner.finish();
    let standings = vec![Standing::Seen; canvas.glyphs.len()];
    let sight = Sight { standings, hiding: BTreeMap::new(), is_cut: false };
    Looked { canvas, sight, shown: Rect::EVERYTHING, display: Display::of(Rect::EVERYTHING, 0) }
}

/// The annotations of a page in their order.
pub fn annotations<'d>(shared: &Shared<'d>, page: &PageDict<'d>) -> Vec<&'d Dictionary> {
    let doc = &shared.pdf.doc;
    let Some(Object::Array(entries)) = get(doc, page.dict, b"Annots") else { return Vec::new() };
    let dict = |entry| doc.dereference(entry).ok().and_then(|(_, object)| object.as_dict().ok());
    entries.iter().filter_map(dict).collect()
}

/// Whether an annotation is not shown: hidden or not to be viewed.
pub fn is_unseen(shared: &Shared<'_>, annotation: &Dictionary) -> bool {
    let flags = get(&shared.pdf.doc, annotation, b"F").and_then(|flags| flags.as_i64().ok());
    flags.is_some_and(|flags| flags & (2 | 32) != 0)
}

impl Looked {
    /// The text in runs, in the order of the content.
    pub fn runs(&self) -> Vec<Run> {
        let mut runs: Vec<Run> = Vec::new();
        let mut last: Option<&Glyph> = None;
        for (glyph, standing) in self.canvas.glyphs.iter().zip(&self.sight.standings) {
            let text = self.canvas.text_of(glyph);
            let before = last.replace(glyph);
            if self.canvas.is_blank(glyph) {
                if let Some(run) = runs.last_mut().filter(|run| !run.text.ends_with(' ')) {
                    run.text.push(' ');
                }
                continue;
            }
            let gap = before.map_or(Gap::Line, |last| gap(last, glyph));
            // The digits of one number may stand in separate boxes.
            let is_number = || {
                text.starts_with(char::is_numeric)
                    && runs
                        .last()
                        .is_some_and(|run| run.text.trim_end().ends_with(char::is_numeric))
            };
            let is_column = matches!(gap, Gap::Space)
                && !is_number()
                && before.is_some_and(|last| is_column_gap(last, glyph));
            let joins = runs.last().is_some_and(|run| run.standing == *standing);
            match (runs.last_mut(), gap) {
                (Some(run), Gap::None) if joins => run.text.push_str(text),
                (Some(run), Gap::Space) if joins && is_column => {
                    run.text.truncate(run.text.trim_end().len());
                    run.text.extend(["\t", text]);
                }
                (Some(run), Gap::Space) if joins => {
                    if !run.text.ends_with(' ') {
                        run.text.push(' ');
                    }
                    run.text.push_str(text);
                }
                _ => runs.push(Run { standing: *standing, text: text.to_owned() }),
            }
        }
        runs
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gap {
    None,
    Space,
    Line,
}

/// Whether two glyphs of a line are so far apart that they are in different columns.
pub fn is_column_gap(last: &Glyph, next: &Glyph) -> bool {
    let ((x, y), (next_x, next_y)) = (last.point(1.0, 0.0), next.point(0.0, 0.0));
    (next_x - x).hypot(next_y - y) > 2.0 * last.height()
}

/// What lies between two glyphs.
pub fn gap(last: &Glyph, next: &Glyph) -> Gap {
    let size = last.height().max(1e-6);
    let end = last.point(1.0, 0.0);
    let start = next.point(0.0, 0.0);
    let (dx, dy) = (start.0 - end.0, start.1 - end.1);
    let up = (f64::from(last.up.0) / size, f64::from(last.up.1) / size);
    // Along the line and across it, whichever way the text runs.
    let (along, across) = (dx * up.1 - dy * up.0, dx * up.0 + dy * up.1);
    let back = if last.along == (0.0, 0.0) { 1.0 } else { 0.5 };
    if across.abs() > LINE * size || along < -back * size {
        Gap::Line
    } else if along > SPACE * size {
        Gap::Space
    } else {
        Gap::None
    }
}
