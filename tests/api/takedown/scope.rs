//! A case reaches what it should and no more, and its certificate says what was found.

use attestry::store::outbox::Channel;
use attestry_proof::{
    hash::Hash,
    payload::{
        fields::KeyId,
        hold::HoldScope,
        withdrawal::{Purpose, Scope},
    },
};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, matter_id, routing::noticed};
use crate::api::{
    certificates::verified_text,
    flags::Office,
    recipients::Taken,
    sessions::sign_in,
    support::{
        Answer, Files, MailServer, Server, Step, Work, courier, fsck, hold, hold_in, hold_on,
        hold_release, hold_under, new_id, used,
    },
};

async fn put_list(scene: &Scene, case: Uuid, lines: &[String]) -> Answer {
    let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
    let call = scene.server.put(format!("/api/v1/cases/{case}/list")).body(text);
    call.header("content-type", "text/plain").by(&scene.first).send().await
}

pub async fn certificate(scene: &Scene, case: Uuid) -> String {
    let officer = sign_in(&scene.server, &scene.first).await;
    let pdf = officer
        .get(&scene.server, format!("/cases/{case}/erasure.pdf"))
        .send()
        .await
        .status(200)
        .body;
    if let Some(folder) = std::env::var_os("ATTESTRY_PICTURES") {
        std::fs::write(std::path::Path::new(&folder).join(format!("{case}.pdf")), &pdf).unwrap();
    }
    verified_text(&scene.server, &pdf).await
}

