//! Conversions between the service's records and API types: notices.

use attestry_api::{
    legal::notices::{AffectedRelease, CaseStateInfo, PublicCaseInfo},
    server::format::{counted, time},
};

use crate::legal::cases::PublicCase;

impl From<PublicCase> for PublicCaseInfo {
    fn from(case: PublicCase) -> Self {
        let state = |(state, at): (attestry_proof::payload::case::CaseState, i64)| CaseStateInfo {
            state: state.as_str().to_owned(),
            at: time(at),
        };
        Self {
            id: case.id,
            opened_index: case.opened.0,
            class: case.class,
            state: case.state.as_str().to_owned(),
            history: case.history.into_iter().map(state).collect(),
            erased: case.erased,
            releases: case
                .releases
                .into_iter()
                .map(|(program, version)| AffectedRelease { program, version })
                .collect(),
            recipients: counted(case.recipients),
        }
    }
}
