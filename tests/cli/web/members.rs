//! Members: enrolling with a passkey, key files, looking at what they submitted, and replacing a lost key.

use std::{fs, os::unix::fs::PermissionsExt as _, path::Path, process::Command};

use attestry_proof::hash::Hash;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::json;

use super::{Site, office::sign, passkeys::PASSPHRASE};
use crate::cli::{
    review::{accept, reviewed_program},
    scene::Scene,
    support::{DONE, USAGE, attestry},
};

/// What would run if anything typed became markup.
const HOSTILE: &str = "<img src=x onerror=alert(1)>\"'&";

fn private(file: &Path) {
    fs::set_permissions(file, fs::Permissions::from_mode(0o600)).unwrap();
}

fn a_wrong_passphrase_opens_nothing(site: &Site) {
    site.enter_passphrase("three late words");
    site.browser.wait("return document.getElementById('passphrase-problem').textContent !== ''");
    site.is_sound("sign-in-passphrase");
    site.browser.run("document.getElementById('passphrase').value = ''");
}

/// The tool and OpenSSL open what the page saved, with its passphrase alone. Leaves dora's key without one.
fn is_read_by_others(scene: &Scene, backup: &str) {
    let (right, wrong, key) = (scene.at("right"), scene.at("wrong"), scene.key("dora"));
    for (file, words) in [(&right, PASSPHRASE), (&wrong, "three late words")] {
        fs::write(file, words).unwrap();
        private(Path::new(file));
    }
    let show = |file: &str| attestry(&["--json", "key", "show", backup, "--passphrase-file", file]);
    let refused = show(&wrong).exits(USAGE).json();
    assert!(refused["error"].as_str().unwrap().contains("wrong passphrase"), "{refused}");
    attestry(&["key", "show", backup]).exits(USAGE).says("--passphrase-file");
    let shown = show(&right).exits(DONE).json();

    let openssl = |file: &str| {
        let given = format!("file:{file}");
        let arguments = ["pkey", "-in", backup, "-passin", &given, "-out", &key];
        Command::new("openssl").args(arguments).output().unwrap()
    };
    assert!(!openssl(&wrong).status.success());
    let opened = openssl(&right);
    assert!(opened.status.success(), "{opened:?}");
    private(Path::new(&key));
    assert_eq!(shown["thumbprint"], scene.thumbprint("dora").as_str());
}

#[test]
fn a_contractor_joins_submits_with_the_same_key_and_sees_what_became_of_it() {
    let scene = reviewed_program();
    let site = Site::with_passkeys(&scene);
    let browser = &site.browser;
    let link = scene.invite_person("pilot", "contractor", "dora");
    site.open_link(&link);
    for word in ["An administrator of this", "pilot", "Contractor: submits work"] {
        assert!(site.words().contains(word), "{word}: {}", site.words());
    }
    site.is_sound("enroll-invited");
    site.enroll(&link);
    site.shows("My submissions");
    assert!(site.words().contains("You have no submissions yet"), "{}", site.words());
    site.is_sound("submissions-empty");
    the_key_cannot_be_taken_out(&site);
    site.on_another_device();
    site.press("#use-passkey", "My submissions");
    let backup = scene.path("backup.pem");
    passkeys_are_removed_and_added(&site, &backup);
    site.open_link(&link);
    site.refused(403, "/enroll");
    assert!(site.words().contains("This invitation is invalid, has been used"), "{}", site.words());
    let words = site.words();
    assert!(!words.contains("Create a passkey") && words.contains("Sign in"), "{words}");

    is_read_by_others(&scene, &scene.at("backup.pem"));
    let (url, known) = (scene.url(), scene.at("dora.pem.log"));
    let fingerprint = scene.service.fingerprint();
    attestry(&["trust", &url, "--out", &known, "--fingerprint", &fingerprint]).exits(DONE);
    let id = scene.submission_of("dora");
    accept(&scene, "rosa", &id);
    site.go("/submissions");
    site.shows("My submissions");
    site.is_sound("submissions");
    site.press(&format!("a[href='/submissions/{id}']"), "Your submission");
    browser.click(".timeline > .contractor > details > summary");
    let words = site.words();
    for word in
        ["Cleared", "7 signed statements", "Own-work attestation", "Review", "Clearance decision"]
    {
        assert!(words.contains(word), "{word}: {words}");
    }
    site.is_sound("submission");
    own_files_can_be_opened(&site, &id);
    it_can_be_kept_on_paper(&site, &scene);

    site.press(".top form button", "Verifiable provenance for AI work samples");
    browser.back();
    site.shows("Sign in");

    // Whoever is asked to sign in comes back to where they were.
    site.go(&format!("/submissions/{id}"));
    site.shows("Sign in");
    browser.wait("return document.getElementById('sign-in').dataset.ready === 'yes'");
    browser.choose("#key-file", &scene.path("request/mail.txt"));
    browser.wait("return document.getElementById('key-problem').textContent !== ''");
    assert!(site.words().contains("This is not a key file"), "{}", site.words());
    browser.choose("#key-file", &backup);
    a_wrong_passphrase_opens_nothing(&site);
    a_line_that_is_cut_is_spoken_of(&site);
    browser.choose("#key-file", &backup);
    site.enter_passphrase(PASSPHRASE);
    site.shows("Your submission");
    site.proves(".timeline > li > p a[href^='/log/']");

    // A session that is over elsewhere is over here.
    site.end_session();
    site.go("/submissions");
    site.shows("Sign in");
    scene.run("dora", &["custody", &id]).exits(DONE);
    a_lost_key_is_replaced(&scene, &site);
    consent_is_taken_back(&site, &id);
}

