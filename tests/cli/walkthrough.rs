//! The walkthrough of the manual, command by command as it is written.

use super::transcript::{Terminal, steps};

const WALKTHROUGH: &str = include_str!("../../docs/command-line/walkthrough.md");

#[test]
fn every_command_of_the_walkthrough_prints_what_is_shown() {
    let steps = steps(WALKTHROUGH);
    let first_proof =
        steps.iter().position(|it| it.command.starts_with("attestry verify pack.zip"));
    assert_eq!(first_proof, Some(8), "the page promises a verified pack in nine commands");

    let mut terminal = Terminal::new();
    terminal.enter("export PATH=\"$PWD/target/debug:$PATH\"");
    let printed = terminal.start(&steps[0], "--as admin\n");
    terminal.require_shown(&steps[0], &printed);
    for step in &steps[1..] {
        terminal.run(step);
    }
    let left = super::support::names(&terminal.path("release"));
    assert!(!left.is_empty() && !left.iter().any(|name| name.ends_with(".docx")), "{left:?}");
}
