//! A release on its way to a consumer: a tar archive, written while it is sent.
//!
//! First `statements/` and `checkpoint`, for plain tools with `members.jsonl` before them; then for each
//! member in ascending order `openings/<id>` (a line of `openings.jsonl`), `attestations/<id>` (signed
//! envelopes with their facts, one after the other) and its files.
//! On request, a member that the client has, and that was amended since the release, gets its newest status and attestations in `restated/`.
//! Members that may not be handed over any more have the published words about them instead. A damaged one is left out.

use std::{
    collections::{BTreeSet, HashSet},
    io::{self, Read, Write as _},
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    manifest::{Manifest, Role},
    payload::withdrawal::Purpose,
    release::{LINE_BYTES, Member, MemberOpenings},
    size::TreeSize,
};
use attestry_store::{ledger::SubmissionRecord, releases::MemberRecord};
use attestry_vault::ObjectError;
use bytes::{Buf as _, Bytes};
use futures_util::{Stream, StreamExt as _, stream::BoxStream};
use tar::{Builder, Header};
use tokio::runtime::Handle;
use uuid::Uuid;

use super::{
    MEMBERS_PER_PAGE, ReleasesService,
    ahead::{Loaded, Parts},
    delivery::{DeliveryRecord, MEMBERS_PER_RECORD},
    evidence::{Download, Proven},
};
use crate::{
    ServiceError,
    intake::manifests::ListsTurn,
    kernel::{
        authorize::{Action, Thing},
        pieces,
    },
};

/// The list of all members.
const MEMBERS: &str = "members.jsonl";
/// About one round trip to a database, so that a new answer could be just as old.
const COMPARISON_AGE_MAX: Duration = Duration::from_millis(1);

impl ReleasesService {
    /// Writes what belongs to a release into a stream.
    pub(super) fn send_release(
        self: Arc<Self>,
        download: Download,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        let runtime = Handle::current();
        let turns =
            if download.is_by_link { &self.kernel.link_streams } else { &self.kernel.streams };
        pieces::send(turns.clone(), move |sink| {
            let download = Arc::new(download);
            let mut archive = Archive {
                builder: Builder::new(sink),
                runtime,
                is_in_entry: false,
                compared: None,
            };
            let mut delivery = DeliveryRecord::new(&self, &download);
            self.write_release(&download, &mut delivery, &mut archive)
                .inspect_err(|error| archive.cut(error))?;
            archive.builder.into_inner()?.flush()?;
            archive.runtime.block_on(delivery.finish());
            Ok(())
        })
    }

    fn write_release(
        self: &Arc<Self>,
        download: &Arc<Download>,
        delivery: &mut DeliveryRecord<'_>,
        archive: &mut Archive,
    ) -> io::Result<()> {
        // Until its first page is recorded, a download counts for every member.
        let release = download.release.record.id;
        let (mut page, mut read_at) = (Vec::new(), Some(archive.wait(self.committed_size())?));
        for id in &download.again {
            page.extend(archive.wait(self.member_now(release, *id))?);
        }
        let run = archive.wait(self.members_after(release, download.after, MEMBERS_PER_RECORD))?;
        archive.wait(delivery.begin_page(&page, &run))?;
        let mut has_more = run.len() == MEMBERS_PER_RECORD as usize;
        page.extend(run);

        if download.is_for_plain_tools {
            self.write_for_plain_tools(download, archive)?;
        }
        archive.add_statements(archive.wait(self.release_evidence(download))?)?;
        let explained = self.write_words(download, archive)?;
        // After the words: whoever has this checkpoint knows that all other members are still as released.
        archive.add("checkpoint", &download.snapshot.note)?;
        let (mut known, mut late) = (HashSet::new(), BTreeSet::new());
        loop {
            let mut ahead = self.load_ahead(download, &page, Parts::ALL);
            for MemberRecord { member, current } in &page {
                let (id, loaded) =
                    (member.submission, archive.runtime.block_on(ahead.next()).flatten());
                archive.wait(self.require_entitled(download))?;
                // It may have lost its clearance while others were sent.
                let is_current = if self.is_unchanged(&mut read_at, archive)? {
                    *current
                } else {
                    archive.wait(self.member_now(release, id))?.is_some_and(|it| it.current)
                };
                if !delivery.admits(id, is_current) {
                    late.extend((!explained.contains(&id)).then_some(id));
                    continue;
                }
                // A damaged member gets no statuses: an earlier suspension would pass for the reason why it is missing.
                let loaded = archive.wait(self.unless_damaged(member, loaded, download))?;
                if let Some(loaded) = loaded {
                    let state = (&mut known, &mut read_at);
                    self.write_member((member, loaded), download, state, archive)
                        .inspect_err(|error| self.suspect(member, error))?;
                } else {
                    delivery.admits(id, false);
                }
            }
            if !has_more {
                return self.write_late_words(download, late, &explained, archive);
            }
            let after = page.last().map(|it| it.member.submission);
            read_at = Some(archive.wait(self.committed_size())?);
            page = archive.wait(self.members_after(release, after, MEMBERS_PER_RECORD))?;
            has_more = page.len() == MEMBERS_PER_RECORD as usize;
            archive.wait(delivery.begin_page(&[], &page))?;
        }
    }

