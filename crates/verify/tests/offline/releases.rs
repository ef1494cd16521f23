//! Releases on disk: what has to hold for one to be verified, and what each breach is called.

// Everything here is a test.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use attestry_proof::cose::{Attachments, Subject};
use attestry_proof::hash::Hash;
use attestry_proof::manifest::{FileRecord, Manifest, Role};
use attestry_proof::payload::release::Release;
use attestry_proof::payload::status::{Status, SubmissionStatus};
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::payload::{Announcement, Payload};
use attestry_proof::release::{Member, MemberList, MemberOpenings};
use attestry_verify::release::{ReleaseReport, Task};
use attestry_verify::{Arguments, Report, Verdict, run};

use crate::world::{
    ALICE, BOB, OTHER_TASK, SERVICE, TASK, WITNESSES, World, arguments, public, read, write,
};

const RELEASE: &str = "5b1c9a52-0f3d-8e11-9c44-7a6b5c4d3e2f";
pub const TASKS: [&str; 2] = [OTHER_TASK, TASK];

/// A log with two contractors' work, and a release of it.
pub struct Released {
    pub world: World,
    openings: Vec<MemberOpenings>,
    /// Positions of statements by contractors, for each member.
    attested: Vec<Vec<u64>>,
    /// Positions of statements that lie in `statements/`.
    statements: Vec<u64>,
}

impl Released {
    pub fn new() -> Self {
        let mut world = World::new();
        let keys = vec![0, world.enroll(ALICE), world.enroll(BOB)];
        Self::attested(world, keys)
    }

    /// What contractors stated to this log, released with some of its statements.
    pub fn attested(mut world: World, statements: Vec<u64>) -> Self {
        let (mut openings, mut attested) = (Vec::new(), Vec::new());
        for (task, by) in TASKS.into_iter().zip([ALICE, BOB]) {
            let manifests = [Role::Request, Role::Deliverable].map(|role| manifest(task, role));
            let mut said: Vec<u64> =
                manifests.iter().map(|it| world.commit(by, task, it)).collect();
            said.push(world.consent(by, task, &manifests[1], "granted"));
            attested.push(said);
            let [request, deliverable] = manifests;
            openings.push(MemberOpenings { submission: read(task), request, deliverable });
        }
        let mut released = Self { world, openings, attested, statements };
        released.release(SERVICE);
        released
    }

    fn members(&self) -> Vec<Member> {
        let member = |it: &MemberOpenings| Member {
            submission: it.submission,
            request: it.request.commitment(),
            deliverable: it.deliverable.commitment(),
            clearance: Hash([9; 32]),
        };
        self.openings.iter().map(member).collect()
    }

    /// Repeats a statement about a member until there are so many.
    pub fn repeat_statement(&mut self, member: usize, count: usize) {
        let first = self.attested[member][0];
        self.attested[member].resize(count, first);
    }

    /// States the release again, in place of the one before.
    pub fn release_anew(&mut self) {
        self.statements.pop();
        self.release(SERVICE);
    }

    /// States the release with a key.
    fn release(&mut self, by: u8) {
        let mut list = MemberList::default();
        self.members().iter().for_each(|member| list.push(member).unwrap());
        let body = Release {
            release: read(RELEASE),
            program: read("pilot"),
            name: read("Pilot"),
            version: read("1.0"),
            purpose: Purpose::Evaluation,
            previous: None,
            count: list.count(),
            commitment: attestry_proof::payload::fields::Digest(list.commitment().unwrap()),
            judged_at: self.world.size(),
            created_at: read("2026-05-01T09:00:00Z"),
        };
        let payload: Payload = Announcement::new(body).unwrap().into();
        let subject = Subject::Submission(read(RELEASE));
        self.statements.push(self.world.add(by, subject, &payload));
    }

    pub fn says(&mut self, task: &str, status: SubmissionStatus, purposes: Vec<Purpose>) {
        let effective_at = read("2026-06-01T09:00:00Z");
        let body = Status { subject: read(task), status, purposes, effective_at };
        let payload: Payload = Announcement::new(body).unwrap().into();
        let at = self.world.add(SERVICE, Subject::Submission(read(task)), &payload);
        self.statements.push(at);
    }

    pub fn revoke(&mut self, seed: u8) {
        self.statements.push(self.world.revoke(seed));
    }

