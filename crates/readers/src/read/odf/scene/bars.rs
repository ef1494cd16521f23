//! Shapes that float in front of a text. The layout is too rough to say which line a bar is on, so a bar takes every
//! paragraph that it may reach, and one that may be anywhere is counted as loose.

use super::{PAGE_STRIDE, Scene};
use crate::read::odf::canvas::Depth;
use crate::read::office::cover::{BAR_HEIGHT_MIN, COVERS_MAX, Cover, REACH};
use crate::read::pdf::geometry::Rect;

/// The factor by which estimated and real distances may differ.
const ERROR: f64 = 1.35;

/// What the height of a shape counts from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Anchor {
    Page,
    Paragraph,
}

impl Scene<'_> {
    pub(super) fn float(&mut self, (cover, depth): (Cover, Depth), anchor: Anchor, has_text: bool) {
        let page_top = (cover.bounds.top / PAGE_STRIDE).round() * PAGE_STRIDE;
        let upper = if anchor == Anchor::Page { page_top } else { cover.bounds.bottom };
        let within = cover.bounds.meet(&Rect { bottom: upper, top: f64::MAX, ..self.page.bounds });
        let is_bar = cover.is_dark
            && !has_text
            && within.thickness() >= BAR_HEIGHT_MIN
            && within.area() > 0.5 * cover.bounds.area();
        match self.paragraphs.last_mut().filter(|_| anchor == Anchor::Paragraph) {
            Some(paragraph) => paragraph.bars.extend(is_bar.then_some((cover, depth))),
            None => self.canvas.loose.push((cover, depth, is_bar)),
        }
    }

    /// Places a bar by the top of its paragraph, the end of the paragraph's inline images, and its end.
    pub(super) fn place_bar(
        &mut self,
        (cover, depth): (Cover, Depth),
        [top, images, end]: [f64; 3],
    ) {
        let Rect { bottom: upper, top: lower, .. } = cover.bounds;
        let middle = upper.midpoint(lower);
        let mut frames = self.canvas.images.iter().rev().take(COVERS_MAX).map(|it| it.0);
        if (top..images).contains(&middle)
            || frames.any(|frame| frame.meet(&cover.bounds).area() > 0.9 * cover.bounds.area())
        {
            return;
        }
        if self.styles.has_columns
            || lower < top - REACH
            || upper > top + (end - top) * ERROR + REACH
        {
            return self.canvas.loose.push((cover, depth, true));
        }
        let (offset, core) = (middle - top, 0.2 * (lower - upper));
        // A shape may count from its own line, which puts it above the paragraph here.
        let (from, to) =
            if offset > 0.0 { (offset / ERROR, offset * ERROR) } else { (offset * ERROR, 1.0) };
        self.canvas.bands.push(((top + from).min(middle - core), (top + to).max(middle + core)));
    }
}
