//! `attestry witness`: the status table of C2SP tlog-witness, crashes, and cosigning a real service.

use std::{fs, path::Path};

use attestry_platform::keys::{LocalSigner, Signer as _};
use attestry_proof::{
    hash::Hash,
    log::{
        cosignature::cosigned_at,
        note::{KeyKind, Note, NoteSignature, NoteText, VerifierKey},
        tree::{consistency_path, root_of},
    },
    size::TreeSize,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};

use crate::cli::{
    scene::Scene,
    support::{Service, USAGE, attestry, program, text},
};
use crate::support::wait;

const ORIGIN: &str = "vendor.example/log";

fn signer(seed: u8) -> LocalSigner {
    LocalSigner::from_seed(&[seed; 32]).unwrap()
}

fn vkey(origin: &str, seed: u8) -> VerifierKey {
    VerifierKey::new(origin, KeyKind::Ed25519, signer(seed).public_key()).unwrap()
}

/// The first `size` leaves of one of several histories.
fn leaves(history: u8, size: u8) -> Vec<Hash> {
    (0..size).map(|leaf| Hash::of(&[history, leaf])).collect()
}

fn signed(origin: &str, seed: u8, size: usize, root: Hash) -> String {
    let text = NoteText::new(format!("{origin}\n{size}\n{}\n", STANDARD.encode(root.0))).unwrap();
    let line =
        NoteSignature::by(&vkey(origin, seed), &signer(seed).sign(text.to_be_signed()).unwrap())
            .unwrap();
    String::from_utf8(Note::new(text, vec![line]).unwrap().to_bytes()).unwrap()
}

fn checkpoint(leaves: &[Hash]) -> String {
    signed(ORIGIN, 1, leaves.len(), root_of(leaves))
}

fn request(old: u64, leaves: &[Hash]) -> String {
    let proof =
        if old == 0 { Vec::new() } else { consistency_path(leaves, TreeSize(old)).unwrap() };
    let proof: String = proof.iter().map(|hash| STANDARD.encode(hash.as_bytes()) + "\n").collect();
    format!("old {old}\n{proof}\n{}", checkpoint(leaves))
}

pub fn start(home: &Path, trust: &Path) -> Service {
    let state = home.join("witness");
    let arguments =
        ["--json", "witness", "--listen", "127.0.0.1:0", "--name", "lab.example/witness"];
    Service::run(
        program(&[&arguments[..], &["--data", text(&state), "--trust", text(trust)]].concat()),
        &state,
    )
}

/// Status, content type and body.
fn send(witness: &Service, path: &str, body: Option<&str>) -> (u16, String, String) {
    let url = format!("{}{path}", witness.url());
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(async {
        let client = reqwest::Client::builder().no_proxy().build().unwrap();
        let call =
            body.map_or_else(|| client.get(&url), |body| client.post(&url).body(body.to_owned()));
        let answer = call.send().await.unwrap();
        let kind = answer.headers().get("content-type").map(|it| it.to_str().unwrap().to_owned());
        (answer.status().as_u16(), kind.unwrap_or_default(), answer.text().await.unwrap())
    })
}

fn add(witness: &Service, body: &str) -> (u16, String, String) {
    send(witness, "/add-checkpoint", Some(body))
}

fn prepared() -> (tempfile::TempDir, std::path::PathBuf) {
    let home = tempfile::tempdir().unwrap();
    let trust = home.path().join("logs.policy");
    fs::write(&trust, format!("log {}\nquorum none\n", vkey(ORIGIN, 1))).unwrap();
    (home, trust)
}

