//! What a case looks like: to the officers who handle it, to whoever sent the notice, to everybody.

use std::collections::HashSet;

use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        case::{CaseOpened, CaseState, Concerned, Entered},
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::KeyRecord,
    legal::{
        CaseApprovalRecord, CaseRecord, ConcernedSubmission,
        parties::{AnswerRecord, Duplicates},
        recipients::RecipientState,
    },
};
use attestry_vault::VaultError;
use chrono::{DateTime, Utc};
use uuid::Uuid;

use super::{
    super::recipients::RecipientTold,
    counter::CounterTold,
    disclosure::{Material, MatterReader},
    extend::ExtensionTold,
    marks::AlikeCase,
    rules_of, state_of, unruled,
};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
    },
    legal::LegalService,
    releases::uses::UseTold,
};

/// Most cases of one answer.
const CASES_MAX: u32 = 50;
/// Most open cases that are shown at once.
const OPEN_MAX: usize = 100;
/// Most releases that are named with a case.
const RELEASES_MAX: u32 = 50;

/// A time within which something has to happen in a case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaseClock {
    /// Its name in the takedown rules.
    pub name: String,
    /// What has to happen.
    pub title: String,
    /// Where it comes from.
    pub source: String,
    /// What started it.
    pub started: DateTime<Utc>,
    /// Before which it must not happen.
    pub due_earliest: Option<DateTime<Utc>>,
    /// Before which it has to happen.
    pub due: DateTime<Utc>,
    /// Before which it would have to happen if an officer made it longer now; `None` if they cannot.
    pub due_if_extended: Option<DateTime<Utc>>,
    /// When it happened.
    pub met: Option<DateTime<Utc>>,
    /// Whether it has not happened and should have.
    pub overdue: bool,
}

/// A case, for the officers who handle it.
#[derive(Clone, Debug)]
pub struct CaseTold {
    /// Where it stands.
    pub record: CaseRecord,
    /// What it concerns, by the list that statements name.
    pub named: Option<Concerned>,
    /// The same, line by line.
    pub concerned: Vec<ConcernedSubmission>,
    /// The notice, byte for byte.
    pub notice: Option<Vec<u8>>,
    /// Who entered it, where an officer did, and how it came.
    pub entered: Option<Entered>,
    /// What came by the case link since, byte for byte, and when, in Unix seconds.
    pub answers: Vec<(AnswerRecord, Vec<u8>)>,
    /// Objections by those who submitted the content.
    pub counter_notices: Vec<CounterTold>,
    /// Other cases that may be about the same.
    pub alike: Vec<AlikeCase>,
    /// Runs that used something which it concerns, newest first.
    pub uses: Vec<UseTold>,
    /// Those that are, by what officers decided.
    pub duplicates: Duplicates,
    /// The states it came to, with Unix seconds.
    pub history: Vec<(CaseState, i64)>,
    /// Times that run or ran.
    pub clocks: Vec<CaseClock>,
    /// Those that were made longer.
    pub extensions: Vec<ExtensionTold>,
    /// States that it can go to.
    pub next: Vec<&'static str>,
    /// Agreements of second officers.
    pub approvals: Vec<CaseApprovalRecord>,
    /// Orders to erase, and how many of them are carried out.
    pub erasures: (u64, u64),
    /// Who has copies, those first who are not settled, and how many are in which state.
    pub recipients: (Vec<RecipientTold>, Vec<(RecipientState, u64)>),
}

/// A case among others, for the officers who handle them.
#[derive(Clone, Debug)]
pub struct CaseOnBoard {
    /// Where it stands.
    pub record: CaseRecord,
    /// The states it came to, with Unix seconds.
    pub history: Vec<(CaseState, i64)>,
    /// Times that run.
    pub clocks: Vec<CaseClock>,
}

/// A case as everybody may see it: no claimant, no text.
#[derive(Clone, Debug)]
pub struct PublicCase {
    /// Its id.
    pub id: Uuid,
    /// Position of the statement that opened it.
    pub opened: LeafIndex,
    /// Class of its ground.
    pub class: String,
    /// Where it is.
    pub state: CaseState,
    /// The states it came to, with Unix seconds.
    pub history: Vec<(CaseState, i64)>,
    /// How many submissions were erased.
    pub erased: u64,
    /// Program and version of releases with something that it locks or had erased; none on a silent ground.
    pub releases: Vec<(String, String)>,
    /// How many took releases along with something that it takes down, by how far they are.
    pub recipients: Vec<(RecipientState, u64)>,
}