async fn version(scene: &Scene, id: Uuid, sides: [Files<'_>; 2]) -> Work {
    let work = Work::under(id, &scene.server, &scene.owner, sides).await.unwrap();
    work.attest(&scene.server, &scene.owner).await;
    work
}

fn line(id: Uuid, file: &[u8]) -> String {
    format!("{id} {}", Hash::of(file))
}

#[tokio::test]
async fn a_mistaken_list_is_refused_with_the_nearest_match() {
    let scene = Scene::new().await;
    let ids = [new_id(), new_id()];
    for (id, file) in ids.into_iter().zip([b"An anonymized copy.", b"Quite another memo."]) {
        version(&scene, id, [&[("a.txt", b"Please write it.")], &[("memo.txt", file)]]).await;
    }
    let case = noticed(&scene, &[]).await;
    let (real, mut mistyped, mut id) =
        (Hash::of(b"An anonymized copy."), Hash::of(b"An anonymized copy."), *ids[0].as_bytes());
    mistyped.0[7] ^= 1;
    id[2] ^= 1;
    for (line, status, advice) in [
        (line(ids[0], b"The claimant's original."), 422, "search by example".to_owned()),
        (line(ids[0], b"Quite another memo."), 422, format!("the submission {} has it", ids[1])),
        (format!("{} {mistyped}", ids[0]), 422, format!("did you mean {real}?")),
        (Uuid::from_bytes(id).to_string(), 404, format!("did you mean {}?", ids[0])),
    ] {
        let refused = put_list(&scene, case, &[line]).await.status(status).json();
        assert!(refused["detail"].as_str().unwrap().contains(&advice), "{refused}");
    }
    put_list(&scene, case, &[format!("{} {real}", ids[0])]).await.status(201);
}

#[tokio::test]
async fn a_file_goes_with_its_source_and_versions_unless_one_is_excluded() {
    let (scene, id) = (Scene::new().await, new_id());
    let extract = "prompt/brief (extracted from eml).txt";
    let versions: [[&[u8]; 2]; 2] =
        [[b"First mail", b"First text"], [b"Second mail", b"Second text"]];
    for [source, text] in versions {
        let request = [("prompt/brief.eml", source), (extract, text)];
        version(&scene, id, [&request, &[("memo.txt", b"The memo.")]]).await;
    }
    let [[old_source, old_text], [source, text]] = versions;
    let case = noticed(&scene, &[]).await;
    let mut family = [old_source, old_text, source].map(|file| line(id, file));
    family.sort();
    let kept = put_list(&scene, case, &[line(id, text)]).await.status(201).json();
    assert_eq!((&kept["count"], &kept["added"]), (&json!(4), &json!(family)));
    // The text of a listed source is the same content.
    put_list(&scene, case, &[format!("-{}", line(id, text)), line(id, source)]).await.status(422);

    let case = scene.objected_to(&[format!("-{}", line(id, old_source)), line(id, text)]).await;
    let shown = scene.reaches(case, "closed").await;
    let stored = scene
        .server
        .service
        .vault()
        .stored(id, &versions.concat().iter().map(|it| Hash::of(it)).collect::<Vec<_>>())
        .await;
    assert_eq!(stored.unwrap(), [Hash::of(old_source)]);
    assert_eq!(shown["related_files"], json!([line(id, old_source)]));
    let text = certificate(&scene, case).await;
    assert!(
        text.contains("Erased 3 files") && text.contains("1 further file of the same"),
        "{text}"
    );
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_case_about_one_file_spares_a_release_without_it() {
    let office = Office::on(Server::start().await).await;
    let (scene, id) = (&office.scene, new_id());
    let server = &scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let lab = server.person(&["consumer"], "lab@example.org").await;
    let releases = "/api/v1/programs/pilot/releases";
    for (name, path) in [("1", "secret.txt"), ("2", "public.txt")] {
        let work =
            version(scene, id, [&[("a.txt", b"Please write it.")], &[(path, path.as_bytes())]])
                .await;
        office.accept(&work, &scene.owner).await;
        let body = json!({ "version": name, "purpose": "training" });
        server.post(releases).json(&body).by(&admin).send().await.status(201);
        server.get(format!("{releases}/{name}/content")).by(&lab).send().await.status(200);
    }
    let undecided = crate::api::matters::open(server, &scene.first, "trade-secret").await;
    let list = server.case_list(&scene.first, undecided, &[line(id, b"secret.txt")]).await;
    server
        .step(&scene.first, undecided, &Step::new("triaged", "content-identified").concerns(list))
        .await;
    let rows = server
        .get(format!("/api/v1/cases/{undecided}/exposure"))
        .by(&scene.first)
        .send()
        .await
        .status(200)
        .json();
    assert_eq!(
        Vec::from_iter(rows.as_array().unwrap().iter().filter_map(|it| it["release"].as_str())),
        ["pilot 1"]
    );
    let case = scene.objected_to(&[line(id, b"secret.txt")]).await;
    let shown = scene.reaches(case, "propagating").await;
    let asked =
        Vec::from_iter(shown["recipients"].as_array().unwrap().iter().map(|it| it.to_string()));
    assert!(asked.len() == 1 && asked[0].contains(r#""version":"1""#), "{asked:?}");
    for (name, suspended) in [("1", json!([])), ("2", json!([id]))] {
        let listed = server.get(format!("{releases}/{name}/suspended")).by(&lab).send().await;
        assert_eq!(listed.status(200).json(), suspended);
    }
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn a_release_after_the_erasure_of_a_file_is_no_exposure() {
    let office = Office::on(Server::start().await).await;
    let (scene, id) = (&office.scene, new_id());
    let server = &scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let release = async |name: &str, path: &str| {
        let work =
            version(scene, id, [&[("a.txt", b"Please write it.")], &[(path, path.as_bytes())]])
                .await;
        office.accept(&work, &scene.owner).await;
        let (releases, body) =
            ("/api/v1/programs/pilot/releases", json!({ "version": name, "purpose": "training" }));
        let release = server.post(releases).json(&body).by(&admin).send().await.status(201).json();
        let lab = server.person(&["consumer"], &format!("lab{name}@example.org")).await;
        server.get(format!("{releases}/{name}/content")).by(&lab).send().await.status(200);
        (lab, release)
    };
    let (lab, first) = release("1", "secret.txt").await;
    let case = scene.objected_to(&[line(id, b"secret.txt")]).await;
    scene.reaches(case, "propagating").await;
    server.send(&crate::api::support::purged(server, &lab, &first, id), &lab).await.status(201);
    scene.reaches(case, "closed").await;
    release("2", "public.txt").await;
    let rows = server.get(format!("/api/v1/cases/{case}/exposure")).by(&scene.first).send().await;
    let rows = rows.status(200).json();
    let releases = rows.as_array().unwrap().iter().filter_map(|it| it["release"].as_str());
    assert_eq!(Vec::from_iter(releases), ["pilot 1"]);
    let text = certificate(scene, case).await;
    assert!(text.contains("1 of 1 confirmed") && !text.contains("pilot 2"), "{text}");
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn an_amendment_with_the_same_files_deletes_no_copy() {
    let office = Office::on(Server::start().await).await;
    let (scene, id) = (&office.scene, new_id());
    let server = &scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let lab = server.person(&["consumer"], "lab@example.org").await;
    let releases = "/api/v1/programs/pilot/releases";
    for (at, (memo, kept)) in
        [("Memo", json!([])), ("Memo", json!([id])), ("Other", json!([]))].into_iter().enumerate()
    {
        let work =
            version(scene, id, [&[("a.txt", b"Please write it.")], &[("b.txt", memo.as_bytes())]])
                .await;
        office.accept(&work, &scene.owner).await;
        if at == 0 {
            let body = json!({ "version": "1", "purpose": "training" });
            server.post(releases).json(&body).by(&admin).send().await.status(201);
        }
        assert_eq!(
            server.get(format!("{releases}/1/suspended")).by(&lab).send().await.json(),
            kept
        );
    }
}

#[tokio::test]
async fn a_certificate_names_downloads_exports_and_models_and_counts_a_lab_once() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [work, _], release } = &taken;
    let (server, officer) = (taken.server(), &officers.first);
    let admin = server.person(&["admin"], "ida@example.org").await;
    let body = json!({ "version": "2.0", "purpose": "training" });
    let training =
        server.post("/api/v1/programs/pilot/releases").json(&body).by(&admin).send().await;
    let training = training.status(201).json();
    server.get("/api/v1/programs/pilot/releases/2.0/content").by(lab).send().await.status(200);
    server.send(&used(server, lab, release, "run-1", &[]), lab).await.status(201);
    let trained = used(server, lab, &training, "run-2", &[]).edit("evaluation", "training");
    server.send(&trained, lab).await.status(201);
    let file = format!("/api/v1/submissions/{}/files/{}?purpose=legal", work.id, work.file());
    server.get(file).by(officer).send().await.status(200);
    let pack = json!({ "of": { "person": officers.owner.thumbprint().to_string() }, "reader": "legal", "natives": true });
    server.post("/api/v1/packs?purpose=legal").json(&pack).by(officer).send().await.status(200);
    let records_only = json!({ "of": pack["of"], "reader": "legal" });
    server
        .post("/api/v1/packs?purpose=legal")
        .json(&records_only)
        .by(officer)
        .send()
        .await
        .status(200);

    let case = officers.objected(work).await;
    let shown = officers.reaches(case, "propagating").await;
    let counts = shown["recipients_in"].as_object().unwrap().values();
    assert_eq!(counts.map(|it| it.as_u64().unwrap()).sum::<u64>(), 1);
    let text = certificate(officers, case).await;
    for words in [
        "0 of 1 confirmed",
        "1 download by staff",
        "1 export in",
        "1 model trained",
        "1 evaluation",
        "reported training",
    ] {
        assert!(text.contains(words), "{words} is not in {text}");
    }
}

#[tokio::test]
async fn withdrawing_the_last_purpose_asks_recipients_to_confirm() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [work, _], .. } = &taken;
    let removals = async || {
        taken.server().service.catch_up().await.unwrap();
        taken.server().get("/api/v1/removals").by(lab).send().await.status(200).json()
    };
    officers.withdraw_for(work.id, Scope::Purposes(vec![Purpose::Training])).await;
    assert_eq!(removals().await, json!([]));
    officers.withdraw_for(work.id, Scope::Purposes(vec![Purpose::Evaluation])).await;
    let is_asked =
        async || removals().await.to_string().contains(&work.id.to_string()).then_some(());
    officers.until("the deletion request", is_asked).await;
}

#[tokio::test]
async fn the_accused_takes_no_step_and_releases_no_hold_on_themselves() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let work = Work::attested(server, &scene.owner).await;
    let accused = server.person_in("operations", &["legal"], "Owner+legal@example.org").await;
    let other = server.person_in("operations", &["legal"], "other@example.org").await;
    let case = noticed(&scene, &[work.id]).await;
    let list = server.case_list(&other, case, &[work.id.to_string()]).await;
    let triage = Step::new("triaged", "content-identified").concerns(list);
    for step in [&Step::new("rejected", "not-shown").because("Nothing in it."), &triage] {
        let refused = server.try_step(&accused, case, step).await.status(409).json();
        assert!(refused.to_string().contains("party"), "{refused}");
    }
    server.step(&other, case, &triage).await;
    for (officer, may_read) in [(&other, true), (&accused, false)] {
        assert_eq!(server.case(officer, case).await.to_string().contains("Zephyrine"), may_read);
        let page = super::routing::page(server, officer, &format!("/cases/{case}")).await;
        assert_eq!(page.contains("Zephyrine"), may_read);
        let custody = server.get(format!("/api/v1/submissions/{case}/custody?purpose=case"));
        assert_eq!(custody.by(officer).send().await.status.is_success(), may_read);
        let pack = json!({ "of": { "case": case }, "reader": "legal" });
        let export = server.post("/api/v1/packs?purpose=case").json(&pack).by(officer).send().await;
        assert_eq!(export.status.is_success(), may_read);
    }

    for scope in [HoldScope::Contractor(KeyId(scene.owner.thumbprint())), hold_on(&[work.id])] {
        let id = matter_id();
        server
            .send(&hold_in(server, (&other, "operations"), (id, scope), &[]), &other)
            .await
            .status(201);
        server.send(&hold_release(server, &accused, id), &accused).await.status(403);
        server.send(&hold_release(server, &other, id), &other).await.status(201);
    }
}

#[tokio::test]
async fn a_notice_stays_with_its_officers_when_another_program_begins() {
    let scene = Scene::new().await;
    let server = &scene.server;
    Work::attested(server, &scene.owner).await;
    let case = noticed(&scene, &[]).await;
    assert_eq!(scene.cases().await, [case]);
    let newcomer = server.person_in("main", &["contractor"], "new@example.org").await;
    Work::attested(server, &newcomer).await;
    noticed(&scene, &[]).await;
    assert_eq!(scene.cases().await, [case]);
    assert_eq!(scene.state(case).await, "acknowledged");
}

#[tokio::test]
async fn every_status_that_applies_is_shown_and_found() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let mut works = Vec::new();
    for _ in 0..4 {
        works.push(Work::attested(server, &scene.owner).await);
    }
    let [withdrawn, held, preserved] = [0, 1, 2].map(|at| works[at].id);
    scene.withdrawn(&works[0]).await;
    scene
        .until("the quarantine", async || {
            server.service.ledger().submission(withdrawn).await.unwrap().filter(|it| it.quarantined)
        })
        .await;
    let mut ids = [withdrawn, held];
    ids.sort();
    server.send(&hold(server, officer, matter_id(), hold_on(&ids)), officer).await.status(201);
    let preserving = hold_under(
        server,
        (officer, "pilot", "preservation"),
        (matter_id(), hold_on(&[preserved])),
        &[],
    );
    server.send(&preserving, officer).await.status(201);

    let shown =
        server.get(format!("/api/v1/submissions/{withdrawn}")).by(&scene.owner).send().await.json();
    let words = [&shown["state"], &shown["status"], &shown["further_statuses"]];
    assert_eq!(json!(words), json!(["quarantined", "withdrawn", ["quarantined", "held"]]));
    for (status, ids) in [
        ("withdrawn", vec![withdrawn]),
        ("quarantined", vec![withdrawn]),
        ("held", vec![preserved, held, withdrawn]),
    ] {
        let call = server.post("/api/v1/searches?purpose=legal").json(&json!({ "state": status }));
        let found = call.by(officer).send().await.status(200).json()["found"].take();
        let found: Value =
            found.as_array().unwrap().iter().map(|it| it["submission"].clone()).collect();
        assert_eq!(found, json!(ids), "{status}");
    }
}

