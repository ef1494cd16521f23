//! What the service does in processes of their own: reading text in pictures, drawing pages, making PDF files.

use std::{fs, path::Path, time::Duration};

use attestry::{
    ocr::Tesseract,
    raster::{DrawError, OfficeError, OfficeProgram, PageDrawer, Pages, Size},
};
use attestry_scrub::{
    ocr::{Gray, Ocr as _, OcrError},
    recognize::Recognizer as _,
};

use crate::support::TIMEOUT;

/// A picture of the scanner's tests: grey pixels of a screenshot, kept as a graymap.
fn screenshot(name: &str) -> Gray {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/crates/scrub/tests/files/picture/ocr");
    let bytes = std::fs::read(format!("{folder}/{name}")).expect("a graymap");
    let head = bytes.iter().position(|byte| *byte == b'\n').expect("a graymap");
    let text = std::str::from_utf8(&bytes[..head]).expect("a graymap");
    let numbers: Vec<u32> =
        text.split(' ').skip(1).map(|n| n.parse().expect("a graymap")).collect();
    Gray { width: numbers[0], height: numbers[1], pixels: bytes[head + 1..].to_vec() }
}

#[test]
fn the_engine_reads_a_screenshot() {
    let engine = Tesseract::find().expect("tesseract (Debian: tesseract-ocr)");
    assert!(engine.name_and_version().starts_with("tesseract"), "{engine:?}");
    let lines = engine.lines(&screenshot("words.pgm")).unwrap();
    let texts: Vec<&str> = lines.iter().map(|line| line.text.as_str()).collect();
    assert_eq!(texts, ["Project Globodyne"]);
    assert!(lines[0].confidence > 50 && lines[0].place[2] > 100);
    // The same process reads on, and no image affects the next.
    let blank = Gray { width: 40, height: 40, pixels: vec![255; 1600] };
    assert_eq!(
        [engine.lines(&blank), engine.lines(&screenshot("words.pgm"))],
        [Ok(Vec::new()), Ok(lines)]
    );
}

#[test]
fn the_engine_reads_a_screenshot_that_is_upside_down() {
    let engine = Tesseract::find().expect("tesseract (Debian: tesseract-ocr)");
    let mut image = screenshot("words.pgm");
    let [left, top, width, height] = engine.lines_with_words(&image).unwrap()[0].words[1];
    image.pixels.reverse();
    let read = engine.lines_with_words(&image).unwrap().remove(0);
    assert_eq!(read.line.text, "Project Globodyne");
    assert_eq!(
        read.words[1],
        [image.width - left - width, image.height - top - height, width, height]
    );
}

#[test]
fn a_picture_that_takes_too_long_is_given_up() {
    let engine = Tesseract::find().expect("tesseract (Debian: tesseract-ocr)");
    let engine = engine.with_time_max(Duration::ZERO);
    assert_eq!(engine.lines(&screenshot("words.pgm")), Err(OcrError::TooSlow));
}

#[test]
fn what_is_no_engine_is_unavailable() {
    for program in ["/nowhere/tesseract", "/bin/true"] {
        let engine = Tesseract::at(Path::new(program));
        assert_eq!(engine.map(|_| ()), Err(OcrError::Unavailable));
    }
}

/// The program that draws, as the service starts it.
fn drawer() -> PageDrawer {
    PageDrawer::at(env!("CARGO_BIN_EXE_attestry").into())
}

fn file(path: &str) -> Vec<u8> {
    std::fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect("a sample")
}

/// A page with a form that shows itself as often as it is told to.
fn form(shown: &str) -> Vec<u8> {
    let length = shown.len();
    let page = "/Type /Page /Parent 2 0 R /MediaBox [0 0 600 800] /Contents 4 0 R";
    format!(
        "%PDF-1.7\n\
         1 0 obj\n<< /Type /Catalog /Pages 2 0 R >>\nendobj\n\
         2 0 obj\n<< /Type /Pages /Kids [3 0 R] /Count 1 >>\nendobj\n\
         3 0 obj\n<< {page} /Resources << /XObject << /F 5 0 R >> >> >>\nendobj\n\
         4 0 obj\n<< /Length 5 >>\nstream\n/F Do\nendstream\nendobj\n\
         5 0 obj\n<< /Type /XObject /Subtype /Form /BBox [0 0 600 800] /Length {length} >>\n\
         stream\n{shown}\nendstream\nendobj\n\
         trailer\n<< /Root 1 0 R /Size 6 >>\n"
    )
    .into_bytes()
}

