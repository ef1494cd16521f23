//! A submission that takes long to read delays no other.

use std::{
    sync::{Arc, Condvar, Mutex},
    time::{Duration, Instant},
};

use attestry::service::jobs::{Job, Runner, Tick};
use attestry_scrub::ocr::{Gray, Line, Ocr, OcrError};

use crate::api::{
    clock,
    support::{Member, Server, Work, review},
};
use crate::support::TIMEOUT;

const IMAGE: &[u8] = include_bytes!("../../crates/scrub/tests/files/picture/screen-clean.png");

/// An engine that answers only once the test lets it.
#[derive(Debug, Default)]
struct Stuck {
    /// How often it was asked, and whether it may answer.
    state: Mutex<(usize, bool)>,
    changed: Condvar,
}

impl Ocr for Stuck {
    fn name_and_version(&self) -> String {
        "stuck 1".to_owned()
    }

    fn lines(&self, _: &Gray) -> Result<Vec<Line>, OcrError> {
        let mut state = self.state.lock().unwrap();
        state.0 += 1;
        drop(self.changed.wait_timeout_while(state, 2 * TIMEOUT, |state| !state.1).unwrap());
        Ok(Vec::new())
    }
}

async fn until(what: &str, is_so: impl AsyncFn() -> bool) {
    let begun = Instant::now();
    while !is_so().await {
        assert!(begun.elapsed() < TIMEOUT, "{what}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

async fn submit(server: &Server, owner: &Member, files: &[(&str, &[u8])]) -> Work {
    let sides = [&[("request.txt", &b"Please write it."[..])], files];
    let Ok(work) = Work::with_files(server, owner, sides).await else { panic!("refused") };
    work.attest(server, owner).await;
    work
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_work_is_scanned_indexed_and_cleared_meanwhile() {
    let engine = Arc::new(Stuck::default());
    let server = clock::start_with(Some(engine.clone())).await;
    let owner = server.person_in("main", &["contractor"], "ada@example.org").await;
    let reviewer = server.person_in("main", &["reviewer"], "bob@example.org").await;
    let mut jobs = Runner::new(Tick::every(Duration::from_millis(50)));
    for job in [Job::scan(), Job::index(), Job::catch_up()] {
        jobs.start(&server.service, job);
    }
    let record =
        async |work: &Work| server.service.ledger().submission(work.id).await.unwrap().unwrap();

    // More images than there are threads in a pool on a small machine. Trailing bytes make the files differ.
    let images: Vec<_> = (0..8).map(|at| (format!("{at}.png"), [IMAGE, &[at]].concat())).collect();
    let images: Vec<_> = images.iter().map(|(name, bytes)| (&name[..], &bytes[..])).collect();
    let slow = submit(&server, &owner, &images).await;
    until("its image is being read", async || engine.state.lock().unwrap().0 > 0).await;

    let text = "The lease is renewed on the terms of last year. ".repeat(40);
    let quick = submit(&server, &owner, &[("memo.txt", text.as_bytes())]).await;
    until("the other is scanned", async || record(&quick).await.scan.is_some()).await;
    let leaves = quick.leaves(&server, &owner).await;
    server.send(&review(&server, &reviewer, quick.id, &leaves, true), &reviewer).await.status(201);
    until("the other is cleared", async || !record(&quick).await.cleared.is_empty()).await;
    assert_eq!(record(&slow).await.scan, None);

    engine.state.lock().unwrap().1 = true;
    engine.changed.notify_all();
    until("it is scanned too", async || record(&slow).await.scan.is_some()).await;
    until("it is indexed too", async || !server.service.intake.read_texts().await.unwrap()).await;
    assert_eq!(engine.state.lock().unwrap().0, 1, "scan and index share what OCR read");
}
