//! A release goes to a machine without a key: by the program, and by tools that everybody has.

use std::{
    fs,
    io::{self, Read as _},
    net::{Shutdown, TcpListener, TcpStream},
    process::Command,
    thread,
};

use serde_json::json;

use crate::cli::{
    releases::{Released, copied},
    support::{DONE, REFUSED, SERVICE, USAGE, attestry, finish},
};

fn released() -> (Released, String) {
    let released = Released::new();
    released.create("1.0");
    released.scene.trust();
    let made = released.scene.run("lab", &["release", "link", "pilot", "1.0", "--for", "30m"]);
    let made = made.exits(DONE).json();
    (released, made["link"].as_str().unwrap().to_owned())
}

/// The same link by a way that breaks off after so many bytes of the answer.
fn torn(link: &str, bytes: u64) -> String {
    let (base, rest) = link.split_at(link.find("/api/").unwrap());
    let to = base.strip_prefix("http://").unwrap().to_owned();
    let near = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}{rest}", near.local_addr().unwrap());
    thread::spawn(move || {
        let (client, _) = near.accept().unwrap();
        let server = TcpStream::connect(to).unwrap();
        let asked = (client.try_clone().unwrap(), server.try_clone().unwrap());
        thread::spawn(move || io::copy(&mut &asked.0, &mut &asked.1));
        let _copied = io::copy(&mut (&server).take(bytes), &mut &client);
        let _closed = (client.shutdown(Shutdown::Both), server.shutdown(Shutdown::Both));
    });
    url
}

#[test]
fn a_release_is_fetched_by_its_link_and_goes_on_where_it_broke_off() {
    let (released, link) = released();
    let scene = &released.scene;
    let (directory, trust) = (scene.at("fetched"), scene.at("trust.policy"));
    let fetch = |link: &str, to: &str| {
        attestry(&["--json", "release", "fetch", link, to, "--trust", &trust])
    };
    let fetched = fetch(&link, &directory).exits(DONE).json();
    assert_eq!((&fetched["verified"], &fetched["submissions"]), (&json!(true), &json!(2)));

    // As if the connection broke while the second member arrived.
    let folder = scene.path("fetched");
    let openings = fs::read_to_string(folder.join("openings.jsonl")).unwrap();
    let first = openings.split_inclusive('\n').next().unwrap();
    fs::write(folder.join("openings.jsonl"), first).unwrap();
    fs::remove_file(
        folder.join("submissions").join(&released.ids[1]).join("request/request/mail.txt"),
    )
    .unwrap();
    let again = fetch(&link, &directory).exits(DONE).json();
    assert_eq!((&again["verified"], &again["submissions"]), (&json!(true), &json!(2)), "{again}");

    // The connection breaks in the middle of a file: the rest comes behind what is there of it.
    let (half, damaged) = (scene.at("half"), scene.at("damaged"));
    fetch(&torn(&link, 150_000), &half).exits(SERVICE);
    let large = format!("submissions/{}/deliverable/work/large.bin", released.ids[0]);
    let came = fs::read(scene.path("half").join(&large)).unwrap();
    assert!((1..200_000).contains(&came.len()), "{}", came.len());
    copied(&scene.path("half"), &scene.path("damaged"));
    let whole = fetch(&link, &half).exits(DONE).json();
    assert_eq!((&whole["verified"], &whole["submissions"]), (&json!(true), &json!(2)), "{whole}");
    // The digest is one over the whole file. If that is another one, the file comes anew the next time.
    let other = [&[!came[0]][..], &came[1..]].concat();
    fs::write(scene.path("damaged").join(&large), other).unwrap();
    let refused = fetch(&link, &damaged).exits(SERVICE).json();
    assert!(refused["error"].as_str().unwrap().contains("the wrong content"), "{refused}");
    fetch(&link, &damaged).exits(DONE);

    // Another release is not mixed into it, and nothing else is written over.
    released.create("1.1");
    let other = scene.run("lab", &["release", "link", "pilot", "1.1"]).exits(DONE).json();
    let refused = fetch(other["link"].as_str().unwrap(), &directory).json();
    assert!(refused["error"].as_str().unwrap().contains("a different release"), "{refused}");
    let (code, report) = released.verify(&folder, &[]);
    assert_eq!(code, DONE, "{report}");
    fetch(&link, &scene.at("")).exits(USAGE);
    fetch("https://log.example.com/", &directory).exits(USAGE);
    fetch(&format!("{link}A"), &scene.at("none")).exits(REFUSED);
    scene.run("lab", &["release", "link", "pilot", "1.0", "--for", "2d"]).exits(USAGE);
    scene.run("lab", &["release", "link", "pilot", "1.0", "--for", "25h"]).exits(REFUSED);
    scene.run("eve", &["release", "link", "pilot", "1.0"]).exits(REFUSED);
}

/// The commands of docs/command-line/downloading-a-release.md, from the line that begins the loop
/// to the one that verifies.
fn documented() -> String {
    let docs = include_str!("../../docs/command-line/downloading-a-release.md");
    let from = docs.find("    mkdir release && cd release").unwrap();
    let until = from + docs[from..].find("    attestry-verify . ").unwrap();
    docs[from..until].lines().map(|line| format!("{}\n", line.trim_start())).collect()
}

#[test]
fn curl_and_tar_are_enough() {
    let (released, link) = released();
    let scene = &released.scene;
    let script = |begin: &str| {
        let mut shell = Command::new("sh");
        shell.args(["-euc", &format!("{begin}{}", documented())]).env("LINK", &link);
        shell.current_dir(scene.path("")).stdin(std::process::Stdio::null());
        shell.stdout(std::process::Stdio::piped()).stderr(std::process::Stdio::piped());
        finish(shell)
    };
    script("").exits(DONE);
    let (code, report) = released.verify(&scene.path("release"), &[]);
    let read = &report["releases"][0]["members_read"];
    assert_eq!((code, read), (DONE, &json!(2)), "{report}");

    // The first answer is cut off in the middle; the loop goes on after the last member that is whole.
    fs::remove_dir_all(scene.path("release")).unwrap();
    let torn = "curl() { if [ -e ../torn ]; then command curl \"$@\"; else touch ../torn; \
        command curl \"$@\" | head -c 60000; fi; }\n";
    script(torn).exits(DONE);
    assert!(scene.path("torn").exists());
    let (code, report) = released.verify(&scene.path("release"), &[]);
    assert_eq!(code, DONE, "{report}");
}
