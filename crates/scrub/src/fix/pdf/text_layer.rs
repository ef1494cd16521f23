//! The invisible text of a scan. An anonymized copy keeps it searchable, without the words that the image does not show.

use lopdf::Object;

use crate::read::pdf::canvas::{Canvas, Picture};
use crate::read::pdf::cover::Standing;
use crate::read::pdf::document::Pdf;
use crate::read::pdf::geometry::{Area, Rect};
use crate::read::pdf::page::{Gap, Looked, gap};
use crate::read::pdf::pictures::raster_of;

/// Most images of one page that are compared with its text layer.
const IMAGES_MAX: usize = 256;

/// The band along some glyphs of a line, between two heights and with a margin, all in units of the size.
pub(super) fn band(
    canvas: &Canvas,
    glyphs: &[usize],
    [low, high]: [f64; 2],
    margin: f64,
) -> Option<Area> {
    let (first, last) = (canvas.glyphs.get(*glyphs.first()?)?, canvas.glyphs.get(*glyphs.last()?)?);
    let (dx, dy) = (margin * f64::from(first.up.1), -margin * f64::from(first.up.0));
    let start = |up: f64| (first.point(0.0, up).0 - dx, first.point(0.0, up).1 - dy);
    let end = |up: f64| (last.point(1.0, up).0 + dx, last.point(1.0, up).1 + dy);
    Some(Area::of(vec![vec![start(low), end(low), end(high), start(high)]], false))
}

pub(super) fn pictures_at(canvas: &Canvas, bounds: Rect) -> impl Iterator<Item = &Picture> {
    canvas.pictures.iter().take(IMAGES_MAX).filter(move |it| it.bounds.meet(&bounds).area() > 0.0)
}

/// The glyphs of the text layer whose words are not in an image, for example because they were painted over.
pub(super) fn unmatched(pdf: &Pdf, looked: &Looked) -> Vec<usize> {
    let canvas = &looked.canvas;
    let is_letter = |at: &usize| {
        looked.sight.standings[*at] == Standing::Ocr
            && !canvas.text_of(&canvas.glyphs[*at]).trim().is_empty()
    };
    let letters: Vec<usize> = (0..canvas.glyphs.len()).filter(is_letter).collect();
    let is_word = |one: &usize, next: &usize| {
        one + 1 == *next && gap(&canvas.glyphs[*one], &canvas.glyphs[*next]) == Gap::None
    };
    let mut words: Vec<(&[usize], Area)> = letters
        .chunk_by(is_word)
        .filter_map(|word| Some((word, band(canvas, word, [0.0, 0.5], 0.0)?)))
        .collect();
    for picture in canvas.pictures.iter().take(IMAGES_MAX) {
        let is_on = |area: &Area| picture.bounds.meet(area.bounds()).area() > 0.0;
        let Some(to_image) =
            picture.page_to_image().filter(|_| words.iter().any(|(_, it)| is_on(it)))
        else {
            continue;
        };
        let stream =
            picture.id.and_then(|id| pdf.doc.get_object(id).and_then(Object::as_stream).ok());
        let raster =
            stream.and_then(|stream| raster_of(&pdf.doc, stream, pdf.limits.entry_bytes_max));
        let is_shown = |area: &Area| {
            raster.as_ref().is_none_or(|it| it.has_detail(&area.transformed(&to_image)))
        };
        words.retain(|(_, area)| !(is_on(area) && is_shown(area)));
    }
    words.into_iter().flat_map(|(word, _)| word.iter().copied()).collect()
}
