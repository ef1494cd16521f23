//! Who is behind a key: logged invitations, dual control, signed rotations, and what a revocation ends.

use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        governance::{ApprovedAct, LinkRoute, Proposal, Provenance, rotation_message},
    },
    size::LeafIndex,
};
use attestry_store::ledger::StoredPayload;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::{Value, json};

use crate::api::{
    accounts::mail,
    support::{Answer, MailServer, Member, Server, approval, fsck},
};

const REQUESTS: &str = "/api/v1/approval-requests";

async fn invite(server: &Server, by: &Member, role: &str, email: &str) -> Answer {
    let person = json!({ "name": "A member", "email": email });
    let body = json!({ "program": "pilot", "roles": [role], "person": person });
    server.post("/api/v1/invitations").json(&body).by(by).send().await
}

async fn public_payload(server: &Server, index: u64) -> Payload {
    let stored = server.service.ledger().payload(LeafIndex(index)).await.unwrap();
    let Some((_, StoredPayload::Public(bytes))) = stored else {
        panic!("entry {index} is not public")
    };
    Payload::parse(&bytes, false).unwrap()
}

async fn enrollment(server: &Server, member: &Member) -> Payload {
    public_payload(server, server.service.key(member.thumbprint()).await.unwrap().enrolled.0).await
}

async fn provenance(server: &Server, member: &Member) -> Provenance {
    let Payload::KeyEnrolled(entry) = enrollment(server, member).await else {
        panic!("no enrollment")
    };
    entry.invitation().unwrap().clone()
}

async fn requests(server: &Server, officer: &Member) -> Vec<Value> {
    server.get(REQUESTS).by(officer).send().await.status(200).json().as_array().unwrap().clone()
}

pub async fn sign(server: &Server, officer: &Member, request: &Value) -> Answer {
    let text = |name: &str| request[name].as_str().unwrap();
    let proposal = Proposal {
        origin: server.service.log().origin(),
        program: text("program"),
        act: ApprovedAct::parse(text("act")).unwrap(),
        subject: text("subject"),
        request: Hash::from_hex(text("id")).unwrap(),
    };
    let body =
        json!({ "signature": URL_SAFE_NO_PAD.encode(officer.sign(&proposal.to_be_signed())) });
    server
        .post(format!("{REQUESTS}/{}/signatures", text("id")))
        .json(&body)
        .by(officer)
        .send()
        .await
}

async fn rotate(server: &Server, from: &Member, to: &Member, consent: Option<&Member>) -> Answer {
    let message =
        rotation_message(server.service.log().origin(), from.thumbprint(), to.thumbprint());
    let signed = |by: &Member| URL_SAFE_NO_PAD.encode(by.sign(&message));
    let body = json!({
        "public_key": to.public_base64(), "possession": signed(to), "consent": consent.map(signed), "reason": "scheduled",
    });
    server
        .post(format!("/api/v1/keys/{}/rotation", from.thumbprint()))
        .json(&body)
        .by(from)
        .send()
        .await
}

/// The code after `marker` in the next e-mail to this address that has one.
async fn mailed_code(post: &mut MailServer, to: &str, marker: &str) -> String {
    loop {
        let message = post.next().await;
        if message["to"] == json!([to])
            && let Some((_, rest)) = message["body"].as_str().unwrap().split_once(marker)
        {
            return rest.split_whitespace().next().unwrap().to_owned();
        }
    }
}

#[track_caller]
fn refused_with(answer: Answer, status: u16, words: &str) {
    let detail = answer.status(status).json()["detail"].as_str().unwrap().to_owned();
    assert!(detail.contains(words), "{words}: {detail}");
}

/// The program "pilot" under dual control, with the administrator Eve and the legal officer Lena.
struct Controlled {
    server: Server,
    post: MailServer,
    eve: Member,
    lena: Member,
}

