//! Which runs used a release: a form that becomes a statement to sign, and what was stated so far.

use std::collections::BTreeMap;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::{
    key::Thumbprint,
    payload::{
        consumer::{RunKind, Use, UsedMembers},
        fields::{Date, Digest, SubmissionId, Timestamp},
        text::Line,
    },
};
use attestry_service::{
    ServiceError,
    kernel::authorize::{Action, Thing},
    releases::{
        ReleaseTold,
        uses::{PURPOSE_CLAUSE, UseTold, check_date, named_members},
    },
};
use attestry_store::{ledger::KeyRecord, releases::ReleaseRecord};
use axum::{
    Form,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use uuid::Uuid;

use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    legal::office::{self, drafted_under, official},
    registration::sign,
    titles::{SubmissionNames, short_id},
    typed::Typed,
    words::Time,
};

/// A run that used a release.
pub(super) struct Run {
    pub index: u64,
    pub name: String,
    pub kind: &'static str,
    pub model: String,
    pub at: Time,
    pub program: String,
    pub version: String,
    /// Submissions that it used; none where it used all.
    pub only: Vec<(Uuid, String)>,
    /// Key of whoever stated it, if that is somebody else.
    pub by: Option<Thumbprint>,
    /// Their name, if the reader may see it.
    pub by_name: Option<String>,
    /// Whether its record says that it included recalled work.
    pub included_recalled: bool,
    /// Whether it included the submission in question, and its record's exceptions.
    pub notes: Vec<String>,
}

/// The word for a use in the `run-` messages.
pub(super) fn kind_of(said: &attestry_proof::payload::consumer::Use) -> &'static str {
    let kind = said.kind.as_str();
    if attestry_api::releases::uses::names_grader(kind, said.run.as_str(), said.model.as_str()) {
        "recipient"
    } else {
        kind
    }
}

impl Run {
    fn of(f: &Frame, reader: &KeyRecord, told: &UseTold) -> Self {
        let UseTold { index, by, release, said } = told;
        let only = said.members.named().iter().map(|id| (id.0, short_id(id.0))).collect();
        Self {
            index: index.0,
            name: said.run.to_string(),
            kind: kind_of(said),
            model: said.model.to_string(),
            at: f.time(said.used_at.unix_seconds()),
            program: release.program.clone(),
            version: release.version.clone(),
            only,
            by: (*by != reader.key.thumbprint()).then_some(*by),
            by_name: None,
            included_recalled: false,
            notes: Vec::new(),
        }
    }

    /// One for each of `uses`, in their order. With a `submission`, the notes say whether each run included it.
    pub(super) async fn load(
        app: &AppState,
        f: &Frame,
        reader: &KeyRecord,
        uses: &[UseTold],
        submission: Option<Uuid>,
    ) -> Result<Vec<Self>, Problem> {
        use attestry_api::releases::uses::Inclusion;

        let mut runs = Vec::from_iter(uses.iter().map(|told| Self::of(f, reader, told)));
        for details in app.service.releases.use_details(uses, submission).await? {
            let Some(run) = runs.iter_mut().find(|it| it.index == details.info.index) else {
                continue;
            };
            run.included_recalled = details.included_recalled;
            run.notes.extend(match details.inclusion {
                None | Some(Inclusion::Reported) => None,
                Some(Inclusion::Possible) => Some(f.say("run-possible")),
                Some(Inclusion::LeftOut) => Some(f.say("run-left-out")),
                Some(Inclusion::RuledOut) => Some(f.say("run-ruled-out")),
            });
            let exceptions = details.exceptions.into_iter();
            run.notes.extend(exceptions.map(|it| f.with("run-exception", "text", it.text)));
        }
        Ok(runs)
    }
}

/// The newest runs of a release that the reader may see.
pub(super) async fn runs_of(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    release: &ReleaseRecord,
) -> Result<Vec<Run>, Problem> {
    let uses = app.service.releases.uses_of_release(key, release).await?;
    named_runs(app, f, key, &uses).await
}

