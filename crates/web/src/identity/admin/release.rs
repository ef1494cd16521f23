//! Making a release of what is cleared, or of some of it.

use std::{cmp::Reverse, sync::Arc};

use askama::Template;
use attestry_api::problem::Problem;
use attestry_export::card::KINDS;
use attestry_http::{App, AppState};
use attestry_proof::{hash::Hash, payload::withdrawal::Purpose};
use attestry_service::{
    Service, ServiceError,
    kernel::authorize::{Action, Thing},
    releases::{
        NewRelease, ReleaseTold, Selection,
        contents::Occupation,
        preview::{Counts, Exclusion, OCCUPATIONS_READ_MAX, Preview},
    },
};
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::State,
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};

use super::{status_of, to_mend};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::{Typed, mend},
};

#[derive(Template)]
#[template(path = "program-release.html")]
struct ReleasePage<'a> {
    f: &'a Frame,
    purposes: &'a [Purpose],
    kinds: Vec<&'static str>,
    has_filters: bool,
    typed: &'a Typed,
    trouble: Option<Problem>,
}

impl ReleasePage<'_> {
    fn is_ticked(&self, kind: &str) -> bool {
        self.typed.all("file").chain(self.typed.all("has")).any(|word| word == kind)
    }
}

/// `GET /program/release`.
pub(super) async fn blank(State(app): App, f: Frame) -> Result<Response, Problem> {
    ask(&app, &f, (&Typed::default(), None))
}

#[derive(Template)]
#[template(path = "program-release-preview.html")]
struct PreviewPage<'a> {
    f: &'a Frame,
    typed: &'a Typed,
    preview: Preview,
    /// Whether it replaces a preview that was outdated when the release was to be created.
    has_changed: bool,
}

impl PreviewPage<'_> {
    /// The answers, to be sent again.
    fn answers(&self) -> Vec<(&'static str, &str)> {
        let fields = "version purpose name occupation file has hours-from hours-until attested-from attested-until";
        fields
            .split(' ')
            .flat_map(|name| self.typed.all(name).map(move |value| (name, value)))
            .collect()
    }

    /// The label, explanation and count of each reason.
    fn reasons(&self, counts: &Counts) -> Vec<(String, String, u64)> {
        let row = |(reason, count): (&Exclusion, &u64)| {
            let (label, hint) = match reason {
                Exclusion::Filtered => ("excluded-filtered", "excluded-filtered-hint"),
                Exclusion::Incomplete => ("excluded-incomplete", "excluded-incomplete-hint"),
                Exclusion::Pending => ("excluded-pending", "excluded-pending-hint"),
                Exclusion::SentBack => ("excluded-sent-back", "excluded-sent-back-hint"),
                Exclusion::NotCleared => ("excluded-not-cleared", "excluded-not-cleared-hint"),
                Exclusion::OtherPurpose => ("excluded-purpose", "excluded-purpose-hint"),
                Exclusion::Restricted => ("excluded-restricted", "excluded-restricted-hint"),
                Exclusion::Removed => ("excluded-removed", "excluded-removed-hint"),
            };
            (self.f.say(label), self.f.say(hint), *count)
        };
        counts.excluded.iter().map(row).collect()
    }

    /// Those with the most submissions in the release come first, and the unknown one last.
    fn occupations(&self) -> Vec<(Option<&Occupation>, &Counts)> {
        let mut rows = Vec::from_iter(
            self.preview.occupations.iter().map(|(it, counts)| (it.as_ref(), counts)),
        );
        rows.sort_by_key(|(occupation, counts)| (occupation.is_none(), Reverse(counts.included)));
        rows
    }
}

/// `POST /program/release`: goes back to the form, previews the release or creates it, as the field `step` says.
pub(super) async fn make(State(app): App, f: Frame, act: Act) -> Result<Response, Problem> {
    let Act { key, typed } = act;
    if typed.is("step", "edit") {
        return ask(&app, &f, (&typed, None));
    }
    match preview_or_create(&app, &f, key, &typed).await {
        Err(problem) => ask(&app, &f, (&typed, Some(to_mend(problem)?))),
        page => page,
    }
}

async fn preview_or_create(
    app: &AppState,
    f: &Frame,
    key: Arc<KeyRecord>,
    typed: &Typed,
) -> Result<Response, Problem> {
    let (answers, creates) = (Answers::read(typed)?, !typed.is("step", "preview"));
    if creates {
        let previewed = Hash::from_hex(typed.get("previewed"));
        // A task of its own, because a large release can take longer than a request may.
        let created = tokio::spawn(create(
            Arc::clone(&app.service),
            Arc::clone(&key),
            answers.clone(),
            previewed,
        ));
        let failed = |_| {
            Problem::new(
                StatusCode::INTERNAL_SERVER_ERROR,
                "internal",
                "Internal error",
                "the release could not be created",
            )
        };
        if let Some(release) = created.await.map_err(failed)?? {
            return Ok(Redirect::to(&format!("/releases/{}", release.said.version)).into_response());
        }
    }
    let preview =
        app.service.releases.preview_release(&key, &key.program, answers.release()).await?;
    let status = if creates { StatusCode::CONFLICT } else { StatusCode::OK };
    Ok(f.show_as(status, Kept::No, &PreviewPage { f, typed, preview, has_changed: creates }))
}

/// `None` if the members are not those of the preview.
async fn create(
    service: Arc<Service>,
    key: Arc<KeyRecord>,
    answers: Answers,
    previewed: Option<Hash>,
) -> Result<Option<ReleaseTold>, ServiceError> {
    let (program, new) = (&key.program, answers.release());
    match previewed {
        Some(members) => {
            service.releases.create_previewed_release(&key, program, new, members).await
        }
        None => Ok(Some(service.releases.create_release(&key, program, new).await?.0)),
    }
}

#[derive(Clone)]
struct Answers {
    version: String,
    purpose: Purpose,
    name: Option<String>,
    selection: Option<Selection>,
}

impl Answers {
    fn read(typed: &Typed) -> Result<Self, Problem> {
        let selection = conditions(typed)
            .parse::<Selection>()
            .map_err(|error| Problem::malformed(error.to_string()))?;
        Ok(Self {
            version: typed.filled("version").unwrap_or_default().to_owned(),
            purpose: Purpose::parse(typed.get("purpose"))
                .ok_or_else(|| mend("purpose", "preview-choose-purpose"))?,
            name: typed.filled("name").map(str::to_owned),
            selection: Some(selection).filter(|it| *it != Selection::default()),
        })
    }

    fn release(&self) -> NewRelease<'_> {
        NewRelease {
            version: &self.version,
            purpose: self.purpose,
            name: self.name.as_deref(),
            selection: self.selection.as_ref(),
        }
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
        &ReleasePage {
            f,
            purposes: Purpose::ALL,
            kinds,
            has_filters: !conditions(typed).is_empty(),
            typed,
            trouble,
        },
    ))
}

/// The answers about which submissions, as a selection is written (docs/command-line/creating-a-release.md).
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
        ("has", Vec::from_iter(typed.all("has")).join(",")),
    ];
    let given = all.iter().filter(|(_, value)| !value.is_empty());
    given.map(|(name, value)| format!("{name}:{value}")).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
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
