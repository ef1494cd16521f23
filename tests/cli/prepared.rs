//! What many tests begin with, made once in a run: each goes on with a copy of its own.
//!
//! All copies are one log with the same keys. A test that needs two logs makes the other one anew.

use std::sync::OnceLock;

use crate::cli::{kept::Kept, scene::Scene};

/// A scene that is made when it is first asked for, with what is known about it.
pub struct Prepared<T>(OnceLock<Left<T>>);

/// What the scene left.
struct Left<T> {
    directory: Kept,
    settings: Vec<String>,
    known: T,
}

impl<T: Clone> Prepared<T> {
    pub const fn new() -> Self {
        Self(OnceLock::new())
    }

    /// A copy that runs a service of its own; `make` is called by the first test that comes.
    pub fn copy(&self, make: impl FnOnce() -> (Scene, T)) -> (Scene, T) {
        let left = self.0.get_or_init(|| {
            let (scene, known) = make();
            let (directory, settings) = scene.killed();
            Left { directory: Kept::of(directory.path()), settings, known }
        });
        (Scene::resumed(left.directory.copy(), left.settings.clone()), left.known.clone())
    }
}
