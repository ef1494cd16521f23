-- Whether a released submission is recalled or only suspended can change while its status and purposes do not.

-- Released submissions whose published status has to be compared with what holds now. A row goes once that is done.
CREATE TABLE status_checks (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    submission BLOB    NOT NULL CHECK (length(submission) = 16)
) STRICT;

-- Members of releases that are not cleared for the purpose of the release.
CREATE VIEW uncleared_members AS
    SELECT releases.program, submission FROM releases
    CROSS JOIN release_members ON release = releases.id
    CROSS JOIN submissions ON submissions.id = submission
    WHERE releases.leaf_index IS NOT NULL AND cleared & purpose = 0;

INSERT INTO status_checks (submission)
    SELECT submission FROM uncleared_members
    UNION SELECT submission FROM erasures WHERE submission IN (SELECT submission FROM release_members);

-- Consent changes with what the contractor says.
CREATE TRIGGER status_check_after_statement AFTER UPDATE OF said_index ON submissions
WHEN new.published IS NOT NULL AND EXISTS (SELECT 1 FROM release_members WHERE submission = new.id)
BEGIN
    INSERT INTO status_checks (submission) VALUES (new.id);
END;

CREATE TRIGGER status_check_after_erasure AFTER UPDATE OF erased_index ON erasures
WHEN EXISTS (SELECT 1 FROM release_members WHERE submission = new.submission)
BEGIN
    INSERT INTO status_checks (submission) VALUES (new.submission);
END;

CREATE TRIGGER status_check_after_case_step AFTER INSERT ON case_history
WHEN new.state IN ('propagating', 'restored')
BEGIN
    INSERT INTO status_checks (submission) SELECT submission FROM case_submissions AS concerned
    WHERE case_id = new.case_id AND EXISTS (SELECT 1 FROM release_members WHERE submission = concerned.submission);
END;

-- A hold changes the status of what is cleared by itself; of what is not, only whether it is recalled.
CREATE TRIGGER status_check_after_listing AFTER INSERT ON held_submissions
WHEN EXISTS (SELECT 1 FROM release_members WHERE submission = new.submission)
BEGIN
    INSERT INTO status_checks (submission) VALUES (new.submission);
END;

CREATE TRIGGER status_check_after_hold AFTER INSERT ON holds
WHEN new.scope <> 'submissions' OR new.of_release IS NOT NULL
BEGIN
    INSERT INTO status_checks (submission) SELECT DISTINCT submission FROM uncleared_members WHERE program = new.program;
END;

CREATE TRIGGER status_check_after_hold_release AFTER UPDATE OF released_index ON holds
BEGIN
    INSERT INTO status_checks (submission) SELECT DISTINCT submission FROM uncleared_members WHERE program = new.program;
END;

-- Consumers have been notified of every status before this position. One row.
CREATE TABLE status_notices (
    next_index INTEGER NOT NULL
) STRICT;

INSERT INTO status_notices SELECT coalesce(max(leaf_index) + 1, 0) FROM entries;
