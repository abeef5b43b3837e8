//! An input that is ready to be recorded or checked, and the comparison of two recordings.

use crate::experiment::baseline::requests::{RequestComparison, Tolerances, compare_resent};
use crate::experiment::baseline::run::RunComparison;
use crate::experiment::baseline::{BackToBack, InputDetails, Overall};
use crate::scenario::{PriceFile, ScenarioFile};
use crate::team::prices::ModelPrices;

/// Where the scenario of an input comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum InputOrigin {
    /// The user has written it.
    Written,
    BuiltIn,
    /// brooks has derived it from a plan.
    Plan,
    /// brooks has derived it from a recording.
    Recording,
}

/// A scenario that is ready to be recorded or checked.
pub struct CheckedInput {
    /// The scenario with `-a`, `-n` and `--set` applied.
    pub file: ScenarioFile,
    /// The scenario as written in its file, without `-a`, `-n` and `--set`. It is `None` if none of these options was
    /// given, or if the input is a recording.
    pub written: Option<ScenarioFile>,
    pub origin: InputOrigin,
    pub details: InputDetails,
    /// The seed that a new baseline gets without `--seed`.
    pub default_seed: u64,
    /// Set if the recorded requests started as others ended.
    pub back_to_back: Option<BackToBack>,
    /// The prices of `--prices`, if there are recorded calls to apply them to.
    pub price_table: Option<PriceFile>,
}

impl CheckedInput {
    pub fn is_recording(&self) -> bool {
        self.origin == InputOrigin::Recording
    }
}

/// Returns the tolerances of a scenario, if it is known, followed by the `overrides` that take precedence.
pub fn tolerances_of(scenario: Option<&CheckedInput>, overrides: &[(String, f64)]) -> Tolerances {
    let mut tolerances = Vec::new();
    if let Some(scenario) = scenario {
        tolerances.extend(scenario.file.tolerances().map(|(metric, share)| (metric.to_owned(), share)));
    }
    tolerances.extend_from_slice(overrides);
    Tolerances(tolerances)
}

/// Compares the requests and the runs of two recordings, as far as both have them and they differ. Requests are billed
/// at the prices of the `scenario`, if it is known.
pub fn compare_recordings(
    scenario: Option<&CheckedInput>,
    [before, now]: [&InputDetails; 2],
    tolerances: &Tolerances,
) -> (Option<RequestComparison>, Option<RunComparison>) {
    let runs = before.run.as_ref().zip(now.run.as_ref());
    let run = runs.and_then(|(before, now)| RunComparison::new([before, now], tolerances));
    if before.requests.is_empty() || now.requests.is_empty() || before.requests == now.requests {
        return (None, run);
    }

    let given_table = scenario.and_then(|scenario| scenario.price_table.as_ref());
    let prices_of = price_lookup(scenario.map(|scenario| &scenario.file), given_table, PriceFile::built_in());
    let steps = compare_resent([&before.requests, &now.requests], &prices_of, tolerances);

    // A whole run that was read as one request shows no noise, so its steps count only if a mock repeats them.
    let is_whole_run = run.is_some() && before.requests.len() == 1;
    let has_jitter = run.as_ref().is_some_and(|run| run.has_jitter);
    let is_exact = steps.has_same_replies && !has_jitter && steps.overall() != Overall::Inconclusive;
    ((!is_whole_run || is_exact).then_some(steps), run)
}

/// Returns a function that finds the prices of a model. Unless the scenario sets one price for all models, they come
/// from `--prices`, `workload.prices` or the built-in table.
pub fn price_lookup<'a>(
    file: Option<&ScenarioFile>,
    given_table: Option<&'a PriceFile>,
    built_in: &'a PriceFile,
) -> impl Fn(&str) -> Option<ModelPrices> + use<'a> {
    let uniform_prices = file.and_then(prices_for_all_models);
    let stated_models = file.and_then(|file| file.root().get("workload.prices"));
    let workload_table = stated_models.map(|models| PriceFile::of_models(models).added_to(built_in));
    move |model| {
        let table = given_table.or(workload_table.as_ref()).unwrap_or(built_in);
        uniform_prices.clone().or_else(|| prices_in(table, model))
    }
}

/// Returns the prices that the scenario's key `prices` sets for all models, if the key is there and the scenario is
/// valid.
fn prices_for_all_models(file: &ScenarioFile) -> Option<ModelPrices> {
    let has_prices = file.root().key("prices").is_some();
    if !has_prices {
        return None;
    }
    let scenario = file.scenario().ok()?;
    Some(ModelPrices::from(scenario.prices))
}

pub fn prices_in(table: &PriceFile, model: &str) -> Option<ModelPrices> {
    table.find(model).map(|found| found.prices.clone())
}
