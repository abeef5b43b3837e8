//! Finds idle settings, which have no effect, by leaving each one out and checking whether the runs stay the same.
//!
//! To try a key is to run that check on it. A `AskedPoints` is a scenario file with the points that a command asks about.

use std::cell::OnceCell;
use std::ops::Range;

use crate::engine::Samplers;
use crate::experiment::causes::Trial;
use crate::experiment::requests::Load;
use crate::experiment::requests::open_ended_kind;
use crate::experiment::result::is_agents;
use crate::experiment::scenario_notes::codes::NO_EFFECT;
use crate::experiment::scenario_notes::question::{AskedPoints, borrowed};
use crate::experiment::scenario_notes::replaced_parameters;
use crate::experiment::scenario_notes::winners::{self, IdleCause};
use crate::problem::Note;
use crate::record::{IncidentKind, Metrics};
use crate::scenario::keys::is_descriptive;
use crate::scenario::{LARGEST_SEARCHED, Node, ScenarioFile, is_learned_profile, least_width, overlap};
use crate::spec::Spec;
use crate::workload::Script;

/// Keys that choose or judge runs and do not change them, besides the descriptive ones, separated by spaces. `limits` is
/// among them, because a trial run without limits might take very long.
const JUDGING_KEYS: &str = "measured replications baseline sweep prices limits";
/// Further keys that are never tried, separated by spaces. Some define the job, and some are only labels. Others, such
/// as the time of a lead's task, matter only for the baseline.
const UNTRIED_KEYS: &str =
    "workload architecture seed scaling agents count name about origin role base prices behaviour task";
/// Keys that only group others.
const GROUPING_KEYS: [&str; 3] = ["team", "profile", "members"];
/// A setting is not tested if one run of every point has more tasks than this in all.
const MAX_TASKS: usize = 200_000;
/// The points get further runs until these add up to this many events, counting one for each task and each refusal.
const MAX_EVENTS: usize = 200_000;
/// The maximum number of runs of a point.
const MAX_RUNS: usize = 20;
/// Trying a key builds the workload again, so the keys of a larger job are not tried.
const MAX_TASKS_FOR_KEYS: usize = 2_000;

/// Returns false for a key that only describes or judges runs.
pub fn changes_runs(path: &str) -> bool {
    !is_descriptive(path) && !is_among(JUDGING_KEYS, path.split(['.', '[']).next().unwrap_or_default())
}

/// Returns true if `name` is in `names`, a list separated by spaces.
fn is_among(names: &str, name: &str) -> bool {
    names.split(' ').any(|listed| listed == name)
}

/// Returns a note if the option `--set setting` changes none of the runs. `without` is the same question without that
/// option. A setting that only repeats a value of the scenario is not a mistake, and gets no note.
pub(super) fn of_setting(
    question: &AskedPoints,
    without: &AskedPoints,
    setting: &str,
    flag: Option<&str>,
    replication: Option<u64>,
) -> Option<Note> {
    // A setting that replaces an axis decides which points there are.
    if question.points != without.points {
        return None;
    }

    // The note on replaced parameters already explains such a setting.
    let path = question.path_of(setting);
    if replaced_parameters::note(question).is_some_and(|note| note.key().is_some_and(|key| overlap(key, &path))) {
        return None;
    }

    let trial_runs = TrialRuns::new(question, replication);
    if trial_runs.may_miss_effect_of(&path) {
        return None;
    }

    let (_, text) = setting.split_once('=')?;
    let (_, value) = ScenarioFile::setting(&path, text).ok()?;
    let winner = match winners::idle_cause(question, without, &path, &value) {
        IdleCause::Repeated => return None,
        IdleCause::Overridden(winner) => Some(winner),
        IdleCause::Irrelevant => None,
    };

    let runs = trial_runs.count_identical_runs(&without.file)?;
    let text = match (flag, winner) {
        (Some(flag), Some(winner)) => format!("{flag}: {winner}"),
        (Some(flag), None) => format!("{flag} changes none of the runs"),
        (None, winner) => format!("--set {setting}: {}", winner.unwrap_or_else(|| describe_same_runs(runs))),
    };
    Some(Note::new(NO_EFFECT, text).with_key(path))
}

