//! An operator sees which dependency fails, and one broken node holds up nothing.

use sqlx::{Connection as _, SqliteConnection};

use super::{
    observer::Observer,
    site::{Engine, Site, Stores},
};
use crate::{
    api::support::Answer,
    cli::support::DONE,
    support::{fake_s3::Refusal, wait::eventually},
};

fn detail(answer: Option<Answer>) -> String {
    answer.unwrap().status(503).json()["detail"].as_str().unwrap().to_owned()
}

/// Requires that exactly this dependency is reported, and that the node still takes requests.
async fn require_reported(site: &Site, label: &str, words: &str) {
    let health = site.health_becomes(503).await;
    let reason = health["reason"].as_str().unwrap();
    assert!(reason.contains(words) && !reason.contains(';'), "{health}");
    for dependency in ["disk", "database", "guard", "vault", "key-service"] {
        let up =
            site.metric(&format!("attestry_dependency_up{{dependency=\"{dependency}\"}}")).await;
        assert_eq!(
            up,
            Some(f64::from(u8::from(dependency != label))),
            "{dependency} while {label} fails"
        );
    }
    for probe in ["/health/ready", "/health/live"] {
        site.get(probe).await.status(200);
    }
    site.status(site.cast.cleared[0]).await.unwrap().status(200);
}

