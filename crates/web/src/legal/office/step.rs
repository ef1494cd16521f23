//! A step in a case, and a second officer's agreement: what the rules ask for, and then the statement to
//! sign. The service says what is missing before anybody signs.

use std::collections::BTreeSet;

use askama::Template;
use attestry_api::problem::{Cause, Problem};
use attestry_http::{App, AppState, session::acts};
use attestry_policy::takedown::Need;
use attestry_proof::payload::{
    Payload,
    case::{CaseApproval, CaseState, CaseStep, Concerned},
    fields::{Date, Digest, SubmissionId},
    text::Passage,
};
use attestry_service::legal::{
    cases::{CaseAction, CaseTold, NextStep, Obstacle},
    inventory::Within,
};
use attestry_store::{ledger::KeyRecord, legal::ConcernedSubmission};
use axum::{
    Form,
    extract::{Path, Query, State},
    http::HeaderMap,
    response::Response,
};
use chrono::DateTime;
use uuid::Uuid;

use super::{Refused, Titles, drafted, matter_id, official, read, search::whose, show_case};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    registration::sign,
    titles::SubmissionNames,
    typed::{Typed, mend},
    words::Time,
};

/// What is written for others, where the rules ask for it.
const WRITTEN: [(Need, &str); 4] = [
    (Need::Question, "step-question"),
    (Need::Answer, "step-answer"),
    (Need::CounterNotice, "step-counter-notice"),
    (Need::StatementOfReasons, "step-reasons"),
];
/// What nobody types: it is there, or something else has to happen first.
const FOUND_OUT: [(Need, &str); 4] = [
    (Need::SecondOfficer, "step-second-officer"),
    (Need::NoHold, "step-no-hold"),
    (Need::WaitingTimeOver, "step-waiting-time"),
    (Need::RecipientsSettled, "step-recipients"),
];

/// An action, as pages offer it.
pub(super) struct Offer {
    pub to: &'static str,
    /// Names of the steps that are signed with it.
    pub routine: String,
    /// Why it is blocked.
    pub unmet: Vec<String>,
    /// Whether a legal hold is among the reasons.
    pub is_held: bool,
    /// When its waiting period ends.
    pub earliest: Option<Time>,
}

impl Offer {
    pub fn of(f: &Frame, action: &CaseAction) -> Self {
        let routine: Vec<String> = action.routine.iter().map(|step| name_of(f, step)).collect();
        let unmet = action.unmet.iter().map(|need| f.word("unmet", need.as_str()));
        let obstacles = action.obstacles.iter().map(|obstacle| match obstacle {
            Obstacle::ActionFiled => f.say("blocked-action-filed"),
            Obstacle::NotAllCountered => f.say("blocked-not-all-countered"),
        });
        Self {
            to: action.step.to.as_str(),
            routine: routine.join(", "),
            unmet: unmet.chain(obstacles).collect(),
            is_held: action.unmet.contains(&Need::NoHold),
            earliest: action.earliest.map(|at| f.time(at.timestamp())),
        }
    }
}

fn name_of(f: &Frame, step: &NextStep) -> String {
    f.word("step-to", step.to.as_str())
}

#[derive(Template)]
#[template(path = "office-step.html")]
struct StepPage<'a> {
    f: &'a Frame,
    id: Uuid,
    ground: String,
    to: &'static str,
    /// The statement that brought the case to where the reader sees it.
    after: String,
    reasons: &'a [(String, String)],
    reason: &'a str,
    /// Message that says what is written for others.
    writes: &'static str,
    must_write: bool,
    text: &'a str,
    /// What the case concerns, where the step says so.
    concerned: Option<String>,
    /// Whether digests of evidence are needed; they can always be named.
    must_prove: bool,
    evidence: &'a str,
    /// The day on which the counter-notice arrived, where the step records one.
    arrived: Option<String>,
    conditions: Vec<&'static str>,
    offer: Offer,
    trouble: Option<Problem>,
}

/// A case, and the step of it that an address names.
struct Asked {
    told: CaseTold,
    action: CaseAction,
    /// Whether the log's format version can record when a counter-notice arrived.
    records_arrival: bool,
}

