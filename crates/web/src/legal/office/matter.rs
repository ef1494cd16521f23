//! The content of a case as its page shows it: its submissions, their legal holds and the next step.

use std::collections::HashMap;

use attestry_api::problem::Problem;
use attestry_http::AppState;
use attestry_proof::payload::case::CaseState;
use attestry_service::{
    ServiceError,
    legal::cases::{CaseAction, ItemText, Matter},
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::step::Offer;
use crate::{frame::Frame, intake::submission::status, titles::SubmissionNames};

/// Submissions on one page.
pub(super) const PAGE: usize = 50;

pub(super) struct Content {
    pub submissions: Vec<Affected>,
    /// How many it has in all, and where the next page begins.
    pub count: usize,
    pub rest: Option<usize>,

    /// The organizations of its work, each with whether it is excluded.
    pub organizations: Vec<(String, bool)>,
    /// What the notice names by ID, with titles, until the content is identified.
    pub named: Vec<(Uuid, String)>,
    /// Active holds, each with its matter.
    pub holds: Vec<(Uuid, String)>,
    /// Whether any hold covers one of its submissions, even a hold that the reader cannot open.
    pub is_held: bool,
    /// The submissions that can be held and are not, as a field of the hold form; empty if they are too many.
    pub hold_query: String,
    /// Whether the next step is to find the content.
    pub needs_search: bool,
    /// The steps that a case usually takes from here.
    pub next: Vec<Offer>,
    pub others: Vec<Offer>,
}

/// A submission that the case concerns.
pub(super) struct Affected {
    pub id: Uuid,
    pub name: String,
    /// How many files are meant, unless all of it is.
    pub files: Option<usize>,
    pub state: Option<&'static str>,
    /// Whether it is under a hold that its status does not show.
    pub is_also_held: bool,
    pub text: ItemText,
}

impl Content {
    pub async fn of(
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
        (matter, actions): (&Matter, &[CaseAction]),
        skip: usize,
    ) -> Result<Self, Problem> {
        let told = &matter.case;
        let count = told.concerned.len();
        let skip = if skip < count { skip } else { 0 };
        let page = &told.concerned[skip..count.min(skip + PAGE)];
        let ids = page.iter().map(|it| it.submission);
        let ids: Vec<Uuid> = ids.collect();
        let named = app.service.legal.named_in_notice(key, told.record.id).await?;
        let titled = [&ids[..], &named].concat();
        let others = async {
            let legal = &app.service.legal;
            let holds = legal.holds_in_case(key, told.record.id).await?;
            Ok::<_, Problem>((holds, legal.organizations_in_case(key, told).await?))
        };
        let (names, (holds, organizations)) =
            tokio::try_join!(Box::pin(SubmissionNames::load(app, f, &titled)), Box::pin(others))?;
        let records = app.service.ledger().people().submissions_among(&ids).await;
        let records = records.map_err(ServiceError::from)?;

        // `SubmissionRecord::held` leaves out holds that only preserve.
        let held =
            app.service.ledger().legal().holds_among(&ids).await.map_err(ServiceError::from)?;
        let free = records
            .iter()
            .filter(|it| !held.contains_key(&it.id) && it.lifecycle().has_content())
            .map(|it| it.id.to_string());
        let free: Vec<String> = free.filter(|_| ids.len() == told.concerned.len()).collect();
        let mut statuses = HashMap::new();
        for record in &records {
            statuses.insert(record.id, status(app, record).await?);
        }
        let submissions = page.iter().map(|it| {
            let state = statuses.get(&it.submission).copied();
            Affected {
                id: it.submission,
                name: names.of(it.submission),
                files: it.files.as_ref().map(Vec::len),
                text: matter.file.item(it.submission),
                state,
                is_also_held: held.contains_key(&it.submission)
                    && state.is_some_and(|it| it != "held"),
            }
        });
        let holds = holds.into_iter().map(|hold| {
            let matter = hold.said.map(|said| said.matter.to_string());
            (hold.record.id, matter.unwrap_or_else(|| f.say("hold-title")))
        });
        let state = told.record.state;
        let is_about_content = app.service.legal.is_about_content(&told.record);
        let needs_search = is_about_content
            && ids.is_empty()
            && matches!(state, CaseState::Acknowledged | CaseState::Reopened);
        let mut may_release = false;
        for action in actions {
            may_release |=
                !super::effects::holds_to_release(app, key, told, action).await?.is_empty();
        }
        let offer = |action: &CaseAction| {
            let reason = action
                .step
                .reasons
                .first()
                .filter(|_| may_release && action.step.to == CaseState::Remediating);
            Offer {
                release_reason: reason.map(|(code, _)| code.clone()),
                ..Offer::of(app, f, told, action)
            }
        };
        let offers = |is_next: bool| {
            let usual = if is_about_content {
                usual(state)
            } else {
                &[CaseState::Upheld, CaseState::Closed]
            };
            let is_usual = |it: &CaseAction| !needs_search && usual.contains(&it.step.to);
            actions.iter().filter(|it| is_usual(it) == is_next).map(offer).collect()
        };
        Ok(Self {
            submissions: submissions.collect(),
            count,
            rest: Some(skip + PAGE).filter(|rest| *rest < count),
            organizations,
            named: named.iter().map(|id| (*id, names.of(*id))).collect(),
            holds: holds.collect(),
            is_held: !held.is_empty(),
            hold_query: free.join("%0A"),
            needs_search,
            next: offers(true),
            others: offers(false),
        })
    }
}

/// Where a case goes next, unless information is missing or a party intervenes.
const fn usual(from: CaseState) -> &'static [CaseState] {
    use CaseState as To;
    match from {
        To::Received | To::NeedsInfo | To::Remediating | To::Closed => &[],
        To::Acknowledged | To::Triaged | To::Reopened => &[To::Quarantined],
        To::Quarantined => &[To::Reviewing, To::Upheld],
        To::Reviewing => &[To::Upheld, To::PartlyUpheld, To::Rejected],
        To::Upheld | To::PartlyUpheld => &[To::Remediating, To::Propagating],
        To::Countered => &[To::Restored, To::Quarantined, To::Propagating],
        To::Rejected | To::Restored | To::Propagating => &[To::Closed],
    }
}
