//! Planned values in pixels: OCR finds them, and a bar overwrites them.

use image::GrayImage;

use super::tiff;
use crate::fix::{Effect, Job};
use crate::kind::Kind;
use crate::ocr::{Gray, LineWithWords};
use crate::picture::pixels;
use crate::picture::raster::{Raster, region};
use crate::read::pdf::geometry::Area;
use crate::report::Reason;

/// An engine may read more once bars have changed the layout, so a changed image is read again.
pub(in crate::fix) const PASSES_MAX: usize = 3;

/// Margin around a word, as a share of its height.
const MARGIN: f64 = 0.15;

/// Finds and counts the planned values in an image. Empty without an engine, or if it fails: the scan of the copy
/// then reports the image as unread. An image that `has_values` already is likely to repeat them, so it is also read for faint text.
pub(in crate::fix) fn find(job: &mut Job, image: &GrayImage, has_values: bool) -> Vec<Area> {
    if job.ocr.is_none() || pixels::is_blank(image) {
        return Vec::new();
    }
    let ready = pixels::for_reading(image);
    let bars = bars_in(job, &ready);
    if bars.is_empty() && has_values { bars_in(job, &pixels::darkened(&ready)) } else { bars }
}

fn bars_in(job: &mut Job, ready: &Gray) -> Vec<Area> {
    let lines = job.ocr.as_ref().and_then(|it| it.lines_with_words(ready).ok()).unwrap_or_default();
    let (mut text, mut words) = (String::new(), Vec::new());
    for LineWithWords { line, words: places } in &lines {
        let has_places = places.len() == line.text.split(' ').count();
        let mut start = text.len();
        for (at, word) in line.text.split(' ').enumerate() {
            words.push((
                start..start + word.len(),
                if has_places { places[at] } else { line.place },
            ));
            start += word.len() + 1;
        }
        text.extend([line.text.as_str(), "\n"]);
    }
    let edits = job.find(&text);
    job.count(&edits);
    let (across, down) = (f64::from(ready.width), f64::from(ready.height));
    let mut bars = Vec::new();
    for edit in &edits {
        let first = words.partition_point(|(range, _)| range.end <= edit.range.start);
        let within = words[first..].iter().take_while(|(range, _)| range.start < edit.range.end);
        let bounds = within.map(|(_, place)| {
            let [left, top, width, height] = place.map(f64::from);
            let margin = MARGIN * height;
            let (right, bottom) = (left + width + margin, top + height + margin);
            *region([
                (left - margin) / across,
                (top - margin) / down,
                right / across,
                bottom / down,
            ])
            .bounds()
        });
        bars.extend(bounds.reduce(|all, word| all.join(&word)).map(Area::Box));
    }
    bars
}

/// Tells the user that an image has bars.
pub(in crate::fix) fn note(job: &mut Job, path: &[String]) {
    let message =
        "Text in an image was overwritten with bars. OCR can miss words, so look at the copy.";
    job.note(path, Effect::Changed, "image-text-redacted", message);
}

/// The file with bars over the planned values; `None` if it shows none, or cannot be decoded.
pub(super) fn anonymize(
    job: &mut Job,
    path: &[String],
    kind: Kind,
    bytes: &[u8],
) -> Result<Option<Vec<u8>>, Reason> {
    if job.ocr.is_none() {
        return Ok(None);
    }
    let copy = match kind {
        Kind::Tiff => pages(job, bytes)?,
        _ => first_frame(job, path, kind, bytes)?,
    };
    if copy.is_some() {
        note(job, path);
    }
    Ok(copy)
}

fn first_frame(
    job: &mut Job,
    path: &[String],
    kind: Kind,
    bytes: &[u8],
) -> Result<Option<Vec<u8>>, Reason> {
    let Some(mut raster) = Raster::open(bytes) else { return Ok(None) };
    let mut has_values = redact(job, &mut raster);
    if raster.is_animated {
        let mut frames = pixels::frames(kind, bytes).into_iter();
        has_values =
            has_values || frames.any(|it| !find(job, &pixels::on_paper(&it), false).is_empty());
        if has_values {
            let message = "The animation shows planned values, so only its first frame was kept.";
            job.note(path, Effect::Lost, "animation-lost", message);
        }
    }
    has_values.then(|| raster.encode().ok_or(Reason::Broken)).transpose()
}

fn pages(job: &mut Job, bytes: &[u8]) -> Result<Option<Vec<u8>>, Reason> {
    let (mut files, mut size, mut has_values) = (Vec::new(), 0, false);
    for page in tiff::split(bytes) {
        let Some(mut raster) = Raster::open(&page) else { return Ok(None) };
        has_values |= redact(job, &mut raster);
        let file = raster.encode().ok_or(Reason::Broken)?;
        size += file.len() as u64;
        if size > job.budget.limits().entry_bytes_max {
            return if has_values { Err(Reason::TooLarge) } else { Ok(None) };
        }
        files.push(file);
    }
    has_values.then(|| tiff::join(&files)).transpose()
}

/// Paints the bars; `false` if there are none.
fn redact(job: &mut Job, raster: &mut Raster) -> bool {
    let to_stored = raster.shown_to_stored();
    let mut has_values = false;
    for _ in 0..PASSES_MAX {
        let shown = raster.upright();
        let mut bars = find(job, &pixels::on_paper(&shown), has_values);
        if let Some(hidden) = pixels::under_transparency(&shown).filter(|_| bars.is_empty()) {
            bars = find(job, &hidden, false);
        }
        if bars.is_empty() {
            break;
        }
        has_values = true;
        for bar in bars {
            raster
                .paint(&to_stored.map_or_else(|| bar.clone(), |it| bar.transformed(&it)), [0.0; 3]);
        }
    }
    has_values
}
