//! A hold by search also covers the submissions that match its keywords later.
//!
//! The officer signed the keywords. The service logs each later match in its own name, as its access to the
//! submission, and then puts the submission under the hold.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    time::{Duration, Instant},
};

use attestry_proof::{
    cose::Subject,
    key::Thumbprint,
    payload::{
        Payload, Record,
        access::{Access, AccessAct, AccessObject, AccessPurpose, SessionMethod},
        fields::{KeyId, Salt, SubmissionId},
        text::Line,
    },
};
use attestry_store::{
    ledger::{KeyRecord, Precondition},
    legal::{HoldRecord, coverage::Coverage},
};
use futures_util::future::join_all;
use uuid::Uuid;

use super::{
    LegalService,
    holds::{HoldTold, keywords_of},
};
use crate::{
    ServiceError,
    clearance::status::left_for_later,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
    },
};

/// Submissions that are looked up, and matches that are logged, at once.
const PAGE: usize = 200;
/// Submissions with unreadable files that are named.
const UNREADABLE_LISTED: u32 = 50;
/// Searches that take longer than this are followed by a pause of [`PAUSE_FACTOR`] times their duration.
const SLOW: Duration = Duration::from_millis(100);
const PAUSE_FACTOR: u32 = 10;

/// What this process remembers between rounds. Losing it costs one search for each hold.
#[derive(Default)]
pub(super) struct Watch {
    /// The keywords of each active hold that lists submissions; `None` if it has none.
    keywords: HashMap<Uuid, Option<String>>,
    /// The next log entry and the number of unread submissions of the index that was last searched.
    searched: Option<(u64, u64)>,
    paused_until: Option<Instant>,
}

impl LegalService {
    /// Puts new matches under their holds, as far as the search index has them. Idempotent.
    pub(crate) async fn hold_later_matches(&self) -> Result<(), ServiceError> {
        let Some(store) = self.kernel.ledger.legal().coverage() else { return Ok(()) };
        let mut watch = self.hold_watch.lock().await;
        if watch.paused_until.is_some_and(|until| Instant::now() < until) {
            return Ok(());
        }
        let holds = self.holds_by_search(store, &mut watch).await?;
        if holds.is_empty() {
            return Ok(());
        }
        let index = Some(self.index_state().await?);
        if index == watch.searched {
            return Ok(());
        }
        let (started, mut due) = (Instant::now(), Vec::new());
        for (hold, words) in &holds {
            let matches = self.new_matches(store, hold, words).await?;
            due.extend(matches.into_iter().map(|submission| (hold.id, submission)));
        }
        let took = started.elapsed();
        watch.paused_until = (took > SLOW).then(|| Instant::now() + took * PAUSE_FACTOR);
        let mut is_complete = true;
        for page in due.chunks(PAGE) {
            let mut holding = Vec::new();
            for (hold, submission) in page {
                holding.push(self.hold_match(store, *hold, *submission));
            }
            for (held, (_, submission)) in join_all(holding).await.into_iter().zip(page) {
                is_complete &= held.is_ok();
                left_for_later(*submission, held);
            }
        }
        watch.searched = index.filter(|_| is_complete);
        Ok(())
    }

