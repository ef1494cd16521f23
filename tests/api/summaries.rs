//! Training-data summaries: their totals are true, and no two of them tell one contractor's answers.

use reqwest::Method;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::{
    api::{
        flags::Office,
        sessions::sign_in,
        support::{Member, Server, Work, fsck, hold, hold_on, hold_release, lab::Lab},
        takedown::matter_id,
    },
    cli::{
        page::verdict_on,
        support::{DONE, REFUSED, USAGE, text},
    },
};

const AI: (&str, &str) = (
    r#"ai_assistance = "none""#,
    r#"ai_assistance = { used = { tools = ["A model"], extent = "The draft." } }"#,
);
const PERSONAL: (&str, &str) = (
    r#"personal_data = "removed""#,
    r#"personal_data = { present = { what = "A name.", basis = "Consent." } }"#,
);

/// Cleared work of a new contractor.
async fn submit(office: &Office, number: usize, changes: &[(&str, &str)]) -> (Work, Member) {
    let server = &office.scene.server;
    let owner = server.person(&["contractor"], &format!("c{number}@example.org")).await;
    let work = changes
        .iter()
        .fold(Work::stored(server, &owner).await, |work, (from, to)| work.answering(from, to));
    work.attest(server, &owner).await;
    office.accept(&work, &owner).await;
    (work, owner)
}

async fn release(server: &Server, admin: &Member, version: &str, only: Option<&[Uuid]>) {
    server.settle().await;
    let body = json!({ "version": version, "purpose": "training", "submissions": only });
    server.post("/api/v1/programs/pilot/releases").json(&body).by(admin).send().await.status(201);
}

async fn dataset(server: &Server, by: &Member, question: Value) -> Value {
    let answer = server.post("/api/v1/training-totals").json(&question).by(by).send().await;
    answer.status(200).json()["totals"]["datasets"][0].take()
}

