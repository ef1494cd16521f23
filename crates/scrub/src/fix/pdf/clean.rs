//! What a document keeps beside its pages and does not need: metadata, scripts, attachments,
//! comments, private data, second copies of forms.

use std::collections::BTreeSet;

use lopdf::{Dictionary, Document, Object, ObjectId};

use super::DEPTH_MAX;
use crate::finding::Channel;
use crate::read::pdf::annotation::is_typed;
use crate::read::pdf::document::dictionary;

/// Keys that go wherever they stand, and what they hold.
const KEYS: [(&[u8], Channel); 9] = [
    (b"Metadata", Channel::Metadata),
    (b"PieceInfo", Channel::Metadata),
    (b"Thumb", Channel::Thumbnail),
    (b"JS", Channel::Macro),
    (b"AA", Channel::Macro),
    (b"EF", Channel::Embedded),
    (b"AF", Channel::Embedded),
    (b"XFA", Channel::Form),
    (b"LastModified", Channel::Metadata),
];

/// Keys of the tree of names that go.
const NAMES: [(&[u8], Channel); 2] =
    [(b"JavaScript", Channel::Macro), (b"EmbeddedFiles", Channel::Embedded)];

/// What was taken away, in the order of the objects.
pub(super) type Gone = Vec<Channel>;

/// Keys of typed text that are not shown.
const NOT_SHOWN: [&[u8]; 8] =
    [b"T", b"Subj", b"RC", b"Popup", b"IRT", b"M", b"CreationDate", b"NM"];

#[derive(Clone, Copy)]
pub(super) struct Options {
    /// Whether content was removed; the texts that stand for content then go too.
    pub(super) is_redacted: bool,
    pub(super) keeps_attachments: bool,
    /// Whether links to websites stay. Their targets are not seen on the page.
    pub(super) keeps_links: bool,
}

/// Cleans all objects.
pub(super) fn clean(doc: &mut Document, options: Options) -> Gone {
    let mut gone = Gone::new();
    if doc.trailer.remove(b"Info").is_some() {
        gone.push(Channel::Property);
    }
    let rules = Rules { comments: comments(doc), named: named(doc), options };
    let own = doc
        .objects
        .values()
        .filter_map(dictionary)
        .filter_map(|it| it.get(b"Resources").ok()?.as_reference().ok());
    for id in Vec::from_iter(own) {
        doc.objects.get_mut(&id).into_iter().for_each(|it| keep_resources(it, &mut gone));
    }
    let ids: Vec<ObjectId> = doc.objects.keys().copied().collect();
    for id in ids {
        let Some(object) = doc.objects.get_mut(&id) else { continue };
        let is_named = rules.named.contains(&id);
        visit(object, &rules, is_named, &mut gone, 0);
    }
    for id in rules.comments {
        doc.objects.remove(&id);
        gone.push(Channel::Comment);
    }
    gone
}

/// What is to go.
struct Rules {
    /// Annotations, in the order of their objects.
    comments: Vec<ObjectId>,
    /// Dictionaries whose keys are names that the writer chose.
    named: BTreeSet<ObjectId>,
    options: Options,
}

/// Keys whose dictionaries have names that the writer chose.
const NAMED: [&[u8]; 9] = [
    b"Font",
    b"XObject",
    b"ExtGState",
    b"ColorSpace",
    b"Pattern",
    b"Shading",
    b"Properties",
    b"CharProcs",
    b"Dests",
];

/// Removes what a program has stored among a page's resources, as some scanners do with its text (ISO 32000-2 §7.8.3).
fn keep_resources(resources: &mut Object, gone: &mut Gone) {
    let Ok(dict) = resources.as_dict_mut() else { return };
    let is_foreign = |key: &&Vec<u8>| !NAMED.contains(&key.as_slice()) && *key != b"ProcSet";
    for key in Vec::from_iter(dict.iter().map(|(key, _)| key).filter(is_foreign).cloned()) {
        dict.remove(&key);
        gone.push(Channel::Metadata);
    }
}

fn named(doc: &Document) -> BTreeSet<ObjectId> {
    let dicts = doc.objects.values().filter_map(dictionary);
    // Resources may stand within a page or on their own.
    let inner = dicts.clone().filter_map(|dict| dict.get(b"Resources").ok()?.as_dict().ok());
    let of = |dict: &Dictionary| {
        let ids = NAMED.iter().filter_map(|key| dict.get(key).ok()?.as_reference().ok());
        ids.collect::<Vec<_>>()
    };
    dicts.chain(inner).flat_map(of).collect()
}

