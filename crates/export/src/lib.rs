//! What is handed over: from statements that were gathered to files that a stranger reads.
//!
//! The same dossier gives the same bytes. Nothing here reads a store, a clock or a file.

#![forbid(unsafe_code)]

mod appointment;
pub mod archive;
pub mod card;
pub mod certificate;
#[doc(hidden)]
pub mod combined;
#[doc(hidden)]
pub mod compact;
pub mod croissant;
#[doc(hidden)]
pub mod declaration;
#[doc(hidden)]
pub mod diff;
#[doc(hidden)]
pub mod erasure;
pub mod lineage;
#[doc(hidden)]
pub mod names;
pub mod page;
mod pdf;
#[doc(hidden)]
pub mod people;
pub mod provenance;
mod readers;
mod readme;
mod report;
#[doc(hidden)]
pub mod response;
#[cfg(test)]
mod samples;
#[doc(hidden)]
pub mod summary;
pub mod timeline;
pub mod verifier;

use std::collections::BTreeMap;

use attestry_proof::{
    custody::{CustodyRecord, to_csv},
    hash::Hash,
    manifest::Manifest,
    pack::{self, Evidence, PackFault, PackFile, PackIndex},
    payload::{
        Payload,
        fields::{Digest, Timestamp},
    },
    size::TreeSize,
};

pub use self::pdf::TypesetError;
#[doc(hidden)]
pub use self::readers::shows_payload;
pub use self::readers::{shows, shows_file_lists};

/// What the documents of a pack say if it [omits earlier versions](Dossier::omits_versions).
const VERSIONS_OMITTED: &str = "Not included: this pack has only the current version of the work.";

/// Everything that a pack is made of.
#[derive(Debug)]
pub struct Dossier {
    /// Log, position, subject and reader; the files are filled in when they are written.
    pub index: PackIndex,
    /// When the last of the entries was logged, by the service's clock.
    pub as_of: Timestamp,
    /// The newest checkpoint, then that of the first statement.
    pub checkpoints: [Vec<u8>; 2],
    /// Proof that the newest one continues the first one.
    pub consistency: Vec<Hash>,
    /// Time stamps over earlier checkpoints, by size.
    pub timestamps: Vec<TimeStamp>,
    /// Transparent statements by position.
    pub statements: BTreeMap<u64, Vec<u8>>,
    /// Payloads by position, exactly as they were signed.
    pub payloads: BTreeMap<u64, Vec<u8>>,
    /// File lists, exactly as they were committed to: the current ones, then any earlier versions.
    pub openings: Vec<(Manifest, Vec<u8>)>,
    /// Policy files by path under the bundle's digest.
    pub policies: BTreeMap<String, Vec<u8>>,
    /// The statements, read.
    pub evidence: Evidence,
    /// The events that they are.
    pub custody: CustodyRecord,
}

/// By when entries existed, in the word of an authority.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimeBound {
    /// Which entries: those before this position.
    pub size: u64,
    /// The second by which they existed.
    pub existed_by: Timestamp,
    /// Subject of the certificate that says so.
    pub authority: String,
}

/// What shows such a bound: a token over a checkpoint that the newest one continues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimeStamp {
    /// What it comes to.
    pub bound: TimeBound,
    /// The checkpoint, exactly as it was stamped.
    pub checkpoint: Vec<u8>,
    /// The token (RFC 3161), DER.
    pub token: Vec<u8>,
    /// Proof that the newest checkpoint continues that one.
    pub consistency: Vec<Hash>,
}

/// A file of a submission that goes into a pack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Native {
    /// Where it goes.
    pub path: String,
    /// Bytes.
    pub size: u64,
    /// SHA-256.
    pub sha256: Hash,
}

