//! A validated scenario file, and the scenarios of its points.
//!
//! A [`ScenarioFile`] keeps the document as a tree of nodes, together with the parts that were resolved from it, such
//! as the task graph and the profiles. A point is a set of values on the axes of the sweep. [`ScenarioFile::at`] builds
//! the [`Scenario`] of a point, and reuses the parts that its values do not change.
//!
//! The document is a scenario that the user wrote, or is generated from one of these inputs:
//!
//! - A plan is a list of tasks for coding agents.
//! - A pilot is a small experiment in which models answered some tasks, and each answer was graded.
//! - A recorded workflow is a log of the calls and tool runs of an agent framework.
//!
//! There are two kinds of architecture. A protocol only decides how agents coordinate. An organisation also brings
//! settings for other keys, which are added to the document before it is resolved.

mod auto_sizes;
mod changes;
mod exact_times;
mod known_runs;
mod opening;
mod points;
mod precedence;
mod rates;
mod repricing;

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

use crate::architecture::Registry;
use crate::plan::{Plan, ReadOptions};
use crate::problem::{Note, Problems};
use crate::record::Metrics;
use crate::scenario::axes::{self, Axis};
use crate::scenario::built_ins::BuiltIns;
use crate::scenario::checks::{check, idle_mechanisms, job_kinds, partial_profiles, scaled_output, unused_keys};
use crate::scenario::from_plan::workload_file::{NamedPlan, reprice};
use crate::scenario::keys::SCENARIO;
use crate::scenario::library::{BuiltIn, Files};
use crate::scenario::memo::Memo;
use crate::scenario::model_axis;
use crate::scenario::pilot::{Pilot, PilotQuestion};
use crate::scenario::price_file::PriceFile;
use crate::scenario::recorded_rates::RecordedRates;
use crate::scenario::resolve::{self, Parts, ReusableParts};
use crate::scenario::resolver::ScenarioDocument;
use crate::scenario::sections::{architecture, hard_tasks, organisation, prices};
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::path::{ARCHITECTURE, TEAM_SIZE, base_of_point, canonical};
use crate::scenario::syntax::{read, serial_share, short_paths, step_paths, typed_numbers};
use crate::scenario::typed_setting::TypedSetting;
use crate::scenario::work::{stated_times, task_times};
use crate::scenario::workflow::{self, RecordedRuns, ResolvedWorkflow, SampleSize};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::table::SourceFile;
use crate::table::commas::DecimalMark;
use crate::table::encoding::unmarked_file;
use crate::trace::import::decompress::{MAX_UNPACKED_BYTES, unpacked};

pub(crate) use auto_sizes::{least_width, suggested_sizes};

