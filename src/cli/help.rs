//! The top-level help, which lists each command under the role that mainly uses it.

use clap::Command;

/// Headings and their commands, in the order of a typical workflow.
const GROUPS: [(&str, &[&str]); 9] = [
    (
        "Getting started",
        &["demo", "enroll", "login", "logins", "logout", "trust", "key", "completions"],
    ),
    ("Contractors", &["scrub", "model", "submit", "status", "withdraw"]),
    ("Reviewers", &["review", "clear", "reread"]),
    (
        "Legal officers",
        &["case", "search", "organization", "hold", "export", "waive", "approve", "ban"],
    ),
    ("Rights holders", &["notice"]),
    (
        "Dataset consumers",
        &["release", "check", "use", "summary", "sync", "removals", "purge", "webhook"],
    ),
    ("Administrators", &["program", "invite", "approval", "service-account", "draft", "policy"]),
    ("Auditors", &["verify", "custody", "lineage", "monitor", "witness"]),
    (
        "Operators",
        &[
            "serve",
            "doctor",
            "backup",
            "restore",
            "migrate",
            "fsck",
            "format",
            "recover-admin",
            "bench",
        ],
    ),
];

/// A builder method for `#[command(...)]`, because clap has only one heading for subcommands.
pub(super) trait GroupedHelp {
    fn grouped_by_role(self) -> Self;
}

impl GroupedHelp for Command {
    fn grouped_by_role(self) -> Self {
        let (header, literal) = (*self.get_styles().get_header(), *self.get_styles().get_literal());
        let width = self.get_subcommands().map(|it| it.get_name().len()).max().unwrap_or(0);
        let mut template = "{about}\n\n{usage-heading} {usage}\n".to_owned();
        for (role, names) in GROUPS {
            template += &format!("\n{header}{role}:{header:#}\n");
            for command in names.iter().filter_map(|name| self.find_subcommand(name)) {
                let (name, about) = (command.get_name(), command.get_about().unwrap_or_default());
                template += &format!("  {literal}{name:width$}{literal:#}  {about}\n");
            }
        }
        template += &format!("\n{header}Options:{header:#}\n{{options}}\n\n");
        self.help_template(template + "Run `attestry help COMMAND` for details.{after-help}")
    }
}

#[cfg(test)]
mod tests;
