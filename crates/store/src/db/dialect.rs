//! Shared queries are standard SQL with SQLite's placeholders and planner hints, which are rewritten for PostgreSQL.
//!
//! | Written | On PostgreSQL |
//! | --- | --- |
//! | `?`, `?2` | `$1`, `$2` |
//! | `x''` | an empty `bytea` |
//! | `CROSS JOIN … ON` | `JOIN … ON`; sessions keep the written join order |
//! | `INDEXED BY name`, `+column` | no hint |
//!
//! The PostgreSQL schema defines `iif`, `instr` and `hex`. Flags are integers on both engines, so a query compares them
//! (`locked = 1`) and stores a condition with `iif(condition, 1, 0)`.

use sqlx::{AssertSqlSafe, SqlSafeStr as _, SqlStr};

fn is_word(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

/// SQLite compiles a statement again for every run if its limit is a plain parameter.
pub(super) fn for_sqlite(sql: SqlStr) -> SqlStr {
    match sql.as_str().contains("LIMIT ?") {
        true => AssertSqlSafe(sql.as_str().replace("LIMIT ?", "LIMIT 0 + ?")).into_sql_str(),
        false => sql,
    }
}

pub(super) fn for_postgres(sql: &str) -> String {
    rewrite(sql, true, &mut |number| format!("${number}"))
}

/// Replaces each parameter, given its number, and removes comments.
pub(super) fn with_parameters(sql: &str, mut replace: impl FnMut(usize) -> String) -> String {
    rewrite(sql, false, &mut replace)
}

fn rewrite(sql: &str, is_for_postgres: bool, parameter: &mut dyn FnMut(usize) -> String) -> String {
    let mut rewritten = String::with_capacity(sql.len() + sql.len() / 2);
    let (mut rest, mut highest) = (sql, 0_usize);
    while let Some(first) = rest.chars().next() {
        let after = &rest[first.len_utf8()..];
        rest = match first {
            '?' => {
                let after_digits = after.trim_start_matches(|it: char| it.is_ascii_digit());
                let digits = &after[..after.len() - after_digits.len()];
                // Without digits, SQLite takes the next number after the highest so far.
                let number = digits.parse().unwrap_or(highest + 1);
                highest = highest.max(number);
                rewritten += &parameter(number);
                after_digits
            }
            '\'' => {
                let (literal, after) =
                    rest.split_at(after.find('\'').map_or(rest.len(), |end| end + 2));
                rewritten.push_str(literal);
                after
            }
            '-' if after.starts_with('-') => after.find('\n').map_or("", |end| &after[end..]),
            '+' if is_for_postgres && after.starts_with(|it: char| it.is_ascii_alphabetic()) => {
                after
            }
            _ if is_for_postgres && is_word(first) => word(rest, &mut rewritten),
            _ => {
                rewritten.push(first);
                after
            }
        };
    }
    rewritten
}

/// Rewrites the word that `sql` starts with, and returns what follows it.
fn word<'s>(sql: &'s str, rewritten: &mut String) -> &'s str {
    let after = sql.trim_start_matches(is_word);
    match &sql[..sql.len() - after.len()] {
        "CROSS" => after.trim_start(),
        "INDEXED" => {
            let name = after.trim_start().trim_start_matches("BY").trim_start();
            name.trim_start_matches(is_word)
        }
        "x" if after.starts_with("''") => {
            rewritten.push_str("''::bytea");
            &after[2..]
        }
        word => {
            rewritten.push_str(word);
            after
        }
    }
}

#[cfg(test)]
mod tests {
    use super::for_postgres;

    #[test]
    fn placeholders_get_the_numbers_that_sqlite_gives_them() {
        assert_eq!(for_postgres("VALUES (?,?),(?,?)"), "VALUES ($1,$2),($3,$4)");
        assert_eq!(for_postgres("?2 ?1 ? ?12 ?"), "$2 $1 $3 $12 $13");
    }

    #[test]
    fn planner_hints_are_dropped() {
        assert_eq!(
            for_postgres("FROM a INDEXED BY a_by_b\n CROSS JOIN b ON +id > size + 1"),
            "FROM a \n JOIN b ON id > size + 1"
        );
    }

    #[test]
    fn literals_are_kept_and_comments_ignored() {
        assert_eq!(
            for_postgres("'CROSS ?' = 'it''s +json' -- isn't ?\n AND files <> x'' AND max = ?"),
            "'CROSS ?' = 'it''s +json' \n AND files <> ''::bytea AND max = $1"
        );
    }
}
