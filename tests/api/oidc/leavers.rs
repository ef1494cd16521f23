//! Members whose roles the provider withdraws, and staff who stop signing in. `outcomes` has the path through a provider.

use std::collections::BTreeMap;

use attestry::store::ledger::{Role, Roles};
use attestry_proof::payload::{hold::HoldScope, withdrawal::Scope};
use attestry_service::identity::sign_in::ProviderIdentity;
use serde_json::{Value, json};

use crate::api::{
    clock,
    replacement::replace,
    rotation, sessions,
    support::{
        Answer, Draft, Member, Refusal, Server, Work, approval, engine, fsck, hold,
        hold_acknowledged, hold_telling, new_id, review, withdrawal,
    },
};

pub const SUSPENDED: Refusal = (403, "key-suspended", "Key suspended");
const OVERDUE: Refusal = (403, "sign-in-required", "Sign-in required");
const RULE: &str = "/api/v1/programs/pilot/sign-in";

fn in_pilot(roles: &[Role]) -> BTreeMap<String, Roles> {
    BTreeMap::from_iter(
        (!roles.is_empty()).then(|| ("pilot".to_owned(), Roles::new(roles.to_vec()))),
    )
}

/// Lets the provider's groups grant every role of the pilot except `auditor`.
pub fn manage_roles(server: &Server) {
    server.service.set_managed_roles(in_pilot(&[
        Role::Contractor,
        Role::Reviewer,
        Role::Legal,
        Role::Admin,
        Role::Consumer,
    ]));
}

/// The member signs in through the provider, which grants these roles. Returns whether they got a session.
pub async fn sign_in(server: &Server, member: &Member, roles: &[Role]) -> bool {
    let person = server.service.key(member.thumbprint()).await.unwrap().person.unwrap();
    let identity = ProviderIdentity {
        issuer: "https://id.example".into(),
        subject: person.to_string(),
        email: None,
        name: None,
    };
    server.service.sign_in(&identity, &in_pilot(roles), None, Some(person)).await.is_ok()
}

async fn start() -> Server {
    let server = clock::start().await;
    manage_roles(&server);
    server
}

async fn require(server: &Server, by: &Member, hours: Value) -> Answer {
    server.put(RULE).json(&json!({ "within_hours": hours })).by(by).send().await
}

async fn status(server: &Server) -> Value {
    server.get(RULE).by(&server.admin).send().await.status(200).json()
}

async fn accept_new_work(server: &Server, reviewer: &Member) -> Answer {
    let owner = server.person(&["contractor"], &format!("{}@example.org", new_id())).await;
    let work = Work::attested(server, &owner).await;
    server
        .send(
            &review(server, reviewer, work.id, &work.leaves(server, &owner).await, true),
            reviewer,
        )
        .await
}

async fn try_rotate(server: &Server, member: &Member) -> Answer {
    rotation::send(server, member, member, &rotation::request(member, &Member::new())).await
}

