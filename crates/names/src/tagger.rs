//! Text in, names out: tokenizes passages, runs the encoder and decodes its BIO labels.

use std::fs;
use std::ops::Range;
use std::path::Path;

use rayon::prelude::*;
use tokenizers::Tokenizer;
use tokenizers::models::wordpiece::WordPiece;
use tokenizers::normalizers::bert::BertNormalizer;
use tokenizers::pre_tokenizers::bert::BertPreTokenizer;

use crate::Result;
use crate::catalog::{CONFIG, VOCABULARY, WEIGHTS};
use crate::encoder::{Config, Encoder};
use crate::weights::Weights;

/// The models' limit of 512 tokens, without the two that frame a sequence.
const SEQUENCE_TOKENS: usize = 510;

/// Tokens that one thread encodes at a time, unless a single sequence has more.
const BATCH_TOKENS: usize = 320;

/// The kinds of names that are reported. `MISC` (nationalities, titles of works) is not.
const KINDS: [&str; 3] = ["PER", "ORG", "LOC"];

/// A word is part of a name if the kinds together are this probable. It is below one half because a
/// missed name costs more than a false one.
const THRESHOLD: f32 = 0.3;

/// A name in a passage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Span {
    pub bytes: Range<usize>,
    /// One of [`KINDS`].
    pub kind: &'static str,
}

/// A passage, or part of a long one, as the encoder takes it.
struct Sequence {
    passage: usize,
    tokens: Vec<u32>,
    /// Each word's bytes and the index of its first token.
    words: Vec<(Range<usize>, usize)>,
}

