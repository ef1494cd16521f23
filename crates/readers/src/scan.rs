//! What a reader reports to. `attestry-scrub` implements it, and searches the text.

use std::io::{Read, Seek};

use crate::block::{Block, Place};
use crate::finding::{Channel, Finding, Location};
use crate::kind::Kind;
use crate::limits::{Budget, Limits};
use crate::notice::Notice;
use crate::ocr::Ocr;
use crate::read::ooxml::package::Parts;
use crate::read::pdf::document::Pdf;
use crate::read::pdf::page::{Looked, Run};
use crate::read::runs::Runs;
use crate::report::{Encoding, Reason};
use crate::search::{Hit, Search, What};

/// Bytes that can be read from any place.
pub trait Source: Read + Seek {}

impl<T: Read + Seek> Source for T {}

/// Where the file under the reader stands among the containers.
#[derive(Clone, Debug)]
pub struct Site {
    pub path: Vec<String>,
    pub depth: u32,
}

impl Site {
    pub fn outermost(name: &str) -> Self {
        Self { path: vec![name.to_owned()], depth: 1 }
    }

    pub fn inner(&self, name: &str) -> Self {
        let path = self.path.iter().cloned().chain([name.to_owned()]).collect();
        Self { path, depth: self.depth + 1 }
    }

    pub fn name(&self) -> &str {
        self.path.last().map_or("", String::as_str)
    }
}

/// One scan of a file and of everything in it.
pub type Scan<'s> = dyn Sink<'s> + 's;

/// Takes what a view needs besides text.
pub trait Viewer {
    fn add_html(&mut self, site: &Site, source: &str);

    fn add_links(&mut self, site: &Site, package: &dyn Parts, names: &[String]);

    /// Adds the words of a page, and after them the text that it hides.
    fn add_page(&mut self, site: &Site, pdf: &Pdf, number: u32, looked: &Looked, runs: &[Run]);
}

/// Has the first look at an entry that is in memory, and returns it unless it keeps it.
pub type Take<'a> = Box<dyn FnOnce(Vec<u8>) -> Option<Vec<u8>> + 'a>;