    /// The size of the log in the database, where another node may have appended.
    async fn committed_size(&self) -> Result<TreeSize, ServiceError> {
        Ok(self.kernel.ledger.head().await?.map_or(TreeSize(0), |head| head.size))
    }

    /// Whether the log still has the size at which a page was read. A member loses its clearance only with an entry. Once the
    /// log has grown, the size is forgotten.
    ///
    /// Small members go out together in one piece, so they share one comparison, unless that piece takes long to fill.
    fn is_unchanged(
        &self,
        read_at: &mut Option<TreeSize>,
        archive: &mut Archive,
    ) -> io::Result<bool> {
        let is_recent = archive.compared.is_some_and(|(piece, at)| {
            piece == archive.pieces_sent() && at.elapsed() < COMPARISON_AGE_MAX
        });
        if read_at.is_some() && !is_recent {
            let size = archive.wait(self.committed_size())?;
            read_at.take_if(|it| *it != size);
            archive.compared = Some((archive.pieces_sent(), Instant::now()));
        }
        Ok(read_at.is_some())
    }

    async fn member_now(
        &self,
        release: Uuid,
        id: Uuid,
    ) -> Result<Option<MemberRecord>, ServiceError> {
        let before = id.as_u128().checked_sub(1).map(Uuid::from_u128);
        Ok(self
            .members_after(release, before, 1)
            .await?
            .pop()
            .filter(|it| it.member.submission == id))
    }

    /// The list of members, unless it is there already; and the checkpoint under a name of its own, since
    /// whoever goes on writes over the first one, which proves what came with it.
    fn write_for_plain_tools(&self, download: &Download, archive: &mut Archive) -> io::Result<()> {
        if download.after.is_none() {
            let (after, page, runtime) = (None, Bytes::new(), archive.runtime.clone());
            let lines = Lines { service: self, download, after, page, runtime };
            archive.add_from(MEMBERS, download.release.said.count * LINE_BYTES as u64, lines)?;
        }
        let note = &download.snapshot.note;
        archive.add(&format!("statements/{}.checkpoint", Hash::of(note)), note)
    }

    /// Whoever takes the release may do so still: a key can end and rules can change while it is sent.
    pub(super) async fn require_entitled(&self, download: &Download) -> Result<(), ServiceError> {
        let key = self.kernel.valid_key(download.by).await?;
        let program = &download.release.record.program;
        self.kernel.authorize(Some(&key), Action::DownloadRelease, Thing::Program(program))
    }

