//! The shipped nginx configuration in front of a service that runs on the shipped settings.

use std::{
    fs,
    net::{TcpListener, TcpStream},
    path::Path,
    process::{Child, Command, Stdio},
};

use reqwest::{Certificate, Client, Method};

use crate::cli::{
    scene::MEMO,
    support::{DONE, Service, finish, program, text},
    takedown::until,
    tls::certificate,
};
use crate::support::TIMEOUT;

const SITE: &str = include_str!("../../docs/deploy/nginx.conf");
const SETTINGS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/deploy/attestry.toml");

/// One process, so that killing it leaves no worker. Every temporary file goes to `spool`.
const MAIN: &str = "
daemon off;
master_process off;
pid nginx.pid;
events {}
http {
    access_log off;
    client_body_temp_path spool;
    proxy_temp_path spool;
    fastcgi_temp_path spool;
    uwsgi_temp_path spool;
    scgi_temp_path spool;
    include site.conf;
}
";

/// Killed when dropped.
pub struct Nginx(Child);

impl Nginx {
    /// Runs the shipped file with other addresses and paths, and nothing else changed. `listen` is the front address and
    /// its options.
    pub fn start(folder: &Path, listen: &str, nodes: &[String]) -> Self {
        let front = listen.split(' ').next().unwrap();
        let servers: Vec<_> =
            nodes.iter().map(|node| format!("server {node} fail_timeout=1s;")).collect();
        let here = text(folder);
        let mut site = SITE.to_owned();
        for (shipped, local) in [
            ("server 127.0.0.1:8080 fail_timeout=1s;", servers.concat()),
            ("listen 443 ssl;", format!("listen {listen};")),
            ("listen [::]:443 ssl;", String::new()),
            ("/etc/attestry/cert.pem", format!("{here}/cert.pem")),
            ("/etc/attestry/key.pem", format!("{here}/tls.pem")),
            ("/var/log/nginx", here.to_owned()),
        ] {
            assert!(site.contains(shipped), "{shipped}");
            site = site.replace(shipped, &local);
        }
        fs::write(folder.join("site.conf"), site).unwrap();
        fs::write(folder.join("nginx.conf"), MAIN).unwrap();
        let debian = "/usr/sbin/nginx";
        let mut command = Command::new(if Path::new(debian).exists() { debian } else { "nginx" });
        command.args(["-e", "stderr", "-p", here, "-c"]).arg(folder.join("nginx.conf"));
        let mut nginx = Self(command.stdin(Stdio::null()).spawn().expect("nginx is installed"));
        until("nginx listens", || {
            assert!(nginx.0.try_wait().unwrap().is_none(), "nginx refused its configuration");
            TcpStream::connect(front).ok()
        });
        // From here on, a request fails if nginx tries to buffer it on disk.
        fs::remove_dir(folder.join("spool")).unwrap();
        nginx
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        let _gone = self.0.kill();
        let _reaped = self.0.wait();
    }
}

#[test]
#[ignore = "needs nginx"]
fn members_enroll_and_upload_through_nginx_which_keeps_no_file_and_no_link() {
    let directory = tempfile::tempdir().unwrap();
    let folder = directory.path();
    certificate(folder);
    let [front, back] = [(); 2]
        .map(|()| TcpListener::bind("127.0.0.1:0").unwrap())
        .map(|socket| socket.local_addr().unwrap().to_string());
    let (url, guard) = (format!("https://{front}"), folder.join("guard"));
    let local = ["--listen", &back, "--public-url", &url, "--guard", text(&guard), "--no-scan"];
    let service = Service::start_with(
        &folder.join("log"),
        &[&["--config", SETTINGS, "--metrics-listen", "127.0.0.1:0"][..], &local].concat(),
    );
    let _nginx = Nginx::start(folder, &format!("{front} ssl"), std::slice::from_ref(&back));

    let run = |arguments: &[&str]| {
        let mut command = program(&[&["--json"][..], arguments].concat());
        command.current_dir(folder).env("SSL_CERT_FILE", folder.join("cert.pem"));
        finish(command).exits(DONE).json()
    };
    let enroll = |key: &str, link: &str| {
        run(&["key", "new", "--out", key]);
        run(&["enroll", link, "--key", key]);
    };
    enroll("admin.pem", service.announced()["admin_link"].as_str().unwrap());
    let invited = run(&["invite", "--server", &url, "--key", "admin.pem", "--role", "contractor"]);
    enroll("me.pem", invited["link"].as_str().unwrap());
    fs::write(folder.join("answers.toml"), MEMO).unwrap();
    for (part, name, bytes) in [
        ("request", "mail.txt", b"Please write the memo.\n".to_vec()),
        ("work", "large.bin", vec![7; 4 << 20]),
    ] {
        fs::create_dir(folder.join(part)).unwrap();
        fs::write(folder.join(part).join(name), bytes).unwrap();
    }
    let mut submit = vec!["submit", "--server", &url, "--key", "me.pem", "--out", "out", "--yes"];
    submit.extend(["--answers", "answers.toml", "--request", "request", "--deliverable", "work"]);
    submit.extend(["--unread-because", "Made for this test, of equal bytes."]);
    run(&submit);
    // The client retries with smaller requests, which would hide a limit or a failure.
    let log = || fs::read_to_string(folder.join("attestry.access.log")).unwrap();
    let requests = log();
    assert!(requests.contains("PATCH status=204"), "{requests}");
    assert!(!requests.contains("status=413") && !requests.contains("status=500"), "{requests}");

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let trusted = Certificate::from_pem(&fs::read(folder.join("cert.pem")).unwrap()).unwrap();
    let client = Client::builder().tls_certs_only([trusted]).no_proxy();
    let client = client.timeout(TIMEOUT).build().unwrap();
    let status = |method: Method, path: &str| {
        let request = client.request(method, format!("{url}{path}"));
        runtime.block_on(async { request.send().await }).unwrap().status().as_u16()
    };
    assert_eq!(status(Method::GET, "/api/v1/notices/s3cret"), 404);
    assert_eq!(status(Method::GET, "/metrics"), 403);
    let notices: Vec<u16> = (0..40).map(|_| status(Method::POST, "/api/v1/notices")).collect();
    assert!(notices[..20].iter().all(|it| *it == 400) && notices.contains(&429), "{notices:?}");
    assert_eq!(status(Method::GET, "/health/ready"), 200);
    assert!(log().contains("GET status=403") && !log().contains("s3cret"), "{}", log());
}
