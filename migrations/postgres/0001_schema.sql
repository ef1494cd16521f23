-- The ledger, the keyring and spent tokens: the tables of ledger step 30, keyring step 2 and tokens step 1 in
-- ../sqlite, where the columns are explained. Flags are integers, and text sorts by its bytes, as in SQLite.

-- SQLite functions that the shared queries use. The planner inlines them.
CREATE FUNCTION iif(boolean, anycompatible, anycompatible) RETURNS anycompatible
    LANGUAGE sql IMMUTABLE PARALLEL SAFE AS 'SELECT CASE WHEN $1 THEN $2 ELSE $3 END';
CREATE FUNCTION hex(bytea) RETURNS text
    LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$SELECT upper(encode($1, 'hex') COLLATE "C")$$;
-- Used only as a condition.
CREATE FUNCTION instr(text, text) RETURNS boolean
    LANGUAGE sql IMMUTABLE PARALLEL SAFE AS 'SELECT strpos($1, $2) > 0';

CREATE TABLE head (
    only_row BIGINT PRIMARY KEY CHECK (only_row = 1),
    size     BIGINT NOT NULL CHECK (size >= 0),
    root     BYTEA NOT NULL CHECK (length(root) = 32)
);

CREATE TABLE batches (
    size         BIGINT PRIMARY KEY,
    first_index  BIGINT NOT NULL,
    root         BYTEA NOT NULL CHECK (length(root) = 32),
    batch_id     BYTEA NOT NULL CHECK (length(batch_id) = 16),
    committed_at BIGINT NOT NULL
);

CREATE TABLE entries (
    leaf_index   BIGINT PRIMARY KEY,
    issued_at    BIGINT NOT NULL,
    leaf_hash    BYTEA NOT NULL CHECK (length(leaf_hash) = 32),
    subject      BYTEA NOT NULL CHECK (length(subject) IN (16, 32)),
    issuer       BYTEA NOT NULL CHECK (length(issuer) = 32),
    content_type TEXT COLLATE "C" NOT NULL,
    entry        BYTEA NOT NULL
);
CREATE UNIQUE INDEX entries_by_statement ON entries (issued_at, leaf_hash);
CREATE INDEX entries_by_subject ON entries (subject, leaf_index);
CREATE INDEX entries_status ON entries (leaf_index) WHERE content_type = 'application/vnd.attestry.status+json';

CREATE TABLE payloads (
    leaf_index   BIGINT PRIMARY KEY,
    digest       BYTEA NOT NULL CHECK (length(digest) = 32),
    sealed       BIGINT NOT NULL CHECK (sealed IN (0, 1)),
    body         BYTEA NOT NULL,
    sealed_under BYTEA CHECK (length(sealed_under) = 16)
);
CREATE INDEX payloads_published ON payloads (digest) WHERE sealed = 0;

CREATE TABLE staged_payloads (
    subject   BYTEA NOT NULL CHECK (length(subject) = 16),
    digest    BYTEA NOT NULL CHECK (length(digest) = 32),
    body      BYTEA NOT NULL,
    staged_at BIGINT NOT NULL,
    PRIMARY KEY (subject, digest)
);

CREATE TABLE tiles (
    level      BIGINT NOT NULL,
    tile_index BIGINT NOT NULL,
    hashes     BYTEA NOT NULL CHECK (length(hashes) = 8192),
    PRIMARY KEY (level, tile_index)
);

CREATE TABLE signing_keys (
    thumbprint     BYTEA PRIMARY KEY CHECK (length(thumbprint) = 32),
    public_key     BYTEA NOT NULL CHECK (length(public_key) = 32),
    roles          TEXT COLLATE "C" NOT NULL,
    program        TEXT COLLATE "C" NOT NULL,
    enrolled_index BIGINT NOT NULL,
    revoked_index  BIGINT,
    version        BIGINT NOT NULL,
    person         BYTEA CHECK (length(person) = 16),
    replaces       BYTEA CHECK (length(replaces) = 32)
);
CREATE INDEX signing_keys_by_person ON signing_keys (person) WHERE person IS NOT NULL;
CREATE INDEX signing_keys_by_program ON signing_keys (program, enrolled_index);
CREATE INDEX signing_keys_by_lost ON signing_keys (replaces) WHERE replaces IS NOT NULL;
CREATE INDEX signing_keys_of_staff ON signing_keys (enrolled_index)
    WHERE revoked_index IS NULL AND (instr(roles, 'legal') OR instr(roles, 'admin'));

