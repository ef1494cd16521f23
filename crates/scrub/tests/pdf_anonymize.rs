//! Anonymized PDF files as Poppler and qpdf see them, and what a copy must not damage.

use attestry_scrub::fix::{Effect, Hidden};
use attestry_scrub::{Channel, Severity};
use lopdf::Document;

use crate::covered::{pdf, poppler, stream, text};
use crate::redactions::{blocking, case};
use crate::support::{anonymized, cleaned, of, scanner};

const PLAN: [&str; 3] = ["Odalys Brennecke=Maren Holloway", "Quillmere=Larkfield", "4711 0815 22="];

/// The copy, after checking that no string or stream has a planned value and that nothing in it blocks.
#[track_caller]
fn copy_of(file: &[u8]) -> Vec<u8> {
    let copied = anonymized("a.pdf", file, &PLAN);
    let copy = copied.bytes.unwrap_or_else(|| panic!("{:?}", copied.notes));
    let doc = Document::load_mem(&copy).expect("a document");
    let streams =
        doc.objects.values().filter_map(|it| it.as_stream().ok()?.get_plain_content().ok());
    let all = String::from_utf8_lossy(&streams.chain([copy.clone()]).collect::<Vec<_>>().concat())
        .to_lowercase();
    for value in ["Odalys", "Brennecke", "Quillmere", "4711 0815"] {
        assert!(
            !all.contains(&value.to_lowercase()) && !all.contains(&hex::encode(value)),
            "{value}"
        );
    }
    assert_eq!(blocking("a.pdf", &copy), [""; 0]);
    copy
}

