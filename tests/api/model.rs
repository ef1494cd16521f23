//! Seeded random sequences of everything that people do, against the real service and a model of what must come of it:
//! held content survives, nothing withdrawn, adverse or erased is released, and nobody damages another's content.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use attestry::service::drafts::ABANDONED_AFTER_S;
use attestry_proof::{hash::Hash, payload::withdrawal::Scope};
use serde_json::json;
use tokio::{sync::oneshot, task::JoinHandle};
use uuid::Uuid;

use crate::api::{
    clock::{self, DAY},
    duplicates::{BRIEF, HOOK, LICENSE},
    flags::{Office, RESTRICTS},
    releases::files_of,
    support::{Draft, Member, Server, Step, Work, fsck, hold, hold_on, hold_release, withdrawal},
    takedown::{destruction::files_key_id, matter_id},
};

const STEPS: usize = 70;

#[tokio::test]
async fn random_histories_keep_every_promise() {
    let mut seen = BTreeSet::new();
    for seed in 1..=3 {
        seen.extend(run(seed).await);
    }
    // Otherwise a change to the generator could make the test pass without trying anything.
    let situations = [
        "adverse work at a release",
        "a copy of erased bytes at a release",
        "a draft under the files key of held work",
        "a release with members",
        "a restart",
        "a waiver",
        "an erasure refused by a hold",
        "withdrawn work at a release",
    ];
    assert_eq!(seen, BTreeSet::from(situations));
}

#[tokio::test]
#[ignore = "takes minutes; tests/run --deep"]
async fn many_more_random_histories_keep_every_promise() {
    for seed in 4..=40 {
        run(seed).await;
    }
}

/// What the model knows of a submission.
struct Known {
    work: Work,
    owner: usize,
    /// Its deliverable is [`content`] of this.
    content: usize,
    is_adverse: bool,
    is_accepted: bool,
    is_adverse_waived: bool,
    /// Whether its bytes were erased elsewhere, and no officer decided since.
    is_tainted: bool,
    is_withdrawn: bool,
    /// Whether a case locked it, whatever became of that.
    is_locked: bool,
    is_erased: bool,
    holds: Vec<Uuid>,
}

impl Known {
    fn is_live(&self) -> bool {
        !self.is_withdrawn && !self.is_locked
    }

    fn may_be_released(&self) -> bool {
        let is_blocked = self.is_adverse && !self.is_adverse_waived || self.is_tainted;
        self.is_live() && self.is_accepted && self.holds.is_empty() && !is_blocked
    }
}

struct World {
    office: Office,
    contractors: Vec<Member>,
    admin: Member,
    consumer: Member,
    known: Vec<Known>,
    banned: BTreeSet<usize>,
    random: u64,
    seen: BTreeSet<&'static str>,
}

fn content(number: usize) -> Vec<u8> {
    format!("Deliverable number {number}.\n").repeat(100).into_bytes()
}

async fn run(seed: u64) -> BTreeSet<&'static str> {
    let mut world = World::new(seed).await;
    let mut rounds = Rounds::start(world.server());
    for step in 0..STEPS {
        let action = if step < 4 { 0 } else { world.below(22) };
        println!("seed {seed}, step {step}: action {action}");
        match action {
            0..=3 => world.submit().await,
            4 => world.amend().await,
            5..=9 => world.review().await,
            10 => world.waive().await,
            11 => world.withdraw().await,
            12 | 13 => world.hold().await,
            14 => world.release_hold().await,
            15 | 16 => world.erase().await,
            17 => world.abandon_draft_and_sweep().await,
            18 => {
                rounds.stop().await;
                world.office.scene.server = clock::restarted(world.office.scene.server).await;
                world.seen.insert("a restart");
                rounds = Rounds::start(world.server());
            }
            _ => world.release(step).await,
        }
        world.check_content().await;
    }
    world.release(STEPS).await;
    rounds.stop().await;
    fsck(world.office.scene.server).await;
    world.seen
}

/// The service's background work, without its pause of a second.
struct Rounds(oneshot::Sender<()>, JoinHandle<()>);

impl Rounds {
    fn start(server: &Server) -> Self {
        let (service, (stop, mut stopped)) = (Arc::clone(&server.service), oneshot::channel());
        let task = tokio::spawn(async move {
            while tokio::time::timeout(Duration::from_millis(150), &mut stopped).await.is_err() {
                let _tried_again = service.catch_up().await;
            }
        });
        Self(stop, task)
    }

    async fn stop(self) {
        drop(self.0);
        self.1.await.unwrap();
    }
}

