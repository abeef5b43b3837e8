//! `brooks validate`: measures how well a profile predicts recorded runs.
//!
//! The profile is either given, or calibrated on a part of the recordings and tested on the rest (`--holdout`). The
//! runs are grouped into *cells* by team size and condition, and each cell is compared with its simulation.
//!
//! There are two kinds of profile. A profile with a *tool loop* models a coding agent that alternates between model
//! calls and tool calls; `team_logs` validates it. A profile with a *learned policy* holds behaviour that was
//! calibrated on recorded teams; this file validates it. A profile of learned rates is validated in the same way.

mod simple_profile;
mod team_logs;

use std::path::Path;
use std::sync::Arc;

use crate::cli::args::{TraceArgs, ValidateArgs};
use crate::cli::input::regular_file;
use crate::cli::input::traces;
use crate::cli::recordings::calibrate;
use crate::cli::recordings::validate::simple_profile::SimpleProfile;
use crate::cli::terminal::console::{CommandResult, Console, Failure, repeat};
use crate::cli::terminal::progress::Progress;
use crate::prediction::calibration::Options;
use crate::prediction::cross_validation;
use crate::prediction::validation::{
    self, Case, CellScenario, Holdout, Model as CellModel, Validation, ValidationCell, ValidationPlan, conditions,
    unseen, validate as run_validation,
};
use crate::problem::{Problems, quantity};
use crate::report;
use crate::report::recordings::validate::ValidateReport;
use crate::report::recordings::validate_page;
use crate::scenario::learned_profile::{Condition, LearnedProfile, title};
use crate::scenario::library::{self, Files, PROFILES};

/// Default seed.
const SEED: u64 = 1;
/// The largest team size that the options accept.
const MAX_TEAM_SIZE: u32 = 1024;

/// A profile as read from the disk or from the built-in library.
struct ProfileFile<'a> {
    path: &'a Path,
    bytes: Vec<u8>,
}

impl ProfileFile<'_> {
    fn parse(&self) -> Result<LearnedProfile, Failure> {
        Ok(LearnedProfile::parse(&self.path.to_string_lossy(), &self.bytes)?)
    }

    /// Returns the profile if it is a file with rates, as `calibrate` writes for recordings of attempts.
    fn simple(&self) -> Option<SimpleProfile> {
        if !self.path.is_file() || self.parse().is_ok() {
            return None;
        }
        let files: Files = Arc::new(|name| read_file(Path::new(name)).map_err(|error| error.to_string()));
        SimpleProfile::open(&self.path.to_string_lossy(), files)
    }

    /// Returns true if the profile models a coding agent with a tool loop, rather than a learned policy.
    fn has_tool_loop(&self, files: &Files) -> Result<bool, Failure> {
        match team_logs::has_tool_loop(&self.path.to_string_lossy(), files) {
            Ok(has_tool_loop) => Ok(has_tool_loop),
            Err(error) if String::from_utf8_lossy(&self.bytes).contains("tool_loop") => Err(error),
            // The file is not meant to have a tool loop, so the reader of learned policies reports its errors.
            Err(_) => Ok(false),
        }
    }
}

/// The result of a validation, with what the report says about its origin.
struct Outcome {
    validation: Validation,
    /// Describes the profile that made the predictions.
    profile_description: String,
    /// The number of runs that were left out because the profile was calibrated on them.
    left_out_runs: usize,
}

pub(in crate::cli) fn validate(console: &Console, args: &ValidateArgs) -> CommandResult {
    let holdout = args.holdout.as_deref().map(Holdout::parse);
    let (profile_path, traces) = split_inputs(args, holdout.is_some())?;
    let profile_file = match profile_path {
        Some(path) => Some(ProfileFile { path, bytes: read(path)? }),
        None => None,
    };
    if args.reps == 0 {
        return Err(Failure::Usage("--reps 0: expected at least 1".to_owned()));
    }

    if let Some(file) = &profile_file {
        let files: Files = Arc::new(|name| read_file(Path::new(name)).map_err(|error| error.to_string()));
        if file.has_tool_loop(&files)? {
            let name = file.path.to_string_lossy();
            let sizes = args.agents.as_deref().map(|text| parse_sizes("--agents", text)).transpose()?;
            let seed = console.seed.unwrap_or(SEED);
            return team_logs::validate(console, args, (&name, &files), &traces, sizes.as_deref(), seed);
        }
    }
    validate_learned_policy(console, args, holdout, profile_file.as_ref(), &traces)
}

