//! Seeded random sequences of everything that people do, against the real service and an oracle that knows people and
//! content. After each step, what is held survives, erased bytes are gone, every signed request has had its effect, and
//! statuses, searches, packs, releases, e-mails and certificates agree with the facts.

mod checks;
mod claims;
mod facts;
mod leavers;
mod legal;
mod organizations;
mod people;
mod replica;
mod restore;
mod routes;
mod work;

use std::collections::BTreeSet;

use attestry::config::Storage;
use attestry_proof::{
    format::{Feature, FormatVersion},
    hash::Hash,
    payload::{
        fields::KeyId,
        hold::{HeldByQuery, HoldScope},
        withdrawal::Purpose,
    },
};
use serde_json::json;

use self::facts::{Facts, OPERATIONS, PILOT, PROGRAMS, Scope};
use crate::api::{
    clock,
    support::{Member, Server, engine, fsck, new_id, record_calls},
};
use crate::support::language_model::LanguageModel;

const STEPS: usize = 60;

#[tokio::test]
async fn random_histories_keep_every_promise() {
    let (calls, mut seen) = (record_calls(), BTreeSet::new());
    for seed in [1018, 1423, 103, 115] {
        seen.extend(run(seed, STEPS, FormatVersion::LATEST).await);
    }
    // Otherwise a change to the generator could make the test pass without trying anything.
    let situations = [
        "a draft in a pack",
        "a draft kept by a hold",
        "a hold on work under a revoked key",
        "a name kept for a dispute",
        "a release with members",
        "a restart",
        "a waiver",
        "an earlier version in a pack",
        "an erased file",
        "an erased file in a draft",
        "an erased name",
        "an erased submission",
        "an erasure refused by a hold",
        "an upload under the files key of held work",
        "erasure requested by purposes",
        "flagged work at a release",
        "preserved work in a release",
        "withdrawn work at a release",
        "work suspended for misuse",
    ];
    // These have histories of their own below.
    seen.retain(|it| !["a confirmed deletion", "a lossy restore"].contains(it));
    assert_eq!(seen, BTreeSet::from(situations));
    routes::require_all_covered(&calls.borrow());
}

#[tokio::test]
async fn a_history_at_the_first_format_version_keeps_every_promise() {
    let seen = run(1018, STEPS, FormatVersion::EARLIEST).await;
    for situation in ["a typed record", "a release with members", "an erased submission"] {
        assert!(seen.contains(situation), "{situation}: {seen:?}");
    }
}

#[tokio::test]
async fn histories_of_a_program_that_requires_approval_keep_every_promise() {
    let mut seen = run(5, STEPS, FormatVersion::LATEST).await;
    seen.extend(run(37, STEPS, FormatVersion::LATEST).await);
    for situation in [
        "an approval",
        "a refused approval",
        "approved work in a release",
        "unapproved work at a release",
        "an erased submission",
    ] {
        assert!(seen.contains(situation), "{situation}: {seen:?}");
    }
}

/// Random sequences rarely get this far.
#[tokio::test]
async fn only_the_version_with_an_erased_file_stays_recalled_also_under_a_preservation_hold() {
    for format in [FormatVersion::EARLIEST, FormatVersion::LATEST] {
        Box::pin(erase_a_file_of_an_earlier_version(format)).await;
    }
}

async fn erase_a_file_of_an_earlier_version(format: FormatVersion) {
    let mut world = Box::pin(World::new(1, format)).await;
    world.facts.files = 1;
    world.submit_as(new_id(), 0, 0).await;
    world.correct_what_cannot_be_waived().await;
    for is_amendment in [false, true] {
        while is_amendment && world.facts.submissions[0].current().contains(&0) {
            world.amend_files().await;
        }
        world.review().await;
        world.settle().await;
        world.waive().await;
        world.settle().await;
        world.release_for(PILOT, Purpose::Training).await;
    }
    assert_eq!(world.facts.submissions[0].copies.len(), 2);
    Box::pin(world.object_to(0, Some(0))).await;
    world.confirm_deletion().await;
    world.settle().await;
    assert!(world.facts.may_be_released(&world.facts.submissions[0], Purpose::Training));
    let everything = (Scope::Program, HoldScope::Program, BTreeSet::new());
    Box::pin(world.place_hold(PILOT, everything, true)).await;
    fsck(world.server).await;
}

#[tokio::test]
async fn a_hold_across_programs_preserves_the_copies_of_a_contractors_erased_work() {
    for format in [FormatVersion::EARLIEST, FormatVersion::LATEST] {
        Box::pin(hold_erased_work(format)).await;
    }
}