#[tokio::test]
async fn a_hold_that_only_preserves_tells_the_recipients_of_an_old_version_when_it_begins_and_ends()
{
    let office = Office::on(Server::start().await).await;
    let (scene, id) = (&office.scene, new_id());
    let (server, officer) = (&scene.server, &scene.first);
    let admin = server.person(&["admin"], "eve@example.org").await;
    let lab = server.person(&["consumer"], "lab@example.org").await;
    let releases = "/api/v1/programs/pilot/releases";
    for memo in ["First", "Second"] {
        let work =
            version(scene, id, [&[("a.txt", b"Please write it.")], &[("b.txt", memo.as_bytes())]])
                .await;
        office.accept(&work, &scene.owner).await;
        if memo == "First" {
            let body = json!({ "version": "1", "purpose": "training" });
            server.post(releases).json(&body).by(&admin).send().await.status(201);
            server.get(format!("{releases}/1/content")).by(&lab).send().await.status(200);
        }
    }
    let mut post = MailServer::start().await;
    let mut last_subject = async || {
        server.service.catch_up().await.unwrap();
        let due =
            server.service.ledger().outbox().due(Channel::Mail, i64::MAX, 100).await.unwrap().len();
        server.service.send_due(Some(&mut courier(post.port))).await.unwrap();
        let mut last = None;
        for _ in 0..due {
            post.next().await;
            let message = post.next().await;
            last = Some(message).filter(|it| it["to"][0] == "lab@example.org").or(last);
        }
        last.map(|it| it.to_string())
    };
    assert!(last_subject().await.is_some());
    let hold = matter_id();
    let preserving =
        hold_under(server, (officer, "pilot", "preservation"), (hold, hold_on(&[id])), &[]);
    server.send(&preserving, officer).await.status(201);
    assert!(last_subject().await.unwrap().contains("but preserve your copies"));
    assert_eq!(last_subject().await, None);
    server.send(&hold_release(server, officer, hold), officer).await.status(201);
    assert!(last_subject().await.unwrap().contains("Superseded: delete your copies"));
    assert_eq!(last_subject().await, None);
}