    /// Fails unless a member may still be sent.
    pub(super) async fn require_current(
        &self,
        download: &Download,
        member: &Member,
    ) -> Result<(), ServiceError> {
        match self.member_now(download.release.record.id, member.submission).await? {
            Some(record) if record.current && record.member == *member => Ok(()),
            _ => Err(ServiceError::NotFound {
                what: "member of the release",
                id: member.submission.to_string(),
            }),
        }
    }

    /// The statuses of members that lost their clearance during the download, under a newer checkpoint: the `late` ones that
    /// were left out, and those that were already sent. Our clients ask again instead, and get everything under one checkpoint.
    fn write_late_words(
        &self,
        download: &Download,
        mut late: BTreeSet<Uuid>,
        explained: &HashSet<Uuid>,
        archive: &mut Archive,
    ) -> io::Result<()> {
        if !download.is_for_plain_tools {
            return Ok(());
        }
        let (release, mut after) = (download.release.record.id, None);
        while let page @ [.., last] =
            &archive.wait(self.members_after(release, after, MEMBERS_PER_PAGE))?[..]
        {
            after = Some(last.member.submission);
            let absent = page.iter().filter(|it| !it.current).map(|it| it.member.submission);
            late.extend(absent.filter(|id| !explained.contains(id)));
        }
        if late.is_empty() {
            return Ok(());
        }
        archive.runtime.block_on(self.publish_statuses(late.iter().copied()));
        let snapshot = archive.wait(self.kernel.position(None))?;
        late.iter().try_for_each(|id| {
            archive.add_statements(
                archive.wait(self.words_since(&download.release, &snapshot, *id))?.statuses,
            )
        })
    }

    /// The statuses of members that are not sent, wherever the download begins. Returns the members whose newest status is among them.
    fn write_words(&self, download: &Download, archive: &mut Archive) -> io::Result<HashSet<Uuid>> {
        let (release, mut after, mut explained) =
            (download.release.record.id, None, HashSet::new());
        loop {
            let page = archive.wait(self.members_after(release, after, MEMBERS_PER_PAGE))?;
            let Some(last) = page.last() else { return Ok(explained) };
            after = Some(last.member.submission);
            for record in page.iter().filter(|record| !record.current) {
                let id = record.member.submission;
                let words =
                    archive.wait(self.words_since(&download.release, &download.snapshot, id))?;
                explained.extend(words.are_complete.then_some(id));
                archive.add_statements(words.statuses)?;
            }
            let received =
                page.iter().filter(|it| it.current && Some(it.member.submission) <= download.after);
            let received: Vec<Uuid> = received.map(|it| it.member.submission).collect();
            for record in archive.wait(self.records_of(&received))? {
                if record.said.0 >= download.release.said.judged_at {
                    self.write_restated(&record, download, archive)?;
                }
            }
        }
    }

    /// Updates a member that the consumer has, and about which something was said since the release.
    fn write_restated(
        &self,
        record: &SubmissionRecord,
        download: &Download,
        archive: &mut Archive,
    ) -> io::Result<()> {
        if !download.takes_restated {
            // The consent in the consumer's copy may be wider than the newest.
            let status =
                self.narrowing_status(download, record, Purpose::ALL.iter().copied().collect());
            return archive.add_statements(archive.wait(status)?);
        }
        // Always the newest status, because the copy may have an earlier one with fewer purposes.
        for status in archive.wait(self.clearing_status(download, record))? {
            archive.add(&format!("restated/{}", status.name), &status.bytes)?;
        }
        let (snapshot, judged_at) = (&download.snapshot, download.release.said.judged_at);
        if !record.last_attested.is_some_and(|it| (judged_at..snapshot.head.size.0).contains(&it.0))
        {
            return Ok(());
        }
        let attestations = match archive
            .runtime
            .block_on(self.released_attestations(record.id, snapshot))
        {
            Err(error) if error.is_damage() => {
                tracing::error!(submission = %record.id, %error, "not updated in a download, because it cannot be read; run attestry fsck");
                return Ok(());
            }
            read => read.map_err(io::Error::other)?,
        };
        for key in attestations.signers {
            archive.add_statements(archive.wait(self.key_evidence(key, snapshot))?)?;
        }
        archive.add(&format!("restated/{}", record.id), &attestations.statements.concat())
    }

