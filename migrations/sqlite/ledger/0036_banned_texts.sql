-- What recognizes edited copies of a banned file: keyed hashes of pairs of marks from its similarity sketch.
CREATE TABLE banned_marks (
    mark        INTEGER NOT NULL,
    fingerprint BLOB    NOT NULL CHECK (length(fingerprint) = 32), -- the ban in refused_files
    submission  BLOB    NOT NULL CHECK (length(submission) = 16), -- which the file was erased from
    total       INTEGER NOT NULL, -- marks of this ban
    PRIMARY KEY (mark, fingerprint)
) STRICT, WITHOUT ROWID;
CREATE INDEX banned_marks_by_ban ON banned_marks (fingerprint);
