//! Whatever hides content in the original hides it in the fixed copy: the text is reported, the copy keeps the bar and
//! loses the words. Pages are judged as Poppler renders them.

use std::io::{Cursor, Read as _, Write as _};
use std::process::{Command, Stdio};

use crate::support::{anonymized, of, scanner, zipped};
use attestry_scrub::{Limits, Severity, fix};
use lopdf::Document;

const PAGE: &str = "BT /F 12 Tf 20 70 Td (Dear reader) Tj 0 -30 Td (Globodyne pays) Tj ET";
/// The place of the second line.
const RECT: &str = "/Rect[15 34 115 54]";
const BAR: &str = "15 34 100 20 re f";
const WIDTH: usize = 200;
const HEIGHT: usize = 100;

pub(crate) fn stream(entries: &str, content: &str) -> String {
    format!("<<{entries}/Length {}>>\nstream\n{content}\nendstream", content.len())
}

fn form(entries: &str, content: &str) -> String {
    stream(&format!("/Subtype/Form/BBox[15 34 115 54]{entries}"), content)
}

fn image(entries: &str, width: usize, samples: &str) -> String {
    let head =
        format!("/Subtype/Image/Width {width}/Height 1/BitsPerComponent 8/ColorSpace/DeviceGray");
    stream(&format!("{head}/Filter/ASCIIHexDecode{entries}"), &format!("{samples}>"))
}

/// One page with these annotations; `more` are the objects from 5 on.
pub(crate) fn pdf(content: &str, annotations: &str, catalog: &str, more: &[String]) -> Vec<u8> {
    let font = "/Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>";
    let pictures = if content.contains(" Do") { "/XObject<</Scan 5 0 R>>" } else { "" };
    let first = [
        format!("<</Type/Catalog/Pages 2 0 R{catalog}>>"),
        "<</Type/Pages/Count 1/Kids[3 0 R]>>".to_owned(),
        format!(
            "<</Type/Page/Parent 2 0 R/MediaBox[0 0 {WIDTH} {HEIGHT}]/Resources<<{font}{pictures}>>/Contents 4 0 R\
             /Annots[{annotations}]>>"
        ),
        stream("", content),
    ];
    let (mut file, mut table) = ("%PDF-1.7\n".to_owned(), "0000000000 65535 f \n".to_owned());
    for (number, object) in (1..).zip(first.iter().chain(more)) {
        table += &format!("{:010} 00000 n \n", file.len());
        file += &format!("{number} 0 obj\n{object}\nendobj\n");
    }
    let (size, start) = (first.len() + more.len() + 1, file.len());
    format!("{file}xref\n0 {size}\n{table}trailer\n<</Size {size}/Root 1 0 R>>\nstartxref\n{start}\n%%EOF\n").into_bytes()
}

fn annotated(entries: &str, more: &[String]) -> Vec<u8> {
    pdf(PAGE, &format!("<</Type/Annot{RECT}{entries}>>"), "", more)
}

pub(crate) fn poppler(program: &str, arguments: &[&str], file: &[u8]) -> Vec<u8> {
    let mut command = Command::new(program);
    let child = command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
    let mut child = child.unwrap_or_else(|e| panic!("{program} is needed: {e}"));
    child.stdin.take().expect("a pipe").write_all(file).expect("a written file");
    let done = child.wait_with_output().expect("an end");
    assert!(done.status.success(), "{done:?}");
    done.stdout
}

pub(crate) fn text(file: &[u8]) -> String {
    String::from_utf8_lossy(&poppler("pdftotext", &["-", "-"], file)).into_owned()
}

/// The mean brightness of the rendered page where "Globodyne" stands.
fn brightness(file: &[u8]) -> usize {
    let picture = poppler("pdftoppm", &["-gray", "-r", "72", "-"], file);
    let rows = picture[picture.len() - WIDTH * HEIGHT..].chunks(WIDTH).skip(52).take(8);
    let pixels: Vec<usize> = rows.flat_map(|row| &row[25..75]).map(|it| usize::from(*it)).collect();
    pixels.iter().sum::<usize>() / pixels.len()
}

fn fixed(name: &str, file: &[u8]) -> Vec<u8> {
    fix(name, file, Limits::default()).unwrap_or_else(|e| panic!("{name}: {e:?}")).bytes
}

