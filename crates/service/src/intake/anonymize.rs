//! Runs the submit page's operations on the service. The files, the plan and the results exist only in memory, and only until
//! the response is sent.

use std::sync::Arc;

use attestry_scrub::{
    Limits, Scanner,
    anonymize::Allowance,
    browser::{self, Rendering, Request, framed},
    ocr,
};
use bytes::Bytes;
use serde_json::json;

use super::{
    IntakeService,
    beforehand::{Turn, in_background},
    names::{CONTRACTOR_TIME, TimeLimited},
    scan::{StopOnDrop, Watch, malformed},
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
        let (turn, watch) = (turn.started().await?, Watch::default());
        let allowance = Arc::new(Allowance::new(GROWTH_BYTES_MAX));
        let limited = Arc::clone(&allowance);
        let stop = StopOnDrop(watch.clone());
        let (policies, engine, model) =
            (self.kernel.policies(), self.pictures.get(), self.name_model.get());
        let done = in_background(move || {
            let is_cancelled = || watch.check().is_err();
            let mut request = Request::parse(&body).map_err(|error| unusable(&error))?;
            // The service has the engines themselves.
            (request.is_cancelled, request.head.second_pass) = (&is_cancelled, None);
            let model =
                TimeLimited::new(model.filter(|_| request.head.finds_names), CONTRACTOR_TIME, turn);
            let rules = policies.scan_rules().map_err(|error| malformed(&error))?;
            let mut scanner = Scanner::new(rules.clone()).with_allowance(limited);
            if let Some(engine) = engine {
                scanner = scanner.with_ocr(ocr::cached(engine));
            }
            run(operation, request, scanner, model).map_err(|error| unusable(&error))
        });
        let done = done.await;
        drop(stop);
        if allowance.is_exceeded() {
            return Err(unusable(
                &"it replaces too much for this page: more than 250,000 values in one text, or 32 MiB of added text; \
                  use shorter stand-ins, or anonymize on your own device with `attestry scrub --anonymize`",
            ));
        }
        // The message of a panic may quote an original.
        done.map_err(|_| malformed(&"the files could not be anonymized"))?
    }
}

fn run(
    operation: Operation,
    mut request: Request<'_>,
    scanner: Scanner,
    model: Arc<TimeLimited>,
) -> Result<Outcome, browser::Error> {
    Ok(Outcome::Response(match operation {
        Operation::Copies { signer } => {
            request.head.signer = signer;
            let mut done = request.anonymize(&model.attach(scanner))?;
            done.coverage = request.head.finds_names.then(|| json!(model.coverage()));
            done.to_bytes()
        }
        Operation::View if request.head.render.is_empty() => {
            request.view(&scanner.with_limits(view_limits()))?.to_bytes()
        }
        Operation::View => {
            return Ok(Outcome::Rendering(
                request.render(&scanner.with_limits(view_limits()))?,
                model,
            ));
        }
        Operation::SecondPass => {
            let found = request.second_pass(&model.attach(scanner));
            framed(&json!({ "found": found, "coverage": model.coverage() }), [])
        }
    }))
}

fn unusable(error: &dyn std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "the anonymization plan", reason: error.to_string() }
}
