//! A throwaway Vault server on loopback, with TLS under a private certificate, one Transit key, and a token that has only
//! the policy that the manual gives.

use std::{fs, path::PathBuf, process::Command};

use serde_json::{Value, json};

use super::daemon::{Daemon, curl};

const MANUAL: &str = include_str!("../../docs/operations/key-service.md");
const KEY: &str = "transit/keys/attestry";

pub struct Transit {
    daemon: Daemon,
    unseal_key: String,
    root_token: String,
}

impl Transit {
    pub fn start() -> Self {
        let daemon = Daemon::prepare();
        let certificate = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=vault.test \
            -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=critical,CA:FALSE -keyout key.pem -out ca.pem";
        let mut openssl = Command::new("openssl");
        let made =
            openssl.args(certificate.split_whitespace()).current_dir(daemon.path("")).output();
        assert!(made.unwrap().status.success());
        let address = format!("127.0.0.1:{}", daemon.port);
        let settings = json!({
            "storage": { "file": { "path": "data" } },
            "listener": { "tcp": { "address": address, "tls_cert_file": "ca.pem", "tls_key_file": "key.pem" } },
            "api_addr": format!("https://{address}"),
            "disable_mlock": true,
            "disable_clustering": true,
        });
        fs::write(daemon.path("vault.json"), settings.to_string()).unwrap();

        let mut server = Self { daemon, unseal_key: String::new(), root_token: String::new() };
        server.run();
        let secrets =
            server.post("sys/init", &json!({ "secret_shares": 1, "secret_threshold": 1 }));
        secrets["keys"][0].as_str().unwrap().clone_into(&mut server.unseal_key);
        secrets["root_token"].as_str().unwrap().clone_into(&mut server.root_token);
        server.unseal();
        server.post("sys/mounts/transit", &json!({ "type": "transit" }));
        server.post(KEY, &json!({}));
        server.grant_policy();
        server.replace_token();
        server
    }

    /// `kill -9`.
    pub fn stop(&self) {
        self.daemon.stop();
    }

    pub fn freeze(&self) {
        self.daemon.freeze();
    }

    /// Starts it on the same port with the same data, and unseals it.
    pub fn restart(&self) {
        self.run();
        self.unseal();
    }

    /// What the program needs to use the key.
    pub fn flags(&self) -> Vec<String> {
        let (token, ca) = (self.token_file(), self.ca_file());
        let (token, ca) = (token.to_str().unwrap(), ca.to_str().unwrap());
        ["--kek", &self.key_url(), "--kek-token-file", token, "--kek-ca-file", ca]
            .map(str::to_owned)
            .into()
    }

    pub fn key_url(&self) -> String {
        self.url(KEY)
    }

    pub fn url(&self, path: &str) -> String {
        format!("https://127.0.0.1:{}/v1/{path}", self.daemon.port)
    }

    pub fn token_file(&self) -> PathBuf {
        self.daemon.path("token")
    }

    pub fn ca_file(&self) -> PathBuf {
        self.daemon.path("ca.pem")
    }

    /// Sets the token's policy to the manual's.
    pub fn grant_policy(&self) {
        let policy = MANUAL.lines().map(str::trim).filter(|line| line.starts_with("path \""));
        let policy = policy.collect::<Vec<_>>().join("\n");
        self.post("sys/policies/acl/attestry", &json!({ "policy": policy }));
    }

    /// Puts a new token into the file, and revokes the one that was there.
    pub fn replace_token(&self) {
        let old = fs::read_to_string(self.token_file());
        let asked = json!({ "policies": ["attestry"], "no_default_policy": true });
        let created = self.post("auth/token/create", &asked);
        let token = created["auth"]["client_token"].as_str().unwrap();
        fs::write(self.token_file(), format!("{token}\n")).unwrap();
        if let Ok(old) = old {
            self.post("auth/token/revoke", &json!({ "token": old.trim() }));
        }
    }

    /// The key's oldest version that is not trimmed, and its latest.
    pub fn versions(&self) -> (u64, u64) {
        let key: Value = serde_json::from_str(&self.request(KEY, &[]).1).unwrap();
        let number = |name: &str| key["data"][name].as_u64().unwrap();
        (number("min_available_version").max(1), number("latest_version"))
    }

    /// A request with the root token, which must succeed.
    #[track_caller]
    pub fn post(&self, path: &str, body: &Value) -> Value {
        let (status, answer) = self.request(path, &["--data", &body.to_string()]);
        assert!((200..300).contains(&status), "{path}: {status} {answer}");
        serde_json::from_str(&answer).unwrap_or_default()
    }

    fn request(&self, path: &str, more: &[&str]) -> (u16, String) {
        let (ca, token, url) =
            (self.ca_file(), format!("X-Vault-Token: {}", self.root_token), self.url(path));
        curl(&[&["--cacert", ca.to_str().unwrap(), "-H", &token, &url], more].concat())
    }

    fn run(&self) {
        self.daemon.run(&["vault", "server", "-config", "vault.json"], &[]);
        self.daemon.wait_until(|| self.request("sys/seal-status", &[]).0 == 200);
    }

    fn unseal(&self) {
        self.post("sys/unseal", &json!({ "key": self.unseal_key }));
        self.daemon.wait_until(|| self.request("sys/mounts", &[]).0 == 200);
    }
}
