//! Home-made redactions in an older workbook: cells in the colour of their dark fill, dark shapes over cells and
//! pictures, and crops. Lengths are columns and rows.

use std::collections::BTreeMap;

use super::art::{ANCHOR, OVERLAP_MIN, Shape, rgb, scattered, share_within};
use super::biff::{CONTINUE, Record};
use super::le::{u16_at, u32_at};
use crate::notice::Notice;
use crate::read::office::cover::{BLACK, COVERS_MAX, is_dark, is_invisible};
use crate::read::pdf::geometry::Rect;
use crate::read::pdf::state::Colour;

/// Record types ([MS-XLS] §2.3).
const END: u16 = 0x0a;
const FONT: u16 = 0x31;
const OBJECT: u16 = 0x5d;
const PALETTE: u16 = 0x92;
const FORMAT: u16 = 0xe0;
const DRAWING: u16 = 0xec;
const BEGIN: u16 = 0x809;

/// Characters that a column is assumed to show.
const COLUMN_CHARACTERS: f64 = 9.0;

#[derive(Default)]
pub(super) struct Surface {
    /// Colours from index 8 on, if the workbook has its own.
    palette: Vec<Colour>,
    /// The colour index of each font.
    fonts: Vec<u16>,
    /// For each cell format: its font, and the colour index of a solid fill.
    formats: Vec<(u16, Option<u16>)>,
    /// The sheet's drawing, which is spread over many records.
    drawing: Vec<u8>,
    is_in_drawing: bool,
    /// Open substreams; a chart is one inside its sheet.
    depth: usize,
    /// The characters of each visible cell by row and column, counted from 0.
    cells: BTreeMap<(u32, u32), usize>,
}

impl Surface {
    pub(super) fn record(&mut self, Record { kind, content, .. }: Record<'_>) {
        let number = |at: usize| u16_at(content, at).unwrap_or(0);
        match kind {
            BEGIN => self.depth += 1,
            END => self.depth = self.depth.saturating_sub(1),
            _ if self.depth > 1 => {}
            FONT => self.fonts.push(number(4)),
            FORMAT => {
                let is_solid = u32_at(content, 14).is_some_and(|it| it >> 26 == 1);
                self.formats.push((number(0), is_solid.then(|| number(18) & 0x7f)));
            }
            PALETTE => {
                self.palette =
                    content.get(2..).unwrap_or_default().chunks(4).filter_map(rgb).collect()
            }
            DRAWING => self.drawing.extend_from_slice(content),
            CONTINUE if self.is_in_drawing => self.drawing.extend_from_slice(content),
            _ => {}
        }
        self.is_in_drawing =
            matches!(kind, DRAWING | OBJECT) || kind == CONTINUE && self.is_in_drawing;
    }

    /// The colour of an index (§2.5.161); of the default palette, only the dark ones.
    fn colour(&self, index: u16) -> Option<Colour> {
        let own = index.checked_sub(8).and_then(|at| self.palette.get(usize::from(at)));
        own.copied().or(match index {
            0 | 8 | 0x40 | 0x7fff => Some(BLACK),
            63 => Some([0.2; 3]),
            _ => None,
        })
    }

    /// Whether a cell format has the colour of its dark fill.
    pub(super) fn is_blacked_out(&self, format: u16) -> bool {
        let colours = || {
            let (font, fill) = *self.formats.get(usize::from(format))?;
            // There is no font 4 (§2.5.129).
            let ink = *self.fonts.get(usize::from(font) - usize::from(font > 4))?;
            self.colour(fill?).zip(self.colour(ink))
        };
        self.depth == 1
            && colours().is_some_and(|(fill, ink)| is_dark(fill) && is_invisible(ink, fill))
    }

    /// Notes a visible cell, counted from 1.
    pub(super) fn cell(&mut self, (row, column): (u32, u32), text: &str) {
        if self.depth == 1 {
            self.cells
                .insert((row.saturating_sub(1), column.saturating_sub(1)), text.chars().count());
        }
    }

    /// Ends a sheet. Gives what its drawing hides, with the first cell of each shape.
    pub(super) fn end_sheet(&mut self) -> Vec<(Notice, (u32, u32))> {
        let (drawing, cells) = (std::mem::take(&mut self.drawing), std::mem::take(&mut self.cells));
        let (mut found, mut pictures, mut covers) = (Vec::new(), Vec::<Rect>::new(), 0);
        self.depth = 0;
        for shape in scattered(&drawing) {
            let bounds = bounds(&shape);
            let corner = bounds.map_or((0, 0), |it| (it.bottom as u32 + 1, it.left as u32 + 1));
            found.extend(shape.is_cropped().then_some((Notice::CroppedPicture, corner)));
            let Some(bounds) = bounds else { continue };
            if shape.is_picture() && pictures.len() < COVERS_MAX {
                pictures.push(bounds);
            } else if covers < COVERS_MAX
                && shape.dark_fill(|index| self.colour(index.into())).is_some()
            {
                covers += 1;
                let is_on_picture =
                    pictures.iter().any(|it| share_within(&bounds, it) >= OVERLAP_MIN);
                if is_on_picture || covers_cell(&bounds, &cells) {
                    found.push((Notice::CoveredText, corner));
                }
            }
        }
        found
    }
}

/// Where a shape is (§2.5.193).
fn bounds(shape: &Shape<'_>) -> Option<Rect> {
    let anchor = shape.0.child(ANCHOR)?.content;
    let number = |at: usize| u16_at(anchor, at).map_or(0.0, f64::from);
    let edge = |(at, parts): (usize, f64)| number(at) + (number(at + 2) / parts).min(1.0);
    Some(Rect::between([(2, 1024.0), (6, 256.0), (10, 1024.0), (14, 256.0)].map(edge)))
}

/// Whether a shape lies on a cell with content, or on text that overflows from the left.
fn covers_cell(bounds: &Rect, cells: &BTreeMap<(u32, u32), usize>) -> bool {
    let is_under = |(&(row, column), characters): (&(u32, u32), &usize)| {
        let (x, y) = (f64::from(column), f64::from(row));
        let width = (*characters as f64 / COLUMN_CHARACTERS).max(1.0);
        let common = bounds.meet(&Rect::between([x, y, x + width, y + 1.0]));
        common.top - common.bottom >= 0.5 && common.right - common.left >= 0.25
    };
    cells.range((bounds.bottom as u32, 0)..=(bounds.top as u32, u32::MAX)).any(is_under)
}
