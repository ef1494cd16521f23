//! The claimant's compact package: both verifiers accept it, and a dishonest service cannot make it say more than the log.

use std::fs;

use attestry_export::archive::PackWriter;
use attestry_proof::{
    cose::{SignedStatement, UnsignedStatement, statement::split_statements},
    hash::Hash,
    pack::combined::CombinedIndex,
};
use attestry_verify::{Arguments, Report};
use serde_json::json;

use super::page::{Files, Page};
use crate::api::{
    completeness::sync,
    matters::{open, text_of, unzipped, uphold},
    recipients::Taken,
    support::{Server, Step},
};

/// The package with these files, under an index that the service has signed.
fn signed_again(server: &Server, mut files: Files) -> Vec<u8> {
    let mut index = CombinedIndex::parse(&files.remove("index.json").unwrap()).unwrap();
    let earlier = SignedStatement::parse_entry(&files.remove("index.cose").unwrap()).unwrap();
    let mut archive = PackWriter::new(Vec::new());
    files.iter().for_each(|(path, bytes)| archive.add(path, bytes).unwrap());
    index.files = archive.written();
    let index = index.to_json();
    let unsigned = UnsignedStatement::new(earlier.header().clone(), Hash::of(&index)).unwrap();
    let signature = server.service.log().signers().service.sign(&unsigned.to_be_signed()).unwrap();
    archive.add("index.cose", &unsigned.attach(signature).entry_bytes()).unwrap();
    archive.add("index.json", &index).unwrap();
    archive.finish().unwrap()
}

fn verify(server: &Server, package: &[u8], with_state: bool) -> Report {
    let at = |name: &str| server.directory.path().join(name);
    fs::write(at("package.zip"), package).unwrap();
    let mut arguments = Arguments::of(vec![at("package.zip")], at("log.policy"));
    arguments.status = with_state.then(|| at("log.state"));
    attestry_verify::run(&arguments).unwrap()
}

#[track_caller]
fn assert_says(report: &Report, is_verified: bool, words: &str) {
    let text = report.to_text(false);
    let line = Vec::from_iter(text.split_whitespace()).join(" ");
    assert!(report.verified == is_verified && line.contains(words), "{words}: {text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn it_proves_each_status_and_no_other() {
    let taken = Taken::new().await;
    let (server, officers, ids) =
        (taken.server(), &taken.officers, taken.works.each_ref().map(|it| it.id));
    let case = open(server, &officers.first, "trade-secret").await;
    let export = async |reader: &str, query: &str| {
        let request = json!({ "of": { "case": case }, "reader": reader });
        let call = server.post(format!("/api/v1/packs?purpose=case{query}")).json(&request);
        call.by(&officers.first).send().await
    };
    uphold(officers, case, &ids.map(|it| it.to_string())).await;
    server.step(&officers.first, case, &Step::new("propagating", "stays-locked")).await;
    server.settle().await;
    export("legal", "&compact=true").await.status(400);
    let earlier = json!({ "of": { "case": case }, "reader": "claimant", "at": 20 });
    let call = server.post("/api/v1/packs?purpose=case").json(&earlier).by(&officers.first);
    assert!(call.send().await.status(400).json().to_string().contains("as it is now"));
    let full = unzipped(&export("claimant", "").await.status(200).body);
    let package = export("claimant", "&compact=true").await.status(200).body;
    let files = unzipped(&package);
    let [one, other] = ids.map(|id| format!("submissions/{id}.cose"));
    assert!(files[&one].len() * 10 < full[&one.replace(".cose", ".zip")].len());
    assert!(full.keys().filter(|it| it.starts_with("matter/")).all(|it| files.contains_key(it)));
    assert!(text_of(&files["matter/response.pdf"]).contains("in the full form of this package"));
    let table = String::from_utf8_lossy(&files["submissions.csv"]).into_owned();
    assert!(ids.iter().all(|id| table.contains(&format!("{id},quarantined,"))), "{table}");

    sync(officers).await;
    let mut page = Page::open();
    page.trust(server.directory.path().join("log.policy").to_str().unwrap());
    assert_says(
        &verify(server, &package, false),
        true,
        "2 quarantined; whether these are the latest was not checked",
    );
    assert_says(
        &verify(server, &package, true),
        true,
        "2 quarantined; the state file has no other status",
    );
    page.judge(&package).verified().shows("quarantined");
    page.pictures("compact");

    let with = |bytes: Vec<u8>| {
        let mut files = files.clone();
        files.insert(one.clone(), bytes);
        signed_again(server, files)
    };
    let statuses = split_statements(&files[&one], 100).unwrap();
    let (last, earlier) = statuses.split_last().unwrap();
    let (statement, attached) = SignedStatement::parse(last).unwrap();
    let (_, theirs) = SignedStatement::parse(earlier[0]).unwrap();
    let altered = |change: &dyn Fn(&mut attestry_proof::cose::Attachments)| {
        let mut attached = attached.clone();
        change(&mut attached);
        attached.encode(&statement).unwrap()
    };
    let mut reworded = last.to_vec();
    let word = reworded.windows(11).position(|it| it == b"quarantined").unwrap();
    reworded[word] = b'Q';
    for (name, bytes) in [
        ("another's statuses", files[&other].clone()),
        ("another order", [*last, earlier[0]].concat()),
        ("twice", [*last, *last].concat()),
        ("cut off", last[..last.len() - 1].to_vec()),
        ("another payload", reworded),
        ("no payload", altered(&|it| it.payload = None)),
        ("no receipt", altered(&|it| it.receipts.clear())),
        ("another receipt", altered(&|it| it.receipts.clone_from(&theirs.receipts))),
        ("no status", files["statements/0000000000.cose"].clone()),
    ] {
        let forged = with(bytes);
        assert_says(&verify(server, &forged, false), false, &format!("submission {}", ids[0]));
        assert_eq!(page.judge(&forged).verdict, "failed", "{name}");
    }
    // Only the log shows an omission.
    for (bytes, said) in
        [(earlier[0].to_vec(), "1 cleared"), (Vec::new(), "1 without a public status")]
    {
        let short = with(bytes);
        assert_says(&verify(server, &short, false), true, said);
        assert_says(&verify(server, &short, true), false, "which sets the status to quarantined");
    }
}
