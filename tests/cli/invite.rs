//! `attestry invite --from`: lists as people save them.

use std::{
    fs,
    path::Path,
    process::{Command, Stdio},
};

use serde_json::{Value, json};

use crate::cli::{
    mail::MailServer,
    scene::Scene,
    support::{DONE, REFUSED, USAGE, attestry, finish, text},
    transcript::AT_A_TERMINAL,
};

/// A workbook with notes, a title, numeric and formatted IDs, a filtered row and a second list.
const WORKBOOK: &str = r#"
import openpyxl, sys
book = openpyxl.Workbook()
book.active.title = "Read me"
book.active.append(["Ask hr@example.org about this list"])
sheet = book.create_sheet("Current")
for row in [
    ["Contractors, spring"], [],
    ["Worker ID", "Last name", "First name", "E-Mail"],
    [123456789012, "Núñez", "María José", "mj@example.org"],
    [7, "Berg", "Anna", "anna@example.org"], [],
    [8, "Filtered", "Fay", "fay@example.org"],
    [9, "Typo", "Tom", "tom at example.org"],
]:
    sheet.append(row)
sheet["A5"].number_format = "0000"
sheet["D4"].hyperlink = "mailto:mj@example.org"
sheet.row_dimensions[7].hidden = True
sheet.column_dimensions["A"].hidden = True
former = book.create_sheet("Former")
former.append(["Name", "Email"])
former.append(["Otto", "otto@example.org"])
book.save(sys.argv[1])
"#;

pub fn write_workbook(path: &Path) {
    let python = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/.tools/venv/bin/python");
    assert!(Command::new(python).args(["-c", WORKBOOK]).arg(path).status().unwrap().success());
}

fn rows(answer: &Value) -> Value {
    let row = |it: &Value| json!([it["row"], it["name"], it["external_id"], it["status"]]);
    answer["rows"].as_array().unwrap().iter().map(row).collect()
}

#[test]
fn a_workbook_is_invited_once_and_invitations_are_resent() {
    let folder = tempfile::tempdir().unwrap();
    let settings = folder.path().join("mail.toml");
    let mut post = MailServer::start(&settings);
    let scene = Scene::with(&["--mail", text(&settings)]);
    write_workbook(&scene.path("list.xlsx"));
    let file = scene.at("list.xlsx");
    let refused = scene.run("admin", &["invite", "--from", &file]).exits(USAGE).json();
    assert!(refused["error"].as_str().unwrap().contains("Current, Former"), "{refused}");

    let invite = ["invite", "--from", &file, "--sheet", "current"];
    let run =
        |more: &[&str]| scene.run("admin", &[&invite[..], more].concat()).exits(REFUSED).json();
    let expected = |status: &str| {
        json!([
            [4, "María José Núñez", "123456789012", status],
            [5, "Anna Berg", "0007", status],
            [7, "Fay Filtered", "8", "error"],
            [8, "Tom Typo", "9", "error"],
        ])
    };
    assert_eq!(rows(&run(&["--dry-run"])), expected("new"));
    let invited = run(&[]);
    assert_eq!(rows(&invited), expected("invited"));
    assert_eq!(rows(&run(&[])), expected("already-invited"));
    let link = |answer: &Value, row: usize| {
        answer["rows"][row]["invitation"]["link"].as_str().unwrap().to_owned()
    };
    for _ in 0..2 {
        let mail = post.message();
        let row = usize::from(mail["to"][0] == "anna@example.org");
        assert!(mail["body"].as_str().unwrap().contains(&link(&invited, row)), "{mail}");
    }
    scene.enroll("maria", &link(&invited, 0));

    let resend = ["invite", "--resend", "--email", "Anna@example.org"];
    let resent = link(&scene.run("admin", &resend).exits(DONE).json(), 0);
    assert!(post.message()["body"].as_str().unwrap().contains(&resent));
    scene.enroll("anna", &resent);
    assert_eq!(rows(&run(&[])), expected("already-member"));
}

#[test]
fn without_a_mail_server_the_links_are_printed() {
    let scene = Scene::new();
    fs::write(scene.path("list.csv"), "Name;E-mail\nAnna;anna@example.org\n;ben@example.org\n")
        .unwrap();
    let (file, url, key) = (scene.at("list.csv"), scene.url(), scene.key("admin"));
    let caller = ["invite", "--server", &url, "--key", &key];
    let invite = |more: &[&str]| attestry(&[&caller[..], more].concat());
    let run = invite(&["--from", &file]).exits(REFUSED).says("no mail server");
    assert!(run.stdout.contains(&format!("anna@example.org  {url}/enroll#")), "{}", run.stdout);
    assert!(run.stdout.contains("row 3 (ben@example.org): the name is missing"), "{}", run.stdout);

    invite(&["--from", &scene.at("gone.csv")]).exits(USAGE).says("gone.csv");
    invite(&["--resend"]).exits(USAGE).says("--email");
    invite(&["--role", "legal", "--email", "a@example.org"]).exits(USAGE).says("--name");
    scene.run("me", &["invite", "--from", &file]).exits(REFUSED);
}

#[test]
fn a_list_gives_its_roles_in_the_administrators_own_program() {
    let scene = Scene::new();
    scene.open("pilot", "reviewed");
    scene.join("pilot", "admin", "eve");
    let list = "Name;Email;Role\nRosa;rosa@example.org;Reviewer\nCara;cara@example.org;\n";
    std::fs::write(scene.path("list.csv"), list).unwrap();
    let invite = |more: &[&str]| {
        let answer =
            scene.run("eve", &[&["invite", "--from", &scene.at("list.csv")], more].concat());
        answer.exits(DONE).json()["rows"].clone()
    };
    assert_eq!(invite(&["--dry-run", "--role", "auditor"])[0]["roles"], json!(["auditor"]));
    let rows = invite(&[]);
    assert_eq!(rows[1]["roles"], json!(["contractor"]));
    scene.enroll("rosa", rows[0]["invitation"]["link"].as_str().unwrap());
    let members = scene.run("eve", &["program", "members", "pilot"]).exits(DONE).json();
    assert!(members.to_string().contains(r#"["reviewer"]"#), "{members}");
}

#[test]
fn at_a_terminal_a_list_grants_staff_roles_only_after_a_confirmation() {
    let scene = Scene::new();
    scene.open("pilot", "reviewed");
    scene.join("pilot", "admin", "eve");
    let list = "Name,Email,Role\nAda,ada@example.org,Admin\nCara,cara@example.org,\n";
    fs::write(scene.path("list.csv"), list).unwrap();
    let answering = |answer: &str| {
        let mut command = Command::new("python3");
        command.args(["-c", AT_A_TERMINAL, r#""$PROGRAM" --json invite --from list.csv"#, answer]);
        command.current_dir(scene.path("")).env("PROGRAM", env!("CARGO_BIN_EXE_attestry"));
        command.env("ATTESTRY_SERVER", scene.url()).env("ATTESTRY_KEY", scene.key("eve"));
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        finish(command).says("row 2 (ada@example.org): admin")
    };
    let declined = answering("").exits(REFUSED);
    assert!(!declined.stderr.contains("cara@"), "{declined:?}");
    // An address that the first run had invited would get no new link.
    let rows = answering("y").exits(DONE).json()["rows"].clone();
    for (row, role) in [(0, "admin"), (1, "contractor")] {
        assert_eq!(rows[row]["roles"], json!([role]));
        assert!(rows[row]["invitation"]["link"].is_string(), "{rows}");
    }
}
