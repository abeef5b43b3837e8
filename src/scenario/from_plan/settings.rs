//! What a user can say about a job besides its plan.

use std::str::FromStr;

use crate::plan::RepoHistory;
use crate::problem::quantity;
use crate::scenario::price_file::PriceFile;
use crate::team::Prices;

/// The agent, the prices and the limits under which a plan runs. Every field has a default.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct PlanSettings {
    /// One agent's mean time in seconds on a task that states no size. The default depends on the plan's format.
    pub task_seconds: Option<f64>,
    /// The model whose prices apply.
    pub model: Option<String>,
    /// A price table in place of the built-in one.
    pub prices: Option<PriceFile>,
    /// The YAML of a calibrated profile in place of `coding-agent`. It also sets the default task size.
    pub profile: Option<String>,
    /// The history from which to estimate conflicts between tasks that name no files.
    pub history: Option<RepoHistory>,
    /// The provider's rate limits, which all agents share.
    pub rate_limit: Option<MinuteLimits>,
    /// The largest team to try, a lead included. The default is 16.
    pub max_agents: Option<u32>,
    /// Runs per team. The default is 200, down to 64 for long plans.
    pub replications: Option<u64>,
    /// The random seed.
    pub seed: Option<u64>,
    /// The mean prices of the logs behind `profile`, which replace the list prices of `model`.
    pub(crate) recorded_prices: Option<Prices>,
}

/// Rate limits per minute, parsed from text such as `requests=50,input=450k,output=90k` or `tokens=2M,cached`.
#[derive(Clone, Debug, PartialEq)]
pub struct MinuteLimits {
    /// Scenario keys and their values.
    pub(super) limits: Vec<(&'static str, u64)>,
    pub(super) counts_cached: bool,
}

impl FromStr for MinuteLimits {
    type Err = String;

    fn from_str(text: &str) -> Result<MinuteLimits, String> {
        let (mut limits, mut counts_cached) = (Vec::new(), false);
        for part in text.split(',') {
            let (name, value) = part.split_once('=').unwrap_or((part, "true"));
            let key = match name.trim().trim_end_matches("_per_minute") {
                "requests" | "rpm" => "requests_per_minute",
                "tokens" | "tpm" => "tokens_per_minute",
                "input" | "input_tokens" | "itpm" => "input_tokens_per_minute",
                "output" | "output_tokens" | "otpm" => "output_tokens_per_minute",
                "cached" | "counts_cached" => {
                    counts_cached = value.trim().parse().map_err(|_| format!("{part}: expected true or false"))?;
                    continue;
                }
                _ => {
                    return Err(format!(
                        "unknown limit \"{part}\"; expected requests=N, tokens=N, input=N, output=N or cached"
                    ));
                }
            };
            let value = quantity::count(value).ok().filter(|&value| value > 0);
            if limits.iter().any(|&(known, _)| known == key) {
                return Err(format!("{name} is given twice"));
            }
            limits.push((key, value.ok_or_else(|| format!("{part}: expected a count above 0, such as {name}=500k"))?));
        }
        let counts_input = limits.iter().any(|(key, _)| key.starts_with("tokens") || key.starts_with("input"));
        if limits.is_empty() || counts_cached && !counts_input {
            return Err("cached needs a limit on tokens or input, such as tokens=2M,cached".to_owned());
        }
        Ok(MinuteLimits { limits, counts_cached })
    }
}
