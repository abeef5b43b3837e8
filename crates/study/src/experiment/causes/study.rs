//! Finds out what holds a team back, by experiment.
//!
//! Each possible cause is switched off in turn and the same runs are repeated. A few screening runs rank the causes,
//! and further runs confirm the largest. Remedies against those causes are then simulated in the same two stages.
//!
//! If the team is a row of a curve, the savings of its main causes are measured on the runs of that row, as far as a
//! budget allows.

use crate::engine::Samplers;
use crate::experiment::Variant;
use crate::experiment::causes::diagnosis::{CauseFinding, Diagnosis, JointCause, NOTABLE, Remedy};
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::switches::{Cause, without};
use crate::experiment::causes::trial::{MOST_RUNS, PairedEffect, RemedyGoal, Trial, TrialRun, mean_time};
use crate::experiment::causes::{remedies, work};
use crate::experiment::replication::runner;
use crate::experiment::requests::RequestPoint;
use crate::scenario::{NamedStep, Node, NodeKind, ResolvedWorkflow, TEAM_SIZE, is_within};
use crate::workload::Measure;

/// Reported effects are measured on this many times the screening runs.
const CONFIRMING_FACTOR: u64 = 4;
/// The range of the number of runs with and without a cause, if a whole study cannot be afforded.
const FEWEST_BRIEF_RUNS: u64 = 3;
const MOST_BRIEF_RUNS: u64 = 10;
/// The number of causes that are measured again and get a remedy.
const TOP_CAUSES: usize = 3;
/// The cost of confirmations and remedies, counted in screened variants.
const FURTHER_VARIANTS: u64 = 30;
/// A cause of failure is ruled out once this many failed runs still fail with the cause switched off.
const ENOUGH_FAILURES: usize = 4;
/// If the mean run has more than this many times the events of the first, the number of runs is chosen again.
const REPLANNING_FACTOR: u64 = 4;
/// The least gain that is listed.
const MEASURABLE_GAIN: f64 = 0.02;
/// A top cause gets confirming runs only if screening shows at least this gain.
const LEAST_GAIN_TO_CONFIRM: f64 = MEASURABLE_GAIN / 2.0;
/// Two causes are reported jointly if removing both gains this multiple of the sum of their single gains.
const JOINT_GAIN_FACTOR: f64 = 1.5;
/// The gain that a remedy must certainly reach, and the largest loss that it may cause for another goal.
const TOLERANCE: f64 = 0.02;
/// The smallest change is chosen among the remedies that achieve this share of the best one's gain.
const GOOD_ENOUGH: f64 = 0.7;
/// The critical tasks that are tried for splitting.
const SPLIT_CANDIDATES: usize = 3;
/// A command with fewer rows has no table of laws, and repeating its row would take most of its time.
const ROWS_OF_A_CURVE: u64 = 3;

