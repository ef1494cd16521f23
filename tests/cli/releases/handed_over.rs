//! What a consumer has on disk: no words of the contractor, and nothing that takes unbounded memory to read.

use std::{fs, process::Command};

use serde_json::json;

use super::{Released, codes, copied};
use crate::cli::{
    page::Page,
    review::reviewed_program,
    support::{DONE, REFUSED, attestry, finish, names, program},
};

/// From the answers of the scene's contractors, and from their invitations.
const PRIVATE: [&str; 9] = [
    "Haldenbrook",
    "Tomas Reyes",
    "A colleague in purchasing",
    "Logistics manager",
    "Calendar entries",
    "quotes behind table 2",
    "Ingrid Aasland",
    "cara@example.org",
    "\"NO\"",
];

#[test]
fn directory_and_proof_have_signed_facts_and_no_words_of_the_contractor() {
    let released = Released::taken_along();
    let Released { scene, ids } = &released;
    let file = scene.at(&format!("release/submissions/{}/request/request/mail.txt", ids[0]));
    let (release, proof, trust) =
        (scene.at("release"), scene.at("proof"), scene.at("trust.policy"));
    attestry(&["release", "prove", &release, &file, "--out", &proof, "--trust", &trust])
        .exits(DONE);
    for folder in [scene.path("release"), scene.path("proof")] {
        for name in names(&folder).iter().filter(|name| folder.join(name).is_file()) {
            let text = String::from_utf8_lossy(&fs::read(folder.join(name)).unwrap()).into_owned();
            assert_eq!(PRIVATE.iter().find(|words| text.contains(**words)), None, "{name}");
        }
    }
    let (code, report) = released.verify(&scene.path("release"), &[]);
    let facts = &report["release_facts"][0];
    let counts = (&facts["signed_by_contractor"], &facts["vouched_by_service"]);
    assert_eq!((code, counts), (DONE, (&json!(2), &json!(0))), "{report}");
}

#[test]
fn contractors_see_what_consumers_receive_before_they_sign() {
    let scene = reviewed_program();
    let shown = scene.submit(&scene.url(), "out", &["--yes"]).exits(DONE).stdout;
    let (_, section) = shown.split_once("what consumers receive").expect(&shown);
    assert!(
        section.contains("onet-soc 11-3071.00") && section.contains("Consent to training"),
        "{section}"
    );
    assert_eq!(PRIVATE.iter().find(|words| section.contains(**words)), None);
}

#[test]
fn a_part_that_was_blown_up_is_refused_in_bounded_memory() {
    let released = Released::taken_along();
    let scene = &released.scene;
    let (trust, url, key) = (scene.at("trust.policy"), scene.url(), scene.key("lab"));
    let genesis = "statements/00000000-genesis.cose";
    for (number, part) in
        ["openings.jsonl", "attestations.cose", "members.jsonl", "checkpoint", genesis]
            .iter()
            .enumerate()
    {
        let directory = copied(&scene.path("release"), &scene.path(&format!("blown-{number}")));
        fs::File::options()
            .write(true)
            .open(directory.join(part))
            .unwrap()
            .set_len(6 << 30)
            .unwrap();
        let directory = directory.to_str().unwrap();
        let verify = ["verify", directory, "--trust", &trust, "--jobs", "1"];
        for arguments in [&verify[..], &["purge", directory, "--server", &url, "--key", &key]] {
            let mut limited = Command::new("sh");
            limited.args(["-c", "ulimit -d 400000 && exec \"$@\"", "sh"]);
            let inner = program(arguments);
            limited.arg(inner.get_program()).args(inner.get_args());
            limited.stdout(std::process::Stdio::piped()).stderr(std::process::Stdio::piped());
            let run = finish(limited);
            let is_noticed =
                [1, 2].contains(&run.code) || run.code == DONE && run.stderr.contains("warning:");
            assert!(is_noticed, "{part}, {}: {}", arguments[0], run.stderr);
        }
    }
    let (code, report) = released.verify(&scene.path("blown-0"), &[]);
    assert_eq!(code, REFUSED);
    assert!(codes(&report).contains(&"unreadable"), "{report}");
}

#[test]
fn a_trust_policy_is_read_however_it_was_saved() {
    let released = Released::taken_along();
    let scene = &released.scene;
    let windows =
        format!("\u{feff}{}", fs::read_to_string(scene.path("trust.policy")).unwrap().trim_end());
    let windows = windows.replace('\n', "\r\n");
    let wide: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let file =
        scene.path(&format!("release/submissions/{}/request/request/mail.txt", released.ids[0]));
    let parts = ["openings.jsonl", "attestations.cose", "checkpoint"]
        .map(|name| scene.path("release").join(name));
    for saved in [windows.into_bytes(), wide] {
        fs::write(scene.path("trust.policy"), saved).unwrap();
        assert_eq!(released.verify(&scene.path("release"), &[]).0, DONE);
        scene
            .run("lab", &["release", "list", "pilot", "--trust", &scene.at("trust.policy")])
            .exits(DONE);
        let page = Page::open();
        page.trust(&scene.at("trust.policy"));
        for part in parts.iter().chain([&file]) {
            page.browser.choose("#pack-file", part);
        }
        page.browser.wait("return document.body.innerText.includes('The contractor attested that the statement commits')");
        assert!(
            page.browser
                .text("return document.getElementById('verdict').innerText")
                .contains("Verified")
        );
    }
}
