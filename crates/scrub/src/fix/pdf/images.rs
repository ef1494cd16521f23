//! Images lose the pixels that the pages hide, the pixels of planned values, and their metadata.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use lopdf::{Document, Object, ObjectId, Stream, dictionary};

use super::bitmap::Bitmap;
use crate::finding::Channel;
use crate::fix::picture::{self, text};
use crate::fix::{Effect, Job};
use crate::kind::Kind;
use crate::picture::pixels;
use crate::picture::raster::{bounded, is_bounded};
use crate::read::pdf::document::Pdf;
use crate::read::pdf::geometry::Area;
use crate::read::pdf::pages::picture_ids;
use crate::read::pdf::placements::Placements;
use crate::read::pdf::state::Colour;
use crate::report::Reason;

const BLACK: Colour = [0.0; 3];
const WHITE: Colour = [1.0; 3];

/// Where text layers show planned values, by image.
pub(super) type Values = BTreeMap<ObjectId, Vec<Area>>;

fn open(pdf: &Pdf, id: ObjectId) -> Option<Bitmap> {
    Bitmap::open(
        &pdf.doc,
        pdf.doc.get_object(id).ok()?.as_stream().ok()?,
        pdf.limits.entry_bytes_max,
    )
}

fn store(
    job: &mut Job,
    path: &[String],
    pdf: &mut Pdf,
    id: ObjectId,
    bitmap: Bitmap,
) -> Option<()> {
    if !bitmap.keeps_colours() {
        let message =
            "A CMYK image was converted to remove a part of it, which changed its colours.";
        job.note(path, Effect::Changed, "image-colours-changed", message);
    }
    pdf.doc.objects.insert(id, Object::Stream(bitmap.into_stream()?));
    Some(())
}

/// The masks of an image, each with the colour that makes it opaque.
fn masks(doc: &Document, id: ObjectId) -> Vec<(ObjectId, Colour)> {
    let Ok(Object::Stream(image)) = doc.get_object(id) else { return Vec::new() };
    let mask = |key: &[u8]| {
        let id = image.dict.get(key).and_then(Object::as_reference).ok()?;
        matches!(doc.get_object(id), Ok(Object::Stream(_))).then_some(id)
    };
    let both = [(mask(b"SMask"), WHITE), (mask(b"Mask"), BLACK)];
    both.into_iter().filter_map(|(id, colour)| Some((id?, colour))).collect()
}

/// Overwrites what the pages hide of their images, and the values that text layers locate.
pub(super) fn clear(
    job: &mut Job,
    path: &[String],
    pdf: &mut Pdf,
    placements: Placements,
    mut values: Values,
) {
    for (id, placed) in placements.images {
        let values = values.remove(&id).unwrap_or_default();
        let (has_values, is_marked) =
            (!values.is_empty(), !placed.markup.is_empty() || !placed.bars.is_empty());
        let mut others: Vec<_> = placed.cropped().into_iter().map(|area| (area, WHITE)).collect();
        // What a label covers in one place may be in view in another.
        if placed.count == 1 && is_bounded(&placed.shapes) {
            others.extend(placed.shapes);
        }
        let values = values.into_iter().map(|area| (area, BLACK));
        let bars = bounded(placed.markup.into_iter().chain(placed.bars).chain(values).collect());
        if bars.is_empty() && others.is_empty() {
            continue;
        }
        match paint(job, path, pdf, id, &bars, &others) {
            Some(has_changed) => {
                job.removed(path, None, Channel::HiddenPixels, u64::from(has_changed));
                if has_values {
                    text::note(job, path);
                }
            }
            None if has_values => {
                let message = "A scanned page shows planned values in an image that cannot be edited (such as JBIG2 \
                               or JPEG 2000). Print the file to a new PDF and try again.";
                job.note(path, Effect::Refused, "scan-not-editable", message);
            }
            None if is_marked => {
                let dict = dictionary! {
                    "Type" => "XObject", "Subtype" => "Image", "Width" => 1, "Height" => 1,
                    "BitsPerComponent" => 8, "ColorSpace" => "DeviceGray",
                };
                pdf.doc.objects.insert(id, Object::Stream(Stream::new(dict, vec![0])));
                job.removed(path, None, Channel::HiddenPixels, 1);
                let message =
                    "An image under a black box cannot be edited, so all of it was blacked out.";
                job.note(path, Effect::Lost, "image-lost", message);
            }
            None => {
                let message = "An image that is cropped or partly behind a shape cannot be edited, so all of it stays.";
                job.note(path, Effect::Kept, "hidden-pixels-kept", message);
            }
        }
    }
}

/// Paints an image and its masks under all bars, and in those other areas that show something. Gives whether anything
/// changed; `None` if they cannot be edited.
fn paint(
    job: &mut Job,
    path: &[String],
    pdf: &mut Pdf,
    id: ObjectId,
    bars: &[(Area, Colour)],
    others: &[(Area, Colour)],
) -> Option<bool> {
    let masks = masks(&pdf.doc, id).into_iter().map(|(mask, opaque)| (mask, Some(opaque)));
    let mut has_changed = false;
    for (id, opaque) in [(id, None)].into_iter().chain(masks) {
        let mut bitmap = open(pdf, id).filter(|it| it.keeps_colours() || !bars.is_empty())?;
        let shown = others.iter().filter(|(area, _)| bitmap.view.has_detail(area));
        let areas: Vec<&(Area, Colour)> = shown.chain(bars).collect();
        if areas.is_empty() {
            continue;
        }
        for (area, colour) in areas {
            bitmap.paint(&pdf.doc, area, opaque.unwrap_or(*colour));
        }
        store(job, path, pdf, id, bitmap)?;
        has_changed = true;
    }
    Some(has_changed)
}

/// Paints bars over the planned values that OCR finds in any image or mask.
pub(super) fn anonymize(job: &mut Job, path: &[String], pdf: &mut Pdf) {
    if job.ocr.is_none() {
        return;
    }
    let ids = picture_ids(&pdf.doc);
    let all_masks = ids.iter().flat_map(|id| masks(&pdf.doc, *id));
    let soft: BTreeSet<ObjectId> =
        all_masks.filter(|(_, opaque)| *opaque == WHITE).map(|(id, _)| id).collect();
    for id in ids {
        let Some(mut bitmap) = open(pdf, id) else { continue };
        let mut has_values = false;
        for _ in 0..text::PASSES_MAX {
            let bars = text::find(job, &pixels::on_paper(&bitmap.view.image), has_values);
            if bars.is_empty() {
                break;
            }
            has_values = true;
            for bar in &bars {
                bitmap.paint(&pdf.doc, bar, if soft.contains(&id) { WHITE } else { BLACK });
            }
        }
        if has_values && store(job, path, pdf, id, bitmap).is_some() {
            text::note(job, path);
        }
    }
}

/// Images that are JPEG files lose their metadata as such.
pub(super) fn strip_metadata(
    job: &mut Job,
    path: &[String],
    doc: &mut Document,
) -> Result<(), Reason> {
    for (id, object) in &mut doc.objects {
        let Object::Stream(stream) = object else { continue };
        let is_file = matches!(stream.filters().unwrap_or_default().as_slice(), [b"DCTDecode"]);
        if !is_file || Kind::of(&stream.content) != Kind::Jpeg {
            continue;
        }
        let name = format!("image of object {}", id.0);
        let inner: Vec<String> = path.iter().cloned().chain([name]).collect();
        if let Cow::Owned(fixed) = picture::strip(job, &inner, Kind::Jpeg, &stream.content)? {
            stream.set_content(fixed);
        }
    }
    Ok(())
}
