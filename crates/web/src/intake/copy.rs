//! The contractor's PDF of what they signed.

use attestry_api::problem::Problem;
use attestry_export::declaration::Signed;
use attestry_http::{App, routes::intake::submissions::submission_id};
use attestry_policy::{
    clauses::{ClauseCatalogue, ClauseText, display_markdown},
    questions::Further,
};
use attestry_proof::payload::Payload;
use attestry_service::registration::{
    envelopes::texts_named,
    interview::{questions::Interview, recall::replies_of},
};
use axum::{
    extract::{Path, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};

use super::wording::Wording;
use crate::{frame::Frame, identity::session::to_sign_in, registration::sign::LOCALE};

/// `GET /submissions/{id}/declaration.pdf`.
pub(crate) async fn download(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let statements = app.service.registration.own_attestations(key, id).await?;
    let payloads: Vec<&Payload> = statements.iter().map(|(_, _, payload)| payload).collect();
    let texts = texts(&payloads, app.service.policies().clauses());
    let answers = answers(&payloads, &texts).unwrap_or_default();
    let signed = Signed {
        signer: app.service.signer_name(key).await?,
        program: key.program.clone(),
        origin: f.origin().to_owned(),
        sides: app.service.clearance.signed_file_lists(key, id).await?.to_vec(),
        proof: app.service.audit.own_statements(key, id).await?,
        answers,
        texts: texts.iter().map(|text| display_markdown(text)).collect(),
        statements,
    };
    let typeset = tokio::task::spawn_blocking(move || signed.to_pdf()).await;
    let file = typeset.map_err(|error| failed(&error))?.map_err(|error| failed(&error))?;
    let file = file.ok_or_else(|| Problem::not_found("nothing is signed for this submission"))?;
    let headers = [
        (header::CONTENT_TYPE, "application/pdf".to_owned()),
        (header::CACHE_CONTROL, "private, no-store".to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"declaration-{id}.pdf\"")),
    ];
    Ok((headers, file).into_response())
}

/// The texts that the statements name, each once: those with clauses, then the notices.
fn texts(payloads: &[&Payload], catalogue: &ClauseCatalogue) -> Vec<String> {
    let mut texts: Vec<&ClauseText> = Vec::new();
    for named in payloads.iter().flat_map(|payload| texts_named(payload)) {
        let text = catalogue.by_digest(&named.text_sha256.0.0);
        let new = text.filter(|text| !texts.contains(text));
        texts.extend(new);
    }
    texts.sort_by_key(|text| text.clauses().is_empty());
    texts.into_iter().map(|text| text.content().to_owned()).collect()
}

/// The answers in the words of the submit page; `None` for statements from an answers file, which the appendix shows.
fn answers(payloads: &[&Payload], texts: &[String]) -> Option<Vec<(String, String)>> {
    payloads.iter().find_map(|payload| payload.title())?;
    let texts: Vec<Vec<u8>> = texts.iter().map(|text| text.clone().into_bytes()).collect();
    let signed = ClauseCatalogue::from_texts(&texts).ok()?;
    let interview = Interview::new(&signed, LOCALE, &Further::ALL.into()).ok()?;
    let wording = Wording::english(&interview);
    let rows = wording.rows(&replies_of(payloads.iter().copied()));
    let asked = |id: &str| interview.questions().iter().find(|question| question.id == id);
    rows.into_iter().map(|row| Some((wording.label(asked(&row.question)?), row.value))).collect()
}

fn failed(error: &dyn std::fmt::Display) -> Problem {
    tracing::error!(%error, "the PDF of a declaration cannot be made");
    let detail = "the PDF could not be made; the operator's log says why";
    Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "internal", "Internal error", detail)
}
