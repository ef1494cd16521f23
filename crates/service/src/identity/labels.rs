//! What pages and invitations call a program, the organization and the inviter.
//!
//! The organization's name is the title of `operations`. The functions that read check no access: their callers show
//! the result only to members and invitees of the program.

use attestry_proof::key::Thumbprint;
use attestry_store::ledger::KeyRecord;

use super::{
    IdentityService, invitee::is_unprintable, profile::PersonProfile, programs::ProgramProfile,
};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
    },
};

/// Longest title, in characters.
const TITLE_CHARACTERS_MAX: usize = 200;

/// Who invites, and to what. Each text is one line.
#[derive(Clone, Debug)]
pub struct Sender {
    /// The inviter.
    pub inviter: Option<PersonProfile>,
    /// The organization that runs the service.
    pub organization: Option<String>,
    /// The program's title, or else its name.
    pub program: String,
}

/// Whether a text can be the title of a program or the name of the organization.
pub(crate) fn is_title(text: &str) -> bool {
    let text = text.trim();
    (1..=TITLE_CHARACTERS_MAX).contains(&text.chars().count()) && !text.contains(is_unprintable)
}

impl IdentityService {
    async fn program_profile(&self, program: &str) -> Result<ProgramProfile, ServiceError> {
        let record = self.program(program).await?;
        match &record.profile {
            Some(sealed) => self.kernel.open_profile(record.id, sealed).await,
            None => Ok(ProgramProfile::default()),
        }
    }

    #[boxed]
    pub async fn program_title(&self, program: &str) -> Result<Option<String>, ServiceError> {
        let title = self.program_profile(program).await?.title.replace(is_unprintable, " ");
        Ok(Some(title.trim().to_owned()).filter(|title| !title.is_empty()))
    }

    /// Sets the title of the administrator's own program. Its name in the log stays.
    #[boxed]
    pub async fn rename_program(
        &self,
        caller: &KeyRecord,
        title: &str,
    ) -> Result<(), ServiceError> {
        let program = caller.program.as_str();
        self.kernel.authorize(Some(caller), Action::SetRetention, Thing::Program(program))?;
        let change = self.set_title(program, title);
        if !is_title(title) {
            return change.await;
        }
        let setting = attestry_proof::record::Setting::Title;
        self.kernel.change_setting(caller.key.thumbprint(), program, setting, change).await
    }

    pub(crate) async fn set_title(&self, program: &str, title: &str) -> Result<(), ServiceError> {
        let refused = |reason| ServiceError::Malformed { what: "the title", reason };
        if !is_title(title) {
            return Err(refused(format!(
                "enter one line of 1 to {TITLE_CHARACTERS_MAX} characters"
            )));
        }
        let profile = ProgramProfile {
            title: title.trim().to_owned(),
            ..self.program_profile(program).await?
        };
        let sealed = self.seal_profile(self.program(program).await?.id, &profile).await?;
        if self.kernel.ledger.people().set_program_profile(program, &sealed).await? {
            return Ok(());
        }
        Err(refused("this ledger cannot change titles".to_owned()))
    }

    /// The name and address of a key's holder.
    #[boxed]
    pub async fn own_profile(
        &self,
        key: &KeyRecord,
    ) -> Result<Option<PersonProfile>, ServiceError> {
        let Some(person) = key.person else { return Ok(None) };
        self.profile(person).await
    }

    #[boxed]
    pub async fn sender(
        &self,
        program: &str,
        inviter: Option<Thumbprint>,
    ) -> Result<Sender, ServiceError> {
        let inviter = match inviter {
            Some(key) => self.own_profile(&*self.kernel.key(key).await?).await?,
            None => None,
        };
        let title = self.program_title(program).await?.filter(|_| program != OPERATIONS);
        let program = title.unwrap_or_else(|| program.to_owned());
        Ok(Sender { inviter, organization: self.program_title(OPERATIONS).await?, program })
    }
}
