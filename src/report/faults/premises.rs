//! What a search takes for granted. A verdict without a violation holds only under these premises.
//!
//! The search of `brooks explore` tries the possible orders of events, with as many faults as its `FaultBudget`
//! allows. A premise is something that the search does not question, such as "no agent crashes". A "protocol" is an
//! architecture whose agents react to messages and timers through handlers.

use serde_json::{Value, json};

use crate::engine::{Dist, Time};
use crate::report::listed;
use crate::simulation::Scenario;
use crate::simulation::explorer::{FaultBudget, has_letters, loses_messages};
use crate::spec::Spec;
use crate::team::{Agent, MessageOrder};

/// One premise, with the scenario key or the flag that changes it.
pub(super) struct Premise {
    key: &'static str,
    text: String,
}

impl Premise {
    fn new(key: &'static str, text: impl Into<String>) -> Premise {
        Premise { key, text: text.into() }
    }

    pub(super) fn to_json(&self) -> Value {
        json!({ "key": self.key, "text": self.text })
    }
}

/// Returns the line `Assumed: ...`, if there are premises.
pub(super) fn assumed_line(premises: &[Premise]) -> Option<String> {
    let parts: Vec<String> = premises.iter().map(|premise| format!("{} ({})", premise.text, premise.key)).collect();
    (!parts.is_empty()).then(|| format!("Assumed: {}.", parts.join("; ")))
}

/// Lists the premises of a search with this budget of faults.
pub(super) fn premises(scenario: &Scenario, faults: FaultBudget) -> Vec<Premise> {
    let spec = Spec::of(scenario);
    let network = &spec.rules.network;
    let is_protocol = is_protocol(scenario);
    let crashes = Crashes::new(scenario, faults);
    let mut premises = Vec::new();

    if crashes.some_recover {
        let recovery_details =
            if is_protocol { " with all that they knew, and get the messages that they missed" } else { "" };
        premises.push(Premise::new(crashes.key, format!("{} come back{recovery_details}", crashes.recovering())));
    } else if crashes.permanent.is_empty() {
        premises.push(Premise::new("--crashes", "no agent crashes"));
    }
    let has_permanent_crashes = !crashes.permanent.is_empty();
    // Without a budget for early time-outs, a timer fires only when nothing else can happen.
    let time_outs_fire_last = faults.early_time_outs == 0;
    if is_protocol && has_permanent_crashes && time_outs_fire_last {
        premises.push(Premise::new("--time-outs", "no time-out fires while an agent works or a message travels"));
    }
    if heals(scenario) {
        let key = if network.partitions.is_empty() { "network.cuts" } else { "network.partitions" };
        premises.push(Premise::new(key, "the network heals"));
    }
    if leases_expire(scenario, faults) {
        premises.push(Premise::new("team.profile.lease", "forgotten claims expire"));
    }

    let has_message_events = has_letters(scenario);
    if has_message_events {
        if !loses_messages(scenario) {
            premises.push(Premise::new("network.delivery", "lost messages are sent again"));
        } else if faults.lost_messages == 0 {
            premises.push(Premise::new("--lost", "the network drops no message by chance"));
        }
        if network.order != MessageOrder::None {
            premises.push(Premise::new("network.order", "each link keeps the order of its messages"));
        }
    }
    premises
}

/// Returns true if the agents of the scenario react to messages and timers through handlers.
pub(super) fn is_protocol(scenario: &Scenario) -> bool {
    scenario.architecture.spec().handlers.is_some()
}

/// Returns clauses for the verdict that say whether faults are temporary or permanent, such as "crashed agents recover"
/// or "agent 1 never recovers".
pub(super) fn describe_fault_durations(scenario: &Scenario, faults: FaultBudget) -> Vec<String> {
    let crashes = Crashes::new(scenario, faults);
    let mut clauses = Vec::new();

    match &crashes.permanent[..] {
        [] => {}
        [only] => clauses.push(format!("{only} never recovers")),
        all if all.len() == scenario.team.len() => clauses.push("crashed agents never recover".to_owned()),
        several => clauses.push(format!("{} never recover", listed(several))),
    }

    let mut temporary_faults = Vec::new();
    if heals(scenario) {
        temporary_faults.push("the network heals".to_owned());
    }
    if crashes.some_recover {
        temporary_faults.push(format!("{} recover", crashes.recovering()));
    }
    if !temporary_faults.is_empty() {
        // A protocol's timers wait for every other event, including the end of a fault.
        let deadline = if !is_protocol(scenario) {
            ""
        } else if faults.early_time_outs == 0 {
            " before any time-out"
        } else {
            " before any other time-out"
        };
        clauses.push(format!("{}{deadline}", listed(&temporary_faults)));
    }

    if leases_expire(scenario, faults) {
        clauses.push("forgotten claims expire".to_owned());
    }
    clauses
}

/// Returns true if at least one disruption of the network ends.
fn heals(scenario: &Scenario) -> bool {
    let network = &scenario.mechanisms.network;
    network.partitions.iter().any(|partition| partition.to < Time::MAX)
        || network.cuts.iter().any(|cut| cut.to < Time::MAX)
}

/// Returns true if agents may forget claims in this search, and at least one agent's claims have a lease.
fn leases_expire(scenario: &Scenario, faults: FaultBudget) -> bool {
    faults.forgotten_claims > 0 && scenario.team.iter().any(|agent| agent.profile.fallibility.lease.is_some())
}

/// Which crashes of a search are permanent. This covers the crashes that the search injects and those that the
/// scenario scripts.
struct Crashes<'a> {
    /// The agents that can crash for good.
    permanent: Vec<&'a str>,
    /// Whether there is an agent that can crash and recovers from every crash.
    some_recover: bool,
    /// The key in a scenario file that sets whether crashed agents recover.
    key: &'static str,
}

impl<'a> Crashes<'a> {
    fn new(scenario: &'a Scenario, faults: FaultBudget) -> Crashes<'a> {
        let spec = Spec::of(scenario);
        let key = if faults.crashes > 0 { "team.profile.recovery" } else { "failure.crashes" };
        let mut crashes = Crashes { permanent: Vec::new(), some_recover: false, key };

        for (number, agent) in (0..).zip(scenario.team.iter()) {
            let mut can_crash = faults.crashes > 0;
            let mut can_crash_for_good = can_crash && !recovers(agent);
            for scripted in spec.rules.crashes.iter().filter(|crash| crash.agent == number) {
                can_crash = true;
                can_crash_for_good |= match scripted.recovery {
                    Some(downtime) => downtime >= Time::MAX,
                    // A scripted crash without a time of recovery follows the agent's profile.
                    None => !recovers(agent),
                };
            }

            if can_crash_for_good {
                crashes.permanent.push(agent.name.as_str());
            } else if can_crash {
                crashes.some_recover = true;
            }
        }
        crashes
    }

    /// Returns the subject of a sentence about the agents that recover.
    fn recovering(&self) -> &'static str {
        if self.permanent.is_empty() { "crashed agents" } else { "other crashed agents" }
    }
}

/// Returns true unless the agent's profile sets an infinite time to recover from a crash.
fn recovers(agent: &Agent) -> bool {
    !matches!(agent.profile.fallibility.recovery, Dist::Constant(seconds) if seconds.is_infinite())
}
