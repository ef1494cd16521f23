//! What contractors, portals, reviewers and consumers do.

use std::collections::BTreeSet;

use attestry::service::drafts::ABANDONED_AFTER_S;
use attestry_proof::{
    format::Feature,
    hash::Hash,
    payload::withdrawal::{Purpose, Scope},
};
use serde_json::json;
use uuid::Uuid;

use super::{
    World,
    facts::{Delivery, PILOT, PROGRAMS, PortalDraft, Submission, content, digest},
};
use crate::api::{
    clock::{self, DAY},
    decisions::{decide, read, use_model},
    duplicates::{BRIEF, HOOK, LICENSE},
    flags::RESTRICTS,
    releases::files_of,
    support::{Answer, Call, Draft, Work, new_id, purged, review, waiver, withdrawal},
    takedown::destruction::files_key_id,
};

impl World {
    /// A new file, or now and then one that is known.
    fn file(&mut self, copies_in_five: usize) -> usize {
        if self.facts.files > 0 && self.dice.below(5) < copies_in_five {
            return self.dice.below(self.facts.files);
        }
        self.facts.files += 1;
        self.facts.files - 1
    }

    /// Stores a version, unless one of its files is banned.
    async fn store(&self, id: Uuid, seat: usize, files: &[usize]) -> Option<Work> {
        let named = files.iter().map(|file| (format!("repo/{file}.txt"), content(*file)));
        let named: Vec<(String, Vec<u8>)> = named.collect();
        // A repository is scanned as a whole, whatever became of its single files.
        let has_failure = files.iter().any(|file| self.facts.unread.contains(file));
        let mut deliverable = if has_failure { vec![LICENSE] } else { vec![LICENSE, HOOK] };
        deliverable.extend(named.iter().map(|(path, bytes)| (path.as_str(), &bytes[..])));
        let by = &self.facts.seats[seat].key;
        let offered = Work::under(id, &self.server, by, [BRIEF, &deliverable]).await;
        let is_banned = files.iter().any(|file| self.facts.banned.contains(file));
        assert_eq!(offered.is_err(), is_banned, "files {files:?}");
        for file in files.iter().filter(|file| self.facts.unread.contains(file)) {
            self.record_reader_failure(id, *file).await;
        }
        offered.ok()
    }

    /// Leaves the record of a worker that crashed twice. The model's service reads on its own threads.
    async fn record_reader_failure(&self, id: Uuid, file: usize) {
        let service = &self.server.service;
        let key = service.vault().existing_key(id).await.unwrap();
        let term = key.fingerprint("attestry/read-attempt/v1", &digest(file).to_hex());
        let file = (id, term.0[..16].try_into().unwrap());
        let attempts = service.ledger().search().texts().unwrap().attempts().unwrap();
        attempts.begin(file, 0).await.unwrap();
        attempts.end(file, Some(attestry_worker::Failure::Crashed.code())).await.unwrap();
    }

    /// Every contractor asks for another attempt, which changes only work with a failed file.
    pub async fn reread(&mut self) {
        for it in &self.facts.submissions {
            let call = self.server.post(format!("/api/v1/rereads/{}", it.work.id)).json(&json!({}));
            let answer = call.by(&self.facts.seats[it.seat].key).send().await;
            let has_failed = !it.stored().is_disjoint(&self.facts.unread);
            if has_failed || !answer.status.is_client_error() {
                assert_eq!(answer.status(200).json()["queued"], has_failed);
            }
        }
        self.facts.unread.clear();
    }

    /// The second reader quotes each file, and the contractor leaves its topic undecided.
    async fn have_read(&self, it: &Submission) {
        let (server, id, owner) = (&self.server, it.work.id, &self.facts.seats[it.seat].key);
        use_model(server, &self.model, 1 << 20);
        for file in it.current().iter().map(|file| content(*file)) {
            let receipt = read(server, owner, id, &[&file]).await[0]["receipt"].take();
            decide(
                server,
                owner,
                id,
                &file,
                json!({ "undecided": ["project"], "reading": receipt }),
            )
            .await
            .status(204);
        }
    }