impl Asked {
    async fn of(app: &AppState, key: &KeyRecord, id: Uuid, to: &str) -> Result<Self, Problem> {
        let told = app.service.case(key, id).await?;
        let actions = app.service.case_actions(key, id).await?;
        let action = actions.into_iter().find(|action| action.step.to.as_str() == to);
        let action = action.ok_or_else(|| {
            let cause = Cause::CaseMovedOn { case: id, state: told.record.state.to_string() };
            Problem::not_found("this step is no longer available").because(cause)
        })?;
        let format = app.service.format_version().await?;
        let records_arrival = format.supports(attestry_proof::format::Feature::ArrivalDate);
        Ok(Self { told, action, records_arrival })
    }

    fn needs(&self, need: Need) -> bool {
        self.action.step.needs.contains(&need)
    }

    fn steps(&self) -> impl Iterator<Item = &NextStep> {
        self.action.routine.iter().chain([&self.action.step])
    }

    fn asks_for_arrival(&self) -> bool {
        self.records_arrival && self.action.step.to == CaseState::Countered
    }

    fn page<'a>(
        &'a self,
        app: &AppState,
        f: &'a Frame,
        typed: &'a Typed,
    ) -> Result<StepPage<'a>, Problem> {
        let titles = Titles::of(app)?;
        let today = DateTime::from_timestamp(app.service.now(), 0).unwrap_or_default().date_naive();
        let arrived = typed.filled("arrived").map_or_else(|| today.to_string(), str::to_owned);
        let record = &self.told.record;
        let known = self.told.concerned.iter().flat_map(ConcernedSubmission::lines);
        let proofs = [Need::Evidence, Need::Acknowledgement, Need::CounterNotice];
        let writes = WRITTEN.iter().find(|(need, _)| self.needs(*need));
        // A search adds lines; the form itself has all of them.
        let mut lines: Vec<String> =
            typed.all("concerned").flat_map(str::lines).map(str::to_owned).collect();
        if !typed.is("whole", "yes") {
            lines.splice(0..0, known);
            let mut seen = BTreeSet::new();
            lines.retain(|line| seen.insert(line.clone()));
        }
        Ok(StepPage {
            f,
            id: record.id,
            ground: titles.ground(&record.ground),
            to: self.action.step.to.as_str(),
            after: record.step_leaf.to_hex(),
            reasons: &self.action.step.reasons,
            reason: typed.get("reason"),
            writes: writes.map_or("step-note", |(_, message)| message),
            must_write: writes.is_some(),
            text: typed.get("text"),
            concerned: names_concerned(&self.action).then(|| lines.join("\n")),
            must_prove: proofs.into_iter().any(|need| self.needs(need)),
            evidence: typed.get("evidence"),
            arrived: self.asks_for_arrival().then_some(arrived),
            conditions: FOUND_OUT
                .iter()
                .filter(|(need, _)| self.needs(*need))
                .map(|(_, message)| *message)
                .collect(),
            offer: Offer::of(f, &self.action),
            trouble: None,
        })
    }

    /// The statements that come of the answers: the first has the list, the last what the officer wrote.
    async fn statements(
        &self,
        app: &AppState,
        key: &KeyRecord,
        typed: &Typed,
    ) -> Result<Vec<Payload>, Problem> {
        let record = &self.told.record;
        let evidence = typed.digests("evidence");
        let mut last = CaseStep {
            case: SubmissionId(record.id),
            after: read("where the case is", typed.get("after"))?,
            from: record.state,
            to: self.action.step.to,
            ground: read("ground", &record.ground)?,
            reason: read("reason", typed.get("reason"))?,
            concerned: match names_concerned(&self.action) {
                true => self.list(app, key, typed).await?,
                false => None,
            },
            evidence: evidence.iter().map(|hex| read("evidence", hex)).collect::<Result<_, _>>()?,
            statement: typed.filled("text").map(|text| read("text", text)).transpose()?,
        };
        let mut payloads = Vec::new();
        for step in &self.action.routine {
            let reason =
                read("reason", step.reasons.first().map_or("", |(code, _)| code.as_str()))?;
            let (evidence, statement) = (Vec::new(), None);
            let body = CaseStep { to: step.to, reason, evidence, statement, ..last.clone() };
            payloads.push(match payloads.is_empty() {
                true => official(app, key, body).await?,
                false => drafted(app, key, body)?,
            });
            (last.after, last.from, last.concerned) = (sign::PREVIOUS, step.to, None);
        }
        if !payloads.is_empty() {
            self.require_complete(&last)?;
        }
        let mut last = drafted(app, key, last)?;
        if self.asks_for_arrival() {
            let day: Date = read("arrived", typed.get("arrived").trim())?;
            app.service.check_arrival(&self.told, day)?;
            last = last.with_arrival(day).map_err(Problem::invalid_payload)?;
        }
        if payloads.is_empty() {
            app.service.detailed().would_take(key, &last).await?;
        }
        payloads.push(last);
        Ok(payloads)
    }

    /// The service can judge only the first of several steps beforehand, so the last one's form is checked here.
    fn require_complete(&self, last: &CaseStep) -> Result<(), Problem> {
        if !self.action.step.reasons.iter().any(|(code, _)| code == last.reason.as_str()) {
            return Err(mend("reason", "unmet-reason-code"));
        }
        if self.needs(Need::StatementOfReasons) && last.statement.is_none() {
            return Err(mend("text", "unmet-statement-of-reasons"));
        }
        if self.needs(Need::Evidence) && last.evidence.is_empty() {
            return Err(mend("evidence", "unmet-evidence"));
        }
        if self.needs(Need::CounterNotice) && (last.statement.is_none() || last.evidence.is_empty())
        {
            return Err(mend("text", "unmet-counter-notice"));
        }
        Ok(())
    }

    /// Keeps the list of what the case concerns from now on; `None` if that is as it was.
    async fn list(
        &self,
        app: &AppState,
        key: &KeyRecord,
        typed: &Typed,
    ) -> Result<Option<Concerned>, Problem> {
        let plain = |line: &str| {
            let words = line.split([' ', '\t', ':']).filter(|word| !word.is_empty());
            words.collect::<Vec<_>>().join(" ").to_lowercase()
        };
        let lines = typed.get("concerned").lines().map(plain);
        let lines: BTreeSet<String> = lines.filter(|line| !line.is_empty()).collect();
        // Not by its digest: the list that the case has names files that are erased since.
        let known = self.told.concerned.iter().flat_map(ConcernedSubmission::lines);
        let known: BTreeSet<String> = known.map(|line| line.to_lowercase()).collect();
        if lines.is_empty() || lines == known {
            return Ok(None);
        }
        let bytes = lines.iter().flat_map(|line| [line.as_str(), "\n"]).collect::<String>();
        let bytes = bytes.into_bytes();
        Ok(Some(app.service.keep_list(key, self.told.record.id, bytes).await?))
    }
}