    /// Leaves the last word out of the directory: it is in the log alone.
    pub fn only_in_the_log(&mut self) {
        self.statements.pop();
    }

    /// A statement with key, payload and receipt.
    fn transparent(&self, index: u64) -> Vec<u8> {
        let (entry, size) = (self.world.entry(index), self.world.size());
        let attachments = Attachments {
            receipts: vec![self.world.receipt(index, size)],
            issuer_key: Some(public(entry.seed)),
            log_proof: None,
            payload: Some(entry.payload.clone()),
        };
        attachments.encode(&entry.statement).unwrap()
    }

    /// Its statements, as of now.
    fn write_statements(&self, directory: &Path) {
        for index in &self.statements {
            write(directory, &format!("statements/{index:08}.cose"), &self.transparent(*index));
        }
    }

    pub fn write(&self, directory: &Path) {
        self.write_statements(directory);
        write(directory, "checkpoint", &self.world.checkpoint(self.world.size(), &[]));
        let lines: String = self.members().iter().map(Member::to_line).collect();
        write(directory, "members.jsonl", lines.as_bytes());
        let lines: Vec<Vec<u8>> = self.openings.iter().map(MemberOpenings::to_line).collect();
        write(directory, "openings.jsonl", &lines.concat());
        let said = self.attested.iter().flatten().map(|index| self.transparent(*index));
        write(directory, "attestations.cose", &said.collect::<Vec<_>>().concat());
        for task in TASKS {
            for side in ["request", "deliverable"] {
                let name = format!("submissions/{task}/{side}/résumé.txt");
                write(directory, &name, content(task, side).as_bytes());
            }
        }
    }

    pub fn verified(&self, change: impl FnOnce(&Path)) -> Report {
        self.judged(|asked| asked, change)
    }

    fn verified_as_of(&self, as_of: Option<u64>, change: impl FnOnce(&Path)) -> Report {
        self.judged(|asked| Arguments { as_of, ..asked }, change)
    }

    /// Verifies it as asked, after a change on disk.
    fn judged(
        &self,
        ask: impl FnOnce(Arguments) -> Arguments,
        change: impl FnOnce(&Path),
    ) -> Report {
        let folder = tempfile::tempdir().unwrap();
        let trust = write(folder.path(), "trust.policy", &self.world.policy().to_bytes());
        let directory = folder.path().join("release");
        self.write(&directory);
        change(&directory);
        run(&ask(arguments(&[&directory], &trust))).unwrap()
    }
}

fn content(task: &str, side: &str) -> String {
    format!("{side} of {task}")
}

fn manifest(task: &str, role: Role) -> Manifest {
    let content = content(task, role.as_str());
    let file = FileRecord {
        path: "résumé.txt".to_owned(),
        size: content.len() as u64,
        media_type: "text/plain".to_owned(),
        sha256: Hash::of(content.as_bytes()),
        salt: [7; 32],
    };
    Manifest::new(role, vec![file]).unwrap()
}

pub fn the_release(report: &Report) -> &ReleaseReport {
    let [release] = report.releases.as_slice() else { panic!("{}", report.to_json()) };
    release
}

pub fn codes(report: &Report) -> Vec<&'static str> {
    the_release(report).finding_counts.keys().copied().collect()
}

#[test]
fn a_whole_release_is_verified() {
    let report = Released::new().verified(|_| {});
    let release = the_release(&report);
    assert!(report.verified, "{}", report.to_json());
    assert_eq!((release.members, release.members_read, release.files), (2, 2, 4));
    assert_eq!(release.attestations, Some(6));
    assert_eq!(release.version.as_deref(), Some("1.0"));
    let junit = report.to_junit();
    assert!(junit.contains("failures=\"0\""), "{junit}");
    let text = report.to_text(false);
    assert!(text.contains("pilot 1.0, cleared for evaluation"), "{text}");
}

