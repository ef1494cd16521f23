//! Generates `payloads.schema.json` from the payload types, and checks that the file is current.

use std::borrow::Cow;

use attestry_testing::generated::require_current;
use schemars::{JsonSchema, Schema, SchemaGenerator, generate::SchemaSettings, json_schema};
use serde_json::{Map, Value, json};

use super::{
    OPTIONAL_SCHEMA_VERSION, SCHEMA_VERSION, StatementKind,
    effort::OccupationCode,
    examples,
    fields::{Date, Digest, KeyBytes, KeyId, Salt, SubmissionId, Timestamp},
    optional,
    text::{Jurisdiction, Line, MAX_LINE_CHARS, MAX_NAME_CHARS, MAX_PASSAGE_CHARS, Name, Passage},
};

macro_rules! strings {
    ($($name:ident: $description:literal, $($keyword:literal: $value:expr),+;)+) => { $(
        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!({ "type": "string", "description": $description, $($keyword: $value),+ })
            }
        }
    )+ };
}

/// 32 bytes in unpadded base64url.
const BYTES_32: &str = "^[A-Za-z0-9_-]{42}[AEIMQUYcgkosw048]$";

strings! {
    Line: "One line of text, without invisible characters or spaces at either end.",
        "minLength": 1, "maxLength": MAX_LINE_CHARS, "pattern": r"^\S([^\t\r\n]*\S)?$";
    Passage: "Text of several lines, without invisible characters or spaces at either end.",
        "minLength": 1, "maxLength": MAX_PASSAGE_CHARS, "pattern": r"^\S([^\r]*\S)?$";
    Name: "An identifier.", "maxLength": MAX_NAME_CHARS, "pattern": "^[a-z0-9][a-z0-9.-]*$";
    Jurisdiction: "An ISO 3166 country or subdivision, such as DE or US-CA.",
        "pattern": "^[A-Z]{2}(-[A-Z0-9]{1,3})?$";
    OccupationCode: "An O*NET-SOC code such as 13-2051.00, or an ISCO-08 code such as 2413.",
        "pattern": "^[0-9][0-9.-]*$";
    Digest: "A SHA-256 hash.", "pattern": "^[0-9a-f]{64}$";
    Timestamp: "A UTC time in whole seconds.",
        "format": "date-time", "pattern": "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$";
    Date: "A calendar day.", "format": "date", "pattern": "^[0-9]{4}-[0-9]{2}-[0-9]{2}$";
    Salt: "32 fresh random bytes in unpadded base64url.", "pattern": BYTES_32;
    KeyBytes: "An Ed25519 public key in unpadded base64url.", "pattern": BYTES_32;
    KeyId: "A COSE key thumbprint (RFC 9679) in unpadded base64url.", "pattern": BYTES_32;
    SubmissionId: "A lowercase UUID with hyphens.",
        "format": "uuid", "pattern": "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$";
}

/// Members of a frame that only one type of payload may have.
const ONLY_IN: [(&str, StatementKind); 6] = [
    ("title", StatementKind::TaskAuthority),
    ("originals", StatementKind::RedactionCheck),
    ("arrived_on", StatementKind::CaseStep),
    ("flags", StatementKind::Clearance),
    ("recall", StatementKind::Status),
    ("succeeds", StatementKind::Genesis),
];

fn generate() -> Value {
    let mut generator = SchemaSettings::draft2020_12().into_generator();
    let frames = StatementKind::ALL.iter().map(|kind| (*kind, kind.frame_schema(&mut generator)));
    let frames: Vec<(StatementKind, Schema)> = frames.collect();
    let mut definitions = generator.take_definitions(true);
    definitions.retain(|name, _| name != "StatementKind");
    let mut document = json!({
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "Attestry payload",
        "description": "The payload of any statement. The service also checks the lengths of lists and the rules between members.",
        "oneOf": frames.iter().map(|(kind, _)| json!({ "$ref": format!("#/$defs/{kind}") })).collect::<Vec<_>>(),
    });
    for (kind, frame) in frames {
        let frame = specialized(kind, frame.to_value(), &mut definitions);
        definitions.insert(kind.as_str().to_owned(), frame);
    }
    document["$defs"] = Value::Object(definitions);
    document
}

