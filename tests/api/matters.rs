//! A demand letter: its documents and matches, the exposure, the response package, and what the other people in the matter see.

use std::{collections::BTreeMap, fs, io::Read as _, path::Path, process::Command};

use attestry_verify::{Arguments, Report};
use reqwest::Method;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    organizations::work,
    recipients::Taken,
    reports::says,
    sessions::sign_in,
    support::{Answer, Member, Server, Step, Work, fsck, hold, hold_on, new_id, purged, used},
    takedown::{Scene, matter_id},
};

/// A PDF with these lines.
pub fn pdf_of(lines: &[&str]) -> Vec<u8> {
    let text = String::from_iter(lines.iter().map(|line| format!("({line}) Tj T*\n")));
    let stream = format!("BT /F1 11 Tf 14 TL 72 720 Td\n{text}ET");
    let objects = [
        "<< /Type /Catalog /Pages 2 0 R >>".to_owned(),
        "<< /Type /Pages /Kids [3 0 R] /Count 1 >>".to_owned(),
        "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 612 792] /Contents 4 0 R /Resources << /Font << /F1 5 0 R >> >> >>".to_owned(),
        format!("<< /Length {} >>\nstream\n{stream}\nendstream", stream.len()),
        "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>".to_owned(),
    ];
    let (mut pdf, mut table) =
        ("%PDF-1.4\n".to_owned(), "xref\n0 6\n0000000000 65535 f \n".to_owned());
    for (number, object) in (1..).zip(objects) {
        table += &format!("{:010} 00000 n \n", pdf.len());
        pdf += &format!("{number} 0 obj\n{object}\nendobj\n");
    }
    format!("{pdf}{table}trailer\n<< /Size 6 /Root 1 0 R >>\nstartxref\n{}\n%%EOF\n", pdf.len())
        .into_bytes()
}

/// It names only a misspelling of Halvorsen Freight, across a line break.
pub fn letter() -> Vec<u8> {
    pdf_of(&[
        "Dear Sir or Madam,",
        "We have learned that confidential work made for Halverson",
        "Frieght was uploaded to your service. Please erase it.",
    ])
}

/// A PDF's text on one line.
pub fn text_of(pdf: &[u8]) -> String {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, pdf).unwrap();
    let text =
        Command::new("pdftotext").arg("-raw").arg(file.path()).arg("-").output().unwrap().stdout;
    Vec::from_iter(String::from_utf8(text).unwrap().split_whitespace()).join(" ")
}

pub fn unzipped(archive: &[u8]) -> BTreeMap<String, Vec<u8>> {
    let mut archive = zip::ZipArchive::new(std::io::Cursor::new(archive)).unwrap();
    BTreeMap::from_iter((0..archive.len()).map(|at| {
        let (mut entry, mut bytes) = (archive.by_index(at).unwrap(), Vec::new());
        entry.read_to_end(&mut bytes).unwrap();
        (String::from_utf8(entry.name_raw().to_vec()).unwrap(), bytes)
    }))
}

pub async fn write_trust(server: &Server, path: &Path) {
    let about = server.get("/api/v1/log").send().await.status(200).json();
    fs::write(path, format!("log {}\nquorum none\n", about["note_vkey"].as_str().unwrap()))
        .unwrap();
}

/// Verifies these files together.
pub async fn verify(server: &Server, files: &[&[u8]]) -> Report {
    let folder = tempfile::tempdir().unwrap();
    let trust = folder.path().join("log.policy");
    write_trust(server, &trust).await;
    let paths = Vec::from_iter((0..files.len()).map(|at| folder.path().join(at.to_string())));
    paths.iter().zip(files).for_each(|(path, bytes)| fs::write(path, bytes).unwrap());
    attestry_verify::run(&Arguments::of(paths, trust)).unwrap()
}

pub async fn assert_verifies(server: &Server, file: &[u8]) {
    let report = verify(server, &[file]).await;
    assert!(report.verified, "{}", report.to_text(false));
}

pub async fn attach(
    server: &Server,
    by: &Member,
    case: Uuid,
    role: &str,
    name: &str,
    bytes: &[u8],
) -> Answer {
    server
        .post(format!("/api/v1/cases/{case}/files?role={role}&name={name}"))
        .body(bytes)
        .by(by)
        .send()
        .await
}

