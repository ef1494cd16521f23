//! `attestry backup` and `attestry restore`: a lost disk, a lost guard, and backups that must be refused.

use std::{
    fs,
    os::unix::fs::FileExt as _,
    path::{Path, PathBuf},
    sync::atomic::{AtomicBool, Ordering},
};

use attestry_proof::{hash::Hash, log::note::VerifierKey, size::TreeSize};
use attestry_store::{ledger::Ledger as _, sqlite::ledger::SqliteLedger};
use serde_json::{Value, json};

use crate::cli::{
    cluster::Schema,
    doctor::doctor,
    export::{export, files},
    prepared::Prepared,
    releases::Released,
    review::reviewed_program_with,
    scene::Scene,
    support::{
        DONE, REFUSED, Run, SERVICE, Service, USAGE, attestry, finish, names, program, text,
    },
    takedown::{step, until},
    time_server::{self, TimeServer},
    witness::{self, Witness},
};

pub const SECOND: [&str; 3] = ["--successor", "log.example/second", "--yes"];
pub const THIRD: [&str; 3] = ["--successor", "log.example/third", "--yes"];
pub const MATTER: [&str; 5] = ["--matter", "Alder v. Birch", "--authority", "A letter.", "--yes"];

/// Two cleared submissions, of cara and carl, in a release; two legal officers; and an old trust policy.
pub fn office() -> (Scene, [String; 2]) {
    static MADE: Prepared<[String; 2]> = Prepared::new();
    MADE.copy(|| {
        let Released { scene, mut ids } = Released::taken_along();
        scene.join("pilot", "legal", "lena");
        scene.join("pilot", "legal", "leo");
        ids.sort_by_key(|id| scene.run("cara", &["custody", id]).code != DONE);
        // Further submissions must not repeat a file that an erasure bans.
        fs::write(scene.path("work/large.bin"), vec![9; 200_000]).unwrap();
        (scene, ids)
    })
}

/// Runs a command on the scene in `home`, with its backups in `data` and `keys`.
pub fn on(home: &Path, command: &str, more: &[&str]) -> Run {
    let at = |name: &str| text(&home.join(name)).to_owned();
    let (log, data, keys) = (at("log"), at("data"), at("keys"));
    let places = match command {
        "backup" => vec!["--to", &data, "--keys-to", &keys],
        "restore" => vec!["--from", &data, "--keys-from", &keys],
        _ => Vec::new(),
    };
    let command = command.trim_end_matches(" in place");
    attestry(&[&["--json", command, "--data", &log], &places[..], more].concat())
}

pub fn backup(scene: &Scene, more: &[&str]) -> Value {
    on(scene.directory.path(), "backup", more).exits(DONE).json()
}

#[track_caller]
pub fn fails(run: Run, code: i32, words: &str) {
    let error = run.exits(code).json()["error"].as_str().unwrap().to_owned();
    assert!(error.contains(words), "{words}: {error}");
}

/// Kills the service, deletes its data directory and more, restores, checks the result and starts again.
pub fn after_loss(scene: Scene, lost: &[&str], more: &[&str]) -> (Scene, Value) {
    let (directory, settings) = scene.killed();
    let home = directory.path();
    lost.iter().chain(&["log"]).for_each(|name| fs::remove_dir_all(home.join(name)).unwrap());
    let restored = on(home, "restore", more).exits(DONE).json();
    on(home, "fsck", &["--files"]).exits(DONE);
    (Scene::resumed(directory, settings), restored)
}

pub fn state(scene: &Scene, id: &str) -> Value {
    let custody = scene.run("lena", &["custody", id, "--purpose", "legal"]).exits(DONE).json();
    custody["submission"]["state"].clone()
}

/// Closes the case by which a restore paused the releases and downloads of `pilot`.
pub fn close_check(scene: &Scene, restored: &Value) {
    let case = restored["applied"]["checks"]["pilot"].as_str().unwrap();
    step(scene, case, "rejected", "not-shown", &["--because", "Checked against our records."]);
    step(scene, case, "closed", "parties-told", &[]);
}

/// Opens a case and quarantines a submission.
pub fn quarantine(scene: &Scene, id: &str) -> String {
    fs::write(scene.path("letter.txt"), "Please erase this.").unwrap();
    let open = ["case", "open", "--ground", "gdpr-erasure", "--received", &scene.at("letter.txt")];
    let opened = scene.run("lena", &open).exits(DONE).json();
    let case = opened["case"].as_str().unwrap().to_owned();
    step(scene, &case, "triaged", "content-identified", &["--concerns", id]);
    step(scene, &case, "quarantined", "content-locked", &[]);
    case
}

pub fn erase(scene: &Scene, id: &str) {
    erase_in(scene, &quarantine(scene, id));
}

fn erase_in(scene: &Scene, case: &str) {
    step(scene, case, "reviewing", "review-begun", &[]);
    step(scene, case, "upheld", "erasure-due", &["--because", "It is personal data."]);
    scene.run("leo", &["case", "approve", case, "--yes"]).exits(DONE);
    step(scene, case, "remediating", "erasure-approved", &[]);
    let show = ["case", "show", case];
    until("the erasure", || (scene.run("lena", &show).json()["erased"] == 1).then_some(()));
}

fn verify(scene: &Scene, name: &str, trust: &str) -> Value {
    attestry(&["--json", "verify", &scene.at(name), "--trust", trust]).exits(DONE).json()
}

/// The folder of the only backup under `data` or `keys`.
fn folder(place: &Path) -> PathBuf {
    fs::read_dir(place.join("backups")).unwrap().next().unwrap().unwrap().path()
}

