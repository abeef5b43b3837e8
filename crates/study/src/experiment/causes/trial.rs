//! Trials: the one way to change a setting of a scenario and run it again.
//!
//! [`Trial::at`] replaces settings of the file, and the `edit_*` methods change the resolved scenario. A trial runs on
//! the same random numbers as the sweep and as any other trial of the file, so their runs are compared in pairs.

use std::ops::Range;
use std::sync::Arc;

use crate::engine::{Samplers, Time};
use crate::experiment::WorkBounds;
use crate::experiment::replication::{measure_each_run, runner};
use crate::record::{Ending, IncidentKind, Metrics};
use crate::scaling::Interval;
use crate::scaling::stats::{mean, paired_difference, paired_ratio};
use crate::scenario::{Node, ScenarioFile, is_within};
use crate::simulation::Scenario;
use crate::spec::{GraphSource, Spec};
use crate::team::tool_loop::{LoopSettings, ToolLoop};
use crate::team::{Agent, AgentModel, BoardPlacement, Claims, Habits, Profile};
use crate::workload::TaskGraph;

/// A variant may make this many calls for each event of the longest typical run, plus `MAX_CALLS_PER_TASK`.
const MAX_CALLS_PER_TYPICAL_EVENT: u64 = 20;
/// A variant may make this many further calls for each task.
const MAX_CALLS_PER_TASK: u64 = 100;
/// An attempt of a coding agent counts as this many events.
const EVENTS_PER_ATTEMPT: u32 = 3;
/// A row is repeated with at most this many runs. More would not change a figure that a report shows.
pub(super) const MOST_RUNS: u64 = 10_000;

/// A scenario that the search for causes edits and runs.
#[derive(Clone)]
pub(crate) struct Trial {
    pub(crate) scenario: Scenario,
    /// True if requests, or most of the tasks, arrive during the run. Runs are then compared by their response time.
    pub(super) has_arrivals: bool,
    /// The index of the member that a speedup is measured against. Other members count as slow or fast relative to it.
    pub(super) baseline_member: Option<usize>,
    /// The runs that a sweep has made of the scenario before any edit.
    pub(super) known: Option<Arc<KnownRuns>>,
}

pub(super) struct KnownRuns {
    scenario: Scenario,
    runs: Arc<[Metrics]>,
}

/// The outcome of one run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct TrialRun {
    pub(crate) is_complete: bool,
    /// The share of the run's requests that were answered, or 1 for a job without requests. It is 0 if the run did not
    /// complete.
    pub(crate) finished: f64,
    /// True if a limit stopped it.
    pub(super) is_at_limit: bool,
    /// The quantities that limits apply to: seconds, money, tokens, calls and rounds.
    pub(super) usage: [f64; 5],
    /// The seconds by which runs are compared: a response time if work arrives during the run, or else the makespan.
    pub(crate) time: f64,
    makespan: f64,
    /// Dollars, or tokens if they have no price.
    pub(super) cost: f64,
    pub(crate) quality: f64,
    /// Roughly the number of events other than refusals.
    pub(crate) events: u64,
    /// Calls that a rate limit refused. They are not among the `events`, but also take time to simulate.
    pub(crate) refusals: u64,
    /// Calls that used up their retries.
    pub(crate) abandoned_calls: u32,
}

impl TrialRun {
    /// Returns what the run costs to simulate. Far beyond a rate limit, that is mostly refusals.
    pub(crate) fn effort(&self) -> u64 {
        self.events + self.refusals
    }

    /// Returns the dollars spent, which are 0 without prices.
    pub(crate) fn money(&self) -> f64 {
        let [_seconds, money, ..] = self.usage;
        money
    }

    pub(crate) fn tokens(&self) -> f64 {
        let [_seconds, _money, tokens, ..] = self.usage;
        tokens
    }

    pub(crate) fn calls(&self) -> f64 {
        let [_seconds, _money, _tokens, calls, _rounds] = self.usage;
        calls
    }
}

