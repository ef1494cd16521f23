//! The demo's submissions as `work.toml` describes them, signed through the contractor's interview.

use std::collections::{BTreeMap, BTreeSet};

use attestry_client::{Client, failure::Failure};
use attestry_sdk::{
    Progress,
    submit::{Preparation, Prepared, Submission},
};
use attestry_service::registration::interview::{questions::Interview, replies::Replies};
use serde::Deserialize;

/// Answers by question ID.
type Answers = BTreeMap<String, String>;

/// The contents of `work.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Portfolio {
    defaults: Answers,
    profiles: BTreeMap<String, Answers>,
    /// The built-in samples, by folder.
    pub samples: BTreeMap<String, Work>,
    /// What `--keep` adds.
    pub extras: Vec<Extra>,
}

#[derive(Deserialize)]
pub struct Work {
    pub contractor: String,
    answers: Answers,
}

/// A short piece of work with its files.
#[derive(Deserialize)]
pub struct Extra {
    #[serde(flatten)]
    pub work: Work,
    pub outcome: Outcome,
    pub request: String,
    pub file: String,
    pub content: String,
}

/// What happens to a submission before the visitor arrives.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    Incomplete,
    Waiting,
    SentBack,
    Accepted,
    Withdrawn,
    Held,
    Quarantined,
    /// Released, downloaded and then erased.
    Recalled,
    /// Accepted after the last release.
    Unreleased,
}

impl Portfolio {
    pub fn read() -> Result<Self, Failure> {
        toml::from_str(include_str!("work.toml")).map_err(Failure::service)
    }

    /// Scans the files, answers the interview and signs.
    pub async fn sign(
        &self,
        client: &Client,
        work: &Work,
        submission: &Submission,
    ) -> Result<Prepared, Failure> {
        let profile = self.profiles.get(&work.contractor).into_iter().flatten();
        let mut replies = Replies::default();
        for (question, answer) in self.defaults.iter().chain(profile).chain(&work.answers) {
            replies.set(question, [answer]);
        }
        let progress = Progress::default();
        let preparation = Preparation::begin(client, submission, None, &progress).await?;
        let interview = Interview::new(&preparation.catalogue, "en", &BTreeSet::new())
            .map_err(Failure::service)?;
        let checked = interview.check(&replies).map_err(|faults| {
            Failure::service(format!("invalid answers for {}: {faults:?}", replies.get("title")))
        })?;
        let draft = preparation.draft_replies(&preparation.scan(None)?, &interview, &checked)?;
        Ok(preparation.sign(draft, |_| Ok(())).await?)
    }
}
