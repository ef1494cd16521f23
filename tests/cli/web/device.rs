//! Anonymizing on the device: what leaves it, and what happens when the module fails.

use std::{fs, io::Read as _, path::Path};

use attestry_proof::hash::Hash;
use attestry_scrub::browser::INTERFACE;
use base64::{
    Engine as _,
    engine::general_purpose::{STANDARD_NO_PAD, URL_SAFE_NO_PAD},
};
use serde_json::json;

use super::{
    Site,
    mishaps::{answer, answer_all, choose, describe, finish, go_to},
    submit::{NEW, begins, is_anonymized, says},
    view::{choose_party, decide, is_shown, open_file, shows_text, test_file},
};
use crate::cli::{
    model::install_script,
    proxy::Proxy,
    review::reviewed_program_with,
    scene::Scene,
    support::{DONE, Service, USAGE, attestry, text},
    takedown::until,
};

/// Where `.ci/browser-module` puts it.
pub const MODULE: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/../browser");

/// A name model that knows one company, at the start of a passage.
const MODEL: &str = r#"#!/bin/sh
[ "$1" = serve ] || exit 0
echo 'attestry-names 1'
while read -r line; do case "$line" in '') ;; Vexlund*) echo 0,13,PER ;; *) echo ;; esac; done
"#;

/// The worker dies at the next `window.crashes` requests, and at each one that has the file `fatal.txt`.
const CRASH: &str = "
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = async function (message) {
        const dies = message.operation === 'copies' && (window.crashes-- > 0 || (await message.request.text()).includes('fatal.txt'));
        if (!dies) return post.call(this, message);
        this.terminate();
        this.dispatchEvent(new ErrorEvent('error'));
    }";

/// Bytes as they are, as UTF-16, in hex, percent-encoded, as a JSON array, and in both base64 alphabets at each alignment.
fn encodings(secret: &[u8]) -> Vec<Vec<u8>> {
    let each = |form: fn(&u8) -> String| {
        secret.iter().map(form).collect::<String>().trim_matches(',').into()
    };
    let wide = secret.iter().flat_map(|byte| [*byte, 0]).collect();
    let mut forms = vec![
        secret.to_vec(),
        wide,
        hex::encode(secret).into(),
        each(|it| format!("%{it:02x}")),
        each(|it| format!("{it},")),
    ];
    for rest in [secret, &secret[1..], &secret[2..]] {
        forms.extend(
            [STANDARD_NO_PAD, URL_SAFE_NO_PAD]
                .map(|it| it.encode(&rest[..rest.len() / 3 * 3]).into_bytes()),
        );
    }
    forms
}

/// The recorded requests in lower case, followed by the content of each ZIP entry and PDF stream in them.
pub fn unpacked(recorded: &[u8]) -> Vec<u8> {
    let mut all = recorded.to_vec();
    let length = |at: usize| usize::from(u16::from_le_bytes([recorded[at], recorded[at + 1]]));
    let entries = memchr::memmem::find_iter(recorded, b"PK\x03\x04")
        .map(|at| at + 30 + length(at + 26) + length(at + 28));
    let streams = memchr::memmem::find_iter(recorded, b"stream\nx").map(|at| at + 9);
    for packed in entries.chain(streams).filter_map(|start| recorded.get(start..)) {
        let _stored_or_cut = flate2::read::DeflateDecoder::new(packed).read_to_end(&mut all);
    }
    all.to_ascii_lowercase()
}

pub fn has(sent: &[u8], secret: &[u8]) -> bool {
    encodings(secret)
        .iter()
        .any(|form| memchr::memmem::find(sent, &form.to_ascii_lowercase()).is_some())
}

/// Whether the requests have a file's bytes or its hash.
pub fn has_file(sent: &[u8], path: &Path) -> bool {
    let bytes = fs::read(path).unwrap();
    let hash = Hash::of(&bytes);
    // A plan names a file by the first six bytes of its hash.
    [&bytes[..], &hash.0[..9], &hash.to_hex().as_bytes()[..12]].iter().any(|it| has(sent, it))
}

