-- Submissions are stored in the order of their arrival, so recent ones share pages. Only the index of IDs is in random order.
-- The program copies the rows in pages, and the next step finishes the copy.
DROP INDEX submissions_by_owner;
DROP INDEX submissions_undecided;
DROP INDEX submissions_by_program;
DROP INDEX submissions_due;
DROP INDEX submissions_case_due;
DROP INDEX submissions_kept;
DROP INDEX submissions_unscanned;
DROP INDEX submissions_waiting;
DROP INDEX submissions_sent_back;
DROP INDEX submissions_cleared;
DROP TRIGGER status_check_after_statement;
DROP INDEX submissions_at;
DROP INDEX submissions_quarantined;

-- Views and other tables' triggers keep the name, and so refer to the new table.
PRAGMA legacy_alter_table = ON;
ALTER TABLE submissions RENAME TO unordered_submissions;
PRAGMA legacy_alter_table = OFF;
CREATE INDEX unordered_submissions_by_arrival ON unordered_submissions (opened_index);

CREATE TABLE submissions (
    id BLOB PRIMARY KEY CHECK (length(id) = 16),
    owner BLOB NOT NULL CHECK (length(owner) = 32),
    opened_index INTEGER NOT NULL,
    withdrawn INTEGER NOT NULL DEFAULT 0 CHECK (withdrawn IN (0, 1)),
    program TEXT NOT NULL DEFAULT 'main',
    said_index INTEGER NOT NULL DEFAULT 0,
    attested INTEGER NOT NULL DEFAULT 0 CHECK (attested BETWEEN 0 AND 127),
    attested_index INTEGER,
    review_index INTEGER,
    review_accepted INTEGER CHECK (review_accepted IN (0, 1)),
    reviewer BLOB CHECK (length(reviewer) = 32),
    cleared INTEGER NOT NULL DEFAULT 0 CHECK (cleared BETWEEN 0 AND 7),
    published TEXT,
    published_purposes INTEGER NOT NULL DEFAULT 0 CHECK (published_purposes BETWEEN 0 AND 7),
    decision_due INTEGER NOT NULL DEFAULT 0 CHECK (decision_due IN (0, 1)),
    scan_index INTEGER,
    quarantined INTEGER NOT NULL DEFAULT 0,
    ordered_index INTEGER,
    erased_index INTEGER,
    case_due INTEGER NOT NULL DEFAULT 0 CHECK (case_due IN (0, 1)),
    kept_from INTEGER NOT NULL DEFAULT 0
) STRICT;

-- Each index ends with the ID, which queries select and sort by.
CREATE INDEX submissions_by_owner ON submissions (owner, opened_index, id);
CREATE INDEX submissions_undecided ON submissions (opened_index, id) WHERE decision_due = 1;
CREATE INDEX submissions_by_program ON submissions (program, opened_index, id);
CREATE INDEX submissions_due ON submissions (opened_index, id) WHERE published IS NOT CASE
    WHEN erased_index IS NOT NULL THEN 'erased'
    WHEN withdrawn = 1 THEN 'withdrawn'
    WHEN published IS NULL AND cleared = 0 THEN NULL
    WHEN quarantined > 0 THEN 'quarantined'
    WHEN cleared <> 0 THEN 'cleared'
    ELSE 'uncleared' END
  OR (published = 'cleared' AND published_purposes <> cleared);
CREATE INDEX submissions_case_due ON submissions (opened_index, id) WHERE case_due = 1;
CREATE INDEX submissions_kept ON submissions (program, kept_from, id) WHERE ordered_index IS NULL;
CREATE INDEX submissions_unscanned ON submissions (opened_index, id) WHERE
    attested = 127 AND withdrawn = 0 AND ordered_index IS NULL AND attested_index > coalesce(scan_index, -1);
CREATE INDEX submissions_waiting ON submissions (program, opened_index, id) WHERE
    attested = 127 AND withdrawn = 0 AND ordered_index IS NULL AND (review_index IS NULL OR review_index < attested_index);
CREATE INDEX submissions_sent_back ON submissions (program, opened_index, id) WHERE
    review_accepted = 0 AND withdrawn = 0 AND ordered_index IS NULL AND review_index > attested_index;
CREATE INDEX submissions_cleared ON submissions (program, opened_index, id) WHERE cleared <> 0 AND withdrawn = 0;
CREATE TRIGGER status_check_after_statement AFTER UPDATE OF said_index ON submissions
WHEN new.published IS NOT NULL AND EXISTS (SELECT 1 FROM release_members WHERE submission = new.id)
BEGIN
    INSERT INTO status_checks (submission) VALUES (new.id);
END;
CREATE INDEX submissions_at ON submissions (program, CASE
     WHEN erased_index IS NOT NULL OR ordered_index IS NOT NULL THEN 'erased'
     WHEN quarantined > 0 THEN 'quarantined'
     WHEN withdrawn = 1 THEN 'withdrawn'
     WHEN cleared <> 0 THEN 'cleared'
     WHEN review_index > coalesce(attested_index, -1) THEN iif(review_accepted = 1, 'reviewed', 'sent-back')
     WHEN attested = 127 THEN 'attested'
     ELSE 'received' END, opened_index,
    erased_index, ordered_index, quarantined, withdrawn, cleared, review_index, attested_index, review_accepted, attested, id);
CREATE INDEX submissions_quarantined ON submissions (id) WHERE quarantined > 0 AND erased_index IS NULL;
