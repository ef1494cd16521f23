//! The references and objects of a repository, for making a copy of it.

use std::collections::BTreeMap;
use std::sync::Arc;

use gix_hash::ObjectId;

use super::config::Config;
use super::refs::Refs;
use super::store::Store;
use super::{Files, objects};
use crate::limits::Budget;
use crate::report::Reason;

pub struct Repository<'f> {
    pub(super) store: Store<'f>,
    /// The commit and the branch that are checked out.
    pub head: Option<ObjectId>,
    pub branch: Option<String>,
    /// By full name, such as `refs/heads/main`.
    pub references: BTreeMap<String, ObjectId>,
    /// Whether old commits are missing on purpose.
    pub is_shallow: bool,
}

impl<'f> Repository<'f> {
    /// Takes the files below a `.git` folder, by their paths in it.
    pub fn open(budget: &mut Budget, files: &'f BTreeMap<String, Vec<u8>>) -> Result<Self, Reason> {
        let files: Files<'f> =
            files.iter().map(|(path, content)| (path.as_str(), content.as_slice())).collect();
        let (own, _) = super::split(&files);
        if own.keys().any(|path| path.starts_with("reftable/")) {
            return Err(Reason::NoReader);
        }
        let config = Config::of(own.get("config").copied().unwrap_or_default());
        let mut store = Store::new(config.hash, budget);
        for (path, content) in own.iter().filter(|(path, _)| path.starts_with("objects/")) {
            objects::add(budget, &mut store, path, content);
        }
        store.settle(budget)?;
        let Refs { head, head_name, named, shallow, .. } = Refs::of(&own);
        Ok(Self {
            store,
            head,
            branch: head_name,
            references: named,
            is_shallow: !shallow.is_empty(),
        })
    }

    pub const fn hash(&self) -> gix_hash::Kind {
        self.store.hash
    }

    pub fn has(&self, id: &ObjectId) -> bool {
        self.store.position(id).is_some()
    }

    pub fn object(&mut self, id: &ObjectId) -> Result<(gix_object::Kind, Arc<Vec<u8>>), Reason> {
        self.store.get(id)?.ok_or(Reason::Broken)
    }
}
