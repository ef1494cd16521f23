//! A program written against what commit 0cb4d98 added to the library. It must keep compiling and working unchanged.

mod names;

use std::time::Duration;

use attestry::{
    app::{
        Application,
        backends::Backends,
        database::{connect, migrate},
        fsck::fsck_on,
    },
    config::{Identity, Storage},
    http::EntriesAccess,
    log::{
        LogError, Stopped,
        guard::{FileGuard, Guard, GuardError},
        journal::Journal,
    },
    service::jobs::{Job, Runner, Tick},
    store::{
        ledger::Head,
        postgres::{Address, Contents},
    },
};
use attestry_proof::{hash::Hash, size::TreeSize};

const ORIGIN: &str = "log.test/compat";

fn identity() -> Identity {
    let origin = Some(ORIGIN.to_owned());
    Identity {
        origin,
        entries: EntriesAccess::Members,
        policies: None,
        scan: false,
        office_program: None,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_moves_to_postgresql_and_runs_its_jobs_there() {
    let directory = tempfile::tempdir().unwrap();
    let (storage, tick) =
        (Storage::new(directory.path().join("data"), None), Tick::every(Duration::from_secs(60)));
    let application =
        Application::open_with_tick(&storage, identity(), tick.clone()).await.unwrap();
    let head = application.service().log().head();
    application.close().await;

    let address = Address::parse(&crate::support::postgres::Schema::create().url(), None).unwrap();
    assert!(migrate(&storage, &address, &|_, _| {}).await.unwrap().imported.is_some());
    let database = connect(&storage, Some(&address)).await.unwrap();
    assert_eq!(database.as_ref().map(|it| it.contents()), Some(Contents::Log));
    let backends = Backends::default().with_database(database);
    assert_eq!(backends.remembered(&storage, Some(ORIGIN)).unwrap(), Some(head));
    assert_eq!(fsck_on(&storage, &backends, true, &|_| {}).await.unwrap().findings.total(), 0);

    let application =
        Application::open_on(&storage, backends, identity(), tick.clone()).await.unwrap();
    let mut runner = Runner::new(tick.clone());
    runner.start(application.service(), Job::index());
    tick.fire();
    application.service().catch_up().await.unwrap();
    assert_eq!(application.service().log().head(), head);
    assert!(application.service().log().lineage().successions().is_empty());
    application.service().end_rounds();
    runner.join_within(Duration::ZERO).await;
    application.close().await;
}

/// A guard that implements every method that the trait had.
struct Wrapper(FileGuard);

impl Guard for Wrapper {
    fn read(&self) -> Result<Option<Head>, GuardError> {
        self.0.read()
    }

    fn arm(&self) -> Result<(), GuardError> {
        self.0.arm()
    }

    fn is_armed(&self) -> bool {
        self.0.is_armed()
    }

    fn record(&self, head: Head) -> Result<(), GuardError> {
        self.0.record(head)
    }

    fn is_shared(&self) -> bool {
        self.0.is_shared()
    }

    fn advance(&self, from: Option<Head>, to: Head) -> Result<bool, GuardError> {
        self.0.advance(from, to)
    }

    fn journal(&self) -> &dyn Journal {
        self.0.journal()
    }
}

#[test]
fn a_guard_is_wrapped_and_its_errors_are_matched_exhaustively() {
    let directory = tempfile::tempdir().unwrap();
    let guard = Wrapper(FileGuard::open(directory.path(), ORIGIN).unwrap());
    let head = Head { size: TreeSize(2), root: Hash([1; 32]) };
    assert!(!guard.is_shared() && guard.advance(None, head).unwrap());
    assert_eq!(guard.read().unwrap(), Some(head));

    let is_locked = match FileGuard::open(directory.path(), ORIGIN).err().unwrap() {
        GuardError::Locked { .. } => true,
        GuardError::Io { .. }
        | GuardError::Damaged { .. }
        | GuardError::OtherLog { .. }
        | GuardError::Journal(_)
        | GuardError::Failed => false,
    };
    let needs_restart = |error: LogError| match error {
        LogError::Stopped(
            Stopped::UnknownOutcome(_)
            | Stopped::Guard(_)
            | Stopped::Signer(_)
            | Stopped::Sequencer
            | Stopped::ShuttingDown,
        ) => true,
        LogError::Stale(_)
        | LogError::NotCommitted(_)
        | LogError::Store(_)
        | LogError::Tiles(_)
        | LogError::Proof(_)
        | LogError::Beyond { .. }
        | LogError::Sign(_) => false,
    };
    assert!(is_locked && needs_restart(Stopped::Sequencer.into()));
}
