//! The types of the findings that a report can state, and the rule that decides whether two figures differ.
//!
//! A `Finding` consists of a claim, the rows of the sweep that support it, and one number with its interval, called its
//! figure. Each variant of `Claim` says what its rows and its figure are.
//!
//! A kind of team is an architecture with all its settings except the size. In this file, a condition is one
//! combination of the values that describe the job. A curve is the speedup of one kind of team over its sizes, under
//! one condition. A lead is an agent that coordinates the team and does no tasks.

use crate::experiment::causes::{
    Cause, ComparedTime, DeclineCauses, Diagnosis, NOTABLE, PairedEffect, RemedyGoal, StoppingLimit,
};
use crate::experiment::measured::Agreement;
use crate::scaling::Interval;
use crate::scaling::Ranged;

/// Two kinds of team are equally fast under a condition if their times differ by at most this share.
const MAX_CLOSE_GAP: f64 = 0.10;

/// One thing that the runs support.
#[derive(Clone, Debug)]
pub struct Finding {
    pub claim: Claim,
    /// The rows that support the finding. The first is the row that the finding is about.
    pub rows: Vec<usize>,
    /// The number that backs the claim. Its meaning depends on the [`Claim`].
    pub figure: Ranged,
}

/// What a relative difference between two figures shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gap {
    /// The difference is positive, and exceeds both its noise and 5 %.
    Higher,
    /// The difference is negative, and exceeds both its noise and 5 %.
    Lower,
    /// The whole interval of the difference is within 5 %.
    Equal,
    /// The runs show neither a difference nor equality.
    Open,
}

impl Gap {
    /// Judges a difference that is given as a share: 0.2 for 20 % more.
    pub fn of(difference: Interval) -> Gap {
        let size = difference.estimate.abs();
        if size > NOTABLE && size > difference.half_width {
            if difference.estimate > 0.0 { Gap::Higher } else { Gap::Lower }
        } else if size + difference.half_width <= NOTABLE {
            Gap::Equal
        } else {
            Gap::Open
        }
    }
}

/// The law that predicts a speedup from the serial share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SerialLaw {
    Amdahl,
    Gustafson,
}

/// The content of a finding.
#[derive(Clone, Debug)]
pub enum Claim {
    /// The value of an axis makes no difference. The rows are the two points that differ most, and the figure is their
    /// difference in time.
    NoEffect {
        /// The path of the axis in the scenario.
        path: String,
        /// The name of the axis in reports.
        name: String,
        /// True if the runs are exactly the same for every value, and not merely close.
        is_identical: bool,
        /// True if the axis varies the architecture or another setting of the team except its size.
        is_choice: bool,
    },
    /// Runs fail at a point. The figure is the share of failed runs.
    Failure {
        /// The limit of the scenario that stops most of the failed runs.
        limit: Option<StoppingLimit>,
        /// The main cause of the failures, if a diagnosis found one.
        cause: Option<Cause>,
        /// The mean share of the work that a failed run gets done; `None` for a workflow.
        progress: Option<f64>,
        /// The mean cost of a failed run; `None` without prices.
        spent: Option<f64>,
    },
    /// One agent finishes too rarely to compare teams with it. The figure is the share of its runs that finish.
    NoBaseline { law: SerialLaw },
    /// On one or more curves, every speedup is close to the law's prediction. The rows are the largest teams of these
    /// curves, and the figure is the largest relative error.
    LawHolds {
        law: SerialLaw,
        /// The settings that distinguish these curves from the others, each as `name value`; `None` if no settings do.
        settings: Option<Vec<String>>,
    },
    /// A team is faster than the law predicts. The figure is its speedup.
    LawBeaten { law: SerialLaw, predicted: f64, reason: Option<Cause> },
    /// The upper bounds on the speedup of a team. The figure is its speedup.
    Ceiling(Ceiling),
    /// The largest team of a curve is slower than a smaller team. The rows are the largest team and the fastest team.
    /// The figure is how much longer the largest team takes, as a share.
    Slower { is_scaled: bool, causes: Option<DeclineCauses> },
    /// Gunther's law fits a curve. The rows are the teams of the curve, and the figure is the size at which the fitted
    /// law peaks.
    Gunther {
        /// The law's coefficient of contention.
        sigma: f64,
        /// The law's coefficient of coherency.
        kappa: f64,
        /// The largest error of the fit, as a share of the speedup.
        error: f64,
    },
    /// Compares a kind of team with the fastest kind. For each condition there are two rows: the team of this kind,
    /// then the team of the fastest kind. The figure is the mean relative difference between the two.
    Choice(KindComparison),
    /// The causes that hold a team back. The figure is the gain from removing the first cause, or from removing the
    /// first two if `Loss::together` is set.
    Loss(Loss),
    /// Settings that were simulated and helped. The figure is their gain.
    Remedy {
        goal: RemedyGoal,
        /// The settings to change.
        set: Vec<String>,
        /// The words of a command that change them.
        arguments: Vec<String>,
        /// The difference between the runs with and without these settings.
        effect: PairedEffect,
        team: DiagnosedTeam,
    },
    /// A task that is worth dividing. The figure is the share of the time that this saves.
    Split { task: String, effect: PairedEffect, team: DiagnosedTeam },
    /// The advice no longer holds if an assumption is changed. The first row is the team that is advised now. The
    /// second row is the team to use after the change; it is missing if no team can then do the job. The figure is how
    /// much longer than the fastest team the first team takes after the change.
    Sensitive(Sensitivity),
    /// How well the sweep agrees with measurements. The figure is the median error of the first measured quantity, and
    /// its interval runs from the least to the greatest error.
    Measured(Agreement),
}

