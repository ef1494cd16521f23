//! Holds, cases and orders to erase: what is due is found, in pages, and what stops it is known.

use attestry::store::{
    ledger::{Candidate, Effect, Outcome, Precondition},
    legal::{ConcernedSubmission, Held},
    parties::PartyChange,
};
use attestry_proof::{
    hash::Hash,
    payload::case::{AnswerSays, CaseChannel, CaseState},
    size::LeafIndex,
};
use uuid::Uuid;

use crate::store::{
    candidates::{append, append_one, is_appended, place, said_by, thumbprint, with},
    engine::Engine,
};

const CASE: Uuid = Uuid::from_u128(1 << 100);

fn work(number: u128) -> Uuid {
    Uuid::from_u128(number)
}

fn whole(number: u128) -> ConcernedSubmission {
    ConcernedSubmission { submission: work(number), files: None }
}

fn case(id: Uuid, channel: CaseChannel, concerned: Vec<ConcernedSubmission>) -> Candidate {
    let effect = Effect::OpenCase {
        case: id,
        program: "main".into(),
        ground: "withdrawal".into(),
        channel,
        link: None,
        concerned: Some((Hash([7; 32]), concerned)),
        lock: false,
        at: 0,
    };
    with(vec![], vec![effect])
}

fn concerns(id: Uuid, concerned: Vec<ConcernedSubmission>) -> Candidate {
    let effect = Effect::MoveCase {
        case: id,
        to: CaseState::Triaged,
        concerned: Some((Hash([8; 32]), concerned)),
        lock: None,
        at: 0,
    };
    with(vec![], vec![effect])
}

fn withdrawn(number: u128) -> Candidate {
    let mut said = said_by(1, work(number), true);
    said.effects.push(Effect::Withdraw { submission: work(number), purposes: None });
    said
}

fn hold(id: Uuid, on: Held) -> Candidate {
    with(vec![], vec![Effect::PlaceHold { hold: id, program: "main".into(), on }])
}

fn ordered(target: ConcernedSubmission) -> Candidate {
    with(vec![], vec![Effect::OrderErasure { case: CASE, target }])
}

pub async fn cases_and_orders_come_in_pages(engine: &impl Engine) {
    let ledger = engine.open().await;
    place(&*ledger, said_by(1, work(1), false)).await;
    let opened: Vec<Candidate> = (0..5)
        .map(|number| case(Uuid::from_u128(CASE.as_u128() + number), CaseChannel::Officer, vec![]))
        .collect();
    append(&*ledger, &opened).await;
    let legal = ledger.legal();
    let (mut after, mut seen) = (None, Vec::new());
    loop {
        let page = legal.cases_at(CaseState::Received, after, 2).await.unwrap();
        let Some(last) = page.last() else { break };
        after = Some(last.opened);
        seen.extend(page.iter().map(|record| record.opened.0));
    }
    assert_eq!(seen, [1, 2, 3, 4, 5]);
    let orders = [ordered(whole(1)), ordered(whole(2)), ordered(whole(3))];
    append(&*ledger, &orders).await;
    let first = legal.erasures_pending(None, 2).await.unwrap();
    assert_eq!(first.iter().map(|it| it.ordered.0).collect::<Vec<_>>(), [6, 7]);
    let rest = legal.erasures_pending(Some(LeafIndex(7)), 2).await.unwrap();
    assert_eq!(rest.iter().map(|it| it.ordered.0).collect::<Vec<_>>(), [8]);
}

pub async fn a_withdrawal_is_due_a_case_until_it_has_one(engine: &impl Engine) {
    let ledger = engine.open().await;
    let due = async || ledger.legal().withdrawn_without_case(10).await.unwrap();
    append(&*ledger, &[said_by(1, work(1), false), said_by(1, work(2), false)]).await;
    assert!(due().await.is_empty());
    append(&*ledger, &[withdrawn(1), withdrawn(2)]).await;
    assert_eq!(due().await, [work(1), work(2)]);
    // A case of another kind is not it.
    place(&*ledger, case(CASE, CaseChannel::Officer, vec![whole(1)])).await;
    assert_eq!(due().await, [work(1), work(2)]);
    let own = Uuid::from_u128(CASE.as_u128() + 1);
    // Of two cases about it one is opened, at once or later.
    let if_due = Precondition::CaseDue { submission: work(1) };
    let opened = |id| Candidate {
        preconditions: vec![if_due.clone()],
        ..case(id, CaseChannel::Withdrawal, vec![whole(1)])
    };
    let other = Uuid::from_u128(CASE.as_u128() + 2);
    let outcomes = append(&*ledger, &[opened(own), opened(other)]).await.outcomes;
    assert!(is_appended(&outcomes[0]), "{outcomes:?}");
    assert_eq!(outcomes[1], Outcome::Dropped(if_due.clone()));
    assert_eq!(append_one(&*ledger, opened(other)).await, Outcome::Dropped(if_due.clone()));
    assert_eq!(due().await, [work(2)]);
    // Whatever leaves its case needs another.
    place(&*ledger, concerns(own, vec![whole(2)])).await;
    assert_eq!(due().await, [work(1)]);
    place(&*ledger, withdrawn(2)).await;
    assert_eq!(due().await, [work(1), work(2)], "a second withdrawal may request erasure");
    assert_eq!(engine.audit().await.submissions_apart(10).await.unwrap(), []);
}

