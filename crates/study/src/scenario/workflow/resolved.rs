//! A workflow whose keys have been read. It answers questions about itself: its task graphs, its roles and models, the
//! notes on its settings, and its default number of replications.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::problem::{Note, Problems};
use crate::scenario::axes::Axis;
use crate::scenario::keys::is_descriptive;
use crate::scenario::resolver::ScenarioDocument;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::path::TEAM_SIZE;
use crate::scenario::syntax::read::read_generated;
use crate::scenario::workflow::changes::role_key;
use crate::scenario::workflow::design::{self, Counts, Design, KnownDraws};
use crate::scenario::workflow::known_graph::KnownGraph;
use crate::scenario::workflow::names::{NamedStep, StepNames};
use crate::scenario::workflow::runs::RecordedRuns;
use crate::scenario::workflow::source::{Runs, WorkflowGraphs, WorkflowSource};
use crate::scenario::workflow::totals::StepTotals;
use crate::scenario::workflow::{roles, slots};
use crate::simulation::{GraphSource, Scenario};
use crate::spec::{DependencyCheck, Pacing, Spec};
use crate::team::{Batching, Claims, Latency, Mechanisms, Prices, Profile, RequestPool};
use crate::trace::pool::WorkerPool;
use crate::trace::workflow::{StepClass, Workflow, WorkflowStep};
use crate::workload::TaskGraph;

/// What a workflow assumes unless the scenario says otherwise: slots that take the next step as soon as it is ready.
pub(super) const DEFAULTS: [(&str, &str); 3] = [
    ("team.profile", "{ name: recorded, latency: recorded }"),
    ("architecture", "{ self_claim: { claims: at_decision } }"),
    ("baseline", "self"),
];
/// The limit on the expected number of steps in all requests of a run together.
pub(crate) const MAX_LOAD_STEPS: u64 = 500_000;
/// Top-level keys that add no randomness, besides the descriptive ones.
const DETERMINISTIC_KEYS: [&str; 12] = [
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
    "replications",
    "measured",
];
/// The default number of replications is chosen so that a point simulates about this number of steps.
const TARGET_STEPS_PER_POINT: usize = 100_000;
/// The bounds on the default number of replications of a random workflow.
const MIN_REPLICATIONS: usize = 10;
const MAX_REPLICATIONS: usize = 200;
/// Programs expect intervals in the rows of a pool, and a single run has none.
const POOL_REPLICATIONS: usize = 2;
/// The bounds on the number of tools that `named_steps` may return.
const MIN_TOOLS: usize = 2;
const MAX_TOOLS: usize = 12;
/// Suggestions try out a shorter time for each tool that `named_steps` returns. To bound that work, the number of tools
/// is this budget divided by the steps of the longest run.
const TOOL_STEP_BUDGET: usize = 20_000;

/// A workflow and what follows from its settings.
#[derive(Clone)]
pub struct ResolvedWorkflow {
    pub(super) source: Arc<WorkflowSource>,
    /// The most steps of one request that can run at once.
    pub(crate) widest: usize,
    /// True if a recorded call or embedding has input tokens but no price, so that the cost is unknown.
    pub(crate) has_partial_cost: bool,
    /// True if times, paths or arrivals are drawn.
    pub(super) is_drawn: bool,
    pub(super) prices: Option<Prices>,
}

/// The random numbers that the handwritten workflows of a comparison share. The first workflow keeps the numbers that
/// it has without a comparison.
#[derive(Default)]
pub(crate) struct SharedSteps {
    draws: KnownDraws,
    first: Option<Arc<WorkflowSource>>,
}

impl ResolvedWorkflow {
    /// Returns the recorded runs, or `None` for a handwritten workflow.
    pub fn recording(&self) -> Option<&Arc<RecordedRuns>> {
        self.source.recording()
    }

    /// Returns the worker pool that was recorded, if the recording is one.
    pub fn pool(&self) -> Option<&WorkerPool> {
        self.recording()?.pool.as_deref()
    }

