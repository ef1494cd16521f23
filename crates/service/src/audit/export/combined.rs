//! Combined packs: chosen and authorized as a whole, before anything is written.

use std::{collections::BTreeSet, io, sync::Arc};

use attestry_export::response::Audience;
use attestry_proof::{
    format::FormatVersion,
    pack::{MAX_PACK_FILES, Reader, combined::Scope},
    payload::flags::Flag,
};
use attestry_store::{ledger::KeyRecord, sets::try_in_sets};
use bytes::Bytes;
use futures_util::Stream;
use tokio::runtime::Handle;
use uuid::Uuid;

use super::{
    PackRequest, PackScope,
    gather::Gathering,
    progress::{self, ExportProgress},
    scope::{Chosen, refused},
    writer,
};
use crate::{
    ServiceError,
    audit::AuditService,
    boxed,
    kernel::{access::Stated, authorize::Action, pieces, sync::Mutex},
    legal::cases::response::Package,
};

/// Most submissions that a report names as exported without their files.
const NAMED_MAX: usize = 10;
/// Most files in the load file: half of what an index may name.
const LISTED_MAX: u64 = MAX_PACK_FILES as u64 / 2;

/// A submission that may go into a pack.
struct Exportable {
    /// Its first entry.
    opened: u64,
    /// The most files that its pack can list.
    files: u64,
    are_files_withheld: bool,
}

/// It gives no reason, because a contractor is not told of legal holds.
fn withheld_files(submissions: &BTreeSet<Uuid>) -> String {
    let mut lines = vec!["These submissions are restricted at present, so the pack has their records but not their files:".to_owned()];
    lines.extend(submissions.iter().take(NAMED_MAX).map(Uuid::to_string));
    if submissions.len() > NAMED_MAX {
        lines.push(format!("and {} more", submissions.len() - NAMED_MAX));
    }
    lines.join("\n")
}

/// A combined pack that was authorized and is ready to be sent.
pub struct CombinedPack {
    pub(super) officer: KeyRecord,
    pub(super) stated: Stated,
    /// What is logged for a member whose files are left out.
    pub(super) stated_without_files: Stated,
    pub(super) chosen: Chosen,
    pub(super) gathering: Gathering,
    pub(super) matter: Option<Package>,
    /// Whether it has only its members' public statuses.
    pub(super) is_compact: bool,
    /// The cases whose claimant this pack is for, each with the number of its steps. They record its hash.
    pub(super) answers: Vec<(Uuid, usize)>,
    pub(super) progress: progress::Shared,
}

// A released interface. A panic can leave only the progress half updated, and that is merely displayed.
impl std::panic::RefUnwindSafe for CombinedPack {}

impl CombinedPack {
    /// The number of submissions.
    #[must_use]
    pub fn submissions(&self) -> usize {
        self.chosen.submissions.len()
    }

    /// A name to save it under, in ASCII. It reveals no more than the pack.
    #[must_use]
    pub fn file_name(&self) -> String {
        let size = self.gathering.snapshot.head.size;
        match self.chosen.named {
            Some((_, id))
                if self.chosen.about.matter
                    == Some(attestry_export::response::Audience::Claimant) =>
            {
                format!("response-for-claimant-{id}-{size}.zip")
            }
            Some((scope, id)) => format!("pack-{}-{id}-{size}.zip", scope.as_str()),
            None => format!("pack-selection-{size}.zip"),
        }
    }
}

impl AuditService {
    /// Chooses and authorizes the submissions of a combined pack. Each access is logged as the pack is sent.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] for a scope that is not the caller's, [`ServiceError::Malformed`] for one that is
    /// empty, too large or not theirs in part, and those of [`crate::Service::audit_pack`].
    #[boxed]
    pub async fn combined_pack(
        &self,
        caller: &KeyRecord,
        scope: PackScope,
        request: PackRequest,
        stated: &Stated,
    ) -> Result<CombinedPack, ServiceError> {
        self.combined_pack_in(None, caller, scope, request, stated).await
    }

    /// As [`Self::combined_pack`], in a format version that the caller names. The default is the log's.
    #[boxed]
    pub async fn combined_pack_in(
        &self,
        format: Option<FormatVersion>,
        caller: &KeyRecord,
        scope: PackScope,
        request: PackRequest,
        stated: &Stated,
    ) -> Result<CombinedPack, ServiceError> {
        self.prepare_pack(format, caller, scope, request, stated, None).await
    }

