//! `attestry serve` with a certificate, and the commands that talk to it.

use std::{fs, os::unix::fs::symlink, path::Path, process::Command};

use reqwest::{Certificate, Client};

use crate::{
    cli::support::{DONE, SERVICE, Service, USAGE, attestry, finish, program, text},
    support::wait::{TIMEOUT, until},
};

/// Makes a self-signed certificate for loopback with the Python packages that the tests have anyway.
const MAKE_CERTIFICATE: &str = r#"
import datetime, ipaddress, sys
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
folder, offset_days = sys.argv[1:]
key = ec.generate_private_key(ec.SECP256R1())
name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "loopback")])
now = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=int(offset_days))
names = [x509.DNSName("localhost"), x509.IPAddress(ipaddress.ip_address("127.0.0.1"))]
certificate = (
    x509.CertificateBuilder().subject_name(name).issuer_name(name).public_key(key.public_key())
    .serial_number(1).not_valid_before(now - datetime.timedelta(days=1))
    .not_valid_after(now + datetime.timedelta(days=1))
    .add_extension(x509.SubjectAlternativeName(names), critical=False)
    .sign(key, hashes.SHA256())
)
pem = serialization.Encoding.PEM
open(folder + "/cert.pem", "wb").write(certificate.public_bytes(pem))
plain = serialization.NoEncryption()
pkcs8 = serialization.PrivateFormat.PKCS8
open(folder + "/tls.pem", "wb").write(key.private_bytes(pem, pkcs8, plain))
"#;

pub fn certificate(folder: &Path) {
    certificate_around(folder, 0);
}

/// Makes a certificate that is valid from a day before to a day after the time that is `offset_days` from now.
fn certificate_around(folder: &Path, offset_days: i32) {
    let python = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/.tools/venv/bin/python");
    let offset = offset_days.to_string();
    let made = Command::new(&python).args(["-c", MAKE_CERTIFICATE, text(folder), &offset]).output();
    let made = made.unwrap_or_else(|error| {
        panic!("{}: {error}; run tests/run once, it makes the environment", python.display())
    });
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
}

#[test]
fn members_come_in_over_tls_and_nobody_without_it() {
    let directory = tempfile::tempdir().unwrap();
    certificate(directory.path());
    let at = |name: &str| text(&directory.path().join(name)).to_owned();
    let (cert, key) = (at("cert.pem"), at("tls.pem"));
    let data = directory.path().join("log");
    let tls = ["--tls-cert", &cert, "--tls-key", &key];
    // Beyond loopback too, now that nothing crosses the network in the clear.
    let open = Service::start_with(
        &data,
        &[&tls[..], &["--listen", "0.0.0.0:0", "--public-url", "https://localhost"]].concat(),
    );
    assert_eq!(open.stop().0, DONE);
    let service = Service::start_with(&data, &tls);
    let url = service.url().to_owned();
    assert!(url.starts_with("https://127.0.0.1:"), "{url}");

    let secure = |arguments: &[&str]| {
        let mut command = program(arguments);
        command.env("SSL_CERT_FILE", &cert);
        finish(command)
    };
    let (policy, admin) = (at("log.policy"), at("admin.pem"));
    let fingerprint = service.fingerprint();
    let trust = ["trust", &url, "--out", &policy, "--fingerprint", &fingerprint];
    secure(&trust).exits(DONE);
    attestry(&trust).exits(SERVICE).says("certificate");
    attestry(&["key", "new", "--out", &admin]).exits(DONE);
    let link = service.announced()["admin_link"].as_str().unwrap();
    let enroll = ["enroll", link, "--key", &admin];
    secure(&enroll).exits(DONE);
    let invite = ["invite", "--server", &url, "--key", &admin, "--role", "contractor"];
    secure(&invite).exits(DONE);
    let plain = url.replace("https:", "http:");
    let trust = ["trust", &plain, "--out", &policy, "--fingerprint", &fingerprint];
    secure(&trust).exits(SERVICE);
    assert_eq!(service.stop().0, DONE);
}

