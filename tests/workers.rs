//! The processes that read documents: their limits, their confinement, and what becomes of their failures.

use std::{
    fs,
    net::{TcpListener, TcpStream},
    os::unix::net::UnixListener,
    path::Path,
    process::{Command, Stdio},
    time::Duration,
};

use attestry::{assets, raster::OfficeProgram};
use attestry_sandbox::{Access, Confinement};
use attestry_scrub::Limits;
use attestry_worker::{Error, Failure, InMemory, Job, Lane, Rules, Settings, Workers};

use crate::support::{TIMEOUT, worker::TestWorker};

/// A job for one file, with rules that only read.
fn job<'a>(rules: &'a [(String, Vec<u8>)], file: &'a InMemory, lane: Lane) -> Job<'a> {
    let notices = rules.iter().filter(|(path, _)| path.starts_with("scrub/notices"));
    let rules = Rules {
        digest: [0; 32],
        files: notices.map(|(path, bytes)| (path.as_str(), bytes.as_slice())).collect(),
    };
    Job {
        lane,
        rules,
        limits: Limits::default(),
        phrase: None,
        ocr: None,
        model: None,
        names: vec!["a.txt".to_owned()],
        files: file,
    }
}

fn memo() -> InMemory {
    InMemory(vec!["A memo.".into()])
}

#[tokio::test]
async fn a_worker_that_fails_twice_fails_its_job_with_the_reason() {
    let (rules, file) = (assets::policies(), memo());
    let modes = [
        ("abort", TIMEOUT, Failure::Crashed),
        ("hang", Duration::from_millis(100), Failure::OutOfTime),
        ("spin", Duration::from_millis(900), Failure::OutOfTime),
        ("garbage", TIMEOUT, Failure::InvalidAnswer),
        ("empty", TIMEOUT, Failure::InvalidAnswer),
        ("snoop", TIMEOUT, Failure::InvalidAnswer),
        ("huge", TIMEOUT, Failure::AnswerTooLarge),
    ];
    for (mode, cpu_time, expected) in modes {
        let program = TestWorker::new(mode);
        let failed = Workers::new(program.settings(cpu_time))
            .scan(&job(&rules, &file, Lane::Background))
            .await;
        assert!(
            matches!(failed, Err(Error::Failed(failure)) if failure == expected),
            "{mode}: {failed:?}"
        );
        assert_eq!(program.starts(), 2, "{mode}");
    }
    let absent = Workers::new(TestWorker::new("absent").settings(TIMEOUT));
    assert!(matches!(
        absent.scan(&job(&rules, &file, Lane::Background)).await,
        Err(Error::Unavailable(_))
    ));
}

#[tokio::test]
async fn a_killed_worker_loses_nothing_and_only_members_files_share_a_process() {
    let (rules, program) = (assets::policies(), TestWorker::new("once"));
    // Longer than one piece.
    let text = format!("{}The end.", "A line of a long memo.\n".repeat(100_000));
    let (workers, file) =
        (Workers::new(program.settings(TIMEOUT)), InMemory(vec![text.clone().into()]));
    assert!(
        workers
            .transcribe(&job(&rules, &file, Lane::Background), 4 << 20)
            .await
            .unwrap()
            .body
            .trim_end()
            == text
    );
    let starts_after = async |lane| {
        assert_eq!(
            workers.transcribe(&job(&rules, &memo(), lane), 100).await.unwrap().body.trim_end(),
            "A memo."
        );
        program.starts()
    };
    assert_eq!(starts_after(Lane::Request).await, 2);
    assert_eq!([starts_after(Lane::Anonymous).await, starts_after(Lane::Anonymous).await], [3, 4]);
    workers.retire_all();
    assert_eq!(starts_after(Lane::Request).await, 5);
}

#[tokio::test]
async fn a_worker_that_exhausts_its_memory_says_so() {
    let (mut image, side) = (Vec::new(), 7_000);
    let mut encoder = png::Encoder::new(&mut image, side, side);
    encoder.set_color(png::ColorType::Rgba);
    encoder.set_compression(png::Compression::Fastest);
    encoder.write_header().unwrap().write_image_data(&vec![0; (side * side * 4) as usize]).unwrap();
    let (rules, program) = (assets::policies(), TestWorker::new("real"));
    let workers = Workers::new(Settings { memory_bytes: 192 << 20, ..program.settings(TIMEOUT) });
    let failed =
        workers.pixels(&job(&rules, &InMemory(vec![image.into()]), Lane::Request), 100).await;
    assert!(matches!(failed, Err(Error::Failed(Failure::OutOfMemory))), "{failed:?}");
    assert!(workers.transcribe(&job(&rules, &memo(), Lane::Request), 100).await.is_ok());
}

