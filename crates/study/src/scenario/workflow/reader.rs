//! Resolves and checks the keys of a workflow.
//!
//! A workflow is the graph of model calls and tools that serves one request. It is either recorded (a file of spans) or
//! handwritten (a list of steps). A handwritten workflow is a `Design`, which `Runs::Listed` holds. The agents of a
//! workflow are only slots in which steps can run.
//! A scenario with `workload.requests` has a load: each replication then serves many requests instead of one.
//!
//! `Resolver::workflow` reads the keys into a `ResolvedWorkflow`.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::engine::{Dist, Sampler};
use crate::problem::quantity::Unit;
use crate::scenario::arrivals::SHORT_RUN;
use crate::scenario::library::Files;
use crate::scenario::resolver::Resolver;
use crate::scenario::sections::fitted_limits;
use crate::scenario::sections::servers;
use crate::scenario::syntax::node::Node;
use crate::scenario::syntax::read::read_generated;
use crate::scenario::workflow::changes::StepChanges;
use crate::scenario::workflow::design::{Counts, Per};
use crate::scenario::workflow::names::StepNames;
use crate::scenario::workflow::resolved::{DEFAULTS, MAX_LOAD_STEPS, ResolvedWorkflow, settings_as_text};
use crate::scenario::workflow::runs::RecordedRuns;
use crate::scenario::workflow::source::{Load, Runs, WorkflowSource};
use crate::trace::pool::TaskOrder;
use crate::trace::workflow::{StepOrdering, Workflow};
use crate::workload::{MAX_TASKS, ScriptSlots};

const WORKFLOW_PATH: &str = "workload.workflow";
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
        _ => Arc::new(RecordedRuns::read(name, root, files).ok().flatten()?),
    };
    let servers = if root.key("servers").is_some() { servers::read(root) } else { runs.sharing.fitted() };
    Some(runs.under_limit(fitted_limits::states_limit(root)).on_servers(servers))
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
        let states_role_prices = !source.pricing.roles.is_empty();
        if has_partial_cost && !states_role_prices {
            // The cost of only some calls would be mistaken for the total, so tokens are compared instead.
            source.pricing.models.clear();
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

        // The remaining settings are checked against the unchanged runs, so the source starts without them.
        let mut source = WorkflowSource {
            runs,
            items: None,
            speakers: None,
            workers: None,
            load,
            slots: ScriptSlots::default(),
            changes: StepChanges::default(),
            pricing: self.step_pricing(),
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
        Some(Runs::Recorded(self.recorded_runs(name, node.line)?, self.workflow_ordering()))
    }

    /// Reads `workload.requests`.
    fn load(&mut self, requests: &Node) -> Load {
        let seconds = match requests.key("interarrival") {
            Some(node) => self.dist(node, Unit::Seconds, "workload.requests.interarrival"),
            None => Dist::Constant(0.0),
        };
        let stated_count = count_at(requests, "count");
        Load {
            count: stated_count.unwrap_or(SHORT_RUN),
            is_open_ended: stated_count.is_none() && seconds.mean() > 0.0,
            interarrival: Sampler::new(&seconds),
            mean: seconds.mean(),
        }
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
        source.pricing.models = model_prices;
        source.items = items;
        source.speakers = speakers;
        source.slots = slots;
        Some(())
    }

    fn workflow_ordering(&self) -> StepOrdering {
        match self.root.get("workload.reading").and_then(Node::text) {
            Some("as_recorded") => StepOrdering::AsRecorded,
            Some("independent") => StepOrdering::Independent,
            _ => StepOrdering::Likely,
        }
    }

    fn recorded_runs(&mut self, name: &str, line: u32) -> Option<Arc<RecordedRuns>> {
        if let Some(known) = self.runs.filter(|runs| runs.is_named(name, self.root)) {
            return Some(Arc::clone(known));
        }
        let runs = match RecordedRuns::read(name, self.root, self.files) {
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

        // The one request of a pool is its whole job.
        let is_pool = source.recording().is_some_and(|runs| runs.pool.is_some());
        self.check_step_limit(most_steps, if is_pool { MAX_LOAD_STEPS } else { MAX_TASKS })?;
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
fn models_to_price<'a>(runs: &[&'a Workflow], changes: &'a StepChanges) -> BTreeSet<&'a String> {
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
    let pool = source.recording().and_then(|runs| runs.pool.as_ref());
    if pool.and_then(|pool| pool.order()).is_some_and(TaskOrder::is_sequential) {
        return 1;
    }
    // A pipeline gains from more workers until its smallest station has one for each item.
    let workers_per_item = pool.and_then(|pool| Some(pool.workers.div_ceil(*pool.stations.iter().min()?)));
    (widest * workers_per_item.unwrap_or(1)).max(1)
}

fn count_at(node: &Node, path: &str) -> Option<usize> {
    node.get(path).and_then(Node::whole).map(|count| count as usize)
}
