//! Pivot tables stay if their source is in the copy. Their cached copy of it is removed, and rebuilt on opening.

use std::collections::BTreeSet;

use super::Book;
use crate::finding::Channel;
use crate::fix::office::formula::{Dialect, quoted_sheet};
use crate::fix::office::tally::{Loss, Tally};
use crate::fix::office::workbook::{Formula, Origin, Workbook};
use crate::fix::ooxml::edit::{Edits, Step, steps};
use crate::fix::ooxml::package::Package;
use crate::read::ooxml::sheet::pivots::{REMOVED, Values};
use crate::read::xml::{Node, walk};
use crate::report::Reason;

pub(super) struct Pivot {
    sheet: usize,
    part: String,
    cache: String,
    /// It refers to nothing unless the source is a range of this workbook.
    source: Formula,
}

impl Pivot {
    /// Reads a pivot table, and adds its source to what the workbook depends on.
    pub(super) fn new(package: &Package, sheet: usize, part: &str, model: &mut Workbook) -> Self {
        let cache = package.related(part).into_iter().find(|it| it.0 == "pivotCacheDefinition");
        let cache = cache.map(|it| it.1).unwrap_or_default();
        let mut range = String::new();
        walk(&package.text(&cache).unwrap_or_default(), |node| {
            let Node::Open(element) = node else { return };
            if element.name() == "worksheetSource" && element.get("id").is_none() {
                let sheet = element.get("sheet").map(|sheet| quoted_sheet(&sheet) + "!");
                let cells = element.get("name").or_else(|| element.get("ref"));
                range = sheet.into_iter().chain(cells).collect();
            }
        });
        let source = Formula::new(&range, Dialect::Excel, Origin::on(Some(sheet)));
        model.formulas.push(source.clone());
        Self { sheet, part: part.to_owned(), cache, source }
    }
}

/// Cuts the pivot tables without a source, and the caches without a table. Returns whether any stay.
pub(super) fn settle<'c>(
    book: &mut Book,
    pivots: &[Pivot],
    caches: impl Iterator<Item = &'c str>,
    tally: &mut Tally,
) -> bool {
    let mut needed = BTreeSet::new();
    for pivot in pivots {
        if book.model.sheets[pivot.sheet].is_removed() {
            continue;
        }
        if book.model.has_source(&pivot.source) {
            needed.insert(pivot.cache.as_str());
        } else {
            book.cuts.parts.insert(pivot.part.clone(), Channel::Cache);
            book.model.loses_pivots = true;
            tally.lose(Loss::Pivots, 1);
        }
    }
    for cache in caches.filter(|cache| !needed.contains(*cache)) {
        book.cuts.parts.insert(cache.to_owned(), Channel::Cache);
    }
    !needed.is_empty()
}

/// Tables refer to a cache's items by position, so those that no cell has any more get a placeholder.
pub(super) fn edit_cache(
    text: &str,
    values: &Values,
    edits: &mut Edits,
    tally: &mut Tally,
) -> Result<(), Reason> {
    let mut is_shared = false;
    steps(text, |step| match step {
        Step::Open(element, 0) => {
            tally.lose(Loss::PivotsRefreshed, u64::from(element.get("id").is_some()));
            tally.add(Channel::Author, u64::from(element.get("refreshedBy").is_some()));
            for name in ["refreshedBy", "refreshedDate", "refreshedDateIso", "recordCount"] {
                edits.attribute(0, name, None);
            }
            edits.attribute(0, "saveData", Some("0"));
            edits.attribute(0, "refreshOnLoad", Some("1"));
        }
        Step::Open(element, _) if element.name() == "sharedItems" => is_shared = true,
        Step::Close("sharedItems", _) => is_shared = false,
        Step::Open(element, at) if is_shared && element.name() == "s" && values.lacks(element) => {
            edits.attribute(at, "v", Some(&format!("{REMOVED} {at}")));
            tally.add(Channel::Cache, 1);
        }
        _ => {}
    })
}
