//! What the contractor decided about the listed items, and what the second reader quoted, as the review page shows them.

use attestry_api::intake::decisions::{DecisionsInfo, FileDecisionsInfo};

/// Most entries of each list. The page has a limit on its weight.
const SHOWN: usize = 100;

#[derive(Default)]
pub(super) struct Decided {
    pub(super) undecided: List,
    pub(super) kept: List,
    /// The detail of each is its kind.
    pub(super) passages: List,
    /// Files from which the second reader named a client.
    pub(super) recognized: List,
    /// Files that came without decisions.
    pub(super) unknown: List,
    /// Files that the second reader has not read in full. The detail of each says how much it read.
    pub(super) unread: List,
    pub(super) files: usize,
    /// Whether the second reader has read any text.
    pub(super) is_read: bool,
}

#[derive(Default)]
pub(super) struct List {
    pub(super) entries: Vec<Entry>,
    pub(super) total: usize,
}

pub(super) struct Entry {
    pub(super) file: String,
    pub(super) text: String,
    pub(super) detail: String,
}

impl List {
    fn add(&mut self, file: &str, text: String, detail: String) {
        self.total += 1;
        if self.entries.len() < SHOWN {
            self.entries.push(Entry { file: file.to_owned(), text, detail });
        }
    }

    /// How many it has besides its entries.
    pub(super) const fn more(&self) -> usize {
        self.total - self.entries.len()
    }
}

impl From<DecisionsInfo> for Decided {
    fn from(info: DecisionsInfo) -> Self {
        let mut all = Self { files: info.files.len(), ..Self::default() };
        for FileDecisionsInfo {
            path,
            undecided_count,
            undecided,
            kept,
            read,
            recognized,
            passages,
        } in info.files
        {
            match undecided_count {
                Some(count) => all.undecided.total += count - undecided.len(),
                None => all.unknown.add(&path, String::new(), String::new()),
            }
            undecided.into_iter().for_each(|item| all.undecided.add(&path, item, String::new()));
            kept.into_iter().for_each(|item| all.kept.add(&path, item, String::new()));
            passages.into_iter().for_each(|it| all.passages.add(&path, it.quote, it.kind));
            if recognized {
                all.recognized.add(&path, String::new(), String::new());
            }
            all.is_read |= read != "nothing";
            if read != "all" {
                all.unread.add(&path, String::new(), read);
            }
        }
        all
    }
}
