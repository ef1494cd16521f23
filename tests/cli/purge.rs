//! `attestry purge`: what the log took back leaves a release on disk, and nothing else does.

use std::{
    fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    time::{Duration, Instant},
};

use attestry_proof::hash::Hash;
use serde_json::{Value, json};

use crate::cli::{
    prepared::Prepared,
    releases::{Released, codes, copied},
    scene::Scene,
    support::{DONE, REFUSED, Run, Service, USAGE, attestry, finish, names, program},
    takedown::{reaches, step, until},
};
use crate::support::TIMEOUT;
use crate::support::wait;

/// What somebody says who has nothing left.
pub const ALL_GONE: [&str; 7] =
    ["--copies", "gone", "--backups", "none", "--derived", "none", "--yes"];

/// A release in `release`, of which one member was withdrawn since.
struct Taken {
    released: Released,
    directory: PathBuf,
}

impl Taken {
    fn new() -> Self {
        static MADE: Prepared<[String; 2]> = Prepared::new();
        let (scene, ids) = MADE.copy(|| {
            let released = Released::taken_along();
            released.withdraw(&released.ids[1]);
            published(&released.scene, 1);
            (released.scene, released.ids)
        });
        Self { directory: scene.path("release"), released: Released { scene, ids } }
    }

    fn purge(&self, more: &[&str]) -> Run {
        let directory = self.directory.to_str().unwrap();
        self.released.scene.run("lab", &[&["purge", directory], more].concat())
    }

    /// What cases ask the lab to remove, once one does.
    fn removals(&self) -> Value {
        wait::until("a request to remove", || {
            let listed = self.released.scene.run("lab", &["removals", "list"]).exits(DONE).json();
            (listed["removals"] != json!([])).then(|| listed["removals"].clone())
        })
    }

    fn staging(&self) -> PathBuf {
        self.released.scene.path("release.purge")
    }

    fn require_purged(&self) {
        let [kept, gone] = &self.released.ids;
        let names = names(&self.directory);
        assert!(names.iter().any(|name| name.contains(kept)), "{names:?}");
        assert!(!names.iter().any(|name| name.contains(gone)), "{names:?}");
        let openings = fs::read_to_string(self.directory.join("openings.jsonl")).unwrap();
        assert!(openings.contains(kept) && !openings.contains(gone), "{openings}");
        let (code, report) = self.released.verify(&self.directory, &[]);
        assert_eq!(code, DONE, "{report}");
        let found = &report["releases"][0];
        assert_eq!((&found["members_read"], &found["members_left_out"]), (&json!(1), &json!(1)));
        assert!(!self.staging().exists());
    }
}

/// Waits until the log says of so many submissions that they may not be used.
pub fn published(scene: &Scene, not_usable: u32) {
    let sync = ["sync", "--state", &scene.at("log.state"), "--purpose", "evaluation"];
    wait::until("the statuses", || {
        (scene.run("lab", &sync).exits(DONE).json()["not_usable"] == not_usable).then_some(())
    });
}

/// Places a hold that names the lab; answers with its id.
pub fn hold(scene: &Scene, scope: &[&str]) -> String {
    if !Path::new(&scene.key("lena")).exists() {
        scene.join("pilot", "legal", "lena");
    }
    let matter = ["--matter", "Example v. Example", "--authority", "A letter of 2 February."];
    let lab = scene.thumbprint("lab");
    let named = ["--custodian", &lab, "--yes"];
    let place = [&["hold", "place", "--program", "pilot"][..], scope, &named, &matter].concat();
    scene.run("lena", &place).exits(DONE).json()["hold"].as_str().unwrap().to_owned()
}

pub fn end_hold(scene: &Scene, hold: &str) {
    scene
        .run("lena", &["hold", "release", hold, "--reason", "It is settled.", "--yes"])
        .exits(DONE);
}

#[test]
fn a_hold_on_one_member_passes_and_keeps_no_other() {
    let released = Released::taken_along();
    let Released { scene, ids: [held, other] } = &released;
    let hold = hold(scene, &["--submission", held]);
    published(scene, 1);
    assert_eq!(codes(&released.export("1.0", "release").1["report"]), ["not-cleared"]);
    assert_eq!(released.export("1.0", "meanwhile").1["submissions"], 1);

    released.withdraw(other);
    published(scene, 2);
    let purge = || scene.run("lab", &["purge", &scene.at("release")]).exits(DONE).json();
    // Both members have this file. The held one must keep it, which does not justify another copy.
    let (shared, stray) = (
        format!("release/submissions/{other}/request/request/mail.txt"),
        scene.path("release/mine.txt"),
    );
    fs::copy(scene.path(&shared), &stray).unwrap();
    let purged = purge();
    assert_eq!((&purged["removed"], &purged["held"]), (&json!([other]), &json!([held])));
    assert_eq!(purged["copies"], json!([stray]));
    fs::remove_file(stray).unwrap();

    end_hold(scene, &hold);
    published(scene, 1);
    assert_eq!(purge()["cleared_anew"], json!([held]));
    assert_eq!(released.export("1.0", "release").0, DONE);
    let (state, _) = followed(scene);
    let (code, report) = released.verify(&scene.path("release"), &["--status", &state]);
    assert_eq!((code, &report["releases"][0]["members_read"]), (DONE, &json!(1)), "{report}");
    assert_eq!(purge()["cleared_anew"], json!([]));
    // The lab has it in the other directory, so it is not said to be gone.
    let purged = scene.run("lab", &["purge", &scene.at("meanwhile")]).exits(DONE).json();
    assert_eq!(purged["taken_back"], json!([other]));
    let (code, exported) = released.export("1.0", "meanwhile");
    let outcome = [&exported["usable_again"], &exported["submissions"]];
    assert_eq!((code, outcome), (DONE, [&json!([]), &json!(1)]), "{exported}");
}

