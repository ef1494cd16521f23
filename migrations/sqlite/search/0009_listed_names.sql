-- Earlier statements are indexed again in the background, for the names that an answer joins with "and".
UPDATE progress SET next = 0, last_leaf = NULL;
