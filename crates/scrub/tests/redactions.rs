//! Home-made redactions in Word documents and presentations are found, and become real in the copy.

use attestry_scrub::Severity;
use attestry_scrub::fix::Hidden;
use image::GrayImage;

use crate::covered::{changed, holds, parts};
use crate::support::{cleaned, scanner};

const SECRET: &str = "nine million for the orchard";

pub(crate) fn case(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/tests/files/cases/{name}", env!("CARGO_MANIFEST_DIR")))
        .expect("a case file")
}

/// The rules that block a file, each once.
pub(crate) fn blocking(name: &str, file: &[u8]) -> Vec<String> {
    let findings = scanner().scan(name, file).findings.into_iter();
    let mut rules: Vec<String> =
        findings.filter(|it| it.severity >= Severity::High).map(|it| it.rule).collect();
    rules.sort();
    rules.dedup();
    rules
}

/// The copy of a file that one rule blocks; nothing blocks the copy.
#[track_caller]
fn redacted(name: &str, file: &[u8], rule: &str) -> Vec<u8> {
    assert_eq!(blocking(name, file), [rule], "{name}");
    let copied = cleaned(name, file, Hidden::Keep);
    assert!(!copied.notes.is_empty(), "{name}");
    let copy = copied.bytes.expect("a copy");
    assert_eq!(blocking(name, &copy), [""; 0], "{name}");
    copy
}

fn images(file: &[u8]) -> Vec<GrayImage> {
    let files = parts(file).into_iter().filter(|(name, _)| name.contains("/media/"));
    files.map(|(_, file)| image::load_from_memory(&file).expect("an image").into_luma8()).collect()
}

fn document(body: &str) -> Vec<u8> {
    changed("cases/black-box.docx", |name, text| {
        match (name, text.find("<w:body>"), text.find("<w:sectPr")) {
            ("word/document.xml", Some(start), Some(end)) => {
                format!("{}<w:body>{body}{}", &text[..start], &text[end..])
            }
            _ => text,
        }
    })
}

fn slide(shapes: &str) -> Vec<u8> {
    changed("cases/black-box.pptx", |name, text| {
        match (name, text.find("<p:sp>"), text.find("</p:spTree>")) {
            ("ppt/slides/slide1.xml", Some(start), Some(end)) => {
                [&text[..start], shapes, &text[end..]].concat()
            }
            _ => text,
        }
    })
}

/// A shape with bounds in points.
fn shape(bounds: [i64; 4], fill: &str, paragraphs: &str) -> String {
    let [x, y, width, height] = bounds.map(|points| points * 12_700);
    format!(
        "<p:sp><p:nvSpPr><p:cNvPr id=\"{y}\" name=\"s\"/></p:nvSpPr><p:spPr><a:xfrm><a:off x=\"{x}\" y=\"{y}\"/><a:ext \
         cx=\"{width}\" cy=\"{height}\"/></a:xfrm>{fill}</p:spPr><p:txBody><a:bodyPr/>{paragraphs}</p:txBody></p:sp>"
    )
}

fn line(text: &str) -> String {
    format!("<a:p><a:r><a:t>{text}</a:t></a:r></a:p>")
}

const BLACK: &str = "<a:solidFill><a:schemeClr val=\"tx1\"/></a:solidFill>";

#[test]
fn the_bar_stays_and_the_words_go() {
    for (name, rule, bar) in [
        ("black-box.docx", "hidden.covered-text", "fillcolor=\"black\""),
        ("black-box.pptx", "hidden.covered-text", "Rectangle 2"),
        ("black-highlight.docx", "hidden.white-text", "<w:highlight w:val=\"black\"/>"),
    ] {
        let copy = redacted(name, &case(name), rule);
        assert!(holds(&copy, bar) && holds(&copy, "█"), "{name}");
        assert!(!holds(&copy, "million") && !holds(&copy, "orchard"), "{name}");
    }
}

#[test]
fn covered_and_cropped_pixels_go() {
    let original = images(&case("cropped.pptx")).remove(0);
    let (width, height) = original.dimensions();
    let lower = image::imageops::crop_imm(&original, 0, height / 2, width, height / 2).to_image();
    let copy = redacted("a.pptx", &case("cropped.pptx"), "hidden.cropped-picture");
    assert!(images(&copy) == std::slice::from_ref(&lower));

    let copy = images(&redacted("a.pptx", &case("box-on-screenshot.pptx"), "hidden.covered-text"))
        .remove(0);
    let (top, rest) = copy.as_raw().split_at((width * (height * 3 / 8 - 1)) as usize);
    assert!(top.iter().all(|it| *it == 0) && rest.ends_with(lower.as_raw()));
}

