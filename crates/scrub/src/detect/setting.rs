//! Passwords that look like ordinary words. In a program such a value is a variable, so it counts only
//! on a line that is a setting: YAML, `.env`, properties, INI or a Dockerfile.

use super::assigned::Assigned;
use super::value::is_no_secret;

/// Most bytes of a line before the name.
const LEAD_BYTES: usize = 160;

/// Bytes before a setting in which the header of its INI section is looked for.
const SECTION_BYTES: usize = 1024;

const NAME_ENDS: [&str; 6] = ["password", "passwd", "passphrase", "passwort", "kennwort", "pwd"];

/// Endings that mean a password only in the name of an environment variable.
const VARIABLE_ENDS: [&str; 3] = ["_pass", "_pw", "_secret"];

/// Types, states and modes that follow the word "password".
const NOT_PASSWORDS: &str = "attached boolean bytes changed default disabled empty enabled encoded \
    encrypted expired false forgotten generated hashed hidden incorrect invalid masked missing \
    nullable number object omitted optional plaintext prompt protected provided random removed \
    required reset sensitive string unchanged unknown unset updated value varchar";

/// Whether a name and its value are a password setting.
pub(super) fn is_password(text: &str, Assigned { name, value, is_quoted }: Assigned) -> bool {
    let (Some(key), Some(between)) = (text.get(name.0..name.1), text.get(name.1..value.0)) else {
        return false;
    };
    let is_variable = !key.contains(char::is_lowercase);
    if !is_word(&text[value.0..value.1], is_variable) || is_quoted && !is_variable {
        return false;
    }
    let key = key.to_ascii_lowercase();
    let has_end = |ends: &[&str]| ends.iter().any(|end| key.ends_with(end));
    if !(has_end(&NAME_ENDS) || is_variable && has_end(&VARIABLE_ENDS)) {
        return false;
    }
    let before = &text[text.floor_char_boundary(name.0.saturating_sub(LEAD_BYTES))..name.0];
    let lead = before.rsplit('\n').next().unwrap_or_default();
    let words = lead.trim_matches([' ', '\t', '"', '\'', '\u{feff}']);
    let operator = between.trim_matches(['"', '\'']);
    if is_variable && operator == "=" && (words.ends_with("-e") || words.ends_with("--env")) {
        return true;
    }
    let rest = text[value.1..].bytes().take(LEAD_BYTES).find(|byte| !b" \t\"'".contains(byte));
    let is_alone = matches!(words, "" | "-" | "export" | "set" | "ENV" | "name:" | "- name:")
        && rest.is_none_or(|byte| b"\r\n#\\".contains(&byte));
    is_alone
        && match operator.trim() {
            ":" => true,
            // Indented, it may be the last keyword argument of a call.
            "=" if operator == "=" => is_variable || !lead.starts_with([' ', '\t']),
            "=" => lead.is_empty() && is_in_section(text, name.0),
            "" => words == "ENV",
            "value:" => is_variable,
            _ => false,
        }
}

fn is_word(value: &str, is_variable: bool) -> bool {
    let is_allowed = |byte: u8| {
        byte.is_ascii_lowercase()
            || byte.is_ascii_digit()
            || byte == b'-'
            || is_variable && byte.is_ascii_uppercase()
    };
    (5..=64).contains(&value.len())
        && value.bytes().all(is_allowed)
        && (is_variable || !value.contains("pass") && !value.contains("pwd"))
        && !NOT_PASSWORDS.split_whitespace().any(|word| word.eq_ignore_ascii_case(value))
        && !is_no_secret(value)
}

fn is_in_section(text: &str, at: usize) -> bool {
    let before = &text[text.floor_char_boundary(at.saturating_sub(SECTION_BYTES))..at];
    before.lines().any(|line| line.starts_with('[') && line.trim_end().ends_with(']'))
}