    /// The same, with the matter of a case if one is given.
    pub(super) async fn prepare_pack(
        &self,
        format: Option<FormatVersion>,
        caller: &KeyRecord,
        scope: PackScope,
        request: PackRequest,
        stated: &Stated,
        matter: Option<Package>,
    ) -> Result<CombinedPack, ServiceError> {
        let mut chosen = self.choose(caller, &scope, request.reader).await?;
        if let Some(Package { response, .. }) = &matter {
            // Unlike other outside readers, a claimant knows of the case.
            chosen.named = Some((Scope::Case, response.case));
            chosen.about.title.clone_from(&response.ground);
            chosen.about.matter = Some(response.audience);
        }
        let snapshot = self.kernel.position(request.at).await?;
        let (mut listed, ids) = (0, Vec::from_iter(std::mem::take(&mut chosen.submissions)));
        let checked = try_in_sets(
            ids.iter()
                .map(|id| self.exportable(caller, (&scope, request, snapshot.head.size), *id)),
        )
        .await?;
        let mut without_files = BTreeSet::new();
        for (id, member) in ids.iter().zip(checked) {
            if member.opened < snapshot.head.size.0 {
                chosen.submissions.insert(*id);
                listed += member.files;
                without_files.extend(member.are_files_withheld.then_some(*id));
            }
        }
        if !without_files.is_empty() {
            chosen.about.facts.push(("Files withheld", withheld_files(&without_files)));
        }
        stated.purpose.ok_or(ServiceError::PurposeMissing)?;
        if request.reader == Reader::Contractor {
            self.require_one_person(&chosen.submissions).await?;
        }
        if chosen.submissions.is_empty() && chosen.named.is_none() {
            return Err(refused("there are no submissions to export".to_owned()));
        }
        if listed > LISTED_MAX {
            return Err(refused(format!(
                "the submissions have {listed} files, and a pack can list at most {LISTED_MAX}; \
                 export several selections"
            )));
        }
        let of = format!("pack of {}", scope.description());
        let logged = |request: PackRequest| {
            let note = request.note(&of, stated.note.as_ref())?;
            Ok::<_, ServiceError>(Stated { note: Some(note), ..stated.clone() })
        };
        let stated = logged(request)?;
        let stated_without_files = if without_files.is_empty() {
            stated.clone()
        } else {
            logged(PackRequest { natives: false, ..request })?
        };
        let mut gathering = self.begin_gathering(request, format, snapshot).await?;
        gathering.without_files = without_files;
        gathering.only_case =
            matter.as_ref().filter(|_| !request.reader.is_shown_all()).map(|it| it.response.case);
        if request.at.is_some() {
            chosen.items.retain(|item| item.record.stored_at <= gathering.as_of.unix_seconds());
        }
        if scope.is_own_data_of(request.reader) && request.has_files() {
            Box::pin(self.leave_out_restricted_drafts(&mut chosen, &gathering.without_files))
                .await?;
        }
        Box::pin(self.refuse_pending_erasures(&chosen, &gathering)).await?;
        if chosen.named.is_none() {
            Box::pin(self.require_any_readable(&chosen.submissions, &gathering)).await?;
        }
        chosen.about.other = self.describe_items(&chosen.items).await?;
        let answers = match (&scope, &matter) {
            (PackScope::Person(person), _) if scope.is_own_data_of(request.reader) => {
                Box::pin(self.legal.access_requests_of(caller, *person)).await?
            }
            (_, Some(it)) if it.response.audience == Audience::Claimant => {
                vec![(it.response.case, it.steps)]
            }
            _ => Vec::new(),
        };
        let progress = ExportProgress {
            is_running: true,
            total: chosen.submissions.len(),
            ..ExportProgress::default()
        };
        Ok(CombinedPack {
            officer: caller.clone(),
            progress: Arc::new(Mutex::new(progress)),
            stated,
            stated_without_files,
            chosen,
            gathering,
            is_compact: matter.as_ref().is_some_and(|it| it.is_compact),
            matter,
            answers,
        })
    }

    /// Leaves out the drafts whose erasure is ordered, those of these submissions, and those with a claimed file.
    async fn leave_out_restricted_drafts(
        &self,
        chosen: &mut Chosen,
        submissions: &BTreeSet<Uuid>,
    ) -> Result<(), ServiceError> {
        let orders = self.kernel.ledger.legal().erasures_pending(None, u32::MAX).await?;
        let mut restricted = BTreeSet::from_iter(orders.iter().map(|it| it.target.submission));
        for item in &chosen.items {
            let files = Vec::from_iter(item.files.iter().map(|it| it.sha256));
            if submissions.contains(&item.record.id) || self.legal.is_any_claimed(&files).await? {
                restricted.insert(item.record.vault_id);
            }
        }
        let left_out = chosen.items.extract_if(.., |it| restricted.contains(&it.record.vault_id));
        let drafts = Vec::from_iter(left_out.map(|it| it.record.id.to_string()));
        if !drafts.is_empty() {
            let text = format!("These drafts are restricted at present:\n{}", drafts.join("\n"));
            chosen.about.facts.push(("Drafts withheld", text));
        }
        Ok(())
    }