/// Returns a note for each key of the file that changes the settings but none of the runs, unless a `known` note covers
/// it or it is among the `untried` paths.
pub(super) fn notes(question: &AskedPoints, known: &[Note], untried: &[String]) -> Vec<Note> {
    let file = &question.file;
    let runs = TrialRuns::new(question, None);
    let Some(Trial { scenario: first_scenario, .. }) = runs.points.first().and_then(|point| point.trial(question))
    else {
        return Vec::new();
    };

    // Trying a key would read a learned profile again, and the keys that such a profile ignores are refused anyway.
    let is_learned = first_scenario.team.iter().any(|agent| agent.profile.learned_policy.is_some());
    if has_generated_keys(file) || is_learned || first_scenario.graph.len() > MAX_TASKS_FOR_KEYS {
        return Vec::new();
    }

    let mut search = KeySearch { runs: &runs, known, untried, found: Vec::new() };
    search.visit("", file.root());
    search.found
}

/// Returns true if the keys come from a pilot, a plan or a recorded session, so that the user has not written them.
fn has_generated_keys(file: &ScenarioFile) -> bool {
    let root = file.root();
    let is_recorded = root.get("workload.trace").is_some() || root.get("team.profile").is_some_and(is_learned_profile);
    let is_plan = file.plan().is_some() && root.get("workload.file").is_none();
    file.pilot().is_some() || file.rates().is_some() || is_recorded || is_plan
}

fn describe_same_runs(runs: usize) -> String {
    if runs == 1 { "the run is the same without it".to_owned() } else { format!("{runs} runs are the same without it") }
}

/// Whether the keys nested in a key still have to be tried.
#[derive(PartialEq, Eq)]
enum InnerKeys {
    Try,
    Skip,
}

/// A walk over the keys of a file, which collects a note for each key without effect.
struct KeySearch<'a> {
    runs: &'a TrialRuns<'a>,
    known: &'a [Note],
    untried: &'a [String],
    found: Vec<Note>,
}

impl KeySearch<'_> {
    /// Tries the keys within a value, the outer ones first.
    fn visit(&mut self, parent: &str, value: &Node) {
        for (index, item) in value.items().iter().enumerate() {
            self.visit(&format!("{parent}[{index}]"), item);
        }

        for (key, inner) in value.entries() {
            let path = if parent.is_empty() { key.name.clone() } else { format!("{parent}.{}", key.name) };
            if is_among(UNTRIED_KEYS, &key.name) || !changes_runs(&path) {
                continue;
            }
            let is_group = GROUPING_KEYS.contains(&key.name.as_str());
            if is_group || self.try_key(parent, &key.name, &path) == InnerKeys::Try {
                self.visit(&path, inner);
            }
        }
    }

    /// Tries the key `name` under `parent`, whose whole path is `path`, and adds a note if it has no effect.
    fn try_key(&mut self, parent: &str, name: &str, path: &str) -> InnerKeys {
        let question = self.runs.question;
        let file = &question.file;
        // A key that the points vary is not tried as a whole, but it may contain other keys that they leave alone.
        if is_varied(question, path) {
            return InnerKeys::Try;
        }
        if self.untried.iter().any(|untried| overlap(untried, path)) {
            return InnerKeys::Try;
        }
        let has_note = self.known.iter().filter_map(Note::key).any(|key| overlap(key, path));
        if has_note || self.runs.may_miss_effect_of(path) {
            return InnerKeys::Skip;
        }

        // If the key cannot be left out, or if leaving it out changes the runs, a key within it may still be idle.
        let Some(without) = file.without_key(parent, name) else { return InnerKeys::Try };
        // Writing out a default is not a mistake.
        if self.runs.has_same_settings(&without) {
            return InnerKeys::Skip;
        }
        let Some(runs) = self.runs.count_identical_runs(&without) else { return InnerKeys::Try };

        if !file.is_built_in_value(path) && !matters_in_own_sweep(question, &without) {
            self.found.push(Note::about(NO_EFFECT, path, describe_same_runs(runs)));
        }
        InnerKeys::Skip
    }
}

