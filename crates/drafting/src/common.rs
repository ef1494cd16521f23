//! Files that unrelated pieces of work have in common. They say nothing about authorship, and a takedown is not about
//! them unless it names them.

/// Names of license and community files, without extension or variant: `LICENSE-MIT`, `COPYING.LESSER`.
const LICENSE_STEMS: [&str; 7] =
    ["license", "licence", "licenses", "copying", "unlicense", "notice", "code_of_conduct"];
const LICENSE_EXTENSIONS: [&str; 9] =
    ["", "txt", "md", "rst", "lesser", "lib", "mit", "apache", "0"];
/// Files that tools generate or copy from a template.
const GENERATED: [&str; 22] = [
    ".gitignore",
    ".gitattributes",
    ".editorconfig",
    ".dockerignore",
    ".ds_store",
    "thumbs.db",
    "desktop.ini",
    "gradlew",
    "gradlew.bat",
    "gradle-wrapper.jar",
    "mvnw",
    "mvnw.cmd",
    "maven-wrapper.jar",
    "package-lock.json",
    "yarn.lock",
    "pnpm-lock.yaml",
    "cargo.lock",
    "poetry.lock",
    "uv.lock",
    "gemfile.lock",
    "go.sum",
    "favicon.ico",
];
const LIBRARY_ENDINGS: [&str; 6] = [".min.js", ".min.css", ".ttf", ".otf", ".woff", ".woff2"];
const LIBRARY_FOLDERS: [&str; 3] = ["node_modules", "site-packages", "bower_components"];

/// Whether the file at this manifest path is one that unrelated work has too.
#[doc(hidden)]
pub fn is_common(path: &str) -> bool {
    let path = path.to_lowercase();
    let (folders, name) = path.rsplit_once('/').unwrap_or(("", &path));
    let mut folders = folders.split('/');
    // Of git's own files only a pack is distinctive. A loose object may be a license, named by its hash.
    let is_git = folders.clone().any(|folder| folder.ends_with(".git")) && !name.ends_with(".pack");
    let is_hook = name.ends_with(".sample") && folders.clone().next_back() == Some("hooks");
    let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
    let is_text = LICENSE_EXTENSIONS.contains(&extension);
    let is_license =
        is_text && (is_license_name(name) || folders.clone().next_back() == Some("licenses"));
    is_git
        || is_hook
        || is_license
        || GENERATED.contains(&name)
        || LIBRARY_ENDINGS.iter().any(|ending| name.ends_with(ending))
        || folders.any(|folder| LIBRARY_FOLDERS.contains(&folder))
}

/// `license.txt` and `license-mit`, but not `license-agreement-acme.md` or `notice-to-tenants.txt`.
fn is_license_name(name: &str) -> bool {
    const VARIANTS: [&str; 10] =
        ["mit", "apache", "bsd", "gpl", "lgpl", "agpl", "mpl", "cc", "isc", "zlib"];
    let stem = name.split('.').next().unwrap_or_default();
    let is_variant = |word: &str| {
        let word = word.trim_end_matches(|c: char| c.is_ascii_digit() || c == 'v');
        word.is_empty() || VARIANTS.contains(&word)
    };
    let mut words = stem.split('-').filter(|word| !is_variant(word));
    words.next().is_some_and(|word| LICENSE_STEMS.contains(&word)) && words.next().is_none()
}

#[cfg(test)]
mod tests {
    use super::is_common;

    #[test]
    fn boilerplate_is_common_and_the_work_is_not() {
        for path in [
            "repo/.git/hooks/fsmonitor-watchman.sample",
            "tool.git/objects/26/1eeb9e9f8b2b4b0d119366dda99c6fd7d35c64",
            "bare/hooks/pre-push.sample",
            "LICENSE",
            "repo/LICENSE-APACHE",
            "repo/LICENSE-2.0.txt",
            "repo/MIT-LICENSE.txt",
            "repo/COPYING.LESSER",
            "repo/LICENSES/MIT.txt",
            "repo/.gitignore",
            "app/gradlew",
            "site/js/jquery.min.js",
            "app/node_modules/left-pad/index.js",
        ] {
            assert!(is_common(path), "{path}");
        }
        for path in [
            "memo.docx",
            "repo/src/main.rs",
            "repo/src/license.rs",
            "repo/README.md",
            "repo/.git/objects/pack/pack-1f.pack",
            "License.docx",
            "license-agreement-acme.md",
            "notice-to-tenants.txt",
            "licenses/contract.pdf",
        ] {
            assert!(!is_common(path), "{path}");
        }
    }
}
