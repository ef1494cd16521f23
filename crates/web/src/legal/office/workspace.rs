//! The page of a case: its state, next step and deadline first, and the rest of the matter in sections.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::{
    key::Thumbprint,
    payload::case::{AnswerSays, Means},
    record::case::DispatchKind,
};
use attestry_service::legal::cases::{CaseEvent, EventKind, Identity, Matter, REPLY_DEADLINE};
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{Path, Query, State},
    http::StatusCode,
    response::Response,
};
use chrono::DateTime;
use uuid::Uuid;

use super::{
    Clock, Refused, Titles, clock_of,
    copies::Copies,
    enter::{self, Came},
    exposure, has_letter,
    matter::Content,
    matter_id,
    results::SearchPanel,
    step,
};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    titles::SubmissionNames,
    typed::Typed,
    words::Time,
};

#[derive(Template)]
#[template(path = "office-case.html")]
struct CasePage<'a> {
    f: &'a Frame,
    id: String,
    ground: String,
    state: &'static str,
    /// The statement that brought the case to where the reader sees it.
    after: String,
    matter: &'a Matter,
    content: Content,
    search: SearchPanel,
    clocks: Vec<Clock>,
    /// Whether the service e-mails the claimant.
    has_address: bool,
    /// How a notice came that an officer entered.
    came: Option<Came>,
    timeline: Vec<Entry>,
    /// What the form asks for and the claimant has not said.
    missing: Vec<String>,
    /// Names or keys of contractors, each with the message that says what the case does to their name and address.
    contractors: Vec<(String, &'static str)>,
    /// The submissions of the two lists beside the affected ones.
    names: SubmissionNames,
    copies: Copies,
    exposure: Option<exposure::Exposure>,
    /// The officers who can own the case.
    officers: Vec<(Thumbprint, String)>,
    approvals: usize,
    has_agreed: bool,
    /// The decision that the reader can agree to as a second officer.
    approvable: Option<String>,
    is_about_content: bool,
    is_letter_outdated: bool,
    today: String,
    /// What was typed and refused, and why.
    typed: Typed,
    trouble: Option<Problem>,
}

impl CasePage<'_> {
    /// What was written in a form that this page does not have any more.
    fn unsigned(&self) -> Option<&str> {
        let note = self.typed.filled("note").filter(|_| self.approvable.is_none());
        self.typed.filled("text").or(note)
    }

    fn refusal(&self) -> &'static str {
        match () {
            () if self.typed.filled("recipient").is_some() => "copies-refused",
            () if self.typed.is("documents", "yes") => "documents-refused",
            () if self.typed.is("edit", "yes") => "reply-refused",
            () => "step-refused",
        }
    }

    fn is_owner(&self, key: &Thumbprint) -> bool {
        self.matter.owner.as_ref().is_some_and(|(owner, _)| owner == key)
    }

    fn is_decided(&self) -> bool {
        self.matter.decision().is_some()
    }

    fn shows_search(&self) -> bool {
        let is_typed = self.search.found.is_some() && self.search.leads.is_none();
        let has_matches =
            self.search.leads.iter().flat_map(|it| &it.leads).any(|it| !it.submissions.is_empty());
        (self.content.count == 0 && !has_matches) || is_typed || self.search.trouble.is_some()
    }

    fn shows_reply(&self) -> bool {
        let is_edited = self.typed.is("edit", "yes") || self.search.typed.is("saved", "yes");
        self.is_decided() || is_edited || !self.matter.awaiting_message.is_empty()
    }

    /// What the officer most likely has sent.
    fn likely_dispatch(&self) -> &str {
        let is_owed = self.matter.awaiting_message.iter().any(|it| it != REPLY_DEADLINE);
        self.typed.filled("sent").unwrap_or(match self.matter.file.packages[..] {
            [] if is_owed && self.is_decided() => "decision",
            [] if !self.is_decided() && self.matter.is_unacknowledged => "acknowledgment",
            _ => "reply",
        })
    }

    fn value<'a>(&'a self, field: &str, default: &'a str) -> &'a str {
        self.typed.filled(field).unwrap_or(default)
    }

    fn addressee(&self) -> String {
        let address = Vec::from_iter(self.matter.file.address.lines()).join(", ");
        let known = if address.is_empty() {
            self.matter.claimant.clone().unwrap_or_default()
        } else {
            address
        };
        self.value("sent-to", &known).to_owned()
    }
}

/// An event as the page shows it.
struct Entry {
    title: String,
    at: Time,
    /// What was written in the fields of a form.
    fields: Vec<(String, String)>,
    text: String,
    files: Vec<String>,
}

/// `None` for a search, of which a letter causes dozens.
fn entry_of(f: &Frame, event: &CaseEvent, titles: &Titles, ground: &str) -> Option<Entry> {
    let mut fields = event.fields.clone();
    if matches!(event.kind, EventKind::Notice | EventKind::Answer(_)) {
        fields = titles.fields(ground, fields.into_iter().collect());
    }
    let (mut text, mut files) = (event.text.clone(), event.files.clone());
    let title = match &event.kind {
        EventKind::Search | EventKind::Hold(_) => return None,
        EventKind::Step(state) => f.word("case", state.as_str()),
        EventKind::Notice => f.say("office-notice"),
        EventKind::Answer(AnswerSays::ObjectionWithdrawn) => f.say("office-withdrawn"),
        EventKind::Answer(AnswerSays::ActionFiled) => f.say("office-filed"),
        EventKind::Answer(_) => f.say("office-answer"),
        EventKind::CounterNotice => f.say("office-counter"),
        EventKind::Extension => f.say("office-longer"),
        EventKind::Approval => f.say("matter-approved"),
        EventKind::Note => f.say("matter-note"),
        EventKind::Sent(dispatch) => {
            text = format!("{}: {}", f.word("came", dispatch.means.as_str()), dispatch.to);
            files.extend(dispatch.package.map(|it| it.to_string()));
            f.word("sent", dispatch.kind.as_str())
        }
    };
    let at = if event.is_day_only { f.day(event.at) } else { f.time(event.at) };
    Some(Entry { title, at, fields, text, files })
}

