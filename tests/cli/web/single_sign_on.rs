//! Staff who sign in through an identity provider read at once, and set up a key when they first sign.

use std::fs;

use crate::api::oidc::provider;

use serde_json::json;

use self::provider::RealProvider;
use super::{Site, passkeys::PASSPHRASE};
use crate::cli::{
    review::reviewed_program_with,
    support::{DONE, text},
};

fn sign_in(site: &Site) {
    site.on_another_device();
    site.press("a[href='/api/v1/oidc/login']", "Signed in");
    site.press("main a", "Review queue");
    // The provider is another host, and the page in between has no icon.
    site.browser.requests();
    site.complaints().retain(|complaint| !complaint.contains("favicon.ico"));
}

#[test]
fn a_reviewer_reads_without_a_key_and_sets_one_up_on_the_signing_page() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let provider = runtime.block_on(RealProvider::start());
    let alice =
        json!({ "groups": ["reviewers"], "email": "alice@example.org", "email_verified": true });
    runtime.block_on(provider.accounts(&json!({ "alice": alice })));
    let folder = tempfile::tempdir().unwrap();
    let settings = folder.path().join("oidc.toml");
    fs::write(folder.path().join("secret"), &provider.secret).unwrap();
    let written = format!(
        "issuer = '{}'\nclient_id = 'attestry-RS256'\nclient_secret_file = 'secret'\n\
         scopes = ['email', 'profile', 'groups']\n\
         [[grant]]\ngroup = 'reviewers'\nroles = ['reviewer']\nprogram = 'pilot'\n",
        provider.issuer
    );
    fs::write(
        &settings,
        written + "[[grant]]\ngroup = 'counsel'\nroles = ['legal']\nprogram = 'pliot'\n",
    )
    .unwrap();
    let scene = reviewed_program_with(&["--oidc", text(&settings)]);
    let report = crate::cli::doctor::doctor(&scene.path("log"), &["--oidc", text(&settings)]);
    assert!(report["single-sign-on"].ends_with("does not exist: pliot"), "{report:#?}");
    let id = scene.submission_of("cara");

    // At an IP address there are no passkeys, so the page asks for a passphrase.
    let site = Site::of(&scene);
    let browser = &site.browser;
    sign_in(&site);
    site.go(&format!("/review/{id}"));
    site.press("button[value=accept]", "Review and sign");
    site.is_ready("to-sign");
    site.is_sound("sign-first-key");
    site.choose_passphrase(PASSPHRASE, PASSPHRASE, "#make-key");
    browser.wait("return !document.getElementById('sign').disabled");
    browser.click("#sign");
    browser.wait("return document.getElementById('done')?.hidden !== true");
    let custody = scene.run("cara", &["custody", &id]).exits(DONE).json();
    assert_eq!(custody["submission"]["state"], "cleared", "{custody}");

    // On another device, single sign-on releases the key for the passphrase.
    sign_in(&site);
    site.go("/account");
    site.is_ready("account");
    browser.click("#use-passphrase");
    site.enter_passphrase(PASSPHRASE);
    site.reports("methods", "Used just now");
}
