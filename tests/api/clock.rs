//! What depends on the time: a service put together by hand, with a clock that the test moves.

use std::{
    cell::Cell,
    net::SocketAddr,
    path::Path,
    sync::{
        Arc, LazyLock,
        atomic::{AtomicI64, Ordering},
    },
};

use attestry::{
    assets,
    clock::Clock,
    config::Storage,
    entropy::{Entropy, OsEntropy},
    http::{self, AppState, EntriesAccess, server::Listener},
    keys::LogSigners,
    log::{Open, guard::FileGuard},
    service::{
        Service,
        genesis::genesis,
        policies::Policies,
        register::{ISSUED_AT_AGE_MAX_S, ISSUED_AT_AHEAD_MAX_S},
    },
    store::sqlite::{keyring::SqliteKeyring, ledger::SqliteLedger},
    store::{files::Files, keyring::Keyring, ledger::Ledger, postgres::Stores},
    vault::{FileKek, Vault, VaultParts, local_objects},
    webhook::Reach,
};
use attestry::{log::guard::Guard, vault::KeyEncryption};
use attestry_app::{
    backends::Backends,
    backup,
    replica::{Replica, escrow::Escrow},
    restore,
};
use attestry_proof::format::FormatVersion;
use attestry_scrub::ocr::Ocr;
use chrono::{DateTime, TimeDelta, Utc};
use serde_json::json;
use tokio::sync::oneshot;

use crate::api::support::{
    AUDIENCE, Member, ORIGIN, Refusal, Server, Token, engine, foreign::Foreign,
};

const STALE: Refusal = (400, "stale-iat", "Issue time out of range");
const INVITATION: Refusal = (403, "invitation", "Invalid invitation");
/// A service has a replica if this directory is beside its data.
pub const REPLICA: &str = "replica";
pub const DAY: i64 = 86_400;

/// This machine's clock and so many seconds.
struct Ahead(Arc<AtomicI64>);

impl Clock for Ahead {
    fn now(&self) -> DateTime<Utc> {
        Utc::now() + TimeDelta::seconds(self.0.load(Ordering::SeqCst))
    }
}

/// Reading the rules takes longer than most tests.
static POLICIES: LazyLock<Arc<Policies>> =
    LazyLock::new(|| Arc::new(Policies::load(assets::policies()).unwrap()));

thread_local! {
    static NEW_LOG_FORMAT: Cell<FormatVersion> = const { Cell::new(FormatVersion::LATEST) };
    static IS_FOREIGN: Cell<bool> = const { Cell::new(false) };
}

async fn service(
    directory: &Path,
    clock: Arc<dyn Clock>,
    ocr: Option<Arc<dyn Ocr>>,
    policies: &Arc<Policies>,
) -> (Arc<Service>, Option<Stores>, Option<Replica>) {
    let storage = Storage::new(directory.join("data"), None);
    std::fs::create_dir_all(storage.vault()).unwrap();
    let entropy: Arc<dyn Entropy> = Arc::new(OsEntropy);
    let policies = Arc::clone(policies);
    let stores = match engine::database(&storage).await {
        Some(database) => Some(database.open(&storage.data).await.unwrap()),
        None => None,
    };
    let mut sqlite = None;
    let (ledger, files, keyring) = match &stores {
        Some(stores) => (stores.ledger(), stores.files(), stores.keyring()),
        None => {
            let ledger = Arc::new(SqliteLedger::open(&storage.ledger()).await.unwrap());
            let files = ledger.files();
            let keyring = Arc::new(SqliteKeyring::open(&storage.keyring()).await.unwrap());
            sqlite = Some((Arc::clone(&ledger), Arc::clone(&keyring)));
            (
                ledger as Arc<dyn Ledger>,
                Arc::new(files) as Arc<dyn Files>,
                keyring as Arc<dyn Keyring>,
            )
        }
    };
    let signers = match ledger.head().await.unwrap() {
        Some(_) => LogSigners::read(&storage.log_keys()).unwrap(),
        None => LogSigners::create(&storage.log_keys(), &*entropy).unwrap(),
    };
    let store: &dyn attestry_store::format::Formats = ledger.built_in().unwrap();
    if ledger.head().await.unwrap().is_none() {
        store.set_format_version(NEW_LOG_FORMAT.get()).await.unwrap();
    }
    let policies = policies.for_format(store.format_version().await.unwrap());
    let first = genesis(&signers, ORIGIN, policies.files(), clock.now()).unwrap();
    let ledger: Arc<dyn Ledger> = if IS_FOREIGN.get() { Arc::new(Foreign(ledger)) } else { ledger };
    let mut guard: Arc<dyn Guard> = Arc::new(FileGuard::open(&storage.guard, ORIGIN).unwrap());
    let mut kek: Arc<dyn KeyEncryption> =
        Arc::new(FileKek::open(&storage.key_encryption_keys(), Arc::clone(&entropy)).unwrap());
    let (mut objects, mut replica) = (local_objects(&storage.vault()).unwrap(), None);
    let location = directory.join(REPLICA);
    if let Some((ledger, keyring)) = sqlite.filter(|_| location.exists()) {
        let (backends, location) = (Backends::default(), location.to_str().unwrap());
        let started = Replica::start(&storage, &backends, location, &signers, &ledger, &keyring);
        let started = replica.insert(Box::pin(started).await.unwrap());
        guard = started.guard(guard, &ledger).await.unwrap();
        (objects, kek) = (started.objects(objects), Arc::new(Escrow::depositing(kek, keyring)));
    }
    let log = Open {
        origin: ORIGIN.to_owned(),
        ledger: Arc::clone(&ledger),
        guard,
        signers,
        clock: Arc::clone(&clock),
        entropy: Arc::clone(&entropy),
    };
    let log = log.run(|| first).await.unwrap();
    let parts = VaultParts { keyring, files, kek, objects, entropy: Arc::clone(&entropy) };
    let vault = Vault::open(parts).await.unwrap();
    let service =
        Service::new(log, ledger, vault, policies, clock, entropy, true).with_picture_reader(ocr);
    service.replay_journal().await.unwrap();
    service.register_policies().await.unwrap();
    (Arc::new(service), stores, replica)
}