#[test]
fn an_image_with_two_crops_becomes_two_images() {
    let deck = changed("cases/cropped.pptx", |_, text| {
        match text.find("<p:pic>").zip(text.find("</p:spTree>")) {
            Some((start, end)) => {
                let other = text[start..end].replace("t=\"50000\"", "t=\"75000\"");
                [&text[..end], other.as_str(), &text[end..]].concat()
            }
            None => text,
        }
    });
    let height = images(&deck)[0].height();
    let copy = redacted("a.pptx", &deck, "hidden.cropped-picture");
    assert_eq!(
        images(&copy).iter().map(GrayImage::height).collect::<Vec<_>>(),
        [height / 2, height / 4]
    );
}

#[test]
fn black_shading_and_fills_are_redactions() {
    let run = format!("<w:r><w:rPr><w:color w:val=\"0D0D0D\"/></w:rPr><w:t>{SECRET}</w:t></w:r>");
    let shading = "<w:shd w:val=\"clear\" w:fill=\"000000\"/>";
    let highlighted = format!(
        "<a:p><a:r><a:rPr><a:highlight><a:srgbClr val=\"000000\"/></a:highlight></a:rPr><a:t>{SECRET}</a:t></a:r></a:p>"
    );
    let cell =
        format!("<a:tc><a:txBody>{}</a:txBody><a:tcPr>{BLACK}</a:tcPr></a:tc>", line(SECRET));
    for (name, file) in [
        ("paragraph.docx", document(&format!("<w:p><w:pPr>{shading}</w:pPr>{run}</w:p>"))),
        (
            "cell.docx",
            document(&format!(
                "<w:tbl><w:tr><w:tc><w:tcPr>{shading}</w:tcPr><w:p>{run}</w:p></w:tc></w:tr></w:tbl>"
            )),
        ),
        ("highlight.pptx", slide(&shape([50, 50, 400, 50], "", &highlighted))),
        ("fill.pptx", slide(&shape([50, 50, 400, 50], BLACK, &line(SECRET)))),
        (
            "cell.pptx",
            slide(&format!("<p:graphicFrame><a:tbl><a:tr>{cell}</a:tr></a:tbl></p:graphicFrame>")),
        ),
    ] {
        assert!(!holds(&redacted(name, &file, "hidden.white-text"), "orchard"), "{name}");
    }
}

#[test]
fn a_bar_takes_only_the_line_under_it() {
    let text =
        shape([50, 50, 500, 200], "", &["First line", SECRET, "Last line"].map(line).concat());
    let bar = shape([52, 76, 300, 20], BLACK, "");
    let paragraph = |text: &str| format!("<w:r><w:t>{text}</w:t></w:r></w:p><w:p>");
    let anchored = "<w:r><w:drawing><wp:anchor behindDoc=\"0\"><wp:positionH relativeFrom=\"column\"><wp:posOffset>0</wp:posOffset>\
        </wp:positionH><wp:positionV relativeFrom=\"paragraph\"><wp:posOffset>300000</wp:posOffset></wp:positionV><wp:extent \
        cx=\"2500000\" cy=\"220000\"/><wp:wrapNone/><a:graphic xmlns:a=\"a\"><a:graphicData><wps:wsp><wps:spPr><a:solidFill>\
        <a:srgbClr val=\"000000\"/></a:solidFill></wps:spPr></wps:wsp></a:graphicData></a:graphic></wp:anchor></w:drawing></w:r>";
    let body = format!(
        "<w:p>{anchored}{}</w:p>",
        ["First line", SECRET, "Last line"].map(paragraph).concat()
    );
    for (name, file) in [("a.pptx", slide(&format!("{text}{bar}"))), ("a.docx", document(&body))] {
        let copy = redacted(name, &file, "hidden.covered-text");
        assert!(holds(&copy, "First line") && holds(&copy, "Last line"), "{name}");
        assert!(!holds(&copy, "nine") && !holds(&copy, "orchard"), "{name}");
    }
    assert_eq!(
        blocking("a.docx", &document(&body.replace("wrapNone", "wrapTopAndBottom"))),
        [""; 0]
    );
}

