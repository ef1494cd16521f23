//! Members of a release as they are handed over to whoever uses them.

// Everything here is a test.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;

use attestry_proof::payload::status::SubmissionStatus;
use attestry_verify::InputError;
use attestry_verify::release::{Pairs, PairsError, sharing};

use crate::releases::{Released, TASKS};
use crate::world::write;

/// Submissions handed over, and codes of what was found, after a change to the directory.
fn read(
    released: &Released,
    change: impl FnOnce(&Path),
) -> Result<(Vec<String>, Vec<&'static str>), PairsError> {
    let folder = tempfile::tempdir().unwrap();
    let trust = write(folder.path(), "trust.policy", &released.world.policy().to_bytes());
    let directory = folder.path().join("release");
    released.write(&directory);
    change(&directory);
    handed_over(&directory, &trust, None)
}

/// The same of a directory, by what was kept of the log.
pub fn handed_over(
    directory: &Path,
    trust: &Path,
    status: Option<&Path>,
) -> Result<(Vec<String>, Vec<&'static str>), PairsError> {
    let mut pairs = Pairs::open(directory, trust, status, None)?;
    let (mut submissions, mut codes) = (Vec::new(), Vec::new());
    while let Some(read) = pairs.read() {
        submissions.extend(read.pairs.iter().map(|pair| pair.submission.to_string()));
        codes.extend(read.findings.iter().map(|finding| finding.code));
    }
    Ok((submissions, codes))
}

