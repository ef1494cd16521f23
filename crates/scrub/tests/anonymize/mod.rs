//! Anonymizing: plans, name forms, and the formats that are text.

mod containers;
mod forms;
mod plans;

use attestry_scrub::{Copied, Copier, File, Plan, Scanner, Severity};

/// Plans and copies one file, and requires that nothing in the copy blocks.
fn anonymize(scanner: &Scanner, name: &str, bytes: &[u8]) -> (Plan, Copied) {
    let plan = scanner.plan(vec![File::of(name, bytes)]);
    let copied = Copier::new(scanner).with_plan(&plan).expect("a sound plan").copy(name, bytes);
    let copy = copied.bytes.as_deref().unwrap_or_else(|| panic!("{:?}", copied.notes));
    let report = scanner.scan(&copied.name, copy);
    let shown = String::from_utf8_lossy(copy);
    assert!(report.is_clean(Severity::High), "{:#?}\n{shown}", report.blocking(Severity::High));
    (plan, copied)
}

fn text(copied: &Copied) -> &str {
    let bytes = copied.bytes.as_deref().unwrap_or_else(|| panic!("{:?}", copied.notes));
    std::str::from_utf8(bytes).expect("UTF-8")
}

fn stand_in<'p>(plan: &'p Plan, value: &str) -> &'p str {
    let row = plan.rows.iter().find(|row| row.value == value);
    &row.unwrap_or_else(|| panic!("{value} is not in {plan:#?}")).stand_in
}
