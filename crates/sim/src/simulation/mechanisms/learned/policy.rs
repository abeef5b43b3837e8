//! The recorded calls that fit a workload, and the selection of the call that an agent repeats next.
//!
//! A trajectory is the sequence of calls that one agent made in one recorded run. Each recorded call has a cost, which
//! grows with the difference between what the agent observes now and what the recorded agent observed; the cheapest
//! call is selected. An agent that repeats a recorded call is said to follow that call.
//!
//! A call's log residual is how far its latency lay from the expected one, on a logarithmic scale. A run's style is the
//! logarithm of its calls per finished task, without the idle calls.

use crate::engine::{math, rng};
use crate::simulation::mechanisms::learned::plan::sum;
use crate::team::{CallModel, LearnedPolicy, Observation, RecordedCall, TASK_CLASSES, Trajectory, WorkKey, file_keys};
use crate::workload::TaskGraph;

/// The cost of a task class that is present in one observation and absent in the other. It also applies if only one of
/// the two is a first call.
const PRESENCE_COST: f64 = 1.5;
/// The cost per call by which two observations differ in their number of idle calls.
const IDLE_COST: f64 = 0.3;
/// Larger numbers of idle calls are not distinguished.
const MAX_IDLE_CALLS: u16 = 3;
/// The cost of following a call that acts when there is nothing to do. Each of its files adds one.
const NEEDLESS_CALL_COST: f64 = 3.0;
/// The cost of leaving the agent's trajectory.
const LEAVE_COST: f64 = 5.0;
/// The discount for the call that comes after the one followed last.
const NEXT_CALL_BONUS: f64 = 2.0;
/// The largest random discount on a cost.
const RANDOM_BONUS: f64 = 1.5;
/// The fewest recorded calls from which residuals are drawn.
const MIN_RESIDUALS: usize = 8;
/// Log residuals whose mean square is at most this count as absent.
const NEGLIGIBLE_MEAN_SQUARE: f64 = 1e-6;
/// The width of the bell curve that weighs a run by the difference in style.
const STYLE_SD: f64 = 0.25;
/// The index of the first draw of the selection. Each recorded call has one draw.
const FIRST_SELECTION_DRAW: u64 = 16;

/// Learned policy, compiled for one workload.
#[derive(Clone, Debug)]
pub(crate) struct CompiledPolicy {
    pub(crate) rows: Vec<CallRow>,
    trajectories: Vec<Trajectory>,
    runs: Vec<RunTrajectories>,
    pub(crate) call_models: Vec<CallModel>,
    /// The seconds of each recorded test run.
    pub(crate) tests: Vec<f64>,
    /// The log residuals of the recorded calls on at most one file, and of the calls on several files.
    log_residuals: [Vec<f64>; 2],
    /// If the recordings are of single agents: the probability that an agent follows the same run as the first agent.
    pub(crate) shared: f64,
}

/// Trajectories of one recorded run.
#[derive(Clone, Debug)]
struct RunTrajectories {
    /// The index of the run's first trajectory. The other members' trajectories follow it.
    first: u32,
    members: u32,
    /// Cumulative weight up to this run, as a proportion of the total.
    cumulative_weight: f64,
    /// The style of the run's first trajectory. See `style_of`.
    style: f64,
    /// True if the run left some tasks incomplete.
    left_some: bool,
}

/// A recorded call, with the values that the selection needs.
#[derive(Clone, Debug)]
pub(crate) struct CallRow {
    pub(crate) recorded_call: RecordedCall,
    /// ln(1 + x) of the number of tasks that the recorded agent saw in each class.
    logs: [f64; TASK_CLASSES],
    /// ln(1 + x) of the number of tasks that the recorded agent had finished itself.
    log_finished: f64,
    trajectory: u32,
    pub(crate) call_model: u32,
    /// How much slower than average the calls of this call's run were, on a logarithmic scale.
    pub(crate) run_effect: f64,
}

impl CallRow {
    /// Returns true if the call wrote several files. Such calls have their own distribution of residuals.
    #[inline]
    fn is_large(&self) -> bool {
        self.recorded_call.files > 1
    }
}

