//! Releases judged by what was followed of their log: whatever was published since counts, also if the
//! directory says nothing of it.

// Everything here is a test.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;

use attestry_proof::log::trust::TrustPolicy;
use attestry_proof::payload::status::SubmissionStatus::{
    Cleared, Erased, Quarantined, Uncleared, Withdrawn,
};
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::size::TreeSize;
use attestry_verify::follow::{FollowError, Follower};
use attestry_verify::release::{PairsError, StatusError};
use attestry_verify::{Arguments, InputError, Report, run};

use crate::pairs::handed_over;
use crate::releases::{Released, TASKS, codes, the_release};
use crate::world::{ALICE, BOB, SERVICE, World, arguments, write};

/// Reads a whole log, as `attestry sync` does.
fn follow(world: &World, mut follower: Follower) -> Follower {
    let (note, policy) = (world.checkpoint(world.size(), &[]), world.policy());
    let trusted = policy.evaluate(&note).unwrap();
    for bundle in follower.bundles_to(&trusted).unwrap() {
        let first = bundle.index * 256;
        let entries = (first..first + u64::from(bundle.width)).map(|at| world.entry(at));
        let bytes: Vec<Vec<u8>> = entries.map(|entry| entry.statement.entry_bytes()).collect();
        let bytes: Vec<&[u8]> = bytes.iter().map(Vec::as_slice).collect();
        for said in follower.take(bundle, &bytes).unwrap() {
            follower.hear(&said, &world.entry(said.index.0).payload).unwrap();
        }
    }
    follower.settle(&note, &policy).unwrap();
    follower
}

fn followed(world: &World) -> Vec<u8> {
    kept(&follow(world, Follower::new(&world.origin)))
}

fn kept(follower: &Follower) -> Vec<u8> {
    let mut bytes = Vec::new();
    follower.write(&mut bytes).unwrap();
    bytes
}

fn verify(
    released: &Released,
    known: (&[u8], Option<u64>),
    change: impl FnOnce(&Path),
) -> Result<Report, InputError> {
    let folder = tempfile::tempdir().unwrap();
    released.write(folder.path());
    change(folder.path());
    judge(folder.path(), &released.world, known)
}

fn judge(
    directory: &Path,
    world: &World,
    (state, as_of): (&[u8], Option<u64>),
) -> Result<Report, InputError> {
    let folder = tempfile::tempdir().unwrap();
    let trust = write(folder.path(), "trust.policy", &world.policy().to_bytes());
    let status = Some(write(folder.path(), "log.state", state));
    run(&Arguments { as_of, status, ..arguments(&[directory], &trust) })
}

fn error(outcome: Result<Report, InputError>) -> StatusError {
    match outcome {
        Err(InputError::Status { source, .. }) => *source,
        other => panic!("{other:?}"),
    }
}

#[test]
fn what_was_followed_proves_that_nothing_was_taken_back() {
    let mut released = Released::new();
    let judged_at = released.world.size() - 1;
    // Something else was withdrawn, and something was cleared for one purpose more.
    released.world.status(SERVICE, "00000000-0000-4000-8000-00000000000f", Withdrawn);
    released.says(TASKS[0], Cleared, vec![Purpose::Evaluation, Purpose::Training]);
    released.only_in_the_log();
    let (state, size) = (followed(&released.world), released.world.size());
    for as_of in [None, Some(judged_at), Some(size)] {
        let report = verify(&released, (&state, as_of), |_| {}).unwrap();
        let status = &the_release(&report).status;
        assert!(report.verified && status.proven, "{}", report.to_json());
        assert_eq!((status.judged_at, status.as_of, status.taken_back), (judged_at, size, 0));
        assert!(report.to_text(false).contains(&format!("is still cleared at log size {size}")));
    }
    let asked = error(verify(&released, (&state, Some(size + 1)), |_| {}));
    assert!(matches!(asked, StatusError::Older { required, .. } if required.0 == size + 1));
}

