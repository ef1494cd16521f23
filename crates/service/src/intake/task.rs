//! A submission's task: what an agent would get, and what keeps it from being self-contained.

use std::collections::BTreeSet;

use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest, Role},
    payload::erasure::MAX_FILES_ERASED,
};
use attestry_store::legal::ConcernedSubmission;
use attestry_task::{
    attachments, guess,
    paths::{extension, is_extracted, is_extracted_from},
    request::Request,
};
use attestry_vault::VaultError;
use attestry_worker::{InMemory, Lane};
use uuid::Uuid;

use super::{IntakeService, reader::attempted, texts::unless_damaged};
use crate::{ServiceError, boxed};

/// Most files and bytes that are read for a prompt and a rubric.
const READ_FILES_MAX: usize = 64;
const READ_BYTES_MAX: u64 = 40 << 20;
/// Most problems of one kind.
const LISTED_MAX: usize = 10;
/// Most e-mails whose attachments are listed.
const MAILS_MAX: usize = 4;

/// Where the submit page puts extracted text that the contractor has edited.
const CORRECTED_PROMPT: &str = "prompt/request.txt";

/// What a reviewer is told about a task.
#[derive(Debug, Default)]
pub struct TaskCheck {
    /// The path and hash of each file that the prompt is read from.
    pub prompt_files: Vec<(String, Hash)>,
    /// The number of the rubric's criteria, which is 0 for free text; `None` without a rubric.
    pub criteria: Option<usize>,
    /// Each problem's code, and the file that it is about, if any.
    pub problems: Vec<(&'static str, String)>,
}

impl IntakeService {
    /// Reads a stored request as a consumer will.
    pub(crate) async fn read_request<'m>(
        &self,
        submission: Uuid,
        request: &'m Manifest,
    ) -> Result<Request<'m>, ServiceError> {
        let files = request.files();
        let listed = Vec::from_iter(files.iter().map(|file| (file.path.as_str(), file.size)));
        let (mut wanted, mut given, mut contents, mut room) =
            (Vec::new(), Vec::new(), Vec::new(), READ_BYTES_MAX);
        let unread = Request::read(&listed, &mut |at| {
            wanted.push(at);
            None
        });
        for at in wanted.into_iter().take(READ_FILES_MAX) {
            let Some(content) = self.content_within(submission, &files[at], room).await? else {
                continue;
            };
            room -= content.len() as u64;
            given.push(at);
            contents.push(content.into());
        }
        if given.is_empty() {
            return Ok(unread);
        }
        let (reader, contents) = (self.text_reader(Lane::Request)?, InMemory(contents));
        let job = reader.job(vec![""; given.len()], &contents);
        Ok(attempted(self.workers().request(&job, &listed, given).await)?.unwrap_or(unread))
    }

    /// `None` for a file that is larger, erased or damaged.
    async fn content_within(
        &self,
        submission: Uuid,
        file: &FileRecord,
        limit: u64,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        let read = async {
            let opened = self.kernel.vault.open_file(submission, file.sha256, None).await?;
            Ok(if opened.size <= limit {
                Some(opened.into_bytes().await.map_err(VaultError::from)?)
            } else {
                None
            })
        };
        Ok(unless_damaged(submission, read.await)?.flatten())
    }

    /// Checks the task of these manifests. The caller has authorized and logged the access.
    #[boxed]
    pub async fn check_task(
        &self,
        submission: Uuid,
        sides: &[Manifest],
    ) -> Result<Option<TaskCheck>, ServiceError> {
        let side = |role| sides.iter().find(|it| it.role() == role);
        let (Some(request), Some(deliverable)) = (side(Role::Request), side(Role::Deliverable))
        else {
            return Ok(None);
        };
        let task = self.read_request(submission, request).await?;
        if task.is_damaged {
            return Ok(None);
        }
        let records = |paths: &[&str]| {
            let paths = BTreeSet::from_iter(paths.iter().copied());
            Vec::from_iter(request.files().iter().filter(|file| paths.contains(file.path.as_str())))
        };
        let (prompt, references) = (records(&task.prompt_files), records(&task.reference_files));
        let mut attached = Vec::new();
        for mail in references.iter().filter(|it| extension(&it.path) == "eml").take(MAILS_MAX) {
            let content = self.content_within(submission, mail, READ_BYTES_MAX).await?;
            let (reader, content) = (
                self.text_reader(Lane::Request)?,
                InMemory(vec![content.unwrap_or_default().into()]),
            );
            attached.extend(
                attempted(self.workers().attachments(&reader.job([""], &content)).await)?
                    .unwrap_or_default(),
            );
        }
        let mut problems = gaps(&task, sides, &attached);
        let leaks =
            self.leaks_among(submission, &[&prompt[..], &references].concat(), deliverable).await?;
        problems.extend(leaks.into_iter().take(LISTED_MAX).map(|path| ("has-deliverable", path)));
        let rubric =
            attestry_task::rubric::of_task(task.rubric_json.as_deref(), task.rubric.as_deref());
        problems.extend(
            (rubric.has_points && rubric.criteria.is_empty())
                .then(|| ("rubric-unclear", String::new())),
        );
        let listed = Some(rubric.criteria).filter(|it| rubric.has_points || it.len() > 1);
        Ok(Some(TaskCheck {
            prompt_files: prompt
                .iter()
                .take(LISTED_MAX)
                .map(|it| (it.path.clone(), it.sha256))
                .collect(),
            criteria: task.has_rubric().then(|| listed.map_or(0, |it| it.len())),
            problems,
        }))
    }

    /// Adds the text that was extracted from the files to erase, in any version of their submission.
    pub(crate) async fn with_extracted_text(
        &self,
        mut target: ConcernedSubmission,
    ) -> Result<ConcernedSubmission, ServiceError> {
        let Some(named) = &target.files else { return Ok(target) };
        let (submission, mut files) =
            (target.submission, BTreeSet::from_iter(named.iter().copied()));
        for stored in self
            .kernel
            .ledger
            .manifests_of(submission)
            .await?
            .iter()
            .filter(|it| it.role == Role::Request)
        {
            let read = self.manifest_in_turn(submission, stored.openings).await;
            let Some(request) = unless_damaged(submission, read)? else { continue };
            let sources = Vec::from_iter(
                request
                    .files()
                    .iter()
                    .filter(|it| named.contains(&it.sha256))
                    .take(MAX_FILES_ERASED),
            );
            let typed =
                Vec::from_iter(request.files().iter().filter(|it| it.path == CORRECTED_PROMPT));
            let edited = self.edited_from(submission, &typed, &sources).await?;
            files.extend(edited.into_iter().take(MAX_FILES_ERASED.saturating_sub(files.len())));
            for text in request.files().iter().filter(|it| is_extracted(&it.path)) {
                if files.len() < MAX_FILES_ERASED
                    && sources.iter().any(|it| is_extracted_from(&text.path, &it.path))
                {
                    files.insert(text.sha256);
                }
            }
        }
        target.files = Some(files.into_iter().collect());
        Ok(target)
    }
}

