//! Erasing a person is logged and journalled, and is part of a contractor's own request for erasure.

use attestry::{config::Storage, service::sealing::sealed_under, store::outbox::Channel};
use attestry_proof::{
    cose::Subject,
    payload::{fields::KeyId, hold::HoldScope, key_event::MemberRole},
    size::LeafIndex,
};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{
    Scene,
    erasure::{copy_tree, open},
    matter_id,
    notices::notice,
};
use crate::api::{
    clock,
    support::{Member, Step, Work, approval, findings, fsck, hold, hold_release, stopped},
};

const OWNER: &str = "owner@example.org";
const OWN_LETTER: &str = "From: <owner@example.org>\n\nPlease erase everything about me.";

/// A scene whose service does nothing by itself.
async fn scene() -> Scene {
    Scene::on(clock::start().await).await
}

async fn catch_up(scene: &Scene) {
    for _ in 0..3 {
        scene.server.service.catch_up().await.unwrap();
    }
}

async fn is_known(scene: &Scene) -> bool {
    let members = scene.server.get("/api/v1/programs/pilot/members").by(&scene.first);
    members.send().await.status(200).json().to_string().contains(OWNER)
}

async fn entered(scene: &Scene, letter: &str) -> Uuid {
    let received = json!({ "ground": "gdpr-erasure", "received": letter });
    let opened = scene.server.post("/api/v1/cases").json(&received).by(&scene.first).send().await;
    opened.status(201).json()["case"].as_str().unwrap().parse().unwrap()
}

/// Upholds the case for this reason and has it carried out; answers with what officers saw before they approved.
async fn carried_out(scene: &Scene, case: Uuid, work: &Work, reason: &str) -> Value {
    let Scene { server, first, .. } = scene;
    let list = server.case_list(first, case, &[work.id.to_string()]).await;
    server.step(first, case, &Step::new("triaged", "content-identified").concerns(list)).await;
    server.step(first, case, &Step::new("quarantined", "content-locked")).await;
    server.step(first, case, &Step::new("reviewing", "review-begun")).await;
    server.step(first, case, &Step::new("upheld", reason).because("It has to go.")).await;
    let shown = server.case(first, case).await;
    scene.approved(case).await;
    server.step(first, case, &Step::new("remediating", "erasure-approved")).await;
    shown["contractors"][0]["identity"].clone()
}

#[tokio::test]
async fn a_contractors_own_notice_erases_who_they_are() {
    let scene = scene().await;
    let server = &scene.server;
    let work = Work::attested(server, &scene.owner).await;
    let unused = server.invite_person("pilot", &["reviewer"], OWNER).await;
    let mut notice = notice(server, "gdpr-erasure");
    notice["fields"]["contact-email"] = json!("Owner@example.org");
    let sent = server.post("/api/v1/notices").json(&notice).send().await.status(201).json();
    let case: Uuid = sent["case"].as_str().unwrap().parse().unwrap();
    catch_up(&scene).await;
    assert_eq!(carried_out(&scene, case, &work, "contractor-request").await, "erased-with-case");
    catch_up(&scene).await;

    let shown = server.case(&scene.first, case).await;
    assert_eq!((&shown["case"]["state"], &shown["erased"]), (&json!("closed"), &json!(1)));
    assert!(!is_known(&scene).await);
    server.try_enroll(&Member::new(), &unused).await.status(403);
    // What is left is the answer to the notice, at the address that the notice gave.
    let unsent = server.service.ledger().outbox().due(Channel::Mail, i64::MAX, 100).await.unwrap();
    let unsent: Vec<&str> = unsent.iter().map(|(it, _)| it.occasion.as_str()).collect();
    assert!(unsent.iter().all(|it| ["closed", "notice-to-handle"].contains(it)), "{unsent:?}");
    let copy = tempfile::tempdir().unwrap();
    copy_tree(server.directory.path(), copy.path());
    crate::api::support::fsck_of_a_copy(copy.path()).await;
}

