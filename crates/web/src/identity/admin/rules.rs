//! The rules and texts in force, what they were before, and what changed.

use std::collections::BTreeMap;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, open::ReadsLog};
use attestry_policy::clauses::ClauseText;
use attestry_proof::hash::Hash;
use attestry_service::kernel::{
    archive::LoggedPolicies,
    authorize::{Action, Thing},
};
use axum::{
    extract::{Path, Query, State},
    response::Response,
};
use serde::Deserialize;

use crate::{
    difference::{Changes, changes as changes_between},
    frame::Frame,
    registration::{clause::ClauseView, sign::LOCALE},
    words::Time,
};

/// Versions on one page.
const VERSIONS: usize = 25;
/// Lines of changes in one file that are shown; the file itself has them all.
const LINES_MAX: usize = 400;

#[derive(Template)]
#[template(path = "rules.html")]
struct RulesPage<'a> {
    f: &'a Frame,
    may_explain: bool,
    texts: Vec<Text>,
    /// Files in force, with their digests.
    files: Vec<(String, String)>,
    versions: Vec<Version>,
    older: Option<u64>,
}

/// A text that people sign now.
struct Text {
    set: String,
    version: String,
    effective: String,
}

struct Version {
    number: u64,
    since: Time,
    index: u64,
    /// Files that differ from the version before; `None` for the first one.
    changed: Option<usize>,
}

#[derive(Deserialize)]
pub(super) struct Before {
    before: Option<u64>,
}

/// `GET /rules`.
pub(super) async fn list(
    State(app): App,
    _: ReadsLog,
    f: Frame,
    Query(page): Query<Before>,
) -> Result<Response, Problem> {
    let before = page.before.unwrap_or(u64::MAX);
    let logged = app.service.kernel.policy_versions(before, VERSIONS + 1).await?;
    let older = logged.get(VERSIONS).map(|_| logged[VERSIONS - 1].record.version);
    let versions = logged.iter().enumerate().take(VERSIONS).map(|(at, it)| Version {
        number: it.record.version,
        since: f.time(it.stated.effective_at.unix_seconds()),
        index: it.record.index.0,
        changed: logged.get(at + 1).map(|earlier| changed_files(earlier, it).len()),
    });
    let policies = app.service.policies();
    let catalogue = policies.clauses();
    let is_current = |text: &&ClauseText| {
        text.locale() == LOCALE && catalogue.current(text.set(), LOCALE) == Some(*text)
    };
    let texts = catalogue.texts().iter().filter(is_current).map(|text| Text {
        set: text.set().to_owned(),
        version: text.version().to_owned(),
        effective: text.effective().to_owned(),
    });
    let files = policies.files().iter();
    Ok(f.show(&RulesPage {
        f: &f,
        may_explain: may_explain(&app, &f),
        texts: texts.collect(),
        files: files.map(|(path, bytes)| (path.clone(), Hash::of(bytes).to_hex())).collect(),
        versions: versions.collect(),
        older,
    }))
}

fn may_explain(app: &AppState, f: &Frame) -> bool {
    f.member().is_some_and(|member| {
        let key = &member.caller.key;
        let program = Thing::Program(&key.program);
        app.service.authorize(Some(key), Action::ExplainDecision, program).is_ok()
    })
}

/// A file that differs between two versions: its path, and its digests there.
type ChangedFile<'a> = (&'a str, Option<Hash>, Option<Hash>);

fn changed_files<'a>(old: &'a LoggedPolicies, new: &'a LoggedPolicies) -> Vec<ChangedFile<'a>> {
    let mut files: BTreeMap<&str, (Option<Hash>, Option<Hash>)> = BTreeMap::new();
    for file in &old.stated.files {
        files.entry(file.path.as_str()).or_default().0 = Some(file.sha256.0);
    }
    for file in &new.stated.files {
        files.entry(file.path.as_str()).or_default().1 = Some(file.sha256.0);
    }
    let changed = files.into_iter().filter(|(_, (before, after))| before != after);
    changed.map(|(path, (before, after))| (path, before, after)).collect()
}

#[derive(Template)]
#[template(path = "rules-changes.html")]
struct ChangesPage<'a> {
    f: &'a Frame,
    version: u64,
    since: Time,
    index: u64,
    files: Vec<Changed>,
}

