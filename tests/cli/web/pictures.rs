//! Pages still look as the guides in `docs/guides/` show them. Fonts, names, dates and digests are others on each machine
//! and in each run, so mean colours are compared, and whatever stands a few lines higher or lower is found there.

use std::{cmp::Reverse, collections::HashMap, env, fs, path::Path};

use image::DynamicImage;

use crate::cli::browser::Browser;

const GUIDES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/guides");
const RENEW: &str = "ATTESTRY_RENEW";
const WIDTH: u32 = 768;
/// Each strip of a page is compared in so many cells.
const COLUMNS: u32 = 16;
/// Pixels: a third of a line.
const STRIP: u32 = 8;
/// Strips that are looked for together: more than a line has, and no more than the head of a page.
const REGION: usize = 8;
/// Strips by which a region may have moved, because lines above it break elsewhere.
const MOVED_MAX: isize = 9;
/// Most that a region may differ from what is most like it, in levels of 255. On our pages two more lines and wider
/// letters make up to 9; without its head nearly every page has more than 10.
const REGION_MAX: f32 = 10.0;
/// The same for the mean of a page, which other colours change everywhere a little.
const PAGE_MAX: f32 = 3.0;
/// Most bytes of a picture in the repository.
const FILE_BYTES_MAX: usize = 150_000;
/// A page has few colours that matter.
const COLOURS_MAX: usize = 64;
/// Levels by which these differ at least.
const COLOURS_APART: f32 = 4.0;

/// Compares the open page with its picture, if a guide shows it; or makes the picture anew.
#[track_caller]
pub fn compare(browser: &Browser, name: &str) {
    let file = format!("{name}.png");
    if !is_shown(&file) {
        return;
    }
    let kept = Path::new(GUIDES).join("pictures").join(&file);
    let taken = browser.picture(WIDTH, false);
    let page = image::load_from_memory(&taken).unwrap();
    if env::var_os(RENEW).is_some() {
        let file = packed(&page);
        assert!(file.len() <= FILE_BYTES_MAX, "{name}: {} bytes", file.len());
        fs::write(kept, file).unwrap();
        return;
    }
    let change = match fs::read(&kept) {
        Ok(picture) => change(&image::load_from_memory(&picture).unwrap(), &page),
        Err(error) => Some(error.to_string()),
    };
    if let Some(change) = change {
        let now = Path::new(env!("CARGO_TARGET_TMPDIR")).join(&file);
        fs::write(&now, taken).unwrap();
        panic!(
            "{name} looks different: {change}.\nIts picture: {}\nThe page now: {}\n\
             If the page is right, take new pictures: {RENEW}=yes cargo test --test suite -- cli::web",
            kept.display(),
            now.display()
        );
    }
}

fn is_shown(file: &str) -> bool {
    let link = format!("](pictures/{file})");
    let guides = fs::read_dir(GUIDES).unwrap().map(|entry| entry.unwrap().path());
    let mut guides = guides.filter(|path| path.extension().is_some_and(|it| it == "md"));
    guides.any(|path| fs::read_to_string(path).unwrap().contains(&link))
}

/// What is different about a page, if that is more than words and fonts.
fn change(kept: &DynamicImage, now: &DynamicImage) -> Option<String> {
    let (kept, now) = (strips(kept), strips(now));
    if kept.len().abs_diff(now.len()) > MOVED_MAX.unsigned_abs() {
        let [kept, now] = [kept, now].map(|page| page.len() * STRIP as usize);
        return Some(format!("it is about {now} pixels high and was {kept}"));
    }
    let ways = [(&kept, &now, "is missing"), (&now, &kept, "is new")];
    ways.into_iter().find_map(|(page, other, what)| {
        let differences = differences(page, other);
        if let Some(at) = differences.iter().position(|it| *it > REGION_MAX) {
            let place = at * STRIP as usize;
            return Some(format!("something {what} about {place} pixels from its top"));
        }
        (mean(&differences) > PAGE_MAX).then(|| "its colours are others".to_owned())
    })
}

/// The mean colours of a page, from its top on, as if it were [`WIDTH`] wide.
fn strips(picture: &DynamicImage) -> Vec<Vec<u8>> {
    let count = picture.height() * WIDTH / picture.width() / STRIP;
    let cells = picture.thumbnail_exact(COLUMNS, count).into_rgb8();
    cells.as_raw().chunks(3 * COLUMNS as usize).map(<[u8]>::to_vec).collect()
}