fn words(file: &[u8]) -> String {
    text(file).split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The left edge of a word, in tenths of a point.
fn left_of(file: &[u8], word: &str) -> i64 {
    let boxes = String::from_utf8(poppler("pdftotext", &["-bbox", "-", "-"], file)).expect("text");
    let line = boxes.lines().find(|line| line.contains(&format!(">{word}<"))).expect("the word");
    (line.split('"').nth(1).and_then(|it| it.parse::<f64>().ok()).expect("a number") * 10.0).round()
        as i64
}

/// The brightness of each point of the page, 200 to a row.
fn rendered(file: &[u8]) -> Vec<u8> {
    let image = poppler("pdftoppm", &["-gray", "-r", "72", "-"], file);
    image.splitn(4, |byte| *byte == b'\n').nth(3).expect("pixels").to_vec()
}

#[test]
fn stand_ins_take_the_place_of_values_and_the_rest_stays() {
    for shown in [
        "(To Odalys Brennecke today) Tj",
        "[(To Od) 20 (alys) -280 (Bren) -15 (necke today)] TJ",
        "(To Odal) Tj /F 11 Tf (ys Brenne) Tj (cke today) Tj",
        "0.5 Tc 2 Tw 90 Tz (To Odalys Brennecke today) Tj",
        "1 0.2 (To Odalys Brennecke today) \"",
    ] {
        let original = pdf(&format!("BT /F 12 Tf 10 50 Td {shown} ET"), "", "", &[]);
        let copy = copy_of(&original);
        assert_eq!(words(&copy), "To Maren Holloway today", "{shown}");
        assert!(left_of(&copy, "today").abs_diff(left_of(&original, "today")) <= 1, "{shown}");
    }
}

#[test]
fn values_are_replaced_when_rotated_wrapped_or_in_a_form() {
    let form =
        [stream("/Subtype/Form/BBox[0 0 200 100]", "BT /F 9 Tf 10 50 Td (By Quillmere now) Tj ET")];
    for (content, more, expected) in [
        ("BT /F 9 Tf 0 1 -1 0 50 5 Tm (By Quillmere now) Tj ET", &form[..0], "By Larkfield now"),
        (
            "BT /F 9 Tf 11 TL 10 50 Td (Ask Odalys) Tj (Brennecke now) ' ET",
            &form[..0],
            "Ask Maren Holloway now",
        ),
        (
            "BT /F 9 Tf 11 TL 10 50 Td (Ask Quill-) Tj (mere now) ' ET",
            &form[..0],
            "Ask Larkfield now",
        ),
        ("/Scan Do", &form[..], "By Larkfield now"),
        (
            "/P <</ActualText(Quillmere)>> BDC BT /F 9 Tf 10 50 Td (the firm) Tj ET EMC",
            &form[..0],
            "the firm",
        ),
    ] {
        assert_eq!(words(&copy_of(&pdf(content, "", "", more))), expected, "{content}");
    }
}

#[test]
fn a_redacted_value_becomes_a_bar() {
    let copy = copy_of(&pdf("BT /F 12 Tf 10 50 Td (No 4711 0815 22 is) Tj ET", "", "", &[]));
    assert_eq!(words(&copy), "No █ is");
    assert!(rendered(&copy)[46 * 200..][35..95].iter().all(|it| *it < 30));
}

#[test]
fn values_leave_bookmarks_links_fields_destinations_and_attachments() {
    let objects = [
        "<</Subtype/Widget/FT/Tx/T(client)/V(Quillmere)/DA(/F 9 Tf)/Rect[10 10 110 30]/AP<</N 8 0 R>>>>".to_owned(),
        "<</Type/Outlines/First 7 0 R/Last 7 0 R>>".to_owned(),
        "<</Parent 6 0 R/Title(About Odalys Brennecke)/Dest(Quillmere)>>".to_owned(),
        stream("/Subtype/Form/BBox[0 0 100 20]", "BT /F 9 Tf 2 5 Td (Quillmere) Tj ET"),
        stream("/Type/EmbeddedFile", "Notes on Quillmere"),
    ];
    let annotations = "5 0 R<</Subtype/Link/Rect[0 0 9 9]/A<</S/URI/URI(https://example.org/Odalys%20Brennecke)>>>>\
                       <</Subtype/FreeText/Rect[10 60 150 80]/DA(/F 9 Tf)/Contents(Paid by Quillmere)>>";
    let catalog = "/AcroForm<</Fields[5 0 R]/DR<</Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>>>>>\
                   /Outlines 6 0 R/Names<</Dests<</Names[(Middle)[3 0 R/Fit](Quillmere)[3 0 R/Fit]]>>\
                   /EmbeddedFiles<</Names[(a)<</F(Quillmere.txt)/EF<</F 9 0 R>>>>]>>>>";
    let copy = copy_of(&pdf("", annotations, catalog, &objects));
    let raw = String::from_utf8_lossy(&copy);
    for kept in [
        "About Maren Holloway",
        "/S/Named/N/None",
        "Paid by Larkfield",
        "Larkfield.txt",
        "Notes on Larkfield",
    ] {
        assert!(raw.contains(kept), "{kept}: {raw}");
    }
    assert!(!raw.contains("example.org"), "{raw}");
    let doc = Document::load_mem(&copy).expect("a document");
    let names = [b"Names".as_slice(), b"Dests"]
        .iter()
        .fold(doc.catalog().expect("a catalog"), |dict, key| {
            dict.get(key).and_then(lopdf::Object::as_dict).expect("a dictionary")
        });
    let names = names.get(b"Names").and_then(lopdf::Object::as_array).expect("names");
    assert_eq!(names[0].as_str().expect("a string"), b"Larkfield");
    assert!(words(&copy).contains("Larkfield"));
}

/// An image of 200 by 10 pixels, in black and white stripes.
fn stripes() -> String {
    let head = "/Subtype/Image/Width 200/Height 10/BitsPerComponent 8/ColorSpace/DeviceGray/Filter/ASCIIHexDecode";
    stream(head, &format!("{}>", "00ff".repeat(1000)))
}

fn samples(file: &[u8]) -> Vec<u8> {
    let doc = Document::load_mem(file).expect("a document");
    doc.get_object((5, 0)).and_then(|it| it.as_stream()?.get_plain_content()).expect("samples")
}

#[test]
fn a_scan_loses_the_pixels_of_a_value_and_stays_searchable() {
    let content =
        "q 200 0 0 100 0 0 cm /Scan Do Q BT 3 Tr /F 20 Tf 10 40 Td (By Quillmere now) Tj ET";
    let copy = copy_of(&pdf(content, "", "", &[stripes()]));
    assert_eq!(words(&copy), "By Larkfield now");
    let row = &samples(&copy)[5 * 200..];
    assert!(
        row[40..120].iter().all(|it| *it == 0)
            && row[..30].contains(&255)
            && row[135..200].contains(&255)
    );
}

#[test]
fn black_boxes_and_crops_on_images_become_real() {
    for (content, rule) in [
        ("q 200 0 0 100 0 0 cm /Scan Do Q 0 0 100 100 re f", "hidden.covered-text"),
        ("100 0 100 100 re W n 200 0 0 100 0 0 cm /Scan Do", "hidden.cropped-picture"),
    ] {
        let original = pdf(content, "", "", &[stripes()]);
        assert_eq!(blocking("a.pdf", &original), [rule]);
        let copy = cleaned("a.pdf", &original, Hidden::Keep).bytes.expect("a copy");
        assert_eq!(blocking("a.pdf", &copy), [""; 0]);
        let row = samples(&copy);
        assert!(
            row[..100].iter().all(|it| *it == row[0]) && row[100..102] == [0, 255],
            "{content}"
        );
    }
}

#[test]
fn covered_words_leave_the_page_and_its_bookmarks() {
    for name in ["black-highlighter.pdf", "bookmark.pdf"] {
        assert_eq!(blocking(name, &case(name)), ["hidden.covered-text"]);
        let copy = cleaned(name, &case(name), Hidden::Keep).bytes.expect("a copy");
        assert!(
            !text(&copy).contains("orchard") && !String::from_utf8_lossy(&copy).contains("orchard"),
            "{name}"
        );
    }
}

#[test]
fn labelled_images_and_typed_text_look_as_before() {
    for name in ["ink-picture.pdf", "typed-answer.pdf"] {
        let (original, copied) = (case(name), cleaned(name, &case(name), Hidden::Keep));
        assert_eq!(blocking(name, &original), [""; 0]);
        assert!(copied.notes.iter().all(|note| note.effect != Effect::Lost), "{:?}", copied.notes);
        let (before, after) = (rendered(&original), rendered(&copied.bytes.expect("a copy")));
        let changed =
            before.iter().zip(&after).filter(|(one, other)| one.abs_diff(**other) > 40).count();
        assert!(before.len() == after.len() && changed < 20, "{name}: {changed}");
    }
}

#[test]
fn removed_annotations_are_reported_as_a_loss() {
    let original = pdf("", "<</Subtype/Ink/Rect[0 0 50 9]/InkList[[0 0 50 9]]>>", "", &[]);
    let notes = cleaned("a.pdf", &original, Hidden::Keep).notes;
    assert_eq!(
        notes.iter().map(|it| (it.effect, it.code)).collect::<Vec<_>>(),
        [(Effect::Lost, "annotations-removed")]
    );
}

#[test]
fn ordinary_pages_raise_no_alarm() {
    let report = scanner().scan("a.pdf", &case("web-optimised.pdf"));
    assert!(
        report.not_read.is_empty() && report.findings.iter().all(|it| it.severity < Severity::High)
    );
    let line = "BT /F 12 Tf 10 50 Td (Write to eva@corp.com) Tj ET";
    for content in [
        format!("/Pattern cs /P scn 0 0 200 100 re f 1 g {line}"),
        format!("{line} 0 0 200 100 re 5 5 190 90 re W* n 0 0 200 100 re f"),
        format!("{line} BT /F 12 Tf 10 50 Td (~~~~~) Tj ET"),
    ] {
        let report = scanner().scan("a.pdf", &pdf(&content, "", "", &[]));
        assert_eq!(
            of(&report, "personal.email")[0].location.channel,
            Channel::Visible,
            "{content}"
        );
        assert!(report.findings.iter().all(|it| !it.rule.starts_with("hidden.")), "{content}");
    }
}

#[test]
fn a_long_stand_in_uses_all_lines_of_its_value_and_is_reported_if_it_does_not_fit() {
    let original =
        pdf("BT /F 9 Tf 11 TL 10 50 Td (Ask Odalys) Tj (Brennecke now) ' ET", "", "", &[]);
    for (with, fits) in [
        ("the head of our office", true),
        ("the one who has led our largest office for many years", false),
    ] {
        let copied = anonymized("a.pdf", &original, &[&format!("Odalys Brennecke={with}")]);
        let copy = copied.bytes.expect("a copy");
        assert_eq!(words(&copy), format!("Ask {with} now"));
        assert!(text(&copy).starts_with("Ask the"), "{}", text(&copy));
        assert_eq!(copied.notes.iter().all(|it| it.code != "stand-in-too-long"), fits, "{with}");
    }
}

#[test]
fn text_that_a_scanner_stored_among_the_resources_is_removed() {
    let original = pdf(
        "BT /F 9 Tf 10 50 Td (By Quillmere now) Tj ET",
        "",
        "",
        &[stream("", "By Quillmere, in private")],
    );
    let mut doc = Document::load_mem(&original).expect("a document");
    let resources =
        doc.get_dictionary_mut((3, 0)).and_then(|page| page.get_mut(b"Resources")?.as_dict_mut());
    resources.expect("resources").set("Subtype", lopdf::Object::Reference((5, 0)));
    let mut original = Vec::new();
    doc.save_to(&mut original).expect("a file");
    assert_eq!(words(&copy_of(&original)), "By Larkfield now");
    let copy = cleaned("a.pdf", &original, Hidden::default()).bytes.expect("a copy");
    assert!(!String::from_utf8_lossy(&copy).contains("in private"));
}
