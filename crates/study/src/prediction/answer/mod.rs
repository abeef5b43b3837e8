//! The conclusions from a sweep: which team is advised, the summary, and a diagnosis of what holds that team back.
//!
//! If the scenario comes with measurements of real runs, they are compared with the simulation and can overrule its
//! advice. To study something is to run further simulations that explain it.

mod best_team;
mod decision;
mod limit_effect;

use std::sync::{Arc, OnceLock};

use crate::experiment::SweepResult;
use crate::experiment::advice::{Contest, Focus, Policy, RunEvidence, SweepAdvice, TimeMetric, is_reliable};
use crate::experiment::assumptions::ComparedTeams;
use crate::experiment::causes::Diagnosis;
use crate::experiment::doubts;
use crate::experiment::measured::{Agreement, MeasuredAdvice, MeasuredComparison};
use crate::experiment::size_search::SearchOutcome;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::{self, Claim, Finding};
use crate::experiment::variant::settings_of_row;
use crate::prediction::answer::limit_effect::LimitStudy;
use crate::prediction::rates::likely_times;
use crate::prediction::what_if::WorkflowSweep;
use crate::problem::Note;
use crate::record::MAKESPAN_KEY;
use crate::scaling::Ranged;
use crate::scenario::RecordedRates;

pub use best_team::{BestTeam, Capacity, CapacityChange, CurveStudy, GrownCause};
pub use decision::AdvisedRow;
pub(crate) use decision::Decision;
pub use limit_effect::{LimitEffect, LimitEffectKind, PacedAdvice};

/// Everything that reports show besides the rows. Reports only read it, so a command calls `study` before reporting.
pub struct Findings {
    pub focus: Focus,
    pub decision: Decision,
    /// The figures of every row, and the choice of a team among each group of competing rows.
    pub teams: Arc<SweepAdvice>,
    pub summary: SweepSummary,
    /// What the model leaves out of these teams, where it matters.
    pub doubts: Vec<Note>,
    pub measured: Option<MeasuredComparison>,
    /// What the search for the best size has found.
    pub search: SearchOutcome,
    /// What a quota or a rate limit means for the advised team, once that has been studied.
    pub limit_effect: OnceLock<Option<LimitEffect>>,
    /// For the sweep of a recording of attempts, the likely range of each row's time. Otherwise it is empty.
    pub likely_times: Vec<Option<(f64, f64)>>,
    row_to_diagnose: Option<StudiedRow>,
    axes: Vec<String>,
    /// The number of runs in the sweep, which limits the effort of further simulations.
    runs: u64,
    diagnosis: OnceLock<Option<Diagnosis>>,
    support: SupportedFindings,
    /// The finding on how well the simulation agrees with the measurements.
    agreement: Option<Finding>,
    /// The rows of the curves whose measured speedups are far from the simulated ones.
    refuted_rows: Vec<usize>,
    single_agent_rows: Vec<usize>,
}

/// The row whose bottleneck is diagnosed.
struct StudiedRow {
    row: usize,
    /// The row's value on each axis.
    labels: Vec<String>,
    runs: u64,
}

impl StudiedRow {
    fn new(sweep: &SweepResult, row: usize) -> StudiedRow {
        StudiedRow { row, labels: sweep.rows[row].axes.clone(), runs: sweep.rows[row].runs as u64 }
    }
}

/// The findings that the rows can support.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SupportedFindings {
    All,
    /// The times are not compared with a scaling law: they rest on a guess about the recording, or the workflow has no
    /// steps that can run at once.
    WithoutLaws,
    /// The simulation does not reproduce the recording, or the recording predicts no other team.
    None,
}

impl SupportedFindings {
    fn of_sweep(sweep: &SweepResult, focus: &Focus, policy: &Policy) -> SupportedFindings {
        if matches!(policy, Policy::Unreproduced(_) | Policy::Unpredicted(_)) {
            return SupportedFindings::None;
        }

        // The curve of a real run rests on guesses about the recording, even where it is predicted.
        let is_real_run = focus.subject.real_run().is_some();
        let lacks_speedups = sweep.rows.iter().all(|row| row.speedup.is_none());
        let lacks_learned_baseline = focus.subject.is_learned() && (lacks_speedups || single_agent_fails(sweep));
        if is_real_run || lacks_learned_baseline { SupportedFindings::WithoutLaws } else { SupportedFindings::All }
    }
}