impl Trial {
    /// Returns the team at a `point` of the file, with further `settings`. A setting replaces the point's value of the
    /// same path. Returns `None` if the result is not a valid scenario.
    pub(crate) fn at(file: &ScenarioFile, point: &[(&str, &Node)], settings: &[(&str, &Node)]) -> Option<Trial> {
        let is_kept = |(path, _): &(&str, &Node)| settings.iter().all(|(replaced, _)| !is_within(path, replaced));
        let values: Vec<(&str, &Node)> =
            point.iter().copied().filter(is_kept).chain(settings.iter().copied()).collect();
        let scenario = file.at(&values).ok()?;
        let known = file.known_runs(&values).map(|runs| Arc::new(KnownRuns { scenario: scenario.clone(), runs }));
        Some(Trial { known, ..Trial::new(scenario) })
    }

    pub(crate) fn new(scenario: Scenario) -> Trial {
        let tasks = scenario.graph.tasks();
        let late_tasks = tasks.iter().filter(|task| task.release > Time::ZERO).count();
        // The workload counts as a stream if most tasks arrive after the start.
        let is_stream = 2 * late_tasks > tasks.len();
        let is_workflow = scenario.graph.script().is_some();
        let has_arrivals = if is_workflow { scenario.mechanisms.requests.is_some() } else { is_stream };
        Trial { scenario, has_arrivals, baseline_member: None, known: None }
    }

    /// Prepares the team for a comparison of its speedup over `baseline` with a scaling law.
    pub(super) fn measured_against(self, baseline: &Trial) -> Trial {
        let profile = &baseline.scenario.team[0].profile;
        let baseline_member = self.scenario.team.iter().position(|agent| agent.profile == *profile);
        Trial { has_arrivals: false, baseline_member, ..self }
    }

    /// Returns the team's amount of work divided by the baseline's. If the two jobs differ and are drawn at random, the
    /// ratio is taken over the first `draws` replications.
    pub(super) fn work_ratio(&self, baseline: &Trial, draws: u64) -> f64 {
        let is_same_job = self.scenario.graph.len() == baseline.scenario.graph.len();
        let draws = if is_same_job || self.scenario.graphs.is_none() { 1 } else { draws };
        self.work(draws) / baseline.work(draws)
    }

    /// Returns the total amount of work in the jobs of the first `draws` replications.
    fn work(&self, draws: u64) -> f64 {
        (0..draws).map(|replication| WorkBounds::new(&self.scenario.of_replication(replication)).amount).sum()
    }

    /// Returns true if an edit has changed anything since this was a copy of `original`.
    pub(super) fn differs_from(&self, original: &Trial) -> bool {
        let edited = &self.scenario;
        let former = &original.scenario;
        let is_same_agent = |(a, b): (&Agent, &Agent)| Arc::ptr_eq(&a.profile, &b.profile) && a.skills == b.skills;

        let is_unchanged = Arc::ptr_eq(&edited.graph, &former.graph)
            && Arc::ptr_eq(&edited.architecture, &former.architecture)
            && edited.team.iter().zip(&former.team).all(is_same_agent)
            && edited.pacing == former.pacing
            && edited.consistency == former.consistency
            && edited.resources == former.resources
            && edited.mechanisms == former.mechanisms;
        !is_unchanged
    }

    /// Returns true if both trials have the same team, work and rules. The architectures are not compared.
    pub(crate) fn has_settings_of(&self, other: &Trial) -> bool {
        let (ours, theirs) = (&self.scenario, &other.scenario);
        let has_same_team = ours.team.len() == theirs.team.len()
            && ours.team.iter().zip(&theirs.team).all(|(a, b)| a.profile == b.profile && a.skills == b.skills);
        let has_same_work = ours.graph.tasks() == theirs.graph.tasks() && ours.graph.script() == theirs.graph.script();

        has_same_team
            && has_same_work
            && ours.pacing == theirs.pacing
            && ours.consistency == theirs.consistency
            && ours.dependency_check == theirs.dependency_check
            && ours.resources == theirs.resources
            && ours.mechanisms == theirs.mechanisms
    }

    pub(super) fn is_workflow(&self) -> bool {
        self.scenario.graph.script().is_some()
    }

    pub(crate) fn has_prices(&self) -> bool {
        let steps = self.scenario.graph.script().map_or(&[][..], |script| script.steps.as_slice());
        self.scenario.has_prices() || steps.iter().flat_map(|step| step.prices).any(|price| price > 0.0)
    }

