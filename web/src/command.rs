//! The command that gives the same answer in a terminal.

use brooks::internal::report::render::shell::shell_word;

use crate::changes::Changes;
use crate::setup::Setup;

/// Returns `brooks COMMAND SCENARIO` with all changes, followed by `more`: arguments with their values.
pub(crate) fn command(name: &str, setup: &Setup, changes: &Changes, more: &[(&str, String)]) -> String {
    command_on_all(name, &[setup], changes, more)
}

/// Returns a command on several scenarios that share a seed. It is preceded by `brooks new` for each starter.
pub(crate) fn command_on_all(name: &str, setups: &[&Setup], changes: &Changes, more: &[(&str, String)]) -> String {
    let mut words = Vec::new();
    for setup in setups {
        if let Some(starter) = setup.starter() {
            words.push(format!("brooks new {} --from {};", setup.source(), starter.name));
        }
    }

    words.push(format!("brooks {name}"));
    for setup in setups {
        words.push(shell_word(&setup.source()));
    }
    let mut push = |argument: &str, value: &str| words.push(format!("{argument} {}", shell_word(value)));

    for (path, value) in &changes.settings {
        push("--set", &format!("{path}={value}"));
    }
    for (path, values) in &changes.axes {
        match path.as_str() {
            "agents" => push("-n", values),
            "architecture" => push("--architecture", values),
            _ => push("--axis", &format!("{path}={values}")),
        }
    }
    for (argument, value) in more {
        push(argument, value);
    }
    if let Some(seed) = setups.first().and_then(|setup| setup.seed.as_deref()) {
        push("--seed", seed);
    }

    words.join(" ")
}

/// Quotes a file name for the shell, and keeps it from being read as an option.
pub(crate) fn path_argument(path: &str) -> String {
    format!("{}{}", if path.starts_with('-') { "./" } else { "" }, shell_word(path))
}
