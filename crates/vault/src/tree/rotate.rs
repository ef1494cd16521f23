//! Making destroyed keys unrecoverable: fresh keys for the dirty leaves, then for their branches, then for the root.
//!
//! Each transaction that cleans a node marks its parent dirty, and the root is always replaced. So after a crash at
//! any point every key still opens, and the next rotation finishes the work.

use std::ops::Range;

use attestry_platform::entropy::OsEntropy;
use attestry_store::keyring::{
    Epoch, Keyring,
    tree::{FAN_OUT, KeyKind, Level, Node, ROOT_ID},
};

use super::{Position, RootCache, Tree, Writing, damaged, open_node, wrap_root};
use crate::{KeyEncryption, KeysError, SubmissionKey};

/// Nodes renewed in one transaction. New submissions wait for it.
const NODES_AT_ONCE: u32 = 8;

impl Tree<'_> {
    /// Returns an epoch such that nothing wrapped under it or a later one leads to a key that was destroyed before
    /// the call. The caller destroys the earlier epochs.
    pub(crate) async fn rotate(self) -> Result<Epoch, KeysError> {
        if let Some(error) = self.adopt().await? {
            return Err(error);
        }
        self.clean(Level::Leaf).await?;
        self.clean(Level::Branch).await?;
        // Made only now, so that any root under it or a later epoch, by any process, wraps the cleaned branches.
        self.kek.refresh().await?;
        let epoch = self.kek.new_epoch().await?;
        let key = SubmissionKey::random(self.entropy);
        let root = wrap_root(self.kek, epoch, &key).await?;
        let mut writing = self.begin().await?;
        if writing.epoch >= epoch {
            return Ok(writing.epoch);
        }
        let old = writing.root.clone();
        self.rewrap_nodes(&mut writing, (Level::Branch, 0..u32::MAX), &old, &key).await?;
        writing.writer.put_root(&root).await?;
        writing.writer.commit().await?;
        self.cache.put(root, key);
        Ok(epoch)
    }

    async fn clean(self, level: Level) -> Result<(), KeysError> {
        let mut from = 0;
        loop {
            let mut writing = self.begin().await?;
            let dirty = writing.writer.dirty(level, from, NODES_AT_ONCE).await?;
            let Some(last) = dirty.last() else { return Ok(()) };
            from = last.number + 1;
            for node in &dirty {
                match level {
                    Level::Leaf => self.clean_leaf(&mut writing, node).await?,
                    Level::Branch => self.clean_branch(&mut writing, node).await?,
                }
                writing.writer.set_dirty(level, node.number, false).await?;
            }
            writing.writer.commit().await?;
        }
    }

    async fn clean_leaf(self, writing: &mut Writing, leaf: &Node) -> Result<(), KeysError> {
        let parent = leaf.number / FAN_OUT;
        let branch = writing.writer.nodes(Level::Branch, parent..parent + 1).await?.pop();
        let branch = branch.ok_or_else(|| damaged("key tree"))?;
        let branch = open_node(&writing.root, Level::Branch, &branch)?;
        let old = open_node(&branch, Level::Leaf, leaf)?;
        let new = self.renew(writing, &branch, Level::Leaf, leaf.number).await?;
        for kind in KeyKind::ALL {
            let mut rows = writing.writer.keys_under(kind, leaf.number).await?;
            for row in &mut rows {
                let position = Position::Key(kind, row.id);
                row.wrapped = self.wrap(&new, position, &position.open(&old, &row.wrapped)?)?;
            }
            writing.writer.put_keys(kind, &rows).await?;
        }
        Ok(writing.writer.set_dirty(Level::Branch, parent, true).await?)
    }

    async fn clean_branch(self, writing: &mut Writing, branch: &Node) -> Result<(), KeysError> {
        let root = writing.root.clone();
        let old = open_node(&root, Level::Branch, branch)?;
        let new = self.renew(writing, &root, Level::Branch, branch.number).await?;
        let first = branch.number.saturating_mul(FAN_OUT);
        let leaves = (Level::Leaf, first..first.saturating_add(FAN_OUT));
        self.rewrap_nodes(writing, leaves, &old, &new).await
    }

    async fn rewrap_nodes(
        self,
        writing: &mut Writing,
        (level, numbers): (Level, Range<u32>),
        old: &SubmissionKey,
        new: &SubmissionKey,
    ) -> Result<(), KeysError> {
        let mut nodes = writing.writer.nodes(level, numbers).await?;
        for node in &mut nodes {
            let key = open_node(old, level, node)?;
            node.wrapped = self.wrap(new, Position::Node(level, node.number), &key)?;
        }
        Ok(writing.writer.put_nodes(level, &nodes).await?)
    }
}

/// Wraps the root of a keyring that no service is using under `to` instead of `from`. `from` is not changed, and `to`
/// gets an epoch only if it has none. Repeating it after a crash is safe.
///
/// # Errors
/// `from` does not open the keyring, a key is damaged, or the keyring has no [tree](Keyring::tree).
pub async fn move_root(
    keyring: &dyn Keyring,
    from: &dyn KeyEncryption,
    to: &dyn KeyEncryption,
) -> Result<(), KeysError> {
    let store = keyring.tree().ok_or_else(|| damaged("key tree"))?;
    let cache = RootCache::default();
    let tree = Tree { store, kek: from, entropy: &OsEntropy, cache: &cache };
    if let Some(error) = tree.adopt().await? {
        return Err(error);
    }
    to.refresh().await?;
    if to.epochs().await?.is_empty() {
        to.new_epoch().await?;
    }
    let Some(root) = store.root().await? else { return Ok(()) };
    let key = match tree.open_root(&root).await {
        Ok(key) => key,
        Err(error) => {
            let moved = to.unwrap_key(root.epoch, ROOT_ID.as_bytes(), &root.wrapped).await;
            return moved.map(drop).map_err(|_| error);
        }
    };
    let moved = wrap_root(to, to.current_epoch().await?, &key).await?;
    let mut writing = tree.begin().await?;
    if writing.root.as_bytes() != key.as_bytes() {
        return Err(KeysError::EpochStillUsed { epoch: writing.epoch });
    }
    writing.writer.put_root(&moved).await?;
    writing.writer.commit().await?;
    Ok(keyring.settle().await?)
}
