//! Conversions between the service's records and API types: flags.

use attestry_api::clearance::flags::{DuplicateInfo, FlagInfo, FlagsInfo};

use crate::clearance::{
    duplicates::CaseDuplicate,
    flags::{Obstacles, Raised},
};

impl From<Obstacles> for FlagsInfo {
    fn from(Obstacles { raised, corrected, refused_by }: Obstacles) -> Self {
        let info = |it: Raised| FlagInfo {
            flag: it.flag.to_string(),
            meaning: it.flag.meaning().to_owned(),
            blocks: it.blocks(),
            waiver: it.waiver,
            answers: it.answers,
            paths: it.paths,
            others: Vec::from_iter(it.others),
        };
        let corrected = corrected.iter().map(ToString::to_string).collect();
        let refused_by = refused_by.into_iter().map(|(_id, says)| says).collect();
        Self { flags: raised.into_iter().map(info).collect(), corrected, refused_by }
    }
}

impl From<CaseDuplicate> for DuplicateInfo {
    fn from(it: CaseDuplicate) -> Self {
        let CaseDuplicate { of, submission, program, files, is_cleared } = it;
        Self { submission, program, of, files, cleared: is_cleared }
    }
}