/// A black bar with bounds in points, whose height counts from the page or from its paragraph.
fn word_bar(from: &str, [x, y, width, height]: [u32; 4]) -> String {
    format!(
        "<w:r><w:pict><v:rect style=\"position:absolute;margin-left:{x}pt;margin-top:{y}pt;width:{width}pt;\
         height:{height}pt;z-index:1;mso-position-vertical-relative:{from}\" fillcolor=\"black\"/></w:pict></w:r>"
    )
}

#[test]
fn a_bar_with_no_known_place_among_the_words_refuses_the_copy() {
    let text = format!("<w:r><w:t>{SECRET}</w:t></w:r></w:p>");
    let columns = "<w:p><w:pPr><w:sectPr><w:cols w:num=\"2\"/></w:sectPr></w:pPr></w:p>";
    for (from, bounds, rest) in [
        ("page", [0, 72, 90, 14], ""),
        ("page", [0, 400, 90, 14], ""),
        ("margin", [0, 300, 400, 120], ""),
        ("text", [0, 300, 90, 14], ""),
        ("text", [0, 0, 90, 14], columns),
    ] {
        let file = document(&format!("<w:p>{}{text}{rest}", word_bar(from, bounds)));
        assert_eq!(blocking("a.docx", &file), ["hidden.covered-text"], "{from} {bounds:?}");
        let copied = cleaned("a.docx", &file, Hidden::Keep);
        assert!(copied.bytes.is_none(), "{from} {bounds:?}");
        assert!(copied.notes[0].message.contains("fixed to the page"), "{:?}", copied.notes);
    }
    // A rule, and a band in the margin.
    for bounds in [[0, 400, 400, 2], [0, 10, 400, 30]] {
        let file = document(&format!("<w:p>{}{text}", word_bar("page", bounds)));
        assert_eq!(blocking("a.docx", &file), [""; 0], "{bounds:?}");
    }
}

#[test]
fn a_bar_takes_the_words_that_a_tab_stop_may_put_under_it() {
    let body = format!(
        "<w:p>{}<w:r><w:t>Price</w:t><w:tab/><w:t>{SECRET}</w:t></w:r></w:p><w:p><w:r><w:t>Regards</w:t></w:r></w:p>",
        word_bar("text", [300, 0, 120, 14])
    );
    let copy = redacted("a.docx", &document(&body), "hidden.covered-text");
    assert!(holds(&copy, "Regards") && !holds(&copy, "nine") && !holds(&copy, "orchard"));
}

#[test]
fn a_bar_outside_its_own_paragraph_takes_the_whole_of_the_other() {
    let body = format!(
        "<w:p>{}<w:r><w:t>Buyer</w:t></w:r></w:p><w:p><w:r><w:t>{SECRET}</w:t></w:r></w:p>",
        word_bar("text", [300, 24, 90, 14])
    );
    let copy = redacted("a.docx", &document(&body), "hidden.covered-text");
    assert!(holds(&copy, "Buyer") && !holds(&copy, "nine") && !holds(&copy, "orchard"));
}

#[test]
fn a_redacted_link_loses_its_target() {
    let field = |kind: &str| format!("<w:r><w:fldChar w:fldCharType=\"{kind}\"/></w:r>");
    let body = format!(
        "<w:p>{}<w:r><w:instrText>HYPERLINK https://example.org/orchard</w:instrText></w:r>{}<w:r><w:rPr><w:highlight \
         w:val=\"black\"/></w:rPr><w:t>orchard</w:t></w:r>{}</w:p>",
        field("begin"),
        field("separate"),
        field("end")
    );
    assert!(!holds(&redacted("a.docx", &document(&body), "hidden.white-text"), "orchard"));
}

#[test]
fn banners_unused_styles_and_animations_hide_nothing() {
    for name in ["banner-title.docx", "unused-style.docx"] {
        assert_eq!(blocking(name, &case(name)), [""; 0], "{name}");
    }
    let animated = changed("cases/black-box.pptx", |_, text| {
        text.replace("</p:sld>", "<p:timing><p:spTgt spid=\"3\"/></p:timing></p:sld>")
    });
    assert_eq!(blocking("a.pptx", &animated), [""; 0]);
    assert!(holds(&cleaned("a.pptx", &animated, Hidden::Keep).bytes.expect("a copy"), SECRET));
}
