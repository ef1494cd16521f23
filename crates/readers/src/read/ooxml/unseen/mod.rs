//! What a slide or a Word story holds but does not show: text in the colour of its background, and text and pixels under
//! shapes. The reader reports it, and the fixer removes it.

mod anchor;
mod cover;
mod drawing;
pub mod flow;
mod slide;
mod story;
mod text_body;
mod vml;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

pub use self::slide::{Deck, is_shape};
pub use self::story::Stories;
use crate::block::{Block, Place};
use crate::kind::Kind;
use crate::notice::Notice;
use crate::read::pdf::geometry::Area;
use crate::read::pdf::state::{Colour, distance, is_dark};
use crate::report::Reason;
use crate::scan::{Scan, Site};

/// What a redaction writes in place of text.
pub const MARK: char = '█';

/// Whether a text is more than redaction marks.
pub fn has_words(text: &str) -> bool {
    text.contains(|letter: char| letter != MARK && !letter.is_whitespace())
}

/// Whether text of one colour cannot be read on another. Dark colours are harder to tell apart.
fn is_unreadable(ink: Colour, ground: Colour) -> bool {
    distance(ink, ground) < if is_dark(ground) { 0.13 } else { 0.025 }
}

/// Why text is not seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    /// It has the colour of the page. That need not be a redaction, so a copy keeps it.
    Paper,
    /// It has the colour of its highlight, shading or fill.
    Blot,
    /// A shape covers all of its box.
    Shape,
    /// An image covers all of its box.
    Image,
    /// A shape covers the place where it is estimated to be.
    Estimate,
}

impl Cause {
    const fn notice(self) -> Notice {
        match self {
            Self::Paper | Self::Blot => Notice::WhiteText,
            Self::Shape | Self::Estimate => Notice::CoveredText,
            Self::Image => Notice::TextUnderImage,
        }
    }
}

/// Everything is by the number of an element in its part.
#[derive(Default)]
pub struct Unseen {
    /// Bytes of text elements.
    spans: BTreeMap<usize, Vec<(Range<usize>, Cause)>>,
    /// Covered areas of pictures, as fractions of the stored image, with the colours that cover them.
    pub pixels: BTreeMap<usize, Vec<(Area, Colour)>>,
    /// Shapes that are outside the slide or marked as hidden.
    pub(crate) off_slide: BTreeSet<usize>,
    /// Shapes over words that only a word processor's layout could identify.
    pub loose_shapes: u64,
    /// Whether there was too much to look at.
    pub is_cut: bool,
}

impl Unseen {
    fn cut() -> Self {
        Self { is_cut: true, ..Self::default() }
    }

    fn add(&mut self, text: usize, range: Range<usize>, cause: Cause) {
        self.spans.entry(text).or_default().push((range, cause));
    }

    /// The text elements that have something unseen.
    pub fn texts(&self) -> impl Iterator<Item = usize> {
        self.spans.keys().copied()
    }

    /// The text of an element in stretches that are seen, or unseen for one cause.
    pub fn split<'t>(&self, at: usize, text: &'t str) -> Vec<(&'t str, Option<Cause>)> {
        let Some(spans) = self.spans.get(&at) else { return vec![(text, None)] };
        let mut causes: Vec<Option<Cause>> = vec![None; text.len()];
        for (range, cause) in spans {
            // The first cause that calls for a redaction counts.
            for known in causes.iter_mut().take(range.end).skip(range.start) {
                *known = known.filter(|it| *it != Cause::Paper).or(Some(*cause));
            }
        }
        let mut start = 0;
        let stretch = |bytes: &[Option<Cause>]| {
            start += bytes.len();
            (text.get(start - bytes.len()..start).unwrap_or_default(), bytes[0])
        };
        causes.chunk_by(|one, other| one == other).map(stretch).collect()
    }

    /// Reports the covered pictures and the loose shapes of a part, and whether it was too much to look at.
    pub(super) fn report(
        &self,
        scan: &mut Scan<'_>,
        site: &Site,
        part: &str,
        slide: u32,
        is_whole: bool,
    ) {
        let count = self.pixels.len() as u64 + self.loose_shapes;
        if count > 0 {
            let place = Place { slide, ..Place::of(Notice::CoveredText.channel()) };
            let location = Block::new(part).locate(&site.path, place);
            scan.notice(Notice::CoveredText, location, "", count);
        }
        // A broken part is reported as such.
        if self.is_cut && is_whole {
            scan.refuse(site, Some(part), Kind::Xml, Reason::TooLarge);
        }
    }

    /// The stretches of an element's text with what is to be reported.
    pub(super) fn notices<'t>(&self, at: usize, text: &'t str) -> Vec<(&'t str, Option<Notice>)> {
        self.split(at, text)
            .into_iter()
            .map(|(text, cause)| (text, cause.map(Cause::notice)))
            .collect()
    }
}
