//! Downloads a release, and verifies it against the current log.
#![allow(clippy::print_stdout)]

use attestry_sdk::{Progress, download::download, login, sync::sync, verify::verify_release};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [_, server, key, program, version, folder] = &Vec::from_iter(std::env::args())[..] else {
        return Err("usage: verify_release SERVER KEY PROGRAM VERSION DIR".into());
    };
    let (client, progress) = (login::connect(server, key).await?, Progress::default());
    let release = download(&client, program, version, folder.as_ref(), &progress).await?;
    // Repeat these steps before each use: they fail once a submission is suspended or recalled.
    let state = "log.state".as_ref();
    sync(&client, state, None, &progress).await?;
    verify_release(&release.directory, client.pin()?.path(), Some(state), &progress)?;
    println!("verified: {} submissions, {} files", release.submissions, release.files);
    Ok(())
}
