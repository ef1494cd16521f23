//! Checkpoints that witnesses cosign, from the request to whoever demands a quorum.

use std::time::Duration;

use attestry::{
    service::timestamps::Attempts,
    witness::settings::{WitnessAddress, WitnessSettings},
};
use attestry_proof::{
    log::{
        proof_file::LogProof,
        trust::{TrustPolicy, TrustedCheckpoint},
    },
    size::{LeafIndex, TreeSize},
};
use serde_json::json;

use crate::api::{
    clock,
    support::{ORIGIN, Receiver, Refusal, Server, findings, fsck, stopped},
    witness::{Manner, Witness, quorum},
};

const NOT_FOUND: Refusal = (404, "not-found", "Not found");

/// The log, and so many of these witnesses.
fn demands(server: &Server, witnesses: &[&Witness], least: usize) -> TrustPolicy {
    let log = server.service.log().verifier_key();
    TrustPolicy::parse(format!("log {log}\n{}", quorum(witnesses, least)).as_bytes()).unwrap()
}

/// Waits until the newest checkpoint has everything, and a policy trusts it.
async fn trusted(server: &Server, policy: &TrustPolicy) -> (Vec<u8>, TrustedCheckpoint) {
    let newest = async || {
        let note = server.get("/checkpoint").send().await.status(200).body;
        let trusted = policy.evaluate(&note).ok()?;
        (trusted.checkpoint().size() == server.size()).then_some((note, trusted))
    };
    server.until("trust in the newest checkpoint", newest).await
}

/// Another entry.
async fn grow(server: &Server) {
    let member = server.contractor().await;
    server.submission(&member).await;
}

#[tokio::test]
async fn a_checkpoint_is_trusted_under_a_quorum_of_witnesses() {
    let [one, other] =
        ["one.example", "other.example"].map(|name| Witness::start(name, Manner::Honest));
    let server = Server::with_witnesses(&quorum(&[&one, &other], 2)).await;
    let policy = demands(&server, &[&one, &other], 2);
    // They do not know the log yet.
    let listed = server.get("/api/v1/cosignatures").send().await.status(200).json();
    assert_eq!(listed, json!([]));
    server.get("/api/v1/cosignatures/1/checkpoint").send().await.refused(NOT_FOUND);
    for witness in [&one, &other] {
        witness.know(server.service.log().verifier_key());
    }
    grow(&server).await;
    let (note, seen) = trusted(&server, &policy).await;
    assert!(seen.witnessed() && seen.cosigners().len() == 2, "{seen:?}");
    let size = seen.checkpoint().size();
    let listed = server.get("/api/v1/cosignatures").send().await.status(200).json();
    assert_eq!(listed[0]["size"], size.0, "{listed}");
    assert_eq!(listed[0]["cosignatures"].as_array().unwrap().len(), 2, "{listed}");
    let kept = format!("/api/v1/cosignatures/{size}/checkpoint");
    assert_eq!(server.get(kept.as_str()).send().await.status(200).body, note);

    // A proof that stands alone has them, too.
    let last = LeafIndex(size.0 - 1);
    let proof = server.get(format!("/api/v1/entries/{last}/proof")).send().await.status(200).body;
    let entry = server.service.ledger().entries(last, 1).await.unwrap().remove(0);
    let proven = LogProof::parse(&proof).unwrap().verify(&entry.leaf_hash, &policy).unwrap();
    assert!(proven.checkpoint.witnessed() && proven.checkpoint.checkpoint().origin() == ORIGIN);

    // One that remembers less than it signed is given the proof from there.
    grow(&server).await;
    trusted(&server, &policy).await;
    assert_eq!(one.conflicts(), 0);
    assert!(one.forget().0 > 0);
    grow(&server).await;
    trusted(&server, &policy).await;
    assert_eq!((one.conflicts(), other.conflicts()), (1, 0));
    // Nobody signs what comes now: entries from before have a proof that they signed still.
    for witness in [&one, &other] {
        witness.turn(Manner::Rubbish);
    }
    grow(&server).await;
    let log = server.service.log();
    log.checkpoint_beyond(TreeSize(server.size().0 - 1)).await;
    let proof = server.get(format!("/api/v1/entries/{last}/proof")).send().await.status(200).body;
    LogProof::parse(&proof).unwrap().verify(&entry.leaf_hash, &policy).unwrap();
    // What was cosigned before stays as it was.
    assert_eq!(server.get(kept).send().await.status(200).body, note);
    fsck(server).await;
}

