//! What the scanner sends to a name model, and what it makes of the answers.

use std::sync::{Arc, Mutex};

use attestry_scrub::recognize::{Label, Name, Recognizer, RecognizerError};

use crate::spans::texts;
use crate::support::scanner;

/// Labels some strings as organizations, and records what it reads.
#[derive(Debug)]
struct Scripted {
    answers: &'static [&'static str],
    read: Mutex<String>,
}

impl Recognizer for Scripted {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        self.read.lock().expect("a lock").push_str(text);
        let found = self.answers.iter().flat_map(|answer| text.match_indices(*answer));
        let label = Label::Organization;
        Ok(found.map(|(at, name)| Name { range: at..at + name.len(), label }).collect())
    }
}

/// The model's findings in a text, and what the model read.
fn scan<'t>(text: &'t str, answers: &'static [&'static str]) -> (Vec<&'t str>, String) {
    let model = Arc::new(Scripted { answers, read: Mutex::default() });
    let report = scanner().with_recognizer(model.clone()).scan("a", text.as_bytes());
    assert_eq!(report.digest(), scanner().scan("a", text.as_bytes()).digest());
    let read = model.read.lock().expect("a lock").clone();
    (texts(text, &report, |finding| finding.rule.starts_with("model.")), read)
}

#[test]
fn names_become_whole_words_without_fragments() {
    let text = "Vexlund's rivals lost. Apple, too.";
    assert_eq!(scan(text, &["xlund's", "Apple,"]).0, ["Vexlund", "Apple"]);
    assert_eq!(scan("Only Zyxa-Qorp lost.", &["Zyxa", "Qorp"]).0, ["Zyxa-Qorp"]);
}

#[test]
fn defined_terms_and_known_values_are_not_reported() {
    let text =
        "Under the Schema, Borrower and the CFO write to Anna Berg at Zyxa@mail.com or VX_Qorp.";
    let (names, read) = scan(text, &["Schema", "Borrower", "CFO", "Berg", "Zyxa", "Qorp"]);
    assert!(read.contains("Borrower"));
    assert_eq!(names, [""; 0]);
}

#[test]
fn ordinary_words_in_capitals_are_not_reported() {
    let text = "VEXLUND BANK\nAPPLICABLE LANGUAGE OF ZYXA\nThen Servicer pays it all.";
    let (names, read) = scan(text, &["Applicable Language", "Servicer"]);
    assert!(read.starts_with("Vexlund Bank\nApplicable Language"), "{read}");
    assert_eq!(names, [""; 0]);
}

#[test]
fn words_that_the_text_also_writes_in_lower_case_are_a_term_unless_unlisted() {
    let answers = &["Export Schedule", "Vexlund"];
    let text = "Vexlund won again.\nIt is all in Export Schedule now.\n";
    assert_eq!(scan(text, answers).0, ["Vexlund", "Export Schedule"]);
    assert_eq!(scan(&format!("{text}We export to vexlund too.\n"), answers).0, ["Vexlund"]);
}

#[test]
fn functions_and_keywords_are_no_names() {
    let text =
        "We use MMULT here, as in MMULT(A1:B2,C1:D2), with lessThanOrEqual for eVexa and ZYXA(UK).";
    assert_eq!(scan(text, &["MMULT", "lessThanOrEqual", "eVexa", "ZYXA"]).0, ["eVexa", "ZYXA"]);
}

#[test]
fn a_repeated_line_is_read_once_and_reported_everywhere() {
    let text = "Vexlund won again.\n".repeat(3);
    let (names, read) = scan(&text, &["Vexlund"]);
    assert_eq!((names.len(), read.as_str()), (3, "Vexlund won again.\n"));
}

#[test]
fn cells_are_read_one_by_one_and_code_not_at_all() {
    let (names, read) = scan("item,amount\n\"Vexlund\",12\nTotal,12\n", &["Vexlund"]);
    assert_eq!((names, read.as_str()), (vec!["Vexlund"], "Vexlund\n"));
    let code = "// Uses Vexlund\nuse vexlund::Client;\nlet a = Vexlund::new();\n";
    assert_eq!(scan(code, &["Vexlund"]), (Vec::new(), String::new()));
}

#[test]
fn answers_outside_the_text_are_ignored() {
    #[derive(Debug)]
    struct Wild;
    impl Recognizer for Wild {
        fn names(&self, _: &str) -> Result<Vec<Name>, RecognizerError> {
            let ranges = [(1, 3), (4, 2), (900, 901), (usize::MAX, 0)];
            Ok(ranges.map(|(start, end)| Name { range: start..end, label: Label::Person }).into())
        }
    }
    let report = scanner().with_recognizer(Arc::new(Wild)).scan("a", "Ézyxa won".as_bytes());
    assert_eq!(report.model_findings().count(), 0);
}
