//! Builds the answers of `brooks compare` and `brooks optimal`.
//!
//! Both commands simulate several variants at several team sizes. A *variant* is a named set of settings, usually an
//! architecture. A *doubt* is a reason to distrust the figures.
//!
//! A *policy* is the rule that turns simulated results into advice, and is the same as for a sweep. For example, it
//! advises nothing if the simulation does not reproduce a recording.
//!
//! For a workflow (a recorded application), the same runs also tell which concurrency to use. If only the concurrency
//! and a number of slots are in question, the report on the workflow replaces the comparison of teams. Otherwise the
//! workflow contributes only its doubts.

use std::sync::Arc;
use std::sync::LazyLock;

use crate::commands::advised_team::{AdvisedTeam, describe_search};
use crate::commands::answer::Answer;
use crate::commands::caveats::Caveats;
use crate::commands::equal_tasks::DEFAULT_TEAM;
use crate::commands::job::Job;
use crate::commands::reruns::CauseVisibility;
use crate::commands::selection_end::SelectionEnd;
use crate::experiment::advice::{Focus, Mismatch, Policy, Subject};
use crate::experiment::assumptions::{SpreadQuestion, StudiedTeams, fastest_of_largest};
use crate::experiment::compare::{self, Comparison};
use crate::experiment::measured::MeasuredScale;
use crate::experiment::optimal::{
    CandidateTeam, DeadlineOf, Objective, OptimalProgress, OptimalQuestion, OptimalResult, SearchedSelection,
    SweepRuns, TeamStanding, is_stream, optimal_with_rows, search, sizes_around_deadline,
};
use crate::experiment::requests::Bottleneck;
use crate::experiment::size_search::SearchOutcome;
use crate::experiment::sweep::{describe, label};
use crate::experiment::{PointResult, Sweep, SweepResult, Variant, doubts};
use crate::prediction::answer::{Findings, workflow_policy};
use crate::prediction::what_if::{Capacity, WorkflowSweep};
use crate::problem::{Note, Problems};
use crate::report::answer::{Advice, WorkflowView};
use crate::report::recordings::workflow::CapacityReport;
use crate::report::runs::setting::RunSetting;
use crate::report::selection::compare::as_sweep;
use crate::report::selection::compare_report::CompareReport;
use crate::report::selection::compared_conditions::ComparedConditions;
use crate::report::selection::concurrency;
use crate::report::selection::optimal_report::{OptimalReport, SizeSearch};
use crate::report::wording::terms::Terms;
use crate::scaling::kim_nelson::End;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// Returns the architectures that are compared if the user names none. For a workflow, that is only its own
/// architecture, because the framework that runs the application starts each step as soon as it can.
pub(crate) fn default_variants(file: &ScenarioFile) -> Vec<Variant> {
    if file.workflow().is_some()
        && let Ok(scenario) = file.scenario()
    {
        return compare::choose(file, &[scenario.architecture_name.as_str()]);
    }
    // Without names, `choose` takes the architectures that the scenario sweeps, or else all architectures.
    compare::choose(file, &[])
}

/// The answer of `optimal`, and how its selection ended.
pub(crate) struct Selected<'a> {
    pub(crate) answer: Answer<'a>,
    pub(crate) end: SelectionEnd,
    /// The number of runs that the selection took.
    pub(crate) runs: usize,
    /// The warning that some axes of a workflow kept one value.
    pub(crate) unsearched_axes: Option<Note>,
}

/// How `optimal` treats the sizes of its question.
pub(crate) enum TriedSizes {
    /// It tries exactly these sizes. `is_by_option` is true if `-n` lists them.
    Listed { is_by_option: bool },
    /// It searches from this `grid`. The sizes of the question run only if an output lists every team.
    Searched { grid: Vec<u32>, lists_every_team: bool },
}

/// A team that a selection has compared.
#[derive(Clone, Copy)]
struct TeamChoice {
    /// The index of the team's variant.
    variant: usize,
    agents: u32,
}

