//! Compares what the service stores and says with the facts.

use std::collections::BTreeSet;

use attestry::{store::outbox::Channel, vault::open_payload};
use attestry_proof::{
    format::Feature,
    hash::Hash,
    payload::{
        Payload, access::AccessPurpose, erasure::ErasureScope, fields::Digest, recall::Disposition,
        withdrawal::Purpose,
    },
    size::LeafIndex,
};
use attestry_service::kernel::access::Stated;
use attestry_store::identity::people::WorkFilter;
use uuid::Uuid;

use super::{
    World,
    facts::{Case, Delivery, OPERATIONS, PILOT, Submission, content, digest},
};
use crate::support::wait::eventually;

/// What differs.
pub type Checked = Result<(), String>;

pub fn same<T: PartialEq + std::fmt::Debug>(what: &str, found: &T, required: &T) -> Checked {
    (found == required).then_some(()).ok_or_else(|| format!("{what}: {found:?}, not {required:?}"))
}

impl World {
    /// Does the service's background work until everything agrees with the facts.
    pub async fn settle(&mut self) {
        self.facts.follow();
        let (service, mut last) = (&self.server.service, String::new());
        let agrees = async || {
            while service.follow_log().await.unwrap() || service.intake.read_texts().await.unwrap()
            {
            }
            service.catch_up().await.unwrap();
            let Err(difference) = self.compare().await else { return Some(()) };
            if difference != last {
                println!("  not yet: {difference}");
                last = difference;
            }
            None
        };
        eventually("the service agrees with the facts", agrees).await;
        // Holds, erasures and restores must not change what a summary counts or reveals.
        for it in self.facts.submissions.iter().rev() {
            if let Some(copy) = it.copies.iter().rfind(|copy| !copy.is_lost) {
                let program = self.facts.seat_of(it).program;
                return Box::pin(self.compare_summary(program, &copy.release)).await;
            }
        }
    }

    async fn compare(&self) -> Checked {
        let ledger = self.server.service.ledger();
        same("due", &ledger.people().submissions_undecided(1).await.unwrap(), &Vec::new())?;
        for (at, it) in self.facts.submissions.iter().enumerate() {
            self.compare_submission(it).await.map_err(|why| format!("submission {at}, {why}"))?;
        }
        for it in &self.facts.lost {
            self.compare_lost_copy(it, &it.copies[0]).await?;
        }
        for (at, it) in self.facts.drafts.iter().enumerate() {
            let draft = self
                .server
                .service
                .full_ledger()
                .portal()
                .portal_draft(it.id)
                .await
                .unwrap()
                .unwrap();
            let is_stored = self.is_stored(draft.vault_id, it.file).await;
            same(&format!("draft {at} is stored"), &is_stored, &it.is_stored)?;
            for (program, office) in self.offices.iter().enumerate() {
                let chain = self.server.get(format!("/api/v1/drafts/{}/custody", it.id));
                let is_shown = chain.by(&office.first).send().await.status.is_success();
                let what = format!("draft {at} shows its chain to office {program}");
                same(&what, &is_shown, &(program == PILOT))?;
            }
            let is_theirs = |seat: &&super::facts::Seat| {
                (seat.person, seat.program, seat.is_valid) == (it.person, PILOT, true)
            };
            if let Some(seat) = self.facts.seats.iter().find(is_theirs)
                && is_stored
                && self.facts.banned.contains(&it.file)
            {
                let path = format!("/api/v1/drafts/{}/files/{}", it.id, digest(it.file));
                let answer = self.server.get(path).by(&seat.key).send().await;
                assert!(answer.status.is_client_error(), "draft {at} serves an erased file");
            }
        }
        for seat in &self.facts.seats {
            let key = ledger.key(seat.key.thumbprint()).await.unwrap().unwrap();
            same("a person is known", &key.person.is_some(), &self.facts.is_known(seat))?;
        }
        let requested = self.requested_deletions().await;
        for it in self.facts.submissions.iter().filter(|it| requested.contains(&it.work.id)) {
            let is_held = self.facts.holds.iter().any(|hold| self.facts.reaches(hold, it));
            same("a consumer is asked to delete held work", &is_held, &false)?;
        }
        Ok(())
    }