/// The last method that is known to work cannot be removed. With a key file it can, and another can be added.
fn passkeys_are_removed_and_added(site: &Site, backup: &Path) {
    let browser = &site.browser;
    site.open_account();
    site.is_sound("account");
    assert_eq!(browser.run("return document.querySelector('#methods button')"), json!(null));
    site.download_key("#save-file", backup);
    site.go("/account");
    site.is_ready("account");
    browser.choose("#key-file", backup);
    site.enter_passphrase(PASSPHRASE);
    site.reports("methods", "Passkey");
    browser.click("#methods button");
    site.reports("account-status", "was removed");

    site.on_another_device();
    browser.click("#use-passkey");
    site.reports("key-problem", "does not belong to an active account");
    site.refused(404, "/api/v1/wrapped-key-lookups");
    site.sign_in("/account", backup.to_str().unwrap());
    site.enter_passphrase(PASSPHRASE);
    site.is_ready("account");
    browser.choose("#key-file", backup);
    site.enter_passphrase(PASSPHRASE);
    browser.wait("return !document.getElementById('manage').hidden");
    site.use_authenticator(json!({ "hasPrf": true }));
    browser.click("#add-passkey");
    site.reports("account-status", "was added");
    site.on_another_device();
    site.press("#use-passkey", "My submissions");
}

/// From the list of them to a file and back. Nobody else's access is told there.
fn own_files_can_be_opened(site: &Site, id: &str) {
    let file = "section[aria-labelledby='files'] li a";
    site.browser.click("section[aria-labelledby='files'] summary");
    let name = site.browser.text(&format!("return document.querySelector(\"{file}\").textContent"));
    site.press(file, name.rsplit('/').next().unwrap());
    assert!(!site.words().contains("are logged in the chain of custody"), "{}", site.words());
    site.press(&format!(".back a[href='/submissions/{id}']"), "Your submission");
}

/// Printed, the page has everything that was said, and nothing to press.
fn it_can_be_kept_on_paper(site: &Site, scene: &Scene) {
    site.browser.run("dispatchEvent(new Event('beforeprint')); return true");
    let printed = site.browser.devtools("Page.printToPDF", json!({}));
    let file = scene.at("printed.pdf");
    fs::write(&file, STANDARD.decode(printed["data"].as_str().unwrap()).unwrap()).unwrap();
    let read = Command::new("pdftotext").args([file.as_str(), "-"]).output().unwrap();
    let text = String::from_utf8(read.stdout).unwrap();
    for said in ["Cleared", "Own-work attestation", "Governing law"] {
        assert!(text.contains(said), "{said}: {text}");
    }
    for pressed in ["Sign out", "Withdraw consent"] {
        assert!(!text.contains(pressed), "{pressed}: {text}");
    }
}