/// What the runs of one variant say about the concurrency of a workflow.
#[derive(Default)]
struct WorkflowOutcome {
    /// `None` if the input is not a workflow, or if the variant has no rows.
    answer: Option<WorkflowSweep>,
    /// True if the input is a workflow and only its default variants are compared, so that only the concurrency varies.
    has_default_variants: bool,
}

/// The advice that results from a statistical selection.
struct SelectionAdvice {
    subject: Subject,
    policy: Policy,
    /// The index of the advised team among the selection's teams; `None` if nothing is advised.
    advised_index: Option<usize>,
    /// `None` unless the input is a workflow.
    workflow: Option<WorkflowSweep>,
    /// True if the report on the workflow replaces the report on the selection.
    shows_workflow: bool,
}

impl Job {
    /// Returns the team sizes that the scenario sweeps.
    pub(crate) fn swept_sizes(&self) -> &[Node] {
        self.file.axes().iter().find(|axis| axis.path == TEAM_SIZE).map_or(&[], |axis| &axis.values)
    }

    /// Returns the team sizes at which to compare variants if the user gives no list of sizes.
    ///
    /// Normally this is just the size of the scenario's team. If there would be nothing to compare at that size, the
    /// sizes of the scenario's sweep are used instead, unless the user has set the team's size (`is_size_set`).
    /// `varies_other_settings` is true if the variants set more than the architecture.
    pub(crate) fn sizes_to_compare(
        &self,
        is_size_set: bool,
        varies_other_settings: bool,
    ) -> Result<Vec<Node>, Problems> {
        let team_size = self.file.scenario()?.team.len() as u32;
        let swept_sizes = self.swept_sizes();
        let has_team = [TEAM_SIZE, "team.members"].iter().any(|key| self.file.root().get(key).is_some());
        if self.file.has_auto_sizes() && !has_team {
            return Ok(vec![Node::from(DEFAULT_TEAM)]);
        }

        // With one agent, all architectures behave alike. A workflow keeps its architecture by default.
        let is_single_agent = team_size <= 1;
        let is_single_variant = self.subject.is_workflow() && !varies_other_settings;
        let has_nothing_to_compare = is_single_agent || is_single_variant;
        if has_nothing_to_compare && !is_size_set && !swept_sizes.is_empty() {
            return Ok(swept_sizes.to_vec());
        }
        Ok(vec![Node::from(team_size)])
    }

    /// Simulates each of the `variants` at each of the team `sizes`, on common random numbers, and compares them.
    /// `are_sizes_given` is true if the user chose the sizes. `on_progress` receives numbers of finished runs.
    pub(crate) fn compare(
        &self,
        (variants, sizes): (&[Variant], &[Node]),
        are_sizes_given: bool,
        replications: u64,
        on_progress: &(dyn Fn(u64) + Sync),
    ) -> Result<Answer<'_>, Problems> {
        let file = &self.file;
        let mut focus = self.simulated_focus(replications);
        focus.subject = self.subject_for_variants(variants);
        let comparisons = compare::compare_by(Some(&focus), file, variants, sizes, replications, on_progress)?;
        let mut result = self.comparisons_as_sweep(&comparisons);

        let (answer, shows_workflow) =
            if let Some(answer) = self.workflow_over_slots(variants, &result.rows, replications)? {
                (Some(answer), true)
            } else {
                let outcome = self.workflow_under_first_variant(variants, &result.rows, replications)?;
                (outcome.answer, outcome.has_default_variants)
            };
        let mut workflow = self.workflow_view(answer, shows_workflow, &focus);
        if !shows_workflow {
            self.add_doubts_of_later_variants(&mut workflow, variants, &result.rows, replications, &focus)?;
            let shown: Vec<Comparison> = comparisons.iter().map(|comparison| comparison.as_shown(&focus)).collect();
            result = self.comparisons_as_sweep(&shown);
        }
        let answer = workflow.advice.as_ref().map(|advice| &advice.report.answer);
        let findings = comparison_findings(&result, &focus, answer, shows_workflow);

