-- Recipient and text of e-mails that were given up, kept for a while so that an officer can send them again.
CREATE TABLE failed_mail (
    id        BLOB    PRIMARY KEY CHECK (length(id) = 16), -- in outbox
    sealed    BLOB    NOT NULL,
    failed_at INTEGER NOT NULL -- Unix seconds
) STRICT, WITHOUT ROWID;
