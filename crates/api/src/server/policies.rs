//! Conversions between the service's records and API types: policies.

mod explained;

use attestry_policy::{
    access::Action,
    clauses::{ClauseCatalogue, ClauseText, ResignDecision},
};
use attestry_proof::{hash::Hash, key::Thumbprint};
use attestry_service::kernel::{
    archive::LoggedPolicies,
    explain::{Named, Question},
};
use uuid::Uuid;

use crate::{
    policies::{ClauseInfo, ExplainRequest, PolicyFileInfo, PolicyVersionInfo, ResignInfo},
    problem::Problem,
};

impl From<&LoggedPolicies> for PolicyVersionInfo {
    fn from(LoggedPolicies { record, stated }: &LoggedPolicies) -> Self {
        let files = stated.files.iter().map(|file| PolicyFileInfo {
            path: file.path.as_str().to_owned(),
            sha256: file.sha256.0.to_hex(),
        });
        Self {
            bundle_sha256: record.digest.to_hex(),
            version: record.version,
            index: record.index.0,
            effective_at: stated.effective_at.to_string(),
            engine: stated.engine.as_ref().map(ToString::to_string),
            files: files.collect(),
        }
    }
}

impl From<&ResignDecision> for ResignInfo {
    fn from(decision: &ResignDecision) -> Self {
        Self {
            version: decision.version.clone(),
            clauses: decision.clauses.clone(),
            answered: decision.answered.iter().map(|word| word.as_str().to_owned()).collect(),
            applies_to: decision.applies_to.as_str().to_owned(),
            decided: decision.decided.to_string(),
            reason: decision.reason.clone(),
        }
    }
}

impl ClauseInfo {
    #[doc(hidden)]
    pub fn new(text: &ClauseText, catalogue: &ClauseCatalogue) -> Self {
        let newest = catalogue.current(text.set(), text.locale()) == Some(text);
        let about = |decision: &&ResignDecision| {
            decision.set == text.set() && decision.from == text.version()
        };
        let sign_again = catalogue.decisions().iter().filter(about).map(ResignInfo::from);
        Self {
            set: text.set().to_owned(),
            version: text.version().to_owned(),
            locale: text.locale().to_owned(),
            sha256: Hash(*text.sha256()).to_hex(),
            effective: text.effective().to_owned(),
            newest,
            clauses: text.clauses().to_vec(),
            sign_again: sign_again.collect(),
        }
    }
}

impl ExplainRequest {
    /// What is asked, by names that the service knows.
    ///
    /// # Errors
    /// A problem with status 400 for a name that can be none.
    pub fn question(&self) -> Result<Question, Problem> {
        let thumbprint = |text: &str| {
            Thumbprint::from_base64url(text)
                .ok_or_else(|| Problem::malformed(format!("{text:?} is not a 43-character key ID")))
        };
        let action = Action::parse(&self.action).ok_or_else(|| {
            let all: Vec<&str> = Action::ALL.iter().map(|action| action.as_str()).collect();
            Problem::malformed(format!("the action must be one of: {}", all.join(", ")))
        })?;
        let what = match self.what.as_str() {
            "log" => Named::Log,
            "new-submission" => Named::NewSubmission,
            what => match (what.strip_prefix("program:"), Uuid::try_parse(what)) {
                (Some(name), _) => Named::Program(name.to_owned()),
                (None, Ok(id)) => Named::Submission(id),
                (None, Err(_)) => Named::Key(thumbprint(what).map_err(|_| {
                    Problem::malformed(
                        "`what` must be log, program:NAME, new-submission, a key ID or a \
                         submission ID",
                    )
                })?),
            },
        };
        let who = match self.who.as_str() {
            "visitor" => None,
            who => Some(thumbprint(who)?),
        };
        let second_officer = self.second_officer.as_deref().map(thumbprint).transpose()?;
        Ok(Question { who, action, what, second_officer })
    }
}
