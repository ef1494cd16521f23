//! Every store of a ledger, whether or not the ledger implements it.
//!
//! The built-in ledger has them all. A [`Ledger`] that was written for an earlier release lacks those that were added
//! since, and `fallback.rs` alone decides what happens then. Other code gets a store from [`FullLedger`], so it never has to ask.

#![allow(clippy::disallowed_methods, reason = "the optional stores are resolved here")]

mod fallback;

use std::{ops::Deref, sync::Arc};

use self::fallback::Fallback;
pub use crate::error::MissingStore;
use crate::{
    clearance::{claims::ReviewClaims, duplicates::Duplicates, notes::FileNotes},
    confidential::Confidential,
    format::Formats,
    identity::{
        accounts::Accounts, directory::Directory, governance::Governance, sign_ins::SignIns,
    },
    ledger::Ledger,
    legal::{
        coverage::Coverage,
        inventory::Inventory,
        persons::Persons,
        scope::Scope,
        search::{Attempts, Texts},
    },
    portal::Portal,
    releases::{
        counts::AnswerCounts, deferrals::Deferrals, lost::LostReleases, notices::Notices,
        overview::Overview, recalls::Recalls,
    },
    usage::Usage,
};

/// The stores whose traits are not public, so that only the built-in ledger implements them.
pub trait BuiltIn:
    Confidential
    + Formats
    + Usage
    + Directory
    + Accounts
    + SignIns
    + Governance
    + Portal
    + FileNotes
    + ReviewClaims
    + Scope
    + Persons
    + Inventory
    + LostReleases
    + Overview
    + AnswerCounts
{
}

/// A ledger with all of its stores.
pub struct FullLedger(Fallback);

/// Gives [`FullLedger`] a method for each store, which returns the ledger's own or else the fallback.
macro_rules! stores {
    ($ledger:ident; $($name:ident: $store:ident = $own:expr;)+) => {$(
        #[must_use]
        pub fn $name(&self) -> &dyn $store {
            let $ledger: &dyn Ledger = &**self;
            match $own {
                Some(store) => store as &dyn $store,
                None => &self.0,
            }
        }
    )+};
}

impl FullLedger {
    #[must_use]
    pub fn new(ledger: Arc<dyn Ledger>) -> Self {
        Self(Fallback(ledger))
    }

    stores! {
        ledger;
        confidential: Confidential = ledger.built_in();
        formats: Formats = ledger.built_in();
        usage: Usage = ledger.built_in();
        directory: Directory = ledger.built_in();
        accounts: Accounts = ledger.built_in();
        sign_ins: SignIns = ledger.built_in();
        governance: Governance = ledger.built_in();
        portal: Portal = ledger.built_in();
        file_notes: FileNotes = ledger.built_in();
        review_claims: ReviewClaims = ledger.built_in();
        notices: Notices = ledger.notices();
        texts: Texts = ledger.search().texts();
        attempts: Attempts = ledger.search().texts().and_then(Texts::attempts);
        duplicates: Duplicates = ledger.legal().duplicates();
        coverage: Coverage = ledger.legal().coverage();
        scope: Scope = ledger.legal().built_in();
        persons: Persons = ledger.legal().built_in();
        inventory: Inventory = ledger.legal().built_in();
        recalls: Recalls = ledger.releases().recalls();
        deferrals: Deferrals = ledger.releases().recalls().and_then(Recalls::deferrals);
        lost_releases: LostReleases = ledger.releases().built_in();
        overview: Overview = ledger.releases().built_in();
        answer_counts: AnswerCounts = ledger.releases().built_in();
    }
}

impl Deref for FullLedger {
    type Target = dyn Ledger;

    fn deref(&self) -> &Self::Target {
        &*self.0.0
    }
}
