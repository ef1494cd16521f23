//! Submitting when things go wrong: errors, reloads, an expired session, a cut line, files that cannot be anonymized, a service
//! that drafts something else, and a report that hides something.

use std::{
    fs,
    path::Path,
    thread,
    time::{Duration, Instant},
};

use attestry_proof::hash::Hash;
use serde_json::json;

use super::{
    ENTER, START, Site,
    office::change_to,
    proofs::judged,
    submit::{HOSTILE, NEW, SECRET, begins, is_anonymized, is_drafted, is_loaded, says},
    view::{decide, open_file, shows_text},
};
use crate::cli::{
    folder::Folder,
    reload::reload,
    review::{accept, is_stated_anew, reviewed_program, reviewed_program_with},
    scene::Scene,
    support::{DONE, attestry},
    takedown::until,
};
use crate::support::TIMEOUT;

/// Answers after the first step that raise no flag.
const ANSWERS: &str = "country=DE|occupation=Lawyers|seniority=senior|report-errors=agreed|\
    agreements=none|permission=not-needed|owner=signer|hire=no|request-right=author|\
    circumstances=none";
const CONSENT: &str =
    "consent-evaluation=granted|consent-training=granted|consent-redistribution=refused";

/// The next statements that the service drafts are about other files.
const OTHER_FILES: &str = r#"
    const asIs = window.fetch;
    window.fetch = async (path, request) => {
        if (path !== '/submissions/new/statements') return asIs(path, request);
        window.fetch = asIs;
        const made = await (await asIs(path, request)).json();
        made.statements[3].bytes = made.statements[3].bytes.replace(/"commitment":"\w+"/, `"commitment":"${'0'.repeat(64)}"`);
        return Response.json(made);
    }"#;
/// The statements arrive, but their receipts do not.
pub const LOSE_RECEIPTS: &str = "
    const asIs = window.fetch;
    window.fetch = (path, request) =>
        asIs(path, request).then(it => path === '/api/v1/attestations' ? Promise.reject(new TypeError('cut')) : it)";
/// Notes the last word in the path of each request.
const NOTE_REQUESTS: &str = "
    const asIs = window.fetch;
    window.requests = [];
    window.fetch = (path, request) => (requests.push(path.split('/').findLast(it => it.length < 20)), asIs(path, request))";

/// Drops a folder with another one in it, as browsers hand them to a page: they tell a part at a time.
const DROP_FOLDER: &str = "
    const file = (path, text) => (
        { isFile: true, fullPath: path, file: (take) => take(new File([text], path.split('/').pop())) });
    const folder = (...parts) => (
        { isFile: false, createReader: () => ({ readEntries: (take) => take(parts.splice(0, 1)) }) });
    const inner = folder(file('/plan/in/two.txt', 'Two.'));
    const whole = folder(file('/plan/one.txt', 'One.'), inner);
    const dataTransfer = { items: [{ webkitGetAsEntry: () => whole }] };
    const drop = Object.assign(new Event('drop', { bubbles: true, cancelable: true }), { dataTransfer });
    return document.querySelector('[data-part=deliverable]').dispatchEvent(drop)";

/// Answers questions, written `name=value|…`, as a click or typing does.
pub fn answer(site: &Site, answers: &str) {
    for (name, value) in answers.split('|').filter_map(|it| it.split_once('=')) {
        let script = format!(
            "const all = [...document.getElementsByName({})].filter(it => it.matches(':enabled'));\
             const option = all.find(it => ['radio', 'checkbox'].includes(it.type) && it.value === {value});\
             if (option) option.click();\
             else {{ all[0].value = {value}; all[0].dispatchEvent(new Event('input', {{ bubbles: true }})); }}",
            json!(name),
            value = json!(value)
        );
        site.browser.run(&script);
    }
}

pub fn go_to(site: &Site, step: &str) {
    site.browser.run(&format!("location.hash = '#{step}'"));
    site.browser.wait(&format!("return document.getElementById('{step}').checkVisibility()"));
}

pub fn choose(site: &Site, part: &str, file: &Path) {
    site.browser.choose(&format!("#{part}-files"), file);
    let listed = format!("document.querySelector('[data-part={part}] .chosen').textContent");
    let name = json!(file.file_name().unwrap().to_str());
    let is_read = format!("document.getElementById('{part}-files').validity.valid");
    site.browser.wait(&format!("return {listed}.includes({name}) && {is_read}"));
}

