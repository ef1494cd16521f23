//! Adverse answers block clearance until they are corrected or waived.

use attestry::{assets, service::policies::Policies};
use attestry_proof::payload::{Payload, flags::Flag};
use serde_json::Value;

use crate::api::{
    sessions::sign_in,
    support::{Answer, Member, Server, Work, fsck, hold, hold_on, review, waiver},
    takedown::{self, matter_id},
};

pub const RESTRICTS: (&str, &str) = (r#"restricts = "no""#, r#"restricts = "yes""#);
const NOT_OBTAINED: (&str, &str) =
    (r#"permission = "not-needed""#, r#"permission = "not-obtained""#);

/// A change to the example answers, and the flag that it raises.
const ANSWERS: [(&str, &str, &str); 21] = [
    (RESTRICTS.0, RESTRICTS.1, "agreement-restricts"),
    (NOT_OBTAINED.0, NOT_OBTAINED.1, "permission-not-obtained"),
    ("\nnda = \"none\"", "\nnda = \"not-reviewed\"", "agreement-not-read"),
    (r#"mnpi = "none""#, r#"mnpi = { present = "Next quarter's results." }"#, "inside-information"),
    (
        r#"substance = "not-secret""#,
        r#"substance = { secret = "The recipe." }"#,
        "secret-substance",
    ),
    (r#"substance = "not-secret""#, r#"substance = { unsure = "Perhaps." }"#, "secret-substance"),
    (r#"covered-text = "clean""#, r#"covered-text = "accepted""#, "covered-text"),
    (r#"work_for_hire = "no""#, r#"work_for_hire = "yes""#, "no-license"),
    (r#"work_for_hire = "no""#, r#"work_for_hire = "unsure""#, "no-license"),
    (r#"right_to_share = "author""#, r#"right_to_share = "none-known""#, "no-right-to-request"),
    (
        r#"{ owner = "signer" }"#,
        r#"{ owner = "client", name = "Acme" }"#,
        "no-license no-right-to-request",
    ),
    (r#"duty-to-update = "agreed""#, r#"duty-to-update = "refused""#, "no-duty-to-update"),
    (r#"no-breach = "yes""#, r#"no-breach = "no""#, "clause-refused"),
    (
        r#"no-breach = "yes""#,
        r#"no-breach = { answer = "exception", text = "It does." }"#,
        "clause-exception",
    ),
    (
        r#"request-right = "yes""#,
        r#"request-right = { answer = "exception", text = "A copy." }"#,
        "clause-exception",
    ),
    (
        r#"consent-training = "yes""#,
        r#"consent-training = { answer = "exception", text = "Not for sale." }"#,
        "clause-exception",
    ),
    (
        "third_party_content = []",
        r#"third_party_content = [{ description = "A map", source = "The web", licence = "Unknown." }]"#,
        "third-party-content",
    ),
    (
        r#"protective-order = "none""#,
        r#"protective-order = { reviewed = { document = "not-held", survival = "indefinite", restricts = "yes" } }"#,
        "agreement-restricts court-or-government",
    ),
    (r#"records-kept = "yes""#, r#"records-kept = { answer = "exception", text = "None." }"#, ""),
    (
        r#"personal_data = "removed""#,
        r#"personal_data = { present = { what = "A name.", basis = "Consent." } }"#,
        "",
    ),
    (r#"on_the_job = "yes""#, r#"on_the_job = "no""#, "not-on-the-job"),
];

/// A takedown scene with a reviewer.
pub struct Office {
    pub scene: takedown::Scene,
    pub reviewer: Member,
}

impl Office {
    pub async fn on(server: Server) -> Self {
        let reviewer = server.person(&["reviewer"], "rosa@example.org").await;
        Self { scene: takedown::Scene::on(server).await, reviewer }
    }

    pub async fn accept(&self, work: &Work, owner: &Member) {
        let server = &self.scene.server;
        let draft =
            review(server, &self.reviewer, work.id, &work.leaves(server, owner).await, true);
        server.send(&draft, &self.reviewer).await.status(201);
    }

    pub async fn waive(
        &self,
        by: &Member,
        (work, owner): (&Work, &Member),
        flags: &[&str],
    ) -> Answer {
        let server = &self.scene.server;
        let leaves = work.leaves(server, owner).await;
        server.send(&waiver(server, by, work.id, &leaves, flags), by).await
    }

    pub async fn is_cleared(&self, work: &Work) -> bool {
        let record = self.scene.server.service.ledger().submission(work.id).await.unwrap();
        !record.unwrap().cleared.is_empty()
    }

    pub async fn flags(&self, work: &Work) -> Value {
        let path = format!("/api/v1/submissions/{}/flags?purpose=legal", work.id);
        self.scene.server.get(path).by(&self.scene.first).send().await.status(200).json()
    }

    /// The flags that block it.
    pub async fn blocking(&self, work: &Work) -> Vec<String> {
        let told = self.flags(work).await;
        let blocking = told["flags"].as_array().unwrap().iter().filter(|it| it["blocks"] == true);
        blocking.map(|it| it["flag"].as_str().unwrap().to_owned()).collect()
    }

    pub async fn page(&self, by: &Member, path: String) -> String {
        let server = &self.scene.server;
        let call = server.get(path).header("cookie", sign_in(server, by).await.cookie());
        String::from_utf8(call.send().await.status(200).body).unwrap()
    }

    async fn breach(&self) -> Work {
        let (server, owner) = (&self.scene.server, &self.scene.owner);
        let work = Work::stored(server, owner).await;
        let work =
            work.answering(RESTRICTS.0, RESTRICTS.1).answering(NOT_OBTAINED.0, NOT_OBTAINED.1);
        work.attest(server, owner).await;
        self.accept(&work, owner).await;
        work
    }
}

const BREACH: [&str; 2] = ["agreement-restricts", "permission-not-obtained"];

#[tokio::test]
async fn each_adverse_answer_blocks_clearance_and_harmless_ones_do_not() {
    let office = Office::on(Server::start().await).await;
    let (server, owner) = (&office.scene.server, &office.scene.owner);
    for (from, to, flags) in ANSWERS {
        let work = Work::stored(server, owner).await.answering(from, to);
        work.attest(server, owner).await;
        office.accept(&work, owner).await;
        assert_eq!(office.blocking(&work).await.join(" "), flags, "{to}");
        assert_eq!(office.is_cleared(&work).await, flags.is_empty(), "{to}");
    }
    for (agreed, is_adverse) in [("granted", false), ("refused", true), ("not-asked", true)] {
        let co_author =
            format!(r#"co_authors = [{{ name = "A", contribution = "B", agreed = "{agreed}" }}]"#);
        let work = Work::stored(server, owner).await.answering("co_authors = []", &co_author);
        let work = work.answering("authorship_percent = 100", "authorship_percent = 80");
        let drafts = work.statements(server, owner);
        let mut flags =
            drafts.iter().flat_map(|it| Payload::parse(&it.payload, true).unwrap().flags());
        assert_eq!(flags.any(|flag| flag == Flag::CoAuthorConsent), is_adverse, "{agreed}");
    }
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn only_another_person_who_is_a_legal_officer_waives_and_only_what_is_raised() {
    let office = Office::on(Server::start().await).await;
    let takedown::Scene { server, owner, first, .. } = &office.scene;
    let work = office.breach().await;
    let it = (&work, owner);
    office.waive(&office.reviewer, it, &BREACH).await.status(403);
    let both = server.person(&["contractor", "legal"], "both@example.org").await;
    let own = Work::stored(server, &both).await.answering(RESTRICTS.0, RESTRICTS.1);
    own.attest(server, &both).await;
    office.waive(&both, (&own, &both), &BREACH[..1]).await.status(400);
    office.waive(&server.member(&["legal"]).await, it, &BREACH).await.status(400);
    office.waive(first, it, &["secret-substance"]).await.status(400);

    office.waive(first, it, &BREACH[..1]).await.status(201);
    assert!(!office.is_cleared(&work).await);
    office.waive(first, it, &BREACH[1..]).await.status(201);
    assert!(office.is_cleared(&work).await);
    assert_eq!(office.flags(&work).await["flags"][0]["waiver"], "The owner confirmed in writing.");

    // The waiver was for the answers as they stood.
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    assert_eq!(office.blocking(&work).await, BREACH);
    assert!(!office.is_cleared(&work).await);
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn a_waiver_is_no_review_and_a_correction_needs_no_waiver() {
    let office = Office::on(Server::start().await).await;
    let takedown::Scene { server, owner, first, .. } = &office.scene;
    let waived = Work::stored(server, owner).await.answering(RESTRICTS.0, RESTRICTS.1);
    waived.attest(server, owner).await;
    office.waive(first, (&waived, owner), &BREACH[..1]).await.status(201);
    assert_eq!(server.shown(owner, waived.id).await["state"], "attested");
    let (_, mut pack) = takedown::sets::export(&office.scene, &[waived.id], false).await;
    let table = std::io::read_to_string(pack.by_name("submissions.csv").unwrap()).unwrap();
    assert!(table.contains(",Not reviewed,"), "{table}");
    office.accept(&waived, owner).await;
    assert!(office.is_cleared(&waived).await);

    let work = office.breach().await.answering(RESTRICTS.1, RESTRICTS.0);
    let work = work.answering(NOT_OBTAINED.1, NOT_OBTAINED.0);
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    assert!(office.is_cleared(&work).await);
    assert_eq!(office.flags(&work).await["corrected"], serde_json::json!(BREACH));
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn a_policy_folder_that_knows_no_flags_clears_no_breach() {
    let office = Office::on(Server::start().await).await;
    let mut files = assets::policies();
    for (path, bytes) in &mut files {
        let text = String::from_utf8_lossy(bytes).into_owned();
        if path == "clearance.cedar" {
            let (from, to) = (r#"@id("no-adverse-answer")"#, "// ---- checks by others");
            *bytes = [&text[..text.find(from).unwrap()], &text[text.find(to).unwrap()..]]
                .concat()
                .into();
        } else if path == "attestry.cedarschema" {
            let kept: Vec<&str> =
                text.lines().filter(|line| !line.ends_with("Set<String>,")).collect();
            *bytes = kept.join("\n").into();
        }
    }
    let policies = Policies::load(files).unwrap();
    assert!(!policies.engine().knows_flags());
    office.scene.server.service.adopt_policies(policies).await.unwrap();

    let work = office.breach().await;
    assert!(!office.is_cleared(&work).await);
    office.waive(&office.scene.first, (&work, &office.scene.owner), &BREACH).await.status(201);
    assert!(office.is_cleared(&work).await);
}

#[tokio::test]
async fn the_rules_decide_what_flags_mean_and_new_rules_decide_again() {
    let office = Office::on(Server::start().await).await;
    let service = &office.scene.server.service;
    let mut lenient = assets::policies();
    let (_, rules) = lenient.iter_mut().find(|(path, _)| path == "clearance.cedar").unwrap();
    let strict = "resource.waived.containsAll(resource.adverseAnswers)";
    let only = r#"!resource.adverseAnswers.contains("inside-information")"#;
    *rules = String::from_utf8_lossy(rules).replace(strict, only).into();
    service.adopt_policies(Policies::load(lenient).unwrap()).await.unwrap();
    let work = office.breach().await;
    assert!(office.is_cleared(&work).await);

    service.adopt_policies(Policies::load(assets::policies()).unwrap()).await.unwrap();
    let is_suspended = async || (!office.is_cleared(&work).await).then_some(());
    office.scene.until("it is decided again", is_suspended).await;
}

#[tokio::test]
async fn pages_show_flags_first_and_never_call_refused_or_held_work_good() {
    let office = Office::on(Server::start().await).await;
    let takedown::Scene { server, owner, first, .. } = &office.scene;
    let work = office.breach().await;
    let review = office.page(&office.reviewer, format!("/review/{}", work.id)).await;
    let place = |text: &str| review.find(text).unwrap_or_else(|| panic!("{text}: {review}"));
    assert!(place("An NDA or another agreement restricts") < place("work.txt"));
    assert!(!review.contains(r#"id="waive""#));
    assert!(office.page(first, format!("/review/{}", work.id)).await.contains(r#"id="waive""#));
    for path in ["/submissions".to_owned(), format!("/submissions/{}", work.id)] {
        assert!(office.page(owner, path).await.contains(">Not cleared<"));
    }
    let own = office.page(owner, format!("/submissions/{}", work.id)).await;
    assert!(
        own.contains("Permission to submit was not obtained") && own.contains("<p>Not cleared:")
    );

    let held = Work::attested(server, owner).await;
    office.accept(&held, owner).await;
    server.send(&hold(server, first, matter_id(), hold_on(&[held.id])), first).await.status(201);
    let page = office.page(owner, format!("/submissions/{}", held.id)).await;
    assert!(page.contains(r#"<span class="tag held">On legal hold"#), "{page}");
}
