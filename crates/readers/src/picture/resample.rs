//! Resizes a gray image for OCR, one row at a time.
//!
//! Client and service must get the same pixels on any processor, or their scan reports differ. The SIMD libraries do
//! not promise that, and `image` takes about as long as the OCR itself. This gives the same pixels as `image`.

use image::GrayImage;

use crate::ocr::Gray;

/// Columns that are compared with the row above at once.
const STRIP_COLUMNS: usize = 32;

#[derive(Clone, Copy)]
pub(super) enum Filter {
    Triangle,
    CatmullRom,
}

impl Filter {
    /// The distance at which weights end.
    const fn radius(self) -> f32 {
        match self {
            Self::Triangle => 1.0,
            Self::CatmullRom => 2.0,
        }
    }

    fn weight(self, distance: f32) -> f32 {
        let d = distance.abs();
        match self {
            _ if d >= self.radius() => 0.0,
            Self::Triangle => 1.0 - d,
            Self::CatmullRom if d < 1.0 => (1.5 * d - 2.5) * d * d + 1.0,
            Self::CatmullRom => ((2.5 - 0.5 * d) * d - 4.0) * d + 2.0,
        }
    }
}

/// For each new position on an axis: the first old position that it is mixed from, and the weights from there on.
fn taps(old: u32, new: u32, filter: Filter) -> Vec<(usize, Vec<f32>)> {
    let step = old as f32 / new as f32;
    let spread = step.max(1.0);
    let reach = filter.radius() * spread;
    let at = |position: u32| {
        let middle = (position as f32 + 0.5) * step;
        let first = ((middle - reach) as u32).min(old - 1);
        let end = ((middle + reach).ceil() as u32).clamp(first + 1, old);
        let weight = |from: u32| filter.weight((from as f32 - (middle - 0.5)) / spread);
        let total: f32 = (first..end).map(weight).sum();
        (first as usize, (first..end).map(|from| weight(from) / total).collect())
    };
    (0..new).map(at).collect()
}

pub(super) fn resample(image: &GrayImage, (width, height): (u32, u32), filter: Filter) -> Gray {
    let mut pixels = Vec::with_capacity(width as usize * height as usize);
    let old_width = image.width() as usize;
    let (columns, mut mixed) = (taps(image.width(), width, filter), vec![0.0; old_width]);
    let mut previous = mixed.clone();
    for (first, weights) in taps(image.height(), height, filter) {
        mixed.fill(0.0);
        let rows = image.as_raw()[first * old_width..].chunks_exact(old_width.max(1));
        for (row, weight) in rows.zip(weights) {
            for (sum, gray) in mixed.iter_mut().zip(row) {
                *sum += f32::from(*gray) * weight;
            }
        }
        for strip in columns.chunks(STRIP_COLUMNS) {
            let (first, (last, weights)) = (strip[0].0, &strip[strip.len() - 1]);
            let (source, done) = (first..last + weights.len(), pixels.len());
            // Most of a document is background, which repeats the row above.
            if let Some(above) = done.checked_sub(width as usize)
                && mixed[source.clone()] == previous[source]
            {
                pixels.extend_from_within(above..above + strip.len());
                continue;
            }
            pixels.extend(strip.iter().map(|(first, weights)| {
                let gray: f32 = mixed[*first..].iter().zip(weights).map(|(a, b)| a * b).sum();
                // The cast also limits it to black and white.
                (f64::from(gray) + 0.5) as u8
            }));
        }
        std::mem::swap(&mut mixed, &mut previous);
    }
    Gray { width, height, pixels }
}

#[cfg(test)]
mod tests {
    use image::imageops::{FilterType, resize};

    use super::*;

    #[test]
    fn the_pixels_are_those_of_the_image_crate() {
        let noise = |x: u32, y: u32| [((x * 7919 + y * 104_729) % 511).min(255) as u8].into();
        for (width, height, block) in [(2, 2, 1), (64, 48, 1), (101, 37, 1), (201, 90, 17)] {
            let image =
                GrayImage::from_fn(width, height, |x, y| noise(x / block, (y + x / 50) / block));
            for (size, filter, theirs) in [
                ((width * 2, height * 2), Filter::CatmullRom, FilterType::CatmullRom),
                ((width / 2, height / 2), Filter::Triangle, FilterType::Triangle),
            ] {
                let expected = resize(&image, size.0, size.1, theirs).into_raw();
                assert_eq!(resample(&image, size, filter).pixels, expected, "{size:?}");
            }
        }
    }
}
