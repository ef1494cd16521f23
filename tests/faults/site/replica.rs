//! A site's replica, and the loss of its machine.

use std::{fs, path::Path};

use serde_json::Value;

use super::Site;
use crate::{
    cli::support::{DONE, Run},
    support::{
        fake_s3::{FakeS3, Refusal},
        replica::{Place, Rehearsal},
        s3::S3,
    },
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaKind {
    Directory,
    /// In memory, with faults on demand.
    Bucket,
    Minio,
}

pub struct Replica {
    pub place: Place,
    fake: Option<FakeS3>,
    minio: Option<S3>,
}

impl Site {
    /// Restarts the service with a new replica.
    pub fn start_replica(&mut self, kind: ReplicaKind) {
        let fake = (kind == ReplicaKind::Bucket).then(FakeS3::start);
        let minio = (kind == ReplicaKind::Minio).then(S3::start);
        minio.iter().for_each(|it| it.create_bucket("replica"));
        let variables =
            fake.as_ref().map(FakeS3::variables).or_else(|| minio.as_ref().map(S3::variables));
        let place = match variables {
            Some(variables) => Place { location: "s3://replica/log".to_owned(), variables },
            None => Place::directory(&self.home.path().join("replica")),
        };
        self.kill_all();
        self.replica = Some(Replica { place, fake, minio });
        self.start_node(0);
        self.ask(0);
    }

    /// The same, and the backup from which it protects.
    pub fn replicate(&mut self, kind: ReplicaKind) {
        self.start_replica(kind);
        self.back_up();
    }

    pub fn back_up(&self) -> Value {
        self.run(&["backup", "--to", &self.at("backups"), "--keys-to", &self.at("keys")])
            .exits(DONE)
            .json()
    }

    pub fn restore(&self, more: &[&str]) -> Run {
        self.run(
            &[&["restore", "--from", &self.at("backups"), "--keys-from", &self.at("keys")], more]
                .concat(),
        )
    }

    /// Begins an outage of the replica, or ends it.
    pub fn break_replica(&self, refusal: Option<Refusal>) {
        let Replica { place, fake, minio } = self.replica.as_ref().unwrap();
        match (fake, minio, refusal) {
            (Some(fake), ..) => {
                fake.state().refusals = refusal.map(|it| ("replica", it)).into_iter().collect()
            }
            (_, Some(minio), Some(_)) => minio.stop(),
            (_, Some(minio), None) => minio.restart(),
            (.., Some(_)) => {
                fs::rename(Path::new(&place.location).join("owner"), self.at("owner")).unwrap()
            }
            (.., None) => {
                fs::rename(self.at("owner"), Path::new(&place.location).join("owner")).unwrap()
            }
        }
    }

    /// Kills the service, deletes its data and its local guard, restores, and starts it again.
    pub fn replace_machine(&mut self) -> Value {
        self.kill_all();
        fs::remove_dir_all(self.data(0)).unwrap();
        let _remote = fs::remove_dir_all(self.at("data.guard"));
        let restored = self.restore(&[]).exits(DONE).json();
        assert!(
            restored["succession"].is_null() && restored["replica"]["gap"].is_null(),
            "{restored}"
        );
        self.start_node(0);
        self.ask(0);
        restored
    }

    /// Restores a copy of the replica, beside the site.
    pub async fn rehearse(&self) -> Rehearsal {
        let [backups, keys] = ["backups", "keys"].map(|name| self.home.path().join(name));
        Rehearsal::of(&self.replica.as_ref().unwrap().place, &backups, &keys).await
    }

    /// Stops the service, and requires that a restore has every one of its rows.
    pub async fn require_replicated(&mut self) {
        assert_eq!(self.nodes[0].take().unwrap().stop().0, DONE);
        assert_eq!(self.rehearse().await.differences(&self.data(0)).await, [""; 0]);
    }
}