pub async fn open(server: &Server, by: &Member, ground: &str) -> Uuid {
    let request = json!({ "ground": ground, "claimant": "Vane & Orr", "letter": new_id().simple().to_string().repeat(2), "request_id": new_id() });
    let opened =
        server.post("/api/v1/letters").json(&request).by(by).send().await.status(201).json();
    opened["case"].as_str().unwrap().parse().unwrap()
}

#[tokio::test]
async fn a_court_order_may_name_an_organization_and_a_request_for_access_may_not() {
    let server = Server::start().await;
    let officer = server.person(&["legal"], "lena@example.org").await;
    let open = async |ground| {
        let request = json!({
            "ground": ground, "claimant": "Vane & Orr", "organization": "Halvorsen Freight Ltd",
            "letter": "a".repeat(64), "request_id": new_id(),
        });
        server.post("/api/v1/letters").json(&request).by(&officer).send().await
    };
    open("court-order").await.status(201);
    let refusal = open("gdpr-access").await.status(400).json();
    assert!(refusal["detail"].as_str().unwrap().contains("names no organization"), "{refusal}");
}

async fn page(server: &Server, by: &Member, path: &str) -> String {
    String::from_utf8(sign_in(server, by).await.get(server, path).send().await.status(200).body)
        .unwrap()
}

pub async fn uphold(scene: &Scene, case: Uuid, lines: &[String]) {
    let (server, officer) = (&scene.server, &scene.first);
    let list = server.case_list(officer, case, lines).await;
    for step in [
        Step::new("triaged", "content-identified").concerns(list),
        Step::new("quarantined", "content-locked"),
        Step::new("reviewing", "review-begun").because("Our position is weak."),
        Step::new("upheld", "secret-shown").because("The rates are theirs."),
    ] {
        server.step(officer, case, &step).await;
    }
}

