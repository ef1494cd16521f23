//! Office and OpenDocument files: anonymizing them, and what cleaning does to spreadsheets and home-made redactions.

mod anonymize;
mod hidden;
mod reading;
mod redactions;

use std::collections::BTreeMap;
use std::io::{Cursor, Read as _};

use attestry_scrub::{Copied, Effect};

use crate::support::zipped;

const MAIN: &str = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
const RELATIONSHIPS: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

/// Formats: 1 black on black, 2 a date, 3 a Social Security number, 4 with a name in its number format.
const STYLES: &str = r#"<numFmts><numFmt numFmtId="164" formatCode="000\-00\-0000"/>
<numFmt numFmtId="165" formatCode="0&quot; Brennecke units&quot;"/></numFmts>
<fonts><font><sz val="11"/><color theme="1"/><name val="Calibri"/></font></fonts>
<fills><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill>
<fill><patternFill patternType="solid"><fgColor rgb="FF000000"/></patternFill></fill></fills>
<borders><border/></borders><cellXfs><xf/><xf fillId="2"/><xf numFmtId="14"/><xf numFmtId="164"/><xf numFmtId="165"/></cellXfs>
<dxfs><dxf><fill><patternFill><bgColor rgb="FF000000"/></patternFill></fill></dxf>
<dxf><fill><patternFill><bgColor rgb="FFFFFF00"/></patternFill></fill></dxf></dxfs>"#;

fn case(name: &str) -> Vec<u8> {
    let path = format!("{}/tests/files/cases/{name}", env!("CARGO_MANIFEST_DIR"));
    std::fs::read(&path).unwrap_or_else(|e| panic!("{path}: {e}"))
}

/// An Office Open XML package in the making.
#[derive(Default)]
struct Package {
    parts: BTreeMap<String, Vec<u8>>,
    relationships: BTreeMap<String, String>,
    types: String,
}

