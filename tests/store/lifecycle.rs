//! SQL repeats some rules of `lifecycle`, so that indexes can answer them. Each copy must agree with the pure function.

use attestry::store::{
    ledger::{
        AttestationSet, BATCH_ENTRIES_MAX, Candidate, Effect, Ledger, Outcome, Precondition,
        PublicWord, PurposeSet, SubmissionRecord,
    },
    legal::{ConcernedSubmission, Held},
    people::WorkFilter,
    releases::ReleaseDraft,
};
use attestry_lifecycle::{Decision, Event};
use attestry_policy::{clearance::AttestationKind, words::State};
use attestry_proof::{
    hash::Hash,
    payload::{case::CaseChannel, status::SubmissionStatus, withdrawal::Purpose},
    size::LeafIndex,
};
use attestry_store::{
    clearance::claims::ReviewClaims,
    identity::directory::Directory,
    legal::{inventory::Inventory, persons::Persons, scope::Scope},
};
use uuid::Uuid;

use crate::store::{
    candidates::{append, is_appended, place, said_by, thumbprint, with},
    combinations::{
        AFTER, BEFORE, OWNER, REVIEWER, Row, all, assert_selects, consistent, insert, vary,
    },
    engine::Engine,
};

/// More than any test has rows.
const LIMIT: u32 = 100_000;
const START: LeafIndex = LeafIndex(0);
const END: LeafIndex = LeafIndex(u64::MAX);
const TRAINING: u8 = 1 << Purpose::Training as u8;
/// The person who holds the reviewer's key.
const PERSON: Uuid = Uuid::from_u128(3 << 64);
const CASE: Uuid = Uuid::from_u128(4 << 64);

fn directory(ledger: &dyn Ledger) -> &dyn Directory {
    ledger.built_in().unwrap()
}

fn review_claims(ledger: &dyn Ledger) -> &dyn ReviewClaims {
    ledger.built_in().unwrap()
}

fn persons(ledger: &dyn Ledger) -> &dyn Persons {
    ledger.built_in().unwrap()
}

fn inventory(ledger: &dyn Ledger) -> &dyn Inventory {
    ledger.built_in().unwrap()
}

fn scope(ledger: &dyn Ledger) -> &dyn Scope {
    ledger.built_in().unwrap()
}

fn ids(records: Vec<SubmissionRecord>) -> Vec<Uuid> {
    records.into_iter().map(|record| record.id).collect()
}

fn purposes(bits: u8) -> PurposeSet {
    PurposeSet::from_bits(bits).unwrap()
}

async fn listed(ledger: &dyn Ledger, filter: WorkFilter) -> Vec<SubmissionRecord> {
    ledger.people().submissions_in("main", filter, END, LIMIT).await.unwrap()
}

async fn undecided(ledger: &dyn Ledger) -> Vec<Uuid> {
    ledger.people().submissions_undecided(LIMIT).await.unwrap()
}

async fn append_all(ledger: &dyn Ledger, candidates: &[Candidate]) -> Vec<Outcome> {
    let mut outcomes = Vec::new();
    for batch in candidates.chunks(BATCH_ENTRIES_MAX) {
        outcomes.extend(append(ledger, batch).await.outcomes);
    }
    outcomes
}

async fn insert_revoked_reviewer<E: Engine>(engine: &E) {
    let key = E::blob(&thumbprint(REVIEWER).0.0);
    let person = E::blob(PERSON.as_bytes());
    let sql = format!(
        "INSERT INTO signing_keys (thumbprint, public_key, roles, program, enrolled_index, revoked_index, version, person, revocation)
         VALUES ({key}, {key}, 'reviewer', 'main', 1, 2, 2, {person}, 2)"
    );
    engine.execute(sql).await;
}

/// Whether it is not final, and its current review has this verdict.
fn is_reviewed(row: &Row, accepted: bool) -> bool {
    let review = row.record.current_review();
    !row.lifecycle().is_final() && review.is_some_and(|review| review.accepted == accepted)
}

fn is_cleared(row: &Row) -> bool {
    !row.lifecycle().is_final() && !row.record.cleared.is_empty()
}

/// The condition of [`Decision::DueIfAccepted`].
fn is_cleared_or_accepted(row: &Row) -> bool {
    is_cleared(row) || is_reviewed(row, true)
}