impl Claim {
    /// Returns the claim's machine-readable name.
    pub fn kind(&self) -> &'static str {
        match self {
            Claim::NoEffect { .. } => "no_effect",
            Claim::Failure { .. } => "failure",
            Claim::NoBaseline { .. } => "no_baseline",
            Claim::LawHolds { .. } => "law_holds",
            Claim::LawBeaten { .. } => "law_beaten",
            Claim::Ceiling(_) => "ceiling",
            Claim::Slower { .. } => "slower",
            Claim::Gunther { .. } => "gunther",
            Claim::Choice(comparison) if comparison.is_about_cost => "choice_costlier",
            Claim::Choice(comparison) if comparison.gap == Gap::Equal => "choice_equal",
            Claim::Choice(_) => "choice_slower",
            Claim::Loss(_) => "loss",
            Claim::Remedy { .. } => "remedy",
            Claim::Split { .. } => "split",
            Claim::Sensitive(_) => "sensitive",
            Claim::Measured(_) => "measured",
        }
    }
}

/// The upper bounds on the speedup of the largest team of a curve.
#[derive(Clone, Debug)]
pub struct Ceiling {
    pub law: SerialLaw,
    /// The speedup that the law predicts.
    pub predicted: f64,
    /// True if `predicted` can be reported as a strict maximum. It cannot if the law is no upper bound for this job,
    /// or if a simulated team exceeds the law.
    pub is_cap: bool,
    /// The speedup that the critical path allows, if that is the lowest bound and less than the law predicts.
    pub critical_path: Option<f64>,
    /// Likewise, a shared capacity and the speedup that it allows.
    pub resource: Option<(Cause, f64)>,
    /// The first cause of the curve's ranking.
    pub cause: Option<Cause>,
    /// The speedup without that cause.
    pub without_cause: Option<f64>,
}

/// The comparison of a kind of team with the fastest kind, each at its best size.
#[derive(Clone, Debug)]
pub struct KindComparison {
    /// `Gap::Higher` if this kind is slower or costlier than the fastest kind, and otherwise `Gap::Equal`.
    pub gap: Gap,
    /// True if the figure compares costs, of teams that are not shown to differ in time.
    pub is_about_cost: bool,
    /// False if costs are tokens.
    pub is_money: bool,
    /// The least and the greatest difference under any condition.
    pub range: (f64, f64),
    /// True if, under most conditions, a single agent is faster than the best team of this kind. The comparison itself
    /// covers only teams of several agents.
    pub is_faster_alone: bool,
    /// Set if the kinds are compared at equal sizes and not at their best: the smallest and the largest size at which
    /// this kind is much slower. The `range` then covers these sizes.
    pub sizes: Option<(u32, u32)>,
}

impl KindComparison {
    /// Returns true if the kinds are equally fast under every condition, and not only on average.
    pub fn is_always_close(&self) -> bool {
        let (smallest_gap, largest_gap) = self.range;
        smallest_gap.abs().max(largest_gap.abs()) <= MAX_CLOSE_GAP
    }
}

/// The causes that hold a team back, and what removing each of them would gain.
#[derive(Clone, Debug)]
pub struct Loss {
    pub goal: RemedyGoal,
    /// Each cause with the effect of removing it, the largest first.
    pub causes: Vec<(Cause, PairedEffect)>,
    /// The effect of removing the first two causes at once. It is set if the two mask each other, so that removing only
    /// one of them gains little.
    pub together: Option<PairedEffect>,
    pub team: DiagnosedTeam,
}

/// The facts about a diagnosed team that a report needs in order to word the effects.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the team")]
pub struct DiagnosedTeam {
    /// The number of runs of the diagnosis.
    pub runs: usize,
    /// The number of those runs that finished.
    pub completed: usize,
    pub has_prices: bool,
    /// False if the report leaves out the tokens, because nobody stated tokens or prices.
    pub has_stated_spending: bool,
    /// True if tasks or requests arrive during a run, so that times are response times.
    pub has_arrivals: bool,
    pub is_workflow: bool,
    /// True if the queue keeps growing, so that the size of a time saving depends on the length of the run.
    pub is_overloaded: bool,
}

impl DiagnosedTeam {
    pub(super) fn of(diagnosis: &Diagnosis) -> DiagnosedTeam {
        DiagnosedTeam {
            runs: diagnosis.runs,
            completed: diagnosis.completed,
            has_prices: diagnosis.has_prices,
            has_stated_spending: true,
            has_arrivals: diagnosis.has_arrivals,
            is_workflow: !diagnosis.roles.is_empty(),
            is_overloaded: diagnosis.enough_agents.is_some(),
        }
    }
}

/// An assumption that changes the advice if it is halved or doubled.
#[derive(Clone, Debug)]
pub struct Sensitivity {
    /// The path of the assumption in the scenario.
    pub path: String,
    /// The changed value, as `--set` takes it.
    pub value: String,
    pub is_doubled: bool,
    /// The measure of time by which the teams were compared.
    pub time: ComparedTime,
    /// The share of the advised team's time that is saved by switching to the team in the second row.
    pub time_saved: f64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_difference_counts_only_if_it_exceeds_both_its_uncertainty_and_five_percent() {
        let gap = |estimate, half_width| Gap::of(Interval { estimate, half_width });

        assert_eq!(gap(0.2, 0.1), Gap::Higher);
        assert_eq!(gap(-0.06, 0.0), Gap::Lower);
        assert_eq!(gap(0.2, 0.3), Gap::Open);
        assert_eq!(gap(0.04, 0.005), Gap::Equal);
        assert_eq!(gap(0.04, 0.02), Gap::Open);
        assert_eq!(gap(0.0, f64::INFINITY), Gap::Open);
    }
}
