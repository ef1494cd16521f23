//! Small shared cells.

use std::sync::{MutexGuard, PoisonError};

/// A mutex that ignores poisoning: what it protects is a cache or a setting.
pub(crate) struct Mutex<T>(std::sync::Mutex<T>);

impl<T> Mutex<T> {
    pub(crate) const fn new(value: T) -> Self {
        Self(std::sync::Mutex::new(value))
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// An optional collaborator that is configured after its domain was built.
pub(crate) struct Slot<T>(Mutex<Option<T>>);

impl<T: Clone> Slot<T> {
    pub(crate) const fn new() -> Self {
        Self(Mutex::new(None))
    }

    pub(crate) fn set(&self, value: Option<T>) {
        *self.0.lock() = value;
    }

    pub(crate) fn get(&self) -> Option<T> {
        self.0.lock().clone()
    }
}
