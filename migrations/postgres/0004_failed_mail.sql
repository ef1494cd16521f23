-- Recipient and text of e-mails that were given up, kept for a while so that an officer can send them again.
CREATE TABLE failed_mail (
    id        BYTEA PRIMARY KEY CHECK (length(id) = 16),
    sealed    BYTEA NOT NULL,
    failed_at BIGINT NOT NULL
);