/// Whether a step says what its case concerns. Once a second officer agreed to a list it stays.
pub(super) fn names_concerned(action: &CaseAction) -> bool {
    let step = action.routine.first().unwrap_or(&action.step);
    step.needs.contains(&Need::Concerned) && !step.needs.contains(&Need::SecondOfficer)
}

/// `GET /cases/{id}/steps/{to}`. The query may bring what a search found.
pub(crate) async fn form(
    State(app): App,
    f: Frame,
    Path((id, to)): Path<(String, String)>,
    Query(mut pairs): Query<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let asked = Asked::of(&app, key, matter_id(&id)?, &to).await?;
    let mut trouble = None;
    if let Some(who) = Typed::new(pairs.clone()).filled("person") {
        match work_of(&app, key, who).await {
            Ok(work) => {
                pairs.extend(work.iter().map(|id| ("concerned".to_owned(), id.to_string())))
            }
            Err(problem) if problem.status().is_client_error() => trouble = Some(problem),
            Err(problem) => return Err(problem),
        }
    }
    if pairs.is_empty() {
        let named = app.service.named_in_notice(key, asked.told.record.id).await?;
        pairs.extend(named.iter().map(|id| ("concerned".to_owned(), id.to_string())));
    }
    let typed = Typed::new(pairs);
    Ok(f.show(&StepPage { trouble, ..asked.page(&app, &f, &typed)? }))
}

/// Every submission of the contractor with this name, address or key, under any of their keys.
async fn work_of(app: &AppState, officer: &KeyRecord, who: &str) -> Result<Vec<Uuid>, Problem> {
    let person = Within::Person(whose(app, officer, ("person", who)).await?);
    let listed = app.service.list_inventory(officer, &officer.program, person).await?;
    if listed.count == 0 {
        return Err(mend("person", "mend-no-work"));
    }
    Ok(listed.submissions)
}