pub async fn a_time_is_made_longer_once_however_many_try(engine: &impl Engine) {
    let ledger = engine.open().await;
    place(&*ledger, said_by(1, work(1), false)).await;
    place(&*ledger, case(CASE, CaseChannel::Officer, vec![])).await;
    let never = Precondition::Extensions { case: CASE, found: 0 };
    let longer = || {
        let change = PartyChange::Extension { case: CASE, deadline: "answer".into(), at: 7 };
        with(vec![never.clone()], vec![Effect::Party(change)])
    };
    let outcomes = append(&*ledger, &[longer(), longer()]).await.outcomes;
    assert!(is_appended(&outcomes[0]), "{outcomes:?}");
    assert_eq!(outcomes[1], Outcome::Dropped(never.clone()));
    assert_eq!(append_one(&*ledger, longer()).await, Outcome::Dropped(never.clone()));
    let known = ledger.parties().extensions(CASE).await.unwrap();
    assert_eq!(known.iter().map(|it| (&*it.deadline, it.at)).collect::<Vec<_>>(), [("answer", 7)]);
}

pub async fn what_a_party_says_meanwhile_stops_a_step(engine: &impl Engine) {
    let ledger = engine.open().await;
    place(&*ledger, said_by(1, work(1), false)).await;
    place(&*ledger, case(CASE, CaseChannel::Officer, vec![])).await;
    let (says, sha256) = (AnswerSays::ObjectionWithdrawn, Hash([9; 32]));
    let said = PartyChange::Answer { case: CASE, says, sha256, moves: false, at: 7 };
    let said = with(vec![], vec![Effect::Party(said)]);
    let heard = |found| Precondition::Answers { case: CASE, found };
    let step = |found| with(vec![heard(found)], concerns(CASE, vec![]).effects);
    assert!(is_appended(&append_one(&*ledger, step(0)).await));
    // In the same batch, and in one before.
    let outcomes = append(&*ledger, &[said, step(0)]).await.outcomes;
    assert_eq!(outcomes[1], Outcome::Dropped(heard(0)));
    assert_eq!(append_one(&*ledger, step(0)).await, Outcome::Dropped(heard(0)));
    assert!(is_appended(&append_one(&*ledger, step(1)).await));
}

pub async fn what_is_left_in_a_case_is_what_nothing_stops(engine: &impl Engine) {
    let ledger = engine.open().await;
    let said: Vec<Candidate> = (1..=6).map(|number| said_by(1, work(number), false)).collect();
    append(&*ledger, &said).await;
    let part = ConcernedSubmission { submission: work(5), files: Some(vec![Hash([5; 32])]) };
    let gone = ConcernedSubmission { submission: work(6), files: Some(vec![]) };
    let concerned = vec![whole(1), whole(2), whole(3), whole(4), part.clone(), gone];
    place(&*ledger, case(CASE, CaseChannel::Officer, concerned)).await;
    let left = async |free| {
        let legal = ledger.legal();
        let first = legal.left_in(CASE, free, None, 2).await.unwrap();
        let after = first.last().map(|it| it.submission);
        let rest = legal.left_in(CASE, free, after, 10).await.unwrap();
        let ids = first.iter().chain(&rest).map(|it| it.submission.as_u128());
        ids.collect::<Vec<_>>()
    };
    assert_eq!(left(true).await, [1, 2, 3, 4, 5]);
    let held = work(77);
    place(&*ledger, hold(held, Held::Submissions(vec![work(1)]))).await;
    place(&*ledger, ordered(whole(2))).await;
    let order = place(&*ledger, ordered(whole(3))).await;
    place(&*ledger, ordered(part)).await;
    let erased = Effect::Erased { order, submission: work(3), whole: true };
    place(&*ledger, with(vec![], vec![erased])).await;
    assert_eq!(left(true).await, [4]);
    assert_eq!(left(false).await, [1, 2, 4, 5]);
    place(&*ledger, with(vec![], vec![Effect::ReleaseHold(held)])).await;
    assert_eq!(left(true).await, [1, 4]);
    for on in [Held::Contractor(thumbprint(1)), Held::Program] {
        let held = Uuid::new_v4();
        place(&*ledger, hold(held, on)).await;
        assert!(left(true).await.is_empty());
        place(&*ledger, with(vec![], vec![Effect::ReleaseHold(held)])).await;
    }
}

pub async fn a_hold_keeps_what_is_unfinished_of_those_it_is_on(engine: &impl Engine) {
    let ledger = engine.open().await;
    for (number, at) in [(1, 10), (2, 20), (3, 30), (4, 40)] {
        let owner = thumbprint(u8::try_from(number).unwrap());
        ledger.touch_draft(work(number), owner, at, 9).await.unwrap();
    }
    let on = |seed: u8| {
        hold(
            Uuid::from_u128((2_u128 << 100) + u128::from(seed)),
            Held::Contractor(thumbprint(seed)),
        )
    };
    place(&*ledger, on(2)).await;
    // What others left behind goes.
    let first = ledger.abandon_draft(100, None).await.unwrap();
    assert_eq!(first, Some((10, work(1))));
    // A hold that comes meanwhile is in time for the next ones, and for one that was left half done.
    place(&*ledger, on(3)).await;
    place(&*ledger, on(1)).await;
    assert_eq!(ledger.abandon_draft(100, first).await.unwrap(), Some((40, work(4))));
    ledger.clear_draft(work(4)).await.unwrap();
    assert_eq!(ledger.abandon_draft(100, None).await.unwrap(), None);
    for kept in [2, 3] {
        assert!(!ledger.draft(work(kept)).await.unwrap().unwrap().abandoned, "{kept}");
    }
    let release = Effect::ReleaseHold(Uuid::from_u128((2_u128 << 100) + 2));
    place(&*ledger, with(vec![], vec![release])).await;
    assert_eq!(ledger.abandon_draft(100, None).await.unwrap(), Some((20, work(2))));
}
