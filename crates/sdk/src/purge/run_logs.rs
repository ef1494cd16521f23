//! Rewrites the logs of Inspect AI without the samples of recalled tasks.

use std::{
    fmt,
    fs::{self, File},
    io::{self, Read as _, Write as _},
    path::Path,
};

use ruzstd::decoding::StreamingDecoder;
use serde::{Deserialize, Deserializer as _, de};
use serde_json::value::RawValue;
use tempfile::NamedTempFile;
use zip::{CompressionMethod, ZipArchive, ZipWriter, write::SimpleFileOptions};

use super::runs::{Recalled, Recalls};

/// Most bytes of one JSON document.
const DOCUMENT_BYTES_MAX: u64 = 1 << 30;
/// Samples are in the log's lists, and in the lists of its reductions.
const DEPTH_MAX: usize = 5;

/// An `.eval` log: a ZIP archive with a file for each sample, and lists about all of them. Returns whether it changed.
pub(super) fn purge_archive(path: &Path, recalls: &Recalls) -> io::Result<bool> {
    let mut archive = ZipArchive::new(File::open(path)?)?;
    let header =
        ["header.json", "_journal/start.json"].iter().find_map(|name| archive.index_for_name(name));
    let header = header.map(|at| unpack(&mut archive, at)).transpose()?;
    let recalled = header.and_then(|it| recalled_in(&it, recalls)).unwrap_or(&recalls.from_release);
    if recalls.is_dry_run {
        return Ok((0..archive.len())
            .any(|at| archive.by_index_raw(at).is_ok_and(|it| recalled.occurs_in(it.name_raw()))));
    }
    let (mut copy, mut is_changed) = (ZipWriter::new(beside(path)?), false);
    for at in 0..archive.len() {
        let name = String::from_utf8_lossy(archive.by_index_raw(at)?.name_raw()).into_owned();
        if recalled.occurs_in(name.as_bytes()) {
            is_changed = true;
            continue;
        }
        let content = unpack(&mut archive, at)?;
        let rest =
            if name.starts_with("samples/") { None } else { without_samples(&content, recalled)? };
        is_changed |= rest.is_some();
        copy.start_file(name, SimpleFileOptions::default())?;
        copy.write_all(&rest.unwrap_or(content))?;
    }
    if is_changed {
        replace(path, copy.finish()?)?;
    }
    Ok(is_changed)
}

/// A log in Inspect's JSON format. Other JSON files stay as they are.
pub(super) fn purge_json(path: &Path, recalls: &Recalls) -> io::Result<bool> {
    let mut content = Vec::new();
    read_bounded(File::open(path)?, &mut content)?;
    let Some(recalled) = recalled_in(&content, recalls) else { return Ok(false) };
    let Some(rest) = without_samples(&content, recalled)? else { return Ok(false) };
    if recalls.is_dry_run {
        return Ok(true);
    }
    let mut copy = beside(path)?;
    copy.write_all(&rest)?;
    replace(path, copy).map(|()| true)
}

/// What is recalled from the release that a log's header names; `None` if the document is no header.
fn recalled_in<'r>(header: &[u8], recalls: &'r Recalls) -> Option<&'r Recalled> {
    #[derive(Deserialize)]
    struct Header {
        eval: serde_json::Value,
    }
    let Header { eval } =
        serde_json::from_slice(&strict(header)).ok().filter(|_| header.starts_with(b"{"))?;
    Some(recalls.for_run(eval["metadata"]["release"].as_str().and_then(|it| it.parse().ok())))
}

fn beside(path: &Path) -> io::Result<NamedTempFile> {
    NamedTempFile::new_in(path.parent().unwrap_or(path))
}

fn replace(path: &Path, copy: NamedTempFile) -> io::Result<()> {
    copy.as_file().set_permissions(fs::metadata(path)?.permissions())?;
    copy.as_file().sync_all()?;
    Ok(copy.persist(path).map(drop)?)
}

fn read_bounded(from: impl io::Read, into: &mut Vec<u8>) -> io::Result<()> {
    from.take(DOCUMENT_BYTES_MAX - into.len() as u64).read_to_end(into)?;
    if (into.len() as u64) < DOCUMENT_BYTES_MAX {
        Ok(())
    } else {
        Err(io::ErrorKind::FileTooLarge.into())
    }
}

fn unpack(archive: &mut ZipArchive<File>, at: usize) -> io::Result<Vec<u8>> {
    let (mut packed, mut content) = (Vec::new(), Vec::new());
    if archive.by_index_raw(at)?.compression() == CompressionMethod::ZSTD {
        read_bounded(archive.by_index_raw(at)?, &mut packed)?;
    } else {
        read_bounded(archive.by_index(at)?, &mut content)?;
    }
    let mut frames = packed.as_slice();
    while !frames.is_empty() {
        read_bounded(StreamingDecoder::new(&mut frames).map_err(io::Error::other)?, &mut content)?;
    }
    Ok(content)
}

/// Python writes `NaN` and `Infinity`, which JSON lacks. This has numbers of the same length, so that positions still match.
fn strict(document: &[u8]) -> Vec<u8> {
    String::from_utf8_lossy(document)
        .replace("NaN", "0.0")
        .replace("Infinity", "0.000000")
        .into_bytes()
}

