//! The rules and texts in force: one bundle of files, logged, kept, and swapped as a whole.

use std::{
    sync::{Arc, OnceLock, PoisonError, atomic::Ordering},
    time::Duration,
};

use attestry_drafting::scan_rules::{SCAN_FOLDER, scan_files};
use attestry_policy::{
    clauses::{CatalogueError, ClauseCatalogue},
    clearance::without_flag_rules,
    engine::PolicyEngine,
    letters::{self, Letters},
    load::LoadError,
    questions::Questions,
    takedown,
};
use attestry_proof::{
    format::{Feature, FormatVersion},
    hash::Hash,
    payload::{
        DECLARATION_CLAUSES,
        flags::{PRESERVATION_CLAUSES, WAIVER_CLAUSES},
    },
};
use attestry_scrub::{RuleError, RuleSet};
use attestry_store::ledger::Precondition;

use super::{Kernel, genesis::policy_version};
use crate::{ServiceError, boxed};

pub use attestry_drafting::scan_rules::{
    PolicyFileBytes, load_scan_rules, load_scan_rules_trusting,
};

/// Time after which the same bundle is another statement.
const SAME_SECOND: Duration = Duration::from_millis(250);

/// How the files of that folder begin that say what reading met, and look for nothing.
const NOTICES: &str = "notices";

/// Clients try every example of the scanner rules, and those of format version 1 do not find this one.
const LATER_SCAN_EXAMPLE: &str = "    \"POSTGRES_PASSWORD: plum{}treegarden\",\n";

