//! The search forms, results and selection that the search page and the page of a case share.

use std::collections::BTreeMap;

use attestry_api::{
    legal::matters::{Lead, MatchDetails},
    problem::Problem,
};
use attestry_http::AppState;
use attestry_lifecycle::Status;
use attestry_proof::payload::case::CaseState;
use attestry_service::{
    ServiceError,
    identity::enroll::OPERATIONS,
    kernel::authorize::Action,
    legal::{
        cases::{CaseAction, CaseFile, Leads, Matter},
        inventory::ItemKind,
        search::{ContentSearched, Found, FoundItem, FoundItems, ReaderFailure, Snippet},
    },
};
use attestry_store::ledger::KeyRecord;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use uuid::Uuid;

use super::step::names_concerned;
use crate::{frame::Frame, intake::submission::status, titles::SubmissionNames, typed::Typed};

/// Earlier selections whose status is looked up.
const LOOKED_UP_MAX: usize = 200;
/// The fields besides the keywords that narrow a search.
const FILTERS: [&str; 6] = ["file", "excerpt", "who", "state", "from", "until"];

pub(super) struct SearchPanel {
    pub typed: Typed,
    pub case: Option<Uuid>,
    /// The organization that the case's notice names.
    pub proposed: Option<String>,
    /// Whether the reader searches every program, or names one.
    pub is_for_any: bool,
    pub states: Vec<Status>,
    pub found: Option<Results>,
    /// The searches behind the results, if the case's documents led to them.
    pub leads: Option<Leads>,
    /// What was selected earlier, then the results.
    pub rows: Vec<Row>,
    /// Steps of the case that can add the selection to it, each with its button's label.
    pub steps: Vec<(&'static str, String)>,
    pub ticked: Vec<Uuid>,
    /// Whether an action was chosen with nothing selected.
    pub lacks_selection: bool,
    pub trouble: Option<Problem>,
    names: SubmissionNames,
    /// In a case: the details of the results, and the officers' notes unless the reader is a party.
    pub details: BTreeMap<Uuid, MatchDetails>,
    pub file: Option<CaseFile>,
}

/// What a search came to, besides its rows.
pub(super) struct Results {
    pub count: usize,
    /// The one program that was searched.
    pub program: Option<String>,
    pub unread: u64,
    /// The newest of the submissions that `unread` counts.
    pub unreadable: Vec<Unreadable>,
    pub failures: Vec<ReaderFailure>,
    pub unsearched: u64,
    pub next: Option<String>,
    /// Drafts and notice attachments.
    pub items: FoundItems,
    pub names: attestry_api::legal::organizations::NameHints,
}

impl Results {
    /// The drafts among the items, then the attachments.
    pub fn items_by_kind(&self) -> [Vec<&FoundItem>; 2] {
        [ItemKind::Draft, ItemKind::Attachments]
            .map(|kind| self.items.found.iter().filter(|it| it.record.kind == kind).collect())
    }
}

pub(super) struct Row {
    pub id: Uuid,
    pub program: String,
    /// `None` if the reader may not open it.
    pub state: Option<&'static str>,
    pub snippet: Option<Snippet>,
    pub is_ticked: bool,
    pub is_in_case: bool,
}

pub(super) struct Unreadable {
    pub id: Uuid,
    pub files: u32,
}

/// A selection as the query of an address.
pub(super) fn selection(ids: &[Uuid]) -> String {
    ids.iter().map(|id| format!("concerned={id}")).collect::<Vec<_>>().join("&")
}

impl SearchPanel {
    pub fn new(f: &Frame, typed: Typed, case: Option<Uuid>) -> Self {
        let chosen = if typed.is("all", "yes") { "listed" } else { "concerned" };
        let mut ticked: Vec<Uuid> = typed.all(chosen).filter_map(|id| id.parse().ok()).collect();
        ticked.sort_unstable();
        ticked.dedup();
        Self {
            typed,
            case,
            proposed: None,
            is_for_any: f.member().is_some_and(|it| it.caller.key.program == OPERATIONS),
            states: Status::all().collect(),
            found: None,
            leads: None,
            rows: Vec::new(),
            steps: Vec::new(),
            ticked,
            lacks_selection: false,
            trouble: None,
            names: SubmissionNames::default(),
            details: BTreeMap::new(),
            file: None,
        }
    }

    pub fn take(&mut self, answer: ContentSearched) {
        let ContentSearched { searched, statuses, mut snippets, unread, items, failures, names } =
            answer;
        let row = |Found(record): Found| Row {
            id: record.id,
            state: statuses.get(&record.id).map(|it| it.as_str()),
            snippet: snippets.remove(&record.id),
            is_ticked: self.ticked.contains(&record.id),
            is_in_case: false,
            program: record.program,
        };
        self.rows = searched.found.into_iter().map(row).collect();
        self.found = Some(Results {
            count: self.rows.len(),
            program: searched.program,
            unread: searched.unread,
            unreadable: unread.into_iter().map(|(id, files)| Unreadable { id, files }).collect(),
            failures,
            unsearched: searched.unsearched,
            items,
            names,
            next: searched.next.map(|place| place.to_string()),
        });
    }

    pub fn take_leads(&mut self, mut leads: Leads) {
        if let Some(results) = leads.results.take() {
            self.take(results);
        }
        self.leads = Some(leads);
    }

