-- What contractors declared about the submissions that a release was the first to have, counted once and never again.
CREATE TABLE answer_counts (
    release BYTEA PRIMARY KEY CHECK (length(release) = 16),
    members BYTEA NOT NULL, -- submission IDs of 16 bytes, group after group
    counts  BYTEA NOT NULL  -- the groups, as JSON
);