    /// Whether one of these submissions of `program` is a match that is not under its hold yet. It waits for the
    /// index and changes nothing, so that a step can be judged by it.
    pub(super) async fn is_held_by_search(
        &self,
        program: &str,
        submissions: &BTreeSet<Uuid>,
    ) -> Result<bool, ServiceError> {
        let Some(store) = self.kernel.ledger.legal().coverage() else { return Ok(false) };
        let mut watch = self.hold_watch.lock().await;
        let holds = self.holds_by_search(store, &mut watch).await?;
        drop(watch);
        for (hold, words) in &holds {
            if hold.program != program {
                continue;
            }
            self.intake.follow_log_within(Duration::MAX).await?;
            self.intake.read_all_texts().await?;
            if self.matches_of(hold, words).await?.iter().any(|id| submissions.contains(id)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The submissions that a hold covers without naming them, because they matched its keywords later.
    ///
    /// # Errors
    /// A failing store.
    pub(super) async fn later_matches(&self, hold: &HoldTold) -> Result<Vec<Uuid>, ServiceError> {
        match self.kernel.ledger.legal().coverage() {
            Some(store) => Ok(store.later_matches(hold.record.id).await?),
            None => Ok(Vec::new()),
        }
    }

    /// How many submissions of a program have files that a hold by search cannot read in full, and the newest of
    /// them.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    pub(super) async fn unreadable_for_holds(
        &self,
        officer: &KeyRecord,
        program: &str,
    ) -> Result<(u64, Vec<Uuid>), ServiceError> {
        self.kernel.authorize(Some(officer), Action::PlaceHold, Thing::Program(program))?;
        let Some(texts) = self.intake.texts() else { return Ok((0, Vec::new())) };
        let unread = texts.unread(Some(program), UNREADABLE_LISTED).await?;
        Ok((unread.total, unread.newest.into_iter().map(|(id, _)| id).collect()))
    }

    /// The active holds by search, with their keywords.
    async fn holds_by_search(
        &self,
        store: &dyn Coverage,
        watch: &mut Watch,
    ) -> Result<Vec<(HoldRecord, String)>, ServiceError> {
        let (mut known, mut found) = (HashMap::new(), Vec::new());
        for hold in store.listing_holds().await? {
            let words = if let Some(words) = watch.keywords.get(&hold.id) {
                words.clone()
            } else {
                watch.searched = None;
                let said = self.said_of(&hold).await?;
                said.and_then(|said| keywords_of(&said.scope).map(str::to_owned))
            };
            known.insert(hold.id, words.clone());
            found.extend(words.map(|words| (hold, words)));
        }
        watch.keywords = known;
        Ok(found)
    }

    async fn index_state(&self) -> Result<(u64, u64), ServiceError> {
        let progress = self.kernel.ledger.search().progress().await?;
        let unread = match self.intake.texts() {
            Some(texts) => texts.count_due().await?,
            None => 0,
        };
        Ok((progress.map_or(0, |progress| progress.next.0), unread))
    }

    /// What the officer who placed a hold would find by its keywords now; some may be of other programs.
    async fn matches_of(&self, hold: &HoldRecord, words: &str) -> Result<Vec<Uuid>, ServiceError> {
        let officer = Thumbprint(self.kernel.entry(hold.placed).await?.issuer);
        let officer = self.kernel.key(officer).await?;
        self.all_matching(&officer, &hold.program, words).await
    }

    async fn new_matches(
        &self,
        store: &dyn Coverage,
        hold: &HoldRecord,
        words: &str,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let covered: HashSet<Uuid> = store.covered(hold.id, u32::MAX).await?.into_iter().collect();
        let mut found = self.matches_of(hold, words).await?;
        found.retain(|id| !covered.contains(id));
        let mut matches = BTreeSet::new();
        for page in found.chunks(PAGE) {
            for record in self.kernel.ledger.people().submissions_among(page).await? {
                if record.program == hold.program && !record.ordered {
                    matches.insert(record.id);
                }
            }
        }
        Ok(matches)
    }

    /// After a crash between the two writes, the match is found and logged again.
    async fn hold_match(
        &self,
        store: &dyn Coverage,
        hold: Uuid,
        submission: Uuid,
    ) -> Result<(), ServiceError> {
        let note = Line::new(&format!("Matches the keywords of legal hold {hold}"))
            .map_err(|error| ServiceError::Malformed { what: "hold", reason: error.to_string() })?;
        let body = Access {
            subject: SubmissionId(submission),
            by: KeyId(self.kernel.log.signers().service.public_key().thumbprint()),
            act: AccessAct::View,
            object: AccessObject::Record,
            purpose: AccessPurpose::Legal,
            note: Some(note),
            accessed_at: timestamp(self.kernel.clock.now())?,
            session: SessionMethod::Token,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let facts =
            vec![Precondition::HoldInPlace { hold }, Precondition::NotOrdered { submission }];
        let subject = Subject::Submission(submission);
        let logged = self.kernel.state_sealed(subject, &payload, (facts, Vec::new())).await?;
        Ok(store.add_match(hold, submission, logged.index).await?)
    }
}
