//! Which files `submit` and `scrub` take from the paths that they are given, and which they leave out: desktop litter,
//! what git ignores, and what `--exclude` names. Whatever is left out is reported.

mod ignore;
mod pattern;

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::FileType,
    path::{Path, PathBuf},
};

use attestry_client::failure::Failure;
use attestry_platform::litter::Litter;
use serde::Serialize;
use unicode_normalization::UnicodeNormalization as _;

use self::{ignore::Rules, pattern::Pattern};
use crate::{Event, Progress, Warning};

/// Paths that a message lists before it counts the rest.
const NAMES_SHOWN: usize = 20;

/// What to leave out, besides desktop litter.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Selection {
    /// Files, folders or .gitignore-style patterns to exclude.
    pub exclude: Vec<String>,
    /// Whether to include the files that git ignores.
    pub include_ignored: bool,
}

/// Something at or below a given path that is not a folder.
#[derive(Debug)]
#[doc(hidden)]
pub struct Entry {
    pub path: PathBuf,
    /// Its path from the parent of the given path, as the file system spells it.
    pub relative: PathBuf,
    pub kind: FileType,
}

/// Why something is left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Reason {
    Excluded,
    Ignored,
    Litter(Litter),
    Output,
}

/// What was left out, over any number of walks.
#[derive(Debug, Default)]
pub struct LeftOut {
    /// Names as in a manifest; a folder's ends in `/`.
    names: BTreeMap<Reason, BTreeSet<String>>,
    /// The values of `--exclude` that matched.
    used: BTreeSet<String>,
}

/// One value of `--exclude`.
struct Exclusion<'a> {
    given: &'a str,
    pattern: Option<Pattern>,
    /// What it names as a path from the current directory.
    path: Option<PathBuf>,
}

impl Selection {
    /// Nothing but litter is left out.
    #[doc(hidden)]
    pub const fn with_ignored() -> Self {
        Self { exclude: Vec::new(), include_ignored: true }
    }

    /// Finds everything at or below `paths`, in the order of its names. A folder keeps its name, hidden files count, and
    /// links are not followed. `output` is the folder that the command writes to.
    #[doc(hidden)]
    pub fn walk(
        &self,
        paths: &[PathBuf],
        output: Option<&Path>,
        left_out: &mut LeftOut,
    ) -> Result<Vec<Entry>, Failure> {
        let exclusions: Vec<Exclusion<'_>> =
            self.exclude.iter().map(|it| Exclusion::of(it)).collect();
        let output = output.and_then(|folder| folder.canonicalize().ok());
        let (mut found, mut skipped) = (Vec::new(), Vec::new());
        for path in paths {
            let unusable = |error: &dyn std::fmt::Display| {
                Failure::usage(format!("{}: {error}", path.display()))
            };
            let top = path.canonicalize().map_err(|error| unusable(&error))?;
            let base = top.parent().unwrap_or(&top);
            let follows_git = !self.include_ignored && top.is_dir();
            // The rules for an entry of each depth.
            let mut rules = vec![if follows_git { Rules::above(&top)? } else { None }];
            let mut entries = walkdir::WalkDir::new(&top).sort_by_file_name().into_iter();
            while let Some(entry) = entries.next() {
                let entry = entry.map_err(|error| unusable(&error))?;
                let (depth, kind, path) = (entry.depth(), entry.file_type(), entry.into_path());
                rules.truncate(depth + 1);
                let outer = rules[depth].as_ref();
                let name = name_of(base, &path);
                let excluding =
                    exclusions.iter().filter(|it| it.matches(&path, &name, kind.is_dir()));
                let excluding: Vec<String> = excluding.map(|it| it.given.to_owned()).collect();
                // A shell's `*` matches litter too; a single path is deliberate.
                let litter = Litter::of(name.rsplit('/').next().unwrap_or(&name));
                let reason = match litter.filter(|_| depth > 0 || paths.len() > 1) {
                    _ if !excluding.is_empty() => Reason::Excluded,
                    Some(litter) => Reason::Litter(litter),
                    None if depth > 0 && output.as_ref() == Some(&path) => Reason::Output,
                    None if outer.is_some_and(|it| it.ignores(&path, kind.is_dir())) => {
                        Reason::Ignored
                    }
                    None if kind.is_dir() => {
                        let inner = if follows_git { Rules::inside(&path, outer)? } else { None };
                        rules.push(inner);
                        continue;
                    }
                    None => {
                        let relative = path.strip_prefix(base).unwrap_or(&path).to_owned();
                        found.push(Entry { path, relative, kind });
                        continue;
                    }
                };
                left_out.used.extend(excluding);
                if kind.is_dir() {
                    entries.skip_current_dir();
                }
                skipped.push((reason, if kind.is_dir() { name + "/" } else { name }));
            }
        }
        let is_any_skipped = !skipped.is_empty();
        for (reason, name) in skipped {
            left_out.names.entry(reason).or_default().insert(name);
        }
        match found.is_empty() {
            true => Err(left_out.no_files(is_any_skipped)),
            false => Ok(found),
        }
    }

