//! Groups come from the ID token, or from UserInfo if the token has no such claim.

use serde_json::{Value, json};

use super::{
    driver::{Driver, parameter},
    issuer::{CLIENT, Issuer, RsaKey},
    settings,
};
use crate::api::support::{Refusal, Server};

const NOTHING: Refusal = (403, "nothing-granted", "No role granted");

#[tokio::test]
async fn user_info_supplies_groups_that_the_id_token_leaves_out() {
    let issuer = Issuer::start().await;
    issuer.say("userinfo_endpoint", json!(format!("{}/userinfo", issuer.url)));
    let server = Server::with_oidc(settings(&issuer.url, CLIENT, None)).await;
    let cases = [
        (None, true, Some("pilot")),
        (Some(json!(["reviewers"])), true, Some("main")),
        (Some(json!([])), true, None),
        (None, false, None),
    ];
    for (number, (in_token, is_same_subject, program)) in cases.into_iter().enumerate() {
        println!("{in_token:?} {is_same_subject}");
        let mut driver = Driver::new();
        let start = driver.begin(&format!("{}/api/v1/oidc/login", server.url)).await;
        let mut claims = issuer.claims(&parameter(&start, "nonce"));
        let members = claims.as_object_mut().unwrap();
        members.remove("groups");
        members.extend(in_token.map(|groups| ("groups".to_owned(), groups)));
        // With a verified address, only the groups are a reason to ask.
        claims["email"] = json!(format!("r{number}@example.org"));
        claims["email_verified"] = json!(true);
        issuer.give(&RsaKey::first().signed(&claims));
        let subject = if is_same_subject { claims["sub"].clone() } else { Value::from("another") };
        issuer.script.lock().unwrap().user_info =
            json!({ "sub": subject, "groups": ["pilot-reviewers"] });
        let state = parameter(&start, "state");
        let back = format!("{}/api/v1/oidc/callback?code=any&state={state}", server.url);
        let answer = driver.get(&back).await;
        match program {
            Some(program) => {
                assert_eq!(answer.status(200).json()["invitation"]["program"], program)
            }
            None if !is_same_subject => drop(answer.refused(super::UNAVAILABLE)),
            None => drop(answer.refused(NOTHING)),
        }
    }
}
