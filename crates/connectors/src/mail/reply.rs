//! What a mail server's refusal means. Only its codes are kept: its text may repeat an address.

use std::fmt;

use lettre::transport::smtp::Error;

/// A negative reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Refusal {
    code: u16,
    /// Subject and detail of the enhanced status code (RFC 3463), if there is one.
    enhanced: Option<(u16, u16)>,
}

impl Refusal {
    /// `None` if the error is not a reply.
    pub(super) fn of(error: &Error) -> Option<Self> {
        let code = u16::from(error.status()?);
        let text = std::error::Error::source(error).map(ToString::to_string);
        Some(Self::new(code, &text.unwrap_or_default()))
    }

    fn new(code: u16, text: &str) -> Self {
        let word = text.split_whitespace().next().unwrap_or_default();
        let numbers: Option<Vec<u16>> = word.split('.').map(|part| part.parse().ok()).collect();
        let enhanced = match numbers.as_deref() {
            Some(&[class, subject, detail]) if class == code / 100 => Some((subject, detail)),
            _ => None,
        };
        Self { code, enhanced }
    }

    /// Whether the server wants another login or TLS (RFC 4954 §6, RFC 3207 §4), so that it accepts no message.
    pub(super) const fn is_about_login(self) -> bool {
        matches!(self.code, 530 | 534 | 535 | 538)
    }

    /// Whether the recipient or the message itself is permanently refused. Servers also answer 5xx for a
    /// quota that resets, or a sender that the operator has yet to authorize; those are worth retrying.
    pub(super) const fn is_final(self) -> bool {
        match (self.code, self.enhanced) {
            // Not permanent, or about the sender's address.
            (..500, _) | (_, Some((1, 0 | 7 | 8))) => false,
            // The recipient's address, a disabled mailbox, the size, or the content.
            (_, Some((1 | 6, _) | (2, 1 | 3) | (3, 4))) => true,
            (_, Some(_)) => false,
            (code, None) => matches!(code, 501 | 550..=553),
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (code, class) = (self.code, self.code / 100);
        match self.enhanced {
            Some((subject, detail)) => write!(f, "{code} {class}.{subject}.{detail}"),
            None => write!(f, "{code}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_fault_of_the_recipient_or_the_message_is_final() {
        for (code, text, shown, is_final) in [
            (550, "5.1.1 no such user: ann@example.org", "550 5.1.1", true),
            (550, "5.2.1 mailbox disabled", "550 5.2.1", true),
            (552, "5.3.4 too large", "552 5.3.4", true),
            (554, "5.6.0 invalid content", "554 5.6.0", true),
            (550, "no such user", "550", true),
            (550, "4.4.5 is of another class", "550", true),
            (550, "5.4.5.1 is no status code", "550", true),
            (451, "4.1.1 not now", "451 4.1.1", false),
            (553, "5.1.8 sender domain unknown", "553 5.1.8", false),
            (554, "5.7.1 relaying denied", "554 5.7.1", false),
            // Gmail's daily limit.
            (550, "5.4.5 Daily user sending limit exceeded.", "550 5.4.5", false),
            // A sender that Amazon SES or Microsoft 365 does not allow.
            (554, "Message rejected: Email address is not verified.", "554", false),
            (554, "5.2.252 SendAsDenied", "554 5.2.252", false),
        ] {
            let refusal = Refusal::new(code, text);
            assert_eq!(refusal.to_string(), shown, "{text}");
            assert_eq!(refusal.is_final(), is_final, "{text}");
        }
    }
}
