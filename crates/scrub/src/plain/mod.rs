//! Plain text, source code, CSV, JSON, YAML and markup: the whole file is one text, searched window
//! by window.

pub(crate) mod table;

use std::io::Read;

use self::table::Table;
use crate::detect::model;
use crate::finding::{ByteRange, Channel, Location};
use crate::kind::Kind;
use crate::report::Encoding;
use crate::rules::Notice;
use crate::scan::{Scan, Scanner, Sink as _, Site};
use crate::search::What;
use crate::text::{Piece, guess, width};
use crate::window::{
    AFTER_BYTES, BATCH_WINDOWS, BEFORE_BYTES, WINDOW_BYTES, Window, in_parallel, windows,
};

/// Bytes of a stream that are in memory at a time.
const BUFFER_BYTES: usize = BATCH_WINDOWS * WINDOW_BYTES + AFTER_BYTES;

/// Bytes at the start that tell a table.
const HEAD_BYTES: usize = 64 << 10;

/// Reads a text that is in memory.
pub(crate) fn read(scan: &mut Scan<'_>, site: &Site, kind: Kind, bytes: &[u8]) {
    let mut pass = Pass::new(scan.scanner, kind, bytes);
    let mut start = 0;
    while start < bytes.len() {
        start = pass.batch(scan, site, bytes, start, true, || {});
    }
    pass.finish(scan, site, kind, bytes.len() as u64);
}

/// Reads a text piece by piece; returns its length.
pub(crate) fn stream(scan: &mut Scan<'_>, site: &Site, kind: Kind, source: &mut dyn Read) {
    let (mut bytes, mut next) = (Vec::new(), Vec::new());
    let mut is_last = fill(source, &mut bytes, BUFFER_BYTES);
    let mut pass = Pass::new(scan.scanner, kind, &bytes);
    let (mut start, mut length) = (0, bytes.len() as u64);
    while start < bytes.len() {
        let mut is_end = is_last;
        let done = pass.batch(scan, site, &bytes, start, is_last, || {
            if !is_last {
                is_end = fill(source, &mut next, WINDOW_BYTES * BATCH_WINDOWS);
            }
        });
        length += next.len() as u64;
        let kept = done.saturating_sub(BEFORE_BYTES) & !3;
        bytes.drain(..kept);
        bytes.append(&mut next);
        (start, is_last) = (done - kept, is_end);
    }
    pass.finish(scan, site, kind, length);
}

/// Reads so many bytes more, and says whether the source ends with them. Why it ends is asked of
/// the meter around it.
fn fill(source: &mut dyn Read, bytes: &mut Vec<u8>, count: usize) -> bool {
    let before = bytes.len();
    let _ = source.take(count as u64).read_to_end(bytes);
    bytes.len() - before < count
}

/// One way through a text.
struct Pass {
    guess: Encoding,
    /// Whether a reader of pages comes after.
    is_page: bool,
    table: Option<Table>,
    /// Whether the name model reads the text.
    is_prose: bool,
    /// Of the pieces so far, the first that differs from UTF-8.
    found: Encoding,
    /// Lines and bytes before the next window.
    lines: u64,
    offset: u64,
}

/// Something found in a window.
struct Spot {
    what: What,
    /// Lines and bytes between the start of the window and it.
    lines: u64,
    bytes: ByteRange,
    value: String,
    field: Option<String>,
}

/// What a window holds.
struct Seen {
    encoding: Encoding,
    lines: u64,
    spots: Vec<Spot>,
}

impl Pass {
    fn new(scanner: &Scanner, kind: Kind, bytes: &[u8]) -> Self {
        let guess = guess(&bytes[..bytes.len().min(WINDOW_BYTES)]);
        let head = &bytes[..bytes.len().min(HEAD_BYTES)];
        let piece = (kind == Kind::Text).then(|| Piece::new(head, 0..head.len(), guess));
        let head = piece.as_ref().filter(|_| scanner.probe.is_none()).map(|piece| &*piece.text);
        let table = head.and_then(Table::of);
        let is_prose = scanner.recognizer.is_some() && head.is_some_and(model::is_prose);
        let is_page = kind == Kind::Html;
        Self { guess, is_page, table, is_prose, found: Encoding::Utf8, lines: 0, offset: 0 }
    }