#[test]
fn backups_under_load_and_erasure_restore_and_a_level_one_continues_the_log() {
    let (scene, [_, erased]) = office();
    let is_done = AtomicBool::new(false);
    let first = std::thread::scope(|scope| {
        scope.spawn(|| {
            let work = std::panic::AssertUnwindSafe(|| {
                erase(&scene, &erased);
                scene.submitted("during");
            });
            let outcome = std::panic::catch_unwind(work);
            is_done.store(true, Ordering::Relaxed);
            outcome.unwrap();
        });
        let first = backup(&scene, &[]);
        while !is_done.load(Ordering::Relaxed) {
            backup(&scene, &[]);
        }
        first
    });
    // It also copies objects that arrive or are erased meanwhile, which its ledger does not list.
    let [copied, listed] = ["objects_copied", "objects"].map(|name| first[name].as_u64().unwrap());
    assert!(copied >= listed && listed > 0, "{first}");
    let (directory, settings) = scene.killed();
    let home = directory.path();
    on(home, "backup", &[]).exits(DONE);

    // An expired backup, and one that was interrupted long ago.
    let [old, torn] = ["20200101T000000.000Z-0", "20200102T000000.000Z-0"];
    for name in [
        format!("data/backups/{old}/manifest"),
        format!("keys/backups/{old}/kek/epoch-1.key"),
        format!("keys/backups/{torn}/keys/note.pem"),
    ] {
        fs::create_dir_all(home.join(&name).parent().unwrap()).unwrap();
        fs::write(home.join(name), "old").unwrap();
    }
    let last = on(home, "backup", &[]).exits(DONE).json();
    assert_eq!(
        (&last["objects_copied"], &last["expired"]),
        (&json!(0), &json!([old, torn])),
        "{last}"
    );
    let (data, keys) = (names(&home.join("data")), names(&home.join("keys")));
    let is_secret = |name: &String| name.ends_with(".pem") || name.ends_with(".key");
    assert!(
        !data.iter().any(|name| is_secret(name) || name.contains("search") || name.contains(old)),
        "{data:?}"
    );
    assert!(keys.iter().all(|name| is_secret(name) || name.ends_with(".txt")), "{keys:?}");

    // The first backup is still whole, though its objects were erased from the vault since.
    let named = format!("{}/backups/{}", text(&home.join("data")), first["id"].as_str().unwrap());
    let (drill, keys) = (home.join("drill"), home.join("keys"));
    let restore = ["restore", "--from", &named, "--keys-from", text(&keys), "--data", text(&drill)];
    attestry(&[&restore[..], &SECOND].concat()).exits(DONE);

    fs::remove_dir_all(home.join("log")).unwrap();
    let restored = on(home, "restore", &[]).exits(DONE).json();
    assert_eq!((&restored["entries"], &restored["succession"]), (&last["entries"], &Value::Null));
    on(home, "fsck", &["--files"]).exits(DONE);
    let scene = Scene::resumed(directory, settings);
    assert_eq!(scene.service.announced()["origin"], last["origin"]);
    assert_eq!(state(&scene, &erased), "erased");
    scene.submitted("after");
}

