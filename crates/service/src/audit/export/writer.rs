//! Writes a combined pack: its members in order, then what belongs to the whole.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::{self, Write},
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_export::Dossier;
use attestry_export::{
    archive::PackWriter,
    combined::{DETAILED_MAX, OTHER_TABLE, Report, Summary, UNREADABLE, other_csv},
    response::Audience,
    verifier,
};
use attestry_proof::{
    hash::Hash,
    pack::{
        self, PackFile, Reader,
        combined::{self, CombinedIndex, Scope, member_path, natives_of},
        production,
    },
    payload::{
        access::{AccessAct, AccessObject},
        fields::{Digest, SubmissionId},
    },
};
use attestry_store::sets::try_in_sets;
use futures_util::future::try_join_all;
use sha2::{Digest as _, Sha256};
use tokio::runtime::Handle;
use uuid::Uuid;

use super::stream::{Unsigned, require_sendable};
use super::{
    CombinedPack,
    gather::Gathering,
    members::{BATCH_MIN, Batch, Member, Members},
    natives::Natives,
    other::write_items,
};
use crate::{ServiceError, audit::AuditService, legal::inventory::ItemKind};

/// A member is written only if it could still be sent this long ago.
const RECORD_AGE_MAX: Duration = Duration::from_millis(100);

pub(super) fn write(
    service: &AuditService,
    runtime: &Handle,
    mut pack: CombinedPack,
    sink: impl Write,
) -> io::Result<()> {
    let (is_production, about) =
        (pack.gathering.is_production(), std::mem::take(&mut pack.chosen.about));
    let matter = pack.matter.take();
    let mut sink = Hashing { sink, hash: (!pack.answers.is_empty()).then(Sha256::new) };
    let writer = Writer {
        matter,
        natives: Natives::new(service, runtime, is_production)?,
        service,
        runtime,
        pack: &pack,
        about,
        archive: PackWriter::new(&mut sink),
        load_file: vec![
            if is_production { production::header() } else { combined::load_file_header() }.into(),
        ],
        policies: BTreeSet::new(),
        records: None,
    };
    let written = if pack.is_compact { writer.write_compact() } else { writer.write() };
    let written = written.and_then(|()| {
        let Some(hash) = sink.hash.map(|it| Hash(it.finalize().into())) else { return Ok(()) };
        pack.answers.iter().try_for_each(|&(case, steps)| {
            let noted = service.legal.note_exported(&pack.officer, case, hash, steps);
            runtime.block_on(noted).map_err(io::Error::other)
        })
    });
    let mut progress = pack.progress.lock();
    (progress.is_running, progress.is_aborted) = (false, written.is_err());
    written
}

/// A combined pack while it is written, on a thread of its own.
struct Writer<'a, W: Write> {
    service: &'a AuditService,
    runtime: &'a Handle,
    pack: &'a CombinedPack,
    about: attestry_export::combined::About,
    matter: Option<crate::legal::cases::response::Package>,
    archive: PackWriter<W>,
    natives: Natives<'a>,
    /// In pieces, because one growing string would take up to three times its size.
    load_file: Vec<Box<str>>,
    /// The policy files that were written, by path below their directory.
    policies: BTreeSet<Arc<str>>,
    /// The records of the current batch, and when they were looked up.
    records: Option<(Instant, Vec<attestry_store::ledger::SubmissionRecord>)>,
}

