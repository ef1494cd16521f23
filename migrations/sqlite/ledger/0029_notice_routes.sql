-- Who handles public notices. All of it is derived, and worked out again when a case or the staff changes.

CREATE TABLE notice_routes (
    case_id    BLOB    PRIMARY KEY CHECK (length(case_id) = 16),
    step_index INTEGER NOT NULL, -- the case's step when this was worked out
    staff      BLOB    NOT NULL CHECK (length(staff) = 32), -- digest of the staff and rules at that time
    program    TEXT,   -- whose legal officers handle it, besides those of operations
    is_handled INTEGER NOT NULL CHECK (is_handled IN (0, 1))
) STRICT, WITHOUT ROWID;
CREATE INDEX notice_routes_by_program ON notice_routes (program) WHERE program IS NOT NULL;

-- Who was e-mailed about a notice.
CREATE TABLE notice_alerts (
    case_id  BLOB NOT NULL CHECK (length(case_id) = 16),
    key      BLOB NOT NULL CHECK (length(key) = 32),
    occasion TEXT NOT NULL,
    PRIMARY KEY (case_id, key, occasion)
) STRICT, WITHOUT ROWID;

-- Submissions that a case of operations names, or that a search in it found, as keyed fingerprints.
CREATE TABLE case_leads (
    fingerprint BLOB NOT NULL CHECK (length(fingerprint) = 32),
    case_id     BLOB NOT NULL CHECK (length(case_id) = 16),
    PRIMARY KEY (fingerprint, case_id)
) STRICT, WITHOUT ROWID;

CREATE INDEX cases_noticed ON cases (opened_index) WHERE channel = 'notice' AND state <> 'closed';
CREATE INDEX signing_keys_of_staff ON signing_keys (enrolled_index)
    WHERE revoked_index IS NULL AND (instr(roles, 'legal') OR instr(roles, 'admin'));
