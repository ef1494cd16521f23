//! The key tree in the table `key_nodes`.

use std::ops::Range;

use futures_util::FutureExt as _;
use sqlx::AssertSqlSafe;
use uuid::Uuid;

use super::{
    FILES_KEYS, ROWS_PER_INSERT, SUBJECTS_CACHED, SUBMISSION_KEYS, SqlKeyring, VALUES_PER_QUERY,
    insert_object_keys, live_key, object_keys_of, placeholders, subject,
};
use crate::{
    db::{self, Connection, Row, Session},
    keyring::{
        Epoch, Keyring as _, KeyringError, WrappedObjectKey, WrappedSubmissionKey,
        tree::{
            Answer, FAN_OUT, KeyKind, KeyTree, LeafKey, Level, Node, Path, Root, StoredKey, Top,
            TreeWriter,
        },
    },
};

/// What [`path`] reads, as the first columns of a row.
const PATH_COLUMNS: &str = "root.epoch AS root_epoch, root.wrapped AS root_key,
    branches.wrapped AS branch_key, leaves.number AS leaf_number, leaves.wrapped AS leaf_key";

const fn table(kind: KeyKind) -> &'static str {
    match kind {
        KeyKind::Subject => SUBMISSION_KEYS,
        KeyKind::Files => FILES_KEYS,
    }
}

impl KeyTree for SqlKeyring {
    fn keys<'a>(&'a self, kind: KeyKind, ids: &'a [Uuid]) -> Answer<'a, Vec<(Uuid, StoredKey)>> {
        async move { select_keys(&mut *self.readers.acquire().await?, kind, ids).await }.boxed()
    }

    fn flat_keys(
        &self,
        kind: KeyKind,
        after: Option<Uuid>,
        limit: u32,
    ) -> Answer<'_, Vec<WrappedSubmissionKey>> {
        async move {
            let keyring = Self { table: table(kind), ..self.clone() };
            // An index answers this, whereas a page may walk the whole table.
            if keyring.sample_after(0).await?.is_none() {
                return Ok(Vec::new());
            }
            keyring.keys_before(Epoch(u32::MAX), after, limit).await
        }
        .boxed()
    }

    fn root(&self) -> Answer<'_, Option<Root>> {
        const SQL: &str = "SELECT epoch, wrapped FROM key_nodes WHERE level = 2 AND number = 0";
        async move {
            let row = db::query(SQL).fetch_optional(&self.readers).await?;
            row.as_ref().map(root).transpose()
        }
        .boxed()
    }

    fn level(&self, level: Level) -> Answer<'_, Vec<Node>> {
        async move { select_nodes(&mut *self.readers.acquire().await?, level, 0..u32::MAX).await }
            .boxed()
    }

    fn plant<'a>(&'a self, root: &'a Root) -> Answer<'a, ()> {
        const SQL: &str = "INSERT INTO key_nodes (level, number, epoch, wrapped)
            SELECT 2, 0, ?, ? WHERE NOT EXISTS (SELECT 1 FROM key_nodes)";
        async move {
            db::query(SQL).bind(root.epoch.0).bind(&root.wrapped).execute(&self.writer).await?;
            Ok(())
        }
        .boxed()
    }

    fn begin(&self) -> Answer<'_, Option<(Box<dyn TreeWriter>, Top)>> {
        async move {
            let top = db::query(AssertSqlSafe(format!(
                "SELECT {PATH_COLUMNS}, (SELECT count(*) FROM submission_keys WHERE leaf = leaves.number)
                     + (SELECT count(*) FROM files_keys WHERE leaf = leaves.number)
                 FROM key_nodes AS root
                 LEFT JOIN key_nodes AS leaves ON leaves.level = 0
                     AND leaves.number = (SELECT max(number) FROM key_nodes WHERE level = 0)
                 LEFT JOIN key_nodes AS branches ON branches.level = 1 AND branches.number = leaves.number / {FAN_OUT}
                 WHERE root.level = 2 AND root.number = 0"
            )));
            let mut transaction = self.writer.begin().await?;
            let Some(row) = top.fetch_optional(&mut *transaction).await? else { return Ok(None) };
            let newest = match row.try_get::<Option<u32>, _>(3)? {
                Some(_) => {
                    let path = path(&row)?.ok_or(KeyringError::Corrupt { what: "key tree" })?;
                    Some((path, row.try_get(5)?))
                }
                None => None,
            };
            let writer: Box<dyn TreeWriter> = Box::new(Writer(transaction));
            Ok(Some((writer, Top { root: root(&row)?, newest })))
        }
        .boxed()
    }
}