CREATE TABLE submissions (
    id                 BYTEA PRIMARY KEY CHECK (length(id) = 16),
    owner              BYTEA NOT NULL CHECK (length(owner) = 32),
    opened_index       BIGINT NOT NULL,
    withdrawn          BIGINT NOT NULL DEFAULT 0 CHECK (withdrawn IN (0, 1)),
    program            TEXT COLLATE "C" NOT NULL DEFAULT 'main',
    said_index         BIGINT NOT NULL DEFAULT 0,
    attested           BIGINT NOT NULL DEFAULT 0 CHECK (attested BETWEEN 0 AND 127),
    attested_index     BIGINT,
    review_index       BIGINT,
    review_accepted    BIGINT CHECK (review_accepted IN (0, 1)),
    reviewer           BYTEA CHECK (length(reviewer) = 32),
    cleared            BIGINT NOT NULL DEFAULT 0 CHECK (cleared BETWEEN 0 AND 7),
    published          TEXT COLLATE "C",
    published_purposes BIGINT NOT NULL DEFAULT 0 CHECK (published_purposes BETWEEN 0 AND 7),
    decision_due       BIGINT NOT NULL DEFAULT 0 CHECK (decision_due IN (0, 1)),
    scan_index         BIGINT,
    quarantined        BIGINT NOT NULL DEFAULT 0,
    ordered_index      BIGINT,
    erased_index       BIGINT,
    case_due           BIGINT NOT NULL DEFAULT 0 CHECK (case_due IN (0, 1)),
    kept_from          BIGINT NOT NULL DEFAULT 0
);
CREATE INDEX submissions_by_owner ON submissions (owner, opened_index);
CREATE INDEX submissions_undecided ON submissions (opened_index) WHERE decision_due = 1;
CREATE INDEX submissions_by_program ON submissions (program, opened_index);
CREATE INDEX submissions_due ON submissions (opened_index) WHERE published IS DISTINCT FROM CASE
    WHEN erased_index IS NOT NULL THEN 'erased'
    WHEN withdrawn = 1 THEN 'withdrawn'
    WHEN published IS NULL AND cleared = 0 THEN NULL
    WHEN quarantined > 0 THEN 'quarantined'
    WHEN cleared <> 0 THEN 'cleared'
    ELSE 'uncleared' END
  OR (published = 'cleared' AND published_purposes <> cleared);
CREATE INDEX submissions_case_due ON submissions (opened_index) WHERE case_due = 1;
CREATE INDEX submissions_kept ON submissions (program, kept_from) WHERE ordered_index IS NULL;
CREATE INDEX submissions_at ON submissions (program, (CASE
     WHEN erased_index IS NOT NULL OR ordered_index IS NOT NULL THEN 'erased'
     WHEN quarantined > 0 THEN 'quarantined'
     WHEN withdrawn = 1 THEN 'withdrawn'
     WHEN cleared <> 0 THEN 'cleared'
     WHEN review_index > coalesce(attested_index, -1) THEN iif(review_accepted = 1, 'reviewed', 'sent-back')
     WHEN attested = 127 THEN 'attested'
     ELSE 'received' END), opened_index);
CREATE INDEX submissions_unscanned ON submissions (opened_index) WHERE
    attested = 127 AND withdrawn = 0 AND ordered_index IS NULL AND attested_index > coalesce(scan_index, -1);
CREATE INDEX submissions_waiting ON submissions (program, opened_index) WHERE
    attested = 127 AND withdrawn = 0 AND ordered_index IS NULL AND (review_index IS NULL OR review_index < attested_index);
CREATE INDEX submissions_sent_back ON submissions (program, opened_index) WHERE
    review_accepted = 0 AND withdrawn = 0 AND ordered_index IS NULL AND review_index > attested_index;
CREATE INDEX submissions_cleared ON submissions (program, opened_index) WHERE cleared <> 0 AND withdrawn = 0;

CREATE TABLE manifests (
    submission BYTEA NOT NULL CHECK (length(submission) = 16),
    commitment BYTEA NOT NULL CHECK (length(commitment) = 32),
    role       TEXT COLLATE "C" NOT NULL CHECK (role IN ('request', 'deliverable')),
    files      BIGINT NOT NULL CHECK (files > 0),
    bytes      BIGINT NOT NULL CHECK (bytes >= 0),
    openings   BYTEA NOT NULL CHECK (length(openings) = 32),
    PRIMARY KEY (submission, commitment)
);

CREATE TABLE invitations (
    code_digest BYTEA PRIMARY KEY CHECK (length(code_digest) = 32),
    roles       TEXT COLLATE "C" NOT NULL,
    program     TEXT COLLATE "C" NOT NULL,
    expires_at  BIGINT NOT NULL,
    used_by     BYTEA,
    inviter     BYTEA CHECK (length(inviter) = 32),
    person      BYTEA CHECK (length(person) = 16)
);

CREATE TABLE policy_versions (
    leaf_index BIGINT PRIMARY KEY,
    digest     BYTEA NOT NULL CHECK (length(digest) = 32),
    version    BIGINT NOT NULL UNIQUE
);

CREATE TABLE files (
    subject     BYTEA NOT NULL CHECK (length(subject) = 16),
    sha256      BYTEA NOT NULL CHECK (length(sha256) = 32),
    size        BIGINT NOT NULL CHECK (size >= 0),
    object      BYTEA NOT NULL CHECK (length(object) = 16),
    pack        BYTEA CHECK (length(pack) = 16),
    pack_offset BIGINT CHECK (pack_offset >= 0),
    PRIMARY KEY (subject, sha256),
    CHECK ((pack IS NULL) = (pack_offset IS NULL))
);
CREATE INDEX files_by_digest ON files (sha256);

