//! The plan is made from what the recipient of a copy reads, and a guess never edits data.

use std::sync::Arc;

use attestry_scrub::anonymize::{Action, Group};
use attestry_scrub::recognize::Label;
use attestry_scrub::{Copied, File, Plan, Scanner};

use super::{Credulous, anonymize, listing, parts, stand_in, text};

const CLIENT: &str = "Brinewell Pumps Ltd";

pub(super) fn file(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/tests/files/cases/copies/{name}", env!("CARGO_MANIFEST_DIR")))
        .expect("a test file")
}

fn received(scanner: &Scanner, copied: &Copied) -> String {
    scanner.text_of_copy(&copied.name, copied.bytes.as_deref().expect("a copy")).body
}

fn listed(plan: &Plan) -> Vec<&str> {
    plan.suggestions().iter().map(|row| row.value.as_str()).collect()
}

fn credulous() -> Scanner {
    listing(CLIENT).with_recognizer(Arc::new(Credulous(Label::Person)))
}

fn all_parts(copied: &Copied) -> String {
    let parts = parts(copied.bytes.as_deref().expect("a copy"));
    parts.values().map(|it| String::from_utf8_lossy(it)).collect()
}

#[test]
fn cell_addresses_and_dropped_headers_are_not_listed() {
    let mail = b"From: odile@brinewell.com\nTo: sales@brinewell.com\nSubject: Budget\nX-Folder: \\Zorvanta\\Quillmere\n\nThe budget is approved.\n";
    for (name, bytes) in [("a.xlsx", &file("formulas.xlsx")[..]), ("a.eml", mail)] {
        assert_eq!(listed(&anonymize(&listing(CLIENT), name, bytes).0), [""; 0], "{name}");
    }
}

#[test]
fn a_listed_name_leaves_a_style_and_is_not_found_in_a_formula() {
    let (_, copied) = anonymize(&listing("Brinewell"), "a.xlsx", &file("slicer-style.xlsx"));
    assert!(!all_parts(&copied).contains("Brinewell"));
    let (_, copied) = anonymize(&listing("K300"), "a.xlsx", &file("product-code.xlsx"));
    let copy = all_parts(&copied);
    assert!(copy.contains("K30*0.5") && !copy.contains("K300"), "{copy}");
}

#[test]
fn a_listed_name_that_stays_in_a_file_name_or_is_clipped_is_reported() {
    for (term, name, content, form) in [
        (
            "Resilience Castings Limited",
            "resilience.txt",
            "Resilience Castings Limited had a good year.",
            "resilience",
        ),
        (
            "Hollow Oregon",
            "a.md",
            "Hollow Oregon keeps its stack in the cluster `hollowo-staging`.",
            "hollowo",
        ),
        ("Jarrow & Jessop", "2025_JNJ_PLAN.txt", "Jarrow & Jessop had a good year.", "jnj"),
        ("Open Source Quarrying Foundation", "osqua_guide.txt", "The year was good.", "osqua"),
        ("Microtherm Ltd", "MCTM model.txt", "Microtherm Ltd had a good year.", "mctm"),
    ] {
        let scanner = listing(term);
        let (mut plan, copied) = anonymize(&scanner, name, content.as_bytes());
        let mut check = scanner.name_check(&plan);
        check.add(&copied.name, &scanner.text_of_copy(&copied.name, text(&copied).as_bytes()));
        check.finish(&mut plan);
        let named = plan.rows.iter().filter(|row| row.group() == Some(Group::Named));
        assert_eq!(Vec::from_iter(named.map(|row| row.value.to_lowercase())), [form]);
    }
}

#[test]
fn a_listed_name_that_is_found_nowhere_is_reported() {
    let scan = file("underlined-scan.pdf");
    let survey = listing(CLIENT).survey(Plan::default(), || vec![File::of("a.pdf", &scan[..])]);
    assert_eq!(survey.unwrap().not_found, [CLIENT]);
}

#[test]
fn a_ticker_an_account_and_a_joined_name_go_with_their_party() {
    let (_, copied) = anonymize(
        &listing("QUARVEX"),
        "a.txt",
        b"QUARVEX Corporation (QRVX) rose. We regressed QRVX on the index.",
    );
    assert!(!text(&copied).contains("QRVX"), "{}", text(&copied));
    let links = b"See https://github.com/zorvq-org/platform/pull/12 and https://7k7q.freshdesk.com/a/tickets/5 now.";
    let (_, copied) = anonymize(&listing(CLIENT), "a.txt", links);
    assert!(
        ["7k7q", "zorvq"].iter().all(|it| !text(&copied).contains(it))
            && text(&copied).contains(".freshdesk.com/a/")
    );
    let joined = b"The TideLedger Project publishes a checklist. See https://www.tideledgerproject.org/start for more.";
    let (plan, copied) = anonymize(&listing("TideLedger"), "a.txt", joined);
    let start = format!("The {} Project publishes", stand_in(&plan, "TideLedger"));
    assert!(
        text(&copied).starts_with(&start) && !text(&copied).contains("tide"),
        "{}",
        text(&copied)
    );
}