    /// Reports what was left out, and warns of exclusions that matched nothing.
    pub(crate) fn report(&self, left_out: &LeftOut, progress: &Progress) {
        progress.emit(Event::Selected(left_out));
        for unused in self.exclude.iter().filter(|given| !left_out.used.contains(*given)) {
            progress.warn(&Warning::UnusedExclusion(unused.clone()));
        }
    }
}

impl<'a> Exclusion<'a> {
    fn of(given: &'a str) -> Self {
        let pattern = composed(given.trim_start_matches("./"));
        // The last name is not resolved: it may be the link that is to be left out.
        let path = std::path::absolute(given)
            .ok()
            .and_then(|path| Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?)));
        Self { given, pattern: Pattern::parse(&pattern).filter(|it| !it.is_negative()), path }
    }

    /// A pattern may begin with the name of the given folder, or inside it.
    fn matches(&self, path: &Path, name: &str, is_folder: bool) -> bool {
        let mut names = [name].into_iter().chain(name.split_once('/').map(|(_, inside)| inside));
        let matches = |pattern: &Pattern| names.any(|name| pattern.matches(name, is_folder, false));
        self.path.as_deref() == Some(path) || self.pattern.as_ref().is_some_and(matches)
    }
}

impl Reason {
    const fn description(self) -> &'static str {
        match self {
            Self::Excluded => "matches --exclude",
            Self::Ignored => "ignored by git",
            Self::Litter(litter) => litter.description(),
            Self::Output => "the --out folder",
        }
    }
}

impl LeftOut {
    /// One line of text for each reason.
    pub fn lines(&self) -> impl Iterator<Item = String> {
        self.names.iter().map(|(reason, names)| {
            let hint =
                if *reason == Reason::Ignored { "; --include-ignored includes it" } else { "" };
            let names: Vec<String> = names.iter().map(|name| printable(name)).collect();
            format!("left out ({}{hint}): {}", reason.description(), some_of(&names, ", "))
        })
    }

    fn no_files(&self, is_any_skipped: bool) -> Failure {
        let lines = self.lines().filter(|_| is_any_skipped);
        let reasons: String = lines.map(|line| format!("\n  {line}")).collect();
        Failure::usage(format!("there are no files at the given paths{reasons}"))
    }
}

impl Serialize for LeftOut {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let all = self.names.iter().flat_map(|(reason, names)| {
            names
                .iter()
                .map(|name| serde_json::json!({ "path": name, "reason": reason.description() }))
        });
        serializer.collect_seq(all)
    }
}

/// The first items of a list, and how many more there are.
#[doc(hidden)]
pub fn some_of(items: &[String], separator: &str) -> String {
    let shown = items[..items.len().min(NAMES_SHOWN)].join(separator);
    match items.len().saturating_sub(NAMES_SHOWN) {
        0 => shown,
        more => format!("{shown}{separator}and {more} more"),
    }
}

/// A name with its control characters escaped, for a terminal.
#[doc(hidden)]
pub fn printable(name: &str) -> String {
    let escaped =
        |it: char| if it.is_control() { it.escape_debug().collect() } else { it.to_string() };
    name.chars().map(escaped).collect()
}

/// A path below `base` as a manifest names it: `/` between names, NFC.
#[doc(hidden)]
pub fn name_of(base: &Path, path: &Path) -> String {
    let below = path.strip_prefix(base).unwrap_or(path);
    let names: Vec<String> = below.iter().map(|name| composed(&name.to_string_lossy())).collect();
    names.join("/")
}

fn composed(text: &str) -> String {
    text.nfc().collect()
}

#[cfg(test)]
mod tests;
