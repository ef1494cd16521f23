//! Small files that would take a reader far more stack, memory or time than their size suggests.

use std::{fs, process::Command};

use attestry_scrub::{File, Partial, Report, report::Reason};
use attestry_task::{attachments, request};
use base64::{Engine as _, engine::general_purpose::STANDARD};

use crate::support::{of, scanner};

fn generated(name: &str) -> Vec<u8> {
    let (folder, script) = (
        tempfile::tempdir().expect("a folder"),
        concat!(env!("CARGO_MANIFEST_DIR"), "/tests/files/limits/make.py"),
    );
    assert!(
        Command::new("python3")
            .arg(script)
            .arg(folder.path())
            .arg(name)
            .status()
            .expect("python3")
            .success()
    );
    fs::read(folder.path().join(name)).expect("the generated file")
}

fn reasons(report: &Report) -> Vec<Reason> {
    report.not_read.iter().map(|entry| entry.reason).collect()
}

const HEAD: &str =
    "From: a@example.org\r\nTo: b@example.org\r\nSubject: notes\r\nMIME-Version: 1.0\r\n";

fn nested(depth: usize) -> String {
    format!(
        "{}Subject: x\r\n\r\nWrite to anna.berg@mail.com\r\n",
        "Content-Type: message/rfc822\r\n\r\n".repeat(depth)
    )
}

/// A message as an encoded attachment of another.
fn attached(message: &str, encoding: &str) -> String {
    let body = match encoding {
        "base64" => STANDARD
            .encode(message)
            .as_bytes()
            .chunks(76)
            .map(|line| format!("{}\r\n", String::from_utf8_lossy(line)))
            .collect(),
        _ => message.replace('=', "=3D").replace('/', "=2F"),
    };
    let part = format!(
        "Content-Type: message/rfc822\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n{body}"
    );
    let boundary = format!("b{}", body.len());
    format!(
        "Content-Type: multipart/mixed; boundary={boundary}\r\n\r\n--{boundary}\r\n{part}\r\n--{boundary}--\r\n"
    )
}

#[test]
fn deeply_nested_messages_are_not_read_in_any_encoding() {
    let deep = nested(30_000);
    let twice = attached(&attached(&deep, "base64"), "base64");
    for body in [
        nested(100_000),
        attached(&deep, "base64"),
        attached(&deep, "quoted-printable"),
        twice,
        deep,
    ] {
        let mail = format!("{HEAD}{body}").into_bytes();
        assert_eq!(
            reasons(&scanner().scan("deep.eml", &mail)),
            [Reason::TooDeep],
            "{}",
            &body[..200]
        );
        assert!(scanner().transcribe("deep.eml", &mail, 1000).is_partial);
        assert_eq!(
            (request::text_in("deep.eml", &mail), attachments::in_mail(&mail)),
            (None, vec![])
        );
    }
}

#[test]
fn forwarded_messages_are_still_read() {
    let side_by_side = format!("--b\r\n{}", nested(1)).repeat(300);
    let many = format!("Content-Type: multipart/mixed; boundary=b\r\n\r\n{side_by_side}--b--\r\n");
    for body in
        [nested(5), attached(&nested(2), "base64"), attached(&nested(2), "quoted-printable"), many]
    {
        let report = scanner().scan("forwarded.eml", format!("{HEAD}{body}").as_bytes());
        assert_eq!(reasons(&report), [], "{}", &body[..100]);
        assert!(of(&report, "personal.email").iter().any(|it| it.location.path.len() > 1));
    }
}

#[test]
fn a_long_cell_that_is_filled_down_is_too_large() {
    let workbook = generated("filled-down.xlsx");
    let report = scanner().scan("filled-down.xlsx", &workbook);
    assert_eq!(reasons(&report), [Reason::TooLarge]);
    assert!(of(&report, "file.bomb")[0].why.starts_with("File exceeds"));
    assert!(scanner().transcribe("filled-down.xlsx", &workbook, 1000).is_partial);
}

#[test]
fn the_pages_of_a_file_share_one_budget() {
    let report = scanner().scan("forms-pages.pdf", &generated("forms-pages.pdf"));
    let parts = Vec::from_iter(report.not_read.iter().filter_map(|entry| entry.part.as_deref()));
    assert!(parts.len() < 100 && parts.iter().any(|part| part.ends_with(" to 500")), "{parts:?}");
}

#[test]
fn an_oversized_image_is_not_called_an_archive() {
    let report = scanner().scan("claimed.png", &generated("claimed.png"));
    let finding = of(&report, "file.bomb")[0];
    assert!(
        finding.why.starts_with("Image") && finding.what.starts_with("Scale it down"),
        "{finding:?}"
    );
    let report = scanner().scan("huge-image.pdf", &generated("huge-image.pdf"));
    assert!(of(&report, "file.bomb")[0].why.starts_with("Content inside this file"));
    let report = scanner().scan("deep.gz", &generated("deep.gz"));
    assert!(of(&report, "file.bomb")[0].why.starts_with("Archive"));
}

/// The service scans and indexes in one pass, in another process, and its report must be the contractor's byte for byte.
#[test]
fn one_read_gives_the_same_report_and_text_and_survives_json() {
    let mut folders =
        vec![std::path::PathBuf::from(concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/samples"))];
    folders.extend(
        ["pdf", "ooxml", "legacy"]
            .map(|name| concat!(env!("CARGO_MANIFEST_DIR"), "/tests/files/").to_owned() + name)
            .map(Into::into),
    );
    let (scanner, mut files) = (scanner(), vec![("sjis.txt".to_owned(), b"\x93\xfa\x96\x7b\x8c\xea\x82\xcc\x95\xb6\x8f\xcd\x82\xc5\x82\xb7\x81\x42 anna.berg@mail.com".to_vec())]);
    while let Some(folder) = folders.pop() {
        for path in
            fs::read_dir(folder).into_iter().flatten().map(|entry| entry.expect("an entry").path())
        {
            match fs::read(&path) {
                Ok(bytes) => files.push((
                    path.file_name().expect("a name").to_string_lossy().into_owned(),
                    bytes,
                )),
                Err(_) => folders.push(path),
            }
        }
    }
    assert!(files.len() > 40, "{}", files.len());
    for (name, bytes) in files {
        let (partial, text) = scanner.scan_and_transcribe(File::of(&name, &bytes), 1 << 20);
        let partial: Partial = serde_json::from_slice(&serde_json::to_vec(&partial).expect("JSON"))
            .expect("a partial report");
        assert!(
            partial.is_about(std::slice::from_ref(&name))
                && !partial.is_about(&["other".to_owned()]),
            "{name}"
        );
        assert_eq!(Report::of(&scanner, vec![partial]), scanner.scan(&name, &bytes), "{name}");
        assert_eq!(text, scanner.transcribe(&name, &bytes, 1 << 20), "{name}");
    }
}
