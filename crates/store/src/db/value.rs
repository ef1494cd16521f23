//! Parameters. Both schemas have only three column types, and a boolean is the integer 0 or 1.

/// A typed value; `None` is NULL. PostgreSQL needs the type of a NULL too.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Value {
    Integer(Option<i64>),
    Text(Option<String>),
    Bytes(Option<Vec<u8>>),
}

/// What can be a parameter.
pub(crate) trait Parameter {
    /// NULL, with this type.
    fn null() -> Value;

    fn into_value(self) -> Value;
}

macro_rules! parameters {
    ($variant:ident: $($type:ty),+) => {$(
        impl Parameter for $type {
            fn null() -> Value {
                Value::$variant(None)
            }

            fn into_value(self) -> Value {
                Value::$variant(Some(self.into()))
            }
        }
    )+};
}

parameters!(Integer: i64, i32, u32, u16, u8, bool);
parameters!(Text: String, &str);
parameters!(Bytes: Vec<u8>, &[u8]);

impl<T: Parameter> Parameter for Option<T> {
    fn null() -> Value {
        T::null()
    }

    fn into_value(self) -> Value {
        self.map_or_else(T::null, T::into_value)
    }
}

impl<T: Parameter + Clone> Parameter for &T {
    fn null() -> Value {
        T::null()
    }

    fn into_value(self) -> Value {
        T::clone(self).into_value()
    }
}
