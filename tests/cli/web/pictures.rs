//! The pages that the guides in `docs/guides/` show. Every run checks their content, and `tests/run --update` takes their
//! pictures.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
    fs,
    path::Path,
};

use attestry_testing::generated::is_updating;
use image::DynamicImage;

use crate::cli::browser::Browser;

const PICTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/guides/pictures");
const WIDTH: u32 = 768;
/// Most bytes of a picture in the repository.
const FILE_BYTES_MAX: usize = 150_000;
/// A page has few colours that matter.
const COLOURS_MAX: usize = 64;
/// Levels by which these differ at least.
const COLOURS_APART: f32 = 4.0;

/// The name of each pictured page, and the text that a reader of its guide expects to find on it.
const CONTENT: &[(&str, &[&str])] = &[
    (
        "case",
        &[
            "Your case",
            "Acknowledged",
            "Deadlines",
            "Case history",
            "Upload a file",
            "Withdraw your notice",
        ],
    ),
    (
        "cases",
        &[
            "Record a notice received by other means",
            "Due within 7 days",
            "Overdue",
            "Next deadline",
            "Acknowledged",
        ],
    ),
    (
        "dashboard",
        &[
            "Invite from a spreadsheet",
            "Awaiting review",
            "Progress",
            "Needs attention",
            "Two legal officers",
        ],
    ),
    (
        "enroll-invited",
        &["Invited by", "Contractor: submits work", "Create a passkey", "Use a passphrase instead"],
    ),
    (
        "entry-proven",
        &[
            "Key enrollment",
            "Inclusion proof",
            "Verified by your browser",
            "Download inclusion proof",
        ],
    ),
    (
        "first-run",
        &[
            "Your e-mail address",
            "Organization and first program",
            "Send me a test e-mail",
            "Use dual control",
        ],
    ),
    (
        "grounds",
        &[
            "Select the legal ground",
            "Copyright: notice under the DMCA",
            "Personal data: erasure under the GDPR",
            "Trade secret or breach of confidence",
        ],
    ),
    (
        "import-preview",
        &[
            "Nothing has been sent yet.",
            "Invite 2 people",
            "Rows with errors",
            "The row is hidden or filtered out",
        ],
    ),
    (
        "office-step",
        &["Start triage", "Note to the parties", "Affected content", "Supporting documents"],
    ),
    (
        "program-invited",
        &[
            "Current and former members",
            "Pending invitations",
            "Revoke invitation",
            "Retention period",
        ],
    ),
    (
        "purpose",
        &["State your purpose of access", "Legal matter", "Takedown case", "Contractor support"],
    ),
    (
        "release",
        &[
            "Release 1.0",
            "Download ZIP file",
            "Verify and sign receipt",
            "Manifest commitment",
            "Cleared",
        ],
    ),
    (
        "release-preview",
        &[
            "Release preview",
            "Consumers to notify",
            "Create release",
            "Why submissions are left out",
            "By occupation",
        ],
    ),
    (
        "removals",
        &[
            "Deletion requests",
            "Delete the content and confirm the deletion.",
            "1 submission to delete",
        ],
    ),
    (
        "review-list",
        &["Review queue", "Oldest submission awaiting review", "Sent back", "Attested"],
    ),
    (
        "review-overtaken",
        &["This cannot be signed yet", "The submission has changed since you opened it."],
    ),
    (
        "review-view",
        &["Scan findings", "Residual risk", "Mark for the contractor", "by the lighthouse"],
    ),
    (
        "rules",
        &[
            "Policies and clauses",
            "Version history",
            "Initial version",
            "Clause texts",
            "NDA check",
        ],
    ),
    (
        "search-found",
        &["1 submission found", "Place a legal hold", "Export the selection", "Not searched"],
    ),
    (
        "submission",
        &[
            "Cleared for: model training, model evaluation",
            "Amend submission",
            "Withdraw consent",
            "Download your receipts",
            "Chain of custody",
        ],
    ),
    (
        "submit-anonymize",
        &[
            "Products and code names",
            "Select or type text",
            "Stand-in",
            "Organizations",
            "Odalys Brennecke",
        ],
    ),
    ("submit-second-reader", &["Quoted passages", "a food company", "It takes the client to be"]),
    (
        "submit-check",
        &[
            "Check and sign",
            "Lease memo for Tarnolith",
            "Values replaced or removed",
            "Disclosures and consent",
            "Declaration",
            "request/rubric/criteria.txt (contains text that you typed or pasted)",
        ],
    ),
    (
        "verify-statement",
        &["Verify a proof", "Trusted log key", "Verified", "This statement is entry"],
    ),
];

