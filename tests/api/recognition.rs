//! Work that the second reader recognized or did not read waits for an officer's approval.

use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    decisions::{decide, read, use_model},
    flags::Office,
    support::{Answer, Member, Server, Work, fsck, new_id},
};
use crate::support::language_model::LanguageModel;

const BRIEF: &[u8] = b"Write an anonymous memo.";
const TELLING: &[u8] = b"It is the third-largest yogurt maker.";
const VAGUE: &[u8] = b"It is an anonymous food company.";

struct Program {
    office: Office,
    _model: LanguageModel,
}

impl Program {
    async fn new() -> Self {
        let (office, _model) =
            (Office::on(Server::start().await).await, LanguageModel::quoting(&[]));
        use_model(&office.scene.server, &_model, 1 << 20);
        let program = Self { office, _model };
        program.require(true).await;
        program
    }

    async fn require(&self, required: bool) {
        let server = &self.office.scene.server;
        let call =
            server.put("/api/v1/programs/pilot/approval").json(&json!({ "required": required }));
        call.by(&server.admin).send().await.status(200);
    }

    /// Submits a memo with the receipt of a reading of `seen`, and has it accepted.
    async fn accepted(&self, id: Uuid, memo: &[u8], seen: Option<&[u8]>) -> Work {
        let (server, owner) = (&self.office.scene.server, &self.office.scene.owner);
        let told = read(server, owner, id, &[BRIEF, seen.unwrap_or(BRIEF)]).await;
        let work = Work::under(id, server, owner, [&[("brief.txt", BRIEF)], &[("memo.txt", memo)]])
            .await
            .unwrap();
        decide(server, owner, id, BRIEF, json!({ "reading": told[0]["receipt"] }))
            .await
            .status(204);
        if seen.is_some() {
            decide(server, owner, id, memo, json!({ "reading": told[1]["receipt"] }))
                .await
                .status(204);
        }
        work.attest(server, owner).await;
        self.office.accept(&work, owner).await;
        work
    }

    async fn get(&self, path: String) -> Value {
        let scene = &self.office.scene;
        scene.server.get(path).by(&scene.first).send().await.status(200).json()
    }

    async fn state(&self, id: Uuid) -> Value {
        self.get(format!("/api/v1/submissions/{id}/approval?purpose=legal")).await
    }

    async fn waiting(&self) -> Value {
        self.get("/api/v1/programs/pilot/awaiting-approval".to_owned()).await["submissions"].take()
    }

    async fn approve(&self, by: &Member, id: Uuid, version: &Value) -> Answer {
        let call = self.office.scene.server.post(format!("/api/v1/submissions/{id}/approval"));
        call.json(&json!({ "version": version })).by(by).send().await
    }
}

#[tokio::test]
async fn recognized_work_is_cleared_only_after_an_officer_approves_that_version() {
    let (program, id) = (Program::new().await, new_id());
    let (office, officer) = (&program.office, &program.office.scene.first);
    let work = program.accepted(id, TELLING, Some(TELLING)).await;
    let first = program.state(id).await;
    assert_eq!([&first["recognized"], &first["unread"]], [1, 0]);
    assert!(!office.is_cleared(&work).await);
    assert_eq!(program.waiting().await, json!([id]));
    let flags = office.flags(&work).await;
    assert!(
        flags.to_string().contains("a legal officer has approved")
            && office.blocking(&work).await.is_empty(),
        "{flags}"
    );
    let page = office.page(officer, format!("/review/{id}")).await;
    assert!(
        page.contains("could still name a client") && page.contains("Approve for clearance"),
        "{page}"
    );
    assert!(!page.contains("Yeovale"));
    assert!(
        office.page(officer, "/cases".to_owned()).await.contains(&format!("/review/{id}#approval"))
    );
    for by in [&office.reviewer, &office.scene.owner] {
        program.approve(by, id, &first["version"]).await.status(403);
    }

    // An approval of what the officer saw before an amendment is refused.
    let work = program
        .accepted(id, b"It is the largest yogurt maker.", Some(b"It is the largest yogurt maker."))
        .await;
    program.approve(officer, id, &first["version"]).await.status(400);
    assert!(!office.is_cleared(&work).await);
    program.approve(officer, id, &program.state(id).await["version"]).await.status(200);
    assert!(office.is_cleared(&work).await);
    assert_eq!(program.waiting().await, json!([]));
    let pack = office.scene.server.get(format!("/api/v1/submissions/{id}/pack?purpose=legal"));
    let pack = pack.by(officer).send().await.status(200).body;
    let start = memchr::memmem::find(&pack, b"approvals/").expect("the approval's record");
    // As a `.cose` file, it would make released verifiers refuse the pack.
    assert!(pack[start + "approvals/00000000".len()..].starts_with(b".hex"));

    let report = crate::api::reports::report(&office.scene.server, officer, id, "legal").await;
    assert!(report.contains("Approved by"), "{report}");

    // Neither does an approval cover a later version.
    let work = program.accepted(id, TELLING, Some(TELLING)).await;
    assert!(!office.is_cleared(&work).await);
    assert_eq!(program.state(id).await["is_waiting"], true);
    fsck(program.office.scene.server).await;
}

#[tokio::test]
async fn only_work_that_was_read_as_it_is_and_not_recognized_needs_no_approval() {
    let program = Program::new().await;
    let office = &program.office;
    let clean = program.accepted(new_id(), VAGUE, Some(VAGUE)).await;
    assert!(office.is_cleared(&clean).await);
    program
        .approve(&office.scene.first, clean.id, &program.state(clean.id).await["version"])
        .await
        .status(400);

    let unread = program.accepted(new_id(), b"Nobody has read these minutes.", None).await;
    let edited = program
        .accepted(new_id(), b"The plant closes in spring.", Some(b"An anonymous draft."))
        .await;
    for work in [&unread, &edited] {
        assert!(!office.is_cleared(work).await);
        assert_eq!(program.state(work.id).await["unread"], 1);
    }
    program.require(false).await;
    office.scene.server.service.catch_up().await.unwrap();
    assert!(office.is_cleared(&unread).await && office.is_cleared(&edited).await);
    program.require(true).await;
    assert_eq!(program.waiting().await, json!([]));
    assert!(office.is_cleared(&unread).await);
    fsck(program.office.scene.server).await;
}

#[tokio::test]
async fn the_history_of_a_repository_is_unread() {
    let (program, id) = (Program::new().await, new_id());
    let (server, owner) = (&program.office.scene.server, &program.office.scene.owner);
    let told = read(server, owner, id, &[BRIEF, VAGUE]).await;
    let deliverable = [("app/.git/description", TELLING), ("app/memo.txt", VAGUE)];
    let work =
        Work::under(id, server, owner, [&[("brief.txt", BRIEF)], &deliverable]).await.unwrap();
    for (at, file) in [BRIEF, VAGUE].into_iter().enumerate() {
        decide(server, owner, id, file, json!({ "reading": told[at]["receipt"] }))
            .await
            .status(204);
    }
    work.attest(server, owner).await;
    let state = program.state(id).await;
    assert_eq!((&state["unread"], &state["recognized"]), (&json!(1), &json!(0)));
}
