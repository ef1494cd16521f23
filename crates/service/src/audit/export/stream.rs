//! A pack on its way to whoever asked: written while it is sent, never whole in memory or on disk.

use std::{
    collections::BTreeMap,
    io::{self, Write},
    sync::Arc,
};

use attestry_export::{Dossier, archive::PackWriter};
use attestry_policy::words::State;
use attestry_proof::{
    hash::Hash,
    pack::{self, PackFile, production},
};
use bytes::Bytes;
use futures_util::Stream;
use tokio::runtime::Handle;

use super::{PackContent, ServiceError, natives::Natives};
use crate::{audit::AuditService, kernel::pieces};

impl AuditService {
    /// Writes a pack into a stream. What fails half-way ends the stream with an error, so that
    /// nobody takes a part for the whole.
    pub(in crate::audit) fn send_pack(
        self: Arc<Self>,
        content: PackContent,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        let runtime = Handle::current();
        pieces::send(self.kernel.streams.clone(), move |sink| {
            self.write_pack(content, sink, &runtime)
        })
    }

    fn write_pack(
        &self,
        PackContent { mut dossier, records, is_production, turn: _turn, .. }: PackContent,
        sink: impl Write,
        runtime: &Handle,
    ) -> io::Result<()> {
        let mut pack = PackWriter::new(sink);
        let people = runtime.block_on(self.people_of(&dossier)).map_err(io::Error::other)?;
        let mut files = dossier.files_naming(&people).map_err(io::Error::other)?;
        files.extend(records);
        for (path, bytes) in files {
            pack.add(&path, &bytes)?;
        }
        let (mut natives, mut md5) = (Natives::new(self, runtime, is_production)?, BTreeMap::new());
        for native in dossier.natives() {
            md5.insert(native.sha256, natives.write(dossier.index.subject.0, &native, &mut pack)?);
        }
        runtime.block_on(self.require_sendable(&dossier)).map_err(io::Error::other)?;
        let mut load_file = dossier.load_file(md5);
        if is_production {
            let lines = natives.lines(&dossier, &people, pack::FILES);
            load_file = (production::header() + &lines).into_bytes();
        }
        let pack = Unsigned::new(dossier, pack, &load_file, Vec::new())?;
        let signature = runtime.block_on(pack.sign(self)).map_err(io::Error::other)?;
        pack.finish(&signature).map(drop)
    }

    pub(super) async fn require_sendable(&self, dossier: &Dossier) -> Result<(), ServiceError> {
        let record = self.kernel.ledger.submission(dossier.index.subject.0).await?;
        record.map_or(Ok(()), |record| require_sendable(dossier, &record))
    }
}

/// A pack that lacks only its signature and its index.
pub(super) struct Unsigned<W: Write> {
    pub dossier: Dossier,
    pack: PackWriter<W>,
    index: Vec<u8>,
}

impl<W: Write> Unsigned<W> {
    /// Adds the load file. The index also lists the files stored `elsewhere`.
    pub(super) fn new(
        mut dossier: Dossier,
        mut pack: PackWriter<W>,
        load_file: &[u8],
        elsewhere: Vec<PackFile>,
    ) -> io::Result<Self> {
        pack.add(pack::LOAD_FILE, load_file)?;
        dossier.index.files = [pack.written(), elsewhere].concat();
        dossier.index.files.sort_by(|a, b| a.path.cmp(&b.path));
        Ok(Self { index: dossier.index.to_json(), dossier, pack })
    }

    pub(super) async fn sign(&self, service: &AuditService) -> Result<Vec<u8>, ServiceError> {
        let Dossier { index, as_of, .. } = &self.dossier;
        let signed = (index.origin.as_str(), index.subject, Hash::of(&self.index));
        service.sign_digest(signed, as_of.unix_seconds()).await
    }

    pub(super) fn finish(mut self, signature: &[u8]) -> io::Result<W> {
        self.pack.add(pack::SIGNATURE, signature)?;
        self.pack.add(pack::INDEX, &self.index)?;
        self.pack.finish()
    }
}

/// Refuses a submission that was erased since it was gathered, or whose files its reader may no longer have.
pub(super) fn require_sendable(
    dossier: &Dossier,
    record: &attestry_store::ledger::SubmissionRecord,
) -> Result<(), ServiceError> {
    if record.state() == State::Erased && !dossier.openings.is_empty() {
        return Err(ServiceError::Erased { submission: record.id });
    }
    let request = super::PackRequest {
        reader: dossier.index.reader,
        natives: dossier.index.natives,
        at: None,
    };
    request.require_deliverable(record, attestry_proof::size::TreeSize(dossier.index.size))
}