/// How much each strip differs from another page: in the region around it that is most like one there.
fn differences(page: &[Vec<u8>], other: &[Vec<u8>]) -> Vec<f32> {
    let mut least = vec![f32::MAX; page.len()];
    for moved in -MOVED_MAX..=MOVED_MAX {
        let difference = |(at, strip): (usize, &Vec<u8>)| {
            let there = at.checked_add_signed(moved).and_then(|at| other.get(at));
            there.map_or(f32::from(u8::MAX), |there| distance(strip, there))
        };
        let found: Vec<f32> = page.iter().enumerate().map(difference).collect();
        // What is at the top has nothing above it that could move it.
        let regions = found.windows(REGION).enumerate().skip(moved.unsigned_abs());
        for (at, region) in regions {
            let found = mean(region);
            for least in &mut least[at..at + REGION] {
                *least = found.min(*least);
            }
        }
    }
    least
}

/// The mean difference of two colours, or of as many in two rows.
fn distance(one: &[u8], other: &[u8]) -> f32 {
    let apart: u32 = one.iter().zip(other).map(|(a, b)| u32::from(a.abs_diff(*b))).sum();
    apart as f32 / one.len() as f32
}

fn mean(values: &[f32]) -> f32 {
    values.iter().sum::<f32>() / values.len() as f32
}

/// The picture as a small file, in those of its colours that cover most.
fn packed(picture: &DynamicImage) -> Vec<u8> {
    let picture = picture.to_rgb8();
    let mut counts: HashMap<[u8; 3], usize> = HashMap::new();
    for pixel in picture.pixels() {
        *counts.entry(pixel.0).or_default() += 1;
    }
    let mut colours: Vec<([u8; 3], usize)> = counts.into_iter().collect();
    colours.sort_unstable_by_key(|(colour, count)| (Reverse(*count), *colour));
    let mut palette: Vec<[u8; 3]> = Vec::new();
    for (colour, _) in &colours {
        let is_new = palette.iter().all(|known| distance(known, colour) > COLOURS_APART);
        if is_new && palette.len() < COLOURS_MAX {
            palette.push(*colour);
        }
    }
    let nearest = |colour: [u8; 3]| {
        let apart = palette.iter().map(|known| distance(known, &colour));
        (0_u8..).zip(apart).min_by(|(_, a), (_, b)| a.total_cmp(b)).unwrap().0
    };
    let places: HashMap<[u8; 3], u8> =
        colours.iter().map(|(colour, _)| (*colour, nearest(*colour))).collect();
    let pixels: Vec<u8> = picture.pixels().map(|pixel| places[&pixel.0]).collect();

    let mut file = Vec::new();
    let mut encoder = png::Encoder::new(&mut file, picture.width(), picture.height());
    encoder.set_color(png::ColorType::Indexed);
    encoder.set_depth(png::BitDepth::Eight);
    encoder.set_palette(palette.as_flattened().to_vec());
    encoder.set_compression(png::Compression::High);
    encoder.set_filter(png::Filter::NoFilter);
    let mut writer = encoder.write_header().unwrap();
    writer.write_image_data(&pixels).unwrap();
    writer.finish().unwrap();
    file
}

// --- made pages ---------------------------------------------------------------------------------

const PAPER: [u8; 3] = [251, 250, 246];
const WHITE: [u8; 3] = [255; 3];
const INK: [u8; 3] = [30; 3];
const BLUE: [u8; 3] = [31, 95, 139];

/// A page that is drawn from its top on.
struct Made {
    pixels: Vec<u8>,
    /// Which words stand there.
    words: u32,
    /// Pixels of the narrowest letter.
    letter: u32,
}

impl Made {
    /// Rows of the same pixels.
    fn rows(&mut self, count: usize, pixel: impl FnMut(u32) -> [u8; 3]) {
        let row: Vec<u8> = (0..WIDTH).flat_map(pixel).collect();
        self.pixels.extend(row.repeat(count));
    }

