//! Options of the service from a file and from `ATTESTRY_*` variables.

use std::{fs, path::Path, process::Command};

use crate::cli::support::{DONE, Service, USAGE, finish, names, program};

type Variables<'a> = &'a [(&'a str, &'a str)];

/// The program in a working directory, with these variables.
fn within(directory: &Path, arguments: &[&str], variables: Variables<'_>) -> Command {
    let mut command = program(arguments);
    command.current_dir(directory).envs(variables.iter().copied());
    command
}

#[test]
fn a_flag_overrides_a_variable_and_a_variable_the_file() {
    let directory = tempfile::tempdir().unwrap();
    let (here, data) = (directory.path(), directory.path().join("log"));
    let file = "data = 'log'\nlisten = '127.0.0.1:0'\npublic_url = 'https://file.test'\n\
                job_interval = 200\ntrusted_proxy = true\n";
    fs::write(here.join("a.toml"), file).unwrap();
    let url = |flags: &[&str], variables: Variables<'_>| {
        let arguments = [&["--json", "serve"], flags].concat();
        Service::run(within(here, &arguments, variables), &data).url().to_owned()
    };
    let config = ("ATTESTRY_CONFIG", "a.toml");
    let variable = ("ATTESTRY_PUBLIC_URL", "https://variable.test");
    assert_eq!(url(&["--config", "a.toml"], &[("ATTESTRY_CONFIG", "gone")]), "https://file.test");
    assert_eq!(url(&[], &[config, variable]), "https://variable.test");
    let flags = ["--public-url", "https://flag.test", "--trusted-proxy", "--"];
    assert_eq!(url(&flags, &[config, variable]), "https://flag.test");

    // A variable turns a switch of the file off. This one needs --public-url while it is on.
    fs::write(here.join("a.toml"), file.replace("public_url", "# public_url")).unwrap();
    finish(within(here, &["serve"], &[config])).exits(USAGE).says("--public-url");
    let direct = url(&[], &[config, ("ATTESTRY_TRUSTED_PROXY", "false")]);
    assert!(direct.starts_with("http://127.0.0.1:"), "{direct}");
}

#[test]
fn serve_and_fsck_read_a_file_saved_on_windows_and_its_relative_paths() {
    let directory = tempfile::tempdir().unwrap();
    let (here, etc) = (directory.path(), directory.path().join("etc"));
    fs::create_dir(&etc).unwrap();
    let file = "\u{feff}# The log\r\ndata = \"my log\"\r\nguard = \"head\"  # another disk\r\n\r\n\
                listen = \"127.0.0.1:0\"\r\norigin = \"log.test/one\"\r\nno-scan = true\r\n\
                job_interval = \"200\"";
    fs::write(etc.join("a.toml"), file).unwrap();
    let serve = within(here, &["--json", "serve", "--config", "etc/a.toml"], &[]);
    assert_eq!(Service::run(serve, &here.join("serve")).stop().0, DONE);
    assert!(etc.join("my log/ledger.db").is_file() && etc.join("head/head").is_file());

    let by_file = within(here, &["--json", "fsck", "--config", "etc/a.toml"], &[]);
    // Paths in variables start at the working directory.
    let variables = [("ATTESTRY_DATA", "etc/my log"), ("ATTESTRY_GUARD", "etc/head")];
    for fsck in [by_file, within(here, &["--json", "fsck"], &variables)] {
        assert_eq!(finish(fsck).exits(DONE).json()["origin"], "log.test/one");
    }
}

#[test]
fn a_mistake_in_the_file_is_refused_by_key_and_nothing_is_written() {
    let directory = tempfile::tempdir().unwrap();
    let here = directory.path();
    let serve = ["serve", "--config", "a.toml", "--listen", "127.0.0.1:0"];
    finish(within(here, &serve, &[])).exits(USAGE).says("a.toml cannot be read");
    for (file, message) in [
        ("gaurd = 'x'", "a.toml: gaurd: unknown key"),
        ("tls_cert = 'cert.pem'", "--tls-key"),
        ("tls_cert = 'cert.pem'", "tls_cert in a.toml"),
    ] {
        fs::write(here.join("a.toml"), file).unwrap();
        finish(within(here, &serve, &[])).exits(USAGE).says(message);
        assert_eq!(fs::read_dir(here).unwrap().count(), 1, "{file}: {:?}", names(here));
    }
    // The other half of a pair may come from anywhere.
    let key = [("ATTESTRY_TLS_KEY", "key.pem")];
    finish(within(here, &serve, &key)).exits(USAGE).says("cert.pem with the key key.pem");
}

#[test]
fn a_wrong_variable_is_refused_by_name() {
    let directory = tempfile::tempdir().unwrap();
    let serve = ["--json", "serve", "--listen", "127.0.0.1:0"];
    for (name, value, reason) in [
        ("ATTESTRY_DATA", "", "the value is empty"),
        ("ATTESTRY_CONFIG", "", "the value is empty"),
        ("ATTESTRY_DATA", "log\r", "the value has a line break"),
        ("ATTESTRY_JOB_INTERVAL", "s3cret", "invalid value"),
        ("ATTESTRY_NO_SCAN", "s3cret", "expected true or false"),
    ] {
        let refusal =
            finish(within(directory.path(), &serve, &[(name, value)])).exits(USAGE).json();
        let error = refusal["error"].as_str().unwrap();
        assert!(error.contains(&format!("{name}: {reason}")), "{error}");
        assert!(!error.contains("s3cret"), "{error}");
    }
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0);
}

#[test]
fn every_option_has_a_variable_and_help_shows_no_value() {
    let directory = tempfile::tempdir().unwrap();
    let run = |arguments: &[&str], name: &str, value: &str| {
        finish(within(directory.path(), arguments, &[(name, value)]))
    };
    let help = run(&["serve", "--help"], "ATTESTRY_ORIGIN", "s3cret").exits(DONE).stdout;
    assert!(help.contains("ATTESTRY_") && !help.contains("s3cret"), "{help}");
    let options = help.lines().filter_map(|line| line.strip_prefix("      --"));
    let options = options.filter_map(|line| line.split(' ').next());
    let options: Vec<&str> = options.filter(|option| *option != "json").collect();
    assert!(options.len() > 20, "{help}");
    for option in options {
        let name = format!("ATTESTRY_{}", option.to_uppercase().replace('-', "_"));
        run(&["fsck"], &name, "").exits(USAGE).says(&format!("{name}: the value is empty"));
    }
    run(&["fsck"], "ATTESTRY_GAURD", "x").says("ATTESTRY_GAURD is ignored");
    let secret = run(&["fsck"], "ATTESTRY_DATABASE_PASSWORD", "s3cret");
    assert!(!secret.stderr.contains("is ignored"), "{secret:?}");
}

#[test]
fn a_benchmark_ignores_the_settings_of_the_real_service() {
    let directory = tempfile::tempdir().unwrap();
    let variables = [("ATTESTRY_GUARD", "guard"), ("ATTESTRY_CONFIG", "gone.toml")];
    let bench = ["bench", "append", "--entries", "40", "--connections", "4"];
    finish(within(directory.path(), &bench, &variables)).exits(DONE);
    assert!(!directory.path().join("guard").exists());
}
