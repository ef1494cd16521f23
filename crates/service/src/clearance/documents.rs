//! Pages of Office documents: a program of the operator's makes a PDF file of a document, and that is drawn
//! like any other.
//!
//! It takes seconds, so what was made is kept for the next pages: in memory, for a short while, and no longer
//! than until something is erased. Whoever uses it asks the rules each time.

use std::{collections::VecDeque, sync::Arc, time::Duration};

use attestry_connectors::raster::{DrawError, OfficeProgram};
use attestry_proof::hash::Hash;
use attestry_scrub::Kind;
use attestry_store::ledger::KeyRecord;
use attestry_vault::VaultError;
use bytes::Bytes;
use uuid::Uuid;

use super::ClearanceService;
use crate::{
    ServiceError,
    kernel::{authorize::Action, sync::Mutex},
};

/// Endings of documents, and what their bytes look like from outside.
const FORMS: &[(&str, Kind)] = &[
    ("docx", Kind::Zip),
    ("xlsx", Kind::Zip),
    ("pptx", Kind::Zip),
    ("odt", Kind::Zip),
    ("ods", Kind::Zip),
    ("odp", Kind::Zip),
    ("doc", Kind::Ole),
    ("xls", Kind::Ole),
    ("ppt", Kind::Ole),
];
/// Bytes that tell one from the other.
const START_BYTES: u64 = 8;
/// How long what was made is kept, and how much of it.
const KEPT_FOR: Duration = Duration::from_secs(600);
const KEPT_MAX: usize = 4;

/// A file of a submission.
type Of = (Uuid, Hash);

/// Whoever makes PDF files of documents, and what came of it lately.
pub(crate) struct Documents {
    program: OfficeProgram,
    kept: Mutex<Kept>,
}

#[derive(Default)]
struct Kept {
    made: VecDeque<(Of, Bytes)>,
    /// How often all was forgotten.
    forgotten: u64,
}

impl Kept {
    fn get(&self, of: Of) -> Option<Bytes> {
        self.made.iter().find(|(made, _)| *made == of).map(|(_, pdf)| pdf.clone())
    }

    /// Keeps what was made of something that was read when all had been forgotten so often. Since then it may
    /// have been erased.
    fn put(&mut self, of: Of, pdf: Bytes, forgotten: u64) {
        if self.forgotten != forgotten {
            return;
        }
        self.forget(of);
        self.made.push_back((of, pdf));
        if self.made.len() > KEPT_MAX {
            self.made.pop_front();
        }
    }

    fn forget(&mut self, of: Of) {
        self.made.retain(|(made, _)| *made != of);
    }

    fn forget_all(&mut self) {
        self.made.clear();
        self.forgotten += 1;
    }
}

impl Documents {
    pub(crate) fn new(program: OfficeProgram) -> Self {
        Self { program, kept: Mutex::new(Kept::default()) }
    }

    fn make(
        &self,
        of: Of,
        document: &[u8],
        ending: &str,
        forgotten: u64,
    ) -> Result<Bytes, DrawError> {
        let pdf = Bytes::from(self.program.pdf(document, ending)?);
        self.kept.lock().put(of, pdf.clone(), forgotten);
        Ok(pdf)
    }
}

/// The ending of a document, if its bytes are such; `None` for whatever else there is.
pub(crate) fn ending(name: &str, kind: Kind) -> Option<&'static str> {
    let (_, ending) = name.rsplit_once('.')?;
    let form = FORMS.iter().find(|(known, _)| ending.eq_ignore_ascii_case(known));
    form.filter(|(_, looks)| *looks == kind).map(|(known, _)| *known)
}

pub(crate) fn failed(error: &dyn std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "file", reason: error.to_string() }
}