async fn hold_erased_work(format: FormatVersion) {
    let (mut world, id) = (Box::pin(World::new(1, format)).await, new_id());
    world.facts.files = 1;
    // Seats 1 and 2 are the same person's, in different programs.
    world.submit_as(id, 1, 0).await;
    world.correct_what_cannot_be_waived().await;
    world.review().await;
    world.settle().await;
    world.waive().await;
    world.settle().await;
    world.release_for(PILOT, Purpose::Training).await;
    Box::pin(world.object_to(0, None)).await;
    world.settle().await;
    assert!(world.facts.submissions[0].is_erased);
    assert_eq!(world.requested_deletions().await, [id]);
    let signed = HoldScope::Contractor(KeyId(world.facts.seats[2].key.thumbprint()));
    Box::pin(world.place_hold(OPERATIONS, (Scope::Person(1), signed, BTreeSet::new()), false))
        .await;
    assert!(world.requested_deletions().await.is_empty());
    world.release_hold().await;
    world.settle().await;
    assert_eq!(world.requested_deletions().await, [id]);
    fsck(world.server).await;
}

#[tokio::test]
async fn work_with_a_failed_file_is_released_and_held_by_keywords_only_once_it_is_read() {
    let mut world = Box::pin(World::new(1, FormatVersion::LATEST)).await;
    (world.facts.files, world.facts.unread) = (1, BTreeSet::from([0]));
    world.submit_as(new_id(), 0, 0).await;
    world.server.service.scan_due().await.unwrap();
    world.review().await;
    world.settle().await;
    world.waive().await;
    let found = HeldByQuery { query: legal::query([0, 1]).parse().unwrap(), submissions: vec![] };
    let topics = (Scope::Topics([0, 1]), HoldScope::Query(found), BTreeSet::new());
    Box::pin(world.place_hold(PILOT, topics, true)).await;
    for is_read in [false, true] {
        world.search().await;
        world.release_for(PILOT, Purpose::Training).await;
        let it = &world.facts.submissions[0];
        assert_eq!((!it.copies.is_empty(), world.facts.is_held(it)), (is_read, is_read));
        world.reread().await;
        world.settle().await;
    }
    Box::pin(world.object_to(0, None)).await;
    assert!(world.seen.contains("an erasure refused by a hold"));
    fsck(world.server).await;
}

#[tokio::test]
async fn work_that_is_submitted_again_during_a_claim_is_not_released() {
    let mut world = Box::pin(World::new(1, FormatVersion::LATEST)).await;
    world.facts.files = 1;
    world.submit_as(new_id(), 0, 0).await;
    // The hold keeps the case from erasing.
    let everything = (Scope::Program, HoldScope::Program, BTreeSet::new());
    Box::pin(world.place_hold(PILOT, everything, true)).await;
    Box::pin(world.object_to(0, None)).await;
    world.submit_as(new_id(), 0, 0).await;
    world.review().await;
    world.settle().await;
    let copy = &world.facts.submissions[1];
    assert!(copy.is_accepted && !copy.is_flagged() && world.facts.is_disputed(copy));
    world.release_for(PILOT, Purpose::Training).await;
    fsck(world.server).await;
}

#[tokio::test]
async fn a_case_reaches_the_copy_in_a_release_that_a_restore_lost() {
    engine::stay_on_sqlite();
    let (mut world, id) = (Box::pin(World::new(1, FormatVersion::LATEST)).await, new_id());
    world.facts.files = 1;
    world.submit_as(id, 0, 0).await;
    world.review().await;
    world.settle().await;
    world.waive().await;
    world.settle().await;
    let mut world = Box::pin(world.lose_a_release()).await;
    assert!(world.facts.submissions[0].copies[0].is_lost);
    let everything = (Scope::Program, HoldScope::Program, BTreeSet::new());
    Box::pin(world.place_hold(PILOT, everything, true)).await;
    world.release_hold().await;
    Box::pin(world.object_to(0, None)).await;
    assert_eq!(world.requested_deletions().await, [id]);
    world.confirm_deletion().await;
    world.settle().await;
    fsck(world.server).await;
}

#[tokio::test]
async fn a_contractor_who_is_an_officer_elsewhere_cannot_release_the_hold_on_themselves() {
    let mut world = Box::pin(World::new(1, FormatVersion::LATEST)).await;
    world.facts.files = 1;
    world.submit_as(new_id(), 0, 0).await;
    let signed = HoldScope::Contractor(KeyId(world.facts.seats[0].key.thumbprint()));
    Box::pin(world.place_hold(OPERATIONS, (Scope::Person(0), signed, BTreeSet::new()), false))
        .await;
    world.settle().await;
    let (id, other) = (world.facts.submissions[0].work.id, &world.offices[OPERATIONS].first);
    for part in ["pack".to_owned(), format!("files/{}", facts::digest(0))] {
        let path = format!("/api/v1/submissions/{id}/{part}?purpose=legal");
        world.server.get(&path).by(other).send().await.status(200);
        world.server.get(&path).by(&world.conflicted).send().await.status(403);
    }
    for (officer, is_withheld) in [(other, false), (&world.conflicted, true)] {
        let chain = world.server.get(format!("/api/v1/submissions/{id}/custody?purpose=legal"));
        let chain = chain.by(officer).send().await.status(200).json().to_string();
        assert_eq!(chain.contains("withheld"), is_withheld, "{chain}");
    }
    world.release_hold().await;
    world.settle().await;
    fsck(world.server).await;
}

