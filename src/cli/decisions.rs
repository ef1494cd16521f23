//! Undecided items: a program's rule for them, and their list for a reviewer.

use std::process::ExitCode;

use attestry_api::intake::decisions::DecisionsInfo;
use attestry_sdk::selection::printable;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// Most items of one file that are listed, and most lines.
const SHOWN: usize = 40;
const LINES_MAX: usize = 100;

/// A program, and its new rule for undecided items.
#[derive(clap::Args)]
pub struct Arguments {
    /// Program name.
    name: String,
    /// Refuse work unless its contractor has replaced, redacted or kept every item that the anonymizer listed. Work that was
    /// accepted earlier is not affected.
    #[arg(long, conflicts_with = "optional")]
    require: bool,
    /// Only show undecided items to the reviewer, as a new program does.
    #[arg(long)]
    optional: bool,
    #[command(flatten)]
    caller: Caller,
}

pub(super) fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { name, require, optional, caller } = arguments;
    let new = (*require || *optional).then_some(*require);
    let setting = block_on(async { caller.connect().await?.decisions_setting(name, new).await })?;
    let rule = if setting.required { "required" } else { "optional" };
    output.line(format_args!("{name}: a decision about every listed item is {rule}"));
    output.json(&setting);
    Ok(ExitCode::SUCCESS)
}

/// Lists what the review page says of the same.
pub(super) fn tell(info: &DecisionsInfo, output: &Output) {
    if info.files.is_empty() {
        output.line("! the files came without the anonymizer's list, so it is not known what the contractor checked");
    }
    let is_read = info.files.iter().any(|it| it.read != "nothing");
    let some = |items: &[String]| {
        let more = if items.len() > SHOWN { "; …" } else { "" };
        format!("{}{more}", printable(&items[..items.len().min(SHOWN)].join("; ")))
    };
    let mut lines = Vec::new();
    for file in &info.files {
        let mut add = |line: String| lines.push(format!("{}: {line}", printable(&file.path)));
        if file.recognized {
            add("the second reader could still name a client from this file".to_owned());
        }
        for passage in &file.passages {
            add(format!(
                "the second reader quoted “{}” ({})",
                printable(&passage.quote),
                printable(&passage.kind)
            ));
        }
        match file.undecided_count {
            None => add("came without the anonymizer's list".to_owned()),
            Some(0) => {}
            Some(count) => add(format!("{count} undecided  {}", some(&file.undecided))),
        }
        if !file.kept.is_empty() {
            add(format!("the contractor chose to keep  {}", some(&file.kept)));
        }
        match file.read.as_str() {
            "nothing" if is_read => add("not read by the second reader".to_owned()),
            "part" => add("not read in full by the second reader".to_owned()),
            "earlier-copy" => add("changed since the second reader read it".to_owned()),
            _ => {}
        }
    }
    lines.iter().take(LINES_MAX).for_each(|line| output.line(format_args!("! {line}")));
    if lines.len() > LINES_MAX {
        output.line(format_args!("! and {} more, which --json lists", lines.len() - LINES_MAX));
    }
    if !is_read {
        output.line("! no second reader has judged the substance of these files");
    }
}
