//! What was changed behind the service's back in the tables of cases and holds is found.

use attestry::config::Storage;
use serde_json::json;
use sqlx::{ConnectOptions as _, Connection as _, sqlite::SqliteConnectOptions};
use uuid::Uuid;

use super::{Scene, matter_id, notice};
use crate::api::support::{
    Step, Work, case_extension, counter_notice, findings, hold, hold_acknowledged, hold_on, stopped,
};

/// Changes the database behind the service's back.
pub async fn execute(storage: &Storage, sql: &str) {
    let options = SqliteConnectOptions::new().filename(storage.ledger()).foreign_keys(false);
    let mut connection = options.connect().await.unwrap();
    let statement = sqlx::raw_sql(sqlx::AssertSqlSafe(sql.to_owned()));
    statement.execute(&mut connection).await.unwrap_or_else(|error| panic!("{sql}: {error}"));
    connection.close().await.unwrap();
}

/// A change, and a part of the line that tells it.
const CHANGES: [(&str, &str); 44] = [
    ("UPDATE cases SET state = 'closed'", "cases CASE: state does not match"),
    ("UPDATE cases SET step_leaf = zeroblob(32)", "cases CASE: step_leaf"),
    ("UPDATE cases SET step_index = step_index - 1", "cases CASE: step_index"),
    ("UPDATE cases SET opened_index = opened_index - 1", "cases CASE: opened_index"),
    ("UPDATE cases SET concerned = zeroblob(32)", "cases CASE: concerned"),
    ("UPDATE cases SET program = 'other'", "cases CASE: program"),
    ("UPDATE cases SET ground = 'copyright'", "cases CASE: ground"),
    ("UPDATE case_history SET at = at - 3600 WHERE state = 'received'", "cases CASE: case_history"),
    ("DELETE FROM case_history WHERE state = 'quarantined'", "cases CASE: case_history"),
    ("UPDATE case_approvals SET officer = zeroblob(32)", "cases CASE: case_approvals"),
    ("DELETE FROM cases", "cases CASE: it was opened by a statement"),
    ("UPDATE case_submissions SET locked = 0", "submissions WORK: quarantined differs"),
    ("UPDATE erasures SET erased_index = NULL", "submissions GONE: erased_index differs"),
    ("DELETE FROM erasures", "submissions GONE: ordered_index, erased_index differs"),
    (
        "DELETE FROM case_submissions WHERE locked = 1",
        "case_submissions CASE: WORK is not recorded",
    ),
    ("UPDATE case_submissions SET submission = randomblob(16)", "is not in the list of the case"),
    (
        "UPDATE case_submissions SET files = zeroblob(32)",
        "case_submissions CASE: WORK is not recorded",
    ),
    ("DELETE FROM erasures", "is missing, but the log entry at that position ordered it"),
    ("UPDATE erasures SET order_leaf = zeroblob(32)", "order_leaf does not match its statements"),
    ("UPDATE erasures SET case_id = randomblob(16)", "case_id does not match its statements"),
    (
        "UPDATE erasures SET erased_index = ordered_index",
        "erased_index does not match its statements",
    ),
    ("UPDATE erasures SET journalled = 0", "journalled does not match its statements"),
    ("DELETE FROM refused_files", "refused_files does not match its statements"),
    ("UPDATE holds SET released_index = 3", "holds HOLD: released_index"),
    ("UPDATE holds SET program = 'other'", "holds HOLD: program"),
    ("UPDATE holds SET stops_use = 0", "holds HOLD: scope"),
    ("DELETE FROM held_submissions", "holds HOLD: held_submissions"),
    ("DELETE FROM holds", "holds HOLD: it was opened by a statement"),
    ("UPDATE holds SET id = randomblob(16)", ": no statement opened it"),
    ("UPDATE case_spans SET from_index = from_index - 1", "cases CASE: case_spans does not match"),
    ("UPDATE case_spans SET until_index = 9", "cases CASE: case_spans does not match"),
    ("UPDATE case_answers SET at = at - 3600", ": case_answers does not match"),
    ("UPDATE counter_notices SET owner = zeroblob(32)", ": counter_notices does not match"),
    ("UPDATE case_extensions SET deadline = 'erase'", ": case_extensions does not match"),
    ("DELETE FROM case_duplicates", ": case_duplicates does not match"),
    ("UPDATE case_duplicates SET same_as = case_id", ": case_duplicates does not match"),
    ("UPDATE cases SET pending_index = 9", "cases CASE: pending_index does not match"),
    ("DELETE FROM hold_custodians", "holds HOLD: hold_custodians"),
    ("UPDATE hold_custodians SET holder = zeroblob(32)", "holds HOLD: hold_custodians"),
    (
        "UPDATE hold_custodians SET acknowledged_index = NULL, acknowledged_at = NULL",
        "holds HOLD: hold_custodians",
    ),
    ("UPDATE submissions SET kept_from = 1", "submissions WORK: kept_from differs"),
    (
        "UPDATE programs SET retention_days = 1 WHERE name = 'pilot'",
        ": retention_days does not match",
    ),
    ("UPDATE programs SET retention_days = NULL", ": retention_days does not match"),
    (
        "UPDATE programs SET retention_days = 9 WHERE name = 'main'",
        ": no statement sets its retention period",
    ),
];

