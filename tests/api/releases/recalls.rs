//! Each reason for which a released member stops being usable suspends it or recalls it, alike in the log, the feed,
//! the pages and the notices.

use attestry::service::policies::Policies;
use attestry_proof::{
    format::FormatVersion,
    hash::Hash,
    payload::{
        Payload, StatementKind,
        fields::{KeyId, SubmissionId, Timestamp},
        hold::{HeldByQuery, HoldScope},
        key_event::MemberRole,
        recall::Disposition::{self, Recalled, Suspended},
        withdrawal::{Purpose, Scope},
    },
};
use attestry_service::legal::holds::what_somebody_has;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    accounts::mail,
    clock,
    recipients::Taken,
    reports::report,
    sessions::sign_in,
    support::{
        Draft, MailServer, Member, Receiver, Step, Work, acknowledges, case_approval, courier,
        fsck, hold, hold_on, hold_release, hold_telling, hold_under, purged, review, used,
        withdrawal,
    },
    takedown::matter_id,
};

impl Taken {
    async fn hold(&self, scope: HoldScope) -> Uuid {
        let (id, officer) = (matter_id(), &self.officers.first);
        self.server().send(&hold(self.server(), officer, id, scope), officer).await.status(201);
        id
    }

    async fn hold_naming_lab(&self, scope: HoldScope) -> Uuid {
        let (id, officer) = (matter_id(), &self.officers.first);
        self.server()
            .send(&hold_telling(self.server(), officer, (id, scope), &[&self.lab]), officer)
            .await
            .status(201);
        id
    }

    async fn release_hold(&self, id: Uuid) {
        let officer = &self.officers.first;
        self.server().send(&hold_release(self.server(), officer, id), officer).await.status(201);
    }

    /// What the newest public status means for release 1.0.
    async fn in_log(&self, work: &Work) -> Option<Disposition> {
        let path = format!("/api/v1/submissions/{}/custody?purpose=legal", work.id);
        let custody =
            self.server().get(path).by(&self.officers.first).send().await.status(200).json();
        let last = custody.as_array().unwrap().iter().rfind(|it| it["kind"] == "status").unwrap();
        let path = format!("/api/v1/payloads/{}", last["payload_sha256"].as_str().unwrap());
        let payload = self.server().get(path).send().await.status(200).body;
        let Ok(Payload::Status(said)) = Payload::parse(&payload, false) else { panic!("{last}") };
        let release = self.server().get("/api/v1/programs/pilot/releases/1.0").by(&self.lab);
        let judged_at = release.send().await.status(200).json()["judged_at"].as_u64().unwrap();
        let is_cleared = said.body().purposes.contains(&Purpose::Evaluation);
        Disposition::of(
            (said.body().status, said.recall()),
            is_cleared,
            (Purpose::Evaluation, judged_at),
        )
    }

    /// Waits until the log says so; the feed's newest entry has to agree.
    async fn becomes(&self, work: &Work, required: Option<Disposition>) {
        let settled = async || {
            self.server().service.catch_up().await.unwrap();
            (self.in_log(work).await == required).then_some(())
        };
        self.officers.until(&format!("{required:?}"), settled).await;
        self.server().service.catch_up().await.unwrap();
        assert_eq!(self.in_log(work).await, required, "and it stays so");
        let Some(required) = required else { return };
        let feed =
            self.server().get("/api/v1/withdrawals").by(&self.lab).send().await.status(200).json();
        let all = feed["withdrawals"].as_array().unwrap();
        let newest = all.iter().rfind(|it| it["submission"] == json!(work.id)).unwrap();
        assert_eq!(newest["disposition"], required.as_str(), "{feed}");
        let reads_as_final = newest["status"] == "withdrawn" || newest["status"] == "erased";
        assert!(required == Recalled || !reads_as_final, "{newest}");
    }

    async fn asked_to_remove(&self) -> Value {
        self.server().get("/api/v1/removals").by(&self.lab).send().await.status(200).json()
    }

    /// A webhook of the lab, and its secret.
    async fn listening(&self) -> (Receiver, String) {
        let receiver = Receiver::start(&[]).await;
        let call = self.server().post("/api/v1/webhooks").json(&json!({ "url": receiver.url }));
        let webhook = call.by(&self.lab).send().await.status(201).json();
        (receiver, webhook["secret"].as_str().unwrap().to_owned())
    }