/// What the curves behind the verdicts rest on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum VerdictBasis {
    Simulated,
    /// The verdicts are on the simulated times, but the advice uses times that recorded teams have corrected.
    Corrected,
    /// The simulation rests on a guess about a recording.
    Guessed,
    /// Measured speedups are far from the simulated ones.
    Contradicted,
}

impl Findings {
    /// Decides on teams of agents.
    pub fn of_teams(sweep: &SweepResult, focus: &Focus) -> Arc<Findings> {
        Findings::after_search(sweep, focus, SearchOutcome::default())
    }

    /// Decides on teams of agents, whose rows include those of a `search`.
    pub fn after_search(sweep: &SweepResult, focus: &Focus, search: SearchOutcome) -> Arc<Findings> {
        let speedups = sweep.rows.iter().filter(|row| row.agents > 1).filter_map(|row| Some(row.speedup?.estimate));
        let mut findings = Findings::decide(sweep, focus, Policy::for_teams(focus.subject, speedups));
        findings.likely_times = focus.source.scenario().map_or_default(|file| likely_times(file, sweep));

        findings.search = search;
        for open in &mut findings.search.open {
            open.trade_off.add_demand(&findings.summary, open.row);
        }
        Arc::new(findings)
    }

    /// Returns what was learned, if the rows are predictions from a recording of attempts.
    pub fn rates(&self) -> Option<&RecordedRates> {
        self.focus.source.scenario()?.rates().map(Arc::as_ref)
    }

    /// Adopts the decision on a workflow that `answer` already holds.
    pub fn of_workflow(answer: &WorkflowSweep, focus: &Focus, search: SearchOutcome) -> Arc<Findings> {
        let policy = workflow_policy(answer, answer.curves.clone());
        let mut focus = focus.clone();
        if answer.trade_off().is_some() {
            focus.open_rows = answer.result.rows.iter().map(|row| row.axes.clone()).collect();
        }
        let mut findings = Findings { search, ..Findings::decide(&answer.result, &focus, policy) };
        let has_uncertain_times = answer.rows.iter().any(|row| row.range().is_some());
        let has_guesses =
            !answer.graph_warnings.guesses.is_empty() || answer.graph_warnings.may_have_pools || has_uncertain_times;
        // `widest` is the largest number of steps that can run at once.
        let is_sequential = answer.widest == 1;
        if answer.is_unreproduced() {
            findings.support = SupportedFindings::None;
        } else if has_guesses || is_sequential {
            findings.support = SupportedFindings::WithoutLaws;
        }

        // `answer` already holds its diagnosis, so only the failures and the verdicts are left to study.
        findings.summary.study_failures();
        findings.row_to_diagnose = answer.focus_row().map(|row| StudiedRow::new(&answer.result, row));
        findings.diagnosis = OnceLock::from(answer.diagnosis.clone());
        findings.summary.study_verdicts_after(findings.diagnosis());
        Arc::new(findings)
    }

    /// Decides by the given policy.
    pub fn new(sweep: &SweepResult, focus: &Focus, policy: Policy) -> Arc<Findings> {
        Arc::new(Findings::decide(sweep, focus, policy))
    }

