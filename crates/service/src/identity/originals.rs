//! Whether a program allows uploading files that are not anonymized yet. The setting is not cached, so a change applies on
//! every node at once.

use attestry_store::ledger::KeyRecord;

use super::IdentityService;
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        refusal::Refusal,
    },
};

/// The rule that a refusal names.
const RULE: &str = "originals-forbidden";

impl IdentityService {
    /// Whether a program allows uploading original files.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn allows_originals(&self, program: &str) -> Result<bool, ServiceError> {
        Ok(self.kernel.ledger.people().allows_originals(program).await?)
    }

    /// Refuses an upload of original files if the program forbids it. Call it before reading them.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn require_originals_allowed(&self, program: &str) -> Result<(), ServiceError> {
        if self.allows_originals(program).await? {
            return Ok(());
        }
        Err(ServiceError::Forbidden(Box::new(Refusal {
            action: Action::Upload,
            bundle: self.kernel.policies().digest(),
            rules: vec![RULE.to_owned()],
            says: format!(
                "the program {program} forbids uploading original files; anonymize them on the \
                 contractor's device, in the browser or with attestry scrub, and submit the copies"
            ),
        })))
    }

    /// The setting, for a caller who may view the program or change the setting.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], or a failing store.
    #[boxed]
    pub async fn originals_setting(
        &self,
        caller: &KeyRecord,
        program: &str,
    ) -> Result<bool, ServiceError> {
        if self.may_set_originals(caller, program).is_err() {
            self.kernel.authorize(Some(caller), Action::ReadProgram, Thing::Program(program))?;
        }
        self.require_program(program).await?;
        self.allows_originals(program).await
    }

    /// Allows or forbids uploading original files.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], or a failing store.
    #[boxed]
    pub async fn set_allows_originals(
        &self,
        caller: &KeyRecord,
        program: &str,
        allowed: bool,
    ) -> Result<(), ServiceError> {
        self.may_set_originals(caller, program)?;
        self.require_program(program).await?;
        let setting = attestry_proof::record::Setting::AllowsOriginals(allowed);
        let change = self.kernel.ledger.people().set_allows_originals(program, allowed);
        self.kernel.change_setting(caller.key.thumbprint(), program, setting, change).await
    }

    /// It shares the action of the retention period, which existing policy folders already permit.
    pub(crate) fn may_set_originals(
        &self,
        caller: &KeyRecord,
        program: &str,
    ) -> Result<(), ServiceError> {
        self.kernel.authorize(Some(caller), Action::SetRetention, Thing::Program(program))
    }
}
