//! Resolves and checks the keys of a workflow.
//!
//! A workflow is the graph of model calls and tools that serves one request. It is either recorded (a file of spans) or
//! handwritten (a list of steps). A handwritten workflow is a `Design`, which `Runs::Listed` holds. The agents of a
//! workflow are only slots in which steps can run.
//! A scenario with `workload.requests` has a load: each replication then serves many requests instead of one.
//!
//! `Resolver::workflow` reads the keys into a `ResolvedWorkflow`. That type then answers questions about the workflow:
//! its task graphs, its roles and models, the notes on its settings, and its default number of replications.

use std::sync::Arc;

use crate::engine::{Dist, Sampler, SortedMap, SortedSet};
use crate::problem::quantity::Unit;
use crate::problem::{Note, Problems};
use crate::scenario::axes::Axis;
use crate::scenario::library::Files;
use crate::scenario::resolver::{Resolver, ScenarioDocument};
use crate::scenario::sections::servers;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::TEAM_SIZE;
use crate::scenario::syntax::read::read_generated;
use crate::scenario::workflow::changes::{StepChanges, role_key};
use crate::scenario::workflow::design::{self, Counts, Design, KnownDraws, Per};
use crate::scenario::workflow::known_graph::KnownGraph;
use crate::scenario::workflow::names::{NamedStep, StepNames};
use crate::scenario::workflow::roles;
use crate::scenario::workflow::runs::RecordedRuns;
use crate::scenario::workflow::slots;
use crate::scenario::workflow::source::{Load, Runs, WorkflowGraphs, WorkflowSource};
use crate::scenario::workflow::totals::StepTotals;
use crate::simulation::{GraphSource, Scenario};
use crate::spec::{DependencyCheck, Pacing, RequestPool, Rules, Spec};
use crate::team::{Batching, Claims, Latency, Prices, Profile};
use crate::trace::ReadingRules;
use crate::trace::workflow::{OrderReading, StepClass, Workflow, WorkflowStep};
use crate::workload::{MAX_TASKS, ScriptSlots, TaskGraph};

const WORKFLOW_PATH: &str = "workload.workflow";
/// What a workflow assumes unless the scenario says otherwise: slots that take the next step as soon as it is ready.
const DEFAULTS: [(&str, &str); 3] = [
    ("team.profile", "{ name: recorded, latency: recorded }"),
    ("architecture", "{ self_claim: { claims: at_decision } }"),
    ("baseline", "self"),
];
/// Keys that apply only to a workflow.
const WORKFLOW_KEYS: [&str; 10] = [
    "roles",
    "tools",
    "workload.items",
    "workload.speakers",
    "workload.history",
    "workload.cache_lifetime",
    "workload.requests",
    "workload.reading",
    "workload.prices",
    "workload.columns",
];
/// Top-level keys that add no randomness.
const DETERMINISTIC_KEYS: [&str; 17] = [
    "name",
    "about",
    "question",
    "metric",
    "workload",
    "team",
    "architecture",
    "baseline",
    "roles",
    "tools",
    "prices",
    "servers",
    "sweep",
    "seed",
    "adaptive",
    "assert",
    "check",
];
/// Further top-level keys that make the simulator draw nothing.
const KEYS_WITHOUT_DRAWS: [&str; 2] = ["diagnosis", "replications"];
const DEFAULT_REQUESTS: usize = 100;
/// The limit on the expected number of steps in all requests of a run together.
const MAX_LOAD_STEPS: u64 = 500_000;
/// The default number of replications is chosen so that a point simulates about this number of steps.
const TARGET_STEPS_PER_POINT: usize = 100_000;
/// The bounds on the default number of replications of a random workflow.
const MIN_REPLICATIONS: usize = 10;
const MAX_REPLICATIONS: usize = 200;
/// The bounds on the number of tools that `named_steps` may return.
const MIN_TOOLS: usize = 2;
const MAX_TOOLS: usize = 12;
/// Suggestions try out a shorter time for each tool that `named_steps` returns. To bound that work, the number of tools
/// is this budget divided by the steps of the longest run.
const TOOL_STEP_BUDGET: usize = 20_000;

