//! The simulator: a loop over one queue of events.

use std::sync::Arc;

use crate::architecture::Architecture;
use crate::architecture::assignment::Assigner;
use crate::engine::Samplers;
use crate::engine::rng::KeySource;
use crate::record::{Ending, Observer};
use crate::simulation::context::Context;
use crate::simulation::event::Event;
use crate::simulation::mechanisms::Mechanisms;
use crate::simulation::model::Model;
use crate::simulation::pacing::{self, Pacer};
use crate::simulation::scenario::Scenario;
use crate::simulation::world::World;
use crate::simulation::{fingerprint, invariants, lifecycle};
use crate::team::{AssignmentRule, common_files};
use crate::workload::TaskGraph;

/// Runs replications of one scenario. After the first few it allocates nothing.
#[derive(Clone)]
pub struct Simulator<'s> {
    model: Model<'s>,
    state: State,
    key_source: KeySource,
    assigner: Assigner,
    /// The number of artifacts, including files of no task that learned agents write.
    artifacts: usize,
}

/// Everything that a run changes. A clone is a snapshot.
#[derive(Clone)]
pub(super) struct State {
    pub(super) world: World,
    pub(super) mechanisms: Mechanisms,
    pub(super) pacing: Pacer,
}

impl State {
    /// Appends what decides the future of the run, apart from the agenda and the network.
    pub(super) fn fingerprint(&self, model: &Model<'_>, key: &mut Vec<u64>) {
        key.push(u64::from(self.pacing.is_in_round()));
        fingerprint::write(model, &self.world, &self.mechanisms, key);
    }
}

impl<'s> Simulator<'s> {
    /// Compiles a scenario.
    pub fn new(scenario: &'s Scenario) -> Simulator<'s> {
        Simulator::with_samplers(scenario, &Samplers::default())
    }

    /// Compiles a scenario, reusing samplers that other scenarios have built.
    pub fn with_samplers(scenario: &'s Scenario, samplers: &Samplers) -> Simulator<'s> {
        let model = Model::new(scenario, samplers);
        let (mut world, mut assigner) = (World::new(&model), Assigner::default());
        world.deal(&model, &mut assigner);
        let mut mechanisms = Mechanisms::new(&model, &world, samplers);
        mechanisms.coordination.on_deal(&world);
        let state = State { world, mechanisms, pacing: Pacer::default() };
        let artifacts = scenario.graph.artifacts().len() + common_files(model.team());
        Simulator { model, state, key_source: KeySource::new(scenario.seed), assigner, artifacts }
    }

    /// Replaces the work with a graph that differs only in sizes and recorded costs, without allocating. `graph`
    /// receives the previous work. Returns false and changes nothing if the structure differs.
    pub fn redraw(&mut self, graph: &mut Arc<TaskGraph>) -> bool {
        let world = &mut self.state.world;
        if !world.team.graph.has_same_structure(graph) {
            return false;
        }
        self.model.resize(graph);
        Arc::make_mut(&mut world.team.expected).resize(graph);
        std::mem::swap(&mut world.team.graph, graph);
        // The other rules ignore sizes.
        if matches!(self.model.spec().assigned, Some(AssignmentRule::Lpt | AssignmentRule::Heft)) {
            world.deal(&self.model, &mut self.assigner);
            self.state.mechanisms.coordination.on_deal(world);
        }
        true
    }

    /// Runs one replication and sends its entries to `observer`. A replication gives the same entries whatever ran
    /// before it. `architecture` must have the same specification as the scenario's.
    pub fn run<A: Architecture + ?Sized, O: Observer>(
        &mut self,
        architecture: &A,
        replication: u64,
        observer: &mut O,
    ) -> Ending {
        self.run_to_end(&super::compat::Borrowed(architecture), replication, observer)
    }

    fn run_to_end(&mut self, architecture: &dyn Architecture, replication: u64, observer: &mut dyn Observer) -> Ending {
        self.begin(architecture, replication, observer);
        let mut event = Event::Begin;
        let ending = loop {
            if let Some(ending) = self.step(event, architecture, observer) {
                break ending;
            }
            match self.next_event() {
                Ok(next) => event = next,
                Err(ending) => break ending,
            }
        };
        self.end(ending, architecture, observer);
        ending
    }

    /// Takes the earliest event and moves the clock to it.
    #[inline(always)]
    fn next_event(&mut self) -> Result<Event, Ending> {
        let (world, limit) = (&mut self.state.world, self.model.scenario().limits.time);
        if pacing::is_at_rest(&self.model, world) {
            return Err(Ending::Stalled);
        }
        let (at, event) = world.agenda.pop().ok_or(Ending::Stalled)?;
        debug_assert!(at >= world.team.now, "{event:?} was scheduled in the past");
        world.team.now = at.min(limit);
        if at > limit { Err(Ending::OutOfTime) } else { Ok(event) }
    }

    /// Fires an event that has been taken off the agenda, applies its effects and lets agents decide. Returns the
    /// ending if the run is over.
    pub(super) fn step(
        &mut self,
        event: Event,
        architecture: &dyn Architecture,
        observer: &mut dyn Observer,
    ) -> Option<Ending> {
        let State { world, mechanisms, pacing } = &mut self.state;
        let cx = &mut Context { model: &self.model, architecture, world, observer };
        cx.world.totals.events += 1;
        lifecycle::fire(cx, mechanisms, event);
        lifecycle::apply_effects(cx, mechanisms);
        let ending = pacing.proceed(cx, mechanisms);
        if cfg!(debug_assertions) {
            invariants::check(cx.world, mechanisms);
        }
        if mechanisms.coordination.is_violated() { Some(Ending::Stalled) } else { ending }
    }

    /// Resets all state. The first event is [`Event::Begin`].
    pub(super) fn begin(&mut self, architecture: &dyn Architecture, replication: u64, observer: &mut dyn Observer) {
        self.state.world.reset(&self.model, self.key_source.keys(replication));
        self.state.world.replication = replication;
        self.state.pacing = Pacer::default();
        // The initial state is not part of the record.
        let nobody = &mut ();
        let (mut cx, mechanisms) = self.context(architecture, nobody);
        mechanisms.reset(&mut cx);
        observer.begin(self.model.agents(), self.model.graph().len(), self.artifacts);
    }

    /// Cuts off whatever is still under way and closes the record.
    pub(super) fn end(&mut self, ending: Ending, architecture: &dyn Architecture, observer: &mut dyn Observer) {
        let (mut cx, mechanisms) = self.context(architecture, observer);
        lifecycle::cut_off(&mut cx, mechanisms);
        cx.observer.end(ending, cx.world.team.now);
    }

    pub(super) fn context<'a>(
        &'a mut self,
        architecture: &'a dyn Architecture,
        observer: &'a mut dyn Observer,
    ) -> (Context<'a>, &'a mut Mechanisms) {
        (
            Context { model: &self.model, architecture, world: &mut self.state.world, observer },
            &mut self.state.mechanisms,
        )
    }

    pub(super) fn model(&self) -> &Model<'s> {
        &self.model
    }

    pub(super) fn state(&self) -> &State {
        &self.state
    }

    pub(super) fn state_mut(&mut self) -> &mut State {
        &mut self.state
    }
}
