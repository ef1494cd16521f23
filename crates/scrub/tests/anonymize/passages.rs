//! A decision has a place, and is checked in the finished copy.

use attestry_scrub::anonymize::{Action, Group};
use attestry_scrub::second_reader::answer;
use attestry_scrub::{Copied, Copier, File, Plan, Scanner};
use proptest::prelude::any;
use proptest::strategy::{Strategy as _, ValueTree as _};
use proptest::test_runner::TestRunner;
use serde_json::json;

use super::{listing, stand_in, text};

fn received(scanner: &Scanner, copied: &Copied) -> String {
    let bytes = copied.bytes.as_deref().unwrap_or_else(|| panic!("{:?}", copied.notes));
    scanner.text_of_copy(&copied.name, bytes).body
}

pub(super) fn copy_and_check(
    scanner: &Scanner,
    plan: &mut Plan,
    name: &str,
    bytes: &[u8],
) -> Copied {
    let copied = Copier::new(scanner).with_plan(plan).expect("a sound plan").copy(name, bytes);
    let mut check = scanner.decision_check(plan).expect("a small plan");
    check.add(plan, name, &received(scanner, &copied), &copied.replaced);
    check.finish(plan);
    copied
}

/// One file with its plan and its latest copy.
struct Work<'w> {
    scanner: Scanner,
    name: &'w str,
    bytes: &'w [u8],
    plan: Plan,
    copied: Copied,
}

impl<'w> Work<'w> {
    fn new(name: &'w str, bytes: &'w [u8]) -> Self {
        let scanner = listing("Brinewell Pumps Ltd");
        let mut plan = scanner.plan(vec![File::of(name, bytes)]);
        let copied = copy_and_check(&scanner, &mut plan, name, bytes);
        Self { scanner, name, bytes, plan, copied }
    }

    fn received(&self) -> String {
        received(&self.scanner, &self.copied)
    }

    /// Has the second reader quote these words of the copy, and accepts its wordings through the plan's file.
    fn accept(&mut self, quoted: &[(String, String)]) {
        let passages = quoted.iter().map(|(quote, wording)| json!({ "quote": quote, "kind": "trade-secret", "wording": wording }));
        let said = json!({ "client": "", "passages": Vec::from_iter(passages) }).to_string();
        let response = json!({ "choices": [{ "message": { "content": said } }] }).to_string();
        for mut passage in
            answer(response.as_bytes(), &self.received()).expect("an answer").passages
        {
            self.name.clone_into(&mut passage.original);
            passage.suggest_in(&mut self.plan);
        }
        for row in self.plan.rows.iter_mut().filter(|row| row.group() == Some(Group::Passage)) {
            (row.action, row.is_suggestion) = (Action::Replace, false);
        }
        let saved = Plan::parse(&self.plan.to_csv()).expect("a plan file");
        self.plan = self
            .scanner
            .extend_plan(saved, || vec![File::of(self.name, self.bytes)])
            .expect("a plan");
        self.copied = copy_and_check(&self.scanner, &mut self.plan, self.name, self.bytes);
    }

    fn unapplied(&self) -> Vec<&str> {
        let rows = self.plan.rows.iter().filter(|row| row.group() == Some(Group::Unapplied));
        rows.map(|row| row.value.as_str()).collect()
    }
}

#[test]
fn a_wording_replaces_its_quote_also_if_that_has_a_stand_in() {
    let memo = b"Brinewell Pumps Ltd holds the patent. It was lodged by Brinewell on 9 June 2014, ahead of rivals.";
    let mut work = Work::new("memo.txt", memo);
    let whole = stand_in(&work.plan, "Brinewell Pumps Ltd").to_owned();
    let short = whole.split(' ').next().unwrap();
    work.accept(&[(
        format!("lodged by {short} on 9 June 2014"),
        format!("lodged by {short} years ago"),
    )]);
    assert_eq!(
        text(&work.copied),
        format!("{whole} holds the patent. It was lodged by {short} years ago, ahead of rivals.")
    );

    let charter = b"It joined the Open Harbor Freight Foundation (the \"OHFF\"). Its charter says that every member of the OHFF must ship under one flag by winter.";
    for (name, bytes) in
        [("a.txt", &charter[..]), ("a.pdf", &super::copies::file("reader-no-effect.pdf"))]
    {
        let mut work = Work::new(name, bytes);
        let before = work.received();
        let quote = before[before.find("every member").unwrap()..before.find("flag").unwrap() + 4]
            .to_owned();
        assert!(!quote.contains("OHFF"));
        work.accept(&[(quote, "members share a flag".to_owned())]);
        let copy = work.received();
        assert!(copy.contains("members share a flag") && !copy.contains("one flag"), "{copy}");
        assert_eq!(work.unapplied(), [""; 0]);
    }
}