#[test]
fn a_guess_edits_no_date_and_no_name_spans_two_cells() {
    let scanner = credulous();
    let (plan, copied) = anonymize(&scanner, "a.xlsx", &file("next-cell.xlsx"));
    assert!(plan.rows.iter().all(|row| !row.value.contains(['\n', '\t'])));
    assert!(received(&scanner, &copied).contains("United States of America\n"), "{plan:#?}");
    let (_, copied) = anonymize(&scanner, "a.pdf", &file("month.pdf"));
    assert!(received(&scanner, &copied).contains("9. Mai 2019"));
}

#[test]
fn roles_products_and_standard_logins_stay() {
    let mail = "From: Odile Tarrow <odile@brinewell.com>\nTo: toolsmith-bugzilla@brinewell.com\nSubject: A bug\n\n\
        Bugzilla drops a line. I reported it at https://www.bugzilla.org/issues/77 today.\n";
    let runbook = "Log in with `ssh ec2-user@ec2-10-1-2-3.eu-west-1.compute.amazonaws.com`, or `ssh ec2-user@xx.xx.xx.xx`.";
    let board = "Vorstand: Joachim Tessel (Vorsitz),\nMarlies Obermark\n";
    for (name, content, stays, goes) in [
        ("a.eml", mail, ["Bugzilla drops", "www.bugzilla.org"], ["toolsmith", "Tarrow"]),
        (
            "a.md",
            runbook,
            ["ec2-user@xx.xx.xx.xx", ".compute.amazonaws.com"],
            ["10-1-2-3", "ec2-10"],
        ),
        ("a.txt", board, ["(Vorsitz)", "Vorstand"], ["Tessel", "Joachim"]),
    ] {
        let (scanner, bytes) = (listing(CLIENT), content.as_bytes());
        let mut plan = scanner.plan(vec![File::of(name, bytes)]);
        let copied = super::passages::copy_and_check(&scanner, &mut plan, name, bytes);
        let copy = text(&copied);
        assert!(
            stays.iter().all(|it| copy.contains(it)) && !goes.iter().any(|it| copy.contains(it)),
            "{copy}"
        );
    }
}

#[test]
fn the_unusual_values_of_a_column_are_one_item_with_one_decision() {
    let sites = ('a'..='t').map(|it| format!("Zorv{it}nthex,{}\n", it as u8));
    let table = format!("Site,Tons\n{}", String::from_iter(sites));
    let (scanner, files) = (listing(CLIENT), || vec![File::of("a.csv", table.as_bytes())]);
    let plan = scanner.plan(files());
    assert_eq!(
        plan.rows.iter().filter(|row| row.group() == Some(Group::Column)).count(),
        20,
        "{plan:#?}"
    );
    let csv = String::from_utf8(plan.to_csv()).unwrap();
    assert_eq!(csv.matches(",suggest,").count(), 1, "{csv}");
    let decided = Plan::parse(csv.replace(",suggest,", ",replace,").as_bytes()).unwrap();
    let mut decided = scanner.extend_plan(decided, files).unwrap();
    assert!(decided.rows.iter().all(|row| row.action == Action::Replace));
    let copied = super::passages::copy_and_check(&scanner, &mut decided, "a.csv", table.as_bytes());
    assert!(
        !text(&copied).contains("Zorv") && text(&copied).contains(",116\n"),
        "{}",
        text(&copied)
    );
}

#[test]
fn a_house_number_is_no_address_and_a_year_in_a_namespace_blocks_no_copy() {
    let (plan, _) = anonymize(
        &listing(CLIENT),
        "a.csv",
        b"Name,Address\nDepot,2006\nYard,12 Mill Road\nShop,4 High Street\n",
    );
    assert!(plan.rows.iter().all(|row| row.value != "2006"), "{plan:#?}");
    let mut plan = Plan::parse(b"kind,value,action\nterm,2006,redact\n").unwrap();
    super::passages::copy_and_check(&listing(CLIENT), &mut plan, "a.xlsx", &file("formulas.xlsx"));
}