#[test]
fn a_member_comes_with_consent_to_the_purpose() {
    let mut released = Released::new();
    let granted = released.attested[0].pop().unwrap();
    assert_eq!(codes(&released.verified(|_| {})), ["attestation-missing"]);
    let others = manifest(TASKS[1], Role::Deliverable);
    released.attested[0].push(released.world.consent(ALICE, TASKS[0], &others, "granted"));
    assert_eq!(codes(&released.verified(|_| {})), ["attestation-missing"]);
    // What was said later counts, wherever it lies.
    let files = manifest(TASKS[0], Role::Deliverable);
    let refused = released.world.consent(ALICE, TASKS[0], &files, "refused");
    released.attested[0].extend([refused, granted]);
    assert_eq!(codes(&released.verified(|_| {})), ["attestation-missing"]);
}

#[test]
fn a_key_that_had_ended_attests_to_nothing() {
    let mut world = World::new();
    let keys = vec![0, world.enroll(ALICE), world.enroll(BOB), world.revoke(BOB)];
    let report = Released::attested(world, keys).verified(|_| {});
    assert_eq!(codes(&report), ["attestation"], "{}", report.to_json());
    let reason = &the_release(&report).findings[0].reason;
    assert!(reason.contains("key-ended"), "{reason}");
    // A key that nobody is shown to have enrolled is not known to be a contractor's.
    let mut world = World::new();
    let keys = vec![0, world.enroll(ALICE)];
    world.enroll(BOB);
    assert_eq!(codes(&Released::attested(world, keys).verified(|_| {})), ["attestation"]);
}

#[test]
fn only_the_service_makes_a_release_and_only_one_is_meant() {
    let mut released = Released::new();
    released.statements.pop();
    released.release(ALICE);
    assert_eq!(codes(&released.verified(|_| {})), ["release-not-verified"]);
    released.release(SERVICE);
    assert_eq!(codes(&released.verified(|_| {})), ["release-ambiguous"]);
    let mut released = Released::new();
    released.statements.pop();
    let report = released.verified(|_| {});
    assert_eq!((codes(&report), report.verified), (vec!["release-missing"], false));
}

#[test]
fn a_service_key_that_was_retired_releases_nothing() {
    let mut released = Released::new();
    released.statements.pop();
    let ended = released.world.revoke(SERVICE);
    released.statements.push(ended);
    released.release(SERVICE);
    let report = released.verified(|_| {});
    assert!(codes(&report).contains(&"release-not-verified"), "{}", report.to_json());
}

/// Codes of what is found under a policy that demands two of three witnesses, with this checkpoint.
fn witnessed(released: &Released, checkpoint: &[u8]) -> Vec<&'static str> {
    let report = released.judged(
        |asked| asked,
        |directory| {
            let trust = directory.with_file_name("trust.policy");
            fs::write(trust, released.world.witnessed_policy()).unwrap();
            fs::write(directory.join("checkpoint"), checkpoint).unwrap();
        },
    );
    assert_eq!(report.verified, codes(&report).is_empty(), "{}", report.to_json());
    codes(&report)
}

#[test]
fn a_quorum_of_witnesses_has_to_have_seen_the_checkpoint_of_a_release() {
    let released = Released::new();
    let (world, size) = (&released.world, released.world.size());
    let none: [&str; 0] = [];
    assert_eq!(witnessed(&released, &world.checkpoint(size, &WITNESSES[..2])), none);
    // Whom the policy does not know counts for nothing.
    let too_few: [&[u8]; 3] = [&[], &WITNESSES[..1], &[WITNESSES[0], 99]];
    for witnesses in too_few {
        let found = witnessed(&released, &world.checkpoint(size, witnesses));
        assert_eq!(found, ["quorum-not-met"], "{witnesses:?}");
    }
    // What they signed about another checkpoint is no signature on this one.
    let [own, other] =
        [size, size - 1].map(|size| String::from_utf8(world.checkpoint(size, &WITNESSES)).unwrap());
    let signed_by_log = own.split_inclusive('\n').take(5);
    let forged: String = signed_by_log.chain(other.split_inclusive('\n').skip(5)).collect();
    assert!(witnessed(&released, forged.as_bytes()).contains(&"release-not-verified"));
}

