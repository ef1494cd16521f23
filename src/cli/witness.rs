//! `attestry witness`: cosigns the checkpoints of the logs in a trust policy.

use std::{net::SocketAddr, path::PathBuf, process::ExitCode, sync::Arc};

use attestry_http::server::{Listener, TlsFiles};
use attestry_log::witness::Witness;
use attestry_platform::{entropy::OsEntropy, settings};
use attestry_proof::log::trust::TrustPolicy;

use super::{
    block_on,
    output::{Failure, Output},
};

/// Which logs to witness, and where.
#[derive(clap::Args)]
pub struct Arguments {
    /// Directory for the witness's key and the last checkpoint of each log. Never restore it from an older copy.
    #[arg(long, value_name = "DIR", visible_alias = "state")]
    data: PathBuf,
    /// Trust policy that lists the logs, such as `attestry trust` writes.
    #[arg(long, value_name = "FILE")]
    trust: PathBuf,
    /// Name of the witness, such as lab.example/witness. Required on the first start.
    #[arg(long)]
    name: Option<String>,
    /// Create an ML-DSA-44 (post-quantum) key. From then on, the witness cosigns with it and with its Ed25519 key.
    #[arg(long)]
    ml_dsa: bool,
    /// Address to listen on. Port 0 picks a free port.
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:7380")]
    listen: SocketAddr,
    /// TLS certificate chain (PEM).
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// TLS private key (PEM).
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// Allow plain HTTP beyond loopback, behind a proxy that terminates TLS.
    #[arg(long)]
    trusted_proxy: bool,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let policy = settings::bytes(&arguments.trust).map_err(Failure::usage)?;
    let policy = TrustPolicy::parse_saved(&policy)
        .map_err(|error| Failure::usage(format!("{}: {error}", arguments.trust.display())))?;
    // After a change of keys, one log has several.
    let logs = std::collections::BTreeSet::from_iter(policy.log_keys().map(|key| key.name()));
    let logs = Vec::from_iter(logs);
    if logs.is_empty() {
        return Err(Failure::usage(format!("{}: it has no `log` line", arguments.trust.display())));
    }
    let tls = arguments.tls_cert.clone().zip(arguments.tls_key.clone());
    let tls = tls.map(|(certificate, key)| TlsFiles { certificate, key });
    let _already_set =
        tracing_subscriber::fmt().with_writer(std::io::stderr).with_ansi(false).try_init();
    block_on(async {
        let stop = attestry_terminal::stop_signal()?;
        let listener = Listener::bind(arguments.listen, tls.as_ref(), arguments.trusted_proxy);
        let listener = listener.await.map_err(Failure::usage)?;
        let (name, keys) = (arguments.name.as_deref(), policy.log_keys().cloned());
        let mut witness =
            Witness::open(&arguments.data, name, keys, &OsEntropy).map_err(Failure::usage)?;
        if arguments.ml_dsa {
            witness = witness.with_ml_dsa_key(&OsEntropy).map_err(Failure::usage)?;
        }
        let (key, url) = (witness.key().to_string(), listener.base_url());
        output.good(format_args!("witnessing {} at {url}", logs.join(", ")));
        output.line("Give the log's operator this line, with the URL at which they reach you, and add it to your own");
        output.line("trust policy, with `quorum lab`:");
        output.line(format_args!("  witness lab {key} {url}"));
        let ml_dsa_key = witness.ml_dsa_key().map(ToString::to_string);
        if let Some(key) = &ml_dsa_key {
            output.line("For ML-DSA-44, give the operator this line too, and use it with `quorum lab-pq`. Both keys belong to one");
            output.line("witness, so do not count them as two in a group:");
            output.line(format_args!("  witness lab-pq {key} {url}"));
        }
        output.json(&serde_json::json!({ "url": url, "vkey": key, "ml_dsa_vkey": ml_dsa_key, "logs": logs }));
        let router = attestry_http::witness::router(Arc::new(witness));
        listener.serve(router, stop).await.map_err(Failure::service)
    })?;
    Ok(ExitCode::SUCCESS)
}
