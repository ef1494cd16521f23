//! Only a verified address makes someone who signs in a person of their own.

use std::sync::Arc;

use serde_json::{Value, json};

use super::{
    driver::{Driver, parameter},
    issuer::{CLIENT, Issuer, RsaKey},
    settings,
};
use crate::api::{
    reports::{report, says},
    support::{Answer, Member, Refusal, Server, Work, fsck, review},
};

const ADDRESS: Refusal = (409, "address-known", "E-mail address already registered");
const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const HAS_KEY: Refusal = (409, "has-key", "Already has a key in this program");

const CONTRACTOR: &str = "lena@example.org";

/// A contractor of "pilot", and a provider that puts everyone into that program's reviewers' group.
struct Scene {
    issuer: Arc<Issuer>,
    server: Server,
    contractor: Member,
}

impl Scene {
    async fn new(is_trusted: bool) -> Self {
        let issuer = Issuer::start().await;
        issuer.say("userinfo_endpoint", json!(format!("{}/userinfo", issuer.url)));
        let settings = settings(&issuer.url, CLIENT, None);
        let server = match is_trusted {
            true => Server::with_trusted_oidc(settings).await,
            false => Server::with_oidc(settings).await,
        };
        let contractor = server.person(&["contractor"], CONTRACTOR).await;
        Self { issuer, server, contractor }
    }

    /// Signs in with these claims in the ID token, and those at UserInfo.
    async fn sign_in(&self, subject: &str, token: &Value, user_info: &Value) -> Answer {
        let mut driver = Driver::new();
        let start = driver.begin(&format!("{}/api/v1/oidc/login", self.server.url)).await;
        let mut claims = self.issuer.claims(&parameter(&start, "nonce"));
        (claims["sub"], claims["groups"]) = (json!(subject), json!(["pilot-reviewers"]));
        self.issuer.give(&RsaKey::first().signed(&with(claims, token)));
        self.issuer.script.lock().unwrap().user_info = with(json!({ "sub": subject }), user_info);
        let state = parameter(&start, "state");
        let back = format!("{}/api/v1/oidc/callback?code=any&state={state}", self.server.url);
        driver.get(&back).await
    }

    async fn member(&self, subject: &str, token: &Value, user_info: &Value) -> Member {
        let answer = self.sign_in(subject, token, user_info).await.status(200).json();
        let member = Member::new();
        self.server.enroll(&member, answer["invitation"]["code"].as_str().unwrap()).await;
        member
    }

    /// What the service answers when the member accepts new work of the contractor.
    async fn accepts(&self, reviewer: &Member) -> Answer {
        let work = Work::attested(&self.server, &self.contractor).await;
        let leaves = work.leaves(&self.server, &self.contractor).await;
        self.server.send(&review(&self.server, reviewer, work.id, &leaves, true), reviewer).await
    }

    async fn is_a_person(&self, member: &Member) -> bool {
        self.server.service.key(member.thumbprint()).await.unwrap().person.is_some()
    }
}

fn with(mut claims: Value, more: &Value) -> Value {
    claims.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    claims
}

#[tokio::test]
async fn a_contractor_does_not_come_back_as_a_second_person() {
    let scene = Scene::new(false).await;
    let (nothing, hers) = (json!({}), json!({ "email": " Lena@Example.org" }));
    for (token, user_info) in [
        (&hers, &nothing),
        (&nothing, &hers),
        (&json!({ "email": CONTRACTOR, "email_verified": false }), &nothing),
        (&json!({ "email": CONTRACTOR, "xms_edov": true }), &nothing),
    ] {
        scene.sign_in("lena", token, user_info).await.refused(ADDRESS);
    }
    // Without any address she gets a key, which is no one's, even once the provider verifies the address.
    let second = scene.member("lena", &nothing, &nothing).await;
    let verified = json!({ "email": CONTRACTOR, "email_verified": true });
    for token in [&nothing, &verified] {
        scene.sign_in("lena", token, &nothing).await.status(200);
        let refused = scene.accepts(&second).await.refused(FORBIDDEN);
        assert_eq!(refused["policy"]["rules"], json!(["review-by-another-person"]));
    }
    fsck(scene.server).await;
}

