//! Excel workbooks: cells with their addresses, and what is hidden: sheets, rows, columns, names,
//! comments, connections and copies of source data.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use super::cells::{self, Common};
use super::package::{Package, resolve};
use super::parts::{finish, generic};
use super::sheet::Resources;
use super::sheet::cursor::each_cell;
use super::sheet::pivots::Values;
use super::sheet::surface::Surface;
use crate::block::{Block, Place};
use crate::finding::Channel;
use crate::kind::Kind;
use crate::limits::SHARED_TEXT_BYTES_MAX;
use crate::notice::Notice;
use crate::picture::raster::{Raster, region};
use crate::read::office::address::cell_of;
use crate::read::rest::Rest;
use crate::read::xml::{Node, walk};
use crate::report::Reason;
use crate::scan::{Scan, Site};

const WORKBOOK: &str = "xl/workbook.xml";

/// A sheet as the workbook names it.
pub(super) struct Sheet {
    pub(super) name: String,
    pub(super) part: String,
    pub(super) channel: Channel,
}

pub(super) fn read(scan: &mut Scan<'_>, site: &Site, package: &mut Package) {
    let part = |name: &str| package.peek(name).unwrap_or_default();
    let themes = package.names("xl/theme/theme", ".xml");
    let theme = part(themes.first().map_or("", String::as_str));
    let mut resources = Resources::new(part(WORKBOOK), theme, part("xl/styles.xml"));
    resources.is_displayed = scan.needs_displayed_numbers();
    let sheets = workbook(scan, site, package);
    let mut rest = Rest::default();
    let strings = package.take("xl/sharedStrings.xml").unwrap_or_default();
    if !resources.read_strings(&strings, |node| _ = rest.node(node)) {
        scan.refuse(site, Some("xl/sharedStrings.xml"), Kind::Xml, Reason::Broken);
    }
    drop(strings);
    let strings = &resources.strings;
    let used: Vec<AtomicBool> = strings.iter().map(|_| AtomicBool::new(false)).collect();
    let mut texts: Vec<(&Sheet, String, Surface)> = Vec::new();
    let (mut room, longest) =
        (SHARED_TEXT_BYTES_MAX, strings.iter().map(String::len).max().unwrap_or(0));
    for sheet in &sheets {
        let Some(text) = package.take(&sheet.part) else { continue };
        let Some(left) = room.checked_sub(repeated_bytes(&text, &resources, longest)) else {
            scan.refuse(site, Some(&sheet.part), Kind::Xlsx, Reason::TooLarge);
            continue;
        };
        room = left;
        let surface = surface(package, &sheet.part, &text, &resources);
        covered_images(scan, site, package, sheet, &surface);
        texts.push((sheet, text, surface));
    }
    let read = |scan: &mut Scan<'_>, (sheet, text, surface): &(&Sheet, String, Surface)| {
        let common = Common { resources: &resources, surface, used: &used };
        cells::read(scan, site, sheet, text, common);
    };
    scan.side_by_side(&texts, read, |_| {});
    caches(scan, site, package, &resources, texts.iter().map(|(_, text, _)| text.as_str()));
    drop(texts);
    for (name, text) in package.take_all("xl/drawings/drawing") {
        drawing(scan, site, &name, &text);
    }
    // Strings that no cell shows are left over from earlier states.
    let mut left = Block::new("xl/sharedStrings.xml");
    for text in
        strings.iter().zip(&used).filter(|(_, used)| !used.load(Relaxed)).map(|(text, _)| text)
    {
        left.push(Place::of(Channel::Cache), text);
    }
    if !left.is_empty() {
        scan.notice_part(site, "xl/sharedStrings.xml", Notice::Cache, left.text().trim(), 1);
    }
    rest.hand_on(&mut left, Channel::OtherPart);
    scan.block(site, &left);
    for begin in ["xl/comments", "xl/threadedComments/", "xl/persons/"] {
        for name in package.names(begin, ".xml") {
            if let Some(text) = package.take(&name) {
                comments(scan, site, &name, &text);
            }
        }
    }
}

