//! A witness on loopback (C2SP tlog-witness). It reads requests by itself, remembers what it saw, and signs what
//! continues that.

use std::{
    net::TcpListener,
    sync::{Arc, Mutex, MutexGuard},
    time::{SystemTime, UNIX_EPOCH},
};

use attestry_proof::{
    hash::{Hash, empty_root},
    key::PublicKey,
    log::{
        checkpoint::SignedCheckpoint,
        cosignature::{signature, to_be_signed},
        note::{KeyKind, NoteText, VerifierKey},
        tree::verify_consistency,
    },
    size::TreeSize,
};
use axum::{
    Router,
    body::Bytes,
    http::{StatusCode, header::CONTENT_TYPE},
    response::{IntoResponse as _, Response},
    routing::post,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use ed25519_dalek::{Signer as _, SigningKey};
use tokio::runtime::Runtime;

/// How it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Manner {
    /// As the specification has it.
    Honest,
    /// Honestly, but after each conflict it cosigns that checkpoint with a second key before the next request.
    TwoKeys,
    /// With a signature by another key under its own name.
    Forged,
    /// As if it had seen more than there is.
    Ahead,
    /// With something that is no answer.
    Rubbish,
    /// Not at all.
    Silent,
}

/// Ends when dropped.
pub struct Witness {
    pub name: &'static str,
    pub key: VerifierKey,
    url: String,
    memory: Arc<Mutex<Memory>>,
    runtime: Option<Runtime>,
}

struct Memory {
    signing: SigningKey,
    key: VerifierKey,
    manner: Manner,
    /// The log that it knows, if it was told.
    log: Option<VerifierKey>,
    /// What it cosigned, the newest last.
    seen: Vec<(TreeSize, Hash)>,
    /// How often somebody thought that it had seen something else.
    conflicts: usize,
}

impl Witness {
    pub fn start(name: &'static str, manner: Manner) -> Self {
        let signing = SigningKey::from_bytes(&Hash::of(name.as_bytes()).0);
        let public = PublicKey::from_bytes(signing.verifying_key().as_bytes()).unwrap();
        let key = VerifierKey::new(name, KeyKind::Cosignature, public).unwrap();
        let (log, seen, conflicts) = (None, Vec::new(), 0);
        let memory = Memory { signing, key: key.clone(), manner, log, seen, conflicts };
        let memory = Arc::new(Mutex::new(memory));
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let url = format!("http://{}/witness", listener.local_addr().unwrap());
        let shared = Arc::clone(&memory);
        let answer = move |body: Bytes| answer(Arc::clone(&shared), body);
        let router = Router::new().route("/witness/add-checkpoint", post(answer));
        let mut runtime = tokio::runtime::Builder::new_multi_thread();
        let runtime = runtime.worker_threads(1).enable_all().build().unwrap();
        runtime.spawn(async move {
            let listener = tokio::net::TcpListener::from_std(listener).unwrap();
            axum::serve(listener, router).await.unwrap();
        });
        Self { name, key, url, memory, runtime: Some(runtime) }
    }

    /// From now on it cosigns this log.
    pub fn know(&self, log: &VerifierKey) {
        self.memory().log = Some(log.clone());
    }

    /// From now on it answers like this.
    pub fn turn(&self, manner: Manner) {
        self.memory().manner = manner;
    }

    /// Forgets the newest checkpoint, as one that was restored from a copy; answers with the size that it remembers.
    pub fn forget(&self) -> TreeSize {
        let mut memory = self.memory();
        memory.seen.pop();
        memory.newest().0
    }

    pub fn conflicts(&self) -> usize {
        self.memory().conflicts
    }

    fn memory(&self) -> MutexGuard<'_, Memory> {
        self.memory.lock().unwrap()
    }
}

impl Drop for Witness {
    fn drop(&mut self) {
        // Nobody may wait here: tests are asynchronous.
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

/// Lines of a trust policy that demands so many of these witnesses.
pub fn quorum(witnesses: &[&Witness], least: usize) -> String {
    let line = |it: &&Witness| format!("witness {} {} {}\n", it.name, it.key, it.url);
    let lines: String = witnesses.iter().map(line).collect();
    let names: Vec<&str> = witnesses.iter().map(|it| it.name).collect();
    format!("{lines}group enough {least} {}\nquorum enough\n", names.join(" "))
}

async fn answer(memory: Arc<Mutex<Memory>>, request: Bytes) -> Response {
    let manner = memory.lock().unwrap().manner;
    match manner {
        Manner::Honest | Manner::TwoKeys | Manner::Forged => {
            memory.lock().unwrap().add_checkpoint(&request)
        }
        Manner::Ahead => conflict(TreeSize(1 << 40)),
        Manner::Rubbish => "<html>It works!</html>".into_response(),
        Manner::Silent => std::future::pending().await,
    }
}

fn conflict(size: TreeSize) -> Response {
    let kind = [(CONTENT_TYPE, "text/x.tlog.size")];
    (StatusCode::CONFLICT, kind, format!("{size}\n")).into_response()
}

impl Memory {
    fn newest(&self) -> (TreeSize, Hash) {
        self.seen.last().copied().unwrap_or((TreeSize(0), empty_root()))
    }

    fn add_checkpoint(&mut self, request: &[u8]) -> Response {
        let request = std::str::from_utf8(request).unwrap();
        let (lines, note) = request.split_once("\n\n").unwrap();
        let mut lines = lines.split('\n');
        let old = lines.next().unwrap().strip_prefix("old ").unwrap();
        let old = TreeSize(old.parse().unwrap());
        let proof = lines.map(|line| Hash::from_slice(&STANDARD.decode(line).unwrap()).unwrap());
        let proof: Vec<Hash> = proof.collect();
        assert!(proof.len() <= 63);
        let signed = SignedCheckpoint::parse(note.as_bytes()).unwrap();
        let Some(log) = &self.log else { return StatusCode::NOT_FOUND.into_response() };
        if signed.verify_log_key(log).is_err() {
            return StatusCode::FORBIDDEN.into_response();
        }
        let (new, root) = (signed.checkpoint().size(), signed.checkpoint().root());
        if old > new {
            return StatusCode::BAD_REQUEST.into_response();
        }
        let (size, seen) = self.newest();
        if old != size {
            self.conflicts += 1;
            if self.manner == Manner::TwoKeys {
                self.seen.push((new, root));
            }
            return conflict(size);
        }
        if verify_consistency(size, &seen, new, &root, &proof).is_err() {
            return StatusCode::UNPROCESSABLE_ENTITY.into_response();
        }
        if self.manner == Manner::Honest {
            self.seen.push((new, root));
        }
        self.cosign(signed.note().text()).into_response()
    }

    fn cosign(&self, text: &NoteText) -> String {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
        let other = SigningKey::from_bytes(&[7; 32]);
        let by = if self.manner == Manner::Forged { &other } else { &self.signing };
        let signed = by.sign(&to_be_signed(now, text)).to_bytes();
        format!("{}\n", signature(&self.key, now, &signed).unwrap())
    }
}
