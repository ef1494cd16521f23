//! `enroll` without a key, and logins that are selected by name. Each test has a state folder of its own.

use std::{collections::BTreeMap, fs, os::unix::fs::PermissionsExt as _, path::PathBuf};

use serde_json::Value;

use crate::cli::{
    login::with,
    proxy::{Answer, Proxy},
    scene::Scene,
    support::{DONE, REFUSED, SERVICE, USAGE, attestry, finish, names, program, text},
};

/// Only an administrator may run this.
const INVITE: [&str; 3] = ["invite", "--role", "contractor"];

fn enroll(link: &str, more: &[&str]) -> Value {
    attestry(&[&["--json", "enroll", link], more].concat()).exits(DONE).json()
}

/// The ID of the key that these options select.
fn key_of(variables: &[(&str, &str)], options: &[&str]) -> Value {
    let shown = with(variables, &[&["--json", "key", "show"], options].concat());
    shown.exits(DONE).json()["thumbprint"].clone()
}

/// Every file of this test's logins and keys.
fn saved() -> BTreeMap<String, Vec<u8>> {
    let command = program(&[]);
    let (_, state) = command.get_envs().find(|(name, _)| *name == "XDG_STATE_HOME").unwrap();
    let state = PathBuf::from(state.unwrap());
    names(&state).into_iter().map(|it| (it.clone(), fs::read(state.join(it)).unwrap())).collect()
}

#[test]
fn a_link_is_enough_and_a_later_one_leaves_the_default_login() {
    let scene = Scene::new();
    attestry(&["logout"]).exits(DONE);
    let first = enroll(&format!(" <{}>.\r\n", scene.invite(&["admin"])), &[]);
    assert_eq!(first["login"], Value::Null);
    let file = fs::metadata(first["file"].as_str().unwrap()).unwrap();
    assert_eq!(file.permissions().mode() & 0o777, 0o600);
    for name in ["main-contractor", "main-contractor-2"] {
        let later = enroll(&scene.invite(&["contractor"]), &[]);
        assert_eq!(later["login"], name);
        assert_eq!(key_of(&[], &["--as", name]), later["key"]["thumbprint"]);
    }
    assert_eq!(key_of(&[], &[]), first["key"]["thumbprint"]);
    attestry(&INVITE).exits(DONE);
    let listed = attestry(&["--json", "logins"]).exits(DONE).json();
    assert_eq!(listed["logins"].as_array().unwrap().len(), 3, "{listed}");
}

#[test]
fn an_option_or_a_variable_selects_a_login() {
    let scene = Scene::new();
    attestry(&["logout"]).exits(DONE);
    let ada = enroll(&scene.invite(&["admin"]), &["--as", "ada"])["key"]["thumbprint"].clone();
    let link = scene.invite(&["contractor"]);
    let cara = with(&[("ATTESTRY_LOGIN", "cara")], &["--json", "enroll", &link]).exits(DONE).json();
    let (cara, me) = (&cara["key"]["thumbprint"], scene.key("me"));

    // A named login never becomes the default.
    attestry(&INVITE).exits(USAGE).says("one of your logins: ada, cara");
    attestry(&[&["--as", "ada"], &INVITE[..]].concat()).exits(DONE);
    attestry(&[&INVITE[..], &["-a", "cara"]].concat()).exits(REFUSED);
    with(&[("ATTESTRY_LOGIN", "Ada")], &INVITE).exits(DONE);
    assert_eq!(key_of(&[("ATTESTRY_LOGIN", "cara")], &[]), *cara);
    assert_eq!(key_of(&[("ATTESTRY_LOGIN", "cara")], &["--as", "ada"]), ada);
    assert_eq!(key_of(&[("ATTESTRY_LOGIN", "cara")], &[&me]), scene.thumbprint("me"));
    let elsewhere = [("ATTESTRY_SERVER", "no address"), ("ATTESTRY_KEY", me.as_str())];
    with(&elsewhere, &[&INVITE[..], &["--as", "ada"]].concat()).exits(DONE);

    // Where it is unclear who would sign, no one does.
    with(&[("ATTESTRY_LOGIN", "ada"), ("ATTESTRY_KEY", &me)], &INVITE)
        .exits(USAGE)
        .says("unset one");
    attestry(&[&INVITE[..], &["--as", "ada", "--key", &me]].concat()).exits(USAGE).says("only one");

    // A verifier takes its trust from a login only if that is named.
    scene.submission_of("me");
    attestry(&["login", "--server", &scene.url(), "--key", &me]).exits(DONE);
    attestry(&["verify", &scene.at("me")]).exits(USAGE).says("--trust");
    attestry(&["verify", &scene.at("me"), "--as", "cara"]).exits(DONE);
}

