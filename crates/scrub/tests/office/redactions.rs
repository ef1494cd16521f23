//! Home-made redactions in spreadsheets and OpenDocument files are found, and become real ones.

use std::io::Cursor;

use attestry_scrub::{Copied, Effect, Hidden, Severity};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use image::{GrayImage, ImageFormat, Luma};

use super::{assert_holds, assert_told, bytes_of, cells, entries, flat, text_of, workbook};
use crate::support::{cleaned, scanner};

const STYLES: &str = r##"
<style:style style:name="Marker" style:family="text"><style:text-properties fo:background-color="#000000"/></style:style>
<style:style style:name="Ink" style:family="table-cell"><style:text-properties fo:color="#000000"/></style:style>
<style:style style:name="Black" style:family="table-cell" style:parent-style-name="Ink">
<style:table-cell-properties fo:background-color="#000000"/></style:style>
<style:style style:name="Banner" style:family="paragraph"><style:paragraph-properties fo:background-color="#000000"/>
<style:text-properties fo:color="#ffffff"/></style:style>
<style:style style:name="Bar" style:family="graphic"><style:graphic-properties draw:fill="solid" draw:fill-color="#000000"/></style:style>
<style:style style:name="Crop" style:family="graphic"><style:graphic-properties fo:clip="rect(0in, 0.5in, 0in, 0in)"/></style:style>"##;

fn blocks(name: &str, file: &[u8]) -> bool {
    let report = scanner().scan(name, file);
    report.findings_at_or_above(Severity::High).any(|finding| finding.rule.starts_with("hidden."))
}

/// The copy of a file that blocks, which must not.
#[track_caller]
fn redacted(name: &str, file: &[u8]) -> Copied {
    assert!(blocks(name, file), "{}", text_of(file));
    let copied = cleaned(name, file, Hidden::Keep);
    assert!(!blocks(name, bytes_of(&copied)), "{}", text_of(bytes_of(&copied)));
    copied
}

/// An anchor from one column and row to another, counted from 0.
fn anchored(from: (u32, u32), to: (u32, u32), shape: &str) -> String {
    let corner = |name: &str, (column, row): (u32, u32)| {
        format!("<xdr:{name}><xdr:col>{column}</xdr:col><xdr:row>{row}</xdr:row></xdr:{name}>")
    };
    format!(
        "<xdr:twoCellAnchor>{}{}{shape}</xdr:twoCellAnchor>",
        corner("from", from),
        corner("to", to)
    )
}

fn rectangle(colour: &str) -> String {
    format!(
        r#"<xdr:sp><xdr:spPr><a:prstGeom prst="rect"/><a:solidFill>{colour}</a:solidFill></xdr:spPr></xdr:sp>"#
    )
}

fn drawn(sheet: &str, anchors: &str) -> super::Package {
    let drawing = format!("<xdr:wsDr>{anchors}</xdr:wsDr>");
    workbook(&[("Plan", sheet)], "").part(
        "xl/worksheets/sheet1.xml",
        "drawing",
        "xl/drawings/drawing1.xml",
        drawing,
    )
}

/// An image of one inch by one, with stripes all over.
fn stripes() -> Vec<u8> {
    let mut file = Cursor::new(Vec::new());
    let image = GrayImage::from_fn(96, 96, |_, y| Luma([if y % 2 == 0 { 255 } else { 0 }]));
    image.write_to(&mut file, ImageFormat::Png).expect("an image");
    file.into_inner()
}

#[track_caller]
fn assert_right_half_is_erased(image: &[u8]) {
    let image = image::load_from_memory(image).expect("an image").into_luma8();
    assert_eq!([10, 40, 56, 90].map(|x| image.get_pixel(x, 48).0[0]), [255, 255, 0, 0]);
}

