//! Keys that single sign-on suspends.

use attestry::store::ledger::Role;
use attestry_proof::{
    format::FormatVersion,
    payload::{hold::HoldScope, withdrawal::Purpose},
};

use super::{
    World,
    facts::{PILOT, Scope},
};
use crate::api::{
    clock,
    oidc::leavers::{SUSPENDED, manage_roles, sign_in},
    support::{fsck, new_id},
};

#[tokio::test]
async fn holds_withdrawals_and_recalls_work_while_everyone_involved_is_suspended() {
    let mut world = Box::pin(World::new(1, FormatVersion::EARLIEST)).await;
    let id = new_id();
    world.facts.files = 1;
    world.submit_as(id, 0, 0).await;
    world.correct_what_cannot_be_waived().await;
    world.review().await;
    world.settle().await;
    world.waive().await;
    world.settle().await;
    world.release_for(PILOT, Purpose::Training).await;
    Box::pin(world.place_hold(
        PILOT,
        (Scope::Program, HoldScope::Program, Default::default()),
        false,
    ))
    .await;

    manage_roles(&world.server);
    let office = &world.offices[PILOT];
    for member in [&office.first, &office.reviewer, &office.consumer, &world.facts.seats[0].key] {
        assert!(!sign_in(&world.server, member, &[]).await);
    }
    world.server = clock::restarted(world.server).await;
    world.server.settle().await;
    assert!(world.server.service.ledger().submission(id).await.unwrap().unwrap().held);
    let version = world.facts.submissions[0].copies[0].release["version"].as_str().unwrap();
    let download = world.server.get(format!("/api/v1/programs/pilot/releases/{version}/content"));
    download.by(&office.consumer).send().await.refused(SUSPENDED);

    manage_roles(&world.server);
    assert!(sign_in(&world.server, &office.first, &[Role::Legal]).await);
    world.release_hold().await;
    world.withdraw().await;
    world.settle().await;
    Box::pin(world.object_to(0, None)).await;
    assert!(world.requested_deletions().await.contains(&id));
    world.confirm_deletion().await;
    world.settle().await;
    assert!(world.seen.contains("a confirmed deletion"));
    fsck(world.server).await;
}
