-- Earlier statements are indexed again in the background, for the names that follow a label, as in "client: Acme".
UPDATE progress SET next = 0, last_leaf = NULL;
