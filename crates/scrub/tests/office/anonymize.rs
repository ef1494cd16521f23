//! Anonymized documents have none of the planned values, and still work.

use std::path::{Path, PathBuf};
use std::process::Command;

use attestry_scrub::{Copied, Effect};

use super::{Package, assert_holds, assert_told, bytes_of, cells, flat, spreadsheet_ml, workbook};
use crate::support::anonymized;

const PLAN: [&str; 4] = [
    "Odalys Brennecke=Maren Holloway",
    "Quillmere=Larkfield",
    "536-22-1234=912-34-5678",
    "1980-05-12=1979-11-03",
];

const ORIGINALS: [&str; 3] = ["Odalys", "Brennecke", "Quill"];

fn document(body: &str) -> Package {
    let main = format!("<w:document><w:body>{body}</w:body></w:document>");
    Package::default().part("", "officeDocument", "word/document.xml", main)
}

fn sheet_copy(sheets: &[(&str, &str)], rows: &[&str]) -> Copied {
    anonymized("a.xlsx", &workbook(sheets, "").bytes(), rows)
}

#[test]
fn a_name_split_over_runs_is_replaced_and_spaces_survive() {
    let body = "<w:p><w:r><w:t>Odalys Bren</w:t></w:r><w:proofErr/><w:r><w:rPr><w:b/></w:rPr><w:t>necke &amp; Co</w:t></w:r>\
        <w:r><w:tab/><w:t>Quill</w:t></w:r><w:r><w:t>mere</w:t></w:r></w:p>";
    let copied = anonymized("a.docx", &document(body).bytes(), &PLAN);
    let rest = r#"<w:b/></w:rPr><w:t xml:space="preserve"> &amp; Co</w:t>"#;
    assert_holds(
        &copied,
        &["<w:t>Maren Holloway</w:t>", rest, "<w:tab/><w:t>Larkfield</w:t>"],
        &ORIGINALS,
    );
    assert_eq!(copied.replaced.values().collect::<Vec<_>>(), [&1, &1]);
}

#[test]
fn bookmarks_fields_links_and_alt_text_change_together() {
    let body = r#"<w:p><w:bookmarkStart w:id="0" w:name="Quillmere_total"/><w:hyperlink w:anchor="Quillmere_total"/>
        <w:r><w:fldChar w:fldCharType="begin"/><w:instrText> REF Quill</w:instrText><w:instrText>mere_total \h</w:instrText>
        <w:fldChar w:fldCharType="end"/></w:r><w:hyperlink r:id="link"/><wp:docPr id="1" name="Logo" descr="Logo of Quillmere &amp; Co"/>
        <v:textpath string="Odalys Brennecke"/></w:p>"#;
    let split = "<a:p><a:r><a:t>Quill</a:t></a:r><a:r><a:t>mere</a:t></a:r></a:p>";
    let package = document(body)
        .link(
            "word/document.xml",
            "link",
            "https://a.test/Odalys%20Brennecke?q=%E9&amp;c=Quillmere",
        )
        .part(
            "word/document.xml",
            "diagramData",
            "word/diagrams/data1.xml",
            format!("<dgm:dataModel>{split}</dgm:dataModel>"),
        )
        .part(
            "word/document.xml",
            "footer",
            "word/footer1.xml",
            "<w:ftr><w:p><w:r><w:t>Ms Brennecke</w:t></w:r></w:p></w:ftr>",
        )
        .part(
            "word/document.xml",
            "image",
            "word/media/logo.Quillmere.png",
            &include_bytes!("../files/picture/plain.png")[..],
        );
    let file = package.bytes();
    let present = [
        r#"w:name="Larkfield_total""#,
        r#"w:anchor="Larkfield_total""#,
        " REF Larkfield_total \\h",
        "Logo of Larkfield &amp; Co",
        "/Maren%20Holloway?q=%E9&amp;c=Larkfield",
        "<a:t>Larkfield</a:t>",
        "Ms Holloway",
        r#"Target="/word/media/logo.Larkfield.png""#,
        "word/media/logo.Larkfield.png\n",
    ];
    assert_holds(&anonymized("a.docx", &file, &PLAN), &present, &ORIGINALS);
}

