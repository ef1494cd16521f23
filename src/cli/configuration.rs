//! Options of the service from `ATTESTRY_*` variables and a TOML file.
//!
//! Names, types and limits all come from the definition of `attestry serve`: a setting becomes the flag that it stands
//! for, and clap parses it with the rest of the command line. A command takes part by having `--config`, and receives the
//! settings for which it has a flag. The other commands get the options of their login in the same way.

use std::{
    any::TypeId,
    collections::BTreeMap,
    env,
    error::Error as _,
    ffi::{OsStr, OsString},
    path::{Path, PathBuf},
};

use attestry_app::backends::BucketRole;
use attestry_app::replica;
use attestry_connectors::names;
use attestry_platform::settings;
use clap::{
    Arg, Args as _, Command, Parser,
    builder::StyledStr,
    error::{ContextKind, ContextValue, ErrorKind},
    parser::ValueSource,
};

use super::{login::defaults, output::Output, serve};

const PREFIX: &str = "ATTESTRY_";
/// ID and long name of the option that names the file.
const CONFIG: &str = "config";
/// Long name of a hidden option. A command that has it learns which of its options came from a variable or the file.
const CONFIGURED: &str = "configured";
/// Variables that have no flag, because other users can read a command line.
const SECRET_VARIABLES: [&str; 2] =
    [super::storage::PASSWORD_VARIABLE, super::storage::TOKEN_VARIABLE];

/// The checked value of one option.
pub(super) struct Setting {
    /// The variable, or the key and its file.
    pub origin: String,
    /// Its form on the command line; `None` for a switch that is off.
    pub flag: Option<OsString>,
}

/// Settings by the long name of their option.
type Settings = BTreeMap<String, Setting>;

/// Parses this process's arguments. A flag overrides a variable, which overrides the file.
pub(super) fn parse<P: Parser>() -> Result<P, clap::Error> {
    parse_from(env::args_os().collect())
}

/// As [`parse`], for these arguments.
pub(super) fn parse_from<P: Parser>(mut arguments: Vec<OsString>) -> Result<P, clap::Error> {
    let settings = applicable(P::command(), &arguments)
        .map_err(|message| clap::Error::raw(ErrorKind::InvalidValue, format!("{message}\n")))?;
    let (mut origins, flags): (Vec<String>, Vec<OsString>) =
        settings.into_iter().filter_map(|it| Some((it.origin, it.flag?))).unzip();
    origins.retain(|origin| !origin.is_empty());
    let end = arguments.iter().position(|it| it == "--").unwrap_or(arguments.len());
    let operands = arguments.split_off(end);
    P::try_parse_from(arguments.into_iter().chain(flags).chain(operands)).map_err(|mut error| {
        let is_combination = matches!(
            error.kind(),
            ErrorKind::MissingRequiredArgument | ErrorKind::ArgumentConflict
        );
        if is_combination && !origins.is_empty() {
            let tip = StyledStr::from(format!("options are also set by {}", origins.join(", ")));
            error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip]));
        } else if is_combination && let Some(tip) = defaults::tip(&error) {
            error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
        }
        error
    })
}

/// Names of the variables that set options.
pub(super) fn variables() -> Vec<String> {
    options().keys().map(String::as_str).chain([CONFIG]).map(variable).collect()
}