#[test]
fn a_custodian_deletes_requested_work_outside_a_hold_on_a_contractor() {
    let released = Released::taken_along();
    let Released { scene, ids: [_, gone] } = &released;
    scene.join("pilot", "contractor", "otto");
    hold(scene, &["--contractor", &scene.thumbprint("otto")]);
    released.withdraw(gone);
    published(scene, 1);
    let purged = wait::until("the deletion request", || {
        let run = scene.run("lab", &["purge", &scene.at("release")]);
        (run.code == DONE).then(|| run.json())
    });
    assert_eq!((&purged["removed"], &purged["held"]), (&json!([gone]), &json!([])));
}

#[test]
fn what_is_suspended_stays_with_a_consumer_whom_no_hold_names() {
    let released = Released::taken_along();
    let Released { scene, ids: [held, _] } = &released;
    scene.join("pilot", "legal", "lena");
    let matter = ["--matter", "Example v. Example", "--authority", "A letter of 2 February."];
    let place = ["hold", "place", "--program", "pilot", "--submission", held, "--yes"];
    let place_hold =
        || scene.run("lena", &[&place[..], &matter].concat()).exits(DONE).json()["hold"].take();
    let mut hold = place_hold();
    let (release, state) = (scene.at("release"), scene.at("log.state"));
    let judged = || {
        followed(scene);
        let synced = scene.run("lab", &["sync", "--state", &state]).exits(DONE).json();
        let (_, report) = released.verify(&scene.path("release"), &["--status", &state]);
        (synced, report["releases"][0]["findings"][0].clone())
    };
    for is_withdrawn in [false, true] {
        if is_withdrawn {
            end_hold(scene, hold.as_str().unwrap());
            released.withdraw(held);
            until("it is recalled", || (judged().0["recalled"] == json!([held])).then_some(()));
            hold = place_hold();
        }
        let (synced, finding) = until("it is suspended", || {
            Some(judged()).filter(|(synced, _)| synced["suspended"] == json!([held]))
        });
        assert_eq!((&synced["suspended"], &synced["recalled"]), (&json!([held]), &json!([])));
        assert_eq!(finding["disposition"], "suspended", "{finding}");
        assert!(finding["reason"].as_str().unwrap().contains("preserve your copies"), "{finding}");
        // Without its release statement, too, the directory stops offering the task.
        let statement =
            names(release.as_ref()).into_iter().find(|it| it.ends_with("-release.cose"));
        fs::remove_file(scene.path("release").join(statement.unwrap())).unwrap();
        let purged =
            scene.run("lab", &[&["purge", &release], &ALL_GONE[..]].concat()).exits(DONE).json();
        let outcome = [&purged["suspended"], &purged["removed"], &purged["confirmed"]];
        assert_eq!(outcome, [&json!([held]), &json!([]), &json!([])], "{purged}");
        assert!(
            scene.path(&format!("release/submissions/{held}/request/request/mail.txt")).is_file()
        );
        assert!(!fs::read_to_string(scene.path("release/tasks.jsonl")).unwrap().contains(held));
    }
    end_hold(scene, hold.as_str().unwrap());
    let finding = until("it is recalled", || {
        let (synced, finding) = judged();
        (synced["recalled"] == json!([held])).then_some(finding)
    });
    assert_eq!(
        (&finding["code"], &finding["disposition"]),
        (&json!("withdrawn"), &json!("recalled"))
    );
    assert_eq!(scene.run("lab", &["purge", &release]).exits(DONE).json()["removed"], json!([held]));
}

fn clear_with_another_request(scene: &Scene, id: &str) {
    fs::write(scene.path("request/mail.txt"), "Another request.\n").unwrap();
    fs::write(scene.path("work/large.bin"), vec![9; 200_000]).unwrap();
    let amends = |member: &&str| scene.amend(member, id, &format!("{member}-again")).code == DONE;
    assert!(["cara", "carl"].iter().any(amends));
    published(scene, 1);
    crate::cli::review::accept(scene, "rosa", id);
    published(scene, 0);
}

