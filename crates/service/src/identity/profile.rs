//! A person's name and e-mail address.

use serde::{Deserialize, Serialize};

use crate::kernel::person::is_unprintable;

/// Longest name or address, in bytes.
pub const PROFILE_TEXT_BYTES_MAX: usize = 254;

/// A person's name and e-mail address. They are stored encrypted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PersonProfile {
    /// Name, as the person writes it.
    pub name: String,
    /// E-mail address.
    pub email: String,
}

impl PersonProfile {
    /// Replaces control characters, which earlier releases stored and identity providers may send, with spaces.
    pub(crate) fn printable(self) -> Self {
        let clean = |text: String| text.replace(is_unprintable, " ").trim().to_owned();
        Self { name: clean(self.name), email: clean(self.email) }
    }
}
