//! Reads the key `workload` and builds its task graph.
//!
//! The tasks come from a generator, a list, a task file, a recorded run or a workflow. If they are random, each
//! replication may get a graph of its own from a [`GraphSource`]. Work is said to unfold if tasks are discovered,
//! selected, split or repeated during a run.
//!
//! The size of a task is its number of output tokens. The reference size of a graph is the size of a task that takes
//! exactly the latency of a profile.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::engine::{Dist, Keys, Sampler, Time, key_of};
use crate::plan::paper_file::{self, PaperFileError};
use crate::problem::Problem;
use crate::problem::quantity::{self, Unit};
use crate::scenario::arrivals::SHORT_RUN;
use crate::scenario::keys::WORKLOAD;
use crate::scenario::memo::Memo;
use crate::scenario::resolver::Resolver;
use crate::scenario::syntax::node::Node;
use crate::scenario::work::unfolding::{is_dynamic, names};
use crate::scenario::workflow::ResolvedWorkflow;
use crate::scenario::workflow::known_graph::KnownGraph;
use crate::simulation::GraphSource;
use crate::table::encoding;
use crate::team::tool_loop::Efforts;
use crate::workload::{
    BaseWork, CompiledGenerator, Direction, Discovery, DrawnWork, Free, Generator, GeneratorError, GraphError,
    ListedTask, MAX_EDGES, MAX_TASKS, PotentialWork, Task, TaskGraph, TaskOrder, TaskSpec, Unfolding, UnfoldingWork,
    drawn_size,
};

/// The default output tokens of a task, unless some listed task states a time or a number of calls.
pub const DEFAULT_TASK_SIZE: f64 = 100.0;

/// The tasks of a scenario. They depend on the team size only with `scaling: scaled`.
#[derive(Clone)]
pub(in crate::scenario) struct Workload {
    /// Task graph of the document: the work of replication 0, and of all others unless `graphs` is set.
    pub(in crate::scenario) graph: Arc<TaskGraph>,
    /// Source of the work of each replication, if it is random and drawn for each.
    pub(in crate::scenario) graphs: Option<Arc<dyn GraphSource>>,
    /// Parallel fraction of the generator, if it has one.
    pub(in crate::scenario) parallel_fraction: Option<f64>,
    /// With `scaling: scaled`, the generator that makes a larger workload for each larger team.
    pub(in crate::scenario) grows: Option<Generator>,
    /// Graph of all listed tasks, if some may not come to exist.
    pub(in crate::scenario) whole: Option<Arc<TaskGraph>>,
    pub(in crate::scenario) rules: DrawRules,
    /// The times and numbers of calls that are stated for the tasks. Such a time or number is called an effort.
    pub(in crate::scenario) efforts: Arc<Efforts>,
    /// The seconds per call that the stated times of the tasks assume.
    pub(in crate::scenario) pace: Option<f64>,
    /// The generator and the seed that the graphs were built from, if the tasks are generated.
    generated_from: Option<(Generator, u64)>,
    /// The larger workloads that were built, by team size.
    graphs_by_team_size: Memo<u32, Graphs>,
    /// The workflow that the tasks come from, if the scenario has one.
    pub(in crate::scenario) workflow: Option<ResolvedWorkflow>,
}

/// Rules by which the work of the replications is drawn.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::scenario) struct DrawRules {
    draw: WorkDraw,
    /// Order of the tasks.
    order: TaskOrder,
    /// Discovery of further tasks, if there is any.
    pub(in crate::scenario) discovery: Option<Discovery>,
    /// The maximum number of tasks in a run, including discovered tasks.
    max_tasks: usize,
}

/// How often random work is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WorkDraw {
    /// Each replication has sizes, dependencies and release times of its own.
    PerReplication,
    /// All replications have the same work.
    Once,
}

/// A task graph, and a source of graphs if the replications have different ones.
type Graphs = (Arc<TaskGraph>, Option<Arc<dyn GraphSource>>);