#[test]
fn a_count_in_a_cell_and_the_account_of_a_tool_stay() {
    let table = "Project,Cost\n57 CBM Wells located in Campbell County,900\nTunnel 1 Pump Station,400\n\
        2017 LIMITED-PURPOSE STREET MAINTENANCE AND PUBLIC TRANSPORTATION PERMANENT SALES TAX FUND,7\n";
    let script = "Install [tmux](https://github.com/tmux/tmux) with `brew install tmux`.\n";
    for (name, content) in [("a.csv", table), ("a.md", script)] {
        let (scanner, bytes) = (listing(CLIENT), content.as_bytes());
        let mut plan = scanner.plan(vec![File::of(name, bytes)]);
        assert_eq!(
            text(&super::passages::copy_and_check(&scanner, &mut plan, name, bytes)),
            content
        );
    }
}

#[test]
fn a_page_whose_content_cannot_be_parsed_has_no_copy() {
    let objects = [
        "<</Type/Catalog/Pages 2 0 R>>",
        "<</Type/Pages/Kids[3 0 R]/Count 1>>",
        "<</Type/Page/Parent 2 0 R/MediaBox[0 0 99 99]/Contents[4 0 R]>>",
        "<</Length 3>>\r\n\tstream\r\n\t0 0 9 9 re f\r\n\tendstream",
    ];
    let (mut pdf, mut table) = ("%PDF-1.3\n".to_owned(), String::new());
    for (at, object) in objects.iter().enumerate() {
        table += &format!("{:010} 00000 n \n", pdf.len());
        pdf += &format!("{} 0 obj\n{object}\nendobj\n", at + 1);
    }
    let pdf = format!(
        "{pdf}xref\n0 5\n0000000000 65535 f \n{table}trailer\n<</Size 5/Root 1 0 R>>\nstartxref\n{}\n%%EOF\n",
        pdf.len()
    );
    let scanner = listing(CLIENT);
    let copier = attestry_scrub::Copier::new(&scanner).with_plan(&Plan::default()).unwrap();
    let copied = copier.copy("a.pdf", pdf.as_bytes());
    assert!(
        copied.bytes.is_none() && copied.notes[0].message.contains("damaged"),
        "{:?}",
        copied.notes
    );
}

#[test]
fn a_name_without_declared_evidence_is_only_suggested() {
    let script = "#!/bin/sh\n# Install Rosetta on a new laptop, so that the older tools still work there.\nupdate --install-rosetta\n";
    let notes = "The office subscribes to Deskpass, which has desks in most cities. See https://www.deskpass.com/ for more.\n";
    let about = "Plinthora is the format in which we file. Each Plinthora has five modules, and a Plinthora is signed.\n";
    let table = "The team will produce the Ada TFLs for the study, and review them with the statistician.\n";
    let link = "We search with https://github.com/junegorv/fzq and save the result as univar-remove@1-r.txt in the folder.\n";
    for (name, content, label, guess) in [
        ("mac", script, Label::Person, None),
        ("a.md", script.split_once('\n').unwrap().1, Label::Person, Some("Rosetta")),
        ("a.txt", notes, Label::Organization, Some("Deskpass")),
        ("Plinthora.rtf.txt", about, Label::Organization, Some("Plinthora")),
        ("a.txt", table, Label::Person, None),
        ("a.txt", link, Label::Person, Some("junegorv")),
    ] {
        let scanner = listing(CLIENT).with_recognizer(Arc::new(Credulous(label)));
        let mut plan = scanner.plan(vec![File::of(name, content.as_bytes())]);
        let copied = super::passages::copy_and_check(&scanner, &mut plan, name, content.as_bytes());
        assert_eq!(text(&copied), content);
        assert!(
            guess.is_none_or(|guess| listed(&plan).iter().any(|it| it.contains(guess))),
            "{plan:#?}"
        );
    }
}

#[test]
fn the_name_of_an_empty_folder_is_read_and_anonymized() {
    let folder = "Brinewell buys Zorvanta/";
    let mut zip = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    zip.add_directory(folder, zip::write::SimpleFileOptions::default()).unwrap();
    let (mut tar, mut header) = (tar::Builder::new(Vec::new()), tar::Header::new_gnu());
    header.set_entry_type(tar::EntryType::Directory);
    header.set_size(0);
    tar.append_data(&mut header, folder, &b""[..]).unwrap();
    for (name, bytes) in
        [("a.zip", zip.finish().unwrap().into_inner()), ("a.tar", tar.into_inner().unwrap())]
    {
        let scanner = listing(CLIENT);
        let (plan, copied) = anonymize(&scanner, name, &bytes);
        let read = received(&scanner, &copied);
        assert!(read.contains("buys Zorvanta") && !read.contains("Brinewell"), "{read}");
        assert_eq!(listed(&plan), ["Zorvanta"]);
    }
}

