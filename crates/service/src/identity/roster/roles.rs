//! A list's Role column.
//!
//! Staff lists also use that header for job titles, among which "Auditor" or "Administrator" must not grant access.
//! The column is therefore read only if most of its cells name roles.

use attestry_scrub::Sheet;
use attestry_store::ledger::{Role, Roles};

use super::columns::{label, named};

// Without case, accents, spaces and punctuation.
const HEADERS: &str = "attestryrole programrole role roles rolle rollen rol";
const NAMES: [(Role, &str); 6] = [
    (Role::Contractor, "contractor auftragnehmer auftragnehmerin prestataire contratista"),
    (
        Role::Reviewer,
        "reviewer prufer pruferin pruefer prueferin relecteur relectrice revisor revisora",
    ),
    (
        Role::Legal,
        "legal legalofficer legalcounsel rechtsbeauftragter rechtsbeauftragte juriste jurista",
    ),
    (Role::Consumer, "consumer datasetconsumer datennutzer datennutzerin"),
    (
        Role::Admin,
        "admin administrator administratorin administrateur administratrice administrador administradora",
    ),
    (Role::Auditor, "auditor auditorin auditeur auditrice auditora"),
];

/// What became of a list's Role column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoleColumn {
    /// There is none, or it is empty.
    Absent,
    /// The column with this number gives the rows their roles.
    Read(u32),
    /// It has other text, such as job titles, or the caller chose one role for everyone.
    Ignored,
}

impl RoleColumn {
    pub(super) fn of(sheet: &Sheet, header: u32, is_wanted: bool) -> Self {
        let found = sheet.rows.get(&header).and_then(|row| named(row, HEADERS).first().copied());
        let Some(column) = found else { return Self::Absent };
        let cells =
            sheet.rows.range(header..).skip(1).filter_map(|(_, row)| row.cells.get(&column));
        let (mut filled, mut known) = (0_usize, 0);
        for cell in cells.filter(|cell| !label(cell).is_empty()) {
            filled += 1;
            known += usize::from(parse(cell).is_some());
        }
        match filled {
            0 => Self::Absent,
            _ if is_wanted && 2 * known > filled => Self::Read(column),
            _ => Self::Ignored,
        }
    }
}

/// The roles in a cell, which may have none; `None` if it has any other text.
pub(super) fn parse(cell: &str) -> Option<Roles> {
    let role = |name: String| {
        let is_meant = |known: &str| known == name || name.strip_suffix('s') == Some(known);
        NAMES.iter().find(|(_, names)| names.split(' ').any(is_meant)).map(|(role, _)| *role)
    };
    let cell = cell.to_lowercase().replace(" and ", ",").replace(" und ", ",");
    let names = cell.split([',', ';', '/', '+', '&', '|', '\n']).map(label);
    names.filter(|name| !name.is_empty()).map(role).collect::<Option<_>>().map(Roles::new)
}
