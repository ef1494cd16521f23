//! The configuration of a repository: remotes, identities, and how objects are named
//! (git-config(1)).

use super::object::text;

/// What matters of a configuration.
pub(super) struct Config {
    pub(super) hash: gix_hash::Kind,
    /// Objects are fetched when they are needed.
    pub(super) is_partial: bool,
    /// Names and addresses of remotes and submodules.
    pub(super) remotes: Vec<(String, String)>,
    /// Name and e-mail address of whoever works here.
    pub(super) identity: Vec<String>,
}

impl Config {
    /// A broken configuration says nothing; it is searched as text all the same.
    pub(super) fn of(bytes: &[u8]) -> Self {
        let mut config = Self {
            hash: gix_hash::Kind::Sha1,
            is_partial: false,
            remotes: Vec::new(),
            identity: Vec::new(),
        };
        let (content, mut section, mut subsection) = (text(bytes), String::new(), String::new());
        let content =
            content.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace("\\\n", "");
        for mut line in content.lines().map(str::trim) {
            if let Some((header, rest)) = line.strip_prefix('[').and_then(|it| it.split_once(']')) {
                let (name, inner) = header.split_once([' ', '\t', '.']).unwrap_or((header, ""));
                (section, subsection, line) = (name.to_ascii_lowercase(), unquoted(inner), rest);
            }
            let (key, value) = line.split_once('=').unwrap_or((line, ""));
            let value = unquoted(value);
            match (section.as_str(), key.trim().to_ascii_lowercase().as_str()) {
                ("remote" | "submodule", "url" | "pushurl") => {
                    config.remotes.push((subsection.clone(), value))
                }
                ("remote" | "submodule", "promisor") => config.is_partial |= value == "true",
                ("extensions", "objectformat") if value.eq_ignore_ascii_case("sha256") => {
                    config.hash = gix_hash::Kind::Sha256;
                }
                ("user" | "author" | "committer", "name" | "email") => config.identity.push(value),
                _ => {}
            }
        }
        config
    }
}

/// A value without its quotation marks, escapes and comment.
fn unquoted(raw: &str) -> String {
    let (mut value, mut is_quoted, mut chars) = (String::new(), false, raw.chars());
    while let Some(c) = chars.next() {
        match c {
            '"' => is_quoted = !is_quoted,
            '#' | ';' if !is_quoted => break,
            '\\' => {
                value.extend(chars.next().map(|c| if matches!(c, 'n' | 't') { ' ' } else { c }))
            }
            _ => value.push(c),
        }
    }
    value.trim().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn remotes_and_identities_are_found() {
        let config = Config::of(
            b"[core]\n\tbare = false\n[extensions]\n\tobjectFormat = sha256\n[user]\n\tname = A B\n\
              [remote \"origin\"]\n\turl = https://x.example/a.git\n\tpromisor = true\n",
        );
        assert_eq!(config.hash, gix_hash::Kind::Sha256);
        assert!(config.is_partial);
        assert_eq!(config.remotes, [("origin".to_owned(), "https://x.example/a.git".to_owned())]);
        assert_eq!(config.identity, ["A B"]);
        assert!(Config::of(b"[[[").remotes.is_empty());
    }

    #[test]
    fn quotes_comments_and_continued_lines_are_read() {
        let config = Config::of(
            b"[User] Name = \"A #\\\"B\\\"\" ; why\r\n# email = no\r\n[remote.up]\r\nURL = https://x.\\\r\nexample # old\r\n",
        );
        assert_eq!(config.identity, ["A #\"B\""]);
        assert_eq!(config.remotes, [("up".to_owned(), "https://x.example".to_owned())]);
    }
}
