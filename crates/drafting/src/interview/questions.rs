//! The questions that the submit page and `attestry submit` ask, and when each applies.

use std::collections::BTreeSet;

use attestry_policy::{
    clauses::{ClauseCatalogue, ClauseText},
    questions::Further,
};
use attestry_proof::format::{Feature, FormatVersion};
use attestry_proof::payload::{
    DECLARATION_CLAUSES, StatementKind,
    effort::Seniority,
    envelope::{Capacity, Knowledge},
    nda_check::{AgreementKind, ExclusionGround, Sector},
    own_work::{CoAuthorConsent, Hire, MoralRights},
    task_authority::{Channel, Requester, Wording},
    withdrawal::Purpose,
};

use super::replies::Replies;
use crate::envelopes::{self, EnvelopeError};

/// Whether the signer has a copy of a document.
const DOCUMENTS: [&str; 2] = ["held-undisclosed", "not-held"];

/// The option of a checklist that excludes the others.
pub const NONE: &str = "none";
/// The kinds of attestation that a submission consists of.
const ATTESTED: [StatementKind; 6] = [
    StatementKind::Manifest,
    StatementKind::OwnWork,
    StatementKind::NdaCheck,
    StatementKind::RedactionCheck,
    StatementKind::TaskAuthority,
    StatementKind::Effort,
];

/// When a question is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Section {
    /// With the files, before they are anonymized.
    Describe,
    /// Once for each contractor.
    Profile,
    /// Once for each employer or client.
    Employer,
    /// For each submission.
    Work,
    /// Only if the contractor cannot agree to a clause.
    Declaration,
}

/// What an answer looks like.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    /// One of the options.
    One,
    /// Several of the options, or only [`NONE`].
    Any,
    /// A line of up to 200 characters.
    Line,
    /// Up to 4,000 characters.
    Text,
    /// `YYYY-MM-DD`.
    Date,
    /// A duration: `1.5`, `1,5` or `1:30`.
    Hours,
    /// A whole number from 1 to 99.
    Share,
    /// A country's code or name.
    Country,
    /// An occupation's title or code.
    Occupation,
}

/// One question.
#[derive(Clone, Debug)]
pub struct Question {
    /// The name of its answer in [`Replies`].
    pub id: String,
    /// When it is asked.
    pub section: Section,
    /// What its answer looks like.
    pub input: Input,
    /// The values to choose from, for [`Input::One`] and [`Input::Any`].
    pub options: Vec<String>,
    /// If not empty, it applies only where one of these earlier questions applies and has this answer.
    pub when: Vec<(String, String)>,
}

/// The questions of one program, and the texts that its contractors sign.
#[derive(Clone, Debug)]
pub struct Interview {
    questions: Vec<Question>,
    texts: Vec<ClauseText>,
    /// Whether its attestations may omit nothing.
    pub(super) asks_all: bool,
}

impl Interview {
    /// With a catalog that has no declaration, contractors sign the text of each kind of attestation instead. Those texts refer to
    /// all further questions, so all are asked.
    ///
    /// # Errors
    /// [`EnvelopeError::NoText`].
    pub fn new(
        catalogue: &ClauseCatalogue,
        locale: &str,
        further: &BTreeSet<Further>,
    ) -> Result<Self, EnvelopeError> {
        Self::for_format(catalogue, locale, further, FormatVersion::LATEST)
    }

    /// As [`Self::new`], for a log of this format version. One without optional answers has no declaration and no title,
    /// and asks for every member of an attestation.
    ///
    /// # Errors
    /// [`EnvelopeError::NoText`].
    #[doc(hidden)]
    pub fn for_format(
        catalogue: &ClauseCatalogue,
        locale: &str,
        further: &BTreeSet<Further>,
        format: FormatVersion,
    ) -> Result<Self, EnvelopeError> {
        let asks_all = !format.supports(Feature::OptionalAnswers);
        let declaration = catalogue.current(DECLARATION_CLAUSES, locale).filter(|_| !asks_all);
        let (texts, further) = match declaration {
            Some(declaration) => (vec![declaration.clone()], further.clone()),
            None => {
                let text = |kind: &StatementKind| {
                    envelopes::text(catalogue, kind.as_str(), locale).cloned()
                };
                (ATTESTED.iter().map(text).collect::<Result<_, _>>()?, Further::ALL.into())
            }
        };
        let mut list =
            List { questions: Vec::new(), section: Section::Describe, further, asks_all };
        list.describe();
        list.profile();
        list.agreements();
        list.rights();
        list.work();
        list.declaration(&texts);
        Ok(Self { questions: list.questions, texts, asks_all })
    }