#[test]
fn what_is_cleared_again_with_other_files_goes() {
    let released = Released::taken_along();
    let Released { scene, ids: [_, changed] } = &released;
    clear_with_another_request(scene, changed);
    let waits = scene.run("lab", &["purge", &scene.at("release")]).exits(DONE).json();
    assert_eq!((&waits["removed"], &waits["cleared_anew"]), (&json!([]), &json!([changed])));
    assert!(!fs::read_to_string(scene.path("release/tasks.jsonl")).unwrap().contains(changed));
    assert_eq!(codes(&released.export("1.0", "release").1["report"]), ["cleared-anew"]);
    let (state, _) = followed(scene);
    let verified = || released.verify(&scene.path("release"), &["--status", &state]);
    assert_eq!(codes(&verified().1), ["cleared-anew"]);

    // Not while a hold preserves it, even one that does not name the lab.
    scene.join("pilot", "legal", "lena");
    let place = ["hold", "place", "--program", "pilot", "--submission", changed, "--preserve-only"];
    let matter = ["--matter", "Example v. Example", "--authority", "A letter.", "--yes"];
    let hold = scene.run("lena", &[&place[..], &matter].concat()).exits(DONE).json();
    let kept = scene.run("lab", &["purge", &scene.at("release")]).exits(DONE).json();
    assert_eq!((&kept["removed"], &kept["suspended"]), (&json!([]), &json!([changed])));
    let member = scene.path(&format!("release/submissions/{changed}"));
    assert!(member.is_dir());
    assert_eq!(codes(&released.export("1.0", "release").1["report"]), ["not-cleared"]);
    assert_eq!(told(&released, ("1.0", "release"), changed), ["suspended"; 2]);

    // Nor if an interrupted purge had staged it already.
    let staged = scene.path(&format!("release.purge/submissions/{changed}"));
    fs::create_dir_all(staged.parent().unwrap()).unwrap();
    fs::rename(&member, &staged).unwrap();
    let refused = scene.run("lab", &["purge", &scene.at("release")]).exits(REFUSED).json();
    assert!(refused["error"].as_str().unwrap().contains("is suspended"), "{refused}");
    fs::rename(&staged, &member).unwrap();
    fs::remove_dir_all(scene.path("release.purge")).unwrap();
    end_hold(scene, hold["hold"].as_str().unwrap());

    let purged = scene.run("lab", &["purge", &scene.at("release")]).exits(DONE).json();
    assert_eq!((&purged["removed"], verified().0), (&json!([changed]), DONE));
}

/// Has two officers erase one file of a submission, and close the case while the lab still has it.
fn erase_file(scene: &Scene, submission: &str, file: &Path) {
    scene.join("pilot", "legal", "lena");
    scene.join("pilot", "legal", "leo");
    let letter = scene.at("letter.txt");
    fs::write(&letter, "That mail is about me.\n").unwrap();
    let open = ["case", "open", "--received", &letter, "--ground", "gdpr-erasure"];
    let opened = scene.run("lena", &open).exits(DONE).json();
    let case = opened["case"].as_str().unwrap();
    reaches(scene, case, "acknowledged");
    let concerns = format!("{submission}:{}", Hash::of(&fs::read(file).unwrap()));
    step(scene, case, "triaged", "content-identified", &["--concerns", &concerns]);
    step(scene, case, "quarantined", "content-locked", &[]);
    step(scene, case, "reviewing", "review-begun", &[]);
    step(scene, case, "upheld", "erasure-due", &["--because", "It is about you."]);
    scene.run("leo", &["case", "approve", case, "--yes"]).exits(DONE);
    step(scene, case, "remediating", "erasure-approved", &[]);
    reaches(scene, case, "propagating");
    let (lab, because) = (scene.thumbprint("lab"), ["--because", "Counsel wrote to them."]);
    let escalate = [&["case", "escalate", case, "--recipient", &lab][..], &because].concat();
    until("the lab is asked", || (scene.run("lena", &escalate).code == DONE).then_some(()));
    step(scene, case, "closed", "recipients-escalated", &because);
}

/// What `release export` and `check` say about the only member of a copy that has lost its clearance.
fn told(released: &Released, (version, name): (&str, &str), member: &str) -> [Value; 2] {
    let (_, mut exported) = released.export(version, name);
    let report = &mut exported["report"]["releases"][0];
    assert_eq!(
        report["finding_counts"],
        json!({ report["findings"][0]["code"].as_str().unwrap(): 1 })
    );
    let directory = released.scene.at(name);
    let file = format!("{directory}/submissions/{member}/deliverable/work/large.bin");
    let check = ["check", &file, "--in", &directory];
    let mut checked = released.scene.run("lab", &check).exits(REFUSED).json();
    [report["findings"][0]["disposition"].take(), checked["files"][0]["status"].take()]
}

#[test]
fn a_case_still_gets_what_was_cleared_again_without_the_erased_file() {
    let released = Released::taken_along();
    let taken = Taken { directory: released.scene.path("release"), released };
    let (scene, changed) = (&taken.released.scene, &taken.released.ids[1]);
    // A file that the other member does not have.
    let file = format!("release/submissions/{changed}/deliverable/work/large.bin");
    erase_file(scene, changed, &scene.path(&file));
    assert_eq!(taken.removals()[0]["submissions"], json!([changed]));
    clear_with_another_request(scene, changed);

    // It is cleared, and the log says all the same that this release has the erased file.
    let (state, _) = followed(scene);
    assert_eq!(
        codes(&taken.released.verify(&taken.directory, &["--status", &state]).1),
        ["withdrawn"]
    );
    // A hold that only preserves changes no public status, so `sync` asks the service.
    let place = ["hold", "place", "--program", "pilot", "--submission", changed, "--preserve-only"];
    let hold =
        scene.run("lena", &[&place[..], &crate::cli::restore::MATTER].concat()).exits(DONE).json();
    let synced = || scene.run("lab", &["sync", "--state", &state]).exits(DONE).json();
    let held = synced();
    assert_eq!((&held["suspended"], &held["recalled"]), (&json!([changed]), &json!([])), "{held}");
    assert_eq!(told(&taken.released, ("1.0", "release"), changed), ["suspended"; 2]);
    end_hold(scene, hold["hold"].as_str().unwrap());
    assert_eq!(told(&taken.released, ("1.0", "release"), changed), ["recalled"; 2]);
    assert_eq!(synced()["recalled"], json!([changed]));
    assert_eq!(taken.removals()[0]["confirmed_index"], json!(null));
    assert_eq!(taken.purge(&[]).exits(DONE).json()["removed"], json!([changed]));
    taken.purge(&ALL_GONE).exits(DONE);
    assert_eq!(taken.removals()[0]["state"], "purge-confirmed");
    taken.require_purged();
}

