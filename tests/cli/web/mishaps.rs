//! Handing in work when things go wrong: a service that drafts something else, a file saved again, a line that is cut
//! between two statements, a report that hides something.

use std::fs;

use attestry_proof::hash::Hash;
use serde_json::json;

use super::{
    ENTER, Site,
    office::{change_to, sign},
    proofs::judged,
    submit::{
        FILES_ARE_READ, HOSTILE, NEW, SECRET, TOPICS, agree_to_clauses, answer, begins,
        choose_files, says,
    },
};
use crate::{
    review::reviewed_program,
    scene::Scene,
    support::{DONE, attestry},
    takedown::until,
};

/// The next statements that the service drafts are about other files.
const OTHER_FILES: &str = r#"
    const asIs = window.fetch;
    window.fetch = async (path, request) => {
        if (path !== '/submissions/new/statements') return asIs(path, request);
        window.fetch = asIs;
        const made = await (await asIs(path, request)).json();
        made[3].bytes = made[3].bytes.replace(/"commitment":"\w+"/, `"commitment":"${'0'.repeat(64)}"`);
        return Response.json(made);
    }"#;
/// One statement arrives, and the line is cut once.
const CUT_AFTER_ONE: &str = "
    const asIs = window.fetch;
    let sent = 0;
    window.fetch = (path, request) =>
        path === '/api/v1/statements' && ++sent === 2 ? Promise.reject(new TypeError('cut')) : asIs(path, request)";

fn go_to(site: &Site, question: &str) {
    site.browser.run(&format!("location.hash = '#{question}'"));
    site.browser.wait(&format!("return document.getElementById('{question}').checkVisibility()"));
}

fn answer_all(site: &Site) {
    for (topic, _, answers) in TOPICS {
        go_to(site, topic);
        answers.iter().for_each(|one| answer(&site.browser, *one));
        agree_to_clauses(&site.browser, topic);
    }
}

/// Goes to the statements, which say this.
fn read(site: &Site, said: &str) {
    go_to(site, "read");
    let ask = "document.getElementById('ask')";
    site.browser.wait(&format!("return !{ask}.hidden && {ask}.textContent.includes('{said}')"));
}

/// Signs, and goes on to the submission; answers with its id.
fn finish(site: &Site) -> String {
    sign(site, "Your submission");
    site.path().rsplit('/').next().unwrap().to_owned()
}

