//! What legal officers do: holds, searches, packs and cases.

use std::{collections::BTreeSet, io::Read as _};

use attestry_proof::payload::{
    fields::{KeyId, SubmissionId},
    hold::{HeldByQuery, HoldScope},
};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{
    World,
    facts::{
        Case, Facts, Hold, OPERATIONS, PILOT, PROGRAMS, PortalDraft, Scope, Submission, TOPICS,
        content, digest,
    },
};
use crate::api::{
    support::{Step, case_approval, hold_on, hold_release, hold_under},
    takedown::matter_id,
};

pub fn query([one, other]: [usize; 2]) -> String {
    format!("{} OR \"project {}\"", TOPICS[one], TOPICS[other])
}

impl World {
    fn topics(&mut self) -> [usize; 2] {
        [0; 2].map(|_| self.dice.below(TOPICS.len()))
    }

    pub async fn hold(&mut self) {
        let (facts, mut listed) = (&self.facts, BTreeSet::new());
        let (program, scope, signed) = match self.dice.below(8) {
            0 | 1 => {
                let Some(at) = self.dice.pick(&facts.submissions, |it| !it.is_erased) else {
                    return;
                };
                let it = &facts.submissions[at];
                listed.insert(it.work.id);
                (facts.seat_of(it).program, Scope::Listed, hold_on(&[it.work.id]))
            }
            2..=4 => {
                // Any key of the person stands for all of them. The newest is the furthest from the work.
                let at = facts.seats.len() - 1 - self.dice.below(facts.seats.len()) / 2;
                let seat = &facts.seats[at];
                let key =
                    seat.earlier.first().filter(|_| facts.is_known(seat)).unwrap_or(&seat.key);
                let signed = HoldScope::Contractor(KeyId(key.thumbprint()));
                (seat.program, Scope::Person(seat.person), signed)
            }
            5 => (self.dice.below(2), Scope::Program, HoldScope::Program),
            _ => {
                let topics = self.topics();
                let found =
                    HeldByQuery { query: query(topics).parse().unwrap(), submissions: vec![] };
                (self.dice.below(3) / 2, Scope::Topics(topics), HoldScope::Query(found))
            }
        };
        let office = if self.dice.below(3) == 0 { OPERATIONS } else { program };
        let signed = match (signed, &scope) {
            (HoldScope::Query(found), Scope::Topics(topics)) => {
                let [work, _] = self.facts.matches(office, *topics);
                let feature = attestry_proof::format::Feature::EmptyKeywordHold;
                if work.is_empty() && !self.format.supports(feature) {
                    return;
                }
                let submissions = work.into_iter().map(SubmissionId).collect();
                HoldScope::Query(HeldByQuery { submissions, ..found })
            }
            (signed, _) => signed,
        };
        let preserves_only = self.dice.below(3) == 0;
        self.place_hold(office, (scope, signed, listed), preserves_only).await;
    }

    pub async fn place_hold(
        &mut self,
        office: usize,
        (scope, signed, listed): (Scope, HoldScope, BTreeSet<Uuid>),
        preserves_only: bool,
    ) {
        let (id, seat) = (matter_id(), self.active_seat());
        let seat = Some(&self.facts.seats[seat]).filter(|it| it.program == office);
        let (officer, set) =
            (&self.offices[office].first, if preserves_only { "preservation" } else { "hold" });
        let custodians = Vec::from_iter(seat.map(|it| &it.key));
        let placed =
            hold_under(&self.server, (officer, PROGRAMS[office], set), (id, signed), &custodians);
        self.server.send(&placed, officer).await.status(201);
        let custodian = seat.map(|it| it.person);
        println!("  {set} by {} on {scope:?}", PROGRAMS[office]);
        self.facts.holds.push(Hold { id, office, scope, preserves_only, custodian, listed });
        self.settle().await;
        self.export_hold(self.facts.holds.len() - 1).await;
    }

