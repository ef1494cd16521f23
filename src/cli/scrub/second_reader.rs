//! `--second-reader`: a language model reads the finished copies.

use std::time::Duration;

use attestry_connectors::second_reader::{Reading, SecondReader};
use attestry_scrub::{
    Plan, Transcript,
    anonymize::NameCheck,
    second_reader::{Passage, Unread},
};
use attestry_sdk::selection::printable;
use attestry_terminal::block_on;
use serde::Serialize;

use crate::cli::output::{Failure, Output};

pub(in crate::cli) const KEY_VARIABLE: &str = "ATTESTRY_SECOND_READER_KEY";

#[derive(clap::Args)]
#[group(id = "second_reader_flags")]
pub(super) struct Flags {
    /// Send the text of the anonymized copies to a language model at this OpenAI-compatible API, such as
    /// http://127.0.0.1:8080/v1. It suggests passages that identify the client or look secret, and changes nothing.
    /// An API key is read from ATTESTRY_SECOND_READER_KEY.
    #[arg(long, value_name = "URL", requires_all = ["anonymize", "out"])]
    second_reader: Option<String>,
    /// The model's name on that server. A server with one model ignores it.
    #[arg(long, value_name = "NAME", default_value = "default", requires = "second_reader")]
    second_reader_model: String,
    /// Most text to send, in KiB. Files beyond it are reported as not read.
    #[arg(long, value_name = "KIB", default_value_t = 1024, requires = "second_reader")]
    second_reader_budget: usize,
    /// How long to wait for the answer about each 12 KiB of text.
    #[arg(long, value_name = "SECONDS", default_value_t = 300, requires = "second_reader")]
    second_reader_timeout: u64,
}

/// The model, and what it has said so far.
pub(super) struct Session {
    reader: SecondReader,
    budget: usize,
    /// Set once the server has failed, so that the other files do not wait for it too.
    failure: Option<(Unread, Option<String>)>,
    pub(super) files: Vec<FileRead>,
    /// Whether a guess at the client is on the deny list.
    has_identified: bool,
}

#[derive(Serialize)]
pub(super) struct FileRead {
    file: String,
    /// Only the terminal gets them, since JSON output is often saved.
    #[serde(skip)]
    clients: Vec<String>,
    /// Whether the model gave a guess, right or wrong.
    recognized: bool,
    passages: Vec<Passage>,
    not_read: Option<Unread>,
    /// The provider's own message.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<String>,
}

impl Flags {
    pub(super) fn session(&self) -> Result<Option<Session>, Failure> {
        let Some(url) = &self.second_reader else { return Ok(None) };
        let (key, timeout) =
            (std::env::var(KEY_VARIABLE).ok(), Duration::from_secs(self.second_reader_timeout));
        let reader = SecondReader::new(url, &self.second_reader_model, key.as_deref(), timeout)
            .map_err(Failure::usage)?;
        let budget = self.second_reader_budget.saturating_mul(1024);
        Ok(Some(Session {
            reader,
            budget,
            failure: None,
            files: Vec::new(),
            has_identified: false,
        }))
    }
}

impl Session {
    pub(super) fn read(
        &mut self,
        (name, original): (&str, &str),
        copy: &Transcript,
        listed: &NameCheck,
        has_open_name: bool,
    ) -> Result<(), Failure> {
        let reading = match self.failure.clone() {
            Some((cause, error)) => Reading { unread: Some(cause), error, ..Reading::default() },
            None if has_open_name => {
                Reading { unread: Some(Unread::ListedName), ..Reading::default() }
            }
            None => {
                block_on(async { Ok(self.reader.read(&copy.body, &mut self.budget, None).await) })?
            }
        };
        self.failure = reading.outage().map(|cause| (cause, reading.error.clone()));
        let Reading { clients, mut passages, unread, error, .. } = reading;
        passages.iter_mut().for_each(|it| original.clone_into(&mut it.original));
        self.has_identified |= clients.iter().any(|guess| listed.is_named_in(guess));
        let not_read = unread.or(copy.is_partial.then_some(Unread::NoText));
        let (file, recognized) = (name.to_owned(), !clients.is_empty());
        self.files.push(FileRead { file, clients, recognized, passages, not_read, error });
        Ok(())
    }

    /// Notes a repository's history, which is not sent.
    pub(super) fn skip_history(&mut self, file: String) {
        let (clients, passages, error) = Default::default();
        let not_read = Some(Unread::History);
        self.files.push(FileRead { file, clients, recognized: false, passages, not_read, error });
    }

    /// Adds the passages to the plan, and drops each wording that the plan cannot offer.
    pub(super) fn suggest_in(&mut self, plan: &mut Plan) {
        for passage in self.files.iter_mut().flat_map(|file| &mut file.passages) {
            if !passage.suggest_in(plan) {
                passage.wording.clear();
            }
        }
    }

    /// The copies for which the model gave a guess.
    pub(super) fn recognized(&self) -> impl Iterator<Item = &str> {
        self.files.iter().filter(|it| it.recognized).map(|it| it.file.as_str())
    }

    pub(super) fn has_recognized(&self) -> bool {
        self.recognized().next().is_some()
    }

    pub(super) fn has_read_all(&self) -> bool {
        !self.files.is_empty() && self.files.iter().all(|file| file.not_read.is_none())
    }

    pub(super) fn show(&self, output: &Output) {
        output.heading(format_args!("second reader at {}", self.reader.host()));
        if self.has_recognized() {
            output.line("  It could still name your client. Decide about its passages in the plan, then run this again.");
        }
        for FileRead { file, clients, passages, not_read, error, .. } in &self.files {
            let file = printable(file);
            if !clients.is_empty() {
                output.line(format_args!(
                    "  {file}: it takes the client to be {}",
                    printable(&clients.join(" or "))
                ));
            }
            for Passage { quote, kind, reason, wording, .. } in passages {
                output.line(format_args!(
                    "  {file}: “{}” {}. {}",
                    printable(quote),
                    kind.meaning(),
                    printable(reason)
                ));
                if !wording.is_empty() {
                    output.line(format_args!("    vaguer: “{}”", printable(wording)));
                }
            }
            if let Some(cause) = not_read {
                let said =
                    error.as_ref().map(|it| format!(": “{}”", printable(it))).unwrap_or_default();
                output.caution(format_args!(
                    "{file} was not read in full by the second reader: {cause}{said}"
                ));
            }
        }
        if self.has_identified {
            output
                .caution("the second reader identified a party on your deny list from the copies");
        }
        if self.files.is_empty() {
            output.caution("the second reader read nothing, because no file was copied");
        } else if self.has_read_all()
            && self.files.iter().all(|it| it.passages.is_empty() && it.clients.is_empty())
        {
            output.line(
                "  It named no client, and reported nothing in the copies. A model can miss things, so read the copies yourself too.",
            );
        }
    }
}
