//! Conversions between the service's records and API types: sessions.

use attestry_store::identity::sessions::SessionRecord;

use crate::{
    identity::sessions::{SessionAnswer, SessionInfo},
    server::bridge::{CsrfToken, FromRecord},
};

impl From<&SessionRecord> for SessionInfo {
    fn from(record: &SessionRecord) -> Self {
        Self {
            id: record.id,
            thumbprint: record.thumbprint.to_string(),
            method: record.method.as_str().to_owned(),
            created_at: record.created_at,
            last_used_at: record.last_used_at,
            expires_at: record.expires_at,
        }
    }
}

impl SessionAnswer {
    /// What a page has to know about its session.
    #[doc(hidden)]
    pub fn new<'a, Secret>(record: &SessionRecord, secret: &'a Secret) -> Self
    where
        CsrfToken: FromRecord<&'a Secret>,
    {
        Self { session: record.into(), csrf_token: CsrfToken::from_record(secret).0 }
    }
}
