//! A service of its own for each test, on loopback, gone when the test ends.

use std::{net::SocketAddr, path::Path, sync::Arc, time::Duration};

use attestry::{
    app::{Application, Listening, fsck::fsck_on as check},
    config::{Identity, Listen, Storage},
    http::{EntriesAccess, oidc::settings::OidcSettings},
    log::guard::DirectoryLock,
    service::Service,
    service::jobs::Tick,
    webhook::Reach,
    witness::settings::WitnessSettings,
};
use attestry_proof::size::TreeSize;
use chrono::Utc;
use reqwest::Method;
use serde_json::json;
use sqlx::{ConnectOptions as _, Connection as _, sqlite::SqliteConnectOptions};
use tempfile::TempDir;
use tokio::sync::{OnceCell, oneshot};
use uuid::Uuid;

use super::{Call, Draft, Member, effort, engine, new_id};
use crate::api::kept::Kept;
use crate::support::{TIMEOUT, wait::eventually};

/// The log's name in every test.
pub const ORIGIN: &str = "log.test/attestry";

thread_local! {
    /// The name for which statements and tokens are signed. A restore changes it.
    pub static AUDIENCE: std::cell::Cell<&'static str> = const { std::cell::Cell::new(ORIGIN) };
}

pub struct Server {
    pub url: String,
    pub admin: Member,
    pub service: Arc<Service>,
    pub http: reqwest::Client,
    pub directory: TempDir,
    /// Seconds that the service's clock is ahead of this machine's, in tests that move it.
    pub clock_ahead: Arc<std::sync::atomic::AtomicI64>,
    /// Drives the background jobs.
    pub tick: Tick,
    pub _stop: oneshot::Sender<()>,
}

impl Server {
    /// A new log with one administrator, whose entry bundles are for members.
    pub async fn start() -> Self {
        Self::with_entries(EntriesAccess::Members).await
    }

    /// A service whose documents are read by these workers.
    pub async fn with_workers(workers: attestry_worker::Settings) -> Self {
        WORKERS.set(workers);
        let server = Self::start().await;
        WORKERS.take();
        server
    }

    pub async fn with_entries(entries: EntriesAccess) -> Self {
        Self::with(entries, None, None).await
    }

    /// The same with an identity provider.
    pub async fn with_oidc(settings: OidcSettings) -> Self {
        Self::with(EntriesAccess::Members, Some(settings), None).await
    }

    /// The same, trusting the provider's addresses.
    pub async fn with_trusted_oidc(settings: OidcSettings) -> Self {
        let (directory, admin) = begun().await;
        let (application, tick) = open(directory.path(), EntriesAccess::Members).await;
        let listening = application.listen(&listen(Some(settings), None)).await.unwrap();
        Self { admin, tick, ..Self::on(listening.trusting_provider_addresses(), directory) }
    }

