//! Random numbers in custom protocols: seeded in runs, branched by the explorer.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering};

use brooks::internal::architecture::{
    AgentContext, AgentEvent, AgentRandom, Hosted, Protocol, ProtocolResult, Registry,
};
use brooks::internal::engine::Time;
use brooks::internal::experiment::LoggedRun;
use brooks::internal::report::narrative::narrate::narrate;
use brooks::internal::scenario::{ScenarioFile, library::no_files};
use brooks::internal::simulation::Scenario;
use brooks::internal::simulation::explorer::{ExplorationBounds, explore};

/// Every agent rolls at the start and again on an instant timer. The first one then does the work.
struct Dice {
    roll: fn(&mut AgentRandom) -> u32,
    forbidden: Vec<Vec<u32>>,
}

impl Protocol for Dice {
    type State = Vec<u32>;
    type Message = u32;

    fn start(&self, cx: &mut AgentContext<'_, u32>) -> ProtocolResult<Vec<u32>> {
        cx.set_timer(Time::ZERO, 0);
        Ok(vec![(self.roll)(cx.random())])
    }

    fn on(&self, rolls: &mut Vec<u32>, event: AgentEvent<u32>, cx: &mut AgentContext<'_, u32>) -> ProtocolResult {
        if event == AgentEvent::Timer(0) {
            rolls.push((self.roll)(cx.random()));
            if cx.me().get() == 0 {
                cx.tasks().iter().for_each(|&task| cx.work(task));
            }
        }
        Ok(())
    }

    fn invariant(&self, rolls: &[&Vec<u32>]) -> ProtocolResult {
        let is_forbidden = rolls.iter().copied().eq(&self.forbidden);
        let is_open = self.forbidden.is_empty() && rolls.iter().all(|it| it.len() == 2 && it[0] >= 100);
        if is_forbidden || is_open { Err(format!("rolled {rolls:?}").into()) } else { Ok(()) }
    }
}

fn dice(roll: fn(&mut AgentRandom) -> u32, forbidden: &[[u32; 2]]) -> ProtocolResult<Scenario> {
    let mut registry = Registry::default();
    let forbidden = forbidden.iter().map(|it| it.to_vec()).collect::<Vec<_>>();
    registry.register("dice", move |_| Ok(Hosted::new(Dice { roll, forbidden: forbidden.clone() })))?;
    let settings = [("architecture", "dice"), ("team.agents", "2")].map(|(path, value)| (path.into(), value.into()));
    Ok(ScenarioFile::open_with("lessons/network", &no_files(), registry)?.with(&settings)?.scenario()?)
}

/// Returns the narration of the counterexample, or an empty text.
fn counterexample(scenario: &Scenario) -> ProtocolResult<String> {
    let found = explore(scenario, &ExplorationBounds::of(scenario), &mut |_| ())?.violation;
    let run = found.map(|violation| LoggedRun::counterexample(scenario, &violation));
    Ok(run.map_or_default(|run| narrate(&run.facts, &run.log)))
}

#[test]
fn protocol_random_draws_are_distinct_but_reproducible() -> ProtocolResult {
    // Rolls of 100 or more break the invariant, which reports them.
    let scenario = dice(|random| 100 + random.below(1_000_000), &[])?;
    let rolls = |replication| LoggedRun::simulate(&scenario, replication).log.protocol_violation().map(str::to_owned);
    assert_eq!(rolls(0), rolls(0));
    let text: String = (0..5).filter_map(rolls).collect();
    let numbers: BTreeSet<&str> = text.split(|c: char| !c.is_ascii_digit()).filter(|it| !it.is_empty()).collect();
    assert_eq!(numbers.len(), 5 * 2 * 2, "{text}");
    Ok(())
}

#[test]
#[ignore = "left to CI: an exhaustive search"]
fn explorer_reaches_every_combination_of_outcomes() -> ProtocolResult {
    for code in 0..81 {
        let rolls = [[code % 3, code / 3 % 3], [code / 9 % 3, code / 27]];
        let story = counterexample(&dice(|random| random.below(3), &rolls)?)?;
        assert!(story.ends_with(&format!("rolled {rolls:?}\n")), "{story}");
        assert!(story.contains(&format!("agent 2  draws {} from 0 to 2", rolls[1][1])), "{story}");
    }
    assert_eq!(counterexample(&dice(|random| random.below(3), &[[3, 0], [0, 0]])?)?, "");
    let coin = dice(|random| (random.fraction() < 0.01).into(), &[[1, 0], [0, 1]])?;
    assert!(counterexample(&coin)?.contains("draws a fraction near 0"));
    Ok(())
}

#[test]
fn explorer_reports_a_protocol_that_is_nondeterministic_or_draws_too_many_random_values() -> ProtocolResult {
    static CALLS: AtomicU32 = AtomicU32::new(0);
    let error = |roll| counterexample(&dice(roll, &[[9, 9]])?);
    let hidden = error(|_| (CALLS.fetch_add(1, Ordering::Relaxed) == 5).into())?;
    assert!(hidden.contains("agent 1 failed at the start: it answered the same event in two ways"), "{hidden}");
    assert!(error(|random| random.below(5_000))?.contains("a random draw has 5000 outcomes"));
    let redraws = error(|random| (0..999).all(|_| random.below(2) == 0).into())?;
    assert!(redraws.contains("more than 32 random draws in one event"), "{redraws}");
    Ok(())
}
