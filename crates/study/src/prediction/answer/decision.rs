//! Records which rows of a sweep are advised, as plain data for the headline and the JSON output.
//!
//! A contest is a group of rows that compete under the same conditions; at most one of them is advised. A policy is the
//! rule that picks this row. The simulation gives the first advice. Measurements of real runs can then overrule it: see
//! `Decision::apply_measurements`. A ruling tells the summary about advice that departs from the usual rule for teams.
//!
//! `brooks optimal`, `brooks forecast` and some tables choose among teams themselves, without a `Decision`.

use crate::experiment::SweepResult;
use crate::experiment::advice::{Contest, Policy, SweepAdvice, group_rows, is_choice};
use crate::experiment::measured::MeasuredAdvice;
use crate::experiment::result::is_agents;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::ranking::Ruling;

/// The largest number of contests that are listed one by one.
const MOST_LISTED: usize = 12;

/// The advice on a sweep, and the policy that gave it. All indices refer to the rows of the sweep.
pub struct Decision {
    pub policy: Policy,
    /// The name of the metric by which the rows are compared.
    pub metric: String,
    /// The advice under each combination of conditions that has any. It is empty if advice is refused.
    pub advised: Vec<AdvisedRow>,
    /// Each contest with its rows and its advised row. It is empty if the contests are too many to list.
    pub by_settings: Vec<Contest>,
    /// The advised row, if there is only one contest.
    pub only: Option<usize>,
    /// What the measurements say about each row that the simulation advises. The fields above already reflect this.
    pub measured: Vec<MeasuredAdvice>,
    /// True if the sweep has only one contest, and the measurements overrule its advice.
    pub is_only_overruled: bool,
}

/// The winner of a contest.
#[derive(Clone)]
pub struct AdvisedRow {
    pub row: usize,
    /// The rows that are as good as the advised row.
    pub ties: Vec<usize>,
    /// False if more runs could change the advice.
    pub is_settled: bool,
}

impl AdvisedRow {
    /// Creates advice that a policy or a measurement imposes, so that it has no ties and needs no further runs.
    pub fn imposed(row: usize) -> AdvisedRow {
        AdvisedRow { row, ties: Vec::new(), is_settled: true }
    }
}

impl Decision {
    /// Applies a policy, and summarises the sweep with the same advice.
    pub(super) fn new(
        sweep: &SweepResult,
        policy: Policy,
        team_advice: &SweepAdvice,
        summarise: impl FnOnce(Option<&Ruling>) -> SweepSummary,
    ) -> (Decision, SweepSummary) {
        let (metric, by_settings) = match &policy {
            Policy::Teams => return Decision::for_teams(sweep, team_advice, summarise(None)),
            Policy::OneAgent => (team_advice.metric.as_str(), contests_won_by_size(sweep, Some(1))),
            Policy::Unreproduced(_) => (team_advice.metric.as_str(), contests_won_by_size(sweep, None)),
            Policy::Unpredicted(run) => (team_advice.metric.as_str(), contests_won_by_size(sweep, run.default_size())),
            Policy::Concurrency { metric, curves } => (*metric, curves.clone()),
        };

        let rows: Vec<usize> = by_settings.iter().filter_map(|(_, row)| *row).collect();
        let is_on_size_only = matches!(policy, Policy::Concurrency { .. });
        let ruling = Ruling { advised: rows.iter().copied().collect(), is_on_size_only, replaced: Vec::new() };
        let summary = summarise(Some(&ruling));

        let decision = Decision {
            metric: metric.to_owned(),
            advised: rows.iter().copied().map(AdvisedRow::imposed).collect(),
            only: if by_settings.len() == 1 { rows.first().copied() } else { None },
            policy,
            by_settings,
            measured: Vec::new(),
            is_only_overruled: false,
        };
        (decision, summary)
    }

