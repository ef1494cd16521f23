//! Several nodes on one database: leases, the fence, and what they share.

use std::{sync::Arc, time::Duration};

use attestry::store::{
    ledger::{AppendError, Effect, Ledger},
    postgres::{Database, Nodes},
};
use attestry_proof::hash::Hash;
use tempfile::TempDir;
use uuid::Uuid;

use crate::store::{
    candidates::{AT_MS, enrolment, fresh, place, thumbprint, with},
    cluster::Schema,
};

struct Node {
    ledger: Arc<dyn Ledger>,
    stores: attestry::store::postgres::Stores,
    _kept: (Database, TempDir),
}

impl Node {
    async fn join(schema: &Schema) -> Self {
        let (database, directory) =
            (Database::join(&schema.address()).await.unwrap(), tempfile::tempdir().unwrap());
        let stores = database.open(directory.path()).await.unwrap();
        let node = Self { ledger: stores.ledger(), stores, _kept: (database, directory) };
        node.nodes().enter().await.unwrap();
        node
    }

    fn nodes(&self) -> &Nodes {
        self.ledger.nodes().unwrap()
    }
}

async fn two_nodes() -> (Schema, Node, Node) {
    let schema = Schema::create();
    let (one, other) = (Node::join(&schema).await, Node::join(&schema).await);
    // However slow the machine is, no one is evicted unless a test says so.
    schema.execute("UPDATE cluster_nodes SET expires_at = 'infinity'");
    (schema, one, other)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_silent_node_loses_its_leases_and_cannot_write_until_it_joins_again() {
    let (schema, one, other) = two_nodes().await;
    assert!(
        one.nodes().leads("mail").await.unwrap() && !other.nodes().leads("mail").await.unwrap()
    );
    place(&*one.ledger, fresh()).await;

    schema.execute("UPDATE cluster_nodes SET expires_at = now() - interval '1 s'");
    assert!(other.nodes().heartbeat().await.unwrap());
    assert!(
        other.nodes().leads("mail").await.unwrap() && !one.nodes().leads("mail").await.unwrap()
    );
    let refused = one.ledger.append_batch(Uuid::new_v4(), AT_MS, &[fresh()]).await;
    assert!(
        matches!(&refused, Err(AppendError::NotCommitted(error)) if error.is_unavailable()),
        "{refused:?}"
    );
    assert!(one.stores.keyring().note_carried_out(1).await.unwrap_err().is_unavailable());
    assert!(one.nodes().lease("erasure").await.unwrap().is_none());

    schema.execute("UPDATE cluster_nodes SET expires_at = 'infinity'");
    assert!(!one.nodes().heartbeat().await.unwrap());
    one.nodes().enter().await.unwrap();
    assert_eq!(place(&*one.ledger, fresh()).await.0, 1);
    assert!(!one.nodes().leads("mail").await.unwrap());
    other.stores.close().await;
    assert!(one.nodes().leads("mail").await.unwrap(), "a node that stops hands over at once");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lease_has_one_holder_and_a_dropped_one_ends_with_the_next_heartbeat() {
    let (_schema, one, other) = two_nodes().await;
    let (one, other) = (one.nodes(), other.nodes());
    let lease = one.lease("erasure").await.unwrap().unwrap();
    one.heartbeat().await.unwrap();
    assert!(
        one.lease("erasure").await.unwrap().is_none()
            && other.lease("erasure").await.unwrap().is_none()
    );
    lease.release().await;
    drop(one.lease("erasure").await.unwrap().unwrap());
    assert!(other.lease("erasure").await.unwrap().is_none());
    one.heartbeat().await.unwrap();
    assert!(other.lease("erasure").await.unwrap().is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn revocations_and_destroyed_keys_show_in_the_shared_state_and_appends_do_not() {
    let (_schema, one, other) = two_nodes().await;
    let state = async || other.nodes().state().await.unwrap();
    place(&*one.ledger, fresh()).await;
    let first = state().await;
    place(&*one.ledger, enrolment(1)).await;
    let enrolled = state().await;
    assert_eq!(
        (enrolled.head.size.0, enrolled.members, enrolled.keys),
        (2, first.members, first.keys)
    );
    place(&*one.ledger, with(vec![], vec![Effect::RevokeKey(thumbprint(1))])).await;
    assert_ne!(state().await.members, first.members);
    one.stores.keyring().destroy_submission_keys(&[Uuid::new_v4()]).await.unwrap();
    assert_ne!(state().await.keys, first.keys);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_waits_for_each_node_and_one_that_enters_purges_everything() {
    let (_schema, one, other) = two_nodes().await;
    let (one, other) = (one.nodes(), other.nodes());
    assert_eq!(other.purge_due().await.unwrap(), Some((0, true)));
    other.note_purged((0, true)).await.unwrap();
    assert_eq!(other.purge_due().await.unwrap(), None);

    let purge = one.request_purge().await.unwrap();
    let due = other.purge_due().await.unwrap().unwrap();
    assert_eq!((due, one.is_purged(purge).await.unwrap()), ((1, false), false));
    other.enter().await.unwrap();
    other.note_purged(due).await.unwrap();
    assert_eq!(other.purge_due().await.unwrap(), Some((1, true)));
    other.note_purged((1, true)).await.unwrap();
    assert!(one.is_purged(purge).await.unwrap());
}

#[tokio::test(flavor = "multi_thread")]
async fn tickets_are_redeemed_once_and_quotas_are_shared() {
    let (_schema, one, other) = two_nodes().await;
    let (one, other) = (one.nodes(), other.nodes());
    let (name, expired) = (Hash::of(b"name"), Hash::of(b"expired"));
    one.put(name, b"value", 600).await.unwrap();
    one.put(expired, b"value", -1).await.unwrap();
    assert_eq!(other.redeem(expired).await.unwrap(), None);
    one.drop_expired().await.unwrap();
    assert_eq!(other.get(name).await.unwrap(), Some(b"value".to_vec()));
    assert_eq!(other.redeem(name).await.unwrap(), Some(b"value".to_vec()));
    assert_eq!(one.redeem(name).await.unwrap(), None);

    let mut admitted = Vec::new();
    for node in [one, other, one, other, one] {
        admitted.push(node.admit("notices", (3, Duration::from_secs(3600))).await.unwrap());
    }
    assert_eq!(admitted, [true, true, true, false, false]);
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_and_a_process_that_needs_the_database_to_itself_exclude_each_other() {
    let (shared, own) = (Schema::create(), Schema::create());
    let (shared, own) = (shared.address(), own.address());
    let _first = (Database::join(&shared).await.unwrap(), Database::claim(&own).await.unwrap());
    let (claimed, joined) = tokio::join!(Database::claim(&shared), Database::join(&own));
    for refused in [claimed, joined] {
        assert!(refused.err().unwrap().to_string().contains("another Attestry process"));
    }
}
