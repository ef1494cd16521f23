//! What a column header or the label of a form field says about its values.

use std::collections::HashMap;
use std::sync::LazyLock;

use crate::detect::people::Entity;

/// Most characters of a label.
pub(crate) const CHARS_MAX: usize = 48;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    Password,
    Token,
    BirthDate,
    Account,
    /// "Name": of people, or just as often of products and fields.
    Name,
    /// A person or an organization.
    Party,
    Entity(Entity),
    /// Personal data that the rules find by its form.
    Personal,
    /// A common label that says nothing about its values, but marks a header row.
    Other,
}

impl Meaning {
    /// Whether the label alone makes its values findings.
    pub(crate) const fn decides(self) -> bool {
        !matches!(self, Self::Personal | Self::Other)
    }

    /// Whether a table with this column is about people.
    pub(crate) const fn implies_people(self) -> bool {
        matches!(
            self,
            Self::BirthDate
                | Self::Account
                | Self::Personal
                | Self::Entity(Entity::Person | Entity::Address | Entity::Nationality)
        )
    }
}

/// Labels in lower case, without spaces and punctuation.
const LABELS: [(Meaning, &str); 14] = [
    (
        Meaning::Password,
        "passwords pw secret motdepasse contraseña senha wachtwoord lösenord hasło",
    ),
    (
        Meaning::Token,
        "apikey apitoken apisecret accesstoken authtoken refreshtoken secretkey accesskey \
         secretaccesskey clientsecret privatekey licensekey licencekey",
    ),
    (
        Meaning::BirthDate,
        "dob born bornon birthday birthdt geboren geburtstag datedenaissance fechadenacimiento \
         datadinascita geboortedatum dataurodzenia",
    ),
    (
        Meaning::Account,
        "account acct acno acnumber bankaccount bankacct payeeaccount beneficiaryaccount konto \
         kontonr kontonummer numérodecompte númerodecuenta rekeningnummer",
    ),
    (Meaning::Name, "name names nom nombre nome naam"),
    (
        Meaning::Party,
        "client clientname customer customername vendor vendorname supplier suppliername payee \
         payeename payer beneficiary accountholder tenant landlord counterparty kunde lieferant",
    ),
    (
        Meaning::Entity(Entity::Person),
        "fullname firstname lastname surname forename givenname familyname middlename maidenname \
         vorname nachname prénom apellido apellidos cognome employee employeename contactname \
         contactperson patient patientname student studentname candidate candidatename applicant \
         mitarbeiter ansprechpartner",
    ),
    (
        Meaning::Entity(Entity::Organisation),
        "company companyname employer organisation organization organisationname organizationname \
         businessname firm firma unternehmen entreprise empresa",
    ),
    (
        Meaning::Entity(Entity::Place),
        "city town country stadt ville ort wohnort birthplace placeofbirth location",
    ),
    (
        Meaning::Entity(Entity::Address),
        "address street streetaddress homeaddress postaladdress mailingaddress billingaddress \
         shippingaddress address1 addressline1 adresse anschrift straße strasse",
    ),
    (Meaning::Entity(Entity::PostCode), "postcode postalcode zip zipcode plz"),
    (Meaning::Entity(Entity::Nationality), "nationality citizenship"),
    (
        Meaning::Personal,
        "email emailaddress mail phone phonenumber telephone tel telefon mobile fax ssn \
         socialsecuritynumber passport iban bic sortcode card cardnumber age gender sex salary \
         jobtitle employeeid",
    ),
    (
        Meaning::Other,
        "id no nr ref reference code key field setting value type category status date time year \
         month amount total price cost qty quantity balance currency item product description \
         details note notes comment comments remarks title role department team region project task \
         owner user username userid login system service site url website host hostname server port \
         database application environment betrag datum benutzer benutzername bemerkung",
    ),
];

/// Endings that keep their meaning after a qualifier, as in "Admin password".
const ENDINGS: [(Meaning, &str); 4] = [
    (Meaning::Password, "password passwd pwd passphrase passcode passwort kennwort"),
    (Meaning::Token, "apikey apitoken clientsecret"),
    (Meaning::BirthDate, "dateofbirth birthdate geburtsdatum"),
    (Meaning::Account, "accountnumber accountnum accountno accountnr acctnumber acctnum acctno"),
];

/// Qualifiers that make the column a flag, a hash or a ledger code, or the cell an instruction.
const NOT_THE_VALUE: &str = "change changed enter forgot gl has hashed invalid is ledger needs no \
    nominal require requires reset show use uses without wrong your";

static MEANINGS: LazyLock<HashMap<&str, Meaning>> = LazyLock::new(|| {
    let each = |(meaning, labels): (Meaning, &'static str)| {
        labels.split_whitespace().map(move |label| (label, meaning))
    };
    LABELS.into_iter().flat_map(each).collect()
});

/// The meaning of a cell as a label. A remark in parentheses does not count.
pub(crate) fn meaning(cell: &str) -> Option<Meaning> {
    if cell.len() > 2 * CHARS_MAX || cell.starts_with(|c: char| c.is_ascii_digit()) {
        return None;
    }
    let label = cell.split('(').next().unwrap_or_default().to_lowercase().replace('#', " no");
    let words: Vec<&str> =
        label.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let compact = words.concat();
    if let Some(meaning) = MEANINGS.get(compact.as_str()) {
        return Some(*meaning);
    }
    let is_excluded = |word: &&str| NOT_THE_VALUE.split_whitespace().any(|not| not == *word);
    let has_end = |ends: &str| ends.split(' ').any(|end| compact.ends_with(end));
    let (meaning, _) = match words.last() {
        Some(&"dob") => (Meaning::BirthDate, ""),
        _ => ENDINGS.into_iter().find(|(_, ends)| has_end(ends))?,
    };
    let qualifiers = &words[..words.len().saturating_sub(1)];
    (words.len() <= 5 && !qualifiers.iter().any(is_excluded)).then_some(meaning)
}

/// Whether a cell could be a header: a few words or a year, not a number, address or password.
pub(crate) fn is_wordy(cell: &str) -> bool {
    let is_year =
        cell.len() == 4 && cell.parse().is_ok_and(|year: u16| (1900..2100).contains(&year));
    let is_mixed = |word: &str| {
        let digits = word.bytes().filter(u8::is_ascii_digit).count();
        digits > 1 && digits < word.len() && word.len() > 6
    };
    is_year
        || cell.len() <= 2 * CHARS_MAX
            && cell.chars().filter(|c| c.is_alphabetic()).count() * 2 >= cell.chars().count()
            && !cell.contains(['@', '!'])
            && !cell.split([' ', '_']).any(is_mixed)
}

/// A label as words: `date_of_birth` is `date of birth`.
pub(crate) fn spoken(label: &str) -> String {
    label.replace(['_', '-', '.', '\r', '\n'], " ").trim().to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_are_recognized_in_any_spelling() {
        for (expected, labels) in [
            (Some(Meaning::Password), ["Password", "DB_PASSWORD", "Initial password:", "adminPwd"]),
            (
                Some(Meaning::BirthDate),
                ["D.O.B.", "Date of\nbirth", "Child DOB", "DOB (dd/mm/yyyy)"],
            ),
            (Some(Meaning::Account), ["Account #", "A/C No.", "bank_account_number", "Account"]),
            (None, ["Has password", "Password changed", "GL account no", "Account balance"]),
        ] {
            for label in labels {
                assert_eq!(meaning(label), expected, "{label}");
            }
        }
        assert_eq!(spoken("Date_of_Birth"), "date of birth");
    }
}
