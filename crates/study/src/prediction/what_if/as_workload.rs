//! Turns a recording into an ordinary scenario, and saves that scenario as files.
//!
//! The recorded team is simulated and compared with the recording; the result is a [`Reproduction`]. If the two differ
//! too much, variants of the scenario are tried, such as one with fewer overheads.
//!
//! The simulated agents behave in one of two ways. They follow a policy that was learned from the recorded agents, or
//! they work through segments: pieces of the recorded work that take their recorded time.

use crate::engine::{Samplers, Time};
use crate::experiment::Replications;
use crate::experiment::advice::Mismatch;
use crate::prediction::what_if::coding_session::{CodingSession, is_delegated};
use crate::prediction::what_if::recorded_scenario::mean;
use crate::prediction::what_if::{WhatIf, learned_policy};
use crate::problem::{Problems, yaml};
use crate::record::MAKESPAN_KEY;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE, to_yaml};
use crate::trace::replay::replay;
use crate::trace::{Bill, Trace};

/// The number of simulated runs of a team for a short recording.
const MOST_RUNS: usize = 400;
/// The number of simulated runs of a team for the longest recordings.
const RUNS_OF_LONGEST: usize = 40;
/// A recording of up to this many tasks gets `MOST_RUNS`, one of up to twice as many gets half, and so on down to
/// `RUNS_OF_LONGEST`. The noise of single tasks averages out in a long recording.
const TASKS_FOR_ALL_RUNS: usize = 200;
/// The largest relative error of time or cost at which a simulation counts as close to its recording.
const MAX_CLOSE_ERROR: f64 = 0.1;
/// Relative error of time beyond which a simulation says nothing reliable about other teams.
const MAX_RELIABLE_ERROR: f64 = 1.0 / 3.0;
/// Two figures differ materially if the higher exceeds the lower by more than this share. This applies to two
/// predictions, and to a simulated time against the recorded time.
pub(super) const MISS: f64 = 0.25;
/// The settings that switch off the overheads of starting an agent in a worktree and of joining a team.
const COORDINATION_OVERHEADS: &[(&str, &str)] = &[("teamwork.dispatch", "0s"), ("teamwork.join", "0")];
/// The settings that switch off the overheads of subagents, which the recorded times may already include. The first
/// list covers starting the subagents. The second covers planning, talking and integrating their results.
const DELEGATION_OVERHEADS: [&[(&str, &str)]; 2] = [
    &[
        ("teamwork.spawn", "0s"),
        ("teamwork.spawn_next", "0s"),
        ("teamwork.synthesis", "0s"),
        ("team.profile.tool_loop.orientation", "0"),
    ],
    &[("teamwork.plan", "0"), ("teamwork.talk", "0"), ("teamwork.integrate", "0"), ("teamwork.resolve", "0")],
];
/// A scenario can refer to a second file, called its companion. These are the keys that can name a companion, each
/// with the suffix of the name under which the companion is saved.
const COMPANIONS: [(&str, &str); 3] = [
    ("workload.trace", "work.steps.jsonl"),
    ("workload.workflow", "work.steps.jsonl"),
    ("team.profile.base", "profile.yaml"),
];

/// A recording beside the simulation of its own team.
#[derive(Clone, Copy, Debug)]
pub struct Reproduction {
    pub agents: u32,
    /// Recorded and simulated seconds.
    pub seconds: (f64, f64),
    /// Recorded and simulated cost, if every call has a price.
    pub cost: Option<(f64, f64)>,
}

impl Reproduction {
    /// Returns true if the simulated time, and the cost if it is known, are within `MAX_CLOSE_ERROR` of the recording.
    pub fn is_close(&self) -> bool {
        Reproduction::are_close(self.seconds) && self.cost.is_none_or(Reproduction::are_close)
    }

    /// Returns true if a simulated figure, the second of the pair, is close to the recorded one.
    pub fn are_close(figures: (f64, f64)) -> bool {
        error(figures) <= MAX_CLOSE_ERROR
    }

    /// Returns true if the error in time exceeds `MAX_RELIABLE_ERROR`, so that other teams cannot be predicted.
    pub fn misses(&self) -> bool {
        error(self.seconds) > MAX_RELIABLE_ERROR
    }

    /// Returns true if the simulated time exceeds the recorded time by more than this share.
    fn is_too_slow(&self, tolerance: f64) -> bool {
        let (recorded, simulated) = self.seconds;
        simulated > (1.0 + tolerance) * recorded
    }

