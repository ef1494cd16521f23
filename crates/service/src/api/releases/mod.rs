//! Conversions between the service's records and API types: releases.

mod uses;
mod withdrawals;

use attestry_api::{
    releases::{ReleaseInfo, ReleaseRequest},
    server::bridge::ParseInto,
};

use crate::releases::{ReleaseTold, Selection, SelectionError};

impl ParseInto<Selection> for &mut ReleaseRequest {
    type Error = SelectionError;

    fn parse_into(self) -> Result<Selection, SelectionError> {
        let selection: Selection = self.select.as_deref().unwrap_or_default().parse()?;
        Ok(match self.submissions.take() {
            Some(submissions) => selection.among(submissions),
            None => selection,
        })
    }
}

impl From<&ReleaseTold> for ReleaseInfo {
    fn from(ReleaseTold { record, said }: &ReleaseTold) -> Self {
        Self {
            id: record.id,
            program: said.program.to_string(),
            name: said.name.to_string(),
            version: said.version.to_string(),
            purpose: said.purpose.to_string(),
            count: said.count,
            commitment: said.commitment.to_string(),
            judged_at: said.judged_at,
            created_at: said.created_at.to_string(),
            index: record.index.0,
            leaf: record.leaf.to_hex(),
            previous: said.previous.map(|leaf| leaf.to_string()),
        }
    }
}
