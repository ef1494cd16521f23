//! What reviewers and officers sign besides what they have to say: role, clause text, answers.

use attestry_proof::payload::text::Passage;
use attestry_sdk::signing::SigningOptions;

use super::{
    output::{Failure, Output},
    register::prompting,
};

/// How whoever speaks in an office signs.
#[derive(clap::Args)]
pub struct Signing {
    /// Language of the clause texts.
    #[arg(long, default_value = "en")]
    locale: String,
    /// Take exception to a clause instead of answering yes: CLAUSE=TEXT; may be repeated.
    #[arg(long = "except", value_name = "CLAUSE=TEXT")]
    exceptions: Vec<String>,
    /// Directory to save the statement in, with its payload, clause texts and proofs.
    #[arg(long, value_name = "DIR")]
    pub out: Option<std::path::PathBuf>,
    /// Sign without prompting. The statement and its clause texts are still printed; with --json
    /// and --out, the output gives their file paths instead.
    #[arg(long)]
    pub yes: bool,
}

impl Signing {
    /// The flags as options of the library.
    pub(super) fn options(&self, output: &Output) -> Result<SigningOptions, Failure> {
        let mut options = prompting(self.out.as_deref(), self.yes, output);
        options.locale = Some(self.locale.clone());
        options.exceptions = self.exceptions()?;
        Ok(options)
    }

    fn exceptions(&self) -> Result<Vec<(String, Passage)>, Failure> {
        let read = |exception: &String| {
            let (clause, words) = exception.split_once('=').ok_or_else(|| {
                Failure::usage(format!("--except {exception}: use the format CLAUSE=TEXT"))
            })?;
            let words = Passage::new(words)
                .map_err(|error| Failure::usage(format!("--except {clause}: {error}")))?;
            Ok((clause.to_owned(), words))
        };
        self.exceptions.iter().map(read).collect()
    }
}
