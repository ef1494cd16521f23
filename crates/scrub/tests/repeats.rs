//! One value needs one decision, however often it occurs.

use attestry_scrub::{File, Severity};

use crate::support::{of, scanner};

#[test]
fn an_address_in_the_footer_of_every_page_is_one_finding() {
    let report = scanner().scan("report.pdf", include_bytes!("files/cases/footer-120-pages.pdf"));
    let blocking = report.blocking(Severity::High);
    assert_eq!(blocking.findings.iter().map(|it| it.count).collect::<Vec<_>>(), [120]);
}

#[test]
fn a_few_places_are_all_listed_under_one_id() {
    let text = b"eva@corp.com\nbob@corp.com\nEVA@corp.com\n";
    let report = scanner().scan("a.txt", text);
    let found = of(&report, "personal.email");
    assert_eq!(found.iter().map(|it| it.location.line).collect::<Vec<_>>(), [1, 2, 3].map(Some));
    assert!(found[0].id == found[2].id && found[0].id != found[1].id);
    assert_eq!(report.blocking(Severity::High).ids().count(), 2);
    assert_eq!(report.to_html().matches(&found[0].id).count(), 1);
}

#[test]
fn the_id_does_not_depend_on_the_other_files() {
    let file = |name| File::of(name, b"eva@corp.com".as_slice());
    let both = scanner().scan_files(vec![file("a.txt"), file("b.txt")]);
    let alone = scanner().scan_files(vec![file("b.txt")]);
    assert_eq!(both.findings[1].id, alone.findings[0].id);
}