CREATE TABLE uploads (
    subject       BYTEA NOT NULL CHECK (length(subject) = 16),
    sha256        BYTEA NOT NULL CHECK (length(sha256) = 32),
    size          BIGINT NOT NULL CHECK (size >= 0),
    object        BYTEA NOT NULL UNIQUE CHECK (length(object) = 16),
    received      BIGINT NOT NULL CHECK (received BETWEEN 0 AND size),
    next_part     BIGINT NOT NULL CHECK (next_part > 0),
    seen_at       BIGINT,
    seen_received BIGINT,
    PRIMARY KEY (subject, sha256)
);

CREATE TABLE parts (
    object      BYTEA NOT NULL CHECK (length(object) = 16),
    first_byte  BIGINT NOT NULL CHECK (first_byte >= 0),
    length      BIGINT NOT NULL CHECK (length > 0),
    part_number BIGINT NOT NULL CHECK (part_number > 0),
    PRIMARY KEY (object, first_byte),
    UNIQUE (object, part_number)
);

CREATE TABLE drafts (
    submission BYTEA PRIMARY KEY CHECK (length(submission) = 16),
    owner      BYTEA NOT NULL CHECK (length(owner) = 32),
    touched_at BIGINT NOT NULL,
    state      TEXT COLLATE "C" NOT NULL CHECK (state IN ('open', 'retiring', 'retired'))
);
CREATE INDEX drafts_by_owner ON drafts (owner) WHERE state = 'open';
CREATE INDEX drafts_by_age ON drafts (touched_at) WHERE state <> 'retired';

CREATE TABLE programs (
    name             TEXT COLLATE "C" PRIMARY KEY,
    id               BYTEA NOT NULL UNIQUE CHECK (length(id) = 16),
    clearance_policy TEXT COLLATE "C" NOT NULL,
    allowed_risk     TEXT COLLATE "C" NOT NULL CHECK (allowed_risk IN ('none-known', 'low', 'medium', 'high')),
    profile          BYTEA,
    opened_at        BIGINT NOT NULL,
    retention_days   BIGINT CHECK (retention_days > 0),
    retention_look   BIGINT
);
CREATE INDEX programs_retention ON programs (retention_look) WHERE retention_look IS NOT NULL;

CREATE TABLE persons (
    id      BYTEA PRIMARY KEY CHECK (length(id) = 16),
    address BYTEA UNIQUE CHECK (length(address) = 32),
    profile BYTEA
);

CREATE TABLE key_approvals (
    leaf_index  BIGINT PRIMARY KEY,
    lost        BYTEA NOT NULL CHECK (length(lost) = 32),
    replacement BYTEA NOT NULL CHECK (length(replacement) = 32),
    officer     BYTEA NOT NULL CHECK (length(officer) = 32)
);
CREATE INDEX key_approvals_by_lost ON key_approvals (lost, leaf_index);

CREATE TABLE policy_files (
    sha256 BYTEA PRIMARY KEY CHECK (length(sha256) = 32),
    bytes  BYTEA NOT NULL
);

CREATE TABLE sessions (
    secret_digest BYTEA PRIMARY KEY CHECK (length(secret_digest) = 32),
    id            BYTEA NOT NULL UNIQUE CHECK (length(id) = 16),
    thumbprint    BYTEA NOT NULL CHECK (length(thumbprint) = 32),
    method        TEXT COLLATE "C" NOT NULL CHECK (method IN ('key', 'oidc')),
    created_at    BIGINT NOT NULL,
    last_used_at  BIGINT NOT NULL,
    expires_at    BIGINT NOT NULL
);
CREATE INDEX sessions_by_key ON sessions (thumbprint, created_at);
CREATE INDEX sessions_by_use ON sessions (last_used_at);
CREATE INDEX sessions_by_expiry ON sessions (expires_at);

CREATE TABLE identities (
    fingerprint BYTEA PRIMARY KEY CHECK (length(fingerprint) = 32),
    person      BYTEA NOT NULL CHECK (length(person) = 16)
);
CREATE INDEX identities_by_person ON identities (person);

CREATE TABLE holds (
    id             BYTEA PRIMARY KEY CHECK (length(id) = 16),
    program        TEXT COLLATE "C" NOT NULL,
    scope          TEXT COLLATE "C" NOT NULL CHECK (scope IN ('submissions', 'contractor', 'program')),
    contractor     BYTEA CHECK (length(contractor) = 32),
    placed_index   BIGINT NOT NULL,
    released_index BIGINT,
    custodians_due BIGINT NOT NULL DEFAULT 0 CHECK (custodians_due IN (0, 1)),
    of_release     BYTEA CHECK (length(of_release) = 16),
    CHECK ((scope = 'contractor') = (contractor IS NOT NULL))
);
CREATE INDEX holds_in_place ON holds (program, scope, contractor) WHERE released_index IS NULL;
CREATE INDEX holds_on_contractor ON holds (contractor) WHERE released_index IS NULL AND contractor IS NOT NULL;
CREATE INDEX holds_by_program ON holds (program, placed_index);
CREATE INDEX holds_custodians_due ON holds (placed_index) WHERE custodians_due = 1;
CREATE INDEX holds_on_release ON holds (of_release) WHERE released_index IS NULL AND of_release IS NOT NULL;

CREATE TABLE held_submissions (
    submission BYTEA NOT NULL CHECK (length(submission) = 16),
    hold       BYTEA NOT NULL CHECK (length(hold) = 16),
    PRIMARY KEY (submission, hold)
);

