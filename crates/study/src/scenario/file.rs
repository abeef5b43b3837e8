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

use std::borrow::Cow;
use std::fmt::Write as _;
use std::sync::Arc;

use crate::architecture::Registry;
use crate::engine::OrderBy;
use crate::plan::{self, Plan, ReadOptions};
use crate::problem::suggest::suggestion;
use crate::problem::{Note, Problem, Problems};
use crate::scenario::axes::{self, Axis};
use crate::scenario::axis_values;
use crate::scenario::built_ins::BuiltIns;
use crate::scenario::checks::{check, hints, unused_keys};
use crate::scenario::checks::{idle_mechanisms, job_kinds, member_notes};
use crate::scenario::from_plan::workload_file::{NamedPlan, reprice};
use crate::scenario::from_plan::{PlanScenario, PlanSettings};
use crate::scenario::keys::{Expects, SCENARIO, expected_at};
use crate::scenario::library::{self, BuiltIn, Files, PUBLISHED, SCENARIOS};
use crate::scenario::memo::Memo;
use crate::scenario::model_axis;
use crate::scenario::pilot::{Pilot, PilotQuestion};
use crate::scenario::resolve::{self, Parts, ReusableParts};
use crate::scenario::resolver::ScenarioDocument;
use crate::scenario::sections::hard_tasks;
use crate::scenario::sections::{architecture, organisation, prices, team};
use crate::scenario::syntax::node::{Node, NodeKey, NodeKind};
use crate::scenario::syntax::path::{ARCHITECTURE, TEAM_SIZE, base_of_point, canonical, is_none, put, reshaped_key};
use crate::scenario::syntax::step_paths;
use crate::scenario::syntax::{commas, read, short_paths, shorthands, typed_numbers};
use crate::scenario::work::{stated_times, task_times};
use crate::scenario::workflow::known_graph::POOL;
use crate::scenario::workflow::{self, RecordedRuns, ResolvedWorkflow, SampleSize, SharedSteps};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::table::SourceFile;
use crate::table::commas::DecimalMark;
use crate::table::encoding::unmarked_file;
use crate::trace::ReadingRules;
use crate::trace::import::decompress::{MAX_UNPACKED_BYTES, unpacked};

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
    axes: Vec<Axis>,
    /// The plan that the document was generated from, or that it names as `workload.file`.
    plan: Option<Arc<Plan>>,
    /// How a plan in `workload.file` is read.
    plan_options: ReadOptions,
    /// The pilot that the document was generated from.
    pilot: Option<Arc<Pilot>>,
    /// The decimal separator of the table of measurements; `None` if it is inferred.
    pub(crate) measured_decimal: Option<DecimalMark>,
    /// Documents that earlier points have resolved, keyed by the text of all their settings.
    resolved: Memo<String, Arc<ResolvedSettings>>,
    /// Resolved documents, keyed only by the settings that the workload depends on.
    workloads: Memo<String, Arc<ResolvedSettings>>,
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