/// The schema of a frame, for one type of payload.
fn specialized(
    kind: StatementKind,
    mut frame: Value,
    definitions: &mut Map<String, Value>,
) -> Value {
    let members = frame["properties"].as_object_mut().unwrap();
    members.retain(|name, _| ONLY_IN.iter().all(|(member, only)| member != name || *only == kind));
    members["type"] = json!({ "const": kind.as_str() });
    members["schema"] = json!({ "const": SCHEMA_VERSION });
    if !kind.is_attested() {
        return frame;
    }
    members["schema"] = json!({ "enum": [SCHEMA_VERSION, OPTIONAL_SCHEMA_VERSION] });
    let mut in_schema_1 = Vec::new();
    for path in optional::members_of(kind) {
        let path: Vec<&str> = path.split('.').collect();
        make_optional(&mut frame, &path, definitions);
        if (kind, path[1]) != (StatementKind::Withdrawal, "work_period") {
            in_schema_1.push(requiring(&path));
        }
    }
    in_schema_1.push(json!({ "not": { "required": ["title"] } }));
    if kind == StatementKind::RedactionCheck {
        in_schema_1.push(json!({ "not": { "required": ["originals"] } }));
    }
    frame["if"] = json!({ "properties": { "schema": { "const": SCHEMA_VERSION } } });
    frame["then"] = json!({ "allOf": in_schema_1 });
    frame
}

/// Removes the member at `path` from the required ones of the schema that has it.
fn make_optional(schema: &mut Value, path: &[&str], definitions: &mut Map<String, Value>) {
    if let Some(name) = schema["$ref"].as_str().and_then(|it| it.strip_prefix("#/$defs/")) {
        let mut definition = definitions.remove(name).unwrap();
        make_optional(&mut definition, path, definitions);
        definitions.insert(name.to_owned(), definition);
        return;
    }
    for keyword in ["oneOf", "anyOf"] {
        for choice in schema.get_mut(keyword).and_then(Value::as_array_mut).into_iter().flatten() {
            make_optional(choice, path, definitions);
        }
    }
    let (inner, rest) = match path {
        [] => return,
        [member] => {
            let required = schema.get_mut("required").and_then(Value::as_array_mut);
            return required.into_iter().for_each(|names| names.retain(|name| name != member));
        }
        ["*", rest @ ..] => (schema.get_mut("items"), rest),
        [name, rest @ ..] => (schema.pointer_mut(&format!("/properties/{name}")), rest),
    };
    if let Some(inner) = inner {
        make_optional(inner, rest, definitions);
    }
}

/// A schema that requires the member at `path` wherever its parent is present.
fn requiring(path: &[&str]) -> Value {
    match path {
        [] => json!({}),
        [member] => json!({ "required": [member] }),
        ["*", rest @ ..] => json!({ "items": requiring(rest) }),
        [name, rest @ ..] => json!({ "properties": { *name: requiring(rest) } }),
    }
}

#[test]
fn the_published_schema_is_that_of_the_types() {
    let mut generated = generate();
    // Another crate of the build may turn on `preserve_order`.
    generated.sort_all_objects();
    require_current("crates/proof/payloads.schema.json", &format!("{generated:#}\n"));
}

/// An independent validator agrees with the parser on each example, with each member removed, and on an unknown one.
#[test]
fn a_validator_accepts_what_the_parser_accepts() {
    let mut cases = Vec::new();
    for payload in examples::all() {
        let kind = payload.kind();
        let short =
            payload.clone().without_answers(&optional::members_of(kind).collect::<Vec<_>>());
        for example in [Ok(payload), short].into_iter().flatten() {
            let whole: Value = serde_json::from_slice(&example.to_bytes()).unwrap();
            let mut variants = vec![whole.clone()];
            for part in ["", "/envelope", "/body"] {
                let Some(members) = whole.pointer(part).and_then(Value::as_object) else {
                    continue;
                };
                for name in members.keys().map(String::as_str).chain(["unknown"]) {
                    let mut changed = whole.clone();
                    let members = changed.pointer_mut(part).unwrap().as_object_mut().unwrap();
                    if members.remove(name).is_none() {
                        members.insert(name.to_owned(), json!(1));
                    }
                    variants.push(changed);
                }
            }
            for variant in variants {
                match super::Payload::parse(variant.to_string().as_bytes(), kind.is_sealed()) {
                    Ok(_) => cases.push(json!([kind.as_str(), variant, true])),
                    Err(super::PayloadError::Json { .. }) => {
                        cases.push(json!([kind.as_str(), variant, false]))
                    }
                    // A rule between members, which the schema does not have.
                    Err(_) => {}
                }
            }
        }
    }
    assert!(cases.len() > 10 * StatementKind::ALL.len());
    let repository = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut validator = std::process::Command::new(repository.join("tests/.tools/venv/bin/python"))
        .arg(repository.join("tests/clients/payloads.py"))
        .stdin(std::process::Stdio::piped())
        .spawn()
        .expect("run tests/run once: it installs the validator");
    let input = json!({ "schema": generate(), "cases": cases });
    serde_json::to_writer(std::io::BufWriter::new(validator.stdin.take().unwrap()), &input)
        .unwrap();
    assert!(validator.wait().unwrap().success());
}
