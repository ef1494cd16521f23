//! Two officers answer a demand letter from one page, and a consumer deletes work without editing a file.

use std::{collections::BTreeSet, fs};

use futures_util::{StreamExt as _, stream};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{START, Site, office::sign};
use crate::api::{
    clock,
    matters::{assert_verifies, letter, text_of, unzipped},
    organizations::work,
    recipients::Taken,
    sessions::sign_in,
    support::{Server, hold, hold_on},
    takedown::matter_id,
};

const GROUND: &str = "Trade secret or breach of confidence";
/// Counts the pages that are loaded, and the clicks and chosen files on them. Signing in and out is not counted.
const COUNT: &str = "
    const count = (name) => localStorage.setItem(name, Number(localStorage.getItem(name)) + 1);
    if (!['/', '/sign-in'].includes(location.pathname)) {
        count('pages');
        addEventListener('click', ({ target }) => target.closest('main') && count('clicks'), true);
        addEventListener('change', ({ target }) => target.type === 'file' && count('clicks'), true);
    }";

/// 200 submissions in two programs. Returns the three for the end client, which no file names.
async fn submissions(server: &Server) -> BTreeSet<Uuid> {
    let owners = &[
        server.person(&["contractor"], "cara@example.org").await,
        server.person_in("main", &["contractor"], "carl@example.org").await,
    ];
    let made = stream::iter(0..200_usize).map(|number| async move {
        let client = match number {
            7 => "Halvorsen Freight Ltd",
            90 => "HALVORSEN FREIGHT A/S",
            161 => "Halvorsen Freight Limited",
            _ => ["Halvorsen Dental", "Ebbwater Freight", "Tarnolith", "Deer", "Madame Oy"]
                [number % 5],
        };
        let work = work(
            server,
            &owners[number % 2],
            "Corvane",
            json!({ "named": client }),
            &format!("Route plan {number}."),
        )
        .await;
        [7, 90, 161].contains(&number).then_some(work.id)
    });
    let theirs = made.buffered(8).collect::<Vec<_>>().await.into_iter().flatten().collect();
    while server.service.follow_log().await.unwrap()
        || server.service.intake.read_texts().await.unwrap()
    {}
    theirs
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_letter_is_answered_and_the_reply_sent_in_four_pages_and_twenty_clicks() {
    let server = clock::start().await;
    let theirs = submissions(&server).await;
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name);
    let lena = server.person_in("operations", &["legal"], "lena@example.org").await;
    lena.write_key(&path("lena.pem"));
    server.person_in("operations", &["legal"], "leo@example.org").await.write_key(&path("leo.pem"));
    fs::write(path("letter.pdf"), letter()).unwrap();
    fs::write(path("empty.pdf"), "").unwrap();
    let site = Site::at(server.url.clone());
    let browser = &site.browser;
    let shows = |text: &str| {
        browser.wait(&format!("return document.body.innerText.includes({})", json!(text)))
    };
    let on_each_page = |source: &str| {
        browser.devtools(
            "Page.addScriptToEvaluateOnNewDocument",
            json!({ "source": format!("{{ {source} }}") }),
        )
    };

    // A wrong file is named, and what was typed stays.
    site.sign_in("/cases", path("lena.pem").to_str().unwrap());
    site.shows("Cases");
    browser.write("#claimant", "Vane & Orr");
    browser.choose("#letter", &path("empty.pdf"));
    browser.click("#letter-form button");
    shows("empty.pdf: the file is empty");
    site.refused(400, "/cases/letter");
    assert_eq!(browser.text("return document.getElementById('claimant').value"), "Vane & Orr");
    site.is_sound("letter-refused");

    on_each_page(COUNT);
    site.go("/cases");
    browser.wait("return document.getElementById('claimant').value === 'Vane & Orr'");
    browser.choose("#letter", &path("letter.pdf"));
    site.press("#letter-form button", GROUND);
    let found = browser.run(
        "return [...document.querySelectorAll('#choose [name=concerned]')].map(it => it.value)",
    );
    assert_eq!(serde_json::from_value::<BTreeSet<Uuid>>(found).unwrap(), theirs);
    site.is_sound("letter-matches");
    browser.click("#take-all");
    site.press("button[value=upheld]", "Uphold");
    browser.click("#why-secret-shown");
    browser.write("#text", "The plans are the claimant's.");
    site.is_sound("letter-uphold");
    site.press("#action form button", "Review and sign");
    assert!(
        browser
            .text("return document.getElementById('warning').innerText")
            .contains("Nothing can be erased before")
    );
    site.is_sound("letter-sign");
    sign(&site, GROUND);
    for id in &theirs {
        assert_eq!(server.service.ledger().legal().matters_on(*id).await.unwrap().holds, 1);
    }
    browser.click("#exclusion button");
    shows("Are these the same organization?");
    site.is_sound("letter-question");
    browser.click("form:has([name=other][value='Halvorsen Dental']) button[value=unrelated]");
    browser.wait("return document.querySelectorAll('#action form').length === 1");
    browser.click("#action button[value=same]");
    browser.wait("return document.querySelector('dialog[open]') === null");
    shows("Excluded");
    let page = site.path();
    site.press(".top form[action='/sign-out'] button", START);

    let later = 21 * 86_400;
    clock::wait(&server, later);
    on_each_page(&format!("const now = Date.now; Date.now = () => now() + {later}000"));
    site.sign_in("/cases", path("leo.pem").to_str().unwrap());
    shows("Vane & Orr");
    site.press(&format!("tbody a[href='{page}']"), GROUND);
    browser.click("form[action$='/approval'] button");
    sign(&site, GROUND);
    browser.click("#release-and-erase button");
    sign(&site, GROUND);
    let case = page.rsplit('/').next().unwrap().parse().unwrap();
    server
        .until("the case closes", async || {
            server.service.catch_up().await.unwrap();
            (server.case(&lena, case).await["case"]["state"] == "closed").then_some(())
        })
        .await;
    shows("Download certificate of erasure");
    site.is_sound("letter-erased");
    browser.click("#edit-reply");
    browser.wait("return document.getElementById('reply-form') !== null");
    browser.write("#address", "Vane & Orr, 1 Quay Street");
    let described = theirs.first().unwrap();
    browser.write(&format!("#description-{described}"), "Route plan for the northern depots");
    browser.write(&format!("#exhibit-{described}"), "Exhibit A");
    site.is_sound("letter-reply");
    browser.click("#reply-form button");
    shows("Route plan for the northern depots");
    fs::create_dir(path("saved")).unwrap();
    browser.devtools(
        "Browser.setDownloadBehavior",
        json!({ "behavior": "allow", "downloadPath": path("saved") }),
    );
    browser.click("#package button[value=claimant-compact]");
    let is_zip = |path: &std::path::PathBuf| path.extension().is_some_and(|it| it == "zip");
    let saved = crate::cli::takedown::until("the package", || {
        fs::read_dir(path("saved")).unwrap().map(|it| it.unwrap().path()).find(is_zip)
    });

    browser.wait(
        "return document.querySelector('#package .export-progress:not([hidden]) progress')?.value === 1",
    );
    browser.click("#with-package");
    browser.click("#sent-form button");
    browser.wait("return document.getElementById('sent-list') !== null");
    site.is_sound("letter-sent");
    let [pages, clicks] = ["pages", "clicks"]
        .map(|name| browser.run(&format!("return Number(localStorage.{name})")).as_u64().unwrap());
    println!("{pages} pages, {clicks} clicks");
    assert!(
        (1..=4).contains(&pages) && (1..=20).contains(&clicks),
        "{pages} pages, {clicks} clicks"
    );
    let package = fs::read(saved).unwrap();
    assert_verifies(&server, &package).await;
    let matter = &server.case(&lena, case).await["matter"];
    assert_eq!(matter["sent"][0]["package"], attestry_proof::hash::Hash::of(&package).to_hex());
    assert_eq!(matter["awaiting_message"], json!([]));
    let response = text_of(&unzipped(&package)["matter/response.pdf"]);
    for words in
        ["1 Quay Street", "We have erased 3 submissions", "Route plan for the northern depots"]
    {
        assert!(response.contains(words), "{words} is not in {response}");
    }
    assert!(
        text_of(&unzipped(&package)["matter/certificate.pdf"]).contains("Erased 3 submissions")
    );
    for id in theirs {
        assert!(server.service.ledger().submission(id).await.unwrap().unwrap().erased);
    }
    let listed = server.get("/api/v1/organizations").by(&lena).send().await.status(200).json();
    assert!(
        listed["organizations"][0]["excluded"] == true
            && listed.to_string().to_lowercase().contains("halvorsen freight"),
        "{listed}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_consumer_gets_lists_without_the_deleted_work_and_with_the_preserved() {
    let taken = Taken::new().await;
    let (server, officer) = (taken.server(), &taken.officers.first);
    let [deleted, kept] = taken.works.each_ref().map(|work| work.id.to_string());
    let session = sign_in(server, &taken.lab).await;
    let call = session.call(server, reqwest::Method::GET, "/releases/1.0/download");
    let release = unzipped(&call.send().await.status(200).body);
    server
        .send(&hold(server, officer, matter_id(), hold_on(&[taken.works[1].id])), officer)
        .await
        .status(201);
    let case = taken.officers.objected(&taken.works[0]).await;
    taken.officers.reaches(case, "propagating").await;
    let folder = tempfile::tempdir().unwrap();
    let key = folder.path().join("lab.pem");
    taken.lab.write_key(&key);
    let site = Site::at(server.url.clone());
    site.sign_in(&format!("/removals/{case}/1.0"), key.to_str().unwrap());
    site.browser.wait(
        "return document.readyState === 'complete' && document.getElementById('lists') !== null",
    );
    site.browser.run("window.made = {}; const url = URL.createObjectURL; URL.createObjectURL = (blob) => { const at = url(blob); made[at] = blob; return at; }");
    for name in ["tasks.jsonl", "files.jsonl", "openings.jsonl", "SHA256SUMS"] {
        let (_, old) = release.iter().find(|(path, _)| path.ends_with(name)).unwrap();
        fs::write(folder.path().join(name), old).unwrap();
        site.browser.run("document.getElementById('lists').value = ''");
        site.browser.choose("#lists", &folder.path().join(name));
        let link = format!("document.querySelector('a[download=\"{name}\"]')");
        site.browser.wait(&format!("return {link} !== null"));
        let expected = String::from_iter(
            str::from_utf8(old)
                .unwrap()
                .split_inclusive('\n')
                .filter(|line| !line.contains(&deleted)),
        );
        assert!(expected.contains(&kept));
        assert_eq!(
            site.browser.run(&format!("return made[{link}.href].text()")),
            Value::from(expected),
            "{name}"
        );
    }
    site.is_sound("deletion-lists");
}
