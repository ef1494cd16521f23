-- No row may reveal a file's digest or size, or confirm a guess of an address, once its key is destroyed. From this
-- step on, the sha256 of files, uploads and flagged_files is a keyed hash, and sizes include padding.

DROP INDEX files_by_digest;

-- Fingerprints of addresses and provider identities, each encrypted under its person's key. The tables persons and
-- identities hold aliases of them. Numbers are never reused, so that a process reads each row once.
CREATE TABLE address_claims (
    number INTEGER PRIMARY KEY,
    person BLOB NOT NULL CHECK (length(person) = 16),
    sealed BLOB -- NULL once the person is erased
) STRICT;
CREATE INDEX address_claims_by_person ON address_claims (person);

-- Submissions, cases and persons that have rows from before this step. Converting them needs keys, so the program does it.
CREATE TABLE unconverted (
    id BLOB PRIMARY KEY CHECK (length(id) = 16)
) STRICT, WITHOUT ROWID;
INSERT INTO unconverted
    SELECT subject FROM files UNION SELECT subject FROM uploads UNION SELECT submission FROM manifests
    UNION SELECT case_id FROM case_submissions WHERE length(files) > 0
    UNION SELECT case_id FROM erasures WHERE length(files) > 0
    UNION SELECT id FROM persons WHERE address IS NOT NULL;
