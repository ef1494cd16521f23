//! What is asked with each request or each second is found, not searched for.

use sqlx::Row as _;

use super::*;
use crate::sql::releases;

#[tokio::test(flavor = "multi_thread")]
async fn nobody_walks_over_all_recipients() {
    let directory = tempfile::tempdir().unwrap();
    let ledger = SqlLedger::open(&directory.path().join("ledger.db")).await.unwrap();
    let few = [
        // The index has nothing but these.
        "INDEX case_recipients_unwritten",
        "INDEX releases_downloads_due",
        // What the case concerns, and the releases and recipients that this leads to.
        "SCAN concerned",
        "SCAN among",
        "SCAN taken",
        "SCAN told",
    ];
    for sql in [
        of_case(),
        asked_of(),
        asked_in(),
        effects::tried(RecipientState::Sent),
        effects::tried(RecipientState::Failed),
        effects::escalate_rest(),
        effects::ask_sql(),
        effects::forget_sql(),
    ]
    .into_iter()
    .chain(
        [
            STATES,
            CONCERNED,
            AFFECTED,
            UNWRITTEN,
            DOWNLOADS_DUE,
            releases::WORDS,
            releases::LAST_WORDS,
        ]
        .map(str::to_owned),
    ) {
        let explain = sqlx::AssertSqlSafe(format!("EXPLAIN QUERY PLAN {sql}"));
        let rows = sqlx::query(explain).fetch_all(ledger.readers()).await.unwrap();
        let plan: Vec<String> = rows.iter().map(|row| row.get("detail")).collect();
        let walks = plan
            .iter()
            .find(|step| step.starts_with("SCAN") && !few.iter().any(|known| step.contains(known)));
        assert_eq!(walks, None, "{sql}\n{plan:#?}");
    }
    ledger.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_cannot_be_written_to_keeps_nobody_waiting() {
    let directory = tempfile::tempdir().unwrap();
    let ledger = SqlLedger::open(&directory.path().join("ledger.db")).await.unwrap();
    for recipient in 1..=5_u8 {
        // Whoever is asked to remove something from two releases is told once.
        for release in [1_u8, 2] {
            let asked = "INSERT INTO case_recipients (case_id, release, recipient, state, asked_index, changed_at)
                 VALUES (?, ?, ?, 'due', 0, 0)";
            let query = sqlx::query(asked).bind(vec![7_u8; 16]).bind(vec![release; 16]);
            query.bind(vec![recipient; 32]).execute(ledger.writer()).await.unwrap();
        }
    }
    // Nobody is written to, and yet all have their turn.
    let (mut after, mut found) = (None, Vec::new());
    loop {
        let page = ledger.unwritten(after, 2).await.unwrap();
        let Some(last) = page.last() else { break };
        after = Some(*last);
        found.extend(page.iter().map(|(_, key)| key.0.as_bytes()[0]));
    }
    assert_eq!(found, [1, 2, 3, 4, 5]);
    ledger.close().await;
}
