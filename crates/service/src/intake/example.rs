//! Comparing sketches, without regard to boilerplate.
//!
//! Edits are scattered over a copy, whereas two texts with a common template or license each have whole passages of
//! their own. So boilerplate is what an example shares with files that differ from it by such passages.

use foldhash::{HashMap, HashMapExt as _, HashSet, HashSetExt as _};

use super::sketch::{STORED, Sketch, hash_of, position};

/// Files that are looked at for each mark to tell whether it is boilerplate.
pub const HOLDERS_SAMPLED: u32 = 8;
/// Fewest marks that two texts must share, and their least share of one of the texts, in percent.
const SHARED_MIN: usize = 16;
const SHARED_PERCENT_MIN: usize = 30;
/// A passage of a text's own: so many unshared marks in a row, over so many words.
const PASSAGE_MARKS: usize = 5;
const PASSAGE_WORDS: u64 = 16;
/// The most that such passages make up of a text that is contained in another, and of a duplicate, in percent.
const CONTAINED_OWN_MAX: usize = 10;
const DUPLICATE_OWN_MAX: usize = 20;
/// Anonymizing can change whole passages too, such as tables. It leaves at most so much of the other text in place, in
/// percent, whereas a template is shared word for word.
const EDITED_OWN_MAX: usize = 45;
const EDITED_SHARED_MAX: usize = 75;
/// Fewest marks that show a text to draw on a given file.
const GIVEN_MIN: usize = 4;

/// How far apart the marks of a banned pair may be in an edited copy.
const PAIR_REACH: usize = 6;
/// Fewest banned pairs of a copy.
const PAIRS_MIN: usize = 8;
/// With this share of a ban's pairs, in percent, a file contains the erased text whatever else it has.
const PAIRS_PERCENT_CONTAINED: usize = 60;
/// Pairs show fewer of the shared marks, so it takes more misses to make a passage.
const PAIRED_PASSAGE_MARKS: usize = 16;
const PAIRED_OWN_MAX: usize = 25;

/// The hashes of two marks.
pub(crate) type Pair = (u64, u64);

/// How much of one text another covers.
struct Coverage {
    /// Marks up to the last shared one. The other sketch says nothing about later ones.
    compared: usize,
    shared: usize,
    /// Marks in passages of the text's own.
    own: usize,
}

impl Coverage {
    fn of(sketch: &Sketch, passage_marks: usize, is_shared: impl Fn(u64) -> bool) -> Self {
        let placed = |mark: &u64| (position(*mark), is_shared(hash_of(*mark)));
        let mut marks: Vec<(u64, bool)> = sketch.0.iter().map(placed).collect();
        marks.truncate(marks.iter().rposition(|mark| mark.1).map_or(0, |last| last + 1));
        marks.sort_unstable();
        let is_passage = |run: &&[(u64, bool)]| {
            run.len() >= passage_marks && run[run.len() - 1].0 - run[0].0 >= PASSAGE_WORDS
        };
        Self {
            compared: marks.len(),
            shared: marks.iter().filter(|mark| mark.1).count(),
            own: marks.split(|mark| mark.1).filter(is_passage).map(<[_]>::len).sum(),
        }
    }

    const fn has_own_at_most(&self, percent: usize) -> bool {
        self.own * 100 <= self.compared * percent
    }

    const fn is_contained(&self) -> bool {
        is_enough(self.shared, self.compared) && self.has_own_at_most(CONTAINED_OWN_MAX)
    }

    const fn is_edited(&self) -> bool {
        is_enough(self.shared, self.compared)
            && self.has_own_at_most(EDITED_OWN_MAX)
            && self.shared * 100 < (self.compared - self.own) * EDITED_SHARED_MAX
    }
}

const fn is_enough(shared: usize, compared: usize) -> bool {
    shared >= SHARED_MIN && shared * 100 >= compared * SHARED_PERCENT_MIN
}

/// Whether a file with these of the `banned` pairs contains the erased text.
pub(super) const fn is_contained(pairs: &[Pair], banned: usize) -> bool {
    pairs.len() >= PAIRS_MIN && pairs.len() * 100 >= banned * PAIRS_PERCENT_CONTAINED
}

