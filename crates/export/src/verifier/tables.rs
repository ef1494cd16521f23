//! The JavaScript verifier's tables, generated from the statement types that `attestry-proof` declares.

use attestry_proof::payload::{Speaker, StatementKind, kind::SubjectField};
use serde_json::{Value, json};

/// Defines `PUBLIC_TYPES`: the types whose payload anyone may read.
pub(super) fn public_types() -> String {
    let public = StatementKind::ALL.iter().filter(|kind| !kind.is_sealed());
    format!("const PUBLIC_TYPES = {};\n", public.map(|kind| kind.as_str()).collect::<Value>())
}

/// Defines `NOTES` and `TERMS`, the tables of [`crate::names`], and `LITTER_NAMES`.
pub(super) fn names() -> String {
    let table = |name: &str, rows: Vec<[&str; 3]>| {
        let rows: String = rows.iter().map(|row| format!("  {},\n", json!(row))).collect();
        format!("const {name} = [\n{rows}];\n")
    };
    let litter = json!(attestry_proof::litter::NAMES.map(|(pattern, _)| pattern));
    table("NOTES", crate::names::NOTES.to_vec())
        + &table("TERMS", crate::names::terms().collect())
        + &format!("const LITTER_NAMES = {litter};\n")
}

/// Defines `STATEMENT_TYPES` (each type's speaker and subject field) and `ROLES` (the roles of each speaker).
pub(super) fn statement_types() -> String {
    let row = |kind: &StatementKind| {
        let speaker = kind.speaker();
        let row = match kind.subject_field() {
            SubjectField::Id(path) => json!({ "speaker": speaker, "id": path }),
            SubjectField::Key(path) => json!({ "speaker": speaker, "key": path }),
            SubjectField::Issuer => json!({ "speaker": speaker }),
        };
        format!("  \"{kind}\": {row},\n")
    };
    let types: String = StatementKind::ALL.iter().map(row).collect();
    let roles: Value = Speaker::ALL.iter().map(|it| (it.as_str(), json!(it.roles()))).collect();
    format!("const STATEMENT_TYPES = {{\n{types}}};\nconst ROLES = {roles};\n")
}
