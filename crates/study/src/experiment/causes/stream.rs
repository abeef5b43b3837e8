//! Whether a team keeps up with a stream of tasks, found by making the stream longer.
//!
//! If a team is too slow, for whatever reason, its queue grows without bound, and its response time depends on the
//! length of the run. The response time of any other team settles.

use std::sync::Arc;

use crate::engine::{Samplers, number};
use crate::experiment::causes::diagnosis::Diagnosis;
use crate::experiment::causes::subject::Subject;
use crate::experiment::causes::trial::{Trial, mean_time};
use crate::experiment::requests::{CLEAR_EXCESS, Load};
use crate::experiment::time_shares::TimeShares;
use crate::problem::{Note, plural};
use crate::scenario::{Node, TEAM_SIZE};
use crate::spec::Limits;
use crate::team::ReadingSpeed;
use crate::workload::Task;

/// The key that sets the length of a stream.
const STREAM_TASKS: &str = "workload.stream.tasks";
const STREAM_INTERARRIVAL: &str = "workload.stream.interarrival";
/// Smaller shares of a team's time, and smaller excesses of a load, are rounding errors.
const ROUNDING: f64 = 1e-5;
/// The shortest stream that is compared has at least this many tasks.
const MIN_TASKS: usize = 500;
/// The shortest stream also has this many tasks for each worker, as far as `MAX_TASKS` allows.
const MIN_TASKS_PER_WORKER: usize = 20;
/// Tasks of the longest stream that a scenario may have.
const MAX_TASKS: usize = 100_000;
/// The test for an overload measures up to three streams, each this many times as long as the one before.
const LENGTH_FACTOR: usize = 4;
/// The response time counts as growing if it rises by more than this factor from the shortest stream to the longest.
const GROWTH_FACTOR: f64 = 1.15;
/// A run of a stream may make this many calls for each task.
const MAX_CALLS_PER_TASK: u64 = 100;
/// Runs of each length.
const RUNS: u64 = 3;
/// Tasks hardly wait if their response time is below this multiple of their own time.
const NO_QUEUE: f64 = 1.15;
/// A measured excess of arrivals in this range may be the slow start of a busy team, so it is measured again.
const UNCLEAR_EXCESS: std::ops::Range<f64> = 0.015..0.15;
/// If the mean task times alone imply at least this load, a growing queue is not due to chance.
const FULL_LOAD: f64 = 0.99;
/// The number of streams whose arrivals are averaged to compute the load from the mean task times.
const DRAWS: u32 = 32;
/// The number of streams for a first estimate of that load.
const ROUGH_DRAWS: u32 = 2;
/// A first estimate below this load is too far from a full one to need refining.
const LIGHT_LOAD: f64 = 0.75;
/// The search for a size that keeps up ends at this many agents, because the test of a larger team can take minutes.
const LARGEST_SEARCHED_TEAM: u32 = 1000;
/// Most smaller teams that are tried if no larger one keeps up.
const SMALLER_SIZES: usize = 5;

/// A team with a stream of some length, and its mean response time.
struct MeasuredStream {
    trial: Trial,
    response: f64,
}

/// Estimates the share by which tasks arrive too fast. If that share is x, the mean wait is x times half the duration
/// of the stream.
fn arrival_excess(shorter: &MeasuredStream, longer: &MeasuredStream) -> f64 {
    2.0 * (longer.response - shorter.response) / (last_arrival(&longer.trial) - last_arrival(&shorter.trial))
}

/// Returns the tasks of the shortest stream that is measured.
fn shortest_stream(team: &Trial) -> usize {
    let wanted_tasks = MIN_TASKS.max(MIN_TASKS_PER_WORKER * team.workers().len());
    wanted_tasks.min(MAX_TASKS / LENGTH_FACTOR.pow(2))
}

