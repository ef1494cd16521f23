//! Releases: chosen first, and made only if everybody in them still stands as they were chosen.

use attestry::store::{
    ledger::{Candidate, Effect, Ledger, Outcome, Precondition, PurposeSet},
    legal::Held,
    releases::ReleaseDraft,
};
use attestry_proof::{
    cose::ContentType,
    hash::Hash,
    payload::withdrawal::Purpose,
    size::{LeafIndex, TreeSize},
};
use uuid::Uuid;

use crate::store::{
    candidates::{append, append_one, is_appended, place, said_by, thumbprint, with},
    engine::Engine,
};

fn work(number: u128) -> Uuid {
    Uuid::from_u128(number)
}

/// Something that is cleared for training, with files of its own.
async fn cleared(ledger: &dyn Ledger, number: u128) {
    place(ledger, said_by(1, work(number), false)).await;
    place(ledger, decided(number, true)).await;
}

fn decided(number: u128, granted: bool) -> Candidate {
    let purposes = PurposeSet::default().with(Purpose::Training);
    let files = Some((Hash::of(&number.to_be_bytes()), Hash([2; 32])));
    about(number, Effect::Cleared { submission: work(number), purposes, granted, files })
}

fn withdrawn(number: u128) -> Candidate {
    about(number, Effect::Withdraw { submission: work(number), purposes: None })
}

/// A statement about a submission that changes something.
fn about(number: u128, effect: Effect) -> Candidate {
    let mut said = with(vec![], vec![effect]);
    said.subject = attestry_proof::cose::Subject::Submission(work(number));
    said
}

fn hold(program: &str) -> Candidate {
    let (hold, program) = (Uuid::new_v4(), program.to_owned());
    with(vec![], vec![Effect::PlaceHold { hold, program, on: Held::Program }])
}

/// Chooses members for a version, three submissions at a time; answers with what makes the release.
async fn chosen(ledger: &dyn Ledger, version: &str) -> (Uuid, Candidate) {
    let draft = ReleaseDraft {
        id: Uuid::new_v4(),
        program: "main".into(),
        version: version.into(),
        purpose: Purpose::Training,
        prepared_at: 10,
    };
    let judged_at = ledger.head().await.unwrap().map_or(TreeSize(0), |head| head.size);
    ledger.releases().begin_release(&draft, 0).await.unwrap();
    let mut after = None;
    loop {
        after = ledger.releases().choose_members(&draft, after, 3).await.unwrap();
        if after.is_none() {
            break;
        }
    }
    let release = draft.id;
    let fact = Precondition::Releasable { release, judged_at };
    (release, with(vec![fact], vec![Effect::Release { release }]))
}

async fn members(ledger: &dyn Ledger, release: Uuid) -> Vec<(u128, bool)> {
    let members = ledger.releases().release_members(release, None, 100).await.unwrap();
    members.iter().map(|it| (it.member.submission.as_u128(), it.current)).collect()
}

fn is_dropped(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Dropped(Precondition::Releasable { .. }))
}

pub async fn what_is_cleared_is_chosen_in_pages(engine: &impl Engine) {
    let ledger = engine.open().await;
    for number in [5, 3, 8, 1, 9, 2, 7] {
        cleared(&*ledger, number).await;
    }
    place(&*ledger, said_by(1, work(4), false)).await;
    place(&*ledger, withdrawn(8)).await;
    place(&*ledger, decided(9, false)).await;
    let (id, release) = chosen(&*ledger, "1").await;
    let all = [1, 2, 3, 5, 7].map(|number| (number, true));
    assert_eq!(members(&*ledger, id).await, all);
    assert_eq!(ledger.releases().release("main", "1").await.unwrap(), None, "not yet made");
    let index = place(&*ledger, release).await;
    let made = ledger.releases().release("main", "1").await.unwrap().unwrap();
    assert_eq!((made.id, made.index, made.purpose), (id, index, Purpose::Training));
    let last = ledger.releases().last_release("main", Purpose::Training).await.unwrap();
    assert_eq!(last, Some(made));
    let other = ledger.releases().last_release("main", Purpose::Evaluation).await.unwrap();
    assert_eq!(other, None);

    // Who is in it stays; whether they may be handed over does not.
    place(&*ledger, withdrawn(3)).await;
    place(&*ledger, decided(5, false)).await;
    let now = [(1, true), (2, true), (3, false), (5, false), (7, true)];
    assert_eq!(members(&*ledger, id).await, now);
    let after = ledger.releases().release_members(id, Some(work(3)), 1).await.unwrap();
    assert_eq!(after[0].member.submission, work(5));
}