/// The settings of a point, split by whether the document must be resolved again to apply them.
struct PointSettings<'a> {
    /// The team size, which can be applied to resolved parts.
    agents: Option<u32>,
    /// The protocol, which can be applied to resolved parts.
    protocol: Option<architecture::NamedArchitecture>,
    /// The paths and values for which the document must be resolved again.
    other_settings: Vec<(String, &'a Node)>,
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
/// The memo of resolved documents has a budget, which it counts in tasks. The tasks of a document with changed
/// workflow steps count this many times, so that few such documents are kept.
const STEP_CHANGE_WEIGHT: usize = 20;
/// The settings that every workload depends on. A workflow also depends on `prices`.
const WORKLOAD_KEYS: [&str; 7] = ["workload", "order", "seed", "scaling", "limits", "roles", "tools"];

/// Returns the memo key of these settings. Different settings have different keys.
fn settings_key<'a>(settings: impl Iterator<Item = &'a (String, &'a Node)>) -> String {
    let mut key = String::new();
    for (path, value) in settings {
        key.push_str(path);
        // Writing to a string does not fail.
        let _ = write!(key, "={}:{:?};", value.line, value.kind);
    }
    key
}

impl ScenarioFile {
    /// Opens the built-in scenario of this name, or else the scenario or plan at this path.
    ///
    /// # Errors
    ///
    /// If there is no such scenario or file, and otherwise as for [`ScenarioFile::parse`].
    pub fn open(name: &str, files: &Files) -> Result<ScenarioFile, Problems> {
        ScenarioFile::open_with(name, files, Registry::default())
    }

    /// Opens a scenario whose text, settings and axes may name the architectures of `registry`.
    ///
    /// # Errors
    ///
    /// As for [`ScenarioFile::open`].
    pub fn open_with(name: &str, files: &Files, registry: Registry) -> Result<ScenarioFile, Problems> {
        ScenarioFile::open_as(name, files, registry, ReadOptions::default())
    }

    /// Opens a scenario, or a plan that is read with these `options`.
    ///
    /// # Errors
    ///
    /// As for [`ScenarioFile::open`].
    #[doc(hidden)]
    pub fn open_as(
        name: &str,
        files: &Files,
        registry: Registry,
        options: ReadOptions,
    ) -> Result<ScenarioFile, Problems> {
        if let Some(built_in) = library::find_scenario(name) {
            return ScenarioFile::parse_as(built_in.path, built_in.text.as_bytes(), files, registry, options);
        }

        let path = name.trim_end_matches('/');
        let bytes = files(path);
        // A name that can be read only with a trailing slash is a folder, which is opened as a plan.
        if bytes.is_err() && !name.is_empty() && files(&format!("{path}/")).is_ok() {
            return ScenarioFile::of_plan_with_defaults(&Plan::open(name, &**files, options)?, files, registry);
        }

        let bytes = bytes.map_err(|why| {
            let spelling_hint = suggestion(name, SCENARIOS.iter().chain(PUBLISHED).map(|built_in| built_in.name));
            let message = format!("can't be read: {why}{spelling_hint}");
            let expected =
                if spelling_hint.is_empty() { "the path of a file, or the name of a built-in scenario" } else { "" };
            Problems::one(Problem::new("missing-file", name, 0, "", message, expected))
        })?;
        let bytes = unpacked(bytes, MAX_UNPACKED_BYTES).map_err(|why| {
            Problems::one(Problem::new("missing-file", name, 0, "", format!("can't be read: {why}"), ""))
        })?;
        ScenarioFile::parse_as(name, &bytes, files, registry, options)
    }

    /// Parses a scenario, a plan or a pilot. `file` is its name in messages; `files` reads the files that it names.
    ///
    /// # Errors
    ///
    /// All errors of the scenario.
    pub fn parse(file: &str, bytes: &[u8], files: &Files) -> Result<ScenarioFile, Problems> {
        ScenarioFile::parse_as(file, bytes, files, Registry::default(), ReadOptions::default())
    }

    /// Parses a scenario, a pilot's table, or a plan that is read with these `options`.
    ///
    /// # Errors
    ///
    /// As for [`ScenarioFile::parse`], or if `options` are given for a scenario without a plan.
    #[doc(hidden)]
    pub fn parse_as(
        file: &str,
        bytes: &[u8],
        files: &Files,
        registry: Registry,
        options: ReadOptions,
    ) -> Result<ScenarioFile, Problems> {
        if options == ReadOptions::default() && Pilot::is_table(file, bytes) {
            let table = SourceFile { path: file.to_owned(), bytes: unmarked_file(bytes.to_vec()) };
            return ScenarioFile::of_pilot(Pilot::from_table(&table, BuiltIns::default().prices())?, files, registry);
        }
        if plan::is_plan(file, bytes) {
            return ScenarioFile::of_plan_with_defaults(
                &Plan::parse_beside(file, bytes, &**files, options)?,
                files,
                registry,
            );
        }

        let root = shorthands::expanded(read::read(file, bytes)?);
        let scenario =
            ScenarioFile::from_tree(root, Inputs { plan_options: options, ..Inputs::new(file, files, registry) })?;
        if scenario.plan.is_none() && options != ReadOptions::default() {
            return Err(Problems::one(Problem::new("combination", file, 0, "", plan::ONLY_FOR_PLANS, "")));
        }
        Ok(scenario)
    }

    /// Returns the scenario of a plan under the default settings.
    fn of_plan_with_defaults(plan: &Plan, files: &Files, registry: Registry) -> Result<ScenarioFile, Problems> {
        ScenarioFile::of_plan(plan, &PlanScenario::new(plan, &PlanSettings::default()).yaml, files, registry)
    }

    /// Parses the scenario that was written for a plan.
    pub(crate) fn of_plan(
        plan: &Plan,
        yaml: &str,
        files: &Files,
        registry: Registry,
    ) -> Result<ScenarioFile, Problems> {
        // The user never sees this text, so its line numbers would mislead.
        let mut root = read::read_generated(plan.path(), yaml)?;
        root.set_position(1, 1);
        let scenario = ScenarioFile::from_tree(root, Inputs::new(plan.path(), files, registry))?;
        Ok(ScenarioFile { plan: Some(Arc::new(plan.clone())), ..scenario })
    }

    /// Returns the scenario of a recorded workflow as it was recorded. `files` must be able to read `runs` by its name.
    ///
    /// # Errors
    ///
    /// All errors of the scenario.
    #[doc(hidden)]
    pub fn of_workflow(file: &str, runs: &Arc<RecordedRuns>, files: &Files) -> Result<ScenarioFile, Problems> {
        let mut root = Node::new(NodeKind::Map(Vec::new()));
        let set = root.set("workload.workflow", Node::from(runs.name.as_str()));
        debug_assert!(set.is_ok(), "the document is an empty map");
        ScenarioFile::from_tree(root, Inputs { recording: Some(runs), ..Inputs::new(file, files, Registry::default()) })
    }

    /// Parses `bytes`, the text of this scenario, again, and reads its recording by other rules.
    ///
    /// # Errors
    ///
    /// All errors of the recording and of the scenario.
    #[doc(hidden)]
    pub fn read_again(&self, bytes: &[u8], rules: ReadingRules) -> Result<ScenarioFile, Problems> {
        let Some(runs) = self.recording() else { return Ok(self.clone()) };
        let runs = RecordedRuns::read(&runs.name, &self.root, &self.files, rules)?.map(Arc::new);
        // The document has defaults from the first reading, so it cannot be reused.
        let root = shorthands::expanded(read::read(&self.file, bytes)?);
        let inputs = Inputs::new(&self.file, &self.files, self.registry.clone());
        ScenarioFile::from_tree(root, Inputs { recording: runs.as_ref(), ..inputs })
    }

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

    /// Returns the scenario of a pilot, in which `profile` names one of its models.
    ///
    /// # Errors
    ///
    /// All errors of the scenario.
    #[doc(hidden)]
    pub fn of_pilot(pilot: Pilot, files: &Files, registry: Registry) -> Result<ScenarioFile, Problems> {
        let path = pilot.path.clone();
        let root = pilot.document()?;
        ScenarioFile::from_tree(root, Inputs { pilot: Some(Arc::new(pilot)), ..Inputs::new(&path, files, registry) })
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

    /// Returns a copy with other values: paths and values as in `--set`, such as `team.agents` and `8`.
    ///
    /// # Errors
    ///
    /// All errors of the paths, of the values, and of the resulting scenario.
    pub fn with(&self, settings: &[(String, String)]) -> Result<ScenarioFile, Problems> {
        let mut root = self.root.clone();
        let mut problems = Problems::default();
        for (path, text) in settings {
            let full = short_paths::completed(&root, path, &self.file, 0);
            let (place, value) = match full.and_then(|full| ScenarioFile::setting(&full, text)) {
                Ok(setting) => setting,
                Err(errors) => {
                    problems.append(errors);
                    continue;
                }
            };
            model_axis::remove_if_overriding(&self.file, &mut root, &place);
            if let Err((at, why)) = put(&mut root, &place, value) {
                let expected = "the path of a value, such as team.agents";
                problems.push(Problem::new("path", "--set", 0, path, format!("\"{at}\" {why}"), expected));
            }
        }
        problems.or(())?;
        self.with_root(root)
    }

    /// Completes a path such as `error_rate`. An unknown or ambiguous one stays as it is.
    #[doc(hidden)]
    pub fn full_path(&self, path: &str) -> String {
        short_paths::completed(&self.root, path, &self.file, 0).unwrap_or_else(|_| path.to_owned())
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

    /// Parses a setting of the command line: its full path and its value.
    ///
    /// # Errors
    ///
    /// Reports a value that is not valid YAML.
    pub fn setting(path: &str, text: &str) -> Result<(String, Node), Problems> {
        Ok((canonical(path), read_argument(path, text)?))
    }

    /// Returns a copy whose sweep has these values on the axis `path`: a range such as `1..8`, or a list such as
    /// `preassigned,self_claim`.
    ///
    /// # Errors
    ///
    /// As for [`ScenarioFile::with`].
    pub fn with_axis(&self, path: &str, values: &str) -> Result<ScenarioFile, Problems> {
        let path = &short_paths::completed(&self.root, path, &self.file, 0)?;
        let errors = match self.with_values(path, values) {
            Ok(scenario) => return Ok(scenario),
            Err(errors) => errors,
        };

        // The user may have put brackets around the values. For a key that takes a list, they belong to the value.
        let inside_brackets = values.trim().strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
        if let Some(inside_brackets) = inside_brackets
            && !matches!(expected_at(&canonical(path)), Some(Expects::ListOf(_)))
        {
            return self.with_values(path, inside_brackets);
        }

        // If the values look like a misspelled range, suggest the right spelling.
        let Some(range) = hints::range(values) else { return Err(errors) };
        let message = format!("{values} is not a range; write '{range}'");
        Err(Problems::one(Problem::new("sweep", "--set", 0, path, message, "")))
    }

    /// Returns a copy with the axis `path`, where `values` is a range or a list without brackets.
    fn with_values(&self, path: &str, values: &str) -> Result<ScenarioFile, Problems> {
        let axis = if axis_values::is_range(values) {
            Node::from(values)
        } else {
            axis_values::with_whole_ranges(
                read_argument(path, &commas::as_list(values))?,
                expected_at(&canonical(path)),
            )
        };

        let mut root = self.root.clone();
        model_axis::remove_if_overriding(&self.file, &mut root, path);
        // A validated document is always a map.
        let NodeKind::Map(entries) = &mut root.kind else { return Ok(self.clone()) };
        if !entries.iter().any(|(key, _)| key.name == "sweep") {
            let key = NodeKey { name: "sweep".to_owned(), line: 0, column: 0 };
            entries.push((key, Node::new(NodeKind::Map(Vec::new()))));
        }

        for (_, sweep) in entries.iter_mut().filter(|(key, _)| key.name == "sweep") {
            set_axis(sweep, path, axis.clone());
        }
        self.with_root(root)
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
    pub(super) fn with_file(&self, name: &str, bytes: Vec<u8>) -> ScenarioFile {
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
        let inputs = Inputs {
            file: &self.file,
            files: &self.files,
            built_ins: self.built_ins.clone(),
            registry: self.registry.clone(),
            plan_options: self.plan_options,
            recording: self.recording(),
            pilot: self.pilot.clone(),
            original: Some(&self.parts),
        };
        let mut scenario = ScenarioFile::from_tree(root, inputs)?;
        scenario.measured_decimal = self.measured_decimal;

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

        let reusable = original.map(|file| ReusableParts { graph: None, team: None, file, changes_only_pool: false });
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
            plan: named_plan.map(|named_plan| Arc::new(named_plan.plan)),
            plan_options,
            pilot,
            measured_decimal: None,
            resolved: Memo::default(),
            workloads: Memo::default(),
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

        let is_pilot = self.pilot.is_some();
        if !is_pilot && !self.has_recorded_steps() {
            notes.extend(idle_mechanisms::notes(&self.root, points));
        }
        if !is_pilot {
            notes.extend(member_notes::note(&self.root));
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
        &self.axes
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

    /// Returns the canonical text of the architecture at a point, with the values of all parameters:
    /// `self_claim(claims=at_decision, pick=first)`.
    pub fn protocol_at(&self, point: &[(&str, &Node)]) -> String {
        let with_workload = false;
        let mut root = base_of_point(&self.root, with_workload);
        for (path, value) in point {
            // `at` reports invalid paths.
            let _ = put(&mut root, &canonical(path), (*value).clone());
        }
        architecture::canonical(root.key(ARCHITECTURE).unwrap_or(&Node::from("self_claim")))
    }

    /// Returns the scenario of the file, without its sweep.
    ///
    /// # Errors
    ///
    /// Never for a validated file. The result has the same type as for [`ScenarioFile::at`].
    pub fn scenario(&self) -> Result<Scenario, Problems> {
        default_scenario(&self.parts, self.document(&self.root))
    }

    /// Returns the scenario at a point: with these values at these paths. Points share graphs and profiles if possible.
    /// If two differ only in team size and architecture, nothing is parsed again.
    ///
    /// # Errors
    ///
    /// All errors of this point.
    pub fn at(&self, point: &[(&str, &Node)]) -> Result<Scenario, Problems> {
        self.at_with(point, &mut |_, _| ())
    }

    /// Like [`ScenarioFile::at`], but a handwritten workflow shares its random numbers with the others in `shared`.
    pub(crate) fn aligned_at(&self, point: &[(&str, &Node)], shared: &mut SharedSteps) -> Result<Scenario, Problems> {
        self.at_with(point, &mut |workflow, scenario| workflow.share_draws(scenario, &self.root, shared))
    }

    /// Builds the scenario at a point. If the workload is a workflow, `adjust` may change the result.
    fn at_with(
        &self,
        point: &[(&str, &Node)],
        adjust: &mut dyn FnMut(&ResolvedWorkflow, &mut Scenario),
    ) -> Result<Scenario, Problems> {
        let PointSettings { agents, protocol, mut other_settings } = self.split_settings(point);
        let build = |parts: &Parts, root: &Node| -> Result<Scenario, Problems> {
            let mut scenario = parts.scenario(self.document(root), agents, protocol)?;
            if let Some(workflow) = parts.workflow() {
                adjust(workflow, &mut scenario);
            }
            Ok(scenario)
        };
        if other_settings.is_empty() {
            return build(&self.parts, &self.root);
        }

        // The team's members are checked against the size in the file or in the point, whichever is larger. A smaller
        // team then takes the first members.
        let touches_team = other_settings.iter().any(|(path, _)| path.starts_with("team"));
        let size_in_file = if touches_team { self.root.get(TEAM_SIZE).and_then(team::size_of) } else { None };
        let checked_size;
        if let (Some(agents), Some(size_in_file)) = (agents, size_in_file) {
            checked_size = Node::from(agents.max(size_in_file));
            other_settings.insert(0, (TEAM_SIZE.to_owned(), &checked_size));
        }

        // Values of `none` are applied last, so that a section stays off even if the point sets keys inside it. A path
        // such as `network.delay.mean` changes a distribution, so it is applied after the distribution has been set.
        other_settings.order_by_key(|(path, value)| {
            let changes_distribution = reshaped_key(path).is_some();
            (is_none(value), changes_distribution)
        });

        let resolved = self.resolve_memoised(&other_settings)?;
        let root = resolved.root.as_ref().unwrap_or(&self.root);
        build(&resolved.parts, root)
    }

    /// Separates the team size and the protocol of a point from its other settings.
    fn split_settings<'a>(&self, point: &[(&str, &'a Node)]) -> PointSettings<'a> {
        // An organisation brings settings of its own, so the document must be resolved again to switch to or from one.
        let file_has_organisation = self.root.key(ARCHITECTURE).and_then(organisation::of).is_some();
        let can_swap_in = |value: &Node| {
            !file_has_organisation
                && organisation::of(value).is_none()
                && architecture::known(value, &self.registry).is_some()
        };

        let mut agents = None;
        let mut protocol = None;
        let mut other_settings = Vec::new();
        for &(path, value) in point {
            let path = canonical(path);
            match path.as_str() {
                TEAM_SIZE if team::size_of(value).is_some() => agents = team::size_of(value),
                // The point also sets parameters of this architecture, so the architecture must be applied first.
                ARCHITECTURE if architecture::is_refined(value, point) => other_settings.insert(0, (path, value)),
                ARCHITECTURE if can_swap_in(value) => protocol = architecture::known(value, &self.registry),
                _ => other_settings.push((path, value)),
            }
        }
        PointSettings { agents, protocol, other_settings }
    }

    /// Resolves the document with these settings, unless the memo has the result from an earlier point.
    fn resolve_memoised(&self, settings: &[(String, &Node)]) -> Result<Arc<ResolvedSettings>, Problems> {
        let key = settings_key(settings.iter());
        if let Some(known) = self.resolved.get(&key) {
            return Ok(known);
        }

        let resolved = self.resolve(settings)?;
        let has_own_workload = resolved.root.is_some();
        let tasks = if has_own_workload { resolved.graph_weight() } else { 0 };

        // Changes to the steps of a workflow are mostly tried once each, so few of them are kept.
        let changes_steps = settings.iter().any(|(path, _)| path.starts_with("roles.") || path.starts_with("tools."));
        let weight = if changes_steps { STEP_CHANGE_WEIGHT * tasks } else { tasks };
        self.resolved.keep(key, Arc::clone(&resolved), weight);
        Ok(resolved)
    }

    /// Applies the settings to the document and resolves it. Reuses the task graph and the team where the settings do
    /// not change them.
    fn resolve(&self, settings: &[(String, &Node)]) -> Result<Arc<ResolvedSettings>, Problems> {
        let workload_key = settings_key(settings.iter().filter(|(path, _)| self.changes_workload(path)));
        let has_own_workload = !workload_key.is_empty();
        let with_settings = self.apply_settings(settings, has_own_workload)?;

        let with_pilot = with_pilot_values(self.pilot(), &with_settings)?;
        let organised = organisation::organised(&self.file, &with_pilot)?;
        check::check_with(&self.file, &organised, &SCENARIO, &self.registry).or(())?;
        let named_plan = NamedPlan::find(&organised, &self.files, self.plan_options)?;
        let expanded = complete_workload(named_plan.as_ref(), self.document(&organised), &self.registry)?;

        // Points with the same workload settings share a graph, except for a plan, whose tasks depend on the agents.
        let can_share_graph = has_own_workload && named_plan.is_none();
        let earlier_point = if can_share_graph { self.workloads.get(&workload_key) } else { None };
        let earlier_parts = earlier_point.as_ref().map(|earlier_point| &earlier_point.parts);
        let has_own_team = settings.iter().any(|(path, _)| changes_team(path));
        let reusable = ReusableParts {
            graph: if has_own_workload { earlier_parts } else { Some(&self.parts) },
            team: if has_own_team { None } else { Some(&self.parts) },
            file: &self.parts,
            changes_only_pool: self.root.get(POOL).is_some()
                && settings.iter().all(|(path, _)| path == POOL || !self.changes_workload(path)),
        };

        let parts = resolve::parts(
            self.document(&expanded),
            &with_settings,
            Some(reusable),
            (&self.registry, self.recording()),
        )?;
        let root = has_own_workload.then(|| expanded.into_owned());
        let resolved = Arc::new(ResolvedSettings { parts, root });
        if can_share_graph && earlier_point.is_none() {
            self.workloads.keep(workload_key, Arc::clone(&resolved), resolved.graph_weight());
        }
        Ok(resolved)
    }

    /// Returns a copy of the document with these settings and without its sweep. The workload may be long, so it is
    /// copied only if `with_workload` is true.
    fn apply_settings(&self, settings: &[(String, &Node)], with_workload: bool) -> Result<Node, Problems> {
        let mut root = base_of_point(&self.root, with_workload);
        for (path, value) in settings {
            if let Err((at, why)) = put(&mut root, path, (*value).clone()) {
                let message = format!("\"{at}\" {why}");
                return Err(Problems::one(Problem::new("path", &self.file, value.line, path, message, "")));
            }
        }
        Ok(root)
    }

    fn changes_workload(&self, path: &str) -> bool {
        let is_workload_key = WORKLOAD_KEYS.iter().any(|part| path.starts_with(part));
        let reprices_workflow = path.starts_with("prices") && self.workflow().is_some();
        // The profile's `cache_lifetime` is another name for the workflow's.
        let may_set_cache = path.starts_with("team.profile") && "team.profile.tokens.cache_lifetime".starts_with(path);
        // The expected use of fallbacks depends on the attempts and the errors.
        let may_change_failures = ["retry.attempts", "api_errors.rate", "api_errors.timeout_rate"]
            .iter()
            .any(|key| key.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('.')));
        let changes_steps = (may_set_cache || may_change_failures) && self.is_handwritten_workflow();
        is_workload_key || reprices_workflow || changes_steps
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
    short_paths::complete_axes(file, &mut root)?;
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

/// Replaces the values of the axis `path` in the `sweep` section, or adds the axis.
fn set_axis(sweep: &mut Node, path: &str, values: Node) {
    let NodeKind::Map(axes) = &mut sweep.kind else { return };
    match axes.iter_mut().find(|(key, _)| canonical(&key.name) == canonical(path)) {
        Some((_, old_values)) => *old_values = values,
        None => axes.push((NodeKey { name: path.to_owned(), line: 0, column: 0 }, values)),
    }
}

/// Returns true if a setting may change a profile. `prices.cache_lifetime` does, because it is also the lifetime of a
/// tool loop's cache.
fn changes_team(path: &str) -> bool {
    path.starts_with("team") || ["prices", "prices.cache_lifetime"].contains(&path)
}

/// Parses the value that the command line gives for `path`. It has no position in a file.
fn read_argument(path: &str, text: &str) -> Result<Node, Problems> {
    let mut value = read::read("--set", text.as_bytes()).map_err(|mut errors| {
        errors.relocate(path);
        errors
    })?;
    value.clear_position();
    Ok(value)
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
