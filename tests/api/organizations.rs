//! A company is found by any of its names, also as an end client, and can be excluded.

use std::collections::BTreeSet;

use attestry_proof::payload::hold::{HeldByQuery, HoldScope};
use serde_json::{Value, json};
use sqlx::{Connection as _, SqliteConnection};
use uuid::Uuid;

use crate::api::{
    flags::Office,
    reports::report,
    support::{Answer, Member, Server, Work, fsck, hold, hold_on, hold_release, new_id, stopped},
    takedown::matter_id,
};

pub async fn declare(server: &Server, by: &Member, id: Uuid, answer: Value) -> Answer {
    server
        .put(format!("/api/v1/submissions/{id}/end-client"))
        .json(&json!({ "end_client": answer }))
        .by(by)
        .send()
        .await
}

pub async fn change(server: &Server, by: &Member, changes: Value) -> Answer {
    server.post("/api/v1/organizations").json(&json!({ "changes": changes })).by(by).send().await
}

/// Signed work for an employer, with this text and, unless it is null, this answer about the end client.
pub async fn work(
    server: &Server,
    owner: &Member,
    employer: &str,
    end_client: Value,
    text: &str,
) -> Work {
    let text = format!("{text}\n{}", new_id());
    let work = Work::with_files(
        server,
        owner,
        [&[("brief.txt", b"Write a memo.")], &[("memo.txt", text.as_bytes())]],
    )
    .await
    .unwrap();
    if !end_client.is_null() {
        declare(server, owner, work.id, end_client).await.status(200);
    }
    let work = work.answering(r#"["self-employed"]"#, &format!("[{{ employer = {employer:?} }}]"));
    work.attest(server, owner).await;
    work
}

async fn search(server: &Server, by: &Member, words: &str) -> Value {
    while server.service.follow_log().await.unwrap()
        || server.service.intake.read_texts().await.unwrap()
    {}
    let call = server
        .post("/api/v1/searches/content?purpose=legal")
        .json(&json!({ "search": { "words": words } }));
    call.by(by).send().await.status(200).json()
}

fn ids(list: &Value) -> BTreeSet<Uuid> {
    list.as_array()
        .unwrap()
        .iter()
        .map(|it| it["submission"].as_str().unwrap().parse().unwrap())
        .collect()
}

async fn finds(server: &Server, by: &Member, words: &str, expected: &[&Work]) {
    let answer = search(server, by, words).await;
    assert_eq!(
        ids(&answer["search"]["found"]),
        expected.iter().map(|it| it.id).collect(),
        "{words}: {answer}"
    );
}

#[tokio::test]
async fn a_company_is_found_in_any_spelling_also_after_an_upgrade_of_the_index() {
    /// Leaves the index up to date with the log, and without names and phrases.
    const DOWNGRADE: &str =
        "DROP TABLE phrases; DELETE FROM terms; DELETE FROM _sqlx_migrations WHERE version > 7";
    let scene = Office::on(Server::start().await).await.scene;
    let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
    let employed = work(
        server,
        owner,
        "Halvorsen Freight Ltd",
        Value::Null,
        "The blue project missed its target.",
    )
    .await;
    let advised = work(
        server,
        owner,
        "P & G",
        json!({ "named": "HALVØRSEN-FREIGHT A/S" }),
        "Project\nBlue is on time.",
    )
    .await;
    let mentions = work(
        server,
        owner,
        "Target Corp.",
        json!("undisclosed"),
        "Halvorsen Freight ships for P&G.",
    )
    .await;
    let other = work(
        server,
        owner,
        "Müller GmbH",
        json!("none"),
        "Freight is late, says Ms Halvorsen of Target Corp.",
    )
    .await;
    search(server, officer, "anything").await;
    let (admin, directory) = (server.admin.clone(), stopped(scene.server).await);
    let mut index = SqliteConnection::connect(&format!(
        "sqlite:{}",
        directory.path().join("data/search.db").display()
    ))
    .await
    .unwrap();
    sqlx::raw_sql(DOWNGRADE).execute(&mut index).await.unwrap();
    index.close().await.unwrap();

    let server = Server::restart(directory, admin).await;
    for (words, expected) in [
        ("Halvorsen Freight Limited", &[&employed, &advised, &mentions][..]),
        ("\"Halvorsen Freight\"", &[&employed, &advised, &mentions]),
        ("halvorsenfreight", &[&employed, &advised]),
        ("P&G", &[&advised, &mentions]),
        ("P and G Co.", &[&advised, &mentions]),
        ("Target Corporation", &[&mentions, &other]),
        ("Mueller AG", &[&other]),
        ("project blue", &[&employed, &advised]),
        ("“Project Blue”", &[&advised]),
        ("\"blue project\" target OR Mueller", &[&employed, &other]),
        ("\"Project X\"", &[]),
        ("Halverson Frieght", &[]),
        ("Halvorsen & Halvorsen", &[]),
        ("Blue Ltd", &[]),
    ] {
        finds(&server, officer, words, expected).await;
    }
    let names = search(&server, officer, "Halverson Frieght").await["names"].take();
    assert_eq!([&names["undisclosed"], &names["unanswered"]], [1, 1], "{names}");
    let [suggestion] = &names["suggestions"].as_array().unwrap()[..] else { panic!("{names}") };
    assert!(
        ids(&search(&server, officer, suggestion.as_str().unwrap()).await["search"]["found"])
            .is_superset(&[employed.id, advised.id].into())
    );
    let elsewhere = server.person_in("main", &["legal"], "other@example.org").await;
    assert_eq!(search(&server, &elsewhere, "Halverson Frieght").await["names"], Value::Null);
    fsck(server).await;
}

#[tokio::test]
async fn searches_and_holds_follow_the_recorded_names_of_their_own_program() {
    let scene = Office::on(Server::start().await).await.scene;
    let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
    let scope = HoldScope::Query(HeldByQuery {
        query: "Brinewell Inc OR \"Project Blue\"".parse().unwrap(),
        submissions: Vec::new(),
    });
    server.send(&hold(server, officer, matter_id(), scope), officer).await.status(201);
    let former = work(server, owner, "Saltmarsh Pumps", Value::Null, "").await;
    let below = work(server, owner, "Corvane", json!({ "named": "Tiderun Oy" }), "").await;
    let unrelated = work(server, owner, "Corvane", Value::Null, "A blue project.").await;
    let elsewhere = server.person_in("main", &["legal"], "other@example.org").await;
    change(server, &elsewhere, json!([{ "name": "Brinewell", "aliases": ["Corvane"] }]))
        .await
        .status(200);
    finds(server, officer, "Brinewell", &[]).await;

    let parent = json!({ "name": "Brinewell Ltd", "former_names": ["Saltmarsh Pumps plc"], "subsidiaries": ["Ebbwater"] });
    change(server, officer, json!([parent, { "name": "Ebbwater", "subsidiaries": ["Tiderun"] }]))
        .await
        .status(200);
    finds(server, officer, "saltmarsh pumps", &[&former, &below]).await;
    finds(server, officer, "Ebbwater", &[&below]).await;
    let names = search(server, officer, "Ebbwater").await["names"].take();
    assert_eq!(
        [&names["also_searched"], &names["suggestions"]],
        [&json!(["Tiderun"]), &json!(["Brinewell Ltd"])]
    );
    let is_held = async |work: &Work| {
        server.service.ledger().submission(work.id).await.unwrap().unwrap().held
    };
    server
        .until("both are held", async || {
            (is_held(&former).await && is_held(&below).await).then_some(())
        })
        .await;
    assert!(!is_held(&unrelated).await);

    for wrong in [
        json!({ "name": "Other", "aliases": ["Brinewell"] }),
        json!({ "name": " - " }),
        json!({ "name": "Unheard", "excluded": false }),
    ] {
        change(server, officer, json!([{ "name": "Valid" }, wrong])).await.status(400);
    }
    let listed = server.get("/api/v1/organizations").by(officer).send().await.status(200).json();
    assert_eq!(listed["organizations"].as_array().unwrap().len(), 2, "{listed}");
    fsck(scene.server).await;
}

#[tokio::test]
async fn only_officers_and_the_contractor_read_the_end_client_until_it_is_erased() {
    let office = Office::on(Server::start().await).await;
    let (server, owner, officer) = (&office.scene.server, &office.scene.owner, &office.scene.first);
    let auditor = server.person(&["auditor"], "audit@example.org").await;
    let work =
        work(server, owner, "Corvane", json!({ "named": "Tarnolith" }), "Tarnolith pays.").await;
    server.service.scan_due().await.unwrap();
    assert!(office.flags(&work).await.to_string().contains("named-party"));
    declare(server, &server.contractor().await, work.id, json!("none")).await.status(404);
    let vague = declare(server, owner, work.id, json!({ "named": "Confidential" }))
        .await
        .status(200)
        .json();
    assert_eq!(vague["end_client"], "undisclosed");
    declare(server, owner, new_id(), json!({ "named": "Tarnolit" })).await.status(200);
    let reads = async |by: &Member| {
        let records = server
            .get(format!("/api/v1/submissions/{}/records?purpose=legal", work.id))
            .by(by)
            .send()
            .await;
        let page = office.page(by, format!("/submissions/{}?purpose=legal", work.id)).await;
        [records.status(200).json().to_string(), page].map(|it| it.contains("Tarnolith"))
    };
    for (reader, may) in
        [(owner, true), (officer, true), (&office.reviewer, false), (&auditor, false)]
    {
        assert_eq!(reads(reader).await, [may; 2]);
    }
    for (reader, may) in
        [("legal", true), ("contractor", true), ("auditor", false), ("public", false)]
    {
        assert_eq!(
            report(server, officer, work.id, reader).await.contains("Tarnolith"),
            may,
            "{reader}"
        );
    }
    assert_eq!(
        search(server, officer, "Ternolith").await["names"]["suggestions"],
        json!(["Tarnolith"])
    );

    let case = office.scene.objected(&work).await;
    office.scene.reaches(case, "closed").await;
    assert_eq!(reads(officer).await, [false; 2]);
    assert!(!report(server, officer, work.id, "legal").await.contains("Tarnolith"));
    assert_eq!(search(server, officer, "Ternolith").await["names"], Value::Null);
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn excluded_work_is_neither_cleared_nor_released_until_the_exclusion_is_lifted() {
    let office = Office::on(Server::start().await).await;
    let (server, owner, officer) = (&office.scene.server, &office.scene.owner, &office.scene.first);
    let admin = server.person(&["admin"], "admin@example.org").await;
    let release = async |version: &str| {
        server.settle().await;
        let body = json!({ "version": version, "purpose": "evaluation" });
        server
            .post("/api/v1/programs/pilot/releases")
            .json(&body)
            .by(&admin)
            .send()
            .await
            .status(201)
            .json()["count"]
            .take()
    };
    let earlier = work(server, owner, "Delta, Inc.", Value::Null, "").await;
    let unrelated = work(server, owner, "Delta Dental", Value::Null, "").await;
    office.accept(&earlier, owner).await;
    office.accept(&unrelated, owner).await;
    let elsewhere = server.person_in("main", &["legal"], "other@example.org").await;
    let exclude =
        json!([{ "name": "Delta Corporation", "subsidiaries": ["Ebbwater"], "excluded": true }]);
    assert_eq!(
        change(server, &elsewhere, exclude.clone()).await.status(200).json()["matches_total"],
        0
    );
    assert_eq!(release("1").await, 2);

    let everywhere = server.person_in("operations", &["legal"], "op@example.org").await;
    for by in [officer, &everywhere] {
        let changed = change(server, by, exclude.clone()).await.status(200).json();
        assert_eq!(changed["similar"], json!(["Delta Dental"]));
        assert_eq!(
            changed["matches"],
            json!([{ "submission": earlier.id, "program": "pilot", "status": "cleared", "released": true }])
        );
    }
    let matter = matter_id();
    for (statement, is_cleared) in [
        (hold(server, officer, matter, hold_on(&[earlier.id])), false),
        (hold_release(server, officer, matter), true),
    ] {
        server.send(&statement, officer).await.status(201);
        server
            .until("the hold decides", async || {
                (office.is_cleared(&earlier).await == is_cleared).then_some(())
            })
            .await;
    }
    let digests = server.get("/api/v1/exclusions").by(owner).send().await.status(200).json();
    assert!(
        digests["digests"].as_array().unwrap().len() == 2 && !digests.to_string().contains("elta")
    );
    let later = work(server, owner, "Corvane", json!({ "named": "Ebbwater Oy" }), "").await;
    declare(server, owner, later.id, json!("none")).await.status(200);
    assert!(office.page(&office.reviewer, "/review".to_owned()).await.contains(">Blocking flag<"));
    office.accept(&later, owner).await;
    let page = office.page(&office.reviewer, format!("/review/{}", later.id)).await;
    assert!(page.contains("excludes an organization") && !page.contains("Ebbwater"), "{page}");

    change(server, officer, json!([{ "name": "Delta", "edit": "remove" }])).await.status(400);
    let lift = json!([{ "name": "delta", "excluded": false }]);
    assert_eq!(
        change(server, officer, lift.clone()).await.status(200).json()["saved"][0]["blocked"],
        true
    );
    assert_eq!((release("2").await, office.is_cleared(&later).await), (json!(1), false));
    change(server, &everywhere, lift).await.status(200);
    assert_eq!(release("3").await, 3);
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn an_exclusion_covers_work_declared_with_the_legal_form_first() {
    let office = Office::on(Server::start().await).await;
    let (server, owner, officer) = (&office.scene.server, &office.scene.owner, &office.scene.first);
    let earlier = work(server, owner, "SARL Lumivert", Value::Null, "").await;
    office.accept(&earlier, owner).await;
    for words in ["Lumivert B.V.", "PT Lumivert", "Lumivert"] {
        finds(server, officer, words, &[&earlier]).await;
    }
    let exclude = json!([{ "name": "Lumivert SARL", "excluded": true }]);
    let changed = change(server, officer, exclude).await.status(200).json();
    assert_eq!(changed["matches"][0]["submission"], json!(earlier.id), "{changed}");
    let later = work(server, owner, "N.V. Lumivert", Value::Null, "").await;
    office.accept(&later, owner).await;
    server.settle().await;
    assert!(!office.is_cleared(&later).await);
    let admin = server.person(&["admin"], "admin@example.org").await;
    let body = json!({ "version": "1", "purpose": "evaluation" });
    server.post("/api/v1/programs/pilot/releases").json(&body).by(&admin).send().await.status(409);
}

#[tokio::test]
async fn searches_and_exclusions_follow_the_shared_table_of_pairs() {
    let scene = Office::on(Server::start().await).await.scene;
    let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
    for line in include_str!("../../crates/vocabulary/src/legal_forms.tsv").lines() {
        let [typed, declared, expected] = line.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        let done = work(server, owner, declared, Value::Null, "").await;
        let found = ids(&search(server, officer, typed).await["search"]["found"]);
        let exclude = json!([{ "name": typed, "excluded": true }]);
        let excluded = ids(&change(server, officer, exclude).await.status(200).json()["matches"]);
        assert_eq!(
            [found, excluded].map(|it| it.contains(&done.id)),
            [expected == "same"; 2],
            "{line}"
        );
    }
}

#[tokio::test]
async fn an_exclusion_warns_of_a_name_with_the_same_core() {
    let scene = Office::on(Server::start().await).await.scene;
    let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
    work(server, owner, "Corvane Freight", Value::Null, "").await;
    for (name, declared) in [
        ("Wendaro", "Otherco and Wendaro Ltd"),
        ("Halvorsen and Tarnolith Freight", "Tarnolith"),
        ("Артель Василёк", "Кооператив «Василёк»"),
        ("华岚", "北京华岚集团"),
    ] {
        work(server, owner, declared, Value::Null, "").await;
        let exclude = json!([{ "name": name, "excluded": true }]);
        let changed = change(server, officer, exclude).await.status(200).json();
        assert_eq!(changed["similar"], json!([declared]), "{name}");
    }
}

#[tokio::test]
async fn the_same_work_is_excluded_under_other_answers() {
    let office = Office::on(Server::start().await).await;
    let (server, owner, officer) = (&office.scene.server, &office.scene.owner, &office.scene.first);
    let admin = server.person(&["admin"], "admin@example.org").await;
    let submit = async |end_client: Value| {
        let work = Work::with_files(
            server,
            owner,
            [&[("brief.txt", b"Write a memo.")], &[("memo.txt", b"Renew the lease.")]],
        )
        .await
        .unwrap();
        declare(server, owner, work.id, end_client).await.status(200);
        work.attest(server, owner).await;
        office.accept(&work, owner).await;
        work
    };
    let set = async |excluded: bool| {
        change(server, officer, json!([{ "name": "Ebbwater", "excluded": excluded }]))
            .await
            .status(200)
            .json()
    };
    let earlier = [submit(json!("none")).await.id, submit(json!({ "named": "Ebbwater" })).await.id];
    assert_eq!(ids(&set(true).await["matches"]), earlier.into());
    let later = submit(json!("undisclosed")).await;
    server.settle().await;
    assert!(!office.is_cleared(&later).await);
    let body = json!({ "version": "1", "purpose": "evaluation" });
    server.post("/api/v1/programs/pilot/releases").json(&body).by(&admin).send().await.status(409);
    set(false).await;
    assert!(office.is_cleared(&later).await);
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn a_list_is_read_as_people_save_it_or_refused_with_the_cause() {
    let server = Server::start().await;
    let read = async |text: &str| {
        let changes = server.service.read_organizations(text.into(), true).await;
        changes.map(|all| json!(all)).map_err(|error| error.to_string())
    };
    let one = json!([{ "name": "Müller, Inc.", "aliases": ["MI", "Mill"], "excluded": true, "edit": "add" }]);
    for text in [
        "Organization,Aliases\n\"Müller, Inc.\",MI; Mill\n",
        "\u{feff}Clients;;\r\n;;\r\nName;Company name;Also known as\r\nAnn; Müller,\u{a0}Inc. ;\"MI\nMill\"\r\n;;\r\n",
        "Firma\tAlias 1\tAlias 2\tExclude\nMüller, Inc.\tMI\tMill\tYes",
    ] {
        assert_eq!(read(text).await, Ok(one.clone()), "{text}");
    }
    assert_eq!(read("Company\nAcme\nApex Ltd\n").await.unwrap()[1]["name"], "Apex Ltd");
    assert_eq!(read("Company,Exclude\nAcme,no\n").await.unwrap()[0]["excluded"], Value::Null);
    for (text, cause) in [
        ("Acme\nApex\n", "header row"),
        ("Company,Aliases\nAcme,A\n,B\n", "row 3"),
        ("Company,Aliases\nSmith, Jones,SJ\n", "quotation marks"),
        ("Company,Client\nAcme,Apex\n", "several columns"),
        ("Company,Stop?\nAcme,Y\nApex,N\n", "has yes and no"),
        ("Company,Subsidiaries / brands\nAcme,\"Apex, Corvane\"\n", "semicolons"),
        ("Company,Exclude (Y/N)\nAcme KGaA,yes\nAcme & Co.,no\n", "same name"),
    ] {
        assert!(read(text).await.unwrap_err().contains(cause), "{text}");
    }
    let long = String::from_iter((0..3_000).map(|at| format!("Company number {at}\n")));
    let officer = server.person(&["legal"], "first@example.org").await;
    let changed = change(&server, &officer, read(&format!("Name\n{long}")).await.unwrap())
        .await
        .status(200)
        .json();
    assert_eq!(changed["saved"].as_array().unwrap().len(), 3_000);
    fsck(server).await;
}

#[tokio::test]
async fn an_exclusion_covers_an_edited_copy_under_other_answers() {
    let scene = Office::on(Server::start().await).await.scene;
    let (server, owner) = (&scene.server, &scene.owner);
    let text = |stem: &str| {
        String::from_iter((0..400).map(|n| {
            format!(
                "{stem}{}{} ",
                char::from(b'a' + (n % 26) as u8),
                char::from(b'a' + (n / 26) as u8)
            )
        }))
    };
    let named = work(server, owner, "Tarnolith", Value::Null, &text("rate")).await;
    let edited =
        work(server, owner, "Corvane", Value::Null, &text("rate").replace("ratebb", "other")).await;
    work(server, owner, "Corvane", Value::Null, &text("lane")).await;
    search(server, &scene.first, "anything").await;
    let changed = change(server, &scene.first, json!([{ "name": "Tarnolith", "excluded": true }]))
        .await
        .status(200)
        .json();
    assert_eq!(ids(&changed["matches"]), [named.id, edited.id].into());
}