    /// The same with the witnesses of a trust policy, asked each second.
    pub async fn with_witnesses(policy: &str) -> Self {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), policy).unwrap();
        let settings = WitnessSettings::read(file.path(), Duration::from_secs(1)).unwrap();
        Self::with(EntriesAccess::Members, None, Some(settings)).await
    }

    async fn with(
        entries: EntriesAccess,
        oidc: Option<OidcSettings>,
        witnesses: Option<WitnessSettings>,
    ) -> Self {
        let (directory, admin) = begun().await;
        let (server, _) = Self::serve(directory, entries, oidc, witnesses).await;
        Self { admin, ..server }
    }

    /// Starts the service again on the directory that [`stopped`] returned.
    pub async fn restart(directory: TempDir, admin: Member) -> Self {
        Self { admin, ..Self::serve(directory, EntriesAccess::Members, None, None).await.0 }
    }

    /// Serves what is in a directory; answers with the code for the first administrator, while there is none.
    async fn serve(
        directory: TempDir,
        entries: EntriesAccess,
        oidc: Option<OidcSettings>,
        witnesses: Option<WitnessSettings>,
    ) -> (Self, Option<String>) {
        let (application, tick) = open(directory.path(), entries).await;
        let listening = application.listen(&listen(oidc, witnesses)).await.unwrap();
        let invited = listening.first_invitation().await.unwrap();
        (Self { tick, ..Self::on(listening, directory) }, invited.map(|(invited, _)| invited.code))
    }

    fn on(listening: Listening, directory: TempDir) -> Self {
        let url = listening.base_url().to_owned();
        let service = Arc::clone(listening.service());
        let (stop, stopped) = oneshot::channel();
        tokio::spawn(listening.serve(async { drop(stopped.await) }));
        Self::of(url, service, directory, stop)
    }

    /// A server whose administrator is not enrolled yet.
    pub fn of(
        url: String,
        service: Arc<Service>,
        directory: TempDir,
        stop: oneshot::Sender<()>,
    ) -> Self {
        let http = reqwest::Client::builder()
            .timeout(TIMEOUT)
            .redirect(reqwest::redirect::Policy::none())
            .build()
            .unwrap();
        let (admin, clock_ahead) = (Member::new(), Arc::default());
        Self {
            url,
            admin,
            service,
            http,
            directory,
            clock_ahead,
            tick: Tick::default(),
            _stop: stop,
        }
    }

    /// Catches up until no decision is due. One round leaves a decision due if it is overtaken or the machine is slow.
    pub async fn settle(&self) {
        let is_settled = async || {
            self.service.catch_up().await.unwrap();
            let undecided = self.service.ledger().people().submissions_undecided(1).await.unwrap();
            undecided.is_empty().then_some(())
        };
        eventually("the decisions that are due", is_settled).await;
    }

    /// Runs the background jobs until `found` has a result.
    pub async fn until<T>(&self, what: &str, mut found: impl AsyncFnMut() -> Option<T>) -> T {
        let attempt = async || {
            let found = found().await;
            if found.is_none() {
                self.tick.fire();
            }
            found
        };
        eventually(what, attempt).await
    }

    /// The service's time, Unix seconds.
    pub fn now(&self) -> i64 {
        Utc::now().timestamp() + self.clock_ahead.load(std::sync::atomic::Ordering::SeqCst)
    }

    pub fn get(&self, path: impl Into<String>) -> Call<'_> {
        Call::new(self, Method::GET, path)
    }

    pub fn post(&self, path: impl Into<String>) -> Call<'_> {
        Call::new(self, Method::POST, path)
    }

    pub fn put(&self, path: impl Into<String>) -> Call<'_> {
        Call::new(self, Method::PUT, path)
    }

    /// Entries acknowledged.
    pub fn size(&self) -> TreeSize {
        self.service.log().head().size
    }

    pub async fn enroll(&self, member: &Member, code: &str) {
        let body = json!({ "code": code, "public_key": member.public_base64() });
        self.post("/api/v1/keys").json(&body).by(member).send().await.status(201);
    }

    /// Opens a program in which people review instead of a scan.
    pub async fn open_program(&self, name: &str) {
        let body = json!({ "name": name, "clearance_policy": "reviewed" });
        self.post("/api/v1/programs").json(&body).by(&self.admin).send().await.status(201);
    }

    pub async fn invite(&self, roles: &[&str]) -> String {
        let body = json!({ "roles": roles, "program": "pilot" });
        let call = self.post("/api/v1/invitations").json(&body).by(&self.admin);
        call.send().await.status(201).json()["code"].as_str().unwrap().to_owned()
    }

    /// A new member with these roles.
    pub async fn member(&self, roles: &[&str]) -> Member {
        let member = Member::new();
        self.enroll(&member, &self.invite(roles).await).await;
        member
    }

    pub async fn contractor(&self) -> Member {
        self.member(&["contractor"]).await
    }

    /// A good statement about a new submission, not yet sent.
    pub fn draft(&self, member: &Member) -> Draft {
        self.draft_about(member, new_id())
    }

    pub fn draft_about(&self, member: &Member, submission: Uuid) -> Draft {
        let payload = effort(self.service.policies().clauses(), submission).to_bytes();
        Draft::new(member, submission, payload, self.now())
    }

    /// Registers a statement that must be accepted; answers with its position.
    pub async fn register(&self, statement: &[u8]) -> u64 {
        let call = self.post("/api/v1/statements").cose(statement);
        call.send().await.status(201).json()["index"].as_u64().unwrap()
    }

    /// A submission of this member that the log knows.
    pub async fn submission(&self, member: &Member) -> Uuid {
        let draft = self.draft(member);
        self.register(&draft.signed(member).encode()).await;
        draft.submission
    }

    pub async fn is_submission(&self, id: Uuid) -> bool {
        self.service.ledger().submission(id).await.unwrap().is_some()
    }
}

