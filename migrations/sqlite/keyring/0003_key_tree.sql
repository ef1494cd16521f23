-- The key tree. Leaves (level 0) wrap data keys, branches (1) wrap leaves, and the root (2) wraps branches. The parent
-- of leaf n is branch n / 256. Only the root is wrapped by a key-encryption key.
CREATE TABLE key_nodes (
    level   INTEGER NOT NULL CHECK (level BETWEEN 0 AND 2),
    number  INTEGER NOT NULL CHECK (number >= 0),
    epoch   INTEGER CHECK (epoch > 0),
    wrapped BLOB    NOT NULL,
    dirty   INTEGER NOT NULL DEFAULT 0 CHECK (dirty IN (0, 1)), -- it once wrapped a key that is now destroyed
    PRIMARY KEY (level, number),
    CHECK ((level = 2) = (epoch IS NOT NULL))
) STRICT, WITHOUT ROWID;
CREATE INDEX key_nodes_dirty ON key_nodes (level, number) WHERE dirty = 1;

-- A key with a leaf is wrapped by that leaf, and its epoch is always 1. The program moves the others into the tree.
ALTER TABLE submission_keys ADD COLUMN leaf INTEGER;
CREATE INDEX submission_keys_by_leaf ON submission_keys (leaf) WHERE leaf IS NOT NULL;
DROP INDEX submission_keys_by_epoch;
CREATE INDEX submission_keys_by_epoch ON submission_keys (epoch) WHERE epoch IS NOT NULL AND leaf IS NULL;

ALTER TABLE files_keys ADD COLUMN leaf INTEGER;
CREATE INDEX files_keys_by_leaf ON files_keys (leaf) WHERE leaf IS NOT NULL;
DROP INDEX files_keys_by_epoch;
CREATE INDEX files_keys_by_epoch ON files_keys (epoch) WHERE epoch IS NOT NULL AND leaf IS NULL;