#[tokio::test]
async fn a_report_is_drawn_page_by_page() {
    let report =
        file("docs/samples/04-inspection-report/deliverable/FB-017 principal inspection.pdf");
    let sizes = vec![Size { width: 1100, height: 1556 }; 3];
    assert_eq!(drawer().pages(&report).await, Ok(Pages { sizes, more: 0 }));
    let first = drawer().page(&report, 1).await.unwrap();
    assert_ne!(Ok(first), drawer().page(&report, 3).await);
    assert_eq!(drawer().page(&report, 4).await, Err(DrawError::Failed));
}

#[tokio::test]
async fn the_renderer_starts_with_most_of_its_memory_limit_unused() {
    let note = tempfile::NamedTempFile::new().unwrap();
    let head = format!("{}\n{}\n", env!("CARGO_BIN_EXE_attestry"), note.path().display());
    let input = [head.into_bytes(), file("crates/scrub/tests/files/pdf/plain.pdf")].concat();
    let wrapper = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/support/drawer.sh");
    PageDrawer::at(wrapper.into()).pages(&input).await.unwrap();
    let note = fs::read_to_string(note.path()).unwrap();
    let kibibytes: u64 = note.split_whitespace().nth(1).unwrap().parse().unwrap();
    assert!(kibibytes < 256 << 10, "{note}");
}

#[tokio::test]
async fn a_page_without_end_is_given_up() {
    // Shown once each time, it ends where forms are inside each other too deeply.
    assert!(drawer().page(&form("/F Do"), 1).await.is_ok());
    let endless = form("/F Do /F Do");
    assert!(drawer().pages(&endless).await.is_ok());
    let drawer = drawer().with_time_max(Duration::from_secs(2));
    let drawn = tokio::time::timeout(TIMEOUT, drawer.page(&endless, 1)).await;
    // It may also have had all the memory that there is for it.
    let drawn = drawn.expect("nobody gives up");
    assert!(matches!(drawn, Err(DrawError::TooSlow | DrawError::Failed)), "{drawn:?}");
}

#[tokio::test]
async fn whoever_does_not_answer_in_time_or_is_not_there_draws_nothing() {
    let page = file("crates/scrub/tests/files/pdf/plain.pdf");
    let late = drawer().with_time_max(Duration::ZERO);
    assert_eq!(late.page(&page, 1).await, Err(DrawError::TooSlow));
    let nobody = PageDrawer::at("/nowhere/attestry".into());
    assert_eq!(nobody.page(&page, 1).await, Err(DrawError::Unavailable));
    // Another program, as when the service runs inside a test.
    let other = PageDrawer::at(std::env::current_exe().unwrap());
    assert_eq!(other.page(&page, 1).await, Err(DrawError::Failed));
    assert_eq!(other.pages(&page).await, Err(DrawError::Failed));
}

#[tokio::test]
async fn torn_and_circular_files_end_in_an_answer() {
    let of = |name: &str| file(&format!("crates/scrub/tests/files/pdf/{name}.pdf"));
    let torn = &of("office")[..60];
    assert_eq!(drawer().pages(torn).await, Err(DrawError::Failed));
    assert_eq!(drawer().pages(&of("password")).await, Err(DrawError::Failed));
    assert!(drawer().page(&of("form-cycle"), 1).await.is_ok());
    // A tree that holds itself has no pages.
    assert_eq!(drawer().pages(&of("page-cycle")).await, Err(DrawError::Failed));
}

/// What does as a document says.
const OFFICE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/support/office.sh");

/// Has a PDF file made of a document, and requires that what was started for it is over.
#[track_caller]
fn made(office: &OfficeProgram, wish: &str) -> Result<String, DrawError> {
    let told = tempfile::NamedTempFile::new().expect("a file");
    let document = format!("{wish} {}\n", told.path().display());
    let made = office.pdf(document.as_bytes(), "docx");
    let started = fs::read_to_string(told.path()).expect("what was told");
    assert!(!started.trim().is_empty(), "{wish}: nothing was started");
    // What has ended can still be listed, without its command.
    let command = format!("/proc/{}/cmdline", started.trim());
    crate::support::wait::until(&format!("{wish}: the end of {started}"), || {
        fs::read(&command).unwrap_or_default().is_empty().then_some(())
    });
    made.map(|pdf| String::from_utf8(pdf).expect("text"))
}

