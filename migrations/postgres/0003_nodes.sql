-- What several nodes share besides the ledger. None of it is evidence, so backups leave it out. Unlogged tables are empty
-- after a crash or a failover: every node then finds itself evicted, stops its jobs and joins again.

CREATE UNLOGGED TABLE cluster_nodes (
    id         BIGINT PRIMARY KEY,
    expires_at TIMESTAMPTZ NOT NULL,
    purged     BIGINT -- the last purge that it has done; NULL while it starts
);

CREATE UNLOGGED TABLE cluster_leases (
    name TEXT COLLATE "C" PRIMARY KEY,
    node BIGINT NOT NULL REFERENCES cluster_nodes ON DELETE CASCADE
);

-- Sign-in challenges, sign-ins under way and renewed cosignatures.
CREATE UNLOGGED TABLE cluster_values (
    name       BYTEA PRIMARY KEY,
    value      BYTEA NOT NULL,
    expires_at TIMESTAMPTZ NOT NULL,
    serial     BIGINT GENERATED ALWAYS AS IDENTITY
);
CREATE INDEX cluster_values_by_expiry ON cluster_values (expires_at);
CREATE INDEX cluster_values_by_serial ON cluster_values (serial);

CREATE UNLOGGED TABLE cluster_rates (
    name    TEXT COLLATE "C" PRIMARY KEY,
    full_at TIMESTAMPTZ NOT NULL -- when the whole quota is free again
);

-- 'members' and 'keys' hold the last transaction that changed what nodes cache; 'purge' counts requests to purge.
CREATE TABLE cluster_changes (
    name  TEXT COLLATE "C" PRIMARY KEY,
    value BIGINT NOT NULL
);
INSERT INTO cluster_changes VALUES ('members', 0), ('keys', 0), ('purge', 0);

CREATE FUNCTION cluster_note_change() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    UPDATE cluster_changes SET value = txid_current() WHERE name = TG_ARGV[0] AND value <> txid_current();
    RETURN NULL;
END $$;
CREATE TRIGGER cluster_signing_keys_changed AFTER UPDATE OR DELETE ON signing_keys
    EXECUTE FUNCTION cluster_note_change('members');
CREATE TRIGGER cluster_submission_keys_changed AFTER UPDATE OR DELETE ON submission_keys
    EXECUTE FUNCTION cluster_note_change('keys');
CREATE TRIGGER cluster_files_keys_changed AFTER UPDATE OR DELETE ON files_keys
    EXECUTE FUNCTION cluster_note_change('keys');

-- The fence. Each write transaction of a node calls it, and eviction needs the same lock exclusively, so nothing that an
-- evicted node began is committed after its leases have passed to another.
CREATE FUNCTION cluster_require_member() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    node BIGINT := current_setting('attestry.node')::bigint;
BEGIN
    PERFORM pg_advisory_xact_lock_shared(node);
    IF NOT EXISTS (SELECT 1 FROM cluster_nodes WHERE id = node) THEN
        RAISE 'this node was evicted, and cannot write until it has joined again' USING ERRCODE = 'cannot_connect_now';
    END IF;
END $$;