    /// Refuses content that is still stored although its erasure is ordered. Only `legal` may have such a draft.
    async fn refuse_pending_erasures(
        &self,
        chosen: &Chosen,
        gathering: &Gathering,
    ) -> Result<(), ServiceError> {
        let request = gathering.request;
        if !super::shows_file_lists(request.reader) {
            return Ok(());
        }
        for order in self.kernel.ledger.legal().erasures_pending(None, u32::MAX).await? {
            let id = order.target.submission;
            if request.has_files()
                && request.reader != Reader::Legal
                && let Some(draft) = chosen.items.iter().find(|it| it.record.vault_id == id)
            {
                return Err(request.files_refused(&format!(
                    "draft {} has content whose erasure is ordered",
                    draft.record.id
                )));
            }
            if order.target.files.is_none()
                && chosen.submissions.contains(&id)
                && let Err(ServiceError::Erased { .. }) = self.gather_readable(id, gathering).await
            {
                return Err(refused(format!(
                    "submission {id} is being erased; export again when that is complete"
                )));
            }
        }
        Ok(())
    }

    /// A selection is signed under its first member, so it cannot be empty.
    async fn require_any_readable(
        &self,
        submissions: &BTreeSet<Uuid>,
        gathering: &Gathering,
    ) -> Result<(), ServiceError> {
        let mut outcome = Ok(());
        for id in submissions {
            outcome = self.gather_readable(*id, gathering).await.map(drop);
            if !outcome.as_ref().is_err_and(ServiceError::is_damage) {
                break;
            }
        }
        outcome
    }

    /// A pack for a contractor has each submission's names and answers, so it must not have anyone else's work.
    async fn require_one_person(&self, submissions: &BTreeSet<Uuid>) -> Result<(), ServiceError> {
        let mut people = BTreeSet::new();
        for record in self.kernel.records_of(&Vec::from_iter(submissions.iter().copied())).await? {
            people.insert(self.kernel.key(record.owner).await?.person.ok_or(record.owner));
        }
        if people.len() > 1 {
            return Err(refused(format!(
                "these submissions are by {} contractors, and a pack for one of them must not name \
                 the others; export one person's data, or a selection of their submissions",
                people.len()
            )));
        }
        Ok(())
    }

    /// Checks that the caller may export a submission.
    async fn exportable(
        &self,
        caller: &KeyRecord,
        (scope, request, size): (&PackScope, PackRequest, attestry_proof::size::TreeSize),
        id: Uuid,
    ) -> Result<Exportable, ServiceError> {
        let found = self.kernel.submission_for(caller, Action::ExportContent, id).await;
        let record = match found.map(|(record, _)| record) {
            Err(ServiceError::NotFound { .. } | ServiceError::Forbidden(_))
                if !matches!(scope, PackScope::Submissions(_)) =>
            {
                return Err(refused(
                    "you may not export some of these submissions, because they are your own or \
                     another program's; ask another legal officer, or export a selection"
                        .to_owned(),
                ));
            }
            found => found?,
        };
        let are_files_withheld = match request.require_deliverable(&record, size) {
            // A person cannot select other submissions, and has a right to the rest of their data.
            Err(_) if scope.is_own_data_of(request.reader) => true,
            Ok(()) if scope.is_own_data_of(request.reader) && request.has_files() => {
                self.has_claimed_copy(id).await?
            }
            checked => checked.map(|()| false)?,
        };
        attestry_store::sets::regroup().await;
        let lists = match self.kernel.ledger.manifests_of(id).await.map_err(ServiceError::from) {
            // The pack will name it as unreadable.
            Err(error) if error.is_damage() => Vec::new(),
            lists => lists?,
        };
        let files = lists.iter().map(|list| list.files).sum();
        Ok(Exportable { opened: record.opened.0, files, are_files_withheld })
    }

    /// Whether a submission has a copy of claimed or banned content, and no officer has waived that flag.
    async fn has_claimed_copy(&self, id: Uuid) -> Result<bool, ServiceError> {
        let mut flagged = self.kernel.ledger.duplicates().flagged(id).await?;
        flagged.retain(|it| matches!(it.flag, Flag::DisputedContent | Flag::ErasedContent));
        if flagged.is_empty() {
            return Ok(false);
        }
        match self.kernel.statements_about(id).await {
            Ok(about) => Ok(flagged.iter().any(|it| about.waiver_of(it.flag, it.since).is_none())),
            Err(error) if error.is_damage() => Ok(true),
            Err(error) => Err(error),
        }
    }

    /// Writes a combined pack into a stream, which ends with an error if anything fails.
    pub(in crate::audit) fn send_combined_pack(
        self: Arc<Self>,
        pack: CombinedPack,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        let runtime = Handle::current();
        pieces::send(self.kernel.streams.clone(), move |sink| {
            writer::write(&self, &runtime, pack, sink)
        })
    }
}
