//! The workflows of `attestry-sdk`. Each returns JSON, or raises [`Rejected`].

use std::{path::PathBuf, sync::mpsc};

use attestry_sdk::{
    Client, Error, Event, Failure, Progress, answers,
    api::identity::keys::{InviteRequest, PersonRequest},
    download::download,
    login::{self, Passphrase},
    members, named_login,
    proof::payload::withdrawal::Purpose,
    purge::{Leftovers, Purge, parse_leftover, purge},
    selection::Selection,
    signing::SigningOptions,
    submit::{Submission, submit},
    sync::sync,
    uses::{RecordedUse, Run, RunKind, kind_of_release, named_members, record_use},
};
use pyo3::{create_exception, exceptions::PyException, prelude::*};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::interrupt::{STACK_BYTES, interruptible};

create_exception!(
    _native,
    Rejected,
    PyException,
    "A workflow failed. The argument describes it in JSON."
);

/// Where the user's frame is, counted as `warnings.warn` does.
const FUNCTION_CALLER: u8 = 4;
const METHOD_CALLER: u8 = 6;

/// Runs a workflow until it ends or Ctrl-C cancels it, and issues its warnings for the user's frame at `stack_level`.
fn run(
    py: Python<'_>,
    stack_level: u8,
    work: impl AsyncFnOnce(&Progress) -> Result<Value, Error> + Send + 'static,
) -> PyResult<String> {
    let ((sender, warnings), (wait_sender, waits)) = (mpsc::channel(), mpsc::channel());
    let progress = Progress::new(move |event| match event {
        Event::Warning(warning) => drop(sender.send(warning.to_string())),
        Event::Waiting(report) => drop(wait_sender.send(report.to_owned())),
        _ => {}
    });
    let shared = progress.clone();
    // Each call has its own threads, because a forked child inherits a global pool without them. Dropping the runtime
    // closes the connections, and so ends any transfer.
    let work = move || {
        let pool = rayon::ThreadPoolBuilder::new()
            .stack_size(STACK_BYTES)
            .build()
            .map_err(Failure::service)?;
        pool.install(move || {
            tokio::runtime::Runtime::new().map_err(Failure::service)?.block_on(work(&shared))
        })
    };
    let result = interruptible(py, work, || waits.try_recv().ok(), || progress.cancel())?;
    for warning in warnings.try_iter() {
        py.import("warnings")?.call_method1("warn", (warning, py.None(), stack_level))?;
    }
    result.map(|value| value.to_string()).map_err(rejected)
}

fn rejected(error: Error) -> PyErr {
    let cause = match &error {
        Error::PassphraseRequired { .. } => Some(json!({ "code": "passphrase-required" })),
        Error::Findings(open) => {
            let blocking = open.blocking();
            Some(
                json!({ "code": "findings", "findings": blocking.findings, "not_read": blocking.not_read }),
            )
        }
        Error::Changed { submission, changes, .. } => {
            Some(json!({ "code": "changed", "submission": submission, "changes": changes }))
        }
        Error::LegalHold { hold } => Some(json!({ "code": "custodian", "hold": hold })),
        Error::NotVerified { report, .. } => {
            Some(json!({ "code": "not-verified", "report": report }))
        }
        _ => None,
    };
    let failure = Failure::from(error);
    let cause = cause.unwrap_or_else(|| json!(failure.problem_cause()));
    let (code, message, problem) = (failure.code(), failure.to_string(), failure.problem_type());
    Rejected::new_err(
        json!({ "exit_code": code, "message": message, "problem": problem, "cause": cause })
            .to_string(),
    )
}

/// Fails for a path that is not UTF-8.
fn to_value(result: impl serde::Serialize) -> Result<Value, Error> {
    Ok(serde_json::to_value(result).map_err(Failure::usage)?)
}

fn valid<T>(parsed: Option<T>, text: &str, expected: &str) -> Result<T, Failure> {
    parsed.ok_or_else(|| Failure::usage(format!("{text:?} is not {expected}")))
}

fn submission_id(text: &str) -> Result<Uuid, Failure> {
    valid(text.parse().ok(), text, "a submission ID")
}

