//! Reading payloads that a later release may have written.
//!
//! A member that this release does not know is ignored, unless the payload's `critical` list names it.

use std::sync::LazyLock;

use serde::Deserialize;
use serde_json::Value;

use super::{
    JSON_SCHEMA, OPTIONAL_SCHEMA_VERSION, Payload, SCHEMA_VERSION, StatementKind,
    error::{JsonFault, MemberName, PayloadError},
    json,
    outline::Outline,
};

/// Parsed only when a payload has failed the strict parser.
static SCHEMA: LazyLock<Value> =
    LazyLock::new(|| serde_json::from_str(JSON_SCHEMA).unwrap_or_default());

#[derive(Deserialize)]
struct Head {
    schema: u32,
    #[serde(rename = "type")]
    kind: StatementKind,
    #[serde(default)]
    critical: Vec<String>,
}

impl Payload {
    /// As [`Self::parse`], but ignores unknown optional members. Use it to read a log, and never to admit a payload to one.
    ///
    /// # Errors
    /// As [`Self::parse`]. [`PayloadError::is_unknown`] tells the errors that a later release's payload causes.
    pub fn read(bytes: &[u8], sealed: bool) -> Result<Self, PayloadError> {
        let refusal = match Self::parse(bytes, sealed) {
            Err(refusal @ PayloadError::Json { .. }) => refusal,
            result => return result,
        };
        let text = std::str::from_utf8(bytes).map_err(|_| refusal)?;
        let Head { schema, kind, critical } = json::decode(text).map_err(|_| refusal)?;
        if schema > OPTIONAL_SCHEMA_VERSION {
            return Err(PayloadError::Schema { kind, found: schema, required: SCHEMA_VERSION });
        }
        if let Some(name) = critical.first() {
            let fault = JsonFault::UnknownMember(MemberName::new(name));
            return Err(PayloadError::Json { fault, line: 1, column: 0 });
        }
        let mut payload = Outline::Object(json::decode(text).map_err(|_| refusal)?);
        if !remove_unknown(&mut payload, &SCHEMA["$defs"][kind.as_str()]) {
            return Err(refusal);
        }
        Self::parse(&json::encode(&payload), sealed)
    }
}

impl PayloadError {
    /// Whether the payload has a type, a schema or a member that this release does not know.
    #[must_use]
    pub const fn is_unknown(&self) -> bool {
        matches!(
            self,
            Self::UnknownKind
                | Self::Schema { .. }
                | Self::Json { fault: JsonFault::UnknownMember(_), .. }
        )
    }

    /// The error for someone who reads a log, with the advice to update if that may help.
    #[doc(hidden)]
    #[must_use]
    pub fn to_reader(&self) -> String {
        if self.is_unknown() {
            format!("this version cannot read it, so update Attestry ({self})")
        } else if matches!(self, Self::Json { fault: JsonFault::Value, .. }) {
            format!("{self}; if a later version wrote it, update Attestry")
        } else {
            self.to_string()
        }
    }
}

fn resolved(schema: &'static Value) -> &'static Value {
    match schema["$ref"].as_str().and_then(|target| target.strip_prefix("#/$defs/")) {
        Some(name) => resolved(&SCHEMA["$defs"][name]),
        None => schema,
    }
}

/// The schema that describes the contents of an object or array: `schema`, or the first of its alternatives that can.
fn describing(value: &Outline<'_>, schema: &'static Value) -> Option<&'static Value> {
    let schema = resolved(schema);
    let fits = match value {
        Outline::Unparsed(_) => return None,
        Outline::Array(_) => schema["items"].is_object(),
        Outline::Object(members) => {
            let has = |name: &Value| members.0.iter().any(|(key, _)| Some(&**key) == name.as_str());
            schema["properties"].is_object()
                && schema["required"].as_array().into_iter().flatten().all(has)
        }
    };
    if fits {
        return Some(schema);
    }
    let mut alternatives =
        ["anyOf", "oneOf"].into_iter().filter_map(|key| schema[key].as_array()).flatten();
    alternatives.find_map(|alternative| describing(value, alternative))
}

/// Removes the members that the schema does not define, and returns whether there were any. The schema bounds the depth.
fn remove_unknown(value: &mut Outline<'_>, schema: &'static Value) -> bool {
    value.expand();
    let Some(schema) = describing(value, schema) else { return false };
    let mut has_removed = false;
    match value {
        Outline::Unparsed(_) => {}
        Outline::Array(elements) => {
            for element in elements {
                has_removed |= remove_unknown(element, &schema["items"]);
            }
        }
        Outline::Object(members) => members.0.retain_mut(|(name, member)| {
            let known = schema["properties"].get(&**name);
            has_removed |= known.is_none_or(|schema| remove_unknown(member, schema));
            known.is_some()
        }),
    }
    has_removed
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::payload::examples;

    /// A JSON pointer to each object in `value`.
    fn objects(value: &Value, pointer: String) -> Vec<String> {
        let inner: Vec<(String, &Value)> = match value {
            Value::Object(members) => members.iter().map(|(name, it)| (name.clone(), it)).collect(),
            Value::Array(all) => {
                all.iter().enumerate().map(|(at, it)| (at.to_string(), it)).collect()
            }
            _ => Vec::new(),
        };
        let below =
            inner.into_iter().flat_map(|(name, it)| objects(it, format!("{pointer}/{name}")));
        below.chain(value.is_object().then(|| pointer.clone())).collect()
    }

    #[test]
    fn a_new_member_of_any_object_is_ignored_unless_it_is_critical_and_is_never_admitted() {
        for payload in examples::all() {
            let sealed = payload.kind().is_sealed();
            let whole: Value = serde_json::from_slice(&payload.to_bytes()).unwrap();
            for pointer in objects(&whole, String::new()) {
                let mut later = whole.clone();
                later.pointer_mut(&pointer).unwrap()["added_later"] = json!({ "any": [1] });
                let place = format!("{} {pointer}", payload.kind());
                let bytes = later.to_string().into_bytes();
                assert!(Payload::parse(&bytes, sealed).is_err(), "{place}");
                assert_eq!(Payload::read(&bytes, sealed).as_ref(), Ok(&payload), "{place}");
                later["critical"] = json!(["added_later"]);
                let error = Payload::read(later.to_string().as_bytes(), sealed).unwrap_err();
                assert!(error.to_reader().contains("update Attestry"), "{place}: {error}");
            }
        }
    }

    #[test]
    fn a_new_member_excuses_no_other_fault() {
        let status =
            examples::all().into_iter().find(|it| it.kind() == StatementKind::Status).unwrap();
        let text = String::from_utf8(status.to_bytes()).unwrap().replacen('{', r#"{"new":1,"#, 1);
        assert_eq!(Payload::read(text.as_bytes(), false), Ok(status));
        for (from, to, is_unknown) in [
            (r#""status":"#, r#""status":"erased","status":"#, false),
            (r#""purposes""#, r#""uses""#, false),
            (r#""new":1"#, r#""critical":"new""#, true),
            (r#""schema":1"#, r#""schema":3"#, true),
            (r#""type":"status""#, r#""type":"later""#, true),
        ] {
            let error = Payload::read(text.replacen(from, to, 1).as_bytes(), false).unwrap_err();
            assert!(error.is_unknown() || !is_unknown, "{to}: {error}");
        }
    }
}
