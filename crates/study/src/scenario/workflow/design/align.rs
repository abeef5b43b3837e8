//! Aligns the random numbers of several designs, so that they differ only where the designs do.
//!
//! A step's key is its position, so inserting a step would change the draws of all later ones. The first design keeps
//! its keys, and later designs take them over:
//!
//! 1. A step takes the key of the step with its role. A renamed step takes the key of a role that has gone.
//! 2. A decision takes the dice of the decision of its kind that has the most steps in common with it.
//! 3. The routes of a `one_of` are put in the order of the matching routes.

use std::collections::{BTreeMap, BTreeSet};

use crate::scenario::workflow::changes::role_key;
use crate::scenario::workflow::design::tree::{Body, Decision, Design, Dice, Entry};

/// The keys of the steps in an entry.
type StepKeys = BTreeSet<u64>;

/// The steps and decisions of the designs that have been aligned so far.
#[derive(Default)]
pub(in crate::scenario::workflow) struct KnownDraws {
    /// The index of a step is its key.
    steps: Vec<StepMark>,
    /// The number of steps in the first design.
    first_steps: usize,
    decisions: Vec<DecisionMark>,
}

/// The features by which a step is recognised.
#[derive(Clone)]
struct StepMark {
    role: String,
    /// The number of earlier steps with this role.
    occurrence: usize,
    /// The time as written, and the tokens.
    content: (String, u32, u32, Option<u32>),
}

/// The features by which a decision is recognised.
struct DecisionMark {
    kind: Decision,
    dice: Dice,
    steps: StepKeys,
    /// The steps of each route, for a `one_of`.
    routes: Vec<StepKeys>,
}

/// The tests for a matching step, from the surest to the least sure.
const STEP_MATCHES: [fn(&StepMark, &StepMark) -> bool; 3] = [
    |a, b| a.role == b.role && a.content == b.content && a.occurrence == b.occurrence,
    |a, b| a.role == b.role && a.content == b.content,
    |a, b| a.role == b.role,
];

impl KnownDraws {
    /// Gives `design` the random numbers of the matching parts of earlier designs, and remembers its other parts.
    pub(in crate::scenario::workflow) fn align(&mut self, design: &mut Design) {
        let keys = self.keys_for(&step_marks(design));
        for (step, &key) in design.steps.iter_mut().zip(&keys) {
            step.key = key;
        }

        let mut marks = Vec::new();
        for entry in &design.entries {
            collect_decisions(entry, &keys, &mut marks);
        }
        let partners = self.partners_of(&marks);
        let mut choices = self.choose_dice(&mut marks, &partners).into_iter();
        for entry in &mut design.entries {
            apply_choices(entry, &mut choices);
        }

        let unmatched = marks.into_iter().zip(partners).filter(|(_, partner)| partner.is_none());
        self.decisions.extend(unmatched.map(|(mark, _)| mark));
    }

    /// Returns the key of each step.
    fn keys_for(&mut self, marks: &[StepMark]) -> Vec<u64> {
        if self.steps.is_empty() {
            self.first_steps = marks.len();
        }

        let mut matching =
            StepMatching { marks, partners: vec![None; marks.len()], taken: vec![false; self.steps.len()] };
        for is_match in STEP_MATCHES {
            matching.pair(&self.steps, is_match);
        }

        // A step was renamed if its content is that of a step that has gone, or if as many steps went as came.
        let first_design = &self.steps[..self.first_steps.min(self.steps.len())];
        matching.pair(first_design, |a, b| a.content == b.content);
        let gone = matching.taken[..first_design.len()].iter().filter(|is_taken| !**is_taken).count();
        if gone == matching.partners.iter().filter(|partner| partner.is_none()).count() {
            matching.pair(first_design, |_, _| true);
        }

        let mut keys = Vec::with_capacity(marks.len());
        for (mark, partner) in marks.iter().zip(matching.partners) {
            keys.push(partner.unwrap_or(self.steps.len()) as u64);
            if partner.is_none() {
                self.steps.push(mark.clone());
            }
        }
        keys
    }

    /// Returns the index of the known decision that matches each of `marks`. The closest pairs are matched first.
    fn partners_of(&self, marks: &[DecisionMark]) -> Vec<Option<usize>> {
        let mut pairs = Vec::new();
        for (index, mark) in marks.iter().enumerate() {
            for (known_index, known) in self.decisions.iter().enumerate().filter(|(_, known)| known.kind == mark.kind) {
                let share = common_share(&mark.steps, &known.steps);
                if share > 0.0 {
                    pairs.push((share, index, known_index));
                }
            }
        }
        pairs.sort_by(|a, b| b.0.total_cmp(&a.0));

        let mut partners = vec![None; marks.len()];
        let mut taken = vec![false; self.decisions.len()];
        for (_, index, known_index) in pairs {
            if partners[index].is_none() && !taken[known_index] {
                partners[index] = Some(known_index);
                taken[known_index] = true;
            }
        }
        partners
    }

    /// Chooses the dice and the order of routes of each decision, and notes the dice of unmatched ones in `marks`.
    fn choose_dice(&self, marks: &mut [DecisionMark], partners: &[Option<usize>]) -> Vec<Choice> {
        let mut used: BTreeSet<Dice> = self.decisions.iter().map(|known| known.dice).collect();
        let mut choices = Vec::with_capacity(marks.len());
        for (mark, partner) in marks.iter_mut().zip(partners) {
            let mut route_order: Vec<usize> = (0..mark.routes.len()).collect();
            if let Some(known) = partner.map(|index| &self.decisions[index]) {
                mark.dice = known.dice;
                route_order.sort_by_key(|&route| closest_route(&mark.routes[route], &known.routes));
            } else {
                // Two decisions with the same dice would not be independent.
                while !used.insert(mark.dice) {
                    mark.dice.place += 1;
                }
            }
            choices.push(Choice { dice: mark.dice, route_order });
        }
        choices
    }
}