    /// A summary is for the program's own consumer, names no submission, and says nothing about the answers of fewer than five.
    pub async fn compare_summary(&self, program: usize, release: &serde_json::Value) {
        let question = serde_json::json!({ "release": release["version"] });
        for (at, office) in self.offices[..OPERATIONS].iter().enumerate() {
            let request = self.server.post("/api/v1/training-totals").json(&question);
            let answer = request.by(&office.consumer).send().await;
            if at != program {
                answer.status(404);
                continue;
            }
            let totals = answer.status(200).json()["totals"].take();
            let dataset = &totals["datasets"][0];
            assert_eq!(dataset["submissions"], release["count"]);
            let unknown = serde_json::json!({ "at_least": 0, "at_most": release["count"] });
            for topic in attestry_proof::totals::topic::CONFIDENTIAL {
                assert!(
                    release["count"].as_u64() > Some(4) || dataset["counts"][topic] == unknown,
                    "{topic}"
                );
            }
            let text = totals.to_string();
            assert!(
                self.facts.submissions.iter().all(|it| !text.contains(&it.work.id.to_string()))
            );
        }
    }

    /// What the consumers are asked to delete now.
    pub async fn requested_deletions(&self) -> Vec<Uuid> {
        let (service, mut requested) = (&self.server.service, Vec::new());
        for office in &self.offices {
            let key = service.ledger().key(office.consumer.thumbprint()).await.unwrap();
            let Some(key) = key.filter(|key| key.revoked.is_none()) else { continue };
            let requests = service.legal.deletion_requests(&key).await.unwrap().into_iter();
            requested.extend(
                requests.filter(|it| it.record.confirmed.is_none()).flat_map(|it| it.submissions),
            );
        }
        requested
    }

    async fn compare_submission(&self, it: &Submission) -> Checked {
        let (facts, id) = (&self.facts, it.work.id);
        let record = self.server.service.ledger().submission(id).await.unwrap().unwrap();
        for file in it.files() {
            let is_stored = self.is_stored(id, file).await;
            same(&format!("file {file} is stored"), &is_stored, &it.stored().contains(&file))?;
        }
        same("erased", &record.erased, &it.is_erased)?;
        let path = format!("/api/v1/submissions/{id}");
        let shown =
            self.server.get(path).by(&self.offices[facts.seat_of(it).program].first).send().await;
        let status = shown.status(200).json()["status"].take();
        same("shown as erased", &(status == "erased"), &it.is_erased)?;
        let has_none =
            Purpose::ALL[..2].iter().all(|purpose| it.withdrawn_purposes.contains(purpose));
        same(
            "shown as withdrawn",
            &(status == "withdrawn"),
            &((it.is_withdrawn || has_none) && !it.is_erased),
        )?;
        self.compare_view(it).await?;
        self.compare_notes(it).await?;
        self.compare_end_client(it).await?;
        let proof = self.server.service.audit.status_proof(id).await.unwrap();
        let proves = |status: &str| {
            String::from_utf8_lossy(&proof).contains(&format!("\"status\":\"{status}\""))
        };
        // Format version 1 publishes held work as uncleared, so that its tools keep their copies.
        let is_inexact = !self.format.supports(Feature::Recall)
            && facts.holds.iter().any(|hold| facts.reaches(hold, it));
        if !(is_inexact && proves("uncleared")) {
            same("proven erased", &proves("erased"), &it.is_erased)?;
        }
        same("proven cleared", &proves("cleared"), &(status == "cleared"))?;
        self.compare_copies(it).await?;
        if it.is_erased {
            return Ok(());
        }
        same("withdrawn", &record.withdrawn, &it.is_withdrawn)?;
        same("held", &record.held, &facts.is_stopped(it))?;
        same("quarantined", &record.quarantined, &facts.is_locked(it))?;
        let seat = facts.seat_of(it);
        if (record.held || record.quarantined) && seat.person == 0 && facts.is_known(seat) {
            for file in it.stored() {
                let path = format!("/api/v1/submissions/{id}/files/{}?purpose=legal", digest(file));
                let answer = self.server.get(path).by(&self.conflicted).send().await;
                same("its owner reads it as an officer", &answer.status.is_success(), &false)?;
            }
        }
        if record.quarantined {
            let (store, all) = (self.server.service.ledger().people(), LeafIndex(u64::MAX));
            let queue = store
                .submissions_in(&record.program, WorkFilter::Waiting, all, u32::MAX)
                .await
                .unwrap();
            same("awaits review", &queue.iter().any(|it| it.id == id), &false)?;
        }
        if it.is_withdrawn || it.asks_for_erasure {
            same("has a case", &self.withdrawal_case(id).await.is_some(), &true)?;
        }
        for purpose in Purpose::ALL {
            let (is_cleared, may) =
                (record.cleared.contains(*purpose), facts.may_be_released(it, *purpose));
            if is_cleared || facts.is_unique(it) {
                same(&format!("cleared for {purpose}"), &is_cleared, &may)?;
            }
        }
        Ok(())
    }

