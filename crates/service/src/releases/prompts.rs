//! The first line of each task's prompt, by which a release's page names its members for those who may download them.

use std::{
    collections::BTreeMap,
    ops::RangeInclusive,
    time::{Duration, Instant},
};

use attestry_proof::payload::{
    access::{Access, AccessAct, AccessObject, AccessPurpose, SessionMethod},
    text::Line,
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::{ReleaseTold, ReleasesService};
use crate::{
    ServiceError, boxed,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
    },
};

const LINE_CHARS_MAX: usize = 120;
/// After this time, the remaining members keep their generic names.
const READ_WITHIN: Duration = Duration::from_secs(3);
/// How the note of the access record begins.
const NOTE: &str = "First lines of the prompts of members ";

/// The members whose first lines an access to a release showed, if it is such an access.
pub(crate) fn previewed(access: &Access) -> Option<RangeInclusive<Uuid>> {
    let (first, last) = access.note.as_ref()?.as_str().strip_prefix(NOTE)?.split_once(" to ")?;
    Some(first.parse().ok()?..=last.parse().ok()?)
}

/// The first line with text, passing over a greeting such as “Hi Ann,”.
fn first_line(prompt: &str) -> Option<String> {
    let lines = prompt
        .lines()
        .map(|line| line.trim().trim_start_matches('#').trim())
        .filter(|line| line.contains(char::is_alphanumeric));
    let is_greeting = |line: &&str| line.ends_with(',') && line.split_whitespace().count() <= 3;
    let line = lines.clone().find(|line| !is_greeting(line)).or_else(|| lines.clone().next())?;
    let cut = (line.chars().count() > LINE_CHARS_MAX).then_some('\u{2026}');
    Some(
        line.chars()
            .take(LINE_CHARS_MAX)
            .map(|c| if c.is_control() { ' ' } else { c })
            .chain(cut)
            .collect(),
    )
}

impl ReleasesService {
    /// The lines of up to `limit` members that may be used; none unless the caller may download the release. One access is logged.
    #[boxed]
    pub async fn prompt_lines(
        &self,
        caller: &KeyRecord,
        release: &ReleaseTold,
        after: Option<Uuid>,
        limit: u32,
        session: SessionMethod,
    ) -> Result<BTreeMap<Uuid, String>, ServiceError> {
        let (program, mut lines) = (&release.record.program, BTreeMap::new());
        if self
            .kernel
            .authorize(Some(caller), Action::DownloadRelease, Thing::Program(program))
            .is_err()
        {
            return Ok(lines);
        }
        match self.require_acceptance(caller, program).await {
            Err(ServiceError::AgreementNotAccepted { .. } | ServiceError::Forbidden(_)) => {
                return Ok(lines);
            }
            accepted => accepted?,
        }
        let until = Instant::now() + READ_WITHIN;
        for record in self.members_after(release.record.id, after, limit).await? {
            if !record.current || Instant::now() > until {
                continue;
            }
            let (lists, _turn) = self.openings_of(&record.member, false).await?;
            // The page is of use without a line, so a failure to read one is not reported here.
            let read = tokio::time::timeout(
                READ_WITHIN,
                Box::pin(self.intake.read_request(lists.submission, &lists.request)),
            )
            .await;
            let request = read.ok().and_then(Result::ok).filter(|request| request.has_prompt());
            lines.extend(
                request
                    .and_then(|request| first_line(&request.prompt))
                    .map(|line| (lists.submission, line)),
            );
        }
        if let Some((first, last)) = lines.keys().next().zip(lines.keys().next_back()) {
            let stated = Stated {
                purpose: Some(AccessPurpose::Use),
                note: Line::new(&format!("{NOTE}{first} to {last}")).ok(),
                session,
            };
            self.kernel
                .note_access(
                    caller,
                    release.record.id,
                    (AccessAct::View, AccessObject::Record),
                    &stated,
                )
                .await?;
        }
        Ok(lines)
    }
}

#[cfg(test)]
mod tests {
    use super::first_line;

    #[test]
    fn the_first_line_says_what_the_task_is() {
        assert_eq!(first_line("\r\n---\r\n# Budget for 2027\r\nMore").unwrap(), "Budget for 2027");
        assert_eq!(
            first_line("Hi Ann,\n\nPlease price the route.").unwrap(),
            "Please price the route."
        );
        assert_eq!(first_line(&"\u{e9}".repeat(500)).unwrap().chars().count(), 121);
        assert_eq!(first_line(" \n"), None);
    }
}
