//! Files for people to look at without a program that opens them: their text, as the readers find it,
//! and the pixels of pictures. Nothing of a file is handed on that could act.

use std::io::Cursor;

use image::ImageFormat;

use crate::gather::{Gathering, Passage, Shown};
use crate::kind::Kind;
use crate::picture::pixels;
use crate::read::{contents, is_plain};
use crate::scan::{Scan, Scanner, Sink as _, Site};
use crate::text::decode;

impl Scanner {
    /// The text of a file, at most about so many bytes of each part of the answer. Of a ZIP or TAR archive
    /// that is a line for each file in it. What these say, or what is attached, is not gathered.
    #[must_use]
    pub fn show(&self, name: &str, bytes: &[u8], bytes_max: usize) -> Shown {
        let kind = Kind::of(bytes);
        if is_plain(kind) {
            return plain(bytes, bytes_max);
        }
        let mut scan = Scan::new(self);
        scan.shown = Some(Gathering::new(bytes_max));
        scan.file(&Site::outermost(name), bytes);
        let mut shown = scan.shown.map(Gathering::finish).unwrap_or_default();
        if let Some((files, is_cut)) = contents::list(kind, bytes, bytes_max) {
            shown.passages = vec![Passage::Lines(files)];
            shown.is_cut |= is_cut;
        }
        shown
    }
}

fn plain(bytes: &[u8], bytes_max: usize) -> Shown {
    // Whole units of every encoding.
    let head = &bytes[..bytes.len().min(bytes_max & !3)];
    let text = decode(head).0.trim_start_matches('\u{feff}').to_owned();
    let has_text = !text.trim().is_empty();
    let passages = has_text.then_some(Passage::Lines(text)).into_iter().collect();
    Shown { passages, overlooked: String::new(), is_cut: head.len() < bytes.len() }
}

/// A picture as PNG with nothing but its pixels, as it is to be turned, and at most so many wide and
/// high; `None` if it is none that can be decoded within the usual bounds.
#[must_use]
pub fn pixels_of(bytes: &[u8], side_max: u32) -> Option<Vec<u8>> {
    let (mut picture, orientation) = pixels::decode(Kind::of(bytes), bytes).ok()?;
    picture.apply_orientation(orientation);
    if picture.width().max(picture.height()) > side_max {
        picture = picture.thumbnail(side_max, side_max);
    }
    let mut png = Cursor::new(Vec::new());
    picture.into_rgba8().write_to(&mut png, ImageFormat::Png).ok()?;
    Some(png.into_inner())
}

#[cfg(test)]
mod tests {
    use image::{Rgb, RgbImage};

    use super::*;
    use crate::{RuleSet, Table};

    fn scanner() -> Scanner {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../policies/scrub");
        let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
        let files: Vec<(String, Vec<u8>)> = entries
            .map(|path| (path.display().to_string(), std::fs::read(path).unwrap()))
            .collect();
        let files: Vec<(&str, &[u8])> =
            files.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice())).collect();
        Scanner::new(RuleSet::load(&files).unwrap())
    }

    /// A file of the sample work.
    fn sample(name: &str) -> Shown {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/samples");
        let bytes = std::fs::read(format!("{folder}/{name}")).unwrap();
        scanner().show(name, &bytes, 1 << 20)
    }

    fn lines(text: &str) -> Vec<Passage> {
        vec![Passage::Lines(text.to_owned())]
    }

    #[test]
    fn plain_text_is_shown_as_it_stands_up_to_a_length() {
        let scanner = scanner();
        let page = "<p onclick=alert(1)>Grüße</p>";
        assert_eq!(scanner.show("a.html", page.as_bytes(), 1000).passages, lines(page));
        let shown = scanner.show("a.txt", "Hello there, all of you.".as_bytes(), 8);
        assert_eq!((shown.passages, shown.is_cut), (lines("Hello th"), true));
        let wide: Vec<u8> = "\u{feff}Hi".encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(scanner.show("w.txt", &wide, 1000).passages, lines("Hi"));
        assert!(scanner.show("empty.txt", b" \n", 1000).is_empty());
    }

    #[test]
    fn a_notebook_shows_sources_and_outputs() {
        let notebook = r#"{"nbformat": 4, "cells": [{"cell_type": "code", "source": ["x = 1\n", "x"],
            "metadata": {"secret": "no"}, "outputs": [{"text": "one"}]}]}"#;
        let shown = scanner().show("a.ipynb", notebook.as_bytes(), 1000);
        let [Passage::Lines(text)] = shown.passages.as_slice() else { panic!("{shown:?}") };
        assert!(text.starts_with("x = 1\nx\n") && text.contains("one"), "{shown:?}");
        assert!(!text.contains("secret") && !shown.is_cut, "{shown:?}");
    }

    #[test]
    fn a_document_keeps_its_headings_and_tables() {
        let memo = sample("01-board-memo/deliverable/Board memo - cold storage.docx");
        let heading = Passage::Heading(1, "What we ask the board to decide".to_owned());
        assert!(memo.passages.contains(&heading), "{memo:?}");
        let row = ["Site", "Pallet places", "Used, average", "Used, peak"];
        let has_row = |table: &Table| {
            table.rows.iter().any(|(_, cells)| cells.starts_with(&row.map(str::to_owned)))
        };
        let is_there = |it: &Passage| matches!(it, Passage::Table(table) if has_row(table));
        assert!(memo.passages.iter().any(is_there), "{memo:?}");
    }

    #[test]
    fn headings_of_an_open_document_have_their_level() {
        let text = "<office:document xmlns:office=\"urn:oasis:names:tc:opendocument:xmlns:office:1.0\">\
            <text:h text:outline-level=\"2\">Why</text:h><text:p>So.</text:p></office:document>";
        let text = format!("<?xml version=\"1.0\"?>{text}");
        let heading = Passage::Heading(2, "Why".to_owned());
        let expected = [heading, Passage::Paragraph("So.".to_owned())];
        assert_eq!(scanner().show("a.fodt", text.as_bytes(), 1000).passages, expected);
    }

    #[test]
    fn a_workbook_is_a_table_for_each_sheet() {
        let model = sample("02-budget-model/deliverable/Eastgate budget model.xlsx");
        let [Passage::Sheet(name), Passage::Table(table), Passage::Sheet(next), ..] =
            model.passages.as_slice()
        else {
            panic!("{model:?}")
        };
        assert_eq!((name.as_str(), next.as_str()), ("Summary", "Assumptions"));
        assert_eq!(table.columns, ["A", "B", "C", "D"]);
        let [_, (row, cells), ..] = table.rows.as_slice() else { panic!("{table:?}") };
        assert_eq!((*row, cells.join("|").as_str()), (3, "EUR|2025|2026|2027"));
    }

    #[test]
    fn pictures_lose_everything_but_small_pixels() {
        let picture = RgbImage::from_pixel(300, 200, Rgb([10, 20, 30]));
        let mut jpeg = Cursor::new(Vec::new());
        picture.write_to(&mut jpeg, ImageFormat::Jpeg).unwrap();
        let png = pixels_of(jpeg.get_ref(), 150).unwrap();
        let small = image::load_from_memory_with_format(&png, ImageFormat::Png).unwrap();
        assert_eq!((small.width(), small.height()), (150, 100));
        assert_eq!(pixels_of(b"no picture", 150), None);
        assert_eq!(pixels_of(&jpeg.get_ref()[..50], 150), None);
    }
}
