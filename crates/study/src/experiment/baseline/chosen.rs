//! The teams that a sweep chooses for a scenario with `agents: auto`. They need not be points of its baseline, so they
//! are stored beside the points, and only explain a failed check.

use serde::{Deserialize, Serialize};

use crate::experiment::advice::SweepAdvice;
use crate::experiment::result::{SweepResult, curve_of};
use crate::experiment::size_search::SearchedSweep;
use crate::experiment::sweep::Sweep;
use crate::scenario::ScenarioFile;

/// The chosen team under one condition.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StoredChoice {
    /// The values that the competing teams share; empty if all teams compete.
    pub condition: String,
    pub agents: u32,
    /// What was chosen besides the size, such as the architecture; empty if only sizes compete.
    pub choices: String,
    pub time_s: f64,
    pub cost: Option<f64>,
    /// The largest size that was tried, if more agents keep helping. The team is then not a best one.
    pub cut_off_at: Option<u32>,
}

impl StoredChoice {
    /// Sweeps and searches a scenario with this many `runs` of each team. The result is empty unless its sizes are
    /// searched.
    pub fn find_all(file: &ScenarioFile, runs: u64) -> Vec<StoredChoice> {
        let Some(searched) = search(file, runs) else { return Vec::new() };
        let SearchedSweep { table, focus, outcome: search, .. } = searched;
        let largest = table.rows.iter().map(|row| row.agents).max();
        let advice = SweepAdvice::new(&table, &focus);

        let mut chosen = Vec::new();
        for (_, choice) in &advice.groups {
            let Some(row) = choice.map(|choice| choice.team) else { continue };
            if table.is_scaled(&table.rows[row]) {
                continue;
            }
            let is_gaining = search.open_at(row).is_some() || search.cut_off.contains(&row);
            chosen.extend(advice.outcomes[row].map(|outcome| StoredChoice {
                condition: name(&table, row, &advice.conditions),
                agents: table.rows[row].agents,
                choices: name(&table, row, &advice.choices),
                time_s: outcome.time.mean,
                cost: outcome.cost.map(|cost| cost.mean),
                cut_off_at: if is_gaining { largest } else { None },
            }));
        }
        chosen
    }

    pub fn is_same_team(&self, other: &StoredChoice) -> bool {
        self.agents == other.agents && self.choices == other.choices
    }
}

fn search(file: &ScenarioFile, runs: u64) -> Option<SearchedSweep> {
    if !file.has_auto_sizes() {
        return None;
    }
    // The search must start from the sizes of a sweep, without those that a baseline may have added.
    let file = &file.with_sizes_beyond_grid(&[]);
    let sweep = Sweep::new(file, runs).with_ties();
    let focus = sweep.focus();
    if !focus.has_open_sizes {
        return None;
    }
    SearchedSweep::search(&sweep.run(&|_| ()).ok()?, &focus)
}

/// Lists the values of a row on some axes, without its size.
fn name(table: &SweepResult, row: usize, axes: &[usize]) -> String {
    let paths: Vec<String> = axes.iter().map(|&axis| table.axes[axis].clone()).collect();
    let values: Vec<String> = axes.iter().map(|&axis| table.rows[row].axes[axis].clone()).collect();
    curve_of(&paths, &values)
}