impl Controlled {
    async fn on(server: Server) -> Self {
        let eve = server.person(&["admin"], "eve@example.org").await;
        let lena = server.person(&["legal"], "lena@example.org").await;
        let post = mail(&server).await;
        let request = server.post("/api/v1/dual-control").by(&eve).send().await.status(202).json();
        for officer in [&eve, &eve] {
            sign(&server, officer, &request).await.status(200);
        }
        let setting = async || {
            server.get("/api/v1/dual-control").by(&lena).send().await.json()["since"].clone()
        };
        assert_eq!(setting().await, Value::Null, "one officer is not two");
        sign(&server, &lena, &request).await.status(200);
        assert!(setting().await.is_u64());
        Self { server, post, eve, lena }
    }

    async fn grant(&mut self, role: &str, email: &str) -> Member {
        invite(&self.server, &self.eve, role, email).await.status(201);
        let request = requests(&self.server, &self.eve).await.pop().unwrap();
        for officer in [&self.eve, &self.lena] {
            sign(&self.server, officer, &request).await.status(200);
        }
        let member = Member::new();
        self.server.enroll(&member, &mailed_code(&mut self.post, email, "/enroll#").await).await;
        member
    }
}

#[tokio::test]
async fn the_log_says_who_invited_a_key_and_one_mailbox_is_one_person() {
    let server = Server::start().await;
    let eve = server.person(&["legal"], "eve+1@example.org").await;
    let logged = provenance(&server, &eve).await;
    assert_eq!((logged.by.unwrap().0, logged.link), (server.admin.thumbprint(), LinkRoute::Shown));
    assert_eq!(provenance(&server, &server.admin).await.link, LinkRoute::Host);
    for spelling in ["eve+2@example.org", "EVE@example.org."] {
        let code = server.invite_person("pilot", &["legal"], spelling).await;
        server.try_enroll(&Member::new(), &code).await.status(409);
    }
    for (name, email) in [
        ("A\r\nB", "a@example.org"),
        ("\u{1b}[2JA", "a@example.org"),
        ("A\u{202e}", "a@example.org"),
        ("A", "a\n@example.org"),
    ] {
        let body = json!({ "program": "pilot", "roles": ["contractor"], "person": { "name": name, "email": email } });
        let answer = server.post("/api/v1/invitations").json(&body).by(&server.admin).send().await;
        refused_with(answer, 400, "control characters");
    }
}

#[tokio::test]
async fn dual_control_needs_two_named_officers_and_ends_links_that_were_shown() {
    let server = Server::start().await;
    let ask = async |by: &Member| server.post("/api/v1/dual-control").by(by).send().await;
    let first = server.person(&["admin"], "first@example.org").await;
    refused_with(ask(&first).await, 400, "mail server");
    let _post = mail(&server).await;
    refused_with(ask(&first).await, 400, "two officers");
    let second = server.person(&["legal"], "second@example.org").await;
    let nameless = server.member(&["auditor"]).await;
    refused_with(ask(&first).await, 400, "no named holder");
    server.revoke(&first, &nameless, "misuse").await.status(201);

    let shown = server.invite_person("pilot", &["contractor"], "ada@example.org").await;
    let request = ask(&first).await.status(202).json();
    sign(&server, &first, &request).await.status(200);
    server.person(&["auditor"], "added@example.org").await;
    assert_eq!(requests(&server, &second).await, Vec::<Value>::new());
    refused_with(sign(&server, &second, &request).await, 400, "staff has changed");
    let request = ask(&first).await.status(202).json();
    for officer in [&first, &second] {
        sign(&server, officer, &request).await.status(200);
    }
    server.try_enroll(&Member::new(), &shown).await.status(403);
    refused_with(ask(&first).await, 400, "already");
    fsck(server).await;
}