    pub(super) async fn records_of(
        &self,
        members: &[Uuid],
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        if members.is_empty() {
            return Ok(Vec::new());
        }
        Ok(self.kernel.ledger.people().submissions_among(members).await?)
    }

    fn write_member(
        &self,
        (member, loaded): (&Member, Loaded),
        download: &Download,
        (known, read_at): (&mut HashSet<Thumbprint>, &mut Option<TreeSize>),
        archive: &mut Archive,
    ) -> io::Result<()> {
        let (id, checked_at) = (member.submission, archive.pieces_sent());
        let (openings, _turn) = match loaded.openings {
            Some(openings) => (openings, ListsTurn::default()),
            None => archive.wait(self.openings_of(member, download.is_by_link))?,
        };
        for key in loaded.attestations.signers {
            if known.insert(key) {
                let statements = self.key_evidence(key, &download.snapshot);
                archive.add_statements(archive.wait(statements)?)?;
            }
        }
        archive.add_statements(loaded.narrowing)?;
        archive.add(&format!("attestations/{id}"), &loaded.attestations.statements.concat())?;
        archive.add(&format!("openings/{id}"), &openings.to_line())?;
        let begun = download.begun.filter(|begun| begun.submission == id);
        let (whole, bytes) = begun.map_or((0, 0), |begun| (begun.files, begun.bytes));
        let sides = [&openings.request, &openings.deliverable].into_iter();
        let files = sides.flat_map(|side| side.files().iter().map(move |file| (side.role(), file)));
        for (number, (role, file)) in files.enumerate().skip(whole) {
            let path = format!("submissions/{id}/{}/{}", role.as_str(), file.path);
            let from = if number == whole { bytes.min(file.size) } else { 0 };
            let content = loaded.files.get(number);
            // Time has passed since the member was checked only if it waited for the database or for the recipient.
            let has_waited = content.is_none() || archive.pieces_sent() != checked_at;
            if has_waited && !self.is_unchanged(read_at, archive)? {
                archive.wait(self.require_current(download, member))?;
            }
            if let Some(content) = content {
                archive.add(&path, &content[from as usize..])?;
                continue;
            }
            let rest = Some(from..file.size);
            let opened = archive
                .wait(async { Ok(self.kernel.vault.open_file(id, file.sha256, rest).await?) })?;
            archive.add_file(&path, file.size - from, opened.into_stream())?;
        }
        Ok(())
    }

    /// The file lists that the release commits to.
    pub(super) async fn openings_of(
        &self,
        member: &Member,
        by_link: bool,
    ) -> Result<(MemberOpenings, ListsTurn), ServiceError> {
        let lists = [member.request, member.deliverable];
        let turn = self
            .intake
            .lists
            .to_send(self.intake.bytes_of_lists(member.submission, &lists).await?, by_link)
            .await?;
        let request = self.openings(member.submission, Role::Request, member.request).await?;
        let deliverable =
            self.openings(member.submission, Role::Deliverable, member.deliverable).await?;
        Ok((MemberOpenings { submission: member.submission, request, deliverable }, turn))
    }

    pub(super) async fn openings(
        &self,
        submission: Uuid,
        role: Role,
        commitment: Hash,
    ) -> Result<Manifest, ServiceError> {
        let record = self.kernel.ledger.manifest(submission, commitment).await?;
        let record = record.filter(|record| record.role == role);
        let record = record.ok_or(ServiceError::ManifestNotStored { submission, commitment })?;
        self.intake.stored_manifest(submission, record.openings).await
    }
}

/// The archive, and what waits for the stores.
struct Archive {
    builder: Builder<pieces::Sink>,
    runtime: Handle,
    is_in_entry: bool,
    /// During which piece, and when, the log's size was last compared.
    compared: Option<(u64, Instant)>,
}

