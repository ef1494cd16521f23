//! Seeded schedules of exports, purges, syncs, readers and kills on one directory, with a hold and a withdrawal in between.

use std::{
    collections::BTreeSet,
    fs,
    io::ErrorKind,
    path::Path,
    process::Command,
    sync::atomic::{AtomicBool, Ordering},
    thread,
    time::Duration,
};

use attestry_proof::hash::Hash;
use attestry_verify::release::{Pairs, PairsError, sharing};

use super::Cluster;
use crate::{
    cli::{
        purge::{ALL_GONE, hold, published},
        releases::codes,
        support::{DONE, finish, names},
    },
    support::{Numbers, wait},
};

const STEPS: usize = 8;
/// What a reader may be told: a member's status, or that a killed writer did not finish.
const NO_ALARM: [&str; 3] = ["not-cleared", "withdrawn", "interrupted"];

/// Starts a writer, and kills it so long after it has begun to write.
fn kill(mut command: Command, release: &Path, delay: Duration) {
    let mut child = command.spawn().unwrap();
    let process = format!("process {} ", child.id());
    let is_writing =
        |it: sharing::Holder| it.is_writing && format!("{} ", it.description).contains(&process);
    let end = std::time::Instant::now() + crate::support::TIMEOUT;
    while !sharing::read_holder(&release.join(sharing::LOCK)).is_some_and(is_writing)
        && child.try_wait().unwrap().is_none()
    {
        assert!(std::time::Instant::now() < end, "it neither begins nor ends");
        thread::sleep(Duration::from_millis(1));
    }
    thread::sleep(delay);
    let _ended = child.kill();
    child.wait().unwrap();
}

/// Reads every task, as training code does. Returns those that it got.
fn read_tasks(release: &Path, trust: &Path, state: &Path) -> BTreeSet<String> {
    let mut pairs = match Pairs::open(release, trust, Some(state), None) {
        Ok(pairs) => pairs,
        Err(PairsError::NotVerified(report)) => {
            let codes =
                Vec::from_iter(report.releases.iter().flat_map(|it| it.finding_counts.keys()));
            assert_eq!(codes, [&"interrupted"], "{}", report.to_text(false));
            return BTreeSet::new();
        }
        Err(error) => {
            assert!(error.to_string().contains("was interrupted"), "{error}");
            return BTreeSet::new();
        }
    };
    let mut tasks = BTreeSet::new();
    while let Some(read) = pairs.read() {
        assert!(read.findings.iter().all(|it| NO_ALARM.contains(&it.code)), "{:?}", read.findings);
        for pair in read.pairs {
            for file in pair.request.iter().chain(&pair.deliverable) {
                match fs::read(release.join(&file.path)) {
                    Ok(bytes) => assert_eq!(Hash::of(&bytes).to_hex(), file.sha256),
                    // A purge has deleted it since.
                    Err(error) => assert_eq!(error.kind(), ErrorKind::NotFound),
                }
            }
            tasks.insert(pair.submission.to_string());
        }
    }
    tasks
}

fn verify(cluster: &Cluster) {
    let (_, report) = cluster.verify(&[]);
    let is_interrupted = report["error"].as_str().is_some_and(|it| it.contains("was interrupted"));
    let is_reported = report["summary"]["failed"] == 0
        && report["unmatched"].as_array().is_some_and(Vec::is_empty);
    assert!(
        is_interrupted || is_reported && codes(&report).iter().all(|it| NO_ALARM.contains(it)),
        "{report}"
    );
}

