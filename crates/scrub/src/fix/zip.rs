//! ZIP archives: each entry is fixed, the comment and what stands before the first entry are dropped.

use std::io::{Cursor, Write as _};

use ::zip::write::SimpleFileOptions;
use ::zip::{ZipArchive, ZipWriter};

use super::Job;
use super::git::{FILE, LINK, PROGRAM, Repositories};
use super::verify::Names;
use crate::finding::Channel;
use crate::input::Source;
use crate::kind::Kind;
use crate::read::ooxml;
use crate::read::zip::{Archive, reason_of};
use crate::report::Reason;

pub(super) fn fix(job: &mut Job, path: &[String], bytes: &[u8]) -> Result<Vec<u8>, Reason> {
    let mut source = Cursor::new(bytes);
    let source: &mut dyn Source = &mut source;
    let mut archive = ZipArchive::new(source).map_err(|_| Reason::Broken)?;
    let kind = ooxml::kind_of(&archive);
    if matches!(kind, Kind::Docx | Kind::Xlsx | Kind::Pptx) {
        return super::ooxml::fix(job, path, kind, &mut archive);
    }
    if kind == Kind::OpenDocument {
        return super::odf::fix(job, path, &mut archive);
    }
    let mut repositories = Repositories::among(archive.file_names().flatten());
    let (mut copy, mut names) = (ZipWriter::new(Cursor::new(Vec::new())), Names::default());
    let mut folders = std::collections::BTreeSet::new();
    for at in 0..archive.len() {
        job.budget.entry()?;
        let entry = archive.by_index(at).map_err(|error| reason_of(&error))?;
        let name = entry.name().map_err(|_| Reason::Broken)?.into_owned();
        if entry.is_dir() && repositories.is_left_out(name.trim_end_matches('/')) {
            continue;
        }
        if entry.is_dir() {
            let name = job.replace_path(&name);
            if folders.insert(name.clone()) {
                copy.add_directory(name, plain()).map_err(|_| Reason::Broken)?;
            }
            continue;
        }
        let packed = entry.compressed_size();
        let is_link = entry.is_symlink();
        let is_program = entry.unix_mode().is_some_and(|mode| mode & 0o100 != 0);
        let content = job.budget.unpack(entry, packed)?;
        let Some(content) = repositories.take(&name, content) else { continue };
        if is_link {
            repositories.keep(&name, LINK, &content);
            let target = job.replace_path(&String::from_utf8_lossy(&content));
            copy.add_symlink(names.of(job, &name), target, plain()).map_err(|_| Reason::Broken)?;
            continue;
        }
        let inner: Vec<String> = path.iter().cloned().chain([name.clone()]).collect();
        let Some(fixed) = job.entry(&inner, &content)? else { continue };
        repositories.keep(&name, if is_program { PROGRAM } else { FILE }, &fixed);
        let options = if is_program { plain().unix_permissions(0o755) } else { plain() };
        copy.start_file(names.of(job, &name), options).map_err(|_| Reason::Broken)?;
        copy.write_all(&fixed).map_err(|_| Reason::Broken)?;
    }
    for (name, content) in repositories.fresh(job, path)? {
        copy.start_file(name, plain()).map_err(|_| Reason::Broken)?;
        copy.write_all(&content).map_err(|_| Reason::Broken)?;
    }
    let comments = u64::from(!archive.comment().is_empty());
    job.removed(path, None, Channel::Comment, comments);
    let copy = copy.finish().map_err(|_| Reason::Broken)?;
    Ok(copy.into_inner())
}

/// Name and content of every file of a package, in the order of the archive.
pub(super) fn parts(
    job: &mut Job,
    archive: &mut Archive<'_>,
) -> Result<Vec<(String, Vec<u8>)>, Reason> {
    let mut parts = Vec::new();
    for at in 0..archive.len() {
        job.budget.entry()?;
        let entry = archive.by_index(at).map_err(|error| reason_of(&error))?;
        let name = entry.name().map_err(|_| Reason::Broken)?.into_owned();
        if entry.is_dir() {
            continue;
        }
        let packed = entry.compressed_size();
        parts.push((name, job.budget.unpack(entry, packed)?));
    }
    Ok(parts)
}

/// Compressed, with a date that tells nothing.
pub(super) fn plain() -> SimpleFileOptions {
    SimpleFileOptions::default()
}
