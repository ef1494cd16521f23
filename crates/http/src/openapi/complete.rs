//! Adds to the description what no single handler knows: the refusals of the layers around it, and their media types.

use serde_json::{Map, Value, json};

use crate::problem::SCRAPI_ROUTES;

const PROBLEM: &str = "#/components/schemas/Problem";
const JSON: &str = "application/json";

/// What makes a status possible.
#[derive(Clone, Copy)]
enum Cause {
    Always,
    /// The operation has parameters or a body.
    Input,
    Body,
    /// The operation changes something.
    Write,
}

const COMMON: [(&str, Cause, &str); 11] = [
    ("400", Cause::Input, "The request is malformed"),
    ("401", Cause::Always, "The token or session is invalid, or one is required"),
    ("403", Cause::Always, "The caller does not have access"),
    ("404", Cause::Input, "Not found, or not visible to the caller"),
    ("408", Cause::Body, "The body arrived too slowly"),
    ("409", Cause::Write, "The request conflicts with the current state"),
    ("413", Cause::Body, "The body is too large"),
    ("415", Cause::Body, "The body has the wrong media type"),
    ("429", Cause::Always, "Too many requests; see Retry-After"),
    ("500", Cause::Always, "An internal error occurred"),
    ("503", Cause::Always, "The service is unavailable or busy"),
];

/// The description as it is served.
pub(super) fn complete(mut document: Value) -> Value {
    for (path, operations) in document["paths"].as_object_mut().into_iter().flatten() {
        let is_scrapi = SCRAPI_ROUTES.iter().any(|route| path.starts_with(route));
        for (method, operation) in operations.as_object_mut().into_iter().flatten() {
            add_refusals(method, operation, is_scrapi);
            describe_bytes(&mut operation["responses"]);
            if let Some(body) = operation.get_mut("requestBody") {
                describe_bytes(body);
            }
        }
    }
    let schemas = document["components"]["schemas"].clone();
    simplify(&mut document["components"], &schemas);
    document
}

fn add_refusals(method: &str, operation: &mut Value, is_scrapi: bool) {
    let has_body = operation.get("requestBody").is_some();
    let has_input = has_body || operation["parameters"].get(0).is_some();
    let Some(responses) = operation["responses"].as_object_mut() else { return };
    for (status, cause, description) in COMMON {
        let is_possible = match cause {
            Cause::Always => true,
            Cause::Input => has_input,
            Cause::Body => has_body,
            Cause::Write => method != "get",
        };
        if is_possible {
            responses.entry(status).or_insert_with(|| json!({ "description": description }));
        }
    }
    let problem = match is_scrapi {
        true => json!({ "application/concise-problem-details+cbor": { "schema": bytes() } }),
        false => json!({ "application/problem+json": { "schema": { "$ref": PROBLEM } } }),
    };
    for (_, response) in responses.iter_mut().filter(|(status, _)| status.as_str() >= "400") {
        // Health checks answer 503 with a body of their own.
        if response.get("content").is_none()
            || response["content"][JSON]["schema"]["$ref"] == PROBLEM
        {
            response["content"] = problem.clone();
        }
    }
}

fn bytes() -> Value {
    json!({ "type": "string", "format": "binary" })
}

/// Corrects the bodies that handlers pass through: bytes are not an array of numbers, and stored JSON is not a string.
fn describe_bytes(value: &mut Value) {
    for (name, member) in value.as_object_mut().into_iter().flatten() {
        match name.contains('/') {
            true if !name.ends_with("json") && member["schema"]["type"] == "array" => {
                member["schema"] = bytes();
            }
            true if name == JSON && member["schema"]["type"] == "string" => {
                member["schema"] = json!({ "type": "object" });
            }
            true => {}
            false => describe_bytes(member),
        }
    }
}

/// Rewrites the derived forms that client generators reject.
fn simplify(value: &mut Value, schemas: &Value) {
    match value {
        Value::Array(elements) => elements.iter_mut().for_each(|it| simplify(it, schemas)),
        Value::Object(members) => {
            if let Some(merged) = members.get("allOf").and_then(|parts| merged(parts, schemas)) {
                members.remove("allOf");
                members.extend(merged);
            }
            members.values_mut().for_each(|it| simplify(it, schemas));
            if members.get("items") == Some(&Value::Bool(false)) {
                fix_length(members);
            }
        }
        _ => {}
    }
}

/// One object in place of a closed object and further members, which nothing could satisfy together.
fn merged(parts: &Value, schemas: &Value) -> Option<Map<String, Value>> {
    let [closed, more] = parts.as_array()?.as_slice() else { return None };
    let closed = &schemas[closed["$ref"].as_str()?.rsplit('/').next()?];
    let mut merged =
        closed.as_object().filter(|_| closed["additionalProperties"] == false)?.clone();
    merged.get_mut("properties")?.as_object_mut()?.extend(more["properties"].as_object()?.clone());
    let required = merged.entry("required").or_insert_with(|| json!([])).as_array_mut()?;
    required.extend(more["required"].as_array().into_iter().flatten().cloned());
    Some(merged)
}

/// Describes a tuple as an array of a fixed length.
fn fix_length(tuple: &mut Map<String, Value>) {
    let Some(Value::Array(mut items)) = tuple.remove("prefixItems") else { return };
    tuple.extend(["minItems", "maxItems"].map(|limit| (limit.to_owned(), items.len().into())));
    items.dedup();
    tuple["items"] = if items.len() == 1 { items.remove(0) } else { json!({ "anyOf": items }) };
}