/// Completes the first step with an uploaded request and this deliverable, and opens the second.
pub fn describe(site: &Site, scene: &Scene, (name, content): (&str, &str)) {
    fs::write(scene.path(name), content).unwrap();
    choose(site, "prompt", &scene.path("request/mail.txt"));
    choose(site, "deliverable", &scene.path(name));
    answer(site, "title=A memo|hours=2|party=self");
    go_to(site, "anonymize");
}

fn use_report(site: &Site, report: &Path) {
    site.browser.run("document.getElementById('by-tool').open = true");
    site.browser.choose("#report", report);
}

pub fn answer_all(site: &Site) {
    answer(site, &format!("{ANSWERS}|{CONSENT}"));
    go_to(site, "check");
    is_drafted(site);
}

/// An amendment asks only for the consent again.
pub fn consent_again(site: &Site) {
    answer(site, CONSENT);
    go_to(site, "check");
    is_drafted(site);
}

/// Goes back to the summary, until the statements hold this.
fn drafts(site: &Site, said: &str) {
    go_to(site, "check");
    let statements = "document.getElementById('statements').textContent";
    site.browser.wait(&format!("return {statements}.includes({})", json!(said)));
    is_drafted(site);
}

/// Signs, opens the submission, and returns its ID.
pub fn finish(site: &Site) -> String {
    site.browser.click("#sign");
    opened(site)
}

fn opened(site: &Site) -> String {
    site.shows("Submitted");
    site.browser.click("#next");
    site.browser.wait("return /^.submissions.[0-9a-f-]{36}$/.test(location.pathname) && document.readyState === 'complete'");
    site.path().rsplit('/').next().unwrap().to_owned()
}

/// Reloads once the browser has written everything.
pub fn reload_page(site: &Site) {
    site.browser.wait(
        "return new Promise(resolve => indexedDB.open('attestry').onsuccess = ({ target: { result } }) => {\
             result.transaction(['drafts', 'chosen'], 'readwrite').oncomplete = () => { result.close(); resolve(true) } })\
         .then(() => dispatchEvent(new Event('beforeunload', { cancelable: true })))",
    );
    site.browser.run("delete document.querySelector('form').dataset.ready; location.reload()");
    is_loaded(site);
}