#[test]
fn a_module_that_does_not_run_uploads_nothing_until_the_contractor_consents() {
    let (folder, proxy) = (tempfile::tempdir().unwrap(), Proxy::lay());
    let module = ["--browser-module", text(folder.path())];
    fs::write(
        folder.path().join("anonymizer.js"),
        "onmessage = () => postMessage({ failure: 'CompileError' })",
    )
    .unwrap();
    fs::write(folder.path().join("anonymizer.wasm"), "\0asm of another release").unwrap();
    let data = folder.path().join("data");
    let refused = attestry(
        &[&["serve", "--listen", "127.0.0.1:0", "--data", text(&data)], &module[..]].concat(),
    );
    assert!(refused.exits(USAGE).stderr.contains("not the browser module of this release"));
    let wasm = format!("\0asm{INTERFACE}");
    fs::write(folder.path().join("anonymizer.wasm"), &wasm).unwrap();

    let scene = reviewed_program_with(&[&proxy.settings()[..], &module].concat());
    let site = Site::of(&scene);
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    let served = format!(
        "return fetch('/assets/anonymizer-{}.wasm').then(async it => [await it.text(), it.headers.get('content-security-policy')])",
        Hash::of(wasm.as_bytes())
    );
    assert_eq!(
        site.browser.run(&served),
        json!([wasm, "default-src 'none'; script-src 'wasm-unsafe-eval'"])
    );
    let document = test_file("cases/parties/qr.docx");
    choose(&site, "deliverable", &document);
    describe(&site, &scene, ("memo.txt", "A memo.\n"));
    proxy.record();
    site.browser.click("#anonymize-go");
    says(&site, "nothing was uploaded");
    says(&site, "may breach an NDA");
    let leaks = || {
        let sent = unpacked(&proxy.recorded());
        // The name is only in the compressed parts of the document.
        [has(&sent, b"Brinewell"), has_file(&sent, &document)]
    };
    assert_eq!(leaks(), [false; 2]);
    site.browser.click("#upload-go");
    is_anonymized(&site);
    is_shown(&site);
    assert_eq!(leaks(), [true; 2]);
    answer_all(&site);
    assert!(
        site.browser
            .text("return document.getElementById('statements').textContent")
            .contains(r#""originals":"uploaded""#)
    );
}

#[test]
#[ignore = "needs the module that .ci/browser-module builds"]
fn only_copies_leave_the_device_and_the_second_pass_returns_to_the_view() {
    let (models, proxy) = (tempfile::tempdir().unwrap(), Proxy::lay());
    install_script(models.path(), MODEL);
    let settings = [&proxy.settings()[..], &["--browser-module", MODULE]].concat();
    let scene = Scene::served_by(|data| {
        Service::start_in(
            data,
            &settings,
            &[("ATTESTRY_MODEL_DIR", text(models.path()).to_owned())],
        )
    });
    scene.open("pilot", "reviewed");
    scene.join("pilot", "contractor", "cara");
    scene.run("admin", &["program", "originals", "pilot", "--forbid"]).exits(DONE);
    let site = Site::of(&scene);
    let browser = &site.browser;
    proxy.record();
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    // It shows "Project Globodyne" and an IBAN.
    image::open(test_file("picture/screen-200.png"))
        .unwrap()
        .into_rgb8()
        .save(scene.path("screen.jpg"))
        .unwrap();
    choose(&site, "deliverable", &scene.path("screen.jpg"));
    let originals =
        ["qr.docx", "font.xlsx", "white-run.pptx", "logo-signature.pdf", "../../pdf/password.pdf"];
    let mut originals = originals
        .map(|name| test_file(&format!("cases/parties/{name}")).canonicalize().unwrap())
        .to_vec();
    originals.iter().for_each(|file| choose(&site, "deliverable", file));
    let memo = "Vexlund Orrow, as usual, has the lowest price.\n\nIt sells to Brinewell under Globodyne.\n";
    describe(&site, &scene, ("Brinewell memo.txt", memo));
    originals.push(scene.path("Brinewell memo.txt"));
    answer(
        &site,
        "title=Advice to Brinewell|request=Please advise Brinewell.|names=Brinewell\nGlobodyne\nUnmentioned Holdings",
    );
    browser.click("#anonymize-go");
    says(&site, "When you send the copies, they leave this device with the anonymized title");
    assert_eq!(browser.text("return document.querySelector('#unread ul').innerText"), "screen.jpg");
    assert_eq!(browser.run("return document.querySelector('[value=unchanged]')"), json!(null));
    answer(&site, "refused-0=omit");
    open_file(&site, ".pdf");
    browser.wait("return document.querySelector('[data-painted]') !== null");
    site.is_sound("submit-second-pass");
    assert!(
        !has(&unpacked(&proxy.recorded()), b"lowest price"),
        "no copy leaves before the consent"
    );
    choose_party(&site, "Vexlund Orrow");
    says(&site, "May be a person");

    is_anonymized(&site);
    choose_party(&site, "Vexlund Orrow");
    says(&site, "Found by the service’s check");
    says(&site, "screen.jpg: Text in an image was overwritten with bars");
    decide(&site, "Vexlund Orrow", "replace");
    is_anonymized(&site);
    site.keys("#outcome [required]", "The white text is a label.");
    answer_all(&site);
    let id = finish(&site);
    let custody = until("the service's scan", || {
        Some(scene.run("cara", &["custody", &id]).exits(DONE).json().to_string())
            .filter(|it| it.contains(r#""kind":"scan""#))
    });
    assert!(custody.contains("\"same\""), "the service reproduces the device's report: {custody}");

    let sent = unpacked(&proxy.recorded());
    assert!(has(&sent, b"lowest price") && has(&sent, b"<w:body>"), "the copies were recorded");
    for name in ["Brinewell", "brinewell", "Globodyne", "Unmentioned", "stand_in\"", "password.pdf"]
    {
        assert!(!has(&sent, name.as_bytes()), "{name} has left the device");
    }
    for original in originals {
        assert!(!has_file(&sent, &original), "{} has left the device", original.display());
    }
}

#[test]
#[ignore = "needs the module that .ci/browser-module builds"]
fn files_and_decisions_survive_a_crashed_worker() {
    let scene = reviewed_program_with(&["--browser-module", MODULE]);
    let site = Site::of(&scene);
    let browser = &site.browser;
    site.sign_in(NEW, &scene.key("cara"));
    begins(&site);
    browser.run(CRASH);
    describe(&site, &scene, ("memo.txt", "Quillmere pays.\n"));
    answer(&site, "names=Quillmere");
    browser.click("#anonymize-go");
    is_anonymized(&site);
    browser.run("window.crashes = 1");
    decide(&site, "Quillmere", "redact");
    browser.click("#view-copy");
    shows_text(&site, "[REDACTED] pays.");

    go_to(&site, "describe");
    fs::write(scene.path("fatal.txt"), "Quillmere\n").unwrap();
    choose(&site, "deliverable", &scene.path("fatal.txt"));
    go_to(&site, "anonymize");
    browser.click("#anonymize-go");
    says(&site, "fatal.txt\n\nThis device could not process this file");
    shows_text(&site, "[REDACTED] pays.");
    assert_eq!(
        browser.requests().iter().find(|url| url.ends_with("/copies") || url.ends_with("/view")),
        None
    );
}