/// Measures how badly recorded calls match what an agent observes now.
struct Matcher<'o> {
    observation: &'o Observation,
    assigns_tasks: bool,
    has_nothing_to_do: bool,
    /// ln(1 + x) of the number of tasks that the agent has finished itself.
    log_finished: f64,
    /// ln(1 + x) of the observed number of tasks in each class, after scaling to `scaled_total` tasks in all.
    log_counts: [f64; TASK_CLASSES],
    /// The number of tasks that `log_counts` is scaled to. Consecutive rows can often reuse the scaled counts.
    scaled_total: u16,
}

impl<'o> Matcher<'o> {
    #[inline]
    fn new(observation: &'o Observation, assigns_tasks: bool) -> Self {
        Matcher {
            observation,
            assigns_tasks,
            has_nothing_to_do: observation.tasks.iter().all(|&count| count == 0),
            log_finished: math::ln_1p(f64::from(observation.finished)),
            log_counts: observation.tasks.map(|count| math::ln_1p(f64::from(count))),
            scaled_total: observation.total,
        }
    }

    /// Returns the cost of the mismatch between the observation and a recorded call.
    #[inline]
    fn cost(&mut self, row: &CallRow) -> f64 {
        if self.has_nothing_to_do {
            return cost_without_work(&row.recorded_call);
        }

        // With assigned tasks, proportions are compared instead of numbers.
        if self.assigns_tasks {
            self.scale_to(row.recorded_call.observation.total);
        }
        // Also compare how many tasks each agent had finished itself. With assigned tasks that adds nothing, because no
        // other agent finishes them.
        let progress_distance = if self.assigns_tasks { 0.0 } else { (self.log_finished - row.log_finished).abs() };
        observation_distance(self.observation, &self.log_counts, row) + progress_distance
    }

    /// Scales the observed counts to the `total` number of tasks that a recorded agent had.
    #[inline]
    fn scale_to(&mut self, total: u16) {
        if total == self.scaled_total {
            return;
        }
        self.scaled_total = total;
        let scale = f64::from(total.max(1)) / f64::from(self.observation.total.max(1));
        self.log_counts = self.observation.tasks.map(|count| math::ln_1p(f64::from(count) * scale));
    }
}

/// The cheapest recorded call that a search has found so far.
struct BestCall {
    cost: f64,
    row: usize,
}

impl CompiledPolicy {
    /// Compiles a policy. Returns `None` if it has no call that could be followed.
    pub(crate) fn new(learned: &LearnedPolicy, graph: &TaskGraph, assigns_tasks: bool, agents: usize) -> Option<Self> {
        let mut trajectories = learned.fitting(WorkKey::of(graph), &file_keys(graph), assigns_tasks);
        weigh_by_team_size(&mut trajectories, agents);
        let rows = collect_rows(learned, &mut trajectories);
        let (runs, total_weight) = group_into_runs(&trajectories, &rows);

        let testing_calls = rows.iter().map(|row| &row.recorded_call).filter(|call| call.tests > 0);
        let tests = testing_calls.map(|call| call.tests_s / f64::from(call.tests)).collect();
        let small_call_residuals = log_residuals_of(rows.iter().filter(|row| !row.is_large()));
        let large_call_residuals = log_residuals_of(rows.iter().filter(|row| row.is_large()));

        let is_usable = !rows.is_empty() && total_weight > 0.0;
        is_usable.then_some(CompiledPolicy {
            rows,
            trajectories,
            runs,
            call_models: learned.call_models.clone(),
            tests,
            log_residuals: [small_call_residuals, large_call_residuals],
            shared: learned.shared,
        })
    }

    /// Picks a recorded run with the random `bits`. Returns the trajectory that an agent follows in it, and the number
    /// of members of that run. If the team is larger than the recorded one, the extra agents take turns following the
    /// members after the first, because chains of tasks are assigned to the first member.
    pub(crate) fn pick_trajectory(&self, bits: u64, agent: u32) -> (u32, u32) {
        let draw = rng::unit(bits);
        let picked = self.runs.iter().find(|run| draw < run.cumulative_weight).or(self.runs.last());
        let Some(run) = picked else {
            // Without any run, fall back to the first trajectory and a team of one.
            return (0, 1);
        };
        let later_members = run.members.saturating_sub(1).max(1);
        let member = if agent < run.members { agent } else { 1 + (agent - 1) % later_members };
        let trajectory = run.first + member.min(run.members - 1);
        (trajectory, run.members)
    }

