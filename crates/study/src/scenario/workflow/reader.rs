//! Resolves and checks the keys of a workflow.

use std::sync::Arc;

use crate::engine::{Dist, Sampler, SortedMap, SortedSet};
use crate::problem::quantity::Unit;
use crate::problem::{Note, Problems};
use crate::scenario::axes::Axis;
use crate::scenario::library::Files;
use crate::scenario::resolver::{Resolver, ScenarioDocument};
use crate::scenario::sections::servers;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::read::read_generated;
use crate::scenario::workflow::changes::{StepChanges, role_key};
use crate::scenario::workflow::names::{NamedStep, StepNames};
use crate::scenario::workflow::roles;
use crate::scenario::workflow::runs::RecordedRuns;
use crate::scenario::workflow::source::{Load, Runs, WorkflowGraphs, WorkflowSource};
use crate::scenario::workflow::steps::{self, ListedStep, Per};
use crate::scenario::workflow::totals::StepTotals;
use crate::simulation::{GraphSource, Scenario};
use crate::spec::RequestPool;
use crate::team::{Batching, Latency, Prices};
use crate::trace::workflow::{OrderReading, StepClass, Workflow, WorkflowStep};
use crate::workload::{MAX_TASKS, TaskGraph};

const PATH: &str = "workload.workflow";
/// What a workflow assumes unless the scenario says otherwise: slots that take the next step as soon as it is ready.
const DEFAULTS: [(&str, &str); 3] = [
    ("team.profile", "{ name: recorded, latency: recorded }"),
    ("architecture", "{ self_claim: { claims: at_decision } }"),
    ("baseline", "self"),
];
/// Keys that only a workflow has a use for.
const OWN_KEYS: [&str; 8] = [
    "roles",
    "tools",
    "workload.items",
    "workload.speakers",
    "workload.requests",
    "workload.reading",
    "workload.prices",
    "workload.columns",
];
/// Top-level keys that add no randomness.
const CERTAIN: &str = "name about question metric workload team architecture baseline roles tools prices servers sweep seed adaptive assert check";
const DEFAULT_REQUESTS: usize = 100;
/// The most steps that all requests of a run are expected to have.
const MAX_LOAD_STEPS: u64 = 500_000;
/// The steps of all replications of a point, unless the scenario states their number.
const STEP_RUNS: usize = 100_000;
/// The most tools that are ranked with the roles.
const MOST_TOOLS: usize = 12;
/// The steps that are simulated to rank them. A larger run gets fewer tools, but at least two.
const TOOL_STEPS: usize = 20_000;

/// A workflow and what follows from its settings.
#[derive(Clone)]
#[doc(hidden)]
pub struct ResolvedWorkflow {
    source: Arc<WorkflowSource>,
    /// The most steps of one request that can run at once.
    pub(crate) widest: usize,
    /// True if a recorded call has tokens but no price, so that the cost is unknown.
    pub(crate) has_partial_cost: bool,
    /// True if times or arrivals are drawn.
    is_drawn: bool,
    prices: Option<Prices>,
}

/// Returns the recording that a document names, which is `known` if that has the same name. The resolver reports errors.
pub(in crate::scenario) fn known_runs(
    root: &Node,
    files: &Files,
    known: Option<&Arc<RecordedRuns>>,
) -> Option<Arc<RecordedRuns>> {
    let name = root.get(PATH)?.text()?;
    let read = || RecordedRuns::read(name, root, files).ok()?.map(Arc::new);
    let runs = known.filter(|runs| runs.is_named(name, root)).cloned().or_else(read)?;
    let servers = if root.key("servers").is_some() { servers::read(root) } else { runs.sharing.fitted() };
    Some(runs.on_servers(servers))
}

/// Adds the team and the protocol of a workflow to a document that does not state them.
pub(in crate::scenario) fn add_defaults(root: &mut Node, runs: Option<&RecordedRuns>) {
    if root.get(PATH).is_none() {
        return;
    }
    let width = runs.map(|runs| runs.width().to_string());
    let fitted =
        runs.map(|runs| runs.sharing.fitted()).filter(|it| !it.is_empty()).map(|it| servers::servers_text(&it));
    let recorded = [("team.agents", &width), ("servers", &fitted)].map(|(path, text)| Some((path, text.as_deref()?)));
    for (path, text) in DEFAULTS.into_iter().chain(recorded.into_iter().flatten()) {
        if let (None, Ok(value)) = (root.get(path), read_generated(path, text)) {
            // The check of the document reports a parent that is no map.
            let _ = root.set(path, value);
        }
    }
}