#[test]
fn every_status_of_the_specification_is_answered() {
    let (home, trust) = prepared();
    let witness = start(home.path(), &trust);
    let latest = format!("/{}/checkpoint", Hash::of(ORIGIN.as_bytes()).to_hex());
    let (five, nine, hash) = (leaves(0, 5), leaves(0, 9), STANDARD.encode([7; 32]));
    let note = checkpoint(&five);
    let forged_line = checkpoint(&nine).lines().last().unwrap().to_owned();
    let before_any = [
        (400, String::new()),
        (400, format!("old 00\n\n{note}")),
        (400, format!("old +0\n\n{note}")),
        (400, format!("old 0\nnot base64\n\n{note}")),
        (400, format!("old 0\n{}\n{note}", format!("{hash}\n").repeat(64))),
        (400, format!("old 0\n{note}")),
        (400, format!("old 6\n\n{note}")),
        (404, format!("old 0\n\n{}", signed("other.example/log", 1, 5, root_of(&five)))),
        (403, format!("old 0\n\n{}", signed(ORIGIN, 2, 5, root_of(&five)))),
        (403, format!("old 0\n\n{note}{forged_line}\n")),
        (409, request(3, &five)),
        (422, format!("old 0\n{hash}\n\n{note}")),
        (422, format!("old 0\n\n{}", signed(ORIGIN, 1, 0, Hash([7; 32])))),
        (413, "x".repeat(200_000)),
    ];
    for (status, body) in before_any {
        assert_eq!(add(&witness, &body).0, status, "{:.300}", body);
    }
    assert_eq!(send(&witness, &latest, None).0, 404);
    assert_eq!(send(&witness, "/add-checkpoint", None).0, 405);
    assert_eq!(add(&witness, &request(0, &[])).0, 200);

    let unknown_line = signed(ORIGIN, 2, 5, root_of(&five)).lines().last().unwrap().to_owned();
    let (status, _, cosignature) = add(&witness, &format!("{}{unknown_line}\n", request(0, &five)));
    assert_eq!(status, 200);
    let key = VerifierKey::parse(witness.announced()["vkey"].as_str().unwrap()).unwrap();
    let cosigned = format!("{note}{cosignature}");
    assert!(cosigned_at(&Note::parse(cosigned.as_bytes()).unwrap(), &key).unwrap().unwrap() > 0);
    assert_eq!(send(&witness, &latest, None).2, cosigned);

    assert_eq!(
        add(&witness, &request(0, &nine)),
        (409, "text/x.tlog.size".to_owned(), "5\n".to_owned())
    );
    let after_five = [
        (422, format!("old 5\n\n{}", checkpoint(&leaves(1, 5)))),
        (422, request(5, &leaves(1, 9))),
        (422, format!("old 5\n\n{}", checkpoint(&nine))),
        (200, format!("old 5\n\n{note}")),
        (200, request(5, &nine)),
        (409, format!("old 5\n\n{note}")),
    ];
    for (status, body) in after_five {
        assert_eq!(add(&witness, &body).0, status, "{body}");
    }
}

#[test]
fn no_cosignature_leaves_before_its_checkpoint_is_stored() {
    let (home, trust) = prepared();
    let witness = start(home.path(), &trust);
    assert_eq!(add(&witness, &request(0, &leaves(0, 3))).0, 200);
    let stored = home.path().join("witness/checkpoints").join(Hash::of(ORIGIN.as_bytes()).to_hex());

    // The check passes and the write fails. Then the process dies, and leaves half a file.
    let unfinished = stored.with_extension("new");
    fs::create_dir(&unfinished).unwrap();
    let (status, _, body) = add(&witness, &request(3, &leaves(0, 6)));
    assert!(status == 500 && !body.contains('—'), "{status}: {body}");
    let key = witness.announced()["vkey"].clone();
    witness.kill();
    fs::remove_dir(&unfinished).unwrap();
    fs::write(&unfinished, &checkpoint(&leaves(0, 6))[..40]).unwrap();
    let witness = start(home.path(), &trust);
    assert_eq!(
        (&witness.announced()["vkey"], add(&witness, &request(0, &leaves(0, 6))).2),
        (&key, "3\n".to_owned())
    );

    // Of requests from one old size, exactly one is cosigned, and that one survives a kill.
    let statuses: Vec<u16> = std::thread::scope(|scope| {
        let witness = &witness;
        let racing: Vec<_> = (4..12)
            .map(|size| scope.spawn(move || add(witness, &request(3, &leaves(0, size))).0))
            .collect();
        racing.into_iter().map(|thread| thread.join().unwrap()).collect()
    });
    let winners: Vec<usize> =
        (4..).zip(&statuses).filter(|(_, status)| **status == 200).map(|(size, _)| size).collect();
    assert_eq!(winners.len(), 1, "{statuses:?}");
    witness.kill();
    let witness = start(home.path(), &trust);
    assert_eq!(add(&witness, &request(0, &leaves(0, 20))).2, format!("{}\n", winners[0]));
    witness.kill();

    let state = home.path().join("witness");
    let again =
        ["witness", "--listen", "127.0.0.1:0", "--data", text(&state), "--trust", text(&trust)];
    fs::write(&stored, "damaged").unwrap();
    attestry(&again).exits(USAGE);
    fs::remove_dir_all(stored.parent().unwrap()).unwrap();
    attestry(&again).exits(USAGE).says("second history");
}

