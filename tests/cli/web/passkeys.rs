//! Passkeys, passphrases and recovery, with Chromium's virtual authenticator. It cannot copy a passkey's PRF secret to
//! another authenticator, so a second device is the same authenticator in a browser whose storage was cleared.

use std::{fs, os::unix::fs::PermissionsExt as _, path::Path, thread, time::Duration};

use serde_json::{Value, json};

use super::{ENTER, START, Site, office::sign, proofs::judged};
use crate::cli::{
    mail::MailServer,
    review::{accept, reviewed_program_with},
    scene::Scene,
    support::{DONE, attestry, text},
};

pub const PASSPHRASE: &str = "three früh words";

impl Site {
    /// A browser with an authenticator, at `localhost`: WebAuthn refuses IP addresses.
    pub fn with_passkeys(scene: &Scene) -> Self {
        let mut site = Self::of(scene);
        site.url = on_localhost(&site.url);
        site.use_authenticator(json!({ "hasPrf": true }));
        site
    }

    /// Replaces the authenticator with an empty one that has these extensions.
    pub fn use_authenticator(&self, mut options: Value) {
        for flag in ["hasResidentKey", "hasUserVerification", "isUserVerified"] {
            options[flag] = true.into();
        }
        for (name, value) in
            [("protocol", "ctap2"), ("ctap2Version", "ctap2_1"), ("transport", "internal")]
        {
            options[name] = value.into();
        }
        self.browser.devtools("WebAuthn.disable", json!({}));
        self.browser.devtools("WebAuthn.enable", json!({}));
        self.browser.devtools("WebAuthn.addVirtualAuthenticator", json!({ "options": options }));
    }

    /// Opens an invitation or a recovery link, which leads from the service's IP address to `localhost`.
    pub fn open_link(&self, link: &str) {
        self.browser.open(link);
        self.is_ready("enroll");
        self.browser.requests();
    }

    /// Accepts an invitation with a passkey, by keyboard, and waits until the member is signed in.
    pub fn enroll(&self, link: &str) {
        self.open_link(link);
        self.keys("#create-passkey", ENTER);
        self.browser.wait("return document.readyState === 'complete' && !!document.querySelector('[data-reader]')");
    }

    /// Clears cookies and storage, as on another device, and opens the sign-in page.
    pub fn on_another_device(&self) {
        self.go("/log");
        self.browser.devtools("Network.clearBrowserCookies", json!({}));
        let everything = json!({ "origin": self.url, "storageTypes": "all" });
        self.browser.devtools("Storage.clearDataForOrigin", everything);
        self.go("/sign-in");
        self.is_ready("sign-in");
    }

    pub fn is_ready(&self, id: &str) {
        self.browser
            .wait(&format!("return document.getElementById('{id}')?.dataset.ready === 'yes'"));
    }

    /// Waits until the element with this ID has these words.
    pub fn reports(&self, id: &str, words: &str) {
        let shown = format!("document.getElementById('{id}')?.textContent");
        self.browser.wait(&format!("return {shown}.includes({})", json!(words)));
    }

    pub fn choose_passphrase(&self, chosen: &str, again: &str, button: &str) {
        self.browser.run("document.getElementById('make').reset()");
        self.browser.write("#chosen", chosen);
        self.browser.write("#again", again);
        self.browser.click(button);
    }

    pub fn enter_passphrase(&self, passphrase: &str) {
        self.browser.wait("return document.querySelector('dialog[open]') !== null");
        self.browser.run("document.getElementById('passphrase').value = ''");
        self.browser.write("#passphrase", passphrase);
        self.browser.click("dialog button");
    }

    /// Downloads a key file with this button, under [`PASSPHRASE`].
    pub fn download_key(&self, button: &str, file: &Path) {
        let folder = file.parent().unwrap();
        let saved = json!({ "behavior": "allow", "downloadPath": folder });
        self.browser.devtools("Browser.setDownloadBehavior", saved);
        self.choose_passphrase(PASSPHRASE, PASSPHRASE, button);
        self.reports("made", ".pem");
        let name = self.browser.text("return document.querySelector('#made a').textContent");
        while !folder.join(&name).exists() {
            thread::sleep(Duration::from_millis(20));
        }
        fs::rename(folder.join(name), file).unwrap();
        fs::set_permissions(file, fs::Permissions::from_mode(0o600)).unwrap();
    }

    /// Opens the account page, and confirms with a passkey.
    pub fn open_account(&self) {
        self.go("/account");
        self.is_ready("account");
        self.browser.click("#use-passkey");
        self.browser.wait("return !document.getElementById('manage').hidden");
    }
}

fn on_localhost(url: &str) -> String {
    url.replace("127.0.0.1", "localhost")
}

/// The link with this path in the next e-mail to this member that has one.
pub(super) fn link_for(post: &mut MailServer, member: &str, path: &str) -> String {
    loop {
        let message = post.message();
        let mut words = message["body"].as_str().unwrap().split_whitespace();
        if let Some(link) = words.find(|word| word.contains(path))
            && message["to"][0] == format!("{member}@example.org")
        {
            return on_localhost(link);
        }
    }
}

pub(super) fn ask_for_link(site: &Site, member: &str) {
    site.on_another_device();
    site.keys("#email", &format!("{member}@example.org{ENTER}"));
    site.reports("email-sent", "we have sent a link");
}