#[test]
fn the_maker_of_a_format_can_be_the_client() {
    let mut book = parts(&file("formulas.xlsx"));
    let sheet = book.get_mut("xl/worksheets/sheet1.xml").unwrap();
    let namespace =
        "<worksheet xmlns:x14ac=\"http://schemas.microsoft.com/office/spreadsheetml/2009/9/ac\" ";
    let row = "<row r=\"900\"><c r=\"A900\" t=\"inlineStr\"><is><t>See https://www.microsoft.com/a</t></is></c></row></sheetData>";
    *sheet = String::from_utf8_lossy(sheet)
        .replace("<worksheet ", namespace)
        .replace("</sheetData>", row)
        .into_bytes();
    let scanner = listing("Microsoft Corporation");
    let (mut plan, copied) = anonymize(&scanner, "a.xlsx", &super::package(&book));
    assert!(
        all_parts(&copied).contains(namespace) && !all_parts(&copied).contains("www.microsoft")
    );
    let mut check = scanner.name_check(&plan);
    check.add("", &scanner.text_of_copy("a.xlsx", copied.bytes.as_deref().unwrap()));
    check.finish(&mut plan);
    assert!(
        listed(&plan).iter().all(|it| !it.contains("spreadsheetml") && !it.contains(".com")),
        "{plan:#?}"
    );
}

#[test]
fn what_only_begins_like_the_client_stays() {
    let rules = "Quarvex Group has two kinds of work. In a Quarvex Technical Project (QTP), the members write code, and each QTP has a lead.\n\
        The Builder Committer Group elects the Committers.\n\nManagement of Projects Within Quarvex Group\n";
    let model = "Energy Inventions LLC models the use of energy. Its source is the Annual Outlook, under Energy, which is public.\n";
    for (term, content, stays) in [
        (
            "Quarvex Group",
            rules,
            &["each QTP", "the Committers", "Management of Projects Within"][..],
        ),
        ("Energy Inventions LLC", model, &["under Energy,"]),
    ] {
        let scanner = listing(term).with_recognizer(Arc::new(Credulous(Label::Organization)));
        let (_, copied) = anonymize(&scanner, "a.txt", content.as_bytes());
        let copy = text(&copied);
        assert!(stays.iter().all(|it| copy.contains(it)) && !copy.contains(term), "{copy}");
    }
}

#[test]
fn a_listed_name_goes_although_ocr_has_broken_its_words() {
    let (_, copied) = anonymize(
        &listing("The Harbor Software Foundation"),
        "a.txt",
        b"To the Harbor Softw are F oundation, with thanks.",
    );
    assert!(!text(&copied).contains("Harbor"), "{}", text(&copied));
}

#[test]
fn a_name_in_the_alternative_text_of_a_picture_is_planned() {
    let mut memo = parts(&super::case("engagement/Halvorsen Freight - WC memo (PR final).docx"));
    let body = memo.get_mut("word/document.xml").unwrap();
    let picture = r#"<w:p><w:r><w:drawing><wp:inline xmlns:wp="http://schemas.openxmlformats.org/drawingml/2006/wordprocessingDrawing"><wp:docPr id="90" name="Picture 1" descr="C:\Users\Hallie Zorvanta\Templates\logo.png"/></wp:inline></w:drawing></w:r></w:p>"#;
    *body = String::from_utf8_lossy(body)
        .replacen("<w:body>", &format!("<w:body>{picture}"), 1)
        .into_bytes();
    let plan = listing(CLIENT).plan(vec![File::of("a.docx", super::package(&memo))]);
    assert!(plan.rows.iter().any(|row| row.value.contains("Zorvanta")), "{plan:#?}");
}

#[test]
fn an_accepted_form_of_a_listed_name_gets_the_stand_in_of_that_name() {
    let (scanner, memo) =
        (listing(CLIENT), b"Brinewell Pumps Ltd makes pumps. We agreed with Brinewell.");
    let files = || vec![File::of("a.txt", &memo[..])];
    for form in ["Brine well", "B r i n e w e l l", "Brine well Pumps"] {
        let mut plan = scanner.plan(files());
        let before = super::passages::copy_and_check(&scanner, &mut plan, "a.txt", memo);
        plan.rows.extend(
            Plan::parse(format!("kind,value,action\nterm,{form},replace\n").as_bytes())
                .unwrap()
                .rows,
        );
        let mut plan = scanner.extend_plan(plan, files).unwrap();
        assert_eq!(
            text(&super::passages::copy_and_check(&scanner, &mut plan, "a.txt", memo)),
            text(&before),
            "{form}"
        );
    }
}
