//! EMF and WMF: planned values are overwritten in place, because records refer to each other by offset.

use std::ops::Range;

use super::text;
use crate::fix::{Effect, Job};
use crate::picture::metafile::{Bitmap, Text, parse};
use crate::picture::raster::{Raster, pixels_in};
use crate::picture::{le16, le32, pixels};

/// Shorter runs of letters in binary data are accidents.
const TEXT_CHARS_MIN: usize = 5;

/// The file without the planned values; `None` if it has none.
pub(super) fn anonymize(job: &mut Job, path: &[String], bytes: &[u8]) -> Option<Vec<u8>> {
    let found = parse(bytes);
    let mut copy = bytes.to_vec();
    // EMF+ repeats the text in comments.
    let comments = found.comments.iter().flat_map(|range| texts_in(bytes, range));
    let others: Vec<Text> = comments.chain(found.description.clone()).collect();
    let mut is_exact = true;
    for line in found.texts.chunk_by(|one, other| one.line == other.line) {
        is_exact &= overwrite(job, &mut copy, line);
    }
    for piece in found.texts.chunks(1).chain(others.chunks(1)) {
        is_exact &= overwrite(job, &mut copy, piece);
    }
    if !is_exact {
        let message =
            "Some stand-ins do not fit into this drawing, so it shows X's in their place.";
        job.note(path, Effect::Changed, "stand-in-does-not-fit", message);
    }
    for bitmap in &found.bitmaps {
        if job.ocr.is_some() && redact(job, &mut copy, bitmap).is_some() {
            text::note(job, path);
        }
    }
    (copy != bytes).then_some(copy)
}

/// Runs of printable characters in binary data, in either width and at any alignment.
fn texts_in(file: &[u8], data: &Range<usize>) -> Vec<Text> {
    let is_letter = |unit: &[u8]| matches!(unit, [b' '..=b'~'] | [b' '..=b'~' | 0xc0..=0xff, 0]);
    let mut texts = Vec::new();
    for (skip, width) in [(0, 1), (0, 2), (1, 2)] {
        let mut start = data.start + skip;
        while start < data.end {
            let units = file[start..data.end].chunks_exact(width);
            let count = units.take_while(|unit| is_letter(unit)).count();
            let range = start..start + count * width;
            start = range.end + width;
            texts.extend((count >= TEXT_CHARS_MIN).then_some(Text {
                line: 0,
                range,
                is_wide: width == 2,
            }));
        }
    }
    texts
}

/// Overwrites the values in pieces of text that follow each other; `false` if a stand-in did not fit.
fn overwrite(job: &mut Job, file: &mut [u8], pieces: &[Text]) -> bool {
    // For each character: its offset in the text, and its bytes in the file.
    let (mut text, mut cells) = (String::new(), Vec::<(usize, Range<usize>)>::new());
    for piece in pieces {
        let mut at = piece.range.start;
        for letter in piece.decode(file).chars() {
            let length = if piece.is_wide { 2 * letter.len_utf16() } else { 1 };
            cells.push((text.len(), at..at + length));
            text.push(letter);
            at += length;
        }
    }
    let edits = job.find(&text);
    job.count(&edits);
    let mut is_exact = true;
    for edit in &edits {
        let cell = |offset: usize| cells.partition_point(|(start, _)| *start < offset);
        let cells = &cells[cell(edit.range.start)..cell(edit.range.end)];
        let fits = !edit.is_redaction && edit.with.is_ascii() && edit.with.len() <= cells.len();
        is_exact &= fits || edit.is_redaction;
        for (at, (_, range)) in cells.iter().enumerate() {
            let letter =
                if fits { edit.with.as_bytes().get(at).copied().unwrap_or(b' ') } else { b'X' };
            for (byte, value) in file[range.clone()].iter_mut().zip([letter, 0, b' ', 0]) {
                *byte = value;
            }
        }
    }
    is_exact
}

/// Clears the pixels of planned values in an uncompressed bitmap; `None` if nothing changed.
fn redact(job: &mut Job, file: &mut [u8], bitmap: &Bitmap) -> Option<()> {
    let header = &file[bitmap.header.clone()];
    let (is_top_down, depth) = (le32(header, 8)?.cast_signed() < 0, usize::from(le16(header, 14)?));
    if !matches!(le32(header, 16)?, 0 | 3) {
        return None;
    }
    let raster = Raster::open(&bitmap.file(file))?;
    let bars = text::find(job, &pixels::on_paper(&raster.image), false);
    let (width, height) = raster.size();
    let stride = (width as usize * depth).div_ceil(32) * 4;
    let bits = &mut file[bitmap.bits.clone()];
    for (x, y) in bars.iter().flat_map(|bar| pixels_in(bar, (width, height))) {
        let row = (if is_top_down { y } else { height - 1 - y }) as usize * stride;
        let x = x as usize;
        bits.get_mut(row + x * depth / 8..row + ((x + 1) * depth).div_ceil(8))?.fill(0);
    }
    (!bars.is_empty()).then_some(())
}
