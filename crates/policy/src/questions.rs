//! The further questions that counsel has chosen for contractors.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use crate::load::{LoadError, MAX_FILE_BYTES, Place};

/// Path of the file below the policies directory.
pub const QUESTIONS_PATH: &str = "questions.toml";

/// A question, or a group of them, that is asked only if counsel chooses it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Further {
    /// In which capacity the contractor signs.
    Capacity,
    /// Which country's law governs the declaration.
    GoverningLaw,
    /// How the contractor knows the facts.
    Knowledge,
    /// What becomes of the contractor's moral rights.
    MoralRights,
    /// The contractor's role in the work.
    Role,
    /// Regulated sectors that the work touches.
    Sectors,
    /// Whether a lawyer was consulted.
    Counsel,
    /// First and last day of the work.
    WorkPeriod,
    /// Who made the task request, and how.
    RequestOrigin,
    /// The contractor's share of the authorship.
    AuthorshipShare,
}

impl Further {
    /// All of them.
    pub const ALL: [Self; 10] = [
        Self::Capacity,
        Self::GoverningLaw,
        Self::Knowledge,
        Self::MoralRights,
        Self::Role,
        Self::Sectors,
        Self::Counsel,
        Self::WorkPeriod,
        Self::RequestOrigin,
        Self::AuthorshipShare,
    ];

    /// Its name in the file.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Capacity => "capacity",
            Self::GoverningLaw => "governing-law",
            Self::Knowledge => "knowledge",
            Self::MoralRights => "moral-rights",
            Self::Role => "role",
            Self::Sectors => "sectors",
            Self::Counsel => "counsel",
            Self::WorkPeriod => "work-period",
            Self::RequestOrigin => "request-origin",
            Self::AuthorshipShare => "authorship-share",
        }
    }

    /// The optional payload members that its answers fill.
    #[must_use]
    pub const fn fields(self) -> &'static [&'static str] {
        match self {
            Self::Capacity => &["envelope.signer.capacity"],
            Self::GoverningLaw => &["envelope.signer.governing_law"],
            Self::Knowledge => &["envelope.knowledge"],
            Self::MoralRights => &["body.moral_rights"],
            Self::Role => &["body.role"],
            Self::Sectors => &["body.regulated_sectors"],
            Self::Counsel => &["body.counsel"],
            Self::WorkPeriod => &["envelope.work_period"],
            Self::RequestOrigin => {
                &["body.requester", "body.requester_role", "body.channel", "body.wording"]
            }
            Self::AuthorshipShare => &["body.authorship_percent"],
        }
    }
}

/// The choices of a policy bundle.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Questions {
    ask: BTreeSet<Further>,
    programs: BTreeMap<String, BTreeSet<Further>>,
}

impl Questions {
    /// Reads the choices from the files of a bundle; there are none if it lacks the file.
    ///
    /// # Errors
    /// [`LoadError`], with the place of the fault.
    pub fn load(files: &[(&str, &[u8])]) -> Result<Self, LoadError> {
        let Some((_, bytes)) = files.iter().find(|(path, _)| *path == QUESTIONS_PATH) else {
            return Ok(Self::default());
        };
        let (found, limit) = (bytes.len(), MAX_FILE_BYTES);
        if found > limit {
            return Err(LoadError::TooLarge { file: QUESTIONS_PATH.into(), found, limit });
        }
        let place = |byte| Place::of(QUESTIONS_PATH, &String::from_utf8_lossy(bytes), byte);
        let text = std::str::from_utf8(bytes)
            .map_err(|error| LoadError::NotUtf8 { place: place(error.valid_up_to()) })?;
        toml::from_str(text).map_err(|error| LoadError::Syntax {
            place: place(error.span().map_or(0, |span| span.start)),
            message: error.message().into(),
        })
    }

    /// The further questions of a program.
    #[must_use]
    pub fn of(&self, program: &str) -> BTreeSet<Further> {
        self.ask.iter().chain(self.programs.get(program).into_iter().flatten()).copied().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(text: &str) -> Result<Questions, LoadError> {
        Questions::load(&[(QUESTIONS_PATH, text.as_bytes())])
    }

    #[test]
    fn a_program_has_its_own_questions_and_those_of_all() {
        let text = "\u{feff}ask = [\"role\"]\r\n[programs]\r\nmain = [\"work-period\"]";
        let questions = load(text).unwrap();
        assert_eq!(questions.of("main"), [Further::Role, Further::WorkPeriod].into());
        assert_eq!(questions.of("pilot"), [Further::Role].into());
        assert!(Questions::load(&[]).unwrap().of("main").is_empty());
    }

    #[test]
    fn the_shipped_file_explains_every_question() {
        let shipped = include_str!("../../../policies/questions.toml");
        assert!(load(shipped).unwrap().of("main").is_empty());
        for further in Further::ALL {
            let name = further.as_str();
            assert!(shipped.contains(&format!("#   {name} ")), "{name}");
            assert_eq!(load(&format!("ask = [{name:?}]")).unwrap().of("main"), [further].into());
        }
    }

    #[test]
    fn an_unknown_question_is_located_and_the_known_ones_are_listed() {
        let error = load("\nask = [\"salary\"]").unwrap_err().to_string();
        assert!(
            error.starts_with("questions.toml:2:8") && error.contains("work-period"),
            "{error}"
        );
    }
}
