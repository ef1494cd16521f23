//! A rule's regular expression, compiled on first use. A typical document triggers a few dozen of
//! several hundred rules.

use std::sync::{Arc, OnceLock};

use regex::{Regex, RegexBuilder};

use super::Trouble;

/// Most bytes of a compiled pattern.
const MAX_PATTERN_BYTES: usize = 4 << 20;

/// Clones share the compiled form.
#[derive(Clone, Debug)]
pub(crate) struct Pattern(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    source: String,
    compiled: OnceLock<Result<Regex, regex::Error>>,
    minimum_len: OnceLock<usize>,
}

impl Pattern {
    pub(crate) fn new(source: String) -> Self {
        Self(Arc::new(Shared { source, compiled: OnceLock::new(), minimum_len: OnceLock::new() }))
    }

    pub(crate) fn source(&self) -> &str {
        &self.0.source
    }

    /// `None` only if [`Self::check`] fails.
    pub(crate) fn regex(&self) -> Option<&Regex> {
        self.compiled().as_ref().ok()
    }

    /// The length of the shortest match, in bytes.
    pub(crate) fn minimum_len(&self) -> usize {
        *self.0.minimum_len.get_or_init(|| {
            let parsed = regex_syntax::parse(self.source()).ok();
            parsed.and_then(|hir| hir.properties().minimum_len()).unwrap_or(0)
        })
    }

    /// Compiles the pattern now.
    pub(super) fn check(&self) -> Result<(), Trouble> {
        match self.compiled() {
            Ok(regex) if regex.is_match("") => Err(Trouble::MatchesEmpty),
            Ok(_) => Ok(()),
            Err(error) => Err(Trouble::Pattern { message: error.to_string().into() }),
        }
    }

    #[cfg(test)]
    pub(crate) fn is_compiled(&self) -> bool {
        self.0.compiled.get().is_some()
    }

    fn compiled(&self) -> &Result<Regex, regex::Error> {
        let compile = || RegexBuilder::new(self.source()).size_limit(MAX_PATTERN_BYTES).build();
        self.0.compiled.get_or_init(compile)
    }
}