/// Runs with the names of their submissions and consumers.
pub(super) async fn named_runs(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    uses: &[UseTold],
) -> Result<Vec<Run>, Problem> {
    let mut runs = Run::load(app, f, key, uses, None).await?;
    let people = match app
        .service
        .identity
        .names_of(key, runs.iter().filter_map(|run| run.by).collect())
        .await
    {
        Err(ServiceError::Forbidden { .. }) => BTreeMap::new(),
        names => names?,
    };
    let ids = Vec::from_iter(runs.iter().flat_map(|run| &run.only).map(|(id, _)| *id));
    let names = SubmissionNames::load(app, f, &ids).await?;
    for run in &mut runs {
        run.by_name = run.by.and_then(|key| people.get(&key).cloned());
        run.only.iter_mut().for_each(|(id, name)| *name = names.of(*id));
    }
    Ok(runs)
}

#[derive(Template)]
#[template(path = "use.html")]
struct UsePage<'a> {
    f: &'a Frame,
    version: &'a str,
    today: String,
    kinds: &'a [RunKind],
    typed: &'a Typed,
    /// The field that cannot be used as it is, and the message that says what to do.
    fault: Option<Fault>,
}

type Fault = (&'static str, &'static str);

impl UsePage<'_> {
    /// What is to be said at a field; empty if nothing is.
    fn fault_at(&self, field: &str) -> String {
        let fault = self.fault.filter(|(name, _)| *name == field);
        fault.map(|(_, message)| self.f.say(message)).unwrap_or_default()
    }
}

/// `GET /releases/{version}/use`.
pub(super) async fn form(
    State(app): App,
    f: Frame,
    Path(version): Path<String>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    to_be_used(&app, &member.caller.key, &version).await?;
    ask(&app, &f, &version, (&Typed::default(), None))
}

/// `POST /releases/{version}/use`: the statement that comes of the answers, to be signed.
pub(super) async fn draft(
    State(app): App,
    f: Frame,
    Path(version): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let release = to_be_used(&app, key, &version).await?;
    let typed = Typed::new(pairs);
    let body = match read(&typed, &release, sign::now(&app)?) {
        Ok(body) => body,
        Err(fault) => return ask(&app, &f, &version, (&typed, Some(fault))),
    };
    match official(&app, key, body.clone()).await {
        Ok(_) => ask_to_sign(&app, &f, key, &release, body, typed.is("recalled", "yes")).await,
        Err(problem) => match refused(problem.status(), &typed) {
            Some(fault) => ask(&app, &f, &version, (&typed, Some(fault))),
            None => Err(problem),
        },
    }
}

/// The signing page, with an exception and a warning for each clause that the report contradicts.
async fn ask_to_sign(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    release: &ReleaseTold,
    report: Use,
    included_recalled: bool,
) -> Result<Response, Problem> {
    let (mut exceptions, mut warnings) = (Vec::new(), Vec::new());
    for (clause, text) in
        app.service.releases.use_exceptions(&release.record, &report, included_recalled).await?
    {
        exceptions.push((clause.to_owned(), office::read(clause, &text)?));
        warnings.push(f.say(if clause == PURPOSE_CLAUSE {
            "use-other-purpose"
        } else {
            "use-restricted"
        }));
    }
    if !exceptions.is_empty() {
        warnings.push(f.say("use-exception"));
    }
    if report.members == UsedMembers::All
        && !included_recalled
        && app.service.releases.release_availability(release).await?.usable < release.said.count
    {
        warnings.push(f.say("use-partly-restricted"));
    }
    let payload = drafted_under(app, key, report, "use", &exceptions)?;
    let next = format!("/releases/{}", release.record.version);
    let warning = (!warnings.is_empty()).then(|| warnings.join(" "));
    sign::ask_with_warning(app, f, &[payload], (&next, f.path()), warning).await
}

