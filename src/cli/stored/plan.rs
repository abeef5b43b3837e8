//! `plan.json`, which identifies the sweep in a folder, so that the sweep can be resumed and its shards merged.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::cli::stored::shard::{MAX_SHARDS, Shard};
use crate::cli::terminal::console::{Failure, command_without};
use crate::engine::MODEL_VERSION;
use crate::experiment::advice::Focus;
use crate::experiment::sweep::fingerprint::fingerprint;
use crate::experiment::{Sweep, SweepResult};
use crate::problem::one_line;
use crate::report::{SCHEMA_VERSION, VERSION};
use crate::scenario::{BuiltIns, UsedBuiltIns};

/// Contents of `plan.json`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(in crate::cli) struct PlanFile {
    pub(in crate::cli) schema_version: u32,
    /// The version of brooks that wrote the file.
    pub(in crate::cli) brooks: String,
    /// Version of the simulation model. Plans of models 1 and 2 do not store it; `read` infers it.
    #[serde(default)]
    pub(in crate::cli) model_version: u32,
    /// The fingerprint of the plan: a hash of everything that the rows depend on.
    pub(in crate::cli) plan: String,
    pub(in crate::cli) scenario: String,
    pub(in crate::cli) question: Option<String>,
    pub(in crate::cli) seed: u64,
    pub(in crate::cli) axes: Vec<String>,
    pub(in crate::cli) baseline: String,
    /// True if the work grows with the team.
    pub(in crate::cli) scaled: bool,
    /// Largest number of tasks that can run at a time, if known.
    #[serde(default)]
    pub(in crate::cli) width: Option<u64>,
    pub(in crate::cli) points: usize,
    /// Replications per point. If their number depends on the results, as with `--precision`, this is the maximum.
    pub(in crate::cli) replications: u64,
    /// Format of the table of single runs; `None` without `--per-run`.
    pub(in crate::cli) per_run: Option<String>,
    pub(in crate::cli) shard: Shard,
    /// True if all points of the shard are finished.
    pub(in crate::cli) complete: bool,
    /// The command, without the options that do not affect the results; `None` in folders of earlier versions.
    #[serde(default)]
    pub(in crate::cli) command: Option<String>,
    /// The metric that the advice is about, and the corrections of a learned profile.
    #[serde(default)]
    pub(in crate::cli) focus: Focus,
    /// The built-in profiles and prices that the scenario resolved; empty in folders of earlier versions.
    #[serde(default, skip_serializing_if = "UsedBuiltIns::is_empty")]
    pub(in crate::cli) built_in: UsedBuiltIns,
}

/// Options of `sweep` that do not affect the results.
const OPTIONS_WITHOUT_EFFECT: [&str; 11] = [
    "-o",
    "--output",
    "--html",
    "--svg",
    "-t",
    "--threads",
    "--shard",
    "--shards",
    "--save-every",
    "--format",
    "--color",
];
/// Flags that do not affect the results.
const FLAGS_WITHOUT_EFFECT: [&str; 10] = [
    "--wide",
    "--brief",
    "--resume",
    "-q",
    "--quiet",
    "-v",
    "--verbose",
    "--no-progress",
    "--verify",
    "--require-complete",
];

impl PlanFile {
    /// Returns true if the sweep's `llm_calls` include the calls that ran out of retries, as they did up to model 16.
    pub(in crate::cli) fn counts_abandoned_calls(&self) -> bool {
        self.model_version <= 16
    }