const fn message_of(identity: Identity) -> &'static str {
    match identity {
        Identity::Erased => "contractor-erased-with-case",
        Identity::Needed => "contractor-still-needed",
        Identity::Kept => "contractor-kept",
    }
}

/// `GET /cases/{id}`. The query may bring a selection of search results.
pub(crate) async fn case(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Query(pairs): Query<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let id = matter_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let search = SearchPanel::new(&f, Typed::new(pairs), Some(id));
    Box::pin(show_matter(&app, &f, &member.caller.key, (id, None), search)).await
}

pub(super) async fn show_case(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    (id, refused): (Uuid, Option<Refused>),
) -> Result<Response, Problem> {
    let search = SearchPanel::new(f, Typed::default(), Some(id));
    Box::pin(show_matter(app, f, key, (id, refused), search)).await
}

pub(super) async fn show_matter(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    (id, refused): (Uuid, Option<Refused>),
    mut search: SearchPanel,
) -> Result<Response, Problem> {
    let legal = &app.service.legal;
    let (matter, actions) = tokio::try_join!(legal.matter(key, id), legal.case_actions(key, id))?;
    let (case, titles) = (&matter.case, Titles::of(app)?);
    search.load(app, f, key).await?;
    Box::pin(search.add_matter(app, f, key, &matter, &actions)).await?;
    let (typed, trouble) = refused.map(|it| (it.typed, it.problem)).unzip();
    let status =
        trouble.as_ref().or(search.trouble.as_ref()).map_or(StatusCode::OK, Problem::status);
    let approvals = case.approvals.iter().filter(|it| it.approves == case.record.step_leaf);
    let (own, others): (Vec<&_>, Vec<&_>) =
        approvals.partition(|it| it.officer == key.key.thumbprint());
    let holders = app
        .service
        .identity
        .holders(key, matter.contractors.iter().map(|it| it.key).collect())
        .await?;
    let name_of =
        |key| holders.get(&key).map_or_else(|| Thumbprint::to_string(&key), |it| it.name.clone());
    let beside = Vec::from_iter(
        matter
            .without_address
            .iter()
            .copied()
            .chain(matter.other_versions.iter().map(|(id, _)| *id)),
    );
    let shows_exposure =
        !matter.is_party && (1..=exposure::UNASKED_MAX).contains(&case.concerned.len());
    let skip = search.typed.get("skip").parse().unwrap_or(0);
    let approvable =
        async { if own.is_empty() { step::approvable(app, key, case).await } else { Ok(None) } };
    let reply = async {
        let officers =
            if matter.is_party { Vec::new() } else { legal.possible_owners(&matter).await? };
        Ok::<_, Problem>((officers, legal.is_letter_outdated(&matter).await?))
    };
    let (content, approvable, (officers, is_letter_outdated)) = tokio::try_join!(
        Box::pin(Content::of(app, f, key, (&matter, &actions), skip)),
        Box::pin(approvable),
        Box::pin(reply)
    )?;
    let mut clocks = Vec::from_iter(case.clocks.iter().filter(|it| it.met.is_none()).cloned());
    clocks.sort_by_key(|clock| clock.due);
    let entered_at = matter.received_on().map(|_| matter.received_at());
    let page = CasePage {
        f,
        id: id.to_string(),
        ground: titles.ground(&case.record.ground),
        state: matter.shown_state().as_str(),
        after: case.record.step_leaf.to_hex(),
        content,
        search,
        clocks: clocks.into_iter().map(|clock| clock_of(f, clock, entered_at)).collect(),
        has_address: enter::has_address(case),
        came: Came::of(app, key, case).await?,
        timeline: matter
            .events
            .iter()
            .rev()
            .filter_map(|it| entry_of(f, it, &titles, &case.record.ground))
            .collect(),
        // A letter answers the form in its own words.
        missing: if has_letter(&matter.documents) {
            Vec::new()
        } else {
            enter::missing(app, case, &titles)?
        },
        contractors: matter
            .contractors
            .iter()
            .map(|it| (name_of(it.key), message_of(it.identity)))
            .collect(),
        names: SubmissionNames::load(app, f, &beside).await?,
        copies: Copies::of(app, f, key, case).await?,
        exposure: if shows_exposure {
            Some(Box::pin(exposure::Exposure::of(app, f, key, id)).await?)
        } else {
            None
        },
        officers,
        approvals: others.len(),
        has_agreed: !own.is_empty(),
        approvable,
        is_about_content: legal.is_about_content(&case.record),
        is_letter_outdated,
        today: DateTime::from_timestamp(app.service.now(), 0)
            .unwrap_or_default()
            .date_naive()
            .to_string(),
        typed: typed.unwrap_or_default(),
        trouble,
        matter: &matter,
    };
    Ok(f.show_as(status, Kept::No, &page))
}

/// The choices of the form that records a message.
const DISPATCHES: [DispatchKind; 3] = DispatchKind::ALL;
const MEANS: &[Means] = Means::ALL;
