//! Scores a tool-loop profile and the team overheads on logs of coding agents.
//!
//! Subagents are in the log of their lead. Peers each write a log of their own, so they are matched by file name:
//! `JOB-RUN-agent1`, `JOB-RUN-agent2`, and `JOB-RUN-solo` for one agent on the same job.
//!
//! A fan-out is a group of subagents that run at the same time. A setup is an architecture: `solo`, `peers` or
//! `subagents`.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::engine::Time;
use crate::experiment::replication::runner;
use crate::problem::Problems;
use crate::scaling::stats::{quantile, quantile_of};
use crate::scenario::ScenarioFile;
use crate::scenario::library::Files;
use crate::trace::{TokenUsage, Trace, TraceStep, time_for_persons, time_split};

/// The compared metrics, and their names in a table.
pub const COMPARED: [(&str, &str); 3] =
    [("makespan_s", "time"), ("llm_calls", "calls"), ("input_tokens", "input tokens")];

/// Seconds, calls and input tokens, in the order of [`COMPARED`]; 0 if not recorded.
type Totals = [f64; 3];

/// Returns totals of which only the time is known.
fn time_only(seconds: f64) -> Totals {
    [seconds, 0.0, 0.0]
}

/// Returns the seconds of a log without its waits for a person, its model calls, and its input tokens.
fn totals_of(trace: &Trace) -> Totals {
    let start = trace.steps.iter().map(|step| step.start).min().unwrap_or_default();
    let end = trace.steps.iter().map(|step| step.end).max().unwrap_or_default();
    let seconds = (end - start - time_for_persons(trace)).as_secs();
    let calls = trace.steps.iter().filter(|step| step.is_call() && !step.is_side_call()).count();
    let input_tokens: u64 = trace.steps.iter().filter_map(TraceStep::tokens).map(TokenUsage::input).sum();
    [seconds, calls as f64, input_tokens as f64]
}

/// Returns the start and end of each subagent that took any time, sorted.
fn subagent_spans(trace: &Trace) -> Vec<(Time, Time)> {
    let mut spans = Vec::new();
    for (agent, time) in trace.header.agents.iter().zip(time_split(trace)) {
        if agent.spawned_by.is_some() && time.start < time.end {
            spans.push((time.start, time.end));
        }
    }
    spans.sort_unstable();
    spans
}

/// The parts of one log that validation needs.
pub struct TeamMemberLog {
    folder: String,
    /// The file name without extensions.
    name: String,
    totals: Totals,
    /// Agents that nobody spawned.
    peers: usize,
    /// Start and end of each subagent, in order.
    subagents: Vec<(Time, Time)>,
}

/// Subagents whose times overlap.
struct FanOut {
    start: Time,
    end: Time,
    /// The duration of each subagent.
    seconds: Vec<f64>,
}

impl TeamMemberLog {
    /// Extracts the totals and the subagents of a log.
    pub fn of(trace: &Trace) -> TeamMemberLog {
        let path = trace.header.source.files.first().map_or(&trace.header.trace, |(path, _)| path);
        let (folder, file) = path.rsplit_once(['/', '\\']).unwrap_or(("", path));
        let name = file.split(".json").next().unwrap_or(file);

        TeamMemberLog {
            folder: folder.to_owned(),
            name: name.to_owned(),
            totals: totals_of(trace),
            peers: trace.header.agents.iter().filter(|agent| agent.spawned_by.is_none()).count().max(1),
            subagents: subagent_spans(trace),
        }
    }

    /// Returns the name of the run, if the file name ends in this role and an optional number. For example, the role
    /// `agent` gives `job-1` for `job-1-agent2`.
    fn run_name(&self, role: &str) -> Option<&str> {
        self.name.trim_end_matches(|c: char| c.is_ascii_digit()).strip_suffix(role)?.strip_suffix(['-', '_'])
    }