#[tokio::test]
async fn a_hold_pauses_the_recipients_deadline() {
    let taken = Taken::new().await;
    let Taken { officers, works: [work, _], .. } = &taken;
    let (server, officer) = (taken.server(), &officers.first);
    let case = officers.objected(work).await;
    assert_eq!(officers.reaches(case, "propagating").await["paused_deadlines"], json!([]));
    server.send(&hold(server, officer, matter_id(), HoldScope::Program), officer).await.status(201);
    assert_eq!(server.case(officer, case).await["paused_deadlines"], json!(["tell-recipients"]));
    for path in [format!("/cases/{case}"), "/cases".to_owned()] {
        assert!(
            super::routing::page(server, officer, &path).await.contains("Paused by a legal hold"),
            "{path}"
        );
    }
}

#[tokio::test]
async fn a_renamed_version_goes_with_a_file_and_its_contractor_cannot_lift_the_ban() {
    let (scene, id) = (Scene::new().await, new_id());
    let server = &scene.server;
    let [first, second] =
        [u32::MAX, 17].map(|nth| crate::api::duplicates::text(&[0..500, 1_000..1_500], nth));
    for file in [("draft.txt", &first[..]), ("final.txt", &second)] {
        version(&scene, id, [&[("a.txt", b"Please write it.")], &[file]]).await;
    }
    let (case, officer) = (noticed(&scene, &[id]).await, &scene.first);
    let list = server.case_list(officer, case, &[line(id, &second)]).await;
    assert_eq!(list.0, 2);
    for step in [
        Step::new("triaged", "content-identified").concerns(list),
        Step::new("quarantined", "content-locked"),
        Step::new("reviewing", "review-begun"),
        Step::new("upheld", "erasure-due").because("It is about them."),
    ] {
        server.step(officer, case, &step).await;
    }
    scene.approved(case).await;
    server.step(officer, case, &Step::new("remediating", "erasure-approved")).await;
    scene.reaches(case, "closed").await;
    let text = certificate(&scene, case).await;
    assert!(text.contains("Erased 2 files") && !text.contains("outside this case"), "{text}");

    let accused = server.person_in("operations", &["legal"], "owner@example.org").await;
    let body = json!({ "sha256": Hash::of(&first).to_hex(), "reason": "It is mine." });
    for (by, status) in [(&accused, 403), (officer, 201)] {
        server.post("/api/v1/lifted-bans").json(&body).by(by).send().await.status(status);
    }
}