/// Returns true if an axis of the file or a sampled point sets `path`, a key within it or a key around it.
fn is_varied(question: &AskedPoints, path: &str) -> bool {
    let file = &question.file;
    if file.axes().iter().any(|axis| overlap(&axis.path, path)) {
        return true;
    }
    let mut point_settings = question.sample().iter().flatten();
    point_settings.any(|(varied, _)| overlap(&file.full_path(varied), path))
}

/// Returns true if a key matters in the file's whole sweep, although a command such as `run` asks about only a part of
/// it.
fn matters_in_own_sweep(question: &AskedPoints, without: &ScenarioFile) -> bool {
    let whole_sweep = question.widened();
    !question.file.axes().is_empty()
        && whole_sweep.points != question.points
        && TrialRuns::new(&whole_sweep, None).count_identical_runs(without).is_none()
}

/// The runs of a question, simulated when they are first needed.
struct TrialRuns<'a> {
    question: &'a AskedPoints,
    points: Vec<PointRuns>,
    /// The only replication that matters, if there is one.
    replication: Option<u64>,
    samplers: Samplers,
}

/// The original scenario of one point, its first run and its later runs, each computed once.
struct PointRuns {
    /// The index of the point in the question.
    index: usize,
    trial: OnceCell<Option<Trial>>,
    first: OnceCell<Vec<Metrics>>,
    later: OnceCell<Vec<Metrics>>,
}

/// A point with its scenario in the original file and in the changed file.
struct ComparedPoint<'a> {
    runs: &'a PointRuns,
    original: &'a Trial,
    changed: Trial,
}

impl ComparedPoint<'_> {
    /// Estimates the events of a run from the first one. A team far beyond a rate limit has many refusals for each task.
    fn events(&self) -> usize {
        let first_run = self.runs.first.get().and_then(|runs| runs.first());
        let refusals = first_run.map_or(0, |run| run.incidents.of(IncidentKind::CallRefused));
        self.original.scenario.graph.len() + refusals as usize
    }
}

impl PointRuns {
    fn new(index: usize) -> PointRuns {
        PointRuns { index, trial: OnceCell::new(), first: OnceCell::new(), later: OnceCell::new() }
    }

    fn trial(&self, question: &AskedPoints) -> Option<&Trial> {
        self.trial.get_or_init(|| self.trial_in(&question.file, question)).as_ref()
    }

    fn trial_in(&self, file: &ScenarioFile, question: &AskedPoints) -> Option<Trial> {
        Trial::at(file, &borrowed(&question.points[self.index]), &[])
    }
}