/// Returns the tasks per minute that a team sustains if nothing but the time of its workers limits it. `shares` says how
/// it spent its time. Returns `None` if it did anything but work and wait for tasks, or if it shares a resource.
fn capacity_of_workers(team: &Trial, shares: &TimeShares) -> Option<f64> {
    let rules = &team.scenario.mechanisms;
    let only_works = shares.part("work") + shares.cause("none") > 1.0 - ROUNDING;
    let has_limits = !rules.provider.limits.is_empty() || !rules.provider.quotas.is_empty();
    let shares_resources = has_limits || !rules.servers.is_empty() || !team.scenario.resources.is_empty();
    if !only_works || shares_resources || rules.agent_model.tool_loops().is_some() {
        return None;
    }

    let graph = &team.scenario.graph;
    let mean_task = Task { size: graph.reference_size(), ..graph.tasks().first()?.clone() };
    let mut capacity = 0.0;
    for worker in team.workers() {
        let profile = &team.scenario.team[worker].profile;
        if profile.learned_policy.is_some() || profile.reading != ReadingSpeed::default() {
            return None;
        }
        capacity += 60.0 / profile.expected_seconds_of(graph.reference_size())(&mean_task);
    }
    Some(capacity)
}

impl Subject<'_> {
    /// Returns the load of a team with a generated stream. `shares` says how the team spent its time.
    pub(crate) fn stream_load(self, shares: &TimeShares) -> Option<Load> {
        let team = self.with(&[]).filter(|team| team.has_arrivals && !team.is_workflow())?;
        let stated_gap = team.scenario.graphs.as_ref().and_then(|source| source.mean_interarrival());
        let rate = 60.0 / stated_gap.unwrap_or_else(|| last_arrival(&team) / team.scenario.graph.len() as f64);
        // Only a generated stream can be given another length.
        self.with_stream_length(&team, 1)?;

        let overload = self.overload();
        let sustained = match (capacity_of_workers(&team, shares), overload) {
            // A team can fall behind its capacity, for example if tasks are assigned to a slow member in advance.
            (Some(capacity), None) => capacity,
            (Some(capacity), Some(_)) if rate >= capacity => capacity,
            (_, Some(load)) => rate / load,
            (None, None) => self.measure_capacity(&team).filter(|&capacity| capacity > rate)?,
        };
        let utilisation = rate / sustained;
        let is_overloaded = overload.is_some() || utilisation > 1.0 + ROUNDING;
        sustained.is_finite().then_some(Load { utilisation: Some(utilisation), sustained, is_overloaded })
    }

    /// Measures the tasks per minute that a team completes if it never lacks work. The difference between two lengths
    /// leaves out the start and the end of a run, when some agents are idle.
    fn measure_capacity(self, team: &Trial) -> Option<f64> {
        let at_once = Node::from("0s");
        let others = self.point.iter().filter(|(path, _)| !path.starts_with(STREAM_INTERARRIVAL)).copied();
        let point: Vec<_> = others.chain([(STREAM_INTERARRIVAL, &at_once)]).collect();
        let saturated = Subject { file: self.file, point: &point, compared: self.compared, runs: self.runs };

        // Without arrivals, the time of a run is its makespan.
        let samplers = Samplers::default();
        let tasks = shortest_stream(team);
        let short = saturated.measure_stream(team, tasks, &samplers)?;
        let long = saturated.measure_stream(team, LENGTH_FACTOR * tasks, &samplers)?;
        Some(60.0 * ((LENGTH_FACTOR - 1) * tasks) as f64 / (long.response - short.response))
    }

    /// Returns the load of a team that cannot keep up with a generated stream: 1.25 if tasks arrive 25 % too fast.
    pub(crate) fn overload(self) -> Option<f64> {
        let team = self.with(&[]).filter(|team| team.has_arrivals && !team.is_workflow())?;
        let samplers = Samplers::default();
        let tasks = shortest_stream(&team);

        // A team whose tasks hardly wait keeps up.
        let short = self.measure_stream(&team, tasks, &samplers)?;
        let has_queue = short.response > NO_QUEUE * task_time(&short.trial, short.trial.workers().start);
        if !has_queue {
            return None;
        }

        // A longer stream settles the clear cases.
        let long = self.measure_stream(&team, LENGTH_FACTOR * tasks, &samplers)?;
        let excess = arrival_excess(&short, &long);
        if excess >= UNCLEAR_EXCESS.end {
            let load = 1.0 + excess;
            return load.is_finite().then_some(load);
        }

        let rough_load = load_without_losses(&long.trial, ROUGH_DRAWS);
        let ideal_load = if rough_load < LIGHT_LOAD { rough_load } else { load_without_losses(&long.trial, DRAWS) };
        if excess < UNCLEAR_EXCESS.start && ideal_load < FULL_LOAD {
            return None;
        }

        // The team is close to a full load, so the longest stream decides.
        let longest = self.measure_stream(&team, LENGTH_FACTOR.pow(2) * tasks, &samplers)?;
        let excess = arrival_excess(&long, &longest);
        let grows = longest.response > GROWTH_FACTOR * short.response;
        let is_overloaded = excess >= CLEAR_EXCESS || (ideal_load >= FULL_LOAD && grows);
        is_overloaded.then_some(ideal_load.max(1.0 + excess).max(1.0))
    }

    fn measure_stream(self, team: &Trial, tasks: usize, samplers: &Samplers) -> Option<MeasuredStream> {
        let trial = self.with_stream_length(team, tasks)?;
        Some(MeasuredStream { response: mean_time(&trial.run(0..RUNS, samplers))?, trial })
    }

    /// Adds a warning to the diagnosis if the team cannot keep up with its stream.
    pub(super) fn check_stream(self, team: &Trial, diagnosis: &mut Diagnosis) {
        if let Some(load) = self.overload() {
            let agents = team.scenario.team.len() as u32;
            diagnosis.enough_agents = self.enough_agents(load);
            diagnosis.stream = diagnosis.enough_agents.map(|enough| overload_warning(agents, load, enough));
        }
    }

    /// Returns the team with a stream of `tasks` tasks, each as hard as before.
    fn with_stream_length(self, team: &Trial, tasks: usize) -> Option<Trial> {
        let mut trial = self.with(&[(STREAM_TASKS, &Node::from(tasks as u32))])?;
        trial.keep_size_of_board(trial.scenario.graph.len() as f64 / team.scenario.graph.len() as f64);
        trial.scenario.limits = Limits { calls: MAX_CALLS_PER_TASK * tasks as u64, ..Limits::generous(tasks) };
        Some(trial)
    }

    /// Looks for a team size that keeps up, given this team's `load`. Returns `Ok` with such a size, or `Err` with the
    /// largest size that was tried.
    pub(crate) fn enough_agents(self, load: f64) -> Option<Result<u32, u32>> {
        let team = self.with(&[])?;
        let agents = team.scenario.team.len() as u32;
        let workers = team.workers().len() as f64;
        let leads = u32::from(team.has_lead());
        // The guess is slightly low, because an excess below `CLEAR_EXCESS` may pass as keeping up.
        let guess = (workers * load * (1.0 - CLEAR_EXCESS)).ceil() as u32 + leads;

        let mut largest_tried = agents;
        // A team that is already large may still be doubled.
        let limit = LARGEST_SEARCHED_TEAM.max(2 * agents);
        for size in larger_sizes(agents, guess.min(limit)).into_iter().filter(|&size| size <= limit) {
            let Some(new_load) = self.load_at(size) else { break };
            if new_load < 1.0 {
                return Some(Ok(size));
            }
            largest_tried = size;

            // Give up if a team that is at least 50 % larger has no lower load.
            let is_much_larger = 2 * size >= 3 * agents;
            if is_much_larger && new_load >= load {
                break;
            }
        }
        Some(self.smaller_size_that_keeps_up(&team).ok_or(largest_tried))
    }

    /// Looks for a smaller team that keeps up, because it wastes less of what the agents share. The search starts at
    /// the size that would just suffice without any losses, and grows by a quarter at a time.
    fn smaller_size_that_keeps_up(self, team: &Trial) -> Option<u32> {
        let agents = team.scenario.team.len() as u32;
        let workers = team.workers().len() as f64;
        let mut size = (workers * load_without_losses(team, DRAWS)).min(workers) as u32 + 1;
        for _ in 0..SMALLER_SIZES {
            if size >= agents {
                break;
            }
            if self.load_at(size).is_some_and(|load| load < 1.0) {
                return Some(size);
            }
            size += size.div_ceil(4);
        }
        None
    }

    /// Returns the load with `size` agents: 0 if the team keeps up, and `None` if it cannot run or does not finish.
    fn load_at(self, size: u32) -> Option<f64> {
        let setting = (TEAM_SIZE, &Node::from(size));
        let finishes = self.with(&[setting])?.run(0..1, &Samplers::default())[0].is_complete;
        finishes.then(|| self.overload_with(setting).unwrap_or(0.0))
    }

    /// Returns the [overload](Self::overload) of the team with one setting changed.
    pub(super) fn overload_with(self, setting: (&str, &Node)) -> Option<f64> {
        let (changed_path, _) = setting;
        let others = self.point.iter().filter(|(path, _)| *path != changed_path).copied();
        let point: Vec<_> = others.chain([setting]).collect();
        Subject { file: self.file, point: &point, compared: self.compared, runs: self.runs }.overload()
    }
}