#[tokio::test]
async fn only_the_decision_says_whose_request_it_is() {
    for (letter, reason, is_erased) in [
        (OWN_LETTER, "erasure-due", false),
        ("Name of owner@example.org wrote about me.", "erasure-due", false),
        ("She called from her new number.", "contractor-request", true),
        ("owner@example.org wrote about me.", "third-party-request", false),
    ] {
        let scene = scene().await;
        let work = Work::attested(&scene.server, &scene.owner).await;
        let case = entered(&scene, letter).await;
        let told = carried_out(&scene, case, &work, reason).await;
        assert_eq!(told, if is_erased { "erased-with-case" } else { "kept" }, "{letter}");
        catch_up(&scene).await;
        assert_eq!(scene.state(case).await, "closed", "{letter}");
        assert_eq!(is_known(&scene).await, !is_erased, "{letter}");
    }
}

#[tokio::test]
async fn a_case_does_not_close_by_itself_while_other_work_needs_the_name() {
    let scene = scene().await;
    let work = Work::attested(&scene.server, &scene.owner).await;
    Work::attested(&scene.server, &scene.owner).await;
    let case = entered(&scene, OWN_LETTER).await;
    assert_eq!(carried_out(&scene, case, &work, "contractor-request").await, "still-needed");
    catch_up(&scene).await;
    assert_eq!(scene.state(case).await, "propagating");
    let kept = Step::new("closed", "contractor-kept").because("Your other work stays.");
    scene.server.step(&scene.first, case, &kept).await;
    assert!(is_known(&scene).await);
}

#[tokio::test]
async fn a_legal_hold_keeps_the_name_and_the_case_open() {
    let scene = scene().await;
    let Scene { server, first, owner, .. } = &scene;
    let work = Work::attested(server, owner).await;
    scene.withdraw(work.id).await;
    catch_up(&scene).await;
    let withdrawal = scene.cases().await[0];
    scene.upheld(withdrawal).await;
    scene.approved(withdrawal).await;
    server.step(first, withdrawal, &Step::new("remediating", "erasure-approved")).await;
    catch_up(&scene).await;
    assert!(is_known(&scene).await, "withdrawing work erases no one");

    let case = entered(&scene, OWN_LETTER).await;
    carried_out(&scene, case, &work, "contractor-request").await;
    let (id, scope) = (matter_id(), HoldScope::Contractor(KeyId(owner.thumbprint())));
    server.send(&hold(server, first, id, scope), first).await.status(201);
    catch_up(&scene).await;
    assert!(is_known(&scene).await);
    let close = Step::new("closed", "contractor-kept").because("It is held.");
    let refused = server.try_step(first, case, &close).await.status(409).json();
    assert!(refused["detail"].as_str().unwrap().contains("not erased yet"), "{refused}");
    server.send(&hold_release(server, first, id), first).await.status(201);
    catch_up(&scene).await;
    assert!(!is_known(&scene).await);
    assert_eq!(scene.state(case).await, "closed");
}

#[tokio::test]
async fn a_restored_keyring_does_not_bring_a_person_back() {
    crate::api::support::stay_on_sqlite();
    let scene = Scene::new().await;
    let Scene { server, first, owner, .. } = &scene;
    let noted = approval(server, (first, MemberRole::Legal), owner, &Member::new());
    server.send(&noted, first).await.status(201);
    let person = server.service.key(owner.thumbprint()).await.unwrap().person.unwrap();
    let storage = Storage::new(server.directory.path().join("data"), None);
    let backup = tempfile::tempdir().unwrap();
    copy_tree(&storage.data, backup.path());
    let path = format!("/api/v1/keys/{}/person", owner.thumbprint());
    server.delete(path).by(first).send().await.status(204);
    let about = server.service.ledger().entries_about(Subject::Submission(person), LeafIndex(0), 9);
    assert_eq!(about.await.unwrap().len(), 2, "ordered, and erased");
    let secrets = [person, sealed_under(Subject::Key(owner.thumbprint()))];
    let directory = stopped(scene.server).await;

    std::fs::remove_dir_all(storage.key_encryption_keys()).unwrap();
    copy_tree(&backup.path().join("kek"), &storage.key_encryption_keys());
    for name in ["keyring.db", "keyring.db-wal"] {
        std::fs::copy(backup.path().join(name), storage.data.join(name)).unwrap();
    }
    let application = open(&storage).await.unwrap();
    assert_eq!(
        application.service().vault().not_destroyed(&secrets).await.unwrap(),
        Vec::<Uuid>::new()
    );
    application.close().await;
    assert_eq!(findings(&storage).await, [""; 0]);

    // The whole backup is older than the log, and is not served at all.
    std::fs::remove_dir_all(&storage.data).unwrap();
    copy_tree(backup.path(), &storage.data);
    let refused = open(&storage).await.map(drop).unwrap_err();
    assert!(refused.to_string().starts_with("rollback"), "{refused}");
    drop(directory);
}

