-- A recipient may have a text of their own, in the place of that of the program. Versions are counted through all
-- texts of a program, so an acceptance names one text by its version.
ALTER TABLE agreements ADD COLUMN recipient BLOB CHECK (length(recipient) = 32); -- their key now; NULL: everybody
CREATE INDEX agreements_by_recipient ON agreements (recipient, program, version);
