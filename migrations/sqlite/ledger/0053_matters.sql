-- What each download of a release was sent. A download without a row here is from before these records.
CREATE TABLE deliveries (
    release     BLOB    NOT NULL CHECK (length(release) = 16),
    download    INTEGER NOT NULL, -- the position of its access record
    is_complete INTEGER NOT NULL CHECK (is_complete IN (0, 1)),
    PRIMARY KEY (release, download)
) STRICT, WITHOUT ROWID;

-- The release's members from one ID to another, both included. A page's rows are written before any of them is sent.
CREATE TABLE delivered_members (
    release      BLOB    NOT NULL CHECK (length(release) = 16),
    download     INTEGER NOT NULL,
    last_member  BLOB    NOT NULL CHECK (length(last_member) = 16),
    first_member BLOB    NOT NULL CHECK (length(first_member) = 16),
    PRIMARY KEY (release, download, last_member)
) STRICT, WITHOUT ROWID;

-- Cases that may owe their claimant a message. They stay on the board after they close, until they do not.
CREATE TABLE unanswered_cases (
    case_id BLOB PRIMARY KEY CHECK (length(case_id) = 16)
) STRICT, WITHOUT ROWID;