#[test]
#[ignore = "takes over a minute"]
fn a_passphrase_works_after_an_email_link_and_a_contractor_recovers_earlier_work() {
    let folder = tempfile::tempdir().unwrap();
    let settings = folder.path().join("mail.toml");
    let mut post = MailServer::start(&settings);
    let scene = reviewed_program_with(&["--mail", text(&settings)]);
    let site = Site::with_passkeys(&scene);
    without_prf_a_passphrase_is_used(&site, &scene, &mut post);

    scene.join("pilot", "legal", "lena");
    let id = scene.submission_of("cara");
    accept(&scene, "rosa", &id);
    // This authenticator evaluates its PRF only in an assertion.
    site.use_authenticator(json!({ "hasHmacSecret": true }));
    ask_for_link(&site, "cara");
    site.open_link(&link_for(&mut post, "cara", "/replace#"));
    site.browser.click("#create-passkey");
    site.browser.wait("return document.activeElement.id === 'requested'");
    site.is_sound("replace-requested");
    site.on_another_device();
    site.browser.click("#use-passkey");
    site.reports("key-problem", "waiting for approval");

    let page = link_for(&mut post, "lena", "/replacement");
    site.sign_in(page.strip_prefix(&site.url).unwrap(), &scene.key("lena"));
    site.shows("Replace a lost key");
    site.is_sound("program-recovery");
    site.browser.click("#approve");
    sign(&site, "Replace a lost key");
    link_for(&mut post, "cara", "/sign-in");
    site.on_another_device();
    site.press("#use-passkey", "My submissions");
    site.browser.wait(&format!("return !!document.querySelector(\"a[href='/submissions/{id}']\")"));
    assert!(site.words().contains("Cleared"), "{}", site.words());
    site.open_account();
    site.download_key("#save-file", &scene.path("recovered.pem"));
    amended_work_verifies(&scene, &site, &id);
}

fn without_prf_a_passphrase_is_used(site: &Site, scene: &Scene, post: &mut MailServer) {
    site.use_authenticator(json!({}));
    site.open_link(&scene.invite_person("pilot", "contractor", "dora"));
    site.browser.click("#create-passkey");
    site.reports("setup-problem", "cannot protect a signing key");
    site.is_sound("enroll-passphrase");
    for (chosen, again, problem) in
        [("too short", "too short", "at least 12"), (PASSPHRASE, "other", "do not match")]
    {
        site.choose_passphrase(chosen, again, "#make-key");
        site.reports("make-problem", problem);
    }
    site.choose_passphrase(PASSPHRASE, PASSPHRASE, "#make-key");
    site.shows("My submissions");

    // A link that was opened without a passphrase, as by a mail scanner, still works.
    ask_for_link(site, "dora");
    site.is_sound("sign-in-link-sent");
    let link = link_for(post, "dora", "#code=");
    site.browser.open(&link);
    site.browser.wait("return document.querySelector('dialog[open]') !== null");
    site.on_another_device();
    site.browser.open(&link);
    site.enter_passphrase("three late words");
    site.reports("passphrase-problem", "incorrect");
    site.enter_passphrase(PASSPHRASE);
    site.shows("My submissions");

    // This browser needs no other link when the session expires, but does after signing out.
    site.end_session();
    site.go("/submissions");
    site.is_ready("sign-in");
    site.browser.click("#use-passphrase");
    site.enter_passphrase(PASSPHRASE);
    site.shows("My submissions");
    site.press(".top form[action='/sign-out'] button", START);
    assert_eq!(site.browser.run("return localStorage.getItem('passphrase-key')"), Value::Null);
    site.browser.open(&link);
    site.enter_passphrase(PASSPHRASE);
    site.reports("key-problem", "has been used");
    site.refused(404, "/api/v1/wrapped-key-lookups");
}

/// The recovered key amends the work, whose audit pack and release then pass the verifiers.
fn amended_work_verifies(scene: &Scene, site: &Site, id: &str) {
    let (recovered, plain) = (scene.at("recovered.pem"), scene.key("found"));
    let passphrase = format!("pass:{PASSPHRASE}");
    let arguments = ["pkey", "-in", &recovered, "-passin", &passphrase, "-out", &plain];
    assert!(std::process::Command::new("openssl").args(arguments).status().unwrap().success());
    scene.run("found", &["login"]).exits(DONE);
    scene.amend("found", id, "amended").exits(DONE);
    accept(scene, "rosa", id);

    let (pack, release, trust) = (scene.at("pack.zip"), scene.at("release"), scene.trust());
    scene.run("rosa", &["clear", id]).exits(DONE);
    scene.run("lena", &["export", id, "--out", &pack]).exits(DONE);
    scene.join("pilot", "admin", "ada");
    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "1.0"];
    scene.run("ada", &create).exits(DONE);
    scene.run("lena", &["release", "export", "pilot", "1.0", &release]).exits(DONE);
    for evidence in [&pack, &release] {
        attestry(&["verify", evidence, "--trust", &trust]).exits(DONE);
    }
    site.go("/verify");
    site.browser.wait("return document.documentElement.dataset.ready === 'yes'");
    site.browser.click("#own-key");
    judged(site, Path::new(&pack), "verified");
}