/// Tasks of the document, before they are a graph.
enum Tasks {
    /// Tasks of a recorded run, whose sizes are the same in every replication.
    Recorded(Vec<TaskSpec>),
    /// Listed tasks, and for each task the distribution that its size is drawn from.
    Listed(Vec<TaskSpec>, Vec<SizeDistribution>),
    /// Tasks of which some may not come to exist, or which discover others. Each has a distribution of its size.
    Unfolding(Vec<ListedTask>, Vec<SizeDistribution>),
    /// Tasks of a generator.
    Generated(Generator),
}

impl Tasks {
    /// Number of tasks that are listed, recorded or generated.
    fn len(&self) -> u64 {
        match self {
            Tasks::Recorded(specs) | Tasks::Listed(specs, _) => specs.len() as u64,
            Tasks::Unfolding(listed, _) => listed.len() as u64,
            Tasks::Generated(generator) => generator.tasks(),
        }
    }

    /// Returns the graph of all listed tasks if the work unfolds, so that a run may have only some of them.
    fn graph_of_all_listed(&self) -> Option<Arc<TaskGraph>> {
        let Tasks::Unfolding(listed, _) = self else { return None };
        let specs: Vec<TaskSpec> = listed.iter().map(|task| task.spec.clone()).collect();
        TaskGraph::new(&specs).ok().map(Arc::new)
    }

    /// Builds the graph, and a source of graphs if the replications differ. Sizes that differ between replications are
    /// unknown before the start, so such tasks are ordered by their mean size.
    fn build_graphs(self, seed: u64, rules: &DrawRules) -> Result<Graphs, Vec<GraphError>> {
        match self {
            Tasks::Recorded(specs) => {
                let graph = rules.order.arrange(TaskGraph::new(&specs)?, |task| task.size);
                Ok((Arc::new(graph), None))
            }
            Tasks::Listed(specs, sizes) => rules.build_listed(&specs, &sizes),
            Tasks::Unfolding(listed, sizes) => {
                let work = PotentialWork::new(&listed)?;
                let initial_sizes = sizes.iter().enumerate().filter(|(task, _)| !work.is_discovered(*task));
                let reference_size = mean_size(initial_sizes.map(|(_, size)| size));
                let is_random = work.is_random() || sizes.iter().any(|size| !size.is_constant);
                rules.build_unfolding(BaseWork::Listed(work), is_random, reference_size, seed)
            }
            Tasks::Generated(generator) => {
                let reference_size = positive_finite_size(generator.expected_size());
                rules.build_generated(generator, seed, reference_size)
            }
        }
    }
}

impl DrawRules {
    /// Parallel fraction that a generated workload was made to have. Discoveries change it.
    pub(in crate::scenario) fn parallel_fraction(&self, generator: Option<&Generator>) -> Option<f64> {
        if self.discovery.is_some() {
            return None;
        }
        generator?.parallel_fraction()
    }

    /// Builds the graph of listed tasks, and a source of graphs if their sizes are drawn anew for each replication.
    fn build_listed(&self, specs: &[TaskSpec], sizes: &[SizeDistribution]) -> Result<Graphs, Vec<GraphError>> {
        let graph = TaskGraph::new(specs)?.with_reference_size(mean_size(sizes.iter()));
        if self.draw == WorkDraw::Once || sizes.iter().all(|size| size.is_constant) {
            return Ok((Arc::new(self.order.arrange(graph, |task| task.size)), None));
        }

        // Ordering moves the tasks, so their sizes are looked up by name.
        let size_by_name: BTreeMap<&str, &SizeDistribution> =
            specs.iter().map(|spec| spec.id.as_str()).zip(sizes).collect();
        let graph = Arc::new(self.order.arrange(graph, |task| size_by_name[task.id.as_str()].mean));
        let samplers = graph.tasks().iter().map(|task| size_by_name[task.id.as_str()].sampler.clone()).collect();
        Ok((graph.clone(), Some(Arc::new(DrawnWork::listed(graph, samplers)))))
    }

