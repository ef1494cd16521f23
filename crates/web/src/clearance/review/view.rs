//! The reviewer's document view: the order of its files, and their content.

use std::{cmp::Reverse, collections::HashMap};

use attestry_api::problem::Problem;
use attestry_http::{App, routes::intake::submissions::submission_id};
use attestry_proof::manifest::{Manifest, RequestPart};
use attestry_scrub::Severity;
use attestry_service::{
    clearance::{
        compare::is_history,
        review::{FindingKinds, ScanTold},
    },
    intake::removals::is_stand_in_rule,
};
use axum::{
    extract::{Path, Query, State},
    response::Response,
};
use serde::Deserialize;
use serde_json::{Value, json};

use super::{LISTED, file::digest, stated};
use crate::{frame::Frame, identity::session::to_sign_in, view::respond};

/// This page's share of the files, as JSON. Those with the most severe findings come first, then the prompt.
pub(super) fn files(
    sides: &[Manifest],
    scan: Option<&ScanTold>,
    kinds: &FindingKinds,
    from: usize,
) -> String {
    let mut worst: HashMap<&str, Option<Severity>> = HashMap::new();
    for finding in scan.iter().flat_map(|scan| scan.findings.iter().flatten()) {
        let is_stand_in = kinds.get(&finding.id).is_some_and(|rule| is_stand_in_rule(rule));
        if let Some(path) = finding.path.first().filter(|_| !is_stand_in) {
            let known = worst.entry(path).or_default();
            *known = finding.severity.max(*known);
        }
    }
    let severity = |path: &str| worst.get(path).copied().flatten();
    let files = sides.iter().flat_map(|side| side.files().iter().map(|file| (side.role(), file)));
    let mut files = Vec::from_iter(files);
    files.sort_by_cached_key(|(_, file)| {
        let is_prompt = RequestPart::of(&file.path) == Some(RequestPart::Prompt);
        (is_history(file), Reverse(severity(&file.path)), !is_prompt)
    });
    let shown = files.into_iter().skip(from.saturating_mul(sides.len())).take(LISTED * sides.len());
    let shown = shown.map(|(role, file)| {
        json!({ "role": role, "path": file.path, "sha256": file.sha256.to_hex(), "severity": severity(&file.path) })
    });
    Value::from_iter(shown).to_string()
}

#[derive(Deserialize)]
pub(crate) struct Wanted {
    /// Images and pages, as JSON.
    render: Option<String>,
}

/// `GET /review/{id}/files/{sha256}/view`. Opening it is logged, except for the file's contractor.
pub(crate) async fn show(
    State(app): App,
    f: Frame,
    Path((id, sha256)): Path<(String, String)>,
    Query(Wanted { render }): Query<Wanted>,
) -> Result<Response, Problem> {
    let (id, sha256) = (submission_id(&id)?, digest(&sha256)?);
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let targets = serde_json::from_str(render.as_deref().unwrap_or("[]"))
        .map_err(|_| Problem::malformed("render must be a JSON array of IDs with page numbers"))?;
    let caller = &member.caller;
    Ok(respond(
        app.service.clearance.view_file(&caller.key, id, sha256, targets, &stated(caller)).await?,
    ))
}
