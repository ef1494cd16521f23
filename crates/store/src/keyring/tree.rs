//! The port for a keyring whose keys are wrapped by a tree of keys: root, branches, leaves, data keys.
//!
//! Destroying a data key marks its leaf dirty. Replacing the dirty nodes and the root then makes every earlier copy of
//! that key useless, at a cost that does not depend on the number of keys.

use std::ops::Range;

use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::{Epoch, KeyringError, WrappedObjectKey, WrappedSubmissionKey};

/// Data keys of a leaf, and leaves of a branch. The root has as many branches as are needed.
pub const FAN_OUT: u32 = 256;

/// The key ID that the root is wrapped for.
pub const ROOT_ID: Uuid = Uuid::from_bytes(*b"attestry-keyroot");

/// The result of a call.
pub type Answer<'a, T> = BoxFuture<'a, Result<T, KeyringError>>;

/// What a data key is for. Each kind has its own namespace of IDs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum KeyKind {
    /// Encrypts the payloads of a submission, a case, a person or another subject.
    Subject = 0,
    /// Wraps the object keys of a subject.
    Files = 1,
}

impl KeyKind {
    /// Every kind.
    pub const ALL: [Self; 2] = [Self::Subject, Self::Files];
}

/// A level below the root.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// Wraps data keys.
    Leaf = 0,
    /// Wraps leaves.
    Branch = 1,
}

/// The root key under a key-encryption key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Root {
    /// Which key-encryption key wraps it.
    pub epoch: Epoch,
    /// The wrapped key.
    pub wrapped: Vec<u8>,
}

/// A node's key under its parent's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// Its position in its level.
    pub number: u32,
    /// The wrapped key.
    pub wrapped: Vec<u8>,
}

/// The way from the root to a leaf, as of one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Path {
    /// The root.
    pub root: Root,
    /// The leaf's parent.
    pub branch: Node,
    /// The leaf.
    pub leaf: Node,
}

/// A data key as it is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StoredKey {
    /// It is never made again.
    Destroyed,
    /// It is wrapped by a key-encryption key, as before there was a tree.
    Flat(WrappedSubmissionKey),
    /// It is wrapped by a leaf.
    InTree {
        /// `None` if a node is missing.
        path: Option<Path>,
        /// The wrapped key.
        wrapped: Vec<u8>,
    },
}

/// A data key under a leaf.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeafKey {
    /// Its ID.
    pub id: Uuid,
    /// The number of the leaf.
    pub leaf: u32,
    /// The wrapped key.
    pub wrapped: Vec<u8>,
}

/// What a writer finds when it begins.
#[derive(Clone, Debug)]
pub struct Top {
    /// The root.
    pub root: Root,
    /// The way to the newest leaf, and how many keys that wraps.
    pub newest: Option<(Path, u32)>,
}

/// A keyring's tree.
pub trait KeyTree: Send + Sync {
    /// Those of these keys that exist or existed, in no particular order.
    fn keys<'a>(&'a self, kind: KeyKind, ids: &'a [Uuid]) -> Answer<'a, Vec<(Uuid, StoredKey)>>;

    /// Live keys outside the tree in a stable order, at most `limit` after that of `after`.
    fn flat_keys(
        &self,
        kind: KeyKind,
        after: Option<Uuid>,
        limit: u32,
    ) -> Answer<'_, Vec<WrappedSubmissionKey>>;

    /// The root, once there is one.
    fn root(&self) -> Answer<'_, Option<Root>>;

    /// Every node of a level, in order.
    fn level(&self, level: Level) -> Answer<'_, Vec<Node>>;

    /// Stores the first root. Does nothing unless the tree is empty.
    fn plant<'a>(&'a self, root: &'a Root) -> Answer<'a, ()>;

    /// Begins a transaction that no other writer overlaps, in any process; `None` if there is no root. Until it ends,
    /// its holder must not use the keyring in any other way.
    fn begin(&self) -> Answer<'_, Option<(Box<dyn TreeWriter>, Top)>>;
}

/// A transaction on the keyring. Dropping it rolls back.
pub trait TreeWriter: Send {
    /// As [`KeyTree::keys`].
    fn keys<'a>(&'a mut self, kind: KeyKind, ids: &'a [Uuid])
    -> Answer<'a, Vec<(Uuid, StoredKey)>>;

    /// The keys that a leaf wraps.
    fn keys_under(&mut self, kind: KeyKind, leaf: u32) -> Answer<'_, Vec<LeafKey>>;

    /// Adds keys; `false` if any of the IDs is taken.
    fn add_keys<'a>(&'a mut self, kind: KeyKind, keys: &'a [LeafKey]) -> Answer<'a, bool>;

    /// Overwrites keys that this transaction found alive.
    fn put_keys<'a>(&'a mut self, kind: KeyKind, keys: &'a [LeafKey]) -> Answer<'a, ()>;

    /// The nodes with these numbers, in order.
    fn nodes(&mut self, level: Level, numbers: Range<u32>) -> Answer<'_, Vec<Node>>;

    /// Adds or overwrites nodes. Dirty ones stay dirty.
    fn put_nodes<'a>(&'a mut self, level: Level, nodes: &'a [Node]) -> Answer<'a, ()>;

    /// Dirty nodes in order, at most `limit` from number `from` on.
    fn dirty(&mut self, level: Level, from: u32, limit: u32) -> Answer<'_, Vec<Node>>;

    /// Notes whether a node's key has wrapped a key that must not be recoverable.
    fn set_dirty(&mut self, level: Level, number: u32, is_dirty: bool) -> Answer<'_, ()>;

    /// Overwrites the root.
    fn put_root<'a>(&'a mut self, root: &'a Root) -> Answer<'a, ()>;

    /// The keys of every object of a subject.
    fn object_keys_of(&mut self, subject: Uuid) -> Answer<'_, Vec<WrappedObjectKey>>;

    /// Deletes the keys of every object of a subject.
    fn delete_object_keys(&mut self, subject: Uuid) -> Answer<'_, ()>;

    /// Adds object keys; an object that has a key keeps it.
    fn add_object_keys<'a>(&'a mut self, keys: &'a [WrappedObjectKey]) -> Answer<'a, ()>;

    /// Makes the changes durable.
    fn commit(self: Box<Self>) -> Answer<'static, ()>;
}
