//! Seeded histories of claims. Each file has a marker of its own, and the oracle records where those bytes really went.
//! After each step, every document about every claim has to tell that story, and no other.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use attestry_proof::payload::access::SessionMethod;
use futures_util::StreamExt as _;
use serde_json::{Value, json};
use uuid::Uuid;

use super::{
    Dice, Office,
    facts::{OPERATIONS, PROGRAMS},
};
use crate::api::{
    clock::{self, DAY},
    duplicates::{BRIEF, text},
    matters::{attach, open, text_of, unzipped},
    releases::files_of,
    support::{
        Call, Member, Server, Step, Work, case_approval, hold_on, hold_release, hold_under, purged,
        review, used, withdrawal,
    },
    takedown::matter_id,
};

const STEPS: usize = 20;
const FILES: usize = 2;
/// In an internal document of each claim.
const ADVICE: &str = "marker-of-privileged-advice";

fn marker(file: usize) -> String {
    format!("marker-of-file-{file}")
}

fn content(file: usize) -> Vec<u8> {
    let first = 10_000 * u32::try_from(file).unwrap();
    [
        marker(file).into_bytes(),
        b" ".to_vec(),
        text(&[first..first + 200, first + 300..first + 500], u32::MAX),
    ]
    .concat()
}

fn has(bytes: &[u8], marker: &str) -> bool {
    memchr::memmem::find(bytes, marker.as_bytes()).is_some()
}

struct Submission {
    id: Uuid,
    program: usize,
    file: usize,
    is_erased: bool,
    hold: Option<Uuid>,
}

struct Lab {
    key: Member,
    program: usize,
    /// By release that it has downloaded: the submissions whose bytes it still has.
    holds: BTreeMap<usize, BTreeSet<usize>>,
    /// Every submission whose bytes it ever got.
    received: BTreeSet<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Open,
    Upheld,
    CarriedOut,
    Rejected,
}

struct Claim {
    id: Uuid,
    /// Its submission's program, or `operations`.
    office: usize,
    submission: usize,
    stage: Stage,
    /// The copies that were erased before the claim. They have left no trace of their content, so a document may omit them.
    untraceable: BTreeSet<usize>,
}

struct History {
    server: Server,
    offices: Vec<Office>,
    contractors: Vec<Member>,
    auditors: Vec<Member>,
    dice: Dice,
    submissions: Vec<Submission>,
    labs: Vec<Lab>,
    /// Each with its program.
    releases: Vec<(usize, Value)>,
    /// Each model, with the submissions whose bytes its lab had when it was trained.
    models: Vec<(String, BTreeSet<usize>)>,
    claims: Vec<Claim>,
    seen: BTreeSet<&'static str>,
}

impl History {
    async fn new(seed: u64) -> Self {
        let server = clock::start().await;
        server.open_program("second").await;
        let (mut offices, mut contractors, mut auditors, mut labs) =
            (vec![], vec![], vec![], vec![]);
        for program in PROGRAMS {
            offices.push(Office::of(&server, program).await);
        }
        offices[OPERATIONS].second =
            server.person_in("operations", &["legal"], "leo@example.org").await;
        for (at, program) in PROGRAMS[..OPERATIONS].iter().enumerate() {
            let person = async |role: &str| {
                server.person_in(program, &[role], &format!("{role}@{program}.example.org")).await
            };
            contractors.push(person("contractor").await);
            auditors.push(person("auditor").await);
            for key in [offices[at].consumer.clone(), person("consumer").await] {
                labs.push(Lab {
                    key,
                    program: at,
                    holds: BTreeMap::new(),
                    received: BTreeSet::new(),
                });
            }
        }
        let (submissions, releases, models, claims, seen) = Default::default();
        let dice = Dice(seed);
        Self {
            server,
            offices,
            contractors,
            auditors,
            dice,
            submissions,
            labs,
            releases,
            models,
            claims,
            seen,
        }
    }

    fn claims_on(&self, file: usize) -> impl Iterator<Item = &Claim> {
        let is_on = move |it: &&Claim| self.submissions[it.submission].file == file;
        self.claims.iter().filter(is_on).filter(|it| it.stage != Stage::Rejected)
    }