    /// Every question, in order; a follow-up comes after the questions that it depends on.
    #[must_use]
    pub fn questions(&self) -> &[Question] {
        &self.questions
    }

    /// The clause texts that are signed.
    #[must_use]
    pub fn texts(&self) -> &[ClauseText] {
        &self.texts
    }

    /// The questions that apply, given these answers.
    #[must_use]
    pub fn applying(&self, replies: &Replies) -> Vec<&Question> {
        let mut applying: Vec<&Question> = Vec::new();
        for question in &self.questions {
            let holds = |(id, value): &(String, String)| {
                replies.has(id, value) && applying.iter().any(|it| it.id == *id)
            };
            if question.when.is_empty() || question.when.iter().any(holds) {
                applying.push(question);
            }
        }
        applying
    }

    /// The text that an attestation of this kind is signed under.
    pub(super) fn text_for(&self, kind: StatementKind) -> Option<&ClauseText> {
        self.texts.iter().find(|text| [DECLARATION_CLAUSES, kind.as_str()].contains(&text.set()))
    }
}

struct List {
    questions: Vec<Question>,
    section: Section,
    further: BTreeSet<Further>,
    asks_all: bool,
}

impl Question {
    fn when(&mut self, id: &str, values: &[&str]) -> &mut Self {
        self.when.extend(values.iter().map(|value| (id.to_owned(), (*value).to_owned())));
        self
    }

    fn offering<T: ToString>(&mut self, options: &[T]) -> &mut Self {
        self.options.extend(options.iter().map(T::to_string));
        self
    }
}

impl List {
    fn ask(&mut self, id: &str, input: Input) -> &mut Question {
        let (id, section, at) = (id.to_owned(), self.section, self.questions.len());
        self.questions.push(Question { id, section, input, options: Vec::new(), when: Vec::new() });
        &mut self.questions[at]
    }

    fn one<T: ToString>(&mut self, id: &str, options: &[T]) -> &mut Question {
        self.ask(id, Input::One).offering(options)
    }

    fn checklist<T: ToString>(&mut self, id: &str, options: &[T]) -> &mut Question {
        self.ask(id, Input::Any).offering(options).offering(&[NONE])
    }

    fn asks(&self, further: Further) -> bool {
        self.further.contains(&further)
    }

    fn describe(&mut self) {
        if !self.asks_all {
            self.ask("title", Input::Line);
        }
        self.ask("hours", Input::Hours);
        self.one("party", &["employer", "client", "self"]);
        self.ask("party-name", Input::Line).when("party", &["employer", "client"]);
    }

    fn profile(&mut self) {
        self.section = Section::Profile;
        self.ask("country", Input::Country);
        self.ask("occupation", Input::Occupation);
        self.one("seniority", Seniority::ALL);
        self.one("report-errors", &["agreed", "refused"]);
        if self.asks(Further::Capacity) {
            self.one("capacity", Capacity::ALL);
        }
        if self.asks(Further::GoverningLaw) {
            self.ask("governing-law", Input::Country);
        }
        if self.asks(Further::Knowledge) {
            self.one("knowledge", Knowledge::ALL);
        }
        if self.asks(Further::MoralRights) {
            self.one("moral-rights", MoralRights::ALL);
        }
    }

    fn agreements(&mut self) {
        self.section = Section::Employer;
        self.checklist("agreements", AgreementKind::ALL);
        for kind in AgreementKind::ALL {
            self.one(&format!("agreement-{kind}"), &["no", "covered", "yes", "not-reviewed"])
                .when("agreements", &[kind.as_str()]);
            if self.asks_all {
                self.one(&format!("copy:{kind}"), &DOCUMENTS)
                    .when(&format!("agreement-{kind}"), &["no", "covered", "yes"]);
            }
        }
        self.one("permission", &["obtained", "not-needed", "not-obtained"]);
        self.ask("permission-by", Input::Line).when("permission", &["obtained"]);
        self.ask("permission-position", Input::Line).when("permission", &["obtained"]);
        self.ask("permission-date", Input::Date).when("permission", &["obtained"]);
        self.one("permission-document", &DOCUMENTS).when("permission", &["obtained"]);
        let exclusion = self.one("exclusion", &["permission"]).offering(ExclusionGround::ALL);
        for kind in AgreementKind::ALL {
            exclusion.when(&format!("agreement-{kind}"), &["covered"]);
        }
        let grounds: Vec<&str> = ExclusionGround::ALL.iter().map(|it| it.as_str()).collect();
        self.ask("exclusion-reason", Input::Text).when("exclusion", &grounds);
    }

