//! Names of states as the pages show them, for the wire values that differ from their name.

pub use attestry_export::names::case;

/// States as `case step` takes them, each with its name if that differs.
pub fn steps(states: &[String]) -> String {
    let step = |state: &String| match case(state) {
        name if name == state.replace('-', " ") => state.clone(),
        name => format!("{state} ({name})"),
    };
    states.iter().map(step).collect::<Vec<_>>().join(", ")
}

/// The name of the state of a deletion request.
pub fn recipient(state: &str) -> &str {
    match state {
        "due" => "notification pending",
        "sent" => "notified",
        "purge-confirmed" => "deletion confirmed",
        "failed" => "notification failed",
        same => same,
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_step_shows_what_to_type_and_what_it_is_called() {
        let states = ["remediating", "partly-upheld", "closed"].map(String::from);
        assert_eq!(super::steps(&states), "remediating (erasing), partly-upheld, closed");
    }
}