    pub(super) fn has_lead(&self) -> bool {
        self.scenario.architecture.spec().has_lead && self.scenario.team.len() > 1
    }

    /// Returns true if two agents never work on the same task.
    pub(super) fn has_exclusive_tasks(&self) -> bool {
        let protocol = self.scenario.architecture.spec();
        let has_one_owner = protocol.claims == Claims::AtDecision || protocol.assigned.is_some() || protocol.has_lead;

        let failure = &self.scenario.mechanisms.failure;
        let has_second_attempts =
            self.scenario.mechanisms.agreement.of > 1 || failure.hedge.is_some() || failure.reassign;
        let mut profiles = self.scenario.team.iter().map(|agent| &agent.profile);
        let has_unruly_agents =
            profiles.any(|profile| profile.learned_policy.is_some() || profile.fallibility.duplicate_spawn > 0.0);

        // Each side of a split network grants its own claims.
        let network = &self.scenario.mechanisms.network;
        let has_split_board = network.board == BoardPlacement::Available && network.is_disrupted();
        has_one_owner && !has_second_attempts && !has_unruly_agents && !has_split_board
    }

    /// Returns the indices of the agents that take tasks.
    pub(super) fn workers(&self) -> Range<usize> {
        let agents = if self.scenario.architecture.spec().alone { 1 } else { self.scenario.team.len() };
        let first_worker = usize::from(self.has_lead());
        first_worker..agents
    }

    /// Returns the expected seconds of each task for an agent.
    pub(super) fn task_seconds(&self, agent: usize) -> Vec<f64> {
        let graph = &self.scenario.graph;
        let expected = self.scenario.team[agent].profile.expected_seconds_of(graph.reference_size());
        let seconds = graph.tasks().iter().map(|task| match self.scenario.mechanisms.agent_model.tool_loops() {
            Some(loops) => loops.effort(task, graph, loops.agent(agent)).mean_seconds(loops.agent(agent)),
            None => expected(task),
        });
        seconds.collect()
    }

    /// Edits all profiles, including that of escalated tasks.
    pub(super) fn edit_profiles(&mut self, edit: impl Fn(&mut Profile)) {
        edit_shared(
            self.scenario.team.iter_mut().map(profile_of).chain(&mut self.scenario.mechanisms.hard_tasks.stronger),
            edit,
        );
    }

    /// Keeps the tokens of the board as they were before the job got `factor` times as many tasks. A longer board would
    /// take longer to read.
    pub(crate) fn keep_size_of_board(&mut self, factor: f64) {
        self.edit_profiles(|profile| {
            profile.tokens.board_per_task = (f64::from(profile.tokens.board_per_task) / factor).round() as u32;
        });
    }

    pub(super) fn edit_profiles_of(&mut self, agents: Range<usize>, edit: impl Fn(&mut Profile)) {
        edit_shared(self.scenario.team[agents].iter_mut().map(profile_of), edit);
    }

    pub(super) fn edit_habits(&mut self, edit: impl Fn(&mut Habits)) {
        self.edit_profiles(|profile| profile.edit_habits(&edit));
    }

    /// Edits the settings of coding agents, if the team has them.
    pub(super) fn edit_loop_settings(&mut self, edit: impl FnOnce(&mut LoopSettings)) {
        if let AgentModel::ToolLoop(settings) = &mut self.scenario.mechanisms.agent_model {
            edit(Arc::make_mut(settings));
        }
    }

    /// Edits the tool loop of each coding agent, including the agent that takes escalated tasks.
    pub(super) fn edit_loops(&mut self, edit: impl Fn(&mut ToolLoop)) {
        self.edit_loop_settings(|settings| edit_shared(settings.agents.iter_mut(), &edit));
        edit_shared(self.scenario.mechanisms.hard_tasks.stronger_loop.iter_mut(), &edit);
    }

    /// Edits the work of every replication.
    pub(super) fn edit_work(&mut self, edit: impl Fn(&TaskGraph) -> TaskGraph + Send + Sync + 'static) {
        let scenario = &mut self.scenario;
        scenario.graph = Arc::new(edit(&scenario.graph));
        if let Some(source) = scenario.graphs.take() {
            scenario.graphs = Some(Arc::new(EditedWork { source, edit }));
        }
    }

