//! Every route that may change state is called by the model, or listed with the reason why it is not.

use std::collections::BTreeSet;

/// Another test keeps this complete.
const TABLE: &str = include_str!("../route-table.txt");
const LISTED: &str = include_str!("other-routes.txt");

fn is_route(line: &&str) -> bool {
    ["POST ", "PUT ", "PATCH ", "DELETE "].iter().any(|method| line.starts_with(method))
}

fn is_call_of(route: &str, call: &str) -> bool {
    let (route, call) = (route.split('/'), call.split('?').next().unwrap().split('/'));
    route.clone().count() == call.clone().count()
        && route.zip(call).all(|(part, called)| part == called || part.starts_with('{'))
}

pub fn require_all_covered(calls: &BTreeSet<String>) {
    for group in LISTED.split("\n\n") {
        assert!(group.starts_with("# "), "a reason has to come first:\n{group}");
    }
    let is_called = |route: &&str| calls.iter().any(|call| is_call_of(route, call));
    let others: BTreeSet<&str> =
        TABLE.lines().filter(is_route).filter(|it| !is_called(it)).collect();
    let listed: BTreeSet<&str> = LISTED.lines().filter(is_route).collect();
    let differing: Vec<_> = others.symmetric_difference(&listed).collect();
    assert!(
        differing.is_empty(),
        "each belongs in the model or in other-routes.txt: {differing:#?}"
    );
}
