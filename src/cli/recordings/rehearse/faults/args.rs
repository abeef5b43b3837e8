//! The flag `--faults`, and the size at which the search runs.

use std::collections::BTreeSet;
use std::ffi::OsString;

use crate::cli::terminal::console::{CommandResult, Failure};
use crate::faults::Selection;
use crate::launch::command::{PLACEHOLDER, has_placeholder};
use crate::problem::{listed, one_line};
use crate::replies::{FaultKind, ReplyFile};

#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Search for weaknesses")]
pub(in crate::cli::recordings::rehearse) struct FaultArgs {
    /// Make one call go wrong in each run, and list the problems: all, or a list of KIND or KIND@STEP. The kinds are
    /// error, burst, limit, down, rejected, hang, cut, dropped, truncated, empty and slow. Exits with 1 if there is a
    /// problem
    #[arg(
        long,
        value_name = "KINDS",
        value_parser = parse,
        conflicts_with_all = ["output", "deadline", "budget", "model", "verify", "brief", "svg", "reps"]
    )]
    faults: Vec<Selection>,
}

impl FaultArgs {
    /// Returns `None` without the flag.
    pub(in crate::cli::recordings::rehearse) fn selection(&self) -> Option<Selection> {
        let items: Vec<_> = self.faults.iter().flat_map(|selection| selection.0.clone()).collect();
        (!items.is_empty()).then_some(Selection(items))
    }
}

fn parse(text: &str) -> Result<Selection, String> {
    let mut selection = Selection::default();
    for item in text.split(',') {
        let (name, step) = item.split_once('@').map_or((item, None), |(name, step)| (name, Some(step.trim())));
        let name = name.trim().to_lowercase();
        let kinds: Vec<_> = FaultKind::ALL.into_iter().filter(|kind| name == "all" || name == kind.name()).collect();
        if kinds.is_empty() {
            let names = FaultKind::ALL.map(FaultKind::name);
            return Err(format!("\"{}\" is not a kind; expected all, or some of {}", one_line(&name), listed(&names)));
        }
        selection.0.extend(kinds.into_iter().map(|kind| (kind, step.map(str::to_owned))));
    }
    Ok(selection)
}

pub(super) fn check_steps(selection: &Selection, file: &ReplyFile) -> CommandResult {
    let steps: BTreeSet<&str> = file.replies().iter().map(|reply| file.step_of(reply)).collect();
    let mut named = selection.0.iter().filter_map(|(_, step)| step.as_deref());
    let Some(unknown) = named.find(|step| !steps.contains(step)) else { return Ok(()) };

    let steps: Vec<String> = steps.iter().map(|step| format!("\"{}\"", one_line(step))).collect();
    Err(Failure::Usage(format!(
        "--faults: the replies have no step \"{}\", only {}",
        one_line(unknown),
        listed(&steps)
    )))
}

/// Returns the size for a search without `-n`: a recorded one that is in the command, or else the largest. It is `None`
/// if the recording states no size, and the command needs none.
pub(super) fn recorded_size(file: &ReplyFile, words: &[OsString]) -> Result<Option<u32>, Failure> {
    let sizes = file.runs().iter().filter_map(|run| run.size);
    if !has_placeholder(words) {
        let in_command = sizes.clone().find(|size| words.iter().any(|word| *word == *size.to_string()));
        return Ok(in_command);
    }
    sizes.max().map(Some).ok_or_else(|| {
        Failure::Usage(format!("the command has {PLACEHOLDER}, and the replies state no size; give one with -n"))
    })
}
