//! Scenarios from files, from the built-in library and from stdin, with the changes of the command line.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, Once, OnceLock, PoisonError};

use clap::Args;
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};

use crate::architecture::{self, Registry};
use crate::cli::args::ScenarioArgs;
use crate::cli::console::{Console, Failure};
use crate::cli::recording;
use crate::cli::regular_file;
use crate::cli::traces::Evidence;
use crate::commands::Changes;
use crate::experiment::compare;
use crate::experiment::result::is_agents;
use crate::experiment::sweep::fingerprint::sha256;
use crate::experiment::variant::{self, Variant};
use crate::plan::{Plan, PlanEstimates, PlanTag, ReadOptions, Reading};
use crate::prediction::what_if::SavedScenario;
use crate::scenario::library::{Files, find_scenario};
use crate::scenario::{ScenarioFile, given_by};

/// Value of a dedicated argument: argument, path, value.
pub(super) type Given<'a> = (&'a str, &'a str, &'a str);

/// The most warnings about a plan without `--verbose`.
const MAX_WARNINGS: usize = 5;

#[derive(Debug, Args)]
pub(super) struct PlanFlags {
    /// Include tasks that the plan marks as finished
    #[arg(long)]
    all: bool,
    /// In a Markdown plan, read the tasks from the list at this line number
    #[arg(long, value_name = "LINE")]
    tasks_at: Option<u32>,
    /// How to order a plan's tasks where it states no dependencies
    #[arg(long, value_name = "RULE", value_parser = readings())]
    reading: Option<Reading>,
    /// Whether the plan's time estimates are for a person (ignored) or an agent (used) [default: person]
    #[arg(long, value_name = "WHOSE", value_parser = estimates())]
    estimates: Option<PlanEstimates>,
    /// Task Master tag to read instead of the current one
    #[arg(long, value_name = "NAME")]
    tag: Option<PlanTag>,
}

fn estimates() -> impl TypedValueParser<Value = PlanEstimates> {
    PossibleValuesParser::new(["person", "agent"]).try_map(|name| name.parse::<PlanEstimates>())
}

fn readings() -> impl TypedValueParser<Value = Reading> {
    let names = Reading::ALL.iter().map(|reading| PossibleValue::new(reading.name()));
    PossibleValuesParser::new(names).try_map(|name| name.parse::<Reading>())
}

impl PlanFlags {
    pub(super) fn options(&self) -> ReadOptions {
        let mut options = ReadOptions::new(self.all, self.reading.unwrap_or_default());
        (options.estimates, options.tag) = (self.estimates.unwrap_or_default(), self.tag);
        options.tasks_at = self.tasks_at;
        options
    }
}

/// Prints what the reader of a plan could not use.
pub(super) fn print_warnings(console: &Console, plan: &Plan) {
    let shown = if console.verbose { usize::MAX } else { MAX_WARNINGS };
    for warning in plan.warnings().iter().take(shown) {
        console.status(&format!("warning: {warning}"));
    }
    if plan.warnings().len() > shown {
        console.status(&format!("warning: and {} more; -v lists them", plan.warnings().len() - shown));
    }
}

/// Says how the plan behind a scenario was read, if there is one.
pub(super) fn describe_plan(console: &Console, file: &ScenarioFile) {
    if let Some(plan) = file.plan() {
        console.note(&format!("{}: {}", plan.path(), plan.summary()));
        if let Some(selection) = plan.selection() {
            console.note(&format!("read as tasks: {selection}"));
        }
        print_warnings(console, plan);
    }
}

