//! Countries and occupations by code and by name.
//!
//! Countries and their subdivisions are those of ISO 3166, with `XK` for Kosovo. Occupations are the detailed occupations of the
//! U.S. Bureau of Labor Statistics' Standard Occupational Classification (2018, and retired codes of 2010), and the unit groups of
//! the International Labour Organization's ISCO-08. A payload with another code still parses, because it may be in a log already.

use std::{collections::BTreeMap, sync::LazyLock};

use super::{Payload, effort::OccupationCode, text::Jurisdiction};

/// Code, English name, German name and subdivisions.
const COUNTRIES: &str = include_str!("countries.tsv");
/// Code and title, then `retired` if it is.
const OCCUPATIONS: &str = include_str!("occupations.tsv");
/// Characters of an O*NET-SOC code that are the SOC code.
const SOC_CHARS: usize = 7;

/// A country.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Country {
    /// ISO 3166-1 alpha-2 code.
    pub code: &'static str,
    /// Short name in English.
    pub english: &'static str,
    /// Short name in German.
    pub german: &'static str,
    subdivisions: &'static str,
}

impl Country {
    /// All countries, by code.
    pub fn all() -> impl Iterator<Item = Self> {
        COUNTRIES.lines().filter_map(|line| {
            let mut cells = line.split('\t');
            let (code, english, german) = (cells.next()?, cells.next()?, cells.next()?);
            Some(Self { code, english, german, subdivisions: cells.next()? })
        })
    }

    /// The country with this code or name, ignoring case.
    #[must_use]
    pub fn find(text: &str) -> Option<Self> {
        let wanted = text.trim().to_lowercase();
        let is_it = |name: &&str| name.to_lowercase() == wanted;
        Self::all().find(|it| [it.code, it.english, it.german].iter().any(is_it))
    }

    /// The country of a jurisdiction; `None` if there is no such country or subdivision.
    #[must_use]
    pub fn of(place: &Jurisdiction) -> Option<Self> {
        static BY_CODE: LazyLock<BTreeMap<&str, Country>> =
            LazyLock::new(|| Country::all().map(|it| (it.code, it)).collect());
        let mut parts = place.as_str().split('-');
        let country = *BY_CODE.get(parts.next()?)?;
        let is_listed =
            |part: &str| country.subdivisions.split_ascii_whitespace().any(|known| known == part);
        parts.next().is_none_or(is_listed).then_some(country)
    }
}

/// An occupation as its classification lists it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ListedOccupation {
    /// O*NET-SOC or ISCO-08 code.
    pub code: &'static str,
    /// Official title.
    pub title: &'static str,
    is_retired: bool,
}

impl ListedOccupation {
    fn all() -> impl Iterator<Item = Self> {
        OCCUPATIONS.lines().filter_map(|line| {
            let mut cells = line.split('\t');
            let (code, title) = (cells.next()?, cells.next()?);
            Some(Self { code, title, is_retired: cells.next().is_some() })
        })
    }

    /// The occupations that contractors choose from: those of SOC 2018.
    pub fn offered() -> impl Iterator<Item = Self> {
        Self::all().filter(|it| it.code.len() > SOC_CHARS && !it.is_retired)
    }

    /// The occupation with this code or title, ignoring case. Of two with one title, it is the offered one.
    #[must_use]
    pub fn find(text: &str) -> Option<Self> {
        let text = text.trim();
        match text.parse::<OccupationCode>() {
            Ok(code) => Self::of(&code),
            Err(_) => Self::all().find(|it| it.title.eq_ignore_ascii_case(text)),
        }
    }

    /// The occupation of a code. An O*NET specialty such as `15-1299.08` gives the occupation that it belongs to.
    #[must_use]
    pub fn of(code: &OccupationCode) -> Option<Self> {
        static BY_CODE: LazyLock<BTreeMap<&str, ListedOccupation>> = LazyLock::new(|| {
            let mut by_code = BTreeMap::new();
            for it in ListedOccupation::all() {
                by_code.entry(without_specialty(it.code)).or_insert(it);
            }
            by_code
        });
        BY_CODE.get(without_specialty(code.as_str())).copied()
    }
}

/// The SOC code within an O*NET-SOC code. An ISCO-08 code is shorter, and stays whole.
fn without_specialty(code: &str) -> &str {
    code.get(..SOC_CHARS).unwrap_or(code)
}

/// A code that has the right form and stands for nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum UnknownCode {
    /// A country or subdivision, in the named member of `signer`.
    #[error("`signer.{0}` is not an ISO 3166 country or subdivision, such as DE or US-CA")]
    Place(&'static str),
    /// An occupation.
    #[error(
        "`occupation.code` is not an occupation of O*NET-SOC, such as 13-2011.00, or of ISCO-08, such as 2411"
    )]
    Occupation,
}

impl Payload {
    /// Requires that the countries and the occupation of an attestation exist. A withdrawal always passes: it repeats
    /// what was attested earlier.
    ///
    /// # Errors
    /// [`UnknownCode`].
    pub fn require_known_codes(&self) -> Result<(), UnknownCode> {
        let signer = match (self, self.envelope()) {
            (Self::Withdrawal(_), _) | (_, None) => return Ok(()),
            (_, Some(envelope)) => &envelope.signer,
        };
        Country::of(&signer.jurisdiction).ok_or(UnknownCode::Place("jurisdiction"))?;
        Country::of(&signer.governing_law).ok_or(UnknownCode::Place("governing_law"))?;
        if let Self::Effort(said) = self {
            ListedOccupation::of(&said.body().occupation.code).ok_or(UnknownCode::Occupation)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_existing_places_have_a_country() {
        let of = |code: &str| Country::of(&Jurisdiction::new(code).unwrap()).map(|it| it.english);
        assert_eq!(Country::all().count(), 250);
        assert_eq!(of("US-CA"), Some("United States"));
        assert_eq!(of("GB-ENG"), Some("United Kingdom"));
        assert_eq!(of("XK"), Some("Kosovo"));
        for code in ["ZZ", "XX", "UK", "EU", "US-ZZ", "DE-CA", "ZZ-CA"] {
            assert_eq!(of(code), None, "{code}");
        }
        for name in ["at", "Austria", " österreich "] {
            assert_eq!(Country::find(name).map(|it| it.code), Some("AT"));
        }
    }

    #[test]
    fn only_existing_occupations_are_found() {
        let code = |text: &str| ListedOccupation::find(text).map(|it| it.code);
        assert_eq!(ListedOccupation::offered().count(), 867);
        assert_eq!(ListedOccupation::all().filter(|it| it.code.len() == 4).count(), 436);
        assert_eq!(code("accountants and auditors"), Some("13-2011.00"));
        assert_eq!(code("15-1299.08"), Some("15-1299.00"));
        assert_eq!(code("15-1132.00"), Some("15-1132.00"));
        assert_eq!(code("2411"), Some("2411"));
        for text in ["9999", "0000", "2400", "99-9999.00", "13-9999.00", "Wizard", ""] {
            assert_eq!(code(text), None, "{text}");
        }
        for offered in ListedOccupation::offered() {
            assert_eq!(ListedOccupation::find(offered.title), Some(offered));
        }
    }
}