async fn invitation_by(server: &Server, admin: &Member) -> String {
    let body = json!({ "roles": ["contractor"], "program": "pilot" });
    let made = server.post("/api/v1/invitations").json(&body).by(admin).send().await;
    made.status(201).json()["code"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn a_suspended_key_can_only_look_after_its_own_work() {
    let server = start().await;
    let leaver = server.person(&["contractor", "reviewer"], "leaver@example.org").await;
    let elsewhere = server.person_in("main", &["reviewer"], "leaver@example.org").await;
    let own = Work::attested(&server, &leaver).await;
    let others = Work::attested(&server, &server.contractor().await).await;
    let read = async |work: &Work| {
        let path = format!("/api/v1/submissions/{}/files/{}?purpose=review", work.id, work.file());
        server.get(path).by(&leaver).send().await.status.is_success()
    };
    assert!(read(&others).await);

    assert!(!sign_in(&server, &leaver, &[]).await);
    accept_new_work(&server, &leaver).await.refused(SUSPENDED);
    try_rotate(&server, &leaver).await.refused(SUSPENDED);
    server.send(&server.draft(&leaver), &leaver).await.refused(SUSPENDED);
    assert!(!read(&others).await && read(&own).await);
    assert_eq!(status(&server).await["suspended"], json!([leaver.thumbprint().to_string()]));
    server.get("/api/v1/submissions").by(&elsewhere).send().await.status(200);
    let browser = sessions::sign_in(&server, &leaver).await;
    let page =
        browser.get(&server, format!("/submissions/{}/withdraw", own.id)).send().await.status(200);
    assert!(String::from_utf8_lossy(&page.body).contains("Your key is suspended"));
    let payload =
        withdrawal(server.service.policies().clauses(), own.id, Scope::Everything).to_bytes();
    server.send(&Draft::new(&leaver, own.id, payload, server.now()), &leaver).await.status(201);

    assert!(!sign_in(&server, &leaver, &[Role::Contractor]).await);
    assert!(!read(&others).await);
    assert!(sign_in(&server, &leaver, &[Role::Contractor, Role::Reviewer]).await);
    accept_new_work(&server, &leaver).await.status(201);
    fsck(server).await;
}

#[tokio::test]
async fn a_suspension_reaches_invitations_and_replacements_but_no_role_that_the_provider_does_not_manage()
 {
    // On this server, only members may read entries.
    let server = Server::start().await;
    manage_roles(&server);
    let admin = server.person(&["admin"], "admin@example.org").await;
    let officer = server.person(&["legal"], "officer@example.org").await;
    let auditor = server.person(&["auditor"], "auditor@example.org").await;
    let lost = server.person(&["reviewer"], "lost@example.org").await;
    let code = invitation_by(&server, &admin).await;
    sign_in(&server, &lost, &[]).await;
    let mut new = lost;
    for _ in 0..2 {
        let lost = std::mem::replace(&mut new, Member::new());
        for (approver, role) in [(&officer, Role::Legal), (&admin, Role::Admin)] {
            server
                .send(&approval(&server, (approver, role), &lost, &new), approver)
                .await
                .status(201);
        }
        replace(&server, &lost, &new, &new).await.status(201);
        accept_new_work(&server, &new).await.refused(SUSPENDED);
    }
    assert!(sign_in(&server, &new, &[Role::Reviewer]).await);
    accept_new_work(&server, &rotation::rotate(&server, &new).await).await.status(201);

    let custodian = server.person(&["legal"], "custodian@example.org").await;
    let held = crate::api::takedown::matter_id();
    server
        .send(&hold_telling(&server, &officer, (held, HoldScope::Program), &[&custodian]), &officer)
        .await
        .status(201);
    for member in [&admin, &officer, &auditor, &custodian] {
        sign_in(&server, member, &[]).await;
    }
    server.try_enroll(&Member::new(), &code).await.status(403);
    server
        .send(&hold(&server, &officer, new_id(), HoldScope::Program), &officer)
        .await
        .refused(SUSPENDED);
    server.revoke(&admin, &auditor, "left-program").await.refused(SUSPENDED);
    require(&server, &admin, Value::Null).await.refused(SUSPENDED);
    server.get("/api/v1/submissions").by(&auditor).send().await.status(200);
    let logged = server
        .send(&hold_acknowledged(&server, &custodian, held).await, &custodian)
        .await
        .status(201)
        .json();
    let entry = format!("/api/v1/entries/{}", logged["index"]);
    server.get(&entry).by(&custodian).send().await.status(200);
    server.get(&entry).by(&officer).send().await.refused(SUSPENDED);
    server.get("/api/v1/holds").by(&officer).send().await.refused(SUSPENDED);
    server.get("/api/v1/holds?mine=true").by(&custodian).send().await.status(200);
    server.revoke(&officer, &officer, "left-program").await.status(201);
    fsck(server).await;
}

#[tokio::test]
async fn staff_act_only_within_the_required_hours_of_a_sign_in() {
    let server = start().await;
    let admin = server.person(&["admin"], "admin@example.org").await;
    let reviewer = server.person(&["reviewer", "contractor"], "rosa@example.org").await;
    assert!(
        require(&server, &admin, json!(8))
            .await
            .status(400)
            .json()
            .to_string()
            .contains("lock you out")
    );
    sign_in(&server, &admin, &[Role::Admin]).await;
    for hours in [json!(0), json!(2161), json!("8")] {
        require(&server, &admin, hours).await.status(400);
    }
    let set = require(&server, &admin, json!(8)).await.status(200).json();
    assert_eq!(
        (&set["overdue"], &set["exempt_roles"]),
        (&json!([reviewer.thumbprint().to_string()]), &json!(["auditor"]))
    );
    server.put(RULE).json(&json!({ "hours": 9 })).by(&admin).send().await.status(400);
    accept_new_work(&server, &reviewer).await.refused(OVERDUE);
    try_rotate(&server, &reviewer).await.refused(OVERDUE);
    Work::attested(&server, &reviewer).await;

    sign_in(&server, &reviewer, &[Role::Reviewer, Role::Contractor]).await;
    let reviewer = rotation::rotate(&server, &reviewer).await;
    let code = invitation_by(&server, &admin).await;
    clock::wait(&server, 7 * 3600);
    accept_new_work(&server, &reviewer).await.status(201);
    clock::wait(&server, 3600);
    accept_new_work(&server, &reviewer).await.refused(OVERDUE);
    require(&server, &admin, Value::Null).await.refused(OVERDUE);
    server.try_enroll(&Member::new(), &code).await.status(201);
    require(&server, &server.admin, Value::Null).await.status(200);
    accept_new_work(&server, &reviewer).await.status(201);
    fsck(server).await;
}

#[tokio::test]
async fn a_restore_keeps_suspensions_and_the_requirement_and_an_erasure_removes_the_sign_in() {
    engine::stay_on_sqlite();
    let server = start().await;
    let left = server.person(&["reviewer"], "left@example.org").await;
    let returned = server.person(&["reviewer"], "returned@example.org").await;
    sign_in(&server, &returned, &[]).await;
    clock::back_up(&server).await;
    sign_in(&server, &left, &[]).await;
    sign_in(&server, &returned, &[Role::Reviewer]).await;
    require(&server, &server.admin, json!(8)).await.status(200);

    // It starts without a provider, which lifts no suspension.
    let (server, report) = Box::pin(clock::restored(server)).await;
    let applied = report.applied.unwrap();
    assert_eq!(
        (applied.suspended_keys, applied.reinstated_keys, applied.sign_in_requirements),
        (1, 1, 1)
    );
    let found = status(&server).await;
    assert_eq!(
        (&found["suspended"], &found["within_hours"]),
        (&json!([left.thumbprint().to_string()]), &json!(8))
    );
    accept_new_work(&server, &left).await.refused(SUSPENDED);
    require(&server, &server.admin, json!(4)).await.status(400);

    sign_in(&server, &returned, &[Role::Reviewer]).await;
    let person = server.service.key(returned.thumbprint()).await.unwrap().person.unwrap();
    let is_stored = async || {
        server
            .service
            .full_ledger()
            .sign_ins()
            .last_sign_in(person, "pilot")
            .await
            .unwrap()
            .is_some()
    };
    assert!(is_stored().await);
    server
        .delete(format!("/api/v1/keys/{}/person", returned.thumbprint()))
        .by(&server.admin)
        .send()
        .await
        .status(204);
    assert!(!is_stored().await);
    fsck(server).await;
}

#[tokio::test]
async fn one_account_answers_for_a_persons_keys_in_every_program_and_no_other_account_does() {
    let server = start().await;
    let both = BTreeMap::from(
        ["pilot", "main"].map(|it| (it.to_owned(), Roles::new(vec![Role::Reviewer]))),
    );
    server.service.set_managed_roles(both.clone());
    let first = server.person_in("main", &["reviewer"], "leo@example.org").await;
    let second = server.person(&["reviewer"], "leo@example.org").await;
    let sign_in = async |account: &str, with: &Member, granted: &BTreeMap<String, Roles>| {
        let email = Some(format!("{account}@example.org"));
        let identity = ProviderIdentity {
            issuer: "https://id.example".into(),
            subject: account.into(),
            email,
            name: None,
        };
        let known = server.service.key(with.thumbprint()).await.unwrap().person;
        server.service.sign_in(&identity, granted, None, known).await.is_ok()
    };
    let list = async |member: &Member| server.get("/api/v1/submissions").by(member).send().await;
    assert!(!sign_in("leo", &first, &BTreeMap::new()).await);
    assert!(!sign_in("bob", &first, &both).await);
    list(&first).await.refused(SUSPENDED);
    assert!(sign_in("leo", &first, &both).await);
    list(&second).await.refused(SUSPENDED);
    require(&server, &server.admin, json!(8)).await.status(200);
    assert!(sign_in("leo", &second, &both).await);
    clock::wait(&server, 8 * 3600);
    assert!(!sign_in("bob", &second, &both).await);
    list(&second).await.refused(OVERDUE);
    assert!(sign_in("leo", &first, &both).await);
    list(&second).await.status(200);
    fsck(server).await;
}

#[tokio::test]
async fn an_officer_signs_a_dual_control_request_again_after_a_suspension() {
    use crate::api::{accounts::mail, governance::sign};
    let server = start().await;
    let admin = server.person(&["admin"], "admin@example.org").await;
    let officer = server.person(&["legal"], "officer@example.org").await;
    let _post = mail(&server).await;
    let request = server.post("/api/v1/dual-control").by(&admin).send().await.status(202).json();
    sign(&server, &admin, &request).await.status(200);
    sign_in(&server, &admin, &[]).await;
    sign_in(&server, &admin, &[Role::Admin]).await;
    for (signer, is_carried_out) in [(&officer, false), (&admin, true)] {
        sign(&server, signer, &request).await.status(200);
        assert_eq!(
            server.service.dual_control_since("pilot").await.unwrap().is_some(),
            is_carried_out
        );
    }
}

#[tokio::test]
async fn a_suspended_consumer_sees_only_earlier_releases() {
    const RELEASES: &str = "/api/v1/programs/pilot/releases";
    let scene = crate::api::releases::Scene::on(start().await).await;
    let (server, lab) = (&scene.server, &scene.consumer);
    let admin = server.person(&["admin"], "eve@example.org").await;
    let get = async |path: &str| server.get(format!("{RELEASES}{path}")).by(lab).send().await;
    let lineage = format!("/api/v1/submissions/{}/lineage", scene.cleared().await.id);
    scene.create(&admin, "earlier", "evaluation").await.status(201);
    sign_in(server, lab, &[]).await;
    scene.create(&admin, "later", "evaluation").await.status(201);
    get("/earlier/members").await.status(200);
    for path in ["/later", "/later/members", "/earlier/content"] {
        get(path).await.refused(SUSPENDED);
    }
    for path in [RELEASES, &lineage] {
        let listed = server.get(path).by(lab).send().await.status(200).json().to_string();
        assert!(listed.contains("earlier") && !listed.contains("later"), "{listed}");
    }
    let officer = server.person(&["legal", "consumer"], "both@example.org").await;
    sign_in(server, &officer, &[]).await;
    server.get(&lineage).by(&officer).send().await.refused(SUSPENDED);
    sign_in(server, lab, &[Role::Consumer]).await;
    get("/later/members").await.status(200);
}

#[tokio::test]
async fn erasing_a_person_suspends_the_keys_that_a_sign_in_could_have_suspended() {
    let server = start().await;
    for (role, is_linked, is_suspended) in [
        (Role::Reviewer, false, true),
        (Role::Consumer, true, true),
        (Role::Consumer, false, false),
        (Role::Auditor, false, false),
    ] {
        let member = server.person(&[role.as_str()], &format!("{}@example.org", new_id())).await;
        assert!(!is_linked || sign_in(&server, &member, &[role]).await);
        let key = member.thumbprint().to_string();
        server
            .delete(format!("/api/v1/keys/{key}/person"))
            .by(&server.admin)
            .send()
            .await
            .status(204);
        assert_eq!(
            status(&server).await["suspended"].to_string().contains(&key),
            is_suspended,
            "{role:?}"
        );
        if is_suspended {
            let refusal = try_rotate(&server, &member).await;
            assert!(String::from_utf8_lossy(&refusal.body).contains("identity was erased"));
            refusal.refused(SUSPENDED);
        }
    }
    fsck(server).await;
}

#[tokio::test]
async fn a_leaver_keeps_no_invitation_or_portal_token_and_is_not_deprived_of_withdrawing() {
    let server = start().await;
    let leaver = server.person(&["admin", "contractor"], "leo@example.org").await;
    let work = Work::attested(&server, &leaver).await;
    let managed = Roles::new(vec![Role::Admin, Role::Contractor, Role::Legal]);
    let everywhere = BTreeMap::from(["pilot", "main"].map(|it| (it.to_owned(), managed.clone())));
    server.service.set_managed_roles(everywhere.clone());
    let own = server.invite_person("main", &["legal"], "leo@example.org").await;
    let colleagues = server.invite_person("main", &["legal"], "lena@example.org").await;
    let account = server
        .put("/api/v1/programs/pilot/service-accounts/portal")
        .json(&json!({ "scopes": ["read"] }));
    let account = account.by(&leaver).send().await.status(200).json();
    let drafts = async || {
        server.get("/api/v1/drafts").token(account["token"].as_str().unwrap()).send().await
    };
    let sign_in = async |granted: &BTreeMap<String, Roles>| {
        let identity = ProviderIdentity {
            issuer: "https://id.example".into(),
            subject: "leo".into(),
            email: Some("leo@example.org".into()),
            name: None,
        };
        let known = server.service.key(leaver.thumbprint()).await.unwrap().person;
        server.service.sign_in(&identity, granted, Some("pilot"), known).await.is_ok()
    };
    drafts().await.status(200);

    assert!(!sign_in(&BTreeMap::new()).await);
    server.try_enroll(&Member::new(), &own).await.status(403);
    server.try_enroll(&Member::new(), &colleagues).await.status(201);
    drafts().await.status(401);
    server.revoke(&server.admin, &leaver, "left-program").await.status(400);
    let payload =
        withdrawal(server.service.policies().clauses(), work.id, Scope::Everything).to_bytes();
    server.send(&Draft::new(&leaver, work.id, payload, server.now()), &leaver).await.status(201);

    assert!(sign_in(&everywhere).await);
    drafts().await.status(200);
    fsck(server).await;
}
