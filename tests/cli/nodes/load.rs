//! Clients that keep working, and remember everything that they were told.

use std::{
    collections::BTreeMap,
    sync::{
        Mutex,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use attestry::{
    cli::client::Client,
    keys::{Signer as _, file},
};
use attestry_proof::{cose::Receipt, hash::Hash, log::tree::verify_consistency, size::TreeSize};
use base64::{Engine as _, engine::general_purpose::STANDARD};

use super::{
    ORIGIN,
    statements::{Author, Statement},
    until,
};
use crate::cli::{
    scene::Scene,
    support::{DONE, attestry},
};

const APPENDERS: usize = 4;
const SEED: u8 = 7;

#[derive(Default)]
pub struct Told {
    /// Each acknowledged statement, with its position and receipt.
    pub receipts: Vec<(Statement, u64, String)>,
    /// The ID and the folder of each finished `attestry submit`.
    pub submissions: Vec<(String, String)>,
    /// The HTTP status, if there was one, and the message of everything that failed.
    pub failures: Vec<(Option<u16>, String)>,
}

#[derive(Default)]
pub struct Load {
    pub told: Mutex<Told>,
    is_over: AtomicBool,
}

/// Ends the load also when the test fails.
struct Ending<'a>(&'a Load);

impl Drop for Ending<'_> {
    fn drop(&mut self) {
        self.0.is_over.store(true, Ordering::Relaxed);
    }
}

fn runtime() -> tokio::runtime::Runtime {
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap()
}

impl Load {
    /// Appends statements and submits files for as long as `meanwhile` runs.
    pub fn during(scene: &Scene, meanwhile: impl FnOnce(&Self)) -> Told {
        let (load, author) = (Self::default(), Author::new(SEED));
        let invited = scene.run("admin", &["invite", "--role", "contractor"]).exits(DONE).json();
        runtime().block_on(async {
            let client = Client::with_key(&scene.url(), author.signer(SEED)).await.unwrap();
            client.enroll(invited["code"].as_str().unwrap()).await.unwrap();
        });
        std::thread::scope(|scope| {
            let _ending = Ending(&load);
            for _ in 0..APPENDERS {
                scope.spawn(|| runtime().block_on(load.append(scene, &author)));
            }
            scope.spawn(|| load.submit(scene));
            meanwhile(&load);
        });
        load.told.into_inner().unwrap()
    }

    async fn append(&self, scene: &Scene, author: &Author) {
        let client = Client::new(&scene.url()).unwrap();
        while !self.is_over.load(Ordering::Relaxed) {
            let statement = author.new_effort();
            match client.register(statement.bytes.clone()).await {
                Ok(logged) => self.told.lock().unwrap().receipts.push((
                    statement,
                    logged.index,
                    logged.receipt,
                )),
                Err(failure) => {
                    let status = failure.status().map(|status| status.as_u16());
                    self.told.lock().unwrap().failures.push((status, failure.to_string()));
                }
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    fn submit(&self, scene: &Scene) {
        for number in (0..).take_while(|_| !self.is_over.load(Ordering::Relaxed)) {
            let out = format!("out-{number}");
            let run = scene.submit(&scene.url(), &out, &["--yes", "--json"]);
            let mut told = self.told.lock().unwrap();
            match run.code {
                DONE => told
                    .submissions
                    .push((run.json()["submission"].as_str().unwrap().to_owned(), out)),
                _ => told.failures.push((None, run.stdout)),
            }
            drop(told);
            std::thread::sleep(Duration::from_millis(250));
        }
    }

    /// Waits until both kinds of work have succeeded again.
    #[track_caller]
    pub fn goes_on(&self, after: &str) {
        let done = || {
            let told = self.told.lock().unwrap();
            (told.receipts.len(), told.submissions.len())
        };
        let before = done();
        until(after, || Some(done()).filter(|now| now.0 > before.0 + 20 && now.1 > before.1));
    }
}

impl Told {
    /// Every receipt is for a prefix of the final log, and every statement is still where its receipt says.
    pub fn require_one_history(&self, scene: &Scene) {
        let key = file::read(&scene.path("log/keys/receipt.pem")).unwrap().public_key();
        let mut roots = BTreeMap::new();
        for (statement, index, receipt) in &self.receipts {
            let receipt = Receipt::parse(&STANDARD.decode(receipt).unwrap()).unwrap();
            let verdict = receipt.verify_inclusion(&statement.leaf, &key, ORIGIN).unwrap();
            let position = verdict.position.unwrap();
            assert_eq!(position.index.0, *index);
            assert_eq!(
                *roots.entry(position.size.0).or_insert(verdict.root),
                verdict.root,
                "two roots for one size"
            );
        }
        runtime().block_on(async {
            let client = Client::new(&scene.url()).unwrap();
            let last = client.about().await.unwrap();
            let last_root = Hash::from_hex(&last.root).unwrap();
            for (size, root) in roots {
                let path = client.consistency(size, last.size).await.unwrap();
                verify_consistency(TreeSize(size), &root, TreeSize(last.size), &last_root, &path)
                    .unwrap();
            }
        });
        let trust = scene.trust();
        for (submission, out) in &self.submissions {
            attestry(&["verify", &scene.at(out), "--trust", &trust]).exits(DONE);
            assert!(scene.custody(submission)["events"].as_array().unwrap().len() >= 7);
        }
    }
}
