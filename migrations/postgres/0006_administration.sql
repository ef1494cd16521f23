-- Ledger step 34 in ../sqlite, where the columns are explained.
ALTER TABLE persons ADD COLUMN external_id BYTEA;

CREATE INDEX invitations_by_person ON invitations (person) WHERE person IS NOT NULL;

CREATE TABLE review_claims (
    submission BYTEA PRIMARY KEY CHECK (length(submission) = 16),
    reviewer   BYTEA NOT NULL CHECK (length(reviewer) = 32),
    expires_at BIGINT NOT NULL
);
