//! Conversions between the service's records and API types: drafts and their events.

use attestry_api::{
    portal::{
        DraftEvent, DraftEventData, DraftFileInfo, DraftInfo, DraftRequest, TaskDraftRequest,
    },
    problem::Problem,
    server::{
        bridge::{FromRecord, ParseInto},
        format::time,
    },
};

use crate::portal::{Content, Draft, DraftFile, Event, NewDraft, Part};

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
        TaskDraftRequest::from(request).parse_into()
    }
}

impl ParseInto<NewDraft> for TaskDraftRequest {
    type Error = Problem;

    fn parse_into(self) -> Result<NewDraft, Problem> {
        let Self { external_id, contractor, title, occupation, return_url, files, .. } = self;
        let files = files.into_iter().map(file_of).collect::<Result<_, _>>()?;
        let content = Content { title, occupation, return_url, files };
        Ok(NewDraft { external_id, contractor, content })
    }
}

/// [`DraftInfo::of`] puts the service's address before the signing path.
impl FromRecord<Draft> for DraftInfo {
    fn from_record(draft: Draft) -> Self {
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
            signing_url: format!("/drafts/{}", draft.id),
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
