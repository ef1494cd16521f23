//! The README's short path, and the other commands that `demo --keep` prints. The demo's test calls this, because a
//! second demo would take as long again.

use std::fs;

use super::{
    support::{DONE, REFUSED, names},
    transcript::{Terminal, steps},
};

const README: &str = include_str!("../../README.md");
const OWN_LOGIN: &str = r#"{"server": "https://log.example.com", "key": "/home/me/me.pem"}"#;

/// `playground` has a finished demo, whose steps printed `story`.
pub fn follow_the_short_path(mut terminal: Terminal, story: &str) {
    let state = terminal.home().join(".local/state/attestry");
    fs::create_dir_all(&state).unwrap();
    fs::write(state.join("login.json"), OWN_LOGIN).unwrap();

    let steps = steps(README);
    let printed = terminal.start(&steps[0], "Ctrl-C");
    terminal.require_shown(&steps[0], &format!("{story}{printed}"));
    for step in &steps[1..] {
        terminal.run(step);
    }

    let typed = steps.iter().filter_map(|step| step.command.strip_prefix("attestry "));
    let typed = Vec::from_iter(typed.map(|arguments| terminal.typed(arguments)));
    let submission = typed[1].split(' ').nth(1).unwrap();
    let offered = printed.lines().filter_map(|line| line.strip_prefix("    "));
    let offered =
        offered.map(|it| it.replace("YOUR_FILE", "advice.txt").replace("SUBMISSION", submission));
    let offered = Vec::from_iter(offered);
    let (short_path, further) = offered.split_at(4);
    assert_eq!(Vec::from_iter(short_path.iter().map(|it| it.split_once(' ').unwrap().1)), typed);
    for command in further {
        terminal.enter(command).exits(DONE);
    }
    let check = further.iter().find(|command| command.contains(" check ")).unwrap();
    assert!(terminal.enter(check).exits(REFUSED).stdout.contains("not found"));
    let proof = "attestry verify proof/* --trust playground/demo/trust.policy --released";
    terminal.enter(&format!("{proof} playground/try/memo.docx")).exits(DONE);
    terminal.enter(&format!("{proof} advice.txt")).exits(REFUSED);

    // A real document has properties and names, which the example answers must allow.
    let deck = "'docs/samples/03-pitch-deck/deliverable/Mobile library pitch.pptx'";
    let again = short_path[0].replace("advice.txt", deck).replace("my-submission", "my-deck");
    let shown = terminal.enter(&again).exits(DONE).stdout;
    let (_, summary) = shown.split_once("The scan has ").unwrap();
    let (summary, _) = summary.split_once("Sign them?").unwrap();
    assert!(
        summary.contains("medium  Person's name (") && summary.contains("pitch.pptx"),
        "{summary}"
    );
    assert!(summary.lines().count() <= 12 && !shown.contains('•'), "{summary}");

    let mut own = names(&state);
    own.retain(|name| !name.starts_with("copies/"));
    assert_eq!(own, ["login.json"]);
    assert_eq!(fs::read_to_string(state.join("login.json")).unwrap(), OWN_LOGIN);
}
