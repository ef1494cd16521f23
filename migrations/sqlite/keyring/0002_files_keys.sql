-- A key is identified by its kind and its id. Callers choose the ids of submissions, so keys whose ids are derived
-- from those need a table of their own. The columns are those of submission_keys.
CREATE TABLE files_keys (
    subject BLOB    NOT NULL UNIQUE CHECK (length(subject) = 16),
    epoch   INTEGER CHECK (epoch > 0),
    wrapped BLOB,
    CHECK ((epoch IS NULL) = (wrapped IS NULL))
) STRICT;
CREATE INDEX files_keys_by_epoch ON files_keys (epoch) WHERE epoch IS NOT NULL;

-- Moving the existing rows needs SHA-256, which SQLite lacks. The program does it while this row exists.
CREATE TABLE pending_steps (name TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;
INSERT INTO pending_steps VALUES ('move-files-keys');