    async fn submit(&mut self, program: usize, file: usize) {
        let (server, owner) = (&self.server, &self.contractors[program]);
        let offered =
            Work::with_files(server, owner, [BRIEF, &[("report.txt", &content(file))]]).await;
        let is_banned = self
            .claims_on(file)
            .any(|it| it.stage != Stage::Open && self.submissions[it.submission].is_erased);
        assert_eq!(offered.is_err(), is_banned, "whether file {file} is banned");
        let Ok(work) = offered else {
            self.seen.insert("a banned file");
            return;
        };
        work.attest(server, owner).await;
        let (reviewer, leaves) =
            (&self.offices[program].reviewer, work.leaves(server, owner).await);
        server.send(&review(server, reviewer, work.id, &leaves, true), reviewer).await.status(201);
        self.submissions.push(Submission {
            id: work.id,
            program,
            file,
            is_erased: false,
            hold: None,
        });
    }

    async fn release(&mut self, program: usize) {
        let body = json!({ "version": self.releases.len().to_string(), "purpose": "training" });
        let call = self.server.post(format!("/api/v1/programs/{}/releases", PROGRAMS[program]));
        let created = call.json(&body).by(&self.offices[program].admin).send().await;
        if created.status != 409 {
            self.releases.push((program, created.status(201).json()));
            self.download(self.releases.len() - 1).await;
        }
    }

    async fn download(&mut self, release: usize) {
        let program = self.releases[release].0;
        let path = format!("/api/v1/programs/{}/releases/{release}/content", PROGRAMS[program]);
        let lab = self.dice.pick(&self.labs, |it| it.program == program).unwrap();
        let other = &self.labs[lab ^ 1].key;
        Call::new(&self.server, reqwest::Method::HEAD, &path).by(other).send().await.status(200);
        let answer = self.server.get(&path).by(&self.labs[lab].key).send().await;
        self.receive(lab, release, &answer.status(200).body);
    }

    /// Places or releases a legal hold after a download is logged, and before anything is sent.
    async fn hold_during_download(&mut self, submission: usize) -> Option<()> {
        let it = &self.submissions[submission];
        let (id, program, was_held) = (it.id, it.program, it.hold.is_some());
        let release = self.releases.iter().rposition(|(of, _)| *of == program)?;
        let lab = self.labs.iter().rposition(|it| it.program == program)?;
        let service = Arc::clone(&self.server.service);
        let key = service.key(self.labs[lab].key.thumbprint()).await.unwrap();
        let name = (PROGRAMS[program], &*release.to_string());
        let download = service.download_release(&key, name, None, SessionMethod::Token).await;
        self.hold_or_release(submission, "hold").await;
        let pieces = service.send_release(download.unwrap().for_plain_tools());
        let archive = pieces.map(Result::unwrap).collect::<Vec<_>>().await.concat();
        let is_sent = files_of(&archive).contains_key(&format!("openings/{id}"));
        assert!(was_held || !is_sent, "submission {submission} was sent under a hold");
        self.receive(lab, release, &archive);
        Some(())
    }

    fn receive(&mut self, lab: usize, release: usize, archive: &[u8]) {
        let program = self.releases[release].0;
        let (files, mut got) = (files_of(archive), BTreeSet::new());
        for (at, it) in self.submissions.iter().enumerate() {
            let id = it.id.to_string();
            if files.iter().any(|(name, bytes)| name.contains(&id) && has(bytes, &marker(it.file)))
            {
                assert_eq!(
                    self.claims_on(it.file).count(),
                    0,
                    "submission {at} has claimed content"
                );
                got.insert(at);
            }
            self.seen.extend(
                (it.program == program && it.hold.is_some()).then_some("a download during a hold"),
            );
        }
        self.labs[lab].received.extend(&got);
        self.labs[lab].holds.entry(release).or_default().extend(got);
    }

