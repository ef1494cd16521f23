//! What changed from one text to another, line by line.

use std::time::{Duration, Instant};

use attestry_api::problem::Problem;
use attestry_export::diff::{self, Change, ChangeTag};
use axum::http::StatusCode;

/// Lines shown around a change.
const AROUND: usize = 3;
/// Time after which shorter ways from old texts to new ones are not looked for any more, for all texts of
/// a page.
const LOOK_MAX: Duration = Duration::from_millis(100);

/// A line, and what became of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Line {
    /// `−` for one that went, `+` for one that came, a space for one that stayed.
    pub mark: &'static str,
    pub text: String,
}

/// Changes with the lines around them: a group for each place.
pub(super) type Changes = Vec<Vec<Line>>;

/// What changed in each of some texts, given as they were and as they are. A thread of its own looks for
/// it, so that nobody else waits.
pub(super) async fn changes(texts: Vec<(String, String)>) -> Result<Vec<Changes>, Problem> {
    let compared = tokio::task::spawn_blocking(move || {
        let end = Instant::now() + LOOK_MAX;
        texts.iter().map(|(old, new)| between(old, new, end)).collect()
    });
    compared.await.map_err(|error| {
        tracing::error!(%error, "texts cannot be compared");
        let detail =
            "an internal error occurred; the operator can find the cause in the service log";
        Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "internal", "Internal error", detail)
    })
}

/// Both texts the same give no changes.
fn between(old: &str, new: &str, end: Instant) -> Changes {
    let difference = diff::lines(old, new, end);
    let groups = difference.grouped_ops(AROUND);
    let lines = groups.iter().map(|group| {
        let changes = group.iter().flat_map(|part| difference.iter_changes(part));
        let line = |change: Change<&str>| Line {
            mark: match change.tag() {
                ChangeTag::Delete => "−",
                ChangeTag::Insert => "+",
                ChangeTag::Equal => " ",
            },
            text: change.value().trim_end_matches(['\n', '\r']).to_owned(),
        };
        changes.map(line).collect()
    });
    lines.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_place_is_shown_with_what_is_around_it() {
        let old: String = (1..=30).map(|line| format!("line {line}\n")).collect();
        let new = old.replace("line 10\n", "line ten\n").replace("line 30\n", "");
        let end = Instant::now() + Duration::from_secs(60);
        let found = between(&old, &new, end);
        let marks = |at: usize| found[at].iter().map(|line| line.mark).collect::<String>();
        assert_eq!((found.len(), marks(0).as_str(), marks(1).as_str()), (2, "   −+   ", "   −"));
        assert_eq!(found[0][4], Line { mark: "+", text: "line ten".into() });
        assert!(between(&old, &old, end).is_empty());
        assert_eq!(between("", "<b>", end).concat(), [Line { mark: "+", text: "<b>".into() }]);
    }

    #[tokio::test]
    async fn where_time_is_up_every_change_is_there_all_the_same() {
        let texts = vec![("a\n".to_owned(), "b\n".to_owned()), (String::new(), "c\n".to_owned())];
        let marks =
            |changes: &Changes| changes.concat().iter().map(|it| it.mark).collect::<String>();
        let found: Vec<String> = changes(texts).await.unwrap().iter().map(marks).collect();
        assert_eq!(found, ["−+", "+"]);
        assert_eq!(marks(&between("a\n", "b\n", Instant::now())), "−+");
    }
}
