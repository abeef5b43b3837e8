//! Reads a handwritten workflow, the list under `workload.workflow`, into a [`Design`].
//!
//! Each entry of the list is a step or a group of entries. Keys and types have already been checked; this module checks
//! their combinations.

use std::collections::BTreeMap;

use crate::engine::{Sampler, Time};
use crate::problem::quantity::Unit;
use crate::scenario::keys::{GROUPS, MOST_NESTED_GROUPS};
use crate::scenario::resolver::{Resolver, duration};
use crate::scenario::sections::prices::{CACHE_LIFETIME_PATHS, workflow_cache_lifetime};
use crate::scenario::syntax::node::{Node, quoted};
use crate::scenario::workflow::changes::{names_role, role_key};
use crate::scenario::workflow::design::tree::{
    Body, Chance, Decision, Design, Dice, Entry, History, Per, Repeats, Step, Timeout, Tries,
};
use crate::team::RetryPolicy;

const PATH: &str = "workload.workflow";
/// Keys that a group cannot have.
const STEP_KEYS: [&str; 7] = ["time", "input", "output", "compacts", "timeout", "timeout_from", "hedge"];
/// The default of `repeats.most`.
const DEFAULT_ROUNDS: usize = 10;
/// How far the probabilities of a `one_of` may be from a sum of 1, so that three times 0.333333 is accepted.
const SUM_TOLERANCE: f64 = 1e-5;

/// The number of variants of `Decision`.
const DECISION_KINDS: usize = 3;

/// Where an entry stands.
#[derive(Clone, Copy)]
struct Position<'a> {
    path: &'a str,
    /// The number of groups around it.
    depth: usize,
    /// True for an alternative (a route) of a `one_of`. Its `probability` is then the chance that it is the one chosen.
    is_route: bool,
}

struct Reader<'r, 'a> {
    resolver: &'r mut Resolver<'a>,
    steps: Vec<Step>,
    /// The number of those steps that have a timeout.
    timeouts: u32,
    /// The number of decisions of each kind that already draw from the stream of the latest step.
    decisions: [u64; DECISION_KINDS],
}

/// Reads the settings of `retry` and `api_errors` from which the use of fallbacks is estimated.
fn tries(root: &Node) -> Tries {
    let attempts = root.get("retry.attempts").and_then(Node::whole);
    let [error_rate, timeout_rate] =
        ["api_errors.rate", "api_errors.timeout_rate"].map(|path| root.get(path).and_then(Node::number).unwrap_or(0.0));
    Tries {
        attempts: attempts.map_or(RetryPolicy::default().attempts as usize, |attempts| attempts as usize),
        answered: (1.0 - error_rate) * (1.0 - timeout_rate),
    }
}

impl Resolver<'_> {
    /// Resolves a list of steps and groups, with the caps of `roles.NAME.max_rounds`.
    pub(in crate::scenario::workflow) fn design(&mut self, list: &Node) -> Option<Design> {
        let root = self.root;
        for path in ["workload.reading", "workload.prices", "workload.columns"] {
            if let Some(given) = root.get(path) {
                self.report("combination", given.line, path, "the workflow is no recording".to_owned(), "");
            }
        }
        if list.items().is_empty() {
            self.report("missing-key", list.line, PATH, "the workflow has no steps".to_owned(), "at least one");
            return None;
        }

        let history = match root.get("workload.history").and_then(Node::text) {
            Some("all") => History::All,
            Some("none") => History::Nothing,
            _ => History::Previous,
        };
        let cache_lifetime = self.cache_lifetime();
        let mut reader = Reader { resolver: self, steps: Vec::new(), timeouts: 0, decisions: [0; DECISION_KINDS] };
        let entries = reader.list(list, Position { path: PATH, depth: 0, is_route: false })?;
        let mut design = Design {
            steps: reader.steps,
            entries,
            history,
            cache_lifetime,
            tries: tries(root),
            uncapped_rounds: BTreeMap::new(),
        };

        design.record_uncapped_rounds();
        self.cap_loops(&mut design);
        Some(design)
    }

    /// Reads `workload.cache_lifetime`, and reports a scenario that also states it in the profile.
    fn cache_lifetime(&mut self) -> Option<Time> {
        let root = self.root;
        if let [Some(given), Some(_)] = CACHE_LIFETIME_PATHS.map(|path| root.get(path)) {
            let [path, other_path] = CACHE_LIFETIME_PATHS;
            self.report("combination", given.line, path, format!("{other_path} is the same setting"), "one of them");
        }
        workflow_cache_lifetime(root).map(Time::from_secs)
    }

    /// Applies each `roles.NAME.max_rounds`, and reports a role that is in no loop.
    fn cap_loops(&mut self, design: &mut Design) {
        for (key, role) in self.root.key("roles").map_or(&[][..], Node::entries) {
            let Some(given) = role.key("max_rounds") else { continue };
            let name = role_key(&key.name);
            let cap = given.whole().unwrap_or(1) as usize;

            // An unknown role is reported with the other settings of roles.
            let is_known = design.steps.iter().any(|step| names_role(&name, &step.role));
            if is_known && !design.cap_loops(&name, cap) {
                let path = format!("roles.{}.max_rounds", key.name);
                let message = format!("{} is in no loop", quoted(&key.name));
                self.report("combination", given.line, &path, message, "repeats on its step, or on a group around it");
            }
        }
    }
}

