//! The named-entity model, run by `attestry-names` as one long-lived child process. Text goes to it
//! through a pipe and nowhere else.

pub use attestry_model_layout as layout;
mod process;

use std::collections::HashMap;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use attestry_scrub::recognize::{Name, Recognizer, RecognizerError};

use self::process::Process;

/// The longest wait for the model to load, or to answer one request.
const TIMEOUT: Duration = Duration::from_secs(120);

/// How long the model is left alone after a failure.
const RETRY_AFTER: Duration = Duration::from_secs(60);

/// Text in one request: about two seconds of work on two cores. A longer line is cut.
const REQUEST_BYTES: usize = 8 << 10;

/// Text whose answers are remembered.
const CACHE_BYTES: usize = 16 << 20;

/// The installed model, if any. Nothing is started until it is asked for names.
#[must_use]
pub fn installed() -> Option<Arc<Model>> {
    Model::find().map(Arc::new)
}

type Progress = Box<dyn Fn(u64) + Send + Sync>;

/// An installed model. Concurrent callers take turns, one request at a time.
pub struct Model {
    name: String,
    folder: PathBuf,
    timeout: Duration,
    cache_bytes: usize,
    state: Mutex<State>,
    failure: Mutex<Option<String>>,
    progress: Mutex<Option<Progress>>,
}

#[derive(Default)]
struct State {
    process: Option<Process>,
    last_failure: Option<(Instant, String)>,
    /// Answers by line. Headers, footers and the second scan of a file repeat most lines.
    cache: HashMap<String, Vec<Name>>,
    cached_bytes: usize,
}

impl Model {
    /// The model in `ATTESTRY_MODEL_DIR` if that is set; otherwise the user's own, or else the one beside this program.
    #[must_use]
    pub fn find() -> Option<Self> {
        [layout::root(), layout::bundled_root()]
            .into_iter()
            .flatten()
            .find_map(|root| Self::under(&root))
    }

    /// The model that is installed under a folder for models.
    #[must_use]
    pub fn under(root: &Path) -> Option<Self> {
        let folder = root.join(layout::SUBFOLDER);
        let name = std::fs::read_to_string(folder.join(layout::MARKER)).ok()?;
        Some(Self {
            name: name.trim().to_owned(),
            folder,
            timeout: TIMEOUT,
            cache_bytes: CACHE_BYTES,
            state: Mutex::default(),
            failure: Mutex::default(),
            progress: Mutex::default(),
        })
    }

    /// Keeps no text after a request, as a service with several users must.
    #[must_use]
    pub fn without_cache(mut self) -> Self {
        self.cache_bytes = 0;
        self
    }

    /// Sets the longest wait for the model to load, or to answer one request.
    #[must_use]
    pub fn with_timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Its name on Hugging Face.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The folder with its files and its program.
    #[must_use]
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// The first error, if there was one. Names may have been missed since.
    #[must_use]
    pub fn failure(&self) -> Option<String> {
        lock(&self.failure).clone()
    }

    /// Calls `progress` with the number of bytes of text read since the last call. Replaces an
    /// earlier callback.
    pub fn on_progress(&self, progress: Box<dyn Fn(u64) + Send + Sync>) {
        *lock(&self.progress) = Some(progress);
    }

    /// Appends the names in some lines, each given with its offset.
    fn request(&self, lines: &[(usize, &str)], names: &mut Vec<Name>) -> Result<(), String> {
        let mut state = lock(&self.state);
        let texts = lines.iter().map(|(_, line)| *line);
        let mut new: Vec<&str> = texts.filter(|line| !state.cache.contains_key(*line)).collect();
        new.sort_unstable();
        new.dedup();
        if !new.is_empty() {
            let answers = self.ask(&mut state, &new)?;
            for (line, answer) in new.into_iter().zip(answers) {
                state.cached_bytes += line.len() + size_of::<(String, Vec<Name>)>();
                state.cache.insert(line.to_owned(), answer);
            }
        }
        for (offset, line) in lines {
            let found = state.cache.get(*line).into_iter().flatten();
            names.extend(found.map(|Name { range, label }| Name {
                range: offset + range.start..offset + range.end,
                label: *label,
            }));
        }
        if state.cached_bytes > self.cache_bytes {
            state.cache.clear();
            state.cached_bytes = 0;
        }
        Ok(())
    }

    /// Asks the process, starting it if needed. A process that fails is stopped.
    fn ask(&self, state: &mut State, lines: &[&str]) -> Result<Vec<Vec<Name>>, String> {
        if let Some((at, error)) = &state.last_failure
            && at.elapsed() < RETRY_AFTER
        {
            return Err(error.clone());
        }
        let process =
            state.process.take().map_or_else(|| Process::start(&self.folder, self.timeout), Ok);
        match process.and_then(|process| Ok((process.ask(lines, self.timeout)?, process))) {
            Ok((answers, process)) => {
                state.process = Some(process);
                Ok(answers)
            }
            Err(error) => {
                state.last_failure = Some((Instant::now(), error.clone()));
                lock(&self.failure).get_or_insert_with(|| error.clone());
                Err(error)
            }
        }
    }
}

impl Recognizer for Model {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        let mut lines = lines(text).peekable();
        let mut names = Vec::new();
        while lines.peek().is_some() {
            let (mut request, mut bytes) = (Vec::new(), 0);
            while let Some(line) = lines.next_if(|(_, line)| bytes + line.len() <= REQUEST_BYTES) {
                bytes += line.1.len();
                request.push(line);
            }
            self.request(&request, &mut names).map_err(RecognizerError)?;
            if let Some(progress) = &*lock(&self.progress) {
                progress(bytes as u64);
            }
        }
        Ok(names)
    }
}

impl fmt::Debug for Model {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Model").field("name", &self.name).finish_non_exhaustive()
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The non-empty lines of a text with their offsets, cut to at most [`REQUEST_BYTES`].
fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut next = 0;
    std::iter::from_fn(move || {
        let rest = text[next..].trim_start_matches('\n');
        let head = &rest[..rest.floor_char_boundary(REQUEST_BYTES)];
        let space = || head.rfind(' ').filter(|_| head.len() < rest.len()).map(|at| at + 1);
        let line = &head[..head.find('\n').or_else(space).unwrap_or(head.len())];
        let start = text.len() - rest.len();
        next = start + line.len();
        (!line.is_empty()).then_some((start, line))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_bounded_and_keep_their_offsets() {
        assert_eq!(lines("\na b\n\nc").collect::<Vec<_>>(), [(1, "a b"), (6, "c")]);
        for piece in ["word ", "é"] {
            let text = piece.repeat(3 * REQUEST_BYTES);
            let cut: Vec<&str> = lines(&text).map(|(_, line)| line).collect();
            assert_eq!(cut.concat(), text);
            assert!(cut.iter().all(|line| line.len() <= REQUEST_BYTES && line.ends_with(piece)));
        }
    }
}