    /// Builds the graph of a generator with this reference size, and a source of graphs if the replications differ.
    fn build_generated(&self, generator: Generator, seed: u64, reference_size: f64) -> Result<Graphs, Vec<GraphError>> {
        let is_random = generator.is_random();
        let generator = CompiledGenerator::new(generator);
        if self.discovery.is_some() {
            return self.build_unfolding(BaseWork::Generated(generator), is_random, reference_size, seed);
        }

        let is_drawn = self.draw == WorkDraw::PerReplication && is_random;
        let size = |task: &Task| if is_drawn { generator.expected_size_of(&task.id) } else { task.size };
        let graph = TaskGraph::new(&generator.draw(seed, 0))?.with_reference_size(reference_size);
        let graph = Arc::new(self.order.arrange(graph, size));
        if !is_drawn {
            return Ok((graph, None));
        }
        let drawn = DrawnWork::generated(graph.clone(), generator, self.order);
        Ok((graph, Some(Arc::new(drawn))))
    }

    /// Builds the graph of work that unfolds, and a source of graphs if the replications differ.
    fn build_unfolding(
        &self,
        base: BaseWork,
        is_random: bool,
        reference_size: f64,
        seed: u64,
    ) -> Result<Graphs, Vec<GraphError>> {
        let is_random = is_random || self.discovery.as_ref().is_some_and(Discovery::is_random);
        let unfolding = Unfolding::new(base, self.discovery.clone(), self.max_tasks);
        let work = UnfoldingWork::new(unfolding, reference_size, seed)?;
        let graph = work.nominal().clone();
        let is_drawn = self.draw == WorkDraw::PerReplication && is_random;
        Ok((graph, is_drawn.then(|| Arc::new(work) as Arc<dyn GraphSource>)))
    }
}

/// Mean of the expected sizes of tasks.
fn mean_size<'a>(sizes: impl Iterator<Item = &'a SizeDistribution>) -> f64 {
    let (sum, count) = sizes.fold((0.0, 0.0), |(sum, count), size| (sum + size.mean, count + 1.0));
    positive_finite_size(sum / count)
}

/// Returns an expected size that latencies can be divided by: extreme distributions have a mean of 0 or infinity.
fn positive_finite_size(size: f64) -> f64 {
    size.clamp(f64::MIN_POSITIVE, f64::MAX)
}

impl Workload {
    fn of_workflow(workflow: ResolvedWorkflow, seed: u64, known: Option<KnownGraph<'_>>) -> Workload {
        let (graph, graphs) = workflow.graphs(seed, known);
        let rules = DrawRules {
            draw: WorkDraw::PerReplication,
            order: TaskOrder::List,
            discovery: None,
            max_tasks: graph.len(),
        };
        let efforts = Arc::default();
        let workflow = Some(workflow);
        Workload {
            graph,
            graphs,
            parallel_fraction: None,
            grows: None,
            whole: None,
            rules,
            efforts,
            pace: None,
            generated_from: None,
            graphs_by_team_size: Memo::default(),
            workflow,
        }
    }

    /// Returns the graphs of `generator`, which has been scaled up for a team of `agents`. They keep the reference size
    /// of the unscaled workload, and are cached by team size.
    pub(in crate::scenario) fn grown(
        &self,
        generator: Generator,
        agents: u32,
        seed: u64,
    ) -> Result<Graphs, Vec<GraphError>> {
        if let Some(known) = self.graphs_by_team_size.get(&agents) {
            return Ok(known);
        }
        let graphs = self.rules.build_generated(generator, seed, self.graph.reference_size())?;
        let (graph, _) = &graphs;
        self.graphs_by_team_size.keep(agents, graphs.clone(), graph.len());
        Ok(graphs)
    }
}

/// The one key of `workload` that says where the tasks come from.
#[derive(Clone, Copy)]
struct TaskOrigin<'a> {
    /// The name of the key: `tasks`, `file`, `trace`, `workflow` or the name of a generator.
    kind: &'a str,
    value: &'a Node,
}