    fn rights(&mut self) {
        self.one("owner", &["signer", "party", "joint", "other"]);
        self.ask("owner-name", Input::Line).when("owner", &["joint", "other"]);
        self.one("hire", Hire::ALL);
        self.one("license", &["permission", "granted", NONE])
            .when("owner", &["party", "joint", "other"])
            .when("hire", &["yes", "unsure"]);
        self.ask("license-from", Input::Line).when("license", &["granted"]);
        self.ask("license-terms", Input::Line).when("license", &["granted"]);
        if self.asks_all {
            self.one("copy:license", &DOCUMENTS).when("license", &["granted"]);
        }
        let rights = ["author", "permission", "license", "author-not-owner", "none-known"];
        self.one("request-right", &rights);
        self.ask("request-license", Input::Line).when("request-right", &["license"]);
        if self.asks_all {
            self.one("request-owner", &["signer", "party", "other"])
                .when("request-right", &["permission", "license", "none-known"]);
            self.ask("request-owner-name", Input::Line).when("request-owner", &["other"]);
        }
        if self.asks(Further::Role) {
            self.ask("role", Input::Line);
        }
        if self.asks(Further::Sectors) {
            self.checklist("sectors", Sector::ALL);
        }
        if self.asks(Further::Counsel) {
            self.one("counsel", &["consulted", "not-consulted"]);
            self.ask("counsel-date", Input::Date).when("counsel", &["consulted"]);
        }
    }

    fn work(&mut self) {
        const LIST: &str = "circumstances";
        self.section = Section::Work;
        let items = "co-authors third-party ai not-on-job mnpi secret personal-data residual";
        self.checklist(LIST, &items.split(' ').collect::<Vec<_>>());
        self.ask("co-author-names", Input::Line).when(LIST, &["co-authors"]);
        self.ask("co-author-part", Input::Line).when(LIST, &["co-authors"]);
        self.one("co-author-agreed", CoAuthorConsent::ALL).when(LIST, &["co-authors"]);
        if self.asks(Further::AuthorshipShare) {
            self.ask("authorship-share", Input::Share).when(LIST, &["co-authors"]);
        }
        self.ask("third-party-what", Input::Line).when(LIST, &["third-party"]);
        self.ask("third-party-source", Input::Line).when(LIST, &["third-party"]);
        self.one("third-party-license", &["licensed", NONE]).when(LIST, &["third-party"]);
        self.ask("third-party-terms", Input::Line).when("third-party-license", &["licensed"]);
        self.ask("ai-tools", Input::Line).when(LIST, &["ai"]);
        self.ask("ai-extent", Input::Text).when(LIST, &["ai"]);
        self.ask("mnpi-what", Input::Text).when(LIST, &["mnpi"]);
        self.one("secret-kind", &["secret", "unsure"]).when(LIST, &["secret"]);
        self.ask("secret-what", Input::Text).when(LIST, &["secret"]);
        self.ask("personal-what", Input::Text).when(LIST, &["personal-data"]);
        self.ask("personal-basis", Input::Text).when(LIST, &["personal-data"]);
        self.one("residual-risk", &["low", "medium", "high"]).when(LIST, &["residual"]);
        self.ask("residual-note", Input::Text).when(LIST, &["residual"]);
        if self.asks(Further::WorkPeriod) {
            self.ask("work-start", Input::Date);
            self.ask("work-end", Input::Date);
        }
        if self.asks(Further::RequestOrigin) {
            self.one("requester", Requester::ALL);
            self.ask("requester-role", Input::Line);
            self.one("channel", Channel::ALL);
            self.one("wording", Wording::ALL);
        }
        for purpose in [Purpose::Evaluation, Purpose::Training, Purpose::Redistribution] {
            self.one(&format!("consent-{purpose}"), &["granted", "refused"]);
        }
    }

    fn declaration(&mut self, texts: &[ClauseText]) {
        self.section = Section::Declaration;
        let mut seen = BTreeSet::new();
        let clauses = texts.iter().flat_map(ClauseText::clauses);
        let clauses: Vec<&String> = clauses.filter(|clause| seen.insert(*clause)).collect();
        self.ask("disputed", Input::Any).offering(&clauses);
        for clause in clauses {
            let id = format!("clause:{clause}");
            self.one(&id, &["exception", "no"]).when("disputed", &[clause.as_str()]);
            self.ask(&format!("exception:{clause}"), Input::Text).when(&id, &["exception"]);
        }
    }
}