    /// Returns each group of two or more subagents that ran at the same time.
    fn fan_outs(&self) -> Vec<RecordedTeam> {
        let mut groups: Vec<FanOut> = Vec::new();
        for &(start, end) in &self.subagents {
            let seconds = (end - start).as_secs();
            match groups.last_mut() {
                Some(group) if start < group.end => {
                    group.end = group.end.max(end);
                    group.seconds.push(seconds);
                }
                _ => groups.push(FanOut { start, end, seconds: vec![seconds] }),
            }
        }

        groups.retain(|group| group.seconds.len() > 1);
        // The team includes the lead. Only its time is compared; one agent would do the parts one after another.
        let teams = groups.into_iter().map(|FanOut { start, end, seconds }| RecordedTeam {
            name: format!("{} at {start}", self.name),
            setup: "subagents",
            agents: seconds.len() + 1,
            recorded: time_only((end - start).as_secs()),
            alone: Some(time_only(seconds.iter().sum())),
        });
        teams.collect()
    }
}

/// One recorded run of a team, or of one agent.
pub struct RecordedTeam {
    pub name: String,
    /// Name of the architecture.
    pub setup: &'static str,
    pub agents: usize,
    pub recorded: Totals,
    /// The totals of one agent on the same job, which set the size of the simulated job. If they are unknown, the job
    /// has the size of one task of the profile.
    pub alone: Option<Totals>,
}

/// Finds the teams in logs.
pub fn recorded_teams(logs: &[TeamMemberLog]) -> Vec<RecordedTeam> {
    let mut peers_by_run = BTreeMap::<_, Vec<Totals>>::new();
    let mut solos_by_job = BTreeMap::<_, Vec<Totals>>::new();
    let mut teams = Vec::new();
    for log in logs {
        teams.extend(log.fan_outs());
        // The log of a peer is only a part of a team, which is assembled below. Any other log is a team by itself.
        if let Some(run) = log.run_name("agent") {
            peers_by_run.entry((&log.folder, run)).or_default().push(log.totals);
            continue;
        }
        if let Some(run) = log.run_name("solo") {
            solos_by_job.entry(job_of(run)).or_default().push(log.totals);
        }
        teams.push(RecordedTeam::of_peers(&log.name, log.peers, log.totals, None));
    }

    for ((_, run), members) in peers_by_run {
        let solo_totals = solos_by_job.get(job_of(run)).map(|logs| average(logs));
        teams.push(RecordedTeam::of_peers(run, members.len(), combine_peers(&members), solo_totals));
    }
    teams
}

/// Returns the totals of a team of peers. Calls and tokens add up, but the team takes as long as its slowest member.
fn combine_peers(members: &[Totals]) -> Totals {
    let [_, calls, input_tokens] = sum(members);
    let seconds = members.iter().map(|&[seconds, ..]| seconds).fold(0.0, f64::max);
    [seconds, calls, input_tokens]
}

fn average(logs: &[Totals]) -> Totals {
    sum(logs).map(|total| total / logs.len() as f64)
}

fn sum(logs: &[Totals]) -> Totals {
    std::array::from_fn(|index| logs.iter().map(|log| log[index]).sum())
}

/// Strips the number of the repeat from the name of a run: `job-1` gives `job`.
fn job_of(run: &str) -> &str {
    match run.rsplit_once(['-', '_']) {
        Some((job, repeat)) if repeat.parse::<u32>().is_ok() => job,
        _ => run,
    }
}

impl RecordedTeam {
    fn of_peers(name: &str, agents: usize, recorded: Totals, alone: Option<Totals>) -> RecordedTeam {
        let setup = if agents > 1 { "peers" } else { "solo" };
        RecordedTeam { name: name.to_owned(), setup, agents, recorded, alone }
    }

    /// Returns a scenario that divides the job into equal tasks. Peers all write one file, and subagents write separate
    /// files.
    fn scenario(&self, profile: &str, seed: u64) -> Value {
        let is_fan_out = self.setup == "subagents";
        // The lead of a fan-out takes no task.
        let parts = if is_fan_out { self.agents - 1 } else { self.agents };
        let task = |index| {
            let file = if is_fan_out { index } else { 0 };
            json!({ "id": format!("t{index}"), "writes": [format!("f{file}")] })
        };
        let mut workload = json!({ "tasks": (0..parts).map(task).collect::<Vec<_>>(), "scale": 1.0 / parts as f64 });

        let [seconds, calls, _] = self.alone.unwrap_or_default();
        if seconds > 0.0 {
            workload["time"] = format!("{seconds}s").into();
        }
        if calls > 0.0 {
            workload["calls"] = calls.into();
        } else if is_fan_out {
            // The time of a fan-out can include hours of waiting for a person, so the calls must not be derived
            // from it. Only the time is compared, so one call per part is enough.
            workload["calls"] = parts.into();
        }

        json!({
            "workload": workload, "team": { "agents": self.agents, "profile": profile }, "architecture": self.setup,
            // A fan-out is measured from its first subagent to its last result.
            "teamwork": { "spawn": "0s", "synthesis": "0s" }, "seed": seed,
        })
    }
}

