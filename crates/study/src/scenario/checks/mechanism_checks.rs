//! Checks that the mechanisms of a scenario, such as its network or its hedging, fit its team and its architecture.
//!
//! Each key has been validated by itself before. These checks find the combinations that cannot be simulated.

use crate::architecture::agreement::participant::MOST_MEMBERS;
use crate::architecture::{Architecture, ProtocolSpec};
use crate::problem::Problems;
use crate::scenario::resolver::ScenarioDocument;
use crate::scenario::{sections::agreement, sections::quality};
use crate::spec::Pacing;
use crate::team::quality::{VerifiedAt, Verifier};
use crate::team::{
    Agent, BoardPlacement, Consistency, Fallibility, Knowledge, LockHeld, Locking, Mechanisms, Network, Partition,
    Profile, Reports, RunBy, SpreadOf, Topology,
};
use crate::workload::TaskGraph;

/// The largest team on a network that is not perfect. Such a network keeps state for each pair of agents.
const MAX_NETWORK_AGENTS: usize = 1_000;

/// The limit on tasks times agents, if each agent hears of each task in a separate message or keeps a copy of the
/// board.
const MAX_ANNOUNCED: u64 = 10_000_000;

/// Takes a problem: the path of the key, the message, and what is expected instead.
type Report<'a> = dyn FnMut(&str, String, &str) + 'a;

/// Checks that there are not too many messages to simulate, if every agent is told about every task. `name` is the name
/// of the architecture.
pub(in crate::scenario) fn announcements(
    rules: &Mechanisms,
    (tasks, agents): (usize, usize),
    (architecture, name): (&dyn Architecture, &str),
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    let path = if architecture.spec().handlers.is_some() {
        "architecture"
    } else if rules.knowledge != Knowledge::Shared {
        "knowledge"
    } else {
        return Ok(());
    };
    if tasks as u64 * agents as u64 <= MAX_ANNOUNCED {
        return Ok(());
    }

    let message = format!("under {name} messages tell each of {agents} agents of each of {tasks} tasks");
    let expected =
        format!("at most {MAX_ANNOUNCED} tasks times agents: fewer of them, or lead_dynamic with shared knowledge");
    Err(Problems::one(source.problem("workload-limit", path, message, &expected)))
}

/// Checks that link cuts and the placement of the board name agents of the team, and that a team with either is not too
/// large. A single agent needs no network, so it may name any agent.
pub(in crate::scenario) fn network_members(
    network: &Network,
    agents: usize,
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    let mut problems = Problems::default();
    let mut check = |path: String, agent: u32| {
        let (message, expected) = if agents > MAX_NETWORK_AGENTS {
            (format!("{agents} agents"), format!("at most {MAX_NETWORK_AGENTS} agents"))
        } else if agents > 1 && agent as usize >= agents {
            (format!("there is no agent {agent} in a team of {agents}"), "agents counted from 0".to_owned())
        } else {
            return;
        };
        problems.push(source.problem("combination", &path, message, &expected));
    };

    for (index, cut) in network.cuts.iter().enumerate() {
        let [one, other] = cut.between;
        check(format!("network.cuts[{index}].between"), one.max(other));
    }
    if let BoardPlacement::With(agent) = network.board {
        check("network.board.with".to_owned(), agent);
    }
    problems.or(())
}

/// Checks all mechanisms against the team and the architecture, and reports every problem.
pub(in crate::scenario) fn check(
    rules: &Mechanisms,
    pacing_and_consistency: (Pacing, Consistency),
    (team, graph): (&[Agent], &TaskGraph),
    (architecture, name): (&dyn Architecture, &str),
    source: ScenarioDocument<'_>,
) -> Result<(), Problems> {
    let mut problems = Problems::default();
    let mut report = |path: &str, message: String, expected: &str| {
        problems.push(source.problem("combination", path, message, expected));
    };

    check_network(&rules.network, team.len(), &mut report);
    check_knowledge(rules, team, (architecture, name), &mut report);
    check_hedging(rules, team, graph, &mut report);
    check_calls(rules, pacing_and_consistency, &mut report);
    agreement::check(rules, team, (architecture, name), &mut report);
    quality::check(rules, team, (architecture, name), &mut report);
    check_messages(rules, team, (architecture, name), &mut report);
    problems.or(())
}

/// Checks the partitions, the links and the size of a network against the size of the team.
fn check_network(network: &Network, agents: usize, report: &mut Report<'_>) {
    // One agent alone, such as the baseline of a speedup, needs no network.
    let is_member = |agent: u32| (agent as usize) < agents || agents == 1;
    for (index, Partition { groups, .. }) in network.partitions.iter().enumerate() {
        let path = format!("network.partitions[{index}].groups");
        if let Some(agent) = groups.iter().flatten().find(|&&agent| !is_member(agent)) {
            let message = format!("there is no agent {agent} in a team of {agents}");
            report(&path, message, "agents counted from 0");
        } else if agents > 1 && groups.iter().any(|group| group.len() == agents) {
            let message = "all agents are in one group, and nobody is cut off".to_owned();
            report(&path, message, "groups such as [[0], [1, 2]]");
        }
    }

    if let Topology::Explicit(links) = &network.topology
        && let Some((a, b)) = links.iter().find(|(a, b)| !is_member(*a) || !is_member(*b))
    {
        let message = format!("the link [{a}, {b}] leads out of a team of {agents}");
        report("network.topology", message, "agents counted from 0, or a topology for any size such as ring");
    }

    if network.is_described() && agents > MAX_NETWORK_AGENTS {
        let message = format!("{agents} agents");
        report("network", message, &format!("the perfect network, or at most {MAX_NETWORK_AGENTS} agents"));
    }
}

