//! The browser module: the operations of `attestry_scrub::browser`, and a PDF renderer. `worker.js` runs it, and
//! `.ci/browser-module` builds it.

#![forbid(unsafe_code)]

use std::collections::BTreeMap;

use attestry_scrub::{
    RuleSet, Scanner,
    browser::{INTERFACE, Request},
};
use hayro::{
    RenderCache, RenderSettings, hayro_interpret::InterpreterSettings, hayro_syntax::Pdf,
    vello_cpu::color::palette::css::WHITE,
};
#[cfg(target_arch = "wasm32")]
use wasm_bindgen::prelude::wasm_bindgen;

/// Most pixels of a rendered page.
const WIDTH_MAX: f32 = 1400.0;
const HEIGHT_MAX: f32 = 3600.0;

/// A scanner with the service's rules.
#[cfg_attr(target_arch = "wasm32", wasm_bindgen)]
pub struct Anonymizer(Scanner);

#[cfg_attr(target_arch = "wasm32", wasm_bindgen)]
impl Anonymizer {
    /// `rules` is a JSON object of the rule files by name. The service has validated them.
    ///
    /// # Errors
    /// A message, for rules that cannot be read.
    pub fn load(rules: &str) -> Result<Anonymizer, String> {
        let files: BTreeMap<String, String> =
            serde_json::from_str(rules).map_err(|it| it.to_string())?;
        let files =
            Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_bytes())));
        Ok(Self(Scanner::new(RuleSet::load_trusted(&files).map_err(|it| it.to_string())?)))
    }

    /// The service looks for this text in the module before it serves it.
    #[must_use]
    pub fn interface() -> String {
        std::hint::black_box(INTERFACE).to_owned()
    }

    /// As `POST /submissions/new/copies`.
    ///
    /// # Errors
    /// A message for the contractor.
    pub fn copies(&self, request: &[u8]) -> Result<Vec<u8>, String> {
        let done = Request::parse(request).and_then(|request| request.anonymize(&self.0));
        Ok(done.map_err(|it| it.to_string())?.to_bytes())
    }

    /// As `POST /submissions/new/view`.
    ///
    /// # Errors
    /// A message for the contractor.
    pub fn view(&self, request: &[u8]) -> Result<Vec<u8>, String> {
        let request = Request::parse(request).map_err(|it| it.to_string())?;
        if request.head.render.is_empty() {
            return Ok(request.view(&self.0).map_err(|it| it.to_string())?.to_bytes());
        }
        let mut rendering = request.render(&self.0).map_err(|it| it.to_string())?;
        for (pdf, number, png) in rendering.pages() {
            *png = render(pdf, number).unwrap_or_default();
        }
        Ok(rendering.to_bytes())
    }

    /// The report on one file, as `attestry scrub --report` writes it without OCR.
    #[must_use]
    pub fn scan(&self, name: &str, bytes: &[u8]) -> Vec<u8> {
        self.0.scan(name, bytes).to_canonical_json()
    }
}

fn render(pdf: &[u8], number: u32) -> Option<Vec<u8>> {
    let pdf = Pdf::new(pdf.to_vec()).ok()?;
    let page = pdf.pages().get(usize::try_from(number).ok()?.checked_sub(1)?)?;
    let (width, height) = page.render_dimensions();
    let scale = (WIDTH_MAX / width).min(HEIGHT_MAX / height);
    let pixels = |points: f32| Some(((points * scale).round() as u16).max(1));
    let settings = RenderSettings {
        x_scale: scale,
        y_scale: scale,
        width: pixels(width),
        height: pixels(height),
        bg_color: WHITE,
    };
    hayro::render(page, &RenderCache::new(), &InterpreterSettings::default(), &settings)
        .into_png()
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_is_rendered_only_if_it_exists() {
        let pdf = include_bytes!("../../scrub/tests/files/pdf/plain.pdf");
        assert_eq!(render(pdf, 1).unwrap()[16..20], 1400_u32.to_be_bytes());
        assert_eq!([render(pdf, 0), render(pdf, 2), render(b"%PDF-", 1)], [None, None, None]);
    }
}
