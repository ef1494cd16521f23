//! Copies stored files into a pack, with their extracted text if the pack is a production.

use std::{
    collections::{BTreeMap, HashSet},
    io::{self, Write},
};

use attestry_export::{
    Dossier, Native,
    archive::PackWriter,
    people::{Holder, People},
};
use attestry_proof::{
    hash::Hash,
    pack::{
        MAX_PACK_FILES,
        production::{self, Details},
    },
};
use attestry_scrub::Transcript;
use attestry_worker::{InMemory, Lane};
use futures_util::StreamExt as _;
use md5::{Digest as _, Md5};
use tokio::runtime::Handle;
use uuid::Uuid;

use crate::{
    audit::AuditService,
    intake::{
        reader::{Reader, attempted},
        sketch::TEXT_BYTES_MAX,
        texts::FILE_BYTES_MAX,
    },
};

/// Most files whose text is extracted, so that the index of a pack stays within its limit.
const TEXTS_MAX: usize = MAX_PACK_FILES / 4;

/// Most bytes of one submission that are kept in memory, because its versions mostly share their files.
const RECENT_BYTES_MAX: u64 = 16 << 20;
/// Larger files cost more to copy than to open.
const SMALL_BYTES_MAX: u64 = 256 << 10;

/// Small files that were read under one ID, each with its MD5.
#[derive(Default)]
struct Recent {
    id: Uuid,
    bytes: u64,
    files: BTreeMap<Hash, (bytes::Bytes, [u8; 16])>,
}

/// The files of one archive, while it is written on a thread of its own.
pub(super) struct Natives<'a> {
    service: &'a AuditService,
    runtime: &'a Handle,
    /// `None` unless the pack is a production.
    reader: Option<Reader>,
    /// For each file that was read, whether it has text.
    texts: BTreeMap<Hash, bool>,
    recent: Recent,
    pub(super) ahead: Option<super::read_ahead::ReadAhead>,
}

impl<'a> Natives<'a> {
    pub(super) fn new(
        service: &'a AuditService,
        runtime: &'a Handle,
        is_production: bool,
    ) -> io::Result<Self> {
        let reader = is_production.then(|| service.intake.text_reader(Lane::Background));
        let reader = reader.transpose().map_err(io::Error::other)?;
        Ok(Self {
            service,
            runtime,
            reader,
            texts: BTreeMap::new(),
            recent: Recent::default(),
            ahead: None,
        })
    }

    pub(super) fn has_text(&self, file: Hash) -> bool {
        self.texts.get(&file) == Some(&true)
    }

    /// Copies a file that is stored under `id`; returns its MD5.
    pub(super) fn write(
        &mut self,
        id: Uuid,
        native: &Native,
        pack: &mut PackWriter<impl Write>,
    ) -> io::Result<[u8; 16]> {
        if self.recent.id != id {
            self.recent = Recent { id, ..Recent::default() };
        }
        if let Some((bytes, md5)) = self.recent.files.get(&native.sha256) {
            pack.add(&native.path, bytes)?;
            return Ok(*md5);
        }
        let is_kept = native.size <= SMALL_BYTES_MAX && self.recent.bytes < RECENT_BYTES_MAX;
        let Self { service, runtime, .. } = *self;
        let mut pieces = match self.ahead.as_mut().and_then(|it| it.take(id, native.sha256)) {
            Some(bytes) => futures_util::stream::iter([Ok(bytes.into())]).boxed(),
            None => runtime
                .block_on(service.kernel.vault.open_file(id, native.sha256, None))
                .map_err(io::Error::other)?
                .into_stream(),
        };
        let mut file = pack.open(&native.path, native.size)?;
        let is_new = native.size <= FILE_BYTES_MAX
            && self.texts.len() < TEXTS_MAX
            && !self.texts.contains_key(&native.sha256);
        let reader = self.reader.clone().filter(|_| is_new);
        let (mut md5, mut bytes) = (Md5::new(), Vec::new());
        while let Some(piece) = runtime.block_on(pieces.next()) {
            let piece = piece.map_err(io::Error::other)?;
            md5.update(&piece);
            file.write_all(&piece)?;
            bytes.extend_from_slice(if is_kept || reader.is_some() { &piece } else { &[] });
        }
        let found = file.close();
        if found != native.sha256 {
            let Native { path, sha256, .. } = native;
            return Err(io::Error::other(format!("{path} has SHA-256 {found}, not {sha256}")));
        }
        let bytes = bytes::Bytes::from(bytes);
        if let Some(reader) = reader {
            let files = InMemory(vec![bytes.clone()]);
            let read = runtime.block_on(
                service
                    .intake
                    .workers()
                    .transcribe(&reader.job([&native.path], &files), TEXT_BYTES_MAX),
            );
            // Like any file that cannot be read, it is produced without text.
            let transcript = attempted(read).map_err(io::Error::other)?.unwrap_or_default();
            let text = plain(&transcript, &native.path);
            self.texts.insert(native.sha256, !text.is_empty());
            if !text.is_empty() {
                pack.add(&production::text_path(native.sha256), text.as_bytes())?;
            }
        }
        let md5 = md5.finalize().into();
        if is_kept {
            self.recent.bytes += native.size;
            self.recent.files.insert(native.sha256, (bytes, md5));
        }
        Ok(md5)
    }

    /// The lines of a submission in the load file of a production, whose natives are in this directory.
    pub(super) fn lines(&self, dossier: &Dossier, people: &People, natives: &str) -> String {
        let attested = attestry_export::people::attestations(dossier);
        let keys: HashSet<&str> =
            attested.iter().map(|(it, _)| it.signed_by.key.as_str()).collect();
        let name = people.holders.iter().find_map(|(key, holder)| match holder {
            Holder::Named { name, .. } if keys.contains(key.as_str()) => Some(name.as_str()),
            _ => None,
        });
        let releases = people.releases.iter().flatten();
        let details = Details {
            custodian: name.unwrap_or_default(),
            releases: releases
                .filter_map(|it| Some((it.version.as_str(), it.delivered?)))
                .collect(),
            has_text: &|file| self.has_text(file),
        };
        dossier.evidence.production_lines((&dossier.index, &dossier.custody), natives, &details)
    }
}

/// The visible text, then comments, properties and whatever else is hidden, without the file's own path.
fn plain(transcript: &Transcript, path: &str) -> String {
    let rest = transcript.rest.replacen(path, "", 1);
    let parts = [transcript.body.trim(), rest.trim()];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n")
}
