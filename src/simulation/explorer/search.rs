//! Breadth-first search over the states of a world.
//!
//! States are kept as hashes. A state is made again from the last world on the way to it that is kept: the next state of a
//! breadth-first search shares most of its way, so that hardly more than one event is repeated.

use crate::simulation::explorer::checks::{faults_of_event, faults_of_state, situations};
use crate::simulation::explorer::choice::{Allowance, Choice};
use crate::simulation::explorer::moves::Move;
use crate::simulation::explorer::property::{Property, Situation, test_of};
use crate::simulation::explorer::result::{Bound, Exploration, ExplorationBounds, Unexplorable, Violation};
use crate::simulation::explorer::state_graph::{EventTo, StateGraph};
use crate::simulation::explorer::state_key::write_key;
use crate::simulation::explorer::state_set::{StateSet, hash_of};
use crate::simulation::explorer::world::{NextChoices, Transition, World};
use crate::workload::TaskId;

/// Number of expanded states between two reports of the progress.
const REPORT_EVERY: u32 = 1_000;

/// Search under way.
pub(super) struct StateSearch<'s> {
    world: World<'s>,
    bounds: &'s ExplorationBounds,
    known: StateSet,
    graph: StateGraph,
    /// Situations, a bit each.
    reached: u32,
    bound: Option<Bound>,
    way: Way<'s>,
    // Working memory.
    transition: Transition,
    moves: Vec<Move>,
    key: Vec<u64>,
}

/// Way from the start to a state, with the worlds on it.
#[derive(Default)]
struct Way<'s> {
    states: Vec<u32>,
    /// The choice that led to each of these states; none to the start.
    taken: Vec<Choice>,
    /// At least a world for each of these states.
    worlds: Vec<World<'s>>,
}

impl<'s> Way<'s> {
    /// Adds a state, with its world.
    fn push(&mut self, state: u32, world: &World<'s>) {
        match self.worlds.get_mut(self.states.len()) {
            Some(kept) => kept.copy_from(world),
            None => self.worlds.push(world.clone()),
        }
        self.states.push(state);
    }

    /// The world of the last state.
    fn last(&self) -> &World<'s> {
        &self.worlds[self.states.len() - 1]
    }
}

