//! Decides about the images of a page, and puts a plain gray one in the place of each that goes.

use image::{DynamicImage, GrayAlphaImage, LumaA, imageops};
use lopdf::{Document, Object, ObjectId, Stream, dictionary};

use crate::anonymize::pictures::{self, Setting, Sighting, Subject, tone};
use crate::fix::Job;
use crate::read::pdf::canvas::Picture;
use crate::read::pdf::document::{Pdf, get};
use crate::read::pdf::geometry::Rect;
use crate::read::pdf::pictures::raster_of;

/// In points. Anything thinner is a rule or a bullet.
const THICKNESS_MIN: f64 = 8.0;
/// The share of a page from which an image may be a scan of it.
const PAGE_SHARE: f64 = 0.7;

fn mask<'d>(doc: &'d Document, image: &'d Stream) -> Option<&'d Stream> {
    [b"SMask".as_slice(), b"Mask"]
        .into_iter()
        .find_map(|key| get(doc, &image.dict, key)?.as_stream().ok())
}

/// An image as it is shown. A logo of one color has its whole shape in its mask.
fn shown(pdf: &Pdf, image: &Stream) -> Option<DynamicImage> {
    let decode = |stream: &Stream| {
        raster_of(&pdf.doc, stream, pdf.limits.entry_bytes_max).map(|it| it.image)
    };
    let colors = decode(image)?;
    let Some(mask) =
        mask(&pdf.doc, image).and_then(decode).filter(|it| !pictures::is_decoration(it))
    else {
        return Some(colors);
    };
    let (mask, gray) = (mask.into_luma8(), colors.into_luma8());
    let gray = imageops::thumbnail(&gray, mask.width(), mask.height());
    Some(
        GrayAlphaImage::from_fn(mask.width(), mask.height(), |x, y| {
            LumaA([gray.get_pixel(x, y)[0], mask.get_pixel(x, y)[0]])
        })
        .into(),
    )
}

/// The ID and the stream of an image that is large enough to need a decision.
pub(super) fn identify<'p>(pdf: &'p Pdf, picture: &'p Picture) -> Option<(String, &'p Stream)> {
    let stream =
        picture.inline.as_ref().or_else(|| pdf.doc.get_object(picture.id?).ok()?.as_stream().ok());
    let image = stream.filter(|_| picture.bounds.thickness() >= THICKNESS_MIN)?;
    Some((
        pictures::id(&[&image.content, mask(&pdf.doc, image).map_or(&[], |it| &it.content)]),
        image,
    ))
}

/// Whether the plan removes an image.
pub(super) fn is_removed(
    job: &mut Job,
    pdf: &Pdf,
    picture: &Picture,
    page: Rect,
    place: &str,
) -> bool {
    let Some((id, image)) = identify(pdf, picture) else { return false };
    let fills_page = picture.bounds.meet(&page).area() > PAGE_SHARE * page.area();
    job.replaces_picture(&id, |job| match shown(pdf, image) {
        Some(image) => Sighting::of(
            job,
            &image,
            if fills_page { Setting::Page } else { Setting::Embedded },
            place,
        ),
        None => Some(Sighting::described(
            if fills_page { Subject::Scan } else { Subject::Unsure },
            place,
            "",
            None,
        )),
    })
}

pub(super) fn replace(pdf: &mut Pdf, id: ObjectId) {
    let Ok(Object::Stream(image)) = pdf.doc.get_object(id) else { return };
    let is_opaque = mask(&pdf.doc, image).is_none()
        && !image.dict.has(b"ImageMask")
        && !image.dict.has(b"Mask");
    let (gray, alpha) = shown(pdf, image).map_or((0xdd, u8::MAX), |it| tone(&it));
    let plain = |value: u8| {
        let dict = dictionary! {
            "Type" => "XObject", "Subtype" => "Image", "Width" => 1, "Height" => 1, "BitsPerComponent" => 8, "ColorSpace" => "DeviceGray",
        };
        Stream::new(dict, vec![value])
    };
    let mut placeholder = plain(gray);
    // What showed through the image must show through its placeholder.
    if !is_opaque {
        placeholder.dict.set("SMask", pdf.doc.add_object(plain(alpha.min(0x80))));
    }
    pdf.doc.objects.insert(id, Object::Stream(placeholder));
}
