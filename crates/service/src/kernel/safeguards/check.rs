//! The journal has only some restrictions. So after a restore that loses entries, no work leaves a program until a legal
//! officer has checked the others, and has closed the case that lists them.

use attestry_policy::access::Action;
use attestry_proof::{
    hash::Hash,
    payload::{case::CaseState, succession::Succession},
};
use uuid::Uuid;

use crate::{
    ServiceError,
    kernel::{Kernel, own_ids::own_id, refusal::Refusal},
};

/// The rule that a refusal names.
const RULE: &str = "restore-unchecked";

/// Whether acknowledged entries are lost, or may be.
pub(crate) fn loses_entries(succession: &Succession) -> bool {
    let last = succession.last_head.as_ref();
    last.is_none_or(|last| last.size > succession.size || last.origin != succession.old_origin())
}

impl crate::kernel::Kernel {
    /// The position of the latest restore that lost entries.
    pub(crate) fn last_loss(&self) -> Option<attestry_proof::size::LeafIndex> {
        let mut successions = self.log.lineage().successions().iter();
        successions.rfind(|it| loses_entries(it)).map(|it| attestry_proof::size::LeafIndex(it.size))
    }
}

/// The ID of the case in which a program checks what this succession lost.
pub(crate) fn check_case(succession: &Succession, program: &str) -> Uuid {
    let name = format!("attestry/restore-check/v1\n{}\n{program}", succession.successor);
    let digest = Hash::of(name.as_bytes());
    own_id(std::array::from_fn(|at| digest.0[at]))
}

impl Kernel {
    /// Refuses `action` while the program has such a case that is not closed.
    pub(crate) async fn require_restore_checked(
        &self,
        program: &str,
        action: Action,
    ) -> Result<(), ServiceError> {
        for succession in self.log.lineage().successions() {
            let case = check_case(succession, program);
            if self.ledger.legal().case(case).await?.is_some_and(|it| it.state != CaseState::Closed)
            {
                return Err(ServiceError::Forbidden(Box::new(Refusal {
                    action,
                    bundle: self.policies().digest(),
                    rules: vec![RULE.to_owned()],
                    says: format!(
                        "a restore may have lost restrictions on the work of {program}; releases and downloads \
                         resume when a legal officer has checked them and closed the case {case}"
                    ),
                })));
            }
        }
        Ok(())
    }
}
