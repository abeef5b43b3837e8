//! Compares the model servers of a workflow's scenario with its recording.
//!
//! Calls that share a server slow each other down. A recording may show this for a model, rule it out, or leave it
//! open. If it is open, the rows are simulated again on the slowest servers that the recording allows, which gives each
//! time a range.

use crate::experiment::replication::runner;
use crate::prediction::what_if::as_workload::MISS;
use crate::prediction::what_if::workflow::question::{Question, RequestStats};
use crate::prediction::what_if::workflow::ranges::TimeRanges;
use crate::prediction::what_if::workflow::row::{WorkflowRow, main_time};
use crate::scaling::sharing::Sharing;
use crate::scenario::{ModelSharing, RecordedRuns, ScenarioFile, servers_text};
use crate::team::ServerSpec;

/// The model servers of a scenario, and what the recording says about them.
#[derive(Default)]
pub struct ServerFindings {
    /// The servers of the scenario, before its axes change them.
    pub servers: Vec<ServerSpec>,
    /// The models for which the recording shows a shared server, each with the server fitted to its calls. Empty if the
    /// scenario states other servers.
    pub fitted: Vec<ModelSharing>,
    /// True if an axis of the sweep changes the servers.
    pub is_on_axis: bool,
    /// True if the recording cannot have been made on the servers that the scenario states.
    pub is_of_other_server: bool,
    /// The servers that the recording was evidently made on, where it contradicts the scenario's servers. The delays
    /// that these servers caused are removed from the recorded times.
    pub replaced: Vec<ServerSpec>,
    /// The number of recorded models. If the scenario sets the model of a role, that counts as one further model.
    pub model_count: usize,
    /// True if a recorded step uses a tool.
    pub has_tools: bool,
    /// Set if the recording leaves open whether servers are shared, and sharing would notably change the time of a row.
    /// Holds the models in question, and the index of the row whose time changes most.
    pub open: Option<(Vec<ModelSharing>, usize)>,
}

impl ServerFindings {
    /// Compares the scenario's servers with the recording. Also widens the range of each row whose time depends on
    /// sharing that the recording cannot rule out.
    pub(super) fn new(question: Question<'_>, runs: Option<&RecordedRuns>, rows: &mut [WorkflowRow]) -> ServerFindings {
        let servers = match question.file.scenario() {
            Ok(scenario) => scenario.mechanisms.servers.clone(),
            Err(_) => Vec::new(),
        };
        let mut findings = ServerFindings {
            servers,
            is_on_axis: question.sweep.axes().iter().any(|axis| axis.path.starts_with("servers")),
            ..ServerFindings::default()
        };
        if let Some(runs) = runs {
            findings.describe_recording(question, runs);
            findings.open = simulate_possible_sharing(question, &findings.servers, rows);
        }
        findings
    }

    /// Fills in the fields that are read from the recording.
    fn describe_recording(&mut self, question: Question<'_>, runs: &RecordedRuns) {
        let sharing = &runs.sharing;
        if self.servers == sharing.fitted() {
            self.fitted = sharing.shown().cloned().collect();
        }
        self.is_of_other_server = sharing.is_of_other_server;
        self.replaced.clone_from(&sharing.replaced);

        self.model_count = runs.models().len();
        if question.changes_roles(&["model"]) {
            self.model_count += 1;
        }

        let mut steps = runs.likely().flat_map(|run| &run.tasks).flat_map(|task| &task.steps);
        self.has_tools = steps.any(|step| step.tools > 0);
    }
}

/// Widens the bounds of the rows whose time depends on sharing that the recording cannot rule out. Returns the models
/// that may share a server and the row that is affected most, or `None` if no row is notably affected.
fn simulate_possible_sharing(
    question: Question<'_>,
    known_servers: &[ServerSpec],
    rows: &mut [WorkflowRow],
) -> Option<(Vec<ModelSharing>, usize)> {
    // An axis `servers` replaces the whole list of servers, so it would remove any server that is added here.
    if question.sweep.axes().iter().any(|axis| axis.path == "servers") {
        return None;
    }

    let has_load = rows.iter().any(|row| row.rate.is_some());
    let (models, file) = on_slowest_servers(question.file, known_servers, has_load)?;
    let most_affected_row = widen_bounds(Question { file: &file, ..question }, rows)?;
    Some((models, most_affected_row))
}

/// Returns the models that may share a server but have none among the `known` servers. Also returns the scenario with
/// these models on the slowest servers that the recording allows. Returns `None` if there are no such models.
pub(super) fn on_slowest_servers(
    file: &ScenarioFile,
    known: &[ServerSpec],
    has_load: bool,
) -> Option<(Vec<ModelSharing>, ScenarioFile)> {
    // With `servers: []`, the user states that nothing is shared.
    let states_no_sharing = known.is_empty() && file.root().key("servers").is_some();
    let mut models = file.workflow()?.recording()?.sharing.models.clone();
    models.retain(|candidate| {
        let is_undecided = matches!(candidate.sharing, Sharing::Open(_));
        // Calls that did not slow each other down in the recording may still do so under a higher load.
        let may_share_under_load = has_load && candidate.sharing == Sharing::RuledOut;
        let has_known_server = ServerSpec::serving(known, candidate.model.as_deref()).is_some();
        (is_undecided || may_share_under_load) && !has_known_server
    });
    if states_no_sharing || models.is_empty() {
        return None;
    }

    let servers: Vec<ServerSpec> = known.iter().cloned().chain(models.iter().map(ModelSharing::server)).collect();
    let file_with_sharing = file.with(&[("servers".to_owned(), servers_text(&servers))]).ok()?;
    Some((models, file_with_sharing))
}

/// Simulates the rows again on the `shared` servers, and widens the bounds of each row whose time changes by more than
/// `MISS`. Returns the row with the widest such range, if any.
fn widen_bounds(shared: Question<'_>, rows: &mut [WorkflowRow]) -> Option<usize> {
    let numbers: Vec<usize> = (0..rows.len()).collect();
    let shared_stats = runner::map(&numbers, |&number| shared.simulate(&shared.sweep.point(number), &[]));

    let mut widest_ratio = 1.0 + MISS;
    let mut widest_row = None;
    for (number, (row, stats)) in rows.iter_mut().zip(shared_stats).enumerate() {
        let ranges = ranges_between(&row.stats, stats.as_ref());
        let ratio = ranges[main_time(row.has_percentiles)].map_or(1.0, |(low, high)| high / low);
        if ratio > 1.0 + MISS {
            row.widen(ranges);
        }
        if ratio > widest_ratio {
            widest_ratio = ratio;
            widest_row = Some(number);
        }
    }
    widest_row
}

/// Returns the range that each time spans between unshared and shared servers. `shared` is `None` if the simulation on
/// shared servers gave no result.
fn ranges_between(unshared: &RequestStats, shared: Option<&RequestStats>) -> TimeRanges {
    std::array::from_fn(|index| {
        let unshared_s = unshared.times[index]?;
        let shared_s = shared?.times[index]?;
        Some((unshared_s.min(shared_s), unshared_s.max(shared_s)))
    })
}