#[test]
fn nothing_is_signed_but_what_was_answered_last() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    a_file_that_was_saved_again_is_named(&site, &scene);
    answer_all(&site);
    browser.run(OTHER_FILES);
    go_to(&site, "read");
    says(&site, &browser.text("return document.querySelector('form').dataset.other"));
    assert_eq!(browser.run("return document.querySelector('#ask .statement')"), json!(null));

    go_to(&site, "time");
    read(&site, r#""training":"granted""#);
    browser.run("document.querySelector('.payload').append(' ')");
    browser.click("#sign");
    says(&site, &browser.text("return document.getElementById('to-sign').dataset.changed"));
    browser.run("document.querySelector('.payload').lastChild.remove()");

    browser.run(CUT_AFTER_ONE);
    browser.click("#sign");
    says(&site, "cannot be reached");
    // The log has a part of it, so it is no new work any more.
    browser.beside(|| {
        site.go(NEW);
        begins(&site);
        says(&site, "Your last submission was interrupted");
    });
    go_to(&site, "use");
    answer(browser, ("own-work/consent/training", "refused"));
    read(&site, r#""training":"refused""#);
    let id = finish(&site);
    says(&site, "Attested");
    their_own_proof_holds(&site, &scene, &id);
}

/// It is chosen anew, with its folder, and searched.
fn a_file_that_was_saved_again_is_named(site: &Site, scene: &Scene) {
    let browser = &site.browser;
    fs::create_dir(scene.path("memos")).unwrap();
    choose_files(site, scene, ("memos/memo.txt", "A memo.\n"));
    go_to(site, "search");
    fs::write(scene.path("memos/memo.txt"), "A better memo.\n").unwrap();
    let saved = fs::File::open(scene.path("memos/memo.txt")).unwrap();
    saved.set_modified(std::time::UNIX_EPOCH + std::time::Duration::from_secs(1 << 30)).unwrap();
    browser.click("#consent");
    browser.click("#search-here");
    says(site, "memo.txt: A file could not be read");
    site.go(NEW);
    begins(site);
    site.complaints().retain(|complaint| !complaint.contains("ERR_UPLOAD_FILE_CHANGED"));
    browser.choose("#request-files", &scene.path("request/mail.txt"));
    browser.choose("[data-role=deliverable] [webkitdirectory]", &scene.path("memos"));
    says(site, "memos/memo.txt");
    browser.wait(FILES_ARE_READ);
    go_to(site, "search");
    browser.click("#consent");
    browser.click("#search-here");
    browser.wait("return document.getElementById('consent').validity.valid");
}

/// What the page of the submission offers is enough for the program, and for the page that checks a file.
fn their_own_proof_holds(site: &Site, scene: &Scene, id: &str) {
    let (browser, folder) = (&site.browser, scene.path("kept"));
    browser.devtools(
        "Browser.setDownloadBehavior",
        json!({ "behavior": "allow", "downloadPath": folder }),
    );
    let [statements, list] = ["statements.cose", "deliverable.json"].map(|end| {
        browser.click(&format!("a[download$='{end}']"));
        until("saved", || Some(folder.join(format!("{id}-{end}"))).filter(|path| path.exists()))
    });
    let signed = String::from_utf8_lossy(&fs::read(&statements).unwrap()).into_owned();
    assert!(signed.contains(r#""training":"refused""#));
    scene.trust();
    attestry(&["verify", &scene.at("kept"), "--trust", &scene.at("trust.policy")]).exits(DONE);

    site.press("main a[href='/verify']", "Verify a proof");
    browser.wait("return document.documentElement.dataset.ready === 'yes'");
    browser.click("#own-key");
    judged(site, &statements, "unconfirmed");
    judged(site, &list, "unconfirmed");
    judged(site, &scene.path("memos/memo.txt"), "verified");
}

#[test]
fn what_a_report_hid_is_for_the_reviewer_to_accept() {
    let scene = Scene::scanning(&[]);
    scene.open("pilot", "reviewed");
    scene.join("pilot", "contractor", "cara");
    scene.join("pilot", "reviewer", "rosa");
    // The report of a harmless file, made to be about another.
    let (harmless, report) = (" ".repeat(SECRET.len()), scene.at("report.json"));
    fs::write(scene.path("memo.txt"), &harmless).unwrap();
    attestry(&["scrub", &scene.at("request/mail.txt"), &scene.at("memo.txt"), "--report", &report])
        .exits(DONE);
    let [before, after] = [harmless.as_str(), SECRET].map(|it| Hash::of(it.as_bytes()).to_hex());
    fs::write(&report, fs::read_to_string(&report).unwrap().replace(&before, &after)).unwrap();

    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    choose_files(&site, &scene, ("memo.txt", SECRET));
    go_to(&site, "search");
    browser.click("#by-tool summary");
    browser.choose("#report", &scene.path("report.json"));
    browser.wait("return document.getElementById('consent').validity.valid");
    answer_all(&site);
    read(&site, "own-work");
    let id = finish(&site);
    let event = |kind: &str| {
        let custody = scene.run("cara", &["custody", &id]).exits(DONE).json();
        custody["events"].as_array().unwrap().iter().find(|it| it["kind"] == kind).cloned()
    };
    until("searched", || event("scan"));

    // By the keyboard alone, with a look at the file in between.
    change_to(&site, &scene, "rosa", "/review");
    site.shows("Review queue");
    site.enter(&format!("a[href='/review/{id}']"), "Review");
    site.keys("[name=because]", HOSTILE);
    site.is_sound("review-finding");
    site.enter(&format!("a[href$='/files/{after}']"), "memo.txt");
    site.enter(".back a", "Review");
    site.enter("#accept button", "Review and sign");
    says(&site, HOSTILE);
    browser.wait("return !document.getElementById('sign').disabled");
    site.keys("#sign", ENTER);
    let review = until("reviewed", || event("review"));
    assert!(review["summary"].to_string().contains("onerror"), "{review}");
}

/// A proxy that refuses uploads above 40 kB.
const SMALL_PROXY: &str = "
    const asIs = window.fetch;
    window.fetch = async (path, request) =>
        path.includes('/files') && request.body?.size > 40000 ? new Response('', { status: 413 }) : asIs(path, request)";

/// Makes `repo`: a git repository with ignored files, litter, and two names that differ only in case.
fn untidy_repository(scene: &Scene) {
    let write = |name: &str, text: &str| {
        let path = scene.path("repo").join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    };
    write(".gitignore", "node_modules/\n*.log\n/build/**\n");
    write("src/.gitignore", "!keep.log\n");
    let others = "node_modules/a.js build/a.txt run.log tracked.log src/keep.log private.txt old.txt .DS_Store ~$memo.docx";
    others.split(' ').for_each(|name| write(name, "Nothing.\n"));
    write("call.txt", "Call Dr. Anna Berg on +49 30 901820.\n");
    write("sums.txt", &"The sums are right.\n".repeat(5_000));
    write("more.txt", &"The sums are right.\n".repeat(3_000));
    for arguments in [
        &["init", "--quiet", "--template="][..],
        &["update-index", "--add", "--info-only", "tracked.log"],
    ] {
        let git = std::process::Command::new("git")
            .current_dir(scene.path("repo"))
            .args(arguments)
            .status();
        assert!(git.unwrap().success());
    }
    write(".git/info/exclude", "private.txt\n");
    write("CALL.txt", "Nothing.\n");
}

#[test]
fn a_real_folder_is_sifted_its_findings_are_shown_and_it_passes_a_proxy() {
    let scene = reviewed_program();
    untidy_repository(&scene);
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    site.is_sound("submit-empty");
    browser.choose("#request-files", &scene.path("request/mail.txt"));
    let choose = || {
        browser.run("document.getElementById('deliverable-folder').value = ''");
        browser.choose("#deliverable-folder", &scene.path("repo"));
    };
    choose();
    says(&site, "differ only in upper and lower case");
    says(&site, "Left out (macOS Finder metadata): repo/.DS_Store");
    says(&site, "Left out (Office lock or temporary file): repo/~$memo.docx");
    for name in ["repo/old.txt", "repo/CALL.txt"] {
        fs::remove_file(scene.path(name)).unwrap();
    }
    choose();
    says(&site, "no longer in the folder");
    assert!(site.words().contains("repo/node_modules/"), "{}", site.words());
    go_to(&site, "search");
    browser.click("#consent");
    browser.click("#search-here");
    says(&site, "details that may be sensitive");
    let minor = browser.text("return document.getElementById('minor').innerText");
    assert!(minor.matches("repo/call.txt").count() >= 2, "{minor}");
    site.is_sound("submit-minor");
    answer_all(&site);
    read(&site, "own-work");
    browser.run(SMALL_PROXY);
    let id = finish(&site);
    // The page asks how much of each large file is there, and at first nothing is.
    site.complaints().retain(|it| !(it.contains("/files/") && it.contains("a status of 404")));
    // The command line takes the same files.
    let scanned = attestry(&["--json", "scrub", &scene.at("repo")]).exits(DONE).json();
    let names: Vec<&str> = scanned["report"]["inputs"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["name"].as_str().unwrap())
        .collect();
    assert!(
        names.contains(&"repo/tracked.log") && names.contains(&"repo/src/keep.log"),
        "{names:?}"
    );
    let custody = scene.run("cara", &["custody", &id]).exits(DONE).json();
    let mut manifests = custody["submission"]["manifests"].as_array().unwrap().iter();
    assert_eq!(manifests.find(|it| it["role"] == "deliverable").unwrap()["files"], names.len());
}