    /// A lab and a release that it has downloaded.
    fn download_at_random(&mut self) -> Option<(usize, usize)> {
        let lab = self.dice.pick(&self.labs, |it| !it.holds.is_empty())?;
        let releases = Vec::from_iter(self.labs[lab].holds.keys().copied());
        Some((lab, releases[self.dice.below(releases.len())]))
    }

    async fn train(&mut self, (lab, release): (usize, usize)) {
        let (lab, model) = (&self.labs[lab], format!("model-{}-x", self.models.len()));
        let run = used(&self.server, &lab.key, &self.releases[release].1, &model, &[]);
        // After the day that every confirmation of a deletion gives.
        let run = run.edit("evaluation", "training").edit("Finch 2", &model);
        let run = run.edit(r#""used_at":"2026-02-03"#, r#""used_at":"2026-02-05"#);
        self.server.send(&run, &lab.key).await.status(201);
        self.models.push((model, lab.holds[&release].clone()));
    }

    async fn purge(&mut self, (at, release): (usize, usize)) {
        let lab = &mut self.labs[at];
        let Some(deleted) = lab.holds.get_mut(&release).unwrap().pop_first() else { return };
        let (server, id) = (&self.server, self.submissions[deleted].id);
        server
            .send(&purged(server, &lab.key, &self.releases[release].1, id), &lab.key)
            .await
            .status(201);
        self.train((at, release)).await;
        self.seen.insert("a run after a purge");
    }

    async fn claim(&mut self, submission: usize, by_operations: bool) {
        let (server, it) = (&self.server, &self.submissions[submission]);
        let office = if by_operations { OPERATIONS } else { it.program };
        let officer = &self.offices[office].first;
        let id = open(server, officer, "trade-secret").await;
        attach(server, officer, id, "internal", "advice.txt", ADVICE.as_bytes()).await.status(201);
        let list = server.case_list(officer, id, &[it.id.to_string()]).await;
        server.step(officer, id, &Step::new("triaged", "content-identified").concerns(list)).await;
        server.step(officer, id, &Step::new("quarantined", "content-locked")).await;
        let is_second = self.claims_on(it.file).count() > 0;
        self.seen.extend(is_second.then_some("two claims on one file"));
        let erased = (0..self.submissions.len()).filter(|at| self.submissions[*at].is_erased);
        self.claims.push(Claim {
            id,
            office,
            submission,
            stage: Stage::Open,
            untraceable: erased.collect(),
        });
    }

    async fn advance(&mut self, at: usize, rejects: bool) {
        let Claim { id, office, submission, stage, .. } = self.claims[at];
        let (server, it) = (&self.server, &self.submissions[submission]);
        let officer = &self.offices[office].first;
        if stage == Stage::Open {
            server.step(officer, id, &Step::new("reviewing", "review-begun")).await;
            self.claims[at].stage = if rejects {
                server
                    .step(officer, id, &Step::new("rejected", "not-shown").because("It is public."))
                    .await;
                server.step(officer, id, &Step::new("closed", "parties-told")).await;
                Stage::Rejected
            } else {
                server
                    .step(
                        officer,
                        id,
                        &Step::new("upheld", "secret-shown").because("It is theirs."),
                    )
                    .await;
                Stage::Upheld
            };
        } else if it.hold.is_none() && !it.is_erased {
            clock::wait(server, 21 * DAY);
            self.erase((id, office), submission).await;
            self.claims[at].stage = Stage::CarriedOut;
        }
    }

    async fn erase(&mut self, (case, office): (Uuid, usize), submission: usize) {
        let (server, it) = (&self.server, &mut self.submissions[submission]);
        let Office { first, second, .. } = &self.offices[office];
        let approval = case_approval(server, second, &server.case(second, case).await);
        server.send(&approval, second).await.status(201);
        server.step(first, case, &Step::new("remediating", "erasure-approved")).await;
        let is_done = async || {
            server.service.catch_up().await.unwrap();
            let state = server.case(first, case).await["case"]["state"].clone();
            (state != "remediating").then_some(())
        };
        server.until("the erasure", is_done).await;
        it.is_erased = true;
    }

    async fn withdraw(&mut self, submission: usize) {
        let (server, it) = (&self.server, &self.submissions[submission]);
        let (owner, officer) = (&self.contractors[it.program], &self.offices[it.program].first);
        let everything = attestry_proof::payload::withdrawal::Scope::Everything;
        let payload = withdrawal(server.service.policies().clauses(), it.id, everything).to_bytes();
        let draft = crate::api::support::Draft::new(owner, it.id, payload, server.now());
        server.send(&draft, owner).await.status(201);
        let opened = async || {
            server.service.catch_up().await.unwrap();
            let cases = server.service.full_ledger().inventory().withdrawal_cases(it.id).await;
            cases.unwrap().iter().find(|it| it.state.as_str() == "acknowledged").map(|it| it.id)
        };
        let case = server.until("the withdrawal's case", opened).await;
        for step in [
            Step::new("triaged", "content-identified"),
            Step::new("quarantined", "content-locked"),
            Step::new("reviewing", "review-begun"),
            Step::new("upheld", "consent-withdrawn").because("You asked for it."),
        ] {
            server.step(officer, case, &step).await;
        }
        let is_claimed = self.claims_on(it.file).any(|claim| claim.submission == submission);
        self.seen.extend(is_claimed.then_some("a withdrawal during a claim"));
        self.erase((case, it.program), submission).await;
    }

    async fn hold_or_release(&mut self, submission: usize, clauses: &str) {
        let (server, it) = (&self.server, &mut self.submissions[submission]);
        let officer = &self.offices[it.program].first;
        let draft = match it.hold.take() {
            Some(hold) => hold_release(server, officer, hold),
            None => {
                let id = *it.hold.insert(matter_id());
                hold_under(
                    server,
                    (officer, PROGRAMS[it.program], clauses),
                    (id, hold_on(&[it.id])),
                    &[],
                )
            }
        };
        server.send(&draft, officer).await.status(201);
    }

    async fn act(&mut self, action: usize) -> Option<()> {
        let (program, file) = (self.dice.below(3) / 2, self.dice.below(2 * FILES - 1) / 2);
        let luck = self.dice.below(4);
        let stored = self.dice.pick(&self.submissions, |it| !it.is_erased);
        match action {
            0..=2 => self.submit(program, file).await,
            3 | 4 => self.release(program).await,
            5 => {
                let release = self.dice.pick(&self.releases, |_| true)?;
                self.download(release).await;
            }
            6 => {
                let download = self.download_at_random()?;
                self.train(download).await;
            }
            7 => {
                let download = self.download_at_random()?;
                self.purge(download).await;
            }
            8..=11 if self.claims.is_empty() => self.claim(stored?, luck < 2).await,
            8 if self.claims.len() < 2 => self.claim(stored?, luck < 2).await,
            8..=11 => {
                let is_pending = |it: &Claim| matches!(it.stage, Stage::Open | Stage::Upheld);
                let claim = self.dice.pick(&self.claims, is_pending)?;
                self.advance(claim, luck == 0).await;
            }
            12 if luck == 2 => self.hold_during_download(stored?).await?,
            12 => self.hold_or_release(stored?, ["hold", "preservation"][luck % 2]).await,
            _ => {
                let claimed = self
                    .claims
                    .iter()
                    .map(|it| it.submission)
                    .find(|at| !self.submissions[*at].is_erased);
                self.withdraw(
                    claimed.or(stored).filter(|at| self.submissions[*at].hold.is_none())?,
                )
                .await;
            }
        }
        Some(())
    }

    /// Requires `told` to be what happened to a claim's content, as far as a reader in these programs may know of it.
    fn compare<T: Ord + std::fmt::Debug>(
        &self,
        (claim, sees_all): (&Claim, bool),
        told: &BTreeSet<T>,
        facts_of: impl Fn(usize) -> Vec<T>,
    ) {
        let claimed = &self.submissions[claim.submission];
        let (mut required, mut allowed) = (BTreeSet::new(), BTreeSet::new());
        for (at, it) in self.submissions.iter().enumerate() {
            if it.file == claimed.file && (sees_all || it.program == claimed.program) {
                allowed.extend(facts_of(at));
                if !claim.untraceable.contains(&at) {
                    required.extend(facts_of(at));
                }
            }
        }
        assert!(required.is_subset(told), "missing: {told:?} lacks some of {required:?}");
        assert!(told.is_subset(&allowed), "invented: {told:?} has more than {allowed:?}");
    }

    fn models_trained_on(&self, submission: usize) -> Vec<String> {
        self.models
            .iter()
            .filter(|(_, had)| had.contains(&submission))
            .map(|(name, _)| name.clone())
            .collect()
    }

    fn models_in(&self, text: &str) -> BTreeSet<String> {
        self.models
            .iter()
            .map(|(name, _)| name.clone())
            .filter(|name| text.contains(name))
            .collect()
    }

    /// Returns whether it names another program.
    async fn check_exposure(&self, claim: &Claim) -> bool {
        let call = self.server.get(format!("/api/v1/cases/{}/exposure", claim.id));
        let rows = call.by(&self.offices[claim.office].first).send().await.status(200).json();
        let rows = |activity: &'static str| {
            rows.as_array().unwrap().iter().filter(move |it| it["activity"] == activity)
        };
        let (reader, text) =
            ((claim, claim.office == OPERATIONS), |it: &Value| it.as_str().unwrap().to_owned());
        let mut receipts = BTreeSet::new();
        for row in rows("received") {
            assert_eq!(row["basis"], "logged", "{row}");
            receipts.extend(
                row["submissions"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .map(|id| (text(&row["recipient"]), text(id))),
            );
        }
        self.compare(reader, &receipts, |at| {
            let labs = self.labs.iter().filter(|lab| lab.received.contains(&at));
            labs.map(|lab| (lab.key.thumbprint().to_string(), self.submissions[at].id.to_string()))
                .collect()
        });
        let models = rows("trained").map(|row| text(&row["model"])).collect();
        self.compare(reader, &models, |at| self.models_trained_on(at));
        let other = PROGRAMS[1 - self.submissions[claim.submission].program];
        rows("received").any(|row| text(&row["release"]).starts_with(other))
    }

    /// With files, unless the service refuses that.
    async fn pack(&self, claim: &Claim, reader: &str) -> Vec<u8> {
        let export = async |natives: bool| {
            let request =
                json!({ "of": { "case": claim.id }, "reader": reader, "natives": natives });
            let call = self.server.post("/api/v1/packs?purpose=case").json(&request);
            call.by(&self.offices[claim.office].first).send().await
        };
        let answer = export(true).await;
        if answer.status == 400 { export(false).await } else { answer }.status(200).body
    }

    /// Packs are not compressed, so a marker in any of their files is in their bytes.
    async fn check_packs(&self, claim: &Claim) {
        let it = &self.submissions[claim.submission];
        let (package, audit) =
            (self.pack(claim, "claimant").await, self.pack(claim, "auditor").await);
        assert!(
            !has(&package, ADVICE) && !has(&package, &marker(it.file)),
            "the claimant's package"
        );
        let request = json!({ "of": { "case": claim.id }, "reader": "claimant" });
        let call = self.server.post("/api/v1/packs?purpose=case&compact=true").json(&request);
        let compact = call.by(&self.offices[claim.office].first).send().await.status(200).body;
        assert!(!has(&compact, ADVICE) && !has(&compact, &marker(it.file)), "the compact package");
        crate::api::matters::assert_verifies(&self.server, &compact).await;
        assert!(!has(&audit, ADVICE), "the auditor's pack has the advice");
        if has(&audit, &marker(it.file)) {
            let file = attestry_proof::hash::Hash::of(&content(it.file));
            let path = format!("/api/v1/submissions/{}/files/{file}?purpose=audit", it.id);
            self.server.get(path).by(&self.auditors[it.program]).send().await.status(200);
        }
        let files = unzipped(&package);
        let certificate = files.get("matter/certificate.pdf");
        assert!(
            certificate.is_some() || claim.stage == Stage::Open || !it.is_erased,
            "no certificate"
        );
        for pdf in certificate.into_iter().chain([&files["matter/response.pdf"]]) {
            let models = self.models_in(&text_of(pdf));
            if claim.stage == Stage::Open {
                assert_eq!(models, BTreeSet::new(), "the claim has not been upheld");
            } else {
                self.compare((claim, false), &models, |at| self.models_trained_on(at));
            }
        }
    }

    async fn check(&mut self) {
        let service = &self.server.service;
        while service.follow_log().await.unwrap() || service.intake.read_texts().await.unwrap() {}
        self.server.settle().await;
        for claim in self.claims.iter().filter(|it| it.stage != Stage::Rejected) {
            let is_elsewhere = self.check_exposure(claim).await;
            self.seen.extend(is_elsewhere.then_some("a copy in another program"));
            self.check_packs(claim).await;
        }
        for lab in &self.labs {
            let requests = self.server.get("/api/v1/removals").by(&lab.key).send().await;
            let received =
                Vec::from_iter(lab.received.iter().map(|at| json!(self.submissions[*at].id)));
            for request in requests.status(200).json().as_array().unwrap() {
                let asked = request["submissions"].as_array().unwrap();
                assert!(asked.iter().all(|id| received.contains(id)), "never sent: {request}");
            }
        }
    }
}

async fn run(seed: u64, steps: usize) -> BTreeSet<&'static str> {
    let mut history = Box::pin(History::new(seed)).await;
    for step in 0..steps {
        let action =
            [0, 3, 0, 3, 6, 7].get(step).copied().unwrap_or_else(|| history.dice.below(14));
        println!("seed {seed}, step {step}: action {action}");
        if Box::pin(history.act(action)).await.is_some() {
            Box::pin(history.check()).await;
        }
    }
    history.seen
}

