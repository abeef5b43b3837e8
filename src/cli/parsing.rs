//! Parses a command line, and hands the command its changes to the scenario in the order in which they apply.

use std::ffi::OsString;

use clap::error::ErrorKind;
use clap::{ArgMatches, FromArgMatches};

use crate::cli::args::{ScenarioArgs, TypedChange};
use crate::cli::command_line::{Command, CommandLine};
use crate::cli::input::flag_tips::with_tip;
use crate::cli::input::typed_order::OrderedChanges;
use crate::cli::regressions::baseline::BaselineAction;
use crate::problem::Note;

pub(super) struct Parsed {
    pub(super) cli: CommandLine,
    pub(super) matches: ArgMatches,
    /// The settings and axes of all options, so that an error can name the flag behind a key.
    pub(super) changes: Vec<TypedChange>,
    /// The notes on typed values, and on the options that later ones replace.
    pub(super) notes: Vec<Note>,
}

/// Parses the `words` of a command line, program name first.
pub(super) fn parse(mut definition: clap::Command, words: &[OsString]) -> Result<Parsed, clap::Error> {
    let parsed = definition.try_get_matches_from_mut(words);
    let command = chosen_command(&definition, words);
    let matches = parsed.map_err(|error| with_tip(error, &definition, command, words))?;

    let ordered = OrderedChanges::read(command, innermost(&matches))
        .map_err(|reason| clap::Error::raw(ErrorKind::InvalidValue, reason + "\n"))?;
    let mut cli = CommandLine::from_arg_matches(&matches)?;
    match cli.command.as_mut().and_then(ChangeFields::new) {
        Some(fields) => fields.fill(&ordered),
        None => assert!(ordered.changes.is_empty(), "a command with --set needs an arm in ChangeFields::new"),
    }
    Ok(Parsed { cli, matches, changes: ordered.changes, notes: ordered.notes })
}

/// Returns the innermost command that the words name.
fn chosen_command<'a>(root: &'a clap::Command, words: &[OsString]) -> &'a clap::Command {
    words.iter().skip(1).fold(root, |command, word| command.find_subcommand(word).unwrap_or(command))
}

fn innermost(matches: &ArgMatches) -> &ArgMatches {
    matches.subcommand().map_or(matches, |(_, inner)| innermost(inner))
}

/// The arguments in which a command finds its changes. clap fills each from one option, without regard to the others.
struct ChangeFields<'a> {
    set: &'a mut Vec<TypedChange>,
    axis: Option<&'a mut Vec<TypedChange>>,
    agents: &'a mut Option<String>,
    architecture: Option<&'a mut Option<String>>,
}

impl<'a> ChangeFields<'a> {
    /// Returns `None` for a command that changes no scenario.
    fn new(command: &'a mut Command) -> Option<ChangeFields<'a>> {
        Some(match command {
            Command::Compare(args) => ChangeFields::in_scenario(&mut args.scenario),
            Command::Optimal(args) => ChangeFields::in_scenario(&mut args.scenario),
            Command::Plan(args) => ChangeFields::in_scenario(&mut args.scenario),
            Command::Run(args) => {
                ChangeFields::in_scenario(&mut args.scenario).with_architecture(&mut args.architecture)
            }
            Command::Explore(args) => {
                ChangeFields::in_scenario(&mut args.scenario).with_architecture(&mut args.architecture)
            }
            Command::Baseline { command: BaselineAction::Record(args) } => {
                ChangeFields::in_scenario(&mut args.scenario).with_architecture(&mut args.architecture)
            }
            Command::Sweep(args) => ChangeFields::in_scenario(&mut args.scenario)
                .with_architecture(&mut args.architecture)
                .with_axis(&mut args.questions.axis),
            Command::Diff(args) => ChangeFields::basic(&mut args.set, &mut args.agents),
            Command::Anomalies(args) => {
                ChangeFields::basic(&mut args.set, &mut args.agents).with_architecture(&mut args.architecture)
            }
            Command::Replay(args) => ChangeFields::basic(&mut args.set, &mut args.agents)
                .with_architecture(&mut args.architecture)
                .with_axis(&mut args.axis),
            Command::New(args) => ChangeFields::basic(&mut args.set, &mut args.agents)
                .with_architecture(&mut args.architecture)
                .with_axis(&mut args.axis),
            _ => return None,
        })
    }

    fn basic(set: &'a mut Vec<TypedChange>, agents: &'a mut Option<String>) -> ChangeFields<'a> {
        ChangeFields { set, axis: None, agents, architecture: None }
    }

    fn in_scenario(args: &'a mut ScenarioArgs) -> ChangeFields<'a> {
        ChangeFields::basic(&mut args.set, &mut args.agents)
    }

    fn with_architecture(self, architecture: &'a mut Option<String>) -> ChangeFields<'a> {
        ChangeFields { architecture: Some(architecture), ..self }
    }

    fn with_axis(self, axis: &'a mut Vec<TypedChange>) -> ChangeFields<'a> {
        ChangeFields { axis: Some(axis), ..self }
    }

    fn fill(self, ordered: &OrderedChanges) {
        let (axes, settings) = ordered.changes.iter().cloned().partition(|change| change.is_axis);
        *self.set = settings;
        if let Some(axis) = self.axis {
            *axis = axes;
        }

        self.agents.clone_from(&ordered.agents);
        if let Some(architecture) = self.architecture {
            architecture.clone_from(&ordered.architecture);
        }
    }
}