#[test]
fn members_that_were_taken_back_since_are_flagged_until_they_are_gone() {
    let mut released = Released::new();
    let early = followed(&released.world);
    released.world.status(SERVICE, TASKS[1], Withdrawn);
    let report = verify(&released, (&early, None), |_| {}).unwrap();
    assert!(report.verified, "it was withdrawn after that");
    // What was kept goes on from where it was.
    let state = kept(&follow(&released.world, Follower::read(early.as_slice()).unwrap()));
    assert_eq!(state, followed(&released.world));
    let report = verify(&released, (&state, None), |_| {}).unwrap();
    assert_eq!((codes(&report), report.verified), (vec!["withdrawn"], false));
    assert_eq!(the_release(&report).status.taken_back, 1);
    let purged = |directory: &Path| {
        let openings = fs::read_to_string(directory.join("openings.jsonl")).unwrap();
        let rest = openings.split_inclusive('\n').next().unwrap();
        fs::write(directory.join("openings.jsonl"), rest).unwrap();
        fs::remove_dir_all(directory.join("submissions").join(TASKS[1])).unwrap();
        let said = fs::read(directory.join("attestations.cose")).unwrap();
        let items = attestry_proof::cose::statement::split_statements(&said, 9).unwrap();
        fs::write(directory.join("attestations.cose"), items[..3].concat()).unwrap();
    };
    let report = verify(&released, (&state, None), purged).unwrap();
    assert!(report.verified, "{}", report.to_json());
    assert_eq!(the_release(&report).members_left_out, 1);

    // Cleared again, perhaps with other files: who has the release from before has the old ones.
    let mut released = Released::new();
    let before = tempfile::tempdir().unwrap();
    released.write(before.path());
    released.says(TASKS[1], Uncleared, vec![]);
    released.only_in_the_log();
    released.says(TASKS[1], Cleared, vec![Purpose::Evaluation]);
    released.only_in_the_log();
    let state = followed(&released.world);
    assert!(verify(&released, (&state, None), |_| {}).unwrap().verified, "it came after that");
    let report = judge(before.path(), &released.world, (&state, None)).unwrap();
    assert_eq!((codes(&report), report.verified), (vec!["cleared-anew"], false));
    let checkpoint = before.path().join("checkpoint");
    fs::rename(&checkpoint, before.path().join("statements/old.checkpoint")).unwrap();
    fs::write(checkpoint, released.world.checkpoint(released.world.size(), &[])).unwrap();
    let report = judge(before.path(), &released.world, (&state, None)).unwrap();
    assert_eq!(codes(&report), ["cleared-anew"], "a newer checkpoint is no export");
}

#[test]
fn what_was_erased_or_locked_is_learnt_from_the_log_too() {
    let mut released = Released::new();
    released.world.status(SERVICE, TASKS[0], Erased);
    released.world.status(SERVICE, TASKS[1], Quarantined);
    let report = verify(&released, (&followed(&released.world), None), |_| {}).unwrap();
    assert_eq!((codes(&report), report.verified), (vec!["erased", "quarantined"], false));
}

#[test]
fn a_member_that_came_cleared_stays_so_while_its_purpose_does() {
    let mut released = Released::new();
    let says = |released: &mut Released, status, purposes| {
        released.says(TASKS[1], status, purposes);
        released.only_in_the_log();
    };
    says(&mut released, Uncleared, vec![]);
    says(&mut released, Cleared, vec![Purpose::Evaluation]);
    let directory = tempfile::tempdir().unwrap();
    released.write(directory.path());
    says(&mut released, Cleared, vec![Purpose::Evaluation, Purpose::Training]);
    let state = followed(&released.world);
    let report = judge(directory.path(), &released.world, (&state, None)).unwrap();
    assert!(report.verified, "{}", report.to_json());
}

#[test]
fn what_was_taken_back_by_then_is_not_handed_over() {
    let mut released = Released::new();
    let folder = tempfile::tempdir().unwrap();
    let directory = folder.path().join("release");
    released.write(&directory);
    released.says(TASKS[1], Withdrawn, vec![]);
    released.only_in_the_log();
    let trust = write(folder.path(), "trust.policy", &released.world.policy().to_bytes());
    let status = write(folder.path(), "log.state", &followed(&released.world));
    let (submissions, codes) = handed_over(&directory, &trust, None).unwrap();
    assert_eq!((submissions.len(), codes.len()), (2, 0));
    let (submissions, codes) = handed_over(&directory, &trust, Some(&status)).unwrap();
    assert_eq!((submissions, codes), (vec![TASKS[0].to_owned()], vec!["withdrawn"]));
    // Of another log, it says nothing about this release.
    let other = write(folder.path(), "other.state", &followed(&World::new()));
    let refused = handed_over(&directory, &trust, Some(&other));
    assert!(matches!(refused, Err(PairsError::Input(InputError::Status { .. }))), "{refused:?}");
}