impl World {
    async fn new(seed: u64) -> Self {
        let office = Office::on(clock::start().await).await;
        let server = &office.scene.server;
        let mut contractors = Vec::new();
        for name in ["ann", "ben", "cy"] {
            contractors.push(server.person(&["contractor"], &format!("{name}@example.org")).await);
        }
        let admin = server.person(&["admin"], "eve@example.org").await;
        let consumer = server.person(&["consumer"], "lab@example.org").await;
        let (known, banned, seen) = Default::default();
        Self { office, contractors, admin, consumer, known, banned, random: seed, seen }
    }

    fn server(&self) -> &Server {
        &self.office.scene.server
    }

    fn below(&mut self, bound: usize) -> usize {
        let digest = Hash::of(&self.random.to_be_bytes());
        self.random = u64::from_be_bytes(digest.0[..8].try_into().unwrap());
        (self.random % bound as u64) as usize
    }

    fn pick(&mut self, fits: impl Fn(&Known) -> bool) -> Option<usize> {
        let fitting: Vec<usize> =
            (0..self.known.len()).filter(|at| fits(&self.known[*at])).collect();
        (!fitting.is_empty()).then(|| fitting[self.below(fitting.len())])
    }

    async fn submit(&mut self) {
        let (owner, is_adverse) = (self.below(self.contractors.len()), self.below(4) == 0);
        let copied = if self.below(5) < 2 { self.pick(|_| true) } else { None };
        let number = copied.map_or(self.known.len(), |at| self.known[at].content);
        // One id in 16 has a files key that no draft can be named after; the model wants the others.
        let ids = std::iter::repeat_with(crate::api::support::new_id);
        let id = ids.into_iter().find(|id| files_key_id(*id).get_version_num() != 8).unwrap();
        let (by, bytes) = (&self.contractors[owner], content(number));
        let sides = [BRIEF, &[LICENSE, HOOK, ("repo/work.txt", &bytes)]];
        let offered = Work::under(id, self.server(), by, sides).await;
        assert_eq!(offered.is_err(), self.banned.contains(&number), "deliverable {number}");
        let Ok(mut work) = offered else { return };
        if is_adverse {
            work = work.answering(RESTRICTS.0, RESTRICTS.1);
        }
        work.attest(self.server(), by).await;
        self.known.push(Known {
            work,
            owner,
            content: number,
            is_adverse,
            is_accepted: false,
            is_adverse_waived: false,
            is_tainted: false,
            is_withdrawn: false,
            is_locked: false,
            is_erased: false,
            holds: Vec::new(),
        });
    }

    /// Corrects an adverse answer, or gives one.
    async fn amend(&mut self) {
        let Some(at) = self.pick(|it| it.is_live() && it.holds.is_empty()) else { return };
        let it = &mut self.known[at];
        let (from, to) = if it.is_adverse { (RESTRICTS.1, RESTRICTS.0) } else { RESTRICTS };
        it.work.answers = it.work.answers.replace(from, to);
        (it.is_adverse, it.is_accepted, it.is_adverse_waived) = (!it.is_adverse, false, false);
        it.work.attest(&self.office.scene.server, &self.contractors[it.owner]).await;
    }

    async fn review(&mut self) {
        let waits = |it: &Known| it.is_live() && !it.is_accepted && it.holds.is_empty();
        let Some(at) = self.pick(waits) else { return };
        let it = &mut self.known[at];
        self.office.accept(&it.work, &self.contractors[it.owner]).await;
        it.is_accepted = true;
    }

    async fn waive(&mut self) {
        let is_blocked = |it: &Known| it.is_adverse && !it.is_adverse_waived || it.is_tainted;
        let Some(at) = self.pick(|it| it.is_live() && it.holds.is_empty() && is_blocked(it)) else {
            return;
        };
        let it = &mut self.known[at];
        let flags = self.office.blocking(&it.work).await;
        let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
        let work = (&it.work, &self.contractors[it.owner]);
        self.office.waive(&self.office.scene.first, work, &flags).await.status(201);
        (it.is_adverse_waived, it.is_tainted) = (true, false);
        self.seen.insert("a waiver");
    }

    async fn withdraw(&mut self) {
        let Some(at) = self.pick(Known::is_live) else { return };
        let (server, it) = (&self.office.scene.server, &mut self.known[at]);
        let (owner, policies) = (&self.contractors[it.owner], server.service.policies());
        let payload = withdrawal(policies.clauses(), it.work.id, Scope::Everything).to_bytes();
        server.send(&Draft::new(owner, it.work.id, payload, server.now()), owner).await.status(201);
        it.is_withdrawn = true;
    }

    async fn hold(&mut self) {
        let Some(at) = self.pick(|it| !it.is_erased) else { return };
        let (scene, it, id) = (&self.office.scene, &mut self.known[at], matter_id());
        let placed = hold(&scene.server, &scene.first, id, hold_on(&[it.work.id]));
        scene.server.send(&placed, &scene.first).await.status(201);
        it.holds.push(id);
    }

