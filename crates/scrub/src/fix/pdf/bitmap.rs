//! Paints over parts of an image and keeps its colour space, so that the rest looks as before.

use lopdf::{Dictionary, Document, Object, Stream};

use super::set_content;
use crate::picture::jpeg;
use crate::picture::raster::{Raster, pixels_in};
use crate::read::pdf::document::unpack;
use crate::read::pdf::geometry::Area;
use crate::read::pdf::pictures::{file_of, is_inverse, raster_of, samples};
use crate::read::pdf::state::{Colour, distance};

pub(super) struct Bitmap {
    /// The pixels as OCR sees them.
    pub(super) view: Raster,
    dict: Dictionary,
    stored: Stored,
    is_inverse: bool,
}

enum Stored {
    /// The view holds the samples.
    Jpeg,
    /// The decoder has converted the samples to RGB, taking them to be inverted.
    CmykJpeg,
    /// Rows of so many bits a pixel, each padded to whole bytes.
    Rows { data: Vec<u8>, bits: usize },
}

impl Bitmap {
    /// `None` for JPEG 2000, JBIG2 and broken images.
    pub(super) fn open(doc: &Document, stream: &Stream, most: u64) -> Option<Self> {
        let view = raster_of(doc, stream, most)?;
        let stored = match stream.filters().unwrap_or_default().last().copied() {
            Some(b"DCTDecode" | b"DCT") => {
                let file = file_of(doc, stream, most).ok()?;
                let segments = jpeg::parse(&file).segments;
                let frame = segments.iter().find(|segment| matches!(segment.marker, 0xc0..=0xc2));
                if frame?.data.get(5) == Some(&4) { Stored::CmykJpeg } else { Stored::Jpeg }
            }
            Some(b"CCITTFaxDecode" | b"CCF") => {
                let grey = view.image.to_luma8();
                let byte = |pixels: &[u8]| {
                    (0..8).zip(pixels).fold(0_u8, |byte, (at, pixel)| byte | ((pixel & 0x80) >> at))
                };
                let rows = grey.as_raw().chunks(grey.width().max(1) as usize);
                Stored::Rows {
                    data: rows.flat_map(|row| row.chunks(8).map(byte)).collect(),
                    bits: 1,
                }
            }
            _ => Stored::Rows {
                bits: samples(doc, stream, most).ok()?.stored_bits,
                data: unpack(stream, most).content,
            },
        };
        Some(Self {
            view,
            dict: stream.dict.clone(),
            stored,
            is_inverse: is_inverse(doc, &stream.dict),
        })
    }

    /// Whether the colours outside of painted areas stay as they are.
    pub(super) fn keeps_colours(&self) -> bool {
        self.is_inverse || !matches!(self.stored, Stored::CmykJpeg)
    }

    pub(super) fn paint(&mut self, doc: &Document, area: &Area, colour: Colour) {
        let is_negative = self.is_inverse && matches!(self.stored, Stored::Jpeg);
        self.view.paint(area, if is_negative { colour.map(|it| 1.0 - it) } else { colour });
        let Stored::Rows { data, bits } = &mut self.stored else { return };
        let (bits, size) = (*bits, self.view.size());
        let value = nearest(doc, &self.dict, bits, colour);
        let stride = (size.0 as usize * bits).div_ceil(8);
        for (x, y) in pixels_in(area, size) {
            let start = y as usize * stride * 8 + x as usize * bits;
            for bit in 0..bits {
                let Some(byte) = data.get_mut((start + bit) / 8) else { break };
                let mask = 0x80_u8 >> ((start + bit) % 8);
                let is_set = value[bit / 8] & (0x80_u8 >> (bit % 8)) != 0;
                *byte = if is_set { *byte | mask } else { *byte & !mask };
            }
        }
    }

    pub(super) fn into_stream(self) -> Option<Stream> {
        let mut stream = Stream::new(self.dict, Vec::new());
        let (width, height) = self.view.size();
        stream.dict.set("Width", width);
        stream.dict.set("Height", height);
        // Other versions of the image would still show what was painted over.
        stream.dict.remove(b"Alternates");
        if let Stored::Rows { data, .. } = self.stored {
            set_content(&mut stream, data);
            return Some(stream);
        }
        if matches!(self.stored, Stored::CmykJpeg) {
            stream.dict.set("ColorSpace", "DeviceRGB");
            stream.dict.remove(b"Decode");
        }
        stream.set_plain_content(self.view.encode()?);
        stream.dict.set("Filter", "DCTDecode");
        Some(stream)
    }
}

/// The stored pixel, starting at the highest bit, that looks most like a colour.
fn nearest(doc: &Document, dict: &Dictionary, bits: usize, colour: Colour) -> Vec<u8> {
    let length = bits.div_ceil(8);
    let candidates: Vec<Vec<u8>> = if bits <= 8 {
        (0..1_u16 << bits).map(|value| vec![(value << (8 - bits)) as u8]).collect()
    } else {
        let [red, green, blue] = colour.map(|part| (part * 255.0).round() as u8);
        let patterns =
            [[red, green, blue, 255], [!red, !green, !blue, 0], [0, 0, 0, 255], [0; 4], [255; 4]];
        patterns.iter().map(|it| it.iter().copied().cycle().take(length).collect()).collect()
    };
    // An image with one candidate in each row shows what they look like.
    let mut probe = Stream::new(dict.clone(), Vec::new());
    probe.set_plain_content(candidates.concat());
    probe.dict.set("Width", 1);
    probe.dict.set("Height", Object::Integer(candidates.len() as i64));
    let best = samples(doc, &probe, 1 << 20).ok().and_then(|shown| {
        let off = |pixel: &[u8]| {
            distance([0, 1, 2].map(|at| f32::from(pixel[at % pixel.len()]) / 255.0), colour)
        };
        let distances = shown.bytes.chunks(shown.parts).map(off).enumerate();
        distances.min_by(|one, other| one.1.total_cmp(&other.1)).map(|(at, _)| at)
    });
    best.and_then(|at| candidates.get(at).cloned()).unwrap_or_else(|| vec![0; length])
}
