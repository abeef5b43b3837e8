//! Notes on values of the command line that may not mean what the user expects.

use clap::ArgMatches;

use crate::cli::args::TypedChange;
use crate::commands::agent_flag::AgentFlag;
use crate::commands::paper_names::decentralized_note;
use crate::problem::Note;

/// The arguments that can name an architecture, besides `--set` and `--axis`.
const ARCHITECTURE_ARGUMENTS: [&str; 3] = ["architecture", "architectures", "between"];

pub(super) fn notes(given: &ArgMatches) -> Vec<Note> {
    let mut notes = Vec::new();
    for flag in AgentFlag::ALL {
        notes.extend(values(given, flag.path()).into_iter().filter_map(|value| flag.warning(value)));
    }

    let inputs = [values(given, "scenario"), values(given, "sides")].concat();
    let mut architectures: Vec<&str> = ARCHITECTURE_ARGUMENTS.iter().flat_map(|id| values(given, id)).collect();
    for id in ["set", "axis"] {
        let changes = given.try_get_many::<TypedChange>(id).ok().flatten();
        architectures.extend(changes.into_iter().flatten().map(|change| change.value.as_str()));
    }
    notes.extend(decentralized_note(inputs.first().copied().unwrap_or_default(), &architectures));
    notes
}

/// Returns the texts of an argument, or none if the command has no such argument.
fn values<'a>(given: &'a ArgMatches, id: &str) -> Vec<&'a str> {
    let values = given.try_get_many::<String>(id).ok().flatten();
    values.into_iter().flatten().map(String::as_str).collect()
}
