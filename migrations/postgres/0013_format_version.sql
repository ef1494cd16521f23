-- The log's format version: what it may contain. One row.
CREATE TABLE log_format (
    version BIGINT NOT NULL CHECK (version > 0)
);

-- Before any step runs, the program notes in a comment the format version of an earlier release that served the log.
INSERT INTO log_format SELECT coalesce(
    substring(obj_description('attestry_migrations'::regclass, 'pg_class') FROM '^format version ([0-9]+)$')::bigint, 3);

-- The client versions that members have used, which the operator sees before raising the format version.
CREATE TABLE client_versions (
    client    TEXT COLLATE "C" PRIMARY KEY,
    last_seen BIGINT NOT NULL -- Unix seconds
);
