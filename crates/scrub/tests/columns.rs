//! Headers and labels say what the cells of a table are.

use attestry_scrub::Severity;

use crate::spans::{blocking, case, values};
use crate::support::{of, scanner, zipped};

const PASSWORD: &str = "secret.assigned-password";
const ACCOUNT: &str = "personal.bank-account";
const BIRTH: &str = "personal.birth-date";

#[test]
fn a_date_under_date_of_birth_blocks() {
    let text = case("dob.csv");
    assert_eq!(blocking(&text), ["1979-11-23"]);
    assert!(values(&text, "personal.date").is_empty());
    for (header, date) in [("DOB", "23/11/79"), ("Birth_Date", "23-Nov-1979"), ("Born", "29182")] {
        assert_eq!(values(&format!("id;{header}\n1;{date}\n2;1979\n"), BIRTH), [date]);
    }
}

#[test]
fn a_header_counts_under_titles_and_after_a_sep_line() {
    let text = case("title-row.csv");
    let (_, table) = text.split_once("\n\n").unwrap();
    for top in ["Payees for March\n\n", "", "sep=,\n", "   \n", "Payees, March,\n,,\n", "\u{feff}"]
    {
        for end in ["\n", "\r\n", "\r"] {
            let text = format!("{top}{table}").replace('\n', end);
            assert_eq!(values(&text, ACCOUNT), ["48201937", "59312048"], "{text:?}");
            assert_eq!(values(&text, "personal.name"), ["Odalys Brennecke", "Tavish Okonkwo"]);
        }
    }
}

#[test]
fn columns_survive_quoted_line_breaks_gaps_and_short_records() {
    let text = "note,\"Admin\npassword\",host\n\"first,\n\nsecond\",plumtree,a\n\nx,Falcon22,b\ny,orchard\n";
    assert_eq!(values(text, PASSWORD), ["plumtree", "Falcon22", "orchard"]);
    let report = scanner().scan("a.csv", text.as_bytes());
    let fields: Vec<_> =
        of(&report, PASSWORD).iter().map(|it| it.location.field.as_deref()).collect();
    assert!(fields.contains(&Some("admin password")), "{fields:?}");
}

#[test]
fn a_table_counts_inside_other_text_and_with_grouped_numbers() {
    for number in ["40123457", "40,123,457", "40.123.457", "40\u{a0}123\u{a0}457"] {
        let text = format!("```\nitem;account number\nrent;{number}\n```\nThat is all.\n");
        assert_eq!(values(&text, ACCOUNT), [number]);
    }
}

#[test]
fn a_second_table_has_its_own_headers() {
    let text =
        "user,password\nann,plumtree\n\nitem,colour\nchair,yellow\n\nAll done, goodbye, again\n";
    assert_eq!(blocking(text), ["plumtree"]);
}

#[test]
fn a_label_counts_for_the_cell_beside_it() {
    let text = "Server,db1\nPassword,plumtree\nRegion,north\nAccount no,48201937\nColour,yellow\n";
    assert_eq!(blocking(text), ["plumtree", "48201937"]);
}

#[test]
fn flags_placeholders_amounts_and_products_are_no_findings() {
    for text in [
        "user,password\nann,n/a\nbob,********\ncy,see the vault\ndi,<password>\ned,required\n",
        "user,has password\nann,plumtree\n",
        "account,account balance\n4000,48201937\nSales,12345678.90\n",
    ] {
        assert_eq!(blocking(text), [""; 0], "{text}");
    }
    assert_eq!(values("name,price,qty\nWidget,12,1\nSprocket,14,2\n", "personal.name"), [""; 0]);
}

#[test]
fn names_and_companies_are_found_by_their_header() {
    let text = "Q1 pipeline\nClient,Last name,Value\nZentrava,Brennecke,12\nHalvorix Ltd,Qorp,9\nTotal,,21\n";
    assert_eq!(values(text, "personal.organisation"), ["Zentrava", "Halvorix Ltd"]);
    assert_eq!(values(text, "personal.name"), ["Brennecke", "Qorp"]);
}

#[test]
fn the_header_holds_for_every_window_of_a_long_file() {
    let filler = format!("{},\n", "x ".repeat(500)).repeat(1200);
    let text = format!("Logins\nnote,password\n{filler}last,plumtree\n");
    assert_eq!(values(&text, PASSWORD), ["plumtree"]);
}

#[test]
fn passwords_in_a_sheet_block() {
    let report = scanner().scan("logins.xlsx", include_bytes!("files/cases/logins.xlsx"));
    let found = of(&report, PASSWORD);
    assert_eq!(found.len(), 2, "{:?}", report.findings);
    assert!(found.iter().all(|it| it.severity == Severity::High && it.location.cell.is_some()));
}

#[test]
fn headers_count_in_the_tables_of_a_document() {
    let cell = |text: &str| format!("<w:tc><w:p><w:r><w:t>{text}</w:t></w:r></w:p></w:tc>");
    let table = |rows: &[[&str; 2]]| {
        let rows = rows.iter().map(|row| format!("<w:tr>{}</w:tr>", row.map(cell).concat()));
        format!("<w:tbl>{}</w:tbl>", rows.collect::<String>())
    };
    let logins = table(&[["Login", "Password"], ["ann", "plumtree"], ["bob", "orchard"]]);
    let other = table(&[["chair", "yellow"]]);
    let body = format!("<w:document xmlns:w=\"w\"><w:body>{logins}{other}</w:body></w:document>");
    let parts = [("[Content_Types].xml", &b"<Types/>"[..]), ("word/document.xml", body.as_bytes())];
    assert_eq!(of(&scanner().scan("a.docx", &zipped(&parts)), PASSWORD).len(), 2);
}
