-- Service accounts, the drafts that they prepare for contractors, and the events that report on those drafts.

CREATE TABLE service_accounts (
    id            BLOB    PRIMARY KEY CHECK (length(id) = 16),
    program       TEXT    NOT NULL,
    name          TEXT    NOT NULL,
    scopes        TEXT    NOT NULL, -- separated by spaces
    token_digest  BLOB    CHECK (length(token_digest) = 32), -- NULL once revoked
    created_at    INTEGER NOT NULL, -- Unix seconds, as all times here
    created_index INTEGER NOT NULL  -- the log's size then
) STRICT, WITHOUT ROWID;
CREATE UNIQUE INDEX service_accounts_by_name ON service_accounts (program, name);
CREATE UNIQUE INDEX service_accounts_by_token ON service_accounts (token_digest);

-- A draft's ID is derived from its external ID, and becomes that of its submission. Its original files are stored under
-- vault_id, so that they can be destroyed while the submission stays.
CREATE TABLE portal_drafts (
    id          BLOB    PRIMARY KEY CHECK (length(id) = 16),
    account     BLOB    NOT NULL CHECK (length(account) = 16),
    program     TEXT    NOT NULL,
    external_id BLOB    NOT NULL, -- encrypted under the account's key
    person      BLOB    CHECK (length(person) = 16), -- NULL once erased
    vault_id    BLOB    NOT NULL CHECK (length(vault_id) = 16),
    content     BLOB, -- title, file list and return URL, encrypted under the key of vault_id; NULL once destroyed
    status      TEXT    NOT NULL, -- that of the last event
    created_at  INTEGER NOT NULL
) STRICT;
CREATE UNIQUE INDEX portal_drafts_by_vault_id ON portal_drafts (vault_id);
CREATE INDEX portal_drafts_by_account ON portal_drafts (account, id);
CREATE INDEX portal_drafts_by_person ON portal_drafts (person, id);
CREATE INDEX portal_drafts_finished ON portal_drafts (id) WHERE content IS NOT NULL AND status <> 'waiting';

CREATE TABLE portal_events (
    id         INTEGER PRIMARY KEY,
    account    BLOB    NOT NULL CHECK (length(account) = 16),
    draft      BLOB    NOT NULL CHECK (length(draft) = 16),
    status     TEXT    NOT NULL,
    at         INTEGER NOT NULL,
    from_index INTEGER NOT NULL -- all earlier log entries have had their events
) STRICT;
CREATE INDEX portal_events_by_account ON portal_events (account, id);
