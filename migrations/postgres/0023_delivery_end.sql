-- When the service had sent all of a download, in Unix seconds.
ALTER TABLE deliveries ADD COLUMN ended_at BIGINT;

-- An incomplete record now decides who is asked to delete, and a restore may have lost part of an earlier one.
DELETE FROM delivered_members WHERE (release, download) IN (SELECT release, download FROM deliveries WHERE is_complete = 0);
DELETE FROM deliveries WHERE is_complete = 0;
