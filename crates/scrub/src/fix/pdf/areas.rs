//! What a user's box hides besides text and pixels, which go as they do under any redaction mark.

use std::collections::BTreeSet;

use lopdf::{Document, Object, ObjectId};

use crate::read::pdf::annotation::place_of;
use crate::read::pdf::canvas::Shape;
use crate::read::pdf::document::{PageDict, dictionary, get, name_of};
use crate::read::pdf::geometry::Rect;

/// The share of a set of plain outlines, such as a bar code, from which a box counts as being meant for it.
const SHARE: f64 = 0.25;

/// Whether a path has to go, because what the box covers of it could be read by removing the box. A path cannot be cut, so
/// lettering and handwriting go whole. Rules and backgrounds that only pass under the box stay.
pub(super) fn hides(area: &Rect, shape: &Shape) -> bool {
    let covered = area.meet(&shape.bounds);
    let is_intricate = shape.curves > 8 || shape.points > 8 * shape.curves + 8 * shape.outlines;
    let is_small = shape.bounds.area() <= covered.area() / SHARE && shape.bounds.thickness() > 0.0;
    let is_detail = shape.curves > 0 || shape.outlines > 1;
    !covered.is_empty() && (covered == shape.bounds || is_intricate || is_small && is_detail)
}

/// The positions of a page's links that lie under a box. Their targets often repeat the text.
pub(super) fn links(doc: &Document, page: &PageDict<'_>, areas: &[Rect]) -> BTreeSet<usize> {
    let is_covered = |entry: &Object| {
        let link = doc.dereference(entry).ok().and_then(|(_, it)| dictionary(it));
        let link = link.filter(|it| name_of(doc, it, b"Subtype") == Some(b"Link"));
        let place = link.and_then(|it| place_of(doc, it));
        place.is_some_and(|place| areas.iter().any(|area| area.meet(&place).area() > 0.0))
    };
    let entries = get(doc, page.dict, b"Annots").and_then(|it| it.as_array().ok());
    let entries = entries.into_iter().flatten().enumerate();
    entries.filter(|(_, entry)| is_covered(entry)).map(|(at, _)| at).collect()
}

pub(super) fn remove_links(
    doc: &mut Document,
    page: ObjectId,
    positions: &BTreeSet<usize>,
) -> Option<()> {
    let entries = get(doc, doc.get_dictionary(page).ok()?, b"Annots")?.as_array().ok()?.clone();
    let mut kept = Vec::new();
    for (at, entry) in entries.into_iter().enumerate() {
        match entry {
            _ if !positions.contains(&at) => kept.push(entry),
            // The structure tree may refer to it too.
            Object::Reference(id) => drop(doc.objects.insert(id, Object::Null)),
            _ => {}
        }
    }
    doc.get_dictionary_mut(page).ok()?.set("Annots", kept);
    Some(())
}