#[tokio::test]
async fn under_dual_control_one_administrator_is_not_everybody() {
    let mut it = Controlled::on(Server::start().await).await;
    let Controlled { server, post, eve, lena } = &mut it;
    let nameless = json!({ "program": "pilot", "roles": ["auditor"] });
    for by in [&*eve, &server.admin] {
        server.post("/api/v1/invitations").json(&nameless).by(by).send().await.status(403);
    }
    let created = invite(server, eve, "contractor", "ada@example.org").await.status(201).json();
    assert_eq!(
        (&created["code"], &created["link"], &created["emailed"]),
        (&json!(""), &json!(""), &json!(true))
    );
    let ada = Member::new();
    server.enroll(&ada, &mailed_code(post, "ada@example.org", "/enroll#").await).await;
    assert_eq!(provenance(server, &ada).await.link, LinkRoute::Mailbox);
    assert!(
        server
            .service
            .identity
            .create_recovery_link(
                &server.service.key(lena.thumbprint()).await.unwrap(),
                ada.thumbprint()
            )
            .await
            .is_err()
    );

    let list = json!({ "program": "pilot", "roles": ["legal"], "people": [{ "name": "Puppet", "email": "puppet@example.org" }] });
    let listed = server
        .post("/api/v1/invitations/batch")
        .json(&list)
        .by(eve)
        .send()
        .await
        .status(200)
        .json();
    let created = &listed["results"][0]["invitation"];
    assert_eq!(
        (&created["link"], &created["emailed"], &created["awaits_approval"]),
        (&json!(""), &json!(false), &json!(true))
    );
    let request = requests(server, lena).await.pop().unwrap();
    assert_eq!(
        sign(server, eve, &request).await.status(200).json()["approved_by"]
            .as_array()
            .unwrap()
            .len(),
        1
    );
    for outsider in [&ada, &server.admin] {
        assert!([403, 404].contains(&sign(server, outsider, &request).await.status.as_u16()));
    }
    let mut other_role = request.clone();
    other_role["subject"] = json!("reviewer");
    sign(server, lena, &other_role).await.status(400);
    server
        .delete(format!("{REQUESTS}/{}", request["id"].as_str().unwrap()))
        .by(lena)
        .send()
        .await
        .status(204);
    sign(server, lena, &request).await.status(404);
    assert_eq!(server.get("/api/v1/invitations").by(eve).send().await.json(), json!([]));

    invite(server, eve, "auditor", "Ada+2@example.org").await.status(409);
    refused_with(server.revoke(eve, lena, "misuse").await, 403, "two named officers");
    let leo = it.grant("legal", "leo@example.org").await;
    let Controlled { server, eve, lena, .. } = &it;
    let mut signers: Vec<_> = provenance(server, &leo).await.approval.unwrap().signers().collect();
    signers.retain(|signer| [eve.thumbprint(), lena.thumbprint()].contains(signer));
    assert_eq!(signers.len(), 2);

    let person = format!("/api/v1/keys/{}/person", ada.thumbprint());
    refused_with(server.delete(&person).by(eve).send().await, 403, "nothing is erased yet");
    let is_known = async || {
        server.service.ledger().key(ada.thumbprint()).await.unwrap().unwrap().person.is_some()
    };
    let request = requests(server, eve).await.pop().unwrap();
    sign(server, eve, &request).await.status(200);
    assert!(is_known().await);
    sign(server, &leo, &request).await.status(200);
    assert!(!is_known().await);
    assert_eq!(requests(server, eve).await, Vec::<Value>::new());
    fsck(it.server).await;
}

#[tokio::test]
async fn a_grant_ends_with_its_approver_and_serves_once() {
    let mut it = Controlled::on(Server::start().await).await;
    let leo = it.grant("legal", "leo@example.org").await;
    let Controlled { server, post, eve, lena } = &mut it;
    invite(server, eve, "auditor", "aud@example.org").await.status(201);
    let request = requests(server, eve).await.pop().unwrap();
    for officer in [&*eve, &leo] {
        sign(server, officer, &request).await.status(200);
    }
    let code = mailed_code(post, "aud@example.org", "/enroll#").await;
    server.revoke(lena, lena, "left-program").await.status(201);
    server.revoke(&leo, &leo, "compromised").await.status(201);
    server.try_enroll(&Member::new(), &code).await.status(403);
    let again = invite(server, eve, "legal", "leo@example.org").await.status(201).json();
    assert_eq!(again["awaits_approval"], true);
}