pub async fn states_match(engine: &impl Engine) {
    let ledger = engine.open().await;
    let rows = insert(engine, all()).await;
    let records = listed(&*ledger, WorkFilter::All).await;
    assert_eq!(records.len(), rows.len());
    for (record, row) in records.iter().rev().zip(&rows) {
        assert_eq!(*record, row.record);
    }
    let people = ledger.people();
    let backlog = directory(&*ledger).backlog("main", 0).await.unwrap();
    // No submission has `Uncleared` as its state: it only names a search.
    for state in State::ALL.iter().copied().filter(|state| *state != State::Uncleared) {
        let found = people.submissions_at("main", Some(state), START..END, LIMIT).await.unwrap();
        let count = u32::try_from(found.len()).unwrap();
        assert_selects(&rows, ids(found), |row| row.lifecycle().state() == state);
        let counted = people.count_submissions("main", Some(state), START..END).await.unwrap();
        assert_eq!(counted.0, count, "{state}");
        let waiting = backlog.iter().find(|it| it.state == state.as_str());
        assert_eq!(waiting.map(|it| it.count), Some(count), "{state}");
    }
}

pub async fn due_public_statuses_match(engine: &impl Engine) {
    let ledger = engine.open().await;
    let mut published = vec![None];
    for status in SubmissionStatus::ALL.iter().copied() {
        let bits = if status == SubmissionStatus::Cleared { TRAINING } else { 0 };
        published.push(Some(PublicWord { status, purposes: purposes(bits) }));
    }
    let rows = vary(all(), &published, |row, word| row.record.published = word);
    let rows = insert(engine, rows).await;
    let due = ledger.people().submissions_due(LIMIT).await.unwrap();
    assert_selects(&rows, ids(due), |row| row.record.due_word().is_some());
}

pub async fn work_lists_match(engine: &impl Engine) {
    let ledger = engine.open().await;
    let scans = [None, Some(BEFORE), Some(AFTER)];
    let rows = vary(consistent(), &scans, |row, scan| row.record.scan = scan);
    let rows = insert(engine, rows).await;
    insert_revoked_reviewer(engine).await;

    let is_waiting = |row: &Row| {
        let needs_review =
            row.record.attested.is_complete() && row.record.current_review().is_none();
        needs_review && row.lifecycle().obstacle_to_change().is_none()
    };
    assert_selects(&rows, ids(listed(&*ledger, WorkFilter::Waiting).await), is_waiting);
    let unclaimed =
        review_claims(&*ledger).unclaimed("main", thumbprint(REVIEWER), 0, START, LIMIT);
    let unclaimed = unclaimed.await.unwrap().into_iter().map(|(id, _)| id);
    assert_selects(&rows, unclaimed, |row| is_waiting(row) && !row.lifecycle().files_locked());

    let sent_back = listed(&*ledger, WorkFilter::SentBack).await;
    assert_selects(&rows, ids(sent_back), |row| is_reviewed(row, false));
    let accepted = persons(&*ledger).accepted_by_revoked("main", END, LIMIT).await.unwrap();
    assert_selects(&rows, accepted, |row| is_reviewed(row, true));
    assert_selects(&rows, ids(listed(&*ledger, WorkFilter::Cleared).await), is_cleared);

    let unscanned = ledger.people().submissions_unscanned(LIMIT).await.unwrap();
    assert_selects(&rows, ids(unscanned), |row| {
        let is_outdated = row.record.scan < row.record.last_attested;
        row.record.attested.is_complete() && is_outdated && !row.lifecycle().is_final()
    });
}

pub async fn release_filters_match<E: Engine>(engine: &E) {
    let ledger = engine.open().await;
    let rows = vary(consistent(), &[false, true], |row, value| row.is_decision_due = value);
    let rows = insert(engine, rows).await;
    let draft = |version: &str| ReleaseDraft {
        id: Uuid::new_v4(),
        program: "main".into(),
        version: version.into(),
        purpose: Purpose::Training,
        prepared_at: 10,
    };
    let (everything, chosen) = (draft("1"), draft("2"));
    let releases = ledger.releases();
    releases.begin_release(&everything, 0).await.unwrap();
    releases.begin_release(&chosen, 0).await.unwrap();
    let (release, hash) = (E::blob(everything.id.as_bytes()), E::blob(&[7; 32]));
    let sql = format!(
        "INSERT INTO clearances (submission, purpose, leaf_hash, request, deliverable)
             SELECT id, {TRAINING}, {hash}, {hash}, {hash} FROM submissions;
         INSERT INTO release_members (release, submission, request, deliverable, clearance)
             SELECT {release}, id, {hash}, {hash}, {hash} FROM submissions"
    );
    engine.execute(sql).await;
    let is_open = |row: &Row| {
        row.record.cleared.contains(Purpose::Training) && row.lifecycle().may_be_cleared()
    };

    let members = releases.release_members(everything.id, None, LIMIT).await.unwrap();
    let current = members.iter().filter(|it| it.current).map(|it| it.member.submission);
    assert_selects(&rows, current, is_open);

    releases.choose_members(&chosen, None, LIMIT).await.unwrap();
    let members = releases.release_members(chosen.id, None, LIMIT).await.unwrap();
    let members = members.iter().map(|it| it.member.submission);
    assert_selects(&rows, members, |row| is_open(row) && !row.is_decision_due);
}

