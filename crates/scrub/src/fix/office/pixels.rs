//! Erases the pixels that a document covers or crops.

use super::tally::{Loss, Tally};
use crate::finding::Channel;
use crate::picture::raster::{Raster, bounded, region};
use crate::read::office::cover::BLACK;
use crate::read::office::resolution;

/// An image with regions painted black, given as fractions of its size. `None` if they show nothing, or if the image
/// cannot be edited; the scan of the copy then reports it.
pub(crate) fn erase(image: &[u8], regions: &[[f64; 4]], tally: &mut Tally) -> Option<Vec<u8>> {
    let mut raster = Raster::open(image)?;
    let areas = bounded(regions.iter().map(|edges| (region(*edges), BLACK)).collect());
    if !areas.iter().any(|(area, _)| raster.has_detail(area)) {
        return None;
    }
    for (area, colour) in &areas {
        raster.paint(area, *colour);
    }
    let copy = resolution::restore(image, raster.encode()?);
    tally.add(Channel::HiddenPixels, 1);
    tally.lose(Loss::Pixels, 1);
    Some(copy)
}
