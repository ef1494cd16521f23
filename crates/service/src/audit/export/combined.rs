//! Combined packs: authorized as a whole, then gathered, logged and written one submission at a time.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::{self, Write},
    sync::Arc,
};

use attestry_export::{
    Dossier,
    archive::PackWriter,
    combined::{DETAILED_MAX, OTHER_TABLE, Report, Summary, other_csv},
    people::People,
    verifier,
};
use attestry_proof::{
    format::FormatVersion,
    hash::Hash,
    pack::{
        self, MAX_PACK_FILES, PackFile, Reader,
        combined::{self, CombinedIndex, Scope, member_path, natives_of},
        production,
    },
    payload::{
        access::{AccessAct, AccessObject},
        fields::{Digest, SubmissionId},
    },
};
use attestry_store::ledger::KeyRecord;
use bytes::Bytes;
use futures_util::{Stream, future::try_join_all};
use tokio::runtime::Handle;
use uuid::Uuid;

use super::{
    PackContent, PackRequest, PackScope,
    gather::Gathering,
    natives::Natives,
    other::write_items,
    scope::{Chosen, refused},
};
use crate::{
    ServiceError,
    audit::AuditService,
    kernel::{access::Stated, authorize::Action, pieces},
    legal::{cases::response::Matter, inventory::ItemKind},
};

/// Submissions that are authorized together, and whose access records share a commit.
const TOGETHER: usize = 64;
/// Most files in the load file: half of what an index may name.
const LISTED_MAX: u64 = MAX_PACK_FILES as u64 / 2;