impl LegalService {
    /// A case, with everything that its officers need for the next step.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], or a failing store or vault.
    #[boxed]
    pub async fn case(&self, caller: &KeyRecord, case: Uuid) -> Result<CaseTold, ServiceError> {
        Ok(self.case_with_reader(caller, case).await?.0)
    }

    pub(super) async fn case_with_reader(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<(CaseTold, MatterReader), ServiceError> {
        let record = self.case_for(caller, case).await?;
        let concerned = self.concerned_by(case).await?;
        // Once some of its files are erased, the list is what it was only in the case's own records.
        let whole = concerned.iter().all(|it| it.files.as_ref().is_none_or(|it| !it.is_empty()));
        let named = (whole && !concerned.is_empty()).then(|| super::list::write(&concerned).0);
        let mut answers = Vec::new();
        for answer in self.kernel.ledger.parties().answers(case).await? {
            let bytes = self.small(case, answer.sha256).await?.unwrap_or_default();
            answers.push((answer, bytes));
        }
        let notice = self.notice_now(&record).await?;
        let policies = self.kernel.policies();
        let (reader, alike) = tokio::try_join!(
            Box::pin(self.reader_of(caller, &record, &concerned)),
            Box::pin(self.alike(caller, &record, &concerned, notice.as_ref()))
        )?;
        let told = CaseTold {
            extensions: self.extensions_told(&record, rules_of(&policies)?).await?,
            alike,
            uses: self.uses_in_case(caller, case, LeafIndex(u64::MAX)).await?,
            duplicates: self.kernel.ledger.parties().duplicates(case).await?,
            counter_notices: self.counters_told(case).await?,
            answers,
            named,
            concerned,
            notice: self.notice_of(&record).await?,
            entered: self.opening(&record).await?.and_then(|said| said.entered),
            history: self.kernel.ledger.legal().case_history(case).await?,
            clocks: self.clocks_of(&record).await?,
            next: self.next_states(&record)?,
            approvals: self.counted_approvals(case, record.step_leaf).await?,
            erasures: self.kernel.ledger.legal().erasures_of(case).await?,
            recipients: (
                self.recipients_told(case).await?,
                self.kernel.ledger.recipients().count_in(case).await?,
            ),
            record,
        };
        if Material::Correspondence.is_shown_to(reader) {
            return Ok((told, reader));
        }
        let (answers, counter_notices, alike) = Default::default();
        Ok((
            CaseTold { notice: None, entered: None, answers, counter_notices, alike, ..told },
            reader,
        ))
    }

    /// Cases that the caller handles, newest first: a page of those opened before `before`.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn cases(
        &self,
        caller: &KeyRecord,
        before: LeafIndex,
    ) -> Result<Vec<CaseRecord>, ServiceError> {
        let program = caller.program.as_str();
        self.kernel.authorize(Some(caller), Action::HandleCases, Thing::Program(program))?;
        let program = Some(program).filter(|program| *program != OPERATIONS);
        let mut cases = self.kernel.ledger.legal().cases(program, before, CASES_MAX).await?;
        cases.extend(self.referred(program, before, CASES_MAX).await?);
        cases.sort_unstable_by_key(|record| std::cmp::Reverse(record.opened));
        cases.truncate(CASES_MAX as usize);
        Ok(cases)
    }

    /// Public notices that are referred to a program, newest first.
    async fn referred(
        &self,
        program: Option<&str>,
        before: LeafIndex,
        limit: u32,
    ) -> Result<Vec<CaseRecord>, ServiceError> {
        let Some(program) = program else { return Ok(Vec::new()) };
        self.route_notices().await;
        Ok(self.kernel.ledger.notices().routed_to(program, before, limit).await?)
    }