    async fn release_hold(&mut self) {
        let Some(at) = self.pick(|it| !it.holds.is_empty()) else { return };
        let (scene, id) = (&self.office.scene, self.known[at].holds.pop().unwrap());
        let released = hold_release(&scene.server, &scene.first, id);
        scene.server.send(&released, &scene.first).await.status(201);
    }

    /// Takes a third party's case to erasure, which a hold must stop.
    async fn erase(&mut self) {
        let Some(at) = self.pick(|it| !it.is_locked) else { return };
        let (scene, id) = (&self.office.scene, self.known[at].work.id);
        let case = scene.decided_against(&[id.to_string()]).await;
        let erase = Step::new("remediating", "erasure-approved");
        let answer = scene.server.try_step(&scene.first, case, &erase).await;
        self.known[at].is_locked = true;
        if !self.known[at].holds.is_empty() {
            answer.status(409);
            self.seen.insert("an erasure refused by a hold");
            return;
        }
        answer.status(201);
        let record = async || scene.server.service.ledger().submission(id).await.unwrap().unwrap();
        scene.until("it is erased", async || record().await.erased.then_some(())).await;
        let number = self.known[at].content;
        self.known[at].is_erased = true;
        self.banned.insert(number);
        for copy in self.known.iter_mut().filter(|it| it.content == number) {
            copy.is_tainted = true;
        }
    }

    async fn abandon_draft_and_sweep(&mut self) {
        let victim = self.pick(|it| !it.holds.is_empty()).or_else(|| self.pick(|it| !it.is_erased));
        let Some(victim) = victim.map(|at| &self.known[at]) else { return };
        let server = &self.office.scene.server;
        let by = &self.contractors[(victim.owner + 1) % self.contractors.len()];
        let path = format!(
            "/api/v1/submissions/{}/files/{}",
            files_key_id(victim.work.id),
            Hash::of(b"x")
        );
        let answer = server.put(path).body(*b"x").by(by).send().await;
        // An id that was abandoned before is gone.
        assert!([201, 410].contains(&answer.status.as_u16()), "{answer:?}");
        clock::wait(server, ABANDONED_AFTER_S + DAY);
        server.service.sweep().await.unwrap();
        if !victim.holds.is_empty() {
            self.seen.insert("a draft under the files key of held work");
        }
    }

    async fn release(&mut self, version: usize) {
        const RELEASES: &str = "/api/v1/programs/pilot/releases";
        let (scene, people) =
            (&self.office.scene, self.office.scene.server.service.ledger().people());
        let is_settled =
            async || people.submissions_undecided(1).await.unwrap().is_empty().then_some(());
        scene.until("every decision is made", is_settled).await;
        let body = json!({ "version": version.to_string(), "purpose": "evaluation" });
        let created = scene.server.post(RELEASES).json(&body).by(&self.admin).send().await;
        let mut files = Default::default();
        if created.status != 409 {
            created.status(201);
            let download = scene.server.get(format!("{RELEASES}/{version}/content"));
            files = files_of(&download.by(&self.consumer).send().await.status(200).body);
            self.seen.insert("a release with members");
        }
        for (at, it) in self.known.iter().enumerate() {
            let bytes = content(it.content);
            let id = it.work.id.to_string();
            let is_shipped =
                files.iter().any(|(name, shipped)| name.contains(&id) && *shipped == bytes);
            assert!(!is_shipped || it.may_be_released(), "submission {at} must not be released");
            let is_unique =
                self.known.iter().filter(|other| other.content == it.content).count() == 1;
            assert!(
                is_shipped || !(is_unique && it.may_be_released()),
                "submission {at} is missing"
            );
            let would_be = it.is_accepted && !it.is_locked && it.holds.is_empty();
            for (situation, is_so) in [
                ("withdrawn work at a release", it.is_withdrawn),
                (
                    "adverse work at a release",
                    it.is_adverse && !it.is_adverse_waived && !it.is_withdrawn,
                ),
                (
                    "a copy of erased bytes at a release",
                    it.is_tainted && !it.is_adverse && !it.is_withdrawn,
                ),
            ] {
                self.seen.extend((would_be && is_so).then_some(situation));
            }
        }
    }

    /// Whatever no order erased is there, byte for byte, and nothing else is.
    async fn check_content(&self) {
        for (at, it) in self.known.iter().enumerate() {
            let bytes = content(it.content);
            let found = match self
                .server()
                .service
                .vault()
                .open_file(it.work.id, Hash::of(&bytes), None)
                .await
            {
                Ok(file) => file.into_bytes().await.ok().map(|found| found.to_vec()),
                Err(_) => None,
            };
            assert!(found == (!it.is_erased).then_some(bytes), "the content of submission {at}");
        }
    }
}
