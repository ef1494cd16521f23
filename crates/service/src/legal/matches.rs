//! A hold by search also covers the submissions that match its keywords later, and the drafts that match at any time.
//!
//! A hold of `operations` on a contractor likewise covers the work of whoever has their address in another program.
//!
//! The officer signed the keywords or the key. The service logs each later match in its own name, as its access to the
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
        hold::{HeldByQuery, HoldScope},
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
    holds::{HoldTold, keeper_of, keywords_of, programs_of},
    inventory::{ItemKind, ItemRecord},
    search::alternatives,
};
use crate::{
    ServiceError, boxed,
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
/// How often the job matches drafts, and how long it reads new ones each time.
const DRAFTS_EVERY: Duration = Duration::from_secs(5);
const DRAFTS_WITHIN: Duration = Duration::from_millis(500);

/// Whether submissions can come under a hold with this scope after it was placed.
fn matches_later((_, scope): &&(HoldRecord, HoldScope)) -> bool {
    keywords_of(scope).is_some() || matches!(scope, HoldScope::Contractor(_))
}

/// Whether a hold with this scope also covers erased work, of which consumers may have copies.
const fn covers_erased(scope: &HoldScope) -> bool {
    matches!(scope, HoldScope::Contractor(_))
}

/// The alternatives in keywords that an officer signed. An unsupported operator is taken as a word.
fn signed(words: &str) -> Vec<String> {
    alternatives(words).unwrap_or_else(|_| vec![words.to_owned()])
}

/// What this process remembers between rounds. Losing it costs one search for each hold.
#[derive(Default)]
pub(super) struct Watch {
    /// The scope of each active hold that lists submissions; `None` unless it is a search.
    scopes: HashMap<Uuid, Option<HoldScope>>,
    /// When drafts were last matched.
    drafts_at: Option<Instant>,
    /// The next log entry and the number of unread submissions of the index that was last searched.
    searched: Option<(u64, u64)>,
    paused_until: Option<Instant>,
}

impl LegalService {
    /// Puts new matches under their holds, as far as the search index has them. Idempotent.
    pub(crate) async fn hold_later_matches(&self) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.coverage();
        let mut watch = self.hold_watch.lock().await;
        if watch.paused_until.is_some_and(|until| Instant::now() < until) {
            return Ok(());
        }
        let searches = self.searches(store, &mut watch).await?;
        if searches.is_empty() {
            return Ok(());
        }
        if watch.drafts_at.is_none_or(|at| at.elapsed() >= DRAFTS_EVERY) {
            Box::pin(self.hold_drafts(store, &searches, DRAFTS_WITHIN)).await?;
            watch.drafts_at = Some(Instant::now());
        }
        let index = Some(self.index_state().await?);
        if index == watch.searched {
            return Ok(());
        }
        let (started, mut due) = (Instant::now(), Vec::new());
        for (hold, scope) in searches.iter().filter(matches_later) {
            let matches = self.new_matches(store, hold, scope).await?;
            due.extend(matches.into_iter().map(|submission| ((hold.id, scope), submission)));
        }
        let took = started.elapsed();
        watch.paused_until = (took > SLOW).then(|| Instant::now() + took * PAUSE_FACTOR);
        let mut is_complete = true;
        for page in due.chunks(PAGE) {
            let mut holding = Vec::new();
            for (hold, submission) in page {
                holding.push(self.hold_match(store, *hold, (*submission, *submission)));
            }
            for (held, (_, submission)) in join_all(holding).await.into_iter().zip(page) {
                is_complete &= held.is_ok();
                left_for_later(*submission, held);
            }
        }
        watch.searched = index.filter(|_| is_complete);
        Ok(())
    }

    /// Puts the new matches of one hold under it without waiting for the job, which may be paused or behind the log.
    pub(super) async fn hold_matches_now(
        &self,
        store: &dyn Coverage,
        id: Uuid,
    ) -> Result<(), ServiceError> {
        let searches = self.searches(store, &mut *self.hold_watch.lock().await).await?;
        let Some((hold, scope)) =
            searches.iter().filter(matches_later).find(|(hold, _)| hold.id == id)
        else {
            return Ok(());
        };
        self.wait_for_index(scope).await?;
        // Keeps the job from logging the same matches. Other holds must not wait for the index, so it is locked last.
        let _watch = self.hold_watch.lock().await;
        for submission in self.new_matches(store, hold, scope).await? {
            self.hold_match(store, (id, scope), (submission, submission)).await?;
        }
        Ok(())
    }

    /// Brings the search index up to date, if a hold with this scope depends on it.
    async fn wait_for_index(&self, scope: &HoldScope) -> Result<(), ServiceError> {
        if keywords_of(scope).is_some() {
            self.intake.follow_log_within(Duration::MAX).await?;
            self.intake.read_all_texts().await?;
        }
        Ok(())
    }

    /// Puts every matching draft, and those of these submissions that match, under their holds. Whatever destroys or
    /// replaces a draft's files or a person's data calls this first, with the IDs of the drafts too, because a
    /// submission's hold covers both.
    ///
    /// Returns the submissions that could not be indexed `within` this time: they may still match.
    pub(crate) async fn hold_matches_among(
        &self,
        submissions: &[Uuid],
        within: Duration,
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let mut unindexed = HashSet::new();
        let store = self.kernel.ledger.coverage();
        let searches = self.searches(store, &mut *self.hold_watch.lock().await).await?;
        if searches.is_empty() {
            return Ok(unindexed);
        }
        let has_keywords = searches.iter().any(|(_, scope)| keywords_of(scope).is_some());
        if has_keywords {
            Box::pin(self.retry_before_destruction(submissions)).await?;
        }
        Box::pin(self.hold_drafts(store, &searches, Duration::MAX)).await?;
        let mut logged = Vec::new();
        for page in submissions.chunks(PAGE) {
            let records = self.kernel.ledger.people().submissions_among(page).await?;
            logged.extend(records.into_iter().map(|record| record.id));
        }
        if logged.is_empty() {
            return Ok(unindexed);
        }
        if has_keywords {
            unindexed = Box::pin(self.intake.index_within(&logged, within)).await?;
        }
        if unindexed.len() == logged.len() {
            return Ok(unindexed);
        }
        // Keeps the job from logging the same matches.
        let _watch = self.hold_watch.lock().await;
        for (hold, scope) in searches.iter().filter(matches_later) {
            let matches = self.new_matches(store, hold, scope).await?;
            for &id in logged.iter().filter(|id| matches.contains(id)) {
                self.hold_match(store, (hold.id, scope), (id, id)).await?;
            }
        }
        Ok(unindexed)
    }

    /// Puts every draft that matches under its hold.
    pub(super) async fn hold_matching_drafts(&self) -> Result<(), ServiceError> {
        Box::pin(self.hold_matches_among(&[], Duration::ZERO)).await.map(drop)
    }

    async fn hold_drafts(
        &self,
        store: &dyn Coverage,
        searches: &[(HoldRecord, HoldScope)],
        within: Duration,
    ) -> Result<(), ServiceError> {
        let index = self.index_items_of(&[ItemKind::Draft], within).await?;
        for (hold, scope) in searches {
            let (placed, only) =
                (self.kernel.entry(hold.placed).await?, programs_of(&hold.program));
            let mut drafts = Vec::new();
            if let Some(words) = keywords_of(scope) {
                let officer = self.kernel.key(Thumbprint(placed.issuer)).await?;
                drafts = self.items_matching(&index, (&officer, only), &signed(words)).await?;
            } else if let HoldScope::Contractor(key) = scope {
                for person in self.in_other_programs(key.0).await? {
                    drafts.extend(index.drafts_of(person.id));
                }
            } else if let Some(key) = keeper_of(scope)
                && let Some(person) = self.kernel.ledger.key(key).await?.and_then(|key| key.person)
            {
                // Such a hold covers what its custodian had when it was placed.
                let at = self.kernel.ledger.committed_at(&[hold.placed]).await?.pop().flatten();
                let had = |it: &&ItemRecord| at.is_none_or(|at| it.stored_at * 1000 <= at);
                drafts.extend(index.drafts_of(person).filter(had));
            }
            drafts.retain(|it| {
                it.kind == ItemKind::Draft && only.is_none_or(|only| only == it.program)
            });
            if drafts.is_empty() {
                continue;
            }
            let held: HashSet<Uuid> =
                self.kernel.ledger.inventory().drafts_under(hold.id).await?.into_iter().collect();
            for draft in drafts.into_iter().filter(|it| !held.contains(&it.id)) {
                let stored = self.kernel.destroyer().portal_draft(draft.id).await?;
                let is_gone = self.kernel.vault.not_destroyed(&[draft.vault_id]).await?.is_empty();
                if stored.is_some() && !is_gone {
                    self.hold_match(store, (hold.id, scope), (draft.id, draft.vault_id)).await?;
                }
            }
        }
        Ok(())
    }

    /// Whether one of these submissions of `program` is a match that is not under its hold yet. It waits until
    /// they are indexed and logs nothing, so that a step can be judged by it.
    pub(super) async fn is_held_by_search(
        &self,
        program: &str,
        submissions: &BTreeSet<Uuid>,
    ) -> Result<bool, ServiceError> {
        let store = self.kernel.ledger.coverage();
        let mut watch = self.hold_watch.lock().await;
        let searches = self.searches(store, &mut watch).await?;
        drop(watch);
        for (hold, scope) in searches.iter().filter(matches_later) {
            if programs_of(&hold.program).is_some_and(|only| only != program) {
                continue;
            }
            if keywords_of(scope).is_some() {
                let ids = Vec::from_iter(submissions.iter().copied());
                Box::pin(self.retry_before_destruction(&ids)).await?;
                Box::pin(self.intake.index_within(&ids, Duration::MAX)).await?;
            }
            if self.matches_of(hold, scope).await?.iter().any(|id| submissions.contains(id)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The submissions that a hold covers without naming them, because they matched its keywords later.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn later_matches(&self, hold: &HoldTold) -> Result<Vec<Uuid>, ServiceError> {
        Ok(self.kernel.ledger.coverage().later_matches(hold.record.id).await?)
    }

    /// How many submissions and drafts of a program have files that a hold by search cannot read in full, and the
    /// newest of the submissions.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn unreadable_for_holds(
        &self,
        officer: &KeyRecord,
        program: &str,
    ) -> Result<(u64, Vec<Uuid>), ServiceError> {
        self.kernel.authorize(Some(officer), Action::PlaceHold, Thing::Program(program))?;
        let unread =
            self.kernel.ledger.texts().unread(programs_of(program), UNREADABLE_LISTED).await?;
        let items = Box::pin(self.unreadable_items(officer, programs_of(program))).await?;
        let drafts = items.iter().filter(|it| it.kind == ItemKind::Draft).count() as u64;
        Ok((unread.total + drafts, unread.newest.into_iter().map(|(id, _)| id).collect()))
    }

    /// The active holds by search, with their scopes.
    async fn searches(
        &self,
        store: &dyn Coverage,
        watch: &mut Watch,
    ) -> Result<Vec<(HoldRecord, HoldScope)>, ServiceError> {
        let (mut known, mut found) = (HashMap::new(), Vec::new());
        for hold in store.listing_holds().await? {
            let scope = if let Some(scope) = watch.scopes.get(&hold.id) {
                scope.clone()
            } else {
                (watch.searched, watch.drafts_at) = (None, None);
                match self.said_of(&hold).await?.map(|said| said.scope) {
                    // What it lists is in the ledger.
                    Some(HoldScope::Query(found)) => {
                        Some(HoldScope::Query(HeldByQuery { submissions: Vec::new(), ..found }))
                    }
                    person @ Some(HoldScope::Contractor(_)) => person,
                    _ => None,
                }
            };
            known.insert(hold.id, scope.clone());
            found.extend(scope.map(|scope| (hold, scope)));
        }
        watch.scopes = known;
        Ok(found)
    }

    async fn index_state(&self) -> Result<(u64, u64), ServiceError> {
        let progress = self.kernel.ledger.search().progress().await?;
        let unread = self.kernel.ledger.texts().count_due().await?;
        Ok((progress.map_or(0, |progress| progress.next.0), unread))
    }

    /// What the officer who placed a hold would find by its keywords now; some may be of other programs.
    async fn matches_of(
        &self,
        hold: &HoldRecord,
        scope: &HoldScope,
    ) -> Result<Vec<Uuid>, ServiceError> {
        if let HoldScope::Contractor(key) = scope {
            return self.work_by(&self.in_other_programs(key.0).await?).await;
        }
        let Some(words) = keywords_of(scope) else { return Ok(Vec::new()) };
        let officer = Thumbprint(self.kernel.entry(hold.placed).await?.issuer);
        let officer = self.kernel.key(officer).await?;
        self.all_matching(&officer, programs_of(&hold.program), &signed(words)).await
    }

    async fn new_matches(
        &self,
        store: &dyn Coverage,
        hold: &HoldRecord,
        scope: &HoldScope,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let covered: HashSet<Uuid> = store.covered(hold.id, u32::MAX).await?.into_iter().collect();
        let mut found = self.matches_of(hold, scope).await?;
        found.retain(|id| !covered.contains(id));
        let mut matches = BTreeSet::new();
        for page in found.chunks(PAGE) {
            for record in self.kernel.ledger.people().submissions_among(page).await? {
                if programs_of(&hold.program).is_none_or(|only| only == record.program)
                    && (record.lifecycle().has_content() || covers_erased(scope))
                {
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
        (hold, scope): (Uuid, &HoldScope),
        (submission, stored_under): (Uuid, Uuid),
    ) -> Result<(), ServiceError> {
        let note = Line::new(&format!("Matches the keywords of legal hold {hold}"))
            .map_err(|error| ServiceError::Malformed { what: "hold", reason: error.to_string() })?;
        let body = Access {
            subject: SubmissionId(stored_under),
            by: KeyId(self.kernel.log.signers().service.public_key().thumbprint()),
            act: AccessAct::View,
            object: AccessObject::Record,
            purpose: AccessPurpose::Legal,
            note: Some(note),
            accessed_at: timestamp(self.kernel.clock.now())?,
            session: SessionMethod::Token,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let mut facts = vec![Precondition::HoldInPlace { hold }];
        facts.extend((!covers_erased(scope)).then_some(Precondition::NotOrdered { submission }));
        let subject = Subject::Submission(stored_under);
        let logged = self.kernel.state_sealed(subject, &payload, (facts, Vec::new())).await?;
        Ok(store.add_match(hold, submission, logged.index).await?)
    }
}
