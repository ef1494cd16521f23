//! Loads the members of a download ahead of the thread that sends them, many at a time.

use std::{io, sync::Arc};

use attestry_proof::{
    manifest::Role,
    release::{Member, MemberOpenings},
};
use attestry_store::{
    releases::MemberRecord,
    sets::{SET_SIZE, in_sets, regroup},
};
use attestry_vault::VaultError;
use futures_util::{StreamExt as _, stream, stream::BoxStream};

use super::{
    ReleasesService,
    evidence::{Download, Proven},
    facts::Attestations,
};
use crate::{ServiceError, boxed};

/// A member with more files has its lists loaded when its turn comes.
const FILES_MAX: u64 = 32;
/// Most bytes of one member's files that are decrypted ahead.
const BYTES_MAX: u64 = 128 << 10;
/// The set that is being sent, and two more, so that one is decrypted while the other waits for the database.
const SETS_IN_MEMORY: usize = 3;

/// The parts of a member to load.
#[derive(Clone, Copy)]
pub(super) struct Parts {
    /// Attestations and statuses.
    pub(super) evidence: bool,
    pub(super) lists: bool,
    /// Only together with the lists.
    pub(super) files: bool,
}

impl Parts {
    pub(super) const ALL: Self = Self { evidence: true, lists: true, files: true };
    pub(super) const EVIDENCE: Self = Self { evidence: true, lists: false, files: false };
    pub(super) const LISTS: Self = Self { evidence: false, lists: true, files: false };
    pub(super) const FILES: Self = Self { evidence: false, lists: true, files: true };
}

/// What is sent of a member, as far as it is small enough to wait in memory.
#[derive(Default)]
pub(super) struct Loaded {
    pub(super) attestations: Attestations,
    /// See [`ReleasesService::narrowing_status`].
    pub(super) narrowing: Vec<Proven>,
    pub(super) openings: Option<MemberOpenings>,
    /// The content of its first files, in the order of its lists.
    pub(super) files: Vec<Vec<u8>>,
}

impl ReleasesService {
    /// One item for each member of a page. It is `None` if the member is not current or could not be loaded, so that an error
    /// matters only if that member is then really sent.
    pub(super) fn load_ahead(
        self: &Arc<Self>,
        download: &Arc<Download>,
        page: &[MemberRecord],
        mut parts: Parts,
    ) -> BoxStream<'static, Option<Loaded>> {
        // Only a few downloads at a time keep lists and files in memory.
        let memory = self.kernel.read_ahead.try_acquire();
        parts.lists &= memory.is_some();
        let sets = Vec::from_iter(page.chunks(SET_SIZE).map(<[_]>::to_vec));
        let (service, download) = (Arc::clone(self), Arc::clone(download));
        let load = move |set: Vec<MemberRecord>| {
            let _held = &memory;
            let (service, download, count) =
                (Arc::clone(&service), Arc::clone(&download), set.len());
            let task = tokio::spawn(async move {
                let load = async |record: &MemberRecord| match record.current {
                    true => service.load_member(&record.member, &download, parts).await.ok(),
                    false => None,
                };
                in_sets(Vec::from_iter(set.iter().map(load))).await
            });
            async move { task.await.unwrap_or_else(|_| Vec::from_iter((0..count).map(|_| None))) }
        };
        stream::iter(sets).map(load).buffered(SETS_IN_MEMORY).flat_map(stream::iter).boxed()
    }

    /// What is sent of a member whose turn has come; `None` if it is damaged. A file cannot be taken back once it is begun, so a
    /// member that has failed before is first read to its end.
    #[boxed]
    pub(super) async fn unless_damaged(
        &self,
        member: &Member,
        ahead: Option<Loaded>,
        download: &Download,
    ) -> Result<Option<Loaded>, ServiceError> {
        let id = member.submission;
        if ahead.is_some() && !self.suspects.lock().contains(&id) {
            return Ok(ahead);
        }
        let checked = async {
            let (openings, _turn) = self.openings_of(member, download.is_by_link).await?;
            for file in openings.request.files().iter().chain(openings.deliverable.files()) {
                let opened =
                    self.kernel.vault.open_file(id, file.sha256, Some(0..file.size)).await?;
                let mut pieces = opened.into_stream();
                while pieces.next().await.transpose().map_err(VaultError::from)?.is_some() {}
            }
            self.load_member(member, download, Parts::EVIDENCE).await
        };
        match checked.await {
            Err(error) if error.is_damage() => {
                tracing::error!(submission = %id, %error, "left out of a download, because it cannot be read; run attestry fsck");
                Ok(None)
            }
            checked => {
                self.suspects.lock().remove(&id);
                checked.map(Some)
            }
        }
    }

    /// Notes a member whose sending failed, unless the recipient has gone or was too slow, which are errors of other kinds.
    pub(super) fn suspect(&self, member: &Member, error: &io::Error) {
        if error.kind() == io::ErrorKind::Other {
            self.suspects.lock().insert(member.submission);
        }
    }

    #[boxed]
    async fn load_member(
        &self,
        member: &Member,
        download: &Download,
        parts: Parts,
    ) -> Result<Loaded, ServiceError> {
        let (id, mut loaded) = (member.submission, Loaded::default());
        if parts.evidence {
            loaded.attestations = self.released_attestations(id, &download.snapshot).await?;
            regroup().await;
            for record in self.records_of(&[id]).await? {
                let consent = loaded.attestations.consent;
                loaded.narrowing.extend(self.narrowing_status(download, &record, consent).await?);
            }
            regroup().await;
        }
        if parts.lists {
            loaded.openings = self.short_openings(member).await?;
        }
        let mut room = BYTES_MAX;
        let openings = loaded.openings.iter().filter(|_| parts.files);
        let sides = openings.flat_map(|it| [&it.request, &it.deliverable]);
        for file in Vec::from_iter(sides.flat_map(|side| side.files())) {
            let Some(left) = room.checked_sub(file.size) else { break };
            let opened = self.kernel.vault.open_file(id, file.sha256, Some(0..file.size)).await?;
            loaded.files.push(opened.into_bytes().await.map_err(VaultError::from)?);
            room = left;
        }
        Ok(loaded)
    }

    /// A member's lists, if they have few files.
    async fn short_openings(
        &self,
        member: &Member,
    ) -> Result<Option<MemberOpenings>, ServiceError> {
        let submission = member.submission;
        let lists = self.kernel.ledger.manifests_of(submission).await?;
        let list = |role, commitment| {
            lists.iter().find(|it| (it.role, it.commitment) == (role, commitment))
        };
        let both =
            list(Role::Request, member.request).zip(list(Role::Deliverable, member.deliverable));
        let Some((request, deliverable)) = both.filter(|it| it.0.files + it.1.files <= FILES_MAX)
        else {
            return Ok(None);
        };
        let request = self.intake.stored_manifest(submission, request.openings).await?;
        let deliverable = self.intake.stored_manifest(submission, deliverable.openings).await?;
        Ok(Some(MemberOpenings { submission, request, deliverable }))
    }
}