/// By how much the shared strings that a sheet's cells show are longer than the sheet itself.
fn repeated_bytes(sheet: &str, resources: &Resources, longest: usize) -> usize {
    // A quick upper bound spares most sheets a second pass.
    let cells = memchr::memmem::find_iter(sheet.as_bytes(), "v>").count();
    let mut shown = cells.saturating_mul(longest);
    if shown > sheet.len() + SHARED_TEXT_BYTES_MAX / 256 {
        shown = 0;
        each_cell(sheet, &resources.colours, |cell| {
            shown = shown.saturating_add(
                resources.string_of(cell).map_or(0, |at| resources.strings[at].len()),
            );
        });
    }
    shown.saturating_sub(sheet.len())
}

fn surface(package: &Package, part: &str, text: &str, resources: &Resources) -> Surface {
    let relations = package.relations(part);
    let targets: Vec<String> = relations.iter().map(|it| resolve(part, &it.target)).collect();
    let related: Vec<(&str, &str, &str)> = (relations.iter().zip(&targets))
        .filter_map(|(it, name)| Some((it.kind.as_str(), name.as_str(), package.peek(name)?)))
        .collect();
    Surface::new(text, &related, resources)
}

/// Reports images that still show something under a dark shape.
fn covered_images(
    scan: &mut Scan<'_>,
    site: &Site,
    package: &Package,
    sheet: &Sheet,
    surface: &Surface,
) {
    for ((drawing, id), regions) in &surface.regions {
        let relation = package.relations(drawing).into_iter().find(|it| it.id == *id);
        let Some(name) = relation.map(|it| resolve(drawing, &it.target)) else { continue };
        let raster = package.picture(&name).and_then(Raster::open);
        if raster.is_none_or(|raster| regions.iter().any(|at| raster.has_detail(&region(*at)))) {
            let block = Block::new(drawing).with_sheet(&sheet.name);
            scan.notice_in(site, &block, Place::default(), Notice::CoveredText, &name);
        }
    }
}

/// Reads the caches that hold nothing but what the cells do. The others stay in the package, and are reported.
fn caches<'t>(
    scan: &mut Scan<'_>,
    site: &Site,
    package: &mut Package,
    resources: &Resources,
    sheets: impl Iterator<Item = &'t str>,
) {
    let mut names = package.names("xl/pivotCache/", ".xml");
    let mut values = Values::default();
    for sheet in sheets.filter(|_| !names.is_empty()) {
        each_cell(sheet, &resources.colours, |cell| values.add(resources, cell));
    }
    names.retain(|name| package.peek(name).is_some_and(|text| !values.is_stale(text)));
    let is_empty = |name: &String| package.peek(name).is_some_and(|text| !text.contains("v>"));
    names.extend(package.names("xl/externalLinks/", ".xml").into_iter().filter(is_empty));
    for name in names {
        generic(scan, site, &name, &package.take(&name).unwrap_or_default(), Channel::Cache);
    }
}

/// The text of shapes, paragraph by paragraph.
fn drawing(scan: &mut Scan<'_>, site: &Site, part: &str, text: &str) {
    let (mut block, mut rest) = (Block::new(part), Rest::default());
    let (mut paragraph, mut is_text) = (String::new(), false);
    let is_whole = walk(text, |node| match node {
        Node::Text(text) if is_text => paragraph.push_str(&text),
        Node::Close("p" | "br") => {
            block.push(Place::of(Channel::Visible), &std::mem::take(&mut paragraph));
        }
        node => is_text = rest.node(node).is_some_and(|element| element.name() == "t"),
    });
    block.push(Place::of(Channel::Visible), &paragraph);
    rest.hand_on(&mut block, Channel::OtherPart);
    finish(scan, site, &block, part, is_whole);
}

