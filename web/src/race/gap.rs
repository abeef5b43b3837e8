//! Why one team of a race is slower: the gap with one agent each, and what the team adds.

use brooks::internal::commands::{Entrant, RaceRuns, faster_of, gap_json};
use brooks::internal::experiment::causes::Subject;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::question::RaceQuestion;
use crate::race::sides::{Side, Sides};
use crate::run::check_size;

/// The ratio of two mean times is uncertain by about 15 % after the 60 runs of a race, and by 5 % after this many.
const MOST_RUNS: u64 = 600;
/// The model calls of both teams together that the runs may take, unless the race itself took more.
const CALL_BUDGET: u64 = 40_000;

/// Divides the gap over more runs than the race shows. A recording cannot be run again, and a tie has no gap.
pub(crate) fn answer(question: &RaceQuestion, attached: &[u8]) -> Result<Value, Failure> {
    let sides = Sides::new(question, attached)?.all;
    let [Side::Simulated(first), Side::Simulated(second)] = sides.as_slice() else {
        return Ok(json!({ "gap": null }));
    };

    let mut entrants = Vec::new();
    for file in [first, second] {
        let scenario = file.scenario()?;
        check_size(&scenario)?;
        entrants.push(Entrant::new("", scenario));
    }
    let race = RaceRuns::new(entrants, RaceRuns::MOST_RUNS);
    if race.tally().is_some_and(|tally| tally.is_tied) {
        return Ok(json!({ "gap": null }));
    }

    let calls: u64 = race.teams().flat_map(|(_, runs)| runs).map(|run| u64::from(run.llm_calls)).sum();
    let affordable_runs = CALL_BUDGET * race.count() / calls.max(1);
    let runs = affordable_runs.clamp(race.count(), MOST_RUNS);

    let teams = [Subject::of(first, &[]), Subject::of(second, &[])];
    let gap = gap_json(teams, ["A", "B"], runs);
    let has_winner = gap["factor"].as_f64().is_some_and(|factor| faster_of([1.0, factor]).is_some());
    Ok(json!({ "gap": has_winner.then_some(gap) }))
}
