//! The README's picture: the demo's memo in the document view.

use std::{fs, io::Write as _, path::Path};

use zip::{ZipWriter, write::SimpleFileOptions};

use super::{
    Site,
    mishaps::{answer, choose, describe},
    pictures,
    submit::{NEW, begins, is_anonymized},
    view::{open_file, shows_text},
};
use crate::cli::review::reviewed_program;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const WIDTH: u32 = 1440;
const MEMO: &str = "haulage-memo.docx";
/// The parts of the memo, and their files in the demo's source.
const MEMO_PARTS: [(&str, &str); 4] = [
    ("[Content_Types].xml", "content-types.xml"),
    ("_rels/.rels", "relationships.xml"),
    ("docProps/core.xml", "properties.xml"),
    ("word/document.xml", "document.xml"),
];

fn write_memo(path: &Path) {
    let mut memo = ZipWriter::new(fs::File::create(path).unwrap());
    for (part, file) in MEMO_PARTS {
        let source = Path::new(ROOT).join("crates/demo/src/unredacted").join(file);
        memo.start_file(part, SimpleFileOptions::default()).unwrap();
        memo.write_all(&fs::read(source).unwrap()).unwrap();
    }
    memo.finish().unwrap();
}

#[test]
#[ignore = "`tests/run --update` takes the picture"]
fn the_pictured_memo_shows_its_parties_and_a_tracked_deletion() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    site.browser.show(WIDTH, false);
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    write_memo(&scene.path(MEMO));
    choose(&site, "deliverable", &scene.path(MEMO));
    describe(&site, &scene, ("notes.txt", "The figures are in the memo.\n"));
    answer(&site, "names=Brightwater Dairy");
    site.browser.click("#anonymize-go");
    is_anonymized(&site);
    open_file(&site, MEMO);
    shows_text(&site, "Renewal of the chilled haulage contract");
    pictures::check_part(
        &site.browser,
        "#view",
        &["Brightwater Dairy →", "Kestrelmoor Haulage Ltd →", "Helen Prescott →", "£430,000"],
        &Path::new(ROOT).join("docs/document-view.png"),
    );
}