/// The team that speedups are measured against.
#[derive(Clone, Debug, PartialEq)]
pub enum Baseline {
    /// One agent under the same architecture.
    Own,
    /// One agent alone.
    Solo,
    /// The point with these settings, which can be passed to [`ScenarioFile::at`].
    Point(Vec<(&'static str, Node)>),
}

/// A validated scenario file.
#[derive(Clone)]
pub struct ScenarioFile {
    /// The name of the file in messages.
    file: String,
    /// The document, without the settings that an organisation or a pilot adds.
    root: Node,
    /// Reads the files that the document refers to.
    files: Files,
    built_ins: BuiltIns,
    /// The architectures that the document may name.
    registry: Registry,
    /// The workload, the team and the other parts that were resolved from the document.
    parts: Parts,
    /// The axes as they are written. `agents: auto` has only its first size here.
    axes: Vec<Axis>,
    /// The axes with all sizes of `agents: auto`, which take time to find; `None` if the scenario has no such axis.
    auto_axes: OnceLock<Option<Vec<Axis>>>,
    /// The sizes of `agents: auto`, if they no longer follow changes to the job.
    pinned_grid: Option<Vec<u32>>,
    /// The settings that the user has typed. They must also hold in the values of axes that are added later.
    typed: Vec<TypedSetting>,
    /// True if `--rate-limit` has set the amounts of the rate limit.
    pub(crate) has_limit_flag: bool,
    /// The plan that the document was generated from, or that it names as `workload.file`.
    plan: Option<Arc<Plan>>,
    /// How a plan in `workload.file` is read.
    plan_options: ReadOptions,
    /// The pilot that the document was generated from.
    pilot: Option<Arc<Pilot>>,
    /// What was learned from the recording of attempts that the document was generated from.
    rates: Option<Arc<RecordedRates>>,
    /// The decimal separator of the table of measurements; `None` if it is inferred.
    pub(crate) measured_decimal: Option<DecimalMark>,
    /// Documents that earlier points have resolved, keyed by the text of all their settings.
    resolved: Memo<String, Arc<ResolvedSettings>>,
    /// Resolved documents, keyed only by the settings that the workload depends on.
    workloads: Memo<String, Arc<ResolvedSettings>>,
    /// The first runs of recent points, keyed by their paths and values.
    known_runs: Memo<Vec<(String, String)>, Arc<[Metrics]>>,
}

/// Everything besides its document that is needed to build a `ScenarioFile`.
struct Inputs<'a> {
    /// The name of the file in messages.
    file: &'a str,
    files: &'a Files,
    built_ins: BuiltIns,
    registry: Registry,
    plan_options: ReadOptions,
    /// The recording of the workflow, if it has been read already.
    recording: Option<&'a Arc<RecordedRuns>>,
    pilot: Option<Arc<Pilot>>,
    /// The parts of the scenario that this one is derived from.
    original: Option<&'a Parts>,
}

impl<'a> Inputs<'a> {
    /// Returns inputs with the default built-ins and plan options, and without a recording or a pilot.
    fn new(file: &'a str, files: &'a Files, registry: Registry) -> Inputs<'a> {
        Inputs {
            file,
            files,
            built_ins: BuiltIns::default(),
            registry,
            plan_options: ReadOptions::default(),
            recording: None,
            pilot: None,
            original: None,
        }
    }
}

/// The document under some settings, for any team size and protocol.
struct ResolvedSettings {
    parts: Parts,
    /// The whole document, if its workload differs from the file's.
    root: Option<Node>,
}

/// The runs of each point, unless the scenario states them or is a workflow.
const DEFAULT_REPLICATIONS: u64 = 100;
/// The runs that each point of an adaptive sweep starts with, unless the scenario states them.
const DEFAULT_FIRST_REPLICATIONS: u64 = 10;

impl ScenarioFile {
    /// Returns the workflow, if the workload is one.
    #[doc(hidden)]
    pub fn workflow(&self) -> Option<&ResolvedWorkflow> {
        self.parts.workflow()
    }

    /// Returns the recording that the workflow is taken from, if there is one.
    #[doc(hidden)]
    pub fn recording(&self) -> Option<&Arc<RecordedRuns>> {
        self.workflow()?.recording()
    }

    /// Returns the pilot that this scenario was made from.
    #[doc(hidden)]
    pub fn pilot(&self) -> Option<&Pilot> {
        self.pilot.as_deref()
    }

    /// Translates the sweep into a question that the pilot's answers can settle without a simulation.
    ///
    /// If the scenario has a key that needs a simulation, the inner result is an `Err` with that key.
    ///
    /// # Errors
    ///
    /// If the pilot rejects the settings or the axes of the scenario.
    #[doc(hidden)]
    pub fn question_to(&self, pilot: &Pilot) -> Result<Result<PilotQuestion, String>, Problems> {
        pilot.question(&self.root, &self.axes)
    }

    /// Returns true if the work is taken from a recording, step by step.
    #[doc(hidden)]
    pub fn has_recorded_steps(&self) -> bool {
        self.workflow().is_some_and(|workflow| workflow.recording().is_some())
    }

    /// Returns true if the work is a workflow whose steps the scenario lists.
    #[doc(hidden)]
    pub fn is_handwritten_workflow(&self) -> bool {
        self.workflow().is_some_and(|workflow| workflow.recording().is_none())
    }

    /// Returns the plan that this scenario was made from, or that it names as `workload.file`.
    pub fn plan(&self) -> Option<&Plan> {
        self.plan.as_deref()
    }