fn step(cluster: &Cluster, numbers: &mut Numbers, may_purge: bool) {
    let scene = cluster.scene();
    let (release, state) = (scene.path("release"), scene.at("log.state"));
    let purge = || cluster.command(&["purge", &scene.at("release"), "--state", &state]);
    let delay = Duration::from_millis(numbers.below(10).pow(2) * 3);
    match numbers.below(if may_purge { 7 } else { 5 }) {
        0 => drop(cluster.export()),
        1 | 2 => kill(cluster.export_command(), &release, delay),
        3 => drop(finish(cluster.command(&["sync", "--state", &state])).exits(DONE)),
        4 => verify(cluster),
        5 => drop(finish(purge()).exits(DONE)),
        _ => kill(purge(), &release, delay / 8),
    }
}

/// Two ranks take their steps while a reader keeps reading, and while `meanwhile` runs.
fn phase(cluster: &Cluster, seed: u64, may_purge: bool, meanwhile: impl FnOnce()) {
    let (scene, is_over) = (cluster.scene(), AtomicBool::new(false));
    let (release, trust, state) =
        (scene.path("release"), scene.path("trust.policy"), scene.path("log.state"));
    thread::scope(|scope| {
        scope.spawn(|| {
            while !is_over.load(Ordering::SeqCst) {
                read_tasks(&release, &trust, &state);
                thread::sleep(Duration::from_millis(20));
            }
        });
        let ranks = [seed, !seed].map(|seed| {
            scope.spawn(move || {
                let mut numbers = Numbers(seed);
                (0..STEPS).for_each(|_| step(cluster, &mut numbers, may_purge));
            })
        });
        let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(meanwhile));
        let outcomes = ranks.map(|it| it.join());
        is_over.store(true, Ordering::SeqCst);
        assert!(outcome.is_ok() && outcomes.iter().all(Result::is_ok), "seed {seed}");
    });
}

fn run_schedule(seed: u64) {
    let (cluster, mut numbers) = (Cluster::new(), Numbers(seed));
    let (scene, release) = (cluster.scene(), cluster.scene().path("release"));
    let held = numbers.below(4) as usize;
    let withdrawn = (held + 1 + numbers.below(3) as usize) % 4;
    let state = scene.at("log.state");
    finish(cluster.command(&["sync", "--state", &state])).exits(DONE);
    kill(cluster.export_command(), &release, Duration::from_millis(numbers.below(200)));
    phase(&cluster, numbers.below(u64::MAX), false, || ());
    cluster.export();
    let held_files = || names(&release.join("submissions").join(cluster.id(held)));
    let before = held_files();

    phase(&cluster, numbers.below(u64::MAX), true, || {
        hold(scene, &["--submission", cluster.id(held)]);
        cluster.withdraw(withdrawn);
    });
    published(scene, 2);
    phase(&cluster, numbers.below(u64::MAX), true, || ());

    cluster.export();
    let purge = [&["purge", release.to_str().unwrap(), "--state", &state], &ALL_GONE[..]].concat();
    let purged = wait::until("the purge", || {
        Some(finish(cluster.command(&purge))).filter(|it| it.code == DONE)
    })
    .json();
    assert!(
        purged["intact"] == true && purged["copies"].as_array().is_some_and(Vec::is_empty),
        "{purged}"
    );
    assert_eq!(codes(&cluster.verify(&["--strict", "--status", &state]).1), ["not-cleared"]);
    let left = names(scene.directory.path()).into_iter().filter(|it| it.starts_with("release"));
    let wrong = Vec::from_iter(
        left.filter(|it| it.contains(cluster.id(withdrawn)) || !it.starts_with("release/")),
    );
    assert_eq!((wrong, held_files()), (vec![], before), "seed {seed}");
    let usable =
        (0..4).filter(|it| ![held, withdrawn].contains(it)).map(|it| cluster.id(it).to_owned());
    assert_eq!(read_tasks(&release, &scene.path("trust.policy"), state.as_ref()), usable.collect());
}

#[test]
fn one_schedule_leaves_a_sound_release_and_alarms_no_reader() {
    run_schedule(1);
}

#[test]
#[ignore = "takes several minutes"]
fn twenty_more_schedules() {
    (2..22).for_each(run_schedule);
}