    pub async fn release_hold(&mut self) {
        let Some(at) = self.dice.pick(&self.facts.holds, |_| true) else { return };
        let hold = self.facts.holds.remove(at);
        if hold.office == OPERATIONS
            && matches!(hold.scope, Scope::Person(0))
            && self.facts.people[0].is_some()
        {
            let own = hold_release(&self.server, &self.conflicted, hold.id);
            assert!(self.server.send(&own, &self.conflicted).await.status.is_client_error());
        }
        let officer = &self.offices[hold.office].first;
        self.server.send(&hold_release(&self.server, officer, hold.id), officer).await.status(201);
    }

    pub async fn search(&mut self) {
        let (office, topics) = (self.dice.below(PROGRAMS.len()), self.topics());
        let body = json!({ "search": { "words": query(topics) } });
        let call = self.server.post("/api/v1/searches/content?purpose=legal").json(&body);
        let answer = call.by(&self.offices[office].first).send().await.status(200).json();
        let ids = |found: &Value, field: &str| -> BTreeSet<Uuid> {
            let found = found["found"].as_array().unwrap().iter();
            found.map(|it| it[field].as_str().unwrap().parse().unwrap()).collect()
        };
        let [work, drafts] = self.facts.matches(office, topics);
        assert_eq!(ids(&answer["search"], "submission"), work, "{answer}");
        // A busy machine may not have read every draft yet, and then says so.
        if answer["other"]["unread"] == 0 {
            assert_eq!(ids(&answer["other"], "id"), drafts, "{answer}");
        }
    }

    /// The pack of an active hold, or of a person.
    pub async fn export(&mut self) {
        if self.dice.below(2) == 0
            && let Some(at) = self.dice.pick(&self.facts.holds, |_| true)
        {
            return self.export_hold(at).await;
        }
        let at = self.active_seat();
        let (facts, seat) = (&self.facts, &self.facts.seats[at]);
        let is_theirs = |it: &Submission| {
            (facts.seat_of(it).person, facts.seat_of(it).program) == (seat.person, seat.program)
        };
        let of = json!({ "person": seat.key.thumbprint().to_string() });
        let seen =
            self.check_pack(seat.program, &of, is_theirs, |it| it.person == seat.person).await;
        self.seen.extend(seen);
    }

    async fn export_hold(&mut self, at: usize) {
        let (facts, hold) = (&self.facts, &self.facts.holds[at]);
        let (of, covers) = (json!({ "hold": hold.id }), |it: &Submission| facts.covers(hold, it));
        let mut seen =
            self.check_pack(hold.office, &of, covers, |it| Facts::covers_draft(hold, it)).await;
        let is_left_behind = |it: &Submission| covers(it) && !facts.seat_of(it).is_valid;
        if matches!(hold.scope, Scope::Person(_)) && facts.submissions.iter().any(is_left_behind) {
            seen.push("a hold on work under a revoked key");
        }
        self.seen.extend(seen);
    }

    /// A pack verifies, and has exactly the stored files of its scope.
    async fn check_pack(
        &self,
        office: usize,
        of: &Value,
        has_work: impl Fn(&Submission) -> bool,
        has_draft: impl Fn(&PortalDraft) -> bool,
    ) -> Vec<&'static str> {
        let (server, mut seen) = (&self.server, Vec::new());
        let body = json!({ "of": of, "reader": "legal", "natives": true });
        let call = server.post("/api/v1/packs?purpose=legal&format_version=3").json(&body);
        let pack = call.by(&self.offices[office].first).send().await.status(200).body;
        let mut archive = zip::ZipArchive::new(std::io::Cursor::new(&pack)).unwrap();
        let mut found = BTreeSet::new();
        for at in 0..archive.len() {
            let (mut entry, mut bytes) = (archive.by_index(at).unwrap(), Vec::new());
            let name = entry.name().unwrap().to_string();
            if let [folder @ ("files" | "drafts"), id, ..] = name.split('/').collect::<Vec<_>>()[..]
            {
                entry.read_to_end(&mut bytes).unwrap();
                let file = (0..self.facts.files).find(|file| content(*file) == bytes);
                found.extend(file.map(|file| (folder == "drafts", id.parse().unwrap(), file)));
            }
        }
        let mut required = BTreeSet::new();
        for it in self.facts.submissions.iter().filter(|it| has_work(it)) {
            required.extend(it.stored().into_iter().map(|file| (false, it.work.id, file)));
            let has_earlier = it.stored().iter().any(|file| !it.current().contains(file));
            seen.extend(has_earlier.then_some("an earlier version in a pack"));
        }
        let may_see = [PILOT, OPERATIONS].contains(&office);
        for it in self.facts.drafts.iter().filter(|it| may_see && it.is_stored && has_draft(it)) {
            required.insert((true, it.id, it.file));
            seen.push("a draft in a pack");
        }
        assert_eq!(found, required, "the pack of {of}");

