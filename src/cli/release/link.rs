//! `attestry release link` and `attestry release fetch`: a release goes to a machine that has no key.

use std::{path::PathBuf, process::ExitCode};

use attestry_api::releases::links::{LinkInfo, LinkRequest};
use attestry_client::releases::path;
use attestry_sdk::download::download_link;
use attestry_terminal::show_progress;
use reqwest::Method;

use super::{
    super::{
        block_on,
        output::{Failure, Output},
        pin::Caller,
    },
    export::report_download,
};

/// Which release, and for how long.
#[derive(clap::Args)]
pub struct LinkArguments {
    /// Program name.
    program: String,
    /// Release version.
    #[arg(id = "release-version", value_name = "VERSION")]
    version: String,
    /// How long the link is valid: 60s to 24h, such as 90s, 30m or 8h.
    #[arg(long = "for", value_name = "TIME", default_value = "1h", value_parser = seconds)]
    seconds: u32,
    #[command(flatten)]
    caller: Caller,
}

/// By which link, and where to.
#[derive(clap::Args)]
pub struct FetchArguments {
    /// The link from `attestry release link`.
    link: String,
    /// Destination: a new directory, or a copy of this release to resume, update or repair.
    #[arg(value_name = "DIR", value_parser = crate::cli::home::expanded())]
    directory: PathBuf,
    /// Trust policy of the log, used to verify the release.
    #[arg(long, value_name = "FILE")]
    trust: PathBuf,
    /// Succeed if the release is intact, even though members are suspended or recalled. tasks.jsonl leaves them out.
    #[arg(long)]
    skip_unavailable: bool,
}

/// Reads a time such as 90s, 30m or 8h.
fn seconds(text: &str) -> Result<u32, String> {
    let expected = || "use a number followed by s, m or h, such as 30m".to_owned();
    let (unit, length) = match text.chars().last() {
        Some('s') => (1, text.len() - 1),
        Some('m') => (60, text.len() - 1),
        Some('h') => (3_600, text.len() - 1),
        _ => return Err(expected()),
    };
    let number: u32 = text[..length].parse().map_err(|_| expected())?;
    number.checked_mul(unit).ok_or_else(expected)
}

/// Makes a link.
pub fn link(arguments: &LinkArguments, output: &Output) -> Result<ExitCode, Failure> {
    let LinkArguments { program, version, seconds, caller } = arguments;
    let made = block_on(async {
        let client = caller.connect().await?;
        let path = format!("{}/links", path(program, version));
        let request = LinkRequest { seconds: Some(*seconds) };
        client.send_json::<LinkInfo>(Method::POST, &path, &request).await
    })?;
    output.line(&made.link);
    output.line(format_args!(
        "  expires {}. It downloads in your name, so keep it secret. On a machine without a key, \
         run:",
        made.expires_at
    ));
    output.line("  attestry release fetch LINK DIR --trust log.policy");
    output.json(&made);
    Ok(ExitCode::SUCCESS)
}

/// Takes a release along by a link, and verifies it.
pub fn fetch(arguments: &FetchArguments, output: &Output) -> Result<ExitCode, Failure> {
    let FetchArguments { link, directory, trust, skip_unavailable } = arguments;
    let downloaded = block_on(async {
        Ok(download_link(link, trust, directory, &show_progress(output)).await?)
    })?;
    Ok(report_download(&downloaded, *skip_unavailable, output))
}

#[cfg(test)]
mod tests {
    use super::seconds;

    #[test]
    fn times_have_a_unit() {
        for (text, expected) in [("90s", 90), ("30m", 1_800), ("8h", 28_800)] {
            assert_eq!(seconds(text), Ok(expected));
        }
        for wrong in ["", "h", "1", "1d", "-1h", "1.5h", "1 h", "9999999h", "1ä"] {
            assert!(seconds(wrong).is_err(), "{wrong}");
        }
    }
}
