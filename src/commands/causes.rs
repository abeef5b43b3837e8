//! Runs the extra simulations with which `brooks diff`, `brooks replay` and the race explain their results.

use serde_json::Value;

use crate::experiment::causes::{GapPart, Subject, TeamGap};
use crate::report::recordings::replay::ReplayReport;
use crate::report::runs::delay::DelayReport;
use crate::report::wording::team_gap::GapWords;

/// A cause is reported only if it explains at least this share of the difference.
const MIN_SHARE: f64 = 0.2;

impl DelayReport {
    /// Explains why the `slower` team takes longer than the `faster` team, and diagnoses the slower team's bottleneck.
    /// Returns `None` if the delay cannot be attributed to causes. The command has made `runs` runs of each team.
    pub(crate) fn new(slower: Subject<'_>, faster: Subject<'_>, runs: u64) -> Option<DelayReport> {
        let mut causes = slower.delay_against(faster)?;
        causes.retain(|(_, share)| *share >= MIN_SHARE);

        // The diagnosis suggests remedies. They must not change the settings that the user is already comparing.
        let compared_keys: Vec<&str> = slower.point.iter().map(|(path, _)| *path).collect();
        let diagnosis = Subject { compared: &compared_keys, ..slower }.diagnose();
        Some(DelayReport { causes, gap: gap_with_one_agent(slower, faster, runs), slower: diagnosis })
    }
}

/// Divides the gap between two architectures, if the `slower` one is already slower with one agent.
fn gap_with_one_agent(slower: Subject<'_>, faster: Subject<'_>, runs: u64) -> Option<TeamGap> {
    let slower_team = slower.file.at(slower.point).ok()?;
    let faster_team = faster.file.at(faster.point).ok()?;
    if slower_team.architecture_name == faster_team.architecture_name {
        return None;
    }
    slower.divide_gap(faster, runs).filter(|gap| gap.slower == 0 && gap.alone.as_ref().is_some_and(GapPart::widens))
}

/// Divides the gap between two named teams, and returns its parts with their causes. Returns null if there is no clear
/// gap.
pub fn gap_json([first, second]: [Subject<'_>; 2], names: [&str; 2], runs: u64) -> Value {
    let Some(gap) = first.divide_gap(second, runs) else { return Value::Null };
    GapWords { gap: &gap, slower: names[gap.slower], faster: names[1 - gap.slower] }.to_json()
}

impl ReplayReport {
    /// Adds a diagnosis to the report, if the report holds a single run and that run is a workflow. The diagnosis ranks
    /// the workflow's roles (the kinds of its steps).
    #[expect(clippy::redundant_closure_for_method_calls, reason = "the method alone has too narrow a lifetime")]
    pub(crate) fn rank_roles(&mut self) {
        if let Some((source, diagnosis)) = self.only_run_mut() {
            // A replay is a single run of the scenario itself, not a point on the axes of a sweep.
            let no_axes: &[String] = &[];
            let no_axis_values: &[String] = &[];
            let runs = 1;
            *diagnosis = source.study((no_axes, no_axis_values), runs, |team| team.diagnose());
        }
    }
}
