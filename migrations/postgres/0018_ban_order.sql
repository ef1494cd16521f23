-- An erasure writes its marks in the order of the table, which is random in this index. Only lifting a ban used it.
DROP INDEX banned_marks_by_ban;
