//! A copy in another program is referred to that program's officers, and changes nothing that the claim's officers see.

use serde_json::{Value, json};

use super::{Scene, scope::certificate};
use crate::api::{
    duplicates::{BRIEF, text},
    support::{Member, Server, Work},
};

async fn submit(server: &Server, owner: &Member) -> Work {
    let secret = text(&[0..500, 1_000..1_500], u32::MAX);
    let work = Work::with_files(server, owner, [BRIEF, &[("a.txt", &secret)]]).await.unwrap();
    work.attest(server, owner).await;
    work
}

async fn referred(server: &Server, officer: &Member) -> Value {
    server.get("/api/v1/referred-copies").by(officer).send().await.status(200).json()
}

#[tokio::test]
async fn only_the_officers_of_its_program_learn_of_a_copy() {
    let mut certificates = Vec::new();
    for has_copy in [false, true] {
        let scene = Scene::new().await;
        let server = &scene.server;
        server.open_program("second").await;
        let officer = server.person_in("second", &["legal"], "olga@example.org").await;
        let contractor = server.person_in("second", &["contractor"], "carl@example.org").await;
        let copy = if has_copy { Some(submit(server, &contractor).await.id) } else { None };
        let case = scene.objected(&submit(server, &scene.owner).await).await;
        scene.reaches(case, "closed").await;
        server.settle().await;

        assert_eq!(referred(server, &officer).await, json!(Vec::from_iter(copy)));
        assert_eq!(referred(server, &scene.first).await, json!([]));
        server.get(format!("/api/v1/cases/{case}")).by(&officer).send().await.status(404);
        // IDs, hashes and times differ between the two services.
        let text = certificate(&scene, case).await;
        let is_word = |word: &&str| {
            word.chars().all(|it| it.is_ascii_lowercase() || ".,".contains(it)) && word.len() < 20
        };
        certificates.push(
            Vec::from_iter(text.split(' ').filter(is_word).filter(|it| it.len() > 3)).join(" "),
        );
        let copies = text
            .match_indices("cop")
            .map(|(at, _)| text[..at].split(' ').nth_back(1).unwrap_or_default());
        certificates.last_mut().unwrap().extend(copies);
    }
    assert_eq!(certificates[0], certificates[1]);
}