/// Why a bundle cannot be put in force.
#[derive(Debug, thiserror::Error)]
pub enum PoliciesError {
    /// The rules are refused; the message says file, line and column.
    #[error(transparent)]
    Rules(#[from] LoadError),
    /// The clause texts are refused.
    #[error(transparent)]
    Clauses(#[from] CatalogueError),
    /// The takedown rules are refused.
    #[error(transparent)]
    Takedown(#[from] takedown::RulesError),
    /// The letters are refused.
    #[error(transparent)]
    Letters(#[from] letters::LettersError),
    /// The letters are no text.
    #[error("letters.toml is not UTF-8")]
    LettersText,
    /// The takedown rules are no text.
    #[error("takedown.toml is not UTF-8")]
    TakedownText,
    /// The rules that files are searched by are refused.
    #[error(transparent)]
    Scan(#[from] RuleError),
}

/// One policy bundle, read and checked.
pub struct Policies {
    engine: PolicyEngine,
    clauses: ClauseCatalogue,
    questions: Questions,
    files: Vec<PolicyFileBytes>,
    /// `None` in a bundle without them: then there are no cases.
    takedown: Option<takedown::Rules>,
    /// `None` in a bundle without them: then nobody is written to.
    letters: Option<Letters>,
    /// Whether it is the built-in bundle, whose rules the tests have checked.
    is_trusted: bool,
    /// Read when they are first asked for: checking them takes longer than the rest.
    scan_rules: OnceLock<Result<RuleSet, RuleError>>,
    reading_rules: OnceLock<Result<RuleSet, RuleError>>,
}

impl Policies {
    /// Reads and checks every rule and text of a bundle.
    ///
    /// # Errors
    /// [`PoliciesError`], with the place of the first fault.
    pub fn load(files: Vec<PolicyFileBytes>) -> Result<Self, PoliciesError> {
        Self::read(files, false)
    }

    /// Reads the built-in bundle, whose rules the tests have validated.
    ///
    /// # Errors
    /// [`PoliciesError`] for a file that cannot be parsed.
    #[doc(hidden)]
    pub fn load_trusted(files: Vec<PolicyFileBytes>) -> Result<Self, PoliciesError> {
        Self::read(files, true)
    }

    fn read(files: Vec<PolicyFileBytes>, is_trusted: bool) -> Result<Self, PoliciesError> {
        let named: Vec<(&str, &[u8])> =
            files.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice())).collect();
        let engine = if is_trusted {
            PolicyEngine::load_trusted(&named)?
        } else {
            PolicyEngine::load(&named)?
        };
        let clauses = ClauseCatalogue::parse(&named)?;
        let questions = Questions::load(&named)?;
        let rules = files.iter().find(|(path, _)| path == takedown::RULES_PATH);
        let takedown = match rules {
            None => None,
            Some((_, bytes)) => {
                let text = std::str::from_utf8(bytes).map_err(|_| PoliciesError::TakedownText)?;
                Some(takedown::Rules::parse(text)?)
            }
        };
        let letters = files.iter().find(|(path, _)| path == letters::LETTERS_PATH);
        let letters = match letters {
            None => None,
            Some((_, bytes)) => {
                let text = std::str::from_utf8(bytes).map_err(|_| PoliciesError::LettersText)?;
                Some(Letters::parse(text)?)
            }
        };
        Ok(Self {
            engine,
            clauses,
            questions,
            files,
            takedown,
            letters,
            is_trusted,
            scan_rules: OnceLock::new(),
            reading_rules: OnceLock::new(),
        })
    }

    /// The bundle that a log of this format version adopts instead of this one.
    #[doc(hidden)]
    #[must_use]
    pub fn for_format(self: Arc<Self>, format: FormatVersion) -> Arc<Self> {
        if format.supports(Feature::Flags) {
            return self;
        }
        let mut files = without_flag_rules(&self.files).unwrap_or_else(|| self.files.clone());
        for (_, bytes) in files.iter_mut().filter(|(path, _)| path.starts_with(SCAN_FOLDER)) {
            if let Ok(text) = std::str::from_utf8(bytes) {
                *bytes = text.replace(LATER_SCAN_EXAMPLE, "").into();
            }
        }
        if files == self.files { self } else { Self::load(files).map_or(self, Arc::new) }
    }

    /// The rules.
    #[must_use]
    pub const fn engine(&self) -> &PolicyEngine {
        &self.engine
    }

    /// The clause texts.
    #[must_use]
    pub const fn clauses(&self) -> &ClauseCatalogue {
        &self.clauses
    }

    /// The further questions that counsel has chosen.
    #[must_use]
    pub const fn questions(&self) -> &Questions {
        &self.questions
    }

    /// The rules that files are searched by; every example of every rule is tried the first time, so
    /// this is not to be called where a request waits.
    ///
    /// # Errors
    /// [`RuleError`], with the file and rule of the first fault.
    pub fn scan_rules(&self) -> Result<&RuleSet, PoliciesError> {
        let load = || match self.is_trusted {
            true => RuleSet::load_trusted(&self.scan_files()),
            false => load_scan_rules(&self.files),
        };
        let read = self.scan_rules.get_or_init(load);
        read.as_ref().map_err(|error| PoliciesError::Scan(error.clone()))
    }

    /// Rules that say how files are read, without anything that is looked for.
    ///
    /// # Errors
    /// [`RuleError`], with the file and rule of the first fault.
    pub fn reading_rules(&self) -> Result<RuleSet, PoliciesError> {
        self.reading_rules
            .get_or_init(|| RuleSet::load(&self.reading_files()))
            .clone()
            .map_err(PoliciesError::Scan)
    }

    /// The files of [`Self::reading_rules`].
    pub(crate) fn reading_files(&self) -> Vec<(&str, &[u8])> {
        let is_notice = |(path, _): &&PolicyFileBytes| {
            path.strip_prefix(SCAN_FOLDER).is_some_and(|name| name.starts_with(NOTICES))
        };
        self.files
            .iter()
            .filter(is_notice)
            .map(|(path, bytes)| (path.as_str(), bytes.as_slice()))
            .collect()
    }

    /// The files of [`Self::scan_rules`], by name.
    #[doc(hidden)]
    #[must_use]
    pub fn scan_files(&self) -> Vec<(&str, &[u8])> {
        scan_files(&self.files)
    }

    /// Whether the bundle has rules that files are searched by. Without them nothing is searched.
    #[must_use]
    pub fn has_scan_rules(&self) -> bool {
        self.files.iter().any(|(path, _)| path.starts_with(SCAN_FOLDER))
    }

    /// The takedown rules, if the bundle has any.
    #[must_use]
    pub const fn takedown(&self) -> Option<&takedown::Rules> {
        self.takedown.as_ref()
    }

    /// What people are written, if the bundle has letters.
    #[must_use]
    pub const fn letters(&self) -> Option<&Letters> {
        self.letters.as_ref()
    }

    /// The files.
    #[must_use]
    pub fn files(&self) -> &[PolicyFileBytes] {
        &self.files
    }

    /// Digest of the bundle.
    #[must_use]
    pub const fn digest(&self) -> Hash {
        Hash(*self.engine.digest())
    }
}

/// What a policy folder of an earlier release lacks, and what to add.
#[doc(hidden)]
pub fn gaps(engine: &PolicyEngine, clauses: &ClauseCatalogue) -> Vec<String> {
    let rules = "attestry.cedarschema lacks the facts adverseAnswers, duplicateContent and waived, so every flag \
        blocks clearance; add them with the rules no-adverse-answer and no-duplicate-content";
    let text = "the clause set \"waiver\" is missing, so legal officers cannot waive flags; add \
        clauses/en/waiver.md and its entry in clauses/catalogue.toml";
    let has_text = clauses.current(WAIVER_CLAUSES, "en").is_some();
    let short = "the clause set \"declaration\" is missing, so contractors answer every question and sign six \
                 texts; add clauses/en/declaration.md and its entry in clauses/catalogue.toml";
    let gaps = [
        (!engine.knows_flags()).then_some(rules),
        (!has_text).then_some(text),
        clauses.current(DECLARATION_CLAUSES, "en").is_none().then_some(short),
        clauses.current(PRESERVATION_CLAUSES, "en").is_none().then_some(
            "the clause set \"preservation\" is missing, so every legal hold suspends the work's use; add \
             clauses/en/preservation.md and its entry in clauses/catalogue.toml",
        ),
    ];
    gaps.into_iter()
        .flatten()
        .map(|gap| format!("{gap} (docs/operations/running-the-service.md, Upgrading)"))
        .collect()
}

impl Kernel {
    /// The bundle that decisions are made by now.
    #[must_use]
    pub(crate) fn policies(&self) -> Arc<Policies> {
        Arc::clone(&self.policies.read().unwrap_or_else(std::sync::PoisonError::into_inner))
    }

    /// What a judgement rests on: the bundle's version in the log. To be read before the rules are
    /// asked, so that it is never newer than they are.
    pub(crate) fn policy_unchanged(&self) -> Precondition {
        Precondition::Policy { version: self.policy_version() }
    }

    pub(crate) fn policy_version(&self) -> u64 {
        self.policy_version.load(Ordering::Acquire)
    }

    /// Keeps the files of the bundle in force, and logs it as a new version if the log's last one is
    /// another.
    ///
    /// # Errors
    /// [`ServiceError::Malformed`] if a clause text of the last one was edited or is gone; a failing
    /// store or log.
    #[boxed]
    pub async fn register_policies(&self) -> Result<(), ServiceError> {
        self.adopt_policies(self.policies()).await.map(drop)
    }

    /// As [`Self::register_policies`] for a node that starts with `own`. A bundle that the log has had before is not
    /// put in force again: the node may only have missed a change.
    pub(crate) async fn offer_policies(&self, own: Arc<Policies>) -> Result<(), ServiceError> {
        let logged = self.ledger.people().policies(u32::MAX).await?;
        if logged.iter().position(|it| it.digest == own.digest()).is_some_and(|age| age > 0) {
            tracing::warn!(
                "this node's policies are an earlier version, so it uses those in force; \
                 to go back to the earlier version, send it SIGHUP"
            );
            return Ok(());
        }
        self.adopt_policies(own).await.map(drop)
    }

    /// Decides by the bundle that the log names, which another node may have adopted.
    pub(super) async fn follow_policies(&self) -> Result<(), ServiceError> {
        let Some((digest, version)) = self.ledger.policy().await? else { return Ok(()) };
        let mut policies = self.policies();
        if policies.digest() != digest {
            let files = self.archived_policies(digest).await?;
            let load = move || Policies::load(files?).ok();
            let Ok(Some(loaded)) = tokio::task::spawn_blocking(load).await else {
                tracing::error!(%digest, "the policies in force cannot be loaded; is this node outdated?");
                return Err(ServiceError::Busy);
            };
            policies = Arc::new(loaded);
        }
        self.put_in_force(policies, version);
        Ok(())
    }

    fn put_in_force(&self, policies: Arc<Policies>, version: u64) {
        let mut in_force = self.policies.write().unwrap_or_else(PoisonError::into_inner);
        if version >= self.policy_version() {
            *in_force = policies;
            self.policy_version.store(version, Ordering::Release);
        }
    }

    /// Puts another bundle in force: kept, then logged, then decided by. On an error the old one
    /// stays.
    ///
    /// # Errors
    /// As [`Self::register_policies`].
    pub(super) async fn adopt_policies(
        &self,
        policies: impl Into<Arc<Policies>>,
    ) -> Result<Hash, ServiceError> {
        let policies = policies.into().for_format(self.format().await?);
        let version = self.exclusive("policies", self.keep_and_log(&policies)).await?;
        let digest = policies.digest();
        self.put_in_force(policies, version);
        Ok(digest)
    }

    /// Answers with the bundle's version in the log.
    async fn keep_and_log(&self, policies: &Policies) -> Result<u64, ServiceError> {
        let (in_force, version) = self.ledger.policy().await?.unwrap_or_default();
        self.require_continued(policies, in_force).await?;
        if self.format().await?.supports(Feature::Flags) {
            gaps(&policies.engine, &policies.clauses)
                .iter()
                .for_each(|gap| tracing::warn!("{gap}"));
        }
        let files: Vec<(Hash, &[u8])> =
            policies.files.iter().map(|(_, bytes)| (Hash::of(bytes), bytes.as_slice())).collect();
        self.ledger.people().keep_policy_files(&files).await?;
        if in_force == policies.digest() {
            return Ok(version);
        }
        loop {
            let candidate = policy_version(
                self.log.signers(),
                self.log.origin(),
                &policies.files,
                self.clock.now(),
                version + 1,
            )?;
            let value = policies.digest().to_string().into();
            let event = super::security::Event::Setting { program: None, name: "policies", value };
            if self.append_reporting(candidate, event).await?.appended {
                break;
            }
            // A bundle that was in force earlier in this second is stated by the same bytes, which
            // adopt nothing again.
            tokio::time::sleep(SAME_SECOND).await;
        }
        tracing::info!(digest = %policies.digest(), version = version + 1, "current policy");
        Ok(version + 1)
    }
}