    /// The notes on a file last exactly as long as the file, and a reviewer reads them only where they may read the file.
    async fn compare_notes(&self, it: &Submission) -> Checked {
        let (service, id) = (&self.server.service, it.work.id);
        let notes = service.full_ledger().file_notes().notes(id).await.unwrap();
        let keys = service.vault().note_keys(id).await.unwrap();
        let opened =
            notes.iter().map(|it| keys.open(it.file, it.since.0, &it.sealed).ok().map(|it| it.0));
        let stored = it.stored().into_iter().map(|file| Some(digest(file)));
        same("files with notes", &BTreeSet::from_iter(opened), &stored.collect())?;
        let reviewer = self.offices[self.facts.seat_of(it).program].reviewer.thumbprint();
        let reviewer = service.ledger().key(reviewer).await.unwrap().unwrap();
        let Ok(shown) = service.intake.decisions(&reviewer, id).await else { return Ok(()) };
        let quoted = shown.files.iter().filter(|file| !file.passages.is_empty()).count();
        let readable = it
            .current()
            .iter()
            .filter(|file| it.stored().contains(file) && !self.facts.is_locked(it));
        same("files with passages", &quoted, &readable.count())
    }

    /// The document view shows a reviewer no erased or quarantined file.
    async fn compare_view(&self, it: &Submission) -> Checked {
        let service = &self.server.service;
        let reviewer = self.offices[self.facts.seat_of(it).program].reviewer.thumbprint();
        let reviewer = service.ledger().key(reviewer).await.unwrap().unwrap();
        let stated = Stated {
            purpose: Some(AccessPurpose::Review),
            note: None,
            session: attestry_http::purpose::session_method(None),
        };
        if self.facts.is_locked(it) {
            let asked = self
                .server
                .get(format!("/api/v1/submissions/{}/task-problems?purpose=review", it.work.id));
            let answer =
                asked.by(&self.offices[self.facts.seat_of(it).program].reviewer).send().await;
            same("a reviewer gets its task's problems", &answer.status.is_success(), &false)?;
        }
        for file in it.files() {
            if !it.stored().contains(&file) || self.facts.is_locked(it) {
                let view = service.clearance.view_file(
                    &reviewer,
                    it.work.id,
                    digest(file),
                    Vec::new(),
                    &stated,
                );
                same(&format!("file {file} can be viewed"), &view.await.is_ok(), &false)?;
            }
        }
        Ok(())
    }

