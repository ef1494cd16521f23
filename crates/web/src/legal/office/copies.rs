//! Who has a copy of what a case takes down, how far each of them is, and what officers did about those who
//! do not confirm.

use std::collections::{BTreeMap, btree_map::Entry};

use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::identity::keys::parse_thumbprint};
use attestry_proof::{key::Thumbprint, payload::fields::Date};
use attestry_service::{
    identity::members::PersonProfile,
    legal::{
        cases::CaseTold,
        recipients::{Escalation, RecipientTold, SeenTo},
    },
};
use attestry_store::{ledger::KeyRecord, legal::recipients::RecipientState};
use axum::{
    extract::{Path, State},
    response::{IntoResponse as _, Redirect, Response},
};

use super::{Refused, matter_id, read, show_case};
use crate::{act::Act, frame::Frame, typed::Typed, words::Time};

/// Everybody who has one, as the page of a case shows it.
pub(super) struct Copies {
    pub rows: Vec<Row>,
    /// How many there are besides.
    pub more: u64,
    /// Those who did not confirm, by key, whom an officer may have to write to.
    pub open: Vec<(String, String)>,
}

/// Somebody with a copy of one release.
pub(super) struct Row {
    pub name: String,
    pub email: Option<String>,
    pub release: String,
    pub state: &'static str,
    pub since: Time,
    pub is_late: bool,
    /// Whether a legal hold has paused the request.
    pub is_paused: bool,
    /// Whether the request is open and the key that would confirm it is revoked.
    pub is_revoked: bool,
    /// Why no notice reached them, as mail servers say it.
    pub problem: Option<String>,
    /// What they say to be left.
    pub remains: Vec<String>,
    /// Position of the statement by which they confirmed.
    pub confirmed: Option<u64>,
    pub noted: Vec<Noted>,
}

/// What an officer did.
pub(super) struct Noted {
    pub officer: String,
    pub wrote_to: Option<String>,
    pub wrote_on: Option<Date>,
    pub reason: String,
}

type Holders = BTreeMap<Thumbprint, PersonProfile>;

fn name_of(holders: &Holders, key: &str) -> String {
    let holder = Thumbprint::from_base64url(key).and_then(|key| holders.get(&key));
    holder.map_or_else(|| key.to_owned(), |person| person.name.clone())
}

impl Copies {
    pub fn has_paused(&self) -> bool {
        self.rows.iter().any(|row| row.is_paused)
    }

    pub async fn of(
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
        told: &CaseTold,
    ) -> Result<Self, Problem> {
        let (recipients, counts) = &told.recipients;
        let officers = recipients.iter().flat_map(|it| &it.escalations);
        let officers = officers.filter_map(|it| Thumbprint::from_base64url(&it.officer));
        let keys = recipients.iter().map(|it| it.record.recipient).chain(officers).collect();
        let holders = app.service.identity.holders(key, keys).await?;
        let all: u64 = counts.iter().map(|(_, count)| count).sum();
        let open = recipients.iter().filter(|it| it.record.confirmed.is_none());
        let open = open.map(|it| it.record.recipient.to_string());
        let open = open.map(|key| (name_of(&holders, &key), key));
        let mut open: Vec<(String, String)> = open.collect();
        open.sort();
        open.dedup();
        let (mut rows, mut paused) = (Vec::new(), BTreeMap::new());
        for recipient in recipients {
            let (mut row, request) = (row(f, recipient, &holders), &recipient.record);
            if request.confirmed.is_none() {
                row.is_paused = match paused.entry(request.release.id) {
                    Entry::Occupied(known) => *known.get(),
                    Entry::Vacant(new) => {
                        *new.insert(app.service.legal.is_deletion_paused(request).await?)
                    }
                };
                row.is_late &= !row.is_paused;
                row.is_revoked = app.service.kernel.key(request.recipient).await?.revoked.is_some();
            }
            rows.push(row);
        }
        Ok(Self {
            rows,
            more: all.saturating_sub(recipients.len() as u64),
            open: open.into_iter().map(|(name, key)| (key, name)).collect(),
        })
    }
}

fn row(f: &Frame, told: &RecipientTold, holders: &Holders) -> Row {
    let record = &told.record;
    let noted = |it: &Escalation| Noted {
        officer: name_of(holders, &it.officer),
        wrote_to: it.wrote_to.clone(),
        wrote_on: it.wrote_on,
        reason: it.reason.clone(),
    };
    let is_failed = record.state == RecipientState::Failed;
    Row {
        name: name_of(holders, &record.recipient.to_string()),
        email: holders.get(&record.recipient).map(|person| person.email.clone()),
        release: format!("{} {}", record.release.program, record.release.version),
        state: record.state.as_str(),
        since: f.time(record.changed_at),
        is_late: told.is_late(),
        is_paused: false,
        is_revoked: false,
        problem: record.problem.clone().filter(|_| is_failed),
        remains: told.remains.clone(),
        confirmed: record.confirmed.map(|index| index.0),
        noted: told.escalations.iter().map(noted).collect(),
    }
}

/// `POST /cases/{id}/recipients`: what the reader did about somebody who does not confirm.
pub(crate) async fn note(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let id = matter_id(&id)?;
    let done = noted(&app, &act.key, id, &act.typed).await;
    match done {
        Ok(()) => Ok(Redirect::to(&format!("/cases/{id}#copies")).into_response()),
        Err(problem) if problem.status().is_client_error() => {
            let refused = Refused { typed: act.typed, problem };
            show_case(&app, &f, &act.key, (id, Some(refused))).await
        }
        Err(problem) => Err(problem),
    }
}

async fn noted(
    app: &AppState,
    key: &KeyRecord,
    case: uuid::Uuid,
    typed: &Typed,
) -> Result<(), Problem> {
    let recipient = parse_thumbprint(typed.get("recipient"))?;
    let day = typed.filled("wrote-on");
    let seen_to = SeenTo {
        reason: typed.get("reason"),
        wrote_to: typed.filled("wrote-to"),
        wrote_on: day.map(|day| read("wrote-on", day)).transpose()?,
    };
    app.service.legal.escalate_recipient(key, (case, recipient), &seen_to).await?;
    Ok(())
}