fn is_reported(file: &[u8]) -> bool {
    let report = scanner().scan("a.pdf", file);
    of(&report, "hidden.covered-text").iter().any(|finding| finding.severity == Severity::High)
}

fn bars() -> Vec<(&'static str, Vec<u8>)> {
    let state =
        |entries: &str| format!("/Resources<</ExtGState<</G<<{entries}>>>>/XObject<</X 6 0 R>>>>");
    let drawn = |subtype: &str, objects: &[String]| {
        annotated(
            &format!(
                "/Subtype/{subtype}/C[0]/QuadPoints[15 54 115 54 15 34 115 34]/AP<</N 5 0 R>>"
            ),
            objects,
        )
    };
    let painted = |entries: &str| form(&state(entries), &format!("/G gs {BAR}"));
    let group =
        [form(&state("/BM/Multiply"), "/G gs /X Do"), form("/Group<</S/Transparency>>", BAR)];
    let stamp = form(&state(""), "100 0 0 20 15 34 cm /X Do");
    let zigzag: String = (0..100).map(|at| format!("{} {} ", 15 + at, 34 + at % 2 * 20)).collect();
    let faint =
        format!("<</Subtype/Highlight{RECT}/C[0]/CA 0.6/QuadPoints[15 54 115 54 15 34 115 34]>>");
    let red = PAGE.replace("0 -30", "1 0 0 rg 0 -30");
    vec![
        ("highlight", drawn("Highlight", &[painted("/BM/Multiply")])),
        ("highlight in a group", drawn("Highlight", &group)),
        ("nearly opaque square", drawn("Square", &[painted("/ca 0.9")])),
        ("stamp", drawn("Stamp", &[stamp.clone(), image("", 1, "00")])),
        (
            "stamp with a mask",
            drawn(
                "Stamp",
                &[stamp, image("/SMask 7 0 R", 1, "00"), image("", 20, &("ff".repeat(19) + "00"))],
            ),
        ),
        (
            "bare highlight",
            annotated("/Subtype/Highlight/C[0 0 0]/QuadPoints[15 54 115 54 15 34 115 34]", &[]),
        ),
        ("bare square", annotated("/Subtype/Square/IC[0 0 0]/C[0]", &[])),
        ("bare white square", annotated("/Subtype/Square/IC[1]/C[1]", &[])),
        (
            "bare polygon",
            annotated("/Subtype/Polygon/IC[0 0 0 1]/C[0]/Vertices[15 34 115 34 115 54 15 54]", &[]),
        ),
        ("bare line", annotated("/Subtype/Line/C[0]/BS<</W 18>>/L[15 44 115 44]", &[])),
        (
            "bare marker",
            annotated("/Subtype/Ink/C[0]/Border[0 0 18]/InkList[[15 44 60 44 115 44]]", &[]),
        ),
        (
            "bare scribble",
            annotated(&format!("/Subtype/Ink/C[0]/BS<</W 2>>/InkList[[{zigzag}]]"), &[]),
        ),
        ("bare free text", annotated("/Subtype/FreeText/C[0 0 0]/DA(0 g)/Contents()", &[])),
        ("two faint highlights", pdf(PAGE, &faint.repeat(2), "", &[])),
        ("red on red", pdf(&red, &faint.replace("[0]/CA 0.6", "[1 0 0]"), "", &[])),
    ]
}

#[test]
fn the_copy_keeps_the_bar_and_loses_the_words() {
    let mut different = Vec::new();
    for (name, original) in bars() {
        assert!(is_reported(&original), "{name}");
        let copy = fixed(name, &original);
        let left = text(&copy);
        assert!(left.contains("Dear reader") && !left.contains(['G', 'b', 'y']), "{name}: {left}");
        assert!(!is_reported(&copy), "{name}");
        let (before, after) = (brightness(&original), brightness(&copy));
        different.extend((before.abs_diff(after) > 50).then_some((name, before, after)));
    }
    assert_eq!(different, []);
}

