//! Anonymized images: bars over the pixels of planned values, stand-ins in drawings.

use std::io::Cursor;
use std::sync::Arc;

use attestry_scrub::Kind;
use attestry_scrub::ocr::{Gray, Line, LineWithWords, Ocr, OcrError};
use image::{GrayImage, ImageFormat, Luma};

use crate::support::{anonymized, anonymized_with, scanner};

const PLAN: [&str; 1] = ["Quillmere=Larkfield"];

/// Reads one word in each third of an image, unless the middle of that third is plain.
#[derive(Debug)]
pub(crate) struct Thirds;

impl Ocr for Thirds {
    fn name_and_version(&self) -> String {
        "thirds".to_owned()
    }

    fn lines(&self, image: &Gray) -> Result<Vec<Line>, OcrError> {
        Ok(self.lines_with_words(image)?.into_iter().map(|it| it.line).collect())
    }

    fn lines_with_words(&self, image: &Gray) -> Result<Vec<LineWithWords>, OcrError> {
        let (third, height) = (image.width / 3, image.height);
        let is_written = |at: &u32| {
            let start = (height / 2 * image.width + at * third + third / 4) as usize;
            image.pixels[start..][..third as usize / 2].iter().any(|it| *it > 128)
        };
        let written: Vec<u32> = (0..3).filter(is_written).collect();
        let text: Vec<&str> =
            written.iter().map(|at| ["by", "Quillmere", "today"][*at as usize]).collect();
        let line =
            Line { text: text.join(" "), place: [0, 0, image.width, height], confidence: 90 };
        let words = written.iter().map(|at| [at * third, height / 4, third, height / 2]).collect();
        Ok(vec![LineWithWords { line, words }])
    }
}

#[test]
fn only_the_pixels_of_a_value_are_overwritten() {
    let original = GrayImage::from_fn(120, 40, |x, _| Luma([if x % 8 < 4 { 0 } else { 255 }]));
    let reading = scanner().with_ocr(Arc::new(Thirds));
    for format in [
        ImageFormat::Png,
        ImageFormat::Jpeg,
        ImageFormat::Tiff,
        ImageFormat::Bmp,
        ImageFormat::WebP,
    ] {
        let mut file = Cursor::new(Vec::new());
        original.write_to(&mut file, format).expect("a file");
        let copied = anonymized_with(&reading, "image", file.get_ref(), &PLAN);
        let copy = copied.bytes.unwrap_or_else(|| panic!("{format:?}: {:?}", copied.notes));
        let copy =
            image::load_from_memory_with_format(&copy, format).expect("an image").into_luma8();
        let is_light = |x: u32, y: u32| copy.get_pixel(x, y)[0] > 128;
        assert!((40..80).all(|x| !is_light(x, 20)), "{format:?}");
        assert!(is_light(5, 20) && is_light(117, 20) && is_light(61, 1), "{format:?}");
        assert_eq!(copied.replaced.values().sum::<u64>(), 1, "{format:?}");
    }
}

#[test]
fn svg_text_and_attributes_get_stand_ins() {
    let drawing = |text: &str, id: &str| {
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\"><text id=\"{id}\" x=\"1\">R&amp;D: {text}</text></svg>"
        )
    };
    let copy =
        anonymized("a.svg", drawing("Quill<tspan>mere</tspan>", "Quillmere").as_bytes(), &PLAN);
    assert_eq!(copy.bytes, Some(drawing("Larkfield<tspan></tspan>", "Larkfield").into_bytes()));
}

#[test]
fn metafile_text_is_overwritten_in_place() {
    let words =
        |numbers: &[u16]| numbers.iter().flat_map(|it| it.to_le_bytes()).collect::<Vec<u8>>();
    let drawing = |text: &[u8; 12]| {
        let placeable = [b"\xd7\xcd\xc6\x9a".to_vec(), vec![0; 18]].concat();
        let header = words(&[1, 9, 0x300, 0, 0, 0, 0, 0, 0]);
        [placeable, header, words(&[12, 0, 0x0521, 12]), text.to_vec(), words(&[7, 3, 3, 0, 0])]
            .concat()
    };
    let copy = |row: &str| anonymized("a.wmf", &drawing(b"by Quillmere"), &[row]).bytes;
    assert_eq!(copy("Quillmere=Larkin"), Some(drawing(b"by Larkin   ")));
    assert_eq!(copy("Quillmere=Larkfieldshire"), Some(drawing(b"by XXXXXXXXX")));
}

#[test]
fn uncompressed_white_images_are_not_mistaken_for_text() {
    let white = image::RgbImage::from_pixel(300, 300, image::Rgb([255; 3]));
    let mut bitmap = Cursor::new(Vec::new());
    white.write_to(&mut bitmap, ImageFormat::Bmp).expect("a file");
    assert_eq!(Kind::of(bitmap.get_ref()), Kind::Bmp);
    assert_eq!(Kind::of(&[b"II*\0\x34\x5c\x0c\0".as_slice(), white.as_raw()].concat()), Kind::Tiff);
}

/// Reads the name in each half of an image whose middle is dark gray, but not black.
#[derive(Debug)]
struct NeedsContrast;

impl Ocr for NeedsContrast {
    fn name_and_version(&self) -> String {
        "halves".to_owned()
    }

    fn lines(&self, image: &Gray) -> Result<Vec<Line>, OcrError> {
        Ok(self.lines_with_words(image)?.into_iter().map(|it| it.line).collect())
    }

    fn lines_with_words(&self, image: &Gray) -> Result<Vec<LineWithWords>, OcrError> {
        let half = image.width / 2;
        let middle = |at: u32| {
            image.pixels[(image.height / 2 * image.width + at * half + half / 2) as usize]
        };
        let read = |at: u32| {
            let place = [at * half + half / 4, image.height / 4, half / 2, image.height / 2];
            LineWithWords {
                line: Line { text: "Quillmere".to_owned(), place, confidence: 90 },
                words: vec![place],
            }
        };
        Ok((0..2).filter(|at| (1..128).contains(&middle(*at))).map(read).collect())
    }
}

#[test]
fn an_image_that_shows_a_value_is_also_read_for_faint_text() {
    let mut file = Cursor::new(Vec::new());
    let original = GrayImage::from_fn(120, 40, |x, _| Luma([if x < 60 { 60 } else { 160 }]));
    original.write_to(&mut file, ImageFormat::Png).expect("a file");
    let reading = scanner().with_ocr(Arc::new(NeedsContrast));
    let copy = anonymized_with(&reading, "a.png", file.get_ref(), &PLAN).bytes.expect("a copy");
    let copy = image::load_from_memory(&copy).expect("an image").into_luma8();
    assert_eq!([30, 90, 118].map(|x| copy.get_pixel(x, 20)[0]), [0, 0, 160]);
}
