//! Seeded schedules of work and faults against the real program. Whatever fails, every signed head lies on one history,
//! and nothing withdrawn, held or erased is served; or else the service has stopped and says why.
//!
//! A seed fixes the order of steps, not the timing of the service's own jobs. `FAULT_SEED=N` runs one schedule.
//! `FAULT_UPGRADE=PROGRAM` upgrades each service that has a replica to that program, in the middle of its chain.

use std::{collections::BTreeSet, fs, time::Duration};

use attestry_proof::hash::Hash;

use super::{
    observer::{Observer, Promise, require_stopped},
    site::{Database, Engine, ReplicaKind, Site, Stores},
};
use crate::{
    cli::support::{PROGRAM, SERVICE},
    support::{Numbers, fake_s3::Refusal, wait::eventually},
};

type Layout = (Engine, Stores);

const STEPS: usize = 12;
const LAYOUTS: [(Engine, Stores); 4] = [
    (Engine::Sqlite, Stores::Local),
    (Engine::Postgres, Stores::Remote),
    (Engine::Postgres, Stores::Local),
    (Engine::Sqlite, Stores::Remote),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fault {
    Rollback,
    Crash,
    Guard,
    LostCommit,
    /// Only in the long sweep, because each takes up to half a minute.
    Silence,
    Vault,
    KeyService,
    Replica,
    /// A crash after which only the backup and the replica are left.
    LostMachine,
}

#[tokio::test(flavor = "multi_thread")]
async fn ten_schedules_keep_one_history() {
    if let Ok(seed) = std::env::var("FAULT_SEED") {
        let seed = seed.parse().unwrap();
        run(seed, layout_of(seed), None).await;
        return;
    }
    let (mut injected, mut stops) = (BTreeSet::new(), 0);
    for seed in 0..10 {
        let (faults, has_stopped) = run(seed, layout_of(seed), None).await;
        injected.extend(faults);
        stops += usize::from(has_stopped);
    }
    // Otherwise a change to the generator could make the test pass without trying anything.
    assert_eq!(injected.len(), 6, "{injected:?}");
    assert!((2..=8).contains(&stops), "{stops} of 10 schedules lost entries");
}

#[tokio::test(flavor = "multi_thread")]
async fn three_schedules_with_a_replica_lose_nothing() {
    let mut injected = BTreeSet::new();
    for (seed, kind) in
        [(1, ReplicaKind::Directory), (2, ReplicaKind::Directory), (3, ReplicaKind::Bucket)]
    {
        injected.extend(run(seed, (Engine::Sqlite, Stores::Local), Some(kind)).await.0);
    }
    assert!(
        [Fault::Crash, Fault::Replica, Fault::LostMachine].iter().all(|it| injected.contains(it)),
        "{injected:?}"
    );
}

#[test]
#[ignore = "a long sweep; tests/run --deep"]
fn five_hundred_schedules_keep_one_history() {
    sweep(|seed| (layout_of(seed), None));
}

/// One in five has MinIO, and one in ten has its vault, guard and root key elsewhere too.
#[test]
#[ignore = "a long sweep; tests/run --deep"]
fn five_hundred_schedules_with_a_replica_lose_nothing() {
    sweep(|seed| {
        let stores = if seed % 10 == 3 { Stores::Remote } else { Stores::Local };
        let kind = if seed.is_multiple_of(5) { ReplicaKind::Minio } else { ReplicaKind::Directory };
        ((Engine::Sqlite, stores), Some(kind))
    });
}

/// A schedule mostly waits for retries, so several run at once. `FAULT_SEEDS=FIRST..END` chooses other seeds.
fn sweep(layout: fn(u64) -> (Layout, Option<ReplicaKind>)) {
    const AT_ONCE: usize = 7;
    let seeds = std::env::var("FAULT_SEEDS").unwrap_or_else(|_| "10..510".to_owned());
    let (first, end) = seeds.split_once("..").unwrap();
    let (first, end): (u64, u64) = (first.parse().unwrap(), end.parse().unwrap());
    std::thread::scope(|scope| {
        for first in (first..).take(AT_ONCE) {
            scope.spawn(move || {
                for seed in (first..end).step_by(AT_ONCE) {
                    let (stores, replica) = layout(seed);
                    let schedule = move || {
                        tokio::runtime::Runtime::new().unwrap().block_on(run(seed, stores, replica))
                    };
                    let thread = std::thread::Builder::new().name(format!("seed {seed}"));
                    thread.spawn(schedule).unwrap().join().unwrap();
                    println!("seed {seed} passed");
                }
            });
        }
    });
}

/// Of the long run's schedules on PostgreSQL, one in five has a real standby.
fn layout_of(seed: u64) -> (Engine, Stores) {
    match LAYOUTS[seed as usize % LAYOUTS.len()] {
        (Engine::Postgres, stores) if seed >= 10 && seed.is_multiple_of(5) => {
            (Engine::PostgresWithStandby, stores)
        }
        layout => layout,
    }
}

struct Schedule {
    site: Site,
    observer: Observer,
    numbers: Numbers,
    /// The node that requests go to.
    node: usize,
    injected: BTreeSet<Fault>,
    is_in_sweep: bool,
    /// The entries that were there before each rollback.
    former_leaves: Vec<Vec<Hash>>,
}

/// Returns the faults that were injected, and whether the service had to stop.
async fn run(
    seed: u64,
    (engine, stores): (Engine, Stores),
    replica: Option<ReplicaKind>,
) -> (BTreeSet<Fault>, bool) {
    println!("seed {seed}: {engine:?}, {stores:?}, {replica:?}");
    let mut site = Site::start(engine, stores).await;
    if let Some(kind) = replica {
        site.replicate(kind);
    }
    site.database.save().await;
    let (observer, numbers) = (Observer::of(&site), Numbers(seed));
    let mut it = Schedule {
        is_in_sweep: seed >= 10,
        site,
        observer,
        numbers,
        node: 0,
        injected: BTreeSet::new(),
        former_leaves: Vec::new(),
    };
    let mut has_stopped = false;
    let upgrade = std::env::var_os("FAULT_UPGRADE").filter(|_| replica.is_some());
    for step in 0..STEPS {
        // Before the second backup or after it, which decides whether later restores replay across the upgrade.
        if let Some(program) = upgrade.as_ref().filter(|_| step == [3, 7, 9][seed as usize % 3]) {
            it.site.kill_all();
            PROGRAM.set(program.into());
            it.site.start_node(0);
        }
        it.choose_node();
        let fault = it.choose_fault(step);
        println!("seed {seed}, step {step}, node {}: {fault:?}", it.node);
        has_stopped = it.step(step, fault).await;
        if has_stopped {
            break;
        }
    }
    it.finish(has_stopped).await;
    (it.injected, has_stopped)
}

impl Schedule {
    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.numbers.below(choices.len() as u64) as usize]
    }

    fn choose_node(&mut self) {
        self.node = self.numbers.below(self.site.node_count() as u64) as usize;
        self.site.ask(self.node);
    }

    fn choose_fault(&mut self, step: usize) -> Option<Fault> {
        let mut possible = vec![Fault::Crash, Fault::Guard];
        if self.site.replica.is_some() {
            possible.extend([Fault::Replica, Fault::LostMachine]);
        } else {
            // Most rollbacks end the schedule.
            possible.extend((step >= STEPS / 3).then_some(Fault::Rollback));
        }
        possible.extend(self.site.database.postgres().map(|_| Fault::LostCommit));
        possible.extend(self.site.remote.iter().flat_map(|_| [Fault::Vault, Fault::KeyService]));
        let fault = self.pick(&possible);
        (self.numbers.below(5) < 2).then_some(fault)
    }

    /// Does one piece of work under a fault, and ends the fault. Returns whether the service has stopped for lost entries.
    async fn step(&mut self, step: usize, fault: Option<Fault>) -> bool {
        let is_silence =
            fault == Some(Fault::LostCommit) && self.is_in_sweep && step.is_multiple_of(4);
        let fault = if is_silence { Some(Fault::Silence) } else { fault };
        self.injected.extend(fault);
        let guard_file = self.site.home.path().join("data.guard/head");
        let refusal = self.pick(&[Refusal::Everything, Refusal::Writes, Refusal::Acknowledgments]);
        match (fault, &self.site.remote) {
            (Some(Fault::Rollback), _) => return self.roll_back(step).await,
            (Some(Fault::Crash | Fault::LostMachine), _) => {
                self.crash(step, fault == Some(Fault::LostMachine)).await;
                return false;
            }
            (Some(Fault::Replica), _) => self.site.break_replica(Some(refusal)),
            (None, _) if self.site.replica.is_some() && step == STEPS / 2 => {
                _ = self.site.back_up()
            }
            (Some(Fault::LostCommit), _) => {
                self.site.database.postgres().unwrap().proxy.lose_next_commit()
            }
            (Some(Fault::Silence), _) => self
                .site
                .database
                .postgres()
                .unwrap()
                .proxy
                .silence_at_next_commit(step.is_multiple_of(8)),
            (Some(Fault::Guard), None) => {
                fs::rename(&guard_file, guard_file.with_extension("away")).unwrap()
            }
            (Some(Fault::Guard), Some(remote)) => {
                remote.s3.state().refusals.insert("guard", refusal);
            }
            (Some(Fault::Vault), Some(remote)) => {
                remote.s3.state().refusals.insert("vault", refusal);
            }
            (Some(Fault::KeyService), Some(remote)) => remote.transit.state().is_sealed = true,
            _ if self.numbers.below(4) == 0 => self.site.database.save().await,
            _ => {}
        }
        let work = self.choose_work();
        work.run(&self.site, &mut self.observer, step).await;
        if matches!(fault, Some(Fault::LostCommit | Fault::Silence)) {
            let proxy = &self.site.database.postgres().unwrap().proxy;
            while proxy.will_lose_commit() {
                self.observer.attest(&self.site).await;
            }
        }
        if is_silence {
            let resumes = async || self.observer.attest(&self.site).await.then_some(());
            crate::support::wait::eventually("writes to resume", resumes).await;
            self.site.database.postgres().unwrap().proxy.expire_silent();
        }
        self.observer.check_reads(&self.site).await;

        if fault == Some(Fault::Replica) {
            assert!(!self.observer.attest(&self.site).await, "acknowledged without the replica");
            self.site.break_replica(None);
        }
        if let Some(remote) = &self.site.remote {
            remote.s3.state().refusals.clear();
            remote.transit.state().is_sealed = false;
        } else if fault == Some(Fault::Guard) {
            let has_stopped = async || {
                assert!(!self.observer.attest(&self.site).await, "acknowledged without the guard");
                Some(self.site.get("/health/live").await).filter(|it| it.status == 503)
            };
            // An outage of the replica that has just ended may still keep requests from the guard.
            let live = eventually("the log to stop", has_stopped).await.json();
            assert_eq!(live["reason"], "the log has stopped: the guard failed");
            self.site.kill(0);
            fs::rename(guard_file.with_extension("away"), &guard_file).unwrap();
            self.site.start_node(0);
        }
        false
    }

    fn choose_work(&mut self) -> Work {
        let (item, doomed) = (self.numbers.below(4) as usize, self.numbers.below(2) as usize);
        self.pick(&[
            Work::Withdraw(item),
            Work::Withdraw(item),
            Work::Hold(item),
            Work::Erase(doomed),
            Work::Attest,
            Work::Upload,
            Work::Release,
        ])
    }

    /// Kills the node in the middle of a piece of work, or of what follows from it.
    async fn crash(&mut self, step: usize, loses_machine: bool) {
        let (work, delay) = (self.choose_work(), Duration::from_millis(self.numbers.below(60)));
        let kill = async {
            tokio::time::sleep(delay).await;
            self.site.node(self.node).signal("KILL");
        };
        tokio::join!(work.run(&self.site, &mut self.observer, step), kill);
        self.site.kill(self.node);
        if self.site.replica.is_some() {
            let restored = Database::leaves_in(&self.site.rehearse().await.data()).await;
            assert!(self.observer.is_on(&restored), "the replica lacks a signed head");
        }
        if loses_machine {
            self.site.replace_machine();
        } else {
            self.site.start_node(self.node);
        }
        self.site.ask(self.node);
        self.observer.check_reads(&self.site).await;
    }

    async fn roll_back(&mut self, step: usize) -> bool {
        self.former_leaves.push(self.site.database.roll_back().await);
        let has_lost = !self.observer.is_on(&self.site.database.leaves().await);
        // Any kind of request may be the first to meet the database, on any node.
        self.choose_node();
        if self.numbers.below(2) == 0 {
            self.observer.check_reads(&self.site).await;
        }
        for work in [Work::Attest, Work::Release] {
            work.run(&self.site, &mut self.observer, step).await;
        }
        self.observer.check_reads(&self.site).await;
        // It may also have lost entries of its own, which the observer never saw.
        let has_stopped = has_lost || self.site.get("/health/live").await.status == 503;
        if !has_stopped {
            self.site.database.save().await;
        }
        has_stopped
    }

    async fn finish(&mut self, has_stopped: bool) {
        let (site, observer) = (&mut self.site, &mut self.observer);
        for node in 0..site.node_count() {
            site.ask(node);
            if has_stopped {
                observer.check_reads(site).await;
                observer.check_release(site, "0").await;
            } else {
                eventually("an acknowledgment", async || observer.attest(site).await.then_some(()))
                    .await;
                site.health_becomes(200).await;
                observer.check_reads(site).await;
                eventually("the release", async || {
                    observer.check_release(site, "0").await.then_some(())
                })
                .await;
            }
        }
        let leaves = site.database.leaves().await;
        let history = self.former_leaves.last().filter(|_| has_stopped).unwrap_or(&leaves);
        assert!(observer.is_on(history), "the signed heads are not on one history");
        for node in (0..site.node_count()).filter(|_| has_stopped) {
            site.ask(node);
            require_stopped(site).await;
        }
        if site.replica.is_some() {
            site.require_replicated().await;
        }
        site.kill_all();
        if has_stopped {
            let refused = site.run(&["serve", "--listen", "127.0.0.1:0"]).exits(SERVICE);
            assert!(refused.stdout.contains("rollback"), "{refused:?}");
        }
    }
}