/// What an example and a file have in common.
struct Overlap {
    shared: HashSet<u64>,
    /// Of the example, and of the file.
    sides: [Coverage; 2],
}

/// A text that files are compared with.
#[derive(Clone, Debug)]
pub struct Example {
    sketch: Sketch,
    hashes: HashSet<u64>,
    /// What unrelated files have too.
    common: HashSet<u64>,
    /// What its author was given.
    given: HashSet<u64>,
}

impl Example {
    /// An example of which no boilerplate is known yet.
    #[must_use]
    pub fn new(sketch: Sketch) -> Self {
        let hashes = sketch.hashes().collect();
        Self { sketch, hashes, common: HashSet::new(), given: HashSet::new() }
    }

    /// Takes as boilerplate what unrelated files of at least two submissions have too.
    pub fn discount_common<'a, S: Copy + Eq>(
        &mut self,
        files: impl IntoIterator<Item = (S, &'a Sketch)>,
    ) {
        let mut first_seen: HashMap<u64, S> = HashMap::new();
        for (submission, file) in files {
            let Overlap { shared, sides } = self.overlap(file);
            let is_related =
                sides.iter().any(Coverage::is_contained) || sides.iter().all(Coverage::is_edited);
            if !is_related {
                let is_again =
                    |hash: &u64| *first_seen.entry(*hash).or_insert(submission) != submission;
                self.common.extend(shared.into_iter().filter(is_again));
            }
        }
    }

    /// Takes as boilerplate what comes from a file that its author was given, such as the task request.
    pub(crate) fn discount_given(&mut self, file: &Sketch) {
        let shared = self.shared_with(file);
        if shared.len() >= GIVEN_MIN && file.0.len() == STORED {
            // A long file's sample ends early, and the example's later marks may be from it too.
            let own = Coverage::of(&self.sketch, PASSAGE_MARKS, |hash| shared.contains(&hash));
            if own.shared * 100 >= own.compared * SHARED_PERCENT_MIN {
                self.given.extend(self.sketch.hashes().skip(own.compared));
            }
        }
        self.given.extend(shared);
    }

    /// The hashes of its marks that are not boilerplate, in their order.
    pub fn distinctive(&self) -> impl Iterator<Item = u64> {
        self.sketch.hashes().filter(|hash| !self.is_boilerplate(*hash))
    }

    /// Whether a file with this stored sketch has a substantial part of the example, or consists in good part of it.
    #[must_use]
    pub fn finds(&self, file: &Sketch) -> bool {
        self.is_match(&self.overlap(file))
    }

    /// The same, and one of the two has little that the other lacks.
    #[must_use]
    pub fn is_duplicate(&self, file: &Sketch) -> bool {
        let overlap = self.overlap(file);
        self.is_match(&overlap)
            && overlap.sides.iter().any(|side| side.has_own_at_most(DUPLICATE_OWN_MAX))
    }

    /// Whether a file with this stored sketch has nearly all of the example.
    pub(super) fn is_contained_in(&self, file: &Sketch) -> bool {
        self.overlap(file).sides[0].is_contained()
    }

    fn is_match(&self, Overlap { shared, sides }: &Overlap) -> bool {
        let distinctive = shared.iter().filter(|hash| !self.is_boilerplate(**hash)).count();
        let compared = sides[0].compared.min(sides[1].compared);
        // However many others quote a text, a copy of all of it counts.
        let is_whole = sides.iter().all(Coverage::is_contained)
            && shared.difference(&self.given).count() >= SHARED_MIN;
        is_whole || is_enough(distinctive, compared.saturating_sub(shared.len() - distinctive))
    }

    /// What a ban keeps: neighboring marks in pairs, each mark once. Single marks would let the key's holder
    /// rebuild a text word by word.
    pub(crate) fn pairs_to_ban(&self) -> Vec<Pair> {
        let hashes: Vec<u64> = self.distinctive().collect();
        hashes.chunks_exact(2).map(|pair| (pair[0], pair[1])).collect()
    }

    /// The pairs that a ban on the text which it was copied from may have.
    pub(crate) fn possible_pairs(&self) -> Vec<Pair> {
        let hashes: Vec<u64> = self.distinctive().collect();
        let mut pairs = Vec::new();
        for (at, first) in hashes.iter().enumerate() {
            pairs.extend(hashes[at + 1..].iter().take(PAIR_REACH).map(|second| (*first, *second)));
        }
        pairs
    }

