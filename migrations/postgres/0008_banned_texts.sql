-- Ledger step 36 in ../sqlite, where the columns are explained.
CREATE TABLE banned_marks (
    mark        BIGINT NOT NULL,
    fingerprint BYTEA NOT NULL CHECK (length(fingerprint) = 32),
    submission  BYTEA NOT NULL CHECK (length(submission) = 16),
    total       BIGINT NOT NULL,
    PRIMARY KEY (mark, fingerprint)
);
CREATE INDEX banned_marks_by_ban ON banned_marks (fingerprint);
