//! Checks an officer's changes, and works out the organizations that result.

use std::collections::BTreeSet;

use attestry_api::legal::organizations::{OrganizationChange, OrganizationEdit};
use attestry_drafting::{
    organizations::{have_different_forms, is_same_spelling, keys},
    parties::is_name,
};
use attestry_proof::{
    payload::text::{Line, is_shown_as_written},
    record::Organization,
};

use crate::intake::organizations::{Directory, is_unrelated};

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

/// The record that a change is about; a new one if it adds an organization.
fn record_for(directory: &Directory, change: &OrganizationChange) -> Result<Organization, String> {
    let name = tidy(&change.name)?;
    let is_undoing = change.edit == OrganizationEdit::Remove || change.excluded == Some(false);
    let quoted = |all: &[&Organization]| {
        Vec::from_iter(all.iter().map(|it| format!("{:?}", it.name))).join(" or ")
    };
    match (&directory.called(&name)[..], &directory.related(&name)[..]) {
        ([known], _) => Ok((*known).clone()),
        ([], _) if !is_undoing && change.unrelated.is_empty() => {
            Ok(Organization { name, ..Organization::default() })
        }
        ([], []) => Err(format!(
            "your program has no record called {name:?}. A subsidiary is changed in its parent's record, and a record of \
             operations by an officer of operations"
        )),
        ([], related) => Err(format!(
            "your program has no record called {name:?}. If you mean {}, give that name. If it is another company, mark it as \
             unrelated to that record",
            quoted(related)
        )),
        (several, _) => {
            Err(format!("{name:?} may be {}; give the name with its legal form", quoted(several)))
        }
    }
}

/// The other record that has exactly this name.
fn other_record(directory: &Directory, name: &str) -> Option<Organization> {
    directory.all().find(|it| it.own_names().any(|own| is_same_spelling(own, name))).cloned()
}

/// Notes an officer's answers about similar names, and returns the names of the other records that they change.
fn apply_answers(
    directory: &mut Directory,
    organization: &mut Organization,
    change: &OrganizationChange,
) -> Result<Vec<String>, String> {
    let mut changed = Vec::new();
    for name in &change.same {
        let mut same = other_record(directory, &tidy(name)?)
            .unwrap_or(Organization { name: tidy(name)?, ..Organization::default() });
        changed.extend(directory.get(&same.name).map(|it| it.name.clone()));
        directory.remove(&same.name);
        organization.excluded |= same.excluded;
        if !organization.all_names().any(|own| own == same.name) {
            organization.aliases.push(same.name);
        }
        organization.aliases.append(&mut same.aliases);
        organization.former_names.append(&mut same.former_names);
        organization.subsidiaries.append(&mut same.subsidiaries);
        organization.unrelated.append(&mut same.unrelated);
    }
    // A name that has become its own is no longer unrelated.
    let own = Vec::from_iter(organization.all_names().map(str::to_owned));
    organization.unrelated.retain(|name| !own.iter().any(|it| is_same_spelling(it, name)));
    for name in &change.unrelated {
        let name = tidy(name)?;
        if is_same_spelling(&organization.name, &name) {
            return Err(format!("{name:?} is the name of this organization itself"));
        }
        let Organization { aliases, former_names, subsidiaries, unrelated, .. } = organization;
        for list in [aliases, former_names, subsidiaries, unrelated] {
            list.retain(|it| !is_same_spelling(it, &name));
        }
        if let Some(mut other) =
            other_record(directory, &name).filter(|it| !is_unrelated(it, &organization.name))
        {
            other.unrelated.push(organization.name.clone());
            changed.push(other.name.clone());
            directory.save(other);
        }
        organization.unrelated.push(name);
    }
    Ok(changed)
}

/// Applies one change, and returns the names under which the organizations that it changes are or were on record.
pub(super) fn apply(
    directory: &mut Directory,
    change: &OrganizationChange,
) -> Result<Vec<String>, String> {
    let mut organization = record_for(directory, change)?;
    let name = organization.name.clone();
    directory.remove(&name);
    match change.edit {
        OrganizationEdit::Remove if organization.excluded => {
            return Err(format!("{name:?} is excluded; lift the exclusion before you remove it"));
        }
        OrganizationEdit::Remove => return Ok(vec![name]),
        OrganizationEdit::Replace => {
            organization = Organization {
                name: name.clone(),
                excluded: organization.excluded,
                unrelated: organization.unrelated,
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
    let mut changed = apply_answers(directory, &mut organization, change)?;
    // The answer may have been given before this record existed.
    for other in directory.distinguished().filter(|it| is_unrelated(it, &name)) {
        if !is_unrelated(&organization, &other.name) {
            organization.unrelated.push(other.name.clone());
        }
    }
    if organization.all_names().count() > OWN_NAMES_MAX
        || bytes_of(&organization) > RECORD_BYTES_MAX
    {
        return Err(format!(
            "{name:?} has too many names; the limits are {OWN_NAMES_MAX} and 48 KiB, so record some under one of its subsidiaries"
        ));
    }
    let owner_of = |own: &str| {
        let is_taken =
            |other: &str| !have_different_forms(own, other) && !keys(own).is_disjoint(&keys(other));
        directory
            .related(own)
            .into_iter()
            .find(|it| it.own_names().any(is_taken) && !is_unrelated(&organization, &it.name))
    };
    if let Some((shared, other)) =
        organization.own_names().find_map(|own| Some((own, &owner_of(own)?.name)))
    {
        return Err(format!(
            "{shared:?} is already a name of {other:?}; remove it there, or list it as a subsidiary of {name:?}"
        ));
    }
    directory.save(organization);
    changed.push(name);
    Ok(changed)
}
