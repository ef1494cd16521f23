//! Officers find submissions by the text in their files, by their contractor, and by example.

use attestry_proof::hash::Hash;
use attestry_service::intake::sketch::Sketch;
use serde_json::{Value, json};
use sqlx::{Connection as _, SqliteConnection};
use uuid::Uuid;

use super::Scene;
use crate::api::support::{Member, Server, Work, stopped};

const SHEET: &[u8] = include_bytes!("../../../crates/scrub/tests/files/cases/hidden-rates.xlsx");
const MEMO: &[u8] = include_bytes!(
    "../../../docs/samples/01-board-memo/deliverable/Board memo - cold storage.docx"
);
/// The same memo, converted by LibreOffice.
const MEMO_PDF: &[u8] = include_bytes!("board-memo.pdf");
/// The head of a program, for which there is no reader.
const OPAQUE: &[u8] = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0\x02\0\x3e\0\x01\0\0\0";

async fn work(scene: &Scene, owner: &Member, files: &[(&str, &[u8])]) -> Work {
    let request = [("request.txt", b"Please do it.".as_slice())];
    let work = Work::with_files(&scene.server, owner, [request.as_slice(), files]).await;
    let Ok(work) = work else { panic!("the files were refused") };
    work.attest(&scene.server, owner).await;
    work
}

/// Searches once everything is indexed, however long that takes.
async fn search(scene: &Scene, by: &Member, request: Value) -> Value {
    let service = &scene.server.service;
    while service.follow_log().await.unwrap() || service.intake.read_texts().await.unwrap() {}
    let call = scene.server.post("/api/v1/searches/content?purpose=legal").json(&request).by(by);
    call.send().await.status(200).json()
}

async fn by_words(scene: &Scene, words: &str) -> Value {
    search(scene, &scene.first, json!({ "search": { "words": words } })).await
}

fn ids(answer: &Value) -> Vec<Uuid> {
    let found = answer["search"]["found"].as_array().unwrap().iter();
    found.map(|it| it["submission"].as_str().unwrap().parse().unwrap()).collect()
}

#[tokio::test]
async fn words_in_files_are_found_with_a_snippet_and_what_is_unreadable_is_named() {
    let scene = Scene::new().await;
    let kai = scene.server.person(&["contractor"], "kai@example.org").await;
    let memo = "Agenda\nThe rates of Zürchner QX are confidential.\n".as_bytes();
    let memo = work(&scene, &scene.owner, &[("memo.txt", memo)]).await;
    let sheet = work(&scene, &kai, &[("model.xlsx", SHEET), ("blob.bin", OPAQUE)]).await;
    for query in ["zurchner", "QX", "\"Zürchner QX\"", "agenda AND zurchner contractor"] {
        let answer = by_words(&scene, query).await;
        assert_eq!(ids(&answer), [memo.id], "{query}: {answer}");
        assert_eq!(answer["snippets"][0]["path"], "memo.txt", "{query}: {answer}");
    }
    let answer = by_words(&scene, "zurchner").await;
    assert_eq!(answer["snippets"][0]["text"], "The rates of Zürchner QX are confidential.");
    assert_eq!(answer["unread"], json!([{ "submission": sheet.id, "files": 1 }]));
    assert_eq!(answer["search"]["unread"], 1);
    assert_eq!(ids(&by_words(&scene, "net gross").await), [sheet.id]);
    assert_eq!(ids(&by_words(&scene, "KAI@example.org").await), [sheet.id]);
    assert!(ids(&by_words(&scene, "zurchner gross").await).is_empty());

    // Outside a case, an officer of all programs learns where it is, and reads nothing.
    let everywhere = scene.server.person_in("operations", &["legal"], "op@example.org").await;
    let answer = search(&scene, &everywhere, json!({ "search": { "words": "zurchner" } })).await;
    assert_eq!((ids(&answer), &answer["snippets"]), (vec![memo.id], &json!([])));
    let answer =
        search(&scene, &everywhere, json!({ "search": { "words": "kai@example.org" } })).await;
    assert_eq!(ids(&answer), [sheet.id], "contractors of every program are searched");
    let elsewhere = scene.server.person_in("main", &["legal"], "other@example.org").await;
    let answer = search(&scene, &elsewhere, json!({ "search": { "words": "zurchner" } })).await;
    assert_eq!((ids(&answer), &answer["unread"]), (Vec::<Uuid>::new(), &json!([])));
    let answer =
        search(&scene, &elsewhere, json!({ "search": { "words": "kai@example.org" } })).await;
    assert!(ids(&answer).is_empty());
    crate::api::support::fsck(scene.server).await;
}