fn refusal(outcome: Result<(Vec<String>, Vec<&'static str>), PairsError>) -> Vec<&'static str> {
    match outcome {
        Err(PairsError::NotVerified(report)) => {
            assert!(!report.verified);
            let releases = report.releases.iter().flat_map(|it| it.finding_counts.keys().copied());
            releases.collect()
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn members_come_in_order_and_one_that_is_withdrawn_does_not() {
    let mut released = Released::new();
    let (submissions, codes) = read(&released, |_| {}).unwrap();
    assert_eq!((submissions, codes.len()), (TASKS.map(str::to_owned).to_vec(), 0));
    released.says(TASKS[1], SubmissionStatus::Withdrawn, vec![]);
    let (submissions, codes) = read(&released, |_| {}).unwrap();
    assert_eq!((submissions, codes), (vec![TASKS[0].to_owned()], vec!["withdrawn"]));
    // Whoever damages the word instead of taking it away gets nothing at all.
    let word = |directory: &Path| {
        let mut names: Vec<_> = fs::read_dir(directory.join("statements")).unwrap().collect();
        names.sort_by_key(|entry| entry.as_ref().unwrap().file_name());
        let path = names.pop().unwrap().unwrap().path();
        let mut bytes = fs::read(&path).unwrap();
        let at = bytes.windows(9).position(|it| it == b"urn:uuid:").unwrap() + 12;
        bytes[at] ^= 1;
        fs::write(path, bytes).unwrap();
    };
    assert_eq!(refusal(read(&released, word)), [""; 0]);
}

#[test]
fn a_list_that_is_not_the_released_one_hands_over_nothing() {
    let released = Released::new();
    let half = |directory: &Path| {
        let members = fs::read(directory.join("members.jsonl")).unwrap();
        fs::write(directory.join("members.jsonl"), &members[..members.len() / 2]).unwrap();
    };
    assert_eq!(refusal(read(&released, half)), ["members-count"]);
    let torn = |directory: &Path| {
        let members = fs::read(directory.join("members.jsonl")).unwrap();
        fs::write(directory.join("members.jsonl"), &members[..members.len() - 1]).unwrap();
    };
    assert!(refusal(read(&released, torn)).contains(&"members-malformed"));
    let gone = |directory: &Path| fs::remove_file(directory.join("openings.jsonl")).unwrap();
    assert_eq!(refusal(read(&released, gone)), ["unreadable"]);
    let nothing = |directory: &Path| fs::remove_dir_all(directory).unwrap();
    let error = read(&released, nothing).unwrap_err();
    assert!(matches!(error, PairsError::Input(InputError::NoRelease { .. })), "{error}");
}

#[test]
fn what_is_listed_twice_or_too_often_stated_is_left_out() {
    let mut released = Released::new();
    released.repeat_statement(0, 33);
    let (submissions, codes) = read(&released, |_| {}).unwrap();
    assert_eq!((submissions, codes), (vec![TASKS[1].to_owned()], vec!["attestation-count"]));
    let doubled = |directory: &Path| {
        let lists = fs::read(directory.join("openings.jsonl")).unwrap();
        fs::write(directory.join("openings.jsonl"), [lists.clone(), lists].concat()).unwrap();
    };
    let (submissions, codes) = read(&Released::new(), doubled).unwrap();
    assert_eq!((submissions.len(), codes), (2, vec!["no-member", "no-member"]));
}

#[test]
fn litter_is_listed_and_never_handed_over() {
    let (released, folder) = (Released::new(), tempfile::tempdir().unwrap());
    let trust = write(folder.path(), "trust.policy", &released.world.policy().to_bytes());
    let directory = folder.path().join("release");
    released.write(&directory);
    let litter = write(&directory, &format!("submissions/{}/request/.DS_Store", TASKS[0]), b"x");
    let mut pairs = Pairs::open(&directory, &trust, None, None).unwrap();
    let read = pairs.read().unwrap();
    let counts: Vec<usize> = read.pairs.iter().map(|pair| pair.request.len()).collect();
    assert_eq!((counts, read.findings.len()), (vec![1, 1], 0));
    assert_eq!(pairs.ignored(), [litter.display().to_string()]);
    let strict = Pairs::open_strictly(&directory, &trust, None, None).unwrap().read().unwrap();
    assert_eq!((strict.pairs.len(), strict.findings[0].code), (1, "file-extra"));
}

#[test]
fn an_extra_file_is_named_and_costs_no_member() {
    let extras = |directory: &Path| {
        let member = directory.join("submissions").join(TASKS[0]);
        for name in
            ["request/__pycache__/a.pyc", "notes.txt", "deliverable/.ipynb_checkpoints/a.ipynb"]
        {
            write(&member, name, b"x");
        }
        std::os::unix::fs::symlink("/", member.join("data")).unwrap();
    };
    let (submissions, codes) = read(&Released::new(), extras).unwrap();
    assert_eq!((submissions, codes), (TASKS.map(str::to_owned).to_vec(), vec!["file-extra"; 3]));
}

fn abandon(directory: &Path) {
    write(directory, sharing::LOCK, br#"{ "token": "a", "is_writing": true, "has_ended": true }"#);
}

#[test]
fn what_a_killed_writer_left_is_not_called_extra_but_a_users_file_is() {
    let found = |is_abandoned: bool, name: &str| {
        let (submissions, codes) = read(&Released::new(), |directory| {
            write(directory, name, b"x");
            if is_abandoned {
                abandon(directory);
            }
        })
        .unwrap();
        assert_eq!(submissions, TASKS, "{name}");
        codes
    };
    let begun = "submissions/5aecfa03-5a44-4d71-93c5-981aae853c4d/request/brief.txt";
    for name in ["openings.jsonl.part", "members.jsonl.part", "SHA256SUMS.part", ".purge/a", begun]
    {
        assert_eq!(found(true, name), ["interrupted"], "{name}");
        assert_eq!(found(false, name), ["file-extra"], "{name}");
    }
    let in_member = format!("submissions/{}/request/video.part", TASKS[0]);
    for name in ["notes.txt", "submissions/mine/notes.txt", &in_member] {
        assert_eq!(found(true, name), ["file-extra"], "{name}");
    }
}

#[test]
fn members_are_read_by_position_until_the_directory_changes() {
    let (mut released, folder) = (Released::new(), tempfile::tempdir().unwrap());
    released.says(TASKS[0], SubmissionStatus::Withdrawn, vec![]);
    let trust = write(folder.path(), "trust.policy", &released.world.policy().to_bytes());
    let directory = folder.path().join("release");
    released.write(&directory);
    let index = Pairs::open(&directory, &trust, None, None).unwrap().into_index();
    assert_eq!((index.positions(), index.findings()[0].code), (vec![1], "withdrawn"));
    let (pair, _) = index.get(1).unwrap().pair.unwrap();
    assert_eq!(pair.submission.to_string(), TASKS[1]);
    assert!(index.get(0).is_none());
    write(&directory, &pair.request[0].path, b"changed");
    let checked = index.get(1).unwrap();
    assert_eq!((checked.pair.is_none(), checked.findings[0].code), (true, "file-changed"));
    assert!(index.pairs().is_current());
    write(&directory, "SHA256SUMS", b"as a writer leaves it");
    assert!(!index.pairs().is_current());
}
