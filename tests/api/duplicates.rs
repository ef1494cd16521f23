//! Duplicates stay out of releases until an officer decides, and a takedown bans only what it is about.

use attestry_proof::hash::Hash;
use serde_json::{Value, json};

use crate::api::{
    flags::Office,
    support::{Answer, Files, Member, Server, Step, Work, fsck},
};

/// Too short to be anyone's in particular.
pub const BRIEF: Files<'_> = &[("brief.txt", &[b'r'; 300])];
const LONG_BRIEF: Files<'_> = &[("brief.txt", &[b'r'; 3000])];
pub const LICENSE: (&str, &[u8]) = ("repo/LICENSE", &[b'l'; 11_000]);
pub const HOOK: (&str, &[u8]) = ("repo/.git/hooks/fsmonitor-watchman.sample", &[b'h'; 4700]);
const MEMO: &[u8] = &[b'm'; 5000];

struct Rivals {
    office: Office,
    ann: Member,
    ben: Member,
    brief: Files<'static>,
}

impl Rivals {
    async fn new() -> Self {
        let office = Office::on(Server::start().await).await;
        let ben = office.scene.server.person(&["contractor"], "ben@example.org").await;
        Self { ann: office.scene.owner.clone(), ben, office, brief: BRIEF }
    }

    fn server(&self) -> &Server {
        &self.office.scene.server
    }

    /// A repository with the common files, for the common request.
    async fn offer(&self, by: &Member, file: (&str, &[u8])) -> Result<Work, Answer> {
        let work =
            Work::with_files(self.server(), by, [self.brief, &[LICENSE, HOOK, file]]).await?;
        work.attest(self.server(), by).await;
        Ok(work)
    }

    async fn accepted(&self, by: &Member, file: (&str, &[u8])) -> Work {
        let work = self.offer(by, file).await.unwrap();
        self.office.accept(&work, by).await;
        self.server().settle().await;
        work
    }

    async fn erase(&self, lines: &[String]) -> uuid::Uuid {
        let case = self.office.scene.objected_to(lines).await;
        let is_done = async || {
            let shown = self.server().case(&self.office.scene.first, case).await;
            (shown["erased"] == lines.len()).then_some(())
        };
        self.office.scene.until("it is erased", is_done).await;
        case
    }

    async fn lift(&self, by: &Member, file: &[u8]) -> Answer {
        let body =
            json!({ "sha256": Hash::of(file).to_hex(), "reason": "It is a public template." });
        self.server().post("/api/v1/lifted-bans").json(&body).by(by).send().await
    }
}

#[tokio::test]
async fn one_deliverable_by_two_contractors_waits_for_an_officer() {
    let it = Rivals::new().await;
    let Rivals { office, ann, ben, .. } = &it;
    for memo in [MEMO, b"A whole deliverable of a few bytes."] {
        let first = it.accepted(ann, ("repo/memo.txt", memo)).await;
        let copy = it.offer(ben, ("repo/renamed.md", memo)).await.unwrap();
        let flags = office.flags(&copy).await;
        assert_eq!(flags["flags"][0]["paths"], json!(["repo/renamed.md"]));
        assert_eq!(flags["flags"][0]["others"], json!([first.id]));
        let own = format!("/api/v1/submissions/{}/flags", copy.id);
        let shown_to_ben = async || {
            let flags = it.server().get(&own).by(ben).send().await.json()["flags"].clone();
            flags
                .as_array()
                .unwrap()
                .iter()
                .filter(|it| it["flag"] == "duplicate")
                .cloned()
                .collect::<Value>()
        };
        assert_eq!(shown_to_ben().await, json!([]), "a guess at a file is not confirmed");

        office.accept(&copy, ben).await;
        assert!(office.is_cleared(&first).await && !office.is_cleared(&copy).await);
        let flag = &shown_to_ben().await[0];
        assert_eq!((&flag["paths"], &flag["others"]), (&json!([]), &json!([])));
        office.waive(&office.scene.first, (&copy, ben), &["duplicate"]).await.status(201);
        assert!(office.is_cleared(&first).await && office.is_cleared(&copy).await);
    }
    fsck(it.office.scene.server).await;
}

