//! What lists call submissions, instead of their IDs.

use std::collections::BTreeMap;

use attestry_api::problem::Problem;
use attestry_http::AppState;
use attestry_proof::size::LeafIndex;
use attestry_service::ServiceError;
use chrono::DateTime;
use uuid::Uuid;

use crate::frame::Frame;

/// Most submissions that one page looks up; further ones show the start of their IDs.
const LOOKED_UP_MAX: usize = 200;

/// The names of some submissions: the title if the reader may see it, or else the date and the start of the ID.
#[derive(Debug, Default)]
pub(crate) struct SubmissionNames(BTreeMap<Uuid, String>);

impl SubmissionNames {
    pub async fn load(app: &AppState, f: &Frame, ids: &[Uuid]) -> Result<Self, Problem> {
        let Some(member) = f.member().filter(|_| !ids.is_empty()) else {
            return Ok(Self::default());
        };
        let ids = &ids[..ids.len().min(LOOKED_UP_MAX)];
        let mut names = app.service.registration.submission_titles(&member.caller.key, ids).await?;
        let ledger = app.service.ledger();
        let mut untitled =
            ledger.people().submissions_among(ids).await.map_err(ServiceError::from)?;
        untitled.retain(|record| !names.contains_key(&record.id));
        let opened: Vec<LeafIndex> = untitled.iter().map(|record| record.opened).collect();
        let times = ledger.committed_at(&opened).await.map_err(ServiceError::from)?;
        for (record, at_ms) in untitled.iter().zip(times) {
            let date = DateTime::from_timestamp_millis(at_ms.unwrap_or(0)).unwrap_or_default();
            let name = f.with("untitled-submission", "date", date.format("%Y-%m-%d"));
            names.insert(record.id, format!("{name} ({})", short_id(record.id)));
        }
        Ok(Self(names))
    }

    /// For a place that shows the ID itself.
    pub fn without_id(&self, id: Uuid) -> String {
        let name = self.0.get(&id).map_or("", String::as_str);
        name.strip_suffix(&format!(" ({})", short_id(id))).unwrap_or(name).to_owned()
    }

    pub fn has_title(&self, id: Uuid) -> bool {
        self.without_id(id) == self.of(id)
    }

    pub fn of(&self, id: Uuid) -> String {
        self.0.get(&id).cloned().unwrap_or_else(|| short_id(id))
    }
}

/// The first eight digits of an ID, by which people can match it with an e-mail or a folder.
pub(crate) fn short_id(id: Uuid) -> String {
    format!("{:08x}", id.as_fields().0)
}
