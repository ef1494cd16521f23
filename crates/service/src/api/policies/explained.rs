//! Conversions between the service's records and API types: explained.

use attestry_api::{
    policies::explained::{HolderInfo, RequestInfo, TargetInfo, WorkInfo},
    server::bridge::FromRecord,
};

use crate::kernel::explain::{Holder, Situation, Target, Work};

/// The facts as an explanation shows them, with placeholders for people.
impl FromRecord<Situation> for RequestInfo {
    fn from_record(situation: Situation) -> Self {
        situation.without_names().into()
    }
}

impl From<Situation> for RequestInfo {
    fn from(situation: Situation) -> Self {
        let Situation { who, action, what, second_officer } = situation;
        let what = match what {
            Target::Log { public_entries } => TargetInfo::Log { public_entries },
            Target::Program(name) => TargetInfo::Program { name },
            Target::Member(holder) => TargetInfo::Member(holder.into()),
            Target::Submission(work) => TargetInfo::Submission(work.into()),
        };
        let (who, second_officer) = (who.map(Into::into), second_officer.map(Into::into));
        Self { who, action, what, second_officer }
    }
}

impl From<Holder> for HolderInfo {
    fn from(holder: Holder) -> Self {
        let Holder { key, roles, program, revoked, person, replaces } = holder;
        Self { key, roles: roles.iter().collect(), program, revoked, person, replaces }
    }
}

impl From<Work> for WorkInfo {
    fn from(work: Work) -> Self {
        let Work { id, owner, owner_person, program, withdrawn, held, state } = work;
        Self { id, owner, owner_person, program, withdrawn, held, state }
    }
}

impl From<RequestInfo> for Situation {
    fn from(request: RequestInfo) -> Self {
        let RequestInfo { who, action, what, second_officer } = request;
        let what = match what {
            TargetInfo::Log { public_entries } => Target::Log { public_entries },
            TargetInfo::Program { name } => Target::Program(name),
            TargetInfo::Member(holder) => Target::Member(holder.into()),
            TargetInfo::Submission(work) => Target::Submission(work.into()),
        };
        let (who, second_officer) = (who.map(Into::into), second_officer.map(Into::into));
        Self { who, action, what, second_officer }
    }
}

impl From<HolderInfo> for Holder {
    fn from(holder: HolderInfo) -> Self {
        let HolderInfo { key, roles, program, revoked, person, replaces } = holder;
        Self { key, roles: roles.into_iter().collect(), program, revoked, person, replaces }
    }
}

impl From<WorkInfo> for Work {
    fn from(work: WorkInfo) -> Self {
        let WorkInfo { id, owner, owner_person, program, withdrawn, held, state } = work;
        Self { id, owner, owner_person, program, withdrawn, held, state }
    }
}
