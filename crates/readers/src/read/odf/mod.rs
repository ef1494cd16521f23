//! OpenDocument (ISO/IEC 26300, OASIS 1.3): texts, sheets and presentations, as packages or as one
//! flat XML file.

pub mod canvas;
pub mod grid;
pub mod images;
pub mod scene;
pub mod story;
pub mod styles;

use std::collections::BTreeMap;

use super::rest::Rest;
use super::xml::{Node, walk};
use super::zip::{Archive, unpack};
use crate::block::{Block, Place};
use crate::finding::Channel;
use crate::kind::Kind;
use crate::notice::Notice;
use crate::picture::raster::{Raster, region};
use crate::report::Reason;
use crate::scan::{Scan, Site};
use images::Image;
use styles::Styles;

/// Reads all parts of a package.
pub(super) fn read(scan: &mut Scan<'_>, site: &Site, archive: &mut Archive<'_>) {
    let mut parts = BTreeMap::<String, Vec<u8>>::new();
    for at in 0..archive.len() {
        let entry = unpack(scan, archive, at);
        match entry.content {
            Ok(None) => {}
            Ok(Some(content)) => {
                parts.insert(entry.name, content);
            }
            Err(Reason::TooManyEntries) => {
                scan.refuse(site, None, Kind::OpenDocument, Reason::TooManyEntries);
                break;
            }
            Err(reason) => scan.refuse(site, Some(&entry.name), Kind::Unknown, reason),
        }
    }
    let manifest = parts.get("META-INF/manifest.xml").cloned().unwrap_or_default();
    if is_sealed(&crate::text::decode(&manifest).0) {
        return scan.refuse(site, None, Kind::OpenDocument, Reason::Encrypted);
    }
    let mut images = Vec::new();
    for (name, content) in &parts {
        let styles = parts.get(&styles_of(name)).map_or(&[][..], Vec::as_slice);
        images.append(&mut part(scan, site, name, content, styles));
    }
    for (name, uses) in images::by_part(&images) {
        if let Some(bytes) = parts.get(name) {
            hidden_pixels(scan, site, name, bytes, &uses);
        }
    }
}

/// Reads a document that is one XML file.
pub(super) fn flat(scan: &mut Scan<'_>, site: &Site, bytes: &[u8]) {
    let (text, encoding) = crate::text::decode(bytes);
    scan.was_read(site, Kind::OpenDocument, bytes, Some(encoding));
    read_content(scan, site, "document", &text, "");
}

/// The part with the named styles of a content part; empty for any other.
pub fn styles_of(part: &str) -> String {
    part.strip_suffix("content.xml").map(|folder| format!("{folder}styles.xml")).unwrap_or_default()
}

/// Reads a part with text, and returns the images that it uses.
fn read_content(
    scan: &mut Scan<'_>,
    site: &Site,
    part: &str,
    text: &str,
    styles: &str,
) -> Vec<Image> {
    let styles = Styles::new(&[styles, text]);
    let concealed = scene::concealed(text, &styles);
    story::read(scan, site, part, text, &styles, &concealed);
    if concealed.loose_shapes > 0 {
        scan.notice_part(site, part, Notice::CoveredText, "", concealed.loose_shapes);
    }
    for image in &concealed.images {
        if let Some(bytes) = image.bytes() {
            hidden_pixels(scan, site, part, &bytes, &[image]);
        }
    }
    concealed.images
}

/// Reports an image that shows something where it is cropped or covered.
fn hidden_pixels(scan: &mut Scan<'_>, site: &Site, part: &str, bytes: &[u8], uses: &[&Image]) {
    let images::Regions { cropped, covered } = images::hidden(bytes, uses);
    for (regions, notice) in [(cropped, Notice::CroppedPicture), (covered, Notice::CoveredText)] {
        let has_detail = |raster: Raster| regions.iter().any(|at| raster.has_detail(&region(*at)));
        if !regions.is_empty() && Raster::open(bytes).is_none_or(has_detail) {
            note(scan, site, part, notice, "");
        }
    }
}

/// Whether a manifest says that parts are encrypted.
pub fn is_sealed(manifest: &str) -> bool {
    let mut is_sealed = false;
    walk(manifest, |node| {
        is_sealed |= matches!(&node, Node::Open(element) if element.name() == "encryption-data");
    });
    is_sealed
}

/// Reads a part, and returns the images that it uses.
fn part(scan: &mut Scan<'_>, site: &Site, name: &str, content: &[u8], styles: &[u8]) -> Vec<Image> {
    let base = name.rsplit('/').next().unwrap_or(name);
    let folder = name.split('/').next().unwrap_or(name);
    let text = || crate::text::decode(content).0.into_owned();
    let mut seen = |notice| note(scan, site, name, notice, "");
    match (folder, base) {
        (_, "") => {}
        (_, "mimetype") => {
            let mut block = Block::new(name);
            block.field(Place::of(Channel::OtherPart), "mimetype", &text());
            scan.block(site, &block);
        }
        ("Thumbnails", _) => {
            seen(Notice::Thumbnail);
            scan.file(&site.inner(name), content);
        }
        ("Versions", _) => {
            seen(Notice::Version);
            scan.file(&site.inner(name), content);
        }
        (_, "VersionList.xml") => {
            seen(Notice::Version);
            generic(scan, site, name, &text(), Channel::Version);
        }
        ("Basic" | "Scripts", _) => {
            // Every document has an index of macros, and most of them have none.
            if !base.starts_with("script-l") && !base.starts_with("dialog-l") {
                seen(Notice::Macro);
            }
            if base.ends_with(".xml") {
                generic(scan, site, name, &text(), Channel::Macro);
            } else {
                scan.file(&site.inner(name), content);
            }
        }
        ("META-INF", _) if base.contains("signatures") => {
            seen(Notice::Signature);
            generic(scan, site, name, &text(), Channel::Metadata);
        }
        (_, "content.xml" | "styles.xml" | "meta.xml" | "settings.xml") => {
            if folder != base && base == "content.xml" {
                seen(Notice::Embedded);
            }
            return read_content(scan, site, name, &text(), &crate::text::decode(styles).0);
        }
        _ if base.ends_with(".xml") || base.ends_with(".rdf") => {
            generic(scan, site, name, &text(), Channel::OtherPart);
        }
        _ => scan.file(&site.inner(name), content),
    }
    Vec::new()
}

/// Notes something about a part as a whole.
fn note(scan: &mut Scan<'_>, site: &Site, part: &str, notice: Notice, shown: &str) {
    scan.notice_part(site, part, notice, shown, 1);
}

/// Any XML: all its text, values of attributes and comments.
fn generic(scan: &mut Scan<'_>, site: &Site, part: &str, text: &str, channel: Channel) {
    let (mut block, mut rest) = (Block::new(part), Rest::default());
    let place = Place::of(channel);
    let mut pending = String::new();
    let is_whole = walk(text, |node| match node {
        Node::Open(element) => {
            block.push(place, &std::mem::take(&mut pending));
            rest.element(&element);
        }
        Node::Close(_) => block.push(place, &std::mem::take(&mut pending)),
        Node::Text(text) => pending.push_str(&text),
        Node::Comment(text) => block.field(place, "comment", &text),
    });
    block.push(place, &pending);
    rest.hand_on(&mut block, channel);
    scan.block(site, &block);
    if !is_whole {
        scan.refuse(site, Some(part), Kind::Xml, Reason::Broken);
    }
}