    /// Draws a normally distributed log residual, with the standard deviation of calls of the same size as `row`.
    pub(crate) fn noise(&self, row: &CallRow, bits: u64) -> f64 {
        let call_model = &self.call_models[row.call_model as usize];
        let spread = if row.is_large() { call_model.spread_large } else { call_model.spread_small };
        spread * math::normal_quantile(rng::open_unit(bits))
    }

    /// Draws the log residual of a call that follows the recorded call in `row`.
    ///
    /// The result is either the recorded residual or another call's residual. The results of two agents that follow the
    /// same call then correlate as the call model says. If no residuals were recorded, the result mixes the call's
    /// `own_noise` with the noise that all of these agents draw from `shared_bits`.
    pub(crate) fn log_residual(&self, row: &CallRow, bits: u64, own_noise: f64, shared_bits: u64) -> f64 {
        let correlation = self.call_models[row.call_model as usize].common;
        if correlation <= 0.0 {
            return own_noise;
        }

        let [small_call_residuals, large_call_residuals] = &self.log_residuals;
        let residuals = if row.is_large() { large_call_residuals } else { small_call_residuals };
        let draw = rng::unit(bits);

        // Two agents both keep the recorded residual with probability `correlation`, so each keeps it with the square
        // root. The draws above `p_kept` are spread evenly over all residuals.
        let p_kept = correlation.sqrt();
        let place = (draw - p_kept) / (1.0 - p_kept).max(f64::EPSILON) * residuals.len() as f64;
        let Some(&other_residual) = residuals.get(place.max(0.0) as usize) else {
            // There is no recorded residual to use.
            return p_kept * self.noise(row, shared_bits) + (1.0 - correlation).max(0.0).sqrt() * own_noise;
        };
        if draw < p_kept { row.recorded_call.log_residual } else { other_residual }
    }

    /// Returns the run effect of a trajectory's run.
    pub(crate) fn run_effect(&self, trajectory: u32) -> f64 {
        self.trajectories.get(trajectory as usize).map_or(0.0, |trajectory| trajectory.run_effect)
    }

    /// Draws a trajectory of a similar style. Runs that left tasks incomplete have weight 0, so a team forgets no more
    /// tasks than a single agent.
    pub(crate) fn pick_similar(&self, trajectory: u32, bits: u64) -> u32 {
        let style = self.runs.iter().rev().find(|run| run.first <= trajectory).map_or(0.0, |run| run.style);
        let total: f64 = (0..self.runs.len()).map(|place| self.weight_for_style(place, style)).sum();

        let mut weight_left = rng::unit(bits) * total;
        for (place, run) in self.runs.iter().enumerate() {
            weight_left -= self.weight_for_style(place, style);
            if weight_left < 0.0 {
                return run.first;
            }
        }
        trajectory
    }

    /// Returns the weight of a run, reduced by its distance from a `style`.
    #[inline]
    fn weight_for_style(&self, place: usize, style: f64) -> f64 {
        let run = &self.runs[place];
        if run.left_some {
            return 0.0;
        }
        let weight_before = if place == 0 { 0.0 } else { self.runs[place - 1].cumulative_weight };
        let deviation = (run.style - style) / STYLE_SD;
        (run.cumulative_weight - weight_before) * math::exp(-0.5 * deviation * deviation)
    }