#[tokio::test]
async fn witnesses_that_are_asked_at_different_times_sign_the_same_checkpoint() {
    let [one, other] =
        ["one.example", "other.example"].map(|name| Witness::start(name, Manner::Honest));
    let (server, both) = (Server::start().await, [&one, &other]);
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), quorum(&both, 2)).unwrap();
    let settings = WitnessSettings::read(file.path(), Duration::from_secs(3600)).unwrap();
    let log = server.service.log();
    for (witness, asked) in both.iter().zip(attestry::witness::Witness::all(settings).unwrap()) {
        witness.know(log.verifier_key());
        grow(&server).await;
        log.checkpoint_beyond(TreeSize(server.size().0 - 1)).await;
        server.service.cosign_due(&asked, &mut Attempts::default()).await.unwrap();
    }
    let listed = server.get("/api/v1/cosignatures").send().await.status(200).json();
    let path = format!("/api/v1/cosignatures/{}/checkpoint", listed[0]["size"]);
    let note = server.get(path).send().await.status(200).body;
    demands(&server, &both, 2).evaluate(&note).unwrap();
}

#[tokio::test]
async fn a_witness_cosigns_although_its_second_key_is_asked_at_the_same_time() {
    let (server, witness) = (Server::start().await, Witness::start("one.example", Manner::Honest));
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), quorum(&[&witness], 1)).unwrap();
    let settings = WitnessSettings::read(file.path(), Duration::ZERO).unwrap();
    let asked = attestry::witness::Witness::all(settings).unwrap().remove(0);
    let (log, policy) = (server.service.log(), demands(&server, &[&witness], 1));
    witness.know(log.verifier_key());
    let cosign_more = async || {
        grow(&server).await;
        log.checkpoint_beyond(TreeSize(server.size().0 - 1)).await;
        server.service.cosign_due(&asked, &mut Attempts::default()).await.unwrap();
    };
    cosign_more().await;
    witness.forget();
    witness.turn(Manner::TwoKeys);
    cosign_more().await;

    assert_eq!(witness.conflicts(), 2);
    let listed = server.get("/api/v1/cosignatures").send().await.status(200).json();
    assert_eq!(listed.as_array().unwrap().len(), 2, "{listed}");
    let path = format!("/api/v1/cosignatures/{}/checkpoint", listed[0]["size"]);
    policy.evaluate(&server.get(path).send().await.status(200).body).unwrap();
}

#[tokio::test]
async fn the_witnessed_prefix_has_a_cosigned_checkpoint_that_is_renewed() {
    let (server, witness) = (clock::start().await, Witness::start("one.example", Manner::Honest));
    let (log, policy) = (server.service.log(), demands(&server, &[&witness], 1));
    witness.know(log.verifier_key());
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), quorum(&[&witness], 1)).unwrap();
    let settings = WitnessSettings::read(file.path(), Duration::from_secs(60)).unwrap();
    let asked = attestry::witness::Witness::all(settings).unwrap().remove(0);
    let note = async |path: &str| server.get(path).send().await.status(200).body;
    let after_asking = async || {
        server.service.cosign_due(&asked, &mut Attempts::default()).await.unwrap();
        note("/witnessed/checkpoint").await
    };
    server.get("/witnessed/checkpoint").send().await.refused(NOT_FOUND);
    let size = server.size();
    log.checkpoint_beyond(TreeSize(size.0 - 1)).await;
    // The witness keeps real time, from which the service's clock may be five minutes off either way.
    clock::wait(&server, -200);
    let first = after_asking().await;
    let signed_by = chrono::Utc::now().timestamp();
    let has_passed = async || (chrono::Utc::now().timestamp() > signed_by).then_some(());
    crate::support::wait::eventually("the witness's next second", has_passed).await;
    clock::wait(&server, 200);
    assert_eq!(after_asking().await, first, "it is too early");
    clock::wait(&server, 101);
    let renewed = after_asking().await;
    let time = |note: &[u8]| policy.evaluate(note).unwrap().cosigners()[0].timestamp;
    assert!(time(&renewed) > time(&first));
    assert_eq!(note(&format!("/api/v1/cosignatures/{size}/checkpoint")).await, first);

    // The log grows, and nobody has cosigned that yet.
    clock::wait(&server, -101);
    grow(&server).await;
    log.checkpoint_beyond(TreeSize(server.size().0 - 1)).await;
    assert!(policy.evaluate(&note("/checkpoint").await).is_err());
    assert_eq!(note("/witnessed/checkpoint").await, renewed);
    let tile = format!("/tile/0/000.p/{size}");
    assert_eq!(note(&format!("/witnessed{tile}")).await, note(&tile).await);
    clock::wait(&server, 60);
    let next = policy.evaluate(&after_asking().await).unwrap();
    assert_eq!(next.checkpoint().size(), server.size());
}