CREATE TABLE cases (
    id            BYTEA PRIMARY KEY CHECK (length(id) = 16),
    program       TEXT COLLATE "C" NOT NULL,
    ground        TEXT COLLATE "C" NOT NULL,
    channel       TEXT COLLATE "C" NOT NULL,
    state         TEXT COLLATE "C" NOT NULL,
    step_leaf     BYTEA NOT NULL CHECK (length(step_leaf) = 32),
    step_index    BIGINT NOT NULL,
    opened_index  BIGINT NOT NULL,
    concerned     BYTEA CHECK (length(concerned) = 32),
    link          BYTEA UNIQUE CHECK (length(link) = 32),
    pending_index BIGINT,
    spans_unknown BIGINT NOT NULL DEFAULT 0,
    locked_index  BIGINT
);
CREATE INDEX cases_by_program ON cases (program, opened_index);
CREATE INDEX cases_by_opening ON cases (opened_index);
CREATE INDEX cases_by_state ON cases (state, opened_index) WHERE state <> 'closed';
CREATE INDEX cases_pending ON cases (pending_index) WHERE pending_index IS NOT NULL;
CREATE INDEX cases_noticed ON cases (opened_index) WHERE channel = 'notice' AND state <> 'closed';

CREATE TABLE case_submissions (
    submission BYTEA NOT NULL CHECK (length(submission) = 16),
    case_id    BYTEA NOT NULL CHECK (length(case_id) = 16),
    files      BYTEA,
    locked     BIGINT NOT NULL CHECK (locked IN (0, 1)),
    PRIMARY KEY (submission, case_id)
);
CREATE INDEX case_submissions_by_case ON case_submissions (case_id, submission);

CREATE TABLE case_history (
    leaf_index BIGINT PRIMARY KEY,
    case_id    BYTEA NOT NULL CHECK (length(case_id) = 16),
    state      TEXT COLLATE "C" NOT NULL,
    at         BIGINT NOT NULL
);
CREATE INDEX case_history_by_case ON case_history (case_id, leaf_index);

CREATE TABLE case_approvals (
    leaf_index BIGINT PRIMARY KEY,
    case_id    BYTEA NOT NULL CHECK (length(case_id) = 16),
    officer    BYTEA NOT NULL CHECK (length(officer) = 32),
    approves   BYTEA NOT NULL CHECK (length(approves) = 32),
    leaf_hash  BYTEA NOT NULL CHECK (length(leaf_hash) = 32)
);
CREATE INDEX case_approvals_by_case ON case_approvals (case_id, leaf_index);

CREATE TABLE erasures (
    ordered_index BIGINT PRIMARY KEY,
    order_leaf    BYTEA NOT NULL CHECK (length(order_leaf) = 32),
    submission    BYTEA NOT NULL CHECK (length(submission) = 16),
    case_id       BYTEA NOT NULL CHECK (length(case_id) = 16),
    files         BYTEA,
    journalled    BIGINT NOT NULL DEFAULT 0 CHECK (journalled IN (0, 1)),
    keys          BIGINT,
    objects       BIGINT,
    payloads      BIGINT,
    erased_index  BIGINT
);
CREATE INDEX erasures_pending ON erasures (ordered_index) WHERE erased_index IS NULL;
CREATE INDEX erasures_by_submission ON erasures (submission);
CREATE INDEX erasures_by_case ON erasures (case_id);

CREATE TABLE refused_files (
    fingerprint BYTEA PRIMARY KEY CHECK (length(fingerprint) = 32),
    case_id     BYTEA CHECK (length(case_id) = 16)
);

CREATE TABLE outbox (
    id         BYTEA PRIMARY KEY CHECK (length(id) = 16),
    about      BYTEA NOT NULL CHECK (length(about) = 16),
    step_index BIGINT NOT NULL,
    occasion   TEXT COLLATE "C" NOT NULL,
    state      TEXT COLLATE "C" NOT NULL CHECK (state IN ('due', 'sent', 'failed')),
    sealed     BYTEA,
    queued_at  BIGINT NOT NULL,
    next_try   BIGINT NOT NULL,
    attempts   BIGINT NOT NULL DEFAULT 0,
    problem    TEXT COLLATE "C",
    settled_at BIGINT,
    channel    TEXT COLLATE "C" NOT NULL DEFAULT 'mail' CHECK (channel IN ('mail', 'webhook')),
    CHECK ((state = 'due') = (sealed IS NOT NULL)),
    CHECK ((state = 'due') = (settled_at IS NULL))
);
CREATE INDEX outbox_about ON outbox (about, step_index);
CREATE INDEX outbox_due ON outbox (channel, next_try) WHERE state = 'due';

CREATE TABLE case_links (
    case_id BYTEA PRIMARY KEY CHECK (length(case_id) = 16),
    sealed  BYTEA NOT NULL
);

CREATE TABLE timestamps (
    size       BIGINT PRIMARY KEY CHECK (size > 0),
    checkpoint BYTEA NOT NULL,
    token      BYTEA NOT NULL,
    existed_by BIGINT NOT NULL,
    authority  TEXT COLLATE "C" NOT NULL,
    stored_at  BIGINT NOT NULL,
    packs_from BIGINT NOT NULL CHECK (packs_from >= size)
);

