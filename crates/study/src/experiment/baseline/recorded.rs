//! Data of a baseline: the recorded points, their figures, and the curves fitted to them.

use crate::engine::Digest;
use crate::experiment::baseline::details::InputDetails;
use crate::experiment::baseline::identity::Identity;
use crate::experiment::baseline::values::MetricValues;
use crate::record::MAKESPAN_KEY;

/// Version of the file format. A change that an older brooks can't read increases it.
pub const SCHEMA: u32 = 1;
/// Version of the simulation model that new baselines record.
pub const MODEL: u32 = crate::engine::MODEL_VERSION;
/// The name of the column with a point's mean working time: the seconds that all agents together spend on anything but
/// waiting. It is never compared, and has no single values. A baseline may lack it.
pub(super) const WORKING_TIME: &str = "working_s";

/// A baseline: the recorded points of a scenario.
#[derive(Clone, Debug)]
pub struct RecordedBaseline {
    /// Name of the scenario.
    pub scenario: String,
    /// Location of the scenario and changes to it.
    pub source: ScenarioSource,
    /// Version of brooks that recorded it.
    pub brooks: String,
    /// Version of the simulation model that recorded it.
    pub model: u32,
    /// Fingerprints of the resolved scenario, all points together.
    pub identity: Identity,
    /// Seed.
    pub seed: u64,
    /// Replications of each point.
    pub replications: u64,
    /// Names of the axes.
    pub axes: Vec<String>,
    /// Points by the values of the axes, then by team size.
    pub points: Vec<RecordedPoint>,
    /// Fits to the points that differ in team size only.
    pub curves: Vec<RecordedCurve>,
    /// The settings, the recording or the measurements that it was recorded from.
    pub details: InputDetails,
}

impl RecordedBaseline {
    /// Returns the model that recorded the baseline, unless that is the present one.
    pub fn older_model(&self) -> Option<u32> {
        (self.model < MODEL).then_some(self.model)
    }

    /// Returns true if every point has the values of this metric.
    pub fn has(&self, metric: &str) -> bool {
        self.points.iter().all(|point| point.column(metric).is_some())
    }
}

/// A scenario as named on the command line.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ScenarioSource {
    /// Path of the file, or name of a built-in scenario.
    pub scenario: String,
    /// Team sizes that replace those of the scenario.
    pub agents: Option<String>,
    /// Architectures that replace those of the scenario.
    pub architecture: Option<String>,
    /// Settings, `PATH=VALUE` each.
    pub set: Vec<String>,
}

/// One point of a baseline.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordedPoint {
    /// Values of the axes.
    pub axes: Vec<String>,
    /// Team size.
    pub agents: u32,
    /// Architecture.
    pub architecture: String,
    /// Fingerprint of the scenario at this point.
    pub identity: Digest,
    /// Fingerprint of all its runs.
    pub digest: Digest,
    /// Replications that did not complete, ascending.
    pub incomplete: Vec<u64>,
    /// Recorded figures, the makespan first.
    pub columns: Vec<MetricValues>,
}

impl RecordedPoint {
    /// Returns a figure by its name.
    pub fn column(&self, metric: &str) -> Option<&MetricValues> {
        self.columns.iter().find(|column| column.metric == metric)
    }

    /// Returns the stored times of the runs.
    pub fn makespan(&self) -> Option<&MetricValues> {
        self.column(MAKESPAN_KEY)
    }
}

/// A parameter of a curve with its 95 % interval; an unbounded end is infinite.
#[derive(Clone, Debug, PartialEq)]
pub struct CurveParameter {
    /// Name: `sigma`, `kappa`, `s`, `peak_agents`.
    pub name: String,
    /// Estimate.
    pub estimate: f64,
    /// Lower end.
    pub low: f64,
    /// Upper end.
    pub high: f64,
}

/// Fit to one curve.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordedCurve {
    /// The label of the curve, made of the axis values that its points share.
    pub curve: String,
    /// Law of the curve; `None` if no law has its shape.
    pub law: Option<String>,
    /// Parameters of the USL, or of Gustafson's law where the work grows with the team, and the peak if there is one.
    pub parameters: Vec<CurveParameter>,
}
