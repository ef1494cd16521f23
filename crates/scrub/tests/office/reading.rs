//! What the scanner makes of a spreadsheet's formats.

use attestry_scrub::{DenyList, Severity};

use super::{case, cells, flat, workbook};
use crate::support::{of, scanner};

#[test]
fn styled_table_headers_and_filtered_rows_do_not_block() {
    for name in ["table-head.xlsx", "filtered.xlsx"] {
        let report = scanner().scan(name, &case(name));
        assert_eq!(
            report.findings_at_or_above(Severity::High).count(),
            0,
            "{:#?}",
            report.findings
        );
    }
}

#[test]
fn number_formats_and_headers_tell_what_a_number_is() {
    let sheet = cells(&["Staff list", "", "Date of birth|SSN|Amount", "29353@2|536221234@3|29353"]);
    let report = scanner().scan("a.xlsx", &workbook(&[("Staff", &sheet)], "").bytes());
    let cells: Vec<_> =
        report.findings_at_or_above(Severity::High).map(|it| it.location.cell.as_deref()).collect();
    assert!(cells.contains(&Some("A4")) && cells.contains(&Some("B4")), "{:#?}", report.findings);
    assert!(!cells.contains(&Some("C4")));
    let body = r#"<table:table><table:table-row><table:table-cell><text:p>Date of birth</text:p></table:table-cell>
        </table:table-row><table:table-row><table:table-cell office:date-value="1980-05-12"><text:p>May 80</text:p>
        </table:table-cell></table:table-row></table:table>"#;
    assert_eq!(
        of(&scanner().scan("a.fods", &flat("spreadsheet", "", body)), "personal.birth-date").len(),
        1
    );
}

#[test]
fn words_are_found_among_header_codes_and_across_the_runs_of_a_shape() {
    let sheet = cells(&[])
        + "<headerFooter><firstHeader>&amp;C&amp;12Quill&amp;Bmere&amp;R&amp;P</firstHeader></headerFooter>";
    let drawing =
        "<xdr:wsDr><a:p><a:r><a:t>Quill</a:t></a:r><a:r><a:t>mere</a:t></a:r></a:p></xdr:wsDr>";
    let package = workbook(&[("Plan", &sheet)], "");
    let package =
        package.part("xl/worksheets/sheet1.xml", "drawing", "xl/drawings/drawing1.xml", drawing);
    let scanner = scanner().with_deny_list(DenyList::new(["Quillmere"]).expect("a list"));
    assert_eq!(of(&scanner.scan("a.xlsx", &package.bytes()), "deny-list.term").len(), 2);
}