/// For each metric in the order of `COMPARED`: its predicted 10th, 50th and 90th percentile.
pub type Predicted = [[f64; 3]; 3];

/// Simulates each team with the named `profile`, which is read from `files`. Teams with the same scenario share their
/// runs.
///
/// # Errors
///
/// If the scenario of a team is invalid, for example because the profile cannot be read.
pub fn predict(
    teams: &[RecordedTeam],
    (profile, files): (&str, &Files),
    replications: u64,
    seed: u64,
) -> Result<Vec<Predicted>, Problems> {
    let mut predicted_by_scenario = BTreeMap::new();
    let mut predictions = Vec::new();
    for team in teams {
        let text = team.scenario(profile, seed).to_string();
        if let Some(predicted) = predicted_by_scenario.get(&text) {
            predictions.push(*predicted);
            continue;
        }

        let scenario = ScenarioFile::parse(&team.name, text.as_bytes(), files)?.scenario()?;
        let runs = runner::run(&[&scenario], replications, &|_| ());
        let predicted = COMPARED.map(|(metric, _)| {
            let mut values = runs[0].all(metric).to_vec();
            values.sort_by(f64::total_cmp);
            [0.1, 0.5, 0.9].map(|level| quantile(&values, level))
        });
        predicted_by_scenario.insert(text, predicted);
        predictions.push(predicted);
    }
    Ok(predictions)
}

/// Accuracy of one metric for one setup.
pub struct TeamScore {
    pub setup: &'static str,
    pub figure: &'static str,
    pub runs: usize,
    /// Median absolute relative error of the predicted median.
    pub error: f64,
    /// Median relative error of the predicted median, with its sign.
    pub bias: f64,
    /// Median error of the naive prediction that the team needs as much as one agent.
    pub no_change: Option<f64>,
    /// Share of the runs that lie between the predicted 10th and 90th percentile.
    pub covered: f64,
}

/// Scores every recorded metric of every setup.
pub fn scores(teams: &[RecordedTeam], predicted: &[Predicted]) -> Vec<TeamScore> {
    let mut scores = Vec::new();
    for setup in ["peers", "subagents", "solo"] {
        scores.extend((0..COMPARED.len()).filter_map(|index| score(teams, predicted, setup, index)));
    }
    scores
}

/// Scores the metric at `index` of [`COMPARED`] for one setup; `None` if no team recorded it.
fn score(teams: &[RecordedTeam], predicted: &[Predicted], setup: &'static str, index: usize) -> Option<TeamScore> {
    let mut errors = Vec::new();
    let mut no_change_errors = Vec::new();
    let mut covered_runs = 0_usize;
    for (team, percentiles) in teams.iter().zip(predicted) {
        let recorded = team.recorded[index];
        let is_scored = team.setup == setup && recorded > 0.0;
        if !is_scored {
            continue;
        }

        let [p10, p50, p90] = percentiles[index];
        errors.push(p50 / recorded - 1.0);
        if let Some(alone) = team.alone {
            no_change_errors.push((alone[index] / recorded - 1.0).abs());
        }
        if (p10..=p90).contains(&recorded) {
            covered_runs += 1;
        }
    }

    let (_, figure) = COMPARED[index];
    let runs = errors.len();
    Some(TeamScore {
        setup,
        figure,
        runs,
        error: quantile_of(errors.iter().map(|error| error.abs()).collect(), 0.5)?,
        bias: quantile_of(errors, 0.5)?,
        no_change: quantile_of(no_change_errors, 0.5),
        covered: covered_runs as f64 / runs as f64,
    })
}