/// The settings that the chosen command has flags for, unless the command line has those flags.
fn applicable(program: Command, arguments: &[OsString]) -> Result<Vec<Setting>, String> {
    // The command line may be incomplete without the settings. Its mistakes, and requests for help, are left to the
    // second pass.
    let mut program = program.ignore_errors(true);
    let Ok(matches) = program.try_get_matches_from_mut(arguments) else { return Ok(Vec::new()) };
    let (mut command, mut given) = (&program, &matches);
    while let Some((name, inner)) = given.subcommand()
        && let Some(subcommand) = command.find_subcommand(name)
    {
        (command, given) = (subcommand, inner);
    }
    super::output_files::refuse_keys(command, given)?;
    if !command.get_arguments().any(|option| option.get_long() == Some(CONFIG)) {
        return defaults::settings(command, given);
    }
    let file = match (given.get_one::<PathBuf>(CONFIG), env::var_os(variable(CONFIG))) {
        (Some(file), _) => Some(file.clone()),
        (None, Some(file)) => {
            check_text(&file).map_err(|reason| format!("{}: {reason}", variable(CONFIG)))?;
            Some(PathBuf::from(file))
        }
        (None, None) => None,
    };
    let options = options();
    let mut settings = match file {
        Some(file) => from_file(&file, &options)?,
        None => Settings::new(),
    };
    settings.extend(from_environment(&options)?);
    warn_of_unknown_variables();
    let open = command.get_arguments().filter(|option| {
        given.value_source(option.get_id().as_str()) != Some(ValueSource::CommandLine)
    });
    let (names, mut applied): (Vec<String>, Vec<Setting>) =
        open.filter_map(|option| settings.remove_entry(option.get_long()?)).unzip();
    if command.get_arguments().any(|option| option.get_long() == Some(CONFIGURED)) {
        let flags = names.iter().map(|name| OsString::from(format!("--{CONFIGURED}={name}")));
        applied.extend(flags.map(|flag| Setting { origin: String::new(), flag: Some(flag) }));
    }
    Ok(applied)
}

/// The options of `attestry serve` by long name, without `--config`.
fn options() -> BTreeMap<String, Arg> {
    let command = serve::Arguments::augment_args(Command::new("serve"));
    let named = command.get_arguments().filter_map(|option| Some((option.get_long()?, option)));
    named
        .filter(|(long, _)| *long != CONFIG)
        .map(|(long, option)| (long.to_owned(), option.clone()))
        .collect()
}

pub(super) fn variable(long: &str) -> String {
    format!("{PREFIX}{}", long.to_ascii_uppercase().replace('-', "_"))
}

fn from_environment(options: &BTreeMap<String, Arg>) -> Result<Settings, String> {
    let mut found = Settings::new();
    for (long, option) in options {
        let origin = variable(long);
        let Some(value) = env::var_os(&origin) else { continue };
        let flag = to_flag(long, option, &value).map_err(|reason| format!("{origin}: {reason}"))?;
        found.insert(long.clone(), Setting { origin, flag });
    }
    Ok(found)
}

/// Only a warning, because other software sets such variables too: Kubernetes does for a service named `attestry`.
fn warn_of_unknown_variables() {
    let known = variables();
    for (name, _) in env::vars_os() {
        let name = name.to_string_lossy().into_owned();
        let is_known = known.contains(&name)
            || defaults::VARIABLES.contains(&name.as_str())
            || SECRET_VARIABLES.contains(&name.as_str())
            || BucketRole::has_variable(&name)
            || name == super::scrub::second_reader::KEY_VARIABLE
            || name == names::layout::FOLDER_VARIABLE;
        if name.starts_with(PREFIX) && !is_known {
            Output::new(false).caution(format_args!(
                "{name} is ignored: it matches no option in `attestry serve --help`"
            ));
        }
    }
}

fn from_file(file: &Path, options: &BTreeMap<String, Arg>) -> Result<Settings, String> {
    let table: toml::Table = settings::read(file).map_err(|fault| fault.to_string())?;
    let mut found = Settings::new();
    for (key, value) in &table {
        let refuse = |reason: &str| format!("{}: {key}: {reason}", file.display());
        let long = key.replace('_', "-");
        let Some(option) = options.get(&long) else {
            return Err(refuse(
                "unknown key; the keys are the options in `attestry serve --help`, such as \
                 tls_cert for --tls-cert, outside any [section]",
            ));
        };
        let flag = to_text(file, option, value)
            .and_then(|text| to_flag(&long, option, &text))
            .map_err(|reason| refuse(&reason))?;
        let origin = format!("{key} in {}", file.display());
        if found.insert(long, Setting { origin, flag }).is_some() {
            return Err(refuse("the key is set twice, with - and with _; remove one"));
        }
    }
    Ok(found)
}

