//! The program against a local mock of the hub, and with the real models.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Command, Stdio};

fn program(root: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_attestry-names"));
    command.args(arguments).env("ATTESTRY_MODEL_DIR", root);
    command
}

/// Installs from a hub that gives one response. Returns the request line and the error message.
fn install_from_mock(response: &'static str) -> (String, String) {
    let root = tempfile::tempdir().expect("a folder");
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let endpoint = format!("http://{}/", listener.local_addr().expect("an address"));
    let hub = std::thread::spawn(move || {
        let (mut stream, _) = listener.accept().expect("a connection");
        let lines = BufReader::new(&stream).lines().map(|line| line.expect("a header"));
        let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
        stream.write_all(response.as_bytes()).expect("a response");
        head[0].clone()
    });
    let mut command = program(root.path(), &["install"]);
    let output = command.env("HF_ENDPOINT", endpoint).env("NO_PROXY", "127.0.0.1").output();
    let output = output.expect("a result");
    assert_eq!(output.status.code(), Some(1));
    assert!(!root.path().join("names").exists());
    (hub.join().expect("a request"), String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
fn a_download_is_pinned_by_revision_and_hash() {
    let (request, error) = install_from_mock("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}");
    let path = "/dslim/distilbert-NER/resolve/dfa2838a127384aabb82ed7719e16dab84c42a2a/config.json";
    assert_eq!(request, format!("GET {path} HTTP/1.1"));
    assert!(error.contains("SHA-256") && error.contains("nothing was installed"), "{error}");
}

#[test]
fn a_failed_download_says_what_to_do() {
    let (_, error) = install_from_mock("HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n");
    assert!(error.contains("404") && error.contains("--from DIR"), "{error}");
    let (_, error) = install_from_mock("HTTP/1.1 200 OK\r\ncontent-length: 829\r\n\r\n{");
    assert!(error.contains("nothing was installed"), "{error}");
}

#[test]
fn a_missing_model_is_reported_to_the_scanner() {
    let root = tempfile::tempdir().unwrap();
    let output = program(root.path(), &["serve"]).arg(root.path()).output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&output.stdout).starts_with("cannot load the model"));
}

/// The names that an installed model finds in each passage.
fn names(folder: &Path, passages: &[&str]) -> Vec<Vec<String>> {
    let mut command = Command::new(folder.join("attestry-names"));
    command.arg("serve").arg(folder).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn().expect("the installed program");
    let request = format!("{}\n\n", passages.join("\n"));
    child.stdin.take().expect("a pipe").write_all(request.as_bytes()).expect("a request");
    let output = child.wait_with_output().expect("an answer");
    assert!(output.status.success());
    let answer = String::from_utf8_lossy(&output.stdout);
    let names = |(line, passage): (&str, &&str)| {
        let name = |span: &str| {
            let fields: Vec<&str> = span.split(',').collect();
            let offset = |index: usize| fields[index].parse::<usize>().expect("an offset");
            format!("{} {}", fields[2], &passage[offset(0)..offset(1)])
        };
        line.split_whitespace().map(name).collect()
    };
    answer.lines().skip(1).zip(passages).map(names).collect()
}

#[test]
#[ignore = "downloads 700 MB"]
fn both_models_install_and_find_names() {
    const SENTENCE: &str = "“Yes,” said Jörg Brennecke, who works for Siemens in Zürich.";
    let expected = ["PER Jörg Brennecke", "ORG Siemens", "LOC Zürich"];
    for model in ["bert-base-NER", "distilbert-NER"] {
        let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join(model);
        let folder = root.join("names");
        assert!(program(&root, &["install", "--model", model]).status().unwrap().success());
        assert!(program(&root, &["verify"]).arg(&folder).status().unwrap().success());
        let long = format!("{}{SENTENCE}", "The meeting went well. ".repeat(110));
        let found = names(&folder, &[SENTENCE, "The total is due.", " ", &long]);
        assert_eq!(found, [&expected[..], &[], &[], &expected], "{model}");
    }
}
