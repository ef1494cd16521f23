//! The submissions and files that an officer selects for a step.
//!
//! The form sends `concerned` for each selected submission, `partial` if only some of its files are meant, and `file` for each of those.
//! `offered` repeats what it showed, so that an item which the officer cleared stays on the form and out of the list.

use std::collections::{BTreeMap, BTreeSet};

use attestry_api::problem::Problem;
use attestry_http::AppState;
use attestry_proof::payload::case::Concerned;
use attestry_service::{ServiceError, legal::cases::CaseTold};
use attestry_store::{ledger::KeyRecord, legal::ConcernedSubmission};
use uuid::Uuid;

use super::for_case;
use crate::{
    frame::Frame,
    titles::SubmissionNames,
    typed::{Typed, mend},
};

/// Submissions that the form shows. Further ones stay as they are.
const SHOWN_MAX: usize = 200;
/// Submissions that a confirmation names.
const NAMED_MAX: usize = 20;

/// A selection, as lines of a case's list: `SUBMISSION` or `SUBMISSION SHA256`.
pub(super) struct Choice {
    lines: BTreeSet<String>,
    offered: BTreeSet<String>,
    /// Submissions of which single files are wanted, but none is selected yet.
    undecided: BTreeSet<Uuid>,
    /// Whether sources or versions were added that the officer has not seen.
    has_grown: bool,
}

/// The selection as the form shows it.
#[derive(Default)]
pub(super) struct ChoiceForm {
    pub rows: Vec<Row>,
    pub hidden: Vec<String>,
    /// Lines that name no submission.
    pub pasted: String,
    /// The message that says what the officer must still do.
    pub question: Option<&'static str>,
}

pub(super) struct Row {
    pub id: Uuid,
    pub name: String,
    /// The line that selecting it sends.
    pub value: String,
    pub is_selected: bool,
    /// If only some files are meant: each file's line and path, and whether it is selected.
    pub files: Option<Vec<(String, String, bool)>>,
}

fn submission_in(line: &str) -> Option<Uuid> {
    line.split(' ').next()?.parse().ok()
}

fn is_file(line: &str) -> bool {
    line.contains(' ') && !line.ends_with(')')
}

fn listed(case: &CaseTold) -> BTreeSet<String> {
    case.concerned.iter().flat_map(ConcernedSubmission::lines).collect()
}

impl Choice {
    /// What a form selects. A link or a search adds to the case's list instead.
    pub fn read(case: &CaseTold, typed: &Typed) -> Self {
        let plain = |line: &str| {
            Vec::from_iter(line.split([' ', '\t', ':']).filter(|word| !word.is_empty()))
                .join(" ")
                .to_lowercase()
        };
        let mut lines = BTreeSet::from_iter(
            typed.all("concerned").flat_map(str::lines).map(plain).filter(|line| !line.is_empty()),
        );
        let mut undecided = BTreeSet::new();
        for id in typed.all("partial").filter_map(submission_in) {
            if lines.remove(&id.to_string()) {
                let files = Vec::from_iter(
                    typed.all("file").filter(|line| submission_in(line) == Some(id)).map(plain),
                );
                undecided.extend(files.is_empty().then_some(id));
                lines.extend(files);
            }
        }
        let offered = BTreeSet::from_iter(typed.all("offered").map(plain));
        if !typed.is("whole", "yes") || (lines.is_empty() && offered.is_empty()) {
            // Finding a submission again does not widen the case from some of its files to all.
            for known in &case.concerned {
                lines.remove(&known.submission.to_string());
            }
            lines.extend(listed(case));
        }
        Self { lines, offered, undecided, has_grown: false }
    }

    pub fn submissions(&self) -> BTreeSet<Uuid> {
        self.lines
            .iter()
            .filter_map(|line| submission_in(line))
            .chain(self.undecided.iter().copied())
            .collect()
    }