impl Dossier {
    /// Its manifests, each with its place in the history of its side.
    pub(crate) fn versions(&self) -> impl Iterator<Item = pack::Version<'_>> {
        let subject = self.index.subject;
        self.openings.iter().map(move |(manifest, _)| self.evidence.version_of(subject, manifest))
    }

    /// Whether it has the current version of the work, but not every earlier one that its statements name.
    pub(crate) fn omits_versions(&self) -> bool {
        let is_listed =
            |commitment| self.openings.iter().any(|(it, _)| it.commitment() == commitment);
        let is_omitted = |payload: &Payload| matches!(payload, Payload::Manifest(said) if !is_listed(said.body().commitment.0));
        !self.openings.is_empty() && self.evidence.payloads.values().any(is_omitted)
    }

    /// The files of the submission, in the order of their paths; none unless the pack has them.
    #[must_use]
    pub fn natives(&self) -> Vec<Native> {
        if !self.index.natives {
            return Vec::new();
        }
        let mut natives: Vec<Native> = Vec::new();
        for version in self.versions() {
            let (manifest, folder) = (version.manifest, version.folder());
            let kept = |sha256| self.index.erased_files.binary_search(&Digest(sha256)).is_err();
            let files = manifest.files().iter().filter(|file| kept(file.sha256));
            natives.extend(files.map(|file| Native {
                path: pack::native_path(&folder, &file.path),
                size: file.size,
                sha256: file.sha256,
            }));
        }
        natives.sort_by(|a, b| a.path.cmp(&b.path));
        natives
    }

    /// Every file but the natives, the load file, the index and its signature, by path.
    ///
    /// # Errors
    /// [`TypesetError`].
    pub fn files(&self) -> Result<BTreeMap<String, Vec<u8>>, TypesetError> {
        self.files_naming(&people::People::default())
    }

    /// As [`Self::files`], with names and recipients in the report.
    ///
    /// # Errors
    /// [`TypesetError`].
    #[doc(hidden)]
    pub fn files_naming(
        &self,
        people: &people::People,
    ) -> Result<BTreeMap<String, Vec<u8>>, TypesetError> {
        let mut files = self.evidence_files();
        let mut add = |path: String, bytes: Vec<u8>| drop(files.insert(path, bytes));
        add(pack::README.into(), readme::readme(self).into_bytes());
        add(pack::VERIFIER.into(), verifier::page().as_bytes().to_vec());
        for (path, bytes) in &self.policies {
            add(format!("{}{path}", pack::POLICIES), bytes.clone());
        }
        add(pack::REPORT.into(), report::report(self, people)?);
        add(pack::CERTIFICATE.into(), certificate::certificate(self)?);
        Ok(files)
    }

    /// Those of them that a member of a combined pack has: all but the documents and policies.
    #[doc(hidden)]
    #[must_use]
    pub fn evidence_files(&self) -> BTreeMap<String, Vec<u8>> {
        let derived =
            [self.custody.to_json(), to_csv(&self.custody), self.evidence.key_history().to_json()];
        self.files_from(derived, self.statements.clone(), self.payloads.clone())
    }

    /// The same after [`Self::check`], with the very bytes that were checked. They are moved out, as are the signed ones.
    #[doc(hidden)]
    pub fn take_evidence_files(&mut self) -> BTreeMap<String, Vec<u8>> {
        let Evidence { custody_json, custody_csv, keys_json, .. } = &mut self.evidence;
        let derived = [custody_json, custody_csv, keys_json].map(std::mem::take);
        let [statements, payloads] = [&mut self.statements, &mut self.payloads].map(std::mem::take);
        self.files_from(derived, statements, payloads)
    }

    fn files_from(
        &self,
        [custody_json, custody_csv, keys]: [Vec<u8>; 3],
        statements: BTreeMap<u64, Vec<u8>>,
        payloads: BTreeMap<u64, Vec<u8>>,
    ) -> BTreeMap<String, Vec<u8>> {
        let mut files = BTreeMap::new();
        let mut add = |path: String, bytes: Vec<u8>| drop(files.insert(path, bytes));
        let [newest, first] = &self.checkpoints;
        add(pack::CHECKPOINT.into(), newest.clone());
        add(pack::FIRST_CHECKPOINT.into(), first.clone());
        let to = self.index.size;
        let connects = consistency_json(self.index.first_size, to, &self.consistency);
        add(pack::CONSISTENCY.into(), connects);
        for TimeStamp { bound, checkpoint, token, consistency } in &self.timestamps {
            let path = |part| pack::timestamp_path(bound.size, part);
            add(path("checkpoint"), checkpoint.clone());
            add(path("tst"), token.clone());
            add(path("json"), consistency_json(bound.size, to, consistency));
        }
        add(pack::CUSTODY_JSON.into(), custody_json);
        add(pack::CUSTODY_CSV.into(), custody_csv);
        add(pack::KEYS.into(), keys);
        for (index, statement) in statements {
            add(pack::statement_path(index), statement);
        }
        for payload in payloads.into_values() {
            add(format!("{}{}.json", pack::PAYLOADS, Hash::of(&payload)), payload);
        }
        for (manifest, openings) in &self.openings {
            let name = self.evidence.version_of(self.index.subject, manifest).folder();
            add(format!("{}{name}.json", pack::OPENINGS), openings.clone());
        }
        files
    }

    /// The load file, given the MD5 of each native.
    #[must_use]
    pub fn load_file(&mut self, md5: BTreeMap<Hash, [u8; 16]>) -> Vec<u8> {
        self.evidence.md5 = md5;
        self.evidence.load_file_of(&self.index, &self.custody)
    }

    /// Holds what is derived against the statements, as whoever receives the pack will.
    ///
    /// # Errors
    /// The first [`PackFault`]: then nothing may be handed over.
    pub fn check(&mut self) -> Result<(), PackFault> {
        self.evidence.custody_json = self.custody.to_json();
        self.evidence.custody_csv = to_csv(&self.custody);
        self.evidence.keys_json = self.evidence.key_history().to_json();
        // The files are not read yet, so what is said of them is not checked here.
        let listed = |native: Native| PackFile {
            path: native.path,
            size: native.size,
            sha256: Digest(native.sha256),
        };
        self.index.files = self.natives().into_iter().map(listed).collect();
        self.evidence.load_file = self.evidence.load_file_of(&self.index, &self.custody);
        self.evidence.check(&self.index).map(drop)
    }

    /// Number of entries looked through.
    #[must_use]
    pub const fn size(&self) -> TreeSize {
        TreeSize(self.index.size)
    }
}

/// Proof that the tree of size `to` continues that of size `from`.
#[doc(hidden)]
pub fn consistency_json(from: u64, to: u64, path: &[Hash]) -> Vec<u8> {
    let path: Vec<String> = path.iter().map(|hash| hash.to_hex()).collect();
    let proof = serde_json::json!({ "from": from, "to": to, "path": path });
    format!("{proof:#}\n").into_bytes()
}
