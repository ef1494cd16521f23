-- How members unlock their signing keys, and how they recover from losing them. SQLite's step 0033 describes the tables.

CREATE TABLE wrapped_keys (
    id         BYTEA PRIMARY KEY CHECK (length(id) = 32),
    thumbprint BYTEA NOT NULL CHECK (length(thumbprint) = 32),
    person     BYTEA CHECK (length(person) = 16),
    is_passkey BIGINT NOT NULL CHECK (is_passkey IN (0, 1)),
    sealed     BYTEA NOT NULL,
    created_at BIGINT NOT NULL
);
CREATE INDEX wrapped_keys_by_key ON wrapped_keys (thumbprint);

CREATE TABLE account_links (
    code_digest BYTEA PRIMARY KEY CHECK (length(code_digest) = 32),
    thumbprint  BYTEA NOT NULL CHECK (length(thumbprint) = 32),
    person      BYTEA NOT NULL CHECK (length(person) = 16),
    by_email    BIGINT NOT NULL CHECK (by_email IN (0, 1)),
    created_at  BIGINT NOT NULL,
    expires_at  BIGINT NOT NULL,
    is_used     BIGINT NOT NULL DEFAULT 0 CHECK (is_used IN (0, 1))
);
CREATE INDEX account_links_by_key ON account_links (thumbprint);

CREATE TABLE recoveries (
    lost         BYTEA PRIMARY KEY CHECK (length(lost) = 32),
    replacement  BYTEA NOT NULL CHECK (length(replacement) = 32),
    public_key   BYTEA NOT NULL CHECK (length(public_key) = 32),
    person       BYTEA NOT NULL CHECK (length(person) = 16),
    by_email     BIGINT NOT NULL CHECK (by_email IN (0, 1)),
    requested_at BIGINT NOT NULL,
    expires_at   BIGINT NOT NULL
);

CREATE FUNCTION wrapped_keys_end_with_their_key() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM wrapped_keys WHERE thumbprint = NEW.thumbprint;
    RETURN NULL;
END $$;
CREATE TRIGGER wrapped_keys_end_with_their_key AFTER UPDATE OF revoked_index ON signing_keys FOR EACH ROW
    WHEN (NEW.revoked_index IS NOT NULL)
    EXECUTE FUNCTION wrapped_keys_end_with_their_key();

CREATE FUNCTION accounts_end_with_their_person() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM wrapped_keys WHERE person = NEW.id;
    DELETE FROM account_links WHERE person = NEW.id;
    DELETE FROM recoveries WHERE person = NEW.id;
    RETURN NULL;
END $$;
CREATE TRIGGER accounts_end_with_their_person AFTER UPDATE OF address ON persons FOR EACH ROW
    WHEN (NEW.address IS NULL)
    EXECUTE FUNCTION accounts_end_with_their_person();
