//! The resolution of an image, by which OpenDocument measures its crops.

use crate::picture::{be16, be32, png};

/// Dots per inch of an image that does not say.
const DEFAULT: f64 = 96.0;

const INCHES_PER_METRE: f64 = 39.370_08;

/// Where a JFIF header has its unit and its two densities.
const JFIF_DENSITY: std::ops::Range<usize> = 13..18;

/// The end of a PNG file's header chunk.
const PNG_HEADER_BYTES: usize = 33;

fn is_jfif(image: &[u8]) -> bool {
    image.len() >= JFIF_DENSITY.end
        && image.starts_with(b"\xff\xd8")
        && image[6..].starts_with(b"JFIF\0")
}

fn physical(image: &[u8]) -> Option<png::Chunk<'_>> {
    let chunks = image.starts_with(png::SIGNATURE).then(|| png::parse(image).chunks)?;
    chunks.into_iter().find(|chunk| &chunk.name == b"pHYs")
}

/// Horizontal and vertical dots per inch.
pub fn of(image: &[u8]) -> (f64, f64) {
    let stated = || {
        if is_jfif(image) {
            let density = &image[JFIF_DENSITY];
            let unit = [None, Some(1.0), Some(2.54)].get(usize::from(density[0])).copied()??;
            return Some((
                f64::from(be16(density, 1)?) * unit,
                f64::from(be16(density, 3)?) * unit,
            ));
        }
        let data =
            physical(image).map(|chunk| chunk.data).filter(|data| data.get(8) == Some(&1))?;
        let dots = |at: usize| be32(data, at).map(|dots| f64::from(dots) / INCHES_PER_METRE);
        dots(0).zip(dots(4))
    };
    stated().filter(|(x, y)| *x >= 1.0 && *y >= 1.0).unwrap_or((DEFAULT, DEFAULT))
}

/// An image that was encoded again, with the resolution of its original.
pub fn restore(original: &[u8], mut copy: Vec<u8>) -> Vec<u8> {
    if is_jfif(original) && is_jfif(&copy) {
        copy[JFIF_DENSITY].copy_from_slice(&original[JFIF_DENSITY]);
    } else if let Some(chunk) = physical(original)
        && copy.starts_with(png::SIGNATURE)
        && physical(&copy).is_none()
        && let Some((header, rest)) = copy.split_at_checked(PNG_HEADER_BYTES)
    {
        return [header, chunk.whole, rest].concat();
    }
    copy
}
