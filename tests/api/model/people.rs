//! What happens to keys and identities.

use std::time::Duration;

use attestry::{
    service::jobs::{Job, Runner, Tick},
    store::ledger::Role,
};
use attestry_proof::payload::withdrawal::Scope as Withdrawn;
use serde_json::Value;

use super::{
    World,
    facts::{PILOT, PROGRAMS, PortalDraft, Scope, Seat},
};
use crate::api::{
    governance::sign,
    replacement::replace,
    rotation::rotate,
    support::{Draft, Member, approval, courier, withdrawal},
};

impl World {
    pub async fn enroll(&mut self, person: usize, program: usize) {
        let address = self.facts.people[person].as_ref().unwrap();
        let key = self.server.person_in(PROGRAMS[program], &["contractor"], address).await;
        self.facts.seats.push(Seat { person, program, key, earlier: Vec::new(), is_valid: true });
    }

    pub async fn add_person(&mut self, programs: &[usize]) {
        let person = self.facts.people.len();
        self.facts.people.push(Some(format!("person{person}@example.org")));
        for program in programs {
            self.enroll(person, *program).await;
        }
    }

    pub fn active_seat(&mut self) -> usize {
        let facts = &self.facts;
        self.dice.pick(&facts.seats, |it| it.is_valid && facts.is_known(it)).unwrap()
    }

    pub async fn rotate_key(&mut self) {
        let at = self.active_seat();
        let seat = &mut self.facts.seats[at];
        let new = rotate(&self.server, &seat.key).await;
        seat.earlier.push(std::mem::replace(&mut seat.key, new));
    }

    /// Revokes a key, and invites the same address again.
    pub async fn revoke_and_invite(&mut self, reason: &str) {
        let at = self.active_seat();
        let Seat { person, program, .. } = self.facts.seats[at];
        self.revoke(at, reason).await;
        self.enroll(person, program).await;
        let (server, new) = (&self.server, &self.facts.seats.last().unwrap().key);
        for it in self.facts.submissions.iter_mut().filter(|it| !it.is_erased) {
            let seat = &self.facts.seats[it.seat];
            if reason == "misuse" && seat.person == person {
                it.is_suspended |= !it.is_withdrawn;
                it.was_in_case = true;
                self.seen.insert("work suspended for misuse");
            } else if it.seat == at && !it.is_withdrawn {
                let policies = server.service.policies();
                let said = withdrawal(policies.clauses(), it.work.id, Withdrawn::Everything);
                let draft = Draft::new(new, it.work.id, said.to_bytes(), server.now());
                let refused = server.send(&draft, new).await.status(404).json();
                assert!(refused["detail"].as_str().unwrap().contains("key replace"), "{refused}");
            }
        }
    }

    async fn revoke(&mut self, at: usize, reason: &str) {
        let seat = &mut self.facts.seats[at];
        self.server.revoke(&self.offices[seat.program].admin, &seat.key, reason).await.status(201);
        seat.is_valid = false;
    }

    /// Two officers replace a revoked key, as the refusal of a withdrawal advises.
    pub async fn recover_key(&mut self) {
        let facts = &self.facts;
        let Some(at) = self.dice.pick(&facts.seats, |it| !it.is_valid && facts.is_known(it)) else {
            return;
        };
        let Seat { person, program, .. } = facts.seats[at];
        let is_current =
            |it: &Seat| (it.person, it.program, it.is_valid) == (person, program, true);
        self.revoke(facts.seats.iter().position(is_current).unwrap(), "enrolled-in-error").await;
        let (server, office, seat) =
            (&self.server, &self.offices[program], &mut self.facts.seats[at]);
        let new = Member::new();
        for (officer, role) in [(&office.first, Role::Legal), (&office.admin, Role::Admin)] {
            let approved = approval(server, (officer, role), &seat.key, &new);
            let approved = approved.edit("\"pilot\"", &format!("{:?}", PROGRAMS[program]));
            server.send(&approved, officer).await.status(201);
        }
        replace(server, &seat.key, &new, &new).await.status(201);
        seat.earlier.push(std::mem::replace(&mut seat.key, new));
        seat.is_valid = true;
        self.recovered.insert(at);
    }

    async fn forget(&self, key: &Member) -> bool {
        let path = format!("/api/v1/keys/{}/person", key.thumbprint());
        let answer = self.server.delete(path).by(&self.server.admin).send().await;
        if self.is_under_dual_control && answer.status == 403 {
            let listed =
                self.server.get("/api/v1/approval-requests").by(&self.offices[PILOT].first);
            let listed = listed.send().await.status(200).json();
            return self.approve(listed.as_array().unwrap().last().unwrap()).await;
        }
        assert!([204, 409].contains(&answer.status.as_u16()), "{}", answer.json());
        answer.status == 204
    }

