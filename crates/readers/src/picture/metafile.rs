//! Where the records of EMF ([MS-EMF]) and WMF ([MS-WMF]) keep text, comments and bitmaps.

use std::ops::Range;

use super::{PIECES_MAX, le16, le32, position, slice};

/// Text of one byte a character (Latin-1), or of two (UTF-16).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Text {
    /// The vertical position, which pieces of one line share.
    pub line: u32,
    pub range: Range<usize>,
    pub is_wide: bool,
}

impl Text {
    pub fn decode(&self, file: &[u8]) -> String {
        let data = file.get(self.range.clone()).unwrap_or_default();
        if !self.is_wide {
            return data.iter().map(|byte| char::from(*byte)).collect();
        }
        let units = data.chunks_exact(2).map(|pair| u16::from_le_bytes([pair[0], pair[1]]));
        char::decode_utf16(units).map(|c| c.unwrap_or('\u{fffd}')).collect()
    }
}

/// A device-independent bitmap.
pub struct Bitmap {
    pub header: Range<usize>,
    pub bits: Range<usize>,
}

impl Bitmap {
    /// The bitmap as a BMP file.
    pub fn file(&self, metafile: &[u8]) -> Vec<u8> {
        let number = |number: usize| u32::try_from(number).unwrap_or(u32::MAX).to_le_bytes();
        let (header, bits) = (&metafile[self.header.clone()], &metafile[self.bits.clone()]);
        let mut header = header.to_vec();
        // The colours may be those of the device; greys stand in for them.
        if header.len() == 40 && le16(&header, 14) == Some(8) {
            header.extend((0..=u8::MAX).flat_map(|grey| [grey, grey, grey, 0]));
        }
        let (start, header) = (14 + header.len(), header.as_slice());
        [b"BM".as_slice(), &number(start + bits.len()), &[0; 4], &number(start), header, bits]
            .concat()
    }
}

/// All ranges lie within the file.
#[derive(Default)]
pub struct Metafile {
    pub texts: Vec<Text>,
    /// The program's name and the title.
    pub description: Option<Text>,
    pub comments: Vec<Range<usize>>,
    pub bitmaps: Vec<Bitmap>,
    pub is_whole: bool,
}

pub fn parse(bytes: &[u8]) -> Metafile {
    let mut found = Metafile::default();
    let is_enhanced = bytes.get(40..44) == Some(b" EMF".as_slice());
    let mut at = match (is_enhanced, bytes.starts_with(b"\xd7\xcd\xc6\x9a")) {
        (true, _) => 0,
        (false, true) => 22 + 18,
        (false, false) => 18,
    };
    while !found.is_whole && found.bitmaps.len() < PIECES_MAX {
        let (length, least) = match is_enhanced {
            true => (le32(bytes, at + 4).map(u64::from), 8),
            false => (le32(bytes, at).map(|words| u64::from(words) * 2), 6),
        };
        let data = length.and_then(|length| slice(bytes, at, position(length)));
        let Some(data) = data.filter(|data| data.len() >= least) else { break };
        let record = Record { at, data };
        if is_enhanced {
            found.enhanced(&record)
        } else {
            found.windows(&record)
        }
        at += data.len();
    }
    found
}

struct Record<'b> {
    at: usize,
    data: &'b [u8],
}