#[test]
fn a_wording_applies_only_where_it_was_quoted_and_other_places_are_listed() {
    let mut work =
        Work::new("a.txt", b"We sell Aquilon. The Aquilon software ships with the Aquilon manual.");
    work.accept(&[("Aquilon".to_owned(), "the software".to_owned())]);
    assert_eq!(
        text(&work.copied),
        "We sell the software. The Aquilon software ships with the Aquilon manual."
    );
    assert!(work.plan.suggestions().iter().any(|row| row.value == "Aquilon"));
}

#[test]
fn a_formula_does_not_put_a_replaced_passage_together_again() {
    const SHEET: &str = "xl/worksheets/sheet1.xml";
    let mut book = super::parts(&super::copies::file("next-cell.xlsx"));
    let row = r#"<row r="9"><c r="A9" t="str"><f>"the sole "&amp;"navy vendor"</f><v>the sole navy vendor</v></c></row></sheetData>"#;
    let sheet = String::from_utf8_lossy(&book[SHEET]).replace("</sheetData>", row);
    book.insert(SHEET.to_owned(), sheet.into_bytes());
    let book = super::package(&book);
    let open = br#"<?xml version="1.0"?><office:document xmlns:office="urn:oasis:names:tc:opendocument:xmlns:office:1.0" xmlns:table="urn:oasis:names:tc:opendocument:xmlns:table:1.0" xmlns:text="urn:oasis:names:tc:opendocument:xmlns:text:1.0" office:mimetype="application/vnd.oasis.opendocument.spreadsheet"><office:body><office:spreadsheet><table:table table:name="A"><table:table-row><table:table-cell table:formula="of:=&quot;the sole &quot;&amp;&quot;navy vendor&quot;" office:value-type="string" office:string-value="the sole navy vendor"><text:p>the sole navy vendor</text:p></table:table-cell></table:table-row></table:table></office:spreadsheet></office:body></office:document>"#;
    for (name, bytes) in [("a.xlsx", &book[..]), ("a.fods", open)] {
        let mut work = Work::new(name, bytes);
        work.accept(&[("sole navy vendor".to_owned(), "firm".to_owned())]);
        assert!(
            work.received().contains("the firm") && !super::has(&work.copied, "navy"),
            "{name}"
        );
    }
}

#[test]
fn a_passage_whose_stand_in_has_changed_is_reported() {
    let memo = b"Our client Brinewell Pumps Ltd went bankrupt in May of that year.";
    for (from, to, left) in [("", " went bankrupt", "went bankrupt"), ("client ", "", "client")] {
        let mut work = Work::new("a.txt", memo);
        let name = stand_in(&work.plan, "Brinewell Pumps Ltd").to_owned();
        work.accept(&[(format!("{from}{name}{to}"), "thing".to_owned())]);
        assert!(!text(&work.copied).contains(left));
        work.plan.rows[0].stand_in = "Omega Tools Inc".to_owned();
        work.accept(&[]);
        assert_eq!(work.unapplied(), [left]);
    }
}

#[test]
fn a_passage_that_an_earlier_copy_has_lost_is_not_reported() {
    let mut work =
        Work::new("a.txt", b"We own a deep mine near the coast. Nobody likes the deep mine much.");
    work.accept(&[("deep mine".to_owned(), "site".to_owned())]);
    let earlier = work.copied.bytes.clone().unwrap();
    let again = copy_and_check(&work.scanner, &mut work.plan, "a.txt", &earlier);
    assert_eq!((again.bytes.as_ref(), work.unapplied().len()), (Some(&earlier), 0));
}

#[test]
fn the_reader_gets_the_text_that_a_file_has_without_displaying_it() {
    const SHEET: &str = "xl/worksheets/sheet1.xml";
    let mut book = super::parts(&super::copies::file("next-cell.xlsx"));
    let more = r#"<row r="9"><c r="A9" t="str"><f>IF(1,"no","royal dairy")</f><v>no</v></c></row></sheetData>
        <dataValidations><dataValidation sqref="A1" prompt="navy vendor"/></dataValidations>"#;
    let sheet = String::from_utf8_lossy(&book[SHEET]).replace("</sheetData>", more);
    book.insert(SHEET.to_owned(), sheet.into_bytes());
    let page = br#"<html><body><!-- royal dairy --><p title="navy vendor">Hello</p></body></html>"#;
    for (name, bytes) in [("a.xlsx", &super::package(&book)[..]), ("a.html", page)] {
        let received = Work::new(name, bytes).received();
        assert!(received.contains("royal dairy") && received.contains("navy vendor"), "{received}");
    }
}

