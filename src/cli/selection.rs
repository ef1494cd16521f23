//! The flags that leave files out of `submit` and `scrub`.

use attestry_sdk::selection::Selection;

/// What to leave out.
#[derive(Clone, Debug, Default, clap::Args)]
pub(crate) struct SelectionFlags {
    /// Exclude this file, folder or .gitignore-style pattern; may be repeated.
    #[arg(long, value_name = "PATTERN")]
    exclude: Vec<String>,
    /// Include files that git ignores. By default they are excluded.
    #[arg(long)]
    include_ignored: bool,
}

impl SelectionFlags {
    pub(super) fn to_selection(&self) -> Selection {
        let mut selection = Selection::default();
        selection.exclude.clone_from(&self.exclude);
        selection.include_ignored = self.include_ignored;
        selection
    }
}