/// The server and key file of the login that ATTESTRY_LOGIN names, or else of the default login.
#[pyfunction]
pub fn saved_login() -> PyResult<Option<(String, PathBuf)>> {
    let login =
        named_login::selected().map_err(|reason| rejected(Failure::usage(reason).into()))?;
    Ok(login.map(|login| (login.server, login.key)))
}

#[pyfunction]
pub fn scan(
    py: Python<'_>,
    paths: Vec<PathBuf>,
    deny_list: Option<PathBuf>,
    threshold: String,
) -> PyResult<String> {
    run(py, FUNCTION_CALLER, async move |progress| {
        let threshold = valid(
            serde_json::from_value(json!(threshold)).ok(),
            &threshold,
            "low, medium, high or critical",
        )?;
        let report = attestry_sdk::scan::scan(
            &paths,
            &Selection::default(),
            deny_list.as_deref(),
            progress,
        )?;
        Ok(
            json!({ "clean": report.blocking(threshold).is_empty(), "report": report.without_model() }),
        )
    })
}

/// The arguments of `Client.submit`.
#[derive(FromPyObject)]
#[pyo3(from_item_all)]
struct Work {
    request: Vec<PathBuf>,
    deliverable: Vec<PathBuf>,
    prompt: Vec<PathBuf>,
    reference: Vec<PathBuf>,
    rubric: Vec<PathBuf>,
    answers: PathBuf,
    out: PathBuf,
    amend: Option<String>,
    deny_list: Option<PathBuf>,
    accept: Option<PathBuf>,
    unread_because: Option<String>,
}

/// The keyword arguments of `Client.record_use`.
#[derive(FromPyObject)]
#[pyo3(from_item_all)]
struct Usage {
    run: String,
    model: String,
    kind: Option<String>,
    at: Option<String>,
    included_recalled: bool,
    submissions: Option<Vec<String>>,
    results: Option<PathBuf>,
    out: Option<PathBuf>,
}

/// A service and a key file. Each call connects anew.
#[pyclass(frozen)]
#[derive(Clone)]
pub struct Member {
    server: String,
    key: PathBuf,
    trust: Option<PathBuf>,
    passphrase_file: Option<PathBuf>,
    typed_passphrase: Option<String>,
}

impl Member {
    fn passphrase(&self) -> Result<Option<Passphrase>, Failure> {
        let saved = self
            .passphrase_file
            .as_deref()
            .map(Passphrase::read)
            .transpose()
            .map_err(Failure::usage)?;
        Ok(saved.or_else(|| self.typed_passphrase.as_deref().map(Passphrase::new)))
    }

    fn connected(
        &self,
        py: Python<'_>,
        work: impl AsyncFnOnce(&Client, &Progress) -> Result<Value, Error> + Send + 'static,
    ) -> PyResult<String> {
        let member = self.clone();
        run(py, METHOD_CALLER, async move |progress| {
            let passphrase = member.passphrase()?;
            let client = login::connect_with(
                &member.server,
                &member.key,
                passphrase.as_ref(),
                member.trust.as_deref(),
            );
            work(&progress.cancellable(client).await?, progress).await
        })
    }
}

#[pymethods]
impl Member {
    #[new]
    const fn new(
        server: String,
        key: PathBuf,
        trust: Option<PathBuf>,
        passphrase_file: Option<PathBuf>,
        typed_passphrase: Option<String>,
    ) -> Self {
        Self { server, key, trust, passphrase_file, typed_passphrase }
    }

    fn enroll(&self, py: Python<'_>, link: String) -> PyResult<String> {
        let member = self.clone();
        run(py, METHOD_CALLER, async move |progress| {
            let ((server, code), key) = (members::parse_link(&link)?, &member.key);
            let open = if key.exists() { login::read_key } else { login::create_key };
            let signer = open(key, member.passphrase()?.as_ref())?;
            let enrolling = members::enroll(server, code, signer, key, member.trust.as_deref());
            to_value(progress.cancellable(enrolling).await?.answer)
        })
    }

    fn invite(
        &self,
        py: Python<'_>,
        name: String,
        email: String,
        roles: Vec<String>,
        program: String,
    ) -> PyResult<String> {
        let request = InviteRequest { roles, program, person: Some(PersonRequest { name, email }) };
        self.connected(py, async move |client, progress| {
            to_value(progress.cancellable(members::invite(client, &request)).await?.0)
        })
    }

