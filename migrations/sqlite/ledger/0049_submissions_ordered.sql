-- Finishes the copy that the step before prepared.
INSERT INTO submissions SELECT * FROM unordered_submissions
WHERE opened_index > coalesce((SELECT opened_index FROM submissions ORDER BY rowid DESC LIMIT 1), -1)
ORDER BY opened_index;

DROP TABLE unordered_submissions;
