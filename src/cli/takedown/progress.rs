//! `attestry case wait`: follows an erasure until it ends.

use std::{process::ExitCode, time::Duration};

use attestry_api::legal::matters::ErasureProgress;
use indicatif::{ProgressBar, ProgressStyle};

use super::case::ShowArguments;
use crate::cli::{
    block_on,
    output::{Failure, Output, REFUSED},
};

const POLL: Duration = Duration::from_millis(500);

pub fn wait(arguments: &ShowArguments, output: &Output) -> Result<ExitCode, Failure> {
    let bar = if output.is_json() { ProgressBar::hidden() } else { ProgressBar::no_length() };
    let bar = bar.with_style(
        ProgressStyle::with_template("{wide_bar} {msg}")
            .unwrap_or_else(|_| ProgressStyle::default_bar()),
    );
    let progress = block_on(async {
        let client = arguments.caller.connect().await?;
        loop {
            let progress = client.erasure_progress(arguments.case).await?;
            let ErasureProgress { total, ordered, searched, erased, held, .. } = progress;
            let blocked = held + progress.failed.len() as u64;
            if !progress.is_running || blocked > 0 && erased + blocked >= total {
                return Ok(progress);
            }
            bar.set_length(3 * total);
            bar.set_position(ordered + searched + erased);
            bar.set_message(format!(
                "of {total}: {ordered} ordered, {searched} searched for copies, {erased} erased"
            ));
            tokio::time::sleep(POLL).await;
        }
    });
    bar.finish_and_clear();
    let progress = progress?;
    let is_complete = progress.total > 0 && progress.erased == progress.total;
    output.line(format_args!(
        "the listed content is erased in {} of {} submissions",
        progress.erased, progress.total
    ));
    if !progress.is_running && !is_complete {
        output.line(
            "no erasure is in progress in this case; attestry case show lists its next steps",
        );
    } else if progress.held > 0 {
        output.line(format_args!("waiting for the release of a legal hold: {}", progress.held));
    }
    for submission in &progress.failed {
        output.line(format_args!("not erased: {submission} cannot be read or deleted; ask the operator to run attestry fsck"));
    }
    output.json(&progress);
    Ok(ExitCode::from(if is_complete { 0 } else { REFUSED }))
}
