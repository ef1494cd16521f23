-- Downloaded releases whose statement a restore lost. Their row in `releases` has the position of the first download.
CREATE TABLE lost_releases (
    release   BLOB PRIMARY KEY CHECK (length(release) = 16),
    leaf_hash BLOB NOT NULL CHECK (length(leaf_hash) = 32), -- of the lost statement
    payload   BLOB NOT NULL
) STRICT, WITHOUT ROWID;
