//! What an export is compared with: the same files from a plain file server, unpacked and checked with standard tools.

use std::{
    fs::File,
    io::{self, BufRead as _, BufReader, Write as _},
    net::TcpListener,
    path::Path,
    process::Command,
    thread,
    time::Instant,
};

use attestry_client::failure::Failure;

const DOWNLOAD: &str =
    r#"curl --silent --fail --noproxy '*' "$0" | tar -x && sha256sum --check --quiet SHA256SUMS"#;

/// The seconds that `curl`, `tar` and `sha256sum` take for the files of an exported release.
pub(super) fn seconds_for(release: &Path, scratch: &Path) -> Result<f64, Failure> {
    let folder = tempfile::tempdir_in(scratch).map_err(Failure::service)?;
    let (archive, copy) = (folder.path().join("release.tar"), folder.path().join("copy"));
    std::fs::create_dir(&copy).map_err(Failure::service)?;
    run(Command::new("tar").arg("-cf").arg(&archive).arg(".").current_dir(release))?;
    let archive =
        File::open(archive).and_then(|it| it.sync_all().map(|()| it)).map_err(Failure::service)?;
    let listener = TcpListener::bind("127.0.0.1:0").map_err(Failure::service)?;
    let url = format!("http://{}/", listener.local_addr().map_err(Failure::service)?);
    // If it fails, so does the download.
    thread::spawn(move || serve(&listener, archive));
    let started = Instant::now();
    run(Command::new("sh").args(["-c", DOWNLOAD, &url]).current_dir(copy))?;
    Ok(started.elapsed().as_secs_f64())
}

fn serve(listener: &TcpListener, mut file: File) -> io::Result<()> {
    let (mut stream, _) = listener.accept()?;
    BufReader::new(&stream).lines().map_while(Result::ok).find(String::is_empty);
    write!(stream, "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n", file.metadata()?.len())?;
    io::copy(&mut file, &mut stream).map(drop)
}

fn run(command: &mut Command) -> Result<(), Failure> {
    match command.status() {
        Ok(status) if status.success() => Ok(()),
        _ => Err(Failure::usage("the plain download failed; it needs curl, tar and sha256sum")),
    }
}
