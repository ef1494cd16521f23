//! An installed name model whose answers are kept in a file, so that scoring again costs nothing.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::Mutex;

use attestry_scrub::recognize::{Label, Name, Recognizer, RecognizerError};

#[derive(Debug)]
pub(crate) struct Model(Mutex<State>);

#[derive(Debug)]
struct State {
    child: Child,
    output: BufReader<ChildStdout>,
    /// The program's answer by line.
    answers: BTreeMap<String, String>,
    has_failed: bool,
}

impl Model {
    pub(crate) fn start(folder: &Path, cache: Option<&Path>) -> Result<Self, Box<dyn Error>> {
        let mut command = Command::new(folder.join("attestry-names"));
        command.arg("serve").arg(folder).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn()?;
        let mut output = BufReader::new(child.stdout.take().ok_or("no pipe")?);
        output.read_line(&mut String::new())?;
        let answers = match cache.filter(|path| path.exists()) {
            Some(path) => serde_json::from_slice(&std::fs::read(path)?)?,
            None => BTreeMap::new(),
        };
        Ok(Self(Mutex::new(State { child, output, answers, has_failed: false })))
    }

    /// Ends the program and saves its answers. Fails if any request did.
    pub(crate) fn finish(&self, cache: Option<&Path>) -> Result<(), Box<dyn Error>> {
        let mut state = self.0.lock().map_err(|error| error.to_string())?;
        if !state.child.wait()?.success() || state.has_failed {
            return Err("the model failed".into());
        }
        if let Some(path) = cache {
            std::fs::write(path, serde_json::to_vec(&state.answers)?)?;
        }
        Ok(())
    }
}

impl State {
    fn names(&mut self, text: &str) -> Option<Vec<Name>> {
        let is_new = |line: &&str| !line.is_empty() && !self.answers.contains_key(*line);
        let new: Vec<&str> = text.split('\n').filter(is_new).collect();
        if !new.is_empty() {
            writeln!(self.child.stdin.as_mut()?, "{}\n", new.join("\n")).ok()?;
        }
        for line in new {
            let mut answer = String::new();
            self.output.read_line(&mut answer).ok().filter(|bytes| *bytes > 0)?;
            self.answers.insert(line.to_owned(), answer);
        }
        let (mut names, mut offset) = (Vec::new(), 0);
        for line in text.split('\n') {
            for span in self.answers.get(line).into_iter().flat_map(|it| it.split_whitespace()) {
                let mut fields = span.split(',');
                let mut at = || Some(offset + fields.next()?.parse::<usize>().ok()?);
                let range = at()?..at()?;
                let label = match fields.next()? {
                    "PER" => Label::Person,
                    "ORG" => Label::Organization,
                    _ => Label::Place,
                };
                names.push(Name { range, label });
            }
            offset += line.len() + 1;
        }
        Some(names)
    }
}

impl Recognizer for Model {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        let mut state = self.0.lock().map_err(|error| RecognizerError(error.to_string()))?;
        let names = state.names(text);
        state.has_failed |= names.is_none();
        names.ok_or_else(|| RecognizerError("no answer".to_owned()))
    }
}