impl Record<'_> {
    fn long(&self, at: usize) -> usize {
        le32(self.data, at).map_or(0, |number| position(number.into()))
    }

    fn short(&self, at: usize) -> usize {
        le16(self.data, at).map_or(0, usize::from)
    }

    /// Where a part of the record is in the file.
    fn range(&self, start: usize, length: usize) -> Option<Range<usize>> {
        slice(self.data, start, length).map(|_| self.at + start..self.at + start + length)
    }

    fn text(&self, line: usize, start: usize, characters: usize, is_wide: bool) -> Option<Text> {
        let range = self.range(start, characters.saturating_mul(1 + usize::from(is_wide)))?;
        Some(Text { line: line as u32, range, is_wide })
    }

    /// A bitmap described by the offsets and lengths of its header and bits.
    fn bitmap(&self, at: usize) -> Option<Bitmap> {
        let header = self.range(self.long(at), self.long(at + 4)).filter(|it| !it.is_empty())?;
        Some(Bitmap { header, bits: self.range(self.long(at + 8), self.long(at + 12))? })
    }

    /// A bitmap that takes the rest of the record.
    fn packed_bitmap(&self, at: usize) -> Option<Bitmap> {
        let info = self.long(at);
        let table = match (self.long(at + 32), self.short(at + 14)) {
            (0, depth @ 1..=8) => 4 << depth,
            (colours, _) => colours.min(256) * 4,
        };
        let has_no_table = self.long(at + 20).checked_add(at + 40) == Some(self.data.len());
        let table = if has_no_table { 0 } else { table };
        let masks = if info == 40 && self.long(at + 16) == 3 { 12 } else { 0 };
        let header = self.range(at, info.checked_add(table + masks)?).filter(|_| info >= 12)?;
        Some(Bitmap { bits: header.end..self.at + self.data.len(), header })
    }
}

impl Metafile {
    fn enhanced(&mut self, record: &Record<'_>) {
        let long = |at: usize| record.long(at);
        match long(0) {
            1 => self.description = record.text(0, long(64), long(60), true),
            14 => self.is_whole = true,
            // EMR_EXTTEXTOUTA and EMR_EXTTEXTOUTW.
            kind @ (83 | 84) => {
                self.texts.extend(record.text(long(40), long(48), long(44), kind == 84))
            }
            // EMR_SMALLTEXTOUT: the options say whether a box and wide letters follow.
            108 => {
                let start = if long(20) & 0x100 == 0 { 52 } else { 36 };
                self.texts.extend(record.text(long(12), start, long(16), long(20) & 0x200 == 0));
            }
            70 => self.comments.extend(record.range(8, record.data.len() - 8)),
            // EMR_SETDIBITSTODEVICE, EMR_STRETCHDIBITS, EMR_BITBLT, EMR_STRETCHBLT.
            80 | 81 => self.bitmaps.extend(record.bitmap(48)),
            76 | 77 => self.bitmaps.extend(record.bitmap(84)),
            _ => {}
        }
    }

    fn windows(&mut self, record: &Record<'_>) {
        let short = |at: usize| record.short(at);
        match short(4) {
            0 => self.is_whole = true,
            // META_TEXTOUT: length, text, then the position.
            0x0521 => {
                let line = short(8 + short(6).next_multiple_of(2));
                self.texts.extend(record.text(line, 8, short(6), false));
            }
            // META_EXTTEXTOUT: position, length, options, and a box if these say so.
            0x0a32 => {
                let start = if short(12) & 6 == 0 { 14 } else { 22 };
                self.texts.extend(record.text(short(6), start, short(10), false));
            }
            0x0626 => self.comments.extend(record.range(6, record.data.len() - 6)),
            // META_DIBSTRETCHBLT, META_STRETCHDIB, META_DIBBITBLT, META_SETDIBTODEV.
            0x0b41 => self.bitmaps.extend(record.packed_bitmap(26)),
            0x0f43 => self.bitmaps.extend(record.packed_bitmap(28)),
            0x0940 => self.bitmaps.extend(record.packed_bitmap(22)),
            0x0d33 => self.bitmaps.extend(record.packed_bitmap(24)),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(numbers: &[u16]) -> Vec<u8> {
        numbers.iter().flat_map(|number| number.to_le_bytes()).collect()
    }

    #[test]
    fn texts_of_a_windows_metafile_are_found() {
        let head = words(&[1, 9, 0x300, 0, 0, 0, 0, 0, 0]);
        let text = [words(&[9, 0, 0x0521, 5]), b"hello\0".to_vec(), words(&[7, 3])].concat();
        let file = [head, text, words(&[3, 0, 0])].concat();
        let found = parse(&file);
        assert!(found.is_whole && !parse(&file[..file.len() - 6]).is_whole);
        assert_eq!(found.texts, [Text { line: 7, range: 26..31, is_wide: false }]);
        assert_eq!(found.texts[0].decode(&file), "hello");
    }
}
