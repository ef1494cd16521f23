//! Files, uploads, manifests, the keyring, and what lies in the object store.

use attestry_proof::{
    hash::{HASH_BYTES, Hash},
    manifest::{MAX_OPENINGS_BYTES, Manifest},
};
use attestry_store::{
    audit::{OBJECTS_PER_QUESTION, Place, RawFile, RawManifest, RawUpload},
    confidential::{ColumnCipher as _, MASKED},
    files::ObjectId,
    ledger::StoreError,
    sets::in_sets,
};
use attestry_vault::{KeysError, StoredPart, Vault, VaultError};
use futures_util::StreamExt as _;
use tokio::sync::Semaphore;
use uuid::Uuid;

use super::{Check, Progress, ROWS_PER_PAGE, Subject};

/// Digests asked about at a time.
const DIGESTS_PER_QUESTION: usize = 8192;

/// Orphans that are named one by one.
const ORPHANS_NAMED_MAX: usize = 100;

/// Files that are decrypted at the same time. Each holds about a MiB.
const DECRYPTED_AT_ONCE: u32 = 16;
static DECRYPTING: Semaphore = Semaphore::const_new(DECRYPTED_AT_ONCE as usize);

/// What reading one file's records, and perhaps its content, gave.
struct FileCheck {
    object: ObjectId,
    sha256: Hash,
    /// The submission under which the keyring has the object's key.
    key_subject: Option<Vec<u8>>,
    /// The hash of the content, if that was decrypted.
    content: Result<Option<Hash>, VaultError>,
}

impl FileCheck {
    /// Returns `None` for a malformed row.
    async fn run(
        checked: &Subject<'_>,
        vault: &Vault,
        row: &RawFile,
    ) -> Result<Option<Self>, StoreError> {
        let (Ok(subject), Some(name), Ok(object)) = (
            Uuid::from_slice(&row.subject),
            Hash::from_slice(&row.sha256),
            Uuid::from_slice(&row.object),
        ) else {
            return Ok(None);
        };
        let sha256 = Check::digest_of(vault, subject, object, name).await;
        let object = ObjectId(object);
        let key_subject = match checked.keyring {
            Some(keyring) => keyring.object_subject(object).await?,
            None => None,
        };
        let content = match vault.check_record(subject, (sha256, name)).await {
            Ok(()) if checked.open_files => {
                let _turn = DECRYPTING.acquire().await;
                vault.hash_file(subject, sha256).await.map(Some)
            }
            record => record.map(|()| None),
        };
        Ok(Some(Self { object, sha256, key_subject, content }))
    }
}