CREATE TABLE newest_pack (
    only_row BIGINT PRIMARY KEY CHECK (only_row = 1),
    size     BIGINT NOT NULL
);

CREATE TABLE hold_custodians (
    hold               BYTEA NOT NULL CHECK (length(hold) = 16),
    named              BYTEA NOT NULL CHECK (length(named) = 32),
    holder             BYTEA NOT NULL CHECK (length(holder) = 32),
    address_known      BIGINT NOT NULL CHECK (address_known IN (0, 1)),
    reminders          BIGINT NOT NULL DEFAULT 0,
    next_reminder      BIGINT,
    unanswered_at      BIGINT,
    acknowledged_index BIGINT,
    acknowledged_at    BIGINT,
    PRIMARY KEY (hold, named),
    CHECK ((acknowledged_index IS NULL) = (acknowledged_at IS NULL))
);
CREATE INDEX hold_custodians_by_holder ON hold_custodians (holder, hold);
CREATE INDEX hold_custodians_reminded ON hold_custodians (next_reminder) WHERE next_reminder IS NOT NULL;

CREATE TABLE custodian_letters (
    hold    BYTEA NOT NULL CHECK (length(hold) = 16),
    named   BYTEA NOT NULL CHECK (length(named) = 32),
    message BYTEA NOT NULL CHECK (length(message) = 16),
    PRIMARY KEY (hold, named, message)
);

CREATE TABLE case_answers (
    leaf_index BIGINT PRIMARY KEY,
    case_id    BYTEA NOT NULL CHECK (length(case_id) = 16),
    says       TEXT COLLATE "C" NOT NULL,
    sha256     BYTEA NOT NULL CHECK (length(sha256) = 32),
    at         BIGINT NOT NULL
);
CREATE INDEX case_answers_by_case ON case_answers (case_id, leaf_index);

CREATE TABLE counter_notices (
    leaf_index BIGINT PRIMARY KEY,
    case_id    BYTEA NOT NULL CHECK (length(case_id) = 16),
    submission BYTEA NOT NULL CHECK (length(submission) = 16),
    owner      BYTEA NOT NULL CHECK (length(owner) = 32),
    at         BIGINT NOT NULL
);
CREATE INDEX counter_notices_by_case ON counter_notices (case_id, leaf_index);

CREATE TABLE case_marks (
    fingerprint BYTEA NOT NULL CHECK (length(fingerprint) = 32),
    case_id     BYTEA NOT NULL CHECK (length(case_id) = 16),
    kind        TEXT COLLATE "C" NOT NULL,
    at          BIGINT NOT NULL,
    PRIMARY KEY (fingerprint, case_id)
);
CREATE INDEX case_marks_by_case ON case_marks (case_id);

CREATE TABLE case_duplicates (
    case_id BYTEA PRIMARY KEY CHECK (length(case_id) = 16),
    same_as BYTEA NOT NULL CHECK (length(same_as) = 16)
);
CREATE INDEX case_duplicates_by_other ON case_duplicates (same_as);

CREATE TABLE case_spans (
    submission  BYTEA NOT NULL CHECK (length(submission) = 16),
    case_id     BYTEA NOT NULL CHECK (length(case_id) = 16),
    from_index  BIGINT NOT NULL,
    until_index BIGINT,
    PRIMARY KEY (submission, case_id, from_index)
);
CREATE INDEX case_spans_open ON case_spans (case_id, submission) WHERE until_index IS NULL;

CREATE TABLE clearances (
    submission  BYTEA NOT NULL CHECK (length(submission) = 16),
    purpose     BIGINT NOT NULL CHECK (purpose IN (1, 2, 4)),
    leaf_hash   BYTEA NOT NULL CHECK (length(leaf_hash) = 32),
    request     BYTEA NOT NULL CHECK (length(request) = 32),
    deliverable BYTEA NOT NULL CHECK (length(deliverable) = 32),
    PRIMARY KEY (submission, purpose)
);

CREATE TABLE releases (
    id            BYTEA PRIMARY KEY CHECK (length(id) = 16),
    program       TEXT COLLATE "C" NOT NULL,
    version       TEXT COLLATE "C" NOT NULL,
    purpose       BIGINT NOT NULL CHECK (purpose IN (1, 2, 4)),
    prepared_at   BIGINT NOT NULL,
    leaf_index    BIGINT,
    leaf_hash     BYTEA CHECK (length(leaf_hash) = 32),
    downloads_due BIGINT NOT NULL DEFAULT 0 CHECK (downloads_due IN (0, 1)),
    CHECK ((leaf_index IS NULL) = (leaf_hash IS NULL))
);
CREATE UNIQUE INDEX releases_by_version ON releases (program, version) WHERE leaf_index IS NOT NULL;
CREATE UNIQUE INDEX releases_by_program ON releases (program, leaf_index) WHERE leaf_index IS NOT NULL;
CREATE INDEX releases_prepared ON releases (prepared_at) WHERE leaf_index IS NULL;
CREATE INDEX releases_downloads_due ON releases (leaf_index) WHERE downloads_due = 1;