    /// Searches the next windows, and says where the rest begins.
    fn batch(
        &mut self,
        scan: &mut Scan<'_>,
        site: &Site,
        bytes: &[u8],
        start: usize,
        is_last: bool,
        meanwhile: impl FnOnce(),
    ) -> usize {
        let all = windows(bytes, start, width(self.guess), is_last);
        let (scanner, room, this) = (scan.scanner, scan.room(), &*self);
        let look = |window: &Window| this.look(scanner, site, bytes, *window, room);
        let seen = in_parallel(&all, look, meanwhile);
        for (window, seen) in all.iter().zip(seen) {
            self.take(scan, site, *window, seen);
            // The reader of pages adds their text without the markup.
            if scan.is_transcribing() && !self.is_page {
                let Window { from, start, end, to } = *window;
                let piece = Piece::new(&bytes[from..to], start - from..end - from, self.guess);
                scan.transcribe(&piece.text[piece.core.clone()]);
            }
        }
        all.last().map_or(start, |window| window.end)
    }

    fn take(&mut self, scan: &mut Scan<'_>, site: &Site, window: Window, seen: Seen) {
        if self.found == Encoding::Utf8 {
            self.found = seen.encoding;
        }
        for Spot { what, lines, bytes, value, field } in seen.spots {
            let location = Location {
                path: site.path.clone(),
                channel: Channel::Visible,
                field,
                line: Some(self.lines + lines + 1),
                bytes: Some(ByteRange {
                    start: self.offset + bytes.start,
                    end: self.offset + bytes.end,
                }),
                ..Location::default()
            };
            scan.hit(what, location, &value);
        }
        self.lines += seen.lines;
        self.offset += (window.end - window.start) as u64;
    }

    fn finish(self, scan: &mut Scan<'_>, site: &Site, kind: Kind, length: u64) {
        scan.transcribe("\n");
        scan.was_read_to(site, kind, length, Some(self.found));
        if matches!(self.found, Encoding::Latin1 | Encoding::Mixed | Encoding::Legacy(_)) {
            let location = scan.at(site, Notice::Encoding);
            scan.notice(Notice::Encoding, location, "", 1);
        }
    }

    /// Searches a window. One more than there is room for tells that there is no room.
    fn look(
        &self,
        scanner: &Scanner,
        site: &Site,
        bytes: &[u8],
        window: Window,
        room: usize,
    ) -> Seen {
        let Window { from, start, end, to } = window;
        let piece = Piece::new(&bytes[from..to], start - from..end - from, self.guess);
        let text: &str = &piece.text;
        let newlines = |range: std::ops::Range<usize>| {
            text.as_bytes()[range].iter().filter(|byte| **byte == b'\n').count() as u64
        };
        let mut hits = scanner.hits_in(text, piece.core.clone());
        let table = self.table.as_ref();
        let table =
            table.map(|it| (it, it.read(scanner, text, &piece.core, start == 0, &mut hits)));
        crate::read::escapes::add(scanner, text, &piece.core, self.is_page, &mut hits);
        hits.truncate(room.saturating_add(1));
        let mut names = match &table {
            Some((_, cells)) if scanner.recognizer.is_some() => {
                model::names(scanner, &cells.separated(text), &hits)
            }
            _ if self.is_prose => model::names(scanner, text, &hits),
            _ => Vec::new(),
        };
        names.retain(|name| piece.core.contains(&name.start));
        hits.append(&mut names);
        hits.sort_unstable();
        if !self.is_page && scanner.evidence.is_some() {
            let columns = table.as_ref().map(|(table, cells)| table.columns(cells, site.name()));
            scanner.observe(site.name(), text, &hits, columns.unwrap_or_default());
        }
        let (mut spots, mut seen) = (Vec::new(), piece.core.start);
        let (mut lines, mut offset) = (0, 0);
        for hit in hits {
            lines += newlines(seen..hit.start);
            offset += piece.file_bytes(seen..hit.start);
            seen = hit.start;
            let length = piece.file_bytes(hit.start..hit.end);
            let bytes = ByteRange { start: offset, end: offset + length };
            let value = text[hit.start..hit.end].to_owned();
            let field = table.as_ref().and_then(|(table, cells)| table.header(cells, hit.start));
            spots.push(Spot { what: hit.what, lines, bytes, value, field });
        }
        Seen { encoding: piece.encoding, lines: lines + newlines(seen..piece.core.end), spots }
    }
}
