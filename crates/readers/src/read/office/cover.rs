//! Estimates which text and pixels lie under a shape. Lengths are in points, and y grows downwards, so the `bottom` of
//! a [`Rect`] is its upper edge.

use crate::read::pdf::geometry::Rect;
use crate::read::pdf::state::{Colour, UNREADABLE, distance};

pub const BLACK: Colour = [0.0; 3];
pub const WHITE: Colour = [1.0; 3];

/// Shapes of one sheet, slide or text that are compared with its content.
pub(crate) const COVERS_MAX: usize = 1024;

/// Opacity from which a fill hides what is under it.
pub(crate) const OPAQUE: f64 = 0.85;

/// Least height of a shape in a text that is taken for a redaction bar wherever it is.
pub(crate) const BAR_HEIGHT_MIN: f64 = 8.0;

/// How far a shape in a text may be from its paragraph for the words under it to be estimated.
pub const REACH: f64 = 60.0;

/// Mean width of a character and height of a line, as multiples of the font size.
const CHARACTER_WIDTH: f64 = 0.45;
const LINE_HEIGHT: f64 = 1.2;

/// Lines of one paragraph that are laid out.
const LINES_MAX: usize = 128;

/// Parses `RRGGBB`, `#RRGGBB` or `AARRGGBB`.
pub fn hexadecimal(text: &str) -> Option<Colour> {
    let bytes = hex::decode(text.trim_start_matches('#')).ok()?;
    Some(bytes.last_chunk::<3>()?.map(|byte| f32::from(byte) / 255.0))
}

/// Whether a colour is black or close to it.
pub(crate) fn is_dark(colour: Colour) -> bool {
    colour.iter().all(|channel| *channel <= 0.26)
}

/// Whether text cannot be seen on a background. Pale text on a light one is common and has to be closer to count.
pub fn is_invisible(text: Colour, background: Colour) -> bool {
    f64::from(distance(text, background)) <= if is_dark(background) { UNREADABLE } else { 0.03 }
}

/// An opaque rectangle.
#[derive(Clone, Copy, Debug)]
pub struct Cover {
    pub bounds: Rect,
    pub(crate) is_dark: bool,
}

impl Cover {
    /// The part of a frame that it covers: left, top, right and bottom as fractions of the frame.
    pub(crate) fn share_of(&self, frame: &Rect) -> Option<[f64; 4]> {
        let common = self.bounds.meet(frame);
        let x = |x: f64| (x - frame.left) / (frame.right - frame.left);
        let y = |y: f64| (y - frame.bottom) / (frame.top - frame.bottom);
        (common.area() > 1.0)
            .then(|| [x(common.left), y(common.bottom), x(common.right), y(common.top)])
    }
}

/// A part of a window as a part of the whole image. Both are fractions: left, top, right and bottom.
pub fn within(window: [f64; 4], part: [f64; 4]) -> [f64; 4] {
    std::array::from_fn(|at| {
        let (from, to) = (window[at % 2], window[at % 2 + 2]);
        (from + part[at] * (to - from)).clamp(0.0, 1.0)
    })
}

/// A paragraph, or the text of a cell.
#[derive(Clone, Copy, Debug)]
pub struct Text {
    pub frame: Rect,
    pub characters: usize,
    pub points: f64,
    /// Horizontal and vertical alignment: 0 at the start, 1 at the end.
    pub alignment: (f64, f64),
    pub(crate) wraps: bool,
    /// Where the next cell cuts off text that overflows.
    pub limit: f64,
}

impl Text {
    fn length(&self) -> f64 {
        self.characters as f64 * self.points * CHARACTER_WIDTH
    }

    fn line_count(&self) -> usize {
        let width = (self.frame.right - self.frame.left).max(1.0);
        if self.wraps { ((self.length() / width).ceil() as usize).clamp(1, LINES_MAX) } else { 1 }
    }

    pub fn height(&self) -> f64 {
        self.line_count() as f64 * self.points * LINE_HEIGHT
    }

    /// A dark bar hides a text if it covers a few characters; another shape has to cover most of a line.
    pub(crate) fn is_under(&self, cover: &Cover) -> bool {
        let Rect { left, bottom: upper, right, top: lower } = self.frame;
        if cover.bounds.top <= upper || cover.bounds.bottom >= lower {
            return false;
        }
        let count = self.line_count();
        let total = self.height().min(lower - upper);
        let (start, height) =
            (upper + (lower - upper - total) * self.alignment.1, total / count as f64);
        (0..count).any(|line| {
            let rest = self.length() - line as f64 * (right - left);
            let length = if self.wraps { rest.min(right - left) } else { rest };
            let x = left + (right - left - length).max(0.0) * self.alignment.0;
            let (end, y) = ((x + length).min(self.limit), start + line as f64 * height);
            let common = cover.bounds.meet(&Rect::between([x, y, end, y + height]));
            let few = 3.0 * self.points * CHARACTER_WIDTH;
            let needed = if cover.is_dark { few.min((end - x) * 0.6) } else { (end - x) * 0.8 };
            common.area() > 0.0
                && common.top - common.bottom >= height * 0.6
                && common.right - common.left >= needed
        })
    }
}

/// Positions of the rows or columns of a sheet.
#[derive(Clone, Debug)]
pub struct Axis {
    pub default: f64,
    /// First and last index, size of each, and position of the first; in order.
    runs: Vec<(u32, u32, f64, f64)>,
}

impl Axis {
    pub const fn new(default: f64) -> Self {
        Self { default, runs: Vec::new() }
    }

    /// Sets the size of a range. One that is out of order is ignored.
    pub fn push(&mut self, (first, last): (u32, u32), size: f64) {
        if first <= last && self.runs.last().is_none_or(|run| run.1 < first) {
            let start = self.start(first);
            self.runs.push((first, last, size, start));
        }
    }

    /// Where a row or column starts, counted from 1.
    pub fn start(&self, index: u32) -> f64 {
        let before = self.runs.partition_point(|run| run.0 <= index);
        let index = f64::from(index);
        let Some(&(first, last, size, start)) = self.runs[..before].last() else {
            return (index - 1.0) * self.default;
        };
        let end = f64::from(last) + 1.0;
        start + (index.min(end) - f64::from(first)) * size + (index - end).max(0.0) * self.default
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn positions_follow_sizes() {
        let mut axis = Axis::new(10.0);
        axis.push((2, 3), 50.0);
        assert_eq!([1, 2, 3, 4, 6].map(|at| axis.start(at)), [0.0, 10.0, 60.0, 110.0, 130.0]);
    }

    #[test]
    fn a_bar_hides_the_text_that_it_overlaps() {
        let frame = Rect::between([0.0, 0.0, 200.0, 15.0]);
        let (alignment, limit) = ((0.0, 1.0), f64::MAX);
        let text = Text { frame, characters: 20, points: 10.0, alignment, wraps: false, limit };
        let is_under = |corners: [f64; 4], is_dark: bool| {
            text.is_under(&Cover { bounds: Rect::between(corners), is_dark })
        };
        assert!(is_under([40.0, 0.0, 70.0, 15.0], true));
        assert!(is_under([0.0, 0.0, 95.0, 15.0], false));
        assert!(!is_under([40.0, 0.0, 70.0, 15.0], false));
        assert!(!is_under([100.0, 0.0, 200.0, 15.0], true));
        assert!(!is_under([0.0, 13.0, 200.0, 15.0], true));
    }
}
