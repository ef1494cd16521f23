-- The person's ID in the operator's own systems, encrypted under the person's key.
ALTER TABLE persons ADD COLUMN external_id BLOB;

CREATE INDEX invitations_by_person ON invitations (person) WHERE person IS NOT NULL;

-- Which reviewer is working on a submission. A claim only steers the review queue; it authorizes nothing.
CREATE TABLE review_claims (
    submission BLOB    PRIMARY KEY CHECK (length(submission) = 16),
    reviewer   BLOB    NOT NULL CHECK (length(reviewer) = 32), -- key ID
    expires_at INTEGER NOT NULL -- Unix seconds
) STRICT, WITHOUT ROWID;