#[test]
fn blacked_out_cells_are_emptied_and_keep_their_fill() {
    let sheet = cells(&["Buyer|Quillmere@1", "Price|4711@1|=B2*2→9422|=C2+1→9423"])
        + r#"<hyperlinks><hyperlink ref="B1" r:id="link"/></hyperlinks>"#;
    let package = workbook(&[("Plan", &sheet)], "").link(
        "xl/worksheets/sheet1.xml",
        "link",
        "https://quillmere.test",
    );
    let copied = redacted("a.xlsx", &package.bytes());
    assert_holds(
        &copied,
        &[r#"<c r="B1" s="1" "#, "<v>9422</v>", "<f>C2+1</f>"],
        &["Quillmere", "4711", "B2*2", "<hyperlinks"],
    );
    assert_told(&copied, Effect::Lost, "Emptied 2 cells");
    assert_told(&copied, Effect::Lost, "1 formula that read blacked-out cells");
}

#[test]
fn cells_under_an_opaque_shape_are_emptied() {
    let sheet = cells(&["Above|Above", "A label that is cut off|Secret|Beside", "Below|Below"]);
    for colour in [r#"<a:srgbClr val="000000"/>"#, r#"<a:schemeClr val="bg1"/>"#] {
        let copied = redacted(
            "a.xlsx",
            &drawn(&sheet, &anchored((1, 1), (2, 2), &rectangle(colour))).bytes(),
        );
        assert_holds(&copied, &["Above", "A label", "Beside", "Below", "<xdr:sp>"], &["Secret"]);
    }
    let clear = rectangle(r#"<a:srgbClr val="000000"><a:alpha val="30000"/></a:srgbClr>"#);
    assert!(!blocks("a.xlsx", &drawn(&sheet, &anchored((1, 1), (2, 2), &clear)).bytes()));
}

#[test]
fn pixels_under_a_shape_on_a_sheet_are_erased() {
    let picture = r#"<xdr:pic><xdr:blipFill><a:blip r:embed="image1"/></xdr:blipFill></xdr:pic>"#;
    let anchors = anchored((0, 0), (4, 4), picture)
        + &anchored((2, 0), (4, 4), &rectangle(r#"<a:prstClr val="black"/>"#));
    let package = drawn("", &anchors).part(
        "xl/drawings/drawing1.xml",
        "image",
        "xl/media/image1.png",
        stripes(),
    );
    let copied = redacted("a.xlsx", &package.bytes());
    assert_right_half_is_erased(&entries(bytes_of(&copied))["xl/media/image1.png"]);
}

#[test]
fn black_highlights_and_bars_in_a_text_lose_their_words() {
    let body = r#"<text:p>Offered <text:a xlink:href="https://secret.test"><text:span text:style-name="Marker">secret sum</text:span></text:a></text:p>
        <text:p><draw:rect text:anchor-type="char" draw:style-name="Bar" svg:x="0cm" svg:y="0cm" svg:width="5cm" svg:height="0.5cm"/>Secret buyer</text:p>
        <text:p>Regards</text:p>"#;
    let copied = redacted("a.fodt", &flat("text", STYLES, body));
    assert_holds(&copied, &["Offered ", "\u{a0}\u{a0}", "█", "<draw:rect", "Regards"], &["secret"]);
    assert!(!blocks(
        "a.fodt",
        &flat("text", STYLES, r#"<text:p text:style-name="Banner">Title</text:p>"#)
    ));
}

#[test]
fn a_bar_in_a_text_takes_its_paragraph_or_refuses_the_copy() {
    let text = |anchor: &str, x: u32, y: u32| {
        let body = format!(
            r#"<text:p><draw:rect text:anchor-type="{anchor}" draw:style-name="Bar" svg:x="{x}pt" svg:y="{y}pt"
            svg:width="90pt" svg:height="13pt"/>Buyer<text:tab/>Secret</text:p><text:p>Regards</text:p>"#
        );
        flat("text", STYLES, &body)
    };
    assert_holds(&redacted("a.fodt", &text("paragraph", 300, 0)), &["Regards"], &["Secret"]);
    for file in [text("page", 100, 57), text("page", 100, 400), text("paragraph", 100, 400)] {
        assert!(blocks("a.fodt", &file));
        let copied = cleaned("a.fodt", &file, Hidden::Keep);
        assert!(copied.bytes.is_none());
        assert_told(&copied, Effect::Refused, "fixed to the page");
    }
}

#[test]
fn a_bar_on_a_slide_takes_the_line_under_it() {
    let frame = r#"<draw:frame svg:x="1cm" svg:y="1cm" svg:width="9cm" svg:height="5cm"><draw:text-box>
        <text:p>Buyer</text:p><text:p>Secret</text:p><text:p>Price</text:p></draw:text-box></draw:frame>"#;
    let bar = r#"<draw:rect draw:style-name="Bar" svg:x="1cm" svg:y="1.55cm" svg:width="5cm" svg:height="0.55cm"/>"#;
    let slide =
        |shapes: String| flat("presentation", STYLES, &format!("<draw:page>{shapes}</draw:page>"));
    assert_holds(
        &redacted("a.fodp", &slide(format!("{frame}{bar}"))),
        &["Buyer", "Price"],
        &["Secret"],
    );
    assert!(!blocks("a.fodp", &slide(format!("{bar}{frame}"))));
}

#[test]
fn blacked_out_and_covered_cells_of_an_open_document_are_emptied() {
    let body = r#"<table:table table:name="Plan"><table:table-column table:default-cell-style-name="Black"/>
        <table:table-column table:number-columns-repeated="2"/><table:table-row>
        <table:table-cell office:value-type="float" office:value="4711"><text:p>4711</text:p></table:table-cell>
        <table:table-cell><text:p>Secret</text:p><draw:rect draw:style-name="Bar" svg:x="0pt" svg:y="0pt" svg:width="60pt" svg:height="13pt"/></table:table-cell>
        <table:table-cell table:formula="of:=[.A1]*2" office:value="9422"><text:p>9422</text:p></table:table-cell>
        </table:table-row></table:table>"#;
    let copied = redacted("a.fods", &flat("spreadsheet", STYLES, body));
    assert_holds(&copied, &["<draw:rect", "9422"], &["4711", "Secret", "formula"]);
}

#[test]
fn cropped_and_covered_pixels_of_an_open_document_are_erased() {
    let frame = |style: &str| {
        format!(
            r#"<draw:frame draw:style-name="{style}" svg:x="0in" svg:y="0in" svg:width="2in" svg:height="2in"><draw:image>
            <office:binary-data>{}</office:binary-data></draw:image></draw:frame>"#,
            STANDARD.encode(stripes())
        )
    };
    let bar = r#"<draw:rect draw:style-name="Bar" svg:x="1in" svg:y="0in" svg:width="1in" svg:height="2in"/>"#;
    for shapes in [frame("Crop"), frame("") + bar] {
        let copied = redacted(
            "a.fodp",
            &flat("presentation", STYLES, &format!("<draw:page>{shapes}</draw:page>")),
        );
        let text = text_of(bytes_of(&copied));
        let data =
            text.split("office:binary-data>").nth(1).expect("an image").trim_end_matches("</");
        assert_right_half_is_erased(&STANDARD.decode(data).expect("Base64"));
    }
}
