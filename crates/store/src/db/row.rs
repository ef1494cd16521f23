//! Rows, and the types that columns are read as.

use std::{ops::Deref, sync::Arc};

use sqlx::{
    ColumnIndex, Error, Row as DriverRow, TypeInfo as _, ValueRef as _, postgres::PgRow,
    sqlite::SqliteRow,
};

/// A row from either engine.
#[derive(Clone)]
pub(crate) struct Row(pub(super) Arc<dyn Columns>);

impl Deref for Row {
    type Target = dyn Columns;

    fn deref(&self) -> &Self::Target {
        &*self.0
    }
}

/// The columns of a driver's row.
pub(crate) trait Columns: Send + Sync + 'static {
    fn position(&self, name: &str) -> Result<usize, Error>;
    fn is_null(&self, column: usize) -> Result<bool, Error>;
    fn integer(&self, column: usize) -> Result<i64, Error>;
    fn text(&self, column: usize) -> Result<&str, Error>;
    fn bytes(&self, column: usize) -> Result<&[u8], Error>;
}

impl dyn Columns {
    /// The value of a column, by position or name.
    pub(crate) fn try_get<'r, T: Column<'r>, I: Index>(&'r self, index: I) -> Result<T, Error> {
        T::read(self, index.position_in(self)?)
    }
}

macro_rules! common_columns {
    () => {
        fn position(&self, name: &str) -> Result<usize, Error> {
            ColumnIndex::<Self>::index(&name, self)
        }

        fn is_null(&self, column: usize) -> Result<bool, Error> {
            Ok(self.try_get_raw(column)?.is_null())
        }

        fn text(&self, column: usize) -> Result<&str, Error> {
            DriverRow::try_get(self, column)
        }

        fn bytes(&self, column: usize) -> Result<&[u8], Error> {
            DriverRow::try_get(self, column)
        }
    };
}

impl Columns for SqliteRow {
    common_columns!();

    fn integer(&self, column: usize) -> Result<i64, Error> {
        DriverRow::try_get(self, column)
    }
}

impl Columns for PgRow {
    common_columns!();

    /// Conditions and small literals have types of their own here.
    fn integer(&self, column: usize) -> Result<i64, Error> {
        let value = self.try_get_raw(column)?;
        match value.type_info().name() {
            "BOOL" => DriverRow::try_get::<bool, _>(self, column).map(i64::from),
            "INT4" => DriverRow::try_get::<i32, _>(self, column).map(i64::from),
            _ => DriverRow::try_get(self, column),
        }
    }
}

/// A column's position or name.
pub(crate) trait Index {
    fn position_in(self, row: &dyn Columns) -> Result<usize, Error>;
}

impl Index for usize {
    fn position_in(self, _: &dyn Columns) -> Result<usize, Error> {
        Ok(self)
    }
}

impl Index for &str {
    fn position_in(self, row: &dyn Columns) -> Result<usize, Error> {
        row.position(self)
    }
}

/// What a column can be read as.
pub(crate) trait Column<'r>: Sized {
    fn read(row: &'r dyn Columns, column: usize) -> Result<Self, Error>;
}

macro_rules! columns {
    ($($type:ty: $getter:ident as $value:ident => $converted:expr;)+) => {$(
        impl<'r> Column<'r> for $type {
            fn read(row: &'r dyn Columns, column: usize) -> Result<Self, Error> {
                let $value = row.$getter(column)?;
                $converted
            }
        }
    )+};
}

columns! {
    i64: integer as value => Ok(value);
    u32: integer as value => narrow(value);
    u8: integer as value => narrow(value);
    bool: integer as value => Ok(value != 0);
    &'r str: text as value => Ok(value);
    String: text as value => Ok(value.to_owned());
    &'r [u8]: bytes as value => Ok(value);
    Vec<u8>: bytes as value => Ok(value.to_vec());
}

fn narrow<T: TryFrom<i64>>(value: i64) -> Result<T, Error> {
    T::try_from(value).map_err(|_| Error::Decode(format!("{value} is out of range").into()))
}

impl<'r, T: Column<'r>> Column<'r> for Option<T> {
    fn read(row: &'r dyn Columns, column: usize) -> Result<Self, Error> {
        if row.is_null(column)? { Ok(None) } else { T::read(row, column).map(Some) }
    }
}

/// What a whole row can be read as.
pub(crate) trait FromRow: Sized + Send + 'static {
    fn from_row(row: &dyn Columns) -> Result<Self, Error>;
}

macro_rules! tuples {
    ($(($($type:ident $column:literal),+))+) => {$(
        impl<$($type: for<'r> Column<'r> + Send + 'static),+> FromRow for ($($type,)+) {
            fn from_row(row: &dyn Columns) -> Result<Self, Error> {
                Ok(($($type::read(row, $column)?,)+))
            }
        }
    )+};
}

tuples! {
    (A 0)
    (A 0, B 1)
    (A 0, B 1, C 2)
    (A 0, B 1, C 2, D 3)
    (A 0, B 1, C 2, D 3, E 4)
    (A 0, B 1, C 2, D 3, E 4, F 5)
    (A 0, B 1, C 2, D 3, E 4, F 5, G 6)
    (A 0, B 1, C 2, D 3, E 4, F 5, G 6, H 7)
    (A 0, B 1, C 2, D 3, E 4, F 5, G 6, H 7, I 8)
    (A 0, B 1, C 2, D 3, E 4, F 5, G 6, H 7, I 8, J 9)
}

/// Implements sqlx's `FromRow` for SQLite, which is part of these records' public interface.
macro_rules! from_sqlite_row {
    ($($type:ty),+) => {$(
        impl sqlx::FromRow<'_, sqlx::sqlite::SqliteRow> for $type {
            fn from_row(row: &sqlx::sqlite::SqliteRow) -> Result<Self, sqlx::Error> {
                <Self as $crate::db::FromRow>::from_row(row)
            }
        }
    )+};
}
pub(crate) use from_sqlite_row;
