//! Who gave a member their role, and when, for reports and certificates.

use attestry_proof::payload::{fields::Timestamp, governance::LinkRoute};

use crate::report::utc;

/// The enrollment of a member's first key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Appointment {
    /// Its entry.
    pub index: u64,
    /// When.
    pub at: Timestamp,
    /// The inviter's name or key; `None` for the operator and single sign-on, or if it is not known.
    pub by: Option<String>,
    /// Who could see the link; `None` if the log does not say.
    pub link: Option<LinkRoute>,
    /// The names or keys of the officers who signed under dual control.
    pub approvers: Vec<String>,
}

impl Appointment {
    pub(crate) fn sentence(&self) -> String {
        let by = match (&self.by, self.link) {
            (Some(by), _) => format!(" by {by}"),
            (None, Some(LinkRoute::SingleSignOn)) => " through single sign-on".to_owned(),
            (None, Some(_)) => " by the operator".to_owned(),
            (None, None) => String::new(),
        };
        let link = match self.link {
            Some(LinkRoute::Mailbox) => " The link went only to the mailbox.",
            Some(LinkRoute::SingleSignOn) => "",
            Some(LinkRoute::Shown | LinkRoute::Host) => {
                " The inviter saw the link and could have used it."
            }
            None => " The log does not say who saw the link.",
        };
        let approved = match self.approvers.as_slice() {
            [] => " The appointment was not made under dual control.".to_owned(),
            approvers => format!(" Approved under dual control by {}.", approvers.join(" and ")),
        };
        format!("Appointed{by} on {} (entry {}).{link}{approved}", utc(self.at), self.index)
    }
}