    /// What the newest public status tells consumers to do with each downloaded version.
    async fn compare_copies(&self, it: &Submission) -> Checked {
        let (facts, store) =
            (&self.facts, self.server.service.ledger().releases().recalls().unwrap());
        let Some(said) = store.status_before(it.work.id, LeafIndex(u64::MAX)).await.unwrap() else {
            return same("copies without a status", &it.copies.len(), &0);
        };
        let Payload::Status(said) = Payload::parse(&said, false).unwrap() else { panic!() };
        let has_erased = |copy: &Delivery| it.may_have_erased(copy);
        for (at, copy) in it.copies.iter().enumerate() {
            if copy.is_lost {
                self.compare_lost_copy(it, copy).await?;
                continue;
            }
            let is_cleared = said.body().purposes.contains(&copy.purpose);
            let release = (copy.purpose, copy.release["judged_at"].as_u64().unwrap());
            let told = Disposition::of((said.body().status, said.recall()), is_cleared, release);
            // A recall also reaches every earlier release for the same purpose.
            let is_clean = !it.copies[at..]
                .iter()
                .any(|later| later.purpose == copy.purpose && has_erased(later));
            let is_void = has_erased(copy)
                || it.is_withdrawn
                || it.asks_for_erasure
                || it.withdrawn_purposes.contains(&copy.purpose);
            let is_deferred = !is_cleared && facts.holds.iter().any(|hold| facts.reaches(hold, it));
            let required = match () {
                () if is_deferred => Some(Disposition::Suspended),
                () if is_void => Some(Disposition::Recalled),
                () if is_clean && is_cleared => None,
                () => continue,
            };
            if self.format.supports(Feature::Recall) {
                same(&format!("copy {at}"), &told, &required)?;
                continue;
            }
            // The log gives the safe instruction, and the service the exact one.
            let is_safe = told == required
                || required == Some(Disposition::Recalled) && (is_cleared || told.is_some());
            same(&format!("copy {at} is safely {told:?}"), &is_safe, &true)?;
            let service = &self.server.service;
            let name = |member: &str| copy.release[member].as_str().unwrap();
            let release = service.ledger().releases().release(name("program"), name("version"));
            let release = release.await.unwrap().unwrap();
            let exact =
                service.clearance.disposition_now(it.work.id, &release, Disposition::Suspended);
            same(&format!("copy {at}, exactly"), &exact.await.unwrap(), &required)?;
        }
        Ok(())
    }

    /// Typed records hold no content, survive holds and erasure, and never reach a consumer.
    pub async fn check_records(&mut self) {
        for it in &self.facts.submissions {
            let seat = self.facts.seat_of(it);
            let path = format!("/api/v1/submissions/{}/records?purpose=legal", it.work.id);
            let read = async |member| self.server.get(path.clone()).by(member).send().await;
            let office = &self.offices[seat.program];
            let records = read(&office.first).await.status(200).json();
            let text = records.to_string();
            if text.contains("a statement of a later format version") {
                self.seen.insert("a typed record");
            }
            // Without consent to any purpose, no rule is asked.
            let has_purpose =
                Purpose::ALL[..2].iter().any(|of| !it.withdrawn_purposes.contains(of));
            let is_judged = it.is_accepted && has_purpose && self.facts.is_open(it);
            if it.is_adverse && !it.is_adverse_waived && is_judged {
                let path = format!("/api/v1/submissions/{}/flags?purpose=legal", it.work.id);
                let flags = self.server.get(path).by(&office.first).send().await.status(200).json();
                // A rule that the service applies itself is named by its ID.
                let rules = flags["refused_by"].to_string();
                assert!(
                    ["admits a problem", "no-adverse-answer"].iter().any(|it| rules.contains(it)),
                    "{flags}"
                );
            }
            assert!(!it.files().into_iter().any(|file| text.contains(&digest(file).to_string())));
            read(&office.consumer).await.status(404);
            // Decisions about erased or quarantined work are withheld from its reviewer, as in the chain.
            let answer = read(&office.reviewer).await;
            if answer.status.is_success() && (it.is_erased || self.facts.is_locked(it)) {
                assert!(!answer.json().to_string().contains("Clearance granted"));
            }
        }
    }

    /// Whether the vault has a file, byte for byte.
    async fn is_stored(&self, under: Uuid, file: usize) -> bool {
        let Ok(found) = self.server.service.vault().open_file(under, digest(file), None).await
        else {
            return false;
        };
        found.into_bytes().await.is_ok_and(|bytes| bytes[..] == content(file)[..])
    }

    pub async fn withdrawal_case(&self, submission: Uuid) -> Option<Uuid> {
        let inventory = self.server.service.full_ledger().inventory();
        let cases = inventory.withdrawal_cases(submission).await.unwrap();
        cases
            .iter()
            .find(|case| case.state.as_str() == "acknowledged")
            .or(cases.first())
            .map(|it| it.id)
    }