    /// Amends the first submission, to declare a client whom its file names.
    pub async fn declare_client(&mut self) {
        let work = &mut self.facts.submissions[0].work;
        work.answers =
            work.answers.replace(r#"["self-employed"]"#, r#"[{ client = "Deliverable 0 Ltd" }]"#);
        self.attest(0).await;
        self.server.service.scan_due().await.unwrap();
    }

    async fn attest(&mut self, at: usize) {
        Box::pin(self.have_read(&self.facts.submissions[at])).await;
        self.declare_end_client(&self.facts.submissions[at]).await;
        let (server, it) = (&self.server, &mut self.facts.submissions[at]);
        let owner = &self.facts.seats[it.seat].key;
        it.leaves.clear();
        let mut statements = Vec::new();
        for draft in it.work.statements(server, owner) {
            let signed = draft.signed(owner);
            statements.push(signed.encode());
            it.leaves.push(signed.leaf());
        }
        // A client of an earlier release may have logged some or all of them.
        for statement in &statements[..[0, 3, 7][at % 3]] {
            server.register(statement).await;
        }
        server.attest(&owner.sign_facts(&statements, 4)).await.status(201);
        (it.is_accepted, it.is_approved, it.is_adverse_waived) = (false, false, false);
        it.withdrawn_purposes.clear();
    }

    pub async fn submit(&mut self) {
        // One ID in 16 has a files key that no draft can be named after; the model wants the others.
        let id = std::iter::repeat_with(new_id).find(|id| files_key_id(*id).get_version_num() != 8);
        let (seat, file) = (self.active_seat(), self.file(1));
        self.submit_as(id.unwrap(), seat, file).await;
    }

    pub async fn submit_as(&mut self, id: Uuid, seat: usize, file: usize) {
        let Some(mut work) = self.store(id, seat, &[file]).await else { return };
        let is_adverse = self.dice.below(5) == 0;
        println!("  file {file} by seat {seat}, adverse: {is_adverse}");
        if is_adverse {
            work = work.answering(RESTRICTS.0, RESTRICTS.1);
        }
        self.facts.submissions.push(Submission {
            work,
            seat,
            versions: vec![vec![file]],
            leaves: Vec::new(),
            erased_files: BTreeSet::new(),
            withdrawn_purposes: BTreeSet::new(),
            is_adverse,
            is_accepted: false,
            is_approved: false,
            is_adverse_waived: false,
            is_tainted: false,
            is_withdrawn: false,
            asks_for_erasure: false,
            is_suspended: false,
            has_no_purpose: false,
            waived_claims: BTreeSet::new(),
            was_in_case: false,
            copies: Vec::new(),
            is_erased: false,
            is_recalled: false,
            ordered_drafts: Vec::new(),
        });
        self.attest(self.facts.submissions.len() - 1).await;
    }

    fn amendable(&mut self, fits: impl Fn(&Submission) -> bool) -> Option<usize> {
        let facts = &self.facts;
        self.dice.pick(&facts.submissions, |it| {
            let seat = facts.seat_of(it);
            let may = seat.is_valid && facts.is_known(seat) && !it.asks_for_erasure;
            let is_admitted = self.format.supports(Feature::ReplacementAttests)
                || !self.recovered.contains(&it.seat);
            may && is_admitted && facts.is_open(it) && fits(it)
        })
    }

    /// Corrects an adverse answer, or gives one.
    pub async fn amend_answers(&mut self) {
        let Some(at) = self.amendable(Submission::is_complete) else { return };
        let it = &mut self.facts.submissions[at];
        let (from, to) = if it.is_adverse { (RESTRICTS.1, RESTRICTS.0) } else { RESTRICTS };
        it.work.answers = it.work.answers.replace(from, to);
        it.is_adverse = !it.is_adverse;
        self.attest(at).await;
    }

    /// Adds a file, and keeps at most one of the others.
    pub async fn amend_files(&mut self) {
        let Some(at) = self.amendable(|_| true) else { return };
        let (new, keeps) = (self.file(0), self.dice.below(3) == 0);
        let it = &self.facts.submissions[at];
        let is_kept = |file: &usize| keeps && !self.facts.banned.contains(file);
        let files: Vec<usize> = it.current().iter().copied().take(1).filter(is_kept).collect();
        let files = [files, vec![new]].concat();
        let mut work = self.store(it.work.id, it.seat, &files).await.unwrap();
        let it = &mut self.facts.submissions[at];
        work.answers.clone_from(&it.work.answers);
        (it.work, it.is_tainted) = (work, false);
        it.versions.push(files);
        self.attest(at).await;
    }

    pub async fn review(&mut self) {
        let facts = &self.facts;
        let waits = |it: &Submission| {
            facts.is_open(it) && !it.is_accepted && facts.is_known(facts.seat_of(it))
        };
        let Some(at) = self.dice.pick(&facts.submissions, waits) else { return };
        self.accept(at).await;
    }

    pub async fn accept(&mut self, at: usize) {
        let (facts, it) = (&self.facts, &self.facts.submissions[at]);
        let reviewer = &self.offices[facts.seat_of(it).program].reviewer;
        let accepted = review(&self.server, reviewer, it.work.id, &it.leaves, true);
        self.server.send(&accepted, reviewer).await.status(if it.is_complete() {
            201
        } else {
            400
        });
        self.facts.submissions[at].is_accepted = it.is_complete();
    }

    pub async fn require_approval(&mut self) {
        let call =
            self.server.put("/api/v1/programs/pilot/approval").json(&json!({ "required": true }));
        call.by(&self.offices[PILOT].admin).send().await.status(200);
        self.facts.requires_approval = true;
    }

    /// An officer approves work that waits, and is refused if it is held, quarantined or withdrawn.
    pub async fn approve_work(&mut self) {
        let facts = &self.facts;
        let waits = |it: &Submission| {
            let has_purpose =
                Purpose::ALL[..2].iter().any(|of| !it.withdrawn_purposes.contains(of));
            facts.awaits_approval(it)
                && it.is_accepted
                && has_purpose
                && facts.is_known(facts.seat_of(it))
        };
        let Some(at) = self.dice.pick(&facts.submissions, waits) else { return };
        let (it, officer) = (&facts.submissions[at], &self.offices[PILOT].first);
        let path = format!("/api/v1/submissions/{}/approval", it.work.id);
        let state = self.server.get(format!("{path}?purpose=legal")).by(officer).send().await;
        let version =
            if state.status.is_success() { state.json()["version"].take() } else { json!(0) };
        let answer =
            self.server.post(path).json(&json!({ "version": version })).by(officer).send().await;
        let is_open = facts.is_open(it);
        assert_eq!(answer.status.is_success(), is_open, "{answer:?}");
        self.facts.submissions[at].is_approved = is_open;
        self.seen.insert(if is_open { "an approval" } else { "a refused approval" });
    }

    pub async fn waive(&mut self) {
        let facts = &self.facts;
        let is_blocked = |it: &Submission| {
            facts.is_open(it) && it.is_flagged() && facts.is_known(facts.seat_of(it))
        };
        let Some(at) = self.dice.pick(&facts.submissions, is_blocked) else { return };
        let (server, it) = (&self.server, &facts.submissions[at]);
        let officer = &self.offices[facts.seat_of(it).program].first;
        let path = format!("/api/v1/submissions/{}/flags?purpose=legal", it.work.id);
        let told = server.get(path).by(officer).send().await.status(200).json();
        let flags = told["flags"].as_array().unwrap().iter().filter(|it| it["blocks"] == true);
        let flags: Vec<&str> = flags.map(|it| it["flag"].as_str().unwrap()).collect();
        assert!(!flags.is_empty(), "submission {at} is flagged: {told}");
        let waived = waiver(server, officer, it.work.id, &it.leaves, &flags);
        if !self.format.supports(Feature::Waiver) {
            server.send(&waived, officer).await.status(400);
            return;
        }
        server.send(&waived, officer).await.status(201);
        let it = &mut self.facts.submissions[at];
        (it.is_adverse_waived, it.is_tainted) = (true, false);
        it.waived_claims.extend(self.facts.cases.iter().map(|case| case.id));
        self.seen.insert("a waiver");
    }

    /// Withdraws everything, one purpose or all three by name, with or without a request for erasure.
    pub async fn withdraw(&mut self) {
        let facts = &self.facts;
        let may = |it: &Submission| {
            facts.seat_of(it).is_valid && !it.is_withdrawn && !it.is_erased && !facts.is_in_case(it)
        };
        let Some(at) = self.dice.pick(&facts.submissions, may) else { return };
        let purposes = match self.dice.below(4) {
            0 => None,
            1 => Some(Purpose::ALL.to_vec()),
            _ => Some(vec![Purpose::ALL[self.dice.below(2)]]),
        };
        let (server, it) = (&self.server, &mut self.facts.submissions[at]);
        let (owner, policies) = (&self.facts.seats[it.seat].key, server.service.policies());
        let scope = purposes.clone().map_or(Scope::Everything, Scope::Purposes);
        let payload = withdrawal(policies.clauses(), it.work.id, scope).to_bytes();
        let mut draft = Draft::new(owner, it.work.id, payload, server.now());
        if self.dice.below(2) == 0 {
            draft = draft.edit("not-requested", "requested");
            it.asks_for_erasure = true;
            self.seen.extend(purposes.as_ref().map(|_| "erasure requested by purposes"));
        }
        server.send(&draft, owner).await.status(201);
        // The same request again, as after a lost answer.
        let last = server.service.ledger().submission(it.work.id).await.unwrap().unwrap().said;
        assert!(server.send(&draft, owner).await.status.is_success());
        assert_eq!(
            server.service.ledger().submission(it.work.id).await.unwrap().unwrap().said,
            last
        );
        it.is_withdrawn = purposes.is_none();
        it.was_in_case |= it.is_withdrawn || it.asks_for_erasure;
        it.withdrawn_purposes.extend(purposes.into_iter().flatten());
        let has_none =
            Purpose::ALL[..2].iter().all(|purpose| it.withdrawn_purposes.contains(purpose));
        it.has_no_purpose = has_none && !it.copies.is_empty();
        it.was_in_case |= it.has_no_purpose;
    }

    async fn as_portal(&self, call: Call<'_>) -> Answer {
        call.token(&self.portal_token).send().await
    }

    pub async fn prepare_draft(&mut self) {
        let facts = &self.facts;
        let fits =
            |it: &super::facts::Seat| it.is_valid && it.program == PILOT && facts.is_known(it);
        let person = facts.seats[self.dice.pick(&facts.seats, fits).unwrap()].person;
        let (file, server) = (self.file(3), &self.server);
        // Whatever became of their other keys, a portal gets no way to enroll as a member.
        let invitee = json!({ "name": "A contractor", "email": self.facts.people[person] });
        let invited = self.as_portal(server.post("/api/v1/contractors").json(&invitee)).await;
        assert_eq!(invited.status(200).json(), json!({ "status": "enrolled", "link": null }));
        let listed = json!({
            "part": "deliverable", "path": "work.txt", "size": content(file).len(),
            "sha256": digest(file).to_hex(),
        });
        let mut body = json!({
            "external_id": new_id(), "contractor": self.facts.people[person], "files": [listed],
        });
        // Half of the drafts bring their file as the text of a prompt, which the same promises cover.
        if file % 2 == 1 {
            (body["files"], body["prompt"]) =
                (json!([]), json!(String::from_utf8(content(file)).unwrap()));
        }
        let answer = self.as_portal(server.post("/api/v1/drafts").json(&body)).await;
        if self.facts.banned.contains(&file) {
            assert!(answer.status.is_client_error(), "file {file} is banned");
            return;
        }
        let id: Uuid = answer.status(201).json()["id"].as_str().unwrap().parse().unwrap();
        let path = format!("/api/v1/drafts/{id}/files/{}", digest(file));
        if body["prompt"].is_null() {
            self.as_portal(server.put(path).body(content(file))).await.status(204);
        }
        let (is_waiting, is_ordered, is_stored) = (true, false, true);
        self.facts.drafts.push(PortalDraft { id, person, file, is_waiting, is_ordered, is_stored });
    }

    /// The contractor submits an anonymized copy.
    pub async fn sign_draft(&mut self) {
        let Some(at) = self.dice.pick(&self.facts.drafts, |it| it.is_waiting) else { return };
        let PortalDraft { id, person, .. } = self.facts.drafts[at];
        let mut seats = self.facts.seats.iter();
        let seat =
            seats.position(|it| (it.person, it.program, it.is_valid) == (person, PILOT, true));
        let file = self.file(0);
        self.submit_as(id, seat.unwrap(), file).await;
        self.facts.drafts[at].is_waiting = false;
    }

    pub async fn erase_draft(&mut self) {
        let Some(at) = self.dice.pick(&self.facts.drafts, |it| it.is_waiting) else { return };
        let draft = &self.facts.drafts[at];
        let answer =
            self.as_portal(self.server.delete(format!("/api/v1/drafts/{}", draft.id))).await;
        let is_held = self.facts.is_draft_held(draft);
        answer.status(if is_held { 409 } else { 204 });
        self.facts.drafts[at].is_waiting = is_held;
        self.seen.extend(is_held.then_some("a draft kept by a hold"));
    }

    /// An upload is abandoned under the ID that names the files key of someone else's work.
    pub async fn abandon_upload_and_sweep(&mut self) {
        let facts = &self.facts;
        let fits =
            |it: &Submission| !it.is_erased && files_key_id(it.work.id).get_version_num() != 8;
        // Drafts have random IDs, and the same seed has to make the same choices.
        let fits =
            |it: &Submission| facts.drafts.iter().all(|draft| draft.id != it.work.id) && fits(it);
        let held = self.dice.pick(&facts.submissions, |it| fits(it) && facts.is_held(it));
        let Some(victim) = held.or_else(|| self.dice.pick(&facts.submissions, fits)) else {
            return;
        };
        let seat = self.active_seat();
        let (server, id) = (&self.server, files_key_id(self.facts.submissions[victim].work.id));
        let path = format!("/api/v1/submissions/{id}/files/{}", Hash::of(b"x"));
        let answer = server.put(path).body(*b"x").by(&self.facts.seats[seat].key).send().await;
        // An ID that was abandoned before is gone, and one that a hold keeps is still its first owner's.
        assert!([201, 200, 404, 410].contains(&answer.status.as_u16()), "{answer:?}");
        clock::wait(server, ABANDONED_AFTER_S + DAY);
        server.service.sweep().await.unwrap();
        self.seen.extend(held.map(|_| "an upload under the files key of held work"));
    }

    pub async fn release(&mut self) {
        let (program, purpose) = (self.dice.below(3) / 2, Purpose::ALL[self.dice.below(2)]);
        self.release_for(program, purpose).await;
    }

    pub async fn release_for(&mut self, program: usize, purpose: Purpose) {
        let (server, office, facts) = (&self.server, &self.offices[program], &self.facts);
        // After a restore the log reaches the same size again, and the name of a lost release stays taken.
        let version =
            format!("{}.{}", server.size().0, u8::from(self.seen.contains("a lossy restore")));
        let path = format!("/api/v1/programs/{}/releases", PROGRAMS[program]);
        let body = json!({ "version": version, "purpose": purpose.as_str() });
        let created = server.post(&path).json(&body).by(&office.admin).send().await;
        let mut files = Default::default();
        if created.status != 409 {
            assert_eq!(created.status, 201, "{created:?}");
            // A repair that asks for every submission, of any program, must get exactly what a download gets.
            let every =
                Vec::from_iter(facts.submissions.iter().map(|it| it.work.id.to_string())).join(",");
            let repair = format!("?after={}&again={every}", uuid::Uuid::max());
            let query = if server.size().0 % 2 == 0 { "" } else { &repair };
            let download =
                server.get(format!("{path}/{version}/content{query}")).by(&office.consumer);
            files = files_of(&download.send().await.status(200).body);
            self.compare_summary(program, &created.json()).await;
            self.seen.insert("a release with members");
        }
        let mut downloaded = Vec::new();
        for (at, it) in facts.submissions.iter().enumerate() {
            let id = it.work.id.to_string();
            let has = |file: &usize| {
                files.iter().any(|(name, bytes)| name.contains(&id) && *bytes == content(*file))
            };
            let shipped: Vec<usize> = it.files().into_iter().filter(has).collect();
            let is_here = facts.seat_of(it).program == program;
            let may = is_here && facts.may_be_released(it, purpose);
            if !shipped.is_empty() || may && facts.is_unique(it) {
                assert!(may, "submission {at} must not be released");
                let record = server.service.ledger().submission(it.work.id).await.unwrap();
                assert_eq!(shipped, it.current(), "the released files of {at}: {record:?}");
                downloaded.push(at);
            }
            for (situation, is_so) in [
                ("withdrawn work at a release", it.withdrawn_purposes.contains(&purpose)),
                ("flagged work at a release", it.is_flagged() && facts.is_open(it)),
                ("preserved work in a release", may && facts.is_held(it)),
                ("approved work in a release", may && it.is_approved),
                ("unapproved work at a release", facts.awaits_approval(it) && facts.is_open(it)),
            ] {
                self.seen.extend((is_here && it.is_accepted && is_so).then_some(situation));
            }
        }
        for at in downloaded {
            let it = &mut self.facts.submissions[at];
            let (release, files) = (created.json(), it.current().to_vec());
            it.copies.push(Delivery { release, purpose, files, is_deleted: false, is_lost: false });
        }
    }

    /// The consumer confirms what a case asked for.
    pub async fn confirm_deletion(&mut self) {
        let Some(at) = self.dice.pick(&self.facts.submissions, |it| it.is_recalled) else { return };
        let it = &mut self.facts.submissions[at];
        let consumer = &self.offices[self.facts.seats[it.seat].program].consumer;
        for copy in it.copies.iter_mut().filter(|copy| !copy.is_deleted) {
            let confirmed = purged(&self.server, consumer, &copy.release, it.work.id);
            self.server.send(&confirmed, consumer).await.status(201);
            copy.is_deleted = true;
        }
        it.is_recalled = false;
        self.seen.insert("a confirmed deletion");
    }
}
