//! Files for people to look at in a page: text as text, pictures and pages of PDF files as pixels. Pages of
//! Office documents too, where they can be made PDF files (`documents`).
//! Whatever else there is has to be taken along and opened elsewhere.

use std::{num::NonZeroUsize, sync::Arc, time::Duration};

use attestry_connectors::raster::{DrawError, PageDrawer, Pages};
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    manifest::{FileRecord, Manifest, Role},
    payload::{
        access::{AccessAct, AccessObject, AccessPurpose},
        fields::Digest,
    },
};
use attestry_scrub::{Kind, Limits, Shown};
use attestry_store::ledger::KeyRecord;
use attestry_vault::VaultError;
use attestry_worker::{Lane, Preview};
use bytes::Bytes;
use tokio::sync::OwnedSemaphorePermit;
use uuid::Uuid;

use super::{ClearanceService, documents::ending};
use crate::{
    ServiceError, boxed,
    intake::reader::attempted,
    kernel::{access::Stated, authorize::Action, limiter::WAIT_MAX},
};

/// Largest file that is looked into.
pub const SHOWN_FILE_BYTES_MAX: u64 = 32 << 20;
/// Most bytes of text on a page.
const TEXT_BYTES_MAX: usize = 128 << 10;
/// Enough of a file to tell a PDF file.
const HEAD_BYTES: usize = 8 << 10;
/// Most pixels of a picture on a page, each way.
const SIDE_MAX: u32 = 1_600;

/// The same where somebody asked for pictures of a document, which are made first.
const DOCUMENT_WAIT_MAX: Duration = Duration::from_secs(18);
/// How long pictures of a file belong to the look at it that was logged. A record says that somebody
/// looked at a file, not how often they turned a page.
const LOOK_SECONDS: i64 = 600;
/// Looks that are remembered; whoever is forgotten is logged once more.
pub(crate) const LOOKS_MAX: NonZeroUsize = NonZeroUsize::new(4096).unwrap();

/// Who looks at which file of which submission, and for which purpose.
pub(crate) type Look = (Thumbprint, Uuid, Hash, Option<AccessPurpose>);

/// Whoever draws pages, the file, and a turn at that.
type ToDraw = (Arc<PageDrawer>, Bytes, OwnedSemaphorePermit);

/// A file as a page shows it.
#[derive(Debug)]
pub struct FileShown {
    /// The side that it is of and what its list says of it; `None` for what no list names.
    pub listed: Option<(Role, FileRecord)>,
    /// Whether that list is an earlier one, which somebody reviewed.
    pub is_earlier: bool,
    /// Its length.
    pub bytes: u64,
    /// What there is to read or see.
    pub content: Content,
    /// Whether it has pages that could be drawn.
    pub is_pdf: bool,
    /// Whether it is a document whose pages are drawn if somebody asks for them.
    pub is_document: bool,
    /// Its pages, if they can be drawn now: [`Self::page`].
    pub pages: Option<Pages>,
}

/// What there is to see of a file.
#[derive(Debug)]
pub enum Content {
    /// Its text.
    Text(Shown),
    /// It is a picture: [`Self::picture`].
    Picture,
    /// Nothing that a page can show, or it is larger than [`SHOWN_FILE_BYTES_MAX`].
    Nothing,
    /// Files of others are being read for too long.
    Busy,
}

