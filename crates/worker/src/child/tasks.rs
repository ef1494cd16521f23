//! What each task does. Its result is JSON, followed by any files; `operations.rs` reads it.

use std::{io, sync::Arc};

use attestry_scrub::{
    DenyList, File, Kind, Plan, Scanner,
    anonymize::Allowance,
    browser::{self, Highlights, Rendering, Request},
    ocr, pixels_of, units,
};
use serde::Serialize;

use super::host::{Engines, Host};
use crate::{
    operations::{BrowserHead, Preview, ReadRequest},
    wire::{BrowserOperation, Setup, Task, json},
};

type Parts = Vec<Vec<u8>>;

fn answer(head: &impl Serialize, files: impl IntoIterator<Item = Vec<u8>>) -> Parts {
    [json(head)].into_iter().chain(files).collect()
}

pub(super) fn run(host: &Arc<Host>, setup: Setup, task: Task) -> io::Result<Parts> {
    let Setup { rules, limits, phrase, ocr, has_model, names } = setup;
    let mut scanner = Scanner::new(host.rules(rules)?)
        .with_limits(limits)
        .with_stop_flag(Arc::clone(&host.is_closed));
    if let Some(phrase) = phrase {
        scanner = scanner
            .with_deny_list(DenyList::of_phrases([phrase.as_str()]).map_err(io::Error::other)?);
    }
    let engines =
        Arc::new(Engines { host: Arc::clone(host), ocr_name: ocr.clone().unwrap_or_default() });
    if ocr.is_some() {
        scanner = scanner.with_ocr(ocr::cached(engines.clone()));
    }
    if has_model {
        scanner = scanner.with_recognizer(engines);
    }
    let file = |at: usize| File::opened_by(names[at].clone(), move || host.open(at));
    let files = || Vec::from_iter((0..names.len()).map(file));
    let (name, bytes) = (names.first().map_or("", String::as_str), || host.whole(0));
    Ok(match task {
        Task::Scan => answer(
            &Vec::from_iter(units(files()).into_iter().map(|unit| scanner.scan_unit(unit))),
            [],
        ),
        Task::ScanAndTranscribe { bytes_max } => {
            answer(&scanner.scan_and_transcribe(file(0), bytes_max), [])
        }
        Task::Names => {
            let (report, _, values) = scanner.scan_unmasked(files(), &Plan::default());
            let mut findings = Vec::from_iter(report.model_findings().cloned());
            for finding in &mut findings {
                if let Some(name) = values.get(&finding.id) {
                    finding.excerpt.clone_from(name);
                }
            }
            answer(&findings, [])
        }
        Task::Transcribe { bytes_max } => {
            answer(&scanner.transcribe(name, &bytes()?, bytes_max), [])
        }
        Task::ReceivedText { bytes_max } => {
            answer(&scanner.received_text(name, &bytes()?, bytes_max), [])
        }
        Task::Preview { bytes_max } => {
            let bytes = bytes()?;
            let kind = Kind::of(&bytes);
            let is_image = matches!(
                kind,
                Kind::Png | Kind::Jpeg | Kind::Gif | Kind::Tiff | Kind::Webp | Kind::Bmp
            );
            answer(
                &Preview { kind, text: (!is_image).then(|| scanner.show(name, &bytes, bytes_max)) },
                [],
            )
        }
        Task::Pixels { side_max } => answer(&(), pixels_of(&bytes()?, side_max)),
        Task::View { stand_ins } => {
            let document = scanner
                .view(name, &bytes()?, Highlights::FindingsAndStandIns(&stand_ins))
                .map_err(io::Error::other)?;
            answer(&(), [document.to_bytes()])
        }
        Task::Render(targets) => {
            let (head, files) =
                Rendering::new(&scanner, name, &bytes()?, &targets, false).into_parts();
            answer(&head, files)
        }
        Task::Sheets { bytes_max } => answer(&scanner.sheets(name, &bytes()?, bytes_max), []),
        Task::Request { listed, given } => {
            let listed = Vec::from_iter(listed.iter().map(|(path, size)| (path.as_str(), *size)));
            let mut content = |at| host.whole(given.iter().position(|it| *it == at)?).ok();
            answer(
                &ReadRequest::from(attestry_task::request::Request::read(&listed, &mut content)),
                [],
            )
        }
        Task::Attachments => answer(&attestry_task::attachments::in_mail(&bytes()?), []),
        Task::Browser { operation, growth_bytes_max } => {
            let allowance = Arc::new(Allowance::new(growth_bytes_max));
            match for_browser(
                host,
                operation,
                &bytes()?,
                scanner.with_allowance(Arc::clone(&allowance)),
            ) {
                _ if allowance.is_exceeded() => answer(&BrowserHead::TooManyReplacements, []),
                Ok(parts) => parts,
                Err(error) => answer(&BrowserHead::Refused(error.to_string()), []),
            }
        }
    })
}

fn for_browser(
    host: &Host,
    operation: BrowserOperation,
    body: &[u8],
    scanner: Scanner,
) -> Result<Parts, browser::Error> {
    let mut request = Request::parse(body)?;
    // The service has the engines themselves.
    request.head.second_pass = None;
    let response = match operation {
        BrowserOperation::Copies { signer } => {
            request.head.signer = signer;
            let mut done = request.anonymize(&scanner)?;
            done.coverage = request.head.finds_names.then(|| host.coverage());
            done.to_bytes()
        }
        BrowserOperation::View(limits) if request.head.render.is_empty() => {
            request.view(&scanner.with_limits(limits))?.to_bytes()
        }
        BrowserOperation::View(limits) => {
            let (head, files) = request.render(&scanner.with_limits(limits))?.into_parts();
            return Ok(answer(&BrowserHead::Rendering(head), files));
        }
        BrowserOperation::SecondPass => {
            let found = request.second_pass(&scanner);
            browser::framed(&serde_json::json!({ "found": found, "coverage": host.coverage() }), [])
        }
    };
    Ok(answer(&BrowserHead::Response, [response]))
}