#[tokio::test]
async fn both_keys_sign_a_rotation_and_dual_control_insists() {
    let server = Server::start().await;
    let [first, second, third] =
        [server.person(&["contractor"], "ada@example.org").await, Member::new(), Member::new()];
    let is_signed = async |server: &Server, key: &Member| match enrollment(server, key).await {
        Payload::KeyRotated(entry) => entry.signatures().is_some(),
        other => panic!("{other:?}"),
    };
    rotate(&server, &first, &second, Some(&second)).await.status(401);
    rotate(&server, &first, &second, None).await.status(201);
    assert!(!is_signed(&server, &second).await);
    let server = Controlled::on(server).await.server;
    refused_with(rotate(&server, &second, &third, None).await, 403, "upgrade your client");
    rotate(&server, &second, &third, Some(&second)).await.status(201);
    assert!(is_signed(&server, &third).await);

    let genuine = String::from_utf8(enrollment(&server, &third).await.to_bytes()).unwrap();
    let forged = genuine.replace(&second.thumbprint().to_string(), &first.thumbprint().to_string());
    assert!(
        Payload::parse(forged.as_bytes(), false).is_err(),
        "the signatures are for another key"
    );
}

#[tokio::test]
async fn a_revoked_member_has_no_way_back() {
    let server = Server::start().await;
    let older = server.invite_person("pilot", &["admin"], "mal@example.org").await;
    let mal = server.person(&["admin", "contractor"], "mal@example.org").await;
    let officers = [
        server.person(&["admin"], "a@example.org").await,
        server.person(&["legal"], "b@example.org").await,
    ];
    let mut post = mail(&server).await;
    let mut links = Vec::new();
    for _ in 0..2 {
        server
            .post("/api/v1/account-links")
            .json(&json!({ "email": "mal@example.org" }))
            .send()
            .await
            .status(202);
        links.push(mailed_code(&mut post, "mal@example.org", "/replace#").await);
    }
    let recover = async |code: &str, key: &Member| {
        let body = json!({ "code": code, "public_key": key.public_base64() });
        server.post("/api/v1/recoveries").json(&body).by(key).send().await
    };
    let next = Member::new();
    recover(&links[0], &next).await.status(202);
    let approve = async |officer: &Member, capacity| {
        server
            .send(&approval(&server, (officer, capacity), &mal, &next), officer)
            .await
            .status(201);
    };
    approve(&officers[0], attestry_proof::payload::key_event::MemberRole::Admin).await;
    let scopes = json!({ "scopes": ["read"] });
    let account = server
        .put("/api/v1/programs/pilot/service-accounts/own")
        .json(&scopes)
        .by(&mal)
        .send()
        .await
        .status(200)
        .json();
    let other = server
        .put("/api/v1/programs/pilot/service-accounts/other")
        .json(&scopes)
        .by(&officers[0])
        .send()
        .await
        .json();
    let Payload::Policy(event) = public_payload(&server, server.size().0 - 1).await else {
        panic!("no event")
    };
    assert!(
        event
            .event()
            .unwrap()
            .to_string()
            .contains(&format!("key {} issued a token", officers[0].thumbprint()))
    );

    server.revoke(&officers[0], &mal, "misuse").await.status(201);
    server.try_enroll(&Member::new(), &older).await.status(403);
    recover(&links[1], &Member::new()).await.status(404);
    approve(&officers[1], attestry_proof::payload::key_event::MemberRole::Legal).await;
    server.settle().await;
    let replacement = format!("/api/v1/keys/{}/replacement", mal.thumbprint());
    server
        .post(replacement)
        .json(&json!({ "public_key": next.public_base64() }))
        .by(&next)
        .send()
        .await
        .status(403);
    let drafts = async |account: &Value| {
        server
            .get("/api/v1/drafts")
            .token(account["token"].as_str().unwrap())
            .send()
            .await
            .status
            .as_u16()
    };
    assert_eq!((drafts(&account).await, drafts(&other).await), (401, 200));
    let anew = server.invite_person("pilot", &["contractor"], "mal@example.org").await;
    server.enroll(&Member::new(), &anew).await;
}