    /// Creates the plan of a sweep. `files` holds the name and the SHA-256 sum of each file that the scenario names.
    /// Check the sweep first, so that this list is complete.
    pub(in crate::cli) fn new(
        sweep: &Sweep<'_>,
        focus: Focus,
        files: &[(String, String)],
        per_run: Option<String>,
        shard: Shard,
    ) -> PlanFile {
        let head = sweep.head();
        let command = repeatable_command(head.seed);
        PlanFile {
            schema_version: SCHEMA_VERSION,
            brooks: VERSION.to_owned(),
            model_version: MODEL_VERSION,
            plan: fingerprint(sweep, files),
            scenario: head.scenario,
            question: head.question,
            seed: head.seed,
            axes: head.axes,
            baseline: head.baseline,
            scaled: head.scaled,
            width: head.width,
            built_in: focus.source.scenario().map_or_default(UsedBuiltIns::new),
            focus,
            points: sweep.points(),
            replications: sweep.replications(),
            per_run,
            shard,
            complete: false,
            command: Some(command),
        }
    }

    /// Returns a note if another model than the current one produced the results.
    pub(in crate::cli) fn model_note(&self) -> Option<String> {
        if self.model_version == MODEL_VERSION {
            return None;
        }
        Some(format!(
            "these results are from model {} (brooks {}); this version simulates model {MODEL_VERSION}, so it can \
             report and merge them but not add to them",
            self.model_version, self.brooks
        ))
    }

    /// Returns true if `--resume` accepts this folder.
    pub(in crate::cli) fn can_resume(&self) -> bool {
        self.model_version == MODEL_VERSION && self.brooks == VERSION
    }