    pub fn as_mismatch(&self) -> Mismatch {
        let (recorded_s, simulated_s) = self.seconds;
        Mismatch { agents: self.agents, recorded_s, simulated_s }
    }
}

/// Returns the error of the simulated value, relative to the recorded one.
pub(super) fn error((recorded, simulated): (f64, f64)) -> f64 {
    (simulated - recorded).abs() / recorded.max(f64::MIN_POSITIVE)
}

/// Returns the relative error of the simulated time; infinite if there is no simulated time.
fn time_error(reproduction: Option<Reproduction>) -> f64 {
    reproduction.map_or(f64::INFINITY, |reproduction| error(reproduction.seconds))
}

/// The start or the end of a step. At equal times, ends sort before starts.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct StepBoundary {
    at: Time,
    is_start: bool,
    agent: usize,
}

impl WhatIf {
    /// Prepares a recording so that any command can use its [`WhatIf::file`], and returns how closely the simulation
    /// matches the recording. If a learned policy is not close to the recording, segments with their recorded times are
    /// tried too. The variant with the smaller error in time is kept.
    pub(crate) fn as_workload(trace: &Trace, bill: &Bill) -> Result<(WhatIf, Option<Reproduction>), Problems> {
        let mut preferred = WhatIf::from_trace(trace, None)?;
        let is_delegated = preferred.is_delegated(trace);
        let mut reproduction = preferred.match_overheads(trace, bill, is_delegated)?;
        if let Some(reordered) = preferred.in_recorded_order(trace, bill, reproduction)? {
            (preferred, reproduction) = reordered;
        }

        if !preferred.has_policy() || reproduction.is_some_and(|reproduction| reproduction.is_close()) {
            return Ok((preferred, reproduction));
        }

        let (fallback, fallback_reproduction) = WhatIf::from_segments(trace, bill, "it does not repeat the recording")?;
        if time_error(fallback_reproduction) < time_error(reproduction) {
            return Ok((fallback, fallback_reproduction));
        }
        Ok((preferred, reproduction))
    }

    /// Like [`WhatIf::as_workload`], for a real run in rounds. Its policy is used only if teams of all sizes up to
    /// `largest` finish with it, since a policy can lack the calls that another size needs.
    pub(super) fn of_real_run(
        trace: &Trace,
        bill: &Bill,
        largest: u32,
    ) -> Result<(WhatIf, Option<Reproduction>), Problems> {
        let (mut what_if, reproduction) = WhatIf::as_workload(trace, bill)?;
        if !what_if.has_policy() {
            return Ok((what_if, reproduction));
        }
        if !learned_policy::completes_at_every_size(&what_if.file, largest) {
            return WhatIf::from_segments(trace, bill, "they do not carry over to other team sizes");
        }

        // The policy knows only the recorded architecture, so one agent under that architecture is the baseline.
        what_if.file = what_if.file.with(&[("baseline".to_owned(), "self".to_owned())])?;
        Ok((what_if, reproduction))
    }

    /// Builds the variant that uses segments in place of a learned policy, and compares it with the recording.
    fn from_segments(
        trace: &Trace,
        bill: &Bill,
        why_no_policy: &str,
    ) -> Result<(WhatIf, Option<Reproduction>), Problems> {
        // `WhatIf::new` uses segments if it is given a reason in place of a policy.
        let mut variant = WhatIf::new(trace, None, Err(why_no_policy.to_owned()))?;
        variant.set_prices(trace, bill)?;
        let reproduction = variant.simulate_recorded_team(trace, bill.total())?;
        Ok((variant, reproduction))
    }

    /// Sets the prices, and switches overheads off if the simulation is clearly slower than the recording. A simulation
    /// that is too slow suggests that the recorded steps contain those overheads already.
    ///
    /// `is_delegated` adds the overheads of subagents to the overheads that may be switched off.
    fn match_overheads(
        &mut self,
        trace: &Trace,
        bill: &Bill,
        is_delegated: bool,
    ) -> Result<Option<Reproduction>, Problems> {
        self.set_prices(trace, bill)?;
        let mut reproduction = self.simulate_recorded_team(trace, bill.total())?;
        let is_slow_team = reproduction.is_some_and(|result| result.agents > 1 && result.is_too_slow(MISS));
        if self.has_tool_loops() && is_slow_team {
            reproduction = self.switch_off_overheads(trace, bill, COORDINATION_OVERHEADS)?;
        }

        if is_delegated {
            for overheads in DELEGATION_OVERHEADS {
                let as_subagents = self.reproduce_as_subagents(reproduction);
                if as_subagents.is_some_and(|result| result.is_too_slow(MAX_CLOSE_ERROR)) {
                    reproduction = self.switch_off_overheads(trace, bill, overheads)?;
                }
            }
        }
        Ok(reproduction)
    }