#[test]
fn an_earlier_release_without_the_erased_file_is_only_suspended() {
    let released = Released::taken_along();
    let (scene, changed) = (&released.scene, &released.ids[1]);
    clear_with_another_request(scene, changed);
    released.create("2.0");
    assert_eq!(released.export("2.0", "later").0, DONE);
    let file = scene.path("request/added.txt");
    fs::write(&file, "A memorandum about a named person.\n").unwrap();
    let amends =
        |member: &&str| scene.amend(member, changed, &format!("{member}-third")).code == DONE;
    assert!(["cara", "carl"].iter().any(amends));
    crate::cli::review::accept(scene, "rosa", changed);
    released.create("3.0");
    assert_eq!(released.export("3.0", "last").0, DONE);
    erase_file(scene, changed, &file);
    assert_eq!(told(&released, ("2.0", "later"), changed), ["suspended"; 2]);
    let purged = ["release", "later", "last"]
        .map(|name| scene.run("lab", &["purge", &scene.at(name)]).exits(DONE).json());
    assert_eq!(
        purged.each_ref().map(|it| it["removed"] == json!([changed])),
        [false, false, true],
        "{purged:?}"
    );
    assert_eq!(purged[1]["suspended"], json!([changed]));
}

#[test]
fn what_was_held_and_is_cleared_again_stays() {
    let released = Released::taken_along();
    let Released { scene, ids } = &released;
    let hold = hold(scene, &["--everything"]);
    published(scene, 2);
    // It is not cleared now, and whoever the hold names has to keep it.
    let directory = scene.path("release");
    let before = names(&directory);
    let purge = ["purge", directory.to_str().unwrap()];
    let refused = scene.run("lab", &purge).exits(REFUSED).json();
    assert!(
        refused["error"]
            .as_str()
            .unwrap()
            .contains("preserve your copies and contact its legal officer"),
        "{refused}"
    );
    assert_eq!(names(&directory), before);
    end_hold(scene, &hold);
    published(scene, 0);
    let purged = scene.run("lab", &purge).exits(DONE).json();
    assert_eq!((&purged["taken_back"], &purged["removed"]), (&json!([]), &json!([])), "{purged}");
    assert_eq!(purged["cleared_anew"], json!(ids), "{purged}");
    assert_eq!(names(&directory), before);
    // Its row must not keep a purpose that was withdrawn meanwhile.
    let narrow = ["withdraw", &ids[0], "--purpose", "training", "--yes"];
    assert!(["cara", "carl"].iter().any(|member| scene.run(member, &narrow).code == DONE));
    scene.run("lab", &purge).exits(DONE);
    assert!(!fs::read_to_string(directory.join("tasks.jsonl")).unwrap().contains(&ids[0]));
    // Of two that were taken back, the one that still is goes.
    released.withdraw(&ids[1]);
    published(scene, 1);
    let purged = scene.run("lab", &purge).exits(DONE).json();
    assert_eq!((&purged["removed"], &purged["cleared_anew"]), (&json!([ids[1]]), &json!([ids[0]])));
}

#[test]
fn what_was_withdrawn_is_removed_and_what_remains_verifies() {
    let taken = Taken::new();
    let gone = &taken.released.ids[1];
    let purged = taken.purge(&[]).exits(DONE).json();
    assert_eq!((&purged["removed"], &purged["taken_back"]), (&json!([gone]), &json!([gone])));
    taken.require_purged();
    let sums = std::process::Command::new("sha256sum")
        .args(["--check", "--strict", "--quiet", "SHA256SUMS"])
        .current_dir(&taken.directory)
        .output()
        .unwrap();
    assert!(sums.status.success(), "{sums:?}");
    // Again, and from what is known of the log already.
    let state = taken.released.scene.at("log.state");
    let again = taken.purge(&["--state", &state]).exits(DONE).json();
    assert_eq!((&again["removed"], &again["taken_back"]), (&json!([]), &json!([gone])));
    taken.require_purged();
}

/// Such as a volume of a container. Mounted for this command alone, which takes `unshare`.
#[test]
fn what_cannot_be_moved_out_of_a_mount_point_is_removed_too() {
    let taken = Taken::new();
    let (scene, gone) = (&taken.released.scene, &taken.released.ids[1]);
    let (url, key) = (scene.url(), scene.key("lab"));
    let directory = taken.directory.to_str().unwrap();
    let purge = program(&["--json", "purge", directory, "--server", &url, "--key", &key]);
    let mount = "mount --bind \"$1\" \"$1\" && shift && exec \"$@\"";
    let mut mounted = Command::new("unshare");
    mounted.args(["-Urm", "sh", "-c", mount, "sh", directory]);
    mounted.arg(purge.get_program()).args(purge.get_args());
    mounted.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let purged = finish(mounted).exits(DONE).json();
    assert_eq!(purged["removed"], json!([gone]), "{purged}");
    taken.require_purged();
}