#[tokio::test]
async fn documents_lead_to_their_work_and_an_unusable_one_is_named() {
    let scene = Scene::new().await;
    let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
    let original = "Our tariff for chilled salmon from the northern depots rises by nine percent in March, while the rebate for empty return loads ends";
    let advised =
        work(server, owner, "Corvane", json!({ "named": "Halvorsen Freight AS" }), "A plan.").await;
    let copied = work(server, owner, "Corvane", Value::Null, original).await;
    work(server, owner, "Deer", json!({ "named": "Halvorsen Dental" }), "Unrelated.").await;
    while server.service.follow_log().await.unwrap()
        || server.service.intake.read_texts().await.unwrap()
    {}
    let case = open(server, officer, "trade-secret").await;
    for (role, name, bytes) in [
        ("letter", "letter.pdf", &letter()[..]),
        ("sample", "tariff.txt", original.as_bytes()),
        ("letter", "scan.pdf", b"%PDF-1.4\n\0\x01"),
        ("internal", "note.txt", b"Ask Corvane."),
    ] {
        attach(server, officer, case, role, name, bytes).await.status(201);
    }
    let refused =
        attach(server, officer, case, "sample", "empty.docx", b"").await.status(400).json();
    says(refused["detail"].as_str().unwrap(), &["empty.docx: the file is empty"]);
    let matches = async |by: &Member, case: Uuid| {
        server
            .post(format!("/api/v1/cases/{case}/matches"))
            .json(&json!({}))
            .by(by)
            .send()
            .await
            .status(200)
            .json()
    };
    let found = matches(officer, case).await;
    let leads = Value::from_iter(
        found["leads"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| json!([it["name"], it["spelled"], it["submissions"]])),
    );
    assert_eq!(
        leads,
        json!([
            ["Vane & Orr", null, []],
            ["Halvorsen Freight AS", "Halverson Frieght", [advised.id]],
            ["tariff.txt", null, [copied.id]]
        ])
    );
    assert_eq!(found["unreadable"], json!(["scan.pdf"]));
    assert_eq!(found["results"]["snippets"].as_array().unwrap().len(), 2);
    assert_eq!(
        server.get("/api/v1/cases").by(officer).send().await.json()[0]["claimant"],
        "Vane & Orr"
    );

    let key = server.service.key(officer.thumbprint()).await.unwrap();
    let link = server.service.link_to_pass_on(&key, case).await.unwrap().unwrap();
    assert!(
        server
            .service
            .case_by_link(link.rsplit('/').next().unwrap())
            .await
            .unwrap()
            .answers
            .is_empty(),
        "the claimant sent nothing"
    );
    let elsewhere = server.person_in("main", &["legal"], "other@example.org").await;
    let other = open(server, &elsewhere, "trade-secret").await;
    attach(server, &elsewhere, other, "letter", "letter.pdf", &letter()).await.status(201);
    assert!(!matches(&elsewhere, other).await.to_string().contains("Halvorsen"));
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_package_has_the_whole_matter_and_the_claimant_gets_nothing_internal() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, release } = &taken;
    let (server, officer, id) = (taken.server(), &officers.first, works[0].id);
    server.service.set_operator(Some("Example Data Inc.".into()));
    server
        .send(
            &used(server, lab, release, "secret-run", &[]).edit("\"evaluation\"", "\"training\""),
            lab,
        )
        .await
        .status(201);
    server.send(&used(server, lab, release, "other-run", &[works[1].id]), lab).await.status(201);
    let case = open(server, officer, "trade-secret").await;
    attach(server, officer, case, "letter", "letter.pdf", &letter()).await.status(201);
    for role in ["sample", "internal"] {
        attach(server, officer, case, role, "advice.txt", b"Settle quickly.").await.status(201);
    }
    attach(server, officer, case, "letter", "copy.txt", b"Settle quickly.").await.status(400);
    uphold(officers, case, &[id.to_string()]).await;
    server.settle().await;
    let late = server.person(&["consumer"], "late@example.org").await;
    taken.take_along(&late).await;
    let get = async |what: &str| {
        server.get(format!("/api/v1/cases/{case}/{what}")).by(officer).send().await
    };
    get("certificate").await.status(404);
    server.step(officer, case, &Step::new("propagating", "stays-locked")).await;
    let recipients = async || {
        let rows = get("exposure").await.status(200).json();
        let rows = rows.as_array().unwrap().iter().filter(|it| !it["release"].is_null());
        Value::from_iter(rows.map(|it| json!([it["activity"], it["run"], it["deletion"]])))
    };
    assert_eq!(
        recipients().await,
        json!([["received", null, "outstanding"], ["trained", "secret-run", null]])
    );
    server.send(&purged(server, lab, release, id), lab).await.status(201);
    assert_eq!(recipients().await[0][2], "confirmed");
    let other_matter = matter_id();
    server.send(&hold(server, officer, other_matter, hold_on(&[id])), officer).await.status(201);

    let certificate = get("certificate").await.status(200).body;
    assert_verifies(server, &certificate).await;
    says(
        &text_of(&certificate),
        &[
            "Certificate of quarantine",
            "Vane & Orr",
            "Example Data Inc.",
            "Upheld on",
            "was not erased",
            "Finch 2",
            "Name and title",
        ],
    );
    let own = sign_in(server, &officers.owner)
        .await
        .get(server, format!("/submissions/{id}/cases/{case}/erasure.pdf"))
        .send()
        .await
        .status(200);
    assert!(!text_of(&own.body).contains("Vane"));

    for reader in ["legal", "claimant"] {
        let request = json!({ "of": { "case": case }, "reader": reader });
        let package = server
            .post("/api/v1/packs?purpose=case")
            .json(&request)
            .by(officer)
            .send()
            .await
            .status(200)
            .body;
        if let Some(folder) = std::env::var_os("ATTESTRY_PICTURES") {
            fs::write(Path::new(&folder).join(format!("package-{reader}.zip")), &package).unwrap();
        }
        let files = unzipped(&package);
        for proof in
            [&package, &files["matter/response.pdf"], &files[&format!("matter/status/{id}.cose")]]
        {
            assert_verifies(server, proof).await;
        }
        assert_eq!(files["matter/documents/1-letter.pdf"], letter());
        assert!(files.keys().any(|path| path.starts_with("matter/recipients/deletion-")));
        let pages = String::from_iter(
            files.iter().filter(|(path, _)| path.ends_with(".pdf")).map(|(_, pdf)| text_of(pdf)),
        );
        says(
            &pages,
            &[
                "The rates are theirs.",
                "Trained a model on it",
                "Certificate of quarantine",
                "902(11)",
                "can differ",
            ],
        );
        assert!(!pages.contains("late@"), "their download did not include the quarantined work");
        let nested = files
            .iter()
            .filter(|(path, _)| path.ends_with(".zip"))
            .flat_map(|(_, zip)| unzipped(zip).into_values());
        let everything = pages
            + &String::from_utf8_lossy(&Vec::from_iter(
                nested.chain(files.values().cloned()).flatten(),
            ));
        for internal in [
            "Our position is weak.",
            "Settle quickly.",
            "advice.txt",
            "secret-run",
            "ada@example.org",
            "Legal hold placed",
            &other_matter.to_string(),
        ] {
            assert_eq!(everything.contains(internal), reader == "legal", "{internal} for {reader}");
        }
        for listed in ["notes (1)", "Internal documents (1)", "reports (1)"] {
            assert_eq!(everything.contains(listed), reader == "claimant", "{listed} for {reader}");
        }
    }
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn a_certificate_of_quarantine_names_who_decided_the_files_and_a_paused_deletion() {
    let taken = Taken::new().await;
    let (server, officers, work) = (taken.server(), &taken.officers, &taken.works[0]);
    server
        .send(&hold(server, &officers.first, matter_id(), hold_on(&[work.id])), &officers.first)
        .await
        .status(201);
    let case = open(server, &officers.first, "trade-secret").await;
    uphold(officers, case, &[format!("{} {}", work.id, work.file())]).await;
    server.step(&officers.second, case, &Step::new("propagating", "stays-locked")).await;
    server.settle().await;
    let pdf = server
        .get(format!("/api/v1/cases/{case}/certificate"))
        .by(&officers.first)
        .send()
        .await
        .status(200)
        .body;
    says(
        &text_of(&pdf),
        &[
            "Decided Name of first@",
            "Kept in quarantine Name of second@",
            "Only these files",
            "Deletion is not requested at present",
        ],
    );
}

