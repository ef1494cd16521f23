//! The supported models, pinned by revision and SHA-256.

use crate::Result;

pub const CONFIG: &str = "config.json";
pub const VOCABULARY: &str = "vocab.txt";
pub const WEIGHTS: &str = "model.safetensors";

/// A model on Hugging Face.
#[derive(Debug)]
pub struct Model {
    pub name: &'static str,
    /// A commit of its repository.
    pub revision: &'static str,
    /// The configuration comes first, because it is small and identifies the model.
    pub files: [Pinned; 3],
}

/// A file of a model.
#[derive(Debug)]
pub struct Pinned {
    pub name: &'static str,
    pub bytes: u64,
    pub sha256: &'static str,
}

const CASED_VOCABULARY: Pinned = Pinned {
    name: VOCABULARY,
    bytes: 213_450,
    sha256: "eeaa9875b23b04b4c54ef759d03db9d1ba1554838f8fb26c5d96fa551df93d02",
};

/// MIT license.
const BERT: Model = Model {
    name: "dslim/bert-base-NER",
    revision: "d1a3e8f13f8c3566299d95fcfc9a8d2382a9affc",
    files: [
        Pinned {
            name: CONFIG,
            bytes: 829,
            sha256: "a5dc77a0d60dadf5645103017f3c7b8ece4ef1b450bc1ea68e17da1d3ae7e515",
        },
        CASED_VOCABULARY,
        Pinned {
            name: WEIGHTS,
            bytes: 433_292_294,
            sha256: "b04492186cfb45a64908487a17a9f8d6ddec3a403ef39db5bca688f0fa702a34",
        },
    ],
};

/// Apache-2.0 license.
const DISTILBERT: Model = Model {
    name: "dslim/distilbert-NER",
    revision: "dfa2838a127384aabb82ed7719e16dab84c42a2a",
    files: [
        Pinned {
            name: CONFIG,
            bytes: 926,
            sha256: "50c882556c3e52ce6112a5685c260030118f7a278261f4f3f0020dd9cf533957",
        },
        CASED_VOCABULARY,
        Pinned {
            name: WEIGHTS,
            bytes: 260_803_668,
            sha256: "235ecd699f650ca36513b122d11ce5a80339be1388f06c33c2278368b99914e1",
        },
    ],
};

/// Twice as fast as BERT, and nearly as accurate (docs/reference/benchmarks.md).
pub const DEFAULT: &Model = &DISTILBERT;
pub const ALL: [&Model; 2] = [&DISTILBERT, &BERT];

/// The model with this name, in any case, with or without its publisher.
pub fn named(name: &str) -> Result<&'static Model> {
    let matches = |model: &&Model| {
        let short = model.name.rsplit('/').next().unwrap_or_default();
        name.eq_ignore_ascii_case(model.name) || name.eq_ignore_ascii_case(short)
    };
    ALL.into_iter().find(matches).ok_or_else(|| {
        let names = ALL.map(|model| model.name).join(" or ");
        format!("the model {name} is not supported; choose {names}").into()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn models_are_found_by_full_or_short_name() {
        assert_eq!(named("distilbert-ner").unwrap().name, DISTILBERT.name);
        assert_eq!(named("dslim/bert-base-NER").unwrap().name, BERT.name);
        assert!(named("bert").unwrap_err().to_string().contains(DISTILBERT.name));
    }
}
