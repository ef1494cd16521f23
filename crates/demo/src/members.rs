//! The demo's fictitious members.

use attestry_api::identity::keys::PersonRequest;

use super::{
    packs::COUNSEL,
    release::{CONSUMER, KEEPER, PROGRAM},
    review::REVIEWER,
    takedown::{LEGAL_PROGRAM, OFFICERS},
};

/// The contractor with the most work.
pub const CONTRACTOR: &str = "tomas";
/// Reads policies and access records.
pub const AUDITOR: &str = "iris";
/// Approves erasures in the program's own cases.
pub const SECOND_COUNSEL: &str = "victor";

pub struct Member {
    /// Names the key file.
    pub id: &'static str,
    pub name: &'static str,
    pub role: &'static str,
    pub program: &'static str,
}

/// Everyone but the first administrator. The entry page features the first member of each role.
pub const MEMBERS: [Member; 14] = [
    Member::new(COUNSEL, "Mara Lindqvist", "legal"),
    Member::new(SECOND_COUNSEL, "Victor Hale", "legal"),
    Member { program: LEGAL_PROGRAM, ..Member::new(OFFICERS[0], "Lena Hartmann", "legal") },
    Member { program: LEGAL_PROGRAM, ..Member::new(OFFICERS[1], "Otto Brandt", "legal") },
    Member::new(CONTRACTOR, "Tomas Reyes", "contractor"),
    Member::new("amara", "Amara Okafor", "contractor"),
    Member::new("priya", "Priya Nair", "contractor"),
    Member::new("sean", "Sean Mac Giolla", "contractor"),
    Member::new("jonas", "Jonas Weidner", "contractor"),
    Member::new("wanjiru", "Wanjiru Kamau", "contractor"),
    Member::new(REVIEWER, "Rosa Marchetti", "reviewer"),
    Member::new(CONSUMER, "Kenji Watanabe", "consumer"),
    Member::new(AUDITOR, "Iris Delacroix", "auditor"),
    Member::new(KEEPER, "Dora Whitfield", "admin"),
];

impl Member {
    const fn new(id: &'static str, name: &'static str, role: &'static str) -> Self {
        Self { id, name, role, program: PROGRAM }
    }

    pub fn person(&self) -> PersonRequest {
        let mailbox = self.name.to_lowercase().replace(' ', ".");
        PersonRequest { name: self.name.to_owned(), email: format!("{mailbox}@example.org") }
    }
}
