//! The text of an invitation: who invites, to what, and what to have ready.

use attestry_store::ledger::Role;
use chrono::DateTime;

use super::members::link;
use crate::identity::{enroll::Invited, labels::Sender};

/// Subject and body.
pub(super) fn invitation_text(log: &str, sender: &Sender, invited: &Invited) -> (String, String) {
    let (Invited { code, invitation }, program) = (invited, &sender.program);
    let organization = sender.organization.as_deref().unwrap_or(log);
    let inviter = sender.inviter.as_ref().map_or("An administrator", |it| it.name.as_str());
    let roles = invitation.roles.as_slice();
    let titles = Vec::from_iter(roles.iter().copied().map(title_of)).join(" and ");
    let duties = Vec::from_iter(roles.iter().copied().map(duty_of)).join("\n");
    let needs = String::from_iter(roles.iter().copied().map(needs_of));
    let contact =
        sender.inviter.as_ref().map(|it| format!("For questions, write to {}. ", it.email));
    let expiry = DateTime::from_timestamp(invitation.expires_at, 0).unwrap_or_default();
    let body = format!(
        "{inviter} of {organization} has invited you to the program \"{program}\" as {titles}.\n\n\
         {duties}\n\n\
         Have ready:\n\n\
         - a current browser on a device with a screen lock, for your passkey, or else a passphrase\n\
         {needs}\n\
         Set up your account:\n\n{}\n\n\
         The link works once and expires on {} UTC. Do not forward it: anyone who has it can enroll\n\
         in your name. If you have received several invitations to this program, use the newest one.\n\n\
         {}If you did not expect this invitation, ignore this e-mail.\n",
        link(&format!("/enroll#{code}")),
        expiry.format("%Y-%m-%d at %H:%M"),
        contact.unwrap_or_default(),
    );
    (format!("Your invitation to {organization}"), body)
}

const fn title_of(role: Role) -> &'static str {
    match role {
        Role::Contractor => "a contractor",
        Role::Reviewer => "a reviewer",
        Role::Legal => "a legal officer",
        Role::Consumer => "a dataset consumer",
        Role::Admin => "an administrator",
        Role::Auditor => "an auditor",
    }
}

const fn duty_of(role: Role) -> &'static str {
    match role {
        Role::Contractor => {
            "You will anonymize samples of your own work, and choose whether they may be used to evaluate or train AI models."
        }
        Role::Reviewer => {
            "You will check submitted work for confidential information, and accept it or send it back."
        }
        Role::Legal => "You will decide takedown notices, place legal holds and approve erasures.",
        Role::Consumer => {
            "You will download dataset releases, and delete any work that is recalled from them."
        }
        Role::Admin => {
            "You will invite members, follow the program's progress and create releases."
        }
        Role::Auditor => "You will have read-only access to the program's records.",
    }
}

const fn needs_of(role: Role) -> &'static str {
    match role {
        Role::Contractor => {
            "- a task request that you received, and the files that you delivered\n\
             - any NDA or employment agreement that covers this work\n"
        }
        Role::Consumer => "- authority to accept a data use agreement for your organization\n",
        Role::Reviewer | Role::Legal | Role::Admin | Role::Auditor => "",
    }
}
