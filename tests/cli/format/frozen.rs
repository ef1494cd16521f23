//! The frozen, strict schemas of each format version.

use std::{fs, path::Path};

use attestry_proof::payload::JSON_SCHEMA;
use serde_json::{Map, Value, json};

use super::COMPAT;
use crate::cli::{export::files, releases::python};

fn read(name: &str) -> Value {
    serde_json::from_slice(&fs::read(format!("{COMPAT}/schemas/{name}.json")).unwrap()).unwrap()
}

fn frozen(version: u32) -> Value {
    if version > 1 {
        return read(&format!("payloads-{version}"));
    }
    // The first release published no schema. It is the second one's without what that added.
    let mut schema = frozen(2);
    for payload in schema["$defs"].as_object_mut().unwrap().values_mut() {
        let Some(members) = payload.get_mut("properties").and_then(Value::as_object_mut) else {
            continue;
        };
        if members.contains_key("body") {
            members.retain(|name, _| {
                ["schema", "type", "salt", "envelope", "body"].contains(&&**name)
            });
            members["schema"] = json!({ "const": 1 });
        }
    }
    let by_reviewer = json!({ "properties": { "capacity": { "const": "reviewer" } } });
    schema["$defs"]["review"]["allOf"] = json!([{ "properties": { "envelope": by_reviewer } }]);
    schema
}

/// What does not fit, one place a line.
fn faults(schema: &Value, document: &Value) -> String {
    let directory = tempfile::tempdir().unwrap();
    let [schema_file, document_file] =
        ["schema", "document"].map(|name| directory.path().join(name));
    fs::write(&schema_file, schema.to_string()).unwrap();
    fs::write(&document_file, document.to_string()).unwrap();
    python("schema.py", &[&schema_file, &document_file])
}

/// The types of the payloads that the frozen schema of a version rejects. Its tools pass over typed records.
pub fn rejected(payloads: &[Value], version: u32) -> Vec<&str> {
    let payloads = Vec::from_iter(payloads.iter().filter(|it| it["type"] != "record"));
    let types = payloads
        .iter()
        .map(|it| json!({ "$ref": format!("#/$defs/{}", it["type"].as_str().unwrap()) }));
    let schema = json!({ "$defs": frozen(version)["$defs"], "prefixItems": Vec::from_iter(types) });
    let position = |line: &str| line[2..line.find(']').unwrap()].parse::<usize>().unwrap();
    let report = faults(&schema, &json!(payloads));
    report.lines().map(|line| payloads[position(line)]["type"].as_str().unwrap()).collect()
}

pub fn pack_faults(pack: &str) -> String {
    let (schema, mut documents) = (read("documents"), Map::new());
    for (path, bytes) in files(pack) {
        if schema["properties"].get(&path).is_some() {
            documents.insert(path, serde_json::from_slice(&bytes).unwrap());
        }
    }
    assert!(documents.contains_key("pack.json") || documents.contains_key("index.json"));
    faults(&schema, &documents.into())
}

pub fn release_faults(directory: &Path) -> String {
    let names =
        fs::read_dir(directory).unwrap().map(|it| it.unwrap().file_name().into_string().unwrap());
    let mut documents = json!({ "release": Vec::from_iter(names) });
    for name in ["members.jsonl", "openings.jsonl", "tasks.jsonl"] {
        let text = fs::read_to_string(directory.join(name)).unwrap();
        assert!(!text.is_empty(), "{name}");
        documents[name] =
            text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()).collect();
    }
    faults(&read("documents"), &documents)
}

#[test]
fn the_payload_types_are_those_of_the_latest_frozen_schema() {
    fn without_prose(schema: &mut Value) {
        match schema {
            Value::Object(members) => {
                members.retain(|name, value| name != "description" || !value.is_string());
                members.values_mut().for_each(without_prose);
            }
            Value::Array(elements) => elements.iter_mut().for_each(without_prose),
            _ => {}
        }
    }
    let (mut current, mut released) = (serde_json::from_str(JSON_SCHEMA).unwrap(), frozen(3));
    without_prose(&mut current);
    without_prose(&mut released);
    assert!(
        current == released,
        "the tools of format version 3 reject a changed payload; use a typed record"
    );
}