impl ClearanceService {
    /// What a file of a submission says. The access is logged first. Pages of Office documents are drawn only
    /// `with_pages`, since they take a while; that belongs to the look at the file, as pictures do.
    ///
    /// # Errors
    /// Those of [`crate::Service::open_sealed`]; [`ServiceError::Vault`] if there is no such file.
    #[boxed]
    pub async fn show_file(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        sha256: Hash,
        stated: &Stated,
        with_pages: bool,
    ) -> Result<FileShown, ServiceError> {
        let size = if with_pages {
            self.go_on_looking(caller, submission, sha256, stated).await?
        } else {
            self.open_to_look(caller, submission, sha256, stated).await?
        };
        let (listed, is_earlier) = self.listed(submission, sha256).await?;
        let (content, is_pdf, is_document) = match size > SHOWN_FILE_BYTES_MAX {
            true => (Content::Nothing, false, false),
            false => {
                let name = listed.as_ref().map_or("", |(_, file)| file.path.as_str());
                self.preview(submission, (name, sha256)).await?
            }
        };
        let pages = match (is_pdf, is_document && with_pages) {
            (true, _) => self.pages_of(caller, submission, sha256, WAIT_MAX).await?,
            (_, true) => self.pages_of(caller, submission, sha256, DOCUMENT_WAIT_MAX).await?,
            _ => None,
        };
        // That took a while, in which it may have been locked.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(FileShown { listed, is_earlier, bytes: size, content, is_pdf, is_document, pages })
    }

    /// What a page shows of a file, whether it is a PDF file, and whether it is a document that can become one.
    async fn preview(
        &self,
        submission: Uuid,
        (name, sha256): (&str, Hash),
    ) -> Result<(Content, bool, bool), ServiceError> {
        let Some(_turn) = self.text_reads.acquire().await else {
            return Ok((Content::Busy, false, false));
        };
        let (reader, files) = (
            self.intake.text_reader(Lane::Request)?.with_limits(limits()),
            self.intake.stored(submission, [sha256]),
        );
        let read = attempted(
            self.intake.workers().preview(&reader.job([name], &files), TEXT_BYTES_MAX).await,
        )?;
        let Ok(Preview { kind, text }) = read else { return Ok((Content::Nothing, false, false)) };
        let content = text.map_or(Content::Picture, |it| {
            if it.is_empty() { Content::Nothing } else { Content::Text(it) }
        });
        Ok((
            content,
            kind == Kind::Pdf,
            self.documents.get().is_some() && ending(name, kind).is_some(),
        ))
    }

    /// What the lists say of a file, and whether only one that was reviewed earlier does.
    pub(super) async fn listed(
        &self,
        submission: Uuid,
        sha256: Hash,
    ) -> Result<(Option<(Role, FileRecord)>, bool), ServiceError> {
        let about = self.kernel.statements_about(submission).await?;
        let listed = find(&self.current_sides(submission, &about).await?, sha256);
        if listed.is_some() {
            return Ok((listed, false));
        }
        let reviewed = self.reviewed_sides(submission, &about).await?.unwrap_or_default();
        let listed = find(&reviewed, sha256);
        let is_earlier = listed.is_some();
        Ok((listed, is_earlier))
    }

    /// A picture as PNG, without anything but its pixels; `None` if it cannot be shown, or not now
    /// because others look at theirs. The access is logged first, unless it belongs to a look at the
    /// file that was logged a short time ago.
    ///
    /// # Errors
    /// As [`Self::show_file`].
    #[boxed]
    pub async fn picture(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        sha256: Hash,
        stated: &Stated,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        if self.go_on_looking(caller, submission, sha256, stated).await? > SHOWN_FILE_BYTES_MAX {
            return Ok(None);
        }
        let Some(_turn) = self.image_reads.acquire().await else { return Ok(None) };
        let (reader, files) =
            (self.intake.text_reader(Lane::Request)?, self.intake.stored(submission, [sha256]));
        let png =
            attempted(self.intake.workers().pixels(&reader.job([""], &files), SIDE_MAX).await)?
                .unwrap_or_default();
        // As above.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(png)
    }