async fn like(scene: &Scene, name: &str, file: &[u8]) -> Vec<Uuid> {
    let sketch = scene.server.service.intake.sketch_of(name.into(), file.to_vec()).await.unwrap();
    let file = Hash::of(file).to_hex();
    let request = json!({ "search": { "file": file }, "example": sketch.marks() });
    ids(&search(scene, &scene.first, request).await)
}

#[tokio::test]
async fn files_from_before_the_text_index_are_found_by_words_and_by_an_example_in_another_format() {
    /// Leaves the index as version 0.1.0 had it: up to date with the log, and without text.
    const DOWNGRADE: &str =
        "DROP TABLE texts; DROP TABLE words; DROP TABLE marks; DROP TABLE sketches;
        DROP TABLE attempts; DROP TABLE phrases; DELETE FROM _sqlx_migrations WHERE version > 3";
    let scene = Scene::new().await;
    let memo = work(&scene, &scene.owner, &[("memo.pdf", MEMO_PDF)]).await;
    let notes = work(&scene, &scene.owner, &[("notes.txt", b"Heronsgate".as_slice())]).await;
    while scene.server.service.follow_log().await.unwrap() {}
    let Scene { server, owner, first, second } = scene;
    let (admin, directory) = (server.admin.clone(), stopped(server).await);
    let url = format!("sqlite:{}", directory.path().join("data/search.db").display());
    let mut index = SqliteConnection::connect(&url).await.unwrap();
    sqlx::raw_sql(DOWNGRADE).execute(&mut index).await.unwrap();
    index.close().await.unwrap();

    let scene = Scene { server: Server::restart(directory, admin).await, owner, first, second };
    let texts = scene.server.service.ledger().search().texts().unwrap();
    assert!(texts.count_due().await.unwrap() >= 2);
    let is_indexed = async || (texts.count_due().await.unwrap() == 0).then_some(());
    scene.until("the background job has read the files", is_indexed).await;
    assert_eq!(ids(&by_words(&scene, "heronsgate").await), [notes.id]);
    assert_eq!(like(&scene, "original.docx", MEMO).await, [memo.id]);
}

#[tokio::test]
async fn a_small_original_finds_its_anonymized_copy_and_no_other_small_file() {
    let scene = Scene::new().await;
    let note = |[client, person, town]: [&str; 3]| {
        format!(
            "{person} of {client} asks us to move the cold store to {town} before the lease ends. {client} pays for two extra shifts."
        )
    };
    let copy = work(
        &scene,
        &scene.owner,
        &[("a.txt", note(["Velmu Orsk", "Ina Trel", "Dravik"]).as_bytes())],
    )
    .await;
    work(&scene, &scene.owner, &[("b.txt", b"The board asks us to move the meeting to Friday, because two of its members are abroad.".as_slice())]).await;
    assert_eq!(
        like(&scene, "note.txt", note(["Brinewell Pumps", "Maren Askeland", "Tromso"]).as_bytes())
            .await,
        [copy.id]
    );
    let too_short = scene
        .server
        .service
        .intake
        .sketch_of("a.txt".into(), b"Move the cold store.".to_vec())
        .await
        .unwrap();
    assert!(too_short.marks().is_empty());
}

#[tokio::test]
async fn an_example_finds_every_copy_and_nothing_that_only_has_its_boilerplate() {
    let scene = Scene::new().await;
    let text = |author: u32, ending: u32| {
        let words = (0..200).chain(author * 1_000..author * 1_000 + 200).chain([90_000 + ending]);
        words.map(|it| format!("word{it} ")).collect::<String>()
    };
    for author in [1, 2] {
        work(&scene, &scene.owner, &[("other.txt", text(author, 0).as_bytes())]).await;
    }
    // More copies than are sampled for boilerplate come before the last one.
    let copies: Vec<_> = (1..=9).map(|at| (format!("{at}.txt"), text(3, at))).collect();
    let copies: Vec<_> = copies.iter().map(|(path, it)| (path.as_str(), it.as_bytes())).collect();
    let many = work(&scene, &scene.owner, &copies).await;
    assert_eq!(like(&scene, "original.txt", text(3, 0).as_bytes()).await, [many.id]);
    let last = work(&scene, &scene.owner, &[("copy.txt", text(3, 10).as_bytes())]).await;
    assert_eq!(like(&scene, "original.txt", text(3, 0).as_bytes()).await, [many.id, last.id]);
}