impl<'s> StateSearch<'s> {
    pub(super) fn new(world: World<'s>, bounds: &'s ExplorationBounds) -> StateSearch<'s> {
        StateSearch {
            world,
            bounds,
            known: StateSet::new(),
            graph: StateGraph::default(),
            reached: 0,
            bound: None,
            way: Way::default(),
            transition: Transition::default(),
            moves: Vec::new(),
            key: Vec::new(),
        }
    }

    /// Searches all states, or until a violation or a bound. `progress` gets the number of states so far.
    pub(super) fn run(
        mut self,
        faults: Allowance,
        progress: &mut dyn FnMut(usize),
    ) -> Result<Exploration, Unexplorable> {
        self.world.begin(faults, &mut ());
        let mut violation = self.settle(None)?;
        self.way.push(0, &self.world);
        let mut state = 0;
        while violation.is_none() && self.bound.is_none() && (state as usize) < self.graph.len() {
            if !self.graph.is_completed(state) {
                violation = self.expand(state)?;
            }
            state += 1;
            if state.is_multiple_of(REPORT_EVERY) {
                progress(self.graph.len());
            }
        }
        progress(self.graph.len());
        Ok(self.result(violation))
    }

    /// Makes all choices in a state.
    fn expand(&mut self, state: u32) -> Result<Option<Violation>, Unexplorable> {
        self.go_to(state);
        self.graph.expand(state);
        let mut moves = std::mem::take(&mut self.moves);
        self.way.last().list_moves(&mut moves);
        let mut violation = None;
        for (number, chosen @ &Move { choice, .. }) in (0..).zip(&moves) {
            self.world.rewind_to(self.way.last());
            self.world.apply(chosen, &mut self.transition, &mut ());
            if !self.transition.shows(choice) {
                continue;
            }
            violation = self.settle(Some((state, number, choice)))?;
            if violation.is_some() || self.bound.is_some() {
                break;
            }
        }
        self.moves = moves;
        Ok(violation)
    }

    /// Goes to a state, from the last one on its way whose world is kept.
    fn go_to(&mut self, state: u32) {
        let mut rest = Vec::new();
        let mut at = state;
        // States on a way ascend.
        while self.way.states.last() != Some(&at) {
            if self.way.states.last().is_some_and(|&last| last > at) {
                self.way.states.pop();
                self.way.taken.pop();
            } else {
                let (before, choice) = self.graph.before(at);
                rest.push((at, choice));
                at = before;
            }
        }
        for (state, number) in rest.into_iter().rev() {
            self.world.copy_from(self.way.last());
            let choice = self.choose(number);
            self.way.taken.push(choice);
            self.way.push(state, &self.world);
        }
    }

    /// Makes the choice of this number in the present state of the world.
    fn choose(&mut self, number: u16) -> Choice {
        self.world.list_moves(&mut self.moves);
        let chosen = &self.moves[usize::from(number)];
        self.world.apply(chosen, &mut self.transition, &mut ());
        chosen.choice
    }

    /// Adds the present state of the world, if it is new, and the event that led to it; returns a violation of either.
    fn settle(&mut self, from: Option<(u32, u16, Choice)>) -> Result<Option<Violation>, Unexplorable> {
        if self.world.has_drawn() {
            return Err(Unexplorable::RandomDecisions);
        }
        self.reached |= situations(&self.world, &self.transition);
        let mut faults: Vec<(Property, Option<TaskId>)> = Vec::new();
        if let Some((.., choice)) = from {
            let of_event = faults_of_event(&self.world, choice, &self.transition);
            faults.extend(of_event.into_iter().map(|(property, task)| (property, Some(task))));
        }
        write_key(&self.world, &mut self.key);
        let hash = hash_of(&self.key);
        let known = self.known.number(hash);
        let to = known.unwrap_or(self.graph.len() as u32);
        if known.is_none() {
            self.bound = self.bound_reached();
            if self.bound.is_some() {
                return Ok(None);
            }
            self.known.add(hash);
            let from = from.map_or((0, 0), |(state, number, _)| (state, number));
            let outlook = self.world.outlook();
            self.graph.add_state(from, self.world.is_completed, outlook == NextChoices::Cut);
            faults.extend((outlook == NextChoices::Stuck).then_some((Property::Deadlock, None)));
            faults.extend(faults_of_state(&self.world));
        }
        if let Some((_, choice, _)) = from {
            self.graph.add_event(EventTo { to, choice, accepted: self.transition.accepted() as u16 });
        }
        let fault = faults.into_iter().find(|(property, _)| self.bounds.excluded.contains(property));
        Ok(fault.map(|(property, task)| {
            let choices = self.way.taken.iter().copied().chain(from.map(|(.., choice)| choice)).collect();
            Violation { property, task, choices, cycle_from: None }
        }))
    }

    fn bound_reached(&self) -> Option<Bound> {
        if self.graph.len() >= self.bounds.states.min(u32::MAX as usize) {
            Some(Bound::States)
        } else {
            (self.memory() > self.bounds.memory).then_some(Bound::Memory)
        }
    }

    fn memory(&self) -> usize {
        self.known.memory() + self.graph.memory()
    }

    /// Returns a violation of the properties of the whole graph. Of a part of it, only an endless order is certain.
    fn violation_of_graph(&mut self, is_endless: bool) -> Option<Violation> {
        let bounds = self.bounds;
        let excludes = |property| bounds.excluded.contains(&property);
        if excludes(Property::Livelock)
            && self.bound.is_none()
            && let Some(state) = self.graph.first_without_end()
        {
            self.go_to(state);
            let choices = self.way.taken.clone();
            return Some(Violation { property: Property::Livelock, task: None, choices, cycle_from: None });
        }
        let (state, cycle) = (is_endless && excludes(Property::Endless)).then(|| self.graph.cycle())??;
        self.go_to(state);
        let mut choices = self.way.taken.clone();
        let cycle_from = Some(choices.len());
        self.world.copy_from(self.way.last());
        choices.extend(cycle.into_iter().map(|number| self.choose(number)));
        Some(Violation { property: Property::Endless, task: None, choices, cycle_from })
    }

    fn result(mut self, violation: Option<Violation>) -> Exploration {
        let longest = if violation.is_none() { self.graph.longest() } else { None };
        let violation = violation.or_else(|| self.violation_of_graph(longest.is_none()));
        let longest = longest.filter(|_| violation.is_none() && self.bound.is_none());
        let has_reached = |situation: &Situation| self.reached & situation.bit() != 0;
        let expected = test_of(self.world.model().scenario().consistency);
        Exploration {
            states: self.graph.len(),
            events: self.graph.events(),
            completed: self.graph.completed(),
            cut: self.graph.cut(),
            depth: self.graph.depth(self.graph.len() as u32 - 1),
            reached: Situation::ALL.into_iter().filter(has_reached).collect(),
            missed: expected.into_iter().filter(|situation| !has_reached(situation)).collect(),
            most_events: longest.map(|(events, _)| events),
            most_accepted: longest.map(|(_, accepted)| accepted),
            violation,
            bound: self.bound,
            memory: self.memory(),
        }
    }
}
