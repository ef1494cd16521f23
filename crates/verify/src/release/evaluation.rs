//! A release as an evaluation set: the rows of `tasks.jsonl`, and the dataset card's front matter, which points to them.

use std::collections::HashMap;
use std::fs;
use std::path::{Path, PathBuf};

use attestry_proof::cose::statement::MAX_STATEMENT_BYTES;
use attestry_proof::cose::{SignedStatement, Subject};
use attestry_proof::hash::Hash;
use attestry_proof::manifest::{FileRecord, Manifest, Role};
use attestry_proof::payload::Payload;
use attestry_proof::payload::codes::ListedOccupation;
use attestry_proof::payload::effort::OccupationCode;
use attestry_proof::payload::status::SubmissionStatus;
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::release::{Facts, MemberOpenings};
use attestry_task::request::Request;
use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization as _;
use uuid::Uuid;

use super::facts::Attested;
use super::stored::locate;
use super::{STATEMENTS, lines, place_in, place_of};

/// What Hugging Face's `datasets` reads in `README.md`, given the SHA-256 of `tasks.jsonl`. Its cache goes by the folder's
/// name and the front matter alone: without the hash, it would load purged tasks, or those of another release.
#[must_use]
pub fn front_matter(tasks: Hash) -> String {
    format!("{BEFORE_HASH}{}\n{AFTER_HASH}", tasks.to_hex())
}

/// Whether a card begins with [`front_matter`].
pub(super) fn has_front_matter(card: &str) -> bool {
    let hash = card.strip_prefix(BEFORE_HASH).and_then(|rest| rest.lines().next());
    hash.and_then(Hash::from_hex).is_some_and(|hash| card.starts_with(&front_matter(hash)))
}

const BEFORE_HASH: &str = "---
configs:
- config_name: default
  description: Tasks with SHA-256 ";
/// Without the types, a column that begins with nulls or empty lists would not load.
const AFTER_HASH: &str = "  data_files:
  - split: train
    path: tasks.jsonl
dataset_info:
  features:
  - {name: submission, dtype: string}
  - {name: request, sequence: string}
  - {name: deliverable, sequence: string}
  - {name: occupation, dtype: string}
  - {name: hours, dtype: float64}
  - {name: task_id, dtype: string}
  - {name: sector, dtype: string}
  - {name: occupation_title, dtype: string}
  - {name: occupation_scheme, dtype: string}
  - {name: permitted_purposes, sequence: string}
  - {name: deliverable_files, sequence: string}
  - {name: prompt, dtype: string}
  - {name: prompt_files, sequence: string}
  - {name: reference_files, sequence: string}
  - {name: rubric_pretty, dtype: string}
  - {name: rubric_json, dtype: string}
  - {name: rubric_files, sequence: string}
---
";

/// One task. It begins with the keys of [`super::Task`]; the others are named as in GDPval where it has them.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TaskRow {
    submission: Uuid,
    request: Vec<String>,
    deliverable: Vec<String>,
    occupation: Option<String>,
    hours: Option<f64>,
    task_id: Uuid,
    sector: Option<String>,
    occupation_title: Option<String>,
    occupation_scheme: Option<String>,
    permitted_purposes: Vec<Purpose>,
    deliverable_files: Vec<String>,
    prompt: String,
    prompt_files: Vec<String>,
    reference_files: Vec<String>,
    rubric_pretty: Option<String>,
    rubric_json: Option<String>,
    rubric_files: Vec<String>,
    #[serde(skip)]
    is_damaged: bool,
}

impl TaskRow {
    /// Its line with only the columns of the first release.
    #[doc(hidden)]
    #[must_use]
    pub fn to_short_line(&self) -> Vec<u8> {
        let Self { submission, request, deliverable, occupation, hours, .. } = self.clone();
        super::tasks::Task { submission, request, deliverable, occupation, hours }.to_line()
    }

    /// Its line, with the line feed.
    #[must_use]
    pub fn to_line(&self) -> Vec<u8> {
        // Strings, lists of them and finite numbers are always JSON.
        let mut line = serde_json::to_vec(self).unwrap_or_default();
        line.push(b'\n');
        line
    }

    /// What its contractor consents to.
    #[must_use]
    pub fn permitted_purposes(&self) -> &[Purpose] {
        &self.permitted_purposes
    }

    /// A bit for each column that can be null or an empty list, and is neither here.
    #[must_use]
    pub fn typed_columns(&self) -> u8 {
        let lists = [&self.prompt_files, &self.reference_files, &self.rubric_files]
            .map(|it| !it.is_empty());
        let texts = [&self.occupation, &self.rubric_pretty, &self.rubric_json].map(Option::is_some);
        lists.into_iter().chain(texts).fold(0, |bits, is_typed| (bits << 1) | u8::from(is_typed))
    }

