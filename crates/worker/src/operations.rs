//! What the service asks of a worker, and what it accepts as the answer. Unless noted, a job has one file.

use std::collections::BTreeSet;

use attestry_scrub::{
    Finding, Kind, Partial, Sheet, SheetsError, Shown, Transcript,
    browser::{Rendering, Target},
};
use attestry_task::request::{Request, TEXT_BYTES_MAX};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::{
    Error, Job, Workers,
    wire::{BrowserOperation, Task},
};

const PNG: &[u8] = b"\x89PNG\r\n\x1a\n";

/// What a page can show of a file.
#[derive(Serialize, Deserialize)]
pub struct Preview {
    pub kind: Kind,
    /// `None` for an image.
    pub text: Option<Shown>,
}

/// The answer to the submit page.
pub enum BrowserAnswer {
    Response(Vec<u8>),
    /// Its PDF pages are still to be rendered.
    Rendering(Rendering),
    /// The request or its plan is unusable, for this reason.
    Refused(String),
    TooManyReplacements,
}

#[derive(Serialize, Deserialize)]
pub(crate) enum BrowserHead {
    Response,
    Rendering((Vec<String>, Vec<Target>)),
    Refused(String),
    TooManyReplacements,
}

/// A [`Request`] that owns its paths.
#[derive(Serialize, Deserialize)]
pub(crate) struct ReadRequest {
    prompt: String,
    rubric: Option<String>,
    rubric_json: Option<String>,
    /// Of the prompt, the references and the rubric.
    paths: [Vec<String>; 3],
    is_damaged: bool,
}

impl From<Request<'_>> for ReadRequest {
    fn from(request: Request<'_>) -> Self {
        let Request {
            prompt,
            prompt_files,
            reference_files,
            rubric,
            rubric_json,
            rubric_files,
            is_damaged,
        } = request;
        let paths = [prompt_files, reference_files, rubric_files]
            .map(|paths| paths.into_iter().map(str::to_owned).collect());
        Self { prompt, rubric, rubric_json, paths, is_damaged }
    }
}

impl ReadRequest {
    /// `None` if it names a file that is not listed.
    fn within<'m>(self, listed: &[(&'m str, u64)]) -> Option<Request<'m>> {
        let known = BTreeSet::from_iter(listed.iter().map(|(path, _)| *path));
        let borrowed = |paths: Vec<String>| {
            paths.iter().map(|path| known.get(path.as_str()).copied()).collect::<Option<Vec<_>>>()
        };
        let Self { prompt, rubric, rubric_json, paths, is_damaged } = self;
        let [prompt_files, reference_files, rubric_files] = paths.map(borrowed);
        (prompt.len() <= 2 * TEXT_BYTES_MAX).then_some(Request {
            prompt,
            prompt_files: prompt_files?,
            reference_files: reference_files?,
            rubric,
            rubric_json,
            rubric_files: rubric_files?,
            is_damaged,
        })
    }
}

fn fits(transcript: &Transcript, bytes_max: usize) -> bool {
    transcript.body.len().max(transcript.rest.len()) <= bytes_max
        && transcript.enclosures.len() <= attestry_scrub::Enclosure::MAX
}

impl Workers {
    /// Runs a task. `accept` gets the result and its files, and returns `None` if they make no sense.
    async fn ask<H: DeserializeOwned, T: Send>(
        &self,
        job: &Job<'_>,
        task: Task,
        accept: impl Fn(H, Vec<Vec<u8>>) -> Option<T> + Send + Sync,
    ) -> Result<T, Error> {
        let mut result = None;
        let mut take = |mut parts: Vec<Vec<u8>>| {
            let head = parts.first().and_then(|head| serde_json::from_slice(head).ok());
            result = head.and_then(|head| accept(head, parts.split_off(1)));
            result.is_some()
        };
        self.run(job, &task, &mut take).await?;
        result.ok_or(Error::Failed(crate::Failure::InvalidAnswer))
    }

    /// Scans the files of one unit: a file, or a repository with its work tree.
    pub async fn scan(&self, job: &Job<'_>) -> Result<Partial, Error> {
        let accept = |[partial]: [Partial; 1], _| partial.is_about(&job.names).then_some(partial);
        self.ask(job, Task::Scan, accept).await
    }