        let at = |name: &str| server.directory.path().join(name);
        let trust = format!("log {}\nquorum none\n", server.service.log().verifier_key());
        std::fs::write(at("log.policy"), trust).unwrap();
        std::fs::write(at("pack.zip"), pack).unwrap();
        let arguments = attestry_verify::Arguments::of(vec![at("pack.zip")], at("log.policy"));
        let report = attestry_verify::run(&arguments).unwrap();
        assert!(report.verified, "{}", report.to_text(false));
        seen
    }

    /// Someone objects to a submission, or to one file of any of its versions.
    pub async fn object(&mut self) {
        let facts = &self.facts;
        let may = |it: &Submission| !it.stored().is_empty() && !facts.is_in_case(it);
        let in_draft = |file| facts.drafts.iter().any(|it| it.is_stored && it.file == file);
        let has_copy = |it: &Submission| may(it) && it.stored().into_iter().any(in_draft);
        let copied = self.dice.pick(&facts.submissions, has_copy);
        let Some(at) = copied.or_else(|| self.dice.pick(&facts.submissions, may)) else { return };
        let stored = Vec::from_iter(facts.submissions[at].stored());
        let file = stored.get(self.dice.below(2 * stored.len())).copied();
        self.object_to(at, file).await;
    }

    pub async fn object_to(&mut self, at: usize, file: Option<usize>) {
        let (server, facts) = (&self.server, &self.facts);
        let it = &facts.submissions[at];
        let officer = &self.offices[facts.seat_of(it).program].first;
        // The notice names the contractor, who must stay known.
        let address = facts.people[facts.seat_of(it).person].as_deref().unwrap_or("Someone");
        let body =
            json!({ "ground": "gdpr-erasure", "received": format!("{address} wrote about me.") });
        let opened = server.post("/api/v1/cases").json(&body).by(officer).send().await;
        let id = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
        crate::api::matters::attach(
            server,
            officer,
            id,
            "letter",
            "letter.txt",
            b"Please erase it.",
        )
        .await
        .status(201);
        let entries = json!({ "address": "1 Quay Street", "sent": { "what": "acknowledgment", "means": "letter" } });
        server
            .post(format!("/api/v1/cases/{id}/edits"))
            .json(&entries)
            .by(officer)
            .send()
            .await
            .status(200);
        self.decide(Case { id, submission: at, file, is_objection: true }).await;
    }

    /// Officers take up the case of a contractor's request for erasure.
    pub async fn grant_erasure(&mut self) {
        let facts = &self.facts;
        let asks = |it: &Submission| it.asks_for_erasure && !it.is_erased && !facts.is_in_case(it);
        let Some(at) = self.dice.pick(&facts.submissions, asks) else { return };
        let id = self.withdrawal_case(facts.submissions[at].work.id).await.unwrap();
        self.decide(Case { id, submission: at, file: None, is_objection: false }).await;
    }

    async fn decide(&mut self, case: Case) {
        println!("  case on submission {}, file {:?}", case.submission, case.file);
        let (server, it) = (&self.server, &mut self.facts.submissions[case.submission]);
        let office = &self.offices[self.facts.seats[it.seat].program];
        // An officer's mistakes: the hash of a file that was never submitted, and an unknown ID.
        for mistake in
            [format!("{} {}\n", it.work.id, digest(usize::MAX)), format!("{}\n", Uuid::max())]
        {
            let call = server.put(format!("/api/v1/cases/{}/list", case.id)).body(mistake);
            assert!(call.by(&office.first).send().await.status.is_client_error());
        }
        let file = case.file.map(|file| format!(" {}", digest(file))).unwrap_or_default();
        let list =
            server.case_list(&office.first, case.id, &[format!("{}{file}", it.work.id)]).await;
        let reason = if case.is_objection { "erasure-due" } else { "consent-withdrawn" };
        for step in [
            Step::new("triaged", "content-identified").concerns(list),
            Step::new("quarantined", "content-locked"),
            Step::new("reviewing", "review-begun"),
            Step::new("upheld", reason).because("It has to go."),
        ] {
            server.step(&office.first, case.id, &step).await;
        }
        let repeated = Step::new("reviewing", "review-begun");
        assert!(server.try_step(&office.first, case.id, &repeated).await.status.is_client_error());
        let shown = server.case(&office.second, case.id).await;
        server
            .send(&case_approval(server, &office.second, &shown), &office.second)
            .await
            .status(201);
        it.was_in_case = true;
        self.facts.cases.push(case);
        self.carry_out(self.facts.cases.len() - 1).await;
    }

    pub async fn retry_erasure(&mut self) {
        if let Some(at) = self.dice.pick(&self.facts.cases, |_| true) {
            self.carry_out(at).await;
        }
    }

    /// Takes the step that erases, which any hold must stop.
    async fn carry_out(&mut self, at: usize) {
        let case = self.facts.cases[at];
        let it = &self.facts.submissions[case.submission];
        let (program, is_held) = (self.facts.seat_of(it).program, self.facts.is_held(it));
        let erase = Step::new("remediating", "erasure-approved");
        let answer = self.server.try_step(&self.offices[program].first, case.id, &erase).await;
        answer.status(if is_held { 409 } else { 201 });
        if is_held {
            self.seen.insert("an erasure refused by a hold");
            return;
        }
        let erased = case.file.map_or_else(|| it.stored(), |file| BTreeSet::from([file]));
        let facts = &mut self.facts;
        facts.cases.remove(at);
        let it = &mut facts.submissions[case.submission];
        it.is_erased = case.file.is_none();
        it.erased_files.extend(case.file);
        self.seen.insert(if it.is_erased { "an erased submission" } else { "an erased file" });
        it.is_recalled |= it.has_copies();
        it.is_tainted &= it
            .current()
            .iter()
            .any(|file| facts.banned.contains(file) && !it.erased_files.contains(file));
        let (id, mut drafts) = (it.work.id, Vec::new());
        if case.is_objection {
            for copy in facts.submissions.iter_mut().filter(|it| it.work.id != id) {
                let is_erased = |file| erased.contains(file) && !copy.erased_files.contains(file);
                copy.is_tainted |= copy.current().iter().any(is_erased);
            }
            for (at, draft) in facts.drafts.iter_mut().enumerate() {
                if program == PILOT
                    && draft.is_stored
                    && !draft.is_ordered
                    && erased.contains(&draft.file)
                {
                    draft.is_ordered = true;
                    drafts.push(at);
                    self.seen.insert("an erased file in a draft");
                }
            }
            facts.banned.extend(erased);
        }
        facts.submissions[case.submission].ordered_drafts.extend(&drafts);
        self.settle().await;
        self.check_messages(case, &drafts).await;
        for draft in drafts
            .iter()
            .map(|at| &self.facts.drafts[*at])
            .filter(|it| it.is_waiting && !it.is_stored)
        {
            let feed = self
                .server
                .get("/api/v1/draft-events")
                .token(&self.portal_token)
                .send()
                .await
                .status(200)
                .json();
            let is_it = |it: &&Value| {
                it["type"] == "draft.waiting" && it["data"]["draft"] == json!(draft.id)
            };
            assert_eq!(
                feed["events"].as_array().unwrap().iter().filter(is_it).count(),
                1,
                "{feed}"
            );
        }
    }
}
