//! The results of a search.

use super::verdict::{Behaviour, ChangedLine, Symptom, Verdict};
use crate::replies::{CallLog, FaultKind, LoggedCall};
use crate::runner::{Combination, Distrust};

/// A fault that adds less than this is not worth naming.
const NOTABLE_SECONDS: f64 = 1.0;
const NOTABLE_COST_SHARE: f64 = 0.01;

#[derive(Default)]
pub struct Findings {
    pub clean_runs: Vec<CleanRun>,
    /// The combinations at which the program has no result even without a fault.
    pub failures: Vec<(Combination, Distrust)>,
    pub runs: Vec<FaultyRun>,
    /// The worst is first.
    pub problems: Vec<Problem>,
    /// The selected kinds that no run has, each with the reason.
    pub skipped: Vec<(FaultKind, Skip)>,
    /// The faulty runs that were planned.
    pub planned: usize,
    pub is_interrupted: bool,
}

pub struct CleanRun {
    pub combination: Combination,
    pub seconds: f64,
    pub cost: Option<f64>,
    pub log: CallLog,
    /// A line that only one of two clean runs has. The outputs of faulty runs are then not compared.
    pub unstable_line: Option<ChangedLine>,
    /// The steps whose prompts differ between two clean runs. Their first call gets the faults.
    pub unstable_steps: Vec<String>,
}

pub struct FaultyRun {
    /// The position of its clean run.
    pub clean: usize,
    pub kind: FaultKind,
    pub step: String,
    pub verdict: Verdict,
    /// `None` unless the program has ended by itself.
    pub exit_code: Option<i32>,
    /// The time until it ended or was stopped.
    pub seconds: f64,
    pub cost: Option<f64>,
    /// Without the texts.
    pub log: CallLog,
}

impl FaultyRun {
    pub fn faulty_call(&self) -> Option<&LoggedCall> {
        self.log.calls.get(self.log.faulty?)
    }

    pub fn is_tested(&self) -> bool {
        !matches!(self.verdict.behaviour, Behaviour::Untested(_))
    }
}

pub struct Problem {
    /// As the first of its runs shows it.
    pub symptom: Symptom,
    /// The positions of the runs that show it.
    pub runs: Vec<usize>,
    /// Whether the first of them showed it again. `None` if the search was interrupted before that.
    pub is_repeatable: Option<bool>,
}

/// Why a fault cannot be tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Skip {
    NoCall,
    NoStream,
    NoText,
    /// No other call runs beside those of the step, so there is no order to change.
    NoOtherCall,
    RealClock,
}

impl Findings {
    /// Groups the symptoms of all runs.
    pub(super) fn collect_problems(&mut self) {
        for (position, run) in self.runs.iter().enumerate() {
            for symptom in &run.verdict.symptoms {
                match self.problems.iter_mut().find(|problem| problem.symptom.is_like(symptom)) {
                    Some(problem) => problem.runs.push(position),
                    None => {
                        self.problems.push(Problem {
                            symptom: symptom.clone(),
                            runs: vec![position],
                            is_repeatable: None,
                        });
                    }
                }
            }
        }
        self.problems.sort_by_key(|problem| problem.symptom.kind());
    }

    /// Returns true if all planned runs were made, at every combination.
    pub fn is_complete(&self) -> bool {
        !self.is_interrupted && self.failures.is_empty() && self.runs.len() == self.planned
    }

    pub fn notable_added_cost(&self, run: &FaultyRun) -> Option<f64> {
        let clean = self.clean_runs[run.clean].cost?;
        Some(run.cost? - clean).filter(|&added| added > NOTABLE_COST_SHARE * clean)
    }

    /// Returns the run that has lost the most time, among those that end with the exit code 0 and hide no loss.
    pub fn most_expensive(&self) -> Option<&FaultyRun> {
        let survivors = self.runs.iter().filter(|run| run.exit_code == Some(0) && run.is_tested());
        let survivors = survivors.filter(|run| !matches!(run.verdict.behaviour, Behaviour::Ignores));
        let delays = survivors.map(|run| (run, run.seconds - self.clean_runs[run.clean].seconds));
        let worst = delays.rev().max_by(|(_, one), (_, other)| one.total_cmp(other));
        worst.filter(|&(_, seconds)| seconds >= NOTABLE_SECONDS).map(|(run, _)| run)
    }
}
