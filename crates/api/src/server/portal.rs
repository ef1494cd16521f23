//! Conversions between the service's records and API types: service accounts, drafts and their events.

use attestry_service::portal::{Content, Draft, DraftFile, Event, NewDraft, Part};
use attestry_store::portal::AccountRecord;

use crate::{
    portal::{
        DraftEvent, DraftEventData, DraftFileInfo, DraftInfo, DraftRequest, ServiceAccountInfo,
        TaskDraftRequest,
    },
    problem::Problem,
    server::format::time,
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

fn file_of(file: DraftFileInfo) -> Result<DraftFile, Problem> {
    let parts = [Part::Prompt, Part::Reference, Part::Rubric, Part::Deliverable];
    let part = parts.into_iter().find(|part| part.as_str() == file.part).ok_or_else(|| {
        Problem::malformed("a file's part must be prompt, reference, rubric or deliverable")
    })?;
    let unreadable = |_| Problem::malformed("a SHA-256 hash must be 64 lowercase hex digits");
    let sha256 = file.sha256.parse().map_err(unreadable)?;
    Ok(DraftFile { part, path: file.path, size: file.size, sha256 })
}

impl TryFrom<DraftRequest> for NewDraft {
    type Error = Problem;

    fn try_from(request: DraftRequest) -> Result<Self, Problem> {
        Ok(TaskDraftRequest::from(request).into_parts()?.0)
    }
}

impl TaskDraftRequest {
    /// The draft, and its prompt unless that is blank.
    #[doc(hidden)]
    pub fn into_parts(self) -> Result<(NewDraft, Option<String>), Problem> {
        let Self { external_id, contractor, title, prompt, occupation, return_url, files } = self;
        let files = files.into_iter().map(file_of).collect::<Result<_, _>>()?;
        let content = Content { title, occupation, return_url, files };
        Ok((
            NewDraft { external_id, contractor, content },
            prompt.filter(|it| !it.trim().is_empty()),
        ))
    }
}

impl DraftInfo {
    #[doc(hidden)]
    pub fn of(draft: Draft, base_url: &str) -> Self {
        let (title, files) = draft.content.map(|it| (it.title, it.files)).unwrap_or_default();
        let files = files.into_iter().map(|file| DraftFileInfo {
            part: file.part.as_str().to_owned(),
            path: file.path,
            size: file.size,
            sha256: file.sha256.to_string(),
        });
        Self {
            id: draft.id,
            external_id: draft.external_id,
            contractor: draft.contractor,
            status: draft.status.as_str().to_owned(),
            signing_url: format!("{base_url}/drafts/{}", draft.id),
            created_at: time(draft.created_at),
            held: draft.is_held,
            title,
            files: files.collect(),
            missing: draft.missing.iter().map(ToString::to_string).collect(),
            outcome: None,
        }
    }
}

impl From<Event> for DraftEvent {
    fn from(event: Event) -> Self {
        let (kind, status) = (event.kind(), event.status.as_str().to_owned());
        let data = DraftEventData { draft: event.draft, external_id: event.external_id, status };
        Self { id: event.id, kind, timestamp: time(event.at), data }
    }
}
