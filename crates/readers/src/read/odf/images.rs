//! The pixels of an OpenDocument's images that are cropped away or covered.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::picture::raster::Raster;
use crate::read::office::cover::within;
use crate::read::office::resolution;

/// Share of a side below which a crop hides nothing.
const SHARE_MIN: f64 = 0.01;

/// Pixels that stay beyond the edge of a crop, since scaling blends them in.
const BLEED: f64 = 2.0;

/// One use of an image.
#[derive(Default)]
pub struct Image {
    /// Its part in the package.
    pub(super) part: String,
    /// Or else the number of the element that holds it, and its Base64 text.
    pub inline: Option<(usize, String)>,
    /// Points cropped from the left, top, right and bottom.
    pub(super) clip: [f64; 4],
    /// Fractions of its frame that dark shapes cover.
    pub(super) covers: Vec<[f64; 4]>,
}

/// Regions of an image, as fractions of its size.
#[derive(Default)]
pub struct Regions {
    pub cropped: Vec<[f64; 4]>,
    pub covered: Vec<[f64; 4]>,
}

impl Image {
    /// The bytes of an image that is stored in the XML.
    pub fn bytes(&self) -> Option<Vec<u8>> {
        let (_, text) = self.inline.as_ref()?;
        STANDARD.decode(text.split_whitespace().collect::<String>()).ok()
    }
}

/// The uses of each image that is a part of the package.
pub fn by_part(images: &[Image]) -> BTreeMap<&str, Vec<&Image>> {
    let mut parts = BTreeMap::<&str, Vec<&Image>>::new();
    for image in images.iter().filter(|image| !image.part.is_empty()) {
        parts.entry(image.part.trim_start_matches("./")).or_default().push(image);
    }
    parts
}

/// What no use of an image shows, and what any use covers.
pub fn hidden(bytes: &[u8], uses: &[&Image]) -> Regions {
    let mut regions = Regions::default();
    if uses.iter().all(|it| it.covers.is_empty() && it.clip.iter().all(|side| *side <= 0.0)) {
        return regions;
    }
    let dots = resolution::of(bytes);
    let pixels = Raster::open(bytes).map(|raster| raster.size());
    let size = pixels.map(|(x, y)| (f64::from(x) * 72.0 / dots.0, f64::from(y) * 72.0 / dots.1));
    let mut shown = [1.0_f64, 1.0, 0.0, 0.0];
    for image in uses {
        let [left, top, right, bottom] = image.clip;
        let window = size.map(|(x, y)| [left / x, top / y, 1.0 - right / x, 1.0 - bottom / y]);
        // A crop that leaves nothing was measured by another resolution.
        let window =
            window.filter(|it| it[0] < it[2] && it[1] < it[3]).unwrap_or([0.0, 0.0, 1.0, 1.0]);
        regions.covered.extend(image.covers.iter().map(|cover| within(window, *cover)));
        shown = std::array::from_fn(|at| {
            if at < 2 { shown[at].min(window[at]) } else { shown[at].max(window[at]) }
        });
    }
    let (x, y) = pixels.map_or((0.0, 0.0), |(x, y)| (BLEED / f64::from(x), BLEED / f64::from(y)));
    let [left, top, right, bottom] = [shown[0] - x, shown[1] - y, shown[2] + x, shown[3] + y];
    let margins = [
        [0.0, 0.0, left, 1.0],
        [0.0, 0.0, 1.0, top],
        [right, 0.0, 1.0, 1.0],
        [0.0, bottom, 1.0, 1.0],
    ];
    regions
        .cropped
        .extend(margins.into_iter().filter(|it| (it[2] - it[0]).min(it[3] - it[1]) >= SHARE_MIN));
    regions
}
