//! An outside observer: it keeps every head that the service signs, and what it was promised.

use std::collections::BTreeMap;

use attestry::keys::{Signer as _, file};
use attestry_proof::{
    cose::{Receipt, SignedStatement},
    hash::Hash,
    key::PublicKey,
    log::tree::root_of,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};

use super::site::{Item, Site};
use crate::api::{
    releases::files_of,
    support::{Answer, Draft, Member, ORIGIN},
};

/// What the service acknowledged about a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Promise {
    Withdrawn,
    Held,
    Erased,
}

pub struct Observer {
    receipt_key: PublicKey,
    /// The root of each size that a receipt or a checkpoint stated.
    roots: BTreeMap<u64, Hash>,
    pub promises: Vec<(Item, Promise)>,
}

impl Observer {
    pub fn of(site: &Site) -> Self {
        let receipt_key = file::read(&site.data(0).join("keys/receipt.pem")).unwrap().public_key();
        Self { receipt_key, roots: BTreeMap::new(), promises: Vec::new() }
    }

    fn saw(&mut self, size: u64, root: Hash) {
        assert_eq!(*self.roots.entry(size).or_insert(root), root, "two roots for {size} entries");
    }

    /// Sends a statement, keeps its receipt, and returns whether there was one.
    pub async fn register(&mut self, site: &Site, draft: &Draft, by: &Member) -> bool {
        let Some(answer) = site.register(draft, by).await.filter(|it| it.status.is_success())
        else {
            return false;
        };
        let (statement, _) = SignedStatement::parse(&draft.signed(by).encode()).unwrap();
        let receipt = STANDARD.decode(answer.json()["receipt"].as_str().unwrap()).unwrap();
        let receipt = Receipt::parse(&receipt).unwrap();
        let verdict =
            receipt.verify_inclusion(&statement.leaf_hash(), &self.receipt_key, ORIGIN).unwrap();
        self.saw(verdict.position.unwrap().size.0, verdict.root);
        true
    }

    pub async fn withdraw(&mut self, site: &Site, item: Item) -> bool {
        let is_logged = self.register(site, &site.withdrawal(item), &site.cast.owner).await;
        self.promises.extend(is_logged.then_some((item, Promise::Withdrawn)));
        is_logged
    }

    pub async fn hold(&mut self, site: &Site, item: Item) -> bool {
        let is_logged = self.register(site, &site.hold(item), &site.cast.officer).await;
        self.promises.extend(is_logged.then_some((item, Promise::Held)));
        is_logged
    }

    pub async fn attest(&mut self, site: &Site) -> bool {
        self.register(site, &site.attestation(), &site.cast.owner).await
    }

    fn saw_checkpoint(&mut self, note: &[u8]) {
        let note = String::from_utf8_lossy(note);
        let lines: Vec<&str> = note.lines().collect();
        let root = Hash::from_slice(&STANDARD.decode(lines[2]).unwrap()).unwrap();
        self.saw(lines[1].parse().unwrap(), root);
    }

    /// Asks for the checkpoint, and for the status and file of everything that it has a promise about.
    pub async fn check_reads(&mut self, site: &Site) {
        if let Some(checkpoint) = served(site.client.get("/checkpoint").try_send().await.ok()) {
            self.saw_checkpoint(&checkpoint.body);
        }
        for &(item, promise) in &self.promises {
            if let Some(status) = served(site.status(item).await) {
                let status = status.json();
                let is_kept = match promise {
                    Promise::Withdrawn => {
                        status["withdrawn"] == true && status["state"] != "cleared"
                    }
                    Promise::Erased => status["state"] == "erased",
                    // The owner is not told of a hold.
                    Promise::Held => true,
                };
                assert!(is_kept, "{promise:?}, but: {status}");
            }
            if promise == Promise::Erased {
                assert!(served(site.file(item).await).is_none(), "an erased file is served");
            }
        }
        self.check_errors(site).await;
    }

    /// A status that is refused must say which dependency failed, or why the service stopped.
    async fn check_errors(&self, site: &Site) {
        let Some(answer) = site.status(site.cast.cleared[0]).await.filter(|it| it.status != 200)
        else {
            return;
        };
        let problem = answer.status(503).json();
        let names_cause = ["cannot reach its", "the log has stopped"]
            .iter()
            .any(|it| problem["detail"].as_str().unwrap().contains(it));
        assert!(names_cause, "{problem}");
    }

    /// Downloads a release, which must lack all that it has a promise about. Returns whether it was served.
    pub async fn check_release(&mut self, site: &Site, version: &str) -> bool {
        let Some(archive) = served(site.download(version).await) else { return false };
        let files = files_of(&archive.body);
        files
            .iter()
            .filter(|(name, _)| name.ends_with("checkpoint"))
            .for_each(|(_, note)| self.saw_checkpoint(note));
        for (item, promise) in &self.promises {
            assert!(
                files.values().all(|it| Hash::of(it) != item.file),
                "{promise:?} work is in release {version}"
            );
        }
        true
    }

    /// Whether every head that it saw is a prefix of these leaves.
    pub fn is_on(&self, leaves: &[Hash]) -> bool {
        self.roots
            .iter()
            .all(|(size, root)| leaves.get(..*size as usize).is_some_and(|it| root_of(it) == *root))
    }
}

fn served(answer: Option<Answer>) -> Option<Answer> {
    answer.filter(|answer| answer.status == 200)
}

/// Requires that a node serves nothing, and says that its database lost entries.
pub async fn require_stopped(site: &Site) {
    let item = site.cast.cleared[0];
    let attested = site.register(&site.attestation(), &site.cast.owner).await;
    for answer in
        [site.status(item).await, site.file(item).await, site.download("0").await, attested]
    {
        let problem = answer.unwrap().refused((503, "stopped", "Service stopped"));
        assert!(
            problem["detail"].as_str().unwrap().contains("lacks acknowledged entries"),
            "{problem}"
        );
    }
    for probe in ["/health", "/health/ready", "/health/live"] {
        let health = site.get(probe).await.status(503).json();
        assert!(health["reason"].as_str().unwrap().contains("rollback"), "{health}");
    }
    assert_eq!(site.metric("attestry_log_stopped").await, Some(1.0));
}
