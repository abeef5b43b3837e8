//! Chooses among the measured sizes of a curve, by the rule of every sweep.

use crate::experiment::advice::{AdviceGoal, Candidate, choose};
use crate::prediction::series::measured::{MeasuredSeries, MeasuredSize, SizeFigures, WorkKind};

/// A deadline holds for this share of the runs, as in any sweep.
pub(super) const PUNCTUAL_SHARE: f64 = 0.95;

/// The limits that the advised size must meet.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct SeriesLimits {
    /// The time of a run, in seconds.
    pub deadline: Option<f64>,
    pub budget: Option<Budget>,
}

impl SeriesLimits {
    pub fn is_empty(&self) -> bool {
        self.deadline.is_none() && self.budget.is_none()
    }
}

/// A limit on what a run spends on average.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Budget {
    Dollars(f64),
    Tokens(f64),
}

impl Budget {
    pub fn amount(self) -> f64 {
        let (Budget::Dollars(amount) | Budget::Tokens(amount)) = self;
        amount
    }

    /// Returns what a size spends, in the unit of this budget.
    pub fn spending(self, figures: &SizeFigures) -> Option<f64> {
        match self {
            Budget::Dollars(_) => figures.cost,
            Budget::Tokens(_) => figures.tokens(),
        }
    }
}

/// The outcome of the choice on one curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SizeChoice {
    Advised {
        size: u32,
        is_fastest: bool,
    },
    /// No size meets the limits. This one comes closest.
    MissesLimits {
        closest: u32,
    },
    /// Every size has lost calls.
    NoneFinished,
    /// The sizes of a rehearsal are in doubt.
    InDoubt,
    /// Without limits, there is nothing to choose by for growing work, and nothing to choose from at one size.
    Open,
}

impl SizeChoice {
    pub(super) fn new(series: &MeasuredSeries, limits: SeriesLimits) -> SizeChoice {
        let grows = series.work() == WorkKind::Grows;
        if series.may_repeat_recorded_team() {
            return SizeChoice::InDoubt;
        }
        if limits.is_empty() && (grows || series.sizes().len() == 1) {
            return SizeChoice::Open;
        }

        let lossy_sizes = series.sizes_with_lost_calls();
        let mut teams = Vec::new();
        for size in series.sizes() {
            let seconds = series.compared_seconds(&size.figures);
            let mut team =
                Candidate::new(size.size, seconds, size.seconds_within(PUNCTUAL_SHARE), cost(series, size, limits));
            team.is_eligible = !lossy_sizes.contains(&size.size);
            teams.push(team);
        }

        let mut goal = if grows { AdviceGoal::largest_team() } else { AdviceGoal::default() };
        goal.deadline = limits.deadline;
        goal.budget = limits.budget.map(Budget::amount);
        match choose(&teams, &goal) {
            None => SizeChoice::NoneFinished,
            Some(choice) if choice.misses_deadline || choice.misses_budget => {
                SizeChoice::MissesLimits { closest: teams[choice.team].agents }
            }
            Some(choice) => {
                SizeChoice::Advised { size: teams[choice.team].agents, is_fastest: choice.team == choice.fastest }
            }
        }
    }
}

/// Returns the cost by which sizes are compared. The costs of fixed work differ mostly by chance, so they count only
/// under a limit.
fn cost(series: &MeasuredSeries, size: &MeasuredSize, limits: SeriesLimits) -> f64 {
    let has_costs = series.sizes().iter().all(|size| size.figures.cost.is_some());
    let cost = match limits.budget {
        Some(budget) => budget.spending(&size.figures),
        None if limits.deadline.is_some() && has_costs => size.figures.cost,
        None => None,
    };
    cost.unwrap_or(0.0)
}
