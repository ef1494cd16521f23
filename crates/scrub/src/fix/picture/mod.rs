//! Pictures: everything beside the pixels and what they need to be shown right is dropped. Pixels
//! are copied as they are coded, unless they show a value that is to be anonymized.

mod areas;
mod gif;
mod heic;
mod jpeg;
mod metafile;
mod placeholder;
mod png;
mod svg;
mod svg_text;
pub(super) mod text;
mod tiff;
mod webp;

use std::borrow::Cow;

use super::{Effect, Job};
use crate::anonymize::pictures;
use crate::finding::Channel;
use crate::kind::Kind;
use crate::picture::raster::exif_of;
use crate::picture::tiff as structure;
use crate::report::Reason;

/// Tag that says how a picture is to be turned.
const ORIENTATION: u16 = 0x0112;

/// Makes a copy without what is not shown, and without the planned values.
pub(super) fn fix<'b>(
    job: &mut Job,
    path: &[String],
    kind: Kind,
    bytes: &'b [u8],
) -> Result<Cow<'b, [u8]>, Reason> {
    if job.album.as_ref().is_some_and(|album| album.collects(path, bytes)) {
        return Ok(Cow::Borrowed(bytes));
    }
    let areas = job.areas_on(bytes);
    if job.is_anonymizing()
        && job.replaces_picture(&pictures::id(&[bytes]), |job| {
            pictures::of_file(job, path, kind, bytes)
        })
    {
        // A trial copy is discarded.
        if job.album.is_some() {
            return Ok(Cow::Owned(Vec::new()));
        }
        return placeholder::of(kind, bytes).map(Cow::Owned).ok_or(Reason::Broken);
    }
    let mut stripped = strip(job, path, kind, bytes)?;
    if !areas.is_empty() {
        stripped = Cow::Owned(areas::paint(job, path, kind, &stripped, &areas)?);
    }
    let anonymized = match kind {
        _ if !job.is_anonymizing() => None,
        Kind::Svg => svg_text::anonymize(job, &stripped)?,
        Kind::Metafile => metafile::anonymize(job, path, &stripped),
        _ => text::anonymize(job, path, kind, &stripped)?,
    };
    Ok(anonymized.map_or(stripped, Cow::Owned))
}

/// Office for Mac stores a pasted drawing as a metafile with a PDF file inside, which cannot be anonymized in place.
pub(super) fn replace_pdf_metafile(
    job: &mut Job,
    path: &[String],
    bytes: &[u8],
) -> Option<Vec<u8>> {
    let is_metafile = bytes.starts_with(b"\x01\0\0\0") && bytes.get(40..44) == Some(b" EMF");
    let sighting = |_: &Job| {
        Some(pictures::Sighting::described(pictures::Subject::Unsure, &path.join(" › "), "", None))
    };
    let is_replaced = is_metafile
        && job.is_anonymizing()
        && job.replaces_picture(&pictures::id(&[bytes]), sighting);
    placeholder::of(Kind::Metafile, bytes).filter(|_| is_replaced)
}

/// Makes a copy without what is not shown.
pub(super) fn strip<'b>(
    job: &mut Job,
    path: &[String],
    kind: Kind,
    bytes: &'b [u8],
) -> Result<Cow<'b, [u8]>, Reason> {
    let mut copy = Copy { bytes: Vec::with_capacity(bytes.len()), gone: Vec::new() };
    match kind {
        Kind::Png => png::fix(&mut copy, bytes)?,
        Kind::Jpeg => jpeg::fix(&mut copy, bytes)?,
        Kind::Gif => gif::fix(&mut copy, bytes)?,
        Kind::Webp => webp::fix(&mut copy, bytes)?,
        Kind::Tiff => tiff::fix(&mut copy, bytes)?,
        Kind::Heic => heic::fix(&mut copy, bytes)?,
        Kind::Svg => svg::fix(job, path, &mut copy, bytes)?,
        _ => return Ok(Cow::Borrowed(bytes)),
    }
    if copy.gone.is_empty() {
        return Ok(Cow::Borrowed(bytes));
    }
    copy.gone.sort_unstable();
    for run in copy.gone.chunk_by(|one, other| one == other) {
        job.removed(path, None, run[0], run.len() as u64);
    }
    if kind == Kind::Svg && copy.gone.contains(&Channel::Macro) {
        let message = "Scripts were removed, so the drawing is no longer interactive.";
        job.note(path, Effect::Lost, "scripts-removed", message);
    }
    if kind == Kind::Svg && copy.gone.contains(&Channel::HiddenText) {
        let message = "Hidden layers and elements of the drawing were removed.";
        job.note(path, Effect::Lost, "hidden-elements-removed", message);
    }
    Ok(Cow::Owned(copy.bytes))
}

/// A copy in the making.
struct Copy {
    bytes: Vec<u8>,
    /// What was left out, one entry each.
    gone: Vec<Channel>,
}

impl Copy {
    fn keep(&mut self, bytes: &[u8]) {
        self.bytes.extend_from_slice(bytes);
    }

    fn drop(&mut self, channel: Channel) {
        self.gone.push(channel);
    }

    /// Leaves out what follows the end.
    fn drop_rest(&mut self, rest: &[u8]) {
        if !rest.is_empty() {
            self.drop(Channel::Embedded);
        }
    }
}

/// How a block of Exif says that the picture is to be turned; `None` if it is upright.
fn orientation(exif: &[u8]) -> Option<u16> {
    let exif = exif.strip_prefix(b"Exif\0\0").unwrap_or(exif);
    let tiff = structure::parse(exif)?;
    let first = tiff.directories.iter().find(|d| d.group == structure::Group::Page(0))?;
    let value = first.get(ORIENTATION)?.number(tiff.form)?;
    u16::try_from(value).ok().filter(|value| (2..=8).contains(value))
}

/// Whether a block of Exif holds nothing but this orientation.
fn is_bare(exif: &[u8], orientation: u16) -> bool {
    exif.strip_prefix(b"Exif\0\0").unwrap_or(exif) == exif_of(orientation)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bare_block_says_how_to_turn_and_nothing_else() {
        assert_eq!(orientation(&exif_of(6)), Some(6));
        assert!(is_bare(&exif_of(6), 6) && !is_bare(&exif_of(6), 8));
        assert_eq!(orientation(&exif_of(1)), None);
        assert_eq!(orientation(b"nothing"), None);
    }
}