#[test]
fn a_key_that_ended_has_ended_whatever_the_directory_leaves_out() {
    for is_replaced in [false, true] {
        let mut world = World::new();
        let keys = vec![0, world.enroll(ALICE), world.enroll(BOB)];
        match is_replaced {
            true => world.rotate(BOB, 77),
            false => world.revoke(BOB),
        };
        let released = Released::attested(world, keys);
        let state = String::from_utf8(followed(&released.world)).unwrap();
        let report = verify(&released, (state.as_bytes(), None), |_| {}).unwrap();
        assert_eq!(codes(&report), ["attestation"], "{}", report.to_json());
        assert!(the_release(&report).findings[0].reason.contains("key-ended"));
        // What an earlier version kept is read, and says nothing of keys.
        let (rest, _) = state.rsplit_once(",\"key_ends\":").unwrap();
        let report = verify(&released, (format!("{rest}}}").as_bytes(), None), |_| {}).unwrap();
        assert!(report.verified, "{}", report.to_json());
    }
}

#[test]
fn a_release_by_a_retired_key_is_none_although_the_directory_hides_the_end() {
    let mut released = Released::new();
    released.world.revoke(SERVICE);
    // What it made before stays good.
    let state = followed(&released.world);
    let report = verify(&released, (&state, None), |_| {}).unwrap();
    assert!(report.verified, "{}", report.to_json());
    released.release_anew();
    let state = followed(&released.world);
    let report = verify(&released, (&state, None), |_| {}).unwrap();
    assert_eq!((codes(&report), report.verified), (vec!["release-not-verified"], false));
}

#[test]
fn only_what_was_followed_of_the_very_log_counts() {
    let released = Released::new();
    let world = &released.world;
    let state = followed(world);
    // As long as it, of the same name and keys, and with another past.
    let mut other = World::new();
    while other.size() < world.size() {
        other.status(SERVICE, TASKS[0], Withdrawn);
    }
    let fault = error(verify(&released, (&followed(&other), None), |_| {}));
    assert!(matches!(fault, StatusError::OtherHistory { .. }), "{fault}");
    let short = followed(&World::new());
    let fault = error(verify(&released, (&short, None), |_| {}));
    assert!(matches!(fault, StatusError::Older { .. }), "{fault}");
    // Another log, which the policy does not name.
    let fault = error(verify(&released, (&followed(&World::of("log.example/two")), None), |_| {}));
    assert!(matches!(fault, StatusError::Follow(FollowError::NotTrusted(_))), "{fault}");
    let fault = error(verify(&released, (&state[..state.len() - 3], None), |_| {}));
    assert!(matches!(fault, StatusError::Follow(FollowError::State)), "{fault}");
    let fresh = kept(&Follower::new(&world.origin));
    let fault = error(verify(&released, (&fresh, None), |_| {}));
    assert!(matches!(fault, StatusError::Follow(FollowError::NotSettled)), "{fault}");

    // A checkpoint from elsewhere does not make entries another log's.
    let text = String::from_utf8(state).unwrap();
    let own =
        serde_json::to_string(&String::from_utf8(world.checkpoint(world.size(), &[])).unwrap());
    let elsewhere = serde_json::to_string(&String::from_utf8(world.checkpoint(3, &[])).unwrap());
    // The date of the last sync follows the checkpoint in the same string.
    let [own, elsewhere] = [own, elsewhere].map(|it| it.unwrap().trim_end_matches('"').to_owned());
    assert!(text.contains(&own));
    let changed = text.replace(&own, &elsewhere);
    let fault = error(verify(&released, (changed.as_bytes(), None), |_| {}));
    assert!(matches!(fault, StatusError::Follow(FollowError::OtherRoot { .. })), "{fault}");
}

#[test]
fn a_log_is_followed_to_checkpoints_that_are_trusted_and_lead_there() {
    let (world, nobody) = (World::usual(), TrustPolicy::parse(b"quorum none\n").unwrap());
    let mut follower = follow(&world, Follower::new(&world.origin));
    let note = world.checkpoint(world.size(), &[]);
    assert!(matches!(follower.settle(&note, &nobody), Err(FollowError::NotTrusted(_))));
    let earlier = world.checkpoint(2, &[]);
    assert!(matches!(
        follower.settle(&earlier, &world.policy()),
        Err(FollowError::OtherRoot { .. })
    ));
    assert_eq!(follower.proven(&world.policy()).unwrap().checkpoint().size().0, world.size());
    // An old copy of the log, or one that was cut short.
    let shorter = world.policy().evaluate(&earlier).unwrap();
    let (found, required) = (TreeSize(2), follower.size());
    let refused = follower.bundles_to(&shorter).err();
    assert_eq!(refused, Some(FollowError::Shorter { found, required }));
}
