//! Pictures as rows of a plan. They are found by making a copy, so the plan has exactly those that a copy would show.

mod look;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::convert::Infallible;
use std::io::Cursor;
use std::sync::{Arc, Mutex, PoisonError};

use image::{DynamicImage, ImageFormat};
use sha2::{Digest as _, Sha256};

pub(crate) use self::look::{Setting, Subject, is_decoration, tone};
use super::plan::{Action, EntityKind, Row};
use super::replacer::Replacer;
use crate::fix::{Copier, Job};
use crate::input::File;
use crate::kind::Kind;
use crate::picture::{metafile, pixels};
use crate::read::office::words::is_part_name;
use crate::scan::Scanner;

/// In pixels. Nothing in a document that is this small identifies a party.
const ICON_SIDE: u32 = 24;
const THUMBNAIL_SIDE: u32 = 160;
const THUMBNAILS_MAX: usize = 200;
const COLLECTED_BYTES_MAX: usize = 128 << 20;

/// Whether a file of this kind is a picture, or can draw one.
pub(crate) const fn may_be_in(kind: Kind) -> bool {
    use Kind::{Bmp, Gif, Heic, Jpeg, Metafile, Pdf, Png, Svg, Tiff, Webp};
    matches!(kind, Png | Jpeg | Gif | Tiff | Webp | Heic | Bmp | Metafile | Svg | Pdf)
}

/// The value of a picture's row.
pub(crate) fn id(parts: &[&[u8]]) -> String {
    let digest =
        parts.iter().fold(Sha256::new(), |digest, part| digest.chain_update(part)).finalize();
    format!("image {}", hex::encode(&digest[..6]))
}

/// A picture that needs a decision.
#[derive(Debug)]
pub(crate) struct Sighting {
    pub(crate) subject: Subject,
    /// Where it was first seen, and what it says.
    context: String,
    party: String,
    thumbnail: Option<Vec<u8>>,
}

impl Sighting {
    /// Judges a picture by its pixels and the text in them; `None` if it shows nothing.
    pub(crate) fn of(
        job: &Job,
        image: &DynamicImage,
        setting: Setting,
        place: &str,
    ) -> Option<Self> {
        let is_icon =
            setting == Setting::Embedded && image.width().max(image.height()) <= ICON_SIDE;
        if is_icon || is_decoration(image) {
            return None;
        }
        let paper = pixels::on_paper(image);
        let read = |ocr: &Arc<dyn crate::ocr::Ocr>| ocr.lines(&pixels::for_reading(&paper)).ok();
        let lines = job.ocr.as_ref().filter(|_| !pixels::is_blank(&paper)).and_then(read);
        let lines: Option<Vec<String>> = lines.map(|all| {
            all.into_iter().filter(|it| it.confidence >= 50).map(|it| it.text).collect()
        });
        let text = lines.as_deref().unwrap_or_default().join("\n");
        let party = job.replacer.as_ref().and_then(|it| it.party_in(&text));
        let subject = look::subject(image, setting, lines.as_deref(), party.is_some());
        let mut thumbnail = Vec::new();
        let small = image.thumbnail(THUMBNAIL_SIDE, THUMBNAIL_SIDE).into_rgba8();
        let thumbnail = small
            .write_to(&mut Cursor::new(&mut thumbnail), ImageFormat::Png)
            .is_ok()
            .then_some(thumbnail);
        Some(Self { thumbnail, ..Self::described(subject, place, &text, party) })
    }

    pub(crate) fn described(
        subject: Subject,
        place: &str,
        text: &str,
        party: Option<&str>,
    ) -> Self {
        let words = text.split_whitespace().take(8).collect::<Vec<_>>().join(" ");
        let context = if words.is_empty() { place.to_owned() } else { format!("{place}: {words}") };
        let party = party.filter(|_| !subject.stays()).unwrap_or_default().to_owned();
        Self { subject, context, party, thumbnail: None }
    }
}

/// Examines a picture that is a file, or a part of a document.
pub(crate) fn of_file(job: &Job, path: &[String], kind: Kind, bytes: &[u8]) -> Option<Sighting> {
    let (name, parent) = (path.last()?, path.iter().rev().nth(1).map(|it| it.to_lowercase()));
    let is_embedded = parent.is_some_and(|it| {
        is_part_name(name) || name.starts_with("embedded file") || it.ends_with(".eml")
    });
    let file_name = name.rsplit('/').next().unwrap_or(name).to_lowercase();
    let is_mark = ["avatar", "favicon", "headshot", "logo", "portrait", "signature"]
        .iter()
        .any(|it| file_name.contains(it));
    let is_template = job.template_parts.contains(name);
    let (setting, place) =
        (if is_embedded { Setting::Embedded } else { Setting::File }, path.join(" › "));
    let text = match kind {
        Kind::Svg => svg_text(bytes),
        Kind::Metafile => metafile::parse(bytes)
            .texts
            .iter()
            .map(|it| it.decode(bytes))
            .collect::<Vec<_>>()
            .join(" "),
        _ => match pixels::decode(kind, bytes) {
            Ok((mut image, orientation)) => {
                image.apply_orientation(orientation);
                let sighting = Sighting::of(job, &image, setting, &place)?;
                return Some(if is_mark || is_template && sighting.subject.stays() {
                    Sighting { subject: Subject::Logo, ..sighting }
                } else {
                    sighting
                });
            }
            Err(_) => String::new(),
        },
    };
    let party = job.replacer.as_ref().and_then(|it| it.party_in(&text));
    let subject = match text.split_whitespace().count() {
        _ if is_mark => Subject::Logo,
        _ if !is_embedded => Subject::Work,
        6.. if !is_template => Subject::Chart,
        _ if party.is_some() => Subject::Logo,
        _ => Subject::Unsure,
    };
    Some(Sighting::described(subject, &place, &text, party))
}

