//! The metadata of a release by the Data Provenance Standards 1.0.0 of the Data & Trust Alliance: where its
//! data comes from, how it came about, and what it may be used for.
//!
//! It says what the statements and files say. What nobody stated is left out: licences, consent documents
//! and places of processing are a matter between those who agreed on them.

use std::collections::BTreeSet;

use attestry_proof::payload::{envelope::Period, release::Release, withdrawal::Purpose};
use serde_json::{Value, json};

use super::card::{Card, UNKNOWN};

/// Version of the standards.
const VERSION: &str = "1.0.0";
/// Where the standards list their codes.
const METHODS: &str = "https://dataandtrustalliance.org/DPS/CodeSystem/Method";
const USES: &str = "https://dataandtrustalliance.org/DPS/CodeSystem/Use";
/// The code of ISO 3166-1 that stands for no country, since releases do not say where contractors are.
const NOWHERE: &str = "ZZ";

/// Where and when the work of a release was done, as contractors stated. Only directories that have the payloads
/// of attestations tell places and period.
#[derive(Clone, Debug, Default)]
pub struct Origins {
    /// Name of the log that it is in.
    pub log: String,
    /// Jurisdictions of contractors.
    pub places: BTreeSet<String>,
    /// First and last day of any effort.
    pub period: Option<Period>,
    /// Media types of files.
    pub formats: BTreeSet<String>,
}

impl Origins {
    /// Takes the days of one piece of work in.
    pub fn add_period(&mut self, period: Period) {
        let known = self.period.get_or_insert(period);
        if period.start.0 < known.start.0 {
            known.start = period.start;
        }
        if period.end.0 > known.end.0 {
            known.end = period.end;
        }
    }
}

/// The document; `None` for a card of no release.
#[must_use]
pub fn provenance(card: &Card) -> Option<Vec<u8>> {
    let release = card.release.as_ref()?;
    let document = json!({
        "source": source(card, release),
        "provenance": origin(card, release),
        "use": { "intended-purpose": [intended_purpose(release.purpose)] },
    });
    serde_json::to_vec_pretty(&document).ok()
}

fn source(card: &Card, release: &Release) -> Value {
    let Release { name, version, .. } = release;
    json!({
        "version": VERSION,
        "title": format!("{name} {version}"),
        "id": format!("urn:uuid:{}", release.release),
        // The log's name is all that a release says of whoever made it.
        "issuer": [{ "name": card.origins.log }],
        "description": card.description(release),
    })
}

fn origin(card: &Card, release: &Release) -> Value {
    let origins = &card.origins;
    let mut places: Vec<Value> = origins.places.iter().map(|place| location(place)).collect();
    if places.is_empty() {
        places.push(location(NOWHERE));
    }
    let mut origin = json!({
        "origin-geography": places,
        "date": release.created_at.to_string(),
        "generation-method": [{
            "code": "other-na",
            "system": METHODS,
            "description": format!("{} {UNKNOWN}", card.collection()),
        }],
        "format": origins.formats,
    });
    if let Some(Period { start, end }) = origins.period {
        origin["generation-period"] =
            json!({ "start": start.0.to_string(), "end": end.0.to_string() });
    }
    origin
}

/// A country, and a part of it after a hyphen.
fn location(jurisdiction: &str) -> Value {
    match jurisdiction.split_once('-') {
        Some((country, _)) => json!({ "country": country, "state": jurisdiction }),
        None => json!({ "country": jurisdiction }),
    }
}

fn intended_purpose(purpose: Purpose) -> Value {
    // The standards have a code for stages of training and none for all of it: then the words count.
    let (code, description) = match purpose {
        Purpose::Evaluation => ("ai-evaluation", "Evaluation of models"),
        Purpose::Training => ("ai-other", "Training of models"),
        Purpose::Redistribution => ("non-ai-other", "Redistribution to others"),
    };
    json!({ "code": code, "system": USES, "description": description })
}

#[cfg(test)]
mod tests {
    use attestry_proof::payload::fields::Date;

    use super::*;

    fn period(start: &str, end: &str) -> Period {
        let date = |text: &str| Date(text.parse().unwrap());
        Period { start: date(start), end: date(end) }
    }

    #[test]
    fn a_period_spans_all_work() {
        let mut origins = Origins::default();
        for (start, end) in [
            ("2025-05-01", "2025-05-09"),
            ("2025-05-03", "2025-06-30"),
            ("2024-12-31", "2025-01-02"),
        ] {
            origins.add_period(period(start, end));
        }
        assert_eq!(origins.period, Some(period("2024-12-31", "2025-06-30")));
    }

    #[test]
    fn a_part_of_a_country_names_the_country_too() {
        assert_eq!(location("US-CA"), json!({ "country": "US", "state": "US-CA" }));
        assert_eq!(location("DE"), json!({ "country": "DE" }));
    }
}
