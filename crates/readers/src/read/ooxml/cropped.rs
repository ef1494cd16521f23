//! Pictures that are cut for show only: the file holds them whole (ISO/IEC 29500-1 §20.1.8.55).

use super::package::{Package, Parts as _, number_of};
use super::tree::{Node, Tree};
use crate::block::{Block, Place};
use crate::finding::Channel;
use crate::kind::Kind;
use crate::notice::Notice;
use crate::report::Reason;
use crate::scan::{Scan, Site};

/// Share of a side below which a cut shows nothing new.
const SHARE_MIN: f64 = 0.009_99;

/// The attributes of the left, top, right and bottom margins, in DrawingML and in VML.
pub const SIDES: [&str; 4] = ["l", "t", "r", "b"];
pub const VML_SIDES: [&str; 4] = ["cropleft", "croptop", "cropright", "cropbottom"];

/// Looks through the parts that place pictures.
pub(super) fn read(scan: &mut Scan<'_>, site: &Site, package: &Package) {
    for part in package.names("", ".xml").into_iter().chain(package.names("", ".vml")) {
        let Some(text) = package.peek(&part).filter(|text| may_crop(text)) else { continue };
        let Some(tree) = Tree::parse(text) else {
            scan.refuse(site, Some(&part), Kind::Xml, Reason::TooLarge);
            continue;
        };
        let links = package.links(&part);
        let slide = if part.starts_with("ppt/slides/") { number_of(&part) } else { 0 };
        for picture in
            tree.root().into_iter().flat_map(Node::descendants).filter(|it| is_cropped(*it))
        {
            let id = relationship(picture).map(|(_, id)| id);
            let target = links.iter().find(|link| Some(&link.id) == id.as_ref());
            let place = Place { slide, ..Place::of(Channel::HiddenPixels) };
            let shown = target.map_or("", |link| link.target.as_str());
            scan.notice_in(site, &Block::new(&part), place, Notice::CroppedPicture, shown);
        }
    }
}

/// A quick test that spares most parts the parsing.
pub fn may_crop(text: &str) -> bool {
    let has = |word: &[u8]| memchr::memmem::find(text.as_bytes(), word).is_some();
    has(b"srcRect") || has(b"imagedata") && has(b"crop")
}

/// The full name and the value of the attribute by which a picture refers to its embedded file.
pub fn relationship(picture: Node<'_>) -> Option<(String, String)> {
    let is_link = |name: &str| matches!(name.split_once(':'), Some((_, "embed" | "id" | "relid")));
    picture.element(|element| {
        let (name, value) = element.raw_attributes().find(|(name, _)| is_link(name))?;
        Some((name.to_owned(), value.into_owned()))
    })
}

/// The shares that are cut from the left, top, right and bottom of a picture. Negative ones add space.
pub fn margins(picture: Node<'_>) -> [f64; 4] {
    let (holder, names, unit) = match picture.name() {
        "blip" => (picture.parent().and_then(|fill| fill.child("srcRect")), SIDES, 100_000.0),
        "imagedata" => (Some(picture), VML_SIDES, 1.0),
        _ => return [0.0; 4],
    };
    let share = |text: String| {
        let (digits, unit) = match (text.strip_suffix('%'), text.strip_suffix('f')) {
            (Some(digits), _) => (digits, 100.0),
            (_, Some(digits)) => (digits, 65_536.0),
            _ => (text.as_str(), unit),
        };
        let share = digits.parse::<f64>().ok().filter(|it| it.is_finite())? / unit;
        // Some writers leave out the suffix of VML's fixed-point numbers.
        Some(if names == VML_SIDES && share > 1.0 { share / 65_536.0 } else { share })
    };
    names.map(|name| holder.and_then(|it| it.get(name)).and_then(share).unwrap_or(0.0))
}

/// Whether an element is an embedded picture with a crop that can hide something.
pub fn is_cropped(node: Node<'_>) -> bool {
    margins(node).iter().any(|share| *share >= SHARE_MIN) && relationship(node).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cut_is_told_from_a_whole_picture() {
        let cropped = |xml: &str| {
            Tree::parse(&format!("<p>{xml}</p>")).unwrap().node(1).is_some_and(is_cropped)
        };
        let picture = |cut: &str| cropped(&format!("<a:blip r:embed=\"r7\"/><a:srcRect{cut}/>"));
        assert!(picture(" l=\"25000\"") && picture(" b=\"12%\""));
        assert!(!picture("") && !picture(" l=\"0\" t=\"20\" r=\"-5000\""));
        assert!(cropped("<v:imagedata r:id=\"r1\" croptop=\"6554f\"/>"));
        assert!(!cropped("<v:imagedata r:id=\"r1\" croptop=\"0\"/>"));
    }
}