    async fn form(&self, path: &str, fields: &str, status: u16) -> String {
        let browser = sign_in(self.server(), &self.lab).await;
        let call = browser.call(self.server(), reqwest::Method::POST, path);
        let call = call.header("content-type", "application/x-www-form-urlencoded");
        String::from_utf8(call.body(fields.to_owned()).send().await.status(status).body).unwrap()
    }

    fn today(&self) -> String {
        Timestamp::from_unix_seconds(self.server().service.now()).unwrap().to_string()[..10]
            .to_owned()
    }

    async fn page(&self, path: &str) -> String {
        self.page_for(&self.lab, path).await
    }

    async fn page_for(&self, member: &Member, path: &str) -> String {
        let cookie = sign_in(self.server(), member).await.cookie();
        let page = self.server().get(path).header("cookie", cookie).send().await.status(200);
        String::from_utf8(page.body).unwrap()
    }
}

/// The service's next call has this type, and is about these submissions.
async fn is_called((receiver, secret): &mut (Receiver, String), kind: &str, about: &[Uuid]) {
    let said = receiver.next().await.verified(secret);
    let named = &said["data"]["releases"][0]["submissions"];
    assert_eq!((&said["type"], named), (&json!(kind), &json!(about)), "{said}");
    receiver.is_left_alone();
}

