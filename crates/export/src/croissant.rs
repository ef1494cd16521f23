//! The metadata of a release for dataset tools: Croissant 1.1 with its vocabulary for responsible use
//! (RAI 1.0), both by MLCommons.
//!
//! It says what the statements and files say, and leaves out what nobody stated: a licence is a matter
//! between those who agreed on one.

mod records;

use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Role},
    payload::release::Release,
};
use serde_json::{Value, json};
use uuid::Uuid;

use super::card::{Card, UNKNOWN};

const CROISSANT: &str = "http://mlcommons.org/croissant/1.1";
const RAI: &str = "http://mlcommons.org/croissant/RAI/1.0";

/// A file that tools read records from.
pub struct Listing<'a> {
    /// Its name in the directory.
    pub name: &'a str,
    /// Its length in bytes.
    pub size: u64,
    /// Its SHA-256.
    pub sha256: Hash,
}

/// The document, with the members as its only records; `None` for a card of no release.
#[must_use]
pub fn croissant(card: &Card, members: &Listing<'_>) -> Option<Vec<u8>> {
    document(card, distribution(members), vec![record_set(members.name)])
}

/// The same with records of the tasks and of their files.
#[doc(hidden)]
#[must_use]
pub fn with_tasks(card: &Card, [members, tasks, files]: &[Listing<'_>; 3]) -> Option<Vec<u8>> {
    let mut distribution = distribution(members);
    distribution.extend([
        file_object(tasks, "The tasks that may be used."),
        file_object(files, "The files of those tasks."),
        records::stored_files(),
    ]);
    let mut sets = vec![records::tasks(tasks.name), records::files(files.name), records::storage()];
    sets.extend(records::with_statuses(record_set(members.name), &card.unavailable));
    document(card, distribution, sets)
}

/// A row of the list of files that [`with_tasks`] describes.
#[doc(hidden)]
#[must_use]
pub fn file_row(path: &str, submission: Uuid, role: Role, file: &FileRecord) -> Value {
    json!({
        "path": path, "submission": submission.to_string(), "role": role.as_str(),
        "media_type": file.media_type,
    })
}

fn document(card: &Card, distribution: Vec<Value>, record_sets: Vec<Value>) -> Option<Vec<u8>> {
    let release = card.release.as_ref()?;
    let Release { name, version, purpose, created_at, .. } = release;
    let document = json!({
        "@context": context(),
        "@type": "sc:Dataset",
        "conformsTo": [CROISSANT, RAI],
        "name": name.as_str(),
        "description": card.description(release),
        "version": version.as_str(),
        "datePublished": created_at.to_string(),
        "isLiveDataset": false,
        "distribution": distribution,
        "recordSet": record_sets,
        "rai:dataCollection": card.collection(),
        "rai:dataPreprocessingProtocol": [UNKNOWN],
        "rai:dataUseCases": [purpose.as_str()],
        "rai:dataLimitations": ["An attestation proves what a contractor signed, not that it is true."],
        "rai:dataReleaseMaintenancePlan": "Submissions can be suspended or recalled: export the \
            release again before each use. Stop using suspended submissions and preserve them; \
            delete recalled submissions.",
    });
    serde_json::to_vec_pretty(&document).ok()
}

/// The terms of the vocabulary, as its tools expect them.
fn context() -> Value {
    let mut context = json!({
        "@language": "en",
        "@vocab": "https://schema.org/",
        "cr": "http://mlcommons.org/croissant/",
        "rai": "http://mlcommons.org/croissant/RAI/",
        "sc": "https://schema.org/",
        "dct": "http://purl.org/dc/terms/",
        "conformsTo": "dct:conformsTo",
        "data": { "@id": "cr:data", "@type": "@json" },
        "examples": { "@id": "cr:examples", "@type": "@json" },
        "dataType": { "@id": "cr:dataType", "@type": "@vocab" },
        "description": { "@container": "@language" },
        "name": { "@container": "@language" },
    });
    const TERMS: [&str; 27] = [
        "arrayShape",
        "citeAs",
        "column",
        "containedIn",
        "equivalentProperty",
        "extract",
        "field",
        "fileObject",
        "fileProperty",
        "fileSet",
        "format",
        "includes",
        "isArray",
        "isLiveDataset",
        "jsonPath",
        "key",
        "md5",
        "parentField",
        "path",
        "recordSet",
        "references",
        "regex",
        "repeated",
        "replace",
        "samplingRate",
        "separator",
        "source",
    ];
    for term in TERMS.into_iter().chain(["subField", "transform"]) {
        context[term] = format!("cr:{term}").into();
    }
    context
}

fn distribution(members: &Listing<'_>) -> Vec<Value> {
    let files = |side: &str, what: &str| {
        json!({
            "@type": "cr:FileSet",
            "@id": format!("{side}-files"),
            "name": format!("{side}-files"),
            "description": what,
            "encodingFormat": "application/octet-stream",
            "includes": format!("submissions/*/{side}/**"),
        })
    };
    vec![
        file_object(members, "Every submission of the release, with commitments to its files."),
        files("request", "The task request."),
        files("deliverable", "The deliverable."),
    ]
}

fn file_object(listing: &Listing<'_>, description: &str) -> Value {
    json!({
        "@type": "cr:FileObject",
        "@id": listing.name,
        "name": listing.name,
        "description": description,
        "contentUrl": listing.name,
        "contentSize": format!("{} B", listing.size),
        "encodingFormat": "application/jsonlines",
        "sha256": listing.sha256.to_hex(),
    })
}

/// Members as records, each field as its line has it.
fn record_set(listing: &str) -> Value {
    let field = |name: &str, what: &str| {
        json!({
            "@type": "cr:Field",
            "@id": format!("members/{name}"),
            "name": name,
            "description": what,
            "dataType": "sc:Text",
            "source": { "fileObject": { "@id": listing }, "extract": { "column": name } },
        })
    };
    json!({
        "@type": "cr:RecordSet",
        "@id": "members",
        "name": "members",
        "description": "Every submission of the release as it was signed, even if it was recalled since.",
        "key": { "@id": "members/submission" },
        "field": [
            field("submission", "Submission ID, which is also the name of its folder."),
            field("request", "Commitment to the files of the request."),
            field("deliverable", "Commitment to the files of the deliverable."),
            field("clearance", "Leaf hash of the decision that cleared it."),
        ],
    })
}
