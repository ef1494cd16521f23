-- Single files that are being deleted. A row replaces the one in `files`, and stays until the key and the object are gone.
CREATE TABLE file_deletions (
    subject BYTEA NOT NULL CHECK (length(subject) = 16),
    object  BYTEA NOT NULL CHECK (length(object) = 16),
    sha256  BYTEA NOT NULL CHECK (length(sha256) = 32),
    PRIMARY KEY (subject, object)
);
