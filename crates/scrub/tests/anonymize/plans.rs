//! Plans as people edit and save them.

use attestry_scrub::anonymize::{Action, EntityKind, PlanError};
use attestry_scrub::recognize::{Label, Name, Recognizer, RecognizerError};
use attestry_scrub::{Copier, File, Plan, Severity};

use super::{stand_in, text};
use crate::support::{plan_of, scanner};

const MEMO: &[u8] = b"Dear Dr. Anna Berg, write to a.berg@nordwind.de. Berg is on +49 30 901820.\n";

fn files() -> Vec<File<'static>> {
    vec![File::of("memo.txt", MEMO)]
}

#[test]
fn a_plan_has_one_row_for_each_entity_with_count_and_context() {
    let plan = scanner().plan(files());
    let rows: Vec<_> =
        plan.rows.iter().map(|row| (row.kind, row.value.as_str(), row.count)).collect();
    let expected = [
        (EntityKind::Person, "Anna Berg", 2),
        (EntityKind::Email, "a.berg@nordwind.de", 1),
        (EntityKind::Phone, "+49 30 901820", 1),
    ];
    assert_eq!(rows, expected);
    assert!(plan.rows[0].context.contains("write to"), "{plan:?}");
    assert_eq!(plan, scanner().plan(files()));
    assert_eq!(scanner().extend_plan(plan.clone(), files), Ok(plan));
}

#[test]
fn a_plan_is_read_however_it_was_saved() {
    let mut plan = plan_of(&["Jürgen Müller=Toby Ashford", "0042 1337 99=9990 1234 56"]);
    plan.rows[0].context = "=HYPERLINK(1)".to_owned();
    let csv = String::from_utf8(plan.to_csv()).expect("UTF-8");
    assert!(csv.contains(",'=HYPERLINK") && csv.contains(",'0042"), "{csv}");
    let wide: Vec<u8> = csv.replace(',', "\t").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let windows: Vec<u8> = csv.chars().skip(1).map(|c| u8::try_from(c).expect("Latin-1")).collect();
    for saved in [
        csv.as_bytes(),
        csv.replace('\n', "\r\n").as_bytes(),
        csv.replace('\n', "\r").as_bytes(),
        csv.replace(',', ";").replace('\u{feff}', "sep=;\n").as_bytes(),
        format!("{},,,,,,\n\n", csv.replace("replace", " Replace ").replace("kind", "Kind"))
            .as_bytes(),
        wide.as_slice(),
        windows.as_slice(),
    ] {
        assert!(Plan::is_plan(saved));
        assert_eq!(Plan::parse(saved).as_ref(), Ok(&plan), "{}", String::from_utf8_lossy(saved));
    }
}

#[test]
fn a_row_that_cannot_be_carried_out_is_named() {
    for (row, problem) in [
        ("person,Anna Berg,keep,,", "give a reason"),
        ("person,Anna Berg,delete,,", "replace, redact or keep"),
        ("animal,Anna Berg,redact,,", "one of: person"),
        ("person,,redact,,", "at least two characters"),
        ("identifier,4.11111E+15,redact,,", "rounded"),
        ("person,Anna Berg,replace,<b>,", "cannot contain"),
        ("organization,Acme, Inc.,replace,Other,x", "more cells"),
    ] {
        let csv = format!("kind,value,action,stand-in,reason\nterm,Kestrel,redact,,\n{row}\n");
        let error = Plan::parse(csv.as_bytes()).expect_err(row).to_string();
        assert!(error.starts_with("row 3: ") && error.contains(problem), "{error}");
    }
    assert_eq!(Plan::parse(b"name,amount\nAnna,3\n"), Err(PlanError::Header));
    let scanner = scanner();
    let swapped = plan_of(&["Anna Berg=Eva Fink", "Eva Fink=Anna Berg"]);
    let error = Copier::new(&scanner).with_plan(&swapped).expect_err("a swap").to_string();
    assert!(error.contains("contains the value of row 3"), "{error}");
}

#[test]
fn decisions_are_carried_out_and_survive_another_scan() {
    let csv = "kind,value,action,stand-in,reason\n\
               person,Anna Berg,replace,Maren Holloway,\n\
               email,a.berg@nordwind.de,keep,,A public address\n\
               phone,+49 30 901820,redact,,\n\
               term,write to,replace,,\n";
    let scanner = scanner();
    let plan =
        scanner.extend_plan(Plan::parse(csv.as_bytes()).expect("a plan"), files).expect("a plan");
    assert_eq!(
        plan.rows.iter().map(|row| row.action).collect::<Vec<_>>(),
        [Action::Replace, Action::Keep, Action::Redact, Action::Replace]
    );
    let copied =
        Copier::new(&scanner).with_plan(&plan).expect("a sound plan").copy("memo.txt", MEMO);
    let term = stand_in(&plan, "write to");
    let expected =
        format!("Dear Dr. Maren Holloway, {term} a.berg@nordwind.de. Holloway is on [REDACTED].\n");
    assert_eq!(text(&copied), expected);
    let (report, kept) =
        scanner.scan_with_plan(vec![File::of("memo.txt", expected.as_bytes())], &plan);
    let blocking: Vec<&str> = report.blocking(Severity::High).ids().collect();
    assert_eq!(
        kept.iter().map(|it| (it.id.as_str(), it.row)).collect::<Vec<_>>(),
        [(blocking[0], 1)]
    );
}

#[test]
fn different_values_get_different_stand_ins() {
    let rows: String =
        (0..600).map(|n| format!("user{n}@corp{}.com,{}\n", n % 7, 20_000_000 + n * 7)).collect();
    let table = format!("email,account number\n{rows}");
    let (_, copied) = super::anonymize(&scanner(), "accounts.csv", table.as_bytes());
    let cells: std::collections::BTreeSet<&str> =
        text(&copied).lines().skip(1).flat_map(|line| line.split(',')).collect();
    assert_eq!(cells.len(), 1_200);
    assert!(cells.iter().all(|cell| !rows.contains(cell)));
}

/// A model that is as wrong as real ones are.
#[derive(Debug)]
struct Hasty;

impl Recognizer for Hasty {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        let known = [("Hi Zorvan", Label::Person), ("MNOK", Label::Organization)];
        let name = |(name, label): (&str, Label)| {
            text.find(name).map(|at| Name { range: at..at + name.len(), label })
        };
        Ok(known.into_iter().filter_map(name).collect())
    }
}

#[test]
fn greetings_and_currencies_are_no_names() {
    let scanner = scanner().with_recognizer(std::sync::Arc::new(Hasty));
    let memo = b"Hi Zorvan, the new store will cost us about 14 MNOK in the first year.\n";
    let (plan, copied) = super::anonymize(&scanner, "a.txt", memo);
    let name = stand_in(&plan, "Zorvan");
    let expected =
        format!("Hi {name}, the new store will cost us about 14 MNOK in the first year.\n");
    assert_eq!(text(&copied), expected);
}

#[test]
fn a_company_does_not_keep_the_name_of_a_planned_person() {
    let csv =
        "kind,value,action\nperson,Brook,replace\norganization,Halden & Brook Foods SA,replace\n";
    let plan = Plan::parse(csv.as_bytes()).expect("a plan");
    let plan = scanner().extend_plan(plan, Vec::new).expect("a plan");
    let (person, company) = (stand_in(&plan, "Brook"), stand_in(&plan, "Halden & Brook Foods SA"));
    assert!(company.contains(&format!("& {person} ")), "{company}");
}
