//! Attached files are anonymized like any other file, or removed if they cannot be.

use std::collections::{BTreeMap, BTreeSet};

use lopdf::{Document, Object, ObjectId};

use super::{DEPTH_MAX, set_content, visit_all};
use crate::finding::Channel;
use crate::fix::{Effect, Job};
use crate::read::pdf::document::{Pdf, dict_of, dictionary, get, text_of};

pub(super) fn anonymize(job: &mut Job, path: &[String], pdf: &mut Pdf) {
    let mut files = BTreeMap::new();
    pdf.doc.objects.values().for_each(|object| gather(&pdf.doc, object, 0, &mut files));
    let mut lost = BTreeSet::new();
    for (id, name) in files {
        let copy = copy(job, path, pdf, id, &name);
        match (copy, pdf.doc.get_object_mut(id)) {
            (Some(copy), Ok(Object::Stream(stream))) => {
                // They hold the dates and the checksum of the original.
                stream.dict.remove(b"Params");
                stream.dict.remove(b"DL");
                set_content(stream, copy);
            }
            _ => {
                lost.insert(id);
                job.removed(path, None, Channel::Embedded, 1);
                let message =
                    format!("The attachment \"{name}\" cannot be anonymized, so it was removed.");
                job.note(path, Effect::Lost, "attachments-removed", message);
            }
        }
    }
    let is_lost = |file: &Object| file.as_reference().is_ok_and(|id| lost.contains(&id));
    visit_all(&mut pdf.doc, &mut |_, object| {
        if let Object::Dictionary(dict) = object {
            dict.as_hashmap_mut().retain(|_, file| !is_lost(file));
        }
    });
}

fn copy(job: &mut Job, path: &[String], pdf: &Pdf, id: ObjectId, name: &str) -> Option<Vec<u8>> {
    job.budget.entry().ok()?;
    let file = pdf.unpack(pdf.doc.get_object(id).ok()?.as_stream().ok()?);
    job.budget.spent(file.content.len() as u64);
    if file.trouble.is_some() {
        return None;
    }
    let inner: Vec<String> = path.iter().cloned().chain([name.to_owned()]).collect();
    job.verified(&inner, &file.content, true).ok().map(|copy| copy.into_owned())
}

/// Collects the embedded streams of file specifications, with their names (ISO 32000-2 §7.11.4).
fn gather(doc: &Document, object: &Object, depth: usize, files: &mut BTreeMap<ObjectId, String>) {
    if depth > DEPTH_MAX {
        return;
    }
    if let Object::Array(items) = object {
        items.iter().for_each(|item| gather(doc, item, depth + 1, files));
    }
    let Some(dict) = dictionary(object) else { return };
    dict.iter().for_each(|(_, value)| gather(doc, value, depth + 1, files));
    let Some(streams) = dict_of(doc, dict, b"EF") else { return };
    let name =
        [b"UF".as_slice(), b"F"].into_iter().find_map(|key| get(doc, dict, key)?.as_str().ok());
    let name = name.map_or_else(|| "attachment".to_owned(), text_of);
    let ids = streams.iter().filter_map(|(_, it)| it.as_reference().ok());
    files.extend(
        ids.filter(|id| matches!(doc.get_object(*id), Ok(Object::Stream(_))))
            .map(|id| (id, name.clone())),
    );
}
