//! Files at and past the limits, through every way into a service that has 1 GiB.

use std::{fs, process::Command};

use attestry_proof::{
    hash::Hash,
    payload::hold::{HeldByQuery, HoldScope},
};
use attestry_scrub::browser::framed;
use reqwest::Method;
use serde_json::json;

use super::site::{Engine, Site, Stores};
use crate::{
    api::{
        sessions::sign_in,
        support::{Call, Member, Work, cbor, hold, new_id},
        takedown::{matter_id, notice},
    },
    cli::support::names,
    support::wait::eventually,
};

const MEMORY_BYTES: u64 = 1 << 30;

/// A refusal is an answer too, but the service must give one.
async fn answered(way: &str, call: Call<'_>) {
    let started = std::time::Instant::now();
    let status =
        call.try_send().await.unwrap_or_else(|error| panic!("{way}: {error}")).status.as_u16();
    println!("  {way}: {status} in {:.1?}", started.elapsed());
    assert!(status < 500 && ![401, 403, 404, 405, 415, 429].contains(&status), "{way}: {status}");
}

/// Uploads a file in a page's form.
async fn upload(
    site: &Site,
    by: &Member,
    (path, field): (&str, &str),
    (name, bytes): (&str, &[u8]),
) {
    let browser = sign_in(&site.client, by).await;
    let part = |name: &str| format!("--end\r\ncontent-disposition: form-data; name={name}\r\n\r\n");
    let head = format!(
        "{}{}\r\n{}",
        part("csrf_token"),
        browser.csrf,
        part(&format!("{field}; filename=\"{name}\""))
    );
    let call = browser
        .call(&site.client, Method::POST, path)
        .header("content-type", "multipart/form-data; boundary=end");
    answered(path, call.body([head.as_bytes(), bytes, b"\r\n--end--\r\n"].concat())).await;
}

async fn before_signing(site: &Site, (name, bytes): (&str, &[u8])) {
    let (server, owner) = (&site.client, &site.cast.owner);
    let scan = server
        .post(format!("/api/v1/submissions/{}/findings", new_id()))
        .header("content-type", "application/cbor-seq");
    answered("scan", scan.body([cbor(&name.into()), cbor(&bytes.into())].concat()).by(owner)).await;
    let browser = sign_in(server, owner).await;
    for step in ["copies", "view", "check"] {
        let body = framed(&json!({ "files": [{ "name": name, "size": bytes.len() }] }), [bytes]);
        answered(
            step,
            browser.call(server, Method::POST, format!("/submissions/new/{step}")).body(body),
        )
        .await;
    }
}

async fn submitted(site: &Site, (name, bytes): (&str, &[u8])) {
    let (server, cast) = (&site.client, site.cast);
    let Ok(work) = Work::with_files(
        server,
        &cast.owner,
        [&[("request.txt", name.as_bytes())], &[(name, bytes)]],
    )
    .await
    else {
        panic!("refused")
    };
    work.attest(server, &cast.owner).await;
    let (browser, file) = (
        sign_in(server, &cast.officer).await,
        format!("/review/{}/files/{}", work.id, Hash::of(bytes)),
    );
    for page in ["", "/view"] {
        answered(
            &format!("file{page}"),
            browser.get(server, format!("{file}{page}?purpose=legal")),
        )
        .await;
    }
    let pack = json!({ "of": { "submissions": [work.id] }, "reader": "legal", "natives": true });
    answered("pack", server.post("/api/v1/packs?purpose=legal").json(&pack).by(&cast.officer))
        .await;
    eventually("its scan", async || {
        let custody = server
            .get(format!("/api/v1/submissions/{}/custody", work.id))
            .by(&cast.owner)
            .send()
            .await;
        custody.status(200).json().to_string().contains("\"scan\"").then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "a long sweep; tests/run --deep"]
async fn no_file_stops_the_service_an_erasure_or_a_hold() {
    let mut site = Site::start(Engine::Sqlite, Stores::Local).await;
    let (folder, script) = (
        site.home.path().join("limits"),
        concat!(env!("CARGO_MANIFEST_DIR"), "/crates/scrub/tests/files/limits/make.py"),
    );
    assert!(Command::new("python3").arg(script).arg(&folder).status().unwrap().success());
    let (names, cast) = (names(&folder), site.cast);
    assert_eq!(names.len(), 40);
    // One address may attach only so many files, and each start must cope with the earlier ones.
    for names in names.chunks(10) {
        site.restart_within(MEMORY_BYTES);
        let server = &site.client;
        let filed = server
            .post("/api/v1/notices")
            .json(&notice(server, "dsa-notice"))
            .send()
            .await
            .status(201)
            .json();
        let link = filed["link"].as_str().unwrap().strip_prefix(&server.url).unwrap();
        for name in names {
            println!("{name}");
            let file = (name.as_str(), &fs::read(folder.join(name)).unwrap()[..]);
            answered("attachment", server.post(format!("{link}/files?name={name}")).body(file.1))
                .await;
            before_signing(&site, file).await;
            submitted(&site, file).await;
            upload(&site, &cast.officer, ("/search", "like"), file).await;
            upload(&site, &cast.admin, ("/program/import", "file"), file).await;
        }
        let status = fs::read_to_string(format!("/proc/{}/status", site.node(0).id())).unwrap();
        println!("{}", status.lines().find(|line| line.starts_with("VmHWM")).unwrap());
    }
    let scope =
        HoldScope::Query(HeldByQuery { query: "shelf".parse().unwrap(), submissions: Vec::new() });
    site.register(&hold(&site.client, &cast.officer, matter_id(), scope), &cast.officer)
        .await
        .unwrap()
        .status(201);
    site.erase(cast.doomed[0]).await;
    site.health_becomes(200).await;
}