/// The state of matching the steps of a design with known steps.
struct StepMatching<'a> {
    marks: &'a [StepMark],
    /// For each of `marks`, the index of its known step.
    partners: Vec<Option<usize>>,
    /// For each known step, true if it has a partner.
    taken: Vec<bool>,
}

impl StepMatching<'_> {
    /// Pairs each step that has no partner yet with the first free one of the `known` steps that matches it.
    fn pair(&mut self, known: &[StepMark], is_match: fn(&StepMark, &StepMark) -> bool) {
        for (mark, partner) in self.marks.iter().zip(&mut self.partners).filter(|(_, partner)| partner.is_none()) {
            *partner = (0..known.len()).find(|&index| !self.taken[index] && is_match(mark, &known[index]));
            if let Some(index) = *partner {
                self.taken[index] = true;
            }
        }
    }
}

fn step_marks(design: &Design) -> Vec<StepMark> {
    let mut occurrences: BTreeMap<String, usize> = BTreeMap::new();
    let mut marks = Vec::with_capacity(design.steps.len());
    for step in &design.steps {
        let role = role_key(&step.role);
        let count = occurrences.entry(role.clone()).or_default();
        let content = (step.written_time.clone(), step.input, step.output, step.returns);
        marks.push(StepMark { role, occurrence: *count, content });
        *count += 1;
    }
    marks
}

/// Returns the number of common steps, as a share of the steps in either set.
fn common_share(one: &StepKeys, other: &StepKeys) -> f64 {
    let common = one.iter().filter(|key| other.contains(*key)).count();
    common as f64 / (one.len() + other.len() - common) as f64
}

/// Returns the index of the known route that has the most in common with `route`. A new route comes after all others.
fn closest_route(route: &StepKeys, known: &[StepKeys]) -> usize {
    let shares = known.iter().map(|other| common_share(route, other)).enumerate();
    let closest = shares.filter(|(_, share)| *share > 0.0).max_by(|a, b| a.1.total_cmp(&b.1));
    closest.map_or(known.len(), |(index, _)| index)
}

/// Appends the decisions within an entry to `marks`, innermost first, and returns the entry's steps. `keys` holds the
/// new key of each step, by its position.
fn collect_decisions(entry: &Entry, keys: &[u64], marks: &mut Vec<DecisionMark>) -> StepKeys {
    for fallback in &entry.fallback {
        collect_decisions(fallback, keys, marks);
    }
    let children: Vec<StepKeys> = entry.children().iter().map(|child| collect_decisions(child, keys, marks)).collect();
    let steps: StepKeys = match entry.body {
        Body::Step(step) => [keys[step]].into_iter().collect(),
        _ => children.iter().flat_map(|child| child.iter().copied()).collect(),
    };

    // Before the alignment, the key of some dice is the position of a step.
    let mut add = |kind, dice: Dice, routes| {
        let dice = Dice { key: keys[dice.key as usize], ..dice };
        marks.push(DecisionMark { kind, dice, steps: steps.clone(), routes });
    };
    if let Body::OneOf { dice, .. } = entry.body {
        add(Decision::Route, dice, children);
    }
    if let Some(repeats) = entry.repeats {
        add(Decision::Repeat, repeats.again.dice, Vec::new());
    }
    if let Some(chance) = entry.chance {
        add(Decision::Run, chance.dice, Vec::new());
    }
    steps
}

/// The aligned form of a decision.
struct Choice {
    dice: Dice,
    /// The positions of the routes, in their new order.
    route_order: Vec<usize>,
}

/// Changes the decisions within an entry, in the order of [`collect_decisions`].
fn apply_choices(entry: &mut Entry, choices: &mut dyn Iterator<Item = Choice>) {
    for fallback in &mut entry.fallback {
        apply_choices(fallback, choices);
    }
    for child in entry.children_mut() {
        apply_choices(child, choices);
    }

    if let Body::OneOf { routes, bounds, dice } = &mut entry.body
        && let Some(choice) = choices.next()
    {
        *dice = choice.dice;
        if !choice.route_order.is_sorted() {
            *routes = choice.route_order.iter().map(|&route| routes[route].clone()).collect();
            *bounds = reordered_bounds(bounds, &choice.route_order);
        }
    }
    let repeat = entry.repeats.as_mut().map(|repeats| &mut repeats.again);
    for (chance, choice) in repeat.into_iter().chain(&mut entry.chance).zip(choices) {
        chance.dice = choice.dice;
    }
}

/// Returns the running sums of the probabilities of routes in a new order.
fn reordered_bounds(bounds: &[f64], order: &[usize]) -> Vec<f64> {
    let mut sums = Vec::with_capacity(order.len());
    let mut sum = 0.0;
    for &route in order {
        sum += bounds[route] - if route == 0 { 0.0 } else { bounds[route - 1] };
        sums.push(sum);
    }
    // Dividing by the total keeps the last bound at exactly 1.
    sums.into_iter().map(|bound| bound / sum).collect()
}
