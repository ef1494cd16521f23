//! The record sets of tasks, files and statuses.

use attestry_proof::payload::status::SubmissionStatus;
use serde_json::{Value, json};
use uuid::Uuid;

const STORED_FILES: &str = "stored-files";

/// A text field; `id` is the record set's name, a slash and its own.
fn field(id: &str, description: &str, source: Option<Value>) -> Value {
    let name = id.split_once('/').map_or(id, |(_, name)| name);
    let mut field = json!({
        "@type": "cr:Field", "@id": id, "name": name, "description": description, "dataType": "sc:Text",
    });
    if let Some(source) = source {
        field["source"] = source;
    }
    field
}

fn column(set: &str, listing: &str, (name, description): (&str, &str)) -> Value {
    let source = json!({ "fileObject": { "@id": listing }, "extract": { "column": name } });
    field(&format!("{set}/{name}"), description, Some(source))
}

fn reference(id: &str) -> Value {
    json!({ "field": { "@id": id } })
}

/// The first field is the key.
fn record_set(name: &str, description: &str, fields: &[Value]) -> Value {
    json!({
        "@type": "cr:RecordSet", "@id": name, "name": name, "description": description,
        "key": { "@id": fields[0]["@id"] }, "field": fields,
    })
}

pub(super) fn tasks(listing: &str) -> Value {
    let texts = [
        ("task_id", "Submission ID."),
        ("prompt", "The instruction."),
        ("sector", "Major group of the occupation."),
        ("occupation_title", "Title of the occupation."),
        ("rubric_pretty", "How a result is graded, if the request says."),
    ];
    let lists = [
        ("permitted_purposes", "What the contractor consents to."),
        ("reference_files", "Paths of the files that an agent may see."),
        ("deliverable_files", "Paths of the human deliverable."),
    ];
    let mut fields = Vec::from(texts.map(|it| column("tasks", listing, it)));
    for list in lists {
        let mut field = column("tasks", listing, list);
        (field["isArray"], field["arrayShape"]) = (true.into(), "-1".into());
        fields.push(field);
    }
    let mut hours = column("tasks", listing, ("hours", "The time that the work took."));
    hours["dataType"] = "sc:Float".into();
    fields.push(hours);
    record_set("tasks", "The tasks that may be used.", &fields)
}

/// The listed files, joined with their contents. A pattern alone would also match suspended work, and whatever a
/// desktop leaves in the folders.
pub(super) fn files(listing: &str) -> Value {
    let mut path = column("files", listing, ("path", "Path within the release."));
    path["references"] = reference("storage/path");
    let fields = [
        path,
        column("files", listing, ("submission", "Submission ID.")),
        column("files", listing, ("role", "`request` or `deliverable`.")),
        column("files", listing, ("media_type", "Media type.")),
        field("files/content", "The file's bytes.", Some(reference("storage/content"))),
    ];
    record_set("files", "The files of the tasks that may be used.", &fields)
}

pub(super) fn stored_files() -> Value {
    json!({
        "@type": "cr:FileSet", "@id": STORED_FILES, "name": STORED_FILES,
        "description": "Everything in the folders of the submissions.",
        // mlcroissant reads raw bytes only under the second name.
        "encodingFormat": ["application/octet-stream", "text/plain"],
        "includes": "submissions/**",
    })
}

pub(super) fn storage() -> Value {
    let property = |name: &str| json!({ "fileSet": { "@id": STORED_FILES }, "extract": { "fileProperty": name } });
    let mut path = property("fullpath");
    // Turns the path into text, which the join compares.
    path["transform"] = json!({ "regex": "(.*)" });
    let fields = [
        field("storage/path", "Path within the release.", Some(path)),
        field("storage/content", "The file's bytes.", Some(property("content"))),
    ];
    record_set(
        "storage",
        "Supplies the contents of `files`. Read that record set instead.",
        &fields,
    )
}

/// The members; if any are suspended or recalled, with their status and the record set that it comes from.
pub(super) fn with_statuses(
    mut members: Value,
    unavailable: &[(Uuid, SubmissionStatus)],
) -> Vec<Value> {
    const STATUS: &str = "The last status of a submission that must not be used.";
    let Some(fields) = members["field"].as_array_mut().filter(|_| !unavailable.is_empty()) else {
        return vec![members];
    };
    fields[0]["references"] = reference("unavailable/submission");
    fields.push(field("members/status", STATUS, Some(reference("unavailable/status"))));
    let fields = [
        field("unavailable/submission", "Submission ID.", None),
        field("unavailable/status", STATUS, None),
    ];
    let mut statuses = record_set("unavailable", "Suspended and recalled submissions.", &fields);
    let row = |(id, status): &(Uuid, SubmissionStatus)| json!({ "unavailable/submission": id.to_string(), "unavailable/status": status.as_str() });
    statuses["data"] = unavailable.iter().map(row).collect();
    vec![members, statuses]
}
