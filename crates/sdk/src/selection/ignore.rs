//! Which files of a work tree git ignores, by the repository's own rules (gitignore(5)): every `.gitignore` from its root
//! down, then `info/exclude`. Tracked files are never ignored.
//!
//! A user's global ignore file is not read, so that a folder gives the same files on every machine and in the browser.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    path::{Path, PathBuf},
    rc::Rc,
};

use attestry_client::failure::Failure;

use super::pattern::Pattern;

/// The ignore rules that apply inside one folder.
#[derive(Clone)]
pub(super) struct Rules {
    repository: Rc<Repository>,
    /// Patterns with the folder that they are relative to, lowest precedence first.
    lists: Vec<Rc<(PathBuf, Vec<Pattern>)>>,
    /// Whether the folder itself is ignored; no pattern brings back what is inside it.
    is_ignored: bool,
}

struct Repository {
    root: PathBuf,
    tracked: BTreeSet<String>,
    ignores_case: bool,
}

impl Rules {
    /// The rules that a folder inherits from a repository above it. A folder that is itself ignored was asked for by
    /// name, so it inherits none.
    pub(super) fn above(folder: &Path) -> Result<Option<Self>, Failure> {
        let parents: Vec<&Path> = folder.ancestors().skip(1).collect();
        let root = parents.iter().position(|parent| git_directory(parent).is_some());
        let Some(root) = root.filter(|_| git_directory(folder).is_none()) else { return Ok(None) };
        let mut rules = None;
        for parent in parents[..=root].iter().rev() {
            rules = Self::inside(parent, rules.as_ref())?;
        }
        Ok(rules.filter(|rules| !rules.matches(folder, true)))
    }

    /// The rules inside a folder, given those of its parent.
    pub(super) fn inside(folder: &Path, parent: Option<&Self>) -> Result<Option<Self>, Failure> {
        let mut rules = match (git_directory(folder), parent) {
            (Some(git), _) => Self::of_repository(folder, &git)?,
            (None, Some(parent)) if !folder.ends_with(".git") => {
                Self { is_ignored: parent.matches(folder, true), ..parent.clone() }
            }
            (None, _) => return Ok(None),
        };
        rules.add(folder, &folder.join(".gitignore"))?;
        Ok(Some(rules))
    }

    /// Whether a file or folder directly inside is ignored, with all that it holds.
    pub(super) fn ignores(&self, path: &Path, is_folder: bool) -> bool {
        if path.ends_with(".git") || !self.matches(path, is_folder) {
            return false;
        }
        let Repository { root, tracked, .. } = &*self.repository;
        let name = super::name_of(root, path);
        let below = format!("{name}/");
        let holds_tracked = tracked.range(below.clone()..).next();
        !tracked.contains(&name) && !holds_tracked.is_some_and(|next| next.starts_with(&below))
    }

    fn matches(&self, path: &Path, is_folder: bool) -> bool {
        let ignores_case = self.repository.ignores_case;
        let verdict = self.lists.iter().rev().find_map(|list| {
            let name = super::name_of(&list.0, path);
            list.1.iter().rfind(|pattern| pattern.matches(&name, is_folder, ignores_case))
        });
        self.is_ignored || verdict.is_some_and(|pattern| !pattern.is_negative())
    }

    fn of_repository(root: &Path, git: &Path) -> Result<Self, Failure> {
        // A linked work tree has its own index, and shares the rest.
        let common = linked(git, &git.join("commondir"), "").unwrap_or_else(|| git.to_owned());
        let config = read(&common.join("config"))?.unwrap_or_default();
        let settings =
            String::from_utf8_lossy(&config).to_ascii_lowercase().replace([' ', '\t'], "");
        let ignores_case = settings.lines().any(|line| line == "ignorecase=true");
        let repository =
            Repository { root: root.to_owned(), tracked: tracked(git, &config)?, ignores_case };
        let mut rules =
            Self { repository: Rc::new(repository), lists: Vec::new(), is_ignored: false };
        rules.add(root, &common.join("info/exclude"))?;
        Ok(rules)
    }

    fn add(&mut self, base: &Path, file: &Path) -> Result<(), Failure> {
        if let Some(bytes) = read(file)? {
            self.lists.push(Rc::new((base.to_owned(), patterns(&String::from_utf8_lossy(&bytes)))));
        }
        Ok(())
    }
}

fn patterns(text: &str) -> Vec<Pattern> {
    let text = super::composed(text.trim_start_matches('\u{feff}'));
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let parse = |line: &str| {
        let trimmed = line.trim_end_matches(' ');
        // A backslash keeps the space after it.
        let kept = usize::from(trimmed.ends_with('\\') && trimmed.len() < line.len());
        Pattern::parse(&line[..trimmed.len() + kept])
    };
    lines.filter_map(parse).collect()
}

/// The repository of a work tree: `.git`, or where a file of that name points.
fn git_directory(folder: &Path) -> Option<PathBuf> {
    let git = folder.join(".git");
    let git = linked(folder, &git, "gitdir:").unwrap_or(git);
    git.join("HEAD").is_file().then_some(git)
}

fn linked(base: &Path, file: &Path, label: &str) -> Option<PathBuf> {
    let text = String::from_utf8(read(file).ok()??).ok()?;
    Some(base.join(text.strip_prefix(label)?.trim()))
}

/// The paths in a repository's index, which may be split over several files.
fn tracked(git: &Path, config: &[u8]) -> Result<BTreeSet<String>, Failure> {
    let entries = fs::read_dir(git).into_iter().flatten().flatten();
    let shared = entries.filter(|it| it.file_name().to_string_lossy().starts_with("sharedindex."));
    let mut all = BTreeSet::new();
    for path in shared.map(|entry| entry.path()).chain([git.join("index")]) {
        let Some(index) = read(&path)? else { continue };
        let files = BTreeMap::from([("config".into(), config.to_vec()), ("index".into(), index)]);
        let names = attestry_scrub::tracked(&files).ok_or_else(|| {
            Failure::usage(format!(
                "{} is damaged, so tracked and ignored files cannot be told apart; repair it, or \
                 use --include-ignored",
                path.display()
            ))
        })?;
        all.extend(names.iter().map(|name| super::composed(name)));
    }
    Ok(all)
}

/// The content of a regular file; `None` if there is none.
fn read(path: &Path) -> Result<Option<Vec<u8>>, Failure> {
    if !fs::symlink_metadata(path).is_ok_and(|found| found.is_file()) {
        return Ok(None);
    }
    let unreadable = |error: io::Error| Failure::usage(format!("{}: {error}", path.display()));
    fs::read(path).map(Some).map_err(unreadable)
}