        let caveats = self.comparison_caveats(variants, &result.rows, &findings, replications);
        let report = CompareReport {
            conditions: ComparedConditions::new(file, variants, &result, &findings.focus),
            comparisons,
            rows: result,
            findings: findings.clone(),
            workflow,
            replications,
            has_prices: file.scenario()?.has_prices(),
            swept_sizes: if are_sizes_given { None } else { Some(self.swept_sizes_as_numbers()) },
            command: self.command.clone(),
        };
        Ok(Answer::new(report, &self.command)
            .with_findings(findings, CauseVisibility::BottleneckOnly)
            .with_caveats(caveats))
    }

    fn swept_sizes_as_numbers(&self) -> Vec<i128> {
        self.swept_sizes().iter().filter_map(Node::whole).collect()
    }

    /// Answers as the sweep over the slots of a pool or a tool does, if the variants set nothing but those slots.
    fn workflow_over_slots(
        &self,
        variants: &[Variant],
        rows: &[PointResult],
        replications: u64,
    ) -> Result<Option<WorkflowSweep>, Problems> {
        let Some((path, slots)) = compared_slots(variants) else { return Ok(None) };
        let mut sizes: Vec<u32> = rows.iter().map(|row| row.agents).collect();
        sizes.sort_unstable();
        sizes.dedup();

        let mut grid = Vec::new();
        for &size in &sizes {
            for (variant, count) in variants.iter().zip(&slots) {
                let is_point = |row: &&PointResult| row.agents == size && row.architecture == variant.label;
                let Some(row) = rows.iter().find(is_point) else { return Ok(None) };
                grid.push(PointResult { axes: vec![size.to_string(), count.clone()], ..row.clone() });
            }
        }

        let sizes_alone = ("sweep".to_owned(), format!("{{ agents: {sizes:?} }}"));
        let file = self.file.with(&[sizes_alone])?.with_axis(path, &slots.join(", "))?;
        let sweep = Sweep::new(&file, replications);
        WorkflowSweep::new(&file, &sweep, &SweepResult { rows: grid, ..sweep.head() })
    }

    /// Converts comparisons to the rows of a sweep, so that the policy of a sweep can be applied to them.
    fn comparisons_as_sweep(&self, comparisons: &[Comparison]) -> SweepResult {
        let file = &self.file;
        let mut result = as_sweep(file.name(), file.seed(), &describe(&file.baseline()), comparisons);
        result.scaled = file.is_scaled();
        result
    }

    /// Adds the doubts about the workflow under every variant but the first, which `view` already covers. Does nothing
    /// if the variants set only the architecture.
    fn add_doubts_of_later_variants(
        &self,
        view: &mut WorkflowView,
        variants: &[Variant],
        rows: &[PointResult],
        replications: u64,
        focus: &Focus,
    ) -> Result<(), Problems> {
        if !variants.iter().any(changes_more_than_architecture) {
            return Ok(());
        }

        let shows_workflow = false;
        for index in 1..variants.len() {
            // Dropping the earlier variants makes the one at `index` the first.
            let outcome = self.workflow_under_first_variant(&variants[index..], rows, replications)?;
            view.add_doubts(self.workflow_view(outcome.answer, shows_workflow, focus).doubts());
        }
        Ok(())
    }

    /// Returns the source of a comparison's assumptions, which are tested on the advised team and on the largest team.
    fn comparison_caveats(
        &self,
        variants: &[Variant],
        rows: &[PointResult],
        findings: &Findings,
        replications: u64,
    ) -> Caveats {
        // `only` is the advised row, if all rows compete in a single group.
        let advised_row = findings.decision.only.map(|index| &rows[index]);
        let advised = advised_row.and_then(|row| team_choice_of_row(variants, row));
        let advised = advised.map(|team| (team.variant, team.agents));

        let largest_row = fastest_of_largest(rows);
        let largest_variant = largest_row.and_then(|row| variant_of_row(variants, row));
        let largest_size = largest_row.map_or(1, |row| row.agents);

        let total_runs = replications * rows.len() as u64;
        Caveats::of_variants(&self.file, variants, advised, (largest_variant, largest_size), total_runs)
    }

    /// Selects the best team. `sweep_runs` is the number of runs that a sweep would give each team. `fixed_axes` names
    /// the axes that are not varied.
    ///
    /// The *selected* team is the winner of the statistical selection. The *advised* team is the one that the report
    /// recommends. They can differ, because the policy may prefer one agent or refuse to advise.
    pub(crate) fn optimal(
        &self,
        mut question: OptimalQuestion,
        sizes: TriedSizes,
        deadline_of: DeadlineOf,
        sweep_runs: SweepRuns,
        fixed_axes: Option<String>,
        progress: OptimalProgress<'_>,
    ) -> Result<Selected<'_>, Problems> {
        let is_workflow = self.subject.is_workflow();
        let lists_sizes = matches!(sizes, TriedSizes::Listed { is_by_option: true });
        let mut searched_sizes = Vec::new();
        if let Some(deadline) = question.deadline.filter(|_| self.subject.is_pool() && !lists_sizes) {
            searched_sizes = sizes_around_deadline(&self.file, &question.sizes, deadline);
            question.sizes.extend(&searched_sizes);
            question.sizes.sort_unstable();
        }
        let (result, rows, larger_teams, mut size_search) = match sizes {
            TriedSizes::Listed { .. } => {
                let (result, rows) = optimal_with_rows(&self.file, question, deadline_of, progress, sweep_runs)?;
                let larger_teams = if is_workflow { None } else { result.tested_larger_teams(&self.file) };
                (result, rows, larger_teams, None)
            }
            TriedSizes::Searched { grid, lists_every_team } => {
                let on_grid = OptimalQuestion { sizes: grid, ..question.clone() };
                let SearchedSelection { result, larger_teams, team_of_sweep, open } =
                    search(&self.file, on_grid, progress, sweep_runs)?;
                let lacks_teams = lists_every_team && !question.needs_every_size();
                let every_team = lacks_teams
                    .then(|| result.with_every_size(&self.file, question, progress, sweep_runs))
                    .transpose()?;
                (result, Vec::new(), larger_teams, Some(SizeSearch { team_of_sweep, open, every_team }))
            }
        };
        let replications = rows.first().map_or(sweep_runs.count(), |row| row.runs as u64);
        let runs = result.runs();
        let selected_index = selected_team_index(&result);
        let SelectionAdvice { subject, policy, advised_index, mut workflow, shows_workflow } =
            self.advise_on_selection(&result, selected_index, &rows, replications)?;
        if let Some(workflow) = &mut workflow {
            workflow.searched_sizes = searched_sizes;
        }

        let advised_team = advised_index.and_then(|index| result.team(index));
        let advised_choice = advised_team.and_then(|team| team_choice(&result.question.variants, team));
        let doubts = self.selection_doubts(&result.question, advised_team, deadline_of, subject);
        let spread = match (&size_search, advised_team) {
            // Measured times already have their spread.
            _ if MeasuredScale::note(&self.file).is_some() => None,
            (Some(search), Some(team)) if policy == Policy::Teams => self.spread_question(&result, search, team),
            _ => None,
        };
        let caveats = self.selection_caveats(&result, advised_index).with_spread_question(spread);

        // The report on a workflow has its own diagnosis.
        let needs_diagnosis = selected_index.is_some() && !shows_workflow;
        let pending = if needs_diagnosis { self.prepare_diagnosis(&result, advised_choice) } else { None };
        let to_diagnose = pending.clone();
        let focus = self.simulated_focus(replications);

        // The other axes of a workflow, such as the size of a pool, are usually what its sweep advises on.
        let (fixed, unsearched_axes) = match self.file.workflow() {
            Some(_) => (None, fixed_axes.as_deref().map(unsearched_axes_warning)),
            None => (fixed_axes, None),
        };

        let trade_off = size_search.as_mut().and_then(|search| search.open.as_mut()).map(|open| &mut open.trade_off);
        let setting =
            if is_workflow { RunSetting::default() } else { describe_search(&result, advised_team, trade_off, &focus) };
        let report = OptimalReport {
            doubts,
            advised: advised_index,
            setting,
            larger_teams,
            search: size_search,
            lists_sizes,
            policy,
            terms: Terms { time: result.time(), ..Terms::of_subject(self.subject) },
            workflow: self.workflow_view(workflow, shows_workflow, &focus),
            diagnosis: LazyLock::new(Box::new(move || to_diagnose?.diagnose())),
            point: LazyLock::new(Box::new(move || pending?.point_in_sweep(&focus))),
            result,
            fixed,
            scenario: self.file.name().to_owned(),
            seed: self.file.seed(),
            command: self.command.clone(),
        };
        let end = selection_end(&report, selected_index.is_some());
        let answer = Answer::new(report, &self.command)
            .with_refusal_for(subject)
            .with_caveats(caveats)
            .with_rates_of(&self.file);
        Ok(Selected { answer, end, runs, unsearched_axes })
    }

    /// Decides which team to advise, given the selected team, and whether to show the report on a workflow.
    fn advise_on_selection(
        &self,
        result: &OptimalResult,
        selected_index: Option<usize>,
        rows: &[PointResult],
        replications: u64,
    ) -> Result<SelectionAdvice, Problems> {
        let variants = &result.question.variants;
        let WorkflowOutcome { answer: mut workflow, has_default_variants } =
            self.workflow_under_first_variant(variants, rows, replications)?;

        // The report on a workflow is shown only if its advice can be brought in line with the selection.
        let shows_workflow = match (&mut workflow, selected_index) {
            (Some(workflow), Some(index)) if has_default_variants => reconcile_with_selection(workflow, result, index),
            _ => false,
        };

        let subject = self.subject_for_variants(variants);
        let asks_like_sweep = is_default_question(&result.question) && *variants == default_variants(&self.file);
        let policy = match self.unpredicted_run() {
            Some(run) if asks_like_sweep => Policy::Unpredicted(run),
            _ => selection_policy(result, selected_index, workflow.as_ref(), subject),
        };
        let advised_index = if shows_workflow && let Some(workflow) = &workflow {
            advised_size(workflow).and_then(|size| team_of_size(result, size))
        } else {
            team_under_policy(result, &policy, selected_index)
        };
        Ok(SelectionAdvice { subject, policy, advised_index, workflow, shows_workflow })
    }

    /// Returns the source of a selection's assumptions. They are tested on the advised team, or else the closest one, and
    /// on the largest team of each other variant in the table.
    fn selection_caveats(&self, result: &OptimalResult, advised: Option<usize>) -> Caveats {
        let variants = &result.question.variants;
        let variant_and_size = |team: &CandidateTeam| Some((variant_of_team(variants, team)?, team.agents));

        let mut largest: Vec<&CandidateTeam> = Vec::new();
        for team in result.notable_teams(advised).into_iter().rev().map(|index| &result.teams[index]) {
            if largest.iter().all(|other| other.organisation() != team.organisation()) {
                largest.push(team);
            }
        }
        largest.sort_by(|a, b| mean_time(a).total_cmp(&mean_time(b)));

        let shown: Vec<(usize, u32)> = largest.into_iter().filter_map(variant_and_size).collect();
        let main = advised.or_else(|| result.closest_team()).and_then(|index| variant_and_size(&result.teams[index]));
        Caveats::of_teams(StudiedTeams::of_listed(&self.file, variants, main, &shown, result.runs() as u64))
    }

    /// Prepares the test of the advised `team`, or of a trade-off's largest team, with task times that vary.
    fn spread_question(
        &self,
        result: &OptimalResult,
        search: &SizeSearch,
        team: &CandidateTeam,
    ) -> Option<SpreadQuestion> {
        let question = &result.question;
        if let Some(open) = &search.open {
            let variant = question.variants.get(open.trade_off.curve)?;
            return Some(SpreadQuestion::of_trade_off(&self.file, &variant.at(&[]), &open.trade_off));
        }

        let variant = &question.variants[variant_of_team(&question.variants, team)?];
        let spread = SpreadQuestion::new(&self.file, &variant.at(&[]), team.agents, mean_time(team));
        Some(spread.with_deadline(question.deadline, question.on_time))
    }

    /// Copies what the diagnosis of the advised team needs, so that the diagnosis can wait until a format shows it.
    fn prepare_diagnosis(&self, result: &OptimalResult, advised: Option<TeamChoice>) -> Option<AdvisedTeam> {
        let team = advised?;
        let is_advised = |other: &&CandidateTeam| {
            other.agents == team.agents && variant_of_team(&result.question.variants, other) == Some(team.variant)
        };
        Some(AdvisedTeam {
            file: self.file.clone(),
            variant: result.question.variants[team.variant].clone(),
            agents: team.agents,
            runs: result.runs() as u64,
            team_runs: result.teams.iter().find(is_advised)?.runs.row()?.runs as u64,
        })
    }

    /// Returns all doubts about a selection: about its variants, the order of the tasks, and the meaning of its
    /// deadline.
    fn selection_doubts(
        &self,
        question: &OptimalQuestion,
        advised_team: Option<&CandidateTeam>,
        deadline_of: DeadlineOf,
        subject: Subject,
    ) -> Vec<Note> {
        let choice = advised_team.and_then(|team| team_choice(&question.variants, team));
        let mut found = self.variant_doubts(question, choice);
        found.extend(doubts::of_real_run(subject));
        found.extend(MeasuredScale::note(&self.file));
        if let Some(team) = advised_team {
            found.extend(doubts::of_task_order(subject, team.agents));
        }

        let has_deadline_for_whole_run = deadline_of == DeadlineOf::Run && question.deadline.is_some();
        if has_deadline_for_whole_run && is_stream(&self.file) {
            found.push(doubts::of_stream_deadline());
        }
        found
    }

    /// Returns the doubts about the variants of a selection. The advised variant is examined at the advised size, and
    /// every other variant at the largest size.
    fn variant_doubts(&self, question: &OptimalQuestion, advised: Option<TeamChoice>) -> Vec<Note> {
        let settings_of = |index: usize| {
            let size = match advised {
                Some(team) if team.variant == index => Some(team.agents),
                _ => question.sizes.iter().copied().max(),
            };
            Some(settings_at_size(&question.variants[index], size.map(Node::from)))
        };

        let advised_variant = advised.map(|team| team.variant);
        let is_about_quality = question.objective == Objective::Quality;
        doubts::of_teams(&self.file, (question.variants.len(), &settings_of), advised_variant, is_about_quality)
    }

    /// Searches for the highest load that a workflow can carry. Returns the answer, and true if such a load was found.
    /// `deadline` limits the 95th percentile of a request's time.
    pub(crate) fn capacity(&self, deadline: Option<f64>) -> Result<(Answer<'_>, bool), Problems> {
        let capacity = Capacity::search(&self.file, deadline)?;
        let is_found = capacity.is_found();
        Ok((Answer::new(CapacityReport { capacity, command: self.command.clone() }, &self.command), is_found))
    }

    /// Builds the answer about a workflow from those `rows` that belong to the first of the `variants`.
    fn workflow_under_first_variant(
        &self,
        variants: &[Variant],
        rows: &[PointResult],
        replications: u64,
    ) -> Result<WorkflowOutcome, Problems> {
        if !self.subject.is_workflow() {
            return Ok(WorkflowOutcome::default());
        }
        let Some(first) = variants.first() else { return Ok(WorkflowOutcome::default()) };

        let has_default_variants = variants == default_variants(&self.file);
        let first_rows = rows.iter().filter(|row| row.architecture == first.label).cloned().collect();
        // The default variant is the workflow's own architecture, so there is nothing to apply to the scenario.
        let variant_to_apply = if has_default_variants { None } else { Some(first) };
        let answer = self.workflow_from_rows(first_rows, variant_to_apply, replications)?;
        Ok(WorkflowOutcome { answer, has_default_variants })
    }

    /// Returns the focus without measurements. Only a sweep compares its rows with them.
    fn simulated_focus(&self, replications: u64) -> Focus {
        let mut focus = self.focus(&Sweep::new(&self.file, replications));
        focus.measured = None;
        focus
    }

    /// Wraps the answer about a workflow, if there is one, for the report of another command. With `shows_workflow`,
    /// the report on the workflow replaces that command's own report.
    pub(super) fn workflow_view(
        &self,
        workflow: Option<WorkflowSweep>,
        shows_workflow: bool,
        focus: &Focus,
    ) -> WorkflowView {
        WorkflowView {
            advice: workflow.map(|answer| self.workflow_advice(answer, focus, SearchOutcome::default())),
            is_answer: shows_workflow,
            other_doubts: Vec::new(),
        }
    }
}

