//! The simulator: a loop over one queue of events.

use std::sync::Arc;

use crate::architecture::Architecture;
use crate::architecture::assignment::Assigner;
use crate::engine::Samplers;
use crate::engine::rng::KeySource;
use crate::record::{Ending, Metrics, Observer, Sink, Stats};
use crate::simulation::context::Context;
use crate::simulation::event::Event;
use crate::simulation::mechanisms::Mechanisms;
use crate::simulation::model::Model;
use crate::simulation::pacing::{self, Pacer};
use crate::simulation::scenario::Scenario;
use crate::simulation::world::World;
use crate::simulation::{invariants, lifecycle};
use crate::spec::Spec;
use crate::team::{AssignmentRule, common_files};
use crate::workload::TaskGraph;

/// A run checks whether its caller wants it to stop once in this many events.
const EVENTS_PER_STOP_CHECK: u64 = 256;
/// Runs replications of one scenario. After the first few it allocates nothing.
#[derive(Clone)]
pub struct Simulator<'s> {
    pub(super) model: Model<'s>,
    pub(super) state: State,
    key_source: KeySource,
    assigner: Assigner,
    /// The number of artifacts, including the files outside of any task that agents with a learned policy write.
    artifacts: usize,
}

/// Everything that a run changes. A clone is a snapshot.
#[derive(Clone)]
pub(super) struct State {
    pub(super) world: World,
    pub(super) mechanisms: Mechanisms,
    pub(super) pacing: Pacer,
}