/// The text elements of an SVG file.
fn svg_text(bytes: &[u8]) -> String {
    let source = String::from_utf8_lossy(bytes);
    let pieces = source.split('<').filter(|it| it.starts_with("text") || it.starts_with("tspan"));
    pieces.filter_map(|it| Some(it.split_once('>')?.1)).collect::<Vec<_>>().join(" ")
}

/// The pictures of some files in their order, each with how often it occurs.
#[derive(Debug, Default)]
pub(crate) struct Album(Mutex<Pages>);

#[derive(Debug, Default)]
struct Pages {
    counts: HashMap<String, u64>,
    sightings: Vec<(String, Sighting)>,
    /// Set to collect the image files, in place of examining them.
    files: Option<Vec<ImageFile>>,
    file_bytes: usize,
    described: BTreeSet<String>,
}

/// An image as a copy would have it.
#[derive(Debug)]
pub(crate) struct ImageFile {
    pub(crate) path: Vec<String>,
    pub(crate) id: String,
    pub(crate) bytes: Vec<u8>,
}

impl Album {
    /// Keeps an image file, and returns whether this album collects them.
    pub(crate) fn collects(&self, path: &[String], bytes: &[u8]) -> bool {
        let pages = &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(files) = &mut pages.files else { return false };
        pages.file_bytes = pages.file_bytes.saturating_add(bytes.len());
        if pages.file_bytes <= COLLECTED_BYTES_MAX {
            files.push(ImageFile { path: path.to_vec(), id: id(&[bytes]), bytes: bytes.to_vec() });
        }
        true
    }

    pub(crate) fn add(&self, id: &str, describe: impl FnOnce() -> Option<Sighting>) {
        let mut pages = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let count = pages.counts.entry(id.to_owned()).or_default();
        *count += 1;
        if *count == 1
            && pages.files.is_none()
            && !pages.described.contains(id)
            && let Some(mut sighting) = describe()
        {
            sighting.thumbnail.take_if(|_| pages.sightings.len() >= THUMBNAILS_MAX);
            pages.sightings.push((id.to_owned(), sighting));
        }
    }
}

impl Scanner {
    /// The image files that a copy of a file would have, before the plan's decisions about them.
    pub(crate) fn copied_images(
        &self,
        name: &str,
        bytes: &[u8],
        so_far: Arc<Replacer>,
    ) -> Vec<ImageFile> {
        let album =
            Arc::new(Album(Mutex::new(Pages { files: Some(Vec::new()), ..Pages::default() })));
        let _discarded = Copier::surveying(self, so_far, Arc::clone(&album)).copy(name, bytes);
        album.0.lock().unwrap_or_else(PoisonError::into_inner).files.take().unwrap_or_default()
    }

    /// Adds and counts the pictures of the files that are, or lie in, one of `roots`. Returns the new ones' thumbnails.
    pub(super) fn plan_pictures(
        &self,
        rows: &mut Vec<Row>,
        so_far: Arc<Replacer>,
        files: Vec<File<'_>>,
        roots: &BTreeSet<String>,
    ) -> BTreeMap<String, Vec<u8>> {
        let is_chosen = |name: &str| {
            roots.contains(name)
                || name.match_indices('/').any(|(at, _)| roots.contains(&name[..at]))
        };
        let mut files: BTreeMap<String, File<'_>> = files
            .into_iter()
            .filter(|it| is_chosen(&it.name))
            .map(|it| (it.name.clone(), it))
            .collect();
        let names: Vec<String> = files.keys().cloned().collect();
        // Examining a picture is slow, and changes nothing in a row that is described already.
        let described = rows.iter().filter(|row| row.kind.is_graphic() && !row.context.is_empty());
        let described = described.map(|row| row.value.clone()).collect();
        let album = Arc::new(Album(Mutex::new(Pages { described, ..Pages::default() })));
        let read = |name: &str| {
            let loaded = files.remove(name).and_then(|file| self.load(file));
            Ok::<_, Infallible>((loaded.map(|(_, bytes)| bytes).unwrap_or_default(), false))
        };
        let copier = Copier::surveying(self, so_far, Arc::clone(&album));
        let Ok(()) = copier.copy_all(
            &names.iter().map(String::as_str).collect::<Vec<_>>(),
            read,
            |_| Ok(()),
        );
        let Pages { counts, sightings, .. } =
            std::mem::take(&mut *album.0.lock().unwrap_or_else(PoisonError::into_inner));
        let mut known = BTreeSet::new();
        for row in rows.iter_mut().filter(|row| row.kind.is_graphic()) {
            row.count = counts.get(&row.value).copied().unwrap_or(0);
            known.insert(row.value.clone());
        }
        let mut thumbnails = BTreeMap::new();
        for (id, Sighting { subject, context, party, thumbnail }) in sightings {
            thumbnails.extend(thumbnail.map(|it| (id.clone(), it)));
            if !known.contains(&id) {
                let action = if subject.stays() { Action::Keep } else { Action::Replace };
                let (reason, is_suggestion) =
                    (subject.text().to_owned(), subject.stays() && subject != Subject::Work);
                rows.push(Row {
                    count: counts[&id],
                    action,
                    reason,
                    context,
                    party,
                    is_suggestion,
                    ..Row::new(EntityKind::Image, id)
                });
            }
        }
        thumbnails
    }
}