/// Returns the key and each variant's value, if all variants set only the slots of the same pool or tool.
fn compared_slots(variants: &[Variant]) -> Option<(&str, Vec<String>)> {
    let (key, _) = variants.first()?.settings.first()?;
    Bottleneck::with_slots_at(key)?;

    let values = variants.iter().map(|variant| match &variant.settings[..] {
        [(path, value)] if path == key => Some(label(value)),
        _ => None,
    });
    Some((key.as_str(), values.collect::<Option<Vec<_>>>()?))
}

fn changes_more_than_architecture(variant: &Variant) -> bool {
    variant.settings.iter().any(|(path, _)| path != "architecture")
}

/// Returns the settings of a variant, preceded by the team size if there is one.
fn settings_at_size(variant: &Variant, size: Option<Node>) -> Vec<(String, Node)> {
    let mut settings = Vec::new();
    if let Some(size) = size {
        settings.push((TEAM_SIZE.to_owned(), size));
    }
    settings.extend(variant.settings.iter().cloned());
    settings
}

/// Decides which row of a comparison to advise. If `shows_workflow` is true, the advice of the `workflow` decides.
fn comparison_findings(
    result: &SweepResult,
    focus: &Focus,
    workflow: Option<&WorkflowSweep>,
    shows_workflow: bool,
) -> Arc<Findings> {
    let focus = &focus.with_all_overloads(result);
    if shows_workflow && let Some(workflow) = workflow {
        let advised = match workflow.slots.advice.first() {
            Some(slots) => slots.advised,
            None => workflow.advised().next(),
        };
        let advised_row = advised.and_then(|index| {
            let point = &workflow.result.rows[index];
            result.rows.iter().position(|row| row.agents == point.agents && row.architecture == point.architecture)
        });
        // All rows compete with each other, in a single group.
        let all_rows = (0..result.rows.len()).collect();
        let single_group = (all_rows, advised_row);
        return Findings::new(result, focus, workflow_policy(workflow, vec![single_group]));
    }

    match mismatch(workflow) {
        Some(mismatch) => Findings::new(result, focus, Policy::Unreproduced(mismatch)),
        None => Findings::of_teams(result, focus),
    }
}