    /// Removes the purposes that are not `allowed`, and returns them.
    pub(super) fn narrow(&mut self, allowed: impl Fn(Purpose) -> bool) -> Vec<Purpose> {
        self.permitted_purposes.extract_if(.., |purpose| !allowed(*purpose)).collect()
    }

    /// Whether a file that its text comes from is missing or changed.
    #[must_use]
    pub const fn is_damaged(&self) -> bool {
        self.is_damaged
    }

    /// Whether `line` is this row, but with paths in another Unicode form.
    pub(super) fn differs_in_unicode_form(&self, line: &[u8]) -> bool {
        let normalized = |mut row: Self| {
            let lists = [
                &mut row.request,
                &mut row.deliverable,
                &mut row.deliverable_files,
                &mut row.prompt_files,
                &mut row.reference_files,
                &mut row.rubric_files,
            ];
            lists.into_iter().flatten().for_each(|path| *path = path.nfc().collect());
            row.to_line()
        };
        serde_json::from_slice::<Self>(line).is_ok_and(|found| {
            found.to_line() == line && normalized(found) == normalized(self.clone())
        })
    }

    /// The same with another row's values in the columns that come from attestations.
    pub(super) fn with_facts_of(self, other: Self) -> Self {
        let Self { occupation, hours, sector, occupation_title, occupation_scheme, .. } = other;
        let permitted_purposes = other.permitted_purposes;
        Self {
            occupation,
            hours,
            sector,
            occupation_title,
            occupation_scheme,
            permitted_purposes,
            ..self
        }
    }
}

/// What a contractor stated about a member.
#[derive(Clone, Debug, Default)]
pub struct Stated {
    effort: Option<(OccupationCode, u32)>,
    /// The purposes that every statement of consent grants.
    consent: Option<Vec<Purpose>>,
}

impl Stated {
    /// The facts of an attestation, and the submission that it is about.
    #[must_use]
    pub fn facts_in(statement: &[u8]) -> Option<(Uuid, Facts)> {
        Self::facts_knowing(&Attested::new(statement), None)
    }

    /// The same, without decoding an attached key that `verifier` has decoded before.
    pub(super) fn facts_knowing(
        Attested { statement, attached }: &Attested<'_>,
        verifier: Option<&crate::verifier::Verifier>,
    ) -> Option<(Uuid, Facts)> {
        let (signed, attachments) =
            SignedStatement::parse_knowing(statement, |issuer| verifier?.issuers.get(issuer))
                .ok()?;
        let header = signed.header();
        let Subject::Submission(submission) = header.subject else { return None };
        let facts = match attachments.payload {
            Some(bytes) => {
                Facts::of(&Payload::read(&bytes, header.content_type.is_sealed()).ok()?)?
            }
            None => attached.as_ref()?.facts.as_ref()?.facts.clone(),
        };
        Some((submission, facts))
    }

    /// The facts of a member's attestations.
    pub(super) fn of(
        statements: &[Attested<'_>],
        verifier: Option<&crate::verifier::Verifier>,
    ) -> Self {
        let mut stated = Self::default();
        for (_, facts) in statements.iter().filter_map(|it| Self::facts_knowing(it, verifier)) {
            stated.add(&facts);
        }
        stated
    }

    /// Adds the facts of the next attestation.
    pub fn add(&mut self, facts: &Facts) {
        match facts {
            Facts::Effort { occupation, minutes, .. } => {
                self.effort = Some((*occupation, *minutes))
            }
            Facts::OwnWork { consent, .. } => {
                let granted: Vec<Purpose> = consent.granted().collect();
                let known = self.consent.get_or_insert_with(|| granted.clone());
                known.retain(|purpose| granted.contains(purpose));
            }
            _ => {}
        }
    }
}

/// The directory of a release, with the statuses in it. They are not verified here: a status can only take purposes away.
#[derive(Debug, Default)]
pub struct EvaluationSet {
    directory: PathBuf,
    /// The last status of each submission, and the purposes that all of its statuses leave.
    statuses: HashMap<Uuid, (SubmissionStatus, Vec<Purpose>)>,
}

impl EvaluationSet {
    /// Reads the statuses. What cannot be read is left to the verifier.
    #[must_use]
    pub fn open(directory: &Path) -> Self {
        let folder = directory.join(STATEMENTS);
        let entries = fs::read_dir(&folder).into_iter().flatten().flatten();
        let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
        let mut names: Vec<String> = names.filter(|name| name.ends_with("-status.cose")).collect();
        names.sort_unstable_by(|a, b| (a.find('-'), a).cmp(&(b.find('-'), b)));
        let mut set = Self { directory: directory.to_owned(), ..Self::default() };
        for name in names {
            if let Ok(bytes) = lines::read_up_to(&folder.join(name), MAX_STATEMENT_BYTES) {
                set.add_status(&bytes);
            }
        }
        set
    }