#[tokio::test]
async fn the_accused_sees_the_work_what_they_signed_and_the_deadline_but_not_the_claimant() {
    let scene = Scene::new().await;
    let (server, owner) = (&scene.server, &scene.owner);
    server.service.set_operator(Some("Example Data Inc.".into()));
    let work = work(server, owner, "Corvane", Value::Null, "Rates.").await;
    let case = open(server, &scene.first, "trade-secret").await;
    uphold(&scene, case, &[format!("{} {}", work.id, work.file())]).await;
    let shown = server.case(&scene.first, case).await;
    let deadline = shown["clocks"]
        .as_array()
        .unwrap()
        .iter()
        .find_map(|it| it["due_earliest"].as_str())
        .unwrap();
    for path in
        [format!("/submissions/{}", work.id), format!("/submissions/{}/cases/{case}", work.id)]
    {
        let html = page(server, owner, &path).await;
        says(
            &html,
            &[
                "only some of its files",
                ".txt</li>",
                "file a counter-notice before",
                &deadline[..16],
                "declaration.pdf",
            ],
        );
        assert!(!html.contains("Vane"));
    }
    let session = sign_in(server, owner).await;
    says(
        &text_of(
            &session
                .get(server, format!("/submissions/{}/declaration.pdf", work.id))
                .send()
                .await
                .status(200)
                .body,
        ),
        &["Corvane"],
    );
    server
        .get(format!("/api/v1/submissions/{}/files/{}", work.id, work.file()))
        .by(owner)
        .send()
        .await
        .status(403);
    for path in ["/", "/notices/new", "/register"] {
        says(
            &String::from_utf8(server.get(path).send().await.status(200).body).unwrap(),
            &["Example Data Inc."],
        );
    }

    let scene = Scene::new().await;
    let server = &scene.server;
    let also_officer = server.person(&["contractor", "legal"], "both@example.org").await;
    let own = self::work(server, &also_officer, "Corvane", Value::Null, "Rates.").await;
    let case = open(server, &scene.first, "trade-secret").await;
    uphold(&scene, case, &[own.id.to_string()]).await;
    for path in ["/cases".to_owned(), format!("/cases/{case}")] {
        assert!(!page(server, &also_officer, &path).await.contains("Vane"), "{path}");
    }
    server.get(format!("/api/v1/cases/{case}/exposure")).by(&also_officer).send().await.status(404);
}