#[tokio::test]
async fn an_erasure_that_destroyed_nothing_is_not_certified_and_fsck_names_it() {
    let scene = Scene::new().await;
    let (server, work) = (&scene.server, Work::attested(&scene.server, &scene.owner).await);
    // An upload that never completes is the one way left to list a file that is not stored.
    let file = Hash::of(b"The claimant's original.");
    server.service.vault().begin_upload(work.id, file, 2_000).await.unwrap();
    let case = scene.objected_to(&[format!("{} {file}", work.id)]).await;
    scene.reaches(case, "closed").await;
    let text = certificate(&scene, case).await;
    for words in ["NOT ALL ERASED", "Nothing under this case", "0 of 1 file listed", "Never held"] {
        assert!(text.contains(words), "{words} is not in {text}");
    }
    let notes = crate::api::support::fsck_notes(scene.server).await;
    assert!(notes.contains(&case.to_string()) && notes.contains("destroyed 0 of the 1"), "{notes}");
}

#[tokio::test]
async fn a_certificate_counts_edited_copies_in_a_draft_and_in_an_amendment() {
    let (scene, id) = (Scene::new().await, new_id());
    let server = &scene.server;
    let text =
        |words: u32| String::from_iter((0..words).map(|at| format!("clause{} ", at * 7919 % 1009)));
    let (secret, edited) = (text(600), text(590));
    let request = [("a.txt", &b"Please write it."[..])];
    version(&scene, id, [&request, &[("memo.txt", secret.as_bytes())]]).await;
    let portal = crate::api::portal::Portal::new(server, "portal", &["create"]).await;
    portal.prepare("unrelated", "owner@example.org").await;
    portal.prepare_with("copy", "owner@example.org", edited.clone().into()).await;
    let case = scene.objected_to(&[line(id, secret.as_bytes())]).await;
    scene.reaches(case, "closed").await;
    let pack = json!({ "of": { "case": case }, "reader": "legal", "natives": true });
    server
        .post("/api/v1/packs?purpose=legal")
        .json(&pack)
        .by(&scene.first)
        .send()
        .await
        .status(200);
    let exposure = server
        .get(format!("/api/v1/cases/{case}/exposure"))
        .by(&scene.first)
        .send()
        .await
        .status(200)
        .json();
    assert!(!exposure.to_string().contains("exported"), "the file was gone by then: {exposure}");

    version(&scene, id, [&request, &[("again.txt", edited.as_bytes())]]).await;
    server
        .get(format!("/api/v1/submissions/{id}/flags?purpose=legal"))
        .by(&scene.first)
        .send()
        .await
        .status(200);
    crate::api::reports::says(
        &certificate(&scene, case).await,
        &["1 portal draft had a copy", "1 further file of the same"],
    );
}