/// Returns the index of the team that won the statistical selection.
fn selected_team_index(result: &OptimalResult) -> Option<usize> {
    // `OptimalResult` knows nothing of the policy, so the team that it calls advised is the selected team.
    let (winner, _) = result.advised()?;
    Some(winner)
}

/// Returns the policy that turns the result of a selection into advice.
fn selection_policy(
    result: &OptimalResult,
    selected: Option<usize>,
    workflow: Option<&WorkflowSweep>,
    subject: Subject,
) -> Policy {
    if selected.is_none() {
        // `Policy::Teams` passes the selection on unchanged, so nothing is advised. Another policy might advise a team.
        return Policy::Teams;
    }
    match mismatch(workflow) {
        Some(mismatch) => Policy::Unreproduced(mismatch),
        None => Policy::for_teams(subject, speedups(result)),
    }
}

/// Returns the index of the team that `policy` advises, given the team that the selection chose.
fn team_under_policy(result: &OptimalResult, policy: &Policy, selected: Option<usize>) -> Option<usize> {
    match policy {
        Policy::OneAgent => team_of_size(result, 1),
        Policy::Unreproduced(_) => None,
        Policy::Unpredicted(run) => team_of_size(result, run.default_size()?),
        _ => selected,
    }
}

fn selection_end(report: &OptimalReport, has_selected_team: bool) -> SelectionEnd {
    let result = &report.result;
    if has_selected_team {
        let ran_out = result.selection.as_ref().is_some_and(|selection| selection.end == End::RanOut);
        return if ran_out { SelectionEnd::RanOut } else { SelectionEnd::Chosen };
    }

    // The first line of the headline holds the refusal.
    SelectionEnd::without_team(result, report.headline().into_lines().swap_remove(0))
}