/// A workflow and what follows from its settings.
#[derive(Clone)]
#[doc(hidden)]
pub struct ResolvedWorkflow {
    source: Arc<WorkflowSource>,
    /// The most steps of one request that can run at once.
    pub(crate) widest: usize,
    /// True if a recorded call has input tokens but no price, so that the cost is unknown.
    pub(crate) has_partial_cost: bool,
    /// True if times, paths or arrivals are drawn.
    is_drawn: bool,
    prices: Option<Prices>,
}

/// The random numbers that the handwritten workflows of a comparison share. The first workflow keeps the numbers that
/// it has without a comparison.
#[derive(Default)]
pub(crate) struct SharedSteps {
    draws: KnownDraws,
    first: Option<Arc<WorkflowSource>>,
}

/// Returns the recording that a document names, prepared for the document's servers. `known` is a recording that was
/// read earlier, and is reused if the document names it. Errors are ignored here, because the resolver reports them.
pub(in crate::scenario) fn known_runs(
    root: &Node,
    files: &Files,
    known: Option<&Arc<RecordedRuns>>,
) -> Option<Arc<RecordedRuns>> {
    let name = root.get(WORKFLOW_PATH)?.text()?;
    let runs = match known {
        Some(runs) if runs.is_named(name, root) => Arc::clone(runs),
        _ => Arc::new(RecordedRuns::read(name, root, files, ReadingRules::Current).ok().flatten()?),
    };
    let servers = if root.key("servers").is_some() { servers::read(root) } else { runs.sharing.fitted() };
    Some(runs.on_servers(servers))
}

/// Adds the default team, architecture, baseline and servers of a workflow to a document that does not state them.
pub(in crate::scenario) fn add_defaults(root: &mut Node, runs: Option<&RecordedRuns>) {
    if root.get(WORKFLOW_PATH).is_none() {
        return;
    }

    for (path, text) in DEFAULTS {
        set_default(root, path, text);
    }
    // A profile that states only some settings, such as an error rate, changes the default profile.
    let is_partial_profile =
        root.get("team.profile").is_some_and(|profile| !profile.entries().is_empty() && profile.key("base").is_none());
    if is_partial_profile {
        set_default(root, "team.profile.name", "recorded");
        set_default(root, "team.profile.latency", "recorded");
    }

    let Some(runs) = runs else { return };
    set_default(root, "team.agents", &runs.width().to_string());
    let fitted_servers = runs.sharing.fitted();
    if !fitted_servers.is_empty() {
        set_default(root, "servers", &servers::servers_text(&fitted_servers));
    }
}

/// Sets `path` to the value of a YAML text, unless the document already has a value there.
fn set_default(root: &mut Node, path: &str, text: &str) {
    if root.get(path).is_none()
        && let Ok(value) = read_generated(path, text)
    {
        // This fails if a parent is not a map, which the check of the document reports.
        let _ = root.set(path, value);
    }
}

impl ResolvedWorkflow {
    /// Returns the recorded runs, or `None` for a handwritten workflow.
    pub fn recording(&self) -> Option<&Arc<RecordedRuns>> {
        self.source.recording()
    }

    /// Returns the cost of a recorded call, if its model has a price.
    pub fn recorded_cost(&self, run: &Workflow, call: &WorkflowStep) -> Option<f64> {
        self.source.recorded_cost(run, call)
    }

    /// Returns the task graph of the first replication, and a source of graphs if the replications differ. The graph
    /// shares as much memory as it can with a `known` graph.
    pub(in crate::scenario) fn graphs(
        &self,
        seed: u64,
        known: Option<KnownGraph<'_>>,
    ) -> (Arc<TaskGraph>, Option<Arc<dyn GraphSource>>) {
        let varies = self.is_drawn || self.source.run_count() > 1;
        let graphs = WorkflowGraphs::new(Arc::clone(&self.source), seed, known);
        (graphs.graph(seed, 0), varies.then(|| Arc::new(graphs) as _))
    }

    /// Returns true for a handwritten workflow whose requests take different paths.
    pub fn has_drawn_paths(&self) -> bool {
        self.source.design().is_some_and(Design::has_drawn_paths)
    }

