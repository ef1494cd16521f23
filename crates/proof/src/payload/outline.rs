//! JSON that is parsed only along the paths that are visited, so that a few members can be added or removed cheaply.
//!
//! It keeps repeated members and every spelling, which the typed decoder that follows then refuses.

use std::{borrow::Cow, fmt};

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use serde_json::value::RawValue;

/// A JSON value.
#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum Outline<'a> {
    Unparsed(Cow<'a, RawValue>),
    Object(Members<'a>),
    Array(Vec<Self>),
}

/// The members of an object, in order.
pub(super) struct Members<'a>(pub(super) Vec<(Cow<'a, str>, Outline<'a>)>);

impl<'a> Outline<'a> {
    /// Calls `visit` with each object that can have the member at `path`, and with the member's name. Names are separated by
    /// dots, and `*` stands for each element of an array.
    pub(super) fn visit(
        &mut self,
        path: &'a str,
        visit: &mut dyn FnMut(&mut Members<'a>, &'a str),
    ) {
        self.expand();
        match (path.split_once('.'), self) {
            (None, Self::Object(members)) => visit(members, path),
            (Some(("*", rest)), Self::Array(elements)) => {
                elements.iter_mut().for_each(|element| element.visit(rest, visit))
            }
            (Some((name, rest)), Self::Object(members)) => {
                if let Some(inner) = members.get(name) {
                    inner.visit(rest, visit);
                }
            }
            _ => {}
        }
    }

    /// The value at `path`, which must not lead to another visited path; `null` if there is none.
    pub(super) fn value(&mut self, path: &'a str) -> serde_json::Value {
        let mut found = None;
        self.visit(path, &mut |members, name| {
            if let Some(Self::Unparsed(text)) = members.get(name) {
                found = serde_json::from_str(text.get()).ok();
            }
        });
        found.unwrap_or_default()
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(self, Self::Unparsed(text) if text.get() == "null")
    }

    /// Parses one level of an object or array.
    pub(super) fn expand(&mut self) {
        let Self::Unparsed(Cow::Borrowed(raw)) = *self else { return };
        let expanded = match raw.get().as_bytes().first() {
            Some(b'{') => serde_json::from_str(raw.get()).map(Self::Object),
            Some(b'[') => serde_json::from_str(raw.get()).map(Self::Array),
            _ => return,
        };
        if let Ok(expanded) = expanded {
            *self = expanded;
        }
    }
}

impl<'a> Members<'a> {
    pub(super) fn get(&mut self, name: &str) -> Option<&mut Outline<'a>> {
        self.0.iter_mut().find(|(key, _)| key == name).map(|(_, value)| value)
    }
}

impl<'de> Deserialize<'de> for Outline<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        <&RawValue>::deserialize(deserializer).map(|raw| Self::Unparsed(Cow::Borrowed(raw)))
    }
}

impl<'de> Deserialize<'de> for Members<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self(Vec::with_capacity(16)))
    }
}

impl<'de> de::Visitor<'de> for Members<'de> {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: de::MapAccess<'de>>(mut self, mut object: A) -> Result<Self, A::Error> {
        #[derive(Deserialize)]
        struct Key<'a>(#[serde(borrow)] Cow<'a, str>);
        while let Some((Key(name), value)) = object.next_entry()? {
            self.0.push((name, value));
        }
        Ok(self)
    }
}

impl Serialize for Members<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(name, value)| (name, value)))
    }
}
