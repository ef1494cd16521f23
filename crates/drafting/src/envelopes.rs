//! Builds the envelopes of statements that people sign: the current clause text, the answers to its clauses, and
//! consent to electronic signatures.

use attestry_policy::clauses::{ClauseCatalogue, ClauseText};
use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        envelope::{
            Answer, ClauseAnswer, ClauseReference, DutyToUpdate, EidasLevel, ElectronicSignature,
            EsignDisclosures, Tool,
        },
        fields::{Digest, Timestamp},
        key_event::MemberRole,
        nda_check::DtsaNotice,
        office::OfficialEnvelope,
        text::{Line, Name, Passage, ValueError},
    },
};

/// Language of the clause texts that pages show.
pub const DEFAULT_LOCALE: &str = "en";
/// Clause set of the disclosures for electronic signatures.
const ESIGN_SET: &str = "e-sign";

/// Why an envelope cannot be built.
#[derive(Debug, thiserror::Error)]
pub enum EnvelopeError {
    /// No text in this language.
    #[error("there is no clause set {set:?} for the language {locale:?}")]
    NoText {
        /// Clause set.
        set: String,
        /// Language.
        locale: String,
    },
    /// An exception to a clause that the text does not have.
    #[error("{clause}: the clauses are {known}")]
    UnknownClause {
        /// The unknown clause.
        clause: String,
        /// The valid clauses.
        known: String,
    },
    /// An identifier that statements cannot carry.
    #[error("the clause texts contain an identifier that is not valid in a statement: {0}")]
    Name(#[from] ValueError),
}

/// The current text of a clause set.
///
/// # Errors
/// [`EnvelopeError::NoText`].
pub fn text<'a>(
    catalogue: &'a ClauseCatalogue,
    set: &str,
    locale: &str,
) -> Result<&'a ClauseText, EnvelopeError> {
    let none = || EnvelopeError::NoText { set: set.to_owned(), locale: locale.to_owned() };
    catalogue.current(set, locale).ok_or_else(none)
}

/// Names a clause text.
///
/// # Errors
/// [`EnvelopeError::Name`].
pub fn reference(text: &ClauseText) -> Result<ClauseReference, EnvelopeError> {
    Ok(ClauseReference {
        set: Name::new(text.set())?,
        version: Name::new(text.version())?,
        locale: Name::new(text.locale())?,
        text_sha256: Digest(Hash(*text.sha256())),
    })
}

/// Answers yes to every clause that is not in `exceptions`.
///
/// # Errors
/// [`EnvelopeError::UnknownClause`], [`EnvelopeError::Name`].
pub fn answers(
    text: &ClauseText,
    exceptions: &[(String, Passage)],
) -> Result<Vec<ClauseAnswer>, EnvelopeError> {
    let clauses = text.clauses();
    if let Some((clause, _)) = exceptions.iter().find(|(named, _)| !clauses.contains(named)) {
        let (clause, known) = (clause.clone(), clauses.join(", "));
        return Err(EnvelopeError::UnknownClause { clause, known });
    }
    let answer = |clause: &String| {
        let differs = exceptions.iter().find(|(named, _)| named == clause);
        let (answer, text) = match differs {
            Some((_, words)) => (Answer::Exception, Some(words.clone())),
            None => (Answer::Yes, None),
        };
        Ok(ClauseAnswer { clause: Name::new(clause)?, answer, text })
    };
    clauses.iter().map(answer).collect()
}

/// Consent to electronic signatures, under the current disclosures.
///
/// # Errors
/// As [`text`].
pub fn electronic_signature(
    catalogue: &ClauseCatalogue,
    locale: &str,
) -> Result<ElectronicSignature, EnvelopeError> {
    Ok(ElectronicSignature {
        esign: EsignDisclosures::Shown(reference(text(catalogue, ESIGN_SET, locale)?)?),
        ueta_intent: DutyToUpdate::Agreed,
        eidas_level: EidasLevel::Advanced,
    })
}

/// Envelope inputs for a signer in an official role.
#[derive(Clone, Copy, Debug)]
pub struct Office<'a> {
    /// Texts in force.
    pub catalogue: &'a ClauseCatalogue,
    /// Language of the texts.
    pub locale: &'a str,
    /// The signer's role.
    pub capacity: MemberRole,
    /// Clauses with an exception, and its text.
    pub exceptions: &'a [(String, Passage)],
    /// Now.
    pub stated_at: Timestamp,
}

impl Office<'_> {
    /// The envelope under the current text of a clause set.
    ///
    /// # Errors
    /// See [`EnvelopeError`].
    pub fn envelope(&self, set: &str, tool: Tool) -> Result<OfficialEnvelope, EnvelopeError> {
        let text = text(self.catalogue, set, self.locale)?;
        Ok(OfficialEnvelope {
            stated_at: self.stated_at,
            capacity: self.capacity,
            clauses: reference(text)?,
            answers: answers(text, self.exceptions)?,
            electronic_signature: electronic_signature(self.catalogue, self.locale)?,
            tool,
        })
    }
}

/// A tool name with this crate's version.
///
/// # Errors
/// [`EnvelopeError::Name`] if it is not a valid [`Line`].
pub fn tool(name: &str) -> Result<Tool, EnvelopeError> {
    Ok(Tool { name: Line::new(name)?, version: Line::new(env!("CARGO_PKG_VERSION"))? })
}

/// Every text that a payload says was shown: notices first, its own clauses last.
#[must_use]
pub fn texts_named(payload: &Payload) -> Vec<&ClauseReference> {
    let mut named = Vec::new();
    if let Some(envelope) = payload.envelope() {
        if let EsignDisclosures::Shown(text) = &envelope.electronic_signature.esign {
            named.push(text);
        }
        if let Payload::NdaCheck(check) = payload
            && let DtsaNotice::Shown(text) = &check.body().dtsa_notice
        {
            named.push(text);
        }
        named.push(&envelope.clauses);
    }
    if let Some(envelope) = payload.official_envelope() {
        if let EsignDisclosures::Shown(text) = &envelope.electronic_signature.esign {
            named.push(text);
        }
        named.push(&envelope.clauses);
    }
    named
}
