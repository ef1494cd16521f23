//! Throwaway PostgreSQL servers, run by `postgres.sh`.

use std::{
    io::{BufRead as _, BufReader, Write as _},
    process::{Child, ChildStdout, Command, Stdio},
    sync::{LazyLock, Mutex},
};

/// A server that ends when this is dropped, or when the process ends.
pub struct Cluster {
    script: Mutex<(Child, BufReader<ChildStdout>)>,
    /// The directory of its socket and certificate.
    pub home: String,
}

impl Cluster {
    /// With a port, it also accepts TLS connections with a password on 127.0.0.1.
    pub fn start(port: Option<u16>) -> Self {
        Self::of_script("postgres.sh", port)
    }

    /// Two hosts that follow the manual's recipe. `postgres_recipe.sh` lists their commands.
    pub fn of_recipe() -> Self {
        Self::of_script("postgres_recipe.sh", None)
    }

    fn of_script(name: &str, port: Option<u16>) -> Self {
        let mut script = Command::new("bash");
        script.arg(format!("{}/tests/support/{name}", env!("CARGO_MANIFEST_DIR")));
        script.args(port.map(|port| port.to_string())).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut script = script.spawn().unwrap();
        let mut answers = BufReader::new(script.stdout.take().unwrap());
        let mut home = String::new();
        answers.read_line(&mut home).unwrap();
        let cluster = Self { script: Mutex::new((script, answers)), home: home.trim().to_owned() };
        assert!(!cluster.home.is_empty(), "PostgreSQL did not start");
        cluster
    }

    /// One server for all tests of this process.
    pub fn shared() -> &'static Self {
        static SHARED: LazyLock<Cluster> = LazyLock::new(|| Cluster::start(None));
        &SHARED
    }

    /// Runs `stop`, `start` or SQL.
    pub fn run(&self, command: &str) {
        let mut answer = String::new();
        let mut held = self.script.lock().unwrap();
        let (script, answers) = &mut *held;
        writeln!(script.stdin.as_mut().unwrap(), "{}", command.replace('\n', " ")).unwrap();
        answers.read_line(&mut answer).unwrap();
        drop(held);
        assert_eq!(answer, "done\n", "{command}");
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if let Ok((script, _)) = self.script.get_mut() {
            // Waiting closes its input first.
            let _ended = script.wait();
        }
    }
}

/// A schema of the shared server.
pub struct Schema(pub String);

impl Schema {
    pub fn create() -> Self {
        let name = format!("test_{}", uuid::Uuid::new_v4().simple());
        Cluster::shared().run(&format!("CREATE SCHEMA {name}"));
        Self(name)
    }

    pub fn url(&self) -> String {
        let home = &Cluster::shared().home;
        format!(
            "postgres://postgres@localhost:5432/postgres?host={home}&options=-csearch_path%3D{}",
            self.0
        )
    }

    pub fn address(&self) -> attestry::store::postgres::Address {
        attestry::store::postgres::Address::parse(&self.url(), None).unwrap()
    }

    /// Runs SQL behind the service's back.
    pub fn execute(&self, sql: &str) {
        Cluster::shared().run(&format!("SET search_path = {}; {sql}", self.0));
    }
}