    /// Returns the row of the recorded call of least cost for an observation (docs/annex/learned-policies.md).
    /// `trajectory` is the agent's own trajectory, and `last` is the row that the agent followed last.
    pub(crate) fn select(
        &self,
        observation: &Observation,
        trajectory: u32,
        last: Option<u32>,
        assigns_tasks: bool,
        draws: rng::Stream,
    ) -> usize {
        let mut matcher = Matcher::new(observation, assigns_tasks);
        let mut best = BestCall { cost: f64::INFINITY, row: 0 };

        // Try the calls of the agent's own trajectory first. If one of them fits well enough, the search can stop,
        // because no other call can make up for the cost of leaving the trajectory.
        let own_rows = self.rows_of(trajectory);
        let other_rows = (0..own_rows.start).chain(own_rows.end..self.rows.len());
        let last_trajectory = last.and_then(|last| self.trajectory_of(last as usize));
        let row_after_last = last.map(|last| last as usize + 1);
        // The next call counts only if it is in the same trajectory as the call that was followed last.
        let next = row_after_last.filter(|&next| self.trajectory_of(next) == last_trajectory);
        // Another trajectory can get the bonus for the next call only if the agent has already left its own trajectory.
        let has_left_trajectory = last_trajectory.is_some_and(|followed| followed != trajectory);
        let bonus_elsewhere = if has_left_trajectory { NEXT_CALL_BONUS } else { 0.0 };
        let least_cost_elsewhere = LEAVE_COST - RANDOM_BONUS - bonus_elsewhere;

        for place in own_rows.clone().chain(other_rows) {
            if !own_rows.contains(&place) && best.cost < least_cost_elsewhere {
                break;
            }

            let row = &self.rows[place];
            let mut cost = matcher.cost(row);
            if row.trajectory != trajectory {
                cost += LEAVE_COST;
            }
            if next == Some(place) {
                cost -= NEXT_CALL_BONUS;
            }

            // Skip the draw if even the largest bonus cannot make this call the best.
            if cost - RANDOM_BONUS > best.cost {
                continue;
            }
            cost -= RANDOM_BONUS * rng::unit(draws.nth(FIRST_SELECTION_DRAW + place as u64));
            // Of two calls with equal costs, the earlier row wins.
            if (cost, place) < (best.cost, best.row) {
                best = BestCall { cost, row: place };
            }
        }
        best.row
    }

    /// Returns the indices of the rows that hold the calls of a trajectory.
    #[inline]
    fn rows_of(&self, trajectory: u32) -> std::ops::Range<usize> {
        match self.trajectories.get(trajectory as usize) {
            Some(found) => found.first as usize..(found.first + found.calls) as usize,
            None => 0..0,
        }
    }

    /// Returns the trajectory that a row belongs to, or `None` if there is no such row.
    #[inline]
    fn trajectory_of(&self, row: usize) -> Option<u32> {
        self.rows.get(row).map(|row| row.trajectory)
    }
}

/// Drops the trajectories of teams with more than `agents` members, unless all teams are larger. Then lowers the weight
/// of each trajectory by the ratio of the team sizes.
fn weigh_by_team_size(trajectories: &mut Vec<Trajectory>, agents: usize) {
    if trajectories.iter().any(|trajectory| trajectory.agents as usize <= agents) {
        // Members of a larger team leave work to members that are missing here.
        trajectories.retain(|trajectory| trajectory.agents as usize <= agents);
    }
    for trajectory in trajectories {
        let recorded_agents = f64::from(trajectory.agents);
        trajectory.weight *= (agents as f64).min(recorded_agents) / (agents as f64).max(recorded_agents);
    }
}

/// Returns one row for each call of the trajectories, and makes the `first` of each trajectory an index into the rows.
fn collect_rows(learned: &LearnedPolicy, trajectories: &mut [Trajectory]) -> Vec<CallRow> {
    let mut rows = Vec::new();
    for (place, trajectory) in trajectories.iter_mut().enumerate() {
        let first = trajectory.first as usize;
        let recorded_calls = learned.recorded_calls.get(first..first + trajectory.calls as usize).unwrap_or_default();
        trajectory.first = rows.len() as u32;
        rows.extend(recorded_calls.iter().map(|&recorded_call| CallRow {
            recorded_call,
            logs: recorded_call.observation.tasks.map(|count| math::ln_1p(f64::from(count))),
            log_finished: math::ln_1p(f64::from(recorded_call.observation.finished)),
            trajectory: place as u32,
            call_model: trajectory.call_model,
            run_effect: trajectory.run_effect,
        }));
    }
    rows
}

/// Returns the cost of following a recorded call when the agent has nothing to do. A call that only waited is free.
#[inline]
fn cost_without_work(call: &RecordedCall) -> f64 {
    let only_waited = call.is_idle() && !call.observation.is_first && !call.is_truncated;
    if only_waited { 0.0 } else { NEEDLESS_CALL_COST + f64::from(call.files) }
}

