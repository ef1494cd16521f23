//! What a report says of people besides the statements. The service asserts it; nothing in a pack proves it.

use std::collections::BTreeMap;

use attestry_proof::payload::fields::Timestamp;

/// The people behind the keys of a pack, as far as its reader may know them.
#[derive(Clone, Debug, Default)]
pub struct People {
    /// By key ID. A key whose holder this reader may not know has no entry.
    pub holders: BTreeMap<String, Holder>,
    /// The releases that list the submission; `None` if this reader may not know them.
    pub releases: Option<Vec<Released>>,
}

/// The holder of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Holder {
    /// On record.
    Named {
        /// Their name.
        name: String,
        /// Their e-mail address.
        email: String,
    },
    /// Their name and address were erased.
    Erased,
    /// The key was enrolled without a name.
    Unidentified,
}

/// A release that lists the submission.
#[derive(Clone, Debug)]
pub struct Released {
    /// Its version.
    pub version: String,
    /// Its purpose.
    pub purpose: String,
    /// Each key that downloaded it, with the time of its first download.
    pub downloads: Vec<(String, Timestamp)>,
}

impl People {
    /// The name of a key's holder, or why there is none; `None` if this reader may not know.
    pub(crate) fn name(&self, key: &str) -> Option<&str> {
        Some(match self.holders.get(key)? {
            Holder::Named { name, .. } => name,
            Holder::Erased => "name erased",
            Holder::Unidentified => "no name on record",
        })
    }
}