    pub async fn scan_and_transcribe(
        &self,
        job: &Job<'_>,
        bytes_max: usize,
    ) -> Result<(Partial, Transcript), Error> {
        let accept = |read: (Partial, Transcript), _| {
            (read.0.is_about(&job.names) && fits(&read.1, bytes_max)).then_some(read)
        };
        self.ask(job, Task::ScanAndTranscribe { bytes_max }, accept).await
    }

    /// The name model's findings in any number of files. Each excerpt is the name itself.
    pub async fn names(&self, job: &Job<'_>) -> Result<Vec<Finding>, Error> {
        let accept = |found: Vec<Finding>, _| {
            found.iter().all(|it| !it.location.path.is_empty()).then_some(found)
        };
        self.ask(job, Task::Names, accept).await
    }

    pub async fn transcribe(&self, job: &Job<'_>, bytes_max: usize) -> Result<Transcript, Error> {
        self.ask(job, Task::Transcribe { bytes_max }, |text, _| {
            fits(&text, bytes_max).then_some(text)
        })
        .await
    }

    pub async fn received_text(
        &self,
        job: &Job<'_>,
        bytes_max: usize,
    ) -> Result<Transcript, Error> {
        self.ask(job, Task::ReceivedText { bytes_max }, |text, _| {
            fits(&text, bytes_max).then_some(text)
        })
        .await
    }

    pub async fn preview(&self, job: &Job<'_>, bytes_max: usize) -> Result<Preview, Error> {
        self.ask(job, Task::Preview { bytes_max }, |preview, _| Some(preview)).await
    }

    /// An image as a PNG file; `None` if it cannot be decoded.
    pub async fn pixels(&self, job: &Job<'_>, side_max: u32) -> Result<Option<Vec<u8>>, Error> {
        let accept = |(), mut files: Vec<Vec<u8>>| {
            Some(files.pop()).filter(|png| png.iter().all(|it| it.starts_with(PNG)))
        };
        self.ask(job, Task::Pixels { side_max }, accept).await
    }

    /// The document view with its findings, as the page receives it.
    pub async fn view(&self, job: &Job<'_>, stand_ins: Vec<String>) -> Result<Vec<u8>, Error> {
        self.ask(job, Task::View { stand_ins }, |(), mut files| files.pop()).await
    }

    pub async fn render(&self, job: &Job<'_>, targets: Vec<Target>) -> Result<Rendering, Error> {
        self.ask(job, Task::Render(targets), Rendering::from_parts).await
    }

    pub async fn sheets(
        &self,
        job: &Job<'_>,
        bytes_max: usize,
    ) -> Result<Result<Vec<Sheet>, SheetsError>, Error> {
        self.ask(job, Task::Sheets { bytes_max }, |sheets, _| Some(sheets)).await
    }

    /// The prompt and rubric among a manifest's paths and sizes. The job's files are those at the positions `given`.
    pub async fn request<'m>(
        &self,
        job: &Job<'_>,
        listed: &[(&'m str, u64)],
        given: Vec<usize>,
    ) -> Result<Request<'m>, Error> {
        let task = Task::Request {
            listed: listed.iter().map(|(path, size)| ((*path).to_owned(), *size)).collect(),
            given,
        };
        self.ask(job, task, |read: ReadRequest, _| read.within(listed)).await
    }

    /// The names of an e-mail's attachments.
    pub async fn attachments(&self, job: &Job<'_>) -> Result<Vec<String>, Error> {
        self.ask(job, Task::Attachments, |names, _| Some(names)).await
    }

    /// Answers the submit page. The job's file is the body of the request.
    pub async fn browser(
        &self,
        job: &Job<'_>,
        operation: BrowserOperation,
        growth_bytes_max: usize,
    ) -> Result<BrowserAnswer, Error> {
        let accept = |head, mut files: Vec<Vec<u8>>| {
            Some(match head {
                BrowserHead::Response => BrowserAnswer::Response(files.pop()?),
                BrowserHead::Rendering(head) => {
                    BrowserAnswer::Rendering(Rendering::from_parts(head, files)?)
                }
                BrowserHead::Refused(reason) => {
                    BrowserAnswer::Refused(reason.chars().take(1_000).collect())
                }
                BrowserHead::TooManyReplacements => BrowserAnswer::TooManyReplacements,
            })
        };
        self.ask(job, Task::Browser { operation, growth_bytes_max }, accept).await
    }
}