#[test]
fn errors_clear_and_nothing_typed_is_lost_to_a_reload_an_expired_session_or_a_cut_line() {
    let scene = reviewed_program();
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    browser.click("#describe > a.button");
    says(&site, "Task request – Paste the task request");
    site.is_sound("submit-errors");
    let errors = "return document.querySelectorAll('.summary li').length";
    assert_eq!(browser.run(errors), json!(5));
    let request =
        format!("From: A\nTo: B\nSubject: C\nDue: Friday\n\nWrite to Quillmere. {HOSTILE}");
    answer(&site, &format!("title={HOSTILE}|request={request}|hours=0|party=self"));
    assert_eq!(browser.run(errors), json!(2));
    answer(&site, "hours=20000");
    // Too large to be sent together with others.
    let sums = "The sums are right.\n".repeat(3_500);
    let memo = format!("Strictly confidential\n\nQuillmere and Zentrava agree.\n\n{SECRET}{sums}");
    fs::write(scene.path("memo.txt"), memo).unwrap();
    fs::write(scene.path("plan.dwg"), b"AC1032\0\0\0\x01\x02\xff\xfe\x80".repeat(20)).unwrap();
    choose(&site, "deliverable", &scene.path("memo.txt"));
    choose(&site, "deliverable", &scene.path("plan.dwg"));
    browser.wait("return document.querySelector('.summary, .faulty, [aria-invalid]') === null");
    browser.click("#extras summary");
    choose(&site, "rubric", &scene.path("request/mail.txt"));
    site.press("#describe > a.button", "Anonymize");
    answer(&site, "names=Quillmere\nZentrava");

    // The module needs no session.
    if std::env::var_os("TEST_BROWSER_MODULE").is_none() {
        site.end_session();
        browser.click("#anonymize-go");
        says(&site, "Your session has ended");
        browser.wait("return document.getElementById('key-needed').checkVisibility()");
        browser.choose("#key-file", scene.key("cara").as_ref());
        browser.wait("return document.getElementById('key-needed').hidden");
    }
    browser.click("#anonymize-go");
    is_anonymized(&site);
    site.complaints()
        .retain(|it| !it.contains("a status of 401") && !it.contains("a status of 403"));
    decisions_are_applied(&site);

    reload_page(&site);
    is_anonymized(&site);
    site.is_sound("submit-restored");
    let typed = "return ['q-title', 'request', 'names', 'reason-0'].map(id => document.getElementById(id).value)";
    assert_eq!(browser.run(typed), json!([HOSTILE, request, "Quillmere\nZentrava", HOSTILE]));
    answer(&site, &format!("{ANSWERS}|{CONSENT}|agreements=nda|agreement-nda=not-reviewed"));
    // Only the service knows the largest number of hours.
    browser.run("location.hash = '#check'");
    says(&site, "Enter up to 10,000 hours");
    site.refused(422, "/submissions/new/statements");
    answer(&site, "hours=1:30");
    drafts(&site, r#""minutes":90"#);
    says(&site, "An agreement that may apply was not read");
    says(&site, "rubric/mail.txt");
    browser.click("#disputes summary");
    answer(&site, "disputed=work-described|clause:work-described=exception");
    browser.click("#sign");
    says(&site, "Enter an answer");
    answer(&site, "exception:work-described=The request was spoken.");
    drafts(&site, "The request was spoken.");
    site.is_sound("submit-warnings");
    sign_on_a_bad_line(&site);
    let id = opened(&site);
    is_amended(&site, &scene, &id);
}

/// One name is kept and one redacted; a file that cannot be read stays; and what still blocks gets a reason.
fn decisions_are_applied(site: &Site) {
    let browser = &site.browser;
    decide(site, "Zentrava", "keep");
    decide(site, "Quillmere", "redact");
    answer(site, "refused-0=unchanged");
    super::submit::continues_when_anonymized(site);
    says(site, "Give a reason for keeping it");
    for number in
        0..browser.run("return document.querySelectorAll('#found input').length").as_u64().unwrap()
    {
        answer(site, &format!("reason-{number}={HOSTILE}"));
    }
    browser.click("#view-copy");
    open_file(site, "request.txt");
    shows_text(site, "Due: FridayWrite to [REDACTED].");
    says(site, "This could not be scanned");
    says(site, "memo.txt: Line 1 (Strictly confidential)");
    site.is_sound("submit-decisions");
}

/// Of the next large file only half arrives before the line is cut, and the page does not hear how much.
const CUT: &str = "
    const whole = window.fetch;
    window.cut = { path: null, offsets: [] };
    window.fetch = async (path, request) => {
        if (request?.method !== 'PATCH') return whole(path, request);
        window.cut.offsets.push(request.headers['upload-offset']);
        if (window.cut.path !== null) return whole(path, request);
        window.cut.path = path;
        const headers = { ...request.headers, 'upload-complete': '?0' };
        const body = request.body.slice(0, request.body.size / 2);
        await whole(path, { ...request, headers, body });
        throw new TypeError('cut');
    }";

/// The line is cut before anything is sent and in the middle of a file, and slow. It goes on by itself.
fn sign_on_a_bad_line(site: &Site) {
    let browser = &site.browser;
    browser.run(CUT);
    let line = |offline: bool, latency_ms: u32, bytes_per_s: i32| {
        let conditions = json!({
            "offline": offline, "latency": latency_ms,
            "downloadThroughput": bytes_per_s, "uploadThroughput": bytes_per_s,
        });
        browser.devtools("Network.emulateNetworkConditions", conditions);
    };
    let is_cut = |complaint: &String| complaint.contains("ERR_INTERNET_DISCONNECTED");
    line(true, 0, -1);
    site.keys("#sign", ENTER);
    let end = Instant::now() + TIMEOUT;
    while !site.complaints().iter().any(is_cut) {
        assert!(Instant::now() < end, "nothing was sent");
        thread::sleep(Duration::from_millis(40));
    }
    line(false, 100, 100_000);
    browser.wait("return !document.getElementById('done').hidden");
    line(false, 0, -1);
    site.complaints().retain(|complaint| !is_cut(complaint));
    // At first nothing of the file was there; after the cut only the rest was sent.
    site.refused(404, &browser.text("return window.cut.path"));
    let half = "const { offsets: [first, rest, ...more] } = window.cut; return first === 0 && rest > 30000 && more.length === 0";
    assert_eq!(browser.run(half), json!(true));
}

/// A reviewer sends it back. The page starts from the earlier files and answers, but not from the consent.
fn is_amended(site: &Site, scene: &Scene, id: &str) {
    let browser = &site.browser;
    let reason = "redaction-check:not-redacted:The drawing has to go.";
    scene.run("rosa", &["review", id, "--send-back", reason, "--yes"]).exits(DONE);
    site.go(&format!("/submissions/{id}/amend"));
    begins(site);
    for shown in ["The drawing has to go.", "plan.dwg", "mail.txt"] {
        says(site, shown);
    }
    browser.wait("return document.getElementById('request').value.includes('[REDACTED]')");
    site.is_sound("submit-amend");
    browser.click("[aria-label='Remove: plan.dwg']");
    fs::write(scene.path("memo.txt"), "A memo.\n").unwrap();
    browser.choose("#deliverable-files", &scene.path("memo.txt"));
    says(site, "Replaced by a file with the same name: memo.txt");
    site.press("#describe > a.button", "Anonymize");
    browser.click("#anonymize-go");
    super::submit::continues_when_anonymized(site);
    site.shows("About this work");
    assert_eq!(
        browser.run("return document.querySelector('[name^=consent]:checked')"),
        json!(null)
    );
    answer(site, &format!("{CONSENT}|agreement-nda=no|disputed=work-described"));
    site.press("#work > a.button", "Check and sign");
    is_drafted(site);
    let released = browser.text("return document.getElementById('for-consumers').textContent");
    assert!(released.contains("Minutes spent") && !released.contains(HOSTILE), "{released}");
    assert_eq!(finish(site), id);
    is_stated_anew(scene, id);
    accept(scene, "rosa", id);
}

#[test]
fn nothing_is_signed_but_what_was_answered_last() {
    let policies = Folder::new();
    let scene = reviewed_program_with(&["--policies", policies.arg()]);
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    describe(&site, &scene, ("Brinewell memo.txt", "A memo.\n"));
    answer(&site, "names=Brinewell");
    browser.click("#anonymize-go");
    is_anonymized(&site);
    answer(&site, &format!("{ANSWERS}|{CONSENT}"));
    browser.run(OTHER_FILES);
    go_to(&site, "check");
    says(&site, "does not match your files");
    assert_eq!(browser.run("return document.querySelector('.statement')"), json!(null));
    browser.click("#redraft");
    is_drafted(&site);
    browser.run("document.querySelector('.payload').append(' ')");
    browser.click("#sign");
    says(&site, "This page was modified");
    browser.run("document.querySelector('.payload').lastChild.remove()");

    // Counsel adds a question: the service refuses an attestation without its answer, and the page then asks it.
    policies.edit("questions.toml", "ask = []", r#"ask = ["role"]"#);
    reload(&scene, "in-force");
    let entries = scene.entries();
    browser.run(NOTE_REQUESTS);
    browser.click("#sign");
    says(&site, "this program requires an answer for");
    site.refused(400, "/api/v1/attestations");
    assert_eq!(
        browser.run("return requests"),
        json!(["files", "manifests", "manifests", "decisions", "attestations"])
    );
    assert_eq!(scene.entries(), entries);
    site.go(NEW);
    begins(&site);
    site.complaints().retain(|it| !it.contains("a status of 404"));
    go_to(&site, "employer");
    answer(&site, "role=Analyst");
    drafts(&site, "Analyst");

    // Without a session, nothing is logged until the key is unlocked again.
    site.end_session();
    browser.click("#sign");
    says(&site, "Your session has ended");
    assert_eq!(scene.entries(), entries);
    browser.wait("return document.getElementById('key-needed').checkVisibility()");
    browser.choose("#key-file", scene.key("cara").as_ref());
    browser.wait("return document.getElementById('key-needed').hidden");
    browser.run(LOSE_RECEIPTS);
    browser.click("#sign");
    says(&site, "cannot be reached");
    // The first request of the new session still had the old CSRF token.
    site.complaints()
        .retain(|it| !it.contains("a status of 401") && !it.contains("a status of 403"));
    // The log has it, so it is no longer new work.
    site.go(NEW);
    begins(&site);
    says(&site, "you need not sign it again");
    site.go(&browser.text("return document.querySelector('#received a').pathname + '/amend'"));
    begins(&site);
    says(&site, "memo.txt");
    choose(&site, "deliverable", &scene.path("Brinewell memo.txt"));
    says(&site, "Replaced by its original");
    assert_eq!(
        browser
            .run("return document.querySelectorAll('[data-part=deliverable] .chosen li').length"),
        json!(1)
    );
    go_to(&site, "anonymize");
    browser.click("#anonymize-go");
    is_anonymized(&site);
    answer(&site, CONSENT);
    go_to(&site, "work");
    answer(&site, "consent-training=refused");
    drafts(&site, r#""training":"refused""#);
    let id = finish(&site);
    says(&site, "Attested");
    their_own_proof_holds(&site, &scene, &id);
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
    judged(site, &scene.path("Brinewell memo.txt"), "verified");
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
    describe(&site, &scene, ("memo.txt", SECRET));
    use_report(&site, &scene.path("report.json"));
    is_anonymized(&site);
    answer_all(&site);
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
    site.enter("#accept [value=accept]", "Review and sign");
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
fn a_real_folder_is_sifted_scanned_on_the_device_and_passes_a_proxy() {
    let scene = reviewed_program();
    untidy_repository(&scene);
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    browser.run(DROP_FOLDER);
    says(&site, "plan/in/two.txt");
    // The page warns of leaving until the draft is saved.
    browser.wait("return dispatchEvent(new Event('beforeunload', { cancelable: true }))");
    site.go("/submissions");
    browser
        .wait("return document.querySelector('#unfinished-drafts a')?.checkVisibility() === true");
    site.is_sound("unfinished-drafts");
    site.go(browser
        .run("return document.querySelector('#unfinished-drafts a').getAttribute('href')")
        .as_str()
        .unwrap());
    says(&site, "plan/in/two.txt");
    browser.wait("return dispatchEvent(new Event('beforeunload', { cancelable: true }))");
    // Signing out leaves nothing for the next user of this browser.
    site.go("/submissions");
    site.press(".top form[action='/sign-out'] button", START);
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    assert!(!site.words().contains("two.txt"), "{}", site.words());
    site.is_sound("submit-empty");

    choose(&site, "prompt", &scene.path("request/mail.txt"));
    browser.choose("#deliverable-folder", &scene.path("repo"));
    says(&site, "differ only in upper and lower case");
    says(&site, "Left out (macOS Finder metadata): repo/.DS_Store");
    says(&site, "Left out (Office lock or temporary file): repo/~$memo.docx");
    for name in ["repo/old.txt", "repo/CALL.txt"] {
        fs::remove_file(scene.path(name)).unwrap();
    }
    browser.choose("#deliverable-folder", &scene.path("repo"));
    says(&site, "no longer in the folder");
    assert!(site.words().contains("repo/node_modules/"), "{}", site.words());
    answer(&site, "title=A tool|hours=2|party=self");
    go_to(&site, "anonymize");

    // The command line takes the same files.
    let (mail, repo) = (scene.at("request/mail.txt"), scene.at("repo"));
    let scanned = attestry(&["--json", "scrub", &repo, "--report", &scene.at("part.json")]);
    let inputs = scanned.exits(DONE).json()["report"]["inputs"].clone();
    assert!(
        ["repo/tracked.log", "repo/src/keep.log"].iter().all(|it| inputs.to_string().contains(it))
    );
    use_report(&site, &scene.path("part.json"));
    says(&site, "This report does not match the files that you selected");
    attestry(&["scrub", &mail, &repo, "--report", &scene.at("whole.json")]).exits(DONE);
    use_report(&site, &scene.path("whole.json"));
    is_anonymized(&site);
    let minor = browser.text("return document.getElementById('minor').innerText");
    assert!(minor.matches("repo/call.txt: Line 1").count() >= 2, "{minor}");
    site.is_sound("submit-minor");
    answer_all(&site);
    browser.run(SMALL_PROXY);
    let id = finish(&site);
    // The page asks how much of each large file is there, and at first nothing is.
    site.complaints().retain(|it| !(it.contains("/files/") && it.contains("a status of 404")));
    let custody = scene.run("cara", &["custody", &id]).exits(DONE).json();
    let mut manifests = custody["submission"]["manifests"].as_array().unwrap().iter();
    let deliverable = manifests.find(|it| it["role"] == "deliverable").unwrap();
    assert_eq!(deliverable["files"], inputs.as_array().unwrap().len());
}
