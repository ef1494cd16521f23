//! Files and folders that desktops and editors create beside a user's work. They are no part of the work, and often
//! hold user names and the names of other files, so submissions leave them out and the verifier ignores them.

/// Who creates such a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Litter {
    /// The Finder and other parts of macOS.
    Macos,
    /// Windows Explorer.
    Windows,
    /// A Linux desktop.
    Linux,
    /// An office suite.
    Office,
    /// A text editor.
    Editor,
}

/// Names in lower case, where `*` stands for any text.
pub const NAMES: [(&str, Litter); 23] = [
    (".ds_store", Litter::Macos),
    ("._*", Litter::Macos),
    ("icon\r", Litter::Macos),
    ("__macosx", Litter::Macos),
    (".appledouble", Litter::Macos),
    (".localized", Litter::Macos),
    (".spotlight-v100", Litter::Macos),
    (".fseventsd", Litter::Macos),
    (".temporaryitems", Litter::Macos),
    (".trashes", Litter::Macos),
    ("thumbs.db", Litter::Windows),
    ("ehthumbs.db", Litter::Windows),
    ("desktop.ini", Litter::Windows),
    ("$recycle.bin", Litter::Windows),
    ("*:zone.identifier", Litter::Windows),
    (".directory", Litter::Linux),
    (".trash-*", Litter::Linux),
    ("~$*", Litter::Office),
    ("~wr*.tmp", Litter::Office),
    (".~lock.*#", Litter::Office),
    (".*.swp", Litter::Editor),
    (".*.swo", Litter::Editor),
    (".#*", Litter::Editor),
];

impl Litter {
    /// What a file or folder of this name is, if it is litter.
    pub fn of(name: &str) -> Option<Self> {
        let name = name.to_ascii_lowercase();
        let matches = |pattern: &str| match pattern.split_once('*') {
            Some((start, end)) => name.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
            None => name == pattern,
        };
        NAMES.iter().find(|(pattern, _)| matches(pattern)).map(|(_, litter)| *litter)
    }

    /// What to call it in a list of skipped files.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Macos => "macOS Finder metadata",
            Self::Windows => "Windows Explorer metadata",
            Self::Linux => "Linux desktop metadata",
            Self::Office => "Office lock or temporary file",
            Self::Editor => "editor lock or swap file",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn litter_is_told_from_work_by_its_name() {
        for (name, litter) in [
            (".DS_Store", Litter::Macos),
            ("._memo.docx", Litter::Macos),
            ("Icon\r", Litter::Macos),
            ("Thumbs.db", Litter::Windows),
            ("Desktop.ini", Litter::Windows),
            ("~$memo.docx", Litter::Office),
            (".~lock.plan.ods#", Litter::Office),
            (".main.rs.swp", Litter::Editor),
        ] {
            assert_eq!(Litter::of(name), Some(litter), "{name:?}");
        }
        for name in ["Icon", "icon.png", "memo.docx", "my.thumbs.db", ".swp", "_x", ".gitignore"] {
            assert_eq!(Litter::of(name), None, "{name:?}");
        }
    }
}
