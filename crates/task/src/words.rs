//! Splits a text into words. The service's search index stores hashes of these words, so the rules must not change.

use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};

/// Fewest and most letters of a token. Longer ones are keys and digests, not words.
const LETTERS: std::ops::RangeInclusive<usize> = 1..=40;

/// Visits the words and the single letters, without case and accents. In a script without spaces, each pair of adjacent
/// letters is a word.
pub fn each_token(text: &str, mut visit: impl FnMut(&str)) {
    let (mut plain, mut rest) = (String::with_capacity(text.len()), text);
    while !rest.is_empty() {
        let run =
            |text: &str, is_ascii| text.bytes().take_while(|it| it.is_ascii() == is_ascii).count();
        let (ascii, after) = rest.split_at(run(rest, true));
        let (other, after) = after.split_at(run(after, false));
        plain.push_str(ascii);
        let letters = other.nfkd().filter(|letter| !is_combining_mark(*letter));
        plain.extend(letters.flat_map(char::to_lowercase));
        rest = after;
    }
    plain.make_ascii_lowercase();
    for run in plain.split(|letter: char| !letter.is_alphanumeric()) {
        if run.is_ascii() {
            if LETTERS.contains(&run.len()) {
                visit(run);
            }
            continue;
        }
        let letters: Vec<char> = run.chars().collect();
        for part in letters.chunk_by(|a, b| is_unspaced(*a) == is_unspaced(*b)) {
            match part {
                [first, _, _, ..] if is_unspaced(*first) => {
                    part.windows(2).for_each(|pair| visit(&String::from_iter(pair)));
                }
                _ if LETTERS.contains(&part.len()) => visit(&String::from_iter(part)),
                _ => {}
            }
        }
    }
}

/// Letters of scripts that write words without spaces between them.
const fn is_unspaced(letter: char) -> bool {
    matches!(letter, '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}'
        | '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{20000}'..='\u{3ffff}')
}