#[test]
fn litter_never_blocks_it_and_copies_out_of_its_reach_are_named() {
    let taken = Taken::new();
    crate::cli::handling::litter(&taken.directory, &taken.released.ids);
    fs::create_dir(taken.staging()).unwrap();
    fs::write(taken.staging().join(".DS_Store"), "litter").unwrap();
    fs::create_dir(taken.directory.join(".git")).unwrap();
    for id in &taken.released.ids {
        let mail = taken.directory.join(format!("submissions/{id}/request/request/mail.txt"));
        fs::hard_link(mail, taken.released.scene.path(id)).unwrap();
    }
    let warnings = taken.purge(&[]).exits(DONE).stderr;
    assert!(warnings.contains("were links") && warnings.contains("git history"), "{warnings}");
    taken.require_purged();
}

#[test]
fn an_unfinished_purge_keeps_another_directory_from_confirming() {
    let taken = Taken::new();
    let (scene, gone) = (&taken.released.scene, &taken.released.ids[1]);
    fs::create_dir_all(taken.staging().join("submissions")).unwrap();
    let member = Path::new("submissions").join(gone);
    fs::rename(taken.directory.join(&member), taken.staging().join(&member)).unwrap();
    // An export that an earlier version began, and that broke off at once, goes on.
    fs::create_dir(scene.path("anew")).unwrap();
    fs::write(scene.path("anew/members.jsonl.part"), "{").unwrap();
    assert_eq!(taken.released.export("1.0", "anew").0, DONE);
    let refused = scene.run("lab", &[&["purge", &scene.at("anew")], &ALL_GONE[..]].concat());
    let refused = refused.exits(REFUSED).json();
    assert!(refused["error"].as_str().unwrap().contains("unfinished purge"), "{refused}");
    // An interrupted purge may also have taken it off the list.
    let openings = taken.directory.join("openings.jsonl");
    let listed = fs::read_to_string(&openings).unwrap();
    let others = listed.split_inclusive('\n').filter(|line| !line.contains(gone));
    fs::write(openings, String::from_iter(others)).unwrap();
    assert_eq!(taken.purge(&[]).exits(DONE).json()["removed"], json!([gone]));
    taken.require_purged();
}

#[test]
fn recalled_work_is_deleted_whatever_else_is_damaged() {
    let taken = Taken::new();
    let [kept, gone] = &taken.released.ids;
    let whole = copied(&taken.directory, &taken.released.scene.path("whole"));
    let statement = names(&whole).into_iter().find(|it| it.ends_with("-release.cose")).unwrap();
    let (notes, mail) = (
        format!("submissions/{kept}/notes.txt"),
        format!("submissions/{kept}/request/request/mail.txt"),
    );
    let parts = [
        &notes,
        &mail,
        "openings.jsonl",
        "attestations.cose",
        "checkpoint",
        &statement,
        "members.jsonl",
    ];
    for (number, part) in parts.into_iter().enumerate() {
        match number % 2 {
            0 => fs::write(taken.directory.join(part), "Mine.\n").unwrap(),
            _ => fs::remove_file(taken.directory.join(part)).unwrap(),
        }
        let run = taken.purge(&[]).exits(DONE);
        let (purged, is_intact) = (run.json(), ["members.jsonl", &statement].contains(&part));
        assert_eq!(
            (&purged["removed"], &purged["intact"]),
            (&json!([gone]), &json!(is_intact)),
            "{part}"
        );
        assert_eq!(run.stderr.contains("does not verify"), !is_intact, "{part}: {}", run.stderr);
        let left = names(&taken.directory);
        assert!(!left.iter().any(|it| it.contains(gone)) && !taken.staging().exists(), "{part}");
        assert!(left.iter().any(|it| it.contains(kept) && it.ends_with("large.bin")), "{part}");
        assert!(!fs::read_to_string(taken.directory.join("tasks.jsonl")).unwrap().contains(gone));
        fs::remove_dir_all(&taken.directory).unwrap();
        copied(&whole, &taken.directory);
    }
}

#[test]
fn nothing_is_signed_while_stray_files_have_recalled_work() {
    let taken = Taken::new();
    let (scene, [kept, gone]) = (&taken.released.scene, &taken.released.ids);
    let at = |name: &str| taken.directory.join(name);
    let (own, other) = (format!("submissions/{gone}"), format!("submissions/{kept}"));
    fs::create_dir_all(at(&format!("{other}/.ipynb_checkpoints"))).unwrap();
    let checkpoint = format!("{other}/.ipynb_checkpoints/data.bin");
    fs::copy(at(&format!("{own}/deliverable/work/large.bin")), at(&checkpoint)).unwrap();
    fs::copy(at("tasks.jsonl"), at("tasks.jsonl.bak")).unwrap();
    let mut tar = Command::new("tar");
    tar.args(["-czf", "backup.tgz", "-C", &own, "deliverable"]).current_dir(&taken.directory);
    assert!(tar.status().unwrap().success());
    fs::write(at(&format!("{own}/thoughts.txt")), "Mine.").unwrap();
    // Neither a mention of the task nor a copy of a file that another member has is recalled work.
    fs::write(at("notes.txt"), format!("Task {gone} is hard.")).unwrap();
    fs::copy(at(&format!("{own}/request/request/mail.txt")), at("mail.txt")).unwrap();

    let thoughts = scene.path(&format!("release.saved/1/{own}/thoughts.txt"));
    let mut copies = [at("backup.tgz"), at(&checkpoint), at("tasks.jsonl.bak"), thoughts.clone()];
    let purged = taken.purge(&[]).exits(DONE).json();
    assert_eq!((&purged["removed"], &purged["copies"]), (&json!([gone]), &json!(copies)));
    assert_eq!(fs::read_to_string(&thoughts).unwrap(), "Mine.");
    // The release no longer has the hashes, and one copy has moved.
    fs::rename(&copies[1], at("moved")).unwrap();
    copies[1] = at("moved");
    for copy in &copies {
        let refused = taken.purge(&ALL_GONE).exits(REFUSED).json();
        assert!(refused["error"].as_str().unwrap().contains(copy.to_str().unwrap()), "{refused}");
        fs::remove_file(copy).unwrap();
    }
    assert_eq!(
        taken.purge(&ALL_GONE).exits(DONE).json()["confirmed"][0]["kind"],
        "purge-confirmed"
    );
    assert!(at("notes.txt").exists() && !scene.path("release.saved").exists());
    assert!(!names(&taken.directory).iter().any(|it| it.contains(".#")));
}