    fn submit(&self, py: Python<'_>, work: Work) -> PyResult<String> {
        self.connected(py, async move |client, progress| {
            let mut submission = Submission::new(work.request, work.deliverable, work.out);
            submission.prompt = work.prompt;
            submission.reference = work.reference;
            submission.rubric = work.rubric;
            submission.amend = work.amend.as_deref().map(submission_id).transpose()?;
            submission.deny_list = work.deny_list;
            submission.accept = work.accept;
            submission.unread_because = work.unread_because;
            to_value(submit(client, &submission, &answers::read(&work.answers)?, progress).await?)
        })
    }

    fn status(&self, py: Python<'_>, submission: String) -> PyResult<String> {
        self.connected(py, async move |client, progress| {
            let id = submission_id(&submission)?;
            progress.cancellable(async { to_value(client.submission(id).await?) }).await
        })
    }

    fn download(
        &self,
        py: Python<'_>,
        program: String,
        version: String,
        directory: PathBuf,
    ) -> PyResult<String> {
        self.connected(py, async move |client, progress| {
            to_value(download(client, &program, &version, &directory, progress).await?)
        })
    }

    fn sync(&self, py: Python<'_>, state: PathBuf, purpose: Option<String>) -> PyResult<String> {
        self.connected(py, async move |client, progress| {
            let purpose = purpose.map(|it| {
                valid(Purpose::parse(&it), &it, "training, evaluation or redistribution")
            });
            to_value(sync(client, &state, purpose.transpose()?, progress).await?)
        })
    }

    fn purge(
        &self,
        py: Python<'_>,
        directory: PathBuf,
        state: Option<PathBuf>,
        leftovers: [Option<String>; 3],
        runs: Vec<PathBuf>,
    ) -> PyResult<String> {
        self.connected(py, async move |client, progress| {
            let parse = |text: String| {
                parse_leftover(&text)
                    .map_err(|reason| Failure::usage(format!("{text:?}: {reason}")))
            };
            let mut request = Purge::new(directory);
            (request.state, request.runs) = (state, runs);
            request.leftovers = match leftovers.map(|it| it.map(parse)) {
                [None, None, None] => None,
                [Some(copies), Some(backups), Some(derived)] => {
                    Some(Leftovers { copies: copies?, backups: backups?, derived: derived? })
                }
                _ => return Err(Failure::usage("pass copies, backups and derived together").into()),
            };
            to_value(purge(client, &request, progress).await?)
        })
    }

    fn uses(&self, py: Python<'_>, run: String) -> PyResult<String> {
        self.connected(py, async move |client, progress| {
            progress.cancellable(async { Ok(json!({ "uses": client.uses(&run).await? })) }).await
        })
    }

    fn record_use(
        &self,
        py: Python<'_>,
        program: String,
        version: String,
        usage: Usage,
    ) -> PyResult<String> {
        self.connected(py, async move |client, progress| {
            let kind = match &usage.kind {
                Some(kind) => valid(RunKind::parse(kind), kind, "evaluation or training")?,
                None => progress.cancellable(kind_of_release(client, &program, &version)).await?,
            };
            let mut run = Run::new(&usage.run, kind, &usage.model);
            let time =
                |at: &String| valid(at.parse().ok(), at, "a time such as 2026-01-31T09:30:00Z");
            run.used_at = usage.at.as_ref().map(time).transpose()?;
            run.included_recalled = usage.included_recalled;
            run.results = usage.results.as_deref();
            if let Some(ids) = &usage.submissions {
                run.members = named_members(&ids.join("\n"))
                    .map_err(|error| Failure::usage(format!("submissions: {error}")))?;
            }
            let mut signing = SigningOptions::default();
            signing.out = usage.out.clone();
            let used = record_use(client, &program, &version, run, &signing, progress).await?;
            Ok(json!({ "index": used.index(), "is_new": matches!(used, RecordedUse::New(_)) }))
        })
    }
}

/// Without a writable home directory, `purge` still names the run from the log.
#[pyfunction]
pub(crate) fn remember_run(path: PathBuf) {
    drop(attestry_sdk::purge::remember_run(&path));
}