#[tokio::test]
async fn work_that_names_its_client_is_flagged_and_keeps_every_promise() {
    for format in [FormatVersion::EARLIEST, FormatVersion::LATEST] {
        Box::pin(name_the_client(format)).await;
    }
}

async fn name_the_client(format: FormatVersion) {
    let (mut world, id) = (Box::pin(World::new(1, format)).await, new_id());
    let is_flagged = async |world: &World| {
        let flags =
            world.server.service.ledger().legal().duplicates().unwrap().flagged(id).await.unwrap();
        flags.iter().any(|it| it.flag == attestry_proof::payload::flags::Flag::NamedParty)
    };
    world.facts.files = 1;
    world.submit_as(id, 0, 0).await;
    world.correct_what_cannot_be_waived().await;
    world.declare_client().await;
    world.review().await;
    world.settle().await;
    world.waive().await;
    world.settle().await;
    world.release_for(PILOT, Purpose::Training).await;
    world.export().await;
    world.server = clock::restarted(world.server).await;
    world.rotate_key().await;
    world.settle().await;
    assert!(is_flagged(&world).await && world.facts.submissions[0].copies.len() == 1);
    Box::pin(world.object_to(0, None)).await;
    world.settle().await;
    assert!(!is_flagged(&world).await);
    fsck(world.server).await;
}

/// `MODEL_SEEDS=FIRST..END` and `MODEL_STEPS` choose other sequences.
#[tokio::test]
#[ignore = "takes minutes; tests/run --deep"]
async fn many_more_random_histories_keep_every_promise() {
    let seeds = std::env::var("MODEL_SEEDS").unwrap_or_else(|_| "100..140".to_owned());
    let (first, end) = seeds.split_once("..").unwrap();
    let steps = std::env::var("MODEL_STEPS").map_or(STEPS, |steps| steps.parse().unwrap());
    for seed in first.parse::<u64>().unwrap()..end.parse().unwrap() {
        // Every fourth history is of each earlier format version.
        let format = FormatVersion([1, 2, 3, 3][seed as usize % 4]);
        println!("seed {seed} passed: {:?}", run(seed, steps, format).await);
    }
}

struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: usize) -> usize {
        let digest = Hash::of(&self.0.to_be_bytes());
        self.0 = u64::from_be_bytes(digest.0[..8].try_into().unwrap());
        (self.0 % bound as u64) as usize
    }

    fn pick<T>(&mut self, all: &[T], fits: impl Fn(&T) -> bool) -> Option<usize> {
        let fitting: Vec<usize> = (0..all.len()).filter(|at| fits(&all[*at])).collect();
        (!fitting.is_empty()).then(|| fitting[self.below(fitting.len())])
    }
}

/// The staff of a program.
struct Office {
    first: Member,
    second: Member,
    reviewer: Member,
    admin: Member,
    consumer: Member,
}

impl Office {
    async fn of(server: &Server, program: &str) -> Self {
        let person = async |role: &str, name: &str| {
            server.person_in(program, &[role], &format!("{name}@{program}.example.org")).await
        };
        let first = person("legal", "first").await;
        if program == "operations" {
            let [second, reviewer, admin, consumer] = [0; 4].map(|_| Member::new());
            return Self { first, second, reviewer, admin, consumer };
        }
        Self {
            first,
            second: person("legal", "second").await,
            reviewer: person("reviewer", "rosa").await,
            admin: person("admin", "eve").await,
            consumer: person("consumer", "lab").await,
        }
    }
}

struct World {
    server: Server,
    offices: Vec<Office>,
    /// The first contractor, as a legal officer of `operations`.
    conflicted: Member,
    portal_token: String,
    model: LanguageModel,
    facts: Facts,
    dice: Dice,
    format: FormatVersion,
    /// The seats whose key replaced a lost one.
    recovered: BTreeSet<usize>,
    is_under_dual_control: bool,
    seen: BTreeSet<&'static str>,
}

