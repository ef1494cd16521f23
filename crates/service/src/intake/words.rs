//! What counts as the same word.

pub(super) use attestry_task::words::each_token;

/// Words of a text without case, accents and punctuation. Where a script writes no spaces, each pair of
/// letters that stand together is one.
pub(crate) fn words(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    each_word(text, |word| words.push(word.to_owned()));
    words.extend(initialisms(text));
    words.sort_unstable();
    words.dedup();
    words
}

/// Names such as `P&G` and `AT & T`, whose single letters are no words.
pub(super) fn initialisms(text: &str) -> impl Iterator<Item = String> {
    const SIDE_LETTERS_MAX: usize = 2;
    text.match_indices('&').filter_map(|(at, _)| {
        let is_gap = |c: char| !c.is_alphanumeric();
        let before = text[..at].trim_end_matches([' ', '\u{a0}']).rsplit(is_gap).next()?;
        let after = text[at + 1..].trim_start_matches([' ', '\u{a0}']).split(is_gap).next()?;
        let is_name =
            before.len().min(after.len()) == 1 && before.len().max(after.len()) <= SIDE_LETTERS_MAX;
        is_name.then(|| format!("{before}&{after}").to_lowercase())
    })
}

/// Whether a token is long enough to be a word.
pub(super) fn is_word(token: &str) -> bool {
    token.chars().nth(1).is_some()
}

/// Visits the words, without initialisms, in the order of the text.
pub(super) fn each_word(text: &str, mut visit: impl FnMut(&str)) {
    each_token(text, |token| {
        if is_word(token) {
            visit(token);
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_the_same_however_it_is_written() {
        assert_eq!(words("Société KESTREL-Freight, société"), ["freight", "kestrel", "societe"]);
        assert_eq!(words("rates_2026 (final).XLSX"), ["2026", "final", "rates", "xlsx"]);
        assert_eq!(words("ﬁnal Ａcme"), ["acme", "final"]);
        assert_eq!(words("P&G, AT & T, B&Quill"), ["at", "at&t", "p&g", "quill"]);
        assert_eq!(words("a, b; -- !"), [""; 0]);
        assert_eq!(words(&"5a".repeat(32)), [""; 0]);
    }

    #[test]
    fn scripts_without_spaces_are_found_by_pairs() {
        assert_eq!(words("東京電力 Q3"), ["q3", "京電", "東京", "電力"]);
        let all = words("株式会社東京電力の運賃");
        assert!(words("東京電力").iter().all(|pair| all.contains(pair)));
        assert_eq!(words("東京"), ["東京"]);
    }
}
