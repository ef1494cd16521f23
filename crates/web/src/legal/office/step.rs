//! A step in a case, and a second officer's agreement: what the rules ask for, and then the statement to
//! sign. The service says what is missing before anybody signs.

use askama::Template;
use attestry_api::{
    legal::matters::DocumentInfo,
    problem::{Cause, Problem},
};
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
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{Path, Query, State},
    http::HeaderMap,
    response::Response,
};
use chrono::DateTime;
use uuid::Uuid;

use super::{
    Refused, Titles,
    choice::{Choice, ChoiceForm},
    documents_of, drafted, effects, has_letter, matter_id, official, read,
    search::whose,
    show_case,
};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    registration::sign,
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
    /// The waiting period that it starts.
    pub wait: Option<String>,
    /// Its reason, if it can be signed together with the release of the case's holds.
    pub release_reason: Option<String>,
}

impl Offer {
    pub fn of(app: &AppState, f: &Frame, case: &CaseTold, action: &CaseAction) -> Self {
        let routine: Vec<String> = action.routine.iter().map(|step| name_of(f, step)).collect();
        let unmet = action.unmet.iter().map(|need| f.word("unmet", need.as_str()));
        let obstacles = action.obstacles.iter().map(|obstacle| match obstacle {
            Obstacle::ActionFiled => f.say("blocked-action-filed"),
            Obstacle::NotAllCountered => f.say("blocked-not-all-countered"),
        });
        Self {
            to: action.step.to.as_str(),
            routine: routine.join(", "),
            wait: effects::waiting_period(app, f, case, action.step.to, None),
            release_reason: None,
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
    concerned: Option<ChoiceForm>,
    choice: &'a Choice,
    quarantines: bool,
    /// Whether a legal hold is selected, if one is offered.
    hold: Option<bool>,
    /// Whether narrowing the case's hold is selected, if that is offered.
    narrow: Option<bool>,
    /// The attachments, each with whether it is selected as evidence.
    documents: Vec<(DocumentInfo, bool)>,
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
        let told = app.service.legal.case(key, id).await?;
        let actions = app.service.legal.case_actions(key, id).await?;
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

    async fn page<'a>(
        &'a self,
        app: &AppState,
        f: &'a Frame,
        key: &KeyRecord,
        typed: &'a Typed,
        choice: &'a Choice,
    ) -> Result<StepPage<'a>, Problem> {
        let titles = Titles::of(app)?;
        let today = DateTime::from_timestamp(app.service.now(), 0).unwrap_or_default().date_naive();
        let arrived = typed.filled("arrived").map_or_else(|| today.to_string(), str::to_owned);
        let record = &self.told.record;
        let proofs = [Need::Evidence, Need::Acknowledgement, Need::CounterNotice];
        let writes = WRITTEN.iter().find(|(need, _)| self.needs(*need));
        let documents = documents_of(app, key, record.id).await?.unwrap_or_default();
        // A hold would pause the deletions that notifying the recipients asks for.
        let offers_hold = names_concerned(&self.action)
            && self.action.step.to != CaseState::Propagating
            && !effects::unpreserved(app, key, record.id, choice.submissions()).await?.is_empty();
        let offers_narrowing = names_concerned(&self.action)
            && !effects::own_holds(app, key, record.id).await?.is_empty();
        // A letter about a claim that can be contested usually starts a duty to preserve.
        let is_dispute = has_letter(&documents)
            && app.service.waiting_period(&self.told, CaseState::Upheld, None).is_some();
        let wants_hold =
            if typed.is("whole", "yes") { typed.is("hold", "yes") } else { is_dispute };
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
            concerned: if names_concerned(&self.action) {
                Some(choice.form(app, f, key).await?)
            } else {
                None
            },
            choice,
            quarantines: effects::quarantines(app, &self.told, &self.action, &choice.submissions())
                .await?,
            hold: offers_hold.then_some(wants_hold),
            narrow: offers_narrowing.then(|| typed.is("narrow", "yes")),
            documents: documents
                .into_iter()
                .map(|it| (it.clone(), typed.all("document").any(|chosen| chosen == it.sha256)))
                .collect(),
            must_prove: proofs.into_iter().any(|need| self.needs(need)),
            evidence: typed.get("evidence"),
            arrived: self.asks_for_arrival().then_some(arrived),
            conditions: FOUND_OUT
                .iter()
                .filter(|(need, _)| self.needs(*need))
                .map(|(_, message)| *message)
                .collect(),
            offer: Offer::of(app, f, &self.told, &self.action),
            trouble: None,
        })
    }

    /// The statements that come of the answers: the first has the list, the last what the officer wrote.
    async fn statements(
        &self,
        app: &AppState,
        key: &KeyRecord,
        typed: &Typed,
        concerned: Option<Concerned>,
        follows_release: bool,
    ) -> Result<Vec<Payload>, Problem> {
        let record = &self.told.record;
        let evidence = std::collections::BTreeSet::from_iter(
            typed.digests("evidence").into_iter().chain(typed.all("document").map(str::to_owned)),
        );
        let mut last = CaseStep {
            case: SubmissionId(record.id),
            after: read("where the case is", typed.get("after"))?,
            from: record.state,
            to: self.action.step.to,
            ground: read("ground", &record.ground)?,
            reason: read("reason", typed.get("reason"))?,
            concerned,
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
        if !payloads.is_empty() || follows_release {
            self.require_complete(&last)?;
        }
        let mut last = drafted(app, key, last)?;
        if self.asks_for_arrival() {
            let day: Date = read("arrived", typed.get("arrived").trim())?;
            app.service.check_arrival(&self.told, day)?;
            last = last.with_arrival(day).map_err(Problem::invalid_payload)?;
        }
        if payloads.is_empty() && !follows_release {
            app.service.registration.would_take(key, &last).await?;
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

    /// The content of the step: the form's selection if the step can change the list, or else the case's.
    fn choice(&self, typed: &Typed) -> Choice {
        let nothing = Typed::default();
        Choice::read(&self.told, if names_concerned(&self.action) { typed } else { &nothing })
    }

    /// The page on which the step is signed, with its effects; `None` if the selection needs the officer's attention first.
    async fn confirmation(
        &self,
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
        typed: &Typed,
        choice: &mut Choice,
    ) -> Result<Option<Response>, Problem> {
        let (case, to) = (&self.told, self.action.step.to);
        let list = choice.store(app, key, case).await?;
        if choice.question().is_some() {
            return Ok(None);
        }
        let mut sentences = vec![f.word("step-does", to)];
        sentences.extend(choice.describe(app, f, key).await?);
        let is_release =
            typed.is("release", "yes") && typed.is("after", &case.record.step_leaf.to_hex());
        let (mut payloads, title, effect) = if is_release {
            (
                effects::releases(app, key, case, &self.action).await?,
                "effect-release-title",
                "effect-releases",
            )
        } else {
            let holds = if typed.is("hold", "yes") {
                effects::holds(app, key, case, choice.submissions()).await?
            } else {
                Vec::new()
            };
            (holds, "hold-preserves", "effect-hold-hint")
        };
        sentences.extend(
            effects::quarantines(app, case, &self.action, &choice.submissions())
                .await?
                .then(|| f.say("effect-quarantine")),
        );
        sentences.extend(payloads.first().map(|_| f.say(effect)));
        sentences.extend(effects::waiting_period(
            app,
            f,
            case,
            to,
            typed.get("arrived").parse().ok(),
        ));
        if matches!(to, CaseState::Upheld | CaseState::PartlyUpheld | CaseState::Remediating) {
            let copies = app.service.legal.unlisted_copies(case).await?.len();
            sentences
                .extend((copies > 0).then(|| f.with("effect-unlisted-copies", "count", copies)));
        }
        let follows_release = is_release && !payloads.is_empty();
        let mut names = vec![f.say(title); payloads.len()];
        if typed.is("narrow", "yes") {
            let narrowing = effects::narrowing(app, key, case, &choice.submissions()).await?;
            sentences.extend(narrowing.first().map(|_| f.say("effect-narrows")));
            for (payload, name) in narrowing {
                payloads.push(payload);
                names.push(f.say(name));
            }
        }
        names.extend(self.steps().map(|step| name_of(f, step)));
        payloads.extend(self.statements(app, key, typed, list, follows_release).await?);
        let place = format!("/cases/{}", case.record.id);
        sign::ask_in_sequence(
            app,
            f,
            &payloads,
            &names,
            (&place, f.path()),
            Some(sentences.join("\n")),
        )
        .await
        .map(Some)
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
        let named = app.service.legal.named_in_notice(key, asked.told.record.id).await?;
        pairs.extend(named.iter().map(|id| ("concerned".to_owned(), id.to_string())));
    }
    let typed = Typed::new(pairs);
    let choice = asked.choice(&typed);
    Ok(f.show(&StepPage { trouble, ..asked.page(&app, &f, key, &typed, &choice).await? }))
}

/// Every submission of the contractor with this name, address or key, under any of their keys.
async fn work_of(app: &AppState, officer: &KeyRecord, who: &str) -> Result<Vec<Uuid>, Problem> {
    let person = Within::Person(whose(app, officer, ("person", who)).await?);
    let listed = app.service.legal.list_inventory(officer, &officer.program, person).await?;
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
    let mut choice = asked.choice(&typed);
    let trouble = match Box::pin(asked.confirmation(&app, &f, &key, &typed, &mut choice)).await {
        Ok(Some(confirmation)) => return Ok(confirmation),
        Err(problem) if !problem.status().is_client_error() => return Err(problem),
        unsettled => unsettled.err(),
    };
    let status = trouble.as_ref().map_or(axum::http::StatusCode::OK, Problem::status);
    Ok(f.show_as(
        status,
        Kept::No,
        &StepPage { trouble, ..asked.page(&app, &f, &key, &typed, &choice).await? },
    ))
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
            let content = Choice::read(&app.service.legal.case(key, id).await?, &Typed::default())
                .describe(&app, &f, key)
                .await?;
            let warning = content.map(|content| format!("{}\n{content}", f.say("effect-approval")));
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
    let told = app.service.legal.case(key, case).await?;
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