fn overload_warning(agents: u32, load: f64, enough: Result<u32, u32>) -> Note {
    let team = plural(agents, "agent");
    // The measured load is rounded to a multiple of 5 %, because finer digits would be noise.
    let load = number::percent((load * 20.0).round() / 20.0);
    let advice = size_that_keeps_up(agents, enough).map_or(String::new(), |text| format!(" {text}"));
    let text = format!(
        "With {team} the queue grows without end (a load of about {load}), so longer runs give longer response \
         times.{advice}"
    );
    Note::warning("overloaded", text)
}

/// Names a size that would keep up where `agents` do not. `enough` holds that size, or else the largest size tried.
pub fn size_that_keeps_up(agents: u32, enough: Result<u32, u32>) -> Option<String> {
    match enough {
        Ok(size) => Some(format!("{} would keep up.", plural(size, "agent"))),
        Err(size) => (size > agents).then(|| format!("Even {size} agents would not keep up.")),
    }
}

/// Returns the larger team sizes to try: three from the `guess` upwards, in steps of a sixteenth of the guess, and then
/// about twice and four times the first size.
fn larger_sizes(agents: u32, guess: u32) -> [u32; 5] {
    let first = guess.max(agents + 1);
    let step = guess.div_ceil(16);
    [first, first + step, first + 2 * step, 2 * first + 2 * step, 4 * first + 2 * step]
}