/// Sheets and defined names.
fn workbook(scan: &mut Scan<'_>, site: &Site, package: &mut Package) -> Vec<Sheet> {
    let relations = package.relations(WORKBOOK);
    let targets: BTreeMap<&str, &str> =
        relations.iter().map(|r| (r.id.as_str(), r.target.as_str())).collect();
    let Some(text) = package.take(WORKBOOK) else { return Vec::new() };
    let mut block = Block::new(WORKBOOK);
    let (mut sheets, mut defined, mut found) = (Vec::new(), None::<(String, String)>, Vec::new());
    let mut rest = Rest::default();
    let is_whole = walk(&text, |node| match (node, &mut defined) {
        (Node::Text(text), Some((_, value))) => value.push_str(&text),
        (Node::Close("definedName"), _) => {
            if let Some((name, value)) = defined.take() {
                let place = Place::of(Channel::DefinedName);
                block.field(place, "name", &name);
                block.field(place, &name, &value);
                // Names of print areas and filters are made by the program.
                if !name.starts_with("_xlnm.") {
                    found.push((Notice::DefinedName, name));
                }
            }
        }
        (node, _) => {
            let Some(element) = rest.node(node) else { return };
            match element.name() {
                "sheet" => {
                    let channel = match element.get("state").as_deref() {
                        Some("hidden") => Channel::HiddenSheet,
                        Some("veryHidden") => Channel::VeryHiddenSheet,
                        _ => Channel::Visible,
                    };
                    let id = element.get("id").unwrap_or_default();
                    let target = targets.get(id.as_str()).copied();
                    let name = element.get("name").unwrap_or_default();
                    block.field(Place::of(channel), "sheet", &name);
                    let part = resolve(WORKBOOK, target.unwrap_or_default());
                    sheets.push(Sheet { name, part, channel });
                }
                "definedName" => {
                    defined = Some((element.get("name").unwrap_or_default(), String::new()));
                }
                "fileSharing" | "absPath" => {
                    for (name, value) in element.attributes() {
                        block.field(Place::of(Channel::Property), name, &value);
                        found.push((Notice::Property, value.into_owned()));
                    }
                }
                _ => {}
            }
        }
    });
    for (notice, shown) in &found {
        scan.notice_part(site, WORKBOOK, *notice, shown, 1);
    }
    rest.hand_on(&mut block, Channel::OtherPart);
    finish(scan, site, &block, WORKBOOK, is_whole);
    sheets
}

/// Comments with their authors, old and threaded, and the persons of threaded ones.
fn comments(scan: &mut Scan<'_>, site: &Site, part: &str, text: &str) {
    let mut block = Block::new(part);
    let (mut place, mut current, mut element) =
        (Place::of(Channel::Comment), String::new(), String::new());
    let (mut authors, mut found, mut rest) = (Vec::new(), Vec::new(), Rest::default());
    let is_whole = walk(text, |node| match node {
        Node::Open(open) => {
            element = open.name().to_owned();
            rest.element(&open);
            if matches!(open.name(), "comment" | "threadedComment") {
                place.cell = open.get("ref").as_deref().and_then(cell_of).unwrap_or_default();
            }
            if open.name() == "person" {
                authors.extend(open.get("displayName"));
                open.attributes().for_each(|(n, v)| block.field(Place::of(Channel::Author), n, &v));
            }
        }
        Node::Close("comment" | "threadedComment") => {
            let text = std::mem::take(&mut current);
            block.push(place, &text);
            found.push((place, text));
        }
        Node::Close(_) => element.clear(),
        Node::Text(text) if element == "author" => {
            block.field(Place::of(Channel::Author), "author", &text);
            authors.push(text.into_owned());
        }
        Node::Text(text) => current.push_str(&text),
        Node::Comment(text) => rest.value("comment", &text),
    });
    block.push(place, &current);
    rest.hand_on(&mut block, Channel::OtherPart);
    for (place, text) in &found {
        scan.notice_in(site, &block, *place, Notice::Comment, text.trim());
    }
    for author in &authors {
        scan.notice_part(site, part, Notice::Author, author, 1);
    }
    finish(scan, site, &block, part, is_whole);
}