impl ClearanceService {
    /// A document as a PDF file; `None` if it is none, cannot be made one, or others have their turn for too
    /// long. Who may read it was asked before, and has to be asked again after.
    pub(super) async fn document_as_pdf(
        &self,
        caller: &KeyRecord,
        (submission, sha256): Of,
    ) -> Result<Option<Bytes>, ServiceError> {
        let Some(documents) = self.documents.get() else { return Ok(None) };
        let of = (submission, sha256);
        if let Some(pdf) = documents.kept.lock().get(of) {
            return Ok(Some(pdf));
        }
        let Some(ending) = self.ending_of(of).await? else { return Ok(None) };
        let Some(turn) = self.conversions.acquire().await else { return Ok(None) };
        // Others may have waited for the same.
        if let Some(pdf) = documents.kept.lock().get(of) {
            return Ok(Some(pdf));
        }
        // It may have been locked while they had their turn.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        let forgotten = documents.kept.lock().forgotten;
        let file = self.kernel.vault.open_file(submission, sha256, None).await?;
        let document = file.into_bytes().await.map_err(VaultError::from)?;
        let (maker, keeper) = (Arc::clone(&documents), documents);
        let made = tokio::task::spawn_blocking(move || {
            // Kept to the end, also if nobody waits for it any more: whoever comes again finds it.
            let _turn = turn;
            maker.make(of, &document, ending, forgotten)
        });
        tokio::spawn(async move {
            tokio::time::sleep(KEPT_FOR).await;
            keeper.kept.lock().forget(of);
        });
        let made = made.await.map_err(|error| failed(&error))?;
        if let Err(error) = &made {
            tracing::warn!(%error, "--office-program did not convert a document to PDF");
        }
        Ok(made.ok())
    }

    /// The ending that a document is known by; `None` for what is none.
    async fn ending_of(
        &self,
        (submission, sha256): Of,
    ) -> Result<Option<&'static str>, ServiceError> {
        let size = self.kernel.vault.open_file(submission, sha256, None).await?.size;
        let start = Some(0..size.min(START_BYTES));
        let start = self.kernel.vault.open_file(submission, sha256, start).await?;
        let kind = Kind::of(&start.into_bytes().await.map_err(VaultError::from)?);
        if !FORMS.iter().any(|(_, looks)| *looks == kind) {
            return Ok(None);
        }
        let (listed, _) = self.listed(submission, sha256).await?;
        Ok(listed.and_then(|(_, file)| ending(&file.path, kind)))
    }

    /// Nothing that was made of a document outlives an erasure.
    pub(crate) fn forget_documents(&self) {
        if let Some(documents) = self.documents.get() {
            documents.kept.lock().forget_all();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_document_is_one_by_name_and_by_content() {
        assert_eq!(ending("work/Memo.DOCX", Kind::Zip), Some("docx"));
        assert_eq!(ending("old.xls", Kind::Ole), Some("xls"));
        for (name, kind) in [
            ("memo.docx", Kind::Html),
            ("memo.doc", Kind::Zip),
            ("memo.zip", Kind::Zip),
            ("docx", Kind::Zip),
        ] {
            assert_eq!(ending(name, kind), None, "{name}");
        }
    }

    #[test]
    fn what_was_made_is_kept_for_a_few_and_never_past_an_erasure() {
        let of = |text: &str| (Uuid::nil(), Hash::of(text.as_bytes()));
        let pdf = Bytes::from_static(b"%PDF-");
        let mut kept = Kept::default();
        for text in ["a", "b", "c", "d", "d", "e"] {
            kept.put(of(text), pdf.clone(), 0);
        }
        assert_eq!(kept.made.len(), KEPT_MAX);
        assert_eq!((kept.get(of("a")), kept.get(of("b"))), (None, Some(pdf.clone())));
        kept.forget(of("b"));
        assert_eq!(kept.get(of("b")), None);
        kept.forget_all();
        assert_eq!(kept.get(of("e")), None);
        // Read before the erasure, made after it.
        kept.put(of("e"), pdf.clone(), 0);
        assert_eq!(kept.get(of("e")), None);
        kept.put(of("e"), pdf.clone(), 1);
        assert_eq!(kept.get(of("e")), Some(pdf));
    }
}
