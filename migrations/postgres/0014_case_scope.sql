-- Copies of content that a claim quarantines are flagged too.
ALTER TABLE flagged_files DROP CONSTRAINT flagged_files_flag_check,
    ADD CONSTRAINT flagged_files_flag_check CHECK (flag IN ('duplicate', 'erased-content', 'disputed-content'));

CREATE INDEX submissions_quarantined ON submissions (id) WHERE quarantined > 0 AND erased_index IS NULL;

-- Releases that have a submission of a case, but none of the files that the case names.
CREATE TABLE spared_releases (
    case_id    BYTEA NOT NULL CHECK (length(case_id) = 16),
    submission BYTEA NOT NULL CHECK (length(submission) = 16),
    release    BYTEA NOT NULL CHECK (length(release) = 16),
    PRIMARY KEY (case_id, submission, release)
);

-- Old versions of cleared work whose recipients were last told to preserve them because of a legal hold.
CREATE TABLE deferred_copies (
    submission BYTEA NOT NULL CHECK (length(submission) = 16),
    release    BYTEA NOT NULL CHECK (length(release) = 16),
    PRIMARY KEY (submission, release)
);
