//! The port for each person's last sign-in through the identity provider. It is erased with the person.

use std::collections::BTreeMap;

use uuid::Uuid;

use crate::{confidential::Answer, ledger::Roles};

pub struct SignIn {
    /// The roles that the provider granted in the program.
    pub roles: Roles,
    /// Unix seconds.
    pub at: i64,
}

pub trait SignIns: Send + Sync {
    /// Replaces the person's earlier sign-in. `granted` has their roles by program.
    fn record_sign_in<'a>(
        &'a self,
        person: Uuid,
        granted: &'a BTreeMap<String, Roles>,
        at: i64,
    ) -> Answer<'a, ()>;

    /// `None` if the last sign-in granted nothing in this program, or there was none.
    fn last_sign_in<'a>(&'a self, person: Uuid, program: &'a str) -> Answer<'a, Option<SignIn>>;
}
