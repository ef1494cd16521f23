//! The document view of a stored file. Nothing of it is cached, so a hold or an erasure applies to the next request.

use attestry_proof::hash::Hash;
use attestry_scrub::{
    Scanner,
    browser::{Document, Highlights, Rendering, Target},
    report::Reason,
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::{
    ClearanceService,
    show::{drawn, failed},
};
use crate::{
    ServiceError,
    intake::anonymize::view_limits,
    kernel::{access::Stated, authorize::Action},
};

/// The largest file that the submit page anonymizes.
const FILE_BYTES_MAX: u64 = 64 << 20;

impl ClearanceService {
    /// The text of a file with its findings or, given targets, those images and pages. The access is logged as for
    /// [`Self::show_file`] and [`Self::picture`].
    ///
    /// # Errors
    /// As [`Self::show_file`]; [`ServiceError::Busy`].
    pub(super) async fn view_file(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        sha256: Hash,
        targets: Vec<Target>,
        stated: &Stated,
    ) -> Result<Vec<u8>, ServiceError> {
        let size = if targets.is_empty() {
            self.open_to_look(caller, submission, sha256, stated).await?
        } else {
            self.go_on_looking(caller, submission, sha256, stated).await?
        };
        if size > FILE_BYTES_MAX {
            return Ok(Document::unread(Reason::TooLarge).to_bytes());
        }
        let policies = self.kernel.policies();
        let scanner = move || {
            let rules = policies.scan_rules().map_err(|error| failed(&error))?;
            Ok::<_, ServiceError>(Scanner::new(rules.clone()).with_limits(view_limits()))
        };
        let response = if targets.is_empty() {
            let (listed, _) = self.listed(submission, sha256).await?;
            let name = listed.map(|(_, file)| file.path).unwrap_or_default();
            let read = move |bytes: Vec<u8>| {
                let document = scanner()?.view(&name, &bytes, Highlights::Findings);
                document.map(|it| it.to_bytes()).map_err(|error| failed(&error))
            };
            self.look(submission, sha256, &self.text_reads, read)
                .await?
                .ok_or(ServiceError::Busy)??
        } else {
            let read = move |bytes: Vec<u8>| {
                scanner().map(|it| Rendering::new(&it, "", &bytes, &targets, false))
            };
            let rendering = self.look(submission, sha256, &self.image_reads, read).await?;
            self.render_pages(rendering.ok_or(ServiceError::Busy)??).await?
        };
        // It may have been quarantined meanwhile.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(response)
    }

    /// Completes a rendering in the confined process.
    pub(crate) async fn render_pages(
        &self,
        mut rendering: Rendering,
    ) -> Result<Vec<u8>, ServiceError> {
        if let Some(drawer) = self.drawer.get() {
            for (pdf, number, png) in rendering.pages() {
                let _turn = self.page_renders.acquire().await.ok_or(ServiceError::Busy)?;
                *png = drawn(drawer.page(pdf, number).await).unwrap_or_default();
            }
        }
        Ok(rendering.to_bytes())
    }
}