#[test]
fn a_successor_keeps_what_the_journal_has_and_is_followed_and_verified() {
    let (scene, [kept, erased]) = office();
    let old_trust = scene.at("old.policy");
    fs::copy(scene.path("trust.policy"), &old_trust).unwrap();
    let withdrawn = scene.submitted("withdrawn")["submission"].as_str().unwrap().to_owned();
    scene.join("pilot", "reviewer", "vera");
    let size = backup(&scene, &[])["entries"].clone();
    scene.submitted("lost");
    scene.run("me", &["withdraw", &withdrawn, "--yes"]).exits(DONE);
    erase(&scene, &erased);
    scene.join("pilot", "legal", "nora");
    let place = ["hold", "place", "--program", "pilot", "--submission", &kept];
    let hold = scene.run("nora", &[&place[..], &MATTER].concat()).exits(DONE).json();
    let revoke = ["key", "revoke", &scene.thumbprint("carl"), "--reason", "compromised"];
    scene.run("eve", &revoke).exits(DONE);
    scene.run("eve", &["program", "forget", &scene.thumbprint("vera"), "--yes"]).exits(DONE);
    attestry(&["key", "new", "--out", &scene.key("cara-new")]).exits(DONE);
    scene.run("cara", &["key", "rotate", "--to", &scene.key("cara-new")]).exits(DONE);
    let sync = ["sync", "--state", &scene.at("log.state")];
    scene.run("lab", &sync).exits(DONE);
    let journal = fs::read(scene.path("log.guard/safeguards")).unwrap();
    assert!(!String::from_utf8_lossy(&journal).contains("Alder"));

    let (directory, settings) = scene.killed();
    let home = directory.path();
    fs::rename(home.join("log"), home.join("old-disk")).unwrap();
    fails(on(home, "restore", &[]), REFUSED, &format!("entries {size} to "));
    fails(on(home, "restore", &SECOND[..2]), REFUSED, "--successor ORIGIN --yes");
    assert!(!home.join("log").exists());
    let restored = on(home, "restore", &SECOND).exits(DONE).json();
    let follow_up = restored["applied"]["follow_up"][0].as_str().unwrap();
    let applied = json!({
        "withdrawals": 1, "holds": 1, "hold_releases": 0, "revocations": 2, "enrollments": 1,
        "erasures": 2, "suspended": 0, "cases": [], "follow_up": [follow_up],
        "checks": restored["applied"]["checks"],
        "notified_contractors": restored["applied"]["notified_contractors"],
    });
    assert_eq!((&restored["applied"], &restored["succession"]["size"]), (&applied, &size));
    on(home, "fsck", &["--files"]).exits(DONE);
    let (old_disk, guard) = (home.join("old-disk"), home.join("log.guard"));
    let (to, keys_to) = (home.join("data"), home.join("keys"));
    let back_up = ["--json", "backup", "--to", text(&to), "--keys-to", text(&keys_to)];
    let stale = ["--data", text(&old_disk), "--guard", text(&guard)];
    fails(attestry(&[&back_up[..], &stale].concat()), REFUSED, "lacks acknowledged entries");
    let serve =
        ["serve", "--listen", "127.0.0.1:0", "--data", text(&old_disk), "--guard", text(&guard)];
    attestry(&serve).exits(SERVICE).says("fork");

    let scene = Scene::resumed(directory, settings);
    let custody = ["custody", withdrawn.as_str()];
    let told = scene.run("me", &custody).exits(DONE).says("continues as log.example/second");
    assert_eq!(told.json()["submission"]["withdrawn"], true);
    assert_eq!(scene.run("me", &custody).exits(DONE).stderr, "");
    assert_eq!(state(&scene, &erased), "erased");
    fails(scene.run("carl", &["custody", &erased]), REFUSED, "revoked");
    fails(scene.run("cara", &["custody", &kept]), REFUSED, "revoked");
    scene.run("cara-new", &["custody", &kept]).exits(DONE);
    let members = scene.run("eve", &["program", "members", "pilot"]).exits(DONE).stdout;
    assert!(members.contains("cara@example.org") && !members.contains("vera@"), "{members}");
    let hold = hold["hold"].as_str().unwrap();
    assert_eq!(
        scene.run("lena", &["hold", "show", hold]).exits(DONE).json()["submissions"],
        json!([kept])
    );
    assert!(scene.get("/log").contains("Successor of"));
    let synced = scene.run("lab", &sync).exits(DONE).json();
    assert_eq!(
        (&synced["from"], &synced["recalled"].as_array().unwrap().contains(&json!(erased))),
        (&json!(0), &true)
    );

    // Old receipts verify, and the pin tells which of them are lost.
    let pin = scene.at("me.pem.log");
    assert!(verify(&scene, "withdrawn", &pin)["lost_entries"].is_null());
    assert_eq!(verify(&scene, "lost", &pin)["lost_entries"].as_array().unwrap().len(), 7);
    scene.submitted("new");
    verify(&scene, "new", &old_trust);

    scene.run("lena", &["hold", "release", hold, "--reason", "Settled.", "--yes"]).exits(DONE);
    until("clearance", || (state(&scene, &kept) == "cleared").then_some(()));
    backup(&scene, &[]);
    scene.submitted("lost-again");
    let (scene, again) = after_loss(scene, &[], &THIRD);
    assert_eq!(again["applied"]["holds"], 0, "{again}");
    close_check(&scene, &restored);
    close_check(&scene, &again);
    let released = Released { scene, ids: [kept.clone(), erased.clone()] };
    released.create("2.0");
    assert_eq!(released.export("2.0", "second-release").0, DONE);
    let scene = released.scene;
    let packs = [
        export(&scene, &kept, "kept.zip", &["--natives"]),
        export(&scene, &erased, "erased.zip", &[]),
    ];
    let mut page = crate::cli::page::Page::open();
    for trust in [old_trust, scene.trust()] {
        for name in ["kept.zip", "erased.zip", "second-release"] {
            assert_eq!(verify(&scene, name, &trust)["successions"].as_array().unwrap().len(), 2);
        }
        verify(&scene, "release", &trust);
        page.trust(&trust);
        for pack in &packs {
            page.judge(&fs::read(pack).unwrap()).verified().shows("Continues log.example/second");
        }
    }
    // One released file in the browser, with the policy that was written last.
    let file = format!("submissions/{kept}/request/request/mail.txt");
    for part in ["openings.jsonl", "attestations.cose", "checkpoint", &file] {
        page.browser.choose("#pack-file", &scene.path("second-release").join(part));
    }
    page.browser.wait("return document.body.innerText.includes('The contractor attested that')");
    assert!(
        page.browser
            .text("return document.getElementById('verdict').innerText")
            .contains("Verified")
    );
    let (directory, _) = scene.killed();
    on(directory.path(), "fsck", &[]).exits(DONE);
}

#[test]
fn a_restore_revives_no_access_and_no_answer_that_was_taken_back() {
    let (scene, [amended, withdrawn]) = office();
    let token = scene.at("acme.token");
    let create =
        ["service-account", "create", "acme", "--program", "pilot", "--token-file", &token];
    scene.run("eve", &create).exits(DONE);
    let import = |scene: &Scene| {
        let list = "External ID,E-mail,Deliverable\n1,cara@example.org,said.toml\n";
        fs::write(scene.path("drafts.csv"), list).unwrap();
        let to = ["--token-file", &token, "--server", &scene.url()];
        attestry(&[&["draft", "import", &scene.at("drafts.csv")], &to[..]].concat())
    };
    import(&scene).exits(DONE);
    let link = scene.invite_person("pilot", "legal", "wrong");
    let code = link.strip_prefix(&scene.url()).unwrap().to_owned();

    let (directory, settings) = scene.killed();
    on(directory.path(), "backup", &[]).exits(DONE);
    fs::remove_dir_all(directory.path().join("log")).unwrap();
    assert_eq!(on(directory.path(), "restore", &[]).exits(DONE).json()["succession"], Value::Null);
    let scene = Scene::resumed(directory, settings);
    import(&scene).exits(REFUSED).says("token");
    let (link, key) = (format!("{}{code}", scene.url()), scene.key("wrong"));
    attestry(&["key", "new", "--out", &key]).exits(DONE);
    attestry(&["enroll", &link, "--key", &key]).exits(REFUSED).says("invitation");

    scene.amend("cara", &amended, "amended").exits(DONE);
    scene.run("carl", &["withdraw", &withdrawn, "--erase", "--yes"]).exits(DONE);
    let (directory, _) = scene.killed();
    let home = directory.path();
    fs::remove_dir_all(home.join("log")).unwrap();
    let applied = on(home, "restore", &SECOND).exits(DONE).json()["applied"].clone();
    assert_eq!((&applied["suspended"], &applied["withdrawals"]), (&json!(1), &json!(1)));
    on(home, "fsck", &[]).exits(DONE);
    // Before any service has run.
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let ledger = SqliteLedger::open(&home.join("log/ledger.db")).await.unwrap();
        for id in [amended, withdrawn] {
            assert!(
                ledger.submission(id.parse().unwrap()).await.unwrap().unwrap().quarantined,
                "{id}"
            );
        }
    });
}

