//! Which files of a submission changed, each leading to its text: since somebody reviewed it last, and from
//! what was asked for to what was handed in.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, routes::intake::submissions::submission_id};
use attestry_service::clearance::compare::{Change, ChangeKind, Difference, LinesChanged};
use axum::{
    extract::{Path, State},
    response::Response,
};
use uuid::Uuid;

use super::stated;
use crate::{frame::Frame, identity::session::to_sign_in};

#[derive(Template)]
#[template(path = "review-changes.html")]
struct ChangesPage<'a> {
    f: &'a Frame,
    id: Uuid,
    /// Whether others have theirs compared, so that nothing is known.
    is_busy: bool,
    /// Each side; `None` if nobody reviewed it.
    since_review: Option<Vec<(&'static str, List)>>,
    sides: Option<List>,
}

/// What changed from one list of files to another.
struct List {
    rows: Vec<Row>,
    more: usize,
    same: usize,
    has_history: bool,
    /// Whether the lists have nothing in common.
    is_apart: bool,
}

struct Row {
    /// The message that says what happened.
    what: &'static str,
    path: String,
    /// Its name before it was moved.
    was: Option<String>,
    /// Where its text is, or both texts.
    place: String,
    lines: Option<LinesChanged>,
}

impl List {
    fn new(id: Uuid, difference: Difference) -> Self {
        Self {
            is_apart: !difference.shares_files(),
            more: difference.more,
            same: difference.same,
            has_history: difference.has_history,
            rows: difference.changes.into_iter().map(|change| Row::new(id, change)).collect(),
        }
    }
}

impl Row {
    fn new(id: Uuid, Change { kind, file, before, lines }: Change) -> Self {
        let what = match kind {
            ChangeKind::Changed => "change-changed",
            ChangeKind::Moved => "change-moved",
            ChangeKind::Added => "change-added",
            ChangeKind::Removed => "change-removed",
        };
        let place = match &before {
            Some(before) if kind == ChangeKind::Changed => {
                format!("/review/{id}/both?first={}&second={}", before.sha256, file.sha256)
            }
            _ => format!("/review/{id}/files/{}", file.sha256),
        };
        let was = before.filter(|_| kind == ChangeKind::Moved).map(|before| before.path);
        Self { what, path: file.path, was, place, lines }
    }
}

/// `GET /review/{id}/changes`. Opening it is logged.
pub(crate) async fn show(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let caller = &member.caller;
    let compared = app.service.clearance.compare_files(&caller.key, id, &stated(caller)).await?;
    let is_busy = compared.is_none();
    let (since_review, sides) = compared.map_or((None, None), |it| (it.since_review, it.sides));
    let since_review = since_review.map(|sides| {
        let sides = sides.into_iter();
        sides.map(|(role, difference)| (role.as_str(), List::new(id, difference))).collect()
    });
    let sides = sides.map(|difference| List::new(id, difference));
    Ok(f.show(&ChangesPage { f: &f, id, is_busy, since_review, sides }))
}

#[cfg(test)]
mod tests {
    use attestry_proof::{
        hash::Hash,
        manifest::{FileRecord, SALT_BYTES},
    };

    use super::*;

    #[test]
    fn a_file_leads_to_what_there_is_to_see_of_it() {
        let file = |path: &str, text: &str| FileRecord {
            path: path.into(),
            size: 1,
            media_type: "text/plain".into(),
            sha256: Hash::of(text.as_bytes()),
            salt: [0; SALT_BYTES],
        };
        let row = |kind, before| {
            Row::new(Uuid::nil(), Change { kind, file: file("new", "b"), before, lines: None })
        };
        let (one, other) = (Hash::of(b"a").to_hex(), Hash::of(b"b").to_hex());
        let changed = row(ChangeKind::Changed, Some(file("old", "a")));
        let both = format!("/review/{}/both?first={one}&second={other}", Uuid::nil());
        assert_eq!((changed.place, changed.was), (both, None));
        let alone = format!("/review/{}/files/{other}", Uuid::nil());
        let moved = row(ChangeKind::Moved, Some(file("old", "b")));
        assert_eq!((moved.place.as_str(), moved.was.as_deref()), (alone.as_str(), Some("old")));
        for kind in [ChangeKind::Added, ChangeKind::Removed] {
            assert_eq!(row(kind, None).place, alone);
        }
    }
}