/// `POST /cases/{id}/steps/{to}`: the statement that comes of the answers, to be signed.
pub(crate) async fn draft(
    State(app): App,
    f: Frame,
    Path((id, to)): Path<(String, String)>,
    headers: HeaderMap,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let typed = Typed::new(pairs);
    let caller = acts(&app, &headers, typed.get("csrf_token")).await?;
    let Some(key) = caller.map(|caller| caller.key) else { return Ok(to_sign_in(&f)) };
    let case = matter_id(&id)?;
    let asked = match Asked::of(&app, &key, case, &to).await {
        // Another officer was faster: what this one wrote is not lost.
        Err(problem) if typed.filled("text").is_some() => {
            let typed = Typed::new(vec![("text".to_owned(), typed.get("text").to_owned())]);
            return show_case(&app, &f, &key, (case, Some(Refused { typed, problem }))).await;
        }
        asked => asked?,
    };
    match asked.statements(&app, &key, &typed).await {
        Ok(payloads) => {
            let place = format!("/cases/{id}");
            let names: Vec<String> = asked.steps().map(|step| name_of(&f, step)).collect();
            let listed = typed.get("concerned").split([' ', '\t', ':', '\n']);
            let mut ids: BTreeSet<Uuid> = listed.filter_map(|word| word.parse().ok()).collect();
            if ids.is_empty() {
                ids.extend(asked.told.concerned.iter().map(|it| it.submission));
            }
            let warning = affected(&app, &f, ids).await?;
            sign::ask_in_sequence(&app, &f, &payloads, &names, (&place, f.path()), warning).await
        }
        Err(problem) if problem.status().is_client_error() => {
            let mut page = asked.page(&app, &f, &typed)?;
            page.trouble = Some(problem.clone());
            Ok(f.show_as(problem.status(), Kept::No, &page))
        }
        Err(problem) => Err(problem),
    }
}

/// The decision of a case, if the reader can agree to it as a second officer.
pub(super) async fn approvable(
    app: &AppState,
    key: &KeyRecord,
    told: &CaseTold,
) -> Result<Option<String>, Problem> {
    if !matches!(told.record.state, CaseState::Upheld | CaseState::PartlyUpheld) {
        return Ok(None);
    }
    let decision = Digest(told.record.step_leaf);
    match approval(app, key, told, (decision, None)).await {
        Ok(_) => Ok(Some(decision.to_string())),
        Err(problem) if problem.status().is_client_error() => Ok(None),
        Err(problem) => Err(problem),
    }
}

/// Names the affected submissions, which a statement gives only as the hash of their list.
async fn affected(
    app: &AppState,
    f: &Frame,
    all: BTreeSet<Uuid>,
) -> Result<Option<String>, Problem> {
    const NAMED_MAX: usize = 20;
    let ids: Vec<Uuid> = all.iter().take(NAMED_MAX).copied().collect();
    let names = SubmissionNames::load(app, f, &ids).await?;
    let mut list: Vec<String> = ids.into_iter().map(|id| names.of(id)).collect();
    list.extend((all.len() > NAMED_MAX).then(|| f.say("case-and-others")));
    Ok((!all.is_empty()).then(|| format!("{}: {}", f.say("office-concerned"), list.join("; "))))
}

/// `POST /cases/{id}/approval`: a second officer's agreement, to be signed.
pub(crate) async fn approve(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let (id, typed) = (matter_id(&id)?, Typed::new(pairs));
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    match agreement(&app, key, id, &typed).await {
        Ok(payload) => {
            let place = format!("/cases/{id}");
            let ids =
                app.service.case(key, id).await?.concerned.iter().map(|it| it.submission).collect();
            let warning = affected(&app, &f, ids).await?;
            sign::ask_with_warning(&app, &f, &[payload], (&place, &place), warning).await
        }
        Err(problem) if problem.status().is_client_error() => {
            show_case(&app, &f, key, (id, Some(Refused { typed, problem }))).await
        }
        Err(problem) => Err(problem),
    }
}

async fn agreement(
    app: &AppState,
    key: &KeyRecord,
    case: Uuid,
    typed: &Typed,
) -> Result<Payload, Problem> {
    let told = app.service.case(key, case).await?;
    let note = typed.filled("note").map(|text| read("note", text)).transpose()?;
    let decision = read("decision", typed.get("approves"))?;
    approval(app, key, &told, (decision, note)).await
}

async fn approval(
    app: &AppState,
    key: &KeyRecord,
    told: &CaseTold,
    (approves, note): (Digest, Option<Passage>),
) -> Result<Payload, Problem> {
    let unnamed = || mend("concerned", "mend-unnamed");
    let body = CaseApproval {
        case: SubmissionId(told.record.id),
        approves,
        concerned: told.named.ok_or_else(unnamed)?,
        note,
        officer_is_another_person: true,
    };
    official(app, key, body).await
}
