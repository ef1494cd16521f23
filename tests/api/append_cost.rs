//! What an append costs in SQL statements and syncs. A change of these numbers changes the speed of every append: run
//! `attestry bench append` before you raise one.

use std::process::Command;

use futures_util::future::join_all;

use crate::api::support::{Server, Work, engine, new_id};

const NAME: &str = "api::append_cost::statements_and_syncs_grow_with_batches_and_not_with_entries";
/// Set in the process that runs this test alone. The counters are those of a whole process.
const ALONE: &str = "TEST_ALONE";

/// Reading the head, earlier copies, the policy, submissions and keys; then five writes.
const LEDGER_STATEMENTS: u64 = 10;
/// Looking for the keys, reading the newest leaf, and the insert.
const KEYRING_STATEMENTS: u64 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cost {
    pub statements: u64,
    pub commits: u64,
    pub guard_writes: u64,
}

/// Whether this process runs only the named test. If not, it runs that test in another process.
pub fn is_alone(test: &str) -> bool {
    if std::env::var_os(ALONE).is_some() {
        return true;
    }
    let output = Command::new(std::env::current_exe().unwrap())
        .args([test, "--exact"])
        .env(ALONE, "yes")
        .output()
        .unwrap();
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(printed.contains("ok. 1 passed"), "{printed}");
    false
}

pub fn counter(name: &str) -> u64 {
    let (text, prefix) =
        (attestry::http::metrics::install().unwrap().render(), format!("attestry_{name}_total "));
    text.lines().find_map(|line| line.strip_prefix(&prefix)).map_or(0, |it| it.parse().unwrap())
}

pub async fn cost_of(work: impl Future) -> Cost {
    let counters = || ["sql_statements", "sql_commits", "guard_writes"].map(counter);
    let before = counters();
    work.await;
    let after = counters();
    let [statements, commits, guard_writes] = [0, 1, 2].map(|at| after[at] - before[at]);
    Cost { statements, commits, guard_writes }
}

/// Asserts a bound on the costs of the same steps for few and for many items.
///
/// A busy machine splits sets and batches, which only ever adds to a cost. So a measurement that exceeds the bound is
/// repeated, and the lowest count of each kind is compared.
pub async fn assert_bounded<const STEPS: usize>(
    mut measure: impl AsyncFnMut() -> [[Cost; STEPS]; 2],
    is_bounded: impl Fn(Cost, Cost) -> bool,
) {
    let holds = |[few, many]: [[Cost; STEPS]; 2]| {
        few.into_iter().zip(many).all(|(few, many)| is_bounded(few, many))
    };
    let mut lowest = measure().await;
    for _ in 0..3 {
        if holds(lowest) {
            return;
        }
        for (low, cost) in lowest.as_flattened_mut().iter_mut().zip(measure().await.concat()) {
            low.statements = low.statements.min(cost.statements);
            low.commits = low.commits.min(cost.commits);
            low.guard_writes = low.guard_writes.min(cost.guard_writes);
        }
    }
    assert!(holds(lowest), "{lowest:?}");
}

#[tokio::test]
async fn statements_and_syncs_grow_with_batches_and_not_with_entries() {
    if !is_alone(NAME) {
        return;
    }
    engine::stay_on_sqlite();
    // This service runs no background jobs.
    let server: Server = crate::api::clock::start().await;
    let member = server.contractor().await;
    let statement = |id| server.draft_about(&member, id).signed(&member).encode();
    server.register(&statement(new_id())).await;

    let id = new_id();
    let statements = LEDGER_STATEMENTS + KEYRING_STATEMENTS;
    let first = cost_of(server.register(&statement(id))).await;
    assert_eq!(first, Cost { statements, commits: 2, guard_writes: 1 });
    let next = cost_of(server.register(&statement(id))).await;
    assert_eq!(next, Cost { statements: LEDGER_STATEMENTS, commits: 1, guard_writes: 1 });

    // A whole submission costs no more, apart from reading its two manifests, and whether its program requires decisions.
    let drafts = Work::stored(&server, &member).await.statements(&server, &member);
    let signed = Vec::from_iter(drafts.iter().map(|draft| draft.signed(&member).encode()));
    let whole = cost_of(async { server.attest(&signed).await.status(201) }).await;
    assert_eq!(whole, Cost { statements: LEDGER_STATEMENTS + 3, ..next });

    // The number of statements varies a little between attempts, so it has to be exact in one, and close in all.
    for _ in 0..20 {
        let many: Vec<_> = (0..64).map(|_| statement(new_id())).collect();
        let registered =
            join_all(many.iter().map(|it| async { server.service.register(it).await.unwrap() }));
        let cost @ Cost { statements, commits, guard_writes: batches } = cost_of(registered).await;
        let least = LEDGER_STATEMENTS * batches + KEYRING_STATEMENTS * (commits - batches);
        assert!(commits < 64 && (least..least + 16).contains(&statements), "{cost:?}");
        if statements == least {
            return;
        }
    }
    panic!("every batch took more statements than a single entry");
}
