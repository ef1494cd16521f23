//! Endless series of invented names.

/// Given names that people of any gender have.
#[rustfmt::skip]
const GIVEN: [&str; 32] = [
    "Avery", "Corey", "Darcy", "Emery", "Finley", "Harlow", "Jamie", "Kendall", "Lennox", "Marlowe",
    "Noel", "Peyton", "Quinn", "Rowan", "Sasha", "Tatum", "Arden", "Blair", "Casey", "Devon",
    "Ellis", "Frankie", "Hollis", "Jody", "Kerry", "Leslie", "Morgan", "Nicky", "Remy", "Shay",
    "Toby", "Wren",
];

#[rustfmt::skip]
const SURNAME_STARTS: [&str; 23] = [
    "Holl", "Ash", "Rad", "Thorn", "Whit", "Lang", "Cald", "Pem", "Stan", "Bex", "Marl", "Ever",
    "Farn", "Gains", "Kings", "North", "Oak", "Sel", "Tal", "Wex", "Yard", "Den", "Cres",
];
const SURNAME_ENDS: [&str; 10] =
    ["by", "ford", "ley", "ton", "wick", "combe", "hurst", "field", "more", "worth"];

/// With a vowel and an end, these make words that name no real street, so the scanner can tell them.
#[rustfmt::skip]
const STARTS: [&str; 23] = [
    "Pell", "Tarn", "Velm", "Korv", "Dorn", "Zelk", "Brav", "Ulv", "Fenr", "Jarn", "Lorv", "Mirv",
    "Nolv", "Orlv", "Quenn", "Ravn", "Selv", "Wenv", "Yarv", "Galv", "Helv", "Irv", "Eldr",
];
const VOWELS: [&str; 3] = ["o", "a", "i"];
const ENDS: [&str; 7] = ["vex", "lith", "dane", "quay", "stead", "wyn", "thorpe"];
const STREET_ENDS: [&str; 7] = ["brook", "mere", "croft", "holt", "combe", "fell", "ridge"];

/// Added once a series is used up.
const SYLLABLES: [&str; 10] = ["an", "el", "is", "or", "un", "ar", "en", "il", "os", "ur"];

#[derive(Clone, Copy)]
pub(super) enum Pool {
    Given,
    Surname,
    /// For organizations and anything else.
    Invented,
    /// For streets and towns.
    Street,
}

impl Pool {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Given => "given",
            Self::Surname => "surname",
            Self::Invented => "invented",
            Self::Street => "street",
        }
    }

    /// The word at a position of the series. The lists' lengths have no common factor, so all combinations occur.
    pub(super) fn word(self, n: usize) -> String {
        let lists: &[&[&str]] = match self {
            Self::Given => &[&GIVEN],
            Self::Surname => &[&SURNAME_STARTS, &SURNAME_ENDS],
            Self::Invented => &[&STARTS, &VOWELS, &ENDS],
            Self::Street => &[&STARTS, &VOWELS, &STREET_ENDS],
        };
        let mut word: String = lists.iter().map(|list| list[n % list.len()]).collect();
        let mut round = n / lists.iter().map(|list| list.len()).product::<usize>();
        while round > 0 {
            word.push_str(SYLLABLES[round % SYLLABLES.len()]);
            round /= SYLLABLES.len();
        }
        word
    }
}

/// Whether a word starts with an invented name.
pub(super) fn is_invented(word: &str) -> bool {
    fn strip<'w>(word: &'w str, parts: &[&str]) -> Option<&'w str> {
        parts.iter().find_map(|part| {
            let (start, rest) = word.split_at_checked(part.len())?;
            start.eq_ignore_ascii_case(part).then_some(rest)
        })
    }
    let rest = strip(word, &STARTS).and_then(|rest| strip(rest, &VOWELS));
    rest.is_some_and(|rest| strip(rest, &STREET_ENDS).or_else(|| strip(rest, &ENDS)).is_some())
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use super::*;

    #[test]
    fn a_series_never_repeats_itself() {
        for pool in [Pool::Given, Pool::Surname, Pool::Invented, Pool::Street] {
            let words: HashSet<String> = (0..5_000).map(|n| pool.word(n)).collect();
            assert_eq!(words.len(), 5_000, "{}", pool.name());
        }
    }

    #[test]
    fn invented_streets_are_told_from_real_ones() {
        assert!((0..2_000).all(|n| is_invented(&Pool::Street.word(n).to_uppercase())));
        assert!(!["Elm", "Pelham", "Dornier", "Irvine", "Galveston"].into_iter().any(is_invented));
    }
}
