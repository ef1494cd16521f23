//! The fonts that stand-ins are drawn in, and their names in the resources of a content stream.

use std::collections::BTreeMap;

use encoding_rs::WINDOWS_1252;
use lopdf::{Dictionary, Document, Object, ObjectId, Stream, dictionary};

use crate::read::pdf::metrics;

/// The only code of the bar font.
pub(super) const BAR_CODE: u8 = b'X';

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Face {
    /// One of the standard 14 fonts, in `WinAnsiEncoding`.
    Standard(&'static str),
    /// A Type 3 font whose one glyph is a square. A path cannot be drawn inside a text object, but a glyph can.
    Bar,
}

impl Face {
    /// The width of a code, in thousandths of the size.
    pub(super) fn width(self, code: u8) -> f64 {
        match self {
            Self::Standard(name) => {
                let code = [code];
                let (text, _) = WINDOWS_1252.decode_without_bom_handling(&code);
                metrics::width(name, text.chars().next().unwrap_or(' '))
            }
            Self::Bar => 1000.0,
        }
    }

    /// Widths are stated, so that the text after a stand-in is in the same place in every viewer.
    fn add_to(self, doc: &mut Document) -> ObjectId {
        let (codes, mut font) = match self {
            Self::Standard(name) => (
                b' '..=u8::MAX,
                dictionary! { "Subtype" => "Type1", "BaseFont" => name, "Encoding" => "WinAnsiEncoding" },
            ),
            Self::Bar => (BAR_CODE..=BAR_CODE, bar(doc)),
        };
        font.set("Type", "Font");
        font.set("FirstChar", *codes.start());
        font.set("LastChar", *codes.end());
        font.set(
            "Widths",
            codes.map(|code| Object::Integer(self.width(code) as i64)).collect::<Vec<_>>(),
        );
        doc.add_object(font)
    }
}

fn bar(doc: &mut Document) -> Dictionary {
    let square = b"1000 0 0 -200 1000 800 d1 0 -200 1000 1000 re f".to_vec();
    let square = doc.add_object(Stream::new(Dictionary::new(), square));
    let differences = vec![Object::from(BAR_CODE), Object::from("uni2588")];
    dictionary! {
        "Subtype" => "Type3",
        "FontBBox" => Vec::from([0, -200, 1000, 800].map(Object::Integer)),
        "FontMatrix" => Vec::from([0.001, 0.0, 0.0, 0.001, 0.0, 0.0].map(Object::Real)),
        "CharProcs" => dictionary! { "uni2588" => square },
        "Encoding" => dictionary! { "Type" => "Encoding", "Differences" => differences },
    }
}

/// The font resources of one content stream while it is rewritten.
pub(super) struct Fonts<'d> {
    pub(super) doc: &'d mut Document,
    /// The faces that the document has so far.
    pub(super) faces: &'d mut BTreeMap<Face, ObjectId>,
    pub(super) names: Dictionary,
}

impl Fonts<'_> {
    pub(super) fn name_of_face(&mut self, face: Face) -> String {
        let id = *self.faces.entry(face).or_insert_with(|| face.add_to(self.doc));
        self.name_of(&Object::Reference(id))
    }

    /// A name for a font that needs no escaping. The font is added if it has none.
    pub(super) fn name_of(&mut self, font: &Object) -> String {
        let is_plain =
            |name: &[u8]| name.iter().all(|it| it.is_ascii_alphanumeric() || *it == b'_');
        if let Some((name, _)) = self.names.iter().find(|(name, it)| *it == font && is_plain(name))
        {
            return String::from_utf8_lossy(name).into_owned();
        }
        let mut name = format!("F{}", self.names.len());
        while self.names.has(name.as_bytes()) {
            name.push('_');
        }
        self.names.set(name.as_str(), font.clone());
        name
    }
}
