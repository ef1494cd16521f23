//! Anonymizes a git repository and keeps its history: every commit of its branches and tags is written again, with
//! the same dates and parents, and with its authors, message, file names and files anonymized.

use std::collections::{BTreeMap, HashMap};

use gix_hash::ObjectId;
use gix_object::Kind;

use super::git::{FOLDERS_MAX, LINK, TREE, config, index_of, write, write_tree};
use super::verify::Names;
use super::{Effect, Job};
use crate::finding::Channel;
use crate::read::git::Repository;
use crate::read::git::object::{self, COMMIT, Record, TYPE_BITS};
use crate::report::Reason;

type Files = BTreeMap<String, Vec<u8>>;

/// A name, a mode and an id.
type Entry = (String, u32, ObjectId);

/// Most tags that point at each other.
const TAGS_MAX: usize = 32;

/// The files of the new `.git` folder.
pub(super) fn rewrite(
    job: &mut Job,
    path: &[String],
    old: &Files,
    is_bare: bool,
) -> Result<Files, Reason> {
    let repository = Repository::open(&mut job.budget, old)?;
    let (head, branch, references) =
        (repository.head, repository.branch.clone(), repository.references.clone());
    let mut rewriter = Rewriter {
        job,
        path,
        repository,
        made: Files::new(),
        ids: HashMap::new(),
        blobs: HashMap::new(),
        trees: HashMap::new(),
        roots: HashMap::new(),
    };
    let (mut names, mut new_head) = (Names::default(), None);
    let mut dropped = 0;
    for (name, id) in &references {
        let Some(short) =
            ["refs/heads/", "refs/tags/"].iter().find_map(|it| Some((*it, name.strip_prefix(it)?)))
        else {
            dropped += 1;
            continue;
        };
        let new_name = format!("{}{}", short.0, names.of(rewriter.job, short.1).replace(' ', "-"));
        // A name such as `../x` must not lead out of the copy.
        if new_name.split(['/', '\\']).any(|part| matches!(part, "" | "." | "..")) {
            return Err(Reason::Broken);
        }
        let id = rewriter.target(*id, 0)?;
        if branch.as_ref() == Some(name) {
            new_head = Some(format!("ref: {new_name}\n"));
        }
        rewriter.made.insert(new_name, format!("{id}\n").into_bytes());
    }
    let checked_out = head.map(|id| rewriter.target(id, 0)).transpose()?;
    let new_head = new_head.or(checked_out.map(|id| format!("{id}\n")));
    let mut staged = Vec::new();
    if let Some(tree) = checked_out.and_then(|id| rewriter.roots.get(&id).copied()) {
        rewriter.list(tree, "", &mut staged)?;
    }
    let Rewriter { job, mut made, .. } = rewriter;
    if dropped > 0 {
        job.removed(path, None, Channel::History, dropped);
        let message =
            "Its branches and tags are kept; stashes, notes and remote-tracking branches are not.";
        job.note(path, Effect::Lost, "references-lost", message);
    }
    made.insert(
        "HEAD".to_owned(),
        new_head.map_or(b"ref: refs/heads/main\n".to_vec(), String::into_bytes),
    );
    made.insert("config".to_owned(), config(is_bare));
    // Git needs both folders, even in a repository without a commit or a branch.
    for folder in ["objects", "refs"] {
        if !made.keys().any(|name| name.starts_with(folder)) {
            made.insert(format!("{folder}/.keep"), Vec::new());
        }
    }
    if !is_bare {
        let mut staged: Vec<_> =
            staged.iter().map(|(name, mode, id)| (name.as_bytes(), *mode, *id, 0)).collect();
        made.insert("index".to_owned(), index_of(&mut staged)?);
    }
    Ok(made)
}

struct Rewriter<'r, 'f> {
    job: &'r mut Job,
    path: &'r [String],
    repository: Repository<'f>,
    made: Files,
    /// The new id of each commit and tree.
    ids: HashMap<ObjectId, ObjectId>,
    /// The new id of each file; `None` if it is left out.
    blobs: HashMap<ObjectId, Option<ObjectId>>,
    /// The entries of each new tree, and the tree of each new commit.
    trees: HashMap<ObjectId, Vec<Entry>>,
    roots: HashMap<ObjectId, ObjectId>,
}

impl Rewriter<'_, '_> {
    /// Rewrites whatever a reference points to.
    fn target(&mut self, id: ObjectId, tags: usize) -> Result<ObjectId, Reason> {
        let (kind, content) = self.repository.object(&id)?;
        match kind {
            Kind::Commit => self.commits(id),
            Kind::Tree => self.tree(id, "", 0),
            Kind::Blob => self.blob(id, "tagged file", false)?.ok_or(Reason::Broken),
            Kind::Tag if tags >= TAGS_MAX => Err(Reason::TooDeep),
            Kind::Tag => {
                let record = Record::of(&content);
                let target =
                    self.target(record.ids("object").next().ok_or(Reason::Broken)?, tags + 1)?;
                let kind = record.all("type").next().ok_or(Reason::Broken)?;
                let name = self
                    .job
                    .replace_path(record.all("tag").next().unwrap_or("tag"))
                    .replace(' ', "-");
                let tag = format!(
                    "object {target}\ntype {kind}\ntag {name}\n{}",
                    self.people_and_message(&record, true)
                );
                write(&mut self.made, Kind::Tag, tag.as_bytes())
            }
        }
    }

