//! Conversions between the service's records and API types: statements.

use attestry_log::Logged;
use base64::{Engine as _, engine::general_purpose::STANDARD};

use crate::registration::statements::Registered;

impl Registered {
    /// The JSON form.
    #[must_use]
    pub fn new(logged: &Logged) -> Self {
        let receipt = STANDARD.encode(&logged.receipt);
        Self { index: logged.index.0, receipt, appended: logged.appended }
    }
}
