//! The relationships that redaction adds and leaves unused. A part that nothing leads to any more is not copied.

use std::collections::{BTreeMap, BTreeSet};

use quick_xml::escape::escape;

use crate::fix::ooxml::edit::{Edits, apply};
use crate::fix::ooxml::package::{CONTENT_TYPES, Package};
use crate::read::ooxml::package::{Parts as _, rels_name};
use crate::read::ooxml::tree::{Node, Tree};
use crate::report::Reason;

/// A relationship to an edited copy of an image.
struct Added {
    id: String,
    /// The id of the relationship to the original.
    like: String,
    name: String,
}

#[derive(Default)]
pub(super) struct Links {
    /// The parts and ids that lead to each part, by its name in lower case.
    sources: BTreeMap<String, Vec<(String, String)>>,
    /// Ids that go unless their part still uses them.
    released: BTreeMap<String, BTreeSet<String>>,
    added: BTreeMap<String, Vec<Added>>,
    /// Content type overrides for the copies.
    overrides: String,
    copies: usize,
}

/// The values of an element's prefixed attributes, which is how relationships are referred to.
fn ids(node: Node<'_>) -> Vec<String> {
    node.element(|element| {
        let prefixed = element.raw_attributes().filter(|(name, _)| name.contains(':'));
        prefixed.map(|(_, value)| value.into_owned()).collect()
    })
}

impl Links {
    pub(super) fn of(package: &Package) -> Self {
        let mut links = Self::default();
        for part in &package.names {
            for link in package.links(part) {
                links
                    .sources
                    .entry(link.target.to_ascii_lowercase())
                    .or_default()
                    .push((part.clone(), link.id));
            }
        }
        links
    }

    pub(super) fn is_only_link_to(&self, target: &str) -> bool {
        self.sources.get(&target.to_ascii_lowercase()).is_some_and(|sources| sources.len() == 1)
    }

    /// Notes that an element no longer needs its relationships.
    pub(super) fn release(&mut self, part: &str, node: Node<'_>) {
        self.released.entry(part.to_owned()).or_default().extend(ids(node));
    }

    /// Adds an edited copy of an image for a part that links to the original by an id. Gives the new id.
    pub(super) fn add_copy(
        &mut self,
        package: &mut Package,
        (part, like): (&str, &str),
        original: &str,
        (file, media_type): (Vec<u8>, &str),
    ) -> String {
        // Duplicated slides often have links to the original that they do not use.
        for (source, id) in self.sources.remove(&original.to_ascii_lowercase()).unwrap_or_default()
        {
            self.released.entry(source).or_default().insert(id);
        }
        let (stem, extension) = original.rsplit_once('.').unwrap_or((original, "bin"));
        let rels = package.text(&rels_name(part)).unwrap_or_default().into_owned();
        let (name, id) = loop {
            self.copies += 1;
            let (name, id) =
                (format!("{stem}-{}.{extension}", self.copies), format!("rIdCopy{}", self.copies));
            if package.bytes(&name).is_empty() && !rels.contains(&format!("\"{id}\"")) {
                break (name, id);
            }
        };
        package.set(&name, file);
        self.overrides += &format!(
            "<Override PartName=\"/{}\" ContentType=\"{media_type}\"/>",
            escape(name.as_str())
        );
        self.added.entry(part.to_owned()).or_default().push(Added {
            id: id.clone(),
            like: like.to_owned(),
            name,
        });
        self.released.entry(part.to_owned()).or_default();
        id
    }

    pub(super) fn write(self, package: &mut Package) -> Result<(), Reason> {
        for (part, released) in &self.released {
            let added = self.added.get(part).map(Vec::as_slice).unwrap_or_default();
            if let Some(text) = relationships(package, part, released, added)? {
                package.set(&rels_name(part), text.into_bytes());
            }
        }
        if !self.overrides.is_empty() {
            let text = appended(&package.text(CONTENT_TYPES).unwrap_or_default(), &self.overrides)?;
            package.set(CONTENT_TYPES, text.into_bytes());
        }
        Ok(())
    }
}

/// The relationships of a part as they will be; `None` if it has none.
fn relationships(
    package: &Package,
    part: &str,
    released: &BTreeSet<String>,
    added: &[Added],
) -> Result<Option<String>, Reason> {
    let Some((text, rels)) = package.text(part).zip(package.text(&rels_name(part))) else {
        return Ok(None);
    };
    let (tree, list) = Tree::parse(&text).zip(Tree::parse(&rels)).ok_or(Reason::TooLarge)?;
    let used: BTreeSet<String> =
        tree.root().into_iter().flat_map(Node::descendants).flat_map(ids).collect();
    let (mut edits, mut more) = (Edits::default(), String::new());
    for node in list.root().into_iter().flat_map(Node::children) {
        let (id, kind) = (node.get("Id").unwrap_or_default(), node.get("Type").unwrap_or_default());
        let is_explicit = ["/image", "/hyperlink", "/hdphoto"].iter().any(|it| kind.ends_with(it));
        if is_explicit && released.contains(&id) && !used.contains(&id) {
            edits.drop(node.at);
        }
        for copy in added.iter().filter(|copy| copy.like == id) {
            let (kind, target) = (escape(kind.as_str()), escape(copy.name.as_str()));
            more += &format!(
                "<{} Id=\"{}\" Type=\"{kind}\" Target=\"/{target}\"/>",
                node.full_name(),
                copy.id
            );
        }
    }
    let text = apply(&rels, &edits)?.0;
    Ok(Some(if more.is_empty() { text } else { appended(&text, &more)? }))
}

/// A part with more children at the end of its root.
fn appended(text: &str, children: &str) -> Result<String, Reason> {
    let (start, end) = text.split_at(text.rfind("</").ok_or(Reason::Broken)?);
    Ok([start, children, end].concat())
}
