-- Files that are being read, and those on which the reader failed. A row is written before the read and deleted after a
-- successful one, so a file that stops the whole service is not tried at every start.
CREATE TABLE attempts (
    owner   BLOB    NOT NULL CHECK (length(owner) = 16), -- the submission, draft or case
    file    BLOB    NOT NULL CHECK (length(file) = 16), -- a fingerprint under the owner's key
    run     INTEGER NOT NULL, -- the run of the service that began the last attempt
    runs    INTEGER NOT NULL DEFAULT 1, -- how many runs have begun one
    failure TEXT,
    PRIMARY KEY (owner, file)
) STRICT, WITHOUT ROWID;