impl<'a> TrialRuns<'a> {
    fn new(question: &'a AskedPoints, replication: Option<u64>) -> TrialRuns<'a> {
        let points = (0..question.points.len()).map(PointRuns::new).collect();
        TrialRuns { question, points, replication, samplers: Samplers::default() }
    }

    /// Returns true if a few runs may miss the effect of `path`, for example because it concerns the random errors from
    /// which a workflow recovers.
    fn may_miss_effect_of(&self, path: &str) -> bool {
        // The few short runs of work that keeps arriving do not show what happens in the steady state.
        if open_ended_kind(&self.question.file).is_some() {
            return true;
        }

        let sample = self.points.iter().take(self.question.sample().len());
        (overlap("api_errors", path) || overlap("retry", path))
            && sample.filter_map(|point| point.trial(self.question)).any(|Trial { scenario, .. }| {
                let spec = Spec::of(scenario);
                let errors = &spec.rules.provider.errors;
                scenario.graph.script().is_some_and(Script::handles_failures) && errors.rate + errors.timeout_rate > 0.0
            })
    }

    /// Returns true if another file resolves to the same settings at the first point.
    fn has_same_settings(&self, other: &ScenarioFile) -> bool {
        let original = self.points[0].trial(self.question);
        let changed = self.points[0].trial_in(other, self.question);
        matches!((original, changed), (Some(original), Some(changed)) if original.has_settings_of(&changed))
    }

    /// Compares the runs with the runs of `changed_file`. Returns the number of compared runs if all are identical.
    /// Returns `None` if that cannot be shown: a run or the load differs, the job is too large, or there is nothing
    /// to compare.
    fn count_identical_runs(&self, changed_file: &ScenarioFile) -> Option<usize> {
        // Most settings change the very first run, so every point gets one run before any gets more.
        let points = self.compare_first_runs(changed_file)?;
        let later_runs = if self.replication.is_none() { self.compare_later_runs(&points)? } else { 0 };

        // A limit that no short run reaches may still set the capacity of a workflow.
        let mut sample = points.iter().take(self.question.sample().len());
        if sample.any(|point| Load::of(&point.original.scenario) != Load::of(&point.changed.scenario)) {
            return None;
        }

        if let Some(larger) = points.first().and_then(|largest| self.beyond_grid(largest)) {
            TrialRuns::new(&larger, self.replication).compare_first_runs(changed_file)?;
        }

        let compared_runs = points.len() + later_runs;
        (compared_runs > 0).then_some(compared_runs)
    }

    /// Returns the largest team that a search for the size may try, if it could run into a rate limit or a server that
    /// the `largest` team of the grid does not reach.
    fn beyond_grid(&self, largest: &ComparedPoint<'_>) -> Option<AskedPoints> {
        let file = &self.question.file;
        let scenario = &largest.original.scenario;
        let rules = &scenario.mechanisms;
        let has_capacity = !rules.provider.limits.is_empty() || !rules.servers.is_empty();
        let has_refusals = largest.events() > scenario.graph.len();
        if !has_capacity || has_refusals || !file.has_auto_sizes() {
            return None;
        }

        let agents = scenario.team.len() as u32;
        let size = least_width(scenario)?.min(LARGEST_SEARCHED.into()) as u32;
        if size <= agents || file.size_grid().last() != Some(&agents) {
            return None;
        }
        let mut point = self.question.points[largest.runs.index].clone();
        let (_, value) = point.iter_mut().find(|(path, _)| is_agents(path))?;
        *value = size.into();

        let mut larger = AskedPoints::of_team(file);
        larger.points = vec![point];
        Some(larger)
    }

    /// Compares one run of each point. Returns the compared points, or `None` if any differs or the job is too large.
    fn compare_first_runs(&self, changed_file: &ScenarioFile) -> Option<Vec<ComparedPoint<'_>>> {
        let first_replication = self.replication.unwrap_or(0);
        let first_run = first_replication..first_replication + 1;
        let mut compared_points = Vec::new();
        let mut tasks = 0;

        for point in &self.points {
            let original = point.trial(self.question);
            let changed = point.trial_in(changed_file, self.question);
            let (original, changed) = match (original, changed) {
                (Some(original), Some(changed)) if original.scenario.graph.len() == changed.scenario.graph.len() => {
                    (original, changed)
                }
                (None, None) => continue,
                _ => return None,
            };

            tasks += original.scenario.graph.len();
            if tasks > MAX_TASKS {
                // The untested points may still differ.
                return None;
            }
            if !self.are_same(&point.first, original, &changed, first_run.clone()) {
                return None;
            }
            compared_points.push(ComparedPoint { runs: point, original, changed });
        }
        Some(compared_points)
    }

    /// Compares further runs of the first points, which are the question's sample. Returns the number of these runs,
    /// or `None` if any differs.
    fn compare_later_runs(&self, points: &[ComparedPoint<'_>]) -> Option<usize> {
        let events: usize = points.iter().map(ComparedPoint::events).sum();
        let affordable_runs = (MAX_EVENTS / events.max(1)).clamp(1, MAX_RUNS);
        let later_runs = 1..affordable_runs as u64;

        let mut compared_runs = 0;
        for point in points.iter().take(self.question.sample().len()) {
            if !self.are_same(&point.runs.later, point.original, &point.changed, later_runs.clone()) {
                return None;
            }
            compared_runs += later_runs.clone().count();
        }
        Some(compared_runs)
    }

    /// Returns true if both scenarios give the same metrics in these replications. `cache` keeps the runs of
    /// `original`.
    fn are_same(
        &self,
        cache: &OnceCell<Vec<Metrics>>,
        original: &Trial,
        changed: &Trial,
        replications: Range<u64>,
    ) -> bool {
        let original_runs = cache.get_or_init(|| original.measure(replications.clone(), &self.samplers, |run| *run));
        *original_runs == changed.measure(replications, &self.samplers, |run| *run)
    }
}