pub async fn legal_filters_match<E: Engine>(engine: &E) {
    let ledger = engine.open().await;
    let rows = insert(engine, consistent()).await;
    let has_content = |row: &Row| row.lifecycle().has_content();
    let may_be_erased = |row: &Row| has_content(row) && !row.is_held;

    let work = persons(&*ledger).work_of(thumbprint(OWNER), None, LIMIT).await.unwrap();
    let count = u64::try_from(work.len()).unwrap();
    assert_selects(&rows, work, has_content);
    assert_eq!(inventory(&*ledger).count_submissions(None).await.unwrap(), count);
    let kept = ledger.retention().kept("main", 0, None, LIMIT).await.unwrap();
    assert_selects(&rows, kept.iter().map(|it| it.submission), has_content);
    let expired = ledger.retention().over("main", 0, LIMIT).await.unwrap();
    assert_selects(&rows, expired, may_be_erased);

    // One case lists every row, and is the cause of each quarantine.
    let (case, hash) = (E::blob(CASE.as_bytes()), E::blob(&[7; 32]));
    let sql = format!(
        "INSERT INTO cases (id, program, ground, channel, state, step_leaf, step_index, opened_index, concerned)
             VALUES ({case}, 'main', 'court-order', 'officer', 'received', {hash}, 1, 1, {hash});
         INSERT INTO case_submissions (submission, case_id, locked) SELECT id, {case}, quarantined FROM submissions"
    );
    engine.execute(sql).await;
    let left = ledger.legal().left_in(CASE, false, None, LIMIT).await.unwrap();
    assert_selects(&rows, left.iter().map(|it| it.submission), |row| !row.lifecycle().is_erased());
    let free = ledger.legal().left_in(CASE, true, None, LIMIT).await.unwrap();
    assert_selects(&rows, free.iter().map(|it| it.submission), may_be_erased);
    let claims = scope(&*ledger).claims().await.unwrap();
    assert_selects(&rows, claims.iter().map(|it| it.submission), |row| {
        row.lifecycle().is_quarantined() && !row.lifecycle().is_erased()
    });
}

/// The rows for which a statement with this precondition is appended.
async fn admitted(
    ledger: &dyn Ledger,
    rows: &[Row],
    precondition: impl Fn(Uuid) -> Precondition,
) -> Vec<Uuid> {
    let candidate = |row: &Row| with(vec![precondition(row.record.id)], vec![]);
    let outcomes = append_all(ledger, &Vec::from_iter(rows.iter().map(candidate))).await;
    let appended = rows.iter().zip(outcomes).filter(|(_, outcome)| is_appended(outcome));
    appended.map(|(row, _)| row.record.id).collect()
}

pub async fn preconditions_match(engine: &impl Engine) {
    let ledger = engine.open().await;
    let rows = insert(engine, consistent()).await;
    let owner = thumbprint(OWNER);
    let owned = |submission, may_be_withdrawn| Precondition::SubmissionOf {
        submission,
        owner,
        program: "main".into(),
        may_be_withdrawn,
    };
    let found = admitted(&*ledger, &rows, |id| owned(id, false)).await;
    assert_selects(&rows, found, |row| row.lifecycle().obstacle_to_change().is_none());
    let found = admitted(&*ledger, &rows, |id| owned(id, true)).await;
    assert_selects(&rows, found, |row| row.lifecycle().has_content());
    let found =
        admitted(&*ledger, &rows, |submission| Precondition::NotOrdered { submission }).await;
    assert_selects(&rows, found, |row| row.lifecycle().has_content());
    let found = admitted(&*ledger, &rows, |submission| Precondition::NotHeld { submission }).await;
    assert_selects(&rows, found, |row| !row.is_held);
}

pub async fn repeated_decisions_match(engine: &impl Engine) {
    let ledger = engine.open().await;
    let rows = insert(engine, consistent()).await;
    insert_revoked_reviewer(engine).await;
    ledger.people().add_profile(PERSON, b"profile").await.unwrap();
    assert_selects(&rows, undecided(&*ledger).await, |row| is_reviewed(row, true));

    engine.execute("UPDATE submissions SET decision_due = 0".to_owned()).await;
    let hold =
        Effect::PlaceHold { hold: Uuid::new_v4(), program: "main".into(), on: Held::Program };
    place(&*ledger, with(vec![], vec![hold])).await;
    assert_selects(&rows, undecided(&*ledger).await, is_cleared_or_accepted);
}