#[tokio::test]
async fn each_providers_way_of_verifying_an_address_counts() {
    for is_trusted in [false, true] {
        let scene = Scene::new(is_trusted).await;
        let ways = [
            (json!({ "email_verified": true }), json!({}), true),
            (json!({ "email_verified": "true" }), json!({}), true),
            (
                json!({ "email_verified": true, "updated_at": "2026-01-02T03:04:05.678Z" }),
                json!({}),
                true,
            ),
            (json!({ "xms_edov": true }), json!({}), true),
            (json!({ "xms_edov": "1" }), json!({}), true),
            (json!({}), json!({ "email_verified": true }), true),
            (json!({}), json!({}), is_trusted),
            (json!({}), json!({ "sub": "someone else", "email_verified": true }), is_trusted),
            (json!({}), json!({ "email_verified": false }), false),
            (json!({ "email_verified": "false" }), json!({ "email_verified": true }), false),
            (json!({ "xms_edov": false }), json!({}), false),
            (json!({ "email": "", "email_verified": true }), json!({ "email": "" }), false),
        ];
        for (number, (token, user_info, counts)) in ways.into_iter().enumerate() {
            let email = json!({ "email": format!("r{number}@example.org") });
            let (token, user_info) = (with(email.clone(), &token), with(email, &user_info));
            let member = scene.member(&format!("r{number}"), &token, &user_info).await;
            assert_eq!(scene.is_a_person(&member).await, counts, "{token} {user_info}");
        }
    }
}

#[tokio::test]
async fn a_key_becomes_someones_when_a_later_sign_in_brings_a_verified_address() {
    let scene = Scene::new(false).await;
    let (nothing, email) = (json!({}), json!({ "email": "ravi@example.org" }));
    let reviewer = scene.member("ravi", &email, &nothing).await;
    scene.accepts(&reviewer).await.refused(FORBIDDEN);
    scene.sign_in("ravi", &with(email, &json!({ "xms_edov": true })), &nothing).await.status(200);
    scene.accepts(&reviewer).await.status(201);
    let code = scene.server.invite_person("pilot", &["contractor"], "ravi@example.org").await;
    scene.server.try_enroll(&Member::new(), &code).await.refused(HAS_KEY);
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_person_from_another_program_is_no_second_person() {
    let scene = Scene::new(false).await;
    let nothing = json!({});
    let verified = |email: &str| json!({ "email": email, "email_verified": true });
    let in_main = |email: &str| with(verified(email), &json!({ "groups": ["reviewers"] }));
    scene.member("lena", &in_main(CONTRACTOR), &nothing).await;
    for token in [&verified(CONTRACTOR), &nothing] {
        scene.sign_in("lena", token, &nothing).await.refused(ADDRESS);
    }
    // In the other order, the invitation means the person who signed in.
    scene.member("ravi", &in_main("ravi@example.org"), &nothing).await;
    scene.member("ravi", &verified("ravi@example.org"), &nothing).await;
    let code = scene.server.invite_person("pilot", &["contractor"], "ravi@example.org").await;
    scene.server.try_enroll(&Member::new(), &code).await.refused(HAS_KEY);
}

#[tokio::test]
async fn a_report_says_that_a_contractor_came_by_single_sign_on() {
    let scene = Scene::new(false).await;
    let email = "ravi@example.org";
    let claims = json!({ "email": email, "email_verified": true, "groups": ["pilot-contractors"] });
    let work =
        Work::attested(&scene.server, &scene.member("ravi", &claims, &json!({})).await).await;
    let legal = scene.server.person(&["legal"], "eve@example.org").await;
    let text = report(&scene.server, &legal, work.id, "legal").await;
    says(&text, &["Identified by Single sign-on.", email]);
}