#[tokio::test]
async fn a_random_history_of_claims_is_told_as_it_happened() {
    assert!(!run(1, STEPS).await.is_empty());
}

/// Few random histories have all of these situations.
#[tokio::test]
async fn every_document_says_where_the_claimed_bytes_went() {
    let mut history = Box::pin(History::new(0)).await;
    for (program, file) in [(1, 0), (0, 1)] {
        history.submit(program, file).await;
        history.check().await;
        history.hold_or_release(file, "preservation").await;
        history.release(program).await;
        let lab = history.labs.iter().position(|it| it.holds.contains_key(&file)).unwrap();
        history.train((lab, file)).await;
        history.purge((lab, file)).await;
        history.hold_or_release(file, "preservation").await;
        history.hold_during_download(file).await.unwrap();
        history.hold_or_release(file, "hold").await;
    }
    for (file, by_operations) in [(0, true), (1, false)] {
        history.submit(0, file).await;
        history.claim(2 + file, by_operations).await;
    }
    history.claim(1, false).await;
    history.check().await;
    history.withdraw(1).await;
    history.check().await;
    for claim in [2, 0, 0] {
        history.advance(claim, false).await;
    }
    history.check().await;
    for file in 0..FILES {
        history.submit(0, file).await;
    }
    history.download(1).await;
    let seen = history.seen;
    let situations = [
        "a banned file",
        "a copy in another program",
        "a download during a hold",
        "a run after a purge",
        "a withdrawal during a claim",
        "two claims on one file",
    ];
    assert_eq!(seen, BTreeSet::from(situations));
}

/// `MODEL_SEEDS=FIRST..END` chooses other histories, and `MODEL_STEPS` their length.
#[tokio::test]
#[ignore = "takes minutes; tests/run --deep"]
async fn many_more_histories_of_claims_are_told_as_they_happened() {
    let seeds = std::env::var("MODEL_SEEDS").unwrap_or_else(|_| "100..140".to_owned());
    let (first, end) = seeds.split_once("..").unwrap();
    let steps = std::env::var("MODEL_STEPS").map_or(STEPS, |it| it.parse().unwrap());
    for seed in first.parse::<u64>().unwrap()..end.parse().unwrap() {
        println!("seed {seed} passed: {:?}", run(seed, steps).await);
    }
}
