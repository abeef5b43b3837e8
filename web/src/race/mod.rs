//! The Race view: two teams on the same job, the same random draws and one clock.

mod gap;
mod remedy;
mod sides;
mod team;

use brooks::internal::commands::{Entrant, RaceRuns, faster_of};
use brooks::internal::experiment::LoggedRun;
use brooks::internal::record::Metrics;
use brooks::internal::scenario::{Node, ScenarioFile};
use serde_json::{Value, json};

use crate::changes::Changes;
use crate::command::{command, command_on_all};
use crate::controls;
use crate::curve::architectures;
use crate::failure::Failure;
use crate::question::RaceQuestion;
use crate::race::sides::{Side, Sides};
use crate::run::{check_size, scenario_notes};
use crate::setup::Setup;

pub(crate) use gap::answer as gap;
pub(crate) use remedy::answer as remedies;

/// Runs of each team, unless the job is large.
const RUNS: u64 = RaceRuns::MOST_RUNS;

/// Simulates many runs of both teams, and returns their times and the lanes of one. Recordings are in `attached`.
pub(crate) fn answer(question: &RaceQuestion, attached: &[u8]) -> Result<Value, Failure> {
    let Sides { common, changes, all: sides, mut notes } = Sides::new(question, attached)?;

    let mut entrants = Vec::new();
    for side in &sides {
        if let Side::Simulated(file) = side {
            let scenario = file.scenario()?;
            check_size(&scenario)?;
            entrants.push(Entrant::new("", scenario));
            for note in scenario_notes(file) {
                if !notes.contains(&note) {
                    notes.push(note);
                }
            }
        }
    }
    let runs = RaceRuns::new(entrants, RUNS);
    let typical = runs.typical();
    let replication = question.replication.unwrap_or(typical);

    let mut simulated = runs.teams();
    let mut teams = Vec::new();
    let mut times = [f64::INFINITY; 2];
    for (side, time) in sides.iter().zip(&mut times) {
        let (team, shown_run) = match side {
            Side::Recorded(trace) => team::recorded(trace)?,
            Side::Simulated(file) => {
                let Some((entrant, all)) = simulated.next() else { continue };
                let run = LoggedRun::simulate(entrant.scenario(), replication);
                let mut team = team::simulated(file, entrant.scenario(), run, replication)?;
                team["runs"] = all.iter().map(|run| dot(run, runs.time_of(run))).collect();
                (team, entrant.measure(replication))
            }
        };
        teams.push(team);
        *time = runs.time_of(&shown_run);
    }

    let tally = runs.tally();
    let scenario = common.scenario()?;
    let has_recording = sides.iter().any(|side| matches!(side, Side::Recorded(_)));
    let command = if question.sides.iter().any(|side| side.preset.is_some()) {
        scenarios_command(question, &changes, replication)
    } else {
        compare_command(question, &changes, &common)
    };
    Ok(json!({
        "teams": teams,
        "replication": replication,
        "typical": typical,
        "times": times,
        "faster": faster_of(times),
        "is_exception": tally.as_ref().is_some_and(|tally| tally.is_exception(times)),
        "tally": tally,
        "stream": runs.is_stream(),
        "agents": scenario.team.len(),
        "controls": controls::values(&common, &scenario),
        "architectures": architectures(&common, &common),
        "notes": notes,
        "command": (!has_recording).then_some(command),
    }))
}

/// Returns the result of one of many runs. An infinite time becomes null.
fn dot(run: &Metrics, time: f64) -> Value {
    json!({
        "time": time,
        "quality": run.quality,
        "calls": run.llm_calls,
        "cost": run.cost,
    })
}

/// Returns the command that compares the same teams and draws their typical run.
fn compare_command(question: &RaceQuestion, changes: &Changes, common: &ScenarioFile) -> String {
    let own = common.root().key("architecture").map_or_else(|| "self_claim".to_owned(), Node::to_string);
    let mut variants = Vec::new();
    for side in &question.sides {
        let settings: Vec<String> = side.settings.iter().map(|(path, value)| format!("{path}={value}")).collect();
        variants.push(if settings.is_empty() { format!("architecture={own}") } else { settings.join("+") });
    }

    let more = [("--between", variants.join(",")), ("-r", RUNS.to_string()), ("--timeline", "race.svg".to_owned())];
    command("compare", &question.setup, changes, &more)
}

/// Returns the command for sides with different scenarios. `compare` has no settings for only one of its files, so with
/// such settings each side's run is repeated by itself.
fn scenarios_command(question: &RaceQuestion, changes: &Changes, replication: u64) -> String {
    let setups: Vec<Setup> = question.sides.iter().map(|side| question.setup_of(side)).collect();
    if question.sides.iter().all(|side| side.settings.is_empty()) {
        let more = [("-r", RUNS.to_string()), ("--timeline", "race.svg".to_owned())];
        return command_on_all("compare", &setups.iter().collect::<Vec<_>>(), changes, &more);
    }

    let mut commands = Vec::new();
    for (setup, side) in setups.iter().zip(&question.sides) {
        let own = Changes { settings: [changes.settings.as_slice(), &side.settings].concat(), axes: Vec::new() };
        commands.push(command("run", setup, &own, &[("--replication", replication.to_string())]));
    }
    commands.join("; ")
}