#[test]
fn mistakes_are_named_and_change_nothing() {
    let scene = Scene::new();
    let (used, unused) = (scene.invite(&["admin"]), scene.invite(&["contractor"]));
    let key = enroll(&used, &["--as", "ada"])["file"].as_str().unwrap().to_owned();
    let (url, me, before) = (scene.url(), scene.key("me"), saved());
    let wrong_code = format!("{unused}x");
    for (arguments, code, message) in [
        (
            &["program", "list", "--as", "eda"][..],
            USAGE,
            "no login named eda; your logins are: ada",
        ),
        (&["scrub", &me, "--as", "eda"], USAGE, "no login named eda"),
        (&["login", "--as", "eda"], USAGE, "no login named eda"),
        (&["logout", "--as", "eda"], USAGE, "no login named eda"),
        (&["enroll", &used, "--as", "bob"], REFUSED, "already used on this computer"),
        (&["enroll", &used, "--as", "ada"], REFUSED, "Its login is ada"),
        (&["enroll", &wrong_code], REFUSED, "unknown, used or expired"),
        (&["enroll", &unused, "--as", "ADA"], USAGE, "the name ada is taken"),
        (&["login", "--as", "ada", "--server", &url, "--key", &me], USAGE, "the name ada is taken"),
        (&["enroll", &unused, "--as", "a b"], USAGE, "a login's name has"),
        (&["enroll", &unused, "--as", "default"], USAGE, "has no name"),
        (&["enroll", &unused, "--as", ""], USAGE, "a login's name has"),
        (&["enroll", &unused, "--protect"], USAGE, "--passphrase-file"),
        // A path that is a key, and not a login.
        (&["enroll", &unused, "--as", &key], USAGE, "not a login file"),
        (&["login", "--as", &key, "--server", &url, "--key", &me], USAGE, "not a login file"),
        (&["logout", "--as", &key], USAGE, "not a login file"),
    ] {
        attestry(arguments).exits(code).says(message);
        assert_eq!(saved(), before, "{arguments:?}");
    }
    with(&[("ATTESTRY_LOGIN", "eda")], &INVITE).exits(USAGE).says("no login named eda");
    let other_computer = tempfile::tempdir().unwrap();
    let there = [("XDG_STATE_HOME", text(other_computer.path()))];
    with(&there, &["enroll", &used]).exits(REFUSED).says("unknown, used or expired");
    assert_eq!(names(other_computer.path()), [""; 0]);

    // The name is free after a logout, and its key is still there.
    let shown = attestry(&["logout", "--as", "ada"]).exits(DONE).stdout;
    let (_, command) = shown.split_once("to log in again: attestry ").unwrap();
    enroll(&unused, &["--as", "ada"]);
    let back = command.replace("--as ada", "--as first");
    attestry(&Vec::from_iter(back.split_whitespace())).exits(DONE);
    attestry(&[&INVITE[..], &["--as", "first"]].concat()).exits(DONE);
}

