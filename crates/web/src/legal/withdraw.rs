//! Taking consent back: what for, why, and then the statement to sign.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::intake::submissions::submission_id};
use attestry_proof::payload::{
    Attestation, Payload,
    envelope::Envelope,
    text::Passage,
    withdrawal::{Erasure, Purpose, Scope, Withdrawal, WithdrawalReason},
};
use attestry_service::{kernel::authorize::Action, registration::envelopes};
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use uuid::Uuid;

use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    registration::sign::{self, unusable},
    typed::{Typed, mend},
};

const CLAUSES: &str = "withdrawal";

#[derive(Template)]
#[template(path = "withdraw.html")]
struct WithdrawPage<'a> {
    f: &'a Frame,
    id: Uuid,
    purposes: &'a [Purpose],
    reasons: &'a [WithdrawalReason],
    typed: &'a Typed,
    trouble: Option<Problem>,
}

impl<'a> WithdrawPage<'a> {
    fn new(f: &'a Frame, id: Uuid, typed: &'a Typed) -> Self {
        let (purposes, reasons) = (Purpose::ALL, WithdrawalReason::ALL);
        Self { f, id, purposes, reasons, typed, trouble: None }
    }

    fn is_named(&self, purpose: &Purpose) -> bool {
        self.typed.all("purpose").any(|named| named == purpose.as_str())
    }

    /// The reason that was chosen; nobody owes one, so the first says as little as can be said.
    fn is_reason(&self, reason: &WithdrawalReason) -> bool {
        let chosen = WithdrawalReason::parse(self.typed.get("reason"));
        chosen.or(self.reasons.first().copied()) == Some(*reason)
    }
}

/// `GET /submissions/{id}/withdraw`.
pub(crate) async fn form(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    app.service.submission_for(&member.caller.key, Action::Withdraw, id).await?;
    Ok(f.show(&WithdrawPage::new(&f, id, &Typed::default())))
}

/// `POST /submissions/{id}/withdraw`: the statement that comes of the answers, to be signed.
pub(crate) async fn draft(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let (id, typed) = (submission_id(&id)?, Typed::new(pairs));
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    app.service.submission_for(key, Action::Withdraw, id).await?;
    match statement(&app, key, id, &typed).await {
        Ok(payload) => {
            let place = format!("/submissions/{id}");
            sign::ask(&app, &f, &[payload], (&place, f.path()))
        }
        Err(problem) if problem.status() == StatusCode::BAD_REQUEST => {
            let status = problem.status();
            let page = WithdrawPage { trouble: Some(problem), ..WithdrawPage::new(&f, id, &typed) };
            Ok(f.show_as(status, Kept::No, &page))
        }
        Err(problem) => Err(problem),
    }
}

async fn statement(
    app: &AppState,
    caller: &KeyRecord,
    id: Uuid,
    typed: &Typed,
) -> Result<Payload, Problem> {
    let body = withdrawal(typed)?;
    let envelope = envelope(app, caller, id).await?;
    let payload = Attestation::new(sign::salt(), envelope, body)
        .map_err(|error| Problem::malformed(error.to_string()))?;
    Ok(payload.into())
}

fn withdrawal(typed: &Typed) -> Result<Withdrawal, Problem> {
    let reason = WithdrawalReason::parse(typed.get("reason"))
        .ok_or_else(|| mend("reason", "mend-reason"))?;
    let note = typed.filled("note").map(|text| super::office::read::<Passage>("note", text));
    let note = note.transpose()?;
    let erasure = match typed.is("erase", "yes") {
        true => Erasure::Requested,
        false => Erasure::NotRequested,
    };
    Ok(Withdrawal { scope: scope(typed)?, reason, note, erasure })
}

/// What is taken back. It cannot be undone, so nothing is guessed where the answers contradict each other.
fn scope(typed: &Typed) -> Result<Scope, Problem> {
    let purposes: Vec<Purpose> = typed.all("purpose").filter_map(Purpose::parse).collect();
    match (typed.get("scope"), purposes.is_empty()) {
        ("everything", true) => Ok(Scope::Everything),
        ("purposes", false) => Ok(Scope::Purposes(purposes)),
        ("everything", false) => Err(mend("scope", "mend-scope-both")),
        ("purposes", true) => Err(mend("purpose", "mend-purpose")),
        _ => Err(mend("scope", "mend-scope")),
    }
}

/// Who signs and under which law is as they said last about the submission.
async fn envelope(app: &AppState, caller: &KeyRecord, id: Uuid) -> Result<Envelope, Problem> {
    let earlier = app.service.signed_last(caller, id).await?;
    let earlier = earlier.ok_or_else(|| {
        Problem::not_found("you have stated nothing yet that could be taken back")
    })?;
    let policies = app.service.policies();
    let text = envelopes::text(policies.clauses(), CLAUSES, sign::LOCALE).map_err(unusable)?;
    Ok(Envelope {
        stated_at: sign::now(app)?,
        clauses: envelopes::reference(text).map_err(unusable)?,
        answers: envelopes::answers(text, &[]).map_err(unusable)?,
        supersedes: None,
        tool: sign::tool()?,
        ..earlier
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(pairs: &[(&str, &str)]) -> Option<Scope> {
        let pairs = pairs.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
        scope(&Typed::new(pairs.collect())).ok()
    }

    #[test]
    fn what_is_taken_back_is_said_and_never_guessed() {
        let (all, some) = (("scope", "everything"), ("scope", "purposes"));
        let single = ("purpose", "training");
        assert_eq!(read(&[all]), Some(Scope::Everything));
        assert_eq!(read(&[some, single]), Some(Scope::Purposes(vec![Purpose::Training])));
        for unclear in [&[][..], &[single], &[some], &[some, ("purpose", "profit")], &[all, single]]
        {
            assert_eq!(read(unclear), None, "{unclear:?}");
        }
    }
}