    /// Returns the value at a full path, which may name a step of a workflow by its role.
    #[doc(hidden)]
    pub fn value_at(&self, path: &str) -> Option<&Node> {
        step_paths::value_at(&self.root, path)
    }

    /// Translates a term of the paper arXiv 2603.12229, such as `centralized`, to the name of an architecture. Other
    /// names are returned unchanged.
    #[doc(hidden)]
    pub fn architecture_meant<'a>(&self, name: &'a str) -> &'a str {
        architecture::meant(name, &self.registry)
    }

    /// Returns true if the scenario can use an architecture of this name.
    pub(crate) fn knows_architecture(&self, name: &str) -> bool {
        self.registry.names().contains(&name)
    }

    /// Returns the reader of the files that the scenario names.
    #[doc(hidden)]
    pub fn files(&self) -> &Files {
        &self.files
    }

    /// Returns a copy that asks `more` for the files that its own reader lacks.
    #[doc(hidden)]
    pub fn with_more_files(&self, more: Files) -> ScenarioFile {
        let reader = self.files.clone();
        ScenarioFile { files: Arc::new(move |name: &str| reader(name).or_else(|_| more(name))), ..self.clone() }
    }

    /// Returns a copy that reads these bytes under this name.
    pub(crate) fn with_file(&self, name: &str, bytes: Vec<u8>) -> ScenarioFile {
        let reader = self.files.clone();
        let name = name.to_owned();
        let files = Arc::new(move |asked: &str| if asked == name { Ok(bytes.clone()) } else { reader(asked) });
        ScenarioFile { files, ..self.clone() }
    }

    /// Returns the document, in which the name of a plan is replaced by the list of the plan's tasks. A document that
    /// names no plan is returned unchanged. Returns `None` on any error.
    pub(super) fn listed_root(&self) -> Option<Node> {
        let named_plan = NamedPlan::find(&self.root, &self.files, self.plan_options).ok()?;
        let Some(named_plan) = named_plan else { return Some(self.root.clone()) };

        let organised = organisation::organised(&self.file, &self.root).ok()?;
        let with_tasks = with_plan_tasks(&named_plan, self.document(&organised), &self.registry).ok()?;
        let mut root = self.root.clone();
        let workload_entries =
            with_tasks.entries().iter().filter(|(key, _)| ["workload", "order"].contains(&key.name.as_str()));
        for (key, node) in workload_entries {
            root.set(&key.name, node.clone()).ok()?;
        }
        Some(root)
    }

    /// Returns the profiles and list prices that names in the scenario refer to.
    #[doc(hidden)]
    pub fn built_ins(&self) -> &BuiltIns {
        &self.built_ins
    }

    /// Returns the prices of the recorded models.
    pub(crate) fn recording_prices(&self) -> Cow<'_, PriceFile> {
        workflow::price_table(&self.root, &self.built_ins)
    }

    /// Resolves the document again. A plan and a pilot were priced when they were read, so they are priced anew.
    pub(super) fn resolved_with(mut self, built_ins: &BuiltIns) -> Result<ScenarioFile, Problems> {
        let mut root = self.root.clone();
        if let Some(plan) = &self.plan {
            reprice(&mut root, plan, built_ins.prices())?;
        }
        // The pilot's table is read again to price it. If the file can no longer be read, the old pilot stays.
        if self.pilot.is_some()
            && let Ok(bytes) = (self.files)(&self.file)
            && let Ok(bytes) = unpacked(bytes, MAX_UNPACKED_BYTES)
        {
            let table = SourceFile { path: self.file.clone(), bytes: unmarked_file(bytes) };
            self.pilot = Some(Arc::new(Pilot::from_table(&table, built_ins.prices())?));
        }

        self.built_ins = built_ins.clone();
        self.with_root(root)
    }

    /// Returns a copy with another document, which is checked and resolved anew.
    pub(crate) fn with_root(&self, root: Node) -> Result<ScenarioFile, Problems> {
        self.rebuilt(root, self.recording())
    }

    /// Returns the scenario of a recorded program from its first call to the end of its last. Any other is unchanged.
    ///
    /// # Errors
    ///
    /// All errors of the scenario.
    #[doc(hidden)]
    pub fn without_time_outside_calls(self) -> Result<ScenarioFile, Problems> {
        match self.recording().and_then(|runs| runs.without_time_outside_calls()) {
            Some(runs) => self.rebuilt(self.root.clone(), Some(&Arc::new(runs))),
            None => Ok(self),
        }
    }

    /// Returns the seconds that a recorded program spends before its first call and after its last, at every size.
    #[doc(hidden)]
    pub fn seconds_outside_calls(&self) -> f64 {
        self.workflow().map_or(0.0, ResolvedWorkflow::seconds_outside_calls)
    }

    fn rebuilt(&self, root: Node, recording: Option<&Arc<RecordedRuns>>) -> Result<ScenarioFile, Problems> {
        let inputs = Inputs {
            file: &self.file,
            files: &self.files,
            built_ins: self.built_ins.clone(),
            registry: self.registry.clone(),
            plan_options: self.plan_options,
            recording,
            pilot: self.pilot.clone(),
            original: Some(&self.parts),
        };
        let mut scenario = ScenarioFile::from_tree(root, inputs)?;
        scenario.measured_decimal = self.measured_decimal;
        scenario.typed.clone_from(&self.typed);
        scenario.has_limit_flag = self.has_limit_flag;
        scenario.pinned_grid.clone_from(&self.pinned_grid);
        scenario.rates.clone_from(&self.rates);

        // A document that was generated from a plan lists the tasks and does not name the plan, so the plan is carried
        // over.
        if scenario.root.get("workload.tasks").is_some() {
            scenario.plan.clone_from(&self.plan);
        }
        Ok(scenario)
    }

    /// Completes a parsed document with its defaults, checks it, and resolves its parts and its axes.
    fn from_tree(root: Node, inputs: Inputs<'_>) -> Result<ScenarioFile, Problems> {
        let Inputs { file, files, built_ins, registry, plan_options, recording, pilot, original } = inputs;

        // Complete the document that is kept.
        let mut root = normalise(file, root, &registry)?;
        let recording = workflow::known_runs(&root, files, recording);
        workflow::add_defaults(&mut root, recording.as_deref());
        let named_plan = NamedPlan::find(&root, files, plan_options)?;
        if let Some(named_plan) = &named_plan {
            named_plan.add_default_team(&mut root);
        }

        // Expand a copy by what the pilot, the organisation and the plan add. The parts are resolved from this copy.
        let with_pilot = with_pilot_values(pilot.as_deref(), &root)?;
        let organised = organisation::organised(file, &with_pilot)?;
        check::check_with(file, &organised, &SCENARIO, &registry).or(())?;
        let document = ScenarioDocument { file, root: &organised, files, built_ins: &built_ins };
        let expanded = complete_workload(named_plan.as_ref(), document, &registry)?;
        let document = ScenarioDocument { root: &expanded, ..document };

        let reusable = original.map(|file| ReusableParts {
            graph: None,
            team: None,
            file,
            changes_only_pool: false,
            is_in_sweep_of_votes: false,
        });
        let parts = resolve::parts(document, &root, reusable, (&registry, recording.as_ref()));
        let (parts, axes) = both_or_all_problems(parts, axes::axes(file, &root, &registry))?;
        // The file itself is a point. Building it finds errors of combinations of values.
        default_scenario(&parts, document)?;

        Ok(ScenarioFile {
            file: file.to_owned(),
            root,
            files: files.clone(),
            built_ins,
            registry,
            parts,
            axes,
            auto_axes: OnceLock::new(),
            pinned_grid: None,
            typed: Vec::new(),
            has_limit_flag: false,
            plan: named_plan.map(|named_plan| Arc::new(named_plan.plan)),
            plan_options,
            pilot,
            rates: None,
            measured_decimal: None,
            resolved: Memo::default(),
            workloads: Memo::default(),
            known_runs: Memo::default(),
        })
    }

    /// Returns a warning if the prices of a point are assumed, or matched only by a prefix.
    pub fn price_note(&self, scenario: &Scenario) -> Option<String> {
        prices::note(self.document(&self.root), scenario.prices)
    }

    /// Returns notes on keys that do not act on these points, or not as a reader might expect.
    #[doc(hidden)]
    pub fn key_notes(&self, points: &[Spec<'_>]) -> Vec<Note> {
        let mut notes = task_times::notes(self.document(&self.root), points);
        if let Some(pilot) = self.pilot() {
            notes.extend(pilot.simulation_notes(&self.root, points));
        }
        if let Some(workflow) = self.workflow() {
            notes.extend(workflow.notes(&self.root, self.axes(), points));
        }
        notes.extend(unused_keys::notes(&self.root, points));
        notes.extend(hard_tasks::notes(points));
        notes.extend(scaled_output::note(self.document(&self.root), points));

        let is_pilot = self.pilot.is_some();
        if !is_pilot && !self.has_recorded_steps() {
            notes.extend(idle_mechanisms::notes(&self.root, points));
        }
        if !is_pilot {
            let is_written_by_user = |note: &Note| note.key().is_none_or(|key| !self.is_built_in_value(key));
            notes.extend(partial_profiles::notes(&self.root).into_iter().filter(is_written_by_user));
        }
        // The user wrote neither the scenario of a plan nor the values of a built-in scenario, so notes on the kind of
        // job are left out for both.
        let is_generated_from_plan = self.plan.is_some() && self.root.get("workload.file").is_none();
        if !is_generated_from_plan {
            let is_written_by_user = |note: &Note| note.key().is_none_or(|key| !self.is_built_in_value(key));
            notes.extend(job_kinds::notes(&self.root, points).into_iter().filter(is_written_by_user));
        }

        // `is_built_in_key` recognises the values of the built-in scenario `paper`, on which no note is given.
        notes.retain(|note| note.key().is_none_or(|key| !model_axis::is_built_in_key(&self.file, &self.root, key)));
        notes
    }

    /// Returns the key `name`, or else the name of the file without its extension.
    pub fn name(&self) -> &str {
        &self.parts.name
    }

    /// Returns the name of the file in messages.
    pub(super) fn file_name(&self) -> &str {
        &self.file
    }

    /// Returns the description; may be empty.
    pub fn about(&self) -> &str {
        self.text("about")
    }

    /// Returns the question that the scenario answers; may be empty.
    pub fn question(&self) -> &str {
        self.text("question")
    }

    fn text(&self, key: &str) -> &str {
        self.root.key(key).and_then(Node::text).unwrap_or_default()
    }

    /// Returns the document, without the settings that an organisation or a pilot adds.
    pub fn root(&self) -> &Node {
        &self.root
    }

    /// Returns the expanded axes of the sweep; at most [`MAX_POINTS`](crate::scenario::MAX_POINTS) points in all.
    pub fn axes(&self) -> &[Axis] {
        self.auto_axes.get_or_init(|| self.axes_with_grid()).as_ref().unwrap_or(&self.axes)
    }

    /// Returns the number of runs of each point.
    pub fn replications(&self) -> u64 {
        if let Some(stated) = self.root.key("replications").and_then(Node::whole) {
            return stated as u64;
        }
        let Some(workflow) = self.workflow() else { return DEFAULT_REPLICATIONS };
        let fewest = workflow.replications(&self.root, self.parts.tasks());

        let varies_load_or_paths = self.axes.iter().any(|axis| {
            axis.path.starts_with("workload.requests") || (is_workload_axis(axis) && axis.path.ends_with("probability"))
        });
        let is_sampled = workflow.is_sampled(&self.root) || (varies_load_or_paths && workflow.recording().is_none());
        let size = if is_sampled { self.sample_size() } else { None };
        size.map_or(fewest, |size| size.runs().max(fewest))
    }

    /// Returns the sample size that suits the points of a handwritten workflow. It looks at the first point, and at the
    /// last value of each axis that can change the steps of a run.
    fn sample_size(&self) -> Option<SampleSize> {
        let point_count = self.axes.iter().map(|axis| axis.values.len()).product();
        let axes: Vec<&Axis> = self.axes.iter().filter(|axis| is_workload_axis(axis)).collect();
        let first: Vec<(&str, &Node)> =
            axes.iter().filter_map(|axis| Some((axis.path.as_str(), axis.values.first()?))).collect();

        let mut points = vec![first.clone()];
        for (index, axis) in axes.iter().enumerate() {
            let sets_slots = matches!(axis.path.rsplit_once('.'), Some((_, "slots")));
            let changes_steps = !sets_slots && !axis.path.contains(".interarrival");
            if changes_steps && let [_, .., last] = &axis.values[..] {
                let mut point = first.clone();
                point[index] = (&axis.path, last);
                points.push(point);
            }
        }

        let scenarios = points.iter().filter_map(|point| self.at(point).ok());
        let sizes = scenarios.filter_map(|scenario| SampleSize::new(scenario.graph.script()?, point_count));
        sizes.reduce(SampleSize::shared_with)
    }

    /// Returns true if the scenario asks for adaptive runs in a sweep.
    pub fn is_adaptive(&self) -> bool {
        self.root.key("adaptive").is_some_and(|value| value.kind == NodeKind::Bool(true))
    }

    /// Returns the runs that every point of an adaptive sweep starts with: the stated replications, or else ten.
    pub fn first_replications(&self) -> u64 {
        if self.root.key("replications").is_some() { self.replications() } else { DEFAULT_FIRST_REPLICATIONS }
    }

    /// Returns the seed of all random streams.
    pub fn seed(&self) -> u64 {
        self.parts.seed
    }

    /// Returns true if the workload grows with the team.
    pub fn is_scaled(&self) -> bool {
        self.text("scaling") == "scaled"
    }

    /// Returns true if all replications have one workload, whose random sizes and edges are drawn once.
    pub fn is_drawn_once(&self) -> bool {
        self.root.get("workload.draw").and_then(Node::text) == Some("once")
    }

    /// Returns the team that speedups are measured against.
    pub fn baseline(&self) -> Baseline {
        let Some(node) = self.root.key("baseline") else { return Baseline::Solo };
        let setting = |key: &'static str, path| node.key(key).map(|value| (path, value.clone()));
        match node.text() {
            Some("solo") => Baseline::Solo,
            // The only other valid name is `self`.
            Some(_) => Baseline::Own,
            None => {
                let settings = [setting("agents", TEAM_SIZE), setting("architecture", ARCHITECTURE)];
                Baseline::Point(settings.into_iter().flatten().collect())
            }
        }
    }

    /// Returns the conditions under `assert`, which the results of the sweep must meet. Each has a kind, such as
    /// `peak_agents` or `speedup`, and parameters.
    pub fn asserts(&self) -> impl Iterator<Item = (&str, &Node)> {
        let list = self.root.key("assert").map_or(&[][..], Node::items);
        list.iter().flat_map(Node::entries).map(|(key, node)| (key.name.as_str(), node))
    }

    /// Returns the relative difference from stored results that `brooks check` tolerates, for each metric that states
    /// one.
    pub fn tolerances(&self) -> impl Iterator<Item = (&str, f64)> {
        let given = self.root.get("check.tolerance").map_or(&[][..], Node::entries);
        given.iter().filter_map(|(key, node)| Some((key.name.as_str(), node.number()?)))
    }

    /// Returns the maximum number of runs that `brooks check` makes for one point, if the scenario states it.
    pub fn max_replications(&self) -> Option<u64> {
        self.root.get("check.max_replications").and_then(Node::whole).map(|value| value as u64)
    }

    /// Returns the scenario of the file, without its sweep.
    ///
    /// # Errors
    ///
    /// Never for a validated file. The result has the same type as for [`ScenarioFile::at`].
    pub fn scenario(&self) -> Result<Scenario, Problems> {
        default_scenario(&self.parts, self.document(&self.root))
    }

    /// Bundles `root` with what is needed to resolve the names in it.
    fn document<'a>(&'a self, root: &'a Node) -> ScenarioDocument<'a> {
        ScenarioDocument { file: &self.file, root, files: &self.files, built_ins: &self.built_ins }
    }
}