/// Validates a profile with a learned policy: the given one, or one that is calibrated under `holdout`.
fn validate_learned_policy(
    console: &Console,
    args: &ValidateArgs,
    holdout: Option<Holdout>,
    profile_file: Option<&ProfileFile<'_>>,
    traces: &TraceArgs,
) -> CommandResult {
    let simple = profile_file.and_then(ProfileFile::simple);
    if simple.is_some() && holdout.is_some() {
        console.note("--holdout tests a learned policy, not the rates in this profile; leave it out to test those");
    }
    let profile = if simple.is_some() { None } else { profile_file.map(ProfileFile::parse).transpose()? };
    if args.update_profile.is_some() && profile_file.is_none() {
        return Err(Failure::Usage("--update-profile: expected a profile among the inputs".to_owned()));
    }

    let mut cases = Vec::new();
    traces::each(console, traces, |trace| {
        cases.push(Case::from_trace(&trace));
        Ok(())
    })?;
    let plan = build_plan(console, args, &cases)?;
    if let Some(Holdout::Label(label)) = &holdout {
        check_label("--holdout", label, &cases)?;
    }

    let runs = cases.len();
    let Outcome { validation, profile_description, left_out_runs } = if let Some(holdout) = holdout {
        test_on_holdout(console, args, &holdout, profile.as_ref(), cases, plan)?
    } else if let (Some(file), Some(profile)) = (profile_file, &profile) {
        test_given_profile(console, file.path, profile, cases, &plan)?
    } else if let (Some(file), Some(simple)) = (profile_file, &simple) {
        console.note("this profile does not list its own runs, so none are left out; test it on other recordings");
        let make_scenario = |_: &ValidationCell, condition: &Condition| simple.scenario(condition, plan.seed);
        let validation = simulate(console, &cases, &plan, &make_scenario);
        Outcome { validation, profile_description: format!("profile {}", file.path.display()), left_out_runs: 0 }
    } else {
        return Err(Failure::Usage("expected a profile or --holdout".to_owned()));
    };

    if let (Some(target), Some(file)) = (&args.update_profile, profile_file) {
        update_profile(console, target, file, &validation, traces)?;
    }
    let report = ValidateReport { validation: &validation, model: profile_description, runs, seen: left_out_runs };
    print(console, args, &report)
}

/// Calibrates on a part of the runs and predicts the rest. `profile` supplies only the defaults of the calibration.
fn test_on_holdout(
    console: &Console,
    args: &ValidateArgs,
    holdout: &Holdout,
    profile: Option<&LearnedProfile>,
    mut cases: Vec<Case>,
    mut plan: ValidationPlan,
) -> Result<Outcome, Failure> {
    let seed = plan.seed;
    let defaults = profile.map_or_default(Options::from_profile);
    let mut options = calibration_options(args, defaults)?;
    options.is_corrected = !args.no_correction;
    holdout.prepare(&mut cases, &mut plan, &mut options);

    let refit = holdout.refit(&cases, &plan, &options);
    let profile_description = describe_holdout(holdout, &options, refit.folds());
    let make_scenario = |cell: &ValidationCell, condition: &_| refit.scenario(cell, condition, seed);
    let validation = simulate(console, &cases, &plan, &make_scenario);
    Ok(Outcome { validation, profile_description, left_out_runs: 0 })
}

