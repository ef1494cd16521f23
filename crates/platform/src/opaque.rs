//! A field type that shortens compilation.

use std::{borrow::Borrow, ops::Deref};

/// Owns a `T`, and hides its fields from the compiler's proofs of `Send` and `Sync`.
///
/// For every future that holds a reference to a struct, rustc proves these traits again by visiting each type that the
/// struct contains. For the service, that is thousands of types, several times per handler. A trait object ends the
/// visit, so the proof for `T` is made once, in [`Opaque::new`]. Each access costs one virtual call.
pub struct Opaque<T>(Box<dyn Borrow<T> + Send + Sync>);

impl<T: Send + Sync + 'static> Opaque<T> {
    #[must_use]
    pub fn new(value: T) -> Self {
        Self(Box::new(value))
    }
}

impl<T> Deref for Opaque<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).borrow()
    }
}
