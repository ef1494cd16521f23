//! Checks an officer's changes, and works out the organizations that result.

use std::collections::BTreeSet;

use attestry_api::legal::organizations::{OrganizationChange, OrganizationEdit};
use attestry_drafting::{organizations::keys, parties::is_name};
use attestry_proof::{
    payload::text::{Line, is_shown_as_written},
    record::Organization,
};

use crate::intake::organizations::Directory;

/// Most names of one program, and of one organization.
pub(super) const NAMES_MAX: usize = 10_000;
const OWN_NAMES_MAX: usize = 200;
/// Most bytes of organizations in one record, which leaves room for its other fields.
pub(super) const RECORD_BYTES_MAX: usize = 48 << 10;

pub(super) fn bytes_of(organization: &Organization) -> usize {
    serde_json::json!(organization).to_string().len() + 1
}

/// A name without the invisible characters and the spaces that pasted text brings along.
pub(super) fn tidy(name: &str) -> Result<String, String> {
    let shown: String = name
        .chars()
        .filter(|c| c.is_whitespace() || is_shown_as_written(c.encode_utf8(&mut [0; 4])))
        .collect();
    let name = Vec::from_iter(shown.split_whitespace()).join(" ");
    let quoted: String = name.chars().take(60).collect();
    if !is_name(&name) || keys(&name).is_empty() {
        return Err(format!("{quoted:?} is not the name of an organization"));
    }
    Line::new(&name).map(|_| name).map_err(|error| format!("{quoted:?}: {error}"))
}

/// Applies one change, and returns the name under which its organization is or was on record.
pub(super) fn apply(
    directory: &mut Directory,
    change: &OrganizationChange,
) -> Result<String, String> {
    let name = tidy(&change.name)?;
    let is_undoing = change.edit == OrganizationEdit::Remove || change.excluded == Some(false);
    let mut organization = match directory.find(&name) {
        Some(known) => known.clone(),
        None if is_undoing => {
            return Err(format!(
                "your program has no record called {name:?}. A subsidiary is changed in its parent's record, and a record of \
                 operations by an officer of operations"
            ));
        }
        None => Organization { name, ..Organization::default() },
    };
    let name = organization.name.clone();
    directory.remove(&name);
    match change.edit {
        OrganizationEdit::Remove if organization.excluded => {
            return Err(format!("{name:?} is excluded; lift the exclusion before you remove it"));
        }
        OrganizationEdit::Remove => return Ok(name),
        OrganizationEdit::Replace => {
            organization = Organization {
                name: name.clone(),
                excluded: organization.excluded,
                ..Organization::default()
            }
        }
        OrganizationEdit::Add => {}
    }
    organization.excluded = change.excluded.unwrap_or(organization.excluded);
    let mut known = BTreeSet::from_iter(organization.all_names().map(str::to_lowercase));
    let Organization { aliases, former_names, subsidiaries, .. } = &mut organization;
    for (list, added) in [
        (aliases, &change.aliases),
        (former_names, &change.former_names),
        (subsidiaries, &change.subsidiaries),
    ] {
        for name in added.iter().filter(|name| !name.trim().is_empty()) {
            list.extend(Some(tidy(name)?).filter(|name| known.insert(name.to_lowercase())));
        }
    }
    if organization.all_names().count() > OWN_NAMES_MAX
        || bytes_of(&organization) > RECORD_BYTES_MAX
    {
        return Err(format!(
            "{name:?} has too many names; the limits are {OWN_NAMES_MAX} and 48 KiB, so record some under one of its subsidiaries"
        ));
    }
    if let Some((shared, other)) =
        organization.own_names().find_map(|own| Some((own, &directory.find_by_key(own)?.name)))
    {
        return Err(format!(
            "{shared:?} is already a name of {other:?}; remove it there, or list it as a subsidiary of {name:?}"
        ));
    }
    directory.save(organization);
    Ok(name)
}