/// A service whose clock is `server.clock_ahead` ahead, with one administrator.
pub async fn start() -> Server {
    start_with(None).await
}

/// The same on a log of this format version.
pub async fn start_at(format: FormatVersion) -> Server {
    NEW_LOG_FORMAT.set(format);
    let server = start().await;
    NEW_LOG_FORMAT.set(FormatVersion::LATEST);
    server
}

/// The same on a ledger without the optional stores.
pub async fn start_on_foreign_ledger() -> Server {
    IS_FOREIGN.set(true);
    let server = start().await;
    IS_FOREIGN.set(false);
    server
}

/// The same with an OCR engine.
pub async fn start_with(ocr: Option<Arc<dyn Ocr>>) -> Server {
    start_under(ocr, &POLICIES).await
}

/// The same with other policies, which a restart replaces with the built-in ones.
pub async fn start_under(ocr: Option<Arc<dyn Ocr>>, policies: &Arc<Policies>) -> Server {
    let (server, code) = unopened_with(ocr, policies).await;
    server.enroll(&server.admin, &code).await;
    server.open_program("pilot").await;
    server
}

/// The same without administrator, and the code that makes one.
pub async fn unopened() -> (Server, String) {
    unopened_with(None, &POLICIES).await
}

async fn unopened_with(ocr: Option<Arc<dyn Ocr>>, policies: &Arc<Policies>) -> (Server, String) {
    AUDIENCE.set(ORIGIN);
    let directory = tempfile::tempdir().unwrap();
    engine::assign(directory.path()).await;
    let server = serve(directory, Arc::default(), ocr, policies).await;
    let code = server.service.invite_first_admin().await.unwrap().unwrap().code;
    (server, code)
}

/// Stops the service and starts it again on the same data, with the same clock.
pub async fn restarted(server: Server) -> Server {
    restarted_after(server, |_| {}).await
}

/// The same after a change to the directory that holds its data.
pub async fn restarted_after(server: Server, change: impl FnOnce(&Path)) -> Server {
    let (admin, ahead) = (server.admin.clone(), Arc::clone(&server.clock_ahead));
    let directory = crate::api::support::stopped(server).await;
    change(directory.path());
    Server { admin, ..serve(directory, ahead, None, &POLICIES).await }
}

/// Writes a backup beside the data directory, which must be on SQLite.
pub async fn back_up(server: &Server) {
    // As at a real start, which marks the journal as complete from here on.
    server.service.prepare().await.unwrap();
    let at = |name: &str| server.directory.path().join(name);
    let (storage, backends) = (Storage::new(at("data"), None), Backends::default());
    let source = backup::Source { storage: &storage, backends: &backends, address: None };
    let (to, keys) = (at("backup"), at("backup-keys"));
    backup::backup(&source, (to.to_str().unwrap(), keys.to_str().unwrap())).await.unwrap();
}

/// Loses the data directory, and continues from that backup under a new name.
pub async fn restored(server: Server) -> (Server, restore::Restored) {
    const SUCCESSOR: &str = "log.test/successor";
    let (admin, ahead) = (server.admin.clone(), Arc::clone(&server.clock_ahead));
    let directory = crate::api::support::stopped(server).await;
    let [data, from, keys] =
        ["data", "backup", "backup-keys"].map(|name| directory.path().join(name));
    std::fs::remove_dir_all(&data).unwrap();
    let request = restore::Request {
        storage: &Storage::new(data, None),
        address: None,
        source: from.to_str().zip(keys.to_str()),
        successor: Some(SUCCESSOR),
        is_confirmed: true,
        wants_new_keys: false,
        accepts_damage: false,
        unnamed: &[],
    };
    let report = Box::pin(restore::restore(&request, Backends::default())).await.unwrap();
    AUDIENCE.set(SUCCESSOR);
    (Server { admin, ..serve(directory, ahead, None, &POLICIES).await }, report)
}

