//! Conversions between the service's records and API types: programs.

use attestry_store::identity::people::ProgramRecord;

use crate::{
    identity::programs::ProgramInfo,
    server::bridge::{FromRecord, ProgramLabels},
};

impl ProgramInfo {
    #[doc(hidden)]
    pub fn new<Profile>(record: ProgramRecord, profile: Option<Profile>) -> Self
    where
        ProgramLabels: FromRecord<Profile>,
    {
        let profile = profile.map(ProgramLabels::from_record);
        let told = |text: String| (!text.is_empty()).then_some(text);
        let (title, client) = profile.map_or((None, None), |it| (told(it.title), told(it.client)));
        Self {
            name: record.name,
            clearance_policy: record.clearance_policy,
            allowed_risk: record.allowed_risk.as_str().to_owned(),
            retention_days: record.retention_days,
            opened_at: record.opened_at,
            title,
            client,
        }
    }
}
