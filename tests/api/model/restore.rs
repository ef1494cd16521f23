//! A restore that loses a submission, a release and its download.

use attestry::config::Storage;
use attestry_proof::payload::withdrawal::Purpose;
use serde_json::json;

use super::{
    World,
    facts::{Delivery, PILOT, PROGRAMS, Submission},
};
use crate::api::{
    clock,
    support::{Step, engine, new_id},
};

impl World {
    pub async fn lose_a_release(mut self) -> Self {
        // The command-line tests restore PostgreSQL.
        if engine::schema_of(&Storage::new(self.server.directory.path().join("data"), None))
            .is_some()
        {
            return self;
        }
        let (facts, id) = (&self.facts, new_id());
        let seat = self
            .dice
            .pick(&facts.seats, |it| it.program == PILOT && it.is_valid && facts.is_known(it))
            .unwrap();
        let copies = Vec::from_iter(facts.submissions.iter().map(|it| it.copies.len()));
        clock::back_up(&self.server).await;
        self.facts.files += 1;
        self.submit_as(id, seat, self.facts.files - 1).await;
        self.settle().await;
        if self.facts.is_open(self.facts.submissions.last().unwrap()) {
            self.accept(self.facts.submissions.len() - 1).await;
        }
        self.settle().await;
        self.release_for(PILOT, Purpose::Training).await;
        let (server, report) = Box::pin(clock::restored(self.server)).await;
        self.server = server;
        let checks = report.applied.unwrap().checks;
        for (program, office) in PROGRAMS.iter().zip(&self.offices) {
            for step in [
                Step::new("rejected", "not-shown").because("Checked against our records."),
                Step::new("closed", "parties-told"),
            ] {
                self.server.step(&office.first, checks[*program].0, &step).await;
            }
        }

        let lost = self.facts.submissions.pop().unwrap();
        for (it, before) in self.facts.submissions.iter_mut().zip(copies) {
            it.copies[before..].iter_mut().for_each(|copy| copy.is_lost = true);
        }
        let body = json!({ "scopes": ["create", "read", "erase", "invite"] });
        let call = self.server.put("/api/v1/programs/pilot/service-accounts/portal").json(&body);
        let account = call.by(&self.server.admin).send().await.status(200).json();
        account["token"].as_str().unwrap().clone_into(&mut self.portal_token);
        self.facts.lost.extend(Some(lost).filter(|it| !it.copies.is_empty()));
        self.settle().await;
        self.seen.insert("a lossy restore");
        self
    }

    /// Nothing in a lost release may be used, and only a hold or a suspension keeps it from being deleted.
    pub async fn compare_lost_copy(&self, it: &Submission, copy: &Delivery) -> Result<(), String> {
        let (service, name) =
            (&self.server.service, |member: &str| copy.release[member].as_str().unwrap());
        let release =
            service.ledger().releases().release(name("program"), name("version")).await.unwrap();
        let release = release.ok_or("the lost release is unknown")?;
        let told = service
            .releases
            .restriction(it.work.id, &release)
            .await
            .unwrap()
            .ok_or("a lost copy may be used")?;
        let is_held = self.facts.holds.iter().any(|hold| self.facts.reaches(hold, it));
        let is_lost = self.facts.lost.iter().any(|lost| lost.work.id == it.work.id);
        // A keyword hold cannot match lost content.
        let is_sure = !is_lost
            || self
                .facts
                .holds
                .iter()
                .all(|hold| !matches!(hold.scope, super::facts::Scope::Topics(_)));
        let must_go = is_lost
            || it.is_withdrawn
            || it.is_erased
            || self.facts.may_be_released(it, copy.purpose) && self.facts.is_unique(it);
        match is_sure && (is_held && told.deletes() || !is_held && must_go && !told.deletes()) {
            true => Err(format!("a lost copy is {told:?}")),
            false => Ok(()),
        }
    }
}