/// Whether a dictionary is an annotation, but no link, field or typed text.
pub(super) fn is_markup(dict: &Dictionary) -> bool {
    let subtype = dict.get(b"Subtype").map(|it| it.as_name().unwrap_or_default());
    dict.has(b"Rect")
        && subtype.is_ok_and(|it| !matches!(it, b"Link" | b"Widget" | b"Form" | b"Image"))
        && !dict.has(b"FT")
        && !is_typed(dict)
}

fn comments(doc: &Document) -> Vec<ObjectId> {
    let is_comment = |object: &Object| dictionary(object).is_some_and(is_markup);
    doc.objects.iter().filter(|(_, object)| is_comment(object)).map(|(id, _)| *id).collect()
}

fn visit(object: &mut Object, rules: &Rules, is_named: bool, gone: &mut Gone, depth: usize) {
    if depth > DEPTH_MAX {
        return;
    }
    match object {
        Object::Array(items) => {
            items.retain(|item| !is_comment(item, &rules.comments));
            items.iter_mut().for_each(|item| visit(item, rules, false, gone, depth + 1));
        }
        Object::Dictionary(dict) => entries(dict, rules, is_named, gone, depth),
        Object::Stream(stream) => entries(&mut stream.dict, rules, is_named, gone, depth),
        _ => {}
    }
}

fn is_comment(item: &Object, comments: &[ObjectId]) -> bool {
    match item {
        Object::Reference(id) => comments.binary_search(id).is_ok(),
        Object::Dictionary(dict) => is_markup(dict),
        _ => false,
    }
}

fn entries(dict: &mut Dictionary, rules: &Rules, is_named: bool, gone: &mut Gone, depth: usize) {
    for (key, channel) in KEYS.iter().chain(&NAMES) {
        let stays = is_named || *channel == Channel::Embedded && rules.options.keeps_attachments;
        if !stays && dict.remove(key).is_some() {
            gone.push(*channel);
        }
    }
    if !is_named && let Ok(resources) = dict.get_mut(b"Resources") {
        keep_resources(resources, gone);
    }
    if is_typed(dict) {
        gone.extend(dict.has(b"T").then_some(Channel::Author));
        for key in NOT_SHOWN {
            dict.remove(key);
        }
        if rules.options.is_redacted && dict.has(b"AP") {
            dict.remove(b"Contents");
        }
    }
    let action = dict.get(b"S").and_then(Object::as_name).unwrap_or_default().to_vec();
    match action.as_slice() {
        b"URI" if rules.options.keeps_links => {}
        b"JavaScript" | b"Launch" | b"GoToR" | b"GoToE" | b"SubmitForm" | b"ImportData"
        | b"URI" => {
            let channel =
                if action == b"JavaScript" { Channel::Macro } else { Channel::ExternalLink };
            gone.push(channel);
            *dict = Dictionary::new();
            // Viewers ignore a named action that they do not know (ISO 32000-2 §12.6.4.12).
            dict.set("S", "Named");
            dict.set("N", "None");
            return;
        }
        _ => {}
    }
    let flags = dict.get(b"F").and_then(Object::as_i64).unwrap_or(0);
    let is_widget = dict.get(b"Subtype").and_then(Object::as_name).is_ok_and(|s| s == b"Widget");
    if is_widget && flags & 34 != 0 {
        for key in [b"V".as_slice(), b"DV", b"AP"] {
            if dict.remove(key).is_some() && key == b"V" {
                gone.push(Channel::Form);
            }
        }
    }
    if rules.options.is_redacted && !is_named {
        for key in [b"ActualText".as_slice(), b"Alt", b"E"] {
            if dict.get(key).is_ok_and(|value| value.as_str().is_ok()) {
                dict.remove(key);
                gone.push(Channel::OtherPart);
            }
        }
    }
    for (key, value) in dict.iter_mut() {
        let is_named = NAMED.contains(&key.as_slice());
        visit(value, rules, is_named, gone, depth + 1);
    }
    let is_empty = |object: &Object| matches!(object, Object::Dictionary(d) if d.is_empty());
    let actions = dict.get(b"OpenAction").is_ok_and(is_empty);
    if actions {
        dict.remove(b"OpenAction");
    }
}