/// Opens the scenario with the settings of the command line.
pub(super) fn scenario(console: &Console, args: &ScenarioArgs, more: &[Given<'_>]) -> Result<ScenarioFile, Failure> {
    // A command may open its scenario several times.
    static DESCRIBED: Once = Once::new();
    let file = with_settings(open(&args.scenario, console.plan)?, args, more, console.seed)?;
    DESCRIBED.call_once(|| {
        describe_plan(console, &file);
        recording::describe(console, &args.scenario);
        let may_have_note = ["limits.cost", "prices.file"].iter().any(|path| file.root().get(path).is_some());
        if may_have_note && let Some(note) = file.scenario().ok().and_then(|scenario| file.price_note(&scenario)) {
            console.note(&note);
        }
    });
    Ok(file)
}

/// Opens the scenario for one team, with the size and the architecture of the command line.
pub(super) fn point(
    console: &Console,
    args: &ScenarioArgs,
    architecture: Option<&str>,
) -> Result<ScenarioFile, Failure> {
    let agents = args.agents.as_deref().map(|agents| ("--agents", "team.agents", agents));
    let architecture = architecture.map(|architecture| ("--architecture", "architecture", architecture));
    scenario(console, args, &agents.into_iter().chain(architecture).collect::<Vec<_>>())
}

/// Opens the scenario with the settings and this seed, or its own.
pub(super) fn scenario_with_seed(
    args: &ScenarioArgs,
    more: &[Given<'_>],
    seed: Option<u64>,
) -> Result<ScenarioFile, Failure> {
    with_settings(open(&args.scenario, ReadOptions::default())?, args, more, seed)
}

pub(super) fn with_settings(
    file: ScenarioFile,
    args: &ScenarioArgs,
    more: &[Given<'_>],
    seed: Option<u64>,
) -> Result<ScenarioFile, Failure> {
    let mut changes = settings(&args.set)?;
    for (argument, path, value) in more {
        changes = changes.set_by(argument, path, value);
    }
    if let Some(seed) = seed {
        changes = changes.set("seed", &seed.to_string());
    }
    Ok(changes.apply_settings(file)?)
}

/// Parses the values of `--set`.
fn settings(set: &[String]) -> Result<Changes, Failure> {
    set.iter().try_fold(Changes::default(), |changes, set| match set.split_once('=') {
        Some((path, value)) => Ok(changes.set(path, value)),
        None => Err(Failure::Usage(format!("--set {set}: expected PATH=VALUE, such as team.agents=8"))),
    })
}

/// Returns the variants that a question compares: those of `--between`, or architectures.
pub(super) fn variants(file: &ScenarioFile, names: &[String], between: Option<&str>) -> Result<Vec<Variant>, Failure> {
    let Some(list) = between else { return Ok(compare::choose(file, &architectures("--architectures", names)?)) };
    let mut variants = Vec::new();
    for item in variant::split(list) {
        if item.contains('=') {
            variants.push(Variant::parse(item).map_err(|wrong| given_by("--between", None, wrong))?);
        } else {
            variants.extend(compare::choose(file, &architectures("--between", &[item.to_owned()])?));
        }
    }
    Ok(variants)
}

/// Returns true for `-`, a YAML or Markdown file, and the name of a built-in scenario, unless there is a file of that name. Another
/// plain word is taken for a misspelt scenario.
pub(super) fn is_scenario(run: &Path) -> bool {
    let name = run.to_string_lossy();
    let is_document =
        run.extension().is_some_and(|extension| ["yaml", "yml", "md"].iter().any(|own| extension == *own));
    let is_word = !name.contains(['/', '\\', '.']);
    name == "-" || is_document || !run.exists() && (find_scenario(&name).is_some() || is_word)
}

/// Checks the names of architectures in an argument.
pub(super) fn architectures<'a>(argument: &str, names: &'a [String]) -> Result<Vec<&'a str>, Failure> {
    let known = architecture::names();
    let names: Vec<&str> = names.iter().map(|name| name.trim()).collect();
    match names.iter().find(|name| !known.contains(name)) {
        Some(unknown) => {
            let known = known.join(", ");
            Err(Failure::Usage(format!("{argument} {unknown}: unknown architecture; expected one of {known}")))
        }
        None => Ok(names),
    }
}

/// Returns the scenario with the values of an argument on an axis.
pub(super) fn with_axis(
    file: &ScenarioFile,
    argument: &str,
    path: &str,
    values: &str,
) -> Result<ScenarioFile, Failure> {
    Ok(Changes::default().axis_by(argument, path, values).apply(file.clone())?)
}

/// Describes the axes that keep the value of the scenario: all but the axis of the question and the settings that are
/// compared.
pub(super) fn fixed_axes(file: &ScenarioFile, variants: &[Variant], along: &str) -> Option<String> {
    let is_compared = |path: &str| {
        let mut settings = variants.iter().flat_map(|variant| &variant.settings);
        settings.any(|(set, _)| {
            path.strip_prefix(set.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    };
    let others = file.axes().iter().filter(|axis| {
        axis.path != along && !(is_agents(along) && is_agents(&axis.path)) && axis.path != "architecture"
    });
    let mut fixed: Vec<String> = others
        .filter(|axis| !is_compared(&axis.path))
        .map(|axis| match file.root().get(&axis.path) {
            Some(value) => format!("{} = {value}", axis.label),
            None => format!("{} at its default", axis.label),
        })
        .collect();
    fixed.sort();
    (!fixed.is_empty()).then(|| format!("other axes are fixed: {} (change with --set)", fixed.join(", ")))
}

pub(super) fn open(name: &str, options: ReadOptions) -> Result<ScenarioFile, Failure> {
    if name == "-" {
        let bytes = stdin().map_err(|error| Failure::Io { path: PathBuf::from("stdin"), error })?;
        return Ok(ScenarioFile::parse_as("stdin", bytes, &files(PathBuf::new(), ""), Registry::default(), options)?);
    }
    // The files of a plan folder are asked for by their whole paths.
    let folder = Path::new(name).parent().filter(|_| !Path::new(name).is_dir()).unwrap_or(Path::new("")).to_owned();
    let as_scenario = || ScenarioFile::open_as(name, &files(folder, name), Registry::default(), options);
    match recording::evidence(name) {
        Evidence::None => Ok(as_scenario()?),
        Evidence::Ambiguous => as_scenario().or_else(|_| open_recording(name, options)),
        Evidence::Certain => open_recording(name, options),
    }
}

fn open_recording(name: &str, options: ReadOptions) -> Result<ScenarioFile, Failure> {
    if options != ReadOptions::default() {
        return Err(Failure::Usage(format!("{name} is a recorded run; --all and --reading apply only to plans")));
    }
    let file = recording::open(name, files(PathBuf::new(), ""))?.scenario.with_sizes()?;
    // A sweep must not be resumed after its recording has changed.
    if let Some((_, ending, contents)) = SavedScenario::companion_of(&file) {
        FILES.lock().unwrap_or_else(PoisonError::into_inner).insert(format!("recording.{ending}"), sha256(&contents));
    }
    Ok(file)
}

/// Returns the scenario on stdin. It can be read only once, and a command may ask for it again.
pub(super) fn stdin() -> std::io::Result<&'static [u8]> {
    static READ: OnceLock<Vec<u8>> = OnceLock::new();
    if let Some(bytes) = READ.get() {
        return Ok(bytes);
    }
    let bytes = regular_file::read_all(std::io::stdin().lock())?;
    Ok(READ.get_or_init(|| bytes))
}

/// Returns a reader of the scenario at its given path, and of the files that it names, relative to it.
pub(super) fn files(folder: PathBuf, scenario: &str) -> Files {
    let scenario = scenario.to_owned();
    Arc::new(move |name| {
        let path = if name == scenario { PathBuf::from(name) } else { folder.join(name) };
        let text = |error: std::io::Error| error.to_string();
        if name.ends_with('/') {
            return listing(&path).map_err(text);
        }
        let file = regular_file::open(&path).map_err(text)?;
        if file.metadata().map_err(text)?.is_dir() {
            return Err("it is a folder".to_owned());
        }
        let bytes = regular_file::read_all(file).map_err(text)?;
        if name != scenario {
            let contents = sha256(&bytes);
            FILES.lock().unwrap_or_else(PoisonError::into_inner).insert(name.to_owned(), contents);
        }
        Ok(bytes)
    })
}

/// Lists a folder as [`crate::plan::ReadFile`] describes.
fn listing(folder: &Path) -> std::io::Result<Vec<u8>> {
    let mut names = String::new();
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        names.push_str(&entry.file_name().to_string_lossy());
        names.push_str(if entry.path().is_dir() { "/\n" } else { "\n" });
    }
    Ok(names.into_bytes())
}

/// Files named by scenarios and read, with the SHA-256 of their contents.
static FILES: Mutex<BTreeMap<String, String>> = Mutex::new(BTreeMap::new());

/// Returns the names and SHA-256 sums of the files that scenarios named so far.
pub(super) fn files_read() -> Vec<(String, String)> {
    let files = FILES.lock().unwrap_or_else(PoisonError::into_inner);
    files.iter().map(|(name, contents)| (name.clone(), contents.clone())).collect()
}

/// Returns the scenario with the axes of the command line added or replaced. A `--set` value replaces the axis of the
/// same path, which would override it otherwise.
pub(super) fn with_axes(
    file: ScenarioFile,
    set: &[String],
    agents: Option<&str>,
    architecture: Option<&str>,
) -> Result<ScenarioFile, Failure> {
    let axes = [("architecture", architecture), ("agents", agents)].into_iter();
    let axes = axes.filter_map(|(path, values)| Some((path, values?)));
    Ok(axes.fold(settings(set)?, |changes, (path, values)| changes.axis(path, values)).apply_axes(file)?)
}