/// `None` if the document has no recalled sample. All other bytes stay as they are.
fn without_samples(document: &[u8], recalled: &Recalled) -> io::Result<Option<Vec<u8>>> {
    if !recalled.occurs_in(document) {
        return Ok(None);
    }
    std::str::from_utf8(document).map_err(io::Error::other)?;
    let (parsed, mut samples) = (strict(document), Vec::new());
    find_samples(serde_json::from_slice(&parsed)?, recalled, DEPTH_MAX, &mut samples)?;
    let (mut rest, mut position) = (Vec::new(), 0);
    for sample in &samples {
        let start = sample.as_ptr().addr() - parsed.as_ptr().addr();
        rest.extend_from_slice(document[position..start].trim_ascii_end());
        let mut after = document[start + sample.len()..].trim_ascii_start();
        // One of the commas around it goes too.
        if rest.pop_if(|last| *last == b',').is_none() {
            after = after.strip_prefix(b",").unwrap_or(after);
        }
        position = document.len() - after.len();
    }
    rest.extend_from_slice(&document[position..]);
    Ok((!samples.is_empty()).then_some(rest))
}

/// Collects, in order, the array elements that are about a recalled task.
fn find_samples<'a>(
    value: &'a RawValue,
    recalled: &Recalled,
    depth: usize,
    found: &mut Vec<&'a str>,
) -> io::Result<()> {
    #[derive(Deserialize)]
    struct Sample {
        #[serde(alias = "sample_id")]
        id: String,
    }
    let (text, is_array) = (value.get(), value.get().starts_with('['));
    if depth == 0 || !(is_array || text.starts_with('{')) {
        return Ok(());
    }
    let is_recalled = |it: &str| {
        it.starts_with('{')
            && serde_json::from_str(it).is_ok_and(|it: Sample| recalled.starts(it.id.as_bytes()))
    };
    for child in serde_json::Deserializer::from_str(text).deserialize_any(Children)? {
        if is_array && is_recalled(child.get()) {
            found.push(child.get());
        } else if recalled.occurs_in(child.get().as_bytes()) {
            find_samples(child, recalled, depth - 1, found)?;
        }
    }
    Ok(())
}

/// Reads the elements of an array, or the values of an object, unparsed.
struct Children;

impl<'de> de::Visitor<'de> for Children {
    type Value = Vec<&'de RawValue>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an array or an object")
    }

    fn visit_seq<A: de::SeqAccess<'de>>(self, mut array: A) -> Result<Self::Value, A::Error> {
        std::iter::from_fn(|| array.next_element().transpose()).collect()
    }

    fn visit_map<A: de::MapAccess<'de>>(self, mut object: A) -> Result<Self::Value, A::Error> {
        let entries = std::iter::from_fn(|| object.next_entry::<de::IgnoredAny, _>().transpose());
        entries.map(|entry| Ok(entry?.1)).collect()
    }
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;

    #[test]
    fn only_the_samples_of_recalled_tasks_leave_a_log() {
        let (folder, id) = (tempfile::tempdir().unwrap(), Uuid::from_u128(7));
        let (gone, kept) =
            (format!(r#"{{"id":"{id}","input":"secret"}}"#), r#"{"id":"b","value":NaN}"#);
        let log = |samples: &str, reduced: &str| {
            format!(
                r#"{{"eval":{{"ids":["{id}"]}},"samples":[{samples}],"reductions":[{{"samples":[{reduced}]}}]}}"#
            )
        };
        let (path, results) = (folder.path().join("log.json"), folder.path().join("results.json"));
        fs::write(
            &path,
            log(&format!("{gone}, {gone},{kept},\n {gone}"), &gone.replace("\"id", "\"sample_id")),
        )
        .unwrap();
        fs::write(&results, format!(r#"{{"tasks":[{gone}]}}"#)).unwrap();
        // A later release has the task's amended version.
        let (later, run) = (Uuid::from_u128(2), folder.path().join("later"));
        fs::create_dir_all(run.join(format!("tasks/{id}"))).unwrap();
        fs::write(run.join("run.json"), format!(r#"{{"settings":{{"release":"{later}"}}}}"#))
            .unwrap();
        let other =
            format!(r#"{{"eval":{{"metadata":{{"release":"{later}"}}}},"samples":[{gone}]}}"#);
        fs::write(folder.path().join("later.json"), other).unwrap();
        let purge = |from_all: &[Uuid]| {
            crate::purge::runs::purge(
                &[folder.path().into()],
                &Recalls {
                    is_dry_run: false,
                    release: Uuid::nil(),
                    from_release: Recalled([id].into()),
                    from_all: Recalled(from_all.iter().copied().collect()),
                },
                &crate::Progress::default(),
            )
            .unwrap()
        };
        assert_eq!(purge(&[]), std::slice::from_ref(&path));
        assert_eq!(fs::read_to_string(&path).unwrap(), log(kept, ""));
        assert!(purge(&[]).is_empty());
        assert_eq!(purge(&[id]).len(), 2);
    }
}