/// Has the two officers approve the key `MEMBER-new`, and enrolls it in place of the member's.
fn replace(scene: &Scene, member: &str) -> Run {
    let (lost, new) = (scene.thumbprint(member), format!("{member}-new"));
    if !Path::new(&scene.key(&new)).exists() {
        attestry(&["key", "new", "--out", &scene.key(&new)]).exits(DONE);
    }
    let approve = ["key", "approve", &lost, "--with", &scene.thumbprint(&new)];
    let approve = [&approve[..], &["--identity", "video", "--yes"]].concat();
    let first = scene.run("lena", &approve);
    if first.code != DONE {
        return first;
    }
    scene.run("leo", &approve).exits(DONE);
    attestry(&[
        "--json",
        "key",
        "replace",
        &lost,
        "--server",
        &scene.url(),
        "--key",
        &scene.key(&new),
    ])
}

#[test]
fn work_is_suspended_while_an_undone_key_replacement_keeps_its_contractor_from_withdrawing() {
    let (scene, [caras, carls]) = office();
    backup(&scene, &[]);
    let lost = ["cara", "carl"].map(|member| {
        replace(&scene, member).exits(DONE);
        scene.thumbprint(member)
    });
    let erased = scene.thumbprint("carl-new");
    scene.run("eve", &["program", "forget", &erased, "--yes"]).exits(DONE);
    let revoke = ["key", "revoke", &erased, "--reason", "left-program"];
    fails(scene.run("eve", &revoke), REFUSED, "their identity was erased");
    attestry(&["key", "new", "--out", &scene.key("carl-next")]).exits(DONE);
    scene.run("carl-new", &["key", "rotate", "--to", &scene.key("carl-next")]).exits(DONE);
    let revoke = ["key", "revoke", &scene.thumbprint("carl-next"), "--reason", "left-program"];
    fails(scene.run("eve", &revoke), REFUSED, "their identity was erased");

    scene.run("cara-new", &["withdraw", &caras, "--yes"]).exits(DONE);
    let place =
        ["hold", "place", "--program", "pilot", "--contractor", &scene.thumbprint("cara-new")];
    let hold = scene.run("lena", &[&place[..], &MATTER].concat()).exits(DONE).json();

    let (scene, restored) = after_loss(scene, &[], &SECOND);
    assert_eq!(restored["applied"]["lost_holds"], json!([hold["hold"]]), "{restored}");
    // Settling the lost hold and the undone replacements does not release the withdrawn work.
    let [held, withdrawn, keyless] =
        [0, 1, 2].map(|at| restored["applied"]["cases"][at].as_str().unwrap());
    assert_eq!(restored["applied"]["suspended"], 2, "{restored}");
    assert_eq!(restored["applied"]["undone_replacements"], json!(lost), "{restored}");
    assert_eq!([state(&scene, &caras), state(&scene, &carls)], ["quarantined", "quarantined"]);
    fails(replace(&scene, "carl"), REFUSED, "identity was erased");
    replace(&scene, "cara").exits(DONE);
    for case in [held, keyless] {
        step(&scene, case, "rejected", "not-shown", &["--because", "It was repeated."]);
        step(&scene, case, "closed", "parties-told", &[]);
    }
    until("the release", || (state(&scene, &carls) != "quarantined").then_some(()));
    assert_eq!(state(&scene, &caras), "quarantined", "{withdrawn}");
    scene.run("cara-new", &["withdraw", &caras, "--yes"]).exits(DONE);
}

