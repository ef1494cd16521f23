-- The text in files. A word or a mark is 47 bits of a keyed fingerprint.

-- One row for each submission that has files.
CREATE TABLE texts (
    number  INTEGER PRIMARY KEY,
    version INTEGER NOT NULL DEFAULT 1, -- grows with every change to its files
    is_due  INTEGER NOT NULL DEFAULT 1, -- whether this version is still to be read
    unread  INTEGER NOT NULL DEFAULT 0, -- files that could not be read in full
    program TEXT -- only where there are such files
) STRICT;
CREATE INDEX texts_due ON texts (number) WHERE is_due;
CREATE INDEX texts_unread ON texts (number) WHERE unread > 0;

-- As `terms`, but ordered by block: a submission is written to and erased from few pages, and no second index is
-- needed. A search looks into every block.
CREATE TABLE words (
    block   INTEGER NOT NULL,
    word    INTEGER NOT NULL,
    members INTEGER NOT NULL CHECK (members <> 0),
    PRIMARY KEY (block, word)
) STRICT, WITHOUT ROWID;

-- The similarity sketch of each file.
CREATE TABLE marks (
    mark   INTEGER NOT NULL,
    number INTEGER NOT NULL,
    file   INTEGER NOT NULL, -- counted within the submission
    PRIMARY KEY (mark, number, file)
) STRICT, WITHOUT ROWID;
CREATE INDEX marks_of_submission ON marks (number);

-- The files of earlier submissions are read in the background.
INSERT INTO texts (number) SELECT number FROM submissions;