#[test]
fn a_file_name_is_read_and_can_be_reworded() {
    let mut work = Work::new("Zorvanta takeover draft.txt", b"We have no remarks.");
    assert!(work.received().starts_with("⟦Zorvanta takeover draft.txt⟧\n"));
    work.accept(&[("Zorvanta takeover".to_owned(), "deal".to_owned())]);
    assert_eq!((work.copied.name.as_str(), work.unapplied().len()), ("deal draft.txt", 0));
}

#[test]
fn a_row_without_a_place_applies_everywhere_and_a_placed_one_has_a_kind_of_its_own() {
    let (scanner, memo) = (listing("Brinewell"), b"We use a cold press. A cold press is slow.");
    let old = "kind,value,action,stand-in,reason\nterm,cold press,replace,machine,\n";
    let mut plan = Plan::parse(old.as_bytes()).unwrap();
    let copied = copy_and_check(&scanner, &mut plan, "a.txt", memo);
    assert_eq!(text(&copied), "We use a machine. A machine is slow.");
    let mut work = Work::new("a.txt", memo);
    work.accept(&[("cold press".to_owned(), "machine".to_owned())]);
    assert!(String::from_utf8(work.plan.to_csv()).unwrap().contains("\npassage,cold press,"));
}

const SAMPLES: [&str; 12] = [
    "ooxml/plain.docx",
    "ooxml/office.docx",
    "ooxml/plain.pptx",
    "ooxml/plain.xlsx",
    "ooxml/formats.xlsx",
    "legacy/plain.odt",
    "legacy/plain.ods",
    "pdf/office.pdf",
    "msg/plain.msg",
    "cases/parties/code/README.md",
    "cases/parties/engagement/Halvorsen_WC_Model.xlsx",
    "cases/parties/engagement/Halvorsen Freight - WC memo (PR final).docx",
];

fn letters(text: &str) -> String {
    text.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "")
}

/// Accepts random passages in each sample. Returns how many were replaced, and how many were reported.
fn decide_at_random(rounds: usize) -> (usize, usize) {
    let (mut runner, mut counts) = (TestRunner::deterministic(), (0, 0));
    let mut below =
        |limit: usize| any::<usize>().new_tree(&mut runner).expect("a number").current() % limit;
    for sample in SAMPLES.iter().cycle().take(rounds * SAMPLES.len()) {
        let bytes = std::fs::read(format!("{}/tests/files/{sample}", env!("CARGO_MANIFEST_DIR")))
            .expect("a sample");
        let mut work = Work::new(sample.rsplit('/').next().expect("a name"), &bytes);
        let before = work.received();
        let lines = before
            .split("⟦other text")
            .next()
            .unwrap_or_default()
            .split(['\n', '\t'])
            .filter(|it| !it.starts_with('⟦') && it.contains(char::is_alphabetic));
        let (mut lines, mut quoted) = (Vec::from_iter(lines), Vec::new());
        for wording in ["vaguer", "blander", "plainer"] {
            let Some(line) = (!lines.is_empty()).then(|| lines.remove(below(lines.len()))) else {
                break;
            };
            let words = Vec::from_iter(line.split(' '));
            let first = below(words.len());
            let quote = words[first..words.len().min(first + 1 + below(6))].join(" ");
            // A quote that occurs once has one right result.
            if letters(&quote).len() > 3 && letters(&before).matches(&letters(&quote)).count() == 1
            {
                quoted.push((quote, wording.to_owned()));
            }
        }
        work.accept(&quoted);
        let (mut expected, unapplied) =
            (letters(&before), Vec::from_iter(work.unapplied().into_iter().map(letters)));
        for (quote, wording) in &quoted {
            if unapplied.contains(&letters(quote)) {
                counts.1 += 1;
            } else {
                expected = expected.replace(&letters(quote), wording);
                counts.0 += 1;
            }
        }
        assert_eq!(letters(&work.received()), expected, "{sample}: {quoted:?}");
    }
    counts
}

#[test]
fn each_random_decision_is_in_the_copy_or_reported_and_nothing_else_changes() {
    let (replaced, reported) = decide_at_random(2);
    assert!(replaced > 20 && replaced > 5 * reported, "{replaced} replaced, {reported} reported");
}
