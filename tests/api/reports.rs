//! `report.pdf` of an audit pack: how the contractor was identified, and what they answered.

use std::{
    collections::BTreeMap,
    fs,
    io::{Cursor, Read as _},
    path::Path,
    process::Command,
};

use uuid::Uuid;
use zip::ZipArchive;

use crate::api::{
    accounts::mail,
    support::{Member, Server, Work},
};

/// The files of a pack, by path.
pub async fn pack_files(
    server: &Server,
    officer: &Member,
    submission: Uuid,
    reader: &str,
) -> BTreeMap<String, Vec<u8>> {
    let path = format!("/api/v1/submissions/{submission}/pack?purpose=legal&redact_for={reader}");
    let pack = server.get(path).by(officer).send().await.status(200).body;
    let mut archive = ZipArchive::new(Cursor::new(pack)).unwrap();
    let count = archive.len();
    let file = |number| {
        let (mut entry, mut bytes) = (archive.by_index(number).unwrap(), Vec::new());
        entry.read_to_end(&mut bytes).unwrap();
        (entry.name().unwrap().into_owned(), bytes)
    };
    (0..count).map(file).collect()
}

/// The text of a report on one line.
pub async fn report(server: &Server, officer: &Member, submission: Uuid, reader: &str) -> String {
    let pdf = &pack_files(server, officer, submission, reader).await["report.pdf"];
    if let Some(folder) = std::env::var_os("ATTESTRY_PICTURES") {
        fs::write(Path::new(&folder).join(format!("{submission}-{reader}.pdf")), pdf).unwrap();
    }
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, pdf).unwrap();
    let text = Command::new("pdftotext").arg("-raw").arg(file.path()).arg("-").output().unwrap();
    String::from_utf8(text.stdout).unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub fn says(text: &str, sentences: &[&str]) {
    for words in sentences {
        assert!(text.contains(words), "{words} is not in {text}");
    }
}

#[tokio::test]
async fn a_report_tells_an_emailed_invitation_from_an_administrators_and_quotes_the_questions() {
    let server = Server::start().await;
    let legal = server.person(&["legal"], "eve@example.org").await;
    let handed = server.person(&["contractor"], "ada@example.org").await;
    let work = Work::stored(&server, &handed).await;
    let work = work.answering("[\"self-employed\"]", "[{ client = \"株式会社さくら 한빛 北京\" }]");
    work.attest(&server, &handed).await;
    says(
        &report(&server, &legal, work.id, "legal").await,
        &[
            "Invitation from an administrator",
            "did not e-mail",
            "ada@example.org",
            "supplied the answers in a file",
            "Who was the work for? A client",
            "May it be used to evaluate AI models? Yes",
            "株式会社さくら",
            "한빛",
        ],
    );

    let mut post = mail(&server).await;
    let code = server.invite_person("pilot", &["contractor"], "bob@example.org").await;
    post.message_to("bob@example.org").await;
    let emailed = Member::new();
    server.enroll(&emailed, &code).await;
    let work = Work::attested(&server, &emailed).await;
    let sent = "E-mailed invitation. The service sent a single-use link to bob@example.org";
    says(&report(&server, &legal, work.id, "legal").await, &[sent]);
    let audited = report(&server, &legal, work.id, "auditor").await;
    assert!(audited.contains("E-mailed invitation") && !audited.contains("bob@"), "{audited}");
    let public = report(&server, &legal, work.id, "public").await;
    assert!(!public.contains("E-mailed") && !public.contains("Who was the work for?"), "{public}");
}
