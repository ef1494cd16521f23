-- Whether contractors and portals may upload files that are not anonymized yet.
ALTER TABLE programs ADD COLUMN allows_originals INTEGER NOT NULL DEFAULT 1 CHECK (allows_originals IN (0, 1));