    /// Cuts off runs that are far longer than the `typical_runs`, because a variant whose calls take no time can spin
    /// forever. Does nothing for coding agents.
    pub(super) fn limit_calls(&mut self, typical_runs: &[TrialRun]) {
        if self.scenario.mechanisms.agent_model.tool_loops().is_some() {
            return;
        }

        // Completed runs are preferred, because a run that did not finish may have been spinning too.
        let longest_complete = typical_runs.iter().filter(|run| run.is_complete).map(|run| run.events).max();
        let most_events = longest_complete.or_else(|| typical_runs.iter().map(|run| run.events).max()).unwrap_or(0);
        let max_calls =
            MAX_CALLS_PER_TYPICAL_EVENT * most_events + MAX_CALLS_PER_TASK * self.scenario.graph.len() as u64;
        self.scenario.limits.calls = self.scenario.limits.calls.min(max_calls);
    }

    pub(crate) fn run(&self, replications: Range<u64>, samplers: &Samplers) -> Vec<TrialRun> {
        let has_prices = self.has_prices();
        self.measure(replications, samplers, |run| self.summarize_run(run, has_prices))
    }

    /// Returns the first `count` runs. It takes them from the `known` first runs, and simulates the rest.
    pub(super) fn first_runs(&self, count: u64, known: &[TrialRun]) -> Vec<TrialRun> {
        let mut runs: Vec<TrialRun> = known.iter().copied().take(count as usize).collect();
        let known_count = runs.len() as u64;
        runs.extend(self.run(known_count..count, &Samplers::default()));
        runs
    }

    /// Applies `read` to the metrics of some replications. It simulates those that are not known, on all threads.
    pub(crate) fn measure<T: Send>(
        &self,
        replications: Range<u64>,
        samplers: &Samplers,
        read: impl Fn(&Metrics) -> T + Sync,
    ) -> Vec<T> {
        let known = self.known.as_ref().filter(|known| is_unedited_copy(&self.scenario, &known.scenario));
        let known = known.map_or(&[][..], |known| &known.runs);
        let known = known.iter().take(replications.end as usize).skip(replications.start as usize);
        let mut runs: Vec<T> = known.map(&read).collect();
        let replications = replications.start + runs.len() as u64..replications.end;

        let edited_pool;
        let mut spec = Spec::of(&self.scenario);
        // A workflow's pool consists of copies of the first agent, so it must follow an edit of that agent.
        let first_agent = &self.scenario.team[0];
        if self.scenario.mechanisms.pool().is_some() && !Arc::ptr_eq(&first_agent.profile, &spec.team[0].profile) {
            edited_pool = vec![first_agent.clone(); spec.team.len()];
            spec.team = &edited_pool;
        }

        let shares = runner::share_among_threads(&spec, replications);
        let runs_of_shares = runner::map_in_pool(&shares, |share| {
            let never_stop = || false;
            let mut runs = Vec::new();
            measure_each_run(&spec, &mut share.clone(), samplers, &never_stop, &mut |_| {}, &mut |_, run, _| {
                runs.push(read(run));
            });
            runs
        });
        runs.extend(runs_of_shares.into_iter().flatten());
        runs
    }

    /// Returns the time by which runs are compared: the 95th percentile of the times of requests, the response time of
    /// a stream, or else the makespan.
    fn compared_seconds(&self, run: &Metrics) -> f64 {
        if self.scenario.mechanisms.requests.is_some() {
            f64::from(run.request_p95_ms) / 1e3
        } else if self.has_arrivals {
            run.response_s
        } else {
            run.makespan.as_secs()
        }
    }

