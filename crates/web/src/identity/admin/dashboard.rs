//! The administrator's dashboard: what a new program still needs, how far its contractors are, and what is stuck.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_service::{
    identity::{
        enroll::OPERATIONS,
        progress::{Progress, STUCK_AFTER_DAYS},
    },
    installation,
    kernel::authorize::{Action, Thing},
    setup::FIRST_PROGRAM,
};
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{Query, State},
    response::Response,
};
use serde::Deserialize;

use super::{
    chart::IntakeChart,
    invite::{ProgramChoice, program_choices},
};
use crate::{frame::Frame, identity::session::to_sign_in, words::Time};

#[derive(Template)]
#[template(path = "dashboard.html")]
struct DashboardPage<'a> {
    f: &'a Frame,
    program: &'a str,
    /// The programs whose dashboards the reader can see, if there are several.
    programs: Vec<ProgramChoice>,
    counts: [(&'static str, u32); 4],
    intake: IntakeChart,
    checklist: Vec<Check>,
    is_set_up: bool,
    last_backup: Option<Time>,
    funnel: Vec<Stage>,
    stuck: Vec<Stuck>,
    stuck_after_days: i64,
    expired: u32,
    /// Whether the reader can list this program's people.
    is_own: bool,
}

/// An item of the first-run checklist. Texts are message IDs.
struct Check {
    what: &'static str,
    how: &'static str,
    is_done: bool,
    /// The role to invite, if that completes it.
    role: Option<&'static str>,
}

/// A stage of the funnel.
struct Stage {
    name: &'static str,
    contractors: u32,
    /// Of the invited contractors.
    percent: u64,
    submissions: Option<u32>,
}

/// Something that waits for someone.
struct Stuck {
    what: &'static str,
    next: &'static str,
    count: u32,
    /// How many have waited long, where that is known.
    idle: Option<u32>,
    link: Option<String>,
}

#[derive(Deserialize)]
pub(super) struct Which {
    program: Option<String>,
}

/// `GET /dashboard`.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Query(which): Query<Which>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let program = which.program.as_deref().unwrap_or_else(|| default_program(&app, key));
    let progress = app.service.identity.progress(key, program).await?;
    let last_backup = app.service.audit.last_backup(key).await?;
    let is_backed_up = installation::backups(last_backup, app.service.now()).is_ok();
    let is_own = program == key.program;
    let lost_keys = if is_own { app.service.identity.recoveries(key).await?.len() } else { 0 };
    let mut checklist = checklist(&app, &progress, is_backed_up).await;
    let is_done = app.service.dual_control_since(program).await?.is_some();
    if is_done || app.service.awaits_dual_control(program).await? {
        checklist.insert(
            4,
            Check {
                what: "setup-dual-control",
                how: "setup-dual-control-how",
                is_done,
                role: None,
            },
        );
    }
    Ok(f.show(&DashboardPage {
        f: &f,
        program,
        programs: program_choices(&app, &f, key).await?,
        counts: [
            ("funnel-contractors", progress.enrolled),
            ("funnel-submissions", progress.submissions.submitted),
            (
                "stuck-unreviewed",
                progress.backlog.iter().find(|it| it.state == "attested").map_or(0, |it| it.count),
            ),
            ("funnel-released", progress.submissions.released),
        ],
        intake: IntakeChart::new(
            &f,
            &app.service.identity.daily_intake(key, program, IntakeChart::DAYS).await?,
        ),
        is_set_up: checklist.iter().all(|check| check.is_done),
        checklist,
        last_backup: last_backup.map(|at| f.time(at)),
        funnel: funnel(&progress),
        stuck: stuck(&progress, program, is_own, lost_keys),
        stuck_after_days: STUCK_AFTER_DAYS,
        expired: progress.expired,
        is_own,
    }))
}

/// The reader's program; for an administrator of the whole service, the one that work goes to.
pub(super) fn default_program<'a>(app: &AppState, key: &'a KeyRecord) -> &'a str {
    let first = Thing::Program(FIRST_PROGRAM);
    let may_invite = app.service.authorize(Some(key), Action::Invite, first).is_ok();
    if key.program == OPERATIONS && may_invite { FIRST_PROGRAM } else { &key.program }
}

