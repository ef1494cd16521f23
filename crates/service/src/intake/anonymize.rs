//! Runs the submit page's operations on the service. The files, the plan and the results exist only in memory, and only until
//! the response is sent.

use std::sync::Arc;

use attestry_scrub::{
    Limits,
    browser::{Rendering, Request},
};
use attestry_worker::{BrowserAnswer, BrowserOperation, InMemory, Lane};
use bytes::Bytes;

use super::{
    IntakeService,
    names::{CONTRACTOR_TIME, TimeLimited},
    reader::{malformed, required},
    turns::Turn,
};
use crate::ServiceError;

/// Most bytes by which stand-ins may make all copies longer.
const GROWTH_BYTES_MAX: usize = 32 << 20;

/// What the service unpacks for a view. It reaches an image in a document that is attached to an e-mail in an archive.
pub(crate) fn view_limits() -> Limits {
    Limits {
        depth_max: 4,
        entries_max: 20_000,
        entry_bytes_max: 64 << 20,
        stream_bytes_max: 64 << 20,
        total_bytes_max: 256 << 20,
        ..Limits::default()
    }
}

/// What the page asks for.
pub enum Operation {
    /// Anonymize originals.
    Copies {
        /// The contractor's name, which is replaced too.
        signer: String,
    },
    /// Show one file, or render its images and pages.
    View,
    /// Read copies with the OCR engine and the name model.
    SecondPass,
}

pub(super) enum Outcome {
    Response(Vec<u8>),
    /// Its pages are still to be rendered, within the same turn.
    Rendering(Rendering, Arc<TimeLimited>),
}

impl IntakeService {
    /// # Errors
    /// A malformed request, rules that cannot be used, or a plan that cannot be carried out.
    pub(super) async fn anonymize(
        &self,
        turn: Turn,
        operation: Operation,
        body: Bytes,
    ) -> Result<Outcome, ServiceError> {
        let (turn, head) = (turn.started().await?, body.clone());
        let finds_names = tokio::task::spawn_blocking(move || {
            Request::parse(&head).map(|it| it.head.finds_names)
        });
        let finds_names = finds_names
            .await
            .map_err(|error| malformed(&error))?
            .map_err(|error| unusable(&error))?;
        let (operation, finds_names) = match operation {
            Operation::Copies { signer } => (BrowserOperation::Copies { signer }, finds_names),
            Operation::View => (BrowserOperation::View(view_limits()), false),
            Operation::SecondPass => (BrowserOperation::SecondPass, finds_names),
        };
        let model =
            TimeLimited::new(self.name_model.get().filter(|_| finds_names), CONTRACTOR_TIME, turn);
        let reader = self
            .scan_reader(Lane::BeforeSigning)
            .await?
            .with_ocr(self.pictures.get())
            .with_model(model.clone());
        let files = InMemory(vec![body]);
        match required(
            self.workers().browser(&reader.job([""], &files), operation, GROWTH_BYTES_MAX).await,
        )? {
            BrowserAnswer::Response(response) => Ok(Outcome::Response(response)),
            BrowserAnswer::Rendering(rendering) => Ok(Outcome::Rendering(rendering, model)),
            BrowserAnswer::Refused(reason) => Err(unusable(&reason)),
            BrowserAnswer::TooManyReplacements => Err(unusable(
                &"it replaces too much for this page: more than 250,000 values in one text, or 32 MiB of added text; \
                  use shorter stand-ins, or anonymize on your own device with `attestry scrub --anonymize`",
            )),
        }
    }
}

fn unusable(error: &dyn std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "the anonymization plan", reason: error.to_string() }
}
