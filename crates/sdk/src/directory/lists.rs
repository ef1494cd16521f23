//! Reads and rewrites `openings.jsonl` and `attestations.cose`, whatever state they are in: truncated by a crash, mixed up
//! by the concurrent exports of earlier versions, or edited. Each member's records are salvaged by themselves.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, BufWriter, Read as _, Seek as _, SeekFrom, Write as _},
    ops::Range,
    path::{Path, PathBuf},
};

use attestry_proof::release::{Member, MemberOpenings};
use attestry_verify::release::{ATTESTATIONS, OPENINGS, OpeningsLines, Statements, read_range};
use uuid::Uuid;

use super::{Writer, exists, saved::is_folder};

/// The first byte of a statement.
const STATEMENT_START: u8 = 0xd2;
/// The bytes at the end of a statement that tell it from others. They are part of its signature.
const IDENTITY_BYTES: usize = 16;

/// The usable records in the two lists of one folder.
pub(crate) struct Lists {
    openings: List,
    attestations: List,
}

/// Where each member's records are in one file.
struct List {
    path: PathBuf,
    records: BTreeMap<Uuid, Vec<Range<u64>>>,
    /// Whether it has anything that no export can have written, which is then saved for the user.
    has_foreign_content: bool,
}

impl Lists {
    /// Reads the lists in `folder`. If the `members` are known, it takes only file lists that the release commits to.
    pub(crate) fn read(folder: &Path, members: Option<&[Member]>) -> io::Result<Self> {
        Ok(Self {
            openings: read_openings(folder.join(OPENINGS), members)?,
            attestations: read_attestations(folder.join(ATTESTATIONS))?,
        })
    }

    pub(crate) fn has(&self, submission: Uuid) -> bool {
        self.openings.records.contains_key(&submission)
    }

    pub(crate) fn last(&self) -> Option<Uuid> {
        self.openings.records.keys().next_back().copied()
    }

    /// The line with a member's files.
    pub(crate) fn line_of(&self, submission: Uuid) -> io::Result<Option<Vec<u8>>> {
        let range = self.openings.records.get(&submission).and_then(|it| it.first());
        range.map(|range| read_range(&self.openings.path, range)).transpose()
    }

    /// Leaves a member out of the next [`Self::write`].
    pub(crate) fn remove(&mut self, submission: Uuid) {
        self.openings.records.remove(&submission);
    }

    /// Makes the release's lists hold each member once and in order, taking those in `newer` from there. A list that
    /// already does so is not touched.
    pub(crate) fn write(self, writer: &Writer, newer: Option<&Self>) -> io::Result<()> {
        let mut sources: BTreeMap<Uuid, usize> =
            self.openings.records.keys().map(|id| (*id, 0)).collect();
        sources.extend(newer.iter().flat_map(|it| it.openings.records.keys()).map(|id| (*id, 1)));
        let all = Vec::from_iter([&self].into_iter().chain(newer));
        // A member counts as present once its files are listed, so that list is the last to gain one.
        rewrite(
            writer,
            ATTESTATIONS,
            &Vec::from_iter(all.iter().map(|it| &it.attestations)),
            &sources,
        )?;
        rewrite(writer, OPENINGS, &Vec::from_iter(all.iter().map(|it| &it.openings)), &sources)
    }

    /// Replaces the attestations of the members on disk that have newer ones in the file `newer`.
    pub(crate) fn restate(writer: &Writer, newer: PathBuf) -> io::Result<()> {
        let (lists, newer) = (Self::read(writer.directory(), None)?, read_attestations(newer)?);
        let source = |id: &Uuid| (*id, usize::from(newer.records.contains_key(id)));
        let sources = lists.openings.records.keys().map(source).collect();
        rewrite(writer, ATTESTATIONS, &[&lists.attestations, &newer], &sources)
    }
}

impl List {
    fn new(path: PathBuf) -> Self {
        let has_foreign_content = exists(&path) && !path.is_file();
        Self { path, records: BTreeMap::new(), has_foreign_content }
    }
}

/// Adds to the lists what `tar` has unpacked as one file for each member, unless the user has already joined those.
pub(crate) fn join_unpacked(writer: &Writer) -> io::Result<()> {
    let directory = writer.directory();
    let mut folders = Vec::new();
    for (folder, list) in [("attestations", ATTESTATIONS), ("openings", OPENINGS)] {
        let folder = directory.join(folder);
        let entries = is_folder(&folder).then(|| fs::read_dir(&folder)).transpose()?;
        let entries = entries.into_iter().flatten().flatten();
        let files = entries.filter(|it| it.file_type().is_ok_and(|kind| kind.is_file()));
        let by_member = files.filter_map(|it| {
            let id = it.file_name().to_str()?.parse::<Uuid>().ok()?;
            Some((id, it.path()))
        });
        folders.push((BTreeMap::from_iter(by_member), folder, list));
    }
    if folders.iter().all(|(parts, ..)| parts.is_empty()) {
        return Ok(());
    }
    // A member's attestations come first, so they are complete if its openings are.
    let mut complete = Vec::new();
    for (id, path) in &folders[1].0 {
        each_opening(path, |_, _| complete.push(*id))?;
    }
    writer.begin()?;
    for (parts, _, list) in &folders {
        let (path, temporary) = (directory.join(list), writer.temporary("list"));
        let mut out = File::create(&temporary)?;
        let sources = complete.iter().filter_map(|id| parts.get(id)).chain([&path]);
        for source in sources.filter(|it| it.is_file()) {
            io::copy(&mut File::open(source)?, &mut out)?;
        }
        out.sync_all()?;
        fs::rename(temporary, path)?;
    }
    for (parts, folder, _) in &folders {
        parts.values().try_for_each(fs::remove_file)?;
        let _has_other_files = fs::remove_dir(folder);
    }
    Ok(())
}