/// A TOML value as it would be typed. A relative path starts at the file's directory; a URL in its place stays as it is.
fn to_text(file: &Path, option: &Arg, value: &toml::Value) -> Result<OsString, String> {
    let is_switch = !option.get_action().takes_values();
    let parsed = option.get_value_parser().type_id();
    let is_replica_path = parsed == TypeId::of::<replica::Setting>()
        && value
            .as_str()
            .is_none_or(|it| matches!(replica::Setting::parse(it), Ok(replica::Setting::At(_))));
    let is_path = is_replica_path || parsed == TypeId::of::<PathBuf>();
    let is_string = parsed == TypeId::of::<String>();
    match value {
        toml::Value::String(text) if is_path && !text.is_empty() && !text.contains("://") => {
            Ok(settings::beside(file, Path::new(text)).into_os_string())
        }
        toml::Value::String(text) => Ok(OsString::from(text)),
        toml::Value::Boolean(is_on) if is_switch => Ok(OsString::from(is_on.to_string())),
        toml::Value::Integer(number) if !is_path && !is_string => {
            Ok(OsString::from(number.to_string()))
        }
        _ => {
            let expected = if is_switch {
                "true or false"
            } else if is_path || is_string {
                "a string in quotes"
            } else {
                "a string in quotes or a whole number"
            };
            Err(format!("expected {expected}, found {}", value.type_str()))
        }
    }
}

/// Checks a value with the option's own parser. The reason does not quote it, because a URL can hold a password.
pub(super) fn to_flag(long: &str, option: &Arg, value: &OsStr) -> Result<Option<OsString>, String> {
    check_text(value)?;
    if !option.get_action().takes_values() {
        return match value.to_string_lossy().to_ascii_lowercase().as_str() {
            "true" | "yes" | "on" | "1" => Ok(Some(OsString::from(format!("--{long}")))),
            "false" | "no" | "off" | "0" => Ok(None),
            _ => Err("expected true or false".to_owned()),
        };
    }
    let alone = Arg::new("value").value_parser(option.get_value_parser().clone());
    let words = [OsStr::new("attestry"), OsStr::new("--"), value];
    if let Err(error) = Command::new("attestry").arg(alone).try_get_matches_from(words) {
        let choices = option.get_possible_values();
        let choices: Vec<&str> = choices.iter().map(|choice| choice.get_name()).collect();
        return Err(match error.source() {
            Some(cause) => format!("invalid value: {cause}"),
            None if choices.is_empty() => "invalid value; see `attestry serve --help`".to_owned(),
            None => format!("expected one of: {}", choices.join(", ")),
        });
    }
    let mut flag = OsString::from(format!("--{long}="));
    flag.push(value);
    Ok(Some(flag))
}

/// Refuses what an undefined shell variable or a Windows line ending leaves. Either would name another data directory,
/// and start a new log there.
fn check_text(value: &OsStr) -> Result<(), String> {
    if value.is_empty() {
        return Err("the value is empty; give one, or remove the setting".to_owned());
    }
    if value.as_encoded_bytes().iter().any(u8::is_ascii_control) {
        return Err("the value has a line break or another control character; remove it".to_owned());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_in_the_file_is_named_by_its_key() {
        let (directory, options) = (tempfile::tempdir().unwrap(), options());
        let file = directory.path().join("a.toml");
        for (content, message) in [
            ("[serve]\ndata = 'x'", "a.toml: serve: unknown key"),
            ("config = 'b.toml'", "a.toml: config: unknown key"),
            ("listen = 8080", "a.toml: listen: invalid value: invalid socket address"),
            ("job_interval = 5", "a.toml: job_interval: invalid value: 5 is not in 10..=60000"),
            ("job_interval = 0.5", "a.toml: job_interval: expected a string in quotes or a whole"),
            ("entries = 'all'", "a.toml: entries: expected one of: public, members"),
            ("no_scan = 'maybe'", "a.toml: no_scan: expected true or false"),
            ("data = true", "a.toml: data: expected a string in quotes, found boolean"),
            ("data = ''", "a.toml: data: the value is empty"),
            ("data = \"C:\\temp\"", "a.toml: data: the value has a line break or another control"),
            ("no_scan = true\nno-scan = false", "the key is set twice"),
            ("data = /srv", "a.toml: TOML parse error at line 1"),
        ] {
            std::fs::write(&file, content).unwrap();
            let refusal = from_file(&file, &options).err().expect(content);
            assert!(refusal.contains(message), "{content}: {refusal}");
        }
    }
}