#[test]
fn a_key_outlives_a_lost_answer() {
    let proxy = Proxy::lay();
    let scene = Scene::with(&proxy.settings());
    let link = scene.invite(&["admin"]);
    proxy.replace("/api/v1/keys", Answer::Lost);
    attestry(&["enroll", &link, "--as", "ada"]).exits(SERVICE).says("run the same command again");
    proxy.replace("/api/v1/keys", Answer::Honest);
    let again = attestry(&["enroll", &link, "--as", "ada"]).exits(REFUSED).stderr;
    let command = again.split_once("run: attestry ").unwrap().1.replace("NAME", "ada");
    attestry(&Vec::from_iter(command.split_whitespace())).exits(DONE);
    attestry(&[&INVITE[..], &["--as", "ada"]].concat()).exits(DONE);
}

#[test]
fn a_new_key_can_have_a_passphrase_and_its_logins_follow_a_rotation() {
    let scene = Scene::new();
    let (phrase, next, elsewhere) = (scene.at("phrase"), scene.key("next"), scene.at("ada.login"));
    fs::write(&phrase, "seven herons cross the weir\n").unwrap();
    fs::set_permissions(&phrase, fs::Permissions::from_mode(0o600)).unwrap();
    let unlock = ["--passphrase-file", phrase.as_str()];
    let enrolled = enroll(&scene.invite(&["admin"]), &[&["--as", "ada"], &unlock[..]].concat());
    let key = enrolled["file"].as_str().unwrap();
    assert!(fs::read_to_string(key).unwrap().contains("ENCRYPTED PRIVATE KEY"));
    let other = enroll(&scene.invite(&["contractor"]), &["--as", "cara"]);
    let copy = scene.key("copy");
    fs::copy(key, &copy).unwrap();
    for (name, key) in [("work", copy.as_str()), (&elsewhere, key)] {
        let login = ["login", "--as", name, "--server", &scene.url(), "--key", key];
        attestry(&[&login[..], &unlock].concat()).exits(DONE);
    }

    attestry(&["key", "new", "--out", &next]).exits(DONE);
    attestry(&[&["key", "rotate", "--as", &elsewhere, "--to", &next], &unlock[..]].concat())
        .exits(DONE);
    for name in ["ada", "work", &elsewhere] {
        attestry(&[&INVITE[..], &["--as", name]].concat()).exits(DONE);
    }
    assert_eq!(key_of(&[], &["--as", "cara"]), other["key"]["thumbprint"]);
}

#[test]
fn a_login_survives_its_working_directory_and_follows_a_replacement() {
    let scene = Scene::new();
    for (role, name) in [("contractor", "cara"), ("legal", "lena"), ("legal", "leo")] {
        scene.join("main", role, name);
    }
    fs::create_dir(scene.path("below")).unwrap();
    for name in ["cara", "work"] {
        let mut login =
            program(&["login", "--as", name, "--server", &scene.url(), "--key", "../cara.pem"]);
        login.current_dir(scene.path("below"));
        finish(login).exits(DONE);
    }
    fs::remove_dir(scene.path("below")).unwrap();
    let (lost, next) = (scene.thumbprint("cara"), scene.key("next"));
    assert_eq!(key_of(&[], &["--as", "cara"]), lost);

    attestry(&["key", "new", "--out", &next]).exits(DONE);
    let new = scene.thumbprint("next");
    for officer in ["lena", "leo"] {
        let approve = [
            "key",
            "approve",
            &lost,
            "--with",
            &new,
            "--identity",
            "video",
            "--seen",
            "Passport",
            "--yes",
        ];
        scene.run(officer, &approve).exits(DONE);
    }
    with(&[("ATTESTRY_LOGIN", "cara")], &["key", "replace", &lost, "--key", &next]).exits(DONE);
    for name in ["cara", "work"] {
        assert_eq!(key_of(&[], &["--as", name]), new);
    }

    fs::remove_file(next).unwrap();
    let refused =
        attestry(&["program", "list", "--as", "cara"]).exits(USAGE).says("have it replaced");
    assert!(!refused.stderr.contains("key new"), "{refused:?}");
}