    fn decide(sweep: &SweepResult, focus: &Focus, policy: Policy) -> Findings {
        let support = SupportedFindings::of_sweep(sweep, focus, &policy);
        let teams = SweepAdvice::new(sweep, focus);
        // A workflow's answer has its own diagnosis, and rows that repeat a recording need none.
        let row_to_diagnose = if matches!(policy, Policy::Concurrency { .. } | Policy::Unpredicted(_)) {
            None
        } else {
            choose_row_to_diagnose(sweep, &teams)
        };
        let (mut decision, mut summary) =
            Decision::new(sweep, policy, &teams, |ruling| SweepSummary::new(sweep, focus, ruling));

        let measured = focus.measured.as_ref().map(|table| MeasuredComparison::new(sweep, table));
        let comparisons = measured.as_ref().map(|measured| compare_advice(sweep, measured, &decision, &teams, focus));
        if let Some(ruling) = decision.apply_measurements(comparisons.unwrap_or_default()) {
            summary = SweepSummary::new(sweep, focus, Some(&ruling));
        }

        Findings {
            doubts: collect_doubts(sweep, focus, decision.only),
            agreement: measured.as_ref().and_then(|measured| agreement_finding(sweep, measured)),
            refuted_rows: measured.as_ref().map_or_default(|measured| measured.refuted_rows(sweep)),
            single_agent_rows: (0..sweep.rows.len()).filter(|&row| sweep.rows[row].agents == 1).collect(),
            measured,
            search: SearchOutcome::default(),
            limit_effect: OnceLock::new(),
            likely_times: Vec::new(),
            focus: focus.clone(),
            decision,
            teams: Arc::new(teams),
            summary,
            row_to_diagnose: row_to_diagnose.map(|row| StudiedRow::new(sweep, row)),
            axes: sweep.axes.clone(),
            runs: sweep.rows.iter().map(|row| focus.runs_for_studies(row)).sum(),
            diagnosis: OnceLock::new(),
            support,
        }
    }

    /// Returns true if the times may be compared with scaling laws. They may not if they rest on a guess about a
    /// recording, if the simulation does not reproduce the recording, if a real run predicts no other team, or if a
    /// workflow is sequential.
    pub fn supports_laws(&self) -> bool {
        self.support == SupportedFindings::All
    }

    /// Returns how far the verdicts on the curves can be trusted; `None` if they must not be shown.
    pub fn verdict_basis(&self) -> Option<VerdictBasis> {
        match self.support {
            SupportedFindings::None => None,
            SupportedFindings::WithoutLaws if self.is_unconfirmed_session() => None,
            SupportedFindings::WithoutLaws => Some(VerdictBasis::Guessed),
            SupportedFindings::All if !self.refuted_rows.is_empty() => Some(VerdictBasis::Contradicted),
            SupportedFindings::All if self.teams.outcomes.iter().flatten().any(|team| team.correction.is_some()) => {
                Some(VerdictBasis::Corrected)
            }
            SupportedFindings::All => Some(VerdictBasis::Simulated),
        }
    }

    /// Lists the single findings that the runs support. Those that need further simulations appear only after `study`.
    pub fn found(&self) -> Vec<Finding> {
        if self.support == SupportedFindings::None {
            return Vec::from_iter(self.agreement.clone());
        }

        let mut found = findings::of_sweep(&self.summary, self.diagnosis());
        if self.support == SupportedFindings::WithoutLaws {
            found.retain(|finding| {
                !matches!(finding.claim, Claim::LawHolds { .. } | Claim::LawBeaten { .. } | Claim::Ceiling(_))
            });
        }

        // A policy that was learned from a team may have no call for an agent that is alone.
        if self.focus.subject.is_learned() {
            found.retain(|finding| !self.says_single_agent_fails(finding));
        }

        // Another value of a setting would be compared with advice that the simulation did not give.
        if self.decision.is_overruled() {
            found.retain(|finding| !matches!(finding.claim, Claim::Sensitive(_)));
        }

        // A law that only the simulation follows is not a finding about the job.
        found.retain(|finding| !self.is_refuted_law(finding));
        if let Some(agreement) = &self.agreement {
            found.insert(0, agreement.clone());
        }
        found
    }

    /// Returns true for a session whose simulated curve has no support in real runs, or whose single agent fails.
    fn is_unconfirmed_session(&self) -> bool {
        let subject = self.focus.subject;
        let is_predicted =
            subject.real_run().is_some_and(|run| run.evidence == RunEvidence::Assigned && !run.is_changed);
        !subject.is_workflow() && !is_predicted
    }

    fn says_single_agent_fails(&self, finding: &Finding) -> bool {
        match finding.claim {
            Claim::NoBaseline { .. } => true,
            Claim::Failure { .. } => finding.rows.first().is_some_and(|row| self.single_agent_rows.contains(row)),
            _ => false,
        }
    }

    /// Returns true if a finding compares a curve with a scaling law, and the measurements contradict that curve.
    fn is_refuted_law(&self, finding: &Finding) -> bool {
        let is_about_law = matches!(finding.claim, Claim::LawHolds { .. } | Claim::LawBeaten { .. });
        is_about_law && finding.rows.iter().any(|row| self.refuted_rows.binary_search(row).is_ok())
    }