/// Calls `take` for each well-formed line of a file of openings, with its offset. Returns whether it has other lines, apart
/// from a truncated last one.
pub(crate) fn each_opening(
    path: &Path,
    mut take: impl FnMut(MemberOpenings, Range<u64>),
) -> io::Result<bool> {
    if !path.is_file() {
        return Ok(false);
    }
    let (mut lines, mut line) = (OpeningsLines::open(path)?, Vec::new());
    let (mut offset, mut has_others) = (0, false);
    loop {
        match lines.read(&mut line) {
            Ok(true) => {}
            Ok(false) => return Ok(has_others),
            Err(error) if error.kind() == io::ErrorKind::InvalidData => return Ok(true),
            Err(error) => return Err(error),
        }
        let range = offset..offset + line.len() as u64;
        offset = range.end;
        match MemberOpenings::parse_line(&line) {
            Ok(openings) => take(openings, range),
            Err(_) => has_others |= line.ends_with(b"\n") || !line.starts_with(b"{"),
        }
    }
}

fn read_openings(path: PathBuf, members: Option<&[Member]>) -> io::Result<List> {
    let (mut list, mut has_unreleased) = (List::new(path), false);
    let has_malformed = each_opening(&list.path, |openings, range| {
        let is_released = members.is_none_or(|members| {
            let at = members.binary_search_by_key(&openings.submission, |it| it.submission);
            at.is_ok_and(|at| openings.check(&members[at]).is_ok())
        });
        if is_released {
            list.records.entry(openings.submission).or_insert_with(|| Vec::from([range]));
        }
        has_unreleased |= !is_released;
    })?;
    list.has_foreign_content |= has_malformed || has_unreleased;
    Ok(list)
}

fn read_attestations(path: PathBuf) -> io::Result<List> {
    let mut list = List::new(path);
    if !list.path.is_file() {
        return Ok(list);
    }
    let (mut statements, mut end) = (Statements::open(&list.path)?, 0);
    let mut seen = std::collections::HashSet::<[u8; IDENTITY_BYTES]>::new();
    while let Some(statement) = statements.salvage()? {
        list.has_foreign_content |= statement.offset != end;
        end = statement.offset + statement.bytes.len() as u64;
        if statement.bytes.last_chunk().is_some_and(|identity| seen.insert(*identity)) {
            list.records.entry(statement.submission).or_default().push(statement.offset..end);
        }
    }
    let rest = read_range(&list.path, &(end..end + 1));
    list.has_foreign_content |= rest.is_ok_and(|first| first != [STATEMENT_START]);
    Ok(list)
}

/// Replaces one list of the release, which is the first of `lists`. `sources` says which of them has each member.
fn rewrite(
    writer: &Writer,
    name: &str,
    lists: &[&List],
    sources: &BTreeMap<Uuid, usize>,
) -> io::Result<()> {
    let mut parts: Vec<(usize, Range<u64>)> = Vec::new();
    for (id, source) in sources {
        for range in lists[*source].records.get(id).into_iter().flatten() {
            match parts.last_mut() {
                Some((from, last)) if from == source && last.end == range.start => {
                    last.end = range.end
                }
                _ => parts.push((*source, range.clone())),
            }
        }
    }
    let path = writer.directory().join(name);
    let size = fs::metadata(&path).ok().filter(fs::Metadata::is_file).map(|it| it.len());
    if size.is_some_and(|size| parts == [(0, 0..size)] || size == 0 && parts.is_empty()) {
        return Ok(());
    }
    let temporary = writer.temporary("list");
    let mut out = BufWriter::new(File::create(&temporary)?);
    for (source, range) in parts {
        let mut file = File::open(&lists[source].path)?;
        file.seek(SeekFrom::Start(range.start))?;
        io::copy(&mut file.take(range.end - range.start), &mut out)?;
    }
    out.flush()?;
    out.get_ref().sync_all()?;
    writer.require_lock()?;
    if lists[0].has_foreign_content {
        writer.save(name)?;
    }
    fs::rename(temporary, path)
}