CREATE TABLE release_members (
    release     BYTEA NOT NULL CHECK (length(release) = 16),
    submission  BYTEA NOT NULL CHECK (length(submission) = 16),
    request     BYTEA NOT NULL CHECK (length(request) = 32),
    deliverable BYTEA NOT NULL CHECK (length(deliverable) = 32),
    clearance   BYTEA NOT NULL CHECK (length(clearance) = 32),
    PRIMARY KEY (release, submission)
);
CREATE INDEX release_members_by_submission ON release_members (submission);

CREATE TABLE uses (
    leaf_index BIGINT PRIMARY KEY,
    release    BYTEA NOT NULL CHECK (length(release) = 16),
    program    TEXT COLLATE "C" NOT NULL,
    holder     BYTEA NOT NULL CHECK (length(holder) = 32),
    run        BYTEA NOT NULL CHECK (length(run) = 32),
    terms      BYTEA NOT NULL CHECK (length(terms) = 32),
    whole      BIGINT NOT NULL CHECK (whole IN (0, 1))
);
CREATE UNIQUE INDEX uses_by_run ON uses (program, run, holder, release);
CREATE INDEX uses_by_program ON uses (program, leaf_index);
CREATE INDEX uses_by_holder ON uses (holder, leaf_index);
CREATE INDEX uses_by_release ON uses (release);

CREATE TABLE used_members (
    use_index  BIGINT NOT NULL,
    submission BYTEA NOT NULL CHECK (length(submission) = 16),
    PRIMARY KEY (use_index, submission)
);

CREATE TABLE arrivals (
    leaf_index BIGINT PRIMARY KEY,
    release    BYTEA NOT NULL CHECK (length(release) = 16),
    holder     BYTEA NOT NULL CHECK (length(holder) = 32)
);
CREATE INDEX arrivals_by_release ON arrivals (release);
CREATE INDEX arrivals_by_holder ON arrivals (holder);

CREATE TABLE release_downloads (
    release    BYTEA NOT NULL CHECK (length(release) = 16),
    recipient  BYTEA NOT NULL CHECK (length(recipient) = 32),
    leaf_index BIGINT NOT NULL,
    PRIMARY KEY (release, recipient, leaf_index)
);
CREATE INDEX release_downloads_by_recipient ON release_downloads (recipient);

CREATE TABLE release_purges (
    release    BYTEA NOT NULL CHECK (length(release) = 16),
    recipient  BYTEA NOT NULL CHECK (length(recipient) = 32),
    submission BYTEA NOT NULL CHECK (length(submission) = 16),
    leaf_index BIGINT NOT NULL,
    PRIMARY KEY (release, recipient, submission)
);
CREATE INDEX release_purges_by_recipient ON release_purges (recipient);

CREATE TABLE case_recipients (
    case_id     BYTEA NOT NULL CHECK (length(case_id) = 16),
    release     BYTEA NOT NULL CHECK (length(release) = 16),
    recipient   BYTEA NOT NULL CHECK (length(recipient) = 32),
    state       TEXT COLLATE "C" NOT NULL CHECK (state IN ('due', 'sent', 'acknowledged', 'purge-confirmed', 'failed', 'escalated')),
    asked_index BIGINT NOT NULL,
    changed_at  BIGINT NOT NULL,
    is_written  BIGINT NOT NULL DEFAULT 0 CHECK (is_written IN (0, 1)),
    problem     TEXT COLLATE "C",
    confirmed   BIGINT,
    remains     BIGINT,
    escalation  BYTEA,
    PRIMARY KEY (case_id, release, recipient),
    CHECK ((state = 'purge-confirmed') = (confirmed IS NOT NULL))
);
CREATE INDEX case_recipients_by_recipient ON case_recipients (recipient, case_id);
CREATE INDEX case_recipients_unwritten ON case_recipients (case_id, recipient) WHERE state = 'due' AND is_written = 0;

CREATE TABLE recipient_notices (
    message   BYTEA PRIMARY KEY CHECK (length(message) = 16),
    case_id   BYTEA NOT NULL CHECK (length(case_id) = 16),
    recipient BYTEA NOT NULL CHECK (length(recipient) = 32)
);
CREATE INDEX recipient_notices_by_case ON recipient_notices (case_id, recipient);

CREATE TABLE webhooks (
    recipient     BYTEA PRIMARY KEY CHECK (length(recipient) = 32),
    under         BYTEA NOT NULL CHECK (length(under) = 16),
    sealed        BYTEA NOT NULL,
    registered_at BIGINT NOT NULL
);

CREATE TABLE agreements (
    leaf_index BIGINT PRIMARY KEY,
    program    BYTEA NOT NULL CHECK (length(program) = 16),
    version    BIGINT NOT NULL CHECK (version > 0),
    sha256     BYTEA CHECK (length(sha256) = 32),
    text       BYTEA,
    recipient  BYTEA CHECK (length(recipient) = 32),
    CHECK ((sha256 IS NULL) = (text IS NULL))
);
CREATE UNIQUE INDEX agreements_by_program ON agreements (program, version);
CREATE INDEX agreements_by_recipient ON agreements (recipient, program, version);

CREATE TABLE acceptances (
    leaf_index BIGINT PRIMARY KEY,
    program    BYTEA NOT NULL CHECK (length(program) = 16),
    version    BIGINT NOT NULL CHECK (version > 0),
    holder     BYTEA NOT NULL CHECK (length(holder) = 32)
);
CREATE INDEX acceptances_by_holder ON acceptances (holder, program, version);