    /// Returns the advice for completing an unfinished sweep.
    pub(in crate::cli) fn how_to_finish(&self) -> &'static str {
        if self.can_resume() {
            "rerun the sweep with --resume to finish it"
        } else {
            "finish the sweep with the version that started it, or run it again in another folder"
        }
    }

    /// Returns the built-in profiles and prices of the rows; `None` if the stored ones are damaged.
    pub(in crate::cli) fn built_ins(&self) -> Option<BuiltIns> {
        self.built_in.restored().ok()
    }

    /// Returns the result without rows.
    pub(in crate::cli) fn head(&self) -> SweepResult {
        SweepResult {
            scenario: self.scenario.clone(),
            question: self.question.clone(),
            seed: self.seed,
            axes: self.axes.clone(),
            baseline: self.baseline.clone(),
            scaled: self.scaled,
            width: self.width,
            rows: Vec::new(),
        }
    }

    /// Describes how another plan differs from this one, as in `seed 2 there, 1 here`. Returns `None` if they match.
    pub(in crate::cli) fn differs(&self, other: &PlanFile) -> Option<String> {
        let mut differences = Vec::new();
        let mut compare = |field: &str, here: String, there: String| {
            if here != there {
                differences.push(format!("{field} {there} there, {here} here"));
            }
        };

        compare("model", self.model_version.to_string(), other.model_version.to_string());
        compare("version", self.brooks.clone(), other.brooks.clone());
        compare("scenario", self.scenario.clone(), other.scenario.clone());
        compare("seed", self.seed.to_string(), other.seed.to_string());
        compare("replications", self.replications.to_string(), other.replications.to_string());
        compare("points", self.points.to_string(), other.points.to_string());
        compare("axes", self.axes.join(", "), other.axes.join(", "));
        compare("table of single runs", self.per_run_name(), other.per_run_name());
        if differences.is_empty() && self.plan != other.plan {
            differences.push("values on the axes, a setting or a file that the scenario names".to_owned());
        }
        (!differences.is_empty()).then(|| differences.join("; "))
    }

    fn per_run_name(&self) -> String {
        self.per_run.clone().unwrap_or_else(|| "none".to_owned())
    }

    /// Checks that these are shards of one sweep.
    ///
    /// # Errors
    ///
    /// Fails with the differences of the first shard that belongs to another sweep.
    pub(in crate::cli) fn agree(shards: &[(PathBuf, PlanFile)]) -> Result<(), Failure> {
        let Some((first, plan)) = shards.first() else { return Ok(()) };
        for (path, other) in shards {
            let mut differences = plan.differs(other);
            if differences.is_none() && plan.shard.of != other.shard.of {
                differences = Some(format!("shards of {} there, shards of {} here", other.shard.of, plan.shard.of));
            }
            if let Some(differences) = differences {
                let first = first.display();
                let path = path.display();
                return Err(Failure::Usage(format!("{first} and {path} belong to different sweeps: {differences}")));
            }
        }
        Ok(())
    }

    /// Returns the numbers of the shards that are absent or incomplete.
    pub(in crate::cli) fn missing(shards: &[(PathBuf, PlanFile)]) -> Vec<u32> {
        let shard_count = shards.first().map_or(0, |(_, plan)| plan.shard.of);
        let finished: BTreeSet<u32> =
            shards.iter().filter(|(_, plan)| plan.complete).map(|(_, plan)| plan.shard.index).collect();
        (1..=shard_count).filter(|index| !finished.contains(index)).collect()
    }

    /// Reads the plan of a folder; `None` without `plan.json`.
    ///
    /// # Errors
    ///
    /// An unreadable or invalid file, or a plan with another schema version.
    pub(in crate::cli) fn read(folder: &Path) -> Result<Option<PlanFile>, Failure> {
        let path = folder.join("plan.json");
        let text = match std::fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(Failure::Io { path, error }),
        };
        let mut plan: PlanFile = serde_json::from_str(&text).map_err(|error| {
            let why = format!("{}: {error}; expected the plan of a sweep written by brooks {VERSION}", path.display());
            Failure::Usage(why)
        })?;
        plan.check(&path)?;

        let has_model_version = plan.model_version != 0;
        if !has_model_version {
            plan.model_version = infer_model_version(&text);
        }
        // The stored scenario must use the built-in values of its time. It is dropped if those values are damaged.
        plan.focus.source = match plan.built_ins() {
            Some(built_ins) => plan.focus.source.with_built_ins(&built_ins),
            None => Focus::default().source,
        };

        plan.sanitize_strings();
        Ok(Some(plan))
    }

    /// Puts each string on one line, because the strings come from a file and are printed later.
    fn sanitize_strings(&mut self) {
        let PlanFile { scenario, question, axes, baseline, command, .. } = self;
        for text in [scenario, baseline].into_iter().chain(question).chain(axes).chain(command) {
            *text = one_line(text).into_owned();
        }
    }

    /// Checks schema version and shard numbers.
    fn check(&self, path: &Path) -> Result<(), Failure> {
        let PlanFile { schema_version, shard: Shard { index, of }, .. } = self;
        let invalid = |what: &str, expected: &str| {
            Err(Failure::Usage(format!("{}: {what}; expected {expected}", path.display())))
        };
        if *schema_version != SCHEMA_VERSION {
            return invalid(&format!("schema_version {schema_version}"), &SCHEMA_VERSION.to_string());
        }
        if *of > MAX_SHARDS || !(1..=*of).contains(index) {
            return invalid(&format!("shard {index} of {of}"), &format!("one of 1 to {MAX_SHARDS} shards"));
        }
        Ok(())
    }

    /// Returns the text of the file.
    pub(in crate::cli) fn to_text(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default() + "\n"
    }
}

/// Returns the current command line with an explicit seed, and without the options that do not affect the results.
pub(in crate::cli) fn repeatable_command(seed: u64) -> String {
    let typed = command_without(&OPTIONS_WITHOUT_EFFECT, &FLAGS_WITHOUT_EFFECT);
    let has_seed = typed.split(' ').any(|word| word == "--seed" || word.starts_with("--seed="));
    if has_seed { typed } else { format!("{typed} --seed {seed}") }
}

/// Returns the model version of a `plan.json` that does not store it. Model 2 always wrote `width`, even as null, and
/// model 1 never did.
fn infer_model_version(json: &str) -> u32 {
    let document: serde_json::Value = serde_json::from_str(json).unwrap_or_default();
    if document.get("width").is_some() { 2 } else { 1 }
}