/// The line is cut once the key is open.
fn a_line_that_is_cut_is_spoken_of(site: &Site) {
    let line = |offline: bool| {
        let speed = json!({
            "offline": offline, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1,
        });
        site.browser.devtools("Network.emulateNetworkConditions", speed);
    };
    line(true);
    site.enter_passphrase(PASSPHRASE);
    let problem = "document.getElementById('key-problem').textContent";
    site.browser.wait(&format!("return {problem}.includes('cannot be reached')"));
    line(false);
    let is_cut = |complaint: &String| complaint.contains("ERR_INTERNET_DISCONNECTED");
    while !site.complaints().iter().any(is_cut) {
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    site.complaints().retain(|complaint| !is_cut(complaint));
}

/// Of each key that the browser keeps, its kind and whether it can be taken out.
pub const KEYS_KEPT: &str = "return new Promise(resolve => {\
        const opening = indexedDB.open('attestry');\
        opening.onsuccess = () => {\
            const { result } = opening;\
            const keys = result.transaction('keys').objectStore('keys').getAll();\
            keys.onsuccess = () => {\
                result.close();\
                resolve(keys.result.map(it => [it.privateKey.type, it.privateKey.extractable]));\
            };\
        };\
    })";

/// What the browser keeps signs there, and nowhere else.
fn the_key_cannot_be_taken_out(site: &Site) {
    assert_eq!(site.browser.run(KEYS_KEPT), json!([["private", false]]));
}

/// With the new key, which finds what the lost one handed in. Nothing is guessed where answers contradict each
/// other.
fn consent_is_taken_back(site: &Site, id: &str) {
    let browser = &site.browser;
    site.press(&format!("a[href='/submissions/{id}']"), "Your submission");
    assert!(site.words().contains("model training"), "{}", site.words());
    let place = format!("/submissions/{id}/withdraw");
    site.press(&format!("a[href='{place}']"), "Withdraw consent");
    site.is_sound("withdraw");
    browser.click("#everything");
    browser.click("#training");
    browser.write("#note", HOSTILE);
    browser.click("main form button");
    browser.wait("return document.activeElement.matches('.summary')");
    site.refused(400, &place);
    site.is_sound("withdraw-unclear");
    assert_eq!(browser.text("return document.getElementById('note').value"), HOSTILE);
    browser.click("#purposes");
    site.press("main form button", "Review and sign");
    assert!(site.words().contains(HOSTILE), "{}", site.words());
    nothing_is_signed_without_a_receipt(site);
    let letters = |text: &str| text.replace(|it: char| !it.is_alphanumeric(), "");
    let typeset = browser.text("return document.querySelector('div.clause').textContent");
    let source = include_str!("../../../policies/clauses/en/withdrawal-2.0.md");
    let unanchored = attestry_policy::clauses::display_markdown(source);
    assert_eq!(letters(&typeset), letters(&unanchored));
    let shown = browser.text("return document.querySelector('.payload').textContent");
    sign(site, "Your submission");
    let logged = browser.run(
        "const events = [...document.querySelectorAll('.timeline a[href^=\"/log/\"]')];\
         const entry = async ({ pathname }) => (await fetch(`/api/v1/entries${pathname.slice(4)}`)).json();\
         return Promise.all(events.map(entry)).then(all => all.map(it => it.payload_sha256))",
    );
    let digest = json!(Hash::of(shown.as_bytes()).to_hex());
    assert!(logged.as_array().unwrap().contains(&digest), "what was signed is not what was shown");
    let words = site.words();
    assert!(words.contains("model evaluation"), "{words}");
    assert!(!words.contains("model training"), "{words}");
}

/// The log answers with a receipt that somebody changed: then the page does not say that it is done.
fn nothing_is_signed_without_a_receipt(site: &Site) {
    let browser = &site.browser;
    browser.wait("return document.getElementById('to-sign').dataset.ready === 'yes'");
    browser.run(
        "window.asIs = window.fetch;\
         window.fetch = async (...asked) => {\
             const said = await (await window.asIs(...asked)).json();\
             const letters = [...said.receipt];\
             letters[letters.length - 8] = letters.at(-8) === 'A' ? 'B' : 'A';\
             return new Response(JSON.stringify({ ...said, receipt: letters.join('') }));\
         };\
         return true",
    );
    browser.click("#sign");
    browser.wait("return document.getElementById('sign-problem').textContent !== ''");
    // Whoever has no mouse tries again from where they were.
    browser.wait("return document.activeElement.id === 'sign'");
    let done = "return document.getElementById('done').hidden";
    assert_eq!(browser.run(done), json!(true), "{}", site.words());
    browser.run("window.fetch = window.asIs; return true");
}

/// Without mail, an officer creates the link, the fallback is a key file, and two officers approve.
fn a_lost_key_is_replaced(scene: &Scene, site: &Site) {
    let browser = &site.browser;
    scene.join("pilot", "admin", "eve");
    scene.join("pilot", "legal", "lena");
    let lost = scene.thumbprint("dora");
    let place = format!("/program/members/{lost}");
    site.sign_in(&place, &scene.key("eve"));
    site.shows("dora");
    site.press("main a[href$='/replacement']", "Replace a lost key");
    browser.click("#create-link");
    site.reports("link", "/replace#");
    site.open_link(&browser.text("return document.getElementById('link').textContent"));
    let backup = scene.path("new.pem");
    browser.click("#no-passkey");
    site.download_key("#make-key", &backup);
    site.is_sound("replace");
    browser.click("#kept");
    browser.click("#join");
    browser.wait("return document.activeElement.id === 'requested'");
    let number = browser.text("return document.getElementById('number').textContent");

    site.go(&format!("{place}/replacement"));
    assert!(site.words().contains(&number) && site.words().contains("0 / 2"), "{}", site.words());
    site.is_sound("program-replacement");
    browser.click("#video");
    browser.write("#seen", HOSTILE);
    browser.click("#approve");
    sign(site, "Replace a lost key");
    assert!(site.words().contains("1 / 2"), "{}", site.words());
    let approve = ["key", "approve", &lost, "--with", &number, "--identity", "in-person", "--yes"];
    scene.run("lena", &approve).exits(DONE);
    let revoked = || scene.get_json(&format!("/api/v1/keys/{lost}"))["revoked_index"].as_u64();
    crate::cli::takedown::until("the lost key is revoked", revoked);
    site.on_another_device();
    browser.choose("#key-file", &backup);
    site.enter_passphrase(PASSPHRASE);
    site.shows("My submissions");
}
