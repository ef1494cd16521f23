-- The log's format version: what it may contain. One row.
CREATE TABLE log_format (
    version INTEGER NOT NULL CHECK (version > 0)
) STRICT;

-- Before any step runs, the program notes in user_version the format version of an earlier release that served the log.
INSERT INTO log_format SELECT iif(user_version > 0 AND EXISTS (SELECT 1 FROM entries), user_version, 3) FROM pragma_user_version;

-- The client versions that members have used, which the operator sees before raising the format version.
CREATE TABLE client_versions (
    client    TEXT    PRIMARY KEY,
    last_seen INTEGER NOT NULL -- Unix seconds
) STRICT;
