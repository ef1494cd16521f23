//! Indexes the employers, clients and end clients that contractors declare, by the keys of their names.

use std::collections::{BTreeSet, HashMap};

use attestry_drafting::{
    organizations::{OrganizationName, declared_keys},
    parties::declared,
};
use attestry_proof::{
    key::Thumbprint,
    payload::{Payload, nda_check::Party},
    record::EndClient,
    size::LeafIndex,
};
use attestry_scrub::bare_name;
use attestry_store::{ledger::EntryRecord, legal::search::Term};
use attestry_vault::SubmissionKey;
use uuid::Uuid;

use super::{
    IntakeService,
    damaged::skip_damaged,
    phrases::text_terms,
    terms::{TERMS, short},
    words::words,
};
use crate::ServiceError;

/// What the index knows of a submission's parties.
#[derive(Clone, Copy)]
pub(crate) enum Fact<'a> {
    /// It has an NDA check, in this program or in any.
    In(Option<&'a str>),
    /// A declared name has this key.
    Name(&'a str),
    /// See [`OrganizationName::near_keys`].
    Near(&'a str),
    /// A declared name has this among its [`name_words`].
    Word(&'a str),
    /// It was done for an employer or a client.
    HasParty,
    /// It has an answer about the end client.
    Answered,
    EndClientNamed,
    EndClientUndisclosed,
}

impl Fact<'_> {
    pub(crate) fn term(self, key: &SubmissionKey) -> Term {
        let (label, text) = match self {
            Self::In(program) => ("in", program.unwrap_or_default()),
            Self::Name(name) => ("name", name),
            Self::Near(name) => ("near", name),
            Self::Word(word) => ("word", word),
            Self::HasParty => ("party", ""),
            Self::Answered => ("answered", ""),
            Self::EndClientNamed => ("named", ""),
            Self::EndClientUndisclosed => ("undisclosed", ""),
        };
        short(key.fingerprint("attestry/search-party/v1", &format!("{label} {text}")))
    }
}

/// What the attestations in a page of the log declare.
#[derive(Default)]
pub(super) struct Declarations {
    names: HashMap<String, BTreeSet<Uuid>>,
    /// Each NDA check by its position: its submission, and whether it has an employer or client.
    checks: HashMap<LeafIndex, (Uuid, bool)>,
}

impl Declarations {
    pub(super) fn add(&mut self, submission: Uuid, index: LeafIndex, payload: &Payload) {
        for name in declared(payload) {
            self.names.entry(name.to_owned()).or_default().insert(submission);
        }
        if let Payload::NdaCheck(said) = payload {
            let has_party = said.body().done_for.iter().any(|it| *it != Party::SelfEmployed);
            self.checks.insert(index, (submission, has_party));
        }
    }
}

/// The words of a name without its legal form.
pub(crate) fn name_words(name: &str) -> Vec<String> {
    words(bare_name(name))
}

fn name_terms(key: &SubmissionKey, name: &str) -> Vec<Term> {
    let near = OrganizationName::parse(name).near_keys();
    let near = near.iter().map(|it| Fact::Near(it).term(key));
    let words = name_words(name).into_iter().map(|it| Fact::Word(&it).term(key));
    declared_keys(name).iter().map(|it| Fact::Name(it).term(key)).chain(near).chain(words).collect()
}

impl IntakeService {
    /// Indexes the parties in a page of the log. An end client is indexed only once its submission is signed, since nothing
    /// would remove the terms of a draft that is abandoned.
    pub(super) async fn index_parties(
        &self,
        key: &SubmissionKey,
        entries: &[EntryRecord],
        declarations: Declarations,
    ) -> Result<(), ServiceError> {
        let search = self.kernel.ledger.search();
        let mut terms: Vec<(Term, Uuid)> = Vec::new();
        let checked =
            Vec::from_iter(declarations.checks.values().map(|(submission, _)| *submission));
        let mut answered =
            BTreeSet::from_iter(search.stated_among(&[Fact::Answered.term(key)], &checked).await?);
        for entry in entries {
            if let Some(&(submission, has_party)) = declarations.checks.get(&entry.index) {
                let owner = self.kernel.key(Thumbprint(entry.issuer)).await?;
                let facts = [Fact::In(None), Fact::In(Some(&owner.program))]
                    .into_iter()
                    .chain(has_party.then_some(Fact::HasParty));
                terms.extend(facts.map(|fact| (fact.term(key), submission)));
            }
            let record = self.kernel.record_in(entry).await;
            let submission = record
                .map(|it| it.filter(|it| it.end_client().is_some()).and_then(|it| it.submission()));
            skip_damaged(Uuid::nil(), entry.index, submission.map(|it| answered.extend(it)))?;
        }
        for submission in answered {
            let answers =
                super::texts::unless_damaged(submission, self.end_clients(submission).await)?
                    .unwrap_or_default();
            let is_signed = self.kernel.ledger.submission(submission).await?.is_some();
            for (_, answer) in answers {
                let mut own = vec![Fact::Answered.term(key)];
                match answer {
                    EndClient::Named(name) if is_signed => {
                        own.push(Fact::EndClientNamed.term(key));
                        own.extend(name_terms(key, name.as_str()));
                        own.extend(text_terms(key, name.as_str()));
                    }
                    EndClient::Undisclosed if is_signed => {
                        own.push(Fact::EndClientUndisclosed.term(key))
                    }
                    _ => {}
                }
                terms.extend(own.into_iter().map(|term| (term, submission)));
            }
        }
        for (name, submissions) in declarations.names {
            let own = name_terms(key, &name);
            terms.extend(
                submissions.into_iter().flat_map(|id| own.iter().map(move |term| (*term, id))),
            );
        }
        if !terms.is_empty() {
            search.keep(&terms).await?;
        }
        Ok(())
    }

    /// The submissions, of any program, for which a name with one of these keys was declared. It waits for the index.
    pub(crate) async fn done_for(
        &self,
        keys: &BTreeSet<String>,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        if keys.is_empty() {
            return Ok(BTreeSet::new());
        }
        self.catch_up().await?;
        let key = self.kernel.vault.submission_key(TERMS).await?;
        let terms = Vec::from_iter(keys.iter().map(|it| Fact::Name(it).term(&key)));
        Ok(self
            .kernel
            .ledger
            .search()
            .having_any(&terms)
            .await?
            .into_iter()
            .map(|(_, id)| id)
            .collect())
    }

    /// How many submissions of one program, or of all, have one fact and not another.
    pub(crate) async fn count_with(
        &self,
        program: Option<&str>,
        with: Fact<'_>,
        without: Fact<'_>,
    ) -> Result<u64, ServiceError> {
        let key = self.kernel.vault.submission_key(TERMS).await?;
        let terms = [without, with, Fact::In(program)].map(|fact| fact.term(&key));
        let search = self.kernel.ledger.search();
        Ok(search
            .count_stated(&terms[1..])
            .await?
            .saturating_sub(search.count_stated(&terms).await?))
    }
}