/// Returns the variant and the size of a row's team, or `None` if the row belongs to none of the `variants`.
fn team_choice_of_row(variants: &[Variant], row: &PointResult) -> Option<TeamChoice> {
    let variant = variant_of_row(variants, row)?;
    Some(TeamChoice { variant, agents: row.agents })
}

/// Returns the index of the variant that a row was simulated with.
fn variant_of_row(variants: &[Variant], row: &PointResult) -> Option<usize> {
    variants.iter().position(|variant| variant.label == row.architecture)
}

/// Returns the index of the variant that a team uses.
fn variant_of_team(variants: &[Variant], team: &CandidateTeam) -> Option<usize> {
    variants.iter().position(|variant| variant.label == team.architecture && variant.mix == team.mix)
}

/// Returns the variant and the size of a team, or `None` if the team uses none of the `variants`.
fn team_choice(variants: &[Variant], team: &CandidateTeam) -> Option<TeamChoice> {
    let variant = variant_of_team(variants, team)?;
    Some(TeamChoice { variant, agents: team.agents })
}

/// Returns the index of the first team with `size` agents.
fn team_of_size(result: &OptimalResult, size: u32) -> Option<usize> {
    result.teams.iter().position(|team| team.agents == size)
}

fn mean_time(team: &CandidateTeam) -> f64 {
    team.runs.figure(Objective::Time).map_or(f64::INFINITY, |time| time.mean)
}