    fn summarize_run(&self, run: &Metrics, has_prices: bool) -> TrialRun {
        // The calls of a coding agent are computed in bulk, so its attempts measure the work of the simulator better.
        let steps = if self.scenario.mechanisms.agent_model.tool_loops().is_some() {
            EVENTS_PER_ATTEMPT * run.attempts
        } else {
            run.begun_calls() as u32
        };
        let tokens = (run.input_tokens + run.output_tokens) as f64;
        let is_complete = run.ending == Ending::Completed;
        let requests = f64::from(run.requests).max(1.0);
        let answered_share = 1.0 - f64::from(run.failed_requests) / requests;
        TrialRun {
            is_complete,
            finished: if is_complete { answered_share } else { 0.0 },
            is_at_limit: run.ending == Ending::OutOfTime,
            usage: [run.makespan.as_secs(), run.cost, tokens, run.llm_calls.into(), run.rounds.into()],
            time: self.compared_seconds(run),
            makespan: run.makespan.as_secs(),
            cost: if has_prices { run.cost } else { tokens },
            quality: run.quality,
            refusals: run.incidents.of(IncidentKind::CallRefused).into(),
            abandoned_calls: run.incidents.of(IncidentKind::RetriesExhausted),
            events: u64::from(steps) + u64::from(run.agents) + run.deliveries,
        }
    }
}

/// Returns true if no edit has touched a `copy` of a scenario, so that both have the same runs.
fn is_unedited_copy(copy: &Scenario, original: &Scenario) -> bool {
    // Every field is named, so that a new one does not compile until it is compared here.
    let Scenario {
        name: _,
        architecture_name: _,
        parallel_fraction: _,
        graph,
        graphs,
        team,
        architecture,
        pacing,
        consistency,
        dependency_check,
        resources,
        mechanisms,
        limits,
        prices,
        seed,
    } = original;
    let has_same_source = match (&copy.graphs, graphs) {
        (Some(own), Some(other)) => Arc::ptr_eq(own, other),
        (own, other) => own.is_none() && other.is_none(),
    };

    has_same_source
        && Arc::ptr_eq(&copy.graph, graph)
        && Arc::ptr_eq(&copy.architecture, architecture)
        && (copy.pacing, copy.consistency, copy.dependency_check) == (*pacing, *consistency, *dependency_check)
        && (copy.limits, copy.prices, copy.seed) == (*limits, *prices, *seed)
        && copy.resources == *resources
        && copy.mechanisms == *mechanisms
        && copy.team == *team
}

fn profile_of(agent: &mut Agent) -> &mut Arc<Profile> {
    &mut agent.profile
}

/// Edits values behind `Arc`s. Adjacent entries that shared a value still share it afterwards. A value that the edit
/// leaves unchanged keeps its address, which [`Trial::differs_from`] relies on.
fn edit_shared<'a, T: Clone + PartialEq + 'a>(values: impl Iterator<Item = &'a mut Arc<T>>, edit: impl Fn(&mut T)) {
    // The previous entry's value, before and after the edit.
    let mut previous: Option<(Arc<T>, Arc<T>)> = None;
    for value in values {
        if let Some((before, after)) = &previous
            && Arc::ptr_eq(before, value)
        {
            *value = Arc::clone(after);
            continue;
        }

        let before = Arc::clone(value);
        let mut edited = T::clone(value);
        edit(&mut edited);
        if edited != *before {
            *value = Arc::new(edited);
        }
        previous = Some((before, Arc::clone(value)));
    }
}

/// A source of task graphs that applies an edit to each graph of another source.
struct EditedWork<F> {
    source: Arc<dyn GraphSource>,
    edit: F,
}

impl<F: Fn(&TaskGraph) -> TaskGraph + Send + Sync> GraphSource for EditedWork<F> {
    fn graph(&self, seed: u64, replication: u64) -> Arc<TaskGraph> {
        Arc::new((self.edit)(&self.source.graph(seed, replication)))
    }

    fn redraw(&self, seed: u64, replication: u64, graph: &mut Arc<TaskGraph>) {
        // A workflow takes only the memory of the old graph. Other sources would keep its edited parts.
        if graph.script().is_some() {
            self.source.redraw(seed, replication, graph);
            *graph = Arc::new((self.edit)(graph));
        } else {
            *graph = self.graph(seed, replication);
        }
    }
}

/// What a change is meant to improve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RemedyGoal {
    /// The share of runs that finish.
    Completion,
    Time,
    Cost,
    Quality,
}