#[test]
fn fonts_and_function_names_stay() {
    let body = r#"<w:p><w:r><w:rPr><w:rFonts w:ascii="Arial Black"/></w:rPr><w:t>Sold to Arial Black</w:t></w:r></w:p>"#;
    let copied = anonymized("a.docx", &document(body).bytes(), &["Arial Black=Maren Holloway"]);
    assert_holds(&copied, &[r#"w:ascii="Arial Black""#, "Sold to Maren Holloway"], &[]);
    let sheet = cells(&["Sold to Trunc|=TRUNC(C1)→0"]);
    let copied = sheet_copy(&[("Plan", &sheet)], &["Trunc=Larkfield"]);
    assert_holds(&copied, &["Sold to Larkfield", "<f>TRUNC(C1)</f>"], &[]);
}

#[test]
fn an_embedded_workbook_is_rewritten_and_other_objects_are_removed_if_they_must_be() {
    let book = workbook(&[("Quillmere", &cells(&["Odalys Brennecke"]))], "").bytes();
    let chart = "<c:chartSpace><c:f>Quillmere!$A$1</c:f><c:pt><c:v>Odalys Brennecke</c:v></c:pt>\
        <c:externalData r:id=\"data\"/></c:chartSpace>";
    let mut object = cfb::CompoundFile::create(std::io::Cursor::new(Vec::new())).expect("a file");
    let mut stream = object.create_stream("CONTENTS").expect("a stream");
    std::io::Write::write_all(&mut stream, b"An offer that was made to Odalys Brennecke")
        .expect("its text");
    drop(stream);
    let package = document(r#"<w:p><o:OLEObject r:id="object"/></w:p>"#)
        .part("word/document.xml", "chart", "word/charts/chart1.xml", chart)
        .part("word/charts/chart1.xml", "package", "word/embeddings/data.xlsx", book)
        .part(
            "word/document.xml",
            "oleObject",
            "word/embeddings/object.bin",
            object.into_inner().into_inner(),
        );
    let copied = anonymized("a.docx", &package.bytes(), &PLAN);
    let present =
        ["<c:f>Larkfield!$A$1", "<c:externalData", r#"name="Larkfield""#, "<t>Maren Holloway"];
    assert_holds(&copied, &present, &["Brennecke", "Quillmere", "OLEObject"]);
    assert_told(&copied, Effect::Lost, "1 embedded object");
}

#[test]
fn sheet_names_stay_short_distinct_and_quoted() {
    let front = cells(&["=Quillmere!A1+Halvorix!A1+'Quillmere budget for next year'!A1→3"]);
    let sheets = [
        ("Front", &*front),
        ("Quillmere", ""),
        ("Halvorix", ""),
        ("Quillmere budget for next year", ""),
    ];
    let copied = sheet_copy(&sheets, &["Quillmere=", "Halvorix="]);
    let text = super::text_of(bytes_of(&copied));
    let names: Vec<&str> =
        text.split("<sheet name=\"").skip(1).filter_map(|it| it.split('"').next()).collect();
    assert_ne!(names[1].to_lowercase(), names[2].to_lowercase());
    for name in &names[1..] {
        assert!(name.chars().count() <= 31 && !name.contains(['[', ']']), "{name}");
        assert!(
            text.contains(&format!("{name}!A1")) || text.contains(&format!("'{name}'!A1")),
            "{name}"
        );
    }
    let copied = sheet_copy(&sheets, &["Quillmere=Northumberland Provisions"]);
    assert_holds(
        &copied,
        &["'Northumberland Provisions'!A1+", "'Northumberland Provisions budge'!A1"],
        &["Quill"],
    );
}

#[test]
fn only_whole_numbers_and_dates_change() {
    let sheet = cells(&["536221234@3|29353@2|29353|1536221234|7@4|=B1+1→29354"])
        + "<headerFooter><oddHeader>&amp;C&amp;12Quillmere&amp;R&amp;P</oddHeader></headerFooter>";
    let copied = sheet_copy(&[("Staff", &sheet)], &PLAN);
    let present = [
        "<v>912345678</v>",
        "<v>29162</v>",
        "<v>29353</v>",
        "<v>1536221234</v>",
        "&amp;12Larkfield&amp;R",
    ];
    assert_holds(&copied, &present, &["<v>536221234", "Quillmere", "Brennecke"]);
    assert_told(&copied, Effect::Changed, "1 formula reading a replaced number");
}

#[test]
fn approximate_lookups_over_replaced_keys_are_told() {
    for (lookup, is_told) in
        [("A1,A1:B2,2", true), ("A1,A1:B2,2,FALSE", false), ("1,B1:C2,2", false)]
    {
        let sheet = cells(&[&format!("Norrow|1|Quillmere|=VLOOKUP({lookup})→1"), "Quillmere|2"]);
        let copied = sheet_copy(&[("Plan", &sheet)], &PLAN);
        assert_eq!(
            copied.notes.iter().any(|note| note.code == "approximate-lookups"),
            is_told,
            "{lookup}"
        );
    }
}

#[test]
fn an_open_document_is_replaced_across_spans_and_in_its_references() {
    let body = r##"<text:p>Odalys<text:s/><text:span>Bren</text:span>necke<text:note><text:note-citation>1</text:note-citation>
        <text:note-body><text:p>Quillmere</text:p></text:note-body></text:note><text:bookmark text:name="Quillmere terms"/>
        <text:a xlink:href="#Quillmere%20terms">see</text:a><draw:frame><svg:desc>Quillmere logo</svg:desc></draw:frame></text:p>"##;
    let copied = anonymized("a.fodt", &flat("text", "", body), &PLAN);
    let present =
        ["Maren Holloway", r#""Larkfield terms""#, "#Larkfield%20terms", "Larkfield logo"];
    assert_holds(&copied, &present, &["Odalys", "Bren", "necke", "Quill"]);
}

/// Converts files with LibreOffice, and returns the new ones.
fn convert(folder: &Path, format: &str, files: &[PathBuf]) -> Vec<Vec<u8>> {
    let profile = format!("-env:UserInstallation=file://{}/profile", folder.display());
    let mut office = Command::new("soffice");
    office
        .args([profile.as_str(), "--headless", "--convert-to", format, "--outdir"])
        .arg(folder)
        .args(files);
    assert!(office.output().expect("LibreOffice").status.success());
    files
        .iter()
        .map(|file| std::fs::read(file.with_extension(format)).expect("a converted file"))
        .collect()
}

/// No result is stored, so LibreOffice has to compute each.
#[test]
fn formulas_give_the_same_results_in_both_formats() {
    let front = cells(&[concat!(
        r#"=VLOOKUP("Odalys Brennecke",Quillmere!A2:B3,2,FALSE)|=SUM(Quillmere_sales[Quillmere units])|=Quillmere_rate*2|"#,
        r#"=INDIRECT("Quillmere!B3")|=COUNTIF(Quillmere!A:A,Quillmere!A2)|="Dear "&Quillmere!A2"#
    )]);
    let data = cells(&["Buyer|Quillmere units|Born", "Odalys Brennecke|40|29353@2", "Other|2"])
        + r#"<tableParts count="1"><tablePart r:id="table1"/></tableParts>"#;
    let columns = r#"<tableColumns count="2"><tableColumn id="1" name="Buyer"/><tableColumn id="2" name="Quillmere units"/></tableColumns>"#;
    let table = spreadsheet_ml(
        "table",
        r#"id="1" name="Quillmere_sales" displayName="Quillmere_sales" ref="A1:B3""#,
        columns,
    );
    let names = r#"<definedNames><definedName name="Quillmere_rate">Quillmere!$B$2</definedName></definedNames>"#;
    let package = workbook(&[("Front", &front), (".Quillmere", &data)], names);
    let xlsx =
        package.part("xl/worksheets/sheet2.xml", "table", "xl/tables/table1.xml", table).bytes();

    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("office-formulas");
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("a folder");
    let write = |name: &str, bytes: &[u8]| {
        std::fs::write(folder.join(name), bytes).expect("a file");
        folder.join(name)
    };
    let ods = convert(&folder, "ods", &[write("original.xlsx", &xlsx)]).remove(0);
    let plan = [PLAN[0], "Quillmere=Larkfield Supply", PLAN[3]];
    let copies = [("excel.xlsx", xlsx), ("open.ods", ods)].map(|(name, file)| {
        let copied = anonymized(name, &file, &plan);
        assert_holds(&copied, &[], &ORIGINALS);
        write(name, bytes_of(&copied))
    });
    for results in convert(&folder, "csv", &copies) {
        let results = String::from_utf8_lossy(&results).into_owned();
        assert!(results.starts_with("40,42,80,2,1,Dear Maren Holloway"), "{results}");
    }
}

#[test]
fn a_value_that_is_also_a_keyword_of_a_rule_leaves_the_rule_alone() {
    let sheet = cells(&["Expression|1"])
        + r#"<conditionalFormatting sqref="B1"><cfRule type="expression" dxfId="1"><formula>B1=1</formula></cfRule></conditionalFormatting>"#;
    let copied =
        anonymized("a.xlsx", &workbook(&[("Plan", &sheet)], "").bytes(), &["Expression=Larkfield"]);
    assert_holds(&copied, &["Larkfield", r#"type="expression""#], &[">Expression<"]);
}