impl Package {
    /// Adds a part, with a relationship to it whose ID is the part's file stem.
    fn part(mut self, from: &str, kind: &str, name: &str, content: impl Into<Vec<u8>>) -> Self {
        let id = name.rsplit('/').next().and_then(|it| it.split('.').next()).expect("a stem");
        let link =
            format!(r#"<Relationship Id="{id}" Type="{RELATIONSHIPS}/{kind}" Target="/{name}"/>"#);
        self.relationships.entry(from.to_owned()).or_default().push_str(&link);
        let subtype = if kind == "officeDocument" { "sheet.main" } else { kind };
        if self.parts.insert(name.to_owned(), content.into()).is_none() && name.starts_with("xl/") {
            let kind = format!(
                "application/vnd.openxmlformats-officedocument.spreadsheetml.{subtype}+xml"
            );
            self.types += &format!(r#"<Override PartName="/{name}" ContentType="{kind}"/>"#);
        }
        self
    }

    fn link(mut self, from: &str, id: &str, target: &str) -> Self {
        let kind = format!("{RELATIONSHIPS}/hyperlink");
        let link = format!(
            r#"<Relationship Id="{id}" Type="{kind}" Target="{target}" TargetMode="External"/>"#
        );
        self.relationships.entry(from.to_owned()).or_default().push_str(&link);
        self
    }

    fn bytes(mut self) -> Vec<u8> {
        let package = "http://schemas.openxmlformats.org/package/2006";
        for (from, links) in self.relationships {
            let (folder, name) = from.split_at(from.rfind('/').map_or(0, |slash| slash + 1));
            let text = format!(
                r#"<Relationships xmlns="{package}/relationships">{links}</Relationships>"#
            );
            self.parts.insert(format!("{folder}_rels/{name}.rels"), text.into());
        }
        let default = r#"<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>"#;
        let types =
            format!(r#"<Types xmlns="{package}/content-types">{default}{}</Types>"#, self.types);
        self.parts.insert("[Content_Types].xml".to_owned(), types.into());
        zipped(
            &self.parts.iter().map(|(name, it)| (name.as_str(), it.as_slice())).collect::<Vec<_>>(),
        )
    }
}

fn spreadsheet_ml(root: &str, attributes: &str, content: &str) -> String {
    format!(r#"<{root} xmlns="{MAIN}" xmlns:r="{RELATIONSHIPS}" {attributes}>{content}</{root}>"#)
}

/// A workbook of sheets by name and content, and what follows their list. A name that starts with `.` is hidden.
fn workbook(sheets: &[(&str, &str)], rest: &str) -> Package {
    let (mut package, mut list) = (Package::default(), String::new());
    for (number, (name, content)) in (1..).zip(sheets) {
        let (state, name) =
            name.strip_prefix('.').map_or(("visible", *name), |name| ("hidden", name));
        list += &format!(
            r#"<sheet name="{name}" sheetId="{number}" state="{state}" r:id="sheet{number}"/>"#
        );
        let part = format!("xl/worksheets/sheet{number}.xml");
        package = package.part(
            "xl/workbook.xml",
            "worksheet",
            &part,
            spreadsheet_ml("worksheet", "", content),
        );
    }
    let main = spreadsheet_ml("workbook", "", &format!("<sheets>{list}</sheets>{rest}"));
    package.part("", "officeDocument", "xl/workbook.xml", main).part(
        "xl/workbook.xml",
        "styles",
        "xl/styles.xml",
        spreadsheet_ml("styleSheet", "", STYLES),
    )
}

/// Rows of cells separated by `|`. A row that starts with `.` is hidden. A cell is a number, a text, or `=formula`
/// with an optional `→result`; `@n` after it chooses a format.
fn cells(rows: &[&str]) -> String {
    let mut data = String::new();
    for (row, cells) in (1..).zip(rows) {
        let (hidden, cells) =
            cells.strip_prefix('.').map_or(("", *cells), |it| (r#" hidden="1""#, it));
        data += &format!(r#"<row r="{row}"{hidden}>"#);
        for (column, cell) in ('A'..='Z').zip(cells.split('|')).filter(|(_, cell)| !cell.is_empty())
        {
            let (cell, format) =
                cell.rsplit_once('@').filter(|it| it.1.len() == 1).unwrap_or((cell, "0"));
            let cell = cell.replace('&', "&amp;");
            let (kind, content) =
                match cell.strip_prefix('=').map(|it| it.split_once('→').unwrap_or((it, ""))) {
                    Some((formula, "")) => ("n", format!("<f>{formula}</f>")),
                    Some((formula, result)) => {
                        let kind = if result.parse::<f64>().is_ok() { "n" } else { "str" };
                        (kind, format!("<f>{formula}</f><v>{result}</v>"))
                    }
                    None if cell.parse::<f64>().is_ok() => ("n", format!("<v>{cell}</v>")),
                    None => ("inlineStr", format!("<is><t>{cell}</t></is>")),
                };
            data += &format!(r#"<c r="{column}{row}" s="{format}" t="{kind}">{content}</c>"#);
        }
        data += "</row>";
    }
    format!("<sheetData>{data}</sheetData>")
}

/// A flat OpenDocument with automatic styles and a body of one kind.
fn flat(kind: &str, styles: &str, body: &str) -> Vec<u8> {
    let namespaces = r#"xmlns:office="urn:oasis:names:tc:opendocument:xmlns:office:1.0""#;
    format!(
        "<?xml version=\"1.0\"?><office:document {namespaces} office:mimetype=\"application/vnd.oasis.opendocument.{kind}\">\
         <office:automatic-styles>{styles}</office:automatic-styles>\
         <office:body><office:{kind}>{body}</office:{kind}></office:body></office:document>"
    )
    .into_bytes()
}

fn entries(archive: &[u8]) -> BTreeMap<String, Vec<u8>> {
    let mut archive = zip::ZipArchive::new(Cursor::new(archive)).expect("an archive");
    let count = archive.len();
    let entry = |at: usize| {
        let (mut entry, mut content) = (archive.by_index(at).expect("an entry"), Vec::new());
        entry.read_to_end(&mut content).expect("its content");
        (entry.name().expect("a name").to_string(), content)
    };
    (0..count).map(entry).collect()
}

#[track_caller]
fn bytes_of(copied: &Copied) -> &[u8] {
    copied.bytes.as_deref().unwrap_or_else(|| panic!("refused: {:?}", copied.notes))
}

/// The names and text of all parts of a file, nested ones included.
fn text_of(file: &[u8]) -> String {
    if !file.starts_with(b"PK") {
        return String::from_utf8_lossy(file).into_owned();
    }
    entries(file).into_iter().map(|(name, content)| name + "\n" + &text_of(&content)).collect()
}

#[track_caller]
fn assert_holds(copied: &Copied, present: &[&str], absent: &[&str]) {
    let text = text_of(bytes_of(copied));
    for wanted in present {
        assert!(text.contains(wanted), "{wanted} is missing from {text}");
    }
    for unwanted in absent {
        assert!(!text.to_lowercase().contains(&unwanted.to_lowercase()), "{unwanted} is in {text}");
    }
}

#[track_caller]
fn assert_told(copied: &Copied, effect: Effect, words: &str) {
    let is_told =
        copied.notes.iter().any(|note| note.effect == effect && note.message.contains(words));
    assert!(is_told, "{words} is missing from {:#?}", copied.notes);
}
