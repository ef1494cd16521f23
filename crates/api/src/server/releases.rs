//! Conversions between the store's records and API types: releases.

use attestry_store::releases::ReleaseRecord;

use super::bridge::ParseInto;
use crate::releases::{ReleaseRequest, uses::ReleaseName};

impl From<&ReleaseRecord> for ReleaseName {
    fn from(record: &ReleaseRecord) -> Self {
        Self {
            id: record.id,
            program: record.program.clone(),
            version: record.version.clone(),
            purpose: record.purpose.to_string(),
            leaf: record.leaf.to_hex(),
        }
    }
}

impl ReleaseRequest {
    /// Parses the filter into the service's `Selection`; `None` if the request has no filter.
    #[doc(hidden)]
    pub fn selection<'a, Selection, E>(&'a mut self) -> Result<Option<Selection>, E>
    where
        &'a mut Self: ParseInto<Selection, Error = E>,
        Selection: Default + PartialEq,
    {
        let selection = self.parse_into()?;
        Ok((selection != Selection::default()).then_some(selection))
    }
}