impl<W: Write> Writer<'_, W> {
    fn wait<T>(&self, work: impl Future<Output = Result<T, ServiceError>>) -> io::Result<T> {
        self.runtime.block_on(work).map_err(io::Error::other)
    }

    fn write(mut self) -> io::Result<()> {
        let mut ids: Vec<Uuid> = self.pack.chosen.submissions.iter().copied().collect();
        let mut summary = Summary::new()?;
        // The response gives the claimant the case and the recipients, which a submission's own pages call withheld.
        let is_for_claimant = self.about.matter == Some(Audience::Claimant);
        if is_for_claimant {
            summary.refer_to_response();
        }
        let members = Members { service: self.service, runtime: self.runtime, pack: self.pack };
        members.each_batch(&ids, |batch| self.write_batch(batch, members, &mut summary))?;
        let unreadable = BTreeSet::from_iter(self.pack.progress.lock().failed.clone());
        ids.retain(|id| !unreadable.contains(id));
        self.write_shared(&unreadable)?;
        let index = self.index();
        let as_of = self.pack.gathering.as_of;
        let report = Report::begin((&index, as_of), &self.about, &summary);
        let mut report = report.map_err(io::Error::other)?;
        // Gathered again, so that only one is ever in memory.
        for id in ids.iter().filter(|_| ids.len() <= DETAILED_MAX && !is_for_claimant) {
            let content = self.wait(self.service.gather(*id, &self.pack.gathering))?;
            report.add(&content.dossier, &self.wait(self.service.people_of(&content.dossier))?);
        }
        let (about, archive) = (&self.about, &mut self.archive);
        archive.add(pack::REPORT, &report.finish().map_err(io::Error::other)?)?;
        let readme = summary.readme(&index, about);
        archive.add(combined::TABLE, &summary.into_csv()?)?;
        if let Some(person) = &about.person {
            archive.add(combined::PERSON, &person.to_json())?;
        }
        let size = self.load_file.iter().map(|lines| lines.len() as u64).sum();
        let mut load_file = archive.open(pack::LOAD_FILE, size)?;
        self.load_file.drain(..).try_for_each(|lines| load_file.write_all(lines.as_bytes()))?;
        load_file.close();
        self.finish(&readme)
    }

    fn write_compact(mut self) -> io::Result<()> {
        let members = Members { service: self.service, runtime: self.runtime, pack: self.pack };
        let index = self.index();
        let table = members.write_statuses(&index, &mut self.archive)?;
        let unreadable = BTreeSet::from_iter(self.pack.progress.lock().failed.clone());
        self.write_shared(&unreadable)?;
        let readme = table.readme(&index, &self.about.title, unreadable.len());
        self.archive.add(combined::TABLE, &table.into_csv()?)?;
        self.finish(&readme)
    }

    /// What belongs to no member, apart from the documents that summarize them.
    fn write_shared(&mut self, unreadable: &BTreeSet<Uuid>) -> io::Result<()> {
        if !unreadable.is_empty() {
            let list = String::from_iter(unreadable.iter().map(|id| format!("{id}\n")));
            self.archive.add(UNREADABLE, list.as_bytes())?;
        }
        self.write_other()?;
        self.write_own_evidence()?;
        let Some(mut matter) = self.matter.take() else { return Ok(()) };
        let reason = "INCOMPLETE: its stored data cannot be read, so this package lacks its record and its files";
        let rows = unreadable.iter().map(|id| [format!("Submission {id}"), reason.to_owned()]);
        matter.response.withheld.extend(rows);
        self.service.write_matter(&matter, self.index(), &mut self.archive, self.runtime)
    }

    /// The README, the verifier and the signed index.
    fn finish(mut self, readme: &str) -> io::Result<()> {
        let (mut index, as_of, archive) =
            (self.index(), self.pack.gathering.as_of, &mut self.archive);
        archive.add(pack::README, readme.as_bytes())?;
        archive.add(pack::VERIFIER, verifier::page().as_bytes())?;
        index.files = archive.written();
        let subject =
            index.signed_subject().ok_or_else(|| io::Error::other("the pack is empty"))?;
        let json = index.to_json();
        let signed = (index.origin.as_str(), subject, Hash::of(&json));
        let signature =
            self.runtime.block_on(self.service.sign_digest(signed, as_of.unix_seconds()));
        archive.add(combined::SIGNATURE, &signature.map_err(io::Error::other)?)?;
        archive.add(combined::INDEX, &json)?;
        self.archive.finish().map(drop)
    }

    fn write_batch(
        &mut self,
        batch: Batch,
        members: Members<'_>,
        summary: &mut Summary,
    ) -> io::Result<()> {
        let ids = Vec::from_iter(batch.iter().map(|(id, _)| *id));
        self.records = None;
        let mut unsigned = Vec::new();
        for (at, (id, member)) in batch.into_iter().enumerate() {
            // A member that was too large for its batch does not wait for others.
            let ends_group = member.is_none() || (at + 1) % BATCH_MIN == 0;
            match members.complete(id, member).map_err(io::Error::other)? {
                Ok(member) => {
                    summary.add(&member.content.dossier, &member.people)?;
                    unsigned.push(self.write_member(member, &ids)?);
                }
                Err(error) => {
                    members.leave_out(id, error)?;
                    summary.add_unreadable(id);
                }
            }
            if ends_group {
                self.add_members(std::mem::take(&mut unsigned), &ids)?;
            }
        }
        self.add_members(unsigned, &ids)
    }

    /// Signs the members' own packs together, which takes a key service few requests, and adds them.
    fn add_members(&mut self, members: Vec<Unsigned<Vec<u8>>>, batch: &[Uuid]) -> io::Result<()> {
        let signatures = self.wait(try_join_all(members.iter().map(|it| it.sign(self.service))))?;
        for (member, signature) in members.into_iter().zip(signatures) {
            self.require_sendable(&member.dossier, batch)?;
            let path = member_path(member.dossier.index.subject);
            self.archive.add(&path, &member.finish(&signature)?)?;
            self.pack.progress.lock().written += 1;
        }
        Ok(())
    }

    /// Fails if the member may no longer be sent. The others of its batch are looked up with it.
    fn require_sendable(&mut self, dossier: &Dossier, batch: &[Uuid]) -> io::Result<()> {
        if self.records.as_ref().is_none_or(|(at, _)| at.elapsed() > RECORD_AGE_MAX) {
            self.records =
                Some((Instant::now(), self.wait(self.service.kernel.records_of(batch))?));
        }
        let mut own = self
            .records
            .iter()
            .flat_map(|(_, records)| records)
            .filter(|it| it.id == dossier.index.subject.0);
        own.try_for_each(|record| require_sendable(dossier, record)).map_err(io::Error::other)
    }

    /// Drafts and notice attachments. The export of each draft is logged first.
    fn write_other(&mut self) -> io::Result<()> {
        let CombinedPack { officer, stated, chosen, gathering, .. } = self.pack;
        if chosen.items.is_empty() {
            return Ok(());
        }
        let (kernel, act) = (&self.service.kernel, (AccessAct::Export, AccessObject::Record));
        let drafts = chosen.items.iter().filter(|item| item.record.kind == ItemKind::Draft);
        self.wait(try_in_sets(
            drafts.map(|it| kernel.note_access(officer, it.record.vault_id, act, stated)),
        ))?;
        self.archive.add(OTHER_TABLE, &other_csv(&self.about.other)?)?;
        if gathering.request.natives {
            let all = (&chosen.items[..], &self.about.other[..]);
            let lines = write_items(all, &mut self.natives, &mut self.archive)?;
            if gathering.is_production() {
                self.load_file.push(lines.into());
            }
        }
        Ok(())
    }

    /// Writes the member's files and policies, and returns its own pack.
    fn write_member(
        &mut self,
        Member { mut content, people, files, archive }: Member,
        batch: &[Uuid],
    ) -> io::Result<Unsigned<Vec<u8>>> {
        let (id, dossier) = (content.dossier.index.subject, &mut content.dossier);
        let mut listed = Vec::new();
        for (name, (bytes, digest)) in &content.policies {
            let path = format!("{}{name}", pack::POLICIES);
            if self.policies.insert(Arc::clone(name)) {
                self.archive.add(&path, bytes)?;
            }
            listed.push(PackFile { path, size: bytes.len() as u64, sha256: Digest(*digest) });
        }
        self.require_sendable(dossier, batch)?;
        self.natives.ahead = files;
        let mut md5 = BTreeMap::new();
        for mut native in dossier.natives() {
            let stored = native.path.replacen(pack::FILES, &natives_of(id), 1);
            let path = std::mem::replace(&mut native.path, stored);
            let digest = self.natives.write(id.0, &native, &mut self.archive)?;
            md5.insert(native.sha256, digest);
            listed.push(PackFile { path, size: native.size, sha256: Digest(native.sha256) });
        }
        let load_file = dossier.load_file(md5);
        let unsigned = Unsigned::new(content.dossier, archive, &load_file, listed)?;
        let dossier = &unsigned.dossier;
        let lines = match self.pack.gathering.is_production() {
            true => self.natives.lines(dossier, &people, &natives_of(id)),
            false => dossier.evidence.combined_load_lines(&dossier.index, &dossier.custody),
        };
        self.load_file.push(lines.as_str().into());
        Ok(unsigned)
    }

    /// Genesis and the checkpoint, and the statements about the case, hold, release or the person's keys.
    fn write_own_evidence(&mut self) -> io::Result<()> {
        let CombinedPack { chosen, gathering, .. } = self.pack;
        let reader = gathering.request.reader;
        let matter =
            chosen.named.filter(|(scope, _)| *scope != Scope::Person && reader.is_shown_all());
        let own = self.service.gather_own(matter.map(|(_, id)| id), &chosen.keys, gathering);
        let own = self.wait(own)?;
        self.archive.add(pack::CHECKPOINT, &gathering.snapshot.note)?;
        for (path, bytes) in &own.files {
            self.archive.add(path, bytes)?;
        }
        let mut history = Vec::new();
        for (event, signer) in own.events {
            let name = match reader {
                Reader::Legal => self.wait(self.service.name_of(signer))?,
                _ => None,
            };
            history.push((event, name));
        }
        self.about.history = history;
        Ok(())
    }

    /// The index without its files.
    fn index(&self) -> CombinedIndex {
        let Gathering { request, snapshot, origin, .. } = &self.pack.gathering;
        let (scope, subject) = self.pack.chosen.named.unzip();
        CombinedIndex {
            schema: if self.pack.is_compact { combined::COMPACT_SCHEMA } else { combined::SCHEMA }
                .to_owned(),
            origin: origin.clone(),
            scope: scope.unwrap_or(Scope::Selection),
            subject: subject.map(SubmissionId),
            size: snapshot.head.size.0,
            root: Digest(snapshot.head.root),
            reader: request.reader,
            natives: request.natives,
            files: Vec::new(),
        }
    }
}

impl AuditService {
    async fn name_of(
        &self,
        key: attestry_proof::key::Thumbprint,
    ) -> Result<Option<String>, ServiceError> {
        match self.kernel.ledger.key(key).await?.and_then(|record| record.person) {
            Some(person) => Ok(self.identity.profile(person).await?.map(|profile| profile.name)),
            None => Ok(None),
        }
    }
}

/// Passes bytes on, and hashes them if a hash is wanted.
struct Hashing<W> {
    sink: W,
    hash: Option<Sha256>,
}

impl<W: Write> Write for Hashing<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let count = self.sink.write(bytes)?;
        self.hash.iter_mut().for_each(|hash| hash.update(&bytes[..count]));
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.sink.flush()
    }
}