impl<'s> Simulator<'s> {
    /// Compiles a scenario.
    pub fn new(scenario: &'s Scenario) -> Simulator<'s> {
        Simulator::with_samplers(scenario, &Samplers::default())
    }

    /// Compiles a scenario, reusing samplers that other scenarios have built.
    pub fn with_samplers(scenario: &'s Scenario, samplers: &Samplers) -> Simulator<'s> {
        Simulator::compile(Spec::of(scenario), samplers)
    }

    pub fn compile(spec: Spec<'s>, samplers: &Samplers) -> Simulator<'s> {
        let key_source = KeySource::new(spec.seed);
        let model = Model::new(spec, samplers);

        let mut world = World::new(&model);
        let mut assigner = Assigner::default();
        // Work out the assignments that every run starts with (the "deal"), and tell the protocol about them.
        world.deal(&model, &mut assigner);
        let mut mechanisms = Mechanisms::new(&model, &world, samplers);
        mechanisms.coordination.on_deal(&world);

        let state = State { world, mechanisms, pacing: Pacer::default() };
        let artifacts = model.graph().artifacts().len() + common_files(model.team());
        Simulator { model, state, key_source, assigner, artifacts }
    }

    /// Replaces the work with a graph that differs only in sizes, recorded costs and the times of late arrivals,
    /// without allocating. `graph` receives the previous work. Returns false and changes nothing if the structure
    /// differs.
    pub fn redraw(&mut self, graph: &mut Arc<TaskGraph>) -> bool {
        let world = &mut self.state.world;
        if !world.team.graph.has_same_shape(graph) {
            return false;
        }

        self.model.resize(graph);
        Arc::make_mut(&mut world.team.expected).resize(graph);
        std::mem::swap(&mut world.team.graph, graph);
        // Only these two rules depend on the sizes and arrivals of tasks, so only they need new initial assignments.
        if matches!(self.model.spec().assigned, Some(AssignmentRule::Lpt | AssignmentRule::Heft)) {
            world.deal(&self.model, &mut self.assigner);
            self.state.mechanisms.coordination.on_deal(world);
        }
        true
    }

    /// Runs one replication and sends its entries to `observer`. A replication gives the same entries whatever ran
    /// before it. `architecture` must have the same specification as the scenario's.
    pub fn run<O: Observer>(&mut self, architecture: &dyn Architecture, replication: u64, observer: &mut O) -> Ending {
        let never_stop = || false;
        let (ending, _events) = self.run_to_end(architecture, replication, Sink::Other(observer), &never_stop);
        ending
    }

    /// Runs one replication under the scenario's architecture and returns its metrics. Once `stop` returns
    /// true, the run is cut off.
    pub fn measure(&mut self, replication: u64, stats: &mut Stats, stop: &dyn Fn() -> bool) -> Metrics {
        stats.leave_out_first(self.model.rules().warm_up_of(self.model.graph().len()));
        let (_, events) = self.run_to_end(self.model.scenario().architecture, replication, Sink::Stats(stats), stop);
        stats.events = events;
        stats.metrics()
    }

    /// Returns the ending of the run, and the number of events that it took from the queue.
    fn run_to_end<'a>(
        &'a mut self,
        architecture: &'a dyn Architecture,
        replication: u64,
        mut sink: Sink<'a>,
        stop: &dyn Fn() -> bool,
    ) -> (Ending, u64) {
        self.begin(replication, sink.as_dyn());
        let (mut context, mechanisms, pacing) = self.parts(sink);
        let cx = &mut context;
        cx.architecture = architecture;
        let mut event = Event::Begin;

        let mut event_count = 0_u64;
        let ending = loop {
            if let Some(ending) = step(cx, mechanisms, pacing, event) {
                break ending;
            }
            event = match next_event(cx) {
                Ok(next) => next,
                Err(ending) => break ending,
            };

            event_count += 1;
            if event_count.is_multiple_of(EVENTS_PER_STOP_CHECK) && stop() {
                break Ending::OutOfTime;
            }
        };

        lifecycle::cut_off(cx, mechanisms, ending);
        (ending, event_count)
    }

    /// Resets all state. The first event is [`Event::Begin`].
    pub(super) fn begin(&mut self, replication: u64, observer: &mut dyn Observer) {
        self.state.world.reset(&self.model, self.key_source.keys(replication));
        self.state.world.replication = replication;
        self.state.pacing = Pacer::default();

        // The initial state is not part of the record.
        let nobody = &mut ();
        let (cx, mechanisms, _) = &mut self.parts(Sink::Other(nobody));
        mechanisms.reset(cx);
        observer.begin(self.model.agents(), self.model.graph().len(), self.artifacts);
    }

    /// Returns the arguments of [`step`].
    pub(super) fn parts<'a>(&'a mut self, observer: Sink<'a>) -> (Context<'a>, &'a mut Mechanisms, &'a mut Pacer) {
        let State { world, mechanisms, pacing } = &mut self.state;
        let architecture = self.model.scenario().architecture;
        (Context { model: &self.model, architecture, world, observer }, mechanisms, pacing)
    }
}

/// Fires an event that has been taken off the agenda, applies its effects and lets agents decide. Returns the ending if
/// the run is over.
#[inline(always)]
pub(super) fn step(
    cx: &mut Context<'_>,
    mechanisms: &mut Mechanisms,
    pacing: &mut Pacer,
    event: Event,
) -> Option<Ending> {
    mechanisms.on_event(cx);
    lifecycle::fire(cx, mechanisms, event);
    lifecycle::apply_effects(cx, mechanisms);
    let ending = pacing.proceed(cx, mechanisms);
    if cfg!(debug_assertions) {
        invariants::check(cx.world, mechanisms);
    }
    // A protocol that has broken one of its own invariants cannot go on.
    if mechanisms.coordination.is_violated() { Some(Ending::Stalled) } else { ending }
}

/// Takes the earliest event and moves the clock to it.
#[inline(always)]
pub(super) fn next_event(cx: &mut Context<'_>) -> Result<Event, Ending> {
    let world = &mut *cx.world;
    let limit = cx.model.scenario().limits.time;
    if pacing::is_at_rest(cx.model, world) {
        return Err(Ending::Stalled);
    }
    let (at, event) = world.agenda.pop().ok_or(Ending::Stalled)?;
    debug_assert!(at >= world.team.now, "{event:?} was scheduled in the past");
    world.team.now = at.min(limit);
    if at > limit { Err(Ending::OutOfTime) } else { Ok(event) }
}