    /// Makes the steps of a handwritten workflow draw the same random numbers as the matching steps of the workflows
    /// that it is compared with, which `shared` records. `scenario` must be a scenario of this workflow, and
    /// `root` its document.
    pub(crate) fn share_draws(&self, scenario: &mut Scenario, root: &Node, shared: &mut SharedSteps) {
        let mut source = WorkflowSource::clone(&self.source);
        let Runs::Listed(design) = &mut source.runs else { return };
        shared.draws.align(design);
        let Some(first) = &shared.first else {
            shared.first = Some(Arc::clone(&self.source));
            return;
        };

        // Borrowing keys doubles the work of building a graph, and matters only if the simulator draws from them.
        if !has_only_deterministic_settings(root, &KEYS_WITHOUT_DRAWS) {
            source.key_lender = Some(Arc::clone(first));
        }
        let aligned = ResolvedWorkflow { source: Arc::new(source), ..self.clone() };
        (scenario.graph, scenario.graphs) = aligned.graphs(scenario.seed, Some(KnownGraph::Similar(&scenario.graph)));
    }

    /// Calls `inspect` with the names in the runs, before any change of the scenario is applied.
    fn with_names<T>(&self, inspect: impl FnOnce(StepNames<'_>) -> T) -> T {
        match &self.source.runs {
            Runs::Recorded(runs, reading) => {
                let runs: Vec<_> = (0..self.source.run_count()).map(|index| runs.get(index, *reading)).collect();
                inspect(StepNames(&runs))
            }
            Runs::Listed(design) => inspect(StepNames(&[&design.catalogue()])),
        }
    }

    /// Returns the names for `roles.NAME`. In a recording, numbered roles such as `worker1` and `worker2` count as one.
    pub(crate) fn roles(&self) -> Vec<String> {
        self.with_names(|names| self.roles_among(names))
    }

    fn roles_among(&self, names: StepNames<'_>) -> Vec<String> {
        if self.source.design().is_some() { names.separate_role_keys() } else { names.role_keys() }
    }

    /// Returns the roles, followed by the tools and notable spans that take the most time.
    pub(crate) fn named_steps(&self) -> Vec<NamedStep> {
        self.with_names(|names| {
            let roles = self.roles_among(names).into_iter().map(|name| NamedStep { kind: StepClass::Role, name });
            let StepNames(runs) = names;
            let step_counts = runs.iter().map(|run| run.tasks.iter().map(|task| task.steps.len()).sum());
            let most_steps = step_counts.fold(1, usize::max);
            let tool_count = (TOOL_STEP_BUDGET / most_steps).clamp(MIN_TOOLS, MAX_TOOLS);
            roles.chain(names.notable_tools().take(tool_count)).collect()
        })
    }

    /// Returns the roles that were recorded with several rounds, each with its largest number of rounds. A role whose
    /// repeated calls are guessed to be a fan-out (independent items) is not in a loop.
    pub(crate) fn loops(&self) -> Vec<(String, usize)> {
        self.with_names(|names| {
            let StepNames(runs) = names;
            let guesses = runs.iter().flat_map(|run| run.guesses());
            let fan_out_roles: SortedSet<String> =
                guesses.flat_map(|guess| guess.roles).map(|role| role_key(&role)).collect();

            let mut loops = Vec::new();
            for role in names.role_keys().into_iter().filter(|role| !fan_out_roles.contains(role)) {
                let (_, most_rounds) = names.rounds(&role);
                if most_rounds > 1 {
                    loops.push((role, most_rounds));
                }
            }
            loops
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

    /// Returns the time and cost of each step. Returns `None` for a workflow that is handwritten or has random draws.
    pub(crate) fn totals(&self) -> Option<StepTotals> {
        if self.recording().is_none() || self.is_drawn {
            return None;
        }
        Some(StepTotals::of(&self.source))
    }

    /// Returns notes on the settings of the workflow, in the scenario and on its axes.
    pub(in crate::scenario) fn notes(&self, root: &Node, axes: &[Axis], points: &[Spec<'_>]) -> Vec<Note> {
        let mut notes = match self.source.design() {
            Some(design) => design::notes(design, root, axes, points),
            None => self.inspect_role_settings(root, axes, roles::ineffective_cap_note),
        };
        notes.extend(roles::price_notes(root, axes, &self.roles(), self.recording().is_some()));
        notes.extend(self.serial_branches_note(root, axes, points));
        let varies_steps = axes.iter().any(|axis| axis.path.starts_with("workload") || axis.path.starts_with("tools"));
        if !varies_steps {
            notes.extend(slots::notes(&self.source, self.widest));
        }
        notes
    }

    /// Returns a note if branches run one after another only because the scenario states no concurrency.
    fn serial_branches_note(&self, root: &Node, axes: &[Axis], points: &[Spec<'_>]) -> Option<Note> {
        let is_stated = root.get(TEAM_SIZE).is_some() || axes.iter().any(|axis| axis.path == TEAM_SIZE);
        let is_always_serial = !points.is_empty() && points.iter().all(is_serial);
        let widest = self.widest;
        if widest <= 1 || is_stated || !is_always_serial {
            return None;
        }

        let text = format!(
            "{TEAM_SIZE}: not set, so a request runs one step at a time; set it to {widest} to run its branches \
             side by side"
        );
        Some(Note::new("meaning", text).with_key(TEAM_SIZE))
    }

    /// Returns the models that the scenario or its axes move a role to or from, and whose speed was not recorded.
    pub fn unknown_speeds(&self, root: &Node, axes: &[Axis]) -> Vec<String> {
        let distinct: SortedSet<_> = self.inspect_role_settings(root, axes, roles::unknown_speed).into_iter().collect();
        distinct.into_iter().collect()
    }

    /// Returns true if this one setting leaves the speed of a model unknown.
    pub(crate) fn leaves_speed_unknown(&self, path: &str, value: &Node) -> bool {
        self.with_names(|names| roles::unknown_speed(names, path, value).is_some())
    }

    /// Calls `inspect` with the path and value of each setting under `roles` or on an axis, and collects its results.
    fn inspect_role_settings<T>(
        &self,
        root: &Node,
        axes: &[Axis],
        inspect: fn(StepNames<'_>, &str, &Node) -> Option<T>,
    ) -> Vec<T> {
        let mut settings = Vec::new();
        if let Some(roles) = root.key("roles") {
            settings.extend(leaves("roles".to_owned(), roles));
        }
        for axis in axes {
            for value in &axis.values {
                settings.extend(leaves(axis.path.clone(), value));
            }
        }
        self.with_names(|names| settings.iter().filter_map(|(path, value)| inspect(names, path, value)).collect())
    }

    /// Returns true for a handwritten workflow whose runs differ by chance: in paths, times, arrivals or faults.
    pub(in crate::scenario) fn is_sampled(&self, root: &Node) -> bool {
        let has_faults = root.key("api_errors").is_some() || !has_default_team(root);
        self.source.design().is_some() && (self.is_drawn || has_faults)
    }

    /// Returns the least default number of replications. If nothing is random, there is one for each recorded run.
    /// Otherwise the number falls as the number of `steps` in a replication rises.
    pub(in crate::scenario) fn replications(&self, root: &Node, steps: usize) -> u64 {
        let is_deterministic = !self.is_drawn && has_only_deterministic_settings(root, &[]);

        // `steps` comes from the first replication, which may have taken a short path. The mean is a lower bound.
        let counts = Counts::new(self.source.items, self.source.speakers);
        let mean_steps = self.source.design().map_or(0, |design| design.size(counts).mean as usize);
        let steps = steps.max(mean_steps);
        let wanted = if is_deterministic {
            1
        } else {
            (TARGET_STEPS_PER_POINT / steps).clamp(MIN_REPLICATIONS, MAX_REPLICATIONS)
        };
        // Without load, replications take the recorded runs in turn, so a multiple of their number weighs all runs
        // equally.
        let run_cycle = if self.source.load.is_some() { 1 } else { self.source.run_count() };
        wanted.next_multiple_of(run_cycle) as u64
    }

    /// Checks that the team of a point can run the workflow. Adds a pool of agents to `rules` if there are many
    /// requests or races.
    pub(in crate::scenario) fn add_pool(
        &self,
        rules: &mut Rules,
        scenario: &Scenario,
        document: ScenarioDocument<'_>,
    ) -> Result<(), Problems> {
        self.check_team(scenario, document)?;
        self.check_scopes(scenario, document)?;
        let load = self.source.load.as_ref();
        let racing_design = self.source.design().filter(|design| design.has_races());
        if load.is_none() && racing_design.is_none() {
            return Ok(());
        }

        // A request cannot keep more agents busy than it has concurrent steps, and all requests together need no more
        // agents than they have steps.
        let busy_agents_per_request = match racing_design {
            Some(design) => design.size(Counts::new(self.source.items, self.source.speakers)).running as usize,
            None => scenario.team.len().min(self.widest),
        };
        let pool_size = (busy_agents_per_request * load.map_or(1, |load| load.count)).min(MAX_LOAD_STEPS as usize);
        let pool = Some(RequestPool {
            slots: scenario.team.len() as u32,
            agents: vec![scenario.team[0].clone(); pool_size].into(),
            interarrival: load.map_or(0.0, |load| load.mean),
        });
        if load.is_some() {
            rules.requests = pool;
        } else {
            rules.racers = pool;
        }
        Ok(())
    }

    /// Refuses the settings under which a race or a fallback cannot start or cancel its steps at once.
    fn check_scopes(&self, scenario: &Scenario, document: ScenarioDocument<'_>) -> Result<(), Problems> {
        if !self.source.design().is_some_and(Design::has_scopes) {
            return Ok(());
        }
        let root = document.root;
        let takes_ready_steps =
            scenario.architecture_name == "self_claim" && scenario.architecture.spec().claims == Claims::AtDecision;
        let conflicts = [
            ("architecture", !takes_ready_steps),
            ("team.members", root.get("team.members").is_some()),
            ("pacing", scenario.pacing != Pacing::Async),
            ("dependency_check", scenario.dependency_check == DependencyCheck::None),
            ("failure.hedge", root.get("failure.hedge").is_some()),
        ];
        let Some((path, _)) = conflicts.into_iter().find(|(_, is_conflict)| *is_conflict) else { return Ok(()) };
        let message = "first_of, hedge and fallback need equal slots that take each step once, as soon as it is ready";
        Err(Problems::one(document.problem("combination", path, message, "a scenario without this key")))
    }

    /// Refuses a team or a mechanism that cannot run this workflow.
    fn check_team(&self, scenario: &Scenario, document: ScenarioDocument<'_>) -> Result<(), Problems> {
        let refuse = |path: &str, message: &str, expected: &str| {
            Err(Problems::one(document.problem("combination", path, message, expected)))
        };
        if scenario.team.iter().any(|agent| overrides_steps(&agent.profile)) {
            let expected = "latency: recorded, without batching or prices; roles.NAME changes the calls of a role";
            return refuse("team.profile", "the steps of a workflow have their own times and prices", expected);
        }

        if let Some(key) = ["agreement", "verification"].into_iter().find(|key| document.root.key(key).is_some()) {
            return refuse(key, "this does not apply to a workflow, whose steps include tools and program code", "");
        }

        let has_role_cache = self.source.design().is_some_and(|design| design.cache_lifetime.is_some());
        if has_role_cache && scenario.team.iter().any(|agent| agent.profile.tokens.cached_share > 0.0) {
            let message = "the workflow's cache_lifetime decides what is cached";
            return refuse("team.profile.tokens.cached_share", message, "cached_share: 0, or no cache_lifetime");
        }

        let has_equal_slots = scenario.architecture_name == "self_claim" && document.root.get("team.members").is_none();
        if self.source.load.is_some() && !has_equal_slots {
            let message = "requests need equal slots that take the next ready step";
            return refuse("workload.requests", message, "architecture: self_claim, without team.members");
        }
        Ok(())
    }

    /// Returns representative prices of the calls, for code that only asks whether a scenario has prices.
    pub(in crate::scenario) fn prices(&self) -> Prices {
        self.prices.unwrap_or_default()
    }
}

impl Resolver<'_> {
    /// Reports the keys of a workflow in a scenario that has none.
    pub(in crate::scenario) fn refuse_workflow_keys(&mut self) {
        for (path, node) in WORKFLOW_KEYS.map(|path| (path, self.root.get(path))) {
            if let Some(node) = node {
                let message = "this applies only to a workflow".to_owned();
                self.report("combination", node.line, path, message, "a file of spans, or workload.workflow");
            }
        }
    }

    /// Resolves `workload.workflow`, whose value is `node`, and the keys that change it.
    pub(in crate::scenario) fn workflow(&mut self, node: &Node) -> Option<ResolvedWorkflow> {
        self.refuse_task_graph_keys();
        let mut source = self.workflow_source(node)?;

        let widest = most_concurrent_steps(&source);
        let has_partial_cost = source.lacks_prices();
        let states_role_prices = source.roles.values().any(|role| role.prices.is_some());
        if has_partial_cost && !states_role_prices {
            // The cost of only some calls would be mistaken for the total, so tokens are compared instead.
            source.model_prices.clear();
        }

        let is_drawn = has_random_draws(&source);
        let prices = source.first_prices();
        Some(ResolvedWorkflow { source: Arc::new(source), widest, has_partial_cost, is_drawn, prices })
    }

    /// Reports the keys that apply to other workloads, but not to a workflow.
    fn refuse_task_graph_keys(&mut self) {
        for path in ["workload.size", "workload.discovery", "workload.draw", "order"] {
            if let Some(given) = self.root.get(path) {
                self.report("combination", given.line, path, "this does not apply to a workflow".to_owned(), "");
            }
        }
    }

    /// Reads the runs of a workflow, and all settings that change them.
    fn workflow_source(&mut self, node: &Node) -> Option<WorkflowSource> {
        let root = self.root;
        let runs = self.workflow_runs(node)?;
        let load = root.get("workload.requests").map(|requests| self.load(requests));
        let prices = root.key("prices").map(|node| self.prices(node, "prices"));
        let role_prices = self.role_prices();

        // The remaining settings are checked against the unchanged runs, so the source starts without them.
        let mut source = WorkflowSource {
            runs,
            items: None,
            speakers: None,
            load,
            slots: ScriptSlots::default(),
            roles: role_prices,
            changes: StepChanges::default(),
            prices,
            model_prices: SortedMap::new(),
            identity: settings_as_text(root),
            key_lender: None,
        };
        self.add_changes(&mut source, count_at(root, "workload.items"), count_at(root, "workload.speakers"))?;
        Some(source)
    }

    /// Reads the value of `workload.workflow`: the name of a recording, or a list of steps.
    fn workflow_runs(&mut self, node: &Node) -> Option<Runs> {
        let Some(name) = node.text() else { return self.design(node).map(Runs::Listed) };
        if let Some(given) = self.root.get("workload.history") {
            let message = "the calls of a recording have their recorded inputs".to_owned();
            self.report("combination", given.line, "workload.history", message, "");
        }
        if let Some(given) = self.root.get("workload.cache_lifetime") {
            let message = "the calls of a recording have their recorded use of the cache".to_owned();
            let expected = "a handwritten workflow, or team.profile.tokens.cached_share";
            self.report("combination", given.line, "workload.cache_lifetime", message, expected);
        }
        Some(Runs::Recorded(self.recorded_runs(name, node.line)?, self.workflow_reading()))
    }

    /// Reads `workload.requests`.
    fn load(&mut self, requests: &Node) -> Load {
        let seconds = match requests.key("interarrival") {
            Some(node) => self.dist(node, Unit::Seconds, "workload.requests.interarrival"),
            None => Dist::Constant(0.0),
        };
        let count = count_at(requests, "count").unwrap_or(DEFAULT_REQUESTS);
        Load { count, interarrival: Sampler::new(&seconds), mean: seconds.mean() }
    }

    /// Reads the step changes, slots, model prices, items and speakers of a workflow. Checks them against the still
    /// unchanged `source`, and then stores them in it. Returns `None` if the workflow would be too large.
    fn add_changes(
        &mut self,
        source: &mut WorkflowSource,
        items: Option<usize>,
        speakers: Option<usize>,
    ) -> Option<()> {
        let unchanged_runs: Vec<_> = source.all_runs().collect();
        let unchanged_runs: Vec<&Workflow> = unchanged_runs.iter().map(|run| &**run).collect();
        let changes = self.step_changes(StepNames(&unchanged_runs), source.recording().is_some());
        let slots = self.slots(StepNames(&unchanged_runs));

        let models = models_to_price(&unchanged_runs, &changes);
        let table = self.price_table();
        let model_prices =
            models.into_iter().filter_map(|model| Some((model.clone(), table.find(model)?.prices.clone()))).collect();

        self.check_items_and_speakers(source, &unchanged_runs, items, speakers);
        self.check_workflow_size(source, &unchanged_runs, items, speakers)?;

        source.changes = changes;
        source.model_prices = model_prices;
        source.items = items;
        source.speakers = speakers;
        source.slots = slots;
        Some(())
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
        let runs = match RecordedRuns::read(name, self.root, self.files, ReadingRules::Current) {
            Ok(runs) => runs,
            Err(problems) => {
                // If the file cannot be read, `read_file` reports that at the line of the scenario instead.
                let has_io_error = problems.list().iter().any(|problem| problem.code == "io");
                let is_reported = has_io_error && self.read_file(name, line, WORKFLOW_PATH).is_none();
                if !is_reported {
                    self.problems.append(problems);
                }
                return None;
            }
        };
        if runs.is_none() {
            self.report(
                "trace",
                line,
                WORKFLOW_PATH,
                format!("{name} contains no model call"),
                "the spans of a workflow",
            );
        }
        runs.map(Arc::new)
    }

    /// Reports `workload.items` if no run has a fan-out, and `workload.speakers` if no run has a group chat.
    fn check_items_and_speakers(
        &mut self,
        source: &WorkflowSource,
        runs: &[&Workflow],
        items: Option<usize>,
        speakers: Option<usize>,
    ) {
        let mut report = |path: &str, what: &str, expected: &str| {
            let line = self.root.get(path).map_or(0, |node| node.line);
            self.report("combination", line, path, format!("the workflow has no {what}"), expected);
        };

        let design = source.design();
        let has_fan_out = |run: &&Workflow| match design {
            Some(design) => design.has_entry_per(Per::Item),
            None => run.items().is_some(),
        };
        if items.is_some() && !runs.iter().any(has_fan_out) {
            let expected =
                if design.is_some() { "a step with per: item; ROLE.items sets the items of an entry" } else { "" };
            report("workload.items", "fan-out", expected);
        }

        let has_chat = |run: &&Workflow| match design {
            Some(design) => design.has_entry_per(Per::Speaker),
            None => run.speakers().is_some(),
        };
        if speakers.is_some() && !runs.iter().any(has_chat) {
            report("workload.speakers", "group chat", "");
        }
    }

    /// Checks the number of steps, both in the longest request and in all requests together.
    fn check_workflow_size(
        &mut self,
        source: &WorkflowSource,
        runs: &[&Workflow],
        items: Option<usize>,
        speakers: Option<usize>,
    ) -> Option<()> {
        let (most_steps, mean) = if let Some(design) = source.design() {
            // The end of a request is a step too.
            let size = design.size(Counts::new(items, speakers));
            (1.0 + size.most, 1.0 + size.mean)
        } else {
            let steps: Vec<f64> = runs.iter().map(|run| most_steps_when_resized(run, items, speakers)).collect();
            (steps.iter().copied().fold(0.0, f64::max), steps.iter().sum::<f64>() / runs.len() as f64)
        };
        let total_steps = mean * source.load.as_ref().map_or(1, |load| load.count) as f64;

        self.check_step_limit(most_steps, MAX_TASKS)?;
        self.check_step_limit(total_steps, MAX_LOAD_STEPS)
    }

    /// Reports a number of steps that exceeds the limit `most`, and then returns `None`.
    fn check_step_limit(&mut self, steps: f64, most: u64) -> Option<()> {
        if steps > most as f64 {
            let line = self.root.get(WORKFLOW_PATH)?.line;
            let message = format!("the workflow has up to {steps:.0} steps");
            let expected = format!("at most {most}; use fewer requests, items or rounds");
            self.report("workload-limit", line, "workload", message, &expected);
            return None;
        }
        Some(())
    }
}

/// Returns the models that the runs use for calls and embeddings, and the models that `changes` move roles to.
fn models_to_price<'a>(runs: &[&'a Workflow], changes: &'a StepChanges) -> SortedSet<&'a String> {
    let called_models = runs.iter().flat_map(|&run| &run.models);
    let embedding_models = runs.iter().flat_map(|&run| &run.embeddings).map(|(model, _)| model);
    let new_models = changes.models.values().map(|(model, _)| model);
    called_models.chain(embedding_models).chain(new_models).collect()
}

/// Returns true if the times, the paths or the arrivals of requests are drawn at random.
fn has_random_draws(source: &WorkflowSource) -> bool {
    let has_random_requests = match &source.runs {
        // The times of items that were not recorded are drawn.
        Runs::Recorded(..) => source.items.is_some(),
        Runs::Listed(design) => design.has_drawn_times() || design.has_drawn_paths(),
    };
    has_random_requests || source.load.is_some()
}

/// Returns an upper bound on the steps of a recorded run after its items or speakers are changed. The whole run is
/// assumed to grow in proportion to them.
fn most_steps_when_resized(run: &Workflow, items: Option<usize>, speakers: Option<usize>) -> f64 {
    let recorded_steps = 1 + run.tasks.iter().map(|task| task.steps.len().max(1)).sum::<usize>();
    let mut growth = 1.0_f64;
    for (wanted, recorded) in [(items, run.items()), (speakers, run.speakers())] {
        if let (Some(wanted), Some(recorded)) = (wanted, recorded) {
            growth = growth.max(wanted as f64 / recorded as f64);
        }
    }
    recorded_steps as f64 * growth
}

/// Returns the most steps of one request that can run at once, and at least 1.
fn most_concurrent_steps(source: &WorkflowSource) -> usize {
    let widest = match source.design() {
        Some(design) => design.size(Counts::new(source.items, source.speakers)).widest as usize,
        None => source.all_runs().map(|run| run.widest()).max().unwrap_or(1),
    };
    widest.max(1)
}

/// Returns the settings that shape the workflow as one text, which identifies its graphs.
fn settings_as_text(root: &Node) -> String {
    let text_of = |key: &str| root.key(key).map(Node::to_string).unwrap_or_default();
    ["workload", "roles", "prices"].map(text_of).join(" ") + &text_of("tools")
}

fn count_at(node: &Node, path: &str) -> Option<usize> {
    node.get(path).and_then(Node::whole).map(|count| count as usize)
}

/// Returns true if neither the team nor any other setting or axis of a document adds randomness to its workflow. The
/// keys in `ignored` do not count.
fn has_only_deterministic_settings(root: &Node, ignored: &[&str]) -> bool {
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    has_default_team(root)
        && root
            .entries()
            .iter()
            .map(|(key, _)| key.name.as_str())
            .all(|key| DETERMINISTIC_KEYS.contains(&key) || ignored.contains(&key))
        && axes.iter().all(|(axis, _)| is_deterministic_axis(&axis.name))
}

fn has_default_team(root: &Node) -> bool {
    DEFAULTS.iter().all(|(path, text)| has_value(root, path, text)) && root.get("team.members").is_none()
}

/// Returns true if a request runs one step at a time at this point.
fn is_serial(point: &Spec<'_>) -> bool {
    point.rules.pool().map_or(point.team.len(), |pool| pool.slots as usize) == 1
}

/// Returns true if the document has the value `text` at a path.
fn has_value(root: &Node, path: &str, text: &str) -> bool {
    let wanted = read_generated(path, text).ok().map(|value| value.to_string());
    let actual = root.get(path).map(Node::to_string);
    actual == wanted
}

/// Returns true for an axis that adds no randomness.
fn is_deterministic_axis(path: &str) -> bool {
    let prefixes = ["agents", "team.agents", "roles.", "tools.", "prices", "servers", "workload.reading"];
    prefixes.iter().any(|prefix| path.starts_with(prefix))
}

/// Returns true if a profile would replace the times or prices that the steps of a workflow have.
fn overrides_steps(profile: &Profile) -> bool {
    profile.latency != Latency::Recorded
        || profile.batching != Batching::default()
        || profile.learned_policy.is_some()
        || profile.prices.is_some()
}

/// Returns the paths and values of the single settings in a value, which may be a map.
fn leaves(path: String, value: &Node) -> Vec<(String, &Node)> {
    match value.entries() {
        [] => vec![(path, value)],
        entries => entries.iter().flat_map(|(key, inner)| leaves(format!("{path}.{}", key.name), inner)).collect(),
    }
}
