//! Where work went: from a submission to releases to runs, and from a run back to what it used.

use std::collections::{BTreeSet, HashMap};

use askama::Template;
use attestry_api::problem::Problem;
use attestry_export::lineage::{Lineage as Drawn, Place, lineage_file};
use attestry_http::{App, AppState};
use attestry_platform::limits::USES_MAX;
use attestry_proof::{key::Thumbprint, size::LeafIndex};
use attestry_service::{
    ServiceError,
    releases::uses::{Lineage, ReleaseOf, UseTold},
};
use attestry_store::{ledger::KeyRecord, releases::ReleaseRecord};
use axum::{
    Form,
    extract::{Query, State},
    http::{HeaderValue, header},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;
use uuid::Uuid;

use super::used::{Run, named_runs};
use crate::{frame::Frame, identity::session::to_sign_in, titles::SubmissionNames};

/// Lets a drawing have its own style and nothing else, also where somebody opens it alone.
const DRAWING_POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; sandbox";

#[derive(Template)]
#[template(path = "lineage.html")]
struct LineagePage<'a> {
    f: &'a Frame,
    /// What was asked for; empty for the newest runs.
    of: &'a str,
    is_submission: bool,
    /// What the submission is called.
    name: String,
    /// Releases that have the submission.
    branches: Vec<Branch>,
    /// Runs, where the question was not about a submission.
    runs: Vec<Run>,
    /// Where older runs go on.
    older: Option<u64>,
}

/// A release that has a submission, and what became of it there.
struct Branch {
    program: String,
    version: String,
    purpose: &'static str,
    /// Positions of statements that it arrived whole.
    arrivals: Vec<u64>,
    runs: Vec<Run>,
}

#[derive(Deserialize)]
pub(super) struct Asked {
    /// Number of a submission, or what a run is called.
    #[serde(default)]
    of: String,
    /// Shows runs stated before this position.
    before: Option<u64>,
}

/// `GET /lineage`: where a submission went, or the newest runs.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Query(Asked { of, before }): Query<Asked>,
) -> Result<Response, Problem> {
    let submission = Some(of.trim()).filter(|of| of.parse::<Uuid>().is_ok());
    page(&app, &f, submission.unwrap_or_default(), before).await
}

/// `POST /lineage`: what a run used. Its name may be confidential, and addresses are kept by browsers and on the way.
pub(super) async fn find(
    State(app): App,
    f: Frame,
    Form(Asked { of, before }): Form<Asked>,
) -> Result<Response, Problem> {
    match of.trim() {
        "" => Ok(Redirect::to("/lineage").into_response()),
        of => match of.parse::<Uuid>() {
            Ok(submission) => {
                Ok(Redirect::to(&format!("/lineage?of={submission}")).into_response())
            }
            Err(_) => page(&app, &f, of, before).await,
        },
    }
}

async fn page(
    app: &AppState,
    f: &Frame,
    of: &str,
    before: Option<u64>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    let key = &member.caller.key;
    let before = LeafIndex(before.unwrap_or(u64::MAX));
    let submission: Option<Uuid> = of.parse().ok();
    let is_submission = submission.is_some();
    let (uses, branches) = match submission {
        Some(submission) => {
            let found = lineage(app, key, submission, before).await?;
            let runs = Run::load(app, f, key, &found.uses, Some(submission)).await?;
            let branches = branches(&found, runs);
            (found.uses, branches)
        }
        None => {
            let run = Some(of).filter(|run| !run.is_empty());
            (
                match run {
                    Some(name) => uses_named(app, key, name, before).await?,
                    None => app.service.releases.uses(key, None, before).await?,
                },
                Vec::new(),
            )
        }
    };
    let name = match submission.filter(|_| !branches.is_empty()) {
        Some(id) => SubmissionNames::load(app, f, &[id]).await?.of(id),
        None => String::new(),
    };
    let older = uses.last().filter(|_| uses.len() == USES_MAX as usize).map(|told| told.index.0);
    let runs = if is_submission { Vec::new() } else { named_runs(app, f, key, &uses).await? };
    Ok(f.show(&LineagePage { f, of, is_submission, name, branches, runs, older }))
}

/// A page of the uses whose run or model has this name. Models are not indexed, so the uses are read in order.
async fn uses_named(
    app: &AppState,
    key: &KeyRecord,
    name: &str,
    mut before: LeafIndex,
) -> Result<Vec<UseTold>, Problem> {
    let (model, mut found) = (name.to_lowercase(), Vec::new());
    while found.len() < USES_MAX as usize {
        let page = app.service.releases.uses(key, None, before).await?;
        let Some(last) = page.last() else { break };
        before = last.index;
        found.extend(page.into_iter().filter(|it| {
            it.said.run.as_str() == name
                || super::used::kind_of(&it.said) == "recipient"
                    && attestry_api::releases::uses::run_of(it.said.run.as_str()) == name
                || it.said.model.as_str().to_lowercase() == model
        }));
    }
    found.truncate(USES_MAX as usize);
    Ok(found)
}

/// Where a submission went; nowhere also where it is not for the reader, who is told the same.
async fn lineage(
    app: &AppState,
    key: &KeyRecord,
    submission: Uuid,
    before: LeafIndex,
) -> Result<Lineage, Problem> {
    match app.service.releases.lineage(key, submission, before).await {
        Err(ServiceError::NotFound { .. }) => {
            Ok(Lineage { releases: Vec::new(), uses: Vec::new() })
        }
        found => Ok(found?),
    }
}

