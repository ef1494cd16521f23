-- Whether work that the second reader recognized, or did not read, waits for a legal officer's approval.
ALTER TABLE programs ADD COLUMN requires_approval BIGINT NOT NULL DEFAULT 0 CHECK (requires_approval IN (0, 1));