impl World {
    async fn new(seed: u64, format: FormatVersion) -> Self {
        let server = clock::start_at(format).await;
        server.open_program("second").await;
        let mut offices = Vec::new();
        for program in PROGRAMS {
            offices.push(Office::of(&server, program).await);
        }
        let body = json!({ "scopes": ["create", "read", "erase", "invite"] });
        let call = server.put("/api/v1/programs/pilot/service-accounts/portal").json(&body);
        let account = call.by(&server.admin).send().await.status(200).json();
        let portal_token = account["token"].as_str().unwrap().to_owned();
        let conflicted = server.person_in("operations", &["legal"], "Person0@Example.org").await;
        let (facts, seen) = Default::default();
        let mut world = Self {
            server,
            offices,
            conflicted,
            portal_token,
            model: LanguageModel::quoting(&[("of project", "")]),
            facts,
            dice: Dice(seed),
            format,
            recovered: BTreeSet::new(),
            is_under_dual_control: false,
            seen,
        };
        world.add_person(&[0]).await;
        world.add_person(&[0, 1]).await;
        world
    }

    async fn correct_what_cannot_be_waived(&mut self) {
        if !self.format.supports(Feature::Waiver) && self.facts.submissions[0].is_adverse {
            self.amend_answers().await;
        }
    }

    async fn act(&mut self, action: usize) {
        match action {
            0..=3 => self.submit().await,
            4..=9 => self.review().await,
            10 => self.amend_answers().await,
            11..=13 => self.amend_files().await,
            14 => self.waive().await,
            15..=17 => self.withdraw().await,
            18..=20 => self.prepare_draft().await,
            21 => self.sign_draft().await,
            22 => self.erase_draft().await,
            23..=26 => self.hold().await,
            27..=30 => self.release_hold().await,
            31..=33 => self.object().await,
            34 => self.grant_erasure().await,
            35 => self.retry_erasure().await,
            36 => {
                self.search().await;
                self.reread().await;
            }
            37 => self.export().await,
            38 => self.rotate_key().await,
            39 | 40 => self.revoke_and_invite("lost").await,
            41 => self.revoke_and_invite("misuse").await,
            42 => self.recover_key().await,
            43 => self.forget_contractor().await,
            44 => self.forget_staff().await,
            45 => self.abandon_upload_and_sweep().await,
            46..=48 => self.confirm_deletion().await,
            _ => self.release().await,
        }
    }
}

/// When a history is restored from its backup and its replica.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Losses {
    /// It has no replica.
    Never,
    AtTheEnd,
    /// It also continues on a restored machine once.
    AfterEachStep,
}

async fn run(seed: u64, steps: usize, format: FormatVersion) -> BTreeSet<&'static str> {
    let is_replicated = format == FormatVersion::LATEST && seed % 8 != 7;
    run_with(seed, steps, format, if is_replicated { Losses::AtTheEnd } else { Losses::Never })
        .await
}

async fn run_with(
    seed: u64,
    steps: usize,
    format: FormatVersion,
    mut losses: Losses,
) -> BTreeSet<&'static str> {
    const RESTART: usize = 54;
    let mut world = Box::pin(World::new(seed, format)).await;
    if engine::schema_of(&Storage::new(world.server.directory.path().join("data"), None)).is_some()
    {
        losses = Losses::Never;
    }
    if losses != Losses::Never {
        world = Box::pin(world.replicate()).await;
    }
    if seed % 8 == 5 {
        world.require_approval().await;
    }
    for step in 0..steps {
        let action = [0, 4, 0].get(step).copied().unwrap_or_else(|| world.dice.below(RESTART + 1));
        println!("seed {seed}, step {step}: action {action}");
        if losses == Losses::Never
            && step == steps * 3 / 4
            && seed % 8 == 7
            && format.supports(Feature::Succession)
        {
            world = Box::pin(world.lose_a_release()).await;
        }
        if action == RESTART {
            world.server = clock::restarted(world.server).await;
            world.seen.insert("a restart");
        } else {
            Box::pin(world.act(action)).await;
        }
        if world.facts.requires_approval && world.dice.below(3) == 0 {
            Box::pin(world.settle()).await;
            Box::pin(world.approve_work()).await;
        }
        Box::pin(world.settle()).await;
        if losses == Losses::AfterEachStep {
            Box::pin(world.rehearse_a_restore()).await;
            if step == steps / 3 {
                world.back_up_elsewhere();
            } else if step == steps / 2 && format < FormatVersion::LATEST {
                Box::pin(world.raise_the_format()).await;
            } else if step == steps * 2 / 3 {
                world = Box::pin(world.lose_the_machine()).await;
                Box::pin(world.settle()).await;
            }
        }
    }
    Box::pin(world.exclude_everything()).await;
    Box::pin(world.release()).await;
    if format.supports(Feature::DualControl) {
        Box::pin(world.forget_under_dual_control()).await;
    }
    Box::pin(world.settle()).await;
    Box::pin(world.check_records()).await;
    if losses != Losses::Never {
        Box::pin(world.rehearse_a_restore()).await;
    }
    fsck(world.server).await;
    world.seen
}
