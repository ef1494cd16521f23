//! Whether a program accepts only files in which every listed item is decided. The same people read and change it as the
//! rule for original files.

use attestry_store::ledger::KeyRecord;

use super::IdentityService;
use crate::{ServiceError, boxed};

impl IdentityService {
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], or a failing store.
    #[boxed]
    pub async fn decisions_setting(
        &self,
        caller: &KeyRecord,
        program: &str,
    ) -> Result<bool, ServiceError> {
        self.originals_setting(caller, program).await?;
        Ok(self.kernel.ledger.file_notes().requires_decisions(program).await?)
    }

    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], or a failing store.
    #[boxed]
    pub async fn set_requires_decisions(
        &self,
        caller: &KeyRecord,
        program: &str,
        required: bool,
    ) -> Result<(), ServiceError> {
        self.may_set_originals(caller, program)?;
        self.require_program(program).await?;
        let setting = attestry_proof::record::Setting::RequiresDecisions(required);
        let change = self.kernel.ledger.file_notes().set_requires_decisions(program, required);
        self.kernel.change_setting(caller.key.thumbprint(), program, setting, change).await
    }
}