#[tokio::test]
async fn a_hold_suspends_and_defers_a_withdrawal_until_it_is_released() {
    let taken = Taken::new().await;
    let (work, mut hook) = (&taken.works[0], taken.listening().await);
    let hold = taken.hold(hold_on(&[work.id])).await;
    taken.becomes(work, Some(Suspended)).await;
    is_called(&mut hook, "release.suspended", &[work.id]).await;
    let mut post = MailServer::start().await;
    taken.server().service.send_due(Some(&mut courier(post.port))).await.unwrap();
    let mail = loop {
        let mail = post.next().await;
        if mail["to"] == json!(["lab@example.org"]) {
            break mail.to_string();
        }
    };
    assert!(mail.contains("keep every copy") && mail.contains(&work.id.to_string()), "{mail}");
    assert!(["hold", "Example v.", "purge"].iter().all(|word| !mail.contains(word)), "{mail}");

    taken.officers.withdrawn(work).await;
    taken.becomes(work, Some(Suspended)).await;
    assert_eq!(taken.asked_to_remove().await, json!([]));
    let page = taken.page("/releases/1.0").await;
    assert!(page.find("href=\"#back\"").unwrap() < page.find("id=\"take\"").unwrap(), "{page}");
    assert!(
        page.contains("preserve your copies") && !page.contains("Delete your copies"),
        "{page}"
    );

    taken.release_hold(hold).await;
    taken.becomes(work, Some(Recalled)).await;
    assert_eq!(taken.asked_to_remove().await[0]["submissions"], json!([work.id]));
    is_called(&mut hook, "recipient.asked", &[work.id]).await;
    let page = taken.page("/releases/1.0").await;
    assert!(
        page.contains("Delete your copies") && !page.contains("preserve your copies"),
        "{page}"
    );
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn a_hold_on_a_release_also_suspends_what_was_recalled_before() {
    let taken = Taken::new().await;
    let [gone, other] = &taken.works;
    taken.officers.withdrawn(gone).await;
    taken.becomes(gone, Some(Recalled)).await;
    let reported = async || report(taken.server(), &taken.officers.first, gone.id, "legal").await;
    let status = |text: &str| {
        text.split("Withdrawn since").nth(1).unwrap().split(')').next().unwrap().to_owned()
    };
    let withdrawn = status(&reported().await);
    let hold = taken.hold_naming_lab(HoldScope::Release("1.0".parse().unwrap())).await;
    assert_eq!(taken.in_log(gone).await, Some(Suspended), "logged before the hold is acknowledged");
    taken.becomes(gone, Some(Suspended)).await;
    taken.becomes(other, Some(Suspended)).await;
    let text = reported().await;
    assert_eq!(status(&text), withdrawn);
    let key = taken.server().service.key(taken.lab.thumbprint()).await.unwrap();
    let name = taken.server().service.identity.own_profile(&key).await.unwrap().unwrap().name;
    assert!(text.contains(&format!("Custodians {name}")), "{text}");
    assert_eq!(taken.asked_to_remove().await, json!([]));
    taken.release_hold(hold).await;
    taken.becomes(gone, Some(Recalled)).await;
    taken.becomes(other, None).await;
    let page = taken.page("/releases/1.0").await;
    let is_listed = |work: &Work| page.contains(&format!("submissions/{}", work.id));
    assert!(is_listed(gone) && !is_listed(other) && !page.contains("preserve your"), "{page}");
}

#[tokio::test]
async fn withdrawing_the_purpose_recalls_and_a_hold_defers_that_too() {
    let taken = Taken::new().await;
    let ([free, held], mut hook) = (&taken.works, taken.listening().await);
    let only = |purpose| Scope::Purposes(vec![purpose]);
    // Training stays, since withdrawing the last purpose would open a case.
    taken.officers.withdraw_for(free.id, only(Purpose::Redistribution)).await;
    taken.becomes(free, None).await;
    taken.officers.withdraw_for(free.id, only(Purpose::Evaluation)).await;
    taken.becomes(free, Some(Recalled)).await;
    is_called(&mut hook, "consent.narrowed", &[free.id]).await;

    let hold = taken.hold(hold_on(&[held.id])).await;
    taken.officers.withdraw_for(held.id, only(Purpose::Evaluation)).await;
    taken.becomes(held, Some(Suspended)).await;
    is_called(&mut hook, "release.suspended", &[held.id]).await;
    taken.release_hold(hold).await;
    taken.becomes(held, Some(Recalled)).await;
    is_called(&mut hook, "release.recalled", &[held.id]).await;
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn a_request_for_erasure_recalls_every_purpose_before_its_case_is_open() {
    for format in [FormatVersion::EARLIEST, FormatVersion::LATEST] {
        Box::pin(request_erasure_with_one_purpose(format)).await;
    }
}

async fn request_erasure_with_one_purpose(format: FormatVersion) {
    let taken = Taken::on(clock::start_at(format).await).await;
    let Taken { officers, lab, works: [gone, kept], .. } = &taken;
    let (server, owner) = (taken.server(), &officers.owner);
    let reviewer = server.person(&["reviewer"], "ruth@example.org").await;
    for (work, erasure) in [(gone, "requested"), (kept, "not-requested")] {
        let (policies, scope) =
            (server.service.policies(), Scope::Purposes(vec![Purpose::Training]));
        let payload = withdrawal(policies.clauses(), work.id, scope).to_bytes();
        let draft = Draft::new(owner, work.id, payload, server.now());
        server.send(&draft.edit("not-requested", erasure), owner).await.status(201);
    }
    assert!(officers.cases().await.is_empty(), "no background job has run");
    if format == FormatVersion::LATEST {
        assert_eq!((taken.in_log(gone).await, taken.in_log(kept).await), (Some(Recalled), None));
    }

    // Deciding again does not bring it back.
    for (work, answer, status) in [(gone, 503, "quarantined"), (kept, 201, "cleared")] {
        let path = format!("/api/v1/submissions/{}", work.id);
        let clear = server.post(format!("{path}/clearance")).json(&json!({}));
        clear.by(&reviewer).send().await.status(answer);
        assert_eq!(server.get(path).by(owner).send().await.status(200).json()["status"], status);
    }
    let download = server.get("/api/v1/programs/pilot/releases/1.0/content").by(lab);
    let files = super::files_of(&download.send().await.status(200).body);
    let has = |work: &Work| files.keys().any(|name| name.contains(&work.id.to_string()));
    assert_eq!((has(gone), has(kept)), (false, true));

    // `fsck` agrees with the tables both before and after the case opens.
    if format == FormatVersion::LATEST {
        server.settle().await;
        assert_eq!(officers.cases().await.len(), 1);
        taken.becomes(gone, Some(Recalled)).await;
    }
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn an_amendment_suspends_unless_it_refuses_the_purpose() {
    let taken = Taken::new().await;
    let (server, owner, work) = (taken.server(), &taken.officers.owner, &taken.works[0]);
    server.send(&work.statement(server, owner, StatementKind::Effort), owner).await.status(201);
    taken.becomes(work, Some(Suspended)).await;
    let own_work = work.statement(server, owner, StatementKind::OwnWork);
    let refusing = own_work.edit(r#""evaluation":"granted""#, r#""evaluation":"refused""#);
    server.send(&refusing, owner).await.status(201);
    taken.becomes(work, Some(Recalled)).await;
}

#[tokio::test]
async fn new_rules_suspend_also_for_one_purpose_alone() {
    let taken = Taken::new().await;
    let (service, work, mut hook) =
        (&taken.server().service, &taken.works[0], taken.listening().await);
    let before = service.policies().files().to_vec();
    let mut files = before.clone();
    let (_, rules) = files.iter_mut().find(|(path, _)| path == "clearance.cedar").unwrap();
    rules.extend(
        br#"
        @id("no-evaluation") @says("nothing is cleared for evaluation") @missing("consent")
        forbid (principal, action == Attestry::Action::"grantClearance", resource is Attestry::Dossier)
        when { resource.purpose == Attestry::Purpose::"evaluation" };"#,
    );
    let mut both = taken.works.each_ref().map(|work| work.id);
    both.sort();
    for (files, required) in [(files, Some(Suspended)), (before, None)] {
        service.adopt_policies(Policies::load(files).unwrap()).await.unwrap();
        taken.becomes(work, required).await;
        let kind = if required.is_some() { "release.suspended" } else { "release.reinstated" };
        // The service's own round may have come between the two.
        let mut told = Vec::new();
        while told.len() < both.len() {
            let said = hook.0.next().await.verified(&hook.1);
            assert_eq!(said["type"], kind);
            let named = said["data"]["releases"][0]["submissions"].clone();
            told.extend(serde_json::from_value::<Vec<Uuid>>(named).unwrap());
        }
        told.sort();
        assert_eq!(told, both);
    }
}

#[tokio::test]
async fn a_takedown_suspends_until_its_files_are_erased() {
    let taken = Taken::new().await;
    let Taken { officers, works: [work, whole], .. } = &taken;
    let (server, first) = (taken.server(), &officers.first);
    let received = json!({ "ground": "gdpr-erasure", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(first).send().await.status(201);
    let case = opened.json()["case"].as_str().unwrap().parse().unwrap();
    officers.reaches(case, "acknowledged").await;
    let list = server.case_list(first, case, &[format!("{} {}", work.id, work.file())]).await;
    server.step(first, case, &Step::new("triaged", "content-identified").concerns(list)).await;
    taken.becomes(work, Some(Suspended)).await;
    server.step(first, case, &Step::new("quarantined", "content-locked")).await;
    let hold = taken.hold(hold_on(&[work.id])).await;
    server.step(first, case, &Step::new("reviewing", "review-begun")).await;
    server
        .step(first, case, &Step::new("upheld", "erasure-due").because("It is about them."))
        .await;
    let approval =
        case_approval(server, &officers.second, &server.case(&officers.second, case).await);
    server.send(&approval, &officers.second).await.status(201);
    taken.becomes(work, Some(Suspended)).await;

    let is_asked = async || taken.page("/removals").await.contains(&work.id.to_string());
    assert!(!is_asked().await);
    taken.release_hold(hold).await;
    server.step(first, case, &Step::new("remediating", "erasure-approved")).await;
    taken.becomes(work, Some(Recalled)).await;
    officers.until("a deletion request", async || is_asked().await.then_some(())).await;
    let tasks = taken.page("/releases").await;
    assert!(tasks.contains("1 submission to delete") && tasks.contains("Receipt due"), "{tasks}");
    officers.objected(whole).await;
    taken.becomes(whole, Some(Recalled)).await;
}

/// The body of the next e-mail to an address whose subject begins so.
async fn mailed(post: &mut MailServer, to: &str, subject: &str) -> String {
    loop {
        let mail = post.next().await;
        if mail["to"] == json!([to])
            && mail["headers"]["subject"].as_str().unwrap().starts_with(subject)
        {
            return mail["body"].as_str().unwrap().to_owned();
        }
    }
}

#[tokio::test]
async fn a_recipient_who_owes_a_deletion_cannot_be_erased() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, release } = &taken;
    let server = taken.server();
    let other = server.person(&["consumer"], "other@example.org").await;
    taken.take_along(&other).await;
    let case = officers.objected(&works[0]).await;
    officers.reaches(case, "propagating").await;
    server.send(&purged(server, &other, release, works[0].id), &other).await.status(201);
    let admin = server.person(&["admin"], "admin@example.org").await;
    for (member, owes) in [(lab, true), (&other, false)] {
        let key = member.thumbprint();
        let page = taken.page_for(&admin, &format!("/program/members/{key}")).await;
        assert_eq!(page.contains("unconfirmed deletion request"), owes, "{page}");
        server.revoke(&admin, member, "left-program").await.status(201);
        let erase = server.delete(format!("/api/v1/keys/{key}/person")).by(&admin);
        erase.send().await.status(if owes { 409 } else { 204 });
    }
    let page = taken.page_for(&officers.first, &format!("/cases/{case}")).await;
    assert!(page.contains("lab@example.org") && page.contains("key is revoked"), "{page}");
}

#[tokio::test]
async fn work_that_is_cleared_with_other_files_is_superseded() {
    let taken = Taken::new().await;
    let (server, owner) = (taken.server(), &taken.officers.owner);
    let reviewer = server.person(&["reviewer"], "rosa@example.org").await;
    let mut post = mail(server).await;
    let (request, deliverable) = ([("a.txt", &b"New request"[..])], [("b.txt", &b"New work"[..])]);
    let work =
        Work::under(taken.works[0].id, server, owner, [&request, &deliverable]).await.unwrap();
    work.attest(server, owner).await;
    taken.becomes(&work, Some(Suspended)).await;
    assert!(taken.page("/releases").await.contains("stop using suspended"));
    let text = report(server, &taken.officers.first, work.id, "legal").await;
    assert!(text.contains("Review Not reviewed since it was amended"), "{text}");
    let hold = taken.hold(hold_on(&[work.id])).await;
    let key = server.service.key(reviewer.thumbprint()).await.unwrap();
    assert_eq!(server.service.clearance.claim_next_review(&key, None).await.unwrap(), None);
    taken.release_hold(hold).await;
    assert_eq!(
        server.service.clearance.claim_next_review(&key, None).await.unwrap(),
        Some(work.id)
    );
    let leaves = work.leaves(server, owner).await;
    server.send(&review(server, &reviewer, work.id, &leaves, true), &reviewer).await.status(201);
    taken.becomes(&work, None).await;
    let text = report(server, &taken.officers.first, work.id, "legal").await;
    assert!(
        text.contains("Review Accepted by") && text.contains("Earlier version: Accepted"),
        "{text}"
    );
    for path in ["/releases/1.0", "/withdrawals"] {
        let page = taken.page(path).await;
        let shown = page.split("<template id=\"blank\"").next().unwrap();
        assert!(shown.contains("It was amended") && !shown.contains(">Suspended<"), "{shown}");
    }
    assert!(!taken.page("/releases").await.contains("stop using suspended"));
    assert!(
        mailed(&mut post, "lab@example.org", "Superseded").await.contains(&work.id.to_string())
    );
    let own = taken.page_for(owner, &format!("/submissions/{}", work.id)).await;
    assert_eq!(own.matches("Earlier version").count(), 2, "{own}");
    let current = server.service.intake.current_manifests(work.id).await.unwrap();
    assert_eq!(current.iter().map(|it| it.files).sum::<u64>(), 2);

    let (officer, id) = (&taken.officers.first, matter_id());
    let preserving =
        hold_under(server, (officer, "pilot", "preservation"), (id, hold_on(&[work.id])), &[]);
    server.send(&preserving, officer).await.status(201);
    let page = taken.page("/releases/1.0").await;
    assert!(
        page.contains("preserve your copies") && !page.contains("Delete your copies"),
        "{page}"
    );
    server.service.catch_up().await.unwrap();
    let notice = mailed(&mut post, "lab@example.org", "Superseded: do not use").await;
    assert!(notice.contains(&work.id.to_string()), "{notice}");
    taken.release_hold(id).await;
    assert!(taken.page("/releases/1.0").await.contains("It was amended"));
    server.service.catch_up().await.unwrap();
    let notice = mailed(&mut post, "lab@example.org", "Superseded: delete").await;
    assert!(notice.contains(&work.id.to_string()), "{notice}");

    let held = taken.works[1].id;
    let preserving = hold_under(
        server,
        (officer, "pilot", "preservation"),
        (matter_id(), hold_on(&[held])),
        &[],
    );
    server.send(&preserving, officer).await.status(201);
    let files = [&[("c.txt", &b"Another request"[..])][..], &[("d.txt", &b"Other work"[..])]];
    let work = Work::under(held, server, owner, files).await.unwrap();
    work.attest(server, owner).await;
    taken.becomes(&work, Some(Suspended)).await;
    let leaves = work.leaves(server, owner).await;
    server.send(&review(server, &reviewer, held, &leaves, true), &reviewer).await.status(201);
    taken.becomes(&work, None).await;
    let notice = mailed(&mut post, "lab@example.org", "Superseded").await;
    assert!(notice.contains(&held.to_string()) && notice.contains("Keep every copy"), "{notice}");
}

#[tokio::test]
async fn a_deletion_request_is_shown_as_paused_and_its_reopening_is_announced() {
    let taken = Taken::new().await;
    let (officers, work) = (&taken.officers, &taken.works[0]);
    let mut post = mail(taken.server()).await;
    let case = officers.objected(work).await;
    officers.reaches(case, "propagating").await;
    taken.becomes(work, Some(Recalled)).await;
    let shows = async |is_paused: bool| {
        let page = taken.page_for(&officers.first, &format!("/cases/{case}")).await;
        assert_eq!(page.contains("Paused by a legal hold"), is_paused, "{page}");
        assert_eq!(page.contains("are being asked to delete"), !is_paused, "{page}");
        let list = taken.page("/withdrawals").await;
        assert_eq!(list.matches(&format!("<code>{}", work.id)).count(), 1, "{list}");
    };
    let hold = taken.hold(HoldScope::Program).await;
    taken.becomes(work, Some(Suspended)).await;
    shows(true).await;
    taken.release_hold(hold).await;
    taken.becomes(work, Some(Recalled)).await;
    shows(false).await;
    let body = mailed(&mut post, "lab@example.org", "Recalled").await;
    assert!(body.contains("/removals") && body.contains(&work.id.to_string()), "{body}");
}

#[tokio::test]
async fn an_unpermitted_use_is_recorded_with_an_exception() {
    let taken = Taken::new().await;
    let Taken { lab, works: [held, free], release, .. } = &taken;
    let server = taken.server();
    let mut post = mail(server).await;
    taken.hold(hold_on(&[held.id])).await;
    taken.becomes(held, Some(Suspended)).await;
    for (kind, only, expected) in [
        ("evaluation", free.id.to_string(), None),
        ("training", free.id.to_string(), Some("but was used for training")),
        ("evaluation", held.id.to_string(), Some("1 of the submissions used")),
        ("evaluation", String::new(), Some("may no longer be used")),
    ] {
        let fields = format!("run=r&model=m&kind={kind}&day={}&only={only}", taken.today());
        let page = taken.form("/releases/1.0/use", &fields, 200).await;
        assert_eq!(page.contains("id=\"warning\""), expected.is_some(), "{page}");
        assert!(page.contains(">1.0<") && expected.is_none_or(|it| page.contains(it)), "{page}");
    }
    let report = used(server, lab, release, "r", &[]).edit("\"evaluation\"", "\"training\"");
    server.send(&report, lab).await.status(201);
    assert!(
        mailed(&mut post, "first@example.org", "Unpermitted use").await.contains("/releases/1.0")
    );
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn a_deletion_confirmation_is_checked_against_the_record() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [gone, kept], release } = &taken;
    let (server, case) = (taken.server(), officers.objected(gone).await);
    officers.reaches(case, "propagating").await;
    taken.becomes(gone, Some(Recalled)).await;
    let confirm = async |day: &str, status| {
        let shown = Hash::of(gone.id.as_bytes());
        let fields = format!("shown={shown}&copies=gone&backups=none&derived=none&day={day}");
        taken.form(&format!("/removals/{case}/1.0"), &fields, status).await
    };
    assert!(confirm("2001-01-01", 422).await.contains("the release was created"));
    for (run, work, warns) in [("one", kept, false), ("two", gone, true)] {
        server.send(&used(server, lab, release, run, &[work.id]), lab).await.status(201);
        assert_eq!(confirm(&taken.today(), 200).await.contains("you have recorded a use"), warns);
    }
}

#[tokio::test]
async fn a_recipient_is_not_late_with_held_work_and_gets_the_full_period_afterwards() {
    let taken = Taken::on(clock::start().await).await;
    let Taken { officers, lab, works: [held, free], release } = &taken;
    let server = taken.server();
    let idle = server.person(&["consumer"], "idle@example.org").await;
    taken.take_along(&idle).await;
    let mut post = MailServer::start().await;
    let case = officers.decided_against(&[held.id.to_string(), free.id.to_string()]).await;
    let hold = taken.hold(hold_on(&[held.id])).await;
    let step = Step::new("propagating", "stays-locked").because("It is evidence.");
    server.step(&officers.first, case, &step).await;
    taken.becomes(free, Some(Recalled)).await;
    taken.becomes(held, Some(Suspended)).await;
    server.send(&purged(server, lab, release, free.id), lab).await.status(201);
    let escalated_after = async |days: i64| {
        clock::wait(server, days * clock::DAY);
        server.service.catch_up().await.unwrap();
        let states = taken.recipients(case).await;
        [lab, &idle]
            .map(|it| states.contains(&(it.thumbprint().to_string(), "escalated".to_owned())))
    };
    assert_eq!(escalated_after(40).await, [false, true]);

    taken.release_hold(hold).await;
    taken.becomes(held, Some(Recalled)).await;
    server.service.send_due(Some(&mut courier(post.port))).await.unwrap();
    let body = mailed(&mut post, "lab@example.org", "Recalled").await;
    assert!(body.contains(&held.id.to_string()) && !body.contains(&free.id.to_string()), "{body}");
    let key = server.service.key(lab.thumbprint()).await.unwrap();
    let due = server.service.legal.deletion_requests(&key).await.unwrap()[0].due.unwrap();
    assert!(due > server.service.now() + 27 * clock::DAY);
    assert_eq!(escalated_after(20).await, [false, true]);
    assert_eq!(escalated_after(20).await, [true, true]);
}

#[tokio::test]
async fn a_custodian_preserves_exactly_what_a_hold_covers() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [gone, kept], release } = &taken;
    let (server, case) = (taken.server(), officers.objected(gone).await);
    officers.reaches(case, "propagating").await;
    let unreleased = Work::attested(server, &officers.owner).await;
    let lists =
        async |path: &str, work: &Work| taken.page(path).await.contains(&work.id.to_string());
    let other = server.person(&["contractor"], "other@example.org").await;
    for (contractor, is_covered) in [(&other, false), (&officers.owner, true)] {
        let hold =
            taken.hold_naming_lab(HoldScope::Contractor(KeyId(contractor.thumbprint()))).await;
        taken.becomes(gone, Some(if is_covered { Suspended } else { Recalled })).await;
        assert_eq!(lists("/removals", gone).await, !is_covered);
        assert_eq!(lists(&format!("/holds/{hold}"), kept).await, is_covered);
        assert!(!lists(&format!("/holds/{hold}"), &unreleased).await);
        taken.release_hold(hold).await;
        for (reader, sees_reason) in [(&officers.first, true), (lab, false)] {
            let page = taken.page_for(reader, &format!("/holds/{hold}")).await;
            assert_eq!(page.contains("The matter is settled."), sees_reason, "{page}");
        }
    }
    taken.becomes(gone, Some(Recalled)).await;

    let copies = async || -> Vec<SubmissionId> {
        let search = server
            .post("/api/v1/searches?purpose=legal")
            .json(&json!({ "kept_by": lab.thumbprint().to_string() }));
        let answer = search.by(&officers.first).send().await.status(200).json();
        answer["found"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["submission"].as_str().unwrap().parse().unwrap())
            .collect()
    };
    let query = what_somebody_has(lab.thumbprint()).parse().unwrap();
    let hold = taken
        .hold_naming_lab(HoldScope::Query(HeldByQuery { query, submissions: copies().await }))
        .await;
    taken.becomes(gone, Some(Suspended)).await;
    assert!(!lists("/removals", gone).await);
    let pack = server
        .post("/api/v1/packs?purpose=legal")
        .json(&json!({ "of": { "hold": hold }, "reader": "legal" }));
    assert_eq!(
        pack.by(&officers.first).send().await.status(200).header("attestry-submissions"),
        "2"
    );
    taken.release_hold(hold).await;
    taken.becomes(gone, Some(Recalled)).await;
    server.send(&purged(server, lab, release, gone.id), lab).await.status(201);
    assert_eq!(copies().await, [SubmissionId(kept.id)]);
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn each_party_sees_their_part_of_a_hold_on_a_contractor_in_two_programs() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [gone, kept], .. } = &taken;
    let (server, owner, case) = (taken.server(), &officers.owner, officers.objected(gone).await);
    officers.reaches(case, "propagating").await;
    let key = server.service.key(owner.thumbprint()).await.unwrap();
    let profile = server.service.identity.own_profile(&key).await.unwrap().unwrap();
    server.open_program("second").await;
    let elsewhere = server.person_in("second", &["contractor"], &profile.email).await;
    let other = Work::attested(server, &elsewhere).await;
    let unreleased = Work::attested(server, owner).await;
    let (officer, id) =
        (server.person_in("operations", &["legal"], "olga@example.org").await, matter_id());
    let scope = HoldScope::Contractor(KeyId(elsewhere.thumbprint()));
    let mut post = mail(server).await;
    let placed = hold_under(server, (&officer, "operations", "preservation"), (id, scope), &[lab]);
    server.send(&placed, &officer).await.status(201);
    taken.becomes(gone, Some(Suspended)).await;

    let path = format!("/holds/{id}");
    for (reader, listed) in [
        (&officer, [true, true, true]),
        (owner, [true, true, false]),
        (&elsewhere, [false, false, true]),
        (lab, [true, false, false]),
    ] {
        let shown = server.get(format!("/api/v1{path}")).by(reader).send().await.status(200).json();
        for text in [taken.page_for(reader, &path).await, shown.to_string()] {
            let found = [kept, &unreleased, &other].map(|it| text.contains(&it.id.to_string()));
            assert_eq!(found, listed, "{text}");
        }
    }
    let page = taken.page_for(&officer, &path).await;
    assert!(
        page.contains(&format!("{} (pilot)", profile.name)) && !page.contains("Matched later"),
        "{page}"
    );
    assert_eq!(
        taken.page_for(owner, "/submissions").await.matches("Keep your own copies").count(),
        3
    );
    assert!(
        taken
            .page_for(owner, &format!("/submissions/{}", gone.id))
            .await
            .contains("Keep your own copies")
    );
    let page = taken.page_for(&officers.first, &format!("/cases/{case}")).await;
    assert!(page.contains("placed outside this program"), "{page}");
    let text = report(server, &officers.first, kept.id, "legal").await;
    assert!(text.contains("Within the scope of") && !text.contains("keywords"), "{text}");
    let shown = server.get(format!("/api/v1{path}")).by(owner).send().await.status(200).json();
    let leaf = Hash::from_hex(shown["placed_leaf"].as_str().unwrap()).unwrap();
    server
        .send(&acknowledges(server, (owner, MemberRole::Contractor), id, leaf), owner)
        .await
        .status(201);
    assert!(!taken.page_for(owner, &path).await.contains(&elsewhere.thumbprint().to_string()));
    let own = "All your current and future submissions and drafts, in every program";
    while !mailed(&mut post, &profile.email, "").await.contains(own) {}
    let admin = server.person_in("second", &["admin"], "admin@example.org").await;
    server.revoke(&admin, &elsewhere, "left-program").await.status(201);
    assert_eq!(taken.page_for(&officer, &path).await.matches("This key is revoked").count(), 1);
    fsck(taken.officers.server).await;
}

