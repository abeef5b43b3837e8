//! The scenario behind the rows of a sweep, from which single points are simulated again.

use std::fmt;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::engine::MODEL_VERSION;
use crate::experiment::causes::subject::Subject;
use crate::experiment::variant::settings_of_row;
use crate::scenario::library::Files;
use crate::scenario::{BuiltIns, RecordedRates, ScenarioFile, to_yaml};

/// The longest scenario that is stored beside the rows.
const MOST_BYTES: usize = 1 << 18;

/// The scenario of a sweep, if it is available. It is not available for a stored sweep if the scenario is no
/// longer valid, or if it names other files than small profiles.
///
/// `AssertUnwindSafe` keeps the types that contain a source usable with `catch_unwind`.
#[derive(Clone, Default)]
pub struct SweepSource(Option<Arc<AssertUnwindSafe<ScenarioFile>>>);

#[derive(Serialize, Deserialize)]
struct StoredSource {
    model_version: u32,
    scenario: String,
    /// The name and the text of each profile file that the scenario uses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    profiles: Vec<(String, String)>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    rates: Option<RecordedRates>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_limit_flag: bool,
}

impl StoredSource {
    /// Returns `None` if the scenario is too long. Profiles that would make it too long are left out.
    fn new(file: &ScenarioFile) -> Option<StoredSource> {
        let scenario = to_yaml(file.root());
        let room = MOST_BYTES.checked_sub(scenario.len())?;

        let mut profiles = file.profile_texts();
        if profiles.iter().map(|(_, text)| text.len()).sum::<usize>() > room {
            profiles.clear();
        }
        let rates = file.rates().map(|rates| RecordedRates::clone(rates));
        Some(StoredSource {
            model_version: MODEL_VERSION,
            scenario,
            profiles,
            rates,
            has_limit_flag: file.has_limit_flag,
        })
    }

    /// Parses the scenario. Returns `None` if it is no longer valid, or names a file that is not stored.
    fn open(&self) -> Option<ScenarioFile> {
        let profiles = self.profiles.clone();
        let files: Files = Arc::new(move |name| match profiles.iter().find(|(stored, _)| stored == name) {
            Some((_, text)) => Ok(text.clone().into_bytes()),
            None => Err("it is not stored with the sweep".to_owned()),
        });
        let file = ScenarioFile::parse("sweep.yaml", self.scenario.as_bytes(), &files).ok()?;
        Some(file.with_rates(self.rates.clone()).with_limit_flag(self.has_limit_flag))
    }
}

impl SweepSource {
    pub fn new(file: &ScenarioFile) -> SweepSource {
        SweepSource(Some(Arc::new(AssertUnwindSafe(file.clone()))))
    }

    /// Returns the scenario, if it is available.
    pub fn scenario(&self) -> Option<&ScenarioFile> {
        self.0.as_deref().map(|file| &file.0)
    }

    /// Returns the source under the profiles and prices that its stored rows used.
    pub fn with_built_ins(&self, built_ins: &BuiltIns) -> SweepSource {
        let file = self.scenario().and_then(|file| file.clone().with_built_ins(built_ins).ok());
        file.as_ref().map_or_default(SweepSource::new)
    }

    /// Returns true if the scenario is available.
    pub fn is_known(&self) -> bool {
        self.0.is_some()
    }

    /// Calls `study` with one point of a sweep that made `runs` runs. The point is given by the sweep's `axes` and its
    /// label on each axis. Returns `None` if the scenario or the point is not available.
    pub fn study<R>(
        &self,
        (axes, labels): (&[String], &[String]),
        runs: u64,
        study: impl Fn(Subject<'_>) -> Option<R>,
    ) -> Option<R> {
        self.study_teams((axes, &[labels.to_vec()]), runs, |teams| study(teams[0]))
    }

    /// Like `study`, but for several points together. `labels` has one list for each point.
    pub(crate) fn study_teams<R>(
        &self,
        (axes, labels): (&[String], &[Vec<String>]),
        runs: u64,
        study: impl FnOnce(&[Subject<'_>]) -> Option<R>,
    ) -> Option<R> {
        let file = self.scenario()?;
        let mut settings = Vec::new();
        for point_labels in labels {
            settings.push(settings_of_row(file, axes, point_labels)?);
        }
        // A `Subject` needs its settings in borrowed form.
        let mut points: Vec<Vec<_>> = Vec::new();
        for point in &settings {
            points.push(point.iter().map(|(path, value)| (path.as_str(), value)).collect());
        }

        let varied_axes = file.axes().iter().filter(|axis| axis.values.len() > 1);
        let compared: Vec<&str> = varied_axes.map(|axis| axis.path.as_str()).collect();
        let teams: Vec<_> = points.iter().map(|point| Subject { file, point, compared: &compared, runs }).collect();
        study(&teams)
    }
}

impl Serialize for SweepSource {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.scenario().and_then(StoredSource::new).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for SweepSource {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<SweepSource, D::Error> {
        let file = Option::<StoredSource>::deserialize(deserializer)?.and_then(|stored| stored.open());
        Ok(file.as_ref().map_or_default(SweepSource::new))
    }
}

/// All sources are equal, so that the equality of two sweeps does not depend on whether their scenarios are available.
impl PartialEq for SweepSource {
    fn eq(&self, _: &SweepSource) -> bool {
        true
    }
}

impl fmt::Debug for SweepSource {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("SweepSource").field(&self.0.as_ref().map(|file| file.name())).finish()
    }
}
