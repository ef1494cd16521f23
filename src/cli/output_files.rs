//! The options that name a file which a command writes. None of them may name a private key.

use std::path::PathBuf;

use attestry_verify::key_guard::refuse_key_file;
use clap::{ArgMatches, Command};

/// Their long names. Where a command only reads such a file, a key is no valid value either.
const WRITTEN: [&str; 15] = [
    "cache",
    "csv",
    "draft",
    "export",
    "html",
    "junit",
    "out",
    "plan",
    "preview",
    "proof",
    "report",
    "security-events",
    "state",
    "svg",
    "token-file",
];

/// Runs before the command, so that a refusal leaves nothing half done.
pub(super) fn refuse_keys(command: &Command, given: &ArgMatches) -> Result<(), String> {
    for option in command.get_arguments() {
        let Some(long) = option.get_long().filter(|long| WRITTEN.contains(long)) else { continue };
        let paths = given.try_get_many::<PathBuf>(option.get_id().as_str());
        for path in paths.ok().flatten().into_iter().flatten() {
            refuse_key_file(path)
                .map_err(|error| format!("--{long} {}: {error}", path.display()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::WRITTEN;

    /// The options whose file is only read.
    const READ: &str = "accept answers config copy cover-letter database-password-file deny-list facts file from internal kek-ca-file \
        kek-token-file key keys letter like mail new-passphrase-file office-program oidc only openings package passphrase-file prompt \
        received released results sample signing-keys-ca-file signing-keys-token-file status timestamp-trust tls-cert tls-key to trust witnesses";

    #[test]
    fn every_option_that_takes_a_file_is_known_to_read_or_to_write_it() {
        let mut commands = vec![crate::cli::Arguments::command()];
        while let Some(command) = commands.pop() {
            let takes_file =
                |option: &&clap::Arg| option.get_value_names().is_some_and(|it| it[0] == "FILE");
            for long in command.get_arguments().filter(takes_file).filter_map(clap::Arg::get_long) {
                let is_known = WRITTEN.contains(&long) || READ.split(' ').any(|it| it == long);
                assert!(is_known, "does {} write the file of --{long}?", command.get_name());
            }
            commands.extend(command.get_subcommands().cloned());
        }
    }
}
