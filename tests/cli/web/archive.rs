//! The release archive, unpacked and installed away from the checkout by a user who is not root.

use std::{
    fs,
    os::unix::{fs::PermissionsExt as _, process::CommandExt as _},
    path::Path,
    process::{Command, Stdio},
};

use serde_json::json;

use super::engines::submit_from_the_device;
use crate::cli::{
    browser::Browser,
    proxy::Proxy,
    scene::Scene,
    support::{DONE, Service, finish, text},
};

const ARCHIVES: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/../test-archive");
const NOBODY: u32 = 65_534;

fn as_user(home: &Path, program: &str, arguments: &[&str]) -> Command {
    let mut command = Command::new(program);
    command.args(arguments).current_dir(home).env_clear().env("HOME", home);
    command.env("PATH", format!("{}/.local/bin:/usr/bin:/bin", text(home)));
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    if rustix::process::geteuid().is_root() {
        command.uid(NOBODY).gid(NOBODY);
    }
    command
}

#[test]
#[ignore = "tests/run --deep archive"]
fn the_archive_serves_the_whole_product_without_flags() {
    // The run's own temporary folder may be closed to other users.
    let folder = tempfile::tempdir_in("/tmp").unwrap();
    let home = folder.path();
    fs::set_permissions(home, fs::Permissions::from_mode(0o777)).unwrap();
    let name = concat!("attestry-", env!("CARGO_PKG_VERSION"), "-");
    let mut files = fs::read_dir(ARCHIVES).unwrap().map(|it| it.unwrap().path());
    let archive =
        files.find(|it| text(it).contains(name) && text(it).ends_with(".tar.gz")).unwrap();
    fs::copy(archive, home.join("archive.tar.gz")).unwrap();
    let shell = |script: &str| finish(as_user(home, "sh", &["-ec", script])).exits(DONE);
    shell("tar -xzf archive.tar.gz");
    assert_eq!(shell("attestry-*/attestry --json model status").json()["installed"], true);
    shell("attestry-*/install; rm -r attestry-*");
    let removal = shell("attestry --json model remove").json();
    assert_eq!(removal, json!({ "installed": true, "removed": false }));

    let proxy = Proxy::lay();
    let serve = [&["--json", "serve"], &proxy.settings()[..]].concat();
    let scene = Scene::served_by(|log| Service::run(as_user(home, "attestry", &serve), log));
    assert_eq!(scene.get_json("/health")["gaps"], json!(["mail"]));
    scene.open("pilot", "reviewed");
    scene.join("pilot", "contractor", "cara");
    submit_from_the_device(Browser::start(), &scene, &proxy);
}