    /// The certificate and the contractor's e-mail say what a case erased, and recipients are asked to delete it.
    pub async fn check_messages(&self, case: Case, drafts: &[usize]) {
        let (server, it) = (&self.server, &self.facts.submissions[case.submission]);
        let seat = self.facts.seat_of(it);
        let officer = &self.offices[seat.program].first;
        let waits = it.has_copies() || self.facts.is_any_stored(drafts);
        let is_told = async || {
            server.service.catch_up().await.unwrap();
            let state = server.case(officer, case.id).await["case"]["state"].clone();
            (state == if waits { "propagating" } else { "closed" }).then_some(())
        };
        eventually("the case to close, unless recipients or held drafts keep it open", is_told)
            .await;

        let key = server.service.key(officer.thumbprint()).await.unwrap();
        let (certificate, found) =
            server.service.legal.checked_certificate_of_case(&key, case.id).await.unwrap();
        assert!(found.never_held.is_empty() && found.still_readable.is_empty(), "{found:?}");
        let scope = case.file.map(|file| ErasureScope::Files(vec![Digest(digest(file))]));
        let own =
            certificate.erasures.iter().filter(|it| it.draft.is_none()).map(|it| it.scope.clone());
        assert_eq!(own.collect::<Vec<_>>(), [scope.unwrap_or(ErasureScope::Everything)]);
        assert_eq!(certificate.recipients.len(), it.copies_of_erased().count());
        let kept = drafts.iter().filter(|at| self.facts.drafts[**at].is_stored);
        assert_eq!(certificate.drafts_not_erased, kept.count());
        let progress = |by| server.get(format!("/api/v1/cases/{}/progress", case.id)).by(by).send();
        let done = progress(officer).await.status(200).json();
        assert!(done["erased"] == 1 && done["total"] == 1 && done["is_running"] == false, "{done}");
        assert!(progress(&self.offices[seat.program].consumer).await.status.is_client_error());

        let request = serde_json::json!({ "of": { "case": case.id }, "reader": "claimant" });
        let package = server
            .post("/api/v1/packs?purpose=case")
            .json(&request)
            .by(officer)
            .send()
            .await
            .status(200)
            .body;
        let files = crate::api::matters::unzipped(&package);
        let exposure = String::from_utf8_lossy(&files["matter/exposure.csv"]);
        assert_eq!(
            exposure.contains("Received it in a release"),
            !certificate.recipients.is_empty(),
            "{exposure}"
        );
        let text = String::from_iter(files.values().map(|bytes| String::from_utf8_lossy(bytes)));
        assert!(
            !self.facts.people[seat.person].iter().any(|address| text.contains(address)),
            "the claimant learns the contractor"
        );

        let letters = self.letters(case.id, "submitter-erased").await;
        assert_eq!(letters.len(), usize::from(self.facts.is_known(seat)));
        for letter in letters {
            assert!(
                letter.contains("35 days") && letter.contains(&it.work.id.to_string()),
                "{letter}"
            );
            assert_eq!(letter.contains("only some of its files"), case.file.is_some(), "{letter}");
        }
    }

    /// The unsent e-mails to contractors, decrypted.
    async fn letters(&self, case: Uuid, occasion: &str) -> Vec<String> {
        let (service, mut letters) = (&self.server.service, Vec::new());
        let unsent =
            service.ledger().outbox().due(Channel::Mail, i64::MAX, u32::MAX).await.unwrap();
        for (message, sealed) in
            unsent.iter().filter(|it| it.0.about == case && it.0.occasion == occasion)
        {
            let person = Uuid::from_slice(&sealed[1..17]).unwrap();
            let key = service.vault().existing_key(person).await.unwrap();
            let bound = Hash::of_parts(&[b"attestry/outbox/v1", message.id.as_bytes()]);
            let text = open_payload(&key, person, &bound, &sealed[17..]).unwrap();
            letters.push(String::from_utf8(text.to_vec()).unwrap());
        }
        letters
    }
}
