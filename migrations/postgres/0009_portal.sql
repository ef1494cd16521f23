-- Ledger step 37 in ../sqlite, where the columns are explained.
CREATE TABLE service_accounts (
    id            BYTEA PRIMARY KEY CHECK (length(id) = 16),
    program       TEXT COLLATE "C" NOT NULL,
    name          TEXT COLLATE "C" NOT NULL,
    scopes        TEXT COLLATE "C" NOT NULL,
    token_digest  BYTEA CHECK (length(token_digest) = 32),
    created_at    BIGINT NOT NULL,
    created_index BIGINT NOT NULL
);
CREATE UNIQUE INDEX service_accounts_by_name ON service_accounts (program, name);
CREATE UNIQUE INDEX service_accounts_by_token ON service_accounts (token_digest);

CREATE TABLE portal_drafts (
    id          BYTEA PRIMARY KEY CHECK (length(id) = 16),
    account     BYTEA NOT NULL CHECK (length(account) = 16),
    program     TEXT COLLATE "C" NOT NULL,
    external_id BYTEA NOT NULL,
    person      BYTEA CHECK (length(person) = 16),
    vault_id    BYTEA NOT NULL CHECK (length(vault_id) = 16),
    content     BYTEA,
    status      TEXT COLLATE "C" NOT NULL,
    created_at  BIGINT NOT NULL
);
CREATE UNIQUE INDEX portal_drafts_by_vault_id ON portal_drafts (vault_id);
CREATE INDEX portal_drafts_by_account ON portal_drafts (account, id);
CREATE INDEX portal_drafts_by_person ON portal_drafts (person, id);
CREATE INDEX portal_drafts_finished ON portal_drafts (id) WHERE content IS NOT NULL AND status <> 'waiting';

CREATE TABLE portal_events (
    id         BIGINT PRIMARY KEY,
    account    BYTEA NOT NULL CHECK (length(account) = 16),
    draft      BYTEA NOT NULL CHECK (length(draft) = 16),
    status     TEXT COLLATE "C" NOT NULL,
    at         BIGINT NOT NULL,
    from_index BIGINT NOT NULL
);
CREATE INDEX portal_events_by_account ON portal_events (account, id);
