-- A text is late if clearance decisions about other submissions may have been made without it, because its read was
-- slow or had failed. It is compared with them once it is indexed.
ALTER TABLE texts ADD COLUMN is_late INTEGER NOT NULL DEFAULT 0;
CREATE INDEX texts_late ON texts (number) WHERE is_late;
