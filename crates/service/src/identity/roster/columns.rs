//! Which columns of a sheet hold addresses, names and external IDs.

use attestry_scrub::{Sheet, SheetRow, spellings};

use super::{RosterError, cells::mailbox};
use crate::identity::invitee::is_address;

/// Rows that may precede the header.
const TITLE_ROWS_MAX: usize = 50;

// Headers without case, accents, spaces and punctuation, the most specific first.
const EMAIL: &str = "email emailaddress mail mailaddress emailadresse mailadresse emailid primaryemail \
    contactemail contractoremail courriel adresseemail adressemail correo correoelectronico";
const FULL_NAME: &str = "fullname name displayname contractorname employeename membername contactname legalname \
    vollstandigername nomcomplet nombrecompleto contractor employee member person invitee";
const FIRST_NAME: &str =
    "firstname givenname givennames firstnames forename first vorname prenom nombre";
const LAST_NAME: &str =
    "lastname surname familyname last nachname familienname nomdefamille nom apellidos apellido";
const EXTERNAL_ID: &str = "externalid extid externeid externalidentifier externalreference contractorid \
    contractornumber contractorno workerid employeeid employeenumber employeeno staffid vendorid memberid \
    personalnummer userid id";

/// The columns of a list.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Columns {
    /// The row of the header; 0 if there is none.
    pub header: u32,
    pub email: u32,
    pub full_name: Option<u32>,
    pub first_name: Option<u32>,
    pub last_name: Option<u32>,
    pub external_id: Option<u32>,
}

impl Columns {
    /// The columns that a header row names; `None` if the sheet has no such row.
    pub(super) fn by_header(sheet: &Sheet) -> Result<Option<Self>, RosterError> {
        let mut best: Option<(usize, Self, Vec<u32>)> = None;
        for (number, row) in sheet.rows.iter().take(TITLE_ROWS_MAX) {
            if row.cells.values().any(|cell| has_address(cell)) {
                continue;
            }
            let first = |names| named(row, names).first().copied();
            let columns = Self {
                header: *number,
                email: 0,
                full_name: first(FULL_NAME),
                first_name: first(FIRST_NAME),
                last_name: first(LAST_NAME),
                external_id: first(EXTERNAL_ID),
            };
            let known = columns.others().count();
            let mut emails = email_columns(sheet, *number, row, known > 0);
            emails.retain(|email| columns.others().all(|other| other != *email));
            if !emails.is_empty() && best.as_ref().is_none_or(|(most, ..)| known > *most) {
                best = Some((known, columns, emails));
            }
        }
        let Some((_, columns, emails)) = best else { return Ok(None) };
        match emails[..] {
            [email] => Ok(Some(Self { email, ..columns })),
            _ => Err(RosterError::SeveralAddressColumns(columns.titles(sheet, emails).join(", "))),
        }
    }

    /// The columns of a sheet without a header, if it has only addresses, or addresses and one other column.
    pub(super) fn by_content(sheet: &Sheet) -> Option<Self> {
        let has_one = |row: &&SheetRow| row.cells.values().any(|cell| has_address(cell));
        let row = sheet.rows.values().find(has_one)?;
        let (emails, others): (Vec<u32>, Vec<u32>) =
            row.cells.keys().partition(|column| has_address(&row.cells[*column]));
        let full_name = others.first().copied();
        let is_name = |column: u32| !row.cells[&column].contains(|c: char| c.is_ascii_digit());
        match emails[..] {
            [email] if others.len() <= 1 && full_name.is_none_or(is_name) => {
                Some(Self { email, full_name, ..Self::default() })
            }
            _ => None,
        }
    }

    /// The columns that are read, apart from the address.
    pub(super) fn others(&self) -> impl Iterator<Item = u32> + use<> {
        [self.first_name, self.last_name, self.full_name, self.external_id].into_iter().flatten()
    }

    /// The headers of some columns.
    pub(super) fn titles(&self, sheet: &Sheet, of: impl IntoIterator<Item = u32>) -> Vec<String> {
        let Some(header) = sheet.rows.get(&self.header) else { return Vec::new() };
        of.into_iter().filter_map(|column| header.cells.get(&column).cloned()).collect()
    }
}

pub(super) fn has_addresses(sheet: &Sheet) -> bool {
    sheet.rows.values().any(|row| row.cells.values().any(|cell| has_address(cell)))
}

fn has_address(cell: &str) -> bool {
    cell.contains('@') && is_address(&mailbox(cell).1)
}

/// A header without a remark in parentheses, such as "(optional)", and without case, accents and punctuation.
pub(super) fn label(header: &str) -> String {
    let [label, _] = spellings(header.split('(').next().unwrap_or(header));
    label
}

/// The columns that have the first of these names that occurs in the row.
pub(super) fn named(row: &SheetRow, names: &str) -> Vec<u32> {
    let labels: Vec<(u32, String)> = row.cells.iter().map(|(at, it)| (*at, label(it))).collect();
    let having = |name: &str| -> Vec<u32> {
        labels.iter().filter(|(_, label)| label == name).map(|(at, _)| *at).collect()
    };
    names.split_whitespace().map(having).find(|columns| !columns.is_empty()).unwrap_or_default()
}

/// The columns that may hold the addresses, if this row is the header. Beside other known headers, any header will do.
fn email_columns(sheet: &Sheet, number: u32, row: &SheetRow, has_others: bool) -> Vec<u32> {
    let exact = named(row, EMAIL);
    if !exact.is_empty() {
        return exact;
    }
    let below = || sheet.rows.range(number..).take(TITLE_ROWS_MAX).map(|(_, row)| row);
    let is_filled = |column: &u32| {
        below().any(|row| row.cells.get(column).is_some_and(|cell| has_address(cell)))
    };
    row.cells.keys().copied().filter(|column| has_others && is_filled(column)).collect()
}