fn advised_size(workflow: &WorkflowSweep) -> Option<u32> {
    workflow.advised().next().map(|row| workflow.result.rows[row].agents)
}

/// Returns how the simulation differs from the recording, if that makes the answer on the workflow unreliable.
fn mismatch(workflow: Option<&WorkflowSweep>) -> Option<Mismatch> {
    let unreliable = workflow.filter(|workflow| workflow.is_unreliable())?;
    Some(unreliable.recorded.as_ref()?.reproduction.as_mismatch())
}

/// Returns true if the user has given no goal and no limit, and so asks the same question as a sweep.
fn is_default_question(question: &OptimalQuestion) -> bool {
    question.objective == Objective::Time && question.deadline.is_none() && question.budget.is_none()
}

/// Brings the advice about a workflow in line with a selection. Returns false if that is impossible.
///
/// For the default question, the workflow keeps its own advice, unless the selection found that the advised size
/// completes too rarely. In every other case, the advice is changed to the size of the selected team.
fn reconcile_with_selection(workflow: &mut WorkflowSweep, result: &OptimalResult, selected_index: usize) -> bool {
    let advised_size_fails = advised_size(workflow).is_some_and(|size| fails_at(result, size));
    if is_default_question(&result.question) && !advised_size_fails {
        return true;
    }
    let terms = Terms::of_workflow(workflow);
    workflow.impose(result.teams[selected_index].agents, concurrency::reason(result, terms))
}

