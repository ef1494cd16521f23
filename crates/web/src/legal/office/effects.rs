//! What goes with a step: its waiting period, and placing or releasing the case's legal hold under the same confirmation.

use std::collections::BTreeSet;

use attestry_api::problem::Problem;
use attestry_http::AppState;
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_policy::takedown::Need;
use attestry_proof::payload::{
    Payload,
    case::CaseState,
    fields::{Date, SubmissionId},
    flags::PRESERVATION_CLAUSES,
    hold::{Hold, HoldRelease, HoldScope, MAX_HELD},
};
use attestry_service::{
    ServiceError,
    kernel::own_ids::own_id,
    legal::{
        cases::{CaseAction, CaseTold},
        holds::HoldTold,
    },
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::{Titles, drafted_under, official, read};
use crate::{frame::Frame, titles::short_id};

/// The sentence about the waiting period that a step starts, if it starts one.
pub(super) fn waiting_period(
    app: &AppState,
    f: &Frame,
    case: &CaseTold,
    to: CaseState,
    arrived: Option<Date>,
) -> Option<String> {
    let message = match (to, arrived) {
        (CaseState::Upheld | CaseState::PartlyUpheld, _) => "effect-wait",
        (_, None) => "effect-wait-other",
        (_, Some(_)) => "effect-wait-arrived",
    };
    Some(f.with(
        message,
        "date",
        app.service.waiting_period(case, to, arrived)?.format("%Y-%m-%d %H:%M UTC"),
    ))
}

/// Whether an action puts some of these submissions into quarantine.
pub(super) async fn quarantines(
    app: &AppState,
    case: &CaseTold,
    action: &CaseAction,
    submissions: &BTreeSet<Uuid>,
) -> Result<bool, Problem> {
    let locked = app
        .service
        .ledger()
        .parties()
        .locked_by(case.record.id)
        .await
        .map_err(ServiceError::from)?;
    let policies = app.service.policies();
    let on_receipt = policies
        .takedown()
        .and_then(|rules| rules.ground(&case.record.ground))
        .is_some_and(|ground| ground.locks_on_receipt());
    let needs =
        |need| action.routine.iter().chain([&action.step]).any(|step| step.needs.contains(&need));
    let locks =
        needs(Need::Locked) || (needs(Need::Concerned) && (on_receipt || !locked.is_empty()));
    Ok(locks && submissions.iter().any(|id| locked.binary_search(id).is_err()))
}

/// Those of these submissions that are stored, and that no hold of the case names yet.
pub(super) async fn unpreserved(
    app: &AppState,
    key: &KeyRecord,
    case: Uuid,
    mut submissions: BTreeSet<Uuid>,
) -> Result<Vec<SubmissionId>, Problem> {
    let holds = app.service.legal.holds_in_case(key, case).await?;
    for hold in holds
        .iter()
        .filter_map(|hold| hold.said.as_ref())
        .filter(|hold| hold.authority.as_str().contains(&case.to_string()))
    {
        for id in hold.scope.submissions() {
            submissions.remove(&id.0);
        }
    }
    let mut stored = Vec::new();
    for page in Vec::from_iter(submissions).chunks(200) {
        let records = app
            .service
            .ledger()
            .people()
            .submissions_among(page)
            .await
            .map_err(ServiceError::from)?;
        stored.extend(
            records.iter().filter(|it| it.lifecycle().has_content()).map(|it| SubmissionId(it.id)),
        );
    }
    Ok(stored)
}

/// Holds that preserve these submissions. They do not name the claimant, because auditors read them.
pub(super) async fn holds(
    app: &AppState,
    key: &KeyRecord,
    case: &CaseTold,
    submissions: BTreeSet<Uuid>,
) -> Result<Vec<Payload>, Problem> {
    let (id, mut payloads) = (case.record.id, Vec::new());
    for some in unpreserved(app, key, id, submissions).await?.chunks(MAX_HELD) {
        let body = Hold {
            hold: SubmissionId(own_id(random_bytes(&OsEntropy))),
            program: read("program", &key.program)?,
            scope: HoldScope::Submissions(some.to_vec()),
            matter: read(
                "matter",
                &format!("{} ({})", Titles::of(app)?.ground(&case.record.ground), short_id(id)),
            )?,
            authority: read("authority", &format!("The notice (case {id})"))?,
            custodians: Vec::new(),
        };
        let payload = drafted_under(app, key, body, PRESERVATION_CLAUSES, &[])?;
        app.service.registration.would_take(key, &payload).await?;
        payloads.push(payload);
    }
    Ok(payloads)
}

/// The active holds that were placed for a case on a list of submissions.
pub(super) async fn own_holds(
    app: &AppState,
    key: &KeyRecord,
    case: Uuid,
) -> Result<Vec<HoldTold>, Problem> {
    let is_own = |hold: &Hold| {
        matches!(hold.scope, HoldScope::Submissions(_))
            && hold.authority.as_str().contains(&case.to_string())
    };
    let mut holds = app.service.legal.holds_in_case(key, case).await?;
    holds.retain(|hold| hold.said.as_ref().is_some_and(is_own));
    Ok(holds)
}

/// The statements that take the submissions which leave a case out of its holds, each with the message that names it. A hold
/// cannot change, so a narrower one is placed before the old one is released.
pub(super) async fn narrowing(
    app: &AppState,
    key: &KeyRecord,
    case: &CaseTold,
    kept: &BTreeSet<Uuid>,
) -> Result<Vec<(Payload, &'static str)>, Problem> {
    let dropped = &BTreeSet::from_iter(case.concerned.iter().map(|it| it.submission)) - kept;
    let mut payloads = Vec::new();
    for told in own_holds(app, key, case.record.id).await? {
        let Some(old) = told.said.clone() else { continue };
        let rest = Vec::from_iter(
            old.scope.submissions().iter().copied().filter(|id| !dropped.contains(&id.0)),
        );
        if rest.len() == old.scope.submissions().len() {
            continue;
        }
        if !rest.is_empty() {
            let set = if app.service.legal.preserves_only(&told).await? {
                PRESERVATION_CLAUSES
            } else {
                "hold"
            };
            let hold = SubmissionId(own_id(random_bytes(&OsEntropy)));
            let payload = drafted_under(
                app,
                key,
                Hold { hold, scope: HoldScope::Submissions(rest), ..old },
                set,
                &[],
            )?;
            app.service.registration.would_take(key, &payload).await?;
            payloads.push((payload, "effect-narrow-title"));
        }
        let reason = read(
            "reason",
            &format!("Case {} no longer lists all of its submissions.", case.record.id),
        )?;
        let release =
            official(app, key, HoldRelease { hold: SubmissionId(told.record.id), reason }).await?;
        payloads.push((release, "effect-release-title"));
    }
    Ok(payloads)
}

/// The case's own holds, if nothing else blocks this action and it is an erasure that needs no form.
pub(super) async fn holds_to_release(
    app: &AppState,
    key: &KeyRecord,
    case: &CaseTold,
    action: &CaseAction,
) -> Result<Vec<HoldTold>, Problem> {
    let step = &action.step;
    let needs_form = step.reasons.len() != 1
        || step.needs.iter().any(|need| [Need::StatementOfReasons, Need::Evidence].contains(need));
    if step.to != CaseState::Remediating || action.unmet != [Need::NoHold] || needs_form {
        return Ok(Vec::new());
    }
    Ok(app.service.legal.holds_to_release(key, case).await?)
}

/// The statements that release them.
pub(super) async fn releases(
    app: &AppState,
    key: &KeyRecord,
    case: &CaseTold,
    action: &CaseAction,
) -> Result<Vec<Payload>, Problem> {
    let mut payloads = Vec::new();
    for hold in holds_to_release(app, key, case, action).await? {
        let reason = read(
            "reason",
            &format!("The content is to be erased, as decided in case {}.", case.record.id),
        )?;
        payloads.push(
            official(app, key, HoldRelease { hold: SubmissionId(hold.record.id), reason }).await?,
        );
    }
    Ok(payloads)
}
