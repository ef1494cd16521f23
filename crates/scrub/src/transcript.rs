//! All the text that a scan reads in a file, for callers that index it.

use std::ops::Range;

use sha2::{Digest as _, Sha256};

use crate::block::Block;
use crate::finding::Channel;
use crate::gather::{Gathering, is_read};
use crate::scan::{Scan, Scanner, Sink as _, Site};

/// The text of a file and of the files in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub struct Transcript {
    /// What was written to be read, hidden or not, in its order.
    pub body: String,
    /// Properties, authors, links, and the names of the files in it.
    pub rest: String,
    /// Whether a part could not be read, or there was no room for it.
    pub is_partial: bool,
    /// The first [`Enclosure::MAX`] files in it.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub enclosures: Vec<Enclosure>,
}

/// A file in another, such as an e-mail's attachment.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Enclosure {
    pub name: String,
    pub sha256: [u8; 32],
    /// Where its text is in the transcript's body.
    pub body: Range<usize>,
}

impl Enclosure {
    pub const MAX: usize = 32;
}

impl Transcript {
    /// Adds to the body, as far as there is room.
    pub(crate) fn write(&mut self, text: &str, bytes_max: usize) {
        self.is_partial |= !push(&mut self.body, text, bytes_max);
    }

    /// Adds a line to the rest, as far as there is room.
    pub(crate) fn note(&mut self, text: &str, bytes_max: usize) {
        self.is_partial |=
            !(push(&mut self.rest, text, bytes_max) && push(&mut self.rest, "\n", bytes_max));
    }

    pub(crate) fn add(&mut self, block: &Block, bytes_max: usize) {
        for (place, text) in block.each() {
            let is_setting = block.sheet().is_some() && place.field > 0;
            let part = match place.channel {
                Channel::OtherPart | Channel::RevisionId => continue,
                Channel::PictureText => &mut self.body,
                channel if is_read(channel) && !is_setting => &mut self.body,
                _ => &mut self.rest,
            };
            self.is_partial |= !(push(part, text, bytes_max) && push(part, "\n", bytes_max));
        }
    }

    /// Lists a file whose text begins at `start`, unless it is only a picture or another part of a document.
    pub(crate) fn enclose(&mut self, name: &str, bytes: &[u8], start: usize) {
        let body = start..self.body.len();
        let is_part = !attestry_task::paths::file_name(name).contains('.')
            || body.is_empty() && name.contains('/');
        if !is_part && !bytes.is_empty() && self.enclosures.len() < Enclosure::MAX {
            self.enclosures.push(Enclosure {
                name: name.to_owned(),
                sha256: Sha256::digest(bytes).into(),
                body,
            });
        }
    }

    pub(crate) fn append(&mut self, more: &Self, bytes_max: usize) {
        let start = self.body.len();
        self.write(&more.body, bytes_max);
        for enclosure in more.enclosures.iter().take(Enclosure::MAX - self.enclosures.len()) {
            let moved = |at: usize| (start + at).min(self.body.len());
            let body = moved(enclosure.body.start)..moved(enclosure.body.end);
            self.enclosures.push(Enclosure { body, ..enclosure.clone() });
        }
        self.is_partial |= !push(&mut self.rest, &more.rest, bytes_max) || more.is_partial;
    }
}

/// Returns whether all of the text had room.
fn push(to: &mut String, text: &str, bytes_max: usize) -> bool {
    let end = text.floor_char_boundary(bytes_max.saturating_sub(to.len()));
    to.push_str(&text[..end]);
    end == text.len()
}

impl Scanner {
    /// The text of a file, with at most `bytes_max` in each part.
    #[must_use]
    pub fn transcribe(&self, name: &str, bytes: &[u8], bytes_max: usize) -> Transcript {
        let mut scan = Scan::new(self);
        scan.shown = Some(Gathering::of_transcript(bytes_max));
        scan.file(&Site::outermost(name), bytes);
        scan.take_transcript()
    }

    /// The same with a body that is what a recipient reads: the name of each file and sheet in brackets, and a row of cells,
    /// as they are displayed, on one line.
    #[doc(hidden)]
    #[must_use]
    pub fn received_text(&self, name: &str, bytes: &[u8], bytes_max: usize) -> Transcript {
        let (mut scan, mut gathering) = (Scan::new(self), Gathering::of_transcript(bytes_max));
        gathering.is_received = true;
        scan.shown = Some(gathering);
        scan.file(&Site::outermost(name), bytes);
        let mut received = scan.take_transcript();
        received.add_other_text(bytes_max);
        received
    }
}

impl Scan<'_> {
    pub(crate) fn take_transcript(&mut self) -> Transcript {
        let mut transcript =
            self.shown.take().and_then(Gathering::into_transcript).unwrap_or_default();
        transcript.is_partial |= self.has_unread();
        transcript
    }

    pub(crate) fn is_transcribing(&self) -> bool {
        self.shown.as_ref().is_some_and(Gathering::is_transcript)
    }
}
