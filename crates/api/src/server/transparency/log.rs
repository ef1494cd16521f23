//! Conversions between the service's records and API types: log.

use attestry_policy::clauses::ClauseText;
use attestry_proof::hash::Hash;

use crate::transparency::log::ClauseSetInfo;

impl From<&ClauseText> for ClauseSetInfo {
    fn from(text: &ClauseText) -> Self {
        Self {
            set: text.set().to_owned(),
            version: text.version().to_owned(),
            locale: text.locale().to_owned(),
            sha256: Hash(*text.sha256()).to_hex(),
            clauses: text.clauses().to_vec(),
        }
    }
}