pub async fn what_a_download_has_to_show_last_is_found(engine: &impl Engine) {
    let ledger = engine.open().await;
    cleared(&*ledger, 1).await;
    let (id, release) = chosen(&*ledger, "1").await;
    let made = place(&*ledger, release).await;
    let (service, somebody) = (thumbprint(9), thumbprint(1));
    let releases = ledger.releases();
    place(&*ledger, said_by(1, work(2), false)).await;
    assert_eq!(releases.last_shown(id, made, somebody).await.unwrap(), None, "about no member");
    let decided = place(&*ledger, decided(1, true)).await;
    assert_eq!(releases.last_shown(id, made, service).await.unwrap(), None, "nobody is shown it");
    assert_eq!(releases.last_shown(id, made, somebody).await.unwrap(), Some(decided));
    let status = Candidate { content_type: ContentType::Status.as_str(), ..withdrawn(1) };
    let published = place(&*ledger, status).await;
    assert_eq!(releases.last_shown(id, made, service).await.unwrap(), Some(published));
    let later = LeafIndex(published.0 + 1);
    assert_eq!(releases.last_shown(id, later, somebody).await.unwrap(), None);
}

pub async fn a_member_that_falls_away_stops_the_release(engine: &impl Engine) {
    let ledger = engine.open().await;
    for number in 1..=6 {
        cleared(&*ledger, number).await;
    }
    let (_, release) = chosen(&*ledger, "1").await;
    place(&*ledger, withdrawn(1)).await;
    assert!(is_dropped(&append_one(&*ledger, release).await), "withdrawn before the batch");

    let (_, release) = chosen(&*ledger, "1").await;
    let outcomes = append(&*ledger, &[withdrawn(2), release]).await.outcomes;
    assert!(is_appended(&outcomes[0]) && is_dropped(&outcomes[1]), "withdrawn in the batch");

    let (_, release) = chosen(&*ledger, "1").await;
    place(&*ledger, decided(3, true)).await;
    assert!(is_dropped(&append_one(&*ledger, release).await), "cleared by another decision");

    // What concerns others does not matter, whenever it comes.
    let (id, release) = chosen(&*ledger, "1").await;
    place(&*ledger, said_by(1, work(70), false)).await;
    place(&*ledger, hold("another")).await;
    let outcomes = append(&*ledger, &[withdrawn(70), release]).await.outcomes;
    assert!(outcomes.iter().all(is_appended), "{outcomes:?}");
    assert_eq!(members(&*ledger, id).await, [3, 4, 5, 6].map(|number| (number, true)));

    let (_, release) = chosen(&*ledger, "2").await;
    place(&*ledger, hold("main")).await;
    assert!(is_dropped(&append_one(&*ledger, release).await), "held");
    let (id, _) = chosen(&*ledger, "2").await;
    assert_eq!(members(&*ledger, id).await, []);
}

pub async fn a_version_is_used_once(engine: &impl Engine) {
    let ledger = engine.open().await;
    cleared(&*ledger, 1).await;
    let (first, one) = chosen(&*ledger, "1").await;
    let (second, other) = chosen(&*ledger, "1").await;
    let outcomes = append(&*ledger, &[one, other.clone()]).await.outcomes;
    assert!(is_appended(&outcomes[0]) && is_dropped(&outcomes[1]), "{outcomes:?}");
    assert!(is_dropped(&append_one(&*ledger, other).await));
    assert_eq!(ledger.releases().release("main", "1").await.unwrap().unwrap().id, first);
    // A draft can go, a release cannot.
    for id in [first, second] {
        ledger.releases().drop_release_draft(id).await.unwrap();
    }
    assert_eq!(members(&*ledger, first).await, [(1, true)]);
    assert_eq!(members(&*ledger, second).await, []);
    let (unknown, judged_at) = (Uuid::new_v4(), TreeSize(0));
    let fact = Precondition::Releasable { release: unknown, judged_at };
    assert!(is_dropped(&append_one(&*ledger, with(vec![fact], vec![])).await));
}