#[test]
fn what_a_replacement_key_did_after_the_backup_is_not_forgotten() {
    let (scene, [amended, other]) = office();
    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "2.0"];
    scene.join("pilot", "consumer", "rival");
    backup(&scene, &[]);
    scene.run("eve", &create).exits(DONE);
    for member in ["lab", "cara", "carl"] {
        replace(&scene, member).exits(DONE);
    }
    scene.run("lab-new", &["release", "export", "pilot", "2.0", &scene.at("second")]).exits(DONE);
    scene.run("rival", &["release", "export", "pilot", "2.0", &scene.at("third")]).exits(DONE);
    scene.amend("cara-new", &amended, "amended").exits(DONE);
    let stolen = scene.thumbprint("carl-new");
    scene.run("eve", &["key", "revoke", &stolen, "--reason", "compromised"]).exits(DONE);

    let (scene, restored) = after_loss(scene, &[], &SECOND);
    let applied = &restored["applied"];
    assert_eq!(
        (&applied["lost_releases"], &applied["revoked_replacements"]),
        (&json!(1), &json!([stolen])),
        "{applied}"
    );
    fails(replace(&scene, "carl"), REFUSED, "was revoked before a restore");
    // A second request does not read the journal's first record again, so it does not notice damage there.
    let damage_or_repair = || {
        let path = scene.path("log.guard/safeguards");
        let file = fs::OpenOptions::new().read(true).write(true).open(path).unwrap();
        let mut byte = [0_u8];
        file.read_exact_at(&mut byte, 10).unwrap();
        file.write_all_at(&[!byte[0]], 10).unwrap();
    };
    let (lost, url, key) = (scene.thumbprint("carl"), scene.url(), scene.key("carl-new"));
    let again = ["--json", "key", "replace", &lost, "--server", &url, "--key", &key];
    damage_or_repair();
    fails(attestry(&again), REFUSED, "was revoked before a restore");
    damage_or_repair();
    let case = scene
        .run("lena", &["case", "show", applied["cases"][0].as_str().unwrap()])
        .json()
        .to_string();
    assert!(
        case.contains("was amended after the backup")
            && case.contains(&amended)
            && !case.contains(&other),
        "{case}"
    );
    export(&scene, &other, "pack.zip", &[]);
    attestry(&["verify", &scene.at("pack.zip"), "--trust", &scene.trust()]).exits(DONE);
    replace(&scene, "lab").exits(DONE);
    let case = quarantine(&scene, &other);
    let exposure = scene.run("lena", &["case", "exposure", &case]).exits(DONE).json();
    let downloads_by = |member: &str| {
        let rows = exposure["exposure"].as_array().unwrap().iter();
        let own = rows.filter(|row| {
            row["release"] == "pilot 2.0" && row["recipient"] == scene.thumbprint(member).as_str()
        });
        Vec::from_iter(
            own.map(|row| (row["basis"].as_str().unwrap(), row["count"].as_u64().unwrap())),
        )
    };
    // The lost key's download counts only for the lab that had that key.
    for member in ["lab-new", "rival"] {
        assert_eq!(downloads_by(member), [("possible", 1)], "{member}: {exposure}");
    }
    erase_in(&scene, &case);
    until("the deletion requests for both releases", || {
        scene.run("lab-new", &["removals", "list"]).json().to_string().contains("2.0").then_some(())
    });
    let (directory, _) = scene.killed();
    on(directory.path(), "fsck", &["--files"]).exits(DONE);
}

#[test]
fn an_older_copy_of_a_journal_suspends_all_work_even_after_a_start() {
    for (journal, is_started) in [("safeguards", false), ("safeguards", true), ("erased", false)] {
        let (scene, [withdrawn, erased]) = office();
        backup(&scene, &[]);
        let file = scene.path("log.guard").join(journal);
        let older = fs::read(&file).unwrap_or_default();
        match journal {
            "erased" => erase(&scene, &erased),
            _ => drop(scene.run("cara", &["withdraw", &withdrawn, "--yes"]).exits(DONE)),
        }
        let (directory, settings) = scene.killed();
        fs::write(&file, older).unwrap();
        assert!(doctor(&directory.path().join("log"), &[])["guard"].starts_with("failed"));
        if is_started {
            Service::start(&directory.path().join("log")).kill();
        }
        fs::remove_dir_all(directory.path().join("log")).unwrap();
        let restored = on(directory.path(), "restore", &SECOND).exits(DONE).json();
        assert_eq!(restored["succession"]["journal_complete"], false, "{journal}: {restored}");
        assert_eq!(state(&Scene::resumed(directory, settings), &withdrawn), "quarantined");
    }
}

#[test]
fn a_hold_on_the_copies_of_erased_work_survives_a_restore_and_revives_nothing() {
    let (scene, [_, erased]) = office();
    backup(&scene, &[]);
    erase(&scene, &erased);
    until("the deletion request", || {
        (scene.run("lab", &["removals", "list"]).json()["removals"] != json!([])).then_some(())
    });
    let lab = scene.thumbprint("lab");
    let place = ["hold", "place", "--program", "pilot", "--kept-by", &lab, "--custodian", &lab];
    scene.run("lena", &[&place[..], &MATTER].concat()).exits(DONE);
    let (scene, _) = after_loss(scene, &[], &SECOND);
    until("the erasure", || (state(&scene, &erased) == "erased").then_some(()));
    let holds = scene.run("lab", &["hold", "list"]).exits(DONE).json();
    assert!(holds.to_string().contains(&erased), "{holds}");
    assert_eq!(scene.run("lab", &["removals", "list"]).exits(DONE).json()["removals"], json!([]));
}

#[test]
fn without_the_guard_work_is_suspended_until_an_officer_releases_it() {
    let (scene, [first, second]) = office();
    scene.run("eve", &["program", "forget", &scene.thumbprint("lab"), "--yes"]).exits(DONE);
    backup(&scene, &[]);
    let (scene, restored) = after_loss(scene, &["log.guard"], &SECOND);
    assert_eq!(restored["succession"]["last_head"], Value::Null);
    assert_eq!(restored["applied"]["suspended"], 2, "{restored}");
    let case = restored["applied"]["cases"][0].as_str().unwrap();
    assert_eq!(state(&scene, &first), "quarantined");
    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "2.0"];
    close_check(&scene, &restored);
    scene.run("eve", &create).exits(REFUSED);

    step(&scene, case, "triaged", "content-identified", &["--concerns", &second]);
    until("one release", || (state(&scene, &first) == "cleared").then_some(()));
    assert_eq!(state(&scene, &second), "quarantined");
    step(&scene, case, "rejected", "not-shown", &["--because", "Nothing was withdrawn."]);
    step(&scene, case, "closed", "parties-told", &[]);
    until("the other", || (state(&scene, &second) == "cleared").then_some(()));
    scene.run("eve", &create).exits(DONE);

    // A lost takedown suspends only its own work, and an abandoned successor's name is not used again.
    backup(&scene, &[]);
    quarantine(&scene, &first);
    let (scene, restored) = after_loss(scene, &[], &THIRD);
    assert_eq!(restored["applied"]["suspended"], 1, "{restored}");
    assert_eq!(
        (state(&scene, &first), state(&scene, &second)),
        (json!("quarantined"), json!("cleared"))
    );
    let (directory, settings) = scene.killed();
    fs::remove_dir_all(directory.path().join("log")).unwrap();
    fails(on(directory.path(), "restore", &THIRD), USAGE, "before");
    let fourth = ["--successor", "log.example/fourth", "--yes"];
    let restored = on(directory.path(), "restore", &fourth).exits(DONE).json();
    assert_eq!(restored["succession"]["abandoned"], json!(["log.example/third"]), "{restored}");
    let scene = Scene::resumed(directory, settings);
    erase(&scene, &second);
    assert_eq!(state(&scene, &second), "erased");
}

