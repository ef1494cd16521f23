//! Making a release of what is cleared, or of some of it.

use askama::Template;
use attestry_api::{problem::Problem, releases::ReleaseRequest};
use attestry_export::card::KINDS;
use attestry_http::{App, AppState, routes::releases};
use attestry_proof::payload::withdrawal::Purpose;
use attestry_service::kernel::authorize::{Action, Thing};
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};

use super::{status_of, to_mend};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::Typed,
};

#[derive(Template)]
#[template(path = "program-release.html")]
struct ReleasePage<'a> {
    f: &'a Frame,
    purposes: &'a [Purpose],
    kinds: Vec<&'static str>,
    typed: &'a Typed,
    trouble: Option<Problem>,
}

impl ReleasePage<'_> {
    fn is_ticked(&self, kind: &str) -> bool {
        self.typed.all("file").any(|word| word == kind)
    }
}

/// `GET /program/release`.
pub(super) async fn blank(State(app): App, f: Frame) -> Result<Response, Problem> {
    ask(&app, &f, (&Typed::default(), None))
}

/// `POST /program/release`: leads to the release that was made.
pub(super) async fn make(State(app): App, f: Frame, act: Act) -> Result<Response, Problem> {
    let Act { key, typed } = act;
    let request = ReleaseRequest {
        version: typed.filled("version").unwrap_or_default().to_owned(),
        purpose: typed.get("purpose").to_owned(),
        name: typed.filled("name").map(str::to_owned),
        select: Some(conditions(&typed)).filter(|conditions| !conditions.is_empty()),
        submissions: None,
    };
    let program = key.program.clone();
    match releases::make(&app, key, program, request).await {
        Ok((made, _)) => {
            Ok(Redirect::to(&format!("/releases/{}", made.said.version)).into_response())
        }
        Err(problem) => ask(&app, &f, (&typed, Some(to_mend(problem)?))),
    }
}

fn ask(
    app: &AppState,
    f: &Frame,
    (typed, trouble): (&Typed, Option<Problem>),
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::CreateRelease, Thing::Program(&key.program))?;
    let kinds = KINDS.iter().map(|(word, _)| *word).collect();
    let status = status_of(trouble.as_ref());
    Ok(f.show_as(
        status,
        Kept::No,
        &ReleasePage { f, purposes: Purpose::ALL, kinds, typed, trouble },
    ))
}

/// The answers about which submissions, as a selection is written (docs/concepts/RELEASES.md).
fn conditions(typed: &Typed) -> String {
    // A space would begin another condition.
    let plain = |name: &str| typed.get(name).split_whitespace().collect::<String>();
    let kinds: Vec<&str> = typed.all("file").collect();
    let between = |from: &str, until: &str| match (plain(from), plain(until)) {
        (from, until) if from.is_empty() && until.is_empty() => String::new(),
        (from, until) => format!("{from}..{until}"),
    };
    let all = [
        ("occupation", plain("occupation")),
        ("file", kinds.join(",")),
        ("hours", between("hours-from", "hours-until")),
        ("attested", between("attested-from", "attested-until")),
    ];
    let given = all.iter().filter(|(_, value)| !value.is_empty());
    given.map(|(name, value)| format!("{name}:{value}")).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use attestry_service::releases::Selection;

    use super::*;

    #[test]
    fn answers_become_conditions() {
        let written = |pairs: &[(&str, &str)]| {
            let pairs = pairs.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
            conditions(&Typed::new(pairs.collect()))
        };
        assert_eq!(written(&[("hours-from", " "), ("version", "1.0")]), "");
        let some = written(&[
            ("occupation", "13-20, 2411"),
            ("file", "pdf"),
            ("file", "text"),
            ("hours-from", "8"),
            ("attested-until", "2026-01-31"),
        ]);
        assert_eq!(some, "occupation:13-20,2411 file:pdf,text hours:8.. attested:..2026-01-31");
        assert!(some.parse::<Selection>().is_ok());
    }
}
