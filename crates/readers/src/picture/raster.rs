//! A decoded image that can be inspected, painted over, cropped and encoded again.
//!
//! Areas are fractions of the stored image's width and height, with y downwards.

use std::io::Cursor;

use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::PngEncoder;
use image::codecs::webp::WebPEncoder;
use image::metadata::Orientation;
use image::{
    DynamicImage, GenericImage as _, GenericImageView as _, ImageDecoder as _, ImageEncoder,
    ImageFormat, ImageReader, Pixel as _, Rgba,
};

use super::pixels;
use crate::kind::Kind;
use crate::read::pdf::geometry::{Area, Matrix, Rect};
use crate::read::pdf::state::Colour;

/// High enough that encoding again is not noticeable.
const JPEG_QUALITY: u8 = 92;

/// Range of brightness, of 255, beyond what compression adds to a plain area.
const DETAIL_MIN: u8 = 48;

/// How many times over a list of areas may cover an image before it is treated as covering all of it.
const OVERDRAW_MAX: f64 = 16.0;

pub struct Raster {
    pub image: DynamicImage,
    /// Whether the file has further frames, which [`Self::encode`] leaves out.
    pub is_animated: bool,
    format: ImageFormat,
    orientation: Orientation,
    profile: Option<Vec<u8>>,
}

/// The area between left, top, right and bottom.
pub fn region(edges: [f64; 4]) -> Area {
    Area::Box(Rect::between(edges))
}

/// Whether visiting the pixels of all these areas takes reasonable time.
pub fn is_bounded(areas: &[(Area, Colour)]) -> bool {
    let work =
        |area: &Area| area.bounds().meet(&Rect::UNIT).area() * area.weight().div_ceil(64) as f64;
    areas.iter().map(|(area, _)| work(area)).sum::<f64>() <= OVERDRAW_MAX
}

/// The same areas, or the whole image if visiting them would take too long.
pub fn bounded(areas: Vec<(Area, Colour)>) -> Vec<(Area, Colour)> {
    if is_bounded(&areas) { areas } else { vec![(Area::Box(Rect::UNIT), [0.0; 3])] }
}

/// The pixels whose centres lie in an area.
pub fn pixels_in(area: &Area, (width, height): (u32, u32)) -> impl Iterator<Item = (u32, u32)> {
    let bounds = area.bounds();
    // Casts of floats saturate.
    let span = |from: f64, to: f64, all: u32| {
        (from * f64::from(all)) as u32..((to * f64::from(all)).ceil() as u32).min(all)
    };
    let columns = span(bounds.left, bounds.right, width);
    let rows = span(bounds.bottom, bounds.top, height);
    let centre = |at: u32, all: u32| (f64::from(at) + 0.5) / f64::from(all);
    rows.flat_map(move |y| columns.clone().map(move |x| (x, y)))
        .filter(move |(x, y)| area.holds((centre(*x, width), centre(*y, height))))
}

impl Raster {
    /// Decodes a PNG, JPEG, GIF, TIFF, WebP or BMP file.
    pub fn open(bytes: &[u8]) -> Option<Self> {
        let kind = Kind::of(bytes);
        let format = pixels::format_of(kind)?;
        let (image, orientation) = pixels::decode(kind, bytes).ok()?;
        let mut decoder =
            ImageReader::with_format(Cursor::new(bytes), format).into_decoder().ok()?;
        // CMYK is decoded to RGB, which its profile does not describe.
        let profile = decoder
            .icc_profile()
            .ok()
            .flatten()
            .filter(|it| it.get(16..20) != Some(b"CMYK".as_slice()));
        let is_animated = pixels::frame_count(kind, bytes) > 1;
        Some(Self { image, is_animated, format, orientation, profile })
    }

    pub fn size(&self) -> (u32, u32) {
        self.image.dimensions()
    }

