-- Ledger step 35 in ../sqlite, where the column is explained.
ALTER TABLE held_submissions ADD COLUMN matched_index BIGINT;

CREATE INDEX held_submissions_by_hold ON held_submissions (hold, submission);