/// Groups consecutive trajectories by their recorded run. Returns the runs and the sum of their weights.
fn group_into_runs(trajectories: &[Trajectory], rows: &[CallRow]) -> (Vec<RunTrajectories>, f64) {
    let mut runs: Vec<RunTrajectories> = Vec::new();
    let mut total = 0.0;
    for (place, trajectory) in trajectories.iter().enumerate() {
        let continues_run = place > 0 && trajectories[place - 1].run == trajectory.run;
        if continues_run && let Some(run) = runs.last_mut() {
            run.members += 1;
            continue;
        }

        total += trajectory.weight;
        let own_rows = trajectory.first as usize..(trajectory.first + trajectory.calls) as usize;
        runs.push(RunTrajectories {
            first: place as u32,
            members: 1,
            cumulative_weight: total,
            style: style_of(rows.get(own_rows).unwrap_or_default()),
            left_some: trajectory.left_some,
        });
    }

    for run in &mut runs {
        run.cumulative_weight /= total;
    }
    (runs, total)
}

/// Returns the log residuals of recorded calls. The result is empty if there are few calls, or if the calls were made
/// from parameters and so have no residuals.
fn log_residuals_of<'r>(rows: impl Iterator<Item = &'r CallRow>) -> Vec<f64> {
    let log_residuals: Vec<f64> = rows.map(|row| row.recorded_call.log_residual).collect();
    let squares: f64 = log_residuals.iter().map(|log_residual| log_residual * log_residual).sum();
    if log_residuals.len() >= MIN_RESIDUALS && squares > NEGLIGIBLE_MEAN_SQUARE * log_residuals.len() as f64 {
        log_residuals
    } else {
        Vec::new()
    }
}

/// Returns the style of work: negative for many tasks per call, zero for one, and positive for several calls per task.
fn style_of(calls: &[CallRow]) -> f64 {
    let acting = calls.iter().filter(|row| !row.recorded_call.is_idle()).count();
    let finished = calls.iter().fold(0, |all: u16, row| all.saturating_add(sum(&row.recorded_call.completes)));
    math::ln(acting.max(1) as f64 / f64::from(finished.max(1)))
}