    /// Two officers of the pilot sign a request; returns whether it was carried out.
    async fn approve(&self, request: &Value) -> bool {
        let office = &self.offices[PILOT];
        sign(&self.server, &office.first, request).await.status(200);
        let answer = sign(&self.server, &office.second, request).await;
        assert!([200, 409].contains(&answer.status.as_u16()), "{}", answer.json());
        answer.status == 200
    }

    /// Ends a history, because nobody can enroll by a shown link afterwards. Two signatures erase no more than one did.
    pub async fn forget_under_dual_control(&mut self) {
        // Dual control requires a mail server. The job never runs, because its writes would disturb the restore that follows.
        let mut jobs = Runner::new(Tick::every(Duration::from_secs(86_400)));
        jobs.start(&self.server.service, Job::mail(Some(courier(0))));
        while !self.server.service.notifications.can_send() {
            tokio::task::yield_now().await;
        }
        let request = self.server.post("/api/v1/dual-control").by(&self.offices[PILOT].admin);
        assert!(self.approve(&request.send().await.status(202).json()).await);
        self.is_under_dual_control = true;
        for at in 0..self.facts.seats.len() {
            let seat = &self.facts.seats[at];
            if seat.program == PILOT && seat.is_valid && self.facts.is_known(seat) {
                self.forget_seat(at).await;
            }
        }
    }

    pub async fn forget_contractor(&mut self) {
        let at = self.active_seat();
        if self.forget_seat(at).await {
            self.add_person(&[PILOT, 1][..=self.facts.seats[at].program]).await;
        }
    }

    /// An administrator of `operations` erases a person in every program, or in none.
    async fn forget_seat(&mut self, at: usize) -> bool {
        let (facts, person) = (&self.facts, self.facts.seats[at].person);
        let is_theirs = |seat: &Seat| seat.person == person;
        let is_their_draft = |it: &PortalDraft| it.person == person;
        let work = || facts.submissions.iter().filter(|it| is_theirs(facts.seat_of(it)));
        let mut drafts = facts.drafts.iter().filter(|it| is_their_draft(it) && it.is_stored);
        let is_disputed = work()
            .any(|it| facts.is_held(it) || it.is_recalled || !it.is_erased && facts.is_locked(it))
            || drafts.any(|it| facts.is_draft_held(it))
            || facts.holds.iter().any(|hold| {
                hold.custodian == Some(person)
                    || matches!(hold.scope, Scope::Person(it) if it == person)
            });
        let is_forgotten = self.forget(&facts.seats[at].key).await;
        assert!(!(is_disputed && is_forgotten), "person {person} is a party to a dispute");
        let is_in_doubt =
            !facts.holds.is_empty() || work().any(|it| it.was_in_case) || !facts.lost.is_empty();
        assert!(is_forgotten || is_disputed || is_in_doubt, "nothing needs person {person}");
        self.seen.insert(if is_forgotten { "an erased name" } else { "a name kept for a dispute" });
        if !is_forgotten {
            return false;
        }
        // Nothing links their keys any more.
        self.facts.people[person] = None;
        for seat in self.facts.seats.iter_mut().filter(|it| is_theirs(it)) {
            seat.person = self.facts.people.len();
            self.facts.people.push(None);
        }
        for draft in self.facts.drafts.iter_mut().filter(|it| is_their_draft(it)) {
            draft.is_waiting = false;
        }
        true
    }

    /// What a former reviewer accepted stays cleared. An officer with an active hold or case stays known.
    pub async fn forget_staff(&mut self) {
        let program = self.dice.below(2);
        let facts = &self.facts;
        let has_case = facts
            .cases
            .iter()
            .any(|case| facts.seat_of(&facts.submissions[case.submission]).program == program);
        if has_case || facts.holds.iter().any(|hold| hold.office == program) {
            assert!(!self.forget(&self.offices[program].first).await);
        }
        let address = format!("reviewer{}@example.org", self.server.size().0);
        let new = self.server.person_in(PROGRAMS[program], &["reviewer"], &address).await;
        let former = std::mem::replace(&mut self.offices[program].reviewer, new);
        self.server.revoke(&self.server.admin, &former, "left-program").await.status(201);
        assert!(self.forget(&former).await);
    }
}
