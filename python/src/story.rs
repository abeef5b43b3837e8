//! Narrated runs and exploration.

use brooks::internal::experiment::LoggedRun;
use brooks::internal::record::{Ending, Entry};
use brooks::internal::report::SpaceTime;
use brooks::internal::report::faults::explore::ExplorationReport;
use brooks::internal::report::narrative::narrate;
use brooks::internal::report::runs::witness;
use brooks::internal::simulation::explorer::{self, ExplorationBounds, Property};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;

use crate::scenario::Scenario;

/// The fields of a `brooks.Story`: text, diagram, failure, and whether the failure is a protocol violation.
type Story = (String, String, Option<String>, bool);
/// Time in seconds, agent, and the named values of the agent's state.
type AgentState = (f64, u32, Vec<(String, String)>);

fn story(
    scenario: &brooks::internal::simulation::Scenario,
    run: &LoggedRun,
    failure: Option<String>,
    clocks: bool,
) -> Story {
    let diagram = SpaceTime::new(scenario, &run.facts, &run.log).with_clocks(clocks);
    let svg = failure.as_ref().map_or(diagram, |failure| diagram.with_verdict(failure)).to_svg();
    (narrate::narrate(&run.facts, &run.log), svg, failure, run.log.protocol_violation().is_some())
}

/// Returns the protocol's description of an agent's state at each change: seconds, agent, and names with values.
#[pyfunction]
pub(crate) fn agent_states(py: Python<'_>, loaded: &Scenario, replication: u64) -> PyResult<Vec<AgentState>> {
    let scenario = loaded.file().scenario().map_err(|problems| loaded.problem(py, &problems))?;
    let run = py.detach(|| LoggedRun::inspect(&scenario, replication));
    loaded.protocols().clear_failure(py)?;
    let changes = run.log.statuses().iter();
    Ok(changes.map(|change| (change.at.as_secs(), change.agent.get(), change.status.protocol.clone())).collect())
}

/// Narrates one run.
#[pyfunction]
pub(crate) fn narrate_run(py: Python<'_>, loaded: &Scenario, replication: u64, clocks: bool) -> PyResult<Story> {
    let scenario = loaded.file().scenario().map_err(|problems| loaded.problem(py, &problems))?;
    let run = py.detach(|| LoggedRun::simulate(&scenario, replication));
    loaded.protocols().clear_failure(py)?;

    let incomplete = run.log.entries.iter().find_map(|entry| match *entry {
        Entry::End(ending, _) if ending != Ending::Completed => Some(witness::cause(&run.facts, &run.log, ending)),
        _ => None,
    });
    let failure = run.log.protocol_violation().map(str::to_owned).or(incomplete);
    Ok(story(&scenario, &run.for_drawing(&scenario, replication), failure, clocks))
}

fn property(name: &str) -> PyResult<Property> {
    Property::from_name(name).ok_or_else(|| {
        let known = Property::ALL.map(Property::name).join(", ");
        PyValueError::new_err(format!("properties: {name:?} is unknown; expected some of {known}"))
    })
}

/// Explores a scenario. Returns the fields of a `brooks.Exploration`.
#[pyfunction]
#[pyo3(signature = (loaded, faults, states, clocks, properties = None))]
pub(crate) fn explore(
    py: Python<'_>,
    loaded: &Scenario,
    faults: (Option<u32>, Option<u32>, Option<u32>),
    states: usize,
    clocks: bool,
    properties: Option<Vec<String>>,
) -> PyResult<(String, usize, bool, Option<Story>)> {
    let scenario = loaded.file().scenario().map_err(|problems| loaded.problem(py, &problems))?;
    let mut bounds = ExplorationBounds { states, ..ExplorationBounds::of(&scenario) };
    if let Some(names) = properties {
        bounds.excluded = names.iter().map(|name| property(name)).collect::<PyResult<_>>()?;
    }

    let budget = &mut bounds.faults;
    let (crashes, lost, time_outs) = faults;
    budget.crashes = crashes.unwrap_or(budget.crashes);
    budget.lost_messages = lost.unwrap_or(budget.lost_messages);
    budget.early_time_outs = time_outs.unwrap_or(budget.early_time_outs);
    if lost > Some(0) && !explorer::loses_messages(&scenario) {
        return Err(PyValueError::new_err("lost: this network resends; set network.delivery to at_most_once"));
    }

    let explored = py.detach(|| explorer::explore(&scenario, &bounds, &mut |_| ()));
    let exploration = explored.map_err(|refused| PyValueError::new_err(refused.to_string()))?;
    let run =
        exploration.violation.as_ref().map(|violation| py.detach(|| LoggedRun::counterexample(&scenario, violation)));
    loaded.protocols().clear_failure(py)?;

    let report =
        ExplorationReport { scenario: &scenario, bounds: &bounds, exploration: &exploration, story: "", command: "" };
    let protocol_verdict = run.as_ref().and_then(|run| run.log.protocol_violation());
    let verdict = protocol_verdict.map_or_else(|| report.answer_with(run.as_ref()), str::to_owned);
    let counterexample = run.map(|run| story(&scenario, &run, Some(verdict.clone()), clocks));
    let passed = counterexample.is_none() && exploration.bound.is_none();
    Ok((verdict, exploration.states, passed, counterexample))
}
