//! `tasks.jsonl`, the pairs that evaluation harnesses read. Each line follows from the files of a member and
//! what its contractor stated, so it is made again and compared.

use attestry_proof::manifest::Manifest;
use attestry_proof::release::MemberOpenings;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::pairs::effort;
use super::place_of;

/// What was asked for, and the work that answered it. Paths are relative to the directory.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Task {
    submission: Uuid,
    request: Vec<String>,
    deliverable: Vec<String>,
    /// Code of the occupation, as its contractor stated it.
    occupation: Option<String>,
    /// Effort, to hundredths.
    hours: Option<f64>,
}

impl Task {
    /// The pair of a member, with the code of the occupation and the minutes that were stated last.
    #[must_use]
    pub fn new(member: &MemberOpenings, effort: Option<(&str, u32)>) -> Self {
        let submission = member.submission;
        Self {
            submission,
            request: paths(submission, &member.request),
            deliverable: paths(submission, &member.deliverable),
            occupation: effort.map(|(occupation, _)| occupation.to_owned()),
            hours: effort.map(|(_, minutes)| (f64::from(minutes) / 0.6).round() / 100.0),
        }
    }

    /// Its line, with the line feed.
    #[must_use]
    pub fn to_line(&self) -> Vec<u8> {
        // Strings, lists of them and finite numbers are always JSON.
        let mut line = serde_json::to_vec(self).unwrap_or_default();
        line.push(b'\n');
        line
    }
}

fn paths(submission: Uuid, manifest: &Manifest) -> Vec<String> {
    manifest.files().iter().map(|file| place_of(submission, manifest.role(), &file.path)).collect()
}

/// Whether a line is the one of a member. `statements` are its contractor's, unless they are left alone.
pub(super) fn fits(line: &[u8], member: &MemberOpenings, statements: Option<&[Vec<u8>]>) -> bool {
    let task = match statements {
        Some(statements) => {
            let stated = statements.iter().rev().find_map(|statement| effort(statement));
            let stated = stated.as_ref();
            Task::new(member, stated.map(|(work, took)| (work.code.as_str(), took.minutes)))
        }
        // Then nothing says what occupation and hours are, and the files count alone.
        None => match serde_json::from_slice::<Task>(line) {
            Ok(Task { occupation, hours, .. }) => {
                Task { occupation, hours, ..Task::new(member, None) }
            }
            Err(_) => return false,
        },
    };
    task.to_line() == line
}