/// What a change does to the same runs. Positive values are improvements.
#[derive(Clone, Copy, Debug)]
pub struct PairedEffect {
    /// Shares of the mean time and cost that are saved, over the runs that finish both with and without the change.
    pub time: Interval,
    pub cost: Interval,
    /// The saved share of the duration of the whole job, which differs from `time` if that is a response time.
    pub makespan: Interval,
    /// The rise in quality.
    pub quality: Interval,
    /// The rise in the share of runs that finish.
    pub completion: Interval,
}

impl PairedEffect {
    pub(super) fn between(before: &[TrialRun], after: &[TrialRun]) -> PairedEffect {
        let pairs = before.iter().zip(after);
        let complete: Vec<(&TrialRun, &TrialRun)> =
            pairs.clone().filter(|(before, after)| before.is_complete && after.is_complete).collect();
        let quality = paired_difference(complete.iter().map(|(before, after)| (after.quality, before.quality)));
        let completion = paired_difference(
            pairs.map(|(before, after)| (f64::from(after.is_complete), f64::from(before.is_complete))),
        );
        PairedEffect {
            time: saved_share(&complete, |run| run.time),
            cost: saved_share(&complete, |run| run.cost),
            makespan: saved_share(&complete, |run| run.makespan),
            quality: or_unknown(quality),
            completion: or_unknown(completion),
        }
    }

    pub fn on(&self, goal: RemedyGoal) -> Interval {
        match goal {
            RemedyGoal::Completion => self.completion,
            RemedyGoal::Time => self.time,
            RemedyGoal::Cost => self.cost,
            RemedyGoal::Quality => self.quality,
        }
    }

    /// Returns true if the gain is at least `min_gain`, and is not chance.
    pub fn improves(&self, goal: RemedyGoal, min_gain: f64) -> bool {
        let gain = self.on(goal);
        gain.estimate >= min_gain && gain.low() > 0.0
    }
}

/// Returns the share of a figure that is saved, over pairs of a run before and after a change.
fn saved_share(pairs: &[(&TrialRun, &TrialRun)], read: fn(&TrialRun) -> f64) -> Interval {
    let ratio = paired_ratio(pairs.iter().map(|(before, after)| (read(after), read(before))));
    or_unknown(ratio.map(|ratio| Interval { estimate: 1.0 - ratio.estimate, ..ratio }))
}

/// Replaces a missing or non-finite estimate by zero with an infinite interval.
fn or_unknown(interval: Option<Interval>) -> Interval {
    let unknown = Interval { estimate: 0.0, half_width: f64::INFINITY };
    interval.filter(|interval| interval.estimate.is_finite()).unwrap_or(unknown)
}

/// Returns the mean time of the runs that finish. Returns `None` if no run finishes, or if the mean is 0.
pub(super) fn mean_time(runs: &[TrialRun]) -> Option<f64> {
    mean(runs.iter().filter(|run| run.is_complete).map(|run| run.time)).filter(|time| *time > 0.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::Sweep;
    use crate::scenario::library::no_files;

    const JOB: &str = "
workload: { amdahl: { tasks: 100, parallel_fraction: 0.9 } }
team: { profile: { latency: 10s, error_rate: 0.2 } }
sweep: { agents: [4] }
";

    #[test]
    fn reuses_the_runs_of_a_sweep_only_while_it_is_unedited() {
        let file = ScenarioFile::parse("job.yaml", JOB.as_bytes(), &no_files()).expect("valid");
        let size = Node::from(4_u32);
        let trial = || Trial::at(&file, &[("team.agents", &size)], &[]).expect("valid");
        let runs = |trial: &Trial| trial.run(3..8, &Samplers::default());
        let simulated = runs(&trial());

        Sweep::new(&file, 5).run(&|_| ()).expect("valid");
        let mut after_sweep = trial();
        assert_eq!(after_sweep.known.as_ref().map(|known| known.runs.len()), Some(5));
        assert_eq!(runs(&after_sweep), simulated);

        after_sweep.edit_profiles(|profile| profile.fallibility.error_rate = 0.0);
        assert!(runs(&after_sweep).iter().zip(&simulated).all(|(edited, run)| edited.calls() < run.calls()));
    }
}