/// A log that has just begun, its administrator, and the program "pilot": a copy, since beginning takes longer than
/// most tests. All copies have the same keys.
async fn begun() -> (TempDir, Member) {
    static BEGUN: OnceCell<(Kept, Member)> = OnceCell::const_new();
    let (directory, admin) = BEGUN.get_or_init(begin).await;
    let directory = directory.copy();
    engine::assign(directory.path()).await;
    (directory, admin.clone())
}

async fn begin() -> (Kept, Member) {
    let directory = tempfile::tempdir().unwrap();
    let (server, code) = Server::serve(directory, EntriesAccess::Members, None, None).await;
    server.enroll(&server.admin, &code.unwrap()).await;
    server.open_program("pilot").await;
    let admin = server.admin.clone();
    (Kept::of(stopped(server).await.path()), admin)
}

fn listen(oidc: Option<OidcSettings>, witnesses: Option<WitnessSettings>) -> Listen {
    Listen {
        address: SocketAddr::from(([127, 0, 0, 1], 0)),
        tls: None,
        trusted_proxy: false,
        public_url: None,
        oidc,
        mail: None,
        webhooks: Reach::Loopback,
        timestamp: None,
        witnesses,
    }
}

thread_local! {
    static WORKERS: std::cell::RefCell<attestry_worker::Settings> = std::cell::RefCell::default();
}

async fn open(directory: &Path, entries: EntriesAccess) -> (Application, Tick) {
    let storage = Storage::new(directory.join("data"), None);
    let identity = Identity {
        origin: Some(ORIGIN.to_owned()),
        entries,
        policies: None,
        scan: false,
        office_program: None,
    };
    let tick = Tick::default();
    let database = engine::database(&storage).await;
    let backends = attestry_app::backends::Backends::from(database)
        .with_workers(WORKERS.with_borrow(Clone::clone));
    (Application::open_on(&storage, backends, identity, tick.clone()).await.unwrap(), tick)
}

/// Stops the service, checks everything it wrote, and requires that nothing is wrong.
pub async fn fsck(server: Server) {
    let directory = stopped(server).await;
    let found = findings(&Storage::new(directory.path().join("data"), None)).await;
    assert!(found.is_empty(), "fsck finds:\n{}", found.join("\n"));
}

/// What a check notes besides faults, a line each.
pub async fn fsck_notes(server: Server) -> String {
    let directory = stopped(server).await;
    let storage = Storage::new(directory.path().join("data"), None);
    let backends = engine::database(&storage).await.into();
    let report = check(&storage, &backends, true, &|_| {}).await.unwrap();
    report.findings.notes().iter().map(|note| format!("{note}\n")).collect()
}

/// Requires that nothing is wrong in a copy of a running service's directory.
pub async fn fsck_of_a_copy(copy: &Path) {
    let storage = Storage::new(copy.join("data"), None);
    engine::copy_database(&storage).await;
    let found = findings(&storage).await;
    assert!(found.is_empty(), "fsck finds:\n{}", found.join("\n"));
}

impl Server {
    /// Changes the ledger behind the service's back.
    pub async fn change(&self, sql: &'static str) {
        let database = self.directory.path().join("data/ledger.db");
        let options = SqliteConnectOptions::new().filename(database);
        let mut connection = options.connect().await.unwrap();
        sqlx::raw_sql(sql).execute(&mut connection).await.unwrap();
        connection.close().await.unwrap();
    }
}

/// What is wrong in a directory that no service uses, a line each.
pub async fn findings(storage: &Storage) -> Vec<String> {
    let backends = engine::database(storage).await.into();
    let report = check(storage, &backends, true, &|_| {}).await.unwrap();
    report.findings.kept().iter().map(ToString::to_string).collect()
}

/// Stops the service and waits until its directory is free.
pub async fn stopped(server: Server) -> tempfile::TempDir {
    let Server { directory, service, _stop: stop, .. } = server;
    drop((service, stop));
    let storage = Storage::new(directory.path().join("data"), None);
    let deadline = std::time::Instant::now() + TIMEOUT;
    // It may still be finishing what it had begun; the guard is the last that it lets go.
    for held in [&storage.data, &storage.guard] {
        while let Err(error) = DirectoryLock::acquire(held) {
            assert!(std::time::Instant::now() < deadline, "{error}");
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }
    directory
}