    /// Returns the seconds that a recorded program spends before its first call and after its last, at every size.
    pub fn seconds_outside_calls(&self) -> f64 {
        self.pool().map_or(0.0, |pool| pool.outside_calls().as_secs())
    }

    /// Returns the workflow for this number of workers, or `None` if its graph is the same for any number.
    pub(in crate::scenario) fn for_workers(&self, workers: u32) -> Option<ResolvedWorkflow> {
        if !self.pool()?.depends_on_size() {
            return None;
        }
        let source = WorkflowSource { workers: Some(workers as usize), ..WorkflowSource::clone(&self.source) };
        Some(ResolvedWorkflow { source: Arc::new(source), ..self.clone() })
    }

    /// Returns the seconds for which prompts stay in the cache, if a cache is simulated.
    pub(in crate::scenario) fn cache_seconds(&self) -> Option<f64> {
        self.source.pricing.cache_seconds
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
        if !has_only_deterministic_settings(root) {
            source.key_lender = Some(Arc::clone(first));
        }
        let aligned = ResolvedWorkflow { source: Arc::new(source), ..self.clone() };
        (scenario.graph, scenario.graphs) = aligned.graphs(scenario.seed, Some(KnownGraph::Similar(&scenario.graph)));
    }

    /// Calls `inspect` with the names in the runs, before any change of the scenario is applied.
    fn with_names<T>(&self, inspect: impl FnOnce(StepNames<'_>) -> T) -> T {
        match &self.source.runs {
            Runs::Recorded(runs, ordering) => {
                let runs: Vec<_> = (0..self.source.run_count()).map(|index| runs.get(index, *ordering)).collect();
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
            let fan_out_roles: BTreeSet<String> =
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
        if points.iter().any(|point| !point.resources.is_empty()) {
            notes.extend(self.with_names(|names| slots::resources_named_like_tools(names, root, axes)));
        }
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
        let distinct: BTreeSet<_> = self.inspect_role_settings(root, axes, roles::unknown_speed).into_iter().collect();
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
        let is_deterministic = !self.is_drawn && has_only_deterministic_settings(root);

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
        let fewest = if self.pool().is_some() { POOL_REPLICATIONS } else { 1 };
        wanted.max(fewest).next_multiple_of(run_cycle) as u64
    }

    /// Checks that the team of a point can run the workflow. Adds a pool of agents to `rules` if there are many
    /// requests or races.
    pub(in crate::scenario) fn add_pool(
        &self,
        rules: &mut Mechanisms,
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
            let expected = "latency: recorded, without batching; roles.NAME changes the calls of a role";
            return refuse("team.profile", "the steps of a workflow have their own times", expected);
        }
        if scenario.team.iter().any(|agent| agent.profile.prices.is_some()) {
            let expected = "prices at the top of the scenario, or roles.NAME.prices for the calls of one role";
            return refuse("team.profile.prices", "a workflow is not priced by its team's profile", expected);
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

/// Returns the settings that shape the workflow as one text, which identifies its graphs.
pub(super) fn settings_as_text(root: &Node) -> String {
    let text_of = |key: &str| root.key(key).map_or_default(Node::to_string);
    ["workload", "roles", "prices"].map(text_of).join(" ") + &text_of("tools")
}

/// Returns true if neither the team nor any other setting or axis of a document adds randomness to its workflow.
fn has_only_deterministic_settings(root: &Node) -> bool {
    let axes = root.key("sweep").map_or(&[][..], Node::entries);
    has_default_team(root)
        && root
            .entries()
            .iter()
            .map(|(key, _)| key.name.as_str())
            .all(|key| is_descriptive(key) || DETERMINISTIC_KEYS.contains(&key))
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
    profile.latency != Latency::Recorded || profile.batching != Batching::default() || profile.learned_policy.is_some()
}

/// Returns the paths and values of the single settings in a value, which may be a map.
fn leaves(path: String, value: &Node) -> Vec<(String, &Node)> {
    match value.entries() {
        [] => vec![(path, value)],
        entries => entries.iter().flat_map(|(key, inner)| leaves(format!("{path}.{}", key.name), inner)).collect(),
    }
}
