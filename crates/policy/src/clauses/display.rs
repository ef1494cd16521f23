//! Clause texts for display: every word of the text, without the syntax that only programs need.

/// Front matter keys that relate a file to the catalog, and say nothing to a signer.
const CATALOG_KEYS: [&str; 3] = ["set", "locale", "restates"];

/// A clause file as Markdown without clause identifiers. Its front matter becomes a last paragraph.
#[must_use]
pub fn display_markdown(content: &str) -> String {
    let parts = content.strip_prefix("---\n").and_then(|rest| rest.split_once("\n---\n"));
    let Some((front, body)) = parts else { return content.to_owned() };
    let lines: Vec<&str> = body.trim().lines().map(without_identifier).collect();
    let edition: Vec<String> = front.lines().filter_map(edition_part).collect();
    format!("{}\n\n{}\n", lines.join("\n"), edition.join(" · "))
}

/// As [`display_markdown`], without the marks for headings and bold type.
pub(super) fn plain_text(content: &str) -> String {
    let plain = |line: &str| {
        let heading = line.strip_prefix("# ").or_else(|| line.strip_prefix("## "));
        heading.unwrap_or(line).replace("**", "") + "\n"
    };
    display_markdown(content).lines().map(plain).collect()
}

fn without_identifier(line: &str) -> &str {
    let heading = line.rsplit_once(" {#").filter(|_| line.trim_start().starts_with("## "));
    heading.map_or(line, |(title, _)| title)
}

/// Unknown lines stay, because the signature covers them.
fn edition_part(line: &str) -> Option<String> {
    let Some((key, value)) = line.split_once(':') else { return Some(line.to_owned()) };
    let value = value.trim().trim_matches('"');
    match key.trim() {
        "version" => Some(format!("Version {value}")),
        "effective" => Some(format!("effective {value}")),
        "status" => Some(value.to_owned()),
        key if CATALOG_KEYS.contains(&key) => None,
        _ => Some(line.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn syntax_is_removed_and_every_term_stays() {
        let file = "---\nset: use\nversion: \"2\"\nlocale: en\neffective: 2026-01-01\nfee: $5\n---\n\n\
                    # Use\n\n## 1. Scope {#scope}\n\n**Runs** of team {#4}\n";
        let edition = "Version 2 · effective 2026-01-01 · fee: $5\n";
        assert_eq!(
            display_markdown(file),
            format!("# Use\n\n## 1. Scope\n\n**Runs** of team {{#4}}\n\n{edition}")
        );
        assert_eq!(
            plain_text(file),
            format!("Use\n\n1. Scope\n\nRuns of team {{#4}}\n\n{edition}")
        );
    }
}