    /// Finds out by further simulations what holds the advised team back. Only the first call does any work.
    pub fn study_bottleneck(&self) {
        self.diagnosis.get_or_init(|| {
            let row = self.row_to_diagnose.as_ref()?;
            self.focus.source.study((&self.axes, &row.labels), self.runs, |team| team.diagnose_row(row.runs))
        });
        if let Some((row, diagnosis)) = self.diagnosis()
            && !self.focus.subject.is_workflow()
        {
            self.summary.rank_advised_team(row, diagnosis);
        }
    }

    /// Returns the teams of the `sweep` if the usual rule has chosen one of them by the time of a fixed job, so that the
    /// choice can be repeated under other defaults.
    pub fn compared_teams(&self, sweep: &SweepResult) -> Option<ComparedTeams> {
        let advised = self.decision.only?;
        let focus = &self.focus;
        let is_job =
            focus.subject.is_teams() && focus.time() == TimeMetric::Makespan && !self.summary.is_scaled(advised);
        let is_simulated =
            self.decision.policy == Policy::Teams && !self.decision.is_overruled() && !focus.has_corrections();
        let has_usual_goal = focus.limits.is_empty()
            && !self.summary.is_open(advised)
            && matches!(focus.metric.as_deref(), None | Some("quality"));
        // The runs under other defaults do not count lost calls.
        let avoids_lost_calls = self.teams.avoids_lost_calls();
        if !is_job || !is_simulated || !has_usual_goal || avoids_lost_calls {
            return None;
        }
        ComparedTeams::new(focus.source.scenario()?, sweep, &self.summary, advised)
    }

    /// Finds out what a quota or a rate limit means for the advised teams of `sweep`, which these findings are about.
    /// Only the first call does any work.
    pub fn study_limits(&self, sweep: &SweepResult) {
        let study = LimitStudy { sweep, focus: &self.focus, decision: &self.decision, summary: &self.summary };
        // The client of a recording is known.
        self.limit_effect.get_or_init(|| if self.rates().is_some() { None } else { study.effect() });
    }

    /// Returns the keys that make the client keep to the pace of a rate limit, if `study_limits` has offered them.
    pub fn paced_keys(&self) -> &[String] {
        match self.limit_effect.get() {
            Some(Some(LimitEffect { kind: LimitEffectKind::OutrunsPace(paced), .. })) => &paced.keys,
            _ => &[],
        }
    }

    /// Runs the further simulations behind the text of a report, which needs no speedup stacks.
    pub fn study_text(&self) {
        self.study_bottleneck();
        self.summary.study_text_after(self.diagnosis());
    }

    /// Runs further simulations to find the bottleneck, and to explain why the speedups differ from the scaling laws.
    /// The differences are explained for the largest teams only, unless `every_size` is true.
    pub fn study(&self, every_size: bool) {
        self.study_bottleneck();
        self.summary.study_verdicts_after(self.diagnosis());
        self.summary.study_gaps(every_size);
    }

    /// Returns the row that was studied, and its diagnosis.
    pub fn diagnosis(&self) -> Option<(usize, &Diagnosis)> {
        let row = self.row_to_diagnose.as_ref()?.row;
        let diagnosis = self.diagnosis.get()?.as_ref()?;
        Some((row, diagnosis))
    }
}

/// Returns what the model leaves out of the sweep's teams.
fn collect_doubts(sweep: &SweepResult, focus: &Focus, advised_row: Option<usize>) -> Vec<Note> {
    let from_scenario = find_doubts_in_scenario(sweep, focus, advised_row);
    // Doubts that `focus` already holds as text take precedence.
    let team_doubts = if focus.doubts.is_empty()
        && let Some(found) = from_scenario
    {
        found
    } else {
        doubts::restored(&focus.doubts)
    };

    let largest_team = sweep.rows.iter().map(|row| row.agents).max().unwrap_or(1);
    let mut found = Vec::from_iter(doubts::of_real_run(focus.subject));
    found.extend(doubts::of_task_order(focus.subject, largest_team));
    let is_already_doubted = focus.subject.real_run().is_some_and(|run| run.is_repeated || run.is_outside_policy);
    if focus.subject.is_learned() && !is_already_doubted && single_agent_fails(sweep) {
        found.push(doubts::of_learned_single_agent());
    }
    found.extend(team_doubts);
    found
}