#[test]
fn an_anonymized_copy_does_not_trace_a_signature_annotation() {
    let points: Vec<String> =
        (0..21).map(|at| format!("{} {}", 15 + at * 5, 36 + at % 2 * 16)).collect();
    let stamp = "/Subtype/Stamp/AP<</N 6 0 R>>";
    let ink = format!("/Subtype/Ink/C[0]/BS<</W 3>>/InkList[[{}]]", points.join(" "));
    let masked = form("/Resources<</XObject<</X 7 0 R>>>>", "100 0 0 20 15 34 cm /X Do");
    let outline = form("", &format!("15 34 m {} l f", points.join(" l ")));
    for (entries, drawn) in [(stamp, &masked), (stamp, &outline), (&ink, &outline)] {
        let objects = [
            image("", 200, &"ff".repeat(200)),
            drawn.clone(),
            image("/SMask 8 0 R", 1, "00"),
            image("", 40, &"ff00".repeat(20)),
        ];
        for page in [PAGE, "200 0 0 100 0 0 cm /Scan Do"] {
            let shades = |file: &[u8]| {
                let picture = poppler("pdftoppm", &["-gray", "-r", "72", "-"], file);
                let row = &picture[picture.len() - WIDTH * 44..][25..105];
                row.chunk_by(|a, b| a == b).count()
            };
            let original = pdf(page, &format!("<<{RECT}{entries}>>"), "", &objects);
            assert!(shades(&original) > 10, "{entries}");
            assert_eq!(
                shades(
                    &anonymized("a.pdf", &original, &["Initech=Larkfield"]).bytes.expect("a copy")
                ),
                1,
                "{entries}"
            );
        }
    }
}

#[test]
fn a_large_stamp_is_boxed_unless_it_is_a_watermark() {
    let objects = [
        image("", 200, &"ff".repeat(200)),
        form("/Resources<</XObject<</X 7 0 R>>>>", "100 0 0 20 15 34 cm /X Do"),
        image("/SMask 8 0 R", 1, "00"),
        image("", 40, &"ff00".repeat(20)),
    ];
    for page in [PAGE, "900 0 0 900 0 0 cm /Scan Do"] {
        for (place, is_boxed) in [("100 400 700 600", true), ("0 0 900 900", false)] {
            let stamp = format!("<</Rect[{place}]/Subtype/Stamp/AP<</N 6 0 R>>>>");
            let original = String::from_utf8(pdf(page, &stamp, "", &objects)).unwrap();
            let original = original.replace("MediaBox[0 0 200 100]", "MediaBox[0 0 900 900]");
            let copy = anonymized("a.pdf", original.as_bytes(), &["Initech=Larkfield"])
                .bytes
                .expect("a copy");
            let picture = poppler("pdftoppm", &["-gray", "-r", "72", "-"], &copy);
            let row = &picture[picture.len() - 900 * 500..][150..650];
            assert_eq!(row.iter().all(|shade| *shade == row[0]), is_boxed, "{place} on {page}");
        }
    }
}

#[test]
fn marks_that_leave_text_readable_go_and_the_text_stays() {
    for entries in [
        "/Subtype/Highlight/C[1 1 0]",
        "/Subtype/Highlight/C[1 0 0]",
        "/Subtype/Highlight/C[0]/CA 0.4",
        "/Subtype/Highlight/C[0]/F 2",
        "/Subtype/StrikeOut/C[0]",
        "/Subtype/Square/C[1 0 0]/BS<</W 4>>",
        "/Subtype/Circle/C[1 0 0]",
        "/Subtype/Ink/C[0]/BS<</W 2>>/InkList[[15 37 60 36 115 37]]",
    ] {
        let original = annotated(entries, &[]);
        assert!(!is_reported(&original), "{entries}");
        let copy = fixed(entries, &original);
        assert!(text(&copy).contains("Globodyne pays"), "{entries}");
        assert_eq!(brightness(&copy), brightness(&pdf(PAGE, "", "", &[])), "{entries}");
    }
}

#[test]
fn pixels_under_a_bar_are_reported_and_cleared() {
    let bar = format!("<</Subtype/Highlight{RECT}/C[0]/QuadPoints[15 54 115 54 15 34 115 34]>>");
    let scan = [image("", 10, &"c8".repeat(10))];
    let original = pdf("200 0 0 20 0 34 cm /Scan Do", &bar, "", &scan);
    assert!(is_reported(&original));
    let copy = fixed("scan", &original);
    assert!(!is_reported(&copy) && brightness(&copy) == 0);
    let copy = Document::load_mem(&copy).expect("a document");
    let mut streams = copy.objects.values().filter_map(|object| object.as_stream().ok());
    let picture = streams.find(|stream| stream.dict.has(b"Width")).expect("a picture");
    assert_eq!(
        picture.get_plain_content().expect("samples"),
        [200, 0, 0, 0, 0, 0, 200, 200, 200, 200]
    );
}

