//! How agents coordinate (layer 3 in `docs/reference/ARCHITECTURE.md`).
//!
//! An architecture is a coordination protocol: a pure function from what an agent sees to what it does. The harness is
//! the ordinary code around the agents, which acts without model calls.
//!
//! A built-in protocol consists of a file and a row in [`ARCHITECTURES`]. Another crate can implement [`Architecture`],
//! or [`Protocol`] if it needs its own state and messages, and add the result to a [`Registry`].

pub mod agreement;
pub mod assignment;
mod consensus;
mod contract_net;
mod custom;
mod debate;
pub mod dispatcher;
mod fault;
pub mod heft;
mod hierarchical;
mod hybrid;
mod label;
mod lead_assigned;
mod lead_dynamic;
mod open_registry;
mod organisations;
mod pipeline;
mod preassigned;
mod preassigned_lead;
mod presentation;
mod registry;
mod self_claim;
mod single_writer;
mod solo;
mod teaching;
mod waves;
mod work_stealing;

pub use consensus::{AgreementProtocol, Consensus};
pub use contract_net::ContractNet;
pub use custom::{AgentContext, AgentEvent, AgentRandom, Hosted, Parameters, Protocol, ProtocolResult};
pub use debate::Debate;
pub use dispatcher::Dispatcher;
pub use fault::ProtocolFault;
pub use hierarchical::Hierarchical;
pub use hybrid::Hybrid;
pub use label::ArchitectureLabel;
pub use lead_assigned::LeadAssigned;
pub use lead_dynamic::LeadDynamic;
pub use open_registry::Registry;
pub use organisations::appearance;
pub use organisations::{ORGANISATIONS, Organisation, names, organisation, protocol};
pub use pipeline::Pipeline;
pub use preassigned::Preassigned;
pub use preassigned_lead::PreassignedLead;
pub use presentation::Appearance;
pub use registry::{ARCHITECTURES, ArchitectureEntry, Choices, Parameter, find};
pub use self_claim::{Pick, SelfClaim};
pub use single_writer::SingleWriter;
pub use solo::Solo;
pub use teaching::{TEACHING_PROTOCOLS, TeachingParameter, TeachingProtocol, WAITS_FOR};
pub use waves::Waves;
pub use work_stealing::WorkStealing;

use crate::engine::Stream;
use crate::team::{
    Action, AssignmentRule, Claims, History, LocalState, Outbox, ProtocolEvent, ProtocolMessage, ReplicaLog, Reports,
    RunBy, View,
};

/// A coordination protocol.
pub trait Architecture: Sync + Send {
    /// Returns the next action of `view.me()`, given the view. Pure: same view and draws, same action.
    ///
    /// A waiting agent is asked again later. The protocol object itself remembers nothing between calls: all memory is
    /// on the task board, in an inbox, or in the agent's `LocalState`.
    fn decide(&self, view: &View<'_>, rng: &mut Stream) -> Action;

    /// Handles an event: changes the local state of the agent, and answers with commands. Called only if the
    /// specification has handlers. `view` shows the local state before the event.
    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        let _ = (view, local, event, out);
    }

    /// Returns the rules under which the team works. The default describes a team of equals.
    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec::default()
    }

    /// Describes a message or timer for narration and diagrams, such as "prepare, ballot 3". `None` selects a
    /// generic description.
    fn describe(&self, message: &ProtocolMessage) -> Option<String> {
        let _ = message;
        None
    }

    /// Describes the state of `view.me()` as names and values, such as `("term", "3")`, for `--step` and the
    /// playground.
    fn describe_state(&self, view: &View<'_>) -> Vec<(String, String)> {
        let _ = view;
        Vec::new()
    }

    /// Returns the reads and writes that `view.me()` has observed. Only [`Hosted`] overrides this.
    #[doc(hidden)]
    fn history(&self, view: &View<'_>) -> Option<History> {
        let _ = view;
        None
    }

    /// Returns the copy of a replicated log that `view.me()` holds. Only [`Hosted`] overrides this.
    #[doc(hidden)]
    fn replica_log(&self, view: &View<'_>) -> Option<ReplicaLog> {
        let _ = view;
        None
    }

    /// Checks the protocol's own invariants after a handler has run, and describes the first one that is broken.
    /// `locals` holds the state of every agent.
    fn violation(&self, view: &View<'_>, locals: &[LocalState]) -> Option<String> {
        let _ = (view, locals);
        None
    }

    /// Returns the name of a parameter and the smallest team size that its value needs. For example, `("failing", 4)`
    /// means that the parameter `failing` refers to agent 4. Returns `None` if any team size will do.
    #[doc(hidden)]
    fn required_agents(&self) -> Option<(&'static str, u32)> {
        None
    }

    /// Like [`violation`](Self::violation), but distinguishes a broken invariant from other faults. The simulator calls
    /// this one.
    #[doc(hidden)]
    fn fault(&self, view: &View<'_>, locals: &[LocalState]) -> Option<ProtocolFault> {
        self.violation(view, locals).map(ProtocolFault::Other)
    }

    /// Returns true if, in a team, an agent that waits for a ready task only starts one that it owns. The simulator
    /// then wakes only the owner of a task that becomes ready. Only built-in protocols override this.
    #[doc(hidden)]
    fn waits_for_own_tasks(&self) -> bool {
        false
    }

    /// Returns true if equal agents on equal tasks get the same figures whichever simultaneous reply arrives first, and
    /// the protocol draws no random numbers. Only built-in protocols override this.
    #[doc(hidden)]
    fn is_indifferent_to_order(&self) -> bool {
        false
    }
}

/// Properties of a protocol besides its decisions, for the simulator.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent of each other")]
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ProtocolSpec {
    /// Agent 0 is the lead, unless it is alone.
    pub has_lead: bool,
    /// The rule by which the harness assigns all tasks, before the start or as they arrive; `None` if it assigns none.
    pub assigned: Option<AssignmentRule>,
    /// When an agent's claim on an unowned task is granted: at its decision, or when its reply arrives.
    pub claims: Claims,
    /// Recipients of the report that work is done.
    pub reports: Reports,
    /// A task whose attempt was rejected goes back to the lead, which gives it to another free worker first.
    pub returns_rejected: bool,
    /// If the team has only one agent, that agent owns all tasks from the start, because no lead can assign them.
    pub owns_all_alone: bool,
    /// Who runs the message handlers; `None` if the protocol has no handlers.
    pub handlers: Option<RunBy>,
    /// The protocol's messages tell each agent all that it needs to know about finished tasks. The protocol therefore
    /// works even if agents cannot read the board.
    pub informs: bool,
    /// A call that reads messages waits until a message from every other agent has arrived. Duplicates are dropped.
    pub reads_together: bool,
    /// Agent 0 works alone, whatever the size of the team.
    pub alone: bool,
    /// Tasks belong to agents by a rule, so an idle agent does not take another agent's task.
    pub keeps_owners: bool,
}

impl ProtocolSpec {
    /// Returns true if the agents of the protocol write messages to each other.
    pub fn sends_messages(&self) -> bool {
        self.handlers.is_some() || self.has_lead || self.reports != Reports::Nobody
    }
}
