//! Conversions between the store's records and API types: service accounts and drafts.

use attestry_store::portal::AccountRecord;

use super::{
    bridge::{FromRecord, ParseInto},
    format::time,
};
use crate::{
    portal::{DraftInfo, ServiceAccountInfo, TaskDraftRequest},
    problem::Problem,
};

impl From<AccountRecord> for ServiceAccountInfo {
    fn from(account: AccountRecord) -> Self {
        Self {
            name: account.name,
            scopes: account.scopes.split(' ').map(str::to_owned).collect(),
            revoked: account.token_digest.is_none(),
            created_at: time(account.created_at),
            token: None,
            webhook_secret: None,
        }
    }
}

impl TaskDraftRequest {
    /// The service's `NewDraft`, and its prompt unless that is blank.
    #[doc(hidden)]
    pub fn into_parts<NewDraft>(mut self) -> Result<(NewDraft, Option<String>), Problem>
    where
        Self: ParseInto<NewDraft, Error = Problem>,
    {
        let prompt = self.prompt.take().filter(|it| !it.trim().is_empty());
        Ok((self.parse_into()?, prompt))
    }
}

impl DraftInfo {
    #[doc(hidden)]
    pub fn of<Draft>(draft: Draft, base_url: &str) -> Self
    where
        Self: FromRecord<Draft>,
    {
        let info = Self::from_record(draft);
        Self { signing_url: format!("{base_url}{}", info.signing_url), ..info }
    }
}