/// The problems that the prompt and the file names show.
fn gaps(
    task: &Request<'_>,
    sides: &[Manifest],
    attached: &[String],
) -> Vec<(&'static str, String)> {
    let mut problems = Vec::from_iter((!task.has_prompt()).then(|| ("no-prompt", String::new())));
    // A prompt may name what is to be delivered.
    let paths = sides.iter().flat_map(Manifest::files).map(|file| file.path.as_str());
    let missing =
        attachments::missing(&task.prompt, paths.chain(attached.iter().map(String::as_str)));
    let is_source = |path: &&str| task.prompt_files.iter().any(|it| is_extracted_from(it, path));
    if missing.is_empty()
        && attached.is_empty()
        && attachments::mentions_attachment(&task.prompt)
        && task.reference_files.iter().all(is_source)
    {
        problems.push(("no-attachment", String::new()));
    }
    problems
        .extend(missing.into_iter().take(LISTED_MAX).map(|name| ("missing-file", name.to_owned())));
    let rubrics = task
        .reference_files
        .iter()
        .filter(|path| guess::is_named_as_rubric(path) && !is_source(path));
    problems.extend(rubrics.take(LISTED_MAX).map(|path| ("rubric-visible", (*path).to_owned())));
    let rubrics = attached.iter().filter(|name| guess::is_named_as_rubric(name));
    problems.extend(rubrics.take(LISTED_MAX).map(|name| ("rubric-visible", name.clone())));
    problems
        .extend(guess::contains_rubric(&task.prompt).then(|| ("rubric-in-prompt", String::new())));
    problems
}