async fn serve(
    directory: tempfile::TempDir,
    ahead: Arc<AtomicI64>,
    ocr: Option<Arc<dyn Ocr>>,
    policies: &Arc<Policies>,
) -> Server {
    let (service, stores, replica) =
        service(directory.path(), Arc::new(Ahead(Arc::clone(&ahead))), ocr, policies).await;
    let address = SocketAddr::from(([127, 0, 0, 1], 0));
    let listener = Listener::bind(address, None, false).await.unwrap();
    let url = listener.base_url();
    let state = AppState {
        service: Arc::clone(&service),
        entries: EntriesAccess::Members,
        base_url: url.clone().into(),
        metrics: http::metrics::install().unwrap(),
        oidc: None,
        webhooks: Reach::Loopback,
        notices: Arc::default(),
        links: Arc::default(),
    };
    let (stop, stopped) = oneshot::channel();
    let own = Arc::clone(&service);
    tokio::spawn(async move {
        let router = attestry::web::router(state, http::limits::Limits::default());
        let served = listener.serve(router, async { drop(stopped.await) }).await;
        if let Some(replica) = replica {
            replica.close().await;
        }
        // Whoever checks the directory next waits until nobody uses it.
        if let Some(service) = Arc::into_inner(own) {
            service.close().await;
        }
        if let Some(stores) = stores {
            stores.close().await;
        }
        served
    });
    let mut server = Server::of(url, service, directory, stop);
    server.clock_ahead = ahead;
    server
}

pub fn wait(server: &Server, seconds: i64) {
    server.clock_ahead.fetch_add(seconds, Ordering::SeqCst);
}

#[tokio::test]
async fn a_logged_statement_keeps_its_place_when_it_is_old_and_its_key_gone() {
    let server = start().await;
    let member = server.contractor().await;
    let statement = server.draft(&member).signed(&member).encode();
    let late = server.draft(&member).signed(&member).encode();
    let index = server.register(&statement).await;
    wait(&server, ISSUED_AT_AGE_MAX_S + 60);

    let problem = server.post("/api/v1/statements").cose(&late).send().await.refused(STALE);
    assert!(problem["detail"].as_str().unwrap().contains("clock"), "{problem}");
    assert_eq!(server.register(&statement).await, index);
    let path = format!("/api/v1/keys/{}/revocation", member.thumbprint());
    let call = server.post(path).json(&json!({ "reason": "left-program" })).by(&server.admin);
    call.send().await.status(201);
    wait(&server, 400 * DAY);
    let size = server.size();
    let again = server.post("/entries").cose(&statement).send().await.status(201);
    let position = crate::api::receipts::verify(&server, &again.body, &statement).await;
    assert_eq!((position.index.0, position.size), (index, size));
    assert_eq!(server.size(), size);
}

#[tokio::test]
async fn the_window_for_times_of_issue_ends_where_it_says() {
    let server = start().await;
    let member = server.contractor().await;
    // A second of grace for the time that passes between here and there.
    let send = async |age: i64| {
        let draft = server.draft(&member).claim(6, server.now() - age);
        let statement = draft.signed(&member).encode();
        server.post("/api/v1/statements").cose(&statement).send().await
    };
    send(ISSUED_AT_AGE_MAX_S - 5).await.status(201);
    send(ISSUED_AT_AGE_MAX_S + 5).await.refused(STALE);
    send(-ISSUED_AT_AHEAD_MAX_S).await.status(201);
    send(-ISSUED_AT_AHEAD_MAX_S - 5).await.refused(STALE);
}

#[tokio::test]
async fn an_invitation_ends_after_a_week() {
    let server = start().await;
    let (early, late) =
        (server.invite(&["contractor"]).await, server.invite(&["contractor"]).await);
    wait(&server, 7 * DAY - 60);
    server.enroll(&Member::new(), &early).await;
    wait(&server, 120);
    let member = Member::new();
    let body = json!({ "code": late, "public_key": member.public_base64() });
    let size = server.size();
    let call = server.post("/api/v1/keys").json(&body).by(&member);
    call.send().await.refused(INVITATION);
    assert_eq!(server.size(), size);
}

#[tokio::test]
async fn a_token_is_judged_by_the_clock_of_the_service() {
    let server = start().await;
    let member = server.contractor().await;
    let url = format!("{}/api/v1/submissions", server.url);
    let token = |now| Token::at(now, &member, "GET", &url, b"").signed(&member);
    let get = async |token: String| server.get("/api/v1/submissions").token(token).send().await;
    let old = token(server.now());
    get(old.clone()).await.status(200);
    wait(&server, 119);
    // Still inside its time, and still remembered.
    get(old.clone()).await.status(401);
    wait(&server, 300);
    get(token(server.now())).await.status(200);
    // Its name is forgotten now, but it is over.
    get(old).await.status(401);
    get(token(server.now() + 30)).await.status(200);
    get(token(server.now() + 90)).await.status(401);
    get(token(server.now() - 130)).await.status(401);
}