    pub fn media_type(&self) -> &'static str {
        self.format.to_mime_type()
    }

    /// The image as its Exif orientation shows it.
    pub fn upright(&self) -> DynamicImage {
        let mut image = self.image.clone();
        image.apply_orientation(self.orientation);
        image
    }

    /// From the image as its Exif orientation shows it to the stored one; `None` if they are the same.
    pub fn shown_to_stored(&self) -> Option<Matrix> {
        Some(Matrix(match self.orientation {
            Orientation::NoTransforms => return None,
            Orientation::Rotate90 => [0.0, -1.0, 1.0, 0.0, 0.0, 1.0],
            Orientation::Rotate180 => [-1.0, 0.0, 0.0, -1.0, 1.0, 1.0],
            Orientation::Rotate270 => [0.0, 1.0, -1.0, 0.0, 1.0, 0.0],
            Orientation::FlipHorizontal => [-1.0, 0.0, 0.0, 1.0, 1.0, 0.0],
            Orientation::FlipVertical => [1.0, 0.0, 0.0, -1.0, 0.0, 1.0],
            Orientation::Rotate90FlipH => [0.0, 1.0, 1.0, 0.0, 0.0, 0.0],
            Orientation::Rotate270FlipH => [0.0, -1.0, -1.0, 0.0, 1.0, 1.0],
        }))
    }

    pub fn is_opaque(&self) -> bool {
        !self.image.has_alpha() || self.image.pixels().all(|(_, _, pixel)| pixel[3] >= 250)
    }

    /// Whether an area shows more than one plain colour.
    pub fn has_detail(&self, area: &Area) -> bool {
        let (mut low, mut high) = ([u8::MAX; 2], [0_u8; 2]);
        pixels_in(area, self.size()).any(|(x, y)| {
            let values = self.image.get_pixel(x, y).to_luma_alpha().0;
            (0..2).any(|at| {
                (low[at], high[at]) = (low[at].min(values[at]), high[at].max(values[at]));
                high[at] - low[at] > DETAIL_MIN
            })
        })
    }

    /// Overwrites an area with an opaque colour.
    pub fn paint(&mut self, area: &Area, colour: Colour) {
        let [red, green, blue] = colour.map(|part| (part * 255.0).round() as u8);
        for (x, y) in pixels_in(area, self.size()) {
            self.image.put_pixel(x, y, Rgba([red, green, blue, u8::MAX]));
        }
    }

    /// Keeps only the part between left, top, right and bottom; at least one pixel.
    pub fn crop(&mut self, [left, top, right, bottom]: [f64; 4]) {
        let span = |from: f64, to: f64, all: u32| {
            let at = |share: f64| ((share * f64::from(all)).round() as u32).min(all);
            let start = at(from).min(all.saturating_sub(1));
            (start, at(to).saturating_sub(start).max(1))
        };
        let (width, height) = self.size();
        let ((x, width), (y, height)) = (span(left, right, width), span(top, bottom, height));
        self.image = self.image.crop_imm(x, y, width, height);
    }

    /// A file of the original format, without metadata but for the colour profile and the orientation.
    pub fn encode(&self) -> Option<Vec<u8>> {
        let mut file = Vec::new();
        match self.format {
            ImageFormat::Jpeg => self.write(JpegEncoder::new_with_quality(&mut file, JPEG_QUALITY)),
            ImageFormat::Png => self.write(PngEncoder::new(&mut file)),
            ImageFormat::WebP => self.write(WebPEncoder::new_lossless(&mut file)),
            format => {
                let mut image = self.upright();
                if image.has_alpha() || format == ImageFormat::Gif {
                    image = image.into_rgba8().into();
                }
                image.write_to(Cursor::new(&mut file), format).ok()
            }
        }?;
        Some(file)
    }

    fn write(&self, mut encoder: impl ImageEncoder) -> Option<()> {
        if let Some(profile) = &self.profile {
            encoder.set_icc_profile(profile.clone()).ok()?;
        }
        if self.orientation != Orientation::NoTransforms {
            encoder.set_exif_metadata(exif_of(self.orientation.to_exif().into())).ok()?;
        }
        self.image.write_with_encoder(encoder).ok()
    }
}

/// An Exif block that holds only an orientation.
pub fn exif_of(orientation: u16) -> Vec<u8> {
    let head = b"MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01".as_slice();
    [head, orientation.to_be_bytes().as_slice(), &[0; 6]].concat()
}

#[cfg(test)]
mod tests {
    use image::{Rgb, RgbImage};

    use super::*;

    fn stripes(format: ImageFormat, orientation: Orientation) -> Raster {
        let image = RgbImage::from_fn(40, 20, |x, _| Rgb([if x % 4 < 2 { 0 } else { 255 }; 3]));
        Raster { image: image.into(), is_animated: false, format, orientation, profile: None }
    }

    #[test]
    fn painted_areas_stay_plain_in_every_format() {
        use ImageFormat::{Bmp, Gif, Jpeg, Png, Tiff, WebP};
        let (left, right) = (region([0.0, 0.0, 0.45, 1.0]), region([0.5, 0.0, 1.0, 1.0]));
        for format in [Png, Jpeg, Gif, Tiff, WebP, Bmp] {
            let mut raster = stripes(format, Orientation::NoTransforms);
            raster.paint(&left, [0.0; 3]);
            let mut copy = Raster::open(&raster.encode().unwrap()).unwrap();
            assert_eq!(copy.format, format);
            assert!(!copy.has_detail(&left) && copy.has_detail(&right), "{format:?}");
            copy.crop([0.5, 0.25, 2.0, 1.0]);
            assert_eq!(copy.size(), (20, 15));
        }
    }

    #[test]
    fn orientation_is_kept_and_mapped() {
        let corner = region([0.0, 0.0, 0.5, 0.25]);
        for orientation in (2..=8).filter_map(Orientation::from_exif) {
            let file = stripes(ImageFormat::Png, orientation).encode().unwrap();
            let mut raster = Raster::open(&file).unwrap();
            raster.paint(&corner.transformed(&raster.shown_to_stored().unwrap()), [1.0, 0.0, 0.0]);
            assert_eq!(raster.upright().get_pixel(1, 1), Rgba([255, 0, 0, 255]), "{orientation:?}");
        }
    }
}
