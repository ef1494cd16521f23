//! Checkpoints and their outside evidence: witness cosignatures and timestamps.

mod facade;
pub mod timestamps;
mod witnessed;
pub mod witnesses;

use std::{
    collections::HashSet,
    sync::{Arc, OnceLock},
};

use attestry_connectors::witness::Witness;
use attestry_platform::opaque::Opaque;

use crate::kernel::{Kernel, sync::Mutex};

/// The transparency domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct TransparencyService {
    kernel: Opaque<Arc<Kernel>>,
    /// Witnesses that are asked to cosign checkpoints.
    witnesses: OnceLock<Vec<Arc<Witness>>>,
    /// The checkpoint that they are all shown.
    witness_round: witnesses::Round,
    renewals: witnessed::Renewals,
    /// The names of those whose last attempt on this node failed.
    failing_witnesses: Mutex<HashSet<String>>,
}

impl TransparencyService {
    pub(crate) fn new(kernel: &Arc<Kernel>) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            witnesses: OnceLock::new(),
            witness_round: witnesses::Round::default(),
            renewals: witnessed::Renewals::default(),
            failing_witnesses: Mutex::new(HashSet::new()),
        })
    }
}