#[test]
fn covered_words_leave_fields_and_bookmarks() {
    let objects = [
        format!("<</Subtype/Widget/FT/Tx/T(client)/V(Initech)/DA(/F 12 Tf){RECT}>>"),
        "<</Type/Outlines/First 7 0 R/Last 7 0 R>>".to_owned(),
        "<</Parent 6 0 R/Title(Dear GLOBODYNE, part 1)>>".to_owned(),
    ];
    let annotations = format!("5 0 R<</Subtype/Square{RECT}/IC[0]>>");
    let original = pdf(PAGE, &annotations, "/AcroForm<</Fields[5 0 R]>>/Outlines 6 0 R", &objects);
    let copy = Document::load_mem(&fixed("a.pdf", &original)).expect("a document");
    assert!(!copy.get_dictionary((5, 0)).expect("the field").has(b"V"));
    let title = copy.get_dictionary((7, 0)).and_then(|item| item.get(b"Title"));
    let title = lopdf::decode_text_string(title.expect("a title")).expect("text");
    assert_eq!(title, "Dear [redacted], part 1");
}

/// The parts of an archive among the test files, with changes to some of them.
pub(crate) fn changed(name: &str, change: impl Fn(&str, String) -> String) -> Vec<u8> {
    let file = std::fs::read(format!("{}/tests/files/{name}", env!("CARGO_MANIFEST_DIR")));
    let mut parts = parts(&file.expect("a test file"));
    for (name, content) in parts.iter_mut().filter(|(name, _)| name.ends_with(".xml")) {
        *content = change(name, String::from_utf8_lossy(content).into_owned()).into_bytes();
    }
    zipped(
        &parts
            .iter()
            .map(|(name, content)| (name.as_str(), content.as_slice()))
            .collect::<Vec<_>>(),
    )
}

pub(crate) fn parts(file: &[u8]) -> Vec<(String, Vec<u8>)> {
    let mut archive = zip::ZipArchive::new(Cursor::new(file)).expect("an archive");
    let part = |at: usize| {
        let (mut entry, mut content) = (archive.by_index(at).expect("an entry"), Vec::new());
        entry.read_to_end(&mut content).expect("its content");
        (entry.name().expect("a name").to_string(), content)
    };
    (0..zip::ZipArchive::new(Cursor::new(file)).expect("an archive").len()).map(part).collect()
}

pub(crate) fn holds(file: &[u8], words: &str) -> bool {
    parts(file).iter().any(|(_, content)| String::from_utf8_lossy(content).contains(words))
}

#[test]
fn shapes_and_pictures_that_may_cover_something_stay() {
    for (rotation, stays) in [(5_400_000, true), (0, false)] {
        let bar = format!(
            "<p:sp><p:nvSpPr><p:cNvPr id=\"99\" name=\"bar-4711\"/></p:nvSpPr><p:spPr><a:xfrm rot=\"{rotation}\">\
             <a:off x=\"0\" y=\"-500000\"/><a:ext cx=\"6000000\" cy=\"400000\"/></a:xfrm></p:spPr></p:sp></p:spTree>"
        );
        let deck = changed("ooxml/plain.pptx", |name, text| match name {
            "ppt/slides/slide1.xml" => text.replace("</p:spTree>", &bar),
            _ => text,
        });
        assert_eq!(holds(&fixed("a.pptx", &deck), "bar-4711"), stays);
    }
    let document = parts(&changed("legacy/plain.odt", |_, text| text));
    let mut entries: Vec<(&str, &[u8])> =
        document.iter().map(|(name, it)| (name.as_str(), it.as_slice())).collect();
    entries.push(("media/image1.png", include_bytes!("files/picture/plain.png")));
    assert!(
        parts(&fixed("a.odt", &zipped(&entries)))
            .iter()
            .any(|(name, _)| name == "media/image1.png")
    );
}
