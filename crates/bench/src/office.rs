//! Office files for benchmarks: the samples, with random words and numbers for each submission.

use std::io::{Cursor, Read as _, Write as _};

use zip::{ZipArchive, ZipWriter, result::ZipResult, write::SimpleFileOptions};

use super::content::Prng;

/// Shorter words are kept, so that the text looks natural.
const REPLACED_FROM: usize = 4;

/// The same document, workbook or presentation with its numbers and longer words replaced. A workbook must have
/// inline strings.
pub(super) fn reworded(file: &[u8], prng: &mut Prng) -> ZipResult<Vec<u8>> {
    let mut archive = ZipArchive::new(Cursor::new(file))?;
    let mut copy = ZipWriter::new(Cursor::new(Vec::new()));
    for number in 0..archive.len() {
        let (mut part, mut bytes) = (archive.by_index(number)?, Vec::new());
        part.read_to_end(&mut bytes)?;
        let name = String::from_utf8_lossy(part.name_raw()).into_owned();
        if name.ends_with(".xml") {
            bytes = reworded_xml(&String::from_utf8_lossy(&bytes), prng).into_bytes();
        }
        copy.start_file(name, SimpleFileOptions::default())?;
        copy.write_all(&bytes)?;
    }
    Ok(copy.finish()?.into_inner())
}

fn reworded_xml(xml: &str, prng: &mut Prng) -> String {
    let mut copy = String::with_capacity(xml.len());
    for piece in xml.split_inclusive('>') {
        let ends = ["</w:t>", "</a:t>", "</t>", "</v>"];
        let text = ends.iter().find_map(|end| piece.strip_suffix(end)).unwrap_or_default();
        for word in text.split_inclusive(' ') {
            let rest = word.trim_start_matches(|letter: char| letter.is_ascii_alphabetic());
            if word.len() - rest.len() >= REPLACED_FROM {
                copy.extend([prng.word(), rest]);
            } else if word.contains('&') {
                copy.push_str(word);
            } else {
                copy.extend(word.chars().map(|sign| match sign {
                    '1'..='9' => char::from(b'1' + (prng.unit() * 9.0) as u8),
                    other => other,
                }));
            }
        }
        copy.push_str(&piece[text.len()..]);
    }
    copy
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_numbers_and_long_words_of_the_text_are_replaced() {
        let mut prng = Prng(7);
        let (word, digit) = (prng.word(), 1 + (prng.unit() * 9.0) as u8);
        let xml =
            |word, digit| format!("<f>SUMIF(A1)</f><t r='1'>the {word}, &#39;</t><v>{digit}0</v>");
        assert_eq!(reworded_xml(&xml("budget", 5), &mut Prng(7)), xml(word, digit));
    }
}
