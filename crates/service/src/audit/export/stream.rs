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
        self.finish_pack(&mut dossier, pack, (&load_file, Vec::new())).map(drop)
    }

    pub(super) async fn require_sendable(&self, dossier: &Dossier) -> Result<(), ServiceError> {
        let record = self.kernel.ledger.submission(dossier.index.subject.0).await?;
        record.map_or(Ok(()), |record| require_sendable(dossier, &record))
    }

    /// Ends a pack with its load file, signature and index. The index also lists the files stored `elsewhere`.
    pub(super) fn finish_pack<W: Write>(
        &self,
        dossier: &mut Dossier,
        mut pack: PackWriter<W>,
        (load_file, elsewhere): (&[u8], Vec<PackFile>),
    ) -> io::Result<W> {
        pack.add(pack::LOAD_FILE, load_file)?;
        let index = &mut dossier.index;
        index.files = [pack.written(), elsewhere].concat();
        index.files.sort_by(|a, b| a.path.cmp(&b.path));
        let json = index.to_json();
        let signed = (index.origin.as_str(), index.subject, Hash::of(&json));
        let signature = self.sign_digest(signed, dossier.as_of.unix_seconds());
        pack.add(pack::SIGNATURE, &signature.map_err(io::Error::other)?)?;
        pack.add(pack::INDEX, &json)?;
        pack.finish()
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