    /// Applies the settings that switch some `overheads` off, and compares the simulation with the recording again.
    fn switch_off_overheads(
        &mut self,
        trace: &Trace,
        bill: &Bill,
        overheads: &[(&str, &str)],
    ) -> Result<Option<Reproduction>, Problems> {
        let settings: Vec<_> = overheads.iter().map(|&(path, value)| (path.to_owned(), value.to_owned())).collect();
        self.file = self.file.with(&settings)?;
        self.simulate_recorded_team(trace, bill.total())
    }

    /// Simulates the team of `original` as a lead with subagents.
    fn reproduce_as_subagents(&self, original: Option<Reproduction>) -> Option<Reproduction> {
        let original = original?;
        self.reproduce(&Node::from("subagents"), original)
    }

    /// Returns a variant of a session with parallel subagents that keeps the recorded task order, instead of the
    /// order inferred from the files.
    ///
    /// Returns `None` unless the variant matches the recording better under the architecture `subagents`, and still
    /// acceptably under the recorded architecture.
    fn in_recorded_order(
        &self,
        trace: &Trace,
        bill: &Bill,
        original: Option<Reproduction>,
    ) -> Result<Option<(WhatIf, Option<Reproduction>)>, Problems> {
        let has_inferred_order = self.has_tool_loops() && self.work.has_inferred_order();
        let is_parallel = original.is_some_and(|reproduction| reproduction.agents > 1);
        let has_subagents = trace.header.agents.iter().any(|agent| agent.spawned_by.is_some());
        if !(has_inferred_order && is_parallel && has_subagents) {
            return Ok(None);
        }

        let original_error = time_error(self.reproduce_as_subagents(original));
        let is_far_off = original_error > MAX_CLOSE_ERROR;
        if !is_far_off {
            return Ok(None);
        }
        let Some(session) = CodingSession::of(trace) else { return Ok(None) };

        let mut ordered = WhatIf::from_trace(trace, None)?;
        ordered.work.keep_recorded_order(trace);
        let task_spread = 0.0;
        ordered.file = session.scenario(&ordered.work, task_spread, None)?;
        let is_delegated = true;
        let reproduction = ordered.match_overheads(trace, bill, is_delegated)?;

        // As subagents, the variant must be both better than the original and reliable.
        let error_as_subagents = time_error(ordered.reproduce_as_subagents(reproduction));
        let is_better_as_subagents = error_as_subagents < original_error.min(MAX_RELIABLE_ERROR);
        // Under the recorded architecture, it must be either no worse than the original or reliable.
        let is_acceptable_as_recorded = time_error(reproduction) <= time_error(original).max(MAX_RELIABLE_ERROR);
        Ok((is_better_as_subagents && is_acceptable_as_recorded).then_some((ordered, reproduction)))
    }

    /// Returns true if subagents did most of the work of a coding session.
    pub(super) fn is_delegated(&self, trace: &Trace) -> bool {
        self.has_tool_loops() && is_delegated(trace, &self.work)
    }

    /// Simulates the team of `original` under `architecture`. If that architecture has a lead, the lead comes in
    /// addition to the agents that worked at once.
    pub(super) fn reproduce(&self, architecture: &Node, original: Reproduction) -> Option<Reproduction> {
        let scenario_with =
            |agents: u32| self.file.at(&[("architecture", architecture), (TEAM_SIZE, &Node::from(agents))]).ok();
        // Whether the architecture has a lead is read from a scenario that has room for one.
        let size_with_lead = original.agents + 1;
        let has_lead = scenario_with(size_with_lead)?.architecture.spec().has_lead;
        let agents = if has_lead { size_with_lead } else { original.agents };
        let runs = Replications::run(&scenario_with(agents)?, 0..self.replications(), &Samplers::default());

        let (recorded_seconds, _) = original.seconds;
        let recorded_cost = original.cost.map(|(recorded, _)| recorded);
        let cost = recorded_cost.zip(mean(&runs, "cost"));
        Some(Reproduction { agents, seconds: (recorded_seconds, mean(&runs, MAKESPAN_KEY)?), cost })
    }

    /// Returns the number of simulated runs per team, which is smaller for a long recording.
    pub(super) fn replications(&self) -> u64 {
        let divisor = self.data.tasks.div_ceil(TASKS_FOR_ALL_RUNS).max(1);
        (MOST_RUNS / divisor).max(RUNS_OF_LONGEST) as u64
    }

