//! A release as a ZIP archive with the files that `attestry release export` writes, for browsers.
//!
//! Nothing is staged on disk: each list is one pass over the members. Memory holds the archive's directory and a few
//! facts per member, which the limits below bound. If a member is suspended or recalled meanwhile, the download fails. A damaged
//! one is left out and named.

use std::{
    cell::RefCell,
    collections::{BTreeSet, HashMap, HashSet},
    io::{self, Write},
    sync::Arc,
};

use attestry_export::{
    archive::PackWriter,
    card::Card,
    croissant::{Listing, file_row, with_tasks},
    provenance::provenance,
};
use attestry_proof::{
    key::Thumbprint,
    manifest::{FileRecord, Role},
    payload::access::SessionMethod,
    release::{Member, MemberOpenings},
};
use attestry_store::{ledger::KeyRecord, releases::MemberRecord};
use attestry_verify::release::{
    ATTESTATIONS, CHECKPOINT, DOCUMENTS, EvaluationSet, FILE_LIST, GIT_ATTRIBUTES,
    GIT_ATTRIBUTES_TEXT, MEMBERS, OPENINGS, STATEMENTS, StatedFacts, TASKS, TaskOrder, TaskRow,
    front_matter, stored_path,
};
use bytes::Bytes;
use futures_util::{Stream, StreamExt as _};
use tokio::runtime::Handle;
use uuid::Uuid;

use super::{
    Download, ReleasesService,
    ahead::{Loaded, Parts},
    delivery::DeliveryRecord,
    evidence::Proven,
};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        pieces,
    },
};

const MEMBERS_MAX: u32 = 20_000;
const FILES_MAX: u64 = 100_000;
/// Names the members that were left out because they are damaged.
const NOT_SENT: &str = "NOT-SENT.txt";

/// Whether a release with so many members and files is offered as a ZIP archive.
#[must_use]
pub fn fits_zip(members: u64, files: u64) -> bool {
    members <= u64::from(MEMBERS_MAX) && files <= FILES_MAX
}

/// A download that has been authorized and logged.
pub struct ZipDownload {
    download: Download,
    members: Vec<MemberRecord>,
}

impl ReleasesService {
    /// As [`Self::download_release`], for a ZIP archive.
    #[boxed]
    pub async fn download_zip(
        &self,
        caller: &KeyRecord,
        version: &str,
        session: SessionMethod,
    ) -> Result<ZipDownload, ServiceError> {
        let program = caller.program.as_str();
        let release = self.release(caller, program, version).await?;
        self.kernel.authorize(Some(caller), Action::DownloadRelease, Thing::Program(program))?;
        let size = self.size_of_release(&release).await?;
        if !size.is_some_and(|(files, _)| fits_zip(release.said.count, files)) {
            let reason = "it is too large for a ZIP archive; use `attestry release export`".into();
            return Err(ServiceError::Malformed { what: "download", reason });
        }
        let members = self.members_after(release.record.id, None, MEMBERS_MAX).await?;

        let download = self.download_release(caller, (program, version), None, session).await?;
        Ok(ZipDownload { download, members })
    }

    pub(super) fn send_zip(
        self: Arc<Self>,
        ZipDownload { download, members }: ZipDownload,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        let runtime = Handle::current();
        pieces::send(self.kernel.streams.clone(), move |sink| {
            let download = Arc::new(download);
            let mut delivery = DeliveryRecord::new(&self, &download);
            let sent =
                RefCell::new(Vec::from_iter(members.iter().filter(|it| it.current).copied()));
            let source =
                Source { service: &self, download: &download, members: &members, sent, runtime };
            source.wait(delivery.begin_page(&[], &members))?;
            let writer = Writer {
                source: &source,
                zip: PackWriter::new(sink),
                card: Card::default(),
                set: EvaluationSet::default(),
                facts: HashMap::new(),
                statements: HashSet::new(),
                damaged: BTreeSet::new(),
            };
            for id in writer.write()? {
                delivery.admits(id, false);
            }
            source.runtime.block_on(delivery.finish());
            Ok(())
        })
    }
}