impl Check<'_> {
    /// Compares records, keys and objects with each other.
    pub(super) async fn stored(&mut self) {
        let lost = self.parts_of_nothing().await;
        self.settle("parts", lost);
        let Some(vault) = self.subject.vault else { return };
        self.key_tree(vault).await;
        let keys = self.keyring(vault).await;
        self.settle("submission_keys", keys);
        let files = self.files(vault).await;
        self.settle("files", files);
        let uploads = self.uploads(vault).await;
        self.settle("uploads", uploads);
        let manifests = self.manifests(vault).await;
        self.settle("manifests", manifests);
        let orphans = self.orphans(vault).await;
        self.settle("objects", orphans);
    }

    async fn parts_of_nothing(&mut self) -> Result<(), StoreError> {
        for object in self.subject.ledger.parts_of_nothing(ROWS_PER_PAGE).await? {
            let problem = "its parts are recorded, but it belongs to no file or upload";
            self.findings.report(Place::bytes("parts", &object), problem);
        }
        Ok(())
    }

    /// The size that a row of `manifests` stands for; `None` without the key that decrypts it.
    pub(super) async fn manifest_bytes(&self, row: &RawManifest) -> Option<u64> {
        let stored = u64::try_from(row.bytes).ok()?;
        if stored < MASKED {
            return Some(stored);
        }
        let submission = Uuid::from_slice(&row.submission).ok()?;
        let commitment = Hash::from_slice(&row.commitment)?;
        self.subject.vault?.toggle_size(submission, commitment, stored - MASKED).await.ok()?
    }

    /// A column of digests that a case names, decrypted; as it is if it does not open.
    pub(super) async fn opened_digests(
        &self,
        case: Uuid,
        stored: Option<Vec<u8>>,
    ) -> Option<Vec<u8>> {
        let stored = stored?;
        let hashes: Option<Vec<Hash>> = stored.chunks(HASH_BYTES).map(Hash::from_slice).collect();
        let (Some(vault), Some(hashes)) = (self.subject.vault, hashes) else { return Some(stored) };
        match vault.open_digests(case, hashes).await {
            Ok(digests) => Some(digests.iter().flat_map(|digest| digest.0).collect()),
            Err(_) => Some(stored),
        }
    }

    async fn key_tree(&mut self, vault: &Vault) {
        match vault.damaged_key_nodes().await {
            Ok(nodes) => {
                for node in nodes {
                    let problem =
                        "its key does not open under its parent's, so no key below it does";
                    self.findings.report(Place::row("key_nodes", node), problem);
                }
            }
            Err(error) => self.findings.report(Place::whole("key_nodes"), error),
        }
    }

    /// The digest of the file in an object, or the name of its record if the key does not tell.
    async fn digest_of(vault: &Vault, subject: Uuid, object: Uuid, name: Hash) -> Hash {
        vault.digest_in(subject, ObjectId(object)).await.ok().flatten().unwrap_or(name)
    }

    /// Every submission key opens; object keys of nothing are orphans.
    async fn keyring(&mut self, vault: &Vault) -> Result<(), StoreError> {
        let Some(keyring) = self.subject.keyring else { return Ok(()) };
        let mut after: Option<Vec<u8>> = None;
        loop {
            let page = keyring.submission_keys(after.as_deref(), ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.clone());
            let open = |subject: &Vec<u8>| {
                let id = Uuid::from_slice(subject).ok();
                async move {
                    Some((
                        vault.existing_key(id?).await.err(),
                        vault.check_files_key(id?).await.err(),
                    ))
                }
            };
            for (subject, errors) in page.iter().zip(in_sets(page.iter().map(open)).await) {
                let Some((of_payloads, of_files)) = errors else {
                    self.findings
                        .report(Place::bytes("submission_keys", subject), "its ID is malformed");
                    continue;
                };
                for (table, error) in [("submission_keys", of_payloads), ("files_keys", of_files)] {
                    // A key that was destroyed is missed where something that it encrypted is still on record.
                    if let Some(error) =
                        error.filter(|it| !matches!(it, KeysError::Destroyed { .. }))
                    {
                        self.findings.report(Place::bytes(table, subject), error);
                    }
                }
            }
        }
        let mut after: Option<Vec<u8>> = None;
        let mut orphans = Orphans::new("object_keys", "the key belongs to no file or upload");
        loop {
            let page = keyring.object_keys(after.as_deref(), OBJECTS_PER_QUESTION as u32).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.object.clone());
            let ids: Vec<ObjectId> = page
                .iter()
                .filter_map(|row| Uuid::from_slice(&row.object).ok())
                .map(ObjectId)
                .collect();
            for object in self.subject.ledger.unknown_objects(&ids).await? {
                orphans.add(self, Place::row("object_keys", object));
            }
        }
        orphans.finish(self);
        Ok(())
    }

    async fn files(&mut self, vault: &Vault) -> Result<(), StoreError> {
        let mut after: Option<(Vec<u8>, Vec<u8>)> = None;
        loop {
            let from =
                after.as_ref().map(|(subject, sha256)| (subject.as_slice(), sha256.as_slice()));
            let page = self.subject.ledger.files(from, ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some((last.subject.clone(), last.sha256.clone()));
            let subject = self.subject;
            let read = in_sets(page.iter().map(|row| FileCheck::run(subject, vault, row))).await;
            for (row, read) in page.iter().zip(read) {
                match read? {
                    Some(read)
                        if read.content.is_err() && self.is_left_over(&row.subject).await => {}
                    Some(FileCheck { content: Err(_), key_subject: None, .. })
                        if self.is_ordered_file(row).await? => {}
                    Some(read) => self.report_file(row, read),
                    None => self.findings.report(
                        Place::pair("files", &row.subject, &row.sha256),
                        "a column is malformed",
                    ),
                }
            }
            (self.progress)(Progress { step: "files", done: self.checked.files, total: None });
        }
    }

    fn report_file(&mut self, row: &RawFile, check: FileCheck) {
        self.checked.files += 1;
        let place = Place::pair("files", &row.subject, check.sha256.as_bytes());
        self.report_key_subject(&row.subject, check.object, check.key_subject);
        match check.content {
            Ok(None) => {}
            Ok(Some(found)) if found == check.sha256 => self.checked.files_opened += 1,
            Ok(Some(found)) => {
                self.findings.report(place, format_args!("its content has SHA-256 {found}"))
            }
            Err(error) => self.broken(place, &error),
        }
    }

    /// The key of an object is erased with its submission, so it must be filed under it.
    async fn object_key(&mut self, subject: &[u8], object: ObjectId) -> Result<(), StoreError> {
        let Some(keyring) = self.subject.keyring else { return Ok(()) };
        let found = keyring.object_subject(object).await?;
        self.report_key_subject(subject, object, found);
        Ok(())
    }

    fn report_key_subject(&mut self, subject: &[u8], object: ObjectId, found: Option<Vec<u8>>) {
        if let Some(found) = found.filter(|found| found != subject) {
            let place = Place::row("object_keys", object);
            let (found, required) =
                (Place::bytes("submission", &found), Place::bytes("submission", subject));
            self.findings.report(
                place,
                format_args!("it is stored under {found}, but its file belongs to {required}"),
            );
        }
    }

    /// A file that cannot be read, at the place of the file; the error names object and part.
    fn broken(&mut self, file: Place, error: &VaultError) {
        self.findings.report(file, error);
        if let Some((object, part)) = error.object() {
            let place = match (part, error) {
                (Some(part), _) => Place::object(object, part),
                (None, VaultError::ObjectKey { .. } | VaultError::ObjectKeyGone { .. }) => {
                    Place::row("object_keys", object)
                }
                (None, _) => Place::row("parts", object),
            };
            self.findings.report(place, error);
        }
    }

    async fn uploads(&mut self, vault: &Vault) -> Result<(), StoreError> {
        let mut after: Option<(Vec<u8>, Vec<u8>)> = None;
        loop {
            let from =
                after.as_ref().map(|(subject, sha256)| (subject.as_slice(), sha256.as_slice()));
            let page = self.subject.ledger.uploads(from, ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some((last.subject.clone(), last.sha256.clone()));
            for row in &page {
                self.upload(vault, row).await?;
            }
        }
    }

    async fn upload(&mut self, vault: &Vault, row: &RawUpload) -> Result<(), StoreError> {
        let place = || Place::pair("uploads", &row.subject, &row.sha256);
        let (Ok(subject), Some(sha256), Ok(object)) = (
            Uuid::from_slice(&row.subject),
            Hash::from_slice(&row.sha256),
            Uuid::from_slice(&row.object),
        ) else {
            self.findings.report(place(), "a column is malformed");
            return Ok(());
        };
        self.object_key(&row.subject, ObjectId(object)).await?;
        let sha256 = Self::digest_of(vault, subject, object, sha256).await;
        match vault.check_upload(subject, sha256, ObjectId(object)).await {
            Ok(received) if i64::try_from(received) == Ok(row.received) => {}
            Ok(received) => {
                let problem =
                    format!("received is {}, but its parts have {received} bytes", row.received);
                self.findings.report(place(), problem);
            }
            Err(_) if self.is_left_over(&row.subject).await => {}
            Err(error) => self.broken(place(), &error),
        }
        Ok(())
    }

    async fn manifests(&mut self, vault: &Vault) -> Result<(), StoreError> {
        let mut after: Option<(Vec<u8>, Vec<u8>)> = None;
        loop {
            let from = after.as_ref().map(|(first, second)| (first.as_slice(), second.as_slice()));
            let page = self.subject.ledger.manifests(from, ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some((last.submission.clone(), last.commitment.clone()));
            let read = in_sets(page.iter().map(|row| self.manifest(vault, row))).await;
            for (row, read) in page.iter().zip(read) {
                let place = || Place::pair("manifests", &row.submission, &row.commitment);
                match read {
                    Ok(missing) if missing.is_empty() => {}
                    Ok(missing) => self.missing(row, &missing).await?,
                    Err(_) if self.is_left_over(&row.submission).await => {}
                    Err(problem) => self.findings.report(place(), problem),
                }
            }
        }
    }

    /// Files that a manifest lists and that are not stored: a loss, unless they were to be erased.
    async fn missing(&mut self, row: &RawManifest, missing: &[Hash]) -> Result<(), StoreError> {
        let Ok(submission) = Uuid::from_slice(&row.submission) else { return Ok(()) };
        let erased = self.erased_files(submission).await?;
        for file in missing.iter().filter(|file| !erased.contains(file)) {
            let place = Place::pair("manifests", &row.submission, &row.commitment);
            let problem = format_args!("it lists the file {file}, which is not stored");
            self.findings.report(place, problem);
        }
        Ok(())
    }

    /// Files that it lists and that are not stored.
    async fn manifest(&self, vault: &Vault, row: &RawManifest) -> Result<Vec<Hash>, String> {
        let malformed = || "a column is malformed".to_owned();
        let submission = Uuid::from_slice(&row.submission).map_err(|_| malformed())?;
        let openings = Hash::from_slice(&row.openings).ok_or_else(malformed)?;
        let file =
            vault.file_record(submission, openings).await.map_err(|error| error.to_string())?;
        let file =
            file.ok_or_else(|| format!("its openings, the file {openings}, are not stored"))?;
        if !self.subject.open_files {
            return Ok(Vec::new());
        }
        if file.size > MAX_OPENINGS_BYTES as u64 {
            return Err(format!("its openings have {} bytes", file.size));
        }
        // Large lists are held one at a time.
        let _turn =
            DECRYPTING.acquire_many(if file.size > 1 << 20 { DECRYPTED_AT_ONCE } else { 1 }).await;
        let stream =
            vault.open_file(submission, openings, None).await.map_err(|error| error.to_string())?;
        let bytes = stream.into_bytes().await.map_err(|error| error.to_string())?;
        let manifest =
            Manifest::parse_openings(&bytes).map_err(|error| format!("its openings: {error}"))?;
        let same = manifest.commitment().as_bytes().as_slice() == row.commitment
            && manifest.role().as_str() == row.role
            && i64::try_from(manifest.count()) == Ok(row.files)
            && self.manifest_bytes(row).await == Some(manifest.total_size());
        if !same {
            return Err("commitment, role, count or size differ from its openings".into());
        }
        let mut missing = Vec::new();
        for files in manifest.files().chunks(DIGESTS_PER_QUESTION) {
            let digests: Vec<Hash> = files.iter().map(|file| file.sha256).collect();
            let stored =
                vault.stored(submission, &digests).await.map_err(|error| error.to_string())?;
            let stored: std::collections::HashSet<Hash> = stored.into_iter().collect();
            missing.extend(digests.into_iter().filter(|digest| !stored.contains(digest)));
        }
        Ok(missing)
    }

    /// Objects that no record names: left by a crash between writing and recording.
    async fn orphans(&mut self, vault: &Vault) -> Result<(), StoreError> {
        let mut orphans =
            Orphans::new("objects", "no record refers to it; it may be left over from a crash");
        let mut listed = vault.stored_parts().chunks(OBJECTS_PER_QUESTION);
        while let Some(parts) = listed.next().await {
            let mut objects = Vec::with_capacity(parts.len());
            for part in parts {
                match part {
                    Ok(StoredPart::Part { object, .. }) => objects.push(object),
                    Ok(StoredPart::Foreign { path }) => {
                        orphans.add(self, Place::row("objects", path))
                    }
                    Err(error) => {
                        self.findings.report(
                            Place::whole("objects"),
                            format_args!("cannot be listed: {error}"),
                        );
                    }
                }
            }
            objects.sort_unstable();
            objects.dedup();
            for object in self.subject.ledger.unknown_objects(&objects).await? {
                orphans.add(self, Place::row("objects", object));
            }
        }
        orphans.finish(self);
        Ok(())
    }
}

/// Names the first orphans of a kind and counts the rest.
struct Orphans {
    kind: &'static str,
    remark: &'static str,
    count: usize,
}

impl Orphans {
    const fn new(kind: &'static str, remark: &'static str) -> Self {
        Self { kind, remark, count: 0 }
    }

    fn add(&mut self, check: &mut Check<'_>, place: Place) {
        self.count += 1;
        if self.count <= ORPHANS_NAMED_MAX {
            check.findings.note(place, self.remark);
        }
    }

    fn finish(self, check: &mut Check<'_>) {
        if let Some(more) = self.count.checked_sub(ORPHANS_NAMED_MAX).filter(|more| *more > 0) {
            check.findings.note(
                Place::whole(self.kind),
                format_args!("and {more} more that no record refers to"),
            );
        }
    }
}