/// What members do, each to the prepared submission of this number.
#[derive(Clone, Copy)]
enum Work {
    Withdraw(usize),
    Hold(usize),
    Erase(usize),
    Attest,
    Upload,
    Release,
}

impl Work {
    /// Any of it may be refused.
    async fn run(self, site: &Site, observer: &mut Observer, step: usize) {
        match self {
            Self::Withdraw(item) => _ = observer.withdraw(site, site.cast.cleared[item]).await,
            Self::Hold(item) => _ = observer.hold(site, site.cast.cleared[item]).await,
            Self::Erase(doomed) => {
                if let Some(step) = site.erasure(site.cast.doomed[doomed].1).await {
                    observer.register(site, &step, &site.cast.officer).await;
                }
            }
            Self::Attest => _ = observer.attest(site).await,
            Self::Upload => _ = site.upload().await,
            Self::Release => {
                let version = format!("1.{step}");
                site.create_release(&version).await;
                if !observer.check_release(site, &version).await {
                    observer.check_release(site, "0").await;
                }
            }
        }
        for &(item, _) in &site.cast.doomed {
            // An entry with a receipt after it makes the erasure a promise that the observer can prove.
            if !observer.promises.contains(&(item, Promise::Erased))
                && site.is_erased(item).await
                && observer.attest(site).await
            {
                observer.promises.push((item, Promise::Erased));
            }
        }
    }
}
