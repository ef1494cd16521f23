-- Whole sketches, with the position of each mark, so that an edited copy can be told from a shared template.

DROP TABLE marks;

CREATE TABLE sketches (
    sketch INTEGER PRIMARY KEY,
    number INTEGER NOT NULL, -- the submission
    file   INTEGER NOT NULL, -- 47 bits of the file's term
    body   BLOB    NOT NULL -- its marks, eight bytes each, big-endian
) STRICT;
CREATE INDEX sketches_of_submission ON sketches (number, file);

-- The first marks of each sketch, without their positions.
CREATE TABLE marks (
    mark   INTEGER NOT NULL,
    sketch INTEGER NOT NULL,
    PRIMARY KEY (mark, sketch)
) STRICT, WITHOUT ROWID;

UPDATE texts SET version = version + 1, is_due = 1;
