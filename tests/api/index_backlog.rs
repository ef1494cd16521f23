//! The search index keeps up with the log.

use std::time::Duration;

use attestry::service::jobs::{Job, Runner, Tick};
use futures_util::future::join_all;

use crate::api::{clock, support::new_id};
use crate::support::TIMEOUT;

const NEVER: Duration = Duration::from_secs(3600);
/// More than the index reads at once.
const ENTRIES: usize = 600;

#[tokio::test]
async fn one_tick_indexes_a_whole_backlog() {
    // This service runs no background jobs.
    let server = clock::start().await;
    let member = server.contractor().await;
    let statement = |_| server.draft_about(&member, new_id()).signed(&member).encode();
    let statements: Vec<_> = (0..ENTRIES).map(statement).collect();
    join_all(statements.iter().map(|it| async { server.service.register(it).await.unwrap() }))
        .await;

    let tick = Tick::every(NEVER);
    let mut jobs = Runner::new(tick.clone());
    jobs.start(&server.service, Job::index());
    tokio::task::yield_now().await;
    tick.fire();
    let (search, size) = (server.service.ledger().search(), server.service.log().head().size);
    let indexed = async {
        while search.progress().await.unwrap().is_none_or(|it| it.next.0 < size.0) {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, indexed).await.expect("the index stopped before the end");
}
