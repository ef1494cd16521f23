//! Clients that are generated from the API's description, and requests that are generated from it.

use std::{fs, path::Path, process::Command};

use crate::cli::{releases::Released, review::handed_in, scene::Scene, support::DONE};

const CLIENTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/clients");
const TOOLS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/.tools/venv/bin");

/// A tool of the Python environment, run in the scene's directory.
fn tool(scene: &Scene, name: &str) -> Command {
    let mut command = Command::new(Path::new(TOOLS).join(name));
    command.current_dir(scene.directory.path());
    command.env("PATH", format!("{TOOLS}:{}", std::env::var("PATH").unwrap()));
    command.env("PYTHONPATH", format!("{CLIENTS}:{}", scene.at("python")));
    command
}

fn succeeds(command: &mut Command) -> String {
    let output = command.output().expect("tests/run --deep installs this tool");
    let said = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(output.status.success(), "{command:?}\n{said}");
    said
}

#[test]
#[ignore = "needs the packages of tests/run --deep"]
fn generated_python_and_typescript_clients_work() {
    let (scene, id) = handed_in();
    let (url, key) = (scene.url(), scene.key("cara"));
    let description = scene.get_json("/openapi.json");
    fs::write(scene.path("openapi.json"), description.to_string()).unwrap();

    let generate = ["generate", "--path", "openapi.json", "--output-path", "python"];
    let said = succeeds(tool(&scene, "openapi-python-client").args(generate));
    // SCRAPI's registration takes only COSE, which this generator cannot send; /api/v1/statements does the same.
    let is_left_out = |line: &&str| line.contains("not be generated") || line.starts_with("Unable");
    assert!(said.lines().filter(is_left_out).all(|line| line.contains("POST /entries ")), "{said}");
    let statements = fs::read_dir(scene.path("cara/statements")).unwrap();
    let statement = statements.map(|entry| entry.unwrap().path()).max().unwrap();
    let script = format!("{CLIENTS}/generated.py");
    succeeds(tool(&scene, "python").args([&script, &url, &key, &id]).arg(statement));

    let modules = format!("{CLIENTS}/node_modules");
    std::os::unix::fs::symlink(&modules, scene.path("node_modules")).unwrap();
    fs::copy(format!("{CLIENTS}/generated.ts"), scene.path("generated.mts")).unwrap();
    let npm = |name: &str| {
        let mut command = Command::new(format!("{modules}/.bin/{name}"));
        command.current_dir(scene.directory.path());
        command
    };
    succeeds(npm("openapi-typescript").args(["openapi.json", "--output", "api.d.ts"]));
    succeeds(npm("tsc").args([
        "--strict",
        "--module",
        "nodenext",
        "--target",
        "es2022",
        "generated.mts",
    ]));
    let origin = scene.get_json("/api/v1/log")["origin"].as_str().unwrap().to_owned();
    let custody = format!("{url}/api/v1/submissions/{id}/custody");
    let sign = "import sys, tokens; print(tokens.signer(*sys.argv[1:3])('GET', sys.argv[3], None))";
    let token = succeeds(tool(&scene, "python").args(["-c", sign, &key, &origin, &custody]));
    let check = "import('./generated.mjs').then((it) => it.check(...process.argv.slice(1)))";
    let mut node = Command::new("node");
    succeeds(node.current_dir(scene.directory.path()).args(["-e", check, &url, token.trim(), &id]));
}

#[test]
#[ignore = "takes minutes"]
fn schemathesis_finds_no_server_error_and_no_undeclared_response() {
    let Released { scene, ids } = Released::taken_along();
    scene.join("pilot", "legal", "lena");
    let origin = scene.get_json("/api/v1/log")["origin"].as_str().unwrap().to_owned();
    let checks = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance";
    // With real IDs, requests get past the lookups; without, the paths are generated too.
    let real = format!(
        "[parameters]\n'path.id' = '{}'\n'path.program' = 'pilot'\n'path.name' = 'pilot'\n\
         'path.version' = '1.0'\n'path.index' = 12\n'query.purpose' = 'audit'\n",
        ids[0]
    );
    let schemathesis = |member: &str, settings: &str| {
        fs::write(scene.path("schemathesis.toml"), settings).unwrap();
        let mut run = tool(&scene, "schemathesis");
        run.env("SCHEMATHESIS_HOOKS", "hooks").env("FUZZ_ORIGIN", &origin);
        run.env("FUZZ_KEY", scene.key(member));
        run.args(["run", &format!("{}/openapi.json", scene.url()), "--checks", checks]);
        run.args(["--phases", "fuzzing", "--max-examples", "10", "--seed", "1"]);
        // Its response is a stream without an end.
        run.args(["--exclude-operation-id", "follow_withdrawals"]);
        run.args(["--suppress-health-check", "all", "--max-redirects", "0"]);
        run.args(["--continue-on-failure", "--no-color"]);
        run
    };
    let token = scene.at("portal.token");
    let create =
        ["service-account", "create", "portal", "--program", "pilot", "--token-file", &token];
    scene.run("eve", &create).exits(DONE);
    let mut portal = schemathesis("eve", "");
    portal.env("FUZZ_TOKEN", format!("Bearer {}", fs::read_to_string(token).unwrap().trim()));
    succeeds(portal.args(["--include-tag", "Portal"]));
    for (member, settings) in
        [("lena", &*real), ("cara", &real), ("lab", &real), ("eve", &real), ("admin", "")]
    {
        let said = succeeds(&mut schemathesis(member, settings));
        // A few routes take only another kind of credential.
        let unauthenticated =
            said.split_once("401 Unauthorized (").and_then(|it| it.1.split_once(' '));
        assert!(unauthenticated.is_none_or(|(count, _)| count.len() == 1), "{said}");
    }
    scene.run("lena", &["status", &ids[0]]).exits(DONE);
}