impl Subject<'_> {
    /// Runs the experiment. Returns `None` if the scenario switches the diagnosis off, or is invalid at this point.
    pub fn diagnose(self) -> Option<Diagnosis> {
        self.diagnose_row(1)
    }

    /// Like `diagnose`, for a team that a table shows with the means of its first `row_runs` runs.
    pub fn diagnose_row(self, row_runs: u64) -> Option<Diagnosis> {
        self.diagnose_with_steps(row_runs, None)
    }

    /// Like `diagnose_row`. `halved_steps` has the effect of halving each step of a workflow, if that is already known.
    pub(crate) fn diagnose_with_steps(
        self,
        row_runs: u64,
        halved_steps: Option<&[(NamedStep, PairedEffect)]>,
    ) -> Option<Diagnosis> {
        if self.stated_runs() == Some(0) {
            return None;
        }

        let team = self.with(&[])?;
        let mut diagnosis = Diagnosis::new(&team);
        let point = RequestPoint { file: self.file, settings: self.point, scenario: &team.scenario };
        diagnosis.stream = if team.has_arrivals { point.short_count_warning() } else { None };
        if let Some(study) = CauseStudy::new(self, team) {
            diagnosis.roles = halved_steps.map_or_else(|| study.halve_steps(), <[_]>::to_vec);
            diagnosis.roles.sort_by(|(_, a), (_, b)| b.time.estimate.total_cmp(&a.time.estimate));
            study.explain(&mut diagnosis, row_runs);
            study.find_remedies(&mut diagnosis);
            self.check_stream(&study.team, &mut diagnosis);
        }
        // The warning of an overload names a size that keeps up. The size of a remedy may still be overloaded.
        if diagnosis.enough_agents.is_some() {
            for finding in &mut diagnosis.findings {
                finding.remedies.retain(|remedy| !remedy.set.iter().any(|setting| setting.starts_with(TEAM_SIZE)));
            }
        }
        Some(diagnosis)
    }

    /// Like `diagnose_row`, but looks for no remedies, and always judges by the time of the whole job. Returns `None`
    /// also if the team is too large to be studied.
    pub(crate) fn find_causes(self, row_runs: u64) -> Option<Diagnosis> {
        if self.stated_runs() == Some(0) {
            return None;
        }

        let team = Trial { has_arrivals: false, ..self.with(&[])? };
        let mut diagnosis = Diagnosis::new(&team);
        let Some(study) = CauseStudy::new(self, team.clone()) else {
            return self.measure_growing_job(&team).or_else(|| self.measure_limits(&team, row_runs));
        };
        study.explain(&mut diagnosis, row_runs);
        Some(diagnosis)
    }

    /// Measures each cause of a job that has grown too large for a whole study. Every run averages over thousands of
    /// tasks, so a few runs are enough.
    fn measure_growing_job(self, team: &Trial) -> Option<Diagnosis> {
        if !self.is_growing_job() || !self.can_afford(team, 2 * FEWEST_BRIEF_RUNS) {
            return None;
        }

        let causes = Cause::active(team);
        let variants = causes.len() as u64 + 1;
        if !self.can_afford(team, variants * FEWEST_BRIEF_RUNS) {
            return None;
        }
        let first_run = team.first_runs(1, &[]);
        let count = (self.spare_runs(mean_effort(&first_run)) / variants).clamp(FEWEST_BRIEF_RUNS, MOST_BRIEF_RUNS);
        measure_briefly(team, causes, &team.first_runs(count, &first_run))
    }

    fn is_growing_job(self) -> bool {
        let on_axis = self.point.iter().find(|(path, _)| *path == "scaling").map(|(_, value)| *value);
        on_axis.or(self.file.root().key("scaling")).and_then(Node::text) == Some("scaled")
    }

    /// Measures only the shared limits of a team that is too costly for a whole study. Under a tight rate limit, even a
    /// small job makes many calls, but it is quick to simulate without the limit.
    fn measure_limits(self, team: &Trial, row_runs: u64) -> Option<Diagnosis> {
        // A row that needed few runs varies little, and its study should cost less than it did.
        let count = (row_runs / 2).clamp(FEWEST_BRIEF_RUNS, MOST_BRIEF_RUNS);
        if !self.can_afford(team, 2 * count) {
            return None;
        }
        let limits = Cause::active_among(team, Cause::is_shared_limit);
        if limits.is_empty() {
            return None;
        }

        let diagnosis = measure_briefly(team, limits, &team.first_runs(count, &[]))?;
        // So few runs can show that a limit matters, but not that it does not.
        (!diagnosis.findings.is_empty()).then_some(Diagnosis { is_partial: true, ..diagnosis })
    }
}

/// Repeats the `unchanged_runs` without each of the `causes`, and keeps the causes that take a notable share of the time.
fn measure_briefly(team: &Trial, causes: Vec<Cause>, unchanged_runs: &[TrialRun]) -> Option<Diagnosis> {
    let mut diagnosis = Diagnosis {
        runs: unchanged_runs.len(),
        completed: unchanged_runs.iter().filter(|run| run.is_complete).count(),
        seconds: mean_time(unchanged_runs)?,
        ..Diagnosis::new(team)
    };
    for cause in causes {
        let mut trial = without(team, [&cause]);
        trial.limit_calls(unchanged_runs);
        let runs = trial.first_runs(unchanged_runs.len() as u64, &[]);
        let effect = PairedEffect::between(unchanged_runs, &runs);
        if effect.improves(RemedyGoal::Time, NOTABLE) {
            diagnosis.findings.push(CauseFinding { cause, effect, remedies: Vec::new(), runs });
        }
    }
    Some(diagnosis)
}

