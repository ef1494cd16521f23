//! The XML of S3's answers, as a tree.

use quick_xml::{Reader, escape::unescape, events::Event};

/// S3's documents are four levels deep.
const DEPTH_MAX: usize = 16;

#[derive(Debug)]
pub(super) struct Element {
    pub name: String,
    text: String,
    pub children: Vec<Self>,
}

impl Element {
    /// The root of a complete document.
    pub fn parse(document: &[u8]) -> Option<Self> {
        let mut reader = Reader::from_str(std::str::from_utf8(document).ok()?);
        reader.config_mut().expand_empty_elements = true;
        let mut open: Vec<Self> = Vec::new();
        loop {
            match (reader.read_event().ok()?, open.last_mut()) {
                (Event::Start(start), _) => {
                    let name = start.local_name().into_inner().to_owned();
                    open.push(Self { name, text: String::new(), children: Vec::new() });
                    if open.len() > DEPTH_MAX {
                        return None;
                    }
                }
                (Event::Text(text), Some(element)) => element.text.push_str(&text),
                (Event::GeneralRef(name), Some(element)) => {
                    element.text.push_str(&unescape(&format!("&{};", &*name)).ok()?);
                }
                (Event::End(_), _) => {
                    let element = open.pop()?;
                    match open.last_mut() {
                        Some(parent) => parent.children.push(element),
                        None => return Some(element),
                    }
                }
                (Event::Eof, _) => return None,
                _ => {}
            }
        }
    }

    /// The text of the first child with this name; empty if there is none.
    pub fn field(&self, name: &str) -> &str {
        self.children
            .iter()
            .find(|child| child.name == name)
            .map_or("", |child| child.text.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_complete_document_is_read() {
        let document = r#"<?xml version="1.0"?><R xmlns="x"><Empty/><Key>a&amp;b&#34;</Key></R>"#;
        let root = Element::parse(document.as_bytes()).unwrap();
        assert_eq!(
            (root.name.as_str(), root.field("Key"), root.field("Empty")),
            ("R", "a&b\"", "")
        );
        let deep = ["<a>".repeat(99), "</a>".repeat(99)].concat();
        for broken in ["", "text", &document[..document.len() - 4], "<a></b>", &deep] {
            assert!(Element::parse(broken.as_bytes()).is_none(), "{broken}");
        }
    }
}