impl Reader<'_, '_> {
    fn report_combination(&mut self, node: &Node, path: &str, message: &str, expected: &str) {
        self.resolver.report("combination", node.line, path, message.to_owned(), expected);
    }

    /// Reads every entry of a list, so that all of their errors are reported.
    fn list(&mut self, list: &Node, position: Position<'_>) -> Option<Vec<Entry>> {
        let mut entries = Vec::new();
        for (index, node) in list.items().iter().enumerate() {
            let path = format!("{}[{index}]", position.path);
            entries.push(self.entry(node, Position { path: &path, ..position }));
        }
        entries.into_iter().collect()
    }

    fn entry(&mut self, node: &Node, position: Position<'_>) -> Option<Entry> {
        let per = self.per(node, position);
        let body = match GROUPS.into_iter().find_map(|kind| Some((kind, node.key(kind)?))) {
            Some((kind, list)) => self.group(node, kind, list, position)?,
            None => self.step(node, position.path)?,
        };

        let repeats = node.key("repeats").map(|repeats| self.repeats(repeats));
        let items = node.key("items").and_then(Node::whole).map(|count| count as usize);
        let chance = match node.key("probability").and_then(Node::number) {
            Some(probability) if !position.is_route => Some(Chance { probability, dice: self.dice(Decision::Run) }),
            _ => None,
        };
        let is_group = !matches!(body, Body::Step(_));
        let returns = if is_group { node.key("returns").and_then(Node::whole) } else { None };

        // The fallback is read last, so that it leaves the random numbers of its entry as they are.
        let fallback = match node.key("fallback") {
            Some(list) => self.inner_list(list, "fallback", position)?,
            None => Vec::new(),
        };
        Some(Entry { per, chance, items, fallback, returns: returns.map(|tokens| tokens as u32), repeats, body })
    }

    /// Reads the key `per`, which only an entry of the outer list may have.
    fn per(&mut self, node: &Node, position: Position<'_>) -> Per {
        let Some(given) = node.key("per") else { return Per::Request };
        let (per, expected) = match given.text() {
            Some("item") => (Per::Item, "items: N, with the number of copies"),
            Some("speaker") => (Per::Speaker, "repeats: N, with history: all"),
            _ => return Per::Request,
        };
        if position.depth > 0 {
            let path = format!("{}.per", position.path);
            self.report_combination(given, &path, "this applies only in the outer list", expected);
        }
        per
    }

    /// Returns unused random numbers for a decision on the entry that has just been read.
    fn dice(&mut self, decision: Decision) -> Dice {
        let earlier = self.decisions[decision as usize];
        self.decisions[decision as usize] += 1;
        // Place 0 of the stream draws the step's time. The kinds of decisions take the later places in turn.
        Dice { key: self.steps.len() as u64 - 1, place: 1 + earlier * DECISION_KINDS as u64 + decision as u64 }
    }

    fn repeats(&mut self, node: &Node) -> Repeats {
        // A plain number is a fixed count.
        let most = node.key("most").unwrap_or(node).whole().map_or(DEFAULT_ROUNDS, |most| most as usize);
        let probability = node.key("probability").and_then(Node::number).unwrap_or(1.0);
        Repeats { again: Chance { probability, dice: self.dice(Decision::Repeat) }, most }
    }

    fn step(&mut self, node: &Node, path: &str) -> Option<Body> {
        let time_path = format!("{path}.time");
        let Some(time) = node.key("time") else {
            let expected = "a duration such as \"4s\"";
            self.resolver.report("missing-key", node.line, &time_path, "missing".to_owned(), expected);
            return None;
        };
        let seconds = self.resolver.dist(time, Unit::Seconds, &time_path);
        let tokens = |key: &str| node.key(key).and_then(Node::whole).map(|tokens| tokens as u32);
        let counts_wait = node.key("timeout_from").and_then(Node::text).map(|start| start == "sent");
        let limit = node.key("timeout").and_then(duration);
        let step = Step {
            role: node.key("role")?.text()?.to_owned(),
            key: self.steps.len() as u64,
            seconds: Sampler::new(&seconds),
            written_time: time.to_string(),
            time: seconds,
            input: tokens("input").unwrap_or(0),
            output: tokens("output").unwrap_or(0),
            returns: tokens("returns"),
            compacts: node.is_on("compacts"),
            timeout: limit.map(|limit| Timeout { limit, counts_wait, index: self.timeouts }),
            has_idle_timeout_from: counts_wait.is_some() && limit.is_none(),
            hedge: node.key("hedge").and_then(duration),
        };
        self.timeouts += u32::from(step.timeout.is_some());

        self.check_step(&step, node, path);

        self.steps.push(step);
        // Later decisions draw from the stream of this step, which no decision has used yet.
        self.decisions = [0; DECISION_KINDS];
        Some(Body::Step(self.steps.len() - 1))
    }