/// Blocking access to a release's content.
struct Source<'a> {
    service: &'a Arc<ReleasesService>,
    download: &'a Arc<Download>,
    members: &'a [MemberRecord],
    /// The members that are current and not known to be damaged.
    sent: RefCell<Vec<MemberRecord>>,
    runtime: Handle,
}

impl Source<'_> {
    fn wait<T>(&self, answer: impl Future<Output = Result<T, ServiceError>>) -> io::Result<T> {
        self.runtime.block_on(answer).map_err(io::Error::other)
    }

    fn require_current(&self, submission: Uuid) -> io::Result<()> {
        let at = self.members.partition_point(|it| it.member.submission < submission);
        self.wait(self.service.require_current(self.download, &self.members[at].member))
    }

    /// Visits the members that are delivered, and authorizes each again.
    fn each_member(
        &self,
        parts: Parts,
        mut visit: impl FnMut(&Member, Option<Loaded>) -> io::Result<()>,
    ) -> io::Result<()> {
        let sent = self.sent.borrow();
        let mut ahead = self.service.load_ahead(self.download, &sent, parts);
        sent.iter().try_for_each(|MemberRecord { member, .. }| {
            let loaded = self.runtime.block_on(ahead.next()).flatten();
            self.wait(self.service.require_entitled(self.download))?;
            self.require_current(member.submission)?;
            visit(member, loaded).inspect_err(|error| self.service.suspect(member, error))
        })
    }

    /// Visits each member's lists, with the content of its first files if `parts` has them.
    fn each_opening(
        &self,
        parts: Parts,
        mut visit: impl FnMut(&MemberOpenings, &[Vec<u8>]) -> io::Result<()>,
    ) -> io::Result<()> {
        self.each_member(parts, |member, loaded| match loaded {
            Some(Loaded { openings: Some(openings), files, .. }) => visit(&openings, &files),
            _ => {
                let (openings, _turn) = self.wait(self.service.openings_of(member, false))?;
                visit(&openings, &[])
            }
        })
    }

    fn copy(&self, submission: Uuid, file: &FileRecord, to: &mut impl Write) -> io::Result<()> {
        self.require_current(submission)?;
        let vault = &self.service.kernel.vault;
        let opened =
            self.wait(async { Ok(vault.open_file(submission, file.sha256, None).await?) })?;
        let mut pieces = opened.into_stream();
        while let Some(piece) = self.runtime.block_on(pieces.next()) {
            to.write_all(&piece.map_err(io::Error::other)?)?;
        }
        Ok(())
    }

    fn each_task(
        &self,
        set: &EvaluationSet,
        facts: &HashMap<Uuid, StatedFacts>,
        mut visit: impl FnMut(&TaskRow) -> io::Result<()>,
    ) -> io::Result<()> {
        self.each_opening(Parts::FILES, |member, loaded| {
            let (id, mut failure) = (member.submission, None);
            let stated = facts.get(&id).cloned().unwrap_or_default();
            let row = set.row_from(
                member,
                &stated,
                &|role, path| stored_path(id, role, path),
                &mut |file| {
                    let mut loaded = files_of(member).zip(loaded);
                    if let Some((_, bytes)) = loaded.find(|(it, _)| it.2.sha256 == file.sha256) {
                        return Some(bytes.clone());
                    }
                    let mut bytes = Vec::new();
                    self.copy(id, file, &mut bytes).map_err(|error| failure = Some(error)).ok()?;
                    Some(bytes)
                },
            );
            failure.map_or_else(|| visit(&row), Err)
        })
    }
}

