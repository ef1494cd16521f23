-- What contractors declared about the submissions that a release was the first to have, counted once and never again.
CREATE TABLE answer_counts (
    release BLOB PRIMARY KEY CHECK (length(release) = 16),
    members BLOB NOT NULL, -- submission IDs of 16 bytes, group after group
    counts  BLOB NOT NULL  -- the groups, as JSON
) STRICT;