/// The work that a document describes, before its graphs are built.
struct StatedWork {
    tasks: Tasks,
    /// The generator of the tasks, if they are generated.
    generator: Option<Generator>,
    rules: DrawRules,
}

/// Returns the value of `scaling` if it is `scaled`, which makes the workload grow with the team.
fn growth_setting(root: &Node) -> Option<&Node> {
    root.key("scaling").filter(|scaling| scaling.text() == Some("scaled"))
}

impl Resolver<'_> {
    /// Reads the key `order`. Tasks are ordered before the run starts, so work that unfolds cannot be reordered.
    fn order(&mut self, is_dynamic: bool) -> TaskOrder {
        let Some(node) = self.root.key("order") else { return TaskOrder::List };
        let order = match node.text() {
            Some("longest_first") => TaskOrder::LongestFirst,
            Some("critical_path_first") => TaskOrder::CriticalPathFirst,
            _ => TaskOrder::List,
        };
        if is_dynamic && order != TaskOrder::List {
            let message = format!("\"order\" is {node}, but tasks are discovered during the run");
            let expected = "order: list, or tasks that are known from the start";
            self.report("combination", node.line, "order", message, expected);
        }
        order
    }

    /// Resolves the workload of the document; `None` if it is invalid. `original` is the workload of the scenario that
    /// this document is derived from. Its graphs are shared if they were generated in the same way.
    pub(in crate::scenario) fn workload(&mut self, seed: u64, original: Option<&Workload>) -> Option<Workload> {
        let node = self.root.key("workload")?;
        let (key, value) = node.entries().iter().find(|(key, _)| WORKLOAD.exactly_one.contains(&key.name.as_str()))?;
        let origin = TaskOrigin { kind: &key.name, value };

        let earlier_problems = self.problems.list().len();
        let efforts = Arc::new(self.efforts(node));
        let pace = self.pace(node);
        if origin.kind == "workflow" {
            self.check_growth(None, origin.kind);
            let workflow = self.workflow(origin.value)?;
            if self.has_more_problems_than(earlier_problems) {
                return None;
            }
            return Some(Workload { efforts, pace, ..Workload::of_workflow(workflow, seed, self.file_graph) });
        }

        self.refuse_workflow_keys();
        let work = self.read_work(node, origin, &efforts, seed)?;
        if self.has_more_problems_than(earlier_problems) {
            return None;
        }
        self.build_workload(work, efforts, pace, seed, original)
    }

    fn has_more_problems_than(&self, count: usize) -> bool {
        self.problems.list().len() > count
    }

    /// Reads the tasks of a workload that is not a workflow, and the rules by which they are drawn.
    fn read_work(
        &mut self,
        workload: &Node,
        origin: TaskOrigin<'_>,
        efforts: &Efforts,
        seed: u64,
    ) -> Option<StatedWork> {
        let TaskOrigin { kind, value } = origin;
        let default_size = self.default_task_size(workload, efforts);
        let mut tasks = self.initial_tasks(kind, value, &default_size, efforts, seed)?;
        let generator = if let Tasks::Generated(generator) = &tasks { Some(generator.clone()) } else { None };
        self.check_growth(generator.as_ref(), kind);
        if kind == "stream" && value.key("tasks").is_none() && growth_setting(self.root).is_some() {
            let message = "a stream that grows with the team needs its number of tasks for each agent".to_owned();
            self.report("missing-key", value.line, "workload.stream.tasks", message, "a number, or scaling: fixed");
        }

        let discovered_task_size = generator.as_ref().map_or(&default_size, Generator::size);
        let discovery = self.discovery(workload, discovered_task_size, tasks.len());
        let task_nodes = if kind == "tasks" { value.items() } else { &[] };
        let work_unfolds = task_nodes.iter().any(is_dynamic) || discovery.is_some();
        if work_unfolds {
            tasks = self.with_unfolding_keys(tasks, task_nodes, workload);
        }

        let draw = match workload.key("draw").and_then(Node::text) {
            Some("once") => WorkDraw::Once,
            _ => WorkDraw::PerReplication,
        };
        let max_tasks = self.most_tasks(work_unfolds);
        let order = self.order(work_unfolds);
        Some(StatedWork { tasks, generator, rules: DrawRules { draw, order, discovery, max_tasks } })
    }

    /// Builds the task graphs of a workload. Reports the errors of an invalid graph, and then returns `None`.
    fn build_workload(
        &mut self,
        work: StatedWork,
        efforts: Arc<Efforts>,
        pace: Option<f64>,
        seed: u64,
        original: Option<&Workload>,
    ) -> Option<Workload> {
        let StatedWork { tasks, generator, rules } = work;
        let all_listed_tasks = tasks.graph_of_all_listed();
        let generated_from = generator.clone().map(|generator| (generator, seed));
        let same_work = original.filter(|original| {
            generated_from.is_some() && original.generated_from == generated_from && original.rules == rules
        });
        let graphs = match same_work {
            Some(original) => Ok((Arc::clone(&original.graph), original.graphs.clone())),
            None => tasks.build_graphs(seed, &rules),
        };
        let (graph, graph_source) = match graphs {
            Ok(graphs) => graphs,
            Err(errors) => {
                for error in &errors {
                    self.graph_error(error);
                }
                return None;
            }
        };

        let grows_with_team = growth_setting(self.root).is_some();
        Some(Workload {
            graph,
            graphs: graph_source,
            whole: all_listed_tasks,
            parallel_fraction: rules.parallel_fraction(generator.as_ref()),
            grows: if grows_with_team { generator } else { None },
            rules,
            efforts,
            pace,
            generated_from,
            graphs_by_team_size: same_work.map_or_default(|original| original.graphs_by_team_size.clone()),
            workflow: None,
        })
    }

    /// Returns the size, in output tokens, of the tasks that state none.
    fn default_task_size(&mut self, workload: &Node, efforts: &Efforts) -> Dist {
        if let Some(size) = workload.key("size") {
            return self.dist(size, Unit::Tokens, "workload.size");
        }
        // Tasks that state a time or calls get their size from it, so the other tasks must be sized in the same way.
        Dist::Constant(if efforts.listed.is_empty() { DEFAULT_TASK_SIZE } else { efforts.common.nominal_size() })
    }

    /// Reads the tasks that `value` describes. `kind` is its key in the workload, and `size` the default task size.
    fn initial_tasks(&mut self, kind: &str, value: &Node, size: &Dist, efforts: &Efforts, seed: u64) -> Option<Tasks> {
        match kind {
            "tasks" => Some(self.tasks(value, size, efforts, seed)),
            "file" => self.task_file(value, size, seed),
            "trace" => self.recorded_work(value).map(Tasks::Recorded),
            name => {
                let generator = self.generator(name, value, size)?;
                self.check_generator(&generator, name, value)?;
                Some(Tasks::Generated(generator))
            }
        }
    }

    /// Reports `scaling: scaled` for a workload that cannot grow with the team.
    fn check_growth(&mut self, generator: Option<&Generator>, name: &str) {
        /// Any team size serves to test whether a generator can grow.
        const ANY_TEAM_SIZE: u64 = 2;

        let Some(setting) = growth_setting(self.root) else { return };
        if generator.and_then(|generator| generator.for_team(ANY_TEAM_SIZE)).is_none() {
            let message = format!("\"{name}\" can't grow with the team");
            let expected = "amdahl, chain, fork_join, layered or stream, or scaling: fixed";
            self.report("scaling", setting.line, "scaling", message, expected);
        }
    }

    /// Reads the parameters of the generator `name`. `size` is the default size of a task.
    fn generator(&mut self, name: &str, node: &Node, size: &Dist) -> Option<Generator> {
        let path = format!("workload.{name}");
        let mut dist = |key: &str, unit, default: &Dist| match node.key(key) {
            Some(value) => self.dist(value, unit, &format!("{path}.{key}")),
            None => default.clone(),
        };
        let size = dist("size", Unit::Tokens, size);
        let count = |key: &str| node.key(key).and_then(Node::whole).and_then(|value| u64::try_from(value).ok());
        let number = |key: &str| node.key(key).and_then(Node::number);
        let word = |key: &str| node.key(key).and_then(Node::text);

        Some(match name {
            "amdahl" => Generator::Amdahl {
                tasks: count("tasks")?,
                parallel_fraction: number("parallel_fraction")?,
                free: if word("free") == Some("after") { Free::After } else { Free::Beside },
                size,
            },
            "chain" => Generator::Chain { tasks: count("tasks")?, size },
            "fork_join" => {
                let join_size = dist("join_size", Unit::Tokens, &size);
                Generator::ForkJoin { stages: count("stages")?, width: count("width")?, size, join_size }
            }
            "layered" => Generator::Layered {
                layers: count("layers")?,
                width: count("width")?,
                edge_probability: number("edge_probability")?,
                size,
            },
            "tree" => Generator::Tree {
                depth: count("depth")?,
                branching: count("branching")?,
                direction: if word("direction") == Some("in") { Direction::In } else { Direction::Out },
                size,
            },
            "random" => {
                Generator::Random { tasks: count("tasks")?, edge_probability: number("edge_probability")?, size }
            }
            "lattice" => Generator::Lattice { tasks: count("tasks")?, width: count("width")?, size },
            "stream" => {
                let interarrival = dist("interarrival", Unit::Seconds, &Dist::Constant(0.0));
                Generator::Stream { tasks: count("tasks").unwrap_or(SHORT_RUN as u64), interarrival, size }
            }
            _ => return None,
        })
    }

    /// Checks the limits of a generator; `None` if it exceeds one.
    fn check_generator(&mut self, generator: &Generator, name: &str, node: &Node) -> Option<()> {
        let Err(errors) = generator.check() else { return Some(()) };
        for (field, message, expected) in errors.into_iter().map(limit) {
            let path = if field.is_empty() { format!("workload.{name}") } else { format!("workload.{name}.{field}") };
            let line = node.key(field).unwrap_or(node).line;
            self.report("workload-limit", line, &path, message, &expected);
        }
        None
    }

    /// Reads the listed tasks. `size` is the default size of a task.
    fn tasks(&mut self, list: &Node, size: &Dist, efforts: &Efforts, seed: u64) -> Tasks {
        let items = list.items();
        if items.len() as u64 > MAX_TASKS {
            let message = format!("{} tasks", items.len());
            self.report("workload-limit", list.line, "workload.tasks", message, &format!("at most {MAX_TASKS}"));
            // An empty placeholder. The reported problem keeps it from being used.
            return Tasks::Recorded(Vec::new());
        }

        let keys = Keys::new(seed, 0);
        let common = SizeDistribution::new(size);
        let mut specs = Vec::with_capacity(items.len());
        let mut sizes = Vec::with_capacity(items.len());
        for (index, node) in items.iter().enumerate() {
            let id = node.key("id").and_then(Node::text).unwrap_or_default();
            let size = if let Some(size) = node.key("size") {
                SizeDistribution::new(&self.dist(size, Unit::Tokens, &format!("workload.tasks[{index}].size")))
            } else if let Some(effort) = efforts.listed.get(&key_of(id)) {
                SizeDistribution::new(&Dist::Constant(effort.nominal_size()))
            } else {
                common.clone()
            };

            let priority = node.key("priority").and_then(Node::whole);
            let release = node.key("release").and_then(Node::text).and_then(|text| quantity::duration(text).ok());
            specs.push(TaskSpec {
                depends_on: names(node, "depends_on"),
                reads: names(node, "reads"),
                writes: names(node, "writes"),
                skill: node.key("skill").and_then(Node::text).map(ToOwned::to_owned),
                priority: priority.and_then(|priority| i64::try_from(priority).ok()).unwrap_or(0),
                release: Time::from_secs(release.unwrap_or(0.0)),
                ..TaskSpec::new(id, size.sample(&keys, id))
            });
            sizes.push(size);
        }
        Tasks::Listed(specs, sizes)
    }

    /// Adds to listed tasks how they are discovered, selected, split or repeated. Generated tasks stay as they are.
    fn with_unfolding_keys(&mut self, tasks: Tasks, items: &[Node], workload: &Node) -> Tasks {
        let Tasks::Listed(specs, sizes) = tasks else { return tasks };
        let listed = specs.into_iter().zip(&sizes).map(|(spec, size)| ListedTask::new(spec, size.sampler.clone()));
        let mut listed: Vec<ListedTask> = listed.collect();
        self.read_unfolding_keys(items, &mut listed);
        self.check_names_of_discovery(workload, &listed);
        Tasks::Unfolding(listed, sizes)
    }

    /// Reads the tasks of a file in the format of `plan::paper_file`, and draws their sizes from `size`.
    fn task_file(&mut self, node: &Node, size: &Dist, seed: u64) -> Option<Tasks> {
        let name = node.text()?;
        let bytes = self.read_file(name, node.line, "workload.file")?;
        let Ok(text) = encoding::decode(name, &bytes) else {
            let message = format!("{name} is not UTF-8 text; save the file as UTF-8");
            self.report("task-file", node.line, "workload.file", message, "");
            return None;
        };
        // Every task first gets this size, which is then replaced by a drawn size.
        let placeholder_size = 1.0;
        match paper_file::parse(&text, placeholder_size) {
            Ok(mut file) => {
                let keys = Keys::new(seed, 0);
                let size = SizeDistribution::new(size);
                for task in &mut file.tasks {
                    task.size = size.sample(&keys, &task.id);
                }
                let sizes = vec![size; file.tasks.len()];
                Some(Tasks::Listed(file.tasks, sizes))
            }
            Err(errors) => {
                self.report_task_file_errors(name, errors);
                None
            }
        }
    }

    fn report_task_file_errors(&mut self, file: &str, errors: Vec<PaperFileError>) {
        for error in errors {
            let problem = match error {
                PaperFileError::Syntax { line, column, message } => {
                    Problem::new("task-file", file, line as u32, "", format!("column {column}: {message}"), "")
                }
                PaperFileError::Unexpected { path, found, expected } => {
                    Problem::new("task-file", file, 0, &path, found, &expected)
                }
                PaperFileError::Graph { path, error } => {
                    Problem::new("task-file", file, 0, &path, error.to_string(), "")
                }
            };
            self.problems.push(problem);
        }
    }
}

