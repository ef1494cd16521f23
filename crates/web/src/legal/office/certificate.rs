//! A certificate of records for a court: the record fills in most of it, whoever declares it the rest. It
//! is printed, and signed by hand.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_export::certificate::{ASKED, Asked, Said, filled};
use attestry_http::{
    App, purpose::session_method, routes::intake::submissions::submission_id, session::acts,
};
use attestry_proof::{
    pack::Reader,
    payload::{access::AccessPurpose, text::Line},
    size::TreeSize,
};
use attestry_service::{
    audit::export::PackRequest,
    kernel::{access::Stated, authorize::Action},
};
use axum::{
    Form,
    extract::{Path, State},
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{IntoResponse as _, Response},
};
use uuid::Uuid;

use super::read;
use crate::{frame::Frame, identity::session::to_sign_in, typed::Typed};

#[derive(Template)]
#[template(path = "certificate.html")]
struct CertificatePage<'a> {
    f: &'a Frame,
    id: Uuid,
    /// Entries of the log that it is about: a pack of the same goes with it.
    size: u64,
    questions: Vec<(usize, Asked)>,
}

/// `GET /submissions/{id}/certificate`.
pub(crate) async fn form(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    app.service.kernel.submission_for(&member.caller.key, Action::ExportContent, id).await?;
    let questions = ASKED.into_iter().enumerate().collect();
    Ok(f.show(&CertificatePage { f: &f, id, size: app.service.log().head().size.0, questions }))
}

/// `POST /submissions/{id}/certificate`: the file. It is logged as a pack is.
pub(crate) async fn make(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    headers: HeaderMap,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let (id, typed) = (submission_id(&id)?, Typed::new(pairs));
    let caller = acts(&app, &headers, typed.get("csrf_token")).await?;
    let Some(caller) = caller else { return Ok(to_sign_in(&f)) };
    let said = said(&typed)?;
    let size = typed.filled("size").map(|size| read("size", size)).transpose()?;
    let request = PackRequest { reader: Reader::Legal, natives: false, at: size.map(TreeSize) };
    let stated = Stated {
        purpose: Some(AccessPurpose::Legal),
        note: Some(read("note", "for a certificate")?),
        session: session_method(caller.session.as_ref()),
    };
    let pack = app.service.audit.audit_pack(&caller.key, id, request, &stated).await?;
    let name = format!("attachment; filename=\"certificate-{id}-{}.pdf\"", pack.dossier().size());
    let typeset = tokio::task::spawn_blocking(move || filled(pack.dossier(), &said)).await;
    let file = typeset.map_err(|error| failed(&error))?.map_err(|error| failed(&error))?;
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("application/pdf")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::CONTENT_DISPOSITION, HeaderValue::try_from(name).map_err(|error| failed(&error))?),
    ];
    Ok((headers, file).into_response())
}

/// What is filled in or ticked; each is a line, as the certificate has it.
fn said(typed: &Typed) -> Result<Said, Problem> {
    let answers = ASKED.iter().enumerate().filter_map(|(at, asked)| {
        let text = typed.filled(&format!("said-{at}"))?;
        Some((at, asked, text))
    });
    answers
        .map(|(at, asked, text)| {
            let label = match asked {
                Asked::Blank(label) | Asked::Choice(label) | Asked::About(label) => label,
            };
            let line: Line = read(label, text)?;
            Ok((at, line.to_string()))
        })
        .collect()
}

fn failed(error: &dyn std::fmt::Display) -> Problem {
    tracing::error!(%error, "a certificate cannot be made");
    let detail = "the service failed; the operator's log says why";
    Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "internal", "Internal error", detail)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_filled_in_is_said_and_fits_in_a_line() {
        let typed = |text: &str| {
            let pairs = [("said-0", text), ("said-1", "  "), ("said-3", "yes"), ("said-99", "x")];
            Typed::new(pairs.map(|(name, text)| (name.to_owned(), text.to_owned())).into())
        };
        let known = [(0, "Ann".to_owned()), (3, "yes".to_owned())];
        assert_eq!(said(&typed(" Ann ")).unwrap(), known.into());
        for unusable in ["Ann\nBob", "Ann\u{202e}"] {
            assert!(said(&typed(unusable)).is_err(), "{unusable:?}");
        }
    }
}
