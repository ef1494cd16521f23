//! Histories with a replica. It names no feature: whatever a step wrote must come back from the backup and the replica.

use std::{collections::BTreeSet, fs, path::PathBuf};

use attestry::log::{guard::FileGuard, guard::Guard as _};
use attestry_proof::format::FormatVersion;
use attestry_store::replica::state;

use super::{Losses, World, run_with};
use crate::{
    api::{
        clock,
        support::{ORIGIN, engine},
    },
    cli::support::{DONE, attestry, text},
    support::{
        replica::{Place, Rehearsal},
        wait::eventually,
    },
};

/// A history with an erasure.
const SEED: u64 = 200;

#[tokio::test]
async fn a_restore_after_any_step_has_every_table_and_file() {
    engine::stay_on_sqlite();
    let seen = run_with(SEED, 30, FormatVersion(2), Losses::AfterEachStep).await;
    assert!(
        seen.is_superset(&BTreeSet::from([
            "a lost machine",
            "an erased submission",
            "a raised format"
        ])),
        "{seen:?}"
    );
}

/// `MODEL_SEEDS=FIRST..END` chooses other sequences.
#[tokio::test]
#[ignore = "takes minutes; tests/run --deep"]
async fn many_more_histories_are_restored_after_each_step() {
    engine::stay_on_sqlite();
    let seeds = std::env::var("MODEL_SEEDS").unwrap_or_else(|_| "200..220".to_owned());
    let (first, end) = seeds.split_once("..").unwrap();
    for seed in first.parse::<u64>().unwrap()..end.parse().unwrap() {
        let format = FormatVersion([1, 2, 3, 3][seed as usize % 4]);
        println!(
            "seed {seed} passed: {:?}",
            run_with(seed, 30, format, Losses::AfterEachStep).await
        );
    }
}

impl World {
    fn at(&self, name: &str) -> PathBuf {
        self.server.directory.path().join(name)
    }

    /// Turns the replica on, and takes the backup that every restore starts from.
    pub async fn replicate(mut self) -> Self {
        fs::create_dir(self.at(clock::REPLICA)).unwrap();
        self.server = clock::restarted(self.server).await;
        clock::back_up(&self.server).await;
        self
    }

    /// A backup to another destination changes the keys of the chain, which the first backup must follow.
    pub fn back_up_elsewhere(&self) {
        let [data, to, keys] = ["data", "other-backup", "other-keys"].map(|name| self.at(name));
        attestry(&["backup", "--data", text(&data), "--to", text(&to), "--keys-to", text(&keys)])
            .exits(DONE);
    }

    pub async fn raise_the_format(&mut self) {
        self.server.service.raise_format(FormatVersion::LATEST).await.unwrap().unwrap();
        self.format = FormatVersion::LATEST;
        Box::pin(self.settle()).await;
        self.seen.insert("a raised format");
    }

    pub async fn rehearse_a_restore(&self) -> Rehearsal {
        let service = &self.server.service;
        let replica = Place::directory(&self.at(clock::REPLICA));
        let (backups, keys) = (self.at("backup"), self.at("backup-keys"));
        let files = ["data/ledger.db", "data/keyring.db"].map(|name| self.at(name));
        let position = async || state::read(&files).await.unwrap().unwrap().sequences;
        // A comparison counts only if the service's own upkeep wrote nothing meanwhile.
        let undisturbed = async || {
            let before = position().await;
            // The test calls the other jobs directly, and no response has waited for their writes.
            let link = service.ledger().replica().unwrap();
            link.look_for_records().await.unwrap();
            link.flush_and_mark().await.unwrap();
            let rehearsal = Rehearsal::of(&replica, &backups, &keys).await;
            let differences = rehearsal.differences(&self.at("data")).await;
            (position().await == before).then_some((rehearsal, differences))
        };
        let (rehearsal, differences) = eventually("a quiet moment", undisturbed).await;
        assert_eq!(differences, [""; 0]);
        let guard = FileGuard::open(&rehearsal.data().with_extension("guard"), ORIGIN).unwrap();
        let (restored, original) = (guard.journal(), service.log().journal());
        assert_eq!(guard.read().unwrap(), Some(service.log().head()));
        assert_eq!(restored.records().unwrap(), original.records().unwrap());
        assert_eq!(restored.safeguards().unwrap(), original.safeguards().unwrap());
        rehearsal
    }

    /// Loses the data and the guard. The facts stay as they are, and so must everything that the service says.
    pub async fn lose_the_machine(mut self) -> Self {
        self.server = clock::restarted_after(self.server, |home| {
            let [data, guard, from, keys, replica] =
                ["data", "data.guard", "backup", "backup-keys", clock::REPLICA]
                    .map(|name| home.join(name));
            fs::remove_dir_all(&data).unwrap();
            fs::remove_dir_all(guard).unwrap();
            let source =
                ["--from", text(&from), "--keys-from", text(&keys), "--replica", text(&replica)];
            attestry(&[&["restore", "--data", text(&data)], &source[..]].concat()).exits(DONE);
        })
        .await;
        self.seen.insert("a lost machine");
        self
    }
}