#[test]
fn a_lab_cosigns_the_vendors_log() {
    let scene = Scene::new();
    let trust = scene.trust();
    let witness = start(scene.directory.path(), Path::new(&trust));
    let line = format!(
        "witness lab {} {}\nquorum lab\n",
        witness.announced()["vkey"].as_str().unwrap(),
        witness.url()
    );
    let (witnesses, strict) = (scene.at("witnesses.policy"), scene.at("strict.policy"));
    fs::write(&witnesses, &line).unwrap();
    fs::write(
        &strict,
        format!("log {}\n{line}", scene.service.announced()["log_key"].as_str().unwrap()),
    )
    .unwrap();
    let (directory, mut settings) = scene.killed();
    settings.extend(["--witnesses", &witnesses, "--witnesses-every", "1"].map(String::from));
    let scene = Scene::resumed(directory, settings);
    let synced = wait::until("the lab has cosigned", || {
        let run =
            scene.run("admin", &["sync", "--state", &scene.at("log.state"), "--trust", &strict]);
        (run.code == 0).then(|| run.json())
    });
    assert!(synced["witnessed_at"].is_string(), "{synced}");
}

#[test]
fn a_witness_adds_an_ml_dsa_key_whose_cosignatures_every_verifier_counts() {
    let scene = Scene::new();
    let (trust, state) = (scene.trust(), scene.path("witness"));
    let ed25519 = start(scene.directory.path(), Path::new(&trust)).announced()["vkey"].clone();
    let again =
        ["--json", "witness", "--listen", "127.0.0.1:0", "--data", text(&state), "--trust", &trust];
    let ml_dsa =
        Service::of(&[&again[..], &["--ml-dsa"]].concat(), &state).announced()["ml_dsa_vkey"]
            .clone();
    let witness = Service::of(&again, &state);
    assert_eq!(
        (&witness.announced()["vkey"], &witness.announced()["ml_dsa_vkey"]),
        (&ed25519, &ml_dsa)
    );

    let [log, ed25519, ml_dsa] =
        [&scene.service.announced()["log_key"], &ed25519, &ml_dsa].map(|it| it.as_str().unwrap());
    let (url, strict) = (witness.url(), scene.at("strict.policy"));
    fs::write(&strict, format!("log {log}\nwitness a {ed25519} {url}\nwitness b {ml_dsa} {url}\ngroup both all a b\nquorum both\n")).unwrap();
    let (directory, mut settings) = scene.killed();
    settings.extend(["--witnesses", &strict, "--witnesses-every", "1"].map(String::from));
    let scene = Scene::resumed(directory, settings);
    let sync = ["sync", "--state", &scene.at("log.state"), "--trust", &strict];
    wait::until("both keys have cosigned", || (scene.run("admin", &sync).code == 0).then_some(()));

    // The browser's own ML-DSA is independent of the library that signed.
    let note = wait::until("a cosigned checkpoint", || {
        Some(scene.get("/checkpoint")).filter(|it| it.len() > 3_000 && it.lines().count() == 7)
    });
    let browser = crate::cli::browser::Browser::start();
    browser.open(&format!("{}/verify.html", scene.url()));
    let script = browser.text("return document.scripts[0].textContent");
    let (body, end) = script.rsplit_once("})();").unwrap();
    browser.load(&format!("{body} Object.assign(window, {{ parsePolicy, judgeCheckpoint, parseCheckpoint, utf8 }}); }})();{end}"));
    let both = fs::read_to_string(&strict).unwrap();
    let judge = |note: &str, policy: &str| {
        let [note, policy] = [note, policy].map(serde_json::Value::from);
        browser.text(&format!(
            "return parsePolicy({policy}).then(it => judgeCheckpoint(parseCheckpoint(utf8({note}), 'it'), it, 'it'))\
             .then(it => it.seen.map(it => it.name).join(), error => error.message)"
        ))
    };
    let has_algorithm = browser.run("return crypto.subtle.generateKey('ML-DSA-44', false, ['sign']).then(() => true, () => false)");
    if has_algorithm == true {
        assert_eq!(judge(&note, &both), "a,b");
        let forged = note.replacen(&note[2_000..2_016], &"A".repeat(16), 1);
        assert!(judge(&forged, &both).contains("cosignature of b does not verify"));
    } else {
        assert!(judge(&note, &both).contains("this browser cannot verify"));
    }
    println!("the browser has ML-DSA: {has_algorithm}");

    // Its two keys are one witness, so they do not meet a quorum of two.
    let other = VerifierKey::new("other.example", KeyKind::Cosignature, signer(9).public_key());
    let other = other.unwrap();
    let two = both.replace("group both all a b", &format!("witness c {other}\ngroup both 2 a b c"));
    assert!(judge(&note, &two).contains("not cosigned by the witnesses"));

    let (directory, _) = scene.killed();
    attestry(&["fsck", "--data", text(&directory.path().join("log"))]).exits(0);
    witness.kill();
    fs::write(state.join("ml-dsa-44.seed"), [0; 32]).unwrap();
    assert!(attestry(&again).exits(USAGE).stdout.contains("not the key in ml-dsa-44.vkey"));
}
