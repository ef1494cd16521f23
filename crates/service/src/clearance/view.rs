//! The document view of a stored file. Nothing of it is cached, so a hold or an erasure applies to the next request.

use attestry_proof::hash::Hash;
use attestry_scrub::{
    browser::{Document, Rendering, Target},
    report::Reason,
};
use attestry_store::ledger::KeyRecord;
use attestry_worker::{Failure, Lane};
use uuid::Uuid;

use super::{ClearanceService, show::drawn};
use crate::{
    ServiceError, boxed,
    intake::{
        anonymize::view_limits,
        reader::{attempted, required},
    },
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
    #[boxed]
    pub async fn view_file(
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
        let reader = self.intake.scan_reader(Lane::Request).await?.with_limits(view_limits());
        let (workers, files) = (self.intake.workers(), self.intake.stored(submission, [sha256]));
        let response = if targets.is_empty() {
            let (listed, _) = self.listed(submission, sha256).await?;
            let name = listed.map(|(_, file)| file.path).unwrap_or_default();
            let stand_ins = Box::pin(self.intake.stand_ins(submission, sha256)).await?;
            let _turn = self.text_reads.acquire().await.ok_or(ServiceError::Busy)?;
            attempted(workers.view(&reader.job([name], &files), stand_ins).await)?.unwrap_or_else(
                |failure| {
                    let is_broken = matches!(failure, Failure::Crashed | Failure::InvalidAnswer);
                    Document::unread(if is_broken { Reason::Broken } else { Reason::TooLarge })
                        .to_bytes()
                },
            )
        } else {
            let turn = self.image_reads.acquire().await.ok_or(ServiceError::Busy)?;
            let rendering = required(workers.render(&reader.job([""], &files), targets).await)?;
            drop(turn);
            self.render_pages(rendering).await?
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
