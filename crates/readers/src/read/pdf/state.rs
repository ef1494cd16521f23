//! Graphics state: where, how and in what colour something is painted (ISO 32000-2 §8.4, §8.6).

use std::sync::Arc;

use lopdf::{Dictionary, Document, Object};

use super::document::{dictionary, get, name_of, number_of};
use super::font::Font;
use super::geometry::{Area, Matrix, Rect};

/// From this opacity on nothing shows through to the eye.
const OPAQUE: f64 = 0.97;

/// Share of its contrast at which text under an annotation counts as unreadable.
pub const UNREADABLE: f64 = 0.21;

/// A colour as red, green and blue from 0 to 1.
pub type Colour = [f32; 3];

/// A family of colours, as far as its colours can be told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Space {
    Grey,
    Rgb,
    Cmyk,
    /// Black ink, where 1 is most.
    BlackInk,
    /// Opaque, but of a colour that is not told.
    Unknown,
    /// A pattern, which may have holes.
    Pattern,
}

impl Space {
    /// The space of a name or array.
    pub fn of(doc: &Document, object: &Object, depth: u8) -> Self {
        let Some((name, parts)) = (match object {
            Object::Name(name) => Some((name.as_slice(), [].as_slice())),
            Object::Array(parts) => {
                parts.first().and_then(|n| n.as_name().ok()).map(|n| (n, parts.as_slice()))
            }
            _ => None,
        }) else {
            return Self::Unknown;
        };
        let part = |at: usize| parts.get(at).and_then(|p| doc.dereference(p).ok()).map(|(_, o)| o);
        match name {
            b"DeviceGray" | b"G" | b"CalGray" => Self::Grey,
            b"DeviceRGB" | b"RGB" | b"CalRGB" => Self::Rgb,
            b"DeviceCMYK" | b"CMYK" => Self::Cmyk,
            b"Pattern" => Self::Pattern,
            b"ICCBased" => {
                let profile = part(1).and_then(dictionary);
                match profile.and_then(|dict| number_of(doc, dict, b"N")) {
                    Some(1.0) => Self::Grey,
                    Some(3.0) => Self::Rgb,
                    Some(4.0) => Self::Cmyk,
                    _ => Self::Unknown,
                }
            }
            b"Separation" => match part(1) {
                Some(Object::Name(ink)) if matches!(ink.as_slice(), b"Black" | b"All") => {
                    Self::BlackInk
                }
                _ => Self::Unknown,
            },
            _ if depth > 0 => part(1).map_or(Self::Unknown, |base| Self::of(doc, base, depth - 1)),
            _ => Self::Unknown,
        }
    }

    /// The colour that components mean.
    pub fn colour(self, parts: &[f64]) -> Option<Colour> {
        let part = |at: usize| parts.get(at).copied().unwrap_or(0.0).clamp(0.0, 1.0) as f32;
        match (self, parts.len()) {
            (Self::Grey, 1) => Some([part(0); 3]),
            (Self::BlackInk, 1) => Some([1.0 - part(0); 3]),
            (Self::Rgb, 3) => Some([part(0), part(1), part(2)]),
            (Self::Cmyk, 4) => {
                let black = 1.0 - part(3);
                Some([0, 1, 2].map(|at| (1.0 - part(at)) * black))
            }
            _ => None,
        }
    }
}

/// What something is painted with.
#[derive(Clone, Copy, Debug)]
pub struct Paint {
    pub space: Space,
    pub colour: Option<Colour>,
    pub alpha: f64,
}

impl Paint {
    const BLACK: Self = Self { space: Space::Grey, colour: Some([0.0; 3]), alpha: 1.0 };
}

/// How a blend mode changes what is beneath (ISO 32000-2 §11.3.5).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Blend {
    Normal,
    /// Like `Multiply`: black hides, white changes nothing.
    Darken,
    /// Like `Screen`: white hides, black changes nothing.
    Lighten,
    /// What is beneath stays distinguishable.
    Other,
}

/// How paint is mixed with what is beneath.
#[derive(Clone, Copy, Debug)]
pub struct Mix {
    alpha: f64,
    blend: Blend,
}

impl Mix {
    pub(crate) const OPAQUE: Self = Self { alpha: 1.0, blend: Blend::Normal };

    /// The colour that results from painting over another.
    pub fn over(self, paint: Colour, beneath: Colour) -> Colour {
        let alpha = self.alpha.clamp(0.0, 1.0) as f32;
        [0, 1, 2].map(|at| {
            let (paint, beneath) = (paint[at], beneath[at]);
            let blended = match self.blend {
                Blend::Normal => paint,
                Blend::Darken => paint * beneath,
                Blend::Lighten => paint + beneath - paint * beneath,
                Blend::Other => beneath,
            };
            alpha * blended + (1.0 - alpha) * beneath
        })
    }

    /// What is left of the contrast of black on white under a paint, from 0 to 1.
    pub(crate) fn contrast(self, paint: Option<Colour>) -> f64 {
        match paint {
            Some(paint) => distance(self.over(paint, [0.0; 3]), self.over(paint, [1.0; 3])).into(),
            None if self.blend == Blend::Normal => 1.0 - self.alpha,
            None => 1.0,
        }
    }
}