#[tokio::test]
async fn a_witness_that_limits_the_rate_is_asked_less_and_less_often() {
    let key = Witness::start("busy.example", Manner::Honest).key.clone();
    for (status, waits_s) in [(429, [60, 120, 240]), (503, [30, 30, 30])] {
        let server = clock::start().await;
        server.service.log().checkpoint_beyond(TreeSize(server.size().0 - 1)).await;
        let mut busy = Receiver::start(&[status; 4]).await;
        let url = busy.url.parse().unwrap();
        let witnesses = vec![WitnessAddress { name: "busy".into(), key: key.clone(), url }];
        let settings = WitnessSettings { witnesses, every: Duration::from_secs(30) };
        let asked = attestry::witness::Witness::all(settings).unwrap().remove(0);
        let mut attempts = Attempts::default();
        server.service.cosign_due(&asked, &mut attempts).await.unwrap();
        busy.next().await;
        for wait_s in waits_s {
            clock::wait(&server, wait_s - 20);
            server.service.cosign_due(&asked, &mut attempts).await.unwrap();
            busy.is_left_alone();
            clock::wait(&server, 21);
            server.service.cosign_due(&asked, &mut attempts).await.unwrap();
            busy.next().await;
        }
    }
}

#[tokio::test]
async fn witnesses_that_fail_harm_nobody_and_nothing_false_is_kept() {
    crate::api::support::stay_on_sqlite();
    let honest = Witness::start("honest.example", Manner::Honest);
    let failing = [
        ("forged.example", Manner::Forged),
        ("ahead.example", Manner::Ahead),
        ("rubbish.example", Manner::Rubbish),
    ];
    let failing = failing.map(|(name, manner)| Witness::start(name, manner));
    let silent = Witness::start("silent.example", Manner::Silent);
    let all: Vec<&Witness> = [&honest, &silent].into_iter().chain(&failing).collect();
    let server = Server::with_witnesses(&quorum(&all, 1)).await;
    for witness in &all {
        witness.know(server.service.log().verifier_key());
    }
    grow(&server).await;
    trusted(&server, &demands(&server, &[&honest], 1)).await;
    for witness in &failing {
        let failed = ["attestry_cosignatures_total", witness.name, "outcome=\"failed\""];
        measured(&server, &failed).await;
    }
    // One signed something else and one saw more: that may be a fork, and rubbish is none.
    for (witness, conflict) in [("forged", "} 1"), ("ahead", "} 1"), ("rubbish", "} 0")] {
        measured(&server, &["attestry_witness_conflict", witness, conflict]).await;
    }
    let listed = server.get("/api/v1/cosignatures").send().await.status(200).json();
    for checkpoint in listed.as_array().unwrap() {
        let cosignatures = checkpoint["cosignatures"].as_array().unwrap();
        assert_eq!(cosignatures.len(), 1, "{listed}");
        assert_eq!(cosignatures[0]["witness"], honest.key.to_string());
    }
    let health = server.get("/health").send().await.status(200).json();
    let warning = "a witness saw something that is not in this log";
    assert_eq!((&health["status"], &health["warning"]), (&json!("ok"), &json!(warning)));
    // A database that does not answer is not asked once more.
    server.change("ALTER TABLE head RENAME TO elsewhere").await;
    let health = server.get("/health").send().await.status(503).json();
    let back = "ALTER TABLE elsewhere RENAME TO head; PRAGMA writable_schema = ON; \
                UPDATE sqlite_schema SET sql = replace(sql, '\"head\"', 'head') WHERE name = 'head'";
    server.change(back).await;
    assert_eq!(health.get("warning"), None, "{health}");

    // Once they answer as they should, theirs come as well.
    for witness in &failing {
        witness.turn(Manner::Honest);
    }
    let better: Vec<&Witness> = [&honest].into_iter().chain(&failing).collect();
    trusted(&server, &demands(&server, &better, 4)).await;
    assert_eq!(server.get("/health").send().await.status(200).json().get("warning"), None);
    damage_is_found(server).await;
}

/// Waits until the metrics have a line with all these words.
async fn measured(server: &Server, words: &[&str]) {
    let is_there = async || {
        let metrics = server.get("/metrics").send().await.status(200).body;
        let metrics = String::from_utf8(metrics).unwrap();
        metrics.lines().any(|line| words.iter().all(|word| line.contains(word))).then_some(())
    };
    server.until(&format!("the metric {words:?}"), is_there).await;
}

/// A cosignature that says something else than was signed.
async fn damage_is_found(server: Server) {
    use attestry::config::Storage;
    use sqlx::{ConnectOptions as _, Connection as _, sqlite::SqliteConnectOptions};
    let directory = stopped(server).await;
    let storage = Storage::new(directory.path().join("data"), None);
    assert_eq!(findings(&storage).await, Vec::<String>::new());
    for (change, words) in [
        (
            "cosigned_at = cosigned_at + 1",
            "it is not a valid signature by that witness, at that time",
        ),
        ("size = size + 999", "the log had no checkpoint of that size"),
    ] {
        let options = SqliteConnectOptions::new().filename(storage.ledger());
        let mut connection = options.connect().await.unwrap();
        let sql = format!("UPDATE cosignatures SET {change}");
        sqlx::query(sqlx::AssertSqlSafe(sql)).execute(&mut connection).await.unwrap();
        connection.close().await.unwrap();
        let found = findings(&storage).await;
        assert!(found.iter().any(|it| it.contains(words)), "{change}: {found:?}");
    }
}