#[test]
fn own_files_and_copies_are_found_even_if_the_lists_are_lost() {
    let taken = Taken::new();
    let (scene, gone) = (&taken.released.scene, &taken.released.ids[1]);
    let whole = copied(&taken.directory, &scene.path("whole"));
    let own = |name: &str| taken.directory.join(format!("submissions/{gone}/{name}"));
    for (lost, is_exported) in [(1, false), (1, true), (2, false)] {
        let (original, copy) = (own("deliverable/work/large.bin"), taken.directory.join("copy"));
        let mut packed = fs::File::create(copy.with_extension("gz")).unwrap();
        let mut packed = flate2::write::GzEncoder::new(&mut packed, flate2::Compression::none());
        std::io::copy(&mut fs::File::open(&original).unwrap(), &mut packed).unwrap();
        packed.finish().unwrap();
        fs::copy(&original, copy).unwrap();
        // The checksums still identify a file that is no longer in its place.
        if lost == 1 {
            fs::remove_file(original).unwrap();
        }
        let notes = ["#notes#", "deliverable/notes.txt"];
        notes.iter().for_each(|name| fs::write(own(name), name).unwrap());
        for name in &["openings.jsonl", "SHA256SUMS"][..lost] {
            fs::remove_file(taken.directory.join(name)).unwrap();
        }
        if is_exported {
            taken.released.export("1.0", "release");
        }
        let run = taken.purge(&ALL_GONE).exits(REFUSED);
        assert!(!own("").exists() && run.stdout.contains("release/copy"), "{}", run.stdout);
        let error = run.json()["error"].as_str().unwrap().to_owned();
        assert_eq!(error.matches("release/copy").count(), 2, "{error}");
        // The other member has a file of its own with the same content.
        assert!(lost == 2 || !error.contains(&taken.released.ids[0]), "{error}");
        let saved = names(&scene.path("release.saved"));
        let kept = notes.map(|name| saved.iter().any(|it| it.ends_with(name)));
        // With no record of the released files left, it says that it cannot tell them apart.
        assert_eq!((kept, run.stderr.contains("is lost")), ([true, lost == 1], lost == 2));
        // Deleting the saved files does not make it forget the copy.
        fs::remove_dir_all(scene.path("release.saved")).unwrap();
        assert!(taken.purge(&ALL_GONE).exits(REFUSED).stdout.contains("release/copy"));
        fs::remove_dir_all(&taken.directory).unwrap();
        copied(&whole, &taken.directory);
    }
}

#[test]
fn an_export_keeps_the_only_hashes_of_a_recalled_task_until_it_is_purged() {
    let taken = Taken::new();
    let (at, [kept, gone]) = (|name: &str| taken.directory.join(name), &taken.released.ids);
    fs::rename(at(&format!("submissions/{gone}")), at("old-task")).unwrap();
    fs::remove_file(at("openings.jsonl")).unwrap();
    taken.released.export("1.0", "release");
    fs::create_dir_all(at(&format!("{gone}/{kept}"))).unwrap();
    fs::write(at(&format!("{gone}/{kept}/edited.txt")), "An excerpt.").unwrap();
    let refused = taken.purge(&ALL_GONE).exits(REFUSED).stdout;
    assert!(refused.contains("old-task/deliverable/work/large.bin"), "{refused}");
    assert!(refused.contains("edited.txt"), "{refused}");
    assert!(!fs::read_to_string(at("SHA256SUMS")).unwrap().contains(gone));

    let is_warned = || taken.purge(&[]).exits(DONE).stderr.contains("cannot recognize them");
    assert!(!is_warned());
    fs::remove_file(at("SHA256SUMS")).unwrap();
    assert!(is_warned());
}

/// Wherever it is killed, the other member stays whole and the next run ends it.
#[test]
fn killed_anywhere_it_goes_on() {
    let taken = Taken::new();
    let (url, key) = (taken.released.scene.url(), taken.released.scene.key("lab"));
    let directory = taken.directory.to_str().unwrap();
    let whole = copied(&taken.directory, &taken.released.scene.path("whole"));
    for (attempt, wait_ms) in [0, 1, 2, 5, 20, 100].into_iter().enumerate() {
        let mut child =
            program(&["purge", directory, "--server", &url, "--key", &key]).spawn().unwrap();
        let end = Instant::now() + TIMEOUT;
        while !taken.staging().exists() && child.try_wait().unwrap().is_none() {
            assert!(Instant::now() < end, "it neither begins nor ends");
            std::thread::yield_now();
        }
        std::thread::sleep(Duration::from_millis(wait_ms));
        let _ended = child.kill();
        child.wait().unwrap();
        let kept = format!("submissions/{}", taken.released.ids[0]);
        let files = names(&taken.directory.join(&kept));
        assert_eq!(files, names(&whole.join(&kept)), "attempt {attempt}");
        taken.purge(&[]).exits(DONE);
        taken.require_purged();
        fs::remove_dir_all(&taken.directory).unwrap();
        copied(&whole, &taken.directory);
    }
}

