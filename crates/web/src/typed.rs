//! What a form sent, as it was typed.

use std::collections::BTreeMap;

use attestry_api::problem::Problem;

use super::words::Language;

/// Refuses what stands in a field, by a message of the catalogues.
pub(super) fn mend(field: &str, message: &'static str) -> Problem {
    Problem::malformed(Language::English.say(message)).in_field(field, Some(message))
}

/// Field names with what was typed, in the order of the form.
#[derive(Debug, Default)]
pub(super) struct Typed(Vec<(String, String)>);

impl Typed {
    /// Browsers end lines with two characters.
    pub fn new(pairs: Vec<(String, String)>) -> Self {
        Self(pairs.into_iter().map(|(name, text)| (name, text.replace("\r\n", "\n"))).collect())
    }

    /// What a field has; empty if it was not sent.
    pub fn get(&self, name: &str) -> &str {
        self.all(name).next().unwrap_or_default()
    }

    /// Everything that fields of one name have, such as ticked boxes.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |(known, _)| known == name).map(|(_, text)| text.as_str())
    }

    /// Whether a field has exactly this.
    pub fn is(&self, name: &str, value: &str) -> bool {
        self.get(name) == value
    }

    /// What is in a field besides spaces around it; `None` if that is nothing.
    pub fn filled(&self, name: &str) -> Option<&str> {
        Some(self.get(name).trim()).filter(|text| !text.is_empty())
    }

    /// The fields with these names that are filled in.
    pub fn fields<'a>(&self, names: impl Iterator<Item = &'a str>) -> BTreeMap<String, String> {
        names.filter_map(|name| Some((name.to_owned(), self.filled(name)?.to_owned()))).collect()
    }

    /// Digests of files, each at the beginning of a line, as `sha256sum` writes them.
    pub fn digests(&self, name: &str) -> Vec<String> {
        let lines = self.get(name).lines();
        lines.filter_map(|line| line.split_whitespace().next()).map(str::to_lowercase).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_browsers_send_is_read_as_it_was_meant() {
        let digest = "AB".repeat(32);
        let files = format!("{digest}  a file.pdf\n\n{digest}\n");
        let pairs = [
            ("claimant", " Ann "),
            ("material", "One.\r\nTwo."),
            ("employer", "  "),
            ("purpose", "training"),
            ("purpose", "evaluation"),
            ("files", files.as_str()),
        ];
        let typed = Typed::new(pairs.map(|(name, text)| (name.to_owned(), text.to_owned())).into());
        let fields = typed.fields(["claimant", "material", "employer", "excerpt"].into_iter());
        let expected = [("claimant", "Ann"), ("material", "One.\nTwo.")];
        assert_eq!(fields, expected.map(|(name, text)| (name.to_owned(), text.to_owned())).into());
        assert_eq!(typed.digests("files"), [digest.to_lowercase(), digest.to_lowercase()]);
        assert_eq!(typed.all("purpose").collect::<Vec<_>>(), ["training", "evaluation"]);
        assert!(typed.is("purpose", "training") && typed.get("nothing").is_empty());
    }
}