/// A word's label: its kind, and whether it begins a name.
type Tag = Option<(&'static str, bool)>;

pub struct Tagger {
    tokenizer: Tokenizer,
    encoder: Encoder,
    /// The classifier's outputs for `B-` and `I-` of each of [`KINDS`].
    outputs: Vec<[usize; 2]>,
    opening: u32,
    closing: u32,
}

impl Tagger {
    pub fn load(folder: &Path) -> Result<Self> {
        let config: Config = serde_json::from_slice(&fs::read(folder.join(CONFIG))?)?;
        let vocabulary = WordPiece::read_bytes(&fs::read(folder.join(VOCABULARY))?)?;
        let mut tokenizer = Tokenizer::new(WordPiece::builder().vocab(vocabulary).build()?);
        tokenizer.with_normalizer(Some(BertNormalizer::new(true, true, Some(false), false)))?;
        tokenizer.with_pre_tokenizer(Some(BertPreTokenizer));
        let token = |name: &str| {
            tokenizer.token_to_id(name).ok_or_else(|| format!("the vocabulary has no {name}"))
        };
        let (opening, closing) = (token("[CLS]")?, token("[SEP]")?);
        let output = |label: String| {
            let found = config.id2label.values().position(|known| *known == label);
            found.ok_or_else(|| format!("the model has no label {label}"))
        };
        let mut outputs = Vec::new();
        for kind in KINDS {
            outputs.push([output(format!("B-{kind}"))?, output(format!("I-{kind}"))?]);
        }
        let encoder = Encoder::load(&config, &mut Weights::open(&folder.join(WEIGHTS))?)?;
        Ok(Self { tokenizer, encoder, outputs, opening, closing })
    }

    /// The names in each passage. Passages do not influence each other.
    pub fn names(&self, passages: &[String]) -> Result<Vec<Vec<Span>>> {
        let mut sequences = Vec::new();
        for (index, passage) in passages.iter().enumerate() {
            self.tokenize(index, passage, &mut sequences)?;
        }
        let tagged: Vec<Vec<Vec<Span>>> =
            batches(&sequences).into_par_iter().map(|it| self.tag(it)).collect::<Result<_>>()?;
        let mut names = vec![Vec::new(); passages.len()];
        for (sequence, spans) in sequences.iter().zip(tagged.into_iter().flatten()) {
            names[sequence.passage].extend(spans);
        }
        Ok(names)
    }

    /// Appends the sequences of a passage. A long passage is cut between words.
    fn tokenize(&self, passage: usize, text: &str, sequences: &mut Vec<Sequence>) -> Result<()> {
        let encoding = self.tokenizer.encode(text, false)?;
        let (ids, offsets) = (encoding.get_ids(), encoding.get_offsets());
        let new = || Sequence { passage, tokens: vec![self.opening], words: Vec::new() };
        let mut close = |mut sequence: Sequence| {
            if !sequence.words.is_empty() {
                sequence.tokens.push(self.closing);
                sequences.push(sequence);
            }
        };
        let (mut sequence, mut first) = (new(), 0);
        for word in encoding.get_word_ids().chunk_by(|a, b| a == b) {
            let end = first + word.len();
            if sequence.tokens.len() - 1 + word.len() > SEQUENCE_TOKENS {
                close(std::mem::replace(&mut sequence, new()));
            }
            sequence.words.push((offsets[first].0..offsets[end - 1].1, sequence.tokens.len()));
            sequence.tokens.extend(&ids[first..end]);
            first = end;
        }
        close(sequence);
        Ok(())
    }

    fn tag(&self, batch: &[Sequence]) -> Result<Vec<Vec<Span>>> {
        let tokens: Vec<&[u32]> = batch.iter().map(|it| it.tokens.as_slice()).collect();
        let probabilities = self.encoder.probabilities(&tokens)?;
        let (mut names, mut start) = (Vec::new(), 0);
        for sequence in batch {
            // A word takes the label of its first token.
            let words = sequence.words.iter().map(|(bytes, token)| {
                (bytes.clone(), decide(&probabilities[start + token], &self.outputs))
            });
            names.push(spans(words));
            start += sequence.tokens.len();
        }
        Ok(names)
    }
}

fn batches(mut sequences: &[Sequence]) -> Vec<&[Sequence]> {
    let mut all = Vec::new();
    while !sequences.is_empty() {
        let mut tokens = 0;
        let fitting = sequences.iter().take_while(|sequence| {
            tokens += sequence.tokens.len();
            tokens <= BATCH_TOKENS
        });
        let (batch, rest) = sequences.split_at(fitting.count().max(1));
        all.push(batch);
        sequences = rest;
    }
    all
}

fn decide(probabilities: &[f32], outputs: &[[usize; 2]]) -> Tag {
    let of = |output: usize| probabilities.get(output).copied().unwrap_or_default();
    let both = |[begin, inside]: &[usize; 2]| of(*begin) + of(*inside);
    if outputs.iter().map(both).sum::<f32>() < THRESHOLD {
        return None;
    }
    let kinds = KINDS.into_iter().zip(outputs);
    let (kind, [begin, inside]) = kinds.max_by(|a, b| both(a.1).total_cmp(&both(b.1)))?;
    Some((kind, of(*begin) > of(*inside)))
}

/// Joins labeled words into names. Words with no space between them, as in `Saxony-Anhalt`, stay
/// together.
fn spans(words: impl Iterator<Item = (Range<usize>, Tag)>) -> Vec<Span> {
    let (mut spans, mut is_open) = (Vec::<Span>::new(), false);
    for (bytes, tag) in words {
        let Some((kind, begins)) = tag else {
            is_open = false;
            continue;
        };
        match spans.last_mut() {
            Some(last)
                if is_open && (last.bytes.end == bytes.start || last.kind == kind && !begins) =>
            {
                last.bytes.end = bytes.end;
            }
            _ => spans.push(Span { bytes, kind }),
        }
        is_open = true;
    }
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_together_decide_whether_a_word_is_a_name() {
        let outputs = [[1, 2], [3, 4], [5, 6]];
        assert_eq!(decide(&[0.9, 0.1, 0.0, 0.0, 0.0, 0.0, 0.0], &outputs), None);
        assert_eq!(decide(&[0.6, 0.1, 0.0, 0.2, 0.0, 0.1, 0.0], &outputs), Some(("ORG", true)));
        assert_eq!(decide(&[0.0, 0.0, 0.0, 0.0, 0.0, 0.1, 0.9], &outputs), Some(("LOC", false)));
    }

    #[test]
    fn labels_become_names() {
        let words = [
            (0..4, Some(("PER", true))),
            (5..9, Some(("PER", false))),
            (10..14, Some(("PER", true))),
            (14..15, Some(("LOC", true))),
            (16..19, None),
            (20..24, Some(("ORG", false))),
            (25..29, Some(("LOC", false))),
        ];
        let found: Vec<_> =
            spans(words.into_iter()).into_iter().map(|s| (s.bytes, s.kind)).collect();
        assert_eq!(found, [(0..9, "PER"), (10..15, "PER"), (20..24, "ORG"), (25..29, "LOC")]);
    }

    #[test]
    fn batches_are_bounded_and_keep_every_sequence() {
        let sequence = |tokens| Sequence { passage: 0, tokens: vec![0; tokens], words: Vec::new() };
        let sequences = [100, 200, 100, 512, 3].map(sequence);
        let sizes: Vec<usize> = batches(&sequences).iter().map(|batch| batch.len()).collect();
        assert_eq!(sizes, [2, 1, 1, 1]);
    }
}