    pub fn leads_to(&self, id: &Uuid) -> Vec<&Lead> {
        self.leads
            .iter()
            .flat_map(|it| &it.leads)
            .filter(|lead| lead.submissions.contains(id))
            .collect()
    }

    /// Adds the rows of earlier selections, and looks up the names.
    pub async fn load(
        &mut self,
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
    ) -> Result<(), Problem> {
        let mut ids: Vec<Uuid> = self.rows.iter().map(|row| row.id).collect();
        let mut earlier = Vec::new();
        for &id in &self.ticked {
            if self.rows.iter().any(|row| row.id == id) {
                continue;
            }
            let mut record = None;
            if earlier.len() < LOOKED_UP_MAX {
                record = match app
                    .service
                    .kernel
                    .submission_for(key, Action::ReadSubmission, id)
                    .await
                {
                    Ok((record, _)) => Some(record),
                    Err(ServiceError::NotFound { .. } | ServiceError::Forbidden(_)) => None,
                    Err(error) => return Err(error.into()),
                };
            }
            ids.extend(record.as_ref().map(|record| record.id));
            let state = match &record {
                Some(record) => Some(status(app, record).await?),
                None => None,
            };
            earlier.push(Row {
                id,
                state,
                program: record.map(|record| record.program).unwrap_or_default(),
                snippet: None,
                is_ticked: true,
                is_in_case: false,
            });
        }
        self.rows.splice(0..0, earlier);
        ids.extend(self.found.iter().flat_map(|found| &found.unreadable).map(|it| it.id));
        self.names = SubmissionNames::load(app, f, &ids).await?;
        Ok(())
    }

    /// Adds what a case knows of the results, and offers its steps.
    pub async fn add_matter(
        &mut self,
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
        matter: &Matter,
        actions: &[CaseAction],
    ) -> Result<(), Problem> {
        for row in &mut self.rows {
            row.is_in_case = matter.lists(row.id);
        }
        // Earlier selections come first, and no search has just logged them.
        let count = self.found.as_ref().map_or(0, |it| it.count);
        let found = Vec::from_iter(self.rows[self.rows.len() - count..].iter().map(|row| row.id));
        self.details = app
            .service
            .legal
            .match_details(key, matter.case.record.id, &found, &super::for_case(f))
            .await?;
        self.file = (!matter.is_party).then(|| matter.file.clone());
        self.proposed.clone_from(&matter.organization);
        let steps = actions.iter().filter(|it| names_concerned(it)).map(|it| it.step.to);
        let button = |to: CaseState| match to {
            CaseState::Triaged => Some((to.as_str(), f.say("search-add"))),
            CaseState::Reviewing => Some((to.as_str(), f.say("search-add-review"))),
            CaseState::Countered => None,
            _ => Some((to.as_str(), f.word("step-to", to))),
        };
        self.steps = steps.filter_map(button).collect();
        Ok(())
    }

    /// The note on a result as it is saved, and as the form shows it.
    pub fn note(&self, id: &Uuid) -> Option<(String, String)> {
        let saved = self.file.as_ref()?.item(*id).note;
        let refused =
            self.typed.all(&format!("note-{id}")).next().filter(|_| self.trouble.is_some());
        Some((saved.clone(), refused.map_or(saved, str::to_owned)))
    }

    pub fn name(&self, id: &Uuid) -> String {
        self.names.of(*id)
    }

    /// Outside a case, an officer of all programs only learns where something is.
    pub const fn opens_results(&self) -> bool {
        self.case.is_some() || !self.is_for_any
    }

    /// Whether the results are those of keywords alone, which a hold can cover from now on.
    pub fn is_by_keywords(&self) -> bool {
        self.found.is_some()
            && self.typed.filled("program").is_none()
            && self.typed.filled("words").is_some()
            && !self.has_filters()
    }

    /// The form of a hold on the keywords.
    pub fn hold_form(&self) -> String {
        let words = utf8_percent_encode(self.typed.get("words"), NON_ALPHANUMERIC);
        let case = self.case.map(|case| format!("&case={case}")).unwrap_or_default();
        format!("/holds/new?covers=found&words={words}{case}")
    }

    /// The keywords as the name of an organization, unless they have alternatives.
    pub fn as_organization(&self) -> Option<&str> {
        let words = self.typed.filled("words").filter(|words| !words.contains(" OR "))?;
        Some(words.trim_matches(['"', '\u{201c}', '\u{201d}', '\u{201e}']))
    }

    /// What the keyword field begins with.
    pub fn keywords(&self) -> &str {
        let is_first = self.found.is_none() && self.trouble.is_none();
        self.proposed.as_deref().filter(|_| is_first).unwrap_or_else(|| self.typed.get("words"))
    }

    pub fn has_filters(&self) -> bool {
        FILTERS.iter().any(|name| self.typed.filled(name).is_some())
    }

    /// Whether the example has too little text for more than exact copies to be found.
    pub fn is_exact_only(&self) -> bool {
        self.typed.filled("example_name").is_some() && self.typed.filled("example").is_none()
    }

    /// Where the search goes on.
    pub fn further(&self) -> Option<&str> {
        self.found.as_ref()?.next.as_deref()
    }
}