#[test]
fn a_single_file_stays_erased_and_witnesses_and_timestamps_span_the_succession() {
    let witness = Witness::start("w.example", witness::Manner::Honest);
    let authority = TimeServer::start(time_server::Manner::By("stamper"));
    let (asked, root) = (tempfile::NamedTempFile::new().unwrap(), authority.pin("root"));
    fs::write(asked.path(), witness::quorum(&[&witness], 1)).unwrap();
    let scene = reviewed_program_with(&[
        "--witnesses",
        text(asked.path()),
        "--witnesses-every",
        "1",
        "--timestamp-url",
        &authority.url,
        "--timestamp-trust",
        &root,
        "--timestamp-every",
        "1",
    ]);
    let log_key = |scene: &Scene| {
        VerifierKey::parse(scene.service.announced()["log_key"].as_str().unwrap()).unwrap()
    };
    let covered = |scene: &Scene| {
        for path in ["/api/v1/cosignatures", "/api/v1/timestamps"] {
            until(path, || (scene.get_json(path)[0]["size"] == scene.entries()).then_some(()));
        }
    };
    witness.know(&log_key(&scene));
    let trust = scene.at("witnessed.policy");
    fs::write(&trust, format!("log {}\n{}", log_key(&scene), witness::quorum(&[&witness], 1)))
        .unwrap();
    scene.join("pilot", "legal", "lena");
    scene.join("pilot", "legal", "leo");
    let id = scene.submission_of("cara");
    covered(&scene);
    let size = backup(&scene, &[])["entries"].as_u64().unwrap();
    let file = Hash::of(&fs::read(scene.path("work/large.bin")).unwrap());
    erase(&scene, &format!("{id}:{file}"));

    let (scene, restored) = after_loss(scene, &[], &SECOND);
    assert_eq!(restored["applied"]["erasures"], 1, "{restored}");
    // To a witness, the successor is a new log.
    while witness.forget() > TreeSize(0) {}
    witness.know(&log_key(&scene));
    until("statuses", || (state(&scene, &id) == "quarantined").then_some(()));
    let pack = scene.at("pack.zip");
    let report = until("a witnessed pack", || {
        let _absent = fs::remove_file(&pack);
        covered(&scene);
        export(&scene, &id, "pack.zip", &["--natives", "--at", &scene.entries().to_string()]);
        let run =
            attestry(&["--json", "verify", &pack, "--trust", &trust, "--timestamp-trust", &root]);
        (run.code == DONE).then(|| run.json())
    });
    let stamps = report["packs"][0]["time"]["stamps"].as_array().unwrap();
    let sizes: Vec<u64> = stamps.iter().map(|stamp| stamp["size"].as_u64().unwrap()).collect();
    assert!(sizes.iter().any(|it| *it <= size) && sizes.iter().any(|it| *it > size), "{sizes:?}");
    let index: Value = serde_json::from_slice(&files(&pack)["pack.json"]).unwrap();
    assert_eq!(index["erased_files"], json!([file.to_hex()]));
    let (directory, _) = scene.killed();
    on(directory.path(), "fsck", &["--files"]).exits(DONE);
}

#[test]
fn intact_data_continues_under_a_successor_when_only_the_guard_is_lost() {
    let (directory, settings) = Scene::new().killed();
    let home = directory.path();
    assert!(on(home, "restore in place", &[]).exits(DONE).json()["succession"].is_null());
    fs::remove_dir_all(home.join("log.guard")).unwrap();
    fails(on(home, "serve", &["--listen", "127.0.0.1:0"]), SERVICE, "attestry restore");
    fails(on(home, "restore in place", &[]), REFUSED, "suspended");
    fails(
        on(home, "restore in place", &["--successor", "no spaces", "--yes"]),
        USAGE,
        "valid log name",
    );

    // The succession is logged, and then the journal cannot be written.
    fs::create_dir_all(home.join("log.guard")).unwrap();
    std::os::unix::fs::symlink(home.join("gone/safeguards"), home.join("log.guard/safeguards"))
        .unwrap();
    fails(on(home, "restore in place", &SECOND), SERVICE, "unfinished");
    assert!(on(home, "serve", &["--listen", "127.0.0.1:0"]).stdout.contains("attestry restore"));
    fs::remove_file(home.join("log.guard/safeguards")).unwrap();
    fails(on(home, "restore in place", &THIRD), USAGE, "log.example/second");
    on(home, "restore in place", &SECOND).exits(DONE);
    let scene = Scene::resumed(directory, settings);
    assert_eq!(scene.get_json("/api/v1/log")["successions"].as_array().unwrap().len(), 1);
    scene.submitted("after");

    // A key that is pinned to another log does not follow.
    let other = Scene::with(&[]);
    let rotate = [
        "key",
        "rotate",
        "--to",
        &other.key("admin"),
        "--key",
        &other.key("me"),
        "--server",
        &scene.url(),
    ];
    attestry(&rotate).exits(REFUSED).says("Nothing was signed");
}

