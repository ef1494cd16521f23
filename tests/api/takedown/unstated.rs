//! What is stored for a case and named by no statement, as a crash leaves it, is gone after the next start.

use attestry::config::Storage;
use attestry_proof::hash::Hash;
use uuid::Uuid;

use super::{damage::execute, erasure::open, notice};
use crate::api::support::{Refusal, Server, findings, stopped};

const UNAVAILABLE: Refusal = (503, "unavailable", "Service cannot write");

/// Nothing about answers is logged any more.
const NO_ANSWER: &str = "CREATE TRIGGER no_answer BEFORE INSERT ON case_answers
     BEGIN SELECT RAISE(ABORT, 'the power is gone'); END";
/// No case is opened any more, and nothing is tidied up.
const NO_CASE: &str = "DROP TRIGGER no_answer;
     CREATE TRIGGER no_case BEFORE INSERT ON cases
     BEGIN SELECT RAISE(ABORT, 'the power is gone'); END;
     CREATE TRIGGER no_broom BEFORE DELETE ON files
     BEGIN SELECT RAISE(ABORT, 'the power is gone'); END";

#[tokio::test]
async fn files_that_no_statement_names_are_destroyed_at_the_next_start() {
    crate::api::support::stay_on_sqlite();
    let server = Server::start().await;
    let storage = Storage::new(server.directory.path().join("data"), None);
    let sent = server.post("/api/v1/notices").json(&notice(&server, "dsa-notice")).send().await;
    let sent = sent.status(201).json();
    let case: Uuid = sent["case"].as_str().unwrap().parse().unwrap();
    let link = sent["link"].as_str().unwrap().strip_prefix(&server.url).unwrap();
    let files = format!("{link}/files?name=letter.txt");
    let [named, unnamed] = ["A letter.", "Another letter."];
    server.post(files.clone()).body(named).send().await.status(201);

    execute(&storage, NO_ANSWER).await;
    server.post(files).body(unnamed).send().await.refused(UNAVAILABLE);
    execute(&storage, NO_CASE).await;
    let other = notice(&server, "dsa-notice");
    server.post("/api/v1/notices").json(&other).send().await.refused(UNAVAILABLE);
    execute(&storage, "DROP TRIGGER no_case; DROP TRIGGER no_broom").await;

    let letters = [named, unnamed].map(|text| Hash::of(text.as_bytes()));
    let vault = server.service.vault();
    assert_eq!(vault.stored(case, &letters).await.unwrap().len(), 2);
    let noted = server.service.ledger().parties().unstated().await.unwrap();
    let never_opened = noted.iter().map(|(id, _)| *id).find(|id| *id != case).unwrap();
    assert_eq!(vault.content_of(never_opened).await.unwrap().0.len(), 1, "its notice");

    let _directory = stopped(server).await;
    let application = open(&storage).await.unwrap();
    let service = application.service();
    assert_eq!(service.vault().stored(case, &letters).await.unwrap(), [letters[0]]);
    assert_eq!(service.vault().content_of(never_opened).await.unwrap(), (Vec::new(), 0));
    assert!(service.ledger().parties().unstated().await.unwrap().is_empty());
    application.close().await;
    assert_eq!(findings(&storage).await, [""; 0]);
}
