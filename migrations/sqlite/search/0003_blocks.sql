-- Most words of a statement are those of every other one. So a row stands for a term in a block of 64 submissions, with a
-- bit for each: what everybody says takes a 64th of the rows. A block is eight bytes, big-endian: with its term it is
-- long enough to look for in the files once it was forgotten.

DELETE FROM progress;
DROP TABLE terms;
DROP TABLE submissions;

-- Numbered in the order in which they came. The ids of what was forgotten stay: the log has them, and a list may go on
-- after one.
CREATE TABLE submissions (
    number INTEGER PRIMARY KEY,
    id     BLOB NOT NULL UNIQUE CHECK (length(id) = 16)
) STRICT;

CREATE TABLE terms (
    term    BLOB    NOT NULL CHECK (length(term) = 16),
    block   BLOB    NOT NULL CHECK (length(block) = 8), -- number / 64
    members INTEGER NOT NULL CHECK (members <> 0), -- bit number % 64 of each submission that has the term
    PRIMARY KEY (term, block)
) STRICT, WITHOUT ROWID;
CREATE INDEX terms_of_block ON terms (block);
