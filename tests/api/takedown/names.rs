//! Names that may or may not be one company: the officer is asked, and the answer is kept.

use serde_json::{Value, json};

use super::Scene;
use crate::api::{
    matters::{attach, open},
    organizations::{change, work},
    support::Server,
};

async fn index(server: &Server) {
    while server.service.follow_log().await.unwrap()
        || server.service.intake.read_texts().await.unwrap()
    {}
}

async fn questions(scene: &Scene) -> Value {
    let call = scene.server.get("/api/v1/organizations/questions").by(&scene.first);
    let open = call.send().await.status(200).json();
    open["questions"].as_array().unwrap().iter().map(|it| it["name"].clone()).collect()
}

async fn changed(scene: &Scene, one: Value) -> Value {
    change(&scene.server, &scene.first, json!([one])).await.status(200).json()
}

#[tokio::test]
async fn an_exclusion_covers_a_labelled_name_and_asks_about_a_longer_one() {
    for (excluded, labelled, longer) in [
        ("Shell plc", "Accenture (client: Shell)", "Royal Dutch Shell plc"),
        ("华为", "埃森哲（客户：华为）", "华为技术有限公司"),
    ] {
        for answer in ["same", "unrelated"] {
            let scene = Scene::new().await;
            for employer in [labelled, longer, "Tarnolith"] {
                work(&scene.server, &scene.owner, employer, Value::Null, "A plan.").await;
            }
            index(&scene.server).await;
            let outcome = changed(&scene, json!({ "name": excluded, "excluded": true })).await;
            assert_eq!(
                (&outcome["matches_total"], &outcome["similar"]),
                (&json!(1), &json!([longer])),
                "{outcome}"
            );
            assert_eq!(questions(&scene).await, json!([longer]));

            let outcome = changed(&scene, json!({ "name": excluded, answer: [longer] })).await;
            assert_eq!(outcome["matches_total"], if answer == "same" { 2 } else { 1 }, "{outcome}");
            assert_eq!(questions(&scene).await, json!([]));
        }
    }
}

#[tokio::test]
async fn lifting_one_exclusion_leaves_a_namesake_of_another_legal_form() {
    let scene = Scene::new().await;
    for name in ["Merck & Co., Inc.", "Merck KGaA"] {
        changed(&scene, json!({ "name": name, "excluded": true })).await;
    }
    assert_eq!(questions(&scene).await.as_array().unwrap().len(), 1);
    changed(&scene, json!({ "name": "Merck KGaA", "unrelated": ["Merck & Co., Inc."] })).await;
    assert_eq!(questions(&scene).await, json!([]));
    changed(&scene, json!({ "name": "Merck & Co., Inc.", "excluded": false })).await;

    let german = work(&scene.server, &scene.owner, "Merck KGaA", Value::Null, "A plan.").await;
    work(&scene.server, &scene.owner, "Merck & Co., Inc.", Value::Null, "A plan.").await;
    index(&scene.server).await;
    let outcome = changed(&scene, json!({ "name": "Merck KGaA" })).await;
    assert_eq!(outcome["saved"][0]["excluded"], true);
    assert_eq!(
        (&outcome["matches_total"], &outcome["matches"][0]["submission"]),
        (&json!(1), &json!(german.id)),
        "{outcome}"
    );
}

#[tokio::test]
async fn a_declared_name_in_another_legal_form_is_excluded_until_an_officer_tells_it_apart() {
    for (answer, matches) in [("same", 1), ("unrelated", 0)] {
        let scene = Scene::new().await;
        work(&scene.server, &scene.owner, "Merck KGaA", Value::Null, "A plan.").await;
        index(&scene.server).await;
        let outcome =
            changed(&scene, json!({ "name": "Merck & Co., Inc.", "excluded": true })).await;
        assert_eq!(
            (&outcome["matches_total"], questions(&scene).await),
            (&json!(1), json!(["Merck KGaA"]))
        );
        let outcome =
            changed(&scene, json!({ "name": "Merck & Co., Inc.", answer: ["Merck KGaA"] })).await;
        assert_eq!(
            (&outcome["matches_total"], questions(&scene).await),
            (&json!(matches), json!([]))
        );
    }
}

#[tokio::test]
async fn an_answer_holds_for_a_later_record_and_inside_a_longer_declaration() {
    let scene = Scene::new().await;
    for employer in ["Merck & Co., Inc.", "MERCK KGAA, Darmstadt", "Merck KGaA; Merck & Co., Inc."]
    {
        work(&scene.server, &scene.owner, employer, Value::Null, "A plan.").await;
    }
    index(&scene.server).await;
    changed(&scene, json!({ "name": "Merck & Co., Inc.", "excluded": true })).await;
    assert_eq!(
        changed(&scene, json!({ "name": "Merck & Co., Inc.", "unrelated": ["Merck KGaA"] })).await
            ["matches_total"],
        2
    );
    changed(&scene, json!({ "name": "Merck KGaA", "excluded": true })).await;
    changed(&scene, json!({ "name": "Merck & Co., Inc.", "excluded": false })).await;
    assert_eq!(changed(&scene, json!({ "name": "Merck KGaA" })).await["matches_total"], 2);
    assert_eq!(questions(&scene).await, json!([]));
}

#[tokio::test]
async fn a_letter_without_spaces_leads_to_its_work() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let letters = [
        ("华为技术有限公司", "我们代表华为技术有限公司致函贵方，要求立即删除相关商业秘密。"),
        ("トヨタ自動車株式会社", "当職はトヨタ自動車の代理人として、営業秘密の削除を求めます。"),
    ];
    let mut works = Vec::new();
    for (employer, _) in letters {
        works.push(work(server, &scene.owner, employer, Value::Null, "A plan.").await.id);
    }
    index(server).await;
    for ((_, letter), work) in letters.into_iter().zip(works) {
        let case = open(server, officer, "trade-secret").await;
        attach(server, officer, case, "letter", "letter.txt", letter.as_bytes()).await.status(201);
        let call = server.post(format!("/api/v1/cases/{case}/matches")).json(&json!({}));
        let found = call.by(officer).send().await.status(200).json();
        let leads = found["leads"].as_array().unwrap().iter();
        assert_eq!(
            Vec::from_iter(leads.flat_map(|it| it["submissions"].as_array().unwrap())),
            [&json!(work)],
            "{found}"
        );
        assert_eq!(
            found["details"][work.to_string()]["files"],
            json!(["brief.txt", "memo.txt"]),
            "{found}"
        );
    }
}
