//! All work in the model has the same end client.

use serde_json::json;

use super::{
    World,
    checks::{Checked, same},
    facts::{PROGRAMS, Submission},
};
use crate::api::{
    organizations::{change, declare},
    support::Member,
};

const END_CLIENT: &str = "Tarnolith";

impl World {
    pub async fn declare_end_client(&self, it: &Submission) {
        declare(
            &self.server,
            &self.facts.seats[it.seat].key,
            it.work.id,
            json!({ "named": END_CLIENT }),
        )
        .await
        .status(200);
    }

    /// It lasts exactly as long as its submission, and no reviewer reads it.
    pub async fn compare_end_client(&self, it: &Submission) -> Checked {
        let (service, office) =
            (&self.server.service, &self.offices[self.facts.seat_of(it).program]);
        let answers = async |member: &Member| {
            let key = service.key(member.thumbprint()).await.unwrap();
            service.intake.end_clients_for(&key, it.work.id).await.unwrap().len()
        };
        same(
            "end clients for the officer",
            &answers(&office.first).await,
            &usize::from(!it.is_erased),
        )?;
        same("end clients for the reviewer", &answers(&office.reviewer).await, &0)
    }

    /// While it is excluded, nothing can be released. Lifting the exclusion clears nothing that was not cleared.
    pub async fn exclude_everything(&mut self) {
        for (at, (office, program)) in self.offices.iter().zip(PROGRAMS).take(2).enumerate() {
            let set = async |excluded: bool| {
                change(
                    &self.server,
                    &office.first,
                    json!([{ "name": END_CLIENT, "excluded": excluded }]),
                )
                .await
                .status(200)
                .json()
            };
            let stored = self
                .facts
                .submissions
                .iter()
                .filter(|it| self.facts.seat_of(it).program == at && !it.is_erased);
            assert_eq!(set(true).await["matches_total"], stored.count());
            let release = self.server.post(format!("/api/v1/programs/{program}/releases"));
            release
                .json(&json!({ "version": "excluded", "purpose": "evaluation" }))
                .by(&office.admin)
                .send()
                .await
                .status(409);
            set(false).await;
        }
        Box::pin(self.settle()).await;
    }
}