    /// Decides under `Policy::Teams`.
    fn for_teams(sweep: &SweepResult, team_advice: &SweepAdvice, summary: SweepSummary) -> (Decision, SweepSummary) {
        let advised = advised_teams(sweep, team_advice, &summary);
        let decision = Decision {
            policy: Policy::Teams,
            metric: team_advice.metric.clone(),
            by_settings: listed_contests(sweep, team_advice, &summary),
            only: winner_of_only_contest(team_advice, &summary, &advised),
            advised,
            measured: Vec::new(),
            is_only_overruled: false,
        };
        (decision, summary)
    }

    /// Replaces the advice that the measurements contradict. Returns the ruling for the summary if anything changed.
    pub(super) fn apply_measurements(&mut self, measured: Vec<MeasuredAdvice>) -> Option<Ruling> {
        self.measured = measured;
        let replaced: Vec<(usize, Option<usize>)> =
            self.overruled().map(|advice| (advice.row, advice.advised)).collect();
        if replaced.is_empty() {
            return None;
        }

        self.replace_advised_rows(&replaced);

        Some(Ruling {
            advised: self.advised.iter().map(|advice| advice.row).collect(),
            is_on_size_only: matches!(self.policy, Policy::Concurrency { .. }),
            // A ruling with replacements makes the summary decide all other contests by the rule for teams. Under any
            // other policy the list must stay empty, so that the summary follows `advised`.
            replaced: if self.policy == Policy::Teams { replaced } else { Vec::new() },
        })
    }

    /// Updates all fields that name an advised row. `replaced` pairs each overruled row with its replacement, which is
    /// `None` if the measurements leave no advice.
    fn replace_advised_rows(&mut self, replaced: &[(usize, Option<usize>)]) {
        let final_row = |row: usize| match replaced.iter().find(|(overruled, _)| *overruled == row) {
            Some(&(_, replacement)) => replacement,
            None => Some(row),
        };
        for advice in std::mem::take(&mut self.advised) {
            match final_row(advice.row) {
                Some(row) if row == advice.row => self.advised.push(advice),
                Some(row) => self.advised.push(AdvisedRow::imposed(row)),
                None => {}
            }
        }
        for (_, advised) in &mut self.by_settings {
            *advised = advised.and_then(final_row);
        }
        // Some advice was overruled. If there is only one contest, it must be the advice of that contest.
        self.is_only_overruled = self.only.is_some();
        self.only = self.only.and_then(final_row);
    }

    /// Returns the simulated advice that the measurements contradict.
    pub fn overruled(&self) -> impl Iterator<Item = &MeasuredAdvice> {
        self.measured.iter().filter(|advice| advice.contradiction.is_some())
    }

    /// Returns true if the measurements changed any advice.
    pub fn is_overruled(&self) -> bool {
        self.overruled().next().is_some()
    }

    /// Returns the team size of an advised row. A policy can advise a size that was not simulated.
    pub fn size(&self, sweep: &SweepResult, row: Option<usize>) -> Option<u32> {
        match self.policy {
            Policy::OneAgent if !self.is_overruled() => Some(1),
            Policy::Unpredicted(run) if !self.is_overruled() => run.default_size(),
            _ => row.map(|row| sweep.rows[row].agents),
        }
    }
}

/// Returns true if some advice may be taken from the summary. That is the case if scaled work is ranked by the work
/// done per hour, or if the sweep needs an overview, for which the summary pools any sampled points.
fn summary_may_advise(summary: &SweepSummary) -> bool {
    summary.needs_overview || summary.ranks_by_rate()
}