    /// Sets the replications and the recorded team size. Returns how close that team comes to the recording, or `None`
    /// if none of its runs completes.
    fn simulate_recorded_team(&mut self, trace: &Trace, cost: Option<f64>) -> Result<Option<Reproduction>, Problems> {
        // If the agents worked in synchronised rounds, or the recording comes from a simulation, its whole duration
        // counts. In other recordings, only the time during which some agent works counts.
        let has_rounds = trace.header.barrier;
        let is_simulated = trace.header.source.format == "simulation";
        let (seconds, agents) = if has_rounds || is_simulated {
            (replay(trace, &mut ()).replayed.as_secs(), self.data.agents.max(1) as u32)
        } else {
            // Subagents that run one after another are a team of one.
            let (active, peak) = self.active_time_and_peak(trace);
            (active.as_secs(), peak.max(1))
        };

        let settings = [("replications", self.replications()), (TEAM_SIZE, agents.into())];
        self.file = self.file.with(&settings.map(|(path, value)| (path.to_owned(), value.to_string())))?;
        let runs = Replications::run(&self.file.scenario()?, 0..self.replications(), &Samplers::default());
        let cost = cost.zip(mean(&runs, "cost"));
        Ok(mean(&runs, MAKESPAN_KEY).map(|simulated| Reproduction { agents, seconds: (seconds, simulated), cost }))
    }

    /// Returns the time during which any agent works, and the most agents that work at once.
    fn active_time_and_peak(&self, trace: &Trace) -> (Time, u32) {
        let steps = self.work.steps.iter().flatten().filter_map(|(index, _)| trace.steps.get(*index));
        let mut boundaries = Vec::new();
        for step in steps.filter(|step| step.end > step.start) {
            let agent = step.agent.index();
            boundaries.push(StepBoundary { at: step.start, is_start: true, agent });
            boundaries.push(StepBoundary { at: step.end, is_start: false, agent });
        }
        boundaries.sort_unstable();

        let agents = boundaries.iter().map(|boundary| boundary.agent + 1).max().unwrap_or(0);
        let mut open_steps = vec![0_usize; agents];
        let mut active = Time::ZERO;
        let mut previous_change = Time::ZERO;
        let mut busy_agents = 0;
        let mut peak = 0;
        for StepBoundary { at, is_start, agent } in boundaries {
            if busy_agents > 0 {
                active += at - previous_change;
            }
            if is_start {
                if open_steps[agent] == 0 {
                    busy_agents += 1;
                }
                open_steps[agent] += 1;
            } else {
                open_steps[agent] -= 1;
                if open_steps[agent] == 0 {
                    busy_agents -= 1;
                }
            }
            previous_change = at;
            peak = peak.max(busy_agents);
        }
        (active, peak)
    }
}

/// The text of a recording's scenario, and the file that has to be beside it.
pub struct SavedScenario {
    pub yaml: String,
    /// Name and contents.
    pub companion: Option<(String, Vec<u8>)>,
}

impl SavedScenario {
    /// Finds the companion of a scenario, a second file that the scenario refers to. Returns the key that names
    /// the companion, the suffix of its name when it is saved, and its contents.
    pub fn companion_of(file: &ScenarioFile) -> Option<(&'static str, &'static str, Vec<u8>)> {
        let read_file = file.files();
        COMPANIONS.iter().find_map(|&(key, suffix)| {
            let name = file.root().get(key)?.text()?;
            let contents = read_file(name).ok()?;
            Some((key, suffix, contents))
        })
    }

    /// Renders a scenario for saving. `stem` is the name of the scenario file without its extension.
    ///
    /// # Errors
    ///
    /// If the scenario is invalid after its companion file is renamed.
    pub fn new(file: &ScenarioFile, stem: &str) -> Result<SavedScenario, Problems> {
        let Some((key, suffix, contents)) = SavedScenario::companion_of(file) else {
            return Ok(SavedScenario { yaml: to_yaml(file.root()), companion: None });
        };

        let name = format!("{stem}.{suffix}");
        // An earlier companion of this name must not be read.
        let with_companion = file.with_file(&name, contents.clone());
        // A setting takes its value as source text, so the name is quoted.
        let quoted_name = yaml::quoted(&name);
        let renamed = with_companion.with(&[(key.to_owned(), quoted_name)])?;
        Ok(SavedScenario { yaml: to_yaml(renamed.root()), companion: Some((name, contents)) })
    }
}