struct Writer(Session);

impl Writer {
    /// Returns how many rows were written.
    async fn insert_keys(
        &mut self,
        kind: KeyKind,
        keys: &[LeafKey],
        on_conflict: &str,
    ) -> Result<u64, KeyringError> {
        let mut written = 0;
        for chunk in keys.chunks(ROWS_PER_INSERT) {
            let insert = db::query(AssertSqlSafe(format!(
                "INSERT INTO {} (subject, leaf, wrapped, epoch) VALUES {} ON CONFLICT (subject) {on_conflict}",
                table(kind),
                vec!["(?,?,?,1)"; chunk.len()].join(",")
            )));
            let insert = chunk.iter().fold(insert, |insert, key| {
                insert.bind(&key.id.as_bytes()[..]).bind(key.leaf).bind(&key.wrapped[..])
            });
            written += insert.execute(&mut *self.0).await?.rows_affected();
        }
        Ok(written)
    }

    fn run(&mut self, statement: db::Query) -> Answer<'_, ()> {
        async move {
            statement.execute(&mut *self.0).await?;
            Ok(())
        }
        .boxed()
    }
}

impl TreeWriter for Writer {
    fn keys<'a>(
        &'a mut self,
        kind: KeyKind,
        ids: &'a [Uuid],
    ) -> Answer<'a, Vec<(Uuid, StoredKey)>> {
        select_keys(&mut self.0, kind, ids).boxed()
    }

    fn keys_under(&mut self, kind: KeyKind, leaf: u32) -> Answer<'_, Vec<LeafKey>> {
        async move {
            let sql = format!("SELECT subject, wrapped FROM {} WHERE leaf = ?", table(kind));
            let rows = db::query(AssertSqlSafe(sql)).bind(leaf).fetch_all(&mut *self.0).await?;
            let key = |row: &Row| Ok(LeafKey { id: subject(row)?, leaf, wrapped: row.try_get(1)? });
            rows.iter().map(key).collect()
        }
        .boxed()
    }

    fn add_keys<'a>(&'a mut self, kind: KeyKind, keys: &'a [LeafKey]) -> Answer<'a, bool> {
        async move { Ok(self.insert_keys(kind, keys, "DO NOTHING").await? == keys.len() as u64) }
            .boxed()
    }

    fn put_keys<'a>(&'a mut self, kind: KeyKind, keys: &'a [LeafKey]) -> Answer<'a, ()> {
        const UPDATE: &str =
            "DO UPDATE SET leaf = excluded.leaf, wrapped = excluded.wrapped, epoch = 1";
        async move { self.insert_keys(kind, keys, UPDATE).await.map(drop) }.boxed()
    }

    fn nodes(&mut self, level: Level, numbers: Range<u32>) -> Answer<'_, Vec<Node>> {
        select_nodes(&mut self.0, level, numbers).boxed()
    }

    fn put_nodes<'a>(&'a mut self, level: Level, nodes: &'a [Node]) -> Answer<'a, ()> {
        async move {
            for chunk in nodes.chunks(ROWS_PER_INSERT) {
                let insert = db::query(AssertSqlSafe(format!(
                    "INSERT INTO key_nodes (level, number, wrapped) VALUES {}
                     ON CONFLICT (level, number) DO UPDATE SET wrapped = excluded.wrapped",
                    placeholders(3, chunk.len())
                )));
                let insert = chunk.iter().fold(insert, |insert, node| {
                    insert.bind(level as u8).bind(node.number).bind(&node.wrapped[..])
                });
                self.run(insert).await?;
            }
            Ok(())
        }
        .boxed()
    }

    fn dirty(&mut self, level: Level, from: u32, limit: u32) -> Answer<'_, Vec<Node>> {
        const SQL: &str = "SELECT number, wrapped FROM key_nodes INDEXED BY key_nodes_dirty
            WHERE dirty = 1 AND level = ? AND number >= ? ORDER BY number LIMIT ?";
        async move {
            let query = db::query(SQL).bind(level as u8).bind(from).bind(limit);
            query.fetch_all(&mut *self.0).await?.iter().map(node).collect()
        }
        .boxed()
    }

    fn set_dirty(&mut self, level: Level, number: u32, is_dirty: bool) -> Answer<'_, ()> {
        const SQL: &str = "UPDATE key_nodes SET dirty = ? WHERE level = ? AND number = ?";
        self.run(db::query(SQL).bind(is_dirty).bind(level as u8).bind(number))
    }

    fn put_root<'a>(&'a mut self, root: &'a Root) -> Answer<'a, ()> {
        const SQL: &str = "UPDATE key_nodes SET epoch = ?, wrapped = ? WHERE level = 2";
        self.run(db::query(SQL).bind(root.epoch.0).bind(&root.wrapped))
    }

    fn object_keys_of(&mut self, subject: Uuid) -> Answer<'_, Vec<WrappedObjectKey>> {
        object_keys_of(&mut self.0, subject).boxed()
    }

    fn delete_object_keys(&mut self, subject: Uuid) -> Answer<'_, ()> {
        const SQL: &str = "DELETE FROM object_keys WHERE subject = ?";
        self.run(db::query(SQL).bind(&subject.as_bytes()[..]))
    }

    fn add_object_keys<'a>(&'a mut self, keys: &'a [WrappedObjectKey]) -> Answer<'a, ()> {
        insert_object_keys(&mut self.0, keys).boxed()
    }

    fn commit(self: Box<Self>) -> Answer<'static, ()> {
        let Self(transaction) = *self;
        async move { Ok(transaction.commit().await?) }.boxed()
    }
}