#[test]
fn what_is_no_release_or_leads_out_of_it_is_refused() {
    let taken = Taken::new();
    let scene = &taken.released.scene;
    let purge = |path: &Path| {
        let run = scene.run("lab", &["purge", path.to_str().unwrap()]).exits(USAGE).json();
        run["error"].as_str().unwrap().to_owned()
    };
    let before = names(&taken.directory);
    let folder = scene.path("folder");
    fs::create_dir(&folder).unwrap();
    fs::write(folder.join("thesis.txt"), "mine").unwrap();
    assert!(purge(&folder).contains("not a release"));
    assert!(purge(&scene.path("nowhere")).contains("nowhere"));
    symlink(&taken.directory, scene.path("link")).unwrap();
    assert!(purge(&scene.path("link")).contains("not a directory"));
    assert!(purge(&scene.path("link/")).contains("not a directory"));

    // A member that leads elsewhere, and a part that does.
    let member = taken.directory.join("submissions").join(&taken.released.ids[1]);
    let elsewhere = scene.path("elsewhere");
    fs::rename(&member, &elsewhere).unwrap();
    symlink(&elsewhere, &member).unwrap();
    assert!(purge(&taken.directory).contains("is a link, so it was not deleted"));
    fs::remove_file(&member).unwrap();
    fs::rename(&elsewhere, &member).unwrap();
    let submissions = taken.directory.join("submissions");
    fs::rename(&submissions, &elsewhere).unwrap();
    symlink(&elsewhere, &submissions).unwrap();
    assert!(purge(&taken.directory).contains("submissions is a link"));
    fs::remove_file(&submissions).unwrap();
    fs::rename(&elsewhere, &submissions).unwrap();

    // A pipe, which nobody writes to.
    let (checkpoint, kept) = (taken.directory.join("checkpoint"), scene.path("kept"));
    fs::rename(&checkpoint, &kept).unwrap();
    assert!(Command::new("mkfifo").arg(&checkpoint).status().unwrap().success());
    assert!(purge(&taken.directory).contains("checkpoint is a link, or is not a valid part"));
    fs::rename(&kept, &checkpoint).unwrap();

    // Something else where what is taken out would wait.
    fs::create_dir(taken.staging()).unwrap();
    fs::write(taken.staging().join("thesis.txt"), "mine").unwrap();
    assert!(purge(&taken.directory).contains("needed for staging"));
    fs::remove_dir_all(taken.staging()).unwrap();
    let kept = |names: Vec<String>| -> Vec<String> {
        names.into_iter().filter(|name| !name.ends_with("-status.cose")).collect()
    };
    assert_eq!(kept(names(&taken.directory)), kept(before));

    // A release of another log.
    let other = Scene::new();
    let directory = taken.directory.to_str().unwrap();
    other.run("me", &["purge", directory]).exits(REFUSED);
    taken.purge(&[]).exits(DONE);
    taken.require_purged();
}

#[test]
fn whoever_purged_signs_what_is_left_and_is_asked_no_more() {
    let taken = Taken::new();
    let (scene, gone) = (&taken.released.scene, &taken.released.ids[1]);
    let asked = taken.removals();
    let case = asked[0]["case"].as_str().unwrap();
    assert_eq!((&asked[0]["version"], &asked[0]["submissions"]), (&json!("1.0"), &json!([gone])));
    let read = scene.run("lab", &["removals", "acknowledge", case]).exits(DONE).json();
    assert_eq!(read["removals"][0]["state"], "acknowledged", "{read}");
    scene.run("eve", &["removals", "acknowledge", case]).exits(REFUSED);

    // What is left is said whole or not at all, and nobody is taken at a word they did not say.
    taken.purge(&["--copies", "gone"]).exits(USAGE);
    taken.purge(&["--copies", "some", "--backups", "none", "--derived", "none"]).exits(USAGE);
    let purged = taken.purge(&[]).exits(DONE).json();
    assert_eq!((&purged["removed"], &purged["confirmed"]), (&json!([gone]), &json!([])));
    assert_eq!(taken.removals()[0]["state"], "acknowledged");
    let asks_to_confirm = || {
        let (url, key, directory) = (scene.url(), scene.key("lab"), scene.at("release"));
        let purge = ["purge", &directory, "--server", &url, "--key", &key];
        crate::cli::support::attestry(&purge).exits(DONE).stdout.contains("not confirmed yet")
    };
    assert!(asks_to_confirm());
    let purged = taken.purge(&ALL_GONE).exits(DONE).json();
    let said = &purged["confirmed"][0];
    assert_eq!((&said["kind"], &purged["removed"]), (&json!("purge-confirmed"), &json!([])));
    let asked = taken.removals();
    assert_eq!(asked[0]["state"], "purge-confirmed", "{asked}");
    assert_eq!(asked[0]["confirmed_index"], said["registered"]["index"], "{asked}");
    assert!(!asks_to_confirm());
    // Each night again, it says nothing new.
    let again = taken.purge(&ALL_GONE).exits(DONE).json();
    assert_eq!(again["confirmed"], json!([]), "{again}");
    taken.require_purged();
    let tape =
        ["--copies", "gone", "--backups", "a tape: it is abroad", "--derived", "none", "--yes"];
    taken.purge(&tape).exits(DONE).says("replaces any earlier confirmation");
    assert_eq!(taken.removals()[0]["state"], "escalated");
}

