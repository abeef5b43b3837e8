//! The measured speedups that a chart draws beside its simulated curves.

use crate::experiment::SweepResult;
use crate::experiment::measured::{MeasuredComparison, simulated};
use crate::experiment::result::curve_of;

const SPEEDUP: &str = "speedup";

/// The measurements of a sweep.
#[derive(Clone, Copy)]
pub(crate) struct Measurements<'a> {
    pub(crate) sweep: &'a SweepResult,
    pub(crate) comparison: &'a MeasuredComparison,
    /// True if they contradict the simulation.
    pub(crate) is_contradiction: bool,
}

/// The two speedups of a team that was measured.
#[derive(Clone, Copy)]
pub(super) struct MeasuredTeam {
    pub(super) agents: u32,
    pub(super) measured: f64,
    /// The 95 % interval of the measured speedup, if repeated runs give one.
    pub(super) interval: Option<(f64, f64)>,
    pub(super) simulated: f64,
}

impl MeasuredTeam {
    /// Returns the higher speedup divided by the lower one.
    pub(super) fn error_factor(self) -> f64 {
        self.measured.max(self.simulated) / self.measured.min(self.simulated)
    }
}

impl Measurements<'_> {
    /// Returns the measured teams on the curve of a row, ascending.
    pub(super) fn on_curve_of(self, row: usize) -> Vec<MeasuredTeam> {
        let sweep = self.sweep;
        let curve = curve_of(&sweep.axes, &sweep.rows[row].axes);

        let mut teams = Vec::new();
        for &other in self.comparison.rows.keys() {
            let point = &sweep.rows[other];
            if curve_of(&sweep.axes, &point.axes) == curve
                && let Some(measured) = self.comparison.value(other, SPEEDUP)
                && let Some(simulated) = simulated(point, SPEEDUP)
            {
                let interval = self.comparison.interval(other, SPEEDUP);
                teams.push(MeasuredTeam { agents: point.agents, measured, interval, simulated });
            }
        }
        teams.sort_by_key(|team| team.agents);
        teams
    }

    /// Returns true if the sweep has the settings under which the teams were measured.
    pub(super) fn are_comparable(self) -> bool {
        self.comparison.table.changes.is_empty()
    }

    /// Explains the marks of the drawn `teams`, for the caption.
    pub(super) fn key(self, teams: &[MeasuredTeam]) -> String {
        let scope = if self.are_comparable() { "" } else { " under other settings" };

        // The speedup of the smallest team is given, so it needs no interval.
        let smallest = teams.iter().map(|team| team.agents).min();
        let caveat = if teams.iter().all(|team| team.interval.is_none()) {
            "; their intervals are not drawn"
        } else if teams.iter().any(|team| team.interval.is_none() && Some(team.agents) != smallest) {
            "; some have too few runs for an interval"
        } else {
            ""
        };
        format!("Crosses are means measured in {}{scope}{caveat}.", self.comparison.table.source)
    }
}