/// Brings a parsed document into its standard form: numbers get their types, axes their full paths, and architectures
/// their names in the registry.
fn normalise(file: &str, root: Node, registry: &Registry) -> Result<Node, Problems> {
    let mut root = typed_numbers::converted(root, &SCENARIO);
    serial_share::expand_key(&mut root);
    short_paths::complete_axes(file, &mut root)?;
    serial_share::expand_axis(&mut root);
    let is_architecture = false;
    architecture::translate(&mut root, is_architecture, registry);
    Ok(root)
}

/// Returns both values, or else the sorted problems of both results.
fn both_or_all_problems<A, B>(first: Result<A, Problems>, second: Result<B, Problems>) -> Result<(A, B), Problems> {
    match (first, second) {
        (Ok(first), Ok(second)) => Ok((first, second)),
        (first, second) => {
            let mut problems = first.err().unwrap_or_default();
            problems.append(second.err().unwrap_or_default());
            Err(problems.sorted())
        }
    }
}

/// Builds the scenario with the team size and the architecture that the document itself states.
fn default_scenario(parts: &Parts, document: ScenarioDocument<'_>) -> Result<Scenario, Problems> {
    parts.scenario(document, None, None)
}

/// Returns the document with the profiles and fitted values of its pilot, if it has one.
fn with_pilot_values<'a>(pilot: Option<&Pilot>, root: &'a Node) -> Result<Cow<'a, Node>, Problems> {
    match pilot {
        Some(pilot) => pilot.completed(root).map(Cow::Owned),
        None => Ok(Cow::Borrowed(root)),
    }
}

