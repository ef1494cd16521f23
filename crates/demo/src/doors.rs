//! A link for each role into the running demonstration.
//!
//! The part behind `#` holds the member's key, which the page signs in with and a browser does not
//! send. Pages take a key from a link only on the machine itself.

use std::path::Path;

use attestry_client::failure::Failure;
use attestry_terminal::Output;
use base64::{
    Engine as _,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use serde_json::Value;

use super::{
    packs::COUNSEL,
    release::{CONSUMER, KEEPER},
    review::REVIEWER,
    steps::{AUDITOR, CONTRACTORS, key_path},
    takedown::OFFICERS,
};

/// Who enters where.
const DOORS: [(&str, &str, &str); 7] = [
    ("a contractor views their submissions", CONTRACTORS[0], "/submissions"),
    ("a reviewer opens the review queue", REVIEWER, "/review"),
    ("a legal officer handles takedown cases", OFFICERS[0], "/cases"),
    ("counsel searches submissions", COUNSEL, "/search"),
    ("a consumer downloads a release", CONSUMER, "/releases"),
    ("an administrator manages the program", KEEPER, "/program"),
    ("an auditor reads the policies", AUDITOR, "/rules"),
];

/// Pages for which nobody signs in.
const OPEN: [(&str, &str); 3] = [
    ("anyone can verify a proof", "/verify"),
    ("anyone can file a takedown notice", "/notices/new"),
    ("anyone can browse the log", "/log"),
];
/// The same for whoever has the link of their case.
const OBJECTED: &str = "the claimant follows their case";

/// Prints all of them, and answers with what each is for and its address. What the demonstration came to says
/// where a case is followed.
///
/// # Errors
/// A [`Failure`] if a key file cannot be read.
pub fn show(
    url: &str,
    made: &Path,
    facts: &Value,
    output: &Output,
) -> Result<Vec<(String, String)>, Failure> {
    let mut doors = Vec::new();
    for (what, member, place) in DOORS {
        let path = key_path(made, member);
        let text = std::fs::read_to_string(&path)
            .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))?;
        let body: String = text.lines().filter(|line| !line.starts_with('-')).collect();
        let key = STANDARD.decode(body).map_err(Failure::usage)?;
        let key = URL_SAFE_NO_PAD.encode(key);
        doors.push((what.to_owned(), format!("{url}/sign-in?anew=yes&next={place}#key={key}")));
    }
    // What an earlier version noted has no such place.
    let followed_at = facts["taken_down"]["followed_at"].as_str();
    let open = OPEN.into_iter().chain(followed_at.map(|place| (OBJECTED, place)));
    doors.extend(open.map(|(what, place)| (what.to_owned(), format!("{url}{place}"))));
    for (what, link) in &doors {
        output.line(format_args!("  {what}:\n    {link}"));
    }
    Ok(doors)
}