#[test]
fn a_damaged_or_foreign_backup_is_refused_and_leaves_nothing() {
    let scene = Scene::new();
    scene.submitted("out");
    let (directory, _) = scene.killed();
    let home = directory.path();
    let (log, data, keys) = (home.join("log"), home.join("data"), home.join("keys"));
    let to = |to: &Path, keys_to: &Path| {
        attestry(&[
            "--json",
            "backup",
            "--data",
            text(&log),
            "--to",
            text(to),
            "--keys-to",
            text(keys_to),
        ])
    };
    fails(to(&data, &data.join("keys")), USAGE, "separate");
    fails(to(&log.join("copy"), &keys), USAGE, "overlaps");
    to(&data, &keys).exits(DONE);
    fails(to(&keys, &data), USAGE, "swapped");
    fails(on(home, "restore", &[]), USAGE, "not empty");
    fs::remove_dir_all(&log).unwrap();

    let backup = folder(&data);
    let object = data.join("objects").join(&names(&data.join("objects"))[0]);
    let flip: fn(Vec<u8>) -> Option<Vec<u8>> = |mut bytes| {
        *bytes.last_mut().unwrap() ^= 1;
        Some(bytes)
    };
    let cut: fn(Vec<u8>) -> Option<Vec<u8>> = |bytes| Some(bytes[..bytes.len() / 2].to_vec());
    let edit: fn(Vec<u8>) -> Option<Vec<u8>> = |bytes| {
        Some(String::from_utf8(bytes).unwrap().replace("\"origin\":\"", "\"origin\":\"x").into())
    };
    let newer: fn(Vec<u8>) -> Option<Vec<u8>> =
        |bytes| Some(String::from_utf8(bytes).unwrap().replace("backup/v1", "backup/v2").into());
    let delete: fn(Vec<u8>) -> Option<Vec<u8>> = |_| None;
    for (path, damage, words) in [
        (backup.join("manifest"), delete, "no complete backup"),
        (backup.join("manifest"), cut, "cannot be read"),
        (backup.join("manifest"), edit, "invalid signature"),
        (backup.join("manifest"), newer, "newer version"),
        (backup.join("ledger.db"), cut, "wrong size"),
        (backup.join("keyring.db"), flip, "digest"),
        (object.clone(), flip, "digest"),
        (object, delete, "is missing"),
        (folder(&keys).join("kek/epoch-0000000001.key"), flip, "does not have the keys"),
        (folder(&keys).join("keys/note.pem"), delete, "does not have the keys"),
    ] {
        let whole = fs::read(&path).unwrap();
        damage(whole.clone())
            .map_or_else(|| fs::remove_file(&path), |it| fs::write(&path, it))
            .unwrap();
        fails(on(home, "restore", &[]), REFUSED, words);
        assert!(!log.exists(), "{words}");
        fs::write(&path, whole).unwrap();
    }

    // Another log of the same name.
    let (other, _) = Scene::with(&[]).killed();
    let foreign = other.path().join("log.guard");
    fails(
        on(home, "restore", &[&["--guard", text(&foreign)], &SECOND[..]].concat()),
        REFUSED,
        "another log",
    );
    let back_up = ["--json", "backup", "--to", text(&data), "--keys-to", text(&keys), "--data"];
    fails(
        attestry(&[&back_up[..], &[text(&other.path().join("log"))]].concat()),
        USAGE,
        "other than",
    );
    on(home, "restore", &[]).exits(DONE);
}

#[test]
fn one_bad_file_is_reported_and_stops_neither_the_backup_nor_the_restore_of_the_rest() {
    let scene = Scene::new();
    let id = scene.submitted("out")["submission"].as_str().unwrap().to_owned();
    let (directory, settings) = scene.killed();
    let home = directory.path();
    let largest = |folder: PathBuf| {
        let files = names(&folder).into_iter().map(|name| folder.join(name));
        files.max_by_key(|file| fs::metadata(file).unwrap().len()).unwrap()
    };
    fs::remove_file(largest(home.join("log/vault/objects"))).unwrap();
    let written = on(home, "backup", &[]).exits(REFUSED).json();
    assert!(written["damage"].as_str().unwrap().contains("missing"), "{written}");

    fs::remove_dir_all(home.join("log")).unwrap();
    fails(on(home, "restore", &[]), REFUSED, "--accept-damage");
    // Another one decays in the backup.
    fs::write(largest(home.join("data/objects")), "decayed").unwrap();
    fails(on(home, "restore", &[]), REFUSED, "--accept-damage");
    let restored = on(home, "restore", &["--accept-damage"]).exits(DONE).json();
    assert!(restored["damage"].as_str().unwrap().contains("missing"), "{restored}");
    assert_eq!(
        names(&home.join("log/vault/objects")).len() + 1,
        names(&home.join("data/objects")).len()
    );
    on(home, "fsck", &[]).exits(REFUSED);

    let scene = Scene::resumed(directory, settings);
    scene.run("me", &["withdraw", &id, "--yes"]).exits(DONE);
    scene.submitted("after");
}