/// Describes the limit that a generator violates. Returns the parameter at fault (empty if no single parameter is), the
/// message, and the expected value.
pub(in crate::scenario) fn limit(error: GeneratorError) -> (&'static str, String, String) {
    let at_most = |limit: u64| format!("at most {limit}");
    match error {
        GeneratorError::Zero { field } => (field, "0".to_owned(), "at least 1".to_owned()),
        GeneratorError::NotAFraction { field, value } => (field, value.to_string(), "a number from 0 to 1".to_owned()),
        GeneratorError::TooManyTasks { tasks } => ("", format!("{tasks} tasks"), at_most(MAX_TASKS)),
        GeneratorError::TooManyEdges { edges } => ("", format!("about {edges} dependencies"), at_most(MAX_EDGES)),
        GeneratorError::TooManyPairs { .. } => ("", error.to_string(), String::new()),
    }
}

/// The distribution of the size of a task, ready for sampling. The id of a task selects its random numbers.
#[derive(Clone)]
struct SizeDistribution {
    sampler: Sampler,
    mean: f64,
    is_constant: bool,
}

impl SizeDistribution {
    fn new(size: &Dist) -> SizeDistribution {
        SizeDistribution { sampler: Sampler::new(size), mean: size.mean(), is_constant: size.is_constant() }
    }

    fn sample(&self, keys: &Keys, id: &str) -> f64 {
        drawn_size(keys, key_of(id), &self.sampler)
    }
}
