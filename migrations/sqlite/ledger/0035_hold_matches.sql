-- A hold by search also covers what matches its keywords later. `matched_index` is the position of the service's
-- record of the match; NULL for a submission that the hold names itself.
ALTER TABLE held_submissions ADD COLUMN matched_index INTEGER;

CREATE INDEX held_submissions_by_hold ON held_submissions (hold, submission);
