//! Defaults for `--server` and `--key`, and shell completions. Each test has a state folder of its own.

use std::{fs, process::Command};

use crate::cli::{
    scene::Scene,
    support::{DONE, REFUSED, Run, USAGE, attestry, finish, program},
};

const LIST: [&str; 3] = ["--json", "program", "list"];
/// Only the scene's administrator may run this.
const INVITE: [&str; 3] = ["invite", "--role", "contractor"];

pub fn with(variables: &[(&str, &str)], arguments: &[&str]) -> Run {
    let mut command = program(arguments);
    command.envs(variables.iter().copied());
    finish(command)
}

#[test]
fn a_flag_overrides_a_variable_which_overrides_the_saved_login() {
    let scene = Scene::new();
    let (url, admin, me) = (scene.url(), scene.key("admin"), scene.key("me"));
    attestry(&["logout"]).exits(DONE);
    attestry(&INVITE).exits(USAGE).says("attestry login");
    with(&[("ATTESTRY_SERVER", &url), ("ATTESTRY_KEY", &admin)], &INVITE).exits(DONE);
    with(&[("ATTESTRY_SERVER", &url), ("ATTESTRY_KEY", "")], &INVITE)
        .exits(USAGE)
        .says("ATTESTRY_KEY");

    // The first enrollment saves a login, and a later one leaves it.
    scene.join("main", "admin", "ada");
    scene.join("main", "reviewer", "bob");
    attestry(&INVITE).exits(DONE);
    with(&[("ATTESTRY_KEY", &me)], &INVITE).exits(REFUSED);
    with(&[("ATTESTRY_KEY", &me)], &[&INVITE[..], &["--key", &admin]].concat()).exits(DONE);

    // A command that can work offline stays offline.
    let explain = ["--json", "policy", "explain", "reviewer@main", "readLog", "log"];
    assert_eq!(attestry(&explain).exits(DONE).json()["allowed"], true);

    let next = scene.key("next");
    attestry(&["key", "new", "--out", &next]).exits(DONE);
    attestry(&["key", "rotate", "--to", &next]).exits(DONE);
    assert_eq!(attestry(&["--json", "login"]).exits(DONE).json()["file"], next.as_str());
    attestry(&["login", "--key", &scene.key("ada")]).exits(REFUSED).says("revoked");

    // A downloaded key file has no pin yet, and its path may be relative.
    fs::remove_file(scene.path("me.pem.log")).unwrap();
    let mut login = program(&["login", "--key", "me.pem"]);
    login.current_dir(scene.path(""));
    let shown = finish(login).exits(DONE).stdout.replace('-', "");
    assert!(shown.contains(&scene.service.fingerprint()), "{shown}");
    attestry(&LIST).exits(DONE);
    attestry(&INVITE).exits(REFUSED);

    assert_eq!(attestry(&["--json", "logout"]).exits(DONE).json()["removed"], true);
    attestry(&LIST).exits(USAGE);
}

#[test]
fn a_damaged_login_is_named_and_can_be_removed() {
    let state = tempfile::tempdir().unwrap();
    fs::create_dir(state.path().join("attestry")).unwrap();
    fs::write(state.path().join("attestry/login.json"), "{").unwrap();
    let variables = [("XDG_STATE_HOME", state.path().to_str().unwrap())];
    with(&variables, &INVITE).exits(USAGE).says("attestry logout");
    with(&variables, &["logout"]).exits(DONE);
    with(&variables, &INVITE).exits(USAGE).says("--server");
}

#[test]
fn completions_offer_commands_and_options() {
    let folder = tempfile::tempdir().unwrap();
    let script = folder.path().join("attestry.bash");
    fs::write(&script, attestry(&["completions", "bash"]).exits(DONE).stdout).unwrap();
    let complete = "source \"$0\"; COMP_WORDS=(attestry \"$@\"); COMP_CWORD=$#; \
                    _attestry attestry \"${COMP_WORDS[$#]}\" \"${COMP_WORDS[$#-1]}\"; echo \"${COMPREPLY[@]}\"";
    for (typed, offered) in
        [(&["subm"][..], "submit"), (&["key", "revoke", "--reas"][..], "--reason")]
    {
        let bash = Command::new("bash").args(["-c", complete]).arg(&script).args(typed).output();
        assert_eq!(String::from_utf8(bash.unwrap().stdout).unwrap().trim(), offered);
    }
    for shell in ["zsh", "fish", "powershell"] {
        assert!(attestry(&["completions", shell]).exits(DONE).stdout.contains("logout"), "{shell}");
    }
    attestry(&["completions", "cmd"]).exits(USAGE).says("bash");
}
