//! Data keys under a tree of keys, of which only the root passes through the key-encryption key.
//!
//! A process remembers the root alone. Reads fetch a key together with its path, and writes open what they need inside
//! their transaction, so any number of processes can share a keyring.

mod rotate;

use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

use attestry_platform::entropy::Entropy;
use attestry_store::keyring::{
    Epoch, KeyringError, WrappedObjectKey, WrappedSubmissionKey, files_key_id,
    tree::{
        FAN_OUT, KeyKind, KeyTree, LeafKey, Level, Node, Path, ROOT_ID, Root, StoredKey, TreeWriter,
    },
};
use uuid::Uuid;

pub use self::rotate::move_root;
use super::{
    envelope,
    kek::{KekError, KeyEncryption},
    keys::SubmissionKey,
    submissions::{Found, KeysError, Rewrap, Wrap},
};

const NODE_LABEL: &[u8] = b"attestry/key-node/v1";
const DATA_KEY_LABEL: &[u8] = b"attestry/tree-key/v1";

/// Keys that move into the tree in one transaction.
const ADOPTED_AT_ONCE: u32 = 4096;

/// The root key that this process opened last.
#[derive(Default)]
pub(super) struct RootCache {
    opened: Mutex<Option<(Root, SubmissionKey)>>,
    /// Lets one caller ask the key service for all.
    opening: tokio::sync::Mutex<()>,
}

impl RootCache {
    fn opened(&self) -> MutexGuard<'_, Option<(Root, SubmissionKey)>> {
        self.opened.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn get(&self, root: &Root) -> Option<SubmissionKey> {
        self.opened().as_ref().filter(|(known, _)| known == root).map(|(_, key)| key.clone())
    }

    fn put(&self, root: Root, key: SubmissionKey) {
        *self.opened() = Some((root, key));
    }

    /// Keeps a key that was opened anyway, if it is the root.
    pub(super) fn offer(&self, row: &WrappedSubmissionKey, key: SubmissionKey) {
        if row.subject == ROOT_ID {
            self.put(Root { epoch: row.epoch, wrapped: row.wrapped.clone() }, key);
        }
    }

    pub(super) fn forget(&self) {
        *self.opened() = None;
    }
}

/// A keyring's tree, and what it takes to use it.
#[derive(Clone, Copy)]
pub(super) struct Tree<'a> {
    pub store: &'a dyn KeyTree,
    pub kek: &'a dyn KeyEncryption,
    pub entropy: &'a dyn Entropy,
    pub cache: &'a RootCache,
}

/// A transaction, with the root that is current in it.
struct Writing {
    writer: Box<dyn TreeWriter>,
    epoch: Epoch,
    root: SubmissionKey,
    newest: Option<(Path, u32)>,
}

/// The leaf that takes new keys.
struct OpenLeaf {
    number: u32,
    key: SubmissionKey,
    branch: SubmissionKey,
    used: u32,
}

/// Where a key is in the tree. Its wrapped form opens nowhere else.
#[derive(Clone, Copy)]
enum Position {
    Node(Level, u32),
    Key(KeyKind, Uuid),
}

impl Position {
    fn bound(self) -> Vec<u8> {
        match self {
            Self::Node(level, number) => {
                envelope::bind(NODE_LABEL, &[&[level as u8], &number.to_be_bytes()])
            }
            Self::Key(kind, id) => envelope::bind(DATA_KEY_LABEL, &[&[kind as u8], id.as_bytes()]),
        }
    }

    fn open(self, parent: &SubmissionKey, wrapped: &[u8]) -> Result<SubmissionKey, KeysError> {
        let opened = envelope::open_key(parent.as_bytes(), &self.bound(), wrapped);
        opened.map(SubmissionKey::new).map_err(|_| self.damaged())
    }

    fn damaged(self) -> KeysError {
        match self {
            Self::Node(..) => damaged("node of the key tree"),
            Self::Key(..) => damaged("wrapped key"),
        }
    }
}

fn damaged(what: &'static str) -> KeysError {
    KeyringError::Corrupt { what }.into()
}

fn open_node(
    parent: &SubmissionKey,
    level: Level,
    node: &Node,
) -> Result<SubmissionKey, KeysError> {
    Position::Node(level, node.number).open(parent, &node.wrapped)
}

fn open_key(
    root: &SubmissionKey,
    path: &Path,
    position: Position,
    wrapped: &[u8],
) -> Result<SubmissionKey, KeysError> {
    let branch = open_node(root, Level::Branch, &path.branch)?;
    position.open(&open_node(&branch, Level::Leaf, &path.leaf)?, wrapped)
}

