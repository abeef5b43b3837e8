//! The focus of a sweep: what the advice needs to know about the scenario beyond the rows of results.
//!
//! This includes the metric that the scenario asks about, and whether its tasks arrive over time as a stream. It also
//! includes the corrections: if the scenario's profile was learned from recorded teams, a regression of their recorded
//! speedups on their simulated speedups corrects the simulated times.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::architecture::ArchitectureLabel;
use crate::engine::{Time, math};
use crate::experiment::advice::limits::TeamLimits;
use crate::experiment::advice::policy::{Subject, TimeMetric};
use crate::experiment::causes::SweepSource;
use crate::experiment::measured::MeasuredPoints;
use crate::experiment::replication::runner;
use crate::experiment::requests::Load;
use crate::experiment::result::{PointResult, SweepResult};
use crate::scaling::recalibration::Recalibration;
use crate::scenario::{Node, ScenarioFile};
use crate::team::Learned;

/// What the advice needs to know about a sweep's scenario, such as the metric that the scenario asks about. See
/// [`Sweep::focus`](crate::experiment::Sweep::focus).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the scenario")]
pub struct Focus {
    /// What the user's question is about.
    #[serde(skip_serializing_if = "Subject::is_teams")]
    #[doc(hidden)]
    pub subject: Subject,
    /// The value of the scenario key `metric`, if it is set.
    pub(crate) metric: Option<String>,
    /// True if most tasks arrive after the start, so that the workload is a stream.
    pub(crate) has_arrivals: bool,
    /// True if the workload can grow with the team.
    pub(crate) can_scale: bool,
    /// True if a workflow calls a model that has no price.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    has_partial_cost: bool,
    /// True for a recording of attempts, whose whole job counts as one request.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[doc(hidden)]
    pub is_one_request: bool,
    /// True if the runs were adaptive: teams that had clearly lost were stopped early.
    #[doc(hidden)]
    pub is_adaptive: bool,
    /// The runs of a point that does not stop early. It is `None` if no point can stop as soon as its result is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) most_runs: Option<u64>,
    /// True if the best size is to be searched for, between and beyond those of the rows.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[doc(hidden)]
    pub has_open_sizes: bool,
    /// The sizes that such a search has added to the rows.
    #[serde(skip)]
    pub(crate) searched_sizes: Vec<u32>,
    /// The deadline and the budget under which a team is chosen after the rows have run.
    #[serde(skip_serializing_if = "TeamLimits::is_empty")]
    #[doc(hidden)]
    pub limits: TeamLimits,
    /// The rows of the conditions under which more agents keep helping, each given by its values on the axes.
    #[serde(skip)]
    pub(crate) open_rows: Vec<Vec<String>>,
    /// Likewise the rows that must not be advised. They were added to an open curve, or another team was
    /// selected under the `limits`.
    #[serde(skip)]
    pub(crate) ruled_out_rows: Vec<Vec<String>>,
    /// The regression that corrects the simulated times of each architecture.
    corrections: Vec<Regression>,
    /// The scenario of the sweep, from which further runs can be made.
    #[doc(hidden)]
    pub source: SweepSource,
    /// Warnings about the results, by their kind. They are stored here only if they cannot be computed again from
    /// `source` and the rows.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[doc(hidden)]
    pub doubts: BTreeMap<String, String>,
    /// Measurements of real teams that are compared with the sweep.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub measured: Option<MeasuredPoints>,
    /// The load of each team with a stream of tasks. The key is the digest of the team's runs.
    #[serde(skip)]
    loads: BTreeMap<u64, Load>,
}

/// The stored form of an architecture's [`Recalibration`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Regression {
    architecture: String,
    intercept: f64,
    slope: f64,
    sd: f64,
}

/// The correction of one team's simulated time by recorded teams.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Correction {
    /// Corrected time divided by simulated time.
    pub(crate) factor: f64,
    /// Half-width of the 80 % interval of the corrected time, on a logarithmic scale.
    pub(crate) spread: f64,
}