    /// A page of a PDF file or document as PNG, counted from 1; `None` as for [`Self::picture`], and logged as
    /// that is.
    ///
    /// # Errors
    /// As [`Self::show_file`].
    #[boxed]
    pub async fn page(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        sha256: Hash,
        number: u32,
        stated: &Stated,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        if self.go_on_looking(caller, submission, sha256, stated).await? > SHOWN_FILE_BYTES_MAX {
            return Ok(None);
        }
        let Some((drawer, pdf, _turn)) = self.to_draw(caller, submission, sha256).await? else {
            return Ok(None);
        };
        let png = drawn(drawer.page(&pdf, number).await);
        // That took a while, in which it may have been locked.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(png)
    }

    /// The pages of a file; `None` if they cannot be drawn, or not soon: somebody waits for the text.
    async fn pages_of(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        sha256: Hash,
        wait_max: Duration,
    ) -> Result<Option<Pages>, ServiceError> {
        let pages = async {
            let Some((drawer, pdf, _turn)) = self.to_draw(caller, submission, sha256).await? else {
                return Ok(None);
            };
            Ok::<_, ServiceError>(drawn(drawer.pages(&pdf).await))
        };
        tokio::time::timeout(wait_max, pages).await.unwrap_or(Ok(None))
    }

    /// What it takes to draw a file; `None` if it has no pages, nobody draws them, or there is no turn for too
    /// long.
    async fn to_draw(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        sha256: Hash,
    ) -> Result<Option<ToDraw>, ServiceError> {
        let Some(drawer) = self.drawer.get() else { return Ok(None) };
        let made = self.document_as_pdf(caller, (submission, sha256)).await?;
        let Some(turn) = self.page_renders.acquire().await else { return Ok(None) };
        let pdf = match made {
            Some(pdf) => pdf,
            None => {
                let file = self.kernel.vault.open_file(submission, sha256, None).await?;
                Bytes::from(file.into_bytes().await.map_err(VaultError::from)?)
            }
        };
        Ok((Kind::of(&pdf[..pdf.len().min(HEAD_BYTES)]) == Kind::Pdf)
            .then_some((drawer, pdf, turn)))
    }

    /// Logs the access once it is known that the file is there; answers with its length.
    pub(super) async fn open_to_look(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        sha256: Hash,
        stated: &Stated,
    ) -> Result<u64, ServiceError> {
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        let size = self.kernel.vault.open_file(submission, sha256, None).await?.size;
        let opened = (AccessAct::View, AccessObject::File(Digest(sha256)));
        self.kernel.open_sealed(caller, Action::ReadContent, submission, opened, stated).await?;
        let look = (caller.key.thumbprint(), submission, sha256, stated.purpose);
        self.looks.lock().put(look, self.kernel.now());
        Ok(size)
    }

    /// The same for what belongs to a look at the file: that is logged once.
    pub(super) async fn go_on_looking(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        sha256: Hash,
        stated: &Stated,
    ) -> Result<u64, ServiceError> {
        let look = (caller.key.thumbprint(), submission, sha256, stated.purpose);
        let since = self.looks.lock().get(&look).copied();
        if since.is_none_or(|since| self.kernel.now() - since >= LOOK_SECONDS) {
            return self.open_to_look(caller, submission, sha256, stated).await;
        }
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(self.kernel.vault.open_file(submission, sha256, None).await?.size)
    }
}

fn find(sides: &[Manifest], sha256: Hash) -> Option<(Role, FileRecord)> {
    sides.iter().find_map(|side| {
        let file = side.files().iter().find(|file| file.sha256 == sha256)?;
        Some((side.role(), file.clone()))
    })
}

/// What was drawn, if anything; only a missing process is the operator's to know.
pub(super) fn drawn<T>(drawn: Result<T, DrawError>) -> Option<T> {
    if matches!(drawn, Err(DrawError::Unavailable)) {
        tracing::warn!("PDF previews are disabled: the rendering process cannot be started");
    }
    drawn.ok()
}

/// What is packed into the file is not looked at, and a document unpacks to little.
fn limits() -> Limits {
    Limits { depth_max: 1, ..crate::intake::anonymize::view_limits() }
}
