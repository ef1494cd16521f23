//! Submits `request.txt` and the folder `work`. Usage: submit SERVER KEY
#![allow(clippy::print_stdout)]

use attestry_sdk::submit::{Submission, submit};
use attestry_sdk::{Progress, answers, login};

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [_, server, key] = &Vec::from_iter(std::env::args())[..] else {
        return Err("usage: submit SERVER KEY".into());
    };
    let client = login::connect(server, key).await?;
    let answers = answers::read("answers.toml".as_ref())?;
    let work = Submission::new(["request.txt"], ["work"], "receipts");
    let submitted = submit(&client, &work, &answers, &Progress::default()).await?;
    println!("submitted {}", submitted.submission);
    Ok(())
}