impl Focus {
    #[doc(hidden)]
    pub fn new(file: &ScenarioFile, learned: Option<&Learned>) -> Focus {
        let corrections = learned.map_or_default(learn_corrections);
        let has_arrivals = is_stream(file);
        Focus {
            subject: Subject::of(file),
            metric: file.root().key("metric").and_then(Node::text).map(str::to_owned),
            has_arrivals,
            has_partial_cost: file.workflow().is_some_and(|workflow| workflow.has_partial_cost),
            is_one_request: file.rates().is_some(),
            is_adaptive: false,
            most_runs: None,
            has_open_sizes: false,
            searched_sizes: Vec::new(),
            limits: TeamLimits::default(),
            open_rows: Vec::new(),
            ruled_out_rows: Vec::new(),
            can_scale: accepts_scaled_work(file),
            corrections,
            source: SweepSource::new(file),
            doubts: BTreeMap::new(),
            measured: None,
            loads: BTreeMap::new(),
        }
    }

    /// Returns true if the answer can have more rows than the sweep has planned: searched sizes, or measured ones.
    #[doc(hidden)]
    pub fn may_add_rows(&self) -> bool {
        self.has_open_sizes || self.measured.is_some()
    }

    /// Returns the rows of a searched sweep that it had planned. Without its scenario, it returns all of them.
    #[doc(hidden)]
    pub fn planned_rows(&self, mut rows: Vec<PointResult>) -> Vec<PointResult> {
        if let Some(file) = self.source.scenario() {
            let sizes = if file.has_auto_sizes() { file.size_grid() } else { vec![1] };
            rows.retain(|row| sizes.contains(&row.agents));
        }
        rows
    }

    /// Returns true if a row has fewer runs than usual because its time and cost were already known.
    pub(crate) fn has_stopped_early(&self, row: &PointResult) -> bool {
        self.most_runs.is_some_and(|most_runs| (row.runs as u64) < most_runs)
    }

    /// Returns the number of runs that a row adds to the budget of the studies that follow a sweep.
    pub(crate) fn runs_for_studies(&self, row: &PointResult) -> u64 {
        /// A row that has stopped early counts as at least this many runs. A curve can then afford the smallest form of
        /// each study, however large its job is.
        const RUNS_CREDITED: u64 = 30;

        let runs = row.runs as u64;
        if self.has_stopped_early(row) { runs.max(RUNS_CREDITED) } else { runs }
    }

    /// Returns true if the cost of a row is unknown. `axes` are those of the row's sweep.
    #[doc(hidden)]
    pub fn lacks_cost(&self, axes: &[String], row: &PointResult) -> bool {
        self.has_partial_cost && !row.is_priced_by_axis(axes)
    }

    /// Finds the load of each team of a sweep with a stream. For a row that does not store it, this takes further runs.
    #[doc(hidden)]
    pub fn with_overloads(&self, sweep: &SweepResult) -> Focus {
        // Only a stream, which is judged by its response time, can overload a team.
        if self.time() != TimeMetric::Response {
            return Focus { loads: BTreeMap::new(), ..self.clone() };
        }

        let loads = runner::map(&sweep.rows[..], |row: &PointResult| {
            if row.completed == 0 {
                return None;
            }
            let runs_of_sweep = 0;
            let load = row.load.or_else(|| {
                self.source.study((&sweep.axes, &row.axes), runs_of_sweep, |team| team.stream_load(&row.shares))
            });
            Some((row.digest.value(), load?))
        });
        Focus { loads: loads.into_iter().flatten().collect(), ..self.clone() }
    }

    /// Like [`Focus::with_overloads`], but also knows the loads that the rows of a workflow store.
    #[doc(hidden)]
    pub fn with_all_overloads(&self, sweep: &SweepResult) -> Focus {
        let mut focus = self.with_overloads(sweep);
        if self.time() == TimeMetric::RequestP95 {
            focus.loads.extend(sweep.rows.iter().filter_map(|row| Some((row.digest.value(), row.load?))));
        }
        focus
    }