    /// Lines of words, each on 24 rows.
    fn lines(&mut self, count: usize, ground: [u8; 3]) {
        for _ in 0..count {
            let (mut words, mut left) = (self.words, 0);
            self.rows(7, |_| ground);
            let narrowest = self.letter;
            self.rows(10, |x| {
                if left == 0 {
                    words = words.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
                    left = narrowest + (words >> 24) % 5;
                }
                left -= 1;
                if left < 2 && (20..620).contains(&x) { INK } else { ground }
            });
            self.rows(7, |_| ground);
            self.words = words;
        }
    }

    /// Something wide in another colour, with room below it.
    fn block(&mut self, width: u32, colour: [u8; 3]) {
        let is_in = |x: u32| (20..20 + width).contains(&x);
        self.rows(1, |x| if is_in(x) { INK } else { PAPER });
        self.rows(42, |x| if is_in(x) { colour } else { PAPER });
        self.rows(1, |x| if is_in(x) { INK } else { PAPER });
        self.rows(20, |_| PAPER);
    }

    /// The picture, filled up to what a window shows at least.
    fn picture(mut self) -> DynamicImage {
        let row = 3 * WIDTH as usize;
        let missing = 900_usize.saturating_sub(self.pixels.len() / row);
        self.rows(missing, |_| PAPER);
        let height = (self.pixels.len() / row) as u32;
        image::RgbImage::from_raw(WIDTH, height, self.pixels).unwrap().into()
    }
}

/// Parts of a page that can be missing.
#[derive(PartialEq)]
enum Part {
    Head,
    Form,
}

/// A page with other words each time, in wider letters, and with more lines between its parts.
fn page(words: u32, letter: u32, more: usize, missing: Option<Part>) -> DynamicImage {
    let mut made = Made { pixels: Vec::new(), words, letter };
    if missing != Some(Part::Head) {
        made.rows(16, |_| WHITE);
        made.lines(1, WHITE);
        made.rows(15, |_| WHITE);
        made.rows(1, |_| INK);
    }
    made.rows(40, |_| PAPER);
    made.lines(5 + more, PAPER);
    if missing != Some(Part::Form) {
        for _ in 0..2 {
            made.lines(1, PAPER);
            made.block(728, WHITE);
        }
        made.block(200, BLUE);
    }
    made.lines(4 + more, PAPER);
    made.picture()
}

#[test]
fn only_pages_in_guides_are_compared() {
    assert!(is_shown("cases.png"));
    assert!(!is_shown("missing.png"));
}

#[test]
fn other_words_fonts_and_lines_are_no_change() {
    let kept = page(1, 6, 0, None);
    for (words, letter, more) in [(1, 6, 0), (2, 6, 0), (3, 7, 0), (4, 6, 1), (5, 7, 1)] {
        let now = page(words, letter, more, None);
        assert_eq!(change(&kept, &now), None, "{words} {letter} {more}");
        assert_eq!(change(&now, &kept), None, "{words} {letter} {more}");
    }
}

#[test]
fn whatever_is_missing_or_new_is_a_change() {
    let kept = page(1, 6, 0, None);
    for part in [Part::Head, Part::Form] {
        let now = page(1, 6, 0, Some(part));
        // A window shows as much of either.
        assert_eq!(now.height(), kept.height());
        assert!(change(&kept, &now).unwrap().contains("is missing"));
        assert!(change(&now, &kept).is_some());
    }
    let longer = page(1, 6, 12, None);
    assert!(change(&kept, &longer).unwrap().contains("pixels high"));
}

#[test]
fn other_colours_are_a_change() {
    let kept = page(1, 6, 0, None);
    let mut dark = kept.clone();
    dark.invert();
    assert!(change(&kept, &dark).is_some());
    // Without its style sheet a page is words on white.
    let mut bare = Made { pixels: Vec::new(), words: 1, letter: 6 };
    bare.lines(37, WHITE);
    assert!(change(&kept, &bare.picture()).is_some());
    // A little everywhere, which no region shows.
    let pale = kept.brighten(-5);
    assert_eq!(change(&kept, &pale).unwrap(), "its colours are others");
}

#[test]
fn a_picture_that_is_kept_is_small_and_looks_the_same() {
    let page = page(1, 6, 0, None);
    let file = packed(&page);
    assert!(file.len() < 20_000, "{}", file.len());
    let kept = image::load_from_memory(&file).unwrap();
    assert!(kept.to_rgb8().into_raw() == page.to_rgb8().into_raw());
}
