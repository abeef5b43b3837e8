//! L4: one run: a valid scenario in, entries out. Total: a run ends with an [`Ending`](crate::record::Ending), never
//! with an error and never in a panic.
//!
//! | file | mechanism | state |
//! |---|---|---|
//! | `simulator` | the simulator and its state | |
//! | `run_async`, `run_rounds` | the loop | the clock, the queue |
//! | `decide`, `start` | decisions, calls that begin | `state/wait_sets`, `state/step` |
//! | `batch` | the tasks of a call | |
//! | `reading` | input tokens: what an agent knows | `state/knowledge` |
//! | `random_effects` | variation of latency | |
//! | `provider` | rate limits, failures and retries of calls | `state/provider` |
//! | `resources` | queues and service after a call | `state/servers` |
//! | `commit`, `attempt` | replies that arrive: accepted or rejected | the board |
//! | `consistency` | concurrent writes: one file a policy | `state/contents`, `state/locks` |
//! | `faults`, `audit` | failures, and work that has to reopen | `state/faults` |
//! | `arrivals` | tasks that the harness assigns when they arrive | `state/queues` |
//! | `discovery` | tasks and dependencies that are found during the run | `state/discoveries` |
//! | `failure` | detection of crashes, and the reactions to them | `state/failures` |
//! | `messages` | assignments and reports | inboxes |
//! | `message_faults` | omission, equivocation | none |
//! | `network` | delay, loss, repetition and order of messages | `state/transit` |
//! | `knowledge` | copies of the board | `state/known_boards` |
//! | `handlers` | protocols that handle messages | `state/protocol` |
//! | `abort` | steps that are ended from outside | |
//! | `panels` | calls of several agents on the work of one | `state/panels` |
//! | `quality` | spread of errors, verification | `state/quality` |
//! | `agreement` | several answers to one task | `state/agreement` |
//! | `waiting` | causes of waiting | `state/waits` |
//! | `timers` | releases, leases, recoveries; the end of a run | |
//! | `learned` | agents with a learned policy | `learned/learned_state` |
//! | `explorer` | all orders of commits of a small scenario | |
//! | `features`, `prepare`, `compiled_profile` | compilation of a scenario | |

mod abort;
mod agreement;
mod arrivals;
mod attempt;
mod audit;
mod batch;
mod commands;
mod commit;
mod compat;
mod compiled_profile;
mod consistency;
mod decide;
mod delivery;
mod discovery;
pub mod explorer;
mod failure;
mod faults;
mod features;
mod handlers;
mod knowledge;
mod learned;
mod message_faults;
mod messages;
mod network;
mod panels;
mod prepare;
mod provider;
mod quality;
mod random_effects;
mod reading;
mod redraw;
mod resources;
mod run_async;
mod run_rounds;
pub mod scenario;
mod simulator;
mod start;
mod state;
mod timers;
#[path = "mechanisms/tool_loop/mod.rs"]
mod tool_loop;
mod waiting;

pub use scenario::{DependencyCheck, GraphSource, Limits, Pacing, Scenario};
pub use simulator::Simulator;

use crate::record::{Metrics, Stats};

/// Runs one replication of a scenario under its own architecture and returns its metrics.
pub fn simulate(scenario: &Scenario, replication: u64) -> Metrics {
    let scenario = &*scenario.of_replication(replication);
    let mut stats = Stats::new(scenario.team_prices());
    Simulator::new(scenario).run(&*scenario.architecture, replication, &mut stats);
    stats.metrics()
}
