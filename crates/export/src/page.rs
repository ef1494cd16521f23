//! A chain of custody as one page that needs nothing else: drawn, then told event by event.

use std::fmt::Write as _;

use attestry_proof::custody::{Content, CustodyEvent, CustodyRecord, Party};

use super::{
    TimeBound,
    timeline::{authority_label, escape, event_name, event_note, role_name, timeline},
};

const STYLE: &str = include_str!("page.css");

/// Writes the page; `bounds` are the time stamps that cover its events, by size.
#[must_use]
pub fn custody_page(record: &CustodyRecord, bounds: &[TimeBound]) -> String {
    let gaps = record.gaps();
    let subject = escape(&record.subject);
    let mut out = String::new();
    let _ = write!(
        out,
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n\
         <title>Chain of custody: {subject}</title>\n<style>\n{STYLE}</style>\n</head>\n<body>\n<main>\n\
         <h1>Chain of custody</h1>\n<p class=\"subject\">{subject}</p>\n"
    );
    let linked = match gaps.len() {
        0 => "each linked to the previous one".to_owned(),
        1 => "one of them not linked to the previous one".to_owned(),
        many => format!("{many} of them not linked to the previous one"),
    };
    let _ = write!(
        out,
        "<p class=\"{}\">{} events, {linked}.</p>\n\
         <p>This page is a readable summary. The evidence is the signed statements in the log: \
         export them with <code>attestry export</code> and verify them with <code>attestry verify</code>. \
         The log proves who made a statement and when, not that it is true. Only the service asserts \
         that no event is omitted. Timeline times are in UTC, by the service's clock.</p>\n{LEGEND}",
        if gaps.is_empty() { "whole" } else { "broken" },
        record.events.len()
    );
    out.push_str(&timeline(&record.events, &gaps));
    out.push_str("<h2>Events</h2>\n");
    for event in &record.events {
        let bound = bounds.iter().find(|bound| event.index < bound.size);
        tell(&mut out, event, bound, gaps.contains(&event.index));
    }
    out.push_str("</main>\n</body>\n</html>\n");
    out
}

const LEGEND: &str = "<ul class=\"legend\"><li class=\"contractor\">contractor</li>\
    <li class=\"reviewer\">reviewer</li><li class=\"legal\">legal officer</li>\
    <li class=\"service\">service</li><li class=\"erased\">erased or withheld</li></ul>\n";

fn tell(out: &mut String, event: &CustodyEvent, bound: Option<&TimeBound>, gap: bool) {
    let _ = write!(
        out,
        "<section id=\"entry-{0}\">\n<h3>{1} <span>entry {0}</span></h3>\n<dl>\n",
        event.index,
        escape(event_name(event))
    );
    let mut row = |label: &str, value: &str| {
        let _ = writeln!(out, "<dt>{label}</dt><dd>{}</dd>", escape(value));
    };
    if gap {
        row("Gap", "this event does not reference the previous one");
    }
    row("Logged", &format!("{} by the service's clock", event.logged_at));
    row("Signed", &format!("{} by the signer's clock", event.signed_at));
    if let Some(TimeBound { existed_by, authority, .. }) = bound {
        row(
            "Existed by",
            &format!("{existed_by}, according to the timestamp authority {authority}"),
        );
    }
    row("Signed by", &party(&event.signed_by));
    if let Some(received) = &event.received_by {
        row("Received by", &party(received));
    }
    let note = event_note(event);
    let texts = [
        ("Purpose", &event.purpose),
        (authority_label(event), &event.authority),
        ("Note", &note),
        ("Tool", &event.tool),
    ];
    for (label, text) in texts {
        if let Some(text) = text {
            row(label, text);
        }
    }
    for (label, contents) in [("Before", &event.before), ("After", &event.after)] {
        for Content { what, sha256 } in contents {
            row(label, &format!("{what} {sha256}"));
        }
    }
    if let Some(configuration) = event.configuration {
        row("Policy", &configuration.to_string());
    }
    for hold in &event.holds {
        row("Legal hold", hold);
    }
    if let Some(disposal) = &event.disposal {
        row("Disposal", &disposal.method);
        for by in &disposal.authorised_by {
            row("Authorized by", &by.to_string());
        }
    }
    row("Statement type", &event.event);
    row("Leaf hash", &event.leaf.to_string());
    if let Some(previous) = event.previous {
        row("Previous event", &previous.to_string());
    }
    row("Payload hash", &event.payload_sha256.to_string());
    out.push_str("</dl>\n</section>\n");
}

fn party(party: &Party) -> String {
    let role = party.role.as_deref().map_or("role not stated", role_name);
    format!("{} ({role}, by {})", party.key, party.authentication)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

    #[test]
    fn an_event_that_is_missing_is_drawn_and_told() {
        let mut record = samples::dossier(samples::short_story(), 0).custody;
        let whole = custody_page(&record, &[]);
        assert!(whole.contains("each linked to the previous one"));
        assert!(!whole.contains("class=\"gap\"") && !whole.contains("<dt>Gap</dt>"));
        assert_eq!((record.events.remove(3).index, record.events[3].index), (7, 8));
        let broken = custody_page(&record, &[]);
        assert!(broken.contains("one of them not linked to the previous one"));
        assert!(broken.contains("not linked to the previous event"));
        let (before, _) = broken.split_once("<dt>Gap</dt>").unwrap();
        let (_, told) = before.rsplit_once("id=\"entry-").unwrap();
        assert!(told.starts_with("8\""), "{told}");
    }
}
