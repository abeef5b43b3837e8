//! What a provider's limit means for the advised team, beyond its time: a quota may run out, and a client that keeps to
//! the pace of a rate limit may need another team.

use crate::experiment::advice::{AdviceGoal, Focus, Policy, Subject, SweepAdvice, TimeMetric};
use crate::experiment::causes::{self, QuotaEnd};
use crate::experiment::result::is_agents;
use crate::experiment::size_search::SearchedSweep;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::verdict::FEW_CURVES;
use crate::experiment::{PointResult, Sweep, SweepResult};
use crate::prediction::answer::decision::Decision;
use crate::scenario::{Node, ScenarioFile};

/// The effect of a limit on the team of one row.
pub struct LimitEffect {
    pub row: usize,
    pub kind: LimitEffectKind,
}

pub enum LimitEffectKind {
    Quota(QuotaEnd),
    /// The team loses calls to a rate limit, or relies on its opening burst.
    OutrunsPace(PacedAdvice),
}

/// The advice for a client that waits at its rate limits, and sends no burst of calls.
pub struct PacedAdvice {
    /// The size and the mean seconds of its team; `None` if no team meets the deadline or the budget.
    pub team: Option<(u32, f64)>,
    /// The words that give a command this client; empty if its axes do not allow that.
    pub arguments: Vec<String>,
    /// The keys that those words set.
    pub keys: Vec<String>,
}

/// A decided sweep whose limits are studied.
pub(super) struct LimitStudy<'a> {
    pub(super) sweep: &'a SweepResult,
    pub(super) focus: &'a Focus,
    pub(super) decision: &'a Decision,
    pub(super) summary: &'a SweepSummary,
}

impl LimitStudy<'_> {
    /// Returns the effect on the most affected of the advised teams.
    pub(super) fn effect(&self) -> Option<LimitEffect> {
        let rows = self.rows_to_study();
        rows.iter().find_map(|&row| self.quota_effect(row)).or_else(|| self.pace_effect(&rows))
    }

    /// Returns the advised rows, or the largest team if none meets the deadline or the budget.
    fn rows_to_study(&self) -> Vec<usize> {
        let is_job = self.focus.subject == Subject::Teams && self.focus.time() == TimeMetric::Makespan;
        let is_plain = self.decision.policy == Policy::Teams && !self.decision.is_overruled();
        if !is_job || !is_plain || self.decision.advised.len() > FEW_CURVES {
            return Vec::new();
        }

        let mut rows: Vec<usize> = self.decision.advised.iter().map(|advised| advised.row).collect();
        if rows.is_empty() {
            let has_limits = !self.focus.limits.is_empty();
            let largest = (0..self.sweep.rows.len()).max_by_key(|&row| self.sweep.rows[row].agents);
            rows.extend(if has_limits { largest } else { self.decision.only });
        }
        rows.retain(|&row| !self.summary.is_open(row) && !self.summary.is_scaled(row));
        rows
    }

    fn inspect<R>(&self, row: usize, question: impl Fn(causes::Subject<'_>) -> Option<R>) -> Option<R> {
        let no_runs = 0;
        self.focus.source.study((&self.sweep.axes, &self.sweep.rows[row].axes), no_runs, question)
    }

    fn quota_effect(&self, row: usize) -> Option<LimitEffect> {
        let end = self.inspect(row, |team| team.quota_end(&self.sweep.rows[row]))?;
        Some(LimitEffect { row, kind: LimitEffectKind::Quota(end) })
    }

    fn pace_effect(&self, rows: &[usize]) -> Option<LimitEffect> {
        if self.decision.advised.is_empty() {
            return None;
        }
        let excesses = rows.iter().filter_map(|&row| Some((row, self.excess_over_pace(row)?)));
        let (row, _) =
            excesses.max_by(|(_, one), (_, other)| one.0.total_cmp(&other.0).then(one.1.total_cmp(&other.1)))?;

        let curve = &self.summary.verdicts.of_row(row)?.points;
        let sizes: Vec<String> = curve.iter().map(|&point| self.sweep.rows[point].agents.to_string()).collect();
        let sizes = if self.focus.has_open_sizes { "auto".to_owned() } else { format!("[{}]", sizes.join(", ")) };
        let advice = self.inspect(row, |team| paced_advice(team, &self.sweep.rows[row], &sizes, self.focus))?;
        Some(LimitEffect { row, kind: LimitEffectKind::OutrunsPace(advice) })
    }

    /// Returns the calls that the team of a row loses to its rate limits, and how many times as long its calls would
    /// take at their pace. Returns `None` if it loses none, and is not clearly faster than that pace.
    fn excess_over_pace(&self, row: usize) -> Option<(f64, f64)> {
        let team = &self.sweep.rows[row];
        let slowdown = self.inspect(row, |subject| subject.pacing(team))?.least_seconds / team.makespan()?.mean;
        match team.abandoned_calls() {
            // Waiting does not help against calls that are lost to the provider's errors.
            Some(lost) => self.summary.waiting_client(row, team).map(|_| (lost, slowdown)),
            None => (slowdown > 1.0 + AdviceGoal::default().time_tolerance).then_some((0.0, slowdown)),
        }
    }
}

/// Repeats the sweep of one team's curve over the same `sizes` with a paced client.
fn paced_advice(team: causes::Subject<'_>, row: &PointResult, sizes: &str, focus: &Focus) -> Option<PacedAdvice> {
    let pacing = team.pacing(row)?.settings;
    let is_kept = |path: &str| !is_agents(path) && pacing.iter().all(|(paced, _)| paced != path);
    let kept = team.point.iter().copied().filter(|(path, _)| is_kept(path));
    let changed = pacing.iter().map(|(path, value)| (path.as_str(), value));
    let mut settings: Vec<_> = kept.chain(changed).map(|(path, value)| (path.to_owned(), value.to_string())).collect();
    settings.push(("sweep".to_owned(), format!("{{ agents: {sizes} }}")));
    let file = team.file.with(&settings).ok()?;

    let sweep = Sweep::continuing(&file, focus, row.runs as u64);
    let mut table = sweep.run(&|_| ()).ok()?;
    let mut paced_focus = sweep.focus();
    paced_focus.limits = focus.limits;
    if paced_focus.has_open_sizes || !focus.limits.is_empty() {
        let searched = SearchedSweep::search(&table, &paced_focus)?;
        if !searched.outcome.open.is_empty() {
            return None;
        }
        table = searched.table;
        paced_focus = searched.focus;
    }

    let advice = SweepAdvice::new(&table, &paced_focus);
    let chosen = advice.groups.first()?.1.map(|choice| choice.team);
    if chosen.is_none() && focus.limits.is_empty() {
        return None;
    }
    let arguments = arguments(team.file, &pacing).unwrap_or_default();
    Some(PacedAdvice {
        team: chosen.and_then(|row| Some((table.rows[row].agents, advice.outcomes[row]?.time.mean))),
        keys: if arguments.is_empty() { Vec::new() } else { pacing.into_iter().map(|(path, _)| path).collect() },
        arguments,
    })
}

/// Returns the words that apply the `settings` one after another; `None` if one of them would replace an axis.
fn arguments(file: &ScenarioFile, settings: &[(String, Node)]) -> Option<Vec<String>> {
    let mut words = Vec::new();
    for (path, value) in settings {
        if file.axes().iter().any(|axis| axis.path == *path) {
            return None;
        }
        words.extend(file.arguments_to_set(std::slice::from_ref(path), value)?);
    }
    Some(words)
}