#[tokio::test]
async fn a_later_copy_neither_blocks_the_original_nor_takes_it_along_when_withdrawn() {
    let it = Rivals::new().await;
    // The scene withdraws as its first contractor, so that one makes the copy.
    let Rivals { office, ann: copier, ben: author, .. } = &it;
    let opened_early = it.offer(copier, ("repo/own.txt", &[b'b'; 2000])).await.unwrap();
    let original = it.offer(author, ("repo/memo.txt", MEMO)).await.unwrap();
    let copy = Work::under(opened_early.id, it.server(), copier, [BRIEF, &[("memo.txt", MEMO)]])
        .await
        .unwrap();
    copy.attest(it.server(), copier).await;
    office.accept(&copy, copier).await;
    office.accept(&original, author).await;
    assert!(office.is_cleared(&original).await && !office.is_cleared(&copy).await);
    let case = office.scene.withdrawn(&copy).await;
    office.scene.erased(case).await;
    assert!(office.is_cleared(&original).await);
}

#[tokio::test]
async fn common_files_and_ones_own_work_are_no_duplicates_and_a_correction_ends_one() {
    let it = Rivals::new().await;
    let Rivals { office, ann, ben, .. } = &it;
    let first = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    let again = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    let other = it.accepted(ben, ("repo/memo.txt", &[b'o'; 5000])).await;
    for work in [&first, &again, &other] {
        assert!(office.is_cleared(work).await);
    }
    let mistaken = it.accepted(ben, ("repo/memo.txt", MEMO)).await;
    assert!(!office.is_cleared(&mistaken).await);
    let sides = [BRIEF, &[("own.txt", &[b'b'; 2000][..])]];
    let corrected = Work::under(mistaken.id, it.server(), ben, sides).await.unwrap();
    corrected.attest(it.server(), ben).await;
    office.accept(&corrected, ben).await;
    it.server().settle().await;
    assert!(office.is_cleared(&first).await && office.is_cleared(&corrected).await);
}

#[tokio::test]
async fn erased_bytes_stay_out_of_releases_whatever_was_waived_before() {
    let it = Rivals::new().await;
    let Rivals { office, ann, ben, .. } = &it;
    let officer = &office.scene.first;
    let erased = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    let own_copy = it.accepted(ann, ("repo/copy.txt", MEMO)).await;
    let copy = it.accepted(ben, ("repo/memo.txt", MEMO)).await;
    office.waive(officer, (&copy, ben), &["duplicate"]).await.status(201);
    assert!(office.is_cleared(&copy).await);

    let case = it.erase(&[erased.id.to_string()]).await;
    let listed = it.server().case(officer, case).await["duplicate_submissions"].to_string();
    let page = office.page(officer, format!("/cases/{case}")).await;
    for work in [&copy, &own_copy] {
        assert!(listed.contains(&work.id.to_string()) && page.contains(&work.id.to_string()));
        assert!(office.blocking(work).await.contains(&"erased-content".to_owned()));
        assert!(!office.is_cleared(work).await);
    }
    office.waive(officer, (&copy, ben), &["erased-content"]).await.status(201);
    assert!(office.is_cleared(&copy).await);
    // Its contractor can still amend it.
    Work::under(copy.id, it.server(), ben, [BRIEF, &[("memo.txt", MEMO)]]).await.unwrap();
    fsck(it.office.scene.server).await;
}

/// These runs of distinct words, without every `nth`.
pub fn text(runs: &[std::ops::Range<u32>], nth: u32) -> Vec<u8> {
    let words = runs.iter().cloned().flatten().filter(|word| (word + 1) % nth != 0);
    words.map(|word| format!("word{word} ")).collect::<String>().into_bytes()
}