#[tokio::test]
async fn files_are_selected_by_name_and_nothing_is_signed_before_the_selection_is_settled() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let files: [&[(&str, &[u8])]; 2] = [
        &[("brief.txt", b"Write a memo.")],
        &[("rates.txt", b"Their rates."), ("own.txt", b"My own notes.")],
    ];
    let work = Work::with_files(server, &scene.owner, files).await.unwrap();
    work.attest(server, &scene.owner).await;
    let (id, case, session) =
        (work.id, open(server, officer, "trade-secret").await, sign_in(server, officer).await);
    let after = server.case(officer, case).await["case"]["after"].take();
    let send = async |fields: String, status| {
        let form = format!(
            "csrf_token={}&after={}&whole=yes&reason=secret-shown&text=My+reasons.&offered={id}&{fields}",
            session.csrf,
            after.as_str().unwrap()
        );
        let call = session.call(server, Method::POST, format!("/cases/{case}/steps/upheld"));
        String::from_utf8(
            call.header("content-type", "application/x-www-form-urlencoded")
                .body(form)
                .send()
                .await
                .status(status)
                .body,
        )
        .unwrap()
    };
    says(&send(String::new(), 400).await, &["Select at least one submission.", "My reasons."]);
    says(
        &send(format!("concerned={id}&partial={id}"), 200).await,
        &["Select the files", "rates.txt", "own.txt", "My reasons."],
    );
    let file = attestry_proof::hash::Hash::of(b"Their rates.");
    let confirmation = send(format!("concerned={id}&partial={id}&file={id}+{file}"), 200).await;
    let list = attestry_proof::hash::Hash::of(format!("{id} {file}\n").as_bytes()).to_hex();
    says(
        &confirmation,
        &[
            "(Only some files: rates.txt)",
            "Nothing can be erased before",
            "quarantined at once",
            &list,
        ],
    );
}

#[tokio::test]
async fn a_release_names_its_tasks_by_their_prompts_while_they_may_be_read() {
    let scene = crate::api::releases::Scene::new().await;
    let server = &scene.server;
    let files: [&[(&str, &[u8])]; 2] = [
        &[("prompt/request.txt", b"Price the <b>north</b> route.\nUse our rates.")],
        &[("memo.txt", b"A memo.")],
    ];
    let work = Work::with_files(server, &scene.owner, files).await.unwrap();
    work.attest(server, &scene.owner).await;
    let review = crate::api::support::review(
        server,
        &scene.reviewer,
        work.id,
        &work.leaves(server, &scene.owner).await,
        true,
    );
    server.send(&review, &scene.reviewer).await.status(201);
    let admin = server.person(&["admin"], "eve@example.org").await;
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let size = server.size().0;
    let html = page(server, &scene.consumer, "/releases/1.0").await;
    assert!(
        html.contains("Price the") && !html.contains("<b>north") && !html.contains("Use our rates"),
        "{html}"
    );
    assert_eq!(server.size().0, size + 1, "the view is logged");
    assert!(!page(server, &admin, "/releases/1.0").await.contains("Price the"));
    scene.withdraw(&work, attestry_proof::payload::withdrawal::Scope::Everything).await;
    assert!(!page(server, &scene.consumer, "/releases/1.0").await.contains("Price the"));
    fsck(scene.server).await;
}

