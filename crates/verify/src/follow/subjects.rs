//! Every entry about each subject, so that an omission from an audit pack can be detected.
//!
//! A count and a running hash would only check a pack that has all of a subject's entries. Reading a submission
//! adds one, so each entry is listed.

use std::collections::BTreeMap;

use attestry_proof::hash::Hash;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Entries by subject, in log order.
pub(super) type Subjects = BTreeMap<Uuid, Vec<Listed>>;

/// An entry's position and the first half of its leaf hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct Listed {
    pub(crate) index: u64,
    leaf: [u8; 16],
}

impl Listed {
    pub(crate) fn new(index: u64, leaf: Hash) -> Self {
        Self { index, leaf: std::array::from_fn(|place| leaf.0[place]) }
    }
}

impl From<Listed> for String {
    fn from(Listed { index, leaf }: Listed) -> Self {
        format!("{index}:{:032x}", u128::from_be_bytes(leaf))
    }
}

impl TryFrom<String> for Listed {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let parsed = text.split_once(':').and_then(|(index, leaf)| {
            let leaf = u128::from_str_radix(leaf, 16).ok()?.to_be_bytes();
            Some(Self { index: index.parse().ok()?, leaf })
        });
        parsed.ok_or("not a position and a hash")
    }
}