#[test]
fn documents_become_pdf_files_in_memory_and_leave_nothing_behind() {
    let data = tempfile::tempdir().unwrap();
    let open = || OfficeProgram::open(Path::new(OFFICE), data.path()).unwrap();
    let office = open();
    let pdf = made(&office, "make").unwrap();
    let mut lines = pdf.lines();
    assert_eq!(lines.next(), Some("%PDF-1.7"));
    let folder = Path::new(lines.next().unwrap()).parent().unwrap();
    assert!(folder.starts_with("/dev/shm") && folder != Path::new("/dev/shm"), "{pdf}");
    let left = || fs::read_dir(folder).unwrap().count();
    assert_eq!(left(), 0);
    // What this process knows is not told.
    let is_ours = |name: &str| name.starts_with("CARGO");
    assert!(std::env::vars().any(|(name, _)| is_ours(&name)) && !lines.any(is_ours), "{pdf}");

    assert_eq!(made(&office, "fail"), Err(DrawError::Failed));
    assert_eq!(made(&office, "lead-astray"), Err(DrawError::Failed));
    let office = office.with_time_max(Duration::from_secs(3));
    assert_eq!(made(&office, "wait"), Err(DrawError::TooSlow));
    assert_eq!(left(), 0);

    // A crash leaves everything, until the next start.
    fs::write(folder.join("memo.docx"), "A memo.").unwrap();
    std::mem::forget(office);
    let office = open();
    assert_eq!(left(), 0);
    drop(office);
    assert!(!folder.exists());
}

#[test]
fn a_program_that_is_not_there_is_told_at_the_start() {
    let data = tempfile::tempdir().unwrap();
    let refused = OfficeProgram::open(Path::new("/nowhere/soffice"), data.path());
    assert!(matches!(refused, Err(OfficeError::NoProgram { .. })), "{refused:?}");
}

/// A model whose program is a script.
fn scripted_model(root: &Path, script: &str) -> attestry_connectors::names::Model {
    use std::os::unix::fs::PermissionsExt as _;
    let (folder, source) = (root.join("names"), root.join("script"));
    fs::create_dir(&folder).expect("a folder");
    fs::write(folder.join("model.txt"), "test/model").expect("a marker");
    fs::write(&source, format!("#!/bin/sh\necho 'attestry-names 1'\n{script}\n"))
        .expect("a script");
    fs::set_permissions(&source, fs::Permissions::from_mode(0o755)).expect("a mode");
    // A child copies it: another thread's fork could inherit our open file, and Linux would not run it.
    let mut copy = std::process::Command::new("cp");
    assert!(copy.arg(source).arg(folder.join("attestry-names")).status().expect("cp").success());
    attestry_connectors::names::Model::under(root).expect("a model")
}

#[test]
fn the_name_model_reads_a_repeated_line_once() {
    let root = tempfile::tempdir().unwrap();
    let script = r#"n=0; while read -r l; do [ -z "$l" ] || { n=$((n+1)); echo 0,$n,PER; }; done"#;
    let model = scripted_model(root.path(), script);
    let ranges = |text: &str| -> Vec<_> {
        model.names(text).unwrap().into_iter().map(|name| name.range).collect()
    };
    assert_eq!(ranges("Zyx a\n\nZyx a\nQorp"), [0..2, 7..9, 13..14]);
    // Each name is as long as the number of lines that the model has read.
    assert_eq!(ranges("Qorp\nZyx a\nNew"), [0..1, 5..7, 11..14]);
    assert_eq!(model.failure(), None);
}

#[test]
fn a_name_model_that_hangs_stops_or_answers_nonsense_fails() {
    for (script, expected) in [
        ("while read -r l; do :; done", "did not answer in time"),
        ("exit 0", "stopped unexpectedly"),
        ("read -r l; echo 0,99,PER; read -r l", "0,99,PER"),
    ] {
        let root = tempfile::tempdir().unwrap();
        let seconds = if expected.ends_with("time") { 1 } else { 60 };
        let model = scripted_model(root.path(), script).with_timeout(Duration::from_secs(seconds));
        let error = model.names("Zyx").unwrap_err().0;
        assert!(error.contains(expected), "{script}: {error}");
        assert_eq!(model.failure(), Some(error));
    }
}