/// Returns the distance of an observation from the one recorded in `row`. `logs` holds ln(1 + x) of the observed
/// counts.
fn observation_distance(observation: &Observation, logs: &[f64; TASK_CLASSES], row: &CallRow) -> f64 {
    let recorded_observation = &row.recorded_call.observation;
    let mut distance = 0.0;
    for (class, (observed_log, recorded_log)) in logs.iter().zip(&row.logs).enumerate() {
        distance += (observed_log - recorded_log).abs();
        if (observation.tasks[class] > 0) != (recorded_observation.tasks[class] > 0) {
            distance += PRESENCE_COST;
        }
    }

    if observation.is_first != recorded_observation.is_first {
        distance += PRESENCE_COST;
    }
    let idle_difference = observation.idle.min(MAX_IDLE_CALLS).abs_diff(recorded_observation.idle.min(MAX_IDLE_CALLS));
    distance + IDLE_COST * f64::from(idle_difference)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::team::TaskClass;

    /// Compiles runs of single agents on twenty tasks, given how many tasks each agent finishes per call.
    fn repertoire(tasks_a_call: &[u16]) -> CompiledPolicy {
        let call_model = CallModel { spread_small: 0.5, spread_large: 0.5, ..CallModel::default() };
        let mut learned = LearnedPolicy { call_models: vec![call_model], ..LearnedPolicy::default() };
        for (run, &tasks) in (0..).zip(tasks_a_call) {
            let first = learned.recorded_calls.len() as u32;
            for finished in (0..20).step_by(usize::from(tasks)) {
                let mut recorded_call = RecordedCall {
                    files: tasks,
                    latency_s: 1.0,
                    log_residual: f64::from(run),
                    ..RecordedCall::default()
                };
                recorded_call.observation =
                    Observation { total: 20, is_first: finished == 0, finished, ..Observation::default() };
                recorded_call.observation.tasks[TaskClass::Ready as usize] = 20 - finished;
                recorded_call.completes[TaskClass::Ready as usize] = tasks;
                learned.recorded_calls.push(recorded_call);
            }
            let calls = learned.recorded_calls.len() as u32 - first;
            let left_some = calls == 2;
            let trajectory =
                Trajectory { first, calls, run, agents: 1, left_some, weight: 1.0, ..Trajectory::default() };
            learned.trajectories.push(trajectory);
        }
        let graph = TaskGraph::new(&[crate::workload::TaskSpec::new("any", 1.0)]).expect("a task");
        CompiledPolicy::new(&learned, &graph, false, 4).expect("there are calls")
    }

    fn bits(place: u64) -> u64 {
        rng::Keys::new(3, 1).stream(rng::Purpose::Choice, place).nth(0)
    }

    /// Counts how often each trajectory is drawn as similar to a given one.
    fn count_similar(policy: &CompiledPolicy, trajectory: u32) -> [u32; 5] {
        let mut counts = [0; 5];
        for place in 0..3_000 {
            counts[policy.pick_similar(trajectory, bits(place)) as usize] += 1;
        }
        counts
    }

    #[test]
    fn a_trajectory_is_replaced_only_by_one_of_similar_style() {
        let all = repertoire(&[1, 1, 10, 20, 1]);
        for trajectory in [0, 1, 4] {
            let counts = count_similar(&all, trajectory);
            assert_eq!((counts[2], counts[3]), (0, 0));
            assert!([0, 1, 4].iter().all(|&like| counts[like].abs_diff(1_000) < 120), "{counts:?}");
        }
        assert_eq!(count_similar(&all, 3)[3], 3_000);
        assert_eq!(count_similar(&all, 2)[2], 0, "it left tasks undone, so no other follows it");
    }

    /// Returns the selected call of an agent that observes six tasks of twenty and has finished a number of tasks
    /// itself.
    fn selected_call(all: &CompiledPolicy, finished: u16, is_dealt: bool) -> usize {
        let mut observation = Observation { total: 20, finished, ..Observation::default() };
        observation.tasks[TaskClass::Ready as usize] = 6;
        all.select(&observation, 0, None, is_dealt, rng::Keys::new(3, 1).stream(rng::Purpose::Choice, 7))
    }

    #[test]
    fn an_agent_that_finished_more_tasks_is_given_a_later_recorded_call() {
        let all = repertoire(&[1]);
        let places = [2, 8, 14].map(|finished| selected_call(&all, finished, false));
        assert!((13..=15).contains(&places[2]), "all others were its own: {places:?}");
        assert!(places[0] < places[1] && places[1] <= places[2], "{places:?}");
        let of_few = selected_call(&all, 2, true);
        assert_eq!(of_few, selected_call(&all, 14, true), "of what is its own nobody else finishes anything");
    }

    #[test]
    fn agents_that_imitate_the_same_recorded_call_have_correlated_residuals() {
        for common in [0.2, 0.5, 0.9] {
            let mut all = repertoire(&[1, 1, 1]);
            all.call_models[0].common = common;
            let keeps_residual = |place: u64| all.log_residual(&all.rows[0], bits(place), 9.0, 0).abs() < 1e-12;
            let both = (0..20_000).filter(|&place| keeps_residual(2 * place) && keeps_residual(2 * place + 1)).count()
                as f64
                / 20_000.0;
            // A third of the other calls have the same residual by chance.
            let kept = f64::sqrt(common);
            let with_residual_correlation = kept + (1.0 - kept) / 3.0;
            let expected = with_residual_correlation * with_residual_correlation;
            assert!((both - expected).abs() < 0.02, "{common}: {both} {expected}");
        }

        let mut few = repertoire(&[20]);
        assert!((few.log_residual(&few.rows[0], bits(1), 9.0, 0) - 9.0).abs() < 1e-12, "nothing in common");
        few.call_models[0].common = 0.36;
        let of_all = few.noise(&few.rows[0], bits(2));
        let mixed = few.log_residual(&few.rows[0], bits(1), 10.0, bits(2));
        assert!((mixed - (0.6 * of_all + 8.0)).abs() < 1e-9, "{mixed}");
    }
}