fn bounds(dataset: &Value, topic: &str) -> [u64; 2] {
    ["at_least", "at_most"].map(|end| dataset["counts"][topic][end].as_u64().unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn totals_equal_the_answers_and_no_comparison_reveals_one() {
    let office = Office::on(Server::start().await).await;
    let server = &office.scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let consumer = server.person(&["consumer"], "lab@example.org").await;
    let answers: [&[(&str, &str)]; 6] = [&[AI], &[AI, PERSONAL], &[AI], &[PERSONAL], &[], &[]];
    let (mut works, mut ids) = (Vec::new(), Vec::new());
    for (number, changes) in answers.iter().enumerate() {
        works.push(submit(&office, number, changes).await);
        ids.push(works[number].0.id);
    }
    release(server, &admin, "1.0", None).await;
    let first = dataset(server, &consumer, json!({ "release": "1.0" })).await;
    for (topic, change) in [("ai-assistance", AI), ("personal-data-kept", PERSONAL)] {
        let count = answers.iter().filter(|it| it.contains(&change)).count() as u64;
        assert_eq!(bounds(&first, topic), [count; 2], "{topic}");
    }
    // An exact zero, or an exact six, would be everyone's answer.
    let extremes =
        ["third-party-content", "reviewed", "on-the-job", "file:text"].map(|it| bounds(&first, it));
    assert_eq!(extremes, [[0, 1], [5, 6], [6, 6], [6, 6]]);
    assert_eq!(
        (&first["submissions"], &first["files"]["at_least"], &first["first_used"]),
        (&json!(6), &json!(12), &Value::Null)
    );

    // Leaving out a contractor who answered yes gives the same totals as leaving out one who answered no.
    release(server, &admin, "without-yes", Some(&ids[1..])).await;
    release(server, &admin, "without-no", Some(&ids[..5])).await;
    let without_yes = dataset(server, &consumer, json!({ "release": "without-yes" })).await;
    assert_eq!(
        without_yes["counts"],
        dataset(server, &consumer, json!({ "release": "without-no" })).await["counts"]
    );
    assert_eq!(bounds(&without_yes, "ai-assistance"), [2, 3]);
    // So does adding one.
    submit(&office, 6, &[AI]).await;
    release(server, &admin, "1.1", None).await;
    let later = dataset(server, &consumer, json!({ "release": "1.1" })).await;
    assert_eq!(
        ["ai-assistance", "personal-data-kept"].map(|it| bounds(&later, it)),
        [[3, 4], [2, 3]]
    );

    let lab = Lab::of(server, &consumer).await;
    lab.write("one.txt", ids[0].to_string());
    lab.run("use pilot 1.0 --run a --model Finch --yes").exits(DONE);
    lab.run("use pilot without-no --run b --model Finch --yes").exits(DONE);
    lab.run("use pilot 1.0 --run c --model probe --only one.txt --yes").exits(DONE);
    assert_eq!(
        bounds(&dataset(server, &consumer, json!({ "model": "probe" })).await, "ai-assistance"),
        [0, 1]
    );

    // An erasure is a later removal, and changes no count.
    let case = office.scene.objected(&works[0].0).await;
    office.scene.reaches(case, "closed").await;
    let draft = lab.run("--json summary --model finch --out draft").exits(DONE).json();
    let model = &draft["totals"]["datasets"][0];
    assert_eq!((&model["counts"], &model["submissions"]), (&first["counts"], &json!(6)));
    assert_eq!(
        (&model["restricted"], &model["purpose"]),
        (&json!({ "recalled": 1 }), &json!("training"))
    );
    assert!(model["first_used"].is_string());
    lab.run("use pilot 1.0 --run d --model later --yes").exits(DONE);
    let after = dataset(server, &consumer, json!({ "model": "later" })).await;
    assert_eq!((&after["submissions"], &after["removed_before_use"]), (&json!(5), &json!(1)));

    let items = draft["datasets"][0]["items"].as_array().unwrap();
    let mut paragraphs = Vec::from_iter(items.iter().filter_map(|it| it["california"].as_u64()));
    paragraphs.sort_unstable();
    assert_eq!(paragraphs, Vec::from_iter(1..=12));
    assert!(
        items.iter().all(|it| it["facts"][0]["source"].is_string() || it["to_fill_in"].is_string())
    );
    let markdown = String::from_utf8(lab.read("draft/summary.md")).unwrap();
    assert!(
        markdown.contains("generative model: 3 of 6 submissions. (Source: contractors"),
        "{markdown}"
    );
    lab.run("summary --model finch --out draft").exits(USAGE).says("already exists");

    lab.offline("verify draft/totals.cose")
        .exits(DONE)
        .prints("the service signed totals for the model Finch");
    verdict_on(text(&lab.path("draft/totals.cose")), text(&lab.path("log.policy")))
        .verified()
        .shows("ai-assistance3");
    let mut forged = lab.read("draft/totals.cose");
    let at = forged.windows(15).position(|it| it == br#""submissions":6"#).unwrap();
    forged[at + 14] = b'7';
    lab.write("forged.cose", forged);
    lab.offline("verify forged.cose").exits(REFUSED);

    let other = server.person(&["consumer"], "other@example.org").await;
    let refusal = async |model| {
        server
            .post("/api/v1/training-totals")
            .json(&json!({ "model": model }))
            .by(&other)
            .send()
            .await
            .status(404)
            .body
    };
    assert_eq!(refusal("Finch").await, refusal("unknown").await);
    let session = sign_in(server, &consumer).await;
    let page = session
        .call(server, Method::GET, "/training-summary?release=1.0")
        .send()
        .await
        .status(200)
        .body;
    assert!(String::from_utf8(page).unwrap().contains("generative model: 3 of 6 submissions."));
    fsck(office.scene.server).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn totals_stay_true_after_an_amendment_a_hold_and_an_exception() {
    let office = Office::on(Server::start().await).await;
    let (server, officer) = (&office.scene.server, &office.scene.first);
    let admin = server.person(&["admin"], "eve@example.org").await;
    let consumer = server.person(&["consumer"], "lab@example.org").await;
    let mut works = Vec::new();
    for number in 0..5 {
        works.push(submit(&office, number, if number < 2 { &[AI] } else { &[] }).await);
    }
    release(server, &admin, "1.0", None).await;
    let first = dataset(server, &consumer, json!({ "release": "1.0" })).await;
    assert_eq!(bounds(&first, "ai-assistance"), [2, 2]);
    let lab = Lab::of(server, &consumer).await;
    lab.run("release export pilot 1.0 old").exits(DONE);
    let (work, owner) = works.pop().unwrap();
    let (id, work) = (
        work.id,
        work.answering(AI.0, AI.1).answering(r#"on_the_job = "yes""#, r#"on_the_job = "no""#),
    );
    work.attest(server, &owner).await;
    office.accept(&work, &owner).await;
    office.waive(officer, (&work, &owner), &["not-on-the-job"]).await.status(201);
    release(server, &admin, "1.1", None).await;
    let amended = dataset(server, &consumer, json!({ "release": "1.1" })).await;
    assert_eq!(["ai-assistance", "on-the-job"].map(|it| bounds(&amended, it)), [[1, 3], [4, 4]]);
    assert_eq!((&amended["submissions"], &amended["uncounted"]), (&json!(5), &json!(0)));
    // The first release now delivers the corrected facts too.
    let earlier = dataset(server, &consumer, json!({ "release": "1.0" })).await;
    assert_eq!(["ai-assistance", "on-the-job"].map(|it| bounds(&earlier, it)), [[1, 3], [4, 5]]);
    let draft = lab.run("--json summary --release 1.0 --out earlier").exits(DONE).stdout;
    assert_eq!(draft.matches("This covers only 4 of the 5 submissions.").count(), 2, "{draft}");
    std::fs::write(lab.path("only"), id.to_string()).unwrap();
    lab.run("use pilot 1.0 --run one --model one --only only --yes").exits(DONE);
    let draft = lab.run("--json summary --model one --out one").exits(DONE).stdout;
    assert!(!draft.contains("Files: ") && draft.contains("submitted is unknown"), "{draft}");
    lab.run(&format!("status {id} --proof amended.cose")).exits(DONE);
    let verdict = lab.offline("verify old amended.cose").exits(DONE).stdout;
    assert!(verdict.lines().last().unwrap().contains("may be for amended files"), "{verdict}");

    let matter = matter_id();
    server
        .send(&hold(server, officer, matter, hold_on(&[works[0].0.id])), officer)
        .await
        .status(201);
    server.settle().await;
    lab.run("use pilot 1.1 --run held --model held --yes").exits(DONE).says("1 of the release's");
    lab.run("lineage --run held").exits(DONE).prints("the lab says that it left out");
    let counted = async |model| {
        dataset(server, &consumer, json!({ "model": model })).await["submissions"].take()
    };
    assert_eq!(counted("held").await, 4);
    server.send(&hold_release(server, officer, matter), officer).await.status(201);
    server.settle().await;
    lab.run("use pilot 1.1 --run free --model free --yes").exits(DONE);
    assert_eq!([counted("held").await, counted("free").await], [4, 5]);

    lab.run("use pilot 1.1 --run other --model other --kind evaluation --included-recalled --yes")
        .exits(DONE);
    let draft = lab.run("--json summary --model other --out draft").exits(DONE).stdout;
    for exception in
        ["used a release for a purpose that it does not permit", "included work that was already"]
    {
        assert!(
            draft.contains(&format!("in 1 of 1 usage records, the run {exception}")),
            "{draft}"
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lineage_cases_and_summaries_agree_on_whether_a_run_included_suspended_work() {
    let office = Office::on(Server::start().await).await;
    let (server, officer) = (&office.scene.server, &office.scene.first);
    let admin = server.person(&["admin"], "eve@example.org").await;
    let consumer = server.person(&["consumer"], "lab@example.org").await;
    let latecomer = server.person(&["consumer"], "late@example.org").await;
    let id = submit(&office, 0, &[]).await.0.id;
    submit(&office, 1, &[]).await;
    release(server, &admin, "1.0", None).await;
    let (lab, late) = (Lab::of(server, &consumer).await, Lab::of(server, &latecomer).await);
    lab.run("release export pilot 1.0 copy").exits(DONE);
    lab.run("use pilot 1.0 --run before --model before --yes").exits(DONE);
    let case = office.scene.quarantined("trade-secret", &[id.to_string()]).await;
    server.settle().await;
    lab.run("use pilot 1.0 --run after --model after --yes").exits(DONE);
    lab.run("use pilot 1.0 --run admitted --model admitted --included-recalled --yes").exits(DONE);
    late.run("release export pilot 1.0 copy").exits(DONE);
    late.run("use pilot 1.0 --run never --model never --yes").exits(DONE);

    let legal = Lab::of(server, officer).await;
    let inclusions = |command: &str| {
        let printed = legal.run(&format!("--json {command}")).exits(DONE).stdout;
        let mut printed: Value = serde_json::from_str(&printed).unwrap();
        let uses = printed["uses"].as_array_mut().unwrap().iter().rev();
        json!(Vec::from_iter(uses.map(|it| [&it["run"], &it["inclusion"]])))
    };
    let mut expected =
        vec![["before", "reported"], ["after", "left-out"], ["admitted", "reported"]];
    assert_eq!(inclusions(&format!("case show {case}")), json!(expected));
    expected.push(["never", "ruled-out"]);
    assert_eq!(inclusions(&format!("lineage {id}")), json!(expected));
    for (model, count, by) in [
        ("before", 2, &consumer),
        ("after", 1, &consumer),
        ("admitted", 2, &consumer),
        ("never", 1, &latecomer),
    ] {
        assert_eq!(dataset(server, by, json!({ "model": model })).await["submissions"], count);
    }
    let path = format!("/api/v1/cases/{case}/exposure?purpose=case");
    let exposure = server.get(&path).by(officer).send().await.status(200).json();
    let rows = exposure.as_array().unwrap().iter().filter(|it| it["run"].is_string());
    let mut bases = Vec::from_iter(rows.map(|it| format!("{} {}", it["run"], it["basis"])));
    bases.sort();
    assert_eq!(
        bases,
        [r#""admitted" "reported""#, r#""after" "possible""#, r#""before" "reported""#]
    );

    let exception = "The run included submissions that had been suspended";
    legal
        .run(&format!("case show {case}"))
        .prints("possibly used by run after")
        .prints("  used by run admitted")
        .prints(exception);
    lab.run("lineage --run admitted").prints(exception).prints("(the whole release)");
    let session = sign_in(server, &consumer).await;
    let page = session.call(server, Method::GET, format!("/lineage?of={id}")).send().await;
    let page = String::from_utf8(page.status(200).body).unwrap();
    assert!(page.contains("Left out, according to the lab") && page.contains(exception), "{page}");
}