/// Collects the advice of all contests. The advice on scaled work or sampled points may come from the summary; all
/// other advice comes from `team_advice`.
fn advised_teams(sweep: &SweepResult, team_advice: &SweepAdvice, summary: &SweepSummary) -> Vec<AdvisedRow> {
    let uses_summary = summary_may_advise(summary);
    let is_advised_by_summary = |row: usize| uses_summary && (summary.is_sampled || sweep.is_scaled(&sweep.rows[row]));

    let mut advised = Vec::new();
    for advice in summary.advised().into_iter().filter(|advice| is_advised_by_summary(advice.point)) {
        advised.push(AdvisedRow { row: advice.point, ties: advice.ties.clone(), is_settled: advice.is_settled });
    }
    for ((rows, _), decision) in team_advice.groups.iter().zip(&team_advice.decisions) {
        let Some(advice) = decision else { continue };
        let has_rivals = rows.len() > 1 || !summary.limits.is_empty();
        if has_rivals && !is_advised_by_summary(rows[0]) {
            advised.push(AdvisedRow {
                row: advice.choice.team,
                ties: advice.ties.clone(),
                is_settled: advice.is_settled,
            });
        }
    }
    if uses_summary {
        // Merge the advice from the two sources into the order of the rows.
        advised.sort_unstable_by_key(|advice| advice.row);
    }
    advised
}

/// Returns the contests with fixed work, or those with scaled work if there is no other. Returns nothing if they are too many or their points are pooled.
fn listed_contests(sweep: &SweepResult, team_advice: &SweepAdvice, summary: &SweepSummary) -> Vec<Contest> {
    let is_pooled = summary_may_advise(summary) && summary.is_sampled;
    if summary.ranks_by_rate() && !is_pooled {
        return contests_by_rate(sweep, summary);
    }
    if sweep.scaled || team_advice.groups.len() > MOST_LISTED || is_pooled {
        return Vec::new();
    }
    let fixed_work_groups = team_advice.groups.iter().filter(|(rows, _)| !sweep.is_scaled(&sweep.rows[rows[0]]));
    fixed_work_groups.map(|(rows, choice)| (rows.clone(), choice.map(|choice| choice.team))).collect()
}

/// Returns the contests of work that grows with the team, in which all sizes compete by their work per hour.
fn contests_by_rate(sweep: &SweepResult, summary: &SweepSummary) -> Vec<Contest> {
    let advised = summary.advised();
    if advised.len() > MOST_LISTED {
        return Vec::new();
    }

    let is_condition = |&axis: &usize| !is_agents(&sweep.axes[axis]) && !is_choice(&sweep.axes[axis]);
    let conditions: Vec<usize> = (0..sweep.axes.len()).filter(is_condition).collect();
    let contests = group_rows(sweep, &conditions).into_iter().map(|rows| {
        let winner = advised.iter().map(|advice| advice.point).find(|row| rows.contains(row));
        (rows, winner)
    });
    contests.collect()
}

/// Returns the advised row if the sweep has exactly one contest.
fn winner_of_only_contest(team_advice: &SweepAdvice, summary: &SweepSummary, advised: &[AdvisedRow]) -> Option<usize> {
    if summary.ranks_by_rate() {
        let [advice] = advised else { return None };
        let contest_count = summary.parts[0].best.conditions;
        return (contest_count == 1).then_some(advice.row);
    }
    let [(_, choice)] = &team_advice.groups[..] else { return None };
    choice.map(|choice| choice.team)
}

/// Returns the contests of a sweep, each with its first row of this size as the advised row, if it has such a row.
fn contests_won_by_size(sweep: &SweepResult, size: Option<u32>) -> Vec<Contest> {
    let mut contests = Vec::new();
    for rows in group_by_settings(sweep) {
        let winner = rows.iter().copied().find(|&row| Some(sweep.rows[row].agents) == size);
        contests.push((rows, winner));
    }
    contests
}

/// Groups the rows that differ only in size and architecture.
fn group_by_settings(sweep: &SweepResult) -> Vec<Vec<usize>> {
    let settings =
        (0..sweep.axes.len()).filter(|&axis| sweep.axes[axis] != "architecture" && !is_agents(&sweep.axes[axis]));
    group_rows(sweep, &settings.collect::<Vec<_>>())
}