CREATE TABLE cosignatures (
    size        BIGINT NOT NULL CHECK (size > 0),
    witness     TEXT COLLATE "C" NOT NULL,
    line        TEXT COLLATE "C" NOT NULL,
    cosigned_at BIGINT NOT NULL,
    stored_at   BIGINT NOT NULL,
    in_packs    BIGINT NOT NULL CHECK (in_packs IN (0, 1)),
    PRIMARY KEY (size, witness)
);
CREATE INDEX cosignatures_by_witness ON cosignatures (witness, size);

CREATE TABLE case_extensions (
    leaf_index BIGINT PRIMARY KEY,
    case_id    BYTEA NOT NULL CHECK (length(case_id) = 16),
    deadline   TEXT COLLATE "C" NOT NULL,
    at         BIGINT NOT NULL
);
CREATE INDEX case_extensions_by_case ON case_extensions (case_id, leaf_index);

CREATE TABLE unstated_files (
    case_id BYTEA NOT NULL CHECK (length(case_id) = 16),
    sha256  BYTEA NOT NULL CHECK (length(sha256) = 32),
    PRIMARY KEY (case_id, sha256)
);

CREATE TABLE witness_conflicts (
    witness TEXT COLLATE "C" NOT NULL PRIMARY KEY,
    size    BIGINT NOT NULL CHECK (size > 0),
    since   BIGINT NOT NULL
);

CREATE TABLE flagged_files (
    submission  BYTEA NOT NULL CHECK (length(submission) = 16),
    sha256      BYTEA NOT NULL CHECK (length(sha256) = 32),
    flag        TEXT COLLATE "C" NOT NULL CHECK (flag IN ('duplicate', 'erased-content')),
    other       BYTEA CHECK (length(other) = 16),
    since_index BIGINT NOT NULL,
    PRIMARY KEY (submission, sha256, flag)
);
CREATE INDEX flagged_files_by_other ON flagged_files (other);

CREATE TABLE notice_routes (
    case_id    BYTEA PRIMARY KEY CHECK (length(case_id) = 16),
    step_index BIGINT NOT NULL,
    staff      BYTEA NOT NULL CHECK (length(staff) = 32),
    program    TEXT COLLATE "C",
    is_handled BIGINT NOT NULL CHECK (is_handled IN (0, 1))
);
CREATE INDEX notice_routes_by_program ON notice_routes (program) WHERE program IS NOT NULL;

CREATE TABLE notice_alerts (
    case_id  BYTEA NOT NULL CHECK (length(case_id) = 16),
    key      BYTEA NOT NULL CHECK (length(key) = 32),
    occasion TEXT COLLATE "C" NOT NULL,
    PRIMARY KEY (case_id, key, occasion)
);

CREATE TABLE case_leads (
    fingerprint BYTEA NOT NULL CHECK (length(fingerprint) = 32),
    case_id     BYTEA NOT NULL CHECK (length(case_id) = 16),
    PRIMARY KEY (fingerprint, case_id)
);

CREATE TABLE status_checks (
    id         BIGINT GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY,
    submission BYTEA NOT NULL CHECK (length(submission) = 16)
);

CREATE TABLE status_notices (
    next_index BIGINT NOT NULL
);

CREATE TABLE submission_keys (
    subject BYTEA PRIMARY KEY CHECK (length(subject) = 16),
    epoch   BIGINT CHECK (epoch > 0),
    wrapped BYTEA,
    rowid   BIGINT GENERATED ALWAYS AS IDENTITY UNIQUE,
    CHECK ((epoch IS NULL) = (wrapped IS NULL))
);
CREATE INDEX submission_keys_by_epoch ON submission_keys (epoch) WHERE epoch IS NOT NULL;

CREATE TABLE object_keys (
    object  BYTEA PRIMARY KEY CHECK (length(object) = 16),
    subject BYTEA NOT NULL CHECK (length(subject) = 16),
    wrapped BYTEA NOT NULL
);
CREATE INDEX object_keys_by_subject ON object_keys (subject);

CREATE TABLE files_keys (
    subject BYTEA PRIMARY KEY CHECK (length(subject) = 16),
    epoch   BIGINT CHECK (epoch > 0),
    wrapped BYTEA,
    rowid   BIGINT GENERATED ALWAYS AS IDENTITY UNIQUE,
    CHECK ((epoch IS NULL) = (wrapped IS NULL))
);
CREATE INDEX files_keys_by_epoch ON files_keys (epoch) WHERE epoch IS NOT NULL;

CREATE TABLE token_ids (
    token_id   BYTEA PRIMARY KEY,
    expires_at BIGINT NOT NULL
);
CREATE INDEX token_ids_by_expiry ON token_ids (expires_at);

-- Erasure orders that the keyring has carried out. SQLite keeps this number in the keyring's file header.
CREATE TABLE keyring_state (
    orders_carried_out BIGINT NOT NULL
);

-- Has a row while `attestry migrate` has not finished. The service refuses to start until then.
CREATE TABLE pending_import (
    first_leaf BYTEA NOT NULL -- identifies the log being copied
);