/// One statement reads a key and its path, so both are of the same moment.
async fn select_keys(
    connection: &mut Connection,
    kind: KeyKind,
    ids: &[Uuid],
) -> Result<Vec<(Uuid, StoredKey)>, KeyringError> {
    let mut keys = Vec::new();
    for chunk in ids.chunks(VALUES_PER_QUERY) {
        let select = db::query(AssertSqlSafe(format!(
            "SELECT {PATH_COLUMNS}, own.subject AS subject, own.epoch AS epoch, own.wrapped AS wrapped, own.leaf AS leaf
             FROM {} AS own
             LEFT JOIN key_nodes AS leaves ON leaves.level = 0 AND leaves.number = own.leaf
             LEFT JOIN key_nodes AS branches ON branches.level = 1 AND branches.number = own.leaf / {FAN_OUT}
             LEFT JOIN key_nodes AS root ON root.level = 2 AND root.number = 0
             WHERE own.subject IN {}",
            table(kind),
            placeholders(chunk.len(), 1)
        )));
        let select = chunk.iter().fold(select, |select, id| select.bind(&id.as_bytes()[..]));
        let select = select.persistent(chunk.len() <= SUBJECTS_CACHED);
        for row in select.fetch_all(&mut *connection).await? {
            let key = match (row.try_get("wrapped")?, row.try_get::<Option<i64>, _>("leaf")?) {
                (None, _) => StoredKey::Destroyed,
                (Some(_), None) => StoredKey::Flat(live_key(&row)?),
                (Some(wrapped), Some(_)) => StoredKey::InTree { path: path(&row)?, wrapped },
            };
            keys.push((subject(&row)?, key));
        }
    }
    Ok(keys)
}

async fn select_nodes(
    connection: &mut Connection,
    level: Level,
    numbers: Range<u32>,
) -> Result<Vec<Node>, KeyringError> {
    const SQL: &str = "SELECT number, wrapped FROM key_nodes
        WHERE level = ? AND number >= ? AND number < ? ORDER BY number";
    let query = db::query(SQL).bind(level as u8).bind(numbers.start).bind(numbers.end);
    query.fetch_all(connection).await?.iter().map(node).collect()
}

fn root(row: &Row) -> Result<Root, KeyringError> {
    Ok(Root { epoch: Epoch(row.try_get(0)?), wrapped: row.try_get(1)? })
}

fn node(row: &Row) -> Result<Node, KeyringError> {
    Ok(Node { number: row.try_get(0)?, wrapped: row.try_get(1)? })
}

fn path(row: &Row) -> Result<Option<Path>, KeyringError> {
    let epoch: Option<u32> = row.try_get(0)?;
    let branch: Option<Vec<u8>> = row.try_get(2)?;
    let leaf: Option<u32> = row.try_get(3)?;
    let (Some(_), Some(branch), Some(leaf)) = (epoch, branch, leaf) else { return Ok(None) };
    Ok(Some(Path {
        root: root(row)?,
        branch: Node { number: leaf / FAN_OUT, wrapped: branch },
        leaf: Node { number: leaf, wrapped: row.try_get(4)? },
    }))
}