/// If a guide shows the open page, requires its content, and takes its picture in an update.
#[track_caller]
pub fn check(browser: &Browser, name: &str) {
    let Some((_, expected)) = CONTENT.iter().find(|(page, _)| *page == name) else { return };
    require_text(browser, "body", name, expected);
    if is_updating() {
        store(&browser.picture(WIDTH, false), &Path::new(PICTURES).join(format!("{name}.png")));
    }
}

/// As [`check`], for one element at the window's present size.
#[track_caller]
pub fn check_part(browser: &Browser, selector: &str, expected: &[&str], picture: &Path) {
    require_text(browser, selector, &picture.display().to_string(), expected);
    if is_updating() {
        store(&browser.picture_of(selector), picture);
    }
}

#[track_caller]
fn require_text(browser: &Browser, selector: &str, name: &str, expected: &[&str]) {
    let shown = browser.text(&format!("return document.querySelector('{selector}').innerText"));
    let missing = missing(&shown, expected);
    assert!(
        missing.is_empty(),
        "The page \"{name}\" lacks {missing:?}. If that is intended, correct the manual and the \
         expected text, which for guides is in {}, then run `tests/run --update`. The page shows:\n{shown}",
        file!()
    );
}

fn store(picture: &[u8], path: &Path) {
    let file = packed(&image::load_from_memory(picture).unwrap());
    assert!(file.len() <= FILE_BYTES_MAX, "{}: {} bytes", path.display(), file.len());
    fs::write(path, file).unwrap();
}

/// The expected phrases that are not in a text, wherever its lines break.
fn missing<'a>(text: &str, expected: &[&'a str]) -> Vec<&'a str> {
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    expected.iter().copied().filter(|phrase| !text.contains(phrase)).collect()
}

/// The mean difference of two colours.
fn distance(one: &[u8], other: &[u8]) -> f32 {
    let apart: u32 = one.iter().zip(other).map(|(a, b)| u32::from(a.abs_diff(*b))).sum();
    apart as f32 / one.len() as f32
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

#[test]
fn every_picture_has_expected_content() {
    let files = fs::read_dir(PICTURES).unwrap();
    let pictures = files.map(|file| file.unwrap().file_name().into_string().unwrap());
    let listed = CONTENT.iter().map(|(name, _)| format!("{name}.png"));
    assert_eq!(
        BTreeSet::from_iter(pictures),
        BTreeSet::from_iter(listed),
        "list each pictured page in {}, then run `tests/run --update`",
        file!()
    );
}

#[test]
fn a_changed_word_is_found_and_a_changed_line_break_is_not() {
    let expected = ["Withdraw your notice", "Deadlines"];
    assert_eq!(missing("Deadlines\nWithdraw your\n\tnotice", &expected), [""; 0]);
    assert_eq!(missing("Deadlines\nWithdraw the notice", &expected), ["Withdraw your notice"]);
}

#[test]
fn a_stored_picture_is_small_and_looks_the_same() {
    let colours = [[251, 250, 246], [30, 30, 30], [31, 95, 139]];
    let pixel = |x: u32, y: u32| image::Rgb(colours[(x / 7 + y / 24) as usize % colours.len()]);
    let page = image::RgbImage::from_fn(WIDTH, 120, pixel);
    let file = packed(&page.clone().into());
    assert!(file.len() < 5_000, "{}", file.len());
    assert!(image::load_from_memory(&file).unwrap().to_rgb8() == page);
}
