//! Major groups of the classifications of occupations: a name for a code that nobody typed.

use super::effort::{OccupationCode, OccupationScheme};

/// By the first two digits of a code (2018 Standard Occupational Classification).
const SOC: [(&str, &str); 23] = [
    ("11", "Management"),
    ("13", "Business and Financial Operations"),
    ("15", "Computer and Mathematical"),
    ("17", "Architecture and Engineering"),
    ("19", "Life, Physical, and Social Science"),
    ("21", "Community and Social Service"),
    ("23", "Legal"),
    ("25", "Educational Instruction and Library"),
    ("27", "Arts, Design, Entertainment, Sports, and Media"),
    ("29", "Healthcare Practitioners and Technical"),
    ("31", "Healthcare Support"),
    ("33", "Protective Service"),
    ("35", "Food Preparation and Serving Related"),
    ("37", "Building and Grounds Cleaning and Maintenance"),
    ("39", "Personal Care and Service"),
    ("41", "Sales and Related"),
    ("43", "Office and Administrative Support"),
    ("45", "Farming, Fishing, and Forestry"),
    ("47", "Construction and Extraction"),
    ("49", "Installation, Maintenance, and Repair"),
    ("51", "Production"),
    ("53", "Transportation and Material Moving"),
    ("55", "Military Specific"),
];

/// By the first digit of a code (ISCO-08).
const ISCO: [(&str, &str); 10] = [
    ("0", "Armed Forces"),
    ("1", "Managers"),
    ("2", "Professionals"),
    ("3", "Technicians and Associate Professionals"),
    ("4", "Clerical Support Workers"),
    ("5", "Services and Sales Workers"),
    ("6", "Skilled Agricultural, Forestry and Fishery Workers"),
    ("7", "Craft and Related Trades Workers"),
    ("8", "Plant and Machine Operators and Assemblers"),
    ("9", "Elementary Occupations"),
];

impl OccupationCode {
    /// Name of the major group that the code is in. Consumers get it in place of the contractor's own title.
    #[must_use]
    pub fn major_group(&self) -> &'static str {
        let groups: &[(&str, &str)] = match self.scheme() {
            OccupationScheme::OnetSoc => &SOC,
            OccupationScheme::Isco08 => &ISCO,
        };
        let found = groups.iter().find(|(prefix, _)| self.as_str().starts_with(prefix));
        found.map_or("Unclassified", |(_, name)| name)
    }
}