#[tokio::test]
async fn exhibits_in_a_letter_are_searched_as_samples() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let original = "Our tariff for chilled salmon from the northern depots rises by nine percent in March, while the rebate for empty return loads ends";
    let copied = work(server, &scene.owner, "Corvane", Value::Null, original).await;
    while server.service.follow_log().await.unwrap()
        || server.service.intake.read_texts().await.unwrap()
    {}
    let mail = format!(
        "From: v@example.org\r\nTo: l@example.org\r\nSubject: Our tariff\r\nMIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n\
         --b\r\nContent-Type: text/plain\r\n\r\nSee the exhibit.\r\n\
         --b\r\nContent-Type: text/plain\r\nContent-Disposition: attachment; filename=exhibit.txt\r\n\r\n{original}\r\n--b--\r\n"
    );
    let appended =
        pdf_of(&["Dear Sirs, we enclose what was taken.", &original[..59], &original[59..]]);
    for (name, bytes, lead) in [
        ("letter.eml", mail.as_bytes(), "letter.eml/exhibit.txt"),
        ("letter.pdf", &appended, "letter.pdf"),
    ] {
        let case = open(server, officer, "trade-secret").await;
        attach(server, officer, case, "letter", name, bytes).await.status(201);
        let found = server
            .post(format!("/api/v1/cases/{case}/matches"))
            .json(&json!({}))
            .by(officer)
            .send()
            .await
            .status(200)
            .json();
        let is_found = |it: &Value| it["name"] == lead && it["submissions"] == json!([copied.id]);
        assert!(found["leads"].as_array().unwrap().iter().any(is_found), "{}", found["leads"]);
    }
}

#[tokio::test]
async fn a_claim_that_was_not_upheld_learns_no_recipient_or_model() {
    let taken = Taken::new().await;
    let (server, officer, lab) = (taken.server(), &taken.officers.first, &taken.lab);
    server.send(&used(server, lab, &taken.release, "run-1", &[]), lab).await.status(201);
    let case = open(server, officer, "trade-secret").await;
    let list = server.case_list(officer, case, &[taken.works[0].id.to_string()]).await;
    for step in [
        Step::new("triaged", "content-identified").concerns(list),
        Step::new("quarantined", "content-locked"),
    ] {
        server.step(officer, case, &step).await;
    }
    for reader in ["legal", "claimant"] {
        let request = json!({ "of": { "case": case }, "reader": reader });
        let package = server
            .post("/api/v1/packs?purpose=case")
            .json(&request)
            .by(officer)
            .send()
            .await
            .status(200)
            .body;
        let files = unzipped(&package);
        let nested = files
            .iter()
            .filter(|(path, _)| path.ends_with(".zip"))
            .flat_map(|(_, zip)| unzipped(zip));
        let text = String::from_iter(nested.chain(files.clone()).map(|(path, bytes)| {
            if path.ends_with(".pdf") {
                text_of(&bytes)
            } else {
                String::from_utf8_lossy(&bytes).into_owned()
            }
        }));
        for secret in ["Finch 2", "Name of lab@"] {
            assert_eq!(text.contains(secret), reader == "legal", "{secret} for {reader}");
        }
        assert_eq!(text.contains("The claim has not been upheld"), reader == "claimant");
    }
}

#[tokio::test]
async fn a_case_opens_between_the_destruction_of_a_key_and_the_deletion_of_its_rows() {
    let taken = Taken::new().await;
    let (server, officer, id) = (taken.server(), &taken.officers.first, taken.works[0].id);
    let case = open(server, officer, "trade-secret").await;
    uphold(&taken.officers, case, &[id.to_string()]).await;
    server.settle().await;
    server.service.vault().destroy_unrecorded_keys(&[id]).await.unwrap();
    says(&page(server, officer, &format!("/cases/{case}")).await, &["Received it in a release"]);
}

#[tokio::test]
async fn an_officer_is_not_told_of_a_similar_case_in_another_office() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let operator = server.person_in("operations", &["legal"], "ops@example.org").await;
    let id = Work::attested(server, &scene.owner).await.id;
    let mut cases = Vec::new();
    for by in [officer, officer, &operator] {
        let case = open(server, by, "trade-secret").await;
        let list = server.case_list(by, case, &[id.to_string()]).await;
        server.step(by, case, &Step::new("triaged", "content-identified").concerns(list)).await;
        cases.push(case);
    }
    assert_eq!(
        server.case(officer, cases[0]).await["alike"],
        json!([{ "case": cases[1], "by": ["submission"] }])
    );
}
