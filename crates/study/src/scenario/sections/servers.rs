//! Reads, writes and checks the key `servers`, which lists the model servers that calls share.

use std::collections::BTreeSet;

use crate::problem::{Problems, one_line, yaml};
use crate::scaling::shared_server::SharedServer;
use crate::scenario::key::{Expects, Section, key, section};
use crate::scenario::keys::profile::{CONTENTION, SLOTS};
use crate::scenario::resolver::ScenarioDocument;
use crate::scenario::syntax::node::{Node, quoted};
use crate::scenario::workflow::runs::RecordedRuns;
use crate::simulation::Scenario;
use crate::team::{Consistency, LockHeld, Mechanisms, ServerSpec};

/// The largest number of model or profile names that an error message lists.
const MAX_LISTED_NAMES: usize = 12;
pub(in crate::scenario) const SERVERS: Expects = Expects::ListOf(&Expects::Section(&SERVER));

static SERVER: Section = section(
    "Server of a model, such as Ollama, llama.cpp or vLLM. Its calls slow each other down.",
    &[
        key("model", Expects::Text, "any", "Profile, or in a workflow the model, whose calls it serves; or any."),
        SLOTS,
        CONTENTION,
    ],
);

/// Returns the servers of a document. It need not have been validated: an unusable value counts as absent.
pub(in crate::scenario) fn read(root: &Node) -> Vec<ServerSpec> {
    root.key("servers").map_or(&[][..], Node::items).iter().map(read_server).collect()
}

fn read_server(node: &Node) -> ServerSpec {
    let slots = node.key("slots").and_then(Node::whole).and_then(|slots| u32::try_from(slots).ok());
    let contention = node.key("contention").and_then(Node::number).filter(|value| (0.0..=1.0).contains(value));
    ServerSpec {
        model: node.key("model").and_then(Node::text).filter(|&model| model != "any").map(ToOwned::to_owned),
        server: SharedServer { slots: slots.filter(|&slots| slots > 0), contention: contention.unwrap_or(0.0) },
    }
}

/// Returns the value of `servers` as YAML on one line.
pub fn servers_text(servers: &[ServerSpec]) -> String {
    format!("[{}]", servers.iter().map(server_text).collect::<Vec<_>>().join(", "))
}

fn server_text(ServerSpec { model, server }: &ServerSpec) -> String {
    let mut fields = Vec::new();
    if let Some(model) = model.as_deref() {
        fields.push(format!("model: {}", yaml::quoted(model)));
    }
    if let Some(slots) = server.slots {
        fields.push(format!("slots: {slots}"));
    }
    // With one slot no calls overlap, so the contention is left out.
    if server.slots != Some(1) {
        fields.push(format!("contention: {}", server.contention));
    }
    format!("{{{}}}", fields.join(", "))
}

/// Returns the servers that profiles bring. `profiles` are the names of all profiles in use, each with its server.
pub(in crate::scenario) fn of_profiles(profiles: &[(&str, Option<SharedServer>)]) -> Vec<ServerSpec> {
    let has_one_name = profiles.windows(2).all(|pair| pair[0].0 == pair[1].0);
    let mut servers: Vec<ServerSpec> = Vec::new();
    for &(name, server) in profiles {
        let Some(server) = server else { continue };
        let model = (!has_one_name).then(|| name.to_owned());
        if servers.iter().all(|earlier| earlier.model != model) {
            servers.push(ServerSpec { model, server });
        }
    }
    servers
}

/// Checks that the calls of this scenario can go through the servers that its profiles bring.
pub(in crate::scenario) fn check_of_profiles(
    rules: &Mechanisms,
    scenario: &Scenario,
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    if rules.servers.is_empty() {
        return Ok(());
    }
    let Some((what, instead)) = find_unsupported_feature(rules, scenario) else { return Ok(()) };

    let message = format!("the server of a profile cannot be simulated together with {what}");
    let expected = format!("{instead}, or servers: [] to give each call its time alone");
    Err(Problems::one(source.problem("combination", "team", message, &expected)))
}

/// Checks that each server has a model of its own, and that the calls of this scenario can go through it.
pub(in crate::scenario) fn check(
    rules: &Mechanisms,
    scenario: &Scenario,
    recorded: Option<&RecordedRuns>,
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    if rules.servers.is_empty() {
        return Ok(());
    }

    let mut problems = Problems::default();
    let known = servable_names(rules, scenario, recorded);
    let is_workflow = scenario.graph.script().is_some();
    let missing_message = if is_workflow { "no call uses the model" } else { "no agent has the profile" };

    for (index, ServerSpec { model, .. }) in rules.servers.iter().enumerate() {
        let path = format!("servers[{index}]");
        let name = quoted(model.as_deref().unwrap_or("any"));
        if rules.servers[..index].iter().any(|earlier| earlier.model == *model) {
            let message = format!("an earlier server already takes the calls of {name}");
            problems.push(source.problem("combination", &path, message, "one server for each model"));
        } else if model.as_deref().is_some_and(|model| !known.contains(model)) {
            let names =
                ["any"].iter().chain(known.iter().take(MAX_LISTED_NAMES)).copied().collect::<Vec<_>>().join(", ");
            let path = format!("{path}.model");
            let message = format!("{missing_message} {name}");
            problems.push(source.problem("combination", &path, message, &one_line(&names)));
        }
    }

    if let Some((what, instead)) = find_unsupported_feature(rules, scenario) {
        let message = format!("a shared server cannot be simulated together with {what}");
        problems.push(source.problem("combination", "servers", message, &format!("{instead}, or servers: []")));
    }
    problems.or(())
}

/// Returns the names that the `model` of a server may have: the models of a workflow, or else the team's profiles.
fn servable_names<'a>(
    rules: &'a Mechanisms,
    scenario: &'a Scenario,
    recorded: Option<&'a RecordedRuns>,
) -> BTreeSet<&'a str> {
    if let Some(script) = scenario.graph.script() {
        // The server of a recorded model stays valid even if the scenario moves all its calls to another model.
        let recorded_models = recorded.into_iter().flat_map(RecordedRuns::models);
        return script.models.iter().map(String::as_str).chain(recorded_models).collect();
    }
    let profiles = scenario.team.iter().map(|agent| &agent.profile).chain(&rules.hard_tasks.stronger);
    profiles.map(|profile| &*profile.name).collect()
}

/// Returns a part of the scenario that splits a call or needs its duration in advance, and what to use instead.
fn find_unsupported_feature(rules: &Mechanisms, scenario: &Scenario) -> Option<(&'static str, &'static str)> {
    if rules.agent_model.tool_loops().is_some() {
        return Some(("coding agents, whose calls are not simulated one by one", "a profile without tool_loop"));
    }
    if scenario.team.iter().any(|agent| agent.profile.learned_policy.is_some()) {
        return Some(("learned agents, whose recorded times include any sharing", "a profile without behaviour"));
    }
    if scenario.resources.iter().any(|resource| resource.service.is_none()) {
        return Some(("a resource that limits concurrent calls", "the slots of the server in its place"));
    }

    if scenario.team.iter().any(|agent| agent.profile.conflict_cost.is_some()) {
        return Some(("repairs of a call", "a profile without conflict_cost"));
    }

    match scenario.consistency {
        Consistency::Lock(locking) if locking.held != LockHeld::Call => {
            Some(("locks that are taken during a call", "consistency: lock"))
        }
        Consistency::Advisory { .. } => Some(("repairs of a call", "consistency: optimistic")),
        _ => None,
    }
}