/// Checks that the agents can work with what they know of the task board.
fn check_knowledge(
    rules: &Mechanisms,
    team: &[Agent],
    (architecture, name): (&dyn Architecture, &str),
    report: &mut Report<'_>,
) {
    let hears_of_finished_tasks = reports_finished_tasks(&architecture.spec()) || team.len() == 1;
    if rules.knowledge == Knowledge::MessagesOnly && !hears_of_finished_tasks {
        let (message, expected) = unreported_tasks(name);
        report("knowledge", message, expected);
    }

    let has_learned_agent = team.iter().any(|agent| agent.profile.learned_policy.is_some());
    if rules.knowledge != Knowledge::Shared && has_learned_agent {
        let message = "a learned policy decides on what was recorded, not on a copy of the board".to_owned();
        report("knowledge", message, "shared, or a profile without behaviour");
    }
}

/// Checks that hedging, which starts a second attempt on a slow task, can ever finish that task sooner.
fn check_hedging(rules: &Mechanisms, team: &[Agent], graph: &TaskGraph, report: &mut Report<'_>) {
    let attempts_differ = !rules.crashes.is_empty() || team.iter().any(|agent| can_be_late(&agent.profile));
    if rules.failure.hedge.is_some() && !attempts_differ {
        let message =
            "a second attempt on a task takes as long as the first: the calls of this team have no noise".to_owned();
        let expected = match graph.script() {
            Some(script) if script.expected().is_some() => "hedge on the slow step instead, such as hedge: 10s",
            Some(_) => "variation.call, stall_rate or crash_rate in the profile",
            None if rules.agent_model.tool_loops().is_some() => "stall_rate or crash_rate in the profile",
            None => "variation.call, per: attempt, stall_rate or crash_rate in the profile",
        };
        report("failure.hedge", message, expected);
    }
}

/// Checks that the pacing leaves an agent free for a second attempt, and that locks cannot block a review.
fn check_calls(rules: &Mechanisms, (pacing, consistency): (Pacing, Consistency), report: &mut Report<'_>) {
    if rules.failure.hedge.is_some() && pacing != Pacing::Async {
        let message = "in rounds all calls begin together, and nobody is free for a second attempt".to_owned();
        report("failure.hedge", message, "pacing: async");
    }

    let waits_in_call = matches!(consistency, Consistency::Lock(Locking { held: LockHeld::Incremental { .. }, .. }));
    let is_reviewed = rules.quality.verification.is_some_and(|verification| {
        verification.at == VerifiedAt::Each && matches!(verification.by, Verifier::Peer | Verifier::Panel(_))
    });
    if waits_in_call && is_reviewed {
        let message = "a reply keeps its locks during its review, and the reviewers may wait for them".to_owned();
        report("verification.by", message, "self or lead, or a lock without \"acquire\"");
    }
}

/// Checks that message faults are set only where agents send messages, and that all members can take part in an
/// agreement.
fn check_messages(
    rules: &Mechanisms,
    team: &[Agent],
    (architecture, name): (&dyn Architecture, &str),
    report: &mut Report<'_>,
) {
    let spec = architecture.spec();

    let highest_rate =
        |rate: fn(&Fallibility) -> f64| team.iter().map(|agent| rate(&agent.profile.fallibility)).fold(0.0, f64::max);
    let omission = highest_rate(|faults| faults.omission);
    let equivocation = highest_rate(|faults| faults.equivocation);
    let has_handlers = spec.handlers.is_some();
    let gossips = matches!(rules.knowledge, Knowledge::Gossip { .. });
    if omission > 0.0 && !spec.sends_messages() && !gossips {
        let message = format!("\"omission\" is {omission}, but under {name} agents send no messages");
        report("team.profile.omission", message, "an architecture with messages, such as consensus, or 0");
    }
    if equivocation > 0.0 && !has_handlers {
        let message = format!("\"equivocation\" is {equivocation}, but under {name} messages carry no values");
        report("team.profile.equivocation", message, "an architecture with votes, such as consensus, or 0");
    }

    if name == "consensus" && team.len() > MOST_MEMBERS {
        let message = format!("{} agents, and an agreement has at most {MOST_MEMBERS} members", team.len());
        report("team.agents", message, "fewer agents, or another architecture");
    }
    let learned_agent = team.iter().find(|agent| agent.profile.learned_policy.is_some());
    if let (Some(agent), Some(RunBy::Agents)) = (learned_agent, spec.handlers) {
        let message = format!("\"{}\" follows recorded calls, and answers no messages of {name}", agent.name);
        let expected = format!("--set architecture.{name}.run_by=harness, or a profile without behaviour");
        report("architecture", message, &expected);
    }
}

/// Returns true if one attempt on a task can take longer than another.
fn can_be_late(profile: &Profile) -> bool {
    let faults = &profile.fallibility;
    profile.variation.call > 0.0
        || profile.spread == SpreadOf::Attempt
        || faults.stall_rate > 0.0
        || faults.crash_rate > 0.0
        || profile.learned_policy.is_some()
}

/// Returns true if the protocol sends messages that tell agents which tasks are finished.
pub(in crate::scenario) fn reports_finished_tasks(spec: &ProtocolSpec) -> bool {
    spec.informs || spec.reports == Reports::Team
}

/// Returns why a protocol that does not report finished tasks cannot run on messages alone, and what is expected.
pub(in crate::scenario) fn unreported_tasks(protocol: &str) -> (String, &'static str) {
    let message = format!("under {protocol} no message reports finished tasks, so agents would wait forever");
    (message, "self_claim with announce: everybody, lead_dynamic, or another knowledge")
}
