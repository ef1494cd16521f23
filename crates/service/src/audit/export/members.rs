//! Prepares the members of a combined pack in batches, on threads that run ahead of its writer.

use std::{io, sync::mpsc, thread};

use attestry_export::{archive::PackWriter, people::People};
use attestry_proof::payload::access::{AccessAct, AccessObject};
use attestry_store::sets::{SET_SIZE, in_sets, regroup, try_in_sets};
use tokio::runtime::Handle;
use uuid::Uuid;

use super::read_ahead::{self, ReadAhead};
use super::{CombinedPack, PackContent};
use crate::{ServiceError, audit::AuditService, kernel::authorize::Action};

/// With more, the writer would not keep up.
const THREADS: usize = 2;
/// Every batch but the last has a multiple of this many members.
pub(super) const BATCH_MIN: usize = SET_SIZE / 4;
/// A member with more evidence is prepared alone, when its turn has come.
const BATCHED_BYTES_MAX: usize = 384 << 10;
/// The same for its files.
const BATCHED_FILE_BYTES_MAX: u64 = 128 << 10;
const BATCHED_FILES_MAX: usize = 16;

/// A submission whose evidence is checked, and written into its own archive. That still lacks its load file and index.
pub(super) struct Member {
    pub content: PackContent,
    pub people: People,
    /// `None` if they are too large for a batch.
    pub files: Option<ReadAhead>,
    pub archive: PackWriter<Vec<u8>>,
}

/// The export of each member that has its files is logged. A submission without a [`Member`] is left to [`Members::complete`].
pub(super) type Batch = Vec<(Uuid, Option<Member>)>;

#[derive(Clone, Copy)]
pub(super) struct Members<'a> {
    pub service: &'a AuditService,
    pub runtime: &'a Handle,
    pub pack: &'a CombinedPack,
}

impl Members<'_> {
    /// Hands the batches to `write`, in order.
    pub(super) fn each_batch(
        self,
        ids: &[Uuid],
        mut write: impl FnMut(Batch) -> io::Result<()>,
    ) -> io::Result<()> {
        let batches = ids.chunks(SET_SIZE);
        // Only one pack at a time runs ahead, which bounds the memory of all.
        let turn = self.service.reading_ahead.try_lock();
        if turn.is_err() || batches.len() < 2 {
            let size = if turn.is_err() { BATCH_MIN } else { SET_SIZE };
            return ids
                .chunks(size)
                .try_for_each(|ids| write(self.batch(ids).map_err(io::Error::other)?));
        }
        thread::scope(|scope| {
            let mut queues = Vec::new();
            for first in 0..THREADS {
                let ((sender, queue), mut own) =
                    (mpsc::sync_channel(0), batches.clone().skip(first).step_by(THREADS));
                let prepare = move || own.all(|ids| sender.send(self.batch(ids)).is_ok());
                thread::Builder::new()
                    .name("pack".to_owned())
                    .stack_size(8 << 20)
                    .spawn_scoped(scope, prepare)?;
                queues.push(queue);
            }
            let mut in_order = queues.iter().cycle().take(batches.len());
            in_order.try_for_each(|queue| {
                write(queue.recv().map_err(io::Error::other)?.map_err(io::Error::other)?)
            })
        })
    }

    /// Does what the batch left undone. The inner error is about this submission alone, whose export is then not logged.
    pub(super) fn complete(
        self,
        id: Uuid,
        member: Option<Member>,
    ) -> Result<Result<Member, ServiceError>, ServiceError> {
        let is_logged = member.as_ref().is_some_and(|it| it.files.is_some());
        let member = self.runtime.block_on(async {
            let mut member = match member {
                Some(member) => member,
                None => check_and_write(self.gather(id, usize::MAX).await?)?,
            };
            if member.files.is_none() {
                member.files = Some(
                    read_ahead::read(
                        &self.service.kernel.vault,
                        id,
                        &member.content.dossier.natives(),
                    )
                    .await?,
                );
            }
            Ok(member)
        });
        if member.is_ok() && !is_logged {
            self.log(&[id])?;
        }
        Ok(member)
    }

    /// Notes a member that is left out because it is damaged. Any other error ends the pack.
    pub(super) fn leave_out(self, id: Uuid, error: ServiceError) -> io::Result<()> {
        if !error.is_damage() {
            return Err(io::Error::other(error));
        }
        tracing::error!(submission = %id, %error, "left out of a pack, because it cannot be read; run attestry fsck");
        self.pack.progress.lock().failed.push(id);
        Ok(())
    }

    pub(super) fn log(self, ids: &[Uuid]) -> Result<(), ServiceError> {
        let (CombinedPack { officer, stated, stated_without_files, gathering, .. }, act) =
            (self.pack, (AccessAct::Export, AccessObject::Record));
        let log = |id: &Uuid| {
            let stated =
                if gathering.without_files.contains(id) { stated_without_files } else { stated };
            self.service.kernel.open_sealed(officer, Action::ExportContent, *id, act, stated)
        };
        self.runtime.block_on(try_in_sets(ids.iter().map(log))).map(drop)
    }

    fn batch(self, ids: &[Uuid]) -> Result<Batch, ServiceError> {
        let gathered = self
            .runtime
            .block_on(in_sets(ids.iter().map(|id| self.gather(*id, BATCHED_BYTES_MAX))));
        let mut batch: Batch = ids
            .iter()
            .copied()
            .zip(gathered.into_iter().map(|it| it.and_then(check_and_write).ok()))
            .collect();
        self.runtime.block_on(in_sets(batch.iter_mut().map(|(id, member)| async move {
            let Some(member) = member else { return };
            let natives = member.content.dossier.natives();
            if natives.len() <= BATCHED_FILES_MAX
                && natives.iter().map(|it| it.size).sum::<u64>() <= BATCHED_FILE_BYTES_MAX
            {
                member.files =
                    read_ahead::read(&self.service.kernel.vault, *id, &natives).await.ok();
            }
        })));
        let read =
            batch.iter().filter(|(_, member)| member.as_ref().is_some_and(|it| it.files.is_some()));
        self.log(&Vec::from_iter(read.map(|(id, _)| *id)))?;
        Ok(batch)
    }

    async fn gather(
        self,
        id: Uuid,
        bytes_max: usize,
    ) -> Result<(PackContent, People), ServiceError> {
        let content = self.service.gather_within(id, &self.pack.gathering, bytes_max).await?;
        regroup().await;
        let people =
            self.service.parties_of(&content.dossier, &self.pack.gathering.downloads).await?;
        Ok((content, people))
    }
}

fn check_and_write((mut content, people): (PackContent, People)) -> Result<Member, ServiceError> {
    let dossier = &mut content.dossier;
    dossier.check().map_err(|fault| ServiceError::PackIncomplete { fault })?;
    let mut files = dossier.take_evidence_files();
    files.extend(content.records.drain(..));
    // Room for each file's headers and its line in the index.
    let mut archive =
        PackWriter::new(Vec::with_capacity(files.values().map(|it| it.len() + 1024).sum()));
    for (path, bytes) in files {
        archive.add(&path, &bytes).map_err(|error| super::scope::refused(error.to_string()))?;
    }
    Ok(Member { content, people, files: None, archive })
}