CREATE VIEW uncleared_members AS
    SELECT releases.program, submission FROM releases
    JOIN release_members ON release = releases.id
    JOIN submissions ON submissions.id = submission
    WHERE releases.leaf_index IS NOT NULL AND cleared & purpose = 0;

CREATE FUNCTION sessions_end_with_their_key() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM sessions WHERE thumbprint = NEW.thumbprint;
    RETURN NULL;
END $$;
CREATE TRIGGER sessions_end_with_their_key AFTER UPDATE OF revoked_index ON signing_keys FOR EACH ROW
    WHEN (NEW.revoked_index IS NOT NULL)
    EXECUTE FUNCTION sessions_end_with_their_key();

CREATE FUNCTION identities_end_with_their_person() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM identities WHERE person = NEW.id;
    DELETE FROM invitations WHERE person = NEW.id AND inviter IS NULL AND used_by IS NULL;
    RETURN NULL;
END $$;
CREATE TRIGGER identities_end_with_their_person AFTER UPDATE OF address ON persons FOR EACH ROW
    WHEN (NEW.address IS NULL)
    EXECUTE FUNCTION identities_end_with_their_person();

CREATE FUNCTION identities_end_without_their_person() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM identities WHERE person = OLD.id;
    RETURN NULL;
END $$;
CREATE TRIGGER identities_end_without_their_person AFTER DELETE ON persons FOR EACH ROW
    EXECUTE FUNCTION identities_end_without_their_person();

CREATE FUNCTION flags_end_with_their_file() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM flagged_files WHERE submission = OLD.subject AND sha256 = OLD.sha256;
    RETURN NULL;
END $$;
CREATE TRIGGER flags_end_with_their_file AFTER DELETE ON files FOR EACH ROW
    EXECUTE FUNCTION flags_end_with_their_file();

CREATE FUNCTION status_check_after_statement() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO status_checks (submission) SELECT NEW.id
    WHERE EXISTS (SELECT 1 FROM release_members WHERE submission = NEW.id);
    RETURN NULL;
END $$;
CREATE TRIGGER status_check_after_statement AFTER UPDATE OF said_index ON submissions FOR EACH ROW
    WHEN (NEW.published IS NOT NULL)
    EXECUTE FUNCTION status_check_after_statement();

CREATE FUNCTION status_check_after_erasure() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO status_checks (submission) SELECT NEW.submission
    WHERE EXISTS (SELECT 1 FROM release_members WHERE submission = NEW.submission);
    RETURN NULL;
END $$;
CREATE TRIGGER status_check_after_erasure AFTER UPDATE OF erased_index ON erasures FOR EACH ROW
    EXECUTE FUNCTION status_check_after_erasure();

CREATE FUNCTION status_check_after_case_step() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO status_checks (submission) SELECT submission FROM case_submissions AS concerned
    WHERE case_id = NEW.case_id AND EXISTS (SELECT 1 FROM release_members WHERE submission = concerned.submission);
    RETURN NULL;
END $$;
CREATE TRIGGER status_check_after_case_step AFTER INSERT ON case_history FOR EACH ROW
    WHEN (NEW.state IN ('propagating', 'restored'))
    EXECUTE FUNCTION status_check_after_case_step();

CREATE FUNCTION status_check_after_listing() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO status_checks (submission) SELECT NEW.submission
    WHERE EXISTS (SELECT 1 FROM release_members WHERE submission = NEW.submission);
    RETURN NULL;
END $$;
CREATE TRIGGER status_check_after_listing AFTER INSERT ON held_submissions FOR EACH ROW
    EXECUTE FUNCTION status_check_after_listing();

CREATE FUNCTION status_check_after_hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO status_checks (submission) SELECT DISTINCT submission FROM uncleared_members WHERE program = NEW.program;
    RETURN NULL;
END $$;
CREATE TRIGGER status_check_after_hold AFTER INSERT ON holds FOR EACH ROW
    WHEN (NEW.scope <> 'submissions' OR NEW.of_release IS NOT NULL)
    EXECUTE FUNCTION status_check_after_hold();

CREATE FUNCTION status_check_after_hold_release() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO status_checks (submission) SELECT DISTINCT submission FROM uncleared_members WHERE program = NEW.program;
    RETURN NULL;
END $$;
CREATE TRIGGER status_check_after_hold_release AFTER UPDATE OF released_index ON holds FOR EACH ROW
    EXECUTE FUNCTION status_check_after_hold_release();

-- The two first programs. Their IDs are version 8 UUIDs.
INSERT INTO programs (name, id, clearance_policy, allowed_risk, opened_at)
    SELECT name, set_byte(set_byte(random, 6, 128 + get_byte(random, 6) % 16), 8, 128 + get_byte(random, 8) % 16),
        'standard', risk, extract(epoch FROM now())::bigint
    FROM (VALUES ('operations', 'none-known', uuid_send(gen_random_uuid())), ('main', 'low', uuid_send(gen_random_uuid())))
        AS first (name, risk, random);
INSERT INTO newest_pack (only_row, size) VALUES (1, 0);
INSERT INTO status_notices (next_index) VALUES (0);
INSERT INTO keyring_state (orders_carried_out) VALUES (0);
