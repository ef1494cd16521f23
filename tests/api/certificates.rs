//! The certificate of erasure: what it says, what it keeps from each party, and that it verifies offline.

use std::{fs, path::Path, process::Command};

use attestry_verify::{Arguments, Report};

use crate::api::{
    recipients::Taken,
    sessions::sign_in,
    support::{Server, purged},
};

async fn verify(server: &Server, pdf: &Path) -> Report {
    let about = server.get("/api/v1/log").send().await.status(200).json();
    let trust = pdf.with_extension("policy");
    fs::write(&trust, format!("log {}\nquorum none\n", about["note_vkey"].as_str().unwrap()))
        .unwrap();
    attestry_verify::run(&Arguments::of(vec![pdf.to_owned()], trust)).unwrap()
}

/// Requires that a certificate verifies, and returns its text on one line.
pub async fn verified_text(server: &Server, pdf: &[u8]) -> String {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("certificate.pdf");
    fs::write(&path, pdf).unwrap();
    let report = verify(server, &path).await;
    let printed = report.to_text(false);
    assert!(report.verified && printed.contains("not the pages"), "{printed}");
    let text = Command::new("pdftotext").arg(&path).arg("-").output().unwrap().stdout;
    let text = String::from_utf8(text).unwrap().split_whitespace().collect::<Vec<_>>().join(" ");
    // Another case's statements are withheld, so the public status proves its erasure.
    let proof = if text.contains("another procedure") { "status" } else { "erased" };
    assert!(report.statements.iter().any(|it| it.kind == Some(proof)), "{printed}");
    text
}

fn find(bytes: &[u8], text: &str) -> Option<usize> {
    bytes.windows(text.len()).position(|window| window == text.as_bytes())
}

#[tokio::test]
async fn a_certificate_names_officers_and_recipients_but_not_the_contractor() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, release } = &taken;
    let server = taken.server();
    let silent = server.person(&["consumer"], "silent@example.org").await;
    taken.take_along(&silent).await;
    // A recipient who also submits work could be the contractor.
    let both = server.person(&["consumer", "contractor"], "both@example.org").await;
    taken.take_along(&both).await;
    let ids = [works[0].id.to_string(), works[1].id.to_string()];
    let case = officers.objected_to(&ids).await;
    officers.reaches(case, "propagating").await;
    for work in works {
        server.send(&purged(server, lab, release, work.id), lab).await.status(201);
    }

    let officer = sign_in(server, &officers.first).await;
    let path = format!("/cases/{case}/erasure.pdf");
    let mut pdf = officer.get(server, &path).send().await.status(200).body;
    if let Some(folder) = std::env::var_os("ATTESTRY_PICTURES") {
        fs::write(Path::new(&folder).join("erasure.pdf"), &pdf).unwrap();
    }
    let text = verified_text(server, &pdf).await;
    for words in [
        "2 submissions",
        "Name of first@example.org",
        "Name of second@example.org",
        "1 of 3 confirmed deletion",
        "Name of silent@example.org",
        "Not confirmed",
        "Backups expire",
        "What remains",
    ] {
        assert!(text.contains(words), "{words} is not in {text}");
    }
    assert!(find(&pdf, &lab.thumbprint().to_string()).is_some(), "the confirmation is attached");
    let owner = officers.owner.thumbprint().to_string();
    for secret in [&owner, "owner@example.org", "both@example.org", "It is about them."] {
        assert!(find(&pdf, secret).is_none() && !text.contains(secret), "{secret}");
    }

    let owner = sign_in(server, &officers.owner).await;
    owner.get(server, &path).send().await.status(404);
    let own = format!("/submissions/{}/cases/{case}/erasure.pdf", ids[0]);
    let page = owner.get(server, format!("/submissions/{}", ids[0])).send().await.status(200);
    assert!(find(&page.body, &own).is_some());
    let copy = owner.get(server, &own).send().await.status(200).body;
    assert!(verified_text(server, &copy).await.contains("1 submission "));
    assert!(find(&copy, &ids[0]).is_some() && find(&copy, &ids[1]).is_none());

    // Another year for the backups.
    let field = "\"beyond_backups_from\":\"";
    let year = find(&pdf, field).unwrap() + field.len();
    pdf[year] += 1;
    let folder = tempfile::tempdir().unwrap();
    let changed = folder.path().join("changed.pdf");
    fs::write(&changed, pdf).unwrap();
    assert!(!verify(server, &changed).await.verified);
}
