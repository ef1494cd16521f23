//! One pattern of gitignore(5), matched as git does.

use gix_glob::{pattern::Case, wildmatch::Mode};

#[derive(Debug)]
pub(super) struct Pattern(gix_glob::Pattern);

impl Pattern {
    /// `None` for a blank pattern. A malformed one matches nothing.
    pub(super) fn parse(text: &str) -> Option<Self> {
        gix_glob::parse(text).map(Self)
    }

    /// Whether it began with `!`.
    pub(super) fn is_negative(&self) -> bool {
        self.0.is_negative()
    }

    /// Whether it matches a relative path with `/` between its names.
    pub(super) fn matches(&self, path: &str, is_folder: bool, ignores_case: bool) -> bool {
        let path = path.trim_start_matches('/');
        self.0.matches_repo_relative_path(
            path.into(),
            path.rfind('/').map(|slash| slash + 1),
            Some(is_folder),
            if ignores_case { Case::Fold } else { Case::Sensitive },
            Mode::NO_MATCH_SLASH_LITERAL,
        )
    }
}
