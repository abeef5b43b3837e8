//! Adds the value `load` to `brooks optimal --objective`.
//!
//! [`Goal`] is part of the public API, so it cannot gain a variant. `WithLoad` instead replaces the option's parser
//! with one that also accepts `load`.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{ArgMatches, Command, ValueEnum};

use crate::cli::args::{Goal, OptimalArgs};
use crate::scenario::ArrivalKind;

const ARGUMENT: &str = "objective";
const LOAD: &str = "load";

/// The arguments of `optimal`, whose objective may also be `load`.
#[derive(Debug)]
pub(in crate::cli) struct WithLoad {
    pub(in crate::cli) args: OptimalArgs,
    pub(in crate::cli) is_load: bool,
}

impl clap::Args for WithLoad {
    fn augment_args(command: Command) -> Command {
        let load =
            PossibleValue::new(LOAD).help("Most requests a minute that a workflow carries; --deadline limits its p95");
        let values = Goal::value_variants().iter().filter_map(Goal::to_possible_value).chain([load]);
        // `load` is parsed as `Goal::Time`, as a placeholder. `from_arg_matches` recognises it in the raw text.
        let parser = PossibleValuesParser::new(values).map(|name| Goal::from_str(&name, false).unwrap_or(Goal::Time));
        OptimalArgs::augment_args(command).mut_args(|argument| {
            if argument.get_id() == ARGUMENT { argument.value_parser(parser.clone()) } else { argument }
        })
    }

    fn augment_args_for_update(command: Command) -> Command {
        WithLoad::augment_args(command)
    }
}

impl clap::FromArgMatches for WithLoad {
    fn from_arg_matches(matches: &ArgMatches) -> Result<WithLoad, clap::Error> {
        let is_load = matches.get_raw(ARGUMENT).is_some_and(|mut values| values.any(|value| value == LOAD));
        Ok(WithLoad { is_load, args: OptimalArgs::from_arg_matches(matches)? })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = WithLoad::from_arg_matches(matches)?;
        Ok(())
    }
}

/// Returns the first given flag that applies only to choosing a team, and so has no effect on `--objective load`.
pub(in crate::cli) fn unused_flag(args: &OptimalArgs) -> Option<&'static str> {
    let flags = [
        (args.max_agents.is_some(), "--max-agents"),
        (!args.architectures.is_empty(), "--architectures"),
        (args.between.is_some(), "--between"),
        (args.mix.is_some(), "--mix"),
        (args.budget.is_some(), "--budget"),
        (args.value_of_time.is_some(), "--value-of-time"),
        (args.reps.is_some(), "--reps"),
        (args.svg.is_some(), "--svg"),
        (is_changed(args.on_time, 0.95), "--on-time"),
        (is_changed(args.confidence, 0.95), "--confidence"),
        (is_changed(args.indifference, 0.02), "--indifference"),
    ];
    flags.into_iter().find_map(|(is_given, flag)| is_given.then_some(flag))
}

/// Returns the first given flag that has no effect on the search for the fewest workers or agents that answer in time.
pub(super) fn unused_by_response_search(args: &OptimalArgs, kind: ArrivalKind) -> Option<&'static str> {
    let flags = [
        (kind == ArrivalKind::Load && args.max_agents.is_some(), "--max-agents"),
        (!matches!(args.objective, Goal::Time), "--objective"),
        (args.mix.is_some(), "--mix"),
        (args.budget.is_some(), "--budget"),
        (args.reps.is_some(), "--reps"),
        (args.svg.is_some(), "--svg"),
        (is_changed(args.confidence, 0.95), "--confidence"),
        (is_changed(args.indifference, 0.02), "--indifference"),
    ];
    flags.into_iter().find_map(|(is_given, flag)| is_given.then_some(flag))
}

/// Returns true if an option differs from its default.
fn is_changed(value: f64, default: f64) -> bool {
    (value - default).abs() > 1e-9
}
