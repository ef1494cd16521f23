//! Other places that repeat what is covered on a page: the values of form fields, and the titles of bookmarks.

use std::collections::BTreeSet;

use lopdf::{Document, Object, ObjectId};

use crate::read::pdf::annotation::{is_typed, place_of};
use crate::read::pdf::canvas::Cover;
use crate::read::pdf::cover::Standing;
use crate::read::pdf::document::{PageDict, get, name_of, text_of};
use crate::read::pdf::page::Looked;

/// Share of a field, or of what lies on it, from which the field counts as covered.
const FIELD_SHARE: f64 = 0.25;
/// Fields above a widget that are followed.
const PARENTS_MAX: usize = 32;
/// What stands for covered words in a title.
const REDACTED: &str = "[redacted]";

/// What the pages cover.
#[derive(Default)]
pub(super) struct Copies {
    fields: BTreeSet<ObjectId>,
    /// Words in lower case.
    covered: BTreeSet<String>,
    seen: BTreeSet<String>,
}

impl Copies {
    pub(super) fn note(&mut self, doc: &Document, page: &PageDict<'_>, looked: &Looked) {
        for run in looked.runs() {
            let words = run.text.split(is_between_words).map(str::to_lowercase);
            match run.standing {
                Standing::Seen => self.seen.extend(words),
                Standing::Covered | Standing::Redaction | Standing::UnderImage => {
                    self.covered.extend(words)
                }
                _ => {}
            }
        }
        let annotations = get(doc, page.dict, b"Annots").and_then(|all| all.as_array().ok());
        let bars: Vec<&Cover> =
            looked.canvas.covers.iter().filter(|it| it.brush.is_markup()).collect();
        let is_covered = |id: &ObjectId| {
            let field = doc.get_dictionary(*id).ok();
            // Typed text without an appearance is drawn from its string, like a field.
            let field = field.filter(|it| {
                name_of(doc, it, b"Subtype") == Some(b"Widget") || is_typed(it) && !it.has(b"AP")
            });
            field.and_then(|field| place_of(doc, field)).is_some_and(|place| {
                bars.iter()
                    .map(|bar| bar.bounds())
                    .any(|bar| bar.meet(&place).area() > FIELD_SHARE * bar.area().min(place.area()))
            })
        };
        let ids = annotations.into_iter().flatten().filter_map(|it| it.as_reference().ok());
        self.fields.extend(ids.filter(is_covered));
    }

    /// Removes them; gives the number of values and titles that changed.
    pub(super) fn remove(&self, doc: &mut Document) -> u64 {
        let mut count = 0;
        // A field is drawn from its value, on top of the bar that is now part of the page.
        for widget in &self.fields {
            let mut next = Some(*widget);
            for _ in 0..PARENTS_MAX {
                let Some(field) = next.and_then(|id| doc.get_dictionary_mut(id).ok()) else {
                    break;
                };
                count += u64::from(field.remove(b"V").is_some());
                for key in [b"DV".as_slice(), b"RV", b"AP", b"AS", b"MK", b"I", b"Contents"] {
                    field.remove(key);
                }
                next = field.get(b"Parent").and_then(Object::as_reference).ok();
            }
        }
        let titles = doc.objects.iter().filter_map(|(id, object)| {
            let item = object.as_dict().ok().filter(|item| item.has(b"Parent"))?;
            Some((*id, self.redacted(&text_of(get(doc, item, b"Title")?.as_str().ok()?))?))
        });
        for (id, title) in titles.collect::<Vec<_>>() {
            if let Ok(item) = doc.get_dictionary_mut(id) {
                item.set("Title", lopdf::text_string(&title));
                count += 1;
            }
        }
        count
    }

    /// A title without the words that the pages have only under a cover; `None` if it has none of them.
    fn redacted(&self, title: &str) -> Option<String> {
        let mut copy = String::new();
        for piece in title.split_inclusive(is_between_words) {
            let word = piece.trim_end_matches(is_between_words);
            let lower = word.to_lowercase();
            let is_secret =
                !word.is_empty() && self.covered.contains(&lower) && !self.seen.contains(&lower);
            copy.extend([if is_secret { REDACTED } else { word }, &piece[word.len()..]]);
        }
        (copy != title).then_some(copy)
    }
}

fn is_between_words(letter: char) -> bool {
    !letter.is_alphanumeric()
}