fn statement(submission: Uuid, event: Event) -> Candidate {
    let reviewed =
        |accepted| Effect::Reviewed { submission, accepted, reviewer: thumbprint(REVIEWER) };
    let decided = |bits, granted| Effect::Cleared {
        submission,
        purposes: purposes(bits),
        granted,
        files: None,
    };
    let effect = match event {
        Event::Attested => {
            let kind = AttestationSet::of(AttestationKind::Effort);
            let effects = vec![Effect::Attested { submission, kind }];
            return Candidate { effects, ..said_by(OWNER, submission, true) };
        }
        Event::Accepted => reviewed(true),
        Event::SentBack => reviewed(false),
        Event::Scanned => Effect::Scanned { submission },
        Event::Cleared(bits) => decided(bits, true),
        Event::Refused(bits) => decided(bits, false),
        Event::Narrowed(bits) => Effect::Withdraw { submission, purposes: Some(purposes(bits)) },
        Event::Withdrawn => Effect::Withdraw { submission, purposes: None },
    };
    with(vec![], vec![effect])
}

/// A change is carried out twice: in the table, and in memory for the later statements of its batch.
pub async fn changes_match(engine: &impl Engine) {
    const EVENTS: [Event; 8] = [
        Event::Attested,
        Event::Accepted,
        Event::SentBack,
        Event::Scanned,
        Event::Cleared(TRAINING),
        Event::Refused(TRAINING),
        Event::Narrowed(TRAINING),
        Event::Withdrawn,
    ];
    let ledger = engine.open().await;
    let mut before = vary(consistent(), &[false, true], |row, value| row.is_decision_due = value);
    // No change reads these flags, and each row costs a statement for each event.
    before
        .retain(|row| !row.is_held && !row.record.quarantined && row.record.attested.is_complete());
    // A withdrawal leaves nothing cleared.
    before.retain(|row| !row.record.withdrawn || row.record.cleared.is_empty());
    let (mut events, mut rows) = (Vec::new(), Vec::new());
    for event in EVENTS {
        // A precondition refuses an attestation about work that has no content.
        for row in
            before.iter().filter(|row| event != Event::Attested || row.lifecycle().has_content())
        {
            events.push(event);
            rows.push(row.clone());
        }
    }
    let rows = insert(engine, rows).await;
    let cleared = |row: &Row, event: Event| {
        purposes(event.change().cleared(row.record.cleared.bits(), row.record.withdrawn))
    };

    let mut candidates = Vec::new();
    for (row, event) in rows.iter().zip(events.iter().copied()) {
        let submission = row.record.id;
        let said = match event {
            Event::Attested | Event::Accepted | Event::SentBack => {
                LeafIndex(candidates.len() as u64)
            }
            _ => row.record.said,
        };
        let standing = Precondition::Standing { submission, said, cleared: cleared(row, event) };
        candidates.extend([statement(submission, event), with(vec![standing], vec![])]);
    }
    let outcomes = append_all(&*ledger, &candidates).await;

    let records = listed(&*ledger, WorkFilter::All).await;
    let due = undecided(&*ledger).await;
    for (at, after) in records.iter().rev().enumerate() {
        let (row, event) = (&rows[at], events[at]);
        let change = event.change();
        let is_due = match change.decision {
            Decision::Unchanged => row.is_decision_due,
            Decision::Due => true,
            Decision::DueIfAccepted => row.is_decision_due || is_cleared_or_accepted(row),
            Decision::NotDue => false,
        };
        assert!(outcomes[2 * at..2 * at + 2].iter().all(is_appended), "{event:?} {row:#?}");
        assert_eq!(after.cleared, cleared(row, event), "{event:?} {row:#?}");
        assert_eq!(after.withdrawn, row.record.withdrawn || change.withdraws, "{event:?} {row:#?}");
        assert_eq!(due.contains(&after.id), is_due, "{event:?} {row:#?}");
    }
}

pub async fn a_quarantine_applies_within_its_batch(engine: &impl Engine) {
    let ledger = engine.open().await;
    let [quarantined, only_listed] = [1, 2].map(Uuid::from_u128);
    append(&*ledger, &[said_by(OWNER, quarantined, false), said_by(OWNER, only_listed, false)])
        .await;
    let opened = |submission, lock| {
        let effect = Effect::OpenCase {
            case: Uuid::new_v4(),
            program: "main".into(),
            ground: "court-order".into(),
            channel: CaseChannel::Officer,
            link: None,
            concerned: Some((Hash([7; 32]), vec![ConcernedSubmission { submission, files: None }])),
            lock,
            at: 0,
        };
        with(vec![], vec![effect])
    };
    let batch = [
        opened(quarantined, true),
        opened(only_listed, false),
        said_by(OWNER, quarantined, false),
        said_by(OWNER, quarantined, true),
        said_by(OWNER, only_listed, false),
    ];
    let outcomes = append(&*ledger, &batch).await.outcomes;
    assert_eq!(Vec::from_iter(outcomes.iter().map(is_appended)), [true, true, false, true, true]);
}