#[tokio::test(flavor = "multi_thread")]
async fn health_metrics_and_errors_name_the_dependency_and_the_rest_goes_on() {
    let site = Site::start(Engine::Sqlite, Stores::Remote).await;
    let (mut observer, remote, cleared) = (Observer::of(&site), site.remote(), &site.cast.cleared);
    site.health_becomes(200).await;

    remote.transit.state().is_sealed = true;
    require_reported(&site, "key-service", "key service").await;
    assert!(observer.withdraw(&site, cleared[1]).await);
    remote.transit.state().is_sealed = false;
    site.health_becomes(200).await;

    for (refusal, item) in [(Refusal::Everything, cleared[2]), (Refusal::Writes, cleared[3])] {
        remote.s3.state().refusals.insert("vault", refusal);
        assert!(detail(site.upload().await).contains("object store"));
        require_reported(&site, "vault", "object store").await;
        assert!(observer.withdraw(&site, item).await);
        remote.s3.state().refusals.clear();
        site.health_becomes(200).await;

        remote.s3.state().refusals.insert("guard", refusal);
        assert!(
            detail(site.register(&site.attestation(), &site.cast.owner).await)
                .contains("its guard")
        );
        assert!(
            detail(site.register(&site.hold(item), &site.cast.officer).await).contains("its guard")
        );
        require_reported(&site, "guard", "guard").await;
        remote.s3.state().refusals.clear();
        site.health_becomes(200).await;
    }

    // What was committed while the guard failed is acknowledged without a further write.
    let committed = site.database.leaves().await.len() as u64;
    let has_all = async || {
        (site.health_becomes(200).await["entries"].as_u64() >= Some(committed)).then_some(())
    };
    eventually("the acknowledgment", has_all).await;

    // The backup is whole, although cases for the withdrawals failed to open while the vault was down.
    assert_eq!(site.metric("attestry_backup_timestamp_seconds").await, Some(0.0));
    let before = chrono::Utc::now().timestamp() as f64;
    site.run(&["backup", "--to", &site.at("backups"), "--keys-to", &site.at("keys")]).exits(DONE);
    assert!(site.metric("attestry_backup_timestamp_seconds").await >= Some(before));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_database_that_refuses_writes_is_reported_until_it_takes_them_again() {
    let site = Site::start(Engine::Postgres, Stores::Local).await;
    let postgres = site.database.postgres().unwrap();
    let on_tables = |statement: &str| {
        let each = ["entries", "staged_payloads"].map(|table| statement.replace("TABLE", table));
        postgres.cluster().run(&format!(
            "SET search_path = {}; {}",
            postgres.schema,
            each.join(";")
        ));
    };
    on_tables(
        "CREATE OR REPLACE FUNCTION no_room() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
         CREATE TRIGGER no_room BEFORE INSERT ON TABLE FOR EACH ROW EXECUTE FUNCTION no_room()",
    );
    assert!(
        detail(site.register(&site.attestation(), &site.cast.owner).await).contains("its database")
    );
    require_reported(&site, "database", "database").await;
    on_tables("DROP TRIGGER no_room ON TABLE");
    site.health_becomes(200).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_its_token_gives_up_the_erasures_and_their_wait_shows() {
    const LEADER: &str = "SELECT node FROM cluster_leases WHERE name = 'job:catch-up'";
    const SUCCEEDED: &str = "attestry_job_last_success_timestamp_seconds{name=\"catch-up\"}";
    const FAILED: &str = "attestry_job_runs_total{name=\"catch-up\",outcome=\"failed\"}";
    let mut site = Site::start(Engine::Postgres, Stores::Remote).await;
    let mut observer = Observer::of(&site);
    let mut database = site.database.postgres().unwrap().connect().await;
    let mut leader =
        async || sqlx::query_scalar::<_, i64>(LEADER).fetch_optional(&mut database).await.unwrap();
    let first = eventually("a leader", &mut leader).await;
    let broken = eventually("its first run", async || {
        for node in 0..2 {
            site.ask(node);
            if site.metric(SUCCEEDED).await > Some(0.0) {
                return Some(node);
            }
        }
        None
    })
    .await;

    site.remote().transit.state().revoked_tokens.insert(broken.to_string());
    site.ask(1 - broken);
    site.erase(site.cast.doomed[0]).await;
    assert_ne!(leader().await, Some(first));
    site.ask(broken);
    assert!(site.metric(FAILED).await > Some(0.0));
    assert_eq!(site.health_becomes(503).await["reason"], "the key service is unavailable");
    let refusal = site.upload().await.unwrap().status(503).json();
    assert_eq!(refusal["title"], "Key service unavailable");
    assert!(refusal["detail"].as_str().unwrap().contains("its key service"), "{refusal}");

    // No node can erase: the order waits, and that shows.
    site.remote().transit.state().revoked_tokens.clear();
    site.remote().s3.state().refusals.insert("vault", Refusal::Deletions);
    let (_, case) = site.cast.doomed[1];
    assert!(observer.register(&site, &site.erasure(case).await.unwrap(), &site.cast.officer).await);
    let has_waited = async || {
        site.metric("attestry_erasure_waiting_seconds").await.filter(|seconds| *seconds > 0.0)
    };
    eventually("a waiting erasure", has_waited).await;
    assert_eq!(site.metric("attestry_erasures_pending").await, Some(1.0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_cannot_purge_its_index_holds_up_no_erasure_and_purges_later() {
    const FAILED: &str = "attestry_job_runs_total{name=\"purge\",outcome=\"failed\"}";
    const TERMS: &str = "SELECT count(*) FROM terms, submissions WHERE id = ?
        AND hex(block) = printf('%016X', number / 64) AND members & (1 << number % 64)";
    let mut site = Site::start(Engine::Postgres, Stores::Remote).await;
    let url = format!("sqlite:{}", site.data(1).join("search.db").display());
    let mut index = SqliteConnection::connect(&url).await.unwrap();
    let (item, _) = site.cast.doomed[0];
    let indexed = async |index: &mut SqliteConnection| -> i64 {
        sqlx::query_scalar(TERMS)
            .bind(item.id.as_bytes().as_slice())
            .fetch_one(index)
            .await
            .unwrap()
    };
    eventually("the index", async || (indexed(&mut index).await > 0).then_some(())).await;

    sqlx::query("ALTER TABLE terms RENAME TO away").execute(&mut index).await.unwrap();
    site.erase(site.cast.doomed[0]).await;
    site.ask(1);
    assert!(site.metric(FAILED).await > Some(0.0));
    assert!(site.is_erased(item).await);

    sqlx::query("ALTER TABLE away RENAME TO terms").execute(&mut index).await.unwrap();
    eventually("the purge", async || (indexed(&mut index).await == 0).then_some(())).await;
}