    /// What the officer must do on the form before the step can be signed.
    pub fn question(&self) -> Option<&'static str> {
        (!self.undecided.is_empty())
            .then_some("choice-files")
            .or(self.has_grown.then_some("choice-added"))
    }

    /// Stores the list, with the sources and versions of new files; `None` if it is unchanged or [not settled](Self::question).
    pub async fn store(
        &mut self,
        app: &AppState,
        key: &KeyRecord,
        case: &CaseTold,
    ) -> Result<Option<Concerned>, Problem> {
        if self.submissions().is_empty() && !self.offered.is_empty() {
            return Err(mend("concerned", "choice-empty"));
        }
        if !self.undecided.is_empty() || self.lines == listed(case) {
            return Ok(None);
        }
        let partial = BTreeSet::from_iter(
            self.lines.iter().filter(|line| is_file(line)).filter_map(|line| submission_in(line)),
        );
        let cleared = self.offered.difference(&self.lines).filter(|line| {
            is_file(line) && submission_in(line).is_some_and(|id| partial.contains(&id))
        });
        let text: String = cleared
            .map(|line| format!("-{line}\n"))
            .chain(self.lines.iter().map(|line| format!("{line}\n")))
            .collect();
        let (list, added) =
            app.service.legal.keep_completed_list(key, case.record.id, text.into_bytes()).await?;
        self.has_grown = !added.is_empty();
        self.lines.extend(added.iter().map(|(submission, file)| format!("{submission} {file}")));
        Ok(Some(list))
    }

    fn lines_of(&self, id: Uuid) -> impl Iterator<Item = &String> {
        self.lines.range(id.to_string()..).take_while(move |line| submission_in(line) == Some(id))
    }

    /// The files of a submission of which only some are meant.
    async fn files_of(
        &self,
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
        id: Uuid,
    ) -> Result<Option<Vec<(String, String, bool)>>, Problem> {
        let mut paths =
            BTreeMap::from_iter(self.lines_of(id).filter(|line| is_file(line)).map(|line| {
                (line.clone(), line.rsplit(' ').next().unwrap_or_default().to_owned())
            }));
        if paths.is_empty() && !self.undecided.contains(&id) {
            return Ok(None);
        }
        let stored = match app.service.legal.files_to_choose(key, id, &for_case(f)).await {
            Err(
                ServiceError::NotFound { .. }
                | ServiceError::Forbidden(_)
                | ServiceError::Erased { .. },
            ) => Vec::new(),
            stored => stored?,
        };
        paths.extend(stored.into_iter().map(|(file, path)| (format!("{id} {file}"), path)));
        let mut files = Vec::from_iter(
            paths.into_iter().map(|(line, path)| (line.clone(), path, self.lines.contains(&line))),
        );
        files.sort_by(|one, other| one.1.cmp(&other.1));
        Ok(Some(files))
    }

    pub async fn form(
        &self,
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
    ) -> Result<ChoiceForm, Problem> {
        let selected = self.submissions();
        let all = Vec::from_iter(
            &selected | &self.offered.iter().filter_map(|line| submission_in(line)).collect(),
        );
        let (shown, rest) = all.split_at(all.len().min(SHOWN_MAX));
        let names = SubmissionNames::load(app, f, shown).await?;
        let mut rows = Vec::new();
        for &id in shown {
            let value = self
                .lines_of(id)
                .find(|line| !is_file(line))
                .map_or_else(|| id.to_string(), String::clone);
            rows.push(Row {
                id,
                name: names.of(id),
                value,
                is_selected: selected.contains(&id),
                files: self.files_of(app, f, key, id).await?,
            });
        }
        let unnamed =
            self.lines.iter().filter(|line| submission_in(line).is_none()).map(String::as_str);
        let hidden = rest.iter().flat_map(|id| self.lines_of(*id)).cloned().collect();
        Ok(ChoiceForm {
            rows,
            hidden,
            pasted: Vec::from_iter(unnamed).join("\n"),
            question: self.question(),
        })
    }

    /// Whether a file was ever selected on this form. Only such a file counts as left out on purpose.
    pub fn was_offered(&self, line: &str) -> bool {
        self.offered.contains(line) || self.lines.contains(line)
    }

    /// Names the selection, which a statement gives only as the hash of its list.
    pub async fn describe(
        &self,
        app: &AppState,
        f: &Frame,
        key: &KeyRecord,
    ) -> Result<Option<String>, Problem> {
        let all = Vec::from_iter(self.submissions());
        let named = &all[..all.len().min(NAMED_MAX)];
        let names = SubmissionNames::load(app, f, named).await?;
        let mut list = Vec::new();
        for &id in named {
            let paths = Vec::from_iter(
                self.files_of(app, f, key, id)
                    .await?
                    .into_iter()
                    .flatten()
                    .filter(|file| file.2)
                    .map(|file| file.1),
            );
            list.push(if paths.is_empty() {
                names.of(id)
            } else {
                format!("{} ({}: {})", names.of(id), f.say("choice-partial"), paths.join(", "))
            });
        }
        list.extend((all.len() > NAMED_MAX).then(|| {
            format!("{} ({})", f.say("case-and-others"), f.with("matter-count", "count", all.len()))
        }));
        Ok((!all.is_empty()).then(|| format!("{}: {}", f.say("office-concerned"), list.join("; "))))
    }
}