#[test]
fn a_checkpoint_that_witnesses_saw_vouches_for_those_that_it_continues() {
    let mut released = Released::new();
    let folder = tempfile::tempdir().unwrap();
    let trust = write(folder.path(), "trust.policy", &released.world.witnessed_policy());
    let directory = folder.path().join("release");
    released.write(&directory);
    let judged = || run(&arguments(&[&directory], &trust)).unwrap();
    assert_eq!(codes(&judged()), ["quorum-not-met"]);
    // Its contractors' statements came before anybody signed, the rest again after that.
    let before = released.world.size();
    released.world.enroll(77);
    let (world, now) = (&released.world, released.world.size());
    released.write_statements(&directory);
    write(&directory, "checkpoint", &world.checkpoint(now, &WITNESSES));
    write(&directory, "statements/earlier.checkpoint", &world.checkpoint(before, &[]));
    assert_eq!(codes(&judged()), ["quorum-not-met"]);
    let path: Vec<String> = world.consistency(before, now).into_iter().map(Hash::to_hex).collect();
    let proof = |path: &[String]| {
        let proof = serde_json::json!({ "from": before, "to": now, "path": path });
        write(&directory, "statements/earlier.json", proof.to_string().as_bytes())
    };
    proof(&path);
    let report = judged();
    assert!(report.verified, "{}", report.to_json());
    proof(&path[1..]);
    assert_eq!(codes(&judged()), ["quorum-not-met"]);
}

/// Takes the second member out, as `attestry purge` does.
fn without_the_second(directory: &Path) {
    let openings = fs::read_to_string(directory.join("openings.jsonl")).unwrap();
    let rest = openings.split_inclusive('\n').next().unwrap();
    fs::write(directory.join("openings.jsonl"), rest).unwrap();
    fs::remove_dir_all(directory.join("submissions").join(TASKS[1])).unwrap();
    let said = fs::read(directory.join("attestations.cose")).unwrap();
    let items = attestry_proof::cose::statement::split_statements(&said, 9).unwrap();
    fs::write(directory.join("attestations.cose"), items[..3].concat()).unwrap();
}

#[test]
fn a_sample_is_of_what_is_here_and_withdrawals_count_for_all() {
    let mut released = Released::new();
    released.says(TASKS[1], SubmissionStatus::Withdrawn, vec![]);
    // Chance decides which one is read.
    for _ in 0..8 {
        let one = |asked| Arguments { sample: Some(1), ..asked };
        let report = released.judged(one, |_| {});
        assert_eq!(codes(&report), ["withdrawn"], "{}", report.to_json());
        let report = released.judged(one, without_the_second);
        let release = the_release(&report);
        assert!(report.verified, "{}", report.to_json());
        assert_eq!((release.members_read, release.members_left_out), (1, 1));
    }
}

#[test]
fn published_words_decide_whether_a_member_may_be_used() {
    let mut released = Released::new();
    assert_eq!(codes(&released.verified(without_the_second)), ["member-missing"]);
    let judged_at = released.world.size() - 1;
    released.says(TASKS[1], SubmissionStatus::Cleared, vec![Purpose::Evaluation]);
    assert!(released.verified(|_| {}).verified, "cleared again");
    let before = released.world.size();
    released.says(TASKS[1], SubmissionStatus::Cleared, vec![Purpose::Training]);
    assert_eq!(codes(&released.verified(|_| {})), ["not-cleared"], "for another purpose");
    for (status, code) in [
        (SubmissionStatus::Quarantined, "quarantined"),
        (SubmissionStatus::Erased, "erased"),
        (SubmissionStatus::Withdrawn, "withdrawn"),
    ] {
        released.says(TASKS[1], status, vec![]);
        assert_eq!(codes(&released.verified(|_| {})), [code]);
    }
    let report = released.verified(without_the_second);
    assert!(report.verified, "{}", report.to_json());
    assert_eq!(the_release(&report).members_left_out, 1);

    // It was usable when it was judged; nothing proves that of earlier or later sizes.
    assert!(released.verified_as_of(Some(judged_at), |_| {}).verified);
    for other in [0, judged_at - 1, judged_at + 1, before] {
        let report = released.verified_as_of(Some(other), |_| {});
        let found = (the_release(&report).verdict, report.verified);
        assert_eq!(found, (Verdict::NotProven, false), "{other}");
    }
    let report = released.verified_as_of(Some(before), |_| {});
    assert!(report.to_junit().contains("not proven as of size"), "{}", report.to_junit());
}