/// Each review follows its upload at once, without waiting for the background job that indexes files.
#[tokio::test]
async fn an_edited_copy_is_a_duplicate_and_a_shared_template_is_not() {
    let it = Rivals::new().await;
    let Rivals { office, ann, ben, .. } = &it;
    let first = it.accepted(ann, ("report.txt", &text(&[0..600, 1_000..1_400], u32::MAX))).await;
    let other = it.accepted(ben, ("report.txt", &text(&[0..600, 2_000..2_400], u32::MAX))).await;
    let template = text(&[5_000..5_500, 5_500..6_000], u32::MAX);
    for (by, own) in [(ann, 7_000..7_050), (ben, 8_000..8_050)] {
        let filled = text(&[5_000..6_000, own], u32::MAX);
        let sides: [Files<'_>; 2] = [&[("form.txt", &template)], &[("form.txt", &filled)]];
        let work = Work::with_files(it.server(), by, sides).await.unwrap();
        work.attest(it.server(), by).await;
        office.accept(&work, by).await;
        assert!(office.is_cleared(&work).await, "the form is from the task request");
    }
    assert!(office.is_cleared(&first).await && office.is_cleared(&other).await);

    let copy = it.accepted(ben, ("mine.md", &text(&[0..600, 1_000..1_400], 10))).await;
    assert!(office.is_cleared(&first).await && !office.is_cleared(&copy).await);
    assert_eq!(office.flags(&copy).await["flags"][0]["others"], json!([first.id]));
    office.waive(&office.scene.first, (&copy, ben), &["duplicate"]).await.status(201);
    assert!(office.blocking(&first).await.is_empty());
    assert!(office.is_cleared(&copy).await, "comparing again keeps the waiver");

    let sides = [BRIEF, &[("own.txt", &[b'b'; 2000][..])]];
    let corrected = Work::under(copy.id, it.server(), ben, sides).await.unwrap();
    corrected.attest(it.server(), ben).await;
    office.accept(&corrected, ben).await;
    assert!(office.is_cleared(&first).await && office.is_cleared(&other).await);
}

#[tokio::test]
async fn edited_copies_of_erased_work_are_flagged_until_the_ban_is_lifted() {
    let it = Rivals::new().await;
    let Rivals { office, ann, ben, .. } = &it;
    let report = |nth| text(&[0..500, 1_000..1_500], nth);
    let erased = it.accepted(ann, ("report.txt", &report(u32::MAX))).await;
    let earlier = it.accepted(ann, ("report.txt", &report(23))).await;
    assert!(office.is_cleared(&earlier).await);
    it.erase(&[erased.id.to_string()]).await;

    let later = it.accepted(ann, ("new.md", &report(17))).await;
    let request = report(19);
    let sides: [Files<'_>; 2] = [&[("brief.txt", &request)], &[("reply.txt", b"Done.")]];
    let as_request = Work::with_files(it.server(), ben, sides).await.unwrap();
    as_request.attest(it.server(), ben).await;
    office.accept(&as_request, ben).await;
    for work in [&earlier, &later, &as_request] {
        assert_eq!(office.blocking(work).await, ["erased-content"]);
        assert!(!office.is_cleared(work).await);
    }
    let other = it.accepted(ben, ("report.txt", &text(&[0..500, 2_000..2_500], u32::MAX))).await;
    assert!(office.is_cleared(&other).await, "it shares only the template");

    it.lift(&office.scene.first, &report(u32::MAX)).await.status(201);
    for work in [&earlier, &later, &as_request] {
        assert!(office.is_cleared(work).await);
    }
    fsck(it.office.scene.server).await;
}

#[tokio::test]
async fn a_withdrawal_flags_the_copy_of_another_contractor_and_not_ones_own() {
    let it = Rivals::new().await;
    let Rivals { office, ann, ben, .. } = &it;
    let withdrawn = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    let own = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    let copy = it.offer(ben, ("repo/memo.txt", MEMO)).await.unwrap();
    let case = office.scene.withdrawn(&withdrawn).await;
    let listed = &it.server().case(&office.scene.first, case).await["duplicate_submissions"];
    assert_eq!((listed.as_array().unwrap().len(), &listed[0]["submission"]), (1, &json!(copy.id)));
    office.scene.erased(case).await;
    assert!(office.blocking(&copy).await.contains(&"erased-content".to_owned()));
    assert!(office.is_cleared(&own).await);
}

#[tokio::test]
async fn an_officer_whose_copy_a_later_case_erased_cannot_lift_the_ban() {
    let it = Rivals::new().await;
    let officer = it.server().person(&["contractor", "legal"], "carl@example.org").await;
    let original = it.accepted(&it.ann, ("repo/memo.txt", MEMO)).await;
    let copy = it.offer(&officer, ("repo/memo.txt", MEMO)).await.unwrap();
    it.erase(&[original.id.to_string()]).await;
    it.erase(&[copy.id.to_string()]).await;
    it.lift(&officer, MEMO).await.status(403);
    it.lift(&it.office.scene.first, MEMO).await.status(201);
}

#[tokio::test]
async fn only_operations_lifts_a_ban_that_two_programs_placed() {
    let it = Rivals::new().await;
    let server = it.server();
    let member = async |role: &str, name: &str| {
        server.person_in("main", &[role], &format!("{name}@example.org")).await
    };
    let (sam, sue, sid) = (
        member("contractor", "sam").await,
        member("legal", "sue").await,
        member("legal", "sid").await,
    );
    let original = it.accepted(&it.ann, ("repo/memo.txt", MEMO)).await;
    let copy = it.offer(&sam, ("repo/memo.txt", MEMO)).await.unwrap();
    it.erase(&[original.id.to_string()]).await;
    let mut it = it;
    let own = std::mem::replace(&mut it.office.scene.first, sue);
    it.office.scene.second = sid;
    it.erase(&[copy.id.to_string()]).await;
    for officer in [&own, &it.office.scene.first] {
        let refused = it.lift(officer, MEMO).await.status(403).json();
        assert!(refused["detail"].as_str().unwrap().contains("operations"), "{refused}");
    }
    let everywhere = it.server().person_in("operations", &["legal"], "op@example.org").await;
    it.lift(&everywhere, MEMO).await.status(201);
}

#[tokio::test]
async fn a_takedown_bans_the_work_and_not_what_every_repository_has() {
    let it = Rivals::new().await;
    let Rivals { office, ann, ben, .. } = &it;
    let bystander = it.accepted(ben, ("repo/main.rs", &[b'b'; 2000])).await;
    let erased = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    let case = it.erase(&[erased.id.to_string()]).await;
    assert!(office.is_cleared(&bystander).await);
    assert!(office.is_cleared(&it.accepted(ben, ("repo/lib.rs", &[b'c'; 2000])).await).await);

    for path in ["repo/notes/again.txt", "repo/COPYING"] {
        let refused = it.offer(ben, (path, MEMO)).await.err().unwrap().status(409).json();
        assert!(refused["detail"].as_str().unwrap().starts_with(path), "{refused}");
    }
    let elsewhere = it.server().person_in("main", &["legal"], "far@example.org").await;
    it.lift(ben, MEMO).await.status(403);
    it.lift(&elsewhere, MEMO).await.status(404);
    let everywhere = it.server().person_in("operations", &["legal"], "op@example.org").await;
    let refused = it.lift(&everywhere, MEMO).await.status(403).json();
    assert!(refused["detail"].as_str().unwrap().contains("officer of that program"), "{refused}");
    it.lift(&office.scene.first, HOOK.1).await.status(404);
    it.lift(&office.scene.first, MEMO).await.status(201);
    assert!(office.is_cleared(&it.accepted(ben, ("repo/memo.txt", MEMO)).await).await);
    let custody = format!("/api/v1/submissions/{case}/custody?purpose=case");
    let custody = it.server().get(custody).by(&office.scene.first).send().await.status(200).json();
    assert!(custody.to_string().contains("It is a public template."), "{custody}");
    fsck(it.office.scene.server).await;
}

#[tokio::test]
async fn a_file_whose_ban_is_lifted_is_refused_only_where_it_was_erased() {
    let it = Rivals::new().await;
    let Rivals { office, ann, .. } = &it;
    let work = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    it.erase(&[format!("{} {}", work.id, Hash::of(MEMO))]).await;
    let refusal = async || {
        let path = format!("/api/v1/submissions/{}/files/{}", work.id, Hash::of(MEMO));
        let answer = it.server().put(path).body(MEMO).by(ann).send().await;
        let problem = answer.refused((409, "file-erased", "File was erased"));
        problem["detail"].as_str().unwrap().to_owned()
    };
    assert!(refusal().await.contains("banned"));
    it.lift(&office.scene.first, MEMO).await.status(201);
    let detail = refusal().await;
    assert!(detail.contains("a new submission") && !detail.contains("banned"), "{detail}");
    it.offer(ann, ("repo/memo.txt", MEMO)).await.unwrap();
}

#[tokio::test]
async fn a_case_that_names_a_file_of_the_request_bans_it_everywhere() {
    let it = Rivals { brief: LONG_BRIEF, ..Rivals::new().await };
    let Rivals { office, ann, ben, .. } = &it;
    let bystander = it.accepted(ben, ("repo/main.rs", &[b'b'; 2000])).await;
    let work = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    it.erase(&[format!("{} {}", work.id, Hash::of(LONG_BRIEF[0].1))]).await;
    assert_eq!(office.blocking(&bystander).await, ["erased-content"]);
    it.offer(ben, ("repo/lib.rs", &[b'c'; 2000])).await.err().unwrap().status(409);
    it.lift(&office.scene.first, LONG_BRIEF[0].1).await.status(201);
    assert!(office.is_cleared(&bystander).await);
}

#[tokio::test]
async fn a_clients_brief_goes_with_its_submission_unless_many_people_have_it() {
    for (others, is_template) in [(4, false), (5, true)] {
        let it = Rivals { brief: LONG_BRIEF, ..Rivals::new().await };
        let Rivals { office, ann, ben, .. } = &it;
        let colleague = it.accepted(ben, ("repo/main.rs", &[b'b'; 2000])).await;
        for other in 1..others {
            let author =
                it.server().person(&["contractor"], &format!("c{other}@example.org")).await;
            it.offer(&author, ("repo/own.txt", &[other; 2000])).await.unwrap();
        }
        let erased = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
        let case = it.erase(&[erased.id.to_string()]).await;
        let listed =
            it.server().case(&office.scene.first, case).await["duplicate_submissions"].take();
        assert_eq!(listed.to_string().contains(&colleague.id.to_string()), !is_template);
        assert_eq!(office.is_cleared(&colleague).await, is_template);
        assert_eq!(it.offer(ann, ("repo/new.txt", &[b'n'; 2000])).await.is_ok(), is_template);
    }
}

#[tokio::test]
async fn copies_are_blocked_from_the_quarantine_on_and_released_if_the_claim_fails() {
    let it = Rivals::new().await;
    let Rivals { office, ann, .. } = &it;
    let (server, officer) = (it.server(), &office.scene.first);
    let report = |nth| text(&[0..500, 1_000..1_500], nth);
    let claimed = it.accepted(ann, ("repo/report.txt", &report(u32::MAX))).await;
    let earlier = it.accepted(ann, ("repo/same.txt", &report(u32::MAX))).await;
    let other = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    let case = office.scene.quarantined("dsa-notice", &[claimed.id.to_string()]).await;
    assert!(!office.is_cleared(&earlier).await && office.is_cleared(&other).await);
    for step in [
        Step::new("reviewing", "review-begun"),
        Step::new("upheld", "illegality-shown").because("It is theirs."),
        Step::new("propagating", "stays-locked"),
    ] {
        server.step(officer, case, &step).await;
    }
    office.scene.reaches(case, "closed").await;
    let again = it.accepted(ann, ("repo/again.txt", &report(u32::MAX))).await;
    let edited = it.accepted(ann, ("repo/edited.txt", &report(17))).await;
    for copy in [&earlier, &again, &edited] {
        assert_eq!(office.blocking(copy).await, ["disputed-content"]);
        assert!(!office.is_cleared(copy).await);
    }

    let copy = it.accepted(ann, ("repo/copy.txt", MEMO)).await;
    let case =
        office.scene.quarantined("dsa-notice", &[format!("{} {}", other.id, Hash::of(MEMO))]).await;
    assert!(!office.is_cleared(&copy).await);
    for step in [
        Step::new("reviewing", "review-begun"),
        Step::new("rejected", "not-shown").because("It is not theirs."),
        Step::new("closed", "parties-told"),
    ] {
        server.step(officer, case, &step).await;
    }
    assert!(office.is_cleared(&copy).await && !office.is_cleared(&again).await);
    fsck(it.office.scene.server).await;
}

#[tokio::test]
async fn stored_bans_of_format_version_1_spare_common_files_and_can_be_lifted() {
    let it = Rivals::new().await;
    let Rivals { office, ann, ben, .. } = &it;
    let service = &it.server().service;
    let earlier = it.accepted(ann, ("repo/memo.txt", MEMO)).await;
    let id = attestry::service::own_ids::own_id(*b"attestry-refused");
    let key = service.vault().submission_key(id).await.unwrap();
    let fingerprint = |file| key.fingerprint("attestry/refused-file/v1", &Hash::of(file).to_hex());
    service
        .ledger()
        .legal()
        .refuse_files(&[HOOK.1, LICENSE.1, MEMO].map(fingerprint))
        .await
        .unwrap();

    assert!(office.is_cleared(&it.accepted(ben, ("repo/lib.rs", &[b'c'; 2000])).await).await);
    assert_eq!(office.blocking(&earlier).await, ["erased-content"]);
    it.offer(ann, ("repo/memo.txt", MEMO)).await.err().unwrap().status(409);
    it.lift(&office.scene.first, MEMO).await.status(201);
    it.offer(ann, ("repo/memo.txt", MEMO)).await.unwrap();
    assert!(office.blocking(&earlier).await.is_empty());
    fsck(it.office.scene.server).await;
}

#[tokio::test]
async fn claimed_and_erased_text_is_recognized_inside_longer_files_and_small_archives() {
    let it = Rivals::new().await;
    let Rivals { office, ann, .. } = &it;
    let secret = text(&[0..150, 150..300], u32::MAX);
    let wrapped = |at: u32| text(&[at..at + 300, 0..300, at + 300..at + 600], u32::MAX);
    let claimed = it.accepted(ann, ("repo/secret.txt", &secret)).await;
    let case = office.scene.decided_against(&[claimed.id.to_string()]).await;
    for at in [10_000, 20_000, 30_000, 40_000] {
        let copy = it.accepted(ann, ("repo/long.txt", &wrapped(at))).await;
        assert_eq!(office.blocking(&copy).await, ["disputed-content"], "{at}");
    }
    it.server()
        .step(&office.scene.first, case, &Step::new("remediating", "erasure-approved"))
        .await;
    office.scene.reaches(case, "closed").await;

    let mut archive = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    archive.start_file("s.txt", zip::write::SimpleFileOptions::default()).unwrap();
    std::io::Write::write_all(&mut archive, &secret).unwrap();
    let archive = archive.finish().unwrap().into_inner();
    assert!(secret.len() > 1_024 && archive.len() < 1_024, "{} {}", secret.len(), archive.len());
    for file in [("repo/long.txt", &wrapped(50_000)[..]), ("repo/small.zip", &archive)] {
        assert_eq!(
            office.blocking(&it.accepted(ann, file).await).await,
            ["erased-content"],
            "{}",
            file.0
        );
    }
    // A text that shares only a third with it is no copy.
    let sibling =
        it.accepted(ann, ("repo/other.txt", &text(&[0..100, 60_000..60_200], u32::MAX))).await;
    assert!(office.is_cleared(&sibling).await);
}
