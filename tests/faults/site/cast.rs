//! The log that every site starts from, and what its members do.

use attestry_proof::{hash::Hash, payload::withdrawal::Scope};
use serde_json::json;
use tempfile::TempDir;
use tokio::sync::OnceCell;
use uuid::Uuid;

use super::Site;
use crate::{
    api::{
        releases,
        support::{
            Answer, Draft, Member, Server, Step, case_step, hold, hold_on, stay_on_sqlite, stopped,
            withdrawal,
        },
        takedown::{self, matter_id},
    },
    support::{kept::Kept, wait::eventually},
};

const RELEASES: &str = "/api/v1/programs/pilot/releases";

/// A submission, and one of its files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item {
    pub id: Uuid,
    pub file: Hash,
}

pub struct Cast {
    pub owner: Member,
    pub officer: Member,
    pub admin: Member,
    pub consumer: Member,
    /// Cleared, and in the release `0`.
    pub cleared: Vec<Item>,
    /// Each with a case in which only the step that erases is left.
    pub doomed: Vec<(Item, Uuid)>,
}

impl Cast {
    /// The members, and a copy of their log in `data`.
    pub(super) async fn prepared() -> (&'static Self, TempDir) {
        static PREPARED: OnceCell<(Cast, Kept)> = OnceCell::const_new();
        stay_on_sqlite();
        let (cast, directory) = PREPARED.get_or_init(Self::prepare).await;
        (cast, directory.copy())
    }

    async fn prepare() -> (Self, Kept) {
        let scene = releases::Scene::new().await;
        let admin = scene.server.person(&["admin"], "eve@example.org").await;
        let mut cleared = Vec::new();
        for _ in 0..6 {
            let work = scene.cleared().await;
            cleared.push(Item { id: work.id, file: work.file() });
        }
        scene.create(&admin, "0", "evaluation").await.status(201);
        let releases::Scene { server, owner, consumer, .. } = scene;
        let office = takedown::Scene::on(server).await;
        let mut doomed = Vec::new();
        for item in cleared.split_off(4) {
            doomed.push((item, office.decided_against(&[item.id.to_string()]).await));
        }
        let people = office.server.service.ledger().people();
        office
            .until("every status", async || {
                people.submissions_due(1).await.unwrap().is_empty().then_some(())
            })
            .await;
        let takedown::Scene { server, first: officer, .. } = office;
        let directory = stopped(server).await;
        (Self { owner, officer, admin, consumer, cleared, doomed }, Kept::of(directory.path()))
    }
}

/// Each request returns `None` if its connection broke.
impl Site {
    fn server(&self) -> &Server {
        &self.client
    }

    pub async fn register(&self, draft: &Draft, by: &Member) -> Option<Answer> {
        self.server()
            .post("/api/v1/statements")
            .cose(&draft.signed(by).encode())
            .try_send()
            .await
            .ok()
    }

    /// A statement about a new submission.
    pub fn attestation(&self) -> Draft {
        self.server().draft(&self.cast.owner)
    }

    pub fn withdrawal(&self, item: Item) -> Draft {
        let payload =
            withdrawal(self.server().service.policies().clauses(), item.id, Scope::Everything);
        Draft::new(&self.cast.owner, item.id, payload.to_bytes(), self.server().now())
    }

    pub fn hold(&self, item: Item) -> Draft {
        hold(self.server(), &self.cast.officer, matter_id(), hold_on(&[item.id]))
    }

    /// The step that erases, if the case can be read and is still waiting for it.
    pub async fn erasure(&self, case: Uuid) -> Option<Draft> {
        let shown = self
            .server()
            .get(format!("/api/v1/cases/{case}"))
            .by(&self.cast.officer)
            .try_send()
            .await;
        let shown = shown.ok().filter(|answer| answer.status == 200)?.json();
        if shown["case"]["state"] != "upheld" {
            return None;
        }
        Some(case_step(
            self.server(),
            &self.cast.officer,
            &shown,
            // A restored case needs the reason.
            &Step::new("remediating", "erasure-approved").because("The decision stands."),
        ))
    }

    pub async fn status(&self, item: Item) -> Option<Answer> {
        self.server()
            .get(format!("/api/v1/submissions/{}", item.id))
            .by(&self.cast.owner)
            .try_send()
            .await
            .ok()
    }

    pub async fn is_erased(&self, item: Item) -> bool {
        self.status(item)
            .await
            .is_some_and(|answer| answer.status == 200 && answer.json()["state"] == "erased")
    }

    /// Orders an erasure, and waits until it is carried out.
    pub async fn erase(&self, (item, case): (Item, Uuid)) {
        let step = self.erasure(case).await.unwrap();
        self.register(&step, &self.cast.officer).await.unwrap().status(201);
        let is_done = async || {
            self.is_erased(item).await
                && self.metric("attestry_erasures_pending").await == Some(0.0)
        };
        eventually("the erasure", async || is_done().await.then_some(())).await;
    }

    pub async fn file(&self, item: Item) -> Option<Answer> {
        let path = format!("/api/v1/submissions/{}/files/{}", item.id, item.file);
        self.server().get(path).by(&self.cast.owner).try_send().await.ok()
    }

    /// Uploads a file of a new submission.
    pub async fn upload(&self) -> Option<Answer> {
        let path =
            format!("/api/v1/submissions/{}/files/{}", Uuid::new_v4(), Hash::of(b"new work"));
        self.server().put(path).body(*b"new work").by(&self.cast.owner).try_send().await.ok()
    }

    pub async fn create_release(&self, version: &str) -> Option<Answer> {
        let body = json!({ "version": version, "purpose": "evaluation" });
        self.server().post(RELEASES).json(&body).by(&self.cast.admin).try_send().await.ok()
    }

    pub async fn download(&self, version: &str) -> Option<Answer> {
        self.server()
            .get(format!("{RELEASES}/{version}/content"))
            .by(&self.cast.consumer)
            .try_send()
            .await
            .ok()
    }
}
