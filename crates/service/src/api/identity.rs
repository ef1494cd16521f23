//! Conversions between the service's records and API types: programs and sessions.

use attestry_api::server::bridge::{CsrfToken, FromRecord, ProgramLabels};

use crate::identity::{programs::ProgramProfile, sessions::SessionSecret};

impl FromRecord<ProgramProfile> for ProgramLabels {
    fn from_record(ProgramProfile { title, client }: ProgramProfile) -> Self {
        Self { title, client }
    }
}

impl FromRecord<&SessionSecret> for CsrfToken {
    fn from_record(secret: &SessionSecret) -> Self {
        Self(secret.csrf_token())
    }
}