    /// Adds a statement if it is a status. Those of one submission must come in log order.
    pub fn add_status(&mut self, statement: &[u8]) {
        let payload = SignedStatement::parse(statement).ok().and_then(|(_, it)| it.payload);
        let Some(Ok(Payload::Status(said))) = payload.map(|it| Payload::read(&it, false)) else {
            return;
        };
        let said = said.body();
        let (status, purposes) =
            self.statuses.entry(said.subject.0).or_insert((said.status, said.purposes.clone()));
        *status = said.status;
        purposes.retain(|purpose| said.purposes.contains(purpose));
    }

    /// The members that must not be used for the purpose, ascending, each with its last status.
    #[must_use]
    pub fn unavailable(&self, purpose: Purpose) -> Vec<(Uuid, SubmissionStatus)> {
        let lacking = self.statuses.iter().filter(|(_, (_, left))| !left.contains(&purpose));
        let mut members: Vec<_> = lacking.map(|(id, (status, _))| (*id, *status)).collect();
        members.sort_unstable_by_key(|(id, _)| *id);
        members
    }

    /// Whether the statuses leave a member this purpose.
    pub(super) fn allows(&self, submission: Uuid, purpose: Purpose) -> bool {
        self.statuses.get(&submission).is_none_or(|(_, left)| left.contains(&purpose))
    }

    pub(super) fn has_status(&self, submission: Uuid) -> bool {
        self.statuses.contains_key(&submission)
    }

    /// The row of a member. This reads the text files of its request.
    #[must_use]
    pub fn row(&self, member: &MemberOpenings, stated: &Stated) -> TaskRow {
        self.row_noting(member, stated, &mut Vec::new())
    }

    /// As [`Self::row`]. It adds the paths of the request's files that it reads to `read`; unless the row is damaged,
    /// their content is as released.
    pub(super) fn row_noting(
        &self,
        member: &MemberOpenings,
        stated: &Stated,
        read: &mut Vec<String>,
    ) -> TaskRow {
        let submission = member.submission;
        let folder = self.directory.join(place_of(submission, Role::Request, ""));
        let place = |role, path: &str| place_in(&self.directory, submission, role, path);
        self.row_from(member, stated, &place, &mut |file| {
            let path = folder.join(&*locate(&folder, &file.path));
            let bytes = lines::read_up_to(&path, usize::try_from(file.size).ok()?).ok()?;
            read.push(file.path.clone());
            Some(bytes)
        })
    }

    /// As [`Self::row`] without a directory: `place` gives a file's path in the release, and `read` a request file's content.
    #[must_use]
    pub fn row_from(
        &self,
        member: &MemberOpenings,
        stated: &Stated,
        place: &dyn Fn(Role, &str) -> String,
        read: &mut dyn FnMut(&FileRecord) -> Option<Vec<u8>>,
    ) -> TaskRow {
        let (submission, files) = (member.submission, member.request.files());
        let listed = Vec::from_iter(files.iter().map(|file| (file.path.as_str(), file.size)));
        let request = Request::read(&listed, &mut |at| {
            read(&files[at]).filter(|bytes| Hash::of(bytes) == files[at].sha256)
        });
        let placed = |paths: Vec<&str>| -> Vec<String> {
            paths.into_iter().map(|path| place(Role::Request, path)).collect()
        };
        let all = |side: &Manifest| -> Vec<String> {
            side.files().iter().map(|file| place(side.role(), &file.path)).collect()
        };
        let mut permitted_purposes = stated.consent.clone().unwrap_or_default();
        if let Some((_, left)) = self.statuses.get(&submission) {
            permitted_purposes.retain(|purpose| left.contains(purpose));
        }
        let code = stated.effort.map(|(code, _)| code);
        let deliverable = all(&member.deliverable);
        TaskRow {
            submission,
            request: all(&member.request),
            deliverable: deliverable.clone(),
            occupation: code.map(|code| code.as_str().to_owned()),
            hours: stated.effort.map(|(_, minutes)| super::tasks::hours(minutes)),
            task_id: submission,
            sector: code.map(|code| code.major_group().to_owned()),
            occupation_title: code.map(|code| occupation_title(code).to_owned()),
            occupation_scheme: code.map(|code| code.scheme().as_str().to_owned()),
            permitted_purposes,
            deliverable_files: deliverable,
            prompt: request.prompt,
            prompt_files: placed(request.prompt_files),
            reference_files: placed(request.reference_files),
            rubric_pretty: request.rubric,
            rubric_json: request.rubric_json,
            rubric_files: placed(request.rubric_files),
            is_damaged: request.is_damaged,
        }
    }
}

/// The classification's title, or that of the major group for a code that it lacks.
pub(super) fn occupation_title(code: OccupationCode) -> &'static str {
    ListedOccupation::of(&code).map_or(code.major_group(), |listed| listed.title)
}
