//! Three nodes behind the shipped nginx configuration, on PostgreSQL, a real S3 server and a real key service.

mod changes;
mod failures;
mod load;

use std::{
    net::TcpListener,
    path::{Path, PathBuf},
    process::Command,
};

use tempfile::TempDir;

use crate::cli::{
    cluster::Cluster,
    nginx::Nginx,
    s3::S3,
    scene::Scene,
    support::{DONE, Service, finish, program, text},
    tls::certificate,
    transit::Transit,
};
use crate::support::TIMEOUT;
use crate::support::{ORIGIN, statements, wait::until};

const NODES: usize = 3;

/// What the nodes share.
struct Site {
    postgres: Cluster,
    s3: S3,
    transit: Transit,
    front: String,
    addresses: Vec<String>,
    /// More options of every node.
    settings: Vec<String>,
    _balancer: Nginx,
    _folder: TempDir,
}

impl Site {
    fn start(settings: &[&str]) -> Self {
        let (postgres, s3, transit) = (Cluster::start(None), S3::start(), Transit::start());
        s3.create_bucket("attestry");
        let sockets = [(); NODES + 1].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
        let mut addresses = sockets.map(|socket| socket.local_addr().unwrap().to_string()).to_vec();
        let front = addresses.pop().unwrap();
        let folder = tempfile::tempdir().unwrap();
        certificate(folder.path());
        let balancer = Nginx::start(folder.path(), &front, &addresses);
        let settings = settings.iter().map(|&setting| setting.to_owned()).collect();
        Self {
            postgres,
            s3,
            transit,
            front,
            addresses,
            settings,
            _balancer: balancer,
            _folder: folder,
        }
    }

    /// A command on the shared stores.
    fn command(&self, arguments: &[&str], data: &Path) -> Command {
        let database =
            format!("postgres://postgres@localhost:5432/postgres?host={}", self.postgres.home);
        let mut command = program(arguments);
        command.args(["--data", text(data), "--database", &database]);
        command.args(["--vault", "s3://attestry/vault", "--guard", "s3://attestry/guard"]);
        command.args(self.transit.flags()).envs(self.s3.variables());
        command
    }

    fn serve(&self, node: usize, data: &Path) -> Service {
        let mut command =
            self.command(&["--json", "serve", "--origin", ORIGIN, "--job-interval", "200"], data);
        command.args([
            "--listen",
            &self.addresses[node],
            "--public-url",
            &format!("http://{}", self.front),
        ]);
        command.args(["--trusted-proxy", "--shutdown-delay", "1"]).args(&self.settings);
        Service::run(command, data)
    }
}

/// A scene whose commands go through the load balancer. Its own process is the first node, until that is replaced.
struct Nodes {
    scene: Scene,
    others: [Option<Service>; NODES],
    site: Site,
}

impl Nodes {
    fn start(settings: &[&str]) -> Self {
        let site = Site::start(settings);
        let scene = Scene::served_by(|data| site.serve(0, data));
        let mut nodes = Self { scene, others: Default::default(), site };
        for node in 1..NODES {
            std::fs::create_dir(nodes.data(node)).unwrap();
            let copied = Command::new("cp")
                .arg("-a")
                .arg(nodes.data(0).join("keys"))
                .arg(nodes.data(node))
                .status();
            assert!(copied.unwrap().success());
            nodes.others[node] = Some(nodes.site.serve(node, &nodes.data(node)));
        }
        nodes
    }

    fn data(&self, node: usize) -> PathBuf {
        data_of(&self.scene, node)
    }

    /// Stops every node, and checks everything that they stored.
    fn require_clean(mut self) {
        for node in 0..NODES {
            Processes::of(&mut self).1.end(node, "TERM");
        }
        let fsck = self.site.command(&["--json", "fsck", "--files"], &self.data(0));
        let report = finish(fsck).exits(DONE).json();
        assert!(report["checked"]["files_opened"].as_u64() > Some(0), "{report}");
    }
}

fn data_of(scene: &Scene, node: usize) -> PathBuf {
    scene.path(&if node == 0 { "log".to_owned() } else { format!("node-{node}") })
}

/// The nodes' processes, which can be stopped and started while others use the scene.
struct Processes<'a> {
    scene: &'a Scene,
    others: &'a mut [Option<Service>; NODES],
    site: &'a Site,
}

impl<'a> Processes<'a> {
    fn of(nodes: &'a mut Nodes) -> (&'a Scene, Self) {
        let Nodes { scene, others, site } = nodes;
        (&*scene, Self { scene: &*scene, others, site: &*site })
    }

    fn get(&self, node: usize) -> &Service {
        self.others[node].as_ref().unwrap_or(&self.scene.service)
    }

    /// Sends a signal, and waits until the node has let go of its data directory.
    fn end(&self, node: usize, signal: &str) {
        self.get(node).signal(signal);
        let lock = std::fs::File::open(data_of(self.scene, node).join("lock")).unwrap();
        until(&format!("node {node} ends"), || lock.try_lock().ok());
    }

    fn restart(&mut self, node: usize, signal: &str) {
        self.end(node, signal);
        self.others[node] = Some(self.site.serve(node, &data_of(self.scene, node)));
    }

    /// Asks one node, past the load balancer.
    fn ask(&self, node: usize, path: &str) -> (u16, String) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            let request =
                reqwest::Client::new().get(format!("http://{}{path}", self.site.addresses[node]));
            let answer = request.timeout(TIMEOUT).send().await.unwrap();
            (answer.status().as_u16(), answer.text().await.unwrap())
        })
    }
}