    /// Reports a call that has a key of a tool, a tool that has a key of a call, and a timeout of zero.
    fn check_step(&mut self, step: &Step, node: &Node, path: &str) {
        if step.timeout.is_some_and(|timeout| timeout.limit == Time::ZERO) {
            let message = "every attempt would time out at once".to_owned();
            self.resolver.report("out-of-range", node.line, &format!("{path}.timeout"), message, "a time above 0s");
        }
        if step.is_call() && step.returns.is_some_and(|tokens| tokens > 0) {
            let message = "a step with input or output is a call, not a tool";
            let expected = "output, or a step of its own for the tool, without input and output";
            self.report_combination(node, &format!("{path}.returns"), message, expected);
        }
        if step.compacts && !step.is_call() {
            let message = "only a call can summarise the history";
            let expected = "output, with the size of the summary";
            self.report_combination(node, &format!("{path}.compacts"), message, expected);
        }
    }

    fn group(&mut self, node: &Node, kind: &str, list: &Node, position: Position<'_>) -> Option<Body> {
        for key in STEP_KEYS {
            if let Some(given) = node.key(key) {
                let path = format!("{}.{key}", position.path);
                let expected = "this key on a step inside the group";
                self.report_combination(given, &path, "a group cannot have this key", expected);
            }
        }

        let entries = self.inner_list(list, kind, position)?;
        let path = format!("{}.{kind}", position.path);
        Some(match kind {
            "steps" => Body::Sequence(entries),
            "parallel" => Body::Parallel(entries),
            "first_of" => {
                self.check_racers(list, &path);
                Body::FirstOf(entries)
            }
            _ => Body::OneOf { routes: entries, bounds: self.bounds(list, &path)?, dice: self.dice(Decision::Route) },
        })
    }

    /// Reports each racer that may be skipped, because it would then win at once.
    fn check_racers(&mut self, list: &Node, path: &str) {
        for (index, racer) in list.items().iter().enumerate() {
            if let Some(given) = racer.key("probability") {
                let path = format!("{path}[{index}].probability");
                let expected = "one_of, to draw one of the entries, or probability on the whole race";
                self.report_combination(given, &path, "every entry of first_of runs", expected);
            }
        }
    }

    /// Reads the list under the key `kind` of the entry at `position`.
    fn inner_list(&mut self, list: &Node, kind: &str, position: Position<'_>) -> Option<Vec<Entry>> {
        let path = format!("{}.{kind}", position.path);
        if list.items().is_empty() {
            self.resolver.report("missing-key", list.line, &path, "the group is empty".to_owned(), "at least one step");
            return None;
        }
        if position.depth == MOST_NESTED_GROUPS {
            let message = format!("groups are nested more than {MOST_NESTED_GROUPS} deep");
            self.resolver.report("workload-limit", list.line, &path, message, "");
            return None;
        }

        self.list(list, Position { path: &path, depth: position.depth + 1, is_route: kind == "one_of" })
    }

    /// Returns the running sums of the probabilities of some routes. Routes without a probability share the rest
    /// equally: 0.5 followed by two such routes gives `[0.5, 0.75, 1.0]`.
    fn bounds(&mut self, list: &Node, path: &str) -> Option<Vec<f64>> {
        let given: Vec<Option<f64>> =
            list.items().iter().map(|route| route.key("probability").and_then(Node::number)).collect();
        let stated_sum: f64 = given.iter().flatten().sum();
        let unstated_routes = given.iter().filter(|probability| probability.is_none()).count();
        let is_too_high = stated_sum > 1.0 + SUM_TOLERANCE;
        let is_too_low = unstated_routes == 0 && stated_sum < 1.0 - SUM_TOLERANCE;
        if is_too_high || is_too_low {
            let message = format!("the probabilities add up to {}", (stated_sum * 1e6).round() / 1e6);
            let expected = "1; entries without a probability share the rest";
            self.resolver.report("out-of-range", list.line, path, message, expected);
            return None;
        }

        let share = (1.0 - stated_sum).max(0.0) / unstated_routes.max(1) as f64;
        let mut bounds = Vec::with_capacity(given.len());
        let mut sum = 0.0;
        for probability in given {
            sum += probability.unwrap_or(share);
            bounds.push(sum);
        }
        // The sum may be off by the tolerance. Dividing by it makes the last bound exactly 1.
        Some(bounds.into_iter().map(|bound| bound / sum).collect())
    }
}
