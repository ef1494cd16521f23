-- How members unlock their signing keys, and how they recover from losing them.

-- A signing key, encrypted in the browser under a passkey or a passphrase, and again here under the person's key.
-- The row is written before the key is enrolled, so that no enrolled key is without it.
CREATE TABLE wrapped_keys (
    id         BLOB    PRIMARY KEY CHECK (length(id) = 32),
    thumbprint BLOB    NOT NULL CHECK (length(thumbprint) = 32),
    person     BLOB    CHECK (length(person) = 16),
    is_passkey INTEGER NOT NULL CHECK (is_passkey IN (0, 1)),
    sealed     BLOB    NOT NULL,
    created_at INTEGER NOT NULL -- Unix seconds, as all times here
) STRICT, WITHOUT ROWID;
CREATE INDEX wrapped_keys_by_key ON wrapped_keys (thumbprint);

-- Single-use links, sent by e-mail or created by an officer. A used one stays for a while, because it counts
-- toward the rate limit.
CREATE TABLE account_links (
    code_digest BLOB    PRIMARY KEY CHECK (length(code_digest) = 32),
    thumbprint  BLOB    NOT NULL CHECK (length(thumbprint) = 32),
    person      BLOB    NOT NULL CHECK (length(person) = 16),
    by_email    INTEGER NOT NULL CHECK (by_email IN (0, 1)),
    created_at  INTEGER NOT NULL,
    expires_at  INTEGER NOT NULL,
    is_used     INTEGER NOT NULL DEFAULT 0 CHECK (is_used IN (0, 1))
) STRICT, WITHOUT ROWID;
CREATE INDEX account_links_by_key ON account_links (thumbprint);

-- New keys that wait for approval to replace a lost one.
CREATE TABLE recoveries (
    lost         BLOB    PRIMARY KEY CHECK (length(lost) = 32),
    replacement  BLOB    NOT NULL CHECK (length(replacement) = 32),
    public_key   BLOB    NOT NULL CHECK (length(public_key) = 32),
    person       BLOB    NOT NULL CHECK (length(person) = 16),
    by_email     INTEGER NOT NULL CHECK (by_email IN (0, 1)),
    requested_at INTEGER NOT NULL,
    expires_at   INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TRIGGER wrapped_keys_end_with_their_key
AFTER UPDATE OF revoked_index ON signing_keys WHEN NEW.revoked_index IS NOT NULL
BEGIN
    DELETE FROM wrapped_keys WHERE thumbprint = NEW.thumbprint;
END;

CREATE TRIGGER accounts_end_with_their_person
AFTER UPDATE OF address ON persons WHEN NEW.address IS NULL
BEGIN
    DELETE FROM wrapped_keys WHERE person = NEW.id;
    DELETE FROM account_links WHERE person = NEW.id;
    DELETE FROM recoveries WHERE person = NEW.id;
END;
