//! Where the words and images of a PDF page are, as the page is displayed.

use std::ops::Range;

use crate::read::pdf::canvas::Glyph;
use crate::read::pdf::cover::Standing;
use crate::read::pdf::document::Pdf;
use crate::read::pdf::geometry::Matrix;
use crate::read::pdf::page::{Gap, Looked, gap, is_column_gap};

/// The top of a word above its baseline, and its height, relative to the font size.
const ASCENT: f64 = 0.88;
const HEIGHT: f64 = 1.12;

pub(super) struct Page {
    pub(super) number: u32,
    pub(super) size: (f32, f32),
    pub(super) text: String,
    /// Each word's bytes, with the white space after it, and its frame.
    pub(super) words: Vec<(Range<usize>, [f32; 5])>,
    /// Images and drawings by their IDs.
    pub(super) images: Vec<(String, [f32; 5])>,
}

fn rounded(frame: [f64; 5]) -> [f32; 5] {
    frame.map(|value| if value.is_finite() { ((value * 10.0).round() / 10.0) as f32 } else { 0.0 })
}

impl Page {
    pub(super) fn of(pdf: &Pdf, number: u32, looked: &Looked) -> Self {
        let (width, height) = looked.display.size;
        let to_points =
            looked.display.to_fractions.then(&Matrix([width, 0.0, 0.0, height, 0.0, 0.0]));
        let (mut text, mut has_space) = (String::new(), false);
        let mut words: Vec<(usize, &Glyph, &Glyph)> = Vec::new();
        for (glyph, standing) in looked.canvas.glyphs.iter().zip(&looked.sight.standings) {
            let letters = looked.canvas.text_of(glyph);
            if letters.trim().is_empty() || !matches!(standing, Standing::Seen | Standing::Ocr) {
                has_space = true;
                continue;
            }
            let separator = words.last().map_or("", |(_, _, last)| match gap(last, glyph) {
                Gap::Line => "\n",
                Gap::Space if is_column_gap(last, glyph) => "\t",
                Gap::None if !has_space => "",
                _ => " ",
            });
            text.push_str(separator);
            match words.last_mut().filter(|_| separator.is_empty()) {
                Some((_, _, last)) => *last = glyph,
                None => words.push((text.len(), glyph, glyph)),
            }
            text.push_str(letters);
            has_space = false;
        }
        let frame = |first: &Glyph, last: &Glyph| {
            let (left, top) = to_points.apply(first.point(0.0, ASCENT));
            let (start, end) = (first.point(0.0, 0.0), last.point(1.0, 0.0));
            let (x, y) = to_points.turn((f64::from(first.up.0), f64::from(first.up.1)));
            let length = (end.0 - start.0).hypot(end.1 - start.1);
            rounded([left, top, length, HEIGHT * first.height(), x.atan2(-y).to_degrees()])
        };
        let ends = words.iter().skip(1).map(|(start, ..)| *start).chain([text.len()]);
        let words = words.iter().zip(ends);
        let words =
            words.map(|((start, first, last), end)| (*start..end, frame(first, last))).collect();
        let images = crate::fix::pictures_on(pdf, looked).into_iter().map(|(id, bounds)| {
            let it = to_points.bounds(&bounds.meet(&looked.shown));
            (id, rounded([it.left, it.bottom, it.right - it.left, it.top - it.bottom, 0.0]))
        });
        Self { number, size: (width as f32, height as f32), text, words, images: images.collect() }
    }
}