/// The graphics state with its text state.
#[derive(Clone, Debug)]
pub struct State {
    pub(crate) ctm: Matrix,
    pub(crate) clip: Rect,
    /// The last clipping path that was no upright rectangle.
    pub(crate) clip_path: Option<Arc<Area>>,
    pub fill: Paint,
    pub(crate) stroke: Paint,
    pub(crate) line_width: f64,
    pub(crate) blend: Blend,
    /// Whether a soft mask lets what is beneath show through.
    pub(crate) is_masked: bool,
    /// The same two for all of the transparency group that is being painted.
    pub group: Mix,
    pub(crate) is_group_masked: bool,
    pub font: Option<Arc<Font>>,
    pub size: f64,
    pub char_space: f64,
    pub word_space: f64,
    /// Horizontal scaling, 1 as usual.
    pub stretch: f64,
    pub leading: f64,
    pub rise: f64,
    pub mode: u8,
}

impl State {
    pub const fn new(ctm: Matrix, clip: Rect) -> Self {
        Self {
            ctm,
            clip,
            clip_path: None,
            fill: Paint::BLACK,
            stroke: Paint::BLACK,
            line_width: 1.0,
            blend: Blend::Normal,
            is_masked: false,
            group: Mix::OPAQUE,
            is_group_masked: false,
            font: None,
            size: 0.0,
            char_space: 0.0,
            word_space: 0.0,
            stretch: 1.0,
            leading: 0.0,
            rise: 0.0,
            mode: 0,
        }
    }

    /// Whether a paint hides what is beneath.
    pub fn hides(&self, paint: &Paint) -> bool {
        self.mix(paint).contrast(paint.colour) <= 1.0 - OPAQUE + 1e-6
            && !self.is_masked
            && !self.is_group_masked
            && paint.space != Space::Pattern
    }

    /// How a paint is mixed, by its own state and that of its group.
    pub(crate) fn mix(&self, paint: &Paint) -> Mix {
        let blend = if self.group.blend == Blend::Normal { self.blend } else { self.group.blend };
        Mix { alpha: paint.alpha.min(self.group.alpha), blend }
    }

    /// Takes over an extended state (ISO 32000-2 §8.4.5); fonts are left to the caller.
    pub fn extend(&mut self, doc: &Document, dict: &Dictionary) {
        if let Some(alpha) = number_of(doc, dict, b"ca") {
            self.fill.alpha = alpha;
        }
        if let Some(alpha) = number_of(doc, dict, b"CA") {
            self.stroke.alpha = alpha;
        }
        if let Some(width) = number_of(doc, dict, b"LW") {
            self.line_width = width;
        }
        let mode = match get(doc, dict, b"BM") {
            Some(Object::Array(modes)) => modes.first().and_then(|mode| mode.as_name().ok()),
            Some(Object::Name(mode)) => Some(mode.as_slice()),
            _ => None,
        };
        if let Some(mode) = mode {
            self.blend = match mode {
                b"Normal" | b"Compatible" => Blend::Normal,
                b"Multiply" | b"Darken" | b"ColorBurn" => Blend::Darken,
                b"Screen" | b"Lighten" | b"ColorDodge" => Blend::Lighten,
                _ => Blend::Other,
            };
        }
        if let Some(mask) = get(doc, dict, b"SMask") {
            self.is_masked = mask.as_dict().is_ok();
        }
    }
}

/// How far two colours are from each other: 0 for the same, 1 for black and white.
pub fn distance(one: Colour, other: Colour) -> f32 {
    let weights = [0.299, 0.587, 0.114];
    (0..3).map(|at| weights[at] * (one[at] - other[at]).powi(2)).sum::<f32>().sqrt()
}

/// Whether a colour is black or nearly so.
pub(crate) fn is_dark(colour: Colour) -> bool {
    distance(colour, [0.0; 3]) < 0.2
}

/// Whether optional content is on as the document is first shown (ISO 32000-2 §8.11).
pub(crate) fn is_layer_on(doc: &Document, layer: &Object, off: &super::layers::Layers) -> bool {
    if let Object::Reference(id) = layer
        && off.is_off(*id)
    {
        return false;
    }
    let Some(dict) = doc.dereference(layer).ok().and_then(|(_, object)| dictionary(object)) else {
        return true;
    };
    if name_of(doc, dict, b"Type") != Some(b"OCMD") {
        return true;
    }
    let members: Vec<&Object> = match dict.get(b"OCGs") {
        Ok(Object::Array(members)) => members.iter().collect(),
        Ok(one) => match doc.dereference(one) {
            Ok((_, Object::Array(members))) => members.iter().collect(),
            _ => vec![one],
        },
        Err(_) => return true,
    };
    let is_on = |member: &&Object| member.as_reference().is_ok_and(|id| !off.is_off(id));
    if members.is_empty() {
        return true;
    }
    match name_of(doc, dict, b"P").unwrap_or(b"AnyOn") {
        b"AllOn" => members.iter().all(is_on),
        b"AnyOff" => !members.iter().all(is_on),
        b"AllOff" => !members.iter().any(is_on),
        _ => members.iter().any(is_on),
    }
}