/// The answer for which the service would refuse the statement; `None` if it is for none of them.
fn refused(status: StatusCode, typed: &Typed) -> Option<Fault> {
    match status {
        StatusCode::CONFLICT => Some(("run", "use-stated-before")),
        StatusCode::BAD_REQUEST if typed.filled("only").is_some() => {
            Some(("only", "use-only-not-in"))
        }
        _ => None,
    }
}

/// The release, for somebody who may state what became of it.
pub(super) async fn to_be_used(
    app: &AppState,
    key: &KeyRecord,
    version: &str,
) -> Result<ReleaseTold, Problem> {
    let release = app.service.releases.release(key, &key.program, version).await?;
    app.service.authorize(Some(key), Action::StateUse, Thing::Program(&key.program))?;
    Ok(release)
}

fn ask(
    app: &AppState,
    f: &Frame,
    version: &str,
    (typed, fault): (&Typed, Option<Fault>),
) -> Result<Response, Problem> {
    let today = day_of(sign::now(app)?);
    let status = if fault.is_some() { StatusCode::UNPROCESSABLE_ENTITY } else { StatusCode::OK };
    let page = UsePage { f, version, today, kinds: RunKind::ALL, typed, fault };
    Ok(f.show_as(status, Kept::No, &page))
}

pub(super) fn day_of(time: Timestamp) -> String {
    time.to_string().chars().take("YYYY-MM-DD".len()).collect()
}

/// What the answers say, or the first field that cannot be used.
fn read(typed: &Typed, release: &ReleaseTold, now: Timestamp) -> Result<Use, Fault> {
    let line = |name: &str| typed.filled(name).and_then(|text| Line::new(text).ok());
    let results: Vec<String> = typed.digests("results");
    Ok(Use {
        release: SubmissionId(release.record.id),
        stated: Digest(release.record.leaf),
        run: line("run").ok_or(("run", "use-line"))?,
        kind: RunKind::parse(typed.get("kind")).ok_or(("kind", "use-choose"))?,
        model: line("model").ok_or(("model", "use-line"))?,
        used_at: time_of_use(typed.get("day"), release.said.created_at, now)?,
        results: match &results[..] {
            [] => None,
            [one] => Some(one.parse().map_err(|_| ("results", "use-results-unclear"))?),
            _ => return Err(("results", "use-results-unclear")),
        },
        members: match typed.filled("only") {
            None => UsedMembers::All,
            Some(only) => named_members(only).map_err(|_| ("only", "use-only-unclear"))?,
        },
    })
}

/// The first moment of a day at which the release existed, or now for today.
fn time_of_use(day: &str, created_at: Timestamp, now: Timestamp) -> Result<Timestamp, Fault> {
    let at = used_at(day, now).ok_or(("day", "use-day-unclear"))?;
    let at = if day_of(at) == day_of(created_at) { at.max(created_at) } else { at };
    check_date(at, created_at, now).map(|()| at).or(Err(("day", "use-day-early")))
}

/// The beginning of a day in the past, or now for today; `None` for a day to come.
pub(super) fn used_at(day: &str, now: Timestamp) -> Option<Timestamp> {
    let day = day.trim().parse::<Date>().ok()?.to_string();
    if day == day_of(now) {
        return Some(now);
    }
    format!("{day}T00:00:00Z").parse().ok().filter(|time| *time < now)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_was_on_a_day_that_has_begun() {
        let now: Timestamp = "2026-03-01T10:00:00Z".parse().unwrap();
        let at = |day: &str| used_at(day, now).map(|time| time.to_string());
        assert_eq!(at("2026-03-01").as_deref(), Some("2026-03-01T10:00:00Z"));
        assert_eq!(at(" 2026-02-28 ").as_deref(), Some("2026-02-28T00:00:00Z"));
        for unusable in ["2026-03-02", "", "yesterday", "2026-02-30"] {
            assert_eq!(at(unusable), None, "{unusable}");
        }
    }
}