struct CauseStudy<'a> {
    subject: Subject<'a>,
    /// The team as it is.
    unchanged: Trial,
    /// The team from which variants are made. Their runs are cut off if they are far longer than its own.
    team: Trial,
    causes: Vec<Cause>,
    roles: Vec<NamedStep>,
    /// The number of screening runs.
    runs: u64,
    /// The screening and confirming runs of the team as it is.
    unchanged_runs: Vec<TrialRun>,
    samplers: Samplers,
}

/// A cause, with the runs in which it is switched off.
struct Suspect<'a> {
    cause: &'a Cause,
    /// The team without the cause.
    trial: Trial,
    runs: Vec<TrialRun>,
    effect: PairedEffect,
    /// The time that the cause adds when all other causes are off, as a share of the team's time.
    effect_alone: f64,
    /// The number of failed runs that finish once the cause is switched off.
    rescued: usize,
}

impl Suspect<'_> {
    /// Returns true if the cause matters much more alone than beside the others. This happens with two equal
    /// bottlenecks, which hide each other when only one is switched off.
    fn is_hidden(&self) -> bool {
        self.effect_alone >= 2.0 * self.effect.time.estimate.max(NOTABLE)
    }

    /// Returns the share of the time by which the cause is ranked. A hidden cause gets the mean of its effects alone
    /// and beside the others.
    fn weight(&self) -> f64 {
        if self.is_hidden() { self.effect.time.estimate.midpoint(self.effect_alone) } else { self.effect.time.estimate }
    }

    /// Returns true if switching the cause off measurably improves the goal, the time, the cost or the quality.
    fn is_measurable(&self, goal: RemedyGoal) -> bool {
        [goal, RemedyGoal::Time, RemedyGoal::Cost, RemedyGoal::Quality]
            .iter()
            .any(|&other_goal| self.effect.improves(other_goal, MEASURABLE_GAIN))
    }
}