#[test]
fn what_is_cleared_anew_may_be_other_files() {
    let mut released = Released::new();
    released.says(TASKS[1], SubmissionStatus::Uncleared, vec![]);
    released.says(TASKS[1], SubmissionStatus::Cleared, vec![Purpose::Evaluation]);
    let report = released.verified(|_| {});
    assert_eq!((codes(&report), report.verified), (vec!["cleared-anew"], false));
}

#[test]
fn a_release_is_one_whatever_part_was_taken_away() {
    let released = Released::new();
    let parts = ["members.jsonl", "openings.jsonl", "attestations.cose"];
    for count in 1..=parts.len() {
        let report = released.verified(|directory| {
            parts[..count].iter().for_each(|name| fs::remove_file(directory.join(name)).unwrap());
        });
        assert!(codes(&report).contains(&"unreadable") && !report.verified, "{count}");
    }
    // Nobody is told that files are verified which were not looked at.
    let report = released.verified(|directory| {
        let inner = directory.join("inner");
        fs::create_dir(&inner).unwrap();
        for name in parts.into_iter().chain(["statements", "checkpoint", "submissions"]) {
            fs::rename(directory.join(name), inner.join(name)).unwrap();
        }
    });
    let [unmatched] = report.unmatched.as_slice() else { panic!("{}", report.to_json()) };
    assert!(unmatched.kind.sentence().contains("release") && !report.verified);
}

#[test]
fn a_member_is_a_folder_and_has_a_handful_of_statements() {
    let mut released = Released::new();
    for name in [TASK.to_owned(), format!("{TASK}/request")] {
        let linked = |directory: &Path| {
            let (folder, elsewhere) =
                (directory.join("submissions").join(&name), directory.with_extension("elsewhere"));
            fs::rename(&folder, &elsewhere).unwrap();
            std::os::unix::fs::symlink(&elsewhere, &folder).unwrap();
        };
        assert_eq!(codes(&released.verified(linked)), ["symbolic-link"], "{name}");
    }
    released.repeat_statement(0, 32);
    assert!(released.verified(|_| {}).verified);
    released.repeat_statement(0, 33);
    assert_eq!(codes(&released.verified(|_| {})), ["attestation-count"]);
}

#[test]
fn nothing_that_nobody_looks_into_lies_beside_the_evidence() {
    let released = Released::new();
    let added = [
        "statements/notes.txt",
        "statements/more/notes.txt",
        "statements/notes.cose",
        "statements/notes.checkpoint",
        "README.md/notes.txt",
        "tasks.jsonl/notes.txt",
    ];
    for name in added {
        // A trust policy is ignored where evidence is looked for.
        let report = released.verified(|directory| {
            write(directory, name, b"quorum none\n");
        });
        assert_eq!((codes(&report), report.verified), (vec!["file-extra"], false), "{name}");
        let path = the_release(&report).findings[0].path.as_deref().unwrap();
        assert!(name.starts_with(path), "{path}");
    }
    let linked = |directory: &Path| {
        let link = directory.join("statements/earlier.checkpoint");
        std::os::unix::fs::symlink(directory.join("nowhere"), link).unwrap();
    };
    assert_eq!(codes(&released.verified(linked)), ["symbolic-link"]);
    let documents = |directory: &Path| {
        write(directory, "README.md", b"mine");
        let checkpoint = fs::read(directory.join("checkpoint")).unwrap();
        write(directory, "statements/earlier.checkpoint", &checkpoint);
    };
    assert!(released.verified(documents).verified);
}