#[tokio::test]
async fn an_example_finds_its_edited_copy_until_that_is_erased() {
    let scene = Scene::new().await;
    let words = |from: u32| (from..from + 600).map(|it| format!("word{it}"));
    let original = words(0).collect::<Vec<_>>().join(" ");
    let kept = words(0).enumerate().filter(|(at, _)| at % 10 != 0).map(|(_, word)| word);
    let page = format!(
        "<!DOCTYPE html><html><body><p>{}</p></body></html>",
        kept.collect::<Vec<_>>().join(" ")
    );
    let files = [("copy.html", page.as_bytes()), ("notes.txt", b"Heronsgate".as_slice())];
    let copy = work(&scene, &scene.owner, &files).await;
    let other = words(1_000).collect::<Vec<_>>().join(" ");
    work(&scene, &scene.owner, &[("other.txt", other.as_bytes())]).await;
    let (file, sketch) = (Hash::of(original.as_bytes()).to_hex(), Sketch::of(&original));
    let like = json!({ "search": { "file": file }, "example": sketch.marks() });
    let answer = search(&scene, &scene.first, like.clone()).await;
    assert_eq!(ids(&answer), [copy.id], "{answer}");
    assert_eq!(answer["snippets"][0]["path"], "copy.html");
    assert_eq!(ids(&by_words(&scene, "word123").await), [copy.id]);

    let line = format!("{} {}", copy.id, Hash::of(page.as_bytes()));
    let case = scene.objected_to(&[line]).await;
    scene.reaches(case, "closed").await;
    assert!(ids(&search(&scene, &scene.first, like).await).is_empty());
    assert!(ids(&by_words(&scene, "word123").await).is_empty());
    assert_eq!(ids(&by_words(&scene, "heronsgate").await), [copy.id], "the other file stays");

    let page = async |by: &Member, path: String| {
        let cookie = crate::api::sessions::sign_in(&scene.server, by).await.cookie();
        String::from_utf8(
            scene.server.get(path).header("cookie", cookie).send().await.status(200).body,
        )
        .unwrap()
    };
    let amend = page(&scene.owner, format!("/submissions/{}/amend", copy.id)).await;
    assert!(
        amend.contains("erased and are left out: <bdi>copy.html</bdi>")
            && amend.contains("notes.txt"),
        "{amend}"
    );
    assert_eq!(amend.matches("copy.html").count(), 1);
    let review = page(&scene.first, format!("/review/{}", copy.id)).await;
    assert!(
        review.contains("copy.html</bdi> <span class=\"tag erased\">")
            && review.contains("notes.txt</a>"),
        "{review}"
    );
}

#[tokio::test]
async fn a_case_names_the_other_versions_of_a_file_until_they_are_erased() {
    let scene = Scene::new().await;
    let (server, id) = (&scene.server, crate::api::support::new_id());
    for text in ["first", "second"] {
        let notes = text.to_uppercase();
        let sides = [
            &[("request.txt", &b"Please do it."[..])][..],
            &[("memo.txt", text.as_bytes()), ("notes.txt", notes.as_bytes())],
        ];
        let Ok(work) = Work::under(id, server, &scene.owner, sides).await else {
            panic!("the files were refused")
        };
        work.attest(server, &scene.owner).await;
    }
    let line = |text: &str| format!("{id} {}", Hash::of(text.as_bytes()));
    let cookie = crate::api::sessions::sign_in(server, &scene.first).await.cookie();
    let without_first = vec![format!("-{}", line("first")), line("second")];
    for (list, left) in [(without_first, vec!["first"]), (vec![line("first")], vec![])] {
        let case = scene.objected_to(&list).await;
        scene.reaches(case, "closed").await;
        let page =
            server.get(format!("/cases/{case}")).header("cookie", &cookie).send().await.status(200);
        let page = String::from_utf8(page.body).unwrap();
        let is_named =
            |text: &&str| page.contains(&format!("</bdi><br><code>{}</code>", line(text)));
        assert_eq!(
            Vec::from_iter(["first", "second", "FIRST", "SECOND"].into_iter().filter(is_named)),
            left
        );
    }
}