/// A combined pack that was authorized and is ready to be sent.
pub struct CombinedPack {
    officer: KeyRecord,
    stated: Stated,
    chosen: Chosen,
    gathering: Gathering,
    matter: Option<Matter>,
}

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
    pub(in crate::audit) async fn combined_pack(
        &self,
        caller: &KeyRecord,
        scope: PackScope,
        request: PackRequest,
        stated: &Stated,
    ) -> Result<CombinedPack, ServiceError> {
        self.combined_pack_in(None, caller, scope, request, stated).await
    }

    /// As [`Self::combined_pack`], in a format version that the caller names. The default is the log's.
    pub(in crate::audit) async fn combined_pack_in(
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
        matter: Option<Matter>,
    ) -> Result<CombinedPack, ServiceError> {
        let mut chosen = self.choose(caller, &scope, request.reader).await?;
        if let Some(Matter { response, .. }) = &matter {
            // Unlike other outside readers, a claimant knows of the case.
            chosen.named = Some((Scope::Case, response.case));
            chosen.about.title.clone_from(&response.ground);
            chosen.about.matter = Some(response.audience);
        }
        let snapshot = self.kernel.position(request.at).await?;
        let (mut listed, ids) = (0, Vec::from_iter(std::mem::take(&mut chosen.submissions)));
        for some in ids.chunks(TOGETHER) {
            let checked = some.iter().map(|id| self.exportable(caller, &scope, *id));
            for (id, (opened, files)) in some.iter().zip(try_join_all(checked).await?) {
                if opened < snapshot.head.size.0 {
                    chosen.submissions.insert(*id);
                    listed += files;
                }
            }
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
        let stated =
            Stated { note: Some(request.note(&of, stated.note.as_ref())?), ..stated.clone() };
        let mut gathering = self.begin_gathering(request, format, snapshot).await?;
        gathering.only_case =
            matter.as_ref().filter(|_| !request.reader.is_shown_all()).map(|it| it.response.case);
        if request.at.is_some() {
            chosen.items.retain(|item| item.record.stored_at <= gathering.as_of.unix_seconds());
        }
        chosen.about.other = self.describe_items(&chosen.items, request.reader).await?;
        Ok(CombinedPack { officer: caller.clone(), stated, chosen, gathering, matter })
    }

    /// A pack for a contractor has each submission's names and answers, so it must not have anyone else's work.
    async fn require_one_person(&self, submissions: &BTreeSet<Uuid>) -> Result<(), ServiceError> {
        let mut people = BTreeSet::new();
        for some in Vec::from_iter(submissions.iter().copied()).chunks(TOGETHER) {
            for record in self.kernel.ledger.people().submissions_among(some).await? {
                people.insert(self.kernel.key(record.owner).await?.person.ok_or(record.owner));
            }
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

    /// The first entry of a submission that the caller may export, and the most files that its pack can list.
    async fn exportable(
        &self,
        caller: &KeyRecord,
        scope: &PackScope,
        id: Uuid,
    ) -> Result<(u64, u64), ServiceError> {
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
        let lists = self.kernel.ledger.manifests_of(id).await?;
        Ok((record.opened.0, lists.iter().map(|list| list.files).sum()))
    }

    /// Writes a combined pack into a stream, which ends with an error if anything fails.
    pub(in crate::audit) fn send_combined_pack(
        self: Arc<Self>,
        pack: CombinedPack,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        let runtime = Handle::current();
        pieces::send(self.kernel.streams.clone(), move |sink| {
            let is_production = pack.gathering.is_production();
            let writer = Writer {
                natives: Natives::new(&self, &runtime, is_production)?,
                service: &self,
                runtime: &runtime,
                pack,
                archive: PackWriter::new(sink),
                load_file: match is_production {
                    true => production::header(),
                    false => combined::load_file_header(),
                },
                policies: BTreeMap::new(),
            };
            writer.write()
        })
    }
}

/// A combined pack while it is written, on a thread of its own.
struct Writer<'a, W: Write> {
    service: &'a AuditService,
    runtime: &'a Handle,
    pack: CombinedPack,
    archive: PackWriter<W>,
    natives: Natives<'a>,
    load_file: String,
    /// The policy files that were written, by path below their directory.
    policies: BTreeMap<String, PackFile>,
}

impl<W: Write> Writer<'_, W> {
    fn wait<T>(&self, work: impl Future<Output = Result<T, ServiceError>>) -> io::Result<T> {
        self.runtime.block_on(work).map_err(io::Error::other)
    }

    fn gather(&mut self, id: Uuid) -> io::Result<PackContent> {
        let gathered = self.service.gather(id, &mut self.pack.gathering);
        self.runtime.block_on(gathered).map_err(io::Error::other)
    }

    fn write(mut self) -> io::Result<()> {
        let ids: Vec<Uuid> = self.pack.chosen.submissions.iter().copied().collect();
        let mut summary = Summary::new()?;
        for some in ids.chunks(TOGETHER) {
            self.log_access(some)?;
            for id in some {
                let mut content = self.gather(*id)?;
                let dossier = &mut content.dossier;
                dossier.check().map_err(io::Error::other)?;
                let people = self.wait(self.service.parties_of(dossier))?;
                summary.add(dossier, &people)?;
                self.write_member(dossier, content.records, &people)?;
            }
        }
        self.write_other()?;
        self.write_own_evidence()?;
        if let Some(matter) = &self.pack.matter {
            self.service.write_matter(matter, self.index(), &mut self.archive, self.runtime)?;
        }
        let mut index = self.index();
        let as_of = self.pack.gathering.as_of;
        let report = Report::begin((&index, as_of), &self.pack.chosen.about, &summary);
        let mut report = report.map_err(io::Error::other)?;
        // Gathered again, so that only one is ever in memory.
        for id in ids.iter().filter(|_| ids.len() <= DETAILED_MAX) {
            let content = self.gather(*id)?;
            report.add(&content.dossier, &self.wait(self.service.people_of(&content.dossier))?);
        }
        let (about, archive) = (&self.pack.chosen.about, &mut self.archive);
        archive.add(pack::REPORT, &report.finish().map_err(io::Error::other)?)?;
        let readme = summary.readme(&index, about);
        archive.add(combined::TABLE, &summary.into_csv()?)?;
        if let Some(person) = &about.person {
            archive.add(combined::PERSON, &person.to_json())?;
        }
        archive.add(pack::LOAD_FILE, self.load_file.as_bytes())?;
        archive.add(pack::README, readme.as_bytes())?;
        archive.add(pack::VERIFIER, verifier::page().as_bytes())?;
        index.files = archive.written();
        let subject =
            index.signed_subject().ok_or_else(|| io::Error::other("the pack is empty"))?;
        let json = index.to_json();
        let signed = (index.origin.as_str(), subject, Hash::of(&json));
        let signature = self.service.sign_digest(signed, as_of.unix_seconds());
        archive.add(combined::SIGNATURE, &signature.map_err(io::Error::other)?)?;
        archive.add(combined::INDEX, &json)?;
        self.archive.finish().map(drop)
    }

    fn log_access(&self, submissions: &[Uuid]) -> io::Result<()> {
        let CombinedPack { officer, stated, .. } = &self.pack;
        let (kernel, act) = (&self.service.kernel, (AccessAct::Export, AccessObject::Record));
        let open = |id: &Uuid| kernel.open_sealed(officer, Action::ExportContent, *id, act, stated);
        self.wait(try_join_all(submissions.iter().map(open))).map(drop)
    }

    /// Drafts and notice attachments. The export of each draft is logged first.
    fn write_other(&mut self) -> io::Result<()> {
        let CombinedPack { officer, stated, chosen, gathering, .. } = &self.pack;
        if chosen.items.is_empty() {
            return Ok(());
        }
        let (kernel, act) = (&self.service.kernel, (AccessAct::Export, AccessObject::Record));
        for some in chosen.items.chunks(TOGETHER) {
            let drafts = some.iter().filter(|item| item.record.kind == ItemKind::Draft);
            let noted =
                drafts.map(|it| kernel.note_access(officer, it.record.vault_id, act, stated));
            self.wait(try_join_all(noted))?;
        }
        self.archive.add(OTHER_TABLE, &other_csv(&chosen.about.other)?)?;
        if gathering.request.natives {
            let all = (&chosen.items[..], &chosen.about.other[..]);
            let lines = write_items(all, &mut self.natives, &mut self.archive)?;
            if gathering.is_production() {
                self.load_file += &lines;
            }
        }
        Ok(())
    }

    fn write_member(
        &mut self,
        dossier: &mut Dossier,
        records: Vec<(String, Vec<u8>)>,
        people: &People,
    ) -> io::Result<()> {
        let (service, id) = (self.service, dossier.index.subject);
        let mut listed = Vec::new();
        for (name, bytes) in &dossier.policies {
            if !self.policies.contains_key(name) {
                let (path, size) = (format!("{}{name}", pack::POLICIES), bytes.len() as u64);
                self.archive.add(&path, bytes)?;
                let file = PackFile { path, size, sha256: Digest(Hash::of(bytes)) };
                self.policies.insert(name.clone(), file);
            }
            listed.extend(self.policies.get(name).cloned());
        }
        let mut md5 = BTreeMap::new();
        for mut native in dossier.natives() {
            let stored = native.path.replacen(pack::FILES, &natives_of(id), 1);
            let path = std::mem::replace(&mut native.path, stored);
            let digest = self.natives.write(id.0, &native, &mut self.archive)?;
            md5.insert(native.sha256, digest);
            listed.push(PackFile { path, size: native.size, sha256: Digest(native.sha256) });
        }
        self.wait(service.require_same(dossier))?;
        let mut member = PackWriter::new(Vec::new());
        let mut files = dossier.evidence_files();
        files.extend(records);
        for (path, bytes) in files {
            member.add(&path, &bytes)?;
        }
        let load_file = dossier.load_file(md5);
        let bytes = service.finish_pack(dossier, member, (&load_file, listed))?;
        self.load_file += &match self.pack.gathering.is_production() {
            true => self.natives.lines(dossier, people, &natives_of(id)),
            false => dossier.evidence.combined_load_lines(&dossier.index, &dossier.custody),
        };
        self.archive.add(&member_path(id), &bytes)
    }

    /// Genesis and the checkpoint, and the statements about the case, hold, release or the person's keys.
    fn write_own_evidence(&mut self) -> io::Result<()> {
        let CombinedPack { chosen, gathering, .. } = &self.pack;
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
        self.pack.chosen.about.history = history;
        Ok(())
    }

    /// The index without its files.
    fn index(&self) -> CombinedIndex {
        let Gathering { request, snapshot, origin, .. } = &self.pack.gathering;
        let (scope, subject) = self.pack.chosen.named.unzip();
        CombinedIndex {
            schema: combined::SCHEMA.to_owned(),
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