impl<'a> CauseStudy<'a> {
    /// Returns `None` if the team is too large.
    fn new(subject: Subject<'a>, mut team: Trial) -> Option<CauseStudy<'a>> {
        let samplers = Samplers::default();
        // Before anything is run, the numbers of tasks and agents stand in for the events of a run.
        let fewest_events = (team.scenario.graph.len() + team.scenario.team.len()) as u64;
        let _ = subject.affordable_runs(fewest_events, FURTHER_VARIANTS)?;

        let causes = Cause::active(&team);
        let mut unchanged_runs = team.run(0..1, &samplers);
        let roles = subject.file.workflow().map_or_default(ResolvedWorkflow::named_steps);
        let variants = 2 * causes.len() as u64 + CONFIRMING_FACTOR * roles.len() as u64 + FURTHER_VARIANTS;
        let planned_runs = subject.affordable_runs_like(&unchanged_runs, variants)?;
        unchanged_runs.extend(team.run(1..planned_runs, &samplers));
        let runs = Self::revised_runs(subject, &unchanged_runs, planned_runs, variants);

        // Bring the runs to the number that screening and confirmation need together, which may be more or fewer.
        let total_runs = CONFIRMING_FACTOR * runs;
        unchanged_runs.extend(team.run(planned_runs..total_runs, &samplers));
        unchanged_runs.truncate(total_runs as usize);
        let unchanged = team.clone();
        team.limit_calls(&unchanged_runs);
        Some(CauseStudy { subject, unchanged, team, causes, roles, runs, unchanged_runs, samplers })
    }

    /// Returns the number of screening runs. `planned_runs` was chosen from the cost of the first run alone. That cost
    /// is too low if other runs make no progress and keep calling until they are given up.
    fn revised_runs(subject: Subject<'_>, runs_so_far: &[TrialRun], planned_runs: u64, variants: u64) -> u64 {
        let mean_events = runs_so_far.iter().map(|run| run.events).sum::<u64>() / planned_runs;
        if mean_events <= REPLANNING_FACTOR * runs_so_far[0].events {
            return planned_runs;
        }
        let affordable = subject.affordable_runs(mean_events, variants).unwrap_or(0);
        affordable.max(ENOUGH_FAILURES as u64).min(planned_runs)
    }

    fn screen(&self, trial: &Trial) -> Vec<TrialRun> {
        trial.run(0..self.runs, &self.samplers)
    }

    fn confirm(&self, trial: &Trial) -> Vec<TrialRun> {
        trial.run(self.runs..CONFIRMING_FACTOR * self.runs, &self.samplers)
    }

    /// Returns the effect of a change on the confirming runs, which played no part in selecting it.
    fn confirmed_effect(&self, trial: &Trial) -> PairedEffect {
        PairedEffect::between(&self.unchanged_runs[self.runs as usize..], &self.confirm(trial))
    }

    /// Fills in the causes of the team's losses.
    fn explain(&self, diagnosis: &mut Diagnosis, row_runs: u64) {
        diagnosis.runs = self.unchanged_runs.len();
        diagnosis.completed = self.unchanged_runs.iter().filter(|run| run.is_complete).count();
        diagnosis.seconds = mean_time(&self.unchanged_runs).unwrap_or(0.0);

        let goal = diagnosis.goal();
        let mut suspects = self.ranked_suspects(goal);
        if goal == RemedyGoal::Time && !self.team.has_arrivals {
            self.measure_on_row(&mut suspects, row_runs);
        }
        self.explain_failures(&suspects, diagnosis);
        diagnosis.joint = self.joint_cause(&suspects, goal);

        for suspect in suspects {
            let is_joint = diagnosis.joint.as_ref().is_some_and(|joint| joint.causes.contains(suspect.cause));
            if is_joint || suspect.is_measurable(goal) {
                let Suspect { cause, effect, runs, .. } = suspect;
                diagnosis.findings.push(CauseFinding { cause: cause.clone(), effect, remedies: Vec::new(), runs });
            }
        }
        self.blame_queueing_if_unexplained(diagnosis);
    }

    /// Measures the causes that a report names on the first `row_runs` runs, which are those behind the team's time and
    /// behind its speedup without a cause. If the budget is short, only the causes that a screen quotes get more runs,
    /// and perhaps not all of the row's.
    fn measure_on_row(&self, suspects: &mut [Suspect<'_>], row_runs: u64) {
        let has_curve = self.subject.runs >= ROWS_OF_A_CURVE * row_runs;
        if row_runs < 2 || !has_curve {
            return;
        }

        let row_runs = row_runs.min(MOST_RUNS);
        let (quoted, omitted) = self.causes_for_row(suspects);
        let all = [quoted.as_slice(), omitted.as_slice()].concat();
        let chosen = if self.affordable_row_runs(suspects, &all) >= row_runs { all } else { quoted };
        if chosen.is_empty() {
            return;
        }

        let count = self.affordable_row_runs(suspects, &chosen).min(row_runs);
        let unchanged_runs = self.unchanged.first_runs(count, &self.unchanged_runs);
        let has_more_runs = unchanged_runs.len() >= self.unchanged_runs.len();
        for index in chosen {
            let suspect = &mut suspects[index];
            let runs = suspect.trial.first_runs(count, &suspect.runs);
            let effect = PairedEffect::between(&unchanged_runs, &runs);
            // A row with few runs may be too noisy to show a cause that the diagnosis has found.
            if has_more_runs || effect.improves(RemedyGoal::Time, NOTABLE) {
                suspect.effect = effect;
                suspect.runs = runs;
            }
        }
        rank(suspects, RemedyGoal::Time);
    }

    /// Returns the indices of the suspects that a screen quotes, and of those that it omits because they repeat the
    /// stated serial share.
    fn causes_for_row(&self, suspects: &[Suspect<'_>]) -> (Vec<usize>, Vec<usize>) {
        let named = (0..suspects.len()).filter(|&index| suspects[index].effect.improves(RemedyGoal::Time, NOTABLE));
        let repeats_serial_share = self.subject.file.root().get("workload.amdahl").is_some()
            && named.clone().any(|index| suspects[index].cause.kind.key == "dependencies");

        let (omitted, mut quoted): (Vec<usize>, Vec<usize>) = named.partition(|&index| {
            repeats_serial_share && matches!(suspects[index].cause.kind.key, "dependencies" | "too_few_tasks")
        });
        quoted.truncate(TOP_CAUSES);
        (quoted, omitted)
    }

    /// Returns the number of runs up to which the unchanged team and the `chosen` suspects can be continued.
    fn affordable_row_runs(&self, suspects: &[Suspect<'_>], chosen: &[usize]) -> u64 {
        let events_of_suspects: u64 = chosen.iter().map(|&index| mean_effort(&suspects[index].runs)).sum();
        let events = mean_effort(&self.unchanged_runs) + events_of_suspects;
        let further_runs = self.subject.row_budget(&self.team) / events.max(1);
        further_runs.saturating_add(self.unchanged_runs.len() as u64)
    }

    /// Records whether removing one cause lets all failed runs finish, or whether no cause makes any difference to
    /// them.
    fn explain_failures(&self, suspects: &[Suspect<'_>], diagnosis: &mut Diagnosis) {
        let failures = self.failed_replications(diagnosis.goal()).count();
        diagnosis.fails_regardless = failures >= ENOUGH_FAILURES && suspects.iter().all(|suspect| suspect.rescued == 0);

        let rescuer = suspects.iter().find(|suspect| {
            let rescues_all = failures > 0 && suspect.rescued == failures;
            rescues_all && suspect.effect.completion.estimate > 0.0
        });
        diagnosis.likely_failure = rescuer.map(|suspect| suspect.cause.clone());
    }

    /// Tests waiting for a free agent as the cause of a stream's response time, if no other main cause was found.
    fn blame_queueing_if_unexplained(&self, diagnosis: &mut Diagnosis) {
        let is_stream = self.team.has_arrivals && !self.team.is_workflow();
        let has_main_cause = diagnosis.main_causes().next().is_some();
        if !is_stream || diagnosis.goal() != RemedyGoal::Time || has_main_cause {
            return;
        }

        let cause = Cause::queueing();
        let effect = self.confirmed_effect(&without(&self.team, [&cause]));
        if effect.improves(RemedyGoal::Time, NOTABLE) {
            diagnosis.findings.insert(0, CauseFinding { cause, effect, remedies: Vec::new(), runs: Vec::new() });
        }
    }

    /// Returns the first replications that fail, or none unless the goal is completion. They may lie beyond the
    /// screening runs.
    fn failed_replications(&self, goal: RemedyGoal) -> impl Iterator<Item = u64> {
        let failed_replications =
            (0..).zip(&self.unchanged_runs).filter(move |(_, run)| goal == RemedyGoal::Completion && !run.is_complete);
        failed_replications.map(|(replication, _)| replication).take(ENOUGH_FAILURES.max(self.runs as usize))
    }

    fn halve_steps(&self) -> Vec<(NamedStep, PairedEffect)> {
        // If a workflow that is run only once has no random part, its variants with other times have none either.
        let is_deterministic = self.subject.file.replications() == 1
            && self.unchanged_runs.iter().all(|run| run.time.total_cmp(&self.unchanged_runs[0].time).is_eq());
        let runs = if is_deterministic { 1 } else { CONFIRMING_FACTOR * self.runs };

        self.roles.iter().filter_map(|role| Some((role.clone(), self.effect_of_halving(role, runs)?))).collect()
    }

    /// Measures the effect of halving the time of a role or tool. If `runs` is less than the number of
    /// `unchanged_runs`, the results are reused in a cycle.
    fn effect_of_halving(&self, role: &NamedStep, runs: u64) -> Option<PairedEffect> {
        let path = role.time_factor();
        let Subject { file, point, .. } = self.subject;
        let on_axis = point.iter().find(|(axis, _)| *axis == path).map(|(_, value)| *value);
        let stated_factor = on_axis.or_else(|| file.root().get(&path));
        let factor = Node::new(NodeKind::Float(stated_factor.and_then(Node::number).unwrap_or(1.0) / 2.0));

        let trial = self.subject.with(&[(&path, &factor)])?;
        let runs: Vec<TrialRun> =
            trial.run(0..runs, &self.samplers).into_iter().cycle().take(self.unchanged_runs.len()).collect();
        Some(PairedEffect::between(&self.unchanged_runs, &runs))
    }

    /// Screens the cause at `index`, given the team's mean times with all causes on and with all causes off.
    fn screen_cause(
        &self,
        index: usize,
        goal: RemedyGoal,
        time_all_on: Option<f64>,
        time_all_off: Option<f64>,
    ) -> Suspect<'_> {
        let cause = &self.causes[index];
        let trial = without(&self.team, [cause]);
        let runs = self.screen(&trial);
        let effect = PairedEffect::between(&self.unchanged_runs, &runs);

        let rescued = self.failed_replications(goal).filter(|&replication| match runs.get(replication as usize) {
            Some(run) => run.is_complete,
            None => trial.run(replication..replication + 1, &self.samplers)[0].is_complete,
        });
        let rescued = rescued.count();

        let others = self.causes[..index].iter().chain(&self.causes[index + 1..]);
        let time_alone = mean_time(&self.screen(&without(&self.team, others)));
        let effect_alone = match (time_alone, time_all_off, time_all_on) {
            (Some(time), Some(time_all_off), Some(time_all_on)) => (time - time_all_off) / time_all_on,
            _ => 0.0,
        };
        Suspect { cause, trial, runs, effect, effect_alone, rescued }
    }

    /// Screens all causes, measures the important ones again on more runs, and returns them in the order of their
    /// effects.
    fn ranked_suspects(&self, goal: RemedyGoal) -> Vec<Suspect<'_>> {
        let time_all_on = mean_time(&self.unchanged_runs[..self.runs as usize]);
        let time_all_off = mean_time(&self.screen(&without(&self.team, &self.causes)));
        let indices: Vec<usize> = (0..self.causes.len()).collect();
        let mut suspects =
            runner::map_in_pool(&indices, |&index| self.screen_cause(index, goal, time_all_on, time_all_off));
        rank(&mut suspects, goal);

        let also_confirmed = further_suspects_to_confirm(&suspects, goal);
        for (index, suspect) in suspects.iter_mut().enumerate() {
            let is_top_cause = index < TOP_CAUSES && suspect.weight() >= LEAST_GAIN_TO_CONFIRM;
            if is_top_cause || also_confirmed.contains(&index) {
                suspect.runs.extend(self.confirm(&suspect.trial));
                suspect.effect = PairedEffect::between(&self.unchanged_runs, &suspect.runs);
            }
        }
        rank(&mut suspects, goal);
        suspects
    }

    /// Returns the two largest causes if removing both gains much more than removing either.
    fn joint_cause(&self, suspects: &[Suspect<'_>], goal: RemedyGoal) -> Option<JointCause> {
        let [first, second, ..] = suspects else { return None };
        if !(first.is_hidden() && second.is_hidden()) {
            return None;
        }

        let [first_gain, second_gain] = [first, second].map(|suspect| suspect.effect.on(goal).estimate.max(0.0));
        let required_gain = JOINT_GAIN_FACTOR * (first_gain + second_gain).max(NOTABLE);
        let effect = self.confirmed_effect(&without(&first.trial, [second.cause]));
        let causes = [first.cause.clone(), second.cause.clone()];
        effect.improves(goal, required_gain).then_some(JointCause { causes, effect })
    }

    fn find_remedies(&self, diagnosis: &mut Diagnosis) {
        let goal = diagnosis.goal();
        let main_causes: Vec<usize> = diagnosis.main_causes().take(TOP_CAUSES).map(|(index, _)| index).collect();
        let mut chosen_remedies = Vec::from_iter(self.main_remedy(diagnosis, &main_causes, goal));

        for other_goal in [RemedyGoal::Cost, RemedyGoal::Quality] {
            let is_solved = chosen_remedies.iter().any(|(_, remedy)| remedy.effect.improves(other_goal, NOTABLE));
            if !is_solved
                && let Some((index, finding)) = diagnosis.largest(other_goal)
                && let Some(remedy) = self.remedy_against(&finding.cause, other_goal)
            {
                chosen_remedies.push((index, remedy));
            }
        }

        let are_tasks_to_blame = main_causes.iter().any(|&index| diagnosis.findings[index].cause.is_about_tasks());
        if goal == RemedyGoal::Time && are_tasks_to_blame {
            diagnosis.split = self.best_split();
        }
        for (index, remedy) in chosen_remedies {
            diagnosis.findings[index].remedies.push(remedy);
        }
    }

    /// Returns a remedy for the main goal, with the index of its finding. It tries the joint causes together, then each
    /// of the `main` causes, and finally other team sizes.
    fn main_remedy(&self, diagnosis: &Diagnosis, main: &[usize], goal: RemedyGoal) -> Option<(usize, Remedy)> {
        if let Some(joint) = &diagnosis.joint
            && let Some(remedy) = self.best_remedy(&remedies::against_both(&joint.causes, &self.team, goal), goal)
        {
            // The two causes of a joint cause are the first findings, and the remedy is listed under the first of them.
            return Some((0, remedy));
        }

        for &index in main {
            if let Some(remedy) = self.remedy_against(&diagnosis.findings[index].cause, goal) {
                return Some((index, remedy));
            }
        }

        let sizes = remedies::team_sizes(&self.team, self.subject.file.root());
        Some((*main.first()?, self.best_remedy(&sizes, goal)?))
    }

    fn remedy_against(&self, cause: &Cause, goal: RemedyGoal) -> Option<Remedy> {
        self.best_remedy(&remedies::against(cause, &self.team, goal), goal)
    }

    /// Tries one candidate on the screening runs. Returns `None` unless it is valid, seems to help, and does no harm.
    fn screen_remedy(&self, candidate: &str, goal: RemedyGoal) -> Option<(Remedy, Trial)> {
        let variant = Variant::parse(&remedies::for_document(candidate, self.subject.file.root())?).ok()?;
        let compared = self.subject.compared;
        // A remedy must not change a setting that the user is comparing.
        if variant.settings.iter().any(|(path, _)| compared.iter().any(|other| path.starts_with(other))) {
            return None;
        }

        let trial = self.subject.with(&variant.point())?;
        // A candidate may restate a setting, or sort tasks that are already in order. Architectures and the graphs of
        // later runs cannot be compared.
        let is_comparable = trial.scenario.graphs.is_none()
            && variant.settings.iter().all(|(path, _)| !is_within(path, "architecture"));
        if is_comparable && trial.has_settings_of(&self.team) {
            return None;
        }

        let effect = PairedEffect::between(&self.unchanged_runs, &self.screen(&trial));
        let set = variant.settings.iter().map(|(path, value)| format!("{path}={value}")).collect();
        let is_promising = effect.on(goal).estimate > TOLERANCE && is_harmless(&effect, goal);
        let arguments = self.subject.file.remedy_arguments(&variant.settings);
        is_promising.then_some((Remedy { goal, set, arguments, effect }, trial))
    }

    /// Returns the first candidate that screens nearly as well as the best one, and whose gain is confirmed on new
    /// runs. At most two candidates get such runs.
    fn best_remedy(&self, candidates: &[String], goal: RemedyGoal) -> Option<Remedy> {
        let mut promising: Vec<(Remedy, Trial)> =
            candidates.iter().filter_map(|candidate| self.screen_remedy(candidate, goal)).collect();
        let best_gain = promising.iter().map(|(remedy, _)| remedy.effect.on(goal).estimate).fold(0.0, f64::max);
        promising.retain(|(remedy, _)| remedy.effect.on(goal).estimate >= GOOD_ENOUGH * best_gain);
        // A shorter response time can come with a longer job, so such remedies are tried last.
        let lengthens_job = |remedy: &Remedy| goal == RemedyGoal::Time && remedy.effect.makespan.estimate < -TOLERANCE;
        promising.sort_by_key(|(remedy, _)| lengthens_job(remedy));

        for (remedy, trial) in promising.into_iter().take(2) {
            let effect = self.confirmed_effect(&trial);
            if helps(&effect, goal) {
                return Some(Remedy { effect, ..remedy });
            }
        }
        None
    }

    /// Returns the listed task whose division into two halves helps most, if that helps.
    fn best_split(&self) -> Option<(String, PairedEffect)> {
        let graph = &self.team.scenario.graph;
        let seconds = self.team.task_seconds(self.team.workers().start);
        // Tasks that are drawn anew for each run offer no particular task to split.
        let is_drawn = self.team.scenario.graphs.is_some();
        // Among equally long tasks the choice would be arbitrary.
        let are_equally_long = seconds.iter().all(|other| other.total_cmp(&seconds[0]).is_eq());
        if is_drawn || are_equally_long {
            return None;
        }

        let mut critical = Measure::by_size(&graph.with_sizes(|task, _| seconds[task.index()])).critical_path;
        critical.sort_by(|a, b| seconds[b.index()].total_cmp(&seconds[a.index()]));
        critical.truncate(SPLIT_CANDIDATES);
        let screened = critical.into_iter().map(|task| {
            let mut trial = self.team.clone();
            work::split(&mut trial, Some(task), 2);
            let gain = PairedEffect::between(&self.unchanged_runs, &self.screen(&trial)).time.estimate;
            (task, gain, trial)
        });

        // Unlike `max_by`, this picks the first of several equal gains.
        let (task, _, trial) = screened.min_by(|(_, a, _), (_, b, _)| b.total_cmp(a))?;
        let effect = self.confirmed_effect(&trial);
        helps(&effect, RemedyGoal::Time).then(|| (graph[task].id.clone(), effect))
    }
}

/// Returns the indices of the suspects that are confirmed besides the top causes: the suspects that rescue the most
/// runs, and the largest one for each goal.
fn further_suspects_to_confirm(suspects: &[Suspect<'_>], goal: RemedyGoal) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..suspects.len()).filter(|&index| suspects[index].rescued > 0).collect();
    indices.sort_by_key(|&index| std::cmp::Reverse(suspects[index].rescued));
    indices.truncate(TOP_CAUSES);

    for other_goal in [goal, RemedyGoal::Cost, RemedyGoal::Quality] {
        let gain = |index: usize| suspects[index].effect.on(other_goal).estimate;
        let largest = (0..suspects.len()).max_by(|&a, &b| gain(a).total_cmp(&gain(b)));
        if let Some(largest) = largest
            && gain(largest) >= MEASURABLE_GAIN
        {
            indices.push(largest);
        }
    }
    indices
}

/// Returns the events and refused calls of a mean run.
fn mean_effort(runs: &[TrialRun]) -> u64 {
    runs.iter().map(TrialRun::effort).sum::<u64>() / runs.len().max(1) as u64
}

/// Orders suspects by their effect on completion if that is the goal, and then by their weight.
fn rank(suspects: &mut [Suspect<'_>], goal: RemedyGoal) {
    let completion_gain =
        |suspect: &Suspect<'_>| if goal == RemedyGoal::Completion { suspect.effect.completion.estimate } else { 0.0 };
    suspects.sort_by(|a, b| completion_gain(b).total_cmp(&completion_gain(a)).then(b.weight().total_cmp(&a.weight())));
}

fn helps(effect: &PairedEffect, goal: RemedyGoal) -> bool {
    effect.improves(goal, NOTABLE) && effect.on(goal).low() >= TOLERANCE && is_harmless(effect, goal)
}

/// Returns true if a remedy does not harm the other goals. It must keep completion and quality, and a remedy for the
/// cost must also keep the time.
fn is_harmless(effect: &PairedEffect, goal: RemedyGoal) -> bool {
    let keeps = |on| effect.on(on).estimate >= -TOLERANCE;
    keeps(RemedyGoal::Completion) && keeps(RemedyGoal::Quality) && (goal != RemedyGoal::Cost || keeps(RemedyGoal::Time))
}
