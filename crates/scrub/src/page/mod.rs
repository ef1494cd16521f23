//! The report as one page that a contractor works through: it needs no network, keeps what was
//! decided in the browser, and saves acceptances as JSON:
//! `{"schema": "attestry-scrub-acceptances/v1", "reportDigest": "...", "acceptances": [{"id": "...",
//! "reason": "..."}]}`, where an id is one of a finding or of something not read.
//!
//! Whatever comes from a file is either escaped or handed to the script as data, which makes text of
//! it and never markup. The content security policy allows this one script and this one style only.

use std::{collections::BTreeMap, fmt::Write as _};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::{
    finding::{place, plain},
    report::Report,
};

const STYLE: &str = include_str!("page.css");
const SCRIPT: &str = include_str!("page.js");
const BODY: &str = include_str!("body.html");

impl Report {
    /// The report as a self-contained HTML page.
    #[must_use]
    pub fn to_html(&self) -> String {
        let hash = |text: &str| STANDARD.encode(Sha256::digest(text));
        let mut page = String::with_capacity(64 << 10);
        page.push_str("<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n");
        // Writing to a string does not fail.
        let _ = writeln!(
            page,
            "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; \
             style-src 'sha256-{}'; script-src 'sha256-{}'; base-uri 'none'; form-action 'none'\">",
            hash(STYLE),
            hash(SCRIPT),
        );
        page.push_str("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
        page.push_str("<meta name=\"referrer\" content=\"no-referrer\">\n");
        let _ = write!(page, "<title>Redaction check</title>\n<style>{STYLE}</style>\n</head>\n");
        page.push_str(&self.body());
        let data = self.data().to_string();
        let _ = write!(
            page,
            "<script type=\"application/json\" id=\"data\">{}</script>\n<script>{SCRIPT}</script>\n\
             </body>\n</html>\n",
            in_script(&data)
        );
        page
    }

    fn body(&self) -> String {
        let mut tiles = String::new();
        for severity in ["critical", "high", "medium", "low"] {
            let count = self.findings.iter().filter(|f| word(&f.severity) == severity).count();
            let _ = write!(tiles, "<li class=\"{severity}\"><b>{count}</b>{severity}</li>");
        }
        let not_read = self.counts.not_read;
        let tone = if not_read > 0 { "high" } else { "low" };
        let _ = write!(tiles, "<li class=\"{tone}\"><b>{not_read}</b>not read</li>");
        let _ = write!(tiles, "<li class=\"low\"><b>{}</b>read</li>", self.counts.read);
        let mut categories = String::new();
        for (category, count) in &self.counts.by_category {
            let name = word(category).replace('-', " ");
            let _ = write!(categories, "<tr><td>{}</td><td>{count}</td></tr>", escape(&name));
        }
        let verdict = match (self.counts.findings, not_read) {
            (0, 0) => "No findings. All content was scanned.",
            (_, 0) => "All content was scanned. Review the findings below.",
            (0, _) => "No findings, but some content could not be read.",
            _ => "Review the findings below, and the content that could not be read.",
        };
        let list = self.deny_list_digest.as_deref().unwrap_or("none");
        let fields = [
            ("{verdict}", verdict.to_owned()),
            ("{tiles}", tiles),
            ("{categories}", categories),
            ("{files}", self.inputs.len().to_string()),
            ("{tool}", escape(&format!("{} {}", self.tool, self.version))),
            ("{digest}", hex::encode(self.digest())),
            ("{rules}", escape(&self.rules_digest)),
            ("{list}", escape(list)),
        ];
        fields.iter().fold(BODY.to_owned(), |body, (name, value)| body.replace(name, value))
    }

    /// What the script shows. Words of a rule that say the same are there once.
    fn data(&self) -> Value {
        let mut rules: Vec<Value> = Vec::new();
        let mut known = BTreeMap::new();
        let findings = self.findings.iter().map(|finding| {
            let (severity, category) = (word(&finding.severity), word(&finding.category));
            let rule = (&finding.rule, &finding.why, &finding.what, severity, category);
            let at = *known.entry(rule.clone()).or_insert_with(|| {
                let (rule, why, what, severity, category) = rule;
                rules.push(json!({
                    "rule": rule, "why": why, "what": what, "severity": severity,
                    "category": category,
                }));
                rules.len() - 1
            });
            json!({
                "id": finding.id,
                "r": at,
                "file": file_of(&finding.location.path),
                "place": place(&finding.location),
                "channel": word(&finding.location.channel),
                "excerpt": plain(&finding.excerpt),
                "count": finding.count,
            })
        });
        let findings = by_id(findings);
        let not_read = self.not_read.iter().map(|entry| {
            let reason = word(&entry.reason);
            json!({
                "id": entry.id,
                "file": file_of(&entry.path),
                "place": plain(entry.part.as_deref().unwrap_or_default()),
                "why": match entry.count {
                    1 => format!("Not read ({}): {}", word(&entry.kind), meaning(&reason)),
                    count => format!(
                        "{count} more items were not read and are not listed individually: {}",
                        meaning(&reason)
                    ),
                },
                "count": entry.count,
                "what": "Check it manually and accept it with a reason, or remove it.",
            })
        });
        let not_read: Vec<Value> = not_read.collect();
        let read = self.read.iter().map(|entry| {
            json!({
                "file": file_of(&entry.path),
                "kind": match entry.count {
                    1 => word(&entry.kind),
                    count => format!("{} ({count} more, not listed individually)", word(&entry.kind)),
                },
                "bytes": entry.bytes,
                "encoding": entry.encoding.map(crate::report::Encoding::name),
            })
        });
        let read: Vec<Value> = read.collect();
        let inputs = self.inputs.iter().map(|input| {
            json!({ "name": plain(&input.name), "bytes": input.bytes, "sha256": input.sha256 })
        });
        let inputs: Vec<Value> = inputs.collect();
        json!({
            "digest": hex::encode(self.digest()),
            "rules": rules,
            "findings": findings,
            "notRead": not_read,
            "read": read,
            "inputs": inputs,
        })
    }
}

/// One entry for each id, since it needs one decision. It counts and names all places.
fn by_id(findings: impl Iterator<Item = Value>) -> Vec<Value> {
    let (mut entries, mut known) = (Vec::<Value>::new(), BTreeMap::new());
    for finding in findings {
        let at = *known.entry(finding["id"].to_string()).or_insert(entries.len());
        let Some(entry) = entries.get_mut(at) else {
            entries.push(finding);
            continue;
        };
        let count = |it: &Value| it["count"].as_u64().unwrap_or(1);
        let text = |it: &Value, name: &str| it[name].as_str().unwrap_or_default().to_owned();
        let is_elsewhere = entry["file"] != finding["file"];
        let file = if is_elsewhere { text(&finding, "file") + ", " } else { String::new() };
        let places = format!("{}; {file}{}", text(entry, "place"), text(&finding, "place"));
        entry["count"] = count(entry).saturating_add(count(&finding)).into();
        entry["place"] = places.into();
    }
    entries
}

/// The word that a value has in the JSON of a report.
fn word(value: &impl serde::Serialize) -> String {
    let value = serde_json::to_value(value).unwrap_or_default();
    value.as_str().unwrap_or_default().to_owned()
}

/// What the reason of something not read means, by its word in reports.
#[must_use]
pub fn meaning(reason: &str) -> String {
    let known = match reason {
        "no-reader" => "this file type is not supported.",
        "unknown-kind" => "its file type could not be determined.",
        "encrypted" => "it is password-protected.",
        "broken" => "it is damaged or truncated; the readable part was scanned.",
        "unknown-compression" => "its compression method is not supported.",
        "too-deep" => "archives are nested too deeply.",
        "too-large" => "it is too large.",
        "ratio" => "its compression ratio is too high; it may be a decompression bomb.",
        "too-many-entries" => "it has too many entries.",
        "total-too-large" => "the total extracted content is too large.",
        "too-many-findings" => "there are more findings than a report can hold.",
        "empty" => "it is empty.",
        "unknown-letters" => "its font or code page does not say which letters it has.",
        "no-ocr" => "text in an image was not read; install tesseract, or check it by eye.",
        "link" => "it is a link, which was not followed.",
        "unreadable" => "the operating system could not read it.",
        other => return format!("{}.", other.replace('-', " ")),
    };
    known.to_owned()
}

/// Names from the outermost file inwards, on one line.
fn file_of(path: &[String]) -> String {
    plain(&path.join(" › "))
}

fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in plain(text).chars() {
        match c {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\'' => escaped.push_str("&#39;"),
            c => escaped.push(c),
        }
    }
    escaped
}

/// JSON that cannot end the element it stands in.
fn in_script(json: &str) -> String {
    json.replace('<', "\\u003c").replace('>', "\\u003e").replace('&', "\\u0026")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Location, finding::place};

    #[test]
    fn what_a_file_says_cannot_become_markup() {
        assert_eq!(escape("<a href='\"&"), "&lt;a href=&#39;&quot;&amp;");
        assert_eq!(in_script("\"</script>&\""), "\"\\u003c/script\\u003e\\u0026\"");
        assert_eq!(plain("a\u{202e}txt.exe\n"), "a\\u{202e}txt.exe\\u{a}");
    }

    #[test]
    fn a_place_is_told_in_words() {
        let location = Location {
            sheet: Some("Data".to_owned()),
            cell: Some("B7".to_owned()),
            line: Some(3),
            ..Location::default()
        };
        assert_eq!(place(&location), "sheet Data, cell B7, line 3");
    }
}