    /// Returns the load of a team with a stream, if [`Focus::with_overloads`] has found it.
    #[doc(hidden)]
    pub fn load(&self, row: &PointResult) -> Option<Load> {
        self.loads.get(&row.digest.value()).copied()
    }

    /// Returns the utilisation of a team that is known not to keep up with its stream.
    #[doc(hidden)]
    pub fn overload(&self, row: &PointResult) -> Option<f64> {
        self.load(row).filter(|load| load.is_overloaded)?.utilisation
    }

    #[doc(hidden)]
    pub fn has_overloads(&self) -> bool {
        self.loads.values().any(|load| load.is_overloaded)
    }

    /// Returns the focus as text, to be stored beside the rows of a sweep.
    pub fn to_text(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Reads the result of [`Focus::to_text`]. Returns `None` if the text is not JSON of that form.
    pub fn from_text(text: &str) -> Option<Focus> {
        serde_json::from_str(text).ok()
    }

    /// Returns the kind of time by which the teams are judged, even if the scenario asks about another metric.
    #[doc(hidden)]
    pub fn time(&self) -> TimeMetric {
        if let Subject::Workflow { has_load, .. } = self.subject {
            return if has_load { TimeMetric::RequestP95 } else { TimeMetric::Makespan };
        }

        let inferred = if self.has_arrivals { TimeMetric::Response } else { TimeMetric::Makespan };
        match self.metric.as_deref() {
            Some("makespan_s" | "speedup") => TimeMetric::Makespan,
            Some("response_s") => TimeMetric::Response,
            _ => inferred,
        }
    }

    #[doc(hidden)]
    pub fn has_corrections(&self) -> bool {
        !self.corrections.is_empty()
    }

    /// Returns the correction of a team with this simulated speedup over one agent.
    pub(crate) fn correction(&self, architecture: &str, speedup: f64) -> Option<Correction> {
        let name = ArchitectureLabel::parse(architecture).name;
        let regression = self.corrections.iter().find(|regression| regression.architecture == name)?;
        if !speedup.is_finite() || speedup <= 0.0 {
            return None;
        }

        let &Regression { intercept, slope, sd, .. } = regression;
        // The numbers of groups and cells are not stored, because the correction does not depend on them.
        let recalibration = Recalibration { intercept, slope, sd, groups: 0, cells: 0 };
        let other_error = 0.0;
        Some(Correction {
            factor: speedup / recalibration.speedup(speedup),
            spread: math::ln(recalibration.factor_80(other_error)),
        })
    }
}

/// Fits a regression for each architecture among the recorded teams, where the recordings allow one.
fn learn_corrections(learned: &Learned) -> Vec<Regression> {
    let mut architectures: Vec<&str> = learned.teams.iter().map(|group| group.architecture.as_str()).collect();
    architectures.sort_unstable();
    architectures.dedup();

    let use_every_group = |_name: &str| true;
    let mut regressions = Vec::new();
    for architecture in architectures {
        if let Some(Recalibration { intercept, slope, sd, .. }) =
            Recalibration::learn(&learned.teams, architecture, use_every_group)
        {
            regressions.push(Regression { architecture: architecture.to_owned(), intercept, slope, sd });
        }
    }
    regressions
}

/// Returns true if most tasks of the scenario arrive after the start.
fn is_stream(file: &ScenarioFile) -> bool {
    let Ok(scenario) = file.scenario() else { return false };
    let tasks = scenario.graph.tasks();
    let late_tasks = tasks.iter().filter(|task| task.release > Time::ZERO).count();
    2 * late_tasks > tasks.len()
}

/// Returns true if the workload can grow with the team. One agent is tried first, because it needs no larger graph.
/// Some settings are valid only for a team.
fn accepts_scaled_work(file: &ScenarioFile) -> bool {
    let scaled = Node::from("scaled");
    [1_u32, 2].into_iter().any(|agents| file.at(&[("scaling", &scaled), ("agents", &Node::from(agents))]).is_ok())
}