#[test]
fn what_no_case_asks_about_is_signed_afterwards_and_once() {
    let released = Released::taken_along();
    let taken = Taken { directory: released.scene.path("release"), released };
    let (scene, gone) = (&taken.released.scene, &taken.released.ids[1]);
    let withdraw = ["withdraw", gone, "--purpose", "evaluation", "--yes"];
    assert!(["cara", "carl"].iter().any(|member| scene.run(member, &withdraw).code == DONE));
    published(scene, 1);
    let purged = taken.purge(&[]).exits(DONE).json();
    assert_eq!((&purged["removed"], &purged["confirmed"]), (&json!([gone]), &json!([])));
    let purged = taken.purge(&ALL_GONE).exits(DONE).json();
    assert_eq!(purged["confirmed"][0]["kind"], "purge-confirmed", "{purged}");
    let purged = taken.purge(&ALL_GONE).exits(DONE).json();
    assert_eq!(purged["confirmed"], json!([]), "{purged}");
    let asked = scene.run("lab", &["removals", "list"]).exits(DONE).json();
    assert_eq!(asked["removals"], json!([]));
}

/// Follows the log up to its last entry; answers with where that is kept, and the size.
fn followed(scene: &Scene) -> (String, u64) {
    let (state, entries) = (scene.at("log.state"), scene.entries());
    let size = wait::until("a checkpoint of every entry", || {
        let synced = scene.run("lab", &["sync", "--state", &state]).exits(DONE).json();
        synced["size"].as_u64().filter(|size| *size >= entries)
    });
    (state, size)
}

/// A copy of the log went on by itself: what it says of withdrawals is not what the other one says.
#[test]
fn a_log_with_another_past_decides_about_nothing() {
    let released = Released::new();
    released.create("1.0");
    let Released { scene, ids } = released;
    let kept = scene.path("kept");
    let scene = scene.restarted_after(|data| {
        copied(data, &kept.join("log"));
        copied(&data.with_file_name("log.guard"), &kept.join("log.guard"));
    });
    let released = Released { scene, ids };
    released.scene.trust();
    assert_eq!(released.export("1.0", "release").0, DONE);
    let (state, size) = followed(&released.scene);
    let fork = Service::start_with(&kept.join("log"), &["--no-scan"]);
    let run = |member: &str, command: &[&str]| {
        let key = released.scene.key(member);
        attestry(&[&["--json"], command, &["--server", fork.url(), "--key", &key]].concat())
    };
    let directory = released.scene.at("release");
    let before = names(&released.scene.path("release"));
    // An old copy of the log, which is shorter than what is known.
    let refused = run("lab", &["purge", &directory, "--state", &state]).exits(REFUSED).json();
    let error = refused["error"].as_str().unwrap();
    assert!(error.contains("truncated") || error.contains("two histories"), "{refused}");
    let withdraw = ["withdraw", &released.ids[1], "--yes"];
    assert!(["cara", "carl"].iter().any(|member| run(member, &withdraw).code == DONE));
    let refused = run("lab", &["purge", &directory]).exits(REFUSED).json();
    assert!(refused["error"].as_str().unwrap().contains("is inconsistent with"), "{refused}");
    assert_eq!(names(&released.scene.path("release")), before);
    // Longer than what is known, it is found out by its entries.
    let longer = released.scene.at("fork.state");
    wait::until("the copy to grow", || {
        let synced = run("lab", &["sync", "--state", &longer]).exits(DONE).json();
        (synced["size"].as_u64() > Some(size)).then_some(())
    });
    let known = fs::read(&state).unwrap();
    let refused = run("lab", &["sync", "--state", &state]).exits(REFUSED).json();
    assert!(refused["error"].as_str().unwrap().contains("two histories"), "{refused}");
    assert_eq!(fs::read(&state).unwrap(), known, "nothing of it is kept");
    // The log itself took nothing back.
    let purged = released.scene.run("lab", &["purge", &directory]).exits(DONE).json();
    assert_eq!(purged["taken_back"], json!([]), "{purged}");
}

#[test]
fn a_webhook_leads_to_a_public_address() {
    let released = Released::new();
    let webhook = |command: &[&str]| released.scene.run("lab", &[&["webhook"], command].concat());
    for inside in ["http://127.0.0.1:9/hook", "https://127.0.0.1/hook", "https://10.1.2.3/"] {
        webhook(&["add", inside]).exits(REFUSED);
    }
    let url = "https://lab.example.com/hook";
    let added = webhook(&["add", url]).exits(DONE).json();
    assert!(added["secret"].as_str().unwrap().starts_with("whsec_"), "{added}");
    let listed = webhook(&["list"]).exits(DONE).json();
    assert_eq!(
        (&listed["webhooks"][0]["url"], listed["webhooks"][0].get("secret")),
        (&json!(url), None)
    );
    webhook(&["remove"]).exits(DONE);
    assert_eq!(webhook(&["list"]).exits(DONE).json()["webhooks"], json!([]));
    webhook(&["remove"]).exits(REFUSED);
}
