//! Links the extension as an example. Examples are built with the tests, so `tests/run` can install it without a second build.

extern crate attestry_native;
