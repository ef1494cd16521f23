-- Replication; see docs/development/replication.md. Both tables are empty unless the service has a replica.

-- This database's position in the replica's chain. It has at most one row.
CREATE TABLE replica_state (
    chain        BLOB    PRIMARY KEY CHECK (length(chain) = 16),
    sequence     INTEGER NOT NULL, -- the last transaction that was queued
    segment      INTEGER NOT NULL, -- a segment by which every row that has left the queue was shipped
    recipient    BLOB,             -- the newest backup's public key; nothing is queued before the first backup
    backed_up_at INTEGER,          -- when a sound backup last joined the chain, Unix seconds
    backed_up_to INTEGER           -- a segment whose content that backup has
) STRICT, WITHOUT ROWID;

-- Encrypted transactions that the replica may not have yet.
CREATE TABLE replica_queue (
    sequence INTEGER PRIMARY KEY,
    record   BLOB    NOT NULL
) STRICT;
