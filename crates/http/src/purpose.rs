//! Why somebody opens what is sealed, as they say in the query.

use attestry_api::problem::Problem;
use attestry_proof::payload::{
    access::{AccessPurpose, SessionMethod as Method},
    text::Line,
};
use attestry_service::kernel::access::Stated;
use attestry_store::identity::sessions::{SessionMethod, SessionRecord};
use serde::Deserialize;
use utoipa::IntoParams;

use super::auth::Caller;

/// The purpose of an access, which is logged. The owner does not need one.
#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct PurposeQuery {
    /// `review`, `legal`, `audit`, `support` or `case`. Required for everyone except the owner. The
    /// access is logged before anything is shown.
    purpose: Option<String>,
    /// An optional one-line note.
    note: Option<String>,
}

impl PurposeQuery {
    /// The same in the words of a statement.
    ///
    /// # Errors
    /// A problem with status 400.
    pub fn stated(&self, caller: &Caller) -> Result<Stated, Problem> {
        self.stated_in(caller.session.as_ref())
    }

    /// As [`PurposeQuery::stated`], in a session or by a token.
    ///
    /// # Errors
    /// A problem with status 400.
    pub fn stated_in(&self, session: Option<&SessionRecord>) -> Result<Stated, Problem> {
        let parse = |word: &String| {
            // Releases alone are for use, and say so themselves.
            let known = AccessPurpose::parse(word).filter(|known| *known != AccessPurpose::Use);
            known.ok_or_else(|| {
                Problem::malformed(
                    "the purpose must be one of: review, legal, audit, support, case",
                )
            })
        };
        let line = |text: &String| {
            Line::new(text.as_str()).map_err(|error| {
                Problem::malformed(format!("the note must be one line of text: {error}"))
            })
        };
        Ok(Stated {
            purpose: self.purpose.as_ref().map(parse).transpose()?,
            // Forms send fields that nobody filled in.
            note: self.note.as_ref().filter(|note| !note.is_empty()).map(line).transpose()?,
            session: session_method(session),
        })
    }
}

/// How the service knows a caller, with a session or without, in the words of a statement.
#[must_use]
pub fn session_method(session: Option<&SessionRecord>) -> Method {
    match session.map(|session| session.method) {
        None => Method::Token,
        Some(SessionMethod::Key) => Method::Session,
        Some(SessionMethod::Oidc) => Method::Oidc,
    }
}
