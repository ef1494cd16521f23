//! A pack on its way to whoever asked: written while it is sent, never whole in memory or on disk.

use std::{
    collections::BTreeMap,
    io::{self, Write},
    sync::Arc,
};

use attestry_export::{Dossier, Native, archive::PackWriter};
use attestry_policy::words::State;
use attestry_proof::{
    hash::Hash,
    pack::{self, PackFile},
};
use bytes::Bytes;
use futures_util::{Stream, StreamExt as _};
use md5::{Digest as _, Md5};
use tokio::runtime::Handle;

use super::{PackContent, ServiceError};
use crate::{audit::AuditService, kernel::pieces};

impl AuditService {
    /// Writes a pack into a stream. What fails half-way ends the stream with an error, so that
    /// nobody takes a part for the whole.
    pub(in crate::audit) fn send_pack(
        self: Arc<Self>,
        PackContent { dossier, turn }: PackContent,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        let runtime = Handle::current();
        pieces::send(self.kernel.streams.clone(), move |sink| {
            let _turn = turn;
            self.write_pack(dossier, sink, &runtime)
        })
    }

    fn write_pack(
        &self,
        mut dossier: Dossier,
        sink: impl Write,
        runtime: &Handle,
    ) -> io::Result<()> {
        let mut pack = PackWriter::new(sink);
        let people = runtime.block_on(self.people_of(&dossier)).map_err(io::Error::other)?;
        for (path, bytes) in dossier.files_naming(&people).map_err(io::Error::other)? {
            pack.add(&path, &bytes)?;
        }
        let mut md5 = BTreeMap::new();
        for native in dossier.natives() {
            md5.insert(native.sha256, self.write_native(&dossier, &native, &mut pack, runtime)?);
        }
        runtime.block_on(self.require_same(&dossier)).map_err(io::Error::other)?;
        self.finish_pack(&mut dossier, pack, (md5, Vec::new())).map(drop)
    }

    /// Ends a pack with its load file, signature and index. The index also lists the files stored `elsewhere`.
    pub(super) fn finish_pack<W: Write>(
        &self,
        dossier: &mut Dossier,
        mut pack: PackWriter<W>,
        (md5, elsewhere): (BTreeMap<Hash, [u8; 16]>, Vec<PackFile>),
    ) -> io::Result<W> {
        pack.add(pack::LOAD_FILE, &dossier.load_file(md5))?;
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

    /// Refuses to end a pack of what was erased while it was written.
    pub(super) async fn require_same(&self, dossier: &Dossier) -> Result<(), ServiceError> {
        let submission = dossier.index.subject.0;
        let record = self.kernel.ledger.submission(submission).await?;
        let erased = record.is_some_and(|record| record.state() == State::Erased);
        match erased && !dossier.openings.is_empty() {
            true => Err(ServiceError::Erased { submission }),
            false => Ok(()),
        }
    }

    /// Copies a file of the submission into the pack; answers with its MD5.
    pub(super) fn write_native(
        &self,
        dossier: &Dossier,
        native: &Native,
        pack: &mut PackWriter<impl Write>,
        runtime: &Handle,
    ) -> io::Result<[u8; 16]> {
        let subject = dossier.index.subject.0;
        let opened = runtime.block_on(self.kernel.vault.open_file(subject, native.sha256, None));
        let mut pieces = Box::pin(opened.map_err(io::Error::other)?.into_stream());
        let mut file = pack.open(&native.path, native.size)?;
        let mut md5 = Md5::new();
        while let Some(piece) = runtime.block_on(pieces.next()) {
            let piece = piece.map_err(io::Error::other)?;
            md5.update(&piece);
            file.write_all(&piece)?;
        }
        match file.close() {
            found if found == native.sha256 => Ok(md5.finalize().into()),
            found => Err(damaged(native, found)),
        }
    }
}

fn damaged(native: &Native, found: Hash) -> io::Error {
    io::Error::other(format!("{} has SHA-256 {found}, not {}", native.path, native.sha256))
}