/// Sends the queued e-mail, and returns what the lab received.
async fn mail_to_lab(taken: &Taken) -> Vec<String> {
    let (mut post, mut received) = (MailServer::start().await, Vec::new());
    taken.server().service.send_due(Some(&mut courier(post.port))).await.unwrap();
    while let Ok(mail) = tokio::time::timeout(std::time::Duration::from_secs(2), post.next()).await
    {
        received.extend((mail["to"] == json!(["lab@example.org"])).then(|| mail.to_string()));
    }
    received
}

#[tokio::test]
async fn a_deletion_request_that_waited_is_not_sent_during_a_hold() {
    let taken = Taken::new().await;
    let [held, free] = &taken.works;
    for work in [held, free] {
        taken.officers.withdrawn(work).await;
        taken.becomes(work, Some(Recalled)).await;
    }
    let hold = taken.hold(hold_on(&[held.id])).await;
    taken.becomes(held, Some(Suspended)).await;
    let deletes = |mails: &[String], work: &Work| {
        mails.iter().any(|it| it.contains("Delete ") && it.contains(&work.id.to_string()))
    };
    let mails = mail_to_lab(&taken).await;
    assert!(deletes(&mails, free) && !deletes(&mails, held), "{mails:#?}");
    taken.release_hold(hold).await;
    taken.becomes(held, Some(Recalled)).await;
    assert!(deletes(&mail_to_lab(&taken).await, held));
}

#[tokio::test]
async fn a_reinstatement_that_waited_leaves_out_what_was_suspended_again() {
    let taken = Taken::on(clock::start().await).await;
    let [again, free] = &taken.works;
    let hold = taken.hold(hold_on(&[again.id, free.id])).await;
    taken.becomes(free, Some(Suspended)).await;
    let (mut receiver, secret) = taken.listening().await;
    taken.release_hold(hold).await;
    taken.becomes(free, None).await;
    taken.hold(hold_on(&[again.id])).await;
    taken.becomes(again, Some(Suspended)).await;
    let mut mails = mail_to_lab(&taken).await;
    mails.retain(|it| it.contains("Suspension lifted"));
    let names = |text: &str| [again, free].map(|work| text.contains(&work.id.to_string()));
    assert_eq!(names(&mails.concat()), [false, true], "{mails:#?}");
    crate::api::webhooks::call(taken.server(), attestry_connectors::webhook::Reach::Loopback).await;
    let mut calls =
        vec![receiver.next().await.verified(&secret), receiver.next().await.verified(&secret)];
    calls.retain(|it| it["type"] == "release.reinstated");
    assert_eq!(names(&calls[0].to_string()), [false, true]);
}
