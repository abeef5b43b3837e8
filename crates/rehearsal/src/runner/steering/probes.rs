//! What a rehearsal knows about the recorded command, and what its extra runs have found.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::sync::Mutex;

use super::signs::Sign;
use crate::calls::Axes;
use crate::launch::command::{PLACEHOLDER, has_placeholder, small_numbers};
use crate::replies::{Conduct, ReplyFile, RunConditions, TypedLimits};
use crate::runner::Combination;

/// A step, and the sign that it shows.
pub(super) type Finding = Option<(usize, Sign)>;

/// The findings of one test, by the values of the axes and by the tested steps.
pub(super) type Findings = Mutex<BTreeMap<(Axes, BTreeSet<usize>), Finding>>;

#[derive(Default)]
pub(in crate::runner) struct Probes {
    /// The sizes that the file states, or that the numbers in the recorded command show.
    stated_sizes: Vec<u32>,
    /// The values of the axes in the recorded command, or else those of the first run. `None` until there is a run.
    pub(super) arguments: Option<Axes>,
    /// True if the recorded command is known to have had those values.
    pub(super) knows_arguments: bool,
    pub(super) confirmed_sizes: Mutex<Option<Vec<u32>>>,
    /// By the values of the axes, and the recorded size.
    pub(super) plain_runs: Mutex<BTreeMap<(Axes, u32), Conduct>>,
    pub(super) swaps: Findings,
    pub(super) repeats: Findings,
    pub(super) skips: Findings,
}

impl Probes {
    /// Looks for the size and the values that give the command the numbers of the recorded one.
    pub(in crate::runner) fn find_recorded_command(
        &mut self,
        file: &ReplyFile,
        words: &[OsString],
        prepare: Option<&str>,
        combinations: &[Combination],
    ) {
        let Some(first) = combinations.first().filter(|_| self.arguments.is_none()) else { return };
        self.stated_sizes = file.runs().iter().filter_map(|run| run.size).collect();
        self.stated_sizes.sort_unstable();
        self.stated_sizes.dedup();
        self.arguments = Some(first.arguments.clone());

        // A command without the placeholder runs at its own size only.
        let is_sized = has_placeholder(words);
        let sizes = if is_sized { file.possible_sizes() } else { vec![first.size()] };
        let mut all_arguments: BTreeSet<Axes> = combinations.iter().map(|run| run.arguments.clone()).collect();
        // The recorded value of an axis need not be among the rehearsed ones.
        for (name, _) in first.arguments.0.iter().filter(|(_, value)| value.parse::<u32>().is_ok()) {
            let numbers = file.numbers().iter().map(u32::to_string);
            all_arguments.extend(numbers.map(|number| first.arguments.clone().with(name, &number)));
        }

        let mut matches: Vec<(u32, &Axes)> = Vec::new();
        for arguments in &all_arguments {
            let fitting = sizes.iter().filter(|&&size| has_recorded_numbers(file, words, &plain_run(size, arguments)));
            matches.extend(fitting.map(|&size| (size, arguments)));
        }

        if let Some(&(_, arguments)) = matches.first()
            && matches.iter().all(|&(_, other)| other == arguments)
        {
            self.arguments = Some(arguments.clone());
            self.knows_arguments = true;
        }
        if let Some(&(size, _)) = matches.first()
            && self.stated_sizes.is_empty()
            && file.numbers().contains(&size)
            && !has_size(prepare)
        {
            self.stated_sizes.push(size);
        }
    }

    pub(super) fn stated_sizes(&self) -> Vec<u32> {
        self.stated_sizes.clone()
    }

    /// Returns true if these values of the axes may differ from the recorded ones.
    pub(super) fn has_other_arguments(&self, arguments: &Axes) -> bool {
        !(arguments.is_empty() || (self.knows_arguments && self.arguments.as_ref() == Some(arguments)))
    }
}

fn has_recorded_numbers(file: &ReplyFile, words: &[OsString], run: &Combination) -> bool {
    let words: Vec<OsString> = words.iter().map(|word| run.fill_word(word)).collect();
    let mut numbers = small_numbers(&words);
    // A command that was recorded at stated sizes may have had the placeholder itself.
    if numbers != file.numbers()
        && file.runs().iter().any(|recorded| recorded.size == Some(run.size()))
        && let Some(place) = numbers.iter().position(|&number| number == run.size())
    {
        numbers.remove(place);
    }
    numbers == file.numbers()
}

/// Returns true if the line of `--prepare` sets the size.
pub(super) fn has_size(prepare: Option<&str>) -> bool {
    prepare.is_some_and(|line| line.contains(PLACEHOLDER))
}

/// Returns a run against the recorded provider, without its rate limits.
pub(super) fn plain_run(size: u32, arguments: &Axes) -> Combination {
    let conditions = RunConditions { limits: Some(TypedLimits::default()), ..RunConditions::as_recorded(size) };
    Combination { conditions, arguments: arguments.clone(), axes: Axes::default(), repeat: 0 }
}
