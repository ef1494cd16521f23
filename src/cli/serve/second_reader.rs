//! The service's second reader.

use std::time::Duration;

use attestry_connectors::second_reader::SecondReader;
use attestry_proof::payload::text::Line;
use attestry_service::intake::second_reader::SecondReaderSetup;

use crate::cli::{output::Failure, scrub::second_reader::KEY_VARIABLE};

#[derive(clap::Args)]
#[group(id = "second_reader_flags")]
pub(super) struct Flags {
    /// Offer contractors a language model that reads their anonymized copies, at this OpenAI-compatible API, such as
    /// https://llm.example.com/v1. An API key is read from ATTESTRY_SECOND_READER_KEY.
    #[arg(long, value_name = "URL", requires = "second_reader_provider")]
    second_reader: Option<String>,
    /// The organization that runs that model. The contractor's consent and the chain of custody name it.
    #[arg(long, value_name = "NAME", requires = "second_reader")]
    second_reader_provider: Option<String>,
    /// The model's name on that server. A server with one model ignores it.
    #[arg(long, value_name = "NAME", default_value = "default")]
    second_reader_model: String,
    /// Text that each person may have read in one day (UTC) on each node, in KiB.
    #[arg(long, value_name = "KIB", default_value_t = 2048, value_parser = clap::value_parser!(u32).range(16..=16_384))]
    second_reader_budget: u32,
    /// How long to wait for the answer about each 12 KiB of text.
    #[arg(long, value_name = "SECONDS", default_value_t = 120, value_parser = clap::value_parser!(u64).range(1..=240))]
    second_reader_timeout: u64,
}

impl Flags {
    pub(super) fn setup(&self) -> Result<Option<SecondReaderSetup>, Failure> {
        let budget = self.second_reader_budget as usize * 1024;
        Ok(self
            .reader()?
            .map(|(reader, provider)| SecondReaderSetup::new(reader, provider, budget)))
    }

    /// The reader and the name of its provider.
    pub(super) fn reader(&self) -> Result<Option<(SecondReader, String)>, Failure> {
        let Some((url, provider)) =
            self.second_reader.as_ref().zip(self.second_reader_provider.as_ref())
        else {
            return Ok(None);
        };
        let provider = Line::new(provider.trim())
            .map_err(|error| Failure::usage(format!("--second-reader-provider: {error}")))?;
        let key = std::env::var(KEY_VARIABLE).ok();
        let timeout = Duration::from_secs(self.second_reader_timeout);
        let reader = SecondReader::new(url, &self.second_reader_model, key.as_deref(), timeout)
            .map_err(Failure::usage)?;
        Ok(Some((reader, provider.to_string())))
    }
}