/// Returns true if a row of one agent completes too few of its runs to be advised.
fn single_agent_fails(sweep: &SweepResult) -> bool {
    sweep.rows.iter().any(|row| row.agents == 1 && !is_reliable(row))
}

/// Examines the sweep's scenario file for doubts about its teams. Returns `None` if the scenario is not available.
fn find_doubts_in_scenario(sweep: &SweepResult, focus: &Focus, advised_row: Option<usize>) -> Option<Vec<Note>> {
    // For a point without axes and values, `study` provides the scenario itself.
    let unchanged_scenario: (&[String], &[String]) = (&[], &[]);
    let sweep_runs = 0;
    let is_about_quality = false;
    focus.source.study(unchanged_scenario, sweep_runs, |subject| {
        let settings_at = |row: usize| settings_of_row(subject.file, &sweep.axes, &sweep.rows[row].axes);
        let row_count = sweep.rows.len();
        Some(doubts::of_teams(subject.file, (row_count, &settings_at), advised_row, is_about_quality))
    })
}

/// Compares each advised row with the measurements. Returns nothing if the measurements come from another experiment.
fn compare_advice(
    sweep: &SweepResult,
    measured: &MeasuredComparison,
    decision: &Decision,
    teams: &SweepAdvice,
    focus: &Focus,
) -> Vec<MeasuredAdvice> {
    let differs_from_measured_experiment = !measured.table.changes.is_empty();
    if differs_from_measured_experiment {
        return Vec::new();
    }
    let contests: Vec<&Vec<usize>> = match &decision.policy {
        Policy::Concurrency { curves, .. } => curves.iter().map(|(rows, _)| rows).collect(),
        _ => teams.groups.iter().map(|(rows, _)| rows).collect(),
    };

    let mut comparisons = Vec::new();
    for advised in &decision.advised {
        if let Some(contest) = contests.iter().find(|rows| rows.contains(&advised.row)) {
            comparisons.push(measured.judge(sweep, advised.row, contest, focus.time().name()));
        }
    }
    comparisons
}

fn agreement_finding(sweep: &SweepResult, measured: &MeasuredComparison) -> Option<Finding> {
    let agreement = Agreement::new(sweep, measured)?;
    let [low, high] = agreement.range;
    let figure = Ranged { estimate: agreement.metrics.first()?.error.unwrap_or(f64::NAN), low, high };

    let rows = measured.rows.keys().copied().collect();
    Some(Finding { claim: Claim::Measured(agreement), rows, figure })
}

/// Returns the policy that advises the rows which `curves` has already chosen for a workflow.
pub fn workflow_policy(answer: &WorkflowSweep, curves: Vec<Contest>) -> Policy {
    let has_percentiles = answer.rows.iter().any(|row| row.has_percentiles);
    Policy::Concurrency { metric: if has_percentiles { "request_p95_s" } else { MAKESPAN_KEY }, curves }
}

/// Returns the row to diagnose: the advised team of the middle group of competing rows, preferably among the groups
/// with fixed work. If one agent is advised, or nothing is, the question is why more agents do not help, so this
/// returns the fastest of the largest teams in that group.
fn choose_row_to_diagnose(sweep: &SweepResult, teams: &SweepAdvice) -> Option<usize> {
    let results = &sweep.rows;
    let groups = &teams.groups;
    let fixed_work_groups: Vec<_> = groups.iter().filter(|(rows, _)| !sweep.is_scaled(&results[rows[0]])).collect();
    let middle_group = fixed_work_groups.get(fixed_work_groups.len() / 2).copied();
    let (rows, choice) = middle_group.or(groups.get(groups.len() / 2))?;

    if let Some(choice) = choice
        && results[choice.team].agents > 1
    {
        return Some(choice.team);
    }
    let time = |row: usize| results[row].makespan().map_or(f64::INFINITY, |time| time.mean);
    rows.iter().copied().min_by(|&a, &b| {
        let larger_first = results[b].agents.cmp(&results[a].agents);
        let faster_first = time(a).total_cmp(&time(b));
        larger_first.then(faster_first)
    })
}
