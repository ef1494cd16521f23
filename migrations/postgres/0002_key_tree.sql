-- Keyring step 3 and ledger step 31 in ../sqlite, where the columns are explained.

CREATE TABLE key_nodes (
    level   BIGINT NOT NULL CHECK (level BETWEEN 0 AND 2),
    number  BIGINT NOT NULL CHECK (number >= 0),
    epoch   BIGINT CHECK (epoch > 0),
    wrapped BYTEA NOT NULL,
    dirty   BIGINT NOT NULL DEFAULT 0 CHECK (dirty IN (0, 1)),
    PRIMARY KEY (level, number),
    CHECK ((level = 2) = (epoch IS NOT NULL))
);
CREATE INDEX key_nodes_dirty ON key_nodes (level, number) WHERE dirty = 1;

ALTER TABLE submission_keys ADD COLUMN leaf BIGINT;
CREATE INDEX submission_keys_by_leaf ON submission_keys (leaf) WHERE leaf IS NOT NULL;
DROP INDEX submission_keys_by_epoch;
CREATE INDEX submission_keys_by_epoch ON submission_keys (epoch) WHERE epoch IS NOT NULL AND leaf IS NULL;

ALTER TABLE files_keys ADD COLUMN leaf BIGINT;
CREATE INDEX files_keys_by_leaf ON files_keys (leaf) WHERE leaf IS NOT NULL;
DROP INDEX files_keys_by_epoch;
CREATE INDEX files_keys_by_epoch ON files_keys (epoch) WHERE epoch IS NOT NULL AND leaf IS NULL;

DROP INDEX files_by_digest;

CREATE TABLE address_claims (
    number BIGINT PRIMARY KEY,
    person BYTEA NOT NULL CHECK (length(person) = 16),
    sealed BYTEA
);
CREATE INDEX address_claims_by_person ON address_claims (person);

CREATE TABLE unconverted (
    id BYTEA PRIMARY KEY CHECK (length(id) = 16)
);
INSERT INTO unconverted
    SELECT subject FROM files UNION SELECT subject FROM uploads UNION SELECT submission FROM manifests
    UNION SELECT case_id FROM case_submissions WHERE length(files) > 0
    UNION SELECT case_id FROM erasures WHERE length(files) > 0
    UNION SELECT id FROM persons WHERE address IS NOT NULL;