/// Predicts the runs with the profile from `path`. Runs that the profile was calibrated on cannot test it, so they are
/// left out.
fn test_given_profile(
    console: &Console,
    path: &Path,
    profile: &LearnedProfile,
    cases: Vec<Case>,
    plan: &ValidationPlan,
) -> Result<Outcome, Failure> {
    let (cases, left_out_runs) = unseen(cases, profile, plan);
    let has_run_to_score = || cases.iter().any(|case| plan.scores(case.run.agents));
    if left_out_runs > 0 && !has_run_to_score() {
        let message =
            format!("{}: calibrated on every run to score; expected other recordings, or --holdout", path.display());
        return Err(Failure::Usage(message));
    }

    let make_scenario =
        |cell: &ValidationCell, condition: &_| validation::scenario(profile, cell, condition, plan.seed);
    let validation = simulate(console, &cases, plan, &make_scenario);
    Ok(Outcome { validation, profile_description: format!("profile {}", path.display()), left_out_runs })
}

/// Writes the profile with its measured errors.
fn update_profile(
    console: &Console,
    into: &Path,
    file: &ProfileFile<'_>,
    validation: &Validation,
    traces: &TraceArgs,
) -> CommandResult {
    let scored = validation.cells.iter().filter(|cell| cell.is_scored).map(|cell| cell.runs);
    let names: Vec<String> = traces.traces.iter().map(|path| path.display().to_string()).collect();
    let tested_on = format!("{} runs in {}", scored.sum::<usize>(), names.join(", "));
    let accuracy = cross_validation::accuracy(validation, &tested_on);
    if accuracy.is_empty() {
        let message = format!("--update-profile {}: no cell was scored", into.display());
        return Err(Failure::Usage(message));
    }

    let text = if file.simple().is_some() {
        simple_profile::with_errors(&String::from_utf8_lossy(&file.bytes), &accuracy)
    } else {
        let mut profile = file.parse()?;
        profile.set_accuracy(accuracy);
        let (name, origin) = title(&file.path.to_string_lossy(), &file.bytes);
        profile.to_yaml(&name, &origin)
    };
    // Fail if the profile has become too large for a scenario to read.
    calibrate::fits(into, &text)?;
    regular_file::allow_update(file.path);
    console.write(into, text.as_bytes())
}

/// Simulates every cell with the scenario from `make_scenario`, and compares the results with the recordings.
fn simulate(
    console: &Console,
    cases: &[Case],
    plan: &ValidationPlan,
    make_scenario: &(impl Fn(&ValidationCell, &Condition) -> Result<CellScenario, Problems> + Sync),
) -> Validation {
    let cells = validation::cells(cases, plan).len() as u64;
    let progress = Progress::new(console, cells * plan.replications);
    let validation = run_validation(cases, plan, make_scenario as &CellModel<'_>, &|runs| progress.add(runs));
    let took = progress.finish().as_secs_f64();
    console.verbose(&format!("simulated in {took:.2} s"));
    validation
}

fn print(console: &Console, args: &ValidateArgs, report: &ValidateReport<'_>) -> CommandResult {
    let seed = report.validation.plan.seed;
    let footer = report::footer(seed, &repeat(seed));
    if let Some(path) = &args.page.html {
        console.write_html(path, validate_page::page(report, &footer))?;
    }
    console.emit_with_footer(report, Some(seed), None)
}

/// Splits the inputs into profile and recordings; with `--holdout` the profile is optional.
fn split_inputs(args: &ValidateArgs, is_holdout: bool) -> Result<(Option<&Path>, TraceArgs), Failure> {
    let mut inputs = args.inputs.as_slice();
    let mut profile = None;
    if let Some((first, rest)) = inputs.split_first()
        && (!is_holdout || is_profile(first))
    {
        profile = Some(first.as_path());
        inputs = rest;
    }

    if inputs.is_empty() {
        let message = "expected PROFILE.yaml and recorded runs, or --holdout PART and recorded runs; for logs of coding \
                       agents: brooks validate coding-agent LOGS";
        return Err(Failure::Usage(message.to_owned()));
    }
    let traces = TraceArgs {
        traces: inputs.to_vec(),
        from: args.from.clone(),
        skip_bad: args.skip_bad,
        columns: args.columns.clone(),
        ..TraceArgs::default()
    };
    Ok((profile, traces))
}

/// Returns true if an argument names a built-in profile or a YAML file.
fn is_profile(path: &Path) -> bool {
    let is_built_in = path.to_str().is_some_and(|name| library::find(PROFILES, name).is_some());
    is_built_in || path.extension().is_some_and(|extension| extension == "yaml" || extension == "yml")
}

/// Returns the text of a built-in profile or of a profile file.
fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    if let Some(built_in) = path.to_str().and_then(|name| library::find(PROFILES, name)) {
        return Ok(built_in.text.as_bytes().to_vec());
    }
    read_file(path).map_err(|error| Failure::Io { path: path.to_owned(), error })
}