#[test]
fn nobody_waits_for_a_pipe_where_a_file_should_be() {
    let released = Released::new();
    let file = format!("submissions/{TASK}/request/résumé.txt");
    for (name, code) in [
        ("members.jsonl", "file-extra"),
        ("openings.jsonl", "file-extra"),
        ("attestations.cose", "file-extra"),
        ("checkpoint", "file-extra"),
        (file.as_str(), "file-special"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let trust = write(folder.path(), "trust.policy", &released.world.policy().to_bytes());
        let directory = folder.path().join("release");
        released.write(&directory);
        let pipe = directory.join(name);
        fs::remove_file(&pipe).unwrap();
        assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        let (sender, receiver) = mpsc::channel();
        thread::spawn(move || drop(sender.send(run(&arguments(&[&directory], &trust)))));
        let report = receiver.recv_timeout(Duration::from_secs(60)).expect("a verdict").unwrap();
        assert!(codes(&report).contains(&code) && !report.verified, "{name}");
    }
}

#[test]
fn names_that_a_file_system_changed_are_told_from_other_files() {
    let decomposed = |directory: &Path| {
        let side = directory.join("submissions").join(TASK).join("request");
        fs::rename(side.join("résumé.txt"), side.join("re\u{301}sume\u{301}.txt")).unwrap();
    };
    assert_eq!(codes(&Released::new().verified(decomposed)), [""; 0]);
    let copy_as = |directory: &Path, name: &str| {
        let side = directory.join("submissions").join(TASK).join("request");
        fs::copy(side.join("résumé.txt"), side.join(name)).unwrap();
    };
    let both = |directory: &Path| copy_as(directory, "re\u{301}sume\u{301}.txt");
    assert_eq!(codes(&Released::new().verified(both)), ["file-extra"]);
    let ambiguous = |directory: &Path| {
        copy_as(directory, "re\u{301}sumé.txt");
        decomposed(directory);
    };
    assert_eq!(codes(&Released::new().verified(ambiguous)), ["file-extra", "file-not-normalized"]);
    let folder = |directory: &Path| {
        let path = directory.join("submissions").join(TASK).join("request/résumé.txt");
        fs::remove_file(&path).unwrap();
        fs::create_dir(&path).unwrap();
    };
    assert_eq!(codes(&Released::new().verified(folder)), ["file-missing"]);
}

#[test]
fn pairs_for_evaluation_are_those_of_the_lists() {
    let released = Released::new();
    let lines: Vec<Vec<u8>> =
        released.openings.iter().map(|member| Task::new(member, None).to_line()).collect();
    let judged = |no_attestations: bool, tasks: Vec<u8>| {
        let ask = |asked| Arguments { no_attestations, ..asked };
        codes(&released.judged(ask, |directory| {
            write(directory, "tasks.jsonl", &tasks);
        }))
    };
    let whole = lines.concat();
    let text = String::from_utf8(whole.clone()).unwrap();
    for is_quick in [false, true] {
        assert!(judged(is_quick, whole.clone()).is_empty());
        let others = [
            lines[0].clone(),
            [&whole[..], b"\n"].concat(),
            [lines[1].clone(), lines[0].clone()].concat(),
            text.replace("/deliverable/", "/request/").into_bytes(),
            text.replace("\"hours\":", "\"request\":[],\"hours\":").into_bytes(),
        ];
        for other in others {
            assert_eq!(judged(is_quick, other), ["file-changed"]);
        }
    }
    // Whether hours were stated is only known to who reads statements.
    let hours = text.replace("\"hours\":null", "\"hours\":1.5").into_bytes();
    assert_eq!(judged(false, hours.clone()), ["file-changed"]);
    assert!(judged(true, hours).is_empty());
}

#[test]
fn lists_and_statements_belong_to_members() {
    let released = Released::new();
    let doubled = |name: &'static str| {
        move |directory: &Path| {
            let bytes = fs::read(directory.join(name)).unwrap();
            fs::write(directory.join(name), [bytes.clone(), bytes].concat()).unwrap();
        }
    };
    assert_eq!(codes(&released.verified(doubled("openings.jsonl"))), ["no-member"]);
    assert_eq!(codes(&released.verified(doubled("attestations.cose"))), ["no-member"]);
    assert_eq!(codes(&released.verified(doubled("members.jsonl")))[0], "members-malformed");
    let torn = |directory: &Path| {
        let bytes = fs::read(directory.join("attestations.cose")).unwrap();
        fs::write(directory.join("attestations.cose"), &bytes[..bytes.len() - 7]).unwrap();
    };
    assert!(codes(&released.verified(torn)).contains(&"unreadable"));
    let swapped = |directory: &Path| {
        let openings = fs::read_to_string(directory.join("openings.jsonl")).unwrap();
        let openings = openings.replace("text/plain", "text/html");
        fs::write(directory.join("openings.jsonl"), openings).unwrap();
    };
    assert_eq!(codes(&released.verified(swapped)), ["openings-invalid"]);
    let none = |directory: &Path| fs::write(directory.join("attestations.cose"), b"").unwrap();
    assert_eq!(codes(&released.verified(none)), ["attestation-missing"]);
}
