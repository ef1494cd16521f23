//! Shows a task before it is signed.

use attestry_sdk::{
    selection::{printable, some_of},
    submit::Task,
};

pub(in crate::cli) fn render(task: &Task) -> String {
    let quoted = |text: &str| {
        Vec::from_iter(text.lines().map(|line| format!("  | {}", printable(line)))).join("\n")
    };
    let files = |paths: &[String]| match paths {
        [] => "none".to_owned(),
        _ => some_of(&Vec::from_iter(paths.iter().map(|path| printable(path))), ", "),
    };
    let mut lines = vec!["\nThe task as an agent will see it".to_owned()];
    lines.push(match &task.prompt {
        Some(prompt) => {
            format!("  Prompt, from {}:\n{}", files(&task.prompt_files), quoted(prompt))
        }
        None => "  Prompt: none".to_owned(),
    });
    lines.push(format!("  Reference files: {}", files(&task.reference_files)));
    if let Some(rubric) = &task.rubric {
        let criteria = Vec::from_iter(
            task.criteria.iter().map(|it| format!("[{}] {}", it.score, it.criterion)),
        );
        let text = if criteria.is_empty() { rubric } else { &criteria.join("\n") };
        lines.push(format!("  Rubric, which only the grader sees:\n{}", quoted(text)));
    }
    lines.push(
        "  To correct it, name other files with --prompt, --reference or --rubric.\n".to_owned(),
    );
    lines.join("\n")
}