async fn checklist(app: &AppState, progress: &Progress, is_backed_up: bool) -> Vec<Check> {
    let is_confined = app.service.worker_confinement().await.is_ok();
    let gaps = app.service.installation_gaps();
    let passes = |name: &str| !gaps.contains(&name);
    let mail =
        if app.service.notifications.can_send() { "setup-mail-broken" } else { "setup-mail-how" };
    let check = |what, how, is_done, role| Check { what, how, is_done, role };
    vec![
        check("setup-mail", mail, passes(installation::MAIL), None),
        check("setup-admin", "setup-admin-how", progress.administrators >= 1, Some("admin")),
        check("setup-officers", "setup-officers-how", progress.officers >= 2, Some("legal")),
        check("setup-reviewer", "setup-reviewer-how", progress.reviewers >= 1, Some("reviewer")),
        check("setup-backup", "setup-backup-how", is_backed_up, None),
        check("setup-module", "setup-module-how", passes(installation::BROWSER_MODULE), None),
        check("setup-model", "setup-model-how", passes(installation::NAME_MODEL), None),
        check("setup-tesseract", "setup-tesseract-how", passes(installation::TESSERACT), None),
        check("setup-workers", "setup-workers-how", is_confined, None),
    ]
}

fn funnel(progress: &Progress) -> Vec<Stage> {
    let stage = |name, contractors: u32, submissions| Stage {
        name,
        contractors,
        percent: (u64::from(contractors) * 100).div_ceil(progress.invited.max(1).into()),
        submissions,
    };
    let (people, work) = (progress.contractors, progress.submissions);
    vec![
        stage("funnel-invited", progress.invited, None),
        stage("funnel-enrolled", progress.enrolled, None),
        stage("funnel-submitted", people.submitted, Some(work.submitted)),
        stage("funnel-reviewed", people.reviewed, Some(work.reviewed)),
        stage("funnel-cleared", people.cleared, Some(work.cleared)),
        stage("funnel-released", people.released, Some(work.released)),
    ]
}

fn stuck(progress: &Progress, program: &str, is_own: bool, lost_keys: usize) -> Vec<Stuck> {
    let own = |path: &str| is_own.then(|| path.to_owned());
    let people = |what, next, count, link| Stuck { what, next, count, idle: None, link };
    let work = |state: &str, what, next, link| {
        let backlog = progress.backlog.iter().find(|it| it.state == state);
        let (count, idle) = backlog.map_or((0, 0), |it| (it.count, it.idle));
        Stuck { what, next, count, idle: Some(idle), link }
    };
    let reviewers = Some(format!("/program/invite?program={program}&role=reviewer"));
    let lost_keys = u32::try_from(lost_keys).unwrap_or(u32::MAX);
    let mut stuck = vec![
        people("stuck-lost-key", "stuck-lost-key-next", lost_keys, own("/program#lost-keys")),
        people(
            "stuck-undelivered",
            "stuck-undelivered-next",
            progress.undelivered,
            own("/program/people?show=undelivered"),
        ),
        people(
            "stuck-expired",
            "stuck-expired-next",
            progress.expired,
            own("/program/people?show=expired"),
        ),
        Stuck {
            what: "stuck-no-submission",
            next: "stuck-no-submission-next",
            count: progress.without_submission,
            idle: Some(progress.long_without_submission),
            link: own("/program/people?show=no-submission"),
        },
        work("received", "stuck-incomplete", "stuck-incomplete-next", None),
        work("attested", "stuck-unreviewed", "stuck-unreviewed-next", reviewers),
        work("sent-back", "stuck-sent-back", "stuck-sent-back-next", None),
        work("reviewed", "stuck-uncleared", "stuck-uncleared-next", None),
        work("quarantined", "stuck-quarantined", "stuck-quarantined-next", None),
        work("cleared", "stuck-unreleased", "stuck-unreleased-next", own("/program/release")),
    ];
    stuck.retain(|it| it.count > 0);
    stuck
}
