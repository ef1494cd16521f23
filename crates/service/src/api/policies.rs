//! Conversions between the service's records and API types: policies.

mod explained;

use attestry_api::{
    policies::{ExplainRequest, PolicyFileInfo, PolicyVersionInfo},
    problem::Problem,
    server::bridge::ParseInto,
};
use attestry_policy::access::Action;
use attestry_proof::key::Thumbprint;
use uuid::Uuid;

use crate::kernel::{
    archive::LoggedPolicies,
    explain::{Named, Question},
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

impl ParseInto<Question> for &ExplainRequest {
    type Error = Problem;

    fn parse_into(self) -> Result<Question, Problem> {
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
