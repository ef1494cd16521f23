//! The files that copies are made of. Old Office formats are converted first, since they cannot be edited safely.

use std::{cell::LazyCell, collections::BTreeMap, path::Path};

use attestry_connectors::raster::OfficeProgram;
use attestry_scrub::{Effect, File, Kind, Limits};
use attestry_sdk::{
    Meter,
    scan::files::{InputFile, is_plan},
};

use super::copies::Told;
use crate::cli::output::Failure;

/// Old extensions, and what they are converted to.
const CONVERSIONS: [(&[&str], &str); 3] =
    [(&["doc", "dot", "rtf"], "docx"), (&["xls", "xlt"], "xlsx"), (&["ppt", "pps", "pot"], "pptx")];

/// The files to copy, by name.
#[derive(Default)]
pub(super) struct Originals {
    files: BTreeMap<String, Original>,
    /// What was left out or converted.
    pub(super) told: Vec<Told>,
}

struct Original {
    found: InputFile,
    converted: Option<Vec<u8>>,
}

impl Originals {
    /// `private` are the user's own lists, which are never copied.
    pub(super) fn new(
        found: &[InputFile],
        private: &[&Path],
        is_anonymizing: bool,
    ) -> Result<Self, Failure> {
        let private: Vec<_> = private.iter().filter_map(|path| path.canonicalize().ok()).collect();
        let bytes_max = Limits::default().entry_bytes_max;
        let mut originals = Self::default();
        for one in found {
            let is_private = || {
                one.path.canonicalize().is_ok_and(|it| private.contains(&it)) || is_plan(&one.path)
            };
            let (effect, code, message) = if one.link.is_some() && !is_anonymizing {
                (Effect::Lost, "link", "It is a link, and was not copied.".to_owned())
            } else if one.link.is_some() {
                let message = "It is a symbolic link. Put the file itself there, or skip the link with --exclude.";
                (Effect::Refused, "link", message.to_owned())
            } else if !one.path.is_file() {
                (Effect::Refused, "refused", "It is not a regular file.".to_owned())
            } else if is_private() {
                (
                    Effect::Kept,
                    "private",
                    "It lists confidential values, so it stays with you.".to_owned(),
                )
            } else if is_anonymizing && one.size > bytes_max {
                let message = format!(
                    "It is larger than {} MiB. Split it into smaller files.",
                    bytes_max >> 20
                );
                (Effect::Refused, "refused", message)
            } else {
                let original = Original { found: one.clone(), converted: None };
                if originals.files.insert(one.name.clone(), original).is_some() {
                    let name = &one.name;
                    return Err(Failure::usage(format!(
                        "two files would both be copied to {name}; pass the folder that contains both"
                    )));
                }
                continue;
            };
            originals.told.push(Told::new(&one.name, effect, code, message));
        }
        if is_anonymizing {
            originals.convert()?;
        }
        Ok(originals)
    }

    /// What is not converted is refused later, with advice on how to save it.
    fn convert(&mut self) -> Result<(), Failure> {
        let office = LazyCell::new(OfficeProgram::local);
        for name in self.files.keys().cloned().collect::<Vec<_>>() {
            let Some((stem, from)) = name.rsplit_once('.') else { continue };
            let from = from.to_ascii_lowercase();
            let Some((_, to)) = CONVERSIONS.iter().find(|(old, _)| old.contains(&from.as_str()))
            else {
                continue;
            };
            let (bytes, _) = self.read(&name)?;
            if !matches!(Kind::of(&bytes), Kind::Ole | Kind::Rtf) {
                continue;
            }
            let Some(converted) = office.as_ref().and_then(|it| it.convert(&bytes, &from, to).ok())
            else {
                continue;
            };
            let mut new_name = format!("{stem}.{to}");
            while self.files.contains_key(&new_name) {
                new_name.insert_str(stem.len(), &format!("-{from}"));
            }
            if let Some(Original { found, .. }) = self.files.remove(&name) {
                let message = format!(
                    "LibreOffice converted it to .{to}. Check its layout; macros are not kept."
                );
                self.told.push(Told::new(&name, Effect::Changed, "converted", message));
                self.files.insert(new_name, Original { found, converted: Some(converted) });
            }
        }
        Ok(())
    }

    pub(super) fn names(&self) -> Vec<&str> {
        self.files.keys().map(String::as_str).collect()
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.files.contains_key(name)
    }

    pub(super) fn bytes(&self) -> u64 {
        self.files.values().map(|original| original.found.size).sum()
    }

    /// The name that the user knows a file by.
    pub(super) fn given_name<'n>(&'n self, name: &'n str) -> &'n str {
        self.files.get(name).map_or(name, |original| &original.found.name)
    }

    /// The permission bits of a file.
    #[cfg(unix)]
    pub(super) fn mode(&self, name: &str) -> Option<u32> {
        use std::os::unix::fs::PermissionsExt as _;
        Some(self.files.get(name)?.found.path.metadata().ok()?.permissions().mode() & 0o777)
    }

    #[cfg(not(unix))]
    const fn mode(&self, _: &str) -> Option<u32> {
        None
    }

    /// The bytes of a file, and whether it is executable.
    pub(super) fn read(&self, name: &str) -> Result<(Vec<u8>, bool), Failure> {
        let unreadable = |error: &dyn std::fmt::Display| Failure::usage(format!("{name}: {error}"));
        let original =
            self.files.get(name).ok_or_else(|| unreadable(&"it is not one of the files"))?;
        let bytes = match &original.converted {
            Some(bytes) => bytes.clone(),
            None => std::fs::read(&original.found.path).map_err(|error| unreadable(&error))?,
        };
        Ok((bytes, self.mode(name).is_some_and(|mode| mode & 0o100 != 0)))
    }

    /// The files, to be scanned.
    pub(super) fn open<'c>(&'c self, progress: &'c Meter) -> Vec<File<'c>> {
        let open = |(name, original): (&'c String, &'c Original)| match &original.converted {
            Some(bytes) => File::of(name, bytes.as_slice()),
            None => original.found.open(progress),
        };
        self.files.iter().map(open).collect()
    }
}