/// Returns true if a team of this size completes its runs too rarely.
fn fails_at(result: &OptimalResult, size: u32) -> bool {
    result.teams.iter().any(|team| team.agents == size && team.standing == TeamStanding::Incomplete)
}

/// Returns the speedups of the teams over one agent. There are none unless the question is the default one and the
/// time of one agent is known.
fn speedups(result: &OptimalResult) -> impl Iterator<Item = f64> {
    let mean_time = |team: &CandidateTeam| result.outcome(team).map(|outcome| outcome.time.mean);
    let solo_time = if is_default_question(&result.question) {
        result.teams.iter().find(|team| team.agents == 1).and_then(mean_time)
    } else {
        None
    };

    let larger_teams = result.teams.iter().filter(|team| team.agents > 1);
    larger_teams.filter_map(move |team| {
        let solo_time = solo_time?;
        let team_time = mean_time(team)?;
        Some(solo_time / team_time)
    })
}

/// Warns that the search does not vary some axes of a workflow. `fixed_axes` names them and their values.
fn unsearched_axes_warning(fixed_axes: &str) -> Note {
    let text = format!(
        "brooks optimal chooses how many steps of a request run at once, and {fixed_axes}; use brooks sweep to choose \
         among their values"
    );
    Note::warning("fixed_axes", text)
}
