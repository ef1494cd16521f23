//! The contents and the dataset card on a release's page.

use std::collections::BTreeMap;

use attestry_api::problem::Problem;
use attestry_export::card::HOURS;
use attestry_http::AppState;
use attestry_proof::payload::withdrawal::Purpose;
use attestry_service::releases::{
    ReleaseTold,
    contents::{MemberSummary, Occupation},
};
use uuid::Uuid;

use crate::{
    frame::Frame,
    intake::submission::size,
    titles::{SubmissionNames, short_id},
};

const ROWS_PER_PAGE: u32 = 50;
/// The card takes several queries per member. Up to this size, it is shown without being asked for.
const CARD_UNASKED_MAX: u64 = 250;
/// Beyond this size, only the download has a card.
pub(super) const CARD_MAX: u32 = 10_000;

/// A page of members.
pub(super) struct Contents {
    pub rows: Vec<Row>,
    /// The member after which the next page begins.
    pub next: Option<Uuid>,
}

pub(super) struct Row {
    pub name: String,
    pub member: MemberSummary,
    pub files: u64,
    pub size: String,
}

impl Contents {
    pub(super) async fn load(
        app: &AppState,
        f: &Frame,
        release: &ReleaseTold,
        after: Option<Uuid>,
    ) -> Result<Self, Problem> {
        let mut members =
            app.service.releases.release_contents(release, after, ROWS_PER_PAGE + 1).await?;
        let has_more = members.len() > ROWS_PER_PAGE as usize;
        members.truncate(ROWS_PER_PAGE as usize);
        let ids = Vec::from_iter(members.iter().map(|it| it.submission));
        let names = SubmissionNames::load(app, f, &ids).await?;
        let mut lines = BTreeMap::new();
        if let Some(caller) =
            f.member().map(|it| &it.caller).filter(|_| ids.iter().any(|id| !names.has_title(*id)))
        {
            let session = attestry_http::purpose::session_method(caller.session.as_ref());
            lines = app
                .service
                .releases
                .prompt_lines(&caller.key, release, after, ROWS_PER_PAGE, session)
                .await?;
        }
        let row = |member: MemberSummary| Row {
            name: lines.get(&member.submission).map_or_else(
                || names.of(member.submission),
                |line| format!("{line} ({})", short_id(member.submission)),
            ),
            files: member.files.values().map(|(files, _)| files).sum(),
            size: size(member.files.values().map(|(_, bytes)| bytes).sum()),
            member,
        };
        Ok(Self {
            rows: members.into_iter().map(row).collect(),
            next: ids.last().copied().filter(|_| has_more),
        })
    }
}

/// The figures of the download's `README.md`, for the members that may be used now.
#[derive(Default)]
pub(super) struct Card {
    pub submissions: u64,
    /// Submissions and minutes.
    pub occupations: BTreeMap<Occupation, (u64, u64)>,
    /// Submissions, by the number of [`HOURS`] that their effort reaches.
    efforts: BTreeMap<usize, u64>,
    /// Files and bytes.
    files: BTreeMap<&'static str, (u64, u64)>,
    pub purposes: BTreeMap<Purpose, u64>,
}

impl Card {
    pub(super) async fn load(
        app: &AppState,
        release: &ReleaseTold,
        is_asked_for: bool,
    ) -> Result<Option<Self>, Problem> {
        let limit = if is_asked_for { CARD_MAX.into() } else { CARD_UNASKED_MAX };
        if release.said.count > limit {
            return Ok(None);
        }
        let purposes = Purpose::ALL.iter().map(|purpose| (*purpose, 0)).collect();
        let mut card = Self { purposes, ..Self::default() };
        let members = app.service.releases.release_contents(release, None, CARD_MAX).await?;
        members.into_iter().filter(|it| it.disposition.is_none()).for_each(|it| card.add(it));
        Ok(Some(card))
    }

    fn add(&mut self, member: MemberSummary) {
        self.submissions += 1;
        if let Some((occupation, minutes)) = member.effort {
            let (total, minutes) =
                (self.occupations.entry(occupation).or_default(), u64::from(minutes));
            *total = (total.0 + 1, total.1 + minutes);
            *self
                .efforts
                .entry(HOURS.partition_point(|hours| *hours <= minutes / 60))
                .or_default() += 1;
        }
        for (kind, (files, bytes)) in member.files {
            let total = self.files.entry(kind).or_default();
            *total = (total.0 + files, total.1 + bytes);
        }
        for purpose in member.purposes {
            *self.purposes.entry(purpose).or_default() += 1;
        }
    }

    /// Each range of hours, with its submissions.
    pub(super) fn efforts(&self) -> Vec<(String, u64)> {
        let range = |group: usize| {
            let from = HOURS[..group].last().unwrap_or(&0);
            HOURS.get(group).map_or_else(|| format!("{from}+"), |until| format!("{from}–{until}"))
        };
        self.efforts.iter().map(|(group, count)| (range(*group), *count)).collect()
    }

    /// Each type, with its files and their size.
    pub(super) fn files(&self) -> Vec<(&'static str, u64, String)> {
        self.files.iter().map(|(kind, (files, bytes))| (*kind, *files, size(*bytes))).collect()
    }
}
