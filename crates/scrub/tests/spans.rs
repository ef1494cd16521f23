//! The rules find a value, and exactly the value: the anonymizer replaces that span.

use attestry_scrub::{Finding, Report, RuleSet, Scanner, Severity};

use crate::support::{rule_files, scanner};

/// A text file of the cases.
pub fn case(name: &str) -> String {
    let path = format!("{}/tests/files/cases/{name}", env!("CARGO_MANIFEST_DIR"));
    std::fs::read_to_string(path).expect("a case")
}

/// The text of some findings, in order of place.
pub fn texts<'t>(text: &'t str, report: &Report, keep: impl Fn(&Finding) -> bool) -> Vec<&'t str> {
    let kept = report.findings.iter().filter(|finding| keep(finding));
    let mut ranges: Vec<_> = kept.filter_map(|finding| finding.location.bytes).collect();
    ranges.sort_unstable();
    ranges.iter().map(|range| &text[range.start as usize..range.end as usize]).collect()
}

pub fn values<'t>(text: &'t str, rule: &str) -> Vec<&'t str> {
    texts(text, &scanner().scan("a.txt", text.as_bytes()), |finding| finding.rule == rule)
}

pub fn blocking(text: &str) -> Vec<&str> {
    texts(text, &scanner().scan("a.txt", text.as_bytes()), |it| it.severity >= Severity::High)
}

#[test]
fn a_password_of_plain_letters_is_found_in_settings() {
    assert_eq!(blocking(&case("compose.yml")), ["plumtreegarden"]);
    for text in [
        "    - DB_PASS=plumtree\n",
        "export SMTP_PASSWORD='plumtree' # old\n",
        "ENV ADMIN_PASSWORD plumtree\n",
        "db:\n  password: plumtree\r\n",
        "spring.datasource.password=plumtree",
        "[client]\nuser = ann\npassword = plumtree\n",
        "- name: DB_PASSWORD\n  value: plumtree\n",
        "docker run -e MYSQL_ROOT_PASSWORD=plumtree mysql\n",
    ] {
        assert_eq!(blocking(text), ["plumtree"], "{text}");
    }
}

#[test]
fn a_variable_or_type_is_no_password() {
    for text in [
        "password = entered\n",
        "connect(\n    password=entered\n)\n",
        "self.password = entered\n",
        "  password: string\n",
        "  password: entered,\n",
        "password: Kennwort\n",
        "DB_PASSWORD=$OTHER\n",
        "DB_PASSWORD_FILE: somewhere\n",
        "The password: forgotten again.\n",
    ] {
        assert!(blocking(text).is_empty(), "{text}");
    }
}

#[test]
fn values_with_one_separator_between_them_are_all_found() {
    let values =
        ["536-90-4399", "536-91-4398", "536-92-4397", "4111111111111111", "5555555555554444"];
    for separator in ["\n", ",", "\t"] {
        assert_eq!(blocking(&values.join(separator)), values);
    }
}

#[test]
fn cards_of_19_digits_are_cards() {
    assert_eq!(blocking(&case("cards.txt")), ["2345190277334818", "6212349018273645504"]);
    assert_eq!(blocking("Use 6212 3490 1827 3645 504."), ["6212 3490 1827 3645 504"]);
    assert_eq!(blocking("Use 4111 1111 1111 1111 123."), ["4111 1111 1111 1111"]);
}

#[test]
fn unknown_names_are_found_by_their_role_in_the_sentence() {
    let text = case("names.txt");
    assert_eq!(values(&text, "personal.name"), ["Tavish", "Brennecke", "Odalys", "Wojtek"]);
    let firms = ["Quillmere", "Halvorix", "Zentrava", "Corvane"];
    assert_eq!(values(&text, "personal.organisation"), firms);
    let text = "Zorvath, could you send the Vexlund contract? Ilmarin said that it is ready.";
    assert_eq!(values(text, "personal.name"), ["Zorvath", "Ilmarin"]);
    assert_eq!(values(text, "personal.organisation"), ["Vexlund"]);
}

#[test]
fn roles_seasons_and_ordinary_subjects_are_no_names() {
    let text = "Borrower will pay the fee to Lender. Plumbers sell pipes. Jitter is high.\n\
                During 1996 it grew, as it did in Spring 2007 and in Engineering 101.\n\
                It is paid by Servicer.\nEACH PARTY IRREVOCABLY WAIVES TRIAL BY JURY.\n";
    assert_eq!(texts(text, &scanner().scan("a.txt", text.as_bytes()), |_| true), [""; 0]);
}

#[test]
fn functions_fonts_labels_and_guids_are_no_personal_data() {
    let text = "IFERROR(VLOOKUP(A1, B2), PEARSON(C1, C2))\nArial Black\nOvernight LIBOR\nWeeks\n\
                The id is {146FD331-0045-4747-8440-B84F26DE157A} in each territory.\n";
    assert_eq!(texts(text, &scanner().scan("a.txt", text.as_bytes()), |_| true), [""; 0]);
}

#[test]
fn the_span_of_a_secret_has_no_label_or_host() {
    for text in [
        "postgres://app:Zx81qLm2v@db.internal:5432/x",
        "Server=db1;User Id=app;Password=Zx81qLm2v;",
        "machine api.host.test login bob password Zx81qLm2v",
    ] {
        assert_eq!(blocking(text), ["Zx81qLm2v"], "{text}");
    }
}

#[test]
fn the_span_of_a_private_key_is_the_whole_block() {
    let [begin, end] = ["BEGIN", "END"].map(|word| format!("-----{word} RSA PRIVATE KEY-----"));
    let body = "bm90IGEga2V5LCBqdXN0IHNvbWUgdGV4dCBpbiBCYXNlNjQgZm9yIGEgdGVzdCE=\n".repeat(50);
    let encrypted = "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n";
    for key in [
        format!("{begin}\n{body}{end}"),
        format!("{begin}\n{encrypted}{body}{end}"),
        format!("{begin}\n{}", body.trim_end()),
    ] {
        assert_eq!(values(&format!("See\n{key}\nThat is all.\n"), "secret.private-key"), [&key]);
    }
}

#[test]
fn an_address_ends_before_the_next_field() {
    let text = "Address: Lane 345, Shanghai Fax: 86 5424 8771";
    assert_eq!(values(text, "personal.address"), ["Lane 345, Shanghai"]);
}

#[test]
fn trusted_rules_give_the_same_report_as_checked_ones() {
    let files = rule_files();
    let files: Vec<(&str, &[u8])> = files.iter().map(|(p, c)| (p.as_str(), c.as_slice())).collect();
    let trusted = Scanner::new(RuleSet::load_trusted(&files).unwrap());
    let text = ["cards.txt", "names.txt", "compose.yml"].map(case).concat();
    let report = trusted.scan("a.txt", text.as_bytes());
    assert!(report.findings.len() > 2);
    assert_eq!(report, scanner().scan("a.txt", text.as_bytes()));
}