#[test]
fn postgresql_is_backed_up_restored_and_continued_after_a_recovery_to_an_earlier_time() {
    let (live, restored, earlier) = (Schema::create(), Schema::create(), Schema::create());
    let urls = [live.url(), restored.url(), earlier.url()];
    let [live, restored, earlier] = urls.each_ref().map(|url| ["--database", url.as_str()]);
    let scene = Scene::with(&live);
    let id = scene.submission_of("me");
    backup(&scene, &live);
    scene.run("me", &["withdraw", &id, "--yes"]).exits(DONE);
    let (directory, _) = scene.killed();
    let home = directory.path();
    let serve = |database: &[&str; 2]| {
        Vec::from(["--no-scan", database[0], database[1]].map(str::to_owned))
    };
    fs::remove_dir_all(home.join("log")).unwrap();
    fails(on(home, "restore", &live), USAGE, "holds a log");
    let done = on(home, "restore", &[&restored[..], &SECOND].concat()).exits(DONE).json();
    assert_eq!(done["applied"]["withdrawals"], 1, "{done}");
    assert!(!home.join("log/ledger.db").exists());
    on(home, "fsck", &[&restored[..], &["--files"]].concat()).exits(DONE);

    // A copy of the database and its directory stands in for a recovery to this time.
    on(home, "backup", &restored).exits(DONE);
    fs::rename(home.join("log"), home.join("later")).unwrap();
    on(home, "restore", &earlier).exits(DONE);
    fs::rename(home.join("log"), home.join("earlier")).unwrap();
    fs::rename(home.join("later"), home.join("log")).unwrap();
    let scene = Scene::resumed(directory, serve(&restored));
    scene.submitted("lost");
    let (directory, _) = scene.killed();
    let home = directory.path();
    fs::remove_dir_all(home.join("log")).unwrap();
    fs::rename(home.join("earlier"), home.join("log")).unwrap();
    fails(on(home, "restore in place", &earlier), REFUSED, "of log.example/second are lost");
    on(home, "restore in place", &[&earlier[..], &THIRD].concat()).exits(DONE);
    let scene = Scene::resumed(directory, serve(&earlier));
    assert_eq!(scene.custody(&id)["submission"]["withdrawn"], true);
    scene.submitted("after");
}

#[test]
#[ignore = "needs MinIO and Vault"]
fn buckets_and_a_transit_key_are_backed_up_to_buckets_and_restored() {
    let (s3, transit) = (crate::cli::s3::S3::start(), crate::cli::transit::Transit::start());
    s3.create_bucket("live");
    s3.create_locked_bucket("backups");
    s3.create_locked_bucket("secrets");
    let (variables, kek) = (s3.variables(), transit.flags());
    let mut stores = vec!["--vault", "s3://live/vault", "--guard", "s3://live/guard"];
    stores.extend(kek.iter().map(String::as_str));
    let settings = [&stores[..], &["--no-scan"]].concat();
    let serve = |data: &Path| Service::start_in(data, &settings, &variables);
    let scene = Scene::served_by(serve);
    let log = scene.at("log");
    let run = |command: &[&str], stores: &[&str]| {
        let mut program = program(&[&["--json"], command, &["--data", &log], stores].concat());
        program.envs(variables.iter().cloned());
        finish(program)
    };
    // Large enough to be copied in parts.
    fs::write(scene.path("work/large.bin"), vec![7; 17 << 20]).unwrap();
    let id = scene.submission_of("me");
    let backup = ["backup", "--to", "s3://backups/a", "--keys-to", "s3://secrets/a"];
    run(&backup, &stores).exits(DONE);
    assert_eq!(run(&backup, &stores).exits(DONE).json()["objects_copied"], 0);
    scene.run("me", &["withdraw", &id, "--yes"]).exits(DONE);
    let (directory, _) = scene.killed();
    fs::remove_dir_all(&log).unwrap();

    let restore = ["restore", "--from", "s3://backups/a", "--keys-from", "s3://secrets/a"];
    let restore = [&restore[..], &SECOND].concat();
    fails(run(&restore, &stores[..2]), USAGE, "without the log's guard");
    assert_eq!(run(&restore, &stores).exits(DONE).json()["applied"]["withdrawals"], 1);
    run(&["fsck", "--files"], &stores).exits(DONE);
    let scene = Scene::resumed_by(directory, serve);
    assert_eq!(scene.custody(&id)["submission"]["withdrawn"], true);
    scene.submitted("after");
}

#[test]
fn an_older_search_index_loses_what_was_erased_since() {
    let (scene, [kept, erased]) = office();
    let index = scene.path("log/search.db");
    let terms_of = |id: &str| {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            let url = format!("sqlite:{}?mode=ro", index.display());
            let mut index = <sqlx::SqliteConnection as sqlx::Connection>::connect(&url).await.unwrap();
            // All submissions of this log are in the first block.
            let count = "SELECT count(*) FROM terms, submissions WHERE id = ? AND members & (1 << number) <> 0";
            let id = uuid::Uuid::parse_str(id).unwrap().as_bytes().to_vec();
            sqlx::query_scalar::<_, i64>(count).bind(id).fetch_one(&mut index).await.unwrap()
        })
    };
    until("the index", || (terms_of(&kept) > 0 && terms_of(&erased) > 0).then_some(()));
    let Scene { directory, service, .. } = scene;
    service.stop();
    let older = fs::read(&index).unwrap();
    let scene = Scene::resumed(directory, Vec::new());
    erase(&scene, &erased);
    let Scene { directory, service, .. } = scene;
    service.stop();
    fs::write(&index, older).unwrap();
    assert!(terms_of(&erased) > 0);
    let _scene = Scene::resumed(directory, Vec::new());
    assert!(terms_of(&erased) == 0 && terms_of(&kept) > 0);
}