#[tokio::test]
async fn an_erased_persons_unsent_mail_is_deleted() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let work = Work::attested(server, &scene.owner).await;
    let case = scene.withdrawn(&work).await;
    scene.erased(case).await;
    let unsent = async || {
        let messages = server.service.ledger().outbox().about(case, 100).await.unwrap();
        messages.iter().filter(|it| it.settled_at.is_none()).count()
    };
    assert!(unsent().await > 0);
    let path = format!("/api/v1/keys/{}/person", scene.owner.thumbprint());
    server.delete(path).by(&scene.first).send().await.status(204);
    assert_eq!(unsent().await, 0);
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_person_of_an_earlier_release_is_still_found_by_address_once_converted() {
    use attestry::{service::own_ids::own_id, store::people::PersonRecord};
    use attestry_proof::hash::Hash;
    use sqlx::Connection as _;

    crate::api::support::stay_on_sqlite();
    let server = clock::start().await;
    let (vault, people) = (server.service.vault(), server.service.ledger().people());
    let id = own_id([7; 16]);
    let book = vault.submission_key(own_id(*b"attestry-address")).await.unwrap();
    let address = book.fingerprint("attestry/address/v1", &format!("pilot\n{OWNER}"));
    let plain = json!({ "name": "Olga", "email": OWNER }).to_string();
    let (key, digest) = (vault.submission_key(id).await.unwrap(), Hash::of(plain.as_bytes()));
    let sealed = vault.seal_payload(&key, id, &digest, plain.as_bytes()).unwrap();
    let profile = Some([&digest.0[..], &sealed[..]].concat());
    people.add_person(&PersonRecord { id, address, profile }).await.unwrap();
    let path = Storage::new(server.directory.path().join("data"), None).ledger();
    let mut ledger = sqlx::SqliteConnection::connect(path.to_str().unwrap()).await.unwrap();
    let pending = sqlx::query("INSERT INTO unconverted VALUES (?)").bind(id.as_bytes().to_vec());
    pending.execute(&mut ledger).await.unwrap();
    ledger.close().await.unwrap();

    server.service.replay_journal().await.unwrap();
    assert_eq!(people.person_by_address(address).await.unwrap(), None);
    let converted = people.person(id).await.unwrap().unwrap();
    assert!(!converted.profile.unwrap().starts_with(&digest.0));
    let member = server.person(&["contractor"], OWNER).await;
    assert_eq!(server.service.key(member.thumbprint()).await.unwrap().person, Some(id));
    let members = server.get("/api/v1/programs/pilot/members");
    let officer = server.person(&["legal"], "first@example.org").await;
    assert!(members.by(&officer).send().await.status(200).json().to_string().contains("Olga"));
}

#[tokio::test]
async fn operations_reaches_a_person_in_every_program_and_an_administrator_only_in_their_own() {
    let server = clock::start().await;
    server.open_program("second").await;
    let local = server.person_in("pilot", &["admin"], "eve@example.org").await;
    let record =
        async |key: &Member| server.service.ledger().key(key.thumbprint()).await.unwrap().unwrap();
    for (name, admin, reaches) in [("ann", &local, false), ("bob", &server.admin, true)] {
        let here = server.person_in("pilot", &["contractor"], &format!("{name}@example.org")).await;
        let there =
            server.person_in("second", &["contractor"], &format!("{name}+work@Example.org")).await;
        server.revoke(admin, &here, "misuse").await.status(201);
        assert_eq!(record(&there).await.revoked.is_some(), reaches);
        server
            .delete(format!("/api/v1/keys/{}/person", here.thumbprint()))
            .by(admin)
            .send()
            .await
            .status(204);
        assert_eq!(
            [record(&here).await.person.is_none(), record(&there).await.person.is_none()],
            [true, reaches]
        );
    }
    fsck(server).await;
}
