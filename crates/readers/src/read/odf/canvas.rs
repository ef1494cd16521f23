//! What is drawn on one sheet, slide or text of an OpenDocument, and what of it cannot be seen.

use std::collections::{BTreeMap, BTreeSet};

use super::images::Image;
use crate::read::office::cover::{COVERS_MAX, Cover, Text};
use crate::read::pdf::geometry::Rect;

/// Why text cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Veil {
    /// It is black on black.
    Black,
    /// A shape lies over it.
    Shape,
    /// It has the colour of its background, which is not black.
    Background,
}

/// What a part conceals. Elements are numbered in the order in which they open.
#[derive(Default)]
pub struct Concealed {
    /// Elements whose own text is concealed.
    pub texts: BTreeMap<usize, Veil>,
    /// Links around text that is blacked out or covered.
    pub links: BTreeSet<usize>,
    /// Cells of a spreadsheet that are blacked out or covered as a whole.
    pub cells: BTreeSet<usize>,
    /// Paragraphs under shapes, outside such cells.
    pub paragraphs: u64,
    /// Shapes over words that only a word processor's layout could identify.
    pub loose_shapes: u64,
    pub images: Vec<Image>,
}

/// An element with text, and the link around it.
pub(super) type Run = (usize, Option<usize>);

/// The z-index of a shape, then its number.
pub(super) type Depth = (i64, usize);

/// The depth of text and cells.
pub(super) const BODY: Depth = (-1, 0);

/// A paragraph with its place.
pub(super) struct Placed {
    pub(super) text: Text,
    pub(super) depth: Depth,
    pub(super) runs: Vec<Run>,
    pub(super) cell: Option<usize>,
}

#[derive(Default)]
pub(super) struct Canvas {
    pub(super) texts: Vec<Placed>,
    pub(super) covers: Vec<(Cover, Depth)>,
    /// Heights between which a bar may cover the paragraphs of a text.
    pub(super) bands: Vec<(f64, f64)>,
    /// Covers in a text whose place among its words is not known, and whether each is a plain dark bar.
    pub(super) loose: Vec<(Cover, Depth, bool)>,
    /// Frames of images, with their index among all.
    pub(super) images: Vec<(Rect, Depth, usize)>,
    /// Elements with text in the colour of the paper, by page. It may be seen on a page that has shapes or images.
    pub(super) pale: Vec<(u32, usize)>,
    pub(super) painted: BTreeSet<u32>,
}

impl Canvas {
    /// A bar with text on it is a backdrop. Other shapes count if they seem to cover something.
    fn may_hide(&self, (cover, depth, is_bar): &(Cover, Depth, bool)) -> bool {
        let is_on_it = |it: &Placed| it.depth > *depth && it.text.is_under(cover);
        let has_content = !self.texts.is_empty() || !self.images.is_empty();
        *is_bar && has_content && !self.texts.iter().any(is_on_it)
            || self.texts.iter().any(|it| it.depth == BODY && it.text.is_under(cover))
    }
}

impl Concealed {
    pub(super) fn redact(&mut self, (element, link): Run, veil: Veil) {
        self.texts.insert(element, veil);
        self.links.extend(link);
    }

    pub(super) fn add(&mut self, mut canvas: Canvas) {
        let pale = canvas.pale.iter().filter(|(page, _)| !canvas.painted.contains(page));
        self.texts.extend(pale.map(|(_, element)| (*element, Veil::Background)));
        canvas.covers.truncate(COVERS_MAX);
        // Those that are too many to look at are not known to be harmless.
        let unchecked = canvas.bands.len().max(canvas.loose.len()).saturating_sub(COVERS_MAX);
        canvas.bands.truncate(COVERS_MAX);
        let loose = canvas.loose.iter().take(COVERS_MAX).filter(|it| canvas.may_hide(it));
        self.loose_shapes += (unchecked + loose.count()) as u64;
        let above =
            |below: Depth| canvas.covers.iter().filter(move |it| it.1 > below).map(|it| &it.0);
        for Placed { text, depth, runs, cell } in &canvas.texts {
            let is_in =
                |(upper, lower): &(f64, f64)| text.frame.bottom < *lower && text.frame.top > *upper;
            if above(*depth).any(|cover| text.is_under(cover))
                || *depth == BODY && canvas.bands.iter().any(is_in)
            {
                runs.iter().for_each(|run| self.redact(*run, Veil::Shape));
                self.cells.extend(*cell);
                self.paragraphs += u64::from(cell.is_none());
            }
        }
        for (frame, depth, at) in &canvas.images {
            let covers = above(*depth).filter(|cover| cover.is_dark);
            self.images[*at].covers.extend(covers.filter_map(|cover| cover.share_of(frame)));
        }
    }
}