    /// Rewrites a commit after its ancestors, without recursion: a history may be long.
    fn commits(&mut self, tip: ObjectId) -> Result<ObjectId, Reason> {
        let mut open = vec![tip];
        while let Some(id) = open.last().copied() {
            if self.ids.contains_key(&id) {
                open.pop();
                continue;
            }
            let record = Record::of(&self.repository.object(&id)?.1);
            let is_expected =
                |parent: &ObjectId| !self.repository.is_shallow || self.repository.has(parent);
            let parents: Vec<ObjectId> = record.ids("parent").filter(is_expected).collect();
            let waiting = open.len();
            open.extend(parents.iter().filter(|parent| !self.ids.contains_key(*parent)));
            if open.len() > waiting {
                continue;
            }
            self.job.budget.entry()?;
            let tree = self.tree(record.ids("tree").next().ok_or(Reason::Broken)?, "", 0)?;
            let mut commit = format!("tree {tree}\n");
            for parent in parents.iter().filter_map(|parent| self.ids.get(parent)) {
                commit += &format!("parent {parent}\n");
            }
            commit += &self.people_and_message(&record, false);
            let new = write(&mut self.made, Kind::Commit, commit.as_bytes())?;
            self.ids.insert(id, new);
            self.roots.insert(new, tree);
        }
        self.ids.get(&tip).copied().ok_or(Reason::Broken)
    }

    /// The rest of a commit or tag. A signature names its key and would no longer verify, so it goes.
    fn people_and_message(&mut self, record: &Record, is_tag: bool) -> String {
        let mut text = String::new();
        for (field, value) in &record.fields {
            if matches!(field.as_str(), "author" | "committer" | "tagger") {
                let (identity, date) =
                    value.rsplit_once('>').unwrap_or((value.as_str(), " 0 +0000"));
                let (name, address) = identity.split_once('<').unwrap_or((identity, ""));
                let (name, address) = (self.job.replace(name.trim()), self.job.replace(address));
                text += &format!("{field} {name} <{address}>{date}\n");
            }
        }
        let is_signature = |at: &usize| is_tag && record.message[*at..].contains("SIGNATURE-----");
        let signature = record.message.find("-----BEGIN ").filter(is_signature);
        if signature.is_some() || record.fields.iter().any(|(field, _)| field.starts_with("gpgsig"))
        {
            self.job.note(
                self.path,
                Effect::Lost,
                "signature-lost",
                "Its commits and tags are no longer signed.",
            );
        }
        let message = &record.message[..signature.unwrap_or(record.message.len())];
        format!("{text}\n{}", self.job.replace(message))
    }

    fn tree(&mut self, id: ObjectId, folder: &str, depth: usize) -> Result<ObjectId, Reason> {
        if let Some(new) = self.ids.get(&id) {
            return Ok(*new);
        }
        let (kind, content) = self.repository.object(&id)?;
        let (entries, is_whole) = object::entries(&content, self.repository.hash());
        if kind != Kind::Tree || !is_whole {
            return Err(Reason::Broken);
        }
        if depth > FOLDERS_MAX {
            return Err(Reason::TooDeep);
        }
        let (mut written, mut names) = (Vec::<Entry>::new(), Names::default());
        for entry in entries {
            let path = format!("{folder}{}", entry.name);
            let new = match entry.mode & TYPE_BITS {
                TREE => Some(self.tree(entry.id, &format!("{path}/"), depth + 1)?),
                kind if kind == COMMIT || path == ".gitmodules" => {
                    let message = "Its history no longer refers to submodules.";
                    self.job.note(self.path, Effect::Lost, "submodules-lost", message);
                    None
                }
                kind => self.blob(entry.id, &path, kind == LINK)?,
            };
            // The work tree's files count for their names; every commit would count them again.
            let counted = std::mem::take(&mut self.job.replaced);
            written.extend(new.map(|new| (names.of(self.job, &entry.name), entry.mode, new)));
            self.job.replaced = counted;
        }
        let new = write_tree(&mut self.made, &mut written)?;
        self.ids.insert(id, new);
        self.trees.insert(new, written);
        Ok(new)
    }

    fn blob(
        &mut self,
        id: ObjectId,
        name: &str,
        is_link: bool,
    ) -> Result<Option<ObjectId>, Reason> {
        if let Some(new) = self.blobs.get(&id) {
            return Ok(*new);
        }
        self.job.budget.entry()?;
        let (_, content) = self.repository.object(&id)?;
        let path: Vec<String> = self.path.iter().cloned().chain([name.to_owned()]).collect();
        let copy = match is_link {
            true => Some(self.job.replace_path(&object::text(&content)).into_bytes().into()),
            false => self.job.entry(&path, &content)?,
        };
        let new = copy.map(|copy| write(&mut self.made, Kind::Blob, &copy)).transpose()?;
        self.blobs.insert(id, new);
        Ok(new)
    }

    /// Adds the files of a new tree, by path.
    fn list(&mut self, tree: ObjectId, folder: &str, files: &mut Vec<Entry>) -> Result<(), Reason> {
        for (name, mode, id) in self.trees.get(&tree).cloned().unwrap_or_default() {
            self.job.budget.entry()?;
            match mode & TYPE_BITS {
                TREE => self.list(id, &format!("{folder}{name}/"), files)?,
                _ => files.push((format!("{folder}{name}"), mode, id)),
            }
        }
        Ok(())
    }
}
