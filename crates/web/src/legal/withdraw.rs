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
use attestry_proof::size::LeafIndex;
use attestry_service::{kernel::authorize::Action, registration::envelopes};
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};
use uuid::Uuid;

use crate::{
    frame::{Frame, Kept},
    identity::session::{HOME, to_sign_in},
    intake::list::may_withdraw,
    registration::sign::{self, unusable},
    typed::{Typed, mend},
};

const CLAUSES: &str = "withdrawal";

#[derive(Template)]
#[template(path = "withdraw.html")]
struct WithdrawPage<'a> {
    f: &'a Frame,
    /// `None` for all of the reader's submissions.
    id: Option<Uuid>,
    purposes: &'a [Purpose],
    reasons: &'a [WithdrawalReason],
    typed: &'a Typed,
    trouble: Option<Problem>,
}

impl<'a> WithdrawPage<'a> {
    fn new(f: &'a Frame, id: Option<Uuid>, typed: &'a Typed) -> Self {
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
    app.service.kernel.submission_for(&member.caller.key, Action::Withdraw, id).await?;
    Ok(f.show(&WithdrawPage::new(&f, Some(id), &Typed::default())))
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
    app.service.kernel.submission_for(key, Action::Withdraw, id).await?;
    match statement(&app, key, id, &typed).await {
        Ok(payload) => {
            let place = format!("/submissions/{id}");
            sign::ask(&app, &f, &[payload], (&place, f.path())).await
        }
        Err(problem) => ask_again(&f, Some(id), &typed, problem),
    }
}

fn ask_again(
    f: &Frame,
    id: Option<Uuid>,
    typed: &Typed,
    problem: Problem,
) -> Result<Response, Problem> {
    if problem.status() != StatusCode::BAD_REQUEST {
        return Err(problem);
    }
    let page = WithdrawPage { trouble: Some(problem), ..WithdrawPage::new(f, id, typed) };
    Ok(f.show_as(StatusCode::BAD_REQUEST, Kept::No, &page))
}

/// `GET /submissions/withdraw`.
pub(crate) async fn form_for_all(State(app): App, f: Frame) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    if withdrawable(&app, &member.caller.key).await?.is_empty() {
        return Ok(Redirect::to(HOME).into_response());
    }
    Ok(f.show(&WithdrawPage::new(&f, None, &Typed::default())))
}

/// `POST /submissions/withdraw`: one statement for each submission, signed together.
pub(crate) async fn draft_for_all(
    State(app): App,
    f: Frame,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (key, typed) = (&member.caller.key, Typed::new(pairs));
    let ids = withdrawable(&app, key).await?;
    if ids.is_empty() {
        return Ok(Redirect::to(HOME).into_response());
    }
    let mut titles = app.service.registration.submission_titles(key, &ids).await?;
    let (mut payloads, mut names) = (Vec::new(), Vec::new());
    for id in ids {
        match statement(&app, key, id, &typed).await {
            Ok(payload) => payloads.push(payload),
            // It has no attestation, so no consent either.
            Err(problem) if problem.status() == StatusCode::NOT_FOUND => continue,
            Err(problem) => return ask_again(&f, None, &typed, problem),
        }
        names.push(titles.remove(&id).unwrap_or_else(|| id.to_string()));
    }
    sign::ask_together(&app, &f, &payloads, &names, (HOME, f.path())).await
}

/// The caller's submissions that still have consent, the newest first.
async fn withdrawable(app: &AppState, key: &KeyRecord) -> Result<Vec<Uuid>, Problem> {
    const PAGE: u32 = 500;
    let (mut ids, mut before) = (Vec::new(), LeafIndex(u64::MAX));
    loop {
        let records = app.service.kernel.own_submissions(key, before, PAGE).await?;
        let Some(oldest) = records.last() else { return Ok(ids) };
        before = oldest.opened;
        ids.extend(records.iter().filter(|record| may_withdraw(record)).map(|record| record.id));
    }
}

async fn statement(
    app: &AppState,
    caller: &KeyRecord,
    id: Uuid,
    typed: &Typed,
) -> Result<Payload, Problem> {
    let body = withdrawal(typed)?;
    let (envelope, unanswered) = envelope(app, caller, id).await?;
    Attestation::new(sign::salt(), envelope, body)
        .and_then(|said| Payload::from(said).without_answers(&unanswered))
        .map_err(Problem::invalid_payload)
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
async fn envelope(
    app: &AppState,
    caller: &KeyRecord,
    id: Uuid,
) -> Result<(Envelope, Vec<&'static str>), Problem> {
    let earlier = app.service.registration.last_envelope(caller, id).await?;
    let (earlier, unanswered) = earlier.ok_or_else(|| {
        Problem::not_found("you have stated nothing yet that could be taken back")
    })?;
    let policies = app.service.policies();
    let text = envelopes::text(policies.clauses(), CLAUSES, sign::LOCALE).map_err(unusable)?;
    let envelope = Envelope {
        stated_at: sign::now(app)?,
        clauses: envelopes::reference(text).map_err(unusable)?,
        answers: envelopes::answers(text, &[]).map_err(unusable)?,
        supersedes: None,
        tool: sign::tool()?,
        ..earlier
    };
    Ok((envelope, unanswered))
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