/// The kernel of the machine that runs the tests must have Landlock and seccomp.
#[tokio::test]
async fn a_confined_worker_reaches_no_file_socket_or_program() {
    let full = Confinement { landlock: true, seccomp: true };
    assert_eq!(
        Workers::new(TestWorker::new("real").settings(TIMEOUT)).confinement().await.unwrap(),
        Some(full)
    );

    let (key, listener) =
        (tempfile::NamedTempFile::new().unwrap(), TcpListener::bind("127.0.0.1:0").unwrap());
    let (path, address) = (key.path().to_owned(), listener.local_addr().unwrap());
    let reached = move || {
        [
            fs::read(&path).is_ok(),
            TcpStream::connect(address).is_ok(),
            Command::new("/bin/true").status().is_ok(),
        ]
    };
    assert_eq!(reached.clone()(), [true; 3]);
    // As a worker does, on a thread of its own.
    let confined = std::thread::spawn(move || (attestry_sandbox::confine_self(), reached()));
    assert_eq!(confined.join().unwrap(), (full, [false; 3]));
}

#[test]
fn a_confined_program_reaches_only_what_it_is_given() {
    let (own, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    fs::write(other.path().join("log.key"), "secret").unwrap();
    let (listener, _socket) = (
        TcpListener::bind("127.0.0.1:0").unwrap(),
        UnixListener::bind(other.path().join("db")).unwrap(),
    );
    let access = Access {
        write: vec![own.path().to_owned()],
        sockets_in: Some(own.path().to_owned()),
        ..Access::default()
    };
    let succeeds = |script: &str, is_confined: bool| {
        let mut command = Command::new("/bin/bash");
        command
            .args(["-c", script])
            .current_dir(other.path())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        let child = if is_confined {
            attestry_sandbox::spawn(&mut command, &access)
        } else {
            command.spawn()
        };
        child.unwrap().wait().unwrap().success()
    };
    assert!(succeeds(&format!("echo made >{}/file", own.path().display()), true));
    for script in [
        "cat log.key".to_owned(),
        "echo >copy".to_owned(),
        r#"/usr/bin/perl -e 'truncate("log.key", 6) or exit 1'"#.to_owned(),
        format!("kill -0 {}", std::process::id()),
        format!("/usr/bin/prlimit --pid {} --core", std::process::id()),
        format!("exec 3<>/dev/tcp/127.0.0.1/{}", listener.local_addr().unwrap().port()),
        format!("cat /proc/{}/environ", std::process::id()),
        r#"/usr/bin/perl -MSocket -e 'socket(S, AF_UNIX, SOCK_STREAM, 0); connect(S, pack_sockaddr_un("db")) or exit 1'"#.to_owned(),
    ] {
        assert_eq!([false, true].map(|is_confined| succeeds(&script, is_confined)), [true, false], "{script}");
    }
}

/// Limits apply to a whole process, so this test starts itself again.
#[test]
fn the_pdf_renderer_gets_landlock_and_seccomp() {
    if std::env::var_os("TEST_RENDERER").is_some() {
        let confinement = attestry_connectors::raster::confine_and_report().unwrap();
        std::process::exit(
            10 + i32::from(confinement.landlock) + 2 * i32::from(confinement.seccomp),
        );
    }
    let mut again = Command::new(std::env::current_exe().unwrap());
    again.arg("the_pdf_renderer_gets_landlock_and_seccomp").env("TEST_RENDERER", "yes");
    assert_eq!(again.output().unwrap().status.code(), Some(13));
}

#[test]
fn libreoffice_and_tesseract_work_under_confinement() {
    assert!(attestry::ocr::Tesseract::find().unwrap().is_confined());
    let data = tempfile::tempdir().unwrap();
    let office = OfficeProgram::open(Path::new("/usr/bin/soffice"), data.path())
        .unwrap()
        .with_time_max(TIMEOUT);
    let memo = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/docs/samples/01-board-memo/deliverable/Board memo - cold storage.docx"
    );
    assert!(office.pdf(&fs::read(memo).unwrap(), "docx").unwrap().starts_with(b"%PDF-"));
}