fn branches(found: &Lineage, mut runs: Vec<Run>) -> Vec<Branch> {
    let branch = |ReleaseOf { release, arrivals }: &ReleaseOf| {
        let is_of_release =
            |it: &mut Run| (&it.program, &it.version) == (&release.program, &release.version);
        Branch {
            program: release.program.clone(),
            version: release.version.clone(),
            purpose: release.purpose.as_str(),
            arrivals: arrivals.iter().map(|it| it.index.0).collect(),
            runs: runs.extract_if(.., is_of_release).collect(),
        }
    };
    found.releases.iter().map(branch).collect()
}

/// What is drawn: where a submission went, or what a run used.
#[derive(Deserialize)]
pub(super) struct Pictured {
    /// Number of the submission.
    #[serde(default)]
    of: String,
    /// Position of a statement about the run, whose name stands in no address.
    stated: Option<u64>,
    /// Whether all runs of its model are meant.
    #[serde(default)]
    model: bool,
}

/// `GET /lineage/picture`.
pub(super) async fn picture(
    State(app): App,
    f: Frame,
    Query(Pictured { of, stated, model }): Query<Pictured>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let drawn = if let Some(stated) = stated {
        let uses = uses_of_run(&app, key, LeafIndex(stated), model).await?;
        let ids: BTreeSet<Uuid> =
            uses.iter().flat_map(|told| told.said.members.named()).map(|id| id.0).collect();
        let ids = Vec::from_iter(ids);
        of_run(&f, &uses, &SubmissionNames::load(&app, &f, &ids).await?)
    } else {
        let submission: Option<Uuid> = of.trim().parse().ok();
        let submission =
            submission.ok_or_else(|| Problem::not_found("there is no such submission"))?;
        let found = app.service.releases.lineage(key, submission, LeafIndex(u64::MAX)).await?;
        let name = SubmissionNames::load(&app, &f, &[submission]).await?.of(submission);
        of_submission(&f, name, &found)
    };
    let titles = ["lineage-submission", "nav-releases", "lineage-runs"].map(|id| f.say(id));
    let drawing = lineage_file(&drawn, titles.each_ref().map(String::as_str));
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("image/svg+xml")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(DRAWING_POLICY)),
    ];
    Ok((headers, drawing).into_response())
}

/// All that was stated about the run that the statement at this position is about.
async fn uses_of_run(
    app: &AppState,
    key: &KeyRecord,
    stated: LeafIndex,
    of_model: bool,
) -> Result<Vec<UseTold>, Problem> {
    let before = LeafIndex(stated.0.saturating_add(1));
    let newest = app.service.releases.uses(key, None, before).await?.into_iter().next();
    let told = newest.filter(|told| told.index == stated);
    let told = told.ok_or_else(|| Problem::not_found("there is no such statement about a run"))?;
    if of_model {
        return uses_named(app, key, told.said.model.as_str(), LeafIndex(u64::MAX)).await;
    }
    Ok(app.service.releases.uses(key, Some(told.said.run.as_str()), LeafIndex(u64::MAX)).await?)
}

fn of_submission(f: &Frame, name: String, found: &Lineage) -> Drawn {
    let mut drawing = Drawing::default();
    let work = Place { label: name, detail: String::new() };
    drawing.drawn.work.push(work);
    for ReleaseOf { release, .. } in &found.releases {
        let at = drawing.release(f, release);
        drawing.drawn.released.insert((0, at));
    }
    for told in &found.uses {
        if drawing.releases.contains(&told.release.id) {
            drawing.used(f, told);
        }
    }
    drawing.drawn
}

fn of_run(f: &Frame, uses: &[UseTold], names: &SubmissionNames) -> Drawn {
    let mut drawing = Drawing::default();
    let mut work: HashMap<(Option<usize>, String), usize> = HashMap::new();
    for told in uses {
        let release = drawing.used(f, told);
        let named = told.said.members.named();
        // A run that used a whole release names nothing of it.
        let all = named.is_empty().then(|| (Some(release), f.say("run-all")));
        for place in named.iter().map(|id| (None, id.to_string())).chain(all) {
            let label = place.1.parse().map_or_else(|_| place.1.clone(), |id| names.of(id));
            let places = &mut drawing.drawn.work;
            let at = *work.entry(place).or_insert_with(|| {
                places.push(Place { label, detail: String::new() });
                places.len() - 1
            });
            drawing.drawn.released.insert((at, release));
        }
    }
    drawing.drawn
}

/// A drawing, and which release and run its places stand for.
#[derive(Default)]
struct Drawing {
    drawn: Drawn,
    releases: Vec<Uuid>,
    runs: Vec<(Thumbprint, String)>,
}

impl Drawing {
    /// Place of a release.
    fn release(&mut self, f: &Frame, release: &ReleaseRecord) -> usize {
        let known = self.releases.iter().position(|id| *id == release.id);
        known.unwrap_or_else(|| {
            let label = format!("{} {}", release.program, release.version);
            let detail = f.word("purpose", release.purpose.as_str());
            self.drawn.releases.push(Place { label, detail });
            self.releases.push(release.id);
            self.releases.len() - 1
        })
    }

    /// Leads from a release to a run that used it; answers with the place of the release.
    fn used(&mut self, f: &Frame, told: &UseTold) -> usize {
        let UseTold { by, release, said, .. } = told;
        let from = self.release(f, release);
        // Two consumers may call their runs the same.
        let name = (*by, said.run.to_string());
        let known = self.runs.iter().position(|known| *known == name);
        let run = known.unwrap_or_else(|| {
            let detail = format!("{} {}", f.word("run", super::used::kind_of(said)), said.model);
            self.drawn.runs.push(Place { label: name.1.clone(), detail });
            self.runs.push(name);
            self.runs.len() - 1
        });
        self.drawn.used.insert((from, run));
        from
    }
}