impl ResolvedWorkflow {
    /// Returns the recorded runs, unless the scenario lists the steps.
    #[doc(hidden)]
    pub fn recording(&self) -> Option<&Arc<RecordedRuns>> {
        self.source.recording()
    }

    /// Returns the cost of a recorded call, if its model has a price.
    #[doc(hidden)]
    pub fn recorded_cost(&self, run: &Workflow, call: &WorkflowStep) -> Option<f64> {
        self.source.recorded_cost(run, call)
    }

    pub(in crate::scenario) fn graphs(&self, seed: u64) -> (Arc<TaskGraph>, Option<Arc<dyn GraphSource>>) {
        let varies = self.is_drawn || self.source.choices() > 1;
        let graphs = WorkflowGraphs::new(Arc::clone(&self.source), seed);
        (graphs.graph(seed, 0), varies.then(|| Arc::new(graphs) as _))
    }

    /// Looks at the runs as they are before any change.
    fn with_names<T>(&self, look: impl FnOnce(StepNames<'_>) -> T) -> T {
        match &self.source.runs {
            Runs::Recorded(runs, reading) => {
                look(StepNames(&(0..self.source.choices()).map(|index| runs.get(index, *reading)).collect::<Vec<_>>()))
            }
            Runs::Listed(listed) => look(StepNames(&[&steps::unrolled(listed, 1, 1, 0)])),
        }
    }

    /// Returns the names for `roles.NAME`. Numbered roles such as `worker1` and `worker2` count as one.
    #[expect(clippy::redundant_closure_for_method_calls, reason = "the method alone has too narrow a lifetime")]
    pub(crate) fn roles(&self) -> Vec<String> {
        self.with_names(|names| names.role_keys())
    }

    /// Returns the roles, and the tools with the most time.
    pub(crate) fn named_steps(&self) -> Vec<NamedStep> {
        self.with_names(|names| {
            let roles = names.role_keys().into_iter().map(|name| NamedStep { kind: StepClass::Role, name });
            let steps =
                names.0.iter().map(|run| run.tasks.iter().map(|task| task.steps.len()).sum()).fold(1, usize::max);
            roles.chain(names.notable_tools().take((TOOL_STEPS / steps).clamp(2, MOST_TOOLS))).collect()
        })
    }

    /// Returns the roles that were recorded with several rounds, and their most rounds. A guessed fan-out is no loop.
    pub(crate) fn loops(&self) -> Vec<(String, usize)> {
        self.with_names(|names| {
            let guesses = names.0.iter().flat_map(|run| run.guesses());
            let items: SortedSet<String> = guesses.flat_map(|guess| guess.roles).map(|role| role_key(&role)).collect();
            let roles = names.role_keys().into_iter().filter(|role| !items.contains(role));
            roles.map(|role| (role.clone(), names.rounds(&role).1)).filter(|(_, most)| *most > 1).collect()
        })
    }

    /// Returns the recorded models.
    pub(crate) fn models(&self) -> Vec<String> {
        self.with_names(|names| names.models(None).into_iter().map(str::to_owned).collect())
    }

    /// Returns the recorded models of a role.
    pub(crate) fn models_of(&self, role: &str) -> Vec<String> {
        self.with_names(|names| names.models(Some(role)).into_iter().map(str::to_owned).collect())
    }

    /// Returns the time and cost of each step of a recording, unless they are drawn.
    pub(crate) fn totals(&self) -> Option<StepTotals> {
        (self.recording().is_some() && !self.is_drawn).then(|| StepTotals::of(&self.source))
    }

    /// Returns notes on the settings of roles, in the scenario and on its axes.
    pub(in crate::scenario) fn notes(&self, root: &Node, axes: &[Axis]) -> Vec<Note> {
        let mut notes = self.about_roles(root, axes, roles::note);
        notes.extend(roles::price_notes(root, axes, &self.roles(), self.recording().is_some()));
        notes
    }

    /// Returns the models that those settings move a role to or from, and whose speed was not recorded.
    #[doc(hidden)]
    pub fn unknown_speeds(&self, root: &Node, axes: &[Axis]) -> Vec<String> {
        self.about_roles(root, axes, roles::unknown_speed).into_iter().collect::<SortedSet<_>>().into_iter().collect()
    }

    /// Returns true if this one setting leaves the speed of a model unknown.
    pub(crate) fn leaves_speed_unknown(&self, path: &str, value: &Node) -> bool {
        self.with_names(|names| roles::unknown_speed(names, path, value).is_some())
    }

    fn about_roles<T>(&self, root: &Node, axes: &[Axis], say: fn(StepNames<'_>, &str, &Node) -> Option<T>) -> Vec<T> {
        let swept = axes.iter().flat_map(|axis| axis.values.iter().map(|value| (axis.path.clone(), value)));
        let given = root.key("roles").map(|roles| ("roles".to_owned(), roles));
        let settings = given.into_iter().chain(swept).flat_map(|(path, value)| leaves(path, value));
        self.with_names(|names| settings.filter_map(|(path, value)| say(names, &path, value)).collect())
    }

    /// Returns the default number of replications: one for each recorded run if nothing is random, and otherwise fewer
    /// for a larger workflow.
    pub(in crate::scenario) fn replications(&self, root: &Node, steps: usize) -> u64 {
        let is_default = |(path, text): &(&str, &str)| {
            read_generated(path, text).ok().map(|it| it.to_string()) == root.get(path).map(Node::to_string)
        };
        let is_certain_axis = |path: &str| {
            ["agents", "team.agents", "roles.", "tools.", "prices", "servers", "workload.reading"]
                .iter()
                .any(|own| path.starts_with(own))
        };
        let is_certain = !self.is_drawn
            && DEFAULTS.iter().all(is_default)
            && root.get("team.members").is_none()
            && root.entries().iter().all(|(key, _)| CERTAIN.split(' ').any(|own| own == key.name))
            && root.key("sweep").map_or(&[][..], Node::entries).iter().all(|(axis, _)| is_certain_axis(&axis.name));
        let wanted = if is_certain { 1 } else { (STEP_RUNS / steps).clamp(10, 200) };
        wanted.next_multiple_of(if self.source.load.is_some() { 1 } else { self.source.choices() }) as u64
    }

    /// Checks the team of a point. Returns the agents of all requests if there is load.
    pub(in crate::scenario) fn pool(
        &self,
        scenario: &Scenario,
        source: ScenarioDocument<'_>,
    ) -> Result<Option<RequestPool>, Problems> {
        let refuse = |path: &str, message: &str, expected: &str| {
            Err(Problems::one(source.problem("combination", path, message, expected)))
        };
        let profiles = || scenario.team.iter().map(|agent| &agent.profile);
        if profiles().any(|it| it.latency != Latency::Recorded || it.batching != Batching::default())
            || profiles().any(|it| it.learned_policy.is_some() || it.prices.is_some())
        {
            let expected = "latency: recorded, without batching or prices; roles.NAME changes the calls of a role";
            return refuse("team.profile", "the steps of a workflow have their own times and prices", expected);
        }
        if let Some(key) = ["agreement", "verification"].into_iter().find(|key| source.root.key(key).is_some()) {
            return refuse(key, "this does not apply to a workflow, whose steps include tools and program code", "");
        }
        let Some(load) = &self.source.load else { return Ok(None) };
        if scenario.architecture_name != "self_claim" || source.root.get("team.members").is_some() {
            let message = "requests need equal slots that take the next ready step";
            return refuse("workload.requests", message, "architecture: self_claim, without team.members");
        }
        let slots = scenario.team.len().min(self.widest);
        let agents = vec![scenario.team[0].clone(); (slots * load.count).min(MAX_LOAD_STEPS as usize)];
        Ok(Some(RequestPool { slots: scenario.team.len() as u32, agents: agents.into(), interarrival: load.mean }))
    }

    /// Returns prices that stand for those of the calls, where a scenario is asked whether it has any.
    pub(in crate::scenario) fn prices(&self) -> Prices {
        self.prices.unwrap_or_default()
    }
}

impl Resolver<'_> {
    /// Reports the keys of a workflow in a scenario that has none.
    pub(in crate::scenario) fn refuse_workflow_keys(&mut self) {
        for (path, node) in OWN_KEYS.map(|path| (path, self.root.get(path))) {
            if let Some(node) = node {
                let message = "this applies only to a workflow".to_owned();
                self.report("combination", node.line, path, message, "a file of spans, or workload.workflow");
            }
        }
    }

    /// Resolves `workload.workflow`, whose value is `node`, and the keys that change it.
    pub(in crate::scenario) fn workflow(&mut self, node: &Node) -> Option<ResolvedWorkflow> {
        let root = self.root;
        for path in ["workload.size", "workload.discovery", "workload.draw", "order"] {
            if let Some(given) = root.get(path) {
                self.report("combination", given.line, path, "this does not apply to a workflow".to_owned(), "");
            }
        }
        let count = |path: &str| root.get(path).and_then(Node::whole).map(|count| count as usize);
        let (items, speakers) = (count("workload.items"), count("workload.speakers"));
        let (runs, has_drawn_times) = match node.text() {
            Some(name) => {
                (Runs::Recorded(self.recorded_runs(name, node.line)?, self.workflow_reading()), items.is_some())
            }
            None => self.listed_steps(node)?,
        };
        let load = root.get("workload.requests").map(|node| {
            let given = node.key("interarrival");
            let seconds =
                given.map_or(Dist::Constant(0.0), |it| self.dist(it, Unit::Seconds, "workload.requests.interarrival"));
            let count = count("workload.requests.count").unwrap_or(DEFAULT_REQUESTS);
            Load { count, interarrival: Sampler::new(&seconds), mean: seconds.mean() }
        });
        let mut identity =
            ["workload", "roles", "prices"].map(|key| root.key(key).map(Node::to_string).unwrap_or_default()).join(" ");
        identity.extend(root.key("tools").map(Node::to_string));
        let prices = root.key("prices").map(|node| self.prices(node, "prices"));
        let (roles, changes, model_prices) = (self.role_prices(), StepChanges::default(), SortedMap::new());
        let mut source =
            WorkflowSource { runs, items: None, speakers: None, load, roles, changes, prices, model_prices, identity };
        let plain: Vec<_> = (0..source.choices()).map(|index| source.run(index, 0)).collect();
        let plain: Vec<&Workflow> = plain.iter().map(|run| &**run).collect();
        let changes = self.step_changes(StepNames(&plain), source.recording().is_some());
        let embedders = plain.iter().flat_map(|run| &run.embeddings).map(|(model, _)| model);
        let models: SortedSet<&String> = plain
            .iter()
            .flat_map(|run| &run.models)
            .chain(embedders)
            .chain(changes.models.values().map(|it| &it.0))
            .collect();
        let table = self.price_table();
        let listed = |model: &String| Some((model.clone(), table.find(model)?.prices.clone()));
        let model_prices = models.into_iter().filter_map(listed).collect();
        self.check_workflow_size(&source, plain.iter().copied(), items, speakers)?;
        (source.changes, source.model_prices, source.items, source.speakers) = (changes, model_prices, items, speakers);
        let widest = match &source.runs {
            Runs::Recorded(..) => (0..source.choices()).map(|index| source.run(index, 0).widest()).max(),
            Runs::Listed(_) => items,
        };
        let widest = widest.unwrap_or(1).max(1);
        let has_partial_cost = source.lacks_prices();
        if has_partial_cost && source.roles.values().all(|role| role.prices.is_none()) {
            // The cost of only some calls would pass for the whole, so tokens are compared instead.
            source.model_prices.clear();
        }
        let (is_drawn, prices) = (has_drawn_times || source.load.is_some(), source.first_prices());
        Some(ResolvedWorkflow { source: Arc::new(source), widest, has_partial_cost, is_drawn, prices })
    }

    fn workflow_reading(&self) -> OrderReading {
        match self.root.get("workload.reading").and_then(Node::text) {
            Some("as_recorded") => OrderReading::AsRecorded,
            Some("independent") => OrderReading::Independent,
            _ => OrderReading::Likely,
        }
    }

    fn recorded_runs(&mut self, name: &str, line: u32) -> Option<Arc<RecordedRuns>> {
        if let Some(known) = self.runs.filter(|runs| runs.is_named(name, self.root)) {
            return Some(Arc::clone(known));
        }
        let runs = match RecordedRuns::read(name, self.root, self.files) {
            Ok(runs) => runs,
            Err(problems) => {
                // A missing file is an error of the scenario's line.
                if problems.list().iter().all(|problem| problem.code != "io")
                    || self.read_file(name, line, PATH).is_some()
                {
                    self.problems.append(problems);
                }
                return None;
            }
        };
        if runs.is_none() {
            self.report("trace", line, PATH, format!("{name} contains no model call"), "the spans of a workflow");
        }
        runs.map(Arc::new)
    }

    /// Returns the steps of a list, and whether any of their times is random.
    fn listed_steps(&mut self, list: &Node) -> Option<(Runs, bool)> {
        for path in ["workload.reading", "workload.prices", "workload.columns"] {
            if let Some(given) = self.root.get(path) {
                self.report("combination", given.line, path, "the workflow is no recording".to_owned(), "");
            }
        }
        if list.items().is_empty() {
            self.report("missing-key", list.line, PATH, "the workflow has no steps".to_owned(), "at least one");
            return None;
        }
        let (mut steps, mut is_random) = (Vec::new(), false);
        for (index, node) in list.items().iter().enumerate() {
            let seconds = self.dist(node.key("time")?, Unit::Seconds, &format!("{PATH}[{index}].time"));
            let tokens = |key: &str| node.key(key).and_then(Node::whole).unwrap_or(0) as u32;
            let per = match node.key("per").and_then(Node::text) {
                Some("item") => Per::Item,
                Some("speaker") => Per::Speaker,
                _ => Per::Request,
            };
            is_random |= !seconds.is_constant();
            let (role, seconds) = (node.key("role")?.text()?.to_owned(), Sampler::new(&seconds));
            steps.push(ListedStep { role, seconds, input: tokens("input"), output: tokens("output"), per });
        }
        Some((Runs::Listed(steps), is_random))
    }

    /// Checks that some run has the items and speakers that are to change, and that the result is not too large.
    fn check_workflow_size<'r>(
        &mut self,
        source: &WorkflowSource,
        runs: impl Iterator<Item = &'r Workflow> + Clone,
        items: Option<usize>,
        speakers: Option<usize>,
    ) -> Option<()> {
        let counts = |run: &Workflow| match &source.runs {
            Runs::Recorded(..) => [run.items(), run.speakers()],
            Runs::Listed(steps) => {
                [Per::Item, Per::Speaker].map(|per| steps.iter().any(|it| it.per == per).then_some(1))
            }
        };
        let asked = [("workload.items", items, "fan-out"), ("workload.speakers", speakers, "group chat")];
        for (place, (path, count, what)) in asked.into_iter().enumerate() {
            if count.is_some() && runs.clone().all(|run| counts(run)[place].is_none()) {
                let line = self.root.get(path).map_or(0, |node| node.line);
                self.report("combination", line, path, format!("the workflow has no {what}"), "");
            }
        }
        // Items and speakers add at most a share of the whole run each.
        let most_steps = |run: &Workflow| {
            let steps = 1 + run.tasks.iter().map(|task| task.steps.len().max(1)).sum::<usize>();
            let factor = |(wanted, has): (Option<usize>, Option<usize>)| Some(wanted? as f64 / has? as f64);
            steps as f64 * [items, speakers].into_iter().zip(counts(run)).filter_map(factor).fold(1.0, f64::max)
        };
        let longest = runs.clone().map(most_steps).fold(0.0, f64::max);
        let mean = runs.clone().map(most_steps).sum::<f64>() / runs.count() as f64;
        let all = mean * source.load.as_ref().map_or(1, |load| load.count) as f64;
        let sizes = [(longest, MAX_TASKS), (all, MAX_LOAD_STEPS)];
        if let Some((steps, most)) = sizes.into_iter().find(|&(steps, most)| steps > most as f64) {
            let (line, message) = (self.root.get(PATH)?.line, format!("the workflow has up to {steps:.0} steps"));
            let expected = format!("at most {most}; use fewer requests or items");
            self.report("workload-limit", line, "workload", message, &expected);
            return None;
        }
        Some(())
    }
}

/// Returns the paths and values of the single settings in a value, which may be a map.
fn leaves(path: String, value: &Node) -> Vec<(String, &Node)> {
    match value.entries() {
        [] => vec![(path, value)],
        entries => entries.iter().flat_map(|(key, inner)| leaves(format!("{path}.{}", key.name), inner)).collect(),
    }
}
