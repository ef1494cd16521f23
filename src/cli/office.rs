//! What reviewers and officers sign besides what they have to say: role, clause text, answers.

use attestry_platform::clock::{Clock as _, SystemClock};
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::payload::{
    fields::Timestamp, key_event::MemberRole, office::OfficialEnvelope, text::Passage,
};
use attestry_service::registration::envelopes::{EnvelopeError, Office};

use super::{output::Failure, submit};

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
    /// For the demonstration: nothing is asked, everything is kept.
    pub(super) fn unasked(out: std::path::PathBuf) -> Self {
        Self { locale: "en".into(), exceptions: Vec::new(), out: Some(out), yes: true }
    }

    /// The envelope under the current text of a clause set.
    ///
    /// # Errors
    /// A [`Failure`] if there is no text in this language, or an exception names no clause of it.
    pub fn envelope(
        &self,
        catalogue: &ClauseCatalogue,
        set: &str,
        capacity: MemberRole,
    ) -> Result<OfficialEnvelope, Failure> {
        let stated_at = Timestamp::new(SystemClock.now())
            .ok_or_else(|| Failure::usage("the clock is outside the years 1 to 9999"))?;
        let (locale, exceptions) = (&self.locale, &self.exceptions()?);
        let office = Office { catalogue, locale, capacity, exceptions, stated_at };
        office.envelope(set, submit::tool()?).map_err(|error| match error {
            EnvelopeError::UnknownClause { .. } => Failure::usage(format!("--except {error}")),
            _ => unusable(error),
        })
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

fn unusable(error: EnvelopeError) -> Failure {
    Failure::service(format!("the service's clause texts cannot be signed: {error}"))
}