fn last_arrival(trial: &Trial) -> f64 {
    trial.scenario.graph.tasks().iter().map(|task| task.release.as_secs()).fold(0.0, f64::max)
}

/// Returns the mean time that an agent needs for a task if nothing goes wrong.
fn task_time(trial: &Trial, agent: usize) -> f64 {
    trial.task_seconds(agent).iter().sum::<f64>() / trial.scenario.graph.len() as f64
}

/// Returns the load if the workers lost no time at all.
fn load_without_losses(trial: &Trial, draws: u32) -> f64 {
    let team = &trial.scenario.team;
    let mut drawn = trial.clone();
    let mut mean_duration = 0.0;
    for replication in 0..draws {
        if let Some(source) = &trial.scenario.graphs {
            source.redraw(trial.scenario.seed, replication.into(), &mut drawn.scenario.graph);
        }
        mean_duration += last_arrival(&drawn) / f64::from(draws);
    }

    let workers: Vec<usize> = trial.workers().collect();
    let equal_agents = workers.chunk_by(|&a, &b| Arc::ptr_eq(&team[a].profile, &team[b].profile));
    let tasks_per_second: f64 = equal_agents.map(|agents| agents.len() as f64 / task_time(trial, agents[0])).sum();
    trial.scenario.graph.len() as f64 / mean_duration / tasks_per_second
}