struct Writer<'a, W: Write> {
    source: &'a Source<'a>,
    zip: PackWriter<W>,
    card: Card,
    set: EvaluationSet,
    facts: HashMap<Uuid, StatedFacts>,
    /// Names of the statements written so far.
    statements: HashSet<String>,
    damaged: BTreeSet<Uuid>,
}

impl<W: Write> Writer<'_, W> {
    /// Returns the members that were left out because they are damaged.
    fn write(mut self) -> io::Result<BTreeSet<Uuid>> {
        let source = self.source;
        add_list(&mut self.zip, MEMBERS, |list| {
            source.members.iter().try_for_each(|it| list.write_all(it.member.to_line().as_bytes()))
        })?;
        self.zip.add(CHECKPOINT, &source.download.snapshot.note)?;
        let (signers, narrowing) = self.write_attestations()?;
        self.write_damaged()?;
        self.write_statements(signers, narrowing)?;
        self.write_files()?;
        self.write_tasks()?;
        self.write_documents()?;
        self.zip.finish().map(|_| self.damaged)
    }

    /// Returns the keys that signed them, and the statuses that narrow a member's purposes. This first pass also finds the
    /// damaged members.
    fn write_attestations(&mut self) -> io::Result<(BTreeSet<Thumbprint>, Vec<Proven>)> {
        let (source, mut signers, mut narrowing) = (self.source, BTreeSet::new(), Vec::new());
        add_list(&mut self.zip, ATTESTATIONS, |list| {
            source.each_member(Parts::ALL, |member, loaded| {
                let loaded = source.service.unless_damaged(member, loaded, source.download);
                let Some(loaded) = source.wait(loaded)? else {
                    self.damaged.insert(member.submission);
                    return Ok(());
                };
                signers.extend(loaded.attestations.signers);
                narrowing.extend(loaded.narrowing);
                for statement in &loaded.attestations.statements {
                    self.card.add_statement(statement);
                    if let Some((submission, facts)) = StatedFacts::facts_in(statement) {
                        self.facts.entry(submission).or_default().add(&facts);
                    }
                    list.write_all(statement)?;
                }
                Ok(())
            })
        })?;
        Ok((signers, narrowing))
    }

    fn write_damaged(&mut self) -> io::Result<()> {
        if self.damaged.is_empty() {
            return Ok(());
        }
        self.source.sent.borrow_mut().retain(|it| !self.damaged.contains(&it.member.submission));
        add_list(&mut self.zip, NOT_SENT, |list| {
            writeln!(
                list,
                "This download is incomplete, and does not verify. The service cannot read the submissions below."
            )?;
            writeln!(
                list,
                "Ask its operator to run `attestry fsck`, and download the release again after the repair.\n"
            )?;
            self.damaged.iter().try_for_each(|id| writeln!(list, "{id}"))
        })
    }

    fn write_statements(
        &mut self,
        signers: BTreeSet<Thumbprint>,
        narrowing: Vec<Proven>,
    ) -> io::Result<()> {
        let source @ Source { service, download, .. } = self.source;
        self.add_statements(source.wait(service.release_evidence(download))?)?;
        for key in signers {
            self.add_statements(source.wait(service.key_evidence(key, &download.snapshot))?)?;
        }
        self.add_statements(narrowing)?;
        for MemberRecord { member, .. } in source.members.iter().filter(|it| !it.current) {
            let words =
                service.words_since(&download.release, &download.snapshot, member.submission);
            self.add_statements(source.wait(words)?.statuses)?;
        }
        self.card.unavailable = self.set.unavailable(download.release.said.purpose);
        Ok(())
    }

    fn add_statements(&mut self, statements: Vec<Proven>) -> io::Result<()> {
        for Proven { name, bytes } in statements {
            let path = format!("{STATEMENTS}/{name}");
            if self.statements.insert(name) {
                self.card.add_statement(&bytes);
                self.set.add_status(&bytes);
                self.zip.add(&path, &bytes)?;
            }
        }
        Ok(())
    }

    fn write_files(&mut self) -> io::Result<()> {
        let source = self.source;
        add_list(&mut self.zip, OPENINGS, |list| {
            source.each_opening(Parts::LISTS, |member, _| list.write_all(&member.to_line()))
        })?;
        add_list(&mut self.zip, FILE_LIST, |list| {
            source.each_opening(Parts::LISTS, |member, _| {
                files_of(member).try_for_each(|(path, role, file)| {
                    writeln!(list, "{}", file_row(&path, member.submission, role, file))
                })
            })
        })?;
        source.each_opening(Parts::FILES, |member, loaded| {
            self.card.add_files(member);
            for (number, (path, _, file)) in files_of(member).enumerate() {
                let mut entry = self.zip.open(&path, file.size)?;
                match loaded.get(number) {
                    Some(content) => {
                        source.require_current(member.submission)?;
                        entry.write_all(content)?;
                    }
                    None => source.copy(member.submission, file, &mut entry)?,
                }
                if entry.close() != file.sha256 {
                    return Err(io::Error::other(format!(
                        "a file of {} is damaged",
                        member.submission
                    )));
                }
            }
            Ok(())
        })
    }

    /// The first pass finds the rows that move to the top.
    fn write_tasks(&mut self) -> io::Result<()> {
        let mut order =
            TaskOrder::for_format(self.source.wait(self.source.service.kernel.format())?);
        self.source.each_task(&self.set, &self.facts, |row| {
            order.add(row, &row.to_line());
            for purpose in row.permitted_purposes() {
                *self.card.permitted.entry(*purpose).or_default() += 1;
            }
            Ok(())
        })?;
        let early = Vec::from_iter(order.early_lines().into_iter().map(|(_, line)| line));
        add_list(&mut self.zip, TASKS, |list| {
            early.iter().try_for_each(|line| list.write_all(line))?;
            self.source.each_task(&self.set, &self.facts, |row| {
                let line = row.to_line();
                if early.contains(&line) { Ok(()) } else { list.write_all(&line) }
            })
        })
    }

    fn write_documents(&mut self) -> io::Result<()> {
        let [readme, sums, croissant, origins] = DOCUMENTS;
        let written = self.zip.written();
        let listing = |name: &'static str| {
            let file =
                written.iter().find(|file| file.path == name).ok_or(io::ErrorKind::NotFound)?;
            io::Result::Ok(Listing { name, size: file.size, sha256: file.sha256.0 })
        };
        let card = format!("{}\n{}", front_matter(listing(TASKS)?.sha256), self.card.to_markdown());
        self.zip.add(readme, card.as_bytes())?;
        let listings = [listing(MEMBERS)?, listing(TASKS)?, listing(FILE_LIST)?];
        self.zip.add(croissant, &with_tasks(&self.card, &listings).unwrap_or_default())?;
        self.zip.add(origins, &provenance(&self.card).unwrap_or_default())?;
        let written = self.zip.written();
        add_list(&mut self.zip, sums, |list| {
            written.iter().try_for_each(|file| writeln!(list, "{}  {}", file.sha256.0, file.path))
        })?;
        self.zip.add(GIT_ATTRIBUTES, GIT_ATTRIBUTES_TEXT.as_bytes())
    }
}

/// Adds a file of unknown size, which must stay below 4 GiB.
fn add_list(
    zip: &mut PackWriter<impl Write>,
    name: &str,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    let mut list = zip.open(name, 0)?;
    write(&mut list)?;
    list.close();
    Ok(())
}

/// A member's files, each with its path in the archive.
fn files_of(member: &MemberOpenings) -> impl Iterator<Item = (String, Role, &FileRecord)> {
    [&member.request, &member.deliverable].into_iter().flat_map(move |side| {
        let role = side.role();
        side.files()
            .iter()
            .map(move |file| (stored_path(member.submission, role, &file.path), role, file))
    })
}
