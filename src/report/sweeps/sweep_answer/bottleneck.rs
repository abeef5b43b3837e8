//! The diagnosis of the team that a sweep advises.

use std::sync::OnceLock;

use serde_json::Value;

use crate::experiment::advice::Focus;
use crate::experiment::causes::{Diagnosis, SweepSource};
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::causes;

/// It is simulated when it is first needed.
pub(super) struct Bottleneck {
    source: SweepSource,
    /// The row that was studied.
    found: OnceLock<Option<(usize, Diagnosis)>>,
}

impl Bottleneck {
    pub(super) fn new(focus: &Focus) -> Bottleneck {
        Bottleneck { source: focus.source.clone(), found: OnceLock::new() }
    }

    #[expect(clippy::redundant_closure_for_method_calls, reason = "the method alone has too narrow a lifetime")]
    fn get(&self, view: &SweepView<'_>) -> Option<&(usize, Diagnosis)> {
        let diagnose = || {
            let (sweep, row) = (view.sweep, studied_row(view)?);
            let runs = sweep.rows.iter().map(|row| row.runs as u64).sum();
            Some((row, self.source.study((&sweep.axes, &sweep.rows[row].axes), runs, |team| team.diagnose())?))
        };
        self.found.get_or_init(diagnose).as_ref()
    }

    pub(super) fn lines(&self, view: &SweepView<'_>) -> Vec<String> {
        let Some((row, diagnosis)) = self.get(view) else { return Vec::new() };
        let axes: Vec<usize> = view.along.iter().chain(&view.across).copied().collect();
        let is_advised = axes.is_empty() || view.choice().is_some_and(|choice| choice.team == *row);
        causes::lines(diagnosis, &if is_advised { String::new() } else { format!(" with {}", view.label(*row, &axes)) })
    }

    pub(super) fn to_json(&self, view: &SweepView<'_>) -> Value {
        causes::to_json(self.get(view).map(|(_, diagnosis)| diagnosis))
    }

    pub(super) fn row(&self, view: &SweepView<'_>) -> Option<usize> {
        self.get(view).map(|(row, _)| *row)
    }

    pub(super) fn picture(&self, view: &SweepView<'_>) -> Option<String> {
        self.get(view).and_then(|(_, diagnosis)| causes::picture(diagnosis))
    }
}

/// Returns the advised team under the median conditions. If that is one agent, or if there is none, the question is why
/// more agents do not help, and the fastest of the largest teams is taken.
fn studied_row(view: &SweepView<'_>) -> Option<usize> {
    let (all, groups) = (&view.sweep.rows, &view.advice.groups);
    let is_fixed = |group: &&(Vec<usize>, _)| !view.sweep.is_scaled(&all[group.0[0]]);
    let fixed: Vec<_> = groups.iter().filter(is_fixed).collect();
    let (rows, choice) = fixed.get(fixed.len() / 2).copied().or(groups.get(groups.len() / 2))?;
    let time = |row: usize| all[row].metric("makespan_s").map_or(f64::INFINITY, |time| time.mean);
    let largest =
        || rows.iter().copied().min_by(|&a, &b| all[b].agents.cmp(&all[a].agents).then(time(a).total_cmp(&time(b))));
    choice.map(|choice| choice.team).filter(|&row| all[row].agents > 1).or_else(largest)
}