fn read_file(path: &Path) -> std::io::Result<Vec<u8>> {
    regular_file::read_all(regular_file::open(path)?)
}

fn build_plan(console: &Console, args: &ValidateArgs, cases: &[Case]) -> Result<ValidationPlan, Failure> {
    for label in &args.by {
        check_label("--by", label, cases)?;
    }
    Ok(ValidationPlan {
        by: if args.by.is_empty() { conditions(cases) } else { args.by.clone() },
        sizes: args.agents.as_deref().map(|text| parse_sizes("--agents", text)).transpose()?,
        fewest_runs: args.min_runs,
        replications: args.reps,
        splits: args.splits,
        seed: console.seed.unwrap_or(SEED),
    })
}

fn calibration_options(args: &ValidateArgs, defaults: Options) -> Result<Options, Failure> {
    let Some(text) = args.calibrate_on.as_deref() else { return Ok(defaults) };
    let sizes = parse_sizes("--calibrate-on", text)?;
    let smallest = sizes.iter().min().copied().unwrap_or(1);
    let largest = sizes.iter().max().copied().unwrap_or(1);
    Ok(Options { agents: Some(smallest..=largest), ..defaults })
}

/// Describes which runs the profile was calibrated on, and which runs it predicts.
fn describe_holdout(holdout: &Holdout, options: &Options, parts: usize) -> String {
    let calibration_runs = describe_sizes(options);
    match holdout {
        Holdout::Label(label) => {
            format!("calibrated on {calibration_runs}; each {label} predicted from all others ({parts} in turn)")
        }
        Holdout::Size => format!("calibrated on {calibration_runs}, and larger teams predicted"),
        Holdout::Runs => format!("calibrated on half of the {calibration_runs}, and tested on the other half"),
    }
}

fn describe_sizes(options: &Options) -> String {
    let sizes = options.agents.clone().unwrap_or(1..=1);
    match (*sizes.start(), *sizes.end()) {
        (1, 1) => "runs of one agent".to_owned(),
        (least, most) if least == most => format!("teams of {least}"),
        (least, most) => format!("teams of {least} to {most}"),
    }
}

/// Parses team sizes: `2`, `2..5` or `4,5`.
fn parse_sizes(argument: &str, text: &str) -> Result<Vec<u32>, Failure> {
    let parts: Option<Vec<_>> = text.split(',').map(size_range).collect();
    let mut sizes: Vec<u32> = parts.unwrap_or_default().into_iter().flatten().collect();
    if sizes.is_empty() {
        return Err(Failure::Usage(format!(
            "{argument} {text}: expected team sizes from 1 to {MAX_TEAM_SIZE}: 2, 2..5, or 4,5"
        )));
    }

    sizes.sort_unstable();
    sizes.dedup();
    Ok(sizes)
}

/// Parses `2` or `2..5`.
fn size_range(text: &str) -> Option<std::ops::RangeInclusive<u32>> {
    let (from, to) = quantity::range_ends(text).unwrap_or((text, text));
    Some(team_size(from)?..=team_size(to)?)
}

fn team_size(text: &str) -> Option<u32> {
    text.trim().parse().ok().filter(|size| (1..=MAX_TEAM_SIZE).contains(size))
}

/// Fails unless some run has the label that the option `argument` names.
fn check_label(argument: &str, label: &str, cases: &[Case]) -> CommandResult {
    if cases.iter().any(|case| !case.run.label(label).is_empty()) {
        return Ok(());
    }
    let mut known: Vec<&str> =
        cases.iter().flat_map(|case| case.run.labels.iter().map(|(name, _)| name.as_str())).collect();
    known.sort_unstable();
    known.dedup();
    Err(Failure::Usage(format!("{argument} {label}: no run has this label; expected one of {}", known.join(", "))))
}