/// What changed in a file.
struct Changed {
    path: String,
    /// Digest of the file as it is in this version; `None` if it went.
    sha256: Option<String>,
    groups: Changes,
    is_cut: bool,
}

/// `GET /rules/changes/{version}`: what differs from the version before.
pub(super) async fn changes(
    State(app): App,
    _: ReadsLog,
    f: Frame,
    Path(version): Path<String>,
) -> Result<Response, Problem> {
    let missing = || Problem::not_found("the log knows no such version with one before it");
    let version: u64 = version.parse().map_err(|_| missing())?;
    let logged = app.service.kernel.policy_versions(version.saturating_add(1), 2).await?;
    let [new, old] = &logged[..] else { return Err(missing()) };
    if new.record.version != version {
        return Err(missing());
    }
    let differing = changed_files(old, new);
    let mut texts = Vec::with_capacity(differing.len());
    for (_, before, after) in &differing {
        texts.push((content(&app, *before).await?, content(&app, *after).await?));
    }
    let files = differing.into_iter().zip(changes_between(texts).await?);
    let files = files.map(|((path, _, after), groups)| changed(path, after, groups)).collect();
    let since = f.time(new.stated.effective_at.unix_seconds());
    Ok(f.show(&ChangesPage { f: &f, version, since, index: new.record.index.0, files }))
}

async fn content(app: &AppState, sha256: Option<Hash>) -> Result<String, Problem> {
    let Some(sha256) = sha256 else { return Ok(String::new()) };
    let bytes = app.service.kernel.policy_file(sha256).await?;
    Ok(match ClauseText::parse(&bytes) {
        Ok(text) => text.plain_text(),
        Err(_) => String::from_utf8_lossy(&bytes).into_owned(),
    })
}

fn changed(path: &str, sha256: Option<Hash>, mut groups: Changes) -> Changed {
    let mut left = LINES_MAX;
    let mut is_cut = false;
    for group in &mut groups {
        is_cut |= group.len() > left;
        group.truncate(left);
        left -= group.len();
    }
    groups.retain(|group| !group.is_empty());
    Changed { path: path.to_owned(), sha256: sha256.map(|it| it.to_hex()), groups, is_cut }
}

#[derive(Template)]
#[template(path = "rules-text.html")]
struct TextPage<'a> {
    f: &'a Frame,
    set: &'a str,
    version: &'a str,
    effective: &'a str,
    sha256: String,
    content: ClauseView,
    /// Earlier versions, the newest first, each with what came after it.
    earlier: Vec<Earlier>,
}

struct Earlier {
    version: String,
    effective: String,
    sha256: String,
    groups: Changes,
}

/// `GET /rules/texts/{set}`: a text that people sign, and its history.
pub(super) async fn text(
    State(app): App,
    _: ReadsLog,
    f: Frame,
    Path(set): Path<String>,
) -> Result<Response, Problem> {
    let policies = app.service.policies();
    let texts = policies.clauses().texts().iter();
    let texts: Vec<&ClauseText> =
        texts.filter(|text| text.set() == set && text.locale() == LOCALE).collect();
    let newest = texts.last().ok_or_else(|| Problem::not_found("there is no such text"))?;
    let contents = texts.iter().map(|text| text.plain_text());
    let later = contents.clone().skip(1);
    let compared = changes_between(contents.zip(later).collect()).await?;
    let earlier = texts.iter().zip(compared).rev().map(|(old, groups)| Earlier {
        version: old.version().to_owned(),
        effective: old.effective().to_owned(),
        sha256: Hash(*old.sha256()).to_hex(),
        groups,
    });
    Ok(f.show(&TextPage {
        f: &f,
        set: &set,
        version: newest.version(),
        effective: newest.effective(),
        sha256: Hash(*newest.sha256()).to_hex(),
        content: ClauseView::of(newest),
        earlier: earlier.collect(),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::difference::Line;

    #[test]
    fn long_changes_are_cut_and_say_so() {
        let line = || Line { mark: "+", text: "new".into() };
        let group = |lines: usize| (0..lines).map(|_| line()).collect::<Vec<_>>();
        let whole = changed("a", None, vec![group(1), group(LINES_MAX - 1)]);
        assert!(!whole.is_cut && whole.groups.len() == 2);
        let cut = changed("a", None, vec![group(LINES_MAX), group(1)]);
        assert!(cut.is_cut && cut.groups.len() == 1);
    }
}