    /// As [`Self::cases`], each with the states it came to and the times that run.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn board_of_cases(
        &self,
        caller: &KeyRecord,
        before: LeafIndex,
    ) -> Result<Vec<CaseOnBoard>, ServiceError> {
        let mut board = Vec::new();
        for record in self.cases(caller, before).await? {
            board.push(self.on_board(record).await?);
        }
        Ok(board)
    }

    /// Cases that are not closed, as above: what is due first comes first. A page of those after the first `from`,
    /// and whether there are more.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn open_cases(
        &self,
        caller: &KeyRecord,
        from: usize,
    ) -> Result<(Vec<CaseOnBoard>, bool), ServiceError> {
        let mut board = self.all_open(caller).await?;
        board.sort_unstable_by_key(|case| {
            let due = case.clocks.iter().map(|clock| clock.due).min();
            (due.is_none(), due, case.record.opened, case.record.id)
        });
        let has_more = board.len() > from.saturating_add(OPEN_MAX);
        Ok((board.into_iter().skip(from).take(OPEN_MAX).collect(), has_more))
    }

    /// The next deadline of each open case, in Unix seconds.
    #[boxed]
    pub async fn next_deadlines(
        &self,
        caller: &KeyRecord,
    ) -> Result<Vec<Option<i64>>, ServiceError> {
        let next = |case: &CaseOnBoard| case.clocks.iter().map(|clock| clock.due.timestamp()).min();
        Ok(self.all_open(caller).await?.iter().map(next).collect())
    }

    async fn all_open(&self, caller: &KeyRecord) -> Result<Vec<CaseOnBoard>, ServiceError> {
        let program = caller.program.as_str();
        self.kernel.authorize(Some(caller), Action::HandleCases, Thing::Program(program))?;
        let program = Some(program).filter(|program| *program != OPERATIONS);
        let mut board = self.pending_cases(program).await?;
        let referred = self.referred(program, LeafIndex(u64::MAX), u32::MAX).await?;
        let referred: HashSet<Uuid> = referred.iter().map(|record| record.id).collect();
        if !referred.is_empty() {
            let notices = self.pending_cases(Some(OPERATIONS)).await?;
            board.extend(notices.into_iter().filter(|it| referred.contains(&it.record.id)));
        }

        for case in board.iter_mut().filter(|case| case.clocks.iter().any(|clock| clock.overdue)) {
            let paused = self.paused_deadlines(&case.record).await?;
            case.clocks.retain(|clock| !paused.contains(&clock.name));
        }
        Ok(board)
    }

    /// Every case as everybody may see it, newest first: a page of those opened before `before`.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn public_cases(&self, before: LeafIndex) -> Result<Vec<PublicCase>, ServiceError> {
        let records = self.kernel.ledger.legal().cases(None, before, CASES_MAX).await?;
        let mut shown = Vec::with_capacity(records.len());
        for record in &records {
            shown.push(self.show(record).await?);
        }
        Ok(shown)
    }

    pub(super) async fn show(&self, record: &CaseRecord) -> Result<PublicCase, ServiceError> {
        let policies = self.kernel.policies();
        let ground = rules_of(&policies)?.ground(&record.ground);
        let class = ground.map_or("other", |ground| ground.public_class.as_str());
        let (state, history) = Box::pin(self.told_history(record)).await?;
        Ok(PublicCase {
            id: record.id,
            opened: record.opened,
            class: class.to_owned(),
            state,
            history,
            erased: self.kernel.ledger.legal().erasures_of(record.id).await?.1,
            releases: match ground.is_some_and(|ground| !ground.is_silent) {
                true => {
                    self.kernel
                        .ledger
                        .recipients()
                        .releases_affected(record.id, RELEASES_MAX)
                        .await?
                }
                false => Vec::new(),
            },
            recipients: self.kernel.ledger.recipients().count_in(record.id).await?,
        })
    }

    fn next_states(&self, record: &CaseRecord) -> Result<Vec<&'static str>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        let from = Some(state_of(record.state)?);
        let mut next: Vec<&'static str> =
            rules.next(from, ground).map(|transition| transition.to.as_str()).collect();
        next.sort_unstable();
        next.dedup();
        Ok(next)
    }

    pub(super) async fn notice_of(
        &self,
        record: &CaseRecord,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        match self.opening(record).await?.and_then(|said| said.notice_sha256) {
            Some(sha256) => self.small(record.id, sha256.0).await,
            None => Ok(None),
        }
    }

    /// What the statement says that opened a case; `None` once it is erased.
    pub(in crate::legal) async fn opening(
        &self,
        record: &CaseRecord,
    ) -> Result<Option<CaseOpened>, ServiceError> {
        let opened = self.kernel.payload_of(record.id, record.opened).await?;
        let Some((bytes, sealed)) = opened else { return Ok(None) };
        match Payload::parse(&bytes, sealed)? {
            Payload::CaseOpened(said) => Ok(Some(said.body().clone())),
            _ => Ok(None),
        }
    }

    pub(crate) async fn small(
        &self,
        id: Uuid,
        sha256: Hash,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        match self.kernel.vault.open_file(id, sha256, None).await {
            Ok(file) => Ok(Some(file.into_bytes().await.map_err(VaultError::from)?)),
            Err(VaultError::FileUnknown { .. }) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }
}
