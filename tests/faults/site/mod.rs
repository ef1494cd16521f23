//! The real program on stores that a test can break, with work to withdraw, hold and erase.

mod cast;
mod database;
mod replica;

use std::{fs, path::PathBuf, process::Command};

use serde_json::Value;
use tempfile::TempDir;

pub use self::{
    cast::{Cast, Item},
    database::{Database, Engine},
    replica::ReplicaKind,
};
use crate::{
    api::support::{Answer, Server},
    cli::support::{DONE, JOB_INTERVAL_MS, Run, Service, finish, program, text},
    support::{directory::copy_tree, fake_s3::FakeS3, fake_transit::FakeTransit, wait::eventually},
};

/// Where the vault, the guard and the root key are. On PostgreSQL, remote stores mean two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stores {
    Local,
    Remote,
}

/// The buckets `vault` and `guard`, and the key service. Each node's token is its number.
pub struct Remote {
    pub s3: FakeS3,
    pub transit: FakeTransit,
}

pub struct Site {
    nodes: Vec<Option<Service>>,
    pub cast: &'static Cast,
    /// Signs and sends requests, to the node that [`Site::ask`] chose. Its own service is not used.
    pub client: Server,
    pub database: Database,
    pub remote: Option<Remote>,
    pub replica: Option<replica::Replica>,
    pub home: TempDir,
}

impl Site {
    pub async fn start(engine: Engine, stores: Stores) -> Self {
        let (cast, home) = Cast::prepared().await;
        let remote = (stores == Stores::Remote)
            .then(|| Remote { s3: FakeS3::start(), transit: FakeTransit::start() });
        let database = Database::start(engine, home.path());
        let count = if remote.is_some() && engine != Engine::Sqlite { 2 } else { 1 };
        let nodes = (0..count).map(|_| None).collect();
        let mut site = Self {
            nodes,
            cast,
            client: Server::start().await,
            database,
            remote,
            replica: None,
            home,
        };
        if !site.options().is_empty() {
            site.run(&["migrate"]).exits(DONE);
        }
        for node in 0..count {
            if node > 0 {
                copy_tree(&site.data(0).join("keys"), &site.data(node).join("keys"));
            }
            site.start_node(node);
        }
        site.ask(0);
        site
    }

    pub fn node_count(&self) -> usize {
        self.nodes.len()
    }

    pub fn node(&self, node: usize) -> &Service {
        self.nodes[node].as_ref().unwrap()
    }

    pub fn remote(&self) -> &Remote {
        self.remote.as_ref().unwrap()
    }

    pub fn data(&self, node: usize) -> PathBuf {
        self.home.path().join(if node == 0 { "data".to_owned() } else { format!("node-{node}") })
    }

    /// A path in the site's directory, as an argument.
    pub fn at(&self, name: &str) -> String {
        text(&self.home.path().join(name)).to_owned()
    }

    /// The storage options other than `--data`, without their dashes.
    pub fn options(&self) -> Vec<(&'static str, String)> {
        let mut options = Vec::from_iter(self.database.url().map(|url| ("database", url)));
        if let Some(remote) = &self.remote {
            options.push(("vault", "s3://vault/log".to_owned()));
            options.push(("guard", "s3://guard/log".to_owned()));
            options.push(("kek", remote.transit.key_url.clone()));
        }
        options.extend(self.replica.iter().map(|it| ("replica", it.place.location.clone())));
        options
    }

    /// The program with the credentials of a node, and no storage option.
    pub fn bare_command(&self, node: usize, arguments: &[&str]) -> Command {
        let mut command = program(&[&["--json"], arguments].concat());
        if let Some(remote) = &self.remote {
            command.envs(remote.s3.variables()).env("ATTESTRY_KEK_TOKEN", node.to_string());
        }
        let of_replica = self.replica.iter().flat_map(|it| &it.place.variables);
        command.envs(of_replica.map(|(name, value)| (format!("ATTESTRY_REPLICA_{name}"), value)));
        command
    }

    pub fn command(&self, node: usize, arguments: &[&str]) -> Command {
        let mut command = self.bare_command(node, arguments);
        command.arg("--data").arg(self.data(node));
        command.args(self.options().iter().map(|(name, value)| format!("--{name}={value}")));
        command
    }

    /// Runs a command on the first node's stores.
    pub fn run(&self, arguments: &[&str]) -> Run {
        finish(self.command(0, arguments))
    }

    pub fn start_node(&mut self, node: usize) {
        self.start_node_with(node, &[]);
    }

    pub fn start_node_with(&mut self, node: usize, more: &[&str]) {
        let serve =
            ["serve", "--listen", "127.0.0.1:0", "--no-scan", "--job-interval", JOB_INTERVAL_MS];
        self.nodes[node] =
            Some(Service::run(self.command(node, &[&serve, more].concat()), &self.data(node)));
    }

    /// Starts the only node again, with scanning, and with a limit on its memory that its workers inherit.
    pub fn restart_within(&mut self, memory_bytes: u64) {
        self.kill(0);
        let serve = self
            .command(0, &["serve", "--listen", "127.0.0.1:0", "--job-interval", JOB_INTERVAL_MS]);
        let mut command = Command::new("prlimit");
        command
            .arg(format!("--data={memory_bytes}"))
            .arg(serve.get_program())
            .args(serve.get_args());
        command.envs(serve.get_envs().filter_map(|(name, value)| Some((name, value?))));
        // By default the allocator reserves as much as the whole limit.
        command.env("MIMALLOC_ARENA_RESERVE", "64MiB").stdout(std::process::Stdio::piped());
        self.nodes[0] = Some(Service::run(command, &self.data(0)));
        self.ask(0);
    }

    /// `kill -9`, if it runs.
    pub fn kill(&mut self, node: usize) {
        self.nodes[node] = None;
    }

    pub fn kill_all(&mut self) {
        self.nodes.fill_with(|| None);
    }

    /// Sends the next requests to this node.
    pub fn ask(&mut self, node: usize) {
        self.client.url = self.node(node).url().to_owned();
    }

    pub async fn get(&self, path: &str) -> Answer {
        self.client.get(path).send().await
    }

    /// Waits until `/health` has this status, and returns its body.
    pub async fn health_becomes(&self, status: u16) -> Value {
        let is_so = async || Some(self.get("/health").await).filter(|it| it.status == status);
        eventually(&format!("/health to answer {status}"), is_so).await.json()
    }

    /// The value of one series in `/metrics`, named with its labels.
    pub async fn metric(&self, series: &str) -> Option<f64> {
        let metrics = String::from_utf8(self.get("/metrics").await.body).unwrap();
        metrics.lines().find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok())
    }

    /// The guard's head as it is stored.
    pub fn guard_bytes(&self) -> Vec<u8> {
        match &self.remote {
            Some(remote) => remote.s3.state().objects["guard/log/head"].to_vec(),
            None => fs::read(self.home.path().join("data.guard/head")).unwrap(),
        }
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for node in 0..self.nodes.len() {
                let log =
                    fs::read_to_string(self.data(node).with_extension("log")).unwrap_or_default();
                let lines: Vec<&str> = log.lines().collect();
                println!("node {node}:\n{}", lines[lines.len().saturating_sub(30)..].join("\n"));
            }
        }
    }
}