/// Fills in the tasks of the plan that the document names. Without a plan, gives a time to the tasks that lack one.
fn complete_workload<'a>(
    plan: Option<&NamedPlan>,
    document: ScenarioDocument<'a>,
    registry: &Registry,
) -> Result<Cow<'a, Node>, Problems> {
    match plan {
        Some(plan) => with_plan_tasks(plan, document, registry).map(Cow::Owned),
        None => Ok(stated_times::with_default_time(document)),
    }
}

/// Returns the document with the tasks of `plan`, and checks it.
fn with_plan_tasks(plan: &NamedPlan, document: ScenarioDocument<'_>, registry: &Registry) -> Result<Node, Problems> {
    // Resolve the team without the workload first, because the plan's tasks depend on whether the agents have tool
    // loops.
    let with_workload = false;
    let team_only = ScenarioDocument { root: &base_of_point(document.root, with_workload), ..document };
    let probe = resolve::parts(team_only, team_only.root, None, (registry, None))
        .and_then(|parts| default_scenario(&parts, team_only));
    let has_tool_loops = probe.is_ok_and(|scenario| Spec::of(&scenario).has_tool_loops());

    let with_tasks = plan.with_tasks_listed(document.root, has_tool_loops);
    check::check_with(document.file, &with_tasks, &SCENARIO, registry).or(with_tasks)
}

/// Attributes errors to a command-line `argument`: the errors at or below `path`, or all errors if there is no path.
/// Without this, [`ScenarioFile::with`] and [`ScenarioFile::with_axis`] report them as errors of `--set`.
pub fn given_by(argument: &str, path: Option<&str>, mut errors: Problems) -> Problems {
    let prefix = path.map(canonical);
    errors.set_argument(argument, |error_path| {
        let Some(prefix) = &prefix else { return true };
        error_path.strip_prefix(prefix.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    });
    errors
}

/// Returns the description of a built-in file: its `about`, or an empty text.
pub fn about(built_in: &BuiltIn) -> String {
    let tree = read::read(built_in.path, built_in.text.as_bytes());
    tree.ok().and_then(|root| Some(root.key("about")?.text()?.trim().to_owned())).unwrap_or_default()
}

impl ResolvedSettings {
    /// Returns the weight of the graph in a [`Memo`]. A step of a workflow takes about twice the memory of a task.
    fn graph_weight(&self) -> usize {
        if self.parts.workflow().is_some() { 2 * self.parts.tasks() } else { self.parts.tasks() }
    }
}

fn is_workload_axis(axis: &Axis) -> bool {
    axis.path.starts_with("workload")
}
