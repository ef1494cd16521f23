//! Sign-in links to the running demo, one per role.
//!
//! The URL fragment, which browsers do not send, holds the member's sign-in key. Pages accept a key
//! from a link only on localhost.

use std::path::Path;

use attestry_client::failure::Failure;
use attestry_terminal::Output;
use attestry_web::demo::{Demo, DemoMember};
use base64::{
    Engine as _,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use serde_json::Value;

use super::{
    members::{AUDITOR, CONTRACTOR, MEMBERS},
    packs::COUNSEL,
    release::{CONSUMER, KEEPER},
    review::REVIEWER,
    steps::key_path,
    takedown::OFFICERS,
    unredacted,
};

/// Label, member, path.
const ROLE_LINKS: [(&str, &str, &str); 7] = [
    ("a contractor views their submissions", CONTRACTOR, "/submissions"),
    ("a reviewer opens the review queue", REVIEWER, "/review"),
    ("a legal officer handles takedown cases", COUNSEL, "/cases"),
    ("counsel searches submissions", COUNSEL, "/search"),
    ("a consumer downloads a release", CONSUMER, "/releases"),
    ("an administrator manages the program", KEEPER, "/program"),
    ("an auditor reads the policies", AUDITOR, "/rules"),
];

/// Pages that need no sign-in.
const PUBLIC_LINKS: [(&str, &str); 3] = [
    ("anyone can verify a proof", "/verify"),
    ("anyone can file a takedown notice", "/notices/new"),
    ("anyone can browse the log", "/log"),
];
/// Label of the claimant's private case link.
const CLAIMANT_LABEL: &str = "the claimant follows their case";

/// Prints direct links and returns their labels and URLs. The path of the claimant's page comes from
/// `summary`.
///
/// # Errors
/// A [`Failure`] if a key file cannot be read.
pub fn show(
    url: &str,
    out_dir: &Path,
    summary: &Value,
    output: &Output,
) -> Result<Vec<(String, String)>, Failure> {
    let mut links = Vec::new();
    for (what, member, place) in ROLE_LINKS {
        links.push((what.to_owned(), format!("{url}{}", sign_in_link(out_dir, member, place)?)));
    }
    // Summaries from earlier versions lack this path.
    let followed_at = summary["taken_down"]["followed_at"].as_str();
    let open = PUBLIC_LINKS.into_iter().chain(followed_at.map(|place| (CLAIMANT_LABEL, place)));
    links.extend(open.map(|(what, place)| (what.to_owned(), format!("{url}{place}"))));
    for (what, link) in &links {
        output.line(format_args!("  {what}:\n    {link}"));
    }
    Ok(links)
}

/// The content of the entry page. A demo from an earlier version lacks some members.
pub fn entry_page(out_dir: &Path, summary: &Value) -> Result<Demo, Failure> {
    let mut members = Vec::new();
    for member in MEMBERS.iter().filter(|member| key_path(out_dir, member.id).exists()) {
        members.push(DemoMember {
            name: member.name,
            role: member.role,
            handles_public_notices: OFFICERS.contains(&member.id),
            link: sign_in_link(out_dir, member.id, "/")?,
        });
    }
    let case_path = summary["taken_down"]["followed_at"].as_str().map(str::to_owned);
    Ok(Demo { members, sample: unredacted::files().map_err(Failure::service)?, case_path })
}

fn sign_in_link(out_dir: &Path, member: &str, next: &str) -> Result<String, Failure> {
    let path = key_path(out_dir, member);
    let text = std::fs::read_to_string(&path)
        .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))?;
    let body: String = text.lines().filter(|line| !line.starts_with('-')).collect();
    let key = URL_SAFE_NO_PAD.encode(STANDARD.decode(body).map_err(Failure::usage)?);
    Ok(format!("/sign-in?anew=yes&next={next}#key={key}"))
}