/// Has both sides say something: by a case link, in a case that repeats another, and in a counter-notice.
async fn heard(scene: &Scene, other: Uuid) {
    let (server, first) = (&scene.server, &scene.first);
    let officer = server.person_in("operations", &["legal"], "op@example.org").await;
    let sent = server.post("/api/v1/notices").json(&notice(server, "dsa-notice")).send().await;
    let sent = sent.status(201).json();
    let case: Uuid = sent["case"].as_str().unwrap().parse().unwrap();
    scene
        .until("acknowledged", async || {
            let shown = server.case(&officer, case).await;
            (shown["case"]["state"] == "acknowledged").then_some(())
        })
        .await;
    let link = sent["link"].as_str().unwrap().strip_prefix(&server.url).unwrap();
    let back = json!({ "says": "objection-withdrawn" });
    server.post(format!("{link}/answers")).json(&back).send().await.status(201);
    let same = format!("It is the same as {other}.");
    server.step(&officer, case, &Step::new("rejected", "duplicate").because(&same)).await;

    let work = Work::attested(server, &scene.owner).await;
    let received = json!({ "ground": "dsa-notice", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(first).send().await;
    let case = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    scene.reaches(case, "acknowledged").await;
    let list = server.case_list(first, case, &[work.id.to_string()]).await;
    let triaged = Step::new("triaged", "content-identified").concerns(list);
    server.step(first, case, &triaged).await;
    server.step(first, case, &Step::new("reviewing", "review-begun")).await;
    let upheld = Step::new("upheld", "illegality-shown").because("It is.");
    server.step(first, case, &upheld).await;
    let fields =
        [("claimant", "Me"), ("contact-email", "me@example.org"), ("explanation", "It is not.")];
    let about = (work.id, case);
    let draft = counter_notice(server, &scene.owner, about, ("objection", &fields));
    server.send(&draft, &scene.owner).await.status(201);

    let received = json!({ "ground": "gdpr-erasure", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(first).send().await;
    let case = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    let shown = scene.reaches(case, "acknowledged").await;
    let longer = case_extension(server, first, &shown, ("answer", None));
    server.send(&longer, first).await.status(201);
}

#[tokio::test]
async fn every_change_to_cases_and_holds_is_named() {
    crate::api::support::stay_on_sqlite();
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let gone = Work::attested(server, &scene.owner).await;
    scene.erased(scene.withdrawn(&gone).await).await;
    let rest = Work::attested(server, &scene.owner).await;
    let of_rest = scene.objected_to(&[format!("{} {}", rest.id, rest.file())]).await;
    scene.reaches(of_rest, "closed").await;
    let work = Work::attested(server, &scene.owner).await;
    let case = scene.withdrawn(&work).await;
    scene.upheld(case).await;
    scene.approved(case).await;
    heard(&scene, case).await;
    let held = matter_id();
    server.send(&hold(server, first, held, hold_on(&[work.id])), first).await.status(201);
    server.send(&hold_acknowledged(server, first, held).await, first).await.status(201);
    server.set_retention("pilot", Some(900)).await;
    let [gone, work, case, held] = [gone.id, work.id, case, held].map(|id| id.to_string());
    let directory = stopped(scene.server).await;
    let storage = Storage::new(directory.path().join("data"), None);
    assert_eq!(findings(&storage).await, [""; 0]);
    // The journal is told from the log too.
    let journal = storage.guard.join("erased");
    let whole = std::fs::read(&journal).unwrap();
    std::fs::write(&journal, &whole[..whole.len() - 100]).unwrap();
    let found = findings(&storage).await;
    assert!(
        found.iter().any(|line| line.contains("disappeared from the erasure journal")),
        "{found:#?}"
    );
    std::fs::write(&journal, whole).unwrap();
    let kept = directory.path().join("kept.db");
    std::fs::copy(storage.ledger(), &kept).unwrap();
    for (change, told) in CHANGES {
        std::fs::copy(&kept, storage.ledger()).unwrap();
        execute(&storage, change).await;
        let told = told.replace("CASE", &case).replace("HOLD", &held);
        let told = told.replace("WORK", &work).replace("GONE", &gone);
        let found = findings(&storage).await;
        assert!(found.iter().any(|line| line.contains(&told)), "{change}: {told}\n{found:#?}");
    }
}

#[tokio::test]
async fn cases_from_before_their_lists_were_dated_are_sound() {
    crate::api::support::stay_on_sqlite();
    let scene = Scene::new().await;
    let work = Work::attested(&scene.server, &scene.owner).await;
    scene.objected(&work).await;
    let directory = stopped(scene.server).await;
    let storage = Storage::new(directory.path().join("data"), None);
    let upgrade = include_str!("../../../migrations/sqlite/ledger/0013_parties.sql");
    let (_, filled) = upgrade.split_once("spans_unknown INTEGER NOT NULL DEFAULT 0;").unwrap();
    execute(&storage, &format!("DELETE FROM case_spans; {filled}")).await;
    assert_eq!(findings(&storage).await, [""; 0]);
    execute(&storage, "UPDATE cases SET spans_unknown = 0").await;
    let found = findings(&storage).await;
    assert!(found.iter().any(|line| line.contains("case_spans does not match")), "{found:#?}");
}
