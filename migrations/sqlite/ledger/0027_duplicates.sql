-- Files that more than one submission has, and bans that can be lifted.

CREATE INDEX files_by_digest ON files (sha256);

-- The case that banned a file. NULL in bans from before this step, which cover every file of an erased submission,
-- and in fingerprints that keep a file out of one submission only.
ALTER TABLE refused_files ADD COLUMN case_id BLOB CHECK (length(case_id) = 16);

-- Files that keep their submission from being cleared until a legal officer waives the flag.
CREATE TABLE flagged_files (
    submission  BLOB    NOT NULL CHECK (length(submission) = 16),
    sha256      BLOB    NOT NULL CHECK (length(sha256) = 32),
    flag        TEXT    NOT NULL CHECK (flag IN ('duplicate', 'erased-content')),
    other       BLOB    CHECK (length(other) = 16), -- a submission that has or had the same bytes
    since_index INTEGER NOT NULL, -- a waiver at this position or later covers it
    PRIMARY KEY (submission, sha256, flag)
) STRICT, WITHOUT ROWID;
CREATE INDEX flagged_files_by_other ON flagged_files (other);

CREATE TRIGGER flags_end_with_their_file AFTER DELETE ON files
BEGIN
    DELETE FROM flagged_files WHERE submission = OLD.subject AND sha256 = OLD.sha256;
END;

-- What was cleared without regard to adverse answers and duplicates is decided again, under any policy folder.
UPDATE submissions SET decision_due = 1 WHERE cleared <> 0;
