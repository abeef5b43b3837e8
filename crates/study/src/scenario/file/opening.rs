//! Opens a scenario, or generates one from a plan, a pilot or a recorded workflow.

use std::sync::Arc;

use super::{Inputs, ScenarioFile};
use crate::architecture::Registry;
use crate::plan::{self, Plan, ReadOptions};
use crate::problem::suggest::suggestion;
use crate::problem::{Problem, Problems};
use crate::scenario::built_ins::BuiltIns;
use crate::scenario::from_plan::{PlanScenario, PlanSettings};
use crate::scenario::library::{self, Files, PUBLISHED, SCENARIOS};
use crate::scenario::pilot::Pilot;
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::scenario::syntax::{read, shorthands};
use crate::scenario::workflow::RecordedRuns;
use crate::table::SourceFile;
use crate::table::encoding::unmarked_file;
use crate::trace::import::decompress::{MAX_UNPACKED_BYTES, unpacked};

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
}