/// Whether a new connection succeeds for a client that trusts only the certificate in `folder`.
fn presents(service: &Service, folder: &Path) -> bool {
    let trusted = Certificate::from_pem(&fs::read(folder.join("cert.pem")).unwrap()).unwrap();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        let client = Client::builder().tls_certs_only([trusted]).no_proxy().timeout(TIMEOUT);
        let url = format!("{}/health/live", service.url());
        client.build().unwrap().get(url).send().await.is_ok()
    })
}

#[test]
fn a_renewed_certificate_is_loaded_and_a_bad_one_is_not() {
    let directory = tempfile::tempdir().unwrap();
    let at = |name: &str| directory.path().join(name);
    for (name, offset_days) in [("old", 0), ("new", 0), ("expired", -3), ("early", 3)] {
        fs::create_dir(at(name)).unwrap();
        certificate_around(&at(name), offset_days);
    }
    let chain = fs::read(at("new/cert.pem")).unwrap();
    let truncated = [&chain[..], &chain[..chain.len() / 2]].concat();
    for (name, chain, key) in [("truncated", &truncated, "new"), ("mismatched", &chain, "old")] {
        fs::create_dir(at(name)).unwrap();
        fs::write(at(name).join("cert.pem"), chain).unwrap();
        fs::copy(at(key).join("tls.pem"), at(name).join("tls.pem")).unwrap();
    }
    // Kubernetes updates a secret in the same way.
    let switch_to = |name: &str| {
        symlink(name, at("next")).unwrap();
        fs::rename(at("next"), at("live")).unwrap();
    };
    switch_to("old");
    let (cert, key) = (at("live/cert.pem"), at("live/tls.pem"));
    let service =
        Service::start_with(&at("log"), &["--tls-cert", text(&cert), "--tls-key", text(&key)]);
    let logged = |words: &str| service.operators_log().matches(words).count();
    assert!(presents(&service, &at("old")) && !presents(&service, &at("new")));

    let bad = [
        ("missing", "live/cert.pem: No such file"),
        ("truncated", "failed to parse certificate"),
        ("expired", "the certificate expired on"),
        ("early", "the certificate is not valid until"),
        ("mismatched", "KeyMismatch"),
    ];
    for (name, reason) in bad {
        switch_to(name);
        until(reason, || (logged(reason) > 0).then_some(()));
        assert!(presents(&service, &at("old")), "{name}");
    }

    // The key follows its certificate.
    fs::rename(at("new/tls.pem"), &key).unwrap();
    until("the reload", || (logged("reloaded the TLS certificate") > 0).then_some(()));
    assert!(presents(&service, &at("new")) && !presents(&service, &at("old")));
    assert_eq!(logged("the previous certificate stays in use"), bad.len());
    assert_eq!(logged("reloaded the TLS certificate"), 1);
    assert_eq!(service.stop().0, DONE);
}

#[test]
fn a_certificate_without_its_key_is_no_start() {
    let directory = tempfile::tempdir().unwrap();
    certificate(directory.path());
    let at = |name: &str| text(&directory.path().join(name)).to_owned();
    let data = at("log");
    let serve = |cert: &str, key: &str| {
        attestry(&[
            "serve",
            "--data",
            &data,
            "--listen",
            "127.0.0.1:0",
            "--tls-cert",
            cert,
            "--tls-key",
            key,
        ])
    };
    let (cert, key) = (at("cert.pem"), at("tls.pem"));
    serve(&key, &cert).exits(USAGE).says("cannot be used");
    serve(&cert, &cert).exits(USAGE).says("cannot be used");
    fs::write(&key, "").unwrap();
    serve(&cert, &key).exits(USAGE).says("tls.pem");
    assert!(!directory.path().join("log").exists(), "no log was made");
}