    /// Whether it is a copy of an erased text, given those of the `banned` pairs that it has.
    pub(crate) fn is_banned_by(&self, pairs: &[Pair], banned: usize) -> bool {
        let shared: HashSet<u64> = pairs.iter().flat_map(|pair| [pair.0, pair.1]).collect();
        let is_shared = |hash| shared.contains(&hash) || self.is_boilerplate(hash);
        let coverage = Coverage::of(&self.sketch, PAIRED_PASSAGE_MARKS, is_shared);
        is_contained(pairs, banned)
            || pairs.len() >= PAIRS_MIN && coverage.has_own_at_most(PAIRED_OWN_MAX)
    }

    fn is_boilerplate(&self, hash: u64) -> bool {
        self.common.contains(&hash) || self.given.contains(&hash)
    }

    fn shared_with(&self, file: &Sketch) -> HashSet<u64> {
        file.hashes().filter(|hash| self.hashes.contains(hash)).collect()
    }

    fn overlap(&self, file: &Sketch) -> Overlap {
        let shared = self.shared_with(file);
        let side = |sketch| Coverage::of(sketch, PASSAGE_MARKS, |hash| shared.contains(&hash));
        let sides = [side(&self.sketch), side(file)];
        Overlap { shared, sides }
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use super::*;

    /// A text of these runs of words, without every `nth` word.
    fn text(runs: &[Range<u32>], nth: u32) -> Sketch {
        let words = runs.iter().cloned().flatten().filter(|it| (it + 1) % nth != 0);
        Sketch::of(&words.map(|it| format!("w{it} ")).collect::<String>()).stored()
    }

    /// A template of so many words, filled in to a thousand.
    fn form(template: u32, author: u32, nth: u32) -> Sketch {
        text(&[0..template, author * 1_000 + template..(author + 1) * 1_000], nth)
    }

    const UNEDITED: u32 = u32::MAX;

    #[test]
    fn a_shared_template_makes_no_duplicate() {
        let example = Example::new(form(600, 1, UNEDITED));
        assert!(example.is_duplicate(&form(600, 1, 10)));
        assert!(!example.is_duplicate(&form(600, 2, UNEDITED)), "both have passages of their own");

        let mut example = Example::new(form(950, 1, UNEDITED));
        assert!(example.is_duplicate(&form(950, 2, UNEDITED)));
        example.discount_given(&text(&[0..950, 9_000..12_000], UNEDITED));
        assert!(!example.is_duplicate(&form(950, 2, UNEDITED)));
    }

    #[test]
    fn what_unrelated_files_share_is_boilerplate_but_many_copies_are_not() {
        let others = [2, 3, 4].map(|author| form(600, author, UNEDITED));
        let copies = [9, 10, 11, 12].map(|nth| form(600, 1, nth));
        let mut example = Example::new(form(600, 1, UNEDITED));
        assert!(example.finds(&others[0]));
        example.discount_common(others.iter().chain(&copies).enumerate());
        assert!(others.iter().all(|other| !example.finds(other)));
        assert!(copies.iter().all(|copy| example.finds(copy)));
    }

    #[test]
    fn copies_with_edits_throughout_and_a_replaced_passage_do_not_hide_each_other() {
        let copies = [(2, 7), (3, 8), (4, 9)].map(|(author, nth)| form(800, author, nth));
        let mut example = Example::new(form(800, 1, UNEDITED));
        example.discount_common(copies.iter().enumerate());
        assert!(copies.iter().all(|copy| example.finds(copy)));
    }

    #[test]
    fn a_ban_recognizes_copies_and_not_the_template() {
        let banned = Example::new(form(500, 1, UNEDITED)).pairs_to_ban();
        let is_banned = |file: Sketch| {
            let file = Example::new(file);
            let mut pairs = file.possible_pairs();
            pairs.retain(|pair| banned.contains(pair));
            file.is_banned_by(&pairs, banned.len())
        };
        assert!(is_banned(form(500, 1, 10)));
        assert!(is_banned(text(&[0..500, 1_500..2_000, 5_000..5_300], UNEDITED)));
        assert!(!is_banned(form(500, 2, UNEDITED)));
    }
}