impl Tree<'_> {
    /// Those of these keys that exist or existed.
    pub(super) async fn find(self, kind: KeyKind, ids: &[Uuid]) -> Result<Vec<Found>, KeysError> {
        let mut rows = self.store.keys(kind, ids).await?;
        loop {
            let error = match self.open_all(kind, &rows).await {
                Ok(found) => return Ok(found),
                Err(error) => error,
            };
            // A rotation may have destroyed the epoch since the rows were read.
            let again = self.store.keys(kind, ids).await?;
            if again == rows {
                return Err(error);
            }
            rows = again;
        }
    }

    /// Fails as a whole only if the root does not open.
    async fn open_all(
        self,
        kind: KeyKind,
        rows: &[(Uuid, StoredKey)],
    ) -> Result<Vec<Found>, KeysError> {
        let mut found = Vec::with_capacity(rows.len());
        for (id, stored) in rows {
            let key = match stored {
                StoredKey::Destroyed => Err(KeysError::Destroyed { subject: *id }),
                StoredKey::Flat(row) => self.decrypt(row.epoch, *id, &row.wrapped).await,
                StoredKey::InTree { path: None, .. } => Err(damaged("key tree")),
                StoredKey::InTree { path: Some(path), wrapped } => {
                    let root = self.open_root(&path.root).await?;
                    open_key(&root, path, Position::Key(kind, *id), wrapped)
                }
            };
            found.push((*id, key));
        }
        Ok(found)
    }

    /// Makes keys for IDs that had none a moment ago, and returns the key that counts for each.
    pub(super) async fn create(self, kind: KeyKind, ids: &[Uuid]) -> Result<Vec<Found>, KeysError> {
        let mut new = Vec::with_capacity(ids.len());
        for id in ids {
            new.push((*id, SubmissionKey::random(self.entropy)));
        }
        let mut found = Vec::with_capacity(ids.len());
        while !new.is_empty() {
            let mut writing = self.begin().await?;
            let rows = self.place(&mut writing, kind, &new).await?;
            if writing.writer.add_keys(kind, &rows).await? {
                writing.writer.commit().await?;
                break;
            }
            // Another process was first with some of them.
            drop(writing);
            let missing: Vec<Uuid> = new.iter().map(|(id, _)| *id).collect();
            let theirs = self.find(kind, &missing).await?;
            if theirs.is_empty() {
                return Err(damaged("index of keys"));
            }
            new.retain(|(id, _)| theirs.iter().all(|(taken, _)| taken != id));
            found.extend(theirs);
        }
        found.extend(new.into_iter().map(|(id, key)| (id, Ok(key))));
        Ok(found)
    }

    /// Stores the object keys that `wrap` makes under the subject's current files key.
    pub(super) async fn add_object_keys(
        self,
        subject: Uuid,
        wrap: Wrap<'_>,
    ) -> Result<(), KeysError> {
        let (mut writing, files_key) = self.begin_with_files_key(subject).await?;
        let files_key = match files_key {
            Some((_, key)) => key,
            None => {
                let (key, rows) = self.new_files_key(&mut writing, subject).await?;
                writing.writer.add_keys(KeyKind::Files, &rows).await?;
                key
            }
        };
        let rows = wrap(&files_key)?;
        writing.writer.add_object_keys(&rows).await?;
        Ok(writing.writer.commit().await?)
    }

    /// Replaces a subject's files key, and its object keys by what `rewrap` makes of them.
    pub(super) async fn replace_files_key(
        self,
        subject: Uuid,
        rewrap: Rewrap<'_>,
    ) -> Result<(), KeysError> {
        let (mut writing, old) = self.begin_with_files_key(subject).await?;
        let (new, rows) = self.new_files_key(&mut writing, subject).await?;
        if let Some((leaf, _)) = &old {
            writing.writer.set_dirty(Level::Leaf, *leaf, true).await?;
        }
        writing.writer.put_keys(KeyKind::Files, &rows).await?;
        let objects = writing.writer.object_keys_of(subject).await?;
        let objects = rewrap(old.as_ref().map(|(_, key)| key), &new, objects)?;
        writing.writer.delete_object_keys(subject).await?;
        writing.writer.add_object_keys(&objects).await?;
        Ok(writing.writer.commit().await?)
    }

    /// Replaces the object keys of each subject by the second list, if they are still those of the first.
    pub(super) async fn swap_object_keys(
        self,
        changes: &[(Uuid, Vec<WrappedObjectKey>, Vec<WrappedObjectKey>)],
    ) -> Result<bool, KeysError> {
        let mut writer = self.begin().await?.writer;
        for (subject, old, new) in changes {
            if writer.object_keys_of(*subject).await? != *old {
                return Ok(false);
            }
            writer.delete_object_keys(*subject).await?;
            writer.add_object_keys(new).await?;
        }
        writer.commit().await?;
        Ok(true)
    }

    /// Moves every key that a key-encryption key wraps into the tree. After a crash it continues with those that are
    /// left. A damaged key stays where it is, and its error is returned inside `Ok`.
    pub(super) async fn adopt(self) -> Result<Option<KeysError>, KeysError> {
        let mut refused = None;
        for kind in KeyKind::ALL {
            let mut after = None;
            loop {
                let page = self.store.flat_keys(kind, after, ADOPTED_AT_ONCE).await?;
                let Some(last) = page.last() else { break };
                after = Some(last.subject);
                refused = self.adopt_page(kind, &page).await?.or(refused);
            }
        }
        Ok(refused)
    }

    /// The nodes whose keys do not open, as level and number. Nothing below such a node is listed.
    pub(super) async fn damaged_nodes(self) -> Result<Vec<(Level, u32)>, KeysError> {
        let root = match self.store.root().await? {
            Some(root) => Some(self.open_root(&root).await?),
            None => None,
        };
        let (mut damaged, mut branches) = (Vec::new(), HashMap::new());
        for node in self.store.level(Level::Branch).await? {
            let key = root.as_ref().and_then(|root| open_node(root, Level::Branch, &node).ok());
            if key.is_none() {
                damaged.push((Level::Branch, node.number));
            }
            branches.insert(node.number, key);
        }
        for node in self.store.level(Level::Leaf).await? {
            match branches.get(&(node.number / FAN_OUT)) {
                Some(None) => {}
                Some(Some(branch)) if open_node(branch, Level::Leaf, &node).is_ok() => {}
                _ => damaged.push((Level::Leaf, node.number)),
            }
        }
        Ok(damaged)
    }

    async fn adopt_page(
        self,
        kind: KeyKind,
        page: &[WrappedSubmissionKey],
    ) -> Result<Option<KeysError>, KeysError> {
        let (mut keys, mut refused) = (Vec::with_capacity(page.len()), None);
        for row in page {
            match self.decrypt(row.epoch, row.subject, &row.wrapped).await {
                Ok(key) => keys.push((row.subject, key)),
                Err(error) if error.is_transient() => return Err(error),
                Err(error) => refused = Some(error),
            }
        }
        let ids: Vec<Uuid> = page.iter().map(|row| row.subject).collect();
        let mut writing = self.begin().await?;
        let now: HashMap<Uuid, StoredKey> =
            writing.writer.keys(kind, &ids).await?.into_iter().collect();
        let read: HashMap<Uuid, &WrappedSubmissionKey> =
            page.iter().map(|row| (row.subject, row)).collect();
        // What was destroyed or moved meanwhile must not come back.
        keys.retain(|(id, _)| matches!(now.get(id), Some(StoredKey::Flat(row)) if row == read[id]));
        let rows = self.place(&mut writing, kind, &keys).await?;
        writing.writer.put_keys(kind, &rows).await?;
        writing.writer.commit().await?;
        Ok(refused)
    }

    /// Begins a transaction. The key service is asked only while none is open.
    async fn begin(self) -> Result<Writing, KeysError> {
        let mut is_planted = false;
        loop {
            let Some((writer, top)) = self.store.begin().await? else {
                if is_planted {
                    return Err(damaged("key tree"));
                }
                self.plant().await?;
                is_planted = true;
                continue;
            };
            if let Some(root) = self.cache.get(&top.root) {
                return Ok(Writing { writer, epoch: top.root.epoch, root, newest: top.newest });
            }
            drop(writer);
            if let Err(error) = self.open_root(&top.root).await
                && self.store.root().await?.as_ref() == Some(&top.root)
            {
                return Err(error);
            }
        }
    }

    /// Also returns the subject's files key with the number of its leaf, if there is one.
    async fn begin_with_files_key(
        self,
        subject: Uuid,
    ) -> Result<(Writing, Option<(u32, SubmissionKey)>), KeysError> {
        let id = files_key_id(subject);
        loop {
            let mut writing = self.begin().await?;
            let stored = writing.writer.keys(KeyKind::Files, &[id]).await?.pop();
            match stored.map(|(_, stored)| stored) {
                None => return Ok((writing, None)),
                Some(StoredKey::Destroyed) => return Err(KeysError::Destroyed { subject }),
                Some(StoredKey::InTree { path, wrapped }) => {
                    let path = path.ok_or_else(|| damaged("key tree"))?;
                    let position = Position::Key(KeyKind::Files, id);
                    let key = open_key(&writing.root, &path, position, &wrapped)?;
                    return Ok((writing, Some((path.leaf.number, key))));
                }
                Some(StoredKey::Flat(row)) => {
                    drop(writing);
                    if let Some(error) = self.adopt_page(KeyKind::Files, &[row]).await? {
                        return Err(error);
                    }
                }
            }
        }
    }

    async fn new_files_key(
        self,
        writing: &mut Writing,
        subject: Uuid,
    ) -> Result<(SubmissionKey, Vec<LeafKey>), KeysError> {
        let key = SubmissionKey::random(self.entropy);
        let keys = [(files_key_id(subject), key.clone())];
        Ok((key, self.place(writing, KeyKind::Files, &keys).await?))
    }

    /// Wraps keys under the newest leaf, and adds leaves as they fill. Call it once in a transaction.
    async fn place(
        self,
        writing: &mut Writing,
        kind: KeyKind,
        keys: &[(Uuid, SubmissionKey)],
    ) -> Result<Vec<LeafKey>, KeysError> {
        let mut open = None;
        if let Some((path, used)) = writing.newest.take() {
            let branch = open_node(&writing.root, Level::Branch, &path.branch)?;
            let key = open_node(&branch, Level::Leaf, &path.leaf)?;
            open = Some(OpenLeaf { number: path.leaf.number, key, branch, used });
        }
        let mut rows = Vec::with_capacity(keys.len());
        for (id, key) in keys {
            let leaf = match open.take() {
                Some(leaf) if leaf.used < FAN_OUT => leaf,
                full => self.add_leaf(writing, full).await?,
            };
            let wrapped = self.wrap(&leaf.key, Position::Key(kind, *id), key)?;
            rows.push(LeafKey { id: *id, leaf: leaf.number, wrapped });
            open = Some(OpenLeaf { used: leaf.used + 1, ..leaf });
        }
        Ok(rows)
    }

    async fn add_leaf(
        self,
        writing: &mut Writing,
        last: Option<OpenLeaf>,
    ) -> Result<OpenLeaf, KeysError> {
        let number = last.as_ref().map_or(0, |leaf| leaf.number + 1);
        let branch = match last {
            Some(leaf) if leaf.number / FAN_OUT == number / FAN_OUT => leaf.branch,
            _ => {
                let root = writing.root.clone();
                self.renew(writing, &root, Level::Branch, number / FAN_OUT).await?
            }
        };
        let key = self.renew(writing, &branch, Level::Leaf, number).await?;
        Ok(OpenLeaf { number, key, branch, used: 0 })
    }

    /// Stores a fresh key for a node, and returns it.
    async fn renew(
        self,
        writing: &mut Writing,
        parent: &SubmissionKey,
        level: Level,
        number: u32,
    ) -> Result<SubmissionKey, KeysError> {
        let key = SubmissionKey::random(self.entropy);
        let wrapped = self.wrap(parent, Position::Node(level, number), &key)?;
        writing.writer.put_nodes(level, &[Node { number, wrapped }]).await?;
        Ok(key)
    }

    fn wrap(
        self,
        parent: &SubmissionKey,
        position: Position,
        key: &SubmissionKey,
    ) -> Result<Vec<u8>, KeysError> {
        envelope::seal(parent.as_bytes(), self.entropy, &position.bound(), key.as_bytes())
            .map_err(|_| position.damaged())
    }

    async fn plant(self) -> Result<(), KeysError> {
        self.kek.refresh().await?;
        let key = SubmissionKey::random(self.entropy);
        let root = wrap_root(self.kek, self.kek.current_epoch().await?, &key).await?;
        self.store.plant(&root).await?;
        self.cache.put(root, key);
        Ok(())
    }

    async fn open_root(self, root: &Root) -> Result<SubmissionKey, KeysError> {
        if let Some(key) = self.cache.get(root) {
            return Ok(key);
        }
        let _alone = self.cache.opening.lock().await;
        if let Some(key) = self.cache.get(root) {
            return Ok(key);
        }
        let key = self.decrypt(root.epoch, ROOT_ID, &root.wrapped).await?;
        self.cache.put(root.clone(), key.clone());
        Ok(key)
    }

    async fn decrypt(
        self,
        epoch: Epoch,
        id: Uuid,
        wrapped: &[u8],
    ) -> Result<SubmissionKey, KeysError> {
        let mut key = self.kek.unwrap_key(epoch, id.as_bytes(), wrapped).await;
        // Another process may have made the epoch.
        if matches!(key, Err(KekError::EpochUnknown { .. })) {
            self.kek.refresh().await?;
            key = self.kek.unwrap_key(epoch, id.as_bytes(), wrapped).await;
        }
        Ok(SubmissionKey::new(key?))
    }
}

async fn wrap_root(
    kek: &dyn KeyEncryption,
    epoch: Epoch,
    key: &SubmissionKey,
) -> Result<Root, KeysError> {
    Ok(Root { epoch, wrapped: kek.wrap_key(epoch, ROOT_ID.as_bytes(), key.as_bytes()).await? })
}