impl Archive {
    /// Ends the archive so that `tar` fails too. It takes an end between two entries for a complete archive, so there the
    /// last block announces a long name that never comes.
    fn cut(&mut self, cause: &io::Error) {
        let mut announcement = header(1024);
        announcement.set_entry_type(tar::EntryType::GNULongName);
        announcement.set_cksum();
        let (sink, last) = (
            self.builder.get_mut(),
            if self.is_in_entry { &[][..] } else { announcement.as_bytes() },
        );
        if cause.kind() == io::ErrorKind::Other {
            let _failed_anyway = sink.write_all(last).and_then(|()| sink.flush());
        }
        sink.get_mut().is_cut = true;
    }

    /// Adds an entry, whose content must have this size.
    fn add_from(&mut self, path: &str, size: u64, content: impl Read) -> io::Result<()> {
        self.is_in_entry = true;
        self.builder.append_data(&mut header(size), path, Exact(content.take(size)))?;
        self.is_in_entry = false;
        Ok(())
    }

    fn pieces_sent(&self) -> u64 {
        self.builder.get_ref().get_ref().sent
    }

    fn wait<T>(&self, answer: impl Future<Output = Result<T, ServiceError>>) -> io::Result<T> {
        self.runtime.block_on(answer).map_err(io::Error::other)
    }

    fn add(&mut self, path: &str, bytes: &[u8]) -> io::Result<()> {
        self.add_from(path, bytes.len() as u64, bytes)
    }

    fn add_statements(&mut self, statements: Vec<Proven>) -> io::Result<()> {
        statements.iter().try_for_each(|it| self.add(&format!("statements/{}", it.name), &it.bytes))
    }

    fn add_file(
        &mut self,
        path: &str,
        size: u64,
        pieces: BoxStream<'static, Result<Bytes, ObjectError>>,
    ) -> io::Result<()> {
        let runtime = self.runtime.clone();
        self.add_from(path, size, Content { pieces, piece: Bytes::new(), runtime: &runtime })
    }
}

/// Fails where content ends early, before the archive pads it.
struct Exact<R>(io::Take<R>);

impl<R: Read> Read for Exact<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match (self.0.read(buffer)?, self.0.limit()) {
            (0, missing @ 1..) if !buffer.is_empty() => {
                Err(io::Error::other(format!("an entry ends {missing} bytes early")))
            }
            (read, _) => Ok(read),
        }
    }
}

fn header(size: u64) -> Header {
    let mut header = Header::new_gnu();
    header.set_size(size);
    header.set_mode(0o644);
    header
}

/// The list of members as it is read.
struct Lines<'a> {
    service: &'a ReleasesService,
    download: &'a Download,
    after: Option<Uuid>,
    page: Bytes,
    runtime: Handle,
}

impl Read for Lines<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.page.is_empty() {
            let page = self.service.members_of_release(&self.download.release, self.after);
            let page = self.runtime.block_on(page).map_err(io::Error::other)?;
            let Some(last) = page.last() else { return Ok(0) };
            self.after = Some(last.submission);
            self.page = page.iter().map(Member::to_line).collect::<String>().into();
        }
        let length = self.page.len().min(buffer.len());
        self.page.copy_to_slice(&mut buffer[..length]);
        Ok(length)
    }
}

/// A stored file as it is read.
struct Content<'a> {
    pieces: BoxStream<'static, Result<Bytes, ObjectError>>,
    piece: Bytes,
    runtime: &'a Handle,
}

impl Read for Content<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.piece.is_empty() {
            match self.runtime.block_on(self.pieces.next()) {
                None => return Ok(0),
                Some(piece) => self.piece = piece.map_err(io::Error::other)?,
            }
        }
        let length = self.piece.len().min(buffer.len());
        self.piece.copy_to_slice(&mut buffer[..length]);
        Ok(length)
    }
}