pub trait Sink<'s> {
    fn scanner(&self) -> &'s dyn Search;

    fn limits(&self) -> Limits;

    fn budget(&mut self) -> &mut Budget;

    /// Names the commit whose files are being read.
    fn set_commit(&mut self, commit: Option<String>);

    /// Set while a view is made, in place of a search.
    fn viewer(&mut self) -> Option<&mut dyn Viewer>;

    /// Searches a file that has nothing but its text.
    fn text(&mut self, site: &Site, kind: Kind, bytes: &[u8]);

    /// The same, piece by piece.
    fn text_from(&mut self, site: &Site, kind: Kind, source: &mut dyn Read);

    /// Reads an entry of a container, which takes `packed` bytes in it, as a file of its own. Returns how long the entry
    /// is, as far as it could be read.
    ///
    /// # Errors
    /// If there are too many entries; the container is left then.
    fn entry(
        &mut self,
        site: &Site,
        source: &mut dyn Read,
        packed: u64,
        take: Take<'_>,
    ) -> Result<u64, Reason>;

    /// Does `work` for each number below `count` on all threads, each with a scan of its own, and `meanwhile` something on
    /// this one. Then takes in their results in order. The work must not use the budget, because its order is not known.
    fn fork(
        &mut self,
        count: usize,
        work: &(dyn Fn(&mut Scan<'s>, usize) + Sync),
        meanwhile: Box<dyn FnOnce(&mut Scan<'s>) + '_>,
    );

    /// Reads one file, whatever it is.
    fn file(&mut self, site: &Site, bytes: &[u8]);

    /// Says that a file of a length was read, and whether its name promises something else.
    fn was_read_to(&mut self, site: &Site, kind: Kind, bytes: u64, encoding: Option<Encoding>);

    /// The engine that reads text in pictures.
    fn ocr(&self) -> Option<&'s dyn Ocr>;

    /// Says that a file, or a part of it, was not read.
    fn refuse(&mut self, site: &Site, part: Option<&str>, kind: Kind, reason: Reason);

    fn not_read(&mut self, site: &Site, part: Option<&str>, kind: Kind, reason: Reason);

    /// The names of files tell things too.
    fn file_name(&mut self, site: &Site);

    /// Notes something that a reader found by structure.
    fn notice(&mut self, notice: Notice, location: Location, shown: &str, count: u64);

    /// How often something was noted so far.
    fn noted(&self, notice: Notice) -> usize;

    fn is_planning(&self) -> bool;

    fn needs_displayed_numbers(&self) -> bool;

    /// Searches the text of a part.
    fn block(&mut self, site: &Site, block: &Block);

    /// Notes what was found in the text of a part.
    fn block_hits(&mut self, site: &Site, block: &Block, hits: &[Hit]);

    /// Searches runs of characters in a file that is no text.
    fn runs(&mut self, site: &Site, runs: &Runs, channel: Channel);

    /// Searches a text that is a whole file.
    fn plain(&mut self, site: &Site, text: &str, encoding: Encoding, channel: Channel);

    /// Notes what a search found.
    fn hit(&mut self, what: What, location: Location, value: &str);

    /// How much was found so far, to tell it from what is found later.
    fn mark(&self) -> usize;

    /// What was found since a mark.
    fn since(&self, mark: usize) -> &[Finding];

    /// The id of what a search found.
    fn rule_of(&self, what: What) -> &'s str;

    /// Findings that the report still has room for.
    fn room(&self) -> usize;

    /// Adds text that is in no block to the transcript, if one is made.
    fn transcribe(&mut self, text: &str);

    /// Adds what a page has besides its text to the transcript, if one is made.
    fn transcribe_markup(&mut self, html: &str);

    /// How many bytes the transcript's body has so far.
    fn transcribed(&mut self) -> usize {
        0
    }

    /// Notes a file in another, whose text has been transcribed from `start` on.
    fn enclosed(&mut self, _site: &Site, _bytes: &[u8], _start: usize) {}

    fn is_viewing(&self) -> bool;

    /// Notes a link: where it points to is searched, and not followed.
    fn link(&mut self, site: &Site, target: &str) {
        let mut block = Block::whole();
        block.field(Place::of(Channel::Metadata), "link", target);
        self.block(site, &block);
        self.refuse(site, None, Kind::Empty, Reason::Link);
    }

    fn was_read(&mut self, site: &Site, kind: Kind, bytes: &[u8], encoding: Option<Encoding>) {
        self.was_read_to(site, kind, bytes.len() as u64, encoding);
    }

    /// The location of a file as a whole.
    fn at(&self, site: &Site, notice: Notice) -> Location {
        Location { path: site.path.clone(), channel: notice.channel(), ..Location::default() }
    }

    /// Notes something about a part as a whole.
    fn notice_part(&mut self, site: &Site, part: &str, notice: Notice, shown: &str, count: u64) {
        let mut location = self.at(site, notice);
        location.part = Some(part.to_owned());
        self.notice(notice, location, shown, count);
    }

    /// Notes something about a place of a part.
    fn notice_in(&mut self, site: &Site, block: &Block, place: Place, notice: Notice, shown: &str) {
        let place = Place { channel: notice.channel(), ..place };
        let location = block.locate(&site.path, place);
        self.notice(notice, location, shown, 1);
    }
}

impl<'s> Scan<'s> {
    /// [`Sink::fork`] for a list of items.
    pub(crate) fn side_by_side<T: Sync>(
        &mut self,
        items: &[T],
        work: impl Fn(&mut Self, &T) + Sync,
        meanwhile: impl FnOnce(&mut Self),
    ) {
        self.fork(items.len(), &|scan, at| work(scan, &items[at]), Box::new(meanwhile));
    }
}
