//! A throwaway MinIO server on loopback.

use super::daemon::{Daemon, curl};

pub const ACCESS_KEY: &str = "attestry";
pub const SECRET_KEY: &str = "secret/for+tests";

pub struct S3(Daemon);

impl S3 {
    pub fn start() -> Self {
        let server = Self(Daemon::prepare());
        server.restart();
        server
    }

    /// `kill -9`.
    pub fn stop(&self) {
        self.0.stop();
    }

    /// Starts it on the same port with the same data, and waits until it serves.
    pub fn restart(&self) {
        let address = format!("127.0.0.1:{}", self.0.port);
        let variables = [
            ("MINIO_ROOT_USER", ACCESS_KEY),
            ("MINIO_ROOT_PASSWORD", SECRET_KEY),
            ("MINIO_BROWSER", "off"),
            ("MINIO_UPDATE", "off"),
        ];
        self.0.run(&["minio", "server", "--quiet", "--address", &address, "data"], &variables);
        self.0.wait_until(|| self.request("GET", "/", &[]).0 == 200);
    }

    /// What the program needs to reach it.
    pub fn variables(&self) -> Vec<(&'static str, String)> {
        vec![
            ("AWS_ENDPOINT_URL", format!("http://127.0.0.1:{}", self.0.port)),
            ("AWS_ACCESS_KEY_ID", ACCESS_KEY.to_owned()),
            ("AWS_SECRET_ACCESS_KEY", SECRET_KEY.to_owned()),
        ]
    }

    /// A signed request, with more options for curl. Parameters must be sorted and encoded, and each needs its `=`.
    pub fn request(&self, method: &str, path: &str, more: &[&str]) -> (u16, String) {
        let user = format!("{ACCESS_KEY}:{SECRET_KEY}");
        let url = format!("http://127.0.0.1:{}{path}", self.0.port);
        let signing = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", &user];
        let request = ["-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-X", method, &url];
        curl(&[&signing[..], &request[..], more].concat())
    }

    /// The body of a request that must succeed.
    #[track_caller]
    pub fn require(&self, method: &str, path: &str, more: &[&str]) -> String {
        let (status, body) = self.request(method, path, more);
        assert!((200..300).contains(&status), "{method} {path}: {status} {body}");
        body
    }

    /// Creates a bucket with versioning.
    pub fn create_bucket(&self, name: &str) {
        let enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        self.require("PUT", &format!("/{name}"), &[]);
        self.require("PUT", &format!("/{name}?versioning="), &["--data", enabled]);
    }

    /// Creates a bucket whose objects are under Object Lock for a day.
    pub fn create_locked_bucket(&self, name: &str) {
        let retention = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>\
            <Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>\
            </ObjectLockConfiguration>";
        self.require("PUT", &format!("/{name}"), &["-H", "x-amz-bucket-object-lock-enabled: true"]);
        self.require("PUT", &format!("/{name}?object-lock="), &["--data", retention]);
    }

    /// The key of each of the first 1,000 versions and delete markers in a bucket.
    pub fn versions(&self, bucket: &str) -> Vec<String> {
        keys(&self.require("GET", &format!("/{bucket}?versions="), &[]))
    }

    /// The key of each unfinished upload in a bucket.
    pub fn uploads(&self, bucket: &str) -> Vec<String> {
        keys(&self.require("GET", &format!("/{bucket}?uploads="), &[]))
    }
}

fn keys(listing: &str) -> Vec<String> {
    listing.split("<Key>").skip(1).map(|it| it.split('<').next().unwrap().to_owned()).collect()
}
