//! What the screen of `optimal` shows besides the search: a description of the job, and studies of the advised team.

use crate::experiment::advice::{self, Focus, TimeMetric};
use crate::experiment::causes::{Diagnosis, Subject};
use crate::experiment::compare::compare_by;
use crate::experiment::optimal::{CandidateTeam, OptimalResult};
use crate::experiment::size_search::TradeOff;
use crate::experiment::summary::SweepSummary;
use crate::experiment::sweep::law_fits::has_lead;
use crate::experiment::{PointResult, SweepResult, Variant};
use crate::report::runs::setting::RunSetting;
use crate::report::selection::compare::as_sweep;
use crate::report::wording::job::job_line_without_team;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// Everything that is needed to study the advised team later, once a format shows the result.
#[derive(Clone)]
pub(super) struct AdvisedTeam {
    pub(super) file: ScenarioFile,
    pub(super) variant: Variant,
    pub(super) agents: u32,
    /// The number of runs that the selection took, which limits the effort of the diagnosis.
    pub(super) runs: u64,
    /// The number of runs behind the team's figures.
    pub(super) team_runs: u64,
}

impl AdvisedTeam {
    /// Finds the bottleneck. The suggested remedies do not change the settings that the selection has compared.
    pub(super) fn diagnose(&self) -> Option<Diagnosis> {
        let size = Node::from(self.agents);
        let point = self.variant.at(&[(TEAM_SIZE, &size)]);
        let compared: Vec<&str> = point.iter().map(|(path, _)| *path).chain(["architecture"]).collect();
        Subject { file: &self.file, point: &point, compared: &compared, runs: self.runs }.diagnose_row(self.team_runs)
    }

    /// Returns the team's row in a sweep, which has its speedup and the laws; `None` if they do not apply.
    pub(super) fn point_in_sweep(&self, focus: &Focus) -> Option<PointResult> {
        let is_plain_job =
            focus.subject == advice::Subject::Teams && focus.time() == TimeMetric::Makespan && !focus.has_corrections();
        if !is_plain_job || self.agents == 1 || self.variant.mix.is_some() {
            return None;
        }

        let variants = std::slice::from_ref(&self.variant);
        let runs = self.team_runs.min(self.file.replications());
        let mut comparisons =
            compare_by(Some(focus), &self.file, variants, &[self.agents.into()], runs, &|_| ()).ok()?;
        Some(comparisons.pop()?.entries.pop()?.row)
    }
}

/// Describes what all teams of a search have in common, and adds the demand of one agent to any `trade_off`.
pub(super) fn describe_search(
    result: &OptimalResult,
    advised: Option<&CandidateTeam>,
    trade_off: Option<&mut TradeOff>,
    focus: &Focus,
) -> RunSetting {
    let mut rows: Vec<PointResult> = Vec::new();
    for team in &result.teams {
        let axes = vec![team.agents.to_string(), team.architecture.clone()];
        // The mixes of one size count as one point.
        if let Some(row) = team.runs.row()
            && rows.iter().all(|other| other.axes != axes)
        {
            rows.push(PointResult { axes, ..row.clone() });
        }
    }
    let advised_row = advised.and_then(|team| team.runs.row());
    let index_of = |team: &CandidateTeam| {
        rows.iter().position(|row| row.agents == team.agents && row.architecture == team.architecture)
    };
    let advised_index = advised.and_then(index_of);
    // A client that waits would help the team that lost calls have ruled out.
    let refused = result.rule_choice().and_then(|choice| result.team(choice.losing_calls?)).or(advised);
    let refused_row = refused.and_then(|team| index_of(team).zip(team.runs.row()));
    let summary = SweepSummary::new(&SweepResult { rows, ..as_sweep("", 0, "", &[]) }, focus, None);

    if let Some((trade_off, index)) = trade_off.zip(advised_index) {
        trade_off.add_demand(&summary, index);
    }

    let mut setting = RunSetting::new(&summary, advised_row.is_some_and(has_lead));
    setting.waiting_client = refused_row.and_then(|(index, row)| summary.waiting_client(index, row));
    setting.request_pace = advised_index.zip(advised_row).and_then(|(index, row)| summary.request_pace(index, row));
    // The agents of a mix are not those of the scenario.
    if result.teams.iter().any(|team| team.mix.is_some()) {
        setting.description = Vec::from_iter(job_line_without_team(&summary));
    }
    setting
}
